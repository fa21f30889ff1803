//! Finds partitions that were truncated earlier and have been written to since.
//!
//! Kafka erases what it truncates, so the evidence is indirect. After a restart, a new leader epoch
//! starts where the partition then ends. If a group had already committed a higher offset in an
//! older epoch, the records in between are lost and their offsets were assigned again. Consumers
//! detect a truncation by the same rule (KIP-320).
//!
//! A single 3.x node keeps its epoch after a crash. There the evidence is a consumed record that is
//! newer than its commit. It is looked for where a committed offset went back, and at each group's
//! last commit before the crash.

use super::past_crash::PastCrash;
use crate::consumer_offsets::rewritten::{CLOCK_SKEW_MS, first_rewritten_offset};
use crate::contents::segment_log::SegmentLookup;
use crate::contents::walk::{
    SegmentItem, decode_batch_records, list_segment_files, none_if_thrown, requested_release,
};
use crate::format::group_record::{self, GroupValue};
use crate::format::layout::{self, GROUPS_TOPIC};
use crate::format::record::Record;
use crate::format::schema;
use crate::ids;
use crate::open::leader_epochs::LeaderEpochs;
use crate::release::SegmentReadMode;
use crate::startup::batches::BatchReader;
use crate::survey::offset_evidence::scan_offsets;
use crate::survey::segments::InputSegment;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::rows::RecoveredLogState;
use storescope_model::facts;
use storescope_model::history::MAX_LISTED;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::{Fact, Facts, Finding, Location, Scope, Severity};

/// The number of newest leader epochs whose start time is looked up. It is limited because each
/// lookup reads the log.
const MAX_DATED_EPOCHS: usize = 4;

/// Maps a truncation offset and a group to what the group's commits show.
type CommitsPastTruncation = BTreeMap<(i64, String), CommitPastTruncation>;

#[derive(Clone, Copy, Default)]
struct CommitPastTruncation {
    /// The group's highest commit of truncated records.
    highest: CommittedOffset,
    /// True if the group has read the new records from the first. Its client has detected the
    /// truncation from the leader epoch, or a later commit was not past the truncation.
    has_gone_back: bool,
}

/// A committed offset, with the time of its commit.
#[derive(Clone, Copy, Default)]
struct CommittedOffset {
    offset: i64,
    time_ms: i64,
}

/// An offset commit of one group.
struct GroupOffsetCommit {
    group: String,
    partition: String,
    /// The committed offset, or `None` for a tombstone, which follows the deletion of the topic or
    /// the group.
    offset: Option<i64>,
    /// The epoch of the last consumed record, or -1 if the client did not send it.
    leader_epoch: i64,
    time_ms: i64,
    /// True if the group coordinator has restarted or moved to another broker since this commit.
    is_from_earlier_coordinator: bool,
}

/// Reports each partition that was truncated, and the truncated segments that are still on disk.
pub(super) fn earlier_truncation_findings(
    store: &Store,
    options: &RecoveryOptions,
    crash: Option<&PastCrash>,
) -> Result<Vec<Finding>, ReadError> {
    let read_mode = requested_release(options).recovery_behavior().read_mode;
    let is_of_users = |dir: &&StorePath| {
        layout::parse_dir_name(dir.as_str(), &[]).is_some_and(|name| !name.topic.starts_with("__"))
    };
    let mut epochs: BTreeMap<&str, LeaderEpochs> = BTreeMap::new();
    let mut findings = Vec::new();
    for dir in store.dirs().filter(is_of_users) {
        findings.extend(deleted_segments_finding(store, dir, read_mode)?);
        epochs.insert(dir.as_str(), LeaderEpochs::read(store, dir)?);
    }
    // Each kind has its own limit, because the kinds that occur decide the advice.
    findings.truncate(MAX_LISTED);
    findings.extend(reused_offset_findings(store, options, &epochs, crash)?);
    Ok(findings)
}

