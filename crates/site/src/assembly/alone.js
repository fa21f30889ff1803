// The page in one file, which opens from disk. A browser lets such a page fetch nothing that lies beside it, so all of it is in here: each part
// in gzip and base64. boot.js, which follows, calls `unfold`, and so does worker.js: neither reaches the other's addresses.

self.unfold = async () => {
  // Before anything is drawn: a capsule of another store can be put into the same page.
  const page = new Blob(["<!DOCTYPE html>\n", document.documentElement.outerHTML], { type: "text/html" });
  const inside = [...document.querySelectorAll("[data-part]")];
  const packed = inside.map(({ dataset, textContent }) => ({ ...dataset, bytes: textContent }));
  const parts = {};
  for (const [part, response] of Object.entries(await unpack(packed))) parts[part] = URL.createObjectURL(await response.blob());

  // In WebKit, a worker of a page on disk can load no address, so it is one script that has everything.
  const reader = packed.filter(({ part }) => /^(reader_bg|(en|zh)\.json)/.test(part));
  const first = `self.unfold = () => (${unpack})(${JSON.stringify(reader)});\n`;
  const read = async (name) => (await fetch(parts[name])).text();
  const scripts = [first, asClassicScript(await read("reader.js")), await read("worker.js")];
  parts["worker.js"] = URL.createObjectURL(new Blob(scripts, { type: "text/javascript" }));
  parts["alone.html"] = URL.createObjectURL(page);

  if (!await workersReadBlobs()) self.Worker = WorkerThatGetsBytes;

  const capsule = document.getElementById("capsule-inside").textContent;
  if (capsule) {
    // As if somebody had dropped it: src/bin/web/landing/handoff.rs.
    const zip = await fetch(`data:;base64,${capsule}`);
    self["storescope-handed"] = [[[], [new File([await zip.blob()], "capsule.zip")]]];
  }
  return parts;
};

// Turns the worker's module from wasm-bindgen into a script that sets `self.readerModule`.
function asClassicScript(module) {
  const body = module
    .replace(/^export \{.*\b(\w+) as default.*$/m, "return { default: $1 };")
    .replaceAll("\nexport class ", "\nclass ")
    .replaceAll("import.meta.url", "location.href");
  return `self.readerModule = (() => {\n"use strict";\n${body}\n})();\n`;
}

// A response for each part, by its name.
async function unpack(packed) {
  const parts = packed.map(async ({ part, type, bytes }) => {
    // WebKit takes seconds to fetch a data: address of this size.
    const text = atob(bytes);
    const decoded = new Uint8Array(text.length);
    for (let at = 0; at < text.length; at++) decoded[at] = text.charCodeAt(at);
    const { body } = new Response(decoded);
    const plain = new Response(body.pipeThrough(new DecompressionStream("gzip")), { headers: { "Content-Type": type } });
    return [part, plain];
  });
  return Object.fromEntries(await Promise.all(parts));
}


// In WebKit, a worker of a page on disk cannot read a Blob.
function workersReadBlobs() {
  const script = new Blob(["new Blob(['a']).text().then(() => true, () => false).then(postMessage)"], { type: "text/javascript" });
  const worker = new Worker(URL.createObjectURL(script));
  return new Promise((answer) => {
    worker.onmessage = ({ data }) => answer(data);
    worker.onerror = (event) => answer(event.preventDefault() ?? true);
  }).finally(() => worker.terminate());
}

// Reads the files of each message in the page, and sends them as folder.js sends small files.
class WorkerThatGetsBytes extends Worker {
  static MAX_BYTES = 1.5 * 2 ** 30; // the worker has them all in its memory
  #bytes = 0;
  #sent = Promise.resolve();

  postMessage(message) {
    this.#sent = this.#sent.then(() => this.#send(message));
    this.#sent.catch((error) => this.dispatchEvent(new ErrorEvent("error", { message: `${error}` })));
  }

  async #send(message) {
    const buffers = [];
    for (const [index, file] of message.files?.entries() ?? []) {
      if (!(file instanceof Blob)) continue;
      this.#bytes += file.size;
      if (this.#bytes > WorkerThatGetsBytes.MAX_BYTES) {
        throw navigator.language.startsWith("zh")
          ? "在这个浏览器中，从磁盘打开的页面最多读取 1.5 GiB。请改用 storescope open。"
          : "In this browser, a page that was opened from disk reads at most 1.5 GiB. Use storescope open.";
      }
      const bytes = new Uint8Array(await file.arrayBuffer());
      buffers.push(bytes.buffer);
      message.files[index] = { bytes, lastModified: file.lastModified };
    }
    super.postMessage(message, buffers);
  }
}
