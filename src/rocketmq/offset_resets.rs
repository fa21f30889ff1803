//! Counts the queue offsets that a startup assigns a second time, because a queue that the log cannot rebuild restarts at 0.

use super::analysis::idle_queues::find_idle_queues;
use super::contents::running::RunningBroker;
use super::format::layout::QueueKey;
use super::options::Options;
use super::release::Release;
use super::startup::rocksdb_store::rocksdb_queues;
use crate::broker::advisor::SimulatedStartup;
use crate::decode::num::pos_of;
use crate::facts;
use crate::recovery::{Fact, Finding, Severity};
use crate::store::ReadError;

/// The queues of the input that restart at offset 0.
#[derive(Default)]
pub(super) struct OffsetResets {
    /// The sum of the offsets at which these queues ended. A group that had read them can skip this many new messages.
    pub offsets: u64,
    /// The note for the plan, if any queue restarts.
    pub note: Option<Finding>,
}

/// Compares the ends of the idle queues in the input with those after the startup.
pub(super) fn count_offset_resets(
    trial: &SimulatedStartup<'_>,
    release: &Release,
    options: &Options,
) -> Result<OffsetResets, ReadError> {
    let Some(running) = RunningBroker::new(trial.started, release) else {
        return Ok(OffsetResets::default());
    };
    let mut input = trial.found.clone();
    if running.memory.in_rocksdb && !trial.remedies.is_empty() {
        for (path, entries) in rocksdb_queues::virtual_queue_files(trial.found, options)? {
            input.insert(path, entries);
        }
    }
    let is_empty = |queue: &QueueKey| running.offset_range(&queue.topic, queue.id).max_offset == 0;
    let restarted = find_idle_queues(&input, is_empty)?;
    let ends = restarted.values().map(|end| pos_of(*end));
    let offsets = ends.fold(0, u64::saturating_add);
    let note = restarted.keys().next().map(|first| {
        let queue = Fact::queue(first.label());
        let facts = facts! { queues = restarted.len(), queue = queue, messages = offsets };
        Finding::new("plan-queues-restart", Severity::Warning, None, facts)
    });
    Ok(OffsetResets { offsets, note })
}
