//! Checks the consume queues against the log. A message stores its queue and queue offset, and the
//! entry there must point back to it.
//!
//! During the scan of the log, each queue records which entries matched a message
//! ([`CheckedQueue::matched`]; a healthy queue has one range). The remaining entries are examined
//! one by one afterwards. Each is unwritten, a deliberate blank, or points to something that is not
//! its message.

mod unmatched;

use super::{CheckContext, LogMessage};
use crate::decode::num::{java_div, long_of, pos_of, usize_of};
use crate::decode::{Cursor, java};
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Fact, Location, Severity};
use crate::rocketmq::contents::extension::{self, ResolvedTagsCode};
use crate::rocketmq::format::consume_queue::{self, UNIT_U64, Unit};
use crate::rocketmq::format::layout::{self, FileRole, Layout, QueueKey};
use crate::rocketmq::format::message::{self, Transaction};
use crate::rocketmq::format::queue_ext;
use crate::rocketmq::ids;
use crate::rocketmq::startup::queues::special_queues::RocksDbAndBatchQueues;
use crate::rocketmq::startup::record::check_message::SCHEDULE_TOPIC;
use crate::store::find::end_of_data;
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use foldhash::fast::FixedState;
use std::collections::HashMap;

/// States whether a queue entry points to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum QueueEntryPresence {
    Yes,
    No,
    /// The message belongs to no queue, like a prepared transaction, or its queue has no files.
    Unknown,
}

/// Checks the entries of all consume queues, in step with the scan of the log.
pub(super) struct QueueChecker<'s> {
    queues: Vec<CheckedQueue<'s>>,
    by_topic: HashMap<String, Vec<(i32, usize)>, FixedState>,
    log_end: i64,
    log_start: i64,
    special_queues: RocksDbAndBatchQueues,
}

struct CheckedQueue<'s> {
    key: QueueKey,
    files: Vec<QueueFile<'s>>,
    window: Option<(usize, ReadWindow<'s>)>,
    /// The half-open ranges of entries that matched their message, in the order of the scan.
    matched: Vec<(i64, i64)>,
    /// The queue offset of the last message seen for this queue.
    last: Option<i64>,
    lag: Option<QueueLag>,
}

struct QueueFile<'s> {
    path: StorePath,
    /// The byte offset of the file within the queue.
    start: i64,
    data: &'s dyn ReadAt,
}

/// Messages at the end of the log that the queue does not have yet.
struct QueueLag {
    messages: u64,
    first: i64,
    place: Location,
}

/// The maximum number of ranges in [`CheckedQueue::matched`]. Matches that do not fit are not
/// recorded, so those entries are examined again after the scan.
const MAX_MATCHED_RANGES: usize = 4096;
/// The number of entries in one read when a queue is searched backwards.
const ENTRIES_PER_READ: u64 = 3000;
const NEVER_WRITTEN: Unit = Unit {
    offset: 0,
    size: 0,
    tags_code: 0,
};

impl<'s> QueueChecker<'s> {
    /// Opens all queues, and checks the sizes and the order of their files.
    pub fn open(
        context: &CheckContext<'s>,
        layout: &Layout,
        notes: &mut FindingCollector,
    ) -> Result<Self, ReadError> {
        let mut units = Self {
            queues: Vec::new(),
            by_topic: HashMap::default(),
            log_end: -1,
            log_start: 0,
            special_queues: RocksDbAndBatchQueues::detect(layout, &context.settings),
        };
        let (mut log_start, mut log_end) = (i64::MAX, 0);
        for (path, role) in layout.files() {
            let Some(data) = context.store.get(path) else {
                continue;
            };
            match role {
                FileRole::CommitLog { start: Some(start) } => {
                    log_start = log_start.min(*start);
                    log_end = log_end.max(start.saturating_add(long_of(data.size())));
                }
                FileRole::Queue {
                    queue,
                    start: Some(start),
                } => units.add_file(queue, path, *start, &**data),
                _ => {}
            }
        }
        units.log_start = if log_start == i64::MAX { 0 } else { log_start };
        for queue in &mut units.queues {
            queue.files.sort_by_key(|file| file.start);
            queue.check_sizes_and_gaps(context, notes);
            if let Some(end) = queue.last_message_end(log_end)? {
                units.log_end = units.log_end.max(end);
            }
        }
        Ok(units)
    }

