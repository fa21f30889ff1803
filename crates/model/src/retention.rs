//! What the broker's retention deletes in the first hour after startup, regardless of what recovery
//! kept.

use super::{Finding, Hazard, Severity};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_bytes::decode::calendar::DAY_MS;
use storescope_bytes::store::StorePath;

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
    pub fn log_files_deleted(&self) -> u64 {
        // Kafka's segments end in `.log`, and RocketMQ's commit log files have no extension.
        let is_log = |path: &StorePath| path.name().ends_with(".log") || !path.name().contains('.');
        let deleted = self
            .files
            .iter()
            .filter(|(path, goes)| goes.because != DeletionReason::Useless && is_log(path));
        storescope_bytes::decode::num::u64_of(deleted.count())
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
        } else {
            finding.history = !finding.is_serious();
        }
        self.findings.push(finding);
    }
}

/// The time from a broker's last write to its next startup, in Unix milliseconds. It separates what
/// the outage costs from what a broker that never stopped would have deleted too.
#[derive(Clone, Copy, Debug)]
pub struct Downtime {
    pub stopped: i64,
    pub startup: i64,
}

impl Downtime {
    /// Returns true if the outage is to blame when something expires that has waited for a group
    /// since `since`. A group was not keeping up if it had already left it waiting four times as
    /// long as the outage lasts. Without a time, the outage is blamed.
    pub fn is_to_blame(self, since: Option<i64>) -> bool {
        let outage = self.startup.saturating_sub(self.stopped);
        since.is_none_or(|since| self.stopped.saturating_sub(since) <= outage.saturating_mul(4))
    }

    /// Returns true if data of the time `written` had expired so long before the stop that the
    /// broker cannot have been running with this retention time.
    pub fn is_overdue(self, written: i64, retention_ms: i64) -> bool {
        let expiry = written.saturating_add(retention_ms);
        self.stopped.saturating_sub(expiry) > retention_ms.max(DAY_MS)
    }
}
