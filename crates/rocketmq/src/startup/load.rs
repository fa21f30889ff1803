//! Reproduces `DefaultMessageStore#load`.
//!
//! The order is: `abort`, commit log files, consume queue files, checkpoint, index files, recovery
//! and delay levels (which 5.x parses first). The first failure ends startup, and the recorded
//! steps show everything that was written until then.

use super::FILES_IGNORED;
use super::common::mapped_file_queue::{MappedFileQueue, OFF_MAP};
use super::common::store_log::{format_timestamp, lines};
use super::metadata::config;
use super::metadata::config_types;
use super::record::delay_levels::DelayLevels;
use super::recover::RecoveryMode;
use super::{
    CONFIRM_OFFSET, INDEX_MSG_TIMESTAMP, LOGICS_MSG_TIMESTAMP, PHYSIC_MSG_TIMESTAMP,
    StartupContext, StartupError, StartupResult,
};
use crate::format::checkpoint::{self, Checkpoint};
use crate::format::layout::{self, QueueKey};
use crate::ids;
use crate::release::{CleanShutdownScanStart, DelayLevelsLoadPhase};
use crate::rules;
use std::collections::BTreeMap;
use storescope_bytes::decode::{Cursor, java, num};
use storescope_bytes::store::StorePath;
use storescope_bytes::store::overlay::FileNo;
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::Change;
use storescope_model::{Fact, Finding, Location, Rule, Scope, Severity};

/// The two kinds of files that a consume queue can have.
#[derive(Clone, Copy)]
enum QueueFileKind {
    Entries,
    Extension,
}

/// The checks that `MappedFileQueue#load` makes on each file, with the rules that report them.
struct FileChecks {
    expected_size: i32,
    /// A file of the wrong size is ignored, together with all later files.
    rest_ignored_rule: &'static Rule,
    wrong_size_rule: &'static Rule,
    invalid_name_rule: &'static Rule,
}

/// What `MappedFileQueue#load` does with one entry of a directory.
enum LoadAction {
    Load { start_offset: i64 },
    Skip,
    Stop,
}

/// Loads the files of the log and the queues.
struct FileLoader<'b, 's> {
    broker: &'b mut StartupContext<'s>,
    /// The lane of each queue in the diagram of the store.
    queue_lanes: BTreeMap<String, usize>,
    /// The index of each file in that diagram.
    files: BTreeMap<StorePath, usize>,
}

impl<'b, 's> FileLoader<'b, 's> {
    fn new(broker: &'b mut StartupContext<'s>) -> Self {
        let map = &broker.diagram.before;
        let lanes = map.lanes.iter().enumerate();
        let files = map.files.iter().enumerate();
        Self {
            queue_lanes: lanes
                .filter(|(_, lane)| lane.kind == LaneKind::Queue)
                .map(|(index, lane)| (lane.name.clone(), index))
                .collect(),
            files: files
                .map(|(index, file)| (file.path.clone(), index))
                .collect(),
            broker,
        }
    }
}

