//! Loads the log of one partition, as `LogLoader` (3.x, 4.x) and `Log` (0.11 to 2.8) do.
//!
//! Loading removes the leftovers of interrupted operations, opens every segment, and recovers the
//! segments that may hold unflushed data. It then derives the log start offset, the leader epochs
//! and the producer state.

use super::batches::BatchReader;
use super::epochs::LeaderEpochs;
use super::producers::{ProducerSnapshots, ProducerState};
use super::rebuild_producers::{
    ProducerReplayParams, checked_segment_base_offsets, rebuild_producers,
};
use super::segment::{LogSegment, Segments};
use super::server_log;
use super::{
    BrokerException, ExceptionDetails, StartupContext, StartupResult, bad_file_name_exception,
    fatal_exception_at,
};
use crate::format::layout::{self, DirSuffix, PartitionDirName};
use crate::options::SegmentConfig;
use crate::release::{IndexMmapTiming, SwapFileHandling};
use crate::rules;
use storescope_bytes::decode::num::long_len;
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::{Facts, Location, Rule};

/// A partition's log once it is loaded.
pub(crate) struct PartitionLog {
    pub dir: StorePath,
    pub name: PartitionDirName,
    pub segments: Segments,
    pub producers: ProducerState,
    pub epochs: LeaderEpochs,
    /// The first offset that the local segments serve.
    pub log_start: i64,
    /// The log start offset of a tiered partition whose first records are in remote storage only.
    pub remote_start: Option<i64>,
    pub recovery_point: i64,
    pub log_end: i64,
    pub first_unstable: Option<i64>,
    pub topic_id: Option<String>,
}

/// The checkpointed offsets and settings of a partition, which are known before its files are read.
#[derive(Clone, Copy)]
pub(crate) struct CheckpointedState {
    pub had_clean_shutdown: bool,
    pub recovery_point: i64,
    pub log_start: i64,
    pub is_tiered: bool,
    pub config: SegmentConfig,
}

/// The state of a partition's log while it is being loaded.
pub(crate) struct LogLoader {
    pub dir: StorePath,
    pub checkpointed: CheckpointedState,
    pub segments: Segments,
    pub producers: ProducerState,
    pub epochs: LeaderEpochs,
    /// The segment that caused [`BrokerException::Overflow`], if it is not in `segments` yet.
    overflowed_segment: Option<LogSegment>,
    /// The list of producer snapshot files after the last segment recovery. It is cached because
    /// listing the folder for each of thousands of segments would take quadratic time. The cache is
    /// dropped whenever other code may delete snapshots.
    cached_snapshots: Option<ProducerSnapshots>,
    /// The base offsets of the unflushed segments that were recovered.
    pub recovered_segments: Vec<i64>,
    /// The base offsets of the segments that were recovered because of a missing or corrupt index.
    pub rebuilt_segments: Vec<i64>,
}

/// The offsets that loading determines for a log.
pub(super) struct LoadedOffsets {
    pub log_start: i64,
    pub recovery_point: i64,
    pub log_end: i64,
}

/// The recovery point and the log end offset after a log's segments have been recovered.
struct RecoveredOffsets {
    recovery_point: i64,
    log_end: i64,
}

/// Whether the recovery of a segment adds the leader epochs of its batches to the epoch cache.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum EpochRecovery {
    Restore,
    Skip,
}

impl PartitionLog {
    /// Returns the log start offset, which can be in remote storage.
    pub fn first_offset(&self) -> i64 {
        self.remote_start.unwrap_or(self.log_start)
    }

    /// Loads a partition's log as releases from 0.11 do.
    pub fn load(
        broker: &mut StartupContext<'_>,
        dir: &StorePath,
        name: PartitionDirName,
        checkpointed: CheckpointedState,
    ) -> StartupResult<PartitionLog> {
        let epochs = LeaderEpochs::load(broker, dir)?;
        let producers = ProducerState::new(broker, dir)?;
        let mut loader = LogLoader::new(dir, checkpointed, producers, epochs);
        let load_result = loader.run_phases(broker, name.mark);
        broker.observations.record_recovered_segments(
            dir,
            &loader.recovered_segments,
            &loader.rebuilt_segments,
        );
        // The error is propagated only now, because a failed load may have recovered segments too.
        let mut log = loader.into_log(name, load_result?);
        // The recovery point is raised to the log start offset, except before 2.2.1, where a log
        // can end before its start offset.
        if broker.policy.empty_log_begins_at_log_start {
            log.recovery_point = log.recovery_point.max(log.log_start);
        }
        log.first_unstable = log.resolve_first_unstable_offset(broker)?;
        log.topic_id = super::partition_metadata::read_topic_id(broker, dir)?;
        Ok(log)
    }

