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
use crate::format::dledger;
use crate::format::layout::{self, FileRole, Layout};
use crate::format::message::{self, INT_LEN, LONG_LEN};
use crate::ids;
use crate::rules;
use crate::startup::record::check_message::{InvalidRecord, RecordCheckResult};
use crate::startup::record::log_walker::LogWalker;
use crate::startup::record::reject::RejectReason;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of, u64_of, usize_of};
use storescope_bytes::store::find::{end_of_data_before, search};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, StorePath};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Fact, Facts, Location, Scope, Severity};

/// A commit log file and its start offset.
struct LogFile {
    path: StorePath,
    start: i64,
    /// True if no later file begins with a record, so the log ends in this file or before it.
    is_log_tail: bool,
}

impl LogFile {
    /// Returns the log offset of a position in this file.
    fn log_offset(&self, position: u64) -> i64 {
        self.start.wrapping_add(long_of(position))
    }
}

/// Checks the log file by file, and passes each message on to the queue and index checks.
struct LogChecker<'w, 's> {
    context: &'w mut CheckContext<'s>,
    queues: &'w mut QueueChecker<'s>,
    index: &'w mut IndexChecker<'s>,
    findings: &'w mut FindingCollector,
    /// The end of the last message that is certainly part of the log.
    last_message_end: Option<i64>,
}

/// A range of bytes that is not a valid message.
struct InvalidRange {
    from: u64,
    reason: InvalidReason,
    /// The intact messages after the range that no queue points to.
    stale: Option<StaleMessages>,
}

impl InvalidRange {
    fn new(from: u64, reason: InvalidReason) -> Self {
        Self {
            from,
            reason,
            stale: None,
        }
    }

    /// Returns true if an intact message after this range is part of the log rather than stale.
    fn is_ended_by(&self, entry: QueueEntryPresence, file: &LogFile) -> bool {
        match self.reason {
            InvalidReason::Bad(_) => entry != QueueEntryPresence::No || !file.is_log_tail,
            InvalidReason::Zeros => entry == QueueEntryPresence::Yes || !file.is_log_tail,
            InvalidReason::Blank => entry == QueueEntryPresence::Yes,
        }
    }

    fn add_stale_message(&mut self, message: &LogMessage<'_>) {
        let stale = self.stale.get_or_insert(StaleMessages {
            from: message.position,
            to: message.position,
            bytes: 0,
            messages: 0,
        });
        stale.to = message.position.saturating_add(message.size());
        stale.bytes = stale.bytes.saturating_add(message.size());
        stale.messages = stale.messages.saturating_add(1);
    }
}

enum InvalidReason {
    Zeros,
    Blank,
    Bad(Box<InvalidRecord>),
}

impl From<InvalidRecord> for InvalidReason {
    fn from(record: InvalidRecord) -> Self {
        if record.reject == RejectReason::NothingWritten {
            Self::Zeros
        } else {
            Self::Bad(Box::new(record))
        }
    }
}

struct StaleMessages {
    from: u64,
    to: u64,
    bytes: u64,
    messages: u64,
}

/// Scans the log, and checks each message against the queues and the index. Returns the end of the
/// last message, if there is one.
pub(super) fn check_log<'s>(
    context: &mut CheckContext<'s>,
    layout: &Layout,
    queues: &mut QueueChecker<'s>,
    index: &mut IndexChecker<'s>,
    findings: &mut FindingCollector,
) -> Result<Option<i64>, ReadError> {
    let files = log_files(context, layout)?;
    let mut checker = LogChecker {
        context,
        queues,
        index,
        findings,
        last_message_end: None,
    };
    for (number, file) in files.iter().enumerate() {
        checker.check_size(file);
        if let Some(next) = files.get(number.saturating_add(1)) {
            checker.check_adjacency(file, next);
        }
        checker
            .check_file(file)
            .map_err(|error| error.in_file(file.path.as_str()))?;
    }
    checker.report_unchecksummed_bytes(files.first());
    Ok(checker.last_message_end)
}

