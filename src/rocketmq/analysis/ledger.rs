//! Totals the bytes of the commit log by what recovery does to them. The kept part comes from the
//! recovery scan. The truncated part is read again here, because a truncated message may still be
//! intact.

use crate::decode::Cursor;
use crate::decode::num::{distance, long_of, pos_of};
use crate::recovery::Location;
use crate::recovery::result::outcome::{Amount, Ledger};
use crate::rocketmq::format::message;
use crate::rocketmq::format::{dledger, layout};
use crate::rocketmq::startup::StartupContext;
use crate::rocketmq::startup::record::check_message::RecordCheckResult;
use crate::rocketmq::startup::record::log_scanner::read_and_check;
use crate::rocketmq::startup::record::summary::{RecordSummaries, integrity_options};
use crate::rocketmq::startup::recover::ScannedFile;
use crate::store::find::end_of_data;
use crate::store::{ReadAt, ReadError, ReadWindow, StorePath};

/// The byte totals of the log, with the ranges that are truncated or skipped.
#[derive(Default)]
pub(crate) struct ClassifiedLog {
    pub ledger: Ledger,
    /// The log ranges that hold truncated data.
    pub dirty: Vec<(i64, i64)>,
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

/// Classifies every byte of the commit log. If `load_failed` is set, all bytes count as unread.
pub(crate) fn classify_log(
    broker: &StartupContext<'_>,
    load_failed: bool,
) -> Result<ClassifiedLog, ReadError> {
    let mut log = ClassifiedLog::default();
    log.ledger.kept = Amount::NONE;
    let mut truncated = TruncatedTailTotals::default();
    let log_end = broker.scan.end();
    let dir = layout::log_dir(broker.store);
    for entry in broker.store.list(&dir).unwrap_or_default() {
        let path = dir.join(&entry.name);
        let Some(file) = broker.store.get(&path) else {
            continue;
        };
        log.ledger.total.bytes = log.ledger.total.bytes.saturating_add(file.size());
        let start = crate::decode::java::parse_long(&entry.name).unwrap_or(0);
        let scanned = broker.scan.files.iter().find(|file| file.path == path);
        let is_after_end = log_end.is_some_and(|end| start >= end);
        let tail = match scanned {
            Some(scanned) if !load_failed => {
                log.add_scanned_file(&**file, scanned, start, log_end)?
            }
            None if is_after_end && !load_failed => classify_tail(&**file, &path, start, 0)?,
            _ => {
                log.ledger.unread.bytes = log.ledger.unread.bytes.saturating_add(file.size());
                continue;
            }
        };
        log.dirty.extend(tail.data_range);
        truncated.add(&tail);
    }
    truncated.complete_ledger(&mut log.ledger);
    Ok(log)
}

impl ClassifiedLog {
    /// Adds the part of a scanned file that recovery keeps, and returns the totals of the rest.
    fn add_scanned_file(
        &mut self,
        file: &dyn ReadAt,
        scanned: &ScannedFile,
        start: i64,
        log_end: Option<i64>,
    ) -> Result<TruncatedTailTotals, ReadError> {
        let kept = scanned.kept_bytes(log_end);
        if kept < scanned.good {
            // In controller mode the broker truncated the log again on becoming master. The scan
            // counted the removed messages too, so recount.
            self.keep(kept, count_intact_before(file, start, kept)?);
            return classify_tail(file, &scanned.path, start, kept);
        }
        self.keep(kept, scanned.messages);
        if !scanned.blank {
            return classify_tail(file, &scanned.path, start, kept);
        }
        // The bytes after a blank record are padding, except for intact messages that store their
        // real offset. Recovery skips those messages but leaves them in the file.
        let after_blank = scan_position_after_blank(file, start, kept)?;
        let skipped = classify_tail(file, &scanned.path, start, after_blank)?;
        self.keep(skipped.readable, skipped.messages);
        if let Some((from, to)) = skipped.data_range
            && skipped.messages > 0
        {
            let place = Location::before(&scanned.path, kept, pos_of(to.saturating_sub(from)));
            self.skipped.push(SkippedMessages {
                messages: skipped.messages,
                from,
                to,
                place,
            });
        }
        Ok(TruncatedTailTotals {
            blank: file
                .size()
                .saturating_sub(kept)
                .saturating_sub(skipped.readable),
            ..TruncatedTailTotals::default()
        })
    }

