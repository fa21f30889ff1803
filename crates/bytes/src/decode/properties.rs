//! Parses a `.properties` file as Java does (`Properties#load`).
//!
//! A line has a key, a separator (`=`, `:` or a space) and a value. `#` and `!` begin comments, and
//! a trailing `\` continues the line. Escapes such as `\t`, `\n` and `\u00e9` are decoded. The
//! encoding is ISO-8859-1. If a key occurs twice, the last value wins.

use std::collections::BTreeMap;

/// A UTF-8 byte order mark, read as ISO-8859-1. Java makes it part of the first key.
pub const BYTE_ORDER_MARK: &str = "\u{ef}\u{bb}\u{bf}";

/// A `\u` escape lacks its four hexadecimal digits, which makes Java reject the entire file.
#[derive(Debug, PartialEq, Eq)]
struct MalformedEscape {
    /// The decoded text, with U+FFFD in place of each malformed escape.
    lossy_text: String,
}

/// Returns the keys and values of a `.properties` file. A malformed `\u` escape is decoded lossily,
/// as U+FFFD.
pub fn properties(bytes: &[u8]) -> BTreeMap<String, String> {
    parse(bytes)
        .into_iter()
        .map(|(key, value)| (key, value.unwrap_or_else(|error| error.lossy_text)))
        .collect()
}

/// Returns the keys and values in the form in which capsules and links store a broker's settings.
/// That form has only strings and reserves U+FFFD for malformed escapes, so a valid `\uFFFD` is
/// stored as `?`.
pub fn stored_settings(bytes: &[u8]) -> BTreeMap<String, String> {
    parse(bytes)
        .into_iter()
        .map(|(key, value)| match value {
            Ok(text) => (key, text.replace(char::REPLACEMENT_CHARACTER, "?")),
            Err(error) => (key, error.lossy_text),
        })
        .collect()
}

/// Returns true if a value of [`stored_settings`] had a malformed `\u` escape.
pub fn has_malformed_unicode_escape(value: &str) -> bool {
    value.contains(char::REPLACEMENT_CHARACTER)
}

/// Returns each key with its last value, or with the error of its first malformed value. Keys are
/// decoded lossily.
fn parse(bytes: &[u8]) -> BTreeMap<String, Result<String, MalformedEscape>> {
    let mut entries = BTreeMap::new();
    let text: String = bytes.iter().map(|byte| char::from(*byte)).collect();
    let text = text.replace("\r\n", "\n");
    let mut lines = text.split(['\n', '\r']);
    while let Some(line) = lines.next() {
        let mut line = line.trim_start_matches(BLANKS).to_owned();
        if line.is_empty() || line.starts_with(['#', '!']) {
            continue;
        }
        while ends_with_line_continuation(&line) {
            line.pop();
            let Some(next) = lines.next() else { break };
            line.push_str(next.trim_start_matches(BLANKS));
        }
        let (key, value) = split_key_value(&line);
        let key = unescape(key).unwrap_or_else(|error| error.lossy_text);
        // Java stops at a malformed value, so a later line cannot replace it.
        if !entries.get(&key).is_some_and(Result::is_err) {
            entries.insert(key, unescape(value));
        }
    }
    entries
}

const BLANKS: [char; 3] = [' ', '\t', '\u{c}'];

/// Returns true if the line continues on the next one, because it ends in an odd number of
/// backslashes.
fn ends_with_line_continuation(line: &str) -> bool {
    let backslashes = line.chars().rev().take_while(|letter| *letter == '\\');
    backslashes.count() & 1 == 1
}

/// Splits a line into key and value at the first unescaped `=`, `:` or whitespace, and trims
/// whitespace around the separator.
fn split_key_value(line: &str) -> (&str, &str) {
    let mut escaped = false;
    let end = line.find(|letter: char| {
        let is_end = !escaped && (BLANKS.contains(&letter) || matches!(letter, '=' | ':'));
        escaped = letter == '\\' && !escaped;
        is_end
    });
    let (key, rest) = line.split_at(end.unwrap_or(line.len()));
    let rest = rest.trim_start_matches(BLANKS);
    let rest = rest.strip_prefix(['=', ':']).unwrap_or(rest);
    (key, rest.trim_start_matches(BLANKS))
}

