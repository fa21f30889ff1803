//! The script from a partial copy repairs the whole store as `repair --copy` does.

#![cfg(unix)]

use super::plan_script::shells;
use super::repair::{beside, contents, repair};
use crate::support::incidents::{overwrite, site};
use crate::support::scratch::{Scratch, run};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use storescope_bytes::store::StorePath;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Plan;
use storescope_view::results::downloads::lacks_files_for_script;

const OLDEST_TAKEN: &str = "commitlog/00000000000001835008";
const DAMAGED_SEGMENT: &str = "orders-0/00000000000000001008.log";

fn rocketmq() -> Scratch {
    let mut store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let settings = store.store.join("broker.conf");
    store.store.push("store");
    store.with(&format!("--replicas 1 --conf={}", settings.display()))
}

fn kafka() -> Scratch {
    let store = site("kafka-healthy-streams");
    store.shorten_indexes();
    overwrite(&store.store.join(DAMAGED_SEGMENT), 200, b"X");
    store
}

/// Saves the script for a copy of `whole` without the files before `first` in its folder, without
/// `left_out`, and with files that a laptop or its user adds.
fn script_of_part(whole: &Scratch, first: &str, left_out: &[&str]) -> PathBuf {
    let part = beside(whole, "part");
    let copy = Command::new("cp")
        .arg("-a")
        .args([&whole.store, &part])
        .status();
    assert!(copy.unwrap().success());
    let first = part.join(first).with_extension("");
    let files = fs::read_dir(first.parent().unwrap()).unwrap();
    let older = Vec::from_iter(files.map(|it| it.unwrap().path()).filter(|it| *it < first));
    assert!(!older.is_empty());
    for path in older
        .into_iter()
        .chain(left_out.iter().map(|it| part.join(it)))
    {
        (fs::remove_file(&path).or_else(|_| fs::remove_dir_all(&path))).unwrap();
    }
    for name in [".DS_Store", "notes.txt"] {
        fs::write(part.join(name), "added").unwrap();
    }
    let printed = run("plan --sh", &part, &whole.options);
    assert!(printed.status.success(), "{printed:?}");
    let script = beside(whole, "plan.sh");
    fs::write(&script, printed.stdout).unwrap();
    script
}

fn run_script(shell: &[&str], script: &Path, whole: &Scratch, copy: &str) -> Output {
    let paths = [script, &whole.store, &beside(whole, copy)];
    let mut command = Command::new(shell[0]);
    command.args(&shell[1..]).args(paths).output().unwrap()
}

fn assert_refused(script: &Path, whole: &Scratch, reason: &str) {
    let done = run_script(&["sh"], script, whole, reason);
    let said = String::from_utf8_lossy(&done.stderr);
    assert!(!done.status.success() && said.contains(reason), "{said}");
}

/// `newer` is a log file that a later run of the broker could create.
fn assert_repairs_whole_store(whole: &Scratch, first: &str, left_out: &[&str], newer: &str) {
    let script = script_of_part(whole, first, left_out);
    let repaired = repair(whole, "--copy", "by-command");
    let mut expected = beside(whole, "by-command");
    assert!(expected.exists(), "{repaired:?}");
    if !expected.join(first).exists() {
        expected.push(whole.store.file_name().unwrap());
    }
    let expected = contents(&expected);
    assert_ne!(expected, contents(&whole.store));
    for shell in shells() {
        let done = run_script(&shell, &script, whole, shell[0]);
        assert!(done.status.success(), "{shell:?}: {done:?}");
        assert_eq!(contents(&beside(whole, shell[0])), expected, "{shell:?}");
    }

    fs::write(whole.store.join(newer), "").unwrap();
    assert_refused(&script, whole, "more files now");
    fs::remove_file(whole.store.join(newer)).unwrap();
    overwrite(&whole.store.join(first), 500, b"other");
    assert_refused(&script, whole, "has changed");
}

#[test]
fn the_last_files_of_a_commit_log_give_the_script_for_the_whole_store() {
    let newer = "commitlog/00000000000002883584";
    assert_repairs_whole_store(&rocketmq(), OLDEST_TAKEN, &["lock"], newer);
}

#[test]
fn the_last_segment_of_a_partition_gives_the_script_for_the_whole_store() {
    let newer = "orders-0/00000000000000002000.log";
    assert_repairs_whole_store(&kafka(), DAMAGED_SEGMENT, &[".lock"], newer);
}

#[test]
fn a_plan_that_rebuilds_queues_needs_the_older_log_files() {
    let store = rocketmq();
    let lacks_files = |store: &Scratch| {
        let analysis = store.open();
        let outcome = analysis.outcome(&mut drop).unwrap();
        let plans = analysis.plans(&mut drop).unwrap();
        let mut plan = plans[0].clone();
        let answer = |plan: &Plan| lacks_files_for_script(&outcome, Some(plans), plan);
        plan.remedies[0].edits.clear();
        plan.remedies.truncate(1);
        let without_edits = answer(&plan);
        plan.remedies[0].edits = vec![Edit::delete(StorePath::new("consumequeue/Orders"))];
        [without_edits, answer(&plan)]
    };
    assert_eq!(lacks_files(&store), [false, false]);
    fs::remove_file(store.store.join("lock")).unwrap();
    assert_eq!(lacks_files(&store), [false, true]);
}

#[test]
fn the_retention_time_from_the_newest_files_says_that_it_covers_only_those() {
    const A_YEAR_LATER: &str = "recover --at 2028-01-01T00:00";
    let store = rocketmq();
    let printed = || String::from_utf8(store.run(A_YEAR_LATER).stdout).unwrap();
    let is_limited = |printed: String| {
        assert!(printed.contains("fileReservedTime="), "{printed}");
        crate::support::texts::shows(&printed, "fix.retention-of-part")
    };
    assert!(!is_limited(printed()));
    fs::remove_file(store.store.join("lock")).unwrap();
    assert!(is_limited(printed()));
}

#[test]
fn a_script_refuses_a_store_whose_consumer_offsets_were_not_analysed() {
    let whole = rocketmq();
    let script = script_of_part(&whole, OLDEST_TAKEN, &["lock", "config"]);
    assert_refused(&script, &whole, "could change the repair");
}