impl StartupContext<'_> {
    /// Loads and recovers the store (`DefaultMessageStore#load`).
    pub(crate) fn load(&mut self) -> StartupResult {
        let delay_levels_phase = self.settings.release.policy().delay_levels;
        if delay_levels_phase == DelayLevelsLoadPhase::BeforeLoad {
            self.read_delay_levels();
        }
        self.store_log.log_state_reached("LOAD_BEGIN");
        let mode = self.check_clean_shutdown();
        self.load_delay_config_before_log()?;
        FileLoader::new(self)
            .load_log_and_queue_files()
            .inspect_err(|error| self.log_load_end_after_failure(error))?;
        self.load_checkpoint()?;
        self.load_index(mode == RecoveryMode::Normal)?;
        self.recover(mode)?;
        self.scan.is_complete = true;
        let offset = self.max_phy_offset();
        for line in [&lines::RECOVERED, &lines::LOAD_OVER] {
            self.store_log.print(line, || facts! { offset = offset });
        }
        self.refuse_if_index_failed()?;
        match delay_levels_phase {
            // 5.x loads the timer metrics and the delay offsets after the store has loaded.
            DelayLevelsLoadPhase::BeforeLoad => {
                self.read_timer_metrics()?;
                // The levels were parsed before the load, so this call only validates them.
                self.load_delay_service().map(drop)
            }
            DelayLevelsLoadPhase::AfterRecovery => self.load_delay_config_after_recovery(),
            DelayLevelsLoadPhase::BeforeLog => Ok(()),
        }
    }

    /// Predicts the first commit log file that recovery will scan, from file names, sizes and first
    /// messages only. Returns `None` if the choice depends on the consume queues, because entire
    /// queue files would have to be read.
    pub(crate) fn predict_first_scanned_file(&mut self) -> StartupResult<Option<usize>> {
        self.ensure_log_is_supported()?;
        self.read_config()?;
        let mode = self.check_clean_shutdown();
        self.load_delay_config_before_log()?;
        FileLoader::new(self).load_log_and_queue_files()?;
        self.load_checkpoint()?;
        let normal_start = self.settings.release.policy().normal_start;
        let depends_on_queues = mode == RecoveryMode::Normal
            && normal_start != CleanShutdownScanStart::ThirdLastFile
            || self.rocksdb.is_some();
        if self.log.files.is_empty() || depends_on_queues {
            return Ok(None);
        }
        self.choose_start_file(mode).map(Some)
    }

    fn log_load_end_after_failure(&mut self, error: &StartupError) {
        if !is_file_name_exception(error) {
            let offset = self.log.max_offset();
            self.store_log
                .print(&lines::LOAD_OVER_REFUSED, || facts! { offset = offset });
        }
    }

    /// Recovers the queues, the commit log and the table of queue offsets
    /// (`DefaultMessageStore#recover`).
    fn recover(&mut self, mode: RecoveryMode) -> StartupResult {
        self.store_log.log_state_reached("RECOVER_BEGIN");
        self.store_log.print_without_values(&lines::RECOVER_MODE);
        self.recover_consume_queues()?;
        self.store_log.log_state_reached("RECOVER_CONSUME_QUEUE_OK");
        match self.supported_dledger_dir() {
            Some(folder) => self.recover_dledger(folder, mode)?,
            None => self.recover_commit_log(mode)?,
        }
        self.store_log.log_state_reached("RECOVER_COMMITLOG_OK");
        self.recover_topic_queue_table()?;
        self.store_log
            .log_state_reached("RECOVER_TOPIC_QUEUE_TABLE_OK");
        self.store_log.print_without_values(&lines::RECOVER_COST);
        self.report_short_extensions()
    }

    /// Parses the delay levels as 5.x does (`parseDelayLevel`). An invalid level ends the list, and
    /// fails startup only after recovery.
    fn read_delay_levels(&mut self) {
        self.delays = DelayLevels::parse_until_error(&self.settings.message_delay_level);
    }

    /// Checks for `abort` and records the result as a step (`isTempFileExist`). Its absence means a
    /// clean shutdown. A copy of a running broker's store includes `abort`.
    pub(crate) fn check_clean_shutdown(&mut self) -> RecoveryMode {
        let path = layout::abort_file();
        let file_size = self.store.get(&path).map(|file| file.size());
        // The broker tests only for existence, so a directory counts too.
        let abort_exists = file_size.is_some() || self.store.is_dir(&path);
        self.observations.last_exit_ok = Some(!abort_exists);
        if self.rule_applies(&rules::ABORT_PRESENT, abort_exists) {
            self.store_log
                .print_without_values(&lines::EXITED_ABNORMALLY);
            self.record_decision(
                &rules::ABORT_PRESENT,
                Some(Location::whole(&path, file_size.unwrap_or(0))),
                facts! { path = &path },
            );
            return RecoveryMode::Abnormal;
        }
        // Every release has this rule. If a test disables it, no shutdown counts as clean.
        if !self.is_rule_enabled(&rules::ABORT_ABSENT) {
            return RecoveryMode::Abnormal;
        }
        self.store_log.print_without_values(&lines::EXITED_NORMALLY);
        self.record_decision(
            &rules::ABORT_ABSENT,
            Some(Location::missing(&path)),
            facts! { path = &path },
        );
        RecoveryMode::Normal
    }

    /// Returns a file's index among the files in the diagram of the store, or [`OFF_MAP`] if it is
    /// not shown.
    pub(crate) fn diagram_file_index(&self, path: &StorePath) -> usize {
        self.diagram
            .before
            .files
            .iter()
            .position(|file| file.path == *path)
            .unwrap_or(OFF_MAP)
    }

    /// Loads the checkpoint (`StoreCheckpoint`). The broker maps one page, which extends a short
    /// file and creates a missing one.
    fn load_checkpoint(&mut self) -> StartupResult {
        let path = layout::checkpoint_file();
        if self.rule_applies(&rules::CHECKPOINT_UNREADABLE, self.store.is_dir(&path)) {
            let thrown = format!(
                "java.io.FileNotFoundException: $STORE/{path} (Is a directory)\n\tat java.io.RandomAccessFile.open0"
            );
            self.store_log
                .print(&lines::LOAD_THREW, || facts! { thrown = thrown });
            return Err(self.record_startup_failure(
                &rules::CHECKPOINT_UNREADABLE,
                Some(Location::whole(&path, 0)),
                facts! { path = &path },
            ));
        }
        match self.disk.find(&path) {
            Some(file) if self.is_rule_enabled(&rules::CHECKPOINT_READ) => {
                self.read_checkpoint(&path, file)
            }
            _ => {
                self.create_checkpoint(&path);
                Ok(())
            }
        }
    }

    /// Creates a missing checkpoint, in which every field is 0.
    fn create_checkpoint(&mut self, path: &StorePath) {
        self.disk.create(path.clone(), checkpoint::FILE_SIZE);
        if self.settings.release.policy().checkpoint_longs >= checkpoint::FIELDS_WITH_CONFIRM_OFFSET
        {
            self.set_confirm_offset(0);
        }
        if !self.is_rule_enabled(&rules::CHECKPOINT_MISSING) {
            self.checkpoint.physic_msg_timestamp = i64::MAX;
            self.checkpoint.logics_msg_timestamp = i64::MAX;
            self.checkpoint.index_msg_timestamp = i64::MAX;
        }
        self.store_log
            .print(&lines::CHECKPOINT_MISSING, || facts! { file = path });
        self.record_decision(
            &rules::CHECKPOINT_MISSING,
            Some(Location::missing(path)),
            facts! { path = path },
        );
    }

    /// Reads an existing checkpoint, and keeps the fields that the simulated release knows.
    fn read_checkpoint(&mut self, path: &StorePath, file: FileNo) -> StartupResult {
        let length = self.disk.size(file);
        // Mapping a short file pads it with zeros.
        self.disk.extend(file, checkpoint::FILE_SIZE);
        let mut bytes = [0; checkpoint::FIELDS_WITH_LOGICS_OFFSET * size_of::<i64>()];
        self.disk.reader(file).read_exact_at(0, &mut bytes)?;
        // Parsing cannot fail, because the buffer holds every field.
        let stored =
            checkpoint::parse_checkpoint(&mut Cursor::whole(&bytes), &mut ()).unwrap_or_default();
        self.observations.checkpoint_before = Some((length, stored));
        let field_count = self.settings.release.policy().checkpoint_longs;
        self.adopt_checkpoint(&stored, field_count);

        let changes = self.record_checkpoint_values();
        self.print_checkpoint(path, &stored);
        let fields_len = num::u64_of(field_count).saturating_mul(checkpoint::FIELD_LEN);
        let location = Location::before(path, 0, fields_len.min(length));
        let facts = facts! {
            path = path,
            physic = stored.physic_msg_timestamp,
            logics = stored.logics_msg_timestamp,
            index = stored.index_msg_timestamp,
            length = length,
        };
        self.record_step(&rules::CHECKPOINT_READ, Some(location), facts, changes);
        Ok(())
    }

    /// Copies the first `field_count` fields of the stored checkpoint into the broker's memory.
    fn adopt_checkpoint(&mut self, stored: &Checkpoint, field_count: usize) {
        self.checkpoint = Checkpoint {
            physic_msg_timestamp: stored.physic_msg_timestamp,
            logics_msg_timestamp: stored.logics_msg_timestamp,
            index_msg_timestamp: stored.index_msg_timestamp,
            ..Checkpoint::default()
        };
        if field_count >= checkpoint::FIELDS_WITH_MASTER_OFFSET {
            self.checkpoint.master_flushed_offset = stored.master_flushed_offset;
        }
        if field_count >= checkpoint::FIELDS_WITH_CONFIRM_OFFSET {
            self.set_confirm_offset(stored.confirm_phy_offset);
        }
        if field_count >= checkpoint::FIELDS_WITH_LOGICS_OFFSET {
            self.checkpoint.logics_physical_offset = stored.logics_physical_offset;
        }
    }

    fn print_checkpoint(&mut self, path: &StorePath, read: &Checkpoint) {
        self.store_log
            .print(&lines::CHECKPOINT_EXISTS, || facts! { file = path });
        for (line, time) in [
            (&lines::CHECKPOINT_PHYSIC, read.physic_msg_timestamp),
            (&lines::CHECKPOINT_LOGICS, read.logics_msg_timestamp),
            (&lines::CHECKPOINT_INDEX, read.index_msg_timestamp),
        ] {
            self.store_log.print(
                line,
                || facts! { time = time, shown = format_timestamp(time) },
            );
        }
        for (line, offset) in [
            (&lines::CHECKPOINT_MASTER, read.master_flushed_offset),
            (&lines::CHECKPOINT_CONFIRM, read.confirm_phy_offset),
            (
                &lines::CHECKPOINT_LOGICS_OFFSET,
                read.logics_physical_offset,
            ),
        ] {
            self.store_log.print(line, || facts! { offset = offset });
        }
    }

    fn record_checkpoint_values(&mut self) -> Vec<Change> {
        let checkpoint = self.checkpoint;
        vec![
            self.record_tracked_value_change(
                &PHYSIC_MSG_TIMESTAMP,
                None,
                Some(checkpoint.physic_msg_timestamp),
            ),
            self.record_tracked_value_change(
                &LOGICS_MSG_TIMESTAMP,
                None,
                Some(checkpoint.logics_msg_timestamp),
            ),
            self.record_tracked_value_change(
                &INDEX_MSG_TIMESTAMP,
                None,
                Some(checkpoint.index_msg_timestamp),
            ),
            self.record_tracked_value_change(&CONFIRM_OFFSET, None, Some(self.confirm_offset)),
        ]
    }

    /// Loads the delay offsets and delay levels before anything else, as releases up to 4.9.1 do.
    fn load_delay_config_before_log(&mut self) -> StartupResult {
        if self.settings.release.policy().delay_levels == DelayLevelsLoadPhase::BeforeLog
            && let Some(levels) = self.load_delay_service()?
        {
            self.delays = levels;
        }
        Ok(())
    }

    /// Picks between two variants of a recovery rule: `first` for releases that load the delay
    /// offsets and levels before the commit log (up to 4.9.1), and `last` for all others.
    fn delay_rule_for_release(&self, first: &'static Rule, last: &'static Rule) -> &'static Rule {
        match self.settings.release.policy().delay_levels {
            DelayLevelsLoadPhase::BeforeLog => first,
            _ => last,
        }
    }

    /// Reproduces `ScheduleMessageService#load` for the releases that call it after recovery, and
    /// that therefore dispatch without knowing the delay levels. Also creates an in-memory queue
    /// for each level.
    fn load_delay_config_after_recovery(&mut self) -> StartupResult {
        if let Some(levels) = self.load_delay_service()? {
            self.delays = levels;
        }
        let levels = self.delays.max_level();
        if self.is_rule_enabled(&rules::DELAY_QUEUES) {
            for level in 0..levels {
                self.find_or_create_queue(super::record::check_message::SCHEDULE_TOPIC, level);
            }
            self.record_decision(&rules::DELAY_QUEUES, None, facts! { levels = levels });
        }
        Ok(())
    }

    /// Loads the delay offsets and then the delay levels; a failure of either prevents startup.
    /// Returns `None` for invalid levels only if the check of the levels was disabled for a test.
    fn load_delay_service(&mut self) -> StartupResult<Option<DelayLevels>> {
        self.load_delay_offsets()?;
        let rule = self.delay_rule_for_release(&rules::FIRST_DELAY_LEVELS, &rules::DELAY_LEVELS);
        let text = &self.settings.message_delay_level;
        match DelayLevels::parse(text) {
            None if self.is_rule_enabled(rule) => {
                let facts = facts! { text = text };
                Err(self.record_startup_failure(rule, None, facts))
            }
            levels => Ok(levels),
        }
    }

    /// Loads `delayOffset.json` (`ConfigManager#load`). A corrupt, empty or missing file falls back
    /// to its backup, and only a corrupt backup fails startup. If both are missing, the broker
    /// starts without offsets.
    fn load_delay_offsets(&mut self) -> StartupResult {
        let path = layout::delay_offset_file();
        let text = config::read_text(self.store, &path)?.unwrap_or_default();
        if text.is_empty() {
            // A missing or empty file counts as corrupt from its first byte.
            return self.load_delay_offsets_backup(&path, 0);
        }
        match config_types::parse(layout::DELAY_OFFSETS, &text) {
            Ok(_) => Ok(()),
            Err(position) => self.load_delay_offsets_backup(&path, position),
        }
    }

    /// Falls back to the backup of the file `path`, which is corrupt at `error_position`, empty or
    /// missing. Notes that the offsets are lost if the backup is missing or empty, and fails
    /// startup if it is corrupt.
    fn load_delay_offsets_backup(
        &mut self,
        path: &StorePath,
        error_position: usize,
    ) -> StartupResult {
        let fallback_rule =
            self.delay_rule_for_release(&rules::FIRST_DELAY_OFFSETS_BAK, &rules::DELAY_OFFSETS_BAK);
        if !self.is_rule_enabled(fallback_rule) {
            return Ok(());
        }

        let backup_path = StorePath::new(&format!("{path}.bak"));
        let backup = config::read_text(self.store, &backup_path)?;
        self.observations
            .config_files_read
            .push(backup_path.clone());
        // A new store has neither file, and so has lost nothing.
        let has_either_file = backup.is_some() || self.disk.find(path).is_some();
        if has_either_file {
            self.observations.delay_offsets_lost = backup.as_ref().is_none_or(String::is_empty);
            self.record_decision(
                fallback_rule,
                Some(Location::whole(&backup_path, 0)),
                facts! { path = path, position = error_position },
            );
        }
        match backup {
            Some(text) => self.validate_delay_offsets_backup(&backup_path, &text),
            None => Ok(()),
        }
    }

    /// Fails startup if `text`, the content of `delayOffset.json.bak`, is corrupt.
    fn validate_delay_offsets_backup(&mut self, path: &StorePath, text: &str) -> StartupResult {
        let rule = self.delay_rule_for_release(&rules::FIRST_DELAY_OFFSETS, &rules::DELAY_OFFSETS);
        if let Err(position) = config_types::parse(layout::DELAY_OFFSETS, text)
            && self.is_rule_enabled(rule)
        {
            let location = Location::before(path, num::u64_of(position), 1);
            let facts = facts! { path = path, position = position };
            return Err(self.record_startup_failure(rule, Some(location), facts));
        }
        Ok(())
    }
}

