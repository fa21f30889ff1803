//! Dumps the simulated broker's state as JSON, with the member names that the dumps of real brokers
//! use. The differential tests compare the two member by member. No other file knows these names.

use crate::format::checkpoint::parse_checkpoint;
use crate::format::consume_queue::{self, UNIT_U64};
use crate::format::layout;
use crate::release::ReputStart;
use crate::rules;
use crate::startup::StartupContext;
use crate::startup::common::mapped_file_queue::{MappedFile, MappedFileQueue};
use crate::startup::common::store_log::lines;
use crate::startup::dledger::DLedgerState;
use crate::startup::key_index::index_service::{IndexFile, slots_crc};
use crate::startup::key_index::lazy_rebuild::for_each_index_entry;
use crate::startup::queues::consume_queues::ConsumeQueue;
use crate::startup::recover::RecoveryMode;
use serde_json::{Map, Value, json};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::num::{java_div, long_len, pos_of, usize_of};
use storescope_bytes::store::{ReadError, ReadWindow, StorePath};
use storescope_model::result::outcome::{EndKind, StartupEnd, StateTree};

/// Sorts log lines as the dumps of real brokers do. Lines are grouped by thread. Lines about a
/// folder's entries are sorted by name, because the listing order is undefined.
fn sort_log_lines(lines: Vec<String>) -> Vec<String> {
    let (mut lines, reput): (Vec<_>, Vec<_>) = lines
        .into_iter()
        .partition(|line| !line.contains(" [ReputMessageService] "));
    lines.extend(reput);
    let of_folder = |line: &String| {
        [
            " - load consume queue ",
            " - load $STORE/consumequeue/",
            " - $STORE/consumequeue/",
        ]
        .iter()
        .any(|part| line.contains(part))
    };
    for block in lines.chunk_by_mut(|a, b| of_folder(a) && of_folder(b)) {
        block.sort();
    }
    renumber_new_file_placeholders(&mut lines);
    lines
}

/// Renumbers the `<new-N>` placeholders for new file names in order of first mention in the log
/// lines, as the dumps of real brokers do. The order of creation can differ, because the log never
/// mentions a file that is exactly full when a message arrives.
fn renumber_new_file_placeholders(lines: &mut [String]) {
    let mut named: Vec<String> = Vec::new();
    for line in lines {
        let Some((before, rest)) = line.split_once("<new-") else {
            continue;
        };
        let Some((number, behind)) = rest.split_once('>') else {
            continue;
        };
        let at = named.iter().position(|known| known == number);
        let at = at.unwrap_or(named.len());
        if at == named.len() {
            named.push(number.to_owned());
        }
        *line = format!("{before}<new-{}>{behind}", at.saturating_add(1));
    }
}

/// Limits the entries dumped for a queue in RocksDB, because a corrupt message can move the end of
/// the queue anywhere.
const MAX_DUMPED_ENTRIES: usize = 2000;

/// The length of the six `long` fields of a checkpoint file.
const CHECKPOINT_FIELDS_LEN: usize = 48;

/// Dumps the result of `load()`, which is null if the call throws or never returns.
fn load_state(end: &StartupEnd, load_failed: bool) -> Value {
    let is_out_of_memory = load_failed && end.rule.as_deref() == Some(rules::CHECK_HUGE_SIZE.id);
    let timeout = load_failed && end.kind == EndKind::Hangs;
    let returns = !is_out_of_memory && !timeout;
    json!({
        "result": returns.then_some(!load_failed),
        "exception": is_out_of_memory.then_some("java.lang.OutOfMemoryError"),
        "timeout": timeout,
    })
}

/// Dumps the name and the write position of each file.
fn write_positions(queue: &MappedFileQueue) -> Vec<Value> {
    queue
        .files
        .iter()
        .map(|file| json!([file.name, file.wrote]))
        .collect()
}

/// Records the state at the end of `load()`, if a dump was requested.
pub(super) fn record_state_after_load(broker: &mut StartupContext<'_>) -> Result<(), ReadError> {
    if broker.observations.with_state {
        broker.observations.after_load = Some(dump_in_memory_state(broker)?);
    }
    Ok(())
}

