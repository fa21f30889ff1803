//! An output replaces no evidence, and shows messages only to its owner.

use crate::support::cluster::{Cluster, REPAIR, printed};
use crate::support::incidents::incident;
use crate::support::scratch::Scratch;
use crate::support::steps::{commands, run_in_shell};
use crate::support::texts::shows;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

/// `$S` in a script stands for this store and its options.
const STORE: &str = "S='store --replicas 1 --disk-usage 10 --at 2026-12-25T23:30Z'";

fn damaged_store() -> Scratch {
    incident("kafka-page-zeroed").with("--replicas 1")
}

/// Returns the status and all that the script prints.
fn shell(store: &Scratch, script: &str) -> (i32, String) {
    let script = format!("umask 022; {STORE}; {script}");
    let output = run_in_shell(&script, store.folder.path());
    (output.status.code().unwrap(), printed(&output))
}

#[track_caller]
fn assert_kept(store: &Scratch, file: &str, script: &str, reason: &str) {
    let path = store.folder.path().join(file);
    let before = fs::read(&path).unwrap();
    let (status, said) = shell(store, script);
    assert!(status == 3 && shows(&said, reason), "{script}: {said}");
    assert!(fs::read(path).unwrap() == before, "{script}");
}

fn mode(path: &Path) -> u32 {
    path.metadata().unwrap().permissions().mode() & 0o777
}

/// After a repair, a second `export --lost` emptied the only copy of 159 messages.
#[test]
fn a_record_of_a_loss_is_replaced_only_by_force() {
    let store = damaged_store();
    for (command, output, file) in [
        ("export --lost", "a.jsonl", "a.jsonl"),
        ("losses", "b.csv", "b.csv"),
        ("report", "c.html", "c.html"),
        ("report", "d.md", "d.md"),
        ("capsule", "e.zip", "e.zip"),
        ("capsule", "f.zip", "f.names.json"),
    ] {
        let path = store.folder.path().join(file);
        fs::write(&path, "evidence").unwrap();
        let call = format!("storescope {command} $S -o {output}");
        assert_kept(&store, file, &call, "output.exists");
        // An input that is no archive would be another error, so it has not been read.
        let piped = format!("echo text | storescope {command} - -o {output}");
        assert_kept(&store, file, &piped, "output.exists");
        assert_eq!(shell(&store, &format!("{call} --force")).0, 1, "{call}");
        assert!(fs::read(path).unwrap() != b"evidence", "{call}");
    }
    for script in [
        "touch empty && storescope losses $S -o empty",
        "storescope losses $S -o /dev/null",
        "storescope recover $S -o text; storescope recover $S -o text",
    ] {
        assert_eq!(shell(&store, script).0, 1, "{script}");
    }
}

#[test]
fn the_picture_of_a_deleted_report_is_kept_and_does_not_prevent_a_new_one() {
    let store = damaged_store();
    let read = |name| fs::read_to_string(store.folder.path().join(name)).unwrap();
    fs::write(store.folder.path().join("a.md.svg"), "evidence").unwrap();
    assert_eq!(shell(&store, "storescope report $S -o a.md").0, 1);
    assert_eq!(read("a.md.svg"), "evidence");
    assert!(read("a.md").contains("<a.md.2.svg>") && read("a.md.2.svg").contains("<svg"));
    assert_eq!(shell(&store, "storescope report $S -o a.md --force").0, 1);
    assert!(read("a.md").contains("<a.md.svg>") && read("a.md.svg").contains("<svg"));
}

#[test]
fn no_input_settings_or_undo_file_is_replaced_under_any_name() {
    let store = damaged_store();
    let (status, said) = shell(
        &store,
        "storescope capsule $S -o case.zip; tar -cf store.tar store
         echo 'summary = \"text\"' > words.toml; ln words.toml words.md
         mkdir etc; echo log.dirs=/data | tee etc/node.cfg > etc/server.properties
         storescope repair $S --in-place --undo undo.zip && ln undo.zip other.zip",
    );
    assert_eq!(status, 0, "{said}");
    for (call, file, reason) in [
        ("capsule $S", "other.zip", "output.is-undo-file"),
        ("dump $S", "undo.zip", "output.is-undo-file"),
        ("recover $S", "etc/server.properties", "output.is-settings"),
        ("summary $S", "etc/../etc/node.cfg", "output.is-settings"),
        (
            "report $S --words words.toml",
            "words.md",
            "output.is-input",
        ),
        ("losses case.zip", "case.names.json", "output.is-input"),
        ("export - < store.tar", "store.tar", "output.is-input"),
        ("export store.tar", "./store.tar", "output.in-store"),
    ] {
        // The other commands replace an earlier result without that option.
        let has_force = ["capsule", "report", "losses", "export"]
            .iter()
            .any(|name| call.starts_with(name));
        let force = if has_force { "--force" } else { "" };
        let script = format!("storescope {call} {force} -o {file}");
        assert_kept(&store, file, &script, reason);
    }
}

