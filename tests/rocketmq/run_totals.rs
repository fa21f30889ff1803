//! A RocketMQ scan skips runs of ordinary records by their totals. A store without a cache has no
//! totals, so it gives the expected results.

use crate::store::passes::{Message, QUEUES};
use crate::support::incidents::LOG;
use crate::support::plans::plans_of;
use fastrand::Rng;
use rayon::prelude::*;
use serde_json::{Value, json};
use std::cell::Cell;
use std::rc::Rc;
use storescope_bytes::store::FileMemo;
use storescope_bytes::store::stripes::{ScanTask, StripeResults};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_engine::input;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};

const LOG_BYTES: usize = 8 << 20;
const QUEUE_BYTES: usize = 4000;
const MESSAGES: u64 = 900;

/// The hashes of the tags `tag` and `d`.
const TAG_HASH: i64 = 114_586;
const OP_TAG_HASH: i64 = 100;
const OP_QUEUE: usize = 0;
const DELAY_QUEUE: usize = 1;

fn topic_of(queue: usize) -> &'static str {
    match queue {
        OP_QUEUE => "RMQ_SYS_TRANS_OP_HALF_TOPIC",
        DELAY_QUEUE => "SCHEDULE_TOPIC_XXXX",
        _ => "Orders",
    }
}

/// Builds a crashed store with one oddity at each of `odd_messages`.
fn store_with_oddities(odd_messages: &[u64], rng: &mut Rng) -> Store {
    let mut log = Vec::new();
    let mut queues = vec![Vec::new(); QUEUES as usize];
    for number in 0..MESSAGES {
        let oddity = odd_messages.contains(&number).then(|| rng.u8(..14));
        let mut message = Message::numbered(number, log.len() as u64);
        message.body = message.body.repeat(10);
        message.properties += &"TAGS\x01tag\x02".repeat(rng.usize(..2));
        message.topic = topic_of(message.queue as usize);
        match message.queue as usize {
            OP_QUEUE => message.properties = "TAGS\x01d\x02".into(),
            DELAY_QUEUE => message.properties += "DELAY\x012\x02",
            _ => {}
        }
        match oddity {
            Some(0) => message.time -= 60_000,
            Some(1) => message.time += 1 << 42,
            Some(2) => message.queue_offset += 3,
            Some(3) => message.log_offset ^= 1 << 21,
            Some(4) => message.sys_flag = rng.u32(1..4) << 2,
            Some(5) => message.properties.clear(),
            Some(6) => message.properties = "UNIQ_KEY\x01A\x02\0\0".into(),
            _ => {}
        }
        let mut record = message.encode();
        let offset = log.len() as u64;
        let tags_code = TAG_HASH * i64::from(message.properties.contains("TAGS\x01tag"))
            + OP_TAG_HASH * i64::from(message.properties.contains("TAGS\x01d"));
        let mut entry = [
            &offset.to_be_bytes()[..],
            &record[..4],
            &tags_code.to_be_bytes(),
        ]
        .concat();
        match oddity {
            Some(7) => record[200] ^= 1,
            Some(8) => record.fill(0),
            Some(9) => record[15] ^= 1,
            Some(10) => entry.fill(0),
            Some(11) => entry.clear(),
            Some(12) => entry[7] ^= 1,
            Some(13) => entry[11] ^= 1,
            _ => {}
        }
        log.extend(record);
        queues[message.queue as usize].extend(entry);
    }
    let mut store = Store::new("store");
    let mut insert = |path: &str, mut bytes: Vec<u8>, size| {
        bytes.resize(size, 0);
        store.insert(StorePath::new(path), Rc::new(bytes));
    };
    insert(LOG, log, LOG_BYTES);
    insert("abort", Vec::new(), 0);
    for (id, queue) in queues.into_iter().enumerate() {
        insert(
            &format!("consumequeue/{}/{id}/{:020}", topic_of(id), 0),
            queue,
            QUEUE_BYTES,
        );
    }
    store
}

fn trial_options(version: &str, index_entries: u32) -> RecoveryOptions {
    let settings = [("maxHashSlotNum", 100), ("maxIndexNum", index_entries)];
    RecoveryOptions {
        release: Some(format!("rocketmq-{version}")),
        settings: settings
            .map(|(name, value)| (name.into(), value.to_string()))
            .into(),
        is_trial: true,
        ..RecoveryOptions::default()
    }
}

fn with_cache(store: Store) -> Store {
    input::open(store).store
}

fn start(store: &Store, options: &RecoveryOptions) -> RecoveryResult {
    crate::support::recover(store, options)
}

