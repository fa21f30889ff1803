//! `guard` holds back a startup that would destroy intact data, and no other.

mod decision;
mod hidden_messages;
#[cfg(target_os = "linux")]
mod host_down;
mod lost_metadata;
mod open_files;
mod other_nodes;
mod outage;
mod process;
mod property;
#[cfg(target_os = "linux")]
mod recipes;
mod repair;
mod target;
mod undecided;
mod unreadable;

use crate::support::incidents::{incident, operation, zero_middle_page};
use crate::support::scratch::{STARTUP_TIME, Scratch};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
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
    // By default, the settings name `~/store`, which may exist on this machine.
    let home = store.folder.path().join("home");
    command.env("JAVA_OPT", format!("-Duser.home={}", home.display()));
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

/// Asserts that the broker starts because its loss is accepted. A master whose role is unknown also
/// gets a warning.
#[track_caller]
fn assert_accepted(store: &Scratch, flags: &str) {
    let (status, log) = guard(store, flags);
    let is_accepted = log.contains("which you have accepted");
    assert!(status == STARTED && is_accepted, "{status}: {log}");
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

/// Asserts that the broker starts after a warning, and that nothing is called harmless.
#[track_caller]
fn assert_warns(store: &Scratch, flags: &str) -> String {
    let (status, log) = guard(store, flags);
    let is_honest = log.contains("\nwarning: ")
        && !log.contains("no intact data")
        && !log.contains("Do not start");
    assert!(status == STARTED && is_honest, "{status}: {log}");
    log
}

fn token_in(log: &str) -> String {
    let (_, rest) = log.split_once("--accept ").unwrap();
    rest.chars().take_while(char::is_ascii_hexdigit).collect()
}

fn damaged() -> Scratch {
    zero_middle_page(incident("rocketmq-4.9.7-killed")).with("--broker rocketmq-4.9.7")
}

/// After this power cut, the real broker hid 598 messages and skipped 58 of 94 new ones.
/// A repair before the startup lost none, and one after it lost 106.
fn queue_gap() -> Scratch {
    operation("rocketmq-queue-gap", "")
}

/// A store of a few kilobytes with one flipped bit, after which 4 intact messages are truncated.
fn small_damaged() -> Scratch {
    Scratch::unpack("rocketmq/4.9.3/crash-crc-last-file/store").with("--broker rocketmq-4.9.3")
}

/// Dates the last write. If the host has booted since, it went down with the broker.
fn written_at(store: Scratch, time: SystemTime) -> Scratch {
    for path in times_of_files(&store.store).into_keys() {
        std::fs::File::open(path)
            .unwrap()
            .set_modified(time)
            .unwrap();
    }
    store
}

/// No host has been running since then.
#[cfg(target_os = "linux")]
fn before_boot() -> SystemTime {
    SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(1_000_000_000)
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

/// Runs the first command in a hold, with `other` in place of the other nodes.
fn run_printed_command(store: &Scratch, log: &str, other: &[&Path]) {
    let line = log.lines().find_map(|it| it.strip_prefix("  storescope "));
    let mut command = Command::new(PROGRAM);
    for word in line.unwrap().split(' ') {
        match word {
            "HOST:PATH..." => command.args(other),
            word => command.arg(word),
        };
    }
    let repaired = command.current_dir(store.folder.path()).output().unwrap();
    assert!(repaired.status.code() < Some(3), "{repaired:?}");
}
