//! Tests the form of Kafka's fillers on generated segments. `cargo xtask live --kind fillers` has
//! shown which forms real clients accept, and [`assert_portable`] rejects the others.

use crate::operations;
use analysed::kafka::dump_of;
use analysed::kafka_batch::sealed;
use analysed::kafka_batch::{BatchHeaderFields, Record, encode_batch};
use analysed::plans::{best_and_plain, remedies, steps};
use serde_json::Value;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit;
use storescope_model::result::losses::LossKind;
use storescope_model::result::plan::Plan;

const SEGMENT: &str = "t-0/00000000000000000000.log";
const INDEX: &str = "t-0/00000000000000000000.index";

/// Returns bytes that do not compress.
fn noise(seed: i64, length: usize) -> Vec<u8> {
    let next = |state: &u64| {
        Some(
            state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1),
        )
    };
    let states = std::iter::successors(Some(seed as u64 + 99), next).skip(2);
    states.take(length).map(|it| (it >> 56) as u8).collect()
}

fn data(offset: i64, value_bytes: usize) -> Vec<u8> {
    let record = Record {
        offset,
        timestamp: 1000 + offset,
        value: Some(noise(offset, value_bytes)),
        ..Record::default()
    };
    encode_batch(&BatchHeaderFields::PLAIN, &[record])
}

fn marker(offset: i64, padding: usize) -> Vec<u8> {
    let fields = BatchHeaderFields {
        attributes: 0x30,
        producer_id: 7,
        producer_epoch: 0,
        ..BatchHeaderFields::PLAIN
    };
    let record = Record {
        offset,
        timestamp: 1000,
        key: Some(vec![0, 0, 0, 1]),
        value: Some(vec![0; 6 + padding]),
    };
    encode_batch(&fields, &[record])
}

fn message(magic: u8, offset: i64, key: &[u8], value: Option<&[u8]>) -> Vec<u8> {
    let mut body = vec![magic, 0];
    if magic == 1 {
        body.extend((1000 + offset).to_be_bytes());
    }
    for field in [Some(key), value] {
        body.extend(field.map_or(-1, |it| it.len() as i32).to_be_bytes());
        body.extend(field.unwrap_or_default());
    }
    let (length, crc) = (body.len() as u32 + 4, crc32fast::hash(&body));
    let fields = [length.to_be_bytes(), crc.to_be_bytes()].concat();
    [&offset.to_be_bytes()[..], &fields, &body].concat()
}

/// Returns the filler that earlier releases wrote over `size` bytes at one offset.
fn outdated_filler(offset: i64, size: usize, epoch: i32) -> Vec<u8> {
    let mut batch = data(offset, size);
    batch.truncate(size);
    batch[12..16].copy_from_slice(&epoch.to_be_bytes());
    batch[27..43].fill(0xff);
    batch[57..61].fill(0);
    sealed(batch)
}

fn batches(mut log: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let length = u32::from_be_bytes(log.get(8..12)?.try_into().unwrap());
        log.split_off(..12 + length as usize)
    })
}

fn records_of(batch: &[u8]) -> Vec<Value> {
    let mut lines = dump_of(batch);
    assert_eq!(lines[1]["valid"], true);
    assert!(
        lines.iter().all(|line| line["error"].is_null()),
        "{lines:?}"
    );
    lines.retain(|line| line["t"] == "rec");
    lines
}

fn records(log: &[u8]) -> Vec<Value> {
    batches(log).flat_map(records_of).collect()
}

/// Asserts that a log has only batches that every client and every follower accepts.
fn assert_portable(log: &[u8]) {
    assert_eq!(batches(log).map(<[u8]>::len).sum::<usize>(), log.len());
    let mut previous = -1;
    for batch in batches(log) {
        let offset = i64::from_be_bytes(batch[..8].try_into().unwrap());
        assert!(offset > previous, "offset {offset} is repeated");
        previous = offset;
        if batch[16] == 2 {
            assert!(batch[12] < 0x80, "offset {offset} has no leader epoch");
            assert!(batch.len() == 61 || !records_of(batch).is_empty());
            assert!(batch.len() == 78 || batch[22] & 0x20 == 0);
        }
    }
}

fn store_of(log: Vec<u8>) -> Store {
    let mut store = Store::new("data");
    store.insert(StorePath::new(SEGMENT), Rc::new(log));
    store.insert(StorePath::new(INDEX), Rc::new(Vec::new()));
    store
}

fn best_plan(log: &[u8], release: &str) -> Plan {
    let options = RecoveryOptions {
        release: Some(format!("kafka-{release}")),
        ..RecoveryOptions::default()
    };
    best_and_plain(&store_of(log.to_vec()), &options).0
}