impl FileLoader<'_, '_> {
    /// Loads the commit log files, the queue files and the compacted topics. After a failure the
    /// broker loads nothing more, but still logs the remaining phases unless it has thrown.
    fn load_log_and_queue_files(&mut self) -> StartupResult {
        let log_result = self.load_commit_log();
        if log_result.as_ref().is_err_and(is_file_name_exception) {
            return log_result;
        }
        let is_log_loaded = log_result.is_ok();
        self.print_commit_log_status(is_log_loaded);

        let queues_result = log_result.and_then(|()| self.load_queues());
        if queues_result.as_ref().is_err_and(is_file_name_exception) {
            return queues_result;
        }
        self.print_queues_status(is_log_loaded, queues_result.is_ok());

        let result = queues_result.and_then(|()| self.broker.load_compacted_topics());
        self.print_compaction_status(result.is_ok());
        result
    }

    fn print_commit_log_status(&mut self, is_loaded: bool) {
        let log = &mut self.broker.store_log;
        if is_loaded {
            log.print_without_values(&lines::LOG_LOADED);
        } else {
            log.print_without_values(&lines::LOG_FAILED);
        }
        log.log_state_transition("LOAD_COMMITLOG_OK", is_loaded);
    }

    fn print_queues_status(&mut self, is_log_loaded: bool, are_queues_loaded: bool) {
        let log = &mut self.broker.store_log;
        if are_queues_loaded {
            log.print_without_values(&lines::QUEUES_LOADED);
        }
        if is_log_loaded {
            log.print_without_values(&lines::BATCH_QUEUES_LOADED);
        }
        log.log_state_transition("LOAD_CONSUME_QUEUE_OK", are_queues_loaded);
        log.print_without_values(&lines::QUEUE_STORE_REGISTERED);
    }

