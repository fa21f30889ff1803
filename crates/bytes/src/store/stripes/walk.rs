//! Scans one stripe without doing any I/O. The caller supplies the bytes: fixed-size blocks on a
//! thread, or stream chunks of any size in a web worker.

use super::{HEADER_BYTES, MAX_RECORD_BYTES, ScanBuffer, ScanTask, VerifiedRecordRange};
use crate::decode::num::{u64_of, usize_of};
use crate::store::PAGE;
use std::ops::Range;

/// The state of scanning one stripe (a worker's part of a file). The state and its buffer can be
/// reused for further stripes.
pub struct StripeScanState {
    task: ScanTask,
    stripe: Range<u64>,
    next_action: NextAction,
    buffer: Vec<u8>,
    /// The range of `buffer` that has been received and not yet consumed.
    pending: Range<usize>,
    /// The file offset of the first unconsumed byte.
    offset: u64,
    /// The results that wait for their totals.
    results: Vec<VerifiedRecordRange>,
    /// The length of the last output, which the next one will probably have too.
    output_len: usize,
    /// The bytes of records that were returned for all stripes so far. No more than these are held
    /// back, so that a caller who wants only the first records does not wait for many.
    returned_bytes: u64,
    /// How many more times the scan of this stripe may search for a record after an invalid one.
    resumptions_left: u8,
}

/// How often the scan of one stripe continues after an invalid record. The limit stops it early in
/// a file that it cannot parse.
const MAX_RESUMPTIONS: u8 = 3;
/// How far the scan searches for a record after an invalid one. This much is also read after the
/// last record of a log.
const MAX_GAP_BYTES: u64 = 512 << 10;

#[derive(Clone, Copy, PartialEq)]
enum NextAction {
    FindRecord { until: u64 },
    ScanRecords { min_bytes: usize },
    Stop,
}

impl StripeScanState {
    /// Creates an idle scanner for a task.
    pub fn new(task: ScanTask) -> Self {
        Self {
            task,
            stripe: 0..0,
            next_action: NextAction::Stop,
            buffer: Vec::new(),
            pending: 0..0,
            offset: 0,
            results: Vec::new(),
            output_len: 0,
            returned_bytes: 0,
            resumptions_left: 0,
        }
    }

    /// Resets the state to scan the byte range `stripe` of the file.
    pub fn begin(&mut self, stripe: Range<u64>) {
        self.next_action = match stripe.start {
            0 => NextAction::ScanRecords { min_bytes: 1 },
            start => NextAction::FindRecord {
                until: start.saturating_add(u64_of(MAX_RECORD_BYTES)),
            },
        };
        self.resumptions_left = if self.task.look.has_independent_records() {
            MAX_RESUMPTIONS
        } else {
            0
        };
        (self.offset, self.pending, self.stripe) = (stripe.start, 0..0, stripe);
        self.results.clear();
    }

    /// Returns the offset from which more bytes are needed, or `None` if this part of the file is
    /// finished.
    pub fn wants(&self) -> Option<u64> {
        let from = self.offset.saturating_add(u64_of(self.pending.len()));
        let end = match self.next_action {
            NextAction::FindRecord { until } => until,
            NextAction::ScanRecords { .. } => self.stripe.end,
            NextAction::Stop => return None,
        };
        (self.offset < end.min(self.stripe.end) && from < self.task.size()).then_some(from)
    }

    /// Returns the buffer for the next `len` bytes, which the caller fills before
    /// [`Self::scan_buffered_bytes`]. The buffer is page-aligned, because some CPUs copy several
    /// times more slowly to an address just after a page boundary.
    pub fn input_buffer(&mut self, len: usize) -> &mut [u8] {
        let kept = self.pending.len();
        let capacity = kept.saturating_add(PAGE).saturating_add(len);
        if self.buffer.len() < capacity {
            self.buffer.resize(capacity, 0);
        }
        // Move the unconsumed bytes to the front of the buffer only if they are not there yet. A
        // long record is then moved once, and later reads append to it.
        if kept == 0 || self.pending.start >= PAGE {
            let to = self.buffer.as_ptr().wrapping_add(kept).align_offset(PAGE);
            self.buffer.copy_within(self.pending.clone(), to);
            self.pending = to..to.saturating_add(kept);
        }
        let range = self.pending.end..self.pending.end.saturating_add(len);
        self.pending.end = range.end;
        self.buffer.get_mut(range).unwrap_or_default()
    }

    /// Scans the bytes received so far, and returns the results that are complete. None is held
    /// back once no more bytes are wanted.
    pub fn scan_buffered_bytes(&mut self) -> Vec<VerifiedRecordRange> {
        let result = self.next_result();
        self.results.extend(result);
        let held = (self.results.first()).map_or(0, |first| self.offset.abs_diff(first.start));
        let enough = self.task.look.bytes_per_total().min(self.returned_bytes);
        if held < enough && self.wants().is_some() {
            return Vec::new();
        }
        self.returned_bytes = self.returned_bytes.saturating_add(held);
        self.task.look.add_totals(&mut self.results);
        std::mem::take(&mut self.results)
    }

    fn next_result(&mut self) -> Option<VerifiedRecordRange> {
        if let NextAction::FindRecord { .. } = self.next_action {
            self.guess_first_record();
        }
        let NextAction::ScanRecords { min_bytes } = self.next_action else {
            return None;
        };
        let buffered_len = self.pending.len();
        if buffered_len < min_bytes {
            return None;
        }

        let buffer = ScanBuffer {
            bytes: self.buffer.get(self.pending.clone())?,
            left: self.task.size().saturating_sub(self.offset),
            until: usize_of(self.stripe.end.saturating_sub(self.offset)),
        };
        let mut notes = Vec::with_capacity(self.output_len.saturating_add(self.output_len / 8));
        let progress = self.task.look.scan_records(buffer, &mut notes);
        self.output_len = notes.len();
        let (start, valid_bytes) = (self.offset, progress.good);
        self.consume(valid_bytes);
        let stop = self.offset;
        self.next_action = match progress.needs {
            Some(min_bytes) if min_bytes <= MAX_RECORD_BYTES && valid_bytes <= buffered_len => {
                NextAction::ScanRecords { min_bytes }
            }
            // The scanner stopped, asks for an oversized record, or ran past the buffered bytes.
            _ => self.skip_invalid_record(),
        };
        (start < stop).then_some(VerifiedRecordRange { start, stop, notes })
    }

    /// Returns a result without records, which marks the end of this part of the file.
    pub fn end(&self) -> VerifiedRecordRange {
        VerifiedRecordRange::empty_at(self.stripe.end)
    }

    fn skip_invalid_record(&mut self) -> NextAction {
        if self.resumptions_left == 0 || self.pending.is_empty() {
            return NextAction::Stop;
        }
        self.resumptions_left = self.resumptions_left.saturating_sub(1);
        self.consume(1);
        NextAction::FindRecord {
            until: self.offset.saturating_add(MAX_GAP_BYTES),
        }
    }

    fn guess_first_record(&mut self) {
        let bytes = self.buffer.get(self.pending.clone()).unwrap_or_default();
        let first = self.task.look.find_first_record(bytes, self.offset);
        self.consume(first.unwrap_or(bytes.len().saturating_sub(HEADER_BYTES)));
        if first.is_some() {
            self.next_action = NextAction::ScanRecords { min_bytes: 1 };
        }
    }

    fn consume(&mut self, bytes: usize) {
        self.offset = self.offset.saturating_add(u64_of(bytes));
        self.pending.start = self
            .pending
            .start
            .saturating_add(bytes)
            .min(self.pending.end);
    }
}
