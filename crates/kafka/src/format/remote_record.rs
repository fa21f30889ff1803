//! The value of a record in `__remote_log_metadata`, which lists the segments in remote storage.
//!
//! It begins with three varints: the frame version 1, the record's type and its version. The fields
//! follow in the flexible form.
//!
//! Source: `RemoteLogSegmentMetadataRecord.json`, `RemoteLogSegmentMetadataUpdateRecord.json`,
//! `RemoteLogSegmentState`.

use super::schema::{self, Field, FieldType, Members, SchemaValue, Version};
use std::ops::Range;
use storescope_bytes::decode::Cursor;

const FRAME_VERSION: usize = 1;
const SEGMENT_TYPE: usize = 0;
const UPDATE_TYPE: usize = 1;

const PARTITION: &[Field] = &[
    Field::new("topic", FieldType::Text),
    Field::new("topicId", FieldType::Uuid),
    Field::new("partition", FieldType::Int),
];
const SEGMENT_ID: &[Field] = &[
    Field::new("partition", FieldType::Struct(PARTITION)),
    Field::new("id", FieldType::Uuid),
];
const EPOCH: &[Field] = &[
    Field::new("epoch", FieldType::Int),
    Field::new("offset", FieldType::Long),
];
const SEGMENT: &[Field] = &[
    Field::new("segment", FieldType::Struct(SEGMENT_ID)),
    Field::new("startOffset", FieldType::Long),
    Field::new("endOffset", FieldType::Long),
    Field::new("brokerId", FieldType::Int),
    Field::new("maxTimestamp", FieldType::Time),
    Field::new("eventTimestamp", FieldType::Time),
    Field::new("epochs", FieldType::List(&FieldType::Struct(EPOCH))),
    Field::new("size", FieldType::Int),
    Field::new("customMetadata", FieldType::Bytes),
    Field::new("state", FieldType::Byte),
];
const UPDATE: &[Field] = &[
    Field::new("segment", FieldType::Struct(SEGMENT_ID)),
    Field::new("brokerId", FieldType::Int),
    Field::new("eventTimestamp", FieldType::Time),
    Field::new("customMetadata", FieldType::Bytes),
    Field::new("state", FieldType::Byte),
];

/// How far the copy of a segment in remote storage has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RemoteState {
    Copying,
    Copied,
    /// Its deletion has begun or ended.
    Deleted,
}

/// The records of a segment in remote storage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RemoteContents {
    pub offsets: Range<i64>,
    /// Each leader epoch, with its first offset in this segment.
    pub epochs: Vec<(i32, i64)>,
}

/// A record about one segment.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct RemoteRecord {
    pub topic: String,
    pub topic_id: String,
    pub partition: i64,
    pub segment_id: String,
    pub state: RemoteState,
    /// Only the first record of a segment has them.
    pub contents: Option<RemoteContents>,
}

/// Decodes a record's value. Returns `None` if it is incomplete or not about a segment.
pub(crate) fn decode_remote_record(value: &[u8]) -> Option<RemoteRecord> {
    let mut cursor = Cursor::whole(value);
    let mut next = || schema::unsigned_varint(&mut cursor).ok();
    let fields = match (next()?, next()?, next()?) {
        (FRAME_VERSION, SEGMENT_TYPE, 0) => SEGMENT,
        (FRAME_VERSION, UPDATE_TYPE, 0) => UPDATE,
        _ => return None,
    };
    let members = schema::read_struct(&mut cursor, fields, Version::flexible(0)).ok()?;
    let segment = schema::get(&members, "segment")?.members()?;
    let partition = schema::get(segment, "partition")?.members()?;
    Some(RemoteRecord {
        topic: schema::text(partition, "topic")?.to_owned(),
        topic_id: schema::uuid(partition, "topicId")?.to_owned(),
        partition: schema::number(partition, "partition")?,
        segment_id: schema::uuid(segment, "id")?.to_owned(),
        state: match schema::number(&members, "state")? {
            0 => RemoteState::Copying,
            1 => RemoteState::Copied,
            _ => RemoteState::Deleted,
        },
        contents: contents(&members),
    })
}

fn contents(members: &Members) -> Option<RemoteContents> {
    let epoch = |entry: &SchemaValue| {
        let entry = entry.members()?;
        let epoch = i32::try_from(schema::number(entry, "epoch")?).ok()?;
        Some((epoch, schema::number(entry, "offset")?))
    };
    let epochs = schema::get_list_field(members, "epochs")?.iter().map(epoch);
    let last = schema::number(members, "endOffset")?;
    Some(RemoteContents {
        offsets: schema::number(members, "startOffset")?..last.checked_add(1)?,
        epochs: epochs.collect::<Option<_>>()?,
    })
}

/// The records were written by `RemoteLogMetadataSerde` of Kafka 4.2.0.
#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::edit::HexBytes;

    fn decode(hex: &str) -> RemoteRecord {
        let bytes: HexBytes = serde_json::from_value(hex.into()).unwrap();
        let record = decode_remote_record(&bytes.0).unwrap();
        assert_eq!((record.topic.as_str(), record.partition), ("tiered", 3));
        assert_eq!(record.topic_id, "AAAAAAAAAAEAAAAAAAAAAg");
        assert_eq!(record.segment_id, "AAAAAAAAAAMAAAAAAAAABA");
        record
    }

    #[test]
    fn the_first_record_of_a_segment_has_its_offsets_and_epochs() {
        let record = decode(concat!(
            "01000007746965726564000000000000000100000000000000020000000300000000000000000300",
            "0000000000000400000000000000006400000000000000c700000001000000000000000b00000000",
            "0000000c03000000000000000000000064000000000200000000000000960000001000000000",
        ));
        let contents = RemoteContents {
            offsets: 100..200,
            epochs: vec![(0, 100), (2, 150)],
        };
        assert_eq!(record.state, RemoteState::Copying);
        assert_eq!(record.contents, Some(contents));
    }

    #[test]
    fn an_update_has_only_the_state() {
        let record = decode(concat!(
            "01010007746965726564000000000000000100000000000000020000000300000000000000000300",
            "000000000000040000000001000000000000000d000100",
        ));
        assert_eq!((record.state, record.contents), (RemoteState::Copied, None));
    }
}
