//! Repairs the log of a partition that has no other in-sync replica.

use super::filler::{self, MissingBatchRange, TargetBroker};
use super::removal;
use super::segments::{self, SegmentRepairs};
use crate::analysis::coordinator_log::TransactionCoordinatorLog;
use crate::analysis::transactions::{MissingTransactionMarker, TransactionHistory};
use crate::format::layout;
use crate::survey::offset_evidence::scan_offsets;
use crate::survey::segments::input_segments;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::edit::{self, Edit};

/// The repair of one partition.
pub(super) struct PartitionRepair {
    pub segments: SegmentRepairs,
    /// True if the edits do nothing but replace the fillers of earlier releases.
    pub only_replaces_fillers: bool,
}

/// Restores the batches that can be corrected, closes the holes that the others leave, rewrites the
/// lost transaction markers, and replaces the fillers of earlier releases.
///
/// `appends_markers` allows appending a missing marker to an undamaged log. Set it only if no other
/// replica can supply the marker.
pub(super) fn repair_partition(
    store: &Store,
    broker: TargetBroker<'_>,
    dir: &StorePath,
    coordinator: &TransactionCoordinatorLog<'_>,
    appends_markers: bool,
) -> Result<PartitionRepair, ReadError> {
    let read_mode = broker.policy.read_mode;
    let mut repaired = segments::repair_segments(store, read_mode, dir)?;
    let is_damaged = !repaired.edits.is_empty() || repaired.destroyed_ranges().next().is_some();
    // Editing the entire store for each partition would make planning quadratic.
    let edited = is_damaged
        .then(|| edit::apply(&store.only_folder(dir), &repaired.edits))
        .transpose()?;
    let restored = edited.as_ref().unwrap_or(store);
    if let Some(name) = layout::parse_dir_name(dir.as_str(), &[])
        && (is_damaged || appends_markers)
    {
        let segments = input_segments(restored, read_mode, dir)?;
        let runs = scan_offsets(&segments, read_mode, &mut drop)?.runs;
        let history =
            TransactionHistory::read(store, &name, &segments, &runs, read_mode, coordinator)?;
        assign_markers(history.missing_markers, &mut repaired.holes);
    }
    let mut holes = repaired.holes.clone();
    holes.retain(|hole| hole.size.is_some() || !hole.markers.is_empty());
    let has_new_holes = !holes.is_empty();
    let outdated = &repaired.outdated_fillers;
    holes.extend(removal::holes_for_outdated_fillers(store, outdated)?);
    holes.sort_by_cached_key(|hole| (hole.path.clone(), hole.position));

    let only_replaces_fillers = !is_damaged && !has_new_holes;
    let edits = filler::close_holes(restored, broker, &holes)?;
    repaired.has_lost_data |= !edits.is_empty() && !only_replaces_fillers;
    repaired.edits.extend(edits);
    Ok(PartitionRepair {
        segments: repaired,
        only_replaces_fillers,
    })
}

/// Returns the edits that replace the fillers of earlier releases, and repair nothing else. A
/// follower needs them too, because it never fetches those offsets again.
pub(super) fn replace_outdated_fillers(
    store: &Store,
    broker: TargetBroker<'_>,
    dir: &StorePath,
) -> Result<Vec<Edit>, ReadError> {
    let read_mode = broker.policy.read_mode;
    let segments = input_segments(store, read_mode, dir)?;
    let outdated = scan_offsets(&segments, read_mode, &mut drop)?.outdated_fillers;
    let holes = removal::holes_for_outdated_fillers(store, &outdated)?;
    filler::close_holes(store, broker, &holes)
}

/// Gives each marker to the first hole that has free offsets and ends after it.
fn assign_markers(mut markers: Vec<MissingTransactionMarker>, holes: &mut [MissingBatchRange]) {
    for hole in holes.iter_mut().filter(|hole| !hole.offsets.is_empty()) {
        let fitting = markers.extract_if(.., |marker| marker.offset < hole.offsets.end);
        hole.markers = fitting.collect();
    }
}
