//! Whatever the node that comes to lead lacks is saved or exported first.

use crate::support::cluster::{Cluster, problem_ids};
use crate::support::steps::commands;
use crate::support::texts::shows;
use serde_json::json;
use std::fs;

/// Kafka 4.4.0 elected node 1 from `lastKnownElr`, and node 2 truncated 40 of 100 records.
#[test]
fn the_last_known_leader_can_lead() {
    let nodes = "c.properties k1.properties k2.properties";
    let cluster = Cluster::with_nodes("kafka-last-known-leader", nodes);
    let comparison = cluster.comparison();
    assert_eq!(problem_ids(&comparison)[0], "incomplete-copies");
    assert_eq!(comparison["problems"][0]["lost"]["asItIs"], 40);
    assert_eq!(comparison["advice"]["action"], "repair");
}

/// When b1 returned as a slave, it truncated 149 acknowledged messages. The others are the
/// broker's own records, or were never acknowledged.
#[test]
fn the_fork_of_an_old_master_is_exported_before_any_startup() {
    let cluster = Cluster::unpack("rocketmq-controller-fork");
    let comparison = cluster.comparison();
    assert_eq!(
        comparison["problems"][0]["lost"],
        json!({"asItIs": 169, "advised": 0})
    );
    let first = comparison["advice"]["steps"][0]["command"]
        .as_str()
        .unwrap();
    let call = first.strip_prefix("storescope ").unwrap();
    let mut export = crate::support::program::program();
    export.args(call.split(' ')).current_dir(cluster.path(""));
    assert!(export.output().unwrap().status.success());
    let exported = fs::read_to_string(cluster.path("fork-2.jsonl")).unwrap();
    assert!((149..=169).contains(&exported.lines().count()));
    assert!(shows(
        &cluster.expect("replicas", 1),
        "cluster.step.resend-fork"
    ));
}

#[test]
fn the_export_of_a_remote_node_names_its_path_on_that_host() {
    let mut cluster = Cluster::unpack("rocketmq-controller-fork");
    cluster.reach_with(r#"exec "$@""#);
    let comparison = cluster.comparison();
    let export = commands(&comparison)[0];
    assert!(
        export.starts_with("storescope export store ") && !export.contains("--rsh"),
        "{export}"
    );
}
