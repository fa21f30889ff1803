//! A node that has lost a directory gets its copies before any node starts.

use crate::support::cluster::{Cluster, REPAIR, problem_ids};
use crate::support::texts::shows;

#[test]
fn an_unformatted_broker_is_formatted_first_and_counts_as_given() {
    let cluster = Cluster::with_nodes("kafka-commits-outlive-records", "c1 c2 c3 k1 k2 k3 k4");
    cluster.shell("for folder in k4/*/; do rm -r $folder && mkdir $folder; done");
    let comparison = cluster.comparison();
    let problems = problem_ids(&comparison);
    assert!(problems.contains(&"not-formatted"), "{problems:?}");
    assert!(!problems.contains(&"absent-nodes"), "{problems:?}");
    let said = cluster.expect("replicas", 1);
    assert!(shows(&said, "cluster.step.format-node"), "{said}");
    assert!(!said.contains("Start the nodes"), "{said}");
}

#[test]
fn an_empty_dledger_node_is_told_to_take_a_copy() {
    let cluster = Cluster::with_nodes("rocketmq-dledger-shared-hole", "n0/broker.conf n1 n2");
    cluster.shell(
        "rm -r n0/store && mkdir n0/store && echo storePathRootDir=$PWD/n0/store >> n0/broker.conf",
    );
    let said = cluster.expect("replicas", 3);
    assert!(shows(&said, "nodes.wiped-store"), "{said}");
}

/// On Kafka 4.1.1, the former leader exited when a follower told it that it led its own epoch.
#[test]
fn a_wiped_voter_begins_in_an_epoch_that_no_node_knows() {
    let cluster = Cluster::with_nodes("kafka-two-voters-wiped", "k1 k2 k3");
    let epochs = || -> Vec<i64> {
        let found = cluster.shell("find . -name quorum-state -exec cat {} ';' -exec echo ';'");
        let states = found.lines().map(serde_json::from_str::<serde_json::Value>);
        states
            .map(|it| it.unwrap()["leaderEpoch"].as_i64().unwrap())
            .collect()
    };
    let known = epochs().into_iter().max().unwrap();
    cluster.run(REPAIR);
    assert_eq!(
        epochs().iter().filter(|&&epoch| epoch == known + 1).count(),
        2
    );
}

#[test]
fn a_repair_of_all_nodes_releases_a_broker_without_metadata() {
    let cluster = Cluster::with_nodes("kafka-commits-outlive-records", "c1 c2 c3 k1 k2 k3 k4");
    cluster.shell("find k4 -name __cluster_metadata-0 -prune -exec rm -r {} +");
    let guard = || {
        cluster
            .run_alone("guard k4 --conf k4/server.properties")
            .status
            .code()
    };
    assert_eq!(guard(), Some(4));
    cluster.run(REPAIR);
    assert_eq!(guard(), Some(0));
}

/// After a power cut, the copies on all brokers ended in zeros, and the topics were called lost.
#[test]
fn a_copy_of_the_metadata_that_ends_in_zeros_is_still_a_source() {
    let cluster = Cluster::with_nodes("kafka-two-voters-wiped", "k1 k2 k3");
    let log = "meta/__cluster_metadata-0/00000000000000000000.log";
    cluster.shell(&format!(
        "truncate -s -30 k3/{log} && truncate -s +600 k3/{log}"
    ));
    assert_eq!(problem_ids(&cluster.comparison())[0], "wiped-quorum");
    let said = cluster.run(REPAIR);
    assert!(cluster.path("k1").join(log).exists(), "{said:?}");
}

/// The repair filled that directory, and Kafka 4.1.1 then exited without its `meta.properties`.
#[test]
fn one_empty_directory_of_several_is_formatted_first() {
    let nodes = "k2/server.properties k3/server.properties";
    let cluster = Cluster::with_nodes("kafka-dead-node", nodes);
    cluster.shell(
        r#"rm -r k3/d2 && mkdir k3/d2 && for node in $PWD/k2 $PWD/k3; do
            printf '\nlog.dirs=%s/d1,%s/d2\nmetadata.log.dir=%s/meta\n' $node $node $node \
                >> $node/server.properties
        done"#,
    );
    let said = cluster.expect(&format!("{REPAIR} --gone 1"), 3);
    assert!(shows(&said, "cluster.step.format-node"), "{said}");
}