/// Reports each partition in which a group committed an offset that was later truncated and
/// assigned again, and each group that may have skipped the new records.
fn reused_offset_findings(
    store: &Store,
    options: &RecoveryOptions,
    epochs: &BTreeMap<&str, LeaderEpochs>,
    crash: Option<&PastCrash>,
) -> Result<Vec<Finding>, ReadError> {
    let recovered = RecoveredLogState::default();
    let mut search = TruncationSearch {
        store,
        logs: SegmentLookup::new(store, &recovered, options, StoreSnapshotPoint::Before),
        epoch_start_times: BTreeMap::new(),
        previous_commits: BTreeMap::new(),
        before_crash: BTreeMap::new(),
        evidence: BTreeMap::new(),
    };
    for_each_offset_commit(store, options, &mut |commit| {
        // A group also commits offsets for partitions that are not on this node.
        let Some(partition_epochs) = epochs.get(commit.partition.as_str()) else {
            return Ok(());
        };
        if !partition_epochs.has_several() && crash.is_some_and(|it| commit.time_ms < it.restart_ms)
        {
            search.remember_before_crash(&commit);
        }
        search.add_commit(commit, partition_epochs)
    })?;
    crash.map_or(Ok(()), |crash| search.examine_commits_before(crash))?;
    let (mut truncations, mut skips) = (Vec::new(), Vec::new());
    for (partition, commits) in &search.evidence {
        let batches = &mut BatchTimestampLookup::new(store, &mut search.logs, partition);
        truncations.extend(truncation_finding(batches, commits)?);
        for ((end, group), past) in commits.iter().filter(|(_, past)| !past.has_gone_back) {
            let latest = search
                .previous_commits
                .get(&(partition.clone(), group.clone()));
            let latest = latest.map_or(*end, |commit| commit.offset);
            // An offset past the end of the log has a finding of its own.
            if batches
                .timestamp_at_offset(latest.saturating_sub(1))?
                .is_some()
            {
                skips.extend(skip_finding(
                    partition,
                    group,
                    *end..latest,
                    past.highest.offset,
                ));
            }
        }
    }
    truncations.truncate(MAX_LISTED);
    Ok([truncations, skips].concat())
}

/// Collects evidence of truncations from offset commits, which are added in log order.
struct TruncationSearch<'s> {
    store: &'s Store,
    logs: SegmentLookup<'s>,
    /// The result of [`recent_epoch_start_times`], by partition.
    epoch_start_times: BTreeMap<String, Vec<(i64, i64)>>,
    /// The latest commit so far, by partition and group.
    previous_commits: BTreeMap<(String, String), CommittedOffset>,
    /// The same at the time of the last crash, for the partitions that have a single epoch.
    before_crash: BTreeMap<(String, String), CommittedOffset>,
    evidence: BTreeMap<String, CommitsPastTruncation>,
}

