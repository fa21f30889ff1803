//! A FIFO block cache with read-ahead. Each browser read costs about a millisecond, and short reads
//! come in thousands: the small files in an archive, the entries of an index, or both ends of every
//! queue.

use std::cell::{Cell, RefCell};
use std::collections::{HashMap, VecDeque};

/// The cache size, chosen to fit the small files of 2,000 partitions. They must all fit, because an
/// archive stores its folders in any order and each folder is read several times.
const CAPACITY_BYTES: u64 = 48 << 20;
/// The number of blocks that the cache should fit for each file. Recovery goes through all files
/// several times, and reads at about this many offsets in each.
const BLOCKS_PER_FILE: u64 = 4;
const SHORTEST_BLOCK: u64 = 4 << 10;
const LONGEST_BLOCK: u64 = 128 << 10;
/// The limit for one browser read. During sequential access, such as listing an archive, the read
/// size doubles until it reaches this limit.
const MAX_BLOCKS_PER_READ: u64 = 32;

/// A file id and an offset in that file.
type BlockKey = (u64, u64);

/// Caches recently read blocks of all the files of one store.
#[derive(Default)]
pub struct BlockCache {
    file_count: Cell<u64>,
    blocks: RefCell<HashMap<BlockKey, Vec<u8>>>,
    /// The keys of the cached blocks, oldest first.
    order: RefCell<VecDeque<BlockKey>>,
    /// The file and offset at which the last browser read ended, and the length of that read. They
    /// are used to detect sequential access.
    last_read: Cell<(BlockKey, u64)>,
}

impl BlockCache {
    /// Registers a file and returns its id. Register all files before the first read, because their
    /// number sets the block size.
    pub fn allocate_file_id(&self) -> u64 {
        self.file_count.replace(self.file_count.get() + 1)
    }

    /// Returns the block size, which shrinks as the number of files grows.
    fn block_size(&self) -> u64 {
        let share = CAPACITY_BYTES / BLOCKS_PER_FILE / self.file_count.get().max(1);
        1 << share.clamp(SHORTEST_BLOCK, LONGEST_BLOCK).ilog2()
    }

    /// Returns true if a read of `len` bytes is short enough to use the cache. Reads of an
    /// archive's headers are short enough, so listing an archive also caches the small files
    /// between the headers.
    pub fn should_cache(len: usize) -> bool {
        len as u64 <= 2 * LONGEST_BLOCK
    }

    /// Fills `buf` from the cache, and calls `read(offset, length)` for the blocks that are
    /// missing. Fails if `read` fails, or if the file ends before `buf` is full.
    pub fn read_through_cache(
        &self,
        file_id: u64,
        file_size: u64,
        mut offset: u64,
        mut buf: &mut [u8],
        read: impl Fn(u64, u64) -> Result<Vec<u8>, String>,
    ) -> Result<(), String> {
        let needed_end = offset + buf.len() as u64;
        let block_size = self.block_size();
        while offset < needed_end {
            let block_start = offset - offset % block_size;
            let key = (file_id, block_start);
            if !self.blocks.borrow().contains_key(&key) {
                let read_end = self.plan_read(key, needed_end).min(file_size);
                let bytes = read(block_start, read_end.saturating_sub(block_start))?;
                self.insert_blocks(key, &bytes);
            }
            let blocks = self.blocks.borrow();
            let cached = blocks
                .get(&key)
                .and_then(|block| block.get((offset - block_start) as usize..))
                .filter(|cached| !cached.is_empty())
                .ok_or_else(|| format!("the file ends before {offset}"))?;
            let len = buf.len().min(cached.len());
            buf[..len].copy_from_slice(&cached[..len]);
            buf = &mut buf[len..];
            offset += len as u64;
        }
        Ok(())
    }

    /// Caches `bytes` as consecutive blocks. Old blocks are evicted first, so the cache can exceed
    /// its capacity by one read.
    fn insert_blocks(&self, (file, start): BlockKey, bytes: &[u8]) {
        let mut blocks = self.blocks.borrow_mut();
        let mut order = self.order.borrow_mut();
        let block_size = self.block_size();
        while order.len() as u64 >= CAPACITY_BYTES / block_size
            && let Some(oldest) = order.pop_front()
        {
            blocks.remove(&oldest);
        }
        for (index, bytes) in (0..).zip(bytes.chunks(block_size as usize)) {
            let key = (file, start + index * block_size);
            if blocks.insert(key, bytes.to_vec()).is_none() {
                order.push_back(key);
            }
        }
    }

    /// Returns the offset at which a read from `start` should end, and records that read. If it
    /// continues the previous read, it is extended to twice that length, up to a limit.
    fn plan_read(&self, (file, start): BlockKey, needed_end: u64) -> u64 {
        let (last_end, last_len) = self.last_read.get();
        let mut end = needed_end.next_multiple_of(self.block_size());
        if last_end == (file, start) {
            end = end.max(start + (2 * last_len).min(MAX_BLOCKS_PER_READ * self.block_size()));
        }
        self.last_read.set(((file, end), end - start));
        end
    }
}
