//! Tests the command line: its output, its exit statuses, and that it never modifies the store.

use crate::support;
use crate::support::program::{OnDisk, exit_status, files_below, storescope, tar_gz};
use crate::support::scratch::Scratch;
use crate::support::texts::shows;
use crate::support::{case, compare};
use serde_json::Value as Json;
use std::fs;
use std::path::Path;
use std::process::Output;

pub fn json(output: &Output) -> Json {
    serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|error| panic!("{error}: {}", String::from_utf8_lossy(&output.stderr)))
}

#[test]
fn the_exit_status_reflects_how_startup_ends() {
    for (name, expected) in [
        ("clean-shutdown", 0),
        ("clean-lag", 0), // queues are rebuilt, nothing is lost
        ("crash-torn-tail-body", 1),
        ("crash-crc-first-file-rescan", 1),
        ("clean-middle-file-missing-queues-lost", 1), // load() returns, and the dispatch after it hangs
        ("crash-last-file-empty", 2),
        ("crash-totalsize-maxint", 2),
        ("crash-queue-one-unit-a-file", 2), // load() never returns
    ] {
        let store = OnDisk::of(name);
        assert_eq!(
            exit_status(&storescope(&["recover", store.path(), "--json"])),
            expected,
            "{name}"
        );
        assert_eq!(
            exit_status(&storescope(&["recover", store.path()])),
            expected,
            "{name}, in words"
        );
    }
}

#[test]
fn the_json_has_the_documented_members() {
    let store = OnDisk::of("crash-torn-tail-body");
    let answer = json(&storescope(&["recover", store.path(), "--json"]));
    for member in [
        "schema", "tool", "broker", "options", "end", "marks", "trace", "files", "ledger",
        "findings",
    ] {
        assert!(answer.get(member).is_some(), "{member} is missing");
    }
    assert_eq!(answer["schema"], "storescope/1");
    assert_eq!(answer["end"]["kind"], "started");
    assert_eq!(answer["state"], Json::Null, "only when asked for");
    assert_eq!(
        answer["marks"]["processOffset"]["after"],
        case("crash-torn-tail-body").golden["recovery"]["processOffset"]
    );
    let bytes = |part: &str| answer["ledger"][part]["bytes"].as_u64().unwrap();
    let parts = [
        "kept",
        "cutReadable",
        "cutUnreadable",
        "blank",
        "unwritten",
        "unread",
    ];
    assert_eq!(parts.map(bytes).iter().sum::<u64>(), bytes("total"));
}

#[test]
fn the_state_is_the_real_brokers_under_its_settings() {
    for name in [
        "crash-lag",
        "settings-dup-crash-lag",
        "settings-indexsafe-crash-intact",
    ] {
        let case = case(name);
        let folder = OnDisk::empty(name);
        case.store().write_to(&folder.0);
        let settings: Vec<String> = case
            .settings()
            .iter()
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        let mut call = vec![
            "recover",
            folder.path(),
            "--json",
            "--state",
            "--broker",
            "rocketmq-4.9.3",
        ];
        call.extend(settings.iter().flat_map(|setting| ["--set", setting]));
        assert_eq!(
            compare::states(&case.golden, &json(&storescope(&call))["state"]),
            None,
            "{name}"
        );
    }
}

#[test]
fn without_a_setting_sizes_are_read_off_the_files() {
    let (case, store) = (case("crash-intact"), OnDisk::of("crash-intact"));
    let answer = json(&storescope(&["recover", store.path(), "--json", "--state"]));
    assert_eq!(answer["broker"]["found"], "narrowed");
    assert_eq!(
        answer["broker"]["release"], "4.9.8",
        "or 4.9.3: their rules are the same"
    );
    assert_eq!(
        answer["options"]["assumed"]["mappedFileSizeCommitLog"],
        "files"
    );
    assert_eq!(
        answer["options"]["settings"]["mappedFileSizeConsumeQueue"],
        "320"
    );
    assert_eq!(compare::states(&case.golden, &answer["state"]), None);
}