#[test]
fn only_redacted_files_can_be_read_by_others() {
    let store = damaged_store();
    shell(
        &store,
        "storescope export $S -o new; storescope dump $S -o dump; storescope summary $S -o summary
         echo text > old; storescope losses $S -o old --force; storescope plan $S --sh -o plan.sh
         storescope capsule $S -o case.zip; storescope capsule $S --no-redact -o whole.zip
         storescope report $S -o report.md; storescope report $S --no-redact -o names.md",
    );
    let private = "new dump summary old plan.sh case.names.json whole.zip names.md names.md.svg";
    for (files, expected) in [
        (private, 0o600),
        ("case.zip report.md report.md.svg", 0o644),
    ] {
        for file in files.split(' ') {
            assert_eq!(mode(&store.folder.path().join(file)), expected, "{file}");
        }
    }
}

#[test]
fn the_undo_folder_and_the_export_of_a_fork_are_private() {
    let cluster = Cluster::unpack("kafka-diverged");
    cluster.run(REPAIR);
    assert!(!cluster.exported("undo").is_empty());
    assert_eq!(mode(&cluster.path("undo")), 0o700);
    for file in fs::read_dir(cluster.path("undo")).unwrap() {
        assert_eq!(mode(&file.unwrap().path()), 0o600);
    }
}

#[test]
fn the_steps_of_a_second_analysis_keep_the_first_list() {
    let store = damaged_store();
    let folder = store.folder.path().join("incident");
    shell(&store, "storescope report $S --incident incident");
    let list = fs::read_to_string(folder.join("lost.csv")).unwrap();
    let (_, answer) = shell(&store, "storescope recover $S --json");
    let answer = serde_json::from_str(&answer).unwrap();
    run_in_shell(commands(&answer)[0], store.folder.path());
    assert!(folder.join("undo.zip").exists());
    assert!(
        fs::read_to_string(folder.join("lost.csv"))
            .unwrap()
            .starts_with(&list)
    );
    assert_eq!(mode(&folder.join("lost.csv")), 0o600);
}

#[test]
fn an_export_says_how_many_of_its_messages_the_repair_saves() {
    let store = damaged_store();
    let (_, said) = shell(&store, "storescope export $S --lost -o all");
    let all = fs::read_to_string(store.folder.path().join("all")).unwrap();
    let saves = format!("The advised repair saves {} of", all.lines().count());
    assert!(said.contains(&saves), "{said}");
    let (_, said) = shell(&store, "storescope export $S --lost --after-repair");
    assert!(said.starts_with("note: Exported 0") && !said.contains("saves"));
}

#[test]
fn overlapping_exports_have_each_message_once() {
    let store = damaged_store();
    let (_, said) = shell(
        &store,
        "storescope export $S -o all; storescope export $S --filter offset:..9 -o first
         storescope export $S --filter offset:..20 --filter offset:5.. --except first -o rest",
    );
    let lines = |files: &[&str]| {
        let read = |file: &&str| fs::read_to_string(store.folder.path().join(file)).unwrap();
        let text: String = files.iter().map(read).collect();
        let mut lines: Vec<_> = text.lines().map(str::to_owned).collect();
        lines.sort();
        lines
    };
    assert!(!lines(&["first"]).is_empty() && lines(&["first", "rest"]) == lines(&["all"]));
    let count = format!("Exported{}messages", lines(&["rest"]).len());
    assert!(said.replace(' ', "").contains(&count), "{said}");
    let (status, said) = shell(
        &store,
        "echo text > text; storescope export $S --except text",
    );
    assert!(status == 3 && shows(&said, "exported.earlier-invalid"));
}
