//! Dispatches a message to its consume queue and to the index (`doDispatch` and its two
//! dispatchers, as of 4.9).
//!
//! A scan dispatches millions of messages, so the effects are accumulated and attached to the next
//! step. Only rare and important events get their own step: a new file, front padding, or an
//! out-of-order entry.

use super::common::mapped_file_queue::MappedFile;
use super::common::store_log::lines::{self, BrokerLogStatement};
use super::key_index::lazy_rebuild::DispatchRecord;
use super::log_location;
use super::record::check_message::SCHEDULE_TOPIC;
use super::{StartupContext, StartupResult};
use crate::decode::num::{java_div, pos_of};
use crate::facts;
use crate::recovery::replay::trace::{Change, LaneMove, RuleId};
use crate::recovery::{Fact, Facts, Location, Phase, Rule};
use crate::rocketmq::format::consume_queue::{UNIT, Unit};
use crate::rocketmq::format::layout::file_name;
use crate::rocketmq::format::message::{self, Transaction};
use crate::rocketmq::rules;
use crate::store::StorePath;
use std::ptr;

/// The effects of dispatch that have accumulated since the last recorded step.
#[derive(Default)]
pub(crate) struct DispatchEffectsSinceLastStep {
    tally: Vec<(&'static Rule, u64)>,
    queued: u64,
    indexed: u64,
    queues: Vec<usize>,
    index_files: Vec<usize>,
    /// The changes to the diagram of the store, in the order in which they happened.
    pub changes: Vec<Change>,
}

impl DispatchEffectsSinceLastStep {
    /// Counts one occurrence of a recovery decision (`rule`) that is too frequent for a trace step
    /// of its own. The count is attached to the next step.
    #[inline]
    pub fn count_rule_application(&mut self, rule: &'static Rule) {
        match self
            .tally
            .iter_mut()
            .find(|(known, _)| ptr::eq(*known, rule))
        {
            Some((_, count)) => *count = count.saturating_add(1),
            None => self.tally.push((rule, 1)),
        }
    }

    /// Notes that queue number `no` has grown, so that the next trace step reports its new end.
    /// Called once per queue and step.
    pub fn queue_changed(&mut self, no: usize) {
        self.queues.push(no);
    }

    /// Counts one appended queue entry.
    pub fn count_queued(&mut self) {
        self.queued = self.queued.saturating_add(1);
    }

    /// Counts one entry added to the index file at position `at`.
    pub fn count_indexed(&mut self, at: usize) {
        self.indexed = self.indexed.saturating_add(1);
        if self.index_files.last() != Some(&at) {
            self.index_files.push(at);
        }
    }
}

impl StartupContext<'_> {
    /// Records a trace step, including the queue and index entries that dispatch has added since
    /// the previous step.
    pub(crate) fn record_step_with_dispatch(
        &mut self,
        rule: &'static Rule,
        place: Option<Location>,
        facts: Facts,
    ) {
        self.record_step_with_changes(rule, place, facts, Vec::new());
    }

