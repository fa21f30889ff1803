//! Finds the delayed and half messages that the broker has passed, and will never deliver.
//!
//! After a power failure, the broker's stored progress can be ahead of the commit log. It then
//! counts a message as handled, although the record that handled it never reached the disk.

use super::{
    DelayedOrHalfMessage, LAST_CHECK, NO_DUE_TIME, QueueReader, TRANSACTION_QUEUE,
    TransactionCheckOffsets,
};
use crate::analysis::losses::DETAILED_LOSSES;
use crate::analysis::losses::loss_of_record;
use crate::contents::running::RunningBroker;
use crate::format::layout::{self, QueueKey};
use crate::format::message::property_value;
use crate::format::topics;
use crate::ids;
use crate::records::{self, Record, RecordDetail, ScanItem};
use crate::release::Release;
use crate::startup::metadata::{config, config_in_rocksdb};
use foldhash::fast::FixedState;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryResult;
use storescope_model::facts;
use storescope_model::result::losses::{Loss, LossFate, LossKind};
use storescope_model::{Fact, Finding, Scope, Severity};

/// The check gives up a half message after `fileReservedTime`, which is at least an hour. It stores
/// a younger one again in each round.
const MAX_HALF_AGE_MS: i64 = 60 * 60_000;

/// The lost messages, any of which can be the record that handled another.
#[derive(Default)]
pub(crate) struct LostRecords {
    /// Each queue that loses messages, by its topic and id.
    queues: HashMap<String, HashMap<i32, QueueLosses, FixedState>, FixedState>,
    /// The keys among the first [`DETAILED_LOSSES`]. Later ones count as unidentified.
    recent_keys: HashSet<Vec<u8>, FixedState>,
    rows: u64,
    /// True if the log itself loses a half message, and so perhaps the decision on another.
    lacks_half_records: bool,
}

#[derive(Default)]
struct QueueLosses {
    /// The number of its recent lost messages without a known key.
    unidentified: usize,
    /// The lowest queue offset of a lost message.
    first_offset: Option<i64>,
}

impl LostRecords {
    /// The recent part of the log begins at the offset `recent_from`.
    pub fn add(&mut self, loss: &Loss, recent_from: i64) {
        self.lacks_half_records |= loss.topic == topics::HALF && loss.fate != LossFate::Unreachable;
        let unidentified = match &loss.uniq_key {
            _ if loss.physical_offset.is_some_and(|it| it < recent_from) => 0,
            Some(key) if self.rows < DETAILED_LOSSES => {
                self.recent_keys.insert(key.clone().into_bytes());
                0
            }
            _ => usize_of(loss.messages()),
        };
        self.rows = self.rows.saturating_add(1);
        let offset = Some(loss.slot.offset());
        self.add_to_queue(&loss.topic, loss.slot.queue_number(), unidentified, offset);
    }

    /// Adds `count` records of a queue whose keys are unknown, such as those that fillers replace.
    pub fn add_unidentified(&mut self, topic: &str, id: i32, count: usize) {
        self.add_to_queue(topic, id, count, None);
    }

    fn add_to_queue(&mut self, topic: &str, id: i32, unidentified: usize, offset: Option<i64>) {
        // This runs for every lost message, so it copies only a topic that is new.
        let queues = match self.queues.get_mut(topic) {
            Some(queues) => queues,
            None => self.queues.entry(topic.to_owned()).or_default(),
        };
        let queue = queues.entry(id).or_default();
        queue.unidentified = queue.unidentified.saturating_add(unidentified);
        queue.first_offset = queue.first_offset.into_iter().chain(offset).min();
    }

    /// Notes that the queue of half messages lacks a decided one, whose offset another may share.
    pub fn add_spent_half(&mut self) {
        self.add_unidentified(topics::HALF, TRANSACTION_QUEUE, 0);
    }

    /// Returns `None` for a queue that loses nothing.
    fn unidentified_in(&self, topic: &str, id: i32) -> Option<usize> {
        Some(self.queues.get(topic)?.get(&id)?.unidentified)
    }

    /// Returns true if a queue loses its message at `offset`, or an earlier one.
    fn reach_back_to(&self, topic: &str, id: i32, offset: i64) -> bool {
        let first = || self.queues.get(topic)?.get(&id)?.first_offset;
        first().is_some_and(|first| first <= offset)
    }
}

/// The messages, and a finding for each reader that has skipped some.
#[derive(Default)]
pub(crate) struct SkippedMessages {
    pub losses: Vec<Loss>,
    pub findings: Vec<Finding>,
}

