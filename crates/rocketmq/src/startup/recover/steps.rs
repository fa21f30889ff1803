//! Records the steps and log lines of the commit log scan: runs of valid messages and the reason
//! for stopping. It makes no decisions.

use super::{LogRecovery, RecoveryMode, ScannedMessagesSinceLastStep};
use crate::format::message;
use crate::ids;
use crate::release::TruncationOrder;
use crate::rules;
use crate::startup::StartupContext;
use crate::startup::common::mapped_file_queue::MappedFile;
use crate::startup::common::store_log::lines::{self, BrokerLogStatement};
use crate::startup::key_index::lazy_rebuild::DispatchRecord;
use crate::startup::record::check_message::InvalidRecord;
use crate::startup::record::dispatch_request::belongs_to_a_queue;
use crate::startup::record::log_scanner::record_len;
use crate::startup::record::reject::RejectReason;
use crate::startup::record::summaries::STEP_BYTES;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, u64_of};
use storescope_bytes::store::{ReadWindow, StorePath};
use storescope_model::facts;
use storescope_model::replay::trace::Change;
use storescope_model::versions::release::ReleaseRuleSet as _;
use storescope_model::{Fact, Facts, Finding, Location, Phase, Rule, Severity};

impl StartupContext<'_> {
    /// Prints a log line whose only value is the path of a commit log file.
    pub(crate) fn log_line_with_file_path(
        &mut self,
        line: &'static BrokerLogStatement,
        file: &MappedFile,
    ) {
        self.store_log
            .print(line, || facts! { file = &self.disk.path(file.file) });
    }

    /// Records a step for the end-of-file filler at position `at`.
    pub(crate) fn record_end_padding_step(
        &mut self,
        rule: &'static Rule,
        file: &MappedFile,
        at: u64,
    ) {
        let path = self.disk.path(file.file);
        let size = self.disk.size(file.file);
        let skipped = size.saturating_sub(at);
        self.dispatched.count_rule_application(&rules::CHECK_BLANK);
        self.record_step_with_changes(
            rule,
            Some(Location::before(&path, at, skipped)),
            facts! { path = &path, skipped = skipped },
            vec![Change::Filler {
                from: file.from.wrapping_add(long_of(at)),
                to: file.from.wrapping_add(long_of(size)),
            }],
        );
    }

    /// Returns the topic, queue id and queue offset of an invalid record, or placeholders if they
    /// cannot be parsed.
    pub(crate) fn topic_and_queue_facts(&self, path: &StorePath, position: u64) -> Facts {
        self.parse_topic_and_queue(path, position)
            .unwrap_or_else(|| facts! { topic = "?", queueId = -1, queueOffset = -1i64 })
    }

    fn parse_topic_and_queue(&self, path: &StorePath, position: u64) -> Option<Facts> {
        const MAX_RECORD_BYTES: usize = 8 << 20;
        let file = self.store.get(path)?;
        let mut window = ReadWindow::for_point_reads(&**file);
        let rest_of_file = file.size().saturating_sub(position);
        let bytes = window.bytes_at(position, MAX_RECORD_BYTES).ok()?;
        let mut cursor = Cursor::new(bytes, rest_of_file);
        let frame = message::parse_size_and_magic(&mut cursor, &mut ()).ok()?;
        let version = message::MessageVersion::from_magic(frame.magic)?;
        let head = message::parse_header_and_body(&mut cursor, None, true, &mut ()).ok()?;
        let tail = message::parse_topic_and_properties(&mut cursor, version, None, &mut ()).ok()?;
        Some(facts! {
            topic = Fact::topic(message::decode_text(tail.topic)),
            queueId = head.queue_id,
            queueOffset = head.queue_offset,
        })
    }
}

impl LogRecovery<'_, '_> {
    /// Prints the broker's log line that shows `commitLogRecoverMaxNum`, the most commit log files
    /// that recovery scans.
    pub(super) fn print_max_recovery_files(&mut self) {
        let files = self.broker.settings.max_recovery_files();
        let line = match self.mode {
            RecoveryMode::Normal => &lines::MOST_FILES_NORMALLY,
            RecoveryMode::Abnormal => &lines::MOST_FILES_ABNORMALLY,
        };
        self.broker
            .store_log
            .print(line, || facts! { files = files });
    }

