//! Scans a file in parallel. The file is divided into stripes, which threads or web workers
//! validate, and the results are returned in file order.
//!
//! A stripe can start anywhere, so a worker must guess where its first record is, and a message
//! body may look like a record. The main scan (the caller's own sequential scan) therefore accepts
//! a [`VerifiedRecordRange`] only if it starts exactly at its current position. The main scan reads
//! everything else itself, including every invalid record. The result is the same with any number
//! of workers, or with none.
//!
//! | module | responsibility |
//! |---|---|
//! | `walk` | Scans one stripe, from bytes that arrive in chunks of any size. |
//! | `threads` | Distributes stripes to native threads. |
//!
//! Each broker implements [`RecordScanner`] for its record format. The browser's workers are in
//! `src/bin/web/file_io`.

mod threads;
mod walk;

pub use threads::ScanThreadPool;
pub use walk::StripeScanState;

use super::ReadAt;
use std::iter::Peekable;
use std::ops::Range;
use std::sync::Arc;

/// Validates the records in one stripe (a range of a file) on a worker. Its output is plain bytes,
/// so that it can be passed between web workers unchanged.
pub trait RecordScanner: Send + Sync {
    /// Guesses where the first record starts in `bytes`, which are at file offset `offset`. It may
    /// examine up to `HEADER_BYTES` bytes of a record.
    fn find_first_record(&self, bytes: &[u8], offset: u64) -> Option<usize>;

    /// Scans the valid records at the start of `buffer`, and appends a summary of them to `output`.
    fn scan_records(&self, buffer: ScanBuffer<'_>, output: &mut Vec<u8>) -> ScanProgress;

    /// Returns how many bytes of records [`Self::add_totals`] can use at once.
    fn bytes_per_total(&self) -> u64 {
        0
    }

    /// Adds what holds for several `results` to the output of the first of them. The worker still
    /// has that output in its core's cache, and the main scan may then never read it.
    fn add_totals(&self, _results: &mut [VerifiedRecordRange]) {}

    /// Serializes the scanner, so that a web worker can rebuild it with
    /// `storescope_engine::input::deserialize_scanner`.
    fn serialize_for_worker(&self) -> String;

    /// Returns true if the output for a record depends only on that record's bytes. The scan then
    /// continues after damage, and its results also serve scans of other ranges of the file.
    fn has_independent_records(&self) -> bool {
        false
    }

    /// Returns true if later scans usually pass these records by totals that the caller keeps.
    /// Output that exceeds the cache's memory is then kept only once it was needed a second time.
    fn is_rarely_replayed(&self) -> bool {
        false
    }

    /// Visits the bytes of the file that the scanner has copied into `output`, each with its
    /// distance from the first record. The cache keeps them, so that they need no second read.
    fn for_each_excerpt(&self, _output: &[u8], _visit: &mut dyn FnMut(u64, &[u8])) {}
}

/// The number of bytes of a record that [`RecordScanner::find_first_record`] may examine.
pub(crate) const HEADER_BYTES: usize = 64;
/// The longest record that a worker scans. A worker guesses where records start, so a larger length
/// may be garbage. The caller's sequential scan handles longer records.
pub const MAX_RECORD_BYTES: usize = 8 << 20;

/// The buffered bytes that a scanner receives. They begin at the start of a record.
#[derive(Clone, Copy)]
pub struct ScanBuffer<'b> {
    pub bytes: &'b [u8],
    /// The number of bytes from the start of the buffer to the end of the file.
    pub left: u64,
    /// Records that start at or after this index are outside this worker's part of the file, and
    /// must not be scanned.
    pub until: usize,
}

/// How far a scanner got in its buffer.
pub struct ScanProgress {
    /// The total length of the valid records.
    pub good: usize,
    /// The number of bytes of the next record that must be buffered to continue, or `None` if this
    /// part of the file is finished.
    pub needs: Option<usize>,
}

/// The byte range of consecutive valid records, with the scanner's output for them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VerifiedRecordRange {
    pub start: u64,
    pub stop: u64,
    pub notes: Vec<u8>,
}

impl VerifiedRecordRange {
    /// Returns a result without records at offset `at`. Such a result marks the end of a worker's
    /// part of the file.
    pub fn empty_at(at: u64) -> Self {
        Self {
            start: at,
            stop: at,
            notes: Vec::new(),
        }
    }

    /// Returns true if the range contains no record.
    pub fn is_empty(&self) -> bool {
        self.start == self.stop
    }
}

/// A request for a parallel scan.
#[derive(Clone)]
pub struct ScanTask {
    /// The range of the file to scan. Offsets in the results are relative to its start.
    pub part: Range<u64>,
    pub look: Arc<dyn RecordScanner>,
}

