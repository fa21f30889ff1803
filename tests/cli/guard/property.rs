//! If a startup and its retention remove an intact record, `guard` has held, unless a rule excuses
//! it. The records are found by a search of the bytes that shares no code with storescope.
//!
//! `GUARD_SEEDS=FIRST..END` tries other seeds.

use super::*;
use crate::support::aged::aged;
use crate::support::incidents::overwrite;
use crate::support::scratch::list;
use fastrand::Rng;
use fixtures::sampling::step;
use rayon::prelude::*;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::ops::Range;
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;
use storescope_model::replay::trace::Mark;

/// Each aged store, and whether other nodes of its cluster are in sync.
const STORES: [(&str, bool); 8] = [
    ("kafka-deleted-topic", false),
    ("rocketmq-deleted-topic", false),
    ("kafka-retention", false),
    ("rocketmq-abandoned-group", false),
    ("kafka-lazy-index", false),
    ("rocketmq-stale-offset-no-queue", false),
    ("kafka-replicas-cleaner-n1", true),
    ("kafka-strays", false),
];

/// An intact RocketMQ message, or an intact Kafka batch.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Record {
    /// The partition, or `commitlog`.
    log: String,
    offset: i64,
    /// The producer of a transactional batch.
    producer: Option<i64>,
    /// For a marker, whether it aborts.
    aborts: Option<bool>,
}

fn number<const N: usize>(bytes: &[u8], at: usize) -> Option<i64> {
    let field: &[u8; N] = bytes.get(at..)?.first_chunk()?;
    Some(
        field
            .iter()
            .fold(0, |sum, byte| sum << 8 | i64::from(*byte)),
    )
}

/// Returns the message at the beginning of `bytes` and its size, if it is intact.
fn message_at(bytes: &[u8], offset: i64) -> Option<(Record, usize)> {
    let is_header = number::<4>(bytes, 4)? == 0xdaa3_20a7 && number::<8>(bytes, 28)? == offset;
    let bytes = bytes.get(..number::<4>(bytes, 0).filter(|_| is_header)? as usize)?;
    let body = bytes.get(88..88 + number::<4>(bytes, 84)? as usize)?;
    let topic_at = 88 + body.len();
    let properties_at = topic_at + 1 + number::<1>(bytes, topic_at)? as usize;
    let size = properties_at + 2 + number::<2>(bytes, properties_at)? as usize;
    let is_intact = i64::from(crc32fast::hash(body) & 0x7fff_ffff) == number::<4>(bytes, 8)?
        && size == bytes.len()
        // No checksum covers the properties, but zeros do not occur in them.
        && bytes.last() != Some(&0);
    let record = Record {
        log: "commitlog".to_owned(),
        offset,
        producer: None,
        aborts: None,
    };
    is_intact.then_some((record, size))
}

/// Returns the batch at the beginning of `bytes` and its size, if it is intact and has records.
fn batch_at(bytes: &[u8], log: &str) -> Option<(Record, usize)> {
    let length = number::<4>(bytes, 8).filter(|_| bytes.get(16) == Some(&2))?;
    let bytes = bytes.get(..12 + length as usize)?;
    let is_intact = i64::from(crc32c::crc32c(bytes.get(21..)?)) == number::<4>(bytes, 17)?;
    let attributes = number::<2>(bytes, 21)?;
    let record = Record {
        log: log.to_owned(),
        offset: number::<8>(bytes, 0)?,
        producer: number::<8>(bytes, 43).filter(|_| attributes & 0x10 != 0),
        aborts: (attributes & 0x20 != 0).then(|| bytes.get(69) == Some(&0)),
    };
    (is_intact && number::<4>(bytes, 57)? > 0).then_some((record, bytes.len()))
}

