//! One node is no cluster, and a copied store must not bring another node's identity along.

use crate::support::cluster::{Cluster, REPAIR, problem_ids};
use crate::support::incidents::overwrite;
use crate::support::scratch::cases;
use crate::support::texts::shows;
use std::fs;

#[track_caller]
fn assert_is_same_node(cluster: &Cluster, key: &str) {
    let comparison = cluster.comparison();
    assert_eq!(problem_ids(&comparison)[0], "same-node");
    assert_eq!(comparison["advice"]["action"], "unknown");
    let said = cluster.expect("replicas", 1);
    assert!(shows(&said, key), "{said}");
    assert!(
        cluster.nodes.iter().take(2).all(|node| said.contains(node)),
        "{said}"
    );
}

/// This master is 35 messages behind its slave.
#[test]
fn the_same_files_are_recognised_under_any_name() {
    let mut cluster = Cluster::unpack("rocketmq-master-behind");
    std::os::unix::fs::symlink("m", cluster.path("link")).unwrap();
    assert!(
        cluster
            .run_alone("summary m/store -o new.summary")
            .status
            .success()
    );
    let released = cases().join("cluster/rocketmq-master-behind.summary");
    for name in ["old.summary", "copy.summary"] {
        fs::copy(&released, cluster.path(name)).unwrap();
    }
    for nodes in [
        ["m/store", "m/store"],
        ["m/store", "m"],
        ["m/store", "link/store"],
        ["m/store", "new.summary"],
        ["old.summary", "copy.summary"],
    ] {
        cluster.nodes = nodes.map(str::to_owned).into();
        assert_is_same_node(&cluster, "cluster.same.files");
        cluster.expect(REPAIR, 3);
    }
}

#[test]
fn a_folder_that_held_both_nodes_in_turn_gives_two_summaries() {
    let mut cluster = Cluster::unpack("rocketmq-master-behind");
    let log = "store/commitlog/00000000000001835008";
    cluster.nodes = ["first.summary", "second.summary"]
        .map(str::to_owned)
        .into();
    for name in &cluster.nodes {
        let output = cluster.run_alone(&format!("summary m/store -o {name}"));
        assert!(output.status.success(), "{output:?}");
        fs::copy(cluster.path("s").join(log), cluster.path("m").join(log)).unwrap();
    }
    assert!(!problem_ids(&cluster.comparison()).contains(&"same-node"));
}

#[test]
fn one_damaged_node_given_twice_keeps_the_leader_of_its_comparison() {
    let mut cluster = Cluster::unpack("rocketmq-master-behind");
    let log = cluster.path("m/store/commitlog/00000000000001835008");
    overwrite(&log, 4096, &[0; 4096]);
    cluster.nodes = ["m/store", "m/store"].map(str::to_owned).into();
    assert_eq!(cluster.comparison()["advice"]["leader"], 0);
}

#[test]
fn two_nodes_may_have_the_same_broker_id() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    fs::copy(cluster.path("m/broker.conf"), cluster.path("s/broker.conf")).unwrap();
    assert!(!problem_ids(&cluster.comparison()).contains(&"same-node"));
}

/// With one `brokerIdentity`, both brokers of 5.3.3 became the master.
#[test]
fn two_stores_with_one_identity_are_refused() {
    for (name, from, to, key) in [
        (
            "rocketmq-controller-fork",
            "b0/store/brokerIdentity",
            "b1/store/brokerIdentity",
            "cluster.same.broker-identity",
        ),
        (
            "kafka-all-short",
            "n1/data/meta.properties",
            "n2/data/meta.properties",
            "cluster.same.node-id",
        ),
        (
            "rocketmq-dledger-two-damaged",
            "n0/broker.conf",
            "n1/broker.conf",
            "cluster.same.dledger-id",
        ),
    ] {
        let cluster = Cluster::unpack(name);
        fs::copy(cluster.path(from), cluster.path(to)).unwrap();
        let files = cluster.files();
        assert_is_same_node(&cluster, key);
        cluster.expect(REPAIR, 3);
        assert_eq!(cluster.files(), files);
    }
}

#[test]
fn a_replaced_store_gets_its_own_identity_back() {
    let said = Cluster::unpack("rocketmq-store-to-replace").expect("replicas", 1);
    assert!(shows(&said, "cluster.step.replace"), "{said}");
    assert!(shows(&said, "cluster.step.keep-broker-identity"), "{said}");
}
