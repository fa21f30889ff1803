//! The caching wrapper around one file.

use super::extents::{CachedExtents, slice_for_range};
use super::scans::{ScanRecordings, ScanSource};
use super::tail::{self, TrailingZerosTracker};
use super::{MemoryBudget, SharedCacheState};
use crate::decode::num::u64_of;
use crate::store::find::end_of_data;
use crate::store::stripes::{ScanTask, StripeResults};
use crate::store::{FileMemo, ReadAt, ReadError};
use std::cell::{Cell, OnceCell, RefCell};
use std::ops::Range;
use std::rc::{Rc, Weak};

/// The minimum length of a preallocated file's unused end for the cache to assume that it is zeros.
/// A shorter end is simply read.
const MIN_TAIL_BYTES: u64 = 2 << 20;
/// A file below this size that starts with zeros is probably a table with scattered slots, such as
/// a timer wheel. Sample reads would miss the slots, so the cache never assumes that such a file
/// ends in zeros.
const MAX_TABLE_BYTES: u64 = 64 << 20;
/// The minimum free cache memory for considering a large file. With less, the cache does not even
/// estimate whether the file's data fits.
const MIN_FREE_BYTES: u64 = 8 << 20;
/// The length of the entries from which a table, such as a queue file, is not cached by its scan.
/// The long queues of an old store would fill the cache with entries that nothing reads again.
const LONG_TABLE_BYTES: u64 = 512 << 10;
/// The most that a file may cache without a scan, so that a key index leaves room for the queues.
const MAX_UNSCANNED_BYTES: u64 = 24 << 20;

/// A file whose reads, scans and searches for the end of data go through the cache.
pub(super) struct CachedFile {
    pub inner: Rc<dyn ReadAt>,
    pub tail: TrailingZerosTracker,
    shared: Rc<SharedCacheState>,
    extents: RefCell<CachedExtents>,
    scans: ScanRecordings,
    memo: FileMemo,
    /// Whether the file's data fits in the cache's memory budget. It is `None` until the first scan
    /// of the file.
    is_fully_cacheable: Cell<Option<bool>>,
    is_long_table: OnceCell<bool>,
    this: Weak<Self>,
}

impl CachedFile {
    /// Wraps a file, with the memory budget in `shared`.
    pub fn new(inner: Rc<dyn ReadAt>, shared: Rc<SharedCacheState>) -> Rc<Self> {
        Rc::new_cyclic(|this| Self {
            inner,
            tail: TrailingZerosTracker::default(),
            memo: FileMemo::new(shared.scans.clone()),
            shared,
            extents: RefCell::default(),
            scans: ScanRecordings::default(),
            is_fully_cacheable: Cell::new(None),
            is_long_table: OnceCell::new(),
            this: this.clone(),
        })
    }

    fn estimated_end(&self) -> u64 {
        let known_end = self.extents.borrow().data_end();
        tail::estimate_data_end(self, known_end)
    }

    fn fits_in_memory(&self) -> bool {
        let fits = self.is_fully_cacheable.get().unwrap_or_else(|| {
            let free = self.shared.data_budget.0.get();
            let end = || self.tail.start().unwrap_or_else(|| self.estimated_end());
            self.size() <= free || free >= MIN_FREE_BYTES && end() <= free
        });
        self.is_fully_cacheable.set(Some(fits));
        fits
    }

    /// Returns true if the file has so many entries that only their summaries are worth keeping.
    fn is_long_table(&self) -> bool {
        *self.is_long_table.get_or_init(|| {
            self.size() > LONG_TABLE_BYTES && tail::has_data_at(&*self.inner, LONG_TABLE_BYTES)
        })
    }

    /// Caches a record that a scan has copied from the file.
    fn keep_record(&self, offset: u64, bytes: &[u8]) {
        let mut extents = self.extents.borrow_mut();
        extents.insert_missing(offset, bytes, &self.shared.record_budget);
    }

