//! A host that went down may have lost the end of a log, although no file shows that.

use super::*;
use crate::support::incidents::{node_of_site, site};
use crate::support::texts::shows;

const NO_LEADER: &str = "--check-replicas false --timeout 15";

/// An undamaged node of three.
fn replica(last_write: SystemTime) -> Scratch {
    written_at(node_of_site("kafka-cluster-one-damaged", "n2"), last_write)
}

/// No host has been running since then.
fn before_boot() -> SystemTime {
    SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(1_000_000_000)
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
fn a_node_that_does_not_wait_names_the_comparison() {
    let master = || written_at(site("rocketmq-master-lost-tail-slave"), before_boot());
    let as_master = "--set brokerRole=SYNC_MASTER --set brokerId=0";
    for (store, flags) in [
        (replica(before_boot()), String::new()),
        (master(), format!("{as_master} {NO_LEADER}")),
    ] {
        let (status, log) = guard(&store, &flags);
        let line = log.lines().next().unwrap();
        assert!(status == STARTED && shows(line, "guard.host-down"), "{log}");
    }
}

#[test]
fn an_only_copy_has_no_one_to_ask() {
    let line = assert_starts(
        &replica(before_boot()),
        &format!("{NO_LEADER} --replicas 1"),
    );
    assert!(!line.contains("storescope replicas"), "{line}");
}
