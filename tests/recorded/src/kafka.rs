//! Provides Kafka's test cases as stores in memory, with their recorded settings.

use super::cache::Cache;
use super::kafka_archive;
pub use super::kafka_archive::Case;
use super::{compare, parallel_map, store_of};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;

/// The versions for which every scenario is recorded.
pub const RELEASES: [&str; 5] = ["0.8.2.2", "0.10.2.2", "2.8.2", "3.9.2", "4.4.0"];

/// Returns the cases of every tested version, sorted by name. They are unpacked once and shared.
pub fn cases() -> Vec<&'static Case> {
    let archives = std::fs::read_dir(super::root().join("tests/cases/kafka")).unwrap();
    let names = archives.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let releases = names.filter_map(|name| Some(name.strip_suffix(".tar.zst")?.to_owned()));
    let mut releases = Vec::from_iter(releases.filter(|name| !name.contains('-')));
    releases.sort_by_cached_key(|name| {
        Vec::from_iter(name.split('.').map(|it| it.parse::<u32>().unwrap()))
    });
    let by_release = parallel_map(&releases, |release| shared_cases(release));
    by_release.into_iter().flatten().collect()
}

fn shared_cases(release: &str) -> &'static [Case] {
    static CASES: Cache<String, Vec<Case>> = Cache::new();
    CASES.get_or_init(release.to_owned(), || {
        kafka_archive::of_release(super::root(), release)
    })
}

/// Returns the cases of `RELEASES` only. They suffice for tests that depend on the records and not
/// on the version's recovery.
pub fn representative_cases() -> Vec<&'static Case> {
    let mut cases = cases();
    cases.retain(|case| RELEASES.contains(&case.release.as_str()));
    cases
}

/// Returns the cases of one version.
pub fn of_release(release: &str) -> Vec<Case> {
    shared_cases(release).to_vec()
}

/// Returns the cases in `SUBJECT-RELEASE.tar.zst`. `CASES=FOLDER` selects newly recorded ones.
pub fn of_subject(subject: &str) -> Vec<Case> {
    let folder = std::env::var_os("CASES").map(PathBuf::from);
    let folder = folder.unwrap_or_else(|| super::root().join("tests/cases/kafka"));
    let archives = std::fs::read_dir(folder).unwrap();
    let mut archives: Vec<PathBuf> = archives.map(|entry| entry.unwrap().path()).collect();
    archives.sort();
    let of = |path: PathBuf| {
        let name = path.file_name()?.to_str()?.strip_prefix(subject)?;
        let release = name.strip_prefix('-')?.strip_suffix(".tar.zst")?;
        Some(kafka_archive::in_archive(&path, release))
    };
    archives.into_iter().filter_map(of).flatten().collect()
}

/// Returns one case by version and name.
pub fn case(release: &str, name: &str) -> Case {
    let found = shared_cases(release).iter().find(|case| case.name == name);
    found
        .unwrap_or_else(|| panic!("no case {release}/{name}"))
        .clone()
}

/// Presents a case to the library.
pub trait KafkaCase {
    fn label(&self) -> String;
    fn store(&self) -> Store;
    fn files(&self) -> &BTreeMap<String, Vec<u8>>;
    /// Returns the version and the topic settings that the real broker ran with.
    fn recovery_options(&self) -> RecoveryOptions;
    fn starts(&self) -> bool;
    /// Describes the first difference between a simulated state and the golden.
    fn difference(&self, state: &Value) -> Option<String>;
}

impl KafkaCase for Case {
    fn label(&self) -> String {
        format!("kafka-{}/{}", self.release, self.name)
    }

    fn store(&self) -> Store {
        store_of(self.unpacked.clone())
    }

    fn files(&self) -> &BTreeMap<String, Vec<u8>> {
        &self.unpacked.files
    }

    fn recovery_options(&self) -> RecoveryOptions {
        RecoveryOptions {
            release: Some(format!("kafka-{}", self.release)),
            topics: serde_json::from_value(self.golden["config"].clone()).unwrap(),
            ..RecoveryOptions::default()
        }
    }

    fn starts(&self) -> bool {
        self.golden["result"] == "ok"
    }

    fn difference(&self, state: &Value) -> Option<String> {
        compare::kafka_states(&self.golden, state)
    }
}
