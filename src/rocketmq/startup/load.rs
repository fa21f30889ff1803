//! Reproduces `DefaultMessageStore#load`.
//!
//! The order is: `abort`, commit log files, consume queue files, checkpoint, index files, recovery
//! and delay levels (which 5.x parses first). The first failure ends startup, and the recorded
//! steps show everything that was written until then.

use super::FILES_IGNORED;
use super::common::mapped_file_queue::OFF_MAP;
use super::common::store_log::{format_timestamp, lines};
use super::metadata::config;
use super::metadata::config_types;
use super::record::delay_levels::DelayLevels;
use super::recover::RecoveryMode;
use super::{
    CONFIRM_OFFSET, INDEX_MSG_TIMESTAMP, LOGICS_MSG_TIMESTAMP, PHYSIC_MSG_TIMESTAMP,
    StartupContext, StartupError, StartupResult,
};
use crate::decode::{Cursor, java, num};
use crate::facts;
use crate::recovery::replay::trace::Change;
use crate::recovery::{Fact, Finding, Location, Rule, Severity};
use crate::rocketmq::format::checkpoint::{self, Checkpoint};
use crate::rocketmq::format::layout::{self, QueueKey};
use crate::rocketmq::ids;
use crate::rocketmq::release::{CleanShutdownScanStart, DelayLevelsLoadPhase};
use crate::rocketmq::rules;
use crate::store::StorePath;

/// The two kinds of files that a consume queue can have.
#[derive(Clone, Copy)]
enum QueueFileKind {
    Units,
    Extension,
}

