//! Simulates a broker that starts, appends messages, and then shuts down or crashes at a chosen
//! stage.
//!
//! A message is first appended to the commit log. `ReputMessageService` then adds it to its queue
//! and the index, the checkpoint records the flush about a second later, and a clean shutdown
//! finally deletes `abort`. A crash therefore leaves log, queues and checkpoint inconsistent, which
//! the next startup repairs.
//!
//! Queue and index entries are produced by simulating a 4.9 startup after a clean shutdown, which
//! dispatches the missing messages and changes nothing else. Client-added properties other than the
//! message id (host names, trace data) are omitted.

use super::record;
use crate::broker::{BadRequest, RecoveryOptions, RecoveryResult};
use crate::decode::Cursor;
use crate::decode::num::{long_len, long_of, pos_of};
use crate::recovery::edit::{self, Edit, HexBytes};
use crate::recovery::lab_action::{SimulatedMessageSpec, WriteStage};
use crate::recovery::replay::trace::Mark;
use crate::rocketmq::analysis::simulate_startup;
use crate::rocketmq::format::checkpoint::{self, Checkpoint, parse_checkpoint};
use crate::rocketmq::format::consume_queue::UNIT;
use crate::rocketmq::format::layout::{self, FileRole, Layout, QueueKey};
use crate::rocketmq::format::message::{Host, RecordHeaderAndBody};
use crate::rocketmq::open::detect_version::detect_version;
use crate::rocketmq::release::Release;
use crate::store::find::end_of_data;
use crate::store::{ReadError, Store, StorePath};

/// Returns the edits that reset a store to its state before the first message: one preallocated log
/// file, no queues and a zeroed checkpoint.
pub fn empty_store_edits(store: &Store) -> Vec<Edit> {
    let layout = Layout::of(store);
    let is_log = |role: &FileRole| matches!(role, FileRole::CommitLog { .. });
    let size = layout.files().find(|(_, role)| is_log(role));
    let size = size.and_then(|(path, _)| store.get(path));
    let size = size.map_or(checkpoint::FILE_SIZE, |file| file.size());
    let folders = [
        layout::commit_log_dir(),
        layout::consume_queue_dir(),
        layout::extension_dir(),
        layout::index_dir(),
    ];
    let inside = folders.iter().flat_map(|folder| {
        let entries = store.list(folder).unwrap_or_default().into_iter();
        entries.map(|entry| folder.join(&entry.name))
    });
    let mut edits: Vec<Edit> = inside.map(Edit::delete).collect();
    edits.push(Edit::delete(layout::abort_file()));
    let first = layout::commit_log_dir().join(&layout::file_name(0));
    for (path, length) in [
        (first, size),
        (layout::checkpoint_file(), checkpoint::FILE_SIZE),
    ] {
        edits.push(Edit::Create {
            path: path.clone(),
            bytes: HexBytes::default(),
        });
        edits.push(Edit::Truncate { path, length });
    }
    edits
}

/// Returns the store after the broker appends messages and stops at the write stage `until`.
/// `started` must be a successful startup.
pub fn simulate_writes(
    started: &RecoveryResult,
    options: &RecoveryOptions,
    message: &SimulatedMessageSpec,
    until: WriteStage,
) -> Result<Option<Store>, BadRequest> {
    let Some(ready) = started.stages.last().map(|stage| stage.after.to_store()) else {
        return Ok(None);
    };
    // A DLedger log is written by a group of brokers, which is not simulated.
    if layout::dledger_dir(&ready).is_some() {
        return Ok(None);
    }
    let Ok(Some((stored, last_time))) = append_messages(&ready, started, message) else {
        return Ok(None);
    };
    if until == WriteStage::Stored {
        return Ok(Some(stored));
    }
    let without_abort = edit::apply(&stored, &[Edit::delete(layout::abort_file())]);
    let Ok(without_abort) = without_abort else {
        return Ok(None);
    };
    let (release, _) = Release::choose(Some("rocketmq-4.9.3"), &without_abort, detect_version)?;
    let dispatched = simulate_startup(&without_abort, options, release, false, None, &mut |_| {})?;
    let Some(dispatched) = dispatched.stages.last().map(|stage| stage.after.to_store()) else {
        return Ok(None);
    };
    // The startup above ran only to dispatch the messages. Set the checkpoint and `abort` to their
    // state at stage `until`.
    let mut edits = Vec::new();
    edits.extend(checkpoint_edit(&ready, until, last_time).ok().flatten());
    if until == WriteStage::Stopped {
        edits.push(Edit::delete(layout::abort_file()));
    }
    Ok(edit::apply(&dispatched, &edits).ok())
}

