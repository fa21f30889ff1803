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
use super::record::check_message::{InvalidRecord, RecordCheckResult};
use super::record::log_scanner::LogScanner;
use super::record::reject::RejectReason;
use super::{CONFIRM_OFFSET, REPUT_FROM_OFFSET, StartupContext, StartupResult};
use crate::decode::num::{long_of, pos_of, u64_of, usize_of};
use crate::facts;
use crate::recovery::replay::trace::Change;
use crate::recovery::{Location, Phase};
use crate::rocketmq::format::layout;
use crate::rocketmq::release::ReputStart;
use crate::rocketmq::rules;
use crate::store::overlay::FileNo;
use std::cell::OnceCell;
use std::collections::HashSet;

/// The consecutive messages that `ReputMessageService` has dispatched since the last recorded trace
/// step.
pub(super) struct DispatchedMessagesSinceLastStep {
    pub from: i64,
    pub messages: u64,
}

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
        self.observations.reput_from_at_start = Some(from);
        self.observations.reput_from = Some(from);
        let change = self.record_tracked_value_change(&REPUT_FROM_OFFSET, None, Some(from));
        let facts = facts! { offset = from, max = max };
        self.record_step(&rules::REPUT_FROM_END, None, facts, vec![change]);
    }

    /// Starts the dispatcher at `confirmOffset`, and records both that offset and the one that it
    /// then reaches.
    fn resume_from_confirm_offset(&mut self) -> StartupResult {
        let confirmed = self.confirm_offset();
        let from = if self.is_rule_enabled(&rules::REPUT_FROM_CONFIRM) {
            confirmed
        } else {
            0
        };
        self.observations.reput_from_at_start = Some(from);
        // `doReput` first raises the offset to the start of the log.
        let caught_up = from.max(self.log.min_offset());
        self.observations.reput_from = Some(caught_up);
        self.observations.reput_behind = confirmed.wrapping_sub(caught_up);
        if from < caught_up {
            self.store_log.print(
                &lines::REPUT_MOVED_UP,
                || facts! { offset = from, min = caught_up },
            );
        }
        let change = self.record_tracked_value_change(&REPUT_FROM_OFFSET, None, Some(from));
        self.record_step(
            &rules::REPUT_FROM_CONFIRM,
            None,
            facts! { offset = from, max = self.log.max_offset() },
            vec![change],
        );
        self.record_caught_up(from, caught_up)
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
        self.is_master = true;
        let from = self.observations.reput_from.unwrap_or(0);
        let (confirmed, end) = (self.confirm_offset, self.log.max_offset());
        self.set_confirm_offset(end);
        self.observations.waited_from = Some((from, end));
        if from >= end {
            return Ok(());
        }
        let change = self.record_tracked_value_change(&CONFIRM_OFFSET, Some(confirmed), Some(end));
        let facts = facts! { offset = from, max = end, bytes = end.saturating_sub(from) };
        self.record_step(&rules::MADE_MASTER, None, facts, vec![change]);
        self.reput(from)?;
        let from = self.observations.reput_from.unwrap_or(from);
        self.observations.reput_behind = self.log.max_offset().saturating_sub(from);
        self.recover_topic_queue_table()
    }

    /// Truncates a new master's log at the first offset where dispatch finds no valid message, even
    /// if intact messages follow (`truncateInvalidMsg`).
    ///
    /// Dispatch starts at `confirmOffset`, which can be in the middle of a message because slaves
    /// replicate raw bytes. In a real broker, the dispatch thread may get there before the
    /// truncation and skip the rest of the file. Consumers miss the same messages either way.
    fn truncate_invalid_messages(&mut self, from: i64) -> StartupResult {
        self.observations.reput_from = Some(from);
        if !self.is_rule_enabled(&rules::MASTER_CUTS) {
            return Ok(());
        }
        let bytes = self.log.max_offset().saturating_sub(from);
        let place = self.log.find(from, false).map(|file| {
            let at = pos_of(i64::from(self.log.position_of(from)));
            Location::before(&self.disk.path(file.file), at, 4)
        });
        let facts = facts! { offset = from, bytes = bytes };
        self.record_step(&rules::MASTER_CUTS, place, facts, Vec::new());
        self.scan.master_cut = Some(from);
        self.set_confirm_offset(from);
        self.truncate_dirty_logic_files(from)?;
        self.truncate_rocksdb_copy(from)?;
        self.truncate_log(from);
        Ok(())
    }

    /// Dispatches the messages after the furthest queue entry, and then recovers the table of queue
    /// offsets.
    fn resume_from_furthest_queue(&mut self) -> StartupResult {
        let from = self.dispatch_resume_offset();
        self.observations.reput_from = Some(from);
        self.observations.reput_from_at_start = Some(from);
        let max = self.log.max_offset();
        let change = self.record_tracked_value_change(&REPUT_FROM_OFFSET, None, Some(from));
        self.store_log.print(&lines::REPUT_FROM, || {
            facts! {
                offset = from,
                min = self.log.min_offset(),
                max = max,
                confirmed = self.confirm_offset,
            }
        });
        self.record_step(
            &rules::REPUT_FROM,
            None,
            facts! { offset = from, max = max, behind = max.saturating_sub(from).max(0) },
            vec![change],
        );
        self.store_log
            .set_phase_and_thread("start", "ReputMessageService");
        self.reput(from)?;
        self.store_log.set_phase_and_thread("start", "main");
        self.record_caught_up(from, self.observations.reput_from.unwrap_or(from))?;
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

    /// Repeats `doReput` until dispatch reaches the end of the log.
    fn reput(&mut self, start: i64) -> StartupResult {
        let mut from = start;
        let mut run = DispatchedMessagesSinceLastStep { from, messages: 0 };
        // Detect an endless loop. Dispatch can jump backwards if file names are not multiples of
        // the file size. Its next move depends only on the offset, so visiting an offset twice
        // means that it never ends.
        let mut visited_offsets = HashSet::new();
        while from < self.log.max_offset() {
            if !visited_offsets.insert(from) {
                self.record_dispatched_messages_step(&mut run, from);
                if !self.is_rule_enabled(&rules::REPUT_ROUND) {
                    return Ok(());
                }
                let data = self.locate_log_data(from);
                let place =
                    data.map(|(file, at)| Location::before(&self.disk.path(file.file), at, 0));
                return Err(self.record_startup_hang(
                    &rules::REPUT_ROUND,
                    place,
                    facts! { offset = from },
                ));
            }
            let held_back = self.settings.duplication_enable && from >= self.confirm_offset;
            if self.rule_applies(&rules::REPUT_DUPLICATION, held_back) {
                return Err(self.record_startup_hang(
                    &rules::REPUT_DUPLICATION,
                    None,
                    facts! { from = from, confirm = self.confirm_offset },
                ));
            }
            match self.locate_log_data(from) {
                Some((file, position)) => {
                    let first = file.from.wrapping_add(long_of(position));
                    if run.messages == 0 {
                        run.from = first;
                    }
                    from = self.dispatch_rest_of_file(&file, position, &mut run)?;
                    self.observations.reput_from = Some(from);
                }
                None if self.is_rule_enabled(&rules::REPUT_NO_DATA) => {
                    self.record_dispatched_messages_step(&mut run, from);
                    let place = self.expected_log_location(from);
                    return Err(self.record_startup_hang(
                        &rules::REPUT_NO_DATA,
                        place,
                        facts! { offset = from },
                    ));
                }
                None if self.is_master => {
                    self.record_dispatched_messages_step(&mut run, from);
                    return self.truncate_invalid_messages(from);
                }
                None => from = self.log.next_file_offset(from),
            }
        }
        self.record_dispatched_messages_step(&mut run, from);
        Ok(())
    }

    /// Returns the file and position that should hold a commit log offset, for display. The file
    /// may be missing.
    fn expected_log_location(&self, offset: i64) -> Option<Location> {
        let size = i64::from(self.log.file_size);
        let start = offset.wrapping_sub(crate::decode::num::java_rem(offset, size));
        let path = layout::commit_log_dir().join(&layout::file_name(start));
        match self.disk.find(&path) {
            Some(_) => Some(Location::before(
                &path,
                pos_of(offset.wrapping_sub(start)),
                0,
            )),
            None => Some(Location::missing(&path)),
        }
    }

    /// Returns the file and position of a log offset, if data is written there
    /// (`CommitLog#getData`).
    pub(super) fn locate_log_data(&self, offset: i64) -> Option<(MappedFile, u64)> {
        let file = self.log.find(offset, offset == 0)?;
        let position = self.log.position_of(offset);
        (position >= 0 && position < file.wrote)
            .then(|| (file.clone(), pos_of(i64::from(position))))
    }

    /// Dispatches from `position` to the file's write position, and returns the offset at which
    /// dispatch continues.
    ///
    /// The dispatch offset, the count of bytes read and the buffer position are tracked separately,
    /// as in the broker. They diverge after a record whose field lengths do not add up to its size.
    fn dispatch_rest_of_file(
        &mut self,
        file: &MappedFile,
        position: u64,
        run: &mut DispatchedMessagesSinceLastStep,
    ) -> StartupResult<i64> {
        let path = self.disk.path(file.file);
        let limit = pos_of(i64::from(file.wrote));
        let mut from = file.from.wrapping_add(long_of(position));
        let size = long_of(limit.saturating_sub(position));
        let Some(bytes_of_file) = self.store.get(&path).cloned() else {
            return Ok(self.log.next_file_offset(from));
        };
        let limit = limit.min(bytes_of_file.size());
        let mut scanner = LogScanner::new(&*bytes_of_file, position..limit);
        let (mut read_size, mut buffer) = (0i64, position);
        while read_size < size {
            let (checked, bytes) =
                scanner.check_at(buffer, &self.record_validation_options(false, false))?;
            match checked {
                RecordCheckResult::Message(request) => {
                    let msg_size = i64::from(request.msg_size);
                    let read = request.read;
                    if self.is_rule_enabled(&rules::REPUT_DISPATCHED) {
                        self.dispatch(&DispatchRecord {
                            request: &request,
                            texts: bytes,
                            log: file.file,
                            at: buffer,
                            splits_values: self.settings.release.policy().splits_values,
                            parsed_properties: OnceCell::new(),
                        })?;
                        run.messages = run.messages.saturating_add(1);
                    }
                    let end = from.wrapping_add(msg_size);
                    self.record_message_playback_step(Phase::Reput, from, end);
                    from = end;
                    read_size = read_size.saturating_add(msg_size);
                    buffer = buffer.saturating_add(u64_of(read));
                    if from.saturating_sub(run.from) >= RUN_BYTES {
                        self.record_dispatched_messages_step(run, from);
                    }
                }
                RecordCheckResult::Blank => {
                    if !self.is_rule_enabled(&rules::REPUT_BLANK) {
                        return Err(self.record_startup_hang(
                            &rules::REPUT_BLANK,
                            None,
                            facts! { offset = from },
                        ));
                    }
                    self.dispatched.count_rule_application(&rules::REPUT_BLANK);
                    return Ok(self.log.next_file_offset(from));
                }
                RecordCheckResult::Bad(_) if self.is_master => {
                    self.record_dispatched_messages_step(run, from);
                    self.truncate_invalid_messages(from)?;
                    return Ok(from);
                }
                RecordCheckResult::Bad(bad) => {
                    self.print_reject(&path, buffer, &bad.reject);
                    let place = Location::before(&path, buffer, u64_of(bad.stopped_at));
                    if let Some(size) = bad.size.filter(|size| *size > 0)
                        && self.is_rule_enabled(&rules::REPUT_SKIPPED_ONE)
                    {
                        self.record_dispatched_messages_step(run, from);
                        self.store_log
                            .print(&lines::REPUT_LENGTHS, || facts! { offset = from });
                        self.record_step(
                            &rules::REPUT_SKIPPED_ONE,
                            Some(place),
                            facts! { offset = from, size = size },
                            Vec::new(),
                        );
                        from = from.wrapping_add(i64::from(size));
                        run.from = from;
                        buffer = buffer.saturating_add(u64_of(bad.stopped_at));
                    } else {
                        return self.skip_rest_of_file(
                            place,
                            &bad,
                            from,
                            size.saturating_sub(read_size),
                            run,
                        );
                    }
                }
            }
        }
        Ok(from)
    }

    /// Handles an unparsable record: dispatch skips the rest of the file's data, including any
    /// valid messages.
    fn skip_rest_of_file(
        &mut self,
        place: Location,
        bad: &InvalidRecord,
        from: i64,
        rest: i64,
        run: &mut DispatchedMessagesSinceLastStep,
    ) -> StartupResult<i64> {
        self.record_dispatched_messages_step(run, from);
        if let RejectReason::HugeSize { stored } = bad.reject
            && self.is_rule_enabled(&rules::REPUT_DIES)
        {
            self.observations.reput_from = Some(from);
            return Err(self.record_startup_hang(
                &rules::REPUT_DIES,
                Some(place),
                facts! { offset = from, stored = stored },
            ));
        }
        self.store_log
            .print(&lines::REPUT_SKIPPED, || facts! { offset = from });
        self.record_step(
            &rules::REPUT_SKIPPED_REST,
            Some(place),
            facts! { offset = from, bytes = rest, reason = bad.reject.rule().id },
            Vec::new(),
        );
        if !self.is_rule_enabled(&rules::REPUT_SKIPPED_REST) {
            return Err(self.record_startup_hang(
                &rules::REPUT_NO_DATA,
                None,
                facts! { offset = from },
            ));
        }
        let next = from.wrapping_add(rest);
        run.from = next;
        Ok(next)
    }

    /// Records the consecutive dispatched messages in `run` as one trace step, and restarts `run`
    /// at log offset `to`.
    pub(super) fn record_dispatched_messages_step(
        &mut self,
        run: &mut DispatchedMessagesSinceLastStep,
        to: i64,
    ) {
        if run.messages > 0 {
            let bytes = to.saturating_sub(run.from);
            let place = self.log.find(run.from, false).map(|file| {
                let position = pos_of(i64::from(self.log.position_of(run.from)));
                let left = self.disk.size(file.file).saturating_sub(position);
                Location::before(
                    &self.disk.path(file.file),
                    position,
                    left.min(pos_of(bytes)),
                )
            });
            self.record_step_with_changes(
                &rules::REPUT_DISPATCHED,
                place,
                facts! { messages = run.messages, bytes = bytes, from = run.from, to = to },
                Vec::new(),
            );
        }
        run.from = to;
        run.messages = 0;
    }

    /// Creates `abort`, by which the next startup detects a crash (`createTempFile`). Since 5.0 the
    /// broker backs up the old content and writes its process id, which cannot be predicted.
    fn create_abort_file(&mut self) -> StartupResult {
        if !self.is_rule_enabled(&rules::ABORT_MADE) {
            return Ok(());
        }
        let path = layout::abort_file();
        let there = self.disk.find(&path);
        if there.is_none() {
            self.disk.create(path.clone(), 0);
        }
        self.observations.abort_after = true;
        let place = if there.is_some() {
            Location::whole(&path, 0)
        } else {
            Location::missing(&path)
        };
        let line = if there.is_some() {
            &lines::ABORT_THERE
        } else {
            &lines::ABORT_MADE
        };
        self.store_log.print(line, || facts! { file = &path });
        self.record_step(
            &rules::ABORT_MADE,
            Some(place),
            facts! { path = &path },
            Vec::<Change>::new(),
        );
        if self.is_rule_enabled(&rules::ABORT_BACKED_UP) {
            self.back_up_abort(there)?;
        }
        Ok(())
    }

    fn back_up_abort(&mut self, abort: Option<FileNo>) -> StartupResult {
        let backup = layout::abort_backup_file();
        let mut content =
            vec![0; abort.map_or(0, |file| usize_of(self.disk.size(file).min(1 << 10)))];
        if let Some(file) = abort {
            self.disk.reader(file).read_exact_at(0, &mut content)?;
        }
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
