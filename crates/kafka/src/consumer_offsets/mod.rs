//! Determines where consumers resume after startup: each partition's offset range, each group's
//! committed offset, and what the group receives next.
//!
//! | module | purpose |
//! |---|---|
//! | `coordinator` | the group coordinator's state |
//! | `load` | reads `__consumer_offsets`, as the broker does and past damage |
//! | `reasons` | the ids of the explanations of where a group resumes |
//! | `resume` | what a group receives next |
//! | `rewritten` | finds the offsets that were assigned again after a commit |
//! | `share_groups` | where share groups resume |
//! | `incidents` | findings about committed offsets |
//!
//! The files do not show groups that other brokers coordinate, or a consumer's `auto.offset.reset`.

mod coordinator;
mod incidents;
mod load;
mod reasons;
mod resume;
pub(crate) mod rewritten;
mod share_groups;

use super::analysis::consumer::{
    LoadedBroker, ServedPartition, batch_timestamp_at_offset, last_stable_offset,
};
use super::analysis::coordinator_log::TransactionCoordinatorLog;
use super::analysis::losses::CommittedOffsetRanges;
use super::analysis::retention::downtime;
use super::analysis::stray;
use super::format::layout::{DirSuffix, GROUPS_TOPIC, parse_dir_name};
use super::history::recently_deleted_partitions;
use super::ids;
use super::open::leader_epochs::LeaderEpochs;
use super::release::GroupCoordinatorBehavior;
use super::startup::StartupContext;
use super::topics::SHARE_STATE_TOPIC;
use coordinator::{CommitKey, CoordinatorState, OffsetCommit};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Finding;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::{
    ConsumerOffsets, GroupProgress, LogEnds, NextDelivery, QueueEnds,
};
use storescope_model::finding_collector::FindingCollector;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::partition::PartitionFate;
use storescope_model::retention::Downtime;

