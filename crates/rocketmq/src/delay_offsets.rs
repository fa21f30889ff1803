//! Compares `delayOffset.json` with the deliveries that the commit log shows, and builds a repair
//! that corrects the file.
//!
//! The broker delivers each delay level in order, and stores a delivered message again under its
//! real topic with the same id and content. The right offset of a level is therefore the one after
//! the last message that has such a copy. Finding it takes a scan of the log, so the scan is made
//! only for levels whose stored offset is implausible.
//!
//! Source: `ScheduleMessageService#executeOnTimeUp`, `#correctDelayOffset` (since 4.9.2).

use super::analysis::losses::identity::{MessageForm, WaitingMessages, may_follow_staged_message};
use super::analysis::losses::log_search::LogSearch;
use super::contents::running::RunningBroker;
use super::early_delivery;
use super::format::{layout, topics};
use super::options::Settings;
use super::records::{self, RecordDetail, ScanItem};
use super::redelivery::are_delay_offsets_lost;
use super::release::{Release, SupportedRelease};
use super::startup::metadata::config;
use super::startup::record::delay_levels::DelayLevels;
use crate::ids;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryResult;
use storescope_model::contents::consumer_offsets::LogEnds;
use storescope_model::edit::{Edit, HexBytes};
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Finding, Location, Outcome, Severity};

/// How far the delivery progress in `delayOffset.json` may be from the last write to the log. The
/// broker saves the file every 10 seconds, so a crash cannot explain a much larger difference.
const TOLERANCE_MS: i64 = 60_000;

/// Adds a finding to the recovery outcome for each delay level whose offset in `delayOffset.json`
/// is wrong. Adds none if the broker does not start serving, or if the input lacks `config/`.
pub(super) fn add_wrong_delay_offset_findings(
    original: &Store,
    recovery: &mut RecoveryResult,
    release: &Release,
    settings: &Settings,
) -> Result<(), ReadError> {
    let Some(running) = RunningBroker::new(recovery, release) else {
        return Ok(());
    };
    if !running.serves || !layout::has_config(original) {
        return Ok(());
    }
    let stored_offsets = config::read_delay_queue_offsets(original, release.known)?;
    let suspects = suspect_delay_queues(&running, &recovery.outcome, settings, &stored_offsets)?;
    let correct_offsets = derive_delay_offsets_from_log(original, &running, &suspects)?;

    // A queue that was not checked against the log can still have an offset past its end.
    let unchecked_queues = stored_offsets
        .keys()
        .filter(|queue_id| !correct_offsets.contains_key(queue_id));
    let mut findings = Vec::new();
    for &queue_id in correct_offsets.keys().chain(unchecked_queues) {
        let offsets = DelayQueueOffsets {
            queue_id,
            stored: stored_offsets.get(&queue_id).copied().unwrap_or(0),
            delivered: correct_offsets.get(&queue_id).copied(),
            range: running.offset_range(topics::SCHEDULE, queue_id),
        };
        findings.extend(offsets.finding(original, release));
    }
    recovery.outcome.findings.extend(findings);
    Ok(())
}

/// Returns the ids of the delay queues whose stored offset must be checked against the log.
fn suspect_delay_queues(
    running: &RunningBroker<'_>,
    outcome: &Outcome,
    settings: &Settings,
    stored_offsets: &BTreeMap<i32, i64>,
) -> Result<Vec<i32>, ReadError> {
    // Truncation removes delivered messages and shortens queues, so `delayOffset.json` cannot be
    // checked until the log is repaired.
    if outcome.ledger.cut_readable.bytes > 0 || outcome.counts.queue_entries_cut > 0 {
        return Ok(Vec::new());
    }
    let is_file_lost = are_delay_offsets_lost(outcome);
    let last_write = running.last_write(outcome)?;
    let levels = DelayLevels::parse_until_error(&settings.message_delay_level);
    let mut suspects = Vec::new();
    for queue in running
        .queues()
        .filter(|queue| queue.topic == topics::SCHEDULE)
    {
        let offset = stored_offsets.get(&queue.id).copied().unwrap_or(0);
        if is_file_lost
            || is_delay_offset_implausible(running, &levels, queue.id, offset, last_write)?
        {
            suspects.push(queue.id);
        }
    }
    Ok(suspects)
}