    fn keep(&mut self, bytes: u64, messages: u64) {
        let kept = &mut self.ledger.kept;
        kept.bytes = kept.bytes.saturating_add(bytes);
        kept.messages = kept.messages.map(|sum| sum.saturating_add(messages));
    }
}

/// Counts the intact messages at the front of a file that end at or before the position `end`.
fn count_intact_before(file: &dyn ReadAt, start: i64, end: u64) -> Result<u64, ReadError> {
    let mut window = ReadWindow::scan(file);
    let mut at = 0u64;
    let mut messages = 0u64;
    while let RecordClass::Intact { len, .. } = classify_with_dledger_header(
        &mut window,
        at,
        file.size(),
        start.wrapping_add(long_of(at)),
    )? {
        at = at.saturating_add(len.max(1));
        if at > end {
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
struct TruncatedTailTotals {
    readable: u64,
    messages: u64,
    unreadable: u64,
    /// The number of records that begin like a message but are invalid.
    broken: u64,
    /// The number of unreadable ranges that held an unknown number of messages.
    unknown: u64,
    blank: u64,
    unwritten: u64,
    /// The log range that holds the readable and unreadable bytes.
    data_range: Option<(i64, i64)>,
}

impl TruncatedTailTotals {
    /// Enters these totals in a ledger that already has the kept, unread and total bytes.
    fn complete_ledger(&self, ledger: &mut Ledger) {
        ledger.cut_readable = Amount::new(self.readable, self.messages);
        ledger.cut_unreadable = Amount {
            bytes: self.unreadable,
            messages: (self.unknown == 0).then_some(self.broken),
        };
        ledger.blank = Amount::new(self.blank, 0);
        ledger.unwritten = Amount::new(self.unwritten, 0);
        ledger.unread.messages = (ledger.unread.bytes == 0).then_some(0);
        ledger.update_total_message_count();
    }

    fn add(&mut self, more: &TruncatedTailTotals) {
        for (sum, more) in [
            (&mut self.readable, more.readable),
            (&mut self.messages, more.messages),
            (&mut self.unreadable, more.unreadable),
            (&mut self.broken, more.broken),
            (&mut self.unknown, more.unknown),
            (&mut self.blank, more.blank),
            (&mut self.unwritten, more.unwritten),
        ] {
            *sum = sum.saturating_add(more);
        }
    }
}

/// Classifies the bytes of a file from the position `from`. A message is intact if it passes the
/// check and stores its real offset.
fn classify_tail(
    file: &dyn ReadAt,
    path: &StorePath,
    start: i64,
    from: u64,
) -> Result<TruncatedTailTotals, ReadError> {
    let mut sums = TruncatedTailTotals::default();
    let size = file.size();
    let written_end = end_of_data(file, from)?;
    sums.unwritten = size.saturating_sub(written_end);
    let mut window = ReadWindow::scan(file);
    let mut at = from;
    let mut in_unreadable = false;
    let mut data_end = from;
    let mut summaries = RecordSummaries::of(file, from..written_end);
    let check = integrity_options();
    while at < written_end {
        let here = start.wrapping_add(long_of(at));
        let fields = summaries
            .at(at)
            .map(|summary| summary.accepted_under(&check));
        let found = match fields
            .flatten()
            .filter(|fields| fields.commit_log_offset == here)
        {
            Some(fields) => RecordClass::Intact {
                len: pos_of(fields.msg_size.into()),
            },
            None => classify_with_dledger_header(&mut window, at, size, here)
                .map_err(|error| error.in_file(path.as_str()))?,
        };
        match found {
            RecordClass::Intact { len } => {
                sums.readable = sums.readable.saturating_add(len);
                sums.messages = sums.messages.saturating_add(1);
                at = at.saturating_add(len);
                in_unreadable = false;
                data_end = at;
            }
            RecordClass::Blank if !in_unreadable => {
                sums.blank = sums.blank.saturating_add(distance(at, size));
                sums.unwritten = 0;
                break;
            }
            other => {
                if !in_unreadable {
                    match other {
                        RecordClass::Broken => sums.broken = sums.broken.saturating_add(1),
                        _ => sums.unknown = sums.unknown.saturating_add(1),
                    }
                }
                in_unreadable = true;
                let next = message::find_next_record(
                    &mut window,
                    at.saturating_add(1),
                    written_end,
                    start,
                )?;
                sums.unreadable = sums.unreadable.saturating_add(distance(at, next));
                at = next;
                data_end = at;
            }
        }
    }
    if at > written_end {
        // The last message extends past the last non-zero byte. This happens if it has no
        // properties, because it then ends in zeros.
        sums.unwritten = size.saturating_sub(at);
    }
    debug_assert_eq!(
        sums.readable.saturating_add(sums.unreadable),
        distance(from, data_end),
        "every byte of data is either readable or unreadable"
    );
    sums.data_range = (data_end > from).then(|| {
        let offset = |at| start.wrapping_add(long_of(at));
        (offset(from), offset(data_end))
    });
    Ok(sums)
}

enum RecordClass {
    Intact {
        len: u64,
    },
    Blank,
    /// The bytes begin like a message but are invalid.
    Broken,
    Nothing,
}

/// Classifies the record at the position `at`. A DLedger header counts as part of its message.
fn classify_with_dledger_header(
    window: &mut ReadWindow<'_>,
    at: u64,
    size: u64,
    log_offset: i64,
) -> Result<RecordClass, ReadError> {
    let bytes = window.bytes_at(at, dledger::HEADER)?;
    if dledger::is_filler(bytes, size.saturating_sub(at)) {
        return Ok(RecordClass::Blank);
    }
    if dledger::parse_valid_entry_header(bytes).is_none() {
        return classify_record(window, at, size, log_offset);
    }
    let body = at.saturating_add(dledger::BODY_AT);
    let offset = log_offset.wrapping_add(long_of(dledger::BODY_AT));
    Ok(match classify_record(window, body, size, offset)? {
        RecordClass::Intact { len } => RecordClass::Intact {
            len: len.saturating_add(dledger::BODY_AT),
        },
        _ => RecordClass::Broken,
    })
}

/// Classifies the record at the position `at`. It is intact only if it stores `log_offset` as its
/// own.
fn classify_record(
    window: &mut ReadWindow<'_>,
    at: u64,
    size: u64,
    log_offset: i64,
) -> Result<RecordClass, ReadError> {
    let (checked, bytes) =
        read_and_check(window, at, size.saturating_sub(at), &integrity_options())?;
    Ok(match checked {
        RecordCheckResult::Message(request) if request.commit_log_offset == log_offset => {
            RecordClass::Intact {
                len: pos_of(i64::from(request.msg_size)),
            }
        }
        RecordCheckResult::Message(_) => RecordClass::Broken,
        RecordCheckResult::Blank => RecordClass::Blank,
        RecordCheckResult::Bad(_) => {
            match message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ()) {
                Ok(frame) if message::MessageVersion::is_message(frame.magic) => {
                    RecordClass::Broken
                }
                _ => RecordClass::Nothing,
            }
        }
    })
}
