//! Loads a partition's log as `Log#loadSegments` does in 0.8 to 0.10. These releases have no leader
//! epochs or producer state, and map the indexes as soon as a segment is opened.

use super::epochs::LeaderEpochs;
use super::load_log::{CheckpointedState, LoadedOffsets, LogLoader, PartitionLog};
use super::producers::ProducerState;
use super::segment::{LogSegment, segment_base_offsets_between};
use super::server_log;
use super::{
    BrokerException, ExceptionDetails, StartupContext, StartupResult, bad_file_name_exception,
};
use crate::format::layout::{self, DirSuffix, PartitionDirName};
use crate::release::{LegacyReleaseBehavior, OffsetIndexMode};
use crate::rules;
use storescope_bytes::decode::java;
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::{Facts, Location};

impl PartitionLog {
    /// Loads a partition's log as releases before 0.11 do.
    pub fn load_legacy(
        broker: &mut StartupContext<'_>,
        dir: &StorePath,
        name: PartitionDirName,
        checkpointed: CheckpointedState,
        behavior: LegacyReleaseBehavior,
    ) -> StartupResult<PartitionLog> {
        let epochs = LeaderEpochs::empty(dir);
        let producers = ProducerState::empty(dir);
        let mut loader = LogLoader::new(dir, checkpointed, producers, epochs);
        let load_result = loader.run_legacy_phases(broker, behavior, name.mark);
        broker.observations.record_recovered_segments(
            dir,
            &loader.recovered_segments,
            &loader.rebuilt_segments,
        );
        // The error is propagated only now, because a failed load may have recovered segments too.
        let recovery_point = load_result?;
        let log_end = loader.read_log_end(broker)?;
        let log_start = loader.first_base_offset();
        let offsets = LoadedOffsets {
            log_start,
            recovery_point,
            log_end,
        };
        Ok(loader.into_log(name, offsets))
    }
}

impl LogLoader {
    /// Runs all loading phases and returns the recovery point. The log of a `-delete` folder
    /// is not recovered.
    fn run_legacy_phases(
        &mut self,
        broker: &mut StartupContext<'_>,
        behavior: LegacyReleaseBehavior,
        dir_suffix: DirSuffix,
    ) -> StartupResult<i64> {
        let swap_files = self.remove_legacy_leftovers(broker, behavior);
        self.load_legacy_segments(broker, behavior)?;
        for name in swap_files {
            self.recover_legacy_swap(broker, &name)?;
        }
        let mut recovery_point = self.checkpointed.recovery_point;
        if self.segments.is_empty() {
            self.create_segment(broker, 0)?;
        } else if dir_suffix != DirSuffix::Delete {
            if self.checkpointed.had_clean_shutdown {
                recovery_point = self.read_log_end(broker)?;
            } else {
                self.recover_unflushed_segments(broker)?;
            }
            self.resize_active_indexes(broker)?;
        }
        if !behavior.checks_indexes_before_recovery {
            self.fail_on_corrupt_indexes(broker)?;
        }
        Ok(recovery_point)
    }

    /// Deletes `.deleted` and `.cleaned` files, and the index of each `.swap` segment, which is
    /// rebuilt. Returns the `.swap` segments to recover. A release that does not recover them
    /// renames them here instead.
    fn remove_legacy_leftovers(
        &self,
        broker: &mut StartupContext<'_>,
        behavior: LegacyReleaseBehavior,
    ) -> Vec<String> {
        let mut swap_files = Vec::new();
        for name in broker.disk.names_in(&self.dir) {
            if name.ends_with(layout::DELETED) {
                self.delete_leftover(broker, &name, &rules::FILE_DELETED);
            } else if name.ends_with(layout::CLEANED) {
                self.delete_leftover(broker, &name, &rules::FILE_CLEANED);
            }
            let Some(final_name) = name.strip_suffix(layout::SWAP) else {
                continue;
            };
            if final_name.ends_with(layout::INDEX) {
                self.delete_leftover(broker, &name, &rules::SWAP_INDEX_DELETED);
            } else if let Some(stem) = final_name.strip_suffix(layout::LOG) {
                let index_name = format!("{stem}{}", layout::INDEX);
                self.delete_leftover(broker, &index_name, &rules::SWAP_INDEX_DELETED);
                if behavior.swap_replaces_covered_segments {
                    swap_files.push(name);
                } else {
                    self.rename_legacy_swap(broker, &name, final_name);
                }
            }
        }
        swap_files
    }

