//! Runs repair scripts on stores with several directories, and on hosts with other tools.

use crate::support::incidents::{incident, json};
use crate::support::scratch::{Scratch, run, stdout};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use storescope_bytes::decode::properties::properties;
use storescope_bytes::store::StorePath;
use storescope_language::Language;
use storescope_model::edit::Edit;
use storescope_model::result::plan::{Plan, Repair};
use storescope_view::report;

fn kafka(name: &str) -> Scratch {
    let mut store = incident(&format!("kafka-{name}")).with("--broker kafka-4.1.1");
    store.store.push(name);
    store.shorten_indexes();
    store
}

/// Returns a small store that needs a repair.
fn small_store() -> Scratch {
    let store = incident("kafka-healthy").with("--broker kafka-4.1.1");
    fs::remove_file(store.store.join("orders-0/partition.metadata")).unwrap();
    store
}

fn beside(store: &Scratch, name: &str) -> PathBuf {
    store.folder.path().canonicalize().unwrap().join(name)
}

/// Writes the script of the first plan, and returns the command that runs it.
fn script(store: &Scratch) -> Command {
    let written = store.run("plan --sh");
    assert!(written.status.success(), "{written:?}");
    fs::write(beside(store, "plan.sh"), written.stdout).unwrap();
    let mut command = Command::new("/bin/sh");
    command.arg(beside(store, "plan.sh"));
    command
}

/// Runs a script, and reads its output as a broker would read it from a settings file.
fn settings(script: &mut Command) -> (BTreeMap<String, String>, Output) {
    let output = script.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    (properties(&output.stdout), output)
}

/// Makes a program of this name the first on the search path of the command.
fn replace_tool(store: &Scratch, command: &mut Command, name: &str, text: &str) {
    let bin = beside(store, "bin");
    fs::create_dir(&bin).unwrap();
    let path = std::env::var("PATH").unwrap();
    let text = format!("#!/bin/sh\nPATH='{path}'\n{text}\n");
    fs::write(bin.join(name), text).unwrap();
    fs::set_permissions(bin.join(name), fs::Permissions::from_mode(0o755)).unwrap();
    command.env("PATH", format!("{}:{path}", bin.display()));
}

/// With `log.dirs` pointed at the copy of the metadata, the real broker started with every
/// partition empty.
#[test]
fn a_repair_of_the_metadata_directory_leaves_log_dirs_alone() {
    let store = kafka("metadata-dir-script");
    let copy = store.store.join("meta-copy");
    for _with_and_without_the_list in 0..2 {
        let (settings, _) = settings(&mut script(&store));
        assert_eq!(Path::new(&settings["metadata.log.dir"]), copy);
        assert_eq!(settings.get("log.dirs"), None);
        fs::remove_dir_all(&copy).unwrap();
        fs::write(
            store.store.join("server.properties"),
            "process.roles=broker",
        )
        .unwrap();
    }
}

/// Two scripts, one for each disk, lost 201 more records than the plan does.
#[test]
fn one_script_repairs_several_directories() {
    let store = kafka("powercut-jbod");
    let copy = beside(&store, "copy");
    let mut command = script(&store);
    let (printed, _) = settings(&mut command);
    let list = |root: &Path, ending| {
        let disks = ["disk1", "disk2"].map(|disk| format!("{}/{disk}/{ending}", root.display()));
        disks.join(",")
    };
    assert_eq!(printed["log.dirs"], list(&store.store, "kafka-copy"));
    assert_eq!(printed.get("metadata.log.dir"), None);

    let (printed, _) = settings(command.arg(&store.store).arg(&copy));
    assert_eq!(printed["log.dirs"], list(&copy, "kafka"));
    let after = run("recover --json", &copy, &store.options);
    let after: serde_json::Value = serde_json::from_slice(&after.stdout).unwrap();
    assert_eq!(after["end"]["kind"], "started");
    assert_ne!(after["advice"]["action"], "repair");
}

#[test]
fn unchanged_directories_stay_in_log_dirs() {
    let store = kafka("one-of-two-dirs");
    let copy = beside(&store, "copy");
    let (printed, _) = settings(script(&store).arg(&store.store).arg(&copy));
    let expected = format!("{}/disk1/kafka,/srv/kafka/disk2/kafka", copy.display());
    assert_eq!(printed["log.dirs"], expected);
    assert!(copy.join("disk2/kafka").is_symlink());

    // Nothing shows the other disk's path now, so no complete line can be printed.
    fs::remove_file(store.store.join("server.properties")).unwrap();
    let (printed, output) = settings(&mut script(&store));
    assert_eq!(printed.get("log.dirs"), None);
    let replacement = format!(
        "{0}/disk1/kafka -> {0}/disk1/kafka-copy",
        store.store.display()
    );
    assert!(stdout(&output).contains(&replacement), "{output:?}");
}

