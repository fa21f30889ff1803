//! Stores are compared and copied only if they are replicas, and entire records are compared.

use crate::support::incidents::{LOG, incident, json, overwrite};
use crate::support::scratch::{Scratch, stdout};
use serde_json::json;
use std::fs;

const SEGMENT: &str = "orders-0/00000000000000000000.log";

/// Returns two nodes. The first is run with the second as another argument.
fn pair(first: &str, second: &str) -> (Scratch, Scratch) {
    let (mut first, second) = (incident(first), incident(second));
    first.options.push(second.store.display().to_string());
    (first, second)
}

fn rocketmq_twins() -> (Scratch, Scratch) {
    pair("rocketmq-5.3.3-shared-ids", "rocketmq-5.3.3-shared-ids")
}

fn assert_refused(nodes: &Scratch, setting: &str) {
    for command in ["replicas", "plan"] {
        let output = nodes.run(command);
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(
            said.contains("not replicas") && said.contains(setting),
            "{output:?}"
        );
        assert!(output.stdout.is_empty() && !output.status.success());
    }
}

#[test]
fn two_broker_groups_are_refused() {
    let (a, b) = rocketmq_twins();
    fs::write(a.store.join("broker.conf"), "brokerName=broker-a").unwrap();
    fs::write(b.store.join("broker.conf"), "brokerName=broker-b").unwrap();
    assert_refused(&a, "brokerName");
    for (node, cluster) in [(&a, "east"), (&b, "west")] {
        let conf = format!("brokerName=broker-a\nbrokerClusterName={cluster}");
        fs::write(node.store.join("broker.conf"), conf).unwrap();
    }
    assert_refused(&a, "brokerClusterName");
    fs::remove_file(b.store.join("broker.conf")).unwrap();
    fs::write(b.store.join("brokerIdentity"), "east#broker-b#1").unwrap();
    assert_refused(&a, "brokerName");
}

#[test]
fn two_clusters_are_refused() {
    let (a, b) = pair("kafka-healthy", "kafka-healthy");
    let meta = b.store.join("meta.properties");
    let text = fs::read_to_string(&meta).unwrap();
    fs::write(meta, text + "\ncluster.id=MkU3OEVBNTcwNTJENDM2Qk\n").unwrap();
    assert_refused(&a, "cluster.id");
}

#[test]
fn no_store_is_replaced_if_nothing_shows_that_it_is_a_replica() {
    let (nodes, _other) = pair("rocketmq-5.3.3-shared-ids", "rocketmq-4.4.0-clean-shutdown");
    let comparison = json(&nodes, "replicas");
    assert_eq!(comparison["confirmed"], false);
    assert_eq!(comparison["advice"]["action"], "unknown");
    assert_eq!(comparison["advice"]["leader"], json!(null));
}

#[test]
fn a_recreated_topic_is_neither_compared_nor_copied() {
    let (a, b) = pair("kafka-healthy", "kafka-healthy");
    overwrite(&a.store.join(SEGMENT), 70, b"damage");
    let restores = || json(&a, "plan")["plans"][0]["title"].to_string();
    let from_replica = restores();
    let id = "version: 0\ntopic_id: MkU3OEVBNTcwNTJENDM2Qg";
    fs::write(b.store.join("orders-0/partition.metadata"), id).unwrap();
    assert_eq!(json(&a, "replicas")["recreated"], json!(["orders-0"]));
    assert_ne!(restores(), from_replica);
}

#[test]
fn a_damaged_tag_is_a_difference() {
    let (a, b) = rocketmq_twins();
    assert_eq!(a.run("replicas").status.code(), Some(0));
    let log = fs::read(b.store.join(LOG)).unwrap();
    let tag = log.windows(6).position(|bytes| bytes == b"TAGS\x01t");
    overwrite(&b.store.join(LOG), tag.unwrap() as u64 + 5, b"p");
    assert_eq!(a.run("replicas").status.code(), Some(1));
    let comparison = json(&a, "replicas");
    let log = &comparison["logs"][0];
    assert_eq!(
        (&log["altered"], &log["alteredAt"]),
        (&json!(1), &json!(676))
    );
    // The queue entry shows which node has the flipped bit.
    assert_eq!(comparison["advice"]["action"], "repair");
}

#[test]
fn a_damaged_leader_epoch_is_a_difference() {
    let (a, b) = pair("kafka-healthy", "kafka-healthy");
    overwrite(&b.store.join(SEGMENT), 14, &[4]);
    let comparison = json(&a, "replicas");
    let mut logs = comparison["logs"].as_array().unwrap().iter();
    let log = logs.find(|log| log["name"] == "orders-0").unwrap();
    assert_eq!((&log["altered"], &log["alteredAt"]), (&json!(1), &json!(0)));
}

#[test]
fn the_printed_command_quotes_its_paths() {
    let (mut a, b) = rocketmq_twins();
    let renamed = a.store.with_file_name("node a");
    fs::rename(&a.store, &renamed).unwrap();
    a.store = renamed;
    overwrite(&a.store.join(LOG), 90, b"#");
    overwrite(&b.store.join(LOG), 5408 + 90, b"#");
    let output = a.run("replicas");
    let quoted = format!("'{}'", a.store.display());
    assert!(stdout(&output).contains(&quoted), "{}", stdout(&output));
}
