//! Tests the advice and the counts on stores of complete brokers. Each comment says what the real
//! broker did with the store.

use crate::support::incidents::*;
use crate::support::scratch::{Scratch, json_lines, stdout};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

/// With a forged `.kafka_cleanshutdown`, retention emptied the partitions within a minute.
#[test]
fn no_plan_forges_a_clean_shutdown() {
    let store = incident("kafka-killed");
    for step in local_plans(&store).iter().flat_map(steps) {
        assert!(!step.to_string().contains(".kafka_cleanshutdown"), "{step}");
    }
    assert_eq!(action(&store), "start");
}

/// After one flipped byte in the metadata log, the broker renamed every partition to `-stray`.
#[test]
fn metadata_damage_loses_every_topic_unless_it_is_repaired() {
    let store = incident("kafka-metadata-byte-flipped");
    let plans = local_plans(&store);
    let unrepaired = plans.iter().find(|plan| steps(plan).next().is_none());
    assert!(unrepaired.unwrap()["expect"]["lost"].as_u64().unwrap() > 0);
    assert_eq!(plans[0]["expect"]["lost"], 0);
    assert_eq!(action(&store), "repair");
}

/// Started as it is, the follower lost nothing. Repaired, it diverged permanently.
#[test]
fn a_follower_fetches_from_the_leader_and_gets_no_filler() {
    let store = incident("kafka-replica-3-page-zeroed");
    assert!(steps(&local_plans(&store)[0]).all(|step| step["do"] != "write"));
    assert_eq!(action(&store), "start");
}

/// A committed offset proves 10 lost records, and a torn COMMIT marker left a transaction hanging.
#[test]
fn a_torn_tail_loses_records_and_leaves_a_transaction_hanging() {
    let store = incident("kafka-torn-tails");
    let rows = json_lines(&store.run("losses --json"));
    assert!(rows.iter().filter(|row| row["topic"] == "clicks").count() >= 10);
    let problems = problems(&store);
    let hangs = |text: &String| text.contains("transaction") && text.contains("payments");
    assert!(problems.iter().any(hangs), "{problems:?}");
}

/// No version before 4.1 writes `metadata.version` 4.1-IV1.
#[test]
fn a_healthy_kafka_directory_has_no_warning() {
    let store = incident("kafka-healthy");
    let output = store.run("recover");
    assert_eq!(output.status.code(), Some(0));
    assert!(!stdout(&output).contains("not start"));
    let release = json(&store, "recover")["broker"]["release"].take();
    assert!(release.as_str().unwrap().starts_with("4.1."), "{release}");
    assert_eq!(action(&store), "start");
}

/// All partitions are stray after one startup on damaged metadata. The disk was never full.
#[test]
fn stray_partitions_are_reported_and_a_full_disk_is_not() {
    let store = incident("kafka-restarted-all-stray");
    let problems = problems(&store).join("\n");
    assert!(problems.contains("stray"), "{problems}");
    let text = problems + stdout(&store.run("recover"));
    let mut words = text.split(|letter: char| !letter.is_alphabetic());
    assert!(!words.any(|word| word == "full"), "{text}");
    assert_eq!(action(&store), "restore");
}

/// Returns the base offsets of the ABORT markers in a segment. A control batch has one record,
/// whose key ends in the type.
fn abort_markers(segment: &Path) -> Vec<u64> {
    let log = fs::read(segment).unwrap();
    let is_marker =
        |batch: &&[u8]| batch[8..12] == [0, 0, 0, 66] && batch[16] == 2 && batch[22] == 0x30;
    let aborts = log
        .windows(78)
        .filter(is_marker)
        .filter(|batch| batch[69] == 0);
    aborts
        .map(|batch| u64::from_be_bytes(batch[..8].try_into().unwrap()))
        .collect()
}

/// With an empty batch in place of an ABORT marker, `read_committed` consumers received aborted
/// records.
#[test]
fn a_repair_writes_destroyed_abort_markers_again() {
    let mut store = incident("kafka-abort-markers-zeroed");
    let expect = local_plans(&store)[0]["expect"].take();
    assert_eq!(expect["abortedDelivered"], 0);
    assert_eq!(expect["transactionsAffected"], 0);
    let (copy, _) = repair(&store);
    for partition in ["payments-0", "payments-1"] {
        let segment = format!("{partition}/00000000000000000000.log");
        let [before, after] = [&store.store, &copy].map(|root| abort_markers(&root.join(&segment)));
        assert!(
            !before.is_empty() && after.len() > before.len(),
            "{partition}"
        );
        assert!(before.iter().all(|offset| after.contains(offset)));
    }
    store.store = copy;
    let problems = problems(&store).join("\n");
    assert!(!problems.contains("k-transaction-hangs"), "{problems}");
    assert_eq!(action(&store), "start");
}

/// The 4.4.0 loader throws "Unexpected aborted transaction version".
#[test]
fn garbage_in_a_transaction_index_fails_the_startup() {
    let store = incident("kafka-txnindex-garbage").with("--broker kafka-4.4.0");
    assert_eq!(store.run("recover").status.code(), Some(2));
}

