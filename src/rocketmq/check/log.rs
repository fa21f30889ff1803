//! Checks the commit log from front to back, and classifies every range that is not an intact
//! message.
//!
//! What an invalid range means depends on what follows it. If an intact message follows that its
//! queue points to, the range is damage in the middle of the log. If intact messages follow that no
//! queue points to, they are *stale*: an earlier recovery truncated them without erasing their
//! bytes. The padding after a blank record holds arbitrary memory contents, so it is searched only
//! for intact messages that store their real offset.

use super::index::IndexChecker;
use super::units::{QueueChecker, QueueEntryPresence};
use super::{CheckContext, LogMessage};
use crate::decode::Cursor;
use crate::decode::num::{long_of, pos_of, u64_of};
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Fact, Facts, Location, Severity};
use crate::rocketmq::format::dledger;
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::format::message;
use crate::rocketmq::ids;
use crate::rocketmq::rules;
use crate::rocketmq::startup::record::check_message::{
    BrokerCopyBufferSize, InvalidRecord, RecordCheckOptions, RecordCheckResult,
};
use crate::rocketmq::startup::record::log_scanner::read_and_check_unless;
use crate::rocketmq::startup::record::reject::RejectReason;
use crate::rocketmq::startup::record::summary::RecordSummaries;
use crate::store::find::{end_of_data_before, search};
use crate::store::{ReadAt, ReadError, ReadWindow, StorePath};

/// A commit log file and its start offset.
struct LogFile {
    path: StorePath,
    start: i64,
    /// True if no later file begins with a record, so the log ends in this file or before it.
    is_last: bool,
}

/// Checks the log file by file, and passes each message on to the queue and index checks.
struct LogChecker<'w, 's> {
    context: &'w mut CheckContext<'s>,
    units: &'w mut QueueChecker<'s>,
    entries: &'w mut IndexChecker<'s>,
    notes: &'w mut FindingCollector,
    /// The end of the last message that is certainly part of the log.
    end: i64,
}

/// A range of bytes that is not a valid message.
struct InvalidRange {
    from: u64,
    reason: InvalidReason,
    /// The intact messages after the range that no queue points to.
    stale: Option<StaleMessages>,
}

enum InvalidReason {
    Zeros,
    Blank,
    Bad(Box<InvalidRecord>),
}

struct StaleMessages {
    from: u64,
    to: u64,
    bytes: u64,
    messages: u64,
}

/// Scans the log, and checks each message against the queues and the index. Returns the end of the
/// last message, or -1.
pub(super) fn check_log<'s>(
    context: &mut CheckContext<'s>,
    layout: &Layout,
    units: &mut QueueChecker<'s>,
    entries: &mut IndexChecker<'s>,
    notes: &mut FindingCollector,
) -> Result<i64, ReadError> {
    let mut files: Vec<LogFile> = layout
        .files()
        .filter_map(|(path, role)| match role {
            FileRole::CommitLog { start: Some(start) } => Some(LogFile {
                path: path.clone(),
                start: *start,
                is_last: true,
            }),
            _ => None,
        })
        .collect();
    files.sort_by_key(|file| file.start);
    let mut log_continues = false;
    for file in files.iter_mut().rev() {
        file.is_last = !log_continues;
        log_continues |= begins_with_a_record(context, &file.path)?;
    }
    let mut checker = LogChecker {
        context,
        units,
        entries,
        notes,
        end: -1,
    };
    for (number, file) in files.iter().enumerate() {
        checker.check_size_and_adjacency(file, files.get(number.saturating_add(1)));
        checker
            .check_file(file)
            .map_err(|error| error.in_file(file.path.as_str()))?;
    }
    checker.report_unchecksummed_bytes(files.first());
    Ok(checker.end)
}

impl LogChecker<'_, '_> {
    /// Reports a wrong file size, and a gap or an overlap with the next file.
    fn check_size_and_adjacency(&mut self, file: &LogFile, next: Option<&LogFile>) {
        let expected = i64::from(self.context.settings.mapped_file_size_commit_log);
        let found = self
            .context
            .store
            .get(&file.path)
            .map_or(0, |data| data.size());
        if found != pos_of(expected) {
            self.notes.add(
                ids::LOG_LENGTH,
                Severity::Error,
                Location::whole(&file.path, found),
                facts! { path = &file.path, found = found, expected = expected },
            );
        }
        let end = file.start.saturating_add(expected);
        let Some(next) = next.filter(|next| next.start != end) else {
            return;
        };
        if next.start > end {
            let missing = file.path.parent().join(&layout::file_name(end));
            self.notes.add(
                ids::LOG_HOLE,
                Severity::Warning,
                Location::missing(&missing),
                facts! { path = &missing, from = end, to = next.start },
            );
        } else {
            self.notes.add(
                ids::LOG_OVERLAP,
                Severity::Error,
                Location::before(&next.path, 0, 0),
                facts! { path = &next.path, before = &file.path, end = end },
            );
        }
    }

