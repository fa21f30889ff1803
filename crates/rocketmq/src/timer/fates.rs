//! Classifies scheduled messages as lost, delivered twice, late or still waiting.
//!
//! A message that does not come out of the wheel was either delivered earlier, recalled or lost. A
//! delivered message has a copy in the commit log, under its real topic and with its dequeue time.
//!
//! The commit log is searched for these copies only from the due time of the earliest message that
//! may have been delivered. That is at most a minute or some megabytes before the log's end, unless
//! the timer lags.

use super::deliver::{
    DequeuedMessages, MAGIC_DEFAULT, MAX_MESSAGES_READ, ReenqueuedMessages, TimerActivity,
    TimerEntry,
};
use super::log::{ScanMode, scan_file};
use super::messages::{TIMER_QUEUE, TimerProperties, message_location, read_scheduled};
use super::recover::TimerStore;
use crate::analysis::losses::log_search::LogSearch;
use crate::contents::key_index::KeyIndex;
use crate::contents::running::RunningBroker;
use crate::format::timer::MAGIC_DELETE;
use crate::records::{self, RecordDetail, ScanItem};
use crate::startup::TIMER_TOPIC;
use foldhash::{HashMap, HashSet};
use memchr::memmem::Finder;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;
use std::sync::LazyLock;
use storescope_bytes::decode::num::{pos_of, usize_of};
use storescope_bytes::store::{ReadError, ReadWindow, Store};
use storescope_model::Location;

/// A scheduled message that may be lost or delivered twice, with its due time and location.
#[derive(Clone, Debug)]
pub struct AffectedMessage {
    pub due: i64,
    pub offset: i64,
    pub location: Location,
    pub properties: TimerProperties,
}

/// The predicted delivery of all scheduled messages.
#[derive(Debug, Default)]
pub struct TimerDeliveryPrediction {
    /// Messages that will never be delivered.
    pub lost: Vec<AffectedMessage>,
    /// Messages that the timer passed long before the last write, and that have no delivered copy.
    pub skipped: Vec<AffectedMessage>,
    /// The originals of the delivered copies that are destroyed, by the log offset of each copy.
    pub originals_of_destroyed: BTreeMap<i64, TimerProperties>,
    /// Messages that will be delivered again, or more than once.
    pub delivered_twice: Vec<AffectedMessage>,
    /// Messages that were due before startup and will be delivered right after it.
    pub late: CountAndEarliestDueTime,
    /// Messages that are not due yet.
    pub waiting: CountAndEarliestDueTime,
    /// Messages without a timer log record that were not read because of [`MAX_MESSAGES_READ`].
    pub unexamined_count: i64,
}

/// A number of messages and the earliest of their due times.
#[derive(Clone, Copy, Debug, Default)]
pub struct CountAndEarliestDueTime {
    pub messages: u64,
    pub earliest_due: Option<i64>,
}

impl CountAndEarliestDueTime {
    fn add(&mut self, due: i64) {
        self.messages = self.messages.saturating_add(1);
        self.earliest_due = Some(self.earliest_due.map_or(due, |first| first.min(due)));
    }
}

/// The timer log records at startup that are needed to predict deliveries.
#[derive(Default)]
pub struct TimerLogContents {
    /// Records of messages that may still be waiting.
    waiting: Vec<TimerEntry>,
    /// Records of messages that cancel others.
    cancellations: Vec<TimerEntry>,
    /// The commit log ranges that the timer log covers. Within these ranges, every scheduled
    /// message that had to wait has a timer log record.
    covered: Vec<Range<i64>>,
}

/// Collects the records of the timer log. Messages due before `since` are assumed to be delivered,
/// with their copies in the commit log.
pub fn scan_timer_log(timer: &TimerStore, since: i64) -> Result<TimerLogContents, ReadError> {
    let mut timer_log = TimerLogContents::default();
    let mut end = None;
    for file in &timer.log.files.files {
        let is_contiguous = end == Some(file.from);
        let mut range: Option<Range<i64>> = timer_log.covered.pop_if(|_| is_contiguous);
        scan_file(&timer.log, file, ScanMode::Written, |_, record| {
            let entry = TimerEntry::from_record(record);
            let message_end = entry.queue_entry.end();
            let range = range.get_or_insert(entry.queue_entry.offset..message_end);
            range.start = range.start.min(entry.queue_entry.offset);
            range.end = range.end.max(message_end);
            if entry.is_cancellation() {
                timer_log.cancellations.push(entry);
            } else if entry.slot_time >= since {
                timer_log.waiting.push(entry);
            }
        })?;
        timer_log.covered.extend(range);
        end = Some(file.from.saturating_add(timer.log.files.file_size.into()));
    }
    Ok(timer_log)
}

