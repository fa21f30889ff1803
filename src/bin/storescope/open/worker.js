// Replaces the page's web worker while `storescope open` serves the page. Requests for a served store (NODES) go over a WebSocket to a
// process on the host. Files that the user drops onto the page are read in the browser by the unmodified worker (ORIGINAL).
let reader;
self.onmessage = ({ data }) => {
  if (data.message.startsWith('{"Open":')) {
    reader?.end();
    const node = NODES.indexOf(JSON.parse(data.message).Open.name);
    reader = node >= 0 ? onHost(node) : here();
  }
  reader.tell(data);
};

function here() {
  const worker = new Worker(ORIGINAL, { name: self.name });
  worker.onmessage = ({ data }) => self.postMessage(data);
  // Forward the browser's error message unchanged, because the page detects an out-of-memory error by its text.
  worker.onerror = (event) => {
    event.preventDefault();
    self.reportError(new Error(event.message));
  };
  return { tell: (data) => worker.postMessage(data), end: () => worker.terminate() };
}

function onHost(node) {
  const socket = new WebSocket(new URL(`reader/${node}`, location).href.replace("http", "ws"));
  socket.binaryType = "arraybuffer";
  const early = [];
  const tell = (data) => (socket.readyState === WebSocket.OPEN ? socket.send(pack(data)) : early.push(data));
  socket.onopen = () => early.forEach(tell);
  socket.onmessage = ({ data }) => self.postMessage(unpack(data));
  socket.onclose = () => died("storescope on the host has ended, or cannot be reached.");
  const end = () => {
    socket.onclose = null;
    socket.close();
  };
  return { tell, end };
}

function died(why) {
  self.postMessage({ message: JSON.stringify({ Died: { why } }) });
}

// Encodes a frame as frame.rs does: the length of the JSON message, the message, and then the attached text.
function pack({ message, text = "" }) {
  const bytes = new TextEncoder().encode(message);
  return new Blob([new Uint32Array([bytes.length]), bytes, text]);
}

function unpack(frame) {
  const length = new DataView(frame).getUint32(0, true);
  const message = new TextDecoder().decode(new Uint8Array(frame, 4, length));
  const file = new Uint8Array(frame, 4 + length);
  return file.length > 0 ? { message, files: [new Blob([file])] } : { message };
}
