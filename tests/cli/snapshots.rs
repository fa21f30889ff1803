//! Snapshots of the terminal output and the Markdown report, so that a change of wording is
//! reviewed as a reader sees it.
//!
//! `INSTA_UPDATE=always cargo test --test integration cli::snapshots::` rewrites the files in
//! `snapshots/`.

use crate::support::scratch::{STARTUP_TIME, Scratch};
use std::fs;
use std::process::Command;

/// Runs storescope in the store's parent directory, and returns its exit status and both output
/// streams.
fn terminal(store: &Scratch, language: &str, arguments: &[&str]) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_storescope"))
        .current_dir(store.folder.path())
        .env_remove("COLUMNS")
        .args(arguments)
        .args(fixtures::disk::USAGE_OPTION)
        .args(["--at", STARTUP_TIME, "--language", language])
        .output()
        .unwrap();
    let status = output.status.code().unwrap();
    let stdout = String::from_utf8(output.stdout).unwrap();
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert!(status < 3, "{arguments:?}: {stderr}");
    format!("exit status: {status}\n--- stdout\n{stdout}--- stderr\n{stderr}")
}

/// Replaces the temporary directory and storescope's version, which differ between runs.
fn mask_paths_and_version(text: &str, store: &Scratch) -> String {
    let version = Command::new(env!("CARGO_BIN_EXE_storescope"))
        .arg("--version")
        .output()
        .unwrap();
    let version = String::from_utf8(version.stdout).unwrap();
    let version = version.split_whitespace().nth(1).unwrap();
    let directory = store.store.parent().unwrap().to_str().unwrap();
    text.replace(directory, "[directory]")
        .replace(version, "[version]")
        .replace("`[version]`", "[version]")
}

/// Replaces the end of the basis, from its premise about the files' owners. That names the user who
/// unpacked the store, which also moves the line breaks.
fn mask_owner(text: &str) -> String {
    let first_after = |from: usize, needles: &[&str]| {
        let find = |needle: &&str| Some(from + text[from..].find(needle)?);
        needles.iter().filter_map(find).min().unwrap()
    };
    let basis = first_after(0, &["Basis", "依据"]);
    let end = first_after(basis, &["\n\n", "\n---"]);
    let words = Vec::from_iter(text[basis..end].split_whitespace()).join(" ");
    let owners = [
        "Permissions were",
        "Root owns",
        "The broker must run",
        "文件权限按",
        "文件属",
        "broker 须",
    ]
    .into_iter();
    let start = owners.filter_map(|it| words.find(it)).min().unwrap();
    format!(
        "{}{}[owner]{}",
        &text[..basis],
        &words[..start],
        &text[end..]
    )
}

/// Replaces the time at which a report was created. That is the only time in it that is on or after
/// `started`, and not in the future.
fn mask_clock(report: &str, started: jiff::Timestamp) -> String {
    const LENGTH: usize = "2026-12-25 23:30:00.000".len();
    let run = started.as_millisecond()..=jiff::Timestamp::now().as_millisecond();
    let mut masked = report.to_owned();
    for (end, _) in report.match_indices(" UTC") {
        let Some(text) = report.get(end.saturating_sub(LENGTH)..end) else {
            continue;
        };
        let time = format!("{text}Z").parse::<jiff::Timestamp>();
        if time.is_ok_and(|time| run.contains(&time.as_millisecond())) {
            masked = masked.replace(text, "[now]");
        }
    }
    masked
}

fn assert_snapshots(name: &str, language: &str) {
    let store = Scratch::unpack(&format!("incidents/{name}"));
    let recover = terminal(&store, language, &["recover", "store"]);
    let plan = terminal(&store, language, &["plan", "store"]);
    let started = jiff::Timestamp::now();
    terminal(&store, language, &["report", "store", "-o", "report.md"]);
    let report = fs::read_to_string(store.folder.path().join("report.md")).unwrap();
    let report = mask_clock(&report, started);

    let mut settings = insta::Settings::clone_current();
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    let _settings = settings.bind_to_scope();
    for (command, text) in [("recover", recover), ("plan", plan), ("report", report)] {
        let text = mask_owner(&mask_paths_and_version(&text, &store));
        insta::assert_snapshot!(format!("{name}-{language}-{command}"), text);
    }
}

#[test]
fn rocketmq_with_a_zeroed_page() {
    assert_snapshots("rocketmq-5.3.3-page-zeroed", "en");
}

#[test]
fn rocketmq_with_a_zeroed_page_in_chinese() {
    assert_snapshots("rocketmq-5.3.3-page-zeroed", "zh");
}

#[test]
fn rocketmq_that_does_not_start() {
    assert_snapshots("rocketmq-timermetrics-torn-stops-start", "en");
}

#[test]
fn kafka_with_a_zeroed_page() {
    assert_snapshots("kafka-page-zeroed", "en");
}

#[test]
fn kafka_without_damage() {
    assert_snapshots("kafka-healthy", "en");
}
