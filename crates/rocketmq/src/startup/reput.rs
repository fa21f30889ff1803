//! Reproduces `DefaultMessageStore#start`, in which dispatch (`ReputMessageService`) resumes.
//!
//! From 4.5 to 4.9, dispatch resumes at the highest log offset that any consume queue reaches, and
//! the broker is ready only when it has caught up. It skips data that it cannot dispatch, or waits
//! for it forever. Since 5.0 it resumes from `confirmOffset`, normally the end of the log, so
//! messages that recovery did not dispatch are never dispatched.
//!
//! A node in controller mode (since 5.1.1) waits for its role. The simulation assumes that it
//! becomes master with no other replica in sync.

use super::common::mapped_file_queue::MappedFile;
use super::common::store_log::lines;
use super::key_index::lazy_rebuild::DispatchRecord;
use super::record::check_message::RecordCheckResult;
use super::record::log_scanner::LogScanner;
use super::record::reject::RejectReason;
use super::{CONFIRM_OFFSET, REPUT_FROM_OFFSET, StartupContext, StartupResult};
use crate::format::layout;
use crate::release::ReputStart;
use crate::rules;
use storescope_bytes::decode::num::{long_of, pos_of, u64_of};
use storescope_bytes::store::overlay::FileNo;
use storescope_bytes::store::read_at_most;
use storescope_model::facts;
use storescope_model::replay::trace::Change;
use storescope_model::{Location, Phase};

use std::collections::HashSet;
use std::ops::Range;

/// How far dispatch has come in `start()`.
#[derive(Default)]
pub(crate) struct ReputState {
    /// `reputFromOffset` when dispatch resumed.
    pub resumed_at: Option<i64>,
    /// The current `reputFromOffset`.
    pub offset: Option<i64>,
    /// For a controller-mode node that has become master: the offset that dispatch had reached just
    /// before, and the end of the log.
    pub waited_from: Option<(i64, i64)>,
    /// `dispatchBehindBytes` (5.x): the log bytes that are undispatched at the end of startup.
    pub behind: i64,
    /// True once the controller has made this node the master.
    pub is_master: bool,
}

/// The thread of `ReputMessageService`. It counts the run of consecutive messages that it has
/// dispatched since the last trace step.
pub(super) struct Dispatcher<'b, 's> {
    pub broker: &'b mut StartupContext<'s>,
    pub run_start: i64,
    pub run_messages: u64,
}

impl<'b, 's> Dispatcher<'b, 's> {
    /// Returns a dispatcher that begins at log offset `run_start`.
    pub fn new(broker: &'b mut StartupContext<'s>, run_start: i64) -> Self {
        Self {
            broker,
            run_start,
            run_messages: 0,
        }
    }
}

/// The number of dispatched bytes after which a new trace step begins.
const RUN_BYTES: i64 = 64 << 20;

