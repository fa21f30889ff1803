//! Counts the queue offsets that a startup assigns a second time, because a queue that the log
//! cannot rebuild restarts at 0.

use super::analysis::idle_queues::find_idle_queues;
use super::analysis::losses;
use super::consumer_offsets::tables::ConfigTables;
use super::contents::running::RunningBroker;
use super::format::layout::{self, Layout, QueueKey};
use super::format::topics;
use super::former_messages::Generation;
use super::history::{History, may_have_joined_late};
use super::open::{parts, replication};
use super::options::Settings;
use super::records;
use super::release::Release;
use super::startup::metadata::config;
use super::startup::rocksdb_store::rocksdb_queues;
use crate::ids;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Scope, Severity};

/// The queues of the input that restart at offset 0.
#[derive(Default)]
pub(super) struct OffsetResets {
    /// The sum of the offsets at which these queues ended. A group that had read them can skip this
    /// many new messages.
    pub offsets: u64,
    /// The note for the plan, if any queue restarts.
    pub note: Option<Finding>,
    /// The finding that the files of such queues must come from another node.
    pub missing: Option<Finding>,
}

/// Finds the queues that had messages but restart at offset 0 in a trial startup: idle queues, and
/// queues that have committed offsets but no files. A fixed slave counts only the idle queues, and
/// a store that does not load counts none.
pub(super) fn count_offset_resets(
    trial: &SimulatedStartup<'_>,
    release: &Release,
    settings: &Settings,
) -> Result<OffsetResets, ReadError> {
    let SimulatedStartup {
        found: original,
        edited,
        remedies: repairs,
        started: recovery,
        asked: options,
        ..
    } = *trial;
    let Some(running) = RunningBroker::new(recovery, release) else {
        return Ok(OffsetResets::default());
    };
    let is_empty_after_startup =
        |queue: &QueueKey| running.offset_range(&queue.topic, queue.id).max_offset == 0;
    let mut restarted = if running.memory.in_rocksdb && !repairs.is_empty() {
        let mut idle = rocksdb_queues::idle_queue_ends(original, records::log_start(original))?;
        idle.retain(|queue, _| is_empty_after_startup(queue));
        idle
    } else {
        find_idle_queues(original, is_empty_after_startup)?
    };
    // A slave takes each queue offset from the master's messages, and never assigns one.
    if replication::is_fixed_slave(edited, options, settings) {
        return Ok(summarize_resets(&restarted));
    }
    let mut queues_without_files = find_queues_without_files(original, release)?;
    queues_without_files.retain(|queue, _| is_empty_after_startup(queue));
    if !queues_without_files.is_empty() && may_have_joined_late(original, options)? {
        queues_without_files.clear();
    }
    // A node of a group can get the missing files from another node.
    let missing = if replication::is_elected(edited, options, settings) {
        missing_queues_finding(&queues_without_files)
    } else {
        None
    };
    restarted.append(&mut queues_without_files);
    let mut resets = summarize_resets(&restarted);
    // A crash loses the idle queues that RocksDB had not flushed. No repair changes that, so they
    // are named without counting against one.
    if running.memory.in_rocksdb && !repairs.is_empty() {
        let committed = committed_queues_without_files(original, release)?.into_iter();
        restarted.extend(committed.filter(|(queue, _)| is_empty_after_startup(queue)));
        resets.note = summarize_resets(&restarted).note;
    }
    Ok(OffsetResets { missing, ..resets })
}

/// Sums up the queues in `restarted`, which holds the offset at which each of them ended.
fn summarize_resets(restarted: &BTreeMap<QueueKey, i64>) -> OffsetResets {
    let offsets = restarted
        .values()
        .fold(0u64, |sum, end| sum.saturating_add(pos_of(*end)));
    let note = restarted.keys().next().map(|first| {
        let queue = Fact::queue(first.label());
        let facts = facts! { queues = restarted.len(), queue = queue, messages = offsets };
        let finding = Finding::new(ids::PLAN_QUEUES_RESTART, Severity::Warning, None, facts);
        let scopes = restarted.keys().map(|queue| Scope::queue(queue.label()));
        scopes.fold(finding, Finding::about)
    });
    OffsetResets {
        offsets,
        note,
        missing: None,
    }
}

/// Returns the finding that asks for the files of these queues from another node. It names the
/// queue with the highest end offset.
fn missing_queues_finding(end_offsets: &BTreeMap<QueueKey, i64>) -> Option<Finding> {
    let (longest, _) = end_offsets.iter().max_by_key(|(_, end)| **end)?;
    let facts = facts! { queues = end_offsets.len(), path = &longest.folder() };
    Some(Finding::new(
        ids::QUEUES_MISSING,
        Severity::Warning,
        None,
        facts,
    ))
}

/// Returns the queues of applications that have committed offsets but no files, each with its
/// highest committed offset. The result is empty unless retention has run, because the log can
/// rebuild every queue until then. It is also empty if the queues are in RocksDB, where none of
/// them has files, or if only some queue files were provided.
pub(super) fn find_queues_without_files(
    store: &Store,
    release: &Release,
) -> Result<BTreeMap<QueueKey, i64>, ReadError> {
    if layout::queues_are_in_rocksdb(&Layout::of(store)) {
        return Ok(BTreeMap::new());
    }
    committed_queues_without_files(store, release)
}

/// Like [`find_queues_without_files`], and includes the queues in RocksDB.
fn committed_queues_without_files(
    store: &Store,
    release: &Release,
) -> Result<BTreeMap<QueueKey, i64>, ReadError> {
    let mut highest_offsets = BTreeMap::new();
    let log_start = records::log_start(store);
    if store.has_loose_queues || log_start == 0 {
        return Ok(highest_offsets);
    }
    let queues_with_files: BTreeSet<QueueKey> = losses::queue_files(store)
        .into_iter()
        .map(|(_, queue, _)| queue)
        .collect();
    let config_files = config::load(store, release.known)?;
    let tables = ConfigTables::of(&config_files, release);
    let committed_offsets = &tables.positions;
    for ((_group, topic), offsets) in committed_offsets {
        // Batch queues have their files in another folder, so they would all seem to be missing.
        if topics::is_internal(topic) || parts::has_batch_queues(store, topic) {
            continue;
        }
        // Consumers read only the queues that the topic table lists, so other offsets are stale.
        let Some(queue_counts) = tables.topics.get(topic) else {
            continue;
        };
        for (&id, &offset) in offsets {
            let topic = topic.clone();
            let queue = QueueKey { topic, id };
            let is_readable = (0..queue_counts.read).contains(&id);
            if offset > 0 && is_readable && !queues_with_files.contains(&queue) {
                let highest = highest_offsets.entry(queue).or_insert(offset);
                *highest = offset.max(*highest);
            }
        }
    }
    // If the topic's other queues began in the log, it may have been created again. The committed
    // offsets are then those of the deleted topic, and the queue has not had a message yet.
    let has_deletions =
        History::of(store, &config_files, release.known).allows_deletion_after(None);
    let topics = highest_offsets.keys().filter(|_| has_deletions);
    for topic in BTreeSet::from_iter(topics.map(|queue| queue.topic.clone())) {
        if Generation::read(store, &topic)?.start() >= Some(log_start) {
            highest_offsets.retain(|queue, _| queue.topic != topic);
        }
    }
    Ok(highest_offsets)
}
