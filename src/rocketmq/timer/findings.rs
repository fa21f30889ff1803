//! Turns the results of the timer simulation into findings.

use super::dangling::{DANGLING_SLOTS, dangling_slots};
use super::deliver::{MAX_MESSAGES_READ, ReenqueuedMessages};
use super::fates::{AffectedMessage, CountAndEarliestDueTime, TimerDeliveryPrediction};
use super::recover::{TimerStore, wheel_file};
use crate::decode::num::pos_of;
use crate::facts;
use crate::recovery::finding::Hazard;
use crate::recovery::versions::release::ReleaseRuleSet as _;
use crate::recovery::{Fact, Facts, Finding, Location, Severity};
use crate::rocketmq::format::timer::SLOT;
use crate::rocketmq::format::topics;
use crate::rocketmq::ids;
use crate::rocketmq::release::SupportedRelease;
use crate::rocketmq::startup::TIMER_TOPIC;
use crate::store::StorePath;
use crate::store::overlay::Overlay;

/// The maximum number of locations that a finding lists.
const MAX_LISTED_LOCATIONS: usize = 20;

fn releases_with_timer_wheel(is_affected: impl Fn(SupportedRelease) -> bool) -> Vec<String> {
    let known = SupportedRelease::PROVED.iter().copied();
    let known = known.filter(|known| known.policy().has_timer_wheel && is_affected(*known));
    known.map(|known| known.name().to_owned()).collect()
}

fn timer_delivery_risk_finding(
    id: &str,
    severity: Severity,
    facts: Facts,
    places: Vec<Location>,
    messages: u64,
) -> Finding {
    let place = places.first().cloned();
    let place = place.or_else(|| Some(Location::whole(&wheel_file(), 0)));
    let mut finding = Finding::new(id, severity, place, facts);
    finding.hazard = Some(Hazard {
        releases: releases_with_timer_wheel(|_| true),
        messages: Some(messages),
        places,
        ..Hazard::default()
    });
    finding
}

/// Builds a finding for a list of affected messages, with their count, their due times and the one
/// that is due first.
fn affected_messages_finding(id: &str, messages: &[AffectedMessage]) -> Option<Finding> {
    // Leave out internal topics: the broker also uses the timer for the bookkeeping records of POP
    // consumers.
    let of_users = messages
        .iter()
        .filter(|message| !topics::is_internal(&message.facts.topic));
    let mut messages: Vec<&AffectedMessage> = of_users.collect();
    messages.sort_by_key(|message| (message.due, message.offset));
    let (first, last) = (messages.first()?, messages.last()?);
    let key = first.facts.keys.as_ref().or(first.facts.uniq_key.as_ref());
    let facts = facts! {
        messages = messages.len(),
        first = first.due,
        last = last.due,
        topic = Fact::topic(&*first.facts.topic),
        key = Fact::text(key.cloned().unwrap_or_default()),
    };
    let places = messages.iter().take(MAX_LISTED_LOCATIONS);
    let places = places.map(|message| message.place.clone()).collect();
    let count = u64::try_from(messages.len()).unwrap_or(u64::MAX);
    Some(timer_delivery_risk_finding(
        id,
        Severity::Warning,
        facts,
        places,
        count,
    ))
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
    Some(timer_delivery_risk_finding(
        DANGLING_SLOTS,
        Severity::Warning,
        facts,
        vec![place],
        0,
    ))
}

/// Builds all other findings about the timer. `now` is the startup time, if the user gave one.
pub fn findings(
    timer: &TimerStore,
    fates: &TimerDeliveryPrediction,
    reenqueued: &ReenqueuedMessages,
    cycle_at: Option<i64>,
    now: Option<i64>,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    findings.extend(affected_messages_finding(
        ids::HAZARD_TIMER_LOST,
        &fates.lost,
    ));
    findings.extend(affected_messages_finding(
        ids::HAZARD_TIMER_TWICE,
        &fates.twice,
    ));
    if let Some(time) = cycle_at {
        let facts = facts! { time = time };
        findings.push(timer_delivery_risk_finding(
            ids::HAZARD_TIMER_CIRCLE,
            Severity::Warning,
            facts,
            Vec::new(),
            0,
        ));
    }
    if reenqueued.skipped > 0 {
        let facts = facts! { messages = reenqueued.skipped, offset = timer.curr_queue_offset };
        let messages = pos_of(reenqueued.skipped);
        findings.push(timer_delivery_risk_finding(
            ids::HAZARD_TIMER_PASSED_BY,
            Severity::Warning,
            facts,
            Vec::new(),
            messages,
        ));
    }
    let info = |id, facts| {
        let place = Some(Location::whole(&wheel_file(), 0));
        Finding::new(id, Severity::Info, place, facts)
    };
    if reenqueued.more > 0 {
        findings.push(info(
            ids::TIMER_MORE,
            facts! { messages = reenqueued.more, looked = MAX_MESSAGES_READ },
        ));
    }
    if let CountAndEarliestDueTime {
        messages,
        first: Some(first),
    } = fates.late
        && now.is_some()
    {
        findings.push(info(
            ids::TIMER_LATE,
            facts! { messages = messages, first = first },
        ));
    }
    if let CountAndEarliestDueTime {
        messages,
        first: Some(first),
    } = fates.waiting
    {
        // `until` is the latest startup time that still delivers the first message, because the
        // timer skips slots that are too old.
        let until = first.saturating_add(timer.wheel.max_lookback_ms());
        let facts = facts! {
            messages = messages,
            first = first,
            until = until,
            queue = Fact::word(TIMER_TOPIC),
            offset = timer.curr_queue_offset,
        };
        findings.push(info(ids::TIMER_WAITS, facts));
    }
    findings
}