impl TruncationSearch<'_> {
    fn remember_before_crash(&mut self, commit: &GroupOffsetCommit) {
        let key = (commit.partition.clone(), commit.group.clone());
        let time_ms = commit.time_ms;
        self.before_crash.extend(
            commit
                .offset
                .map(|offset| (key, CommittedOffset { offset, time_ms })),
        );
    }

    /// Records the truncations that no later commit shows, because the log had grown past the
    /// group's offset before it fetched again.
    fn examine_commits_before(&mut self, crash: &PastCrash) -> Result<(), ReadError> {
        for ((partition, group), commit) in std::mem::take(&mut self.before_crash) {
            if let Some(end) = self.first_offset_rewritten_after(commit, &partition)? {
                let mut batches = BatchTimestampLookup::new(self.store, &mut self.logs, &partition);
                let time_ms = batches.timestamp_at_offset(end)?;
                if time_ms.is_some_and(|it| crash.precedes(self.store, &batches.dir, end, it)) {
                    let commits = self.evidence.entry(partition).or_default();
                    let past = commits.entry((end, group)).or_default();
                    past.highest = std::cmp::max_by_key(past.highest, commit, |it| it.offset);
                }
            }
        }
        Ok(())
    }

    /// Records any truncation that `commit` shows. `epochs` are those of the consumed partition.
    fn add_commit(
        &mut self,
        commit: GroupOffsetCommit,
        epochs: &LeaderEpochs,
    ) -> Result<(), ReadError> {
        let key = (commit.partition.clone(), commit.group.clone());
        let Some(offset) = commit.offset else {
            // A tombstone voids the group's earlier commits.
            self.previous_commits.remove(&key);
            self.before_crash.remove(&key);
            let commits = self.evidence.entry(commit.partition).or_default();
            commits.retain(|(_, group), _| *group != commit.group);
            return Ok(());
        };
        let current = CommittedOffset {
            offset,
            time_ms: commit.time_ms,
        };
        let previous = self.previous_commits.insert(key, current);
        self.look_for_truncation(&commit, current, previous, epochs)?;
        let known = self
            .evidence
            .get_mut(&commit.partition)
            .into_iter()
            .flatten();
        for ((end, group), past) in known {
            past.has_gone_back |= offset <= *end && *group == commit.group;
        }
        Ok(())
    }

    fn look_for_truncation(
        &mut self,
        commit: &GroupOffsetCommit,
        current: CommittedOffset,
        previous: Option<CommittedOffset>,
        epochs: &LeaderEpochs,
    ) -> Result<(), ReadError> {
        let offset = current.offset;
        if epochs.has_several() {
            // A commit past the end of the epoch that it consumed refers to truncated records.
            if let Some(end) = self.end_of_consumed_epoch(commit, epochs)?
                && end < offset
            {
                self.add_evidence(commit, end, current).has_gone_back = commit.leader_epoch >= 0;
            }
            return Ok(());
        }
        // With a single epoch, the only sign is a committed offset that went back.
        if let Some(previous) = previous
            && previous.offset > offset
            && let Some(end) = self.first_offset_rewritten_after(previous, &commit.partition)?
        {
            self.add_evidence(commit, end, previous);
        }
        Ok(())
    }

    /// Returns the lowest offset below that of `commit` whose record is newer than it, which shows
    /// that the offset was reused after a truncation.
    fn first_offset_rewritten_after(
        &mut self,
        commit: CommittedOffset,
        partition: &str,
    ) -> Result<Option<i64>, ReadError> {
        let mut batches = BatchTimestampLookup::new(self.store, &mut self.logs, partition);
        let consumed = batches.bases.first().copied().unwrap_or(0)..commit.offset;
        first_rewritten_offset(consumed, commit.time_ms, |at| {
            batches.timestamp_at_offset(at)
        })
    }

    /// Returns the end offset of the leader epoch in which the group consumed, if it has ended. If
    /// the client sent no epoch to an earlier coordinator, the time of the commit decides.
    fn end_of_consumed_epoch(
        &mut self,
        commit: &GroupOffsetCommit,
        epochs: &LeaderEpochs,
    ) -> Result<Option<i64>, ReadError> {
        if commit.leader_epoch >= 0 || !commit.is_from_earlier_coordinator {
            return Ok(epochs.epoch_end_offset(commit.leader_epoch));
        }
        let partition = &commit.partition;
        if !self.epoch_start_times.contains_key(partition) {
            let starts = recent_epoch_start_times(self.store, &mut self.logs, partition, epochs)?;
            self.epoch_start_times.insert(partition.clone(), starts);
        }
        let latest_commit_time = commit.time_ms.saturating_add(CLOCK_SKEW_MS);
        let mut starts = self.epoch_start_times.get(partition).into_iter().flatten();
        let next_epoch = starts.find(|(_, time_ms)| latest_commit_time < *time_ms);
        Ok(next_epoch.map(|(start_offset, _)| *start_offset))
    }

    /// Records that the group of `commit` had `committed` past a truncation at `end`.
    fn add_evidence(
        &mut self,
        commit: &GroupOffsetCommit,
        end: i64,
        committed: CommittedOffset,
    ) -> &mut CommitPastTruncation {
        let commits = self.evidence.entry(commit.partition.clone()).or_default();
        let past = commits.entry((end, commit.group.clone())).or_default();
        if committed.offset > past.highest.offset {
            past.highest = committed;
        }
        past
    }
}

