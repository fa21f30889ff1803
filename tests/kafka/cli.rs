//! Tests the command line on Kafka log directories: its output, its exit statuses, and that it
//! modifies nothing.

use crate::support::compare;
use crate::support::huge_batches::{huge_record_after_damage, too_large_to_open};
use crate::support::kafka::{Case, KafkaCase, case};
use serde_json::Value;
use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output};
use storescope_language::Language;

/// A case's log directory on disk, which is deleted on drop.
struct OnDisk {
    folder: PathBuf,
    case: Case,
}

impl OnDisk {
    fn of(test: &str, name: &str) -> Self {
        let folder = fixtures::scratch_folder().join(test).join(name);
        let _ = fs::remove_dir_all(&folder);
        let case = case("3.9.2", name);
        for (path, bytes) in case.files() {
            let path = folder.join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, bytes).unwrap();
        }
        Self { folder, case }
    }

    fn call(&self, command: &str, more: &[&str]) -> Output {
        let settings = self.case.golden["config"].to_string();
        Command::new(env!("CARGO_BIN_EXE_storescope"))
            .arg(command)
            .arg(&self.folder)
            .args(fixtures::disk::USAGE_OPTION)
            .args(["--broker", "kafka-3.9.2", "--settings", &settings])
            .args(more)
            .output()
            .unwrap()
    }
}

impl Drop for OnDisk {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.folder);
    }
}

#[test]
fn the_exit_status_reflects_the_startup_and_no_file_is_modified() {
    for (name, expected) in [
        ("clean-shutdown", 0),
        ("torn-tail", 1),
        ("crc-flip-first", 1),
        ("clean-zero-tail", 2),
        ("epochs-garbage", 2),
    ] {
        let on_disk = OnDisk::of("kafka_exit", name);
        let done = on_disk.call("recover", &[]);
        let said = String::from_utf8_lossy(&done.stdout);
        assert_eq!(done.status.code(), Some(expected), "{name}: {said}");
        for (path, bytes) in on_disk.case.files() {
            let now = fs::read(on_disk.folder.join(path)).unwrap();
            assert!(now == *bytes, "{name}: {path} was written");
        }
    }
}

#[test]
fn the_printed_state_and_dump_match_the_real_broker() {
    let on_disk = OnDisk::of("kafka_state", "torn-tail");
    let done = on_disk.call("recover", &["--json", "--state"]);
    let outcome: Value = serde_json::from_slice(&done.stdout).unwrap();
    assert_eq!(outcome["schema"], "storescope/1");
    assert_eq!(outcome["broker"]["family"], "Kafka");
    assert_eq!(on_disk.case.difference(&outcome["state"]), None);

    let dumped = on_disk.call("dump", &["--json"]);
    let lines = String::from_utf8(dumped.stdout).unwrap();
    let got: Vec<Value> = lines
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    let want = Value::from(on_disk.case.dump());
    assert_eq!(compare::difference(&want, &Value::from(got), "dump"), None);
}

#[test]
fn a_corrupt_record_that_recovery_skips_still_sets_the_exit_status() {
    let clean = OnDisk::of("kafka_check", "clean-shutdown");
    assert_eq!(clean.call("check", &[]).status.code(), Some(0));
    let damaged = OnDisk::of("kafka_check", "clean-corrupt-first");
    assert_eq!(damaged.call("recover", &[]).status.code(), Some(1));
    let checked = damaged.call("check", &["--json"]);
    assert_eq!(checked.status.code(), Some(1));
    let findings: Value = serde_json::from_slice(&checked.stdout).unwrap();
    let found = findings["findings"].as_array().unwrap();
    assert!(found.iter().any(|finding| finding["id"] == "k-checksum"));
}

#[test]
fn an_unknown_version_is_a_usage_error() {
    let on_disk = OnDisk::of("kafka_call", "clean-shutdown");
    let done = Command::new(env!("CARGO_BIN_EXE_storescope"))
        .arg("recover")
        .arg(&on_disk.folder)
        .args(["--broker", "kafka-0.1"])
        .output()
        .unwrap();
    assert_eq!(done.status.code(), Some(3));
    assert!(done.stdout.is_empty() && !done.stderr.is_empty());
}

