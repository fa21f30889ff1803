//! Finds and repairs the wheel slots that point past the end of the timer log.
//!
//! `TimerFlushService` flushes the timer log first and the wheel afterwards, while messages keep
//! arriving. After a power failure, the wheel can therefore refer to records that the log has lost.
//! Recovery corrects a slot only if one of its records has survived. Any other slot keeps its
//! pointer, and new records are then written at that offset. `TimerMessageStore#dequeue` follows
//! the pointer into the list of another slot, and delivers those messages at the wrong time. If the
//! links form a cycle, it follows them until the heap is full.

use super::recover::{self, TimerFiles};
use super::wheel::TimerWheel;
use crate::format::timer::WheelSlot;
use crate::ids;
use crate::options::Settings;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Outcome;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;

/// The id of the finding that slots still point past the end of the timer log after recovery.
pub(crate) const DANGLING_SLOTS: &str = ids::HAZARD_TIMER_DANGLING;

/// Returns the slots that are due at or after `from_ms` and whose newest record is not before the
/// timer log offset `end`, with their times.
pub(super) fn dangling_slots(wheel: &TimerWheel, from_ms: i64, end: i64) -> Vec<(i64, WheelSlot)> {
    let mut slots = wheel.slots_from(from_ms);
    slots.retain(|(_, slot)| slot.last_pos >= end);
    slots
}

/// Returns the repair that points each dangling slot at its newest surviving record, or empties it.
/// The timer resumes its queue after the last record of its log, so it schedules the messages of
/// the lost records again.
pub(super) fn dangling_slot_repair(
    store: &Store,
    outcome: &Outcome,
    settings: &Settings,
    has_no_backup: bool,
) -> Result<Option<Repair>, ReadError> {
    let mut findings = outcome.findings.iter();
    if !findings.any(|finding| finding.id == DANGLING_SLOTS) {
        return Ok(None);
    }
    // A later startup would skip old slots. The time 0 makes the repair valid for any startup time.
    let startup_time = 0;
    let TimerFiles {
        mut wheel,
        log,
        curr_read_time_ms,
        process_offset,
        ..
    } = recover::recover_files(&Overlay::over(store), settings, startup_time)?;
    // Without any record, the timer resumes at its checkpoint instead. Only a restored log then
    // brings the messages of these slots back, so they are emptied only if there is none.
    if log.files.files.is_empty() && !has_no_backup {
        return Ok(None);
    }
    let dangling = dangling_slots(&wheel, curr_read_time_ms, process_offset);
    if dangling.is_empty() {
        return Ok(None);
    }
    // Replay the surviving records, so that each slot points to its newest one.
    if let Some(oldest_record) = dangling.iter().map(|(_, slot)| slot.first_pos).min()
        && oldest_record < process_offset
    {
        recover::revise_slots_from(&log, &mut wheel, oldest_record)?;
    }
    let edits: Vec<Edit> = dangling
        .iter()
        .map(|(time, _)| slot_edit(&wheel, *time, process_offset))
        .collect();
    Ok(Some(Repair::new(ids::REPAIR_TIMER_SLOTS_CLEARED, edits)))
}

/// Returns the edit that writes the slot for `time` to the wheel file. The slot is emptied unless
/// its newest record is before `log_end`, the end of the timer log.
fn slot_edit(wheel: &TimerWheel, time: i64, log_end: i64) -> Edit {
    let surviving = wheel.slot(time).filter(|slot| slot.last_pos < log_end);
    let slot = surviving.unwrap_or_default();
    let fields = [slot.delayed_time, slot.first_pos, slot.last_pos];
    Edit::write(
        recover::wheel_file(),
        wheel.file_offset(time),
        fields.into_iter().flat_map(i64::to_be_bytes).collect(),
    )
}