    /// Checks every record of a log file. After an invalid record, it searches for the next intact
    /// one and reports the range between them.
    fn check_file(&mut self, file: &LogFile) -> Result<(), ReadError> {
        let Some(data) = self.context.store.get(&file.path) else {
            return Ok(());
        };
        let size = data.size();
        let mut window = ReadWindow::scan(&**data);
        let mut summaries = RecordSummaries::of(&**data, 0..size);
        let mut invalid: Option<InvalidRange> = None;
        let mut at = 0u64;
        let mut reported = 0u64;
        while at < size {
            if at.saturating_sub(reported) >= PROGRESS_INTERVAL_BYTES {
                self.context.advance_progress(at.saturating_sub(reported));
                reported = at;
            }
            let left = size.saturating_sub(at);
            let check = self.check_options();
            let (checked, bytes) = match summaries.at(at) {
                Some(summary) if let Some(request) = summary.accepted_under(&check) => {
                    (RecordCheckResult::Message(request), summary.texts)
                }
                _ => check_bounded_record(&mut window, at, left, check)?,
            };
            let reason = match checked {
                RecordCheckResult::Message(request) => {
                    let len = pos_of(i64::from(request.msg_size)).max(1);
                    let message = LogMessage {
                        path: &file.path,
                        at,
                        offset: file.start.wrapping_add(long_of(at)),
                        request: &request,
                        texts: bytes,
                        topic: &request.topic(bytes),
                    };
                    let stores_real_offset = request.commit_log_offset == message.offset;
                    if invalid.is_none() || stores_real_offset {
                        self.check_intact_message(&message, &mut invalid, file)?;
                        at = at.saturating_add(len);
                        continue;
                    }
                    // Within an invalid range, a record that does not store its real offset is only
                    // data that looks like a message.
                    None
                }
                RecordCheckResult::Blank => Some(InvalidReason::Blank),
                RecordCheckResult::Bad(_)
                    if let Some(own) = dledger::header_or_padding_len(
                        bytes,
                        file.start.wrapping_add(long_of(at)),
                        left,
                    ) =>
                {
                    at = at.saturating_add(own);
                    continue;
                }
                RecordCheckResult::Bad(bad) if bad.reject == RejectReason::NothingWritten => {
                    Some(InvalidReason::Zeros)
                }
                RecordCheckResult::Bad(bad) => Some(InvalidReason::Bad(Box::new(bad))),
            };
            if let (None, Some(reason)) = (&invalid, reason) {
                invalid = Some(InvalidRange {
                    from: at,
                    reason,
                    stale: None,
                });
            }
            at = message::find_next_record(&mut window, at.saturating_add(1), size, file.start)?;
        }
        self.context.advance_progress(size.saturating_sub(reported));
        if let Some(invalid) = invalid {
            self.report_invalid_tail(file, size, invalid, &**data)?;
        }
        Ok(())
    }

