//! Reports on a broker in controller mode (`enableControllerMode`). `confirmPhyOffset` in its
//! checkpoint shows how much of the log the other replicas had confirmed, and it compares its
//! epochs with theirs to find where the logs diverge.
//!
//! Before 5.2.0 a master dispatches only the confirmed messages, and the rest once the replicas
//! have them. Meanwhile it gives the queue offsets of the unconfirmed messages to new messages.
//! Later releases dispatch everything. The controller's choice of master is not simulated.
//!
//! Source: `CommitLog#recoverAbnormally`, `ConsumeQueueStore#compensateForHA`.

use crate::contents::consumer_offsets::{QueueEnds, ReplicaEpochState};
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Location, Severity};
use crate::rocketmq::contents::running::{BrokerStateAfterStartup, RunningBroker};
use crate::rocketmq::format::layout;
use crate::rocketmq::ids;
use crate::rocketmq::release::Release;
use crate::rocketmq::startup::metadata::membership::{EpochLoadResult, read_epochs};
use crate::store::{ReadError, Store};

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
    notes: &mut FindingCollector,
) -> Result<(), ReadError> {
    let counts = release.known.policy().counts_waiting;
    if counts {
        return Ok(());
    }
    let Some((confirmed, _)) = running.memory.waited_from else {
        return Ok(());
    };
    let has_queues = original.is_dir(&layout::consume_queue_dir());
    let mut messages = 0i64;
    for queue in queues {
        let topic = queue.topic.as_str();
        let id = queue.queue_id;
        let first = running.first_offset_where((queue.min_offset, queue.max_offset), |number| {
            let unit = running.unit(topic, id, number)?;
            Ok(unit.is_some_and(|unit| unit.offset >= confirmed))
        })?;
        // Unconfirmed messages that already had a queue entry before startup keep their offsets, so
        // they are not counted.
        let had = match queue.before {
            Some(ends) => ends.max_offset,
            None if has_queues => queue.max_offset,
            None => 0,
        };
        let missing = queue.max_offset.saturating_sub(first.max(had)).max(0);
        messages = messages.saturating_add(missing);
    }
    if messages > 0 {
        let facts = facts! { messages = messages, confirmed = confirmed, end = running.memory.log.max_offset() };
        let place = Location::before(&layout::checkpoint_file(), 32, 8);
        notes.add(ids::POSITIONS_UNCONFIRMED, Severity::Warning, place, facts);
    }
    Ok(())
}
