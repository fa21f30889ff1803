//! `report` covers all nodes of a cluster.

use crate::support::cluster::{Cluster, REPAIR};
use crate::support::incidents::incident;
use crate::support::scratch::{Scratch, cases, run};
use serde_json::Value;
use std::fs;

fn report(cluster: &Cluster, file: &str, options: &str) -> String {
    cluster.expect(&format!("report --force -o {file}{options}"), 1);
    fs::read_to_string(cluster.path(file)).unwrap()
}

#[test]
fn a_report_of_other_hosts_opens_with_the_cause_the_harm_and_the_remedy() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    cluster.reach_with(r#"exec "$@""#);
    let text = report(&cluster, "report.md", " --no-redact");
    let opening = text
        .lines()
        .find(|line| line.contains("incomplete"))
        .unwrap();
    assert!(
        opening.contains("672 records could be lost") && opening.contains("saves 512 records"),
        "{text}"
    );
    assert!(
        opening.contains("on 3 nodes (n1, n2, n3).") && text.contains("producers send again"),
        "{text}"
    );
    let picture = fs::read_to_string(cluster.path("report.md.svg")).unwrap();
    for part in [
        "n1:data",
        "n2:data",
        "n3:data",
        r#"data-problem="1""#,
        r#"data-problem="2""#,
    ] {
        assert!(picture.contains(part), "{part}");
    }
}

#[test]
fn a_redacted_report_has_the_same_costs_and_no_host_or_topic() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    cluster.reach_with(r#"exec "$@""#);
    let [page, json] = ["report.html", "report.json"].map(|file| report(&cluster, file, ""));
    for text in [&page, &json] {
        assert!(
            text.contains("node-3") && !text.contains("n3:") && !text.contains("orders"),
            "{text}"
        );
    }
    let costs = |comparison: &Value| -> Vec<_> {
        let problems = comparison["problems"].as_array().unwrap();
        problems
            .iter()
            .map(|problem| problem["lost"].clone())
            .collect()
    };
    let json: Value = serde_json::from_str(&json).unwrap();
    assert_eq!(costs(&json["replicas"]), costs(&cluster.comparison()));
}

#[test]
fn a_report_is_written_into_no_node() {
    let cluster = Cluster::unpack("kafka-all-short");
    cluster.expect("report -o n3/data/report.html", 3);
    assert!(!cluster.path("n3/data/report.html").exists());
}

#[test]
fn the_report_of_a_folder_covers_its_nodes_unless_one_is_chosen() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    cluster.nodes = vec![".".to_owned()];
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let file = folder.path().join("report.md").display().to_string();
    let text = report(&cluster, &file, "");
    assert!(
        text.contains("saves 512 records") && !text.contains("node.id"),
        "{text}"
    );
    assert!(!report(&cluster, &file, " --store n1/data").contains("node-3"));
}

/// Returns the report of the nodes in one folder, and its picture.
fn report_of_folder(nodes: &Scratch, options: &str) -> [String; 2] {
    let file = nodes.folder.path().join("report.md");
    let output = nodes.run(&format!("report --force -o {}{options}", file.display()));
    let notes = String::from_utf8(output.stderr).unwrap();
    assert!(
        notes.contains("covers all nodes") && !notes.contains("and read"),
        "{notes}"
    );
    [file.clone(), file.with_added_extension("svg")].map(|file| fs::read_to_string(file).unwrap())
}

#[test]
fn a_redacted_report_explains_the_problem_of_one_node() {
    let [text, _] = report_of_folder(&incident("rocketmq-dledger-power-cut"), "");
    assert!(
        text.contains("node-2: Consume queue …/6 lacks") && !text.contains("Orders"),
        "{text}"
    );
    assert!(
        text.starts_with("# Crash of 3 RocketMQ nodes")
            && text.contains("Do not start any node yet"),
        "{text}"
    );
}

#[test]
fn forked_metadata_is_drawn_as_the_steps_resolve_it() {
    let nodes = Scratch::unpack("advice/all_clear/kafka-metadata-forked");
    let [text, picture] = report_of_folder(&nodes, " --no-redact");
    let opening = text.split("\n\n").nth(2).unwrap().replace('*', "");
    let sentences: Vec<_> = opening.split(". ").collect();
    let expected = [
        "different histories",
        "topics could be lost",
        "n0, the only node whose metadata has your topics",
    ];
    assert_eq!(sentences.len(), expected.len(), "{opening}");
    for (sentence, words) in sentences.iter().zip(expected) {
        assert!(sentence.contains(words), "{opening}");
    }
    let rows = picture.split("data-node=").skip(1).take(3);
    let is_intact = |row: &str| row.split("</g>").next().unwrap().contains("verified");
    assert_eq!(
        rows.map(is_intact).collect::<Vec<_>>(),
        [true, false, false]
    );
}

#[test]
fn the_risks_in_the_picture_add_up_to_what_the_repair_saves() {
    let picture = report(&Cluster::unpack("kafka-all-short"), "report.svg", "");
    let counts = picture
        .split(" at risk")
        .filter_map(|before| before.rsplit(['>', '(']).next()?.parse::<u64>().ok());
    assert_eq!(counts.sum::<u64>(), 512);
}

#[test]
fn equal_nodes_get_the_precautions_that_each_would_get_alone() {
    let cluster = Cluster::unpack("kafka-short-tail");
    cluster.expect(REPAIR, 0);
    let output = run(
        "replicas --at 2027-06-01T00:00Z --json",
        &cluster.path(""),
        &[],
    );
    let comparison: Value = serde_json::from_slice(&output.stdout).unwrap();
    let steps = comparison["advice"]["steps"].to_string();
    assert_eq!(steps.matches("log.retention.ms=-1").count(), 1, "{steps}");
}

#[test]
fn an_incomplete_archive_of_nodes_is_reported() {
    let archive = fs::read(cases().join("cluster/kafka-all-short.tar.zst")).unwrap();
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let file = folder.path().join("nodes.tar.zst");
    fs::write(&file, &archive[..archive.len() * 9 / 10]).unwrap();
    let output = run("replicas --json", &file, &[]);
    let errors = String::from_utf8(output.stderr).unwrap();
    assert!(
        errors.contains("the compressed data ends too soon"),
        "{errors}"
    );
}

#[test]
fn an_empty_commit_log_replaces_no_other() {
    let text = report(&Cluster::unpack("rocketmq-empty-replica"), "report.md", "");
    assert!(
        text.contains("`node-1` has no message") && !text.contains("a copy of `node-1`"),
        "{text}"
    );
}

#[test]
fn a_wiped_controller_is_drawn_and_its_volume_is_checked_first() {
    let [text, picture] = report_of_folder(
        &Scratch::unpack("advice/operations/kafka-controller-wiped"),
        "",
    );
    assert!(text.contains("1. Check that the controllers"), "{text}");
    assert!(picture.contains("__cluster_metadata-0") && picture.contains(r#"data-problem="1""#));
}
