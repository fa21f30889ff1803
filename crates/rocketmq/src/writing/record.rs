//! Encodes commit log records as the broker does. [`crate::format::message`] describes
//! the layout.

use crate::format::message::{BLANK_MAGIC, MESSAGE_MAGIC, MESSAGE_MAGIC_V2, RecordHeaderAndBody};
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::num::long_len;

/// Encodes a message (`MessageExtEncoder#encode`). The lengths and the body CRC are computed, so
/// those fields of `head` are ignored. Returns `None` if a part is too long for the format.
pub fn encode_message(
    head: &RecordHeaderAndBody<'_>,
    topic: &[u8],
    properties: &[u8],
) -> Option<Vec<u8>> {
    // A version 1 message stores the length of its topic in one signed byte.
    let has_long_topic = i8::try_from(topic.len()).is_err();
    let magic = if has_long_topic {
        MESSAGE_MAGIC_V2
    } else {
        MESSAGE_MAGIC
    };
    let mut record = Vec::new();
    let mut put = |bytes: &[u8]| record.extend_from_slice(bytes);
    // The total size is filled in at the end.
    put(&0i32.to_be_bytes());
    put(&magic.to_be_bytes());
    put(&rocketmq_crc32(head.body).to_be_bytes());
    put(&head.queue_id.to_be_bytes());
    put(&head.flag.to_be_bytes());
    put(&head.queue_offset.to_be_bytes());
    put(&head.physical_offset.to_be_bytes());
    put(&head.sys_flag.to_be_bytes());
    put(&head.born_timestamp.to_be_bytes());
    put(head.born_host.0);
    put(&head.store_timestamp.to_be_bytes());
    put(head.store_host.0);
    put(&head.reconsume_times.to_be_bytes());
    put(&head.prepared_transaction_offset.to_be_bytes());
    put(&i32::try_from(head.body.len()).ok()?.to_be_bytes());
    put(head.body);
    if has_long_topic {
        put(&i16::try_from(topic.len()).ok()?.to_be_bytes());
    } else {
        put(&i8::try_from(topic.len()).ok()?.to_be_bytes());
    }
    put(topic);
    put(&i16::try_from(properties.len()).ok()?.to_be_bytes());
    put(properties);
    let size = i32::try_from(record.len()).ok()?.to_be_bytes();
    *record.first_chunk_mut()? = size;
    Some(record)
}

/// The space that must remain after a message for the end-of-file filler
/// (`CommitLog.END_FILE_MIN_BLANK_LENGTH`).
pub const MIN_BLANK_LEN: i64 = 8;

/// Encodes the end-of-file filler: the remaining length, followed by the blank magic code.
pub fn encode_end_of_file_padding(left: i64) -> Vec<u8> {
    let left = i32::try_from(left).unwrap_or(i32::MAX);
    [left.to_be_bytes(), BLANK_MAGIC.to_be_bytes()].concat()
}

/// Returns true if `left` bytes can hold the record and an end-of-file filler after it.
pub fn fits_in_file(record: &[u8], left: i64) -> bool {
    long_len(record.len()).saturating_add(MIN_BLANK_LEN) <= left
}
