//! Escapes characters that a terminal, an editor or a browser would act on instead of displaying.
//! Names in a store are untrusted input.

use std::borrow::Cow;

/// Returns true for control characters, line separators, zero-width characters and bidirectional
/// controls.
pub fn is_control_or_bidi(c: char) -> bool {
    c.is_control()
        || matches!(c, '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}')
}

/// Escapes each control or bidirectional character in the form `\u001b`. Escaped JSON text still
/// parses to the same value.
pub fn escape_control(text: &str) -> Cow<'_, str> {
    escape_control_except(text, |_| false)
}

/// Escapes control and bidirectional characters in pretty-printed JSON, but keeps its line breaks.
pub fn escape_control_keeping_lines(json: &str) -> Cow<'_, str> {
    escape_control_except(json, |c| c == '\n')
}

fn escape_control_except(text: &str, stays: fn(char) -> bool) -> Cow<'_, str> {
    let is_bad = |c: char| is_control_or_bidi(c) && !stays(c);
    // This check runs on millions of lines, most of them plain ASCII.
    // It uses `fold`, because a loop without an early exit can be vectorised.
    let is_plain = text
        .bytes()
        .fold(true, |is, byte| is & matches!(byte, b' '..=b'~'));
    if is_plain || !text.contains(is_bad) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        if is_bad(c) {
            escaped.push_str(&format!("\\u{:04x}", u32::from(c)));
        } else {
            escaped.push(c);
        }
    }
    Cow::Owned(escaped)
}

/// Quotes a word for a POSIX shell, unless it needs no quotes.
pub fn shell_word(word: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "/._-+:=,@%".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.to_owned()
    } else {
        shell_quote(word)
    }
}

/// Quotes a word for a POSIX shell. The result has no character that output would escape or
/// replace: the shell gets those from `printf`.
pub fn shell_quote(word: &str) -> String {
    if word.contains(|c: char| is_control_or_bidi(c) || c.is_whitespace() && c != ' ') {
        printed_by_shell(word)
    } else {
        format!("'{}'", word.replace('\'', "'\\''"))
    }
}

/// Returns a command substitution that yields `word`. Not every `sh` knows `$'…'`.
fn printed_by_shell(word: &str) -> String {
    // A substitution drops its final line feeds, so they come from the end of the default `IFS`.
    const LINE_FEED: &str = "${IFS#??}";
    let body = word.trim_end_matches('\n');
    let mut format = String::new();
    for (index, byte) in body.bytes().enumerate() {
        // A leading hyphen would be an option of `printf`.
        if byte.is_ascii_alphanumeric() || b"/._".contains(&byte) || byte == b'-' && index > 0 {
            format.push(char::from(byte));
        } else {
            format.push_str(&format!("\\{byte:03o}"));
        }
    }
    let line_feeds = LINE_FEED.repeat(word.len().saturating_sub(body.len()));
    format!("\"$(printf '{format}'){line_feeds}\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_control_and_bidi_characters_are_escaped() {
        assert_eq!(escape_control("Topic\u{1b}[2J\n"), "Topic\\u001b[2J\\u000a");
        assert_eq!(
            escape_control("\u{9b}2J\u{7f}\u{202e}"),
            "\\u009b2J\\u007f\\u202e"
        );
        for plain in ["`orders-0`: 1 message", "主题 “A”", "C:\\new"] {
            assert!(matches!(escape_control(plain), Cow::Borrowed(_)), "{plain}");
        }
    }

    /// A program that parses the JSON gets the text that was in the store.
    #[test]
    fn escaping_does_not_change_a_json_value() {
        let value = serde_json::json!({ "topic": "a\u{1b}\u{9b}\u{7f}\n\u{202e}\\b" });
        for written in [
            escape_control(&value.to_string()),
            escape_control_keeping_lines(&serde_json::to_string_pretty(&value).unwrap()),
        ] {
            let read: serde_json::Value = serde_json::from_str(&written).unwrap();
            assert_eq!(read, value);
        }
    }
}