#[test]
fn the_dump_is_one_json_object_a_line() {
    let (case, store) = (case("crash-lag"), OnDisk::of("crash-lag"));
    let output = storescope(&["dump", store.path(), "--json"]);
    assert_eq!(exit_status(&output), 0);
    let lines = String::from_utf8(output.stdout).unwrap();
    let lines: Vec<Json> = lines
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    assert_eq!(
        compare::difference(
            &Json::from(case.dump().unwrap()),
            &Json::from(lines),
            "dump"
        ),
        None
    );
}

#[test]
fn a_usage_error_goes_to_standard_error_with_exit_status_3() {
    let store = OnDisk::of("crash-tiny");
    let path = store.path();
    let nowhere = store.0.join("nowhere");
    for (call, told) in [
        (vec![], "requires a subcommand"),
        (vec!["recover"], "<PATH>"),
        (vec!["paint", path], "'paint'"),
        (vec!["recover", path, "--jason"], "--jason"),
        (vec!["recover", path, path], "unexpected"),
        (vec!["recover", path, "--set"], "--set"),
        (vec!["recover", path, "--set", "maxIndexNum"], "KEY=VALUE"),
        (
            vec!["recover", path, "--set", "maxIndexNum=many"],
            "maxIndexNum takes",
        ),
        (
            vec!["recover", path, "--set", "checkCRCOnRecover=maybe"],
            "true or false",
        ),
        (
            vec!["recover", path, "--broker", "rocketmq-3.2.6"],
            "rocketmq-3.2.6",
        ),
        (vec!["recover", nowhere.to_str().unwrap()], "nowhere"),
        (vec!["dump", nowhere.to_str().unwrap()], "nowhere"),
        (vec!["capsule", path, "-o", "a.pdf"], "a.pdf must end in"),
    ] {
        let output = storescope(&call);
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert_eq!(exit_status(&output), 3, "{call:?}");
        assert!(said.contains(told), "{call:?} says {said}");
        assert!(
            output.stdout.is_empty(),
            "{call:?}: standard output holds the answer alone"
        );
    }
}

#[test]
fn help_succeeds() {
    let output = storescope(&["--help"]);
    assert_eq!(exit_status(&output), 0);
    assert!(String::from_utf8_lossy(&output.stdout).contains("storescope recover PATH"));
}

#[test]
fn nothing_under_the_store_is_written() {
    let store = OnDisk::of("crash-cq-deleted-all-rescan");
    let before = files_below(&store.0);
    let recovered = storescope(&["recover", store.path(), "--json", "--state"]);
    assert_eq!(exit_status(&recovered), 1, "index entries are lost");
    assert_eq!(exit_status(&storescope(&["dump", store.path()])), 0);
    assert!(before == files_below(&store.0));
}

#[test]
fn the_parent_directory_of_a_store_is_accepted() {
    let store = OnDisk::empty("above");
    case("crash-tiny")
        .store()
        .write_to(&store.0.join("broker-a/store"));
    let above = json(&storescope(&["recover", store.path(), "--json"]));
    let inside = json(&storescope(&[
        "recover",
        store.0.join("broker-a/store").to_str().unwrap(),
        "--json",
    ]));
    assert_eq!(above["marks"], inside["marks"]);
    assert_eq!(above["ledger"], inside["ledger"]);
}

#[test]
fn an_archive_is_taken_where_a_folder_is() {
    let store = OnDisk::of("crash-torn-tail-body");
    let recover = |path| {
        let at = ["--at", "2023-11-14T23:00Z"];
        storescope(&["recover", path, "--json", "--state", at[0], at[1]])
    };
    let plain = recover(store.path());
    let folder = OnDisk::empty("packed");
    let archive = folder.0.join("store.tar.gz");
    fs::write(&archive, tar_gz(&store.0, "store")).unwrap();
    let archive = archive.to_str().unwrap();
    let from_archive = recover(archive);
    assert_eq!(exit_status(&from_archive), 1);
    // Only a directory shows the free space and the real owners.
    let without_host = |output| {
        let mut answer = json(output);
        answer["advice"]["basis"]
            .as_array_mut()
            .unwrap()
            .truncate(4);
        // Only the steps for a directory have an incident folder.
        answer["advice"]["steps"].take();
        let advice = answer["advice"]["sentence"].take();
        answer["headline"] = advice.as_str().unwrap().split(". ").next().into();
        answer
    };
    assert!(without_host(&from_archive) == without_host(&plain));
    assert_eq!(
        storescope(&["dump", archive]).stdout,
        storescope(&["dump", store.path()]).stdout
    );

    fs::write(folder.0.join("notes.zip"), "no zip").unwrap();
    let notes = folder.0.join("notes.zip");
    let answer = json(&storescope(&["recover", notes.to_str().unwrap(), "--json"]));
    assert_eq!(answer["findings"][0]["id"], "archive-none");
}

