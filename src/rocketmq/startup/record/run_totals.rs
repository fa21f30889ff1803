//! Adds up a run of ordinary records, so that a trial need not visit each of them.
//!
//! A record is ordinary if every version accepts it, queues it and indexes it in the same way. In a
//! run, log offsets and each queue's offsets are consecutive, and store times never fall. Totals
//! are only a shortcut: a caller that cannot decide from them visits the records.

use super::check_message::MAX_BUFFERED_RECORD;
use super::dispatch_request::{DispatchRequest, KeyCount, belongs_to_a_queue};
use crate::decode::num::u64_of;
use crate::rocketmq::format::consume_queue::Unit;
use crate::rocketmq::format::message::{self, MessageVersion};
use crate::rocketmq::format::topics;
use crate::rocketmq::startup::record::entry_digest::QueueEntryDigest;
use crate::store::stripes::RecordTotals;
use foldhash::fast::FixedState;
use std::collections::HashMap;
use std::hash::BuildHasher as _;
use std::ops::Range;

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
    /// The number of unique ids and keys. Every record has at least one.
    pub keys: u64,
    pub tags: u64,
    pub queue_entries: QueueEntryDigest,
    pub queues: Vec<QueueTotals>,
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
    pub fn of<'t>(records: impl Iterator<Item = (DispatchRequest, &'t [u8])>) -> Option<Self> {
        let mut run = Self::default();
        let mut queues = HashMap::with_hasher(FixedState::default());
        for (record, texts) in records {
            let key_count = record.key_count.filter(|count| count.keys > 0)?;
            let topic = record.topic_bytes(texts);
            let queue = queues
                .entry((topic, record.queue_id))
                .or_insert_with(|| QueueTotals::before(&record, topic));
            if !is_ordinary(&record, texts)
                || !run.is_continued_by(&record)
                || record.queue_offset != queue.queue_offsets.end
            {
                return None;
            }
            queue.add(&record);
            run.add(&record, texts, key_count);
        }
        run.queues = queues.into_values().collect();
        (run.messages > 0).then_some(run)
    }

    #[inline]
    fn is_continued_by(&self, record: &DispatchRequest) -> bool {
        self.messages == 0
            || (record.commit_log_offset == self.log_offsets.end
                && record.store_timestamp >= self.last_store_ms)
    }

    #[inline]
    fn add(&mut self, record: &DispatchRequest, texts: &[u8], key_count: KeyCount) {
        if self.messages == 0 {
            self.log_offsets.start = record.commit_log_offset;
            self.first_store_ms = record.store_timestamp;
        }
        self.messages = self.messages.saturating_add(1);
        self.log_offsets.end = entry_of(record).end();
        self.last_log_offset = record.commit_log_offset;
        self.last_store_ms = record.store_timestamp;
        self.largest_record = self.largest_record.max(record.msg_size);
        self.keys = self.keys.saturating_add(u64_of(key_count.keys));
        self.tags = self.tags.saturating_add(key_count.has_tag.into());
        self.queue_entries.add_message(record, texts);
    }
}

impl RecordTotals for RunTotals {
    fn record_bytes(&self) -> u64 {
        self.log_offsets.end.abs_diff(self.log_offsets.start)
    }

    fn memory_bytes(&self) -> u64 {
        let topics = self.queues.iter().map(|queue| queue.topic.len());
        let tables = [size_of::<Self>(), size_of_val(self.queues.as_slice())];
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
        && topic != topics::SCHEDULE.as_bytes()
        && topic != topics::OP.as_bytes()
        && record.property_bytes(texts).last() != Some(&0)
        && record.msg_size <= MAX_BUFFERED_RECORD
        && record.store_timestamp > 0
        && PLAUSIBLE_OFFSETS.contains(&record.commit_log_offset)
        && PLAUSIBLE_OFFSETS.contains(&record.queue_offset)
}
