//! The records of `__consumer_offsets`: committed offsets and group membership.
//!
//! The key and the value each begin with a two-byte number: the record type in the key, and the
//! version in the value. A record without a value is a tombstone, which deletes the commit or
//! group.
//!
//! For the newer protocols (consumer, share and streams groups), only the type and the key are
//! decoded.

use super::schema::{self, Field, FieldType, Members, Version};
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::decode::{Cursor, Value};

/// A decoded record of `__consumer_offsets`.
#[derive(Clone, Debug, PartialEq)]
pub struct GroupRecord {
    /// The name of the record type, such as `OffsetCommit`.
    pub name: &'static str,
    pub key: Members,
    pub value: GroupValue,
}

/// The value of a record in `__consumer_offsets`.
#[derive(Clone, Debug, PartialEq)]
pub enum GroupValue {
    Tombstone,
    Decoded {
        version: i16,
        members: Members,
    },
    /// The record type or version is one that storescope does not decode.
    Other {
        version: Option<i16>,
        len: usize,
    },
    /// The value ends before its last field.
    Short {
        version: i16,
    },
}

const OFFSET_COMMIT: &[Field] = &[
    Field::new("offset", FieldType::Long),
    Field::new("leaderEpoch", FieldType::Int).since(3),
    Field::new("metadata", FieldType::Text),
    Field::new("commitTimestamp", FieldType::Time),
    Field::new("expireTimestamp", FieldType::Time)
        .since(1)
        .until(1),
    Field::new("topicId", FieldType::Uuid).since(4).tag(0),
];
const MEMBER: &[Field] = &[
    Field::new("memberId", FieldType::Text),
    Field::new("groupInstanceId", FieldType::Text).since(3),
    Field::new("clientId", FieldType::Text),
    Field::new("clientHost", FieldType::Text),
    Field::new("rebalanceTimeout", FieldType::Int).since(1),
    Field::new("sessionTimeout", FieldType::Int),
    Field::new("subscription", FieldType::Bytes),
    Field::new("assignment", FieldType::Bytes),
];
const GROUP_METADATA: &[Field] = &[
    Field::new("protocolType", FieldType::Text),
    Field::new("generation", FieldType::Int),
    Field::new("protocol", FieldType::Text),
    Field::new("leader", FieldType::Text),
    Field::new("currentStateTimestamp", FieldType::Time).since(2),
    Field::new("members", FieldType::List(&FieldType::Struct(MEMBER))),
];

const COMMIT_KEY: &[Field] = &[
    Field::new("group", FieldType::Text),
    Field::new("topic", FieldType::Text),
    Field::new("partition", FieldType::Int),
];
const OLD_GROUP_KEY: &[Field] = &[Field::new("group", FieldType::Text)];
const GROUP_KEY: &[Field] = &[Field::new("groupId", FieldType::Text)];
const MEMBER_KEY: &[Field] = &[
    Field::new("groupId", FieldType::Text),
    Field::new("memberId", FieldType::Text),
];
const PATTERN_KEY: &[Field] = &[
    Field::new("groupId", FieldType::Text),
    Field::new("regularExpression", FieldType::Text),
];

struct GroupRecordType {
    id: i16,
    name: &'static str,
    key: &'static [Field],
    value: Option<&'static [Field]>,
}

const fn type_without_value_schema(
    id: i16,
    name: &'static str,
    key: &'static [Field],
) -> GroupRecordType {
    GroupRecordType {
        id,
        name,
        key,
        value: None,
    }
}

const fn type_with_value_schema(
    id: i16,
    name: &'static str,
    key: &'static [Field],
    value: &'static [Field],
) -> GroupRecordType {
    GroupRecordType {
        id,
        name,
        key,
        value: Some(value),
    }
}