impl StartupContext<'_> {
    /// Starts the loaded store (`DefaultMessageStore#start`) and, in a replicated setup, makes this
    /// node the master.
    pub(crate) fn start(&mut self) -> StartupResult {
        self.observations.count_dispatches_under_start();
        self.store_log.set_phase_and_thread("start", "main");
        match self.settings.release.policy().reput_start {
            _ if self.dledger.is_some() => self.start_dispatch_before_election()?,
            ReputStart::LogEnd => self.resume_from_log_end(),
            ReputStart::FurthestQueue => self.resume_from_furthest_queue()?,
            ReputStart::ConfirmOffset => self.resume_from_confirm_offset()?,
        }
        self.store_log.print_without_values(&lines::LOG_STARTED);
        self.align_rocksdb_copy_with_files()?;
        self.store_log.print_without_values(&lines::QUEUES_STARTED);
        self.create_abort_file()?;
        self.become_master()?;
        self.become_leader()?;
        self.report_rocksdb_copy_differences();
        self.store_log.log_state_transition("RUNNING", true);
        self.write_checkpoint()?;
        self.write_index()
    }

    /// Resumes dispatch as 4.4 does: at the end of the log, without waiting. With
    /// `duplicationEnable`, dispatch stays at `confirmOffset` instead, which 4.4 never sets.
    fn resume_from_log_end(&mut self) {
        let max = self.log.max_offset();
        let from = match self.settings.duplication_enable {
            true => self.confirm_offset,
            false if self.is_rule_enabled(&rules::REPUT_FROM_END) => max,
            false => 0,
        };
        self.reput.resumed_at = Some(from);
        self.reput.offset = Some(from);
        let change = self.record_tracked_value_change(&REPUT_FROM_OFFSET, None, Some(from));
        let facts = facts! { offset = from, max = max };
        self.record_step(&rules::REPUT_FROM_END, None, facts, vec![change]);
    }

    /// Starts the dispatcher at `confirmOffset`, and records both that offset and the one that it
    /// then reaches.
    fn resume_from_confirm_offset(&mut self) -> StartupResult {
        let confirm_offset = self.confirm_offset();
        let start_offset = if self.is_rule_enabled(&rules::REPUT_FROM_CONFIRM) {
            confirm_offset
        } else {
            0
        };
        self.reput.resumed_at = Some(start_offset);
        // `doReput` first raises the offset to the start of the log.
        let reached_offset = start_offset.max(self.log.min_offset());
        self.reput.offset = Some(reached_offset);
        self.reput.behind = confirm_offset.wrapping_sub(reached_offset);
        if start_offset < reached_offset {
            self.store_log.print(
                &lines::REPUT_MOVED_UP,
                || facts! { offset = start_offset, min = reached_offset },
            );
        }
        let change = self.record_tracked_value_change(&REPUT_FROM_OFFSET, None, Some(start_offset));
        self.record_step(
            &rules::REPUT_FROM_CONFIRM,
            None,
            facts! { offset = start_offset, max = self.log.max_offset() },
            vec![change],
        );
        self.record_caught_up(start_offset, reached_offset)
    }

    /// Records that the dispatcher has advanced from `from` to `caught_up`, which startup waits
    /// for.
    fn record_caught_up(&mut self, from: i64, caught_up: i64) -> StartupResult {
        let rule = &rules::REPUT_CAUGHT_UP;
        if !self.is_rule_enabled(rule) {
            return Err(self.record_startup_hang(rule, None, facts! { offset = from }));
        }
        let change =
            self.record_tracked_value_change(&REPUT_FROM_OFFSET, Some(from), Some(caught_up));
        self.record_step_with_changes(rule, None, facts! { offset = caught_up }, vec![change]);
        Ok(())
    }

    /// Reproduces `AutoSwitchHAService#changeToMaster`: `confirmOffset` moves to the end of the
    /// log, and dispatch catches up with it.
    fn become_master(&mut self) -> StartupResult {
        if !self.settings.waits_for_role() || !self.is_rule_enabled(&rules::MADE_MASTER) {
            return Ok(());
        }
        self.reput.is_master = true;
        let from = self.reput.offset.unwrap_or(0);
        let (confirmed, end) = (self.confirm_offset, self.log.max_offset());
        self.set_confirm_offset(end);
        self.reput.waited_from = Some((from, end));
        if from >= end {
            return Ok(());
        }
        let change = self.record_tracked_value_change(&CONFIRM_OFFSET, Some(confirmed), Some(end));
        let facts = facts! { offset = from, max = end, bytes = end.saturating_sub(from) };
        self.record_step(&rules::MADE_MASTER, None, facts, vec![change]);
        Dispatcher::new(self, from).catch_up()?;
        let from = self.reput.offset.unwrap_or(from);
        self.reput.behind = self.log.max_offset().saturating_sub(from);
        self.recover_topic_queue_table()
    }

    /// Dispatches the messages after the furthest queue entry, and then recovers the table of queue
    /// offsets.
    fn resume_from_furthest_queue(&mut self) -> StartupResult {
        let start_offset = self.dispatch_resume_offset();
        self.reput.offset = Some(start_offset);
        self.reput.resumed_at = Some(start_offset);
        let log_end = self.log.max_offset();
        let change = self.record_tracked_value_change(&REPUT_FROM_OFFSET, None, Some(start_offset));
        self.store_log.print(&lines::REPUT_FROM, || {
            facts! {
                offset = start_offset,
                min = self.log.min_offset(),
                max = log_end,
                confirmed = self.confirm_offset,
            }
        });
        let lag = log_end.saturating_sub(start_offset).max(0);
        let facts = facts! { offset = start_offset, max = log_end, behind = lag };
        self.record_step(&rules::REPUT_FROM, None, facts, vec![change]);
        self.store_log
            .set_phase_and_thread("start", "ReputMessageService");
        Dispatcher::new(self, start_offset).catch_up()?;
        self.store_log.set_phase_and_thread("start", "main");
        let reached_offset = self.reput.offset.unwrap_or(start_offset);
        self.record_caught_up(start_offset, reached_offset)?;
        self.recover_topic_queue_table()
    }

    /// Returns the offset at which 4.5 to 4.9 resume dispatch: the highest log offset that any
    /// queue reaches, but at least the start of the log (`maxPhysicalPosInLogicQueue`).
    ///
    /// The broker does not check whether this offset is past the log's end or in a missing file.
    /// Its second, redundant comparison with the log's start is omitted here.
    pub(super) fn dispatch_resume_offset(&self) -> i64 {
        if !self.is_rule_enabled(&rules::REPUT_FROM) {
            return 0;
        }
        self.log
            .min_offset()
            .max(self.queues.max_physic_offset())
            .max(0)
    }

    /// Returns the file and position of a log offset, if data is written there
    /// (`CommitLog#getData`).
    pub(super) fn locate_log_data(&self, offset: i64) -> Option<(MappedFile, u64)> {
        let file = self.log.file_for_read(offset)?;
        let position = self.log.position_of(offset);
        (position >= 0 && position < file.wrote)
            .then(|| (file.clone(), pos_of(i64::from(position))))
    }

    /// Creates `abort`, by which the next startup detects a crash (`createTempFile`). Since 5.0 the
    /// broker backs up the old content and writes its process id, which cannot be predicted.
    fn create_abort_file(&mut self) -> StartupResult {
        if !self.is_rule_enabled(&rules::ABORT_MADE) {
            return Ok(());
        }
        let path = layout::abort_file();
        let existing = self.disk.find(&path);
        let (line, location) = if existing.is_some() {
            (&lines::ABORT_THERE, Location::whole(&path, 0))
        } else {
            self.disk.create(path.clone(), 0);
            (&lines::ABORT_MADE, Location::missing(&path))
        };
        self.observations.abort_after = true;
        self.store_log.print(line, || facts! { file = &path });
        let facts = facts! { path = &path };
        self.record_decision(&rules::ABORT_MADE, Some(location), facts);
        if self.is_rule_enabled(&rules::ABORT_BACKED_UP) {
            self.back_up_abort(existing)?;
        }
        Ok(())
    }

    fn back_up_abort(&mut self, abort: Option<FileNo>) -> StartupResult {
        let backup = layout::abort_backup_file();
        let content = abort.map(|file| read_at_most(self.disk.reader(file), 0, 1 << 10));
        let content = content.transpose()?.unwrap_or_default();
        if let Some(old) = self.disk.find(&backup) {
            self.disk.delete(old);
        }
        let file = self.disk.create(backup.clone(), u64_of(content.len()));
        self.disk.write(file, 0, &content)?;
        self.record_step(
            &rules::ABORT_BACKED_UP,
            Some(Location::missing(&backup)),
            facts! { path = &backup, bytes = content.len() },
            Vec::<Change>::new(),
        );
        Ok(())
    }
}

