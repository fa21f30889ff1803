//! The totals of a cluster promise no more than the steps keep, and each step appears once.

use crate::support::cluster::{Cluster, REPAIR, printed};
use crate::support::incidents::incident;
use crate::support::scratch::stdout;
use crate::support::texts::shows;
use std::fs;
use storescope_engine::Analysis;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_view::compare::replicas;

/// 46 acknowledged records were on no disk, and no file showed that.
#[test]
fn after_all_nodes_crashed_the_steps_say_from_when_to_send_again() {
    let cluster = Cluster::with_nodes("kafka-loss-without-a-trace", "k1 k2 k3 k4");
    let key = "cluster.step.resend-since.partitions";
    assert!(cluster.comparison()["resendFromMs"].is_i64());
    for said in [cluster.expect("replicas", 1), cluster.expect(REPAIR, 0)] {
        assert!(shows(&said, key), "{said}");
    }
}

#[test]
fn a_node_that_stopped_cleanly_has_every_acknowledged_message() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    assert!(cluster.comparison()["resendFromMs"].is_i64());
    fs::remove_file(cluster.path("m/store/abort")).unwrap();
    assert!(cluster.comparison()["resendFromMs"].is_null());
}

/// The repair truncates the logs, and exports 109 user messages.
#[test]
fn exported_messages_are_not_counted_as_saved() {
    let cluster = Cluster::with_nodes("rocketmq-dledger-shared-hole", "n0 n1 n2");
    let said = cluster.expect("replicas", 1);
    assert!(
        said.contains("exports up to 1") && !said.contains("saves 1"),
        "{said}"
    );
    cluster.expect(&format!("{REPAIR} --incident incident"), 1);
    assert_eq!(cluster.exported("incident").len(), 109);
}

/// Three nodes each see some of the group's partitions.
#[test]
fn a_group_is_reset_by_one_command() {
    let cluster = Cluster::with_nodes("kafka-commits-outlive-records", "c1 c2 c3 k1 k2 k3 k4");
    let said = cluster.expect(REPAIR, 0);
    assert_eq!(said.matches("--reset-offsets").count(), 1, "{said}");
    assert!(said.contains("orders,0,291 orders,3,297"), "{said}");
    assert_eq!(said.matches("find-hanging --broker-id").count(), 1);
}

#[test]
fn a_node_that_is_not_ready_sets_the_status() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    cluster.expect(REPAIR, 0);
    cluster.expect("replicas", 0);
    for name in ["topics.json", "topics.json.bak"] {
        fs::write(cluster.path("m/store/config").join(name), [0; 100]).unwrap();
    }
    assert!(cluster.expect("replicas", 1).starts_with("Do not start"));
}

#[test]
fn nodes_that_differ_are_not_called_the_same_while_a_replica_is_absent() {
    let [intact, damaged] = ["1-intact", "3-page-zeroed"]
        .map(|name| incident(&format!("kafka-replica-{name}")).with("--at 2026-12-25T21:35:00Z"));
    let compared = intact.run(&format!("replicas {}", damaged.store.display()));
    let said = stdout(&compared);
    assert!(shows(said, "cluster.head.absent-unequal"), "{said}");
}

/// Overwrites the same bytes of one commit log file on both nodes of `rocketmq-master-behind`.
fn damage_both(cluster: &Cluster, file: u64, damage: impl Fn(&mut [u8])) {
    for node in ["m", "s"] {
        let path = cluster.path(&format!("{node}/store/commitlog/{file:020}"));
        let mut bytes = fs::read(&path).unwrap();
        damage(&mut bytes);
        fs::write(path, bytes).unwrap();
    }
}

#[test]
fn a_slave_need_not_fetch_a_message_that_is_torn_on_its_master_too() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    cluster.expect(REPAIR, 0);
    damage_both(&cluster, 1835008, |bytes| {
        let end = bytes.iter().rposition(|byte| *byte != 0).unwrap();
        bytes[end - 40..].fill(0);
    });
    let comparison = cluster.comparison();
    assert_eq!(comparison["advice"]["action"], "start", "{comparison}");
}

#[test]
fn a_delayed_message_is_exported_if_no_node_has_its_delivered_copy() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    damage_both(&cluster, 786432, |bytes| {
        bytes[884632 - 786432..][..200].fill(0);
    });
    cluster.expect(REPAIR, 1);
    let exported = cluster.exported("undo");
    let keys = Vec::from_iter(exported.iter().map(|line| &line["keys"]));
    assert_eq!(keys, ["Adelay1936"]);
}

#[test]
fn the_consumers_are_stopped_by_one_step() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    cluster.expect(REPAIR, 0);
    fs::write(cluster.path("s/store/config/consumerOffset.json"), "").unwrap();
    let said = printed(&cluster.run("replicas"));
    assert_eq!(said.matches("Stop the consumers").count(), 1, "{said}");
}

#[test]
fn the_table_lists_the_logs_of_user_topics_first() {
    let cluster = Cluster::with_nodes("kafka-all-short", "n1 n2 n3");
    let nodes = ["n1", "n2", "n3"].map(|name| {
        let node = Analysis::open(cluster.path(name), &RecoveryOptions::default());
        (name.to_owned(), node.unwrap())
    });
    let mut comparison = Analysis::compare_replicas(&nodes, &mut drop).unwrap();
    let mut internal = comparison.differing_logs().next().unwrap().clone();
    (internal.name, internal.repair.is_internal) = ("__consumer_offsets-49".to_owned(), true);
    comparison.logs.insert(0, internal);
    let (_, rows) = replicas::table(&comparison, Language::English);
    let are_internal = Vec::from_iter(rows.iter().map(|row| row[0].starts_with("__")));
    assert!(
        are_internal.is_sorted() && are_internal.first() < are_internal.last(),
        "{rows:?}"
    );
}
