//! The summary of what recovery does to each partition. The steps themselves are in the trace.

use super::amount::{Amount, BeforeAfter};
use crate::replay::rule::StepKind;
use crate::replay::trace::{Change, RuleId, Step, Trace};
use serde::{Deserialize, Serialize};

/// The result of loading a partition. The worst sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum PartitionVerdict {
    /// An exception while loading the partition ends the startup.
    Fails,
    /// An exception takes the log directory offline. A broker with no other directory halts.
    Offline,
    /// Data is truncated or deleted.
    Cut,
    /// No data is lost, but a missing or corrupt index is rebuilt from the log.
    Rebuilt,
    /// The startup ends before it reaches this partition.
    NotLoaded,
    /// Everything that is scanned is valid, and nothing changes.
    Kept,
    /// The shutdown was clean, so no batch is read.
    NotRead,
    /// The directory was already marked for deletion.
    ToDelete,
}

impl PartitionVerdict {
    pub const ALL: [Self; 8] = [
        Self::Fails,
        Self::Offline,
        Self::Cut,
        Self::Rebuilt,
        Self::NotLoaded,
        Self::Kept,
        Self::NotRead,
        Self::ToDelete,
    ];

    /// Returns the id that is used in text keys, filters and style sheets.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Fails => "fails",
            Self::Offline => "offline",
            Self::Cut => "cut",
            Self::Rebuilt => "rebuilt",
            Self::NotLoaded => "not-loaded",
            Self::Kept => "kept",
            Self::NotRead => "not-read",
            Self::ToDelete => "to-delete",
        }
    }
}

/// What recovery does to one partition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PartitionFate {
    /// The directory name, such as `orders-0`.
    pub name: String,
    pub verdict: PartitionVerdict,
    /// The id of the broker's decision that made loading this partition fail, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule: Option<RuleId>,
    /// The total size of its log segments in the input.
    pub bytes: u64,
    /// The part of `bytes` that recovery scans batch by batch.
    pub walked_bytes: u64,
    pub cut_readable: Amount,
    pub cut_unreadable: Amount,
    /// Preallocated zeros that are removed by the truncation.
    pub cut_zeros: u64,
    /// The number of segments whose index is rebuilt because it was missing or corrupt.
    pub indexes_rebuilt: u64,
    pub segments: BeforeAfter,
    pub log_start: BeforeAfter,
    /// The high watermark. Before recovery it is the value in the checkpoint file, and afterwards
    /// that value clamped to the recovered log.
    pub high_watermark: BeforeAfter,
    pub recovery_point: BeforeAfter,
    /// The log end offset. Before recovery, it is the offset after the last valid batch in the
    /// input files.
    pub log_end: BeforeAfter,
    /// The numbers of the first and last recovery steps for this partition, or `None` if the
    /// startup does not reach it.
    pub steps: Option<(u32, u32)>,
}

impl PartitionFate {
    /// Returns the step at which recovery decides to truncate the log.
    pub fn truncating_step<'t>(&self, trace: &'t Trace) -> Option<&'t Step> {
        let (first, last) = self.steps?;
        let takes_away = |change: &Change| match change {
            Change::Wrote { from, to, .. } => to < from,
            Change::Deleted { .. } => true,
            _ => false,
        };
        let mut own = (first..=last).filter_map(|number| trace.step(number));
        let cut = own.find(|step| step.changes.iter().any(takes_away))?;
        let before = trace.step(cut.number.saturating_sub(1));
        let reason = before.filter(|step| matches!(step.kind, StepKind::Reject | StepKind::Cut));
        Some(reason.unwrap_or(cut))
    }

    /// Returns the offset that the log had reached according to the checkpoint files.
    pub fn checkpointed_end(&self) -> Option<i64> {
        self.high_watermark.before.max(self.recovery_point.before)
    }

    /// Returns the number of truncated bytes, excluding preallocated zeros.
    pub fn cut_bytes(&self) -> u64 {
        self.cut_readable
            .bytes
            .saturating_add(self.cut_unreadable.bytes)
    }
}

/// Sorts partitions with the worst first: by verdict, then by truncated bytes, then by name.
pub fn sort_worst_first(partitions: &mut [PartitionFate]) {
    partitions.sort_by(|one, two| {
        one.verdict
            .cmp(&two.verdict)
            .then_with(|| two.cut_bytes().cmp(&one.cut_bytes()))
            .then_with(|| one.name.cmp(&two.name))
    });
}
