//! Uses a segment's offset index to find a batch boundary near a byte position, so that inspecting
//! one batch does not read all earlier ones.

use super::index_file::{IndexFileKind, written_entry_count};
use crate::format::index::OFFSET_ENTRY;
use crate::format::layout;
use crate::startup::batches::LocatedBatchHeader;
use crate::survey::next_batch::IntactBatchFinder;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

/// Returns a batch boundary at or before `position`, from which a scan can start. That is the
/// nearest indexed position if an intact batch begins there, and otherwise the start of the file.
pub(crate) fn indexed_batch_start(
    store: &Store,
    log_path: &StorePath,
    position: u64,
) -> Result<u64, ReadError> {
    let batch = last_indexed_batch(store, log_path, &|_, indexed| indexed <= position)?;
    Ok(batch.map_or(0, |batch| batch.position))
}

/// Like [`indexed_batch_start`], for a batch that begins before `offset`.
pub(crate) fn indexed_batch_before(
    store: &Store,
    log_path: &StorePath,
    base_offset: i64,
    offset: i64,
) -> Result<u64, ReadError> {
    let is_before = |relative, _| base_offset.saturating_add(relative) < offset;
    let batch = last_indexed_batch(store, log_path, &is_before)?;
    Ok(batch
        .filter(|batch| batch.offset < offset)
        .map_or(0, |batch| batch.position))
}

/// Returns the batch of the last index entry whose relative offset and position `is_before`
/// accepts, if that batch is intact.
fn last_indexed_batch(
    store: &Store,
    log_path: &StorePath,
    is_before: &dyn Fn(i64, u64) -> bool,
) -> Result<Option<LocatedBatchHeader>, ReadError> {
    let Some(stem) = log_path.as_str().strip_suffix(layout::LOG) else {
        return Ok(None);
    };
    let index_path = StorePath::new(&format!("{stem}{}", layout::INDEX));
    let (Some(log_file), Some(index)) = (store.get(log_path), store.get(&index_path)) else {
        return Ok(None);
    };
    let complete_entries = index.size() / OFFSET_ENTRY;
    let written_entries = written_entry_count(store, &index_path, IndexFileKind::Offsets)?;
    let nearest = floor_position(&**index, written_entries.min(complete_entries), is_before)
        .map_err(|error| error.in_file(index_path.as_str()))?;
    // The index may be corrupt or stale, so its answer is verified.
    IntactBatchFinder::new(&**log_file, log_path).intact_batch_at(nearest)
}

/// Finds the last log position that `is_before` accepts in the first `entry_count` entries, by
/// binary search. Position 0 counts as indexed, because the first batch needs no entry.
fn floor_position(
    index: &dyn ReadAt,
    entry_count: u64,
    is_before: &dyn Fn(i64, u64) -> bool,
) -> Result<u64, ReadError> {
    let mut low = 0;
    let mut high = entry_count;
    let mut nearest = 0;
    while low < high {
        let middle = low.midpoint(high);
        let mut entry = [[0; 4]; 2];
        index.read_exact_at(
            middle.saturating_mul(OFFSET_ENTRY),
            entry.as_flattened_mut(),
        )?;
        let [relative_offset, indexed] = entry.map(u32::from_be_bytes);
        if is_before(relative_offset.into(), indexed.into()) {
            nearest = indexed.into();
            low = middle.saturating_add(1);
        } else {
            high = middle;
        }
    }
    Ok(nearest)
}
