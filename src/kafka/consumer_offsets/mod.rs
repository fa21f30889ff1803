//! Determines where consumers resume after startup: each partition's offset range, each group's
//! committed offset, and what the group receives next.
//!
//! | module | purpose |
//! |---|---|
//! | `coordinator` | the group coordinator's state |
//! | `load` | reads `__consumer_offsets`, as the broker does and past damage |
//! | `resume` | what a group receives next |
//! | `incidents` | findings about committed offsets |
//!
//! The files do not show groups that other brokers coordinate, or a consumer's `auto.offset.reset`.

mod coordinator;
mod incidents;
mod load;
mod resume;

use super::analysis::consumer::{
    LoadedBroker, ServedPartition, batch_timestamp_at_offset, last_stable_offset,
};
use super::analysis::losses::CommittedOffsetRanges;
use super::analysis::stray::FINDING_IDS;
use super::contents::walk::{SegmentFile, list_segment_files};
use super::format::layout::{DirSuffix, GROUPS_TOPIC, parse_dir_name};
use super::release::GroupCoordinatorBehavior;
use super::startup::StartupContext;
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::contents::consumer_offsets::{ConsumerOffsets, GroupProgress, LogEnds, QueueEnds};
use crate::recovery::Finding;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::result::effects::ReplicationRole;
use crate::recovery::result::partition::PartitionFate;
use crate::store::{ReadError, Store};
use coordinator::{CommitKey, CoordinatorState, OffsetCommit};
use std::collections::{BTreeMap, BTreeSet};

/// Returns the committed offsets and resume points after startup. The result is empty if the broker
/// does not start.
pub fn consumer_offsets(
    original: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<ConsumerOffsets, ReadError> {
    let loaded = started.memory.downcast_ref::<LoadedBroker>();
    let (Some(stage), Some(loaded), true) = (
        started.stages.first(),
        loaded,
        started.outcome.end.gets_ready(),
    ) else {
        return Ok(ConsumerOffsets {
            at: options.at,
            ..ConsumerOffsets::default()
        });
    };
    let progress = &mut |_| {};
    let served = loaded.partitions.iter();
    let served = served.filter(|log| log.name.mark == DirSuffix::None);
    let name = |log: &ServedPartition| (log.name.topic.clone(), log.name.partition);
    let fates = &started.outcome.partitions;
    let cut = fates.iter().filter(|fate| fate.cut_bytes() > 0);
    let mut analysis = ConsumerOffsetAnalysis {
        broker: loaded.context_for_reading(original, &stage.after, progress),
        logs: served.map(|log| (name(log), log.clone())).collect(),
        at: options.at,
        retention: loaded.settings.offsets_retention_ms(&loaded.policy),
        truncated: cut.map(|fate| fate.name.as_str()).collect(),
        notes: FindingCollector::default(),
    };
    let topics = analysis.partition_offset_ranges(fates)?;
    let mut input_segments = list_segment_files(original, options);
    input_segments.retain(|segment| segment.path.as_str().starts_with(GROUPS_TOPIC));
    let groups = analysis.group_progress_rows(&input_segments)?;
    incidents::report_stray_partitions(&mut analysis.notes, loaded.partitions.iter());
    incidents::report_hanging_transactions(&mut analysis.notes, analysis.logs.values(), &topics);
    let startup_findings = started.outcome.findings.iter();
    let mut findings: Vec<Finding> = startup_findings
        .filter(|finding| FINDING_IDS.contains(&&*finding.id))
        .cloned()
        .collect();
    findings.extend(analysis.notes.finish());
    findings.sort_by_key(incidents::predates_this_startup);
    Ok(ConsumerOffsets {
        at: options.at,
        topics,
        groups,
        findings,
        ..ConsumerOffsets::default()
    })
}

/// Reads the committed offsets from every intact batch of `__consumer_offsets`, including those
/// that startup truncates.
pub(crate) fn committed_offset_ranges(
    original: &Store,
    options: &RecoveryOptions,
    by: GroupCoordinatorBehavior,
) -> Result<CommittedOffsetRanges, ReadError> {
    let mut offsets_segments = list_segment_files(original, options);
    offsets_segments.retain(|segment| {
        parse_dir_name(segment.path.parent().as_str(), &[])
            .is_some_and(|name| name.topic == GROUPS_TOPIC)
    });
    let mut committed = CommittedOffsetRanges::new();
    for partition in
        offsets_segments.chunk_by(|one, other| one.path.parent() == other.path.parent())
    {
        for (read, commit) in load::replay_intact_batches(partition.iter(), by)?
            .commits()
            .iter()
            .filter(|(_, commit)| commit.offset >= 0)
        {
            let offset = commit.offset;
            let known = committed
                .entry(format!("{}-{}", read.topic, read.partition))
                .or_insert(offset..=offset);
            *known = offset.min(*known.start())..=offset.max(*known.end());
        }
    }
    Ok(committed)
}

struct ConsumerOffsetAnalysis<'s> {
    broker: StartupContext<'s>,
    logs: BTreeMap<(String, i32), ServedPartition>,
    at: Option<i64>,
    /// The retention time of committed offsets, in milliseconds.
    retention: i64,
    /// The partitions that startup truncates.
    truncated: BTreeSet<&'s str>,
    notes: FindingCollector,
}

