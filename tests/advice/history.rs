//! A broker's ordinary history must not affect the advice, and must not hide a fault.

use crate::support::aged::{aged, index};
use crate::support::incidents::{LOG, incident, json, overwrite, problems};
use crate::support::scratch::{Scratch, stdout};
use fixtures::sampling::sample;
use rayon::prelude::*;
use serde_json::Value;
use std::fs;
use walkdir::WalkDir;

/// Unpacks a store that reproduces a public report.
fn reported(name: &str, folder: &str, broker: &str) -> Scratch {
    let mut store = Scratch::unpack(&format!("advice/history/{name}"));
    store.store.extend(folder.split_terminator('/'));
    store.with(&format!("--at 2026-12-30T08:00Z --broker {broker}"))
}

fn advice(store: &Scratch) -> Value {
    json(store, "recover")["advice"].take()
}

fn says(advice: &Value, text: &str) -> bool {
    advice["sentence"].as_str().unwrap().contains(text)
}

fn is_all_clear(advice: &Value) -> bool {
    says(advice, "Start the broker: no ") && advice["dependsOn"][0].is_null()
}

#[test]
fn undamaged_stores_get_the_all_clear_whatever_their_history() {
    let rows = sample(index().filter(|[.., state]| *state != "other"), 3);
    rows.into_par_iter().for_each(|[name, broker, _, state]| {
        let mut store = aged(name, 0);
        if state == "healthy" && !broker.is_empty() {
            let report = json(&store, "check");
            assert!(
                is_all_clear(&report["advice"]),
                "{name}: {}",
                report["advice"]
            );
            // RocketMQ's redeliveries and lost index entries are real costs of a crash.
            let worst = &report["findings"][0];
            assert!(worst["severity"] != "error", "{name}: {worst}");
            assert!(
                worst["severity"] != "warning" || name.starts_with("rocketmq"),
                "{name}: {worst}"
            );
        }
        store.options.truncate(2);
        let advice = advice(&store);
        assert!(
            advice["action"] == "start" && !says(&advice, "precaution"),
            "{name}: {advice}"
        );
    });
}

#[test]
fn check_lists_history_as_notes() {
    for (name, option, id) in [
        ("rocketmq-deleted-topic", "--replicas=1", "topics-deleted"),
        (
            "rocketmq-deleted-topic",
            "--replicas=1",
            "first-entry-expired",
        ),
        (
            "rocketmq-deleted-topic",
            "--set=fileReservedTime=1",
            "retention-overdue",
        ),
        (
            "rocketmq-late-slave",
            "--broker=rocketmq-5.3.3",
            "joined-late",
        ),
    ] {
        let mut store = aged(name, 0);
        store.options.truncate(2);
        let report = json(&store.with(option), "check");
        let mut findings = report["findings"].as_array().unwrap().iter();
        assert!(
            findings.any(|it| it["id"] == id && it["history"] == true && it["severity"] == "info"),
            "{id}"
        );
    }
}

#[test]
fn offsets_still_warns_about_an_abandoned_group() {
    let offsets = json(&aged("rocketmq-abandoned-group", 0), "offsets");
    let mut findings = offsets["findings"].as_array().unwrap().iter();
    assert!(findings.any(|it| it["history"] == true && it["severity"] == "warning"));
}

/// The broker had just delivered delayed messages that were hours overdue. Any crash repeats those.
#[test]
fn a_crash_directly_after_overdue_deliveries_needs_no_repair() {
    let advice = advice(&aged("rocketmq-killed-after-outage", 0));
    assert_eq!(advice["action"], "start", "{advice}");
}

/// The master deleted a topic and created it again. The real slave served the same messages before
/// and after its restart. On a master, only a recovery leaves such a queue.
#[test]
fn a_queue_that_outlived_its_topic_is_history_only_on_a_slave() {
    let mut slave = aged("rocketmq-slave-outlived-queue", 0);
    assert!(is_all_clear(&advice(&slave)));
    assert!(problems(&slave).concat().contains("queue-outlived"));
    slave.options.truncate(2);
    assert_eq!(advice(&slave)["action"], "start");
    let master = slave.with("--set brokerRole=ASYNC_MASTER");
    assert_eq!(advice(&master)["action"], "repair");
}

/// Only one queue of the new topic has a message yet, and a group has offsets in the deleted one.
#[test]
fn an_unused_queue_of_a_recreated_topic_needs_no_repair() {
    let advice = advice(&aged("rocketmq-topic-just-recreated", 0));
    assert_eq!(advice["action"], "start", "{advice}");
}

