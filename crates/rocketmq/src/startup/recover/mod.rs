//! Reproduces `CommitLog#recoverNormally` and `#recoverAbnormally`: scans the commit log,
//! dispatches messages and truncates.
//!
//! After a crash the scan dispatches every message again. After a clean shutdown it dispatches
//! nothing or, since 5.3.2, the messages past the end of the queues. It stops at the first invalid
//! record, even if valid ones follow. That offset is `processOffset`.

mod runs;
mod steps;

use super::common::mapped_file_queue::{MappedFile, WritePositionChange};
use super::common::observations::AffectedMessages;
use super::common::store_log::lines;
use super::key_index::lazy_rebuild::DispatchRecord;
use super::queues::consume_queues::write_position_change;
use super::record::check_message::{InvalidRecord, RecordCheckOptions, RecordCheckResult};
use super::record::dispatch_request::DispatchRequest;
use super::record::entry_digest::QueueEntryDigest;
use super::record::log_scanner::{LogScanner, RecordValidator, record_len};
use super::record::reject::RejectReason;
use super::{
    CONFIRM_OFFSET, MAX_OFFSET, MIN_OFFSET, PROCESS_OFFSET, StartupContext, StartupResult,
};
use crate::format::{layout, message};
use crate::release::{ConfirmOffset, NormalDispatch, TruncationOrder};
use crate::rules;
use std::cell::OnceCell;
use storescope_bytes::decode::num::{long_of, pos_of, u64_of};
use storescope_bytes::store::StorePath;
use storescope_model::Location;
use storescope_model::facts;

/// Whether recovery follows a clean shutdown (`Normal`) or a crash (`Abnormal`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RecoveryMode {
    Normal,
    Abnormal,
}

/// The progress and results of the commit log scan, which later phases and the state dump use.
#[derive(Default)]
pub(crate) struct LogScanState {
    pub mode: Option<RecoveryMode>,
    pub start: usize,
    pub start_matched: bool,
    /// Names of the files that were read, in order.
    pub visited: Vec<String>,
    /// Why the scan ended: `end` at an invalid record, or `over` after the last file.
    pub ended_by: Option<&'static str>,
    pub process_offset: Option<i64>,
    /// The offset at which a controller-mode node truncated the log again when it became master.
    pub master_cut: Option<i64>,
    /// The position in the file at which the parser stopped in the invalid record.
    pub end_buffer_position: Option<u64>,
    /// `maxPhyOffsetOfConsumeQueue`, if the queues had to be truncated.
    pub queues_ahead: Option<i64>,
    /// The result for each scanned file, from which the analysis computes how many bytes are kept.
    pub files: Vec<ScannedFile>,
    /// True once recovery has truncated the log and the queues. A later failure does not undo that.
    pub is_complete: bool,
    /// True if the store has no commit log file.
    pub no_log: bool,
    /// A digest of the queue entries that the valid messages should have, according to the
    /// messages' own offset fields.
    pub to_be_queued: QueueEntryDigest,
    /// Valid messages whose `physicalOffset` field differs from their actual offset.
    pub misplaced: AffectedMessages,
}

impl LogScanState {
    /// Returns the end of the log after startup.
    pub fn end(&self) -> Option<i64> {
        self.master_cut.or(self.process_offset)
    }
}

/// The result of scanning one commit log file.
pub(crate) struct ScannedFile {
    pub path: StorePath,
    /// The file's start offset, parsed from its name.
    pub from: i64,
    /// The length of the valid messages at the start of the file.
    pub valid_len: u64,
    pub messages: u64,
    /// True if the scan of the file ended at the end-of-file filler.
    pub blank: bool,
}

impl ScannedFile {
    /// Describes a file in which no message has been accepted yet.
    fn empty(path: StorePath, from: i64) -> Self {
        Self {
            path,
            from,
            valid_len: 0,
            messages: 0,
            blank: false,
        }
    }

