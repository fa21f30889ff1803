//! Finds signs of failing consumers. A message that a group rejects waits in `%RETRY%GROUP` for
//! another attempt, and moves to `%DLQ%GROUP` when the broker gives up. A pull outside a queue's
//! range leaves an event in `OFFSET_MOVED_EVENT`.

use super::{UNKNOWN_TIME, resume};
use crate::contents::running::RunningBroker;
use crate::format::layout;
use crate::format::topics::{DEAD_LETTER_PREFIX, RETRY_PREFIX};
use crate::ids;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::ReadError;
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, GroupProgress, QueueEnds};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Fact, Location, Scope, Severity};

/// The topic in which the broker records each pull outside a queue's range
/// (`PullMessageProcessor#generateOffsetMovedEvent`).
const OFFSET_MOVED_TOPIC: &str = "OFFSET_MOVED_EVENT";
const HOUR_MS: i64 = 3_600_000;

/// Reports dead letters, offset-moved events and a growing number of retries. The queues in
/// `offsets.topics` must be sorted by topic.
pub fn report_failing_consumers(
    running: &RunningBroker<'_>,
    offsets: &ConsumerOffsets,
    findings: &mut FindingCollector,
) -> Result<(), ReadError> {
    let last_write = super::last_store_time(&offsets.topics);
    let first_write = match running.memory.log.files.first() {
        Some(file) => running.first_store_time(file)?,
        None => None,
    };
    // A trend in the retries can be measured only if the log covers the last two hours.
    let covers_two_hours =
        first_write.is_some_and(|time| time <= last_write.saturating_sub(2 * HOUR_MS));
    for queues in offsets.topics.chunk_by(|a, b| a.topic == b.topic) {
        let Some(name) = queues.first().map(|queue| queue.topic.as_str()) else {
            continue;
        };
        let topic = Topic {
            running,
            name,
            queues,
            last_write,
        };
        if let Some(group) = name.strip_prefix(DEAD_LETTER_PREFIX) {
            topic.report_dead_letters(group, findings)?;
        } else if name == OFFSET_MOVED_TOPIC {
            topic.report_offset_moved_events(findings)?;
        } else if covers_two_hours && let Some(group) = name.strip_prefix(RETRY_PREFIX) {
            topic.report_growing_retries(group, &offsets.groups, findings)?;
        }
    }
    Ok(())
}

/// The queues of one topic on the running broker.
struct Topic<'t> {
    running: &'t RunningBroker<'t>,
    name: &'t str,
    queues: &'t [QueueEnds],
    /// The store time of the last message in any topic.
    last_write: i64,
}

impl Topic<'_> {
    fn location(&self) -> Location {
        Location::whole(&layout::consume_queue_dir().join(self.name), 0)
    }

    /// Counts the messages that were stored in the `hours` hours up to the broker's last write.
    fn count_in_last_hours(&self, hours: i64) -> Result<u64, ReadError> {
        let since = self
            .last_write
            .saturating_sub(hours.saturating_mul(HOUR_MS));
        count_stored_since(self.running, self.queues, since)
    }

    /// Reports the messages in this topic, which is the dead-letter topic of `group`.
    fn report_dead_letters(
        &self,
        group: &str,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let mut spans = Vec::new();
        for queue in self.queues {
            spans.extend(resume::message_span(
                self.running,
                self.name,
                queue.queue_id,
                queue.min_offset,
                queue.max_offset,
            )?);
        }
        if spans.is_empty() {
            return Ok(());
        }
        let first_time = spans.iter().filter_map(|span| span.first_time).min();
        let last_time = spans.iter().filter_map(|span| span.last_time).max();
        let facts = facts! {
            group = Fact::group(group),
            topic = Fact::topic(self.name),
            messages = spans.iter().map(|span| span.messages).fold(0, u64::saturating_add),
            lately = self.count_in_last_hours(1)?,
            first = first_time.unwrap_or(UNKNOWN_TIME),
            last = last_time.unwrap_or(UNKNOWN_TIME),
        };
        findings.about(Scope::group(group)).add(
            ids::POSITIONS_DEAD_LETTERS,
            Severity::Warning,
            self.location(),
            facts,
        );
        Ok(())
    }

    fn report_offset_moved_events(&self, findings: &mut FindingCollector) -> Result<(), ReadError> {
        let events = count_stored_since(self.running, self.queues, i64::MIN)?;
        if events > 0 {
            let facts = facts! {
                notices = events,
                lately = self.count_in_last_hours(1)?,
                last = super::last_store_time(self.queues),
            };
            findings.add(
                ids::POSITIONS_MOVED_NOTICES,
                Severity::Info,
                self.location(),
                facts,
            );
        }
        Ok(())
    }

    /// Warns if this topic, which is the retry topic of `group`, received more messages in the
    /// last hour than in the hour before.
    fn report_growing_retries(
        &self,
        group: &str,
        rows: &[GroupProgress],
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let last_hour = self.count_in_last_hours(1)?;
        let hour_before = self.count_in_last_hours(2)?.saturating_sub(last_hour);
        if last_hour <= hour_before {
            return Ok(());
        }
        let lag = rows
            .iter()
            .filter(|row| row.group == group && row.topic == self.name)
            .filter_map(|row| row.diff)
            .filter(|lag| *lag > 0)
            .fold(0, i64::saturating_add);
        let facts = facts! {
            group = Fact::group(group),
            lately = last_hour,
            before = hour_before,
            waiting = lag,
        };
        findings.about(Scope::group(group)).add(
            ids::POSITIONS_RETRIES_GROW,
            Severity::Warning,
            self.location(),
            facts,
        );
        Ok(())
    }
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
