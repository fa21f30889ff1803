//! Checks the consume queues against the log. A message stores its queue and queue offset, and the
//! entry there must point back to it.
//!
//! During the scan of the log, each queue records which entries matched a message
//! ([`CheckedQueue::matched`]; a healthy queue has one range). The remaining entries are examined
//! one by one afterwards. Each is unwritten, a deliberate blank, or points to something that is not
//! its message.

mod unmatched;

use super::{CheckContext, LogMessage};
use crate::contents::extension::{self, ResolvedTagsCode};
use crate::format::consume_queue::{self, UNIT_U64, Unit};
use crate::format::layout::{self, FileRole, Layout, QueueKey};
use crate::format::message::{self, LONG_LEN, Transaction};
use crate::format::{queue_ext, topics};
use crate::former_messages::FormerMessages;
use crate::ids;
use crate::startup::queues::special_queues::RocksDbAndBatchQueues;
use crate::startup::record::check_message::SCHEDULE_TOPIC;
use foldhash::fast::FixedState;
use std::cmp::Ordering;
use std::collections::HashMap;
use std::ops::Range;
use storescope_bytes::decode::num::{java_div, long_len, long_of, pos_of, usize_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Fact, Location, Scope, Severity};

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
    /// The end of the last message that any queue points to, or [`NO_QUEUED_MESSAGE`].
    queued_log_end: i64,
    log_start: i64,
    special_queues: RocksDbAndBatchQueues,
    former: FormerMessages<'s>,
    /// The number of messages of deleted topics, and the location of the first.
    deleted: Option<(u64, Location)>,
}

struct CheckedQueue<'s> {
    key: QueueKey,
    files: Vec<QueueFile<'s>>,
    window: Option<(usize, ReadWindow<'s>)>,
    /// The ranges of entries that matched their message, in the order of the scan.
    matched: Vec<Range<i64>>,
    /// The queue offset of the last message seen for this queue.
    last_queue_offset: Option<i64>,
    lag: Option<QueueLag>,
}

struct QueueFile<'s> {
    path: StorePath,
    /// The byte offset of the file within the queue.
    start: i64,
    data: &'s dyn ReadAt,
}

impl QueueFile<'_> {
    /// Passes the written entries with their queue offsets to `find`, from the last to the first,
    /// and returns its first result.
    fn find_from_end<T>(
        &self,
        find: impl Fn(i64, Unit) -> Option<T>,
    ) -> Result<Option<T>, ReadError> {
        let first_queue_offset = java_div(self.start, long_of(UNIT_U64));
        let written_entries = end_of_data(self.data, 0)?.div_ceil(UNIT_U64);
        let mut end = written_entries.min(self.data.size() / UNIT_U64);
        while end > 0 {
            let start = end.saturating_sub(ENTRIES_PER_READ);
            let mut block = vec![0; usize_of(end.saturating_sub(start).saturating_mul(UNIT_U64))];
            self.data
                .read_exact_at(start.saturating_mul(UNIT_U64), &mut block)?;
            let block_queue_offset = first_queue_offset.saturating_add(long_of(start));
            for (index, bytes) in block.chunks_exact(usize_of(UNIT_U64)).enumerate().rev() {
                let queue_offset = block_queue_offset.saturating_add(long_len(index));
                if let Ok(entry) =
                    consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ())
                    && let Some(result) = find(queue_offset, entry)
                {
                    return Ok(Some(result));
                }
            }
            end = start;
        }
        Ok(None)
    }
}

/// Messages at the end of the log that the queue does not have yet.
struct QueueLag {
    message_count: u64,
    first_log_offset: i64,
    /// Where the first missing entry belongs.
    location: Location,
}

/// The maximum number of ranges in [`CheckedQueue::matched`]. Matches that do not fit are not
/// recorded, so those entries are examined again after the scan.
const MAX_MATCHED_RANGES: usize = 4096;
/// The value of [`QueueChecker::queued_log_end`] if no queue points to a message.
const NO_QUEUED_MESSAGE: i64 = -1;
/// The number of entries in one read when a queue is searched backwards.
const ENTRIES_PER_READ: u64 = 3000;

/// The position of the tags code in a queue entry.
const TAGS_CODE_AT: u64 = 12;
/// The position of the tags code in an entry of a queue extension file.
const EXTENSION_TAGS_CODE_AT: u64 = 2;
const NEVER_WRITTEN: Unit = Unit {
    offset: 0,
    size: 0,
    tags_code: 0,
};

