//! Kafka deletes intact records after it has lost its metadata log or its leader epochs.

use super::{HELD, STARTED, assert_starts, guard};
use crate::support::incidents::{action, operation};
use crate::support::steps::{run_printed_repair, stated_losses};
use crate::support::texts::shows;
use std::fs;

/// Kafka 4.4.0 deleted 100 of the 201 records from remote storage.
#[test]
fn epochs_that_one_startup_has_refilled_are_held_and_repaired() {
    let store = operation("kafka-tiered-epochs-after-one-start", "");
    let (status, log) = guard(&store, "");
    assert!(status == HELD && log.contains("destroy 100 "), "{log}");
    assert_eq!(action(&store), "repair");
    assert_eq!(stated_losses(&store), [200, 0]);
    assert!(run_printed_repair(&store));
    let epochs = fs::read_to_string(store.store.join("tiered-0/leader-epoch-checkpoint"));
    assert_eq!(epochs.unwrap(), "0\n2\n0 0\n2 100\n");
    assert_starts(&store, "");
}

#[test]
fn epochs_that_begin_inside_the_first_remote_segment_are_not_lost() {
    let store = operation("kafka-tiered-epochs-after-one-start", "");
    // The records before offset 5 were deleted after the log start offset was last saved.
    fs::write(
        store.store.join("log-start-offset-checkpoint"),
        "0\n1\ntiered 0 1\n",
    )
    .unwrap();
    fs::write(
        store.store.join("tiered-0/leader-epoch-checkpoint"),
        "0\n2\n0 5\n2 100\n",
    )
    .unwrap();
    assert_starts(&store, "");
    assert_eq!(stated_losses(&store), [0, 0]);
}

/// Kafka 3.4.0 erased all 120 records within 65 seconds. Later versions rename their partitions.
#[test]
fn a_sole_controller_without_its_metadata_log_is_held() {
    for options in [
        "--broker kafka-3.4.0",
        "--broker kafka-3.9.1",
        "--set default.replication.factor=3",
    ] {
        for has_folder in [false, true] {
            let store = operation("kafka-metadata-log-gone", "").with(options);
            if has_folder {
                fs::create_dir(store.store.join("__cluster_metadata-0")).unwrap();
            }
            let (status, log) = guard(&store, "");
            assert!(status == HELD && log.contains(" 120 "), "{options}: {log}");
            let renames = options.contains("3.9.1");
            assert_eq!(log.contains("rename partitions"), renames, "{log}");
            assert_eq!(log.contains("would destroy"), !renames, "{log}");
            assert_eq!(stated_losses(&store)[0], 120, "{options}");
        }
    }
}

#[test]
fn metadata_that_another_voter_or_directory_may_have_is_not_lost() {
    for (setting, flags) in [
        (
            "controller.quorum.voters=1@a:1,2@b:1,3@c:1",
            "--check-replicas true",
        ),
        ("metadata.log.dir=/elsewhere", ""),
    ] {
        let store = operation("kafka-metadata-log-gone", "").with(&format!("--set {setting}"));
        let (status, log) = guard(&store, flags);
        assert_eq!(status, STARTED, "{log}");
        assert_eq!(stated_losses(&store)[0], 0, "{setting}");
    }
}

/// A first startup looks the same, so the node is not held.
#[test]
fn an_empty_voter_starts_and_is_told_what_several_of_them_can_do() {
    let mut store = operation("kafka-metadata-log-gone", "");
    store.store.set_file_name("new");
    fs::create_dir(&store.store).unwrap();
    for (voters, is_told) in [("1@a:1,2@b:1,3@c:1", true), ("1@a:1", false)] {
        let (status, log) = guard(&store, &format!("--set controller.quorum.voters={voters}"));
        assert_eq!(status, STARTED, "{log}");
        assert_eq!(shows(&log, "guard.empty-voter"), is_told, "{log}");
    }
}
