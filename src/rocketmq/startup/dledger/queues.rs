//! Recovers the consume queues over a DLedger log and dispatches its committed entries.
//!
//! This reproduces `DLedgerCommitLog#recoverNormally`, `#recoverAbnormally` and
//! `DLedgerRoleChangeHandler`. It assumes that this node is elected leader and that a majority has
//! all its entries. A follower, which first aligns its log with the leader's, is not simulated.

use crate::decode::Cursor;
use crate::decode::num::{long_of, pos_of, u64_of, usize_of};
use crate::facts;
use crate::recovery::{Finding, Location, Phase, Severity};
use crate::rocketmq::format::dledger::{self, BODY_AT};
use crate::rocketmq::format::message::{self, MessageVersion};
use crate::rocketmq::ids;
use crate::rocketmq::release::{CrashRecoveryScanStart, ReputStart, TruncationOrder};
use crate::rocketmq::rules;
use crate::rocketmq::startup::common::mapped_file_queue::MappedFile;
use crate::rocketmq::startup::key_index::lazy_rebuild::DispatchRecord;
use crate::rocketmq::startup::record::check_message::{NeedMore, RecordCheckResult, check_message};
use crate::rocketmq::startup::record::dispatch_request::DispatchRequest;
use crate::rocketmq::startup::recover::RecoveryMode;
use crate::rocketmq::startup::reput::DispatchedMessagesSinceLastStep;
use crate::rocketmq::startup::{
    REPUT_FROM_OFFSET, StartupContext, StartupError, StartupResult, log_location,
};
use crate::store::ReadWindow;
use std::cell::OnceCell;
use std::ops::Range;

