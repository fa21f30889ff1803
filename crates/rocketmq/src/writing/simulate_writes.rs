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
use crate::analysis::simulate_startup;
use crate::contents::inspect::settings_of;
use crate::format::checkpoint::{self, Checkpoint, parse_checkpoint};
use crate::format::consume_queue::UNIT;
use crate::format::layout::{self, FileRole, Layout, QueueKey};
use crate::format::message::{self, Host, RecordHeaderAndBody};
use crate::format::topics;
use crate::open::detect_version::detect_version;
use crate::release::Release;
use crate::repairs::record::restore_property_crc;
use crate::startup;
use crate::startup::common::store_log::format_timestamp;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_len, long_of, pos_of};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{BadRequest, RecoveryOptions, RecoveryResult};
use storescope_model::edit::{self, Edit};
use storescope_model::lab_action::{SimulatedMessageSpec, WriteStage};
use storescope_model::replay::trace::Mark;

/// Returns the edits that reset a store to its state before the first message: one preallocated log
/// file, no queues and a zeroed checkpoint.
pub fn empty_store_edits(store: &Store) -> Vec<Edit> {
    const PAGE_SIZE: u64 = 4096;
    let layout = Layout::of(store);
    // The new log file is as large as the old ones, or one page if there are none.
    let log_file_size = layout
        .files()
        .filter(|(_, role)| matches!(role, FileRole::CommitLog { start: Some(_) }))
        .filter_map(|(path, _)| Some(store.get(path)?.size()))
        .find(|size| *size > 0)
        .unwrap_or(PAGE_SIZE);
    let mut edits = Vec::new();
    for dir in [
        layout::commit_log_dir(),
        layout::consume_queue_dir(),
        layout::extension_dir(),
        layout::index_dir(),
    ] {
        for entry in store.list(&dir).unwrap_or_default() {
            edits.push(Edit::delete(dir.join(&entry.name)));
        }
    }
    edits.push(Edit::delete(layout::abort_file()));
    let first_log_file = layout::commit_log_dir().join(&layout::file_name(0));
    edits.extend(zeroed_file_edits(first_log_file, log_file_size));
    edits.extend(zeroed_file_edits(
        layout::checkpoint_file(),
        checkpoint::FILE_SIZE,
    ));
    edits
}

