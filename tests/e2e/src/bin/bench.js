// What bench.rs watches on the page, and what it holds the page against. Times are milliseconds.
(() => {
  const bench = (window.bench = { came: {}, longestTask: 0, keepsDrop: false });
  let [droppedAt, folder, handle] = [0, null, null];

  addEventListener("drop", (event) => {
    [droppedAt, bench.longestTask] = [performance.now(), 0];
    if (!bench.keepsDrop) return;
    folder = event.dataTransfer.items[0].webkitGetAsEntry();
    handle = event.dataTransfer.items[0].getAsFileSystemHandle();
    event.preventDefault();
    event.stopImmediatePropagation();
  }, true);
  new MutationObserver(() => {
    for (const id of ["drop", "foreseen", "verdict"]) {
      if (document.getElementById(id)) bench.came[id] ??= performance.now() - droppedAt;
    }
  }).observe(document, { childList: true, subtree: true });
  // The browser tells of none under 50 ms.
  new PerformanceObserver((tasks) => {
    bench.longestTask = Math.max(bench.longestTask, ...tasks.getEntries().map((task) => task.duration));
  }).observe({ type: "longtask" });

  // When the workers first sent the outcome, the complete plans, and the end of the verification.
  const onmessage = Object.getOwnPropertyDescriptor(Worker.prototype, "onmessage").set;
  const starts = { outcome: /\{"Recovered"/, plans: /"answer":\{"Plans"/, verified: /"Verified"/ };
  Object.defineProperty(Worker.prototype, "onmessage", {
    set(handler) {
      onmessage.call(this, handler && ((event) => {
        const head = String(event.data?.message).slice(0, 60);
        for (const [name, start] of Object.entries(starts)) {
          if (droppedAt > 0 && start.test(head)) bench.came[name] ??= performance.now() - droppedAt;
        }
        handler(event);
      }));
    },
  });

  bench.wasmMiB = () => storescope.wasmBytes() / 2 ** 20;
  // By the fastest way, though it hides some names. Entries take three times as long, and so does an <input webkitdirectory>.
  bench.handOut = () => time(async () => {
    const reads = [];
    for (const todo = [await handle]; todo.length > 0; ) {
      const follow = (one) => one.getFile?.() ?? Array.fromAsync(one.values());
      const found = await Promise.all(todo.splice(-500).map(follow));
      todo.push(...found.filter(Array.isArray).flat());
      reads.push(new Blob(found.filter((file) => file.size > 0)).arrayBuffer());
    }
    await Promise.all(reads);
  });
  bench.cancel = () => time(async () => {
    document.getElementById("cancel").click();
    while (document.getElementById("working")) await new Promise((wake) => setTimeout(wake, 1));
  });

  // By two workers, as many as read and recover for the page. Whole slices as one buffer take twice as long as streams, and are left out.
  bench.bestRead = async () => {
    const log = (await filesBelow(folder)).filter((file) => file.size > 2 ** 29);
    const times = [];
    for (const streams of [1, 2, 4]) {
      times.push(await time(() => Promise.all(parts(new Blob(log), 2).map((half) => inWorker(parts(half, streams))))));
    }
    return Math.min(...times);
  };

  // Streams the first quarter GiB of the log into one reused buffer, again and again.
  let logStart;
  bench.bareRead = async (gib) => {
    logStart ??= new Blob((await filesBelow(folder)).filter((file) => file.size > 2 ** 24 && /^\d{20}(\.log)?$/.test(file.name))
      .sort((one, other) => one.name.localeCompare(other.name))).slice(0, 2 ** 28);
    return time(() => inWorker([new Blob(Array(Math.ceil(gib * 4)).fill(logStart)).slice(0, gib * 2 ** 30)]));
  };

  function inWorker(blobs) {
    const worker = new Worker(URL.createObjectURL(new Blob([`onmessage = ${copyIntoWasm}`])));
    worker.postMessage(blobs);
    return new Promise((done) => (worker.onmessage = () => done(worker.terminate())));
  }

  async function copyIntoWasm({ data: blobs }) {
    const wasm = new Uint8Array(new WebAssembly.Memory({ initial: 16 }).buffer);
    // Held, as in static/ahead.js.
    self.readers = blobs.map((blob) => blob.stream().getReader({ mode: "byob" }));
    await Promise.all(self.readers.map(async (reader) => {
      for (let read = { value: new Uint8Array(wasm.length) }; !read.done; wasm.set(read.value)) {
        read = await reader.read(new Uint8Array(read.value.buffer));
      }
    }));
    postMessage("read");
  }

  function parts(blob, count) {
    const size = Math.ceil(blob.size / count);
    return Array.from({ length: count }, (_, no) => blob.slice(no * size, (no + 1) * size));
  }

  async function filesBelow(entry) {
    if (entry.isFile) return [await new Promise((found) => entry.file(found))];
    const [reader, files] = [entry.createReader(), []];
    for (;;) {
      const entries = await new Promise((found) => reader.readEntries(found));
      if (entries.length === 0) return files.flat(2);
      files.push(await Promise.all(entries.map(filesBelow)));
    }
  }

  async function time(work) {
    const start = performance.now();
    await work();
    return performance.now() - start;
  }
})();
