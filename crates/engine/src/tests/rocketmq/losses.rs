//! storescope lists exactly the messages that consumers lose. The expected list comes from three
//! independent sources: the messages of the undamaged store, the damaged bytes, and the real
//! broker's queues after startup.
//!
//! `tests/cases/rocketmq/undamaged.txt.gz` has a line for each message after a
//! `= RELEASE SEED BASE` header: its topic, queue, queue offset, commit log offset and size, and
//! its body's offset, length and checksum.

use crate::operations;
use analysed::case::{Case, StoreFiles, gunzip};
use analysed::losses::lost_messages;
use analysed::{assert_none, case, cases, parallel_map, recovery_options, root, store_of};
use serde_json::Value;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::result::losses::Loss;

/// A message's topic, queue and offset.
type Name = (String, i64, i64);

struct Message {
    name: Name,
    offset: usize,
    size: usize,
    body: usize,
    body_len: usize,
    body_crc: u32,
}

/// Identifies a case's undamaged store by version, seed and kind.
type Base = (String, String, String);

fn undamaged() -> BTreeMap<Base, Vec<Message>> {
    let path = root().join("tests/cases/rocketmq/undamaged.txt.gz");
    let text = String::from_utf8(gunzip(&path)).unwrap();
    let mut bases: BTreeMap<Base, Vec<Message>> = BTreeMap::new();
    let mut now: Vec<Base> = Vec::new();
    let mut in_head = false;
    for line in text.lines() {
        let words: Vec<&str> = line.split(' ').collect();
        if let ["=", release, seed, kind] = words[..] {
            if !in_head {
                now.clear();
            }
            in_head = true;
            now.push((release.to_owned(), seed.to_owned(), kind.to_owned()));
            continue;
        }
        in_head = false;
        let number = |at: usize| words[at].parse::<usize>().unwrap();
        for base in &now {
            bases.entry(base.clone()).or_default().push(Message {
                name: (words[0].to_owned(), number(1) as i64, number(2) as i64),
                offset: number(3),
                size: number(4),
                body: number(5),
                body_len: number(6),
                body_crc: number(7) as u32,
            });
        }
    }
    bases
}

/// How much of a message remains in a damaged store.
#[derive(PartialEq)]
enum Remains {
    Nothing,
    /// Only the size and the magic code remain.
    Head,
    AsStored,
}

/// Returns the commit log files by base offset.
fn log_of(store: &StoreFiles) -> BTreeMap<usize, &[u8]> {
    let files = store.files.iter().filter_map(|(path, bytes)| {
        let start = path.strip_prefix("commitlog/")?.parse().ok()?;
        Some((start, bytes.as_slice()))
    });
    files.collect()
}

fn remains_of(log: &BTreeMap<usize, &[u8]>, message: &Message) -> Remains {
    let Some((start, file)) = log.range(..=message.offset).next_back() else {
        return Remains::Nothing;
    };
    let record = file.get(message.offset - start..).unwrap_or(&[]);
    let int = |at: usize| {
        let four = record.get(at..at + 4)?;
        Some(u32::from_be_bytes(four.try_into().unwrap()) as usize)
    };
    let is_message = matches!(int(4), Some(0xdaa3_20a7 | 0xdaa3_20ab));
    if int(0) != Some(message.size) || !is_message {
        return Remains::Nothing;
    }
    let body = record.get(message.body..message.body + message.body_len);
    let is_whole = record.len() >= message.size
        && int(message.body - 4) == Some(message.body_len)
        && body.is_some_and(|body| body.is_empty() || rocketmq_crc32(body) == message.body_crc);
    // Recovery accepts zeroed properties. Unless the keys survive, no application finds the
    // message.
    let rest = record
        .get(message.body + message.body_len..message.size)
        .unwrap_or(&[]);
    let properties = rest.get(3 + message.name.0.len()..).unwrap_or(&[]);
    let is_keys = |pair: &[u8]| pair.starts_with(b"KEYS\x01") && !pair.contains(&0);
    let has_lost_keys =
        properties.ends_with(&[0]) && !properties.split(|byte| *byte == 2).any(is_keys);
    if is_whole && !has_lost_keys {
        Remains::AsStored
    } else {
        Remains::Head
    }
}

/// Returns the topic, queue and commit log offset of each queue entry before startup.
fn queue_entries_of(store: &StoreFiles) -> BTreeSet<Name> {
    let mut units = BTreeSet::new();
    for (path, bytes) in &store.files {
        let parts: Vec<&str> = path.split('/').collect();
        let ["consumequeue", topic, queue, _] = parts[..] else {
            continue;
        };
        for unit in bytes.as_chunks::<20>().0 {
            let offset = i64::from_be_bytes(unit[..8].try_into().unwrap());
            let size = i32::from_be_bytes(unit[8..12].try_into().unwrap());
            if size > 0 && size != i32::MAX {
                units.insert((topic.to_owned(), queue.parse().unwrap_or(-1), offset));
            }
        }
    }
    units
}

/// Returns the topic, queue and commit log offset of each queue entry in the real broker after
/// startup.
fn reached(golden: &Value) -> BTreeSet<Name> {
    let of = |member: &str| match &golden["afterReput"][member] {
        Value::Null => &golden["afterLoad"][member],
        same if same == "same" => &golden["afterLoad"][member],
        other => other,
    };
    let end = of("commitLog")["maxOffset"].as_i64().unwrap();
    let mut reached = BTreeSet::new();
    for queue in of("consumeQueues").as_array().unwrap() {
        let topic = queue["topic"].as_str().unwrap();
        for unit in queue["units"].as_array().unwrap() {
            let (offset, size) = (unit[0].as_i64().unwrap(), unit[1].as_i64().unwrap());
            if size > 0 && size != i64::from(i32::MAX) && offset + size <= end {
                reached.insert((topic.to_owned(), queue["queueId"].as_i64().unwrap(), offset));
            }
        }
    }
    reached
}

