//! The SVG elements of the diagrams.

use super::DiagramClickAction;
use crate::common::element;

/// An SVG element. The page renders one that has an action as a button.
pub type Element = element::Element<DiagramClickAction>;

impl Element {
    /// Adds a length attribute, rounded to a tenth of a pixel.
    pub(super) fn with_pixels(self, name: &'static str, value: f64) -> Self {
        self.with_attribute(name, format_args!("{value:.1}"))
    }

    /// Adds a tooltip, unless it is empty.
    pub(super) fn with_tooltip(self, title: impl Into<String>) -> Self {
        let title = Self {
            text: title.into(),
            ..Self::new("title", "")
        };
        self.with_children(Some(title).filter(|title| !title.text.is_empty()))
    }

    /// Returns the estimated x coordinates and the baseline of a text.
    pub(super) fn text_box(&self) -> Option<(std::ops::Range<f64>, f64)> {
        let number = |name| self.attribute(name)?.parse::<f64>().ok();
        let (x, y, width) = (number("x")?, number("y")?, text_width(&self.text));
        let from = match self.attribute("text-anchor") {
            Some("end") => x - width,
            Some(_) => x - width / 2.0,
            None => x,
        };
        (self.tag == "text").then_some((from..from + width, y))
    }
}

/// The vertical position and height of a row in a diagram.
#[derive(Clone, Copy, Debug)]
pub(super) struct VerticalExtent {
    pub y: f64,
    pub height: f64,
}

impl VerticalExtent {
    /// Returns the y coordinate of the lower edge.
    pub fn bottom(self) -> f64 {
        self.y + self.height
    }

    /// Returns how far a y coordinate is outside the row.
    pub fn distance(self, y: f64) -> f64 {
        (self.y - y).max(y - self.bottom()).max(0.0)
    }

    /// Returns the baseline that vertically centres one line of text in the row.
    pub fn baseline(self) -> f64 {
        self.y + self.height / 2.0 + 4.0
    }
}

/// Creates a `g` element.
pub(super) fn group(class: &str, children: impl IntoIterator<Item = Element>) -> Element {
    Element::new("g", class).with_children(children)
}

/// Creates a rectangle with the height of `band`.
pub(super) fn rect(class: &str, (x, width): (f64, f64), band: VerticalExtent) -> Element {
    let rect = Element::new("rect", class)
        .with_pixels("x", x)
        .with_pixels("y", band.y);
    rect.with_pixels("width", width.max(0.0))
        .with_pixels("height", band.height)
}

/// Creates a `path` element from its path data.
pub(super) fn path(class: &str, data: impl ToString) -> Element {
    Element::new("path", class).with_attribute("d", data)
}

/// Creates a text that starts at `x`, with its baseline at `y`.
pub(super) fn text(class: &str, x: f64, y: f64, text: impl Into<String>) -> Element {
    let element = Element {
        text: text.into(),
        ..Element::new("text", class)
    };
    element.with_pixels("x", x).with_pixels("y", y)
}

/// Creates a right-aligned text that ends at `x`.
pub(super) fn text_ending_at(class: &str, x: f64, y: f64, content: impl Into<String>) -> Element {
    text(class, x, y, content).with_attribute("text-anchor", "end")
}

/// Centres a text on `x`, but keeps it between the two `limits`.
pub(super) fn centred_text(
    class: &str,
    x: f64,
    y: f64,
    limits: (f64, f64),
    content: String,
) -> Element {
    let half = text_width(&content) / 2.0;
    let x = x.min(limits.1 - half).max(limits.0 + half);
    text(class, x, y, content).with_attribute("text-anchor", "middle")
}

/// Estimates the width of a label in pixels. The estimate tends to be too wide rather than too
/// narrow.
pub fn text_width(text: &str) -> f64 {
    text.chars().map(letter_width).sum()
}

fn letter_width(letter: char) -> f64 {
    match letter {
        '\u{2e80}'.. => 12.0,
        '0'..='9' => 7.6,
        'A'..='Z' | '%' => 8.4,
        _ => 6.8,
    }
}

/// Shortens a name to `width` pixels by leaving out its middle, so that both the topic and the
/// queue number remain.
pub(crate) fn shorten_to_width(name: &str, width: f64) -> String {
    const TAIL_LETTERS: usize = 4;
    if text_width(name) <= width {
        return name.to_owned();
    }
    let head_letters = name.chars().count().saturating_sub(TAIL_LETTERS);
    let tail: String = name.chars().skip(head_letters).collect();
    let mut remaining = width - text_width(&tail) - letter_width('…');
    let head = name.chars().take(head_letters).take_while(|letter| {
        remaining -= letter_width(*letter);
        remaining >= 0.0
    });
    head.chain(['…']).chain(tail.chars()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_name_keeps_its_beginning_and_its_number() {
        assert_eq!(shorten_to_width("Orders/3", 140.0), "Orders/3");
        assert_eq!(
            shorten_to_width("RMQ_SYS_TRANS_OP_HALF_TOPIC/12", 140.0),
            "RMQ_SYS_TRAN…C/12"
        );
    }
}
