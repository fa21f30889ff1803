// The page's workers with the crew that the window is named after. The one that recovers tells how many bytes it has read itself, and how
// many came from its crew.
window.Worker = class extends Worker {
  constructor(url, options) {
    const script = new XMLHttpRequest();
    script.open("GET", url, false);
    script.send();
    const urlOf = (source) => URL.createObjectURL(new Blob([source], { type: "text/javascript" }));
    const ahead = urlOf(`(${bufferScans})(); await import("${new URL("ahead.js", location)}");`);
    const own = script.responseText
      .replace("./ahead.js", ahead)
      .replaceAll('"./', `"${new URL(".", location)}`)
      .replace("const early", `Object.assign(CREW, ${window.name || "{}"}); (${count})(); const early`);
    super(urlOf(own), options);
    // The plans follow in the same worker, and their reads are not counted.
    const note = ({ data }) => data.message?.startsWith('{"Counted"') && (window.read = data.read);
    if (options?.name === "recover") this.addEventListener("message", note);

    function count() {
      const read = { itself: 0, byCrew: 0 };
      const before = (object, name, first) => {
        const original = object[name];
        object[name] = function (...given) {
          first(...given);
          return original.apply(this, given);
        };
      };
      before(FileReaderSync.prototype, "readAsArrayBuffer", (blob) => (read.itself += blob.size));
      before(Atomics, "add", (_filled, _at, taken) => (read.byCrew -= taken));
      let isCounted = false;
      before(self, "postMessage", (data) => {
        data.read = read;
        isCounted ||= data.message?.startsWith('{"Counted"');
      });
      // The plans scan the same stripes many times, and the browser takes milliseconds to open a
      // stream. The scans for the verdict and the losses have already used the browser's streams.
      before(Worker.prototype, "postMessage", (job) => {
        job.isBuffered = isCounted && job.blob.size < 1 << 20;
      });
    }

    // Makes a pool worker read the file of a marked scan once, and stream its stripes from memory.
    function bufferScans() {
      const readerOf = (bytes) => ({
        async read(buffer) {
          const piece = bytes.subarray(0, buffer.length);
          bytes = bytes.subarray(piece.length);
          buffer.set(piece);
          return { done: piece.length === 0, value: buffer.subarray(0, piece.length) };
        },
        async cancel() {},
      });
      const blobOf = (bytes) => ({
        size: bytes.length,
        slice: (start, end) => blobOf(bytes.subarray(start, end)),
        stream: () => ({ getReader: () => readerOf(bytes) }),
      });
      self.addEventListener("message", ({ data: job }) => {
        if (!job.isBuffered) return;
        job.blob = blobOf(new Uint8Array(new FileReaderSync().readAsArrayBuffer(job.blob)));
      });
    }
  }
};
