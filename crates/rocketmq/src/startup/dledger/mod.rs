//! Recovers a DLedger log (`enableDLegerCommitLog`), reproducing `DLedgerMmapFileStore#load` and
//! `#recover`.
//!
//! The procedure is the same after a crash and after a clean shutdown, and it validates entry
//! headers but not the messages in them. This file finds the end of the log and the committed
//! offset. The submodules handle DLedger's index and the consume queues.
//!
//! The other nodes of the group, and a `commitlog/` from before DLedger was enabled, are not
//! simulated.

mod index;
mod queues;

use super::common::mapped_file_queue::{MappedFile, MappedFileQueue};
use super::metadata::config;
use super::recover::{RecoveryMode, ScannedFile};
use super::{NO_OFFSET, PROCESS_OFFSET, StartupContext, StartupResult};
use crate::format::dledger::{self, EntryHeader};
use crate::format::layout;
use crate::ids;
use crate::rules;
use index::DLedgerIndex;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::decode::properties::properties;
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::{ReadError, ReadWindow, StorePath};
use storescope_model::facts;
use storescope_model::replay::trace::Change;
use storescope_model::{Finding, Location, Phase, Severity};

/// DLedger's state, apart from its data files, which serve as the commit log. An entry index of −1
/// means that there is no such entry.
pub(crate) struct DLedgerState<'s> {
    pub folder: StorePath,
    pub index: DLedgerIndex<'s>,
    pub begin_index: i64,
    pub end_index: i64,
    pub end_term: i64,
    pub committed_index: i64,
    /// The log offset at which the last committed entry ends.
    pub committed_pos: i64,
}

/// What follows the valid entries of a data file.
enum EntryScanEnd {
    Filler,
    Unwritten,
    /// An invalid entry header. The string names the header field that is wrong.
    InvalidField(&'static str),
}

/// The value of an entry index that refers to no entry.
const NO_ENTRY: i64 = -1;
/// The term of a log without entries.
const NO_TERM: i64 = -1;

impl DLedgerState<'_> {
    /// Validates the header of the next DLedger entry, and returns the name of the first invalid
    /// field. The entry is at log offset `offset`, with `left` bytes remaining in its file.
    fn first_invalid_field(
        &self,
        entry: EntryHeader,
        offset: i64,
        left: u64,
    ) -> Option<&'static str> {
        let follows = self.end_index == NO_ENTRY || entry.index == self.end_index.wrapping_add(1);
        let fields = [
            ("pos", entry.pos == offset),
            (
                "size",
                entry.has_consistent_size() && pos_of(entry.size.into()) <= left,
            ),
            ("magic", entry.magic == dledger::MAGIC),
            ("index", follows),
            ("term", entry.term >= self.end_term),
        ];
        let wrong = fields.into_iter().find(|(_, is_right)| !is_right);
        wrong.map(|(name, _)| name)
    }
}

