//! Keeps the benchmark's stores, and generates the synthetic ones. Unless a function says
//! otherwise, their messages have 1 KiB, and the broker has crashed without a checkpoint or
//! recovery point, so that recovery scans the entire log.

use super::files;
use crate::{Result, workspace};
use std::{
    fs::{self, File},
    io::{BufWriter, Read, Seek, SeekFrom, Write},
    path::{Path, PathBuf},
    process::Command,
    sync::LazyLock,
};

/// A generated store and its log files.
pub struct Store {
    pub folder: PathBuf,
    /// The commit log files or segments, sorted by path.
    pub log: Vec<PathBuf>,
}

impl Store {
    /// Finds the log files in the directories of `folder` whose names start with `prefix`.
    pub fn new(folder: PathBuf, prefix: &str) -> Result<Self> {
        let mut log = Vec::new();
        for directory in files(&folder)? {
            let name = directory.file_name().unwrap_or_default();
            if name.to_string_lossy().starts_with(prefix) {
                log.extend(files(&directory)?);
            }
        }
        log.retain(|file| {
            file.extension().is_none_or(|extension| extension == "log")
                && !file.ends_with("leader-epoch-checkpoint")
        });
        Ok(Self { folder, log })
    }

    /// Copies the store to the new folder `to`. The log files become hard links.
    pub fn copy_sharing_the_log(&self, to: &Path) -> Result<()> {
        workspace::run(Command::new("cp").arg("-alT").arg(&self.folder).arg(to))?;
        let mut folders = vec![self.folder.clone()];
        while let Some(folder) = folders.pop() {
            let (inner, mut files): (Vec<_>, _) =
                files(&folder)?.into_iter().partition(|it| it.is_dir());
            folders.extend(inner);
            files.retain(|file| !self.log.contains(file));
            if !files.is_empty() {
                let mut copy = Command::new("cp");
                copy.args(["-a", "--remove-destination"]).args(files);
                workspace::run(copy.arg(to.join(folder.strip_prefix(&self.folder)?)))?;
            }
        }
        Ok(())
    }
}

/// Returns the directory of a store, and calls `make` if it does not exist yet. The directory gets
/// its final name only when it is complete.
pub fn cached(name: &str, make: impl FnOnce(&Path) -> Result<()>) -> Result<PathBuf> {
    let folder = workspace::target_dir()?.join("bench").join(name);
    if !folder.exists() {
        eprintln!("generating the store {name}");
        let partial = folder.with_extension("partial");
        if partial.exists() {
            fs::remove_dir_all(&partial)?;
        }
        fs::create_dir_all(&partial)?;
        make(&partial)?;
        fs::rename(&partial, &folder)?;
    }
    Ok(folder)
}

/// Copies a directory tree, and keeps the holes of its preallocated files.
pub fn copy_tree(from: &Path, to: &Path) -> Result<()> {
    workspace::run(Command::new("cp").arg("-aT").args([from, to]))
}

const LOG_FILE: u64 = 1 << 30;
const MESSAGE: usize = 1024;
const QUEUES: u64 = 8;
const ENTRIES_PER_FILE: usize = 300_000;
const TOPIC: &str = "TopicBench";

/// Returns a RocketMQ store with `gib` commit log files and eight complete consume queues.
pub fn rocketmq(gib: u64) -> Result<Store> {
    let folder = cached(&format!("rocketmq-{gib}"), |folder| {
        fs::create_dir_all(folder.join("commitlog"))?;
        let mut queues: Vec<Vec<u8>> = vec![Vec::new(); QUEUES as usize];
        let mut number = 0;
        for file in 0..gib {
            let begin = file * LOG_FILE;
            let path = folder.join(format!("commitlog/{begin:020}"));
            let mut log = BufWriter::new(File::create(path)?);
            let mut offset = begin;
            while offset + MESSAGE as u64 + 8 <= begin + LOG_FILE {
                let location = Location::new(number, offset);
                log.write_all(&message(&location, MESSAGE))?;
                queues[location.queue as usize].extend(queue_entry(&location, MESSAGE));
                offset += MESSAGE as u64;
                number += 1;
            }
            let left = (begin + LOG_FILE - offset) as usize;
            let mut rest = blank(left);
            rest.resize(left, 0);
            log.write_all(&rest)?;
            log.flush()?;
        }
        for (queue, units) in queues.into_iter().enumerate() {
            let queue = folder.join(format!("consumequeue/{TOPIC}/{queue}"));
            fs::create_dir_all(&queue)?;
            for (no, units) in units.chunks(ENTRIES_PER_FILE * 20).enumerate() {
                let mut units = units.to_vec();
                units.resize(ENTRIES_PER_FILE * 20, 0);
                fs::write(
                    queue.join(format!("{:020}", no * ENTRIES_PER_FILE * 20)),
                    units,
                )?;
            }
        }
        fs::write(folder.join("abort"), "")?;
        Ok(())
    })?;
    Store::new(folder, "commitlog")
}

