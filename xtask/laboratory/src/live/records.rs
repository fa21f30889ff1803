//! Finds the records of a log by their size fields. This is deliberately independent of
//! storescope's own readers, because it provides the truth that they are tested against.
//!
//! | RocketMQ message (IPv4) | offset | Kafka batch       | offset |
//! |-------------------------|--------|-------------------|--------|
//! | total size              | 0      | base offset       | 0      |
//! | magic code              | 4      | remaining length  | 8      |
//! | queue id                | 12     | magic             | 16     |
//! | queue offset            | 20     | attributes        | 21     |
//! | body length             | 84     | last offset delta | 23     |
//! | body, topic, properties | 88     | records           | 61     |

use super::{events::Place, files};
use crate::{Result, oracle::Broker};
use std::{
    collections::HashMap,
    fs,
    ops::Range,
    path::{Path, PathBuf},
};

/// The recorded traffic fits in the first file of every consume queue.
pub const FIRST_FILE: &str = "00000000000000000000";
/// The client `History` compacts this Kafka partition.
pub const COMPACTED_PARTITION: &str = "profiles-0";
/// With workloads, the first records of this Kafka partition are only in remote storage.
pub const TIERED_PARTITION: &str = "archive-0";
const MESSAGE_MAGIC: [u8; 4] = [0xda, 0xa3, 0x20, 0xa7];
const MESSAGE_HEADER_BYTES: usize = 88;
/// DLedger puts each message into an entry, whose size is at offset 4.
const ENTRY_HEADER_BYTES: usize = 48;
const BATCH_HEADER_BYTES: usize = 61;
const CONTROL_BATCH: u8 = 0x20;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Role {
    /// The record is in a topic that applications consume.
    Deliverable,
    /// The record is the stored form of a delayed, timer or transactional message.
    Held,
    /// The record is a retry or dead-letter copy.
    Retry,
    /// The record is a Kafka transaction marker or a RocketMQ op record.
    TransactionDecision,
    Internal,
}

/// A RocketMQ message or a Kafka batch.
#[derive(Clone, Debug)]
pub struct Record {
    pub bytes: Range<usize>,
    /// The checksum covers these bytes, and the header ends where they start.
    pub payload: Range<usize>,
    /// The name has the form `topic-number`.
    pub queue: String,
    pub offsets: Range<i64>,
    pub role: Role,
    pub keys: Option<String>,
    pub uniq_key: Option<String>,
}

/// A commit log file or a segment.
pub struct LogFile {
    /// The path is relative to the store.
    pub path: PathBuf,
    pub bytes: Vec<u8>,
    pub records: Vec<Record>,
}

/// Returns the time at which each message of a single node was stored, in Unix milliseconds. For
/// Kafka, that is the latest time of its batch.
pub fn store_times(broker: Broker, logs: &[LogFile]) -> HashMap<Place, i64> {
    let field = match broker {
        Broker::RocketMq => 56,
        Broker::Kafka => 35,
    };
    let mut times = HashMap::new();
    for log in logs {
        for record in &log.records {
            let bytes = log.bytes[record.bytes.start + field..].first_chunk();
            let time = bytes.map_or(0, |&bytes| i64::from_be_bytes(bytes));
            let places = (record.offsets.clone()).map(|offset| (record.queue.clone(), offset));
            times.extend(places.map(|place| (place, time)));
        }
    }
    times
}

/// Reads every log file of an undamaged store that has records.
pub fn read_store(broker: Broker, store: &Path) -> Result<Vec<LogFile>> {
    let paths = match broker {
        Broker::RocketMq => Vec::from_iter(
            commit_log_files(store)?
                .into_iter()
                .map(|it| (String::new(), it)),
        ),
        Broker::Kafka => segments(store)?,
    };
    let mut logs = Vec::new();
    for (partition, path) in paths {
        let bytes = files::read_written(&path)?;
        let records = match broker {
            Broker::RocketMq => in_commit_log(&bytes),
            Broker::Kafka => in_segment(&partition, &bytes),
        };
        if !records.is_empty() {
            let path = path.strip_prefix(store)?.to_owned();
            logs.push(LogFile {
                path,
                bytes,
                records,
            });
        }
    }
    Ok(logs)
}

/// Returns the files of the commit log or the DLedger log below a folder, sorted.
pub fn commit_log_files(store: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(store)? {
        let path = entry?.path();
        match path.file_name().and_then(|name| name.to_str()) {
            Some("store") => found.extend(commit_log_files(&path)?),
            Some("commitlog") => found.extend(files::below(&path)?),
            Some(name) if name.starts_with("dledger-") => {
                found.extend(files::below(&path.join("data"))?)
            }
            _ => {}
        }
    }
    Ok(found)
}

/// Returns the offset at which a commit log file or a segment starts, which is its name.
pub fn first_offset(file: &Path) -> Result<u64> {
    let name = file.file_stem().unwrap_or_default();
    Ok(name.to_string_lossy().parse()?)
}

