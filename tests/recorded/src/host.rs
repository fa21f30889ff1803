//! Presents files with different block sizes and thread counts, because no result may depend on
//! either. Both are derived from the file's name, so they are the same in every run.

use std::sync::Arc;
use storescope_bytes::store::stripes::{ScanTask, ScanThreadPool, StripeResults};
use storescope_bytes::store::{ReadAt, ReadError};

/// A file in memory with an arbitrary block size and thread count.
#[derive(Clone)]
pub struct VariedBlockFile {
    bytes: Arc<Vec<u8>>,
    block: usize,
    threads: usize,
}

impl VariedBlockFile {
    /// Wraps the bytes of the file at `path`.
    pub fn new(path: &str, bytes: Vec<u8>) -> Self {
        let drawn = crc32fast::hash(path.as_bytes()).wrapping_add(bytes.len() as u32);
        Self {
            bytes: Arc::new(bytes),
            // From a single byte to 64 MiB.
            block: 1 << (drawn % 27),
            threads: (drawn / 27 % 4) as usize,
        }
    }

    /// Wraps bytes that three threads scan in blocks of `block` bytes.
    pub fn with_three_threads(bytes: Vec<u8>, block: usize) -> Self {
        Self {
            bytes: Arc::new(bytes),
            block,
            threads: 3,
        }
    }

    /// Uses at most one thread, and none for tiny blocks. Starting threads and passing them a few
    /// bytes at a time takes longer than recovering a small store.
    pub fn with_few_threads(mut self) -> Self {
        self.threads = usize::from(self.threads > 1 && self.block >= 128);
        self
    }
}

impl ReadAt for VariedBlockFile {
    fn size(&self) -> u64 {
        self.bytes.size()
    }

    fn preferred_read_size(&self) -> usize {
        self.block
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        ScanThreadPool::start_scan(self, task, self.threads)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.bytes.read_exact_at(offset, buf)
    }
}