/// Returns a 1 GiB RocketMQ store whose second message is corrupt, so that recovery truncates all
/// the others.
pub fn rocketmq_corrupt() -> Result<Store> {
    let folder = cached("rocketmq-1-cut", |folder| {
        copy_tree(&rocketmq(1)?.folder, folder)?;
        let mut log = File::options()
            .write(true)
            .open(folder.join(format!("commitlog/{:020}", 0)))?;
        log.seek(SeekFrom::Start(1500))?;
        Ok(log.write_all(b"X")?)
    })?;
    Store::new(folder, "commitlog")
}

/// Returns a copy of `store` in which the page in the middle of the log is zeroed.
pub fn with_zeroed_page(store: &Store) -> Result<Store> {
    let middle = store
        .log
        .get(store.log.len() / 2)
        .ok_or("the store has no log")?;
    copy_with_zeroed_page(store, "zeroed", middle, fs::metadata(middle)?.len() / 2)
}

/// Returns a copy of `store` with a zeroed page in a file that recovery scans: the last one that
/// has data after its first quarter.
pub fn with_recent_zeroed_page(store: &Store) -> Result<Store> {
    for path in store.log.iter().rev() {
        let (mut file, mut bytes) = (File::open(path)?, Vec::new());
        let offset = file.seek(SeekFrom::Start(file.metadata()?.len() / 4))?;
        file.take(4096).read_to_end(&mut bytes)?;
        if bytes.iter().any(|byte| *byte != 0) {
            return copy_with_zeroed_page(store, "recently-zeroed", path, offset);
        }
    }
    Err("the store has no log".into())
}

fn copy_with_zeroed_page(store: &Store, suffix: &str, file: &Path, offset: u64) -> Result<Store> {
    let name = store.folder.file_name().unwrap_or_default();
    let folder = cached(&format!("{}-{suffix}", name.display()), |folder| {
        // The undamaged files are hard links.
        workspace::run(
            Command::new("cp")
                .arg("-alT")
                .arg(&store.folder)
                .arg(folder),
        )?;
        let damaged = folder.join(file.strip_prefix(&store.folder)?);
        fs::remove_file(&damaged)?;
        copy_tree(file, &damaged)?;
        zero_page(&damaged, offset.next_multiple_of(4096))
    })?;
    let mut log = Vec::new();
    for file in &store.log {
        log.push(folder.join(file.strip_prefix(&store.folder)?));
    }
    Ok(Store { folder, log })
}

/// Returns the store of a killed RocketMQ 5.3.3: 23 MB of messages in 2.5 GiB of files. One page in
/// the middle of the messages is zeroed.
pub fn incident() -> Result<PathBuf> {
    cached("incident", |folder| {
        let archive = workspace::root().join("tests/cases/incidents/rocketmq-5.3.3-killed.tar.zst");
        let tar = ruzstd::decoding::StreamingDecoder::new(File::open(archive)?)?;
        tar::Archive::new(tar).unpack(folder)?;
        zero_page(&folder.join(format!("commitlog/{:020}", 0)), 11 << 20)
    })
}

fn zero_page(path: &Path, offset: u64) -> Result<()> {
    let mut file = File::options().write(true).open(path)?;
    file.seek(SeekFrom::Start(offset))?;
    Ok(file.write_all(&[0; 4096])?)
}

fn preallocated(path: &Path, bytes: &[u8], size: u64) -> Result<()> {
    fs::create_dir_all(path.parent().ok_or("a file without a folder")?)?;
    let mut file = File::create(path)?;
    file.write_all(bytes)?;
    Ok(file.set_len(size)?)
}

