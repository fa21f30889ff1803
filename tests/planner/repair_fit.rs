//! Tests that a repair fits the store and the version. Each comment says what an unfit one did on
//! the real broker.

use crate::support::incidents::{action, json, local_plans, problems, repaired_copy, steps};
use crate::support::scratch::{Scratch, stdout};
use serde_json::Value;
use std::fs;

/// Unpacks a case whose store is in `folder`.
pub fn case(name: &str, folder: &str, options: &str) -> Scratch {
    let mut case = Scratch::unpack(&format!("what_if/repairs/{name}")).with(options);
    case.store.push(folder);
    case.with("--replicas 1")
}

/// Returns a RocketMQ store with its version and settings, and the same store without them.
fn aged(name: &str, version: &str, time_ms: u64) -> [Scratch; 2] {
    let [known, unknown] = [0, 1].map(|_| case(name, "store", &format!("--at {time_ms}")));
    let conf = known.store.with_file_name("opt/conf/broker.conf");
    [
        known.with(&format!("--broker {version} --conf {}", conf.display())),
        unknown,
    ]
}

fn changes_queues(plan: &Value) -> bool {
    let mut paths = steps(plan).filter_map(|step| step["path"].as_str());
    paths.any(|path| path.starts_with("consumequeue"))
}

/// Without the database, an idle queue began again at 0, and a group skipped new messages.
#[test]
fn no_plan_deletes_intact_rocksdb_queues_that_are_idle() {
    for store in aged(
        "rocketmq-rocksdb-repair-resets-idle",
        "5.5.1",
        1_794_461_386_384,
    ) {
        assert!(!local_plans(&store).iter().any(changes_queues));
    }
}

/// The broker ignored the queue files that a repair wrote, and 174 messages were missing.
#[test]
fn rocksdb_queues_get_a_longer_scan_and_no_files() {
    for store in aged(
        "rocketmq-rocksdb-scan-limit-not-advised",
        "5.5.1",
        1_794_155_983_365,
    ) {
        let best = &local_plans(&store)[0];
        assert!(steps(best).any(|step| step["setting"] == "commitLogRecoverMaxNum"));
        assert!(!changes_queues(best));
        assert!(best.to_string().contains("will restart at offset 0"));
        assert_eq!(best["expect"]["userLost"], 0);
    }
}

/// Without a rebuild, 1,591 of 1,845 messages were missing.
#[test]
fn a_rebuild_leaves_out_the_deleted_generation_of_a_topic() {
    for store in aged(
        "rocketmq-no-queues-recreated-topic",
        "5.3.3",
        1_794_950_084_472,
    ) {
        assert_eq!(local_plans(&store)[0]["expect"]["userLost"], 0);
        assert!(repaired_copy(&store).join("consumequeue/Re/0").is_dir());
    }
}

/// Followers stopped at the padded batches. Only ZooKeeper has the limit of `limited`.
#[test]
fn padding_stays_within_the_limits_of_an_old_kafka() {
    let mut store = case(
        "kafka-2.5.1-large-records",
        "d25/b0",
        "--broker kafka-2.5.1 --at 2026-12-30T08:00Z",
    );
    store.store = repaired_copy(&store);
    for (topic, limit) in [
        ("big", 1_048_588),
        ("compact", 1_048_588),
        ("limited", 20_000),
    ] {
        let log = fs::read(store.store.join(format!("{topic}-0/{:020}.log", 0))).unwrap();
        let mut rest = &log[..];
        while !rest.is_empty() {
            let size = 12 + u32::from_be_bytes(rest[8..12].try_into().unwrap()) as usize;
            assert!(size <= limit, "{topic}: {size}");
            rest = &rest[size..];
        }
    }
    assert!(!problems(&store).concat().contains("k-padding"));
    assert_eq!(action(&store), "start");
}

#[test]
fn check_finds_the_oversized_padding_of_an_earlier_release() {
    let found = |options: &str| {
        let checked = json(
            &case("kafka-2.5.1-padded-by-c263a3ac", "b0", options),
            "check",
        );
        let findings = checked["findings"].as_array().unwrap().iter();
        let kinds = findings.filter_map(|it| it["id"].as_str()?.strip_prefix("k-padding-"));
        Vec::from_iter(kinds).join(" ")
    };
    assert_eq!(
        found("--broker kafka-2.5.1"),
        "too-large too-large needs-limit"
    );
    assert_eq!(
        found("--broker kafka-2.5.1 --set max.message.bytes=2000000"),
        ""
    );
    assert_eq!(found("--language en"), found("--broker kafka-2.5.1"));
    assert_eq!(found("--broker kafka-2.6.0"), "");
}

#[test]
fn a_plan_names_the_error_of_a_producer_whose_last_batch_is_gone() {
    let store = case(
        "kafka-filler-sequence",
        "",
        "--broker kafka-4.1.1 --at 1798614208513",
    );
    let plan = local_plans(&store)[0].to_string();
    let (_, note) = plan.split_once("An idempotent producer").unwrap();
    let (partitions, _) = note.split_once("OUT_OF_ORDER_SEQUENCE_NUMBER").unwrap();
    assert!(
        partitions.contains("idem-0") && !partitions.contains("plain-0"),
        "{partitions}"
    );
    assert!(stdout(&store.run("repair")).contains("OUT_OF_ORDER_SEQUENCE_NUMBER"));
}
