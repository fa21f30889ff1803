//! A wrong path, or a file that an editor or a copy has spoiled, gets its own cause and cure.

use crate::support::cluster::printed;
use crate::support::incidents::{json, operation};
use crate::support::scratch::{Scratch, run};
use crate::support::steps::{assert_says, screen};
use std::fs;

fn healthy() -> Scratch {
    operation("kafka-failure-already-repaired", "")
}

fn assert_has_finding(store: &Scratch, id: &str) {
    let answer = json(store, "recover");
    let mut findings = answer["findings"].as_array().unwrap().iter();
    assert!(findings.any(|it| it["id"] == id), "{}", screen(store));
}

#[test]
fn files_that_macos_adds_are_named_as_such() {
    for folder in ["orders-0", "__cluster_metadata-0"] {
        let store = healthy();
        let path = store.store.join(folder).join("._00000000000000000000.log");
        fs::write(path, b"\0\x05\x16\x07\0\x02\0\0Mac OS X").unwrap();
        assert_has_finding(&store, "macos-file");
        assert_says(&store, &["macOS", "Delete every file"]);
    }
}

#[test]
fn a_file_in_utf16_is_to_be_saved_again() {
    let store = healthy();
    let path = store.store.join("meta.properties");
    let text = format!("\u{feff}{}", fs::read_to_string(&path).unwrap());
    fs::write(
        path,
        Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes)),
    )
    .unwrap();
    assert_has_finding(&store, "k-ids-encoding");
    assert!(!screen(&store).contains("new broker"));
}

#[test]
fn a_blank_line_in_a_checkpoint_is_named() {
    let store = healthy();
    let path = store.store.join("recovery-point-offset-checkpoint");
    fs::write(&path, fs::read_to_string(&path).unwrap() + "\n").unwrap();
    let text = screen(&store);
    assert!(
        text.contains("blank") && !text.contains("new broker"),
        "{text}"
    );
}

#[test]
fn a_log_or_a_summary_leads_to_the_command_that_reads_it() {
    let store = healthy();
    let [log, summary] = ["server.log", "n1.summary"].map(|it| store.folder.path().join(it));
    let line = "[2026-12-25 21:21:14,101] INFO Loading logs from log dirs (kafka.log.LogManager)\n";
    fs::write(&log, line.repeat(3)).unwrap();
    store.run(&format!("summary -o {}", summary.display()));
    for (path, command) in [
        (log, "storescope explain"),
        (summary, "storescope replicas"),
    ] {
        let text = printed(&run("recover", &path, &[]));
        assert!(
            text.contains(command) && !text.contains("new broker"),
            "{text}"
        );
    }
}

#[test]
fn a_report_and_a_capsule_name_their_file() {
    let store = healthy();
    for (command, name) in [("report", "report.md"), ("capsule", "capsule.zip")] {
        let path = store.folder.path().join(name).display().to_string();
        let text = printed(&store.run(&format!("{command} -o {path}")));
        assert!(text.contains(&format!("wrote {path}")), "{text}");
    }
}
