//! Loads and rebuilds the message key index, a list of hash table files (`IndexService` and
//! `IndexFile`, as of 4.9).
//!
//! After a crash, loading deletes every file that is newer than the checkpoint's index timestamp.
//! Recovery then re-indexes only the commit log files that it scans, so the entries of earlier
//! messages are lost.

use super::lazy_rebuild::{
    DispatchRecord, PendingIndexEntries, RebuiltIndexFile, key_hashes, seconds_since_file_start,
};
use super::slots::SlotState;
use crate::format::index_file::{HEADER, IndexHeader, SLOT, read_header};
use crate::format::layout;
use crate::format::message::{self, Transaction};
use crate::ids;
use crate::options::Settings;
use crate::rules;
use crate::startup::common::mapped_file_queue::OFF_MAP;
use crate::startup::common::store_log::lines;
use crate::startup::record::dispatch_request::KeyCount;
use crate::startup::{INDEX_MSG_TIMESTAMP, NO_OFFSET, StartupContext, StartupResult};
use std::rc::Rc;
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::{pos_of, u64_of, usize_of};
use storescope_bytes::store::overlay::{FileNo, Overlay};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::facts;
use storescope_model::replay::map::{Lane, LaneKind};
use storescope_model::replay::trace::{Change, LaneEnd, LaneMove};
use storescope_model::{Fact, Finding, Location, Severity};

/// The bytes of `endTimestamp` in an index file's header.
const END_TIMESTAMP_AT: u64 = 8;
const END_TIMESTAMP_LEN: u64 = 8;
/// The bytes of `indexCount` in an index file's header.
const INDEX_COUNT_AT: u64 = 36;
const INDEX_COUNT_LEN: u64 = 4;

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
    pub pending_entries: Option<PendingIndexEntries>,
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

    /// Remembers the file's end before an entry for `log_offset` is added, so that the next trace
    /// step can show the growth.
    #[inline]
    pub(super) fn save_end_before_change(&mut self, log_offset: i64) {
        if self.end_at_last_step.is_none() {
            self.end_at_last_step = Some(LaneEnd {
                log_offset,
                ..self.end()
            });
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
    slot_count: i32,
    pub(super) max_index_count: i32,
    created_file_count: u32,
    /// True if added entries are only counted, so that no key is hashed and no slot is read.
    pub counts_only: bool,
    /// The index files that crash recovery deleted. The analysis uses them to determine which
    /// entries are lost.
    destroyed: Vec<DeletedIndexFile>,
    pub(super) rebuilt_entries: u64,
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
            slot_count: settings.max_hash_slot_num,
            max_index_count: settings.max_index_num,
            created_file_count: 0,
            counts_only: false,
            destroyed: Vec::new(),
            rebuilt_entries: 0,
            stopped_at: None,
        }
    }

    /// Returns the number of index entries that startup has added.
    pub fn rebuilt_count(&self) -> u64 {
        self.rebuilt_entries
    }

    /// Returns the number of hash slots per file.
    pub fn slots(&self) -> i32 {
        self.slot_count
    }

    /// Returns the files that loading deleted.
    pub fn deleted_files(&self) -> &[DeletedIndexFile] {
        &self.destroyed
    }
}

