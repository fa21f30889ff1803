//! Limits the size of answers about a single record, so that drawing one cannot freeze the page.

use super::Answer;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::decode::{FieldTree, Value};
use storescope_model::contents::rows::{MessageRow, RowContent};

/// The maximum number of fields, properties or headers that are sent for one record.
pub(crate) const MAX_RECORD_FIELDS: usize = 500;

/// The maximum number of bytes of a message body, key or value that a worker sends to the page.
pub(crate) const MAX_PAYLOAD_BYTES: usize = 256 << 10;

/// The maximum number of characters of a property or a text field that a worker sends to the page.
const MAX_TEXT_CHARS: usize = 4096;

/// The maximum number of headers or fields that are sent for a record in a table row.
const MAX_ROW_FIELDS: usize = 12;

const MAX_ROW_TEXT_CHARS: usize = 300;
const MAX_TOOLTIP_CHARS: usize = 60;

impl Answer {
    /// Limits the answer to what the page can draw at once, and records how many items were left
    /// out.
    pub fn shortened(mut self) -> Self {
        match &mut self {
            Self::Look(Ok(seen)) => shorten_fields(&mut seen.fields),
            Self::Open(Ok(open)) => {
                shorten_fields(&mut open.fields);
                open.more_properties = truncate_list(&mut open.properties, MAX_RECORD_FIELDS);
                for (name, value) in &mut open.properties {
                    shorten_text(name, MAX_TEXT_CHARS);
                    shorten_text(value, MAX_TEXT_CHARS);
                }
                for bytes in open.parts.iter_mut().filter_map(|part| part.bytes.as_mut()) {
                    bytes.truncate(MAX_PAYLOAD_BYTES);
                }
            }
            Self::LogWindow(Ok(window)) => {
                let records = window.records.iter_mut().chain(&mut window.neighbours);
                for key in records.filter_map(|record| record.message.as_mut()?.key.as_mut()) {
                    shorten_text(key, MAX_TOOLTIP_CHARS);
                }
            }
            Self::Rows(Ok(rows)) => rows.iter_mut().for_each(shorten_row),
            _ => {}
        }
        self
    }
}

fn shorten_fields(fields: &mut FieldTree) {
    fields.more = truncate_list(&mut fields.rows, MAX_RECORD_FIELDS);
    for row in &mut fields.rows {
        if let Value::Text(text) = &mut row.value {
            shorten_text(text, MAX_TEXT_CHARS);
        }
    }
}

fn shorten_row(row: &mut MessageRow) {
    let RowContent::Record(record) = &mut row.what else {
        return;
    };
    record.more_headers = truncate_list(&mut record.headers, MAX_ROW_FIELDS);
    if let Some(means) = &mut record.means {
        means.fields.truncate(MAX_ROW_FIELDS);
        for (_, value) in &mut means.fields {
            if let Value::Text(text) = value {
                shorten_text(text, MAX_ROW_TEXT_CHARS);
            }
        }
    }
}

/// Truncates `list` to `limit` items, and returns how many were removed.
fn truncate_list<T>(list: &mut Vec<T>, limit: usize) -> u64 {
    let more = list.len().saturating_sub(limit);
    list.truncate(limit);
    u64_of(more)
}

fn shorten_text(text: &mut String, max_chars: usize) {
    if let Some((end, _)) = text.char_indices().nth(max_chars) {
        text.truncate(end);
        text.push('…');
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_bytes::store::StorePath;
    use storescope_model::Location;
    use storescope_model::contents::rows::{
        BatchRecord, InternalRecord, MessageDetails, PayloadPart,
    };

    /// A record with a million headers or a value of several megabytes would freeze the page.
    #[test]
    fn a_huge_record_is_limited_to_what_a_screen_shows() {
        let headers = || (0..100_000).map(|n| (format!("h{n}"), "x".repeat(100)));
        let open = MessageDetails {
            properties: headers().collect(),
            parts: vec![PayloadPart {
                bytes: Some(vec![b'['; 1 << 20]),
                size: 1 << 20,
                ..PayloadPart::default()
            }],
            ..MessageDetails::default()
        };
        let Answer::Open(Ok(open)) = Answer::Open(Ok(Box::new(open))).shortened() else {
            panic!("another answer");
        };
        assert_eq!(open.properties.len(), MAX_RECORD_FIELDS);
        assert_eq!(open.more_properties, 100_000 - 500);
        let part = &open.parts[0];
        assert_eq!(part.bytes.as_ref().unwrap().len(), MAX_PAYLOAD_BYTES);
        assert_eq!(part.size, 1 << 20, "the full size is kept");

        let record = BatchRecord {
            headers: headers().map(|(name, value)| (name, Some(value))).collect(),
            means: Some(InternalRecord {
                kind: "GroupMetadata".to_owned(),
                fields: vec![("members".to_owned(), Value::Text("é".repeat(1 << 20)))],
            }),
            ..BatchRecord::default()
        };
        let row = MessageRow {
            place: Location::before(&StorePath::new("orders-0/0.log"), 0, 1),
            log_offset: None,
            fate: storescope_model::contents::rows::RowFate::Unknown,
            what: RowContent::Record(Box::new(record)),
            wrong: Vec::new(),
        };
        let rows = Answer::Rows(Ok(vec![row])).shortened();
        assert!(serde_json::to_string(&rows).unwrap().len() < 4096);
    }
}
