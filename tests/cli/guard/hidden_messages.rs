//! Startups that leave intact messages on disk, and give their offsets to new ones.

use super::*;
use std::fs;

#[test]
fn a_gap_in_the_queues_is_held_until_its_messages_are_accepted() {
    let store = queue_gap();
    let log = assert_held(&store, "--max-loss 606");
    assert!(log.contains("would hide 607 intact messages"), "{log}");
    assert_accepted(&store, "--max-loss 607");

    let accept = format!("--accept {}", token_in(&log));
    assert_accepted(&store, &format!("{accept} --at 2027-03-01T00:00Z"));
    assert!(assert_warns(&store, &accept).contains("timerwheel"));
    assert_held(&idle_queue_without_entries(), &accept);
}

/// Returns an intact store, except that a queue has lost the entries of all its messages. After
/// a clean shutdown, no step of the startup notices that.
fn idle_queue_without_entries() -> Scratch {
    let store = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7 --replicas 1");
    fs::remove_file(store.store.join("abort")).unwrap();
    fs::write(
        store.store.join("config/consumerOffset.json"),
        r#"{"offsetTable":{}}"#,
    )
    .unwrap();
    let queues = times_of_files(&store.store.join("consumequeue/Orders/0"));
    for path in queues.into_keys().filter(|path| path.is_file()) {
        fs::write(&path, vec![0; path.metadata().unwrap().len() as usize]).unwrap();
    }
    store
}

#[test]
fn a_queue_that_only_ends_early_is_found() {
    assert!(assert_held(&idle_queue_without_entries(), "").contains("would hide"));
}

#[test]
fn a_slave_assigns_no_offsets_and_so_can_be_repaired_later() {
    assert_warns(&queue_gap(), "--set brokerRole=SLAVE");
}