/// Returns the committed offsets and resume points after startup. The result is empty if the broker
/// does not start.
pub fn consumer_offsets(
    original: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<ConsumerOffsets, ReadError> {
    collect_consumer_offsets(original, recovery, options, FindingCollector::default())
}

/// Like [`consumer_offsets`], with as many findings as `collector` keeps.
pub(crate) fn collect_consumer_offsets(
    original: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    collector: FindingCollector,
) -> Result<ConsumerOffsets, ReadError> {
    let empty = ConsumerOffsets {
        at: options.at,
        ..ConsumerOffsets::default()
    };
    let outcome = &recovery.outcome;
    if !outcome.end.gets_ready() {
        return Ok(empty);
    }
    let loaded_broker = recovery.memory.downcast_ref::<LoadedBroker>();
    let (Some(startup), Some(loaded_broker)) = (recovery.stages.first(), loaded_broker) else {
        return Ok(empty);
    };
    let ignore_progress = &mut |_| {};
    let context = loaded_broker.context_for_reading(original, &startup.after, ignore_progress);
    let mut analysis = ConsumerOffsetAnalysis::new(
        context,
        loaded_broker,
        &outcome.partitions,
        options.at,
        collector,
    );

    let offset_ranges = analysis.partition_offset_ranges(&outcome.partitions)?;
    let mut groups = analysis.group_progress_rows()?;
    incidents::report_commits_in_recreated_partitions(
        &mut analysis.findings,
        &groups,
        loaded_broker,
        |dir| options.has_no_backup || original.host.is_some() || original.is_dir(dir),
    );
    let hanging = (outcome.findings.iter()).filter(|it| it.id == ids::K_MARKER_LOST);
    let hanging = BTreeSet::from_iter(hanging.filter_map(|it| Some(&it.place.as_ref()?.file)));
    for row in groups.iter_mut().filter(|_| !hanging.is_empty()) {
        let log = analysis.logs.get(&(row.topic.clone(), row.queue_id));
        let log = log.filter(|log| hanging.contains(&log.dir));
        if let Some(open) = log.and_then(ServedPartition::oldest_open_transaction) {
            row.next = resume::next_delivery_before_hanging_transaction(
                row.next.clone(),
                open.first_offset,
            );
        }
    }
    if (analysis.logs.keys()).any(|(topic, _)| topic == SHARE_STATE_TOPIC) {
        groups.extend(share_groups::share_group_rows(
            original,
            &startup.after.to_store(),
            loaded_broker,
            &outcome.broker.release,
            &analysis.logs,
            &mut analysis.findings,
        )?);
    }
    groups.sort_by_cached_key(|row| (row.group.clone(), row.topic.clone(), row.queue_id));
    incidents::report_stray_partitions(&mut analysis.findings, loaded_broker);
    if (analysis.logs.values()).any(|log| !log.open_transactions.is_empty()) {
        let stopped = downtime(&mut analysis.broker, loaded_broker, i64::MAX).stopped;
        // The age of a transaction is evidence only where the rehearsal has no verdict.
        incidents::report_hanging_transactions(
            &mut analysis.findings,
            analysis
                .logs
                .values()
                .filter(|log| !hanging.contains(&log.dir)),
            loaded_broker,
            stopped,
            &TransactionCoordinatorLog::new(original),
        )?;
    }

    let findings = merge_findings(&outcome.findings, analysis.findings);
    Ok(ConsumerOffsets {
        topics: offset_ranges,
        groups,
        findings,
        ..empty
    })
}

/// Returns the findings about consumers, with those that this startup causes first. Recovery's
/// findings about stray partitions and hanging transactions are repeated among them, because they
/// affect consumers.
fn merge_findings(
    recovery_findings: &[Finding],
    consumer_findings: FindingCollector,
) -> Vec<Finding> {
    let mut findings: Vec<Finding> = recovery_findings
        .iter()
        .filter(|it| stray::FINDING_IDS.contains(&it.id.as_str()) || it.id == ids::K_MARKER_LOST)
        .cloned()
        .collect();
    findings.extend(consumer_findings.finish());
    findings.sort_by_cached_key(incidents::predates_this_startup);
    findings
}

/// Returns, for each partition, the lowest and the highest of the groups' latest committed offsets.
/// It reads every intact batch of the groups' state, including those that startup truncates.
pub(crate) fn committed_offset_ranges(
    original: &Store,
    behavior: GroupCoordinatorBehavior,
) -> Result<CommittedOffsetRanges, ReadError> {
    let mut ranges = CommittedOffsetRanges::new();
    let mut add = |topic: &str, partition: i32, offset: i64| {
        let range = (ranges.entry(format!("{topic}-{partition}"))).or_insert(offset..=offset);
        *range = offset.min(*range.start())..=offset.max(*range.end());
    };
    let holds_groups = |dir: &&StorePath| {
        parse_dir_name(dir.as_str(), &[]).is_some_and(|name| name.topic == GROUPS_TOPIC)
    };
    for dir in original.dirs().filter(holds_groups) {
        let state = load::replay_intact_batches(original, dir, behavior)?;
        for (key, commit) in state.commits().iter().filter(|(_, it)| it.has_offset()) {
            add(
                &key.topic,
                key.partition,
                offset_in_present_log(original, key, commit)?,
            );
        }
    }
    for (name, offset) in share_groups::local_start_offsets(original)? {
        add(&name.topic, name.partition, offset);
    }
    // The coordinator may not have removed the offsets of a deleted topic yet.
    for dir in recently_deleted_partitions(original) {
        ranges.remove(dir.as_str());
    }
    Ok(ranges)
}

/// Returns how far a group has read the log as it is now. A commit past the end of its leader epoch
/// refers to records that an earlier startup truncated, and proves nothing about their successors.
fn offset_in_present_log(
    store: &Store,
    key: &CommitKey,
    commit: &OffsetCommit,
) -> Result<i64, ReadError> {
    let Some(epoch) = commit.leader_epoch else {
        return Ok(commit.offset);
    };
    let dir = StorePath::new(&format!("{}-{}", key.topic, key.partition));
    let epochs = LeaderEpochs::read(store, &dir)?;
    let end = epochs
        .epoch_end_offset(epoch.into())
        .filter(|_| epochs.has_several());
    Ok(end.map_or(commit.offset, |end| end.min(commit.offset)))
}

/// Returns the timestamp of the batch that holds the offset before `end_offset`, or `None` if that
/// offset precedes the log start offset.
fn timestamp_before(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    end_offset: i64,
) -> Result<Option<i64>, ReadError> {
    let offset = end_offset.saturating_sub(1);
    if offset < log.start {
        return Ok(None);
    }
    batch_timestamp_at_offset(broker, log, offset)
}

struct ConsumerOffsetAnalysis<'s> {
    broker: StartupContext<'s>,
    logs: BTreeMap<(String, i32), ServedPartition>,
    downtime: Option<Downtime>,
    /// The groups whose committed offsets expire only because of the downtime.
    active_groups: BTreeSet<String>,
    /// The retention time of committed offsets, in milliseconds.
    retention_ms: i64,
    /// The partitions that startup truncates.
    truncated_partitions: BTreeMap<&'s str, &'s PartitionFate>,
    /// The commits that expire and have not been reported yet, each with its group.
    expiring: Vec<(String, resume::ExpiryCost)>,
    findings: FindingCollector,
}

/// Returns the offset range that a partition had before recovery, if recovery changed it.
fn range_before_recovery(fate: &PartitionFate, log: &ServedPartition) -> Option<LogEnds> {
    let min_offset = fate.log_start.before.unwrap_or(log.first_offset());
    let max_offset = fate.log_end.before?;
    let has_changed = min_offset != log.first_offset() || max_offset != log.end;
    has_changed.then_some(LogEnds {
        min_offset,
        max_offset,
    })
}

