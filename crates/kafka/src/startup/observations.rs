//! Observations made during startup that the analysis needs and that the broker's final state no
//! longer shows.

use super::StartupContext;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, StorePath};
use storescope_model::Rule;

/// What a simulated startup read and did, kept for the later analysis because the broker's final
/// state no longer shows it.
#[derive(Default)]
pub(crate) struct StartupObservations {
    /// The `.kafka_cleanshutdown` file, if it existed.
    pub clean_shutdown_file: Option<Rc<dyn ReadAt>>,
    pub recovery_points: OffsetCheckpoint,
    pub log_starts: OffsetCheckpoint,
    /// Every partition that startup tried to load, in order.
    pub partition_loads: Vec<PartitionLoadOutcome>,
    pub walks: BTreeMap<StorePath, (Vec<i64>, Vec<i64>)>,
    /// The ids of the expired producers. It is a set because one producer can write to many
    /// partitions.
    pub expired_producers: BTreeSet<i64>,
}

/// The outcome of loading one partition: the numbers of its first and last recovery step, and the
/// failure, if any.
pub(crate) struct PartitionLoadOutcome {
    pub dir: StorePath,
    pub first_step: u32,
    pub last_step: u32,
    pub failed: Option<LoadFailure>,
}

/// The reason why a partition failed to load.
#[derive(Clone, Copy)]
pub(crate) struct LoadFailure {
    pub rule: &'static Rule,
    /// True if the directory went offline and startup continued.
    pub is_caught: bool,
}

impl StartupObservations {
    /// Records which segments of a partition were recovered as unflushed, and which for a missing
    /// or corrupt index.
    pub fn record_recovered_segments(
        &mut self,
        dir: &StorePath,
        recovered: &[i64],
        rebuilt: &[i64],
    ) {
        self.walks
            .insert(dir.clone(), (recovered.to_vec(), rebuilt.to_vec()));
    }

    /// Returns true if recovery validated the segment's batches.
    pub fn was_segment_validated(&self, dir: &StorePath, base: i64) -> bool {
        self.walks.get(dir).is_some_and(|(recovered, rebuilt)| {
            recovered.contains(&base) || rebuilt.contains(&base)
        })
    }

    /// Returns the number of segments whose indexes were rebuilt because they were missing or
    /// corrupt.
    pub fn indexes_rebuilt(&self, dir: &StorePath) -> usize {
        self.walks.get(dir).map_or(0, |(_, rebuilt)| {
            rebuilt.iter().collect::<BTreeSet<_>>().len()
        })
    }

    /// Returns the total size of the loaded segments that recovery did not validate.
    pub fn unvalidated_bytes(&self, broker: &StartupContext<'_>) -> u64 {
        let segments = broker.logs.iter().flat_map(|log| {
            log.segments
                .values()
                .filter(|segment| !self.was_segment_validated(&log.dir, segment.base_offset))
        });
        segments.fold(0, |sum, segment| sum.saturating_add(segment.size))
    }
}

/// Checkpointed offsets by partition name, such as `topic-0`.
pub(crate) type CheckpointOffsets = BTreeMap<String, i64>;

/// An offset checkpoint as startup read it. `offsets` is `None` if the file was unreadable or was
/// not read.
#[derive(Clone, Debug, Default)]
pub(crate) struct OffsetCheckpoint {
    pub file_existed: bool,
    pub offsets: Option<CheckpointOffsets>,
}
