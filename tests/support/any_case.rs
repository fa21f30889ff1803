//! Opens any recorded store by its path below `tests/cases`.

use super::case::Case;
use super::kafka::{self, KafkaCase};
use super::scratch::cases;
use super::{cases_of_all_layouts, recovery_options, store_of};
use std::collections::BTreeSet;
use std::{fs, path::Path};
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;

/// The folders of `tests/cases` that hold stores of complete brokers.
const STORE_FOLDERS: [&str; 7] = [
    "incidents",
    "advice/all_clear",
    "advice/claims",
    "advice/history",
    "advice/problems",
    "advice/replicas",
    "what_if/repairs",
];
/// The startup time for those stores, in Unix milliseconds: 26 December 2026, 13:45 UTC.
const STARTUP_TIME: i64 = 1_798_292_700_000;

/// Opens a case by its path below `tests/cases`. A Kafka case is `kafka/VERSION/NAME`.
pub fn open(path: &str) -> Analysis {
    let in_memory = |store, options| Analysis::from_files(store, &options, &mut drop).unwrap();
    if let Some((release, name)) = path
        .strip_prefix("kafka/")
        .and_then(|it| it.split_once('/'))
    {
        let case = kafka::case(release, name);
        return in_memory(case.store(), case.recovery_options());
    }
    if path.starts_with("rocketmq/") {
        let case = Case::open(&cases().join(path));
        return in_memory(store_of(case.store()), recovery_options(&case));
    }
    let options = RecoveryOptions {
        at: Some(STARTUP_TIME),
        disk_usage: Some(fixtures::disk::USAGE_PERCENT),
        ..RecoveryOptions::default()
    };
    Analysis::open(cases().join(path), &options).unwrap()
}

/// Lists the paths that [`open`] takes, the small cases first.
pub fn all_cases() -> Vec<String> {
    let relative = |path: &Path| {
        let path = path.strip_prefix(cases()).unwrap();
        path.to_str().unwrap().replace('\\', "/")
    };
    let mut paths = Vec::from_iter(cases_of_all_layouts().iter().map(|it| relative(&it.folder)));
    let kafka_cases = kafka::representative_cases().into_iter();
    paths.extend(kafka_cases.map(|case| format!("kafka/{}/{}", case.release, case.name)));
    for folder in STORE_FOLDERS {
        let files = fs::read_dir(cases().join(folder)).unwrap();
        let files = BTreeSet::from_iter(files.map(|file| relative(&file.unwrap().path())));
        paths.extend(files.into_iter().filter(|file| file.contains(".tar.")));
    }
    paths
}
