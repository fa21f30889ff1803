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
use crate::decode::num::long_len;
use crate::facts;
use crate::kafka::format::layout::{self, DirSuffix, PartitionDirName};
use crate::kafka::options::SegmentConfig;
use crate::kafka::release::{IndexMmapTiming, SwapFileHandling};
use crate::kafka::rules;
use crate::recovery::{Facts, Location, Rule};
use crate::store::StorePath;

/// A partition's log once it is loaded.
pub(crate) struct PartitionLog {
    pub dir: StorePath,
    pub name: PartitionDirName,
    pub segments: Segments,
    pub producers: ProducerState,
    pub epochs: LeaderEpochs,
    pub log_start: i64,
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
    overflowed: Option<LogSegment>,
    /// The list of producer snapshot files after the last segment recovery. It is cached because
    /// listing the folder for each of thousands of segments would take quadratic time. The cache is
    /// dropped whenever other code may delete snapshots.
    snapshots: Option<ProducerSnapshots>,
    /// The base offsets of the unflushed segments that were recovered.
    pub recovered: Vec<i64>,
    /// The base offsets of the segments that were recovered because of a missing or corrupt index.
    pub rebuilt: Vec<i64>,
}

impl PartitionLog {
    /// Loads a partition's log as releases from 0.11 do.
    pub fn load(
        broker: &mut StartupContext<'_>,
        dir: &StorePath,
        name: PartitionDirName,
        known: CheckpointedState,
    ) -> StartupResult<PartitionLog> {
        let epochs = LeaderEpochs::load(broker, dir)?;
        let producers = ProducerState::new(broker, dir)?;
        let mut loader = LogLoader::new(dir, known, producers, epochs);
        let is_deleted = name.mark == DirSuffix::Delete;
        let loaded = loader.load(broker, is_deleted);
        broker
            .observations
            .record_recovered_segments(dir, &loader.recovered, &loader.rebuilt);
        let (log_start, recovery_point, log_end) = loaded?;
        let mut log = PartitionLog {
            dir: dir.clone(),
            name,
            segments: loader.segments,
            producers: loader.producers,
            epochs: loader.epochs,
            log_start,
            // The recovery point is raised to the log start offset, except before 2.2.1, where a
            // log can end before its start offset.
            recovery_point: if broker.policy.begins_at_log_start {
                recovery_point.max(log_start)
            } else {
                recovery_point
            },
            log_end,
            first_unstable: None,
            topic_id: None,
        };
        let unstable = log
            .producers
            .first_unstable_offset()
            .map(|first| first.max(log.log_start));
        log.first_unstable = unstable;
        if log.first_unstable.is_some()
            && broker.marked_offline
            && broker.policy.reads_check_offline
        {
            return Err(BrokerException::Fatal(ExceptionDetails {
                rule: &rules::ALREADY_OFFLINE,
                place: Some(Location::whole(dir, 0)),
                facts: facts! { path = dir, offset = log.first_unstable.unwrap_or(0) },
            }));
        }
        if let Some(first) = unstable
            && broker.is_rule_enabled(&rules::TRANSACTION_NOT_FOUND)
        {
            log.ensure_transaction_start_exists(broker, first)?;
        } else if let Some(first) = unstable {
            log.first_unstable = Some(log.resolve_fetch_start_offset(broker, first)?);
        }
        log.topic_id = super::partition_metadata::read_topic_id(broker, dir)?;
        Ok(log)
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
        if offset > self.log_end {
            return Ok(offset);
        }
        let Some(floor) = self
            .segments
            .range(..=offset)
            .next_back()
            .map(|(base, _)| *base)
        else {
            return Ok(offset);
        };
        if offset == self.log_end {
            return Ok(offset);
        }
        for (_, segment) in self.segments.range_mut(floor..) {
            if let Some(found) = segment.resolve_fetch_start_offset(broker, offset)? {
                return Ok(found);
            }
        }
        Ok(self.log_end)
    }
}

impl LogLoader {
    /// Creates a loader that has no segments yet.
    pub fn new(
        dir: &StorePath,
        known: CheckpointedState,
        producers: ProducerState,
        epochs: LeaderEpochs,
    ) -> Self {
        Self {
            dir: dir.clone(),
            checkpointed: known,
            segments: Segments::new(),
            producers,
            epochs,
            overflowed: None,
            snapshots: None,
            recovered: Vec::new(),
            rebuilt: Vec::new(),
        }
    }