impl StartupContext<'_> {
    /// Truncates the queues to the recovered DLedger log. After a crash, 5.2 and later first
    /// dispatch the log again.
    pub(super) fn reconcile_queues_with_dledger(&mut self, mode: RecoveryMode) -> StartupResult {
        if !self.rule_applies(&rules::DLEDGER_AGAIN, mode == RecoveryMode::Abnormal) {
            return self.truncate_queues(self.observations.queues_max, self.log.max_offset());
        }
        let (before, checkpointed) = (
            self.observations.queues_max,
            self.checkpoint.logics_physical_offset,
        );
        let end = self.redispatch_dledger()?;
        let now = self.queues.max_physic_offset();
        let ahead = match self.is_rule_enabled(&rules::DLEDGER_QUEUES_LEFT) {
            true => checkpointed,
            false => before,
        };
        let facts = facts! { offset = end, max = self.log.max_offset(), ahead = ahead };
        if self.rule_applies(&rules::DLEDGER_QUEUES_LEFT, ahead < end) {
            self.record_step(&rules::DLEDGER_QUEUES_LEFT, None, facts, Vec::new());
            return Ok(());
        }
        let truncation = self.settings.release.policy().truncation;
        let is_spared = truncation == TruncationOrder::QueuesMeasuredAgainThenLog && now < end;
        if self.rule_applies(&rules::DLEDGER_QUEUES_SHORT, ahead >= end && !is_spared) {
            self.record_step(&rules::DLEDGER_QUEUES_SHORT, None, facts, Vec::new());
            self.truncate_dirty_logic_files(end)?;
        }
        Ok(())
    }

    /// Dispatches the DLedger log again after a crash (since 5.2), up to the first invalid message.
    /// Uncommitted entries and entries that recovery has just truncated are dispatched too. Returns
    /// the log's end as the broker computes it: too low by the size of the entry headers in the
    /// last file.
    fn redispatch_dledger(&mut self) -> StartupResult<i64> {
        let files = self.log.files.clone();
        let mut start = 0;
        for (at, file) in files.iter().enumerate().rev() {
            if self.is_covered_by_checkpoint(file)? {
                start = at;
                break;
            }
        }
        let mut end = 0;
        for file in files.iter().skip(start) {
            let Some(data) = self.store.get(&self.disk.path(file.file)) else {
                break;
            };
            let mut window = ReadWindow::scan(&**data);
            let (mut at, mut messages) = (0u64, 0u64);
            end = file.from;
            let stop = loop {
                let (body, checked) =
                    self.check_dledger_entry(&mut window, at..data.size(), true)?;
                let RecordCheckResult::Message(request) = checked else {
                    break checked;
                };
                self.dispatch_entry(&mut window, file, body, &request)?;
                messages = messages.saturating_add(1);
                end = end.wrapping_add(request.msg_size.into());
                at = body.saturating_add(u64_of(request.read));
            };
            let place = Location::before(&self.disk.path(file.file), 0, at);
            let facts = facts! { path = &place.file, messages = messages };
            self.record_step_with_dispatch(&rules::DLEDGER_AGAIN, Some(place), facts);
            if stop != RecordCheckResult::Blank {
                break;
            }
        }
        Ok(end)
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

    /// Validates the message at the start of `within` and returns its position and the result
    /// (`DLedgerCommitLog#checkMessageAndReturnSize`). The entry header is skipped without
    /// validation, unless a plain commit log record is there instead.
    fn check_dledger_entry(
        &mut self,
        window: &mut ReadWindow<'_>,
        within: Range<u64>,
        with_body: bool,
    ) -> StartupResult<(u64, RecordCheckResult)> {
        let left = |at: u64| within.end.saturating_sub(at);
        let at = within.start;
        let body = match message::parse_size_and_magic(
            &mut Cursor::new(window.bytes_at(at, 8)?, left(at)),
            &mut (),
        ) {
            Ok(frame) if MessageVersion::is_message(frame.magic) => at,
            Ok(frame) if frame.magic == message::BLANK_MAGIC => at,
            Ok(frame) if frame.total_size == dledger::FILLER_MAGIC => {
                return Ok((at, RecordCheckResult::Blank));
            }
            _ => at.saturating_add(BODY_AT).min(within.end),
        };
        let check = self
            .record_validation_options(with_body && self.settings.check_crc_on_recover, with_body);
        let mut want = 4096;
        let checked = loop {
            match check_message(
                &mut Cursor::new(window.bytes_at(body, want)?, left(body)),
                check,
            ) {
                Ok(checked) => break checked,
                Err(NeedMore(more)) => want = more,
            }
        };
        if let RecordCheckResult::Message(request) = &checked {
            self.buffer.grow_for(request.msg_size);
        }
        Ok((body, checked))
    }

    fn dispatch_entry(
        &mut self,
        window: &mut ReadWindow<'_>,
        file: &MappedFile,
        at: u64,
        request: &DispatchRequest,
    ) -> StartupResult {
        self.dispatch(&DispatchRecord {
            request,
            texts: window.bytes_at(at, request.read)?,
            log: file.file,
            at,
            splits_values: self.settings.release.policy().splits_values,
            parsed_properties: OnceCell::new(),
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
        self.observations.reput_from_at_start = Some(from);
        self.observations.reput_from = Some(from);
        let change = self.record_tracked_value_change(&REPUT_FROM_OFFSET, None, Some(from));
        let facts = facts! { offset = from, max = max, behind = max.saturating_sub(from).max(0) };
        self.record_step(rule, None, facts, vec![change]);
        // Reset the array that the broker copies record fields into. The array is thread-local, and
        // dispatch runs on another thread than `load()`.
        self.buffer.reset();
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
        let is_enabled = self.is_rule_enabled(&rules::DLEDGER_LEADER);
        let Some(mut state) = self.dledger.take_if(|_| is_enabled) else {
            return Ok(());
        };
        let last = state.end_index;
        let known = state
            .committed_index
            .max(state.begin_index.saturating_sub(1));
        let facts = facts! { entries = last.saturating_sub(known).max(0), last = last, term = state.end_term };
        self.record_step(&rules::DLEDGER_LEADER, None, facts.clone(), Vec::new());
        let assumed = Finding::new(ids::DLEDGER_LEADER, Severity::Info, None, facts);
        self.observations.findings.push(assumed);
        self.update_committed_index(&mut state, last)?;
        let is_committed = state.committed_index == last;
        self.dledger = Some(state);
        let reached = self.dispatch_committed_entries()?;
        let is_ready = last == -1 || is_committed && reached == self.max_phy_offset();
        if self.rule_applies(&rules::DLEDGER_STUCK, !is_ready) {
            return Err(self.hang_before_becoming_master(reached));
        }
        let change = self.record_tracked_value_change(
            &REPUT_FROM_OFFSET,
            self.observations.reput_from_at_start,
            Some(reached),
        );
        let facts = facts! { offset = reached };
        self.record_step_with_changes(&rules::REPUT_CAUGHT_UP, None, facts, vec![change]);
        self.recover_topic_queue_table()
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
        let mut from = self
            .observations
            .reput_from
            .unwrap_or(0)
            .max(self.log.min_offset());
        while from < self.max_phy_offset()
            && let Some((file, at)) = self.locate_log_data(from)
        {
            let next = self.dispatch_committed_entries_in_file(&file, at)?;
            if next <= from {
                break;
            }
            from = next;
        }
        self.observations.reput_from = Some(from);
        Ok(from)
    }

    /// Dispatches the committed entries of a DLedger file from position `at`, and returns the
    /// offset at which dispatch continues. A message whose field lengths do not add up is skipped.
    /// As with a plain commit log, its size does not count towards the bytes read.
    fn dispatch_committed_entries_in_file(
        &mut self,
        file: &MappedFile,
        mut at: u64,
    ) -> StartupResult<i64> {
        let mut from = file.from.wrapping_add(long_of(at));
        let Some(data) = self.store.get(&self.disk.path(file.file)) else {
            return Ok(from);
        };
        let committed = self.max_phy_offset();
        let limit = pos_of(committed.saturating_sub(file.from).min(file.wrote.into()));
        // In 5.x, dispatch stops at the end of the committed entries. Older releases have no such
        // limit.
        let max_offset = match self.settings.release.policy().reput_start {
            ReputStart::ConfirmOffset => committed,
            _ => i64::MAX,
        };
        let mut window = ReadWindow::scan(&**data);
        let mut unread = long_of(limit.saturating_sub(at));
        let mut run = DispatchedMessagesSinceLastStep { from, messages: 0 };
        while unread > 0 && from < max_offset {
            let (body, checked) = self.check_dledger_entry(&mut window, at..limit, false)?;
            let header = long_of(body.saturating_sub(at));
            let (size, read) = match &checked {
                RecordCheckResult::Message(request) => (Some(request.msg_size), request.read),
                RecordCheckResult::Bad(bad) => (bad.size.filter(|size| *size > 0), bad.stopped_at),
                RecordCheckResult::Blank => {
                    self.record_dispatched_messages_step(&mut run, from);
                    return Ok(self.log.next_file_offset(from));
                }
            };
            let bytes = size.map_or(unread, |size| header.saturating_add(size.into()));
            let next = from.saturating_add(bytes);
            if size.is_some() && next > max_offset {
                break;
            }
            if let RecordCheckResult::Message(request) = &checked {
                self.dispatch_entry(&mut window, file, body, request)?;
                self.record_message_playback_step(Phase::Reput, from, next);
                run.messages = run.messages.saturating_add(1);
                unread = unread.saturating_sub(bytes);
            } else if self.is_rule_enabled(&rules::DLEDGER_SKIPPED) {
                self.record_dispatched_messages_step(&mut run, from);
                let (place, facts) = (
                    log_location(self, from, 0),
                    facts! { offset = from, bytes = bytes },
                );
                self.record_step(&rules::DLEDGER_SKIPPED, Some(place), facts, Vec::new());
                if size.is_none() {
                    return Ok(next);
                }
                run.from = next;
            } else {
                break;
            }
            (from, at) = (next, body.saturating_add(u64_of(read)));
        }
        self.record_dispatched_messages_step(&mut run, from);
        Ok(from)
    }
}
