// The page in one file, which opens from disk. A browser lets such a page fetch nothing that lies beside it, so all of it is in here: each part
// in gzip and base64. boot.js, which follows, calls `unfold`, and so does worker.js: neither reaches the other's addresses.

self.unfold = async () => {
  // Before anything is drawn: a capsule of another store can be put into the same page.
  const page = new Blob(["<!DOCTYPE html>\n", document.documentElement.outerHTML], { type: "text/html" });
  const inside = [...document.querySelectorAll("[data-part]")];
  const packed = inside.map(({ dataset, textContent }) => ({ ...dataset, bytes: textContent }));
  const parts = await unpack(packed);

  const reader = packed.filter(({ part }) => /^(reader|(en|zh)\.json)/.test(part));
  const first = `self.unfold = () => (${unpack})(${JSON.stringify(reader)});\n`;
  const worker = await fetch(parts["worker.js"]);
  parts["worker.js"] = URL.createObjectURL(new Blob([first, await worker.blob()], { type: "text/javascript" }));
  parts["alone.html"] = URL.createObjectURL(page);

  const capsule = document.getElementById("capsule-inside").textContent;
  if (capsule) {
    // As if somebody had dropped it: src/bin/web/landing/handoff.rs.
    const zip = await fetch(`data:;base64,${capsule}`);
    self["storescope-handed"] = [[[], [new File([await zip.blob()], "capsule.zip")]]];
  }
  return parts;
};

// An address for each part, by its name.
async function unpack(packed) {
  const parts = packed.map(async ({ part, type, bytes }) => {
    const { body } = await fetch(`data:;base64,${bytes}`);
    const plain = new Response(body.pipeThrough(new DecompressionStream("gzip")), { headers: { "Content-Type": type } });
    return [part, URL.createObjectURL(await plain.blob())];
  });
  return Object.fromEntries(await Promise.all(parts));
}

