//! Counts the delayed and transactional messages that a broker stores a second time after a crash.
//!
//! The broker writes `delayOffset.json` and the offsets of its transaction check only every few
//! seconds, and since 5.1 it also batches op records. After a crash it therefore processes the last
//! staged messages (those in the schedule and half topics) again, although their copies are already
//! in the real topic. Conversely, those files can outlive what they count: see [`skipped`].
//!
//! Source: `ScheduleMessageService#executeOnTimeUp`, `TransactionalMessageServiceImpl#check` (4.9
//! and 5.x).

mod decisions;
mod expired;
mod skipped;

pub(super) use expired::{RETENTION_SETTING, add_expired_transactions, keep_transactions};
pub(super) use skipped::{LostRecords, SkippedMessages};

use super::contents::running::RunningBroker;
use super::format::consume_queue::Unit;
use super::format::message::{self, property_value};
use super::format::{layout, topics};
use super::records::{self, Record};
use super::release::Release;
use super::startup::metadata::config;
use crate::format::topics::TRANSACTION_QUEUE;
use crate::ids;
use crate::startup::metadata::offset_table::TransactionCheckOffsets;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, ReadWindow, Store};
use storescope_model::broker::RecoveryResult;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Hazard, Location, Outcome, Scope, Severity};

pub(crate) const DELAYED_TWICE: &str = ids::HAZARD_DELAYED_TWICE;
pub(crate) const COMMITTED_TWICE: &str = ids::HAZARD_COMMITTED_TWICE;

/// Findings about the delivery of delayed, timer and transactional messages. They do not apply to a
/// slave, because only a master delivers these messages.
pub(crate) const MASTER_ONLY_FINDINGS: [&str; 6] = [
    DELAYED_TWICE,
    COMMITTED_TWICE,
    ids::HAZARD_TIMER_TWICE,
    ids::HAZARD_TIMER_LOST,
    ids::HAZARD_DELIVERED_AGAIN,
    ids::HAZARD_DELIVERY_TIME,
];

/// The maximum number of messages that are read from one queue. This is enough, because after a
/// crash the broker reprocesses only the last few seconds of messages.
const MAX_READS_PER_QUEUE: i64 = 200_000;

/// The default of `transactionCheckMax`, as the property `TRANSACTION_CHECK_TIMES` has it.
const LAST_CHECK: &[u8] = b"15";

/// Adds a finding to the outcome for each kind of message that will be delivered twice. Without
/// `config/` the progress of the broker is unknown, so nothing is claimed.
pub(crate) fn add_duplicate_delivery_findings(
    original: &Store,
    recovery: &mut RecoveryResult,
    release: &Release,
) -> Result<(), ReadError> {
    let Some(running) = RunningBroker::new(recovery, release) else {
        return Ok(());
    };
    if !running.serves || !layout::has_config(original) {
        return Ok(());
    }
    let mut reader = QueueReader {
        running,
        window: None,
    };
    let outcome = &recovery.outcome;
    let mut findings = Vec::new();
    // If `delayOffset.json` is unreadable, all delayed messages are delivered again, which another
    // finding already reports.
    if !are_delay_offsets_lost(outcome) {
        let last_write = running.last_write(outcome)?.unwrap_or(0);
        let delay_offsets = config::read_delay_queue_offsets(original, release.known)?;
        let pending = reader.due_delayed_messages(&delay_offsets, last_write)?;
        let duplicates = reader.find_duplicates(&pending)?;
        let file = Scope::file(&layout::config_dir().join(layout::DELAY_OFFSETS));
        findings.extend(
            duplicates_finding(DELAYED_TWICE, &duplicates).map(|finding| finding.about(file)),
        );
    }
    let half_queue = running.offset_range(topics::HALF, TRANSACTION_QUEUE);
    if half_queue.max_offset > 0 {
        let committed = TransactionCheckOffsets::read(original, release.known)?;
        let pending = reader.undecided_half_messages(&committed)?;
        let duplicates = reader.find_duplicates(&pending)?;
        // The broker keeps the progress of its transaction checks with the committed offsets.
        let file = Scope::file(&layout::config_dir().join(layout::CONSUMER_OFFSETS));
        findings.extend(duplicates_finding(COMMITTED_TWICE, &duplicates).map(|it| it.about(file)));
    }
    recovery.outcome.findings.extend(findings);
    Ok(())
}

