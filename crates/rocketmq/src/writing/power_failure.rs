//! Determines which written bytes a power failure could lose.
//!
//! The commit log is flushed every 500 ms or before each acknowledgement, queues every second, and
//! an index file when it is full (`CommitLog.FlushRealTimeService`, `FlushConsumeQueueService`,
//! `IndexService`). The checkpoint is always flushed and records the store times up to which log
//! and queues are safe. A clean shutdown flushes everything.
//!
//! In two cases the checkpoint can claim data that is not yet flushed: the filler at the end of a
//! log file carries the time of the next file's first message, and in 4.9 and 5.1 a full index file
//! checkpoints queue entries that were only dispatched. The simulation treats that data as flushed,
//! which is one of the possible outcomes of a real failure.
//!
//! [`storescope_model::lab_action::SurvivingPages`] decides which unflushed pages survive. The
//! index is treated as flushed, so it can be ahead of the log, as it can after a real failure.

use crate::contents::inspect;
use crate::format::checkpoint::{Checkpoint, parse_checkpoint};
use crate::format::consume_queue::{UNIT_U64, parse_queue_entry};
use crate::format::layout::{self, FileRole, Layout};
use crate::options::Settings;
use storescope_bytes::decode::field_names;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::decode::{Cursor, FieldTree, Value};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, Store};
use storescope_model::Location;
use storescope_model::lab_action::UnflushedRange;

/// Returns the log and queue ranges that may be unflushed, starting from the message at
/// `location`. There are none after a clean shutdown.
pub fn unflushed_ranges(
    store: &Store,
    location: &Location,
    settings: &Settings,
) -> Result<Vec<UnflushedRange>, ReadError> {
    let layout = Layout::of(store);
    let FileRole::CommitLog {
        start: Some(message_file_start),
    } = layout.role(&location.file)
    else {
        return Ok(Vec::new());
    };
    if store.get(&layout::abort_file()).is_none() {
        return Ok(Vec::new());
    }
    let record = inspect::fields(store, location, settings)?;
    let Some(store_time) = store_time_of(&record) else {
        return Ok(Vec::new());
    };
    // The checkpoint holds the store times up to which the log and the queues were flushed.
    let checkpoint = read_checkpoint(store)?;
    let is_log_unflushed = store_time > checkpoint.physic_msg_timestamp;
    let is_queue_unflushed = store_time > checkpoint.logics_msg_timestamp;
    let log_offset = message_file_start.saturating_add(long_of(record.start));
    let mut ranges = Vec::new();
    for (path, role) in layout.files() {
        let Some(file) = store.get(path) else {
            continue;
        };
        let in_file = |error: ReadError| error.in_file(path.as_str());
        let from = match role {
            FileRole::CommitLog { start: Some(start) } if is_log_unflushed => {
                pos_of(log_offset.saturating_sub(*start)).min(file.size())
            }
            FileRole::Queue { .. } if is_queue_unflushed => {
                first_entry_position_from_offset(&**file, log_offset).map_err(in_file)?
            }
            _ => continue,
        };
        let to = end_of_data(&**file, from).map_err(in_file)?;
        if from < to {
            ranges.push(UnflushedRange {
                file: path.clone(),
                from,
                to,
                is_log: matches!(role, FileRole::CommitLog { .. }),
                grows: false,
            });
        }
    }
    Ok(ranges)
}

fn store_time_of(record: &FieldTree) -> Option<i64> {
    let row = record
        .rows
        .iter()
        .find(|row| row.name == field_names::STORE_TIMESTAMP)?;
    match row.value {
        Value::Time(time) => Some(time),
        _ => None,
    }
}

/// Reads the checkpoint. A missing or short file gives all zeros.
fn read_checkpoint(store: &Store) -> Result<Checkpoint, ReadError> {
    let path = layout::checkpoint_file();
    let Some(file) = store.get(&path) else {
        return Ok(Checkpoint::default());
    };
    let mut bytes = [0; 48];
    if file.size() >= 48 {
        file.read_exact_at(0, &mut bytes)
            .map_err(|error| error.in_file(path.as_str()))?;
    }
    Ok(parse_checkpoint(&mut Cursor::whole(&bytes), &mut ()).unwrap_or_default())
}

/// Returns the file position of the first queue entry that points at or after log offset `from`.
/// Entries are in log order.
fn first_entry_position_from_offset(file: &dyn ReadAt, from: i64) -> Result<u64, ReadError> {
    let (mut low, mut high) = (0, end_of_data(file, 0)?.div_ceil(UNIT_U64));
    while low < high {
        let middle = low.midpoint(high);
        let mut bytes = [0; 20];
        let at = middle.saturating_mul(UNIT_U64);
        if at.saturating_add(UNIT_U64) <= file.size() {
            file.read_exact_at(at, &mut bytes)?;
        }
        match parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()) {
            Ok(unit) if unit.offset < from => low = middle.saturating_add(1),
            _ => high = middle,
        }
    }
    Ok(low.saturating_mul(UNIT_U64).min(file.size()))
}
