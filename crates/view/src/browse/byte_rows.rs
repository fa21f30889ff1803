//! The rows of a hex dump. Each byte is linked to its field, so that a click on either one selects
//! the other.

use crate::Tone;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::decode::{FieldRow, FieldTree, Value};
use storescope_language::{Language, numbers};

/// One row of a hex dump.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ByteRow {
    /// The file offset of the row's first byte.
    pub offset: u64,
    pub runs: Vec<ByteRun>,
    /// The row's bytes as text, with `·` for each byte that is not printable ASCII.
    pub text: String,
}

/// Adjacent bytes in a row that belong to the same field, or to no field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ByteRun {
    pub field: Option<usize>,
    pub hex: String,
    /// True if the field is a checksum that does not match.
    pub wrong: bool,
    /// True if all bytes are zero. They are drawn faintly.
    pub zero: bool,
}

/// Splits `bytes`, which begin at file offset `start`, into rows of `row` bytes.
pub fn rows_of_width(row: u64, start: u64, bytes: &[u8], tree: Option<&FieldTree>) -> Vec<ByteRow> {
    let empty = Vec::new();
    let fields = tree.map_or(&empty, |tree| &tree.rows);
    let mut rows = Vec::new();
    for (number, chunk) in bytes.chunks(usize_of(row.max(1))).enumerate() {
        let offset = start.saturating_add(u64_of(number).saturating_mul(row));
        rows.push(ByteRow {
            offset,
            runs: group_by_field(offset, chunk, fields),
            text: chunk
                .iter()
                .map(|byte| printable_char_or_dot(*byte))
                .collect(),
        });
    }
    rows
}

/// Returns the localized name of the on-disk structure that `tree` decodes, such as `message`.
pub fn structure_name(tree: &FieldTree, language: Language) -> String {
    let word = tree.title.to_lowercase().replace(' ', "-");
    let text = language.find(&format!("bytes.is.{word}"));
    text.unwrap_or(&tree.title).to_owned()
}

/// Formats bytes as hex: `00 0c ff`.
pub fn hex(bytes: &[u8]) -> String {
    let hex: Vec<String> = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    hex.join(" ")
}

/// Formats bytes as a Java array literal: `new byte[] {0x00, 0x0c, (byte) 0xff}`. The casts are
/// needed because Java's bytes are signed.
pub fn java_array_literal(bytes: &[u8]) -> String {
    let literal = |byte: &u8| {
        if *byte < 0x80 {
            format!("0x{byte:02x}")
        } else {
            format!("(byte) 0x{byte:02x}")
        }
    };
    let literals: Vec<String> = bytes.iter().map(literal).collect();
    format!("new byte[] {{{}}}", literals.join(", "))
}

/// Returns the part of `bytes` that belongs to `field`, or all of `bytes` if no field is selected.
pub fn field_bytes<'b>(
    start: u64,
    bytes: &'b [u8],
    tree: &FieldTree,
    field: Option<usize>,
) -> &'b [u8] {
    let Some(row) = field.and_then(|field| tree.rows.get(field)) else {
        return bytes;
    };
    let from = usize_of(row.start.saturating_sub(start));
    let to = usize_of(row.start.saturating_add(row.len).saturating_sub(start));
    bytes
        .get(from.min(bytes.len())..to.min(bytes.len()))
        .unwrap_or(bytes)
}

fn group_by_field(offset: u64, bytes: &[u8], fields: &[FieldRow]) -> Vec<ByteRun> {
    let mut runs: Vec<ByteRun> = Vec::new();
    for (at, byte) in bytes.iter().enumerate() {
        let field = field_at(fields, offset.saturating_add(u64_of(at)));
        match runs.last_mut() {
            Some(run) if run.field == field => {
                run.hex.push_str(&format!(" {byte:02x}"));
                run.zero &= *byte == 0;
            }
            _ => runs.push(ByteRun {
                field,
                hex: format!("{byte:02x}"),
                wrong: field
                    .and_then(|field| fields.get(field))
                    .is_some_and(|row| tone(&row.value) == Tone::Lost),
                zero: *byte == 0,
            }),
        }
    }
    runs
}

fn printable_char_or_dot(byte: u8) -> char {
    if byte.is_ascii_graphic() || byte == b' ' {
        char::from(byte)
    } else {
        '·'
    }
}

