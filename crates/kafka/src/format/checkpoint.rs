//! Kafka's text checkpoint files. Each has a version line, a count line, and then one entry per
//! line with whitespace-separated fields. `partition.metadata` has its own two-line format.
//!
//! | file | entry |
//! |---|---|
//! | `recovery-point-offset-checkpoint`, `log-start-offset-checkpoint`, `replication-offset-checkpoint` | topic partition offset |
//! | `leader-epoch-checkpoint` | epoch startOffset |
//! | `partition.metadata` | `version: 0`, `topic_id: …` in base64 |

use super::schema::uuid_text;
use base64::engine::general_purpose::{GeneralPurpose, NO_PAD};
use base64::{Engine, alphabet::URL_SAFE};
use std::fmt::Display;
use storescope_bytes::decode::java;

/// The reason why a text file is malformed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextFileError {
    /// The file is not valid UTF-8.
    Encoding,
    /// This line, counted from 1, is malformed.
    Line(usize),
    /// A field on this line is not a number, or the entry count is negative. Some Kafka releases
    /// throw a different exception for this than for a malformed line.
    Number(usize),
    Version {
        found: i32,
    },
    Count {
        says: i32,
        found: usize,
    },
}

/// Splits text into lines as `BufferedReader.readLine` does.
pub fn lines(text: &str) -> Vec<&str> {
    let mut lines = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let end = rest.find(['\n', '\r']).unwrap_or(rest.len());
        let (line, tail) = rest.split_at(end);
        lines.push(line);
        rest = tail
            .strip_prefix("\r\n")
            .or_else(|| tail.strip_prefix(['\n', '\r']))
            .unwrap_or("");
    }
    lines
}

/// Splits a line into fields as `Pattern.compile("\\s+").split(line)` does.
pub fn split_fields(line: &str) -> Vec<&str> {
    let is_space = |c: char| matches!(c, ' ' | '\t' | '\n' | '\u{b}' | '\u{c}' | '\r');
    let mut words: Vec<&str> = Vec::new();
    let mut rest = line;
    loop {
        let end = rest.find(is_space).unwrap_or(rest.len());
        let (word, tail) = rest.split_at(end);
        words.push(word);
        if tail.is_empty() {
            break;
        }
        rest = tail.trim_start_matches(is_space);
        if rest.is_empty() {
            break;
        }
    }
    words
}

/// Parses a checkpoint file, using `entry` for each line. An empty file has no entries.
pub fn entries<T>(
    bytes: &[u8],
    entry: impl Fn(&[&str]) -> Option<Result<T, ()>>,
) -> Result<Vec<T>, TextFileError> {
    counted_entries(bytes, entry, <[T]>::len)
}

/// Parses a checkpoint file like [`entries`], but lets the caller count the entries. The result of
/// `count_entries` must equal the number that the file states on its second line. `parse_entry`
/// returns `None` for a wrong number of fields, and an error for an invalid number.
pub fn counted_entries<T>(
    bytes: &[u8],
    parse_entry: impl Fn(&[&str]) -> Option<Result<T, ()>>,
    count_entries: impl Fn(&[T]) -> usize,
) -> Result<Vec<T>, TextFileError> {
    const VERSION_LINE: usize = 1;
    const COUNT_LINE: usize = 2;
    const FIRST_ENTRY_LINE: usize = 3;
    let text = std::str::from_utf8(bytes).map_err(|_| TextFileError::Encoding)?;
    let mut lines = lines(text).into_iter();
    // A file that ends before its version or its count is valid, and has no entries.
    let Some(version) = lines.next() else {
        return Ok(Vec::new());
    };
    let version = java::parse_int(version).ok_or(TextFileError::Line(VERSION_LINE))?;
    if version != 0 {
        return Err(TextFileError::Version { found: version });
    }
    let Some(stated_count) = lines.next() else {
        return Ok(Vec::new());
    };
    let stated_count = java::parse_int(stated_count).ok_or(TextFileError::Line(COUNT_LINE))?;
    if stated_count < 0 {
        return Err(TextFileError::Number(COUNT_LINE));
    }
    let mut entries = Vec::new();
    for (line_number, line) in (FIRST_ENTRY_LINE..).zip(lines) {
        match parse_entry(&split_fields(line)) {
            Some(Ok(entry)) => entries.push(entry),
            Some(Err(())) => return Err(TextFileError::Number(line_number)),
            None => return Err(TextFileError::Line(line_number)),
        }
    }
    let actual_count = count_entries(&entries);
    if usize::try_from(stated_count) != Ok(actual_count) {
        return Err(TextFileError::Count {
            says: stated_count,
            found: actual_count,
        });
    }
    Ok(entries)
}

/// Parses `topic partition offset`. Returns `None` for a wrong number of fields, and an error for
/// an invalid number.
pub fn offset_entry(words: &[&str]) -> Option<Result<(String, i32, i64), ()>> {
    let [topic, partition, offset] = words else {
        return None;
    };
    Some(
        java::parse_int(partition)
            .zip(java::parse_long(offset))
            .map(|(partition, offset)| ((*topic).to_owned(), partition, offset))
            .ok_or(()),
    )
}

/// Parses `epoch startOffset`. Returns `None` for a wrong number of fields, and an error for an
/// invalid number.
pub fn epoch_entry(words: &[&str]) -> Option<Result<(i32, i64), ()>> {
    let [epoch, offset] = words else { return None };
    Some(
        java::parse_int(epoch)
            .zip(java::parse_long(offset))
            .ok_or(()),
    )
}

