//! Chooses the commit log file at which the recovery scan starts (`CommitLog#recoverNormally`,
//! `#recoverAbnormally`, `#isMappedFileMatchedRecover`).
//!
//! Earlier files are neither validated nor dispatched again. The criterion for the file depends on
//! the release ([`CleanShutdownScanStart`], [`CrashRecoveryScanStart`]), but the search always goes
//! backwards from the last file.

use super::common::store_log::{format_timestamp, lines};
use super::record::check_message::{InvalidRecord, RecordCheckResult};
use super::record::log_scanner::read_and_check;
use super::recover::RecoveryMode;
use super::{StartupContext, StartupResult};

use crate::format::message::{self, FRAME_LEN, INT_LEN, LONG_LEN, MessageVersion};
use crate::format::{checkpoint, layout};
use crate::release::{CleanShutdownScanStart, CrashRecoveryScanStart};
use crate::rules;
use storescope_bytes::decode::num::{u32_bits, u64_of, usize_of};
use storescope_bytes::store::overlay::FileNo;
use storescope_bytes::store::{ReadWindow, StorePath};
use storescope_model::facts;
use storescope_model::{Fact, Facts, Location, Rule};

/// The fields of a log file's first message that decide whether the scan can start at that file.
struct FirstMessage<'p> {
    path: &'p StorePath,
    physical_offset: i64,
    store_timestamp: i64,
    /// The position of the store time in the file, which depends on the size of the producer's
    /// address.
    store_timestamp_at: u64,
}

/// The point in the log that the consume queues are known to reach.
enum QueueLimit {
    Offset(i64),
    /// A store time, with the rule that rejects a file which begins later.
    Time(&'static Rule, i64),
}

impl StartupContext<'_> {
    /// Returns the index of the first commit log file to scan.
    pub(crate) fn choose_start_file(&mut self, mode: RecoveryMode) -> StartupResult<usize> {
        let mut search = StartFileSearch {
            broker: self,
            mode,
            reported_index_time: false,
        };
        search.choose()
    }
}

/// The search for the first file to scan.
struct StartFileSearch<'b, 's> {
    broker: &'b mut StartupContext<'s>,
    mode: RecoveryMode,
    /// True once a step has reported that the checkpoint's index timestamp affects the search.
    reported_index_time: bool,
}

impl StartFileSearch<'_, '_> {
    fn choose(&mut self) -> StartupResult<usize> {
        let policy = self.broker.settings.release.policy();
        let start = match (self.mode, policy.normal_start, policy.match_test) {
            (RecoveryMode::Normal, CleanShutdownScanStart::ThirdLastFile, _) => {
                return Ok(self.third_last_file());
            }
            (RecoveryMode::Normal, CleanShutdownScanStart::FileAtQueues, _) => {
                return Ok(self.log_file_containing_queue_end());
            }
            (RecoveryMode::Abnormal, _, CrashRecoveryScanStart::StoreTime) => {
                self.last_file_before_checkpoint()?
            }
            _ => self.last_file_with_dispatched_first_message()?,
        };
        self.broker.scan.start_matched = start.is_some();
        Ok(match start {
            Some(start) => start,
            None if self.broker.is_rule_enabled(&rules::START_FIRST) => {
                self.record_fallback_to_first_file();
                0
            }
            None => self.broker.log.files.len().saturating_sub(1),
        })
    }

    fn record_fallback_to_first_file(&mut self) {
        let place = self.broker.log.files.first().map(|file| file.file);
        let place = place.map(|file| self.broker.file_location(file));
        let path = place.as_ref().map(|place| place.file.clone());
        self.broker.record_decision(
            &rules::START_FIRST,
            place,
            facts! { path = path.map_or(Fact::from(""), |path| Fact::from(&path)) },
        );
    }

