//! Loads and rebuilds the message key index, a list of hash table files (`IndexService` and
//! `IndexFile`, as of 4.9).
//!
//! After a crash, loading deletes every file that is newer than the checkpoint's index timestamp.
//! Recovery then re-indexes only the commit log files that it scans, so the entries of earlier
//! messages are lost.

use super::lazy_rebuild::{
    DispatchRecord, PendingIndexEntries, RebuiltIndexFile, SlotState, indexed_keys, key_hashes,
    seconds_since_file_start,
};
use crate::decode::java;
use crate::decode::num::{pos_of, u64_of, usize_of};
use crate::facts;
use crate::recovery::replay::map::{Lane, LaneKind};
use crate::recovery::replay::trace::{Change, LaneEnd, LaneMove};
use crate::recovery::{Fact, Finding, Location, Severity};
use crate::rocketmq::format::index_file::{HEADER, IndexHeader, SLOT, read_header};
use crate::rocketmq::format::layout;
use crate::rocketmq::format::message::{self, Transaction};
use crate::rocketmq::ids;
use crate::rocketmq::options::Settings;
use crate::rocketmq::rules;
use crate::rocketmq::startup::common::store_log::lines;
use crate::rocketmq::startup::{INDEX_MSG_TIMESTAMP, StartupContext, StartupResult};
use crate::store::overlay::{FileNo, Overlay};
use crate::store::{ReadError, Store, StorePath};
use std::rc::Rc;

/// An index file in memory.
pub(crate) struct IndexFile {
    pub file: FileNo,
    /// The file name, such as `20231114221320000`. A file created during recovery gets a
    /// placeholder such as `<new-1>`, because the broker would name it after the current time.
    pub name: String,
    pub header: IndexHeader,
    pub lane: usize,
    pub end_at_last_step: Option<LaneEnd>,
    /// The entries that this startup has added to the index file, if any.
    pub puts: Option<PendingIndexEntries>,
}

impl IndexFile {
    /// Returns the file's entry count and the log offset of its last entry, for the diagram of the
    /// store.
    pub fn end(&self) -> LaneEnd {
        LaneEnd {
            entries: self.header.entries(),
            log_offset: self.header.end_phy_offset,
        }
    }

    /// Returns the change that shows the file's entries in the diagram of the store.
    fn change_on_load(&self) -> Change {
        Change::Lane {
            lane: self.lane,
            from: LaneEnd::EMPTY,
            to: self.end(),
            how: LaneMove::Read,
        }
    }
}

/// The index files of the simulated broker, and a record of those that it deleted and rebuilt.
pub(crate) struct IndexService {
    pub files: Vec<IndexFile>,
    slots: i32,
    entries: i32,
    new_files: u32,
    /// True if added entries are only counted, so that no key is hashed and no slot is read.
    pub counts_only: bool,
    /// The index files that crash recovery deleted. The analysis uses them to determine which
    /// entries are lost.
    destroyed: Vec<DeletedIndexFile>,
    rebuilt: u64,
    /// The subdirectory of `index/` at which loading failed. The broker tries to open everything in
    /// `index/` as a file.
    stopped_at: Option<StorePath>,
}

/// An index file that was deleted because it was newer than the checkpoint.
pub(crate) struct DeletedIndexFile {
    pub file: FileNo,
    pub entries: i64,
    pub begin_timestamp: i64,
}

impl IndexService {
    /// Creates an empty index with the configured slot and entry counts.
    pub fn new(settings: &Settings) -> Self {
        Self {
            files: Vec::new(),
            slots: settings.max_hash_slot_num,
            entries: settings.max_index_num,
            new_files: 0,
            counts_only: false,
            destroyed: Vec::new(),
            rebuilt: 0,
            stopped_at: None,
        }
    }

    /// Returns the number of index entries that startup has added.
    pub fn rebuilt_count(&self) -> u64 {
        self.rebuilt
    }

    /// Returns the number of hash slots per file.
    pub fn slots(&self) -> i32 {
        self.slots
    }

    /// Returns the files that loading deleted.
    pub fn deleted_files(&self) -> &[DeletedIndexFile] {
        &self.destroyed
    }
}

/// Returns the log offset of an index file's first entry, for the diagram of the store, or −1 if
/// there is none.
pub(crate) fn begin_phy_offset(store: &Store, path: &StorePath) -> i64 {
    match store.get(path).map(|file| read_header(path, &**file)) {
        Some(Ok(Some(header))) if header.index_count > 1 => header.begin_phy_offset,
        _ => -1,
    }
}

