//! Lays out the payload of a message as JSON or hex.

use super::byte_rows::{self, ByteRow};
use serde::de::IgnoredAny;

/// The limit for pretty-printed output, in bytes. With deep nesting, indentation can make it a
/// hundred times longer than the input.
const MAX_OUTPUT_BYTES: usize = 512 << 10;

/// Indents JSON, or returns it unchanged if the result would be too long. The error says why the
/// bytes are not JSON.
///
/// Only whitespace changes. A parsed value would round long numbers, and drop repeated members.
pub fn pretty_json(bytes: &[u8]) -> Result<String, String> {
    serde_json::from_slice::<IgnoredAny>(bytes).map_err(|error| error.to_string())?;
    let text = String::from_utf8_lossy(bytes);
    Ok(indented(&text).unwrap_or_else(|| text.into_owned()))
}

/// Puts each member of valid JSON on its own line, unless that exceeds [`MAX_OUTPUT_BYTES`].
fn indented(json: &str) -> Option<String> {
    let mut lines = String::new();
    let (mut depth, mut previous) = (0usize, ' ');
    let mut letters = json.chars();
    while let Some(letter) = letters.find(|letter| !letter.is_whitespace()) {
        let (has_opened, closes) = (matches!(previous, '{' | '['), matches!(letter, '}' | ']'));
        depth = depth
            .saturating_add(has_opened.into())
            .saturating_sub(closes.into());
        if previous == ',' || has_opened != closes {
            lines.push('\n');
            lines.push_str(&"  ".repeat(depth));
        }
        lines.push(letter);
        match letter {
            ':' => lines.push(' '),
            '"' => copy_rest_of_string(&mut letters, &mut lines),
            _ => {}
        }
        if lines.len() > MAX_OUTPUT_BYTES {
            return None;
        }
        previous = letter;
    }
    Some(lines)
}

fn copy_rest_of_string(letters: &mut std::str::Chars<'_>, lines: &mut String) {
    while let Some(letter) = letters.next() {
        lines.push(letter);
        match letter {
            '"' => break,
            '\\' => lines.extend(letters.next()),
            _ => {}
        }
    }
}

/// Returns the columns of a hex dump: the offsets from `start`, the hex digits and the letters.
/// Each is one text, because an element for every line would freeze the page on a large body.
pub fn hex_columns(start: u64, bytes: &[u8]) -> [String; 3] {
    let rows = byte_rows::rows_of_width(16, start, bytes, None);
    let cells: [fn(&ByteRow) -> String; 3] = [
        |row| format!("{:08x}", row.offset),
        |row| Vec::from_iter(row.runs.iter().map(|run| run.hex.as_str())).join(" "),
        |row| row.text.clone(),
    ];
    cells.map(|cell| Vec::from_iter(rows.iter().map(cell)).join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_has_a_line_for_each_member() {
        assert_eq!(
            pretty_json(b"{\"a\":[1]}").unwrap(),
            "{\n  \"a\": [\n    1\n  ]\n}"
        );
        assert!(pretty_json(b"{\"a\":").unwrap_err().contains("EOF"));
    }

    #[test]
    fn json_keeps_its_digits_its_order_and_its_strings() {
        let stored = br#"{"z":123456789012345678901,"a":1.10, "z":"\"{, ","e":{ }}"#;
        let lines = r#"{
  "z": 123456789012345678901,
  "a": 1.10,
  "z": "\"{, ",
  "e": {}
}"#;
        assert_eq!(pretty_json(stored).unwrap(), lines);
    }

    #[test]
    fn a_hex_dump_has_every_byte() {
        let [offsets, digits, letters] = hex_columns(16, &[b'a'; 20_001]);
        assert_eq!(digits.split_whitespace().count(), 20_001);
        assert_eq!(offsets.lines().last(), Some("00004e30"));
        assert_eq!(letters.lines().last(), Some("a"));
    }

    /// These 100 KB would become 20 MB of indentation, which would freeze the page.
    #[test]
    fn deeply_nested_json_is_not_pretty_printed() {
        let (open, close) = ("[".repeat(100), "]".repeat(100));
        let text = format!("{open}{}0{close}", "0,".repeat(50_000));
        assert_eq!(pretty_json(text.as_bytes()).unwrap(), text);
    }
}