impl<'s> QueueChecker<'s> {
    /// Opens all queues, checks their files for wrong sizes and gaps, and finds how far into the
    /// log they point.
    pub fn open(
        context: &CheckContext<'s>,
        layout: &Layout,
        findings: &mut FindingCollector,
    ) -> Result<Self, ReadError> {
        let log_range = log_range_of_files(context.store, layout);
        let mut checker = Self {
            queues: Vec::new(),
            by_topic: HashMap::default(),
            queued_log_end: NO_QUEUED_MESSAGE,
            log_start: log_range.start,
            special_queues: RocksDbAndBatchQueues::detect(layout, &context.settings),
            former: FormerMessages::new(context.store, context.settings.release)?,
            deleted: None,
        };
        for (path, role) in layout.files() {
            if let FileRole::Queue {
                queue,
                start: Some(start),
            } = role
                && let Some(data) = context.store.get(path)
            {
                checker.add_file(queue, path, *start, &**data);
            }
        }
        for queue in &mut checker.queues {
            queue.files.sort_by_key(|file| file.start);
            queue.check_sizes_and_gaps(context, findings);
            if let Some(message_end) = queue.last_message_end(log_range.end)? {
                checker.queued_log_end = checker.queued_log_end.max(message_end);
            }
        }
        Ok(checker)
    }

    /// Adds a file to its queue, which is created on first use. `start` is the byte offset in the
    /// file's name.
    fn add_file(&mut self, key: &QueueKey, path: &StorePath, start: i64, data: &'s dyn ReadAt) {
        if topics::is_light_queue(&key.topic) {
            return;
        }
        let index = self
            .queue_index(&key.topic, key.id)
            .unwrap_or_else(|| self.add_queue(key.clone(), None));
        if let Some(queue) = self.queues.get_mut(index) {
            queue.files.push(QueueFile {
                path: path.clone(),
                start,
                data,
            });
        }
    }

    /// Adds a queue without files, and returns its index.
    fn add_queue(&mut self, key: QueueKey, last_queue_offset: Option<i64>) -> usize {
        let index = self.queues.len();
        let topic_queues = self.by_topic.entry(key.topic.clone()).or_default();
        topic_queues.push((key.id, index));
        self.queues.push(CheckedQueue {
            key,
            files: Vec::new(),
            window: None,
            matched: Vec::new(),
            last_queue_offset,
            lag: None,
        });
        index
    }

    fn queue_index(&self, topic: &str, queue_id: i32) -> Option<usize> {
        let topic_queues = self.by_topic.get(topic)?;
        let (_, index) = topic_queues.iter().find(|(id, _)| *id == queue_id)?;
        Some(*index)
    }

    /// Returns the end of the last message that any queue points to, or -1 if there is none.
    pub fn queued_log_end(&self) -> i64 {
        self.queued_log_end
    }

