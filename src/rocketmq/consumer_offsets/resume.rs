//! Determines what a group receives first after startup, by simulating
//! `ConsumerManageProcessor#queryConsumerOffset` and its pulls.

use crate::contents::consumer_offsets::{LogEnds, MessageSpan, NextDelivery};
use crate::contents::rows::Explanation;
use crate::decode::num::pos_of;
use crate::facts;
use crate::recovery::{Fact, Facts};
use crate::rocketmq::contents::running::{OffsetReset, PullOutcome, RunningBroker};
use crate::rocketmq::release::Release;
use crate::store::ReadError;

/// Returns where a group resumes in one queue. `position` is its committed offset, if it has one.
pub fn resume_point(
    running: &RunningBroker<'_>,
    release: &Release,
    topic: &str,
    id: i32,
    position: Option<i64>,
) -> Result<NextDelivery, ReadError> {
    if !running.serves {
        return Ok(new_next_delivery(None, "not-served", facts! {}));
    }
    match position.filter(|position| *position >= 0) {
        Some(position) => resume_from_committed_offset(running, topic, id, position),
        None => resume_without_offset(running, release, topic, id),
    }
}

/// Returns the resume point for a queue whose files were not provided. Its offset is unknown.
pub fn resume_point_for_missing_queue() -> NextDelivery {
    new_next_delivery(None, "elsewhere", facts! {})
}

fn new_next_delivery(offset: Option<i64>, id: &str, facts: Facts) -> NextDelivery {
    NextDelivery {
        offset,
        why: Explanation::new(id, facts),
        again: None,
        skipped: None,
    }
}

fn resume_from_committed_offset(
    running: &RunningBroker<'_>,
    topic: &str,
    id: i32,
    position: i64,
) -> Result<NextDelivery, ReadError> {
    let LogEnds {
        min_offset: min,
        max_offset: max,
    } = running.offset_range(topic, id);
    let pulled = running.pull(topic, id, position)?;
    let (offset, waits) = match pulled.to {
        PullOutcome::Message(offset) => (offset, false),
        PullOutcome::Waits(offset) => (offset, true),
        PullOutcome::EndlessLoop => {
            return Ok(new_next_delivery(
                None,
                "circle",
                facts! { position = position },
            ));
        }
    };
    let left = max.saturating_sub(offset);
    let facts = facts! { offset = offset, position = position, min = min, end = max, left = left };
    let why = match pulled.first_reset {
        Some(OffsetReset::Start) => "beyond-to-start",
        Some(OffsetReset::End) => "beyond-to-end",
        Some(OffsetReset::Min) => "cleaned",
        None if position > max => "beyond-to-end",
        None if offset > position => "gone",
        None if waits => "all-read",
        None => "goes-on",
    };
    let mut next = new_next_delivery(Some(offset), why, facts);
    match pulled.first_reset {
        Some(OffsetReset::Start) => {
            next.again = match message_span(running, topic, id, offset, max)? {
                Some(span) => Some(MessageSpan {
                    messages: running.count_deliverable(topic, id, offset..max)?,
                    ..span
                }),
                None => None,
            }
        }
        _ if offset > position => {
            next.skipped = message_span(running, topic, id, position, offset)?
        }
        _ => {}
    }
    Ok(next)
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

/// The prefix of retry topics. A client reads its retry topic from the beginning, unless it starts
/// from a timestamp (`RebalancePushImpl#computePullFromWhere`).
pub const RETRY_PREFIX: &str = "%RETRY%";
/// The default `accessMessageInMemoryMaxRatio`, in percent of the machine's memory.
const IN_MEMORY_PERCENT: i64 = 40;
/// The least memory that a broker's machine is assumed to have.
const MIN_MEMORY_BYTES: i64 = 1 << 30;

/// Returns where a group without a committed offset starts. The group starts at 0 if the broker
/// considers the queue's first message to be in memory. Otherwise the client's `consumeFromWhere`
/// decides.
fn resume_without_offset(
    running: &RunningBroker<'_>,
    release: &Release,
    topic: &str,
    id: i32,
) -> Result<NextDelivery, ReadError> {
    let ends = running.offset_range(topic, id);
    if ends.max_offset == 0 {
        return Ok(new_next_delivery(Some(0), "new-on-empty", facts! {}));
    }
    let facts = facts! { min = ends.min_offset, end = ends.max_offset };
    let first = running.log_offset(topic, id, 0)?;
    if topic.starts_with(RETRY_PREFIX) {
        let mut next = resume_from_committed_offset(running, topic, id, ends.min_offset)?;
        next.why = Explanation::new("new-on-retry", facts);
        return Ok(next);
    }
    let client_decides = |facts| Ok(new_next_delivery(None, "client-decides", facts));
    if ends.min_offset > 0 {
        return client_decides(facts);
    }
    if release.is_since("5.0.0") {
        // 5.x asks the operating system whether the message is in the page cache, which the files
        // cannot show.
        return match first {
            Some(_) => Ok(new_next_delivery(None, "cache-decides", facts)),
            None => client_decides(facts),
        };
    }
    let distance = first.map_or(0, |first| {
        running.memory.log.max_offset().saturating_sub(first)
    });
    let needed = distance
        .saturating_mul(100)
        .checked_div(IN_MEMORY_PERCENT)
        .unwrap_or(0);
    if needed > MIN_MEMORY_BYTES {
        let facts =
            facts! { min = ends.min_offset, end = ends.max_offset, memory = Fact::from(needed) };
        return Ok(new_next_delivery(None, "memory-decides", facts));
    }
    let mut next = resume_from_committed_offset(running, topic, id, 0)?;
    next.why = Explanation::new("new-from-start", facts);
    Ok(next)
}
