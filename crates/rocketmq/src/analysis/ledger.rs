//! Totals the bytes of the commit log by what recovery does to them. The kept part comes from the
//! recovery scan. The truncated part is read again here, because a truncated message may still be
//! intact.

use crate::format::message;
use crate::format::{dledger, layout};
use crate::startup::StartupContext;
use crate::startup::record::check_message::RecordCheckResult;
use crate::startup::record::log_scanner::read_and_check;
use crate::startup::record::log_walker::LogWalker;
use crate::startup::record::summary::integrity_options;
use crate::startup::recover::ScannedFile;
use storescope_bytes::decode::num::{distance, long_of, pos_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, StorePath};
use storescope_model::Location;
use storescope_model::result::outcome::{Amount, Ledger};

/// The byte totals of the log, with the ranges that are truncated or skipped.
#[derive(Default)]
pub(crate) struct ClassifiedLog {
    pub ledger: Ledger,
    /// The log ranges that hold truncated data.
    pub truncated_ranges: Vec<(i64, i64)>,
    pub skipped: Vec<SkippedMessages>,
}

/// Intact messages after a blank record (the end-of-file marker). The recovery scan skips them,
/// because at a blank it moves on to the next file.
pub(crate) struct SkippedMessages {
    pub messages: u64,
    /// The log offset at which the messages begin. They end at `to`.
    pub from: i64,
    pub to: i64,
    pub place: Location,
}

/// Classifies every byte of the commit log. All bytes count as unread if recovery did not complete.
pub(crate) fn classify_log(broker: &StartupContext<'_>) -> Result<ClassifiedLog, ReadError> {
    let mut log = ClassifiedLog::default();
    log.ledger.kept = Amount::NONE;
    let mut tails = TailTotals::default();
    let log_end = broker.scan.end();
    let dir = layout::log_dir(broker.store);
    for entry in broker.store.list(&dir).unwrap_or_default() {
        let path = dir.join(&entry.name);
        let Some(file) = broker.store.get(&path) else {
            continue;
        };
        log.ledger.total.bytes = log.ledger.total.bytes.saturating_add(file.size());
        // A file whose name is no offset counts as if it began the log.
        let file_start = java::parse_long(&entry.name).unwrap_or(0);
        let scanned = broker
            .scan
            .files
            .iter()
            .find(|scanned| scanned.path == path);
        let is_after_end = log_end.is_some_and(|end| file_start >= end);
        if !broker.scan.is_complete || (scanned.is_none() && !is_after_end) {
            log.ledger.unread.bytes = log.ledger.unread.bytes.saturating_add(file.size());
            continue;
        }
        let tail = match scanned {
            Some(scanned) => log.add_scanned_file(&**file, scanned, file_start, log_end)?,
            // Recovery deletes the files after the end of the log without scanning them.
            None => classify_tail(&**file, &path, file_start, 0)?,
        };
        log.truncated_ranges.extend(tail.data_range);
        tails.add(&tail);
    }
    tails.complete_ledger(&mut log.ledger);
    Ok(log)
}

impl ClassifiedLog {
    /// Adds the part of a scanned file that recovery keeps, and returns the totals of the rest.
    fn add_scanned_file(
        &mut self,
        file: &dyn ReadAt,
        scanned: &ScannedFile,
        file_start: i64,
        log_end: Option<i64>,
    ) -> Result<TailTotals, ReadError> {
        let kept_bytes = scanned.kept_bytes(log_end);
        let is_truncated_again = kept_bytes < scanned.valid_len;
        let kept_messages = if is_truncated_again {
            // In controller mode the broker truncated the log again on becoming master. The scan
            // counted the removed messages too, so recount.
            count_intact_before(file, file_start, kept_bytes)?
        } else {
            scanned.messages
        };
        self.keep(kept_bytes, kept_messages);
        if scanned.blank && !is_truncated_again {
            let skipped_bytes =
                self.add_messages_after_blank(file, &scanned.path, file_start, kept_bytes)?;
            Ok(TailTotals {
                padding_bytes: file
                    .size()
                    .saturating_sub(kept_bytes)
                    .saturating_sub(skipped_bytes),
                ..TailTotals::default()
            })
        } else {
            classify_tail(file, &scanned.path, file_start, kept_bytes)
        }
    }

    /// Adds the intact messages after the blank record at `blank_position`, and returns their size.
    /// They count as kept, because recovery skips them but does not erase them.
    fn add_messages_after_blank(
        &mut self,
        file: &dyn ReadAt,
        path: &StorePath,
        file_start: i64,
        blank_position: u64,
    ) -> Result<u64, ReadError> {
        let after_blank = scan_position_after_blank(file, file_start, blank_position)?;
        let skipped = classify_tail(file, path, file_start, after_blank)?;
        self.keep(skipped.readable_bytes, skipped.messages);
        if let Some((from, to)) = skipped.data_range
            && skipped.messages > 0
        {
            let place = Location::before(path, blank_position, pos_of(to.saturating_sub(from)));
            self.skipped.push(SkippedMessages {
                messages: skipped.messages,
                from,
                to,
                place,
            });
        }
        Ok(skipped.readable_bytes)
    }

