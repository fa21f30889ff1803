//! Loads a partition's log as `Log#loadSegments` does in 0.8 to 0.10. These releases have no leader
//! epochs or producer state, and map the indexes as soon as a segment is opened.

use super::epochs::LeaderEpochs;
use super::load_log::{CheckpointedState, LogLoader, PartitionLog};
use super::producers::ProducerState;
use super::segment::LogSegment;
use super::server_log;
use super::{
    BrokerException, ExceptionDetails, StartupContext, StartupResult, bad_file_name_exception,
};
use crate::decode::java;
use crate::facts;
use crate::kafka::format::layout::{self, DirSuffix, PartitionDirName};
use crate::kafka::release::{LegacyReleaseBehavior, OffsetIndexMode};
use crate::kafka::rules;
use crate::recovery::{Facts, Location};
use crate::store::StorePath;

impl PartitionLog {
    /// Loads a partition's log as releases before 0.11 do.
    pub fn load_legacy(
        broker: &mut StartupContext<'_>,
        dir: &StorePath,
        name: PartitionDirName,
        known: CheckpointedState,
        old: LegacyReleaseBehavior,
    ) -> StartupResult<PartitionLog> {
        let epochs = LeaderEpochs::empty(dir);
        let producers = ProducerState::empty(dir);
        let mut loader = LogLoader::new(dir, known, producers, epochs);
        let is_deleted = name.mark == DirSuffix::Delete;
        let loaded = loader.load_legacy(broker, old, is_deleted);
        broker
            .observations
            .record_recovered_segments(dir, &loader.recovered, &loader.rebuilt);
        let recovery_point = loaded?;
        let log_end = match loader.segments.last_entry() {
            Some(mut last) => last.get_mut().read_next_offset(broker)?,
            None => 0,
        };
        Ok(PartitionLog {
            dir: dir.clone(),
            name,
            log_start: loader.segments.keys().next().copied().unwrap_or(0),
            segments: loader.segments,
            producers: loader.producers,
            epochs: loader.epochs,
            recovery_point,
            log_end,
            first_unstable: None,
            topic_id: None,
        })
    }
}

impl LogLoader {
    /// Runs all loading phases and returns the recovery point.
    fn load_legacy(
        &mut self,
        broker: &mut StartupContext<'_>,
        old: LegacyReleaseBehavior,
        is_deleted: bool,
    ) -> StartupResult<i64> {
        let swaps = self.remove_legacy_leftovers(broker, old);
        self.load_legacy_segments(broker, old)?;
        for name in swaps {
            self.recover_legacy_swap(broker, &name)?;
        }
        let mut recovery_point = self.checkpointed.recovery_point;
        if self.segments.is_empty() {
            self.create_segment(broker, 0)?;
        } else if !is_deleted {
            if self.checkpointed.had_clean_shutdown {
                if let Some(mut last) = self.segments.last_entry() {
                    recovery_point = last.get_mut().read_next_offset(broker)?;
                }
            } else {
                self.recover_unflushed_segments(broker)?;
            }
            if let Some(mut last) = self.segments.last_entry() {
                last.get_mut().resize_indexes(broker)?;
            }
        }
        if !old.checks_indexes_first {
            self.fail_on_corrupt_indexes(broker)?;
        }
        Ok(recovery_point)
    }

    /// Deletes `.deleted` and `.cleaned` files, and the index of each `.swap` segment, which is
    /// rebuilt. Returns the `.swap` segments to recover.
    fn remove_legacy_leftovers(
        &self,
        broker: &mut StartupContext<'_>,
        old: LegacyReleaseBehavior,
    ) -> Vec<String> {
        let mut swaps = Vec::new();
        for name in broker.disk.names_in(&self.dir) {
            let path = self.dir.join(&name);
            let facts = facts! { path = &path };
            if name.ends_with(layout::DELETED) {
                self.delete_file(broker, &name, &rules::FILE_DELETED, facts);
            } else if name.ends_with(layout::CLEANED) {
                self.delete_file(broker, &name, &rules::FILE_CLEANED, facts);
            } else if let Some(plain) = name.strip_suffix(layout::SWAP) {
                if plain.ends_with(layout::INDEX) {
                    self.delete_file(broker, &name, &rules::SWAP_INDEX_DELETED, facts);
                } else if let Some(stem) = plain.strip_suffix(layout::LOG) {
                    let index = format!("{stem}{}", layout::INDEX);
                    let of_index = facts! { path = &self.dir.join(&index) };
                    self.delete_file(broker, &index, &rules::SWAP_INDEX_DELETED, of_index);
                    if old.replaces_swapped {
                        swaps.push(name);
                    } else if broker.is_rule_enabled(&rules::SWAP_RECOVERED)
                        && let Some(file) = broker.disk.find(&path)
                    {
                        broker.rename_file(file, self.dir.join(plain));
                        let place = Location::whole(&path, 0);
                        broker.record_step(&rules::SWAP_RECOVERED, Some(place), facts, Vec::new());
                    }
                }
            }
        }
        swaps
    }

