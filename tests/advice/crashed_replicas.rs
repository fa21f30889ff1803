//! The advice for one node of a cluster in which all nodes lost power.

use crate::support::incidents::json;
use crate::support::scratch::Scratch;
use crate::support::steps::{assert_says, commands, screen};

/// Unpacks a cluster, and selects the store at `path` with the settings beside it.
fn node(cluster: &str, path: &str, options: &str) -> Scratch {
    let mut node = Scratch::unpack(&format!("cluster/{cluster}")).with(options);
    node.store.push(path);
    for name in ["broker.conf", "server.properties"] {
        let settings = node.store.with_file_name(name);
        if settings.exists() {
            node.options.push(format!("--conf={}", settings.display()));
        }
    }
    node
}

fn master() -> Scratch {
    let options = "--broker rocketmq-5.3.3 --at 2027-01-01T08:42:56Z";
    node("rocketmq-master-behind", "m/store", options)
}

/// The command lacks this node's settings, which would give its role to the others.
fn assert_is_compared_first(node: &Scratch) {
    let answer = json(node, "recover");
    let first = answer["advice"]["steps"][0]["command"].as_str().unwrap();
    let expected = format!("storescope replicas {} HOST:PATH... ", node.store.display());
    assert!(
        first.starts_with(&expected) && !first.contains("--conf"),
        "{first}"
    );
}

/// The master's files look healthy. Once started, it lost 22 messages that its slave had.
#[test]
fn a_crashed_master_is_compared_first() {
    let master = master();
    assert_is_compared_first(&master);
    assert_says(
        &master,
        &[
            "Note This advice assumes that no replica has more",
            "HOST:PATH...",
        ],
    );
    assert!(!screen(&master).contains(" Fix "));
    assert_eq!(master.run("recover").status.code(), Some(0));
}

#[test]
fn a_crashed_kafka_replica_is_compared_first() {
    let options = "--broker kafka-4.2.0 --at 1798791603075";
    assert_is_compared_first(&node("kafka-short-tail", "n1/data", options));
}

#[test]
fn the_only_copy_and_a_cleanly_stopped_node_are_not_compared() {
    let stopped = master();
    std::fs::remove_file(stopped.store.join("abort")).unwrap();
    for node in [master().with("--replicas 1"), stopped] {
        let commands = commands(&json(&node, "recover")).join("\n");
        assert!(!commands.contains("storescope replicas"), "{commands}");
    }
}

/// The real recovery truncated 318 messages.
#[test]
fn the_cost_without_a_leader_is_stated() {
    let options = "--broker rocketmq-4.9.7 --at 2027-01-01T08:49:22Z";
    let node = node("rocketmq-dledger-two-damaged", "n0/store", options);
    assert_says(&node, &["If no other node leads, 317 messages"]);
}
