// Reads a file ahead of the worker that recovers, into a ring of slots that both share: while that one checks records, this one
// waits for the disk. src/bin/reader/read_ahead.rs is the other side, and says what the words of `state` mean.

// Chromium collects a stream that only waits for its next bytes, and these never come. So they are held here.
const reading = new Set();

self.addEventListener("message", ({ data: { blob, ring, state } }) => {
  const slots = state.length - 1;
  const size = ring.length / slots;
  const ended = () => Atomics.load(state, 0) !== 0;
  // All at once: the browser gives several streams nearly twice as fast as one.
  for (let slot = 0; slot < slots; slot++) {
    // Where it fails the other side reads the bytes itself, and learns what is wrong.
    fill(slot).catch(() => tell(slot, -1));
  }

  function tell(slot, bytes) {
    Atomics.store(state, 1 + slot, bytes);
    Atomics.notify(state, 1 + slot);
  }

  async function fill(slot) {
    let buffer = new ArrayBuffer(2 << 20);
    for (let from = slot * size; from < blob.size && (await isFreed(slot)); from += ring.length) {
      const slice = blob.slice(from, from + size);
      const reader = slice.stream().getReader({ mode: "byob" });
      reading.add(reader);
      try {
        for (let bytes = 0; bytes < slice.size; ) {
          const min = Math.min(buffer.byteLength, slice.size - bytes);
          const { done, value } = await reader.read(new Uint8Array(buffer), { min });
          // The ring may be another file's by now.
          if (ended()) return await reader.cancel();
          if (done) throw new Error("the file has become shorter");
          ring.set(value, slot * size + bytes);
          tell(slot, (bytes += value.length));
          buffer = value.buffer;
        }
      } finally {
        reading.delete(reader);
      }
    }
  }

  async function isFreed(slot) {
    while (Atomics.load(state, 1 + slot) !== 0 && !ended()) {
      await (Atomics.waitAsync?.(state, 1 + slot, size).value ?? new Promise((wake) => setTimeout(wake, 10)));
    }
    return !ended();
  }
});
self.postMessage("up");
