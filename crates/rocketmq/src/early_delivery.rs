//! Counts the delayed messages that are delivered early because recovery rebuilt their queue
//! entries without a due time (4.9.2 to 4.9.8).
//!
//! The broker delivers each delay level in order. An entry without a due time is therefore
//! delivered as soon as the entries before it are. That is early only if its message is not due by
//! then.
//!
//! Source: `ScheduleMessageService#executeOnTimeup`.

use super::contents::running::RunningBroker;
use super::format::consume_queue::Unit;
use super::format::topics::SCHEDULE;
use super::open::parts::is_queue_unknown;
use super::options::Settings;
use super::release::Release;
use super::startup::metadata::config;
use super::startup::record::delay_levels::DelayLevels;
use crate::ids;
use std::ops::{Range, RangeInclusive};
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryResult;
use storescope_model::{Fact, Finding, Outcome};

const DUE_TIME_LOST: &str = ids::HAZARD_DELIVERY_TIME;

/// A message that waits for an earlier one counts as on time if it is due at most this much later
/// than that one.
const TOLERANCE_MS: i64 = 60_000;

/// Returns the number of messages that are delivered early if the broker starts at `startup_time`.
/// Without a time, the broker is assumed to start right after its last write, which gives the
/// highest number. Returns 0 if no entry lost its due time, or if the store does not load.
pub(super) fn count_early_deliveries(
    store: &Store,
    recovery: &RecoveryResult,
    release: &Release,
    settings: &Settings,
    startup_time: Option<i64>,
) -> Result<u64, ReadError> {
    let outcome = &recovery.outcome;
    let Some(rebuilt_log_range) = log_range_without_due_times(outcome) else {
        return Ok(0);
    };
    let Some(running) = RunningBroker::new(recovery, release) else {
        return Ok(0);
    };
    let last_write = running.last_write(outcome)?.unwrap_or(0);
    let counter = EarlyDeliveryCounter {
        running,
        levels: DelayLevels::parse_until_error(&settings.message_delay_level),
        rebuilt_log_range,
        startup_time: startup_time.unwrap_or(last_write),
    };
    let delay_offsets = config::read_delay_queue_offsets(store, release.known)?;
    let mut total = 0u64;
    for queue in running.queues().filter(|queue| queue.topic == SCHEDULE) {
        if is_queue_unknown(store, SCHEDULE, queue.id) {
            continue;
        }
        let stored_offset = delay_offsets.get(&queue.id).copied().unwrap_or(0);
        total = total.saturating_add(counter.count_in_queue(queue.id, stored_offset)?);
    }
    Ok(total)
}

/// Returns the log offsets of the first and the last message whose entry lost its due time.
fn log_range_without_due_times(outcome: &Outcome) -> Option<RangeInclusive<i64>> {
    let hazard = outcome
        .hazards()
        .find(|hazard| hazard.id == DUE_TIME_LOST)?;
    let offset = |name| hazard.facts.get(name).and_then(Fact::as_number);
    Some(offset("first")?..=offset("last")?)
}

struct EarlyDeliveryCounter<'r> {
    running: RunningBroker<'r>,
    levels: DelayLevels,
    /// The log offsets of the messages whose entries recovery rebuilt without a due time.
    rebuilt_log_range: RangeInclusive<i64>,
    startup_time: i64,
}

impl EarlyDeliveryCounter<'_> {
    /// Counts the early messages of one delay queue. `stored_offset` is its offset in
    /// `delayOffset.json`.
    fn count_in_queue(&self, queue_id: i32, stored_offset: i64) -> Result<u64, ReadError> {
        let running = &self.running;
        let range = running.offset_range(SCHEDULE, queue_id);
        let first_pending = stored_offset.max(range.min_offset).min(range.max_offset);
        let Range {
            start: rebuilt_start,
            end: rebuilt_end,
        } = self.rebuilt_entries(queue_id, first_pending..range.max_offset)?;

        // Rebuilt entries are delivered at once, or when the pending entry before them is due.
        let due_time_at = |offset| due_time(running, &self.levels, queue_id, offset);
        let mut on_time_until = self.startup_time;
        if rebuilt_start > first_pending
            && let Some(previous_due_time) = due_time_at(rebuilt_start.saturating_sub(1))?
            && previous_due_time > self.startup_time
        {
            on_time_until = previous_due_time.saturating_add(TOLERANCE_MS);
        }
        let first_early = running.first_offset_where((rebuilt_start, rebuilt_end), |offset| {
            Ok(due_time_at(offset)?.is_some_and(|time| time > on_time_until))
        })?;
        Ok(pos_of(rebuilt_end.saturating_sub(first_early)))
    }

    /// Returns the queue offsets in `pending` whose entries recovery rebuilt without a due time.
    fn rebuilt_entries(&self, queue_id: i32, pending: Range<i64>) -> Result<Range<i64>, ReadError> {
        let running = &self.running;
        let entry_at = |offset| running.unit(SCHEDULE, queue_id, offset);
        let end = running.first_offset_where((pending.start, pending.end), |offset| {
            Ok(entry_at(offset)?.is_some_and(|entry| entry.offset > *self.rebuilt_log_range.end()))
        })?;
        let is_rebuilt =
            |entry: Unit| entry.offset >= *self.rebuilt_log_range.start() && !has_due_time(entry);
        let start = running.first_offset_where((pending.start, end), |offset| {
            Ok(entry_at(offset)?.is_some_and(is_rebuilt))
        })?;
        Ok(start..end)
    }
}

/// Narrows the finding about lost due times to the `early` messages that it harms, and removes it
/// if there are none.
pub(super) fn narrow_finding(findings: &mut Vec<Finding>, early: u64) {
    findings.retain(|finding| finding.id != DUE_TIME_LOST || early > 0);
    for finding in findings.iter_mut().filter(|one| one.id == DUE_TIME_LOST) {
        finding.facts.insert("messages".into(), early.into());
        if let Some(hazard) = &mut finding.hazard {
            hazard.messages = Some(early);
        }
    }
}

/// Returns the time at which the message at an offset of a delay queue is due, even if its entry
/// does not hold that time.
pub(super) fn due_time(
    running: &RunningBroker<'_>,
    levels: &DelayLevels,
    queue: i32,
    offset: i64,
) -> Result<Option<i64>, ReadError> {
    Ok(match running.unit(SCHEDULE, queue, offset)? {
        Some(entry) if has_due_time(entry) => Some(entry.tags_code),
        _ => running
            .store_time(SCHEDULE, queue, offset)?
            .map(|stored| levels.deliver_at(queue.saturating_add(1), stored)),
    })
}

/// Returns true if an entry holds a time. Otherwise it holds a tag's 32-bit hash, or the negative
/// address of an extension entry.
fn has_due_time(entry: Unit) -> bool {
    entry.tags_code > i32::MAX.into()
}