/// Returns the high watermark after startup, if it is below the log end offset.
fn lagging_high_watermark(fate: &PartitionFate, log: &ServedPartition) -> Option<i64> {
    // A leader without followers moves its high watermark to the log end at once.
    if log.replication == ReplicationRole::OnlyCopy {
        return None;
    }
    fate.high_watermark.after.filter(|offset| *offset < log.end)
}

impl<'s> ConsumerOffsetAnalysis<'s> {
    fn new(
        mut context: StartupContext<'s>,
        loaded_broker: &LoadedBroker,
        fates: &'s [PartitionFate],
        startup_time: Option<i64>,
        findings: FindingCollector,
    ) -> Self {
        let logs = loaded_broker
            .partitions
            .iter()
            .filter(|log| log.name.mark == DirSuffix::None)
            .map(|log| ((log.name.topic.clone(), log.name.partition), log.clone()));
        let truncated = fates.iter().filter(|fate| fate.cut_bytes() > 0);
        Self {
            downtime: startup_time.map(|time| downtime(&mut context, loaded_broker, time)),
            active_groups: BTreeSet::new(),
            broker: context,
            logs: logs.collect(),
            retention_ms: loaded_broker
                .settings
                .offsets_retention_ms(&loaded_broker.policy),
            truncated_partitions: truncated.map(|fate| (fate.name.as_str(), fate)).collect(),
            expiring: Vec::new(),
            findings,
        }
    }

    /// Returns the offsets that each partition serves, together with its former range if recovery
    /// changed it.
    fn partition_offset_ranges(
        &mut self,
        fates: &[PartitionFate],
    ) -> Result<Vec<QueueEnds>, ReadError> {
        let fates_by_dir: BTreeMap<&str, &PartitionFate> = fates
            .iter()
            .map(|fate| (fate.name.as_str(), fate))
            .collect();
        let mut ranges = Vec::new();
        for ((topic, partition), log) in &mut self.logs {
            let log_end = log.end;
            let last_update = timestamp_before(&mut self.broker, log, log_end)?;
            let fate = fates_by_dir.get(log.dir.as_str());
            let before = fate.and_then(|fate| range_before_recovery(fate, log));
            let high_watermark = fate.and_then(|fate| lagging_high_watermark(fate, log));
            ranges.push(QueueEnds {
                topic: topic.clone(),
                queue_id: *partition,
                min_offset: log.first_offset(),
                max_offset: log_end,
                last_update,
                high_watermark,
                last_stable_offset: last_stable_offset(&mut self.broker, log)?,
                before,
            });
        }
        Ok(ranges)
    }

    /// Returns the committed offset and resume point of each group in each partition.
    /// Commits that startup truncates are read from the input for comparison. Also adds the
    /// findings about remote groups and about lost, expiring or out-of-range commits.
    fn group_progress_rows(&mut self) -> Result<Vec<GroupProgress>, ReadError> {
        // The logs are cloned, because loading one needs both it and `self` to be mutable.
        let offsets_logs: Vec<ServedPartition> = self
            .logs
            .values()
            .filter(|log| log.name.topic == GROUPS_TOPIC)
            .cloned()
            .collect();
        incidents::report_remote_groups(&mut self.findings, &offsets_logs);
        let mut rows = Vec::new();
        let deleted = recently_deleted_partitions(self.broker.store);
        for mut log in offsets_logs {
            let partition_rows = self.rows_for_offsets_partition(&mut log)?;
            incidents::report_lost_or_expiring_commits(
                &mut self.findings,
                &log.dir,
                &partition_rows,
                &std::mem::take(&mut self.expiring),
                &self.active_groups,
            );
            let truncated = self.truncated_partitions.get(log.dir.as_str());
            if truncated.is_some_and(|fate| fate.cut_readable.bytes == 0) {
                incidents::report_torn_commits(&mut self.findings, &log.dir, &partition_rows);
            }
            incidents::report_out_of_range_commits(&mut self.findings, &partition_rows, &deleted);
            rows.extend(partition_rows);
        }
        Ok(rows)
    }