    /// Completes a swap by renaming the file, in a release that does not replace covered segments.
    fn rename_legacy_swap(&self, broker: &mut StartupContext<'_>, name: &str, final_name: &str) {
        let path = self.dir.join(name);
        if broker.is_rule_enabled(&rules::SWAP_RECOVERED)
            && let Some(file) = broker.disk.find(&path)
        {
            broker.rename_file(file, self.dir.join(final_name));
            broker.record_file_step(&rules::SWAP_RECOVERED, &path);
        }
    }

    /// Opens each segment of the partition, and deletes the index files that have no segment.
    fn load_legacy_segments(
        &mut self,
        broker: &mut StartupContext<'_>,
        behavior: LegacyReleaseBehavior,
    ) -> StartupResult {
        for name in broker.disk.names_in(&self.dir) {
            let path = self.dir.join(&name);
            let is_time_index = behavior.has_time_index && name.ends_with(layout::TIME_INDEX);
            if name.ends_with(layout::INDEX) || is_time_index {
                let stem = name
                    .rsplit_once('.')
                    .map_or(name.as_str(), |(stem, _)| stem);
                let log_path = self.dir.join(&format!("{stem}{}", layout::LOG));
                self.delete_index_if_orphaned(broker, &name, &log_path);
            } else if let Some(stem) = name.strip_suffix(layout::LOG) {
                let base_offset =
                    java::parse_long(stem).ok_or_else(|| bad_file_name_exception(&path))?;
                let segment = self.open_legacy_segment(broker, base_offset, behavior)?;
                self.segments.insert(base_offset, Box::new(segment));
            }
        }
        Ok(())
    }

    /// Opens a segment and maps its indexes. Depending on the release, missing or corrupt indexes
    /// are rebuilt by recovering the segment.
    fn open_legacy_segment(
        &mut self,
        broker: &mut StartupContext<'_>,
        base_offset: i64,
        behavior: LegacyReleaseBehavior,
    ) -> StartupResult<LogSegment> {
        let mut segment = self.open_segment(broker, base_offset, layout::NO_SUFFIX);
        let index_path = segment.offset_index.path.clone();
        // Mapping creates the missing index files, so their presence is checked first.
        let had_offset_index = broker.disk.find(&index_path).is_some();
        let had_time_index = broker.disk.find(&segment.time_index.path).is_some();
        segment.map_indexes(broker)?;

        let rebuilds_missing_index = behavior.rebuilds_missing_index && !had_offset_index;
        if broker.rule_applies(&rules::INDEX_MISSING, rebuilds_missing_index) {
            let log_path = segment.path();
            broker.log_line(&server_log::INDEX_MISSING, facts! { path = &log_path });
            segment.record_missing_offset_index(broker);
            self.rebuild_legacy_indexes(broker, &mut segment)?;
        } else if behavior.checks_indexes_before_recovery
            && let Some(facts) = segment.check_legacy_indexes(broker, behavior, had_time_index)?
            && broker.is_rule_enabled(&rules::INDEX_CORRUPT)
        {
            broker.record_step_at(
                &rules::INDEX_CORRUPT,
                Location::whole(&index_path, 0),
                facts,
            );
            // Both indexes are deleted and recreated, so no old entries remain if the rebuild ends
            // early.
            segment.offset_index.delete(&mut broker.disk);
            segment.time_index.delete(&mut broker.disk);
            self.rebuild_legacy_indexes(broker, &mut segment)?;
        }
        Ok(segment)
    }

