//! The words around a picture that is a file of its own: a heading above it, and below it the key
//! to its pins, the steps and the caveats.

use super::Diagram;
use super::pin::{RADIUS, numbered_disc};
use super::svg::{Element, group, path, text, text_width};
use crate::Tone;
use crate::common::store_state::StoreState;
use storescope_language::{Language, keys};

/// The room for a pin or for the number of a step.
const INDENT: f64 = 2.0 * RADIUS + 8.0;
const COST_WIDTH: f64 = 165.0;
const GAP: f64 = 8.0;

/// A kind of text. `scale` is its width relative to the labels of a diagram.
#[derive(Clone, Copy)]
struct Style {
    class: &'static str,
    scale: f64,
    line: f64,
}

const TITLE: Style = Style {
    class: "heading",
    scale: 1.65,
    line: 26.0,
};
const VERDICT: Style = Style {
    class: "verdict-line",
    scale: 1.25,
    line: 21.0,
};
const BODY: Style = Style {
    class: "key",
    scale: 1.0,
    line: 18.0,
};
const SMALL: Style = Style {
    class: "small-print",
    scale: 0.95,
    line: 17.0,
};

/// What a picture needs to stand alone. Any part may be empty.
#[derive(Default)]
pub(crate) struct Caption {
    pub title: String,
    /// Says that the store was edited, or that the startup is in the past.
    pub notice: String,
    pub is_past: bool,
    pub verdict: String,
    /// A sentence after the verdict.
    pub lead: String,
    /// Short facts, such as the version. A line breaks only between two of them.
    pub details: Vec<String>,
    pub problems: Vec<KeyRow>,
    pub steps: Vec<String>,
    pub warnings: Vec<String>,
    pub assumptions: Vec<String>,
}

/// One row of the key.
pub(crate) struct KeyRow {
    /// The number and the colour of its pin.
    pub pin: Option<(usize, Tone)>,
    pub cause: String,
    /// The cost as it is, and after the steps.
    pub costs: [String; 2],
}

impl Caption {
    /// Puts the words around `diagram`.
    pub fn around(self, diagram: Diagram, language: Language) -> Diagram {
        let width = diagram.width;
        let mut page = Page {
            width,
            y: 0.0,
            elements: Vec::new(),
        };
        page.paragraph(TITLE, 0.0, &self.title);
        page.paragraph(VERDICT, 0.0, &self.notice);
        page.paragraph(VERDICT, 0.0, &self.verdict);
        page.paragraph(BODY, 0.0, &self.lead);
        let details = wrap(
            self.details.iter().map(String::as_str),
            " · ",
            width / SMALL.scale,
        );
        page.y = page.lines(SMALL, 0.0, details) + GAP;
        let offset = format!("translate(0 {})", page.y);
        (page.elements).push(group("", diagram.elements).with_attribute("transform", offset));
        page.y += diagram.height + GAP;
        page.key(&self.problems, self.is_past, language);
        let number = |number| format!("{number}.");
        let bullet = |_| "•".to_owned();
        page.list(language.text(keys::PICTURE_STEPS), &self.steps, number);
        page.list(language.text(keys::GROUPS_WARNINGS), &self.warnings, bullet);
        page.list(
            language.text(keys::REPORT_ASSUMPTIONS),
            &self.assumptions,
            bullet,
        );
        page.paragraph(SMALL, 0.0, language.text(keys::PICTURE_METHOD));
        if !self.steps.is_empty() {
            page.paragraph(SMALL, 0.0, language.text(keys::PICTURE_COMMANDS));
        }
        Diagram {
            width,
            height: page.y,
            label: if self.notice.is_empty() {
                self.title
            } else {
                self.notice
            },
            elements: page.elements,
        }
    }
}

/// The elements above `y`.
struct Page {
    width: f64,
    y: f64,
    elements: Vec<Element>,
}

impl Page {
    /// Adds `lines` from `self.y` downwards, and returns where they end.
    fn lines(&mut self, style: Style, x: f64, lines: Vec<String>) -> f64 {
        let mut y = self.y;
        for line in lines {
            y += style.line;
            self.elements.push(text(style.class, x, y - 5.0, line));
        }
        y
    }

    /// Like [`Self::lines`], for a text between two x coordinates.
    fn cell(&mut self, style: Style, (left, right): (f64, f64), content: &str) -> f64 {
        let words = content.split_inclusive(|letter| letter == ' ' || letter >= '\u{2e80}');
        self.lines(style, left, wrap(words, "", (right - left) / style.scale))
    }

    fn paragraph(&mut self, style: Style, x: f64, content: &str) {
        self.y = self.cell(style, (x, self.width), content);
    }

    fn row(&mut self, style: Style, cells: [&str; 3]) {
        let (now, after) = (self.width - 2.0 * COST_WIDTH, self.width - COST_WIDTH);
        let columns = [(INDENT, now - GAP), (now, after - GAP), (after, self.width)];
        let ends = columns
            .into_iter()
            .zip(cells)
            .map(|(column, it)| self.cell(style, column, it));
        self.y = ends.fold(0.0, f64::max) + GAP / 2.0;
        (self.elements).push(path("lane-line", format!("M0 {}H{}", self.y, self.width)));
        self.y += GAP / 2.0;
    }

    fn key(&mut self, rows: &[KeyRow], is_past: bool, language: Language) {
        if rows.is_empty() {
            return;
        }
        let titles = [
            keys::REPORT_CAUSE,
            StoreState::Started.title_at(is_past),
            keys::RESULT_AFTER_STEPS,
        ];
        self.row(SMALL, titles.map(|key| language.text(key)));
        for KeyRow {
            pin,
            cause,
            costs: [now, after],
        } in rows
        {
            let centre = (RADIUS, self.y + RADIUS);
            (self.elements).extend(pin.map(|(number, tone)| numbered_disc(number, tone, centre)));
            self.row(BODY, [cause, now, after]);
        }
        self.y += GAP;
    }

    /// Adds a list below its heading. `marker` gets the number of each item.
    fn list(&mut self, heading: &str, items: &[String], marker: fn(usize) -> String) {
        if items.is_empty() {
            return;
        }
        self.paragraph(VERDICT, 0.0, heading);
        for (number, item) in (1..).zip(items) {
            self.lines(BODY, 0.0, vec![marker(number)]);
            self.paragraph(BODY, INDENT, item);
        }
        self.y += GAP;
    }
}

/// Joins `parts` with `separator` into lines of about `width` pixels.
fn wrap<'p>(parts: impl Iterator<Item = &'p str>, separator: &str, width: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for part in parts {
        match lines.last_mut() {
            Some(line) if text_width(line) + text_width(part) <= width => {
                line.extend([separator, part]);
            }
            _ => lines.push(part.to_owned()),
        }
    }
    lines
}
