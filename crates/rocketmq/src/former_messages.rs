//! Recognises the messages that stay in the commit log although their queue is no longer theirs.
//!
//! Deleting a topic removes its queues, but its messages remain until retention deletes them. They
//! are no loss. If the topic was created again, dispatching them would even displace the new
//! messages, which have the same queue offsets. A queue whose files were lost can also begin again
//! at offset 0. Dispatch cannot bring its earlier messages back either, but they get a finding.

use super::format::consume_queue::Unit;
use super::format::layout::{self, QueueKey};
use super::format::topics;
use super::history::{History, first_entries};
use super::ids;
use super::records;
use super::release::SupportedRelease;
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, ReadWindow, Store};
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Scope, Severity};

/// Where the present queues of one topic begin in the log.
#[derive(Default)]
pub(crate) struct Generation {
    /// The log offset of each queue's message 0, or `None` if its files no longer have that entry.
    starts: BTreeMap<String, Option<i64>>,
}

impl Generation {
    pub fn read(store: &Store, topic: &str) -> Result<Self, ReadError> {
        let entries = first_entries(store, &layout::consume_queue_dir().join(topic))?;
        let starts = entries.into_iter().map(|(path, entry)| {
            let is_first = path.name() == layout::file_name(0);
            let is_message = entry.is_valid() && entry != Unit::BLANK;
            let start = (is_first && is_message).then_some(entry.offset);
            (path.parent().name().to_owned(), start)
        });
        Ok(Self {
            starts: starts.collect(),
        })
    }

    /// Returns the log offset of the topic's first message, if all its queues still begin at offset
    /// 0. Earlier messages with that name belong to a topic that was deleted, or to a lost queue.
    pub fn start(&self) -> Option<i64> {
        self.starts.values().copied().min().flatten()
    }

    fn start_of(&self, queue: &QueueKey) -> Option<i64> {
        self.starts.get(&queue.id.to_string()).copied().flatten()
    }
}

/// What a message's queues show about it, before and after recovery.
#[derive(Clone, Copy)]
pub(crate) struct QueueEvidence {
    /// The input has entries in its queue, though none for this message.
    pub has_entries: bool,
    /// Recovery gives it an entry.
    pub is_dispatched: bool,
    pub is_truncated: bool,
    /// The log offset in the first entry of the recovered queue.
    pub rebuilt_start: Option<i64>,
}

/// Recognises former messages during a scan of the log.
pub(crate) struct FormerMessages<'s> {
    store: &'s Store,
    pub history: History,
    generations: BTreeMap<String, Generation>,
    /// For each topic that is known to have begun again, the log offset at which one queue did.
    restarts: BTreeMap<String, i64>,
    /// Whether the first entry of each queue that was examined points to its message 0.
    examined: BTreeMap<QueueKey, bool>,
    /// The number of messages before each restart, and the store time of the last.
    before_restart: BTreeMap<QueueKey, (u64, i64)>,
}

impl<'s> FormerMessages<'s> {
    pub fn new(store: &'s Store, release: SupportedRelease) -> Result<Self, ReadError> {
        Ok(Self {
            store,
            history: History::read(store, release)?,
            generations: BTreeMap::new(),
            restarts: BTreeMap::new(),
            examined: BTreeMap::new(),
            before_restart: BTreeMap::new(),
        })
    }

    fn generation(&mut self, topic: &str) -> Result<&Generation, ReadError> {
        if !self.generations.contains_key(topic) {
            let generation = Generation::read(self.store, topic)?;
            self.generations.insert(topic.to_owned(), generation);
        }
        Ok(self.generations.entry(topic.to_owned()).or_default())
    }

    /// Returns true if the message at the log offset `offset` belongs to a topic that was deleted,
    /// whether or not its name is in use again.
    pub fn is_deleted(
        &mut self,
        topic: &str,
        offset: i64,
        stored_ms: Option<i64>,
    ) -> Result<bool, ReadError> {
        Ok(self.history.is_deleted(topic, stored_ms)
            || !topics::is_internal(topic)
                && self.history.allows_deletion_after(stored_ms)
                && self.generation(topic)?.start() > Some(offset))
    }

