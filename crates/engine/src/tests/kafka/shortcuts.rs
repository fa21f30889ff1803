//! Resuming a saved recovery and skipping verified batches give the same results as reading every
//! batch.

use crate::input;
use analysed::kafka_batch::{BatchHeaderFields, Record, TRANSACTIONAL, encode_batch};
use analysed::losses::lost_messages;
use serde_json::{Value, json};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;

const SEGMENT: &str = "orders-0/00000000000000000000.log";
/// Enough batches for indexes of more than one overlay page.
const BATCHES: i32 = 2500;

/// Returns a batch of two records. Epochs change along the log, and the producers' ids collide in
/// the broker's hash table.
fn batch(number: i32, attributes: i16, value_len: usize) -> Vec<u8> {
    let fields = BatchHeaderFields {
        leader_epoch: number / 700,
        attributes,
        producer_id: [32, -1, 0, 16][number as usize % 4],
        producer_epoch: i16::from(number > BATCHES - 3),
        base_sequence: number / 4 * 2,
    };
    let records = [0, 1].map(|delta| Record {
        offset: (number * 2 + delta).into(),
        timestamp: 1_700_000_000_000 + i64::from(number + number % 7),
        value: Some(vec![7; value_len]),
        ..Record::default()
    });
    encode_batch(&fields, &records)
}

fn log() -> Vec<u8> {
    (0..BATCHES)
        .flat_map(|number| batch(number, 0, 200))
        .collect()
}

fn store_of(log: Rc<dyn ReadAt>) -> Store {
    let mut store = Store::new("logs");
    store.insert(StorePath::new(SEGMENT), log);
    store
}

fn options(release: &str, index_interval: u32) -> RecoveryOptions {
    RecoveryOptions {
        release: Some(format!("kafka-{release}")),
        topics: serde_json::from_value(json!({"orders": {
            "index.interval.bytes": index_interval.to_string(),
            "segment.index.bytes": "48000",
        }}))
        .unwrap(),
        ..RecoveryOptions::default()
    }
}

fn proved_releases() -> BTreeSet<&'static str> {
    let cases = analysed::kafka::cases().into_iter();
    cases.map(|case| case.release.as_str()).collect()
}

fn contents(store: &Store) -> BTreeMap<StorePath, Vec<u8>> {
    let read = |(path, file): (&StorePath, &Rc<dyn ReadAt>)| {
        let mut bytes = vec![0; file.size() as usize];
        file.read_exact_at(0, &mut bytes).unwrap();
        (path.clone(), bytes)
    };
    store.files().map(read).collect()
}

/// Returns a copy that has no saved recoveries and no verified batches.
fn fresh_copy(store: &Store) -> Store {
    let mut copy = Store::new(store.name());
    for (path, bytes) in contents(store) {
        copy.insert(path, Rc::new(bytes));
    }
    copy
}

fn assert_same_as_fresh_copy(store: &Store, options: &RecoveryOptions) {
    let [left, right] = [store, &fresh_copy(store)].map(|store| {
        let recovery = analysed::recover_with_state(store, options);
        let outcome: Value = json!(recovery.outcome);
        let files = recovery
            .stages
            .iter()
            .map(|stage| contents(&stage.after.to_store()));
        (
            outcome,
            Vec::from_iter(files),
            lost_messages(store, options),
        )
    });
    assert_eq!(left.0, right.0);
    assert!(left.1 == right.1, "the files differ: {options:?}");
    assert!(left.2 == right.2, "the losses differ: {options:?}");
}

#[test]
fn every_release_and_index_interval_resumes_to_its_own_result() {
    let store = input::open(store_of(Rc::new(log()))).store;
    for release in proved_releases() {
        for interval in [1, 4096] {
            assert_same_as_fresh_copy(&store, &options(release, interval));
        }
    }
}

#[test]
fn an_edit_invalidates_the_saved_recovery() {
    let store = input::open(store_of(Rc::new(log()))).store;
    let position = 1000 * batch(0, 0, 200).size();
    let corruption = vec![9; 30];
    let offset_jump = batch(1500, 0, 200);
    let unfinished_transaction = batch(1000, TRANSACTIONAL, 200);
    for bytes in [corruption, offset_jump, unfinished_transaction] {
        let mut disk = Overlay::over(&store);
        let file = disk.find(&StorePath::new(SEGMENT)).unwrap();
        disk.write(file, position, &bytes).unwrap();
        let edited = disk.to_store();
        let damaged_on_disk = input::open(fresh_copy(&edited)).store;
        for store in [&store, &edited, &damaged_on_disk] {
            for release in ["3.9.2", "2.8.2", "1.1.1"] {
                assert_same_as_fresh_copy(store, &options(release, 1));
            }
        }
    }
}

#[test]
fn a_checkpoint_that_contradicts_the_saved_epochs_gives_the_same_result() {
    let mut store = store_of(Rc::new(log()));
    let checkpoint = StorePath::new("orders-0/leader-epoch-checkpoint");
    store.insert(checkpoint, Rc::new(b"0\n1\n0 2000\n".to_vec()));
    for release in proved_releases() {
        assert_same_as_fresh_copy(&store, &options(release, 4096));
    }
}

struct CountingFile(Vec<u8>, Cell<usize>);

impl ReadAt for CountingFile {
    fn size(&self) -> u64 {
        self.0.size()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.1.update(|read| read + buf.len());
        self.0.read_exact_at(offset, buf)
    }
}

#[test]
fn a_second_recovery_records_the_same_steps_without_reading_the_segment() {
    // Recovery records a step for every 64 MiB.
    let batches = Vec::from_iter((0..BATCHES).map(|number| batch(number, 0, 14_000)));
    let file = Rc::new(CountingFile(batches.concat(), Cell::new(0)));
    let store = store_of(file.clone());
    let recover = || json!(analysed::recover(&store, &options("3.9.2", 1)).outcome);
    let first = recover();
    let first_read = file.1.take();
    assert_eq!(recover(), first);
    assert!(file.1.get() < first_read / 10, "{:?}", file.1);
}
