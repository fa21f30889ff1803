//! Tests Kafka's fillers on stores of complete brokers, with every command that reads them.

use crate::support::incidents::{action, incident, json, overwrite, problems, repair};
use crate::support::scratch::{Scratch, json_lines};
use serde_json::Value;
use std::fs;

const SEGMENT: &str = "orders-1/00000000000000000000.log";

fn single_node(name: &str) -> Scratch {
    let mut store = incident(name).with("--broker kafka-4.1.1 --replicas 1 --at 2026-12-26T13:45Z");
    store.store.push("filler/data");
    store
}

/// Counts the batches that have no records, but bytes after their header.
fn count_padded_empty_batches(store: &Scratch) -> usize {
    let log = fs::read(store.store.join(SEGMENT)).unwrap();
    let (mut rest, mut count) = (&log[..], 0);
    while let Some(length) = rest.get(8..12) {
        let size = 12 + u32::from_be_bytes(length.try_into().unwrap()) as usize;
        count += usize::from(size > 61 && rest[57..61] == [0; 4]);
        rest = &rest[size..];
    }
    count
}

/// Returns every record without its codec, which is gzip in a padded batch.
fn exported(store: &Scratch) -> Vec<Value> {
    let mut records = json_lines(&store.run("export"));
    for record in &mut records {
        record["compression"].take();
    }
    records
}

/// Runs the script, and continues with its result.
fn apply_plan(store: &mut Scratch) {
    let (copy, _) = repair(store);
    fs::remove_dir_all(&store.store).unwrap();
    fs::rename(copy, &store.store).unwrap();
}

fn assert_repairs_without_a_trace(mut store: Scratch) {
    let intact = exported(&store);
    assert!(intact.len() > 1000);
    apply_plan(&mut store);
    assert_eq!(count_padded_empty_batches(&store), 0);
    assert!(exported(&store) == intact);
    assert_eq!(action(&store), "start");
    assert!(json_lines(&store.run("losses --json")).is_empty());
    // The broker rebuilds the index at startup.
    let mut remaining = problems(&store);
    remaining.retain(|problem| !problem.contains("k-index-missing"));
    assert_eq!(remaining, [""; 0]);
}

/// At an empty batch that kept the old bytes, kcat hung, and kafka-python and sarama failed.
#[test]
fn a_filler_has_no_stray_bytes() {
    assert_repairs_without_a_trace(single_node("kafka-filler"));
}

#[test]
fn a_filler_of_an_earlier_release_is_found_and_replaced() {
    let store = single_node("kafka-filler-released");
    assert_eq!(count_padded_empty_batches(&store), 1);
    assert_eq!(store.run("check").status.code(), Some(1));
    assert!(problems(&store).concat().contains("k-outdated-filler"));
    assert_eq!(action(&store), "repair");
    assert_repairs_without_a_trace(store);
}

/// A follower does not fetch these offsets again, so it needs its own repair.
#[test]
fn a_follower_replaces_an_old_filler_too() {
    let store = incident("kafka-replica-3-diverged");
    let steps = json(&store, "plan")["plans"][0]["steps"].to_string();
    assert!(steps.contains("orders-2/00000000000000000000.log"));
    assert_eq!(action(&store), "repair");
}

#[test]
fn a_padded_batch_equals_its_original_on_another_replica() {
    let mut store = incident("kafka-replica-1-intact").with("--replicas 1");
    let segment = store.store.join("orders-2/00000000000000000000.log");
    overwrite(&segment, 8192, &[0; 4096]);
    let lost = json(&store, "plan")["plans"][0]["expect"]["userLost"].take();
    apply_plan(&mut store);

    let other = incident("kafka-replica-1-intact");
    store.options = vec![other.store.display().to_string()];
    let comparison = json(&store, "replicas");
    let mut logs = comparison["logs"].as_array().unwrap().iter();
    let nodes = &logs.find(|log| log["name"] == "orders-2").unwrap()["nodes"];
    assert!(lost.as_u64() > Some(0));
    assert_eq!(
        [&nodes[0]["missing"], &nodes[1]["missing"]],
        [&lost, &0.into()]
    );
    assert_eq!(nodes[0]["fix"], "replace");
}
