//! Startups that destroy nothing, and after which consumers cannot read intact or new messages.

use super::*;
use crate::support::incidents::{json, overwrite, read};
use crate::support::steps::run_printed_repair;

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

/// A slave keeps a message whose checksummed body is intact, and fetches only what follows it.
#[test]
fn a_slave_fetches_a_last_message_with_zeroed_properties_again() {
    const FILE: &str = "commitlog/00000000000001835008";
    // The first message loses its keys, and the second only its last property. The third is the
    // last of the log, so that nothing is truncated.
    for (record, zeros) in [
        (98_651..99_199, 60),
        (98_651..99_199, 9),
        (113_876..114_230, 9),
    ] {
        let mut store = Scratch::unpack("cluster/rocketmq-master-behind")
            .with("--broker rocketmq-5.3.3 --at 2027-01-01T08:42:56Z");
        store.store.push("s/store");
        let log_file = store.store.join(FILE);
        overwrite(&log_file, record.end - zeros, &[0; 4096]);
        let log = assert_held(&store, "--check-replicas true");
        assert!(log.contains("1 intact or new message"), "{log}");
        assert_eq!(json(&store, "recover")["advice"]["action"], "repair");

        assert!(run_printed_repair(&store));
        assert_eq!(read(&log_file, record.start), [0; 300]);
        assert_starts(&store, "--check-replicas true");
    }
}
