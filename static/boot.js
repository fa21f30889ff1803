// Starts the page: its first screen, which is small, and then all of it, which takes the first screen's place. A file of its own,
// because the page's security policy allows no inline script.
const app = document.getElementById("app");
try {
  // Every colour uses this, so an older browser would draw in black.
  if (!CSS.supports("color", "light-dark(#000, #fff)")) {
    throw navigator.language.startsWith("zh")
      ? "需要 Chrome 123、Firefox 120、Safari 17.5 或更新的版本。"
      : "it needs Chrome 123, Firefox 120, Safari 17.5 or later.";
  }
  // Where the page is one file, its parts are in it (build/site/alone.js); else they lie beside it.
  self.parts = await self.unfold?.();
  await start("first");
  await start("web");
} catch (error) {
  // Without this a browser that lacks a WebAssembly feature shows nothing at all.
  const sentence = document.createElement("p");
  sentence.setAttribute("role", "alert");
  const said = navigator.language.startsWith("zh")
    ? "storescope 无法在这个浏览器中启动："
    : "storescope could not start in this browser: ";
  sentence.textContent = said + error;
  app.before(sentence);
  throw error;
} finally {
  app.removeAttribute("aria-busy");
}

async function start(name) {
  const part = (file) => self.parts?.[file] ?? `./${file}`;
  const { default: init } = await import(part(`${name}.js`));
  await init({ module_or_path: part(`${name}_bg.wasm`) });
}
