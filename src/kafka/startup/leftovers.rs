//! Handles the files that an interrupted deletion, compaction or split leaves in a partition
//! folder: `.deleted`, `.cleaned` and `.swap`.

use super::load_log::LogLoader;
use super::segment::{LogSegment, segment_base_offsets_between};
use super::server_log;
use super::{StartupContext, StartupResult};
use crate::facts;
use crate::kafka::format::layout;
use crate::kafka::release::{IndexMmapTiming, SwapFileHandling};
use crate::kafka::rules;
use crate::recovery::{Fact, Location, Rule};

impl LogLoader {
    /// Reproduces `removeTempFilesAndCollectSwapFiles`: deletes `.deleted` and `.cleaned` files,
    /// and the `.swap` files of an incomplete split. Returns the remaining `.swap` files.
    pub(crate) fn remove_temp_files(
        &self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<Vec<String>> {
        let mut cleaned: Vec<String> = Vec::new();
        let mut swaps: Vec<String> = Vec::new();
        let mut least_cleaned = i64::MAX;
        for name in broker.disk.names_in(&self.dir) {
            let path = self.dir.join(&name);
            // KRaft snapshots are left to the Raft log, which knows whether they are still needed.
            let is_snapshot = layout::split_raft_snapshot_extension(&name).is_some();
            if broker.rule_applies(&rules::RAFT_OPENED, is_snapshot) {
                continue;
            }
            if name.ends_with(layout::DELETED) {
                let facts = facts! { path = &path };
                self.delete_file(broker, &name, &rules::FILE_DELETED, facts);
            } else if name.ends_with(layout::CLEANED) && !broker.policy.splits_overflowed_segments()
            {
                let facts = facts! { path = &path };
                self.delete_file(broker, &name, &rules::FILE_CLEANED, facts);
            } else if name.ends_with(layout::CLEANED) {
                least_cleaned = least_cleaned.min(self.base_offset_from_name(&name)?);
                cleaned.push(name);
            } else if let Some(plain) = name.strip_suffix(layout::SWAP) {
                let is_plain_index = layout::is_index_file_name(plain)
                    && broker.policy.indexes == IndexMmapTiming::AtOnceOrRebuilt;
                if broker.policy.swap == SwapFileHandling::Renamed {
                    swaps.push(name);
                } else if is_plain_index {
                    let facts = facts! { path = &path };
                    self.delete_file(broker, &name, &rules::SWAP_INDEX_DELETED, facts);
                } else if layout::is_index_file_name(plain) || plain.ends_with(layout::LOG) {
                    broker.log_line(&server_log::SWAP_FOUND, facts! { path = &path });
                    self.delete_swap_segment_indexes(broker, plain, "")?;
                    if plain.ends_with(layout::LOG) {
                        swaps.push(name);
                    }
                }
            }
        }
        let mut valid = Vec::new();
        for name in swaps {
            let is_part_of_split = self.base_offset_from_name(&name)? >= least_cleaned;
            if broker.rule_applies(&rules::SWAP_INVALID, is_part_of_split) {
                if broker.policy.swap == SwapFileHandling::Recovered {
                    let plain = name.strip_suffix(layout::SWAP).unwrap_or(&name).to_owned();
                    self.delete_swap_segment_indexes(broker, &plain, layout::SWAP)?;
                }
                let path = self.dir.join(&name);
                let facts = facts! { path = &path, cleaned = least_cleaned };
                self.delete_file(broker, &name, &rules::SWAP_INVALID, facts);
            } else {
                valid.push(name);
            }
        }
        for name in cleaned {
            let path = self.dir.join(&name);
            let facts = facts! { path = &path };
            self.delete_file(broker, &name, &rules::FILE_CLEANED, facts);
        }
        Ok(valid)
    }

    /// Deletes the indexes of a `.swap` segment. Releases up to 2.8 rebuild them.
    fn delete_swap_segment_indexes(
        &self,
        broker: &mut StartupContext<'_>,
        of: &str,
        suffix: &str,
    ) -> StartupResult {
        let base = self.base_offset_from_name(of)?;
        let facts = facts! { path = &self.dir.join(of), suffix = Fact::word(suffix.to_owned()) };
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
        swaps: &[String],
    ) -> StartupResult {
        let mut covered: Option<(i64, i64)> = None;
        for name in swaps {
            if name
                .strip_suffix(layout::SWAP)
                .is_some_and(|plain| plain.ends_with(layout::LOG))
            {
                let base = self.base_offset_from_name(name)?;
                broker.log_line(
                    &server_log::SWAP_FOUND,
                    facts! { path = &self.dir.join(name) },
                );
                let mut segment = self.open_segment(broker, base, layout::SWAP);
                let next = segment.read_next_offset(broker)?;
                let (from, to) = covered.unwrap_or((base, next));
                covered = Some((from.min(base), to.max(next)));
            }
        }
        if let Some((from, to)) = covered {
            for name in broker.disk.names_in(&self.dir) {
                if name.ends_with(layout::SWAP) {
                    continue;
                }
                if let Ok(offset) = layout::offset_from_name(&name)
                    && (from..to).contains(&offset)
                {
                    let path = self.dir.join(&name);
                    let facts = facts! { path = &path, from = from, to = to };
                    self.delete_file(broker, &name, &rules::SWAP_COVERED, facts);
                }
            }
        }
        for name in broker.disk.names_in(&self.dir) {
            if let Some(plain) = name.strip_suffix(layout::SWAP)
                && broker.is_rule_enabled(&rules::SWAP_RENAMED)
            {
                let (from, to) = (self.dir.join(&name), self.dir.join(plain));
                if let Some(file) = broker.disk.find(&from) {
                    broker.rename_file(file, to.clone());
                }
                let facts = facts! { path = &from, to = &to };
                broker.record_step(
                    &rules::SWAP_RENAMED,
                    Some(Location::whole(&from, 0)),
                    facts,
                    Vec::new(),
                );
            }
        }
        Ok(())
    }

    /// Completes a swap as releases up to 2.8 do: recovers each `.swap` segment like an unflushed
    /// one, and replaces the segments that it covers.
    pub(crate) fn recover_swap_files(
        &mut self,
        broker: &mut StartupContext<'_>,
        swaps: &[String],
    ) -> StartupResult {
        for name in swaps {
            let base = self.base_offset_from_name(name)?;
            let mut segment = self.open_segment(broker, base, layout::SWAP);
            let path = segment.path();
            let facts = facts! { path = &path };
            broker.record_step(
                &rules::SWAP_RECOVERED,
                Some(Location::whole(&path, segment.size)),
                facts,
                Vec::new(),
            );
            if broker.is_rule_enabled(&rules::SWAP_RECOVERED) {
                self.invalidate_snapshot_list();
                self.recover_segment(broker, &mut segment, false)?;
            }
            let next = segment.read_next_offset(broker)?;
            let mut old = Vec::new();
            if !broker.policy.splits_overflowed_segments() {
                old = segment_base_offsets_between(&self.segments, base, next.max(base));
            }
            for covered in self.segment_base_offsets_between(base, next)? {
                if old.contains(&covered) {
                    continue;
                }
                if let Some(segment) = self.segments.get_mut(&covered)
                    && segment.read_next_offset(broker)? > base
                {
                    old.push(covered);
                }
            }
            self.replace_segments(broker, vec![segment], &old);
        }
        Ok(())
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
        let changes = broker.map.diagram_changes_for_deletion(&path);
        segment.change_suffix(broker, layout::DELETED);
        let facts = facts! { path = &path, base = segment.base_offset, bytes = size };
        broker.record_step(rule, Some(Location::whole(&path, size)), facts, changes);
    }
}
