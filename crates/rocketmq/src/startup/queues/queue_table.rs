//! The last phase of `load()`, which computes the next and the minimum offset of every queue
//! (`recoverTopicQueueTable`, `correctMinOffset`).

use super::consume_queues::{ConsumeQueue, QueueEntryReader};
use crate::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::format::message;
use crate::release::MinOffsetSearch;
use crate::rules;
use crate::startup::common::mapped_file_queue::MappedFile;
use crate::startup::common::store_log::lines::{self, BrokerLogStatement};
use crate::startup::record::check_message::{RecordCheckResult, check_message};
use crate::startup::{NO_OFFSET, StartupContext, StartupError, StartupResult};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_div, long_of, pos_of, u32_bits, usize_of};
use storescope_bytes::store::ReadError;
use storescope_model::facts;
use storescope_model::replay::trace::{Change, LaneMove};
use storescope_model::{Fact, Facts, Location};

/// A record that ends within the written data of its commit log file.
struct CompleteRecord {
    file: MappedFile,
    position: i64,
    size: i64,
}

impl CompleteRecord {
    fn offset(&self) -> i64 {
        self.file.from.wrapping_add(self.position)
    }
}

/// Returns the key of a queue in the broker's `topicQueueTable`.
fn table_key(topic: &str, queue_id: i32) -> String {
    format!("{topic}-{queue_id}")
}

/// Returns the facts of a step that moves a queue's minimum to byte offset `min_logic_offset`.
fn min_offset_facts(label: String, min_logic_offset: i64) -> Facts {
    facts! { queue = Fact::queue(label), offset = java_div(min_logic_offset, i64::from(UNIT)) }
}