    fn find_trailing_zeros_start(&self) -> u64 {
        if let Some(start) = self.tail.start() {
            return start;
        }
        let size = self.size();
        let is_table = || size < MAX_TABLE_BYTES && !tail::has_data_at(self, 0);
        let ends_in_hole = || self.inner.data_from(size.saturating_sub(1)).is_none();
        if self.shared.may_assume.get() && !ends_in_hole() && !is_table() {
            let start = self.estimated_end();
            if size.saturating_sub(start) >= MIN_TAIL_BYTES {
                self.tail.assume_zeros_from(start, size);
                return start;
            }
        }
        // After a read error, assume no trailing zeros. The caller then reads the range itself and
        // gets the same error.
        let start = end_of_data(&*self.inner, 0).unwrap_or(size);
        self.tail.set_verified(start);
        start
    }
}

impl ReadAt for CachedFile {
    fn size(&self) -> u64 {
        self.inner.size()
    }

    fn preferred_read_size(&self) -> usize {
        /// The maximum read size for a file that is cached in memory. Larger reads would make a
        /// browser read far ahead, into the preallocated zeros.
        const IN_MEMORY: usize = 256 << 10;
        match self.is_fully_cacheable.get() {
            Some(true) => self.inner.preferred_read_size().min(IN_MEMORY),
            _ => self.inner.preferred_read_size(),
        }
    }

    /// Starts or replays a scan. In a file that fits in memory, only the scans that every recovery
    /// repeats are worth recording: those of log records, and those of an entire queue file.
    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let this = self.this.upgrade()?;
        let is_table_scan = !task.look.has_independent_records() && task.size() == self.size();
        let source = if (is_table_scan && self.is_long_table()) || !self.fits_in_memory() {
            let keep = move |offset, bytes: &[u8]| this.keep_record(offset, bytes);
            ScanSource::Host(self.inner.clone(), Box::new(keep))
        } else if task.look.has_independent_records() || is_table_scan {
            ScanSource::Memory(this)
        } else {
            return None;
        };
        Some(self.scans.replay_or_scan(source, task, &self.shared.scans))
    }

    fn memo(&self, _: &Range<u64>) -> Option<&FileMemo> {
        Some(&self.memo)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let offset = self.extents.borrow().skip_zeros(offset);
        // Asking the host may reopen the file, and every trial searches each of thousands of files.
        if self
            .tail
            .verified_start()
            .is_some_and(|zeros| zeros <= offset)
        {
            return None;
        }
        let is_cached = self.extents.borrow().has_data_at(offset);
        let data = if is_cached {
            offset
        } else {
            self.inner.data_from(offset)?
        };
        (self.size() < MIN_TAIL_BYTES || data < self.find_trailing_zeros_start()).then_some(data)
    }

    fn at_hand(&self, offset: u64) -> u64 {
        self.inner.at_hand(offset)
    }

    fn conserve_memory(&self) {
        self.shared.data_budget.reduce_to(MIN_FREE_BYTES);
        self.shared.excerpt_budget.reduce_to(MIN_FREE_BYTES);
        self.shared.scans.conserve();
    }

    fn expect_single_recovery(&self) {
        self.shared.scans.set_keeps_overflow(false);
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

    /// Serves the verified trailing zeros and the cached ranges from memory. The rest is read from
    /// the underlying file, and cached as far as the budget allows.
    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let end = offset.saturating_add(u64_of(buf.len()));
        if end > self.size() {
            // The underlying file reports the error.
            return self.inner.read_exact_at(offset, buf);
        }
        let zeros_start = self.tail.verified_start().unwrap_or(end).clamp(offset, end);
        slice_for_range(buf, offset, &(zeros_start..end)).fill(0);
        let mut extents = self.extents.borrow_mut();
        let gaps = extents.fill(offset, slice_for_range(buf, offset, &(offset..zeros_start)));
        let (Some(first_gap), Some(last_gap)) = (gaps.first(), gaps.last()) else {
            return Ok(());
        };
        // Read all uncached ranges in one call, because in a browser each call has a high fixed
        // cost.
        let uncached = slice_for_range(buf, offset, &(first_gap.start..last_gap.end));
        self.inner.read_exact_at(first_gap.start, uncached)?;
        // A file that is too large to cache entirely has a separate budget.
        let budget = match self.is_fully_cacheable.get() {
            Some(false) => &self.shared.excerpt_budget,
            None if extents.data_bytes() >= MAX_UNSCANNED_BYTES => &MemoryBudget::new(0),
            Some(true) | None => &self.shared.data_budget,
        };
        for gap in &gaps {
            let bytes = slice_for_range(buf, offset, gap);
            extents.insert(gap.start, bytes, budget);
        }
        Ok(())
    }
}