    /// Adds a file to its queue, which is created on first use. `start` is the byte offset in the
    /// file's name.
    fn add_file(&mut self, key: &QueueKey, path: &StorePath, start: i64, data: &'s dyn ReadAt) {
        // Light message queues point to the messages of other topics.
        if key.topic.starts_with("%LMQ%") {
            return;
        }
        let numbers = self.by_topic.entry(key.topic.clone()).or_default();
        let at = match numbers.iter().find(|(id, _)| *id == key.id) {
            Some((_, at)) => *at,
            None => {
                let at = self.queues.len();
                numbers.push((key.id, at));
                self.queues.push(CheckedQueue {
                    key: key.clone(),
                    files: Vec::new(),
                    window: None,
                    matched: Vec::new(),
                    last: None,
                    lag: None,
                });
                at
            }
        };
        if let Some(queue) = self.queues.get_mut(at) {
            queue.files.push(QueueFile {
                path: path.clone(),
                start,
                data,
            });
        }
    }

    /// Returns the end of the last message that any queue points to, or -1 if there is none.
    pub fn log_end(&self) -> i64 {
        self.log_end
    }

    fn queue_of(&mut self, message: &LogMessage<'_>) -> Option<&mut CheckedQueue<'s>> {
        let at = self
            .by_topic
            .get(message.topic)?
            .iter()
            .find(|(id, _)| *id == message.request.queue_id)?
            .1;
        self.queues.get_mut(at)
    }

    /// Returns whether a message's queue entry points to the message. A matching entry is marked as
    /// matched, and its tags code is checked.
    pub fn match_entry(
        &mut self,
        store: &Store,
        message: &LogMessage<'_>,
        notes: &mut FindingCollector,
    ) -> Result<QueueEntryPresence, ReadError> {
        if !transaction_state_allows_queueing(message.request.sys_flag) {
            return Ok(QueueEntryPresence::Unknown);
        }
        let queue_count = self.queues.len();
        let Some(queue) = self
            .queue_of(message)
            .filter(|queue| !queue.files.is_empty())
        else {
            return Ok(QueueEntryPresence::Unknown);
        };
        let number = message.request.queue_offset;
        let Some(unit) = queue.read_queue_entry(number, queue_count)? else {
            return Ok(QueueEntryPresence::No);
        };
        // Also accept an entry that points to the record's stored `physicalOffset` instead of its
        // real offset. The entry must be unmatched so far, or a leftover copy of a message would
        // match the entry of the original.
        let by_field = unit.offset == message.request.commit_log_offset
            && queue.matched.last().is_none_or(|(_, to)| *to <= number);
        let points_to_message =
            unit.size == message.request.msg_size && (unit.offset == message.offset || by_field);
        if !points_to_message {
            return Ok(QueueEntryPresence::No);
        }
        queue.mark_matched(number);
        // This message has an entry, so the queue is not lagging. Earlier missing entries are a gap
        // in the queue, and are reported after the log scan.
        queue.lag = None;
        queue.check_tags_code(store, message, number, unit, notes)?;
        Ok(QueueEntryPresence::Yes)
    }

    /// Checks a message that is part of the log for a missing queue, a jump in queue offsets or a
    /// missing entry.
    pub fn check_queue_position(
        &mut self,
        message: &LogMessage<'_>,
        queued: QueueEntryPresence,
        notes: &mut FindingCollector,
    ) {
        if !transaction_state_allows_queueing(message.request.sys_flag)
            || self.special_queues.contains(message.topic)
        {
            return;
        }
        let number = message.request.queue_offset;
        let Some(queue) = self.queue_of(message) else {
            let key = QueueKey {
                topic: message.topic.to_owned(),
                id: message.request.queue_id,
            };
            notes.add(
                ids::QUEUE_MISSING,
                Severity::Warning,
                message.place(),
                facts! { queue = message.queue_label_fact(), offset = message.offset },
            );
            // Register the missing queue as an empty one, so that its later messages do not repeat
            // the finding.
            let at = self.queues.len();
            self.by_topic
                .entry(key.topic.clone())
                .or_default()
                .push((key.id, at));
            self.queues.push(CheckedQueue {
                key,
                files: Vec::new(),
                window: None,
                matched: Vec::new(),
                last: Some(number),
                lag: None,
            });
            return;
        };
        if let Some(last) = queue.last.replace(number) {
            let expected = last.saturating_add(1);
            if number != expected {
                let id = if number > expected {
                    ids::QUEUE_OFFSET_GAP
                } else {
                    ids::QUEUE_OFFSET_BACK
                };
                notes.add(
                    id,
                    Severity::Warning,
                    Location::before(message.path, message.at.saturating_add(20), 8),
                    facts! {
                        queue = message.queue_label_fact(),
                        offset = message.offset,
                        expected = expected,
                        found = number,
                    },
                );
            }
        }
        if queued == QueueEntryPresence::Yes || queue.files.is_empty() {
            return;
        }
        let first = queue.files.first().map_or(0, |file| file.start);
        if number.saturating_mul(long_of(UNIT_U64)) < first {
            notes.add(
                ids::QUEUE_FRONT_MISSING,
                Severity::Warning,
                message.place(),
                facts! { queue = message.queue_label_fact(), offset = message.offset, number = number },
            );
        } else if queue.is_after_last_match(number) {
            let mut lag = queue.lag.take().unwrap_or_else(|| QueueLag {
                messages: 0,
                first: message.offset,
                place: queue.location_after_last_match(),
            });
            lag.messages = lag.messages.saturating_add(1);
            queue.lag = Some(lag);
        }
    }

    /// Reports lagging queues and unmatched entries. It must be called after the scan of the log.
    pub fn finish(
        &mut self,
        context: &mut CheckContext<'s>,
        notes: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let (start, end) = (self.log_start, log_end_of_files(context));
        let queue_count = self.queues.len();
        for queue in &mut self.queues {
            if let Some(lag) = &queue.lag {
                notes.add(
                    ids::QUEUE_BEHIND,
                    Severity::Warning,
                    lag.place.clone(),
                    facts! {
                        queue = Fact::queue(queue.key.label()),
                        messages = lag.messages,
                        first = lag.first,
                    },
                );
            }
            queue.check_unmatched_entries(context, start..end, queue_count, notes)?;
        }
        Ok(())
    }
}

/// Returns the offset at which the last log file ends.
pub(super) fn log_end_of_files(context: &CheckContext<'_>) -> i64 {
    let dir = layout::log_dir(context.store);
    let listed = context.store.list(&dir).unwrap_or_default();
    let ends = listed.iter().filter_map(|entry| {
        let file = context.store.get(&dir.join(&entry.name))?;
        Some(java::parse_long(&entry.name)?.saturating_add(long_of(file.size())))
    });
    ends.max().unwrap_or(0)
}

/// Returns false for prepared and rolled-back transactions, which are in no queue.
fn transaction_state_allows_queueing(sys_flag: i32) -> bool {
    matches!(
        message::transaction(sys_flag),
        Transaction::None | Transaction::Commit
    )
}

impl<'s> CheckedQueue<'s> {
    /// Reports files of the wrong size, and gaps between files.
    fn check_sizes_and_gaps(&self, context: &CheckContext<'_>, notes: &mut FindingCollector) {
        let expected = i64::from(context.settings.mapped_file_size_consume_queue);
        for (number, file) in self.files.iter().enumerate() {
            let found = file.data.size();
            if found != pos_of(expected) {
                notes.add(
                    ids::QUEUE_LENGTH,
                    Severity::Error,
                    Location::whole(&file.path, found),
                    facts! { path = &file.path, found = found, expected = expected },
                );
            }
            let end = file.start.saturating_add(expected);
            let next = self.files.get(number.saturating_add(1));
            if let Some(next) = next.filter(|next| next.start != end) {
                notes.add(
                    ids::QUEUE_HOLE,
                    Severity::Warning,
                    Location::before(&next.path, 0, 0),
                    facts! {
                        queue = Fact::queue(self.key.label()),
                        from = java_div(end, long_of(UNIT_U64)),
                        to = java_div(next.start, long_of(UNIT_U64)),
                    },
                );
            }
        }
    }

