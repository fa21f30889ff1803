//! Recovers the consume queues over a DLedger log and dispatches its committed entries.
//!
//! This reproduces `DLedgerCommitLog#recoverNormally`, `#recoverAbnormally` and
//! `DLedgerRoleChangeHandler`. It assumes that this node is elected leader and that a majority has
//! all its entries. A follower, which first aligns its log with the leader's, is not simulated.

use super::{DLedgerRecovery, DLedgerState, NO_ENTRY};
use crate::format::dledger::{self, BODY_AT};
use crate::format::message::{self, MessageVersion};
use crate::ids;
use crate::release::{CrashRecoveryScanStart, ReputStart, TruncationOrder};
use crate::rules;
use crate::startup::common::mapped_file_queue::MappedFile;
use crate::startup::record::check_message::{RecordCheckOptions, RecordCheckResult};
use crate::startup::record::log_scanner::read_and_check;
use crate::startup::record::reject::RejectReason;
use crate::startup::recover::RecoveryMode;
use crate::startup::reput::Dispatcher;
use crate::startup::{
    REPUT_FROM_OFFSET, StartupContext, StartupError, StartupResult, log_location,
};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of, u64_of, usize_of};
use storescope_bytes::store::{ReadAt, ReadWindow};
use storescope_model::facts;
use storescope_model::{Finding, Location, Phase, Severity};

use std::ops::Range;

/// Whether the validation of a message reads its body (`readBody`).
#[derive(Clone, Copy, PartialEq, Eq)]
enum BodyCheck {
    Read,
    /// Also requires the `DUP_INFO` property (`checkDupInfo`).
    ReadAndRequireDupInfo,
    Skip,
}

/// The checked record of a DLedger entry.
struct CheckedRecord<'w> {
    /// The position of the record in its file, after the entry header.
    position: u64,
    result: RecordCheckResult,
    /// The bytes to which the ranges of a message's request refer.
    bytes: &'w [u8],
}

/// Returns the position of the record in the entry at the start of `within`, or `None` at DLedger's
/// end-of-file padding. A plain commit log record has no entry header.
#[inline]
fn find_message_position(
    window: &mut ReadWindow<'_>,
    within: &Range<u64>,
) -> StartupResult<Option<u64>> {
    let Range { start, end } = *within;
    let front = window.bytes_at(start, usize_of(message::FRAME_LEN))?;
    let mut cursor = Cursor::new(front, end.saturating_sub(start));
    Ok(match message::parse_size_and_magic(&mut cursor, &mut ()) {
        Ok(frame) if MessageVersion::is_message(frame.magic) => Some(start),
        Ok(frame) if frame.magic == message::BLANK_MAGIC => Some(start),
        // DLedger's magic is where a plain record has its size.
        Ok(frame) if frame.total_size == dledger::FILLER_MAGIC => None,
        _ => Some(start.saturating_add(BODY_AT).min(end)),
    })
}

