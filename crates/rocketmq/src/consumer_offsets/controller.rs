//! Reports on a broker in controller mode (`enableControllerMode`). `confirmPhyOffset` in its
//! checkpoint shows how much of the log the other replicas had confirmed, and it compares its
//! epochs with theirs to find where the logs diverge.
//!
//! Before 5.2.0 a master dispatches only the confirmed messages, and the rest once the replicas
//! have them. Meanwhile it gives the queue offsets of the unconfirmed messages to new messages.
//! Later releases dispatch everything. The controller's choice of master is not simulated.
//!
//! Source: `CommitLog#recoverAbnormally`, `ConsumeQueueStore#compensateForHA`.

use crate::contents::running::{BrokerStateAfterStartup, RunningBroker};
use crate::format::checkpoint::FIELD_LEN;
use crate::format::layout;
use crate::ids;
use crate::release::Release;
use crate::startup::metadata::membership::{EpochLoadResult, read_epochs};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::contents::consumer_offsets::{QueueEnds, ReplicaEpochState};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Location, Severity};

/// The position of `confirmPhyOffset` in the checkpoint file.
const CONFIRM_OFFSET_AT: u64 = 32;

/// Returns the replica's epochs and offsets. Returns `None` outside controller mode, or if the
/// epoch file prevents startup.
pub fn replica_state(
    original: &Store,
    memory: &BrokerStateAfterStartup,
) -> Result<Option<ReplicaEpochState>, ReadError> {
    let Some((confirmed, end)) = memory.waited_from else {
        return Ok(None);
    };
    Ok(match read_epochs(original)? {
        EpochLoadResult::Taken { epochs, .. } => Some(ReplicaEpochState {
            epochs,
            confirmed,
            end,
        }),
        EpochLoadResult::Thrown(_) => None,
    })
}

/// Reports the messages that other replicas have not confirmed, if this release may assign their
/// queue offsets to new messages.
pub fn report_unconfirmed_messages(
    original: &Store,
    running: &RunningBroker<'_>,
    queues: &[QueueEnds],
    release: &Release,
    findings: &mut FindingCollector,
) -> Result<(), ReadError> {
    let unconfirmed_keep_offsets = release.known.policy().counts_waiting;
    if unconfirmed_keep_offsets {
        return Ok(());
    }
    let Some((confirm_offset, _)) = running.memory.waited_from else {
        // Only a broker in controller mode waits for confirmation.
        return Ok(());
    };
    let has_queue_folder = original.is_dir(&layout::consume_queue_dir());
    let mut messages = 0i64;
    for queue in queues {
        let count =
            count_unconfirmed_and_unqueued(running, queue, confirm_offset, has_queue_folder)?;
        messages = messages.saturating_add(count);
    }
    if messages > 0 {
        let log_end = running.memory.log.max_offset();
        let facts = facts! { messages = messages, confirmed = confirm_offset, end = log_end };
        let location = Location::before(&layout::checkpoint_file(), CONFIRM_OFFSET_AT, FIELD_LEN);
        findings.add(
            ids::POSITIONS_UNCONFIRMED,
            Severity::Warning,
            location,
            facts,
        );
    }
    Ok(())
}

/// Counts a queue's messages from the log offset `confirm_offset` that had no queue entry before
/// startup. Those that had one keep their queue offsets.
fn count_unconfirmed_and_unqueued(
    running: &RunningBroker<'_>,
    queue: &QueueEnds,
    confirm_offset: i64,
    has_queue_folder: bool,
) -> Result<i64, ReadError> {
    let is_unconfirmed = |queue_offset| {
        let entry = running.unit(&queue.topic, queue.queue_id, queue_offset)?;
        Ok(entry.is_some_and(|entry| entry.offset >= confirm_offset))
    };
    let first_unconfirmed =
        running.first_offset_where((queue.min_offset, queue.max_offset), is_unconfirmed)?;
    let end_before_startup = match queue.before {
        Some(ends) => ends.max_offset,
        None if has_queue_folder => queue.max_offset,
        None => 0,
    };
    let first_counted = first_unconfirmed.max(end_before_startup);
    Ok(queue.max_offset.saturating_sub(first_counted).max(0))
}