    /// Prints the name of the start file, which the broker logs only after a crash.
    fn print_start_file(&mut self, at: usize) {
        if let (RecoveryMode::Abnormal, Some(file)) =
            (self.mode, self.broker.log.files.get(at).cloned())
        {
            self.broker
                .log_line_with_file_path(&lines::START_FILE, &file);
        }
    }

    fn third_last_file(&mut self) -> usize {
        let files = self.broker.log.files.len();
        self.start_without_search(
            &rules::START_THIRD_LAST,
            files.saturating_sub(3),
            facts! { files = files },
        )
    }

    /// Chooses the log file that contains the highest offset that any consume queue reaches.
    /// Earlier files are trusted without being read.
    fn log_file_containing_queue_end(&mut self) -> usize {
        let end = self.broker.observations.queues_max;
        let mut files = self.broker.log.files.iter().enumerate().rev();
        let start = files
            .find(|(_, file)| file.from <= end)
            .map_or(0, |(at, _)| at);
        self.start_without_search(&rules::START_FILE_AT_QUEUES, start, facts! { queues = end })
    }

    /// Records that `rule` chooses the file `start`, or the first one if a test has disabled it.
    fn start_without_search(
        &mut self,
        rule: &'static Rule,
        start: usize,
        mut facts: Facts,
    ) -> usize {
        let broker = &mut *self.broker;
        let start = if broker.is_rule_enabled(rule) {
            start
        } else {
            0
        };
        if let Some(file) = broker.log.files.get(start) {
            let place = broker.file_location(file.file);
            let unread = broker.log_bytes_before_file(start);
            facts.extend(facts! { path = &place.file, start = file.from, unread = unread });
            broker.record_decision(rule, Some(place), facts);
        }
        start
    }

    fn last_file_before_checkpoint(&mut self) -> StartupResult<Option<usize>> {
        for at in (0..self.broker.log.files.len()).rev() {
            if self.first_message_predates_checkpoint(at)? {
                return Ok(Some(at));
            }
        }
        Ok(None)
    }

    /// Returns the last commit log file whose first message is valid and already dispatched (since
    /// 5.3.4). The search goes backwards. After a clean shutdown, the oldest file is not read,
    /// because it is the fallback anyway. Since 5.4 the search stops after `commitLogRecoverMaxNum`
    /// files, even without a match.
    fn last_file_with_dispatched_first_message(&mut self) -> StartupResult<Option<usize>> {
        let file_count = self.broker.log.files.len();
        let mut attempts_left = self.broker.settings.max_recovery_files();
        for file_index in (0..file_count).rev() {
            if self.mode == RecoveryMode::Normal && file_index == 0 {
                break;
            }
            attempts_left = attempts_left.saturating_sub(1);
            if self.first_message_is_dispatched(file_index)? {
                return Ok(Some(file_index));
            }
            if self
                .broker
                .rule_applies(&rules::START_LIMIT, attempts_left <= 0)
            {
                self.print_start_file(file_index);
                self.record_search_limit(file_index);
                return Ok(Some(file_index));
            }
        }
        Ok(None)
    }

    /// Records that the search for the start file gave up at the given file.
    fn record_search_limit(&mut self, file_index: usize) {
        let Some(file) = self.broker.log.files.get(file_index) else {
            return;
        };
        let location = self.broker.file_location(file.file);
        let facts = facts! {
            path = &location.file,
            files = self.broker.log.files.len().saturating_sub(file_index),
            unread = self.broker.log_bytes_before_file(file_index),
        };
        self.broker
            .record_decision(&rules::START_LIMIT, Some(location), facts);
    }

