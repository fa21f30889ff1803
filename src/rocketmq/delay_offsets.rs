//! Compares `delayOffset.json` with the deliveries that the commit log shows, and builds a repair
//! that corrects the file.
//!
//! The broker delivers each delay level in order, and stores a delivered message again under its
//! real topic with the same `UNIQ_KEY`. The right offset of a level is therefore the one after the
//! last message that has such a copy. Finding it takes a scan of the log, so the scan is made only
//! for levels whose stored offset is implausible.
//!
//! Source: `ScheduleMessageService#executeOnTimeUp`, `#correctDelayOffset` (since 4.9.2).

use super::analysis::losses::records::{self, RecordDetail, ScanItem};
use super::contents::running::RunningBroker;
use super::early_delivery;
use super::format::message::property_value;
use super::format::{layout, topics};
use super::options::Settings;
use super::release::{Release, SupportedRelease};
use super::startup::metadata::config;
use super::startup::record::delay_levels::DelayLevels;
use crate::broker::RecoveryResult;
use crate::decode::num::pos_of;
use crate::facts;
use crate::recovery::edit::{Edit, HexBytes};
use crate::recovery::result::plan::Repair;
use crate::recovery::{Fact, Finding, Location, Outcome, Severity};
use crate::rocketmq::ids;
use crate::store::{ReadError, Store};
use std::collections::BTreeMap;

/// How far the delivery progress in `delayOffset.json` may be from the last write to the log. The
/// broker saves the file every 10 seconds, so a crash cannot explain a much larger difference.
const TOLERANCE_MS: i64 = 60_000;

/// Adds a finding to the recovery outcome for each delay level whose offset in `delayOffset.json`
/// is wrong.
pub(super) fn add_wrong_delay_offset_findings(
    original: &Store,
    started: &mut RecoveryResult,
    release: &Release,
    settings: &Settings,
) -> Result<(), ReadError> {
    let running = RunningBroker::new(started, release).filter(|running| running.serves);
    let Some(running) = running.filter(|_| layout::has_config(original)) else {
        return Ok(());
    };
    let outcome = &started.outcome;
    let stored = config::read_delay_queue_offsets(original, release.known)?;
    let offset = |queue: i32| stored.get(&queue).copied().unwrap_or(0);
    let last_write = outcome.map.clock.last().map(|(_, time)| *time);
    // Truncation removes delivered messages and shortens queues, so `delayOffset.json` cannot be
    // checked until the log is repaired.
    let is_truncated =
        outcome.ledger.cut_readable.bytes > 0 || outcome.counts.queue_entries_cut > 0;
    let queues = running
        .queues()
        .filter(|queue| queue.topic == topics::SCHEDULE);
    let is_file_lost = outcome
        .hazards()
        .any(|hazard| hazard.id == ids::HAZARD_DELIVERED_AGAIN);
    let levels = DelayLevels::parse_until_error(&settings.message_delay_level);
    let mut correct_offsets = BTreeMap::new();
    for queue in queues.map(|queue| queue.id).filter(|_| !is_truncated) {
        if is_file_lost
            || is_delay_offset_implausible(&running, &levels, queue, offset(queue), last_write)?
        {
            correct_offsets.insert(queue, None);
        }
    }
    if !correct_offsets.is_empty() {
        derive_delay_offsets_from_log(original, &mut correct_offsets)?;
    }
    let path = layout::delay_offset_file();
    let mut findings = Vec::new();
    let unchecked = stored
        .keys()
        .filter(|queue| !correct_offsets.contains_key(queue));
    for queue in correct_offsets.keys().chain(unchecked).copied() {
        let (offset, ends) = (offset(queue), running.offset_range(topics::SCHEDULE, queue));
        let right = correct_offsets
            .get(&queue)
            .map(|right| right.unwrap_or(ends.max_offset));
        let resumes_at = offset.min(ends.max_offset).max(ends.min_offset);
        let (id, severity) = match right {
            _ if offset > ends.max_offset && !release.is_since("4.9.2") => {
                (ids::DELAY_OFFSET_STUCK, Severity::Warning)
            }
            Some(right) if right < resumes_at => (ids::DELAY_OFFSET_AHEAD, Severity::Warning),
            // This is only a note, because another finding warns about the messages that are
            // delivered twice.
            Some(right) if right > resumes_at && right > offset => {
                (ids::DELAY_OFFSET_BEHIND, Severity::Info)
            }
            _ => continue,
        };
        let mut facts = facts! {
            path = &path,
            level = queue.saturating_add(1),
            offset = offset,
            end = ends.max_offset,
            messages = pos_of(resumes_at.saturating_sub(right.unwrap_or(resumes_at))),
        };
        facts.extend(right.into_iter().flat_map(|right| facts! { right = right }));
        let place = Location::whole(&path, original.get(&path).map_or(0, |file| file.size()));
        findings.push(Finding::new(id, severity, Some(place), facts));
    }
    started.outcome.findings.extend(findings);
    Ok(())
}

