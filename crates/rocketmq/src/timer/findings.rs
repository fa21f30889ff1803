//! Turns the results of the timer simulation into findings.

use super::dangling::{DANGLING_SLOTS, dangling_slots};
use super::deliver::{MAX_MESSAGES_READ, TimerActivity};
use super::fates::{AffectedMessage, TimerDeliveryPrediction};
use super::recover::{TimerStore, checkpoint_file, recover_files, wheel_file};
use crate::format::timer::SLOT;
use crate::format::topics;
use crate::ids;
use crate::options::Settings;
use crate::release::SupportedRelease;
use crate::startup::TIMER_TOPIC;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::{pos_of, u64_of};
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::facts;
use storescope_model::finding::Hazard;
use storescope_model::versions::release::ReleaseRuleSet as _;
use storescope_model::{Fact, Facts, Finding, Location, Scope, Severity};

/// The maximum number of locations that a finding lists.
const MAX_LISTED_LOCATIONS: usize = 20;

pub(super) fn releases_with_timer_wheel(
    is_affected: impl Fn(SupportedRelease) -> bool,
) -> Vec<String> {
    let known = SupportedRelease::PROVED.iter().copied();
    let known = known.filter(|known| known.policy().has_timer_wheel && is_affected(*known));
    known.map(|known| known.name().to_owned()).collect()
}

/// Builds a warning about `messages` scheduled messages, of which those at `locations` are listed.
fn delivery_warning(id: &str, facts: Facts, locations: Vec<Location>, messages: u64) -> Finding {
    let location = locations.first().cloned().unwrap_or_else(wheel_location);
    let mut finding = Finding::new(id, Severity::Warning, Some(location), facts);
    finding.hazard = Some(Hazard {
        releases: releases_with_timer_wheel(|_| true),
        messages: Some(messages),
        places: locations,
        ..Hazard::default()
    });
    finding
}

/// Builds a warning about damaged slots of the wheel, for which no messages are counted.
fn slot_warning(id: &str, facts: Facts, locations: Vec<Location>) -> Finding {
    delivery_warning(id, facts, locations, 0)
}

/// Reports messages that wait in the wheel of a timer that the settings have turned off. Only the
/// timer's checkpoint shows which slots it has not drained yet.
pub(super) fn disabled_timer_finding(
    disk: &Overlay,
    settings: &Settings,
) -> Result<Option<Finding>, ReadError> {
    if disk.find(&checkpoint_file()).is_none() {
        return Ok(None);
    }
    // With a real startup time, recovery would skip the old slots.
    let timer = recover_files(disk, settings, 0)?;
    let waiting = timer.wheel.slots_from(timer.curr_read_time_ms);
    Ok(waiting.first().map(|(time, _)| {
        let facts = facts! { time = *time };
        Finding::new(
            ids::TIMER_DISABLED,
            Severity::Warning,
            Some(wheel_location()),
            facts,
        )
    }))
}

fn wheel_location() -> Location {
    Location::whole(&wheel_file(), 0)
}

/// Builds a finding for a list of affected messages, with their count, their due times and the one
/// that is due first. Returns `None` if no message of a user's topic is affected.
fn affected_messages_finding(id: &str, messages: &[AffectedMessage]) -> Option<Finding> {
    // Leave out internal topics: the broker also uses the timer for the bookkeeping records of POP
    // consumers.
    let user_messages = messages
        .iter()
        .filter(|message| !topics::is_internal(&message.properties.topic));
    let mut messages: Vec<&AffectedMessage> = user_messages.collect();
    messages.sort_by_key(|message| (message.due, message.offset));
    let first = messages.first()?;
    let last = messages.last()?;
    let key = first
        .properties
        .keys
        .as_ref()
        .or(first.properties.uniq_key.as_ref());
    let facts = facts! {
        messages = messages.len(),
        first = first.due,
        last = last.due,
        topic = Fact::topic(&*first.properties.topic),
        key = Fact::text(key.cloned().unwrap_or_default()),
    };
    let listed = messages.iter().take(MAX_LISTED_LOCATIONS);
    let locations = listed.map(|message| message.location.clone()).collect();
    let count = u64_of(messages.len());
    Some(delivery_warning(id, facts, locations, count))
}

/// Builds the finding for a timer log file of the wrong size, which fails startup after the store
/// has loaded.
pub fn wrong_log_size_finding(disk: &Overlay, path: &StorePath, size: i32) -> Finding {
    let found = disk.find(path).map_or(0, |file| disk.size(file));
    let facts = facts! { path = path, found = found, expected = size };
    let place = Some(Location::whole(path, found));
    Finding {
        severity: Severity::Error,
        ..Finding::startup_blocker(ids::TIMER_LOG_LENGTH, place, facts)
    }
}

