//! The style sheet and the escaping that the HTML report and its SVG diagram share.

use std::borrow::Cow;
use storescope_language::escape::is_control_or_bidi;
use storescope_texts::html;

pub(super) const STYLE: &str = concat!(include_str!("style.css"), include_str!("picture.css"));
/// The dark theme of a document. A picture that is a file of its own stays light, because it will
/// be pasted into other people's documents.
pub(super) const DARK_STYLE: &str = include_str!("dark.css");

/// Escapes a text for an element or an attribute. Control and bidirectional characters become the
/// replacement character.
pub(super) fn escape_html(text: &str) -> Cow<'_, str> {
    if !text.contains(is_control_or_bidi) {
        return html::escape(text);
    }
    let visible = text.replace(is_control_or_bidi, "\u{fffd}");
    Cow::Owned(html::escape(&visible).into_owned())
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
