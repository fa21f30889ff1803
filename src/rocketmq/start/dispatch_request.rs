//! What the check of a good record hands to the dispatchers (`DispatchRequest`), and the properties in it that they go by.

use crate::decode::java;
use crate::rocketmq::format::message::{self, Transaction, Version, transaction};
use bytemuck::{Pod, Zeroable};
use std::borrow::Cow;
use std::ops::Range;

/// What the broker hands to its dispatchers: `DispatchRequest`. Its texts stay in the record, so that it can be handed on alone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DispatchRequest {
    pub(crate) topic: Range<usize>,
    pub queue_id: i32,
    /// The record's own field, not the place where it stands.
    pub commit_log_offset: i64,
    pub msg_size: i32,
    pub store_timestamp: i64,
    pub queue_offset: i64,
    pub(crate) properties: Range<usize>,
    /// When a delayed message is due.
    pub deliver_at: Option<i64>,
    pub sys_flag: i32,
    pub version: Version,
    /// Bytes the reader went on by. For a good record `msg_size`.
    pub read: usize,
}

/// A request as plain bytes, in which it passes between threads and workers. Its texts follow: from the topic to the end of the properties.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C, packed)]
struct Note {
    commit_log_offset: i64,
    store_timestamp: i64,
    queue_offset: i64,
    deliver_at: i64,
    read: usize,
    queue_id: i32,
    msg_size: i32,
    sys_flag: i32,
    topic_len: u16,
    properties_len: u16,
    is_delayed: u8,
    is_v2: u8,
}

impl DispatchRequest {
    #[inline(always)]
    pub(crate) fn note(&self, record: &[u8], notes: &mut Vec<u8>) {
        // A record has no more than two bytes for either.
        let len = |text: &Range<usize>| u16::try_from(text.len()).unwrap_or(u16::MAX);
        notes.extend_from_slice(bytemuck::bytes_of(&Note {
            commit_log_offset: self.commit_log_offset,
            store_timestamp: self.store_timestamp,
            queue_offset: self.queue_offset,
            deliver_at: self.deliver_at.unwrap_or(0),
            read: self.read,
            queue_id: self.queue_id,
            msg_size: self.msg_size,
            sys_flag: self.sys_flag,
            topic_len: len(&self.topic),
            properties_len: len(&self.properties),
            is_delayed: self.deliver_at.is_some().into(),
            is_v2: (self.version == Version::V2).into(),
        }));
        let texts = record.get(self.topic.start..self.properties.end);
        notes.extend_from_slice(texts.unwrap_or(&[]));
    }

    /// Those that were noted, each with what its texts lie in.
    pub(crate) fn noted(mut notes: &[u8]) -> impl Iterator<Item = (Self, &[u8])> {
        std::iter::from_fn(move || Self::take_note(&mut notes))
    }

    #[inline(always)]
    fn take_note<'n>(notes: &mut &'n [u8]) -> Option<(Self, &'n [u8])> {
        let note: &Note = bytemuck::try_from_bytes(notes.split_off(..size_of::<Note>())?).ok()?;
        let topic = 0..usize::from(note.topic_len);
        // Behind `propertiesLength`.
        let from = topic.end.saturating_add(2);
        let properties = from..from.saturating_add(note.properties_len.into());
        let texts = notes.split_off(..properties.end)?;
        let request = Self {
            topic,
            queue_id: note.queue_id,
            commit_log_offset: note.commit_log_offset,
            msg_size: note.msg_size,
            store_timestamp: note.store_timestamp,
            queue_offset: note.queue_offset,
            properties,
            deliver_at: (note.is_delayed != 0).then_some(note.deliver_at),
            sys_flag: note.sys_flag,
            version: match note.is_v2 {
                0 => Version::V1,
                _ => Version::V2,
            },
            read: note.read,
        };
        Some((request, texts))
    }

    /// The topic, out of the bytes of the record.
    pub fn topic<'r>(&self, record: &'r [u8]) -> Cow<'r, str> {
        message::text(self.topic_bytes(record))
    }

    pub(crate) fn topic_bytes<'r>(&self, record: &'r [u8]) -> &'r [u8] {
        record.get(self.topic.clone()).unwrap_or(&[])
    }

    /// The properties, out of the bytes of the record: only dispatch needs them.
    pub fn properties<'r>(&self, record: &'r [u8]) -> Properties<'r> {
        self.properties_by(record, false)
    }

    /// The same as a release reads them that `splits_values`, or not.
    #[inline(always)]
    pub(crate) fn properties_by<'r>(
        &self,
        record: &'r [u8],
        splits_values: bool,
    ) -> Properties<'r> {
        let bytes = record.get(self.properties.clone()).unwrap_or(&[]);
        Properties::by(bytes, splits_values)
    }
}