/// Records the state after dispatch has caught up, if a dump was requested.
pub(super) fn record_state_after_reput(broker: &mut StartupContext<'_>) -> Result<(), ReadError> {
    if broker.observations.with_state {
        broker.observations.after_reput = Some(dump_in_memory_state(broker)?);
    }
    Ok(())
}

/// Builds the complete dump. It must be called once, after startup has ended, because it takes
/// the recorded states and log lines.
pub(super) fn take_state_tree(broker: &mut StartupContext<'_>, end: &StartupEnd) -> StateTree {
    let load_failed = !end.is_loaded() && broker.observations.after_load.is_none();
    let mut tree = Map::new();
    let mut insert = |name: &str, value: Value| tree.insert(name.into(), value);

    let had_abort_file = broker.store.get(&layout::abort_file()).is_some();
    let last_exit_ok = broker.observations.last_exit_ok.unwrap_or(!had_abort_file);
    insert("lastExitOK", json!(last_exit_ok));
    insert("commitLogFilesBefore", json!(input_log_file_names(broker)));
    insert("checkpointFileBefore", dump_input_checkpoint(broker));

    let dispatched = &broker.observations.dispatched;
    insert("load", load_state(end, load_failed));
    insert("recovery", recovery_state(broker, load_failed));
    insert("dispatchedDuringLoad", dispatched.load.to_json());
    if let Some(state) = broker.observations.after_load.take() {
        insert("afterLoad", state);
    }

    if !load_failed && let Some(reput_from) = broker.reput.offset {
        insert("reput", reput_state(broker, end, reput_from));
        insert("dispatchedAfterStart", dispatched.start.to_json());
    }
    if let Some(state) = broker.observations.after_reput.take() {
        insert("afterReput", state);
    }

    let has_abort_file =
        broker.observations.abort_after || broker.disk.find(&layout::abort_file()).is_some();
    insert("abortAfter", json!(has_abort_file));
    insert("abortBackup", json!(read_abort_backup_file(broker)));
    let log_lines = sort_log_lines(broker.store_log.take_transcript());
    insert("log", json!(log_lines));
    Value::Object(tree)
}

/// Dumps how far the dispatcher has come when startup ends.
fn reput_state(broker: &StartupContext<'_>, end: &StartupEnd, reput_from: i64) -> Value {
    let reput_start = broker.settings.release.policy().reput_start;
    let lag = match reput_start {
        ReputStart::LogEnd | ReputStart::FurthestQueue => {
            broker.log.max_offset().wrapping_sub(reput_from)
        }
        ReputStart::ConfirmOffset => broker.reput.behind,
    };
    // 4.4 becomes ready even if dispatch is lagging.
    let is_held_back = reput_start == ReputStart::LogEnd && lag > 0;
    let caught_up = end.kind == EndKind::Started && !is_held_back;
    json!({
        "outcome": if caught_up { "caughtUp" } else { "stuck" },
        "exception": (end.kind == EndKind::Refused).then_some("java.lang.RuntimeException"),
        "reputFromOffsetAtStart": broker.reput.resumed_at,
        "reputFromOffset": reput_from,
        "dispatchBehindBytes": lag,
    })
}

/// Returns the backed-up contents of the `abort` file from before this startup.
fn read_abort_backup_file(broker: &StartupContext<'_>) -> Option<String> {
    let file = broker.disk.find(&layout::abort_backup_file())?;
    let mut bytes = vec![0; usize_of(broker.disk.size(file).min(1 << 10))];
    broker.disk.reader(file).read_exact_at(0, &mut bytes).ok()?;
    Some(storescope_bytes::decode::java::string(&bytes).into_owned())
}

fn input_log_file_names(broker: &StartupContext<'_>) -> Vec<String> {
    let entries = broker
        .store
        .list(&layout::commit_log_dir())
        .unwrap_or_default();
    entries.into_iter().map(|entry| entry.name).collect()
}