/// Appends the messages to the commit log and returns the new store and the last store time.
/// Returns `None` if they cannot be appended.
fn append_messages(
    ready: &Store,
    started: &RecoveryResult,
    message: &SimulatedMessageSpec,
) -> Result<Option<(Store, i64)>, ReadError> {
    let outcome = &started.outcome;
    let layout = Layout::of(ready);
    let is_log = |role: &FileRole| matches!(role, FileRole::CommitLog { start: Some(_) });
    let mut files = layout.files().filter(|(_, role)| is_log(role));
    let size = files.next().and_then(|(path, _)| ready.get(path));
    let end = outcome.marks.get(&Mark::new("maxOffset"));
    let (Some(size), Some(end)) = (
        size.map(|file| long_of(file.size())),
        end.and_then(|end| end.after),
    ) else {
        return Ok(None);
    };
    let (topic, queue) = storage_topic_and_queue(message);
    let queue_key = QueueKey {
        topic: topic.clone(),
        id: queue,
    };
    let mut queue_offset = next_queue_offset(ready, &layout, &queue_key)?;
    let last = outcome.map.clock.last().map(|(_, time)| *time);
    let mut time = last.unwrap_or(FIRST_STORE_TIME_MS);
    let (mut at, mut edits) = (end, Vec::new());
    for number in 0..message.count.clamp(1, MAX_MESSAGES) {
        time = time.saturating_add(1000);
        let properties = encode_properties(message, queue_offset);
        let body = message.body_of(number);
        let record = |physical_offset| {
            let head = RecordHeaderAndBody {
                body_crc: 0,
                queue_id: queue,
                flag: 0,
                queue_offset,
                physical_offset,
                sys_flag: 0,
                born_timestamp: time.saturating_sub(3),
                born_host: Host(&BORN_HOST),
                store_timestamp: time,
                store_host: Host(&STORE_HOST),
                reconsume_times: 0,
                prepared_transaction_offset: 0,
                body_len: 0,
                body: body.as_bytes(),
            };
            record::encode_message(&head, topic.as_bytes(), properties.as_bytes())
        };
        let Some(mut bytes) = record(at) else {
            return Ok(None);
        };
        let into = at.checked_rem(size).unwrap_or(0);
        let left = size.saturating_sub(into);
        if !record::fits_in_file(&bytes, left) {
            edits.push(log_write_edit(
                at,
                size,
                record::encode_end_of_file_padding(left),
            ));
            at = at.saturating_add(left);
            bytes = record(at).unwrap_or_default();
            if !record::fits_in_file(&bytes, size) {
                return Ok(None);
            }
        }
        let file = log_file_path_for_offset(at, size);
        if at.checked_rem(size) == Some(0) && ready.get(&file).is_none() {
            edits.push(Edit::Create {
                path: file.clone(),
                bytes: HexBytes::default(),
            });
            edits.push(Edit::Truncate {
                path: file,
                length: pos_of(size),
            });
        }
        let length = long_len(bytes.len());
        edits.push(log_write_edit(at, size, bytes));
        at = at.saturating_add(length);
        // Transactional half messages advance the queue offset too, because they get entries in the
        // queue of `RMQ_SYS_TRANS_HALF_TOPIC`.
        queue_offset = queue_offset.saturating_add(1);
    }
    Ok(Some((edit::apply(ready, &edits)?, time)))
}

/// The maximum number of messages that one simulated write appends. The feature is meant for small
/// stores.
const MAX_MESSAGES: u32 = 1000;
/// The time from which store timestamps count if the store has no messages yet: 2026-01-01.
const FIRST_STORE_TIME_MS: i64 = 1_767_225_600_000;
/// The producer's address (`bornHost`) in simulated messages: 10.0.0.2:50911.
const BORN_HOST: [u8; 8] = [10, 0, 0, 2, 0, 0, 0xc6, 0xdf];
/// The broker's address (`storeHost`) in simulated messages: 10.0.0.1:10911.
const STORE_HOST: [u8; 8] = [10, 0, 0, 1, 0, 0, 0x2a, 0x9f];