/// Returns true if `outcome` reports that the delivery progress in `delayOffset.json` is lost.
pub(super) fn are_delay_offsets_lost(outcome: &Outcome) -> bool {
    outcome
        .hazards()
        .any(|hazard| hazard.id == ids::HAZARD_DELIVERED_AGAIN)
}

/// Returns a finding that counts `duplicates` and points to the first, or `None` if there are none.
fn duplicates_finding(id: &str, duplicates: &[&DelayedOrHalfMessage]) -> Option<Finding> {
    let first = duplicates.first()?;
    let (topic, _) = &first.queue;
    let facts = facts! { messages = duplicates.len(), topic = Fact::topic(topic.as_str()) };
    let mut finding = Finding::new(id, Severity::Warning, Some(first.location.clone()), facts);
    finding.hazard = Some(Hazard {
        messages: u64::try_from(duplicates.len()).ok(),
        ..Hazard::default()
    });
    Some(finding)
}

/// The due time of a half message, which can be committed as soon as it is stored.
const NO_DUE_TIME: i64 = 0;

/// A delayed or half message that the broker will store under its real topic after startup.
#[derive(Clone)]
struct DelayedOrHalfMessage {
    /// The real topic and queue.
    queue: (String, i32),
    /// The queue id and the queue offset under which it is staged.
    source: (i32, i64),
    key: Vec<u8>,
    /// The earliest time at which a copy of this message can have been stored.
    not_before: i64,
    location: Location,
}

impl DelayedOrHalfMessage {
    fn from_record(record: &Record<'_>, due: i64) -> Option<Self> {
        let property = |name| property_value(record.properties, name);
        let queue_id = message::decode_text(property("REAL_QID")?).parse().ok()?;
        Some(Self {
            queue: (
                message::decode_text(property("REAL_TOPIC")?).into_owned(),
                queue_id,
            ),
            source: (record.stored.queue_id, record.stored.queue_offset),
            key: property("UNIQ_KEY")?.to_vec(),
            not_before: record.store_timestamp?.max(due),
            location: record.place.clone(),
        })
    }

    /// In a shifted queue, the entry is not at the offset that the message has stored.
    fn at_entry(mut self, queue_offset: i64) -> Self {
        self.source.1 = queue_offset;
        self
    }
}

/// Reads messages through the consume queues of the started broker.
struct QueueReader<'r> {
    running: RunningBroker<'r>,
    /// Holds only the last message, because those of one queue are far apart in the log.
    window: Option<ReadWindow<'r>>,
}

