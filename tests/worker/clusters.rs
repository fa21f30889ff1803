//! What the page saves for a cluster is what the command line gives, and opens there.

use super::host::Worker;
use crate::support::cluster::Cluster;
use crate::support::scratch::list;
use crate::support::steps::commands;
use crate::support::texts::shows;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use storescope_engine::Analysis;
use storescope_engine::analysis::nodes::open_saved_cluster;
use storescope_language::Language;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_view::browse::message_filter::fields_for_logs;
use storescope_view::cluster::shared::{ClusterStartup, SharedCluster};
use storescope_view::cluster::summary::cluster_summary;
use storescope_view::protocol::{Answer, Question};
use storescope_view::summary::step_exports;

fn compare_on_page(cluster: &Cluster) -> (Worker, ReplicaComparison) {
    let mut page = Worker::new(list(&cluster.path("")));
    match page
        .ask(Question::Cluster(Box::default(), BTreeSet::new()))
        .0
    {
        Answer::Replicas(Ok(comparison)) => (page, *comparison),
        other => panic!("{other:?}"),
    }
}

/// Saves a redacted capsule as `case.zip`, and returns the contents of its names file.
fn save_capsule(cluster: &Cluster, startup: ClusterStartup) -> String {
    let (mut page, comparison) = compare_on_page(cluster);
    let shared = SharedCluster {
        startup,
        comparison,
        warnings: Vec::new(),
    };
    let question = Question::ClusterCapsule {
        cluster: Box::new(shared),
        with_names: false,
        page: None,
    };
    let (Answer::Capsule(Ok((_, Some(names)))), zip) = page.ask(question) else {
        panic!("no names file");
    };
    fs::write(cluster.path("case.zip"), zip).unwrap();
    names
}

fn open_capsule(cluster: &Cluster) -> SharedCluster {
    let files = Analysis::list_files(&[cluster.path("case.zip")], &mut drop).unwrap();
    open_saved_cluster(files).unwrap().unwrap()
}

#[test]
fn the_button_of_an_export_step_saves_the_file_of_its_command() {
    let cluster = Cluster::unpack("rocketmq-controller-fork");
    let (mut page, comparison) = compare_on_page(&cluster);
    let invocation = ClusterStartup::default().invocation(&comparison);
    let steps = cluster_summary(&comparison, Language::English, &invocation).steps;
    let [step] = &step_exports(&steps, fields_for_logs(false))[..] else {
        panic!("not one export: {steps:?}");
    };
    let export = (step.node.unwrap(), step.export.clone());
    let mut save = |earlier| {
        let (options, export) = (Box::default(), export.clone());
        page.ask(Question::NodeMessages {
            options,
            export,
            earlier,
        })
        .1
    };
    cluster.shell(commands(&cluster.comparison())[0]);
    let expected = fs::read(cluster.path(&step.file)).unwrap();
    assert!(!expected.is_empty() && save(Vec::new()) == expected);
    assert!(save(vec![export.clone()]).is_empty());
}

#[test]
fn the_names_file_of_a_capsule_restores_its_nodes_and_logs() {
    let cluster = Cluster::unpack("kafka-all-short");
    let names_in = |comparison: &ReplicaComparison| {
        let nodes = comparison.nodes.iter().map(|node| node.name.clone());
        Vec::from_iter(nodes.chain(comparison.logs.iter().map(|log| log.name.clone())))
    };
    let real = names_in(&compare_on_page(&cluster).1);
    let names = save_capsule(&cluster, ClusterStartup::default());
    let alone = open_capsule(&cluster);
    assert!(names.contains("orders") && !format!("{alone:?}").contains("orders"));

    fs::write(cluster.path("case.names.json"), &names).unwrap();
    assert_eq!(names_in(&open_capsule(&cluster).comparison), real);

    let of_another = names.replace(r#""$capsule": ""#, r#""$capsule": "0"#);
    fs::write(cluster.path("case.names.json"), of_another).unwrap();
    let opened = open_capsule(&cluster);
    assert_eq!(opened.comparison, alone.comparison);
    assert_eq!(opened.warnings[0].id, "names-of-another");
}

#[test]
fn replicas_shows_the_capsule_of_a_past_startup_without_commands() {
    let cluster = Cluster::unpack("kafka-all-short");
    let startup = ClusterStartup {
        at: Some(1_700_000_000_000),
        is_past: true,
        release: None,
    };
    save_capsule(&cluster, startup);
    let output = cluster.run_alone("replicas case.zip");
    let printed = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert!(shows(&printed, "finding.past-startup"), "{printed}");
    assert!(
        printed.contains("512") && !printed.contains("--in-place"),
        "{printed}"
    );
    let json = cluster.run_alone("replicas case.zip --json").stdout;
    let json: Value = serde_json::from_slice(&json).unwrap();
    assert!(
        json["past"].is_string() && commands(&json).is_empty(),
        "{json}"
    );
}
