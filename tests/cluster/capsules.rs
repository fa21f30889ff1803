//! The capsule of a cluster gives its reader the author's result.

use crate::support::scratch::{Scratch, cases, list};
use std::fs;
use std::process::Command;
use storescope_engine::analysis::nodes::open_saved_cluster;
use storescope_language::Language;
use storescope_view::cluster::summary::cluster_summary;

/// The page saved this for `kafka-all-short`, without names.
const SAVED: &str = "cluster-capsule-1.zip";

#[test]
fn a_saved_capsule_opens_with_its_result() {
    let path = cases().join("released/stores").join(SAVED);
    let saved = open_saved_cluster(list(&path)).unwrap().unwrap();
    let invocation = saved.startup.invocation(&saved.comparison);
    let summary = cluster_summary(&saved.comparison, Language::English, &invocation);
    assert!(!format!("{saved:?}").contains("orders"));
    assert_eq!(summary.causes[0].costs.as_it_is, ["Up to 512 lost"]);

    let run = |command: &str| {
        let mut program = Command::new(env!("CARGO_BIN_EXE_storescope"));
        program.arg(command).arg(&path).output().unwrap()
    };
    let compared = run("replicas");
    let printed = String::from_utf8(compared.stdout).unwrap();
    assert_eq!(compared.status.code(), Some(1));
    assert!(
        printed.contains("512") && printed.contains("node-3"),
        "{printed}"
    );
    let said = String::from_utf8(run("recover").stderr).unwrap();
    assert!(said.contains("storescope replicas"), "{said}");
}

#[test]
fn a_capsule_of_a_later_format_names_its_version() {
    let folder = Scratch::unpack("released/stores/kafka-crc");
    let path = folder.folder.path().join("cluster-capsule.json");
    let later =
        r#"{"schema":"storescope-cluster-capsule/2","tool":"9.0","withNames":false,"cluster":1}"#;
    fs::write(&path, later).unwrap();
    let why = open_saved_cluster(list(&path)).unwrap().unwrap_err();
    assert!(why.contains("from storescope 9.0"), "{why}");
}
