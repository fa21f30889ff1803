//! Uses a segment's offset index to find a batch boundary near a byte position, so that inspecting
//! one batch does not read all earlier ones.

use super::index_file::{IndexFileKind, written_entry_count};
use super::next_batch::IntactBatchFinder;
use crate::kafka::format::index::OFFSET_ENTRY;
use crate::kafka::format::layout;
use crate::store::{ReadError, Store, StorePath};

/// Returns the last indexed position at or before `position` if a valid batch begins there, and
/// otherwise 0.
pub(crate) fn indexed_batch_start(
    store: &Store,
    log: &StorePath,
    position: u64,
) -> Result<u64, ReadError> {
    let Some(stem) = log.as_str().strip_suffix(layout::LOG) else {
        return Ok(0);
    };
    let path = StorePath::new(&format!("{stem}{}", layout::INDEX));
    let (Some(file), Some(index)) = (store.get(log), store.get(&path)) else {
        return Ok(0);
    };
    let capacity = index.size().checked_div(OFFSET_ENTRY).unwrap_or(0);
    let (mut low, mut high) = (
        0,
        written_entry_count(store, &path, IndexFileKind::Offsets)?.min(capacity),
    );
    let mut nearest = 0;
    while low < high {
        let middle = low.midpoint(high);
        let mut bytes = [0; 4];
        let at = middle.saturating_mul(OFFSET_ENTRY).saturating_add(4);
        index
            .read_exact_at(at, &mut bytes)
            .map_err(|error| error.in_file(path.as_str()))?;
        let named = u64::from(u32::from_be_bytes(bytes));
        if named <= position {
            nearest = named;
            low = middle.saturating_add(1);
        } else {
            high = middle;
        }
    }
    let begins = IntactBatchFinder::new(&**file, log).intact_batch_at(nearest)?;
    Ok(if begins.is_some() { nearest } else { 0 })
}