#[test]
fn the_first_of_several_stores_is_read_with_a_hint_on_choosing_another() {
    let folder = OnDisk::empty("two");
    for (name, below) in [("clean-shutdown", "a"), ("crash-torn-tail-body", "b")] {
        case(name).store().write_to(&folder.0.join(below));
    }
    let first = storescope(&["recover", folder.path(), "--json"]);
    // The status is 1 because the other store was not analysed and may be damaged.
    assert_eq!(exit_status(&first), 1);
    let said = String::from_utf8_lossy(&first.stderr);
    assert!(
        said.contains("found 2 stores and read a; to read another, use --store b"),
        "{said}"
    );
    let second = storescope(&["recover", folder.path(), "--json", "--store", "b"]);
    assert_eq!(exit_status(&second), 1);
    assert!(second.stderr.is_empty());
    let none = storescope(&["recover", folder.path(), "--store", "c"]);
    assert_eq!(exit_status(&none), 3);
    let said = String::from_utf8_lossy(&none.stderr);
    assert!(
        said.contains("there is no store in c; there are: a, b"),
        "{said}"
    );
}

#[test]
fn the_exit_status_of_check_reflects_warnings_and_errors() {
    for (name, expected) in [
        ("clean-shutdown", 0),
        ("clean-retention-first-deleted", 0), // entries that point before the oldest log file are not damage
        ("clean-crc-first-file", 1),          // recovery does not read that file
    ] {
        let store = OnDisk::of(name);
        let output = storescope(&["check", store.path(), "--json"]);
        assert_eq!(exit_status(&output), expected, "{name}");
        assert_eq!(
            exit_status(&storescope(&["check", store.path()])),
            expected,
            "{name}, in words"
        );
        let answer = json(&output);
        for finding in answer["findings"].as_array().unwrap() {
            for member in ["id", "severity", "place", "sentence"] {
                assert!(
                    finding.get(member).is_some(),
                    "{member} is missing in {finding}"
                );
            }
            assert!(!finding["sentence"].as_str().unwrap().is_empty());
        }
    }
    assert_eq!(exit_status(&storescope(&["check", "/nowhere"])), 3);
}

#[test]
fn a_report_is_written_where_asked_and_never_into_the_store() {
    let store = OnDisk::of("crash-torn-tail-body");
    let folder = OnDisk::empty("reports");
    for (name, begins) in [
        ("a.html", "<!doctype html>"),
        ("a.md", "# RocketMQ crash on "),
        ("a.json", "{"),
    ] {
        let file = folder.0.join(name);
        let output = storescope(&["report", store.path(), "-o", file.to_str().unwrap()]);
        assert_eq!(exit_status(&output), 1, "the exit code is that of recover");
        assert!(output.stdout.is_empty());
        let text = fs::read_to_string(&file).unwrap();
        assert!(text.starts_with(begins), "{name}");
        assert!(!text.contains("TopicA"), "{name}");
    }
    let named = folder.0.join("named.md");
    storescope(&[
        "report",
        store.path(),
        "-o",
        named.to_str().unwrap(),
        "--no-redact",
        "--language",
        "zh",
    ]);
    let text = fs::read_to_string(&named).unwrap();
    assert!(text.contains("TopicA") && text.contains("保留"));

    let inside = store.0.join("report.html");
    let output = storescope(&["report", store.path(), "-o", inside.to_str().unwrap()]);
    assert_eq!(exit_status(&output), 3);
    assert!(!inside.exists());
    assert_eq!(
        exit_status(&storescope(&["report", store.path(), "-o", "a.pdf"])),
        3
    );
    assert_eq!(exit_status(&storescope(&["report", store.path()])), 3);
}

