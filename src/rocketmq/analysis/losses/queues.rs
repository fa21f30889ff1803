//! Identifies the queue and the queue offset of each record in the log.
//!
//! No checksum covers a record's topic, queue id and queue offset. Usually the record is simply the
//! next message of its queue. If it is not, it needs other evidence: a queue entry that points to
//! it, or a corrupt range before it that is large enough for the messages in between. Without such
//! evidence one of the three fields is corrupt, and the other two are used to identify the queue.

use super::corrupt_ranges::CorruptRanges;
use super::entry_index::QueueEntryLookup;
use super::records::{MIN_RECORD_SIZE, Record, is_queue_id};
use crate::rocketmq::format::layout::QueueKey;
use crate::rocketmq::format::message;
use crate::store::ReadError;
use foldhash::fast::FixedState;
use std::collections::HashMap;
use std::ops::Range;

/// All queues that the input files, the recovered files or the log records name.
pub struct RecordQueueResolver<'s> {
    queues: Vec<QueueBeforeAndAfterRecovery<'s>>,
    by_topic: HashMap<String, Vec<(i32, usize)>, FixedState>,
    /// The total number of queue files.
    files: usize,
    /// The number of queues that have files in the input store. They come first in `queues`.
    input_queues: usize,
}

/// One queue before and after recovery, with the messages that the log has for it.
pub struct QueueBeforeAndAfterRecovery<'s> {
    pub key: QueueKey,
    /// The entries in the input store.
    pub original: QueueEntryLookup<'s>,
    /// The entries when the broker is ready.
    pub ready: QueueEntryLookup<'s>,
    /// The messages that have a record in the log, sorted by queue offset.
    pub runs: Vec<ConsecutiveMessages>,
    /// The numbers of the recovered entries that point to a valid message of the right size.
    verified: Vec<Range<i64>>,
}

/// A sequence of messages of one queue that have consecutive queue offsets.
#[derive(Clone, Debug)]
pub struct ConsecutiveMessages {
    pub offsets: Range<i64>,
    /// The log offset of the first message.
    pub first: i64,
    /// The log offset of the last message.
    pub last: i64,
    /// The log offset at which the last message ends.
    pub end: i64,
}

/// The highest commit log offset that any queue points to, and the highest among the other queues.
/// Together they give the highest offset with any one queue excluded.
pub struct TwoHighestLogOffsets {
    queue: Option<usize>,
    end: i64,
    end_of_others: i64,
}

impl TwoHighestLogOffsets {
    /// Returns the furthest log offset that any queue other than `no` reaches.
    pub fn excluding(&self, no: usize) -> i64 {
        if self.queue == Some(no) {
            self.end_of_others
        } else {
            self.end
        }
    }
}

impl<'s> RecordQueueResolver<'s> {
    /// Creates an empty set. `files` is the total number of queue files, which determines the size
    /// of the read buffers.
    pub fn with_files(files: usize) -> Self {
        Self {
            queues: Vec::new(),
            by_topic: HashMap::default(),
            files,
            input_queues: 0,
        }
    }

    /// Marks the queues added so far as those of the input store. Must be called before any other
    /// queue is added.
    pub fn mark_existing_queues_as_input(&mut self) {
        self.input_queues = self.queues.len();
    }

    /// Drops the entries that point before the log offset `offset` from every queue; see
    /// [`QueueEntryLookup::forget_before`].
    pub fn forget_entries_before(&mut self, offset: i64) -> Result<(), ReadError> {
        self.queues.iter_mut().try_for_each(|queue| {
            queue.original.forget_before(offset)?;
            queue.ready.forget_before(offset)
        })
    }

    /// Returns the number of queues.
    pub fn len(&self) -> usize {
        self.queues.len()
    }

