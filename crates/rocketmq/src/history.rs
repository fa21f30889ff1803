//! What operators have done to a broker's topics: which ones they deleted, created again or gave
//! fewer queues.
//!
//! The messages of such a topic stay in the commit log, as they do if `topics.json` or a queue is
//! lost. The table's `dataVersion` tells the two apart: it counts every change, and has the time of
//! the last (`TopicConfigManager#deleteTopicConfig`, `#updateTopicConfig`).

use super::format::consume_queue::{self, UNIT_U64, Unit};
use super::format::{fastjson, layout, topics};
use super::release::SupportedRelease;
use super::startup::metadata::config::{self, LoadedConfig};
use crate::options::is_role_unknown;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::long_len;
use storescope_bytes::store::{ReadError, Store, StorePath, read_at_most};
use storescope_model::broker::RecoveryOptions;

/// A send that the broker had already accepted can be stored just after a change.
const IN_FLIGHT_MS: i64 = 100;

/// The history of a store's topics. Without a topic table that can be trusted, it explains nothing.
#[derive(Default)]
pub(crate) struct History {
    /// The number of queues that producers write to, by topic.
    topics: Option<BTreeMap<String, i32>>,
    last_change_ms: Option<i64>,
    /// An upper bound on the changes other than the creation of the present topics.
    other_changes: Option<i64>,
    /// True if the table is the backup, so that the last change is unknown.
    is_outdated: bool,
}

impl History {
    pub fn read(store: &Store, release: SupportedRelease) -> Result<Self, ReadError> {
        Ok(Self::of(store, &config::load(store, release)?, release))
    }

    /// Like [`Self::read`], for `files` that are already loaded.
    pub fn of(store: &Store, files: &[LoadedConfig], release: SupportedRelease) -> Self {
        let file = files.iter().find(|file| file.name == layout::TOPICS);
        let Some(table) = file.and_then(|file| file.said.get("topicConfigTable")?.as_object())
        else {
            return Self::default();
        };
        let with_queues = topics_with_queue_files(store);
        let unlisted = with_queues.iter().filter(|topic| {
            !table.contains_key(**topic) && !topics::is_retry_or_dead_letter(topic)
        });
        let taken = file.and_then(|file| file.taken.as_ref());
        let is_outdated = taken.is_some_and(|path| path.as_str().ends_with(".bak"));
        // Recovery gives a deleted topic queues again, but most queues belong to live topics. The
        // backup lacks the newest of them.
        if !is_outdated && unlisted.count() > with_queues.len() / 2 || table.is_empty() {
            return Self::default();
        }
        // The transaction topics are built in only since 5.0, like the timer.
        let was_created = |topic: &&String| {
            with_queues.contains(topic.as_str())
                || topics::is_retry_or_dead_letter(topic)
                || !release.policy().has_timer_wheel
                    && [topics::HALF, topics::OP].contains(&topic.as_str())
        };
        let created = long_len(table.keys().filter(was_created).count());
        let version = |name| fastjson::long(file?.said.get("dataVersion")?.get(name)?);
        let queue_counts = table.iter().map(|(name, config)| {
            let count = config.get("writeQueueNums").and_then(fastjson::int);
            (name.clone(), count.unwrap_or(i32::MAX))
        });
        Self {
            topics: Some(queue_counts.collect()),
            last_change_ms: version("timestamp"),
            other_changes: version("counter").map(|all| all.saturating_sub(created)),
            is_outdated,
        }
    }

    /// Returns true if there is no topic table that can be trusted.
    pub fn is_unknown(&self) -> bool {
        self.topics.is_none()
    }

    /// Returns true if `topic` was deleted after its message of the time `stored_ms`. The broker
    /// still delivers the pending retries of a deleted group.
    pub fn is_deleted(&self, topic: &str, stored_ms: Option<i64>) -> bool {
        self.topics
            .as_ref()
            .is_some_and(|topics| !topics.contains_key(topic))
            && !topics::is_internal(topic)
            && self.allows_deletion_after(
                stored_ms.filter(|_| self.is_outdated || !topics::is_retry_or_dead_letter(topic)),
            )
    }