    /// Returns the first unstable offset, if there is one. The broker looks this offset up in the
    /// log, which can fail loading.
    fn resolve_first_unstable_offset(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<Option<i64>> {
        let Some(transaction_start) = self.producers.first_unstable_offset() else {
            return Ok(None);
        };
        let offset = transaction_start.max(self.log_start);
        if broker.is_offline(&self.dir) && broker.policy.reads_check_offline {
            let location = Location::whole(&self.dir, 0);
            let facts = facts! { path = &self.dir, offset = offset };
            return Err(ExceptionDetails::new(&rules::ALREADY_OFFLINE, location, facts).into());
        }
        if broker.is_rule_enabled(&rules::TRANSACTION_NOT_FOUND) {
            self.ensure_transaction_start_exists(broker, offset)?;
            return Ok(Some(offset));
        }
        self.resolve_fetch_start_offset(broker, offset).map(Some)
    }

    /// Reproduces `updateFirstUnstableOffset` up to 2.3. `offset` is the first offset of the oldest
    /// open transaction. Loading fails if the segment that should contain `offset` has no batch at
    /// or after it.
    fn ensure_transaction_start_exists(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
    ) -> StartupResult {
        let segment = self.segments.range_mut(..=offset).next_back();
        let found = match segment {
            Some((_, segment)) => segment.translate_offset(broker, offset)?,
            None => None,
        };
        if found.is_some() {
            return Ok(());
        }
        Err(BrokerException::Fatal(ExceptionDetails {
            rule: &rules::TRANSACTION_NOT_FOUND,
            place: Some(Location::whole(&self.dir, 0)),
            facts: facts! { path = &self.dir, offset = offset, end = self.log_end },
        }))
    }

    /// Returns the offset at which a fetch of `offset` begins (`convertToOffsetMetadata`). As in
    /// the broker, the lookup memory-maps the offset index of each segment that it visits.
    fn resolve_fetch_start_offset(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
    ) -> StartupResult<i64> {
        if offset >= self.log_end {
            return Ok(offset);
        }
        let Some((&floor_base_offset, _)) = self.segments.range(..=offset).next_back() else {
            return Ok(offset);
        };
        for (_, segment) in self.segments.range_mut(floor_base_offset..) {
            if let Some(fetch_start) = segment.resolve_fetch_start_offset(broker, offset)? {
                return Ok(fetch_start);
            }
        }
        Ok(self.log_end)
    }
}

impl LogLoader {
    /// Creates a loader that has no segments yet.
    pub fn new(
        dir: &StorePath,
        checkpointed: CheckpointedState,
        producers: ProducerState,
        epochs: LeaderEpochs,
    ) -> Self {
        Self {
            dir: dir.clone(),
            checkpointed,
            segments: Segments::new(),
            producers,
            epochs,
            overflowed_segment: None,
            cached_snapshots: None,
            recovered_segments: Vec::new(),
            rebuilt_segments: Vec::new(),
        }
    }

    /// Converts the loader into a log that has no first unstable offset and no topic id yet.
    pub(super) fn into_log(self, name: PartitionDirName, offsets: LoadedOffsets) -> PartitionLog {
        // A tiered log starts at its checkpointed offset, whatever the first local segment is.
        let remote_start = Some(self.checkpointed.log_start.max(0))
            .filter(|start| self.checkpointed.is_tiered && *start < offsets.log_start);
        PartitionLog {
            dir: self.dir,
            name,
            segments: self.segments,
            producers: self.producers,
            epochs: self.epochs,
            log_start: offsets.log_start,
            remote_start,
            recovery_point: offsets.recovery_point,
            log_end: offsets.log_end,
            first_unstable: None,
            topic_id: None,
        }
    }

    /// Returns the base offset of the first segment, or 0 for a log without segments.
    pub(super) fn first_base_offset(&self) -> i64 {
        self.segments.keys().next().copied().unwrap_or(0)
    }

