//! How often a command passes over a log that does not fit in the cache, by the kernel's count of
//! bytes read. No call names a version.

use crate::store::browser_cache::through_the_cache;
use crate::store::reads::mib_read;
use crate::support::incidents::{LOG, incident, overwrite};
use std::fs::{self, File};
use std::io::{BufWriter, Write};
use std::path::Path;
use std::rc::Rc;
use storescope_bytes::store::cache::Cache;
use storescope_bytes::store::{StorePath, disk};
use storescope_engine::Analysis;

const LOG_MIB: u64 = 128;
pub const QUEUES: u64 = 8;

fn assert_passes(store: &Path, commands: &[&str], limit: f64) {
    for command in commands {
        let passes = mib_read(command, store) as f64 / LOG_MIB as f64;
        assert!(passes <= limit, "{command}: {passes:.2} passes");
    }
}

/// The fields in which the tests' RocketMQ messages differ.
pub struct Message {
    pub topic: &'static str,
    pub queue: u32,
    pub queue_offset: u64,
    pub log_offset: u64,
    pub sys_flag: u32,
    pub time: u64,
    pub body: Vec<u8>,
    pub properties: String,
}

impl Message {
    pub fn numbered(number: u64, log_offset: u64) -> Self {
        Self {
            topic: "Orders",
            queue: (number % QUEUES) as u32,
            queue_offset: number / QUEUES,
            log_offset,
            sys_flag: 0,
            time: 1_798_200_000_000 + number,
            body: number.to_be_bytes().repeat(106),
            properties: format!("KEYS\x01k{number:09}\x02UNIQ_KEY\x01{number:032X}\x02"),
        }
    }

    pub fn encode(&self) -> Vec<u8> {
        let Self {
            body, properties, ..
        } = self;
        let size = 91 + self.topic.len() + body.len() + properties.len();
        let time = self.time.to_be_bytes();
        let host = [127, 0, 0, 1, 0, 0, 42, 159];
        [
            &(size as u32).to_be_bytes()[..],
            &0xdaa3_20a7u32.to_be_bytes(),
            &(crc32fast::hash(body) & 0x7fff_ffff).to_be_bytes(),
            &self.queue.to_be_bytes(),
            &[0; 4],
            &self.queue_offset.to_be_bytes(),
            &self.log_offset.to_be_bytes(),
            &self.sys_flag.to_be_bytes(),
            &time,
            &host,
            &time,
            &host,
            &[0; 12],
            &(body.len() as u32).to_be_bytes(),
            body,
            &[self.topic.len() as u8],
            self.topic.as_bytes(),
            &(properties.len() as u16).to_be_bytes(),
            properties.as_bytes(),
        ]
        .concat()
    }
}

/// Writes a store as `kill -9` leaves it, with default file sizes and no index.
fn write_rocketmq_store(store: &Path) {
    let create = |path: &str, size| {
        let path = store.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        let file = File::create(path).unwrap();
        file.set_len(size).unwrap();
        BufWriter::new(file)
    };
    let mut log = create(LOG, 1 << 30);
    let queue = |id| create(&format!("consumequeue/Orders/{id}/{:020}", 0), 6_000_000);
    let mut queues: Vec<_> = (0..QUEUES).map(queue).collect();
    let (mut number, mut offset) = (0, 0u64);
    while offset < LOG_MIB << 20 {
        let message = Message::numbered(number, offset).encode();
        let entry = [&offset.to_be_bytes()[..], &message[..4], &[0; 8]].concat();
        log.write_all(&message).unwrap();
        queues[(number % QUEUES) as usize]
            .write_all(&entry)
            .unwrap();
        number += 1;
        offset += message.len() as u64;
    }
    create("abort", 0);
}

#[test]
fn a_rocketmq_log_is_read_once_and_once_more_for_an_export() {
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let store = folder.path();
    write_rocketmq_store(store);
    assert_passes(store, &["recover", "check"], 1.5);
    overwrite(&store.join(LOG), LOG_MIB << 19, &[0; 4096]);
    assert_passes(store, &["recover", "plan", "check"], 1.5);
    assert_passes(store, &["export"], 2.5);
    fs::remove_dir_all(store.join("consumequeue")).unwrap();
    fs::remove_file(store.join("abort")).unwrap();
    assert_passes(store, &["recover"], 1.5);
}

#[test]
fn a_kafka_log_is_read_once_and_once_more_for_its_lost_records() {
    let scratch = incident("kafka-killed-128-mib-segment");
    let files = walkdir::WalkDir::new(&scratch.store).into_iter();
    let files: Vec<_> = files.map(|entry| entry.unwrap().into_path()).collect();
    // Turn the zeros of the preallocated indexes into holes, so that only the log counts.
    for index in files
        .iter()
        .filter(|path| path.to_string_lossy().ends_with("index"))
    {
        let bytes = fs::read(index).unwrap();
        let used = bytes
            .iter()
            .rposition(|byte| *byte != 0)
            .map_or(0, |last| last + 1);
        let mut file = File::create(index).unwrap();
        file.write_all(&bytes[..used]).unwrap();
        file.set_len(bytes.len() as u64).unwrap();
    }
    assert_passes(&scratch.store, &["recover", "plan"], 1.5);
    let log = files
        .iter()
        .max_by_key(|path| path.metadata().unwrap().len());
    overwrite(log.unwrap(), 1 << 20, &[0; 4096]);
    assert_passes(&scratch.store, &["recover", "plan", "export"], 2.5);
}

/// After a crash, the file of the last index ends in zeros, and does not show where the last
/// batches of the segment begin.
#[test]
fn the_plans_do_not_read_the_active_segment_again() {
    let scratch = incident("kafka-killed-128-mib-segment");
    let (store, calls) = through_the_cache(&disk::open(&scratch.store, &mut drop).unwrap());
    let analysis = Analysis::from_files(store, &Default::default(), &mut drop).unwrap();
    analysis.startup(&mut drop).unwrap();
    let of_startup = calls.get();
    analysis.plans(&mut drop).unwrap();
    let of_plans = calls.get() - of_startup;
    assert!(of_plans <= 10, "{of_plans} reads");
}

#[test]
fn a_store_that_is_opened_again_keeps_the_cache_of_its_unchanged_files() {
    let folder = tempfile::tempdir().unwrap();
    let write = |name, len| fs::write(folder.path().join(name), vec![1; len]).unwrap();
    let list = || disk::open(folder.path(), &mut drop).unwrap();
    write("kept", 100_000);
    write("grown", 100_000);
    let mut earlier = list();
    Cache::wrap_store_files(&mut earlier);
    write("grown", 100_001);
    let mut later = list();
    later.reuse_cached_files(&earlier);
    let is_reused = |name| {
        let [then, now] = [&earlier, &later].map(|it| it.get(&StorePath::new(name)).unwrap());
        Rc::ptr_eq(then, now)
    };
    assert_eq!(["kept", "grown"].map(is_reused), [true, false]);
}