/// Tries every byte of every log file for the beginning of a record.
fn intact_records(store: &Store) -> BTreeSet<Record> {
    let mut records = BTreeSet::new();
    for (path, file) in store.files() {
        let folder = path.parent();
        let start = path.name().parse::<i64>().ok();
        let start = start.filter(|_| folder.name() == "commitlog");
        // In these stores, both kinds of folder belong to deleted topics or moved replicas.
        let is_retired = folder.name().ends_with("-delete") || folder.name().ends_with("-stray");
        if start.is_none() && !path.name().ends_with(".log") || is_retired {
            continue;
        }
        let log = folder.name().split('.').next().unwrap();
        let mut bytes = vec![0; file.size() as usize];
        file.read_exact_at(0, &mut bytes).unwrap();
        let mut at = 0;
        while at < bytes.len() {
            let found = match start {
                Some(start) => message_at(&bytes[at..], start + at as i64),
                None => batch_at(&bytes[at..], log),
            };
            at += found.as_ref().map_or(1, |(_, size)| *size);
            records.extend(found.map(|(record, _)| record));
        }
    }
    records
}

/// Returns the intact records of a store, and those that are left after startup and retention.
fn before_and_after(store: &Scratch) -> [BTreeSet<Record>; 2] {
    let option = |name| {
        let mut values = store.options.iter().skip_while(|it| *it != name);
        values.nth(1).cloned()
    };
    let conf = (store.options.iter()).find_map(|it| it.strip_prefix("--conf="));
    let conf = conf.and_then(|path| {
        storescope_engine::input::read_conf_with_broker(
            &StorePath::new(path),
            &fs::read(path).unwrap(),
        )
    });
    let options = RecoveryOptions {
        release: option("--broker"),
        at: option("--at").map(|time| time.parse().unwrap()),
        ..RecoveryOptions::default()
    };
    let options = options.with_config(conf.as_ref().map(|(_, conf)| conf));
    let analysis = Analysis::from_files(list(&store.store), &options, &mut drop).unwrap();
    let (recovery, outcome) = (analysis.startup(&mut drop), analysis.outcome(&mut drop));
    let (recovery, outcome) = (recovery.unwrap(), outcome.unwrap());
    let stage = recovery.stages.first();
    let mut files = stage.map_or(analysis.store().clone(), |stage| stage.after.to_store());
    // A broker that exits during its startup never runs retention.
    let expired = (outcome.files.iter()).filter(|it| it.goes.is_some() && !outcome.end.fails());
    expired.for_each(|file| files.remove(&file.path));
    // RocketMQ erases nothing, and writes its next message at this offset.
    let end = outcome.marks.get(&Mark::new("processOffset"));
    let end = end.and_then(|mark| mark.after).unwrap_or(i64::MAX);
    let mut after = intact_records(&files);
    after.retain(|record| record.log != "commitlog" || record.offset < end);
    [intact_records(analysis.store()), after]
}

/// Damages one file, and returns what was done. A log's last file is the likeliest.
fn add_fault(store: &Path, random: &mut Rng) -> String {
    let files = Vec::from_iter(times_of_files(store));
    let is_log = |path: &Path| {
        path.extension() == Some("log".as_ref()) || path.parent().unwrap().ends_with("commitlog")
    };
    let kind = random.u8(..8);
    let written = |path: &Path| fs::read(path).unwrap().iter().rposition(|byte| *byte != 0);
    let candidates = files.iter().filter(|(path, _)| {
        let name = path.file_name().unwrap().to_str().unwrap();
        path.is_file()
            && match kind {
                0..5 => is_log(path),
                5..7 if store.join("commitlog").exists() => is_log(path),
                5..7 => name.ends_with(".timeindex") && path.metadata().unwrap().len() < 1 << 20,
                _ => name.ends_with("checkpoint") && name != "bootstrap.checkpoint",
            }
            && written(path).is_some()
    });
    let mut candidates = Vec::from_iter(candidates);
    if kind < 3 {
        candidates.reverse();
        candidates.dedup_by_key(|(path, _)| path.parent().map(Path::to_owned));
    }
    let Some((path, modified)) = random.choice(&candidates) else {
        return add_fault(store, random);
    };
    let (at, length) = (
        random.usize(..=written(path).unwrap()),
        path.metadata().unwrap().len() as usize,
    );
    let change = random.u8(..3);
    match change {
        _ if !is_log(path) => overwrite(path, 0, &vec![0; length]),
        0 => overwrite(
            path,
            at as u64,
            &[fs::read(path).unwrap()[at] ^ 1 << random.u8(..8)],
        ),
        1 => overwrite(path, at as u64, &vec![0; 4096.min(length - at)]),
        _ => overwrite(path, at as u64, &vec![0; 512.min(length - at)]),
    }
    let file = File::options().write(true).open(path).unwrap();
    file.set_modified(*modified).unwrap();
    format!(
        "change {change} at {at} of {:?}",
        path.strip_prefix(store).unwrap()
    )
}

