//! The steps name what the store needs, and following them gives the result that they promise.

use crate::support::cluster::{Cluster, REPAIR};
use crate::support::incidents::operation;
use crate::support::scratch::stdout;
use crate::support::steps::{saved_by_steps, screen};

#[test]
fn a_step_exports_the_intact_original_of_a_destroyed_copy() {
    let store = operation("rocketmq-delayed-copies-lost-2", "").with("--replicas 1");
    let [_, lines] = saved_by_steps(&store);
    assert_eq!(lines.lines().count(), 1);
    assert!(lines.contains(r#""keys":"h-delay-721""#), "{lines}");
}

/// After the repair, 4.9.7 started, and the group received 20 of 20 new messages.
#[test]
fn a_master_whose_log_was_deleted_is_not_taken_for_a_slave() {
    let text = screen(&operation("rocketmq-master-without-log", ""));
    assert!(
        text.contains("400 messages") && !text.contains("haListenPort"),
        "{text}"
    );
}

/// Both logs end in the same torn message, which the slave therefore cannot fetch again.
#[test]
fn the_repair_of_all_nodes_cures_the_timer_of_a_slave() {
    Cluster::with_nodes("rocketmq-slave-timer", "m s").expect(REPAIR, 0);
}

#[test]
fn a_queue_that_only_a_damaged_record_names_is_not_added_to_its_topic() {
    let store = operation("rocketmq-queue-id-bit", "");
    let output = store.run("check --verbose");
    let text = stdout(&output);
    assert!(
        text.contains("field-damaged") && !text.contains("readQueueNums"),
        "{text}"
    );
}
