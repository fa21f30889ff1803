//! Broker-independent types for the contents of a store: table rows, filters, consumer offsets and
//! decoded bytes.

pub mod consumer_offsets;
pub mod epochs;
pub mod filter;
pub mod log_pair;
pub mod log_records;
pub mod loss_map;
pub mod loss_table;
pub mod node_pair;
pub mod node_report;
pub mod repaired;
pub mod replicas;
pub mod rows;
pub mod saved_rows;

use crate::Location;
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::FieldTree;

/// A range of bytes from a file, with the decoded fields of the record there.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct InspectedBytes {
    pub place: Location,
    pub file_size: u64,
    /// The fields of the record that contains the first byte of `place`.
    pub fields: FieldTree,
    /// The file offset of `bytes`.
    pub from: u64,
    pub bytes: Vec<u8>,
}