/// Repairs a log, and asserts that the result has exactly the records of `intact`.
fn repaired(log: &[u8], intact: &[u8], release: &str) -> Vec<u8> {
    let plan = best_plan(log, release);
    let store = edit::apply(&store_of(log.to_vec()), &steps(&plan)).unwrap();
    assert!(store.get(&StorePath::new(INDEX)).is_none(), "{plan:?}");
    let file = store.get(&StorePath::new(SEGMENT)).unwrap();
    let mut result = vec![0; file.size() as usize];
    file.read_exact_at(0, &mut result).unwrap();
    assert_portable(&result);
    assert!(records(&result) == records(intact));
    let again = best_plan(&result, release);
    assert!(again.is_unrepaired(), "{again:?}");
    assert_eq!(again.expect.lost(), Some(0));
    result
}

/// Repairs `before`, a hole of `size` zeros, and `after`.
fn with_hole(before: &[u8], size: usize, after: &[u8], release: &str) -> Vec<u8> {
    let log = [before, &vec![0; size], after].concat();
    repaired(&log, &[before, after].concat(), release)
}

#[test]
fn a_hole_of_any_size_is_covered_by_the_next_batch() {
    let (before, last) = (data(0, 50), data(6, 50));
    let after = [data(5, 50), last.clone()].concat();
    for size in [61, 62, 68, 78, 83, 124, 125, 4096, 65_001, 200_000] {
        let result = with_hole(&before, size, &after, "3.9.2");
        assert_eq!(result.len(), before.len() + size + after.len());
        assert!(result.starts_with(&before) && result.ends_with(&last));
    }
}

#[test]
fn a_large_hole_is_spread_over_batches_that_a_follower_accepts() {
    let after: Vec<u8> = (9..14).flat_map(|offset| data(offset, 900)).collect();
    let result = with_hole(&data(0, 50), 2_500_000, &after, "3.9.2");
    let sizes: Vec<usize> = batches(&result).map(<[u8]>::len).collect();
    assert_eq!(sizes[1..3], [1_000_000; 2]);
    assert_eq!(result.len(), data(0, 50).len() + 2_500_000 + after.len());

    let result = with_hole(&data(0, 50), 2_500_000, &data(9, 900), "3.9.2");
    assert_eq!(result.len(), data(0, 50).len() + 1_000_000);
}

#[test]
fn a_hole_may_begin_the_log_or_have_no_offset() {
    with_hole(&[], 300, &[data(3, 9), data(4, 9)].concat(), "3.9.2");
    with_hole(
        &data(0, 9),
        300,
        &[data(1, 9), data(2, 9)].concat(),
        "3.9.2",
    );
}

#[test]
fn markers_move_up_unchanged_and_holes_join() {
    for size in [70, 500] {
        let after = [marker(4, 0), data(5, 50)].concat();
        with_hole(&data(0, 50), size, &after, "3.9.2");
        let log = [data(0, 9), outdated_filler(1, size, 0), marker(4, 0)].concat();
        repaired(&log, &[data(0, 9), marker(4, 0)].concat(), "3.9.2");
        let hole = vec![0; size];
        let parts = [data(0, 9), marker(2, 0), data(4, 9)];
        repaired(&parts.join(&hole[..]), &parts.concat(), "3.9.2");
    }
}

/// Returns the first record of a transaction of the producer that [`marker`] names.
fn transactional(offset: i64) -> Vec<u8> {
    let mut batch = data(offset, 50);
    batch[22] = 0x10;
    batch[43..57].fill(0);
    batch[50] = 7;
    sealed(batch)
}

/// Returns the offsets and kinds of what stays lost after the repair, which must write a
/// marker at offset 1. The transaction index shows that the first transaction was aborted.
fn lost_beside_marker(hole_bytes: usize, next: i64) -> Vec<(i64, LossKind)> {
    let log = [
        transactional(0),
        vec![0; hole_bytes],
        transactional(next),
        marker(next + 1, 0),
    ];
    let mut store = store_of(log.concat());
    let aborted = [7, 0, next - 1, next].map(i64::to_be_bytes).concat();
    let index = StorePath::new("t-0/00000000000000000000.txnindex");
    store.insert(index, Rc::new([vec![0; 2], aborted].concat()));
    let options = RecoveryOptions {
        release: Some("kafka-3.9.2".to_owned()),
        ..RecoveryOptions::default()
    };
    let repaired = edit::apply(&store, &steps(&best_and_plain(&store, &options).0)).unwrap();
    let mut written = [0; 78];
    let segment = repaired.get(&StorePath::new(SEGMENT)).unwrap();
    segment
        .read_exact_at(log[0].len() as u64, &mut written)
        .unwrap();
    let record = &records_of(&written)[0];
    assert_eq!(
        (written[22], &record["off"], &record["ts"]),
        (0x30, &1.into(), &1000.into())
    );

    let startup = operations::recover(&repaired, &options, false, &mut drop).unwrap();
    let mut lost = Vec::new();
    operations::losses(
        &store,
        &startup,
        &options,
        &mut |loss| lost.push(loss),
        &mut drop,
    )
    .unwrap();
    Vec::from_iter(
        lost.iter()
            .map(|loss| (loss.slot.offset(), loss.kind.unwrap())),
    )
}