    fn check_options(&self) -> RecordCheckOptions<'_> {
        RecordCheckOptions {
            crc: true,
            body: true,
            dup_info: false,
            property_crc: self.context.settings.force_verify_prop_crc,
            buffer: BrokerCopyBufferSize::PER_RECORD,
            delays: &self.context.delays,
            splits_values: self.context.settings.release.policy().splits_values,
            rules: self.context.settings.rules(),
        }
    }

    /// Handles an intact message, which is either part of the log or stale.
    fn check_intact_message(
        &mut self,
        message: &LogMessage<'_>,
        invalid: &mut Option<InvalidRange>,
        file: &LogFile,
    ) -> Result<(), ReadError> {
        let queued = self
            .units
            .match_entry(self.context.store, message, self.notes)?;
        if let Some(before) = invalid {
            let is_part_of_log = match before.reason {
                InvalidReason::Bad(_) => queued != QueueEntryPresence::No || !file.is_last,
                InvalidReason::Zeros => queued == QueueEntryPresence::Yes || !file.is_last,
                InvalidReason::Blank => queued == QueueEntryPresence::Yes,
            };
            if !is_part_of_log {
                let len = message.size();
                let stale = before.stale.get_or_insert(StaleMessages {
                    from: message.at,
                    to: message.at,
                    bytes: 0,
                    messages: 0,
                });
                stale.to = message.at.saturating_add(len);
                stale.bytes = stale.bytes.saturating_add(len);
                stale.messages = stale.messages.saturating_add(1);
                return Ok(());
            }
            self.report_damage(file, before, message.at);
            *invalid = None;
        }
        if queued == QueueEntryPresence::No && message.request.commit_log_offset != message.offset {
            self.report_adjacent_stale_record(message);
            return Ok(());
        }
        self.units.check_queue_position(message, queued, self.notes);
        self.check_header(message);
        self.entries
            .check_message_entries(self.context, message, self.notes)?;
        let len = message.size();
        let seen = &mut self.context.seen;
        seen.messages = seen.messages.saturating_add(1);
        seen.message_bytes = seen.message_bytes.saturating_add(len);
        self.end = message.offset.saturating_add(long_of(len));
        Ok(())
    }

    /// Reports a leftover of an earlier truncation that directly follows the last message. The
    /// record is intact, but has a wrong `physicalOffset` and no queue entry. Recovery accepts it
    /// as a valid message.
    fn report_adjacent_stale_record(&mut self, message: &LogMessage<'_>) {
        self.notes.add(
            ids::STALE_IN_LINE,
            Severity::Error,
            message.place(),
            facts! {
                offset = message.offset,
                found = message.request.commit_log_offset,
                bytes = message.size(),
            },
        );
    }

    /// Reports an invalid range in the middle of the log. It ends at `to`, where a message begins
    /// that is certainly part of the log.
    fn report_damage(&mut self, file: &LogFile, invalid: &InvalidRange, to: u64) {
        let offset = file.start.wrapping_add(long_of(invalid.from));
        let bytes = to.saturating_sub(invalid.from);
        let place = Location::before(&file.path, invalid.from, bytes);
        let mut facts = facts! { path = &file.path, offset = offset, bytes = bytes };
        let id = match &invalid.reason {
            InvalidReason::Zeros => ids::LOG_ZEROS,
            InvalidReason::Blank => ids::LOG_BLANK,
            InvalidReason::Bad(bad) => {
                let (id, more) = describe_rejection(&bad.reject);
                facts.extend(more);
                id
            }
        };
        self.notes.add(id, Severity::Error, place, facts);
    }

    /// Reports an invalid range that reaches the end of the file.
    fn report_invalid_tail(
        &mut self,
        file: &LogFile,
        size: u64,
        invalid: InvalidRange,
        data: &dyn ReadAt,
    ) -> Result<(), ReadError> {
        let offset = file.start.wrapping_add(long_of(invalid.from));
        // The invalid range is a harmless leftover of an earlier truncation if the shutdown was
        // clean and no queue entry points that far. This does not hold for a file of the wrong
        // size, which is damaged in any case.
        let has_full_size =
            long_of(size) == i64::from(self.context.settings.mapped_file_size_commit_log);
        let is_leftover = self.context.stopped_cleanly
            && file.is_last
            && has_full_size
            && offset >= self.units.log_end();
        if let InvalidReason::Bad(bad) = &invalid.reason {
            if is_leftover {
                let end = end_of_data_before(data, invalid.from, size)?;
                self.notes.add(
                    ids::LOG_REST,
                    Severity::Info,
                    Location::before(&file.path, invalid.from, end.saturating_sub(invalid.from)),
                    facts! { offset = offset, bytes = end.saturating_sub(invalid.from) },
                );
            } else {
                let to = invalid.stale.as_ref().map_or(size, |stale| stale.from);
                let end =
                    end_of_data_before(data, invalid.from, to)?.max(invalid.from.saturating_add(1));
                let (id, more) = describe_rejection(&bad.reject);
                let bytes = end.saturating_sub(invalid.from);
                let mut facts = facts! { path = &file.path, offset = offset, bytes = bytes };
                facts.extend(more);
                let place = Location::before(&file.path, invalid.from, bytes);
                self.notes.add(id, Severity::Error, place, facts);
            }
        }
        if let Some(stale) = invalid.stale {
            let severity = if is_leftover {
                Severity::Info
            } else {
                Severity::Warning
            };
            self.notes.add(
                ids::STALE_RECORDS,
                severity,
                Location::before(&file.path, stale.from, stale.to.saturating_sub(stale.from)),
                facts! {
                    messages = stale.messages,
                    bytes = stale.bytes,
                    from = file.start.wrapping_add(long_of(stale.from)),
                    end = offset,
                },
            );
        } else if matches!(invalid.reason, InvalidReason::Zeros) {
            let is_written = |byte: &u8| *byte != 0;
            let first = search(
                &mut ReadWindow::scan(data),
                invalid.from,
                size,
                1,
                |bytes| bytes.iter().position(is_written),
            )?;
            if let Some(first) = first {
                let end = end_of_data_before(data, first, size)?;
                let bytes = end.saturating_sub(first);
                let severity = if self.context.stopped_cleanly {
                    Severity::Info
                } else {
                    Severity::Warning
                };
                self.notes.add(
                    ids::BYTES_BEHIND_END,
                    severity,
                    Location::before(&file.path, first, bytes),
                    facts! {
                        bytes = bytes,
                        from = file.start.wrapping_add(long_of(first)),
                        end = offset,
                    },
                );
            }
        }
        Ok(())
    }

    /// Checks the header fields and the properties for plausibility, because the checksum covers
    /// only the body.
    fn check_header(&mut self, message: &LogMessage<'_>) {
        let request = message.request;
        if request.commit_log_offset != message.offset {
            self.notes.add(
                ids::PHYSICAL_OFFSET,
                Severity::Error,
                Location::before(message.path, message.at.saturating_add(28), 8),
                facts! { offset = message.offset, found = request.commit_log_offset },
            );
        }
        let topic = request.topic_bytes(message.texts);
        let properties = request.property_bytes(message.texts);
        let has_v6_hosts = self.context.settings.rules().has(&rules::CHECK_V6_HOSTS);
        let hosts = message::host_flags(request.sys_flag, has_v6_hosts);
        let fixed_len = message::expected_length(request.version, hosts, 0, 0, 0);
        let texts_len = u64_of(topic.len().saturating_add(properties.len()));
        let body_len = message
            .size()
            .saturating_sub(texts_len.saturating_add(pos_of(fixed_len.into())));
        let seen = &mut self.context.seen;
        seen.covered_bytes = seen.covered_bytes.saturating_add(body_len);
        let torn = if request.queue_id < 0 {
            Some(("queueId", 12, 4))
        } else if request.queue_offset < 0 {
            Some(("queueOffset", 20, 8))
        } else if request.store_timestamp <= 0 {
            let at = message::store_timestamp_at(request.sys_flag);
            Some(("storeTimestamp", at, 8))
        } else if topic.is_empty() || topic.iter().any(|byte| *byte < b' ') {
            let trailing = u64_of(properties.len().saturating_add(2));
            let end = message.size().saturating_sub(trailing);
            let len = u64_of(topic.len());
            Some(("topic", end.saturating_sub(len), len))
        } else {
            None
        };
        if let Some((field, at, len)) = torn {
            self.notes.add(
                ids::HEADER_TORN,
                Severity::Warning,
                Location::before(message.path, message.at.saturating_add(at), len),
                facts! { offset = message.offset, field = field },
            );
        }
        if let Some(zeros) = first_zero_and_zero_count(properties) {
            let start = message.size().saturating_sub(u64_of(properties.len()));
            let at = message.at.saturating_add(start).saturating_add(zeros.0);
            self.notes.add(
                ids::PROPERTIES_TORN,
                Severity::Warning,
                Location::before(message.path, at, zeros.1),
                facts! { offset = message.offset, zeros = zeros.1, length = properties.len() },
            );
        }
    }

    fn report_unchecksummed_bytes(&mut self, first: Option<&LogFile>) {
        let seen = self.context.seen;
        let uncovered = seen.message_bytes.saturating_sub(seen.covered_bytes);
        if let Some(first) = first.filter(|_| uncovered > 0) {
            self.notes.add(
                ids::NOT_COVERED,
                Severity::Info,
                Location::before(&first.path, 0, 0),
                facts! {
                    bytes = uncovered,
                    of = seen.message_bytes,
                    messages = seen.messages,
                },
            );
        }
    }
}