    /// Returns how many of the file's valid bytes are before `log_end`.
    pub fn kept_bytes(&self, log_end: Option<i64>) -> u64 {
        let limit = log_end.map_or(i64::MAX, |end| end.saturating_sub(self.from));
        self.valid_len.min(pos_of(limit))
    }
}

/// The consecutive valid messages that the commit log scan has passed since the last recorded trace
/// step.
#[derive(Default)]
pub(crate) struct ScannedMessagesSinceLastStep {
    pub start_position: u64,
    pub messages: u64,
    pub last_store_timestamp: i64,
}

/// The scan of one commit log file.
struct FileScan<'s> {
    file: &'s MappedFile,
    scanner: LogScanner<'s>,
    options: RecordCheckOptions<'s>,
    /// The position of the next record.
    position: u64,
    scanned: ScannedFile,
    since_last_step: ScannedMessagesSinceLastStep,
}

/// The number of bytes between two progress reports.
const PROGRESS_BYTES: u64 = 8 << 20;
/// The number of bytes that one call of [`LogRecovery::scan_block`] covers.
const BLOCK_BYTES: u64 = 256 << 10;

/// How a file's scan ended.
enum FileScanEnd {
    Blank {
        position: u64,
    },
    Bad {
        position: u64,
        invalid: InvalidRecord,
    },
}

/// Describes an otherwise valid message whose `physicalOffset` field is outside its file.
fn wrong_offset_field(request: &DispatchRequest) -> InvalidRecord {
    InvalidRecord {
        reject: RejectReason::OffsetField {
            stored: request.commit_log_offset,
        },
        stopped_at: request.read,
        size: Some(request.msg_size),
        claimed: request.msg_size,
    }
}

impl StartupContext<'_> {
    /// Recovers the commit log (`CommitLog#recoverNormally`, `#recoverAbnormally`).
    pub(crate) fn recover_commit_log(&mut self, mode: RecoveryMode) -> StartupResult {
        let mut recovery = LogRecovery {
            broker: self,
            mode,
            last_message_start: None,
            last_dispatched_end: None,
        };
        recovery.recover()
    }

    /// Returns the total size of the commit log files before file number `start`.
    pub(crate) fn log_bytes_before_file(&self, start: usize) -> u64 {
        let size = pos_of(i64::from(self.log.file_size));
        u64_of(start).saturating_mul(size)
    }

    /// Reports how much the scan is expected to read: the log from its start file to the end of the
    /// queues. If the queues end elsewhere, the unused space counts too.
    pub(crate) fn begin_scan_progress(&mut self) {
        let files = self.log.files.get(self.scan.start..).unwrap_or_default();
        let file_bytes = self.log_bytes_before_file(files.len());
        let start = files.first().map_or(0, |file| file.from);
        let queued_bytes = pos_of(self.observations.queues_max.saturating_sub(start));
        self.progress.of = match queued_bytes {
            0 => file_bytes,
            _ => queued_bytes.min(file_bytes),
        };
        self.report_progress(0);
    }

    /// Truncates the queues if `ahead`, the highest log offset that any queue reaches, is at or
    /// after `process_offset`.
    pub(super) fn truncate_queues(&mut self, ahead: i64, process_offset: i64) -> StartupResult {
        if !self.rule_applies(&rules::LOGIC_DIRTY, ahead >= process_offset) {
            return Ok(());
        }
        self.scan.queues_ahead = Some(ahead);
        self.store_log.print(
            &lines::QUEUES_AHEAD,
            || facts! { ahead = ahead, offset = process_offset },
        );
        self.record_step_with_dispatch(
            &rules::LOGIC_DIRTY,
            None,
            facts! { maxPhysicOffset = ahead, processOffset = process_offset },
        );
        self.truncate_dirty_logic_files(process_offset)
    }

    /// Truncates the commit log at `process_offset` and deletes the later files.
    pub(super) fn truncate_log(&mut self, process_offset: i64) {
        let old_max = self.log.max_offset();
        self.log.flushed_where = process_offset;
        if self.is_rule_enabled(&rules::LOG_CUT) {
            for rewind in self.log.rewind_write_position_to(process_offset) {
                self.record_log_rewind(rewind);
            }
        }
        if self.is_rule_enabled(&rules::LOG_FILE_BEHIND) {
            for file in self.log.take_files_after(process_offset) {
                self.log_mapped_file_deletion(&file);
                self.delete_mapped_file(
                    &file,
                    &rules::LOG_FILE_BEHIND,
                    facts! { end = process_offset },
                );
            }
        }
        let min = self.log.min_offset();
        let max = self.log.max_offset();
        let changes = [
            self.record_tracked_value_change(&MAX_OFFSET, Some(old_max), Some(max)),
            // The minimum is recorded as unchanged, so that the trace has a value for it.
            self.record_tracked_value_change(&MIN_OFFSET, Some(min), Some(min)),
        ];
        self.dispatched.changes.extend(changes);
    }

    /// Records that truncation moved the write position of a commit log file back.
    fn record_log_rewind(&mut self, rewind: WritePositionChange) {
        let Some(file) = self.log.files.get(rewind.at) else {
            return;
        };
        let path = self.disk.path(file.file);
        let from = pos_of(i64::from(rewind.from));
        let to = pos_of(i64::from(rewind.to));
        let bytes = from.saturating_sub(to);
        let change = write_position_change(file, rewind.from, rewind.to);
        self.record_step(
            &rules::LOG_CUT,
            Some(Location::before(&path, to, bytes)),
            facts! { path = &path, from = from, to = to, bytes = bytes },
            vec![change],
        );
    }
}

