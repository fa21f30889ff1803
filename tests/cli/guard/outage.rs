//! Startups that lose unread messages only because the broker was down for long.

use super::*;
use crate::support::aged::aged;
use crate::support::incidents::json;
use crate::support::scratch::stdout;

const AFTER_TWO_WEEKS: &str = "--at 2027-01-08T13:00Z";

/// After 14 days, the real broker checked none of the 115 undecided transactions. With a longer
/// `fileReservedTime`, consumers received all of them.
fn undecided_transactions() -> Scratch {
    incident("rocketmq-4.9.7-killed")
        .with("--broker rocketmq-4.9.7 --replicas 1")
        .with(AFTER_TWO_WEEKS)
}

/// Group `billing` has read 487 records less than the log has, and all 11 segments have expired.
fn unread_records() -> Scratch {
    let mut store = Scratch::unpack("advice/operations/kafka-retention-after-outage");
    store.store.push("store");
    store.with("--broker kafka-3.9.2 --at 2027-01-08T12:00Z")
}

#[test]
fn expired_transactions_are_lost_unless_the_advised_setting_is_applied() {
    let store = undecided_transactions();
    let result = json(&store, "recover");
    assert_eq!(result["advice"]["action"], "configure");
    assert_eq!(result["losses"]["undelivered"], 115);
    let [problem] = result["advice"]["steps"][0]["problems"]
        .as_array()
        .unwrap()
        .as_slice()
    else {
        panic!("{result}");
    };
    let problem = &result["problems"][problem.as_u64().unwrap() as usize];
    assert_eq!(problem["id"], "transactions-expire");
    assert_eq!(problem["lost"]["advised"], 0);
    let step = result["advice"]["steps"][0]["sentence"].as_str().unwrap();
    assert!(step.contains("fileReservedTime=495"), "{step}");

    let exported = store.run("export --lost");
    let open = stdout(&exported).matches(r#""transaction":"open""#);
    assert_eq!(open.count(), 115);

    let store = store.with("--set fileReservedTime=495");
    assert_eq!(json(&store, "recover")["advice"]["action"], "start");
    assert_starts(&store, "");
}

#[test]
fn expired_transactions_are_held_until_they_are_accepted() {
    let store = undecided_transactions();
    let log = assert_held(&store, "--max-loss 114");
    assert!(log.contains("115 undecided transactions"), "{log}");
    assert_accepted(&store, "--max-loss 115");
    assert_accepted(&store, &format!("--accept {}", token_in(&log)));
    assert_starts(&store, "--at 2026-12-28T21:00Z");
}

/// Only a master checks transactions.
#[test]
fn a_slave_discards_no_transactions() {
    let slave = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7");
    assert_starts(&slave.with(AFTER_TWO_WEEKS), "--set brokerRole=SLAVE");
}

/// The timer skips what is over seven days overdue, whatever `fileReservedTime` says.
#[test]
fn overdue_timed_messages_are_held() {
    let store = incident("rocketmq-5.3.3-killed")
        .with("--broker rocketmq-5.3.3 --replicas 1 --set fileReservedTime=9999");
    let log = assert_held(&store, AFTER_TWO_WEEKS);
    assert!(log.contains("discards 365 unconsumed"), "{log}");
}

#[test]
fn unread_records_are_held_until_they_are_kept_or_accepted() {
    let store = unread_records().with("--replicas 1");
    let log = assert_held(&store, "--max-loss 486");
    assert!(log.contains("discards 487 unconsumed"), "{log}");
    assert_accepted(&store, "--max-loss 487");
    assert_accepted(&store, &format!("--accept {}", token_in(&log)));
    assert_eq!(guard(&store, "--set log.retention.ms=-1").0, STARTED);
}

#[test]
fn an_outage_holds_only_for_a_group_that_was_keeping_up() {
    for name in ["kafka-retention", "rocketmq-abandoned-group"] {
        assert_starts(&aged(name, 0), "");
        let log = assert_held(&aged(name, 30), "");
        assert!(log.contains("expired during the outage"), "{log}");
    }
}

#[test]
fn a_follower_with_expired_records_starts_once_another_node_leads() {
    let store = unread_records().with("--replicas 3");
    let (status, log) = guard(&store, "");
    assert_eq!(status, HELD, "{log}");
    assert!(log.contains("If this node leads, it discards 487"), "{log}");
    assert_eq!(guard(&store, "--check-replicas true").0, STARTED);
}

#[test]
fn the_token_of_a_truncation_accepts_no_later_expiry() {
    let store = damaged();
    let truncation = format!("--accept {}", token_in(&assert_held(&store, "")));
    let log = assert_held(&store, &format!("{truncation} {AFTER_TWO_WEEKS}"));
    let both = format!("--accept {} {AFTER_TWO_WEEKS}", token_in(&log));
    assert_accepted(&store, &both);
}