    /// Runs all loading phases: leftover files, segments, leader epochs and producer state. The log
    /// of a `-delete` folder is not recovered.
    fn run_phases(
        &mut self,
        broker: &mut StartupContext<'_>,
        dir_suffix: DirSuffix,
    ) -> StartupResult<LoadedOffsets> {
        let swap_files = self.remove_temp_files(broker)?;
        if broker.policy.swap_handling == SwapFileHandling::Renamed {
            self.rename_swap_files(broker, &swap_files)?;
        }
        self.split_and_retry_on_overflow(broker, Self::load_segment_files)?;
        if broker.policy.swap_handling == SwapFileHandling::Recovered {
            self.recover_swap_files(broker, &swap_files)?;
        }
        let RecoveredOffsets {
            recovery_point,
            log_end,
        } = self.recover_or_create_segments(broker, dir_suffix)?;

        let offsets = LoadedOffsets {
            log_start: self.checkpointed.log_start.max(self.first_base_offset()),
            recovery_point,
            log_end,
        };
        self.truncate_epochs(broker, &offsets)?;
        self.load_producers(broker, &offsets)?;
        Ok(offsets)
    }

    /// Removes the leader epochs that are outside the loaded log.
    fn truncate_epochs(
        &mut self,
        broker: &mut StartupContext<'_>,
        offsets: &LoadedOffsets,
    ) -> StartupResult {
        self.epochs.truncate_from_end(broker, offsets.log_end)?;
        let epochs_start = if broker.policy.epochs_begin_at_first_segment {
            offsets.log_start
        } else {
            self.checkpointed.log_start
        };
        self.epochs.truncate_from_start(broker, epochs_start)
    }

    /// Deletes the stray producer snapshots, and rebuilds the producer state up to the log end.
    fn load_producers(
        &mut self,
        broker: &mut StartupContext<'_>,
        offsets: &LoadedOffsets,
    ) -> StartupResult {
        self.producers
            .remove_stray_snapshots(broker, &self.segments)?;
        let replay = ProducerReplayParams {
            log_start: offsets.log_start,
            target_offset: offsets.log_end,
            from_clean_shutdown: self.checkpointed.had_clean_shutdown,
            before_segment_recovery: false,
        };
        rebuild_producers(
            broker,
            &self.dir,
            &mut self.segments,
            &mut self.producers,
            replay,
        )
    }

    /// Recovers the opened segments, or creates the first segment of a log that begins at offset 0.
    /// The log of a `-delete` folder is not recovered.
    fn recover_or_create_segments(
        &mut self,
        broker: &mut StartupContext<'_>,
        dir_suffix: DirSuffix,
    ) -> StartupResult<RecoveredOffsets> {
        let is_deleted = dir_suffix == DirSuffix::Delete;
        let begins_at_zero = is_deleted || !broker.policy.empty_log_begins_at_log_start;
        if self.segments.is_empty() && begins_at_zero {
            return self.create_empty_log(broker);
        }
        if is_deleted {
            let log_end = if broker.policy.reads_end_of_deleted {
                self.read_log_end(broker)?
            } else {
                0
            };
            return Ok(RecoveredOffsets {
                recovery_point: 0,
                log_end,
            });
        }
        let offsets = self.split_and_retry_on_overflow(broker, Self::recover_log)?;
        self.resize_active_indexes(broker)?;
        Ok(offsets)
    }

