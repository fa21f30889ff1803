//! The records of `__share_group_state`, which show how far each share group has come in each
//! partition.
//!
//! A key begins with the record's type, and has the plain form. A value begins with its version,
//! and has the flexible form. A snapshot replaces the state, and an update adds to it.
//!
//! Source: `ShareSnapshotKey.json`, `ShareSnapshotValue.json`, `ShareUpdateValue.json`,
//! `RecordState`.

use super::schema::{self, Field, FieldType, Version};
use storescope_bytes::decode::Cursor;

const SNAPSHOT_TYPE: i16 = 0;
const UPDATE_TYPE: i16 = 1;
/// The delivery states after which a record is never delivered again: acknowledged and archived.
const FINAL_STATES: [i64; 2] = [2, 4];

const KEY: &[Field] = &[
    Field::new("group", FieldType::Text),
    Field::new("topicId", FieldType::Uuid),
    Field::new("partition", FieldType::Int),
];
const BATCH: &[Field] = &[
    Field::new("firstOffset", FieldType::Long),
    Field::new("lastOffset", FieldType::Long),
    Field::new("deliveryState", FieldType::Byte),
    Field::new("deliveryCount", FieldType::Short),
];
const SNAPSHOT: &[Field] = &[
    Field::new("snapshotEpoch", FieldType::Int),
    Field::new("stateEpoch", FieldType::Int),
    Field::new("leaderEpoch", FieldType::Int),
    Field::new("startOffset", FieldType::Long),
    Field::new("created", FieldType::Time),
    Field::new("written", FieldType::Time),
    Field::new("batches", FieldType::List(&FieldType::Struct(BATCH))),
];
const UPDATE: &[Field] = &[
    Field::new("snapshotEpoch", FieldType::Int),
    Field::new("leaderEpoch", FieldType::Int),
    Field::new("startOffset", FieldType::Long),
    Field::new("batches", FieldType::List(&FieldType::Struct(BATCH))),
];

/// The record of `__consumer_offsets` that lists the partitions for which a share group has state
/// (`ShareGroupStatePartitionMetadataValue.json`).
const PARTITIONS_TYPE: i16 = 15;
const PARTITIONS_KEY: &[Field] = &[Field::new("group", FieldType::Text)];
const TOPIC: &[Field] = &[
    Field::new("topicId", FieldType::Uuid),
    Field::new("topicName", FieldType::Text),
];
const TOPIC_PARTITIONS: &[Field] = &[
    Field::new("topicId", FieldType::Uuid),
    Field::new("topicName", FieldType::Text),
    Field::new("partitions", FieldType::List(&FieldType::Int)),
];
const PARTITIONS: &[Field] = &[
    Field::new(
        "initializing",
        FieldType::List(&FieldType::Struct(TOPIC_PARTITIONS)),
    ),
    Field::new(
        "initialized",
        FieldType::List(&FieldType::Struct(TOPIC_PARTITIONS)),
    ),
    Field::new("deleting", FieldType::List(&FieldType::Struct(TOPIC))),
];

/// A share group in one partition.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ShareKey {
    pub group: String,
    pub topic_id: String,
    pub partition: i32,
}

/// The value of a snapshot or an update.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ShareValue {
    pub is_snapshot: bool,
    /// The offset before which the group has finished all records, if the record sets it.
    pub start_offset: Option<i64>,
    /// The first and the last offset of each further range that the group has finished.
    pub finished: Vec<(i64, i64)>,
}

/// Decodes a record. The value is `None` if the record deletes the state. Returns `None` if the
/// record is incomplete, or of an unknown type or version.
pub(crate) fn decode_share_record(
    key: &[u8],
    value: Option<&[u8]>,
) -> Option<(ShareKey, Option<ShareValue>)> {
    let mut cursor = Cursor::whole(key);
    let is_snapshot = match cursor.i16().ok()? {
        SNAPSHOT_TYPE => true,
        UPDATE_TYPE => false,
        _ => return None,
    };
    let members = schema::read_struct(&mut cursor, KEY, Version::plain(0)).ok()?;
    let key = ShareKey {
        group: schema::text(&members, "group")?.to_owned(),
        topic_id: schema::uuid(&members, "topicId")?.to_owned(),
        partition: i32::try_from(schema::number(&members, "partition")?).ok()?,
    };
    match value {
        Some(value) => Some((key, Some(decode_value(value, is_snapshot)?))),
        None => Some((key, None)),
    }
}