    /// Records a trace step, including the queue and index entries that dispatch has added since
    /// the previous step. The changes in `more` are appended to the step.
    pub(crate) fn record_step_with_changes(
        &mut self,
        rule: &'static Rule,
        place: Option<Location>,
        facts: Facts,
        more: Vec<Change>,
    ) {
        let done = std::mem::take(&mut self.dispatched);
        let mut changes = done.changes;
        let mut tally: Vec<(RuleId, u64)> = done
            .tally
            .into_iter()
            .map(|(rule, count)| (RuleId::Borrowed(rule.id), count))
            .collect();
        tally.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
        let queued = match self.rocksdb {
            Some(_) => &rules::ROCKSDB_PUT,
            None => &rules::DISPATCH_QUEUED,
        };
        for (rule, count) in [(queued, done.queued), (&rules::INDEX_PUT, done.indexed)] {
            if count > 0 {
                tally.push((RuleId::Borrowed(rule.id), count));
            }
        }
        for no in done.queues {
            let Some(queue) = self.queues.get_mut(no) else {
                continue;
            };
            let Some(before) = queue.end_at_last_step.take() else {
                continue;
            };
            let end = queue.end();
            changes.push(Change::Lane {
                lane: queue.lane,
                from: before,
                to: end,
                how: LaneMove::Rebuilt,
            });
            if let Some(file) = queue.files.files.last() {
                changes.push(Change::Wrote {
                    file: file.on_map,
                    from: 0,
                    to: pos_of(i64::from(file.wrote)),
                });
            }
        }
        for at in done.index_files {
            let Some(index) = self.index.files.get_mut(at) else {
                continue;
            };
            let Some(before) = index.end_at_last_step.take() else {
                continue;
            };
            let end = index.end();
            changes.push(Change::Lane {
                lane: index.lane,
                from: before,
                to: end,
                how: LaneMove::Rebuilt,
            });
        }
        changes.extend(more);
        let log = self.store_log.take();
        self.recorder
            .step_with_log(rule, place, facts, changes, tally, log);
    }

    /// Records what the message at log offsets `from..to` changed, so that recovery can be played
    /// back message by message. Does nothing unless per-message playback was requested.
    pub(crate) fn record_message_playback_step(&mut self, phase: Phase, from: i64, to: i64) {
        let Some(recorder) = &mut self.moments else {
            return;
        };
        if recorder.read(phase, from, to, self.recorder.steps().len()) {
            let mut changes = Vec::new();
            let mut moved = |lane, before, now| {
                let from = recorder.moved(lane, before, now);
                changes.extend(from.map(|from| Change::Lane {
                    lane,
                    from,
                    to: now,
                    how: LaneMove::Rebuilt,
                }));
                from.is_some()
            };
            let mut wrote = Vec::new();
            for queue in self
                .dispatched
                .queues
                .iter()
                .filter_map(|no| self.queues.get(*no))
            {
                let Some(before) = queue.end_at_last_step else {
                    continue;
                };
                if moved(queue.lane, before, queue.end())
                    && let Some(file) = queue.files.files.last()
                {
                    wrote.push(Change::Wrote {
                        file: file.on_map,
                        from: 0,
                        to: pos_of(i64::from(file.wrote)),
                    });
                }
            }
            for index in self
                .dispatched
                .index_files
                .iter()
                .filter_map(|at| self.index.files.get(*at))
            {
                if let Some(before) = index.end_at_last_step {
                    moved(index.lane, before, index.end());
                }
            }
            changes.append(&mut wrote);
            recorder.record(to, phase == Phase::Scan, changes);
        }
    }