    /// Returns the rows of the groups in one partition of `__consumer_offsets`: one for each
    /// partition that a group has committed, had committed in the input, or subscribes to.
    /// Also adds a finding if the coordinator fails to load the partition.
    fn rows_for_offsets_partition(
        &mut self,
        log: &mut ServedPartition,
    ) -> Result<Vec<GroupProgress>, ReadError> {
        let behavior = self.broker.policy.coordinator;
        let (state, failure) = load::load_as_coordinator(&mut self.broker, log)?;
        // The input is replayed only to find the commits that a failed load or a truncation loses.
        let may_lose_commits =
            failure.is_some() || self.truncated_partitions.contains_key(log.dir.as_str());
        let input_state = if may_lose_commits {
            load::replay_intact_batches(self.broker.store, &log.dir, behavior)?
        } else {
            Rc::new(CoordinatorState::new(behavior))
        };
        let input_commits = input_state.commits();
        if let Some(failure) = &failure {
            incidents::report_load_failure(
                &mut self.findings,
                behavior,
                &log.dir,
                failure,
                input_commits,
            );
        }
        // A 4.x coordinator that fails to load answers no requests.
        let is_served = failure.is_none() || behavior != GroupCoordinatorBehavior::Shards;
        let serving_state = is_served.then_some(&state);

        let mut rows = Vec::new();
        for key in self.reported_commit_keys(&state, &input_state) {
            let commit = state.commits().get(&key);
            if let Some((commit, downtime)) = commit.zip(self.downtime)
                && state.is_expired(&key, commit, downtime.startup, self.retention_ms)
                && downtime.is_to_blame(Some(commit.committed_at))
            {
                self.active_groups.insert(key.group.clone());
            }
            // A commit in the input is lost if the coordinator loaded only an older one or none.
            let lost_commit = input_commits.get(&key).filter(|input| {
                commit.is_none_or(|commit| commit.ordering_offset < input.ordering_offset)
            });
            let mut row = self.group_progress_row(&key, commit, lost_commit)?;
            row.next = self.effective_next_delivery(row.next, &key, serving_state);
            rows.push(row);
        }
        Ok(rows)
    }

    /// Returns `next`, unless the group cannot resume there: its partition is stray, its commit
    /// expires, or its `coordinator` is `None` because it answers no requests.
    fn effective_next_delivery(
        &mut self,
        next: NextDelivery,
        key: &CommitKey,
        coordinator: Option<&CoordinatorState>,
    ) -> NextDelivery {
        let log = self.logs.get(&(key.topic.clone(), key.partition));
        if log.is_some_and(|log| log.is_stray) {
            return resume::next_delivery_for_stray_partition();
        }
        let Some(coordinator) = coordinator else {
            return resume::next_delivery_without_coordinator();
        };
        if let Some(commit) = coordinator.commits().get(key)
            && commit.has_offset()
            && let Some(downtime) = self.downtime
            && coordinator.is_expired(key, commit, downtime.startup, self.retention_ms)
        {
            let (next, cost) = resume::next_delivery_after_commit_expiry(next, commit.offset, log);
            self.expiring
                .extend(cost.map(|cost| (key.group.clone(), cost)));
            return next;
        }
        next
    }

    /// Returns the keys of the commits in either state, and of the local partitions that the groups
    /// in `state` subscribe to.
    fn reported_commit_keys(
        &self,
        state: &CoordinatorState,
        input_state: &CoordinatorState,
    ) -> BTreeSet<CommitKey> {
        let mut keys: BTreeSet<CommitKey> = state.commits().keys().cloned().collect();
        keys.extend(input_state.commits().keys().cloned());
        for (topic, partition) in self.logs.keys() {
            keys.extend(state.commit_keys_of_subscribers(topic, *partition));
        }
        keys
    }

    /// Returns a group's committed offset, lag and next delivery for one partition. `lost_commit`
    /// is a newer commit that recovery removed.
    fn group_progress_row(
        &mut self,
        key: &CommitKey,
        commit: Option<&OffsetCommit>,
        lost_commit: Option<&OffsetCommit>,
    ) -> Result<GroupProgress, ReadError> {
        let commit = commit.filter(|commit| commit.has_offset());
        let lost_commit = lost_commit.filter(|commit| commit.has_offset());
        let committed_offset = commit.map(|commit| commit.offset);
        let mut log = self.logs.get_mut(&(key.topic.clone(), key.partition));
        let log_end = log.as_ref().map(|log| log.end);
        let lag = log_end
            .zip(committed_offset)
            .map(|(end, offset)| end.saturating_sub(offset));
        let last_consumed_time = match (committed_offset, log.as_deref_mut()) {
            (Some(offset), Some(log)) if offset <= log.end => {
                timestamp_before(&mut self.broker, log, offset)?
            }
            _ => None,
        };
        let next = match (commit, log) {
            (None, log) => resume::next_delivery_without_commit(log.as_deref(), lost_commit),
            (Some(_), None) => resume::next_delivery_on_other_broker(),
            (Some(commit), Some(log)) => {
                resume::resume_point(&mut self.broker, log, commit, lost_commit)?
            }
        };
        Ok(GroupProgress {
            group: key.group.clone(),
            topic: key.topic.clone(),
            queue_id: key.partition,
            broker_offset: log_end,
            consumer_offset: committed_offset,
            diff: lag,
            last_time: last_consumed_time,
            is_clients_own: false,
            log_offset: None,
            kept: None,
            next,
        })
    }
}
