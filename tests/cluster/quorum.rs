//! A KRaft quorum must start with the newest metadata on a majority of its voters.

use crate::support::cluster::{Cluster, REPAIR, REVERT, printed, problem_ids};
use crate::support::scratch::json_lines;
use crate::support::steps::commands;
use crate::support::texts::shows;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;

const LOG: &str = "meta/__cluster_metadata-0/00000000000000000000.log";

fn two_voters_wiped() -> Cluster {
    Cluster::with_nodes("kafka-two-voters-wiped", "k1 k2 k3")
}

/// The comparison and the repair both refuse, with the cost and the text `step`.
#[track_caller]
fn assert_is_refused(cluster: &Cluster, step: &str) {
    let files = cluster.files();
    assert_eq!(problem_ids(&cluster.comparison())[0], "lost-quorum");
    for said in [cluster.expect("replicas", 1), cluster.expect(REPAIR, 3)] {
        assert!(shows(&said, "cluster.head.lost-quorum"), "{said}");
        assert!(
            shows(&said, step) && !shows(&said, "cluster.step.start"),
            "{said}"
        );
    }
    assert_eq!(cluster.files(), files);
}

/// Started as they were, the empty voters elected each other, the third truncated its log, and all
/// 30 partitions became stray.
#[test]
fn a_wiped_majority_gets_the_log_of_the_remaining_voter() {
    for has_zeroed_log in [false, true] {
        let cluster = two_voters_wiped();
        if has_zeroed_log {
            let path = cluster.path("k1").join(LOG);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, [0; 8192]).unwrap();
        }
        let files = cluster.files();
        assert_eq!(problem_ids(&cluster.comparison())[0], "wiped-quorum");
        let said = cluster.run(REPAIR);
        let [first, second, third] =
            ["k1", "k2", "k3"].map(|node| fs::read(cluster.path(node).join(LOG)).unwrap());
        assert!(
            !third.is_empty() && first == third && second == third,
            "{said:?}"
        );
        cluster.expect(REVERT, 0);
        assert_eq!(cluster.files(), files);
    }
}

#[test]
fn one_wiped_voter_of_three_fetches_the_log_by_itself() {
    let cluster = two_voters_wiped();
    cluster.run(REPAIR);
    fs::remove_dir_all(cluster.path("k1/meta/__cluster_metadata-0")).unwrap();
    let comparison = cluster.comparison();
    assert!(
        !problem_ids(&comparison)
            .iter()
            .any(|id| id.ends_with("-quorum"))
    );
}

#[test]
fn without_any_copy_the_topics_are_stated_as_lost() {
    let cluster = two_voters_wiped();
    fs::remove_dir_all(cluster.path("k3/meta/__cluster_metadata-0")).unwrap();
    assert_is_refused(&cluster, "cluster.step.no-metadata");

    let exports = commands(&cluster.comparison())
        .into_iter()
        .map(str::to_owned)
        .collect::<Vec<_>>();
    for export in exports.iter().filter(|it| it.contains(" export ")) {
        cluster.shell(export);
    }
    let place = |row: &Value| ["topic", "partition", "offset"].map(|name| row[name].to_string());
    let exported: Vec<_> = cluster.exported("").iter().map(place).collect();
    let mut everything = BTreeSet::new();
    for node in &cluster.nodes {
        let output = cluster.run_alone(&format!("export {node}"));
        everything.extend(json_lines(&output).iter().map(place));
    }
    assert!(!exported.is_empty());
    assert_eq!(exported.len(), everything.len());
    assert_eq!(BTreeSet::from_iter(exported), everything);
}

#[test]
fn a_node_with_partitions_and_no_metadata_is_held_until_another_leads() {
    let cluster = two_voters_wiped();
    let guard = |options: &str| {
        let call = format!("guard k1/d1 k1/meta --conf k1/server.properties{options}");
        cluster.run_alone(&call).status.code()
    };
    assert_eq!(guard(""), Some(4));
    let held = cluster.run_alone("guard k1/d1 k1/meta --conf k1/server.properties");
    assert!(printed(&held).contains("/k1 HOST:PATH..."), "{held:?}");
    assert_eq!(guard(" --check-replicas true"), Some(0));
    cluster.run(REPAIR);
    assert_eq!(guard(""), Some(0));
}

/// The wiped voter would vote for the one whose log is shorter.
#[test]
fn one_wiped_voter_gets_the_log_if_another_lacks_its_end() {
    let cluster = two_voters_wiped();
    cluster.run(REPAIR);
    fs::remove_dir_all(cluster.path("undo")).unwrap();
    fs::remove_dir_all(cluster.path("k1/meta/__cluster_metadata-0")).unwrap();
    let log = fs::read(cluster.path("k3").join(LOG)).unwrap();
    let end_of =
        |at: usize| at + 12 + u32::from_be_bytes(log[at + 8..at + 12].try_into().unwrap()) as usize;
    let mut last = 0;
    while end_of(last) < log.len() {
        last = end_of(last);
    }
    fs::write(cluster.path("k2").join(LOG), &log[..last]).unwrap();
    assert_eq!(problem_ids(&cluster.comparison())[0], "wiped-voter");
    cluster.run(REPAIR);
    assert!(fs::read(cluster.path("k1").join(LOG)).unwrap() == log);
}