/// Returns the fields of the input's checkpoint, or null if it cannot be read. Fields after the
/// end of a short file are 0.
fn dump_input_checkpoint(broker: &StartupContext<'_>) -> Value {
    let Some(file) = broker.store.get(&layout::checkpoint_file()) else {
        return Value::Null;
    };
    let mut bytes = [0; CHECKPOINT_FIELDS_LEN];
    let len = usize_of(file.size()).min(CHECKPOINT_FIELDS_LEN);
    if let Some(front) = bytes.get_mut(..len)
        && file.read_exact_at(0, front).is_err()
    {
        return Value::Null;
    }
    let checkpoint = parse_checkpoint(&mut Cursor::whole(&bytes), &mut ()).unwrap_or_default();
    json!({
        "length": file.size(),
        "physicMsgTimestamp": checkpoint.physic_msg_timestamp,
        "logicsMsgTimestamp": checkpoint.logics_msg_timestamp,
        "indexMsgTimestamp": checkpoint.index_msg_timestamp,
        "masterFlushedOffset": checkpoint.master_flushed_offset,
        "confirmPhyOffset": checkpoint.confirm_phy_offset,
        "logicsPhysicalOffset": checkpoint.logics_physical_offset,
    })
}

fn recovery_state(broker: &StartupContext<'_>, load_failed: bool) -> Value {
    let scan = &broker.scan;
    let path = broker
        .observations
        .last_exit_ok
        .map(|ok| if ok { "normal" } else { "abnormal" });
    let start = scan.visited.first();
    // The broker logs the buffer position at which its scan ended only in abnormal recovery,
    // and 4.4 never logs it.
    let end = lines::END_ABNORMALLY.row(broker.settings.release);
    let logs_end_position = scan.mode == Some(RecoveryMode::Abnormal)
        && end.is_some_and(|row| row.text.contains("{position}"));
    json!({
        "path": path,
        "startFile": start,
        "startFileMatchedCheckpoint": scan.mode == Some(RecoveryMode::Abnormal) && scan.start_matched,
        "visitedFiles": scan.visited,
        "endedBy": scan.ended_by,
        "endBufferPosition": scan.end_buffer_position.filter(|_| logs_end_position),
        "processOffset": if load_failed { None } else { scan.process_offset },
        "maxPhyOffsetOfConsumeQueueInLog": scan.queues_ahead,
    })
}

/// Dumps the broker's current in-memory state.
fn dump_in_memory_state(broker: &StartupContext<'_>) -> Result<Value, ReadError> {
    let queues = broker
        .queues
        .iter()
        .map(|queue| queue_state(broker, queue))
        .collect::<Result<Vec<_>, _>>()?;
    let index = broker
        .index
        .files
        .iter()
        .map(|file| index_state(broker, file))
        .collect::<Result<Vec<_>, _>>()?;

    let mut state = json!({
        "commitLog": log_state(broker),
        "consumeQueues": queues,
        "index": index,
        "topicQueueTable": broker.queues.next_offsets,
        "checkpoint": checkpoint_state(broker),
    });
    if let Value::Object(members) = &mut state {
        members.extend(dledger_and_compaction_state(broker)?);
        if broker.settings.writes_twice() {
            members.insert("rocksdbCopy".into(), json!(rocksdb_copy_state(broker)));
        }
    }
    Ok(state)
}

/// Dumps the in-memory checkpoint. A field that the release does not have is null.
fn checkpoint_state(broker: &StartupContext<'_>) -> Value {
    let field_count = broker.settings.release.policy().checkpoint_longs;
    let field = |index: usize, value: i64| (index < field_count).then_some(value);
    json!({
        "physicMsgTimestamp": broker.checkpoint.physic_msg_timestamp,
        "logicsMsgTimestamp": broker.checkpoint.logics_msg_timestamp,
        "masterFlushedOffset": field(3, broker.checkpoint.master_flushed_offset),
        "confirmPhyOffset": field(4, broker.checkpoint.confirm_phy_offset),
        "logicsPhysicalOffset": field(5, broker.checkpoint.logics_physical_offset),
        "minTimestamp": broker.checkpoint.min_timestamp(),
    })
}

