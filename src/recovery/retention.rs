//! What the broker's retention deletes in the first hour after startup, regardless of what recovery
//! kept.

use super::{Finding, Hazard, Severity};
use crate::store::StorePath;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The reason why retention deletes a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DeletionReason {
    /// The file is older than the retention time.
    Age,
    /// Its log exceeds the size limit.
    Size,
    /// The disk usage exceeds the limit.
    Disk,
    /// Nothing in the file is served any more: its entries point to deleted data, or it is before
    /// the start of the log.
    Useless,
}

/// Why and when retention deletes a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ScheduledDeletion {
    pub because: DeletionReason,
    /// The deletion waits for a configured hour of the day, instead of happening within minutes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub waits: bool,
}

/// The files that retention deletes in the first hour, and the findings about that.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RetentionForecast {
    pub files: BTreeMap<StorePath, ScheduledDeletion>,
    pub findings: Vec<Finding>,
}

impl RetentionForecast {
    /// Counts the log files that are deleted while consumers could still read them.
    pub(crate) fn log_files_deleted(&self) -> u64 {
        // Kafka's segments end in `.log`, and RocketMQ's commit log files have no extension.
        let is_log = |path: &StorePath| path.name().ends_with(".log") || !path.name().contains('.');
        let deleted = self
            .files
            .iter()
            .filter(|(path, goes)| goes.because != DeletionReason::Useless && is_log(path));
        crate::decode::num::u64_of(deleted.count())
    }

    /// Adds a finding about files that retention deletes. With `is_unexpected`, the finding becomes
    /// a warning about harm after startup. That applies if the broker was down for longer than its
    /// retention time, so that all files have expired. Other deletions are expected, because a
    /// running broker would have made them too.
    pub fn add_finding(&mut self, mut finding: Finding, is_unexpected: bool) {
        if is_unexpected {
            finding.severity = Severity::Warning;
            finding.hazard = Some(Hazard {
                later: true,
                ..Hazard::default()
            });
        }
        self.findings.push(finding);
    }
}

#[doc(hidden)]
pub use crate::recovery::compat::retention::*;