impl QueueReader<'_> {
    fn read(&mut self, topic: &str, id: i32, offset: i64) -> Result<Option<Record<'_>>, ReadError> {
        match self.running.unit(topic, id, offset)? {
            Some(entry) => self.read_message_of(entry),
            None => Ok(None),
        }
    }

    /// Reads the message that a queue entry points to, if the log still has it.
    fn read_message_of(&mut self, entry: Unit) -> Result<Option<Record<'_>>, ReadError> {
        let Some((file, _)) = self.running.locate_message(entry) else {
            return Ok(None);
        };
        let disk = self.running.disk;
        let window =
            records::window_for_one_record(disk.reader(file.file), pos_of(entry.size.into()));
        records::read_record_at(
            self.window.insert(window),
            &disk.path(file.file),
            file.from,
            entry.offset,
        )
    }

    /// Returns the queue offsets from `stored` to the end of the queue, but at most
    /// `MAX_READS_PER_QUEUE` of them.
    fn offsets_to_read(&self, topic: &str, id: i32, stored: Option<i64>) -> Range<i64> {
        let ends = self.running.offset_range(topic, id);
        let from = stored.unwrap_or(0).max(ends.min_offset);
        from..ends
            .max_offset
            .min(from.saturating_add(MAX_READS_PER_QUEUE))
    }

    /// Returns the delayed messages that were due before the crash and that `delayOffset.json` does
    /// not show as delivered. Reads at most [`MAX_READS_PER_QUEUE`] messages of each delay queue.
    fn due_delayed_messages(
        &mut self,
        delay_offsets: &BTreeMap<i32, i64>,
        last_write: i64,
    ) -> Result<Vec<DelayedOrHalfMessage>, ReadError> {
        let running = self.running;
        let mut pending = Vec::new();
        for queue in running
            .queues()
            .filter(|queue| queue.topic == topics::SCHEDULE)
        {
            let stored_offset = delay_offsets.get(&queue.id).copied();
            for offset in self.offsets_to_read(topics::SCHEDULE, queue.id, stored_offset) {
                let Some(entry) = running.unit(topics::SCHEDULE, queue.id, offset)? else {
                    break;
                };
                // In this topic an entry holds the due time in place of the tag's hash. One that
                // holds a hash or an extension address is below any real time, so it counts as due.
                let due_time = entry.tags_code;
                if due_time > last_write {
                    break;
                }
                if let Some(record) = self.read_message_of(entry)? {
                    pending.extend(DelayedOrHalfMessage::from_record(&record, due_time));
                }
            }
        }
        Ok(pending)
    }

    /// Returns the half messages that the transaction check will ask producers about.
    fn undecided_half_messages(
        &mut self,
        committed: &TransactionCheckOffsets,
    ) -> Result<Vec<DelayedOrHalfMessage>, ReadError> {
        let half_offsets = self.offsets_to_read(topics::HALF, TRANSACTION_QUEUE, committed.half);
        let op_offsets = self.offsets_to_read(topics::OP, TRANSACTION_QUEUE, committed.op);
        let decided = decisions::decided_half_offsets(self.running, op_offsets)?;
        let mut undecided = Vec::new();
        for offset in half_offsets.filter(|offset| decided.binary_search(offset).is_err()) {
            if let Some(record) = self.read(topics::HALF, TRANSACTION_QUEUE, offset)? {
                let half = DelayedOrHalfMessage::from_record(&record, NO_DUE_TIME);
                undecided.extend(half.map(|half| half.at_entry(offset)));
            }
        }
        Ok(undecided)
    }

    /// Returns the messages in `pending` that will be delivered twice: those whose destination
    /// queue already has a copy, and those that repeat an earlier one in `pending`.
    fn find_duplicates<'m>(
        &mut self,
        pending: &'m [DelayedOrHalfMessage],
    ) -> Result<Vec<&'m DelayedOrHalfMessage>, ReadError> {
        let mut by_queue: BTreeMap<&(String, i32), Vec<&DelayedOrHalfMessage>> = BTreeMap::new();
        for message in pending {
            by_queue.entry(&message.queue).or_default().push(message);
        }
        let mut duplicates: Vec<&DelayedOrHalfMessage> = Vec::new();
        for ((topic, queue_id), messages) in by_queue {
            let earliest_time = messages.iter().map(|message| message.not_before).min();
            let keys: BTreeSet<&[u8]> = messages.iter().map(|message| &*message.key).collect();
            let mut delivered_keys =
                self.find_keys_stored_since(topic, *queue_id, earliest_time.unwrap_or(0), &keys)?;
            for message in messages {
                if !delivered_keys.insert(message.key.clone()) {
                    duplicates.push(message);
                }
            }
        }
        Ok(duplicates)
    }

    /// Returns the `UNIQ_KEY`s in `wanted` whose messages were stored in the given queue at or
    /// after the time `since`. Reads at most [`MAX_READS_PER_QUEUE`] messages.
    fn find_keys_stored_since(
        &mut self,
        topic: &str,
        queue_id: i32,
        since: i64,
        wanted: &BTreeSet<&[u8]>,
    ) -> Result<BTreeSet<Vec<u8>>, ReadError> {
        let running = self.running;
        let range = running.offset_range(topic, queue_id);
        // A message without a readable store time counts as recent, so that no copy is missed.
        let is_recent = |offset| {
            Ok(running
                .store_time(topic, queue_id, offset)?
                .is_none_or(|time| time >= since))
        };
        let first_recent =
            running.first_offset_where((range.min_offset, range.max_offset), is_recent)?;
        let mut keys = BTreeSet::new();
        for offset in self.offsets_to_read(topic, queue_id, Some(first_recent)) {
            let record = self.read(topic, queue_id, offset)?;
            let key = record.and_then(|record| property_value(record.properties, "UNIQ_KEY"));
            if let Some(key) = key
                && wanted.contains(key)
            {
                keys.insert(key.to_vec());
            }
            if keys.len() == wanted.len() {
                break;
            }
        }
        Ok(keys)
    }
}
