//! Classifies scheduled messages as lost, delivered twice, late or still waiting.
//!
//! A message that does not come out of the wheel was either delivered earlier, recalled or lost. A delivered message has a copy in the
//! commit log, under its real topic and with its dequeue time.
//!
//! The commit log is searched for these copies only from the due time of the earliest message that may have been delivered. After a crash,
//! that is about the last second of the log.

use super::deliver::{DequeuedMessages, MAX_MESSAGES_READ, ReenqueuedMessages, TimerEntry};
use super::log::scan_file;
use super::messages::{MessageReader, TimerProperties};
use super::recover::TimerStore;
use crate::recovery::Location;
use crate::rocketmq::analysis::losses::records::{self, RecordDetail, ScanItem};
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::format::timer::MAGIC_DELETE;
use crate::rocketmq::startup::TIMER_TOPIC;
use crate::store::{ReadError, ReadWindow, Store};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A scheduled message that may be lost or delivered twice, with its due time and location.
#[derive(Clone, Debug)]
pub struct AffectedMessage {
    pub due: i64,
    pub offset: i64,
    pub place: Location,
    pub facts: TimerProperties,
}

/// The predicted delivery of all scheduled messages.
#[derive(Debug, Default)]
pub struct TimerDeliveryPrediction {
    /// Messages that will never be delivered.
    pub lost: Vec<AffectedMessage>,
    /// Messages that will be delivered again, or more than once.
    pub twice: Vec<AffectedMessage>,
    /// Messages that were due before startup and will be delivered right after it.
    pub late: CountAndEarliestDueTime,
    /// Messages that are not due yet.
    pub waiting: CountAndEarliestDueTime,
}

/// A number of messages and the earliest of their due times.
#[derive(Clone, Copy, Debug, Default)]
pub struct CountAndEarliestDueTime {
    pub messages: u64,
    pub first: Option<i64>,
}

impl CountAndEarliestDueTime {
    fn add(&mut self, due: i64) {
        self.messages = self.messages.saturating_add(1);
        self.first = Some(self.first.map_or(due, |first| first.min(due)));
    }
}

/// The timer log records at startup that are needed to predict deliveries.
#[derive(Default)]
pub struct TimerLogContents {
    /// Records of messages that may still be waiting.
    waiting: Vec<TimerEntry>,
    /// Records of messages that cancel others.
    recalls: Vec<TimerEntry>,
    /// The commit log ranges that the timer log covers. Within these ranges, every scheduled message that had to wait has a timer log
    /// record.
    covered: Vec<Range<i64>>,
}

/// Collects the records of the timer log. Messages due before `since` are assumed to be delivered, with their copies in the commit log.
pub fn scan_timer_log(timer: &TimerStore, since: i64) -> Result<TimerLogContents, ReadError> {
    let mut timer_log = TimerLogContents::default();
    let mut end = None;
    for file in &timer.log.files.files {
        let is_contiguous = end == Some(file.from);
        let mut range: Option<Range<i64>> = timer_log.covered.pop_if(|_| is_contiguous);
        scan_file(&timer.log, file, file.wrote, false, |_, record| {
            let timed = TimerEntry::from_record(record);
            let message_end = timed.unit.end();
            let range = range.get_or_insert(timed.unit.offset..message_end);
            range.start = range.start.min(timed.unit.offset);
            range.end = range.end.max(message_end);
            if timed.is_cancellation() {
                timer_log.recalls.push(timed);
            } else if timed.at >= since {
                timer_log.waiting.push(timed);
            }
        })?;
        timer_log.covered.extend(range);
        end = Some(file.from.saturating_add(timer.log.files.file_size.into()));
    }
    Ok(timer_log)
}

/// A scheduled message that may have been delivered before the restart. Delivery writes a copy to the commit log, so the log is searched
/// for that copy.
struct PossiblyDeliveredMessage {
    doubtful: AffectedMessage,
    /// The number of times that the timer dequeues the message after startup.
    dequeues: u64,
}

