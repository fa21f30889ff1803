//! Adds up a run of ordinary records, so that a scan need not visit each of them.
//!
//! A record is ordinary if every version accepts it, queues it and indexes it in the same way. In a
//! run, log offsets and each queue's offsets are consecutive, and store times never fall. Totals
//! are only a shortcut: a caller that cannot decide from them visits the records.

use super::check_message::MAX_BUFFERED_RECORD;
use super::dispatch_request::{DispatchRequest, belongs_to_a_queue};
use crate::format::consume_queue::Unit;
use crate::format::message::{self, MessageVersion};
use crate::format::topics;
use crate::startup::record::entry_digest::{
    EntryContentDigest, IndexEntryDigest, QueueEntryDigest,
};
use foldhash::fast::FixedState;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::HashMap;
use std::ops::Range;
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{FileMemo, RecordedNotes};

/// The totals of a run of at least one ordinary record. Log offsets are those that the records
/// store, so callers must compare the first with the run's real offset.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct RunTotals {
    pub messages: u64,
    pub log_offsets: Range<i64>,
    /// The log offset at which the last record starts.
    pub last_log_offset: i64,
    pub first_store_ms: i64,
    pub last_store_ms: i64,
    pub largest_record: i32,
    /// The number of messages in the schedule topic. Each has a positive delay level.
    pub delayed: u64,
    keys: IndexTotals,
    tags: IndexTotals,
    pub queue_entries: QueueEntryDigest,
    pub queues: Vec<QueueTotals>,
    /// The summaries of the records that are not plain; see [`OrdinaryRecord::staged_summary`].
    #[serde(skip)]
    pub staged: RunNotes,
    #[serde(skip)]
    key_hashes: RunNotes,
    #[serde(skip)]
    tag_hashes: RunNotes,
}

/// Bytes that grow with a run's records, and that the cache may therefore move out of memory.
#[derive(Clone)]
pub(crate) enum RunNotes {
    Own(Vec<u8>),
    /// `None` if the cache had no room.
    Cached(Option<RecordedNotes>),
}

impl Default for RunNotes {
    fn default() -> Self {
        Self::Own(Vec::new())
    }
}

impl RunNotes {
    pub fn bytes(&self) -> Option<Cow<'_, [u8]>> {
        match self {
            Self::Own(bytes) => Some(bytes.into()),
            Self::Cached(notes) => Some(notes.as_ref()?.to_vec()?.into()),
        }
    }

    #[inline(always)]
    fn extend(&mut self, more: &[u8]) {
        if let Self::Own(bytes) = self {
            bytes.extend_from_slice(more);
        }
    }

    fn append(&mut self, other: &Self) {
        match other.bytes() {
            Some(more) => self.extend(&more),
            None => *self = Self::Cached(None),
        }
    }

    fn move_to(&mut self, memo: &FileMemo) {
        if let Self::Own(bytes) = self
            && !bytes.is_empty()
        {
            *self = Self::Cached(memo.keep(bytes));
        }
    }
}

/// What a run needs to know about one of its records.
pub(crate) struct OrdinaryRecord<'s> {
    pub fields: DispatchRequest,
    /// The bytes that the ranges of `fields` refer to.
    pub texts: &'s [u8],
    pub hashes: KeyHashes<'s>,
    pub tags_code: i64,
    /// The record's summary if it is the broker's own, a retry, or a later form of a delayed, timer
    /// or half message. It is empty for a plain message, on which no other record depends.
    pub staged_summary: &'s [u8],
}

/// The hashes under which a record is indexed.
#[derive(Clone, Copy)]
pub(crate) struct KeyHashes<'h> {
    /// The hashes of the keys and then that of any tag, in little-endian order.
    pub encoded: &'h [[u8; 4]],
    pub keys: usize,
}

/// The index entries of a run.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct IndexTotals {
    pub digest: IndexEntryDigest,
    /// The log offset and the store time of the last message that has an entry.
    pub last_message: Option<(i64, i64)>,
}

impl IndexTotals {
    #[inline]
    fn add(&mut self, record: &DispatchRequest, key_hashes: &[[u8; 4]]) {
        for hash in key_hashes {
            self.digest
                .add(i32::from_le_bytes(*hash), record.commit_log_offset);
            self.last_message = Some((record.commit_log_offset, record.store_timestamp));
        }
    }

    fn merge(&mut self, other: Self) {
        self.digest.merge(other.digest);
        self.last_message = self.last_message.max(other.last_message);
    }
}

/// The messages of one queue in a run.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct QueueTotals {
    pub topic: Box<[u8]>,
    pub id: i32,
    pub queue_offsets: Range<i64>,
    pub first: QueuedMessage,
    pub last: QueuedMessage,
    pub entries: EntryContentDigest,
}

/// The queue entry of a message, and its store time.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct QueuedMessage {
    pub entry: Unit,
    pub store_ms: i64,
}