impl ScanTask {
    /// Returns the number of bytes to scan.
    pub fn size(&self) -> u64 {
        self.part.end.saturating_sub(self.part.start)
    }
}

/// The results of a parallel scan, in file order. Each worker's part of the file yields its ranges
/// of valid records, then an empty range as an end marker. Dropping the iterator stops the workers.
pub type StripeResults = Box<dyn Iterator<Item = VerifiedRecordRange>>;

/// The result of looking up an offset in a parallel scan: the verified records that start there, or
/// the offset of the next result.
#[derive(Debug, PartialEq, Eq)]
pub enum ParallelScanLookup {
    Stretch(VerifiedRecordRange),
    NothingBefore(u64),
}

/// A running parallel scan. The caller scans the file sequentially, and skips the ranges of records
/// that workers have already verified.
pub struct ParallelScan(Peekable<StripeResults>);

impl ParallelScan {
    /// Starts a parallel scan of an entire file. Returns `None` if the host has no workers for it.
    pub fn start(file: &dyn ReadAt, scanner: impl RecordScanner + 'static) -> Option<Self> {
        Self::start_in_range(file, 0..file.size(), scanner)
    }

    /// Starts a parallel scan of a range. Offsets in the results are file offsets.
    pub fn start_in_range(
        file: &dyn ReadAt,
        part: Range<u64>,
        scanner: impl RecordScanner + 'static,
    ) -> Option<Self> {
        if part.is_empty() {
            return None;
        }
        let from = part.start;
        let scanner = Arc::new(scanner);
        let in_file = move |stretch: VerifiedRecordRange| VerifiedRecordRange {
            start: from.saturating_add(stretch.start),
            stop: from.saturating_add(stretch.stop),
            ..stretch
        };
        let results: StripeResults = Box::new(
            file.start_parallel_scan(ScanTask {
                part,
                look: scanner,
            })?
            .map(in_file),
        );
        Some(Self(results.peekable()))
    }

    /// Returns the verified records that start exactly at `at`, or else the offset of the next
    /// result. `at` must not decrease between calls.
    pub fn offer_at(&mut self, at: u64) -> ParallelScanLookup {
        let is_passed = |stretch: &VerifiedRecordRange| stretch.start < at || stretch.stop == at;
        while self.0.next_if(is_passed).is_some() {}
        match self.0.next_if(|stretch| stretch.start == at) {
            Some(stretch) => ParallelScanLookup::Stretch(stretch),
            None => {
                ParallelScanLookup::NothingBefore(self.0.peek().map_or(u64::MAX, |next| next.start))
            }
        }
    }

    /// Returns the verified records whose range includes `at`, which need not be the start of one
    /// of them. `at` must not decrease between calls.
    pub fn range_around(&mut self, at: u64) -> Option<VerifiedRecordRange> {
        while self.0.next_if(|stretch| stretch.stop <= at).is_some() {}
        self.0.next_if(|stretch| stretch.start <= at)
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::store::ReadError;

    /// A file that is scanned by three extra threads.
    #[derive(Clone)]
    pub(crate) struct ThreadedFile {
        pub bytes: Vec<u8>,
        pub block: usize,
    }

    impl ReadAt for ThreadedFile {
        fn size(&self) -> u64 {
            self.bytes.size()
        }

        fn preferred_read_size(&self) -> usize {
            self.block
        }

        fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
            ScanThreadPool::start_scan(self, task, 3)
        }

        fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
            self.bytes.read_exact_at(offset, buf)
        }
    }

    #[test]
    fn a_run_from_a_wrongly_guessed_start_is_skipped() {
        let stretch = |start, stop| VerifiedRecordRange {
            stop,
            ..VerifiedRecordRange::empty_at(start)
        };
        // Each worker scans 100 bytes. The second worker wrongly guessed a record start at 105,
        // inside the record that ends at 130.
        let noted = [(0, 130), (100, 100), (105, 120), (200, 200), (210, 250)];
        let results: StripeResults =
            Box::new(noted.map(|(start, stop)| stretch(start, stop)).into_iter());
        let mut stripes = ParallelScan(results.peekable());
        assert_eq!(
            [0, 130, 200, 210, 250].map(|at| stripes.offer_at(at)),
            [
                ParallelScanLookup::Stretch(stretch(0, 130)),
                ParallelScanLookup::NothingBefore(200),
                ParallelScanLookup::NothingBefore(210),
                ParallelScanLookup::Stretch(stretch(210, 250)),
                ParallelScanLookup::NothingBefore(u64::MAX),
            ]
        );
    }
}