/// The delivery progress of one delay queue.
struct DelayQueueOffsets {
    queue_id: i32,
    /// The offset in `delayOffset.json`.
    stored: i64,
    /// The offset after the last delivered message, if the queue was checked against the log.
    delivered: Option<i64>,
    range: LogEnds,
}

impl DelayQueueOffsets {
    /// Returns a finding if the stored offset makes the broker stall, skip messages or repeat them.
    fn finding(&self, original: &Store, release: &Release) -> Option<Finding> {
        let Self { stored, range, .. } = self;
        let resume_offset = range.max_offset.min(*stored).max(range.min_offset);
        // Since 4.9.2 the broker corrects an offset that is past the end of its queue.
        let is_stuck = *stored > range.max_offset && !release.is_since("4.9.2");
        let skipped_messages = self
            .delivered
            .map_or(0, |next| pos_of(resume_offset.saturating_sub(next)));
        // The file is at fault only if its own offset is too low, and not merely the queue's end.
        let repeats_messages = self.delivered > Some(resume_offset.max(*stored));
        let (id, severity) = if is_stuck {
            (ids::DELAY_OFFSET_STUCK, Severity::Warning)
        } else if skipped_messages > 0 {
            (ids::DELAY_OFFSET_AHEAD, Severity::Warning)
        } else if repeats_messages {
            // This is only a note, because another finding warns about the duplicates.
            (ids::DELAY_OFFSET_BEHIND, Severity::Info)
        } else {
            return None;
        };
        let path = layout::delay_offset_file();
        let mut facts = facts! {
            path = &path,
            level = self.queue_id.saturating_add(1),
            offset = *stored,
            end = range.max_offset,
            messages = skipped_messages,
        };
        if let Some(delivered) = self.delivered {
            facts.extend(facts! { right = delivered });
        }
        let location = Location::whole(&path, original.get(&path).map_or(0, |file| file.size()));
        Some(Finding::new(id, severity, Some(location), facts))
    }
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

/// Derives the correct offset of each given delay queue from the log. That is the offset after the
/// queue's last delivered message, or its first offset if none was delivered. A queue without a
/// message in the log has nothing left to deliver, so it gets its end offset.
fn derive_delay_offsets_from_log(
    original: &Store,
    running: &RunningBroker<'_>,
    queue_ids: &[i32],
) -> Result<BTreeMap<i32, i64>, ReadError> {
    if queue_ids.is_empty() {
        return Ok(BTreeMap::new());
    }
    let next_offsets = NextDelayOffsets.run(original)?;
    let end_of = |id| running.offset_range(topics::SCHEDULE, id).max_offset;
    let offset_of = |id| next_offsets.get(&id).copied().unwrap_or_else(|| end_of(id));
    Ok(queue_ids.iter().map(|&id| (id, offset_of(id))).collect())
}

/// Searches for the next offset to deliver in each delay queue that has a message in the log.
#[derive(PartialEq)]
struct NextDelayOffsets;

impl LogSearch for NextDelayOffsets {
    type Found = BTreeMap<i32, i64>;

