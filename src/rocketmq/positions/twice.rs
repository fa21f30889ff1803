//! How many messages consumers get a second time after a start on an edited copy.
//!
//! Groups are sent back where their queue now ends before the place that they had come to. Where no group's position came along, a consumer
//! stands for them that had read each queue to its end.

use super::next;
use crate::broker::{Asked, Recovered};
use crate::contents::positions::Positions;
use crate::contents::rows::AfterStart;
use crate::recovery::Finding;
use crate::recovery::trace::Image;
use crate::rocketmq::contents::look_up;
use crate::rocketmq::contents::running::Running;
use crate::rocketmq::format::layout;
use crate::rocketmq::release::Release;
use crate::rocketmq::start::TIMER_TOPIC;
use crate::rocketmq::start::check_message::SCHEDULE_TOPIC;
use crate::store::{ReadError, Store};

/// Findings that count delayed messages which are delivered once more, the more exact one first.
const DELAYED: [&str; 3] = [
    "hazard-delayed-twice",
    "positions-delayed-twice",
    "hazard-delivered-again",
];
/// Findings that count other messages which are delivered once more.
const OTHERS: [&str; 2] = ["hazard-timer-twice", "hazard-committed-twice"];

/// `found` is the store as it was dropped, `edited` the copy that was started.
pub fn delivered_twice(
    found: &Store,
    edited: &Store,
    started: &Recovered,
    asked: &Asked,
    release: &Release,
) -> Result<u64, ReadError> {
    let positions = match edited.is_dir(&layout::config_dir()) {
        true => super::positions(edited, started, asked, release)?,
        false => Positions::default(),
    };
    redelivered(found, &positions, started, release)
}

/// The same as [`delivered_twice`], for a caller that has the `positions` of the started broker.
pub(crate) fn redelivered(
    found: &Store,
    positions: &Positions,
    started: &Recovered,
    release: &Release,
) -> Result<u64, ReadError> {
    let of_groups = match positions.groups.is_empty() {
        true => by_who_read_all(found, started, release)?,
        false => positions.delivered_twice(),
    };
    let findings = || positions.findings.iter().chain(&started.outcome.findings);
    let messages =
        |finding: &Finding| u64::try_from(finding.facts.get("messages")?.as_number()?).ok();
    let delayed = DELAYED.iter().find_map(|id| {
        findings()
            .find(|finding| finding.id == *id)
            .and_then(messages)
    });
    let others = findings().filter(|finding| OTHERS.contains(&finding.id.as_str()));
    let delayed = others
        .filter_map(messages)
        .fold(delayed.unwrap_or(0), u64::saturating_add);
    Ok(of_groups.saturating_add(delayed))
}

fn by_who_read_all(
    found: &Store,
    started: &Recovered,
    release: &Release,
) -> Result<u64, ReadError> {
    let Some(running) = Running::of(started, release) else {
        return Ok(0);
    };
    let known = AfterStart::of(&started.outcome);
    let mut messages = 0u64;
    // The broker itself reads the queues of messages that wait, by positions of its own.
    for queue in running
        .queues()
        .filter(|queue| ![SCHEDULE_TOPIC, TIMER_TOPIC].contains(&&*queue.topic))
    {
        let ends = look_up::ends(found, &known, &queue.label(), Image::Before, None)?;
        let Some(ends) = ends else { continue };
        let next = next::next(
            &running,
            release,
            &queue.topic,
            queue.id,
            Some(ends.max_offset),
        )?;
        messages = messages.saturating_add(next.again.map_or(0, |span| span.messages));
    }
    Ok(messages)
}