impl Dispatcher<'_, '_> {
    /// Truncates a new master's log at the first offset where dispatch finds no valid message, even
    /// if intact messages follow (`truncateInvalidMsg`).
    ///
    /// Dispatch starts at `confirmOffset`, which can be in the middle of a message because slaves
    /// replicate raw bytes. In a real broker, the dispatch thread may get there before the
    /// truncation and skip the rest of the file. Consumers miss the same messages either way.
    fn truncate_invalid_messages(&mut self, from: i64) -> StartupResult {
        self.broker.reput.offset = Some(from);
        if !self.broker.is_rule_enabled(&rules::MASTER_CUTS) {
            return Ok(());
        }
        let bytes = self.broker.log.max_offset().saturating_sub(from);
        let place = self.broker.log.file_containing(from).map(|file| {
            let at = pos_of(i64::from(self.broker.log.position_of(from)));
            Location::before(&self.broker.disk.path(file.file), at, 4)
        });
        let facts = facts! { offset = from, bytes = bytes };
        self.broker
            .record_decision(&rules::MASTER_CUTS, place, facts);
        self.broker.scan.master_cut = Some(from);
        self.broker.set_confirm_offset(from);
        self.broker.truncate_dirty_logic_files(from)?;
        self.broker.truncate_rocksdb_copy(from)?;
        self.broker.truncate_log(from);
        Ok(())
    }

