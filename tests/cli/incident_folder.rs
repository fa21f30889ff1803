//! The incident folder: what a repair saves before its first write, and the closing report.

use crate::support::incidents::{incident, json, operation, zero_middle_page};
use crate::support::scratch::{STARTUP_TIME, Scratch, json_lines, run, stdout};
use crate::support::steps::{commands, incident_folder, run_in_shell, run_printed, saved_by_steps};
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use storescope_view::incident::line_digest;

fn zeroed_page() -> Scratch {
    zero_middle_page(incident("rocketmq-5.3.3-killed")).with("--broker rocketmq-5.3.3 --replicas 1")
}

fn restarted() -> Scratch {
    operation("rocketmq-exported-twice", "").with("--replicas 1")
}

fn read(folder: &Path, name: &str) -> String {
    fs::read_to_string(folder.join(name)).unwrap()
}

fn closing_report(folder: &Path, options: &str, name: &str) -> String {
    let command = format!("storescope report . {options} --force -o {name}");
    let output = run_in_shell(&command, folder);
    assert_eq!(output.status.code(), Some(0), "{output:?}");
    read(folder, name).replace(['\u{202f}', '\u{a0}'], " ")
}

#[test]
fn one_printed_command_saves_everything_and_its_folder_reverts_it() {
    let store = zeroed_page();
    let answer = json(&store, "recover");
    assert_eq!(commands(&answer).len(), 1, "{:?}", commands(&answer));
    let lost = json_lines(&store.run("losses --after-repair --user-messages --json")).len();
    let output = run_printed(&store, "repair").unwrap();
    assert_eq!(output.status.code(), Some(0), "{output:?}");
    assert!(stdout(&output).contains("lost.csv") && !stdout(&output).contains("recover says"));

    let folder = incident_folder(&store);
    assert_eq!(folder.metadata().unwrap().mode() & 0o077, 0);
    let (rows, lines) = (read(&folder, "lost.csv"), read(&folder, "resend.jsonl"));
    assert!(rows.starts_with("\u{feff}topic,queue,"));
    assert!(rows.lines().count() - 1 + lines.lines().count() >= lost);
    for internal in ["SCHEDULE_TOPIC", "RMQ_SYS", "rmq_sys"] {
        assert!(!rows.contains(internal), "{rows}");
    }
    let report = closing_report(&folder, "--no-redact", "closing.md");
    assert!(
        report.contains("The repair saved 14 272 messages."),
        "{report}"
    );
    assert!(
        report.contains("## Topic ") && !report.contains("Do not start"),
        "{report}"
    );
    let losses = run("losses --json", &folder, &[]);
    assert!(
        losses.status.code() == Some(1) && !losses.stdout.is_empty(),
        "{losses:?}"
    );

    let revert = run(
        &format!("repair --revert {}", folder.display()),
        &store.store,
        &[],
    );
    assert_eq!(revert.status.code(), Some(0), "{revert:?}");
    assert_eq!(json(&store, "recover")["losses"], answer["losses"]);
    assert!(closing_report(&folder, "", "closing.md").contains("That repair was reverted."));

    run_printed(&store, "repair").unwrap();
    assert_eq!(incident_folder(&store), folder);
    assert_eq!(
        (read(&folder, "lost.csv"), read(&folder, "resend.jsonl")),
        (rows, lines)
    );
}

#[test]
fn the_report_follows_the_journal_and_names_no_topic_unless_asked() {
    let store = restarted();
    let output = run_printed(&store, "repair").unwrap();
    let folder = incident_folder(&store);
    assert!(
        stdout(&output).contains("ResendRocketMq.java"),
        "{output:?}"
    );
    assert!(read(&folder, "ResendRocketMq.java").contains("class ResendRocketMq"));
    let lines = read(&folder, "resend.jsonl");
    assert_eq!(lines.lines().count(), 422);

    let digests = lines.lines().take(5).map(|line| line_digest(line) + "\n");
    fs::write(
        folder.join("resend.jsonl.journal"),
        digests.collect::<String>(),
    )
    .unwrap();
    let named = closing_report(&folder, "--no-redact", "named.md");
    assert!(
        named.contains("5 messages were sent again.") && named.contains("Topic Orders"),
        "{named}"
    );
    assert!(!named.contains("Start the broker."), "{named}");
    for name in ["a.md", "a.html", "a.json", "a.svg"] {
        let report = closing_report(&folder, "--language zh", name);
        assert!(
            !report.contains("Orders") && !report.contains("g_push"),
            "{name}"
        );
    }
    assert!(!read(&folder, "report.html").contains("Orders"));
}

