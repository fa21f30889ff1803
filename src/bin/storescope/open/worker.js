// Stands where the page looks for its worker, while `storescope open` serves it. The stores on the host (NODES) are read there, each by a process
// of its own behind a socket; what somebody drops is read here, by the page's worker as it is (ORIGINAL).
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
  // The page knows by the browser's own words where memory is refused.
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

// frame.rs packs the same way: the message behind its length, and then what goes beside it.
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
