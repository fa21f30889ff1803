//! Startups that leave intact messages on disk, and give their offsets to new ones.

use super::*;
use std::fs;

#[test]
fn a_gap_in_the_queues_is_held_until_its_messages_are_accepted() {
    let store = queue_gap();
    // The timer loses 9 further messages.
    let log = assert_held(&store, "--max-loss 615");
    assert!(log.contains("would hide 607 intact messages"), "{log}");
    assert_accepted(&store, "--max-loss 616");

    let accept = format!("--accept {}", token_in(&log));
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
fn a_slave_assigns_no_offsets_but_cannot_serve_the_messages_either() {
    let log = assert_held(&queue_gap(), "--set brokerRole=SLAVE --set brokerId=1");
    assert!(log.contains("leaves 607 intact or new messages"), "{log}");
}

/// A slave needs a `brokerId`, so this broker exits before it serves anything.
#[test]
fn a_gap_holds_no_startup_that_merely_fails() {
    assert_warns(&queue_gap(), "--set brokerRole=SLAVE");
}
