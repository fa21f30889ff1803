//! Removes batches that have a valid checksum, but that the broker or a client cannot read.

use super::filler::{self, MissingBatchRange, TargetBroker, valid_leader_epoch};
use crate::analysis::transactions::MissingTransactionMarker;
use crate::format::record;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::startup::none_if_thrown;
use crate::survey::offset_evidence::OutdatedFiller;
use crate::survey::runs::{IntactBatch, intact_batch_at};
use crate::survey::segments::input_segments;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::edit::Edit;

/// Returns the edits that remove the intact batches at the ascending `positions` of a segment.
/// There are none if `path` is not among the partition's [`input_segments`], for example because a
/// `.swap` segment replaces it.
pub(super) fn remove_batches(
    store: &Store,
    broker: TargetBroker<'_>,
    path: &StorePath,
    positions: &[u64],
) -> Result<Vec<Edit>, ReadError> {
    let read_mode = broker.policy.read_mode;
    let segments = input_segments(store, read_mode, &path.parent())?;
    let Some(segment) = segments.iter().find(|segment| segment.path == *path) else {
        return Ok(Vec::new());
    };
    let mut holes = Vec::new();
    for &position in positions {
        let mut batches =
            BatchReader::with_small_buffer(&*segment.file, path, position, segment.file.size())
                .with_read_mode(read_mode);
        let intact = intact_batch_at(&mut batches, path, position)?;
        holes.extend(intact.map(|intact| hole_in_place_of(path, &intact)));
    }
    filler::close_holes(store, broker, &holes)
}

fn hole_in_place_of(path: &StorePath, intact: &IntactBatch) -> MissingBatchRange {
    MissingBatchRange {
        path: path.clone(),
        position: intact.batch.position,
        size: Some(intact.batch.size),
        offsets: intact.base..intact.last.saturating_add(1),
        leader_epoch: valid_leader_epoch(&intact.batch).unwrap_or(0),
        markers: Vec::new(),
    }
}

/// Returns a hole in the place of each filler. A marker among them is written again.
pub(super) fn holes_for_outdated_fillers(
    store: &Store,
    fillers: &[OutdatedFiller],
) -> Result<Vec<MissingBatchRange>, ReadError> {
    let mut holes = Vec::new();
    for filler in fillers {
        let mut hole = hole_in_place_of(&filler.path, &filler.intact);
        if filler.repeats_offset {
            hole.offsets.start = hole.offsets.end;
        }
        if filler.intact.batch.is_control() {
            // Without its marker, a transaction would never end.
            let Some(marker) = read_marker(store, &filler.path, &filler.intact.batch)? else {
                continue;
            };
            hole.markers.push(marker);
        }
        holes.push(hole);
    }
    Ok(holes)
}

/// Returns the transaction marker in a control batch. Recovery reports one that is malformed.
fn read_marker(
    store: &Store,
    path: &StorePath,
    batch: &LocatedBatchHeader,
) -> Result<Option<MissingTransactionMarker>, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(None);
    };
    let mut batches = BatchReader::with_small_buffer(&**file, path, batch.position, batch.end());
    let decoded = none_if_thrown(batches.records(batch))?.unwrap_or_default();
    Ok(decoded.records.first().and_then(|record| {
        let marker = record::end_marker(record).ok()?;
        Some(MissingTransactionMarker {
            producer: batch.header.producer_id().ok()?,
            epoch: batch.header.producer_epoch().ok()?,
            coordinator_epoch: marker.coordinator_epoch,
            commit: !marker.aborts,
            time_ms: record.timestamp,
            offset: record.offset,
        })
    }))
}
