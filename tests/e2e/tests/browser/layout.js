// Returns a description of each control or label that overlaps another, and of each one that is clipped at its side.
const dialog = document.querySelector("[role=dialog]");
const isShown = element => element.checkVisibility({ visibilityProperty: true }) && !element.closest(".visually-hidden, details:not([open]) > :not(summary)");
const all = css => [...(dialog ?? document).querySelectorAll(css)].filter(isShown);
const box = element => element.getBoundingClientRect();
const name = element => `${element.tagName} ${element.id || element.getAttribute("class") || ""} "${element.textContent.slice(0, 30)}"`;
const problems = [];

const ancestors = element => element.parentElement ? [element.parentElement, ...ancestors(element.parentElement)] : [];
const style = element => getComputedStyle(element);
// The part of an element that its scrolling ancestors leave visible.
const visibleBox = element => ancestors(element).filter(parent => style(parent).overflowX != "visible").map(box).reduce((a, b) => ({
    left: Math.max(a.left, b.left), right: Math.min(a.right, b.right), top: Math.max(a.top, b.top), bottom: Math.min(a.bottom, b.bottom),
}), box(element));
// A sticky heading or strip covers what scrolls under it.
const layer = element => [element, ...ancestors(element)].find(parent => style(parent).position == "sticky");
const assertApart = (elements, slack) => {
    const parts = elements.map(element => ({ element, at: visibleBox(element), layer: layer(element) }));
    parts.forEach((a, number) => parts.slice(number + 1).forEach(b => {
        const overlaps = Math.min(a.at.right, b.at.right) - Math.max(a.at.left, b.at.left) > slack
            && Math.min(a.at.bottom, b.at.bottom) - Math.max(a.at.top, b.at.top) > slack;
        if (overlaps && a.layer == b.layer && !a.element.contains(b.element)) problems.push(`${name(a.element)} overlaps ${name(b.element)}`);
    }));
};
const parts = all("button, select, input, textarea, summary, h1, h2, h3, p, .crumb").filter(element => style(element).display != "inline");
assertApart(parts, 1);
for (const drawing of all(".map svg, .strip svg")) assertApart([...drawing.querySelectorAll("text")].filter(isShown), 4);

const isOutside = (element, parent) => box(element).left < box(parent).left - 1 || box(element).right > box(parent).right + 1;
for (const label of all(".map svg text, .strip svg text")) {
    if (isOutside(label, label.closest(".map, .strip"))) problems.push(`${name(label)} is clipped`);
}
// On a phone, a hex dump or a table of figures scrolls sideways in its own area.
const mayScroll = area => innerWidth <= 860 && area.matches(".table-area, .wide-table, .hex");
for (const part of parts) {
    const area = ancestors(part).find(parent => style(parent).overflowX != "visible") ?? document.body;
    if (!mayScroll(area) && style(area).textOverflow != "ellipsis" && isOutside(part, area)) problems.push(`${name(part)} is outside ${name(area)}`);
}
for (const area of all("main, section, div, ol, ul, nav, button, p, h1, h2, th, td").filter(area => area.scrollWidth > area.clientWidth + 1)) {
    const isCut = area.matches("button, th, td") || style(area).overflowX != "visible";
    if (isCut && !mayScroll(area) && style(area).textOverflow != "ellipsis" && !area.matches(".map, .zoom, .strip")) {
        problems.push(`${name(area)} is ${area.scrollWidth - area.clientWidth} pixels too narrow`);
    }
}
if (document.documentElement.scrollWidth > innerWidth) problems.push("the page scrolls sideways");
if (box(document.querySelector("#app header.bar")).height > 90) problems.push("the header is too high");
return problems.slice(0, 10);
