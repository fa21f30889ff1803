//! The `DispatchRequest` that validation produces for a valid record, and the message properties
//! that dispatch uses.

use crate::format::index_file;
use crate::format::message::{self, MessageVersion, Transaction, transaction};
use std::borrow::Cow;
use std::ops::Range;
use storescope_bytes::decode::java;

/// The fields of a valid record that dispatch needs (`DispatchRequest`). Topic and properties are
/// ranges into the record's bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DispatchRequest {
    pub(crate) topic: Range<usize>,
    pub queue_id: i32,
    /// The record's `physicalOffset` field, which may differ from its actual offset.
    pub commit_log_offset: i64,
    pub msg_size: i32,
    pub store_timestamp: i64,
    pub queue_offset: i64,
    pub(crate) properties: Range<usize>,
    /// The due time of a delayed message.
    pub deliver_at: Option<i64>,
    pub sys_flag: i32,
    pub version: MessageVersion,
    /// The number of bytes that the parser consumed. For a valid record this equals `msg_size`.
    pub read: usize,
    /// What the message is indexed under, if the record's summary has counted that.
    pub(crate) key_count: Option<KeyCount>,
}

/// The number of texts under which a message is indexed. A trial needs only this, and so does not
/// parse the properties.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct KeyCount {
    /// The unique id and the keys.
    pub keys: usize,
    pub has_tag: bool,
}

impl DispatchRequest {
    /// Decodes the topic from the record's bytes.
    pub fn topic<'r>(&self, record: &'r [u8]) -> Cow<'r, str> {
        message::decode_text(self.topic_bytes(record))
    }

    /// Returns the log offset at which the message ends, according to its `physicalOffset` field.
    #[inline]
    pub(crate) fn end_offset(&self) -> i64 {
        self.commit_log_offset.wrapping_add(self.msg_size.into())
    }

    /// Returns the raw topic from the record's bytes.
    #[inline]
    pub(crate) fn topic_bytes<'r>(&self, record: &'r [u8]) -> &'r [u8] {
        record.get(self.topic.clone()).unwrap_or(&[])
    }

    /// Returns the raw properties from the record's bytes.
    #[inline]
    pub(crate) fn property_bytes<'r>(&self, record: &'r [u8]) -> &'r [u8] {
        record.get(self.properties.clone()).unwrap_or(&[])
    }

    /// Extracts the properties that dispatch uses from the record's bytes.
    pub fn properties<'r>(&self, record: &'r [u8]) -> DispatchProperties<'r> {
        self.properties_for_release(record, false)
    }

    /// Extracts the properties. With `splits_values`, a value that contains the name-value
    /// separator is ignored, as releases up to 4.9.0 do.
    #[inline(always)]
    pub(crate) fn properties_for_release<'r>(
        &self,
        record: &'r [u8],
        splits_values: bool,
    ) -> DispatchProperties<'r> {
        DispatchProperties::parse_for_release(self.property_bytes(record), splits_values)
    }
}

/// The message properties that validation and dispatch use, extracted in one pass.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DispatchProperties<'r> {
    pub(crate) tags: Option<&'r [u8]>,
    pub(crate) delay: Option<&'r [u8]>,
    pub(crate) keys: Option<&'r [u8]>,
    pub(crate) uniq_key: Option<&'r [u8]>,
    pub(crate) dup_info: Option<&'r [u8]>,
    pub(crate) crc32: Option<&'r [u8]>,
    pub(crate) inner_base: Option<&'r [u8]>,
    pub(crate) inner_num: Option<&'r [u8]>,
    /// True if a property shows that the message is or was in a staging topic.
    pub(crate) was_staged: bool,
}

impl<'r> DispatchProperties<'r> {
    /// Extracts the properties from their raw bytes, as current releases do.
    #[inline(always)]
    pub(crate) fn parse(bytes: &'r [u8]) -> Self {
        Self::parse_for_release(bytes, false)
    }

