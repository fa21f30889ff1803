//! `report` covers all nodes of a cluster.

use crate::support::cluster::Cluster;
use serde_json::Value;
use std::fs;

fn report(cluster: &Cluster, file: &str, options: &str) -> String {
    cluster.expect(&format!("report -o {file}{options}"), 1);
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
        opening.contains("lose 672 records") && opening.contains("saves 512 records"),
        "{text}"
    );
    assert!(
        opening.contains("on n1:data") && text.contains("producers send again"),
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
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("report.md").display().to_string();
    let text = report(&cluster, &file, "");
    assert!(
        text.contains("saves 512 records") && !text.contains("k-ids-node"),
        "{text}"
    );
    assert!(!report(&cluster, &file, " --store n1/data").contains("node-3"));
}
