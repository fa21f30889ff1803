//! The filter for every list of messages, and for the export.
//! `storescope_view::browse::message_filter` parses it from the user's input.

mod pattern;

pub use pattern::TextPattern;

use super::rows::{BatchRecord, Message, MessageRow, RowContent, RowFate};
use crate::result::losses::{Loss, Slot};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::ops::RangeInclusive;
use storescope_bytes::decode::Value;

/// The number that a filter sees in place of an unknown partition or timestamp.
const UNKNOWN: i64 = -1;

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
    /// Matches one of the message's keys, or all of them together.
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
    /// Groups of alternatives. A row must also match one filter of each group.
    pub either: Vec<Vec<Filter>>,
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
                && pattern.is_none_or(|pattern| pattern.matches_bytes(value.as_deref()))
        })
    }

    /// Returns true if the pattern's text occurs in a header or the value.
    fn has_outside_key(&self, pattern: &TextPattern) -> bool {
        pattern.is_in_nullable(self.value)
            || self.headers.iter().any(|(name, value)| {
                pattern.is_in(name)
                    || value.as_ref().is_some_and(|value| pattern.is_in(value))
                    || pattern.matches_header(name, value.as_deref())
            })
    }
}

/// What every list knows about a message, whether it is stored or lost.
struct ListedMessage<'m> {
    topic: &'m str,
    queue: Option<i32>,
    offset: i64,
    time_ms: Option<i64>,
    labels: Labels<'m>,
}

/// What a producer knows a message by.
enum Labels<'m> {
    Message {
        /// The keys, separated by spaces.
        keys: Option<&'m str>,
        tag: Option<&'m str>,
        unique_key: Option<&'m str>,
        log_offset: Option<i64>,
    },
    /// The one key of a record, which may be null.
    Record(Option<&'m [u8]>),
    /// The message is destroyed.
    Unknown,
}

impl Labels<'_> {
    fn has_key(&self, pattern: &TextPattern) -> bool {
        match *self {
            Self::Message {
                keys, unique_key, ..
            } => {
                let mut keys = keys.into_iter().flat_map(|all| all.split(' ').chain([all]));
                keys.any(|key| !key.is_empty() && pattern.matches(key))
                    || unique_key.is_some_and(|key| pattern.is_exactly(key))
            }
            Self::Record(key) => pattern.matches_bytes(key),
            Self::Unknown => false,
        }
    }

    /// Returns true if a search word matches one of the labels.
    fn has_word(&self, pattern: &TextPattern) -> bool {
        match *self {
            Self::Message {
                tag,
                unique_key,
                log_offset,
                ..
            } => {
                let mut texts = tag.into_iter().chain(unique_key);
                self.has_key(pattern)
                    || texts.any(|text| pattern.matches(text))
                    || log_offset.is_some_and(|offset| pattern.is_id_of(offset))
            }
            Self::Record(key) => pattern.is_in_nullable(key),
            Self::Unknown => false,
        }
    }
}

impl Filter {
    /// Returns true if `meets` holds for this filter's own conditions, and for one alternative of
    /// each group.
    fn holds(&self, meets: &impl Fn(&Self) -> bool) -> bool {
        meets(self) && (self.either.iter()).all(|group| group.iter().any(|one| one.holds(meets)))
    }

    /// Returns this filter and all of its alternatives.
    pub fn with_alternatives(&self) -> Vec<&Self> {
        let alternatives = self.either.iter().flatten();
        let alternatives = alternatives.flat_map(Self::with_alternatives);
        std::iter::once(self).chain(alternatives).collect()
    }

    /// Returns true if a message meets the conditions that all lists share. `in_fields` and
    /// `in_content` say where else a key and a search word may match.
    fn meets_listed(
        &self,
        message: &ListedMessage<'_>,
        in_fields: impl Fn(&TextPattern) -> bool,
        in_content: impl Fn(&TextPattern) -> bool,
    ) -> bool {
        let labels = &message.labels;
        self.meets_partition(message.topic, message.queue)
            && is_in_range(&self.queue_offset, message.offset)
            && is_in_range(&self.store_ms, message.time_ms.unwrap_or(UNKNOWN))
            && (self.key.as_ref()).is_none_or(|key| labels.has_key(key) || in_fields(key))
            && self.any.iter().all(|word| {
                word.matches(message.topic)
                    || labels.has_word(word)
                    || in_fields(word)
                    || in_content(word)
            })
    }

    fn meets_partition(&self, topic: &str, partition: Option<i32>) -> bool {
        matches_pattern(&self.topic, Some(topic))
            && is_in_range(&self.queue, partition.map_or(UNKNOWN, i64::from))
    }

    fn meets_tag_and_unique_key(&self, tag: Option<&str>, unique_key: Option<&str>) -> bool {
        matches_pattern(&self.tag, tag) && matches_pattern(&self.unique_key, unique_key)
    }

