//! A host that went down may have lost the end of a log, although no file shows that.

use super::*;
use crate::support::aged::aged;
use crate::support::incidents::node_of_site;
use crate::support::texts::shows;
use std::fs::{self, File};
use std::time::Duration;

const NO_LEADER: &str = "--check-replicas false --timeout 15";

/// An undamaged node of three.
fn replica(last_write: SystemTime) -> Scratch {
    written_at(node_of_site("kafka-cluster-one-damaged", "n2"), last_write)
}

/// With 79 records at risk, all three nodes had passed.
#[test]
fn a_replica_waits_for_another_leader_or_its_token() {
    let store = replica(before_boot());
    let log = assert_held(&store, NO_LEADER);
    assert!(shows(&log, "guard.held-host-down"), "{log}");
    assert_starts(&store, &format!("{NO_LEADER} --accept {}", token_in(&log)));
    assert!(assert_starts(&store, "--check-replicas true").contains("has confirmed"));
}

/// The check cannot tell a leader that stayed up from one that has lost its own tail.
#[test]
fn a_damaged_replica_is_warned_that_its_leader_can_lack_messages_too() {
    let damaged = |time| written_at(node_of_site("kafka-cluster-one-damaged", "n1"), time);
    for (time, is_warned) in [(before_boot(), true), (SystemTime::now(), false)] {
        let line = assert_starts(&damaged(time), "--check-replicas true");
        assert_eq!(shows(&line, "guard.leader-may-lack"), is_warned, "{line}");
    }
}

/// A volume that has moved to a host with an earlier boot looks the same.
#[test]
fn a_killed_process_is_assumed_to_have_lost_nothing() {
    let line = assert_starts(&replica(SystemTime::now()), NO_LEADER);
    assert!(shows(&line, "guard.host-up"), "{line}");
    assert!(!line.contains("storescope replicas"), "{line}");
}

#[test]
fn a_repair_of_all_nodes_ends_the_wait() {
    let store = replica(before_boot());
    let log = assert_held(&store, NO_LEADER);
    let others = ["../../n1/data", "../../n3/data"].map(|it| store.store.join(it));
    run_printed_command(&store, &log, &[&others[0], &others[1]]);
    assert_starts(&store, NO_LEADER);
}

#[test]
fn a_static_master_does_not_wait_and_names_the_comparison() {
    let master = written_at(incident("rocketmq-4.9.7-killed"), before_boot());
    let (status, log) = guard(&master, "--broker rocketmq-4.9.7 --replicas 2");
    let line = log.lines().next().unwrap();
    assert!(status == STARTED && shows(line, "guard.host-down"), "{log}");
}

/// All three nodes of a cluster had passed, and up to 492 records that were on a disk were lost.
#[test]
fn without_a_check_a_replica_is_held_and_told_the_option() {
    let store = replica(before_boot());
    let log = assert_held(&store, "--undecided start");
    assert!(shows(&log, "guard.held-host-down-unasked"), "{log}");
    assert!(shows(&log, "guard.add-replica-check"), "{log}");
    assert_starts(&store, &format!("--accept {}", token_in(&log)));
}

fn set_time(path: &Path, time: SystemTime) {
    File::open(path).unwrap().set_modified(time).unwrap();
}

#[test]
fn a_file_from_a_clock_that_was_ahead_does_not_hide_a_reboot() {
    let future = SystemTime::now() + Duration::from_secs(3 * 365 * 86_400);
    for (last_write, expected) in [(before_boot(), HELD), (SystemTime::now(), STARTED)] {
        let store = replica(last_write);
        set_time(
            &store.store.join("orders-0/00000000000000000000.log"),
            future,
        );
        assert_eq!(guard(&store, "").0, expected);
    }
}

#[test]
fn a_broker_that_has_run_since_the_boot_without_a_message_does_not_wait() {
    for (store, file) in [
        (replica(before_boot()), "replication-offset-checkpoint"),
        (
            written_at(operation("rocketmq-dledger-killed", ""), before_boot()),
            "lock",
        ),
    ] {
        let waits = || shows(&guard(&store, "--repair undo").1, "guard.add-replica-check");
        assert!(waits());
        set_time(&store.store.join(file), SystemTime::now());
        assert!(!waits());
    }
}

/// No file of a ZooKeeper broker names the replicas of its partitions.
#[test]
fn with_zookeeper_the_settings_show_that_there_are_replicas() {
    let store = written_at(aged("kafka-retention-zk", 0), before_boot());
    assert_starts(&store, "");
    for setting in ["default.replication", "offsets.topic.replication"] {
        let flags = format!("--set {setting}.factor=3");
        let log = assert_held(&store, &flags);
        assert!(shows(&log, "guard.held-host-down-unasked"), "{log}");
        assert_eq!(guard(&store, &format!("{flags} --replicas 1")).0, STARTED);
    }
    // Without that line, `__consumer_offsets` has three replicas.
    let settings = store.store.join("server.properties");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(settings, text.replace("offsets.topic.replication", "#")).unwrap();
    assert_held(&store, "");
}

/// A killed process can leave half of its last write, but cannot lose what it has acknowledged.
#[test]
fn a_torn_write_needs_no_leader_if_the_host_stayed_up() {
    let status = |last_write, keeps: fn(&[u8]) -> Vec<u8>| {
        let store = replica(last_write);
        let segment = store.store.join("orders-1/00000000000000000000.log");
        fs::write(&segment, keeps(&fs::read(&segment).unwrap())).unwrap();
        guard(&written_at(store, last_write), "").0
    };
    let torn = |bytes: &[u8]| [bytes, &bytes[..70]].concat();
    assert_eq!(status(SystemTime::now(), torn), STARTED);
    assert_eq!(status(before_boot(), torn), HELD);
    let below_high_watermark = |bytes: &[u8]| bytes[..3000].to_vec();
    assert_eq!(status(SystemTime::now(), below_high_watermark), HELD);
}

#[test]
fn an_only_copy_has_no_one_to_ask() {
    let line = assert_starts(
        &replica(before_boot()),
        &format!("{NO_LEADER} --replicas 1"),
    );
    assert!(!line.contains("storescope replicas"), "{line}");
}
