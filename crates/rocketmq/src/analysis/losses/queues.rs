//! Identifies the queue and the queue offset of each record in the log.
//!
//! No checksum covers a record's topic, queue id and queue offset. Usually the record is simply the
//! next message of its queue. If it is not, it needs other evidence: a queue entry that points to
//! it, or a corrupt range before it that is large enough for the messages in between. Without such
//! evidence one of the three fields is corrupt, and the other two are used to identify the queue.

use super::corrupt_ranges::CorruptRanges;
use super::entry_index::QueueEntryLookup;
use super::tag_damage::is_tag_hash;
use crate::format::layout::QueueKey;
use crate::format::message;
use crate::records::{MIN_RECORD_SIZE, Record, is_queue_id};
use crate::startup::record::run_totals::{QueueTotals, RunTotals};
use foldhash::fast::FixedState;
use std::collections::HashMap;
use std::ops::Range;
use storescope_bytes::store::ReadError;

/// All queues that the input files, the recovered files or the log records name.
pub struct RecordQueueResolver<'s> {
    queues: Vec<QueueBeforeAndAfterRecovery<'s>>,
    /// Each list is sorted by queue id.
    by_topic: HashMap<Vec<u8>, Vec<(i32, usize)>, FixedState>,
    /// The total number of queue files.
    file_count: usize,
    /// The number of queues that have files in the input store. They come first in `queues`.
    input_queue_count: usize,
}

/// One queue before and after recovery, with the messages that the log has for it.
pub struct QueueBeforeAndAfterRecovery<'s> {
    pub key: QueueKey,
    /// The entries in the input store.
    pub original: QueueEntryLookup<'s>,
    /// The entries when the broker is ready.
    pub recovered: QueueEntryLookup<'s>,
    /// The messages that have a record in the log, sorted by queue offset.
    pub runs: Vec<ConsecutiveMessages>,
    /// The queue offset after the latest record of a deleted topic that had this name.
    pub next_deleted_offset: Option<i64>,
    /// The numbers of the recovered entries that point to a valid message of the right size.
    verified: Vec<Range<i64>>,
}

/// A sequence of messages of one queue that have consecutive queue offsets.
#[derive(Clone, Debug)]
pub struct ConsecutiveMessages {
    pub queue_offsets: Range<i64>,
    /// The log offset of the first message.
    pub first_log_offset: i64,
    /// The log offset of the last message.
    pub last_log_offset: i64,
    /// The log offset at which the last message ends.
    pub end_log_offset: i64,
}

/// An entry of an input queue that points to a record.
#[derive(Clone, Copy)]
struct PointingEntry {
    queue_index: usize,
    queue_offset: i64,
    /// How many of the record's topic, queue id and queue offset match the entry.
    matching_fields: u32,
}

impl PointingEntry {
    /// Returns true if at most one of the record's three fields contradicts the entry.
    fn mostly_matches(self) -> bool {
        self.matching_fields >= 2
    }

    /// Returns the queue index and the queue offset.
    fn slot(self) -> (usize, i64) {
        (self.queue_index, self.queue_offset)
    }
}

/// What the earlier records of a queue imply for the queue offset of a new record.
struct QueueExpectation {
    /// The queue offset that comes next, if it is known.
    next_offset: Option<i64>,
    /// The number of corrupt bytes between the queue's last record and the new one.
    corrupt_bytes: i64,
}

impl QueueExpectation {
    fn after(
        last_run: Option<&ConsecutiveMessages>,
        record: &Record<'_>,
        corrupt: &CorruptRanges,
        log_start: i64,
    ) -> Self {
        // Before a queue's first record, the next offset is 0 if the log begins at 0, and unknown
        // otherwise.
        let first_offset = (log_start == 0).then_some(0);
        Self {
            next_offset: last_run.map(|run| run.queue_offsets.end).or(first_offset),
            corrupt_bytes: corrupt
                .bytes_between(last_run.map_or(0, |run| run.end_log_offset), record.offset),
        }
    }

    /// Returns true if both offsets that the record stores belong to an earlier message.
    fn is_stale_copy(&self, record: &Record<'_>) -> bool {
        self.next_offset
            .is_some_and(|next| (0..next).contains(&record.stored.queue_offset))
            && (0..record.offset).contains(&record.stored.physical_offset)
    }

