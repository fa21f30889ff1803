// A worker of the browser's crew (src/bin/web/file_io/worker_pool.rs): it streams stripes of a file, and hands what comes to a lane.

import { initSync, Lane } from "./reader.js";

// Scanned at once. A stream delivers smaller chunks, but each scan wakes the recovery worker and adds a result to its cache.
const READ = 1 << 20;
// Most records are shorter: a longer one at a stripe's end has a stream of its own.
const BEYOND = 64 << 10;
// Chromium collects a stream that only waits for its next bytes, and these never come. So they are held here.
const reading = new Set();
// Buffers that no stream has at present.
const spare = [];

self.addEventListener("message", async ({ data: { module, look, blob, stripe, first, every, closed, ring, filled } }) => {
  let lane;
  try {
    if (module) initSync({ module });
    lane = Lane.open(look, blob.size, ring, filled);
    for (let start = first * stripe; start < blob.size; start += every * stripe) {
      const end = Math.min(start + stripe, blob.size);
      lane.begin(start, end);
      await walk(blob.slice(start, end + BEYOND));
      if (lane.wants_more()) await walk(blob.slice(end + BEYOND));
      lane.end();
      await send();
    }
  } catch (why) {
    // Unless the scan has ended, it now reads the bytes itself, and learns what is wrong with them.
    if (Atomics.exchange(filled, 0, closed) >= 0) console.warn("no longer read ahead:", why);
    Atomics.notify(filled, 0);
  }
  lane?.free();

  async function walk(slice) {
    const reader = slice.stream().getReader({ mode: "byob" });
    reading.add(reader);
    try {
      for (let left = slice.size; left > 0 && lane.wants_more(); ) {
        const value = await fill(reader, spare.pop() ?? new ArrayBuffer(READ), Math.min(left, READ));
        lane.take(value);
        left -= value.length;
        spare.push(value.buffer);
        await send();
      }
    } finally {
      reading.delete(reader);
      await reader.cancel();
    }
  }

  // A browser that does not know `min` returns whatever has arrived.
  async function fill(reader, buffer, length) {
    for (let at = 0; at < length; ) {
      const { value } = await reader.read(new Uint8Array(buffer, at, length - at), { min: length - at });
      if (!value?.length) throw new Error("the file has become shorter");
      [buffer, at] = [value.buffer, at + value.length];
    }
    return new Uint8Array(buffer, 0, length);
  }

  async function send() {
    while (!lane.send()) {
      await (Atomics.waitAsync?.(filled, 0, ring.length).value ?? new Promise((wake) => setTimeout(wake, 10)));
    }
  }
});
self.postMessage("up");
