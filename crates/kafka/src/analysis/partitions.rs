//! Builds one result row per partition, from the observations made during loading and the byte
//! totals of its segments.
//!
//! The KRaft metadata log has a row too if its recovery is simulated.

use super::ledger::{PartitionByteTotals, RecoveryByteTotals};
use crate::format::layout;
use crate::ids;
use crate::options::file::CLEANER_ENABLED;
use crate::release::Release;
use crate::startup::StartupContext;
use crate::startup::batches;
use crate::startup::disks;
use crate::startup::load_log::PartitionLog;
use crate::startup::log_dir::parse_offset_checkpoint;
use crate::startup::observations::CheckpointOffsets;
use crate::startup::observations::{LoadFailure, PartitionLoadOutcome};
use layout::{DirSuffix, PartitionDirName};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::{long_len, long_of, u64_of};
use storescope_bytes::store::StorePath;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::BeforeAfter;
use storescope_model::result::partition::{PartitionFate, PartitionVerdict, sort_worst_first};
use storescope_model::{Finding, Location};

/// The checkpoints that the broker reads after loading, each with the id of the finding that it is
/// corrupt.
pub(crate) const LATE_CHECKPOINTS: [(&str, &str); 2] = [
    (ids::K_HIGH_WATERMARKS_CORRUPT, layout::REPLICATION_OFFSETS),
    (ids::K_CLEANER_OFFSETS_CORRUPT, layout::CLEANER_OFFSETS),
];