/// A scheduled message that may have been delivered before the restart. Delivery writes a copy to
/// the commit log, so the log is searched for that copy.
struct PossiblyDeliveredMessage {
    message: AffectedMessage,
    /// The number of times that the timer dequeues the message after startup.
    dequeue_count: u64,
}

/// The times, in Unix milliseconds, that a message's due time is compared with.
#[derive(Clone, Copy)]
pub struct DeliveryTimes {
    /// Messages due before this time are assumed to be delivered.
    pub checked_from: i64,
    /// Messages due before this time should have been delivered before the broker stopped.
    pub delivered_before: i64,
    /// The store time of the last message.
    pub last_write: i64,
    pub startup: i64,
}

/// Predicts the delivery of every scheduled message. The messages that the timer dequeues after
/// startup are classified first, and then those that it never dequeues.
pub fn predict_message_deliveries(
    input: KeyIndex<'_>,
    timer: &TimerStore,
    running: &RunningBroker<'_>,
    timer_log: &TimerLogContents,
    activity: &TimerActivity,
    times: DeliveryTimes,
) -> Result<TimerDeliveryPrediction, ReadError> {
    let gaps = uncovered_queue_ranges(timer, running, timer_log)?;
    let unrecorded = find_messages_without_timer_record(running, &gaps, times.checked_from)?;
    let cancelled = collect_cancelled_keys(running, timer_log, activity, &unrecorded)?;
    let reenqueued = activity.reenqueued.messages.iter();
    let mut predictor = DeliveryPredictor {
        running,
        cancelled,
        times,
        reenqueued: reenqueued.map(|it| it.queue_entry.offset).collect(),
        possibly_delivered: Vec::new(),
        prediction: TimerDeliveryPrediction {
            unexamined_count: count_beyond_read_limit(&gaps),
            ..TimerDeliveryPrediction::default()
        },
    };
    let dequeues = count_dequeues_by_offset(&activity.dequeued);
    for (entry, count) in dequeues.values() {
        predictor.add_dequeued(entry, *count)?;
    }
    let scheduled = scheduled_entries(&unrecorded, timer_log, &activity.reenqueued);
    let never_dequeued: BTreeMap<i64, &TimerEntry> = scheduled
        .map(|entry| (entry.queue_entry.offset, entry))
        .filter(|(offset, _)| !dequeues.contains_key(offset))
        .collect();
    for entry in never_dequeued.values() {
        predictor.add_never_dequeued(entry)?;
    }
    predictor.finish(input, running.memory.log.max_offset())
}

/// Iterates over the entries of all scheduled messages except cancellations. If a message has
/// several, the last one is the most reliable: a timer log record follows an entry that was derived
/// from the message.
fn scheduled_entries<'e>(
    unrecorded: &'e [TimerEntry],
    timer_log: &'e TimerLogContents,
    reenqueued: &'e ReenqueuedMessages,
) -> impl Iterator<Item = &'e TimerEntry> {
    unrecorded
        .iter()
        .rev()
        .chain(&timer_log.waiting)
        .chain(&reenqueued.messages)
        .filter(|entry| !entry.is_cancellation())
}

/// Returns how often the timer dequeues each message, by its commit log offset.
fn count_dequeues_by_offset(dequeued: &DequeuedMessages) -> BTreeMap<i64, (TimerEntry, u64)> {
    let mut dequeues = BTreeMap::new();
    for entry in dequeued
        .messages
        .iter()
        .filter(|entry| !entry.is_cancellation())
    {
        let (_, count) = dequeues
            .entry(entry.queue_entry.offset)
            .or_insert((*entry, 0u64));
        *count = count.saturating_add(1);
    }
    dequeues
}

/// Classifies the scheduled messages. Those that may have been delivered are set aside, so that one
/// search of the log serves them all.
struct DeliveryPredictor<'r> {
    running: &'r RunningBroker<'r>,
    cancelled: CancelledMessageKeys,
    times: DeliveryTimes,
    /// The log offsets of the messages that this startup puts into the wheel.
    reenqueued: BTreeSet<i64>,
    possibly_delivered: Vec<PossiblyDeliveredMessage>,
    prediction: TimerDeliveryPrediction,
}