    /// Returns true if the queue's topic was deleted, or reduced to fewer queues, after the queue's
    /// last message.
    pub fn is_retired(&self, topic: &str, queue_id: i32, last_stored_ms: Option<i64>) -> bool {
        match self.topics.as_ref().and_then(|topics| topics.get(topic)) {
            Some(count) => {
                queue_id >= *count
                    && !topics::is_internal(topic)
                    && self.may_have_changed_after(last_stored_ms)
            }
            None => self.is_deleted(topic, last_stored_ms),
        }
    }

    /// Returns true if a topic can have been deleted after `time_ms`. That takes two changes which
    /// the present topics do not account for: its creation and its deletion.
    pub fn allows_deletion_after(&self, time_ms: Option<i64>) -> bool {
        self.other_changes.is_some_and(|changes| changes >= 2)
            && self.may_have_changed_after(time_ms)
    }

    /// Returns true if no topic can have been deleted and created again after `time_ms`.
    pub fn rules_out_deletion_after(&self, time_ms: i64) -> bool {
        let is_unchanged = !self.may_have_changed_after(Some(time_ms));
        !self.is_outdated && (is_unchanged || matches!(self.other_changes, Some(0 | 1)))
    }

    fn may_have_changed_after(&self, time_ms: Option<i64>) -> bool {
        let times = time_ms.zip(self.last_change_ms);
        times.is_none_or(|(time, change)| time <= change.saturating_add(IN_FLIGHT_MS))
    }
}

/// Deleting a topic in 4.x leaves its folder, but none of its files.
fn topics_with_queue_files(store: &Store) -> BTreeSet<&str> {
    let dir = layout::consume_queue_dir();
    store
        .files()
        .filter_map(|(path, _)| {
            let (topic, queue) = path.below(&dir)?.split_once('/')?;
            queue.contains('/').then_some(topic)
        })
        .filter(|topic| !topics::is_internal(topic) && !topics::is_light_queue(topic))
        .collect()
}

/// Returns true if the node may be a slave that joined a running master. Its queues begin in the
/// middle, and it has the master's committed offsets for queues that it has never seen. A master
/// whose queues were rebuilt looks the same, so any setting that gives the role decides instead.
pub(crate) fn may_have_joined_late(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<bool, ReadError> {
    if !is_role_unknown(options) {
        return Ok(false);
    }
    let entries = first_entries(store, &layout::consume_queue_dir())?;
    let padded = entries.iter().filter(|(_, entry)| *entry == Unit::BLANK);
    // Such a slave has no entry for the master's first log file, which an idle queue would keep.
    let has_first_message = entries
        .iter()
        .any(|(_, entry)| entry.offset == 0 && entry.is_valid() && *entry != Unit::BLANK);
    let padded_topics: BTreeSet<StorePath> =
        padded.map(|(path, _)| path.parent().parent()).collect();
    Ok(padded_topics.len() > 1 && !has_first_message)
}

/// Returns the first file of each queue below `dir`, with its first entry.
pub(super) fn first_entries(
    store: &Store,
    dir: &StorePath,
) -> Result<Vec<(StorePath, Unit)>, ReadError> {
    let mut entries: Vec<(StorePath, Unit)> = Vec::new();
    for (path, file) in store.only_folder(dir).files() {
        if entries
            .last()
            .is_none_or(|(last, _)| last.parent() != path.parent())
        {
            let bytes =
                read_at_most(&**file, 0, UNIT_U64).map_err(|error| error.in_file(path.as_str()))?;
            if let Ok(entry) = consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ())
            {
                entries.push((path.clone(), entry));
            }
        }
    }
    Ok(entries)
}