impl StartupContext<'_> {
    /// Truncates the queues to the recovered DLedger log. After a crash, 5.2 and later first
    /// dispatch the log again.
    pub(super) fn reconcile_queues_with_dledger(&mut self, mode: RecoveryMode) -> StartupResult {
        if !self.rule_applies(&rules::DLEDGER_AGAIN, mode == RecoveryMode::Abnormal) {
            return self.truncate_queues(self.observations.queues_max, self.log.max_offset());
        }
        // The broker decides by how far the queues reached before it dispatched the log again.
        // Since 5.5 it takes that offset from the checkpoint.
        let queues_end = if self.is_rule_enabled(&rules::DLEDGER_QUEUES_LEFT) {
            self.checkpoint.logics_physical_offset
        } else {
            self.observations.queues_max
        };
        let log_end = self.redispatch_dledger()?;
        let facts = facts! { offset = log_end, max = self.log.max_offset(), ahead = queues_end };
        if self.rule_applies(&rules::DLEDGER_QUEUES_LEFT, queues_end < log_end) {
            self.record_decision(&rules::DLEDGER_QUEUES_LEFT, None, facts);
            return Ok(());
        }
        // Some releases measure the queues again, and truncate only if they still reach the log's
        // end.
        let truncation = self.settings.release.policy().truncation;
        let measures_again = truncation == TruncationOrder::QueuesMeasuredAgainThenLog;
        if measures_again && self.queues.max_physic_offset() < log_end {
            return Ok(());
        }
        if self.rule_applies(&rules::DLEDGER_QUEUES_SHORT, queues_end >= log_end) {
            self.record_decision(&rules::DLEDGER_QUEUES_SHORT, None, facts);
            self.truncate_dirty_logic_files(log_end)?;
        }
        Ok(())
    }

    /// Dispatches the DLedger log again after a crash (since 5.2), up to the first invalid message.
    /// Uncommitted entries and entries that recovery has just truncated are dispatched too. Returns
    /// the log's end as the broker computes it: too low by the size of the entry headers in the
    /// last file.
    fn redispatch_dledger(&mut self) -> StartupResult<i64> {
        let files = self.log.files.clone();
        let first_file = self.last_file_covered_by_checkpoint()?.unwrap_or(0);
        let mut log_end = 0;
        for file in files.iter().skip(first_file) {
            let Some(data) = self.store.get(&self.disk.path(file.file)) else {
                break;
            };
            let (message_bytes, last_result) = self.redispatch_dledger_file(file, &**data)?;
            log_end = file.from.wrapping_add(message_bytes);
            // Only end-of-file padding leads on to the next file.
            if last_result != RecordCheckResult::Blank {
                break;
            }
        }
        Ok(log_end)
    }

    /// Dispatches the leading valid messages of one file. Returns their total size without the
    /// entry headers, and the result of checking the record after them.
    ///
    /// 5.2 requires `DUP_INFO` even without `duplicationEnable`. Ordinary messages lack it, so the
    /// first one with any property ends the dispatch.
    fn redispatch_dledger_file(
        &mut self,
        file: &MappedFile,
        data: &dyn ReadAt,
    ) -> StartupResult<(i64, RecordCheckResult)> {
        let mut window = ReadWindow::scan(data);
        let mut position = 0u64;
        let mut messages = 0u64;
        let mut message_bytes = 0i64;
        let body_check = if self.is_rule_enabled(&rules::DLEDGER_DUP_INFO) {
            BodyCheck::ReadAndRequireDupInfo
        } else {
            BodyCheck::Read
        };
        let last_result = loop {
            let checked =
                self.check_dledger_entry(&mut window, position..data.size(), body_check)?;
            let RecordCheckResult::Message(request) = &checked.result else {
                break checked.result;
            };
            let record = self.dispatch_record(request, checked.bytes, file.file, checked.position);
            self.dispatch(&record)?;
            messages = messages.saturating_add(1);
            message_bytes = message_bytes.wrapping_add(request.msg_size.into());
            position = checked.position.saturating_add(u64_of(request.read));
        };
        let location = Location::before(&self.disk.path(file.file), 0, position);
        let facts = facts! { path = &location.file, messages = messages };
        self.record_step_with_dispatch(&rules::DLEDGER_AGAIN, Some(location), facts);
        if let RecordCheckResult::Bad(bad) = &last_result
            && matches!(bad.reject, RejectReason::DupInfo { .. })
        {
            let offset = file.from.wrapping_add(long_of(position));
            let location = log_location(self, offset, 0);
            let facts = facts! { offset = offset };
            self.record_decision(&rules::DLEDGER_DUP_INFO, Some(location), facts);
        }
        Ok((message_bytes, last_result))
    }

    /// Returns the index of the last log file before which everything was dispatched.
    fn last_file_covered_by_checkpoint(&self) -> StartupResult<Option<usize>> {
        for (file_index, file) in self.log.files.iter().enumerate().rev() {
            if self.is_covered_by_checkpoint(file)? {
                return Ok(Some(file_index));
            }
        }
        Ok(None)
    }

    /// Returns true if the checkpoint shows that everything before this file was dispatched
    /// (`isMmapFileMatchedRecover`).
    fn is_covered_by_checkpoint(&self, file: &MappedFile) -> StartupResult<bool> {
        let mut window = ReadWindow::for_point_reads(self.disk.reader(file.file));
        let first = window.bytes_at(BODY_AT, 128)?;
        let field = |at: u64| Cursor::whole(first.get(usize_of(at)..).unwrap_or(&[]));
        let version = MessageVersion::from_magic(field(message::MAGIC_AT).i32().unwrap_or(0));
        let sys_flag = field(message::SYS_FLAG_AT).i32().unwrap_or(0);
        let stored = field(message::store_timestamp_at(sys_flag))
            .i64()
            .unwrap_or(0);
        let offset = field(message::PHYSICAL_OFFSET_AT).i64().unwrap_or(0);
        let checkpointed = &self.checkpoint;
        let is_queued = match self.settings.release.policy().match_test {
            CrashRecoveryScanStart::PhysicalOffset if checkpointed.logics_physical_offset > 0 => {
                offset <= checkpointed.logics_physical_offset
            }
            CrashRecoveryScanStart::PhysicalOffset => stored <= checkpointed.logics_msg_timestamp,
            _ => stored <= checkpointed.min_timestamp(),
        };
        let index_counts = self.settings.message_index_enable && self.settings.message_index_safe;
        let is_indexed = !index_counts || stored <= checkpointed.index_msg_timestamp;
        Ok(version == Some(MessageVersion::V1) && stored != 0 && is_queued && is_indexed)
    }

    /// Validates the message at the start of `within` and grows the broker's copy buffer for it
    /// (`DLedgerCommitLog#checkMessageAndReturnSize`). The entry header is skipped without
    /// validation, unless a plain commit log record is there instead.
    fn check_dledger_entry<'w>(
        &mut self,
        window: &'w mut ReadWindow<'_>,
        within: Range<u64>,
        body_check: BodyCheck,
    ) -> StartupResult<CheckedRecord<'w>> {
        let Some(position) = find_message_position(window, &within)? else {
            return Ok(CheckedRecord {
                position: within.start,
                result: RecordCheckResult::Blank,
                bytes: &[],
            });
        };
        let read_body = body_check != BodyCheck::Skip;
        let check_crc = read_body && self.settings.check_crc_on_recover;
        let options = RecordCheckOptions {
            dup_info: body_check == BodyCheck::ReadAndRequireDupInfo,
            ..self.record_validation_options(check_crc, read_body)
        };
        let bytes_left = within.end.saturating_sub(position);
        let (result, bytes) = read_and_check(window, position, bytes_left, &options)?;
        if let RecordCheckResult::Message(request) = &result {
            self.copy_buffer.grow_for(request.msg_size);
        }
        Ok(CheckedRecord {
            position,
            result,
            bytes,
        })
    }

    /// Reproduces `DefaultMessageStore#start` before an election. 4.9 resumes dispatch at the
    /// highest log offset in any consume queue and waits until all committed entries are
    /// dispatched; 5.x assumes that they already are.
    pub(crate) fn start_dispatch_before_election(&mut self) -> StartupResult {
        let max = self.max_phy_offset();
        let waits = !self.is_rule_enabled(&rules::DLEDGER_REPUT_FROM);
        let (rule, from) = match waits {
            true => (&rules::REPUT_FROM, self.dispatch_resume_offset()),
            false => (&rules::DLEDGER_REPUT_FROM, max),
        };
        self.reput.resumed_at = Some(from);
        self.reput.offset = Some(from);
        let change = self.record_tracked_value_change(&REPUT_FROM_OFFSET, None, Some(from));
        let facts = facts! { offset = from, max = max, behind = max.saturating_sub(from).max(0) };
        self.record_step(rule, None, facts, vec![change]);
        // Reset the array that the broker copies record fields into. The array is thread-local, and
        // dispatch runs on another thread than `load()`.
        self.copy_buffer.reset();
        if !waits {
            return Ok(());
        }
        match self.dispatch_committed_entries()? {
            reached if reached < max => Err(self.hang_before_becoming_master(reached)),
            _ => self.recover_topic_queue_table(),
        }
    }

    /// Simulates this DLedger node's election as leader. The leader becomes master once all its
    /// entries are committed and dispatch has reached exactly their end.
    pub(crate) fn become_leader(&mut self) -> StartupResult {
        if !self.is_rule_enabled(&rules::DLEDGER_LEADER) {
            return Ok(());
        }
        // The state is taken out while it is updated, because that needs the rest of `self`.
        let Some(state) = self.dledger.take() else {
            return Ok(());
        };
        let last_index = state.end_index;
        self.report_election(&state);
        let mut recovery = DLedgerRecovery {
            broker: self,
            state,
        };
        let update_result = recovery.update_committed_index(last_index);
        let is_committed = recovery.state.committed_index == last_index;
        // The analysis of a failed startup reads the state too, so it is put back in either case.
        self.dledger = Some(recovery.state);
        update_result?;

        let dispatched_to = self.dispatch_committed_entries()?;
        let is_ready =
            last_index == NO_ENTRY || (is_committed && dispatched_to == self.max_phy_offset());
        if self.rule_applies(&rules::DLEDGER_STUCK, !is_ready) {
            return Err(self.hang_before_becoming_master(dispatched_to));
        }
        let change = self.record_tracked_value_change(
            &REPUT_FROM_OFFSET,
            self.reput.resumed_at,
            Some(dispatched_to),
        );
        let facts = facts! { offset = dispatched_to };
        self.record_step_with_changes(&rules::REPUT_CAUGHT_UP, None, facts, vec![change]);
        self.recover_topic_queue_table()
    }

    /// Reports the assumed election, with the number of entries that it commits.
    fn report_election(&mut self, state: &DLedgerState<'_>) {
        let last_deleted = state.begin_index.saturating_sub(1);
        let last_committed = state.committed_index.max(last_deleted);
        let uncommitted = state.end_index.saturating_sub(last_committed).max(0);
        let facts = facts! { entries = uncommitted, last = state.end_index, term = state.end_term };
        self.record_decision(&rules::DLEDGER_LEADER, None, facts.clone());
        let finding = Finding::new(ids::DLEDGER_LEADER, Severity::Info, None, facts);
        self.observations.findings.push(finding);
    }

    fn hang_before_becoming_master(&mut self, reached: i64) -> StartupError {
        if let Err(ended) = self.write_index() {
            return ended;
        }
        let facts = facts! { offset = reached, max = self.log.max_offset() };
        self.record_startup_hang(
            &rules::DLEDGER_STUCK,
            Some(log_location(self, reached, 0)),
            facts,
        )
    }

    /// Runs `doReput` until it makes no more progress, and returns the offset that it reached.
    fn dispatch_committed_entries(&mut self) -> StartupResult<i64> {
        let mut from = self.reput.offset.unwrap_or(0).max(self.log.min_offset());
        while from < self.max_phy_offset()
            && let Some((file, at)) = self.locate_log_data(from)
        {
            let next = Dispatcher::new(self, from).dispatch_committed_entries_in_file(&file, at)?;
            if next <= from {
                break;
            }
            from = next;
        }
        self.reput.offset = Some(from);
        Ok(from)
    }
}