impl DeliveryPredictor<'_> {
    /// Classifies a message that the timer dequeues from the wheel `count` times after startup.
    fn add_dequeued(&mut self, entry: &TimerEntry, count: u64) -> Result<(), ReadError> {
        let may_be_delivered_twice = count > 1 || entry.slot_time <= self.times.last_write;
        // The message is read only if its properties matter. Otherwise it only has to exist.
        if may_be_delivered_twice || !self.cancelled.is_empty() {
            let Some(message) = read_scheduled(self.running, entry.queue_entry)? else {
                return Ok(());
            };
            let cancelled_keys = self.cancelled.keys_cancelled_in_slot(entry);
            if message.properties.is_cancelled_by(&cancelled_keys) {
                return Ok(());
            }
            if may_be_delivered_twice {
                self.set_aside(entry, message.properties, count);
            }
        } else if message_location(self.running, entry.queue_entry).is_none() {
            return Ok(());
        }
        if entry.slot_time >= self.times.startup {
            self.prediction.waiting.add(entry.slot_time);
        } else if entry.slot_time > self.times.last_write {
            self.prediction.late.add(entry.slot_time);
        }
        Ok(())
    }

    /// Classifies a message that the timer never dequeues. It was delivered earlier, was recalled,
    /// or is lost.
    fn add_never_dequeued(&mut self, entry: &TimerEntry) -> Result<(), ReadError> {
        if let Some(message) = read_scheduled(self.running, entry.queue_entry)?
            && message.properties.cancelled_key.is_none()
            && !message.properties.is_cancelled_by(&self.cancelled.all)
        {
            self.set_aside(entry, message.properties, 0);
        }
        Ok(())
    }

    fn set_aside(&mut self, entry: &TimerEntry, properties: TimerProperties, dequeue_count: u64) {
        if let Some(location) = message_location(self.running, entry.queue_entry) {
            let message = AffectedMessage {
                due: entry.slot_time,
                offset: entry.queue_entry.offset,
                location,
                properties,
            };
            self.possibly_delivered.push(PossiblyDeliveredMessage {
                message,
                dequeue_count,
            });
        }
    }

    /// Searches the log for delivered copies of the messages that were set aside, and classifies
    /// those messages: one without a copy is late if it is dequeued and lost if not. One that is
    /// dequeued again after a surviving copy, or dequeued repeatedly, is delivered twice.
    fn finish(
        mut self,
        input: KeyIndex<'_>,
        log_end: i64,
    ) -> Result<TimerDeliveryPrediction, ReadError> {
        let DeliveryTimes {
            last_write,
            startup,
            ..
        } = self.times;
        let copies = find_delivered_copies(input.store, &self.possibly_delivered, last_write)?;
        let mut destroyed = copies.destroyed.clone();
        destroyed.retain(|range| range.start < log_end);
        for PossiblyDeliveredMessage {
            message,
            dequeue_count,
        } in self.possibly_delivered
        {
            let first_copy = first_copy_offset(&message, &copies.offsets_by_key);
            if dequeue_count == 0 {
                if first_copy.is_some() {
                    continue;
                }
                // A destroyed copy is a loss of its own, so the original must not be sent too.
                let original = &message.properties;
                if message.due <= last_write
                    && let Some(copy) = input.find_destroyed_copy(
                        original,
                        message.offset,
                        &destroyed,
                        self.running,
                    )?
                {
                    self.prediction
                        .originals_of_destroyed
                        .insert(copy, message.properties);
                    continue;
                }
                if message.due >= self.times.delivered_before
                    || self.reenqueued.contains(&message.offset)
                {
                    self.prediction.lost.push(message);
                } else if message.properties.uniq_key.is_some() {
                    self.prediction.skipped.push(message);
                }
                continue;
            }
            // `add_dequeued` has already counted the messages that are due later.
            let was_due = message.due <= last_write && message.due < startup;
            if was_due && first_copy.is_none() {
                self.prediction.late.add(message.due);
            }
            // A delivered copy that recovery truncates is reported separately, as a lost message.
            let keeps_copy = first_copy.is_some_and(|offset| offset < log_end);
            if dequeue_count > 1 || keeps_copy {
                self.prediction.delivered_twice.push(message);
            }
        }
        Ok(self.prediction)
    }
}

/// The keys of the messages that were cancelled.
#[derive(Default)]
struct CancelledMessageKeys {
    all: BTreeSet<String>,
    /// The keys of cancelled messages, grouped by the time of the cancelling message's wheel slot.
    /// A cancellation affects only messages in its own slot.
    by_slot: BTreeMap<i64, BTreeSet<String>>,
}

impl CancelledMessageKeys {
    fn is_empty(&self) -> bool {
        self.by_slot.is_empty()
    }

