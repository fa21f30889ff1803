//! Startups that destroy nothing, and after which consumers cannot read intact or new messages.

use super::*;

/// The real broker had lost its metadata, and served none of the records of these partitions.
#[test]
fn stray_partitions_are_held_and_counted() {
    let store = incident("kafka-restarted-all-stray");
    let log = assert_held(&store, "--max-loss 18809");
    assert!(log.contains("renamed 4"), "{log}");
    assert_accepted(&store, "--max-loss 18810");
    assert_accepted(&store, &format!("--accept {}", token_in(&log)));
}

/// The real broker ran out of memory, and did not deliver its timed messages.
#[test]
fn timed_messages_that_the_wheel_has_lost_are_held_and_counted() {
    let store = operation("rocketmq-timer-loop", "");
    let log = assert_held(&store, "--max-loss 58");
    assert!(log.contains("leaves 59 intact or new messages"), "{log}");
    assert_accepted(&store, "--max-loss 59");

    let strays = assert_held(&incident("kafka-restarted-all-stray"), "");
    assert_held(&store, &format!("--accept {}", token_in(&strays)));
}

/// RocketMQ 4.9.3 truncated the log, fetched the same bytes, and stayed at 90 of 120 messages.
#[test]
fn a_forked_slave_is_held_although_its_master_leads() {
    let store = operation("rocketmq-forked-slave", "");
    let log = assert_held(&store, "--check-replicas true --max-loss 1000000");
    assert!(
        log.contains("forked") && log.contains("--all-nodes"),
        "{log}"
    );
    let accept = format!("--check-replicas true --accept {}", token_in(&log));
    assert_accepted(&store, &accept);
}

/// After the next clean restart of the real broker, 20 of 33 new messages were unreadable.
#[test]
fn entries_past_the_end_of_the_log_are_held_until_they_are_erased() {
    let store = operation("rocketmq-stale-entries", "").with("--replicas 1");
    let log = assert_held(&store, "--max-loss 86");
    assert!(log.contains("87 stale queue entries"), "{log}");
    assert_accepted(&store, "--max-loss 87");

    let (status, log) = guard(&store, "--repair undo");
    assert!(
        status == STARTED && log.contains("Erase the entries"),
        "{log}"
    );
    assert_starts(&store, "");
}
