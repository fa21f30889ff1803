//! The last phase of `load()`, which computes the next and the minimum offset of every queue
//! (`recoverTopicQueueTable`, `correctMinOffset`).

use super::consume_queues::QueueEntryReader;
use crate::decode::Cursor;
use crate::decode::num::{java_div, long_of, pos_of, usize_of};
use crate::facts;
use crate::recovery::replay::trace::{Change, LaneMove};
use crate::recovery::{Fact, Location};
use crate::rocketmq::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::rocketmq::format::message::{self, MessageVersion};
use crate::rocketmq::release::MinOffsetSearch;
use crate::rocketmq::rules;
use crate::rocketmq::startup::common::mapped_file_queue::MappedFile;
use crate::rocketmq::startup::common::store_log::lines::{self, BrokerLogStatement};
use crate::rocketmq::startup::record::check_message::{
    RecordCheckOptions, RecordCheckResult, check_message,
};
use crate::rocketmq::startup::{StartupContext, StartupResult};
use crate::store::ReadError;

impl StartupContext<'_> {
    /// Computes the next and the minimum offset of every queue (`recoverTopicQueueTable`).
    pub(crate) fn recover_topic_queue_table(&mut self) -> StartupResult {
        if self.rocksdb.is_some() {
            return self.present_rocksdb_queues_as_files();
        }
        if !self.is_rule_enabled(&rules::QUEUE_TABLE) {
            return Ok(());
        }
        let min_phy_offset = self.log.min_offset();
        let search = self.settings.release.policy().min_offset;
        self.topic_queue_table.clear();
        for no in self.queues.indices_in_broker_order() {
            match search {
                MinOffsetSearch::Forwards => self.correct_min_offset(no, min_phy_offset)?,
                MinOffsetSearch::Halves => {
                    self.correct_min_offset_by_bisection(no, min_phy_offset)?
                }
            }
            if let Some(queue) = self.queues.get(no) {
                self.topic_queue_table.insert(
                    format!("{}-{}", queue.key.topic, queue.key.id),
                    queue.max_offset_in_queue(),
                );
            }
        }
        let counts_waiting =
            self.settings.waits_for_role() && self.settings.release.policy().counts_waiting;
        let counts = self.settings.duplication_enable || counts_waiting;
        if counts && self.is_rule_enabled(&rules::UNCONFIRMED_COUNTED) {
            self.reserve_unconfirmed_queue_offsets()?;
        }
        self.record_step_with_dispatch(
            &rules::QUEUE_TABLE,
            None,
            facts! { queues = self.queues.len() },
        );
        Ok(())
    }

    /// Sets a queue's minimum offset to its first entry whose message is still in the commit log
    /// (`correctMinOffset`, 4.9). Only the first file is searched.
    fn correct_min_offset(&mut self, no: usize, min_phy_offset: i64) -> StartupResult {
        let Some(queue) = self.queues.get(no) else {
            return Ok(());
        };
        let Some(first) = queue.files.files.first() else {
            return Ok(());
        };
        let (from, wrote, label) = (
            first.from,
            pos_of(i64::from(first.wrote)),
            queue.key.label(),
        );
        let mut units = QueueEntryReader::new(self.disk.reader(first.file));
        let mut found = None;
        while units.at < wrote {
            let at = units.at;
            match units.next()? {
                Some(unit)
                    if self.is_rule_enabled(&rules::MIN_OFFSET)
                        && unit.offset >= min_phy_offset =>
                {
                    found = Some((at, unit));
                    break;
                }
                Some(_) => {}
                None => break,
            }
        }
        match found {
            Some((at, unit)) => {
                let min = from.wrapping_add(long_of(at));
                self.print_min_offset(&lines::MIN_OFFSET, no, min);
                let moved = self
                    .queues
                    .get(no)
                    .is_some_and(|queue| queue.min_logic_offset != min);
                if let Some(queue) = self.queues.get_mut(no) {
                    queue.min_logic_offset = min;
                }
                if moved {
                    self.record_step(
                        &rules::MIN_OFFSET,
                        None,
                        facts! { queue = Fact::queue(label), offset = java_div(min, i64::from(UNIT)) },
                        Vec::new(),
                    );
                } else {
                    self.dispatched.count_rule_application(&rules::MIN_OFFSET);
                }
                self.drop_extension_before(no, unit.tags_code);
            }
            None if wrote > 0 && !self.is_rule_enabled(&rules::MIN_OFFSET_NONE) => {
                if let Some(queue) = self.queues.get_mut(no) {
                    queue.min_logic_offset = from.wrapping_add(long_of(wrote));
                }
            }
            None if wrote > 0 => self.record_step(
                &rules::MIN_OFFSET_NONE,
                None,
                facts! { queue = Fact::queue(label) },
                Vec::new(),
            ),
            None => {}
        }
        Ok(())
    }

    /// Reproduces `correctMinOffset` of 5.x: a binary search of the first queue file finds the
    /// first entry whose message is still in the commit log. The search assumes that the entries
    /// are in log order, and is skipped if even the last entry's message is gone.
    fn correct_min_offset_by_bisection(&mut self, no: usize, min_phy_offset: i64) -> StartupResult {
        let Some(queue) = self.queues.get(no) else {
            return Ok(());
        };
        let label = queue.key.label();
        let (min, max) = (queue.min_logic_offset, queue.files.max_offset());
        let (first, last) = (queue.files.files.first(), queue.files.files.last());
        let (Some(first), Some(last)) = (first.cloned(), last.cloned()) else {
            if self.is_rule_enabled(&rules::MIN_OFFSET_EMPTY) {
                self.print_min_offset(&lines::QUEUE_EMPTY, no, min);
            } else if min >= max {
                self.print_min_offset(&lines::QUEUE_NOT_VALID, no, min);
            }
            return self.reset_queue_without_files(no);
        };
        // Up to 5.5.0, the broker also skips the correction for an empty queue, whose minimum
        // offset equals its maximum.
        let passed = min > max || (min == max && !self.is_rule_enabled(&rules::MIN_OFFSET_EMPTY));
        if passed {
            self.print_min_offset(&lines::QUEUE_NOT_VALID, no, min);
            return Ok(());
        }
        match self.read_queue_entry_ending_at(&last, last.wrote)? {
            None if self.is_rule_enabled(&rules::MIN_OFFSET_EMPTY_FILE) => {
                let place = self.file_location(last.file);
                let facts = facts! { queue = Fact::queue(label), path = &place.file };
                return Err(self.record_startup_failure(
                    &rules::MIN_OFFSET_EMPTY_FILE,
                    Some(place),
                    facts,
                ));
            }
            Some(unit)
                if self.rule_applies(&rules::MIN_OFFSET_PASSED, unit.offset < min_phy_offset) =>
            {
                let end = last.from.wrapping_add(i64::from(last.wrote));
                if let Some(queue) = self.queues.get_mut(no) {
                    queue.min_logic_offset = end;
                }
                let facts =
                    facts! { queue = Fact::queue(label), offset = java_div(end, i64::from(UNIT)) };
                self.print_min_offset(&lines::MIN_OFFSET_PASSED, no, end);
                self.record_step(&rules::MIN_OFFSET_PASSED, None, facts, Vec::new());
                return Ok(());
            }
            _ => {}
        }
        let start = min.wrapping_sub(first.from);
        let (start, intact) = (start.max(0), start >= 0);
        let wrote = i64::from(first.wrote);
        if start >= wrote {
            return Ok(());
        }
        let Some(unit) = self.read_queue_entry_at(&first, start)? else {
            return Ok(());
        };
        let is_unchanged = intact && unit.offset >= min_phy_offset;
        if self.rule_applies(&rules::MIN_OFFSET_STANDS, is_unchanged) {
            self.dispatched
                .count_rule_application(&rules::MIN_OFFSET_STANDS);
            self.store_log.print(
                &lines::MIN_OFFSET_STANDS,
                || facts! { offset = unit.offset, min = min_phy_offset },
            );
            return Ok(());
        }
        let found = self.find_first_unexpired_entry(&first, start, min_phy_offset)?;
        let Some(at) = found.filter(|_| self.is_rule_enabled(&rules::MIN_OFFSET_HALVES)) else {
            return Ok(());
        };
        let min = first.from.wrapping_add(at);
        if let Some(queue) = self.queues.get_mut(no) {
            queue.min_logic_offset = min;
        }
        self.print_min_offset(&lines::MIN_OFFSET, no, min);
        self.record_step(
            &rules::MIN_OFFSET_HALVES,
            Some(Location::before(
                &self.disk.path(first.file),
                pos_of(at),
                UNIT_U64,
            )),
            facts! { queue = Fact::queue(label), offset = java_div(min, i64::from(UNIT)) },
            Vec::new(),
        );
        if let Some(unit) = self.read_queue_entry_at(&first, at)? {
            self.drop_extension_before(no, unit.tags_code);
        }
        Ok(())
    }

    fn print_min_offset(&mut self, line: &'static BrokerLogStatement, no: usize, min: i64) {
        let Some(queue) = self.queues.get(no) else {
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
    fn reset_queue_without_files(&mut self, no: usize) -> StartupResult {
        if !self.is_rule_enabled(&rules::MIN_OFFSET_EMPTY) {
            return Ok(());
        }
        self.dispatched
            .count_rule_application(&rules::MIN_OFFSET_EMPTY);
        if let Some(queue) = self.queues.get_mut(no) {
            let before = queue.end();
            queue.min_logic_offset = 0;
            queue.max_physic_offset = -1;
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
        Ok(())
    }

    /// Returns the position of the first entry at or after `start` whose message is still in the
    /// commit log.
    fn find_first_unexpired_entry(
        &self,
        file: &MappedFile,
        start: i64,
        min_phy_offset: i64,
    ) -> StartupResult<Option<i64>> {
        let unit = i64::from(UNIT);
        let size = i64::from(file.wrote).saturating_sub(start);
        let offset_at = |at: i64| -> StartupResult<Option<i64>> {
            let unit = self.read_queue_entry_at(file, start.saturating_add(at))?;
            Ok(unit.map(|unit| unit.offset))
        };
        let (mut low, mut high) = (0i64, size.saturating_sub(unit));
        while high.saturating_sub(low) > unit {
            let middle = java_div(java_div(low.saturating_add(high), 2), unit);
            let middle = middle.saturating_mul(unit);
            match offset_at(middle)? {
                Some(offset) if offset > min_phy_offset => high = middle,
                Some(offset) if offset == min_phy_offset => {
                    (low, high) = (middle, middle);
                    break;
                }
                _ => low = middle,
            }
        }
        while low <= high {
            if offset_at(low)?.is_some_and(|offset| offset >= min_phy_offset) {
                return Ok(Some(start.saturating_add(low)));
            }
            low = low.saturating_add(unit);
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
        let mut at = match self.confirm_offset {
            -1 => 0,
            offset => offset,
        };
        self.store_log
            .print(&lines::UNCONFIRMED_FROM, || facts! { offset = at });
        let mut counted = 0u64;
        while let Some((file, position, size)) = self.locate_complete_record(at)? {
            let here = file.from.wrapping_add(position);
            if here > at {
                at = here;
                continue;
            }
            let path = self.disk.path(file.file);
            let place = Location::before(&path, pos_of(position), 8);
            let mut bytes = vec![0; usize_of(pos_of(size))];
            self.disk
                .reader(file.file)
                .read_exact_at(pos_of(position), &mut bytes)?;
            let frame = message::parse_size_and_magic(&mut Cursor::whole(&bytes), &mut ()).ok();
            match frame.map(|frame| frame.magic) {
                Some(message::BLANK_MAGIC) if size > 0 => {
                    at = at.wrapping_add(size);
                    continue;
                }
                Some(magic) if MessageVersion::from_magic(magic) == Some(MessageVersion::V1) => {}
                // `compensateForHA` accepts only the magic code of a version 1 message, so even a
                // valid version 2 message fails startup.
                magic if self.is_rule_enabled(&rules::UNCONFIRMED_MAGIC) => {
                    let found = crate::decode::num::u32_bits(magic.unwrap_or(0));
                    let facts = facts! { path = &path, offset = here, found = found };
                    return Err(self.record_startup_failure(
                        &rules::UNCONFIRMED_MAGIC,
                        Some(place),
                        facts,
                    ));
                }
                _ => break,
            }
            let check = RecordCheckOptions {
                dup_info: self.settings.duplication_enable,
                ..self.record_validation_options(true, true)
            };
            let request = match check_message(&mut Cursor::whole(&bytes), check) {
                Ok(RecordCheckResult::Message(request)) => request,
                Ok(RecordCheckResult::Bad(bad)) => {
                    self.print_reject(&path, pos_of(position), &bad.reject);
                    break;
                }
                _ => break,
            };
            let key = format!("{}-{}", request.topic(&bytes), request.queue_id);
            at = at.wrapping_add(i64::from(request.msg_size));
            self.store_log.print(
                &lines::UNCONFIRMED_COUNTED,
                || facts! { queue = Fact::queue(key.as_str()), offset = at },
            );
            self.topic_queue_table
                .insert(key, request.queue_offset.wrapping_add(1));
            counted = counted.saturating_add(1);
        }
        if counted > 0 {
            self.record_step(
                &rules::UNCONFIRMED_COUNTED,
                None,
                facts! { messages = counted, offset = self.confirm_offset },
                Vec::new(),
            );
        }
        Ok(())
    }

    /// Returns the file, position and size of the record at `offset`, if it ends within the written
    /// data (`selectOneMessageByOffset`).
    fn locate_complete_record(
        &mut self,
        offset: i64,
    ) -> Result<Option<(MappedFile, i64, i64)>, ReadError> {
        let Some(file) = self.log.find(offset, offset == 0).cloned() else {
            self.store_log.print_not_matched(&self.log, offset);
            return Ok(None);
        };
        let position = i64::from(self.log.position_of(offset));
        let wrote = i64::from(file.wrote);
        if position < 0 || position.saturating_add(4) > wrote {
            self.print_invalid_position(&file, position, 4);
            return Ok(None);
        }
        let mut size = [0; 4];
        self.disk
            .reader(file.file)
            .read_exact_at(pos_of(position), &mut size)?;
        let size = i64::from(i32::from_be_bytes(size));
        let is_complete = position.saturating_add(size) <= wrote;
        if !is_complete {
            self.print_invalid_position(&file, position, size);
        }
        Ok(is_complete.then_some((file, position, size)))
    }

    /// Prints the warning of `selectMappedBuffer` about an invalid position.
    fn print_invalid_position(&mut self, file: &MappedFile, position: i64, size: i64) {
        self.store_log.print(
            &lines::POSITION_INVALID,
            || facts! { position = position, size = size, from = file.from },
        );
    }
}
