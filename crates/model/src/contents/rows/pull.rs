//! The parameters and result of a simulated RocketMQ pull.

use super::{EntryRow, Explanation};
use serde::{Deserialize, Serialize};

/// The parameters of a consumer's pull. `most` limits the number of messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PullRequest {
    /// The queue, such as `TopicA/0`.
    pub queue: String,
    pub offset: i64,
    /// The subscription expression, such as `TagA || TagB`. `*` or an empty string selects all
    /// tags.
    pub tags: String,
    pub most: u32,
}

/// The result of a simulated pull from a consume queue.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PullResponse {
    /// The broker's status, such as `FOUND` or `OFFSET_TOO_SMALL`. The text `pull.<status>`
    /// explains it.
    pub status: String,
    pub min_offset: i64,
    pub max_offset: i64,
    pub next_offset: i64,
    /// Each subscribed tag with its hash code.
    pub codes: Vec<(String, i64)>,
    pub units: Vec<PulledEntry>,
}

/// A consume queue entry that a pull examined, and whether the pull returns its message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PulledEntry {
    pub entry: EntryRow,
    pub taken: bool,
    /// The reason. Its text key is `pulled.<id>`.
    pub why: Explanation,
}
