//! Determines what a power failure can lose. Unless `flush.messages` or `flush.ms` is set, Kafka
//! flushes a segment only when it rolls (`UnifiedLog#roll`, `#flush`). The recovery point records
//! how far it flushed, and its checkpoint is itself flushed. A clean shutdown flushes everything.
//!
//! Each partition is flushed independently, so the other partitions are assumed to be fully on
//! disk.
//!
//! [`storescope_model::lab_action::SurvivingPages`] decides which unflushed pages survive. Indexes
//! are assumed to be on disk, because recovering a segment rebuilds them.

use crate::format::checkpoint::{self, offset_entry};
use crate::format::layout;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, read_small_file};
use crate::startup::disks;
use crate::startup::none_if_thrown;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::lab_action::UnflushedRange;

/// Returns the byte ranges from the batch at `location` to the end of its partition. Returns
/// nothing if there is no batch, or if a clean shutdown or the recovery point shows that it is
/// flushed.
pub fn unflushed_ranges(
    store: &Store,
    location: &Location,
) -> Result<Vec<UnflushedRange>, ReadError> {
    let is_segment = |path: &StorePath| path.name().ends_with(layout::LOG);
    let had_clean_shutdown = disks::was_closed_cleanly(store, &location.file.parent());
    if had_clean_shutdown || !is_segment(&location.file) {
        return Ok(Vec::new());
    }
    let Some(selected_batch) = batch_at(store, location)? else {
        return Ok(Vec::new());
    };
    let dir = location.file.parent();
    let recovery_point = recovery_point(store, &dir)?;
    let last_offset = selected_batch.last_offset(&location.file);
    if last_offset.is_ok_and(|offset| offset < recovery_point) {
        return Ok(Vec::new());
    }
    let is_unflushed = |batch: &LocatedBatchHeader| batch.offset >= selected_batch.offset;
    let mut ranges = Vec::new();
    for (path, file) in store.files() {
        if is_segment(path)
            && path.parent() == dir
            && let Some(batch) = first_matching_batch(&**file, path, is_unflushed)?
        {
            ranges.push(UnflushedRange {
                file: path.clone(),
                from: batch.position,
                to: file.size(),
                is_log: true,
                grows: true,
            });
        }
    }
    Ok(ranges)
}

/// Returns the batch that contains the first byte of `location`.
fn batch_at(store: &Store, location: &Location) -> Result<Option<LocatedBatchHeader>, ReadError> {
    let Some(file) = store.get(&location.file) else {
        return Ok(None);
    };
    first_matching_batch(&**file, &location.file, |batch| {
        batch.end() > location.offset
    })
}

/// Returns the first batch of a segment that satisfies `is_wanted`.
fn first_matching_batch(
    file: &dyn ReadAt,
    path: &StorePath,
    is_wanted: impl Fn(&LocatedBatchHeader) -> bool,
) -> Result<Option<LocatedBatchHeader>, ReadError> {
    let mut batches = BatchReader::new(file, path, 0, file.size());
    while let Some(batch) = none_if_thrown(batches.next())?.flatten() {
        if is_wanted(&batch) {
            return Ok(Some(batch));
        }
    }
    Ok(None)
}

/// Returns the checkpointed recovery point of a partition, or 0 if it has none.
fn recovery_point(store: &Store, folder: &StorePath) -> Result<i64, ReadError> {
    let Some(file) = store.get(&StorePath::new(layout::RECOVERY_POINTS)) else {
        return Ok(0);
    };
    let points = checkpoint::entries(&read_small_file(&**file)?, offset_entry).unwrap_or_default();
    let mut points = points.into_iter();
    let own =
        points.find(|(topic, partition, _)| format!("{topic}-{partition}") == folder.as_str());
    Ok(own.map_or(0, |(_, _, offset)| offset))
}
