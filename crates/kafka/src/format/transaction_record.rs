//! A record in `__transaction_state`. Its key is a version and the transactional id, and this is
//! its value:
//!
//! | field | type |
//! |---|---|
//! | version | 2 bytes; version 1 uses the flexible form |
//! | producerId | 8 bytes |
//! | producerEpoch | 2 bytes |
//! | transactionTimeoutMs | 4 bytes |
//! | transactionStatus | 1 byte, see [`TransactionStatus`] |
//! | transactionPartitions | a nullable list of topics, each with a list of partitions |
//! | transactionLastUpdateTimestampMs | 8 bytes |
//! | transactionStartTimestampMs | 8 bytes |
//!
//! Source: `TransactionLogValue.json`, `TransactionState`.

use super::schema::{self, Field, FieldType, Version};
use storescope_bytes::decode::Cursor;

const KEY: &[Field] = &[Field::new("id", FieldType::Text)];
const TOPIC: &[Field] = &[
    Field::new("topic", FieldType::Text),
    Field::new("partitions", FieldType::List(&FieldType::Int)),
];
const VALUE: &[Field] = &[
    Field::new("producerId", FieldType::Long),
    Field::new("producerEpoch", FieldType::Short),
    Field::new("timeoutMs", FieldType::Int),
    Field::new("status", FieldType::Byte),
    Field::new("topics", FieldType::List(&FieldType::Struct(TOPIC))),
    Field::new("updated", FieldType::Time),
    Field::new("started", FieldType::Time),
];

/// The state of a transactional id in the coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TransactionStatus {
    /// No transaction is open.
    Idle,
    Ongoing,
    /// The outcome is decided, and the markers are still to be written.
    Prepared {
        commit: bool,
    },
    /// Every partition has its marker.
    Complete {
        commit: bool,
    },
}

impl TransactionStatus {
    /// Converts the id of Kafka's `TransactionState`.
    fn from_id(id: i64) -> Self {
        const ONGOING: i64 = 1;
        const PREPARE_COMMIT: i64 = 2;
        const PREPARE_ABORT: i64 = 3;
        const COMPLETE_COMMIT: i64 = 4;
        const COMPLETE_ABORT: i64 = 5;
        const PREPARE_EPOCH_FENCE: i64 = 7;
        match id {
            ONGOING | PREPARE_EPOCH_FENCE => Self::Ongoing,
            PREPARE_COMMIT => Self::Prepared { commit: true },
            PREPARE_ABORT => Self::Prepared { commit: false },
            COMPLETE_COMMIT => Self::Complete { commit: true },
            COMPLETE_ABORT => Self::Complete { commit: false },
            _ => Self::Idle,
        }
    }
}

/// The fields of a `__transaction_state` record that the analysis uses.
pub(crate) struct TransactionRecord {
    pub producer: i64,
    pub epoch: i16,
    pub status: TransactionStatus,
    pub partitions: Vec<(String, i32)>,
    pub updated_ms: i64,
    pub started_ms: i64,
}

/// Returns the transactional id in a record's key.
pub(crate) fn decode_transactional_id(key: &[u8]) -> Option<String> {
    let mut cursor = Cursor::whole(key);
    let version = cursor.i16().ok().filter(|version| *version == 0)?;
    let members = schema::read_struct(&mut cursor, KEY, Version::plain(version)).ok()?;
    Some(schema::text(&members, "id")?.to_owned())
}

/// Decodes a record's value. Returns `None` if it is incomplete or has an unknown version.
pub(crate) fn decode_transaction_record(value: &[u8]) -> Option<TransactionRecord> {
    let mut cursor = Cursor::whole(value);
    let version = match cursor.i16().ok()? {
        0 => Version::plain(0),
        1 => Version::flexible(1),
        _ => return None,
    };
    let members = schema::read_struct(&mut cursor, VALUE, version).ok()?;
    let mut partitions = Vec::new();
    // The list is nullable, and null means no partitions.
    for topic in schema::get_list_field(&members, "topics").unwrap_or_default() {
        let topic = topic.members()?;
        let name = schema::text(topic, "topic")?;
        for number in schema::get_integer_list_field(topic, "partitions")? {
            partitions.push((name.to_owned(), i32::try_from(number).ok()?));
        }
    }
    Some(TransactionRecord {
        producer: schema::number(&members, "producerId")?,
        epoch: i16::try_from(schema::number(&members, "producerEpoch")?).ok()?,
        status: TransactionStatus::from_id(schema::number(&members, "status")?),
        partitions,
        updated_ms: schema::number(&members, "updated")?,
        started_ms: schema::number(&members, "started")?,
    })
}