/// Returns the commit log files in log order.
fn log_files(context: &CheckContext<'_>, layout: &Layout) -> Result<Vec<LogFile>, ReadError> {
    let mut files: Vec<LogFile> = layout
        .files()
        .filter_map(|(path, role)| match role {
            FileRole::CommitLog { start: Some(start) } => Some(LogFile {
                path: path.clone(),
                start: *start,
                is_log_tail: true,
            }),
            _ => None,
        })
        .collect();
    files.sort_by_key(|file| file.start);
    let mut log_continues = false;
    for file in files.iter_mut().rev() {
        file.is_log_tail = !log_continues;
        if let Some(data) = context.store.get(&file.path) {
            log_continues |=
                begins_with_a_record(&**data).map_err(|error| error.in_file(file.path.as_str()))?;
        }
    }
    Ok(files)
}

impl LogChecker<'_, '_> {
    /// Reports a file whose size is not the configured one.
    fn check_size(&mut self, file: &LogFile) {
        let expected_size = i64::from(self.context.settings.mapped_file_size_commit_log);
        let size = self
            .context
            .store
            .get(&file.path)
            .map_or(0, |data| data.size());
        if size != pos_of(expected_size) {
            self.findings.about(Scope::file(&file.path)).add(
                ids::LOG_LENGTH,
                Severity::Error,
                Location::whole(&file.path, size),
                facts! { path = &file.path, found = size, expected = expected_size },
            );
        }
    }