/// The remains of the truncation are still on disk when the broker stops again.
#[test]
fn the_next_stop_neither_resets_the_groups_nor_sends_the_messages_again() {
    let store = restarted();
    let shell = |command: &str| {
        let line = format!(
            "storescope {command} {} {}",
            store.store.display(),
            store.options.join(" ")
        );
        stdout(&run_in_shell(&line, store.folder.path())).to_owned()
    };
    shell("report --incident incident");
    let first = store.folder.path().join("incident");
    fs::write(store.store.join("lock"), "lock again").unwrap();
    assert!(shell("recover").contains("resetOffsetByTime"));

    fs::write(first.join("resend.jsonl.journal"), "").unwrap();
    assert!(!shell("recover").contains("move it back"));
    let steps = shell("report --incident incident-2");
    assert!(steps.contains("incident/resend.jsonl"), "{steps}");
    assert!(!read(&first, "resend.jsonl").is_empty());
    assert_eq!(
        read(&first.with_file_name("incident-2"), "resend.jsonl"),
        ""
    );

    // An export that cannot be sent neither stops the next folder nor stands in for it.
    let export = read(&first, "resend.jsonl");
    fs::write(first.join("resend.jsonl"), format!("{export}edited")).unwrap();
    fs::write(store.store.join("lock"), "lock once more").unwrap();
    shell("report --incident incident-3");
    let again = read(&first.with_file_name("incident-3"), "resend.jsonl");
    assert_eq!(again.lines().count(), export.lines().count());
}

#[test]
fn a_later_repair_keeps_the_lists_and_marks_what_it_saves() {
    let store = zeroed_page();
    let folder = store.folder.path().join("incident");
    store.run(&format!("report --incident {}", folder.display()));
    let lines = read(&folder, "resend.jsonl");
    assert!(lines.lines().count() > 10_000);

    run_printed(&store, "repair").unwrap();
    assert_eq!(incident_folder(&store), folder);
    assert!(read(&folder, "resend.jsonl").starts_with(&lines));
    assert!(read(&folder, "resend.jsonl.saved").lines().count() > 10_000);
    run(
        &format!("repair --revert {}", folder.display()),
        &store.store,
        &[],
    );
    assert_eq!(read(&folder, "resend.jsonl.saved"), "");
}

#[test]
fn the_resend_skips_messages_only_while_their_repair_is_verified_and_in_effect() {
    let store = zeroed_page();
    let (here, options) = (store.folder.path(), store.options.join(" "));
    let folder = here.join("incident");
    store.run(&format!("report --incident {}", folder.display()));
    fs::create_dir(here.join("elsewhere")).unwrap();
    let skipped = || fs::read_to_string(folder.join("resend.jsonl.saved")).unwrap_or_default();
    let usage = fixtures::disk::usage_option(&store.store).join(" ");
    let repair = |mode: &str, stop: &str| {
        let command = format!("{stop}storescope repair {} {mode}", store.store.display());
        run_in_shell(&command, here).status.success()
    };
    let in_place = format!(
        "{options} {usage} --at {STARTUP_TIME} --in-place \
         --incident incident --undo elsewhere/undo.zip"
    );
    assert!(!repair(
        &in_place,
        "export STORESCOPE_STOP_AFTER_WRITES=2; "
    ));
    assert_eq!(skipped(), "");
    assert!(repair(&in_place, ""));
    assert!(skipped().lines().count() > 10_000);
    assert!(repair("--revert elsewhere/undo.zip", ""));
    assert_eq!(skipped(), "");
    assert!(read(&folder, "report.html").contains("That repair was reverted."));
}

#[test]
fn a_folder_of_another_stop_or_with_other_files_is_refused() {
    let (one, other) = (restarted(), zeroed_page());
    run_printed(&one, "repair").unwrap();
    let before = json(&other, "recover")["losses"].clone();
    for (folder, why) in [
        (incident_folder(&one), "another store"),
        (one.folder.path().to_owned(), "neither empty"),
    ] {
        let output = other.run(&format!(
            "repair --in-place --incident {}",
            folder.display()
        ));
        assert_eq!(output.status.code(), Some(3));
        assert!(
            String::from_utf8_lossy(&output.stderr).contains(why),
            "{output:?}"
        );
    }
    assert_eq!(json(&other, "recover")["losses"], before);
}