impl StartupContext<'_> {
    /// Returns the result for every partition of the directory, worst first.
    pub(crate) fn partition_fates(&self, totals: &RecoveryByteTotals) -> Vec<PartitionFate> {
        let partition_loads: BTreeMap<&StorePath, &PartitionLoadOutcome> = self
            .observations
            .partition_loads
            .iter()
            .map(|load| (&load.dir, load))
            .collect();
        let logs = self.loaded_logs();
        // A malformed checkpoint gives no offsets. `corrupt_late_checkpoint_findings` reports it.
        let high_watermarks = self
            .read_late_checkpoint(layout::REPLICATION_OFFSETS)
            .and_then(|bytes| parse_offset_checkpoint(&bytes, &self.policy).ok());
        let folders: BTreeSet<&StorePath> = totals
            .by_partition
            .keys()
            .filter(|dir| self.partition_name(dir).is_some())
            .chain(partition_loads.keys().copied())
            .collect();
        let mut partitions = Vec::new();
        for dir in folders {
            let load = partition_loads.get(dir).copied();
            let log = logs.get(dir).copied();
            let bytes = totals.by_partition.get(dir).copied().unwrap_or_default();
            partitions.push(self.partition_fate(dir, load, log, &bytes, high_watermarks.as_ref()));
        }
        sort_worst_first(&mut partitions);
        partitions
    }

    fn partition_name(&self, dir: &StorePath) -> Option<PartitionDirName> {
        layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL)
            .filter(|name| Some(name.topic.as_str()) != self.policy.metadata_topic)
    }

    /// Returns the result for the partition in `dir`. `load` is `None` if startup did not try to
    /// load the partition, and `log` is `None` if it is not loaded.
    fn partition_fate(
        &self,
        dir: &StorePath,
        load: Option<&PartitionLoadOutcome>,
        log: Option<&PartitionLog>,
        totals: &PartitionByteTotals,
        high_watermarks: Option<&CheckpointOffsets>,
    ) -> PartitionFate {
        let indexes_rebuilt = u64_of(self.observations.indexes_rebuilt(dir));
        let failure = load.and_then(|load| load.failed);
        let key = self.partition_name(dir).map(|name| name.topic_partition());
        let in_checkpoint =
            |offsets: Option<&CheckpointOffsets>| offsets?.get(key.as_deref()?).copied();
        let high_watermark = in_checkpoint(high_watermarks);
        PartitionFate {
            name: dir.as_str().to_owned(),
            verdict: self.partition_verdict(failure, log, totals, indexes_rebuilt),
            rule: failure.map(|failure| failure.rule.id.into()),
            bytes: totals.total_bytes,
            walked_bytes: totals.validated_bytes,
            cut_readable: totals.truncated_intact,
            cut_unreadable: totals.truncated_unreadable(),
            cut_zeros: totals.truncated_zero_bytes,
            indexes_rebuilt,
            segments: BeforeAfter {
                before: Some(long_of(totals.segment_count)),
                after: log.map(|log| long_len(log.segments.len())),
            },
            log_start: BeforeAfter {
                before: in_checkpoint(self.observations.log_starts.offsets.as_ref()),
                after: log.map(|log| log.first_offset()),
            },
            high_watermark: BeforeAfter {
                before: high_watermark,
                // A checkpointed high watermark is limited to the offsets of the loaded log.
                after: log
                    .zip(high_watermark)
                    .map(|(log, offset)| offset.max(log.log_start).min(log.log_end)),
            },
            recovery_point: BeforeAfter {
                before: in_checkpoint(self.observations.recovery_points.offsets.as_ref()),
                after: log.map(|log| log.recovery_point),
            },
            log_end: BeforeAfter {
                // The log once reached to the last intact batch in the truncated data.
                before: log.map(|log| totals.readable_end.unwrap_or(log.log_end).max(log.log_end)),
                after: log.map(|log| log.log_end),
            },
            // A load that recorded no step has an empty range.
            steps: load
                .filter(|load| load.first_step <= load.last_step)
                .map(|load| (load.first_step, load.last_step)),
        }
    }

    fn partition_verdict(
        &self,
        failed: Option<LoadFailure>,
        log: Option<&PartitionLog>,
        totals: &PartitionByteTotals,
        indexes_rebuilt: u64,
    ) -> PartitionVerdict {
        match (failed, log) {
            (Some(failed), _) if failed.is_caught => PartitionVerdict::Offline,
            (Some(_), _) => PartitionVerdict::Fails,
            (None, None) => PartitionVerdict::NotLoaded,
            (None, Some(log)) if log.name.mark == DirSuffix::Delete => PartitionVerdict::ToDelete,
            (None, Some(_)) if totals.truncated_bytes() > 0 => PartitionVerdict::Cut,
            (None, Some(_)) if indexes_rebuilt > 0 => PartitionVerdict::Rebuilt,
            (None, Some(log))
                if disks::was_closed_cleanly(self.store, &log.dir)
                    && totals.validated_bytes == 0 =>
            {
                PartitionVerdict::NotRead
            }
            (None, Some(_)) => PartitionVerdict::Kept,
        }
    }

    /// Returns the bytes of a checkpoint that the broker reads only after loading, or `None` if the
    /// file is absent or cannot be read.
    fn read_late_checkpoint(&self, name: &str) -> Option<Vec<u8>> {
        let file = self.store.get(&StorePath::new(name))?;
        batches::read_small_file(&**file).ok()
    }

    fn is_late_checkpoint_malformed(&self, name: &str) -> bool {
        self.read_late_checkpoint(name)
            .is_some_and(|bytes| parse_offset_checkpoint(&bytes, &self.policy).is_err())
    }

    /// Reports the malformed checkpoints that the broker reads after loading, in a full log
    /// directory (one with `meta.properties`). Since 1.0 the directory then goes offline, and a
    /// broker with no other directory exits. The high watermarks are read when the first partition
    /// gets its leader (`Partition#createLog`), and the cleaner's offsets when it starts
    /// (`LogCleanerManager#allCleanerCheckpoints`).
    pub(super) fn corrupt_late_checkpoint_findings(
        &self,
        options: &RecoveryOptions,
        release: &Release,
    ) -> Vec<Finding> {
        let meta = self.store.get(&StorePath::new(layout::META_PROPERTIES));
        let mut dirs = self.store.dirs();
        let has_partition = dirs.any(|dir| self.partition_name(dir).is_some());
        if meta.is_none() || !has_partition || !release.is_since("1.0") {
            return Vec::new();
        }
        let cleaner = options.settings.get(CLEANER_ENABLED);
        let is_cleaner_off =
            cleaner.is_some_and(|value| value.trim().eq_ignore_ascii_case("false"));
        LATE_CHECKPOINTS
            .into_iter()
            .filter(|(_, name)| !(is_cleaner_off && *name == layout::CLEANER_OFFSETS))
            .filter(|(_, name)| self.is_late_checkpoint_malformed(name))
            .map(|(id, name)| {
                let place = Location::whole(&StorePath::new(name), 0);
                let bytes = self.read_late_checkpoint(name).unwrap_or_default();
                let facts = crate::startup::editing_mistake(&bytes);
                Finding::startup_blocker(id, Some(place), facts)
            })
            .collect()
    }
}
