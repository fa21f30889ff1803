//! The state on disk has what the files hold, whatever recovery does to them.

use crate::input;
use analysed::{case, recover, recovery_options, store_of};
use storescope_model::replay::map::{LaneKind, StoreStateAtStep};
use storescope_view::layout::on_disk::{OnDisk, on_disk};

/// Returns the state from the recovery alone, with the files measured, and from those alone.
fn states(name: &str) -> (OnDisk, OnDisk, StoreStateAtStep) {
    let case = case(name);
    let (store, options) = (store_of(case.store()), recovery_options(&case));
    let outcome = recover(&store, &options).outcome;
    let (map, last) = (&outcome.map, outcome.map.at(&outcome.trace, u32::MAX));
    let extents = input::model_for(&store, &options)
        .extents_on_disk(&store, map)
        .unwrap();
    let mut measured = map.at(&outcome.trace, 0);
    measured.set_extents(&extents);
    (
        on_disk(&outcome, &last, None),
        on_disk(&outcome, &last, Some(&extents)),
        measured,
    )
}

fn entries(state: &StoreStateAtStep, kind: LaneKind) -> i64 {
    let lanes = state.lanes.iter().filter(|lane| lane.lane.kind == kind);
    lanes
        .flat_map(|lane| &lane.stretches)
        .map(|range| range.entries)
        .sum()
}

fn written_log_bytes(state: &StoreStateAtStep) -> u64 {
    let files = state.files.iter();
    let logs = files.filter(|file| state.kind_of(file) == Some(LaneKind::Log));
    logs.map(|file| file.wrote).sum()
}

/// After a crash, recovery deletes the newest index files, and the last log files of a damaged log.
#[test]
fn what_recovery_finds_is_what_the_files_hold() {
    for name in [
        "crash-intact",
        "crash-crc-last-file",
        "crash-crc-first-file-rescan",
    ] {
        let (found, _, measured) = states(name);
        assert!(found.is_complete, "{name}");
        for (found, measured) in found.state.lanes.iter().zip(&measured.lanes) {
            assert_eq!(found.end, measured.end, "{name}: {}", found.lane.name);
        }
        assert!(entries(&found.state, LaneKind::Index) > 0, "{name}");
        let written = written_log_bytes(&found.state);
        assert_eq!(written, written_log_bytes(&measured), "{name}");
        let last = found
            .state
            .files
            .iter()
            .rev()
            .find(|file| file.file.lane == 0)
            .unwrap();
        assert!(last.wrote < last.file.size && !last.deleted, "{name}");
    }
}

#[test]
fn the_files_that_a_failing_startup_never_reads_are_measured() {
    let (found, completed, measured) = states("crash-last-file-half");
    assert!(!found.is_complete && completed.is_complete);
    assert_eq!(entries(&found.state, LaneKind::Queue), 0);
    for kind in [LaneKind::Queue, LaneKind::Index] {
        assert!(entries(&completed.state, kind) > 0);
        assert_eq!(entries(&completed.state, kind), entries(&measured, kind));
    }
    assert!(written_log_bytes(&completed.state) < written_log_bytes(&found.state));
}
