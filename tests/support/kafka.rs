//! Kafka's cases as stores in memory, and a recovery under a case's settings.

use super::kafka_archive;
pub use super::kafka_archive::Case;
use super::{compare, on_all, store_of};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::LazyLock;
use storescope::broker::Asked;
use storescope::brokers;
use storescope::kafka::release;
use storescope::recovery::Outcome;
use storescope::recovery::release::Known as _;
use storescope::store::Store;

/// Those of which all scenarios are kept.
pub const RELEASES: [&str; 5] = ["0.8.2.2", "0.10.2.2", "2.8.2", "3.9.2", "4.4.0"];

/// Every case of every release that has rules of its own, in name order. Many tests go through all: the first one unpacks them.
pub fn cases() -> Vec<&'static Case> {
    static ALL: LazyLock<Vec<Vec<Case>>> =
        LazyLock::new(|| on_all(release::Known::PROVED, |release| of_release(release.name())));
    ALL.iter().flatten().collect()
}

/// Every damage, under releases of each time: for what depends on a store's records and not on how a release starts.
pub fn cases_of_each_time() -> Vec<&'static Case> {
    let mut cases = cases();
    cases.retain(|case| RELEASES.contains(&case.release.as_str()));
    cases
}

pub fn of_release(release: &str) -> Vec<Case> {
    kafka_archive::of_release(super::root(), release)
}

/// The cases in `SUBJECT-RELEASE.tar.zst`: the kept ones, or with `CASES=FOLDER` new ones.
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

pub fn case(release: &str, name: &str) -> Case {
    kafka_archive::named(super::root(), release, name)
}

impl Case {
    pub fn label(&self) -> String {
        format!("kafka-{}/{}", self.release, self.name)
    }

    pub fn store(&self) -> Store {
        store_of(self.unpacked.clone())
    }

    pub fn files(&self) -> &BTreeMap<String, Vec<u8>> {
        &self.unpacked.files
    }

    /// The release and the settings of each topic that the real broker ran with.
    pub fn asked(&self) -> Asked {
        Asked {
            release: Some(format!("kafka-{}", self.release)),
            topics: serde_json::from_value(self.golden["config"].clone()).unwrap(),
            ..Asked::default()
        }
    }

    pub fn starts(&self) -> bool {
        self.golden["result"] == "ok"
    }

    pub fn recover(&self) -> Outcome {
        let recovered = brokers::recover(&self.store(), &self.asked(), true, &mut |_| {});
        recovered.unwrap_or_else(|bad| panic!("{bad:?}")).outcome
    }

    /// Where a state of ours is not the real broker's.
    pub fn difference(&self, state: &Value) -> Option<String> {
        compare::kafka_states(&self.golden, state)
    }
}