    /// Counts a valid message in the scan's statistics and in `step`, the messages that the next
    /// trace step will cover. Records that step once it covers [`STEP_BYTES`].
    pub(super) fn record_valid_message(
        &mut self,
        file: &MappedFile,
        step: &mut ScannedMessagesSinceLastStep,
        record: &DispatchRecord<'_>,
    ) {
        let request = record.request;
        let position = record.position;
        let offset = file.from.wrapping_add(long_of(position));
        let length = record_len(request.msg_size);
        if belongs_to_a_queue(request) {
            self.broker
                .scan
                .to_be_queued
                .add_message(request, record.texts);
        }
        if request.commit_log_offset != offset {
            let location = || Location::before(&self.broker.disk.path(file.file), position, length);
            self.broker.scan.misplaced.add(offset, location);
        }
        // The diagram maps offsets to times by the first message of each file.
        if position == 0 {
            self.broker
                .diagram
                .add_time_sample(offset, request.store_timestamp);
        }
        step.messages = step.messages.saturating_add(1);
        step.last_store_timestamp = request.store_timestamp;
        let next_position = position.saturating_add(length);
        let end_offset = file.from.wrapping_add(long_of(next_position));
        let size = i64::from(request.msg_size);
        self.broker.record_message_playback_step(
            Phase::Scan,
            end_offset.wrapping_sub(size),
            end_offset,
        );
        if next_position.saturating_sub(step.start_position) >= STEP_BYTES {
            self.record_scanned_messages_step(file, step, next_position);
        }
    }

    /// Records the consecutive valid messages in `step` as one trace step, and restarts `step` at
    /// file position `end_position`.
    pub(super) fn record_scanned_messages_step(
        &mut self,
        file: &MappedFile,
        step: &mut ScannedMessagesSinceLastStep,
        end_position: u64,
    ) {
        if step.messages == 0 {
            return;
        }
        let path = self.broker.disk.path(file.file);
        let bytes = end_position.saturating_sub(step.start_position);
        let from = file.from.wrapping_add(long_of(step.start_position));
        let to = file.from.wrapping_add(long_of(end_position));
        self.broker
            .diagram
            .add_time_sample(to, step.last_store_timestamp);
        let verified = Change::Verified {
            from,
            to,
            messages: step.messages,
        };
        self.broker.record_step_with_changes(
            &rules::SCAN_ACCEPTED,
            Some(Location::before(&path, step.start_position, bytes)),
            facts! {
                messages = step.messages,
                bytes = bytes,
                from = from,
                to = to,
                path = &path,
            },
            vec![verified],
        );
        *step = ScannedMessagesSinceLastStep {
            start_position: end_position,
            ..ScannedMessagesSinceLastStep::default()
        };
    }

    /// Records that the scan stops at the invalid record at `position`: one step for the failed
    /// check and one for the end of the scan, each with the broker's log lines. Also warns if the
    /// record's size may exhaust the broker's heap.
    pub(super) fn record_scan_stop(
        &mut self,
        file: &MappedFile,
        position: u64,
        invalid: &InvalidRecord,
    ) {
        let path = self.broker.disk.path(file.file);
        let offset = file.from.wrapping_add(long_of(position));
        let location = self.rejected_bytes_location(&path, position, invalid);
        self.warn_if_size_may_exceed_heap(&path, position, offset, invalid.claimed);
        let mut facts = self.rejection_facts(&path, position, &invalid.reject);
        facts.extend(facts! { offset = offset, path = &path, position = position });
        self.broker.print_reject(&path, position, &invalid.reject);
        if let RejectReason::OffsetField { stored } = invalid.reject {
            self.broker.store_log.print(
                &lines::OFFSET_ILLEGAL,
                || facts! { stored = stored, file = &path, offset = offset },
            );
        } else if invalid.size.is_some_and(|size| size > 0) {
            self.broker
                .store_log
                .print(&lines::HALF_MESSAGE, || facts! { offset = offset });
        }
        self.broker
            .record_decision(invalid.reject.rule(), Some(location), facts);
        if self.broker.is_rule_enabled(&rules::SCAN_END) {
            self.record_log_end(file, position, invalid);
        }
    }

