//! Decides which stored form of a delayed, timer, transactional or retried message is exported.
//!
//! Such a message is stored several times: first in a staging topic, then under its real topic, and
//! again for each retry. A staged record is exported only if no intact later form exists and the
//! message was neither rolled back nor recalled.

use super::progress::ProgressMeter;
use crate::analysis::losses::identity::{MessageForm, WaitingMessages};
use crate::earlier_truncation::EarlierLogTruncation;
use crate::format::message;
use crate::format::topics;
use crate::records::{self, Record, RecordDetail, ScanItem};
use foldhash::quality::FixedState;
use std::collections::{BTreeMap, HashSet};
use std::ops::Range;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Progress;

/// What a first pass over the log finds out about delayed, timer, transactional and retried
/// messages, so that each is exported only once.
#[derive(Default)]
pub(super) struct StagedMessages {
    /// The delayed, timer and half messages that have no later copy in the log, by log offset.
    pub last_forms: BTreeMap<i64, StagedMessageStatus>,
    /// The [`MessageForm::id`] of each message that is stored under a real or retry topic more than
    /// once.
    pub repeated_ids: HashSet<u64, FixedState>,
    /// The log offsets of the records with which the broker delivered a staged message for a second
    /// time.
    pub redeliveries: HashSet<i64, FixedState>,
    /// The ranges of the log in which messages are destroyed.
    pub destroyed_ranges: Vec<Range<i64>>,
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
    undecided_half_messages: BTreeMap<i64, i64>,
    /// The identities of the delayed, timer and half messages that were delivered to their real
    /// topic.
    delivered_ids: HashSet<u64, FixedState>,
}

impl StagedMessages {
    /// Scans the entire log, without message bodies, to match delayed, timer and half messages with
    /// their later copies.
    pub fn scan(
        store: &Store,
        truncation: Option<&EarlierLogTruncation>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, ReadError> {
        let mut scanner = StagedMessageScanner::default();
        if let Some(truncation) = truncation {
            let overwritten = truncation.offset..truncation.survivors_from;
            scanner.add_destroyed(overwritten);
        }
        let mut meter = ProgressMeter::new(store, progress);
        let mut ahead = truncation;
        let mut add = |scanner: &mut StagedMessageScanner, record: &Record<'_>| {
            if let Some(truncation) = ahead.take_if(|it| it.survivors_from <= record.offset) {
                scanner.forget_halves_after_restart(truncation);
            }
            scanner.add_record(store, record)
        };
        records::scan_log(store, RecordDetail::Runs, &mut |item| {
            if let Some(range) = item.destroyed_range() {
                scanner.add_destroyed(range);
            } else if let ScanItem::Record(record) = item {
                meter.add(&record);
                add(&mut scanner, &record)?;
            } else if let ScanItem::Run { run, skip } = item
                && let Some(staged) = run.totals.staged.bytes()
            {
                *skip = true;
                meter.add_bytes(run.totals.record_bytes());
                let last_write_ms = &mut scanner.result.last_write_ms;
                *last_write_ms = run.totals.last_store_ms.max(*last_write_ms);
                (run.staged_records(&staged)).try_for_each(|record| add(&mut scanner, &record))?;
            }
            Ok(())
        })?;
        Ok(scanner.result)
    }
}

impl StagedMessageScanner {
    fn add_destroyed(&mut self, offsets: Range<i64>) {
        self.result.destroyed_ranges.push(offsets);
    }

    /// Prepares for the records that an earlier startup truncated. Their op records use the queue
    /// offsets from before that restart, so they cannot refer to half messages written after it.
    fn forget_halves_after_restart(&mut self, truncation: &EarlierLogTruncation) {
        self.undecided_half_messages
            .retain(|_, offset| *offset < truncation.offset);
    }

    /// Applies the next intact record: an op record, a recall, or a form of a message.
    fn add_record(&mut self, store: &Store, record: &Record<'_>) -> Result<(), ReadError> {
        let store_time = record.store_timestamp.unwrap_or(0);
        self.result.last_write_ms = self.result.last_write_ms.max(store_time);
        let topic = message::decode_text(record.topic.unwrap_or_default());
        if topic == topics::OP {
            return self.apply_transaction_op_record(store, record);
        }
        if let Some(recalled) = self.waiting.take_recalled(record) {
            for offset in recalled {
                self.result.last_forms.remove(&offset);
            }
        } else {
            self.add_message(record, &topic);
        }
        Ok(())
    }

    /// Adds a message that is stored under `topic`. It replaces its earlier staged form, if any.
    fn add_message(&mut self, record: &Record<'_>, topic: &str) {
        let is_staged = topics::is_deferred_delivery_topic(topic);
        let Some(form) = MessageForm::of(record) else {
            // Without an identity, the record cannot be matched with any other form.
            if is_staged {
                self.mark_pending(record, topic);
            }
            return;
        };
        let predecessor = self.waiting.take_predecessor(&form);
        if let Some(offset) = predecessor {
            self.result.last_forms.remove(&offset);
        }
        // After a crash the broker repeats its last steps, so it can copy a staged message that it
        // has already delivered.
        let is_repeated_step = form.is_broker_copy
            && predecessor.is_none()
            && self.delivered_ids.contains(&form.id_in_destination());
        if form.is_retry {
            self.result.repeated_ids.insert(form.id());
        }
        if is_staged {
            if !is_repeated_step {
                self.mark_pending(record, topic);
                self.waiting.insert(form, record.offset, record.offset);
            }
            return;
        }
        if form.is_broker_copy && !topics::is_internal(topic) {
            self.delivered_ids.insert(form.id_in_destination());
        }
        if is_repeated_step {
            self.result.redeliveries.insert(record.offset);
            self.result.repeated_ids.insert(form.id());
        }
    }

    /// Records a staged message as the last form so far.
    fn mark_pending(&mut self, record: &Record<'_>, topic: &str) {
        self.result
            .last_forms
            .insert(record.offset, StagedMessageStatus::Pending);
        if topic == topics::HALF {
            self.undecided_half_messages
                .insert(record.stored.queue_offset, record.offset);
        }
    }

    /// Marks the half messages that an op record commits or rolls back as ended.
    fn apply_transaction_op_record(
        &mut self,
        store: &Store,
        record: &Record<'_>,
    ) -> Result<(), ReadError> {
        if self.undecided_half_messages.is_empty() {
            return Ok(());
        }
        records::reread_body(store, record, |body| {
            for queue_offset in topics::parse_resolved_half_offsets(body) {
                if let Some(log_offset) = self.undecided_half_messages.remove(&queue_offset)
                    && let Some(status) = self.result.last_forms.get_mut(&log_offset)
                {
                    *status = StagedMessageStatus::Ended;
                }
            }
        })
        .map_err(|error| error.in_file(record.place.file.as_str()))
    }
}
