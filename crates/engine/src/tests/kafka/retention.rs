//! After a late startup, retention deletes the same segments and expires the same producers as in
//! the real Kafka broker.

use analysed::kafka_archive::{Case, STARTUP_TIME_MS};
use analysed::{assert_none, parallel_map};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::{MemoryFileWithMtime, Store, StorePath};
use storescope_model::Severity;
use storescope_model::broker::RecoveryOptions;

fn cases() -> Vec<Case> {
    analysed::kafka::of_subject("retention")
}

/// The harness's clock stands still while it writes the files of a case.
const WRITTEN: i64 = STARTUP_TIME_MS;

fn store(case: &Case) -> Store {
    let mut store = Store::new("logs");
    for dir in &case.unpacked.dirs {
        store.insert_dir(StorePath::new(dir));
    }
    for (path, bytes) in &case.unpacked.files {
        let (bytes, modified) = (bytes.clone(), WRITTEN);
        store.insert(
            StorePath::new(path),
            Rc::new(MemoryFileWithMtime { bytes, modified }),
        );
    }
    store
}

fn harness_options(case: &Case) -> RecoveryOptions {
    let mut settings = BTreeMap::from(
        [
            ("segment.index.bytes", "10240"),
            ("index.interval.bytes", "512"),
            ("max.message.bytes", "4096"),
            ("producer.id.expiration.ms", "86400000"),
            ("transactional.id.expiration.ms", "86400000"),
        ]
        .map(|(key, value)| (key.to_owned(), value.to_owned())),
    );
    let mut topics: BTreeMap<String, BTreeMap<String, String>> =
        serde_json::from_value(case.golden["settings"].clone()).unwrap_or_default();
    // The harness gives this topic the same settings.
    let compact = topics.entry("compact".to_owned()).or_default();
    compact
        .entry("cleanup.policy".to_owned())
        .or_insert("compact".to_owned());
    settings.retain(|key, _| !topics.contains_key(key));
    RecoveryOptions {
        release: Some(format!("kafka-{}", case.release)),
        settings,
        topics,
        at: case.golden["at"].as_i64(),
        ..RecoveryOptions::default()
    }
}

#[test]
fn deleted_segments_and_expired_producers_match_the_real_broker() {
    let cases = cases();
    assert!(cases.len() >= 12, "{}", cases.len());
    let found = parallel_map(&cases, differences);
    let labels = cases.iter();
    let labels = labels.map(|case| format!("kafka-{}/{}", case.release, case.name));
    assert_none(labels, found);
}

fn differences(case: &Case) -> Option<String> {
    let recovered = analysed::recover_with_state(&store(case), &harness_options(case));
    let outcome = &recovered.outcome;
    if case.golden["result"] != "ok" {
        return outcome.end.is_loaded().then(|| "it starts".to_owned());
    }
    let going = outcome.files.iter().filter(|file| file.goes.is_some());
    let going: BTreeSet<&str> = going.map(|file| file.path.as_str()).collect();
    let (mut left, mut producers) = (BTreeMap::new(), BTreeMap::new());
    let state = outcome.state.as_ref().unwrap();
    for partition in state["partitions"].as_array().unwrap() {
        let (name, state) = (partition["dir"].as_str().unwrap(), &partition["state"]);
        if state.is_null() {
            continue;
        }
        let bases = state["segments"].as_array().unwrap().iter();
        let bases = bases.map(|segment| segment["baseOffset"].as_i64().unwrap());
        let mut bases: Vec<i64> = bases
            .filter(|base| !going.contains(&*format!("{name}/{base:020}.log")))
            .collect();
        if bases.is_empty() {
            bases.push(state["logEndOffset"].as_i64().unwrap());
        }
        left.insert(name.to_owned(), json!(bases));
        let ids = state["producers"].as_array().into_iter().flatten();
        let ids: Vec<&Value> = ids.map(|producer| &producer["producerId"]).collect();
        producers.insert(name.to_owned(), json!(ids));
    }
    let mut found = Vec::new();
    for (what, ours) in [("left", left), ("producers", producers)] {
        for (name, golden) in case.golden[what].as_object().into_iter().flatten() {
            if ours.get(name) != Some(golden) {
                let ours = ours.get(name).unwrap_or(&Value::Null);
                found.push(format!("{what} {name}: {ours}, the real broker: {golden}"));
            }
        }
    }
    (!found.is_empty()).then(|| found.join("\n    "))
}

