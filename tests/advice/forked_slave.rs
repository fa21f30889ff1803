//! A slave whose own files show that its log has forked from its master's.

use crate::support::incidents::{LOG, action, json, operation, overwrite};
use crate::support::scratch::Scratch;
use crate::support::steps::{commands, saved_by_steps, screen};

/// The slave's own messages end here, and the rest of one of the master's follows.
const FRAGMENT: u64 = 37_625;

fn slave() -> Scratch {
    operation("rocketmq-forked-slave", "")
}

fn is_forked(store: &Scratch) -> bool {
    json(store, "recover")["problems"][0]["id"] == "slave-forked"
}

/// RocketMQ 4.9.3 truncated the log, fetched the same bytes, and stayed at 90 of 120 messages.
#[test]
fn a_forked_slave_is_compared_with_its_master_and_not_started() {
    let store = slave();
    let text = screen(&store);
    assert!(text.starts_with("Do not start the broker yet: its log has forked"));
    assert!(text.contains("before offset 37625"), "{text}");
    assert!(!text.contains("Start the broker"), "{text}");
    assert_eq!(action(&store), "restore");
    let answer = json(&store, "recover");
    assert_eq!(
        answer["problems"].as_array().unwrap()[0]["id"],
        "slave-forked"
    );
    assert!(commands(&answer)[0].starts_with("storescope replicas"));
    let expect = &json(&store, "plan")["plans"][0]["expect"];
    assert_eq!(
        (&expect["userLost"], &expect["refetched"]),
        (&36.into(), &0.into())
    );
}

#[test]
fn a_fork_is_found_without_the_settings_or_without_repeated_queue_offsets() {
    let mut store = slave();
    store.options.retain(|option| !option.starts_with("--conf"));
    std::fs::remove_file(store.store.with_file_name("broker.conf")).unwrap();
    assert!(is_forked(&store));

    // The master's first messages of both queues get offsets that the slave has not used.
    let store = slave();
    for record in [37_694, 38_235] {
        overwrite(&store.store.join(LOG), record + 20, &45_i64.to_be_bytes());
    }
    assert!(is_forked(&store));
    // A page that was never written is no fragment.
    overwrite(&store.store.join(LOG), FRAGMENT, &[0; 69]);
    assert!(!is_forked(&store));
}

#[test]
fn damage_before_dispatched_messages_is_no_fork() {
    let store = slave();
    let log = store.store.join(LOG);
    overwrite(&log, FRAGMENT, &[0; 20_000]);
    overwrite(&log, 25_030, &[b'x'; 100]);
    assert!(screen(&store).contains("it will fetch 30 messages again"));
}

#[test]
fn a_slave_without_a_master_exports_its_later_messages() {
    let store = slave().with("--replicas 1");
    assert!(!is_forked(&store));
    let [_, export] = saved_by_steps(&store);
    assert!(export.lines().count() >= 36);
}