    /// Returns true if the scan can start at a file: its first message is valid, and neither the
    /// queues, their RocksDB copy nor the index needs an earlier one (`isMappedFileMatchedRecover`,
    /// 5.4). Records the reason as a step. If a test has disabled the rule that rejects a file, the
    /// file matches.
    fn first_message_is_dispatched(&mut self, file_index: usize) -> StartupResult<bool> {
        let Some(file) = self.broker.log.files.get(file_index).cloned() else {
            return Ok(false);
        };
        let path = self.broker.disk.path(file.file);
        let request = match self.validate_first_record(file.file)? {
            RecordCheckResult::Message(request) => request,
            RecordCheckResult::Bad(invalid) => {
                self.record_invalid_first_record(&path, &invalid);
                return Ok(!self.broker.is_rule_enabled(&rules::START_FIRST_BAD));
            }
            // The file begins with end-of-file padding, so it has no store time and the scan cannot
            // start there.
            RecordCheckResult::Blank => {
                self.record_missing_store_time(&path, 0);
                return Ok(!self.broker.is_rule_enabled(&rules::START_NO_TIME));
            }
        };
        if self
            .broker
            .rule_applies(&rules::START_NO_TIME, request.store_timestamp == 0)
        {
            self.record_missing_store_time(&path, 0);
            return Ok(false);
        }
        self.broker
            .diagram
            .add_time_sample(file.from, request.store_timestamp);
        let first = FirstMessage {
            path: &path,
            physical_offset: request.commit_log_offset,
            store_timestamp: request.store_timestamp,
            store_timestamp_at: message::store_timestamp_at(request.sys_flag),
        };
        self.try_start_at(file_index, &first)
    }

    /// Returns true, and records the choice, if nothing requires the scan to start before the file
    /// that begins with `first`.
    fn try_start_at(&mut self, file_index: usize, first: &FirstMessage<'_>) -> StartupResult<bool> {
        if self.needs_earlier_file(first)?
            || !self.broker.is_rule_enabled(&rules::START_OFFSET_MATCHED)
        {
            return Ok(false);
        }
        self.print_start_file(file_index);
        let location = Location::before(first.path, message::PHYSICAL_OFFSET_AT, LONG_LEN);
        let mut facts = facts! { path = first.path, offset = first.physical_offset };
        facts.extend(match self.queue_limit() {
            None => Facts::new(),
            Some(QueueLimit::Offset(limit)) => facts! { limit = limit },
            Some(QueueLimit::Time(_, limit)) => {
                self.time_comparison(first.path, first.store_timestamp, limit)
            }
        });
        self.broker
            .record_decision(&rules::START_OFFSET_MATCHED, Some(location), facts);
        Ok(true)
    }

    fn record_invalid_first_record(&mut self, path: &StorePath, invalid: &InvalidRecord) {
        self.broker.print_reject(path, 0, &invalid.reject);
        let location = Location::before(path, 0, FRAME_LEN);
        let facts = facts! { path = path, reason = invalid.reject.rule().id };
        self.broker
            .record_decision(&rules::START_FIRST_BAD, Some(location), facts);
    }

    /// Validates the record at the front of a log file, and grows the broker's copy buffer as that
    /// read would.
    fn validate_first_record(&mut self, file: FileNo) -> StartupResult<RecordCheckResult> {
        let size = self.broker.disk.size(file);
        let check = self
            .broker
            .recovery_validation_options(self.broker.settings.check_crc_on_recover);
        let mut window = ReadWindow::for_point_reads(self.broker.disk.reader(file));
        let (checked, _) = read_and_check(&mut window, 0, size, &check)?;
        match &checked {
            RecordCheckResult::Message(request) => {
                self.broker.copy_buffer.grow_for(request.msg_size)
            }
            RecordCheckResult::Bad(bad) if bad.stopped_at > 8 => {
                self.broker.copy_buffer.grow_for(bad.claimed)
            }
            _ => {}
        }
        Ok(checked)
    }

    fn record_missing_store_time(&mut self, path: &StorePath, position: u64) {
        let place = Location::before(path, position, 8);
        let facts = facts! { path = path };
        self.broker
            .record_decision(&rules::START_NO_TIME, Some(place), facts);
    }