/// Predicts the delivery of every scheduled message. Messages due before `since` are assumed to be delivered.
/// `written` is the store time of the last message, and `now` is the startup time.
pub fn predict_message_deliveries(
    original: &Store,
    timer: &TimerStore,
    running: &RunningBroker<'_>,
    timer_log: &TimerLogContents,
    (reenqueued, dequeued): (&ReenqueuedMessages, &DequeuedMessages),
    (since, written, now): (i64, i64, i64),
) -> Result<TimerDeliveryPrediction, ReadError> {
    let mut messages = MessageReader::new(running);
    let unrecorded = find_messages_without_timer_record(timer, running, timer_log, since)?;
    let recalls = collect_cancelled_keys(
        &mut messages,
        timer_log,
        (reenqueued, dequeued),
        &unrecorded,
    )?;
    let mut fates = TimerDeliveryPrediction::default();
    let mut dequeues: BTreeMap<i64, (TimerEntry, u64)> = BTreeMap::new();
    for timed in dequeued
        .messages
        .iter()
        .filter(|timed| !timed.is_cancellation())
    {
        let (_, times) = dequeues.entry(timed.unit.offset).or_insert((*timed, 0));
        *times = times.saturating_add(1);
    }
    let mut checks: Vec<PossiblyDeliveredMessage> = Vec::new();
    // First, classify the messages that the timer dequeues from the wheel after startup.
    for (timed, times) in dequeues.values() {
        let is_doubtful = *times > 1 || timed.at <= written || !recalls.is_empty();
        let is_there = match is_doubtful {
            false => messages.location(timed.unit).is_some(),
            true => match messages.read(timed.unit)? {
                Some(message)
                    if message
                        .facts
                        .is_recalled_by(&recalls.keys_cancelled_in_slot(timed)) =>
                {
                    false
                }
                Some(message) => {
                    if *times > 1 || timed.at <= written {
                        checks.extend(possibly_delivered_message(
                            &messages,
                            timed,
                            message.facts,
                            *times,
                        ));
                    }
                    true
                }
                None => false,
            },
        };
        // A message that was due before the broker's last write may already have been delivered. It is classified below, after the commit
        // log has been searched for its delivered copy.
        if is_there && timed.at >= now {
            fates.waiting.add(timed.at);
        } else if is_there && timed.at > written {
            fates.late.add(timed.at);
        }
    }
    // Then check the messages that the timer never dequeues. Each was delivered earlier, was recalled, or is lost.
    let without = |timed: &&TimerEntry| {
        !timed.is_cancellation() && !dequeues.contains_key(&timed.unit.offset)
    };
    let missing = timer_log
        .waiting
        .iter()
        .chain(&reenqueued.messages)
        .filter(without);
    let mut missing: BTreeMap<i64, TimerEntry> =
        missing.map(|timed| (timed.unit.offset, *timed)).collect();
    for timed in unrecorded {
        if without(&&timed) {
            missing.entry(timed.unit.offset).or_insert(timed);
        }
    }
    for timed in missing.values() {
        let Some(message) = messages.read(timed.unit)? else {
            continue;
        };
        let is_recalled =
            message.facts.recalls.is_some() || message.facts.is_recalled_by(&recalls.all);
        if !is_recalled {
            checks.extend(possibly_delivered_message(
                &messages,
                timed,
                message.facts,
                0,
            ));
        }
    }
    let delivered = find_delivered_copies(original, &checks, written)?;
    let log_end = running.memory.log.max_offset();
    for PossiblyDeliveredMessage { doubtful, dequeues } in checks {
        let key = doubtful.facts.uniq_key.as_ref();
        let copies = key.and_then(|key| delivered.get(key)).into_iter().flatten();
        let copies: Vec<i64> = copies
            .copied()
            .filter(|copy| *copy > doubtful.offset)
            .collect();
        let kept = copies.iter().filter(|copy| **copy < log_end).count();
        // A delivered copy that recovery truncates is reported separately, as a lost message.
        if dequeues > 0 && copies.is_empty() && doubtful.due <= written && doubtful.due < now {
            fates.late.add(doubtful.due);
        }
        if dequeues == 0 && copies.is_empty() {
            fates.lost.push(doubtful);
        } else if dequeues > 1 || (dequeues == 1 && kept > 0) {
            fates.twice.push(doubtful);
        }
    }
    Ok(fates)
}

fn possibly_delivered_message(
    messages: &MessageReader<'_>,
    timed: &TimerEntry,
    facts: TimerProperties,
    dequeues: u64,
) -> Option<PossiblyDeliveredMessage> {
    Some(PossiblyDeliveredMessage {
        doubtful: AffectedMessage {
            due: timed.at,
            offset: timed.unit.offset,
            place: messages.location(timed.unit)?,
            facts,
        },
        dequeues,
    })
}

/// The keys of the messages that were cancelled.
#[derive(Default)]
struct CancelledMessageKeys {
    all: BTreeSet<String>,
    /// The keys of cancelled messages, grouped by the time of the cancelling message's wheel slot. A cancellation affects only messages in
    /// its own slot.
    by_slot: BTreeMap<i64, BTreeSet<String>>,
}

impl CancelledMessageKeys {
    fn is_empty(&self) -> bool {
        self.by_slot.is_empty()
    }

    fn keys_cancelled_in_slot(&self, timed: &TimerEntry) -> Cow<'_, BTreeSet<String>> {
        let of_slot = self.by_slot.get(&timed.at).filter(|_| !timed.needs_roll());
        of_slot.map_or_else(Cow::default, Cow::Borrowed)
    }
}