impl RunTotals {
    /// Adds up records. Returns `None` unless they form a run of ordinary records.
    pub fn of<'s>(records: impl Iterator<Item = OrdinaryRecord<'s>>) -> Option<Self> {
        /// Growing the table for each run would cost as much as filling it.
        const USUAL_QUEUES: usize = 100;
        let mut run = Self::default();
        run.queues.reserve(USUAL_QUEUES);
        // The digests of the entries already rely on the hashes of queues being different.
        let mut indexes = HashMap::with_capacity_and_hasher(USUAL_QUEUES, FixedState::default());
        for record in records {
            let (fields, message) = (&record.fields, record.queued_message());
            let topic = fields.topic_bytes(record.texts);
            let hash = QueueEntryDigest::queue_hash(topic, fields.queue_id);
            let index = *indexes.entry(hash).or_insert(run.queues.len());
            if index == run.queues.len() {
                run.queues.push(QueueTotals {
                    topic: topic.into(),
                    id: fields.queue_id,
                    queue_offsets: fields.queue_offset..fields.queue_offset,
                    first: message,
                    last: message,
                    entries: EntryContentDigest::default(),
                });
            }
            let follows = run.is_continued_at(fields.commit_log_offset, fields.store_timestamp);
            let queue = run.queues.get_mut(index)?;
            if !is_ordinary(fields, record.texts)
                || !follows
                || fields.queue_offset != queue.queue_offsets.end
            {
                return None;
            }
            queue.queue_offsets.end = fields.queue_offset.saturating_add(1);
            queue.last = message;
            queue.entries.add(fields.queue_offset, message.entry);
            (run.queue_entries).add(hash, fields.queue_offset, fields.commit_log_offset);
            run.add(&record);
        }
        (run.messages > 0).then_some(run)
    }

    /// Appends the totals as bytes, in which a worker can pass them on.
    pub fn encode(&self, output: &mut Vec<u8>) -> Option<()> {
        let [staged, keys, tags] =
            [&self.staged, &self.key_hashes, &self.tag_hashes].map(RunNotes::bytes);
        let notes = [staged?, keys?, tags?];
        let lens = notes.each_ref().map(|bytes| bytes.len());
        output.reserve(
            lens.iter()
                .sum::<usize>()
                .saturating_add(size_of_val(self.queues.as_slice())),
        );
        rmp_serde::encode::write(output, &(self, lens)).ok()?;
        notes
            .iter()
            .for_each(|bytes| output.extend_from_slice(bytes));
        Some(())
    }

    /// Reverses [`Self::encode`].
    pub fn decode(mut bytes: &[u8]) -> Option<Self> {
        let (mut run, lens): (Self, [usize; 3]) = rmp_serde::from_read(&mut bytes).ok()?;
        let all = [&mut run.staged, &mut run.key_hashes, &mut run.tag_hashes];
        for (notes, len) in all.into_iter().zip(lens) {
            notes.extend(bytes.split_off(..len)?);
        }
        Some(run)
    }

    /// Adds the run that follows this one and returns true, unless the two do not form one run.
    pub fn try_append(&mut self, next: &Self) -> bool {
        let own = self.queues.iter().enumerate();
        let indexes: HashMap<_, _, FixedState> =
            own.map(|(at, it)| ((&*it.topic, it.id), at)).collect();
        let index_of = |queue: &QueueTotals| indexes.get(&(&*queue.topic, queue.id)).copied();
        let indexes = Vec::from_iter(next.queues.iter().map(index_of));
        let continues_queues = next.queues.iter().zip(&indexes).all(|(later, index)| {
            let own = index.and_then(|index| self.queues.get(index));
            own.is_none_or(|own| own.queue_offsets.end == later.queue_offsets.start)
        });
        if !continues_queues || !self.is_continued_at(next.log_offsets.start, next.first_store_ms) {
            return false;
        }
        for (later, index) in next.queues.iter().zip(indexes) {
            match index.and_then(|index| self.queues.get_mut(index)) {
                Some(own) => {
                    own.queue_offsets.end = later.queue_offsets.end;
                    own.last = later.last;
                    own.entries.merge(later.entries);
                }
                None => self.queues.push(later.clone()),
            }
        }
        self.messages = self.messages.saturating_add(next.messages);
        self.log_offsets.end = next.log_offsets.end;
        self.last_log_offset = next.last_log_offset;
        self.last_store_ms = next.last_store_ms;
        self.largest_record = self.largest_record.max(next.largest_record);
        self.delayed = self.delayed.saturating_add(next.delayed);
        self.keys.merge(next.keys);
        self.tags.merge(next.tags);
        self.queue_entries.merge(next.queue_entries);
        self.staged.append(&next.staged);
        self.key_hashes.append(&next.key_hashes);
        self.tag_hashes.append(&next.tag_hashes);
        true
    }

    /// Hands all that grows with the number of records to the cache.
    pub fn move_notes_to(&mut self, memo: &FileMemo) {
        self.queues.shrink_to_fit();
        for notes in [&mut self.staged, &mut self.key_hashes, &mut self.tag_hashes] {
            notes.move_to(memo);
        }
    }

    /// Returns the length of the records in their file.
    pub fn record_bytes(&self) -> u64 {
        self.log_offsets.end.abs_diff(self.log_offsets.start)
    }

    /// Returns about how much memory the totals take, without their notes.
    pub fn memory_bytes(&self) -> u64 {
        let topics = self.queues.iter().map(|queue| queue.topic.len());
        let tables = [size_of::<Self>(), size_of_val(self.queues.as_slice())];
        u64_of(topics.chain(tables).sum())
    }

    /// Returns the run's index entries under a version that does or does not index tags.
    pub fn index_entries(&self, with_tags: bool) -> IndexTotals {
        let mut totals = self.keys;
        if with_tags {
            totals.merge(self.tags);
        }
        totals
    }

    /// Returns the hashes of those entries in any order, unless the cache had no room for them.
    pub fn index_hashes(&self, with_tags: bool) -> Option<Vec<i32>> {
        let mut hashes = Vec::new();
        for notes in [&self.key_hashes]
            .into_iter()
            .chain(with_tags.then_some(&self.tag_hashes))
        {
            hashes.extend(
                notes
                    .bytes()?
                    .as_chunks()
                    .0
                    .iter()
                    .copied()
                    .map(i32::from_le_bytes),
            );
        }
        Some(hashes)
    }

    /// Returns the number of messages that have a tag.
    pub fn tags(&self) -> u64 {
        self.tags.digest.count
    }

    #[inline]
    fn is_continued_at(&self, log_offset: i64, store_ms: i64) -> bool {
        self.messages == 0 || (log_offset == self.log_offsets.end && store_ms >= self.last_store_ms)
    }

    #[inline(always)]
    fn add(&mut self, record: &OrdinaryRecord<'_>) {
        let fields = &record.fields;
        if self.messages == 0 {
            self.log_offsets.start = fields.commit_log_offset;
            self.first_store_ms = fields.store_timestamp;
        }
        self.messages = self.messages.saturating_add(1);
        self.log_offsets.end = fields.end_offset();
        self.last_log_offset = fields.commit_log_offset;
        self.last_store_ms = fields.store_timestamp;
        self.largest_record = self.largest_record.max(fields.msg_size);
        let KeyHashes { encoded, keys } = record.hashes;
        let (keys, tag) = encoded.split_at_checked(keys).unwrap_or_default();
        self.keys.add(fields, keys);
        self.tags.add(fields, tag);
        // Copying a hash of a known length needs no call.
        keys.iter().for_each(|hash| self.key_hashes.extend(hash));
        tag.iter().for_each(|hash| self.tag_hashes.extend(hash));
        if !record.staged_summary.is_empty() {
            self.staged.extend(record.staged_summary);
            let is_delayed = fields.topic_bytes(record.texts) == topics::SCHEDULE.as_bytes();
            self.delayed = self.delayed.saturating_add(is_delayed.into());
        }
    }
}