impl StartupContext<'_> {
    /// Returns the DLedger node directory if it holds the store's log and its recovery is simulated
    /// for these settings.
    pub(crate) fn supported_dledger_dir(&self) -> Option<StorePath> {
        let settings = self.settings;
        let is_mixed = settings.has_rocksdb_queues()
            || settings.writes_twice()
            || settings.duplication_enable
            || settings.controller_mode;
        let is_supported = settings.dledger_commit_log && !is_mixed;
        layout::dledger_dir(self.store)
            .filter(|_| self.rule_applies(&rules::DLEDGER_FILES, is_supported))
    }

    /// Returns the end of the log (`getMaxPhyOffset`). For a DLedger log this is the end of the
    /// committed entries.
    pub(crate) fn max_phy_offset(&self) -> i64 {
        match &self.dledger {
            Some(state) if state.committed_pos > 0 => state.committed_pos,
            Some(_) => self.log.min_offset().max(0),
            None => self.log.max_offset(),
        }
    }

    /// Loads and recovers the DLedger log in `folder`, and then reconciles the consume queues with
    /// it.
    pub(super) fn recover_dledger(
        &mut self,
        folder: StorePath,
        mode: RecoveryMode,
    ) -> StartupResult {
        self.scan.mode = Some(mode);
        self.log = self.load_dledger_files(&folder.join(dledger::DATA), self.log.file_size)?;
        let index_dir = folder.join(dledger::INDEX);
        let index = self.load_dledger_files(&index_dir, self.settings.dledger_index_file_size)?;
        let facts =
            facts! { path = &folder, files = self.log.files.len(), indexes = index.files.len() };
        self.record_decision(&rules::DLEDGER_FILES, None, facts);
        let state = DLedgerState {
            folder,
            index: DLedgerIndex::new(self.store, index_dir, index),
            begin_index: NO_ENTRY,
            end_index: NO_ENTRY,
            end_term: NO_TERM,
            committed_index: NO_ENTRY,
            committed_pos: NO_OFFSET,
        };
        let mut recovery = DLedgerRecovery {
            broker: self,
            state,
        };
        recovery.broker.scan.start = recovery.dledger_start_file()?;
        let end = recovery.scan_dledger_log()?;
        recovery.truncate_dledger(end)?;
        recovery.recover_committed_index()?;
        self.dledger = Some(recovery.state);
        self.reconcile_queues_with_dledger(mode)
    }

    /// Loads the data or index files in `dir` (`MmapFileList#load`, `#checkSelf`). A wrong size, a
    /// non-numeric name or a gap between files fails startup.
    fn load_dledger_files(
        &mut self,
        dir: &StorePath,
        file_size: i32,
    ) -> StartupResult<MappedFileQueue> {
        let mut files = MappedFileQueue::new(file_size);
        for entry in self.store.list(dir).unwrap_or_default() {
            let path = dir.join(&entry.name);
            let file = self.disk.find(&path);
            let actual_size = file.map_or(0, |file| self.disk.size(file));
            let location = Some(Location::whole(&path, actual_size));
            let has_right_size = long_of(actual_size) == i64::from(file_size);
            if self.rule_applies(&rules::DLEDGER_LENGTH, !has_right_size) {
                let facts = facts! { path = &path, found = actual_size, expected = file_size };
                return Err(self.record_startup_failure(&rules::DLEDGER_LENGTH, location, facts));
            }
            let Some(start_offset) = java::parse_long(&entry.name) else {
                if !self.is_rule_enabled(&rules::DLEDGER_NAME) {
                    continue;
                }
                let facts = facts! { path = &path };
                return Err(self.record_startup_failure(&rules::DLEDGER_NAME, location, facts));
            };
            // An entry of the wrong size gets here only if a test has disabled the size check.
            if has_right_size && let Some(file) = file {
                let diagram_index = self.diagram_file_index(&path);
                files.add_loaded(file, diagram_index, &entry.name, start_offset);
            }
        }
        self.refuse_gap_in_dledger_files(dir, &files)?;
        Ok(files)
    }

    /// Fails startup unless each file starts where the previous one ends (`checkSelf`).
    fn refuse_gap_in_dledger_files(
        &mut self,
        dir: &StorePath,
        files: &MappedFileQueue,
    ) -> StartupResult {
        for pair in files.files.windows(2) {
            let [previous, next] = pair else { continue };
            let expected = previous.from.wrapping_add(i64::from(files.file_size));
            if self.rule_applies(&rules::DLEDGER_HOLE, next.from != expected) {
                let path = dir.join(&layout::file_name(expected));
                let location = Some(Location::missing(&path));
                let facts = facts! { path = &path, next = &dir.join(&next.name) };
                return Err(self.record_startup_failure(&rules::DLEDGER_HOLE, location, facts));
            }
        }
        Ok(())
    }
}

/// Works on DLedger's state, which the broker does not hold meanwhile.
struct DLedgerRecovery<'b, 's> {
    broker: &'b mut StartupContext<'s>,
    state: DLedgerState<'s>,
}

impl DLedgerRecovery<'_, '_> {
    fn first_dledger_entry(&self, file: &MappedFile) -> Result<Option<EntryHeader>, ReadError> {
        let mut window = ReadWindow::for_point_reads(self.broker.disk.reader(file.file));
        let header = window.bytes_at(0, dledger::HEADER)?;
        Ok(dledger::parse_entry_header(&mut Cursor::whole(header), &mut ()).ok())
    }

