//! Keeps what is known about the files of one opened store, so that later passes do not read them
//! again.
//!
//! Assessing a store runs about ten recoveries, and each one scans the log and searches for the end
//! of the data in each file. The cache sits below every overlay, so all simulated versions and
//! repair plans share it, and an edit hides only the pages that it writes.
//!
//! | module | what it keeps |
//! |---|---|
//! | `extents` | ranges of zeros, the bytes of files whose data fits in memory, and a few bytes of larger files |
//! | `scans` | which records earlier scans have validated |
//! | `tail` | where the unused space at the end of a preallocated file starts |
//! | `file` | the wrapper that puts all of these in front of a file |

mod extents;
mod file;
mod scans;
mod tail;

pub use super::scan_memory::MemoryBudget;

use super::scan_memory::ScanMemory;
use super::{ReadAt, Store, StorePath, TEMP_FILE};
use file::CachedFile;
use std::cell::Cell;
use std::collections::HashMap;
use std::rc::Rc;

/// The size threshold for caching a file. A smaller file costs only one short read, which the
/// operating system's cache serves.
const MIN_FILE_BYTES: u64 = 64 << 10;
const DATA_CAPACITY_BYTES: u64 = 64 << 20;
/// The capacity for the bytes of files whose data does not fit. Every trial reads the same few
/// ranges of these: the damage and the edits.
const EXCERPT_CAPACITY_BYTES: u64 = 16 << 20;
/// The capacity for the records that scans copy out of such files.
const RECORD_CAPACITY_BYTES: u64 = 16 << 20;
/// The capacity for the output of scans, which a temporary file extends where there is one.
const SCAN_CAPACITY_BYTES: u64 = if TEMP_FILE.is_some() {
    56 << 20
} else {
    128 << 20
};

struct SharedCacheState {
    data_budget: MemoryBudget,
    excerpt_budget: MemoryBudget,
    record_budget: MemoryBudget,
    scans: Rc<ScanMemory>,
    /// Whether a preallocated file's unused end may be assumed to be zeros without reading it; see
    /// [`Cache::set_assume_trailing_zeros`].
    may_assume: Cell<bool>,
}

/// The read cache of one opened store.
pub struct Cache {
    shared: Rc<SharedCacheState>,
    /// The cached files, in path order.
    files: Vec<(StorePath, Rc<CachedFile>)>,
}

impl Default for Cache {
    fn default() -> Self {
        Self {
            shared: Rc::new(SharedCacheState {
                data_budget: MemoryBudget::new(DATA_CAPACITY_BYTES),
                excerpt_budget: MemoryBudget::new(EXCERPT_CAPACITY_BYTES),
                record_budget: MemoryBudget::new(RECORD_CAPACITY_BYTES),
                scans: Rc::new(ScanMemory::new(SCAN_CAPACITY_BYTES, TEMP_FILE)),
                may_assume: false.into(),
            }),
            files: Vec::new(),
        }
    }
}

fn is_cached(file: &dyn ReadAt) -> bool {
    file.memo(&(0..0)).is_some()
}

impl Store {
    /// Takes each file from the cache of `earlier`, if its size and time on the host are the same.
    /// The caller must have removed from `earlier` the files that it has changed since.
    pub fn reuse_cached_files(&mut self, earlier: &Self) {
        let cached = earlier.files.values().filter(|file| is_cached(*file));
        let by_path: HashMap<_, _> = cached
            .filter_map(|file| Some((file.host_path()?, file)))
            .collect();
        for file in self
            .files
            .values_mut()
            .filter(|file| file.modified().is_some())
        {
            if let Some(known) = file.host_path().and_then(|path| by_path.get(path).copied())
                && (known.size(), known.modified()) == (file.size(), file.modified())
            {
                *file = known.clone();
            }
        }
    }
}

impl Cache {
    /// Puts a new cache in front of the files of `store` that have none.
    pub fn wrap_store_files(store: &mut Store) -> Self {
        let mut cache = Self::default();
        for (path, file) in &mut store.files {
            if file.size() > MIN_FILE_BYTES && !is_cached(file) {
                let cached = CachedFile::new(file.clone(), cache.shared.clone());
                cache.files.push((path.clone(), cached.clone()));
                *file = cached;
            }
        }
        cache
    }

    /// While this is on, the unused space at the end of a file is located with a few sample reads
    /// and assumed to be zeros. Every recovery result is then provisional until
    /// [`Self::verify_zero_tails`] has read that space.
    pub fn set_assume_trailing_zeros(&self, on: bool) {
        self.shared.may_assume.set(on);
    }

    /// Returns the number of bytes that are assumed to be zeros and have not been read.
    pub fn assumed_zero_byte_count(&self) -> u64 {
        let files = self.files.iter();
        files.map(|(_, file)| file.tail.unverified_bytes()).sum()
    }

    /// Reads up to `limit` bytes of the file ends that are assumed to be zeros. Returns false on
    /// finding data, in which case recovery must be simulated again.
    pub fn verify_zero_tails(&self, mut limit: u64) -> bool {
        let mut holds = true;
        for (_, file) in &self.files {
            let bytes = file.tail.unverified_bytes().min(limit);
            if bytes > 0 {
                holds &= file.tail.verify_assumed_zeros(&*file.inner, bytes);
                limit = limit.saturating_sub(bytes);
            }
        }
        holds
    }