/// Returns true if the next marker of the batch's producer aborts it.
fn is_aborted(record: &Record, healthy: &BTreeSet<Record>) -> bool {
    let mut later = healthy.range(record..).filter(|it| it.log == record.log);
    let marker = later.find(|it| it.producer == record.producer && it.aborts.is_some());
    record.producer.is_some()
        && record.aborts.is_none()
        && marker.is_some_and(|it| it.aborts == Some(true))
}

/// Returns true for a marker of whose transaction no batch is left.
fn ends_nothing(record: &Record, after: &BTreeSet<Record>) -> bool {
    let mut earlier = after.range(..record).rev();
    let previous = earlier.find(|it| it.log == record.log && it.producer == record.producer);
    record.aborts.is_some() && previous.is_none_or(|it| it.aborts.is_some())
}

/// Returns whether records were gone, and whether the startup was held.
fn judge(seed: u64) -> (bool, bool) {
    let mut random = Rng::with_seed(seed);
    let (name, has_replicas) = STORES[seed as usize % STORES.len()];
    let store = aged(name, random.i64(0..3));
    let [healthy, kept_anyway] = before_and_after(&store);
    let faults = Vec::from_iter((0..2).map(|_| add_fault(&store.store, &mut random)));
    let [before, after] = before_and_after(&store);
    let copies = if has_replicas { "" } else { "--replicas 1" };
    let (status, log) = guard(&store, &format!("--check-replicas true {copies}"));
    // No checksum covers the offset of a batch, so damage can make it look like a new one.
    let gone = (before.difference(&after)).filter(|record| kept_anyway.contains(record));
    let gone = Vec::from_iter(gone);
    let mut files = times_of_files(&store.store).into_keys();
    let quorum = files.find(|path| path.ends_with("quorum-state"));
    let has_other_voters =
        quorum.is_some_and(|path| fs::read_to_string(path).unwrap().matches("voterId").count() > 1);
    let is_fetched_again = |record: &Record| {
        let mut later = after.range(record..).take_while(|it| it.log == record.log);
        let has_copy = has_replicas || has_other_voters && record.log == "__cluster_metadata-0";
        has_copy && later.next().is_none() && log.contains("confirmed that another node leads")
    };
    let is_unchecked = |record: &Record| {
        (log.lines()).any(|line| line.starts_with("warning:") && line.contains(&record.log))
    };
    let unexcused = (gone.iter())
        .filter(|it| !ends_nothing(it, &after))
        .find(|it| !is_aborted(it, &healthy) && !is_fetched_again(it) && !is_unchecked(it));
    assert!(
        status == HELD || unexcused.is_none(),
        "seed {seed}, {name}, {faults:?}: {unexcused:?} is gone after: {log}"
    );
    (!gone.is_empty(), status == HELD)
}

fn seeds() -> Range<u64> {
    let Ok(range) = std::env::var("GUARD_SEEDS") else {
        return 0..48 / step(3) as u64;
    };
    let (first, end) = range.split_once("..").unwrap();
    first.parse().unwrap()..end.parse().unwrap()
}

#[test]
fn no_intact_record_is_removed_without_a_hold_or_a_rule() {
    let results = Vec::from_par_iter(seeds().into_par_iter().map(judge));
    for result in [(true, true), (false, false)] {
        assert!(results.contains(&result), "{result:?} never occurs");
    }
}
