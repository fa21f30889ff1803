//! A RocksDB database is one unit: no repair removes only some of its files.

use crate::support::incidents::{action, operation};
use crate::support::scratch::Scratch;
use crate::support::steps::{assert_says, run_printed_repair, screen, stated_losses};
use std::fs;

fn damaged_queues() -> Scratch {
    operation("rocketmq-queue-table-damaged", "").with("--replicas 1")
}

/// With only the table moved away, the next startup of RocketMQ 5.5.1 failed too.
#[test]
fn a_damaged_table_of_the_topics_removes_their_database() {
    let store = operation("rocketmq-topics-table-damaged", "").with("--replicas 1 --backup none");
    assert_says(&store, &["the database in config/topics,", "updateTopic"]);
    assert!(!screen(&store).contains("JSON"));
    assert!(run_printed_repair(&store));
    assert!(!store.store.join("config/topics").exists());
}

/// RocketMQ 5.5.1 exited with 253. Without `consumequeue/`, it served 752 of 752 messages.
#[test]
fn queues_with_a_damaged_table_are_rebuilt_from_the_commit_log() {
    let store = damaged_queues();
    assert_eq!(action(&store), "repair");
    assert_eq!(stated_losses(&store)[1], 0);
    assert!(run_printed_repair(&store));
    assert!(!store.store.join("consumequeue").exists());
}

/// With only the empty `CURRENT` removed, RocketMQ 5.5.0 served 22 of 232 messages.
#[test]
fn queues_that_do_not_open_are_rebuilt_from_the_commit_log() {
    let store = damaged_queues();
    fs::write(store.store.join("consumequeue/CURRENT"), "").unwrap();
    assert_eq!(stated_losses(&store)[1], 0);
    assert!(run_printed_repair(&store));
    assert!(!store.store.join("consumequeue").exists());
}