    /// Returns true if the corrupt bytes can hold all messages that `queue_offset` skips.
    fn allows(&self, queue_offset: i64) -> bool {
        queue_offset >= 0
            && self.next_offset.is_none_or(|next| {
                let skipped = queue_offset.saturating_sub(next);
                skipped >= 0 && self.corrupt_bytes >= skipped.saturating_mul(MIN_RECORD_SIZE)
            })
    }
}

/// The highest commit log offset that any queue points to, and the highest among the other queues.
/// Together they give the highest offset with any one queue excluded.
pub struct TwoHighestLogOffsets {
    queue: Option<usize>,
    end: i64,
    end_of_others: i64,
}

impl TwoHighestLogOffsets {
    /// Returns the furthest log offset that any queue other than `index` reaches.
    pub fn excluding(&self, index: usize) -> i64 {
        if self.queue == Some(index) {
            self.end_of_others
        } else {
            self.end
        }
    }
}

impl<'s> RecordQueueResolver<'s> {
    /// Creates an empty set. `file_count` is the total number of queue files, which determines the
    /// size of the read buffers.
    pub fn with_files(file_count: usize) -> Self {
        Self {
            queues: Vec::new(),
            by_topic: HashMap::default(),
            file_count,
            input_queue_count: 0,
        }
    }

    /// Marks the queues added so far as those of the input store. Must be called before any other
    /// queue is added.
    pub fn mark_existing_queues_as_input(&mut self) {
        self.input_queue_count = self.queues.len();
    }

    /// Drops the entries that point before the log offset `offset` from every queue; see
    /// [`QueueEntryLookup::forget_before`].
    pub fn forget_entries_before(&mut self, offset: i64) -> Result<(), ReadError> {
        self.queues.iter_mut().try_for_each(|queue| {
            queue.original.forget_before(offset)?;
            queue.recovered.forget_before(offset)
        })
    }

    /// Returns the number of queues.
    pub fn len(&self) -> usize {
        self.queues.len()
    }

