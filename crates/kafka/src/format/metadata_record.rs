//! The records of the KRaft metadata log, and of the control batches that any log may hold.
//!
//! A metadata record has no key. Its value begins with three unsigned varints: the frame version
//! (always 1), the record's api key and its version. The fields follow in Kafka's flexible encoding
//! (see [`super::schema`]).
//!
//! A control record's key is a two-byte version and a two-byte type.
//!
//! Source: `MetadataRecordSerde`, `ControlRecordType`, `ControlRecordUtils` of 3.9 and 4.4. The
//! KRaft preview in 2.8 encoded some of these records differently.

use super::schema::{self, Field, FieldType, Members, Version};
use storescope_bytes::decode::{Cursor, CursorError, Value};

/// A decoded record of the metadata log or of a control batch.
#[derive(Clone, Debug, PartialEq)]
pub struct MetadataRecord {
    /// The name of the record type, such as `PartitionChangeRecord`.
    pub name: &'static str,
    pub version: i16,
    /// The record's fields, or `None` if the value does not match the schema. As in Kafka, a record
    /// of a newer version is decoded with the newest known schema if its bytes fit that schema.
    pub members: Option<Members>,
}

struct MetadataRecordType {
    id: usize,
    name: &'static str,
    fields: &'static [Field],
}

const fn record_type(
    id: usize,
    name: &'static str,
    fields: &'static [Field],
) -> MetadataRecordType {
    MetadataRecordType { id, name, fields }
}

const fn field(name: &'static str, kind: FieldType) -> Field {
    Field::new(name, kind)
}

const INTS: FieldType = FieldType::List(&FieldType::Int);
const UUIDS: FieldType = FieldType::List(&FieldType::Uuid);

