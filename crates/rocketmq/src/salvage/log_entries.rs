//! Reads one commit log file as the entries by which replicas are compared.

use crate::format::{dledger, message};
use crate::records::{self, Record, RecordProbeResult};
use crate::startup::record::log_walker::LogWalker;
use storescope_bytes::decode::Cursor;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::Location;
use storescope_model::broker::replication::epoch_at;
use storescope_model::broker::salvage::{LogEntry, LogEntryOrDamage};

/// What becomes of the bytes between messages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Framing {
    /// Only messages are entries.
    Skipped,
    /// The padding at the end of a file is a filler.
    Plain,
    /// In addition, an entry begins with its DLedger header, and is damaged without one.
    DLedger,
}

pub(super) struct EntryReader<'l> {
    pub path: &'l StorePath,
    pub walker: LogWalker<'l>,
    pub framing: Framing,
    /// The epochs of controller mode.
    pub epochs: &'l [(i64, i64)],
    /// Records from this offset on were truncated earlier, and are no longer part of the log.
    pub end: i64,
}

impl Iterator for EntryReader<'_> {
    type Item = Result<LogEntryOrDamage, ReadError>;

    fn next(&mut self) -> Option<Self::Item> {
        let item = self.next_item();
        if !matches!(item, Ok(Some(_))) {
            // A read error ends the iteration instead of repeating forever.
            self.walker.advance(self.walker.bytes_left());
        }
        item.map_err(|error| error.in_file(self.path.as_str()))
            .transpose()
    }
}

impl EntryReader<'_> {
    /// Returns the next entry or damaged range, or `None` where the file's part of the log ends.
    fn next_item(&mut self) -> Result<Option<LogEntryOrDamage>, ReadError> {
        let mut header = None;
        loop {
            let (offset, left) = (self.walker.log_offset(), self.walker.bytes_left());
            if left < message::FRAME_LEN || offset >= self.end {
                return Ok(None);
            }
            if let RecordProbeResult::Record(record) =
                records::probe_current(&mut self.walker, self.path, true)?
            {
                let length = record.place.length;
                // Recovery accepts a message whose properties are torn, so replicas must agree on
                // it.
                let is_accepted = self.framing != Framing::Skipped
                    && record.is_readable()
                    && record.topic.is_some();
                let entry = (is_accepted || record.is_intact()).then(|| message_entry(&record));
                self.walker.advance(length);
                let entry = entry.and_then(|entry| self.with_framing(entry, header));
                return Ok(Some(
                    entry.map_or(LogEntryOrDamage::Damage, LogEntryOrDamage::Entry),
                ));
            }
            let bytes = self.walker.header()?;
            let Some(parsed) =
                dledger::parse_valid_entry_header(bytes).filter(|found| found.pos == offset)
            else {
                return self.padding_or_damage(header.is_some());
            };
            let hash = crc32fast::hash(bytes.get(..dledger::HEADER).unwrap_or(bytes));
            let entry = LogEntry {
                epoch: parsed.term,
                unprotected_hash: hash.into(),
                ..self.skip(dledger::BODY_AT)
            };
            // A new leader appends an entry without a message.
            if parsed.body_size == 0 && self.framing == Framing::DLedger {
                return Ok(Some(LogEntryOrDamage::Entry(entry)));
            }
            header = Some(entry);
        }
    }

    /// DLedger has terms, controller mode has epochs, and other logs have neither.
    fn with_framing(&self, mut entry: LogEntry, header: Option<LogEntry>) -> Option<LogEntry> {
        let term = header.as_ref().map(|header| header.epoch);
        entry.epoch = term.or(epoch_at(self.epochs, entry.offset)).unwrap_or(0);
        if self.framing == Framing::DLedger {
            let header = header?;
            entry.offset = header.offset;
            entry.place.offset = header.place.offset;
            entry.place.length = entry.place.length.saturating_add(header.place.length);
            entry.unprotected_hash |= header.unprotected_hash.wrapping_shl(u32::BITS);
        }
        Some(entry)
    }

    fn padding_or_damage(
        &mut self,
        follows_header: bool,
    ) -> Result<Option<LogEntryOrDamage>, ReadError> {
        let left = self.walker.bytes_left();
        let bytes = self.walker.header()?;
        let frame = message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ());
        if frame.is_ok_and(|frame| frame.magic == message::BLANK_MAGIC)
            || dledger::is_filler(bytes, left)
        {
            let padding = LogEntry {
                is_filler: true,
                ..self.skip(left)
            };
            return Ok(
                (self.framing != Framing::Skipped).then_some(LogEntryOrDamage::Entry(padding))
            );
        }
        let from = self.walker.position();
        self.walker.skip_damage()?;
        let is_zeros = frame.is_ok_and(|frame| frame.magic == 0 && frame.total_size == 0);
        let is_unwritten = is_zeros && !follows_header && self.walker.is_done();
        if is_unwritten || self.walker.log_offset() == self.end {
            return Ok(None);
        }
        // The search stops at a message, whose header may be intact too.
        let header = self.walker.position().saturating_sub(dledger::BODY_AT);
        if self.framing == Framing::DLedger && !self.walker.is_done() && header > from {
            self.walker.move_to(header);
        }
        Ok(Some(LogEntryOrDamage::Damage))
    }

    /// Skips bytes that hold no message, and returns them as an entry.
    fn skip(&mut self, length: u64) -> LogEntry {
        let offset = self.walker.log_offset();
        let place = Location::before(self.path, self.walker.position(), length);
        self.walker.advance(length);
        LogEntry {
            offset,
            end: self.walker.log_offset(),
            messages: 0,
            hash: 0,
            unprotected_hash: 0,
            epoch: 0,
            time_ms: 0,
            is_filler: false,
            is_suspect: false,
            place,
        }
    }
}

/// Summary files store sums of the hashes, so these must be the same in every release.
#[inline]
fn message_entry(record: &Record<'_>) -> LogEntry {
    let time_ms = record.store_timestamp.unwrap_or(0);
    let topic = crc32fast::hash(record.topic.unwrap_or_default());
    let content = u64::from(topic).wrapping_shl(u32::BITS) | u64::from(record.body_crc);
    LogEntry {
        offset: record.offset,
        end: record.end(),
        messages: 1,
        hash: content ^ time_ms.cast_unsigned(),
        unprotected_hash: crc32fast::hash(record.bytes).into(),
        epoch: 0,
        time_ms,
        is_filler: message::is_repair_filler(record.stored.sys_flag),
        is_suspect: record.properties.ends_with(&[0]),
        place: record.place.clone(),
    }
}