    /// Returns true if the queues, their RocksDB copy or the index may lack messages from before
    /// `first`.
    fn needs_earlier_file(&mut self, first: &FirstMessage<'_>) -> StartupResult<bool> {
        if self.queues_need_earlier_file(first) {
            return Ok(true);
        }
        // 5.5 checks the RocksDB copy of the queues before the index, and 5.4 after it. The order
        // matters, because each file that the copy rejects counts towards
        // `combineCQMaxExtraSearchCommitLogFiles`.
        let checks_index_first = self.matches_start_file_by_time();
        if checks_index_first && self.index_needs_earlier_file(first) {
            return Ok(true);
        }
        if self
            .broker
            .rocksdb_copy_needs_earlier_file(first.path, first.physical_offset)?
        {
            return Ok(true);
        }
        Ok(!checks_index_first && self.index_needs_earlier_file(first))
    }

    fn matches_start_file_by_time(&self) -> bool {
        self.broker.settings.release.policy().match_test
            == CrashRecoveryScanStart::StoreTimeOfGoodMessage
    }

    /// Returns the point that the consume queues are known to reach, or `None` if they are in
    /// RocksDB. How it is known depends on the shutdown, the release and the checkpoint.
    fn queue_limit(&self) -> Option<QueueLimit> {
        let checkpoint = &self.broker.checkpoint;
        if self.broker.rocksdb.is_some() {
            return None;
        }
        Some(if self.mode == RecoveryMode::Normal {
            QueueLimit::Offset(self.broker.observations.queues_max)
        } else if self.matches_start_file_by_time() {
            QueueLimit::Time(&rules::START_NEWER, checkpoint.min_timestamp())
        } else if checkpoint.logics_physical_offset > 0 {
            QueueLimit::Offset(checkpoint.logics_physical_offset)
        } else {
            // The checkpoint has no `logicsPhysicalOffset`, so an older release wrote it. The
            // broker falls back to `logicsMsgTimestamp`, without the margin of older releases.
            QueueLimit::Time(&rules::START_LOGICS_NEWER, checkpoint.logics_msg_timestamp)
        })
    }

    /// Returns true if `first` is after the point that the consume queues are known to reach.
    fn queues_need_earlier_file(&mut self, first: &FirstMessage<'_>) -> bool {
        let (path, offset) = (first.path, first.physical_offset);
        match self.queue_limit() {
            None => self.starts_after_rocksdb_queues(path, offset),
            Some(QueueLimit::Offset(limit)) => {
                self.starts_after(&rules::START_OFFSET_BEHIND, path, offset, limit)
            }
            Some(QueueLimit::Time(rule, limit)) => self.is_stored_after(rule, first, limit),
        }
    }

    fn index_needs_earlier_file(&mut self, first: &FirstMessage<'_>) -> bool {
        if !(self.broker.settings.message_index_enable && self.broker.settings.message_index_safe) {
            return false;
        }
        let limit = self.broker.checkpoint.index_msg_timestamp;
        if self.is_stored_after(&rules::START_INDEX_NEWER, first, limit) {
            return true;
        }
        let recovers_normally = match self.mode {
            RecoveryMode::Normal => "true",
            RecoveryMode::Abnormal => "false",
        };
        self.broker
            .store_log
            .print(&lines::OLD_ENOUGH_FOR_INDEX, || {
                facts! {
                    time = first.store_timestamp,
                    offset = first.physical_offset,
                    limit = limit,
                    shown = recovers_normally,
                }
            });
        false
    }

    /// Returns true, and records a step of `rule`, if that rule rejects a file because its first
    /// message was stored after `limit`.
    fn is_stored_after(
        &mut self,
        rule: &'static Rule,
        first: &FirstMessage<'_>,
        limit: i64,
    ) -> bool {
        let is_after = self
            .broker
            .rule_applies(rule, first.store_timestamp > limit);
        if is_after {
            let place = Location::before(first.path, first.store_timestamp_at, 8);
            let facts = self.time_comparison(first.path, first.store_timestamp, limit);
            self.broker.record_decision(rule, Some(place), facts);
        }
        is_after
    }