    fn print_compaction_status(&mut self, is_loaded: bool) {
        let log = &mut self.broker.store_log;
        if is_loaded {
            log.print_without_values(&lines::COMPACTION_LOADED);
            log.print_without_values(&lines::COMPACTION_LOOPS);
        }
        log.log_state_transition("LOAD_COMPACTION_OK", is_loaded);
    }

    /// Loads the consume queues from RocksDB, or from their files and the RocksDB copy of those.
    fn load_queues(&mut self) -> StartupResult {
        if self.broker.special_queues.are_in_rocksdb() {
            return self.broker.load_rocksdb_queues();
        }
        self.load_consume_queues()?;
        self.broker.load_rocksdb_copy()
    }

    /// Loads `commitlog/` (`MappedFileQueue#load`). Every file must have the configured size and a
    /// numeric name.
    fn load_commit_log(&mut self) -> StartupResult {
        // DLedger loads its files when it recovers.
        if self.broker.settings.dledger_commit_log {
            return Ok(());
        }
        let dir = layout::commit_log_dir();
        let checks = FileChecks {
            expected_size: self.broker.settings.mapped_file_size_commit_log,
            rest_ignored_rule: &rules::LOG_REST_PASSED,
            wrong_size_rule: &rules::LOG_LENGTH,
            invalid_name_rule: &rules::LOG_NAME,
        };
        if self.broker.is_rule_enabled(&rules::LOG_FILES) {
            self.load_directory(&dir, &checks, &|loader| Some(&mut loader.broker.log))?;
        }
        self.report_missing_log_files();
        let facts = facts! { files = self.broker.log.files.len(), size = checks.expected_size };
        self.broker.record_decision(&rules::LOG_FILES, None, facts);
        Ok(())
    }