    fn keep(&mut self, bytes: u64, messages: u64) {
        let kept = &mut self.ledger.kept;
        kept.bytes = kept.bytes.saturating_add(bytes);
        kept.messages = kept.messages.map(|sum| sum.saturating_add(messages));
    }
}

/// Counts the intact messages at the front of a file that end at or before the position `end`.
fn count_intact_before(file: &dyn ReadAt, start: i64, end: u64) -> Result<u64, ReadError> {
    let mut walker = LogWalker::new(ReadWindow::scan(file), start, 0..end);
    let mut messages = 0u64;
    while let RecordClass::Intact { len, .. } = classify_with_dledger_header(&mut walker)? {
        walker.advance(len);
        if walker.position() > end {
            break;
        }
        messages = messages.saturating_add(1);
    }
    Ok(messages)
}

/// Returns the position at which to continue scanning after the blank record (end-of-file marker)
/// at `at`. A real blank reaches the end of its file, and the result is then `at`. Messages may
/// follow a false blank, so the result is then the position of the next possible message.
fn scan_position_after_blank(file: &dyn ReadAt, start: i64, at: u64) -> Result<u64, ReadError> {
    let mut window = ReadWindow::scan(file);
    let bytes = window.bytes_at(at, 8)?;
    let claimed = message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ())
        .map(|frame| frame.total_size);
    let left = file.size().saturating_sub(at);
    let is_filler = claimed.is_ok_and(|claimed| u64::try_from(claimed) == Ok(left));
    if is_filler || dledger::is_filler(bytes, left) || left < 8 {
        return Ok(at);
    }
    message::find_next_record(&mut window, at.saturating_add(1), file.size(), start)
}

/// Byte and record counts for the part of the log that recovery does not keep.
#[derive(Default)]
struct TailTotals {
    readable_bytes: u64,
    messages: u64,
    unreadable_bytes: u64,
    /// The number of records that begin like a message but are invalid.
    broken_records: u64,
    /// The number of unreadable ranges that held an unknown number of messages.
    unrecognised_ranges: u64,
    padding_bytes: u64,
    unwritten_bytes: u64,
    /// The log range that holds the readable and unreadable bytes.
    data_range: Option<(i64, i64)>,
}

impl TailTotals {
    /// Enters these totals in a ledger that already has the kept, unread and total bytes.
    fn complete_ledger(&self, ledger: &mut Ledger) {
        ledger.cut_readable = Amount::new(self.readable_bytes, self.messages);
        ledger.cut_unreadable = Amount {
            bytes: self.unreadable_bytes,
            messages: (self.unrecognised_ranges == 0).then_some(self.broken_records),
        };
        ledger.blank = Amount::new(self.padding_bytes, 0);
        ledger.unwritten = Amount::new(self.unwritten_bytes, 0);
        ledger.unread.messages = (ledger.unread.bytes == 0).then_some(0);
        ledger.update_total_message_count();
    }

    fn add_messages(&mut self, count: u64, len: u64) {
        self.readable_bytes = self.readable_bytes.saturating_add(len);
        self.messages = self.messages.saturating_add(count);
    }

    /// Counts an unreadable range that begins with a record of the given class.
    fn count_unreadable_range(&mut self, class: &RecordClass) {
        match class {
            RecordClass::Broken => self.broken_records = self.broken_records.saturating_add(1),
            _ => self.unrecognised_ranges = self.unrecognised_ranges.saturating_add(1),
        }
    }

    fn add(&mut self, more: &TailTotals) {
        for (sum, more) in [
            (&mut self.readable_bytes, more.readable_bytes),
            (&mut self.messages, more.messages),
            (&mut self.unreadable_bytes, more.unreadable_bytes),
            (&mut self.broken_records, more.broken_records),
            (&mut self.unrecognised_ranges, more.unrecognised_ranges),
            (&mut self.padding_bytes, more.padding_bytes),
            (&mut self.unwritten_bytes, more.unwritten_bytes),
        ] {
            *sum = sum.saturating_add(more);
        }
    }
}