/// Returns the outcome, the losses and the checksums of the files of a startup.
fn describe(store: &Store, started: &RecoveryResult, options: &RecoveryOptions) -> Value {
    let mut losses = Vec::new();
    let count = input::SUPPORTED.losses(
        store,
        started,
        options,
        &mut |loss| losses.push(loss),
        &mut drop,
    );
    let after = started.stages.last().unwrap().after.to_store();
    let checksum = |file: &dyn ReadAt| {
        let mut bytes = vec![0; file.size().min(1 << 20) as usize];
        file.read_exact_at(0, &mut bytes).unwrap();
        crc32fast::hash(&bytes)
    };
    let files: Vec<_> = after.files().map(|(_, file)| checksum(file)).collect();
    json!([started.outcome, count.unwrap(), losses, files])
}

#[test]
fn trials_have_the_same_results_with_and_without_totals() {
    (0..48).into_par_iter().for_each(|seed| {
        let mut rng = Rng::with_seed(seed);
        let odd_messages: Vec<_> = (0..seed % 4).map(|_| rng.u64(..MESSAGES)).collect();
        let mut plain = store_with_oddities(&odd_messages, &mut rng);
        if seed % 5 == 0 {
            plain.remove(&StorePath::new("abort"));
        }
        let cached = with_cache(plain.clone());
        let version = rng
            .choice(["4.4.0", "4.9.3", "5.1.4", "5.3.3", "5.5.0"])
            .unwrap();
        let mut options = trial_options(version, rng.u32(500..5000));
        if seed % 7 == 0 {
            options
                .settings
                .insert("messageIndexEnable".into(), "false".into());
        }
        let [expected, actual] = [plain, cached].map(|store| {
            let first = start(&store, &options);
            let plans = plans_of(&store, &options);
            let trial = start(&store, &options);
            let mut crashed = first.stages.last().unwrap().after.to_store();
            crashed.insert(StorePath::new("abort"), Rc::new(Vec::new()));
            let second = start(&crashed, &options);
            let startups = [trial, second].map(|started| describe(&store, &started, &options));
            json!([plans, startups])
        });
        assert!(actual == expected, "seed {seed}:\n{actual}\n{expected}");
    });
}

/// Adds the index file that `version` writes, after flipping a bit in the key hash of some entries.
fn add_index(store: &mut Store, version: &str, damaged_entries: &[usize]) {
    let started = start(store, &trial_options(version, 5000));
    let after = started.stages.last().unwrap().after.to_store();
    let index = after.get(&StorePath::new("index/<new-1>")).unwrap();
    let mut bytes = vec![0; index.size() as usize];
    index.read_exact_at(0, &mut bytes).unwrap();
    for number in damaged_entries {
        bytes[40 + 100 * 4 + number * 20] ^= 1;
    }
    store.insert(StorePath::new("index/20261225120000000"), Rc::new(bytes));
}

#[test]
fn a_destroyed_index_is_rebuilt_and_compared_as_it_is_without_totals() {
    for (writer, reader) in [("4.9.3", "4.9.3"), ("4.9.3", "5.5.0"), ("5.5.0", "5.5.0")] {
        let mut plain = store_with_oddities(&[], &mut Rng::with_seed(0));
        add_index(&mut plain, writer, &[1, 700, 701, 1400]);
        let options = RecoveryOptions {
            is_trial: false,
            ..trial_options(reader, 5000)
        };
        let [expected, actual] = [plain.clone(), with_cache(plain)].map(|store| {
            let started = start(&store, &options);
            assert_eq!(
                started.outcome.counts.index_entries_lost, 4,
                "{writer} {reader}"
            );
            describe(&store, &started, &options)
        });
        assert!(
            actual == expected,
            "{writer} {reader}:\n{actual}\n{expected}"
        );
    }
}

/// Counts the bytes of the records whose summaries are replayed.
struct ReplayCounter(Rc<dyn ReadAt>, Rc<Cell<u64>>);

impl ReadAt for ReplayCounter {
    fn size(&self) -> u64 {
        self.0.size()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.0.read_exact_at(offset, buf)
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let bytes = self.1.clone();
        let results = self.0.start_parallel_scan(task)?;
        Some(Box::new(results.inspect(move |records| {
            bytes.set(bytes.get() + records.stop - records.start);
        })))
    }

    fn memo(&self, range: &std::ops::Range<u64>) -> Option<&FileMemo> {
        self.0.memo(range)
    }
}

#[test]
fn a_trial_on_a_healthy_store_and_its_search_for_losses_skip_most_records() {
    let mut store = with_cache(store_with_oddities(&[], &mut Rng::with_seed(0)));
    let (path, replayed) = (StorePath::new(LOG), Rc::new(Cell::new(0)));
    let log = ReplayCounter(store.get(&path).unwrap().clone(), replayed.clone());
    store.insert(path, Rc::new(log));
    start(&store, &trial_options("4.9.3", 5000));
    let first = replayed.take();

    let options = trial_options("5.3.3", 5000);
    let trial = start(&store, &options);
    input::SUPPORTED
        .losses(&store, &trial, &options, &mut drop, &mut drop)
        .unwrap();
    assert!(replayed.get() < first / 4, "{replayed:?} of {first}");
}