impl SkippedMessages {
    /// Nothing is claimed for an input without the broker's topics.
    pub fn find(
        input: &Store,
        recovery: &RecoveryResult,
        release: &Release,
        lost: &LostRecords,
    ) -> Result<Self, ReadError> {
        let mut skipped = Self::default();
        let topics_file = input.get(&layout::config_dir().join(layout::TOPICS));
        let has_topics = topics_file.is_some() || config_in_rocksdb::has_metadata_database(input);
        let running = RunningBroker::new(recovery, release);
        let Some(running) = running.filter(|running| running.serves && has_topics) else {
            return Ok(skipped);
        };
        let reader = &mut QueueReader {
            running,
            window: None,
        };
        // A repair may have changed the progress.
        let started_on = running.disk.to_store();
        let delay_offsets = config::read_delay_queue_offsets(&started_on, release.known)?;
        let delayed = reader.passed_delayed_messages(&delay_offsets)?;
        let delayed = reader.without_copies(delayed, lost)?;
        skipped.add(
            reader,
            ids::DELAY_OFFSET_SKIPPED,
            topics::SCHEDULE,
            &delayed,
        )?;

        let has_halves = running
            .offset_range(topics::HALF, TRANSACTION_QUEUE)
            .max_offset
            > 0;
        // A lost decision, or a lost half message without a key, may have settled any of them.
        if has_halves
            && !lost.lacks_half_records
            && lost
                .unidentified_in(topics::OP, TRANSACTION_QUEUE)
                .is_none()
            && lost.unidentified_in(topics::HALF, TRANSACTION_QUEUE) <= Some(0)
            && let Some(next) = TransactionCheckOffsets::read(&started_on, release.known)?.half
        {
            let last_write = running.last_write(&recovery.outcome)?.unwrap_or(0);
            let since = last_write.saturating_sub(MAX_HALF_AGE_MS);
            // A queue that loses a half message may not show every use of an offset.
            let places = || match lost.unidentified_in(topics::HALF, TRANSACTION_QUEUE) {
                Some(_) => places_of_halves(&started_on),
                None => Ok(BTreeSet::new()),
            };
            let halves = reader.passed_halves(next, since, places)?;
            let halves = reader.without_copies(halves, lost)?;
            skipped.add(reader, ids::TRANSACTIONS_SKIPPED, topics::HALF, &halves)?;
        }
        Ok(skipped)
    }

    /// Adds the `messages` of the topic `staged_in`, and the finding `id` about them.
    fn add(
        &mut self,
        reader: &mut QueueReader<'_>,
        id: &str,
        staged_in: &str,
        messages: &[DelayedOrHalfMessage],
    ) -> Result<(), ReadError> {
        let mut losses = Vec::new();
        for (id, offset) in messages.iter().map(|message| message.source) {
            let record = reader.read(staged_in, id, offset)?;
            let topic = staged_in.to_owned();
            losses.extend(record.filter(Record::is_readable).map(|record| Loss {
                fate: LossFate::Undelivered,
                readable: true,
                kind: Some(LossKind::User),
                ..loss_of_record(&QueueKey { topic, id }, offset, &record)
            }));
        }
        if let Some((message, loss)) = messages.first().zip(losses.first()) {
            let topic = message.queue.0.as_str();
            let facts = facts! { messages = losses.len(), topic = Fact::topic(topic) };
            let finding = Finding::new(id, Severity::Warning, loss.place.clone(), facts);
            let queues: BTreeSet<_> = losses.iter().map(Loss::queue_name).collect();
            let scopes = queues.into_iter().map(Scope::queue);
            (self.findings).push(scopes.fold(finding.about(Scope::topic(topic)), Finding::about));
        }
        self.losses.append(&mut losses);
        Ok(())
    }
}

/// The queue offset that a half message has stored, and its log offset.
type HalfPlace = (i64, i64);

fn places_of_halves(store: &Store) -> Result<BTreeSet<HalfPlace>, ReadError> {
    let mut places = BTreeSet::new();
    records::scan_log(store, RecordDetail::Staged, &mut |item| {
        if let ScanItem::Record(record) = item
            && record.topic == Some(topics::HALF.as_bytes())
        {
            places.insert((record.stored.queue_offset, record.offset));
        }
        Ok(())
    })?;
    Ok(places)
}