#[test]
fn an_offset_that_a_marker_takes_is_lost_as_what_it_held() {
    use LossKind::{Aborted, Internal};
    let expected = [(1, Aborted), (2, Aborted), (3, Internal)];
    assert_eq!(lost_beside_marker(300, 4), expected);
    assert_eq!(lost_beside_marker(300, 2), [(1, Internal)]);
    assert_eq!(lost_beside_marker(78, 2), []);
}

#[test]
fn old_message_formats_get_a_wrapper_and_no_invented_message() {
    for (magic, release) in [(0, "0.8.2.2"), (1, "0.10.2.2"), (1, "3.9.2")] {
        let at = |offset| message(magic, offset, b"k", Some(&noise(offset, 4)));
        let after: Vec<u8> = (2..40).flat_map(at).collect();
        for size in [26 + 8 * usize::from(magic), 60, 500] {
            let result = with_hole(&at(0), size, &after, release);
            assert_eq!(result.len(), at(0).len() + size + after.len());
        }
    }
}

#[test]
fn every_filler_of_an_earlier_release_is_replaced() {
    let mut long_marker = marker(1, 47);
    long_marker[61] |= 0x80;
    long_marker.insert(62, 0);
    let two = [outdated_filler(1, 300, 0), outdated_filler(2, 300, 0)].concat();
    for (filler, remains) in [
        (outdated_filler(1, 78, 0), vec![]),
        (outdated_filler(1, 5000, -1), vec![]),
        (outdated_filler(0, 300, -1), vec![]),
        (two, vec![]),
        (message(0, 0, &[7; 20], None), vec![]),
        (sealed(long_marker), marker(1, 0)),
    ] {
        let log = [data(0, 9), filler, data(3, 9)].concat();
        let plan = best_plan(&log, "3.9.2");
        assert_eq!(remedies(&plan), ["fillers-replaced"]);
        assert_eq!(plan.expect.lost(), Some(0));
        repaired(&log, &[data(0, 9), remains, data(3, 9)].concat(), "3.9.2");
    }
}

#[test]
fn an_old_filler_is_replaced_together_with_new_damage_before_it() {
    let log = [
        data(0, 9),
        vec![0; 200],
        outdated_filler(2, 99, 0),
        data(3, 9),
    ];
    repaired(&log.concat(), &[data(0, 9), data(3, 9)].concat(), "3.9.2");
}

#[test]
fn a_filler_at_the_end_of_the_log_keeps_the_end_offset() {
    let log = [data(0, 9), outdated_filler(1, 70, 0)].concat();
    let result = repaired(&log, &data(0, 9), "3.9.2");
    assert_eq!(batches(&result).last().unwrap()[..8], 1i64.to_be_bytes());
}

#[test]
fn padding_keeps_no_destroyed_byte() {
    let (before, after) = (data(0, 50), data(5, 50));
    let log = [&before[..], &b"secret".repeat(20_000), &after].concat();
    let result = repaired(&log, &[before, after].concat(), "3.9.2");
    assert!(!result.windows(6).any(|bytes| bytes == b"secret"));
}

/// More than 1,000 batches, or more than 16 MiB, are too many to move up.
#[test]
fn an_old_version_gets_small_padding_or_a_warning_or_a_higher_limit() {
    for (batches, size, warns, raises) in [
        (9, 2000, false, false),
        (1100, 2000, true, false),
        (21, 999_000, true, true),
    ] {
        let mut log: Vec<u8> = (0..batches).flat_map(|offset| data(offset, size)).collect();
        log[size + 200..2 * size].fill(0);
        let plan = best_plan(&log, "2.5.1");
        assert_eq!(plan.expect.lost(), Some(1));
        let has_note = plan
            .notes
            .iter()
            .any(|note| note.id == "plan-padding-limit");
        let has_setting = plan.steps().any(|step| step.path().is_none());
        assert_eq!((has_note, has_setting), (warns, raises), "{batches}");
    }
}
