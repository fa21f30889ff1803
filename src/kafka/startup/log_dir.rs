//! Reproduces `LogManager`: loading a log directory, from the clean shutdown file to the last
//! partition, and a clean shutdown directly afterwards.

use super::load_log::{CheckpointedState, PartitionLog};
use super::observations::{CheckpointOffsets, LoadFailure, OffsetCheckpoint, PartitionLoadOutcome};
use super::segment::segment_base_offsets_between;
use super::server_log;
use super::{BrokerException, ExceptionDetails, StartupContext, StartupResult};
use crate::facts;
use crate::kafka::format::checkpoint::{self, TextFileError, offset_entry};
use crate::kafka::format::layout::{self, DirSuffix, PartitionDirName};
use crate::kafka::release::{DeletedDirParsing, ReleaseBehavior};
use crate::kafka::rules;
use crate::recovery::{Fact, Location, Rule};
use crate::store::StorePath;
use std::collections::{BTreeMap, BTreeSet};

impl StartupContext<'_> {
    /// Reproduces `loadLogs`. The first uncaught exception fails startup, but the remaining
    /// partitions are still loaded.
    pub(crate) fn load_logs(&mut self) -> StartupResult {
        let had_clean_shutdown = self.check_clean_shutdown_file();
        let recovery_points =
            self.read_checkpoint(layout::RECOVERY_POINTS, &rules::RECOVERY_POINTS)?;
        let log_starts = match self.policy.old {
            Some(_) => OffsetCheckpoint::default(),
            None => self.read_checkpoint(layout::LOG_START_OFFSETS, &rules::LOG_STARTS)?,
        };
        self.observations.recovery_points = recovery_points.clone();
        self.observations.log_starts = log_starts.clone();
        let mut first_failure = None;
        for (dir, name) in self.partition_dirs()? {
            let first_step = self.next_step_number();
            let name = match name {
                Ok(name) => name,
                Err(failure) => {
                    let failed = self.handle_load_failure(
                        &dir,
                        BrokerException::Fatal(failure),
                        &mut first_failure,
                    );
                    self.record_partition_load(dir, first_step, failed);
                    continue;
                }
            };
            let offset = |read: &OffsetCheckpoint| {
                let key = format!("{}-{}", name.topic, name.partition);
                read.offsets
                    .as_ref()
                    .and_then(|offsets| offsets.get(&key))
                    .copied()
            };
            let known = CheckpointedState {
                had_clean_shutdown,
                recovery_point: offset(&recovery_points).unwrap_or(0),
                log_start: offset(&log_starts).unwrap_or(0),
                config: self.settings.segment_config(&name.topic, &self.policy),
            };
            let loaded = match self.policy.old {
                Some(old) => PartitionLog::load_legacy(self, &dir, name, known, old),
                None => PartitionLog::load(self, &dir, name, known),
            };
            let failed = match loaded {
                Ok(mut log) => {
                    if log.name.mark == DirSuffix::Delete
                        && !self.is_rule_enabled(&rules::DIR_TO_DELETE)
                    {
                        log.name.mark = DirSuffix::None;
                    }
                    self.record_log_loaded(&log);
                    if log.name.mark == DirSuffix::Delete || self.is_rule_enabled(&rules::LOADED) {
                        self.logs.push(log);
                    }
                    None
                }
                Err(BrokerException::Read(error)) => return Err(BrokerException::Read(error)),
                Err(thrown) => self.handle_load_failure(&dir, thrown, &mut first_failure),
            };
            self.record_partition_load(dir, first_step, failed);
        }
        match first_failure {
            Some(failure) => {
                self.log_line_to_previous_step(&server_log::LOADING_FAILED, facts! {});
                Err(BrokerException::Fatal(failure))
            }
            None => {
                self.log_line_to_previous_step(&server_log::ALL_LOADED, facts! {});
                self.run_scheduled_writes()?;
                if self.policy.removes_shutdown_file_after_loading {
                    self.remove_clean_shutdown_file();
                }
                Ok(())
            }
        }
    }

    /// Predicts from file names and sizes how many log bytes startup reads. Returns `None` if an
    /// offset index is missing, because startup then recovers additional segments.
    pub(crate) fn predict_bytes_read(&mut self) -> StartupResult<Option<u64>> {
        let had_clean_shutdown = self.check_clean_shutdown_file();
        let points = self.read_checkpoint(layout::RECOVERY_POINTS, &rules::RECOVERY_POINTS)?;
        let points = points.offsets.unwrap_or_default();
        let mut bytes = 0u64;
        for (dir, name) in self.partition_dirs()? {
            let Ok(name) = name else {
                continue;
            };
            let names = self.disk.names_in(&dir);
            let has_index = |stem: &str| names.contains(&format!("{stem}{}", layout::INDEX));
            let mut stems = names
                .iter()
                .filter_map(|name| name.strip_suffix(layout::LOG));
            if !stems.all(has_index) {
                return Ok(None);
            }
            if had_clean_shutdown || name.mark == DirSuffix::Delete {
                continue;
            }
            let logs = names.iter().filter(|name| name.ends_with(layout::LOG));
            let mut segments: Vec<(i64, u64)> = logs
                .filter_map(|name| {
                    let file = self.disk.find(&dir.join(name))?;
                    Some((layout::offset_from_name(name).ok()?, self.disk.size(file)))
                })
                .collect();
            segments.sort_unstable();
            let key = format!("{}-{}", name.topic, name.partition);
            let point = points.get(&key).copied().unwrap_or(0);
            let flushed = segments.partition_point(|(base, _)| *base <= point);
            let unflushed = segments.iter().skip(flushed.saturating_sub(1));
            bytes = unflushed.fold(bytes, |sum, (_, size)| sum.saturating_add(*size));
        }
        Ok(Some(bytes))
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
        for (path, text) in std::mem::take(&mut self.scheduled) {
            self.replace_file(&path, &text)?;
        }
        Ok(())
    }

    /// Handles an exception from loading a partition, which either takes the directory offline or
    /// fails startup.
    pub(super) fn handle_load_failure(
        &mut self,
        dir: &StorePath,
        thrown: BrokerException,
        first: &mut Option<ExceptionDetails>,
    ) -> Option<LoadFailure> {
        let (failure, is_caught) = match thrown {
            BrokerException::Io(failure) if !self.policy.takes_directories_offline => {
                (failure, false)
            }
            BrokerException::Io(failure) => {
                self.marked_offline = true;
                (failure, true)
            }
            BrokerException::Storage(failure) => {
                self.marked_offline = true;
                (failure, self.policy.continues_after_storage_exception)
            }
            BrokerException::Corrupt(failure) => (
                ExceptionDetails {
                    rule: &rules::CORRUPT_UNCAUGHT,
                    ..failure
                },
                false,
            ),
            BrokerException::Fatal(failure) => (failure, false),
            BrokerException::InvalidOffset => (
                self.unexpected_failure("a decreasing offset in an index"),
                false,
            ),
            BrokerException::Overflow { .. } => (
                self.unexpected_failure("an offset that does not fit"),
                false,
            ),
            BrokerException::Read(_) => return None,
        };
        if !self.is_rule_enabled(failure.rule) {
            return None;
        }
        let rule = failure.rule;
        self.record_failure(failure.clone());
        self.log_line_to_previous_step(&server_log::PARTITION_FAILED, facts! { path = dir });
        if is_caught {
            self.offline.get_or_insert(failure);
        } else {
            first.get_or_insert(failure);
        }
        Some(LoadFailure { rule, is_caught })
    }

    fn unexpected_failure(&self, why: &'static str) -> ExceptionDetails {
        ExceptionDetails {
            rule: &rules::LOAD_THROWS,
            place: None,
            facts: facts! { path = "", at = 0, why = why },
        }
    }

    /// Returns true if `.kafka_cleanshutdown` exists. The file's contents are not read. From 2.8,
    /// this also deletes the file, so that a crash during loading counts as an unclean shutdown.
    fn check_clean_shutdown_file(&mut self) -> bool {
        let path = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
        let found = self.disk.find(&path);
        self.observations.clean_shutdown_file = found.map(|file| self.disk.shared(file));
        match found {
            Some(file) if self.is_rule_enabled(&rules::FLAG_PRESENT) => {
                let size = self.disk.size(file);
                self.record_step(
                    &rules::FLAG_PRESENT,
                    Some(Location::whole(&path, size)),
                    facts! { path = &path },
                    Vec::new(),
                );
                if !self.policy.removes_shutdown_file_after_loading {
                    self.remove_clean_shutdown_file();
                }
                true
            }
            _ if self.is_rule_enabled(&rules::FLAG_ABSENT) => {
                self.record_step(
                    &rules::FLAG_ABSENT,
                    Some(Location::missing(&path)),
                    facts! { path = &path },
                    Vec::new(),
                );
                false
            }
            _ => true,
        }
    }

    /// Reads an offset checkpoint. An unreadable one counts as empty and, depending on the release,
    /// takes the directory offline or fails startup.
    fn read_checkpoint(
        &mut self,
        name: &str,
        rule: &'static Rule,
    ) -> StartupResult<OffsetCheckpoint> {
        let path = StorePath::new(name);
        let Some(file) = self.disk.find(&path) else {
            if self.is_rule_enabled(&rules::CHECKPOINT_MADE) {
                self.disk.create(path.clone(), 0);
                self.record_step(
                    &rules::CHECKPOINT_MADE,
                    Some(Location::missing(&path)),
                    facts! { path = &path },
                    Vec::new(),
                );
            }
            return Ok(OffsetCheckpoint {
                was_there: false,
                offsets: Some(CheckpointOffsets::new()),
            });
        };
        let bytes = self.read_text(file)?;
        let place = Location::whole(&path, self.disk.size(file));
        let offsets = match parse_offset_checkpoint(&bytes, &self.policy) {
            Ok(offsets) if self.is_rule_enabled(rule) => {
                self.record_step(
                    rule,
                    Some(place),
                    facts! { path = &path, entries = offsets.len() },
                    Vec::new(),
                );
                Some(offsets)
            }
            Ok(_) => Some(CheckpointOffsets::new()),
            Err(bad) => {
                let is_plain_exception = !self.policy.takes_directories_offline
                    || matches!(bad, TextFileError::Number(_))
                        && !self.policy.bad_number_is_malformed;
                let facts = super::malformed_file_message_args(&path, &bad);
                let refuses = self
                    .policy
                    .old
                    .is_some_and(|old| old.bad_checkpoint_is_fatal);
                if self.rule_applies(&rules::CHECKPOINT_REFUSED, refuses) {
                    let failure = ExceptionDetails {
                        rule: &rules::CHECKPOINT_REFUSED,
                        place: Some(place),
                        facts,
                    };
                    self.record_failure(failure.clone());
                    self.observations.recovery_points.was_there = true;
                    return Err(BrokerException::Fatal(failure));
                }
                let is_ignored = if is_plain_exception {
                    self.is_rule_enabled(&rules::CHECKPOINT_RESET)
                } else {
                    !self.is_rule_enabled(&rules::CHECKPOINT_UNREADABLE)
                };
                if !is_ignored {
                    self.marked_offline = true;
                    let failure = ExceptionDetails {
                        rule: &rules::CHECKPOINT_UNREADABLE,
                        place: Some(place),
                        facts,
                    };
                    self.record_failure(failure.clone());
                    self.offline.get_or_insert(failure);
                } else {
                    self.record_step(&rules::CHECKPOINT_RESET, Some(place), facts, Vec::new());
                }
                None
            }
        };
        Ok(OffsetCheckpoint {
            was_there: true,
            offsets,
        })
    }

    /// Returns the partition folders with their parsed names. From 2.8, an invalid name fails
    /// startup before anything is loaded.
    fn partition_dirs(
        &mut self,
    ) -> StartupResult<Vec<(StorePath, Result<PartitionDirName, ExceptionDetails>)>> {
        let deleted = self.policy.old.map(|old| old.deleted);
        let mut known_marks = match deleted {
            None if self.policy.knows_future => vec![DirSuffix::Delete, DirSuffix::Future],
            None | Some(DeletedDirParsing::ToLastDot) => vec![DirSuffix::Delete],
            Some(DeletedDirParsing::ToFirstDot | DeletedDirParsing::Unknown) => Vec::new(),
        };
        if self.policy.knows_stray {
            known_marks.push(DirSuffix::Stray);
        }
        let mut dirs = Vec::new();
        let entries = self.store.list(&StorePath::new("")).unwrap_or_default();
        for entry in entries.into_iter().filter(|entry| entry.is_dir) {
            let dir = StorePath::new("").join(&entry.name);
            if self.policy.knows_remote_cache && entry.name == layout::REMOTE_INDEX_CACHE {
                continue;
            }
            let name = match deleted {
                Some(DeletedDirParsing::ToFirstDot) if entry.name.ends_with(layout::DELETE_DIR) => {
                    layout::parse_deleted_dir_to_first_dot(&entry.name)
                }
                _ => layout::parse_dir_name(&entry.name, &known_marks),
            };
            match name {
                Some(name)
                    if Some(name.topic.as_str()) == self.policy.metadata_topic
                        && self.is_rule_enabled(&rules::METADATA_LOG) =>
                {
                    self.record_step(
                        &rules::METADATA_LOG,
                        Some(Location::whole(&dir, 0)),
                        facts! { path = &dir },
                        Vec::new(),
                    )
                }
                Some(name) => dirs.push((dir, Ok(name))),
                None if self.is_rule_enabled(&rules::DIR_NAME) => {
                    let failure = ExceptionDetails {
                        rule: &rules::DIR_NAME,
                        place: Some(Location::whole(&dir, 0)),
                        facts: facts! { path = &dir, name = Fact::path(entry.name) },
                    };
                    if self.policy.metadata_topic.is_none() {
                        // Before 2.8, the name is parsed by the job that loads this folder, so the
                        // other partitions still load.
                        dirs.push((dir, Err(failure)));
                        continue;
                    }
                    let first_step = self.next_step_number();
                    self.record_failure(failure.clone());
                    let failed = LoadFailure {
                        rule: failure.rule,
                        is_caught: false,
                    };
                    self.record_partition_load(dir, first_step, Some(failed));
                    return Err(BrokerException::Fatal(failure));
                }
                None => {}
            }
        }
        Ok(dirs)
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
        let changes = self.map.diagram_changes_for_load(log);
        self.record_step(rule, Some(Location::whole(&log.dir, 0)), facts, changes);
    }

    /// Reproduces `shutdown`: flushes and closes every log, then writes the checkpoints and the
    /// clean shutdown file.
    pub(crate) fn shut_down(&mut self) -> StartupResult {
        let mut logs = std::mem::take(&mut self.logs);
        let closed = self.close_logs(&mut logs);
        self.logs = logs;
        closed?;
        let live = || {
            self.logs
                .iter()
                .filter(|log| !matches!(log.name.mark, DirSuffix::Delete | DirSuffix::Stray))
        };
        let by_partition = |offset: &dyn Fn(&PartitionLog) -> Option<i64>| -> Vec<String> {
            let offsets: BTreeMap<(String, i32), i64> = live()
                .filter_map(|log| {
                    Some(((log.name.topic.clone(), log.name.partition), offset(log)?))
                })
                .collect();
            offsets
                .into_iter()
                .map(|((topic, partition), offset)| format!("{topic} {partition} {offset}"))
                .collect()
        };
        let points = by_partition(&|log| Some(log.recovery_point));
        let starts = by_partition(&|log| {
            let first = log.segments.keys().next()?;
            (log.log_start > *first).then_some(log.log_start)
        });
        for (name, entries) in [
            (layout::RECOVERY_POINTS, points),
            (layout::LOG_START_OFFSETS, starts),
        ] {
            let is_unknown = name == layout::LOG_START_OFFSETS && self.policy.old.is_some();
            if is_unknown || !self.is_rule_enabled(&rules::STOP_CHECKPOINT) {
                continue;
            }
            let path = StorePath::new(name);
            let count = entries.len();
            let text = checkpoint::write(entries.into_iter());
            self.replace_file(&path, &text)?;
            self.record_step(
                &rules::STOP_CHECKPOINT,
                Some(Location::whole(&path, 0)),
                facts! { path = &path, entries = count },
                Vec::new(),
            );
        }
        if !self.is_rule_enabled(&rules::STOP_FLAG) {
            return Ok(());
        }
        let path = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
        let flag = self.policy.clean_shutdown_content;
        self.replace_file(&path, flag.as_bytes())?;
        self.record_step(
            &rules::STOP_FLAG,
            Some(Location::missing(&path)),
            facts! { path = &path },
            Vec::new(),
        );
        Ok(())
    }

    /// Flushes and closes the logs at a clean shutdown, and takes a producer snapshot of each.
    fn close_logs(&mut self, logs: &mut [PartitionLog]) -> StartupResult {
        let always = self.policy.always_flushes;
        let with_future: Vec<PartitionDirName> = logs
            .iter()
            .filter(|log| log.name.mark == DirSuffix::Future)
            .map(|log| log.name.clone())
            .collect();
        for log in logs {
            // The broker closes one log per partition. If the partition also has a `-future`
            // folder, it closes only that log.
            let has_future = log.name.mark == DirSuffix::None
                && with_future.iter().any(|other| {
                    other.topic == log.name.topic && other.partition == log.name.partition
                });
            if has_future || matches!(log.name.mark, DirSuffix::Delete | DirSuffix::Stray) {
                continue;
            }
            let end = log.log_end;
            let to = if always { end.saturating_add(1) } else { end };
            if self.rule_applies(&rules::STOP_FLUSH, to > log.recovery_point) {
                for base in segment_base_offsets_between(&log.segments, log.recovery_point, to) {
                    if let Some(segment) = log.segments.get_mut(&base) {
                        segment.flush(self)?;
                    }
                }
                let facts = facts! { path = &log.dir, from = log.recovery_point, to = end };
                self.record_step(
                    &rules::STOP_FLUSH,
                    Some(Location::whole(&log.dir, 0)),
                    facts,
                    Vec::new(),
                );
                log.recovery_point = end;
            }
            log.producers.take_snapshot(self)?;
            for segment in log.segments.values_mut() {
                segment.close(self)?;
            }
        }
        Ok(())
    }
}

/// Parses an offset checkpoint. Up to 0.10, a partition that is listed twice counts once when the
/// file's entry count is checked.
pub(crate) fn parse_offset_checkpoint(
    bytes: &[u8],
    policy: &ReleaseBehavior,
) -> Result<CheckpointOffsets, TextFileError> {
    let count = |entries: &[(String, i32, i64)]| match policy.old {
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