impl Dispatcher<'_, '_> {
    /// Dispatches the committed entries of a DLedger file from `position`, and returns the offset
    /// at which dispatch continues. A message whose field lengths do not add up is skipped. As with
    /// a plain commit log, its size does not count towards the bytes read. Any other invalid
    /// message makes dispatch skip the rest of the file's committed entries.
    fn dispatch_committed_entries_in_file(
        &mut self,
        file: &MappedFile,
        mut position: u64,
    ) -> StartupResult<i64> {
        let mut offset = file.from.wrapping_add(long_of(position));
        let Some(data) = self.broker.store.get(&self.broker.disk.path(file.file)) else {
            return Ok(offset);
        };
        let committed_len = self.broker.max_phy_offset().saturating_sub(file.from);
        let committed_end = pos_of(committed_len.min(file.wrote.into()));
        let dispatch_limit = self.dledger_dispatch_limit();
        let mut window = ReadWindow::scan(&**data);
        let mut unread_bytes = long_of(committed_end.saturating_sub(position));
        self.run_start = offset;
        while unread_bytes > 0 && offset < dispatch_limit {
            let checked = self.broker.check_dledger_entry(
                &mut window,
                position..committed_end,
                BodyCheck::Skip,
            )?;
            let (size, parsed_len) = match &checked.result {
                RecordCheckResult::Message(request) => (Some(request.msg_size), request.read),
                RecordCheckResult::Bad(bad) => (bad.size.filter(|size| *size > 0), bad.stopped_at),
                RecordCheckResult::Blank => {
                    self.record_dispatched_messages_step(offset);
                    return Ok(self.broker.log.next_file_offset(offset));
                }
            };
            // Without a positive size, dispatch cannot find the next entry.
            let Some(size) = size else {
                return Ok(self.skip_rest_of_entries(offset, unread_bytes));
            };
            let header_len = long_of(checked.position.saturating_sub(position));
            let entry_len = header_len.saturating_add(size.into());
            let next_offset = offset.saturating_add(entry_len);
            if next_offset > dispatch_limit {
                break;
            }
            if let RecordCheckResult::Message(request) = &checked.result {
                let record = self.broker.dispatch_record(
                    request,
                    checked.bytes,
                    file.file,
                    checked.position,
                );
                self.broker.dispatch(&record)?;
                self.broker
                    .record_message_playback_step(Phase::Reput, offset, next_offset);
                self.run_messages = self.run_messages.saturating_add(1);
                unread_bytes = unread_bytes.saturating_sub(entry_len);
            } else if self.broker.is_rule_enabled(&rules::DLEDGER_SKIPPED) {
                self.record_skipped_entry(offset, entry_len);
            } else {
                // Without the skip, dispatch never gets past the invalid message.
                break;
            }
            offset = next_offset;
            position = checked.position.saturating_add(u64_of(parsed_len));
        }
        self.record_dispatched_messages_step(offset);
        Ok(offset)
    }