impl StartupContext<'_> {
    /// Loads and recovers the store (`DefaultMessageStore#load`).
    pub(crate) fn load(&mut self) -> StartupResult {
        let delay_levels = self.settings.release.policy().delay_levels;
        if delay_levels == DelayLevelsLoadPhase::BeforeLoad {
            self.read_delay_levels();
        }
        self.store_log.log_state_transition("LOAD_BEGIN", true);
        let last_exit_ok = self.last_exit_ok();
        self.load_delay_config_before_log()?;
        let loaded = self.load_log_and_queue_files();
        self.log_load_end_after_failure(&loaded);
        loaded?;
        self.load_checkpoint()?;
        self.load_index(last_exit_ok)?;
        self.recover(last_exit_ok)?;
        let offset = self.max_phy_offset();
        for line in [&lines::RECOVERED, &lines::LOAD_OVER] {
            self.store_log.print(line, || facts! { offset = offset });
        }
        self.refuse_if_index_failed()?;
        match delay_levels {
            // 5.x loads the timer metrics and the delay offsets after the store has loaded.
            DelayLevelsLoadPhase::BeforeLoad => {
                self.read_timer_metrics()?;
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
        let mode = match self.last_exit_ok() {
            true => RecoveryMode::Normal,
            false => RecoveryMode::Abnormal,
        };
        self.load_delay_config_before_log()?;
        self.load_log_and_queue_files()?;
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

    /// Loads the commit log files and then the queue files.
    fn load_log_and_queue_files(&mut self) -> StartupResult {
        let log = self.load_commit_log();
        if is_file_name_exception(&log) {
            return log;
        }
        self.store_log.print_without_values(if log.is_ok() {
            &lines::LOG_LOADED
        } else {
            &lines::LOG_FAILED
        });
        self.store_log
            .log_state_transition("LOAD_COMMITLOG_OK", log.is_ok());
        let has_log = log.is_ok();
        let queues = log.and_then(|()| match self.special_queues.are_in_rocksdb() {
            true => self.load_rocksdb_queues(),
            false => self
                .load_consume_queues()
                .and_then(|()| self.load_rocksdb_copy()),
        });
        if is_file_name_exception(&queues) {
            return queues;
        }
        if queues.is_ok() {
            self.store_log.print_without_values(&lines::QUEUES_LOADED);
        }
        if has_log {
            self.store_log
                .print_without_values(&lines::BATCH_QUEUES_LOADED);
        }
        self.store_log
            .log_state_transition("LOAD_CONSUME_QUEUE_OK", queues.is_ok());
        self.store_log
            .print_without_values(&lines::QUEUE_STORE_REGISTERED);
        let queues = queues.and_then(|()| self.load_compacted_topics());
        if queues.is_ok() {
            self.store_log
                .print_without_values(&lines::COMPACTION_LOADED);
            self.store_log
                .print_without_values(&lines::COMPACTION_LOOPS);
        }
        self.store_log
            .log_state_transition("LOAD_COMPACTION_OK", queues.is_ok());
        queues
    }

    fn log_load_end_after_failure(&mut self, loaded: &StartupResult) {
        if loaded.is_err() && !is_file_name_exception(loaded) {
            let offset = self.log.max_offset();
            self.store_log
                .print(&lines::LOAD_OVER_REFUSED, || facts! { offset = offset });
        }
    }

    /// Recovers the queues, the commit log and the table of queue offsets
    /// (`DefaultMessageStore#recover`).
    fn recover(&mut self, last_exit_ok: bool) -> StartupResult {
        self.store_log.log_state_transition("RECOVER_BEGIN", true);
        self.store_log.print_without_values(&lines::RECOVER_MODE);
        self.recover_consume_queues()?;
        self.store_log
            .log_state_transition("RECOVER_CONSUME_QUEUE_OK", true);
        if let Some(folder) = self.supported_dledger_dir() {
            self.recover_dledger(folder, last_exit_ok)?;
        } else if last_exit_ok {
            self.recover_normally()?;
        } else {
            self.recover_abnormally()?;
        }
        self.store_log
            .log_state_transition("RECOVER_COMMITLOG_OK", true);
        self.recover_topic_queue_table()?;
        self.store_log
            .log_state_transition("RECOVER_TOPIC_QUEUE_TABLE_OK", true);
        self.store_log.print_without_values(&lines::RECOVER_COST);
        self.report_short_extensions()
    }

    /// Parses the delay levels as 5.x does (`parseDelayLevel`). An invalid level ends the list, and
    /// fails startup only after recovery.
    fn read_delay_levels(&mut self) {
        self.delays = DelayLevels::parse_until_error(&self.settings.message_delay_level);
    }

    /// Returns true if `abort` is absent, which means a clean shutdown (`isTempFileExist`). A copy
    /// of a running broker's store includes `abort`.
    pub(crate) fn last_exit_ok(&mut self) -> bool {
        let path = layout::abort_file();
        let present = self.store.get(&path).is_some() || self.store.is_dir(&path);
        self.observations.last_exit_ok = Some(!present);
        if self.rule_applies(&rules::ABORT_PRESENT, present) {
            self.store_log
                .print_without_values(&lines::EXITED_ABNORMALLY);
            let size = self.store.get(&path).map_or(0, |file| file.size());
            self.record_step(
                &rules::ABORT_PRESENT,
                Some(Location::whole(&path, size)),
                facts! { path = &path },
                Vec::new(),
            );
            return false;
        }
        if !self.is_rule_enabled(&rules::ABORT_ABSENT) {
            return false;
        }
        self.store_log.print_without_values(&lines::EXITED_NORMALLY);
        self.record_step(
            &rules::ABORT_ABSENT,
            Some(Location::missing(&path)),
            facts! { path = &path },
            Vec::new(),
        );
        true
    }

    /// Loads `commitlog/` (`MappedFileQueue#load`). Every file must have the configured size and a
    /// numeric name.
    fn load_commit_log(&mut self) -> StartupResult {
        // DLedger loads its files when it recovers.
        if self.settings.dledger_commit_log {
            return Ok(());
        }
        let dir = layout::commit_log_dir();
        let expected = self.settings.mapped_file_size_commit_log;
        let entries = match self.store.list(&dir) {
            Some(entries) if self.is_rule_enabled(&rules::LOG_FILES) => entries,
            _ => Vec::new(),
        };
        for (no, entry) in entries.iter().enumerate() {
            let path = dir.join(&entry.name);
            let size = self.store.get(&path).map(|file| file.size());
            let is_last = no.saturating_add(1) == entries.len();
            if self.skip_directory_or_empty_file(&path, size, is_last) {
                continue;
            }
            if self.stop_loading_if_wrong_size(&rules::LOG_REST_PASSED, &path, size, expected) {
                break;
            }
            if self.has_wrong_size(&rules::LOG_LENGTH, size, expected) {
                let found = size.unwrap_or(0);
                self.print_wrong_length(&path, found);
                return Err(self.record_startup_failure(
                    &rules::LOG_LENGTH,
                    Some(Location::whole(&path, found)),
                    facts! { path = &path, found = found, expected = expected },
                ));
            }
            let from = match java::parse_long(&entry.name) {
                Some(from) => from,
                None if self.is_rule_enabled(&rules::LOG_NAME) => {
                    self.print_number_format_exception(&entry.name);
                    return Err(self.record_startup_failure(
                        &rules::LOG_NAME,
                        Some(Location::whole(&path, size.unwrap_or(0))),
                        facts! { path = &path, name = Fact::path(entry.name.as_str()) },
                    ));
                }
                None => continue,
            };
            if let Some(file) = self.disk.find(&path) {
                let on_map = self.diagram_file_index(&path);
                self.log.add_loaded(file, on_map, &entry.name, from);
                self.store_log
                    .print(&lines::FILE_LOADED, || facts! { path = &path });
            }
        }
        self.report_missing_log_files();
        self.record_step(
            &rules::LOG_FILES,
            None,
            facts! { files = self.log.files.len(), size = expected },
            Vec::new(),
        );
        Ok(())
    }

    /// Returns true for a directory entry that 5.x skips while loading: a subdirectory, or an empty
    /// last file. The empty file, typically left by a full disk, is also deleted.
    fn skip_directory_or_empty_file(
        &mut self,
        path: &StorePath,
        size: Option<u64>,
        is_last: bool,
    ) -> bool {
        if self.rule_applies(&rules::LOG_FOLDER, size.is_none()) {
            self.record_step(
                &rules::LOG_FOLDER,
                Some(Location::whole(path, 0)),
                facts! { path = path },
                Vec::new(),
            );
            return true;
        }
        if self.rule_applies(&rules::LOG_EMPTY_LAST, size == Some(0) && is_last) {
            let on_map = Some(self.diagram_file_index(path)).filter(|file| *file != OFF_MAP);
            let changes = Vec::from_iter(on_map.map(|file| Change::Deleted { file }));
            if let Some(file) = self.disk.find(path) {
                self.disk.delete(file);
            }
            self.store_log
                .print(&lines::EMPTY_FILE_DELETED, || facts! { path = path });
            self.record_step(
                &rules::LOG_EMPTY_LAST,
                Some(Location::whole(path, 0)),
                facts! { path = path },
                changes,
            );
            return true;
        }
        false
    }

    /// Reports gaps between commit log files. The broker starts despite a gap, but consumers cannot
    /// read the messages in it.
    fn report_missing_log_files(&mut self) {
        let size = i64::from(self.settings.mapped_file_size_commit_log);
        let dir = layout::commit_log_dir();
        for pair in self.log.files.windows(2) {
            let [before, after] = pair else { continue };
            let expected = before.from.wrapping_add(size);
            if after.from != expected {
                self.store_log.print(&lines::HOLE, || {
                    facts! { before = &dir.join(&before.name), path = &dir.join(&after.name) }
                });
                // The two commit log files overlap rather than leave a gap. Overlaps are reported
                // by the store's consistency check, not here.
                if after.from < expected {
                    continue;
                }
                let path = dir.join(&layout::file_name(expected));
                self.observations.findings.push(Finding::new(
                    ids::LOG_HOLE,
                    Severity::Warning,
                    Some(Location::missing(&path)),
                    facts! { path = &path, from = expected, to = after.from },
                ));
            }
        }
    }

    /// Returns true if a file's size differs from `expected` and the size check `rule` is enabled.
    /// A directory (`None`) always has the wrong size.
    fn has_wrong_size(&self, rule: &'static Rule, size: Option<u64>, expected: i32) -> bool {
        let fits = size.is_some_and(|size| num::long_of(size) == i64::from(expected));
        self.rule_applies(rule, !fits)
    }

    /// Returns true if this file has the wrong size and the broker therefore ignores it and all
    /// later files, as 4.4 and 4.9.2 do.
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
        let found = size.unwrap_or(DIRECTORY_SIZE);
        let passes = self.settings.release.policy().passes_wrong_length;
        if !passes || !self.has_wrong_size(rule, Some(found), expected) {
            return false;
        }
        self.print_wrong_length(path, found);
        let facts = facts! { path = path, found = found, expected = expected };
        let place = Some(Location::whole(path, found));
        if self.has_data_files_from(path) {
            let finding = Finding::new(
                FILES_IGNORED,
                Severity::Warning,
                place.clone(),
                facts.clone(),
            );
            self.observations.findings.push(finding);
        }
        self.record_step(rule, place, facts, Vec::new());
        true
    }

    /// Returns true if `first` or a later file of its directory is named after an offset and is not
    /// empty.
    fn has_data_files_from(&self, first: &StorePath) -> bool {
        let dir = first.parent();
        let entries = self.store.list(&dir).into_iter().flatten();
        let mut later = entries.skip_while(|entry| entry.name != first.name());
        later.any(|entry| {
            let file = self.store.get(&dir.join(&entry.name));
            java::parse_long(&entry.name).is_some() && file.is_some_and(|file| file.size() > 0)
        })
    }

    fn print_number_format_exception(&mut self, name: &str) {
        let thrown = format!(
            "java.lang.NumberFormatException: For input string: \"{name}\"\n\tat java.lang.NumberFormatException.forInputString"
        );
        self.store_log
            .print(&lines::LOAD_THREW, || facts! { thrown = thrown });
    }

    fn print_wrong_length(&mut self, path: &StorePath, length: u64) {
        self.store_log.print(
            &lines::LENGTH_NOT_MATCHED,
            || facts! { path = path, length = length },
        );
    }

    /// Returns a file's index among the files in the diagram of the store, or [`OFF_MAP`] if it is
    /// not shown.
    pub(crate) fn diagram_file_index(&self, path: &StorePath) -> usize {
        self.map
            .before
            .files
            .iter()
            .position(|file| file.path == *path)
            .unwrap_or(OFF_MAP)
    }

    /// Loads `consumequeue/<topic>/<queue>/<files>` (`loadConsumeQueue`). Queue directories with
    /// non-numeric names are skipped.
    fn load_consume_queues(&mut self) -> StartupResult {
        let root = layout::consume_queue_dir();
        let lanes: std::collections::BTreeMap<String, usize> = self
            .map
            .before
            .lanes
            .iter()
            .enumerate()
            .filter(|(_, lane)| lane.kind == crate::recovery::replay::map::LaneKind::Queue)
            .map(|(no, lane)| (lane.name.clone(), no))
            .collect();
        let on_map: std::collections::BTreeMap<StorePath, usize> = self
            .map
            .before
            .files
            .iter()
            .enumerate()
            .map(|(no, file)| (file.path.clone(), no))
            .collect();
        let mut files = 0usize;
        let topics = match self.store.list(&root) {
            Some(topics) if self.is_rule_enabled(&rules::QUEUE_FILES) => topics,
            _ => Vec::new(),
        };
        for topic in topics {
            let topic_dir = root.join(&topic.name);
            for queue in self.store.list(&topic_dir).unwrap_or_default() {
                let queue_dir = topic_dir.join(&queue.name);
                let Some(id) = java::parse_int(&queue.name) else {
                    let (place, facts) =
                        (Location::whole(&queue_dir, 0), facts! { path = &queue_dir });
                    if !self.is_rule_enabled(&rules::QUEUE_FOLDER) {
                        return Err(self.record_startup_failure(
                            &rules::QUEUE_FOLDER,
                            Some(place),
                            facts,
                        ));
                    }
                    self.record_step(&rules::QUEUE_FOLDER, Some(place), facts, Vec::new());
                    continue;
                };
                let key = QueueKey {
                    topic: topic.name.clone(),
                    id,
                };
                let lane = lanes.get(&key.label()).copied();
                let no = self.add_queue(key, lane);
                let loaded = self.load_queue_files(no, QueueFileKind::Units, &on_map);
                self.store_log.print(
                    if loaded.is_ok() {
                        &lines::QUEUE_LOADED
                    } else {
                        &lines::QUEUE_FAILED
                    },
                    || facts! { topic = Fact::topic(topic.name.as_str()), queue = id },
                );
                files = files.saturating_add(loaded?);
                if self.settings.consume_queue_ext {
                    self.load_queue_files(no, QueueFileKind::Extension, &on_map)?;
                }
            }
        }
        self.record_step(
            &rules::QUEUE_FILES,
            None,
            facts! { queues = self.queues.len(), files = files },
            Vec::new(),
        );
        Ok(())
    }

    fn load_queue_files(
        &mut self,
        queue: usize,
        kind: QueueFileKind,
        on_map: &std::collections::BTreeMap<StorePath, usize>,
    ) -> StartupResult<usize> {
        let Some(key) = self.queues.get(queue).map(|queue| &queue.key) else {
            return Ok(0);
        };
        let (folder, expected, length) = match kind {
            QueueFileKind::Units => (
                key.folder(),
                self.settings.mapped_file_size_consume_queue,
                &rules::QUEUE_LENGTH,
            ),
            QueueFileKind::Extension => (
                key.extension_folder(),
                self.settings.mapped_file_size_consume_queue_ext,
                &rules::EXTENSION_LENGTH,
            ),
        };
        let entries = self.store.list(&folder).unwrap_or_default();
        for (no, entry) in entries.iter().enumerate() {
            let path = folder.join(&entry.name);
            let size = self.store.get(&path).map(|file| file.size());
            let is_last = no.saturating_add(1) == entries.len();
            if self.skip_directory_or_empty_file(&path, size, is_last) {
                continue;
            }
            if self.stop_loading_if_wrong_size(&rules::QUEUE_REST_PASSED, &path, size, expected) {
                break;
            }
            if self.has_wrong_size(length, size, expected) {
                let found = size.unwrap_or(0);
                self.print_wrong_length(&path, found);
                return Err(self.record_startup_failure(
                    length,
                    Some(Location::whole(&path, found)),
                    facts! { path = &path, found = found, expected = expected },
                ));
            }
            let from = match java::parse_long(&entry.name) {
                Some(from) => from,
                None if self.is_rule_enabled(&rules::QUEUE_NAME) => {
                    self.print_number_format_exception(&entry.name);
                    return Err(self.record_startup_failure(
                        &rules::QUEUE_NAME,
                        Some(Location::whole(&path, size.unwrap_or(0))),
                        facts! { path = &path, name = Fact::path(entry.name.as_str()) },
                    ));
                }
                None => continue,
            };
            let file = self.disk.find(&path);
            let files = match kind {
                QueueFileKind::Units => self.queues.get_mut(queue).map(|queue| &mut queue.files),
                QueueFileKind::Extension => self.queue_extension_files_mut(queue),
            };
            if let (Some(file), Some(files)) = (file, files) {
                let on_map = on_map.get(&path).copied().unwrap_or(OFF_MAP);
                files.add_loaded(file, on_map, &entry.name, from);
                self.store_log
                    .print(&lines::FILE_LOADED, || facts! { path = &path });
            }
        }
        Ok(entries.len())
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
        let found = self
            .disk
            .find(&path)
            .filter(|_| self.is_rule_enabled(&rules::CHECKPOINT_READ));
        let Some(file) = found else {
            self.disk.create(path.clone(), checkpoint::FILE_SIZE);
            if self.settings.release.policy().checkpoint_longs > 4 {
                self.set_confirm_offset(0);
            }
            if !self.is_rule_enabled(&rules::CHECKPOINT_MISSING) {
                self.checkpoint.physic_msg_timestamp = i64::MAX;
                self.checkpoint.logics_msg_timestamp = i64::MAX;
                self.checkpoint.index_msg_timestamp = i64::MAX;
            }
            self.store_log
                .print(&lines::CHECKPOINT_MISSING, || facts! { file = &path });
            self.record_step(
                &rules::CHECKPOINT_MISSING,
                Some(Location::missing(&path)),
                facts! { path = &path },
                Vec::new(),
            );
            return Ok(());
        };
        let length = self.disk.size(file);
        self.disk.extend(file, checkpoint::FILE_SIZE);
        let mut bytes = [0; 48];
        self.disk.reader(file).read_exact_at(0, &mut bytes)?;
        let read =
            checkpoint::parse_checkpoint(&mut Cursor::whole(&bytes), &mut ()).unwrap_or_default();
        self.observations.checkpoint_before = Some((length, read));
        self.checkpoint = Checkpoint {
            physic_msg_timestamp: read.physic_msg_timestamp,
            logics_msg_timestamp: read.logics_msg_timestamp,
            index_msg_timestamp: read.index_msg_timestamp,
            ..Checkpoint::default()
        };
        let longs = self.settings.release.policy().checkpoint_longs;
        if longs > 3 {
            self.checkpoint.master_flushed_offset = read.master_flushed_offset;
        }
        if longs > 4 {
            self.set_confirm_offset(read.confirm_phy_offset);
        }
        if longs > 5 {
            self.checkpoint.logics_physical_offset = read.logics_physical_offset;
        }
        let changes = self.record_checkpoint_values();
        self.print_checkpoint(&path, &read);
        self.record_step(
            &rules::CHECKPOINT_READ,
            Some(Location::before(
                &path,
                0,
                num::u64_of(longs).saturating_mul(8).min(length),
            )),
            facts! {
                path = &path,
                physic = read.physic_msg_timestamp,
                logics = read.logics_msg_timestamp,
                index = read.index_msg_timestamp,
                length = length,
            },
            changes,
        );
        Ok(())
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
            self.record_step(
                &rules::DELAY_QUEUES,
                None,
                facts! { levels = levels },
                Vec::new(),
            );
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
        let backed_up =
            self.delay_rule_for_release(&rules::FIRST_DELAY_OFFSETS_BAK, &rules::DELAY_OFFSETS_BAK);
        let refused =
            self.delay_rule_for_release(&rules::FIRST_DELAY_OFFSETS, &rules::DELAY_OFFSETS);
        let path = layout::delay_offset_file();
        let bad = match config::read_text(self.store, &path)? {
            Some(text) if !text.is_empty() => {
                config_types::parse(layout::DELAY_OFFSETS, &text).err()
            }
            _ => Some(0),
        };
        let Some(position) = bad.filter(|_| self.is_rule_enabled(backed_up)) else {
            return Ok(());
        };
        let backup = StorePath::new(&format!("{path}.bak"));
        let text = config::read_text(self.store, &backup)?;
        if text.is_some() || self.disk.find(&path).is_some() {
            self.observations.delay_offsets_lost = text.as_ref().is_none_or(String::is_empty);
            self.record_step(
                backed_up,
                Some(Location::whole(&backup, 0)),
                facts! { path = &path, position = position },
                Vec::new(),
            );
        }
        let bad = text.and_then(|text| config_types::parse(layout::DELAY_OFFSETS, &text).err());
        if let Some(position) = bad.filter(|_| self.is_rule_enabled(refused)) {
            return Err(self.record_startup_failure(
                refused,
                Some(Location::before(&backup, num::u64_of(position), 1)),
                facts! { path = &backup, position = position },
            ));
        }
        Ok(())
    }
}

/// Returns true if loading failed on a non-numeric file name. That failure throws an exception, so
/// the broker skips the remaining log lines of `load()`.
fn is_file_name_exception<T>(loaded: &StartupResult<T>) -> bool {
    matches!(loaded, Err(StartupError::Refused { rule, .. })
        if [rules::LOG_NAME.id, rules::QUEUE_NAME.id].contains(&rule.id))
}
