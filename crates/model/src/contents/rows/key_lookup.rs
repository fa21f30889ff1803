//! The parameters and steps of a simulated query by key in RocketMQ's index.

use super::{EntryRow, Explanation, TargetMessage};
use crate::Location;
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::FieldTree;
use storescope_bytes::store::StorePath;

/// The parameters of a query by key. `most` limits the number of results.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KeyQuery {
    pub topic: String,
    pub key: String,
    pub from_ms: i64,
    pub to_ms: i64,
    pub most: u32,
}

/// The steps and results of a simulated query by key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KeyQueryResult {
    /// The string that the broker hashes to get `hash`.
    pub hashed: String,
    pub hash: i64,
    /// The index files, in the order in which the broker considers them.
    pub files: Vec<IndexFileSearch>,
    pub found: Vec<KeyMatch>,
}

/// The part of a query by key that concerns one index file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct IndexFileSearch {
    pub file: StorePath,
    /// The header of the index file.
    pub head: FieldTree,
    /// Why the file was searched or skipped. The text key is `look.<id>`, as it is for `ended`.
    pub why: Explanation,
    /// The hash slot of the key.
    pub slot: Option<HashSlot>,
    pub chain: Vec<HashChainEntry>,
    pub ended: Option<Explanation>,
}

/// A slot in the hash table of an index file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HashSlot {
    pub number: i64,
    pub place: Location,
    /// The number of the newest entry in the slot's chain.
    pub value: i64,
}

/// An entry in a hash chain, and whether the query accepts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HashChainEntry {
    pub entry: EntryRow,
    pub time_ms: i64,
    pub taken: bool,
    pub why: Explanation,
}

/// One result of a query by key, and whether the client keeps it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KeyMatch {
    pub log_offset: i64,
    pub target: Option<TargetMessage>,
    /// True if the message really has the queried key. The client discards a message whose key only
    /// has the same hash.
    pub has_key: bool,
    pub why: Explanation,
}
