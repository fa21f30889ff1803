//! `guard` holds back a startup that would destroy intact data, and no other.

use crate::advice::history::{aged, index};
use crate::support::incidents::{LOG, incident, json, overwrite, zero_middle_page};
use crate::support::scratch::{STARTUP_TIME, Scratch, run, stdout};
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::SystemTime;
use walkdir::WalkDir;

const PROGRAM: &str = env!("CARGO_BIN_EXE_storescope");
/// The status of the command that stands in for the broker.
const STARTED: i32 = 42;
const HELD: i32 = 4;

/// Returns the command without the broker's. It runs beside the store.
fn bare_guard(store: &Scratch, flags: &str) -> Command {
    let mut command = Command::new(PROGRAM);
    command.args(["guard", "--at", STARTUP_TIME]);
    command.args(fixtures::disk::usage_option(&store.store));
    command.arg(&store.store).args(&store.options);
    command.args(flags.split_whitespace());
    command.current_dir(store.folder.path());
    command.env_remove("STORESCOPE_ACCEPT");
    command
}

fn guard_command(store: &Scratch, flags: &str) -> Command {
    let mut command = bare_guard(store, flags);
    command.args(["--", "sh", "-c", &format!("exit {STARTED}")]);
    command
}

fn status_and_log(output: Output) -> (i32, String) {
    let log = String::from_utf8(output.stderr).unwrap();
    (output.status.code().unwrap(), log)
}

fn guard(store: &Scratch, flags: &str) -> (i32, String) {
    status_and_log(guard_command(store, flags).output().unwrap())
}

/// Asserts that the broker starts after a decision, and returns the one line that states it.
#[track_caller]
fn assert_starts(store: &Scratch, flags: &str) -> String {
    let (status, log) = guard(store, flags);
    let is_decided = log.lines().count() == 1 && !log.contains("warning:");
    assert!(status == STARTED && is_decided, "{status}: {log}");
    log
}

#[track_caller]
fn assert_held(store: &Scratch, flags: &str) -> String {
    let (status, log) = guard(store, flags);
    assert!(
        status == HELD && !log.contains("warning:"),
        "{status}: {log}"
    );
    log
}

fn token_in(log: &str) -> String {
    let (_, rest) = log.split_once("--accept ").unwrap();
    rest.chars().take_while(char::is_ascii_hexdigit).collect()
}

fn damaged() -> Scratch {
    zero_middle_page(incident("rocketmq-4.9.7-killed")).with("--broker rocketmq-4.9.7")
}

/// A store of a few kilobytes with one flipped bit, after which 4 intact messages are truncated.
fn small_damaged() -> Scratch {
    Scratch::unpack("rocketmq/4.9.3/crash-crc-last-file/store").with("--broker rocketmq-4.9.3")
}

fn times_of_files(folder: &Path) -> BTreeMap<PathBuf, SystemTime> {
    let entries = WalkDir::new(folder).into_iter().map(Result::unwrap);
    let time = |entry: &walkdir::DirEntry| entry.metadata().unwrap().modified().unwrap();
    entries.map(|it| (it.path().into(), time(&it))).collect()
}

fn saved_capsules(store: &Scratch) -> Vec<PathBuf> {
    let files = times_of_files(&store.folder.path().join("saved")).into_keys();
    files
        .filter(|path| path.extension() == Some("zip".as_ref()))
        .collect()
}

#[test]
fn undamaged_stores_start_whatever_their_history() {
    let rows = Vec::from_iter(index().filter(|[.., state]| *state != "other"));
    rows.into_par_iter().for_each(|[name, ..]| {
        assert_starts(&aged(name, 0), "");
    });
}

#[test]
fn a_truncation_is_held_until_the_printed_command_has_repaired_it() {
    let store = damaged();
    let before = times_of_files(&store.store);
    let logs = [(); 2].map(|()| assert_held(&store, "--save saved"));
    assert_eq!(times_of_files(&store.store), before);
    assert_eq!(logs[0], logs[1]);
    assert!(logs[0].contains(LOG), "{}", logs[0]);

    let [capsule] = saved_capsules(&store).try_into().unwrap();
    let saved = run("recover", &capsule, &[]);
    assert!(stdout(&saved).starts_with("Do not start"), "{saved:?}");

    let repair = logs[0]
        .lines()
        .find_map(|it| it.strip_prefix("  storescope "));
    let mut command = Command::new(PROGRAM);
    command.args(repair.unwrap().split(' '));
    let repaired = command.current_dir(store.folder.path()).output().unwrap();
    assert!(repaired.status.code() < Some(3), "{repaired:?}");
    assert_starts(&store, "");
}