/// Returns the path of a tar archive of `store`.
pub fn as_tar(store: &Path) -> Result<PathBuf> {
    let name = store.file_name().unwrap_or_default().to_string_lossy();
    let folder = cached(&format!("{name}-tar"), |folder| {
        let mut tar = tar::Builder::new(File::create(folder.join("store.tar"))?);
        tar.append_dir_all(&*name, store)?;
        Ok(tar.finish()?)
    })?;
    Ok(folder.join("store.tar"))
}

/// Returns a commit log that uses an eighth of its length on disk. Its 64 KiB messages have bodies
/// of zeros, which are holes in the files.
pub fn sparse_log(gib: u64) -> Result<PathBuf> {
    const MESSAGE: usize = 64 << 10;
    cached(&format!("sparse-{gib}"), |folder| {
        fs::create_dir_all(folder.join("commitlog"))?;
        let zeros = vec![0; body_len(MESSAGE)];
        let sum = crc32fast::hash(&zeros);
        for begin in (0..gib).map(|file| file * LOG_FILE) {
            let mut log = File::create(folder.join(format!("commitlog/{begin:020}")))?;
            log.set_len(LOG_FILE)?;
            let messages = LOG_FILE / MESSAGE as u64 - 1;
            for at in (0..messages).map(|message| message * MESSAGE as u64) {
                let number = begin / LOG_FILE * messages + at / MESSAGE as u64;
                let location = Location::new(number, begin + at);
                let (head, tail) = around_body(&location, MESSAGE, sum);
                log.seek(SeekFrom::Start(at))?;
                log.write_all(&head)?;
                log.seek(SeekFrom::Current(zeros.len() as i64))?;
                log.write_all(&tail)?;
            }
            log.seek(SeekFrom::Start(messages * MESSAGE as u64))?;
            log.write_all(&blank(MESSAGE))?;
        }
        fs::write(folder.join("abort"), "")?;
        Ok(())
    })
}

/// Returns a commit log with four million messages per GiB, and no queue files. Sizes and queues
/// (of 64) are random, so that the rebuilt entries follow no pattern.
pub fn small_messages(gib: u64) -> Result<PathBuf> {
    cached(&format!("small-messages-{gib}"), |folder| {
        fs::create_dir_all(folder.join("commitlog"))?;
        let (mut ends, mut number) = ([0; 64], 0);
        for begin in (0..gib).map(|file| file * LOG_FILE) {
            let mut log =
                BufWriter::new(File::create(folder.join(format!("commitlog/{begin:020}")))?);
            let mut at = 0;
            while at + MESSAGE as u64 <= LOG_FILE {
                let random = random_bytes(number, 6);
                let (queue, size) = (random[4] % 64, 192 + usize::from(random[5] % 128));
                let end = &mut ends[usize::from(queue)];
                let location = Location {
                    number,
                    queue: queue.into(),
                    queue_offset: *end,
                    log_offset: begin + at,
                };
                log.write_all(&message(&location, size))?;
                (*end, number, at) = (*end + 1, number + 1, at + size as u64);
            }
            log.write_all(&blank((LOG_FILE - at) as usize))?;
            log.into_inner()?.set_len(LOG_FILE)?;
        }
        Ok(fs::write(folder.join("abort"), "")?)
    })
}

/// Returns a store of three files whose recovery has more than `count` steps. Its only queue file
/// holds one entry. The broker therefore creates a file for each entry that it rebuilds, and each
/// new file is a step.
pub fn many_steps(count: u64) -> Result<PathBuf> {
    const MESSAGE: usize = 160;
    const QUEUES: u64 = 1000;
    cached(&format!("steps-{count}"), |folder| {
        let queue = folder.join(format!("consumequeue/{TOPIC}/0"));
        let first = format!("{:020}", 0);
        fs::create_dir_all(&queue)?;
        fs::write(queue.join(&first), [0; 20])?;
        fs::create_dir_all(folder.join("commitlog"))?;
        let mut log = BufWriter::new(File::create(folder.join("commitlog").join(first))?);
        for number in 0..count {
            let location = Location::round_robin(QUEUES, number, number * MESSAGE as u64);
            log.write_all(&message(&location, MESSAGE))?;
        }
        log.into_inner()?.set_len(LOG_FILE)?;
        fs::write(folder.join("abort"), "")?;
        Ok(())
    })
}

