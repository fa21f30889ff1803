//! Finds the record at which the timer stops delivering.
//!
//! `TimerMessageStore#convertMessage` throws for a record without `REAL_QID`, and the timer retries
//! it forever. Recovery keeps such a record if only its properties are torn.

use super::log::timer_log_dir;
use super::messages::{TIMER_QUEUE, read_scheduled};
use crate::facts;
use crate::model::{Finding, Location, Scope, Severity};
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::ids;
use crate::rocketmq::options::TIMER_SKIPS_ERRORS;
use crate::rocketmq::options::file::{EffectiveSettings, key_in_release};
use crate::rocketmq::release::Release;
use crate::rocketmq::startup::TIMER_TOPIC;
use crate::store::ReadError;
use std::collections::BTreeSet;

/// Returns true if the timer drops a record that it cannot deliver.
pub(super) fn skips_errors(release: &Release, settings: &EffectiveSettings) -> bool {
    key_in_release(TIMER_SKIPS_ERRORS, release).is_some_and(|key| settings.is_enabled(key))
}

/// Reports the last such record, after which the timer is safe. `damaged` has the queue offsets of
/// the timer's damaged messages.
pub(crate) fn stall_finding(
    running: &RunningBroker<'_>,
    damaged: &[i64],
    release: &Release,
    settings: &EffectiveSettings,
) -> Result<Option<Finding>, ReadError> {
    let id = match key_in_release(TIMER_SKIPS_ERRORS, release) {
        _ if skips_errors(release, settings) => return Ok(None),
        Some(_) => ids::TIMER_STALLS,
        None => ids::TIMER_CANNOT_SKIP,
    };
    let mut unusable = BTreeSet::new();
    for queue_offset in damaged {
        unusable.extend(offset_without_target(
            running,
            TIMER_TOPIC,
            TIMER_QUEUE,
            *queue_offset,
        )?);
    }
    let deliveries = running.memory.timer_deliveries.iter();
    let stalls = deliveries.filter(|(offset, _)| unusable.contains(offset));
    Ok(stalls.max_by_key(|(_, time)| *time).map(|(offset, time)| {
        let place = Some(Location::whole(&timer_log_dir(), 0));
        let facts = facts! { offset = *offset, time = *time };
        Finding::new(id, Severity::Warning, place, facts).about(Scope::message_at(*offset))
    }))
}

/// Returns the log offset of a timed or delayed message, if it can be decoded but lacks `REAL_QID`.
pub(crate) fn offset_without_target(
    running: &RunningBroker<'_>,
    topic: &str,
    queue_id: i32,
    queue_offset: i64,
) -> Result<Option<i64>, ReadError> {
    let Some(entry) = running.unit(topic, queue_id, queue_offset)? else {
        return Ok(None);
    };
    let message = read_scheduled(running, entry)?;
    Ok(message
        .filter(|it| !it.properties.has_target_queue)
        .map(|_| entry.offset))
}