const FEATURE: &[Field] = &[
    field("name", FieldType::Text),
    field("minSupportedVersion", FieldType::Short),
    field("maxSupportedVersion", FieldType::Short),
];
const ENDPOINT: &[Field] = &[
    field("name", FieldType::Text),
    field("host", FieldType::Text),
    field("port", FieldType::UnsignedShort),
    field("securityProtocol", FieldType::Short),
];
const REGISTER_BROKER: &[Field] = &[
    field("brokerId", FieldType::Int),
    field("isMigratingZkBroker", FieldType::Bool).since(2),
    field("incarnationId", FieldType::Uuid),
    field("brokerEpoch", FieldType::Long),
    field("endPoints", FieldType::List(&FieldType::Struct(ENDPOINT))),
    field("features", FieldType::List(&FieldType::Struct(FEATURE))),
    field("rack", FieldType::Text),
    field("fenced", FieldType::Bool),
    field("inControlledShutdown", FieldType::Bool).since(1),
    field("logDirs", UUIDS).since(3).tag(0),
    field("cordonedLogDirs", UUIDS).since(4).tag(1),
];
const BROKER_AND_EPOCH: &[Field] = &[
    field("brokerId", FieldType::Int),
    field("brokerEpoch", FieldType::Long),
];
const ID_AND_EPOCH: &[Field] = &[field("id", FieldType::Int), field("epoch", FieldType::Long)];
const TOPIC: &[Field] = &[
    field("name", FieldType::Text),
    field("topicId", FieldType::Uuid),
];
const PARTITION: &[Field] = &[
    field("partitionId", FieldType::Int),
    field("topicId", FieldType::Uuid),
    field("replicas", INTS),
    field("isr", INTS),
    field("removingReplicas", INTS),
    field("addingReplicas", INTS),
    field("leader", FieldType::Int),
    field("leaderRecoveryState", FieldType::Byte).tag(0),
    field("leaderEpoch", FieldType::Int),
    field("partitionEpoch", FieldType::Int),
    field("directories", UUIDS).since(1),
    field("eligibleLeaderReplicas", INTS).since(2).tag(1),
    field("lastKnownElr", INTS).since(2).tag(2),
];
const PARTITION_CHANGE: &[Field] = &[
    field("partitionId", FieldType::Int),
    field("topicId", FieldType::Uuid),
    field("isr", INTS).tag(0),
    field("leader", FieldType::Int).tag(1),
    field("replicas", INTS).tag(2),
    field("removingReplicas", INTS).tag(3),
    field("addingReplicas", INTS).tag(4),
    field("leaderRecoveryState", FieldType::Byte).tag(5),
    field("directories", UUIDS).since(1).tag(8),
    field("eligibleLeaderReplicas", INTS).since(2).tag(6),
    field("lastKnownElr", INTS).since(2).tag(7),
];
const CONFIG: &[Field] = &[
    field("resourceType", FieldType::Byte),
    field("resourceName", FieldType::Text),
    field("name", FieldType::Text),
    field("value", FieldType::Text),
];
const DELEGATION_TOKEN: &[Field] = &[
    field("owner", FieldType::Text),
    field("requester", FieldType::Text),
    field("renewers", FieldType::List(&FieldType::Text)),
    field("issueTimestamp", FieldType::Time),
    field("maxTimestamp", FieldType::Time),
    field("expirationTimestamp", FieldType::Time),
    field("tokenId", FieldType::Text),
];
const SCRAM: &[Field] = &[
    field("name", FieldType::Text),
    field("mechanism", FieldType::Byte),
    field("salt", FieldType::Bytes),
    field("storedKey", FieldType::Bytes),
    field("serverKey", FieldType::Bytes),
    field("iterations", FieldType::Int),
];
const QUOTA_ENTITY: &[Field] = &[
    field("entityType", FieldType::Text),
    field("entityName", FieldType::Text),
];
const QUOTA: &[Field] = &[
    field("entity", FieldType::List(&FieldType::Struct(QUOTA_ENTITY))),
    field("key", FieldType::Text),
    field("value", FieldType::Double),
    field("remove", FieldType::Bool),
];
const PRODUCER_IDS: &[Field] = &[
    field("brokerId", FieldType::Int),
    field("brokerEpoch", FieldType::Long),
    field("nextProducerId", FieldType::Long),
];
const BROKER_CHANGE: &[Field] = &[
    field("brokerId", FieldType::Int),
    field("brokerEpoch", FieldType::Long),
    field("fenced", FieldType::Byte).tag(0),
    field("inControlledShutdown", FieldType::Byte)
        .since(1)
        .tag(1),
    field("logDirs", UUIDS).since(2).tag(2),
    field("cordonedLogDirs", UUIDS).since(3).tag(3),
];
const ACCESS_CONTROL: &[Field] = &[
    field("id", FieldType::Uuid),
    field("resourceType", FieldType::Byte),
    field("resourceName", FieldType::Text),
    field("patternType", FieldType::Byte),
    field("principal", FieldType::Text),
    field("host", FieldType::Text),
    field("operation", FieldType::Byte),
    field("permissionType", FieldType::Byte),
];
const REGISTER_CONTROLLER: &[Field] = &[
    field("controllerId", FieldType::Int),
    field("incarnationId", FieldType::Uuid),
    field("zkMigrationReady", FieldType::Bool),
    field("endPoints", FieldType::List(&FieldType::Struct(ENDPOINT))),
    field("features", FieldType::List(&FieldType::Struct(FEATURE))),
];