/// Returns the partition and the path of every segment in a Kafka log directory.
pub fn segments(store: &Path) -> Result<Vec<(String, PathBuf)>> {
    let logs = files::below(store)?
        .into_iter()
        .filter(|file| files::has_extension(file, "log"));
    let with_partition = |file: PathBuf| Some((file.parent()?.file_name()?.to_str()?.into(), file));
    Ok(logs.filter_map(with_partition).collect())
}

/// Excludes internal topics, and folders that were renamed to `-stray` or `-delete`.
pub fn is_user_partition(folder: &str) -> bool {
    !folder.starts_with("__") && folder.ends_with(|c: char| c.is_ascii_digit())
}

pub fn in_commit_log(log: &[u8]) -> Vec<Record> {
    let at = |start| message_at(log, start).or_else(|| in_entry_at(log, start));
    std::iter::successors(at(0), |previous| at(previous.bytes.end)).collect()
}

pub fn in_segment(partition: &str, log: &[u8]) -> Vec<Record> {
    let next = |previous: &Record| batch_at(partition, log, previous.bytes.end);
    std::iter::successors(batch_at(partition, log, 0), next).collect()
}

/// Returns the batches of a damaged segment that have a valid checksum, also after the damage.
pub fn intact_in_segment(partition: &str, log: &[u8]) -> Vec<Record> {
    let is_intact = |batch: &Record| {
        let bytes = &log[batch.bytes.clone()];
        field(bytes, 17) == Some(crc32c::crc32c(&bytes[21..]).to_be_bytes())
    };
    let from =
        |start| (start..log.len()).find_map(|at| batch_at(partition, log, at).filter(is_intact));
    std::iter::successors(from(0), |previous| from(previous.bytes.end)).collect()
}

fn field<const N: usize>(bytes: &[u8], at: usize) -> Option<[u8; N]> {
    bytes.get(at..at + N)?.try_into().ok()
}

fn number(bytes: &[u8], at: usize) -> Option<usize> {
    Some(u32::from_be_bytes(field(bytes, at)?) as usize)
}

/// Returns the message of a DLedger entry, or of the next one if the entry only starts a term.
fn in_entry_at(log: &[u8], start: usize) -> Option<Record> {
    match (number(log, start)?, number(log, start + 4)?) {
        (1, ENTRY_HEADER_BYTES) => in_entry_at(log, start + ENTRY_HEADER_BYTES),
        (1, _) => message_at(log, start + ENTRY_HEADER_BYTES),
        _ => None,
    }
}

fn message_at(log: &[u8], start: usize) -> Option<Record> {
    let message = log.get(start..start + number(log, start)?)?;
    if field(message, 4)? != MESSAGE_MAGIC {
        return None;
    }
    let body_end = MESSAGE_HEADER_BYTES + number(message, 84)?;
    let topic_end = body_end + 1 + usize::from(*message.get(body_end)?);
    let topic = String::from_utf8_lossy(message.get(body_end + 1..topic_end)?);
    let properties = String::from_utf8_lossy(message.get(topic_end + 2..)?);
    let property = |name: &str| {
        let mut pairs = properties
            .split('\u{2}')
            .filter_map(|pair| pair.split_once('\u{1}'));
        pairs
            .find(|pair| pair.0 == name)
            .map(|pair| pair.1.to_owned())
    };
    let keys = property("KEYS");
    let role = match &*topic {
        "RMQ_SYS_TRANS_OP_HALF_TOPIC" => Role::TransactionDecision,
        _ if keys.is_none() => Role::Internal,
        _ if topic.starts_with('%') || property("RETRY_TOPIC").is_some() => Role::Retry,
        "SCHEDULE_TOPIC_XXXX" | "rmq_sys_wheel_timer" | "RMQ_SYS_TRANS_HALF_TOPIC" => Role::Held,
        _ => Role::Deliverable,
    };
    let offset = i64::from_be_bytes(field(message, 20)?);
    Some(Record {
        bytes: start..start + message.len(),
        payload: start + MESSAGE_HEADER_BYTES..start + body_end,
        queue: format!("{topic}-{}", number(message, 12)?),
        offsets: offset..offset.checked_add(1)?,
        role,
        keys,
        uniq_key: property("UNIQ_KEY"),
    })
}

fn batch_at(partition: &str, log: &[u8], start: usize) -> Option<Record> {
    let batch = log.get(start..start + 12 + number(log, start + 8)?)?;
    if batch.len() < BATCH_HEADER_BYTES || batch[16] != 2 {
        return None;
    }
    let base_offset = i64::from_be_bytes(field(batch, 0)?);
    let role = if !is_user_partition(partition) {
        Role::Internal
    } else if batch[22] & CONTROL_BATCH != 0 {
        Role::TransactionDecision
    } else {
        Role::Deliverable
    };
    Some(Record {
        bytes: start..start + batch.len(),
        payload: start + BATCH_HEADER_BYTES..start + batch.len(),
        queue: partition.to_owned(),
        offsets: base_offset..base_offset.checked_add(number(batch, 23)? as i64 + 1)?,
        role,
        keys: None,
        uniq_key: None,
    })
}
