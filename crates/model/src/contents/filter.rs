//! Filters for the table of messages. `storescope_view::browse::message_filter` parses them
//! from the user's input.

use super::rows::{BatchRecord, Message, MessageRow, RowContent, RowFate};
use crate::result::losses::Loss;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::ops::RangeInclusive;
use storescope_bytes::decode::Value;

/// The number that a filter sees in place of an unknown partition or timestamp.
const UNKNOWN: i64 = -1;

/// A text pattern. It matches exactly, except that a leading or trailing `*` matches any text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextPattern(String);

impl TextPattern {
    /// Creates a pattern from the user's text.
    pub fn new(text: &str) -> Self {
        Self(text.to_owned())
    }

    /// Returns true if the pattern matches all of `text`.
    pub fn matches(&self, text: &str) -> bool {
        let word = self.0.as_str();
        match (word.strip_prefix('*'), word.strip_suffix('*')) {
            (Some(""), _) => true,
            (Some(inner), Some(_)) => text.contains(inner.strip_suffix('*').unwrap_or(inner)),
            (Some(end), None) => text.ends_with(end),
            (None, Some(start)) => text.starts_with(start),
            (None, None) => text == word,
        }
    }

    /// Returns true if the pattern and `list`, both split at commas, have an item in common.
    fn shares_item_with(&self, list: &str) -> bool {
        let mut wanted = self.0.split(',');
        wanted.any(|wanted| list.split(',').any(|item| item == wanted))
    }

    /// Returns true if the pattern's text occurs anywhere in `bytes`.
    pub fn is_in(&self, bytes: &[u8]) -> bool {
        let text = self.0.trim_matches('*').as_bytes();
        memchr::memmem::find(bytes, text).is_some()
    }

    /// Returns true if the pattern is a RocketMQ `offsetMsgId` that ends in `log_offset`. Such an
    /// id begins with the broker's IPv4 or IPv6 address and its port, which are not compared.
    fn is_id_of(&self, log_offset: i64) -> bool {
        const OFFSET_DIGITS: usize = 16;
        let id = self.0.as_str();
        matches!(id.len(), 32 | 56)
            && id.bytes().all(|digit| digit.is_ascii_hexdigit())
            && (id.get(id.len().saturating_sub(OFFSET_DIGITS)..))
                .is_some_and(|digits| i64::from_str_radix(digits, 16) == Ok(log_offset))
    }
}

/// Selects rows of the messages table. A row must meet every condition that is set and that applies
/// to its broker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Filter {
    pub topic: Option<TextPattern>,
    /// The number of a queue or a partition.
    pub queue: Option<RangeInclusive<i64>>,
    pub queue_offset: Option<RangeInclusive<i64>>,
    /// The log offset that is stored in the message.
    pub log_offset: Option<RangeInclusive<i64>>,
    /// The log offset at which the message actually starts. A single offset selects the message
    /// that contains that byte.
    pub stands_at: Option<RangeInclusive<i64>>,
    /// Matches if any of the message's keys does.
    pub key: Option<TextPattern>,
    pub unique_key: Option<TextPattern>,
    pub tag: Option<TextPattern>,
    /// The store time of a message or the timestamp of a record, in Unix milliseconds.
    pub store_ms: Option<RangeInclusive<i64>>,
    /// The names of required properties or headers, each with an optional pattern for its value.
    pub properties: Vec<(String, Option<TextPattern>)>,
    /// Text in a record's value.
    pub value: Option<TextPattern>,
    pub codec: Option<TextPattern>,
    /// The producer id of a record.
    pub producer: Option<RangeInclusive<i64>>,
    /// Patterns that must each match the topic, the tag, a key or one of the message's two ids.
    /// For a record, they may also occur in its key, headers or value.
    pub any: Vec<TextPattern>,
    pub only: Option<RowCategory>,
}

/// Restricts a [`Filter`] to one category of rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RowCategory {
    Kept,
    Cut,
    Wrong,
    /// Rows that are not messages, such as the padding at the end of a log file.
    Ends,
    /// Records of a transaction.
    Transactional,
    /// Control records, which mark the ends of transactions.
    Control,
}

/// The complete key, value and headers of a Kafka record, for filtering. The record's table row
/// holds only their first bytes.
#[derive(Clone, Copy)]
pub struct RecordBytes<'r> {
    pub key: Option<&'r [u8]>,
    pub value: Option<&'r [u8]>,
    pub headers: &'r [(Vec<u8>, Option<Vec<u8>>)],
}

impl RecordBytes<'_> {
    /// Returns true if a header has this name, and a value that matches `pattern` if one is given.
    fn has_header(&self, name: &str, pattern: Option<&TextPattern>) -> bool {
        self.headers.iter().any(|(header, value)| {
            header == name.as_bytes()
                && pattern.is_none_or(|pattern| matches_lossy_text(pattern, value.as_deref()))
        })
    }

    /// Returns true if the pattern's text occurs in a header, the key or the value.
    fn contains(&self, pattern: &TextPattern) -> bool {
        let headers = self
            .headers
            .iter()
            .flat_map(|(name, value)| [Some(name.as_slice()), value.as_deref()]);
        headers
            .chain([self.key, self.value])
            .flatten()
            .any(|part| pattern.is_in(part))
    }
}

