// Starts the page: its first screen, which is small, and then all of it, which takes the first screen's place. A file of its own,
// because the page's security policy allows no inline script.
const app = document.getElementById("app");
const part = (file) => self.parts?.[file] ?? `./${file}`;
const shownEssay = () => document.getElementById("prerendered");
let startPage;
try {
  // Every colour uses this, so an older browser would draw in black.
  if (!CSS.supports("color", "light-dark(#000, #fff)")) {
    throw navigator.language.startsWith("zh")
      ? "需要 Chrome 123、Firefox 120、Safari 17.5 或更新的版本。"
      : "it needs Chrome 123, Firefox 120, Safari 17.5 or later.";
  }
  // Where the page is one file, its parts are in it (build/site/alone.js); else they lie beside it.
  self.parts = await self.unfold?.();
  if (saved("theme")) document.documentElement.dataset.theme = saved("theme");
  if (shownEssay() && !location.hash) history.replaceState(null, "", `#course=${shownEssay().dataset.essay}`);
  addEventListener("hashchange", showFirstScreen);
  await showFirstScreen();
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
  const { default: init } = await import(part(`${name}.js`));
  await init({ module_or_path: part(`${name}_bg.wasm`) });
}

// Shows the essay that the address names, as build/site/essays/ has written it, or else the start page.
async function showFirstScreen() {
  if (app.hasChildNodes()) return;
  const hash = location.hash;
  const route = new URLSearchParams(hash.slice(1));
  const isEssay = route.has("course") && route.get("course") != "exercises" && !route.has("projector") && !route.has("sample");
  const essay = isEssay && (route.get("course") == "kafka" ? "kafka" : "rocketmq");
  if (shownEssay()?.dataset.essay !== essay) {
    // Without this page, the application draws the essay once it has loaded.
    const page = essay && await fetchEssay(essay).catch(console.warn);
    if (app.hasChildNodes() || location.hash != hash) return;
    shownEssay()?.remove();
    if (!page) return startPage ??= start("first");
    app.after(page);
  }
  document.getElementById(`section-${route.get("figure")}`)?.scrollIntoView();
}

async function fetchEssay(essay) {
  const isChinese = (saved("language") ?? navigator.language).startsWith("zh");
  const response = await fetch(part(`${essay}${isChinese ? ".zh" : ""}.html`));
  const page = new DOMParser().parseFromString(await response.text(), "text/html").getElementById("prerendered");
  // The single file has no other pages to link to.
  page.querySelector("header").inert = Boolean(self.parts);
  return page;
}

// Reads a setting of src/bin/web/landing/preferences.rs. A browser may forbid the storage.
function saved(name) {
  try {
    return localStorage.getItem(`storescope.${name}`);
  } catch {
    return null;
  }
}
