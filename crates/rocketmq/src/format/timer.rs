//! The files of the timer wheel (since 5.0). `timerwheel` has a slot for each second of two weeks,
//! `timerlog` has a record for each scheduled message, and `config/timercheck` records how far both
//! are flushed. Big-endian.
//!
//! | slot at | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 8 | delayedTime | when its messages are due |
//! | 8 | 8 | firstPos | in the timer log |
//! | 16 | 8 | lastPos | newest record, the head of the slot's linked list |
//! | 24 | 4 | num | |
//! | 28 | 4 | magic | |
//!
//! | record at | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 4 | size | |
//! | 4 | 8 | prevPos | the record before it in its slot |
//! | 12 | 4 | magic | |
//! | 16 | 8 | currWriteTime | |
//! | 24 | 4 | delayedTime | from currWriteTime |
//! | 28 | 8 | offsetPy | of the message in the commit log |
//! | 36 | 4 | sizePy | |
//! | 40 | 4 | topicHash | |
//! | 44 | 8 | reserved | |
//!
//! Source: `Slot`, `TimerWheel`, `TimerLog`, `TimerCheckpoint` (5.5.1).

use super::field::{read_hex, read_int, read_long, read_timestamp};
use storescope_bytes::decode::{Cursor, CursorError, Fields};

pub const SLOT: u64 = 32;
/// The size of the wheel file: one slot per second for twice seven days. The broker rejects any
/// other size.
pub const WHEEL_LENGTH: u64 = 7 * 24 * 3600 * 2 * SLOT;
pub const LOG_RECORD: u64 = 52;

/// The magic code that marks the end of the records in a timer log file
/// (`TimerLog.BLANK_MAGIC_CODE`).
pub const BLANK_MAGIC: i32 = super::message::BLANK_MAGIC;
/// Flags a message whose due time is too far ahead for the timer wheel. When the record's slot is
/// reached, `TimerMessageStore` puts the message into the wheel again instead of delivering it.
pub const MAGIC_ROLL: i32 = 2;
/// Flags a message that cancels another one and is never delivered itself.
pub const MAGIC_DELETE: i32 = 4;

/// A slot of the timer wheel, which points to the timer log records that are due at one time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct WheelSlot {
    /// The due time in wheel ticks, which are seconds by default.
    pub delayed_time: i64,
    pub first_pos: i64,
    pub last_pos: i64,
}

/// Parses one wheel slot and reports each field to `fields`.
pub fn parse_slot(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<WheelSlot, CursorError> {
    let slot = WheelSlot {
        delayed_time: read_timestamp(cursor, fields, "delayedTime")?,
        first_pos: read_long(cursor, fields, "firstPos")?,
        last_pos: read_long(cursor, fields, "lastPos")?,
    };
    read_int(cursor, fields, "num")?;
    read_int(cursor, fields, "magic")?;
    Ok(slot)
}

/// A timer log record, which refers to one scheduled message in the commit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimerLogRecord {
    pub size: i32,
    pub prev_pos: i64,
    pub magic: i32,
    pub curr_write_time: i64,
    pub delayed_time: i32,
    pub offset_py: i64,
    pub size_py: i32,
}

impl TimerLogRecord {
    /// Returns true if the record has a valid magic (`isMagicOK`) and the fixed record size.
    pub fn is_good(&self) -> bool {
        self.magic | 0xf == 0xf && u64::try_from(self.size) == Ok(LOG_RECORD)
    }

    /// Serializes the record in its file format.
    pub fn bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        bytes.extend(self.size.to_be_bytes());
        bytes.extend(self.prev_pos.to_be_bytes());
        bytes.extend(self.magic.to_be_bytes());
        bytes.extend(self.curr_write_time.to_be_bytes());
        bytes.extend(self.delayed_time.to_be_bytes());
        bytes.extend(self.offset_py.to_be_bytes());
        bytes.extend(self.size_py.to_be_bytes());
        // The topic hash is used only for statistics, so it is left zero.
        bytes.extend([0; 12]);
        bytes
    }

    /// Returns the time of the timer wheel slot that holds this record, in Unix milliseconds.
    pub fn due(&self) -> i64 {
        self.curr_write_time
            .wrapping_add(i64::from(self.delayed_time))
    }
}

/// Parses one timer log record and reports each field to `fields`.
pub fn parse_log_record(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<TimerLogRecord, CursorError> {
    let record = TimerLogRecord {
        size: read_int(cursor, fields, "size")?,
        prev_pos: read_long(cursor, fields, "prevPos")?,
        magic: read_int(cursor, fields, "magic")?,
        curr_write_time: read_timestamp(cursor, fields, "currWriteTime")?,
        delayed_time: read_int(cursor, fields, "delayedTime")?,
        offset_py: read_long(cursor, fields, "offsetPy")?,
        size_py: read_int(cursor, fields, "sizePy")?,
    };
    read_hex(cursor, fields, "topicHash")?;
    read_long(cursor, fields, "reserved")?;
    Ok(record)
}

/// The fields of `config/timercheck`. All are 0 if the file is missing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TimerCheckpoint {
    pub last_read_time_ms: i64,
    pub last_timer_log_flush_pos: i64,
    pub last_timer_queue_offset: i64,
    pub master_timer_queue_offset: i64,
}

/// Parses the timer checkpoint and reports each field to `fields`.
pub fn parse_checkpoint(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<TimerCheckpoint, CursorError> {
    Ok(TimerCheckpoint {
        last_read_time_ms: read_timestamp(cursor, fields, "lastReadTimeMs")?,
        last_timer_log_flush_pos: read_long(cursor, fields, "lastTimerLogFlushPos")?,
        last_timer_queue_offset: read_long(cursor, fields, "lastTimerQueueOffset")?,
        master_timer_queue_offset: read_long(cursor, fields, "masterTimerQueueOffset")?,
    })
}