impl StartupContext<'_> {
    /// Loads the index files (`IndexService#load`).
    pub(crate) fn load_index(&mut self, last_exit_ok: bool) -> StartupResult {
        let dir = layout::index_dir();
        for entry in self.store.list(&dir).unwrap_or_default() {
            let path = dir.join(&entry.name);
            if self.index.stopped_at.is_some() {
                break;
            }
            self.load_index_file(&path, &entry.name, last_exit_ok)?;
        }
        self.store_log
            .print_without_values(&lines::INDEX_REGISTERED);
        let loaded = self.index.stopped_at.is_none();
        self.store_log.log_state_transition("LOAD_INDEX_OK", loaded);
        Ok(())
    }

    /// Loads one entry of `index/`. After a crash, a file that is newer than the checkpoint is
    /// deleted instead.
    fn load_index_file(
        &mut self,
        path: &StorePath,
        name: &str,
        last_exit_ok: bool,
    ) -> StartupResult {
        let found = self.disk.find(path);
        if self.rule_applies(&rules::INDEX_NAME, java::parse_long(name).is_none()) {
            let place = Location::whole(path, found.map_or(0, |file| self.disk.size(file)));
            let facts = facts! { path = path, name = Fact::path(name) };
            self.store_log.print(&lines::INDEX_NAME, || facts.clone());
            self.record_step(&rules::INDEX_NAME, Some(place), facts, Vec::new());
            return Ok(());
        }
        let Some(file) = found else {
            self.stop_at_index_directory(path);
            return Ok(());
        };
        let loaded = self.open_index_file(path, name, file)?;
        let is_newer = loaded.header.end_timestamp > self.checkpoint.index_msg_timestamp;
        if !last_exit_ok && self.rule_applies(&rules::INDEX_DESTROYED, is_newer) {
            self.destroy_index_file(path, &loaded);
        } else if self.is_rule_enabled(&rules::INDEX_KEPT) {
            self.keep_index_file(path, loaded);
        }
        Ok(())
    }

    /// Stops loading the index, because a directory cannot be opened as a file. 4.9 ignores the
    /// failure.
    fn stop_at_index_directory(&mut self, path: &StorePath) {
        self.store_log
            .print(&lines::INDEX_FOLDER, || facts! { path = path });
        if self.is_rule_enabled(&rules::INDEX_FOLDER_REFUSED) {
            self.index.stopped_at = Some(path.clone());
        }
        if self.is_rule_enabled(&rules::INDEX_FOLDER) {
            self.index.stopped_at = Some(path.clone());
            let place = Location::whole(path, 0);
            let facts = facts! { path = path };
            self.record_step(&rules::INDEX_FOLDER, Some(place), facts, Vec::new());
        }
    }

    /// Maps an index file and reads its header (`IndexHeader#load`). Entry 0 is never used, so the
    /// count is at least 1.
    fn open_index_file(
        &mut self,
        path: &StorePath,
        name: &str,
        file: FileNo,
    ) -> StartupResult<IndexFile> {
        self.check_and_extend_index_file(path, file);
        let mut header = read_header(path, self.disk.reader(file))?.unwrap_or_default();
        if self.rule_applies(&rules::INDEX_COUNT, header.index_count <= 0) {
            let place = Location::before(path, 36, 4);
            let facts = facts! { path = path, found = header.index_count };
            self.record_step(&rules::INDEX_COUNT, Some(place), facts, Vec::new());
            header.index_count = 1;
        }
        let diagram_index = self.diagram_file_index(path);
        let in_diagram = self.map.before.files.get(diagram_index);
        Ok(IndexFile {
            file,
            name: name.to_owned(),
            header,
            lane: in_diagram.map_or(usize::MAX, |file| file.lane),
            end_at_last_step: None,
            puts: None,
        })
    }

    /// Deletes an index file that is newer than the checkpoint, and remembers it for the count of
    /// lost entries.
    fn destroy_index_file(&mut self, path: &StorePath, loaded: &IndexFile) {
        let end = loaded.end();
        self.index.destroyed.push(DeletedIndexFile {
            file: loaded.file,
            entries: end.entries,
            begin_timestamp: loaded.header.begin_timestamp,
        });
        self.log_file_deletion(path, 0, 0);
        let facts = facts! {
            path = path,
            end = loaded.header.end_timestamp,
            checkpoint = self.checkpoint.index_msg_timestamp,
            entries = end.entries,
        };
        let changes = vec![
            loaded.change_on_load(),
            Change::Deleted {
                file: self.diagram_file_index(path),
            },
            Change::Lane {
                lane: loaded.lane,
                from: end,
                to: LaneEnd::EMPTY,
                how: LaneMove::Destroyed,
            },
        ];
        let place = Location::before(path, 8, 8);
        self.record_step(&rules::INDEX_DESTROYED, Some(place), facts, changes);
        self.disk.delete(loaded.file);
    }

    fn keep_index_file(&mut self, path: &StorePath, loaded: IndexFile) {
        self.store_log
            .print(&lines::INDEX_LOADED, || facts! { path = path });
        self.record_step(
            &rules::INDEX_KEPT,
            Some(Location::before(path, 0, HEADER)),
            facts! { path = path, entries = loaded.end().entries, end = loaded.header.end_timestamp },
            vec![loaded.change_on_load()],
        );
        self.index.files.push(loaded);
    }

    /// Fails startup if the index did not load (since 5.1). The broker checks for that failure only
    /// after recovery has modified the files.
    pub(crate) fn refuse_if_index_failed(&mut self) -> StartupResult {
        match self.index.stopped_at.clone() {
            Some(path) if self.is_rule_enabled(&rules::INDEX_FOLDER_REFUSED) => Err(self
                .record_startup_failure(
                    &rules::INDEX_FOLDER_REFUSED,
                    Some(Location::whole(&path, 0)),
                    facts! { path = &path },
                )),
            _ => Ok(()),
        }
    }

    /// Resizes an index file as the broker's memory mapping does: a file below the configured size
    /// is extended, and only the front of a longer file is used.
    fn check_and_extend_index_file(&mut self, path: &StorePath, file: FileNo) {
        let expected = self.settings.index_file_size();
        let found = self.disk.size(file);
        if pos_of(expected) == found {
            return;
        }
        self.observations.findings.push(
            Finding::new(
                ids::INDEX_SIZE,
                Severity::Warning,
                Some(Location::whole(path, found)),
                facts! { path = path, found = found, expected = expected },
            )
            .decisive(),
        );
        if self.is_rule_enabled(&rules::INDEX_RESIZED) {
            self.disk.extend(file, pos_of(expected));
            self.record_step(
                &rules::INDEX_RESIZED,
                Some(Location::whole(path, found)),
                facts! { path = path, found = found, expected = expected },
                Vec::new(),
            );
        }
    }

    /// Adds a message's keys to the index (`CommitLogDispatcherBuildIndex`,
    /// `IndexService#buildIndex`).
    pub(crate) fn build_index(&mut self, record: &DispatchRecord<'_>) -> StartupResult {
        let request = record.request;
        if self.rule_applies(&rules::INDEX_OFF, !self.settings.message_index_enable) {
            self.dispatched.count_rule_application(&rules::INDEX_OFF);
            return Ok(());
        }
        let Some(at) = self.get_or_create_index_file()? else {
            return Ok(());
        };
        let end = self
            .index
            .files
            .get(at)
            .map_or(0, |file| file.header.end_phy_offset);
        if self.rule_applies(&rules::INDEX_REPEATED, request.commit_log_offset < end) {
            self.dispatched
                .count_rule_application(&rules::INDEX_REPEATED);
            return Ok(());
        }
        if let Some(IndexFile {
            puts: Some(puts), ..
        }) = self.index.files.get_mut(at)
        {
            puts.begin_record(record, 0);
        }
        let properties = record.properties();
        let rollback = message::transaction(request.sys_flag) == Transaction::Rollback;
        if self.rule_applies(&rules::INDEX_ROLLBACK, rollback) {
            self.dispatched
                .count_rule_application(&rules::INDEX_ROLLBACK);
        } else if self.rule_applies(&rules::INDEX_TAGS, properties.tags().is_some()) {
            self.dispatched.count_rule_application(&rules::INDEX_TAGS);
        }
        if self.index.counts_only {
            let keys = indexed_keys(request, properties, self.rules).count();
            let put = |at, before| self.put_key(at, None, record, before);
            return (0..keys).try_fold(at, put).map(drop);
        }
        let hashes = key_hashes(request, record.topic_bytes(), properties, self.rules);
        let put = |at, (before, hash)| self.put_key(at, Some(hash), record, before);
        hashes.enumerate().try_fold(at, put).map(drop)
    }

    /// Returns the last index file, and creates a new one if it is full
    /// (`getAndCreateLastIndexFile`). A new file starts where the full one ends.
    fn get_or_create_index_file(&mut self) -> StartupResult<Option<usize>> {
        let last = self.index.files.len().checked_sub(1);
        let full = match last.and_then(|last| self.index.files.get(last)) {
            Some(file) if file.header.index_count < self.index.entries => {
                return Ok(last);
            }
            Some(file) => Some(file.header),
            None => None,
        };
        if !self.is_rule_enabled(&rules::INDEX_NEW_FILE) {
            return Ok(None);
        }
        self.index.new_files = self.index.new_files.saturating_add(1);
        let name = format!("<new-{}>", self.index.new_files);
        let dir = layout::index_dir();
        if self.index.new_files == 1 && !self.store.is_dir(&dir) {
            self.store_log
                .print(&lines::FOLDER_MADE, || facts! { path = &dir });
        }
        let path = dir.join(&name);
        let size = pos_of(self.settings.index_file_size());
        let file = self.disk.create(path.clone(), size);
        let mut header = IndexHeader {
            index_count: 1,
            ..IndexHeader::default()
        };
        if let Some(full) = full {
            if full.end_phy_offset > 0 {
                header.begin_phy_offset = full.end_phy_offset;
                header.end_phy_offset = full.end_phy_offset;
            }
            if full.end_timestamp > 0 {
                header.begin_timestamp = full.end_timestamp;
                header.end_timestamp = full.end_timestamp;
                // The broker flushes the full index file and then advances the checkpoint's index
                // timestamp to that file's end.
                let from = self.checkpoint.index_msg_timestamp;
                self.checkpoint.index_msg_timestamp = full.end_timestamp;
                let change = self.record_tracked_value_change(
                    &INDEX_MSG_TIMESTAMP,
                    Some(from),
                    Some(full.end_timestamp),
                );
                self.dispatched.changes.push(change);
                self.write_checkpoint()?;
            }
            self.write_index_file(self.index.files.len().saturating_sub(1))?;
            if let Some(IndexFile {
                puts: Some(puts), ..
            }) = self.index.files.last_mut()
            {
                puts.close();
            }
        }
        let lane = self.map.allocate_row_index();
        self.map.allocate_file_index();
        let changes = vec![
            Change::NewLane {
                lane: Lane {
                    kind: LaneKind::Index,
                    name: name.clone(),
                    log_start: -1,
                },
            },
            Change::Created {
                path: path.clone(),
                lane,
                start: 0,
                size,
            },
        ];
        self.record_step_with_changes(
            &rules::INDEX_NEW_FILE,
            Some(Location::missing(&path)),
            facts! { path = &path },
            changes,
        );
        self.index.files.push(IndexFile {
            file,
            name,
            header,
            lane,
            end_at_last_step: None,
            puts: None,
        });
        Ok(self.index.files.len().checked_sub(1))
    }

    /// Adds a key to index file number `at`, or to a new file if file `at` is full
    /// (`IndexService#putKey`). Returns the number of the file used. `before` is the number of this
    /// message's keys that are already indexed.
    fn put_key(
        &mut self,
        at: usize,
        key_hash: Option<i32>,
        record: &DispatchRecord<'_>,
        before: usize,
    ) -> StartupResult<usize> {
        let full = self
            .index
            .files
            .get(at)
            .is_none_or(|file| file.header.index_count >= self.index.entries);
        let at = if full {
            self.log_index_file_full(at);
            self.get_or_create_index_file()?.unwrap_or(at)
        } else {
            at
        };
        if self.is_rule_enabled(&rules::INDEX_PUT) {
            self.put_index_entry(at, key_hash, record, before)?;
        }
        Ok(at)
    }

    fn log_index_file_full(&mut self, at: usize) {
        let Some(file) = self.index.files.get(at) else {
            return;
        };
        let (count, max) = (file.header.index_count, self.index.entries);
        self.store_log
            .print(&lines::INDEX_OVER, || facts! { count = count, most = max });
        self.store_log.print(
            &lines::INDEX_FULL,
            || facts! { path = &layout::index_dir().join(&file.name) },
        );
    }

    /// Appends an index entry and makes it the head of its slot's chain (`IndexFile#putKey`).
    /// Without a hash the entry is only counted.
    fn put_index_entry(
        &mut self,
        at: usize,
        key_hash: Option<i32>,
        record: &DispatchRecord<'_>,
        before: usize,
    ) -> StartupResult {
        let Some(index) = self.index.files.get_mut(at) else {
            return Ok(());
        };
        let (file, header) = (index.file, index.header);
        let puts = index.puts.get_or_insert_with(|| {
            let mut puts = PendingIndexEntries::new(self.disk.shared(file), header);
            puts.begin_record(record, before);
            puts
        });
        let slot = key_hash.map(|hash| hash.checked_rem(self.index.slots).unwrap_or(0));
        let previous = puts.put(slot, header.index_count)?;
        let is_out_of_range =
            self.rule_applies(&rules::INDEX_SLOT, previous == SlotState::OutOfRange);
        if is_out_of_range {
            self.dispatched.count_rule_application(&rules::INDEX_SLOT);
        }
        let (offset, time) = (
            record.request.commit_log_offset,
            record.request.store_timestamp,
        );
        let (seconds, bounded) = seconds_since_file_start(&header, time);
        if self.rule_applies(&rules::INDEX_TIME, bounded != seconds) {
            self.dispatched.count_rule_application(&rules::INDEX_TIME);
        }
        self.index.rebuilt = self.index.rebuilt.saturating_add(1);
        self.dispatched.count_indexed(at);
        if let Some(index) = self.index.files.get_mut(at) {
            if index.end_at_last_step.is_none() {
                index.end_at_last_step = Some(LaneEnd {
                    log_offset: offset,
                    ..index.end()
                });
            }
            let counts_slots = self.settings.release.policy().counts_slots;
            let opens_slot = is_out_of_range || previous == SlotState::Free || !counts_slots;
            index.header.count(offset, time, opens_slot);
        }
        Ok(())
    }

    /// Writes the in-memory checkpoint to its file (`StoreCheckpoint#flush`).
    pub(crate) fn write_checkpoint(&mut self) -> StartupResult {
        if let Some(file) = self.disk.find(&layout::checkpoint_file()) {
            let longs = self.settings.release.policy().checkpoint_longs;
            self.disk.write(file, 0, &self.checkpoint.to_bytes(longs))?;
        }
        Ok(())
    }

    /// Writes the in-memory index state to the files, so that a snapshot of the store includes it.
    pub(crate) fn write_index(&mut self) -> StartupResult {
        (0..self.index.files.len()).try_for_each(|at| self.write_index_file(at))
    }

    fn write_index_file(&mut self, at: usize) -> StartupResult {
        let rebuilt = self.lazily_rebuilt_index_file(at);
        let Some(IndexFile { file, header, .. }) = self.index.files.get(at) else {
            return Ok(());
        };
        match rebuilt {
            Some(rebuilt) => self.disk.replace_file_content(*file, Rc::new(rebuilt)),
            None => self.disk.write(*file, 0, &header.to_bytes())?,
        }
        Ok(())
    }

    /// Returns the lazily generated content of an index file, if this startup added entries to it.
    pub(crate) fn lazily_rebuilt_index_file(&self, at: usize) -> Option<RebuiltIndexFile> {
        let index = self.index.files.get(at)?;
        let log = |log| self.store.get(&self.disk.path(log)).cloned();
        Some(RebuiltIndexFile::new(
            index.puts.as_ref()?,
            index.header,
            self.index.slots,
            self.new_record_validator(false),
            log,
        ))
    }
}

/// Returns the CRC-32 of an index file's slot table, for comparison with the state dump of the real
/// broker.
pub(crate) fn slots_crc(disk: &Overlay, file: FileNo, slots: i32) -> Result<u32, ReadError> {
    let mut hasher = crc32fast::Hasher::new();
    let reader = disk.reader(file);
    let end = HEADER.saturating_add(pos_of(i64::from(slots)).saturating_mul(SLOT));
    let mut at = HEADER;
    while at < end {
        let len = end.saturating_sub(at).min(u64_of(1 << 20));
        let mut bytes = vec![0; usize_of(len)];
        reader.read_exact_at(at, &mut bytes)?;
        hasher.update(&bytes);
        at = at.saturating_add(len);
    }
    Ok(hasher.finalize())
}