    /// Adds each file of `dir` that the broker loads to the sequence that `target` selects
    /// (`MappedFileQueue#load`). Returns the number of entries in `dir`, including those that are
    /// not loaded.
    fn load_directory(
        &mut self,
        dir: &StorePath,
        checks: &FileChecks,
        target: &dyn Fn(&mut Self) -> Option<&mut MappedFileQueue>,
    ) -> StartupResult<usize> {
        let entries = self.broker.store.list(dir).unwrap_or_default();
        for (index, entry) in entries.iter().enumerate() {
            let path = dir.join(&entry.name);
            let is_last = index.saturating_add(1) == entries.len();
            let start_offset =
                match self.check_directory_entry(&path, &entry.name, is_last, checks)? {
                    LoadAction::Load { start_offset } => start_offset,
                    LoadAction::Skip => continue,
                    LoadAction::Stop => break,
                };
            if let Some(file) = self.broker.disk.find(&path) {
                let diagram_index = self.files.get(&path).copied().unwrap_or(OFF_MAP);
                if let Some(files) = target(self) {
                    files.add_loaded(file, diagram_index, path.name(), start_offset);
                }
                self.broker
                    .store_log
                    .print(&lines::FILE_LOADED, || facts! { path = &path });
            }
        }
        Ok(entries.len())
    }

