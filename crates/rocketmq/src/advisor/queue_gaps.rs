//! Finds where new messages would take the place of those that the recovered queues lack.
//!
//! A power cut can leave `checkpoint` ahead of the queues. Recovery then begins in a later log file
//! than some queues end in, and appends the entries of that file directly to them.

use super::simulated_release;
use crate::contents::running::RunningBroker;
use crate::startup::queues::consume_queues::ConsumeQueue;
use std::collections::BTreeMap;
use storescope_model::broker::RecoveryResult;

/// Returns, for each queue, the offset from which new messages displace those that it lacks.
pub(super) fn displaced_offsets(started: &RecoveryResult) -> Option<BTreeMap<String, i64>> {
    let running = RunningBroker::new(started, &simulated_release(started))?;
    let displaced_from = |queue: &ConsumeQueue| {
        // Later messages have moved up into the gap, so no rebuild has room for them all.
        let from = if queue.reported_out_of_order {
            0
        } else {
            queue.max_offset_in_queue()
        };
        (queue.key.label(), from)
    };
    let queues = running.memory.queues.iter();
    running.serves.then(|| queues.map(displaced_from).collect())
}