#[test]
fn a_voter_that_is_gone_does_not_keep_the_metadata_from_being_copied() {
    let cluster = Cluster::with_nodes("kafka-two-voters-wiped", "k1 k3");
    cluster.expect(&format!("{REPAIR} --gone 2"), 0);
    let [first, third] = ["k1", "k3"].map(|node| fs::read(cluster.path(node).join(LOG)).unwrap());
    assert!(first == third);
}

#[test]
fn a_voter_that_was_not_given_may_have_the_newest_copy() {
    let cluster = Cluster::with_nodes("kafka-two-voters-wiped", "k1 k2");
    assert_is_refused(&cluster, "cluster.step.all-voters");
}

#[test]
fn one_wiped_voter_and_one_that_was_not_given_may_be_a_majority() {
    let cluster = Cluster::with_nodes("kafka-two-voters-wiped", "k1 k3");
    assert_is_refused(&cluster, "cluster.step.all-voters");
}

#[test]
fn the_directory_for_the_metadata_is_never_guessed() {
    for left_out in [
        "k1/server.properties",
        "k1/server.properties k2/server.properties k3/server.properties",
        "k1/meta k2/meta",
    ] {
        let cluster = two_voters_wiped();
        for (index, path) in left_out.split(' ').enumerate() {
            fs::rename(cluster.path(path), cluster.path(&index.to_string())).unwrap();
        }
        assert_is_refused(&cluster, "cluster.step.metadata-directory");
    }
}

/// Both nodes have got new disks, and were formatted.
#[test]
fn voters_that_have_lost_everything_get_the_metadata_and_their_partitions() {
    let cluster = two_voters_wiped();
    for node in ["k1/d1", "k2/d1"] {
        for entry in fs::read_dir(cluster.path(node)).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                fs::remove_dir_all(path).unwrap();
            } else if path.extension().is_none() {
                fs::remove_file(path).unwrap();
            }
        }
    }
    cluster.expect(REPAIR, 0);
    for file in [LOG, "d1/orders-0/00000000000000000000.log"] {
        let [first, second, third] =
            ["k1", "k2", "k3"].map(|node| fs::read(cluster.path(node).join(file)).unwrap());
        assert!(
            !third.is_empty() && first == third && second == third,
            "{file}"
        );
    }
}

/// Formatted after the repair, these controllers never got the metadata, and no broker came up.
#[test]
fn unformatted_controllers_are_formatted_before_the_repair() {
    let cluster = Cluster::with_nodes("kafka-controllers-empty", "c1 c2 c3 k1 k2 k3 k4");
    assert_is_refused(&cluster, "cluster.step.format");
}

#[test]
fn brokers_without_their_controllers_are_told_to_check_those_first() {
    let cluster = Cluster::with_nodes("kafka-controllers-empty", "k1 k2 k3 k4");
    for said in [cluster.expect("replicas", 1), cluster.expect(REPAIR, 0)] {
        assert!(shows(&said, "cluster.step.check-voters"), "{said}");
        assert!(said.contains("node 11, 12, 13"), "{said}");
    }
    let said = Cluster::unpack("kafka-all-short").expect("replicas", 1);
    assert!(!shows(&said, "cluster.step.check-voters"), "{said}");
}

/// A former leader has the longest log, and lacks the topic that the next leader has created.
#[test]
fn the_metadata_of_the_newest_epoch_decides_which_partitions_exist() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    let names = |comparison: Value| -> Vec<_> {
        let logs = comparison["logs"].as_array().unwrap().iter();
        let is_everywhere = |log: &&Value| {
            let mut copies = log["nodes"].as_array().unwrap().iter();
            copies.all(|copy| !copy["end"].is_null())
        };
        logs.filter(is_everywhere)
            .map(|log| log["name"].clone())
            .collect()
    };
    let expected = names(cluster.comparison());
    for (node, store) in cluster.stores.iter().enumerate() {
        let output = cluster.run_alone(&format!("summary {store}"));
        let mut summary: Value = serde_json::from_slice(&output.stdout).unwrap();
        if node == 0 {
            let known = &mut summary["membership"];
            known["metadataEnd"] = json!(1_000_000);
            known["quorum"]["logEpoch"] = json!(0);
            let assignments = known["assignments"].as_object_mut().unwrap();
            assert!(assignments.remove("orders-0").is_some());
        }
        cluster.nodes[node] = format!("{node}.summary");
        fs::write(cluster.path(&cluster.nodes[node]), summary.to_string()).unwrap();
    }
    assert_eq!(names(cluster.comparison()), expected);
}