    /// Returns the queue at an index.
    pub fn get(&mut self, no: usize) -> Option<&mut QueueBeforeAndAfterRecovery<'s>> {
        self.queues.get_mut(no)
    }

    /// Computes how far into the log the input queues point.
    pub fn furthest(&self) -> TwoHighestLogOffsets {
        let mut found = TwoHighestLogOffsets {
            queue: None,
            end: 0,
            end_of_others: 0,
        };
        for (no, queue) in self.queues.iter().enumerate() {
            let end = queue.original.furthest;
            if end > found.end {
                found.end_of_others = found.end;
                (found.queue, found.end) = (Some(no), end);
            } else {
                found.end_of_others = found.end_of_others.max(end);
            }
        }
        found
    }

    fn find_queue_index(&self, topic: &str, id: i32) -> Option<usize> {
        let queues = self.by_topic.get(topic)?;
        let found = queues.iter().find(|(found, _)| *found == id);
        found.map(|(_, no)| *no)
    }

    /// Returns the queue with this key, and creates it if it is new.
    pub fn get_or_create(
        &mut self,
        key: &QueueKey,
    ) -> Option<&mut QueueBeforeAndAfterRecovery<'s>> {
        let no = self.index_or_create(&key.topic, key.id);
        self.queues.get_mut(no)
    }

    /// Returns the index of a queue, and creates the queue if it is new.
    fn index_or_create(&mut self, topic: &str, id: i32) -> usize {
        if let Some(no) = self.find_queue_index(topic, id) {
            return no;
        }
        let no = self.queues.len();
        self.queues.push(QueueBeforeAndAfterRecovery {
            key: QueueKey {
                topic: topic.to_owned(),
                id,
            },
            original: QueueEntryLookup::with_queue_count(self.files),
            ready: QueueEntryLookup::with_queue_count(self.files),
            runs: Vec::new(),
            verified: Vec::new(),
        });
        let queues = self.by_topic.entry(topic.to_owned()).or_default();
        queues.push((id, no));
        no
    }

    /// Returns the queue that a record belongs to and its queue offset. Returns `None` if the
    /// record is a stale copy of an earlier message, or if nothing identifies its queue.
    /// `log_start` is the offset of the first log file.
    pub fn identify_queue_of_record(
        &mut self,
        record: &Record<'_>,
        corrupt: &CorruptRanges,
        log_start: i64,
    ) -> Result<Option<(&mut QueueBeforeAndAfterRecovery<'s>, i64)>, ReadError> {
        let named = self.resolve_queue_and_offset(record, corrupt, log_start)?;
        Ok(named.and_then(|(no, offset)| Some((self.queues.get_mut(no)?, offset))))
    }

    fn resolve_queue_and_offset(
        &mut self,
        record: &Record<'_>,
        corrupt: &CorruptRanges,
        log_start: i64,
    ) -> Result<Option<(usize, i64)>, ReadError> {
        let stored = record.stored;
        let offset = stored.queue_offset;
        let topic = record.topic.map(message::decode_text).unwrap_or_default();
        let claimed = self.find_queue_index(&topic, stored.queue_id);
        if record.has_valid_lengths && !record.belongs_in_queue() {
            // A prepared or rolled-back message is in no queue. If a queue entry points to this
            // record anyway, its `sysFlag` is damaged.
            let unit = self.entry_pointing_to(record, &topic, claimed)?;
            return Ok(unit
                .filter(|(agree, ..)| *agree >= 2)
                .map(|(_, no, offset)| (no, offset)));
        }
        let last = claimed.and_then(|no| self.queues.get(no)?.runs.last());
        let last = last.map(|last| (last.offsets.end, last.end));
        // Before a queue's first record, the next offset is 0 if the log begins at 0, and unknown
        // otherwise.
        let (next, end) = last.or((log_start == 0).then_some((0, 0))).unzip();
        let corrupt_bytes = corrupt.bytes_between(end.unwrap_or(0), record.offset);
        if last.is_some() && next == Some(offset) && corrupt_bytes == 0 {
            return Ok(claimed.map(|no| (no, offset)));
        }
        let unit = self.entry_pointing_to(record, &topic, claimed)?;
        let is_valid_queue =
            !topic.is_empty() && (claimed.is_some() || is_queue_id(stored.queue_id));
        // A corrupt entry of another queue can point to this record by accident. Ignore such an
        // entry if the record has the next offset of the queue that its header names.
        let is_next = claimed.is_some() && next == Some(offset);
        let is_convincing = |no: usize, agree: u32| agree >= 2 && (!is_next || claimed == Some(no));
        if let Some((_, no, offset)) = unit.filter(|(agree, no, _)| is_convincing(*no, *agree)) {
            return Ok(Some((no, offset)));
        }
        let is_copy = next.is_some_and(|next| (0..next).contains(&offset))
            && (0..record.offset).contains(&stored.physical_offset);
        if is_copy {
            return Ok(None);
        }
        let is_offset_plausible = offset >= 0
            && next.is_none_or(|next| {
                let missing = offset.saturating_sub(next);
                missing >= 0 && corrupt_bytes >= missing.saturating_mul(MIN_RECORD_SIZE)
            });
        if is_valid_queue && is_offset_plausible {
            return Ok(Some((
                self.index_or_create(&topic, stored.queue_id),
                offset,
            )));
        }
        if let Some((_, no, offset)) = unit.filter(|(agree, ..)| *agree == 1) {
            return Ok(Some((no, offset)));
        }
        if let Some(no) = self.queue_expecting_record(record, &topic, corrupt) {
            return Ok(Some((no, offset)));
        }
        if let Some((_, no, offset)) = unit {
            return Ok(Some((no, offset)));
        }
        let next = next.filter(|_| is_valid_queue);
        Ok(next.map(|next| (self.index_or_create(&topic, stored.queue_id), next)))
    }

    /// Finds the entry of the input queues that points to a record. If several do, the entry that
    /// best matches the record's topic, queue id and queue offset wins. Returns the number of
    /// matching fields, the index of the queue and the queue offset.
    fn entry_pointing_to(
        &mut self,
        record: &Record<'_>,
        topic: &str,
        claimed: Option<usize>,
    ) -> Result<Option<(u32, usize, i64)>, ReadError> {
        // Usually the record's own queue has the entry, which avoids searching thousands of other
        // queues.
        if let Some(no) = claimed
            && let Some(queue) = self.queues.get_mut(no)
            && let Some((agree @ 3, offset)) = queue.count_fields_matching_entry(record, topic)?
        {
            return Ok(Some((agree, no, offset)));
        }
        let mut best: Option<(u32, usize, i64)> = None;
        for (no, queue) in self.queues.iter_mut().enumerate().take(self.input_queues) {
            if let Some((agree, offset)) = queue.count_fields_matching_entry(record, topic)?
                && best.is_none_or(|(most, ..)| agree > most)
            {
                best = Some((agree, no, offset));
            }
        }
        Ok(best)
    }

    /// Returns the queue in which this record would be the next message, or `None` if no single
    /// queue fits best. The queue offset and the topic must match. If no queue has the record's
    /// topic, the queue id must match instead. If the topic is unreadable, the queue offset may
    /// skip as many messages as the corrupt ranges can hold.
    fn queue_expecting_record(
        &self,
        record: &Record<'_>,
        topic: &str,
        corrupt: &CorruptRanges,
    ) -> Option<usize> {
        let stored = record.stored;
        let logged = || self.queues.iter().filter(|queue| !queue.runs.is_empty());
        let topic_is_known = logged().any(|queue| queue.key.topic == topic);
        let missing = |queue: &QueueBeforeAndAfterRecovery<'_>| {
            let last = queue.runs.last()?;
            let missing = stored.queue_offset.checked_sub(last.offsets.end)?;
            let corrupt_bytes = corrupt.bytes_between(last.end, record.offset);
            let fits = missing == 0
                || (missing > 0
                    && topic.is_empty()
                    && corrupt_bytes >= missing.saturating_mul(MIN_RECORD_SIZE));
            let is_named =
                queue.key.topic == topic || (queue.key.id == stored.queue_id && !topic_is_known);
            (fits && is_named).then_some(missing)
        };
        let all = self.queues.iter().enumerate();
        let mut waiting: Vec<(i64, usize)> = all
            .filter_map(|(no, queue)| Some((missing(queue)?, no)))
            .collect();
        waiting.sort_unstable();
        match waiting.as_slice() {
            [first] => Some(first.1),
            [first, second, ..] if first.0 < second.0 => Some(first.1),
            _ => None,
        }
    }
}

