//! Determines what a group receives first after startup, by simulating
//! `ConsumerManageProcessor#queryConsumerOffset` and its pulls.

use super::reasons;
use crate::contents::running::{OffsetReset, PullOutcome, PullResult, RunningBroker};
use crate::format::topics::RETRY_PREFIX;
use crate::release::Release;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::ReadError;
use storescope_model::contents::consumer_offsets::{
    GroupProgress, LogEnds, MessageSpan, NextDelivery,
};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::{Fact, Facts};

/// Returns where a group resumes in one queue. `position` is its committed offset, if it has one.
pub fn resume_point(
    running: &RunningBroker<'_>,
    release: &Release,
    topic: &str,
    id: i32,
    position: Option<i64>,
) -> Result<NextDelivery, ReadError> {
    if !running.serves {
        return Ok(new_next_delivery(None, reasons::NOT_SERVED, facts! {}));
    }
    match position.filter(|position| *position >= 0) {
        Some(position) => resume_from_committed_offset(running, topic, id, position),
        None => resume_without_offset(running, release, topic, id),
    }
}

/// Returns the resume point for a queue whose files were not provided. Its offset is unknown.
pub fn resume_point_for_missing_queue() -> NextDelivery {
    new_next_delivery(None, reasons::ELSEWHERE, facts! {})
}

/// Returns true if retention has deleted the message at a group's committed offset, so that the
/// broker resets the group to the queue's minimum offset.
pub fn is_below_minimum(row: &GroupProgress) -> bool {
    row.next.why.id == reasons::CLEANED
}

/// Returns true if the broker resets a group that is past the end of its queue to offset 0.
pub fn is_reset_to_zero(row: &GroupProgress) -> bool {
    row.next.why.id == reasons::BEYOND_TO_START
}

fn new_next_delivery(offset: Option<i64>, id: &str, facts: Facts) -> NextDelivery {
    NextDelivery {
        offset,
        why: Explanation::new(id, facts),
        again: None,
        skipped: None,
    }
}

/// Simulates a group's pulls from its committed offset. The result says where and why the group
/// resumes, and which messages it skips or receives again.
fn resume_from_committed_offset(
    running: &RunningBroker<'_>,
    topic: &str,
    queue_id: i32,
    committed: i64,
) -> Result<NextDelivery, ReadError> {
    let LogEnds {
        min_offset,
        max_offset,
    } = running.offset_range(topic, queue_id);
    let pull = running.pull(topic, queue_id, committed)?;
    let reason = resume_reason(pull, committed, max_offset);
    let (PullOutcome::Message(offset) | PullOutcome::Waits(offset)) = pull.outcome else {
        let facts = facts! { position = committed };
        return Ok(new_next_delivery(None, reason, facts));
    };
    let facts = facts! {
        offset = offset,
        position = committed,
        min = min_offset,
        end = max_offset,
        left = max_offset.saturating_sub(offset),
    };
    let mut next = new_next_delivery(Some(offset), reason, facts);
    if matches!(pull.first_reset, Some(OffsetReset::Start)) {
        next.again = message_span(running, topic, queue_id, offset, max_offset)?;
        if let Some(span) = &mut next.again {
            // Messages in a missing log file are not delivered again.
            span.messages = running.count_deliverable(topic, queue_id, offset..max_offset)?;
        }
    } else if offset > committed {
        next.skipped = message_span(running, topic, queue_id, committed, offset)?;
    }
    Ok(next)
}

/// Returns the id of the text that explains the result of pulling from the offset `committed`.
fn resume_reason(pull: PullResult, committed: i64, max_offset: i64) -> &'static str {
    let (PullOutcome::Message(offset) | PullOutcome::Waits(offset)) = pull.outcome else {
        return reasons::CIRCLE;
    };
    match pull.first_reset {
        Some(OffsetReset::Start) => reasons::BEYOND_TO_START,
        Some(OffsetReset::End) => reasons::BEYOND_TO_END,
        Some(OffsetReset::Min) => reasons::CLEANED,
        // A pull on an empty queue waits at its end without a reset.
        None if committed > max_offset => reasons::BEYOND_TO_END,
        // The pull skipped entries that yield no message.
        None if offset > committed => reasons::GONE,
        None if matches!(pull.outcome, PullOutcome::Waits(_)) => reasons::ALL_READ,
        None => reasons::GOES_ON,
    }
}