/// Reports the partition's truncation at the highest offset, with the highest commit past it.
fn truncation_finding(
    batches: &mut BatchTimestampLookup<'_, '_>,
    commits: &CommitsPastTruncation,
) -> Result<Option<Finding>, ReadError> {
    let highest = commits
        .iter()
        .map(|((end, group), past)| (*end, group, past.highest));
    let Some((end, group, committed)) = highest.max_by_key(|(end, _, it)| (*end, it.offset)) else {
        return Ok(None);
    };
    let dir = batches.dir.clone();
    let mut facts = facts! {
        path = &dir,
        offset = end,
        last = committed.offset.saturating_sub(1),
        records = pos_of(committed.offset.saturating_sub(end)),
        group = Fact::group(group),
        time = committed.time_ms,
    };
    facts.extend(batches.period_at(end)?);
    let location = Some(Location::whole(&dir, 0));
    let finding = Finding::new(ids::K_TRUNCATED_EARLIER, Severity::Warning, location, facts);
    Ok(Some(
        finding
            .about(Scope::partition(&dir))
            .about(Scope::group(group)),
    ))
}

/// Returns the times around a truncation of `partition` at `offset`, as facts.
pub(super) fn period_at(store: &Store, partition: &str, offset: i64) -> Result<Facts, ReadError> {
    let (recovered, options) = (RecoveredLogState::default(), RecoveryOptions::default());
    let logs = &mut SegmentLookup::new(store, &recovered, &options, StoreSnapshotPoint::Before);
    BatchTimestampLookup::new(store, logs, partition).period_at(offset)
}

/// Reports a group that has committed the `new` offsets since a truncation, and may have begun to
/// read them only at its `former` offset, or at the end that the log had by then.
fn skip_finding(partition: &str, group: &str, new: Range<i64>, former: i64) -> Option<Finding> {
    let name = layout::parse_dir_name(partition, &[]).filter(|_| !new.is_empty())?;
    let dir = StorePath::new(partition);
    let facts = facts! {
        group = Fact::group(group),
        path = &dir,
        topic = Fact::topic(&*name.topic),
        partition = name.partition,
        end = new.start,
        n = new.end.min(former).abs_diff(new.start),
        again = new.end.abs_diff(new.start),
    };
    let location = Some(Location::whole(&dir, 0));
    let finding = Finding::new(ids::K_POSITION_PASSED, Severity::Warning, location, facts);
    Some(
        finding
            .about(Scope::partition(&dir))
            .about(Scope::group(group)),
    )
}

/// Looks up the timestamps of a partition's batches by offset.
struct BatchTimestampLookup<'l, 's> {
    logs: &'l mut SegmentLookup<'s>,
    dir: StorePath,
    bases: BTreeSet<i64>,
}

impl<'l, 's> BatchTimestampLookup<'l, 's> {
    fn new(store: &Store, logs: &'l mut SegmentLookup<'s>, partition: &str) -> Self {
        let dir = StorePath::new(partition);
        let names = store.list(&dir).unwrap_or_default();
        let bases = names
            .iter()
            .filter(|entry| entry.name.ends_with(layout::LOG))
            .filter_map(|entry| layout::offset_from_name(&entry.name).ok())
            .collect();
        Self { logs, dir, bases }
    }