fn begins_with_a_record(context: &CheckContext<'_>, path: &StorePath) -> Result<bool, ReadError> {
    let Some(data) = context.store.get(path).filter(|data| data.size() >= 8) else {
        return Ok(false);
    };
    let mut bytes = [0; 8];
    data.read_exact_at(0, &mut bytes)
        .map_err(|error| error.in_file(path.as_str()))?;
    let frame = message::parse_size_and_magic(&mut Cursor::whole(&bytes), &mut ());
    Ok(frame.is_ok_and(|frame| {
        frame.magic == message::BLANK_MAGIC || message::MessageVersion::is_message(frame.magic)
    }))
}

/// The number of bytes read between two progress reports.
const PROGRESS_INTERVAL_BYTES: u64 = 4 << 20;
/// A record that claims to be larger than this is treated as corrupt. By default the broker accepts
/// messages of up to 4 MiB.
pub(super) const MAX_RECORD_SIZE: usize = 64 << 20;

/// Checks the record at position `at` like the broker, but rejects an oversized one without reading
/// it.
fn check_bounded_record<'w>(
    window: &'w mut ReadWindow<'_>,
    at: u64,
    left: u64,
    check: RecordCheckOptions<'_>,
) -> Result<(RecordCheckResult, &'w [u8]), ReadError> {
    read_and_check_unless(window, at, left, &check, |bytes, needed| {
        (needed > MAX_RECORD_SIZE).then(|| reject_oversized(bytes))
    })
}