    /// Returns true if the table row of a RocketMQ message or an end marker matches the filter.
    /// `property` looks up a property of the message by name.
    pub fn matches_row<'p>(
        &self,
        row: &MessageRow,
        property: impl Fn(&str) -> Option<Cow<'p, str>>,
    ) -> bool {
        self.holds(&|filter| match &row.what {
            RowContent::Message(message) => filter.meets_message(row, message, &property),
            RowContent::Record(_) | RowContent::End(_) => filter.meets_end_marker(row),
        })
    }

    /// The conditions that exist only for Kafka (`value`, `codec` and `producer`) are ignored.
    fn meets_message<'p>(
        &self,
        row: &MessageRow,
        message: &Message,
        property: &impl Fn(&str) -> Option<Cow<'p, str>>,
    ) -> bool {
        let has_property = |(name, pattern): &(String, Option<TextPattern>)| {
            property(name).is_some_and(|value| {
                matches_pattern(pattern, Some(&value))
                    || pattern
                        .as_ref()
                        .is_some_and(|it| it.shares_item_with(&value))
            })
        };
        let (tag, unique_key) = (message.tag.as_deref(), message.unique_key.as_deref());
        let listed = ListedMessage {
            topic: &message.topic,
            queue: Some(message.queue),
            offset: message.queue_offset,
            time_ms: Some(message.store_ms),
            labels: Labels::Message {
                keys: message.keys.as_deref(),
                tag,
                unique_key,
                log_offset: Some(message.log_offset),
            },
        };
        self.meets_category(row, None)
            && self.meets_position(row)
            && is_in_range(&self.log_offset, message.log_offset)
            && self.meets_listed(&listed, |_| false, |_| false)
            && self.meets_tag_and_unique_key(tag, unique_key)
            && self.properties.iter().all(has_property)
    }

    fn meets_position(&self, row: &MessageRow) -> bool {
        self.stands_at
            .as_ref()
            .is_none_or(|range| matches_log_position(row, range))
    }

    /// Returns true if a lost message matches, judged by the fields that a [`Loss`] has.
    pub fn matches_loss(&self, loss: &Loss) -> bool {
        let keys = loss.keys.as_deref();
        let (tag, unique_key) = (loss.tag.as_deref(), loss.uniq_key.as_deref());
        let matches = |labels| {
            let listed = ListedMessage {
                topic: &loss.topic,
                queue: Some(loss.slot.queue_number()),
                offset: loss.slot.offset(),
                time_ms: loss.store_timestamp,
                labels,
            };
            self.holds(&|filter| {
                filter.meets_listed(&listed, |_| false, |_| false)
                    && filter.meets_tag_and_unique_key(tag, unique_key)
            })
        };
        // A loss has a binary key in hex, which a key of text can resemble.
        let binary = keys.and_then(pattern::binary_of);
        match loss.slot {
            Slot::Queue { .. } => matches(Labels::Message {
                keys,
                tag,
                unique_key,
                log_offset: loss.physical_offset,
            }),
            Slot::Partition { .. } if keys.is_none() && !loss.readable => matches(Labels::Unknown),
            Slot::Partition { .. } => {
                matches(Labels::Record(keys.map(str::as_bytes)))
                    || binary.is_some() && matches(Labels::Record(binary.as_deref()))
            }
        }
    }

    /// Returns true if the row of a Kafka record matches. A pattern for the key or the value also
    /// matches the decoded fields of an internal record. The conditions that exist only for
    /// RocketMQ (`log_offset`, `unique_key` and `tag`) are ignored.
    pub fn matches_record(&self, row: &MessageRow, bytes: RecordBytes<'_>) -> bool {
        let RowContent::Record(record) = &row.what else {
            return false;
        };
        let listed = ListedMessage {
            topic: &record.topic,
            queue: record.partition,
            offset: record.offset,
            time_ms: record.time_ms,
            labels: Labels::Record(bytes.key),
        };
        let in_fields = |pattern: &TextPattern| matches_decoded_field(pattern, record);
        let in_value =
            |pattern: &TextPattern| pattern.is_in_nullable(bytes.value) || in_fields(pattern);
        let in_content =
            |word: &TextPattern| bytes.has_outside_key(word) || is_kind_or_number(word, record);
        self.holds(&|filter| {
            let mut headers = filter.properties.iter();
            filter.meets_category(row, Some(record))
                && filter.meets_position(row)
                && matches_pattern(&filter.codec, record.batch.codec.as_deref())
                && is_in_range(&filter.producer, record.batch.producer_id)
                && filter.meets_listed(&listed, in_fields, in_content)
                && filter.value.as_ref().is_none_or(in_value)
                && headers.all(|(name, pattern)| bytes.has_header(name, pattern.as_ref()))
        })
    }

    /// Returns true unless the filter asks for another topic or partition.
    pub fn matches_partition(&self, topic: &str, partition: Option<i32>) -> bool {
        self.holds(&|filter| filter.meets_partition(topic, partition))
    }

    /// Returns true if a condition on the topic, or a search word, matches `topic`.
    pub fn names_topic(&self, topic: &str) -> bool {
        let filters = self.with_alternatives().into_iter();
        let mut patterns = filters.flat_map(|filter| filter.topic.iter().chain(&filter.any));
        patterns.any(|pattern| pattern.matches(topic))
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

    fn meets_category(&self, row: &MessageRow, record: Option<&BatchRecord>) -> bool {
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
    fn meets_end_marker(&self, row: &MessageRow) -> bool {
        let is_in_range = self.stands_at.as_ref().is_none_or(|range| {
            // Of these rows, only damage has an extent that an offset can refer to.
            !row.wrong.is_empty() && matches_log_position(row, range)
        });
        let of_messages = Self {
            only: None,
            stands_at: None,
            either: Vec::new(),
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

/// Returns true if the pattern matches a text field of an internal record.
fn matches_decoded_field(pattern: &TextPattern, record: &BatchRecord) -> bool {
    let mut fields = record.means.iter().flat_map(|internal| &internal.fields);
    fields.any(|(_, value)| matches!(value, Value::Text(text) if pattern.matches(text)))
}

/// Returns true if a search word is the kind of an internal record, or one of its numbers. A
/// condition on the key must not match these, because many keys are numbers too.
fn is_kind_or_number(word: &TextPattern, record: &BatchRecord) -> bool {
    record.means.as_ref().is_some_and(|internal| {
        let mut values = internal.fields.iter().map(|(_, value)| value);
        word.is_exactly(&internal.kind)
            || values.any(|value| matches!(value, Value::Int(n) if word.is_exactly(&n.to_string())))
    })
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