/// The properties that a record's check and its dispatch look at, found in one pass.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Properties<'r> {
    pub(crate) tags: Option<&'r [u8]>,
    pub(crate) delay: Option<&'r [u8]>,
    pub(crate) keys: Option<&'r [u8]>,
    pub(crate) uniq_key: Option<&'r [u8]>,
    pub(crate) dup_info: Option<&'r [u8]>,
    pub(crate) crc32: Option<&'r [u8]>,
    pub(crate) inner_base: Option<&'r [u8]>,
    pub(crate) inner_num: Option<&'r [u8]>,
}

impl<'r> Properties<'r> {
    pub(crate) fn of(bytes: &'r [u8]) -> Self {
        Self::by(bytes, false)
    }

    #[inline(always)]
    pub(crate) fn by(bytes: &'r [u8], splits_values: bool) -> Self {
        let mut found = Self::default();
        for (name, value) in message::properties(bytes) {
            let Some(value) = (match splits_values {
                true => only_word(value),
                false => Some(value),
            }) else {
                continue;
            };
            let slot = match name {
                b"TAGS" => &mut found.tags,
                b"DELAY" => &mut found.delay,
                b"KEYS" => &mut found.keys,
                b"UNIQ_KEY" => &mut found.uniq_key,
                b"DUP_INFO" => &mut found.dup_info,
                b"__CRC32#" => &mut found.crc32,
                b"INNER_BASE" => &mut found.inner_base,
                b"INNER_NUM" => &mut found.inner_num,
                _ => continue,
            };
            *slot = Some(value);
        }
        found
    }

    /// `tagsString2tagsCode`: the hash of the tag, 0 without one.
    pub fn tags_code(&self) -> i64 {
        self.tags
            .map_or(0, |tags| i64::from(java::hash_utf8(0, tags)))
    }

    /// `PROPERTY_TAGS`
    pub fn tags(&self) -> Option<&'r [u8]> {
        self.tags
    }

    /// `PROPERTY_DELAY_TIME_LEVEL`
    pub fn has_delay(&self) -> bool {
        self.delay.is_some()
    }

    /// `PROPERTY_KEYS`, each by itself. Java's `split` drops empty words at the end, and the broker's loop those in between.
    pub fn keys(&self) -> impl Iterator<Item = &'r [u8]> + use<'r> {
        let keys = self.keys.unwrap_or(&[]);
        keys.split(|byte| *byte == b' ')
            .filter(|key| !key.is_empty())
    }

    /// The same, as they were given.
    pub fn keys_as_given(&self) -> Option<&'r [u8]> {
        self.keys
    }

    /// `PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX`
    pub fn uniq_key(&self) -> Option<&'r [u8]> {
        self.uniq_key
    }
}

/// Java's `split` by the sign between name and value: empty words at the end are none, and more than one are no value.
fn only_word(value: &[u8]) -> Option<&[u8]> {
    let end = value.iter().rposition(|byte| *byte != 1)?;
    let word = value.get(..=end)?;
    (!word.contains(&1)).then_some(word)
}

/// Prepared and rolled-back transactions are in no queue.
pub fn belongs_to_a_queue(request: &DispatchRequest) -> bool {
    matches!(
        transaction(request.sys_flag),
        Transaction::None | Transaction::Commit
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_separator_in_a_value_ends_the_property_up_to_4_9_0() {
        let bytes = b"TAGS\x01a\x01b\x02KEYS\x01k\x01\x02DELAY\x01\x01";
        let split = Properties::by(bytes, true);
        assert_eq!(
            (split.tags, split.keys, split.delay),
            (None, Some(&b"k"[..]), None)
        );
        let whole = Properties::by(bytes, false);
        assert_eq!(
            (whole.tags, whole.keys),
            (Some(&b"a\x01b"[..]), Some(&b"k\x01"[..]))
        );
    }
}