    /// Returns the index of the DLedger data file at which the recovery scan starts. The search
    /// goes backwards from the third-last file until a file's first entry matches DLedger's index.
    fn dledger_start_file(&mut self) -> StartupResult<usize> {
        let mut at = self.broker.log.files.len().saturating_sub(3);
        while let Some(file) = self.broker.log.files.get(at) {
            let is_valid = |entry: &EntryHeader| {
                entry.magic >= dledger::MAGIC
                    && entry.pos == file.from
                    && entry.has_consistent_size()
            };
            let agrees = match self.first_dledger_entry(file)?.filter(is_valid) {
                Some(entry) => self.state.index.matches_entry(&self.broker.disk, entry)?,
                None => false,
            };
            let place = self.broker.file_location(file.file);
            let facts =
                facts! { path = &place.file, unread = self.broker.log_bytes_before_file(at) };
            if at == 0 || self.broker.rule_applies(&rules::DLEDGER_START, agrees) {
                self.broker
                    .record_decision(&rules::DLEDGER_START, Some(place), facts);
                break;
            }
            at = at.saturating_sub(1);
        }
        Ok(at)
    }

    /// Scans from the start file and returns the offset at which the valid entries end.
    fn scan_dledger_log(&mut self) -> StartupResult<i64> {
        self.broker.begin_scan_progress();
        let mut end_offset = 0;
        for file in self
            .broker
            .log
            .files
            .clone()
            .iter()
            .skip(self.broker.scan.start)
        {
            let (valid_len, scan_end) = self.scan_dledger_file(file)?;
            end_offset = file.from.wrapping_add(long_of(valid_len));
            match scan_end {
                EntryScanEnd::Filler => {
                    self.broker
                        .record_end_padding_step(&rules::SCAN_NEXT_FILE, file, valid_len);
                    end_offset = file.from.wrapping_add(i64::from(self.broker.log.file_size));
                }
                EntryScanEnd::Unwritten | EntryScanEnd::InvalidField(_) => {
                    self.record_dledger_scan_stop(file, valid_len, scan_end);
                    break;
                }
            }
        }
        if let Some(first_rebuilt) = self.state.index.rebuilt_from {
            let facts = facts! { first = first_rebuilt, last = self.state.end_index };
            self.broker
                .record_decision(&rules::DLEDGER_INDEX, None, facts);
        }
        Ok(end_offset)
    }

    /// Records that the scan stops at `position` in a data file, and the invalid header there, if
    /// any.
    fn record_dledger_scan_stop(&mut self, file: &MappedFile, position: u64, reason: EntryScanEnd) {
        let path = self.broker.disk.path(file.file);
        let offset = file.from.wrapping_add(long_of(position));
        let mut facts = facts! { path = &path, offset = offset };
        if let EntryScanEnd::InvalidField(field) = reason {
            facts.extend(facts! { field = field });
            let rest_of_file = self.broker.disk.size(file.file).saturating_sub(position);
            let header = Location::before(&path, position, rest_of_file.min(dledger::BODY_AT));
            self.broker
                .record_decision(&rules::DLEDGER_BAD, Some(header), facts.clone());
        }
        let log_end = Location::before(&path, position, 0);
        self.broker
            .record_decision(&rules::SCAN_END, Some(log_end), facts);
    }

    /// Scans one data file and ensures that each valid entry is indexed. Returns the length of the
    /// valid entries and what follows them.
    fn scan_dledger_file(&mut self, file: &MappedFile) -> StartupResult<(u64, EntryScanEnd)> {
        let path = self.broker.disk.path(file.file);
        let Some(data) = self.broker.store.get(&path) else {
            // A file that is not in the input has no entries.
            return Ok((0, EntryScanEnd::Unwritten));
        };
        let mut window = ReadWindow::scan(&**data);
        let mut valid_len = 0u64;
        let mut messages = 0u64;
        let scan_end = loop {
            let header = window
                .bytes_at(valid_len, dledger::HEADER)
                .map_err(|error| error.in_file(path.as_str()))?;
            let offset = file.from.wrapping_add(long_of(valid_len));
            let rest_of_file = data.size().saturating_sub(valid_len);
            let entry = match self.check_entry_header(header, offset, rest_of_file) {
                Ok(entry) => entry,
                Err(scan_end) => break scan_end,
            };
            if self.broker.is_rule_enabled(&rules::DLEDGER_INDEX)
                && !self
                    .state
                    .index
                    .verify_or_rebuild_record(&mut self.broker.disk, entry)?
            {
                break EntryScanEnd::InvalidField("index");
            }
            self.state.end_index = entry.index;
            self.state.end_term = entry.term;
            valid_len = valid_len.saturating_add(pos_of(entry.size.into()));
            messages = messages.saturating_add(1);
            let entry_end = offset.wrapping_add(entry.size.into());
            self.broker
                .record_message_playback_step(Phase::Scan, offset, entry_end);
        };
        self.broker.report_progress(data.size());
        self.record_scanned_dledger_file(ScannedFile {
            path,
            from: file.from,
            valid_len,
            messages,
            blank: matches!(scan_end, EntryScanEnd::Filler),
        });
        Ok((valid_len, scan_end))
    }

