//! The records that storescope lists as lost are those that a real consumer does not receive from
//! the real Kafka broker.

use analysed::huge_batches::{batch, huge_record_after_damage, too_large_to_open};
use analysed::kafka::{Case, KafkaCase, RELEASES, case, of_release};
use analysed::{assert_none, parallel_map};
use serde_json::Value;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

type Offsets = BTreeSet<i64>;

/// Parses offset ranges such as `12-40,55`.
fn offsets(ranges: &Value) -> Offsets {
    let ranges = ranges.as_str().unwrap_or_default();
    let ranges = ranges.split(',').filter(|range| !range.is_empty());
    let each = |range: &str| {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        first.parse().unwrap()..=last.parse::<i64>().unwrap()
    };
    ranges.flat_map(each).collect()
}

fn difference(case: &Case, truth: &Value) -> Option<String> {
    let (store, asked) = (case.store(), case.recovery_options());
    let mut listed: BTreeMap<String, Offsets> = BTreeMap::new();
    for loss in analysed::losses::lost_messages(&store, &asked) {
        let name = format!("{}-{}", loss.topic, loss.slot.queue_number());
        listed.entry(name).or_default().insert(loss.slot.offset());
    }
    let partitions = truth["partitions"].as_object().cloned().unwrap_or_default();
    let names: BTreeSet<&String> = partitions.keys().chain(listed.keys()).collect();
    let mut found = Vec::new();
    for name in names {
        let truth = partitions.get(name).cloned().unwrap_or_default();
        let (lost, untold) = (offsets(&truth["lost"]), offsets(&truth["untold"]));
        let listed = listed.get(name).cloned().unwrap_or_default();
        let missed: Offsets = &lost - &listed;
        let invented: Offsets = &(&listed - &lost) - &untold;
        if !missed.is_empty() || !invented.is_empty() {
            found.push(format!(
                "{name}: {} lost, {} listed; missed {missed:?}, not lost {invented:?}",
                lost.len(),
                listed.len()
            ));
        }
    }
    (!found.is_empty()).then(|| found.join("; "))
}

#[test]
fn exactly_the_lost_records_are_listed_and_the_headline_counts_them() {
    let mut cases = Vec::new();
    for release in RELEASES {
        let path = analysed::root().join(format!("tests/cases/kafka/losses-{release}.jsonl"));
        let text = fs::read_to_string(path).unwrap();
        let lines = text
            .lines()
            .map(|line| serde_json::from_str::<Value>(line).unwrap());
        let mut truths: BTreeMap<String, Value> = lines
            .map(|line| (line["case"].as_str().unwrap().to_owned(), line))
            .collect();
        let known = of_release(release).into_iter();
        cases.extend(known.filter_map(|case| Some((truths.remove(&case.name)?, case))));
    }
    // The recorded results come from the log manager only. A complete KRaft broker does not serve a
    // partition without a topic id.
    let is_stray = |case: &Case| case.label() == "kafka-4.4.0/topic-id-missing";
    let (_, stray) = cases.remove(cases.iter().position(|(_, case)| is_stray(case)).unwrap());
    let listed = analysed::losses::lost_messages(&stray.store(), &stray.recovery_options());
    assert_eq!(listed.len(), 301);
    let found = parallel_map(&cases, |(truth, case)| difference(case, truth));
    assert_none(cases.iter().map(|(_, case)| case.label()), found);
}

/// The file was misplaced or its name is corrupt, so the gap before it does not stand for billions
/// of records.
#[test]
fn a_segment_far_after_all_others_implies_no_lost_records() {
    let case = case("3.9.2", "crash-undamaged");
    let mut store = case.store();
    let path = StorePath::new("mix-0/04611686018427387904.log");
    store.insert(path, Rc::new(Vec::new()));
    assert_eq!(
        analysed::losses::lost_messages(&store, &case.recovery_options()),
        []
    );
}