    /// Extracts the properties. The last value of a repeated name wins. With `splits_values`, a
    /// value loses its trailing name-value separators, and is ignored if it contains another.
    #[inline(always)]
    pub(crate) fn parse_for_release(bytes: &'r [u8], splits_values: bool) -> Self {
        let mut properties = Self::default();
        for (name, value) in message::properties(bytes) {
            let value = if splits_values {
                value_without_separator(value)
            } else {
                Some(value)
            };
            let Some(value) = value else {
                continue;
            };
            let slot = match name {
                b"TAGS" => &mut properties.tags,
                b"DELAY" => &mut properties.delay,
                b"KEYS" => &mut properties.keys,
                b"UNIQ_KEY" => &mut properties.uniq_key,
                b"DUP_INFO" => &mut properties.dup_info,
                b"__CRC32#" => &mut properties.crc32,
                b"INNER_BASE" => &mut properties.inner_base,
                b"INNER_NUM" => &mut properties.inner_num,
                _ => {
                    properties.was_staged |= name == b"REAL_TOPIC" || name.starts_with(b"TIMER_");
                    continue;
                }
            };
            *slot = Some(value);
        }
        properties
    }

    /// Returns the hash of the tag, or 0 if there is none (`tagsString2tagsCode`).
    pub fn tags_code(&self) -> i64 {
        self.tags
            .map_or(0, |tags| i64::from(java::hash_utf8(0, tags)))
    }

    /// Returns the message's tag (`PROPERTY_TAGS`).
    pub fn tags(&self) -> Option<&'r [u8]> {
        self.tags
    }

    /// Returns true if the message has a delay level (`PROPERTY_DELAY_TIME_LEVEL`).
    pub fn has_delay(&self) -> bool {
        self.delay.is_some()
    }

    /// Iterates over the space-separated keys (`PROPERTY_KEYS`). Like the broker, it skips empty
    /// ones.
    pub fn keys(&self) -> impl Iterator<Item = &'r [u8]> + use<'r> {
        let keys = self.keys.unwrap_or(&[]);
        keys.split(|byte| *byte == b' ')
            .filter(|key| !key.is_empty())
    }

    /// Counts the texts under which the message is indexed.
    #[inline]
    pub(crate) fn key_count(&self) -> KeyCount {
        KeyCount {
            keys: self.uniq_key.into_iter().chain(self.keys()).count(),
            has_tag: self.tags.is_some(),
        }
    }

    /// Visits the index's hashes of the unique id, of each key and of the tag.
    #[inline(always)]
    pub(crate) fn for_each_key_hash(&self, topic: &[u8], mut visit: impl FnMut(i32)) {
        let prefix = java::hash_utf8(java::hash_utf8(0, topic), b"#");
        let mut hash = |prefix, text| visit(index_file::key_hash(java::hash_utf8(prefix, text)));
        if let Some(id) = self.uniq_key {
            hash(prefix, id);
        }
        self.keys().for_each(|key| hash(prefix, key));
        if let Some(tag) = self.tags {
            hash(java::hash_utf8(prefix, b"T#"), tag);
        }
    }

    /// Returns true if every release finds the same id, keys and tag; see
    /// [`Self::parse_for_release`].
    #[inline(always)]
    pub(crate) fn has_unambiguous_keys(&self) -> bool {
        let is_plain = |value: Option<&[u8]>| {
            message::find_separator([1], value.unwrap_or_default()).is_none()
        };
        is_plain(self.uniq_key) && is_plain(self.keys) && is_plain(self.tags)
    }

    /// Returns the `KEYS` property without splitting it.
    pub fn keys_as_given(&self) -> Option<&'r [u8]> {
        self.keys
    }

    /// Returns the client-generated message id (`PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX`).
    pub fn uniq_key(&self) -> Option<&'r [u8]> {
        self.uniq_key
    }
}

/// Returns a property value without trailing name-value separators (byte 1), or `None` if a
/// separator occurs inside the value. This matches Java's `split` in releases up to 4.9.0.
fn value_without_separator(value: &[u8]) -> Option<&[u8]> {
    let end = value.iter().rposition(|byte| *byte != 1)?;
    let word = value.get(..=end)?;
    (!word.contains(&1)).then_some(word)
}

/// Returns true if the message gets a consume queue entry. Prepared and rolled-back transactional
/// messages do not.
#[inline]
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
    fn separator_in_a_value_invalidates_the_property_up_to_4_9_0() {
        let bytes = b"TAGS\x01a\x01b\x02KEYS\x01k\x01\x02DELAY\x01\x01";
        let split = DispatchProperties::parse_for_release(bytes, true);
        assert_eq!(
            (split.tags, split.keys, split.delay),
            (None, Some(&b"k"[..]), None)
        );
        let unsplit = DispatchProperties::parse_for_release(bytes, false);
        assert_eq!(
            (unsplit.tags, unsplit.keys),
            (Some(&b"a\x01b"[..]), Some(&b"k\x01"[..]))
        );
    }
}