#[test]
fn an_intact_delay_offset_file_that_lags_needs_only_a_precaution() {
    for name in ["rocketmq-deleted-topic", "rocketmq-lmq-healthy"] {
        let store = aged(name, 0);
        let path = store.store.join("config/delayOffset.json");
        fs::write(path, r#"{"offsetTable":{1:1}}"#).unwrap();
        let advice = advice(&store);
        assert_eq!(advice["action"], "start", "{advice}");
        assert!(says(&advice, "Repair the store, then start"), "{advice}");
        assert!(says(&advice, "corrects delayOffset.json"), "{advice}");
    }
}

/// The stores also have the side effects of any crash, which no repair is needed for.
#[test]
fn the_cause_is_what_the_repair_cures() {
    for (name, lost, cause) in [
        ("rocketmq-deleted-topic", "consumequeue/Idle/0/", "Idle/0"),
        (
            "rocketmq-deleted-topic",
            "consumequeue/%DLQ%g_push/0/",
            "%DLQ%g_push/0",
        ),
        (
            "kafka-retention",
            ".txnindex",
            "transaction indexes of tx-0",
        ),
    ] {
        let store = aged(name, 0).with("--replicas 1");
        for entry in Vec::from_iter(WalkDir::new(&store.store).into_iter().map(Result::unwrap)) {
            let path = entry.path().to_str().unwrap().replace('\\', "/");
            if path.contains(lost) {
                fs::remove_file(entry.path()).unwrap();
            }
        }
        let outcome = json(&store, "recover");
        let sentence = outcome["problems"][0]["sentence"].as_str().unwrap();
        assert_eq!(outcome["advice"]["action"], "repair", "{lost}");
        assert!(sentence.contains(cause), "{sentence}");
    }
}

#[test]
fn a_long_outage_holds_the_startup_back() {
    for name in ["kafka-retention", "rocketmq-abandoned-group"] {
        assert_eq!(advice(&aged(name, 30))["action"], "configure", "{name}");
    }
}

#[test]
fn the_given_disk_usage_replaces_that_of_the_copy() {
    for (percent, action) in [(92, "configure"), (30, "start")] {
        let store = aged("rocketmq-abandoned-group", 0).with(&format!("--disk-usage {percent}"));
        assert_eq!(advice(&store)["action"], action);
    }
}

/// With the zeroed time index, the real broker deleted 299 unexpired records.
#[test]
fn a_fault_in_an_aged_store_gives_the_headline() {
    for (name, text) in [
        ("kafka-timeindex", "too early"),
        ("kafka-lost-partition", "ledger-0"),
        ("rocketmq-empty-offsets-headline", "again"),
    ] {
        let advice = advice(&aged(name, 0).with("--replicas 1"));
        assert!(says(&advice, text) && !is_all_clear(&advice), "{advice}");
    }
}

#[test]
fn lost_files_are_not_taken_for_history() {
    for (name, lost) in [
        ("kafka-retention", "orders-0"),
        ("kafka-retention-zk", "orders-0"),
        ("rocketmq-deleted-topic", "Orders"),
        ("rocketmq-deleted-topic", "topics.json"),
    ] {
        let store = aged(name, 0);
        for entry in Vec::from_iter(WalkDir::new(&store.store).into_iter().map(Result::unwrap)) {
            if entry.file_name().to_str().unwrap().starts_with(lost) {
                fs::remove_file(entry.path())
                    .or_else(|_| fs::remove_dir_all(entry.path()))
                    .unwrap();
            }
        }
        assert!(!is_all_clear(&advice(&store)), "{name} without {lost}");
    }
}

#[test]
fn ordinary_states_get_an_answer() {
    for store in [
        reported("rocketmq-broadcast-only-healthy", "store", "rocketmq-4.9.7"),
        reported("kafka-4.4.0-empty-disk", "n44", "kafka-4.4.0"),
    ] {
        assert_eq!(advice(&store)["action"], "start");
    }
}

#[test]
fn a_disk_that_lost_its_partitions_differs_from_one_whose_topic_was_deleted() {
    for (name, folder, is_intact) in [
        ("kafka-disk-lost-all-partitions", "j2", false),
        ("kafka-last-topic-of-disk-deleted", "jbod/data", true),
    ] {
        let store = reported(name, folder, "kafka-2.5.1").with("--replicas 1");
        assert_eq!(is_all_clear(&advice(&store)), is_intact, "{name}");
    }
}

/// The real broker exited, never registered, or delivered no timed message.
#[test]
fn faults_from_public_reports_are_found() {
    let kafka = |name| reported(name, "", "kafka-3.7.1");
    let nested = kafka("kafka-nested-before-start");
    let path = nested.store.join("server.properties");
    let settings = fs::read_to_string(&path).unwrap();
    fs::write(
        path,
        format!("{settings}\nlog.dirs={}/data\n", nested.store.display()),
    )
    .unwrap();
    for (store, id) in [
        (nested, "k-directory-nested"),
        (kafka("kafka-metadata-duplicate-topic"), "k-topic-twice"),
        (kafka("kafka-zk-broker-id-differs"), "k-ids-node"),
        (
            reported("rocketmq-broker-name-changed", "store", "rocketmq-5.1.4"),
            "member-name-differs",
        ),
        (
            reported(
                "rocketmq-timer-checkpoint-in-future",
                "store",
                "rocketmq-5.3.3",
            ),
            "timer-ahead",
        ),
    ] {
        assert!(problems(&store).concat().contains(id), "{id}");
        assert!(!is_all_clear(&advice(&store)), "{id}");
    }
}

#[test]
fn the_brokers_log_gives_the_version() {
    let store = Scratch::unpack("advice/history/kafka-version-in-log");
    assert_eq!(json(&store, "recover")["broker"]["release"], "3.7.1");
}

fn compare<const N: usize>(prefix: &str, nodes: [u8; N]) -> Value {
    let mut nodes = nodes.map(|node| Scratch::unpack(&format!("advice/history/{prefix}{node}")));
    nodes[0].options = nodes[1..]
        .iter()
        .map(|node| node.store.display().to_string())
        .collect();
    json(&nodes[0], "replicas")
}

#[test]
fn replicas_allows_for_compaction_and_names_what_it_did_not_compare() {
    let compacted = compare("kafka-replicas-cleaner-n", [1, 2, 3]);
    // The nodes lag each other, so a shorter one could be elected. But each would catch up.
    assert_eq!(compacted["advice"]["action"], "repair");
    assert!(
        compacted["advice"]["sentence"]
            .to_string()
            .contains("only checked for damage")
    );
    for log in compacted["logs"].as_array().unwrap() {
        let mut copies = log["nodes"].as_array().unwrap().iter();
        assert!(copies.all(|copy| copy["catchesUp"] == true), "{log}");
        assert_eq!(log["repair"]["forked"], 0);
    }
    assert!(
        compare("kafka-rf1-node", [1, 2])["uncompared"]
            .to_string()
            .contains("orders")
    );
}

#[test]
fn a_claim_without_a_witness_does_not_hold() {
    let store = incident("kafka-healthy");
    let state = || {
        let advice = advice(&store);
        let mut claims = advice["claims"].as_array().unwrap().iter();
        claims.find(|claim| claim["subject"] == "logEnds").unwrap()["state"].clone()
    };
    assert_eq!(state(), "holds");
    for entry in WalkDir::new(&store.store).into_iter().map(Result::unwrap) {
        let name = entry.file_name().to_str().unwrap();
        if name.ends_with("-checkpoint") || name.ends_with(".snapshot") {
            fs::remove_file(entry.path()).unwrap();
        }
    }
    assert_eq!(state(), "unchecked");
}

#[test]
fn each_zeroed_page_is_one_problem() {
    let store = incident("rocketmq-4.9.7-killed");
    for page in [10, 30] {
        overwrite(&store.store.join(LOG), page * 4096, &[0; 4096]);
    }
    let report = json(&store, "check");
    let is_in_log = |problem: &&Value| {
        let cause = &report["findings"][problem["findings"][0].as_u64().unwrap() as usize];
        cause["severity"] == "error" && cause["place"]["file"] == LOG
    };
    let problems = report["problems"].as_array().unwrap();
    assert_eq!(problems.iter().filter(is_in_log).count(), 2, "{problems:?}");
    let lines = |call| stdout(&store.run(call)).lines().count();
    assert!(lines("check") * 2 < lines("check --verbose"));
}

/// The other 46 of the 369 intact records are aborted ones and markers.
#[test]
fn a_failed_startup_has_losses() {
    let advice = advice(&incident("kafka-powercut-jbod"));
    assert!(says(&advice, "truncate 323"), "{advice}");
}

/// Two months later, the timer also loses messages, but no advice prevents that.
#[test]
fn the_downtime_explains_the_setting_that_the_steps_ask_for() {
    let output = aged("rocketmq-abandoned-group", 55).run("recover");
    let (headline, rest) = stdout(&output).split_once("\nDowntime").unwrap();
    let (downtime, steps) = rest.split_once("\nFix").unwrap();
    assert!(headline.starts_with("Do not start"), "{headline}");
    assert!(downtime.contains("etention"), "{downtime}");
    assert_eq!(steps.matches("fileReservedTime=").count(), 1, "{steps}");
}
