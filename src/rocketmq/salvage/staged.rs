//! Decides which stored form of a delayed, timer, transactional or retried message is exported.
//!
//! Such a message is stored several times: first in a staging topic, then under its real topic, and
//! again for each retry. A staged record is exported only if no intact later form exists and the
//! message was neither rolled back nor recalled.

use super::is_intact;
use super::progress::ProgressMeter;
use super::truncation::EarlierLogTruncation;
use crate::decode::num::long_of;
use crate::recovery::Progress;
use crate::rocketmq::analysis::losses::identity::{MessageForm, WaitingMessages};
use crate::rocketmq::analysis::losses::records::{self, Record, RecordDetail, ScanItem};
use crate::rocketmq::format::message;
use crate::rocketmq::format::topics;
use crate::store::{ReadError, ReadWindow, Store};
use foldhash::quality::FixedState;
use std::collections::{BTreeMap, HashSet};
use std::ops::Range;

/// What a first pass over the log finds out about delayed, timer, transactional and retried
/// messages, so that each is exported only once.
#[derive(Default)]
pub(super) struct StagedMessages {
    /// The delayed, timer and half messages that have no later copy in the log, by log offset.
    pub last_forms: BTreeMap<i64, StagedMessageStatus>,
    /// The [`MessageForm::id`] of each message that is stored under a real or retry topic more than
    /// once.
    pub repeated: HashSet<u64, FixedState>,
    /// The log offsets of the records with which the broker delivered a staged message for a second
    /// time.
    pub redeliveries: HashSet<i64, FixedState>,
    /// The ranges of the log in which messages are destroyed.
    pub destroyed: Vec<Range<i64>>,
    /// The store time of the newest record.
    pub last_write_ms: i64,
}

/// Whether a transaction op record has ended a message that waits in one of the broker's own
/// topics.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StagedMessageStatus {
    /// The message is delayed, or its transaction is open.
    Pending,
    /// The transaction has ended. It was rolled back, unless its committed copy is destroyed.
    Ended,
}

/// The state of the log scan that matches delayed, timer and half messages with their later copies.
#[derive(Default)]
struct StagedMessageScanner {
    result: StagedMessages,
    /// The log offset of the latest record of each undelivered delayed, timer or half message.
    waiting: WaitingMessages<i64>,
    /// The log offset of each undecided half message, by its queue offset.
    halves: BTreeMap<i64, i64>,
    /// The identities of the delayed, timer and half messages that were delivered to their real
    /// topic.
    delivered: HashSet<u64, FixedState>,
}

impl StagedMessages {
    /// Scans the entire log, without message bodies, to match delayed, timer and half messages with
    /// their later copies.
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
                    // The records from here on were truncated by an earlier startup. Their op
                    // records use the queue offsets from before that restart, so forget the half
                    // messages that were written after it.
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
        if let Some(recalled) = self.waiting.take_recalled(record) {
            for offset in recalled {
                self.result.last_forms.remove(&offset);
            }
            return Ok(());
        }
        let form = MessageForm::of(record);
        let earlier = form.and_then(|form| self.waiting.take_predecessor(&form));
        if let Some(offset) = earlier {
            self.result.last_forms.remove(&offset);
        }
        // After a crash the broker repeats its last steps, so it can copy a staged message that it
        // has already delivered.
        let is_repeated_step = form.is_some_and(|form| {
            form.is_broker_copy
                && earlier.is_none()
                && self.delivered.contains(&form.id_in_destination())
        });
        if is_staged && !is_repeated_step {
            self.result
                .last_forms
                .insert(record.offset, StagedMessageStatus::Pending);
            if let Some(form) = form {
                self.waiting.insert(form, record.offset, record.offset);
            }
            if topic == topics::HALF {
                self.halves
                    .insert(record.stored.queue_offset, record.offset);
            }
        }
        let Some(form) = form else { return Ok(()) };
        if !is_staged && form.is_broker_copy && !topics::is_internal(&topic) {
            self.delivered.insert(form.id_in_destination());
        }
        let is_redelivery = is_repeated_step && !is_staged;
        if is_redelivery {
            self.result.redeliveries.insert(record.offset);
        }
        if form.is_retry || is_redelivery {
            self.result.repeated.insert(form.id());
        }
        Ok(())
    }

    /// Marks the half messages that an op record commits or rolls back as ended.
    fn apply_transaction_op_record(
        &mut self,
        store: &Store,
        record: &Record<'_>,
    ) -> Result<(), ReadError> {
        let place = &record.place;
        if self.halves.is_empty() {
            return Ok(());
        }
        let Some(file) = store.get(&place.file) else {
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