/// Returns the count and the time range of the messages at the queue offsets `from..to`, or `None`
/// if the range is empty.
pub fn message_span(
    running: &RunningBroker<'_>,
    topic: &str,
    id: i32,
    from: i64,
    to: i64,
) -> Result<Option<MessageSpan>, ReadError> {
    if to <= from {
        return Ok(None);
    }
    Ok(Some(MessageSpan {
        from_offset: from,
        messages: pos_of(to.saturating_sub(from)),
        first_time: running.store_time(topic, id, from)?,
        last_time: running.store_time(topic, id, to.saturating_sub(1))?,
    }))
}

/// The default `accessMessageInMemoryMaxRatio`, in percent of the machine's memory.
const IN_MEMORY_PERCENT: i64 = 40;
/// The least memory that a broker's machine is assumed to have.
const MIN_MEMORY_BYTES: i64 = 1 << 30;

/// Returns where a group without a committed offset starts. A retry topic is read from its
/// beginning. In any other topic the group starts at 0 if the broker considers the queue's first
/// message to be in memory, and otherwise the client's `consumeFromWhere` decides. The result has
/// no offset if the files alone do not determine it.
fn resume_without_offset(
    running: &RunningBroker<'_>,
    release: &Release,
    topic: &str,
    queue_id: i32,
) -> Result<NextDelivery, ReadError> {
    let range = running.offset_range(topic, queue_id);
    if range.max_offset == 0 {
        return Ok(new_next_delivery(Some(0), reasons::NEW_ON_EMPTY, facts! {}));
    }
    let mut facts = facts! { min = range.min_offset, end = range.max_offset };
    // A client reads its retry topic from the beginning, unless it starts from a timestamp
    // (`RebalancePushImpl#computePullFromWhere`).
    if topic.starts_with(RETRY_PREFIX) {
        return Ok(NextDelivery {
            why: Explanation::new(reasons::NEW_ON_RETRY, facts),
            ..resume_from_committed_offset(running, topic, queue_id, range.min_offset)?
        });
    }
    if range.min_offset > 0 {
        return Ok(new_next_delivery(None, reasons::CLIENT_DECIDES, facts));
    }
    let first_log_offset = running.log_offset(topic, queue_id, 0)?;
    if release.is_since("5.0.0") {
        // 5.x asks the operating system whether the message is in the page cache, which the files
        // cannot show.
        let reason = match first_log_offset {
            Some(_) => reasons::CACHE_DECIDES,
            None => reasons::CLIENT_DECIDES,
        };
        return Ok(new_next_delivery(None, reason, facts));
    }
    if let Some(needed_memory) = first_log_offset.map(|offset| memory_to_cache(running, offset))
        && needed_memory > MIN_MEMORY_BYTES
    {
        facts.extend(facts! { memory = Fact::from(needed_memory) });
        return Ok(new_next_delivery(None, reasons::MEMORY_DECIDES, facts));
    }
    // 4.x answers 0 unless it finds the first message to be on disk only
    // (`DefaultMessageStore#checkInDiskByConsumeOffset`). Here the message is in memory even on the
    // smallest machine, or it was not found. A missing queue entry does not count as on disk.
    Ok(NextDelivery {
        why: Explanation::new(reasons::NEW_FROM_START, facts),
        ..resume_from_committed_offset(running, topic, queue_id, 0)?
    })
}

/// Returns the bytes of RAM with which 4.x considers the message at `log_offset` to be in memory.
/// The log after that message must fit into [`IN_MEMORY_PERCENT`] of them.
fn memory_to_cache(running: &RunningBroker<'_>, log_offset: i64) -> i64 {
    let distance = running.memory.log.max_offset().saturating_sub(log_offset);
    distance.saturating_mul(100) / IN_MEMORY_PERCENT
}
