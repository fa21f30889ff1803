//! Reproduces `TimerMessageStore#load` and `#recover`, which run after the store's `load()` and
//! before its `start()`.
//!
//! The timer log is scanned from one file before its last flush position and truncated at the first
//! invalid record, and the slots are updated to match. The last record shows how far the timer
//! topic was read.

use super::log::{ScanEnd, ScanMode, TimerLog, scan_file};
use super::messages::{TIMER_QUEUE, read_scheduled};
use super::wheel::TimerWheel;
use crate::contents::running::RunningBroker;
use crate::format::consume_queue::Unit;
use crate::format::layout;
use crate::format::timer::{self, TimerCheckpoint};
use crate::options::Settings;
use crate::startup::TIMER_TOPIC;
use storescope_bytes::decode::Cursor;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::contents::consumer_offsets::LogEnds;

/// Returns the path of the timer wheel file.
pub fn wheel_file() -> StorePath {
    StorePath::new("timerwheel")
}

/// Returns the path of the timer's checkpoint file.
pub fn checkpoint_file() -> StorePath {
    layout::config_dir().join("timercheck")
}

/// The state of the timer after recovery (`TimerMessageStore`).
pub struct TimerStore {
    pub wheel: TimerWheel,
    pub log: TimerLog,
    /// The time from which slots are drained.
    pub curr_read_time_ms: i64,
    /// The queue offset from which the timer topic is read.
    pub curr_queue_offset: i64,
    /// The offset at which the timer log ends after recovery.
    pub process_offset: i64,
}

/// The timer's own files after recovery, which does not depend on the commit log.
pub struct TimerFiles {
    pub wheel: TimerWheel,
    pub log: TimerLog,
    pub checkpoint: TimerCheckpoint,
    pub curr_read_time_ms: i64,
    pub process_offset: i64,
}

/// Recovers the timer's files, and determines the offset at which it resumes reading its topic.
pub fn recover_timer(
    running: &RunningBroker<'_>,
    settings: &Settings,
    startup_time: i64,
) -> Result<TimerStore, ReadError> {
    let TimerFiles {
        wheel,
        log,
        checkpoint,
        curr_read_time_ms,
        process_offset,
    } = recover_files(running.disk, settings, startup_time)?;
    // The timer recovers before dispatch resumes, so it sees its queue as `load()` left it.
    let queue = running.memory.timer_queue;
    let next_unread = match revise_queue_offset(&log, running, queue, process_offset)? {
        Some(last_read) => last_read.saturating_add(1),
        None => checkpoint.last_timer_queue_offset,
    };
    // The timer does not resume after the master's offset in the checkpoint.
    let mut curr_queue_offset = next_unread.min(checkpoint.master_timer_queue_offset);
    if let Some(queue) = queue
        && settings.release.policy().timer_keeps_to_queue
    {
        curr_queue_offset = clamp_to_queue(curr_queue_offset, queue);
    }
    Ok(TimerStore {
        wheel,
        log,
        curr_read_time_ms,
        curr_queue_offset,
        process_offset,
    })
}

/// Limits `offset` to a queue's range. Unlike `clamp`, this does not panic on a damaged queue whose
/// minimum exceeds its maximum.
fn clamp_to_queue(offset: i64, queue: LogEnds) -> i64 {
    if offset < queue.min_offset {
        queue.min_offset
    } else {
        offset.min(queue.max_offset)
    }
}

/// Loads the timer's wheel, checkpoint and log, truncates the log at its first invalid record, and
/// points the wheel's slots at the surviving records. `disk` is not changed.
pub fn recover_files(
    disk: &Overlay,
    settings: &Settings,
    startup_time: i64,
) -> Result<TimerFiles, ReadError> {
    let mut wheel = TimerWheel::new(settings.timer.precision_ms);
    if let Some(file) = disk.find(&wheel_file()) {
        wheel.read(disk.reader(file))?;
    }
    let checkpoint = read_checkpoint(disk)?;
    let mut log = TimerLog::load(disk.clone(), settings.timer.mapped_file_size_timer_log);

    // The scan starts one file before the position that the checkpoint records as flushed.
    let scan_start = checkpoint
        .last_timer_log_flush_pos
        .saturating_sub(log.files.file_size.into())
        .max(0);
    let process_offset = recover_and_revise(&log, &mut wheel, scan_start, ScanMode::FindEnd)?;
    log.truncate(process_offset);

    let oldest_slot_time = wheel
        .round_to_tick(startup_time)
        .saturating_sub(wheel.max_lookback_ms());
    let curr_read_time_ms = checkpoint.last_read_time_ms.max(oldest_slot_time);
    // Slots that point past the end of the log are rebuilt from their surviving records.
    if let Some(oldest_record) =
        wheel.first_pos_of_dangling_slots(curr_read_time_ms, process_offset)
        && oldest_record < process_offset
    {
        revise_slots_from(&log, &mut wheel, oldest_record)?;
    }
    Ok(TimerFiles {
        wheel,
        log,
        checkpoint,
        curr_read_time_ms,
        process_offset,
    })
}

