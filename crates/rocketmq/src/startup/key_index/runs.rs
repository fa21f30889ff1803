//! Indexes a run of ordinary records from its totals, with the result of indexing each record.

use super::lazy_rebuild::{RecordPosition, seconds_since_file_start};
use crate::format::index_file::IndexHeader;
use crate::rules;
use crate::startup::StartupContext;
use crate::startup::record::run_totals::RunTotals;
use storescope_bytes::decode::num::{java_int, long_len};

impl StartupContext<'_> {
    /// Indexes `run` and returns true, or changes nothing and returns false.
    pub(crate) fn try_index_run(&mut self, run: &RunTotals, start: RecordPosition) -> bool {
        if self.rule_applies(&rules::INDEX_OFF, !self.settings.message_index_enable) {
            self.dispatched
                .count_rule_applications(&rules::INDEX_OFF, run.messages);
            return true;
        }
        let is_indexed = self.index.files.last().is_some_and(|file| {
            file.header.index_count < self.index.max_index_count
                && run.last_log_offset < file.header.end_phy_offset
        });
        if self.rule_applies(&rules::INDEX_REPEATED, is_indexed) {
            self.dispatched
                .count_rule_applications(&rules::INDEX_REPEATED, run.messages);
            return true;
        }
        self.add_index_entries_of_run(run, start).is_some()
    }

    /// Adds the entries of a run to the last index file. Returns `None`, and changes nothing, if
    /// one of them needs more than to be counted and to occupy its slot.
    fn add_index_entries_of_run(&mut self, run: &RunTotals, start: RecordPosition) -> Option<()> {
        let with_tags = self.rule_applies(&rules::INDEX_TAGS, run.tags() > 0);
        let slot_count = self.index.slots();
        let (file_index, file) = self.index.files.iter_mut().enumerate().next_back()?;
        let pending = file.pending_entries.as_mut()?;
        let mut header = header_after_run(file.header, run, with_tags)?;
        // Even a record without keys gives a full file its successor.
        if header.index_count >= self.index.max_index_count || file.end_at_last_step.is_none() {
            return None;
        }
        if !self.index.counts_only {
            // The slots of an input file can be damaged.
            if self.disk.size_before(file.file).is_some() {
                return None;
            }
            let hashes = run.index_hashes(with_tags)?;
            let opened = java_int(long_len(
                pending.slots.occupy_in_new_file(&hashes, slot_count),
            ));
            if self.settings.release.policy().counts_slots {
                header.hash_slot_count = file.header.hash_slot_count.wrapping_add(opened);
            }
        }
        pending.add_run(run, start, with_tags);
        file.header = header;
        let entries = run.index_entries(with_tags).digest.count;
        self.index.rebuilt_entries = self.index.rebuilt_entries.saturating_add(entries);
        self.dispatched.count_indexed(file_index, entries);
        if with_tags {
            self.dispatched
                .count_rule_applications(&rules::INDEX_TAGS, run.tags());
        }
        Some(())
    }
}

/// Returns `header` after counting the entries of `run`. Returns `None` if there are none, or if
/// one would be the file's first, would be skipped as a repeat, or would have its time clamped.
fn header_after_run(header: IndexHeader, run: &RunTotals, with_tags: bool) -> Option<IndexHeader> {
    let is_clamped = |store_ms| {
        let (seconds, clamped_seconds) = seconds_since_file_start(&header, store_ms);
        seconds != clamped_seconds
    };
    if header.index_count <= 1
        || run.log_offsets.start < header.end_phy_offset
        || is_clamped(run.first_store_ms)
        || is_clamped(run.last_store_ms)
    {
        return None;
    }
    let totals = run.index_entries(with_tags);
    let entries = i32::try_from(totals.digest.count).ok()?;
    let (end_phy_offset, end_timestamp) = totals.last_message?;
    Some(IndexHeader {
        // Entries that are only counted each open a slot.
        hash_slot_count: header.hash_slot_count.wrapping_add(entries),
        index_count: header.index_count.checked_add(entries)?,
        end_phy_offset,
        end_timestamp,
        ..header
    })
}