/// Encodes a checkpoint file from its entry lines.
pub fn write<'a>(entries: impl ExactSizeIterator<Item = String> + 'a) -> Vec<u8> {
    let mut text = format!("0\n{}\n", entries.len());
    for entry in entries {
        text.push_str(&entry);
        text.push('\n');
    }
    text.into_bytes()
}

/// Encodes an offset checkpoint from each topic, partition and offset.
pub(crate) fn write_offsets<T: Display>(
    entries: impl IntoIterator<Item = (T, i32, i64)>,
) -> Vec<u8> {
    let line = |(topic, partition, offset)| format!("{topic} {partition} {offset}");
    let lines: Vec<_> = entries.into_iter().map(line).collect();
    write(lines.into_iter())
}

/// Encodes `leader-epoch-checkpoint` from each epoch and its start offset.
pub(crate) fn write_epochs(epochs: &[(i32, i64)]) -> Vec<u8> {
    write((epochs.iter()).map(|(epoch, start)| format!("{epoch} {start}")))
}

/// The reason why no topic id can be read from a `partition.metadata`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PartitionMetadataError {
    /// The file is malformed, and the broker throws an `IOException`.
    Text(TextFileError),
    /// A line is missing, or the id is not 16 bytes of base64. The broker throws an exception that
    /// fails startup.
    Id,
}

/// Parses `partition.metadata` and returns the topic id. File versions above 0 are an error unless
/// `accepts_later_versions` is true.
pub fn topic_id(
    bytes: &[u8],
    accepts_later_versions: bool,
) -> Result<String, PartitionMetadataError> {
    use PartitionMetadataError::{Id, Text};
    const VERSION_LINE: usize = 1;
    const ID_LINE: usize = 2;
    const ZERO_UUID: [u8; 16] = [0; 16];
    let text = std::str::from_utf8(bytes).map_err(|_| Text(TextFileError::Encoding))?;
    let lines = lines(text);
    let version = java::parse_int(value_on_line(&lines, VERSION_LINE)?)
        .ok_or(Text(TextFileError::Line(VERSION_LINE)))?;
    if version < 0 || (version > 0 && !accepts_later_versions) {
        return Err(Text(TextFileError::Version { found: version }));
    }
    match decode_uuid(value_on_line(&lines, ID_LINE)?) {
        Some(ZERO_UUID) => Err(Text(TextFileError::Line(ID_LINE))),
        Some(uuid) => Ok(uuid_text(uuid)),
        None => Err(Id),
    }
}

/// Returns the value of a `key: value` line of `partition.metadata`. Lines are counted from 1.
fn value_on_line<'t>(
    lines: &[&'t str],
    line_number: usize,
) -> Result<&'t str, PartitionMetadataError> {
    let line = lines
        .get(line_number.saturating_sub(1))
        .ok_or(PartitionMetadataError::Id)?;
    match split_key_value(line).as_slice() {
        [_, value] => Ok(value),
        _ => Err(PartitionMetadataError::Text(TextFileError::Line(
            line_number,
        ))),
    }
}

/// Splits a line as `Pattern.compile(":\\s+").split(line)` does.
fn split_key_value(line: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut rest = line;
    let mut from = 0;
    while let Some(found) = rest.get(from..).and_then(|tail| tail.find(':')) {
        let colon = from.saturating_add(found);
        let after_colon = rest.get(colon.saturating_add(1)..).unwrap_or("");
        let trimmed = after_colon.trim_start_matches([' ', '\t', '\u{b}', '\u{c}']);
        if trimmed.len() == after_colon.len() {
            from = colon.saturating_add(1);
            continue;
        }
        parts.push(rest.get(..colon).unwrap_or(""));
        rest = trimmed;
        from = 0;
    }
    parts.push(rest);
    while parts.len() > 1 && parts.last().is_some_and(|part| part.is_empty()) {
        parts.pop();
    }
    parts
}

/// Decodes an id as `Uuid.fromString` does: URL-safe base64, with or without padding.
pub(crate) fn decode_uuid(text: &str) -> Option<[u8; 16]> {
    // Sixteen bytes take 22 digits, so the only valid padding is two characters.
    let digits = text.strip_suffix("==").unwrap_or(text);
    // Java ignores the four unused bits of the last digit.
    let config = NO_PAD.with_decode_allow_trailing_bits(true);
    let bytes = GeneralPurpose::new(&URL_SAFE, config).decode(digits).ok()?;
    bytes.try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_are_counted() {
        let read = |text: &str| entries(text.as_bytes(), offset_entry);
        assert_eq!(read(""), Ok(vec![]));
        assert_eq!(read("0\n1\nt 0 7\n"), Ok(vec![("t".to_owned(), 0, 7)]));
        assert_eq!(
            read("0\n2\nt 0 7\n"),
            Err(TextFileError::Count { says: 2, found: 1 })
        );
        assert_eq!(read("0\n1\nt 0\n"), Err(TextFileError::Line(3)));
        assert_eq!(read("0\n1\nt 0 x\n"), Err(TextFileError::Number(3)));
        assert_eq!(read("1\n0\n"), Err(TextFileError::Version { found: 1 }));
    }

    #[test]
    fn a_topic_id_is_sixteen_bytes() {
        let id = "EjRWeJCrze_____4A1OFVw";
        let text = format!("version: 0\ntopic_id: {id}");
        assert_eq!(topic_id(text.as_bytes(), true), Ok(id.to_owned()));
        assert_eq!(
            topic_id(b"version: 0\ntopic_id: EjRW", true),
            Err(PartitionMetadataError::Id)
        );
        assert_eq!(
            topic_id(b"version: 0", true),
            Err(PartitionMetadataError::Id)
        );
        assert!(matches!(
            topic_id(b"nothing", true),
            Err(PartitionMetadataError::Text(_))
        ));
    }
}