    /// Returns each file's verified offset at which the trailing zeros start. With `with_assumed`,
    /// unverified estimates are included too.
    pub fn trailing_zero_offsets(&self, with_assumed: bool) -> Vec<(StorePath, u64)> {
        let start = |file: &CachedFile| {
            if with_assumed {
                file.tail.start()
            } else {
                file.tail.verified_start()
            }
        };
        let files = self.files.iter();
        files
            .filter_map(|(path, file)| Some((path.clone(), start(file)?)))
            .collect()
    }

    /// Imports the start offsets of trailing zeros that another cache found for the same files
    /// ([`Self::trailing_zero_offsets`]). The offsets are trusted without reading the files.
    pub fn import_trailing_zero_offsets(&self, tails: &[(StorePath, u64)]) {
        for (path, start) in tails {
            let found = self.files.binary_search_by(|(other, _)| other.cmp(path));
            if let Some((_, file)) = found.ok().and_then(|at| self.files.get(at)) {
                file.tail.set_verified(*start);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::ReadError;
    use crate::store::find::{DataEndScanner, end_of_data};
    use crate::store::stripes::{ParallelScan, ParallelScanLookup};

    struct CountingFile(Vec<u8>, Cell<usize>);

    impl ReadAt for CountingFile {
        fn size(&self) -> u64 {
            self.0.size()
        }

        fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
            self.1.update(|read| read + buf.len());
            self.0.read_exact_at(offset, buf)
        }
    }

    fn cached(bytes: Vec<u8>) -> (Cache, Rc<dyn ReadAt>, Rc<CountingFile>) {
        let (file, path) = (
            Rc::new(CountingFile(bytes, 0.into())),
            StorePath::new("log"),
        );
        let mut store = Store::new("store");
        store.insert(path.clone(), file.clone());
        let cache = Cache::wrap_store_files(&mut store);
        (cache, store.get(&path).unwrap().clone(), file)
    }

    fn preallocated(data: usize) -> Vec<u8> {
        let mut bytes = vec![0; 32 << 20];
        bytes[..data].fill(1);
        bytes
    }

    #[test]
    fn the_zeros_are_read_once_however_often_the_end_is_searched() {
        let (_, file, host) = cached(preallocated(5001));
        for _ in 0..10 {
            assert_eq!(end_of_data(&*file, 0), Ok(5001));
        }
        assert!(host.1.get() < 33 << 20, "{} bytes were read", host.1.get());
    }

    #[test]
    fn unused_space_is_assumed_after_a_few_probes_and_verified_once() {
        for data in [1, 16_384, 300_000, 5_000_001] {
            let (cache, file, host) = cached(preallocated(data));
            cache.set_assume_trailing_zeros(true);
            assert_eq!(end_of_data(&*file, 0), Ok(data as u64));
            assert!(host.1.get() < 2 << 20, "{} bytes were read", host.1.get());
            assert_eq!(cache.trailing_zero_offsets(false), []);
            while cache.assumed_zero_byte_count() > 0 {
                assert!(cache.verify_zero_tails(5 << 20));
            }
            assert_eq!(end_of_data(&*file, 0), Ok(data as u64));
            assert!(host.1.get() < 34 << 20, "{} bytes were read", host.1.get());
        }
    }

    #[test]
    fn verification_finds_a_byte_that_the_probes_missed() {
        let mut bytes = preallocated(5001);
        bytes[20_000_000] = 1;
        let (cache, file, _) = cached(bytes);
        cache.set_assume_trailing_zeros(true);
        assert_eq!(end_of_data(&*file, 0), Ok(5001));
        assert!(cache.verify_zero_tails(1 << 20));
        assert!(!cache.verify_zero_tails(u64::MAX));
        assert_eq!(cache.assumed_zero_byte_count(), 0);
        assert_eq!(end_of_data(&*file, 0), Ok(20_000_001));
    }

    #[test]
    fn overlapping_reads_return_the_bytes_of_the_file_with_any_budget() {
        let byte = |at: usize| if at % 27_000 < 9000 { 0 } else { at as u8 | 1 };
        let bytes: Vec<u8> = (0..300_000).map(byte).collect();
        for budget in [0, 50_000, DATA_CAPACITY_BYTES] {
            let (cache, file, _) = cached(bytes.clone());
            cache.shared.data_budget.0.set(budget);
            for step in 0..2000 {
                let from = step * 104_729 % bytes.len();
                let len = (step * 7919 % (1 << (step % 17))).min(bytes.len() - from);
                let mut buf = vec![9; len];
                file.read_exact_at(from as u64, &mut buf).unwrap();
                assert!(buf == bytes[from..from + len], "{len} bytes at {from}");
            }
            assert!(file.read_exact_at(299_999, &mut [0; 2]).is_err());
        }
    }

    #[test]
    fn a_scan_is_replayed_as_far_as_it_was_recorded_and_then_resumed() {
        let (cache, file, host) = cached(vec![1; 4 << 20]);
        cache.shared.data_budget.0.set(0);
        let scan_to = |end| {
            let (mut stripes, mut at) = (ParallelScan::start(&*file, DataEndScanner).unwrap(), 0);
            while at < end {
                let ParallelScanLookup::Stretch(stretch) = stripes.offer_at(at) else {
                    panic!("nothing is offered at {at}");
                };
                at = stretch.stop;
            }
        };
        [1 << 20, 4 << 20, 4 << 20].into_iter().for_each(scan_to);
        // One probe finds that the file is too long to be cached.
        assert_eq!(host.1.get(), (4 << 20) + (16 << 10));
    }
}
