// The page's workers with the crew that the window is named after. The one that recovers tells how many bytes it has read itself, and how
// many came from its crew.
window.Worker = class extends Worker {
  constructor(url, options) {
    const script = new XMLHttpRequest();
    script.open("GET", url, false);
    script.send();
    const own = script.responseText
      .replaceAll('"./', `"${new URL(".", location)}`)
      .replace("const early", `Object.assign(CREW, ${window.name || "{}"}); (${count})(); const early`);
    super(URL.createObjectURL(new Blob([own], { type: "text/javascript" })), options);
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
      before(self, "postMessage", (data) => (data.read = read));
    }
  }
};
