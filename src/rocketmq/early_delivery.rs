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
use super::options::Settings;
use super::release::Release;
use super::startup::metadata::config;
use super::startup::record::delay_levels::DelayLevels;
use crate::broker::RecoveryResult;
use crate::decode::num::pos_of;
use crate::recovery::{Fact, Finding};
use crate::rocketmq::ids;
use crate::store::{ReadError, Store};

const DUE_TIME_LOST: &str = ids::HAZARD_DELIVERY_TIME;

/// A message that waits for an earlier one counts as on time if it is due at most this much later
/// than that one.
const TOLERANCE_MS: i64 = 60_000;

/// Returns the number of messages that are delivered early if the broker starts at `at`. Without a
/// time, the broker is assumed to start right after its last write, which gives the highest number.
pub(super) fn count_early_deliveries(
    store: &Store,
    started: &RecoveryResult,
    release: &Release,
    settings: &Settings,
    at: Option<i64>,
) -> Result<u64, ReadError> {
    let outcome = &started.outcome;
    let hazard = outcome.hazards().find(|hazard| hazard.id == DUE_TIME_LOST);
    let offset = |name| hazard?.facts.get(name).and_then(Fact::as_number);
    let running = RunningBroker::new(started, release);
    let (Some(first), Some(last), Some(running)) = (offset("first"), offset("last"), running)
    else {
        return Ok(0);
    };
    let last_write = outcome.map.clock.last().map_or(0, |(_, time)| *time);
    let now = at.unwrap_or(last_write);
    let levels = DelayLevels::parse_until_error(&settings.message_delay_level);
    let delivered = config::read_delay_queue_offsets(store, release.known)?;
    let mut early = 0u64;
    for queue in running.queues().filter(|queue| queue.topic == SCHEDULE) {
        let (id, ends) = (queue.id, running.offset_range(SCHEDULE, queue.id));
        let search = |range, is_reached: &dyn Fn(Unit) -> bool| {
            running.first_offset_where(range, |offset| {
                Ok(running.unit(SCHEDULE, id, offset)?.is_some_and(is_reached))
            })
        };
        let next = delivered.get(&id).copied().unwrap_or(0);
        let next = next.max(ends.min_offset).min(ends.max_offset);
        // The pending entries in `from..to` are the ones that recovery rebuilt.
        let to = search((next, ends.max_offset), &|entry| entry.offset > last)?;
        let from = search((next, to), &|entry| {
            entry.offset >= first && !has_due_time(entry)
        })?;
        let waits_until = match from > next {
            true => due_time(&running, &levels, id, from.saturating_sub(1))?,
            false => None,
        };
        let on_time_until = waits_until
            .filter(|time| *time > now)
            .map_or(now, |time| time.saturating_add(TOLERANCE_MS));
        let first_early = running.first_offset_where((from, to), |offset| {
            Ok(due_time(&running, &levels, id, offset)?.is_some_and(|due| due > on_time_until))
        })?;
        early = early.saturating_add(pos_of(to.saturating_sub(first_early)));
    }
    Ok(early)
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