/// The scan and truncation of the commit log. Later phases see only its [`LogScanState`].
struct LogRecovery<'b, 's> {
    broker: &'b mut StartupContext<'s>,
    mode: RecoveryMode,
    /// The start offset of the last valid message.
    last_message_start: Option<i64>,
    /// The end (`physicalOffset` plus size) of the last message that crash recovery dispatched. The
    /// scan may accept later messages without dispatching them, if they are past `confirmOffset`.
    last_dispatched_end: Option<i64>,
}

impl LogRecovery<'_, '_> {
    fn recover(&mut self) -> StartupResult {
        self.broker.scan.mode = Some(self.mode);
        self.print_max_recovery_files();
        if self.broker.log.files.is_empty() {
            return self.recover_without_log();
        }
        let start = self.broker.choose_start_file(self.mode)?;
        if self.mode == RecoveryMode::Normal {
            self.broker.rewind_dispatch_for_rocksdb_copy();
        }
        let process_offset = self.scan_log(start)?;
        self.finish_scan(process_offset)
    }

    /// Handles a store without a commit log. The queues are normally deleted, and the index files
    /// remain with dangling entries.
    fn recover_without_log(&mut self) -> StartupResult {
        self.broker.scan.no_log = true;
        if self.broker.rule_applies(
            &rules::NO_LOG_QUEUES_KEPT,
            self.mode == RecoveryMode::Normal,
        ) {
            let place = Some(Location::missing(&layout::commit_log_dir()));
            let facts = facts! { queues = self.broker.queues.len() };
            self.broker
                .record_decision(&rules::NO_LOG_QUEUES_KEPT, place, facts);
        } else if self.broker.is_rule_enabled(&rules::NO_LOG) {
            self.broker.destroy_logics();
        }
        self.broker.scan.process_offset = Some(0);
        self.broker.log.flushed_where = 0;
        Ok(())
    }

