//! The order of the queues in a diagram.

use storescope_model::replay::map::{LaneKind, LaneState, StoreStateAtStep};

/// Returns the queues' indices in `last.lanes`: truncated queues first, then rebuilt, then lagging,
/// and empty ones last. Ties are sorted by name. The order is based on the final state, so that
/// rows do not move while the user steps through recovery.
pub(crate) fn queues_by_impact(last: &StoreStateAtStep) -> Vec<usize> {
    let mut queues: Vec<(usize, &LaneState)> = last
        .lanes
        .iter()
        .enumerate()
        .filter(|(_, lane)| lane.lane.kind == LaneKind::Queue)
        .collect();
    queues.sort_by_cached_key(|(_, lane)| {
        let empty = lane.end.entries == 0 && lane.cut == 0;
        let rank = (empty, lane.cut == 0, lane.rebuilt == 0, lane.end.log_offset);
        (rank, name_sort_key(&lane.lane.name))
    });
    queues.into_iter().map(|(at, _)| at).collect()
}

/// Returns a sort key that puts `Topic/2` before `Topic/10`.
pub(crate) fn name_sort_key(name: &str) -> (&str, u64, &str) {
    let (topic, queue) = name.rsplit_once('/').unwrap_or((name, ""));
    (topic, queue.parse().unwrap_or(u64::MAX), queue)
}