    /// Opens each segment of the partition, and deletes the index files that have no segment.
    fn load_legacy_segments(
        &mut self,
        broker: &mut StartupContext<'_>,
        old: LegacyReleaseBehavior,
    ) -> StartupResult {
        for name in broker.disk.names_in(&self.dir) {
            let path = self.dir.join(&name);
            let is_time_index = old.has_time_index && name.ends_with(layout::TIME_INDEX);
            if name.ends_with(layout::INDEX) || is_time_index {
                let stem = name
                    .strip_suffix(layout::TIME_INDEX)
                    .or_else(|| name.strip_suffix(layout::INDEX))
                    .unwrap_or(&name);
                let log = self.dir.join(&format!("{stem}{}", layout::LOG));
                if broker.disk.find(&log).is_none() {
                    let facts = facts! { path = &path, log = &log };
                    self.delete_file(broker, &name, &rules::INDEX_ORPHAN, facts);
                }
            } else if let Some(stem) = name.strip_suffix(layout::LOG) {
                let base = java::parse_long(stem).ok_or_else(|| bad_file_name_exception(&path))?;
                let segment = self.open_legacy_segment(broker, base, old)?;
                self.segments.insert(base, Box::new(segment));
            }
        }
        Ok(())
    }

    fn open_legacy_segment(
        &mut self,
        broker: &mut StartupContext<'_>,
        base: i64,
        old: LegacyReleaseBehavior,
    ) -> StartupResult<LogSegment> {
        let index = layout::segment_file_path(&self.dir, base, layout::INDEX, "");
        let times = layout::segment_file_path(&self.dir, base, layout::TIME_INDEX, "");
        let has_index = broker.disk.find(&index).is_some();
        let has_times = broker.disk.find(&times).is_some();
        let mut segment = self.open_segment(broker, base, "");
        segment.map_indexes(broker)?;
        let is_missing = old.rebuilds_missing_index && !has_index;
        if broker.rule_applies(&rules::INDEX_MISSING, is_missing) {
            let facts = facts! { path = &index, log = &segment.path() };
            let place = Location::missing(&index);
            broker.log_line(
                &server_log::INDEX_MISSING,
                facts! { path = &segment.path() },
            );
            broker.record_step(&rules::INDEX_MISSING, Some(place), facts, Vec::new());
            self.rebuilt.push(base);
            segment.recover(broker, &mut ProducerState::empty(&self.dir), None)?;
            return Ok(segment);
        }
        if !old.checks_indexes_first {
            return Ok(segment);
        }
        let mut bad = segment.offset_index_corruption_details(broker)?;
        if bad.is_none() && old.has_time_index {
            let is_new = old.creates_empty_time_index && !has_times;
            if broker.rule_applies(&rules::TIME_INDEX_MISSING, is_new) {
                let place = Location::missing(&times);
                segment
                    .time_index
                    .get(&mut broker.disk)?
                    .resize(&mut broker.disk, 0)?;
                let facts = facts! { path = &times };
                broker.record_step(&rules::TIME_INDEX_MISSING, Some(place), facts, Vec::new());
            }
            bad = segment.time_index_corruption_details(broker)?;
        }
        if let Some(facts) = bad
            && broker.is_rule_enabled(&rules::INDEX_CORRUPT)
        {
            let place = Location::whole(&index, 0);
            broker.record_step(&rules::INDEX_CORRUPT, Some(place), facts, Vec::new());
            self.rebuilt.push(base);
            // Both indexes are deleted and recreated, so no old entries remain if the rebuild ends
            // early.
            segment.offset_index.delete(&mut broker.disk);
            segment.time_index.delete(&mut broker.disk);
            segment.recover(broker, &mut ProducerState::empty(&self.dir), None)?;
        }
        Ok(segment)
    }

    /// Recovers a `.swap` segment and replaces every segment that it covers (0.9 and 0.10).
    fn recover_legacy_swap(
        &mut self,
        broker: &mut StartupContext<'_>,
        name: &str,
    ) -> StartupResult {
        let stem = name
            .strip_suffix(layout::SWAP)
            .and_then(|plain| plain.strip_suffix(layout::LOG));
        let path = self.dir.join(name);
        let base = stem
            .and_then(java::parse_long)
            .ok_or_else(|| bad_file_name_exception(&path))?;
        let mut segment = self.open_segment(broker, base, layout::SWAP);
        segment.map_indexes(broker)?;
        let place = Location::whole(&path, segment.size);
        broker.record_step(
            &rules::SWAP_RECOVERED,
            Some(place),
            facts! { path = &path },
            Vec::new(),
        );
        if broker.is_rule_enabled(&rules::SWAP_RECOVERED) {
            segment.recover(broker, &mut ProducerState::empty(&self.dir), None)?;
        }
        let next = segment.read_next_offset(broker)?;
        let covered =
            super::segment::segment_base_offsets_between(&self.segments, base, next.max(base));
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
    /// Returns the values for the error message if the offset index fails
    /// `OffsetIndex.sanityCheck`. Before 2.0 the last entry must be above the base offset, so an
    /// index with the trailing zeros of a crash counts as corrupt.
    pub fn offset_index_corruption_details(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<Option<Facts>> {
        let base = self.base_offset;
        let path = self.offset_index.path.clone();
        let least = match broker.policy.entries {
            OffsetIndexMode::First => base.saturating_add(1),
            _ => base,
        };
        let index = self.offset_index.get(&mut broker.disk)?;
        let is_below_base = index.entries > 0 && index.last.0 < least;
        let has_partial_entry = !index.length.is_multiple_of(8);
        Ok((is_below_base || has_partial_entry).then(
            || facts! { path = &path, last = index.last.0, base = base, size = index.length },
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
        let is_bad = match index.entries {
            0 => false,
            _ => index.last.0 < index.entry(&broker.disk, 0)?.0 || index.last.1 < base,
        };
        let has_partial_entry = !index.length.is_multiple_of(12);
        Ok((is_bad || has_partial_entry).then(
            || facts! { path = &path, last = index.last.1, base = base, size = index.length },
        ))
    }
}