    /// Adds a message to its consume queue and to the index (`doDispatch`).
    pub(crate) fn dispatch(&mut self, record: &DispatchRecord<'_>) -> StartupResult {
        let request = record.request;
        self.observations
            .dispatched
            .count(request.commit_log_offset);
        if request.deliver_at.is_some() {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_DELIVER_TIME);
        }
        let queued = match message::transaction(request.sys_flag) {
            Transaction::None | Transaction::Commit => true,
            Transaction::Prepared | Transaction::Rollback => {
                !self.is_rule_enabled(&rules::DISPATCH_TRANSACTION)
            }
        };
        if queued {
            let before = self.dispatched.queued;
            self.put_message_position_info_wrapper(record)?;
            let is_due_at_once = request.deliver_at.is_none()
                && record.topic_bytes() == SCHEDULE_TOPIC.as_bytes()
                && self.dispatched.queued > before
                && record.properties().has_delay();
            if is_due_at_once {
                let (offset, size) = (request.commit_log_offset, request.msg_size);
                let place = log_location(self, offset, size);
                self.observations.due_at_once.add(offset, || place);
            }
        } else {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_TRANSACTION);
        }
        self.build_index(record)
    }

    /// Reproduces `putMessagePositionInfoWrapper`. If the entry cannot be written, the broker
    /// retries for thirty seconds and then marks all queues as unwritable, so no further message is
    /// queued.
    fn put_message_position_info_wrapper(&mut self, record: &DispatchRecord<'_>) -> StartupResult {
        let request = record.request;
        if self.rocksdb.is_some() {
            return self.put_in_rocksdb(record);
        }
        if self.copy.is_some() {
            self.put_in_rocksdb_copy(request, &record.topic());
        }
        if !self.special_queues.is_empty() && self.special_queues.contains(&record.topic()) {
            return Ok(());
        }
        let queue = self.find_or_create_record_queue(record);
        let can_write = self.queues_writable || !self.is_rule_enabled(&rules::DISPATCH_NO_FILE);
        if can_write && self.put_message_position_info(queue, record)? {
            // Only releases before 5.5 (fewer than six checkpoint fields) update
            // `logicsMsgTimestamp` here. Later ones update it at the next queue flush, a second
            // after startup.
            if self.settings.release.policy().checkpoint_longs < 6 {
                self.checkpoint.logics_msg_timestamp = request.store_timestamp;
            }
            return Ok(());
        }
        if self.queues_writable {
            self.queues_writable = false;
            self.log_queue_write_failures(queue, request.commit_log_offset);
            let label = self.queues.get(queue).map(|queue| queue.key.label());
            self.record_step(
                &rules::DISPATCH_NO_FILE,
                None,
                facts! { queue = Fact::queue(label.unwrap_or_default()) },
                Vec::new(),
            );
        } else {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_NO_FILE);
        }
        Ok(())
    }

    /// Returns the index of a record's queue, which is created if necessary. The topic is decoded
    /// only for a new queue.
    #[inline(always)]
    pub(crate) fn find_or_create_record_queue(&mut self, record: &DispatchRecord<'_>) -> usize {
        let id = record.request.queue_id;
        let known = self.queues.find(record.topic_bytes(), id);
        known.unwrap_or_else(|| self.find_or_create_queue(&record.topic(), id))
    }

    /// Prints the log lines for thirty failed attempts to write a queue entry.
    fn log_queue_write_failures(&mut self, no: usize, offset: i64) {
        let Some(queue) = self.queues.get(no) else {
            return;
        };
        let (topic, id) = (queue.key.topic.as_str(), queue.key.id);
        for times in 0..30 {
            self.store_log.print(
                &lines::PUT_FAILED,
                || facts! { topic = Fact::topic(topic), queue = id, offset = offset, times = times },
            );
        }
        self.store_log.print(
            &lines::QUEUE_BROKEN,
            || facts! { topic = Fact::topic(topic), queue = id },
        );
    }

    /// Appends the queue entry for a message (`putMessagePositionInfo`). Returns false if the write
    /// fails.
    fn put_message_position_info(
        &mut self,
        no: usize,
        record: &DispatchRecord<'_>,
    ) -> StartupResult<bool> {
        let request = record.request;
        let address = match self.settings.consume_queue_ext {
            true => self.append_extension_entry(no, record)?,
            false => None,
        };
        let Some(queue) = self.queues.get(no) else {
            return Ok(false);
        };
        let mut unit = Unit {
            offset: request.commit_log_offset,
            size: request.msg_size,
            tags_code: 0,
        };
        let reach = self.max_physic_offset_for(unit);
        if self.rule_applies(&rules::DISPATCH_REPEATED, reach <= queue.max_physic_offset) {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_REPEATED);
            let max = queue.max_physic_offset;
            self.store_log.print(
                &lines::REPEATED,
                || facts! { max = max, offset = unit.offset },
            );
            return Ok(true);
        }
        let expected = request.queue_offset.wrapping_mul(i64::from(UNIT));
        if !self.ensure_queue_file(no, expected)? {
            return Ok(false);
        }
        if request.queue_offset != 0 {
            self.fill_pre_blank(no, expected)?;
            let current = self
                .queues
                .get(no)
                .map_or(0, |queue| queue.files.max_offset());
            if self.rule_applies(&rules::DISPATCH_PLACE_TAKEN, expected < current) {
                self.dispatched
                    .count_rule_application(&rules::DISPATCH_PLACE_TAKEN);
                self.print_entry_offset_mismatch(&lines::PLACE_TAKEN, no, expected, current);
                return Ok(true);
            }
            if expected != current {
                if !self.is_rule_enabled(&rules::DISPATCH_OUT_OF_ORDER) {
                    return Ok(true);
                }
                self.print_entry_offset_mismatch(&lines::OUT_OF_ORDER, no, expected, current);
                self.report_out_of_order(no, expected, current);
            }
        }
        if let Some(queue) = self.queues.get_mut(no) {
            if queue.save_end_before_change(unit.offset) {
                self.dispatched.queue_changed(no);
            }
            queue.max_physic_offset = reach;
        }
        unit.tags_code = address.unwrap_or_else(|| record.tags_code());
        let written =
            !self.is_rule_enabled(&rules::DISPATCH_QUEUED) || self.append_queue_entry(no, unit)?;
        if written {
            self.dispatched.count_queued();
            if let Some(queue) = self.queues.get_mut(no) {
                queue.rebuilt = queue.rebuilt.saturating_add(1);
            }
        }
        Ok(written)
    }

    /// Creates a queue file if one is needed (`getLastMappedFile`). A queue's first file is named
    /// so that it contains byte offset `expected`; any later file follows the last one.
    fn ensure_queue_file(&mut self, no: usize, expected: i64) -> StartupResult<bool> {
        let Some(queue) = self.queues.get(no) else {
            return Ok(false);
        };
        let Some(from) = queue.files.new_file_for(expected) else {
            return Ok(true);
        };
        let name = file_name(from);
        let path = queue.key.folder().join(&name);
        let first_in_queue = queue.files.files.is_empty();
        let (label, lane, size) = (queue.key.label(), queue.lane, queue.files.file_size);
        // Java refuses to open a path that contains NUL.
        if !self.is_rule_enabled(&rules::DISPATCH_NEW_FILE) || path.as_str().contains('\0') {
            return Ok(false);
        }
        let folder = queue.key.folder();
        if first_in_queue && !self.store.is_dir(&folder) {
            self.store_log
                .print(&lines::FOLDER_MADE, || facts! { path = &folder });
        }
        let size_bytes = pos_of(i64::from(size));
        // The file may already exist if `load()` skipped it. The broker then reuses it with its old
        // content.
        let there = self.disk.find(&path);
        let (file, on_map) = match there {
            Some(file) => {
                self.disk.extend(file, size_bytes);
                (file, self.diagram_file_index(&path))
            }
            None => (
                self.disk.create(path.clone(), size_bytes),
                self.map.allocate_file_index(),
            ),
        };
        if let Some(queue) = self.queues.get_mut(no) {
            queue.files.files.push(MappedFile {
                file,
                on_map,
                name,
                from,
                wrote: 0,
                flushed: 0,
                first_in_queue,
            });
        }
        self.record_queue_file_step(
            &rules::DISPATCH_NEW_FILE,
            &path,
            facts! { path = &path, queue = Fact::queue(label) },
            match there {
                Some(_) => Change::Wrote {
                    file: on_map,
                    from: size_bytes,
                    to: 0,
                },
                None => Change::Created {
                    path: path.clone(),
                    lane,
                    start: from,
                    size: size_bytes,
                },
            },
        );
        Ok(true)
    }

    /// Records a trace step about a queue file. The step includes the pending changes to the
    /// diagram of the store, because they may add the row for the file's queue.
    fn record_queue_file_step(
        &mut self,
        rule: &'static Rule,
        path: &StorePath,
        facts: Facts,
        change: Change,
    ) {
        let mut changes = std::mem::take(&mut self.dispatched.changes);
        changes.push(change);
        self.record_step(rule, Some(Location::missing(path)), facts, changes);
    }

    /// Pads a queue's first file with blank entries up to the first message (`fillPreBlank`).
    fn fill_pre_blank(&mut self, no: usize, expected: i64) -> StartupResult {
        let Some(queue) = self.queues.get(no) else {
            return Ok(());
        };
        let fresh = queue
            .files
            .files
            .last()
            .is_some_and(|file| file.first_in_queue && file.wrote == 0);
        if !self.rule_applies(&rules::DISPATCH_PRE_BLANK, fresh) {
            return Ok(());
        }
        let until = queue.files.position_of(expected);
        let (label, lane, before) = (queue.key.label(), queue.lane, queue.end());
        let mut at = 0;
        while at < until {
            self.append_queue_entry(no, Unit::BLANK)?;
            at = at.saturating_add(UNIT);
        }
        let Some(queue) = self.queues.get_mut(no) else {
            return Ok(());
        };
        queue.min_logic_offset = expected;
        queue.files.flushed_where = expected;
        let (after, units) = (
            queue.end(),
            java_div(i64::from(until), i64::from(UNIT)).max(0),
        );
        let last = queue.files.files.last();
        let wrote = last.map_or(0, |file| file.wrote);
        let path = last
            .map(|file| file.file)
            .map(|file| self.disk.path(file))
            .unwrap_or_else(|| StorePath::new(""));
        self.store_log.print(
            &lines::PRE_BLANK,
            || facts! { path = &path, offset = expected, wrote = wrote },
        );
        self.record_queue_file_step(
            &rules::DISPATCH_PRE_BLANK,
            &path,
            facts! { queue = Fact::queue(label), units = units },
            Change::Lane {
                lane,
                from: before,
                to: after,
                how: LaneMove::Read,
            },
        );
        Ok(())
    }

    /// Prints a log line with the expected and actual byte offsets of a queue entry.
    fn print_entry_offset_mismatch(
        &mut self,
        line: &'static BrokerLogStatement,
        no: usize,
        expected: i64,
        current: i64,
    ) {
        let Some(queue) = self.queues.get(no) else {
            return;
        };
        self.store_log.print(line, || {
            facts! {
                expected = expected,
                current = current,
                topic = Fact::topic(queue.key.topic.as_str()),
                queue = queue.key.id,
                diff = expected.wrapping_sub(current),
            }
        });
    }

    /// Reports a queue entry that the broker appends at the queue's end, although its message has a
    /// different queue offset. All later entries of the queue get the wrong queue offset too.
    fn report_out_of_order(&mut self, no: usize, expected: i64, current: i64) {
        let Some(queue) = self.queues.get_mut(no) else {
            return;
        };
        if std::mem::replace(&mut queue.reported_out_of_order, true) {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_OUT_OF_ORDER);
            return;
        }
        let label = queue.key.label();
        let unit = i64::from(UNIT);
        let facts = facts! {
            queue = Fact::queue(label),
            expected = java_div(expected, unit),
            current = java_div(current, unit),
            units = java_div(expected.wrapping_sub(current), unit),
        };
        self.record_step(&rules::DISPATCH_OUT_OF_ORDER, None, facts, Vec::new());
    }

    /// Appends an entry to a queue's last file (`MappedFile#appendMessage`). Returns false if the
    /// entry does not fit, which can happen only in a misnamed file.
    fn append_queue_entry(&mut self, no: usize, unit: Unit) -> StartupResult<bool> {
        let Some(queue) = self.queues.get_mut(no) else {
            return Ok(false);
        };
        let size = queue.files.file_size;
        let Some(file) = queue.files.last_mut() else {
            return Ok(false);
        };
        let end = file.wrote.saturating_add(UNIT);
        if end > size {
            return Ok(false);
        }
        self.disk
            .write(file.file, pos_of(i64::from(file.wrote)), &unit.to_bytes())?;
        file.wrote = end;
        Ok(true)
    }
}
