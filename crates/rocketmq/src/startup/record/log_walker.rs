//! Walks through a commit log file outside recovery: from record to record, over DLedger's framing,
//! and past damage.
//!
//! The caller decides what counts as a record. `check` must judge like the broker's validation, the
//! dump like its decoder, and the loss analysis accepts whatever can still be identified.

use super::check_message::{RecordCheckOptions, RecordCheckResult};
use super::log_scanner::read_and_check_unless;
use super::summaries::RecordSummaries;
use crate::format::{dledger, message};
use std::ops::Range;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow};

/// A position in a log file that only moves forward.
pub(crate) struct LogWalker<'f> {
    pub window: ReadWindow<'f>,
    pub summaries: Option<RecordSummaries<'f>>,
    file_start: i64,
    position: u64,
    end: u64,
}

impl<'f> LogWalker<'f> {
    /// Walks through `part` of the file that begins at the log offset `file_start`.
    pub fn new(window: ReadWindow<'f>, file_start: i64, part: Range<u64>) -> Self {
        Self {
            window,
            summaries: None,
            file_start,
            position: part.start,
            end: part.end,
        }
    }

    /// Like [`Self::new`], with the summaries that save reading intact records again.
    pub fn with_summaries(file: &'f dyn ReadAt, file_start: i64, part: Range<u64>) -> Self {
        Self {
            summaries: Some(RecordSummaries::of(file, part.end)),
            ..Self::new(ReadWindow::scan(file), file_start, part)
        }
    }

    pub fn is_done(&self) -> bool {
        self.position >= self.end
    }

    pub fn position(&self) -> u64 {
        self.position
    }

    pub fn log_offset(&self) -> i64 {
        self.file_start.saturating_add(long_of(self.position))
    }

    /// Returns the distance to the end of the file.
    pub fn bytes_left(&self) -> u64 {
        self.window.file_size().saturating_sub(self.position)
    }

    /// Returns enough bytes to recognise a record or a DLedger entry.
    pub fn header(&mut self) -> Result<&[u8], ReadError> {
        self.window.bytes_at(self.position, dledger::HEADER)
    }

    /// Checks the current record like [`read_and_check_unless`], from its summary if it has one.
    #[inline(always)]
    pub fn check_unless(
        &mut self,
        options: &RecordCheckOptions<'_>,
        give_up: impl Fn(&[u8], usize) -> Option<RecordCheckResult>,
    ) -> Result<(RecordCheckResult, &[u8]), ReadError> {
        if let Some(summaries) = &mut self.summaries
            && let Some(summary) = summaries.at(self.position)
            && let Some(request) = summary.accepted_under(options)
        {
            return Ok((RecordCheckResult::Message(request), summary.texts));
        }
        let left = self.window.file_size().saturating_sub(self.position);
        read_and_check_unless(&mut self.window, self.position, left, options, give_up)
    }

    /// Moves past a record, by at least one byte whatever size it claims.
    pub fn advance(&mut self, len: u64) {
        self.position = self.position.saturating_add(len.max(1));
    }

    /// Moves past a DLedger entry header, whatever offset it stores. Returns false if none is here.
    pub fn skip_entry_header(&mut self) -> Result<bool, ReadError> {
        let header = dledger::parse_valid_entry_header(self.header()?);
        Ok(header.inspect(|_| self.advance(dledger::BODY_AT)).is_some())
    }

    /// Moves past DLedger's padding, or an entry header that stores its real offset. They are
    /// neither records nor damage. Returns false if neither is here.
    pub fn skip_framing(&mut self) -> Result<bool, ReadError> {
        let (offset, left) = (self.log_offset(), self.bytes_left());
        let len = dledger::header_or_padding_len(self.header()?, offset, left);
        Ok(len.inspect(|len| self.advance(*len)).is_some())
    }

    pub fn move_to(&mut self, position: u64) {
        self.position = position;
    }

    /// Moves to the next record that stores its real offset, or to the end. Returns the distance.
    pub fn skip_damage(&mut self) -> Result<u64, ReadError> {
        let from = self.position;
        let next = from.saturating_add(1);
        self.position =
            message::find_next_record(&mut self.window, next, self.end, self.file_start)?;
        Ok(self.position.saturating_sub(from))
    }
}
