//! Reads ahead for code that reads a large file sequentially with ordinary reads. The worker pool
//! fetches the following bytes in parallel and passes them on unchanged.
//!
//! One file at a time is read ahead.

use super::pass_through_scanner::PassThroughScanner;
use super::worker_pool::WorkerPool;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;
use storescope_bytes::store::stripes::{ScanTask, StripeResults, VerifiedRecordRange};
use web_sys::Blob;

/// The preferred read size, small enough that the bytes are still in the CPU cache when they are
/// checked.
pub const READ_BYTES: usize = 1 << 20;
/// Read-ahead starts after this many bytes have been read sequentially. The workers then fill all
/// their ring buffers, which a look at a few damaged megabytes would waste.
const SEQUENTIAL_THRESHOLD: u64 = 16 << 20;
/// The maximum distance between the start of the buffered bytes and the end of a read. A read that
/// reaches further is not sequential.
const MAX_DISTANCE: u64 = 16 << 20;

/// Detects sequential reads of a file, and serves them from bytes that the worker pool reads ahead
/// in parallel.
pub struct ReadAhead {
    pub workers: Rc<WorkerPool>,
    stream: RefCell<Option<ReadAheadStream>>,
    /// The latest range that was read sequentially without read-ahead.
    run: Cell<Option<(Blob, Range<u64>)>>,
}

/// The read-ahead state of one file.
struct ReadAheadStream {
    file: Blob,
    /// The file offset at which read-ahead started. The offsets in `results` and `chunks` are
    /// relative to it.
    start: u64,
    results: StripeResults,
    /// The chunks that the last read touched. The next read may start in them again, to complete a
    /// record that was split.
    chunks: VecDeque<VerifiedRecordRange>,
}

impl ReadAhead {
    /// Creates an idle read-ahead that uses the given pool.
    pub fn new(workers: WorkerPool) -> Self {
        Self {
            workers: Rc::new(workers),
            stream: RefCell::new(None),
            run: Cell::new(None),
        }
    }

    /// Fills `buf` from the stream. Returns `None` if the caller must read the bytes itself.
    pub fn read(&self, file: &Blob, offset: u64, buf: &mut [u8]) -> Option<()> {
        let range = offset..offset + buf.len() as u64;
        let mut stream = self.stream.borrow_mut();
        let reaches = |stream: &ReadAheadStream| stream.can_serve(file, &range);
        if !stream.as_ref().is_some_and(reaches) {
            if !self.record_read_and_check_sequential(file, range) {
                return None;
            }
            // Drop the old stream first, so that the new one can reuse its memory.
            *stream = None;
            *stream = self.start_stream(file, offset);
        }
        self.run.set(None);
        stream.as_mut()?.read_prefetched_bytes(offset, buf)
    }

    /// Records a read, and returns true if enough bytes have been read sequentially to start
    /// reading ahead.
    fn record_read_and_check_sequential(&self, file: &Blob, read: Range<u64>) -> bool {
        if read.start + self.workers.config.min_scan_bytes > file.size() as u64
            || read.end - read.start > MAX_DISTANCE
        {
            return false;
        }
        let start = match self.run.take() {
            Some((last, run)) if last == *file && (run.start..=run.end).contains(&read.start) => {
                run.start
            }
            _ => read.start,
        };
        self.run.set(Some((file.clone(), start..read.end)));
        read.start - start >= SEQUENTIAL_THRESHOLD
    }

    fn start_stream(&self, file: &Blob, start: u64) -> Option<ReadAheadStream> {
        let part = start..file.size() as u64;
        let look = Arc::new(PassThroughScanner);
        Some(ReadAheadStream {
            file: file.clone(),
            start,
            // Give each worker at most as many bytes as fit in its ring buffer. Otherwise all
            // workers but one would wait on a full buffer.
            results: self.workers.start_scan(
                file,
                &ScanTask { part, look },
                self.workers.config.ring_bytes.into(),
            )?,
            chunks: VecDeque::new(),
        })
    }
}

impl ReadAheadStream {
    fn can_serve(&self, file: &Blob, range: &Range<u64>) -> bool {
        let from = self.start + self.chunks.front().map_or(0, |first| first.start);
        self.file == *file && from <= range.start && range.end <= from + MAX_DISTANCE
    }

    fn read_prefetched_bytes(&mut self, offset: u64, mut buf: &mut [u8]) -> Option<()> {
        let from = offset - self.start;
        let to = from + buf.len() as u64;
        while self.chunks.back().is_none_or(|last| last.stop < to) {
            self.chunks.push_back(self.results.next()?);
        }
        self.chunks.retain(|chunk| chunk.stop > from);
        for chunk in &self.chunks {
            let bytes = &chunk.notes[from.saturating_sub(chunk.start) as usize..];
            let len = bytes.len().min(buf.len());
            buf.split_off_mut(..len)?.copy_from_slice(&bytes[..len]);
        }
        buf.is_empty().then_some(())
    }
}
