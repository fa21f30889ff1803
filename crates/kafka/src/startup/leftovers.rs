//! Handles the files that an interrupted deletion, compaction or split leaves in a partition
//! folder: `.deleted`, `.cleaned` and `.swap`.

use super::load_log::{EpochRecovery, LogLoader};
use super::segment::{LogSegment, segment_base_offsets_between};
use super::server_log;
use super::{StartupContext, StartupResult};
use crate::format::layout;
use crate::release::SwapFileHandling;
use crate::rules;
use std::ops::Range;
use storescope_model::facts;
use storescope_model::{Fact, Location, Rule};

impl LogLoader {
    /// Reproduces `removeTempFilesAndCollectSwapFiles`: deletes `.deleted` and `.cleaned` files,
    /// and the `.swap` files of an incomplete split. Returns the remaining `.swap` files.
    pub(crate) fn remove_temp_files(
        &self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<Vec<String>> {
        let mut cleaned_files = Vec::new();
        let mut swap_files = Vec::new();
        // This is where an incomplete split begins. It stays at the maximum if there is none.
        let mut min_cleaned_offset = i64::MAX;
        for name in broker.disk.names_in(&self.dir) {
            // KRaft snapshots are left to the Raft log, which knows whether they are still needed.
            let is_snapshot = layout::split_raft_snapshot_extension(&name).is_some();
            if broker.rule_applies(&rules::RAFT_OPENED, is_snapshot) {
                continue;
            }
            let is_cleaned = name.ends_with(layout::CLEANED);
            if name.ends_with(layout::DELETED) {
                self.delete_leftover(broker, &name, &rules::FILE_DELETED);
            } else if is_cleaned && broker.policy.splits_overflowed_segments() {
                // The file marks an incomplete split, so it is deleted after the `.swap` files.
                min_cleaned_offset = min_cleaned_offset.min(self.base_offset_from_name(&name)?);
                cleaned_files.push(name);
            } else if is_cleaned {
                self.delete_leftover(broker, &name, &rules::FILE_CLEANED);
            } else if let Some(final_name) = name.strip_suffix(layout::SWAP) {
                let is_needed = self.prepare_swap_file(broker, &name, final_name)?;
                if is_needed {
                    swap_files.push(name);
                }
            }
        }
        let valid_swap_files =
            self.delete_incomplete_split(broker, swap_files, min_cleaned_offset)?;
        for name in cleaned_files {
            self.delete_leftover(broker, &name, &rules::FILE_CLEANED);
        }
        Ok(valid_swap_files)
    }

    /// Deletes a file of this partition, and records a step whose only fact is the file's path.
    pub(super) fn delete_leftover(
        &self,
        broker: &mut StartupContext<'_>,
        name: &str,
        rule: &'static Rule,
    ) {
        self.delete_file(broker, name, rule, facts! { path = &self.dir.join(name) });
    }

    /// Returns true if the release needs the `.swap` file `name` to complete the swap. Releases
    /// that recover `.swap` segments need only the log, and delete the indexes here.
    fn prepare_swap_file(
        &self,
        broker: &mut StartupContext<'_>,
        name: &str,
        final_name: &str,
    ) -> StartupResult<bool> {
        if broker.policy.swap_handling == SwapFileHandling::Renamed {
            return Ok(true);
        }
        let is_index = layout::is_index_file_name(final_name);
        let is_log = final_name.ends_with(layout::LOG);
        if is_index && broker.policy.is_up_to_1_0() {
            // These releases delete only this file, and not the segment's other indexes.
            self.delete_leftover(broker, name, &rules::SWAP_INDEX_DELETED);
        } else if is_index || is_log {
            let path = self.dir.join(name);
            broker.log_line(&server_log::SWAP_FOUND, facts! { path = &path });
            self.delete_swap_segment_indexes(broker, final_name, layout::NO_SUFFIX)?;
        }
        Ok(is_log)
    }

    /// Deletes the `.swap` files at or after the first `.cleaned` file, which belong to a split
    /// that did not complete. Returns the other `.swap` files.
    fn delete_incomplete_split(
        &self,
        broker: &mut StartupContext<'_>,
        swap_files: Vec<String>,
        min_cleaned_offset: i64,
    ) -> StartupResult<Vec<String>> {
        let mut valid_swap_files = Vec::new();
        for name in swap_files {
            let is_part_of_split = self.base_offset_from_name(&name)? >= min_cleaned_offset;
            if !broker.rule_applies(&rules::SWAP_INVALID, is_part_of_split) {
                valid_swap_files.push(name);
                continue;
            }
            if broker.policy.swap_handling == SwapFileHandling::Recovered {
                let final_name = name.strip_suffix(layout::SWAP).unwrap_or(&name);
                self.delete_swap_segment_indexes(broker, final_name, layout::SWAP)?;
            }
            let facts = facts! { path = &self.dir.join(&name), cleaned = min_cleaned_offset };
            self.delete_file(broker, &name, &rules::SWAP_INVALID, facts);
        }
        Ok(valid_swap_files)
    }

    /// Deletes the indexes of a `.swap` segment. Releases up to 2.8 rebuild them.
    fn delete_swap_segment_indexes(
        &self,
        broker: &mut StartupContext<'_>,
        name: &str,
        suffix: &str,
    ) -> StartupResult {
        let base = self.base_offset_from_name(name)?;
        let facts = facts! { path = &self.dir.join(name), suffix = Fact::word(suffix.to_owned()) };
        broker.log_line(&server_log::SWAP_INDEXES_DELETED, facts);
        for extension in [layout::INDEX, layout::TIME_INDEX, layout::TXN_INDEX] {
            let path = layout::segment_file_path(&self.dir, base, extension, suffix);
            let facts = facts! { path = &path };
            self.delete_file(broker, path.name(), &rules::SWAP_INDEX_DELETED, facts);
        }
        Ok(())
    }

    /// Completes a swap as releases from 3.0 do: deletes the covered segments and renames the
    /// `.swap` files without validation.
    pub(crate) fn rename_swap_files(
        &self,
        broker: &mut StartupContext<'_>,
        swap_files: &[String],
    ) -> StartupResult {
        if let Some(offsets) = self.offsets_covered_by_swaps(broker, swap_files)? {
            self.delete_covered_files(broker, offsets);
        }
        if !broker.is_rule_enabled(&rules::SWAP_RENAMED) {
            return Ok(());
        }
        for name in broker.disk.names_in(&self.dir) {
            let Some(final_name) = name.strip_suffix(layout::SWAP) else {
                continue;
            };
            let swap_path = self.dir.join(&name);
            let final_path = self.dir.join(final_name);
            if let Some(file) = broker.disk.find(&swap_path) {
                broker.rename_file(file, final_path.clone());
            }
            let facts = facts! { path = &swap_path, to = &final_path };
            broker.record_step_at(&rules::SWAP_RENAMED, Location::whole(&swap_path, 0), facts);
        }
        Ok(())
    }

    /// Returns the smallest offset range that contains every `.swap` segment, or `None` if there is
    /// no such segment.
    fn offsets_covered_by_swaps(
        &self,
        broker: &mut StartupContext<'_>,
        swap_files: &[String],
    ) -> StartupResult<Option<Range<i64>>> {
        let mut covered: Option<Range<i64>> = None;
        for name in swap_files {
            let final_name = name.strip_suffix(layout::SWAP);
            if !final_name.is_some_and(|name| name.ends_with(layout::LOG)) {
                continue;
            }
            let base_offset = self.base_offset_from_name(name)?;
            let path = self.dir.join(name);
            broker.log_line(&server_log::SWAP_FOUND, facts! { path = &path });
            let mut segment = self.open_segment(broker, base_offset, layout::SWAP);
            let next_offset = segment.read_next_offset(broker)?;
            covered = Some(match covered {
                Some(range) => range.start.min(base_offset)..range.end.max(next_offset),
                None => base_offset..next_offset,
            });
        }
        Ok(covered)
    }

    /// Deletes the files that are named after one of `offsets`, except for `.swap` files.
    fn delete_covered_files(&self, broker: &mut StartupContext<'_>, offsets: Range<i64>) {
        for name in broker.disk.names_in(&self.dir) {
            if !name.ends_with(layout::SWAP)
                && let Ok(offset) = layout::offset_from_name(&name)
                && offsets.contains(&offset)
            {
                let path = self.dir.join(&name);
                let facts = facts! { path = &path, from = offsets.start, to = offsets.end };
                self.delete_file(broker, &name, &rules::SWAP_COVERED, facts);
            }
        }
    }

    /// Completes a swap as releases up to 2.8 do: recovers each `.swap` segment like an unflushed
    /// one, and replaces the segments that it covers.
    pub(crate) fn recover_swap_files(
        &mut self,
        broker: &mut StartupContext<'_>,
        swap_files: &[String],
    ) -> StartupResult {
        for name in swap_files {
            let base_offset = self.base_offset_from_name(name)?;
            let mut segment = self.open_segment(broker, base_offset, layout::SWAP);
            let path = segment.path();
            let location = Location::whole(&path, segment.size);
            broker.record_step_at(&rules::SWAP_RECOVERED, location, facts! { path = &path });
            if broker.is_rule_enabled(&rules::SWAP_RECOVERED) {
                self.invalidate_snapshot_list();
                self.recover_segment(broker, &mut segment, EpochRecovery::Skip)?;
            }
            let next_offset = segment.read_next_offset(broker)?;
            let replaced = self.segments_replaced_by_swap(broker, base_offset, next_offset)?;
            self.replace_segments(broker, vec![segment], &replaced);
        }
        Ok(())
    }

    /// Returns the base offsets of the segments that a `.swap` segment with the offsets
    /// `base_offset..next_offset` replaces. Releases that split segments spare one that ends before
    /// the `.swap` segment begins.
    fn segments_replaced_by_swap(
        &mut self,
        broker: &mut StartupContext<'_>,
        base_offset: i64,
        next_offset: i64,
    ) -> StartupResult<Vec<i64>> {
        let mut replaced = if broker.policy.splits_overflowed_segments() {
            Vec::new()
        } else {
            segment_base_offsets_between(&self.segments, base_offset, next_offset.max(base_offset))
        };
        for candidate in self.segment_base_offsets_between(base_offset, next_offset)? {
            if !replaced.contains(&candidate)
                && let Some(segment) = self.segments.get_mut(&candidate)
                && segment.read_next_offset(broker)? > base_offset
            {
                replaced.push(candidate);
            }
        }
        Ok(replaced)
    }

    /// Reproduces `replaceSegments`: the old segments get the `.deleted` suffix, and the new ones
    /// lose their suffix.
    pub fn replace_segments(
        &mut self,
        broker: &mut StartupContext<'_>,
        new: Vec<LogSegment>,
        old: &[i64],
    ) {
        let mut replaced: Vec<LogSegment> = Vec::new();
        for base in old {
            replaced.extend(self.segments.remove(base).map(|old| *old));
        }
        for mut segment in replaced {
            self.mark_segment_deleted(broker, &mut segment, &rules::SEGMENT_REPLACED);
        }
        for mut segment in new {
            segment.change_suffix(broker, "");
            self.segments.insert(segment.base_offset, Box::new(segment));
        }
    }

    /// Gives a segment's files the `.deleted` suffix and records a recovery step. Does nothing if
    /// the simulation has `rule`, the branch of the broker's code that deletes the segment,
    /// disabled.
    pub(crate) fn mark_segment_deleted(
        &self,
        broker: &mut StartupContext<'_>,
        segment: &mut LogSegment,
        rule: &'static Rule,
    ) {
        if !broker.is_rule_enabled(rule) {
            return;
        }
        let path = segment.path();
        let size = segment.size;
        let changes = broker.diagram.diagram_changes_for_deletion(&path);
        segment.change_suffix(broker, layout::DELETED);
        let facts = facts! { path = &path, base = segment.base_offset, bytes = size };
        broker.record_step(rule, Some(Location::whole(&path, size)), facts, changes);
    }
}
