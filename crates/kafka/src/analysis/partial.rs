//! Finds the files that startup would read but that are not in the input, for example when only the
//! last segments of a partition were copied. A missing segment is described by an offset range,
//! because its base offset is unknown.
//!
//! [`super::absent`] reports what other files show to have existed.

use crate::format::layout;
use crate::ids;
use crate::open::leader_epochs::read_leader_epochs;
use crate::startup::StartupContext;
use crate::startup::disks;
use crate::startup::observations::OffsetCheckpoint;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::result::partial_log::MissingLogFilesCause;
use storescope_model::{Facts, Finding, Location, Severity};

/// Returns the findings about missing files for all partitions that startup tried to load.
pub(crate) fn missing_file_findings(broker: &StartupContext<'_>) -> Vec<Finding> {
    let first_unstable_offsets: BTreeMap<&StorePath, i64> = broker
        .logs
        .iter()
        .filter_map(|log| Some((&log.dir, log.producers.first_unstable_offset()?)))
        .collect();
    let mut findings = Vec::new();
    let mut missing_segment_causes = Vec::new();
    // These partitions lack only segments that startup does not read.
    let mut lacking_unread_segments = Vec::new();
    for load in &broker.observations.partition_loads {
        let Some(files) = PartitionFiles::new(broker, &load.dir) else {
            continue;
        };
        // Local retention has deleted the earlier segments of a tiered partition.
        if files.is_tiered {
            findings.extend(files.missing_index_finding());
            continue;
        }
        if let Some((cause, finding)) = files.missing_segments_finding() {
            missing_segment_causes.push((cause, files.dir));
            findings.push(finding);
        } else if !files.is_metadata() {
            if files.begins_after_log_start() {
                lacking_unread_segments.push(files.dir);
            }
            findings.extend(files.missing_snapshot_finding());
        }
        if let Some(&offset) = first_unstable_offsets.get(files.dir) {
            findings.extend(files.missing_transaction_start_finding(offset));
        }
        findings.extend(files.missing_index_finding());
    }
    // One finding, which comes first, says that missing segments limit the result. It names the
    // cause that sorts first, and the first partition with that cause.
    if let Some((cause, dir)) = missing_segment_causes.into_iter().min() {
        findings.insert(0, cause.limit(dir));
    }
    if let Some(dir) = lacking_unread_segments.first() {
        let facts = facts! { partitions = lacking_unread_segments.len() };
        findings.push(missing_file_finding(ids::K_PARTIAL_UNREAD, dir, facts));
    }
    findings
}

/// The files of a partition in the input, by the base offsets in their names.
struct PartitionFiles<'b, 's> {
    broker: &'b StartupContext<'s>,
    dir: &'b StorePath,
    /// The partition's name in checkpoint files.
    key: String,
    is_tiered: bool,
    /// The base offset of the partition's first segment in the input.
    first_base_offset: i64,
    segments: BTreeSet<i64>,
    indexes: BTreeSet<i64>,
    snapshots: BTreeSet<i64>,
}

impl<'b, 's> PartitionFiles<'b, 's> {
    /// Returns `None` if `dir` is not a partition, is marked for deletion, or has no segment.
    fn new(broker: &'b StartupContext<'s>, dir: &'b StorePath) -> Option<Self> {
        let name = layout::parse_dir_name(dir.as_str(), &layout::DirSuffix::ALL);
        let name = name.filter(|name| name.mark != layout::DirSuffix::Delete)?;
        let files = broker.store.list(dir)?;
        let offsets = |extension: &str| -> BTreeSet<i64> {
            let files = files.iter().filter(|file| file.name.ends_with(extension));
            files
                .filter_map(|file| layout::offset_from_name(&file.name).ok())
                .collect()
        };
        let segments = offsets(layout::LOG);
        // Startup turns the `.swap` files of an interrupted compaction into segments.
        let swapped = offsets(&[layout::LOG, layout::SWAP].concat());
        Some(Self {
            broker,
            dir,
            key: name.topic_partition(),
            is_tiered: broker.settings.is_tiered(&name.topic),
            first_base_offset: *segments.union(&swapped).next()?,
            segments,
            indexes: offsets(layout::INDEX),
            snapshots: offsets(layout::SNAPSHOT),
        })
    }

    /// Reports missing older segments that recovery would validate. Recovery begins in the segment
    /// that contains the recovery point.
    fn missing_segments_finding(&self) -> Option<(MissingLogFilesCause, Finding)> {
        let point = self
            .recovery_start_offset()
            .filter(|point| *point < self.first_base_offset)?;
        let log_start = self.original_log_start();
        let absence = match log_start {
            Some(log_start) if log_start >= self.first_base_offset => return None,
            Some(_) => MissingLogFilesCause::NotCleanedUp,
            // A stray folder is not served, and no checkpoint keeps its start.
            None if self.dir.as_str().ends_with("-stray") => return None,
            None if self.has_deleted_earlier_segments() => return None,
            None => MissingLogFilesCause::Unexplained,
        };
        let facts =
            facts! { from = point.max(log_start.unwrap_or(0)), to = self.first_base_offset };
        Some((
            absence,
            missing_file_finding(ids::K_PARTIAL_WALKED, self.dir, facts),
        ))
    }