fn reject_oversized(bytes: &[u8]) -> RecordCheckResult {
    let stored = Cursor::whole(bytes).i32().unwrap_or(0);
    RecordCheckResult::Bad(InvalidRecord {
        reject: RejectReason::HugeSize { stored },
        stopped_at: 0,
        size: None,
        claimed: stored,
    })
}

/// Returns the position of the first zero byte and the number of zeros. Properties are text, so
/// zeros indicate a torn write.
fn first_zero_and_zero_count(properties: &[u8]) -> Option<(u64, u64)> {
    let first = memchr::memchr(0, properties)?;
    let zeros = properties.iter().filter(|byte| **byte == 0).count();
    Some((u64_of(first), u64_of(zeros)))
}

/// Returns the finding id and the message arguments for a rejected record.
fn describe_rejection(reject: &RejectReason) -> (&'static str, Facts) {
    match reject {
        RejectReason::BodyCrc { stored, computed } => (
            ids::RECORD_CRC,
            facts! { stored = Fact::content(*stored), computed = Fact::content(*computed) },
        ),
        RejectReason::Magic { found } => {
            (ids::RECORD_MAGIC, facts! { found = Fact::content(*found) })
        }
        RejectReason::Lengths {
            total_size, sum, ..
        } => (
            ids::RECORD_LENGTHS,
            facts! { total = *total_size, sum = *sum },
        ),
        RejectReason::NegativeSize { stored }
        | RejectReason::NegativeFirst { stored }
        | RejectReason::HugeSize { stored } => (ids::RECORD_SIZE, facts! { stored = *stored }),
        RejectReason::Part { name, len, .. } => {
            (ids::RECORD_PART, facts! { part = *name, len = *len })
        }
        RejectReason::DelayLevel { text } => (ids::RECORD_DELAY, facts! { length = text.len() }),
        // These three reasons cannot occur here. The first two come from checks that only recovery
        // enables, and `check_file` handles unwritten bytes before it calls this function.
        RejectReason::DupInfo { .. }
        | RejectReason::OffsetField { .. }
        | RejectReason::NothingWritten => (ids::LOG_ZEROS, Facts::new()),
        RejectReason::PropertyCrc { stored, computed } => (
            ids::RECORD_CRC,
            facts! { stored = Fact::content(*stored), computed = Fact::content(*computed) },
        ),
        RejectReason::PropertyCrcMissing | RejectReason::PropertyCrcZero => {
            (ids::RECORD_CRC_MISSING, Facts::new())
        }
        RejectReason::InnerBatch { name, text } => (
            ids::RECORD_BATCH,
            facts! { part = *name, length = text.len() },
        ),
        RejectReason::BeyondFile { need, left } | RejectReason::Underflow { need, left } => {
            (ids::RECORD_CUT, facts! { need = *need, left = *left })
        }
    }
}
