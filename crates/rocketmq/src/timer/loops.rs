//! Repairs the timer log records whose link does not lead to an earlier record.
//!
//! A startup with a [dangling slot](super::dangling) links the slot's next record to an offset at
//! which a later record is then written. `TimerMessageStore#dequeue` follows such links until the
//! heap is full. The records that the link once led to are lost, so it can only be removed.

use super::log::{ScanMode, TimerLog, scan_file, timer_log_dir};
use crate::format::layout;
use crate::ids;
use crate::options::Settings;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Outcome;
use storescope_model::edit::Edit;
use storescope_model::result::claim::contradiction;
use storescope_model::result::plan::Repair;

/// The position of `prevPos` in a record.
const LINK_AT: i64 = 4;
/// The link of the oldest record of a slot.
const NO_LINK: i64 = -1;

/// Returns the repair that removes every link that leads forward, if the timer would loop.
pub(super) fn loop_repair(
    store: &Store,
    outcome: &Outcome,
    settings: &Settings,
) -> Result<Option<Repair>, ReadError> {
    if contradiction(&outcome.findings, &[ids::HAZARD_TIMER_CIRCLE]).is_none() {
        return Ok(None);
    }
    let log = TimerLog::load(
        Overlay::over(store),
        settings.timer.mapped_file_size_timer_log,
    );
    let mut edits = Vec::new();
    for file in &log.files.files {
        scan_file(&log, file, ScanMode::FindEnd, |offset, record| {
            if record.prev_pos >= offset {
                edits.push(Edit::write(
                    timer_log_dir().join(&layout::file_name(file.from)),
                    pos_of(offset.saturating_sub(file.from).saturating_add(LINK_AT)),
                    NO_LINK.to_be_bytes().into(),
                ));
            }
        })?;
    }
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_TIMER_LOOP_ENDED, edits)))
}
