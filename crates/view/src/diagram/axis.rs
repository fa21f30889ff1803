//! Chooses the ranges of the commit log that the diagram compresses into axis breaks, so that the
//! part that recovery works on fills the width.

use crate::common::scale::MAX_BREAKS;
use crate::layout::timeline::{self, TimelineLayout};
use std::cmp::Reverse;
use storescope_model::Outcome;
use storescope_model::contents::loss_map::LossMap;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_model::replay::trace::LaneMove;

/// The size from which a gap (a part of the log that recovery does not touch) counts as large. A
/// smaller gap is only compressed on the axis if it is over [`SMALL_GAP_FACTOR`] times as long as
/// the data that recovery touches. Small stores therefore keep a linear axis.
const LARGE_GAP_BYTES: i64 = 1 << 20;
const SMALL_GAP_FACTOR: i64 = 10;

/// The ranges of the commit log that are compressed into axis breaks.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct CollapsedAxis {
    pub breaks: Vec<(i64, i64)>,
    /// The range from the first to the last offset that recovery works on.
    pub active: Option<(i64, i64)>,
}

impl CollapsedAxis {
    /// Finds the long gaps between the ranges that recovery verifies, truncates or loses.
    pub fn new(
        outcome: &Outcome,
        layout: &TimelineLayout,
        last: &StoreStateAtStep,
        losses: &LossMap,
    ) -> Self {
        let verified = last.log.iter().filter(|range| !range.filler);
        let lane_ranges = last.lanes.iter().flat_map(|lane| &lane.stretches);
        let truncated = lane_ranges.filter(|lane_range| lane_range.how == LaneMove::Cut);
        let lost = losses.log.classes.values().flat_map(|class| class.ranges());
        let end = timeline::process_offset(last);
        let ranges = verified
            .map(|range| (range.from, range.to))
            .chain(outcome.map.dirty.iter().copied())
            .chain(
                truncated.map(|lane_range| (lane_range.from.max(end.unwrap_or(0)), lane_range.to)),
            )
            .chain(lost.map(|range| (range.from, range.to)))
            .chain(end.map(|end| (end, end)));
        Self::from_active_ranges((layout.from, layout.to), ranges.collect())
    }

    /// Chooses the gaps between `ranges` that the axis from `start` to `end` leaves out. Only the
    /// longest gaps qualify, and only if they would crowd out the data.
    fn from_active_ranges((start, end): (i64, i64), mut ranges: Vec<(i64, i64)>) -> Self {
        ranges.retain(|(from, to)| from <= to && *to >= start && *from <= end);
        ranges.sort();
        let active = ranges
            .iter()
            .copied()
            .reduce(|(from, to), (_, next_to)| (from, to.max(next_to)));
        let mut gaps = gaps_between(&ranges, (start, end));
        let length = |(from, to): &(i64, i64)| to.saturating_sub(*from);
        let gap_bytes = gaps.iter().map(length).fold(0, i64::saturating_add);
        let active_bytes = end.saturating_sub(start).saturating_sub(gap_bytes);
        // Breaks must not cover the entire axis.
        if active_bytes <= 0 {
            return Self::default();
        }
        gaps.retain(|gap| crowds_out_data(length(gap), active_bytes));
        gaps.sort_by_cached_key(|gap| Reverse(length(gap)));
        gaps.truncate(MAX_BREAKS);
        gaps.sort();
        Self {
            active: active.map(|(from, to)| (from.max(start), to.min(end))),
            breaks: gaps,
        }
    }
}

/// Returns true if a gap would leave too little width for the bytes that recovery works on.
pub(super) fn crowds_out_data(gap_bytes: i64, active_bytes: i64) -> bool {
    if gap_bytes >= LARGE_GAP_BYTES {
        gap_bytes > active_bytes / 2
    } else {
        gap_bytes > active_bytes.saturating_mul(SMALL_GAP_FACTOR)
    }
}

/// Returns the parts of `start..end` that none of the sorted `ranges` covers.
fn gaps_between(ranges: &[(i64, i64)], (start, end): (i64, i64)) -> Vec<(i64, i64)> {
    let mut gaps = Vec::new();
    let mut covered_to = start;
    for &(from, to) in ranges {
        if from > covered_to {
            gaps.push((covered_to, from));
        }
        covered_to = covered_to.max(to);
    }
    if end > covered_to {
        gaps.push((covered_to, end));
    }
    gaps
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIB: i64 = 1 << 30;

    #[test]
    fn the_unused_space_of_a_nearly_empty_store_collapses() {
        let axis = CollapsedAxis::from_active_ranges(
            (0, 2 * GIB),
            vec![(0, 11_000_000), (11_000_000, 23_000_000)],
        );
        assert_eq!(axis.breaks, [(23_000_000, 2 * GIB)]);
    }

    #[test]
    fn the_files_that_recovery_skips_collapse() {
        let scanned = (498 * GIB, 498 * GIB + 5_000_000);
        let axis = CollapsedAxis::from_active_ranges((0, 500 * GIB), vec![scanned]);
        assert_eq!(axis.breaks, [(0, scanned.0), (scanned.1, 500 * GIB)]);
        assert_eq!(axis.active, Some(scanned));
    }

    #[test]
    fn a_small_or_unread_store_keeps_a_linear_axis() {
        assert!(
            CollapsedAxis::from_active_ranges((0, 81_920), vec![(49_152, 70_000)])
                .breaks
                .is_empty()
        );
        assert!(
            CollapsedAxis::from_active_ranges((0, 2 * GIB), vec![(0, 0)])
                .breaks
                .is_empty()
        );
    }
}
