//! In the first hour after startup, retention deletes the same files as in the real broker, for
//! various file ages and disk usages.

use analysed::goldens::{goldens_folder, read_goldens};
use analysed::{assert_none, case, case_of, parallel_map, recover, recovery_options, store_of};
use serde_json::Value;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::{DiskUsage, MemoryFileWithMtime, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::{Finding, Severity};

/// `CLEAN_UP=FOLDER` selects newly recorded goldens, such as `FOLDER/4.9.3.jsonl.gz`.
fn goldens() -> Vec<(&'static str, Value)> {
    read_goldens(
        &goldens_folder("CLEAN_UP", "rocketmq/retention"),
        &["4.9.3", "5.1.4", "5.5.1"],
    )
}

#[test]
fn retention_deletes_the_same_files_as_the_real_broker() {
    let goldens = goldens();
    assert!(goldens.len() >= 50);
    let found = parallel_map(&goldens, |(release, golden)| difference(release, golden));
    let labels = goldens
        .iter()
        .map(|(release, golden)| format!("{release} {}: {}", golden["case"], golden["settings"]));
    assert_none(labels, found);
}

fn difference(release: &str, golden: &Value) -> Option<String> {
    if golden["starts"] != true {
        return None;
    }
    let case = case_of(release, golden["case"].as_str().unwrap());
    let mut unpacked = case.store();
    let mut store = Store::default();
    for (name, modified) in golden["written"].as_object().unwrap() {
        let path = format!("commitlog/{name}");
        if let Some(bytes) = unpacked.files.remove(&path) {
            let modified = modified.as_i64().unwrap();
            store.insert(
                StorePath::new(&path),
                Rc::new(MemoryFileWithMtime { bytes, modified }),
            );
        }
    }
    let rest = store_of(unpacked);
    for (path, file) in rest.files() {
        store.insert(path.clone(), file.clone());
    }
    rest.dirs().for_each(|dir| store.insert_dir(dir.clone()));
    let disk = golden["disk"].as_array().unwrap();
    let bytes = |at: usize| disk[at].as_u64().unwrap();
    store.set_disk_usage(Some(DiskUsage {
        used: bytes(0),
        free: bytes(1),
    }));
    let mut asked = recovery_options(&case);
    asked.at = golden["at"].as_i64();
    for (key, value) in golden["settings"].as_object().unwrap() {
        asked.settings.insert(key.clone(), value.to_string());
    }
    let outcome = recover(&store, &asked).outcome;
    let is_due = golden["due"] == true;
    let going = outcome.files.iter().filter(|file| {
        let goes = file.goes.filter(|goes| is_due || !goes.waits);
        // A file that recovery creates is named after the current time.
        file.before.is_some() && goes.is_some()
    });
    let ours: BTreeSet<&str> = going.map(|file| file.path.as_str()).collect();
    let gone = golden["gone"].as_array().unwrap().iter();
    let gone = gone.map(|path| path.as_str().unwrap());
    let gone: BTreeSet<&str> = gone
        .filter(|path| store.get(&StorePath::new(path)).is_some())
        .collect();
    let only = |of: &BTreeSet<&str>, other: &BTreeSet<&str>| -> Vec<String> {
        of.difference(other)
            .map(|path| (*path).to_owned())
            .collect()
    };
    (ours != gone).then(|| {
        let (more, fewer) = (only(&ours, &gone), only(&gone, &ours));
        format!("only here {more:?}, only the real one {fewer:?}")
    })
}

const HOUR: i64 = 3_600_000;

fn retention_findings(store: &Store, hours: i64) -> Vec<Finding> {
    let case = case("crash-intact");
    let plain = recover(store, &recovery_options(&case)).outcome;
    let newest = plain.map.clock.last().unwrap().1;
    let asked = RecoveryOptions {
        at: Some(newest + hours * HOUR),
        ..recovery_options(&case)
    };
    let findings = recover(store, &asked).outcome.findings.into_iter();
    findings
        .filter(|finding| finding.id.starts_with("clean-up"))
        .collect()
}

/// In a backup from last week, retention would delete every file but the last.
#[test]
fn restoring_an_old_store_gives_a_retention_warning() {
    let store = store_of(case("crash-intact").store());
    assert_eq!(retention_findings(&store, 1), []);
    let told = retention_findings(&store, 7 * 24);
    assert_eq!(told.len(), 1);
    assert_eq!(
        (told[0].id.as_str(), told[0].severity),
        ("clean-up-old", Severity::Warning)
    );
}

/// The disk filled up during an hour of downtime, so the broker would delete very recent messages.
#[test]
fn starting_on_a_full_disk_gives_a_retention_warning() {
    let mut store = store_of(case("crash-intact").store());
    let disk = |used| DiskUsage {
        used,
        free: (1 << 30) - used,
    };
    store.set_disk_usage(Some(disk((1 << 30) / 10 * 8)));
    assert_eq!(
        retention_findings(&store, 1),
        [],
        "80% is no reason to delete young files"
    );
    store.set_disk_usage(Some(disk((1 << 30) / 10 * 9)));
    let told = retention_findings(&store, 1);
    assert_eq!(told[0].id, "clean-up-disk");
    assert!(told[0].hazard.is_some());
}