    /// Checks the size and the name of one entry of a log or queue directory, and decides whether
    /// the broker loads it. Records the reason if it does not, and deletes an empty last file in
    /// the releases that do so. Fails if the broker refuses to start because of the entry.
    fn check_directory_entry(
        &mut self,
        path: &StorePath,
        name: &str,
        is_last: bool,
        checks: &FileChecks,
    ) -> StartupResult<LoadAction> {
        // A subdirectory has no size.
        let size = self.broker.store.get(path).map(|file| file.size());
        let expected = checks.expected_size;
        if self.skip_directory_or_empty_file(path, size, is_last) {
            return Ok(LoadAction::Skip);
        }
        // At a file of the wrong size, some releases only stop loading. The others fail startup.
        if self.stop_loading_if_wrong_size(checks.rest_ignored_rule, path, size, expected) {
            return Ok(LoadAction::Stop);
        }
        let actual = size.unwrap_or(0);
        if self.has_wrong_size(checks.wrong_size_rule, size, expected) {
            self.print_wrong_length(path, actual);
            return Err(self.broker.record_startup_failure(
                checks.wrong_size_rule,
                Some(Location::whole(path, actual)),
                facts! { path = path, found = actual, expected = expected },
            ));
        }
        match java::parse_long(name) {
            Some(start_offset) => Ok(LoadAction::Load { start_offset }),
            None if self.broker.is_rule_enabled(checks.invalid_name_rule) => {
                self.print_number_format_exception(name);
                Err(self.broker.record_startup_failure(
                    checks.invalid_name_rule,
                    Some(Location::whole(path, actual)),
                    facts! { path = path, name = Fact::path(name) },
                ))
            }
            // A test has disabled the check of the name.
            None => Ok(LoadAction::Skip),
        }
    }

    /// Returns true for a directory entry that 5.x skips while loading: a subdirectory, or an empty
    /// last file. The empty file, typically left by a full disk, is also deleted. `size` is `None`
    /// for a directory.
    fn skip_directory_or_empty_file(
        &mut self,
        path: &StorePath,
        size: Option<u64>,
        is_last: bool,
    ) -> bool {
        if self.broker.rule_applies(&rules::LOG_FOLDER, size.is_none()) {
            self.broker.record_decision(
                &rules::LOG_FOLDER,
                Some(Location::whole(path, 0)),
                facts! { path = path },
            );
            return true;
        }
        if self
            .broker
            .rule_applies(&rules::LOG_EMPTY_LAST, size == Some(0) && is_last)
        {
            self.delete_empty_last_file(path);
            return true;
        }
        false
    }