    fn keys_cancelled_in_slot(&self, entry: &TimerEntry) -> Cow<'_, BTreeSet<String>> {
        let of_slot = self
            .by_slot
            .get(&entry.slot_time)
            .filter(|_| !entry.needs_roll());
        of_slot.map_or_else(Cow::default, Cow::Borrowed)
    }
}

/// Reads the cancelling messages, and collects the keys that they name: all of them, and by slot
/// those that take effect when the timer drains that slot after startup.
fn collect_cancelled_keys(
    running: &RunningBroker<'_>,
    timer_log: &TimerLogContents,
    activity: &TimerActivity,
    unrecorded: &[TimerEntry],
) -> Result<CancelledMessageKeys, ReadError> {
    let mut cancelled = CancelledMessageKeys::default();
    let key_cancelled_by = |entry: &TimerEntry| -> Result<Option<String>, ReadError> {
        let message = read_scheduled(running, entry.queue_entry)?;
        Ok(message.and_then(|message| message.properties.cancelled_key))
    };
    let entries = timer_log
        .cancellations
        .iter()
        .chain(&activity.reenqueued.messages)
        .chain(unrecorded);
    for entry in entries.filter(|entry| entry.is_cancellation()) {
        cancelled.all.extend(key_cancelled_by(entry)?);
    }
    for entry in &activity.dequeued.messages {
        // A cancellation that rolls goes back into the wheel, and has no effect in this slot.
        if entry.is_cancellation() && !entry.needs_roll() {
            let slot_keys = cancelled.by_slot.entry(entry.slot_time).or_default();
            slot_keys.extend(key_cancelled_by(entry)?);
        }
    }
    Ok(cancelled)
}

/// Returns how many of the queue offsets in `gaps` come after the first [`MAX_MESSAGES_READ`].
fn count_beyond_read_limit(gaps: &[Range<i64>]) -> i64 {
    let lengths = gaps
        .iter()
        .map(|gap| gap.end.saturating_sub(gap.start).max(0));
    let total = lengths.fold(0, i64::saturating_add);
    total.saturating_sub(MAX_MESSAGES_READ).max(0)
}

/// Finds the scheduled messages in `gaps`, the queue offsets that a damaged or missing timer log
/// does not cover. Only messages due at or after `since` count. At most [`MAX_MESSAGES_READ`]
/// messages are read.
fn find_messages_without_timer_record(
    running: &RunningBroker<'_>,
    gaps: &[Range<i64>],
    since: i64,
) -> Result<Vec<TimerEntry>, ReadError> {
    let mut unrecorded = Vec::new();
    let max_messages = usize_of(pos_of(MAX_MESSAGES_READ));
    for queue_offset in gaps.iter().cloned().flatten().take(max_messages) {
        if let Some(queue_entry) = running.unit(TIMER_TOPIC, TIMER_QUEUE, queue_offset)?
            && let Some(message) = read_scheduled(running, queue_entry)?
            && let Some(due) = message.due
            && due >= since
        {
            let mut magic = MAGIC_DEFAULT;
            if message.properties.cancelled_key.is_some() {
                magic |= MAGIC_DELETE;
            }
            unrecorded.push(TimerEntry {
                slot_time: due,
                queue_entry,
                magic,
            });
        }
    }
    Ok(unrecorded)
}

/// Returns the ranges of the timer topic's queue that the timer has read, but whose messages are
/// outside the commit log ranges that the timer log covers.
fn uncovered_queue_ranges(
    timer: &TimerStore,
    running: &RunningBroker<'_>,
    timer_log: &TimerLogContents,
) -> Result<Vec<Range<i64>>, ReadError> {
    let queue = running.offset_range(TIMER_TOPIC, TIMER_QUEUE);
    let read_to = timer.curr_queue_offset.min(queue.max_offset);
    let first_entry_from = |log_offset: i64| {
        running.first_offset_where((queue.min_offset, read_to), |queue_offset| {
            let entry = running.unit(TIMER_TOPIC, TIMER_QUEUE, queue_offset)?;
            Ok(entry.is_some_and(|entry| entry.offset >= log_offset))
        })
    };
    let mut gap_start = queue.min_offset;
    let mut gaps = Vec::new();
    for covered in &timer_log.covered {
        gaps.push(gap_start..first_entry_from(covered.start)?);
        gap_start = gap_start.max(first_entry_from(covered.end)?);
    }
    gaps.push(gap_start..read_to);
    Ok(gaps)
}

