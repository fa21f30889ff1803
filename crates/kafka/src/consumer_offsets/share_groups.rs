//! Determines where share groups resume. Their progress is in `__share_group_state`: a start
//! offset, and the later records that the group has finished.
//!
//! The group coordinator initializes that state once, and notes this in `__consumer_offsets`. If
//! the state is lost afterwards, every read of it fails, and the group receives nothing.
//!
//! Source: `ShareCoordinatorShard#replay`, `SharePartition#maybeInitialize`.

use super::{incidents, reasons, resume};
use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::analysis::offset_set::OffsetSet;
use crate::format::layout::{self, PartitionDirName};
use crate::format::share_record::{ShareKey, decode_initialized_partitions, decode_share_record};
use crate::history::read_topic_id;
use crate::ids;
use crate::release::Release;
use crate::survey::intact_batches::for_each_intact_record;
use crate::topics::SHARE_STATE_TOPIC;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::contents::consumer_offsets::{GroupProgress, MessageSpan, NextDelivery};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Fact, Location, Scope, Severity};

/// The progress of a share group in one partition.
struct ShareState {
    /// The folder of the partition of `__share_group_state` that has this state.
    dir: StorePath,
    /// It is `None` until a member first fetches from the partition.
    start_offset: Option<i64>,
    finished: OffsetSet,
}

impl ShareState {
    /// Returns the ranges of `log` that the group has not finished.
    fn unfinished(&self, log: &ServedPartition) -> Vec<(i64, i64)> {
        let first = self.start_offset.unwrap_or(0).max(log.first_offset());
        (self.finished).missing_ranges(first, log.end.saturating_sub(1))
    }
}

/// Replays every intact record of `__share_group_state`.
fn read_share_states(store: &Store) -> Result<BTreeMap<ShareKey, ShareState>, ReadError> {
    let mut states = BTreeMap::new();
    for_each_intact_record(store, SHARE_STATE_TOPIC, &mut |dir, record| {
        let key = record.key.as_deref().unwrap_or_default();
        let Some((key, value)) = decode_share_record(key, record.value.as_deref()) else {
            return;
        };
        if value.as_ref().is_none_or(|value| value.is_snapshot) {
            states.remove(&key);
        }
        let Some(value) = value else {
            return;
        };
        let state = states.entry(key).or_insert_with(|| ShareState {
            dir: dir.clone(),
            start_offset: None,
            finished: OffsetSet::default(),
        });
        state.start_offset = value.start_offset.or(state.start_offset);
        for (first, last) in value.finished {
            state.finished.add(first, last);
        }
        // The leader moves the start offset past the finished records as soon as it loads them.
        state.start_offset = state
            .start_offset
            .map(|it| state.finished.first_missing_from(it));
    })?;
    Ok(states)
}

/// Returns the partitions whose state the group coordinator takes to exist.
fn read_initialized(store: &Store) -> Result<BTreeSet<ShareKey>, ReadError> {
    let mut by_group = BTreeMap::new();
    for_each_intact_record(store, layout::GROUPS_TOPIC, &mut |_, record| {
        let key = record.key.as_deref().unwrap_or_default();
        by_group.extend(decode_initialized_partitions(key, record.value.as_deref()));
    })?;
    Ok(by_group.into_values().flatten().collect())
}

/// Returns the folder of the partition of `__share_group_state` that `key` belongs to, if this node
/// has all of them (`ShareCoordinatorService#partitionFor`).
fn state_dir_of(
    key: &ShareKey,
    loaded: &LoadedBroker,
    logs: &BTreeMap<(String, i32), ServedPartition>,
) -> Option<StorePath> {
    let count = logs
        .keys()
        .filter(|(topic, _)| topic == SHARE_STATE_TOPIC)
        .count();
    let hash = java::hash(&format!("{}:{}:{}", key.group, key.topic_id, key.partition));
    let number = (hash.checked_abs().unwrap_or(0)).checked_rem(i32::try_from(count).ok()?)?;
    (loaded.has_all_share_state).then(|| StorePath::new(&format!("{SHARE_STATE_TOPIC}-{number}")))
}

/// Returns the start offset of each share group in each partition on this node.
pub(super) fn local_start_offsets(
    store: &Store,
) -> Result<Vec<(PartitionDirName, i64)>, ReadError> {
    let states = read_share_states(store)?;
    let mut local = BTreeMap::new();
    for dir in store.dirs().filter(|_| !states.is_empty()) {
        if let Some(name) = layout::parse_dir_name(dir.as_str(), &[])
            && let Some(id) = read_topic_id(store, dir)?
        {
            local.insert((id, name.partition), name);
        }
    }
    let offsets = states.into_iter().filter_map(|(key, state)| {
        let name = local.get(&(key.topic_id, key.partition))?;
        Some((name.clone(), state.start_offset?))
    });
    Ok(offsets.collect())
}

