//! Finds and clears the timer log records that lead to something other than a timed message.
//!
//! The timer log points into the commit log by offset and size. If the timed message there is gone,
//! a filler or a newer message can take its place. `TimerMessageStore#convertMessage` throws for a
//! record without `REAL_QID`, and the timer retries it forever. It skips only what it cannot
//! decode.

use super::deliver::TimerActivity;
use super::log::{ScanMode, scan_file, timer_log_dir};
use super::messages::{TIMER_QUEUE, read_scheduled};
use super::recover::TimerStore;
use crate::decode::num::pos_of;
use crate::facts;
use crate::model::edit::Edit;
use crate::model::finding::Hazard;
use crate::model::result::claim::contradiction;
use crate::model::result::plan::Repair;
use crate::model::{Finding, Location, Outcome, Scope, Severity};
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::format::consume_queue::Unit;
use crate::rocketmq::format::layout;
use crate::rocketmq::ids;
use crate::rocketmq::startup::TIMER_TOPIC;
use crate::store::{ReadError, Store, read_range};
use std::collections::{BTreeMap, BTreeSet};

/// The position of `offsetPy` in a record, and its size together with `sizePy`.
const POINTER_AT: i64 = 28;
const POINTER_BYTES: u64 = 12;

/// Reports the records at which the timer would stop. The places of its hazard are their pointers.
pub(super) fn foreign_record_finding(
    timer: &TimerStore,
    running: &RunningBroker<'_>,
    activity: &TimerActivity,
) -> Result<Option<Finding>, ReadError> {
    let entries = activity.dequeued.messages.iter();
    let pending = entries.map(|entry| (entry.queue_entry.offset, entry.queue_entry));
    let mut foreign = BTreeSet::new();
    for pointer in absent_from_queue(running, pending.collect())? {
        let message = read_scheduled(running, pointer)?;
        if message.is_some_and(|message| !message.properties.has_target_queue) {
            foreign.insert(pointer.offset);
        }
    }
    let Some(first) = foreign.first().copied() else {
        return Ok(None);
    };
    let mut places = Vec::new();
    for file in &timer.log.files.files {
        let path = timer_log_dir().join(&layout::file_name(file.from));
        scan_file(&timer.log, file, ScanMode::Written, |offset, record| {
            if foreign.contains(&record.offset_py) {
                let position = offset.saturating_sub(file.from).saturating_add(POINTER_AT);
                places.push(Location::before(&path, pos_of(position), POINTER_BYTES));
            }
        })?;
    }
    let facts = facts! { n = foreign.len(), offset = first };
    let place = places.first().cloned();
    let mut finding = Finding::new(ids::TIMER_FOREIGN_RECORD, Severity::Warning, place, facts);
    finding.hazard = Some(Hazard {
        releases: super::findings::releases_with_timer_wheel(|_| true),
        places,
        ..Hazard::default()
    });
    Ok(Some(finding.about(Scope::message_at(first))))
}

/// Returns those `pending` pointers that the timer's queue does not have. Reading that queue costs
/// far less than reading every waiting message.
fn absent_from_queue(
    running: &RunningBroker<'_>,
    pending: BTreeMap<i64, Unit>,
) -> Result<Vec<Unit>, ReadError> {
    let queue = running.offset_range(TIMER_TOPIC, TIMER_QUEUE);
    let offset_at = |number| {
        let entry = running.unit(TIMER_TOPIC, TIMER_QUEUE, number);
        entry.map(|entry| entry.map(|entry| entry.offset))
    };
    let mut next = queue.min_offset;
    let mut absent = Vec::new();
    for (offset, pointer) in pending {
        if offset_at(next)? != Some(offset) {
            let is_reached = |number| Ok(offset_at(number)? >= Some(offset));
            next = running.first_offset_where((next, queue.max_offset), is_reached)?;
            if offset_at(next)? != Some(offset) {
                absent.push(pointer);
                continue;
            }
        }
        next = next.saturating_add(1);
    }
    Ok(absent)
}

/// Returns the repair that makes each such record point to no bytes, so that the timer skips it.
///
/// The offset only moves into the foreign record. It must stay near, because retention deletes a
/// timer log file by the offset in its last record.
pub(super) fn foreign_record_repair(
    store: &Store,
    outcome: &Outcome,
) -> Result<Option<Repair>, ReadError> {
    let finding = contradiction(&outcome.findings, &[ids::TIMER_FOREIGN_RECORD]);
    let hazard = finding.and_then(|finding| finding.hazard.as_ref());
    let mut edits = Vec::new();
    for place in hazard.iter().flat_map(|hazard| &hazard.places) {
        let Some(file) = store.get(&place.file) else {
            continue;
        };
        let pointer = read_range(
            &**file,
            place.offset..place.offset.saturating_add(POINTER_BYTES),
        )
        .map_err(|error| error.in_file(place.file.as_str()))?;
        if let Some(offset) = pointer.first_chunk().copied().map(i64::from_be_bytes) {
            let empty = [&offset.saturating_add(1).to_be_bytes()[..], &[0; 4]].concat();
            edits.push(Edit::write(place.file.clone(), place.offset, empty));
        }
    }
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_TIMER_RECORDS_CLEARED, edits)))
}