    /// Scans from the start file and returns the offset at which the valid messages end.
    fn scan_log(&mut self, start_file_index: usize) -> StartupResult<i64> {
        self.broker.scan.start = start_file_index;
        self.broker.begin_scan_progress();
        let mut file_index = start_file_index;
        let mut process_offset = 0;
        while let Some(file) = self.broker.log.files.get(file_index).cloned() {
            self.broker.scan.visited.push(file.name.clone());
            let (valid_len, end) = self.scan_file(&file)?;
            process_offset = file.from.wrapping_add(long_of(valid_len));
            let padding_position = match end {
                FileScanEnd::Blank { position } => position,
                FileScanEnd::Bad { position, invalid } => {
                    self.end_scan_at_invalid_record(&file, position, &invalid)?;
                    break;
                }
            };
            file_index = file_index.saturating_add(1);
            match self.broker.log.files.get(file_index).cloned() {
                Some(next_file) if self.broker.is_rule_enabled(&rules::SCAN_NEXT_FILE) => {
                    self.broker
                        .log_line_with_file_path(&lines::NEXT_FILE, &next_file);
                    self.broker.record_end_padding_step(
                        &rules::SCAN_NEXT_FILE,
                        &file,
                        padding_position,
                    );
                }
                // If a test has disabled the move to the next file, this file counts as the last.
                Some(_) | None => {
                    self.end_scan_after_last_file(&file, padding_position);
                    break;
                }
            }
        }
        Ok(process_offset)
    }

    /// Ends the scan at the invalid record at `position`, or fails if reading it ends the process.
    fn end_scan_at_invalid_record(
        &mut self,
        file: &MappedFile,
        position: u64,
        invalid: &InvalidRecord,
    ) -> StartupResult {
        if let Some(error) = self.refuse_if_out_of_memory(file, position, invalid) {
            return Err(error);
        }
        self.record_scan_stop(file, position, invalid);
        self.broker.scan.end_buffer_position =
            Some(position.saturating_add(u64_of(invalid.stopped_at)));
        self.broker.scan.ended_by = self
            .broker
            .is_rule_enabled(&rules::SCAN_END)
            .then_some("end");
        Ok(())
    }

    /// Ends the scan at the end-of-file padding of the last file.
    fn end_scan_after_last_file(&mut self, file: &MappedFile, position: u64) {
        let is_over = self.broker.is_rule_enabled(&rules::SCAN_OVER);
        self.broker.scan.ended_by = Some(if is_over { "over" } else { "end" });
        let line = match self.mode {
            RecoveryMode::Normal => &lines::OVER_NORMALLY,
            RecoveryMode::Abnormal => &lines::OVER_ABNORMALLY,
        };
        self.broker.log_line_with_file_path(line, file);
        self.broker
            .record_end_padding_step(&rules::SCAN_OVER, file, position);
    }

    /// Scans one file. Returns the length of its leading valid messages and what follows them.
    fn scan_file(&mut self, file: &MappedFile) -> StartupResult<(u64, FileScanEnd)> {
        let log_path = self.broker.disk.path(file.file);
        let Some(content) = self.broker.store.get(&log_path).cloned() else {
            // A file that is not in the input has no messages.
            return Ok((0, FileScanEnd::Blank { position: 0 }));
        };
        let size = content.size();
        let validator = RecordValidator {
            dup_info: self.broker.settings.duplication_enable,
            ..self
                .broker
                .new_record_validator(self.broker.settings.check_crc_on_recover)
        };
        let mut scan = FileScan {
            file,
            scanner: LogScanner::new(&*content, 0..size),
            options: validator.options(),
            position: 0,
            scanned: ScannedFile::empty(log_path, file.from),
            since_last_step: ScannedMessagesSinceLastStep::default(),
        };
        let mut reported_bytes = 0u64;
        let end = loop {
            if let Some(end) = self.scan_block(&mut scan)? {
                break end;
            }
            let unreported_bytes = scan.position.saturating_sub(reported_bytes);
            if unreported_bytes >= PROGRESS_BYTES {
                self.broker.report_progress(unreported_bytes);
                reported_bytes = scan.position;
            }
        };
        let valid_len = scan.scanned.valid_len;
        self.record_scanned_messages_step(file, &mut scan.since_last_step, valid_len);
        scan.scanned.blank = matches!(end, FileScanEnd::Blank { .. });
        self.broker.scan.files.push(scan.scanned);
        self.broker
            .report_progress(size.saturating_sub(reported_bytes));
        Ok((valid_len, end))
    }