/// Returns a RocketMQ store with `count` queues. Each has `entries` entries in a file of the
/// default size.
pub fn many_queues(count: u64, entries: u64) -> Result<PathBuf> {
    const MESSAGE: usize = 256;
    cached(&format!("queues-{count}-{entries}"), |folder| {
        let first = format!("{:020}", 0);
        let file = |dir: PathBuf, bytes: &[u8], size| preallocated(&dir.join(&first), bytes, size);
        let (mut log, mut queues) = (Vec::new(), vec![Vec::new(); count as usize]);
        for number in 0..entries * count {
            let location = Location::round_robin(count, number, log.len() as u64);
            log.extend(message(&location, MESSAGE));
            queues[location.queue as usize].extend(queue_entry(&location, MESSAGE));
        }
        for (queue, units) in queues.iter().enumerate() {
            let dir = folder.join(format!("consumequeue/{TOPIC}/{queue}"));
            file(dir, units, ENTRIES_PER_FILE as u64 * 20)?;
        }
        file(folder.join("commitlog"), &log, LOG_FILE)?;
        Ok(fs::write(folder.join("abort"), "")?)
    })
}

/// Returns a sparse RocketMQ store with `log_files` files of the default size, and ten times as
/// many queues. Each file has 500 messages, and recovery trusts all but the last file.
pub fn many_log_files(log_files: u64) -> Result<Store> {
    const MESSAGES: u64 = 500;
    const MESSAGE: usize = 256;
    let folder = cached(&format!("log-files-{log_files}"), |folder| {
        let mut queues = vec![Vec::new(); 10 * log_files as usize];
        for file in 0..log_files {
            let (begin, mut log) = (file * LOG_FILE, Vec::new());
            for number in file * MESSAGES..(file + 1) * MESSAGES {
                let location =
                    Location::round_robin(10 * log_files, number, begin + log.len() as u64);
                log.extend(message(&location, MESSAGE));
                queues[location.queue as usize].extend(queue_entry(&location, MESSAGE));
            }
            if file + 1 < log_files {
                log.extend(blank(LOG_FILE as usize - log.len()));
            }
            preallocated(
                &folder.join(format!("commitlog/{begin:020}")),
                &log,
                LOG_FILE,
            )?;
        }
        for (queue, entries) in queues.iter().enumerate() {
            let path = folder.join(format!("consumequeue/{TOPIC}/{queue}/{:020}", 0));
            preallocated(&path, entries, ENTRIES_PER_FILE as u64 * 20)?;
        }
        let times = store_time(log_files * MESSAGES - 1).to_be_bytes().repeat(3);
        preallocated(&folder.join("checkpoint"), &times, 4096)?;
        Ok(fs::write(folder.join("abort"), "")?)
    })?;
    Store::new(folder, "commitlog")
}

/// Returns the store time of a message. They are 10 ms apart.
fn store_time(number: u64) -> u64 {
    1_700_000_000_000 + 10 * number
}

fn queue_entry(location: &Location, size: usize) -> Vec<u8> {
    let (offset, tag) = (location.log_offset, java_hash("TagA"));
    [
        &offset.to_be_bytes()[..],
        &(size as u32).to_be_bytes(),
        &tag.to_be_bytes(),
    ]
    .concat()
}

/// Returns the header of the blank record that fills the last `len` bytes of a commit log file.
fn blank(len: usize) -> Vec<u8> {
    [(len as u32).to_be_bytes(), 0xcbd4_3194u32.to_be_bytes()].concat()
}

/// The location of a message in its queue and in the commit log.
struct Location {
    number: u64,
    queue: u64,
    queue_offset: u64,
    log_offset: u64,
}

impl Location {
    fn new(number: u64, log_offset: u64) -> Self {
        Self::round_robin(QUEUES, number, log_offset)
    }

    /// Distributes the messages over `queues` queues in turn.
    fn round_robin(queues: u64, number: u64, log_offset: u64) -> Self {
        Self {
            number,
            queue: number % queues,
            queue_offset: number / queues,
            log_offset,
        }
    }
}

/// Returns a message as a RocketMQ 4.9 producer sends it, with a tag, a unique key and a random
/// body.
fn message(location: &Location, size: usize) -> Vec<u8> {
    static RANDOM: LazyLock<Vec<u8>> = LazyLock::new(|| random_bytes(0, 2 << 20));
    let body = &RANDOM[(location.number * 7919 % (1 << 20)) as usize..][..body_len(size)];
    let (head, tail) = around_body(location, size, crc32fast::hash(body));
    [&head, body, &tail].concat()
}

