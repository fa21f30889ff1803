//! Finds the messages and queues that may belong to deleted topics, if the topic table is absent.
//!
//! Deleting a topic removes its queues and leaves its messages, just as losing the queues does.
//! Only `config/topics.json` tells the two apart.

use crate::analysis::losses::queue_files;
use crate::format::consume_queue::{self, UNIT_U64, Unit};
use crate::format::layout::QueueKey;
use crate::format::{layout, topics};
use crate::ids;
use crate::open::parts;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store};
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::facts;
use storescope_model::result::losses::{Loss, LossFate};
use storescope_model::{Fact, Finding, Scope, Severity};

/// The intact messages that a startup does not serve.
#[derive(Default)]
pub(super) struct UnservedMessages {
    /// For each topic that an operator can delete, those that are in no queue.
    by_topic: BTreeMap<String, Unqueued>,
    has_others: bool,
}

#[derive(Default)]
struct Unqueued {
    /// The user messages among them.
    count: u64,
    last_offset: i64,
}

impl UnservedMessages {
    /// Returns an empty tally if `startup` needs one: it is unrepaired, and `config/` was left out.
    pub fn if_needed(startup: &SimulatedStartup<'_>) -> Option<Self> {
        let store = startup.edited;
        let is_needed = startup.remedies.is_empty()
            && !store.is_dir(&layout::config_dir())
            && !parts::is_brokers_own_directory(store);
        is_needed.then(Self::default)
    }

    pub fn add(&mut self, loss: &Loss) {
        if !loss.readable || !loss.fate.is_loss() {
            return;
        }
        if loss.fate != LossFate::Unreachable || topics::is_internal(&loss.topic) {
            self.has_others = true;
            return;
        }
        let topic = match self.by_topic.get_mut(&loss.topic) {
            Some(topic) => topic,
            None => self.by_topic.entry(loss.topic.clone()).or_default(),
        };
        if loss.is_user_message() {
            topic.count = topic.count.saturating_add(loss.messages());
        }
        topic.last_offset = topic
            .last_offset
            .max(loss.physical_offset.unwrap_or(i64::MAX));
    }

    pub fn has_unqueued(&self) -> bool {
        !self.by_topic.is_empty()
    }

    /// Reports the topics whose unreachable messages precede all of their entries in `queues`. The
    /// finding withholds the advice, unless the store `keeps_advice` or loses other intact
    /// messages.
    pub fn finding(
        &self,
        queues: &Store,
        keeps_advice: bool,
    ) -> Result<Option<Finding>, ReadError> {
        let files = queue_files(queues);
        let mut deleted: BTreeMap<_, _> = self.by_topic.iter().collect();
        let mut seen = BTreeSet::new();
        for (path, queue, _) in &files {
            if let Some((topic, file)) = deleted.get(&queue.topic).zip(queues.get(path))
                && seen.insert(queue)
            {
                let first =
                    first_log_offset(&**file).map_err(|error| error.in_file(path.as_str()))?;
                // Deletion leaves no file, and dispatch creates none without an entry.
                if first.is_none_or(|offset| offset <= topic.last_offset) {
                    deleted.remove(&queue.topic);
                }
            }
        }
        // If no topic has kept its queues, they were lost.
        let has_live_topic = files
            .iter()
            .any(|(_, queue, _)| !deleted.contains_key(&queue.topic));
        let largest = deleted.iter().max_by_key(|(_, topic)| topic.count);
        let Some((name, _)) = largest.filter(|_| has_live_topic) else {
            return Ok(None);
        };
        let facts = facts! {
            topic = Fact::topic(name.as_str()),
            topics = deleted.len(),
            n = deleted.values().map(|topic| topic.count).sum::<u64>(),
        };
        Ok(Some(Finding {
            limits: !keeps_advice && !self.has_others && deleted.len() == self.by_topic.len(),
            ..Finding::new(ids::TOPICS_UNCONFIRMED, Severity::Warning, None, facts)
                .about(Scope::topic(name.as_str()))
        }))
    }
}

/// Reports those of the `faulty` queues that an operator may have deleted, in a store that has lost
/// its topic table. Neither they nor the later queues of their topics have files.
pub(super) fn possibly_deleted_queues(
    store: &Store,
    mut faulty: BTreeSet<QueueKey>,
) -> Vec<Finding> {
    let present: BTreeSet<_> = queue_files(store)
        .into_iter()
        .map(|(_, queue, _)| queue)
        .collect();
    // If no topic has kept its queues, they were lost.
    if present.is_empty() {
        return Vec::new();
    }
    faulty.retain(|queue| {
        let next = present.range(queue..).next();
        !topics::is_internal(&queue.topic) && next.is_none_or(|next| next.topic != queue.topic)
    });
    let path = layout::config_dir().join(layout::TOPICS);
    let report = |queue: &QueueKey| {
        let facts = facts! { queue = Fact::queue(queue.label()), path = &path };
        Finding::new(ids::QUEUE_POSSIBLY_DELETED, Severity::Warning, None, facts)
            .about(Scope::file(&path))
            .about(Scope::queue(queue.label()))
    };
    faulty.iter().map(report).collect()
}

/// Returns the log offset in the first entry of a queue file, after any padding.
fn first_log_offset(file: &dyn ReadAt) -> Result<Option<i64>, ReadError> {
    let mut window = ReadWindow::for_point_reads(file);
    let size = usize_of(UNIT_U64);
    for position in (0..file.size()).step_by(size) {
        let bytes = window.bytes_at(position, size)?;
        match consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()) {
            Ok(entry) if entry == Unit::BLANK => {}
            Ok(entry) if entry.is_valid() => return Ok(Some(entry.offset)),
            _ => break,
        }
    }
    Ok(None)
}