    /// Creates the first segment of a log that has none, at offset 0.
    fn create_empty_log(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<RecoveredOffsets> {
        // Only 2.2.1 has this rule, by which an empty `-delete` folder fails startup.
        if broker.is_rule_enabled(&rules::DELETED_EMPTY) {
            let location = Location::whole(&self.dir, 0);
            let facts = facts! { path = &self.dir };
            return Err(ExceptionDetails::new(&rules::DELETED_EMPTY, location, facts).into());
        }
        self.create_segment(broker, 0)?;
        Ok(RecoveredOffsets {
            recovery_point: self.checkpointed.recovery_point,
            log_end: 0,
        })
    }

    /// Returns the offset after the last segment's last batch, or 0 if there is no segment.
    pub(super) fn read_log_end(&mut self, broker: &mut StartupContext<'_>) -> StartupResult<i64> {
        match self.segments.values_mut().next_back() {
            Some(active_segment) => active_segment.read_next_offset(broker),
            None => Ok(0),
        }
    }

    /// Grows the indexes of the last segment, if there is one, to their full size.
    pub(super) fn resize_active_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult {
        match self.segments.values_mut().next_back() {
            Some(active_segment) => active_segment.resize_indexes(broker),
            None => Ok(()),
        }
    }

    /// Opens a segment of this partition whose file names end in `suffix`.
    pub fn open_segment(
        &self,
        broker: &mut StartupContext<'_>,
        base: i64,
        suffix: &'static str,
    ) -> LogSegment {
        LogSegment::open(broker, &self.dir, base, self.checkpointed.config, suffix)
    }

    /// Creates an empty segment and adds it to the log.
    pub fn create_segment(&mut self, broker: &mut StartupContext<'_>, base: i64) -> StartupResult {
        let mut segment = self.open_segment(broker, base, "");
        broker.record_step(
            &rules::SEGMENT_NEW,
            Some(Location::missing(&segment.path())),
            facts! { path = &segment.path(), base = base },
            Vec::new(),
        );
        if broker.policy.maps_indexes_on_open() {
            segment.map_indexes(broker)?;
        }
        self.segments.insert(base, Box::new(segment));
        Ok(())
    }

    /// Parses the base offset in a file name. An invalid name ends loading.
    pub(crate) fn base_offset_from_name(&self, name: &str) -> StartupResult<i64> {
        layout::offset_from_name(name).map_err(|_| bad_file_name_exception(&self.dir.join(name)))
    }

    /// Deletes a file of this partition and records a recovery step. Does nothing if the simulation
    /// has `rule`, the branch of the broker's code that deletes the file, disabled.
    pub fn delete_file(
        &self,
        broker: &mut StartupContext<'_>,
        name: &str,
        rule: &'static Rule,
        facts: Facts,
    ) {
        let path = self.dir.join(name);
        if !broker.is_rule_enabled(rule) {
            return;
        }
        if let Some(file) = broker.disk.find(&path) {
            broker.disk.delete(file);
            let changes = broker.diagram.diagram_changes_for_deletion(&path);
            broker.record_step(rule, Some(Location::whole(&path, 0)), facts, changes);
        }
    }

    /// Runs `attempt`. Whenever a segment's offsets overflow its indexes, splits that segment and
    /// tries again.
    fn split_and_retry_on_overflow<T>(
        &mut self,
        broker: &mut StartupContext<'_>,
        attempt: fn(&mut Self, &mut StartupContext<'_>) -> StartupResult<T>,
    ) -> StartupResult<T> {
        loop {
            match attempt(self, broker) {
                Err(BrokerException::Overflow { segment, offset }) => {
                    self.split_segment(broker, segment, offset)?
                }
                done => return done,
            }
        }
    }

    /// Splits a segment whose offsets overflow its indexes (`splitOverflowedSegment`).
    fn split_segment(
        &mut self,
        broker: &mut StartupContext<'_>,
        base_offset: i64,
        overflowing_offset: i64,
    ) -> StartupResult {
        // A segment that overflowed while its indexes were rebuilt is not part of the log yet.
        let loaded_segment = || self.segments.get(&base_offset).map(Box::as_ref).cloned();
        let mut segment = match self.overflowed_segment.take().or_else(loaded_segment) {
            Some(segment) => segment,
            None => self.open_segment(broker, base_offset, layout::NO_SUFFIX),
        };
        let path = segment.path();
        if !broker.is_rule_enabled(&rules::SEGMENT_SPLIT) {
            return Err(fatal_exception_at(&path, 0, "an offset that does not fit"));
        }
        let location = Location::whole(&path, segment.size);
        let facts = facts! { path = &path, base = base_offset, offset = overflowing_offset };
        // The broker splits only if the last offset overflows, not just one in the middle.
        if !segment.has_overflow(broker)? {
            return Err(ExceptionDetails::new(&rules::SPLIT_IMPOSSIBLE, location, facts).into());
        }
        broker.record_step_at(&rules::SEGMENT_SPLIT, location, facts);

        let parts = self.copy_into_swap_segments(broker, &segment)?;
        self.replace_split_segment(broker, &mut segment, parts);
        Ok(())
    }

    /// Replaces `segment` with the `parts` that it was split into.
    fn replace_split_segment(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
        parts: Vec<LogSegment>,
    ) {
        let base_offset = segment.base_offset;
        if !self.segments.contains_key(&base_offset) {
            // `replace_segments` marks only the files of segments that are part of the log.
            if broker.policy.split_leaves_deleted_files {
                self.mark_segment_deleted(broker, segment, &rules::SEGMENT_REPLACED);
            }
            self.replace_segments(broker, parts, &[]);
            return;
        }
        // The producer snapshot at `base_offset` stays if one of the parts begins there.
        let keeps_base_offset = parts.iter().any(|part| part.base_offset == base_offset);
        self.replace_segments(broker, parts, &[base_offset]);
        if broker.policy.renames_deleted_snapshots && !keeps_base_offset {
            self.producers.mark_for_deletion(broker, base_offset);
        }
    }

    /// Copies the batches of `source` into new `.swap` segments whose offsets fit in their indexes.
    fn copy_into_swap_segments(
        &self,
        broker: &mut StartupContext<'_>,
        source: &LogSegment,
    ) -> StartupResult<Vec<LogSegment>> {
        let mut parts = Vec::new();
        let mut position = 0;
        while position < source.size {
            let base_offset = first_offset_to_split_off(broker, source, position)?;
            let mut part = self.create_cleaned_segment(broker, base_offset);
            let copied_bytes = part.append_from(broker, source, position)?;
            if copied_bytes == 0 {
                let reason = "nothing could be split off";
                return Err(fatal_exception_at(&source.path(), position, reason));
            }
            parts.push(part);
            position = position.saturating_add(copied_bytes);
        }
        for part in &mut parts {
            part.become_inactive(broker)?;
            part.flush(broker)?;
            part.change_suffix(broker, layout::SWAP);
        }
        Ok(parts)
    }

    /// Creates an empty `.cleaned` segment, replacing any files of the same names.
    fn create_cleaned_segment(
        &self,
        broker: &mut StartupContext<'_>,
        base_offset: i64,
    ) -> LogSegment {
        for extension in [
            layout::INDEX,
            layout::TIME_INDEX,
            layout::TXN_INDEX,
            layout::LOG,
        ] {
            let path =
                layout::segment_file_path(&self.dir, base_offset, extension, layout::CLEANED);
            if let Some(file) = broker.disk.find(&path) {
                broker.disk.delete(file);
            }
        }
        self.open_segment(broker, base_offset, layout::CLEANED)
    }

    /// Reproduces `loadSegmentFiles`: opens every `.log` file in name order, and deletes index
    /// files that have no log.
    fn load_segment_files(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        // This function runs again after a split, so it discards the earlier attempt.
        self.segments.clear();
        self.invalidate_snapshot_list();
        for name in broker.disk.names_in(&self.dir) {
            if layout::is_index_file_name(&name) {
                let base_offset = self.base_offset_from_name(&name)?;
                let log_path = layout::segment_file_path(
                    &self.dir,
                    base_offset,
                    layout::LOG,
                    layout::NO_SUFFIX,
                );
                self.delete_index_if_orphaned(broker, &name, &log_path);
            } else if name.ends_with(layout::LOG) {
                let base_offset = self.base_offset_from_name(&name)?;
                self.load_segment(broker, base_offset)?;
            }
        }
        Ok(())
    }

    /// Opens a segment, rebuilds its indexes if necessary, and adds it to the log.
    fn load_segment(&mut self, broker: &mut StartupContext<'_>, base_offset: i64) -> StartupResult {
        let mut segment = self.open_segment(broker, base_offset, layout::NO_SUFFIX);
        if let Err(exception) = self.check_and_rebuild_indexes(broker, &mut segment) {
            if matches!(exception, BrokerException::Overflow { .. }) {
                // `split_and_retry_on_overflow` splits this segment and then tries again.
                self.overflowed_segment = Some(segment);
            }
            return Err(exception);
        }
        self.segments.insert(base_offset, Box::new(segment));
        Ok(())
    }

    /// Deletes the index file `name` if its segment `log_path` does not exist.
    pub(super) fn delete_index_if_orphaned(
        &self,
        broker: &mut StartupContext<'_>,
        name: &str,
        log_path: &StorePath,
    ) {
        if broker.disk.find(log_path).is_none() {
            let facts = facts! { path = &self.dir.join(name), log = log_path };
            self.delete_file(broker, name, &rules::INDEX_ORPHAN, facts);
        }
    }

    /// Reproduces `sanityCheck`: checks the offset, time and transaction index in that order, and
    /// recovers the segment at the first one that fails. From 2.3, offset and time index entries
    /// are not checked.
    fn check_and_rebuild_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
    ) -> StartupResult {
        let checks_entries = broker.policy.index_mmap_timing.checks_entries_on_open();
        // From 1.1 to 2.2, the broker creates a missing offset index before it can notice that.
        let notices_missing_index = broker.policy.index_mmap_timing != IndexMmapTiming::Eager;
        // Mapping creates the missing index files, so their presence is checked first.
        let had_time_index = broker.disk.find(&segment.time_index.path).is_some();
        let lacks_offset_index =
            notices_missing_index && broker.disk.find(&segment.offset_index.path).is_none();
        if checks_entries {
            segment.map_indexes(broker)?;
            // The broker caches the largest timestamp as soon as it maps the time index.
            segment.max_timestamp(broker)?;
            if !lacks_offset_index
                && let Some(facts) = segment.offset_index_corruption_details(broker)?
                && broker.is_rule_enabled(&rules::INDEX_CORRUPT)
            {
                return self.rebuild_corrupt_indexes(broker, segment, facts);
            }
        }
        if broker.rule_applies(&rules::INDEX_MISSING, lacks_offset_index) {
            return self.rebuild_missing_index(broker, segment);
        }
        if !had_time_index {
            segment.create_empty_time_index(broker)?;
        }
        if checks_entries
            && let Some(facts) = segment.time_index_corruption_details(broker)?
            && broker.is_rule_enabled(&rules::INDEX_CORRUPT)
        {
            return self.rebuild_corrupt_indexes(broker, segment, facts);
        }
        self.check_and_rebuild_txn_index(broker, segment)
    }

    /// Recovers a segment whose offset index is missing.
    fn rebuild_missing_index(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
    ) -> StartupResult {
        let is_logged = self.checkpointed.had_clean_shutdown
            || segment.base_offset < self.checkpointed.recovery_point
            || broker.policy.logs_every_missing_index;
        if is_logged {
            self.rebuilt_segments.push(segment.base_offset);
            broker.log_line(
                &server_log::INDEX_MISSING,
                facts! { path = &segment.path() },
            );
        }
        segment.record_missing_offset_index(broker);
        self.recover_for_index_rebuild(broker, segment)
    }

    /// Recovers a segment if its transaction index has an entry that ends before the segment.
    fn check_and_rebuild_txn_index(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
    ) -> StartupResult {
        let txn_index = &segment.txn_index;
        let Some(txn) = txn_index.first_entry_below_base_offset(&broker.disk)? else {
            return Ok(());
        };
        if !broker.is_rule_enabled(&rules::TXN_INDEX_BELOW) {
            return Ok(());
        }
        let path = &txn_index.path;
        let facts = facts! { path = path, last = txn.last_offset, base = segment.base_offset };
        broker.record_step_at(&rules::TXN_INDEX_BELOW, Location::whole(path, 0), facts);
        self.rebuilt_segments.push(segment.base_offset);
        delete_indexes_before_rebuild(broker, segment);
        self.recover_for_index_rebuild(broker, segment)
    }

    /// Recovers a segment to rebuild its indexes. Some releases also restore its leader epochs.
    fn recover_for_index_rebuild(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
    ) -> StartupResult {
        let epoch_recovery = if broker.policy.epochs_from_rebuilds {
            EpochRecovery::Restore
        } else {
            EpochRecovery::Skip
        };
        self.recover_segment(broker, segment, epoch_recovery)?;
        Ok(())
    }

    fn rebuild_corrupt_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
        facts: Facts,
    ) -> StartupResult {
        let location = Location::whole(&segment.offset_index.path, 0);
        broker.record_step(&rules::INDEX_CORRUPT, Some(location), facts, Vec::new());
        self.rebuilt_segments.push(segment.base_offset);
        delete_indexes_before_rebuild(broker, segment);
        self.recover_segment(broker, segment, EpochRecovery::Skip)?;
        Ok(())
    }

