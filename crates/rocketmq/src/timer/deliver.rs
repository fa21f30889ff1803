//! Simulates the timer after recovery: re-enqueuing messages from the timer topic, and draining the
//! wheel's slots.
//!
//! `BrokerController#start` starts enqueuing at once, but drains slots only when the broker knows
//! that it is a master. Re-enqueued messages are therefore in the wheel before draining begins. A
//! message whose slot is older than the time at which draining resumes is never delivered.
//!
//! Source: `TimerMessageStore#enqueue`, `#doEnqueue`, `#dequeue`.

use super::messages::{TIMER_QUEUE, read_scheduled};
use super::recover::TimerStore;
use crate::contents::running::{RunningBroker, TimerRead};
use crate::format::consume_queue::Unit;
use crate::format::timer::{LOG_RECORD, MAGIC_DELETE, MAGIC_ROLL, TimerLogRecord, WheelSlot};
use crate::options::TimerOptions;
use crate::startup::TIMER_TOPIC;
use std::collections::{BTreeSet, BinaryHeap};
use storescope_bytes::decode::num::{java_div, java_int, long_of};
use storescope_bytes::store::ReadError;

/// The maximum number of scheduled messages that are read individually. Any further ones are only
/// counted.
pub const MAX_MESSAGES_READ: i64 = 200_000;

/// The offset with which a slot's linked list of timer log records ends.
const NO_RECORD: i64 = -1;
/// The magic of a timer log record that has no flags (`MAGIC_DEFAULT`).
pub(super) const MAGIC_DEFAULT: i32 = 1;

/// A message's entry in a slot of the timer wheel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimerEntry {
    /// The time of the wheel slot that holds the message, in Unix milliseconds.
    pub slot_time: i64,
    pub queue_entry: Unit,
    pub magic: i32,
}

