//! The style sheet and the escaping that the HTML report and its SVG diagram share.

use std::borrow::Cow;
use storescope_language::escape::is_control_or_bidi;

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