/// Reads `config/timercheck`. All fields are 0 if the file is missing.
pub(crate) fn read_checkpoint(disk: &Overlay) -> Result<TimerCheckpoint, ReadError> {
    let mut bytes = [0; 32];
    if let Some(file) = disk.find(&checkpoint_file()) {
        let reader = disk.reader(file);
        let len =
            usize::try_from(disk.size(file)).map_or(bytes.len(), |size| size.min(bytes.len()));
        if let Some(stored) = bytes.get_mut(..len) {
            reader.read_exact_at(0, stored)?;
        }
    }
    // The bytes that a short file lacks stay zero, because the broker extends the file with zeros
    // when it maps it.
    Ok(timer::parse_checkpoint(&mut Cursor::whole(&bytes), &mut ()).unwrap_or_default())
}

/// Scans the timer log from the file that contains `begin`, updates the slots and returns the
/// offset at which the scan ended (`recoverAndRevise`).
fn recover_and_revise(
    log: &TimerLog,
    wheel: &mut TimerWheel,
    begin: i64,
    mode: ScanMode,
) -> Result<i64, ReadError> {
    let files = &log.files.files;
    let first_file = files.iter().rposition(|file| begin >= file.from);
    let mut log_end = 0;
    for file in files.iter().skip(first_file.unwrap_or(0)) {
        let revise = |offset, record: &timer::TimerLogRecord| wheel.revise(record.due(), offset);
        let (end_offset, scan_end) = scan_file(log, file, mode, revise)?;
        log_end = end_offset;
        if scan_end == ScanEnd::Bad {
            break;
        }
    }
    Ok(log_end)
}

/// Updates the slots from the valid records in the file that contains `begin` and in later files.
pub(super) fn revise_slots_from(
    log: &TimerLog,
    wheel: &mut TimerWheel,
    begin: i64,
) -> Result<(), ReadError> {
    recover_and_revise(log, wheel, begin, ScanMode::Written)?;
    Ok(())
}

/// Returns the queue offset of the message that the last timer log record points to. The message is
/// looked up in the consume queue; its own `queueOffset` field is only the fallback. Returns `None`
/// if there is no such record or message (`reviseQueueOffset`).
fn revise_queue_offset(
    log: &TimerLog,
    running: &RunningBroker<'_>,
    queue: Option<LogEnds>,
    process_offset: i64,
) -> Result<Option<i64>, ReadError> {
    /// The number of bytes from the start of the `offsetPy` field to the end of a timer log record.
    const POINTER_TO_RECORD_END: i64 = 24;
    let pointer_offset = process_offset.saturating_sub(POINTER_TO_RECORD_END);
    let Some((offset, size)) = log.read_message_pointer(pointer_offset)? else {
        return Ok(None);
    };
    let entry = Unit {
        offset,
        size,
        tags_code: 0,
    };
    let Some(message) = read_scheduled(running, entry)? else {
        return Ok(None);
    };
    if message.queue_id == TIMER_QUEUE
        && let Some(queue) = queue
        && let Some(queue_offset) =
            find_entry_backwards(running, queue, entry, message.queue_offset)?
    {
        return Ok(Some(queue_offset));
    }
    Ok(Some(message.queue_offset))
}

/// Searches the timer's queue backwards from offset `start` for an entry that points to the same
/// message as `wanted`, and returns its queue offset.
fn find_entry_backwards(
    running: &RunningBroker<'_>,
    queue: LogEnds,
    wanted: Unit,
    start: i64,
) -> Result<Option<i64>, ReadError> {
    /// The most queue entries that are searched.
    const MAX_LOOKBACK: i64 = 20_000;
    let newest = start.min(queue.max_offset.saturating_sub(1));
    let oldest = start.saturating_sub(MAX_LOOKBACK).saturating_add(1).max(0);
    for queue_offset in (oldest..=newest).rev() {
        let entry = running.unit(TIMER_TOPIC, TIMER_QUEUE, queue_offset)?;
        if entry.is_some_and(|entry| entry.offset == wanted.offset && entry.size == wanted.size) {
            return Ok(Some(queue_offset));
        }
    }
    Ok(None)
}

/// Returns true if the store has any timer data.
pub fn has_timer_files(disk: &Overlay) -> bool {
    disk.find(&wheel_file())
        .is_some_and(|file| disk.size(file) > 0)
        || !disk.names_in(&super::log::timer_log_dir()).is_empty()
        || disk
            .find(&checkpoint_file())
            .is_some_and(|file| disk.size(file) > 0)
}
