//! The counts and the periods of messages that have left no record.

use crate::support::incidents::{LOG, incident, overwrite};
use crate::support::scratch::{Scratch, json_lines, stdout};
use crate::support::steps::{assert_says, run_printed};
use std::fs;

fn zeroed(at: u64, pages: usize) -> Scratch {
    let store = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7 --replicas 1");
    overwrite(&store.store.join(LOG), at, &vec![0; pages * 4096]);
    store
}

/// The undamaged store shows that these pages held 66 messages. Ten were the last of their queues.
#[test]
fn without_the_queues_the_count_is_a_lower_bound_and_a_step_has_the_period() {
    let store = zeroed(6_680_576, 8);
    fs::remove_dir_all(store.store.join("consumequeue")).unwrap();
    assert_says(&store, &["at least 251 messages"]);
    let output = run_printed(&store, "repair").unwrap();
    let steps = Vec::from_iter(stdout(&output).split_whitespace()).join(" ");
    let period = "send again what they sent between 2026-12-25 21:48:30.1";
    assert!(steps.contains(period), "{steps}");
}

/// These pages held 14 messages, of which two were committed transactions and one an open one.
#[test]
fn a_destroyed_half_message_is_not_counted_beside_its_destroyed_copy() {
    let rows =
        json_lines(&zeroed(1_900_544, 2).run("losses --after-repair --user-messages --json"));
    let count = |topic: &str| rows.iter().filter(|row| row["topic"] == topic).count();
    assert_eq!(
        (rows.len(), count("Tx"), count("RMQ_SYS_TRANS_HALF_TOPIC")),
        (14, 2, 1)
    );
}

#[test]
fn a_group_whose_last_commits_may_be_destroyed_is_named() {
    let store = incident("kafka-killed").with("--broker kafka-4.1.1 --replicas 1");
    overwrite(
        &store
            .store
            .join("__consumer_offsets-10/00000000000000000000.log"),
        32_768,
        &[0; 4853],
    );
    assert_says(&store, &["Group \"analytics\" can receive up to"]);
    assert!(stdout(&store.run("offsets --json")).contains("k-commits-torn"));
}
