//! Recognises the messages of a topic that an operator has deleted.
//!
//! Deleting a topic removes its queues, but its messages stay in the commit log until retention
//! deletes them. They are no loss. If the topic was created again, dispatching them would even
//! displace the new messages, which have the same queue offsets.

use super::queues::QueueBeforeAndAfterRecovery;
use super::records::{self, Record};
use crate::rocketmq::format::layout::{self, QueueKey};
use crate::rocketmq::format::topics;
use crate::rocketmq::release::SupportedRelease;
use crate::rocketmq::startup::metadata::config;
use crate::sort::CollectBTree;
use crate::store::{ReadError, ReadWindow, Store};
use std::collections::{BTreeMap, BTreeSet};

/// What the input store shows about deleted topics.
pub struct DeletedTopics<'s> {
    input: &'s Store,
    /// The topics in `topics.json`, if that file can be trusted to list all of them.
    configured: Option<BTreeSet<String>>,
    /// For each topic that is known to have been created again, the log offset of a message with
    /// which a new queue begins.
    recreated: BTreeMap<String, i64>,
    /// For each queue that was examined, whether its first entry points to the first message of a
    /// new queue.
    has_restarted: BTreeMap<QueueKey, bool>,
}

impl<'s> DeletedTopics<'s> {
    /// Reads the configured topics of the input store.
    pub fn new(input: &'s Store, release: SupportedRelease) -> Result<Self, ReadError> {
        Ok(Self {
            input,
            configured: trusted_configured_topics(input, release)?,
            recreated: BTreeMap::new(),
            has_restarted: BTreeMap::new(),
        })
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
        if queue.original.numbers().is_empty() {
            // A power failure can undo both the queues and the configuration of a new topic, so its
            // truncated messages still count.
            let is_unconfigured = !is_truncated
                && self
                    .configured
                    .as_ref()
                    .is_some_and(|configured| !configured.contains(topic));
            let precedes_recreation = self
                .recreated
                .get(topic)
                .is_some_and(|recreated_at| record.offset < *recreated_at);
            // A message that recovery puts back into a queue is served, and so is not deleted.
            return Ok((is_unconfigured || precedes_recreation)
                && queue.recovered.number_of(record.offset)?.is_none());
        }
        // The queue has entries. If its first one points to a later message that begins a new
        // queue, the topic was created again after this record.
        match queue.original.entry(0)? {
            Some(first_entry) if first_entry.offset > record.offset => {
                self.has_restarted_at(&queue.key, first_entry.offset)
            }
            _ => Ok(false),
        }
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

/// Returns the topics in `topics.json` if they can be trusted: the broker has no need for the
/// file's backup, some user topic has a queue, and the file lists every such topic.
fn trusted_configured_topics(
    input: &Store,
    release: SupportedRelease,
) -> Result<Option<BTreeSet<String>>, ReadError> {
    let config_files = config::load(input, release)?;
    let topics_file = config_files.iter().find(|file| {
        let is_primary = file
            .taken
            .as_ref()
            .is_some_and(|path| path.name() == file.name);
        file.name == layout::TOPICS && is_primary
    });
    let table = topics_file.and_then(|file| file.said.get("topicConfigTable")?.as_object());
    let mut user_folders = input.list(&layout::consume_queue_dir()).unwrap_or_default();
    user_folders.retain(|folder| !topics::is_internal(&folder.name));
    let Some(table) = table else {
        return Ok(None);
    };
    let is_trusted = !user_folders.is_empty()
        && user_folders
            .iter()
            .all(|folder| table.contains_key(&folder.name));
    Ok(is_trusted.then(|| table.keys().cloned().collect_btree()))
}
