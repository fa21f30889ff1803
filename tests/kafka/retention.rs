//! Kafka: what retention leaves of a directory that is started later, and which producers are still known, is what the real broker leaves
//! and knows.

use crate::support::kafka_archive::Case;
use crate::support::{self, assert_none, on_all};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope::broker::Asked;
use storescope::recovery::Severity;
use storescope::store::{Dated, Store, StorePath};

fn cases() -> Vec<Case> {
    support::kafka::of_subject("retention")
}

/// `Plan.NOW`, which all files of a case were written at.
const WRITTEN: i64 = 1_700_000_000_000;

fn store(case: &Case) -> Store {
    let mut store = Store::new("logs");
    for dir in &case.unpacked.dirs {
        store.insert_dir(StorePath::new(dir));
    }
    for (path, bytes) in &case.unpacked.files {
        let (bytes, modified) = (bytes.clone(), WRITTEN);
        store.insert(StorePath::new(path), Rc::new(Dated { bytes, modified }));
    }
    store
}

fn asked(case: &Case) -> Asked {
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
    // As the harness makes it.
    let compact = topics.entry("compact".to_owned()).or_default();
    compact
        .entry("cleanup.policy".to_owned())
        .or_insert("compact".to_owned());
    settings.retain(|key, _| !topics.contains_key(key));
    Asked {
        release: Some(format!("kafka-{}", case.release)),
        settings,
        topics,
        at: case.golden["at"].as_i64(),
        ..Asked::default()
    }
}

#[test]
fn what_goes_behind_a_start_and_who_is_forgotten_is_what_the_real_broker_says() {
    let cases = cases();
    assert!(cases.len() >= 12, "{}", cases.len());
    let found = on_all(&cases, differences);
    let labels = cases.iter();
    let labels = labels.map(|case| format!("kafka-{}/{}", case.release, case.name));
    assert_none(labels, found);
}

fn differences(case: &Case) -> Option<String> {
    let recovered = support::recover_with_state(&store(case), &asked(case));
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

/// With ZooKeeper no setting of a topic is in the directory: which topics are compacted, the log cleaner's own file tells.
#[test]
fn a_topic_that_the_cleaner_has_gone_over_is_not_called_deleted() {
    let case = support::kafka_archive::named(support::root(), "3.9.2", "clean-shutdown");
    let goes = |compacted: bool| {
        let mut unpacked = case.unpacked.clone();
        if compacted {
            let text = b"0\n1\nmix 0 100\n".to_vec();
            let path = "cleaner-offset-checkpoint".to_owned();
            unpacked.files.insert(path, text);
        }
        let asked = Asked {
            release: Some("kafka-3.9.2".to_owned()),
            at: Some(WRITTEN + 8 * 24 * 3_600_000),
            ..Asked::default()
        };
        let outcome = support::recover(&support::store_of(unpacked), &asked).outcome;
        let mut going = outcome.files.iter().filter(|file| file.goes.is_some());
        going.any(|file| file.path.as_str().starts_with("mix-0/"))
    };
    assert!(goes(false) && !goes(true));
}

/// A directory out of a backup: the broker was away for longer than it keeps its records, and everything would go. One that was away for an
/// hour comes back to what it would have deleted as well.
#[test]
fn who_puts_an_old_directory_back_is_told_before_its_start() {
    let case = support::kafka_archive::named(support::root(), "3.9.2", "clean-shutdown");
    let told = |hours: i64| {
        let asked = Asked {
            release: Some("kafka-3.9.2".to_owned()),
            at: Some(WRITTEN + hours * 3_600_000),
            ..Asked::default()
        };
        let recovered = support::recover(&support::store_of(case.unpacked.clone()), &asked);
        let mut findings = recovered.outcome.findings.into_iter();
        findings.find(|finding| finding.id == "k-retention")
    };
    assert_eq!(told(1), None);
    let told = told(8 * 24).unwrap();
    assert_eq!(told.severity, Severity::Warning);
    assert!(told.hazard.is_some());
}