impl QueueReader<'_> {
    /// Returns the recent delayed messages of applications before `delay_offsets`.
    fn passed_delayed_messages(
        &mut self,
        delay_offsets: &BTreeMap<i32, i64>,
    ) -> Result<Vec<DelayedOrHalfMessage>, ReadError> {
        let running = self.running;
        let mut passed = Vec::new();
        for (&id, &stored) in delay_offsets {
            let end = stored.min(running.offset_range(topics::SCHEDULE, id).max_offset);
            for offset in running.first_recent_offset(topics::SCHEDULE, id)?..end {
                // A message can be delivered early, so its due time does not limit the search.
                if let Some(record) = self.read(topics::SCHEDULE, id, offset)?
                    && let Some(message) = DelayedOrHalfMessage::from_record(&record, NO_DUE_TIME)
                    && !topics::is_internal(&message.queue.0)
                {
                    passed.push(message.at_entry(offset));
                }
            }
        }
        Ok(passed)
    }

    /// Returns the recent half messages before the offset `next` of the transaction check that have
    /// neither a decision nor a later copy, and were last stored at the time `since` or later.
    /// `unqueued` returns the half messages that the queue may lack.
    fn passed_halves(
        &mut self,
        next: i64,
        since: i64,
        unqueued: impl FnOnce() -> Result<BTreeSet<HalfPlace>, ReadError>,
    ) -> Result<Vec<DelayedOrHalfMessage>, ReadError> {
        let running = self.running;
        let recent = |topic| -> Result<_, ReadError> {
            let first = running.first_recent_offset(topic, TRANSACTION_QUEUE)?;
            Ok(first..running.offset_range(topic, TRANSACTION_QUEUE).max_offset)
        };
        // Each decision, as the queue offset that it names and its own log offset.
        let mut decisions = BTreeSet::new();
        for offset in recent(topics::OP)? {
            if let Some(record) = self.read(topics::OP, TRANSACTION_QUEUE, offset)? {
                let named = topics::parse_resolved_half_offsets(record.body());
                decisions.extend(named.map(|half| (half, record.offset)));
            }
        }
        let is_named = |offset| decisions.range((offset, 0)..=(offset, i64::MAX)).count() > 0;
        if !recent(topics::HALF)?.any(|offset| offset < next && !is_named(offset)) {
            return Ok(Vec::new());
        }
        let (mut halves, mut places) = (Vec::new(), unqueued()?);
        for offset in recent(topics::HALF)? {
            if let Some(record) = self.read(topics::HALF, TRANSACTION_QUEUE, offset)?
                && let Some(half) = DelayedOrHalfMessage::from_record(&record, NO_DUE_TIME)
            {
                let checks = property_value(record.properties, "TRANSACTION_CHECK_TIMES");
                let place = (record.stored.queue_offset, record.offset);
                places.insert(place);
                let is_passed = offset < next && checks != Some(LAST_CHECK);
                halves.push((half.at_entry(offset), place, is_passed));
            }
        }
        // An earlier restart can have used a queue offset twice. A decision then concerns the last
        // message before it that has this offset.
        let concerned =
            |&(half, at): &(i64, i64)| places.range((half, 0)..(half, at.max(0))).next_back();
        let decided: BTreeSet<_> = decisions.iter().filter_map(concerned).collect();
        let mut passed: BTreeMap<Vec<u8>, (i64, DelayedOrHalfMessage)> = BTreeMap::new();
        let mut settled = BTreeSet::new();
        for (mut half, place, is_passed) in halves {
            if !is_passed || decided.contains(&place) {
                settled.insert(half.key);
            } else {
                // A commit can refer to an earlier copy.
                let stored = half.not_before;
                if let Some((_, earlier)) = passed.get(&half.key) {
                    half.not_before = earlier.not_before;
                }
                passed.insert(half.key.clone(), (stored, half));
            }
        }
        passed.retain(|key, (stored, _)| *stored >= since && !settled.contains(key));
        let keys = passed.keys().map(Vec::as_slice).collect();
        let given_up =
            self.find_keys_stored_since(topics::GIVEN_UP, TRANSACTION_QUEUE, since, &keys)?;
        let halves = passed.into_values().map(|(_, half)| half);
        Ok(halves
            .filter(|half| !given_up.contains(&half.key))
            .collect())
    }

    /// Keeps the messages that have no copy in their real queue, and none among the `lost` ones.
    ///
    /// A lost record without a key can be the copy of any one message of its queue, and is counted
    /// already. If such records are too few to explain all messages, every message is kept.
    fn without_copies(
        &mut self,
        messages: Vec<DelayedOrHalfMessage>,
        lost: &LostRecords,
    ) -> Result<Vec<DelayedOrHalfMessage>, ReadError> {
        let running = self.running;
        let mut by_queue: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let messages = messages.into_iter();
        for message in messages.filter(|message| !lost.recent_keys.contains(&message.key)) {
            let queue = by_queue.entry(message.queue.clone());
            queue.or_default().push(message);
        }
        let mut kept = Vec::new();
        for ((topic, id), mut messages) in by_queue {
            // A queue that is younger than a message may be that of a topic that was created again.
            // Its age is unknown only if it loses its first message.
            let first = running.offset_range(&topic, id).min_offset;
            if !lost.reach_back_to(&topic, id, first) {
                let begins = running.store_time(&topic, id, first)?;
                messages.retain(|message| begins.is_some_and(|time| time <= message.not_before));
            }
            let Some(since) = messages.iter().map(|message| message.not_before).min() else {
                continue;
            };
            let keys: BTreeSet<&[u8]> = messages.iter().map(|it| &*it.key).collect();
            let delivered = self.find_keys_stored_since(&topic, id, since, &keys)?;
            messages.retain(|message| !delivered.contains(&message.key));
            // A torn record has lost its topic too, which is stored after the body.
            let explained = [&*topic, ""].map(|topic| lost.unidentified_in(topic, id));
            if messages.len() > explained.into_iter().flatten().sum() {
                kept.append(&mut messages);
            }
        }
        Ok(kept)
    }
}