    /// Rebuilds the indexes of `segment` by recovering it, which may also truncate it.
    fn rebuild_legacy_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
    ) -> StartupResult {
        self.rebuilt_segments.push(segment.base_offset);
        segment.recover_legacy(broker)?;
        Ok(())
    }

    /// Recovers a `.swap` segment and replaces every segment that it covers (0.9 and 0.10).
    fn recover_legacy_swap(
        &mut self,
        broker: &mut StartupContext<'_>,
        name: &str,
    ) -> StartupResult {
        let path = self.dir.join(name);
        let base_offset = name
            .strip_suffix(layout::SWAP)
            .and_then(|final_name| final_name.strip_suffix(layout::LOG))
            .and_then(java::parse_long)
            .ok_or_else(|| bad_file_name_exception(&path))?;
        let mut segment = self.open_segment(broker, base_offset, layout::SWAP);
        segment.map_indexes(broker)?;
        let location = Location::whole(&path, segment.size);
        broker.record_step_at(&rules::SWAP_RECOVERED, location, facts! { path = &path });
        if broker.is_rule_enabled(&rules::SWAP_RECOVERED) {
            segment.recover_legacy(broker)?;
        }
        let end_offset = segment.read_next_offset(broker)?.max(base_offset);
        let covered = segment_base_offsets_between(&self.segments, base_offset, end_offset);
        self.replace_segments(broker, vec![segment], &covered);
        Ok(())
    }

    /// Checks every offset index after recovery, as 0.8 does. A corrupt one fails startup.
    fn fail_on_corrupt_indexes(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        for segment in self.segments.values_mut() {
            if let Some(facts) = segment.offset_index_corruption_details(broker)? {
                let path = segment.offset_index.path.clone();
                return Err(BrokerException::Fatal(ExceptionDetails {
                    rule: &rules::INDEX_REFUSED,
                    place: Some(Location::whole(&path, 0)),
                    facts,
                }));
            }
        }
        Ok(())
    }
}

impl LogSegment {
    /// Recovers the segment without producer state or leader epochs, and returns the number of
    /// truncated bytes.
    pub(super) fn recover_legacy(&mut self, broker: &mut StartupContext<'_>) -> StartupResult<u64> {
        let mut producers = ProducerState::empty(&self.dir);
        self.recover(broker, &mut producers, None)
    }

    /// Checks the offset index and then the time index, and returns the values for the error
    /// message about the first one that is corrupt.
    fn check_legacy_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        behavior: LegacyReleaseBehavior,
        had_time_index: bool,
    ) -> StartupResult<Option<Facts>> {
        let corruption = self.offset_index_corruption_details(broker)?;
        if corruption.is_some() || !behavior.has_time_index {
            return Ok(corruption);
        }
        if behavior.creates_empty_time_index && !had_time_index {
            self.create_empty_time_index(broker)?;
        }
        self.time_index_corruption_details(broker)
    }

    /// Returns the values for the error message if the offset index fails
    /// `OffsetIndex.sanityCheck`. Before 2.0 the last entry must be above the base offset, so an
    /// index with the trailing zeros of a crash counts as corrupt.
    pub fn offset_index_corruption_details(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<Option<Facts>> {
        let base = self.base_offset;
        let path = self.offset_index.path.clone();
        let least = match broker.policy.offset_index_mode {
            OffsetIndexMode::First => base.saturating_add(1),
            _ => base,
        };
        let index = self.offset_index.get(&mut broker.disk)?;
        let is_below_base = index.entry_count > 0 && index.last_entry.0 < least;
        let has_partial_entry = !index.length.is_multiple_of(8);
        Ok((is_below_base || has_partial_entry).then(
            || facts! { path = &path, last = index.last_entry.0, base = base, size = index.length },
        ))
    }

    /// Returns the values for the error message if the time index fails `TimeIndex.sanityCheck`.
    pub fn time_index_corruption_details(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<Option<Facts>> {
        let base = self.base_offset;
        let path = self.time_index.path.clone();
        let index = self.time_index.get(&mut broker.disk)?.clone();
        let is_bad = match index.entry_count {
            0 => false,
            _ => index.last_entry.0 < index.entry(&broker.disk, 0)?.0 || index.last_entry.1 < base,
        };
        let has_partial_entry = !index.length.is_multiple_of(12);
        Ok((is_bad || has_partial_entry).then(
            || facts! { path = &path, last = index.last_entry.1, base = base, size = index.length },
        ))
    }
}
