//! Tests Kafka directories with a production history or host. Each comment says what the real
//! broker did with the store.

use crate::input::settings::{assert_refused, assert_starts, finding, kafka, rocketmq};
use crate::support::incidents::{incident, json, overwrite, read, repair, steps};
use crate::support::kafka_batch::{BatchHeaderFields, Record, encode_batch};
use crate::support::scratch::{Scratch, json_lines, run, stdout};
use serde_json::Value;
use std::fs::{self, File};
use std::path::Path;

const FIRST_SEGMENT: &str = "00000000000000000000.log";
const SNAPSHOT: &str = "__cluster_metadata-0/00000000000000000142-0000000001.checkpoint";

fn screen(store: &Scratch) -> String {
    let output = store.run("recover");
    let words: Vec<&str> = stdout(&output).split_whitespace().collect();
    words.join(" ")
}

fn first_plan(store: &Scratch) -> Value {
    json(store, "plan")["plans"][0].take()
}

fn truncate(path: &Path, length: u64) {
    // Metadata snapshots are read-only, so the file is replaced.
    let bytes = fs::read(path).unwrap();
    fs::remove_file(path).unwrap();
    fs::write(path, &bytes[..usize::try_from(length).unwrap()]).unwrap();
}

fn zero(path: &Path) {
    fs::write(path, [0; 40]).unwrap();
}

/// Returns the position and base offset of each batch in a segment.
fn batches(segment: &Path) -> Vec<(u64, u64)> {
    let size = File::open(segment).unwrap().metadata().unwrap().len();
    let next = |at: &u64| Some(at + 12 + u64::from(u32::from_be_bytes(read(segment, at + 8))));
    let positions = std::iter::successors(Some(0), |at| next(at).filter(|at| *at < size));
    positions
        .map(|at| (at, u64::from_be_bytes(read(segment, at))))
        .collect()
}

/// Runs the first plan's script, and returns the result for the repaired copy.
fn recover_repaired(store: &Scratch) -> Value {
    let (copy, _) = repair(store);
    serde_json::from_slice(&run("recover --json", &copy, &store.options).stdout).unwrap()
}

/// A store that ends at a batch boundary at offset 213 of `orders-0`, whose high watermark is 500.
fn short_log() -> Scratch {
    incident("kafka-log-ends-below-high-watermark").with("--broker kafka-4.1.1")
}

fn lost_orders(store: &Scratch) -> usize {
    let rows = json_lines(&store.run("losses --json"));
    rows.iter().filter(|row| row["topic"] == "orders").count()
}

/// After the repair, 26 records were missing.
#[test]
fn destroyed_records_of_a_compacted_topic_are_a_loss_of_unknown_size() {
    let store = incident("kafka-compacted-page").with("--broker kafka-4.1.1");
    let result = json(&store, "plan");
    let expect = &result["plans"][0]["expect"];
    assert!((1..=26).contains(&expect["userLost"].as_u64().unwrap()));
    let sentence = result["advice"]["sentence"].as_str().unwrap();
    assert!(sentence.contains("at least"), "{sentence}");
}

/// The broker served 213 of 500 records.
#[test]
fn a_high_watermark_past_the_log_end_proves_a_loss() {
    let store = short_log();
    assert_eq!(lost_orders(&store), 287);
    assert!(screen(&store).contains("high watermark is 500"));
}

#[test]
fn a_high_watermark_proves_only_records_that_were_not_removed_on_purpose() {
    let store = short_log();
    let data = store.store.join("data");
    fs::write(
        data.join("cleaner-offset-checkpoint"),
        "0\n1\norders 0 400\n",
    )
    .unwrap();
    assert_eq!(lost_orders(&store), 100);
    assert_eq!(first_plan(&store)["expect"]["userLost"], 101);
    let deleted = "orders-0.9cc5f4cefbf246daa3cafeec7ebb0c9c-delete";
    fs::create_dir(data.join(deleted)).unwrap();
    assert_eq!(lost_orders(&store), 0);
}

/// 2.8.2 started and lost nothing.
#[test]
fn the_deleted_folder_of_a_recreated_topic_is_not_a_short_log() {
    let store = incident("kafka-recreated-topic-clean-stop").with("--broker kafka-2.8.2");
    assert_eq!(json(&store, "recover")["advice"]["action"], "start");
}

/// 4.1.1 exited.
#[test]
fn kafka_4_neither_wrote_nor_starts_a_zookeeper_directory() {
    let store = incident("kafka-zookeeper-as-4x");
    let release = assert_starts(&store)["broker"]["release"].take();
    assert!(release.as_str().unwrap().starts_with("3."), "{release}");
    let store = store.with("--broker kafka-4.1.1");
    assert_refused(&store, "no ZooKeeper mode");
    fs::remove_file(store.store.join("zookeeper-as-4x/server.properties")).unwrap();
    assert_refused(&store, "no ZooKeeper mode");
}

