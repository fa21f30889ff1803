//! `--gone` declares that a node will never return with its data.

use crate::support::cluster::{Cluster, REPAIR, problem_ids};
#[cfg(target_os = "linux")]
use crate::support::scratch::stdout;
use crate::support::steps::commands;
use crate::support::texts::shows;
use serde_json::{Value, json};
use std::fs;

fn without_node_1() -> Cluster {
    Cluster::with_nodes("kafka-dead-node", "k2 k3")
}

fn comparison(cluster: &Cluster, options: &str) -> Value {
    let output = cluster.run(&format!("replicas --json {options}"));
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

/// On Kafka 4.1.1, all ten partitions waited for that node. An unclean election after the repair
/// lost no surviving record.
#[test]
fn partitions_that_would_wait_get_an_election_once_the_copies_are_equal() {
    let cluster = without_node_1();
    let before = cluster.expect("replicas --gone 1", 1);
    assert!(before.contains("--gone 1 --in-place"), "{before}");
    assert!(!before.contains("kafka-leader-election"), "{before}");
    let said = cluster.expect(&format!("{REPAIR} --gone 1"), 0);
    assert!(shows(&said, "cluster.step.keep-away.partitions"), "{said}");

    let after = comparison(&cluster, "--gone 1");
    let commands = commands(&after);
    let election = commands.iter().find(|it| it.contains("unclean")).unwrap();
    let (writes_file, _) = election.split_once(" && ").unwrap();
    cluster.shell(writes_file);
    let file = fs::read(cluster.path("elect.json")).unwrap();
    let file: Value = serde_json::from_slice(&file).unwrap();
    let partitions = file["partitions"].as_array().unwrap();
    assert_eq!(partitions.len(), 10);
    assert!(partitions.contains(&json!({"topic": "orders", "partition": 2})));

    let guard = "guard k3/d1 k3/d2 k3/meta --conf k3/server.properties --check-replicas false";
    assert_eq!(cluster.run_alone(guard).status.code(), Some(0));
}

/// Kafka 4.4.0 lost 40 of 100 records in the election. With `min.insync.replicas=2`, pay-0 then
/// refused every `acks=all` send.
#[test]
fn a_survivor_outside_the_in_sync_set_is_not_called_complete() {
    let cluster = Cluster::with_nodes("kafka-gone-stale-survivor", "k1.properties c.properties");
    let said = cluster.expect("replicas --gone 2", 1);
    assert!(shows(&said, "cluster.step.resend-stale"), "{said}");
    assert!(!said.contains("loses nothing"), "{said}");
    let answer = comparison(&cluster, "--gone 2");
    assert_eq!(answer["gone"]["stale"], json!(["log-0"]));
    assert_eq!(answer["gone"]["unwritable"], json!([["pay-0", 1]]));
    let lowers = "--entity-name pay --add-config min.insync.replicas=1";
    assert!(commands(&answer).last().unwrap().ends_with(lowers));

    cluster.expect("report --gone 2 -o report.md", 1);
    let report = fs::read_to_string(cluster.path("report.md")).unwrap();
    assert!(report.contains("min.insync.replicas=1") && !report.contains("pay"));
}

#[test]
fn a_replica_that_was_not_given_names_the_option() {
    let cluster = without_node_1();
    let said = cluster.expect(REPAIR, 1);
    assert!(said.contains("--gone ID"), "{said}");
    assert!(!cluster.path("k2/meta/.storescope-equal").exists());
}

#[test]
fn the_id_of_a_given_or_unknown_node_is_refused() {
    let cluster = without_node_1();
    let files = cluster.files();
    for (id, key) in [(2, "nodes.gone-is-given"), (7, "nodes.gone-is-unknown")] {
        let said = cluster.expect(&format!("{REPAIR} --gone {id}"), 3);
        assert!(shows(&said, key), "{said}");
    }
    assert_eq!(cluster.files(), files);
}

#[test]
fn voters_that_are_no_majority_are_not_told_to_start() {
    for (name, node, gone) in [
        ("kafka-dead-node", "k2", "--gone 1 --gone 3"),
        ("rocketmq-dledger-shared-hole", "n0", "--gone n1 --gone n2"),
    ] {
        let cluster = Cluster::with_nodes(name, node);
        for command in ["replicas", REPAIR] {
            let said = cluster.expect(&format!("{command} {gone}"), 1);
            assert!(shows(&said, "cluster.head.no-majority"), "{said}");
            assert!(!said.contains("Start the nodes"), "{said}");
        }
    }
}

#[test]
fn partitions_without_another_replica_are_named_as_lost() {
    let cluster = Cluster::with_nodes("kafka-commits-outlive-records", "c1 c2 c3 k4");
    let gone = "--gone 1 --gone 2 --gone 3";
    let answer = comparison(&cluster, gone);
    assert!(problem_ids(&answer).contains(&"no-replica"));
    let [lost, waiting] = ["lost", "waiting"].map(|name| answer["gone"][name].as_array().unwrap());
    assert!(!lost.is_empty() && lost.iter().all(|name| !waiting.contains(name)));
    cluster.expect(&format!("{REPAIR} {gone}"), 1);
}

#[test]
fn a_slave_is_promoted_if_its_master_is_gone() {
    let cluster = Cluster::with_nodes("rocketmq-master-behind", "s/store");
    let said = cluster.expect("replicas --gone 0", 1);
    assert!(shows(&said, "cluster.step.promote"), "{said}");
    assert_eq!(said.matches("send again").count(), 1, "{said}");
    // Even a slave that was shut down cleanly may have lagged.
    fs::remove_file(cluster.path("s/store/abort")).unwrap();
    let said = cluster.expect("replicas --gone 0", 1);
    assert!(said.contains("send again what they sent since"), "{said}");
}

/// The slave's own plan truncated at the damage, to fetch the rest from a master that is gone.
#[test]
fn the_last_slave_is_repaired_as_an_only_copy() {
    let cluster = Cluster::with_nodes("rocketmq-master-behind", "s/store");
    let file = cluster.path("s/store/commitlog/00000000000000262144");
    let mut bytes = fs::read(&file).unwrap();
    bytes[8192..12288].fill(0);
    fs::write(file, bytes).unwrap();
    let length = || cluster.logs(0)["commitlog"].len();
    let before = length();
    let said = cluster.expect(&format!("{REPAIR} --gone 0"), 1);
    assert_eq!(length(), before, "{said}");
}

/// On RocketMQ 4.9.7, every send failed and every new transaction was rolled back.
#[test]
fn a_synchronous_master_must_stop_waiting_for_a_slave_that_is_gone() {
    let cluster = Cluster::with_nodes("rocketmq-master-behind", "m/store");
    let has_problem = || problem_ids(&comparison(&cluster, "--gone 1")).contains(&"no-slave");
    // This store is from 5.x, where the role alone does not make a master wait.
    assert!(!has_problem());
    cluster.shell("printf '\\ninSyncReplicas=2\\n' >> m/broker.conf");
    assert!(has_problem());
    cluster.shell("sed -i s/=SYNC_MASTER/=ASYNC_MASTER/ m/broker.conf");
    assert!(!has_problem());
}

/// The steps said to start it, and `guard` then waited for a leader that could never come.
#[cfg(target_os = "linux")]
#[test]
fn the_last_node_is_told_how_to_release_guard_after_a_reboot() {
    let cluster = Cluster::with_nodes("rocketmq-controller-fork", "b0");
    cluster.shell("find b0 -exec touch -d 2001-01-01 {} +");
    let said = stdout(&cluster.run("replicas --gone 1")).to_owned();
    assert!(shows(&said, "cluster.note.guard"), "{said}");
}