    /// Returns true if a message without an entry in the input is deleted, or precedes a restart of
    /// its queue. Messages must be passed in log order.
    pub fn contains(
        &mut self,
        queue: &QueueKey,
        offset: i64,
        stored_ms: Option<i64>,
        evidence: QueueEvidence,
    ) -> Result<bool, ReadError> {
        if topics::is_internal(&queue.topic) {
            return Ok(false);
        }
        // A power failure can undo both the queues and the configuration of a new topic, so its
        // truncated messages still count.
        let is_left = !evidence.is_truncated && !evidence.is_dispatched;
        if is_left && self.is_deleted(&queue.topic, offset, stored_ms)? {
            return Ok(true);
        }
        let start = match evidence.has_entries {
            true => self.generation(&queue.topic)?.start_of(queue),
            false => evidence.rebuilt_start,
        };
        let has_restarted = match start.filter(|start| *start > offset) {
            Some(start) => self.restarts_at(queue, start)?,
            None => false,
        };
        // A queue that has had no message since its topic began again shows no restart of its own.
        let follows_topic = !evidence.has_entries
            && !evidence.is_dispatched
            && self.restarts.get(&queue.topic) > Some(&offset);
        let is_counted = match has_restarted {
            true => evidence.has_entries && !evidence.is_dispatched,
            false => follows_topic,
        };
        if is_counted {
            let (count, last_ms) = self.before_restart.entry(queue.clone()).or_default();
            (*count, *last_ms) = (count.saturating_add(1), stored_ms.unwrap_or(*last_ms));
        }
        Ok(has_restarted || follows_topic)
    }

    /// Returns true if the log has the message with queue offset 0 of this queue at `offset`.
    fn restarts_at(&mut self, queue: &QueueKey, offset: i64) -> Result<bool, ReadError> {
        if let Some(known) = self.examined.get(queue) {
            return Ok(*known);
        }
        let files = records::commit_log_files(self.store);
        let file = files.iter().rfind(|(start, _)| *start <= offset);
        let Some(((start, path), data)) = file.zip(file.and_then(|it| self.store.get(&it.1)))
        else {
            return Ok(false);
        };
        let mut window = ReadWindow::for_point_reads(&**data);
        let record = records::read_record_at(&mut window, path, *start, offset)
            .map_err(|error| error.in_file(path.as_str()))?;
        let begins_queue = record.is_some_and(|record| {
            record.stored.queue_offset == 0
                && record.stored.queue_id == queue.id
                && record.is_in_topic(&queue.topic)
        });
        self.examined.insert(queue.clone(), begins_queue);
        if begins_queue {
            self.restarts.entry(queue.topic.clone()).or_insert(offset);
        }
        Ok(begins_queue)
    }

    /// Reports the queues that began again although their topics were not created again.
    pub fn restarted_queue_finding(&self) -> Option<Finding> {
        let queues = (self.before_restart.iter())
            .filter(|(_, (_, last_ms))| self.history.rules_out_deletion_after(*last_ms));
        let (first, _) = queues.clone().next()?;
        let messages = queues.clone().map(|(_, (count, _))| *count);
        // A filter names only one queue, so for several it selects everything before the restart.
        let restarts = queues
            .clone()
            .filter_map(|(queue, _)| self.restarts.get(&queue.topic));
        let before = format!("at:..{}", restarts.max()?.saturating_sub(1));
        let filter = match queues.clone().count() {
            1 => format!("topic:{} queue:{} {before}", first.topic, first.id),
            _ => before,
        };
        let facts = facts! {
            queue = Fact::queue(first.label()),
            queues = queues.count(),
            filter = Fact::text(filter),
            messages = messages.fold(0, u64::saturating_add),
        };
        let place = Some(Location::whole(&first.folder(), 0));
        Some(
            Finding::new(ids::QUEUE_RESTARTED, Severity::Warning, place, facts)
                .about(Scope::queue(first.label())),
        )
    }
}
