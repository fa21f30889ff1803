//! Dispatches a message to its consume queue and to the index (`doDispatch` and its two
//! dispatchers, as of 4.9).
//!
//! A scan dispatches millions of messages, so the effects are accumulated and attached to the next
//! step. Only rare and important events get their own step: a new file, front padding, or an
//! out-of-order entry.

use super::common::mapped_file_queue::{MappedFile, MappedFileQueue};
use super::common::store_log::lines::{self, BrokerLogStatement};
use super::key_index::lazy_rebuild::DispatchRecord;
use super::log_location;
use super::record::check_message::SCHEDULE_TOPIC;
use super::record::dispatch_request::DispatchRequest;
use super::{StartupContext, StartupResult};
use crate::format::checkpoint::FIELDS_WITH_LOGICS_OFFSET;
use crate::format::consume_queue::{UNIT, Unit};
use crate::format::layout::file_name;
use crate::format::message::{self, Transaction};
use crate::rules;
use std::cell::OnceCell;
use std::ptr;
use storescope_bytes::decode::num::{java_div, pos_of};
use storescope_bytes::store::StorePath;
use storescope_bytes::store::overlay::FileNo;
use storescope_model::facts;
use storescope_model::replay::trace::{Change, LaneEnd, LaneMove, RuleId};
use storescope_model::{Fact, Facts, Location, Phase, Rule};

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
        self.count_rule_applications(rule, 1);
    }

    /// Like [`Self::count_rule_application`], for one or more occurrences.
    #[inline]
    pub fn count_rule_applications(&mut self, rule: &'static Rule, times: u64) {
        match self
            .tally
            .iter_mut()
            .find(|(known, _)| ptr::eq(*known, rule))
        {
            Some((_, count)) => *count = count.saturating_add(times),
            None => self.tally.push((rule, times)),
        }
    }

    /// Notes that queue number `queue_index` has grown, so that the next trace step reports its new
    /// end. Called once per queue and step.
    pub fn queue_changed(&mut self, queue_index: usize) {
        self.queues.push(queue_index);
    }

    /// Counts one appended queue entry.
    pub fn count_queued(&mut self) {
        self.queued = self.queued.saturating_add(1);
    }

    /// Counts entries added to the index file at position `at`.
    #[inline]
    pub fn count_indexed(&mut self, at: usize, entries: u64) {
        self.indexed = self.indexed.saturating_add(entries);
        if self.index_files.last() != Some(&at) {
            self.index_files.push(at);
        }
    }
}

/// Describes the growth of a queue or an index file as a change to the diagram of the store.
fn lane_growth(lane: usize, from: LaneEnd, to: LaneEnd) -> Change {
    Change::Lane {
        lane,
        from,
        to,
        how: LaneMove::Rebuilt,
    }
}

