//! Where one node's files cannot rule out a loss, the screen says so for that store.

use crate::support::cluster::Cluster;
use crate::support::incidents::{json, operation};
use crate::support::scratch::Scratch;
use crate::support::steps::{assert_says, screen};
use std::fs;

#[test]
fn leader_epochs_that_begin_late_are_named_on_a_node_without_remote_metadata() {
    let store = operation("kafka-tiered-epochs-after-one-start", "");
    let data = &store.store;
    fs::remove_dir_all(data.join("__remote_log_metadata-0")).unwrap();
    let epochs = data.join("tiered-0/leader-epoch-checkpoint");
    fs::write(&epochs, "0\n2\n2 100\n4 201\n").unwrap();
    assert_says(&store, &["leader-epoch-checkpoint begins at offset 100"]);
    assert!(
        json(&store, "check")
            .to_string()
            .contains("k-tiered-epochs-late")
    );
    fs::write(&epochs, "0\n2\n2 0\n4 201\n").unwrap();
    assert!(!screen(&store).contains("begins at offset"));
}

#[test]
fn nodes_that_no_file_lists_may_be_incomplete() {
    const QUESTION: &str = "assumes that these are all nodes";
    let says_so = |name, call| Cluster::unpack(name).expect(call, 1).contains(QUESTION);
    assert!(says_so("rocketmq-master-behind", "replicas"));
    assert!(!says_so("rocketmq-master-behind", "replicas --replicas 2"));
    assert!(!says_so("kafka-short-tail", "replicas"));
}

#[test]
fn groups_without_offsets_get_a_step_if_there_is_no_copy() {
    assert_says(
        &Scratch::unpack("advice/history/rocketmq-empty-offsets-headline")
            .with("--at 2026-11-08T09:00Z"),
        &[
            "6 groups would repeat or skip their messages",
            "CONSUME_FROM_FIRST_OFFSET",
        ],
    );
}
