//! Decides which stored form of a delayed, timer, transactional or retried message is exported.
//!
//! Such a message is stored several times with the same `UNIQ_KEY`: first in a staging topic, then under its real topic, and again for
//! each retry. A staged record is exported only if no intact later form exists and the message was neither rolled back nor recalled.

use super::is_intact;
use super::progress::ProgressMeter;
use super::truncation::EarlierLogTruncation;
use crate::decode::num::long_of;
use crate::recovery::Progress;
use crate::rocketmq::analysis::losses::records::{self, Record, RecordDetail, ScanItem};
use crate::rocketmq::format::message::{self, property_value};
use crate::rocketmq::format::topics;
use crate::store::{ReadError, ReadWindow, Store};
use foldhash::quality::FixedState;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::BuildHasher;
use std::ops::Range;

/// What a first pass over the log finds out about delayed, timer, transactional and retried messages, so that each is exported only once.
#[derive(Default)]
pub(super) struct StagedMessages {
    /// The delayed, timer and half messages that have no later copy in the log, by log offset.
    pub last_forms: BTreeMap<i64, StagedMessageStatus>,
    /// The `UNIQ_KEY` hashes of the messages that are stored under a real or retry topic more than once.
    pub repeated: HashSet<u64, FixedState>,
    /// The ranges of the log in which messages are destroyed.
    pub destroyed: Vec<Range<i64>>,
    /// The store time of the newest record.
    pub last_write_ms: i64,
}

/// Whether a transaction op record has ended a message that waits in one of the broker's own topics.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StagedMessageStatus {
    /// The message is delayed, or its transaction is open.
    Pending,
    /// The transaction has ended. It was rolled back, unless its committed copy is destroyed.
    Ended,
}

/// Returns the hash of a record's `UNIQ_KEY`.
pub(super) fn key_hash(record: &Record<'_>) -> Option<u64> {
    property_value(record.properties, "UNIQ_KEY").map(hash)
}

fn hash(key: &[u8]) -> u64 {
    FixedState::default().hash_one(key)
}

/// The state of the log scan that matches delayed, timer and half messages with their later copies.
#[derive(Default)]
struct StagedMessageScanner {
    result: StagedMessages,
    /// The log offset of the latest record of each undelivered delayed, timer or half message, by `UNIQ_KEY` hash.
    waiting: HashMap<u64, i64, FixedState>,
    /// The log offset of each undecided half message, by its queue offset.
    halves: BTreeMap<i64, i64>,
    /// The `UNIQ_KEY` hashes of the delayed, timer and half messages that were delivered to their real topic.
    delivered: HashSet<u64, FixedState>,
}

impl StagedMessages {
    /// Scans the entire log, without message bodies, to match delayed, timer and half messages with their later copies.
    pub fn scan(
        store: &Store,
        truncation: Option<&EarlierLogTruncation>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, ReadError> {
        let mut scan = StagedMessageScanner::default();
        scan.result
            .destroyed
            .extend(truncation.map(|truncation| truncation.offset..truncation.survivors_from));
        let mut meter = ProgressMeter::new(store, progress);
        records::scan_log(store, RecordDetail::Fields, &mut |piece| {
            match piece {
                ScanItem::Record(record)
                    if is_intact(&record) && !message::is_repair_filler(record.stored.sys_flag) =>
                {
                    meter.add(&record);
                    // The records from here on were truncated by an earlier startup. Their op records use the queue offsets from before
                    // that restart, so forget the half messages that were written after it.
                    if let Some(truncation) =
                        truncation.filter(|truncation| truncation.survivors_from == record.offset)
                    {
                        scan.halves.retain(|_, offset| *offset < truncation.offset);
                    }
                    scan.add(store, &record)?;
                }
                ScanItem::Record(record) => scan.result.destroyed.push(record.offset..record.end()),
                ScanItem::Corrupt(range) => scan.result.destroyed.push(range),
            }
            Ok(())
        })?;
        Ok(scan.result)
    }
}

impl StagedMessageScanner {
    fn add(&mut self, store: &Store, record: &Record<'_>) -> Result<(), ReadError> {
        let result = &mut self.result;
        result.last_write_ms = result
            .last_write_ms
            .max(record.store_timestamp.unwrap_or(0));
        let topic = message::decode_text(record.topic.unwrap_or_default());
        if topic == topics::OP {
            return self.apply_transaction_op_record(store, record);
        }
        let is_staged = topics::is_deferred_delivery_topic(&topic);
        if let Some(recalled) = property_value(record.properties, "TIMER_DEL_UNIQKEY") {
            // Since 5.3.2 the key of a recalled timer message is prefixed with its topic and a plus sign.
            let key = recalled
                .rsplit(|byte| *byte == b'+')
                .next()
                .unwrap_or(recalled);
            self.forget_staged_record(hash(key));
            return Ok(());
        }
        let key = key_hash(record);
        let was_staged = key.is_some_and(|key| self.forget_staged_record(key));
        if is_staged && key.is_none_or(|key| !self.delivered.contains(&key) || was_staged) {
            self.result
                .last_forms
                .insert(record.offset, StagedMessageStatus::Pending);
            self.waiting.extend(key.map(|key| (key, record.offset)));
            if topic == topics::HALF {
                self.halves
                    .insert(record.stored.queue_offset, record.offset);
            }
        }
        if let Some(key) = key {
            let real_topic =
                property_value(record.properties, "REAL_TOPIC").map(message::decode_text);
            let is_retry = topics::is_retry_or_dead_letter(
                real_topic
                    .as_deref()
                    .filter(|_| is_staged)
                    .unwrap_or(&topic),
            );
            let is_second_delivery =
                !is_staged && (was_staged || real_topic.is_some()) && !self.delivered.insert(key);
            if is_retry || is_second_delivery {
                self.result.repeated.insert(key);
            }
        }
        Ok(())
    }

    /// Drops the pending delayed, timer or half record with this `UNIQ_KEY` hash. Returns true if there was one.
    fn forget_staged_record(&mut self, key: u64) -> bool {
        let offset = self.waiting.remove(&key);
        offset.is_some_and(|offset| self.result.last_forms.remove(&offset).is_some())
    }

    fn apply_transaction_op_record(
        &mut self,
        store: &Store,
        record: &Record<'_>,
    ) -> Result<(), ReadError> {
        let place = &record.place;
        let Some(file) = store.get(&place.file).filter(|_| !self.halves.is_empty()) else {
            return Ok(());
        };
        let mut window =
            ReadWindow::for_point_reads(&**file).at_most(place.length.saturating_add(8));
        let start = record.offset.saturating_sub(long_of(place.offset));
        let op = records::read_record_at(&mut window, &place.file, start, record.offset)
            .map_err(|error| error.in_file(place.file.as_str()))?;
        for queue_offset in op
            .iter()
            .flat_map(|op| topics::parse_resolved_half_offsets(op.body()))
        {
            let half = self.halves.remove(&queue_offset);
            if let Some(decision) = half.and_then(|offset| self.result.last_forms.get_mut(&offset))
            {
                *decision = StagedMessageStatus::Ended;
            }
        }
        Ok(())
    }
}