    /// Reproduces `recoverSegment`: rebuilds the producer state up to the segment, recovers the
    /// segment, and writes a snapshot. Returns the number of truncated bytes.
    pub(crate) fn recover_segment(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
        epoch_recovery: EpochRecovery,
    ) -> StartupResult<u64> {
        let mut producers = match self.cached_snapshots.take() {
            Some(cached_snapshots) => {
                let mut producers = ProducerState::empty(&self.dir);
                producers.snapshots = cached_snapshots;
                producers
            }
            None => ProducerState::new(broker, &self.dir)?,
        };
        let replay = ProducerReplayParams {
            log_start: self.checkpointed.log_start,
            target_offset: segment.base_offset,
            from_clean_shutdown: false,
            before_segment_recovery: true,
        };
        rebuild_producers(
            broker,
            &self.dir,
            &mut self.segments,
            &mut producers,
            replay,
        )?;
        let epochs = (epoch_recovery == EpochRecovery::Restore).then_some(&mut self.epochs);
        let truncated_bytes = segment.recover(broker, &mut producers, epochs)?;
        producers.take_snapshot(broker)?;
        self.cached_snapshots = Some(producers.snapshots);
        Ok(truncated_bytes)
    }

    /// Drops the cached snapshot list, so that the folder is listed again.
    pub(crate) fn invalidate_snapshot_list(&mut self) {
        self.cached_snapshots = None;
    }