const TYPES: &[MetadataRecordType] = &[
    record_type(0, "RegisterBrokerRecord", REGISTER_BROKER),
    record_type(1, "UnregisterBrokerRecord", BROKER_AND_EPOCH),
    record_type(2, "TopicRecord", TOPIC),
    record_type(3, "PartitionRecord", PARTITION),
    record_type(4, "ConfigRecord", CONFIG),
    record_type(5, "PartitionChangeRecord", PARTITION_CHANGE),
    record_type(7, "FenceBrokerRecord", ID_AND_EPOCH),
    record_type(8, "UnfenceBrokerRecord", ID_AND_EPOCH),
    record_type(9, "RemoveTopicRecord", &[field("topicId", FieldType::Uuid)]),
    record_type(10, "DelegationTokenRecord", DELEGATION_TOKEN),
    record_type(11, "UserScramCredentialRecord", SCRAM),
    record_type(
        12,
        "FeatureLevelRecord",
        &[
            field("name", FieldType::Text),
            field("featureLevel", FieldType::Short),
        ],
    ),
    record_type(14, "ClientQuotaRecord", QUOTA),
    record_type(15, "ProducerIdsRecord", PRODUCER_IDS),
    record_type(17, "BrokerRegistrationChangeRecord", BROKER_CHANGE),
    record_type(18, "AccessControlEntryRecord", ACCESS_CONTROL),
    record_type(
        19,
        "RemoveAccessControlEntryRecord",
        &[field("id", FieldType::Uuid)],
    ),
    record_type(20, "NoOpRecord", &[]),
    record_type(
        21,
        "ZkMigrationStateRecord",
        &[field("zkMigrationState", FieldType::Byte)],
    ),
    record_type(
        22,
        "RemoveUserScramCredentialRecord",
        &[
            field("name", FieldType::Text),
            field("mechanism", FieldType::Byte),
        ],
    ),
    record_type(
        23,
        "BeginTransactionRecord",
        &[field("name", FieldType::Text).tag(0)],
    ),
    record_type(24, "EndTransactionRecord", &[]),
    record_type(
        25,
        "AbortTransactionRecord",
        &[field("reason", FieldType::Text).tag(0)],
    ),
    record_type(
        26,
        "RemoveDelegationTokenRecord",
        &[field("tokenId", FieldType::Text)],
    ),
    record_type(27, "RegisterControllerRecord", REGISTER_CONTROLLER),
    record_type(28, "ClearElrRecord", &[field("topicName", FieldType::Text)]),
    record_type(
        29,
        "UnregisterControllerRecord",
        &[field("controllerId", FieldType::Int)],
    ),
];

const VERSION_NAME: &str = "version";
const VERSION: Field = field(VERSION_NAME, FieldType::Short);
const VOTER: &[Field] = &[
    field("voterId", FieldType::Int),
    field("voterDirectoryId", FieldType::Uuid).since(1),
];
const LEADER_CHANGE: &[Field] = &[
    VERSION,
    field("leaderId", FieldType::Int),
    field("voters", FieldType::List(&FieldType::Struct(VOTER))),
    field("grantingVoters", FieldType::List(&FieldType::Struct(VOTER))),
];
const VOTER_ENDPOINT: &[Field] = &[
    field("name", FieldType::Text),
    field("host", FieldType::Text),
    field("port", FieldType::UnsignedShort),
];
const SUPPORTED_VERSIONS: &[Field] = &[
    field("minSupportedVersion", FieldType::Short),
    field("maxSupportedVersion", FieldType::Short),
];
const VOTER_OF_SET: &[Field] = &[
    field("voterId", FieldType::Int),
    field("voterDirectoryId", FieldType::Uuid),
    field(
        "endpoints",
        FieldType::List(&FieldType::Struct(VOTER_ENDPOINT)),
    ),
    field("kRaftVersionFeature", FieldType::Struct(SUPPORTED_VERSIONS)),
];
const END_TXN: &[Field] = &[VERSION, field("coordinatorEpoch", FieldType::Int)];