fn lost(case: &Case, store: &StoreFiles, messages: &[Message]) -> BTreeSet<Name> {
    let (log, units, reached) = (
        log_of(store),
        queue_entries_of(store),
        reached(&case.golden),
    );
    let log_start = log.keys().next().copied().unwrap_or(0);
    let mut lost = Vec::new();
    let mut last_known: BTreeMap<(&str, i64), i64> = BTreeMap::new();
    for message in messages {
        let (topic, queue, offset) = &message.name;
        let place = (topic.clone(), *queue, message.offset as i64);
        let stands = remains_of(&log, message);
        if stands != Remains::Nothing || units.contains(&place) {
            let last = last_known.entry((topic, *queue)).or_insert(-1);
            *last = (*last).max(*offset);
        }
        let is_served = stands == Remains::AsStored && reached.contains(&place);
        if message.offset >= log_start && !is_served {
            lost.push(&message.name);
        }
    }
    // Messages after the last one that left a trace cannot be counted.
    let is_told = |(topic, queue, offset): &&Name| {
        last_known
            .get(&(topic.as_str(), *queue))
            .is_some_and(|last| offset <= last)
    };
    lost.into_iter().filter(is_told).cloned().collect()
}

/// This case's log files overlap, so it is undefined which bytes belong to a message.
const OVERLAPS: &str = "clean-log-name-off-grid";

#[test]
fn each_lost_message_is_named_and_no_other_and_the_headline_counts_them() {
    let undamaged = undamaged();
    let known = |case: &Case| {
        let about = case.about();
        let base = (
            case.release.clone(),
            about["baseSeed"].to_string(),
            about["base"].as_str()?.to_owned(),
        );
        undamaged.get(&base)
    };
    let mut cases = cases();
    cases.retain(|case| {
        let is_ready = case.starts() && case.golden["afterLoad"].is_object();
        is_ready && known(case).is_some() && case.name != OVERLAPS
    });
    assert!(cases.len() > 400, "{}", cases.len());
    let found = parallel_map(&cases, |case| {
        let files = case.store();
        let wanted = known(case).map(|messages| lost(case, &files, messages))?;
        let (store, asked) = (store_of(files), recovery_options(case));
        let listed = lost_messages(&store, &asked).into_iter();
        let name = |loss: Loss| {
            (
                loss.topic,
                i64::from(loss.slot.queue_number()),
                loss.slot.offset(),
            )
        };
        let listed: BTreeSet<Name> = listed.map(name).collect();
        let missed: Vec<_> = wanted.difference(&listed).take(3).collect();
        let invented: Vec<_> = listed.difference(&wanted).take(3).collect();
        let differs = !missed.is_empty() || !invented.is_empty();
        differs.then(|| format!("missed {missed:?}, and not lost are {invented:?}"))
    });
    assert_none(cases.iter().map(Case::label), found);
}

/// The name of a queue file can imply an arbitrarily large gap, also before the first entry.
#[test]
fn a_queue_file_with_a_damaged_name_costs_no_more_than_its_bytes() {
    let case = case("crash-lag");
    let plain = case.store();
    let units = plain.files["consumequeue/TopicA/0/00000000000000000000"].clone();
    for name in ["-9223372036854775808", "-4096", "09223372036854771712"] {
        let mut store = plain.clone();
        let path = format!("consumequeue/TopicA/0/{name}");
        store.files.insert(path, units.clone());
        let lost = lost_messages(&store_of(store), &recovery_options(&case));
        assert!(lost.len() < 1000, "{name}: {}", lost.len());
    }
}

/// A file that counts how often it is read.
struct WatchedFile(Rc<dyn ReadAt>, Rc<Cell<u32>>);

impl ReadAt for WatchedFile {
    fn size(&self) -> u64 {
        self.0.size()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.1.set(self.1.get() + 1);
        self.0.read_exact_at(offset, buf)
    }
}

/// The assessment of a large log leaves out the old files that startup does not affect. The queues
/// still point into them.
#[test]
fn a_log_file_that_is_left_out_of_the_search_is_not_read() {
    let case = case("crash-crc-last-file");
    let (mut store, options) = (store_of(case.store()), recovery_options(&case));
    let (oldest, reads) = (
        StorePath::new("commitlog/00000000000000000000"),
        Rc::default(),
    );
    let file = store.get(&oldest).unwrap().clone();
    store.insert(
        oldest.clone(),
        Rc::new(WatchedFile(file, Rc::clone(&reads))),
    );
    let started = operations::recover(&store, &options, false, &mut drop).unwrap();
    let losses_in = |store: &Store| {
        let mut lost = Vec::new();
        operations::losses(
            store,
            &started,
            &options,
            &mut |loss| lost.push(loss),
            &mut drop,
        )
        .unwrap();
        lost
    };
    let all = losses_in(&store);
    assert!(!all.is_empty());

    store.remove(&oldest);
    reads.set(0);
    assert_eq!(losses_in(&store), all);
    assert_eq!(reads.get(), 0);
}