    /// Returns the base offsets of the segments that hold offsets in `from..to`
    /// (`LogSegments.values`).
    pub(crate) fn segment_base_offsets_between(
        &self,
        from: i64,
        to: i64,
    ) -> StartupResult<Vec<i64>> {
        checked_segment_base_offsets(&self.dir, &self.segments, from, to)
    }

    /// Reproduces `recoverLog`: recovers the unflushed segments after a crash, and replaces a log
    /// that ends before its start offset with an empty one. Returns the recovery point and the log
    /// end offset.
    fn recover_log(&mut self, broker: &mut StartupContext<'_>) -> StartupResult<RecoveredOffsets> {
        let checkpointed = self.checkpointed;
        if !checkpointed.had_clean_shutdown {
            self.recover_unflushed_segments(broker)?;
        }
        let existing_log_end = self.delete_segments_if_before_log_start(broker)?;
        if broker.rule_applies(&rules::SEGMENT_NEW, self.segments.is_empty()) {
            self.create_segment(broker, checkpointed.log_start)?;
        }
        let Some(log_end) = existing_log_end else {
            // No segment was left, so the log ends in the one that has just been created.
            let log_end = self.read_log_end(broker)?;
            return Ok(RecoveredOffsets {
                recovery_point: checkpointed.recovery_point.min(log_end),
                log_end,
            });
        };
        // After a crash, only 1.0 to 2.7 advance the recovery point. Later releases limit it to the
        // log end offset, and 0.11 leaves it unchanged.
        let limits_recovery_point = broker.policy.empty_log_begins_at_log_start;
        let recovery_point =
            if checkpointed.had_clean_shutdown || broker.policy.advances_recovery_point {
                log_end
            } else if limits_recovery_point {
                checkpointed.recovery_point.min(log_end)
            } else {
                checkpointed.recovery_point
            };
        Ok(RecoveredOffsets {
            recovery_point,
            log_end,
        })
    }

