//! A FIFO block cache for short reads. One browser read costs about as much as half a megabyte of a
//! long one, and short reads come in thousands: the small files in an archive, the entries of an
//! index, or both ends of every queue.
//!
//! The cache reads ahead for two patterns. Each time that a pattern continues, it reads twice as
//! much, so at most about half is wasted.
//!
//! | pattern | what one call reads |
//! |---|---|
//! | consecutive blocks of a file | the following blocks |
//! | the same block of files that have the same size, as queues and indexes do | that block of further such files |

use std::collections::{HashMap, VecDeque};
use std::ops::Range;
use storescope_bytes::store::find::is_zeros;

/// The cache size, chosen to fit the small files of 2,000 partitions. They must all fit, because an
/// archive stores its folders in any order and each folder is read several times.
const CAPACITY_BYTES: u64 = 48 << 20;
/// The number of blocks that the cache should fit for each large file. Recovery goes through all
/// files several times, and reads at about this many offsets in each.
const BLOCKS_PER_FILE: u64 = 4;
const SHORTEST_BLOCK: u64 = 4 << 10;
const LONGEST_BLOCK: u64 = 128 << 10;
const MAX_BLOCKS_PER_READ: u64 = 32;
/// The number of files in which a block is read on its own, before batches begin.
const READS_BEFORE_BATCHES: usize = 4;
/// The approximate memory that a block takes in addition to its bytes.
const BLOCK_OVERHEAD_BYTES: u64 = 128;

/// Reads the files behind a cache.
pub trait BlockSource {
    type File;

    /// Reads all `ranges` in one call, and returns their concatenated bytes.
    fn read(&self, ranges: &[(&Self::File, Range<u64>)]) -> Result<Vec<u8>, String>;
}

/// A file id and an offset in that file.
type BlockKey = (usize, u64);

/// Caches recently read blocks of all the files of one store.
pub struct BlockCache<S: BlockSource> {
    source: S,
    /// Each file with its size, by id.
    files: Vec<(S::File, u64)>,
    large_file_count: u64,
    ids_by_size: HashMap<u64, Vec<usize>>,
    /// The blocks without their trailing zeros, which are most of a preallocated file.
    blocks: HashMap<BlockKey, Box<[u8]>>,
    /// The keys of the cached blocks, oldest first.
    order: VecDeque<BlockKey>,
    used_bytes: u64,
    /// The file and offset at which the last read ended, and the length of that read.
    last_read: (BlockKey, u64),
    /// By file size and offset, the number of files of which that block is cached.
    cached_alike: HashMap<(u64, u64), usize>,
}

/// Returns true if a read of `len` bytes is short enough to use the cache. Reads of an archive's
/// headers are, so listing an archive also caches the small files between the headers.
pub fn should_cache(len: usize) -> bool {
    len as u64 <= 2 * LONGEST_BLOCK
}

impl<S: BlockSource> BlockCache<S> {
    pub fn new(source: S) -> Self {
        Self {
            source,
            files: Vec::new(),
            large_file_count: 0,
            ids_by_size: HashMap::new(),
            blocks: HashMap::new(),
            order: VecDeque::new(),
            used_bytes: 0,
            last_read: ((0, 0), 0),
            cached_alike: HashMap::new(),
        }
    }

    /// Registers a file and returns its id. That empties the cache, because the number of files
    /// sets the block size.
    pub fn add_file(&mut self, file: S::File, size: u64) -> usize {
        self.evict_down_to(0);
        let id = self.files.len();
        self.files.push((file, size));
        self.large_file_count += u64::from(size > LONGEST_BLOCK);
        self.ids_by_size.entry(size).or_default().push(id);
        id
    }

    /// Returns the block size, which shrinks as the number of files grows.
    fn block_size(&self) -> u64 {
        let share = CAPACITY_BYTES / BLOCKS_PER_FILE / self.large_file_count.max(1);
        1 << share.clamp(SHORTEST_BLOCK, LONGEST_BLOCK).ilog2()
    }

    fn size_of(&self, id: usize) -> u64 {
        self.files[id].1
    }

