//! The effect of recovery on the log, reduced to what the browsing tables need to mark each row as
//! kept or truncated.

use crate::Outcome;
use crate::replay::map::LaneKind;
use crate::replay::rule::Phase;
use crate::replay::trace::StoreSnapshotPoint;
use crate::result::partition::PartitionFate;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_bytes::store::StorePath;

/// The parts of an outcome that browsing needs, such as which log ranges recovery truncates.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecoveredLogState {
    cut: Vec<(i64, i64)>,
    /// False if the broker refuses to start before it decides what to keep.
    decided: bool,
    /// The write position of each file after `load()`. Bytes after it are stale.
    after_load: BTreeMap<StorePath, u64>,
    /// The write position of each file once the broker is ready.
    after_reput: BTreeMap<StorePath, u64>,
    /// The start and end offsets of each partition, before recovery and after `load()`.
    bounds: BTreeMap<String, [Option<(i64, i64)>; 2]>,
    /// Whether to verify the checksum of each body, which takes time.
    pub sums: bool,
    /// Whether a search of the commit log continues after damage. Otherwise it lists what the
    /// broker's own decoder reads.
    pub reads_past_damage: bool,
}

impl RecoveredLogState {
    /// Extracts the state from an outcome, for searches that verify checksums and continue after
    /// damage.
    pub fn of(outcome: &Outcome) -> Self {
        Self {
            cut: outcome.map.dirty.clone(),
            decided: outcome.end.is_loaded(),
            after_load: file_write_positions_after(outcome, Phase::Truncate),
            after_reput: file_write_positions_after(outcome, Phase::Ready),
            bounds: outcome.partitions.iter().map(partition_bounds).collect(),
            sums: true,
            reads_past_damage: true,
        }
    }

    /// Returns how many bytes of a file of `size` bytes are in use in a snapshot.
    pub fn written(&self, image: StoreSnapshotPoint, file: &StorePath, size: u64) -> u64 {
        let ends = match image {
            StoreSnapshotPoint::AfterLoad => &self.after_load,
            StoreSnapshotPoint::AfterReput => &self.after_reput,
            StoreSnapshotPoint::Before | StoreSnapshotPoint::Missing => return size,
        };
        ends.get(file).copied().unwrap_or(size).min(size)
    }

    /// Returns the start and end offsets of a partition in a snapshot, if the startup got far
    /// enough to determine them.
    pub fn bounds(&self, log: &str, image: StoreSnapshotPoint) -> Option<(i64, i64)> {
        let [before, after] = self.bounds.get(log)?;
        match image {
            StoreSnapshotPoint::Before => *before,
            _ => *after,
        }
    }

    /// Returns a copy with checksum verification turned on or off.
    pub fn with_sums(&self, sums: bool) -> Self {
        Self {
            sums,
            ..self.clone()
        }
    }

    /// Returns what recovery does to the row at a log offset.
    pub fn fate(&self, log_offset: Option<i64>) -> RowFate {
        match log_offset {
            Some(offset) if self.is_cut(offset) => RowFate::Cut,
            Some(_) if self.decided => RowFate::Kept,
            _ => RowFate::Unknown,
        }
    }

    /// Returns true if recovery truncates the data at this log offset.
    pub fn is_cut(&self, log_offset: i64) -> bool {
        self.cut
            .iter()
            .any(|(from, to)| (*from..*to).contains(&log_offset))
    }
}

fn partition_bounds(partition: &PartitionFate) -> (String, [Option<(i64, i64)>; 2]) {
    let (start, end) = (partition.log_start, partition.log_end);
    let before = start.before.or(start.after).zip(end.before);
    (partition.name.clone(), [before, start.after.zip(end.after)])
}

/// Returns the write position of each file except index files, at the end of the phase `until`.
fn file_write_positions_after(outcome: &Outcome, until: Phase) -> BTreeMap<StorePath, u64> {
    let mut steps = outcome.trace.steps.iter().rev();
    let last = steps
        .find(|step| step.phase <= until)
        .map_or(0, |step| step.number);
    let now = outcome.map.at(&outcome.trace, last);
    let files = now.files.iter().filter(|file| {
        let lane = now.lanes.get(file.file.lane);
        lane.is_some_and(|lane| lane.lane.kind != LaneKind::Index)
    });
    files
        .map(|file| (file.file.path.clone(), file.wrote))
        .collect()
}

/// What recovery does to a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RowFate {
    Kept,
    /// The row is after the new end of the log.
    Cut,
    /// Recovery made no decision about the row.
    Unknown,
}
