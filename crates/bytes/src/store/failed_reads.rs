//! Records every failed read of an input file, so that no result can hide one.
//!
//! Much code treats a file that it cannot read like an absent one, and carries on. The record is
//! taken below all such code. Scan workers bypass it, but they only skip a range that they cannot
//! read, and the calling thread then reads that range through this wrapper.

use super::stripes::{ScanTask, StripeResults};
use super::{FileMemo, ReadAt, ReadError, Store, StorePath};
use crate::decode::num::u64_of;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

/// The failed reads of one opened input. Every store that is derived from it shares them.
#[derive(Clone, Default)]
pub struct FailedReads(Rc<RefCell<Failures>>);

#[derive(Default)]
struct Failures {
    /// The failure at the lowest offset of each file, by the file's path in the input.
    by_file: BTreeMap<StorePath, ReadError>,
    count: u64,
    latest: Option<ReadError>,
}

impl FailedReads {
    /// Records that `path` could not be read.
    pub fn record(&self, path: &StorePath, error: ReadError) {
        let mut failures = self.0.borrow_mut();
        let first = failures.by_file.entry(path.clone());
        let first = first.or_insert_with(|| error.clone());
        if error.offset < first.offset {
            *first = error.clone();
        }
        failures.count = failures.count.saturating_add(1);
        failures.latest = Some(error);
    }

    /// Returns the first failure in each file, in path order.
    pub fn by_file(&self) -> Vec<(StorePath, ReadError)> {
        self.0.borrow().by_file.clone().into_iter().collect()
    }

    /// Runs `work`, and fails if any read failed meanwhile, even if `work` carried on without those
    /// bytes.
    pub fn require_none_during<T>(
        &self,
        work: impl FnOnce() -> Result<T, ReadError>,
    ) -> Result<T, ReadError> {
        let before = self.0.borrow().count;
        let result = work()?;
        let failures = self.0.borrow();
        match &failures.latest {
            Some(error) if failures.count > before => Err(error.clone()),
            _ => Ok(result),
        }
    }
}

impl Store {
    /// Starts a new record of the failed reads of this store's files.
    pub fn record_failed_reads(&mut self) {
        self.failed_reads = FailedReads::default();
        for (path, file) in &mut self.files {
            *file = Rc::new(MonitoredFile {
                inner: file.clone(),
                path: path.clone(),
                failed_reads: self.failed_reads.clone(),
            });
        }
    }
}

/// A file whose failed reads are recorded.
struct MonitoredFile {
    inner: Rc<dyn ReadAt>,
    path: StorePath,
    failed_reads: FailedReads,
}

impl ReadAt for MonitoredFile {
    fn size(&self) -> u64 {
        self.inner.size()
    }

    fn preferred_read_size(&self) -> usize {
        self.inner.preferred_read_size()
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        self.inner.start_parallel_scan(task)
    }

    fn memo(&self, range: &Range<u64>) -> Option<&FileMemo> {
        self.inner.memo(range)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        self.inner.data_from(offset)
    }

    fn at_hand(&self, offset: u64) -> u64 {
        self.inner.at_hand(offset)
    }

    fn modified(&self) -> Option<i64> {
        self.inner.modified()
    }

    fn is_locked(&self) -> bool {
        self.inner.is_locked()
    }

    fn host_path(&self) -> Option<&std::ffi::OsStr> {
        self.inner.host_path()
    }

    fn conserve_memory(&self) {
        self.inner.conserve_memory();
    }

    fn expect_single_recovery(&self) {
        self.inner.expect_single_recovery();
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let len = u64_of(buf.len());
        self.inner.read_exact_at(offset, buf).inspect_err(|error| {
            // Bytes past the end of the file, or outside the ranges that a capsule kept, are known
            // to be absent. Asking is no failure.
            if offset.saturating_add(len) <= self.size() && len <= self.at_hand(offset) {
                // The offset in the error of an archive's entry may be one in the archive.
                let error = ReadError {
                    file: self.path.to_string(),
                    offset,
                    len,
                    why: error.why.clone(),
                };
                self.failed_reads.record(&self.path, error);
            }
        })
    }
}