    fn scan(&self, store: &Store) -> Result<Self::Found, ReadError> {
        let mut next_offsets = BTreeMap::new();
        // The queue id and offset of each delayed message whose copy has not been seen yet.
        let mut waiting = WaitingMessages::<(i32, i64)>::default();
        records::scan_log(store, RecordDetail::Staged, &mut |item| {
            let ScanItem::Record(record) = item else {
                return Ok(());
            };
            if record.is_in_topic(topics::SCHEDULE) {
                let (queue_id, offset) = (record.stored.queue_id, record.stored.queue_offset);
                next_offsets.entry(queue_id).or_insert(offset);
                if let Some(form) = MessageForm::of(&record) {
                    waiting.insert(form, record.offset, (queue_id, offset));
                }
            } else if !waiting.is_empty()
                && may_follow_staged_message(&record)
                && let Some(form) = MessageForm::of(&record)
                && let Some((queue_id, delivered)) = waiting.take_predecessor(&form)
                && let Some(next) = next_offsets.get_mut(&queue_id)
            {
                *next = delivered.saturating_add(1).max(*next);
            }
            Ok(())
        })?;
        Ok(next_offsets)
    }
}

/// Returns the [`corrected_file`], if the stored one is lost or skips messages.
pub(super) fn delay_offset_file_repair(
    store: &Store,
    outcome: &Outcome,
    release: SupportedRelease,
) -> Option<Repair> {
    corrected_file(store, outcome, release).filter(|_| !only_lags(outcome))
}

/// Returns the repair that writes `delayOffset.json` with the correct offsets, as determined by
/// [`add_wrong_delay_offset_findings`]. Returns `None` if no offset needs correcting, or if
/// reading the file fails.
pub(super) fn corrected_file(
    store: &Store,
    outcome: &Outcome,
    release: SupportedRelease,
) -> Option<Repair> {
    let corrections: Vec<(i64, i64)> = outcome
        .findings
        .iter()
        .filter_map(corrected_level_and_offset)
        .collect();
    if corrections.is_empty() {
        return None;
    }
    // The store records a failed read, which is reported as a finding of its own.
    let stored_offsets = config::read_delay_queue_offsets(store, release).ok()?;
    // The file is keyed by delay level, which is one more than the queue id.
    let mut offsets_by_level: BTreeMap<i64, i64> = stored_offsets
        .into_iter()
        .map(|(queue_id, offset)| (i64::from(queue_id).saturating_add(1), offset))
        .collect();
    offsets_by_level.extend(corrections);
    // The text is built by hand, because the broker's format has unquoted numeric keys.
    let entries: Vec<String> = offsets_by_level
        .iter()
        .map(|(level, offset)| format!("{level}:{offset}"))
        .collect();
    let json = format!("{{\n\t\"offsetTable\":{{{}\n\t}}\n}}", entries.join(","));
    let edit = Edit::Create {
        path: layout::delay_offset_file(),
        bytes: HexBytes(json.into_bytes()),
    };
    Some(Repair::new(ids::REPAIR_DELAY_OFFSETS_CORRECTED, vec![edit]))
}

/// Returns true if `delayOffset.json` is intact, and skips no message. The broker then only repeats
/// deliveries, as it does after any crash or on a slave, which is no reason to hold it back.
fn only_lags(outcome: &Outcome) -> bool {
    let path = layout::delay_offset_file();
    let is_fault = |finding: &Finding| {
        let is_about_file = finding.place.as_ref().is_some_and(|it| it.file == path);
        is_about_file && finding.is_serious() && finding.id != ids::HAZARD_DELAYED_TWICE
    };
    !are_delay_offsets_lost(outcome) && !outcome.findings.iter().any(is_fault)
}

/// Returns the delay level and its correct offset, if `finding` says that the stored one differs.
fn corrected_level_and_offset(finding: &Finding) -> Option<(i64, i64)> {
    if !matches!(
        finding.id.as_str(),
        ids::DELAY_OFFSET_AHEAD | ids::DELAY_OFFSET_BEHIND | ids::DELAY_OFFSET_STUCK
    ) {
        return None;
    }
    let number = |name| finding.facts.get(name).and_then(Fact::as_number);
    let level = number("level")?;
    let correct = number("right")?;
    (number("offset") != Some(correct)).then_some((level, correct))
}