    /// Returns the index of the file that contains an entry, and the entry's position in that file.
    fn file_and_position_of(&self, number: i64) -> Option<(usize, u64)> {
        let pos = number.checked_mul(long_of(UNIT_U64))?;
        let at = self
            .files
            .partition_point(|file| file.start <= pos)
            .checked_sub(1)?;
        let file = self.files.get(at)?;
        let inside = pos_of(pos.saturating_sub(file.start));
        (inside.saturating_add(UNIT_U64) <= file.data.size()).then_some((at, inside))
    }

    fn read_queue_entry(
        &mut self,
        number: i64,
        queue_count: usize,
    ) -> Result<Option<Unit>, ReadError> {
        let Some((at, inside)) = self.file_and_position_of(number) else {
            return Ok(None);
        };
        let Some(file) = self.files.get(at) else {
            return Ok(None);
        };
        let data = file.data;
        let window = match &mut self.window {
            Some((of, window)) if *of == at => window,
            slot => {
                let fresh = ReadWindow::with_share_of_memory_budget(data, queue_count);
                &mut slot.insert((at, fresh)).1
            }
        };
        let bytes = window
            .bytes_at(inside, usize_of(UNIT_U64))
            .map_err(|error| error.in_file(file.path.as_str()))?;
        Ok(consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok())
    }