    /// Runs all loading phases, and returns the log start offset, the recovery point and the log
    /// end offset.
    fn load(
        &mut self,
        broker: &mut StartupContext<'_>,
        is_deleted: bool,
    ) -> StartupResult<(i64, i64, i64)> {
        let swaps = self.remove_temp_files(broker)?;
        if broker.policy.swap == SwapFileHandling::Renamed {
            self.rename_swap_files(broker, &swaps)?;
        }
        self.split_and_retry_on_overflow(broker, Self::load_segment_files)?;
        if broker.policy.swap == SwapFileHandling::Recovered {
            self.recover_swap_files(broker, &swaps)?;
        }
        let starts_empty =
            self.segments.is_empty() && (is_deleted || !broker.policy.begins_at_log_start);
        if broker.rule_applies(&rules::DELETED_EMPTY, starts_empty) {
            return Err(BrokerException::Fatal(ExceptionDetails {
                rule: &rules::DELETED_EMPTY,
                place: Some(Location::whole(&self.dir, 0)),
                facts: facts! { path = &self.dir },
            }));
        }
        if starts_empty {
            self.create_segment(broker, 0)?;
        }
        let (recovery_point, log_end) = if starts_empty {
            (self.checkpointed.recovery_point, 0)
        } else if is_deleted {
            let last = self.segments.last_entry();
            let log_end = match last.filter(|_| broker.policy.reads_end_of_deleted) {
                Some(mut last) => last.get_mut().read_next_offset(broker)?,
                None => 0,
            };
            (0, log_end)
        } else {
            let found = self.split_and_retry_on_overflow(broker, Self::recover_log)?;
            if let Some(mut last) = self.segments.last_entry() {
                last.get_mut().resize_indexes(broker)?;
            }
            found
        };
        self.epochs.truncate_from_end(broker, log_end)?;
        let first = self.segments.keys().next().copied().unwrap_or(0);
        let log_start = self.checkpointed.log_start.max(first);
        let epochs_start = if broker.policy.epochs_begin_at_first_segment {
            log_start
        } else {
            self.checkpointed.log_start
        };
        self.epochs.truncate_from_start(broker, epochs_start)?;
        let bases: Vec<i64> = self.segments.keys().copied().collect();
        self.producers.remove_stray_snapshots(broker, &bases)?;
        let clean = self.checkpointed.had_clean_shutdown;
        rebuild_producers(
            broker,
            &self.dir,
            &mut self.segments,
            &mut self.producers,
            ProducerReplayParams {
                log_start,
                last_offset: log_end,
                from_clean_shutdown: clean,
                before_segment_recovery: false,
            },
        )?;
        Ok((log_start, recovery_point, log_end))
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
        if broker.policy.old.is_some() || broker.policy.indexes.are_checked() {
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
            let changes = broker.map.diagram_changes_for_deletion(&path);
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
        base: i64,
        offset: i64,
    ) -> StartupResult {
        let known = self.segments.get(&base).cloned();
        let mut segment = match self.overflowed.take().or(known.map(|known| *known)) {
            Some(segment) => segment,
            None => self.open_segment(broker, base, ""),
        };
        let path = segment.path();
        let facts = facts! { path = &path, base = base, offset = offset };
        let place = Some(Location::whole(&path, segment.size));
        if !broker.is_rule_enabled(&rules::SEGMENT_SPLIT) {
            return Err(fatal_exception_at(&path, 0, "an offset that does not fit"));
        }
        if !segment.has_overflow(broker)? {
            return Err(BrokerException::Fatal(ExceptionDetails {
                rule: &rules::SPLIT_IMPOSSIBLE,
                place,
                facts,
            }));
        }
        broker.record_step(&rules::SEGMENT_SPLIT, place, facts, Vec::new());
        let mut new: Vec<LogSegment> = Vec::new();
        let mut position = 0;
        while position < segment.size {
            let first = {
                let file = broker.disk.shared(segment.log);
                let mut batches =
                    BatchReader::with_small_buffer(&*file, &path, position, segment.size);
                let batch = batches
                    .next()?
                    .ok_or_else(|| fatal_exception_at(&path, position, "no batch to split off"))?;
                batches.base_offset(&batch)?
            };
            for extension in [
                layout::INDEX,
                layout::TIME_INDEX,
                layout::TXN_INDEX,
                layout::LOG,
            ] {
                let path = layout::segment_file_path(&self.dir, first, extension, layout::CLEANED);
                if let Some(file) = broker.disk.find(&path) {
                    broker.disk.delete(file);
                }
            }
            let mut part = self.open_segment(broker, first, layout::CLEANED);
            let appended = part.append_from(broker, &segment, position)?;
            new.push(part);
            if appended == 0 {
                return Err(fatal_exception_at(
                    &path,
                    position,
                    "nothing could be split off",
                ));
            }
            position = position.saturating_add(appended);
        }
        for part in &mut new {
            part.become_inactive(broker)?;
            part.flush(broker)?;
            part.change_suffix(broker, layout::SWAP);
        }
        let old: Vec<i64> = self
            .segments
            .contains_key(&base)
            .then_some(base)
            .into_iter()
            .collect();
        let kept = new.iter().any(|part| part.base_offset == base);
        if old.is_empty() && broker.policy.split_leaves_files {
            self.mark_segment_deleted(broker, &mut segment, &rules::SEGMENT_REPLACED);
        }
        self.replace_segments(broker, new, &old);
        if broker.policy.marks_snapshots && !kept && !old.is_empty() {
            self.producers.mark_for_deletion(broker, base);
        }
        Ok(())
    }

    /// Reproduces `loadSegmentFiles`: opens every `.log` file in name order, and deletes index
    /// files that have no log.
    fn load_segment_files(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        self.segments.clear();
        self.invalidate_snapshot_list();
        for name in broker.disk.names_in(&self.dir) {
            if layout::is_index_file_name(&name) {
                let base = self.base_offset_from_name(&name)?;
                let log = layout::segment_file_path(&self.dir, base, layout::LOG, "");
                if broker.disk.find(&log).is_none() {
                    let path = self.dir.join(&name);
                    let facts = facts! { path = &path, log = &log };
                    self.delete_file(broker, &name, &rules::INDEX_ORPHAN, facts);
                }
            } else if name.ends_with(layout::LOG) {
                let base = self.base_offset_from_name(&name)?;
                let mut segment = self.open_segment(broker, base, "");
                let checked = self.check_and_rebuild_indexes(broker, &mut segment);
                if matches!(checked, Err(BrokerException::Overflow { .. })) {
                    self.overflowed = Some(segment);
                    return checked;
                }
                checked?;
                self.segments.insert(base, Box::new(segment));
            }
        }
        Ok(())
    }

    /// Reproduces `sanityCheck`: the offset index must exist, and no aborted transaction may end
    /// before the segment. From 2.3, offset and time index entries are not checked. From 1.1 to
    /// 2.2, a missing offset index has already been created by this point.
    fn check_and_rebuild_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
    ) -> StartupResult {
        let index = segment.offset_index.path.clone();
        let times = segment.time_index.path.clone();
        let has_times = broker.disk.find(&times).is_some();
        let are_mapped = broker.policy.indexes.are_checked();
        let mut is_missing = broker.disk.find(&index).is_none();
        if are_mapped {
            is_missing &= broker.policy.indexes == IndexMmapTiming::AtOnceOrRebuilt;
            segment.map_indexes(broker)?;
            segment.max_timestamp(broker)?;
            if !is_missing
                && let Some(bad) = segment.offset_index_corruption_details(broker)?
                && broker.is_rule_enabled(&rules::INDEX_CORRUPT)
            {
                return self.rebuild_corrupt_indexes(broker, segment, bad);
            }
        }
        if broker.rule_applies(&rules::INDEX_MISSING, is_missing) {
            let log = segment.path();
            let base = segment.base_offset;
            let is_logged = self.checkpointed.had_clean_shutdown
                || base < self.checkpointed.recovery_point
                || broker.policy.logs_every_missing_index;
            if is_logged {
                self.rebuilt.push(base);
                broker.log_line(&server_log::INDEX_MISSING, facts! { path = &log });
            }
            broker.record_step(
                &rules::INDEX_MISSING,
                Some(Location::missing(&index)),
                facts! { path = &index, log = &log },
                Vec::new(),
            );
            let epochs = broker.policy.epochs_from_rebuilds;
            return self.recover_segment(broker, segment, epochs).map(|_| ());
        }
        if broker.rule_applies(&rules::TIME_INDEX_MISSING, !has_times) {
            segment
                .time_index
                .get(&mut broker.disk)?
                .resize(&mut broker.disk, 0)?;
            let facts = facts! { path = &times };
            broker.record_step(
                &rules::TIME_INDEX_MISSING,
                Some(Location::missing(&times)),
                facts,
                Vec::new(),
            );
        }
        if are_mapped
            && let Some(bad) = segment.time_index_corruption_details(broker)?
            && broker.is_rule_enabled(&rules::INDEX_CORRUPT)
        {
            return self.rebuild_corrupt_indexes(broker, segment, bad);
        }
        let below = segment
            .txn_index
            .first_entry_below_base_offset(&broker.disk)?;
        if let Some(txn) = below
            && broker.is_rule_enabled(&rules::TXN_INDEX_BELOW)
        {
            let path = segment.txn_index.path.clone();
            let facts = facts! { path = &path, last = txn.last_offset, base = segment.base_offset };
            broker.record_step(
                &rules::TXN_INDEX_BELOW,
                Some(Location::whole(&path, 0)),
                facts,
                Vec::new(),
            );
            self.rebuilt.push(segment.base_offset);
            delete_indexes_before_rebuild(broker, segment);
            let epochs = broker.policy.epochs_from_rebuilds;
            self.recover_segment(broker, segment, epochs)?;
        }
        Ok(())
    }

