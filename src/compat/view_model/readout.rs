//! Describes the offset under the timeline's crosshair, and the range that the user has selected.

use crate::contents::filter::{Filter, RowCategory};
use crate::contents::rows::{MessageRow, RowContent, RowFate};
use crate::decode::num::long_of;
use crate::facts;
use crate::language::{Language, keys, numbers};
use crate::model::Outcome;
use crate::view_model::layout::timeline::location_at;

/// The categories of rows that are counted in a selected range.
pub const COUNTED: [RowCategory; 3] = [RowCategory::Kept, RowCategory::Cut, RowCategory::Wrong];

/// Returns the filter for the row that contains the byte at `offset`.
pub fn filter_at(offset: i64) -> Filter {
    Filter {
        stands_at: Some(offset..=offset),
        ..Filter::default()
    }
}

/// Returns the filter for the rows of one category that begin in a range.
pub fn filter_in((from, to): (i64, i64), only: RowCategory) -> Filter {
    Filter {
        stands_at: Some(from..=to),
        only: Some(only),
        ..Filter::default()
    }
}

/// Returns the filter text that lists the rows of a range.
pub fn filter_text((from, to): (i64, i64)) -> String {
    format!("at:{from}..{to}")
}

/// Names an offset of the diagram's axis. Kafka's axis runs through all segments, so its offsets
/// are given as a position in a file.
pub fn describe_offset(outcome: &Outcome, offset: i64, language: Language) -> String {
    let place = outcome.broker.has_partitions();
    match place.then(|| location_at(outcome, offset)).flatten() {
        Some(place) => {
            let facts = facts! { path = &place.file, at = place.offset };
            language.plain(keys::READOUT_BYTE, &facts)
        }
        None => language.plain(keys::READOUT_OFFSET, &facts! { offset = offset }),
    }
}

/// Returns the lines that describe a row: what it is, when it was stored, and what recovery does to
/// it. `None` is space without a row.
pub fn describe_row(row: Option<&MessageRow>, language: Language) -> Vec<String> {
    let Some(row) = row else {
        return vec![language.text(keys::READOUT_NOTHING).to_owned()];
    };
    let content = &row.what;
    let (name, key, time_ms) = match content {
        RowContent::Message(message) => {
            let name = format!(
                "{}/{} #{}",
                message.topic, message.queue, message.queue_offset
            );
            (name, message.keys.as_deref(), Some(message.store_ms))
        }
        RowContent::Record(record) => {
            let name = format!("{} #{}", row.place.file.parent(), record.offset);
            let is_internal = record.means.is_some();
            let key = match &record.key {
                Some(key) if !is_internal => Some(key.text.as_str()),
                _ => None,
            };
            (name, key, record.time_ms)
        }
        RowContent::End(reason) => return vec![describe_gap(reason, row, language)],
    };
    let mut lines = vec![name_with_key(name, key, language)];
    lines.extend(time_ms.map(numbers::time));
    lines.push(language.text(fate_text_key(row)).to_owned());
    lines
}

/// Returns the key of the text that says what recovery does to a row.
fn fate_text_key(row: &MessageRow) -> &'static str {
    let is_damaged = !row.wrong.is_empty();
    match row.fate {
        RowFate::Kept if is_damaged => keys::READOUT_KEPT_DAMAGED,
        RowFate::Kept => keys::READOUT_KEPT,
        RowFate::Cut if is_damaged => keys::READOUT_TRUNCATED_DAMAGED,
        RowFate::Cut => keys::READOUT_TRUNCATED,
        RowFate::Unknown => keys::READOUT_UNDECIDED,
    }
}

fn name_with_key(name: String, key: Option<&str>, language: Language) -> String {
    match key {
        Some(key) => language.plain(
            keys::READOUT_KEYED,
            &facts! { name = name, key = key.to_owned() },
        ),
        None => name,
    }
}

/// Describes a row that is not a message. `why` is the ID in [`RowContent::End`].
pub fn describe_gap(why: &str, row: &MessageRow, language: Language) -> String {
    let facts = facts! { bytes = long_of(row.place.length) };
    language.plain(&format!("messages.end.{why}"), &facts)
}
