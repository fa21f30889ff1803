//! Finds contradictions between files that the broker's startup does not compare.
//!
//! Each check reads only file headers, single queue entries and records, or a file of `config/`.

use crate::analysis::retention::LogFileAges;
use crate::contents::running::RunningBroker;
use crate::format::{layout, topics};
use crate::ids;
use crate::open::parts::is_brokers_own_directory;
use crate::options::{BROKER_NAME, CLUSTER_NAME, Settings};
use crate::records;
use crate::release::Release;
use crate::startup::metadata::config;
use crate::startup::metadata::config_in_rocksdb::{has_metadata_database, version_counter};
use crate::startup::metadata::offset_table::parse_committed_offsets;
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::facts;
use storescope_model::{Fact, Facts, Finding, Location, Scope, Severity};

/// The files of a broker that has started.
pub(super) struct Witnesses<'s> {
    pub startup: &'s SimulatedStartup<'s>,
    pub running: RunningBroker<'s>,
    pub release: &'s Release,
    pub settings: &'s Settings,
    pub offsets: &'s ConsumerOffsets,
}

fn warning(id: &str, path: &StorePath, facts: Facts) -> Finding {
    Finding::new(id, Severity::Warning, Some(Location::whole(path, 0)), facts)
}

impl Witnesses<'_> {
    /// Reports a log file that begins later than the next one, as a file of another broker can.
    pub fn misordered_log_file(&self) -> Result<Option<Finding>, ReadError> {
        let running = self.running;
        let log = &running.memory.log;
        let mut previous = None;
        for file in log.files.iter().filter(|it| it.from < log.max_offset()) {
            let path = running.disk.path(file.file);
            if self.startup.examined.get(&path).is_none() {
                continue;
            }
            let Some(next) = running.first_store_time(file)?.filter(|time| *time > 0) else {
                continue;
            };
            if let Some((path, time)) = previous.replace((path, next))
                && time > next
            {
                let facts = facts! { path = &path, time = time, next = next };
                return Ok(Some(warning(ids::LOG_FILE_NEWER, &path, facts)));
            }
        }
        Ok(None)
    }

    /// Reports that the oldest log files are gone before they have expired, if their messages may
    /// be unread or another node still has them. Only a settings file shows when they expire.
    pub fn missing_log_start(&self) -> Result<Option<Finding>, ReadError> {
        let store = self.startup.edited;
        let first = self.running.memory.log.files.first();
        let first = first.filter(|file| file.from > 0 && is_brokers_own_directory(store));
        let Some((first, now)) = first.zip(self.startup.time_ms) else {
            return Ok(None);
        };
        // The first message of a file is the one that closed the file before it.
        let retention_ms = LogFileAges::new(store, self.running, self.settings).retention_ms;
        let closed = self.running.first_store_time(first)?;
        let Some(time) = closed.filter(|time| time.saturating_add(retention_ms) > now) else {
            return Ok(None);
        };
        let mut other_files = store.replicas.iter().flat_map(records::commit_log_files);
        let is_shown = other_files.any(|(start, _)| start < first.from)
            || self.has_queue_with_unread_start()?;
        let hours = self.settings.file_reserved_time;
        let facts = facts! { offset = first.from, time = time, hours = hours };
        Ok(is_shown.then(|| warning(ids::LOG_START_MISSING, &layout::commit_log_dir(), facts)))
    }

    /// Returns true if a queue begins after messages that no group has read, or after its offset in
    /// `delayOffset.json`. A group whose offset is before its queue has a finding of its own, and
    /// dead letters ordinarily stay unread.
    fn has_queue_with_unread_start(&self) -> Result<bool, ReadError> {
        let delivered = config::read_delay_queue_offsets(self.startup.edited, self.release.known)?;
        let rows = self.offsets.groups.iter();
        let consumed: BTreeSet<(&str, i32)> = rows
            .filter(|row| row.consumer_offset.is_some())
            .map(|row| (row.topic.as_str(), row.queue_id))
            .collect();
        Ok(self.offsets.topics.iter().any(|queue| {
            let (topic, id) = (queue.topic.as_str(), queue.queue_id);
            if topic == topics::SCHEDULE {
                return delivered
                    .get(&id)
                    .is_some_and(|next| *next < queue.min_offset);
            }
            let needs_reader =
                !topics::is_internal(topic) && !topics::is_retry_or_dead_letter(topic);
            queue.min_offset > 0 && needs_reader && !consumed.contains(&(topic, id))
        }))
    }

    /// Reports delay queues that a node with a controller builds only after it has joined. They
    /// exist in memory by then, and if the node truncates its log to match the master's,
    /// `ConsumeQueue#truncateDirtyLogicFiles` makes an empty queue skip every earlier message.
    pub fn unbuilt_delay_queues(&self) -> Result<Option<Finding>, ReadError> {
        let (running, memory) = (self.running, self.running.memory);
        let has_controller = self.settings.controller_mode && !memory.in_rocksdb;
        let Some((waiting, _)) = memory.waited_from.filter(|_| has_controller) else {
            return Ok(None);
        };
        let levels = running
            .queues()
            .filter(|queue| queue.topic == topics::SCHEDULE);
        for queue in levels.filter(|queue| !self.startup.edited.is_dir(&queue.folder())) {
            let first = running.offset_range(topics::SCHEDULE, queue.id).min_offset;
            if running.log_offset(topics::SCHEDULE, queue.id, first)? >= Some(waiting) {
                let facts = facts! { path = &queue.folder().parent() };
                return Ok(Some(
                    Finding::new(ids::DELAY_QUEUES_UNBUILT, Severity::Warning, None, facts)
                        .about(Scope::file(&queue.folder().parent())),
                ));
            }
        }
        Ok(None)
    }

    /// Reports committed offsets that the first startup with RocksDB does not import.
    /// `RocksDBConsumerOffsetManager#merge` needs a `dataVersion` above that of the new database,
    /// but 4.x writes none, and 5.x raises it only after 500 commits.
    pub fn unimported_offsets(&self) -> Result<Option<Finding>, ReadError> {
        let store = self.startup.edited;
        if !self.has_rocksdb_store() || has_metadata_database(store) {
            return Ok(None);
        }
        let file = config::load_one(store, self.release.known, layout::CONSUMER_OFFSETS)?;
        if file.said.get("dataVersion").map_or(0, version_counter) > 0 {
            return Ok(None);
        }
        let offsets = parse_committed_offsets(&file.said);
        let first = offsets
            .keys()
            .find(|(_, topic)| !topics::is_internal(topic));
        Ok(first.zip(file.taken).map(|((group, _), path)| {
            let facts = facts! { path = &path, group = Fact::group(group.as_str()) };
            warning(ids::POSITIONS_NOT_IMPORTED, &path, facts)
        }))
    }

    /// Reports settings that name another broker than `brokerIdentity`. The node then never
    /// registers (`ReplicasManager#checkMetadataValid`).
    pub fn changed_broker_name(&self) -> Option<Finding> {
        let mut findings = self.startup.started.outcome.findings.iter();
        let identity = findings.find(|finding| finding.id == ids::MEMBER_ID)?;
        let names = [(BROKER_NAME, "broker"), (CLUSTER_NAME, "cluster")];
        let (key, stored, configured) = names.into_iter().find_map(|(key, name)| {
            let configured = self.startup.asked.host_settings.get(key)?.trim();
            let stored = identity.facts.get(name)?.as_text()?;
            (configured != stored).then_some((key, stored, configured))
        })?;
        let facts = facts! {
            key = key,
            stored = Fact::text(stored),
            configured = Fact::text(configured),
        };
        let (id, place) = (ids::MEMBER_NAME_DIFFERS, identity.place.clone());
        Some(Finding::new(id, Severity::Error, place, facts).about(Scope::setting(key)))
    }

    /// Returns true for `storeType=defaultRocksDB`, from the release on which it was tried.
    fn has_rocksdb_store(&self) -> bool {
        self.settings.has_rocksdb_queues() && self.release.is_since("5.3.3")
    }
}
