//! Reproduces `TimerMessageStore#load` and `#recover`, which run after the store's `load()` and
//! before its `start()`.
//!
//! The timer log is scanned from one file before its last flush position and truncated at the first
//! invalid record, and the slots are updated to match. The last record shows how far the timer
//! topic was read.

use super::log::{ScanEnd, TimerLog, scan_file};
use super::messages::MessageReader;
use super::wheel::TimerWheel;
use crate::contents::consumer_offsets::LogEnds;
use crate::decode::Cursor;
use crate::decode::num::pos_of;
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::format::consume_queue::Unit;
use crate::rocketmq::format::layout;
use crate::rocketmq::format::timer::{self, TimerCheckpoint};
use crate::rocketmq::options::Settings;
use crate::rocketmq::startup::TIMER_TOPIC;
use crate::store::overlay::Overlay;
use crate::store::{ReadError, StorePath};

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

/// Recovers the timer store. `queue` holds the bounds of the timer topic's queue after `load()`, if
/// it exists. `at` is the startup time.
pub fn recover_timer(
    disk: &Overlay,
    running: &RunningBroker<'_>,
    queue: Option<LogEnds>,
    settings: &Settings,
    at: i64,
) -> Result<TimerStore, ReadError> {
    let TimerFiles {
        wheel,
        log,
        checkpoint,
        curr_read_time_ms,
        process_offset,
    } = recover_files(disk, settings, at)?;
    let read = revise_queue_offset(&log, running, queue, process_offset)?;
    let read = read.map_or(checkpoint.last_timer_queue_offset, |last| {
        last.saturating_add(1)
    });
    let mut curr_queue_offset = read.min(checkpoint.master_timer_queue_offset);
    if let Some(queue) = queue
        && settings.release.policy().timer_keeps_to_queue
    {
        curr_queue_offset = match curr_queue_offset {
            read if read < queue.min_offset => queue.min_offset,
            read => read.min(queue.max_offset),
        };
    }
    Ok(TimerStore {
        wheel,
        log,
        curr_read_time_ms,
        curr_queue_offset,
        process_offset,
    })
}

/// Truncates the timer log at its first invalid record and revises the wheel. `at` is the startup
/// time.
pub fn recover_files(
    disk: &Overlay,
    settings: &Settings,
    at: i64,
) -> Result<TimerFiles, ReadError> {
    let timer = &settings.timer;
    let mut wheel = TimerWheel::new(timer.precision_ms);
    if let Some(file) = disk.find(&wheel_file()) {
        wheel.read(disk.reader(file))?;
    }
    let checkpoint = read_checkpoint(disk)?;
    let mut log = TimerLog::load(disk.clone(), timer.mapped_file_size_timer_log);

    let file_size = match log.files.files.is_empty() {
        true => 0,
        false => i64::from(log.files.file_size),
    };
    let from = checkpoint
        .last_timer_log_flush_pos
        .saturating_sub(file_size);
    let process_offset = recover_and_revise(&mut log, &mut wheel, from.max(0), true)?;

    let earliest = wheel
        .round_to_tick(at)
        .saturating_sub(wheel.max_lookback_ms());
    let curr_read_time_ms = checkpoint.last_read_time_ms.max(earliest);
    let min_first = wheel.first_pos_of_dangling_slots(curr_read_time_ms, process_offset);
    if min_first < process_offset {
        recover_and_revise(&mut log, &mut wheel, min_first, false)?;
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
        if let Some(there) = bytes.get_mut(..len) {
            reader.read_exact_at(0, there)?;
        }
    }
    // The bytes that a short file lacks stay zero, because the broker extends the file with zeros
    // when it maps it.
    Ok(timer::parse_checkpoint(&mut Cursor::whole(&bytes), &mut ()).unwrap_or_default())
}

/// Scans the timer log from the file that contains `begin`, updates the slots and returns the end
/// of the log. With `check`, the log is truncated at the first invalid record; without it, invalid
/// records are skipped.
pub fn recover_and_revise(
    log: &mut TimerLog,
    wheel: &mut TimerWheel,
    begin: i64,
    check: bool,
) -> Result<i64, ReadError> {
    let files = &log.files.files;
    let first = files.iter().rposition(|file| begin >= file.from);
    let from = files.get(first.unwrap_or(0)..).unwrap_or(&[]);
    let mut offset = from.first().map_or(0, |file| file.from);
    for file in from {
        let to = match check {
            true => log.files.file_size,
            false => file.wrote,
        };
        let revise = |pos, record: &timer::TimerLogRecord| wheel.revise(record.due(), pos);
        let end;
        (offset, end) = scan_file(log, file, to, check, revise)?;
        if end == ScanEnd::Bad {
            break;
        }
    }
    if check && !log.files.files.is_empty() {
        log.truncate(offset);
    }
    Ok(offset)
}

/// Returns the queue offset of the message that the last timer log record points to. The message is
/// looked up in the consume queue; its own `queueOffset` field is only the fallback.
fn revise_queue_offset(
    log: &TimerLog,
    running: &RunningBroker<'_>,
    queue: Option<LogEnds>,
    process_offset: i64,
) -> Result<Option<i64>, ReadError> {
    /// The number of bytes from the start of the `offsetPy` field to the end of a timer log record.
    const POINTER_TO_RECORD_END: i64 = 24;
    let at = log.read_message_pointer(process_offset.saturating_sub(POINTER_TO_RECORD_END))?;
    let Some((offset, size)) = at else {
        return Ok(None);
    };
    let unit = Unit {
        offset,
        size,
        tags_code: 0,
    };
    let Some(message) = MessageReader::new(running).read(unit)? else {
        return Ok(None);
    };
    let stored_offset = message.queue_offset;
    // The timer topic has only queue 0.
    let Some(queue) = queue.filter(|_| message.queue_id == 0) else {
        return Ok(Some(stored_offset));
    };
    const MAX_LOOKBACK: i64 = 20_000;
    let last = stored_offset.min(queue.max_offset.saturating_sub(1));
    let least = stored_offset.saturating_sub(MAX_LOOKBACK).max(-1);
    let mut number = last;
    while number > least {
        let there = running.unit(TIMER_TOPIC, 0, number)?;
        if there.is_some_and(|there| (there.offset, there.size) == (offset, size)) {
            return Ok(Some(number));
        }
        number = number.saturating_sub(1);
    }
    Ok(Some(stored_offset))
}

/// Returns true if the store has any timer data.
pub fn has_timer_files(disk: &Overlay) -> bool {
    disk.find(&wheel_file())
        .is_some_and(|file| disk.size(file) > 0)
        || !disk.names_in(&super::log::timer_log_dir()).is_empty()
        || disk
            .find(&checkpoint_file())
            .is_some_and(|file| disk.size(file) > pos_of(0))
}