/// 3,357 records and 13 open transactions became unreachable. Deleting `checkpoint` saved them.
#[test]
fn losses_are_counted_in_a_log_above_two_gib() {
    let result = json(&incident("rocketmq-three-gib-no-queues"), "recover");
    assert_eq!(result["losses"]["unreachable"], 3357 + 13);
    assert_eq!(result["advice"]["action"], "repair");
}

/// A filler with queue offset 0 made a lite-pull group commit 1 instead of 1,240.
#[test]
fn a_filler_keeps_the_queue_offset() {
    let store = incident("rocketmq-5.3.3-killed");
    let queue = fs::read(store.store.join("consumequeue/Logs/1/00000000000000000000")).unwrap();
    let last = queue.chunks(20).rfind(|entry| entry[8..12] != [0; 4]);
    let offset = u64::from_be_bytes(last.unwrap()[..8].try_into().unwrap());
    let log = store.store.join(LOG);
    overwrite(&log, offset + 120, &[read::<1>(&log, offset + 120)[0] ^ 1]);
    let copy = repaired_copy(&store).join(LOG);
    assert_ne!(read::<200>(&copy, offset), read(&log, offset));
    assert_eq!(read::<8>(&copy, offset + 20), read(&log, offset + 20));
}

/// 14,080 acknowledged sends were missing, and about 200 delayed ones were not yet due.
#[test]
fn user_messages_are_counted_apart_from_internal_records() {
    let store = zero_middle_page(incident("rocketmq-5.3.3-killed"));
    let rows = json_lines(&store.run("losses --json"));
    let is_open = |row: &Value| row["keys"].to_string().contains("txopen");
    assert!(rows.iter().any(is_open));
    for row in &rows {
        let is_pop = row["topic"].as_str().unwrap().starts_with("rmq_sys_REVIVE");
        assert!(!is_pop || row["kind"] == "internal", "{row}");
    }
    let user = rows.iter().filter(|row| row["kind"] == "user").count();
    assert!((13_900..=14_500).contains(&user), "{user}");
}

/// With shifted offsets in the broker's own queues, open transactions were never checked and delays
/// fired at once.
#[test]
fn the_first_plan_shifts_no_queue_offset() {
    let ends = |store: &Scratch| -> BTreeMap<String, Value> {
        let offsets = json(store, "offsets");
        let queues = offsets["topics"].as_array().unwrap().iter();
        let name = |queue: &Value| format!("{}/{}", queue["topic"], queue["queueId"]);
        let ends = queues.map(|queue| (name(queue), queue["maxOffset"].clone()));
        ends.collect()
    };
    let store = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7");
    let intact = ends(&store);
    let mut store = zero_middle_page(store);
    store.store = repaired_copy(&store);
    assert!(!intact.is_empty());
    assert_eq!(ends(&store), intact);
}

/// With only `storePathRootDir` changed, 4.9.3 opened the original commit log and deleted five of
/// its six files.
#[test]
fn the_script_prints_every_path_setting() {
    let mut store = incident("rocketmq-master-two-pages").with("--broker rocketmq-4.9.3");
    store.store.push("master/store");
    let (copy, printed) = repair(&store);
    let setting = format!("storePathCommitLog={}/commitlog", copy.display());
    assert!(printed.contains(&setting), "{printed}");
}

/// A broker that runs as another user cannot open a file that the script creates with the modes of
/// whoever runs it.
#[test]
fn the_script_keeps_modes_and_gives_a_new_file_those_of_its_folder() {
    let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
    let store = incident("kafka-healthy");
    let (partition, segment) = ("orders-0", "orders-0/00000000000000000000.log");
    let created = "orders-0/partition.metadata";
    fs::remove_file(store.store.join(created)).unwrap();
    for (path, mode) in [(partition, 0o770), (segment, 0o604)] {
        fs::set_permissions(store.store.join(path), fs::Permissions::from_mode(mode)).unwrap();
    }
    let (copy, _) = repair(&store);
    let modes = [partition, segment, created].map(|path| mode(&copy.join(path)));
    assert_eq!(modes, [0o770, 0o604, 0o660]);
}

/// The store is intact. `compaction/` holds two empty checkpoints and no topic.
#[test]
fn a_store_that_was_shut_down_twice_has_no_warning() {
    let mut store = incident("rocketmq-false-alarm-compaction-after-second-stop");
    store.store.push("store");
    let output = store.run("check");
    assert_eq!(output.status.code(), Some(0), "{}", stdout(&output));
}

/// The broker flushes the offsets of its delay queues and of its transaction check only every few
/// seconds.
#[test]
fn staged_messages_are_delivered_twice_after_a_kill() {
    let store = incident("rocketmq-5.3.3-killed");
    let result = json(&store, "recover");
    let findings = result["findings"].as_array().unwrap();
    for id in ["hazard-committed-twice", "hazard-delayed-twice"] {
        assert!(findings.iter().any(|finding| finding["id"] == id), "{id}");
    }
    assert!(local_plans(&store)[0]["expect"]["redelivered"].as_u64() > Some(0));
}
