//! Repairs the log of a partition that has no other in-sync replica.

use super::filler;
use super::segments::{self, SegmentRepairs};
use crate::kafka::analysis::coordinator_log::TransactionCoordinatorLog;
use crate::kafka::analysis::losses::input_segments;
use crate::kafka::analysis::offset_evidence::scan_known_offsets;
use crate::kafka::analysis::transactions::TransactionHistory;
use crate::kafka::format::layout;
use crate::kafka::release::SegmentReadMode;
use crate::recovery::edit::{self, Edit};
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeSet;

/// Restores the batches that can be corrected, replaces the others with fillers, and rewrites the
/// lost transaction markers.
///
/// `appends_markers` allows appending a missing marker to an undamaged log. Set it only if no other
/// replica can supply the marker.
pub(super) fn repair_partition(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
    coordinator: &TransactionCoordinatorLog<'_>,
    appends_markers: bool,
) -> Result<SegmentRepairs, ReadError> {
    let mut repaired = segments::repair_segments(store, read_mode, dir)?;
    let is_damaged = !repaired.edits.is_empty() || repaired.destroyed_ranges().next().is_some();
    let history = match layout::parse_dir_name(dir.as_str(), &[]) {
        Some(name) if is_damaged || appends_markers => {
            let restored = edit::apply(store, &repaired.edits)?;
            let segments = input_segments(&restored, read_mode, dir)?;
            let runs = scan_known_offsets(&segments, read_mode, &mut drop)?;
            TransactionHistory::read(store, &name, &segments, &runs, read_mode, coordinator)?
        }
        _ => TransactionHistory::default(),
    };
    fill_holes(store, read_mode, history, &mut repaired)?;
    Ok(repaired)
}

/// Adds the edits that fill the holes in `repaired` with fillers and with the markers that
/// `history` lacks. Each marker belongs to the first hole that has free offsets and ends after it.
///
/// Filling any hole sets `has_lost_data`. If the partition has transactions, the offset indexes of
/// the changed segments are deleted too.
fn fill_holes(
    store: &Store,
    read_mode: SegmentReadMode,
    history: TransactionHistory,
    repaired: &mut SegmentRepairs,
) -> Result<(), ReadError> {
    let has_transactions = history.has_transactions();
    let mut unplaced_markers = history.missing_markers;
    let mut changed_segments = BTreeSet::new();
    for hole in &repaired.holes {
        let fits_hole = |offset: i64| !hole.offsets.is_empty() && offset < hole.offsets.end;
        let markers: Vec<_> = unplaced_markers
            .extract_if(.., |marker| fits_hole(marker.offset))
            .collect();
        let edits = filler::fill_hole_with_filler_batches(store, read_mode, hole, &markers)?;
        if !edits.is_empty() {
            changed_segments.insert(&hole.path);
            repaired.has_lost_data = true;
        }
        repaired.edits.extend(edits);
    }
    // Without its offset index the broker recovers a segment, which rebuilds the transaction index.
    if has_transactions {
        let indexes = changed_segments
            .into_iter()
            .filter_map(|segment| existing_offset_index(store, segment));
        repaired.edits.extend(indexes.map(Edit::delete));
    }
    Ok(())
}

fn existing_offset_index(store: &Store, segment: &StorePath) -> Option<StorePath> {
    let base = layout::offset_from_name(segment.name()).ok()?;
    let index =
        layout::segment_file_path(&segment.parent(), base, layout::INDEX, layout::NO_SUFFIX);
    store.get(&index).is_some().then_some(index)
}
