//! Changes the recorded stores in ways that need no broker to judge.

use crate::support::incidents::incident;
use crate::support::scratch::cases;
use rayon::prelude::*;
use std::fs;
use std::rc::Rc;
use storescope::types::{Advice, AdvisedAction};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{Store, StorePath, disk};
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::{self, Edit};

/// 2026-12-25T23:30Z, before retention applies to any of the stores.
const STARTUP_TIME_MS: i64 = 1_798_241_400_000;

/// By default, the rules run on these stores. With `EVERY`, they run on all that are not large.
const SAMPLE: [&str; 8] = [
    "kafka-healthy",
    "kafka-killed",
    "kafka-page-zeroed",
    "kafka-zookeeper-as-4x",
    "kafka-zstd-one-large-record",
    "rocketmq-4.9.7-killed",
    "rocketmq-5.3.3-shared-ids",
    "rocketmq-retention-healthy",
];
const LARGE_STORES: [&str; 3] = [
    "kafka-killed-128-mib-segment",
    "rocketmq-restarted-after-zeroed-page",
    "rocketmq-three-gib-no-queues",
];

/// A rule returns how often it applied, or how the store breaks it.
type Verdict = Result<usize, String>;

fn analyse(files: &Store, release: Option<&str>) -> Analysis {
    let options = RecoveryOptions {
        release: release.map(str::to_owned),
        replicas: Some(1),
        at: Some(STARTUP_TIME_MS),
        ..RecoveryOptions::default()
    };
    Analysis::from_files(files.clone(), &options, &mut drop).unwrap()
}

fn advice(files: &Store, release: Option<&str>) -> Advice {
    analyse(files, release).advice().unwrap().unwrap()
}

fn is_all_clear(advice: &Advice) -> bool {
    advice.action == AdvisedAction::Start
        && advice.depends_on.is_empty()
        && advice.sentence.starts_with("Start the broker: no ")
}

/// Returns the log files with data, and the folders of Kafka's. The first of several is left out,
/// because retention could have deleted it.
fn removable_records(files: &Store) -> Vec<StorePath> {
    let is_log = |path: &StorePath| {
        let is_segment = path.name().starts_with('0') && path.name().ends_with(".log");
        let is_live = path
            .parent()
            .name()
            .ends_with(|last: char| last.is_ascii_digit());
        is_segment && is_live || path.parent().name() == "commitlog"
    };
    let logs = files.files().filter(|(path, _)| is_log(path));
    let logs = logs.filter(|(_, file)| end_of_data(&***file, 0).unwrap() > 0);
    let logs: Vec<StorePath> = logs.map(|(path, _)| path.clone()).collect();
    let mut paths = Vec::new();
    for log in logs.chunk_by(|one, next| one.parent() == next.parent()) {
        paths.extend_from_slice(&log[usize::from(log.len() > 1)..]);
        paths.push(log[0].parent());
    }
    paths
}

fn removing_records_ends_the_all_clear(files: &Store, release: &str) -> Verdict {
    if !is_all_clear(&advice(files, Some(release))) {
        return Ok(0);
    }
    let paths = removable_records(files);
    for path in &paths {
        let rest = edit::apply(files, &[Edit::delete(path.clone())]).unwrap();
        if is_all_clear(&advice(&rest, Some(release))) {
            return Err(format!("without {path}, it still gets an all-clear"));
        }
    }
    Ok(paths.len())
}

/// Kafka refuses a foreign folder, so the files are put beside its checkpoints.
fn unrelated_files_change_nothing(files: &Store, before: &Advice) -> Verdict {
    // An empty log directory is recognised only while nothing lies beside it.
    if removable_records(files).is_empty() {
        return Ok(0);
    }
    let mut more = files.clone();
    for number in 0..4100 {
        more.insert(
            StorePath::new(&format!("note-{number}.txt")),
            Rc::new(Vec::new()),
        );
    }
    let after = advice(&more, None);
    if (after.action, &after.depends_on) != (before.action, &before.depends_on) {
        return Err(format!(
            "unrelated files make the advice: {}",
            after.sentence
        ));
    }
    Ok(1)
}

fn a_version_that_the_files_contradict_is_not_repaired(files: &Store) -> Verdict {
    if !files.dirs().any(|dir| dir.name() == "__cluster_metadata-0") {
        return Ok(0);
    }
    match advice(files, Some("kafka-2.0.1")).action {
        AdvisedAction::Configure | AdvisedAction::Unknown => Ok(1),
        action => Err(format!("under 2.0.1, the advice is {action:?}")),
    }
}

fn store_names() -> Vec<String> {
    if !fixtures::sampling::is_complete() {
        return SAMPLE.map(str::to_owned).into();
    }
    let archives = fs::read_dir(cases().join("incidents")).unwrap();
    archives
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter_map(|name| Some(name.split_once(".tar.")?.0.to_owned()))
        .filter(|name| !LARGE_STORES.contains(&name.as_str()))
        .collect()
}

#[test]
fn the_all_clear_follows_the_files_of_the_recorded_stores() {
    let judge = |name: &String| {
        let store = incident(name);
        let mut files = disk::open(&store.store, &mut drop).unwrap();
        files.set_disk_usage(None);
        let outcome = analyse(&files, None).outcome(&mut drop).unwrap();
        let release = outcome.broker.release_option(&outcome.broker.release);
        let verdicts = [
            removing_records_ends_the_all_clear(&files, &release),
            unrelated_files_change_nothing(&files, &outcome.advice.unwrap()),
            a_version_that_the_files_contradict_is_not_repaired(&files),
        ];
        verdicts.map(|verdict| verdict.map_err(|broken| format!("{name}: {broken}")))
    };
    let verdicts: Vec<_> = store_names().par_iter().map(judge).collect();
    let broken = Vec::from_iter(verdicts.iter().flatten().filter_map(|it| it.as_ref().err()));
    assert!(broken.is_empty(), "{broken:#?}");
    for (rule, least) in [50, 5, 3].into_iter().enumerate() {
        let applied = verdicts.iter().flat_map(|verdicts| verdicts[rule].clone());
        assert!(
            applied.sum::<usize>() >= least,
            "rule {rule} applies too rarely"
        );
    }
}