    /// Parses and validates the entry header at log offset `offset`. Anything but a valid entry
    /// ends the scan of the file, for the returned reason.
    fn check_entry_header(
        &self,
        header: &[u8],
        offset: i64,
        rest_of_file: u64,
    ) -> Result<EntryHeader, EntryScanEnd> {
        if Cursor::whole(header).i32() == Ok(dledger::FILLER_MAGIC) {
            return Err(EntryScanEnd::Filler);
        }
        let is_zeros = header.iter().take(dledger::HEADER).all(|byte| *byte == 0);
        if is_zeros || !self.broker.is_rule_enabled(&rules::DLEDGER_ENTRIES) {
            return Err(EntryScanEnd::Unwritten);
        }
        // Parsing fails only if the file ends within the header.
        let Ok(entry) = dledger::parse_entry_header(&mut Cursor::whole(header), &mut ()) else {
            return Err(EntryScanEnd::InvalidField("size"));
        };
        match self.state.first_invalid_field(entry, offset, rest_of_file) {
            Some(field) if self.broker.is_rule_enabled(&rules::DLEDGER_BAD) => {
                Err(EntryScanEnd::InvalidField(field))
            }
            // A test has disabled the rule that stops the scan, so it continues in the next file.
            Some(_) => Err(EntryScanEnd::Filler),
            None => Ok(entry),
        }
    }

    /// Keeps the result of scanning a data file, and records its valid entries as a step.
    fn record_scanned_dledger_file(&mut self, file: ScannedFile) {
        let ScannedFile {
            from,
            valid_len,
            messages,
            ..
        } = file;
        if messages > 0 {
            let path = &file.path;
            let to = from.wrapping_add(long_of(valid_len));
            self.broker.record_step(
                &rules::DLEDGER_ENTRIES,
                Some(Location::before(path, 0, valid_len)),
                facts! {
                    messages = messages,
                    bytes = valid_len,
                    from = from,
                    to = to,
                    path = path,
                },
                vec![Change::Verified { from, to, messages }],
            );
        }
        self.broker.scan.files.push(file);
    }

    /// Truncates data and index at `end`, which becomes `processOffset`, and deletes the index
    /// files before the log's first entry. Startup fails if the last data file starts more than one
    /// file size after `end`.
    fn truncate_dledger(&mut self, end: i64) -> StartupResult {
        let last_file_start = self.broker.log.files.last().map_or(0, |file| file.from);
        let truncates_too_much =
            last_file_start.wrapping_sub(end) > i64::from(self.broker.log.file_size);
        if self
            .broker
            .rule_applies(&rules::DLEDGER_TOO_FAR, truncates_too_much)
        {
            let location = super::log_location(self.broker, end, 0);
            let facts = facts! { path = &location.file, offset = end };
            return Err(self.broker.record_startup_failure(
                &rules::DLEDGER_TOO_FAR,
                Some(location),
                facts,
            ));
        }
        self.recover_begin_index()?;
        self.broker.scan.process_offset = Some(end);
        let changes =
            vec![
                self.broker
                    .record_tracked_value_change(&PROCESS_OFFSET, None, Some(end)),
            ];
        self.broker.record_step_with_changes(
            &rules::PROCESS_OFFSET,
            None,
            facts! { offset = end },
            changes,
        );
        self.broker.truncate_log(end);
        self.state
            .index
            .truncate(&mut self.broker.disk, self.state.end_index.wrapping_add(1));
        Ok(())
    }