impl TimerEntry {
    /// Creates the entry that a timer log record describes.
    pub fn from_record(record: &TimerLogRecord) -> Self {
        Self {
            slot_time: record.due(),
            queue_entry: Unit {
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

/// The messages that the timer moves into and out of its wheel after startup.
pub struct TimerActivity {
    pub reenqueued: ReenqueuedMessages,
    pub dequeued: DequeuedMessages,
}

impl TimerActivity {
    /// Returns the pointers that the timer follows, to enqueue a message or to dequeue it.
    pub fn reads(&self, startup_time: i64) -> Vec<TimerRead> {
        let read = |pointer, time, delivers| TimerRead {
            pointer,
            time,
            delivers,
        };
        let dequeued = self.dequeued.messages.iter().map(|entry| {
            let delivers = !entry.is_cancellation() && !entry.needs_roll();
            read(entry.queue_entry, entry.slot_time, delivers)
        });
        let enqueued = self.reenqueued.messages.iter();
        let stuck = self.reenqueued.stuck_at;
        dequeued
            .chain(enqueued.map(|entry| read(entry.queue_entry, startup_time, false)))
            .chain(stuck.map(|pointer| read(pointer, startup_time, true)))
            .collect()
    }
}

/// The messages that the timer reads from its topic and enqueues after startup.
#[derive(Debug, Default)]
pub struct ReenqueuedMessages {
    pub messages: Vec<TimerEntry>,
    /// How many messages sent after startup the timer will skip, because its read offset is past
    /// the end of its topic's queue.
    pub skipped_new_messages: i64,
    /// The number of messages that were not read because of [`MAX_MESSAGES_READ`].
    pub unexamined_count: i64,
    /// The entry of a message without a due time, which the timer cannot enqueue.
    pub stuck_at: Option<Unit>,
}

/// Runs the timer after startup. It enqueues the unread messages first, and then drains the wheel.
pub fn run(
    timer: &mut TimerStore,
    running: &RunningBroker<'_>,
    settings: &TimerOptions,
    startup_time: i64,
) -> Result<TimerActivity, ReadError> {
    let reenqueued = enqueue_unread_timer_messages(timer, running, settings, startup_time)?;
    let dequeued = dequeue_all(timer)?;
    Ok(TimerActivity {
        reenqueued,
        dequeued,
    })
}

/// Reads up to [`MAX_MESSAGES_READ`] messages of the timer topic from the timer's resume offset,
/// and puts each into the wheel. Missing and undecodable messages are skipped.
fn enqueue_unread_timer_messages(
    timer: &mut TimerStore,
    running: &RunningBroker<'_>,
    settings: &TimerOptions,
    startup_time: i64,
) -> Result<ReenqueuedMessages, ReadError> {
    let queue = running.offset_range(TIMER_TOPIC, TIMER_QUEUE);
    let from = timer.curr_queue_offset.max(queue.min_offset);
    let to = queue.max_offset.min(from.saturating_add(MAX_MESSAGES_READ));
    let (mut messages, mut stuck_at) = (Vec::new(), None);
    for queue_offset in from..to {
        let Some(queue_entry) = running.unit(TIMER_TOPIC, TIMER_QUEUE, queue_offset)? else {
            continue;
        };
        let Some(message) = read_scheduled(running, queue_entry)? else {
            continue;
        };
        let Some(due) = message.due else {
            stuck_at = Some(queue_entry);
            break;
        };
        let request = TimerRequest {
            queue_entry,
            due,
            is_cancellation: message.properties.cancelled_key.is_some(),
        };
        messages.push(enqueue(timer, settings, request, startup_time)?);
    }
    Ok(ReenqueuedMessages {
        messages,
        stuck_at,
        skipped_new_messages: from.saturating_sub(queue.max_offset).max(0),
        unexamined_count: queue.max_offset.saturating_sub(to).max(0),
    })
}

/// A message of the timer topic that is to be put into the wheel.
struct TimerRequest {
    queue_entry: Unit,
    due: i64,
    is_cancellation: bool,
}

/// Appends a timer log record for a message and links it into its slot (`doEnqueue`). A message
/// that is due after the roll window gets an earlier slot, from which it is enqueued again.
fn enqueue(
    timer: &mut TimerStore,
    settings: &TimerOptions,
    request: TimerRequest,
    now: i64,
) -> Result<TimerEntry, ReadError> {
    let wheel = &mut timer.wheel;
    let write_time = wheel.round_to_tick(now);
    let wait_ms = request.due.saturating_sub(write_time);
    let (slot_time, mut magic) = match roll_delay_ms(settings, wheel.max_lookback_ms(), wait_ms) {
        Some(delay_ms) => (
            write_time.saturating_add(delay_ms),
            MAGIC_DEFAULT | MAGIC_ROLL,
        ),
        None => (request.due, MAGIC_DEFAULT),
    };
    if request.is_cancellation {
        magic |= MAGIC_DELETE;
    }
    let slot = wheel.slot(slot_time);
    let record = TimerLogRecord {
        size: java_int(long_of(LOG_RECORD)),
        prev_pos: slot.map_or(NO_RECORD, |slot| slot.last_pos),
        magic,
        curr_write_time: write_time,
        delayed_time: java_int(slot_time.saturating_sub(write_time)),
        offset_py: request.queue_entry.offset,
        size_py: request.queue_entry.size,
    };
    let record_pos = timer.log.append(&record)?;
    let first_pos = match slot {
        Some(slot) if slot.first_pos != NO_RECORD => slot.first_pos,
        _ => record_pos,
    };
    wheel.put(slot_time, first_pos, record_pos);
    // The record's delay is a Java int, which overflows for a message that is 25 days overdue.
    Ok(TimerEntry {
        slot_time,
        ..TimerEntry::from_record(&record)
    })
}

/// Returns after what time a message is enqueued again, or `None` if its wait is shorter than the
/// roll window, which is the longest wait in the wheel. That time is normally one window, but only
/// half a window if the remaining wait would be under a third of a window.
fn roll_delay_ms(settings: &TimerOptions, max_window_ms: i64, wait_ms: i64) -> Option<i64> {
    let slots_to_ms = |slots: i64| slots.saturating_mul(settings.precision_ms);
    let max_window = java_div(max_window_ms, settings.precision_ms);
    let window = match settings.roll_window_slot {
        window if (2..=max_window).contains(&window) => window,
        _ => max_window,
    };
    if wait_ms < slots_to_ms(window) {
        return None;
    }
    let remaining_ms = wait_ms.saturating_sub(slots_to_ms(window));
    if remaining_ms < slots_to_ms(java_div(window, 3)) {
        Some(slots_to_ms(java_div(window, 2)))
    } else {
        Some(slots_to_ms(window))
    }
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
fn dequeue_all(timer: &TimerStore) -> Result<DequeuedMessages, ReadError> {
    let slots = timer.wheel.slots_from(timer.curr_read_time_ms);
    let (mut messages, irregular_slots) = dequeue_regular_slots(timer, &slots)?;
    let mut cycle_at = None;
    for (slot_time, slot) in slots {
        if !irregular_slots.contains(&slot_time) {
            continue;
        }
        let Some(slot_messages) = dequeue_slot(timer, slot_time, slot.last_pos)? else {
            // The broker never leaves the cycle, so it drains no later slot.
            messages.retain(|entry| entry.slot_time < slot_time);
            cycle_at = Some(slot_time);
            break;
        };
        messages.extend(slot_messages);
    }
    Ok(DequeuedMessages { messages, cycle_at })
}

/// Drains `slots` in one backward pass over the timer log. Returns their messages, and the times of
/// the slots that were left out because one of their links does not point backwards.
fn dequeue_regular_slots(
    timer: &TimerStore,
    slots: &[(i64, WheelSlot)],
) -> Result<(Vec<TimerEntry>, BTreeSet<i64>), ReadError> {
    // The heap holds each slot's next unread record, and yields the highest offset first.
    let mut unread: BinaryHeap<(i64, i64)> = slots
        .iter()
        .map(|(time, slot)| (slot.last_pos, *time))
        .collect();
    let mut reader = timer.log.reader();
    let mut messages = Vec::new();
    let mut irregular_slots = BTreeSet::new();
    while let Some((record_pos, slot_time)) = unread.pop() {
        if record_pos == NO_RECORD {
            continue;
        }
        // A link outside the written part of the log also ends the slot's list.
        let Some(record) = reader.read_record(record_pos)? else {
            continue;
        };
        if record.prev_pos >= record_pos {
            irregular_slots.insert(slot_time);
            continue;
        }
        messages.push(TimerEntry {
            slot_time,
            ..TimerEntry::from_record(&record)
        });
        unread.push((record.prev_pos, slot_time));
    }

    // Remove what was read of an irregular slot before its faulty link was reached.
    messages.retain(|entry| !irregular_slots.contains(&entry.slot_time));
    Ok((messages, irregular_slots))
}

/// Follows one wheel slot's linked list of timer log records, and returns `None` if the list has a
/// cycle. Like the broker, this never moves to a later timer log file: a link into one is read at
/// the same position of the current file.
fn dequeue_slot(
    timer: &TimerStore,
    slot_time: i64,
    last_pos: i64,
) -> Result<Option<Vec<TimerEntry>>, ReadError> {
    let files = &timer.log.files;
    let mut reader = timer.log.reader();
    let mut messages = Vec::new();
    let mut visited: BTreeSet<i64> = BTreeSet::new();
    let mut current_file_start: Option<i64> = None;
    let mut link = last_pos;
    while link != NO_RECORD {
        if current_file_start.is_none_or(|start| start > link) {
            current_file_start = files.file_containing(link).map(|file| file.from);
        }
        let Some(start) = current_file_start else {
            break;
        };
        let record_pos = start.saturating_add(i64::from(files.position_of(link)));
        if !visited.insert(record_pos) {
            return Ok(None);
        }
        let Some(record) = reader.read_record(record_pos)? else {
            break;
        };
        messages.push(TimerEntry {
            slot_time,
            ..TimerEntry::from_record(&record)
        });
        link = record.prev_pos;
    }
    Ok(Some(messages))
}