fn rocksdb_copy_state(broker: &StartupContext<'_>) -> Option<Value> {
    let copy = broker.rocksdb_copy.as_ref()?;
    let mut queues = Map::new();
    for (key, queue) in copy
        .queues
        .iter()
        .filter(|(_, queue)| queue.next_offset() != 0)
    {
        let lacking = queue.count_missing(0..queue.next_offset().min(long_len(MAX_DUMPED_ENTRIES)));
        let state = json!({"maxOffsetInQueue": queue.next_offset(), "lacking": lacking});
        queues.insert(format!("{}-{}", key.topic, key.id), state);
    }
    Some(json!({"maxPhyOffset": copy.max_phy_offset, "topicQueueTable": queues}))
}

fn dump_queue_extension_files(
    broker: &StartupContext<'_>,
    row: &MappedFileQueue,
) -> Result<Value, ReadError> {
    let state = |file: &MappedFile| {
        let mut window = ReadWindow::scan(broker.disk.reader(file.file));
        let (mut crc, size) = (crc32fast::Hasher::new(), pos_of(row.file_size.into()));
        for at in (0..size).step_by(4096) {
            let len = usize_of(size.saturating_sub(at)).min(4096);
            crc.update(window.bytes_at(at, len)?.get(..len).unwrap_or_default());
        }
        Ok(json!({"name": file.name, "wrotePosition": file.wrote, "crc32": crc.finalize()}))
    };
    row.files.iter().map(state).collect()
}

/// Dumps DLedger's log and the compacted topics, if the store has them.
fn dledger_and_compaction_state(
    broker: &StartupContext<'_>,
) -> Result<Map<String, Value>, ReadError> {
    let mut members = Map::new();
    if let Some(dledger) = &broker.dledger {
        members.insert("dledger".into(), dledger_state(broker, dledger)?);
    }
    if broker.store.is_dir(&StorePath::new(layout::COMPACTION_LOG)) {
        let queues = broker.compacted.iter().map(|queue| {
            json!({
                "topic": queue.key.topic,
                "queueId": queue.key.id,
                "log": write_positions(&queue.log),
                "queue": write_positions(&queue.units),
            })
        });
        members.insert("compaction".into(), queues.collect());
    }
    Ok(members)
}

fn dledger_state(
    broker: &StartupContext<'_>,
    dledger: &DLedgerState<'_>,
) -> Result<Value, ReadError> {
    let mut index_checksums = Vec::new();
    for file in &dledger.index.files.files {
        let mut window = ReadWindow::for_point_reads(broker.disk.reader(file.file));
        let size = usize_of(broker.disk.size(file.file));
        index_checksums.push(rocketmq_crc32(window.bytes_at(0, size)?));
    }
    Ok(json!({
        "data": write_positions(&broker.log),
        "index": write_positions(&dledger.index.files),
        "indexCrc32": index_checksums,
        "maxOffset": broker.max_phy_offset(),
        "ledgerBeginIndex": dledger.begin_index,
        "ledgerEndIndex": dledger.end_index,
        "ledgerEndTerm": dledger.end_term,
        "committedIndex": dledger.committed_index,
        "committedPos": dledger.committed_pos,
    }))
}

fn log_state(broker: &StartupContext<'_>) -> Value {
    let files: Vec<Value> = broker
        .log
        .files
        .iter()
        .map(|file| {
            json!({"name": file.name, "wrotePosition": file.wrote, "flushedPosition": file.flushed})
        })
        .collect();
    json!({
        "minOffset": broker.log.min_offset(),
        "maxOffset": broker.log.max_offset(),
        "flushedWhere": broker.log.flushed_where,
        "confirmOffset": broker.confirm_offset(),
        "confirmOffsetField": broker.confirm_offset,
        "files": files,
        "filesOnDisk": log_dir_entry_names(broker),
    })
}

/// Lists the files and subfolders of the commit log folder.
fn log_dir_entry_names(broker: &StartupContext<'_>) -> Vec<String> {
    let dir = layout::commit_log_dir();
    let mut names = broker.disk.names_in(&dir);
    for entry in broker.store.list(&dir).unwrap_or_default() {
        if broker.store.is_dir(&dir.join(&entry.name)) {
            names.push(entry.name);
        }
    }
    names.sort();
    names
}