    /// Returns the times of the last record before a truncation at `offset` and of the first after
    /// it, as far as they exist and are in order.
    fn period_at(&mut self, offset: i64) -> Result<Facts, ReadError> {
        let since = self.timestamp_at_offset(offset.saturating_sub(1))?;
        let restarted = self.timestamp_at_offset(offset)?;
        let is_in_order = restarted.is_none() || since < restarted;
        let times = [("since", since), ("restarted", restarted)].into_iter();
        let known = times.filter_map(|(name, time)| Some((name, time.filter(|it| *it >= 0)?)));
        let facts = known.map(|(name, time)| (name.into(), time.into()));
        Ok(facts.filter(|_| is_in_order).collect())
    }

    /// Returns the latest timestamp in the batch that contains `offset`.
    fn timestamp_at_offset(&mut self, offset: i64) -> Result<Option<i64>, ReadError> {
        let base = self.bases.range(..=offset).next_back();
        let Some(mut segment) = base.and_then(|base| self.logs.segment(&self.dir, *base)) else {
            return Ok(None);
        };
        let batch = segment.batch_containing(offset)?;
        Ok(batch.and_then(|batch| batch.batch.header.max_timestamp().ok()))
    }
}

/// Returns the start offset and the first batch's timestamp for each of the newest leader epochs,
/// oldest first.
fn recent_epoch_start_times(
    store: &Store,
    logs: &mut SegmentLookup<'_>,
    partition: &str,
    epochs: &LeaderEpochs,
) -> Result<Vec<(i64, i64)>, ReadError> {
    let mut batches = BatchTimestampLookup::new(store, logs, partition);
    let undated = epochs.0.len().saturating_sub(MAX_DATED_EPOCHS).max(1);
    let mut times = Vec::new();
    for (_, start) in epochs.0.iter().skip(undated) {
        times.extend(
            batches
                .timestamp_at_offset(*start)?
                .map(|time| (*start, time)),
        );
    }
    Ok(times)
}

/// Visits every offset commit in `__consumer_offsets`, including those that later ones have
/// replaced. Damaged batches and records that cannot be decoded are skipped.
fn for_each_offset_commit(
    store: &Store,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(GroupOffsetCommit) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    for segment in list_segment_files(store, options) {
        let dir = segment.path.parent();
        if layout::parse_dir_name(dir.as_str(), &[]).is_none_or(|name| name.topic != GROUPS_TOPIC) {
            continue;
        }
        let coordinator_epochs = LeaderEpochs::read(store, &dir)?;
        let mut batches = segment.batches(0);
        let mut finder = segment.intact_batch_finder();
        loop {
            let batch = match segment.next_item(&mut batches, &mut finder)? {
                SegmentItem::Batch(batch) => batch,
                SegmentItem::End => break,
                SegmentItem::Gap(_) => continue,
            };
            if batch.is_control() || none_if_thrown(batches.ensure_valid(&batch))?.is_none() {
                continue;
            }
            // The coordinator is this partition's leader, so a newer epoch means a new coordinator.
            let is_from_earlier_coordinator = batch
                .header
                .leader_epoch()
                .is_ok_and(|epoch| coordinator_epochs.epoch_end_offset(epoch.into()).is_some());
            for record in decode_batch_records(&mut batches, &batch)?.records {
                if let Some(commit) = parse_commit(&record, is_from_earlier_coordinator) {
                    visit(commit)?;
                }
            }
        }
    }
    Ok(())
}

/// Returns `None` unless the record is a commit of a valid offset, or its tombstone.
fn parse_commit(stored: &Record, is_from_earlier_coordinator: bool) -> Option<GroupOffsetCommit> {
    let record = group_record::read(stored.key.as_deref()?, stored.value.as_deref())?;
    let number = |name| match &record.value {
        GroupValue::Decoded { members, .. } => schema::number(members, name),
        _ => None,
    };
    let offset = match record.value {
        GroupValue::Tombstone => None,
        // A negative offset neither deletes the earlier commits nor rewinds the group.
        _ => Some(number("offset").filter(|offset| *offset >= 0)?),
    };
    Some(GroupOffsetCommit {
        partition: format!(
            "{}-{}",
            schema::text(&record.key, "topic")?,
            schema::number(&record.key, "partition")?
        ),
        group: schema::text(&record.key, "group")?.to_owned(),
        offset,
        leader_epoch: number("leaderEpoch").unwrap_or(-1),
        time_ms: number("commitTimestamp").unwrap_or(0),
        is_from_earlier_coordinator,
    })
}