fn collect_cancelled_keys(
    messages: &mut MessageReader<'_>,
    timer_log: &TimerLogContents,
    (reenqueued, dequeued): (&ReenqueuedMessages, &DequeuedMessages),
    unrecorded: &[TimerEntry],
) -> Result<CancelledMessageKeys, ReadError> {
    let mut recalls = CancelledMessageKeys::default();
    let recorded = timer_log.recalls.iter().chain(&reenqueued.messages);
    for timed in recorded
        .chain(unrecorded)
        .filter(|timed| timed.is_cancellation())
    {
        let message = messages.read(timed.unit)?;
        let key = message.and_then(|message| message.facts.recalls);
        recalls.all.extend(key);
    }
    let dequeued = dequeued.messages.iter();
    for timed in dequeued.filter(|timed| timed.is_cancellation() && !timed.needs_roll()) {
        let message = messages.read(timed.unit)?;
        let key = message.and_then(|message| message.facts.recalls);
        recalls.by_slot.entry(timed.at).or_default().extend(key);
    }
    Ok(recalls)
}

/// Finds scheduled messages that the timer has already read from its queue but that have no timer log record. Only messages due at or after
/// `since` count. There are none unless the timer log is damaged or missing.
fn find_messages_without_timer_record(
    timer: &TimerStore,
    running: &RunningBroker<'_>,
    timer_log: &TimerLogContents,
    since: i64,
) -> Result<Vec<TimerEntry>, ReadError> {
    let ends = running.offset_range(TIMER_TOPIC, 0);
    let read_to = timer.curr_queue_offset.min(ends.max_offset);
    let number_of = |offset: i64| {
        running.first_offset_where((ends.min_offset, read_to), |number| {
            let unit = running.unit(TIMER_TOPIC, 0, number)?;
            Ok(unit.is_some_and(|unit| unit.offset >= offset))
        })
    };
    let mut from = ends.min_offset;
    let mut gaps = Vec::new();
    for range in &timer_log.covered {
        gaps.push(from..number_of(range.start)?);
        from = from.max(number_of(range.end)?);
    }
    gaps.push(from..read_to);
    let mut messages = MessageReader::new(running);
    let mut unrecorded = Vec::new();
    let mut left = MAX_MESSAGES_READ;
    for number in gaps.into_iter().flatten() {
        left = left.saturating_sub(1);
        if left < 0 {
            break;
        }
        let Some(unit) = running.unit(TIMER_TOPIC, 0, number)? else {
            continue;
        };
        let Some(message) = messages.read(unit)? else {
            continue;
        };
        let magic = match message.facts.recalls {
            Some(_) => MAGIC_DELETE,
            None => 0,
        };
        if let Some(at) = message.due.filter(|due| *due >= since) {
            unrecorded.push(TimerEntry { at, unit, magic });
        }
    }
    Ok(unrecorded)
}

/// Searches the commit log for the copies that the timer wrote when it delivered these messages. Returns their offsets by unique key.
fn find_delivered_copies(
    original: &Store,
    checks: &[PossiblyDeliveredMessage],
    written: i64,
) -> Result<BTreeMap<String, Vec<i64>>, ReadError> {
    let mut copies: BTreeMap<String, Vec<i64>> = BTreeMap::new();
    let doubtful = checks.iter().map(|checks| &checks.doubtful);
    let due = doubtful.clone().filter(|message| message.due <= written);
    let Some(first_due) = due.clone().map(|message| message.due).min() else {
        return Ok(copies);
    };
    let first = due.clone().map(|message| message.offset).min();
    let keys = due.filter_map(|message| message.facts.uniq_key.clone());
    copies.extend(keys.map(|key| (key, Vec::new())));
    // Skip the log files that cannot hold a delivered copy: a copy follows its original and is stored no earlier than the due time.
    let mut from = i64::MIN;
    for (start, path) in records::commit_log_files(original) {
        let Some(file) = original.get(&path) else {
            continue;
        };
        let mut window = ReadWindow::for_point_reads(&**file);
        let time = records::read_record_at(&mut window, &path, start, start)?;
        let time = time.and_then(|record| record.store_timestamp);
        if first.is_some_and(|first| start <= first) || time.is_some_and(|time| time <= first_due) {
            from = start;
        }
    }
    records::scan_log_from(original, from, RecordDetail::Fields, &mut |piece| {
        let ScanItem::Record(record) = piece else {
            return Ok(());
        };
        let topic = record.topic.unwrap_or(&[]);
        if memchr::memmem::find(record.properties, b"TIMER_DEQUEUE_MS\x01").is_none() {
            return Ok(());
        }
        let info = TimerProperties::parse(topic, record.properties);
        let copies = info.uniq_key.and_then(|key| copies.get_mut(&key));
        if let Some(copies) = copies.filter(|_| info.came_out && info.recalls.is_none()) {
            copies.push(record.offset);
        }
        Ok(())
    })?;
    Ok(copies)
}
