//! The offset on which the first timeline centred its magnified records.

use crate::model::replay::trace::{Mark, StoreSnapshotPoint};
use crate::model::{Change, Fact, Outcome, Step};
use crate::view_model::common::steps;
use crate::view_model::layout::replay::ReplayCache;
use crate::view_model::layout::selection::{log_offset_of, step_location};

/// Returns the log offset on which the magnified view of records is centred for a step. If the step
/// has no offset, the offset of the step `deciding`, which decides the verdict, is used.
pub fn log_offset_to_magnify(
    outcome: &Outcome,
    replay: &ReplayCache,
    number: u32,
    deciding: u32,
) -> Option<i64> {
    let step = steps::step(&outcome.trace, number)?;
    log_offset_of(replay, step.place.as_ref())
        .or_else(|| missing_file_offset(step))
        .or_else(|| last_changed_offset(step))
        .or_else(|| log_offset_of(replay, step_location(outcome, deciding)))
        .or_else(|| outcome.marks.get(&Mark::new("processOffset"))?.after)
        .or_else(|| outcome.map.files.first().map(|file| file.start))
}

/// Returns the log offset that a step tried to read in a missing file. The offset is taken from the
/// step's own values, because a missing file has no known start offset.
fn missing_file_offset(step: &Step) -> Option<i64> {
    let is_missing = step
        .place
        .as_ref()
        .is_some_and(|place| place.image == StoreSnapshotPoint::Missing);
    let offset = step.facts.get("offset").filter(|_| is_missing);
    offset.and_then(Fact::as_number)
}

fn last_changed_offset(step: &Step) -> Option<i64> {
    step.changes.iter().rev().find_map(|change| match change {
        Change::Mark { to: Some(to), .. } => Some(*to),
        Change::Verified { to, .. } | Change::Filler { to, .. } => Some(*to),
        Change::Lane { to, .. } if to.log_offset >= 0 => Some(to.log_offset),
        _ => None,
    })
}