    /// Returns the facts of comparing a file's first store time with `limit`. If the broker gets
    /// that limit by subtracting its margin, `flushed` is the time before the subtraction.
    fn time_comparison(&self, path: &StorePath, store_timestamp: i64, limit: i64) -> Facts {
        let checkpoint = &self.broker.checkpoint;
        let mut facts = facts! { path = path, storeTimestamp = store_timestamp, limit = limit };
        if limit > 0 && limit == checkpoint.min_timestamp() {
            facts.extend(facts! { flushed = checkpoint.flushed_timestamp() });
        }
        facts
    }

    /// Returns true, and records a step of `rule`, if that rule rejects a file because its first
    /// message has an offset after `limit`.
    fn starts_after(
        &mut self,
        rule: &'static Rule,
        path: &StorePath,
        offset: i64,
        limit: i64,
    ) -> bool {
        let is_after = self.broker.rule_applies(rule, offset > limit);
        if is_after {
            let place = Location::before(path, message::PHYSICAL_OFFSET_AT, 8);
            let facts = facts! { path = path, offset = offset, limit = limit };
            self.broker.record_decision(rule, Some(place), facts);
        }
        is_after
    }

    /// Reads the `long` at `position` in a log file.
    fn read_long_at(&self, file: FileNo, position: u64) -> StartupResult<i64> {
        let mut bytes = [0; 8];
        self.broker
            .disk
            .reader(file)
            .read_exact_at(position, &mut bytes)?;
        Ok(i64::from_be_bytes(bytes))
    }

    /// Returns true if a file's first message has a physical offset past the end of the RocksDB
    /// queues.
    fn starts_after_rocksdb_queues(&mut self, path: &StorePath, offset: i64) -> bool {
        self.starts_after(
            &rules::ROCKSDB_BEHIND,
            path,
            offset,
            self.broker.observations.queues_max,
        )
    }

    /// Returns true if everything before a file's first message was flushed
    /// (`isMappedFileMatchedRecover`, up to 5.3). With RocksDB queues the message's offset decides,
    /// and otherwise its store time. Records the reason as a step.
    fn first_message_predates_checkpoint(&mut self, file_index: usize) -> StartupResult<bool> {
        let Some(file) = self.broker.log.files.get(file_index).cloned() else {
            return Ok(false);
        };
        let path = self.broker.disk.path(file.file);
        let (magic, sys_flag) = self.read_first_magic_and_sys_flag(file.file)?;
        let is_message = match MessageVersion::from_magic(magic) {
            Some(MessageVersion::V2) => self
                .broker
                .is_rule_enabled(&rules::CHECK_TOPIC_OF_TWO_BYTES),
            Some(MessageVersion::V1) => true,
            None => false,
        };
        if self
            .broker
            .rule_applies(&rules::START_NO_MAGIC, !is_message)
        {
            let location = Location::before(&path, message::MAGIC_AT, INT_LEN);
            let facts = facts! { path = &path, found = Fact::content(u32_bits(magic)) };
            self.broker
                .record_decision(&rules::START_NO_MAGIC, Some(location), facts);
            return Ok(false);
        }
        if self.broker.rocksdb.is_some() {
            return self.first_message_is_in_rocksdb(file_index, file.file);
        }
        let v6_hosts = self.broker.is_rule_enabled(&rules::CHECK_V6_HOSTS);
        let time_position = message::store_timestamp_at(message::host_flags(sys_flag, v6_hosts));
        let store_timestamp = self.read_long_at(file.file, time_position)?;
        if self
            .broker
            .rule_applies(&rules::START_NO_TIME, store_timestamp == 0)
        {
            self.record_missing_store_time(&path, time_position);
            return Ok(false);
        }
        self.broker
            .diagram
            .add_time_sample(file.from, store_timestamp);
        let location = Location::before(&path, time_position, LONG_LEN);
        Ok(self.try_start_at_time(file_index, store_timestamp, location))
    }

