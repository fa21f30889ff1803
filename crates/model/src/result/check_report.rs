//! The result of checking a store for damage.

use super::advice::{Advice, StatedProblem};
use super::losses::LossCount;
use super::outcome::{BrokerUsed, SCHEMA};
use crate::finding::{Finding, Severity};
use serde::{Deserialize, Serialize};
use storescope_bytes::store::ReadError;

/// The result of the `check` command. Its serialized form is the output of `check --json`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CheckReport {
    pub schema: String,
    /// This program's version.
    pub tool: String,
    pub broker: BrokerUsed,
    pub seen: CheckTotals,
    /// The number of messages that a startup will lose, if they were counted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub losses: Option<LossCount>,
    /// The recommended action. It is `None` until the repair plans for the store have been
    /// evaluated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<Advice>,
    /// The warnings and errors by their cause. They are grouped together with the advice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problems: Option<Vec<StatedProblem>>,
    /// The findings, the most severe first.
    pub findings: Vec<Finding>,
    /// The read error that ended the check early, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unread: Option<ReadError>,
}

/// How much data a check has examined.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CheckTotals {
    /// The number of intact messages in the log. `message_bytes` is their total size.
    pub messages: u64,
    pub message_bytes: u64,
    /// The part of `message_bytes` that a checksum covers.
    pub covered_bytes: u64,
    /// The number of consume queue entries in use.
    pub units: u64,
    /// The number of index entries in use.
    pub entries: u64,
}

impl CheckReport {
    /// Creates a result without loss counts or advice.
    pub fn new(
        broker: &BrokerUsed,
        seen: CheckTotals,
        findings: Vec<Finding>,
        unread: Option<ReadError>,
    ) -> Self {
        Self {
            schema: SCHEMA.to_owned(),
            tool: crate::tool::version().to_owned(),
            broker: broker.clone(),
            seen,
            losses: None,
            advice: None,
            problems: None,
            findings,
            unread,
        }
    }

    /// Returns the result for a store whose files could not all be listed. It has no findings,
    /// because a file that is merely unlisted would be falsely reported as missing.
    pub fn incomplete(broker: &BrokerUsed, unread: ReadError) -> Self {
        Self::new(broker, CheckTotals::default(), Vec::new(), Some(unread))
    }

    /// Returns the number of errors and warnings.
    pub fn problem_count(&self) -> usize {
        self.findings
            .iter()
            .filter(|finding| finding.severity < Severity::Info)
            .count()
    }

    /// Serializes the result as one line of JSON.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }
}
