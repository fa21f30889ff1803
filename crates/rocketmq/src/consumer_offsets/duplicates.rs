//! Counts the messages that consumers receive a second time after a startup on an edited copy.
//!
//! The broker resets a group's offset if the queue ends before it, which can make the group read
//! messages again. If no committed offsets were provided, the count assumes one consumer that had
//! read every queue to its end.

use super::reasons;
use super::resume;
use crate::contents::look_up;
use crate::contents::running::RunningBroker;
use crate::format::{layout, topics};
use crate::ids;
use crate::release::Release;
use crate::startup::TIMER_TOPIC;
use crate::startup::record::check_message::SCHEDULE_TOPIC;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Finding;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::rows::RecoveredLogState;
use storescope_model::replay::trace::StoreSnapshotPoint;

/// The ids of the findings that count redelivered delayed messages, the most precise first.
const DELAYED_REDELIVERY_FINDINGS: [&str; 3] = [
    ids::HAZARD_DELAYED_TWICE,
    ids::POSITIONS_DELAYED_TWICE,
    ids::HAZARD_DELIVERED_AGAIN,
];
/// The ids of the findings that count redelivered timer and transactional messages.
const OTHER_REDELIVERY_FINDINGS: [&str; 2] = [ids::HAZARD_TIMER_TWICE, ids::HAZARD_COMMITTED_TWICE];

/// Counts the redelivered messages. `original` is the input store, and `recovery` ran on its copy
/// `edited`.
pub fn delivered_twice(
    original: &Store,
    edited: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<u64, ReadError> {
    let offsets = match edited.is_dir(&layout::config_dir()) {
        true => super::analyse_offsets(edited, recovery, options, release)?,
        false => ConsumerOffsets::default(),
    };
    count_redelivered(original, &offsets, recovery, release)
}

/// Counts like [`delivered_twice`], for a caller that already has the consumer offsets after
/// recovery.
pub(crate) fn count_redelivered(
    original: &Store,
    offsets: &ConsumerOffsets,
    recovery: &RecoveryResult,
    release: &Release,
) -> Result<u64, ReadError> {
    let to_groups = if are_committed_offsets_lost(offsets) {
        redelivered_without_offsets(recovery, release)?.saturating_add(offsets.delivered_twice())
    } else if offsets.groups.is_empty() {
        redelivered_to_caught_up_consumer(original, recovery, release)?
    } else {
        offsets.delivered_twice()
    };
    let findings = offsets.findings.iter().chain(&recovery.outcome.findings);
    Ok(to_groups.saturating_add(redelivered_by_broker(findings)))
}

/// Counts the delayed, timer and transactional messages that `findings` report as redelivered.
fn redelivered_by_broker<'f>(findings: impl Iterator<Item = &'f Finding> + Clone) -> u64 {
    // Several findings can count the same delayed messages, so only the most precise one is used.
    let delayed = DELAYED_REDELIVERY_FINDINGS.iter().find_map(|id| {
        findings
            .clone()
            .find(|finding| finding.id == *id)?
            .affected_messages()
    });
    findings
        .filter(|finding| OTHER_REDELIVERY_FINDINGS.contains(&finding.id.as_str()))
        .filter_map(Finding::affected_messages)
        .fold(delayed.unwrap_or(0), u64::saturating_add)
}

/// Returns true if the broker had committed offsets and will load none.
fn are_committed_offsets_lost(offsets: &ConsumerOffsets) -> bool {
    let sources = offsets.sources.iter();
    let mut copies = sources.filter(|file| file.path.parent() == layout::config_dir());
    let is_unusable = copies.clone().next().is_some() && copies.all(|file| !file.taken);
    let mut findings = offsets.findings.iter();
    is_unusable
        || findings.any(|finding| {
            finding.id == ids::POSITIONS_NONE || finding.id == ids::POSITIONS_NEVER_FLUSHED
        })
}

/// Counts the messages that one group with default settings receives again if it had read every
/// queue and has lost its offsets. A queue also counts if the broker's memory decides where the
/// group starts, so the result is an upper bound.
fn redelivered_without_offsets(
    recovery: &RecoveryResult,
    release: &Release,
) -> Result<u64, ReadError> {
    let Some(running) = RunningBroker::new(recovery, release) else {
        return Ok(0);
    };
    let mut messages = 0u64;
    for queue in running.queues() {
        let (topic, id) = (queue.topic.as_str(), queue.id);
        if topics::is_internal(topic) || topic.starts_with(topics::DEAD_LETTER_PREFIX) {
            continue;
        }
        let next = resume::resume_point(&running, release, topic, id, None)?;
        let may_start_at_zero =
            [reasons::CACHE_DECIDES, reasons::MEMORY_DECIDES].contains(&next.why.id.as_str());
        if let Some(from) = next.offset.or(may_start_at_zero.then_some(0)) {
            let end = running.offset_range(topic, id).max_offset;
            messages = messages.saturating_add(running.count_deliverable(topic, id, from..end)?);
        }
    }
    Ok(messages)
}

/// Counts the messages that a consumer receives again if it had read every queue to its end
/// before the restart.
fn redelivered_to_caught_up_consumer(
    original: &Store,
    recovery: &RecoveryResult,
    release: &Release,
) -> Result<u64, ReadError> {
    let Some(running) = RunningBroker::new(recovery, release) else {
        return Ok(0);
    };
    let recovered = RecoveredLogState::of(&recovery.outcome);
    let mut messages = 0u64;
    for queue in running.queues() {
        // No consumer reads the schedule and timer queues. The broker tracks its own progress in
        // them separately.
        if queue.topic == SCHEDULE_TOPIC || queue.topic == TIMER_TOPIC {
            continue;
        }
        // Only the queue's maximum offset is needed, which does not depend on the log's start.
        let min_log_offset = None;
        let range_before = look_up::queue_offset_range(
            original,
            &recovered,
            &queue.label(),
            StoreSnapshotPoint::Before,
            min_log_offset,
        )?;
        let Some(range_before) = range_before else {
            continue;
        };
        let delivery = resume::resume_point(
            &running,
            release,
            &queue.topic,
            queue.id,
            Some(range_before.max_offset),
        )?;
        messages = messages.saturating_add(delivery.again.map_or(0, |span| span.messages));
    }
    Ok(messages)
}