    /// Repeats `doReput` until dispatch reaches the end of the log. Fails if it never would.
    fn catch_up(&mut self) -> StartupResult {
        let mut offset = self.run_start;
        // Detect an endless loop. Dispatch can jump backwards if file names are not multiples of
        // the file size. Its next move depends only on the offset, so visiting an offset twice
        // means that it never ends.
        let mut visited_offsets = HashSet::new();
        while offset < self.broker.log.max_offset() {
            if !visited_offsets.insert(offset) {
                self.record_dispatched_messages_step(offset);
                return self.hang_in_dispatch_loop(offset);
            }
            let is_unconfirmed =
                self.broker.settings.duplication_enable && offset >= self.broker.confirm_offset;
            if self
                .broker
                .rule_applies(&rules::REPUT_DUPLICATION, is_unconfirmed)
            {
                let facts = facts! { from = offset, confirm = self.broker.confirm_offset };
                return Err(self.broker.record_startup_hang(
                    &rules::REPUT_DUPLICATION,
                    None,
                    facts,
                ));
            }
            if let Some((file, position)) = self.broker.locate_log_data(offset) {
                // A run begins where its data is, which can be after `offset`.
                if self.run_messages == 0 {
                    self.run_start = file.from.wrapping_add(long_of(position));
                }
                offset = self.dispatch_rest_of_file(&file, position)?;
                self.broker.reput.offset = Some(offset);
            } else if self.broker.is_rule_enabled(&rules::REPUT_NO_DATA)
                || self.broker.reput.is_master
            {
                self.record_dispatched_messages_step(offset);
                return self.stop_dispatch_at_gap(offset);
            } else {
                // A test has disabled the wait for missing data, so dispatch skips the gap.
                offset = self.broker.log.next_file_offset(offset);
            }
        }
        self.record_dispatched_messages_step(offset);
        Ok(())
    }

    /// Ends dispatch at `offset`, where the log has no data. Releases 4.5 to 4.9 wait forever for
    /// it. A newly elected master truncates its log there instead.
    fn stop_dispatch_at_gap(&mut self, offset: i64) -> StartupResult {
        if self.broker.is_rule_enabled(&rules::REPUT_NO_DATA) {
            let location = self.expected_log_location(offset);
            let facts = facts! { offset = offset };
            return Err(self
                .broker
                .record_startup_hang(&rules::REPUT_NO_DATA, location, facts));
        }
        self.truncate_invalid_messages(offset)
    }