    /// Returns the queue at an index.
    pub fn get(&mut self, index: usize) -> Option<&mut QueueBeforeAndAfterRecovery<'s>> {
        self.queues.get_mut(index)
    }

    /// Computes how far into the log the input queues point.
    pub fn furthest(&self) -> TwoHighestLogOffsets {
        let mut found = TwoHighestLogOffsets {
            queue: None,
            end: 0,
            end_of_others: 0,
        };
        for (index, queue) in self.queues.iter().enumerate() {
            let end = queue.original.furthest;
            if end > found.end {
                found.end_of_others = found.end;
                (found.queue, found.end) = (Some(index), end);
            } else {
                found.end_of_others = found.end_of_others.max(end);
            }
        }
        found
    }

    pub(super) fn find_queue_index(&self, topic: &[u8], id: i32) -> Option<usize> {
        let queues = self.by_topic.get(topic)?;
        let found = queues.binary_search_by_key(&id, |(id, _)| *id).ok()?;
        queues.get(found).map(|(_, index)| *index)
    }

    /// Returns the queue with this key, and creates it if it is new.
    pub fn get_or_create(
        &mut self,
        key: &QueueKey,
    ) -> Option<&mut QueueBeforeAndAfterRecovery<'s>> {
        let index = self.index_or_create(&key.topic, key.id);
        self.queues.get_mut(index)
    }

    /// Returns the index of a queue, and creates the queue if it is new.
    fn index_or_create(&mut self, topic: &str, id: i32) -> usize {
        if let Some(index) = self.find_queue_index(topic.as_bytes(), id) {
            return index;
        }
        let index = self.queues.len();
        self.queues.push(QueueBeforeAndAfterRecovery {
            key: QueueKey {
                topic: topic.to_owned(),
                id,
            },
            original: QueueEntryLookup::with_queue_count(self.file_count),
            recovered: QueueEntryLookup::with_queue_count(self.file_count),
            runs: Vec::new(),
            next_deleted_offset: None,
            verified: Vec::new(),
        });
        let queues = self.by_topic.entry(topic.into()).or_default();
        queues.insert(
            queues.partition_point(|(other, _)| *other < id),
            (id, index),
        );
        index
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
        let slot = match self.queue_continued_by(record, corrupt) {
            Some(index) => Some((index, record.stored.queue_offset)),
            None => self.resolve_queue_and_offset(record, corrupt, log_start)?,
        };
        Ok(slot.and_then(|(index, offset)| Some((self.queues.get_mut(index)?, offset))))
    }

    /// Returns the index of the queue that a record names, if the record is that queue's next
    /// message and no damage precedes it since the last one. This holds for almost every record.
    #[inline]
    fn queue_continued_by(&self, record: &Record<'_>, corrupt: &CorruptRanges) -> Option<usize> {
        let index = self.find_queue_index(record.topic?, record.stored.queue_id)?;
        let last_run = self.queues.get(index)?.runs.last()?;
        let continues = last_run.queue_offsets.end == record.stored.queue_offset
            && record.belongs_in_queue()
            && corrupt.bytes_between(last_run.end_log_offset, record.offset) == 0;
        continues.then_some(index)
    }

    /// Adds the messages of `run` to their queues. Returns false, and adds none, unless each is the
    /// next message of its queue with no damage since the last one.
    pub fn try_add_run(&mut self, run: &RunTotals, corrupt: &CorruptRanges) -> bool {
        let continues_queues = run.queues.iter().all(|messages| {
            let last = self.queue_of(messages).and_then(|queue| queue.runs.last());
            last.is_some_and(|last| {
                last.queue_offsets.end == messages.queue_offsets.start
                    && corrupt.bytes_between(last.end_log_offset, run.log_offsets.end) == 0
            })
        });
        if !continues_queues {
            return false;
        }
        for messages in &run.queues {
            if let Some(last) = self
                .queue_of(messages)
                .and_then(|queue| queue.runs.last_mut())
            {
                last.queue_offsets.end = messages.queue_offsets.end;
                last.last_log_offset = messages.last.entry.offset;
                last.end_log_offset = messages.last.entry.end();
            }
        }
        true
    }

    /// Like [`Self::try_add_run`], but the recovered queues must also have the right entry at each
    /// message's queue offset. Those entries are marked as verified.
    pub fn try_add_served_run(
        &mut self,
        run: &RunTotals,
        corrupt: &CorruptRanges,
    ) -> Result<bool, ReadError> {
        for messages in &run.queues {
            let Some(queue) = self.queue_of(messages) else {
                return Ok(false);
            };
            if !queue.recovered.has_entries_of(messages, &run.log_offsets)? {
                return Ok(false);
            }
        }
        if !self.try_add_run(run, corrupt) {
            return Ok(false);
        }
        for messages in &run.queues {
            if let Some(queue) = self.queue_of(messages) {
                queue.mark_verified(messages.queue_offsets.clone());
            }
        }
        Ok(true)
    }

    /// Returns true unless the input's entries for `run` are absent or have its messages' tags.
    pub fn may_have_other_tags(&mut self, run: &RunTotals) -> Result<bool, ReadError> {
        for messages in &run.queues {
            if let Some(queue) = self.queue_of(messages)
                && queue.original.digest_of(&messages.queue_offsets)? != Some(messages.entries)
                && let Some(first) = queue.original.entry(messages.queue_offsets.start)?
                && first.offset == messages.first.entry.offset
                && is_tag_hash(&messages.topic, first.tags_code)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn queue_of(&mut self, messages: &QueueTotals) -> Option<&mut QueueBeforeAndAfterRecovery<'s>> {
        self.find(&messages.topic, messages.id)
    }

    pub fn find(&mut self, topic: &[u8], id: i32) -> Option<&mut QueueBeforeAndAfterRecovery<'s>> {
        self.get(self.find_queue_index(topic, id)?)
    }

    /// Returns the queue index and the queue offset of a record. It weighs the record's header, the
    /// entries that point to it and the queue's previous record, the strongest evidence first.
    fn resolve_queue_and_offset(
        &mut self,
        record: &Record<'_>,
        corrupt: &CorruptRanges,
        log_start: i64,
    ) -> Result<Option<(usize, i64)>, ReadError> {
        let stored = record.stored;
        let topic = record.topic.map(message::decode_text).unwrap_or_default();
        let claimed_queue = self.find_queue_index(topic.as_bytes(), stored.queue_id);
        let entry = self.entry_pointing_to(record, &topic, claimed_queue)?;
        let matching_entry = entry.filter(|entry| entry.mostly_matches());
        if record.has_valid_lengths && !record.belongs_in_queue() {
            // A prepared or rolled-back message is in no queue. If a queue entry points to this
            // record anyway, its `sysFlag` is damaged.
            return Ok(matching_entry.map(PointingEntry::slot));
        }
        let last_run = claimed_queue.and_then(|index| self.queues.get(index)?.runs.last());
        let expectation = QueueExpectation::after(last_run, record, corrupt, log_start);
        let is_next =
            claimed_queue.is_some() && expectation.next_offset == Some(stored.queue_offset);
        // A corrupt entry of another queue can point to this record by accident. Ignore such an
        // entry if the record has the next offset of the queue that its header names.
        if let Some(entry) = matching_entry
            && (!is_next || claimed_queue == Some(entry.queue_index))
        {
            return Ok(Some(entry.slot()));
        }
        if let Some(index) = claimed_queue
            && let Some(queue) = self.queues.get(index)
            && queue.runs.is_empty()
            && queue.next_deleted_offset == Some(stored.queue_offset)
        {
            return Ok(Some((index, stored.queue_offset)));
        }
        if expectation.is_stale_copy(record) {
            return Ok(None);
        }
        let names_valid_queue =
            !topic.is_empty() && (claimed_queue.is_some() || is_queue_id(stored.queue_id));
        if names_valid_queue && expectation.allows(stored.queue_offset) {
            let index = self.index_or_create(&topic, stored.queue_id);
            return Ok(Some((index, stored.queue_offset)));
        }
        if let Some(slot) = self.slot_despite_damaged_header(record, &topic, entry, corrupt) {
            return Ok(Some(slot));
        }
        // Nothing contradicts the queue in the header, so the queue offset is the damaged field.
        if names_valid_queue && let Some(next_offset) = expectation.next_offset {
            let index = self.index_or_create(&topic, stored.queue_id);
            return Ok(Some((index, next_offset)));
        }
        Ok(None)
    }

    /// Returns the queue index and the queue offset of a record whose header is implausible. An
    /// `entry` that points to the record and shares one field with it is better evidence than a
    /// queue that expects the record. Any other entry is worse evidence.
    fn slot_despite_damaged_header(
        &self,
        record: &Record<'_>,
        topic: &str,
        entry: Option<PointingEntry>,
        corrupt: &CorruptRanges,
    ) -> Option<(usize, i64)> {
        if let Some(entry) = entry
            && entry.matching_fields == 1
        {
            return Some(entry.slot());
        }
        match self.queue_expecting_record(record, topic, corrupt) {
            Some(index) => Some((index, record.stored.queue_offset)),
            None => entry.map(PointingEntry::slot),
        }
    }

    /// Finds the entry of the input queues that points to a record. If several do, the entry that
    /// best matches the record's topic, queue id and queue offset wins.
    fn entry_pointing_to(
        &mut self,
        record: &Record<'_>,
        topic: &str,
        claimed_queue: Option<usize>,
    ) -> Result<Option<PointingEntry>, ReadError> {
        const ALL_FIELDS: u32 = 3;
        // Usually the record's own queue has the entry, which avoids searching thousands of other
        // queues.
        if let Some(index) = claimed_queue
            && let Some(queue) = self.queues.get_mut(index)
            && let Some(entry) = queue.entry_pointing_to(record, topic, index)?
            && entry.matching_fields == ALL_FIELDS
        {
            return Ok(Some(entry));
        }
        let mut best: Option<PointingEntry> = None;
        let input_queues = self.queues.iter_mut().take(self.input_queue_count);
        for (index, queue) in input_queues.enumerate() {
            if let Some(entry) = queue.entry_pointing_to(record, topic, index)?
                && best.is_none_or(|best| entry.matching_fields > best.matching_fields)
            {
                best = Some(entry);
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
        let is_known_topic = self
            .queues
            .iter()
            .any(|queue| !queue.runs.is_empty() && queue.key.topic == topic);
        let mut candidates = Vec::new();
        for (index, queue) in self.queues.iter().enumerate() {
            let is_named =
                queue.key.topic == topic || (!is_known_topic && queue.key.id == stored.queue_id);
            if is_named
                && let Some(last_run) = queue.runs.last()
                && let Some(skipped) = stored.queue_offset.checked_sub(last_run.queue_offsets.end)
            {
                let corrupt_bytes = corrupt.bytes_between(last_run.end_log_offset, record.offset);
                let may_skip =
                    topic.is_empty() && corrupt_bytes >= skipped.saturating_mul(MIN_RECORD_SIZE);
                if skipped == 0 || (skipped > 0 && may_skip) {
                    candidates.push((skipped, index));
                }
            }
        }
        // The queue that skips the fewest messages wins, and a tie identifies no queue.
        candidates.sort();
        match *candidates.as_slice() {
            [(_, index)] => Some(index),
            [(fewest, index), (second_fewest, _), ..] if fewest < second_fewest => Some(index),
            _ => None,
        }
    }
}

impl QueueBeforeAndAfterRecovery<'_> {
    /// Returns this queue's input entry that points to the record. `queue_index` is the queue's
    /// own.
    fn entry_pointing_to(
        &mut self,
        record: &Record<'_>,
        topic: &str,
        queue_index: usize,
    ) -> Result<Option<PointingEntry>, ReadError> {
        let Some(number) = self.original.number_of(record.offset)? else {
            return Ok(None);
        };
        let queue_offset = number.saturating_add(self.queue_offset_minus_entry_number()?);
        let matches_by_field = [
            self.key.topic == topic,
            self.key.id == record.stored.queue_id,
            queue_offset == record.stored.queue_offset,
        ];
        Ok(Some(PointingEntry {
            queue_index,
            queue_offset,
            matching_fields: matches_by_field.into_iter().map(u32::from).sum(),
        }))
    }

    /// Marks the recovered entry `number` as verified if its size field equals `size`, the size of
    /// the valid message that it points to.
    pub fn verify_entry(&mut self, number: i64, size: i64) -> Result<(), ReadError> {
        let unit = self.recovered.entry(number)?;
        if unit.is_some_and(|unit| i64::from(unit.size) == size) {
            self.mark_verified(number..number.saturating_add(1));
        }
        Ok(())
    }

    fn mark_verified(&mut self, numbers: Range<i64>) {
        match self.verified.last_mut() {
            Some(last) if last.end == numbers.start => last.end = numbers.end,
            _ => self.verified.push(numbers),
        }
    }

    /// Returns the numbers of the recovered queue entries that are not yet known to point to a
    /// valid message of the right size.
    pub fn unverified_entries(&mut self) -> Vec<Range<i64>> {
        self.verified.sort_by_key(|run| run.start);
        let mut others = Vec::new();
        for numbers in self.recovered.ascending_entry_ranges() {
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
        let number = self.original.number_of(last.last_log_offset)?;
        let offset = last.queue_offsets.end.saturating_sub(1);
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
            let number = self.original.number_of(next.first_log_offset)?;
            numbers.end = number.unwrap_or(next.queue_offsets.start);
            shift = next.queue_offsets.start.saturating_sub(numbers.end);
        }
        if let Some(before) = before {
            let number = self.original.number_of(before.last_log_offset)?;
            numbers.start =
                number.map_or(before.queue_offsets.end, |number| number.saturating_add(1));
            shift = before.queue_offsets.end.saturating_sub(numbers.start);
        }
        Ok((numbers, shift))
    }

    /// Records that the log has the message at a queue offset. Returns false if that offset is
    /// already recorded.
    pub fn add_message(&mut self, queue_offset: i64, record: &Record<'_>) -> bool {
        let index = self
            .runs
            .partition_point(|run| run.queue_offsets.start <= queue_offset);
        let next_offset = queue_offset.saturating_add(1);
        let previous_run = index
            .checked_sub(1)
            .and_then(|previous| self.runs.get_mut(previous));
        match previous_run {
            Some(run) if run.queue_offsets.contains(&queue_offset) => return false,
            Some(run) if run.queue_offsets.end == queue_offset => {
                run.queue_offsets.end = next_offset;
                run.last_log_offset = record.offset;
                run.end_log_offset = record.end();
            }
            _ => {
                let run = ConsecutiveMessages {
                    queue_offsets: queue_offset..next_offset,
                    first_log_offset: record.offset,
                    last_log_offset: record.offset,
                    end_log_offset: record.end(),
                };
                self.runs.insert(index, run);
            }
        }
        true
    }
}