/// Decodes the escapes. A `\u` escape is one UTF-16 code unit, so a character can take two. An
/// unpaired surrogate becomes `?`.
fn unescape(text: &str) -> Result<String, MalformedEscape> {
    let mut is_malformed = false;
    let mut utf16: Vec<u16> = Vec::new();
    let mut chars = text.chars();
    while let Some(mut character) = chars.next() {
        if character == '\\' {
            character = match chars.next() {
                Some('t') => '\t',
                Some('n') => '\n',
                Some('r') => '\r',
                Some('f') => '\u{c}',
                Some('u') => match take_hex_code(&mut chars) {
                    Some(code) => {
                        utf16.push(code);
                        continue;
                    }
                    None => {
                        is_malformed = true;
                        char::REPLACEMENT_CHARACTER
                    }
                },
                Some(other) => other,
                None => break,
            };
        }
        utf16.extend_from_slice(character.encode_utf16(&mut [0; 2]));
    }
    let text = char::decode_utf16(utf16)
        .map(|decoded| decoded.unwrap_or('?'))
        .collect();
    if is_malformed {
        return Err(MalformedEscape { lossy_text: text });
    }
    Ok(text)
}

/// Consumes the four characters after `\u`, and returns their value if all are hexadecimal digits.
fn take_hex_code(chars: &mut std::str::Chars<'_>) -> Option<u16> {
    let digits: String = chars.take(4).collect();
    // Unlike Java, `from_str_radix` accepts a leading sign.
    if digits.len() != 4 || digits.starts_with('+') {
        return None;
    }
    u16::from_str_radix(&digits, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn properties_are_read_as_java_reads_them() {
        let text = b"# a comment\n! another\r\n\n  spaced  =  two words \nplain:1\nbare\nwith blank\n\
            long = a\\\n   b\\\n   c\nesc\\=key = \\u00e9\\t\\\\\ncomment.after = x # kept\ntwice = 1\ntwice = 2\nlatin = \xe9\nend = \\";
        let found = properties(text);
        let of = |key: &str| found.get(key).map(String::as_str);
        assert_eq!(of("spaced"), Some("two words "));
        assert_eq!(of("plain"), Some("1"));
        assert_eq!(of("bare"), Some(""));
        assert_eq!(of("with"), Some("blank"));
        assert_eq!(of("long"), Some("abc"));
        assert_eq!(of("esc=key"), Some("\u{e9}\t\\"));
        assert_eq!(of("comment.after"), Some("x # kept"));
        assert_eq!(of("twice"), Some("2"));
        assert_eq!(of("latin"), Some("\u{e9}"));
        assert_eq!(of("end"), Some(""));
        assert_eq!(found.len(), 10);
    }

    #[test]
    fn an_escaped_replacement_character_is_not_malformed() {
        assert_eq!(unescape(r"\uFFFD"), Ok("\u{fffd}".to_owned()));
        assert_eq!(properties(br"a=\uFFFD")["a"], "\u{fffd}");
        let settings = stored_settings(br"a=\uFFFD");
        assert!(!has_malformed_unicode_escape(&settings["a"]));
    }

    #[test]
    fn an_escape_without_four_digits_is_an_error() {
        for text in [r"\users", r"\u12", r"\u+123"] {
            assert!(unescape(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_duplicate_key_does_not_hide_a_malformed_value() {
        let settings = stored_settings(b"dir=D:\\users\ndir=/data\n");
        assert!(has_malformed_unicode_escape(&settings["dir"]));
    }

    #[test]
    fn a_line_continues_across_a_windows_line_end() {
        assert_eq!(properties(b"levels=1s \\\r\n  5s\r\n")["levels"], "1s 5s");
    }
}