#[test]
fn a_token_accepts_its_own_loss_at_any_time_and_no_other() {
    let store = damaged();
    let token = token_in(&assert_held(&store, ""));
    let accept = format!("--accept {token}");
    assert!(
        assert_starts(&store, &format!("{accept} --at 2027-03-01T00:00Z")).contains("accepted")
    );
    let mut with_variable = guard_command(&store, "");
    let output = with_variable.env("STORESCOPE_ACCEPT", &token).output();
    assert_eq!(status_and_log(output.unwrap()).0, STARTED);

    assert_held(&zero_middle_page(store), &accept);
    assert_starts(&incident("kafka-healthy"), &accept);
}

#[test]
fn max_loss_covers_user_messages_but_not_metadata() {
    let store = small_damaged();
    let intact = json(&store, "recover")["losses"]["readable"]
        .as_u64()
        .unwrap();
    assert_held(&store, &format!("--max-loss {}", intact - 1));
    assert_starts(&store, &format!("--max-loss {intact}"));

    let log = assert_held(
        &incident("kafka-metadata-byte-flipped"),
        "--max-loss 1000000",
    );
    assert!(log.contains("of the cluster's metadata"), "{log}");
}

#[test]
fn truncated_commits_are_held_whatever_the_limit() {
    let store = incident("kafka-killed");
    let files = times_of_files(&store.store).into_keys();
    let commits = files.filter(|path| {
        path.to_str().unwrap().contains("__consumer_offsets")
            && path.extension() == Some("log".as_ref())
    });
    let longest = commits.max_by_key(|path| path.metadata().unwrap().len());
    overwrite(&longest.unwrap(), 70, b"damage");
    let log = assert_held(&store, "--max-loss 1000000");
    assert!(log.contains("of committed offsets"), "{log}");
}

#[test]
fn kafka_is_held_before_it_deletes_records() {
    let at = "--at 1798614208513 --broker kafka-4.1.1";
    assert_held(
        &Scratch::unpack("what_if/repairs/kafka-filler-sequence"),
        at,
    );
    // The real broker deleted 299 unexpired records because of the zeroed time index.
    assert!(assert_held(&aged("kafka-timeindex", 0), "").contains("intact messages"));
    assert_starts(&aged("kafka-timeindex", 400), "");
}

#[test]
fn a_startup_that_truncates_and_then_fails_is_held() {
    let store = zero_middle_page(incident("rocketmq-5.3.3-killed")).with("--broker rocketmq-5.3.3");
    for name in ["config/timermetrics", "config/timermetrics.bak"] {
        fs::write(store.store.join(name), "{\"timingCount\":{").unwrap();
    }
    let outcome = json(&store, "recover");
    assert_eq!(outcome["end"]["kind"], "refused");
    assert!(outcome["losses"]["cut"].as_u64().unwrap() > 0);
    assert_held(&store, "");
    assert_held(&incident("kafka-powercut-jbod"), "");
}

#[test]
fn only_the_last_copy_is_held() {
    assert_starts(&incident("kafka-replica-3-page-zeroed"), "");
    assert_starts(&small_damaged(), "--set brokerRole=SLAVE");
    let mut nodes = incident("kafka-sole-isr");
    let top = fs::read_dir(&nodes.store).unwrap().next().unwrap().unwrap();
    nodes.store = top.path().join("n3");
    assert_held(&nodes, "");
}

#[test]
fn a_torn_tail_a_failure_and_an_earlier_truncation_are_not_held() {
    assert_starts(&incident("kafka-torn-tails"), "");
    assert!(
        assert_starts(&incident("rocketmq-timermetrics-torn-stops-start"), "")
            .contains("will fail")
    );
    assert_starts(&incident("rocketmq-restarted-after-zeroed-page"), "");
}

#[test]
fn a_long_outage_is_not_held_but_the_line_names_the_advice() {
    for name in ["kafka-retention", "rocketmq-abandoned-group"] {
        let line = assert_starts(&aged(name, 30), "");
        assert!(line.contains("would advise configure"), "{line}");
    }
}

#[test]
fn a_new_store_starts_and_no_decision_is_only_a_warning() {
    let mut store = small_damaged();
    for flags in [
        "--timeout 0.0001",
        "--conf absent.conf",
        "--broker pulsar-3",
    ] {
        let (status, log) = guard(&store, flags);
        assert!(status == STARTED && log.starts_with("warning:"), "{log}");
    }
    store.store.set_file_name("new");
    assert!(assert_starts(&store, "--save saved").contains("new or empty"));
    fs::create_dir_all(store.store.join("lost+found")).unwrap();
    assert!(assert_starts(&store, "").contains("new or empty"));
    for flags in [
        "--timeout 0",
        "--max-loss some",
        "--replicas none",
        "--unknown",
    ] {
        assert_eq!(guard(&store, flags).0, 3, "{flags}");
    }
}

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
        assert_starts(&store, "--save saved");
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
fn an_analysis_that_is_killed_before_its_decision_lets_the_broker_start() {
    let store = small_damaged();
    let (parent, checker, _pipe) = start_blocked_check(&store);
    send_signal("KILL", &checker);
    let (status, log) = status_and_log(parent.wait_with_output().unwrap());
    assert!(status == STARTED && log.starts_with("warning:"), "{log}");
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
