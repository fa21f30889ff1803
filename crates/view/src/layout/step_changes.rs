//! What a step changed in a queue or an index.

use storescope_model::replay::map::{LaneState, StoreStateAtStep};

/// Returns the range of log offsets over which the end of queue or index `number` moved, or `None`
/// if the step did not change it.
pub(crate) fn changed_range(
    before: &StoreStateAtStep,
    now: &StoreStateAtStep,
    number: usize,
) -> Option<(i64, i64)> {
    let old = before.lanes.get(number);
    let lane = now.lanes.get(number)?;
    let state = |lane: &LaneState| (lane.end, lane.known, lane.stretches.len());
    let from = old.map_or(0, |old| old.end.log_offset.max(0));
    let to = lane.end.log_offset.max(0);
    (old.map(state) != Some(state(lane))).then_some((from.min(to), from.max(to)))
}