/// On Kafka 4.1.1, that voter exited for the same reason. Any other fetches the log by itself.
#[test]
fn the_last_leader_gets_the_log_even_if_no_other_voter_is_wiped() {
    let cluster = Cluster::with_nodes("kafka-two-voters-wiped", "k1 k2 k3");
    cluster.run(REPAIR);
    cluster.shell("rm -r undo k1/meta/__cluster_metadata-0");
    assert!(!problem_ids(&cluster.comparison()).contains(&"wiped-voter"));
    cluster.shell(r#"sed -i 's/"leaderId":3/"leaderId":1/' k3/meta/*/quorum-state"#);
    assert!(problem_ids(&cluster.comparison()).contains(&"wiped-voter"));
    cluster.run(REPAIR);
    assert!(
        cluster
            .path("k1/meta/__cluster_metadata-0/quorum-state")
            .exists()
    );
}

/// With only the commit log, RocketMQ 4.9.7 had no route to any topic.
#[test]
fn an_empty_master_is_told_to_take_the_entire_store() {
    let cluster = Cluster::with_nodes("rocketmq-master-behind", "m/broker.conf s/broker.conf");
    cluster.shell("rm -r m/store/* && for n in m s; do echo storePathRootDir=$PWD/$n/store >> $n/broker.conf; sed -i /storePathCommitLog/d $n/broker.conf; done");
    assert_eq!(problem_ids(&cluster.comparison())[0], "empty-master");
    let said = cluster.expect("replicas", 1);
    assert!(shows(&said, "cluster.step.copy-store"), "{said}");
    cluster.run(REPAIR);
    assert!(!cluster.path("m/store/commitlog").exists());
    cluster.shell("cp -a s/store m/");
    assert!(!problem_ids(&cluster.comparison()).contains(&"empty-master"));
}

/// On Kafka 3.9.2, it was the last in-sync replica, and the other node truncated every partition.
#[test]
fn an_empty_broker_without_metadata_starts_last() {
    for others in ["k1", "k1 k2"] {
        let cluster = Cluster::with_nodes(
            "kafka-two-voters-wiped",
            &format!("{others} new/server.properties"),
        );
        cluster.shell("rm -r k?/meta k?/server.properties && mkdir -p new/data");
        cluster.shell("printf 'broker.id=9\\nzookeeper.connect=zk:2181\\nlog.dirs=%s/new/data\\n' $PWD > new/server.properties");
        assert!(problem_ids(&cluster.comparison()).contains(&"empty-broker"));
        let said = cluster.expect("replicas", 1);
        assert!(shows(&said, "cluster.step.start-others"), "{said}");
        assert!(said.contains("--all-topic-partitions"), "{said}");
    }
}

/// On Kafka 3.9.2, such a node led the partitions of its lost disk, and 2,593 records were lost.
#[test]
fn an_empty_directory_beside_a_full_one_counts_too() {
    let nodes = "k1/server.properties k2/server.properties";
    let cluster = Cluster::with_nodes("kafka-two-voters-wiped", nodes);
    cluster.shell("for n in 1 2; do rm -r k$n/meta k$n/d1/meta.properties; printf 'broker.id=%s\\nzookeeper.connect=zk:2181\\nlog.dirs=%s\\n' $n $PWD/k$n/d1 > k$n/server.properties; done");
    let lose = |node: &str, partition: &str| {
        cluster.shell(&format!("cd {node} && mkdir second && rm -r d1/{partition} && sed -i \"/^log.dirs/s|$|,$PWD/second|\" server.properties"));
    };
    lose("k1", "orders-0");
    assert!(problem_ids(&cluster.comparison()).contains(&"empty-broker"));
    let said = cluster.expect(REPAIR, 0);
    assert!(shows(&said, "cluster.step.start-others"), "{said}");
    lose("k2", "orders-1");
    assert_eq!(problem_ids(&cluster.comparison())[0], "empty-brokers");
    let said = cluster.expect("replicas", 1);
    assert!(shows(&said, "cluster.step.copy-partitions"), "{said}");
    assert!(!said.contains("Start "), "{said}");
    cluster.shell("cp -a k2/d1/orders-0 k1/second/ && cp -a k1/d1/orders-1 k2/second/");
    assert!(!problem_ids(&cluster.comparison()).contains(&"empty-brokers"));
}

#[test]
fn a_wiped_node_in_a_folder_of_nodes_is_compared_too() {
    let cluster = Cluster::with_nodes("kafka-controllers-empty", ".");
    let comparison = cluster.comparison();
    assert_eq!(comparison["nodes"].as_array().unwrap().len(), 7);
    assert!(problem_ids(&comparison).contains(&"lost-quorum"));
}
