// Starts a worker of the page: the reader. No module, because a page that was opened from disk may start none.

const CORES = Math.min(navigator.hardwareConcurrency ?? 2, 8);
const CREW = {
  workers: Math.max(CORES, 2), // keep up with what a browser hands out
  lanes: Math.max(CORES, 4), // streams of one file at a time
  least: 4 << 20, // less is read before another worker has heard of it
  stripe: 128 << 20, // a stream takes as long to begin as to bring four megabytes
  pipe: 16 << 20, // so far a lane may be ahead: the notes of a stripe, where messages have a KiB
};

// main() sets the message handler, and the page does not wait for that: what it posts meanwhile is kept and handed over.
const early = [];
const keep = (event) => early.push(event);
self.addEventListener("message", keep);
start().catch(reportError); // which the page hears

async function start() {
  const crew = bringUpCrew();
  const parts = await self.unfold?.(); // see boot.js
  const load = (file) => parts?.[file] ?? fetch("./" + file);
  // Exports need both languages, and the server may be gone by then.
  const [{ default: init }, english, chinese] = await Promise.all([
    self.readerModule ?? import("./reader.js"),
    readText(load("en.json")),
    readText(load("zh.json")),
  ]);
  self.texts = { en: english, "zh-CN": chinese };
  self.ahead = await crew;
  await init({ module_or_path: load("reader_bg.wasm") });
  self.removeEventListener("message", keep);
  for (const { data, ports } of early) {
    self.dispatchEvent(new MessageEvent("message", { data, ports: [...ports] }));
  }
}

async function readText(pending) {
  const response = await pending;
  if (!response.ok) throw new Error(`${response.url}: ${response.status} ${response.statusText}`);
  return response.text();
}

// The worker that recovers has others that read ahead for it (crew.rs), where pages may share memory. They must be up before the
// first message is answered: while this one computes, nothing that it started can come up.
function bringUpCrew() {
  if (self.name !== "recover" || !self.crossOriginIsolated) return null;
  const one = () => new Promise((up, failed) => {
    const worker = new Worker("./ahead.js", { type: "module", name: "ahead" });
    worker.onmessage = () => up(worker);
    // Not for the page to hear: the scan goes on without it.
    worker.onerror = (event) => failed(event.preventDefault());
  });
  return Promise.all(Array.from({ length: CREW.workers }, one)).then((all) => ({ ...CREW, all }), () => null);
}