/// The control record types. The first two are transaction markers, which do not use the flexible
/// encoding.
const CONTROL_TYPES: &[MetadataRecordType] = &[
    record_type(0, "ABORT", END_TXN),
    record_type(1, "COMMIT", END_TXN),
    record_type(2, "LeaderChangeMessage", LEADER_CHANGE),
    record_type(
        3,
        "SnapshotHeaderRecord",
        &[VERSION, field("lastContainedLogTimestamp", FieldType::Time)],
    ),
    record_type(4, "SnapshotFooterRecord", &[VERSION]),
    record_type(
        5,
        "KRaftVersionRecord",
        &[VERSION, field("kRaftVersion", FieldType::Short)],
    ),
    record_type(
        6,
        "VotersRecord",
        &[
            VERSION,
            field("voters", FieldType::List(&FieldType::Struct(VOTER_OF_SET))),
        ],
    ),
];
const FIRST_FLEXIBLE_CONTROL: usize = 2;
/// The tag of a padding field. A storescope repair overwrites destroyed records with a filler
/// batch, and uses this field to pad the batch to the same size. Kafka ignores tags that it does
/// not know.
pub(crate) const FILLER_TAG: u8 = 0x53;
/// The first bytes of the padding field in a filler batch, which a storescope repair writes over
/// destroyed records. These bytes identify the placeholder later.
pub(crate) const FILLER_MARK: &[u8] = b"lost";
/// The type name of a snapshot's first record.
pub const SNAPSHOT_HEADER: &str = "SnapshotHeaderRecord";
/// The type name of a snapshot's last record.
pub const SNAPSHOT_FOOTER: &str = "SnapshotFooterRecord";

/// Decodes a record of the metadata log or of a snapshot. Returns `None` if the frame or the type
/// is unknown.
pub fn read(value: &[u8]) -> Option<MetadataRecord> {
    let mut cursor = Cursor::whole(value);
    let (frame, id, version) = read_frame_header(&mut cursor).ok()?;
    let found = TYPES.iter().find(|one| frame == 1 && one.id == id)?;
    let version = i16::try_from(version).ok()?;
    let mut record = found.decode_record(&mut cursor, Version::flexible(version));
    record.members = record.members.filter(|_| cursor.left() == 0);
    Some(record)
}

fn read_frame_header(cursor: &mut Cursor<'_>) -> Result<(usize, usize, usize), CursorError> {
    Ok((
        schema::unsigned_varint(cursor)?,
        schema::unsigned_varint(cursor)?,
        schema::unsigned_varint(cursor)?,
    ))
}

/// Decodes a record of a control batch. Returns `None` if the key has no known type.
pub fn read_control(key: &[u8], value: &[u8]) -> Option<MetadataRecord> {
    let mut key = Cursor::whole(key);
    key.i16().ok()?;
    let id = usize::try_from(key.i16().ok()?).ok()?;
    let found = CONTROL_TYPES.iter().find(|one| one.id == id)?;
    // The value's first field is its version.
    let version = Version {
        number: Cursor::whole(value).i16().unwrap_or(0),
        is_flexible: id >= FIRST_FLEXIBLE_CONTROL,
    };
    Some(found.decode_record(&mut Cursor::whole(value), version))
}

impl MetadataRecordType {
    fn decode_record(&self, cursor: &mut Cursor<'_>, version: Version) -> MetadataRecord {
        MetadataRecord {
            name: self.name,
            version: version.number,
            members: schema::read_struct(cursor, self.fields, version).ok(),
        }
    }
}

impl MetadataRecord {
    /// Returns the fields as a flat list, with paths such as `value.endPoints[0].host`.
    pub fn rows(&self) -> Vec<(String, Value)> {
        let mut rows = Vec::new();
        let has_version = |members: &Members| members.iter().any(|(name, _)| *name == VERSION_NAME);
        if !self.members.as_ref().is_some_and(has_version) {
            let version = Value::Int(self.version.into());
            rows.push((format!("value.{VERSION_NAME}"), version));
        }
        match &self.members {
            Some(members) => schema::rows("value", members, &mut rows),
            None => rows.push((
                "value".to_owned(),
                Value::Text("not decoded: a newer version, or cut short".to_owned()),
            )),
        }
        rows
    }
}