    fn queue_of(&mut self, message: &LogMessage<'_>) -> Option<&mut CheckedQueue<'s>> {
        let index = self.queue_index(message.topic, message.request.queue_id)?;
        self.queues.get_mut(index)
    }

    /// Returns whether a message's queue entry points to the message. A matching entry is marked as
    /// matched, ends the queue's lag, and has its tags code checked.
    pub fn match_entry(
        &mut self,
        store: &Store,
        message: &LogMessage<'_>,
        findings: &mut FindingCollector,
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
        let queue_offset = message.request.queue_offset;
        let Some(entry) = queue.read_queue_entry(queue_offset, queue_count)? else {
            return Ok(QueueEntryPresence::No);
        };
        if !queue.entry_points_to(entry, message) {
            return Ok(QueueEntryPresence::No);
        }
        queue.mark_matched(queue_offset);
        // This message has an entry, so the queue is not lagging. Earlier missing entries are a gap
        // in the queue, and are reported after the log scan.
        queue.lag = None;
        queue.check_tags_code(store, message, entry, findings)?;
        Ok(QueueEntryPresence::Yes)
    }

    /// Counts a message without an entry if its topic was deleted. Returns true in that case.
    pub fn count_if_deleted(&mut self, message: &LogMessage<'_>) -> Result<bool, ReadError> {
        let stored_ms = Some(message.request.store_timestamp);
        let is_deleted = self
            .former
            .is_deleted(message.topic, message.offset, stored_ms)?;
        if is_deleted {
            let (count, _) = self.deleted.get_or_insert_with(|| (0, message.location()));
            *count = count.saturating_add(1);
        }
        Ok(is_deleted)
    }

    /// Checks a message that is part of the log for a missing queue, a jump in queue offsets or a
    /// missing entry.
    pub fn check_queue_position(
        &mut self,
        message: &LogMessage<'_>,
        entry: QueueEntryPresence,
        findings: &mut FindingCollector,
    ) {
        if !transaction_state_allows_queueing(message.request.sys_flag)
            || self.special_queues.contains(message.topic)
            || message::is_inner_batch(message.request.sys_flag)
        {
            return;
        }
        let Some(queue) = self.queue_of(message) else {
            findings.add(
                ids::QUEUE_MISSING,
                Severity::Warning,
                message.location(),
                facts! { queue = message.queue_label_fact(), offset = message.offset },
            );
            // Register the missing queue as an empty one, so that its later messages do not repeat
            // the finding.
            let key = QueueKey {
                topic: message.topic.to_owned(),
                id: message.request.queue_id,
            };
            self.add_queue(key, Some(message.request.queue_offset));
            return;
        };
        queue.check_offset_sequence(message, findings);
        if entry != QueueEntryPresence::Yes {
            queue.note_missing_entry(message, findings);
        }
    }

    /// Reports lagging queues and unmatched entries. It must be called after the scan of the log.
    pub fn finish(
        &mut self,
        context: &mut CheckContext<'s>,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        if let Some((count, place)) = self.deleted.take() {
            let facts = facts! { messages = count };
            findings.add_with_origin(ids::TOPICS_DELETED, Severity::Info, place, facts, true);
        }
        let (start, end) = (self.log_start, log_end_of_files(context));
        let queue_count = self.queues.len();
        for queue in &mut self.queues {
            if let Some(lag) = &queue.lag {
                findings.about(Scope::queue(queue.key.label())).add(
                    ids::QUEUE_BEHIND,
                    Severity::Warning,
                    lag.location.clone(),
                    facts! {
                        queue = Fact::queue(queue.key.label()),
                        messages = lag.message_count,
                        first = lag.first_log_offset,
                    },
                );
            }
            queue.check_unmatched_entries(context, start..end, queue_count, findings)?;
        }
        Ok(())
    }
}