    fn entry_location(&self, number: i64) -> Option<Location> {
        let (at, inside) = self.file_and_position_of(number)?;
        let file = self.files.get(at)?;
        Some(Location::before(&file.path, inside, UNIT_U64))
    }

    fn mark_matched(&mut self, number: i64) {
        let next = number.saturating_add(1);
        if let Some((_, to)) = self.matched.last_mut()
            && *to == number
        {
            *to = next;
        } else if self.matched.len() < MAX_MATCHED_RANGES {
            self.matched.push((number, next));
        }
    }

    /// Checks an entry's tags code, which the broker uses to filter for a consumer before it reads
    /// the message.
    fn check_tags_code(
        &self,
        store: &Store,
        message: &LogMessage<'_>,
        number: i64,
        unit: Unit,
        notes: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let request = message.request;
        let tags = request.properties(message.texts).tags_code();
        let expected = request.deliver_at.unwrap_or(tags);
        if unit.tags_code == expected
            && queue_ext::extension_offset_from_tags_code(expected).is_none()
        {
            return Ok(());
        }
        let extended = extension::resolve_tags_code(store, &self.key.label(), unit.tags_code)?;
        let found = extended.tags_code(unit.tags_code);
        if found == Some(expected) {
            return Ok(());
        }
        let Some(place) = self.entry_location(number) else {
            return Ok(());
        };
        let of_unit = Location::before(&place.file, place.offset.saturating_add(12), 8);
        let Some(found) = found else {
            let offset = queue_ext::extension_offset_from_tags_code(unit.tags_code).unwrap_or(0);
            notes.add(
                ids::UNIT_NO_EXTENSION,
                Severity::Warning,
                of_unit,
                facts! { queue = Fact::queue(self.key.label()), number = number, offset = offset },
            );
            return Ok(());
        };
        let place = match extended {
            ResolvedTagsCode::Unit { place, .. } => {
                Location::before(&place.file, place.offset.saturating_add(2), 8)
            }
            _ => of_unit,
        };
        let delayed = self.key.topic == SCHEDULE_TOPIC;
        let id = if delayed {
            ids::UNIT_DELIVER_TIME
        } else {
            ids::UNIT_TAGS
        };
        notes.add(
            id,
            Severity::Warning,
            place,
            facts! {
                queue = Fact::queue(self.key.label()),
                number = number,
                found = found,
                expected = expected,
            },
        );
        Ok(())
    }