    fn rebuild_corrupt_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
        bad: Facts,
    ) -> StartupResult {
        let place = Location::whole(&segment.offset_index.path, 0);
        broker.record_step(&rules::INDEX_CORRUPT, Some(place), bad, Vec::new());
        self.rebuilt.push(segment.base_offset);
        delete_indexes_before_rebuild(broker, segment);
        self.recover_segment(broker, segment, false).map(|_| ())
    }

    /// Reproduces `recoverSegment`: rebuilds the producer state up to the segment, recovers the
    /// segment, and writes a snapshot. Returns the number of truncated bytes.
    pub(crate) fn recover_segment(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
        with_epochs: bool,
    ) -> StartupResult<u64> {
        let mut producers = match self.snapshots.take() {
            Some(snapshots) => {
                let mut producers = ProducerState::empty(&self.dir);
                producers.snapshots = snapshots;
                producers
            }
            None => ProducerState::new(broker, &self.dir)?,
        };
        let start = self.checkpointed.log_start;
        rebuild_producers(
            broker,
            &self.dir,
            &mut self.segments,
            &mut producers,
            ProducerReplayParams {
                log_start: start,
                last_offset: segment.base_offset,
                from_clean_shutdown: false,
                before_segment_recovery: true,
            },
        )?;
        let epochs = with_epochs.then_some(&mut self.epochs);
        let checked = segment.recover(broker, &mut producers, epochs)?;
        producers.take_snapshot(broker)?;
        self.snapshots = Some(producers.snapshots);
        Ok(checked.truncated)
    }

    /// Drops the cached snapshot list, so that the folder is listed again.
    pub(crate) fn invalidate_snapshot_list(&mut self) {
        self.snapshots = None;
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

    /// Reproduces `recoverLog`: recovers the unflushed segments after a crash. Returns the recovery
    /// point and the log end offset.
    fn recover_log(&mut self, broker: &mut StartupContext<'_>) -> StartupResult<(i64, i64)> {
        let recovery_point = self.checkpointed.recovery_point;
        if !self.checkpointed.had_clean_shutdown {
            self.recover_unflushed_segments(broker)?;
        }
        let log_end = self.log_end_or_delete_segments(broker)?;
        if broker.rule_applies(&rules::SEGMENT_NEW, self.segments.is_empty()) {
            let start = self.checkpointed.log_start;
            self.create_segment(broker, start)?;
        }
        match log_end {
            Some(log_end)
                if self.checkpointed.had_clean_shutdown
                    || broker.policy.advances_recovery_point =>
            {
                Ok((log_end, log_end))
            }
            Some(log_end) if !broker.policy.begins_at_log_start => Ok((recovery_point, log_end)),
            Some(log_end) => Ok((recovery_point.min(log_end), log_end)),
            None => {
                let last = self.segments.last_entry();
                let log_end = match last {
                    Some(mut last) => last.get_mut().read_next_offset(broker)?,
                    None => 0,
                };
                Ok((recovery_point.min(log_end), log_end))
            }
        }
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
        broker.record_step(
            &rules::WALK_FROM,
            Some(Location::whole(&self.dir, 0)),
            facts,
            Vec::new(),
        );
        if !broker.is_rule_enabled(&rules::WALK_FROM) {
            return Ok(());
        }
        self.invalidate_snapshot_list();
        for (no, base) in unflushed.iter().enumerate() {
            let Some(mut segment) = self.segments.get(base).cloned() else {
                continue;
            };
            self.recovered.push(*base);
            let path = segment.path();
            broker.log_line(&server_log::UNFLUSHED, facts! { path = &path });
            let recovered = self.recover_one_unflushed_segment(broker, &mut segment);
            let truncated = match recovered {
                Ok(truncated) => truncated,
                Err(BrokerException::InvalidOffset)
                    if broker.is_rule_enabled(&rules::SEGMENT_EMPTIED) =>
                {
                    let facts = facts! { path = &path, base = *base, bytes = segment.size };
                    let place = Location::whole(&path, segment.size);
                    broker.record_step(&rules::SEGMENT_EMPTIED, Some(place), facts, Vec::new());
                    segment.truncate_to(broker, *base)?
                }
                Err(thrown) => {
                    self.segments.insert(*base, segment);
                    return Err(thrown);
                }
            };
            if truncated > 0
                && broker.is_rule_enabled(&rules::LATER_DELETED)
                && broker.is_rule_enabled(&rules::LOG_TRUNCATED)
            {
                let next = segment.read_next_offset(broker)?;
                self.segments.insert(*base, segment);
                let later: Vec<i64> = unflushed
                    .iter()
                    .skip(no.saturating_add(1))
                    .copied()
                    .collect();
                let facts = facts! { path = &path, next = next, later = long_len(later.len()) };
                broker.record_step(
                    &rules::LOG_TRUNCATED,
                    Some(Location::before(&path, 0, 0)),
                    facts,
                    Vec::new(),
                );
                self.remove_segments(broker, &later);
                if broker.policy.marks_snapshots {
                    for base in later {
                        self.producers.mark_for_deletion(broker, base);
                    }
                }
                return Ok(());
            }
            self.segments.insert(*base, segment);
        }
        Ok(())
    }

    /// Recovers one unflushed segment. The segment stays in `segments` while the producer state up
    /// to it is rebuilt.
    fn recover_one_unflushed_segment(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
    ) -> StartupResult<u64> {
        if broker.policy.old.is_some() {
            let mut none = ProducerState::empty(&self.dir);
            return Ok(segment.recover(broker, &mut none, None)?.truncated);
        }
        self.recover_segment(broker, segment, true)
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

    /// Returns the log end offset. If that is below the log start offset, deletes all segments and
    /// returns `None`.
    fn log_end_or_delete_segments(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<Option<i64>> {
        let Some(mut last) = self.segments.last_entry() else {
            return Ok(None);
        };
        let log_end = last.get_mut().read_next_offset(broker)?;
        let log_start = self.checkpointed.log_start;
        if !broker.rule_applies(&rules::LOG_START_BEYOND, log_end < log_start) {
            return Ok(Some(log_end));
        }
        let facts = facts! { path = &self.dir, end = log_end, start = log_start };
        broker.record_step(
            &rules::LOG_START_BEYOND,
            Some(Location::whole(&self.dir, 0)),
            facts,
            Vec::new(),
        );
        let all: Vec<i64> = self.segments.keys().copied().collect();
        self.remove_segments(broker, &all);
        if broker.policy.marks_all_snapshots {
            for base in all {
                self.producers.mark_for_deletion(broker, base);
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

/// Deletes a segment's three index files before a rebuild, so that no old entries remain. Does
/// nothing after 1.0, where the broker reuses the files.
fn delete_indexes_before_rebuild(broker: &mut StartupContext<'_>, segment: &mut LogSegment) {
    if broker.policy.indexes == IndexMmapTiming::AtOnceOrRebuilt {
        segment.offset_index.delete(&mut broker.disk);
        segment.time_index.delete(&mut broker.disk);
        segment.txn_index.delete(&mut broker.disk);
    }
}
