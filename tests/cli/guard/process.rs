//! How `guard` becomes the broker, saves capsules, and survives the failure of its analysis.

use super::*;
use crate::support::scratch::stdout;
use std::fs::{self, File};
use std::process::{Child, Stdio};

#[test]
fn it_becomes_the_command_with_its_arguments_unchanged() {
    let store = incident("kafka-healthy");
    assert!(bare_guard(&store, "").output().unwrap().status.success());
    let mut command = bare_guard(&store, "");
    command.args(["--", "sh", "-c", r#"printf '%s|' $$ "$@""#, "sh"]);
    command.args(["--version", "--", "a b", "", "--save"]);
    let child = command.stdout(Stdio::piped()).spawn().unwrap();
    let expected = format!("{}|--version|--|a b||--save|", child.id());
    assert_eq!(stdout(&child.wait_with_output().unwrap()), expected);

    let missing = bare_guard(&store, "-- absent-broker").output().unwrap();
    assert_eq!(missing.status.code(), Some(127));
}

#[test]
fn a_crash_loop_keeps_the_first_capsule_and_foreign_files() {
    let store = small_damaged().with("--max-loss 100");
    let foreign = store.folder.path().join("saved/guard-notes.zip");
    fs::create_dir(foreign.parent().unwrap()).unwrap();
    fs::write(&foreign, "mine").unwrap();
    let crash = |number: usize| {
        fs::write(store.store.join("abort"), "1".repeat(number)).unwrap();
        assert_accepted(&store, "--save saved");
        saved_capsules(&store)
    };
    let first = crash(0).remove(0);
    for number in 1..25 {
        crash(number);
    }
    let kept = saved_capsules(&store);
    assert_eq!(kept.len(), 20 + 1);
    assert!(kept.contains(&first) && kept.contains(&foreign));
}

#[test]
fn a_failure_to_save_changes_no_decision_and_no_store() {
    let store = small_damaged();
    let before = times_of_files(&store.store);
    for (flags, expected) in [("", HELD), ("--max-loss 100", STARTED)] {
        let (status, log) = guard(&store, &format!("--save store/new/saved {flags}"));
        assert!(status == expected && log.contains("\nwarning:"), "{log}");
    }
    assert_eq!(times_of_files(&store.store), before);
}

/// Starts a check that waits for its settings file, which is a pipe. Returns `guard`, the process
/// id of the check, and the open pipe.
fn start_blocked_check(store: &Scratch) -> (Child, String, File) {
    let pipe = store.folder.path().join("broker.conf");
    assert!(
        Command::new("mkfifo")
            .arg(&pipe)
            .status()
            .unwrap()
            .success()
    );
    let mut command = guard_command(store, "--conf broker.conf");
    let parent = command.stderr(Stdio::piped()).spawn().unwrap();
    let writer = File::options().write(true).open(pipe).unwrap();
    let is_child = |process: &PathBuf| {
        let status = fs::read_to_string(process.join("status")).unwrap_or_default();
        status.contains(&format!("\nPPid:\t{}\n", parent.id()))
    };
    let mut processes = fs::read_dir("/proc").unwrap().map(|it| it.unwrap().path());
    let checker = processes.find(is_child).unwrap();
    let id = checker.file_name().unwrap().to_str().unwrap().to_owned();
    (parent, id, writer)
}

fn send_signal(signal: &str, process: &str) {
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("kill -{signal} {process}")]);
    assert!(shell.status().unwrap().success());
}

#[test]
fn an_analysis_that_is_killed_before_its_decision_holds() {
    let store = small_damaged();
    let (parent, checker, _pipe) = start_blocked_check(&store);
    send_signal("KILL", &checker);
    let (status, log) = status_and_log(parent.wait_with_output().unwrap());
    assert!(status == HELD && log.contains("ended early"), "{log}");
    assert!(log.contains("--accept"), "{log}");
}

/// Only the check that was killed would have printed the token of the interrupted repair.
#[test]
fn a_half_repaired_store_gets_no_token_for_an_unchecked_startup() {
    let store = small_damaged();
    fs::write(store.store.join(".storescope-repair"), "undo.zip\n0\n").unwrap();
    let (parent, checker, _pipe) = start_blocked_check(&store);
    send_signal("KILL", &checker);
    let (status, log) = status_and_log(parent.wait_with_output().unwrap());
    assert!(status == HELD && !log.contains("--accept"), "{log}");
}

/// With a file size limit of 0, the kernel kills the analysis when it writes the capsule.
#[test]
fn an_analysis_that_is_killed_after_it_has_decided_to_hold_still_holds() {
    let store = small_damaged();
    let guard = guard_command(&store, "--save saved");
    let mut limited = Command::new("sh");
    limited.args([
        "-c",
        r#"ulimit -c 0; ulimit -f 0; exec "$@""#,
        "sh",
        PROGRAM,
    ]);
    limited
        .args(guard.get_args())
        .current_dir(store.folder.path());
    let (status, log) = status_and_log(limited.output().unwrap());
    assert!(status == HELD && log.contains("ended early"), "{log}");
    assert!(log.contains("--accept"), "{log}");
}

/// The output ends only when the analysis, which shares it, has ended too.
#[test]
fn a_sigterm_during_the_check_ends_it_without_starting_the_broker() {
    let store = small_damaged();
    let (parent, _, _pipe) = start_blocked_check(&store);
    send_signal("TERM", &parent.id().to_string());
    let ended = status_and_log(parent.wait_with_output().unwrap());
    assert_eq!(ended, (143, String::new()));
}