/// Describes the write position of a queue's last file as a change to the diagram of the store.
fn last_write_position(files: &MappedFileQueue) -> Option<Change> {
    let file = files.files.last()?;
    Some(Change::Wrote {
        file: file.diagram_index,
        from: 0,
        to: pos_of(i64::from(file.wrote)),
    })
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
    /// the previous step. `extra_changes` are appended to the step.
    pub(crate) fn record_step_with_changes(
        &mut self,
        rule: &'static Rule,
        location: Option<Location>,
        facts: Facts,
        extra_changes: Vec<Change>,
    ) {
        let effects = std::mem::take(&mut self.dispatched);
        let rule_counts = self.rule_counts(&effects);
        let mut changes = effects.changes;
        for queue_index in effects.queues {
            if let Some(queue) = self.queues.get_mut(queue_index)
                && let Some(before) = queue.take_start_of_rebuilt()
            {
                changes.push(lane_growth(queue.lane, before, queue.end()));
                changes.extend(last_write_position(&queue.files));
            }
        }
        for file_index in effects.index_files {
            if let Some(file) = self.index.files.get_mut(file_index)
                && let Some(before) = file.end_at_last_step.take()
            {
                changes.push(lane_growth(file.lane, before, file.end()));
            }
        }
        changes.extend(extra_changes);
        let log_lines = self.store_log.take();
        self.recorder
            .step_with_log(rule, location, facts, changes, rule_counts, log_lines);
    }

    /// Returns how often dispatch applied each rule, sorted by rule id. The counts of queue entries
    /// and index entries come last.
    fn rule_counts(&self, effects: &DispatchEffectsSinceLastStep) -> Vec<(RuleId, u64)> {
        let mut counts: Vec<(RuleId, u64)> = effects
            .tally
            .iter()
            .map(|(rule, count)| (RuleId::Borrowed(rule.id), *count))
            .collect();
        counts.sort_by(|(left, _), (right, _)| left.cmp(right));
        let queue_rule = match self.rocksdb {
            Some(_) => &rules::ROCKSDB_PUT,
            None => &rules::DISPATCH_QUEUED,
        };
        for (rule, count) in [
            (queue_rule, effects.queued),
            (&rules::INDEX_PUT, effects.indexed),
        ] {
            if count > 0 {
                counts.push((RuleId::Borrowed(rule.id), count));
            }
        }
        counts
    }

    /// Records what the message at log offsets `from..to` changed, so that recovery can be played
    /// back message by message. Does nothing unless playback was requested and samples this
    /// message.
    pub(crate) fn record_message_playback_step(&mut self, phase: Phase, from: i64, to: i64) {
        let Some(playback) = &mut self.playback else {
            return;
        };
        let is_sampled = playback.read(phase, from, to, self.recorder.steps().len());
        if !is_sampled {
            return;
        }
        let mut changes = Vec::new();
        let mut write_positions = Vec::new();
        for &queue_index in &self.dispatched.queues {
            if let Some(queue) = self.queues.get(queue_index)
                && let Some(end_at_step) = queue.end_at_last_step
                && let Some(previous_end) = playback.moved(queue.lane, end_at_step, queue.end())
            {
                changes.push(lane_growth(queue.lane, previous_end, queue.end()));
                write_positions.extend(last_write_position(&queue.files));
            }
        }
        for &file_index in &self.dispatched.index_files {
            if let Some(file) = self.index.files.get(file_index)
                && let Some(end_at_step) = file.end_at_last_step
                && let Some(previous_end) = playback.moved(file.lane, end_at_step, file.end())
            {
                changes.push(lane_growth(file.lane, previous_end, file.end()));
            }
        }
        changes.append(&mut write_positions);
        let is_verified = phase == Phase::Scan;
        playback.record(to, is_verified, changes);
    }

    /// Prepares the valid message at `position` in a log file for dispatch. The ranges in `request`
    /// refer to `texts`.
    #[inline(always)]
    pub(crate) fn dispatch_record<'r>(
        &self,
        request: &'r DispatchRequest,
        texts: &'r [u8],
        log_file: FileNo,
        position: u64,
    ) -> DispatchRecord<'r> {
        DispatchRecord {
            request,
            texts,
            log_file,
            position,
            splits_values: self.settings.release.policy().splits_values,
            parsed_properties: OnceCell::new(),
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
        // Consumers must not see a transactional message that is not committed.
        let is_uncommitted = matches!(
            message::transaction(request.sys_flag),
            Transaction::Prepared | Transaction::Rollback
        );
        if self.rule_applies(&rules::DISPATCH_TRANSACTION, is_uncommitted) {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_TRANSACTION);
        } else {
            self.dispatch_to_queue(record)?;
        }
        self.build_index(record)
    }

    /// Adds a message to its consume queue. Notes a delayed message whose new entry has no due
    /// time, because the broker delivers it immediately.
    #[inline]
    fn dispatch_to_queue(&mut self, record: &DispatchRecord<'_>) -> StartupResult {
        let request = record.request;
        let queued_before = self.dispatched.queued;
        self.put_message_position_info_wrapper(record)?;
        let is_due_at_once = request.deliver_at.is_none()
            && record.topic_bytes() == SCHEDULE_TOPIC.as_bytes()
            && self.dispatched.queued > queued_before
            && record.properties().has_delay();
        if is_due_at_once {
            let offset = request.commit_log_offset;
            let location = log_location(self, offset, request.msg_size);
            self.observations.due_at_once.add(offset, || location);
        }
        Ok(())
    }

    /// Writes a message's queue entry to RocksDB, to a queue file or to both
    /// (`putMessagePositionInfoWrapper`).
    fn put_message_position_info_wrapper(&mut self, record: &DispatchRecord<'_>) -> StartupResult {
        let request = record.request;
        if self.rocksdb.is_some() {
            return self.put_in_rocksdb(record);
        }
        if self.rocksdb_copy.is_some() {
            self.put_in_rocksdb_copy(request, &record.topic());
        }
        // Batch queues are not simulated. The first test avoids decoding the topic in most stores.
        if !self.special_queues.is_empty() && self.special_queues.contains(&record.topic()) {
            return Ok(());
        }
        let queue_index = self.find_or_create_record_queue(record);
        let can_write = !self.queues.has_failed || !self.is_rule_enabled(&rules::DISPATCH_NO_FILE);
        let is_queued = can_write && self.put_message_position_info(queue_index, record)?;
        if !is_queued {
            self.mark_queues_unwritable(queue_index, request.commit_log_offset);
            return Ok(());
        }
        self.note_queued_store_time(request.store_timestamp);
        Ok(())
    }

    /// Updates `logicsMsgTimestamp`, in releases before 5.5 (fewer than six checkpoint fields).
    /// Later ones update it at the next queue flush, a second after startup.
    #[inline]
    pub(super) fn note_queued_store_time(&mut self, store_timestamp: i64) {
        if self.settings.release.policy().checkpoint_longs < FIELDS_WITH_LOGICS_OFFSET {
            self.checkpoint.logics_msg_timestamp = store_timestamp;
        }
    }

    /// Handles a queue entry that cannot be written. The broker retries for thirty seconds and then
    /// marks all queues as unwritable, so later messages are only counted.
    fn mark_queues_unwritable(&mut self, queue_index: usize, log_offset: i64) {
        if self.queues.has_failed {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_NO_FILE);
            return;
        }
        self.queues.has_failed = true;
        self.log_queue_write_failures(queue_index, log_offset);
        let facts = facts! { queue = self.queue_label_fact(queue_index) };
        self.record_decision(&rules::DISPATCH_NO_FILE, None, facts);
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
    fn log_queue_write_failures(&mut self, queue_index: usize, offset: i64) {
        let Some(queue) = self.queues.get(queue_index) else {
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

    /// Appends the queue entry for a message, unless the queue already has it
    /// (`putMessagePositionInfo`). Like the broker, returns false only if a write fails, and true
    /// for a skipped entry.
    fn put_message_position_info(
        &mut self,
        queue_index: usize,
        record: &DispatchRecord<'_>,
    ) -> StartupResult<bool> {
        let request = record.request;
        // The broker writes the extension entry even for a message that is already queued.
        let extension_address = if self.settings.consume_queue_ext {
            self.append_extension_entry(queue_index, record)?
        } else {
            None
        };
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(false);
        };
        let mut entry = Unit {
            offset: request.commit_log_offset,
            size: request.msg_size,
            tags_code: 0,
        };
        let old_max = queue.max_physic_offset;
        let new_max = self.max_physic_offset_for(entry);
        if self.rule_applies(&rules::DISPATCH_REPEATED, new_max <= old_max) {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_REPEATED);
            self.store_log.print(
                &lines::REPEATED,
                || facts! { max = old_max, offset = entry.offset },
            );
            return Ok(true);
        }
        let entry_byte_offset = request.queue_offset.wrapping_mul(i64::from(UNIT));
        if !self.ensure_queue_file(queue_index, entry_byte_offset)? {
            return Ok(false);
        }
        // The broker appends the entry for queue offset 0 without checking where the queue ends.
        if request.queue_offset != 0 {
            self.fill_pre_blank(queue_index, entry_byte_offset)?;
            if !self.accepts_entry_at(queue_index, entry_byte_offset) {
                return Ok(true);
            }
        }
        // The tag is hashed only now, because most messages of a scan are already queued.
        entry.tags_code = extension_address.unwrap_or_else(|| record.tags_code());
        self.extend_queue(queue_index, entry, new_max)
    }

    /// Appends a message's entry to a queue and counts it. Returns false if the entry does not fit,
    /// but advances `maxPhysicOffset` even then.
    #[inline]
    fn extend_queue(
        &mut self,
        queue_index: usize,
        entry: Unit,
        max_physic_offset: i64,
    ) -> StartupResult<bool> {
        if let Some(queue) = self.queues.get_mut(queue_index) {
            if queue.save_end_before_change(entry.offset) {
                self.dispatched.queue_changed(queue_index);
            }
            queue.max_physic_offset = max_physic_offset;
        }
        if self.is_rule_enabled(&rules::DISPATCH_QUEUED)
            && !self.append_queue_entry(queue_index, entry)?
        {
            return Ok(false);
        }
        self.dispatched.count_queued();
        if let Some(queue) = self.queues.get_mut(queue_index) {
            queue.rebuilt = queue.rebuilt.saturating_add(1);
        }
        Ok(true)
    }

    /// Compares the byte offset at which an entry belongs with the end of its queue, and reports a
    /// mismatch. Returns false if the broker skips the entry.
    #[inline]
    fn accepts_entry_at(&mut self, queue_index: usize, expected: i64) -> bool {
        let current = self
            .queues
            .get(queue_index)
            .map_or(0, |queue| queue.files.max_offset());
        if self.rule_applies(&rules::DISPATCH_PLACE_TAKEN, expected < current) {
            self.dispatched
                .count_rule_application(&rules::DISPATCH_PLACE_TAKEN);
            self.print_entry_offset_mismatch(&lines::PLACE_TAKEN, queue_index, expected, current);
            return false;
        }
        if expected != current {
            if !self.is_rule_enabled(&rules::DISPATCH_OUT_OF_ORDER) {
                return false;
            }
            self.print_entry_offset_mismatch(&lines::OUT_OF_ORDER, queue_index, expected, current);
            self.report_out_of_order(queue_index, expected, current);
        }
        true
    }

    /// Creates a queue file if one is needed (`getLastMappedFile`). A queue's first file is named
    /// so that it contains byte offset `entry_offset`; any later file follows the last one. Returns
    /// false if the file cannot be created.
    fn ensure_queue_file(&mut self, queue_index: usize, entry_offset: i64) -> StartupResult<bool> {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(false);
        };
        let Some(file_start) = queue.files.new_file_for(entry_offset) else {
            return Ok(true);
        };
        let folder = queue.key.folder();
        let path = folder.join(&file_name(file_start));
        // Java refuses to open a path that contains NUL.
        if !self.is_rule_enabled(&rules::DISPATCH_NEW_FILE) || path.as_str().contains('\0') {
            return Ok(false);
        }
        let first_in_queue = queue.files.files.is_empty();
        if first_in_queue && !self.store.is_dir(&folder) {
            self.store_log
                .print(&lines::FOLDER_MADE, || facts! { path = &folder });
        }
        let facts = facts! { path = &path, queue = Fact::queue(queue.key.label()) };
        let size = pos_of(i64::from(queue.files.file_size));
        let (mut file, change) = self.open_queue_file(&path, queue.lane, file_start, size);
        file.first_in_queue = first_in_queue;
        if let Some(queue) = self.queues.get_mut(queue_index) {
            queue.files.files.push(file);
        }
        self.record_queue_file_step(&rules::DISPATCH_NEW_FILE, &path, facts, change);
        Ok(true)
    }

    /// Opens an empty queue file that starts at byte offset `start`, and returns it with the change
    /// to the diagram of the store. The file may already exist if `load()` skipped it. The broker
    /// then reuses it with its old content.
    fn open_queue_file(
        &mut self,
        path: &StorePath,
        lane: usize,
        start: i64,
        size: u64,
    ) -> (MappedFile, Change) {
        let name = file_name(start);
        if let Some(file) = self.disk.find(path) {
            self.disk.extend(file, size);
            let diagram_index = self.diagram_file_index(path);
            let rewound = Change::Wrote {
                file: diagram_index,
                from: size,
                to: 0,
            };
            return (MappedFile::empty(file, diagram_index, name, start), rewound);
        }
        let file = self.disk.create(path.clone(), size);
        let diagram_index = self.diagram.allocate_file_index();
        let created = Change::Created {
            path: path.clone(),
            lane,
            start,
            size,
        };
        (MappedFile::empty(file, diagram_index, name, start), created)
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

    /// Pads a queue's first file with blank entries up to byte offset `entry_offset`, where the
    /// entry of the first message belongs (`fillPreBlank`).
    fn fill_pre_blank(&mut self, queue_index: usize, entry_offset: i64) -> StartupResult {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(());
        };
        let last_file = queue.files.files.last();
        let is_new_queue = last_file.is_some_and(|file| file.first_in_queue && file.wrote == 0);
        if !self.rule_applies(&rules::DISPATCH_PRE_BLANK, is_new_queue) {
            return Ok(());
        }
        let padding_len = queue.files.position_of(entry_offset);
        let end_before = queue.end();
        let mut position = 0;
        while position < padding_len {
            self.append_queue_entry(queue_index, Unit::BLANK)?;
            position = position.saturating_add(UNIT);
        }

        if let Some(queue) = self.queues.get_mut(queue_index) {
            queue.min_logic_offset = entry_offset;
            queue.files.flushed_where = entry_offset;
        }
        self.record_pre_blank(queue_index, end_before, padding_len);
        Ok(())
    }

    /// Logs and records that a queue, which ended at `end_before`, was padded with `padding_len`
    /// bytes of blank entries.
    fn record_pre_blank(&mut self, queue_index: usize, end_before: LaneEnd, padding_len: i32) {
        let Some(queue) = self.queues.get(queue_index) else {
            return;
        };
        let Some(file) = queue.files.files.last() else {
            return;
        };
        let path = self.disk.path(file.file);
        self.store_log.print(
            &lines::PRE_BLANK,
            || facts! { path = &path, offset = queue.min_logic_offset, wrote = file.wrote },
        );
        let blank_entries = java_div(i64::from(padding_len), i64::from(UNIT)).max(0);
        let facts = facts! { queue = Fact::queue(queue.key.label()), units = blank_entries };
        let change = Change::Lane {
            lane: queue.lane,
            from: end_before,
            to: queue.end(),
            how: LaneMove::Read,
        };
        self.record_queue_file_step(&rules::DISPATCH_PRE_BLANK, &path, facts, change);
    }

    /// Prints a log line with the expected and actual byte offsets of a queue entry.
    fn print_entry_offset_mismatch(
        &mut self,
        line: &'static BrokerLogStatement,
        queue_index: usize,
        expected: i64,
        current: i64,
    ) {
        let Some(queue) = self.queues.get(queue_index) else {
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
    fn report_out_of_order(&mut self, queue_index: usize, expected: i64, current: i64) {
        let Some(queue) = self.queues.get_mut(queue_index) else {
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
        self.record_decision(&rules::DISPATCH_OUT_OF_ORDER, None, facts);
    }

    /// Appends an entry to a queue's last file (`MappedFile#appendMessage`). Returns false if the
    /// entry does not fit, which can happen only in a misnamed file.
    fn append_queue_entry(&mut self, queue_index: usize, unit: Unit) -> StartupResult<bool> {
        let Some(queue) = self.queues.get_mut(queue_index) else {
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