/// The `broker.conf` may be next to the store or given as an option. `--set` overrides both.
#[test]
fn a_broker_conf_gives_settings() {
    let folder = fixtures::scratch_folder().join(format!("storescope-conf-{}", std::process::id()));
    let _ = std::fs::remove_dir_all(&folder);
    let store = folder.join("store");
    std::fs::create_dir_all(&store).unwrap();
    support::case("crash-crc-first-file-rescan")
        .store()
        .write_to(&store);
    let conf = folder.join("broker.conf");
    std::fs::write(&conf, "brokerName=a\ncheckCRCOnRecover=false\n").unwrap();
    let setting = |arguments: &[&str]| {
        let output = std::process::Command::new(env!("CARGO_BIN_EXE_storescope"))
            .args(["recover", "--json"])
            .args(arguments)
            .output()
            .unwrap();
        let outcome: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        outcome["options"]["settings"]["checkCRCOnRecover"]
            .as_str()
            .unwrap()
            .to_owned()
    };
    let (parent, inner, conf) = (
        folder.to_str().unwrap(),
        store.to_str().unwrap(),
        conf.to_str().unwrap(),
    );
    assert_eq!(setting(&[inner]), "false");
    assert_eq!(setting(&[parent]), "false");
    assert_eq!(setting(&[inner, "--conf", conf]), "false");
    assert_eq!(
        setting(&[parent, "--set", "checkCRCOnRecover=true"]),
        "true"
    );
    let _ = std::fs::remove_dir_all(&folder);
}

/// 4.9 catches up lagging queues, and 5.1 does not.
#[test]
fn one_store_is_compared_under_two_versions() {
    let store = OnDisk::of("clean-lag");
    let call = |with: &[&str]| {
        let mut arguments = vec!["compare", store.path(), "--broker", "4.9.3"];
        arguments.extend(with);
        storescope(&arguments)
    };
    let differs = call(&["--with", "--broker", "5.1.4", "--json"]);
    assert_eq!(exit_status(&differs), 1);
    let found = json(&differs);
    assert_eq!(found["schema"], "storescope/1");
    assert_eq!(
        (
            &found["left"]["broker"]["release"],
            &found["right"]["broker"]["release"]
        ),
        (&"4.9.3".into(), &"5.1.4".into())
    );
    let verdict = found["verdict"].as_array().unwrap();
    let rebuilt = verdict
        .iter()
        .find(|row| row["count"] == "queueEntriesRebuilt")
        .unwrap();
    assert_eq!(
        rebuilt["left"],
        found["left"]["counts"]["queueEntriesRebuilt"]
    );
    assert_eq!(rebuilt["right"], 0);
    let steps = found["steps"].as_array().unwrap();
    let only_5 = steps
        .iter()
        .find(|step| step["rule"] == "reput.from-confirm-offset")
        .unwrap();
    assert_eq!(
        (only_5["left"].is_null(), &only_5["since"]),
        (true, &"5.0".into())
    );

    let same = call(&["--with", "--broker", "4.9.8"]);
    assert_eq!(exit_status(&same), 0);
    assert!(shows(
        &String::from_utf8_lossy(&same.stdout),
        "differs.same"
    ));
    assert_eq!(exit_status(&call(&[])), 3, "with what?");
}

#[test]
fn the_startup_duration_is_estimated_for_a_given_disk_speed() {
    let store = OnDisk::of("crash-intact");
    let call = |speed| storescope(&["plan", store.path(), "--speed", speed]);
    let told = call("80");
    assert!(String::from_utf8_lossy(&told.stdout).contains("at 80 MB/s"));
    assert_eq!(exit_status(&call("0")), 3);
}

/// The deletion is simulated in memory, and compared with the unmodified store.
#[test]
fn a_simulated_deletion_leaves_the_directory_on_disk() {
    let store = OnDisk::of("clean-shutdown");
    let call = |file| {
        let with = ["--with", "--delete", file, "--json"];
        storescope(&[&["compare", store.path(), "--broker", "4.9.3"][..], &with].concat())
    };
    let without_queues = call("consumequeue");
    assert_eq!(exit_status(&without_queues), 1);
    let found = json(&without_queues);
    let rebuilt = |side: &str| found[side]["counts"]["queueEntriesRebuilt"].as_u64();
    assert!(rebuilt("left") == Some(0) && rebuilt("right") > Some(0));
    assert!(Path::new(store.path()).join("consumequeue").is_dir());
    assert_eq!(exit_status(&call("consumequeues")), 3, "no such folder");
}

