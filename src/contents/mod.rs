//! What a store holds, whichever broker wrote it: rows of its lists, which of them are wanted, bytes with their fields.

pub mod epochs;
pub mod filter;
pub mod log_pair;
pub mod loss_map;
pub mod lost;
pub mod node_pair;
pub mod positions;
pub mod rows;

use crate::decode::FieldTree;
use crate::recovery::Place;
use serde::{Deserialize, Serialize};

/// Bytes of a file, and what they are.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Seen {
    pub place: Place,
    pub file_size: u64,
    /// The record that holds the place's first byte.
    pub fields: FieldTree,
    /// Where `bytes` begin in the file.
    pub from: u64,
    pub bytes: Vec<u8>,
}
