//! Reproduces `LogManager`: loading a log directory, from the clean shutdown file to the last
//! partition, and a clean shutdown directly afterwards.

use super::batches::read_small_file;
use super::load_log::{CheckpointedState, PartitionLog};
use super::observations::{CheckpointOffsets, LoadFailure, OffsetCheckpoint, PartitionLoadOutcome};
use super::segment::segment_base_offsets_between;
use super::{BrokerException, ExceptionDetails, StartupContext, StartupResult};
use super::{disks, server_log};
use crate::format::checkpoint::{self, TextFileError, offset_entry};
use crate::format::layout::{self, DirSuffix, PartitionDirName};
use crate::release::{DeletedDirParsing, ReleaseBehavior};
use crate::rules;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::facts;
use storescope_model::{Fact, Location, Rule};

/// A partition folder with its parsed name, or with the exception that loading it will throw.
type PartitionDir = (StorePath, Result<PartitionDirName, ExceptionDetails>);

impl StartupContext<'_> {
    /// Reproduces `loadLogs`. The first uncaught exception fails startup, but the remaining
    /// partitions are still loaded.
    pub(crate) fn load_logs(&mut self) -> StartupResult {
        let had_clean_shutdown = self.check_clean_shutdown_file();
        // The analysis needs this even if a malformed file ends the startup.
        let checkpoint = self.disk.find(&StorePath::new(layout::RECOVERY_POINTS));
        self.observations.recovery_points.file_existed = checkpoint.is_some();
        let recovery_points =
            self.read_checkpoint(layout::RECOVERY_POINTS, &rules::RECOVERY_POINTS)?;
        let is_legacy_release = self.policy.legacy.is_some();
        let log_starts = if is_legacy_release {
            OffsetCheckpoint::default()
        } else {
            self.read_checkpoint(layout::LOG_START_OFFSETS, &rules::LOG_STARTS)?
        };
        self.observations.recovery_points = recovery_points.clone();
        self.observations.log_starts = log_starts.clone();

        let first_uncaught =
            self.load_partitions(had_clean_shutdown, &recovery_points, &log_starts)?;
        if let Some(failure) = first_uncaught {
            self.log_line_to_previous_step(&server_log::LOADING_FAILED, facts! {});
            return Err(BrokerException::Fatal(failure));
        }
        self.log_line_to_previous_step(&server_log::ALL_LOADED, facts! {});
        self.run_scheduled_writes()?;
        if self.policy.removes_shutdown_file_after_loading {
            self.remove_clean_shutdown_file();
        }
        Ok(())
    }

    /// Loads every partition, even after one has failed. Returns the first exception that the
    /// broker does not catch.
    fn load_partitions(
        &mut self,
        had_clean_shutdown: bool,
        recovery_points: &OffsetCheckpoint,
        log_starts: &OffsetCheckpoint,
    ) -> StartupResult<Option<ExceptionDetails>> {
        let mut first_uncaught = None;
        let dirs = self.partition_dirs()?;
        if let Some(bytes @ 1..) = self.bytes_to_recover(&dirs, had_clean_shutdown, recovery_points)
        {
            self.read.of = bytes;
        }
        for (dir, name) in dirs {
            let first_step = self.next_step_number();
            let result = name.map_err(BrokerException::Fatal).and_then(|name| {
                let checkpointed = CheckpointedState {
                    had_clean_shutdown: had_clean_shutdown
                        && !disks::has_crashed_alone(self.store, &dir),
                    recovery_point: checkpointed_offset(recovery_points, &name),
                    log_start: checkpointed_offset(log_starts, &name),
                    is_tiered: self.settings.is_tiered(&name.topic),
                    config: self.settings.segment_config(&name.topic, &self.policy),
                };
                self.load_partition(&dir, name, checkpointed)
            });
            let failure = match result {
                Ok(()) => None,
                Err(error @ BrokerException::Read(_)) => return Err(error),
                Err(exception) => self.handle_load_failure(&dir, exception, &mut first_uncaught),
            };
            self.record_partition_load(dir, first_step, failure);
        }
        Ok(first_uncaught)
    }

    /// Loads the partition in `dir` and adds it to the broker's logs.
    fn load_partition(
        &mut self,
        dir: &StorePath,
        name: PartitionDirName,
        checkpointed: CheckpointedState,
    ) -> StartupResult {
        let mut log = match self.policy.legacy {
            Some(behavior) => PartitionLog::load_legacy(self, dir, name, checkpointed, behavior)?,
            None => PartitionLog::load(self, dir, name, checkpointed)?,
        };
        if log.name.mark == DirSuffix::Delete && !self.is_rule_enabled(&rules::DIR_TO_DELETE) {
            log.name.mark = DirSuffix::None;
        }
        self.record_log_loaded(&log);
        if log.name.mark == DirSuffix::Delete || self.is_rule_enabled(&rules::LOADED) {
            self.logs.push(log);
        }
        Ok(())
    }

    /// Predicts from file names and sizes how many log bytes startup reads. Returns `None` if an
    /// offset index is missing, because startup then recovers additional segments.
    pub(crate) fn predict_bytes_read(&mut self) -> StartupResult<Option<u64>> {
        let had_clean_shutdown = self.check_clean_shutdown_file();
        let recovery_points =
            self.read_checkpoint(layout::RECOVERY_POINTS, &rules::RECOVERY_POINTS)?;
        let dirs = self.partition_dirs()?;
        Ok(self.bytes_to_recover(&dirs, had_clean_shutdown, &recovery_points))
    }

    fn bytes_to_recover(
        &self,
        dirs: &[PartitionDir],
        had_clean_shutdown: bool,
        recovery_points: &OffsetCheckpoint,
    ) -> Option<u64> {
        let mut total_bytes = 0u64;
        for (dir, partition) in dirs {
            let Ok(partition) = partition else {
                continue;
            };
            let file_names = self.disk.names_in(dir);
            if !has_every_offset_index(&file_names) {
                return None;
            }
            let is_clean = had_clean_shutdown && !disks::has_crashed_alone(self.store, dir);
            if is_clean || partition.mark == DirSuffix::Delete {
                continue;
            }
            let recovery_point = checkpointed_offset(recovery_points, partition);
            let bytes = self.unflushed_bytes(dir, &file_names, recovery_point);
            total_bytes = total_bytes.saturating_add(bytes);
        }
        Some(total_bytes)
    }

    /// Returns the total size of the segments in `dir`, from the one that holds `recovery_point`.
    fn unflushed_bytes(&self, dir: &StorePath, file_names: &[String], recovery_point: i64) -> u64 {
        let mut segments = Vec::new();
        for name in file_names.iter().filter(|name| name.ends_with(layout::LOG)) {
            if let Some(file) = self.disk.find(&dir.join(name))
                && let Ok(base_offset) = layout::offset_from_name(name)
            {
                segments.push((base_offset, self.disk.size(file)));
            }
        }
        segments.sort();
        let first_later =
            segments.partition_point(|(base_offset, _)| *base_offset <= recovery_point);
        let unflushed = segments.iter().skip(first_later.saturating_sub(1));
        unflushed
            .map(|(_, size)| *size)
            .fold(0, u64::saturating_add)
    }

    /// Returns the number that the next recorded step will have, counting from 1.
    pub(super) fn next_step_number(&self) -> u32 {
        let so_far = u32::try_from(self.recorder.steps().len()).unwrap_or(u32::MAX);
        so_far.saturating_add(1)
    }

    /// Records the range of recovery steps that loaded the partition in `dir`, and whether the load
    /// failed.
    pub(super) fn record_partition_load(
        &mut self,
        dir: StorePath,
        first_step: u32,
        failed: Option<LoadFailure>,
    ) {
        let last_step = self.next_step_number().saturating_sub(1);
        self.observations
            .partition_loads
            .push(PartitionLoadOutcome {
                dir,
                first_step,
                last_step,
                failed,
            });
    }

    fn remove_clean_shutdown_file(&mut self) {
        let path = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
        if let Some(file) = self.disk.find(&path)
            && self.is_rule_enabled(&rules::FLAG_REMOVED)
        {
            let place = Location::whole(&path, self.disk.size(file));
            self.disk.delete(file);
            self.record_step(
                &rules::FLAG_REMOVED,
                Some(place),
                facts! { path = &path },
                Vec::new(),
            );
        }
    }

    /// Performs the file writes that the broker deferred to its background scheduler.
    pub(super) fn run_scheduled_writes(&mut self) -> StartupResult {
        for (path, text) in std::mem::take(&mut self.scheduled_writes) {
            self.replace_file(&path, &text)?;
        }
        Ok(())
    }

    /// Handles an exception from loading a partition. One that the broker catches takes the
    /// directory offline. Any other fails startup, and the first of those is kept in
    /// `first_uncaught`. Returns `None` for a read error, or if the rule that threw is disabled.
    pub(super) fn handle_load_failure(
        &mut self,
        dir: &StorePath,
        exception: BrokerException,
        first_uncaught: &mut Option<ExceptionDetails>,
    ) -> Option<LoadFailure> {
        let is_caught = match exception {
            BrokerException::Io(_) => self.policy.takes_directories_offline,
            BrokerException::Storage(_) => self.policy.continues_after_storage_exception,
            _ => false,
        };
        // A storage exception marks the directory offline even if the release does not catch it.
        if is_caught || matches!(exception, BrokerException::Storage(_)) {
            self.mark_offline(dir);
        }
        let failure = load_failure_details(exception)?;
        let rule = failure.rule;
        if !self.is_rule_enabled(rule) {
            return None;
        }
        self.record_failure(failure.clone());
        self.log_line_to_previous_step(&server_log::PARTITION_FAILED, facts! { path = dir });
        if is_caught {
            self.offline.get_or_insert(failure);
        } else {
            first_uncaught.get_or_insert(failure);
        }
        Some(LoadFailure { rule, is_caught })
    }

    /// Returns true if `.kafka_cleanshutdown` exists. The file's contents are not read. From 2.8,
    /// this also deletes the file, so that a crash during loading counts as an unclean shutdown.
    fn check_clean_shutdown_file(&mut self) -> bool {
        let path = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
        let shutdown_file = self.disk.find(&path);
        self.observations.clean_shutdown_file = shutdown_file.map(|file| self.disk.shared(file));
        for folder in disks::crashed_alone(self.store).filter(|_| shutdown_file.is_some()) {
            let facts = facts! { path = &path, folder = folder };
            self.record_step_at(&rules::FLAG_ABSENT, Location::missing(&path), facts);
        }
        if let Some(file) = shutdown_file
            && self.is_rule_enabled(&rules::FLAG_PRESENT)
        {
            let location = Location::whole(&path, self.disk.size(file));
            self.record_step_at(&rules::FLAG_PRESENT, location, facts! { path = &path });
            if !self.policy.removes_shutdown_file_after_loading {
                self.remove_clean_shutdown_file();
            }
            return true;
        }
        // A broker without the rule for a missing file treats every shutdown as clean.
        if !self.is_rule_enabled(&rules::FLAG_ABSENT) {
            return true;
        }
        let location = Location::missing(&path);
        self.record_step_at(&rules::FLAG_ABSENT, location, facts! { path = &path });
        false
    }

    /// Reads an offset checkpoint, and creates an empty one if it is missing. A malformed one has
    /// no offsets and, depending on the release, takes the directory offline or fails startup.
    fn read_checkpoint(
        &mut self,
        name: &str,
        rule: &'static Rule,
    ) -> StartupResult<OffsetCheckpoint> {
        let path = StorePath::new(name);
        let Some(file) = self.disk.find(&path) else {
            if self.is_rule_enabled(&rules::CHECKPOINT_MADE) {
                self.disk.create(path.clone(), 0);
                let location = Location::missing(&path);
                self.record_step_at(&rules::CHECKPOINT_MADE, location, facts! { path = &path });
            }
            return Ok(OffsetCheckpoint {
                file_existed: false,
                offsets: Some(CheckpointOffsets::new()),
            });
        };
        let bytes = self.read_text(file)?;
        let location = Location::whole(&path, self.disk.size(file));
        let offsets = match parse_offset_checkpoint(&bytes, &self.policy) {
            Ok(offsets) if self.is_rule_enabled(rule) => {
                let facts = facts! { path = &path, entries = offsets.len() };
                self.record_step_at(rule, location, facts);
                Some(offsets)
            }
            // With `rule` disabled, the simulated broker ignores the file's entries.
            Ok(_) => Some(CheckpointOffsets::new()),
            Err(error) => {
                let (offsets, malformed_in) = self.read_checkpoint_of_each_directory(&path)?;
                self.handle_malformed_checkpoint(location, &bytes, &error, malformed_in)?;
                offsets
            }
        };
        Ok(OffsetCheckpoint {
            file_existed: true,
            offsets,
        })
    }

    /// Reads a checkpoint that is malformed in at least one directory. Returns the offsets of the
    /// others, and the directories to mark offline.
    fn read_checkpoint_of_each_directory(
        &self,
        path: &StorePath,
    ) -> StartupResult<(Option<CheckpointOffsets>, Vec<Option<StorePath>>)> {
        let (mut offsets, mut malformed_in) = (CheckpointOffsets::new(), Vec::new());
        for (name, files) in self.store.directories.iter() {
            let Some(file) = files.get(path) else {
                continue;
            };
            match parse_offset_checkpoint(&read_small_file(&**file)?, &self.policy) {
                Ok(mut own) => {
                    own.retain(|partition, _| files.is_dir(&StorePath::new(partition)));
                    offsets.append(&mut own);
                }
                Err(_) => malformed_in.push(Some(name.clone())),
            }
        }
        if malformed_in.is_empty() {
            return Ok((None, vec![None]));
        }
        Ok((Some(offsets), malformed_in))
    }

    /// Reacts to a malformed offset checkpoint as the release does: fails startup, ignores the
    /// file, or takes the directory offline.
    fn handle_malformed_checkpoint(
        &mut self,
        location: Location,
        bytes: &[u8],
        error: &TextFileError,
        directories: Vec<Option<StorePath>>,
    ) -> StartupResult {
        let mut facts = super::malformed_file_message_args(&location.file, error);
        facts.extend(super::editing_mistake(bytes));
        // Each directory has a file of this name.
        if let [Some(directory)] = directories.as_slice() {
            facts.extend(facts! { folder = directory });
        }
        let is_fatal = self
            .policy
            .legacy
            .is_some_and(|behavior| behavior.bad_checkpoint_is_fatal);
        if self.rule_applies(&rules::CHECKPOINT_REFUSED, is_fatal) {
            let failure = ExceptionDetails::new(&rules::CHECKPOINT_REFUSED, location, facts);
            self.record_failure(failure.clone());
            return Err(BrokerException::Fatal(failure));
        }
        if self.checkpoint_error_takes_directory_offline(error) {
            self.marked_offline.extend(directories);
            let failure = ExceptionDetails::new(&rules::CHECKPOINT_UNREADABLE, location, facts);
            self.record_failure(failure.clone());
            self.offline.get_or_insert(failure);
        } else {
            self.record_step_at(&rules::CHECKPOINT_RESET, location, facts);
        }
        Ok(())
    }

    /// Returns true if `error` takes the directory offline, and false if the broker just ignores
    /// the checkpoint. If the rule for one reaction is disabled, the simulation takes the other.
    fn checkpoint_error_takes_directory_offline(&self, error: &TextFileError) -> bool {
        let is_number_exception =
            matches!(error, TextFileError::Number(_)) && !self.policy.bad_number_is_malformed;
        let is_storage_exception = self.policy.takes_directories_offline && !is_number_exception;
        if is_storage_exception {
            self.is_rule_enabled(&rules::CHECKPOINT_UNREADABLE)
        } else {
            !self.is_rule_enabled(&rules::CHECKPOINT_RESET)
        }
    }

    /// Returns the partition folders with their parsed names. From 2.8, an invalid name fails
    /// startup before anything is loaded.
    fn partition_dirs(&mut self) -> StartupResult<Vec<PartitionDir>> {
        let root = StorePath::new("");
        let entries = self.store.list(&root).unwrap_or_default();
        let mut dirs = Vec::new();
        for entry in entries.into_iter().filter(|entry| entry.is_dir) {
            if is_remote_cache(&entry.name, &self.policy) {
                continue;
            }
            let dir = root.join(&entry.name);
            let Some(name) = parse_partition_dir_name(&entry.name, &self.policy) else {
                if self.is_rule_enabled(&rules::DIR_NAME) {
                    dirs.push(self.reject_dir_name(dir, entry.name)?);
                }
                continue;
            };
            // The metadata log is left out, because `open_metadata_log` loads it.
            let is_metadata_log = self.policy.metadata_topic == Some(name.topic.as_str());
            if self.rule_applies(&rules::METADATA_LOG, is_metadata_log) {
                self.record_file_step(&rules::METADATA_LOG, &dir);
            } else {
                dirs.push((dir, Ok(name)));
            }
        }
        Ok(dirs)
    }

    /// Handles a folder whose name is not a partition's. From 2.8, startup fails at once. Earlier
    /// releases throw only in the job that loads the folder, so the other partitions still load.
    fn reject_dir_name(&mut self, dir: StorePath, name: String) -> StartupResult<PartitionDir> {
        let facts = facts! { path = &dir, name = Fact::path(name) };
        let failure = ExceptionDetails::new(&rules::DIR_NAME, Location::whole(&dir, 0), facts);
        // A release with a metadata log parses all names first, in order to skip that log.
        if self.policy.metadata_topic.is_some() {
            return Err(self.fail_before_loading(dir, failure));
        }
        Ok((dir, Err(failure)))
    }

    /// Records that the folder `dir` fails startup before any log is loaded, and returns the
    /// exception.
    fn fail_before_loading(
        &mut self,
        dir: StorePath,
        failure: ExceptionDetails,
    ) -> BrokerException {
        let first_step = self.next_step_number();
        self.record_failure(failure.clone());
        let load_failure = LoadFailure {
            rule: failure.rule,
            is_caught: false,
        };
        self.record_partition_load(dir, first_step, Some(load_failure));
        BrokerException::Fatal(failure)
    }

    /// Records the step that completes the loading of a log.
    pub(super) fn record_log_loaded(&mut self, log: &PartitionLog) {
        let facts = facts! {
            path = &log.dir,
            start = log.log_start,
            end = log.log_end,
            point = log.recovery_point,
            segments = log.segments.len(),
        };
        let rule = match log.name.mark {
            DirSuffix::Delete => &rules::DIR_TO_DELETE,
            _ => &rules::LOADED,
        };
        let changes = self.diagram.diagram_changes_for_load(log);
        self.record_step(rule, Some(Location::whole(&log.dir, 0)), facts, changes);
    }

    /// Reproduces `shutdown`: flushes and closes every log, then writes the checkpoints and the
    /// clean shutdown file.
    pub(crate) fn shut_down(&mut self) -> StartupResult {
        // Closing a log needs `self`, so the logs are moved out in the meantime.
        let mut logs = std::mem::take(&mut self.logs);
        let result = self.close_logs(&mut logs);
        self.logs = logs;
        result?;

        self.write_checkpoint(layout::RECOVERY_POINTS, |log| Some(log.recovery_point))?;
        let is_legacy_release = self.policy.legacy.is_some();
        if !is_legacy_release {
            self.write_checkpoint(layout::LOG_START_OFFSETS, |log| {
                let first_base_offset = *log.segments.keys().next()?;
                (log.log_start > first_base_offset).then_some(log.log_start)
            })?;
        }
        if self.is_rule_enabled(&rules::STOP_FLAG) {
            let path = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
            self.replace_file(&path, self.policy.clean_shutdown_content.as_bytes())?;
            let location = Location::missing(&path);
            self.record_step_at(&rules::STOP_FLAG, location, facts! { path = &path });
        }
        Ok(())
    }

    /// Writes the checkpoint file `name`, with an entry for each live log that has an offset.
    fn write_checkpoint(
        &mut self,
        name: &str,
        offset_of: fn(&PartitionLog) -> Option<i64>,
    ) -> StartupResult {
        if !self.is_rule_enabled(&rules::STOP_CHECKPOINT) {
            return Ok(());
        }
        let mut offsets = BTreeMap::new();
        for log in self.logs.iter().filter(|log| is_live(log)) {
            if let Some(offset) = offset_of(log) {
                offsets.insert((log.name.topic.clone(), log.name.partition), offset);
            }
        }
        let entries = offsets
            .iter()
            .map(|((topic, partition), offset)| (topic, *partition, *offset));
        let path = StorePath::new(name);
        self.replace_file(&path, &checkpoint::write_offsets(entries))?;
        let facts = facts! { path = &path, entries = offsets.len() };
        self.record_step_at(&rules::STOP_CHECKPOINT, Location::whole(&path, 0), facts);
        Ok(())
    }

    /// Flushes and closes the logs at a clean shutdown, and takes a producer snapshot of each.
    fn close_logs(&mut self, logs: &mut [PartitionLog]) -> StartupResult {
        let future_names: Vec<PartitionDirName> = logs
            .iter()
            .filter(|log| log.name.mark == DirSuffix::Future)
            .map(|log| log.name.clone())
            .collect();
        for log in logs {
            // The broker closes one log per partition. If the partition also has a `-future`
            // folder, it closes only that log.
            let has_future = log.name.mark == DirSuffix::None
                && future_names.iter().any(|future| {
                    future.topic == log.name.topic && future.partition == log.name.partition
                });
            if has_future || !is_live(log) {
                continue;
            }
            self.flush_log(log)?;
            log.producers.take_snapshot(self)?;
            for segment in log.segments.values_mut() {
                segment.close(self)?;
            }
        }
        Ok(())
    }

    /// Flushes the segments after the recovery point, and moves that point to the log end offset.
    fn flush_log(&mut self, log: &mut PartitionLog) -> StartupResult {
        let flush_end = if self.policy.always_flushes {
            log.log_end.saturating_add(1)
        } else {
            log.log_end
        };
        if !self.rule_applies(&rules::STOP_FLUSH, flush_end > log.recovery_point) {
            return Ok(());
        }
        for base_offset in
            segment_base_offsets_between(&log.segments, log.recovery_point, flush_end)
        {
            if let Some(segment) = log.segments.get_mut(&base_offset) {
                segment.flush(self)?;
            }
        }
        let facts = facts! { path = &log.dir, from = log.recovery_point, to = log.log_end };
        self.record_step_at(&rules::STOP_FLUSH, Location::whole(&log.dir, 0), facts);
        log.recovery_point = log.log_end;
        Ok(())
    }
}