/// Returns the edit that replaces all committed offsets with one, in queue 0 of `topic`.
pub(crate) fn first_commit_edit(group: &str, topic: &str, offset: i64) -> Edit {
    let key = serde_json::Value::from(format!("{topic}@{group}"));
    // fastjson writes a number as a key without quotation marks.
    let text = format!(r#"{{"offsetTable":{{{key}:{{0:{offset}}}}}}}"#);
    let path = layout::config_dir().join(layout::CONSUMER_OFFSETS);
    Edit::create(path, text.into_bytes())
}

/// Returns the edits that create a file of `length` zeros.
fn zeroed_file_edits(path: StorePath, length: u64) -> [Edit; 2] {
    let create = Edit::create(path.clone(), Vec::new());
    [create, Edit::Truncate { path, length }]
}

/// Returns the store after the broker appends messages and stops at the write stage `until`.
/// `recovery` must be a successful startup. Returns `None` if the writes cannot be simulated. That
/// includes a failed read, which the store records and reports separately.
pub fn simulate_writes(
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    message: &SimulatedMessageSpec,
    until: WriteStage,
) -> Result<Option<Store>, BadRequest> {
    let Some(running_store) = final_store(recovery) else {
        return Ok(None);
    };
    // A DLedger log is written by a group of brokers, which is not simulated.
    if layout::dledger_dir(&running_store).is_some() {
        return Ok(None);
    }
    let with_crc = settings_of(&running_store, options).enabled_append_prop_crc;
    let Ok(Some((appended, last_store_time))) =
        append_messages(&running_store, recovery, message, with_crc)
    else {
        return Ok(None);
    };
    if until == WriteStage::Stored {
        return Ok(Some(appended));
    }
    // Without `abort`, a startup only dispatches the new messages.
    let without_abort = edit::apply(&appended, &[Edit::delete(layout::abort_file())]);
    let Ok(without_abort) = without_abort else {
        return Ok(None);
    };
    let Some(dispatched) = dispatch_appended_messages(&without_abort, options)? else {
        return Ok(None);
    };
    let mut edits = stop_edits(&running_store, until, last_store_time);
    edits.extend(name_new_index_files(&dispatched, last_store_time));
    Ok(edit::apply(&dispatched, &edits).ok())
}

/// Returns the edits that name each new index file after a time, as the broker does. A simulated
/// startup leaves a placeholder, which the next one would ignore.
fn name_new_index_files(store: &Store, time: i64) -> Vec<Edit> {
    let dir = layout::index_dir();
    let names = store.list(&dir).unwrap_or_default().into_iter();
    let mut names = Vec::from_iter(names.map(|entry| entry.name));
    names.retain(|name| name.starts_with("<new-"));
    names.sort_by_key(String::len);
    let rename = |(name, time): (&String, i64)| Edit::Rename {
        path: dir.join(name),
        to: dir.join(&format_timestamp(time)),
    };
    names.iter().zip(time..).map(rename).collect()
}

/// Returns the edits that give the checkpoint and `abort` their state at stage `until`. A
/// checkpoint that cannot be read gets no edit.
fn stop_edits(running_store: &Store, until: WriteStage, last_store_time: i64) -> Vec<Edit> {
    let mut edits = Vec::new();
    if let Ok(Some(edit)) = checkpoint_edit(running_store, until, last_store_time) {
        edits.push(edit);
    }
    if until == WriteStage::Stopped {
        edits.push(Edit::delete(layout::abort_file()));
    }
    edits
}

/// Returns the store as the last stage of a startup leaves it.
fn final_store(recovery: &RecoveryResult) -> Option<Store> {
    recovery.stages.last().map(|stage| stage.after.to_store())
}

/// Adds the missing queue and index entries to a store without `abort`. A 4.9 startup after a clean
/// shutdown does that and changes nothing else.
fn dispatch_appended_messages(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<Option<Store>, BadRequest> {
    let (release, _) = Release::choose(Some("rocketmq-4.9.3"), store, detect_version)?;
    let with_state = false;
    let without_rule = None;
    let recovery = simulate_startup(
        store,
        options,
        release,
        with_state,
        without_rule,
        &mut |_| {},
    )?;
    Ok(final_store(&recovery))
}

/// Appends the messages to the commit log, and returns the new store and the last store time.
/// Returns `None` if they cannot be appended.
fn append_messages(
    store: &Store,
    recovery: &RecoveryResult,
    spec: &SimulatedMessageSpec,
    with_property_crc: bool,
) -> Result<Option<(Store, i64)>, ReadError> {
    let layout = Layout::of(store);
    let Some(mut log) = LogAppender::at_end_of_log(store, &layout, recovery) else {
        return Ok(None);
    };
    let (topic, id) = storage_topic_and_queue(spec);
    let queue = QueueKey { topic, id };
    let mut queue_offset = next_queue_offset(store, &layout, &queue)?;
    let mut store_time = startup::last_store_time(&recovery.outcome).unwrap_or(FIRST_STORE_TIME_MS);
    let interval_ms = i64::from(spec.interval_seconds.unwrap_or(1)).saturating_mul(1000);
    for number in 0..spec.limited_count() {
        store_time = store_time.saturating_add(interval_ms);
        let mut properties = encode_properties(spec, queue_offset);
        if with_property_crc {
            // This is the room for a separator and the checksum.
            properties.extend((0..=message::PROPERTY_CRC_LEN).map(|_| ' '));
        }
        let body = spec.body_of(number);
        let encode_at = |physical_offset| {
            let head = RecordHeaderAndBody {
                queue_id: queue.id,
                queue_offset,
                physical_offset,
                ..unplaced_message(body.as_bytes(), store_time)
            };
            let mut bytes =
                record::encode_message(&head, queue.topic.as_bytes(), properties.as_bytes())?;
            if with_property_crc {
                restore_property_crc(&mut bytes, properties.len())?;
            }
            Some(bytes)
        };
        if log.append_record(encode_at).is_none() {
            return Ok(None);
        }
        // Transactional half messages advance the queue offset too, because they get entries in the
        // queue of `RMQ_SYS_TRANS_HALF_TOPIC`.
        queue_offset = queue_offset.saturating_add(1);
    }
    Ok(Some((edit::apply(store, &log.edits)?, store_time)))
}

/// Returns the header and body of a simulated message, without its queue id and offsets. The
/// encoder computes the body's length and CRC.
fn unplaced_message(body: &[u8], store_time: i64) -> RecordHeaderAndBody<'_> {
    RecordHeaderAndBody {
        body_crc: 0,
        queue_id: 0,
        flag: 0,
        queue_offset: 0,
        physical_offset: 0,
        sys_flag: 0,
        born_timestamp: store_time.saturating_sub(SEND_LATENCY_MS),
        born_host: Host(&BORN_HOST),
        store_timestamp: store_time,
        store_host: Host(&STORE_HOST),
        reconsume_times: 0,
        prepared_transaction_offset: 0,
        body_len: 0,
        body,
    }
}

/// Collects the edits that append records to the commit log.
struct LogAppender<'s> {
    store: &'s Store,
    file_size: i64,
    /// The log offset of the next record.
    offset: i64,
    edits: Vec<Edit>,
}

impl<'s> LogAppender<'s> {
    /// Starts where recovery found the log to end. Returns `None` if there is no log.
    fn at_end_of_log(store: &'s Store, layout: &Layout, recovery: &RecoveryResult) -> Option<Self> {
        let (first_file, _) = layout
            .files()
            .find(|(_, role)| matches!(role, FileRole::CommitLog { start: Some(_) }))?;
        Some(Self {
            store,
            file_size: long_of(store.get(first_file)?.size()),
            offset: recovery.outcome.marks.get(&Mark::new("maxOffset"))?.after?,
            edits: Vec::new(),
        })
    }