#[test]
fn records_in_a_batch_too_large_to_decompress_are_not_counted() {
    let store = store_of(Rc::new(too_large_to_open()));
    let asked = case("3.9.2", "torn-tail").recovery_options();
    let started = analysed::recover(&store, &asked);
    let counted = crate::operations::losses(&store, &started, &asked, &mut drop, &mut |_| {});
    assert!(counted.is_err(), "{counted:?}");
}

/// Kafka has no limit on a batch's expansion, so a truncation destroys an intact record.
#[test]
fn a_truncated_batch_that_is_too_large_to_decompress_is_intact() {
    let store = store_of(Rc::new(huge_record_after_damage()));
    let asked = case("3.9.2", "torn-tail").recovery_options();
    let losses = analysed::losses::lost_messages(&store, &asked);
    let last = losses.last().unwrap();
    assert_eq!((last.slot.offset(), last.readable), (1, true));
}

/// The batch has 61 bytes and claims billions of records. It is tried with a valid and an invalid
/// checksum.
#[test]
fn records_that_cannot_fit_in_their_batch_are_not_enumerated() {
    let good = batch(0, i32::MAX, &[]);
    let mut bad = good.clone();
    bad[17] ^= 1;
    let asked = case("3.9.2", "torn-tail").recovery_options();
    for log in [good, bad] {
        let log = Rc::new(ReadAtMost(log, Cell::new(1000)));
        assert_eq!(analysed::losses::lost_messages(&store_of(log), &asked), []);
    }
}

#[test]
fn thousands_of_batches_after_a_corrupt_one_are_all_listed() {
    let one = batch(0, 1, &[12, 0, 0, 0, 1, 0, 0]);
    let at = |offset: i64| [&offset.to_be_bytes(), &one[8..]].concat();
    let mut log: Vec<u8> = (0..5000).flat_map(at).collect();
    log[10 * one.len() + 30] ^= 1;
    let asked = case("3.9.2", "torn-tail").recovery_options();
    let lost = analysed::losses::lost_messages(&store_of(Rc::new(log)), &asked);
    let named = lost.iter().map(|loss| {
        (
            loss.slot.offset() as usize,
            loss.place.as_ref().unwrap().offset as usize,
            loss.readable,
        )
    });
    assert!(named.eq((10..5000).map(|offset| (offset, offset * one.len(), offset > 10))));
}

/// A file with a limit on the number of reads.
struct ReadAtMost(Vec<u8>, Cell<u32>);

impl ReadAt for ReadAtMost {
    fn size(&self) -> u64 {
        self.0.size()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.1
            .set(self.1.get().checked_sub(1).expect("read too often"));
        self.0.read_exact_at(offset, buf)
    }
}

fn store_of(log: Rc<dyn ReadAt>) -> Store {
    let mut store = Store::new("logs");
    store.insert(StorePath::new("orders-0/00000000000000000000.log"), log);
    store
}

#[test]
fn legacy_wrappers_that_expand_very_much_exhaust_the_budget() {
    // The message has format v1, the codec gzip, a timestamp and no key.
    let mut body = [&[1, 1][..], &[0; 8], &[0xff; 4]].concat();
    let zeros = vec![0; 5 << 20];
    let mut value = vec![0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0];
    value.extend(miniz_oxide::deflate::compress_to_vec(&zeros, 6));
    value.extend(crc32fast::hash(&zeros).to_le_bytes());
    value.extend((zeros.len() as u32).to_le_bytes());
    body.extend((value.len() as u32).to_be_bytes());
    body.extend(value);
    let fields = [body.len() as u32 + 4, crc32fast::hash(&body)].map(u32::to_be_bytes);
    let at = |offset: i64| [&offset.to_be_bytes(), fields.as_flattened(), &body].concat();
    let store = store_of(Rc::new(Vec::from_iter((0..200).flat_map(at))));
    let asked = case("2.8.2", "torn-tail").recovery_options();
    let started = analysed::recover(&store, &asked);
    let counted = crate::operations::losses(&store, &started, &asked, &mut drop, &mut |_| {});
    assert!(counted.is_err(), "{counted:?}");
}