/// With ZooKeeper, topic settings are not in the directory. The log cleaner's checkpoint shows
/// which topics are compacted.
#[test]
fn a_topic_in_the_cleaner_checkpoint_is_not_reported_as_deleted() {
    let case = analysed::kafka_archive::named(analysed::root(), "3.9.2", "clean-shutdown");
    let goes = |compacted: bool| {
        let mut unpacked = case.unpacked.clone();
        if compacted {
            let text = b"0\n1\nmix 0 100\n".to_vec();
            let path = "cleaner-offset-checkpoint".to_owned();
            unpacked.files.insert(path, text);
        }
        let asked = RecoveryOptions {
            release: Some("kafka-3.9.2".to_owned()),
            at: Some(WRITTEN + 8 * 24 * 3_600_000),
            ..RecoveryOptions::default()
        };
        let outcome = analysed::recover(&analysed::store_of(unpacked), &asked).outcome;
        let mut going = outcome.files.iter().filter(|file| file.goes.is_some());
        going.any(|file| file.path.as_str().starts_with("mix-0/"))
    };
    assert!(goes(false) && !goes(true));
}

/// A backup that is older than the retention time would be deleted completely. An hour of downtime
/// needs no warning.
#[test]
fn restoring_an_old_directory_gives_a_retention_warning() {
    let case = analysed::kafka_archive::named(analysed::root(), "3.9.2", "clean-shutdown");
    let told = |hours: i64| {
        let asked = RecoveryOptions {
            release: Some("kafka-3.9.2".to_owned()),
            at: Some(WRITTEN + hours * 3_600_000),
            ..RecoveryOptions::default()
        };
        let recovered = analysed::recover(&analysed::store_of(case.unpacked.clone()), &asked);
        let mut findings = recovered.outcome.findings.into_iter();
        findings.find(|finding| finding.id == "k-retention")
    };
    assert_eq!(told(1), None);
    let told = told(8 * 24).unwrap();
    assert_eq!(told.severity, Severity::Warning);
    assert!(told.hazard.is_some());
}

/// Retention never deletes an empty active segment, but the partition still loses every record.
#[test]
fn an_empty_active_segment_does_not_hide_the_retention_warning() {
    let case = analysed::kafka_archive::named(analysed::root(), "3.9.2", "clean-shutdown");
    let mut store = analysed::store_of(case.unpacked);
    let segments = store
        .files()
        .filter(|(path, _)| path.name().ends_with(".log"));
    let partitions: BTreeSet<_> = segments.map(|(path, _)| path.parent()).collect();
    for partition in partitions {
        for extension in ["log", "index", "timeindex"] {
            let path = partition.join(&format!("{:020}.{extension}", 1_000_000));
            store.insert(path, Rc::new(Vec::new()));
        }
    }
    let options = RecoveryOptions {
        release: Some("kafka-3.9.2".to_owned()),
        at: Some(WRITTEN + 8 * 24 * 3_600_000),
        ..RecoveryOptions::default()
    };
    let findings = analysed::recover(&store, &options).outcome.findings;
    let retention = findings.iter().find(|finding| finding.id == "k-retention");
    assert_eq!(retention.unwrap().severity, Severity::Warning);
}

/// 0.8 exits at a `log.retention.ms` below 1 (`KafkaConfig#getLogRetentionTimeMillis`).
#[test]
fn retention_is_lifted_with_a_setting_that_the_version_accepts() {
    for (release, setting) in [
        ("0.8.2.2", "log.retention.minutes=2147483647"),
        ("3.9.2", "log.retention.ms=-1"),
    ] {
        let case = analysed::kafka_archive::named(analysed::root(), release, "clean-shutdown");
        let options = RecoveryOptions {
            at: Some(2 * WRITTEN),
            ..harness_options(&case)
        };
        let (_, plan) = analysed::plans::best_and_plain(&store(&case), &options);
        let (key, value) = &plan.retention[0];
        assert_eq!(format!("{key}={value}"), setting);
        let findings = analysed::recover_with_state(&store(&case), &options)
            .outcome
            .findings;
        let finding = findings.iter().find(|it| it.id == "k-retention").unwrap();
        for language in storescope_language::Language::ALL {
            assert!(language.finding(finding).to_string().contains(setting));
        }
    }
}