    /// Skips the `unread_bytes` from a record of unknown size at `offset`, and returns the offset
    /// at which dispatch continues.
    fn skip_rest_of_entries(&mut self, offset: i64, unread_bytes: i64) -> i64 {
        if !self.broker.is_rule_enabled(&rules::DLEDGER_SKIPPED) {
            self.record_dispatched_messages_step(offset);
            return offset;
        }
        self.record_skipped_entry(offset, unread_bytes);
        offset.saturating_add(unread_bytes)
    }

    /// Returns the offset at which dispatch stops: in 5.x, the end of the committed entries. Older
    /// releases have no such limit.
    fn dledger_dispatch_limit(&self) -> i64 {
        match self.broker.settings.release.policy().reput_start {
            ReputStart::ConfirmOffset => self.broker.max_phy_offset(),
            _ => i64::MAX,
        }
    }

    /// Records that dispatch skips `len` bytes at `offset`, and restarts the run after them.
    fn record_skipped_entry(&mut self, offset: i64, len: i64) {
        self.record_dispatched_messages_step(offset);
        let location = log_location(self.broker, offset, 0);
        let facts = facts! { offset = offset, bytes = len };
        self.broker
            .record_decision(&rules::DLEDGER_SKIPPED, Some(location), facts);
        self.run_start = offset.saturating_add(len);
    }
}