#[test]
fn the_cause_is_the_file_that_took_the_directory_offline() {
    let screen = screen(&incident("kafka-jbod-nul-checkpoint").with("--broker kafka-3.6.2"));
    assert!(
        screen.contains("recovery-point-offset-checkpoint"),
        "{screen}"
    );
    assert!(!screen.contains("is payments-0"), "{screen}");
}

/// With `replication-offset-checkpoint` left in the repaired copy, 2.8.2 exited.
#[test]
fn one_plan_removes_every_corrupt_checkpoint() {
    let mut store = incident("kafka-three-nul-checkpoints").with("--broker kafka-2.8.2");
    store.store.push("three-nul-checkpoints/data");
    zero(&store.store.join("cleaner-offset-checkpoint"));
    assert_eq!(steps(&first_plan(&store)).count(), 4);
    assert_eq!(recover_repaired(&store)["advice"]["action"], "start");
}

/// 4.1.1 exited in `MetadataLoader`. Without the snapshot, it served all 800 records.
#[test]
fn torn_snapshots_are_deleted_only_if_the_other_files_replace_them() {
    let store = incident("kafka-newest-snapshot-torn").with("--broker kafka-4.1.1");
    let data = store.store.join("data");
    let deleted = || -> Vec<Value> {
        let plan = first_plan(&store);
        steps(&plan).map(|step| step["path"].clone()).collect()
    };
    assert_refused(&store, "0000000001.checkpoint");
    assert_eq!(deleted(), [SNAPSHOT]);
    let older = SNAPSHOT.replace("142", "114");
    truncate(&data.join(&older), 300);
    assert_eq!(deleted(), [SNAPSHOT, &older]);
    truncate(&data.join("__cluster_metadata-0").join(FIRST_SEGMENT), 0);
    assert_refused(&store, "Do not delete it");
}

#[test]
fn a_snapshot_with_a_wrong_checksum_is_deleted_too() {
    let store = incident("kafka-newest-snapshot-torn").with("--broker kafka-4.1.1");
    let snapshot = store.store.join("data").join(SNAPSHOT);
    truncate(&snapshot, 611);
    overwrite(&snapshot, 70, b"damage");
    assert_eq!(first_plan(&store)["steps"][0]["path"], SNAPSHOT);
}

/// The disk had just run full, and one segment was due under its topic's own `retention.bytes`.
#[test]
fn a_topics_own_limit_does_not_switch_off_the_brokers_retention() {
    let store = incident("kafka-retention-off").with("--broker kafka-3.9.1");
    let output = store.run("plan --sh");
    assert!(
        stdout(&output).contains("Retention will delete 1 log file"),
        "{output:?}"
    );
    assert!(!stdout(&output).contains("log.retention."));
}

/// 4.1.1 was stopped three times while it recovered. Left alone, it started.
#[test]
fn interrupted_kafka_recoveries_are_reported_until_one_finishes() {
    let store = incident("kafka-recovery-interrupted-three-times").with("--broker kafka-4.1.1");
    let found = finding(&assert_starts(&store), "recovery-interrupted").unwrap();
    assert_eq!(found["facts"]["count"], 3);
    assert!((2..30).contains(&found["facts"]["seconds"].as_u64().unwrap()));
    let log = store.store.join("server.log");
    let finished =
        "[2026-12-26 13:20:00,000] INFO Starting log cleanup with a period of 300000 ms.";
    fs::write(&log, fs::read_to_string(&log).unwrap() + finished).unwrap();
    assert_eq!(
        finding(&assert_starts(&store), "recovery-interrupted"),
        None
    );
}

#[test]
fn interrupted_rocketmq_recoveries_are_told_apart_from_failed_ones() {
    let store = rocketmq("4.9.7", "");
    let attempt = "2026-12-25 23:59:30 INFO main - last shutdown abnormally\n\
        2026-12-26 00:01:00 INFO main - recover next physics file, /store/commitlog/00000000001073741824\n";
    let reported = |log: String| {
        fs::write(store.store.join("store.log"), log).unwrap();
        finding(&assert_starts(&store), "recovery-interrupted")
    };
    assert_eq!(reported(attempt.repeat(2)).unwrap()["facts"]["seconds"], 90);
    assert_eq!(reported(attempt.to_owned()), None);
    let failed = format!("{attempt}2026-12-26 00:01:01 ERROR main - load exception\n");
    assert_eq!(reported(failed.repeat(2)), None);
}

#[test]
fn a_half_renamed_segment_or_a_drive_letter_points_to_windows() {
    let store = incident("kafka-windows-retention-rename").with("--broker kafka-3.5.1");
    assert!(finding(&assert_starts(&store), "k-half-renamed").is_some());
    let segment = store.store.join("data/orders-0").join(FIRST_SEGMENT);
    fs::rename(segment.with_extension("log.deleted"), segment).unwrap();
    assert!(screen(&store).contains("Windows"));
}

/// 4.1.1 exited, because it found no `meta.properties`.
#[test]
fn an_empty_directory_with_kraft_settings_was_never_formatted() {
    let store = incident("kafka-directory-not-formatted");
    assert_refused(&store, "formatted");
    assert_refused(
        &store.with("--broker kafka-3.9.1"),
        "kafka-storage.sh format",
    );
}