    /// Ends startup because dispatch keeps returning to `offset`, unless that rule is disabled.
    fn hang_in_dispatch_loop(&mut self, offset: i64) -> StartupResult {
        if !self.broker.is_rule_enabled(&rules::REPUT_ROUND) {
            return Ok(());
        }
        let location = self.broker.locate_log_data(offset).map(|(file, position)| {
            Location::before(&self.broker.disk.path(file.file), position, 0)
        });
        Err(self.broker.record_startup_hang(
            &rules::REPUT_ROUND,
            location,
            facts! { offset = offset },
        ))
    }

    /// Returns the file and position that should hold a commit log offset, for display. The file
    /// may be missing.
    fn expected_log_location(&self, offset: i64) -> Option<Location> {
        let size = i64::from(self.broker.log.file_size);
        let start = offset.wrapping_sub(storescope_bytes::decode::num::java_rem(offset, size));
        let path = layout::commit_log_dir().join(&layout::file_name(start));
        match self.broker.disk.find(&path) {
            Some(_) => Some(Location::before(
                &path,
                pos_of(offset.wrapping_sub(start)),
                0,
            )),
            None => Some(Location::missing(&path)),
        }
    }

    /// Dispatches from `start` to the file's write position, and returns the offset at which
    /// dispatch continues.
    ///
    /// The dispatch offset, the count of unread bytes and the file position are tracked separately,
    /// as in the broker. They diverge after a record whose field lengths do not add up to its size.
    fn dispatch_rest_of_file(&mut self, file: &MappedFile, start: u64) -> StartupResult<i64> {
        let path = self.broker.disk.path(file.file);
        let written = pos_of(i64::from(file.wrote));
        let mut offset = file.from.wrapping_add(long_of(start));
        let Some(content) = self.broker.store.get(&path).cloned() else {
            // A file that is not in the input has no messages.
            return Ok(self.broker.log.next_file_offset(offset));
        };
        let mut scanner = LogScanner::new(&*content, start..written.min(content.size()));
        let mut unread_bytes = long_of(written.saturating_sub(start));
        let mut position = start;
        while unread_bytes > 0 {
            let (result, texts) = scanner
                .check_at(position, &self.broker.dispatch_validation_options())
                .map_err(|error| error.in_file(path.as_str()))?;
            match result {
                RecordCheckResult::Message(request) => {
                    let record = self
                        .broker
                        .dispatch_record(&request, texts, file.file, position);
                    offset = self.reput_message(&record, offset)?;
                    unread_bytes = unread_bytes.saturating_sub(request.msg_size.into());
                    position = position.saturating_add(u64_of(request.read));
                }
                RecordCheckResult::Blank => return self.skip_end_padding(offset),
                // A newly elected master truncates its log here instead of skipping the record.
                RecordCheckResult::Bad(_) if self.broker.reput.is_master => {
                    self.record_dispatched_messages_step(offset);
                    self.truncate_invalid_messages(offset)?;
                    return Ok(offset);
                }
                RecordCheckResult::Bad(invalid) => {
                    self.broker.print_reject(&path, position, &invalid.reject);
                    let parsed_len = u64_of(invalid.stopped_at);
                    let location = Location::before(&path, position, parsed_len);
                    // Without a positive size, dispatch cannot find the next record.
                    let skippable_size = invalid.size.filter(|size| {
                        self.broker
                            .rule_applies(&rules::REPUT_SKIPPED_ONE, *size > 0)
                    });
                    let Some(size) = skippable_size else {
                        let unread = offset..offset.wrapping_add(unread_bytes);
                        return self.skip_rest_of_file(location, &invalid.reject, unread);
                    };
                    offset = self.skip_record(location, offset, size);
                    position = position.saturating_add(parsed_len);
                }
            }
        }
        Ok(offset)
    }

    /// Dispatches the message at log offset `offset`, adds it to the run, and returns its end.
    #[inline]
    fn reput_message(&mut self, record: &DispatchRecord<'_>, offset: i64) -> StartupResult<i64> {
        if self.broker.is_rule_enabled(&rules::REPUT_DISPATCHED) {
            self.broker.dispatch(record)?;
            self.run_messages = self.run_messages.saturating_add(1);
        }
        let end = offset.wrapping_add(record.request.msg_size.into());
        self.broker
            .record_message_playback_step(Phase::Reput, offset, end);
        if end.saturating_sub(self.run_start) >= RUN_BYTES {
            self.record_dispatched_messages_step(end);
        }
        Ok(end)
    }

