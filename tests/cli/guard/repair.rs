//! `--repair` applies a repair that loses nothing, and no other.

use super::*;
use crate::support::incidents::json;
use crate::support::scratch::run;
use crate::support::texts::shows;
use std::fs;

const MARK: &str = ".storescope-repair";

fn undo_files(store: &Scratch) -> Vec<PathBuf> {
    let files = fs::read_dir(store.folder.path().join("undo")).unwrap();
    files.map(|entry| entry.unwrap().path()).collect()
}

/// Returns the log and the undo file.
#[track_caller]
fn assert_repaired(store: &Scratch) -> (String, PathBuf) {
    let (status, log) = guard(store, "--repair undo");
    assert!(status == STARTED && log.contains("and verified"), "{log}");
    assert!(
        !log.contains("not started") && !log.contains("would advise"),
        "{log}"
    );
    assert!(!store.store.join(MARK).exists());
    let [undo] = undo_files(store).try_into().unwrap();
    (log, undo)
}

fn revert(store: &Scratch, undo: &Path) {
    let output = run(
        "repair",
        &store.store,
        &["--revert".into(), undo.display().to_string()],
    );
    assert!(output.status.success(), "{output:?}");
}

#[test]
fn a_gap_is_repaired_once_and_can_be_reverted() {
    let store = queue_gap();
    let (log, undo) = assert_repaired(&store);
    assert!(log.contains("Move checkpoint back"), "{log}");
    let result = json(&store, "recover");
    assert_eq!(result["advice"]["action"], "start");
    assert_eq!(result["losses"]["readable"], 0);

    assert_starts(&store, "--repair undo");
    assert_eq!(undo_files(&store).len(), 1);
    revert(&store, &undo);
    assert_held(&store, "");
}

#[test]
fn a_startup_that_is_not_held_is_repaired_too() {
    for (name, file) in [
        ("rocketmq-timer-loop", "timerwheel"),
        ("rocketmq-offset-past-end", "consumerOffset.json"),
    ] {
        let (log, _) = assert_repaired(&operation(name, ""));
        assert!(log.contains(file), "{log}");
    }
}

/// A kill leaves this checkpoint stale, and from 5.2.0 the broker then hides the newest messages.
#[test]
fn a_killed_dledger_node_needs_no_operator() {
    let store = written_at(operation("rocketmq-dledger-520", ""), SystemTime::now());
    let (log, _) = assert_repaired(&store);
    assert!(log.contains("in DLedger's directory"), "{log}");
}

/// RocketMQ 5.3.3 truncates the queues of a killed node, although its log has every message. All
/// three nodes of a group waited for each other.
#[test]
fn a_killed_dledger_node_waits_for_no_leader() {
    let store = written_at(operation("rocketmq-dledger-killed", ""), SystemTime::now());
    let (status, log) = guard(&store, "--check-replicas false --timeout 15 --repair undo");
    assert!(status == STARTED && log.contains("and verified"), "{log}");
}

#[test]
fn a_filler_a_slave_or_an_unusable_folder_leaves_the_store_unchanged_and_held() {
    let damaged_log = operation("rocketmq-page-and-empty-files", "");
    let gap = queue_gap();
    let inside = format!("--repair {}/new/undo", gap.store.display());
    for (store, flags, reason) in [
        (
            &damaged_log,
            "--repair undo --replicas 1",
            "changes more than",
        ),
        (
            &gap,
            "--repair undo --replicas 2",
            "compared with them first",
        ),
        (&gap, &inside, "--repair has failed"),
    ] {
        let before = times_of_files(store.folder.path());
        let (status, log) = guard(store, flags);
        assert!(status == HELD && log.contains(reason), "{log}");
        assert!(!token_in(&log).is_empty());
        assert_eq!(times_of_files(store.folder.path()), before);
    }
}

#[test]
fn a_half_repaired_store_is_held_until_it_is_completed_or_reverted() {
    let store = queue_gap();
    let checkpoint = store.store.join("checkpoint");
    let original = fs::read(&checkpoint).unwrap();
    let (_, undo) = assert_repaired(&store);
    let repaired = fs::read(&checkpoint).unwrap();
    let interrupt = || {
        fs::write(&checkpoint, &original).unwrap();
        let mark = format!("{}\n0\nunattended\n", undo.display());
        fs::write(store.store.join(MARK), mark).unwrap();
    };
    interrupt();
    assert_repaired(&store);
    assert_eq!(fs::read(&checkpoint).unwrap(), repaired);

    interrupt();
    let moved = undo.with_extension("moved");
    fs::rename(&undo, &moved).unwrap();
    assert_eq!(guard(&store, "--repair undo --max-loss 1000").0, HELD);
    fs::rename(&moved, &undo).unwrap();
    run_printed_command(&store, &assert_held(&store, "--max-loss 1000"), &[]);
    assert_accepted(&store, "--max-loss 1000");
}

#[test]
fn a_half_repaired_store_is_held_even_if_it_cannot_be_analysed() {
    let mut store = queue_gap();
    store.options.clear();
    let mark = store.store.join(MARK);
    let unchecked = "--timeout 0.001 --undecided start";
    assert_eq!(guard(&store, unchecked).0, STARTED);
    fs::write(&mark, "undo.zip\n0\n").unwrap();
    assert_eq!(guard(&store, unchecked).0, HELD);
}

#[test]
fn nothing_is_repaired_for_a_version_that_is_newer_than_any_tested_one() {
    let mut store = queue_gap();
    *store.options.last_mut().unwrap() = "rocketmq-6.0.0".to_owned();
    let before = times_of_files(store.folder.path());
    let (status, log) = guard(&store, "--repair undo");
    assert!(
        status == HELD && shows(&log, "guard.refused-version"),
        "{log}"
    );
    assert!(shows(&log, "guard.untested"), "{log}");
    assert_eq!(times_of_files(store.folder.path()), before);
}