/// Returns true if a stored delay offset cannot be right: it is after the end of its queue, it
/// follows a message that was not yet due, or it points to a message that was long overdue.
fn is_delay_offset_implausible(
    running: &RunningBroker<'_>,
    levels: &DelayLevels,
    queue: i32,
    offset: i64,
    last_write: Option<i64>,
) -> Result<bool, ReadError> {
    let ends = running.offset_range(topics::SCHEDULE, queue);
    let due_after_last_write = |offset: i64| {
        let due = early_delivery::due_time(running, levels, queue, offset)?;
        let both = due.zip(last_write).filter(|_| offset >= ends.min_offset);
        Ok::<_, ReadError>(both.map_or(0, |(due, time)| due.saturating_sub(time)))
    };
    Ok(offset > ends.max_offset
        || offset > 0 && due_after_last_write(offset.saturating_sub(1))? > TOLERANCE_MS
        || due_after_last_write(offset.max(ends.min_offset))?.saturating_add(TOLERANCE_MS) < 0)
}

/// Derives the correct offset of each delay queue in `correct_offsets` from the log. That is the
/// offset after the queue's last delivered message, or its first offset if none was delivered. A
/// queue without a message in the log keeps `None`.
fn derive_delay_offsets_from_log(
    original: &Store,
    correct_offsets: &mut BTreeMap<i32, Option<i64>>,
) -> Result<(), ReadError> {
    let mut waiting: BTreeMap<Vec<u8>, (i32, i64)> = BTreeMap::new();
    records::scan_log(original, RecordDetail::Fields, &mut |item| {
        let ScanItem::Record(record) = item else {
            return Ok(());
        };
        let key = property_value(record.properties, "UNIQ_KEY");
        let (queue, offset) = (record.stored.queue_id, record.stored.queue_offset);
        if !record.is_in_topic(topics::SCHEDULE) {
            if let Some((queue, offset)) = key.and_then(|key| waiting.remove(key)) {
                let next = correct_offsets.entry(queue).or_default();
                *next = (*next).max(Some(offset.saturating_add(1)));
            }
        } else if let Some(next) = correct_offsets.get_mut(&queue) {
            next.get_or_insert(offset);
            waiting.extend(key.map(|key| (key.to_vec(), (queue, offset))));
        }
        Ok(())
    })
}

/// Returns the repair that writes `delayOffset.json` with the correct offsets, as determined by
/// [`add_wrong_delay_offset_findings`].
pub(super) fn delay_offset_file_repair(
    store: &Store,
    outcome: &Outcome,
    release: SupportedRelease,
) -> Option<Repair> {
    let findings = outcome.findings.iter();
    let findings = findings.filter(|finding| finding.id.starts_with("delay-offset-"));
    let corrections = findings.filter_map(|finding| {
        let [level, offset, right] = ["level", "offset", "right"]
            .map(|name| finding.facts.get(name).and_then(Fact::as_number));
        level.zip(right).filter(|_| right != offset)
    });
    let corrections: Vec<(i64, i64)> = corrections.collect();
    corrections.first()?;
    let stored = config::read_delay_queue_offsets(store, release)
        .ok()?
        .into_iter();
    let stored = stored.map(|(queue, offset)| (i64::from(queue).saturating_add(1), offset));
    let levels: BTreeMap<i64, i64> = stored.chain(corrections).collect();
    let entries: Vec<String> = levels
        .iter()
        .map(|(level, offset)| format!("{level}:{offset}"))
        .collect();
    let text = format!("{{\n\t\"offsetTable\":{{{}\n\t}}\n}}", entries.join(","));
    let edit = Edit::Create {
        path: layout::delay_offset_file(),
        bytes: HexBytes(text.into_bytes()),
    };
    Some(Repair::new(ids::REPAIR_DELAY_OFFSETS_CORRECTED, vec![edit]))
}