fn properties(number: u64) -> String {
    format!("UNIQ_KEY\u{1}AC110001{number:024X}\u{2}TAGS\u{1}TagA")
}

fn body_len(message: usize) -> usize {
    message - 91 - TOPIC.len() - properties(0).len()
}

/// Returns the bytes of a message before its body and after its body.
fn around_body(location: &Location, size: usize, sum: u32) -> (Vec<u8>, Vec<u8>) {
    let time = store_time(location.number);
    let mut bytes = Vec::with_capacity(88);
    bytes.extend((size as u32).to_be_bytes());
    bytes.extend(0xdaa3_20a7u32.to_be_bytes());
    bytes.extend((sum & 0x7fff_ffff).to_be_bytes());
    bytes.extend((location.queue as u32).to_be_bytes());
    bytes.extend(0u32.to_be_bytes());
    bytes.extend(location.queue_offset.to_be_bytes());
    bytes.extend(location.log_offset.to_be_bytes());
    bytes.extend(0u32.to_be_bytes());
    bytes.extend(time.to_be_bytes());
    bytes.extend([10, 0, 0, 1, 0, 0, 0x2a, 0x9f]);
    bytes.extend(time.to_be_bytes());
    bytes.extend([10, 0, 0, 2, 0, 0, 0x2a, 0x9f]);
    bytes.extend([0; 12]);
    bytes.extend((body_len(size) as u32).to_be_bytes());
    let properties = properties(location.number);
    let mut tail = vec![TOPIC.len() as u8];
    tail.extend(TOPIC.as_bytes());
    tail.extend((properties.len() as u16).to_be_bytes());
    tail.extend(properties.as_bytes());
    (bytes, tail)
}

fn random_bytes(seed: u64, length: usize) -> Vec<u8> {
    let mut bytes = vec![0; length];
    fastrand::Rng::with_seed(seed).fill(&mut bytes);
    bytes
}

fn java_hash(text: &str) -> i64 {
    let hash = text.bytes().fold(0i32, |hash, byte| {
        hash.wrapping_mul(31).wrapping_add(i32::from(byte))
    });
    i64::from(hash)
}

/// Returns a Kafka log directory with one partition of `gib` segments, each of 1 GiB.
pub fn kafka(gib: u64) -> Result<Store> {
    const RECORDS: u64 = 16;
    let folder = cached(&format!("kafka-{gib}"), |folder| {
        let partition = folder.join("bench-0");
        fs::create_dir_all(&partition)?;
        let mut batch = batch(RECORDS as usize, MESSAGE);
        let mut offset = 0u64;
        for _ in 0..gib {
            let file = |kind| partition.join(format!("{offset:020}.{kind}"));
            let mut log = BufWriter::new(File::create(file("log"))?);
            // Without index files the broker would read each segment twice.
            fs::write(file("index"), "")?;
            fs::write(file("timeindex"), "")?;
            for _ in 0..LOG_FILE / batch.len() as u64 {
                // The checksum does not cover the base offset.
                batch[..8].copy_from_slice(&offset.to_be_bytes());
                log.write_all(&batch)?;
                offset += RECORDS;
            }
            log.flush()?;
        }
        Ok(())
    })?;
    Store::new(folder, "bench-0")
}

/// Returns a Kafka log directory with 1 GiB of single-record batches, of which the second is
/// corrupt.
pub fn kafka_corrupt() -> Result<Store> {
    let folder = cached("kafka-1-cut", |folder| {
        fs::create_dir_all(folder.join("bench-0"))?;
        let mut log = BufWriter::new(File::create(folder.join(format!("bench-0/{:020}.log", 0)))?);
        let batch = batch(1, MESSAGE - 70);
        for offset in 0..LOG_FILE / batch.len() as u64 {
            log.write_all(&offset.to_be_bytes())?;
            log.write_all(&batch[8..])?;
        }
        log.seek(SeekFrom::Start(1500))?;
        log.write_all(b"damaged")?;
        Ok(log.flush()?)
    })?;
    Store::new(folder, "bench-0")
}