    /// Sets the number of the log's first entry and deletes the index files before it. The broker
    /// trusts the first header of the first file, even if the scan skipped that file.
    fn recover_begin_index(&mut self) -> StartupResult {
        if self.state.end_index == NO_ENTRY {
            return Ok(());
        }
        let Some(first_file) = self.broker.log.files.first() else {
            return Ok(());
        };
        let first_entry = self.first_dledger_entry(first_file)?;
        let begin_index = first_entry.map_or(0, |entry| entry.index);
        // The result is not needed, but startup fails if the index lacks the last entry.
        self.dledger_entry_end(self.state.end_index)?;
        self.state.begin_index = begin_index;
        self.state
            .index
            .delete_files_before(&mut self.broker.disk, begin_index);
        Ok(())
    }

    /// Returns the log offset at which an entry ends, according to DLedger's index. Startup fails
    /// if the index lacks the entry.
    fn dledger_entry_end(&mut self, number: i64) -> StartupResult<i64> {
        let end = self.state.index.entry_end(&self.broker.disk, number)?;
        let end = end.filter(|_| number >= self.state.begin_index.max(0));
        if self
            .broker
            .rule_applies(&rules::DLEDGER_NO_UNIT, end.is_none())
        {
            let path = self.state.folder.join(dledger::INDEX);
            let facts = facts! { path = &path, index = number };
            return Err(self.broker.record_startup_failure(
                &rules::DLEDGER_NO_UNIT,
                Some(Location::missing(&path)),
                facts,
            ));
        }
        Ok(end.unwrap_or(-1))
    }

    /// Reads the committed index from DLedger's checkpoint, which is written every three seconds.
    /// The backup is not read. Warns if committed entries are missing from the log.
    fn recover_committed_index(&mut self) -> StartupResult {
        let path = self.state.folder.join(dledger::CHECKPOINT);
        let value = self.read_committed_index_property(&path)?;
        let location = self
            .broker
            .disk
            .find(&path)
            .map(|file| self.broker.file_location(file));
        let committed_index = value.as_deref().and_then(java::parse_long);
        let is_malformed = value.is_some() && committed_index.is_none();
        if self
            .broker
            .rule_applies(&rules::DLEDGER_CHECKPOINT, is_malformed)
        {
            let facts = facts! { path = &path };
            return Err(self.broker.record_startup_failure(
                &rules::DLEDGER_CHECKPOINT,
                location,
                facts,
            ));
        }
        if let Some(committed_index) = committed_index
            && self.broker.is_rule_enabled(&rules::DLEDGER_COMMITTED)
        {
            self.update_committed_index(committed_index)?;
            self.warn_if_committed_entries_are_missing(committed_index, location.clone());
        }
        let facts = facts! { committed = self.state.committed_index, last = self.state.end_index };
        self.broker
            .record_step_with_dispatch(&rules::DLEDGER_COMMITTED, location, facts);
        Ok(())
    }

    /// Returns the trimmed `committedIndex` of the checkpoint at `path`, or `None` if the file, the
    /// key or its value is missing.
    fn read_committed_index_property(&self, path: &StorePath) -> StartupResult<Option<String>> {
        let text = config::read_text(self.broker.store, path)?.unwrap_or_default();
        let Some(property) = properties(text.as_bytes()).remove("committedIndex") else {
            return Ok(None);
        };
        // Java's `String#trim` removes control characters too.
        let value = property.trim_matches(|letter| letter <= ' ');
        Ok((!value.is_empty()).then(|| value.to_owned()))
    }

    /// Warns if the checkpoint at `location` has committed entries after the end of the log.
    fn warn_if_committed_entries_are_missing(
        &mut self,
        committed_index: i64,
        location: Option<Location>,
    ) {
        if committed_index > self.state.end_index {
            let facts = facts! { committed = committed_index, last = self.state.end_index };
            let finding = Finding::new(ids::DLEDGER_SHORT, Severity::Warning, location, facts);
            self.broker.observations.findings.push(finding);
        }
    }

    /// Advances the committed index, at most to the last entry (`updateCommittedIndex`).
    fn update_committed_index(&mut self, number: i64) -> StartupResult {
        if self.state.end_index != NO_ENTRY
            && number > self.state.committed_index
            && number >= self.state.begin_index
        {
            self.state.committed_index = number.min(self.state.end_index);
            self.state.committed_pos = self.dledger_entry_end(self.state.committed_index)?;
        }
        Ok(())
    }
}