/// Returns the header of an empty index file that starts where the `previous` file ends.
fn header_after(previous: IndexHeader) -> IndexHeader {
    let offset = previous.end_phy_offset.max(0);
    let timestamp = previous.end_timestamp.max(0);
    IndexHeader {
        begin_phy_offset: offset,
        end_phy_offset: offset,
        begin_timestamp: timestamp,
        end_timestamp: timestamp,
        index_count: 1,
        ..IndexHeader::default()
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

    /// Loads one entry of `index/`. A non-numeric name is skipped, and a directory stops the
    /// loading. After a crash, a file that is newer than the checkpoint is deleted instead.
    fn load_index_file(
        &mut self,
        path: &StorePath,
        name: &str,
        last_exit_ok: bool,
    ) -> StartupResult {
        let existing = self.disk.find(path);
        if self.rule_applies(&rules::INDEX_NAME, java::parse_long(name).is_none()) {
            let location = Location::whole(path, existing.map_or(0, |file| self.disk.size(file)));
            let facts = facts! { path = path, name = Fact::path(name) };
            self.store_log.print(&lines::INDEX_NAME, || facts.clone());
            self.record_decision(&rules::INDEX_NAME, Some(location), facts);
            return Ok(());
        }
        let Some(file) = existing else {
            self.stop_at_index_directory(path);
            return Ok(());
        };
        let index_file = self.open_index_file(path, name, file)?;
        let is_newer = index_file.header.end_timestamp > self.checkpoint.index_msg_timestamp;
        if !last_exit_ok && self.rule_applies(&rules::INDEX_DESTROYED, is_newer) {
            self.destroy_index_file(path, &index_file);
        } else if self.is_rule_enabled(&rules::INDEX_KEPT) {
            self.keep_index_file(path, index_file);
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
            self.record_decision(&rules::INDEX_FOLDER, Some(place), facts);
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
            let location = Location::before(path, INDEX_COUNT_AT, INDEX_COUNT_LEN);
            let facts = facts! { path = path, found = header.index_count };
            self.record_decision(&rules::INDEX_COUNT, Some(location), facts);
            header.index_count = 1;
        }
        let diagram_index = self.diagram_file_index(path);
        let diagram_file = self.diagram.before.files.get(diagram_index);
        Ok(IndexFile {
            file,
            name: name.to_owned(),
            header,
            lane: diagram_file.map_or(OFF_MAP, |file| file.lane),
            end_at_last_step: None,
            pending_entries: None,
        })
    }

    /// Deletes an index file that is newer than the checkpoint, and remembers it for the count of
    /// lost entries.
    fn destroy_index_file(&mut self, path: &StorePath, index_file: &IndexFile) {
        let end = index_file.end();
        self.index.destroyed.push(DeletedIndexFile {
            file: index_file.file,
            entries: end.entries,
            begin_timestamp: index_file.header.begin_timestamp,
        });
        // The broker never moves the write and flush positions of an index file.
        let (write_position, flush_position) = (0, 0);
        self.log_file_deletion(path, write_position, flush_position);
        let facts = facts! {
            path = path,
            end = index_file.header.end_timestamp,
            checkpoint = self.checkpoint.index_msg_timestamp,
            entries = end.entries,
        };
        let changes = vec![
            index_file.change_on_load(),
            Change::Deleted {
                file: self.diagram_file_index(path),
            },
            Change::Lane {
                lane: index_file.lane,
                from: end,
                to: LaneEnd::EMPTY,
                how: LaneMove::Destroyed,
            },
        ];
        let location = Location::before(path, END_TIMESTAMP_AT, END_TIMESTAMP_LEN);
        self.record_step(&rules::INDEX_DESTROYED, Some(location), facts, changes);
        self.disk.delete(index_file.file);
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
    /// is extended, and only the front of a longer file is used. Warns about either.
    fn check_and_extend_index_file(&mut self, path: &StorePath, file: FileNo) {
        let expected = self.settings.index_file_size();
        let actual = self.disk.size(file);
        if pos_of(expected) == actual {
            return;
        }
        let location = Some(Location::whole(path, actual));
        let facts = facts! { path = path, found = actual, expected = expected };
        let finding = Finding::new(
            ids::INDEX_SIZE,
            Severity::Warning,
            location.clone(),
            facts.clone(),
        );
        self.observations.findings.push(finding.decisive());
        if self.is_rule_enabled(&rules::INDEX_RESIZED) {
            self.disk.extend(file, pos_of(expected));
            self.record_decision(&rules::INDEX_RESIZED, location, facts);
        }
    }

    /// Adds a message's keys to the index (`CommitLogDispatcherBuildIndex`,
    /// `IndexService#buildIndex`). A message before the last indexed one is skipped, but the last
    /// one itself is indexed again. A full index file gets a successor even for a skipped message.
    pub(crate) fn build_index(&mut self, record: &DispatchRecord<'_>) -> StartupResult {
        let request = record.request;
        if self.rule_applies(&rules::INDEX_OFF, !self.settings.message_index_enable) {
            self.dispatched.count_rule_application(&rules::INDEX_OFF);
            return Ok(());
        }
        let Some(file_index) = self.get_or_create_index_file()? else {
            return Ok(());
        };
        let file = self.index.files.get(file_index);
        let is_indexed =
            file.is_some_and(|file| request.commit_log_offset < file.header.end_phy_offset);
        if self.rule_applies(&rules::INDEX_REPEATED, is_indexed) {
            self.dispatched
                .count_rule_application(&rules::INDEX_REPEATED);
            return Ok(());
        }
        // If nothing was added to this file yet, `put_index_entry` registers the record instead.
        if let Some(file) = self.index.files.get_mut(file_index)
            && let Some(pending) = &mut file.pending_entries
        {
            let keys_in_previous_file = 0;
            pending.begin_record(record, keys_in_previous_file);
        }
        self.index_keys_of_message(file_index, record)
    }

    /// Adds a message's unique id, keys and (since 5.4) tag to the index, starting in file
    /// `file_index`. A rolled-back message is not indexed.
    fn index_keys_of_message(
        &mut self,
        mut file_index: usize,
        record: &DispatchRecord<'_>,
    ) -> StartupResult {
        let request = record.request;
        let is_rollback = message::transaction(request.sys_flag) == Transaction::Rollback;
        if self.rule_applies(&rules::INDEX_ROLLBACK, is_rollback) {
            self.dispatched
                .count_rule_application(&rules::INDEX_ROLLBACK);
            return Ok(());
        }
        let KeyCount { keys, has_tag } = record.key_count();
        let indexes_tag = self.rule_applies(&rules::INDEX_TAGS, has_tag);
        if indexes_tag {
            self.dispatched.count_rule_application(&rules::INDEX_TAGS);
        }
        // A file can fill up between two keys of one message, so `put_key` returns the file to use.
        if self.index.counts_only {
            // Counting entries needs no slots, so the keys are not hashed.
            let key_count = keys.saturating_add(usize::from(indexes_tag));
            for key_number in 0..key_count {
                file_index = self.put_key(file_index, None, record, key_number)?;
            }
        } else {
            let hashes = key_hashes(
                request,
                record.topic_bytes(),
                record.properties(),
                self.rules,
            );
            for (key_number, hash) in hashes.enumerate() {
                file_index = self.put_key(file_index, Some(hash), record, key_number)?;
            }
        }
        Ok(())
    }

    /// Returns the last index file, and creates a new one if it is full
    /// (`getAndCreateLastIndexFile`). A new file starts where the full one ends.
    #[inline]
    fn get_or_create_index_file(&mut self) -> StartupResult<Option<usize>> {
        let last_file = self.index.files.last();
        let has_room =
            last_file.is_some_and(|file| file.header.index_count < self.index.max_index_count);
        if !has_room {
            if !self.is_rule_enabled(&rules::INDEX_NEW_FILE) {
                return Ok(None);
            }
            self.create_index_file()?;
        }
        Ok(self.index.files.len().checked_sub(1))
    }

    /// Appends an empty index file, after closing the full one before it.
    fn create_index_file(&mut self) -> StartupResult {
        self.index.created_file_count = self.index.created_file_count.saturating_add(1);
        // The broker names the file after the current time, which cannot be predicted.
        let name = format!("<new-{}>", self.index.created_file_count);
        let dir = layout::index_dir();
        if self.index.created_file_count == 1 && !self.store.is_dir(&dir) {
            self.store_log
                .print(&lines::FOLDER_MADE, || facts! { path = &dir });
        }
        let path = dir.join(&name);
        let size = pos_of(self.settings.index_file_size());
        let file = self.disk.create(path.clone(), size);
        let previous_header = self.index.files.last().map(|file| file.header);
        let header = header_after(previous_header.unwrap_or_default());
        if let Some(previous_header) = previous_header {
            self.close_last_index_file(previous_header.end_timestamp)?;
        }
        let lane = self.record_new_index_file(&path, size);
        self.index.files.push(IndexFile {
            file,
            name,
            header,
            lane,
            end_at_last_step: None,
            pending_entries: None,
        });
        Ok(())
    }

    /// Adds a new index file to the diagram of the store, records that as a step, and returns the
    /// file's lane.
    fn record_new_index_file(&mut self, path: &StorePath, size: u64) -> usize {
        let lane = self.diagram.allocate_lane_index();
        // The file takes up an index in the diagram, although no later change refers to it.
        self.diagram.allocate_file_index();
        let changes = vec![
            Change::NewLane {
                lane: Lane {
                    kind: LaneKind::Index,
                    name: path.name().to_owned(),
                    log_start: NO_OFFSET,
                },
            },
            Change::Created {
                path: path.clone(),
                lane,
                start: 0,
                size,
            },
        ];
        let location = Some(Location::missing(path));
        let facts = facts! { path = path };
        self.record_step_with_changes(&rules::INDEX_NEW_FILE, location, facts, changes);
        lane
    }

    /// Flushes the full index file and advances the checkpoint's index timestamp to that file's
    /// `end_timestamp`.
    fn close_last_index_file(&mut self, end_timestamp: i64) -> StartupResult {
        if end_timestamp > 0 {
            let old_timestamp = self.checkpoint.index_msg_timestamp;
            self.checkpoint.index_msg_timestamp = end_timestamp;
            let change = self.record_tracked_value_change(
                &INDEX_MSG_TIMESTAMP,
                Some(old_timestamp),
                Some(end_timestamp),
            );
            self.dispatched.changes.push(change);
            self.write_checkpoint()?;
        }
        self.write_index_file(self.index.files.len().saturating_sub(1))?;
        if let Some(file) = self.index.files.last_mut()
            && let Some(pending) = &mut file.pending_entries
        {
            pending.close();
        }
        Ok(())
    }

    /// Adds a key to index file number `file_index`, or to a new file if file `file_index` is full
    /// (`IndexService#putKey`). Returns the number of the file used. `key_number` is the number of
    /// this message's keys that are already indexed.
    fn put_key(
        &mut self,
        file_index: usize,
        key_hash: Option<i32>,
        record: &DispatchRecord<'_>,
        key_number: usize,
    ) -> StartupResult<usize> {
        let full = self
            .index
            .files
            .get(file_index)
            .is_none_or(|file| file.header.index_count >= self.index.max_index_count);
        let file_index = if full {
            self.log_index_file_full(file_index);
            self.get_or_create_index_file()?.unwrap_or(file_index)
        } else {
            file_index
        };
        if self.is_rule_enabled(&rules::INDEX_PUT) {
            self.put_index_entry(file_index, key_hash, record, key_number)?;
        }
        Ok(file_index)
    }

    fn log_index_file_full(&mut self, file_index: usize) {
        let Some(file) = self.index.files.get(file_index) else {
            return;
        };
        let (count, max) = (file.header.index_count, self.index.max_index_count);
        self.store_log
            .print(&lines::INDEX_OVER, || facts! { count = count, most = max });
        self.store_log.print(
            &lines::INDEX_FULL,
            || facts! { path = &layout::index_dir().join(&file.name) },
        );
    }

    /// Accounts for one new entry in an index file's header and slot table (`IndexFile#putKey`).
    /// The entry's bytes are generated only when the file is read. Without a hash, no slot is
    /// looked up. `key_number` counts the message's earlier keys.
    fn put_index_entry(
        &mut self,
        file_index: usize,
        key_hash: Option<i32>,
        record: &DispatchRecord<'_>,
        key_number: usize,
    ) -> StartupResult {
        let Some(file) = self.index.files.get_mut(file_index) else {
            return Ok(());
        };
        let pending = file.pending_entries.get_or_insert_with(|| {
            let mut pending = PendingIndexEntries::new(self.disk.shared(file.file), file.header);
            pending.begin_record(record, key_number);
            pending
        });
        if let Some(hash) = key_hash {
            pending.add_to_digest(hash, record.request.commit_log_offset);
        }
        let slot = key_hash.map(|hash| hash.checked_rem(self.index.slot_count).unwrap_or(0));
        let slot_state = pending.put(slot, file.header.index_count)?;
        // The broker treats a slot that refers to no existing entry as free.
        let is_out_of_range =
            slot_state == SlotState::OutOfRange && self.rules.has(&rules::INDEX_SLOT);
        if is_out_of_range {
            self.dispatched.count_rule_application(&rules::INDEX_SLOT);
        }
        let log_offset = record.request.commit_log_offset;
        let store_time = record.request.store_timestamp;
        let (seconds, clamped_seconds) = seconds_since_file_start(&file.header, store_time);
        if clamped_seconds != seconds && self.rules.has(&rules::INDEX_TIME) {
            self.dispatched.count_rule_application(&rules::INDEX_TIME);
        }
        self.index.rebuilt_entries = self.index.rebuilt_entries.saturating_add(1);
        self.dispatched.count_indexed(file_index, 1);
        file.save_end_before_change(log_offset);
        // Some releases count every entry as a newly used slot.
        let counts_every_entry = !self.settings.release.policy().counts_slots;
        let opens_slot = is_out_of_range || slot_state == SlotState::Free || counts_every_entry;
        file.header.count(log_offset, store_time, opens_slot);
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
        (0..self.index.files.len()).try_for_each(|file_index| self.write_index_file(file_index))
    }

    fn write_index_file(&mut self, file_index: usize) -> StartupResult {
        let rebuilt = self.lazily_rebuilt_index_file(file_index);
        let Some(IndexFile { file, header, .. }) = self.index.files.get(file_index) else {
            return Ok(());
        };
        match rebuilt {
            Some(rebuilt) => self.disk.replace_file_content(*file, Rc::new(rebuilt)),
            None => self.disk.write(*file, 0, &header.to_bytes())?,
        }
        Ok(())
    }

    /// Returns the lazily generated content of an index file, if this startup added entries to it.
    pub(crate) fn lazily_rebuilt_index_file(&self, file_index: usize) -> Option<RebuiltIndexFile> {
        let index = self.index.files.get(file_index)?;
        let log = |log| self.store.get(&self.disk.path(log)).cloned();
        Some(RebuiltIndexFile::new(
            index.pending_entries.as_ref()?,
            index.header,
            self.index.slot_count,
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
    let mut position = HEADER;
    while position < end {
        let len = end.saturating_sub(position).min(u64_of(1 << 20));
        let mut bytes = vec![0; usize_of(len)];
        reader.read_exact_at(position, &mut bytes)?;
        hasher.update(&bytes);
        position = position.saturating_add(len);
    }
    Ok(hasher.finalize())
}