    /// Accepts the valid records of the next block, and returns why the scan of the file ends, if
    /// it does. This is a separate function because browsers switch to optimised WebAssembly code
    /// only at a function's next call, never inside a running loop.
    #[inline(never)]
    fn scan_block(&mut self, scan: &mut FileScan<'_>) -> StartupResult<Option<FileScanEnd>> {
        let file = scan.file;
        let block_end = scan.position.saturating_add(BLOCK_BYTES);
        while scan.position < block_end {
            let position = scan.position;
            let log_offset = file.from.wrapping_add(long_of(position));
            // An earlier scan of this file may have left totals that stand in for many records.
            if let Some(run) = scan.scanner.summaries.run_at(position, log_offset)
                && self.try_accept_run(scan, &run)
            {
                continue;
            }
            // The broker's copy buffer may have grown for the previous record.
            scan.options.buffer = self.broker.copy_buffer;
            let (result, texts) = scan
                .scanner
                .check_at(position, &scan.options)
                .map_err(|error| error.in_file(scan.scanned.path.as_str()))?;
            let request = match result {
                RecordCheckResult::Message(ref request) => request,
                RecordCheckResult::Blank => return Ok(Some(FileScanEnd::Blank { position })),
                RecordCheckResult::Bad(invalid) => {
                    return Ok(Some(FileScanEnd::Bad { position, invalid }));
                }
            };
            if self.has_offset_outside_file(file, request) {
                let invalid = wrong_offset_field(request);
                return Ok(Some(FileScanEnd::Bad { position, invalid }));
            }
            self.last_message_start = Some(log_offset);
            scan.scanned.messages = scan.scanned.messages.saturating_add(1);
            let record = DispatchRecord {
                request,
                texts,
                log_file: file.file,
                position,
                splits_values: scan.options.splits_values,
                parsed_properties: OnceCell::new(),
            };
            self.broker.copy_buffer.grow_for(request.msg_size);
            self.count_format_features(request);
            self.dispatch_scanned_message_if_needed(&record)?;
            self.record_valid_message(file, &mut scan.since_last_step, &record);
            scan.position = position.saturating_add(record_len(request.msg_size));
            // Tests disable the rule `SCAN_ACCEPTED` to see its effect. No message then counts
            // towards the valid length of the file.
            if self.broker.is_rule_enabled(&rules::SCAN_ACCEPTED) {
                scan.scanned.valid_len = scan.position;
            }
        }
        Ok(None)
    }

    /// Dispatches a valid message if the recovery mode requires that: after a clean shutdown only
    /// past the end of the queues, and after a crash unless it is unconfirmed.
    fn dispatch_scanned_message_if_needed(&mut self, record: &DispatchRecord<'_>) -> StartupResult {
        let request = record.request;
        match self.mode {
            RecoveryMode::Normal => {
                if !self.is_past_queue_end(request.commit_log_offset) {
                    return Ok(());
                }
                self.broker
                    .dispatched
                    .count_rule_application(&rules::SCAN_BEHIND_QUEUES);
            }
            RecoveryMode::Abnormal => {
                if let Some(rule) = self.rule_blocking_dispatch(request) {
                    self.broker.dispatched.count_rule_application(rule);
                    return Ok(());
                }
                self.last_dispatched_end = Some(request.end_offset());
            }
        }
        self.broker.dispatch(record)
    }

