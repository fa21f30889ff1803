//! Clears the timer log's pointers to timed messages that no longer exist.

use super::log::{ScanMode, scan_file, timer_log_dir};
use super::recover::recover_files;
use crate::format::layout;
use crate::ids;
use crate::options::Settings;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::{pos_of, u64_of};
use storescope_bytes::store::ReadError;
use storescope_bytes::store::overlay::Overlay;
use storescope_model::Location;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;

/// The position of `offsetPy` in a record. `sizePy` follows it.
const POINTER_AT: i64 = 28;

/// Returns the repair that makes each record with one of the log `offsets` point to no bytes, so
/// that the timer skips it, and the location of the first. Returns `None` if there is none.
///
/// The offset only moves by one byte. It must stay near, because retention deletes a timer log file
/// by the offset in its last record.
pub(crate) fn clear_pointers(
    disk: &Overlay,
    settings: &Settings,
    offsets: &BTreeSet<i64>,
) -> Result<Option<(Location, Repair)>, ReadError> {
    if offsets.is_empty() {
        return Ok(None);
    }
    let startup_time = 0;
    let log = recover_files(disk, settings, startup_time)?.log;
    let (mut first, mut edits) = (None, Vec::new());
    for file in &log.files.files {
        let path = timer_log_dir().join(&layout::file_name(file.from));
        scan_file(&log, file, ScanMode::Written, |offset, record| {
            if offsets.contains(&record.offset_py) {
                let position = pos_of(offset.saturating_sub(file.from).saturating_add(POINTER_AT));
                let moved = record.offset_py.saturating_add(1).to_be_bytes();
                let empty = [&moved[..], &[0; 4]].concat();
                first.get_or_insert_with(|| Location::before(&path, position, u64_of(empty.len())));
                edits.push(Edit::write(path.clone(), position, empty));
            }
        })?;
    }
    Ok(first.map(|place| (place, Repair::new(ids::REPAIR_TIMER_RECORDS_CLEARED, edits))))
}