    /// Returns true if the broker itself has removed the earlier segments: one still awaits its
    /// deletion, or a snapshot of the metadata has replaced them.
    fn has_deleted_earlier_segments(&self) -> bool {
        let mut files = self.broker.store.list(self.dir).into_iter().flatten();
        files.any(|file| match layout::parse_raft_snapshot_name(&file.name) {
            Some(snapshot) => {
                snapshot.state == layout::SnapshotState::Complete
                    && snapshot.end_offset >= self.first_base_offset
            }
            None => {
                !self.is_metadata()
                    && file.name.ends_with(".log.deleted")
                    && layout::offset_from_name(&file.name)
                        .is_ok_and(|base| base < self.first_base_offset)
            }
        })
    }

    /// Reports a missing producer snapshot. Producer state is rebuilt from the newest snapshot
    /// before the recovered segments or, after a clean shutdown, from the one at the log end.
    fn missing_snapshot_finding(&self) -> Option<Finding> {
        let (wanted, newest) = match self.recovery_start_offset() {
            Some(point) => {
                let base = *self.segments.range(..=point).next_back()?;
                (base, self.snapshots.range(..=base).next_back())
            }
            None => (
                self.checkpointed_offset(&self.broker.observations.recovery_points),
                self.snapshots.last(),
            ),
        };
        let is_missing = self.broker.policy.legacy.is_none()
            && wanted > 0
            && newest.is_none_or(|newest| *newest < self.first_base_offset)
            && self
                .original_log_start()
                .is_none_or(|log_start| log_start < wanted);
        let path = layout::segment_file_path(self.dir, wanted, layout::SNAPSHOT, "");
        is_missing.then(|| missing_file_finding(ids::K_PARTIAL_SNAPSHOT, &path, facts! {}))
    }

    /// Reports a missing segment that holds the first record of the oldest open transaction.
    /// Startup looks that record up, however old it is.
    fn missing_transaction_start_finding(&self, first: i64) -> Option<Finding> {
        let is_missing = first < self.first_base_offset
            && self
                .original_log_start()
                .is_none_or(|log_start| log_start < self.first_base_offset);
        is_missing.then(|| {
            missing_file_finding(
                ids::K_PARTIAL_TRANSACTION,
                self.dir,
                facts! { from = first },
            )
        })
    }

    /// Reports missing offset indexes. A segment without one is recovered, and possibly truncated,
    /// regardless of the recovery point.
    fn missing_index_finding(&self) -> Option<Finding> {
        let mut missing = self.segments.difference(&self.indexes);
        let path = layout::segment_file_path(self.dir, *missing.next()?, layout::INDEX, "");
        let facts = facts! { segments = missing.count().saturating_add(1) };
        Some(missing_file_finding(ids::K_PARTIAL_INDEX, &path, facts))
    }

    /// Returns the offset at which recovery begins, or `None` if a clean shutdown skips it.
    fn recovery_start_offset(&self) -> Option<i64> {
        let observations = &self.broker.observations;
        if self.is_metadata() {
            Some(0)
        } else {
            (!disks::was_closed_cleanly(self.broker.store, self.dir))
                .then(|| self.checkpointed_offset(&observations.recovery_points))
        }
    }

    /// Returns the log start offset that the partition had on the broker, before its files were
    /// copied. The value comes from the first leader epoch, whose start retention moves to the log
    /// start. The log start checkpoint can be a minute out of date, so it is used alone only if it
    /// shows that no segment is missing.
    fn original_log_start(&self) -> Option<i64> {
        let checkpointed = self.checkpointed_offset(&self.broker.observations.log_starts);
        if checkpointed >= self.first_base_offset {
            return Some(checkpointed);
        }
        let epochs = read_leader_epochs(self.broker.store, self.dir).ok()?;
        // Ignore a first epoch that begins after the first segment. Legacy messages have no epoch,
        // so the log may start earlier.
        let (_, first) = epochs
            .first()
            .filter(|(_, first)| *first <= self.first_base_offset)?;
        Some(checkpointed.max(*first))
    }

    fn checkpointed_offset(&self, read: &OffsetCheckpoint) -> i64 {
        let offset = read.offsets.as_ref().and_then(|all| all.get(&self.key));
        offset.map_or(0, |offset| 0.max(*offset))
    }

    /// Returns true if the first segment in the input begins after the checkpointed log start.
    fn begins_after_log_start(&self) -> bool {
        self.first_base_offset > self.checkpointed_offset(&self.broker.observations.log_starts)
    }

    fn is_metadata(&self) -> bool {
        self.dir.as_str() == layout::METADATA_DIR
    }
}

fn missing_file_finding(id: &str, path: &StorePath, mut facts: Facts) -> Finding {
    facts.insert("path".into(), path.into());
    Finding::new(id, Severity::Info, Some(Location::missing(path)), facts)
}
