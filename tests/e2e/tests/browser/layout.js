// Returns a description of each control that overlaps another, and of each control, label or column that is clipped at its side.
const isShown = element => element.checkVisibility() && !element.closest(".visually-hidden, details:not([open]) > :not(summary)");
const all = css => [...document.querySelectorAll(css)].filter(isShown);
const box = element => element.getBoundingClientRect();
const name = element => `${element.tagName} ${element.id} "${element.textContent.slice(0, 30)}"`;
const problems = [];

const overlap = (a, b, slack) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > slack
    && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > slack;
for (const [group, slack] of [["header.bar, .notice, .banner, .timeline-tools, .toolbar, .range-bar", 1], [".map svg", 4]]) {
    for (const parent of all(group)) {
        const parts = [...parent.querySelectorAll("button, select, input, summary, h1, .crumb, text")].filter(isShown);
        parts.forEach((a, at) => parts.slice(at + 1).forEach(b => {
            if (overlap(box(a), box(b), slack)) problems.push(`${name(a)} overlaps ${name(b)}`);
        }));
    }
}

const isOutside = (element, parent) => box(element).left < box(parent).left - 1 || box(element).right > box(parent).right + 1;
for (const label of all(".map svg text")) {
    if (isOutside(label, label.closest(".map"))) problems.push(`${name(label)} is clipped`);
}
for (const control of all("header.bar :is(button, select, summary), .banner button, .timeline-tools :is(button, select, input)")) {
    if (isOutside(control, document.body)) problems.push(`${name(control)} is outside the window`);
}
if (document.documentElement.scrollWidth > innerWidth) problems.push("the page scrolls sideways");
// On a phone, a table scrolls sideways in its own area.
for (const area of innerWidth > 860 ? all(".grid-area, .list-area, .center, .result") : []) {
    if (area.scrollWidth > area.clientWidth + 1) problems.push(`${name(area)} hides ${area.scrollWidth - area.clientWidth} pixels`);
}
if (box(document.querySelector("header.bar")).height > 90) problems.push("the header is too high");
return problems;