/// Returns the segments that a truncation has renamed to `.deleted`. The broker deletes them after
/// `file.delete.delay.ms`.
///
/// Retention and compaction rename segments in the same way, but those segments lie within their
/// own leader epoch.
pub(super) fn truncated_segments(
    store: &Store,
    dir: &StorePath,
) -> Result<Vec<InputSegment>, ReadError> {
    let suffix = [layout::LOG, layout::DELETED].concat();
    let mut entries = store.list(dir).unwrap_or_default();
    entries.retain(|entry| entry.name.ends_with(&suffix));
    if entries.is_empty() {
        return Ok(Vec::new());
    }
    let epochs = LeaderEpochs::read(store, dir)?;
    let mut truncated = Vec::new();
    for entry in entries {
        let path = dir.join(&entry.name);
        let (Ok(_), Some(file)) = (layout::offset_from_name(&entry.name), store.get(&path)) else {
            continue;
        };
        let segment = InputSegment::new(store, &path, file);
        if begins_after_its_epoch(&segment, &epochs)? {
            truncated.push(segment);
        }
    }
    truncated.sort_by_key(|segment| segment.base);
    Ok(truncated)
}

/// Returns true if the partition's leader epochs say that the epoch of the segment's first batch
/// ended at or before the segment's base offset. A damaged or legacy batch may state no epoch.
fn begins_after_its_epoch(
    segment: &InputSegment,
    epochs: &LeaderEpochs,
) -> Result<bool, ReadError> {
    let InputSegment {
        base, path, file, ..
    } = segment;
    let mut batches = BatchReader::with_small_buffer(&**file, path, 0, file.size());
    let first_batch = none_if_thrown(batches.next())?.flatten();
    let epoch_end = first_batch
        .filter(|batch| batch.is_v2())
        .and_then(|batch| batch.header.leader_epoch().ok())
        .and_then(|epoch| epochs.epoch_end_offset(epoch.into()));
    Ok(epoch_end.is_some_and(|end| end <= *base))
}

fn deleted_segments_finding(
    store: &Store,
    dir: &StorePath,
    read_mode: SegmentReadMode,
) -> Result<Option<Finding>, ReadError> {
    let segments = truncated_segments(store, dir)?;
    let last = scan_offsets(&segments, read_mode, &mut drop)?
        .runs
        .iter()
        .map(|run| run.last)
        .max();
    Ok(segments.first().zip(last).map(|(first, last)| {
        let intact = pos_of(last.saturating_sub(first.base).saturating_add(1));
        let facts = facts! { path = &first.path, segments = segments.len(), intact = intact };
        let place = Some(Location::whole(&first.path, 0));
        Finding::new(ids::K_TRUNCATED_SEGMENTS, Severity::Warning, place, facts).affecting(intact)
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_null_value_is_a_tombstone() {
        let offset_of = |value| {
            let record = Record {
                key: Some(b"\0\x01\0\x01g\0\x01t\0\0\0\0".to_vec()),
                value,
                ..Record::default()
            };
            parse_commit(&record, false).map(|commit| commit.offset)
        };
        // Version 0, with empty metadata and the timestamp 0.
        let value = |offset: i64| [&[0; 2][..], &offset.to_be_bytes(), &[0; 10]].concat();
        assert_eq!(offset_of(Some(value(7))), Some(Some(7)));
        assert_eq!(offset_of(None), Some(None));
        assert_eq!(offset_of(Some(vec![0, 0, 0])), None);
        assert_eq!(offset_of(Some(value(-1))), None);
    }
}