/// A debug build ends after this many changes on disk, as if it were killed.
#[test]
fn a_repair_that_is_stopped_anywhere_keeps_its_lists_and_its_folder() {
    let unpack = || operation("rocketmq-stale-entries", "").with("--replicas 1");
    let lists = |folder: &Path| ["lost.csv", "resend.jsonl"].map(|name| read(folder, name));
    let expected = saved_by_steps(&unpack());
    let mut stops = 0;
    for writes in [0, 1, 2, 4, 8, 16, 32, 64] {
        let store = unpack();
        let answer = json(&store, "recover");
        let repair = commands(&answer)[0];
        let stopped = format!("export STORESCOPE_STOP_AFTER_WRITES={writes}; {repair}");
        stops += u32::from(!run_in_shell(&stopped, store.folder.path()).status.success());
        if store.store.join(".storescope-repair").exists() {
            assert_eq!(lists(&incident_folder(&store)), expected);
        }
        let output = run_in_shell(repair, store.folder.path());
        assert_eq!(output.status.code(), Some(0), "{writes}: {output:?}");
        let folder = incident_folder(&store);
        assert_eq!(lists(&folder), expected, "{writes}");
        assert!(
            read(&folder, "report.html").contains("repaired and verified"),
            "{writes}"
        );
    }
    assert!(stops >= 6, "{stops}");
}

#[test]
fn a_repair_that_is_stopped_at_any_write_of_its_folder_loses_no_list() {
    let unpack = || operation("rocketmq-stale-entries", "").with("--replicas 1");
    let expected = saved_by_steps(&unpack());
    let stops = (0..).take_while(|writes| {
        let store = unpack();
        let answer = json(&store, "recover");
        let repair = commands(&answer)[0];
        let stopped = format!("export STORESCOPE_STOP_AFTER_FOLDER_WRITES={writes}; {repair}");
        let is_stopped = !run_in_shell(&stopped, store.folder.path()).status.success();
        let output = run_in_shell(repair, store.folder.path());
        assert_eq!(output.status.code(), Some(0), "{writes}: {output:?}");
        let folder = incident_folder(&store);
        let lists = ["lost.csv", "resend.jsonl"].map(|name| read(&folder, name));
        assert_eq!(lists, expected, "{writes}");
        let report = read(&folder, "report.html");
        assert!(report.contains("repaired and verified"), "{writes}");
        is_stopped
    });
    assert!(stops.count() >= 9);
}

#[test]
fn a_second_run_keeps_the_record_of_a_repair_that_changes_no_size_or_time() {
    let store = operation("rocketmq-stale-entries", "").with("--replicas 1");
    let answer = json(&store, "recover");
    for _ in 0..2 {
        let output = run_in_shell(commands(&answer)[0], store.folder.path());
        assert_eq!(output.status.code(), Some(0), "{output:?}");
    }
    let folder = incident_folder(&store);
    assert!(read(&folder, "report.html").contains("repaired and verified"));
    let revert = format!("repair --revert {}", folder.display());
    assert_eq!(run(&revert, &store.store, &[]).status.code(), Some(0));
    assert_eq!(json(&store, "recover")["problems"], answer["problems"]);
}

#[test]
fn a_folder_of_format_1_still_opens() {
    let stored = Scratch::unpack("cli/incident-1");
    let report = closing_report(&stored.store, "--no-redact", "closing.md");
    assert!(
        report.contains("repaired and verified") && report.contains("Topic Orders"),
        "{report}"
    );
    assert!(report.contains("78 messages are gone"), "{report}");
    assert!(read(&stored.store, "closing.md.svg").contains("After the repair"));
}

/// On a real 4.9.7 broker, two groups got stuck at those entries after the next restart.
#[test]
fn a_start_without_the_advised_repair_ends_with_a_step_for_the_stale_entries() {
    let store = zeroed_page();
    let folder = store.folder.path().join("incident");
    store.run(&format!("report --incident {}", folder.display()));
    assert!(read(&folder, "report.html").contains("leaves stale queue entries"));
}