    /// Fills `buf` from the cache, after reading the blocks that are missing.
    pub fn read(&mut self, id: usize, mut offset: u64, mut buf: &mut [u8]) -> Result<(), String> {
        let needed_end = offset.saturating_add(buf.len() as u64);
        if needed_end > self.size_of(id) {
            return Err(format!("the file ends at {}", self.size_of(id)));
        }
        let block_size = self.block_size();
        while !buf.is_empty() {
            let skipped = offset % block_size;
            let key = (id, offset - skipped);
            if !self.blocks.contains_key(&key) {
                self.load(key, needed_end)?;
            }
            let (part, rest) = buf.split_at_mut(buf.len().min((block_size - skipped) as usize));
            let cached = self.blocks[&key]
                .get(skipped as usize..)
                .unwrap_or_default();
            let (data, zeros) = part.split_at_mut(part.len().min(cached.len()));
            data.copy_from_slice(&cached[..data.len()]);
            zeros.fill(0);
            offset += part.len() as u64;
            buf = rest;
        }
        Ok(())
    }

    /// Reads the blocks from `key` to `needed_end`, and those that are likely to be needed next.
    /// Old blocks are evicted first, so the cache can exceed its capacity by one read.
    fn load(&mut self, key @ (id, start): BlockKey, needed_end: u64) -> Result<(), String> {
        self.evict_down_to(CAPACITY_BYTES);
        let range = start..self.plan_read(key, needed_end).min(self.size_of(id));
        let batch = self.batch_for(id, &range);
        // A batch fails if any of its files does. Only this file's own error counts.
        if batch.len() > 1 && self.load_from(&batch, &range).is_ok() {
            return Ok(());
        }
        self.load_from(&[id], &range)
    }

    /// Returns the offset at which a read from `start` should end, and records that read.
    fn plan_read(&mut self, (id, start): BlockKey, needed_end: u64) -> u64 {
        let (last_end, last_len) = self.last_read;
        let mut end = needed_end.next_multiple_of(self.block_size());
        if last_end == (id, start) {
            end = end.max(start + (2 * last_len).min(MAX_BLOCKS_PER_READ * self.block_size()));
        }
        self.last_read = ((id, end), end - start);
        end
    }

    /// Returns `id`, followed by the other files of which `range` is read in the same call.
    fn batch_for(&self, id: usize, range: &Range<u64>) -> Vec<usize> {
        let size = self.size_of(id);
        let cached = self.cached_alike.get(&(size, range.start)).copied();
        let blocks = (range.end - range.start).div_ceil(self.block_size());
        let count = cached
            .filter(|cached| *cached >= READS_BEFORE_BATCHES)
            .unwrap_or(0);
        let alike = &self.ids_by_size[&size];
        let (earlier, later) = alike.split_at(alike.partition_point(|other| *other < id));
        (later.iter().chain(earlier).copied())
            .filter(|other| !self.blocks.contains_key(&(*other, range.start)))
            .take(count.min((MAX_BLOCKS_PER_READ / blocks) as usize))
            .collect()
    }

    fn load_from(&mut self, ids: &[usize], range: &Range<u64>) -> Result<(), String> {
        let ranges = Vec::from_iter(ids.iter().map(|id| (&self.files[*id].0, range.clone())));
        let bytes = self.source.read(&ranges)?;
        let block_size = self.block_size() as usize;
        for (&id, bytes) in ids
            .iter()
            .zip(bytes.chunks((range.end - range.start) as usize))
        {
            for (start, block) in range
                .clone()
                .step_by(block_size)
                .zip(bytes.chunks(block_size))
            {
                self.insert((id, start), block);
            }
        }
        Ok(())
    }

    fn insert(&mut self, key @ (id, start): BlockKey, block: &[u8]) {
        if self.blocks.contains_key(&key) {
            return;
        }
        let zeros = block.rchunks(256).take_while(|chunk| is_zeros(chunk));
        let len = block.len() - zeros.map(<[u8]>::len).sum::<usize>();
        self.blocks.insert(key, block[..len].into());
        self.order.push_back(key);
        self.used_bytes += len as u64 + BLOCK_OVERHEAD_BYTES;
        *self
            .cached_alike
            .entry((self.size_of(id), start))
            .or_default() += 1;
    }

    fn evict_down_to(&mut self, bytes: u64) {
        while self.used_bytes > bytes
            && let Some(key @ (id, start)) = self.order.pop_front()
            && let Some(block) = self.blocks.remove(&key)
        {
            self.used_bytes -= block.len() as u64 + BLOCK_OVERHEAD_BYTES;
            let alike = (self.size_of(id), start);
            if let Some(count @ 2..) = self.cached_alike.remove(&alike) {
                self.cached_alike.insert(alike, count - 1);
            }
        }
    }
}