fn log_file_path_for_offset(at: i64, size: i64) -> StorePath {
    let start = at.saturating_sub(at.checked_rem(size).unwrap_or(0));
    layout::commit_log_dir().join(&layout::file_name(start))
}

fn log_write_edit(at: i64, size: i64, bytes: Vec<u8>) -> Edit {
    Edit::Write {
        path: log_file_path_for_offset(at, size),
        offset: pos_of(at.checked_rem(size).unwrap_or(0)),
        bytes: HexBytes(bytes),
    }
}

/// Returns the topic and queue under which the broker stores a message. A delayed message goes to
/// the queue of its level (`ScheduleMessageService`), and a half message to the shared transaction
/// queue (`TransactionalMessageBridge`).
fn storage_topic_and_queue(message: &SimulatedMessageSpec) -> (String, i32) {
    if message.half {
        ("RMQ_SYS_TRANS_HALF_TOPIC".to_owned(), 0)
    } else if message.delay > 0 {
        let level = i32::from(message.delay);
        ("SCHEDULE_TOPIC_XXXX".to_owned(), level.saturating_sub(1))
    } else {
        (message.topic.clone(), message.queue)
    }
}

/// Serializes the properties of a message (`MessageDecoder.messageProperties2String`).
fn encode_properties(message: &SimulatedMessageSpec, number: i64) -> String {
    let id = format!("0A0000020000000000000000{number:08X}");
    let delay = message.delay.to_string();
    let queue = message.queue.to_string();
    let is_moved = message.half || message.delay > 0;
    let all = [
        ("KEYS", message.keys.as_str(), true),
        ("UNIQ_KEY", id.as_str(), true),
        ("TRAN_MSG", "true", message.half),
        ("DELAY", delay.as_str(), message.delay > 0),
        ("REAL_TOPIC", message.topic.as_str(), is_moved),
        ("REAL_QID", queue.as_str(), is_moved),
        ("TAGS", message.tag.as_str(), true),
    ];
    let set = all
        .iter()
        .filter(|(_, value, is_set)| *is_set && !value.is_empty());
    let pairs: Vec<String> = set
        .map(|(name, value, _)| format!("{name}\u{1}{value}"))
        .collect();
    pairs.join("\u{2}")
}

/// Returns the queue offset that the next message of a queue gets.
fn next_queue_offset(store: &Store, layout: &Layout, queue: &QueueKey) -> Result<i64, ReadError> {
    let mut end = 0;
    for (path, role) in layout.files() {
        if let FileRole::Queue {
            queue: of,
            start: Some(start),
        } = role
            && of == queue
            && let Some(file) = store.get(path)
        {
            let data = long_of(end_of_data(&**file, 0)?);
            if data > 0 {
                end = end.max(start.saturating_add(data));
            }
        }
    }
    // Round up to an entire entry: `end` excludes trailing zeros, and the last entry ends with a
    // tag hash that may be zero.
    let unit = i64::from(UNIT);
    let units = end.saturating_add(unit.saturating_sub(1));
    Ok(units.checked_div(unit).unwrap_or(0))
}

/// Returns the edit that writes the checkpoint: unchanged if the broker stopped before the flush,
/// otherwise advanced to `last`.
fn checkpoint_edit(ready: &Store, until: WriteStage, last: i64) -> Result<Option<Edit>, ReadError> {
    let path = layout::checkpoint_file();
    let Some(file) = ready.get(&path) else {
        return Ok(None);
    };
    const LONGS: usize = 6;
    let mut bytes = vec![0; LONGS * 8];
    if file.size() != checkpoint::FILE_SIZE {
        return Ok(None);
    }
    file.read_exact_at(0, &mut bytes)?;
    if until != WriteStage::Dispatched
        && let Ok(was) = parse_checkpoint(&mut Cursor::whole(&bytes), &mut ())
    {
        let now = Checkpoint {
            physic_msg_timestamp: last,
            logics_msg_timestamp: last,
            ..was
        };
        bytes = now.to_bytes(LONGS);
    }
    Ok(Some(Edit::Write {
        path,
        offset: 0,
        bytes: HexBytes(bytes),
    }))
}

#[doc(hidden)]
pub use crate::rocketmq::compat::writing_simulate_writes::*;
