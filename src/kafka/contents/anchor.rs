//! Uses a segment's offset index to find a batch boundary near a byte position, so that inspecting
//! one batch does not read all earlier ones.

use super::index_file::{IndexFileKind, written_entry_count};
use super::next_batch::IntactBatchFinder;
use crate::kafka::format::index::OFFSET_ENTRY;
use crate::kafka::format::layout;
use crate::store::{ReadAt, ReadError, Store, StorePath};

/// Returns a batch boundary at or before `position`, from which a scan can start. That is the
/// nearest indexed position if an intact batch begins there, and otherwise the start of the file.
pub(crate) fn indexed_batch_start(
    store: &Store,
    log_path: &StorePath,
    position: u64,
) -> Result<u64, ReadError> {
    let Some(stem) = log_path.as_str().strip_suffix(layout::LOG) else {
        return Ok(0);
    };
    let index_path = StorePath::new(&format!("{stem}{}", layout::INDEX));
    let (Some(log_file), Some(index)) = (store.get(log_path), store.get(&index_path)) else {
        return Ok(0);
    };
    let complete_entries = index.size() / OFFSET_ENTRY;
    let written_entries = written_entry_count(store, &index_path, IndexFileKind::Offsets)?;
    let nearest = floor_position(&**index, written_entries.min(complete_entries), position)
        .map_err(|error| error.in_file(index_path.as_str()))?;
    // The index may be corrupt or stale, so its answer is verified.
    let batch = IntactBatchFinder::new(&**log_file, log_path).intact_batch_at(nearest)?;
    Ok(if batch.is_some() { nearest } else { 0 })
}

/// Finds the last log position at or before `position` in the first `entry_count` entries, by
/// binary search. Position 0 counts as indexed, because the first batch needs no entry.
fn floor_position(index: &dyn ReadAt, entry_count: u64, position: u64) -> Result<u64, ReadError> {
    let mut low = 0;
    let mut high = entry_count;
    let mut nearest = 0;
    while low < high {
        let middle = low.midpoint(high);
        let indexed = position_in_entry(index, middle)?;
        if indexed <= position {
            nearest = indexed;
            low = middle.saturating_add(1);
        } else {
            high = middle;
        }
    }
    Ok(nearest)
}

/// Reads the log position from an offset index entry, where it follows the relative offset.
fn position_in_entry(index: &dyn ReadAt, entry_number: u64) -> Result<u64, ReadError> {
    const RELATIVE_OFFSET_BYTES: u64 = 4;
    let entry_start = entry_number.saturating_mul(OFFSET_ENTRY);
    let mut bytes = [0; 4];
    index.read_exact_at(
        entry_start.saturating_add(RELATIVE_OFFSET_BYTES),
        &mut bytes,
    )?;
    Ok(u32::from_be_bytes(bytes).into())
}
