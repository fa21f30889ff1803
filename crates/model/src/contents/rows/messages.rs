//! The rows of the messages table, the details of one message, and positions in a scan of the log.

use super::{Explanation, RowFate};
use crate::Location;
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::fields::is_zero;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::decode::{FieldTree, Value};

/// A row of the messages table: a message, a record, or a marker such as the end of a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MessageRow {
    pub place: Location,
    /// The offset of the row in the log. It is `None` in a file whose name is not an offset.
    pub log_offset: Option<i64>,
    pub fate: RowFate,
    pub what: RowContent,
    /// The problems with the row, the most serious first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong: Vec<Explanation>,
}

impl MessageRow {
    /// Returns the file offset at which the row starts. For a record, that is the start of its
    /// batch.
    pub fn begins(&self) -> u64 {
        match &self.what {
            RowContent::Record(record) => record.batch.position,
            RowContent::Message(_) | RowContent::End(_) => self.place.offset,
        }
    }
}

/// The content of a [`MessageRow`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RowContent {
    Message(Box<Message>),
    Record(Box<BatchRecord>),
    /// Not a message, but the end of a file or a batch without readable records. Its text key is
    /// `messages.end.<id>`.
    End(String),
}

/// The fields of a RocketMQ message that the table shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Message {
    pub topic: String,
    pub queue: i32,
    pub queue_offset: i64,
    /// The log offset that is stored in the message. It may differ from where the message actually
    /// is.
    pub log_offset: i64,
    pub born_ms: i64,
    pub store_ms: i64,
    pub tag: Option<String>,
    pub keys: Option<String>,
    pub unique_key: Option<String>,
    pub body_bytes: u64,
}

/// A Kafka record, with the header of its batch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BatchRecord {
    pub topic: String,
    /// `None` if the directory name is not that of a partition.
    pub partition: Option<i32>,
    pub offset: i64,
    /// `None` if the record format has no timestamp.
    pub time_ms: Option<i64>,
    pub key: Option<TextPrefix>,
    pub value: Option<TextPrefix>,
    /// The name of each header, and the first characters of its value.
    pub headers: Vec<(String, Option<String>)>,
    /// The number of headers that were left out to limit the size of the row.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub more_headers: u64,
    pub batch: Batch,
    /// The decoded content, if the record is one of the broker's internal ones.
    pub means: Option<InternalRecord>,
}

/// The first bytes of a key or value as text, with its full length.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextPrefix {
    pub text: String,
    pub bytes: u64,
}

impl TextPrefix {
    /// Returns the text for a table. It ends with `…` if the key or value is longer.
    pub fn shown(&self) -> String {
        let digits = self.text.strip_prefix("0x").map(str::len);
        let lengths = [Some(self.text.len()), digits.map(|digits| digits / 2)];
        if lengths.contains(&Some(usize_of(self.bytes))) {
            self.text.clone()
        } else {
            format!("{}…", self.text)
        }
    }
}

/// The header fields of a Kafka record batch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Batch {
    pub base_offset: i64,
    pub position: u64,
    pub size: u64,
    pub magic: i8,
    /// `None` if the broker does not know the codec.
    pub codec: Option<String>,
    /// -1 if the batch has no producer id.
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub transactional: bool,
    pub control: bool,
}

/// A decoded internal record of the broker: its kind, and its fields under the broker's names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct InternalRecord {
    pub kind: String,
    pub fields: Vec<(String, Value)>,
}

/// The details of a message or record: its fields, its properties or headers, and its payload.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MessageDetails {
    /// A label such as `TopicA/0 #17`, or `None` if there is no readable message at the location.
    pub heading: Option<String>,
    pub fields: FieldTree,
    /// The properties or headers, in file order.
    pub properties: Vec<(String, String)>,
    /// The number of properties that were left out to limit the size of the answer.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub more_properties: u64,
    /// The body of a message, or the key and value of a record.
    pub parts: Vec<PayloadPart>,
    /// The producer compressed the body, so its bytes cannot be shown as text.
    pub compressed: bool,
}

/// One part of a message's payload.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PayloadPart {
    /// `body`, `key` or `value`.
    pub name: String,
    /// The stored bytes, up to a limit. `None` means null, which differs from empty.
    pub bytes: Option<Vec<u8>>,
    /// The full length in bytes.
    pub size: u64,
    /// The file offset of the bytes, or `None` if they are inside a compressed batch.
    pub at: Option<u64>,
}

/// A position in a scan of the log: the index of a file in scan order, and a byte offset in that
/// file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ScanPosition {
    pub file: usize,
    pub pos: u64,
}

/// The progress of a scan of the log: `bytes` out of a total of `of`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogScanProgress {
    /// The position at which to resume, or `None` at the end of the log.
    pub next: Option<ScanPosition>,
    pub bytes: u64,
    pub of: u64,
}