impl StartupContext<'_> {
    /// Computes the next and the minimum offset of every queue (`recoverTopicQueueTable`).
    pub(crate) fn recover_topic_queue_table(&mut self) -> StartupResult {
        // RocksDB queues store their next offsets, so only their minimum offsets are computed.
        if self.rocksdb.is_some() {
            return self.present_rocksdb_queues_as_files();
        }
        if !self.is_rule_enabled(&rules::QUEUE_TABLE) {
            return Ok(());
        }
        let min_phy_offset = self.log.min_offset();
        let search = self.settings.release.policy().min_offset;
        self.queues.next_offsets.clear();
        for queue_index in self.queues.indices_in_broker_order() {
            match search {
                MinOffsetSearch::Forwards => {
                    self.correct_min_offset_by_scan(queue_index, min_phy_offset)?
                }
                MinOffsetSearch::Halves => {
                    self.correct_min_offset_by_bisection(queue_index, min_phy_offset)?
                }
            }
            if let Some(queue) = self.queues.get(queue_index) {
                self.queues.next_offsets.insert(
                    table_key(&queue.key.topic, queue.key.id),
                    queue.max_offset_in_queue(),
                );
            }
        }
        if self.reserves_unconfirmed_offsets() {
            self.reserve_unconfirmed_queue_offsets()?;
        }
        self.record_step_with_dispatch(
            &rules::QUEUE_TABLE,
            None,
            facts! { queues = self.queues.len() },
        );
        Ok(())
    }

    /// Returns true if the messages after `confirmOffset` keep their queue offsets, although they
    /// are not dispatched yet.
    fn reserves_unconfirmed_offsets(&self) -> bool {
        let reserves_before_role =
            self.settings.waits_for_role() && self.settings.release.policy().counts_waiting;
        let reserves_offsets = self.settings.duplication_enable || reserves_before_role;
        self.rule_applies(&rules::UNCONFIRMED_COUNTED, reserves_offsets)
    }

    /// Sets a queue's minimum offset to its first entry whose message is still in the commit log
    /// (`correctMinOffset`, 4.9). Only the first file is searched. The extension files before that
    /// entry are deleted.
    fn correct_min_offset_by_scan(
        &mut self,
        queue_index: usize,
        min_phy_offset: i64,
    ) -> StartupResult {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(());
        };
        let Some(first_file) = queue.files.files.first() else {
            return Ok(());
        };
        let label = queue.key.label();
        let Some((position, entry)) =
            self.scan_for_unexpired_entry(queue, first_file, min_phy_offset)?
        else {
            if first_file.wrote > 0 {
                let file_end = first_file.from.wrapping_add(first_file.wrote.into());
                self.handle_expired_first_file(queue_index, file_end);
            }
            return Ok(());
        };
        let min = first_file.from.wrapping_add(long_of(position));
        let has_moved = queue.min_logic_offset != min;
        self.print_min_offset(&lines::MIN_OFFSET, queue_index, min);
        self.set_min_logic_offset(queue_index, min);
        if has_moved {
            self.record_decision(&rules::MIN_OFFSET, None, min_offset_facts(label, min));
        } else {
            self.dispatched.count_rule_application(&rules::MIN_OFFSET);
        }
        self.drop_extension_before(queue_index, entry.tags_code);
        Ok(())
    }

    /// Records that the broker leaves a queue's minimum offset unchanged, although every entry of
    /// its first file has expired. If a test disables that rule, the minimum moves to `file_end`.
    fn handle_expired_first_file(&mut self, queue_index: usize, file_end: i64) {
        if self.is_rule_enabled(&rules::MIN_OFFSET_NONE) {
            let facts = facts! { queue = self.queue_label_fact(queue_index) };
            self.record_decision(&rules::MIN_OFFSET_NONE, None, facts);
        } else {
            self.set_min_logic_offset(queue_index, file_end);
        }
    }

    /// Reads a queue file from its start, and returns the first entry whose message is still in the
    /// commit log, with the entry's position.
    fn scan_for_unexpired_entry(
        &self,
        queue: &ConsumeQueue,
        file: &MappedFile,
        min_phy_offset: i64,
    ) -> StartupResult<Option<(u64, Unit)>> {
        let mut reader = QueueEntryReader::new(self.disk.reader(file.file));
        while reader.at < pos_of(i64::from(file.wrote)) {
            let position = reader.at;
            let Some(entry) = reader.next()? else {
                break;
            };
            if self.rule_applies(&rules::MIN_OFFSET, entry.offset >= min_phy_offset) {
                return Ok(Some((position, entry)));
            }
            if position == 0 {
                let expired = queue
                    .summarized(file, &self.disk)
                    .prefix_before(min_phy_offset);
                reader.at = reader.at.max(expired.bytes());
            }
        }
        Ok(None)
    }

    fn set_min_logic_offset(&mut self, queue_index: usize, offset: i64) {
        if let Some(queue) = self.queues.get_mut(queue_index) {
            queue.min_logic_offset = offset;
        }
    }

    /// Reproduces `correctMinOffset` of 5.x: a binary search of the first queue file finds the
    /// first entry whose message is still in the commit log. The search assumes that the entries
    /// are in log order, and is skipped if even the last entry's message is gone.
    fn correct_min_offset_by_bisection(
        &mut self,
        queue_index: usize,
        min_phy_offset: i64,
    ) -> StartupResult {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(());
        };
        let label = queue.key.label();
        let min = queue.min_logic_offset;
        let max = queue.files.max_offset();
        // Up to 5.5.0, the broker also skips the correction for an empty queue, whose minimum
        // offset equals its maximum.
        let corrects_empty_queue = self.is_rule_enabled(&rules::MIN_OFFSET_EMPTY);
        if corrects_empty_queue && queue.files.files.is_empty() {
            self.print_min_offset(&lines::QUEUE_EMPTY, queue_index, min);
            self.reset_queue_without_files(queue_index);
            return Ok(());
        }
        if min > max || (min == max && !corrects_empty_queue) {
            self.print_min_offset(&lines::QUEUE_NOT_VALID, queue_index, min);
            return Ok(());
        }
        let Some(last_file) = queue.files.files.last().cloned() else {
            return Ok(());
        };
        // Up to 5.4, the broker throws if the last file has no entry.
        let last_entry = self.read_queue_entry_ending_at(&last_file, last_file.wrote)?;
        if self.rule_applies(&rules::MIN_OFFSET_EMPTY_FILE, last_entry.is_none()) {
            return Err(self.fail_on_empty_last_queue_file(label, &last_file));
        }
        let all_expired = last_entry.is_some_and(|entry| entry.offset < min_phy_offset);
        if self.rule_applies(&rules::MIN_OFFSET_PASSED, all_expired) {
            self.set_min_logic_offset(queue_index, max);
            self.print_min_offset(&lines::MIN_OFFSET_PASSED, queue_index, max);
            let facts = min_offset_facts(label, max);
            self.record_decision(&rules::MIN_OFFSET_PASSED, None, facts);
            return Ok(());
        }
        self.advance_min_offset_in_first_file(queue_index, min_phy_offset)
    }

    /// Records that `correctMinOffset` throws because the last file of a queue has no entry.
    fn fail_on_empty_last_queue_file(&mut self, label: String, file: &MappedFile) -> StartupError {
        let location = self.file_location(file.file);
        let facts = facts! { queue = Fact::queue(label), path = &location.file };
        self.record_startup_failure(&rules::MIN_OFFSET_EMPTY_FILE, Some(location), facts)
    }

    /// Moves a queue's minimum offset to the first entry of its first file whose message is still
    /// in the commit log.
    fn advance_min_offset_in_first_file(
        &mut self,
        queue_index: usize,
        min_phy_offset: i64,
    ) -> StartupResult {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(());
        };
        let Some(file) = queue.files.files.first().cloned() else {
            return Ok(());
        };
        // The position is negative if the file that held the minimum offset has been deleted.
        let old_position = queue.min_logic_offset.wrapping_sub(file.from);
        let start = old_position.max(0);
        if start >= i64::from(file.wrote) {
            return Ok(());
        }
        let Some(first_entry) = self.read_queue_entry_at(&file, start)? else {
            return Ok(());
        };
        let is_unchanged = old_position >= 0 && first_entry.offset >= min_phy_offset;
        if self.rule_applies(&rules::MIN_OFFSET_STANDS, is_unchanged) {
            self.dispatched
                .count_rule_application(&rules::MIN_OFFSET_STANDS);
            self.store_log.print(
                &lines::MIN_OFFSET_STANDS,
                || facts! { offset = first_entry.offset, min = min_phy_offset },
            );
            return Ok(());
        }
        let Some(position) = self.bisect_for_unexpired_entry(&file, start, min_phy_offset)? else {
            return Ok(());
        };
        self.move_min_offset_to_entry(queue_index, &file, position)
    }

    /// Makes the entry at `position` in `file` the first readable one of its queue, and deletes the
    /// extension files before it.
    fn move_min_offset_to_entry(
        &mut self,
        queue_index: usize,
        file: &MappedFile,
        position: i64,
    ) -> StartupResult {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(());
        };
        if !self.is_rule_enabled(&rules::MIN_OFFSET_HALVES) {
            return Ok(());
        }
        let min = file.from.wrapping_add(position);
        let facts = min_offset_facts(queue.key.label(), min);
        self.set_min_logic_offset(queue_index, min);
        self.print_min_offset(&lines::MIN_OFFSET, queue_index, min);
        let location = Location::before(&self.disk.path(file.file), pos_of(position), UNIT_U64);
        self.record_decision(&rules::MIN_OFFSET_HALVES, Some(location), facts);
        if let Some(entry) = self.read_queue_entry_at(file, position)? {
            self.drop_extension_before(queue_index, entry.tags_code);
        }
        Ok(())
    }

    fn print_min_offset(
        &mut self,
        line: &'static BrokerLogStatement,
        queue_index: usize,
        min: i64,
    ) {
        let Some(queue) = self.queues.get(queue_index) else {
            return;
        };
        self.store_log.print(line, || {
            facts! {
                offset = java_div(min, i64::from(UNIT)),
                topic = Fact::topic(queue.key.topic.as_str()),
                queue = queue.key.id,
            }
        });
    }

    /// Resets a queue that has lost all its files to offset 0 (since 5.5.1).
    fn reset_queue_without_files(&mut self, queue_index: usize) {
        self.dispatched
            .count_rule_application(&rules::MIN_OFFSET_EMPTY);
        if let Some(queue) = self.queues.get_mut(queue_index) {
            let before = queue.end();
            queue.min_logic_offset = 0;
            queue.max_physic_offset = NO_OFFSET;
            let after = queue.end();
            if before != after {
                self.dispatched.changes.push(Change::Lane {
                    lane: queue.lane,
                    from: before,
                    to: after,
                    how: LaneMove::Read,
                });
            }
        }
    }

    /// Returns the position of the first entry at or after `start` whose message is still in the
    /// commit log. The binary search assumes that the entries are in log order.
    fn bisect_for_unexpired_entry(
        &self,
        file: &MappedFile,
        start: i64,
        min_phy_offset: i64,
    ) -> StartupResult<Option<i64>> {
        let entry_size = i64::from(UNIT);
        let log_offset_at = |distance: i64| -> StartupResult<Option<i64>> {
            let entry = self.read_queue_entry_at(file, start.saturating_add(distance))?;
            Ok(entry.map(|entry| entry.offset))
        };
        // Both bounds are in bytes from `start`. Like the broker, the search narrows them to two
        // adjacent entries and then checks those one by one.
        let mut low = 0i64;
        let mut high = i64::from(file.wrote)
            .saturating_sub(start)
            .saturating_sub(entry_size);
        while high.saturating_sub(low) > entry_size {
            let unaligned_middle = java_div(low.saturating_add(high), 2);
            let middle = java_div(unaligned_middle, entry_size).saturating_mul(entry_size);
            match log_offset_at(middle)? {
                Some(offset) if offset > min_phy_offset => high = middle,
                Some(offset) if offset == min_phy_offset => {
                    low = middle;
                    high = middle;
                }
                // A missing entry counts as expired.
                Some(_) | None => low = middle,
            }
        }
        while low <= high {
            if log_offset_at(low)?.is_some_and(|offset| offset >= min_phy_offset) {
                return Ok(Some(start.saturating_add(low)));
            }
            low = low.saturating_add(entry_size);
        }
        Ok(None)
    }

    fn read_queue_entry_ending_at(
        &self,
        file: &MappedFile,
        end: i32,
    ) -> StartupResult<Option<Unit>> {
        self.read_queue_entry_at(file, i64::from(end).saturating_sub(i64::from(UNIT)))
    }

    /// Reads the queue entry at a byte position in a file.
    pub(crate) fn read_queue_entry_at(
        &self,
        file: &MappedFile,
        at: i64,
    ) -> StartupResult<Option<Unit>> {
        let Ok(at) = u64::try_from(at) else {
            return Ok(None);
        };
        let mut bytes = [0; 20];
        self.disk.reader(file.file).read_exact_at(at, &mut bytes)?;
        Ok(consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()).ok())
    }

    /// Reserves the queue offsets of the messages from `confirmOffset` onwards, which are not in
    /// any queue yet (`compensateForHA`).
    fn reserve_unconfirmed_queue_offsets(&mut self) -> StartupResult {
        let mut offset = match self.confirm_offset {
            NO_OFFSET => 0,
            confirm_offset => confirm_offset,
        };
        self.store_log
            .print(&lines::UNCONFIRMED_FROM, || facts! { offset = offset });
        let mut message_count = 0u64;
        while let Some(record) = self.locate_complete_record(offset)? {
            // A read at offset 0 returns the first file, even if that starts later.
            if record.offset() > offset {
                offset = record.offset();
                continue;
            }
            let bytes = self.read_complete_record(&record)?;
            let frame = message::parse_size_and_magic(&mut Cursor::whole(&bytes), &mut ());
            // A record that is too short to have a magic code fails like one with an unknown code.
            let magic = frame.map_or(0, |frame| frame.magic);
            if magic == message::BLANK_MAGIC && record.size > 0 {
                offset = offset.wrapping_add(record.size);
                continue;
            }
            if magic != message::MESSAGE_MAGIC {
                self.fail_on_unconfirmed_magic(&record, magic)?;
                break;
            }
            let Some(next_offset) = self.reserve_queue_offset(&record, offset, &bytes) else {
                break;
            };
            offset = next_offset;
            message_count = message_count.saturating_add(1);
        }
        if message_count > 0 {
            let facts = facts! { messages = message_count, offset = self.confirm_offset };
            self.record_decision(&rules::UNCONFIRMED_COUNTED, None, facts);
        }
        Ok(())
    }

    fn read_complete_record(&self, record: &CompleteRecord) -> Result<Vec<u8>, ReadError> {
        let mut bytes = vec![0; usize_of(pos_of(record.size))];
        let reader = self.disk.reader(record.file.file);
        reader.read_exact_at(pos_of(record.position), &mut bytes)?;
        Ok(bytes)
    }

    /// Fails startup because of an unconfirmed record's magic code. `compensateForHA` accepts only
    /// that of a version 1 message, so it rejects even a valid version 2 message.
    fn fail_on_unconfirmed_magic(&mut self, record: &CompleteRecord, magic: i32) -> StartupResult {
        if !self.is_rule_enabled(&rules::UNCONFIRMED_MAGIC) {
            return Ok(());
        }
        let path = self.disk.path(record.file.file);
        let location = Location::before(&path, pos_of(record.position), message::FRAME_LEN);
        let facts = facts! { path = &path, offset = record.offset(), found = u32_bits(magic) };
        Err(self.record_startup_failure(&rules::UNCONFIRMED_MAGIC, Some(location), facts))
    }

    /// Reserves the queue offset of the message in `bytes`, which is at log offset `offset`.
    /// Returns the offset of the next record, or `None` if the message is invalid.
    fn reserve_queue_offset(
        &mut self,
        record: &CompleteRecord,
        offset: i64,
        bytes: &[u8],
    ) -> Option<i64> {
        let check_crc = true;
        let options = self.recovery_validation_options(check_crc);
        let request = match check_message(&mut Cursor::whole(bytes), options) {
            Ok(RecordCheckResult::Message(request)) => request,
            Ok(RecordCheckResult::Bad(invalid)) => {
                let path = self.disk.path(record.file.file);
                self.print_reject(&path, pos_of(record.position), &invalid.reject);
                return None;
            }
            // The caller has ruled out padding, and `bytes` holds the entire record.
            Ok(RecordCheckResult::Blank) | Err(_) => return None,
        };
        let key = table_key(&request.topic(bytes), request.queue_id);
        let next_offset = offset.wrapping_add(i64::from(request.msg_size));
        self.store_log.print(
            &lines::UNCONFIRMED_COUNTED,
            || facts! { queue = Fact::queue(key.as_str()), offset = next_offset },
        );
        self.queues
            .next_offsets
            .insert(key, request.queue_offset.wrapping_add(1));
        Some(next_offset)
    }

    /// Returns the file, position and size of the record at `offset`, if it ends within the written
    /// data (`selectOneMessageByOffset`), and otherwise prints the broker's warning. The size is
    /// the stored one, so it may be zero or negative.
    fn locate_complete_record(&mut self, offset: i64) -> Result<Option<CompleteRecord>, ReadError> {
        let Some(file) = self.log.file_for_read(offset).cloned() else {
            self.store_log.print_not_matched(&self.log, offset);
            return Ok(None);
        };
        let position = i64::from(self.log.position_of(offset));
        let wrote = i64::from(file.wrote);
        let size_field_len = long_of(message::INT_LEN);
        if position < 0 || position.saturating_add(size_field_len) > wrote {
            self.print_invalid_position(&file, position, size_field_len);
            return Ok(None);
        }
        let mut size_field = [0; size_of::<i32>()];
        self.disk
            .reader(file.file)
            .read_exact_at(pos_of(position), &mut size_field)?;
        let size = i64::from(i32::from_be_bytes(size_field));
        if position.saturating_add(size) > wrote {
            self.print_invalid_position(&file, position, size);
            return Ok(None);
        }
        Ok(Some(CompleteRecord {
            file,
            position,
            size,
        }))
    }

    /// Prints the warning of `selectMappedBuffer` about an invalid position.
    fn print_invalid_position(&mut self, file: &MappedFile, position: i64, size: i64) {
        self.store_log.print(
            &lines::POSITION_INVALID,
            || facts! { position = position, size = size, from = file.from },
        );
    }
}