    /// Appends the record that `encode_at` produces for a log offset, in the next file if it does
    /// not fit into this one. Returns `None` if it cannot be encoded or fits into no file.
    fn append_record(&mut self, encode_at: impl Fn(i64) -> Option<Vec<u8>>) -> Option<()> {
        let mut bytes = encode_at(self.offset)?;
        let position = self.offset.checked_rem(self.file_size).unwrap_or(0);
        let rest_of_file = self.file_size.saturating_sub(position);
        if !record::fits_in_file(&bytes, rest_of_file) {
            let padding = record::encode_end_of_file_padding(rest_of_file);
            self.write_and_advance(padding, rest_of_file);
            bytes = encode_at(self.offset)?;
            if !record::fits_in_file(&bytes, self.file_size) {
                return None;
            }
        }
        let path = log_file_path_for_offset(self.offset, self.file_size);
        let starts_file = self.offset.checked_rem(self.file_size) == Some(0);
        if starts_file && self.store.get(&path).is_none() {
            self.edits
                .extend(zeroed_file_edits(path, pos_of(self.file_size)));
        }
        let len = long_len(bytes.len());
        self.write_and_advance(bytes, len);
        Some(())
    }

    fn write_and_advance(&mut self, bytes: Vec<u8>, len: i64) {
        self.edits
            .push(log_write_edit(self.offset, self.file_size, bytes));
        self.offset = self.offset.saturating_add(len);
    }
}

/// The time from sending a simulated message to storing it.
const SEND_LATENCY_MS: i64 = 3;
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
    Edit::write(
        log_file_path_for_offset(at, size),
        pos_of(at.checked_rem(size).unwrap_or(0)),
        bytes,
    )
}

/// Returns the topic and queue under which the broker stores a message. A delayed message goes to
/// the queue of its level (`ScheduleMessageService`), and a half message to the shared transaction
/// queue (`TransactionalMessageBridge`).
fn storage_topic_and_queue(message: &SimulatedMessageSpec) -> (String, i32) {
    if message.half {
        (topics::HALF.to_owned(), 0)
    } else if message.delay > 0 {
        let level = i32::from(message.delay);
        (topics::SCHEDULE.to_owned(), level.saturating_sub(1))
    } else {
        (message.topic.clone(), message.queue)
    }
}

/// Serializes the properties of a message (`MessageDecoder.messageProperties2String`).
fn encode_properties(message: &SimulatedMessageSpec, queue_offset: i64) -> String {
    let id = format!("0A0000020000000000000000{queue_offset:08X}");
    let delay = message.delay.to_string();
    let queue = message.queue.to_string();
    let is_staged = message.half || message.delay > 0;
    let all = [
        ("KEYS", message.keys.as_str(), true),
        ("UNIQ_KEY", id.as_str(), true),
        ("TRAN_MSG", "true", message.half),
        ("DELAY", delay.as_str(), message.delay > 0),
        ("REAL_TOPIC", message.topic.as_str(), is_staged),
        ("REAL_QID", queue.as_str(), is_staged),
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
            queue: file_queue,
            start: Some(start),
        } = role
            && file_queue == queue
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
/// otherwise advanced to `last_store_time`. Returns `None` without a checkpoint of the right size.
fn checkpoint_edit(
    store: &Store,
    until: WriteStage,
    last_store_time: i64,
) -> Result<Option<Edit>, ReadError> {
    let path = layout::checkpoint_file();
    let Some(file) = store.get(&path) else {
        return Ok(None);
    };
    if file.size() != checkpoint::FILE_SIZE {
        return Ok(None);
    }
    let field_count = checkpoint::FIELDS_WITH_LOGICS_OFFSET;
    let mut bytes = vec![0; field_count.saturating_mul(size_of::<i64>())];
    file.read_exact_at(0, &mut bytes)?;
    let is_flushed = until != WriteStage::Dispatched;
    // Parsing cannot fail, because the buffer holds every field.
    if is_flushed && let Ok(old) = parse_checkpoint(&mut Cursor::whole(&bytes), &mut ()) {
        let advanced = Checkpoint {
            physic_msg_timestamp: last_store_time,
            logics_msg_timestamp: last_store_time,
            ..old
        };
        bytes = advanced.to_bytes(field_count);
    }
    Ok(Some(Edit::write(path, 0, bytes)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::rc::Rc;

    #[test]
    fn stray_and_empty_files_do_not_set_the_log_file_size() {
        let dir = layout::commit_log_dir();
        let path = dir.join(&layout::file_name(0));
        let mut store = Store::new("store");
        store.insert(dir.join(".DS_Store"), Rc::new(vec![0u8; 7]));
        store.insert(path.clone(), Rc::new(Vec::<u8>::new()));
        store.insert(dir.join(&layout::file_name(512)), Rc::new(vec![0u8; 512]));
        assert!(empty_store_edits(&store).contains(&Edit::Truncate { path, length: 512 }));
    }
}