#[test]
fn recover_lists_the_partitions_worst_first() {
    let on_disk = OnDisk::of("kafka_partitions", "own-short-batch");
    let said = on_disk.call("recover", &["--verbose"]).stdout;
    let said = String::from_utf8(said).unwrap();
    let mut lines = said
        .lines()
        .skip_while(|line| !line.ends_with("partitions") || !line.starts_with(char::is_numeric));
    let mut next = || lines.next().unwrap_or_else(|| panic!("{said}"));
    let partitions = on_disk.case.golden["partitions"].as_array().unwrap().len();
    assert!(next().starts_with(&partitions.to_string()));
    let truncated = Language::English.text("partition.cut");
    assert_eq!(next().trim(), format!("1  {truncated}"));
    assert!(
        next()
            .trim()
            .ends_with(Language::English.text("partition.kept"))
    );
    let worst = next();
    let done = on_disk.call("recover", &["--json"]).stdout;
    let outcome: Value = serde_json::from_slice(&done).unwrap();
    let first = &outcome["partitions"][0];
    assert_eq!(first["verdict"], "cut");
    let golden = on_disk.case.golden["partitions"].as_array().unwrap();
    let real = golden.iter().find(|real| real["dir"] == first["name"]);
    let end = &real.unwrap()["state"]["logEndOffset"];
    assert_eq!(&first["logEnd"]["after"], end);
    assert!(worst.contains(first["name"].as_str().unwrap()), "{said}");
    assert!(worst.ends_with(&format!(" → {end}")), "{said}");
}

#[test]
fn a_batch_that_is_too_large_to_export_is_neither_called_exported_nor_truncated() {
    let store = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let log = store.path().join("orders-0/00000000000000000000.log");
    fs::create_dir(log.parent().unwrap()).unwrap();
    fs::write(log, huge_record_after_damage()).unwrap();
    let run = |call| {
        let call = format!("{call} --broker kafka-3.9.2 --replicas 1");
        crate::support::scratch::run(&call, store.path(), &[])
    };
    let export = run("export --lost");
    assert_eq!((export.status.code(), export.stdout.len()), (Some(1), 0));
    let notes = String::from_utf8(export.stderr).unwrap();
    assert!(
        notes.contains("1 message could not be decompressed"),
        "{notes}"
    );
    assert_eq!(run("guard").status.code(), Some(4));
}

#[test]
fn every_command_reports_unreadable_files_and_none_succeeds() {
    let folder = fixtures::scratch_folder().join("kafka_unread");
    let _ = fs::remove_dir_all(&folder);
    let store = folder.join("logs");
    fs::create_dir_all(store.join("orders-0")).unwrap();
    let log = "orders-0/00000000000000000000.log";
    fs::write(store.join(log), too_large_to_open()).unwrap();
    let report = folder.join("report.md");
    let calls: [(&str, &[&str]); 3] = [
        ("recover", &[]),
        ("report", &["--no-redact", "-o", report.to_str().unwrap()]),
        ("compare", &["--with", "--broker", "kafka-2.8.2"]),
    ];
    for (command, more) in calls {
        let done = Command::new(env!("CARGO_BIN_EXE_storescope"))
            .arg(command)
            .arg(&store)
            .args(more)
            .output()
            .unwrap();
        let said = match command {
            "report" => fs::read(&report).unwrap(),
            _ => done.stdout,
        };
        let said = String::from_utf8(said).unwrap();
        assert_eq!(done.status.code(), Some(3), "{command}: {said}");
        let is_told = said.contains("The analysis does not cover") && said.contains(log);
        assert!(is_told, "{command}: {said}");
    }
    let _ = fs::remove_dir_all(&folder);
}

/// A KRaft broker treats the partition as stray. No record is truncated and no plan repairs it, so
/// both outputs must say it explicitly.
#[test]
fn losses_and_plans_report_that_a_partition_without_a_topic_id_is_not_served() {
    let on_disk = OnDisk::of("kafka_no_topic_id", "clean-shutdown");
    let said = |command: &str, more: &[&str]| {
        // The case has no metadata log, which suggests another directory unless the settings list
        // only one.
        let done = on_disk.call(command, &[more, &["--set", "log.dirs=/data"]].concat());
        let text = String::from_utf8_lossy(&done.stdout).into_owned();
        (text.contains("partition.metadata"), done.status.code())
    };
    let ids = "version=1\nnode.id=1\ncluster.id=A\n";
    fs::write(on_disk.folder.join("meta.properties"), ids).unwrap();
    assert_eq!(said("losses", &[]), (false, Some(0)));
    fs::remove_file(on_disk.folder.join("mix-0/partition.metadata")).unwrap();
    for (command, more) in [
        ("losses", vec![]),
        ("plan", vec![]),
        ("plan", vec!["--json"]),
    ] {
        assert_eq!(said(command, &more), (true, Some(1)), "{command}");
    }
}