/// Returns the index of the field that contains a file offset. `fields` must be in file order.
pub(crate) fn field_at(fields: &[FieldRow], offset: u64) -> Option<usize> {
    let after = fields.partition_point(|row| row.start <= offset);
    // Skip empty fields, such as an empty body.
    let found = fields.get(..after)?.iter().rposition(|row| row.len > 0)?;
    let row = fields.get(found)?;
    (offset < row.start.saturating_add(row.len)).then_some(found)
}

/// Returns the colour of a field's value. Only a checksum mismatch is highlighted.
pub fn tone(value: &Value) -> Tone {
    if matches!(value, Value::Differs { .. }) {
        Tone::Lost
    } else {
        Tone::Plain
    }
}

/// Formats a field's value. For a checksum mismatch, calls `differs` with the stored and the
/// computed checksum.
pub fn format_value(value: &Value, differs: &impl Fn(&str, &str) -> String) -> String {
    match value {
        Value::Int(number) => numbers::offset(*number),
        Value::Hex(bits) => format!("{bits:08x}"),
        // Brokers write 0 or −1 for "no time".
        Value::Time(none @ (0 | -1)) => numbers::offset(*none),
        Value::Time(ms) => numbers::time(*ms),
        Value::Text(text) => text.clone(),
        Value::Bytes(len) => numbers::bytes(storescope_bytes::decode::num::long_of(*len)),
        Value::Differs { stored, computed } => {
            differs(&format!("{stored:08x}"), &format!("{computed:08x}"))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tree() -> FieldTree {
        let row = |name: &str, start, len, value| FieldRow {
            name: name.to_owned(),
            start,
            len,
            value,
        };
        FieldTree {
            rows: vec![
                row("totalSize", 100, 4, Value::Int(12)),
                row(
                    "bodyCRC",
                    104,
                    4,
                    Value::Differs {
                        stored: 1,
                        computed: 2,
                    },
                ),
                row("body", 108, 0, Value::Bytes(0)),
                row("flag", 108, 2, Value::Int(0)),
            ],
            ..FieldTree::new("message", 100)
        }
    }

    #[test]
    fn bytes_are_copied_as_hex_and_as_a_java_array() {
        let bytes = [0, 12, 0x80, 255];
        assert_eq!(hex(&bytes), "00 0c 80 ff");
        assert_eq!(
            java_array_literal(&bytes),
            "new byte[] {0x00, 0x0c, (byte) 0x80, (byte) 0xff}"
        );
        let tree = FieldTree {
            rows: vec![FieldRow {
                name: "bodyCRC".to_owned(),
                start: 101,
                len: 2,
                value: Value::Int(0),
            }],
            ..FieldTree::default()
        };
        assert_eq!(field_bytes(100, &bytes, &tree, Some(0)), [12, 0x80]);
        assert_eq!(
            field_bytes(102, &bytes, &tree, Some(0)),
            [0],
            "its end is shown"
        );
        assert_eq!(field_bytes(100, &bytes, &tree, None), bytes);
    }

    #[test]
    fn each_byte_is_linked_to_its_field() {
        let rows = rows_of_width(
            8,
            100,
            &[0, 0, 0, 12, 0, 0, 0, 1, 0, 0, b'x'],
            Some(&tree()),
        );
        assert_eq!(rows.len(), 2);
        let fields: Vec<_> = rows
            .iter()
            .flat_map(|row| &row.runs)
            .map(|run| (run.field, run.hex.as_str(), run.wrong))
            .collect();
        assert_eq!(
            fields,
            [
                (Some(0), "00 00 00 0c", false),
                (Some(1), "00 00 00 01", true),
                (Some(3), "00 00", false),
                (None, "78", false)
            ]
        );
        assert_eq!(rows[1].offset, 108);
        assert_eq!(rows[1].text, "··x");
    }

    #[test]
    fn a_byte_outside_all_fields_has_no_field() {
        let fields = tree().rows;
        assert_eq!(field_at(&fields, 99), None);
        assert_eq!(field_at(&fields, 107), Some(1));
        assert_eq!(
            field_at(&fields, 108),
            Some(3),
            "an empty field holds no byte"
        );
        assert_eq!(field_at(&fields, 110), None);
    }
}