#[test]
fn an_entry_is_replaced_only_if_it_is_identified() {
    let mut store = small_store();
    let (conf, copy) = (beside(&store, "server.properties"), beside(&store, "copy"));
    store
        .options
        .extend(["--conf".into(), conf.display().to_string()]);
    // The directory holds the metadata log, which is in the first entry unless another is named.
    for (lines, expected) in [
        ("log.dirs=/a, /\\u6545\\ud83d\\ude00", Some("COPY,/故😀")),
        ("log.dirs=/a,/b\nmetadata.log.dir=/b/", Some("/a,COPY")),
        ("log.dirs=/a,/b\nmetadata.log.dir=/c", None),
    ] {
        fs::write(&conf, lines).unwrap();
        let (printed, _) = settings(script(&store).arg(&store.store).arg(&copy));
        let expected = expected.map(|list| list.replace("COPY", copy.to_str().unwrap()));
        assert_eq!(printed.get("log.dirs"), expected.as_ref(), "{lines}");
        fs::remove_dir_all(&copy).unwrap();
    }
}

#[test]
fn a_printed_path_survives_the_settings_file() {
    let store = small_store();
    let copy = beside(&store, "故障 é😀\\n%s");
    let (printed, _) = settings(script(&store).arg(&store.store).arg(&copy));
    assert_eq!(Path::new(&printed["log.dirs"]), copy);

    let list = beside(&store, "a,b");
    let refused = script(&store)
        .arg(&store.store)
        .arg(&list)
        .output()
        .unwrap();
    assert!(!refused.status.success() && !list.exists());
}

/// Like BusyBox's, this `cp` writes every zero.
#[test]
fn preallocated_files_stay_sparse_without_gnu_cp() {
    let store = small_store();
    let file = File::create(store.store.join("preallocated")).unwrap();
    file.set_len(4 << 20).unwrap();
    let (mut command, copy) = (script(&store), beside(&store, "copy"));
    let cp = "[ \"$1\" != --help ] && exec cp --sparse=never \"$@\"";
    replace_tool(&store, &mut command, "cp", cp);
    settings(command.arg(&store.store).arg(&copy));
    let copied = fs::metadata(copy.join("preallocated")).unwrap();
    assert_eq!((copied.len(), copied.blocks()), (4 << 20, 0));
    assert_eq!(copied.mtime(), file.metadata().unwrap().mtime());
    let repaired = Scratch {
        store: copy,
        ..store
    };
    assert_ne!(json(&repaired, "recover")["advice"]["action"], "repair");
}

#[test]
fn the_script_works_without_gnu_stat() {
    let store = small_store();
    let (mut command, copy) = (script(&store), beside(&store, "copy"));
    replace_tool(&store, &mut command, "stat", "exit 1");
    let (printed, _) = settings(command.arg(&store.store).arg(&copy));
    assert_eq!(Path::new(&printed["log.dirs"]), copy);
}

#[test]
fn lost_and_found_is_not_copied() {
    let store = small_store();
    let (mut command, copy) = (script(&store), beside(&store, "copy"));
    fs::create_dir(store.store.join("lost+found")).unwrap();
    fs::write(store.store.join("lost+found/#12"), "x").unwrap();
    settings(command.arg(&store.store).arg(&copy));
    assert!(copy.join("meta.properties").exists() && !copy.join("lost+found").exists());
}

#[test]
fn a_linked_and_write_protected_partition_is_repaired_in_the_copy_only() {
    let store = small_store();
    let (disk, copy) = (beside(&store, "disk2"), beside(&store, "copy"));
    fs::rename(store.store.join("orders-0"), &disk).unwrap();
    symlink(&disk, store.store.join("orders-0")).unwrap();
    let mut command = script(&store);
    let set_mode = |mode| fs::set_permissions(&disk, fs::Permissions::from_mode(mode)).unwrap();
    set_mode(0o555);
    settings(command.arg(&store.store).arg(&copy));
    set_mode(0o755);
    let partition = fs::symlink_metadata(copy.join("orders-0")).unwrap();
    assert!(partition.is_dir() && partition.mode() & 0o200 != 0);
    assert!(copy.join("orders-0/partition.metadata").exists());
    assert!(!disk.join("partition.metadata").exists());
}

#[test]
fn an_interrupted_script_says_not_to_start_the_broker() {
    let store = small_store();
    let mut command = script(&store);
    replace_tool(
        &store,
        &mut command,
        "cp",
        "[ \"$1\" = --help ] || kill -TERM $PPID; exec cp \"$@\"",
    );
    let output = command.output().unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(said.contains("Do not start the broker yet"), "{output:?}");
    assert_eq!(output.status.code(), Some(1));
}

#[test]
fn a_step_cannot_lead_out_of_the_copy() {
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let [store, notes] = ["store", "notes"].map(|name| folder.path().join(name));
    fs::create_dir(&store).unwrap();
    fs::write(&notes, "keep").unwrap();
    let delete = Edit::delete(StorePath::new("../notes"));
    let plan = Plan {
        remedies: vec![Repair::new("test", vec![delete])],
        ..Plan::default()
    };
    let script =
        report::script::script(&plan, &plan.expect, store.to_str(), &[], Language::English);
    let output = Command::new("sh")
        .args(["-c", &script.text])
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(said.contains("leads out of the store"), "{output:?}");
    assert!(notes.exists());
}