#[test]
fn a_damaged_topic_id_is_rewritten_in_one_step() {
    let plan = first_plan(&incident("kafka-powercut-jbod").with("--broker kafka-4.1.1"));
    let of_file = steps(&plan).filter(|step| step["path"] == "scratch-0/partition.metadata");
    let edits: Vec<&Value> = of_file.map(|step| &step["do"]).collect();
    assert_eq!(edits, ["create"]);
}

#[test]
fn a_second_repair_counts_new_damage_and_not_the_first_ones_filler() {
    let mut store = short_log();
    store.store.push("data");
    let segment = Path::new("clicks-1").join(FIRST_SEGMENT);
    fs::remove_file(store.store.join("replication-offset-checkpoint")).unwrap();
    let all = batches(&store.store.join(&segment));
    for damaged in [0, 2] {
        let ((from, first), (to, next)) = (all[damaged], all[damaged + 1]);
        let zeros = vec![0; usize::try_from(to - from).unwrap()];
        overwrite(&store.store.join(&segment), from, &zeros);
        assert_eq!(first_plan(&store)["expect"]["userLost"], next - first);
        let (copy, _) = repair(&store);
        fs::remove_dir_all(&store.store).unwrap();
        fs::rename(copy, &store.store).unwrap();
        assert_eq!(json(&store, "recover")["advice"]["action"], "start");
    }
}

#[test]
fn a_settings_file_may_hold_only_the_changed_lines() {
    let store = short_log();
    let file = store.folder.path().join("values.properties");
    fs::write(
        &file,
        "log.retention.hours=24\nlog.index.interval.bytes=512\n",
    )
    .unwrap();
    let result = assert_starts(&store.with(&format!("--conf {}", file.display())));
    assert_eq!(result["options"]["settings"]["index.interval.bytes"], "512");
}

#[test]
fn only_a_declared_config_provider_supplies_a_value() {
    let lines = "log.retention.hours=${env:HOURS}\nnode.id=${env:ID}\nnum.io.threads=${env:THREADS}\n\
        advertised.listeners=PLAINTEXT://host:${env:PORT}\ncontroller.quorum.voters=${env:VOTERS}";
    let result = assert_starts(&kafka("4.1.1", &format!("{lines}\nconfig.providers=env")));
    assert!(finding(&result, "k-setting-provided").is_some());
    let undeclared = kafka(
        "4.1.1",
        "log.retention.hours=${env:HOURS}\nconfig.providers=file",
    );
    assert_refused(&undeclared, "log.retention.hours");
}

#[test]
fn kafka_refuses_settings_by_the_rules_of_its_version() {
    let listeners = "listeners=PLAINTEXT://host:9092,CONTROLLER://0.0.0.0:9093\ncontroller.quorum.voters=1@host:9093";
    let advertised = format!(
        "{listeners}\nadvertised.listeners=PLAINTEXT://host:9092,CONTROLLER://0.0.0.0:9093"
    );
    let repeated = "process.roles=broker,controller,broker";
    for (lines, cause) in [
        (advertised.as_str(), "0.0.0.0"),
        ("log.cleaner.threads=0", "log.cleaner.threads"),
        ("max.connections.per.ip=0", "overrides"),
        ("controller.listener.names=controller", "[A-Z]"),
        ("log.cleaner.min.cleanable.ratio=50", "0..1"),
        ("group.coordinator.rebalance.protocols=CLASSIC", "classic"),
        (repeated, "ROLE"),
    ] {
        assert_refused(&kafka("4.1.1", lines), cause);
    }
    assert_starts(&kafka("4.2.0", repeated));
    let limited = "max.connections.per.ip=0\nmax.connections.per.ip.overrides=host:5";
    assert_starts(&kafka("4.1.1", &format!("{listeners}\n{limited}")));
}

#[test]
fn a_negative_commit_counts_as_no_committed_offset() {
    let store = incident("kafka-healthy");
    // The value has version 0, the offset -1, empty metadata and the timestamp 0.
    let commit = Record {
        key: Some(b"\0\x01\0\x01g\0\x06orders\0\0\0\0".to_vec()),
        value: Some([&[0; 2][..], &[0xff; 8], &[0; 10]].concat()),
        ..Record::default()
    };
    let batch = encode_batch(&BatchHeaderFields::PLAIN, &[commit]);
    let segment = "__consumer_offsets-3/00000000000000000000.log";
    fs::write(store.store.join(segment), batch).unwrap();
    let offsets: Value = serde_json::from_slice(&store.run("offsets --json").stdout).unwrap();
    let mut rows = offsets["groups"].as_array().unwrap().iter();
    let row = rows.find(|row| row["group"] == "g").unwrap();
    assert!(row["consumerOffset"].is_null() && row["diff"].is_null());
    assert_eq!(row["next"]["why"]["id"], "k-never-committed");
}
