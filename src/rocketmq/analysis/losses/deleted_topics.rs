//! Recognises the messages of a topic that an operator has deleted.
//!
//! Deleting a topic removes its queues, but its messages stay in the commit log until retention
//! deletes them. They are no loss. If the topic was created again, dispatching them would even
//! displace the new messages, which have the same queue offsets.
//!
//! A queue whose files were lost can also begin again at offset 0. Dispatch cannot bring its
//! earlier messages back either, but they get a finding.

use super::queues::QueueBeforeAndAfterRecovery;
use super::records::{self, Record};
use crate::rocketmq::history::{FormerMessages, History};

use crate::facts;
use crate::recovery::{Fact, Finding, Location, Severity};
use crate::rocketmq::format::layout::QueueKey;
use crate::rocketmq::format::topics;
use crate::rocketmq::ids;
use crate::rocketmq::release::SupportedRelease;

use crate::store::{ReadError, ReadWindow, Store};
use std::collections::BTreeMap;

/// What the input store shows about deleted topics.
pub struct DeletedTopics<'s> {
    input: &'s Store,
    former: FormerMessages<'s>,
    /// For each topic that is known to have been created again, the log offset of a message with
    /// which a new queue begins.
    recreated: BTreeMap<String, i64>,
    /// For each queue that was examined, whether its first entry points to the first message of a
    /// new queue.
    has_restarted: BTreeMap<QueueKey, bool>,
    earlier_messages: BTreeMap<QueueKey, EarlierMessages>,
}

impl<'s> DeletedTopics<'s> {
    /// Reads the configured topics of the input store.
    pub fn new(input: &'s Store, release: SupportedRelease) -> Result<Self, ReadError> {
        Ok(Self {
            input,
            former: FormerMessages::new(input, release)?,
            recreated: BTreeMap::new(),
            has_restarted: BTreeMap::new(),
            earlier_messages: BTreeMap::new(),
        })
    }

    pub fn history(&self) -> &History {
        &self.former.history
    }

    /// Returns true if `record` belongs to a deleted topic with the name of `queue`. Records must
    /// be passed in log order. `is_truncated` is true if recovery truncates the record.
    pub fn is_of_deleted_topic(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'_>,
        record: &Record<'_>,
        is_truncated: bool,
    ) -> Result<bool, ReadError> {
        // The records of a deleted topic come before all others of the queue, and are never added
        // to it.
        let topic = queue.key.topic.as_str();
        if !queue.runs.is_empty() || topics::is_internal(topic) {
            return Ok(false);
        }
        // A power failure can undo both the queues and the configuration of a new topic, so its
        // truncated messages still count.
        if !is_truncated
            && queue.original.number_of(record.offset)?.is_none()
            && queue.recovered.number_of(record.offset)?.is_none()
            && self
                .former
                .contains(topic, record.offset, record.store_timestamp)?
        {
            return Ok(true);
        }
        if queue.original.numbers().is_empty() {
            // A rebuilt queue that begins with a later message shows a recreation as well.
            if let Some(first) = queue.recovered.entry(0)?
                && first.offset > record.offset
                && self.has_restarted_at(&queue.key, first.offset)?
            {
                return Ok(true);
            }
            let precedes_recreation = self
                .recreated
                .get(topic)
                .is_some_and(|recreated_at| record.offset < *recreated_at);
            // A message that recovery puts back into a queue is served, and so is not deleted.
            let is_deleted =
                precedes_recreation && queue.recovered.number_of(record.offset)?.is_none();
            if is_deleted {
                self.count_earlier_message(&queue.key, record);
            }
            return Ok(is_deleted);
        }
        // The queue has entries. If its first one points to a later message that begins a new
        // queue, the topic was created again after this record.
        let has_restarted = match queue.original.entry(0)? {
            Some(first_entry) if first_entry.offset > record.offset => {
                self.has_restarted_at(&queue.key, first_entry.offset)?
            }
            _ => false,
        };
        if has_restarted && queue.recovered.number_of(record.offset)?.is_none() {
            self.count_earlier_message(&queue.key, record);
        }
        Ok(has_restarted)
    }

    fn count_earlier_message(&mut self, queue: &QueueKey, record: &Record<'_>) {
        let earlier = self.earlier_messages.entry(queue.clone()).or_default();
        earlier.count = earlier.count.saturating_add(1);
        earlier.last_store_ms = record.store_timestamp.unwrap_or(earlier.last_store_ms);
    }

    /// Reports the queues that began again although their topics were not created again.
    pub fn restarted_queue_finding(&self) -> Option<Finding> {
        let history = &self.former.history;
        let queues = self.earlier_messages.iter();
        let queues = queues.filter(|(_, it)| history.rules_out_deletion_after(it.last_store_ms));
        let (first, _) = queues.clone().next()?;
        let messages = queues.clone().map(|(_, earlier)| earlier.count);
        let facts = facts! {
            queue = Fact::queue(first.label()),
            queues = queues.count(),
            messages = messages.fold(0, u64::saturating_add),
        };
        let place = Some(Location::whole(&first.folder(), 0));
        Some(Finding::new(
            ids::QUEUE_RESTARTED,
            Severity::Warning,
            place,
            facts,
        ))
    }

    /// Returns true if `queue` was created again with the message at the log offset `offset`. The
    /// answer is remembered for the queue and for its topic.
    fn has_restarted_at(&mut self, queue: &QueueKey, offset: i64) -> Result<bool, ReadError> {
        if let Some(cached) = self.has_restarted.get(queue) {
            return Ok(*cached);
        }
        let has_restarted = self.begins_queue(queue, offset)?;
        self.has_restarted.insert(queue.clone(), has_restarted);
        if has_restarted {
            self.recreated.entry(queue.topic.clone()).or_insert(offset);
        }
        Ok(has_restarted)
    }

    /// Returns true if the log has the message with queue offset 0 of this queue at `offset`.
    fn begins_queue(&self, queue: &QueueKey, offset: i64) -> Result<bool, ReadError> {
        let files = records::commit_log_files(self.input);
        let Some((start, path)) = files.iter().rfind(|(start, _)| *start <= offset) else {
            return Ok(false);
        };
        let Some(data) = self.input.get(path) else {
            return Ok(false);
        };
        let mut window = ReadWindow::for_point_reads(&**data);
        let record = records::read_record_at(&mut window, path, *start, offset)
            .map_err(|error| error.in_file(path.as_str()))?;
        Ok(record.is_some_and(|record| {
            record.stored.queue_offset == 0
                && record.stored.queue_id == queue.id
                && record.is_in_topic(&queue.topic)
        }))
    }
}

/// The messages of a queue from before it began again at offset 0.
#[derive(Default)]
struct EarlierMessages {
    count: u64,
    last_store_ms: i64,
}