    /// Logs and records that the valid messages end at the invalid record at `position`.
    fn record_log_end(&mut self, file: &MappedFile, position: u64, invalid: &InvalidRecord) {
        let path = self.broker.disk.path(file.file);
        let offset = file.from.wrapping_add(long_of(position));
        let parser_position = position.saturating_add(u64_of(invalid.stopped_at));
        let line = match self.mode {
            RecoveryMode::Normal => &lines::END_NORMALLY,
            RecoveryMode::Abnormal => &lines::END_ABNORMALLY,
        };
        self.broker
            .store_log
            .print(line, || facts! { file = &path, position = parser_position });
        let log_end = Location::before(&path, position, 0);
        let end_facts = facts! { path = &path, offset = offset };
        self.broker
            .record_decision(&rules::SCAN_END, Some(log_end), end_facts);
    }

    /// Adds a warning if a record's size field makes the broker allocate an array that may exceed
    /// its heap.
    fn warn_if_size_may_exceed_heap(
        &mut self,
        path: &StorePath,
        at: u64,
        offset: i64,
        stored: i32,
    ) {
        /// Every broker is assumed to have at least this much heap.
        const MIN_HEAP_BYTES: i32 = 256 << 20;
        // Since 5.3.2 the broker compares the size with the rest of the file before it allocates.
        let allocates = rules::CHECK_HUGE_SIZE.is_in(self.broker.settings.release.version_number());
        if allocates && stored > MIN_HEAP_BYTES && stored < i32::MAX - 1 {
            self.broker.observations.findings.push(Finding::new(
                ids::HEAP,
                Severity::Warning,
                Some(Location::before(path, at, 4)),
                facts! { offset = offset, stored = stored },
            ));
        }
    }

    /// Returns the location of the wrong field or, if no single field is at fault, of the bytes
    /// that were parsed.
    fn rejected_bytes_location(&self, path: &StorePath, at: u64, bad: &InvalidRecord) -> Location {
        let (start, len) = match bad.reject {
            RejectReason::Magic { .. } => (4, 4),
            RejectReason::NothingWritten => (0, 8),
            RejectReason::NegativeSize { .. }
            | RejectReason::NegativeFirst { .. }
            | RejectReason::HugeSize { .. }
            | RejectReason::Lengths { .. } => (0, 4),
            RejectReason::BodyCrc { .. } => (8, 4),
            RejectReason::BeyondFile { .. } => (0, 4),
            RejectReason::OffsetField { .. } => (28, 8),
            _ => (0, u64_of(bad.stopped_at)),
        };
        Location::before(path, at.saturating_add(start), len)
    }

    /// Returns the facts that explain why the record at `position` was rejected.
    fn rejection_facts(&self, path: &StorePath, position: u64, reject: &RejectReason) -> Facts {
        let mut facts = reject.facts();
        let names_queue = matches!(
            reject,
            RejectReason::DupInfo { .. }
                | RejectReason::BodyCrc { .. }
                | RejectReason::PropertyCrc { .. }
                | RejectReason::PropertyCrcMissing
                | RejectReason::PropertyCrcZero
        );
        if names_queue {
            facts.extend(self.broker.topic_and_queue_facts(path, position));
        }
        facts
    }

    /// Prints the "Offset not matched" warnings of the queue flush that follows the scan since 5.2.
    /// The broker logs one for each queue whose last file is full, because that queue's end offset
    /// is in none of its files.
    pub(super) fn print_queue_flush_warnings(&mut self) {
        if self.broker.settings.release.policy().truncation == TruncationOrder::LogThenQueues {
            return;
        }
        for queue_index in self.broker.queues.indices_in_broker_order() {
            let Some(queue) = self.broker.queues.get(queue_index) else {
                continue;
            };
            let files = &queue.files;
            self.broker
                .store_log
                .print_not_matched(files, files.flushed_where);
        }
    }
}
