//! The parameters and steps of a simulated Kafka fetch.

use super::{Explanation, TargetMessage};
use crate::Location;
use serde::{Deserialize, Serialize};

/// The parameters of a consumer's fetch from a partition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FetchRequest {
    /// The partition, such as `orders-0`.
    pub partition: String,
    pub from: FetchFrom,
}

/// Where a fetch starts: at an offset, or at the first record that is not older than a timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FetchFrom {
    Offset(i64),
    Time(i64),
}

/// The steps and the result of a simulated fetch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FetchResponse {
    /// The status, such as `FOUND` or `OFFSET_OUT_OF_RANGE`. The text `fetch.<status>` explains it.
    pub status: String,
    pub steps: Vec<FetchStep>,
}

/// One step of a simulated fetch, such as an index look-up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FetchStep {
    /// The description of the step. Its text key is `fetch.<id>`.
    pub why: Explanation,
    /// The bytes that the broker examined.
    pub place: Option<Location>,
    /// The batch that the step found.
    pub target: Option<TargetMessage>,
}