impl OrdinaryRecord<'_> {
    #[inline]
    fn queued_message(&self) -> QueuedMessage {
        QueuedMessage {
            entry: Unit {
                offset: self.fields.commit_log_offset,
                size: self.fields.msg_size,
                tags_code: self.tags_code,
            },
            store_ms: self.fields.store_timestamp,
        }
    }
}

/// Returns true if no version, and no search for losses, has a special case for the record.
#[inline]
fn is_ordinary(record: &DispatchRequest, texts: &[u8]) -> bool {
    /// Sums of such offsets cannot overflow.
    const PLAUSIBLE_OFFSETS: Range<i64> = 0..1 << 62;
    let topic = record.topic_bytes(texts);
    record.version == MessageVersion::V1
        && !message::has_v6_host(record.sys_flag)
        && !message::is_repair_filler(record.sys_flag)
        && belongs_to_a_queue(record)
        && record.key_count.is_some()
        && (topic != topics::SCHEDULE.as_bytes() || has_positive_delay_level(record, texts))
        && record.property_bytes(texts).last() != Some(&0)
        && record.msg_size <= MAX_BUFFERED_RECORD
        && record.store_timestamp > 0
        && PLAUSIBLE_OFFSETS.contains(&record.commit_log_offset)
        && PLAUSIBLE_OFFSETS.contains(&record.queue_offset)
}

/// Returns true if every version reads a delay level above zero. A number has no separator, so it
/// does not matter whether a version splits values.
fn has_positive_delay_level(record: &DispatchRequest, texts: &[u8]) -> bool {
    let text = record.properties(texts).delay.map(message::decode_text);
    text.and_then(|text| java::parse_int(&text))
        .is_some_and(|level| level > 0)
}