/// Returns a queue's offsets, files and entries, in the format of the dumps from real brokers.
fn queue_state(broker: &StartupContext<'_>, queue: &ConsumeQueue) -> Result<Value, ReadError> {
    if queue.next_in_rocksdb.is_some() {
        return rocksdb_queue_state(broker, queue);
    }
    let mut files = Vec::new();
    let mut entries = Vec::new();
    for file in &queue.files.files {
        files.push(json!({"name": file.name, "wrotePosition": file.wrote}));
        entries.extend(dump_queue_entries(broker, file)?);
    }
    let mut state = json!({
        "topic": queue.key.topic,
        "queueId": queue.key.id,
        "minOffsetInQueue": java_div(queue.min_logic_offset, consume_queue::UNIT.into()),
        "maxOffsetInQueue": queue.max_offset_in_queue(),
        "maxPhysicOffset": queue.max_physic_offset,
        "minLogicOffset": queue.min_logic_offset,
        "files": files,
        "units": entries,
    });
    if let (Some(state), Some(extension)) = (state.as_object_mut(), &queue.extension) {
        state.insert(
            "extension".into(),
            dump_queue_extension_files(broker, &extension.files)?,
        );
    }
    Ok(state)
}

/// Dumps the entries of a queue file up to its write position.
fn dump_queue_entries(
    broker: &StartupContext<'_>,
    file: &MappedFile,
) -> Result<Vec<Value>, ReadError> {
    let write_position = pos_of(i64::from(file.wrote));
    let mut window = ReadWindow::scan(broker.disk.reader(file.file));
    let mut entries = Vec::new();
    let mut position = 0u64;
    while position.saturating_add(UNIT_U64) <= write_position {
        let bytes = window.bytes_at(position, usize_of(UNIT_U64))?;
        if let Ok(entry) = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()) {
            entries.push(json!([entry.offset, entry.size, entry.tags_code]));
        }
        position = position.saturating_add(UNIT_U64);
    }
    Ok(entries)
}

/// Dumps a queue in RocksDB as a client sees it. A missing entry is `null`.
fn rocksdb_queue_state(
    broker: &StartupContext<'_>,
    queue: &ConsumeQueue,
) -> Result<Value, ReadError> {
    let (min, max) = (queue.min_offset_in_queue(), queue.max_offset_in_queue());
    let mut units = Vec::new();
    for number in (min..max).take(MAX_DUMPED_ENTRIES) {
        let mut bytes = [0; 20];
        if let Some((file, at)) = queue.locate_entry(number) {
            let file = broker.disk.reader(file.file);
            file.read_exact_at(pos_of(i64::from(at)), &mut bytes)?;
        }
        let unit = consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()).ok();
        let unit = unit.filter(|unit| unit.size != 0);
        units.push(unit.map(|unit| json!([unit.offset, unit.size, unit.tags_code])));
    }
    Ok(json!({
        "topic": queue.key.topic,
        "queueId": queue.key.id,
        "minOffsetInQueue": min,
        "maxOffsetInQueue": max,
        "units": units,
    }))
}

fn index_state(broker: &StartupContext<'_>, index: &IndexFile) -> Result<Value, ReadError> {
    let mut entries = Vec::new();
    let (slots, count) = (broker.index.slots(), index.header.entries());
    for_each_index_entry(broker.disk.reader(index.file), slots, count, &mut |entry| {
        entries.push(json!([
            entry.key_hash,
            entry.phy_offset,
            entry.time_diff,
            entry.prev_index
        ]));
        Ok(())
    })?;
    Ok(json!({
        "name": index.name,
        "beginTimestamp": index.header.begin_timestamp,
        "endTimestamp": index.header.end_timestamp,
        "beginPhyOffset": index.header.begin_phy_offset,
        "endPhyOffset": index.header.end_phy_offset,
        "hashSlotCount": index.header.hash_slot_count,
        "indexCount": index.header.index_count,
        "slotsCrc32": slots_crc(&broker.disk, index.file, broker.index.slots())?,
        "entries": entries,
    }))
}