/// Returns true unless the log is in a `-delete` or `-stray` folder.
fn is_live(log: &PartitionLog) -> bool {
    !matches!(log.name.mark, DirSuffix::Delete | DirSuffix::Stray)
}

/// Returns the offset that `checkpoint` lists for a partition, or 0 if it lists none.
fn checkpointed_offset(checkpoint: &OffsetCheckpoint, name: &PartitionDirName) -> i64 {
    let key = name.topic_partition();
    let offsets = checkpoint.offsets.as_ref();
    offsets
        .and_then(|offsets| offsets.get(&key))
        .copied()
        .unwrap_or(0)
}

/// Returns true if each `.log` file among `file_names` has an `.index` file.
fn has_every_offset_index(file_names: &[String]) -> bool {
    file_names
        .iter()
        .filter_map(|name| name.strip_suffix(layout::LOG))
        .all(|stem| file_names.contains(&format!("{stem}{}", layout::INDEX)))
}

fn is_remote_cache(name: &str, policy: &ReleaseBehavior) -> bool {
    policy.knows_remote_cache && name == layout::REMOTE_INDEX_CACHE
}

/// Yields the folders whose name fails a startup.
pub(crate) fn misnamed_folders(
    store: &Store,
    policy: &ReleaseBehavior,
) -> impl Iterator<Item = StorePath> {
    let entries = store.list(&StorePath::new("")).unwrap_or_default();
    entries
        .into_iter()
        .filter(|entry| entry.is_dir && !is_remote_cache(&entry.name, policy))
        .filter(|entry| parse_partition_dir_name(&entry.name, policy).is_none())
        .map(|entry| StorePath::new(&entry.name))
}