    /// Returns true if `number` is after the last entry that matched a message.
    fn is_after_last_match(&self, number: i64) -> bool {
        let end = self.matched.last().map_or(0, |(_, to)| *to);
        number >= end
    }

    /// Returns the location just after the last entry that matched a message.
    fn location_after_last_match(&self) -> Location {
        let end = self.matched.last().map_or(0, |(_, to)| *to);
        let last = self.files.last();
        self.entry_location(end).map_or_else(
            || {
                let path = last.map_or_else(|| StorePath::new(""), |file| file.path.clone());
                Location::before(&path, last.map_or(0, |file| file.data.size()), 0)
            },
            |place| Location::before(&place.file, place.offset, 0),
        )
    }

    /// Returns the log offset at which the message of the last plausible entry ends.
    fn last_message_end(&self, log_end: i64) -> Result<Option<i64>, ReadError> {
        self.find_from_end(|_, unit| {
            let sensible = unit.size > 0 && unit.offset >= 0 && unit.end() <= log_end;
            (sensible && unit != Unit::BLANK).then(|| unit.end())
        })
    }

    /// Returns one more than the number of the last entry that is not all zeros.
    fn end_of_written_entries(&self) -> Result<i64, ReadError> {
        let last = self.find_from_end(|number, unit| (unit != NEVER_WRITTEN).then_some(number))?;
        Ok(last.map_or(0, |last| last.saturating_add(1)))
    }

    /// Searches the entries backwards, and returns the first result of `find`. The trailing zeros
    /// of each file are skipped.
    fn find_from_end<T>(
        &self,
        find: impl Fn(i64, Unit) -> Option<T>,
    ) -> Result<Option<T>, ReadError> {
        for file in self.files.iter().rev() {
            let first = java_div(file.start, long_of(UNIT_U64));
            let written =
                end_of_data(file.data, 0).map_err(|error| error.in_file(file.path.as_str()))?;
            let mut end = written.div_ceil(UNIT_U64).min(file.data.size() / UNIT_U64);
            while end > 0 {
                let start = end.saturating_sub(ENTRIES_PER_READ);
                let mut bytes =
                    vec![0; usize_of(end.saturating_sub(start).saturating_mul(UNIT_U64))];
                file.data
                    .read_exact_at(start.saturating_mul(UNIT_U64), &mut bytes)
                    .map_err(|error| error.in_file(file.path.as_str()))?;
                let numbers = first.saturating_add(long_of(start))..;
                let units: Vec<_> = numbers.zip(bytes.as_chunks::<20>().0).collect();
                let found = units.into_iter().rev().find_map(|(number, bytes)| {
                    let unit = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ())
                        .ok()?;
                    find(number, unit)
                });
                if found.is_some() {
                    return Ok(found);
                }
                end = start;
            }
        }
        Ok(None)
    }

    fn matched_range_end(&self, number: i64) -> Option<i64> {
        let at = self
            .matched
            .partition_point(|(from, _)| *from <= number)
            .checked_sub(1)?;
        let (_, to) = self.matched.get(at)?;
        (number < *to).then_some(*to)
    }
}
