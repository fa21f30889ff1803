//! Indexes a run of ordinary records from its totals, with the result of indexing each record.

use super::lazy_rebuild::{RecordPosition, seconds_since_file_start};
use crate::rocketmq::format::index_file::IndexHeader;
use crate::rocketmq::rules;
use crate::rocketmq::startup::StartupContext;
use crate::rocketmq::startup::record::run_totals::RunTotals;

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
        self.index.counts_only && self.try_count_index_entries(run, start)
    }

    /// Counts the entries of a run that directly follows the last indexed record. Returns false,
    /// and changes nothing, if it does not or if its entries need more than counting.
    fn try_count_index_entries(&mut self, run: &RunTotals, start: RecordPosition) -> bool {
        let indexes_tags = self.rule_applies(&rules::INDEX_TAGS, run.tags > 0);
        let tags = if indexes_tags { run.tags } else { 0 };
        let entries = run.keys.saturating_add(tags);
        let Some((file_index, file)) = self.index.files.iter_mut().enumerate().next_back() else {
            return false;
        };
        let Some(pending) = &mut file.pending_entries else {
            return false;
        };
        let Some(header) = header_after_run(file.header, run, entries) else {
            return false;
        };
        let needs_new_file = header.index_count > self.index.max_index_count;
        if needs_new_file || !pending.try_extend_by_run(run, start, entries) {
            return false;
        }
        file.save_end_before_change(run.log_offsets.start);
        file.header = header;
        self.index.rebuilt_entries = self.index.rebuilt_entries.saturating_add(entries);
        self.dispatched.count_indexed(file_index, entries);
        if indexes_tags {
            self.dispatched
                .count_rule_applications(&rules::INDEX_TAGS, tags);
        }
        true
    }
}

/// Returns `header` after counting the `entries` of `run`. Returns `None` if one of them would be
/// the file's first, would be skipped as a repeat, or would have its time clamped.
fn header_after_run(header: IndexHeader, run: &RunTotals, entries: u64) -> Option<IndexHeader> {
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
    let entries = i32::try_from(entries).ok()?;
    Some(IndexHeader {
        // Entries that are only counted each open a slot.
        hash_slot_count: header.hash_slot_count.wrapping_add(entries),
        index_count: header.index_count.checked_add(entries)?,
        end_phy_offset: run.last_log_offset,
        end_timestamp: run.last_store_ms,
        ..header
    })
}
