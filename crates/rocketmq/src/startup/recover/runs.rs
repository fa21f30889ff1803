//! Passes a run of ordinary records at once, where scanning them would only advance counters.
//!
//! The result is exactly that of the scan. A run in which anything else happens (a new queue entry,
//! file, trace step or log line) is declined before any change, and scanned record by record.

use super::{FileScan, LogRecovery, RecoveryMode};
use crate::rules;
use crate::startup::common::store_log::lines;
use crate::startup::key_index::lazy_rebuild::RecordPosition;
use crate::startup::record::run_totals::{QueueTotals, RunTotals};
use crate::startup::record::summaries::STEP_BYTES;

impl LogRecovery<'_, '_> {
    /// Moves `scan` past `run` and returns true, or changes nothing and returns false.
    pub(super) fn try_accept_run(&mut self, scan: &mut FileScan<'_>, run: &RunTotals) -> bool {
        let end = scan.position.saturating_add(run.record_bytes());
        let step = &mut scan.since_last_step;
        // The last message of a step records it, and the first may add a file's time sample, so
        // neither can be part of a run.
        let is_inside_step =
            step.messages > 0 && end.saturating_sub(step.start_position) < STEP_BYTES;
        if !is_inside_step || self.examines_each_record(scan.options.property_crc) {
            return false;
        }
        let start = RecordPosition {
            log_file: scan.file.file,
            position: scan.position,
        };
        let has_delay_levels = scan.options.delays.max_level() > 0;
        // This check comes last, because it changes the state if it succeeds. After a clean
        // shutdown, messages up to the end of the queues need no dispatch.
        let is_dispatch_done = match self.mode {
            RecoveryMode::Normal => !self.is_past_queue_end(run.last_log_offset),
            RecoveryMode::Abnormal => self.try_dispatch_queued_run(run, start, has_delay_levels),
        };
        if !is_dispatch_done {
            return false;
        }
        self.last_message_start = Some(run.last_log_offset);
        self.broker.scan.to_be_queued.merge(run.queue_entries);
        self.broker.copy_buffer.grow_for(run.largest_record);
        step.messages = step.messages.saturating_add(run.messages);
        step.last_store_timestamp = run.last_store_ms;
        scan.scanned.messages = scan.scanned.messages.saturating_add(run.messages);
        scan.scanned.valid_len = end;
        scan.position = end;
        true
    }

    /// Returns true if this startup needs more of a record than totals hold.
    fn examines_each_record(&self, checks_property_crc: bool) -> bool {
        checks_property_crc
            || self.broker.settings.duplication_enable
            || self.broker.settings.check_commit_log_offset_on_recover
            || self.broker.settings.without_rule.is_some()
            || self.broker.playback.is_some()
    }

    /// Dispatches a run whose messages are all in their queues and returns true, or changes nothing
    /// and returns false.
    fn try_dispatch_queued_run(
        &mut self,
        run: &RunTotals,
        start: RecordPosition,
        has_delay_levels: bool,
    ) -> bool {
        let is_confirmed = !self.broker.settings.waits_for_role()
            || run.log_offsets.end <= self.broker.confirm_offset;
        let only_counts_repeats = is_confirmed
            && self.has_only_plain_queues()
            && self.broker.store_log.only_counts(&lines::REPEATED)
            && run.queues.iter().all(|queue| self.is_already_queued(queue));
        if !only_counts_repeats || !self.broker.try_index_run(run, start) {
            return false;
        }
        let due_time = &rules::DISPATCH_DELIVER_TIME;
        if self
            .broker
            .rule_applies(due_time, has_delay_levels && run.delayed > 0)
        {
            self.broker
                .dispatched
                .count_rule_applications(due_time, run.delayed);
        }
        self.last_dispatched_end = Some(run.log_offsets.end);
        let offsets = run.log_offsets.start..=run.last_log_offset;
        self.broker
            .observations
            .dispatched
            .count_many(run.messages, offsets);
        self.broker
            .dispatched
            .count_rule_applications(&rules::DISPATCH_REPEATED, run.messages);
        self.broker
            .store_log
            .count_repeats(&lines::REPEATED, run.messages);
        self.broker.note_queued_store_time(run.last_store_ms);
        true
    }

    /// Returns true if all queues are writable files without an extension.
    fn has_only_plain_queues(&self) -> bool {
        !self.broker.queues.has_failed
            && self.broker.rocksdb.is_none()
            && self.broker.rocksdb_copy.is_none()
            && self.broker.special_queues.is_empty()
            && !self.broker.settings.consume_queue_ext
    }

    fn is_already_queued(&self, messages: &QueueTotals) -> bool {
        let needed = self.broker.max_physic_offset_for(messages.last.entry);
        let index = self.broker.queues.find(&messages.topic, messages.id);
        let queue = index.and_then(|index| self.broker.queues.get(index));
        let reaches_last = queue.is_some_and(|queue| needed <= queue.max_physic_offset);
        self.broker
            .rule_applies(&rules::DISPATCH_REPEATED, reaches_last)
    }
}
