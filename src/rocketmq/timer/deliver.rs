//! Simulates the timer after recovery: re-enqueuing messages from the timer topic, and draining the
//! wheel's slots.
//!
//! `BrokerController#start` starts enqueuing at once, but drains slots only when the broker knows
//! that it is a master. Re-enqueued messages are therefore in the wheel before draining begins. A
//! message whose slot is older than the time at which draining resumes is never delivered.
//!
//! Source: `TimerMessageStore#enqueue`, `#doEnqueue`, `#dequeue`.

use super::messages::MessageReader;
use super::recover::TimerStore;
use crate::decode::num::{java_div, java_int};
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::format::consume_queue::Unit;
use crate::rocketmq::format::timer::{LOG_RECORD, MAGIC_DELETE, MAGIC_ROLL, TimerLogRecord};
use crate::rocketmq::options::TimerOptions;
use crate::rocketmq::startup::TIMER_TOPIC;
use crate::store::ReadError;
use std::collections::{BTreeSet, BinaryHeap};

/// The maximum number of scheduled messages that are read individually. Any further ones are only
/// counted.
pub const MAX_MESSAGES_READ: i64 = 200_000;

/// A message's entry in a slot of the timer wheel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimerEntry {
    /// The time of the wheel slot that holds the message, in Unix milliseconds.
    pub at: i64,
    pub unit: Unit,
    pub magic: i32,
}

impl TimerEntry {
    /// Creates the entry that a timer log record describes.
    pub fn from_record(record: &TimerLogRecord) -> Self {
        Self {
            at: record.due(),
            unit: Unit {
                offset: record.offset_py,
                size: record.size_py,
                tags_code: 0,
            },
            magic: record.magic,
        }
    }

    /// Returns true if the message cancels another one and is never delivered itself
    /// (`needDelete`).
    pub fn is_cancellation(&self) -> bool {
        self.magic & MAGIC_DELETE != 0
    }

    /// Returns true if the message is put into the wheel again instead of being delivered
    /// (`needRoll`).
    pub fn needs_roll(&self) -> bool {
        self.magic & MAGIC_ROLL != 0
    }
}

/// The messages that the timer reads from its topic and enqueues after startup.
#[derive(Debug, Default)]
pub struct ReenqueuedMessages {
    pub messages: Vec<TimerEntry>,
    /// How many messages sent after startup the timer will skip, because its read offset is past
    /// the end of its topic's queue.
    pub skipped: i64,
    /// The number of messages that were not read because of [`MAX_MESSAGES_READ`].
    pub more: i64,
}

/// Reads the timer topic from the timer's resume offset and puts each message into the wheel.
pub fn enqueue_unread_timer_messages(
    timer: &mut TimerStore,
    running: &RunningBroker<'_>,
    settings: &TimerOptions,
    at: i64,
) -> Result<ReenqueuedMessages, ReadError> {
    let ends = running.offset_range(TIMER_TOPIC, 0);
    let from = timer.curr_queue_offset.max(ends.min_offset);
    let mut read = ReenqueuedMessages {
        skipped: from.saturating_sub(ends.max_offset).max(0),
        ..ReenqueuedMessages::default()
    };
    let to = ends.max_offset.min(from.saturating_add(MAX_MESSAGES_READ));
    read.more = ends.max_offset.saturating_sub(to).max(0);
    let mut messages = MessageReader::new(running);
    for number in from..to {
        let Some(unit) = running.unit(TIMER_TOPIC, 0, number)? else {
            continue;
        };
        let Some(message) = messages.read(unit)? else {
            continue;
        };
        let Some(due) = message.due else {
            // The broker never writes a timer message without a due time. The timer would get stuck
            // at one.
            break;
        };
        let recalls = message.facts.recalls.is_some();
        read.messages
            .push(enqueue(timer, settings, (unit, due, recalls), at)?);
    }
    Ok(read)
}