    /// Recovers the segments from the recovery point on. After the first truncation, all later
    /// segments are deleted.
    pub fn recover_unflushed_segments(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        let recovery_point = self.checkpointed.recovery_point;
        let unflushed = self.segment_base_offsets_between(recovery_point, i64::MAX)?;
        let facts = facts! {
            path = &self.dir,
            point = recovery_point,
            segments = unflushed.len(),
            skipped = self.segments.len().saturating_sub(unflushed.len()),
        };
        broker.record_step_at(&rules::WALK_FROM, Location::whole(&self.dir, 0), facts);
        if !broker.is_rule_enabled(&rules::WALK_FROM) {
            return Ok(());
        }
        self.invalidate_snapshot_list();
        let deletes_later_segments = broker.is_rule_enabled(&rules::LATER_DELETED)
            && broker.is_rule_enabled(&rules::LOG_TRUNCATED);
        let mut remaining = unflushed.into_iter();
        while let Some(base_offset) = remaining.next() {
            // A copy is recovered, because rebuilding the producer state needs all segments.
            let Some(mut segment) = self.segments.get(&base_offset).cloned() else {
                continue;
            };
            self.recovered_segments.push(base_offset);
            let result = self.recover_unflushed_segment(broker, &mut segment);
            // The copy is stored even after an error, because recovery may have changed its files.
            self.segments.insert(base_offset, segment);
            let truncated_bytes = result?;
            if truncated_bytes > 0 && deletes_later_segments {
                return self.delete_segments_after_truncation(
                    broker,
                    base_offset,
                    remaining.as_slice(),
                );
            }
        }
        Ok(())
    }