    /// Returns true if the checkpoint covers the store time of a file's first message, which was
    /// read at `location`. Records the result as a step.
    fn try_start_at_time(
        &mut self,
        file_index: usize,
        store_timestamp: i64,
        location: Location,
    ) -> bool {
        let limit = self.start_file_timestamp_limit();
        let facts = self.time_comparison(&location.file, store_timestamp, limit);
        if self
            .broker
            .rule_applies(&rules::START_NEWER, store_timestamp > limit)
        {
            self.broker
                .record_decision(&rules::START_NEWER, Some(location), facts);
            return false;
        }
        if !self.broker.is_rule_enabled(&rules::START_MATCHED) {
            return false;
        }
        self.broker.store_log.print(
            &lines::OLD_ENOUGH,
            || facts! { time = store_timestamp, shown = format_timestamp(store_timestamp) },
        );
        self.print_start_file(file_index);
        self.broker
            .record_decision(&rules::START_MATCHED, Some(location), facts);
        true
    }

    /// Reads the magic code and `sysFlag` of a log file's first record. Bytes after the end of a
    /// short file count as zeros.
    fn read_first_magic_and_sys_flag(&self, file: FileNo) -> StartupResult<(i32, i32)> {
        const HEADER_READ_BYTES: usize = 68;
        let mut bytes = [0; HEADER_READ_BYTES];
        let len = usize_of(self.broker.disk.size(file).min(u64_of(HEADER_READ_BYTES)));
        if let Some(front) = bytes.get_mut(..len) {
            self.broker.disk.reader(file).read_exact_at(0, front)?;
        }
        let int_at = |position: u64| {
            let field = bytes
                .get(usize_of(position)..)
                .and_then(<[u8]>::first_chunk);
            field.copied().map_or(0, i32::from_be_bytes)
        };
        Ok((int_at(message::MAGIC_AT), int_at(message::SYS_FLAG_AT)))
    }

    /// Returns true if the RocksDB queues reach a log file's first message, so that the scan can
    /// start at that file.
    fn first_message_is_in_rocksdb(
        &mut self,
        file_index: usize,
        file: FileNo,
    ) -> StartupResult<bool> {
        let path = self.broker.disk.path(file);
        let offset = self.read_long_at(file, message::PHYSICAL_OFFSET_AT)?;
        if self.starts_after_rocksdb_queues(&path, offset) {
            return Ok(false);
        }
        self.print_start_file(file_index);
        let location = Location::before(&path, message::PHYSICAL_OFFSET_AT, LONG_LEN);
        let facts = facts! { path = &path, offset = offset };
        self.broker
            .record_decision(&rules::ROCKSDB_MATCHED, Some(location), facts);
        Ok(self.broker.is_rule_enabled(&rules::ROCKSDB_MATCHED))
    }

    /// Returns the latest store time that a log file's first message may have for the scan to start
    /// at that file.
    fn start_file_timestamp_limit(&mut self) -> i64 {
        let index_counts =
            self.broker.settings.message_index_enable && self.broker.settings.message_index_safe;
        if !self
            .broker
            .rule_applies(&rules::START_INDEX_SAFE, index_counts)
        {
            return self.broker.checkpoint.min_timestamp();
        }
        let limit = self.broker.checkpoint.min_timestamp_index();
        if !std::mem::replace(&mut self.reported_index_time, true) {
            let place = Location::before(
                &layout::checkpoint_file(),
                checkpoint::INDEX_TIMESTAMP_AT,
                checkpoint::FIELD_LEN,
            );
            self.broker.record_decision(
                &rules::START_INDEX_SAFE,
                Some(place),
                facts! { limit = limit },
            );
        }
        limit
    }
}