/// Appends a timer log record for a message and links it into its slot (`doEnqueue`).
fn enqueue(
    timer: &mut TimerStore,
    settings: &TimerOptions,
    (unit, due, recalls): (Unit, i64, bool),
    at: i64,
) -> Result<TimerEntry, ReadError> {
    let wheel = &mut timer.wheel;
    let write_time = wheel.round_to_tick(at);
    let steps = |slots: i64| slots.saturating_mul(settings.precision_ms);
    let max_window = java_div(wheel.max_lookback_ms(), settings.precision_ms);
    let window = match settings.roll_window_slot {
        window if (2..=max_window).contains(&window) => window,
        _ => max_window,
    };
    let wait = due.saturating_sub(write_time);
    let mut magic = 1;
    let mut slot_time = due;
    if wait >= steps(window) {
        magic |= MAGIC_ROLL;
        // A message due later than the roll window (the longest wait in the wheel) goes into an
        // earlier slot and is enqueued again from there. That slot is normally one window ahead,
        // but only half a window if the remaining wait would be under a third of a window.
        let is_short = wait.saturating_sub(steps(window)) < steps(java_div(window, 3));
        let slots = if is_short {
            java_div(window, 2)
        } else {
            window
        };
        slot_time = write_time.saturating_add(steps(slots));
    }
    if recalls {
        magic |= MAGIC_DELETE;
    }
    let slot = wheel.slot(slot_time);
    let record = TimerLogRecord {
        size: i32::try_from(LOG_RECORD).unwrap_or(0),
        prev_pos: slot.map_or(-1, |slot| slot.last_pos),
        magic,
        curr_write_time: write_time,
        delayed_time: java_int(slot_time.saturating_sub(write_time)),
        offset_py: unit.offset,
        size_py: unit.size,
    };
    let pos = timer.log.append(&record)?;
    let first = slot.map(|slot| slot.first_pos).filter(|first| *first != -1);
    wheel.put(slot_time, first.unwrap_or(pos), pos);
    Ok(TimerEntry::from_record(&record))
}

/// The messages that the timer takes out of the wheel's slots.
#[derive(Debug, Default)]
pub struct DequeuedMessages {
    pub messages: Vec<TimerEntry>,
    /// The time of a slot whose linked list has a cycle. The broker follows the cycle until it runs
    /// out of memory.
    pub cycle_at: Option<i64>,
}

/// Drains all slots from the timer's read time onwards.
///
/// Each record normally links to an older one, so all slots are read together in one backward pass
/// over the timer log. A slot with a link that does not point backwards is read separately.
pub fn dequeue_all(timer: &TimerStore) -> Result<DequeuedMessages, ReadError> {
    let slots = timer.wheel.slots_from(timer.curr_read_time_ms);
    let mut next: BinaryHeap<(i64, i64)> = slots
        .iter()
        .map(|(time, slot)| (slot.last_pos, *time))
        .collect();
    let mut log = timer.log.reader();
    let mut out = DequeuedMessages::default();
    let mut irregular_slots: BTreeSet<i64> = BTreeSet::new();
    while let Some((pos, time)) = next.pop() {
        let record = match pos {
            -1 => None,
            pos => log.read_record(pos)?,
        };
        let Some(record) = record else {
            continue;
        };
        if record.prev_pos >= pos {
            irregular_slots.insert(time);
            continue;
        }
        out.messages.push(TimerEntry {
            at: time,
            ..TimerEntry::from_record(&record)
        });
        next.push((record.prev_pos, time));
    }
    out.messages
        .retain(|timed| !irregular_slots.contains(&timed.at));
    for (time, slot) in slots
        .iter()
        .filter(|(time, _)| irregular_slots.contains(time))
    {
        match dequeue_slot(timer, *time, slot.last_pos)? {
            Some(messages) => out.messages.extend(messages),
            None => {
                out.cycle_at = Some(*time);
                break;
            }
        }
    }
    if let Some(cycle_time) = out.cycle_at {
        out.messages.retain(|timed| timed.at < cycle_time);
    }
    Ok(out)
}

/// Follows one wheel slot's linked list of timer log records, and returns `None` if the list has a
/// cycle. Like the broker, this never moves to a later timer log file: a link into one is read at
/// the same position of the current file.
fn dequeue_slot(
    timer: &TimerStore,
    time: i64,
    last: i64,
) -> Result<Option<Vec<TimerEntry>>, ReadError> {
    let files = &timer.log.files;
    let mut log = timer.log.reader();
    let mut messages = Vec::new();
    let mut seen: BTreeSet<i64> = BTreeSet::new();
    let mut current_file_start: Option<i64> = None;
    let mut next = last;
    while next != -1 {
        if current_file_start.is_none_or(|start| start > next) {
            current_file_start = files.find(next, false).map(|file| file.from);
        }
        let Some(start) = current_file_start else {
            break;
        };
        let pos = start.saturating_add(i64::from(files.position_of(next)));
        if !seen.insert(pos) {
            return Ok(None);
        }
        let Some(record) = log.read_record(pos)? else {
            break;
        };
        messages.push(TimerEntry {
            at: time,
            ..TimerEntry::from_record(&record)
        });
        next = record.prev_pos;
    }
    Ok(Some(messages))
}