/// Parses the name of a partition folder with the suffixes that the release knows.
fn parse_partition_dir_name(name: &str, policy: &ReleaseBehavior) -> Option<PartitionDirName> {
    let legacy_parsing = policy.legacy.map(|behavior| behavior.deleted);
    let mut known_suffixes = match legacy_parsing {
        Some(DeletedDirParsing::ToFirstDot) if name.ends_with(layout::DELETE_DIR) => {
            return layout::parse_deleted_dir_to_first_dot(name);
        }
        Some(DeletedDirParsing::ToFirstDot | DeletedDirParsing::Unknown) => Vec::new(),
        None if policy.knows_future => vec![DirSuffix::Delete, DirSuffix::Future],
        None | Some(DeletedDirParsing::ToLastDot) => vec![DirSuffix::Delete],
    };
    if policy.knows_stray {
        known_suffixes.push(DirSuffix::Stray);
    }
    layout::parse_dir_name(name, &known_suffixes)
}

/// Returns the details to report for an exception that ended the loading of a partition, or `None`
/// for a read error, which is not the broker's.
fn load_failure_details(exception: BrokerException) -> Option<ExceptionDetails> {
    let unexpected = |reason: &'static str| ExceptionDetails {
        rule: &rules::LOAD_THROWS,
        place: None,
        facts: facts! { path = "", at = 0, why = reason },
    };
    Some(match exception {
        BrokerException::Io(failure)
        | BrokerException::Storage(failure)
        | BrokerException::Fatal(failure) => failure,
        BrokerException::Corrupt(failure) => ExceptionDetails {
            rule: &rules::CORRUPT_UNCAUGHT,
            ..failure
        },
        BrokerException::InvalidOffset => unexpected("a decreasing offset in an index"),
        BrokerException::Overflow { .. } => unexpected("an offset that does not fit"),
        BrokerException::Read(_) => return None,
    })
}

/// Parses an offset checkpoint. Up to 0.10, a partition that is listed twice counts once when the
/// file's entry count is checked.
pub(crate) fn parse_offset_checkpoint(
    bytes: &[u8],
    policy: &ReleaseBehavior,
) -> Result<CheckpointOffsets, TextFileError> {
    let count = |entries: &[(String, i32, i64)]| match policy.legacy {
        None => entries.len(),
        Some(_) => {
            let partitions = entries.iter().map(|(topic, id, _)| (topic, id));
            partitions.collect::<BTreeSet<_>>().len()
        }
    };
    let entries = checkpoint::counted_entries(bytes, offset_entry, count)?;
    let by_name = |(topic, partition, offset)| (format!("{topic}-{partition}"), offset);
    Ok(entries.into_iter().map(by_name).collect())
}