impl Filter {
    /// Returns true if the table row of a RocketMQ message or an end marker matches the filter.
    /// `property` looks up a property of the message by name.
    pub fn matches_row<'p>(
        &self,
        row: &MessageRow,
        property: impl Fn(&str) -> Option<Cow<'p, str>>,
    ) -> bool {
        let RowContent::Message(message) = &row.what else {
            return self.matches_end_marker(row);
        };
        self.matches_category(row, None) && self.matches_message(row, message, property)
    }

    /// Returns true if a message meets every condition on its fields. `property` looks up one of
    /// its properties by name. The conditions that exist only for Kafka (`value`, `codec` and
    /// `producer`) are ignored.
    fn matches_message<'p>(
        &self,
        row: &MessageRow,
        message: &Message,
        property: impl Fn(&str) -> Option<Cow<'p, str>>,
    ) -> bool {
        let has_key = |pattern: &TextPattern| matches_any_key(pattern, message.keys.as_deref());
        let has_property = |(name, pattern): &(String, Option<TextPattern>)| {
            property(name).is_some_and(|value| {
                matches_pattern(pattern, Some(&value))
                    || pattern
                        .as_ref()
                        .is_some_and(|it| it.shares_item_with(&value))
            })
        };
        let matches_any_field = |pattern: &TextPattern| {
            let labels = [&message.tag, &message.unique_key];
            pattern.matches(&message.topic)
                || pattern.is_id_of(message.log_offset)
                || has_key(pattern)
                || labels
                    .into_iter()
                    .flatten()
                    .any(|text| pattern.matches(text))
        };
        matches_pattern(&self.topic, Some(&message.topic))
            && is_in_range(&self.queue, i64::from(message.queue))
            && is_in_range(&self.queue_offset, message.queue_offset)
            && is_in_range(&self.log_offset, message.log_offset)
            && is_in_range(&self.store_ms, message.store_ms)
            && self.matches_position(row)
            && self.key.as_ref().is_none_or(has_key)
            && matches_pattern(&self.unique_key, message.unique_key.as_deref())
            && matches_pattern(&self.tag, message.tag.as_deref())
            && self.properties.iter().all(has_property)
            && self.any.iter().all(matches_any_field)
    }

    fn matches_position(&self, row: &MessageRow) -> bool {
        self.stands_at
            .as_ref()
            .is_none_or(|range| matches_log_position(row, range))
    }

    /// Returns true if a lost message matches, judged by the fields that a [`Loss`] has.
    pub fn matches_loss(&self, loss: &Loss) -> bool {
        let has_key = |pattern: &TextPattern| matches_any_key(pattern, loss.keys.as_deref());
        let texts = [Some(&loss.topic), loss.tag.as_ref(), loss.uniq_key.as_ref()];
        let matches_any_field = |pattern: &TextPattern| {
            texts.iter().flatten().any(|text| pattern.matches(text))
                || has_key(pattern)
                || loss.physical_offset.is_some_and(|at| pattern.is_id_of(at))
        };
        matches_pattern(&self.topic, Some(&loss.topic))
            && is_in_range(&self.queue, i64::from(loss.slot.queue_number()))
            && is_in_range(&self.queue_offset, loss.slot.offset())
            && is_in_range(&self.store_ms, loss.store_timestamp.unwrap_or(UNKNOWN))
            && matches_pattern(&self.unique_key, loss.uniq_key.as_deref())
            && matches_pattern(&self.tag, loss.tag.as_deref())
            && self.key.as_ref().is_none_or(has_key)
            && self.any.iter().all(matches_any_field)
    }

    /// Returns true if the row of a Kafka record matches. A pattern for the key or the value also
    /// matches the decoded fields of an internal record. The conditions that exist only for
    /// RocketMQ (`log_offset`, `unique_key` and `tag`) are ignored.
    pub fn matches_record(&self, row: &MessageRow, bytes: RecordBytes<'_>) -> bool {
        let RowContent::Record(record) = &row.what else {
            return false;
        };
        let matches_key = |pattern: &TextPattern| {
            matches_lossy_text(pattern, bytes.key) || matches_decoded_field(pattern, record)
        };
        let matches_value = |pattern: &TextPattern| {
            bytes.value.is_some_and(|value| pattern.is_in(value))
                || matches_decoded_field(pattern, record)
        };
        let matches_any_field = |pattern: &TextPattern| {
            pattern.matches(&record.topic)
                || bytes.contains(pattern)
                || matches_decoded_field(pattern, record)
        };
        self.matches_category(row, Some(record))
            && self.matches_partition(&record.topic, record.partition)
            && is_in_range(&self.queue_offset, record.offset)
            && self.matches_position(row)
            && is_in_range(&self.store_ms, record.time_ms.unwrap_or(UNKNOWN))
            && matches_pattern(&self.codec, record.batch.codec.as_deref())
            && is_in_range(&self.producer, record.batch.producer_id)
            && self.key.as_ref().is_none_or(matches_key)
            && self.value.as_ref().is_none_or(matches_value)
            && self
                .properties
                .iter()
                .all(|(name, pattern)| bytes.has_header(name, pattern.as_ref()))
            && self.any.iter().all(matches_any_field)
    }

    /// Returns true unless the filter asks for another topic or partition.
    pub fn matches_partition(&self, topic: &str, partition: Option<i32>) -> bool {
        matches_pattern(&self.topic, Some(topic))
            && is_in_range(&self.queue, partition.map_or(UNKNOWN, i64::from))
    }

    /// Returns the positions in a log file at which matching rows can be, or `None` if the file has
    /// none. `start` is the file's log offset.
    pub fn positions_in_file(&self, start: Option<i64>, size: u64) -> Option<RangeInclusive<u64>> {
        let Some(range) = &self.stands_at else {
            return Some(0..=u64::MAX);
        };
        let last = u64::try_from(range.end().saturating_sub(start?)).ok()?;
        let first =
            storescope_bytes::decode::num::pos_of(range.start().saturating_sub(start?).max(0));
        (first < size).then_some(first..=last)
    }

    fn matches_category(&self, row: &MessageRow, record: Option<&BatchRecord>) -> bool {
        match self.only {
            None => true,
            Some(RowCategory::Kept) => row.fate == RowFate::Kept,
            Some(RowCategory::Cut) => row.fate == RowFate::Cut,
            Some(RowCategory::Wrong) => !row.wrong.is_empty(),
            Some(RowCategory::Ends) => false,
            Some(RowCategory::Transactional) => {
                record.is_some_and(|record| record.batch.transactional)
            }
            Some(RowCategory::Control) => record.is_some_and(|record| record.batch.control),
        }
    }

    /// Returns true if a row without a message, such as the end of a file, matches. Any condition
    /// on a message field excludes such rows.
    fn matches_end_marker(&self, row: &MessageRow) -> bool {
        let is_in_range = self.stands_at.as_ref().is_none_or(|range| {
            // Of these rows, only damage has an extent that an offset can refer to.
            !row.wrong.is_empty() && matches_log_position(row, range)
        });
        let of_messages = Self {
            only: None,
            stands_at: None,
            ..self.clone()
        };
        let only = match self.only {
            None | Some(RowCategory::Ends) => true,
            Some(RowCategory::Wrong) => !row.wrong.is_empty(),
            Some(_) => false,
        };
        only && is_in_range && of_messages == Self::default()
    }
}