fn decode_value(value: &[u8], is_snapshot: bool) -> Option<ShareValue> {
    let mut cursor = Cursor::whole(value);
    let version = Version::flexible(cursor.i16().ok().filter(|version| *version == 0)?);
    let fields = if is_snapshot { SNAPSHOT } else { UPDATE };
    let members = schema::read_struct(&mut cursor, fields, version).ok()?;
    let mut finished = Vec::new();
    for batch in schema::get_list_field(&members, "batches")? {
        let batch = batch.members()?;
        let number = |name| schema::number(batch, name);
        if FINAL_STATES.contains(&number("deliveryState")?) {
            finished.push((number("firstOffset")?, number("lastOffset")?));
        }
    }
    Some(ShareValue {
        is_snapshot,
        start_offset: schema::number(&members, "startOffset").filter(|offset| *offset >= 0),
        finished,
    })
}

/// Decodes a record of `__consumer_offsets` into a share group and the partitions whose state it
/// has initialized. Returns `None` for any other record.
pub(crate) fn decode_initialized_partitions(
    key: &[u8],
    value: Option<&[u8]>,
) -> Option<(String, Vec<ShareKey>)> {
    let mut cursor = Cursor::whole(key);
    cursor.i16().ok().filter(|id| *id == PARTITIONS_TYPE)?;
    let key = schema::read_struct(&mut cursor, PARTITIONS_KEY, Version::plain(0)).ok()?;
    let group = schema::text(&key, "group")?.to_owned();
    let Some(value) = value else {
        return Some((group, Vec::new()));
    };
    let mut cursor = Cursor::whole(value);
    let version = Version::flexible(cursor.i16().ok().filter(|version| *version == 0)?);
    let members = schema::read_struct(&mut cursor, PARTITIONS, version).ok()?;
    let mut keys = Vec::new();
    for topic in schema::get_list_field(&members, "initialized")? {
        let topic = topic.members()?;
        for partition in schema::get_integer_list_field(topic, "partitions")? {
            keys.push(ShareKey {
                group: group.clone(),
                topic_id: schema::uuid(topic, "topicId")?.to_owned(),
                partition: i32::try_from(partition).ok()?,
            });
        }
    }
    Some((group, keys))
}

/// The records were written by `ShareCoordinatorRecordSerde` of Kafka 4.2.0.
#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::edit::HexBytes;

    const KEY_AFTER_TYPE: &str = "0007776f726b6572730000000000000001000000000000000200000003";

    fn bytes(hex: &str) -> Vec<u8> {
        let bytes: HexBytes = serde_json::from_value(hex.into()).unwrap();
        bytes.0
    }

    fn decode(kind: &str, value: &str) -> Option<ShareValue> {
        let key = bytes(&format!("{kind}{KEY_AFTER_TYPE}"));
        let (key, value) = decode_share_record(&key, Some(&bytes(value)))?;
        assert_eq!((key.group.as_str(), key.partition), ("workers", 3));
        assert_eq!(key.topic_id, "AAAAAAAAAAEAAAAAAAAAAg");
        value
    }

    #[test]
    fn a_snapshot_has_the_start_offset_and_the_acknowledged_records() {
        let value = concat!(
            "00000000000500000006000000070000000000000348000000000000000b000000000000000c0300",
            "000000000003480000000000000351000001000000000000000352000000000000035a0200010001",
            "000400000009",
        );
        let expected = ShareValue {
            is_snapshot: true,
            start_offset: Some(840),
            finished: vec![(850, 858)],
        };
        assert_eq!(decode("0000", value), Some(expected));
        assert_eq!(decode("0000", value.split_at(60).0), None);
    }

    #[test]
    fn an_update_may_leave_the_start_offset_unchanged() {
        let value = concat!(
            "00000000000500000007ffffffffffffffff02000000000000035c000000000000035c0400050001",
            "00040000000a",
        );
        let expected = ShareValue {
            is_snapshot: false,
            start_offset: None,
            finished: vec![(860, 860)],
        };
        assert_eq!(decode("0001", value), Some(expected));
    }
}