    /// Deletes the empty last file of a log or queue directory, and records that as a step.
    fn delete_empty_last_file(&mut self, path: &StorePath) {
        let changes = match self.broker.diagram_file_index(path) {
            OFF_MAP => Vec::new(),
            file => vec![Change::Deleted { file }],
        };
        if let Some(file) = self.broker.disk.find(path) {
            self.broker.disk.delete(file);
        }
        self.broker
            .store_log
            .print(&lines::EMPTY_FILE_DELETED, || facts! { path = path });
        self.broker.record_step(
            &rules::LOG_EMPTY_LAST,
            Some(Location::whole(path, 0)),
            facts! { path = path },
            changes,
        );
    }

    /// Reports gaps between commit log files. The broker starts despite a gap, but consumers cannot
    /// read the messages in it.
    fn report_missing_log_files(&mut self) {
        let size = i64::from(self.broker.settings.mapped_file_size_commit_log);
        let dir = layout::commit_log_dir();
        for pair in self.broker.log.files.windows(2) {
            let [previous, next] = pair else { continue };
            let expected = previous.from.wrapping_add(size);
            if next.from == expected {
                continue;
            }
            self.broker.store_log.print(&lines::HOLE, || {
                facts! { before = &dir.join(&previous.name), path = &dir.join(&next.name) }
            });
            // The two commit log files overlap rather than leave a gap. Overlaps are reported
            // by the store's consistency check, not here.
            if next.from < expected {
                continue;
            }
            let path = dir.join(&layout::file_name(expected));
            self.broker.observations.findings.push(Finding::new(
                ids::LOG_HOLE,
                Severity::Warning,
                Some(Location::missing(&path)),
                facts! { path = &path, from = expected, to = next.from },
            ));
        }
    }

    /// Returns true if a file's size differs from `expected` and the size check `rule` is enabled.
    /// A directory (`None`) always has the wrong size.
    fn has_wrong_size(&self, rule: &'static Rule, size: Option<u64>, expected: i32) -> bool {
        let fits = size.is_some_and(|size| num::long_of(size) == i64::from(expected));
        self.broker.rule_applies(rule, !fits)
    }

    /// Returns true if this file has the wrong size and the broker therefore ignores it and all
    /// later files, as 4.4 and 4.9.2 do. Records that as a step, and warns if data is ignored.
    fn stop_loading_if_wrong_size(
        &mut self,
        rule: &'static Rule,
        path: &StorePath,
        size: Option<u64>,
        expected: i32,
    ) -> bool {
        // The assumed size of a subdirectory; the real size depends on the file system. If the
        // configured file size is the same, the broker tries to open the directory as a file and
        // fails.
        const DIRECTORY_SIZE: u64 = 4096;
        let actual = size.unwrap_or(DIRECTORY_SIZE);
        let ignores_wrong_size = self.broker.settings.release.policy().passes_wrong_length;
        if !ignores_wrong_size || !self.has_wrong_size(rule, Some(actual), expected) {
            return false;
        }
        self.print_wrong_length(path, actual);
        let facts = facts! { path = path, found = actual, expected = expected };
        let location = Some(Location::whole(path, actual));
        if self.has_data_files_from(path) {
            let finding = Finding::new(
                FILES_IGNORED,
                Severity::Warning,
                location.clone(),
                facts.clone(),
            );
            let scopes = location.iter().map(|place| Scope::file(&place.file));
            let finding = scopes.fold(finding, Finding::about);
            self.broker.observations.findings.push(finding);
        }
        self.broker.record_decision(rule, location, facts);
        true
    }

    /// Returns true if `first` or a later file of its directory is named after an offset and is not
    /// empty.
    fn has_data_files_from(&self, first: &StorePath) -> bool {
        let dir = first.parent();
        let entries = self.broker.store.list(&dir).into_iter().flatten();
        let mut later = entries.skip_while(|entry| entry.name != first.name());
        later.any(|entry| {
            let file = self.broker.store.get(&dir.join(&entry.name));
            java::parse_long(&entry.name).is_some() && file.is_some_and(|file| file.size() > 0)
        })
    }

    fn print_number_format_exception(&mut self, name: &str) {
        let thrown = format!(
            "java.lang.NumberFormatException: For input string: \"{name}\"\n\tat java.lang.NumberFormatException.forInputString"
        );
        self.broker
            .store_log
            .print(&lines::LOAD_THREW, || facts! { thrown = thrown });
    }

    fn print_wrong_length(&mut self, path: &StorePath, length: u64) {
        self.broker.store_log.print(
            &lines::LENGTH_NOT_MATCHED,
            || facts! { path = path, length = length },
        );
    }

