//! The state of the store before any recovery.

use super::log_bars::process_offset;
use storescope_model::Outcome;
use storescope_model::replay::map::{DiskExtents, LaneKind, StoreStateAtStep};

/// What the files hold, as far as that is known.
pub struct OnDisk {
    pub state: StoreStateAtStep,
    /// False if recovery leaves some of the files unread, and they have not been measured.
    pub is_complete: bool,
}

/// Returns what recovery finds in the files, completed by the `measured` extents. `last` is the
/// state after recovery.
pub fn on_disk(
    outcome: &Outcome,
    last: &StoreStateAtStep,
    measured: Option<&DiskExtents>,
) -> OnDisk {
    // A partition's size shows its end, and its lane is only set after any truncation.
    if outcome.broker.has_partitions() {
        let mut state = outcome.map.at(&outcome.trace, 0);
        state.is_as_found = true;
        return OnDisk {
            state,
            is_complete: true,
        };
    }
    let mut state = outcome.map.as_found(&outcome.trace);
    let truncated_ends = outcome.map.dirty.iter().map(|(_, to)| *to);
    let recovered_end = process_offset(last).filter(|_| outcome.end.is_loaded());
    let log_end = recovered_end.map(|end| truncated_ends.fold(end, i64::max));
    let scanned = log_end.map(|log_end| DiskExtents {
        log_end,
        lanes: Vec::new(),
    });
    for extents in measured.into_iter().chain(&scanned) {
        state.set_extents(extents);
    }
    let mut lanes = state.lanes.iter();
    let has_all_lanes = lanes.all(|lane| lane.known || lane.lane.kind == LaneKind::Log);
    OnDisk {
        state,
        is_complete: measured.is_some() || scanned.is_some() && has_all_lanes,
    }
}