/// The stores have little in common, and the output lists what only one of them has.
#[test]
fn two_stores_are_compared() {
    let (store, other) = (OnDisk::of("clean-shutdown"), OnDisk::of("clean-tiny"));
    let same = storescope(&["compare", store.path(), store.path(), "--json"]);
    assert_eq!(exit_status(&same), 0);
    assert!(json(&same)["logs"][0]["firstDifference"].is_null());
    let differs = storescope(&["compare", store.path(), other.path(), "--json"]);
    assert_eq!(exit_status(&differs), 1);
    let log = &json(&differs)["logs"][0];
    assert!(
        log["firstDifference"].is_i64() && log["left"] != log["right"],
        "{log}"
    );
}

/// The capsule does not contain the log, but the two verdicts can still be compared.
#[test]
fn a_capsule_is_compared_by_its_outcome() {
    let (sound, torn) = (
        OnDisk::of("clean-shutdown"),
        OnDisk::of("crash-torn-tail-body"),
    );
    let folder = OnDisk::empty("capsules");
    let capsule = folder.0.join("torn.zip");
    let capsule = capsule.to_str().unwrap();
    let packed = storescope(&["capsule", torn.path(), "-o", capsule]);
    assert_eq!(exit_status(&packed), 1, "{packed:?}");
    let compared = storescope(&["compare", sound.path(), capsule]);
    assert_eq!(exit_status(&compared), 1, "{compared:?}");
    let said = String::from_utf8(compared.stdout).unwrap();
    assert!(said.contains("processOffset"), "{said}");
}

#[test]
fn two_capsules_with_one_base_name_both_keep_their_real_names() {
    let store = Scratch::unpack("advice/operations/rocketmq-five-items");
    let folder = store.folder.path();
    let [zip, first] = ["case.zip", "first.zip"].map(|name| folder.join(name));
    let pack = || store.run(&format!("capsule --force -o {}", zip.display()));
    let has_aliases = |capsule: &Path| {
        let output = storescope(&["recover", capsule.to_str().unwrap(), "--json"]);
        json(&output).to_string().contains("topic-1")
    };
    pack();
    // A real page would have to be built first, so an empty file stands for the first capsule.
    fs::rename(&zip, &first).unwrap();
    fs::write(folder.join("case.html"), "").unwrap();
    pack();
    pack();
    assert!(has_aliases(&first) && !has_aliases(&zip));
    let kept = folder.join("case.html.names.json");
    fs::rename(kept, folder.join("first.zip.names.json")).unwrap();
    assert!(!has_aliases(&first));
}

/// Losses, plans and scripts all depend on the recovery, so unreadable input produces none of them.
#[test]
fn where_there_is_no_verdict_there_are_no_losses_and_no_plans() {
    let (store, nothing) = (OnDisk::of("crash-tiny"), OnDisk::empty("nothing"));
    let half = nothing.0.join("half.tar.gz");
    let packed = tar_gz(&store.0, "store");
    fs::write(&half, &packed[..packed.len() / 2]).unwrap();
    for path in [half.to_str().unwrap(), nothing.path()] {
        for call in [
            &["losses", path][..],
            &["losses", path, "--csv"],
            &["plan", path],
            &["plan", path, "--sh"],
            &["plan", path, "--json"],
            &["dump", path],
            &["check", path],
        ] {
            let done = storescope(call);
            assert_eq!(exit_status(&done), 3, "{call:?}");
            let answered = String::from_utf8(done.stdout).unwrap();
            assert!(!shows(&answered, "losses.none"), "{call:?}");
            assert!(!answered.contains("#!/bin/sh"), "{call:?}");
            assert!(
                !(answered + &String::from_utf8_lossy(&done.stderr)).is_empty(),
                "{call:?}"
            );
        }
    }
    // For part of a store, the losses are listed with a note on what is missing.
    let log = store.0.join("commitlog");
    let done = storescope(&["losses", log.to_str().unwrap()]);
    assert_eq!(exit_status(&done), 1);
    let said = String::from_utf8(done.stderr).unwrap();
    assert!(said.contains("consumequeue"), "{said}");
}