/// Searches the commit log for the copies that the timer wrote when it delivered those of the
/// `candidates` that were due by `last_write`.
fn find_delivered_copies(
    original: &Store,
    candidates: &[PossiblyDeliveredMessage],
    last_write: i64,
) -> Result<Rc<FoundCopies>, ReadError> {
    let due_messages: Vec<&AffectedMessage> = candidates
        .iter()
        .map(|candidate| &candidate.message)
        .filter(|message| message.due <= last_write)
        .collect();
    let Some(scan_start) = first_file_with_copies(original, &due_messages)? else {
        return Ok(Rc::default());
    };
    let keys = due_messages
        .iter()
        .filter_map(|message| message.properties.uniq_key.clone())
        .collect();
    DeliveredCopies { scan_start, keys }.run(original)
}

type OffsetsByKey = HashMap<String, Vec<i64>>;

#[derive(Default)]
struct FoundCopies {
    /// A message without a copy has no entry.
    offsets_by_key: OffsetsByKey,
    /// The ranges of the log in which a copy can no longer be recognised.
    destroyed: Vec<Range<i64>>,
}

/// Searches for the delivered copies of the messages with the unique `keys`.
#[derive(PartialEq)]
struct DeliveredCopies {
    scan_start: i64,
    keys: HashSet<String>,
}

impl LogSearch for DeliveredCopies {
    type Found = FoundCopies;

    fn scan(&self, store: &Store) -> Result<FoundCopies, ReadError> {
        let mut found = FoundCopies::default();
        records::scan_log_from(store, self.scan_start, RecordDetail::Staged, &mut |item| {
            found.destroyed.extend(item.destroyed_range());
            if let ScanItem::Record(record) = item
                && let Some(key) =
                    key_of_delivered_copy(record.topic.unwrap_or(&[]), record.properties)
                && self.keys.contains(&key)
            {
                found
                    .offsets_by_key
                    .entry(key)
                    .or_default()
                    .push(record.offset);
            }
            Ok(())
        })?;
        Ok(found)
    }
}

/// Returns the log offset of the first delivered copy of `message`. A copy follows its original, so
/// earlier records with the same key do not count.
fn first_copy_offset(message: &AffectedMessage, copies_by_key: &OffsetsByKey) -> Option<i64> {
    let offsets = copies_by_key.get(message.properties.uniq_key.as_ref()?)?;
    offsets
        .iter()
        .copied()
        .filter(|offset| *offset > message.offset)
        .min()
}

/// Returns a record's unique key if the timer wrote the record to deliver a message.
#[inline]
fn key_of_delivered_copy(topic: &[u8], raw_properties: &[u8]) -> Option<String> {
    static DEQUEUE_TIME: LazyLock<Finder<'_>> =
        LazyLock::new(|| Finder::new(b"TIMER_DEQUEUE_MS\x01"));
    // Most records are not copies, which this search shows faster than parsing does.
    DEQUEUE_TIME.find(raw_properties)?;
    let properties = TimerProperties::parse(topic, raw_properties);
    if !properties.was_dequeued || properties.cancelled_key.is_some() {
        return None;
    }
    properties.uniq_key
}

/// Returns the log offset before which no file can hold a delivered copy of these messages, or
/// `None` if there are no messages. A copy follows its original and is stored no earlier than the
/// due time.
fn first_file_with_copies(
    original: &Store,
    messages: &[&AffectedMessage],
) -> Result<Option<i64>, ReadError> {
    let first_due = messages.iter().map(|message| message.due).min();
    let first_offset = messages.iter().map(|message| message.offset).min();
    let Some((first_due, first_offset)) = first_due.zip(first_offset) else {
        return Ok(None);
    };
    let mut scan_start = i64::MIN;
    for (file_start, path) in records::commit_log_files(original) {
        let Some(file) = original.get(&path) else {
            continue;
        };
        let mut window = ReadWindow::for_point_reads(&**file);
        let first_record = records::read_record_at(&mut window, &path, file_start, file_start)
            .map_err(|error| error.in_file(path.as_str()))?;
        let store_time = first_record.and_then(|record| record.store_timestamp);
        if file_start <= first_offset || store_time.is_some_and(|time| time <= first_due) {
            scan_start = file_start;
        }
    }
    Ok(Some(scan_start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_read_limit_applies_to_all_gaps_together() {
        assert_eq!(count_beyond_read_limit(&[0..5, 10..20]), 0);
        assert_eq!(
            count_beyond_read_limit(&[0..5, 10..10 + MAX_MESSAGES_READ]),
            5
        );
    }
}
