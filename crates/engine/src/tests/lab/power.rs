//! Compares the crash lab's power failures with recordings of real brokers: their files in the page
//! cache, and the flushed length of each. `tests/brokers/power.sh` makes the recordings.

use crate::input;
use crate::lab::faults::apply_actions;
use crate::operations;
use analysed::kafka_archive::{self, Case};
use analysed::{assert_none, parallel_map, root, store_of};
use std::collections::BTreeMap;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::{ReadAt, Store, StorePath};
use storescope_model::Outcome;
use storescope_model::broker::{LogRecordSpan, RecordKind, RecoveryOptions};
use storescope_model::lab_action::{SimulatedWriteOrFault, SurvivingPages};

const BROKERS: [&str; 6] = [
    "rocketmq-4.9.3",
    "rocketmq-5.1.4",
    "rocketmq-5.5.1",
    "kafka-2.8.2",
    "kafka-3.9.2",
    "kafka-4.4.0",
];

fn crashes() -> Vec<Case> {
    let of_broker = |broker: &&str| {
        let archive = format!("tests/cases/what_if/power/{broker}.tar.zst");
        kafka_archive::in_archive(&root().join(archive), broker)
    };
    BROKERS.iter().flat_map(of_broker).collect()
}

fn crash_options(crash: &Case) -> RecoveryOptions {
    let of = |name: &str| crash.golden.get(name).cloned().unwrap_or_default();
    let settings: BTreeMap<String, serde_json::Value> =
        serde_json::from_value(of("settings")).unwrap_or_default();
    let said = settings.into_iter().filter_map(|(name, value)| {
        let value = value
            .as_str()
            .map_or_else(|| value.to_string(), str::to_owned);
        (value != "null").then_some((name, value))
    });
    RecoveryOptions {
        release: Some(crash.release.clone()),
        settings: said.collect(),
        topics: serde_json::from_value(of("config")).unwrap_or_default(),
        ..RecoveryOptions::default()
    }
}

fn outcome(store: &Store, asked: &RecoveryOptions) -> Outcome {
    let recovered = operations::recover(store, asked, false, &mut |_| {});
    recovered.unwrap().outcome
}

/// Returns every message or batch of the log.
fn records(store: &Store, asked: &RecoveryOptions) -> Vec<LogRecordSpan> {
    let outcome = outcome(store, asked);
    let broker = input::model_for(store, asked);
    let files = outcome.map.files.iter().filter(|file| file.lane == 0);
    let mut all: Vec<LogRecordSpan> = files
        .flat_map(|file| {
            let middle = file.start + i64::try_from(file.size / 2).unwrap();
            broker
                .log_records_around(store, &outcome, middle, file.size)
                .unwrap()
        })
        .filter(|record| record.kind == RecordKind::Message)
        .collect();
    all.sort_by_key(|record| (record.place.file.clone(), record.place.offset));
    all.dedup_by(|a, b| a.place == b.place);
    all
}

fn bytes(file: &dyn ReadAt) -> Vec<u8> {
    let mut bytes = vec![0; usize_of(file.size())];
    file.read_exact_at(0, &mut bytes).unwrap();
    bytes
}

/// Returns the offset of the first changed byte in each changed file. It is 0 for a created or
/// deleted file.
fn changed(was: &BTreeMap<StorePath, Vec<u8>>, now: &Store) -> BTreeMap<String, u64> {
    let mut changed = BTreeMap::new();
    for (path, file) in now.files() {
        let is = bytes(&**file);
        let first = match was.get(path) {
            None => Some(0),
            Some(was) if *was == is => None,
            Some(was) => {
                let pairs = was.iter().zip(&is);
                let same = pairs.take_while(|(was, is)| was == is).count();
                Some(same as u64)
            }
        };
        changed.extend(first.map(|first| (path.as_str().to_owned(), first)));
    }
    let gone = was.keys().filter(|path| now.get(path).is_none());
    changed.extend(gone.map(|path| (path.as_str().to_owned(), 0)));
    changed
}

