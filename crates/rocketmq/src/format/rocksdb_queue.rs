//! Keys and values of consume queues in RocksDB (`storeType=defaultRocksDB`), which use two column
//! families. Numbers are big-endian.
//!
//! | family | key | value |
//! |---|---|---|
//! | `default` | length of topic (4), 1, topic, 1, queue (4), 1, queue offset (8) | a unit as in a file (20 bytes), store time (8) |
//! | `offset` | length of topic (4), 1, topic, 1, `max` or `min`, 1, queue (4) | physical offset (8), queue offset (8) |
//! | `offset` | as above, for topic `CHECKPOINT_TOPIC`, `max`, queue 0 | end offset of the last dispatched message (8) |
//!
//! Source: `RocksDBConsumeQueueTable`, `RocksDBConsumeQueueOffsetTable`.

use super::layout::QueueKey;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::usize_of;

/// The column family of the queue entries.
pub const UNITS: &str = "default";
/// The column family of the minimum and maximum offsets.
pub const OFFSETS: &str = "offset";
/// The possible directories of the database. The second is used since 5.5 with
/// `useSeparateStorePathForRocksdbCQ`.
pub const FOLDERS: [&str; 2] = ["consumequeue", "consumequeue_rocksdb"];
/// The pseudo-topic under which the last dispatched offset is stored
/// (`TopicValidator.RMQ_SYS_ROCKSDB_OFFSET_TOPIC`).
const CHECKPOINT_TOPIC: &str = "CHECKPOINT_TOPIC";

/// The commit log offset and queue offset of one message (`PhyAndCQOffset`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PhyAndCqOffset {
    pub phy: i64,
    pub cq: i64,
}

/// A decoded record of the `offset` column family.
#[derive(Debug, PartialEq, Eq)]
pub enum OffsetRecord {
    /// The last entry of a queue.
    Max(QueueKey, PhyAndCqOffset),
    /// A queue's minimum offset as the broker last computed it: the first entry whose message was
    /// then still in the commit log.
    Min(QueueKey, PhyAndCqOffset),
    /// The end offset of the last dispatched message.
    End(i64),
}

/// Builds the key of a queue's entry at queue offset `number`.
pub fn unit_key(queue: &QueueKey, number: i64) -> Vec<u8> {
    let topic = queue.topic.as_bytes();
    let length = i32::try_from(topic.len()).unwrap_or(i32::MAX);
    [
        &length.to_be_bytes(),
        &[1][..],
        topic,
        &[1],
        &queue.id.to_be_bytes(),
        &[1],
        &number.to_be_bytes(),
    ]
    .concat()
}

/// Builds the key under which [`OffsetRecord::End`] is stored.
pub fn end_key() -> Vec<u8> {
    let topic = CHECKPOINT_TOPIC.as_bytes();
    let length = i32::try_from(topic.len()).unwrap_or(i32::MAX);
    [
        &length.to_be_bytes(),
        &[1][..],
        topic,
        b"\x01max\x01",
        &[0; 4],
    ]
    .concat()
}

/// Decodes an entry key into its queue and queue offset, or returns `None` if it is malformed.
pub fn parse_queue_entry_key(key: &[u8]) -> Option<(QueueKey, i64)> {
    let mut key = Cursor::whole(key);
    let topic = parse_topic(&mut key)?;
    let id = key.i32().ok()?;
    key.i8().ok()?;
    Some((QueueKey { topic, id }, key.i64().ok()?))
}

fn parse_topic(key: &mut Cursor<'_>) -> Option<String> {
    let length = u64::try_from(key.i32().ok()?).ok()?;
    key.i8().ok()?;
    let topic = String::from_utf8_lossy(key.take(usize_of(length)).ok()?).into_owned();
    key.i8().ok()?;
    Some(topic)
}

/// Decodes a record of the `offset` column family. Returns `None` for a malformed record, which the
/// broker skips.
pub fn parse_offset_record(key: &[u8], value: &[u8]) -> Option<OffsetRecord> {
    let mut key = Cursor::whole(key);
    let topic = parse_topic(&mut key)?;
    let which = key.take(3).ok()?;
    key.i8().ok()?;
    let id = key.i32().ok()?;
    let has_both_offsets = value.len() == 16;
    let mut value = Cursor::whole(value);
    let first = value.i64().ok()?;
    if !has_both_offsets {
        return (topic == CHECKPOINT_TOPIC).then_some(OffsetRecord::End(first));
    }
    let queue = QueueKey { topic, id };
    let at = PhyAndCqOffset {
        phy: first,
        cq: value.i64().ok()?,
    };
    Some(match which {
        b"max" => OffsetRecord::Max(queue, at),
        _ => OffsetRecord::Min(queue, at),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unit_key_round_trips_queue_and_offset() {
        let queue = QueueKey {
            topic: "A".to_owned(),
            id: 3,
        };
        let key = unit_key(&queue, 258);
        assert_eq!(
            key,
            [
                0, 0, 0, 1, 1, b'A', 1, 0, 0, 0, 3, 1, 0, 0, 0, 0, 0, 0, 1, 2
            ]
        );
        assert_eq!(parse_queue_entry_key(&key), Some((queue, 258)));
    }
}