impl QueueBeforeAndAfterRecovery<'_> {
    /// Looks for this queue's input entry that points to the record. Returns how many of the
    /// record's topic, queue id and queue offset match that entry, and the entry's queue offset.
    fn count_fields_matching_entry(
        &mut self,
        record: &Record<'_>,
        topic: &str,
    ) -> Result<Option<(u32, i64)>, ReadError> {
        let Some(number) = self.original.number_of(record.offset)? else {
            return Ok(None);
        };
        let offset = number.saturating_add(self.queue_offset_minus_entry_number()?);
        let matches_by_field = [
            self.key.topic == topic,
            self.key.id == record.stored.queue_id,
            offset == record.stored.queue_offset,
        ];
        Ok(Some((
            matches_by_field.into_iter().map(u32::from).sum(),
            offset,
        )))
    }

    /// Marks the recovered entry `number` as verified if its size field equals `size`, the size of
    /// the valid message that it points to.
    pub fn verify_entry(&mut self, number: i64, size: i64) -> Result<(), ReadError> {
        let unit = self.ready.entry(number)?;
        if unit.is_none_or(|unit| i64::from(unit.size) != size) {
            return Ok(());
        }
        let next = number.saturating_add(1);
        match self.verified.last_mut() {
            Some(run) if run.end == number => run.end = next,
            _ => self.verified.push(number..next),
        }
        Ok(())
    }

    /// Returns the numbers of the recovered queue entries that are not yet known to point to a
    /// valid message of the right size.
    pub fn unverified_entries(&mut self) -> Vec<Range<i64>> {
        self.verified.sort_unstable_by_key(|run| run.start);
        let mut others = Vec::new();
        for numbers in self.ready.ascending_entry_ranges() {
            let mut next = numbers.start;
            let first = self.verified.partition_point(|run| run.end <= next);
            let inside = self.verified.iter().skip(first);
            for run in inside.take_while(|run| run.start < numbers.end) {
                others.push(next..run.start);
                next = run.end;
            }
            others.push(next..numbers.end);
        }
        others
    }

    /// Returns the queue offset of the last identified message minus the position of its entry in
    /// the queue. The two differ if an earlier recovery skipped a message, because all later
    /// entries then move down by one.
    fn queue_offset_minus_entry_number(&mut self) -> Result<i64, ReadError> {
        let Some(last) = self.runs.last().cloned() else {
            return Ok(0);
        };
        let number = self.original.number_of(last.last)?;
        let offset = last.offsets.end.saturating_sub(1);
        Ok(number.map_or(0, |number| offset.saturating_sub(number)))
    }

    /// Returns the numbers of the input queue's entries between the surviving messages `before` and
    /// `next`. Also returns the amount to add to an entry number to get its queue offset.
    pub fn numbers_between(
        &mut self,
        before: Option<&ConsecutiveMessages>,
        next: Option<&ConsecutiveMessages>,
    ) -> Result<(Range<i64>, i64), ReadError> {
        let mut numbers = self.original.numbers();
        let mut shift = 0;
        if let Some(next) = next {
            let number = self.original.number_of(next.first)?;
            numbers.end = number.unwrap_or(next.offsets.start);
            shift = next.offsets.start.saturating_sub(numbers.end);
        }
        if let Some(before) = before {
            let number = self.original.number_of(before.last)?;
            numbers.start = number.map_or(before.offsets.end, |number| number.saturating_add(1));
            shift = before.offsets.end.saturating_sub(numbers.start);
        }
        Ok((numbers, shift))
    }

    /// Records that the log has the message at a queue offset. Returns false if that offset is
    /// already recorded.
    pub fn add_message(&mut self, offset: i64, record: &Record<'_>) -> bool {
        let at = self
            .runs
            .partition_point(|logged| logged.offsets.start <= offset);
        let next = offset.saturating_add(1);
        let end = record.end();
        let before = at.checked_sub(1).and_then(|at| self.runs.get_mut(at));
        match before {
            Some(logged) if logged.offsets.contains(&offset) => return false,
            Some(logged) if logged.offsets.end == offset => {
                logged.offsets.end = next;
                logged.last = record.offset;
                logged.end = end;
            }
            _ => self.runs.insert(
                at,
                ConsecutiveMessages {
                    offsets: offset..next,
                    first: record.offset,
                    last: record.offset,
                    end,
                },
            ),
        }
        true
    }
}
