//! What a broker's own clean-up deletes within the hour behind a start: by the clock and by the disk, whatever the start kept.

use super::{Finding, Hazard, Severity};
use crate::store::StorePath;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Why a file goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Because {
    /// It is older than files are kept.
    Age,
    /// Its log is larger than it may be.
    Size,
    /// The disk is fuller than it may be.
    Disk,
    /// Nothing in it is served any more: what it leads to is deleted, or lies before the log's start.
    Useless,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Goes {
    pub because: Because,
    /// Not within minutes, but at an hour of the day that the broker was given.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub waits: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct CleanUp {
    pub files: BTreeMap<StorePath, Goes>,
    pub findings: Vec<Finding>,
}

impl CleanUp {
    /// Counts the log files that are deleted while consumers could still read them.
    pub(crate) fn log_files_deleted(&self) -> u64 {
        // Kafka's segments end in `.log`, and RocketMQ's commit log files have no extension.
        let is_log = |path: &StorePath| path.name().ends_with(".log") || !path.name().contains('.');
        let deleted = self
            .files
            .iter()
            .filter(|(path, goes)| goes.because != Because::Useless && is_log(path));
        crate::decode::num::u64_of(deleted.count())
    }

    /// Of those that it deletes, whatever else: whether a person should hear of it before the start. A broker that was away for longer than
    /// it keeps its files comes back to nothing but old ones; else they would have gone as well had it run on.
    pub fn tell(&mut self, mut finding: Finding, is_unexpected: bool) {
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