fn matches_pattern(word: &Option<TextPattern>, text: Option<&str>) -> bool {
    word.as_ref()
        .is_none_or(|word| text.is_some_and(|text| word.matches(text)))
}

/// Returns true if the pattern matches one of the space-separated `keys`.
fn matches_any_key(pattern: &TextPattern, keys: Option<&str>) -> bool {
    keys.unwrap_or("")
        .split(' ')
        .any(|key| !key.is_empty() && pattern.matches(key))
}

fn matches_lossy_text(pattern: &TextPattern, bytes: Option<&[u8]>) -> bool {
    bytes.is_some_and(|bytes| pattern.matches(&String::from_utf8_lossy(bytes)))
}

/// Returns true if the pattern matches a text field of an internal record.
fn matches_decoded_field(pattern: &TextPattern, record: &BatchRecord) -> bool {
    let mut fields = record.means.iter().flat_map(|internal| &internal.fields);
    fields.any(|(_, value)| matches!(value, Value::Text(text) if pattern.matches(text)))
}

fn is_in_range(range: &Option<RangeInclusive<i64>>, number: i64) -> bool {
    range.as_ref().is_none_or(|range| range.contains(&number))
}

fn matches_log_position(row: &MessageRow, range: &RangeInclusive<i64>) -> bool {
    let Some(start) = row.log_offset else {
        return false;
    };
    let length = match &row.what {
        RowContent::Record(record) => record.batch.size,
        RowContent::Message(_) | RowContent::End(_) => row.place.length,
    };
    let end = start.saturating_add(storescope_bytes::decode::num::long_of(length));
    range.contains(&start) || (range.start() == range.end() && (start..end).contains(range.start()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_exactly_unless_it_has_a_wildcard() {
        let hits = |word: &str, text: &str| TextPattern::new(word).matches(text);
        assert!(hits("Order", "Order") && !hits("Order", "Orders"));
        assert!(hits("Order*", "Orders") && hits("*ders", "Orders") && hits("*rde*", "Orders"));
        assert!(hits("*", "anything"));
        assert!(!hits("*x", "Orders"));
        let within = |word: &str| TextPattern::new(word).is_in(b"an error: x");
        assert!(within("error") && within("*error*") && within("*"));
        assert!(!within("Error"));
    }
}