const TYPES: &[GroupRecordType] = &[
    type_with_value_schema(0, "OffsetCommit", COMMIT_KEY, OFFSET_COMMIT),
    type_with_value_schema(1, "OffsetCommit", COMMIT_KEY, OFFSET_COMMIT),
    type_with_value_schema(2, "GroupMetadata", OLD_GROUP_KEY, GROUP_METADATA),
    type_without_value_schema(3, "ConsumerGroupMetadata", GROUP_KEY),
    type_without_value_schema(4, "ConsumerGroupPartitionMetadata", GROUP_KEY),
    type_without_value_schema(5, "ConsumerGroupMemberMetadata", MEMBER_KEY),
    type_without_value_schema(6, "ConsumerGroupTargetAssignmentMetadata", GROUP_KEY),
    type_without_value_schema(7, "ConsumerGroupTargetAssignmentMember", MEMBER_KEY),
    type_without_value_schema(8, "ConsumerGroupCurrentMemberAssignment", MEMBER_KEY),
    type_without_value_schema(9, "ShareGroupPartitionMetadata", GROUP_KEY),
    type_without_value_schema(10, "ShareGroupMemberMetadata", MEMBER_KEY),
    type_without_value_schema(11, "ShareGroupMetadata", GROUP_KEY),
    type_without_value_schema(12, "ShareGroupTargetAssignmentMetadata", GROUP_KEY),
    type_without_value_schema(13, "ShareGroupTargetAssignmentMember", MEMBER_KEY),
    type_without_value_schema(14, "ShareGroupCurrentMemberAssignment", MEMBER_KEY),
    type_without_value_schema(15, "ShareGroupStatePartitionMetadata", GROUP_KEY),
    type_without_value_schema(16, "ConsumerGroupRegularExpression", PATTERN_KEY),
    type_without_value_schema(17, "StreamsGroupMetadata", GROUP_KEY),
    type_without_value_schema(18, "StreamsGroupPartitionMetadata", GROUP_KEY),
    type_without_value_schema(19, "StreamsGroupMemberMetadata", MEMBER_KEY),
    type_without_value_schema(20, "StreamsGroupTargetAssignmentMetadata", GROUP_KEY),
    type_without_value_schema(21, "StreamsGroupTargetAssignmentMember", MEMBER_KEY),
    type_without_value_schema(22, "StreamsGroupCurrentMemberAssignment", MEMBER_KEY),
    type_without_value_schema(23, "StreamsGroupTopology", GROUP_KEY),
];

/// The first value version that uses Kafka's flexible encoding (varint lengths and tagged fields).
const FIRST_FLEXIBLE_VERSION: i16 = 4;
const NEWEST_VERSION: i16 = 4;

/// Decodes a record. Returns `None` if the key is incomplete or of an unknown type.
pub fn read(key: &[u8], value: Option<&[u8]>) -> Option<GroupRecord> {
    let mut cursor = Cursor::whole(key);
    let id = cursor.i16().ok()?;
    let found = TYPES.iter().find(|one| one.id == id)?;
    let key = schema::read_struct(&mut cursor, found.key, Version::plain(0)).ok()?;
    Some(GroupRecord {
        name: found.name,
        key,
        value: value.map_or(GroupValue::Tombstone, |bytes| {
            read_value(bytes, found.value)
        }),
    })
}

fn read_value(bytes: &[u8], fields: Option<&'static [Field]>) -> GroupValue {
    let mut cursor = Cursor::whole(bytes);
    let version = cursor.i16().ok();
    match (fields, version) {
        (Some(fields), Some(version @ 0..=NEWEST_VERSION)) => {
            let as_written = Version {
                number: version,
                is_flexible: version >= FIRST_FLEXIBLE_VERSION,
            };
            match schema::read_struct(&mut cursor, fields, as_written) {
                Ok(members) => GroupValue::Decoded { version, members },
                Err(_) => GroupValue::Short { version },
            }
        }
        (_, version) => GroupValue::Other {
            version,
            len: bytes.len(),
        },
    }
}

impl GroupRecord {
    /// Returns the fields as a flat list, with paths such as `key.group` and
    /// `value.members[0].clientId`.
    pub fn rows(&self) -> Vec<(String, Value)> {
        let mut rows = Vec::new();
        schema::rows("key", &self.key, &mut rows);
        let value = |name: &str, text: String| (name.to_owned(), Value::Text(text));
        match &self.value {
            GroupValue::Tombstone => rows.push(value("value", "null (tombstone)".to_owned())),
            GroupValue::Decoded { version, members } => {
                rows.push(("value.version".to_owned(), Value::Int((*version).into())));
                schema::rows("value", members, &mut rows);
            }
            GroupValue::Other { version, len } => {
                if let Some(version) = version {
                    rows.push(("value.version".to_owned(), Value::Int((*version).into())));
                }
                rows.push(("value".to_owned(), Value::Bytes(u64_of(*len))));
            }
            GroupValue::Short { version } => {
                rows.push(("value.version".to_owned(), Value::Int((*version).into())));
                rows.push(value("value", "ends before its fields".to_owned()));
            }
        }
        rows
    }
}
