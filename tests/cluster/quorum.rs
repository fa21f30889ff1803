//! A KRaft quorum must start with the newest metadata on a majority of its voters.

use crate::support::cluster::{Cluster, REPAIR, REVERT, problem_ids};
use crate::support::texts::shows;
use serde_json::{Value, json};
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
