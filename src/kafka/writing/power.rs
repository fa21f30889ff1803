//! Determines what a power failure can lose. Unless `flush.messages` or `flush.ms` is set, Kafka
//! flushes a segment only when it rolls (`UnifiedLog#roll`, `#flush`). The recovery point records
//! how far it flushed, and its checkpoint is itself flushed. A clean shutdown flushes everything.
//!
//! Each partition is flushed independently, so the other partitions are assumed to be fully on
//! disk.
//!
//! [`crate::recovery::lab_action::SurvivingPages`] decides which unflushed pages survive. Indexes
//! are assumed to be on disk, because recovering a segment rebuilds them.

use crate::kafka::format::checkpoint::{self, offset_entry};
use crate::kafka::format::layout;
use crate::kafka::startup::batches::{BatchReader, LocatedBatchHeader, read_small_file};
use crate::recovery::Location;
use crate::recovery::lab_action::UnflushedRange;
use crate::store::{ReadAt, ReadError, Store, StorePath};

/// Returns the byte ranges from the batch at `place` to the end of its partition, or nothing if
/// that batch is already flushed.
pub fn unflushed_ranges(store: &Store, place: &Location) -> Result<Vec<UnflushedRange>, ReadError> {
    let is_segment = |path: &StorePath| path.name().ends_with(layout::LOG);
    let was_stopped = store.get(&StorePath::new(layout::CLEAN_SHUTDOWN_FILE));
    let Some(file) = store
        .get(&place.file)
        .filter(|_| is_segment(&place.file) && was_stopped.is_none())
    else {
        return Ok(Vec::new());
    };
    let Some(chosen) =
        first_matching_batch(&**file, &place.file, |batch| batch.end() > place.offset)
    else {
        return Ok(Vec::new());
    };
    let folder = place.file.parent();
    let flushed = recovery_point(store, &folder)?;
    if chosen
        .last_offset(&place.file)
        .is_ok_and(|last| last < flushed)
    {
        return Ok(Vec::new());
    }
    let mut written = Vec::new();
    for (path, file) in store
        .files()
        .filter(|(path, _)| is_segment(path) && path.parent() == folder)
    {
        if let Some(first) =
            first_matching_batch(&**file, path, |batch| batch.offset >= chosen.offset)
        {
            written.push(UnflushedRange {
                file: path.clone(),
                from: first.position,
                to: file.size(),
                is_log: true,
                grows: true,
            });
        }
    }
    Ok(written)
}

/// Returns the first batch of a segment that satisfies `is_wanted`.
fn first_matching_batch(
    file: &dyn ReadAt,
    path: &StorePath,
    is_wanted: impl Fn(&LocatedBatchHeader) -> bool,
) -> Option<LocatedBatchHeader> {
    let mut batches = BatchReader::new(file, path, 0, file.size());
    while let Ok(Some(batch)) = batches.next() {
        if is_wanted(&batch) {
            return Some(batch);
        }
    }
    None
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

#[doc(hidden)]
pub use crate::kafka::compat::writing_power::*;
