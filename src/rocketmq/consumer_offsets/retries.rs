//! Finds signs of failing consumers. A message that a group rejects waits in `%RETRY%GROUP` for
//! another attempt, and moves to `%DLQ%GROUP` when the broker gives up. A pull outside a queue's
//! range leaves an event in `OFFSET_MOVED_EVENT`.

use super::resume;
use crate::contents::consumer_offsets::{ConsumerOffsets, QueueEnds};
use crate::decode::num::pos_of;
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Fact, Location, Severity};
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::format::layout;
use crate::rocketmq::ids;
use crate::store::ReadError;

const DEAD_LETTER_PREFIX: &str = "%DLQ%";
/// The topic in which the broker records each pull outside a queue's range
/// (`PullMessageProcessor#generateOffsetMovedEvent`).
const OFFSET_MOVED_TOPIC: &str = "OFFSET_MOVED_EVENT";
const HOUR: i64 = 3_600_000;

/// Reports dead letters, offset-moved events and a growing number of retries. `last_write` is the
/// store time of the last message.
pub fn report_failing_consumers(
    running: &RunningBroker<'_>,
    offsets: &ConsumerOffsets,
    last_write: i64,
    notes: &mut FindingCollector,
) -> Result<(), ReadError> {
    let log_begins = running.memory.log.files.first();
    let log_begins = log_begins
        .map(|file| running.first_store_time(file))
        .transpose()?;
    // A trend in the retries can be measured only if the log covers the last two hours.
    let two_hours = log_begins
        .flatten()
        .is_some_and(|first| first <= last_write.saturating_sub(2 * HOUR));
    for queues in offsets.topics.chunk_by(|a, b| a.topic == b.topic) {
        let Some(topic) = queues.first().map(|queue| queue.topic.as_str()) else {
            continue;
        };
        let place = Location::whole(&layout::consume_queue_dir().join(topic), 0);
        let since = |time| count_stored_since(running, queues, time);
        let hours_ago = |hours: i64| last_write.saturating_sub(hours.saturating_mul(HOUR));
        if let Some(group) = topic.strip_prefix(DEAD_LETTER_PREFIX) {
            let mut spans = Vec::new();
            for queue in queues {
                let (min, max) = (queue.min_offset, queue.max_offset);
                spans.extend(resume::message_span(
                    running,
                    topic,
                    queue.queue_id,
                    min,
                    max,
                )?);
            }
            let messages = spans.iter().map(|span| span.messages);
            let messages = messages.fold(0u64, u64::saturating_add);
            if messages > 0 {
                let facts = facts! {
                    group = Fact::group(group), topic = Fact::topic(topic), messages = messages, lately = since(hours_ago(1))?,
                    first = spans.iter().filter_map(|span| span.first_time).min().unwrap_or(0),
                    last = spans.iter().filter_map(|span| span.last_time).max().unwrap_or(0),
                };
                notes.add(ids::POSITIONS_DEAD_LETTERS, Severity::Warning, place, facts);
            }
        } else if topic == OFFSET_MOVED_TOPIC {
            let notices = since(i64::MIN)?;
            if notices > 0 {
                let last = queues.iter().filter_map(|queue| queue.last_update).max();
                let facts = facts! { notices = notices, lately = since(hours_ago(1))?, last = last.unwrap_or(0) };
                notes.add(ids::POSITIONS_MOVED_NOTICES, Severity::Info, place, facts);
            }
        } else if let Some(group) = topic.strip_prefix(resume::RETRY_PREFIX)
            && two_hours
        {
            let last_hour = since(hours_ago(1))?;
            let before = since(hours_ago(2))?.saturating_sub(last_hour);
            if last_hour > before {
                let own = offsets.groups.iter();
                let own = own.filter(|row| row.group == group && row.topic == topic);
                let waiting = own.filter_map(|row| row.diff).filter(|diff| *diff > 0);
                let facts = facts! {
                    group = Fact::group(group), lately = last_hour, before = before, waiting = waiting.fold(0i64, i64::saturating_add),
                };
                notes.add(ids::POSITIONS_RETRIES_GROW, Severity::Warning, place, facts);
            }
        }
    }
    Ok(())
}

/// Counts the messages in these queues that were stored at or after `time`.
fn count_stored_since(
    running: &RunningBroker<'_>,
    queues: &[QueueEnds],
    time: i64,
) -> Result<u64, ReadError> {
    let mut messages = 0u64;
    for queue in queues {
        let later = queue
            .max_offset
            .saturating_sub(first_offset_since(running, queue, time)?);
        messages = messages.saturating_add(pos_of(later));
    }
    Ok(messages)
}

/// Returns the offset of the first message in a queue that was stored at or after `time`.
fn first_offset_since(
    running: &RunningBroker<'_>,
    queue: &QueueEnds,
    time: i64,
) -> Result<i64, ReadError> {
    let ends = (queue.min_offset, queue.max_offset);
    running.first_offset_where(ends, |number| {
        let stored = running.store_time(&queue.topic, queue.queue_id, number)?;
        Ok(stored.is_some_and(|stored| stored >= time))
    })
}
