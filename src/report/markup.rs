//! The style sheet and the escaping that the HTML report and its SVG diagram share.

use crate::language::escape::is_control_or_bidi;
use std::borrow::Cow;

pub(super) const STYLE: &str = concat!(include_str!("style.css"), include_str!("picture.css"));

/// Escapes a text for an element or an attribute. Control and bidirectional characters become the
/// replacement character.
pub(super) fn escape_html(text: &str) -> Cow<'_, str> {
    let special = |c: char| matches!(c, '&' | '<' | '>' | '"' | '\'') || is_control_or_bidi(c);
    if !text.contains(special) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len().saturating_add(16));
    for c in text.chars() {
        match c {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\'' => escaped.push_str("&#39;"),
            c if is_control_or_bidi(c) => escaped.push('\u{fffd}'),
            c => escaped.push(c),
        }
    }
    Cow::Owned(escaped)
}

/// Returns an SVG file with a line of text above the picture.
pub(super) fn svg_with_caption(svg: &str, caption: &str) -> String {
    let size = svg.split_once("viewBox=\"0 0 ").and_then(|(_, rest)| {
        let (width, height) = rest.split_once('"')?.0.split_once(' ')?;
        Some((width.parse::<f64>().ok()?, height.parse::<f64>().ok()?))
    });
    let (width, height) = size.unwrap_or((1000.0, 400.0));
    let inner = svg.replacen("<svg", &format!("<svg y=\"28\" height=\"{height}\""), 1);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {}\">\n<text y=\"16\" class=\"name\">{}</text>\n{inner}</svg>\n",
        height + 28.0,
        escape_html(caption)
    )
}

#[cfg(test)]
mod tests {
    use super::escape_html;

    #[test]
    fn markup_and_control_characters_are_escaped() {
        assert_eq!(
            escape_html("<script>alert('x')</script>&\"\u{202e}\0"),
            "&lt;script&gt;alert(&#39;x&#39;)&lt;/script&gt;&amp;&quot;\u{fffd}\u{fffd}"
        );
        assert_eq!(escape_html("commitlog/0"), "commitlog/0");
    }
}