/// Reports the slots that point past the end of the timer log. `timer` must not have enqueued any
/// message since its recovery.
pub fn dangling_slots_finding(timer: &TimerStore) -> Option<Finding> {
    let slots = dangling_slots(&timer.wheel, timer.curr_read_time_ms, timer.process_offset);
    let (first, _) = slots.first()?;
    let facts = facts! { slots = slots.len(), time = *first, end = timer.process_offset };
    let place = Location::before(&wheel_file(), timer.wheel.file_offset(*first), SLOT);
    Some(slot_warning(DANGLING_SLOTS, facts, vec![place]))
}

/// Counts the `lost` messages, and those among them that were due too long before the startup.
fn lost_messages_finding(
    timer: &TimerStore,
    lost: &[AffectedMessage],
    startup_ms: i64,
) -> Option<Finding> {
    const HOUR_MS: u64 = 3_600_000;
    let mut finding = affected_messages_finding(ids::HAZARD_TIMER_LOST, lost)?;
    let lookback_ms = timer.wheel.max_lookback_ms();
    let of_users = lost
        .iter()
        .filter(|it| !topics::is_internal(&it.properties.topic));
    let expired = of_users
        .clone()
        .filter(|it| it.due < startup_ms.saturating_sub(lookback_ms));
    if let expired @ 1.. = expired.count() {
        if expired < of_users.count() {
            finding.facts.extend(facts! { some = expired });
        }
        let hours = pos_of(lookback_ms).div_ceil(HOUR_MS);
        finding
            .facts
            .extend(facts! { expired = expired, hours = hours });
    }
    Some(finding)
}

/// Builds the warnings about scheduled messages that will be lost, delivered twice or skipped, and
/// about a slot whose records form a cycle.
pub fn delivery_warnings(
    timer: &TimerStore,
    prediction: &TimerDeliveryPrediction,
    activity: &TimerActivity,
    startup_ms: i64,
) -> Vec<Finding> {
    let mut findings = Vec::from_iter(lost_messages_finding(timer, &prediction.lost, startup_ms));
    findings.extend(affected_messages_finding(
        ids::HAZARD_TIMER_TWICE,
        &prediction.delivered_twice,
    ));
    // An earlier startup has done this harm, so it is no hazard of this one.
    let earlier = affected_messages_finding(ids::TIMER_SKIPPED, &prediction.skipped);
    let topics = prediction.skipped.iter().map(|it| &*it.properties.topic);
    let topics = BTreeSet::from_iter(topics.filter(|topic| !topics::is_internal(topic)));
    findings.extend(earlier.map(|finding| Finding {
        hazard: None,
        scopes: topics.into_iter().map(Scope::topic).collect(),
        ..finding
    }));
    if let Some(time) = activity.dequeued.cycle_at {
        let facts = facts! { time = time };
        findings.push(slot_warning(ids::HAZARD_TIMER_CIRCLE, facts, Vec::new()));
    }
    let skipped = activity.reenqueued.skipped_new_messages;
    if skipped > 0 {
        let facts = facts! { messages = skipped, offset = timer.curr_queue_offset };
        let count = pos_of(skipped);
        let finding = delivery_warning(ids::HAZARD_TIMER_PASSED_BY, facts, Vec::new(), count);
        findings.push(finding);
    }
    findings
}

/// Builds the notes about scheduled messages that were not examined, are late or are still waiting.
/// Late messages are reported only if the user has given a startup time.
pub fn delivery_notes(
    timer: &TimerStore,
    prediction: &TimerDeliveryPrediction,
    activity: &TimerActivity,
    given_startup_time: Option<i64>,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    let unexamined = activity
        .reenqueued
        .unexamined_count
        .saturating_add(prediction.unexamined_count);
    if unexamined > 0 {
        let facts = facts! { messages = unexamined, looked = MAX_MESSAGES_READ };
        findings.push(wheel_note(ids::TIMER_MORE, facts));
    }
    // Whether a message is late depends on the startup time, so nothing is claimed without one.
    if given_startup_time.is_some()
        && let Some(first_due) = prediction.late.earliest_due
    {
        let facts = facts! { messages = prediction.late.messages, first = first_due };
        findings.push(wheel_note(ids::TIMER_LATE, facts));
    }
    findings.extend(waiting_messages_note(timer, prediction));
    findings
}

/// Builds the note about the messages that are still waiting, if there are any.
fn waiting_messages_note(
    timer: &TimerStore,
    prediction: &TimerDeliveryPrediction,
) -> Option<Finding> {
    let first_due = prediction.waiting.earliest_due?;
    // A later startup does not deliver the first message, because the timer skips old slots.
    let latest_startup_time = first_due.saturating_add(timer.wheel.max_lookback_ms());
    let facts = facts! {
        messages = prediction.waiting.messages,
        first = first_due,
        until = latest_startup_time,
        queue = Fact::word(TIMER_TOPIC),
        offset = timer.curr_queue_offset,
    };
    Some(wheel_note(ids::TIMER_WAITS, facts))
}

fn wheel_note(id: &str, facts: Facts) -> Finding {
    Finding::new(id, Severity::Info, Some(wheel_location()), facts)
}