/// Returns a file's recorded length of the kind `what`, or 0 if none is recorded.
fn up_to(crash: &Case, what: &str, path: &str) -> u64 {
    let far = crash.golden[what].get(path);
    far.map_or(0, |far| far.as_u64().unwrap())
}

/// Returns true if nothing from this record on was flushed, in the log or in the queues.
fn is_all_unflushed(crash: &Case, record: &LogRecordSpan) -> bool {
    let is_forced = |(path, bytes): (&String, &Vec<u8>)| {
        let forced = usize_of(up_to(crash, "forced", path));
        let units = bytes.get(..forced).unwrap_or_default().chunks_exact(20);
        let last = units.last().and_then(|unit| unit.first_chunk());
        last.is_some_and(|offset| i64::from_be_bytes(*offset) >= record.log_offset)
    };
    let files = crash.unpacked.files.iter();
    let mut queues = files.filter(|(path, _)| path.starts_with("consumequeue/"));
    let place = &record.place;
    place.offset >= up_to(crash, "forced", place.file.as_str()) && !queues.any(is_forced)
}

/// Returns the length of a file that no power failure can change. The index, the checkpoint and
/// similar files never change.
fn surely_on_disk(crash: &Case, what: &str, path: &str) -> u64 {
    match path.starts_with("commitlog/")
        || path.starts_with("consumequeue/")
        || path.ends_with(".log")
    {
        true => up_to(crash, what, path),
        false => u64::MAX,
    }
}

/// The user picks the first unflushed record. If the choice is right, every state that the lab
/// produces differs only in bytes that the real broker had not flushed, whatever the order of page
/// writes. If it is wrong and the files cannot show that, whatever they prove to be on disk is
/// still kept.
#[test]
fn a_power_loss_removes_nothing_that_the_real_broker_had_flushed() {
    let crashes = crashes();
    assert!(crashes.len() >= 30);
    let found = parallel_map(&crashes, |crash| {
        let (store, asked) = (store_of(crash.unpacked.clone()), crash_options(crash));
        let files = store.files();
        let was = files.map(|(path, file)| (path.clone(), bytes(&**file)));
        let was: BTreeMap<StorePath, Vec<u8>> = was.collect();
        let (mut wrong, mut lost) = (Vec::new(), 0);
        for (record, seed) in records(&store, &asked).iter().zip(0..) {
            let place = &record.place;
            let what = match is_all_unflushed(crash, record) {
                true => "forced",
                false => "told",
            };
            let log = place.file.as_str();
            let is_forced = place.offset < up_to(crash, "forced", log);
            for kept in [
                SurvivingPages::Nothing,
                SurvivingPages::Log,
                SurvivingPages::Queues,
                SurvivingPages::Some { seed },
            ] {
                let loss = SimulatedWriteOrFault::PowerLoss {
                    file: place.file.clone(),
                    at: place.offset,
                    kept,
                };
                let left = apply_actions(&store, &asked, &[loss]).unwrap().store;
                let changed = changed(&was, &left);
                if kept == SurvivingPages::Nothing && !is_forced {
                    lost += 1;
                    // The filler at the end of a log file has the time of the message that did not
                    // fit, so the checkpoint covers that message too early.
                    if !changed.contains_key(log) && place.offset > 0 {
                        wrong.push(format!("{log}:{}: counts as forced", place.offset));
                    }
                }
                for (path, at) in changed {
                    let on_disk = surely_on_disk(crash, what, &path);
                    if at < on_disk {
                        let from = place.offset;
                        wrong.push(format!(
                            "{log}:{from} {kept:?}: {path} changes at {at}, {what} up to {on_disk}"
                        ));
                    }
                }
            }
        }
        (lost, wrong)
    });
    assert!(found.iter().map(|(lost, _)| lost).sum::<usize>() > 500);
    let labels = crashes
        .iter()
        .map(|crash| format!("{}/{}", crash.release, crash.name));
    let wrong = found
        .into_iter()
        .map(|(_, wrong)| (!wrong.is_empty()).then(|| wrong.join("\n    ")));
    assert_none(labels, wrong.collect());
}
