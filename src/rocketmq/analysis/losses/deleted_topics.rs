//! Recognises the messages of a topic that an operator has deleted.
//!
//! Deleting a topic removes its queues, but its messages stay in the commit log until retention
//! deletes them. They are no loss. If the topic was created again, dispatching them would even
//! displace the new messages, which have the same queue offsets.

use super::queues::QueueBeforeAndAfterRecovery;
use super::records::{self, Record};
use crate::rocketmq::format::layout::{self, QueueKey};
use crate::rocketmq::format::{message, topics};
use crate::rocketmq::release::SupportedRelease;
use crate::rocketmq::startup::metadata::config;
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
    /// Reads the configured topics. They are trusted if the broker has no need for the file's
    /// backup, and if they include a user topic and every other one that has a queue.
    pub fn new(input: &'s Store, release: SupportedRelease) -> Result<Self, ReadError> {
        let loaded = config::load(input, release)?;
        let file = loaded.iter().find(|file| {
            file.name == layout::TOPICS
                && file
                    .taken
                    .as_ref()
                    .is_some_and(|path| path.name() == file.name)
        });
        let table = file.and_then(|file| file.said.get("topicConfigTable")?.as_object());
        let folders = input.list(&layout::consume_queue_dir()).unwrap_or_default();
        let mut queued = folders
            .iter()
            .filter(|topic| !topics::is_internal(&topic.name))
            .peekable();
        let table = table.filter(|table| {
            queued.peek().is_some() && queued.all(|topic| table.contains_key(&topic.name))
        });
        Ok(Self {
            input,
            configured: table.map(|table| table.keys().cloned().collect()),
            recreated: BTreeMap::new(),
            has_restarted: BTreeMap::new(),
        })
    }

    /// Returns true if `record` belongs to a deleted topic with the name of `queue`. Records must
    /// be passed in log order.
    pub fn contains(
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
            let is_unknown = !is_truncated
                && self
                    .configured
                    .as_ref()
                    .is_some_and(|known| !known.contains(topic));
            let is_older = self
                .recreated
                .get(topic)
                .is_some_and(|new| record.offset < *new);
            return Ok((is_unknown || is_older) && queue.ready.number_of(record.offset)?.is_none());
        }
        let first = queue
            .original
            .entry(0)?
            .filter(|first| first.offset > record.offset);
        let Some(first) = first else {
            return Ok(false);
        };
        if let Some(known) = self.has_restarted.get(&queue.key) {
            return Ok(*known);
        }
        let has_restarted = self.begins_queue(&queue.key, first.offset)?;
        self.has_restarted.insert(queue.key.clone(), has_restarted);
        if has_restarted {
            self.recreated
                .entry(queue.key.topic.clone())
                .or_insert(first.offset);
        }
        Ok(has_restarted)
    }

    /// Returns true if the log has the message with queue offset 0 of this queue at `offset`.
    fn begins_queue(&self, queue: &QueueKey, offset: i64) -> Result<bool, ReadError> {
        let files = records::commit_log_files(self.input);
        let file = files.iter().rfind(|(start, _)| *start <= offset);
        let Some(((start, path), data)) =
            file.and_then(|file| Some((file, self.input.get(&file.1)?)))
        else {
            return Ok(false);
        };
        let mut window = ReadWindow::for_point_reads(&**data);
        let record = records::read_record_at(&mut window, path, *start, offset);
        Ok(record
            .map_err(|error| error.in_file(path.as_str()))?
            .is_some_and(|record| {
                record.stored.queue_offset == 0
                    && record.stored.queue_id == queue.id
                    && record
                        .topic
                        .is_some_and(|topic| message::decode_text(topic) == queue.topic)
            }))
    }
}
