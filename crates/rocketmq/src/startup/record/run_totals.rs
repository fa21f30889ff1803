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
use crate::startup::record::entry_digest::{IndexEntryDigest, QueueEntryDigest};
use foldhash::fast::FixedState;
use std::collections::HashMap;
use std::hash::BuildHasher as _;
use std::ops::Range;
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::stripes::RecordTotals;

/// The totals of a run of at least one ordinary record. Log offsets are those that the records
/// store, so callers must compare the first with the run's real offset.
#[derive(Default)]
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
    /// The log ranges of the op records, whose bodies decide transactions.
    pub op_records: Vec<Range<i64>>,
    keys: IndexTotals,
    keys_and_tags: IndexTotals,
    pub queue_entries: QueueEntryDigest,
    pub queues: Vec<QueueTotals>,
}

/// The hashes under which a record is indexed.
#[derive(Clone, Copy)]
pub(crate) struct KeyHashes<'h> {
    /// The hashes of the keys and then that of any tag, in little-endian order.
    pub encoded: &'h [[u8; 4]],
    pub keys: usize,
}

impl KeyHashes<'_> {
    #[inline(always)]
    pub fn iter(self, with_tag: bool) -> impl Iterator<Item = i32> {
        let hashes = self.encoded.iter().map(|bytes| i32::from_le_bytes(*bytes));
        hashes.take(self.keys.saturating_add(with_tag.into()))
    }
}

/// The index entries of a run.
#[derive(Clone, Copy, Default)]
pub(crate) struct IndexTotals {
    pub digest: IndexEntryDigest,
    /// The log offset and the store time of the last message that has an entry.
    pub last_message: Option<(i64, i64)>,
}

impl IndexTotals {
    #[inline]
    fn add(&mut self, record: &DispatchRequest, key_hashes: impl Iterator<Item = i32>) {
        for hash in key_hashes {
            self.digest.add(hash, record.commit_log_offset);
            self.last_message = Some((record.commit_log_offset, record.store_timestamp));
        }
    }
}

/// The messages of one queue in a run.
pub(crate) struct QueueTotals {
    pub topic: Box<[u8]>,
    pub id: i32,
    pub queue_offsets: Range<i64>,
    /// The entry of the last message, without its tag.
    pub last_entry: Unit,
    pub entries: EntrySequenceHash,
}

/// A hash of the log offsets and sizes of consecutive queue entries.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct EntrySequenceHash(u64);

impl EntrySequenceHash {
    #[inline]
    pub fn push(&mut self, entry: Unit) {
        self.0 = FixedState::default().hash_one((self.0, entry.offset, entry.size));
    }
}

impl RunTotals {
    /// Adds up records, each with the bytes that its ranges refer to. Returns `None` unless they
    /// form a run of ordinary records.
    pub fn of<'t>(
        records: impl Iterator<Item = (DispatchRequest, &'t [u8], KeyHashes<'t>)>,
    ) -> Option<Self> {
        /// Growing the table for each run would cost as much as filling it.
        const USUAL_QUEUES: usize = 100;
        let mut run = Self::default();
        let mut indexes = HashMap::with_capacity_and_hasher(USUAL_QUEUES, FixedState::default());
        let mut queues = Vec::with_capacity(USUAL_QUEUES);
        for (record, texts, hashes) in records {
            let topic = record.topic_bytes(texts);
            let index = *indexes
                .entry((topic, record.queue_id))
                .or_insert(queues.len());
            if index == queues.len() {
                queues.push(QueueTotals::before(&record, topic));
            }
            let queue = queues.get_mut(index)?;
            if !is_ordinary(&record, texts)
                || !run.is_continued_by(&record)
                || record.queue_offset != queue.queue_offsets.end
            {
                return None;
            }
            queue.add(&record);
            run.add(&record, texts, hashes);
        }
        run.queues.append(&mut queues);
        (run.messages > 0).then_some(run)
    }

    /// Returns the run's index entries under a version that does or does not index tags.
    pub fn index_entries(&self, with_tags: bool) -> IndexTotals {
        if with_tags {
            self.keys_and_tags
        } else {
            self.keys
        }
    }

    /// Returns the number of messages that have a tag.
    pub fn tags(&self) -> u64 {
        self.keys_and_tags
            .digest
            .count
            .saturating_sub(self.keys.digest.count)
    }

    #[inline]
    fn is_continued_by(&self, record: &DispatchRequest) -> bool {
        self.messages == 0
            || (record.commit_log_offset == self.log_offsets.end
                && record.store_timestamp >= self.last_store_ms)
    }

    #[inline]
    fn add(&mut self, record: &DispatchRequest, texts: &[u8], hashes: KeyHashes<'_>) {
        if self.messages == 0 {
            self.log_offsets.start = record.commit_log_offset;
            self.first_store_ms = record.store_timestamp;
        }
        self.messages = self.messages.saturating_add(1);
        self.log_offsets.end = entry_of(record).end();
        self.last_log_offset = record.commit_log_offset;
        self.last_store_ms = record.store_timestamp;
        self.largest_record = self.largest_record.max(record.msg_size);
        self.keys.add(record, hashes.iter(false));
        self.keys_and_tags.add(record, hashes.iter(true));
        self.queue_entries.add_message(record, texts);
        let topic = record.topic_bytes(texts);
        if topic == topics::SCHEDULE.as_bytes() {
            self.delayed = self.delayed.saturating_add(1);
        } else if topic == topics::OP.as_bytes() {
            self.op_records
                .push(record.commit_log_offset..record.end_offset());
        }
    }
}

impl RecordTotals for RunTotals {
    fn record_bytes(&self) -> u64 {
        self.log_offsets.end.abs_diff(self.log_offsets.start)
    }

    fn memory_bytes(&self) -> u64 {
        let topics = self.queues.iter().map(|queue| queue.topic.len());
        let tables = [
            size_of::<Self>(),
            size_of_val(self.queues.as_slice()),
            size_of_val(self.op_records.as_slice()),
        ];
        u64_of(topics.chain(tables).sum())
    }
}

impl QueueTotals {
    /// Returns the empty totals to which `first` is added.
    fn before(first: &DispatchRequest, topic: &[u8]) -> Self {
        Self {
            topic: topic.into(),
            id: first.queue_id,
            queue_offsets: first.queue_offset..first.queue_offset,
            last_entry: entry_of(first),
            entries: EntrySequenceHash::default(),
        }
    }

    #[inline]
    fn add(&mut self, record: &DispatchRequest) {
        self.queue_offsets.end = record.queue_offset.saturating_add(1);
        self.last_entry = entry_of(record);
        self.entries.push(self.last_entry);
    }
}

#[inline]
fn entry_of(record: &DispatchRequest) -> Unit {
    Unit {
        offset: record.commit_log_offset,
        size: record.msg_size,
        tags_code: 0,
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
