//! Many faults of one kind in a RocketMQ store get the same action and repair as a few.

use crate::support::incidents::{json, overwrite, steps};
use crate::support::scratch::Scratch;
use crate::support::synthetic::{LOG_FILE_BYTES, synthetic_store};
use std::fs;
use std::path::Path;

/// Returns a crashed store with two messages in each log file, after `damage` was done to `count`
/// files. One intact file precedes them, and three follow.
fn damaged(count: u64, damage: fn(&Path)) -> Scratch {
    let store = synthetic_store(2 * (count + 4), |number| ("orders".to_owned(), 0, number));
    fs::write(store.store.join("abort"), "").unwrap();
    fs::remove_file(store.store.join("checkpoint")).unwrap();
    for start in (1..=count).map(|number| number * LOG_FILE_BYTES) {
        damage(&store.store.join(format!("commitlog/{start:020}")));
    }
    store
}

fn assert_repaired(store: &Scratch, lost: u64) {
    let answer = json(store, "plan");
    assert_eq!(answer["advice"]["action"], "repair", "{lost}");
    assert_eq!(answer["plans"][0]["expect"]["userLost"], lost);
}

/// The queues are lost too, and 4.9 would wait in the gap forever while it rebuilds them.
#[test]
fn any_number_of_missing_log_files_is_bridged() {
    for count in [3, 10, 1000] {
        let store = damaged(count, |file| fs::remove_file(file).unwrap());
        fs::remove_dir_all(store.store.join("consumequeue")).unwrap();
        assert_repaired(&store, 2 * count);
    }
}

#[test]
fn a_gap_that_only_a_file_name_implies_is_not_bridged() {
    let store = damaged(0, |_| {});
    let file = |number: u64| {
        store
            .store
            .join(format!("commitlog/{:020}", number * LOG_FILE_BYTES))
    };
    fs::rename(file(3), file(5000)).unwrap();
    let answer = json(&store, "plan");
    let plans = answer["plans"].as_array().unwrap().iter();
    let edits = plans.flat_map(steps).filter(|step| step["do"] == "create");
    assert_eq!(
        edits
            .filter(|step| step.to_string().contains("commitlog"))
            .count(),
        0
    );
}

#[test]
fn any_number_of_flipped_bits_is_corrected() {
    for count in [10, 1000] {
        // The body begins with "pay".
        assert_repaired(&damaged(count, |file| overwrite(file, 88, b"q")), 0);
    }
}

#[test]
fn any_number_of_destroyed_bodies_gets_fillers() {
    for count in [10, 1000] {
        assert_repaired(&damaged(count, |file| overwrite(file, 88, b"???")), count);
    }
}