impl ConsumerOffsetAnalysis<'_> {
    /// Returns the offsets that each partition serves, together with its former range if recovery
    /// changed it.
    fn partition_offset_ranges(
        &mut self,
        fates: &[PartitionFate],
    ) -> Result<Vec<QueueEnds>, ReadError> {
        let fates: BTreeMap<&str, &PartitionFate> = fates
            .iter()
            .map(|fate| (fate.name.as_str(), fate))
            .collect();
        let mut ends = Vec::new();
        for ((topic, partition), log) in &mut self.logs {
            let last = log.end.saturating_sub(1);
            let last_update = match last >= log.start {
                true => batch_timestamp_at_offset(&mut self.broker, log, last)?,
                false => None,
            };
            let fate = fates.get(log.dir.as_str());
            let before = fate.and_then(|fate| {
                let before = LogEnds {
                    min_offset: fate.log_start.before.unwrap_or(log.start),
                    max_offset: fate.log_end.before?,
                };
                ((before.min_offset, before.max_offset) != (log.start, log.end)).then_some(before)
            });
            let high_watermark = fate.and_then(|fate| fate.high_watermark.after);
            ends.push(QueueEnds {
                topic: topic.clone(),
                queue_id: *partition,
                min_offset: log.start,
                max_offset: log.end,
                last_update,
                // A leader without followers moves its high watermark to the log end at once.
                high_watermark: high_watermark
                    .filter(|at| *at < log.end && log.replication != ReplicationRole::OnlyCopy),
                last_stable_offset: last_stable_offset(&mut self.broker, log)?,
                before,
            });
        }
        Ok(ends)
    }

    /// Returns the committed offset and resume point of each group in each partition.
    /// Commits that startup truncates are read from `input_segments` for comparison.
    fn group_progress_rows(
        &mut self,
        input_segments: &[SegmentFile<'_>],
    ) -> Result<Vec<GroupProgress>, ReadError> {
        let offsets_logs = self.logs.range((GROUPS_TOPIC.to_owned(), i32::MIN)..);
        let offsets_logs = offsets_logs.take_while(|((topic, _), _)| topic == GROUPS_TOPIC);
        let offsets_logs: Vec<ServedPartition> = offsets_logs.map(|(_, log)| log.clone()).collect();
        incidents::report_remote_groups(&mut self.notes, &offsets_logs);
        let mut rows = Vec::new();
        for mut log in offsets_logs {
            let dir = log.dir.clone();
            let own = input_segments.iter();
            let own = own.filter(|segment| segment.path.parent() == dir);
            let of_partition = self.rows_for_offsets_partition(&mut log, own)?;
            incidents::report_lost_or_expiring_commits(&mut self.notes, &log.dir, &of_partition);
            incidents::report_out_of_range_commits(&mut self.notes, &of_partition);
            rows.extend(of_partition);
        }
        let key = |row: &GroupProgress| (row.group.clone(), row.topic.clone(), row.queue_id);
        rows.sort_by_cached_key(key);
        Ok(rows)
    }

    fn rows_for_offsets_partition<'d>(
        &mut self,
        log: &mut ServedPartition,
        input_segments: impl Iterator<Item = &'d SegmentFile<'d>>,
    ) -> Result<Vec<GroupProgress>, ReadError> {
        let by = self.broker.policy.coordinator;
        let (groups, failed) = load::load_as_coordinator(&mut self.broker, log)?;
        let before = match failed.is_some() || self.truncated.contains(log.dir.as_str()) {
            true => load::replay_intact_batches(input_segments, by)?,
            false => CoordinatorState::new(by),
        };
        if let Some(failed) = &failed {
            incidents::report_load_failure(&mut self.notes, by, &log.dir, failed, before.commits());
        }
        let is_served = failed.is_none() || by != GroupCoordinatorBehavior::Shards;
        let after = groups.commits();
        let mut reads: BTreeSet<CommitKey> = after
            .keys()
            .chain(before.commits().keys())
            .cloned()
            .collect();
        let partitions = self.logs.keys();
        reads.extend(
            partitions.flat_map(|(topic, partition)| {
                groups.commit_keys_of_subscribers(topic, *partition)
            }),
        );
        let mut rows = Vec::new();
        for read in reads {
            let commit = after.get(&read);
            let lost_commit = before.commits().get(&read);
            let lost_commit = lost_commit.filter(|lost_commit| {
                commit.is_none_or(|commit| commit.record < lost_commit.record)
            });
            let is_expired = |commit: &OffsetCommit| {
                let expires = |now| groups.is_expired(&read, commit, now, self.retention);
                self.at.is_some_and(expires)
            };
            let is_expired = commit.is_some_and(is_expired);
            let mut row = self.group_progress_row(&read, commit, lost_commit)?;
            if let Some(offset) = row.consumer_offset.filter(|_| is_expired) {
                let log = self.logs.get(&(read.topic.clone(), read.partition));
                row.next = resume::next_delivery_after_commit_expiry(row.next, offset, log);
            }
            if !is_served {
                row.next = resume::next_delivery_without_coordinator();
            }
            let log = self.logs.get(&(read.topic, read.partition));
            if log.is_some_and(|log| log.is_stray) {
                row.next = resume::next_delivery_for_stray_partition();
            }
            rows.push(row);
        }
        Ok(rows)
    }

    /// Returns a group's committed offset, lag and next delivery for one partition. `lost_commit`
    /// is a newer commit that recovery removed.
    fn group_progress_row(
        &mut self,
        read: &CommitKey,
        commit: Option<&OffsetCommit>,
        lost_commit: Option<&OffsetCommit>,
    ) -> Result<GroupProgress, ReadError> {
        let offset = commit.map(|commit| commit.offset);
        let log = self.logs.get_mut(&(read.topic.clone(), read.partition));
        let end = log.as_ref().map(|log| log.end);
        let mut last_time = None;
        let next = match (commit, log) {
            (None, log) => resume::next_delivery_without_commit(log.as_deref(), lost_commit),
            (Some(_), None) => resume::next_delivery_on_other_broker(),
            (Some(commit), Some(log)) => {
                let had = commit.offset.saturating_sub(1);
                if (log.start..log.end).contains(&had) {
                    last_time = batch_timestamp_at_offset(&mut self.broker, log, had)?;
                }
                resume::resume_point(&mut self.broker, log, commit, lost_commit)?
            }
        };
        Ok(GroupProgress {
            group: read.group.clone(),
            topic: read.topic.clone(),
            queue_id: read.partition,
            broker_offset: end,
            consumer_offset: offset,
            diff: end
                .zip(offset)
                .map(|(end, offset)| end.saturating_sub(offset)),
            last_time,
            is_clients_own: false,
            log_offset: None,
            kept: None,
            next,
        })
    }
}

#[doc(hidden)]
pub use crate::kafka::compat::consumer_offsets::*;