    /// Deletes the segments at `later_base_offsets`, which follow a truncated segment.
    fn delete_segments_after_truncation(
        &mut self,
        broker: &mut StartupContext<'_>,
        truncated_base_offset: i64,
        later_base_offsets: &[i64],
    ) -> StartupResult {
        let Some(segment) = self.segments.get_mut(&truncated_base_offset) else {
            return Ok(());
        };
        let path = segment.path();
        let next_offset = segment.read_next_offset(broker)?;
        let later_count = long_len(later_base_offsets.len());
        let facts = facts! { path = &path, next = next_offset, later = later_count };
        broker.record_step_at(&rules::LOG_TRUNCATED, Location::before(&path, 0, 0), facts);
        self.remove_segments(broker, later_base_offsets);
        if broker.policy.renames_deleted_snapshots {
            for &base_offset in later_base_offsets {
                self.producers.mark_for_deletion(broker, base_offset);
            }
        }
        Ok(())
    }

    /// Recovers one unflushed segment and returns the number of truncated bytes. A segment whose
    /// offsets are out of order for its index is emptied.
    fn recover_unflushed_segment(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
    ) -> StartupResult<u64> {
        let path = segment.path();
        broker.log_line(&server_log::UNFLUSHED, facts! { path = &path });
        let is_legacy_release = broker.policy.legacy.is_some();
        let result = if is_legacy_release {
            segment.recover_legacy(broker)
        } else {
            self.recover_segment(broker, segment, EpochRecovery::Restore)
        };
        let has_invalid_offset = matches!(result, Err(BrokerException::InvalidOffset));
        if !broker.rule_applies(&rules::SEGMENT_EMPTIED, has_invalid_offset) {
            return result;
        }
        let location = Location::whole(&path, segment.size);
        let facts = facts! { path = &path, base = segment.base_offset, bytes = segment.size };
        broker.record_step_at(&rules::SEGMENT_EMPTIED, location, facts);
        segment.truncate_to(broker, segment.base_offset)
    }

    /// Marks segments for deletion (`removeAndDeleteSegmentsAsync`).
    fn remove_segments(&mut self, broker: &mut StartupContext<'_>, bases: &[i64]) {
        if let Some(first) = bases.first().and_then(|base| self.segments.get(base)) {
            let facts = facts! { path = &first.path(), size = first.size };
            broker.log_line(&server_log::SEGMENTS_REMOVED, facts);
        }
        for base in bases {
            if let Some(mut segment) = self.segments.remove(base) {
                self.mark_segment_deleted(broker, &mut segment, &rules::LATER_DELETED);
            }
        }
    }

    /// Deletes all segments if the log ends before the log start offset. Returns the log end
    /// offset, or `None` if no segment remains.
    fn delete_segments_if_before_log_start(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<Option<i64>> {
        if self.segments.is_empty() {
            return Ok(None);
        }
        let log_end = self.read_log_end(broker)?;
        let log_start = self.checkpointed.log_start;
        if !broker.rule_applies(&rules::LOG_START_BEYOND, log_end < log_start) {
            return Ok(Some(log_end));
        }
        let location = Location::whole(&self.dir, 0);
        let facts = facts! { path = &self.dir, end = log_end, start = log_start };
        broker.record_step_at(&rules::LOG_START_BEYOND, location, facts);
        let base_offsets: Vec<i64> = self.segments.keys().copied().collect();
        self.remove_segments(broker, &base_offsets);
        if broker.policy.renames_snapshots_of_emptied_log {
            for base_offset in base_offsets {
                self.producers.mark_for_deletion(broker, base_offset);
            }
        }
        if broker.policy.clears_state_with_segments {
            self.epochs.clear(broker)?;
            self.producers
                .truncate_fully_and_start_at(broker, log_start);
        }
        Ok(None)
    }
}

/// Returns the base offset of the batch at `position` in a segment that is being split.
fn first_offset_to_split_off(
    broker: &mut StartupContext<'_>,
    segment: &LogSegment,
    position: u64,
) -> StartupResult<i64> {
    let path = segment.path();
    let file = broker.disk.shared(segment.log);
    let mut batches = BatchReader::with_small_buffer(&*file, &path, position, segment.size);
    let batch = batches
        .next()?
        .ok_or_else(|| fatal_exception_at(&path, position, "no batch to split off"))?;
    batches.base_offset(&batch)
}

/// Deletes a segment's three index files before a rebuild, so that no old entries remain. Does
/// nothing after 1.0, where the broker reuses the files.
fn delete_indexes_before_rebuild(broker: &mut StartupContext<'_>, segment: &mut LogSegment) {
    if broker.policy.index_mmap_timing == IndexMmapTiming::EagerRebuildingMissing {
        segment.offset_index.delete(&mut broker.disk);
        segment.time_index.delete(&mut broker.disk);
        segment.txn_index.delete(&mut broker.disk);
    }
}