/// Returns a Kafka log directory with `count` partitions. Each has 19 files, and six segments of
/// one small batch.
pub fn many_partitions(count: usize) -> Result<PathBuf> {
    cached(&format!("partitions-{count}"), |folder| {
        let mut batch = batch(1, 100);
        for number in 0..count {
            let partition = folder.join(format!("bench-{number}"));
            fs::create_dir_all(&partition)?;
            for offset in 0..6u64 {
                batch[..8].copy_from_slice(&offset.to_be_bytes());
                let file = |kind| partition.join(format!("{offset:020}.{kind}"));
                fs::write(file("log"), &batch)?;
                fs::write(file("index"), "")?;
                fs::write(file("timeindex"), "")?;
            }
            fs::write(partition.join("leader-epoch-checkpoint"), "0\n1\n0 0\n")?;
        }
        Ok(())
    })
}

/// Returns a Kafka log directory with `count` partitions of five batches. In every tenth, the
/// second batch has a flipped bit.
pub fn damaged_partitions(count: u64) -> Result<Store> {
    let folder = cached(&format!("damaged-partitions-{count}"), |folder| {
        let batch = batch(1, 100);
        let at_offset = |offset: u64| [&offset.to_be_bytes(), &batch[8..]].concat();
        let intact: Vec<u8> = (0..5).flat_map(at_offset).collect();
        let mut damaged = intact.clone();
        damaged[batch.len() + 100] ^= 1;
        for number in 0..count {
            let partition = folder.join(format!("bench-{number}"));
            let file = |kind| partition.join(format!("{:020}.{kind}", 0));
            preallocated(&file("index"), &[], 10_485_760)?;
            preallocated(&file("timeindex"), &[], 10_485_756)?;
            fs::write(
                file("log"),
                if number % 10 == 0 { &damaged } else { &intact },
            )?;
            fs::write(partition.join("leader-epoch-checkpoint"), "0\n1\n0 0\n")?;
            fs::write(
                partition.join("partition.metadata"),
                "version: 0\ntopic_id: AAAAAAAAAAcAAAAAAAAACQ",
            )?;
        }
        for (name, offset) in [("recovery-point", 0), ("replication", 5)] {
            let lines =
                Vec::from_iter((0..count).map(|number| format!("bench {number} {offset}\n")));
            let file = folder.join(format!("{name}-offset-checkpoint"));
            fs::write(file, format!("0\n{count}\n{}", lines.concat()))?;
        }
        fs::write(folder.join(".lock"), "")?;
        Ok(fs::write(
            folder.join("meta.properties"),
            "version=0\nbroker.id=1\n",
        )?)
    })?;
    Store::new(folder, "bench-")
}

/// Returns a v2 batch without a producer ID, with `records` values of `value` bytes each.
pub fn batch(records: usize, value: usize) -> Vec<u8> {
    let mut bytes = vec![0; 21];
    bytes[16] = 2;
    bytes.extend([0; 2]);
    bytes.extend((records as u32 - 1).to_be_bytes());
    bytes.extend(1_700_000_000_000u64.to_be_bytes().repeat(2));
    bytes.extend([0xff; 14]);
    bytes.extend((records as u32).to_be_bytes());
    for number in 0..records {
        let mut record = vec![0, 0];
        varint(&mut record, number as i64);
        varint(&mut record, -1);
        varint(&mut record, value as i64);
        record.extend(random_bytes(number as u64, value));
        record.push(0);
        varint(&mut bytes, record.len() as i64);
        bytes.extend(record);
    }
    let length = bytes.len() as u32 - 12;
    bytes[8..12].copy_from_slice(&length.to_be_bytes());
    let sum = crc32c::crc32c(&bytes[21..]);
    bytes[17..21].copy_from_slice(&sum.to_be_bytes());
    bytes
}

fn varint(bytes: &mut Vec<u8>, number: i64) {
    let mut left = ((number << 1) ^ (number >> 63)).cast_unsigned();
    while left >= 0x80 {
        bytes.push(left as u8 | 0x80);
        left >>= 7;
    }
    bytes.push(left as u8);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_records_its_own_size() {
        let bytes = message(&Location::new(7, 7 * 1024), MESSAGE);
        assert_eq!(bytes.len(), MESSAGE);
        assert_eq!(bytes[..4], 1024u32.to_be_bytes());
    }

    #[test]
    fn varints_use_the_zigzag_encoding() {
        let written = |number| {
            let mut bytes = Vec::new();
            varint(&mut bytes, number);
            bytes
        };
        assert_eq!(written(-1), [1]);
        assert_eq!(written(1024), [0x80, 0x10]);
    }
}