    /// Skips the end-of-file padding at `offset`, and returns the start of the next file.
    fn skip_end_padding(&mut self, offset: i64) -> StartupResult<i64> {
        if !self.broker.is_rule_enabled(&rules::REPUT_BLANK) {
            let facts = facts! { offset = offset };
            return Err(self
                .broker
                .record_startup_hang(&rules::REPUT_BLANK, None, facts));
        }
        self.broker
            .dispatched
            .count_rule_application(&rules::REPUT_BLANK);
        Ok(self.broker.log.next_file_offset(offset))
    }

    /// Skips a record whose field lengths do not add up to its `size`, and returns its end.
    fn skip_record(&mut self, location: Location, offset: i64, size: i32) -> i64 {
        self.record_dispatched_messages_step(offset);
        self.broker
            .store_log
            .print(&lines::REPUT_LENGTHS, || facts! { offset = offset });
        let facts = facts! { offset = offset, size = size };
        self.broker
            .record_decision(&rules::REPUT_SKIPPED_ONE, Some(location), facts);
        self.run_start = offset.wrapping_add(i64::from(size));
        self.run_start
    }

    /// Handles an unparsable record: dispatch skips the file's `unread` log offsets, including any
    /// valid messages. Returns the offset at which it continues. A size too large to allocate ends
    /// the dispatch thread instead, so that startup hangs.
    fn skip_rest_of_file(
        &mut self,
        location: Location,
        reject: &RejectReason,
        unread: Range<i64>,
    ) -> StartupResult<i64> {
        let offset = unread.start;
        let unread_bytes = unread.end.wrapping_sub(offset);
        self.record_dispatched_messages_step(offset);
        if let RejectReason::HugeSize { stored } = *reject
            && self.broker.is_rule_enabled(&rules::REPUT_DIES)
        {
            self.broker.reput.offset = Some(offset);
            return Err(self.broker.record_startup_hang(
                &rules::REPUT_DIES,
                Some(location),
                facts! { offset = offset, stored = stored },
            ));
        }
        self.broker
            .store_log
            .print(&lines::REPUT_SKIPPED, || facts! { offset = offset });
        self.broker.record_decision(
            &rules::REPUT_SKIPPED_REST,
            Some(location),
            facts! { offset = offset, bytes = unread_bytes, reason = reject.rule().id },
        );
        // If a test disables the skip, dispatch never gets past this record.
        if !self.broker.is_rule_enabled(&rules::REPUT_SKIPPED_REST) {
            return Err(self.broker.record_startup_hang(
                &rules::REPUT_NO_DATA,
                None,
                facts! { offset = offset },
            ));
        }
        self.run_start = unread.end;
        Ok(unread.end)
    }

    /// Records the run as one trace step, and restarts it at log offset `to`.
    pub(super) fn record_dispatched_messages_step(&mut self, to: i64) {
        let from = std::mem::replace(&mut self.run_start, to);
        let messages = std::mem::take(&mut self.run_messages);
        if messages == 0 {
            return;
        }
        let bytes = to.saturating_sub(from);
        // A run can span several files, but a location covers only its part of the first.
        let location = self.broker.log.file_containing(from).map(|file| {
            let position = pos_of(i64::from(self.broker.log.position_of(from)));
            let rest_of_file = self.broker.disk.size(file.file).saturating_sub(position);
            Location::before(
                &self.broker.disk.path(file.file),
                position,
                rest_of_file.min(pos_of(bytes)),
            )
        });
        let facts = facts! { messages = messages, bytes = bytes, from = from, to = to };
        self.broker
            .record_step_with_dispatch(&rules::REPUT_DISPATCHED, location, facts);
    }
}