/// Classifies the bytes of a log file from the position `from`. `file_start` is the file's log
/// offset. A message is intact if it passes the check and stores its real offset.
fn classify_tail(
    file: &dyn ReadAt,
    path: &StorePath,
    file_start: i64,
    from: u64,
) -> Result<TailTotals, ReadError> {
    let size = file.size();
    let log_offset = |position| file_start.wrapping_add(long_of(position));
    let in_file = |error: ReadError| error.in_file(path.as_str());
    let written_end = end_of_data(file, from).map_err(in_file)?;
    let mut totals = TailTotals::default();
    let mut walker = LogWalker::with_summaries(file, file_start, from..written_end);
    let mut in_unreadable_range = false;
    while !walker.is_done() {
        let class = match classify_from_summaries(&mut walker) {
            Some(class) => class,
            None => classify_with_dledger_header(&mut walker).map_err(in_file)?,
        };
        match class {
            RecordClass::Intact { messages, len } => {
                totals.add_messages(messages, len);
                walker.advance(len);
                in_unreadable_range = false;
            }
            RecordClass::Blank if !in_unreadable_range => {
                totals.padding_bytes = walker.bytes_left();
                break;
            }
            // Only an intact message ends an unreadable range, so each range is counted once.
            RecordClass::Blank | RecordClass::Broken | RecordClass::NotARecord => {
                if !in_unreadable_range {
                    totals.count_unreadable_range(&class);
                }
                in_unreadable_range = true;
                let len = walker.skip_damage().map_err(in_file)?;
                totals.unreadable_bytes = totals.unreadable_bytes.saturating_add(len);
            }
        }
    }
    let position = walker.position();
    let ends_in_padding = totals.padding_bytes > 0;
    if !ends_in_padding {
        // The last message may end after `written_end`, if it has no properties.
        totals.unwritten_bytes = size.saturating_sub(position);
    }
    debug_assert_eq!(
        totals
            .readable_bytes
            .saturating_add(totals.unreadable_bytes),
        distance(from, position),
        "every byte of data is either readable or unreadable"
    );
    totals.data_range = (position > from).then(|| (log_offset(from), log_offset(position)));
    Ok(totals)
}

/// Recognises an intact run or message without reading it. Returns `None` if it must be read.
#[inline(always)]
fn classify_from_summaries(walker: &mut LogWalker<'_>) -> Option<RecordClass> {
    let (position, log_offset) = (walker.position(), walker.log_offset());
    let summaries = walker.summaries.as_mut()?;
    if let Some(run) = summaries.run_at(position, log_offset) {
        return Some(RecordClass::Intact {
            messages: run.messages,
            len: run.record_bytes(),
        });
    }
    let request = summaries
        .at(position)?
        .accepted_under(&integrity_options())?;
    (request.commit_log_offset == log_offset).then(|| RecordClass::Intact {
        messages: 1,
        len: pos_of(request.msg_size.into()),
    })
}

enum RecordClass {
    /// One message, or a run of them if their totals are known.
    Intact {
        messages: u64,
        len: u64,
    },
    Blank,
    /// The bytes begin like a message but are invalid.
    Broken,
    NotARecord,
}

/// Classifies the current record. A DLedger header counts as part of its message.
fn classify_with_dledger_header(walker: &mut LogWalker<'_>) -> Result<RecordClass, ReadError> {
    let left = walker.bytes_left();
    let bytes = walker.header()?;
    if dledger::is_filler(bytes, left) {
        return Ok(RecordClass::Blank);
    }
    if dledger::parse_valid_entry_header(bytes).is_none() {
        return classify_record(walker, 0);
    }
    Ok(match classify_record(walker, dledger::BODY_AT)? {
        RecordClass::Intact { messages, len } => RecordClass::Intact {
            messages,
            len: len.saturating_add(dledger::BODY_AT),
        },
        _ => RecordClass::Broken,
    })
}

/// Classifies the record after a header. It is intact only if it stores its real offset.
fn classify_record(walker: &mut LogWalker<'_>, header_len: u64) -> Result<RecordClass, ReadError> {
    let position = walker.position().saturating_add(header_len);
    let log_offset = walker.log_offset().wrapping_add(long_of(header_len));
    let left = walker.bytes_left().saturating_sub(header_len);
    let (result, bytes) = read_and_check(&mut walker.window, position, left, &integrity_options())?;
    Ok(match result {
        RecordCheckResult::Message(request) if request.commit_log_offset == log_offset => {
            RecordClass::Intact {
                messages: 1,
                len: pos_of(i64::from(request.msg_size)),
            }
        }
        RecordCheckResult::Message(_) => RecordClass::Broken,
        RecordCheckResult::Blank => RecordClass::Blank,
        RecordCheckResult::Bad(_) if has_message_magic(bytes) => RecordClass::Broken,
        RecordCheckResult::Bad(_) => RecordClass::NotARecord,
    })
}

fn has_message_magic(record: &[u8]) -> bool {
    message::parse_size_and_magic(&mut Cursor::whole(record), &mut ())
        .is_ok_and(|frame| message::MessageVersion::is_message(frame.magic))
}