/// Returns the log offsets that the log files in `layout` span, or `0..0` if there are none.
fn log_range_of_files(store: &Store, layout: &Layout) -> Range<i64> {
    let mut log_start = i64::MAX;
    let mut log_end = 0;
    for (path, role) in layout.files() {
        if let FileRole::CommitLog { start: Some(start) } = role
            && let Some(data) = store.get(path)
        {
            log_start = log_start.min(*start);
            log_end = log_end.max(start.saturating_add(long_of(data.size())));
        }
    }
    if log_start == i64::MAX {
        0..log_end
    } else {
        log_start..log_end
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

/// Returns the location of the `long` that begins `position` bytes into `entry`.
fn long_field_location(entry: &Location, position: u64) -> Location {
    Location::before(&entry.file, entry.offset.saturating_add(position), LONG_LEN)
}

impl<'s> CheckedQueue<'s> {
    /// Reports a message whose queue offset does not follow that of the queue's previous message.
    fn check_offset_sequence(&mut self, message: &LogMessage<'_>, findings: &mut FindingCollector) {
        let queue_offset = message.request.queue_offset;
        let Some(previous) = self.last_queue_offset.replace(queue_offset) else {
            return;
        };
        let expected = previous.saturating_add(1);
        let id = match queue_offset.cmp(&expected) {
            Ordering::Equal => return,
            Ordering::Greater => ids::QUEUE_OFFSET_GAP,
            Ordering::Less => ids::QUEUE_OFFSET_BACK,
        };
        findings.add(
            id,
            Severity::Warning,
            message.field_location(message::QUEUE_OFFSET_AT, LONG_LEN),
            facts! {
                queue = message.queue_label_fact(),
                offset = message.offset,
                expected = expected,
                found = queue_offset,
            },
        );
    }

    /// Returns true if `entry`, which is at the message's queue offset, points to the message.
    #[inline]
    fn entry_points_to(&self, entry: Unit, message: &LogMessage<'_>) -> bool {
        let request = message.request;
        // Also accept an entry that points to the record's stored `physicalOffset` instead of its
        // real offset. The entry must be unmatched so far, or a leftover copy of a message would
        // match the entry of the original.
        let points_to_stored_offset = entry.offset == request.commit_log_offset
            && self
                .matched
                .last()
                .is_none_or(|range| range.end <= request.queue_offset);
        entry.size == request.msg_size
            && (entry.offset == message.offset || points_to_stored_offset)
    }

    /// Handles a message without a queue entry. It is reported if it precedes the queue's first
    /// file, and counts as lag if it follows the last matched entry.
    fn note_missing_entry(&mut self, message: &LogMessage<'_>, findings: &mut FindingCollector) {
        let (Some(first_file), Some(last_file)) = (self.files.first(), self.files.last()) else {
            // A queue without files has already been reported as missing.
            return;
        };
        let queue_offset = message.request.queue_offset;
        if queue_offset.saturating_mul(long_of(UNIT_U64)) < first_file.start {
            findings.about(Scope::queue(self.key.label())).add(
                ids::QUEUE_FRONT_MISSING,
                Severity::Warning,
                message.location(),
                facts! {
                    queue = message.queue_label_fact(),
                    offset = message.offset,
                    number = queue_offset,
                },
            );
            return;
        }
        if queue_offset < self.end_of_last_match() {
            // The entries in a gap are examined after the scan of the log.
            return;
        }
        if let Some(lag) = &mut self.lag {
            lag.message_count = lag.message_count.saturating_add(1);
            return;
        }
        let location = match self.entry_location(self.end_of_last_match()) {
            Some(entry) => Location::before(&entry.file, entry.offset, 0),
            None => Location::before(&last_file.path, last_file.data.size(), 0),
        };
        self.lag = Some(QueueLag {
            message_count: 1,
            first_log_offset: message.offset,
            location,
        });
    }

    /// Reports files of the wrong size, and files that do not begin where the previous one should
    /// end.
    fn check_sizes_and_gaps(&self, context: &CheckContext<'_>, findings: &mut FindingCollector) {
        let expected_size = i64::from(context.settings.mapped_file_size_consume_queue);
        for (index, file) in self.files.iter().enumerate() {
            let size = file.data.size();
            if size != pos_of(expected_size) {
                findings.add(
                    ids::QUEUE_LENGTH,
                    Severity::Error,
                    Location::whole(&file.path, size),
                    facts! { path = &file.path, found = size, expected = expected_size },
                );
            }
            let end = file.start.saturating_add(expected_size);
            let next = self.files.get(index.saturating_add(1));
            if let Some(next) = next.filter(|next| next.start != end) {
                findings.about(Scope::queue(self.key.label())).add(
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
    fn file_and_position_of(&self, queue_offset: i64) -> Option<(usize, u64)> {
        let byte_offset = queue_offset.checked_mul(long_of(UNIT_U64))?;
        let index = self
            .files
            .partition_point(|file| file.start <= byte_offset)
            .checked_sub(1)?;
        let file = self.files.get(index)?;
        let position = pos_of(byte_offset.saturating_sub(file.start));
        (position.saturating_add(UNIT_U64) <= file.data.size()).then_some((index, position))
    }

    fn read_queue_entry(
        &mut self,
        queue_offset: i64,
        queue_count: usize,
    ) -> Result<Option<Unit>, ReadError> {
        let Some((index, position)) = self.file_and_position_of(queue_offset) else {
            return Ok(None);
        };
        let Some(file) = self.files.get(index) else {
            return Ok(None);
        };
        let data = file.data;
        let window = match &mut self.window {
            Some((open_index, window)) if *open_index == index => window,
            slot => {
                let fresh = ReadWindow::with_share_of_memory_budget(data, queue_count);
                &mut slot.insert((index, fresh)).1
            }
        };
        let bytes = window
            .bytes_at(position, usize_of(UNIT_U64))
            .map_err(|error| error.in_file(file.path.as_str()))?;
        Ok(consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok())
    }

    fn entry_location(&self, queue_offset: i64) -> Option<Location> {
        let (index, position) = self.file_and_position_of(queue_offset)?;
        let file = self.files.get(index)?;
        Some(Location::before(&file.path, position, UNIT_U64))
    }

    fn mark_matched(&mut self, queue_offset: i64) {
        let next = queue_offset.saturating_add(1);
        if let Some(range) = self.matched.last_mut()
            && range.end == queue_offset
        {
            range.end = next;
        } else if self.matched.len() < MAX_MATCHED_RANGES {
            self.matched.push(queue_offset..next);
        }
    }

    /// Checks an entry's tags code, which the broker uses to filter for a consumer before it reads
    /// the message.
    fn check_tags_code(
        &self,
        store: &Store,
        message: &LogMessage<'_>,
        entry: Unit,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let request = message.request;
        let tags_hash = request.properties(message.texts).tags_code();
        // The tags code of a delayed message is its delivery time.
        let expected = request.deliver_at.unwrap_or(tags_hash);
        // A tags code may instead be the address of an entry in the queue's extension file.
        let extension_offset = queue_ext::extension_offset_from_tags_code(entry.tags_code);
        if message.is_contradicted || entry.tags_code == expected && extension_offset.is_none() {
            return Ok(());
        }
        let resolved = extension::resolve_tags_code(store, &self.key.label(), entry.tags_code)?;
        if resolved.tags_code() != Some(expected) {
            self.report_wrong_tags_code(request.queue_offset, resolved, expected, findings);
        }
        Ok(())
    }

    /// Reports that the tags code of the entry at `queue_offset` does not resolve to `expected`.
    /// The finding points to the field that holds the wrong value.
    fn report_wrong_tags_code(
        &self,
        queue_offset: i64,
        resolved: ResolvedTagsCode,
        expected: i64,
        findings: &mut FindingCollector,
    ) {
        let Some(entry_location) = self.entry_location(queue_offset) else {
            return;
        };
        let queue_field = long_field_location(&entry_location, TAGS_CODE_AT);
        let (id, location, details) = match resolved {
            ResolvedTagsCode::Plain(code) => (
                self.wrong_tags_code_id(),
                queue_field,
                facts! { found = code, expected = expected },
            ),
            ResolvedTagsCode::InExtension { code, location } => (
                self.wrong_tags_code_id(),
                long_field_location(&location, EXTENSION_TAGS_CODE_AT),
                facts! { found = code, expected = expected },
            ),
            ResolvedTagsCode::Missing { offset } => (
                ids::UNIT_NO_EXTENSION,
                queue_field,
                facts! { offset = offset },
            ),
        };
        let mut facts = facts! { queue = Fact::queue(self.key.label()), number = queue_offset };
        facts.extend(details);
        findings.add(id, Severity::Warning, location, facts);
    }

    /// Returns the id of the finding about a wrong tags code in this queue.
    fn wrong_tags_code_id(&self) -> &'static str {
        if self.key.topic == SCHEDULE_TOPIC {
            ids::UNIT_DELIVER_TIME
        } else {
            ids::UNIT_TAGS
        }
    }

    /// Returns the queue offset after the last entry that matched a message, or 0 if none did.
    fn end_of_last_match(&self) -> i64 {
        self.matched.last().map_or(0, |range| range.end)
    }

    /// Returns the log offset at which the message of the last plausible entry ends.
    fn last_message_end(&self, log_end: i64) -> Result<Option<i64>, ReadError> {
        self.find_from_end(|_, entry| {
            let is_plausible = entry.is_valid() && entry.end() <= log_end;
            (is_plausible && entry != Unit::BLANK).then(|| entry.end())
        })
    }

    /// Returns one more than the number of the last entry that is not all zeros.
    fn end_of_written_entries(&self) -> Result<i64, ReadError> {
        let last = self.find_from_end(|queue_offset, entry| {
            (entry != NEVER_WRITTEN).then_some(queue_offset)
        })?;
        Ok(last.map_or(0, |last| last.saturating_add(1)))
    }

    /// Searches the entries backwards, and returns the first result of `find`. The trailing zeros
    /// of each file are skipped.
    fn find_from_end<T>(
        &self,
        find: impl Fn(i64, Unit) -> Option<T>,
    ) -> Result<Option<T>, ReadError> {
        for file in self.files.iter().rev() {
            let result = file
                .find_from_end(&find)
                .map_err(|error| error.in_file(file.path.as_str()))?;
            if result.is_some() {
                return Ok(result);
            }
        }
        Ok(None)
    }

    /// Returns the end of the matched range that contains an entry. The ranges must be sorted.
    fn matched_range_end(&self, queue_offset: i64) -> Option<i64> {
        let index = self
            .matched
            .partition_point(|range| range.start <= queue_offset)
            .checked_sub(1)?;
        let range = self.matched.get(index)?;
        (queue_offset < range.end).then_some(range.end)
    }
}