    /// Loads `consumequeue/<topic>/<queue>/<files>` (`loadConsumeQueue`). Queue directories with
    /// non-numeric names are skipped.
    fn load_consume_queues(&mut self) -> StartupResult {
        let root = layout::consume_queue_dir();
        let topics = match self.broker.store.list(&root) {
            Some(topics) if self.broker.is_rule_enabled(&rules::QUEUE_FILES) => topics,
            _ => Vec::new(),
        };
        let mut file_count = 0usize;
        for topic in topics {
            let topic_dir = root.join(&topic.name);
            for queue in self.broker.store.list(&topic_dir).unwrap_or_default() {
                let Some(id) = java::parse_int(&queue.name) else {
                    self.skip_misnamed_queue_dir(&topic_dir.join(&queue.name))?;
                    continue;
                };
                file_count = file_count.saturating_add(self.load_queue(&topic.name, id)?);
            }
        }
        let facts = facts! { queues = self.broker.queues.len(), files = file_count };
        self.broker
            .record_decision(&rules::QUEUE_FILES, None, facts);
        Ok(())
    }

    /// Records that the broker skips a queue directory whose name is not a number. Without that
    /// rule, startup fails instead.
    fn skip_misnamed_queue_dir(&mut self, dir: &StorePath) -> StartupResult {
        let location = Some(Location::whole(dir, 0));
        let facts = facts! { path = dir };
        if !self.broker.is_rule_enabled(&rules::QUEUE_FOLDER) {
            return Err(self
                .broker
                .record_startup_failure(&rules::QUEUE_FOLDER, location, facts));
        }
        self.broker
            .record_decision(&rules::QUEUE_FOLDER, location, facts);
        Ok(())
    }

    /// Loads one queue and its extension. Returns the number of files in the queue's directory,
    /// including those that are not loaded.
    fn load_queue(&mut self, topic: &str, id: i32) -> StartupResult<usize> {
        let key = QueueKey {
            topic: topic.to_owned(),
            id,
        };
        let lane = self.queue_lanes.get(&key.label()).copied();
        let queue_index = self.broker.add_queue(key, lane);
        let result = self.load_queue_files(queue_index, QueueFileKind::Entries);
        let line = if result.is_ok() {
            &lines::QUEUE_LOADED
        } else {
            &lines::QUEUE_FAILED
        };
        self.broker
            .store_log
            .print(line, || facts! { topic = Fact::topic(topic), queue = id });
        let file_count = result?;
        if self.broker.settings.consume_queue_ext {
            self.load_queue_files(queue_index, QueueFileKind::Extension)?;
        }
        Ok(file_count)
    }

    /// Loads the entry files or the extension files of a queue (`MappedFileQueue#load`). Returns
    /// the number of entries in their directory, including those that are not loaded.
    fn load_queue_files(
        &mut self,
        queue_index: usize,
        kind: QueueFileKind,
    ) -> StartupResult<usize> {
        let Some(queue) = self.broker.queues.get(queue_index) else {
            return Ok(0);
        };
        let dir = match kind {
            QueueFileKind::Entries => queue.key.folder(),
            QueueFileKind::Extension => queue.key.extension_folder(),
        };
        let checks = self.queue_file_checks(kind);
        self.load_directory(&dir, &checks, &|loader| {
            loader.queue_files_mut(queue_index, kind)
        })
    }

    fn queue_files_mut(
        &mut self,
        queue_index: usize,
        kind: QueueFileKind,
    ) -> Option<&mut MappedFileQueue> {
        match kind {
            QueueFileKind::Entries => Some(&mut self.broker.queues.get_mut(queue_index)?.files),
            QueueFileKind::Extension => self.broker.queue_extension_files_mut(queue_index),
        }
    }

    fn queue_file_checks(&self, kind: QueueFileKind) -> FileChecks {
        let (expected_size, wrong_size_rule) = match kind {
            QueueFileKind::Entries => (
                self.broker.settings.mapped_file_size_consume_queue,
                &rules::QUEUE_LENGTH,
            ),
            QueueFileKind::Extension => (
                self.broker.settings.mapped_file_size_consume_queue_ext,
                &rules::EXTENSION_LENGTH,
            ),
        };
        FileChecks {
            expected_size,
            rest_ignored_rule: &rules::QUEUE_REST_PASSED,
            wrong_size_rule,
            invalid_name_rule: &rules::QUEUE_NAME,
        }
    }
}

/// Returns true if loading failed on a non-numeric file name. That failure throws an exception, so
/// the broker skips the remaining log lines of `load()`.
fn is_file_name_exception(error: &StartupError) -> bool {
    matches!(error, StartupError::Refused { rule, .. }
        if [rules::LOG_NAME.id, rules::QUEUE_NAME.id].contains(&rule.id))
}