    /// Counts the features of a message that old releases cannot read.
    #[inline]
    fn count_format_features(&mut self, request: &DispatchRequest) {
        if message::has_v6_host(request.sys_flag) {
            self.broker
                .dispatched
                .count_rule_application(&rules::CHECK_V6_HOSTS);
        }
        if request.version == message::MessageVersion::V2 {
            self.broker
                .dispatched
                .count_rule_application(&rules::CHECK_TOPIC_OF_TWO_BYTES);
        }
    }

    /// Returns true if a message starts after the highest log offset that any queue reaches, so
    /// that recovery after a clean shutdown dispatches it. The first undispatched message starts
    /// exactly at that offset. The broker compares with `>`, so it skips that message permanently.
    fn is_past_queue_end(&self, log_offset: i64) -> bool {
        let dispatches_past_queues = self.broker.settings.release.policy().normal_dispatch
            == NormalDispatch::BehindQueues
            && self.broker.is_rule_enabled(&rules::SCAN_BEHIND_QUEUES);
        dispatches_past_queues && log_offset > self.broker.observations.dispatch_from
    }

    /// Returns the recovery rule that holds a message back from dispatch because it is past
    /// `confirmOffset`, if any. That offset applies only with `duplicationEnable`, or in controller
    /// mode before a role is assigned.
    fn rule_blocking_dispatch(
        &self,
        request: &DispatchRequest,
    ) -> Option<&'static storescope_model::Rule> {
        if !self.broker.settings.duplication_enable && !self.broker.settings.waits_for_role() {
            return None;
        }
        let starts_unconfirmed = request.commit_log_offset >= self.broker.confirm_offset;
        if self
            .broker
            .rule_applies(&rules::SCAN_DUPLICATION, starts_unconfirmed)
        {
            return Some(&rules::SCAN_DUPLICATION);
        }
        let ends_unconfirmed = request.end_offset() > self.broker.confirm_offset;
        self.broker
            .rule_applies(&rules::SCAN_UNCONFIRMED, ends_unconfirmed)
            .then_some(&rules::SCAN_UNCONFIRMED)
    }

    /// Returns true if crash recovery rejects a message because its `physicalOffset` field is
    /// outside its file. Only 5.5 with `checkCommitLogOffsetOnRecover` makes this check.
    fn has_offset_outside_file(&self, file: &MappedFile, request: &DispatchRequest) -> bool {
        let offset = request.commit_log_offset;
        let end = file.from.wrapping_add(i64::from(self.broker.log.file_size));
        self.mode == RecoveryMode::Abnormal
            && self.broker.settings.check_commit_log_offset_on_recover
            && self.broker.rule_applies(
                &rules::CHECK_OFFSET_FIELD,
                offset < file.from || offset > end,
            )
    }

    /// Records where the scan ended, sets `confirmOffset`, and truncates the store there.
    fn finish_scan(&mut self, process_offset: i64) -> StartupResult {
        let process_offset = if self.broker.is_rule_enabled(&rules::PROCESS_OFFSET) {
            process_offset
        } else {
            0
        };
        self.broker.scan.process_offset = Some(process_offset);
        let change =
            self.broker
                .record_tracked_value_change(&PROCESS_OFFSET, None, Some(process_offset));
        self.broker.record_step_with_changes(
            &rules::PROCESS_OFFSET,
            None,
            facts! { offset = process_offset },
            vec![change],
        );
        if self.broker.settings.waits_for_role() {
            self.clamp_confirm_offset(process_offset);
        } else {
            self.set_confirm_offset_after_scan();
        }
        if self.mode == RecoveryMode::Abnormal {
            self.print_queue_flush_warnings();
        }
        self.truncate_log_and_queues(process_offset)
    }

    /// Truncates the log at `process_offset`, and the queues that point at or after it, in the
    /// order that the release uses.
    fn truncate_log_and_queues(&mut self, process_offset: i64) -> StartupResult {
        match self.broker.settings.release.policy().truncation {
            TruncationOrder::LogThenQueues => {
                self.broker.truncate_log(process_offset);
                self.broker
                    .truncate_queues(self.broker.observations.queues_max, process_offset)
            }
            TruncationOrder::QueuesThenLog => {
                self.broker
                    .truncate_queues(self.broker.observations.queues_max, process_offset)?;
                self.broker.truncate_log(process_offset);
                Ok(())
            }
            TruncationOrder::QueuesMeasuredAgainThenLog if self.broker.rocksdb.is_some() => {
                self.broker.truncate_rocksdb_queues(process_offset)?;
                self.broker.truncate_log(process_offset);
                Ok(())
            }
            TruncationOrder::QueuesMeasuredAgainThenLog => {
                self.broker
                    .truncate_queues(self.broker.queues.max_physic_offset(), process_offset)?;
                self.broker.truncate_rocksdb_copy(process_offset)?;
                self.broker.truncate_log(process_offset);
                Ok(())
            }
        }
    }

    /// Sets `confirmOffset` to the *start* of the last valid message (`setConfirmOffset`). If the
    /// scan found no valid message, the offset is the end of the log before truncation. Since
    /// 5.1.1, crash recovery uses the start of the first scanned file instead.
    fn set_confirm_offset_after_scan(&mut self) {
        if !self.broker.is_rule_enabled(&rules::CONFIRM_LAST) {
            return;
        }
        let none_found = match (
            self.mode,
            self.broker.settings.release.policy().confirm_offset,
        ) {
            (RecoveryMode::Abnormal, ConfirmOffset::LastMessageOrStart) => self
                .broker
                .log
                .files
                .get(self.broker.scan.start)
                .map_or(0, |file| file.from),
            _ => self.broker.confirm_offset(),
        };
        let from = self.broker.confirm_offset;
        let to = self.last_message_start.unwrap_or(none_found);
        self.broker.set_confirm_offset(to);
        let change = self
            .broker
            .record_tracked_value_change(&CONFIRM_OFFSET, Some(from), Some(to));
        self.broker.record_step(
            &rules::CONFIRM_LAST,
            None,
            facts! { offset = to },
            vec![change],
        );
    }

    /// Clamps the checkpoint's `confirmOffset` to the log, in controller mode. After a crash the
    /// upper bound is the end of the last dispatched message.
    fn clamp_confirm_offset(&mut self, process_offset: i64) {
        let scanned_from = self.broker.log.files.get(self.broker.scan.start);
        let limit = match self.mode {
            RecoveryMode::Normal => process_offset,
            RecoveryMode::Abnormal => {
                let start = scanned_from.map_or(0, |file| file.from);
                self.last_dispatched_end.unwrap_or(start)
            }
        };
        let (min, from) = (self.broker.log.min_offset(), self.broker.confirm_offset);
        let to = if from < min { min } else { from.min(limit) };
        if !self
            .broker
            .rule_applies(&rules::CONFIRM_BOUNDED, from != to)
        {
            return;
        }
        self.broker.set_confirm_offset(to);
        let change = self
            .broker
            .record_tracked_value_change(&CONFIRM_OFFSET, Some(from), Some(to));
        let facts = facts! { from = from, offset = to };
        self.broker
            .record_step(&rules::CONFIRM_BOUNDED, None, facts, vec![change]);
    }

    /// Fails startup if the record's size causes an `OutOfMemoryError`. The broker catches only
    /// exceptions, so the process exits.
    fn refuse_if_out_of_memory(
        &mut self,
        file: &MappedFile,
        at: u64,
        bad: &InvalidRecord,
    ) -> Option<super::StartupError> {
        let RejectReason::HugeSize { stored } = bad.reject else {
            return None;
        };
        let path = self.broker.disk.path(file.file);
        Some(self.broker.record_startup_failure(
            &rules::CHECK_HUGE_SIZE,
            Some(Location::before(&path, at, 4)),
            facts! {
                stored = stored,
                offset = file.from.wrapping_add(long_of(at)),
                path = &path,
                position = at,
            },
        ))
    }
}