    /// Reports a gap or an overlap between two consecutive files.
    fn check_adjacency(&mut self, file: &LogFile, next: &LogFile) {
        let file_size = i64::from(self.context.settings.mapped_file_size_commit_log);
        let end = file.start.saturating_add(file_size);
        if next.start > end {
            let missing_path = file.path.parent().join(&layout::file_name(end));
            self.findings.about(Scope::commit_log(end..next.start)).add(
                ids::LOG_HOLE,
                Severity::Warning,
                Location::missing(&missing_path),
                facts! { path = &missing_path, from = end, to = next.start },
            );
        } else if next.start < end {
            self.findings.about(Scope::file(&next.path)).add(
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
        let mut walker = LogWalker::with_summaries(&**data, file.start, 0..size);
        let mut invalid: Option<InvalidRange> = None;
        let mut reported_bytes = 0;
        while !walker.is_done() {
            let unreported_bytes = walker.position().saturating_sub(reported_bytes);
            if unreported_bytes >= PROGRESS_INTERVAL_BYTES {
                self.context.advance_progress(unreported_bytes);
                reported_bytes = walker.position();
            }
            self.check_record(file, &mut walker, &mut invalid)?;
        }
        self.context
            .advance_progress(size.saturating_sub(reported_bytes));
        if let Some(invalid) = invalid {
            self.report_invalid_tail(file, &**data, &invalid)?;
        }
        Ok(())
    }

    /// Checks one record, and moves on to the next. Bytes that are neither a message nor
    /// DLedger's framing begin or continue the range `invalid`.
    #[inline(always)]
    fn check_record(
        &mut self,
        file: &LogFile,
        walker: &mut LogWalker<'_>,
        invalid: &mut Option<InvalidRange>,
    ) -> Result<(), ReadError> {
        let position = walker.position();
        let offset = file.log_offset(position);
        let options = self.context.record_check_options();
        let (result, bytes) = walker.check_unless(&options, reject_oversized)?;
        let reason = match result {
            // Within an invalid range, a record that does not store its real offset is only
            // data that looks like a message.
            RecordCheckResult::Message(request)
                if invalid.is_some() && request.commit_log_offset != offset =>
            {
                return walker.skip_damage().map(drop);
            }
            RecordCheckResult::Message(mut request) => {
                let mut topic = request.topic(bytes);
                let contradiction = self.context.contradiction_at(offset);
                if let Some(right) = contradiction {
                    (request.queue_id, request.queue_offset) = (right.queue.id, right.queue_offset);
                    (request.commit_log_offset, topic) = (offset, right.queue.topic.clone().into());
                }
                let message = LogMessage {
                    path: &file.path,
                    position,
                    offset,
                    request: &request,
                    texts: bytes,
                    topic: &topic,
                    is_contradicted: contradiction.is_some(),
                };
                self.check_intact_message(&message, invalid, file)?;
                let len = message.size();
                walker.advance(len);
                return Ok(());
            }
            RecordCheckResult::Blank => InvalidReason::Blank,
            RecordCheckResult::Bad(_) if walker.skip_framing()? => return Ok(()),
            RecordCheckResult::Bad(rejected) => rejected.into(),
        };
        invalid.get_or_insert(InvalidRange::new(position, reason));
        walker.skip_damage().map(drop)
    }

    /// Checks an intact message against its queue and the index, unless it is stale. If the message
    /// shows that the log continues after the range `invalid`, that range is reported and cleared.
    fn check_intact_message(
        &mut self,
        message: &LogMessage<'_>,
        invalid: &mut Option<InvalidRange>,
        file: &LogFile,
    ) -> Result<(), ReadError> {
        let queue_entry = self
            .queues
            .match_entry(self.context.store, message, self.findings)?;
        if let Some(range) = invalid {
            if !range.is_ended_by(queue_entry, file) {
                range.add_stale_message(message);
                return Ok(());
            }
            self.report_damage(file, range, message.position);
            *invalid = None;
        }
        // A stale record can also follow the last message with no invalid range between them.
        let stores_wrong_offset = message.request.commit_log_offset != message.offset;
        if stores_wrong_offset && queue_entry == QueueEntryPresence::No {
            self.report_adjacent_stale_record(message);
            return Ok(());
        }
        if queue_entry == QueueEntryPresence::Yes || !self.queues.count_if_deleted(message)? {
            self.queues
                .check_queue_position(message, queue_entry, self.findings);
        }
        self.check_unchecksummed_fields(message);
        self.count_checksummed_bytes(message);
        self.index
            .check_message_entries(self.context, message, self.findings)?;
        let len = message.size();
        let totals = &mut self.context.totals;
        totals.messages = totals.messages.saturating_add(1);
        totals.message_bytes = totals.message_bytes.saturating_add(len);
        self.last_message_end = Some(message.offset.saturating_add(long_of(len)));
        Ok(())
    }

    /// Reports a leftover of an earlier truncation that directly follows the last message. The
    /// record is intact, but has a wrong `physicalOffset` and no queue entry. Recovery accepts it
    /// as a valid message.
    fn report_adjacent_stale_record(&mut self, message: &LogMessage<'_>) {
        self.findings.add(
            ids::STALE_IN_LINE,
            Severity::Error,
            message.location(),
            facts! {
                offset = message.offset,
                found = message.request.commit_log_offset,
                bytes = message.size(),
            },
        );
    }

    /// Reports an invalid range that ends at the position `to` as damage.
    fn report_damage(&mut self, file: &LogFile, invalid: &InvalidRange, to: u64) {
        let offset = file.log_offset(invalid.from);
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
        self.findings.add(id, Severity::Error, place, facts);
    }

    /// Returns true if invalid bytes from the log offset `offset` are a harmless leftover of an
    /// earlier truncation: the shutdown was clean, and no queue entry points that far. A file of
    /// the wrong size is damaged in any case.
    fn is_truncation_leftover(&self, file: &LogFile, file_size: u64, offset: i64) -> bool {
        let expected_size = i64::from(self.context.settings.mapped_file_size_commit_log);
        self.context.stopped_cleanly
            && file.is_log_tail
            && long_of(file_size) == expected_size
            && offset >= self.queues.queued_log_end()
    }

    /// Reports an invalid range that reaches the end of the file, and the stale messages in it. The
    /// leftovers of an earlier truncation are reported as information only.
    fn report_invalid_tail(
        &mut self,
        file: &LogFile,
        data: &dyn ReadAt,
        invalid: &InvalidRange,
    ) -> Result<(), ReadError> {
        let size = data.size();
        let offset = file.log_offset(invalid.from);
        let is_leftover = self.is_truncation_leftover(file, size, offset);
        match invalid.reason {
            InvalidReason::Bad(_) if is_leftover => {
                let len =
                    end_of_data_before(data, invalid.from, size)?.saturating_sub(invalid.from);
                let location = Location::before(&file.path, invalid.from, len);
                let facts = facts! { offset = offset, bytes = len };
                self.findings
                    .add(ids::LOG_REST, Severity::Info, location, facts);
            }
            InvalidReason::Bad(_) => {
                let limit = invalid.stale.as_ref().map_or(size, |stale| stale.from);
                let data_end = end_of_data_before(data, invalid.from, limit)?;
                let non_empty_end = data_end.max(invalid.from.saturating_add(1));
                self.report_damage(file, invalid, non_empty_end);
            }
            InvalidReason::Zeros if invalid.stale.is_none() => {
                self.report_data_after_zeros(file, data, invalid.from)?
            }
            // These are the normal ends of a file. Stale messages are reported below.
            InvalidReason::Zeros | InvalidReason::Blank => {}
        }
        if let Some(stale) = &invalid.stale {
            let severity = if is_leftover {
                Severity::Info
            } else {
                Severity::Warning
            };
            self.report_stale_messages(file, stale, offset, severity);
        }
        Ok(())
    }

    /// Reports intact messages that follow `log_end`, where the valid records end.
    fn report_stale_messages(
        &mut self,
        file: &LogFile,
        stale: &StaleMessages,
        log_end: i64,
        severity: Severity,
    ) {
        self.findings.add(
            ids::STALE_RECORDS,
            severity,
            Location::before(&file.path, stale.from, stale.to.saturating_sub(stale.from)),
            facts! {
                messages = stale.messages,
                bytes = stale.bytes,
                from = file.log_offset(stale.from),
                end = log_end,
            },
        );
    }

    /// Reports any non-zero bytes after the zeros that end the log at the position `zeros_start`.
    fn report_data_after_zeros(
        &mut self,
        file: &LogFile,
        data: &dyn ReadAt,
        zeros_start: u64,
    ) -> Result<(), ReadError> {
        let mut window = ReadWindow::scan(data);
        let first_non_zero = |bytes: &[u8]| bytes.iter().position(|byte| *byte != 0);
        let match_len = 1;
        let size = data.size();
        let Some(start) = search(&mut window, zeros_start, size, match_len, first_non_zero)? else {
            return Ok(());
        };
        let len = end_of_data_before(data, start, size)?.saturating_sub(start);
        let severity = if self.context.stopped_cleanly {
            Severity::Info
        } else {
            Severity::Warning
        };
        self.findings.add(
            ids::BYTES_BEHIND_END,
            severity,
            Location::before(&file.path, start, len),
            facts! {
                bytes = len,
                from = file.log_offset(start),
                end = file.log_offset(zeros_start),
            },
        );
        Ok(())
    }

    /// Checks the header fields and the properties for plausibility, because the checksum covers
    /// only the body.
    fn check_unchecksummed_fields(&mut self, message: &LogMessage<'_>) {
        let request = message.request;
        if request.commit_log_offset != message.offset {
            self.findings.add(
                ids::PHYSICAL_OFFSET,
                Severity::Error,
                message.field_location(message::PHYSICAL_OFFSET_AT, LONG_LEN),
                facts! { offset = message.offset, found = request.commit_log_offset },
            );
        }
        if let Some((field, location)) = first_implausible_field(message) {
            self.findings.add(
                ids::HEADER_TORN,
                Severity::Warning,
                location,
                facts! { offset = message.offset, field = field },
            );
        }
        let properties = request.property_bytes(message.texts);
        if let Some((first_zero, zero_count)) = first_zero_and_zero_count(properties) {
            let properties_start = message.size().saturating_sub(u64_of(properties.len()));
            self.findings.about(Scope::commit_log(message.offset..message.offset.saturating_add_unsigned(message.size()))).add(
                ids::PROPERTIES_TORN,
                Severity::Warning,
                message.field_location(properties_start.saturating_add(first_zero), zero_count),
                facts! { offset = message.offset, zeros = zero_count, length = properties.len() },
            );
        }
    }

    /// Adds the length of a message's body to the bytes that a checksum covers.
    fn count_checksummed_bytes(&mut self, message: &LogMessage<'_>) {
        let request = message.request;
        let topic = request.topic_bytes(message.texts);
        let properties = request.property_bytes(message.texts);
        let has_v6_hosts = self.context.settings.rules().has(&rules::CHECK_V6_HOSTS);
        let hosts = message::host_flags(request.sys_flag, has_v6_hosts);
        let fixed_len = message::expected_length(request.version, hosts, 0, 0, 0);
        let texts_len = u64_of(topic.len().saturating_add(properties.len()));
        let body_len = message
            .size()
            .saturating_sub(texts_len.saturating_add(pos_of(fixed_len.into())));
        let totals = &mut self.context.totals;
        totals.covered_bytes = totals.covered_bytes.saturating_add(body_len);
    }

    fn report_unchecksummed_bytes(&mut self, first: Option<&LogFile>) {
        let totals = self.context.totals;
        let uncovered = totals.message_bytes.saturating_sub(totals.covered_bytes);
        if let Some(first) = first
            && uncovered > 0
        {
            self.findings.add(
                ids::NOT_COVERED,
                Severity::Info,
                Location::before(&first.path, 0, 0),
                facts! {
                    bytes = uncovered,
                    of = totals.message_bytes,
                    messages = totals.messages,
                },
            );
        }
    }
}

/// Returns the name and the location of the first field whose value no broker writes.
fn first_implausible_field(message: &LogMessage<'_>) -> Option<(&'static str, Location)> {
    const QUEUE_ID_AT: u64 = 12;

    let request = message.request;
    let topic = request.topic_bytes(message.texts);
    let field = |name, position, len| Some((name, message.field_location(position, len)));
    if request.queue_id < 0 {
        field("queueId", QUEUE_ID_AT, INT_LEN)
    } else if request.queue_offset < 0 {
        field("queueOffset", message::QUEUE_OFFSET_AT, LONG_LEN)
    } else if request.store_timestamp <= 0 {
        let position = message::store_timestamp_at(request.sys_flag);
        field("storeTimestamp", position, LONG_LEN)
    } else if topic.is_empty() || topic.iter().any(|byte| *byte < b' ') {
        Some(("topic", topic_location(message)))
    } else {
        None
    }
}

/// Returns the location of a message's topic, which only the properties and their length follow.
fn topic_location(message: &LogMessage<'_>) -> Location {
    const PROPERTIES_LENGTH_LEN: u64 = 2;
    let topic_len = u64_of(message.request.topic_bytes(message.texts).len());
    let properties_len = u64_of(message.request.property_bytes(message.texts).len());
    let position = message
        .size()
        .saturating_sub(properties_len)
        .saturating_sub(PROPERTIES_LENGTH_LEN)
        .saturating_sub(topic_len);
    message.field_location(position, topic_len)
}

/// Returns true if a log file begins with a message, a blank record or a DLedger entry.
fn begins_with_a_record(data: &dyn ReadAt) -> Result<bool, ReadError> {
    if data.size() < message::FRAME_LEN {
        return Ok(false);
    }
    let mut bytes = vec![0; usize_of(data.size()).min(dledger::HEADER)];
    data.read_exact_at(0, &mut bytes)?;
    if dledger::parse_valid_entry_header(&bytes).is_some() {
        return Ok(true);
    }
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

/// Rejects a record without reading it, if its check needs too many bytes.
pub(super) fn reject_oversized(bytes: &[u8], needed: usize) -> Option<RecordCheckResult> {
    let stored = Cursor::whole(bytes).i32().unwrap_or(0);
    (needed > MAX_RECORD_SIZE).then_some(RecordCheckResult::Bad(InvalidRecord {
        reject: RejectReason::HugeSize { stored },
        stopped_at: 0,
        size: None,
        claimed: stored,
    }))
}

/// Returns the position of the first zero byte and the number of zeros. Properties are text, so
/// zeros indicate a torn write.
fn first_zero_and_zero_count(properties: &[u8]) -> Option<(u64, u64)> {
    let first = memchr::memchr(0, properties)?;
    let zeros = properties.iter().filter(|byte| **byte == 0).count();
    Some((u64_of(first), u64_of(zeros)))
}

/// Returns the finding id and the facts for a rejected record.
fn describe_rejection(reject: &RejectReason) -> (&'static str, Facts) {
    match reject {
        RejectReason::BodyCrc { stored, computed }
        | RejectReason::PropertyCrc { stored, computed } => (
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
        // These three reasons cannot occur here. The first two come from checks that only recovery
        // enables, and unwritten bytes become `InvalidReason::Zeros` instead.
        RejectReason::DupInfo { .. }
        | RejectReason::OffsetField { .. }
        | RejectReason::NothingWritten => (ids::LOG_ZEROS, Facts::new()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dledger_entry_shows_that_the_log_continues() {
        let mut file = [dledger::MAGIC, 48].map(i32::to_be_bytes).concat();
        file.resize(100, 0);
        assert!(begins_with_a_record(&file).unwrap());
        file.fill(0);
        assert!(!begins_with_a_record(&file).unwrap());
    }
}