/// Returns a row for each share group and partition, and adds the findings about them. `recovered`
/// is the directory after startup.
pub(super) fn share_group_rows(
    input: &Store,
    recovered: &Store,
    loaded: &LoadedBroker,
    release: &str,
    logs: &BTreeMap<(String, i32), ServedPartition>,
    findings: &mut FindingCollector,
) -> Result<Vec<GroupProgress>, ReadError> {
    let (before, after) = (read_share_states(input)?, read_share_states(recovered)?);
    let mut rows = Vec::new();
    let initialized = read_initialized(recovered)?;
    let can_reset = Release::parse(release).is_ok_and(|release| release.is_since("4.2"));
    let keys: BTreeSet<&ShareKey> = after
        .keys()
        .chain(before.keys())
        .chain(&initialized)
        .collect();
    for key in keys {
        let stored = after.get(key).or_else(|| before.get(key));
        let stored_dir = stored.map(|state| state.dir.clone());
        let Some(state_dir) = stored_dir.or_else(|| state_dir_of(key, loaded, logs)) else {
            continue;
        };
        // The coordinator removes the state of a deleted topic only later.
        let Some(topic) = loaded.topic_names.get(&key.topic_id) else {
            continue;
        };
        let log = logs.get(&(topic.clone(), key.partition));
        let state = after.get(key);
        let start_offset = state.and_then(|state| state.start_offset);
        let next = match log {
            Some(log) if log.is_stray => resume::next_delivery_for_stray_partition(),
            _ if state.is_none() && initialized.contains(key) => {
                resume::next_delivery_with_unknown_offset(reasons::K_SHARE_NO_STATE, facts! {})
            }
            Some(log) => next_delivery(log, state, before.get(key)),
            None => resume::next_delivery_on_other_broker(),
        };
        let log_end = log.map(|log| log.end);
        let row = GroupProgress {
            group: key.group.clone(),
            topic: topic.clone(),
            queue_id: key.partition,
            broker_offset: log_end,
            consumer_offset: start_offset,
            diff: (log_end.zip(start_offset)).map(|(end, start)| end.saturating_sub(start)),
            last_time: None,
            is_clients_own: false,
            log_offset: None,
            kept: None,
            next,
        };
        report(findings, &row, &state_dir, can_reset);
        rows.push(row);
    }
    Ok(rows)
}

/// Returns what a group receives next from `log`. `earlier` is its state in the input.
fn next_delivery(
    log: &ServedPartition,
    state: Option<&ShareState>,
    earlier: Option<&ShareState>,
) -> NextDelivery {
    let unknown = resume::next_delivery_with_unknown_offset;
    let Some((state, start)) = state.and_then(|state| Some((state, state.start_offset?))) else {
        return match earlier.and_then(|earlier| earlier.start_offset) {
            Some(offset) => unknown(reasons::K_SHARE_STATE_GONE, facts! { offset = offset }),
            None => unknown(reasons::K_SHARE_NEW, facts! {}),
        };
    };
    if start > log.end {
        let messages = start.saturating_sub(log.end);
        let facts = facts! { offset = start, end = log.end, messages = messages };
        return NextDelivery {
            offset: Some(start),
            skipped: Some(MessageSpan {
                from_offset: log.end,
                messages: pos_of(messages),
                first_time: None,
                last_time: None,
            }),
            ..unknown(reasons::K_SHARE_PAST_END, facts)
        };
    }
    let unfinished = state.unfinished(log);
    let offset = unfinished.first().map_or(log.end, |(first, _)| *first);
    let messages = OffsetSet::count(&unfinished);
    let earlier = earlier.filter(|earlier| earlier.start_offset.is_some());
    let left_earlier = earlier.map_or(messages, |it| OffsetSet::count(&it.unfinished(log)));
    let again = messages.saturating_sub(left_earlier);
    NextDelivery {
        offset: Some(offset),
        why: Explanation::new(
            reasons::K_SHARE_RESUMES,
            facts! { offset = offset, messages = messages },
        ),
        again: (again > 0).then_some(MessageSpan {
            from_offset: offset,
            messages: again,
            first_time: None,
            last_time: None,
        }),
        skipped: None,
    }
}

/// Reports a group that skips new records, or that loses its progress in `state_dir`. A finding has
/// the values of its command only if the broker `can_reset` a share group.
fn report(
    findings: &mut FindingCollector,
    row: &GroupProgress,
    state_dir: &StorePath,
    can_reset: bool,
) {
    let why = &row.next.why;
    let mut facts = why.facts.clone();
    facts.extend(facts! { group = Fact::group(row.group.as_str()) });
    if [reasons::K_SHARE_PAST_END, reasons::K_SHARE_NO_STATE].contains(&why.id.as_str()) {
        let topic = Fact::topic(row.topic.as_str());
        facts.extend(facts! { topic = topic, partition = row.queue_id });
        if can_reset {
            facts.extend(facts! { tool = Fact::word("kafka-share-groups.sh") });
        }
    }
    if why.id == reasons::K_SHARE_PAST_END {
        let queue = incidents::partition_name_argument(&row.topic, row.queue_id);
        facts.extend(facts! { queue = queue });
        let dir = StorePath::new(&format!("{}-{}", row.topic, row.queue_id));
        let place = Location::whole(&dir, 0);
        return findings.about(Scope::group(&row.group)).add(
            ids::K_SHARE_PAST_END,
            Severity::Warning,
            place,
            facts,
        );
    }
    let id = match row.next.again {
        Some(again) => {
            facts.extend(facts! { messages = again.messages });
            ids::K_SHARE_STATE_CUT
        }
        None if why.id == reasons::K_SHARE_STATE_GONE => ids::K_SHARE_STATE_GONE,
        None if why.id == reasons::K_SHARE_NO_STATE => ids::K_SHARE_UNINITIALIZED,
        None => return,
    };
    let source = incidents::partition_name_argument(&row.topic, row.queue_id);
    facts.extend(facts! { path = state_dir, source = source });
    findings.about(Scope::group(&row.group)).add(
        id,
        Severity::Warning,
        Location::whole(state_dir, 0),
        facts,
    );
}
