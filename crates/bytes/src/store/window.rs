//! A read buffer over one file, so that a scan of any size needs bounded memory and few calls to
//! the host.

use super::{ReadAt, ReadError};
use crate::decode::num::{u64_of, usize_of};

/// A sliding read buffer over a file. A read in a browser costs about a millisecond whatever its
/// length, so scans use large blocks ([`ReadWindow::scan`]) and point reads use small ones
/// ([`ReadWindow::for_point_reads`]).
pub struct ReadWindow<'f> {
    file: &'f dyn ReadAt,
    block: usize,
    /// The maximum size to which the read size `block` grows.
    largest: usize,
    /// The first read size, to which `block` returns after a step backwards, as in a binary search.
    smallest: usize,
    start: u64,
    bytes: Vec<u8>,
}

/// The size of a scan's first read.
const FIRST_SCAN_BYTES: usize = 256 << 10;
/// The page size, which is the smallest amount that any host reads.
pub const PAGE: usize = 4 << 10;
/// A short read at a new position costs about as much as scanning this many bytes.
pub const SHORT_READ_COST_BYTES: u64 = if cfg!(target_arch = "wasm32") {
    512 << 10
} else {
    8 << 10
};

impl<'f> ReadWindow<'f> {
    /// Creates a read buffer for a sequential scan. The read size grows as the scan continues.
    pub fn scan(file: &'f dyn ReadAt) -> Self {
        Self::with_growing_read_size(file, FIRST_SCAN_BYTES, file.preferred_read_size())
    }

    /// Like [`Self::scan`], but starts with one page. It is for scanning thousands of files that
    /// may each hold only a few records.
    pub fn growing(file: &'f dyn ReadAt) -> Self {
        Self::with_growing_read_size(file, PAGE, file.preferred_read_size())
    }

    fn with_growing_read_size(file: &'f dyn ReadAt, first: usize, largest: usize) -> Self {
        Self {
            largest,
            ..Self::with_block(file, first.min(largest))
        }
    }

    /// Creates a read buffer with small reads, for looking up a few records.
    pub fn for_point_reads(file: &'f dyn ReadAt) -> Self {
        Self::with_block(file, 64 << 10)
    }

    /// Limits the size of reads, for a caller that needs at most `bytes` bytes.
    pub fn at_most(mut self, bytes: u64) -> Self {
        self.largest = self.largest.min(usize_of(bytes));
        self.block = self.block.min(self.largest);
        self
    }

    /// Creates a read buffer for one of `files` files that are read side by side. Together, their
    /// buffers take about 16 MiB at most.
    pub fn with_share_of_memory_budget(file: &'f dyn ReadAt, files: usize) -> Self {
        const TOGETHER: usize = 16 << 20;
        let share = TOGETHER.checked_div(files).unwrap_or(TOGETHER);
        let largest = share.clamp(1 << 10, 256 << 10);
        Self::with_growing_read_size(file, PAGE, largest)
    }

    /// Creates a read buffer with a fixed read size.
    pub fn with_block(file: &'f dyn ReadAt, block: usize) -> Self {
        Self {
            file,
            block,
            largest: block,
            smallest: block,
            start: 0,
            bytes: Vec::new(),
        }
    }

    /// Returns the size of the file.
    pub fn file_size(&self) -> u64 {
        self.file.size()
    }

    /// Returns the next offset that may contain data; see [`ReadAt::data_from`].
    pub fn data_from(&self, offset: u64) -> Option<u64> {
        self.file.data_from(offset)
    }

    /// Returns the bytes at `offset`: at least `want` of them, unless the file ends first.
    #[inline]
    pub fn bytes_at(&mut self, offset: u64, want: usize) -> Result<&[u8], ReadError> {
        if !self.has_buffered(offset, want) {
            self.refill(offset, want)?;
        }
        Ok(self.buffered(offset).unwrap_or(&[]))
    }

    #[inline]
    fn has_buffered(&self, offset: u64, want: usize) -> bool {
        self.buffered(offset)
            .is_some_and(|bytes| bytes.len() >= want)
    }

    #[inline]
    fn buffered(&self, offset: u64) -> Option<&[u8]> {
        self.bytes.get(usize_of(offset.checked_sub(self.start)?)..)
    }

    #[cold]
    fn refill(&mut self, offset: u64, want: usize) -> Result<(), ReadError> {
        let left = usize_of(self.file.size().saturating_sub(offset));
        let want = want.min(left);
        if self.has_buffered(offset, want) {
            return Ok(());
        }
        if offset < self.start {
            self.block = self.block.min(self.smallest);
        }
        let at_hand = usize_of(self.file.at_hand(offset));
        // End the read at a page boundary, because the operating system may have cached the last
        // needed page but not the next one.
        let over = usize_of(
            offset
                .wrapping_add(u64_of(self.block))
                .rem_euclid(u64_of(PAGE)),
        );
        let block = self.block.checked_sub(over).unwrap_or(self.block);
        let len = block.min(at_hand).max(want).min(left);
        self.load_range(offset, len)?;
        self.block = self.block.saturating_mul(4).min(self.largest);
        Ok(())
    }

    /// Loads `len` bytes at `offset` into the buffer. Bytes that are already buffered at the start
    /// of that range are not read again.
    fn load_range(&mut self, offset: u64, len: usize) -> Result<(), ReadError> {
        let buffer_end = self.start.saturating_add(u64_of(self.bytes.len()));
        let mut kept = 0;
        if offset >= self.start && offset < buffer_end {
            let skip = usize_of(offset.saturating_sub(self.start));
            self.bytes.copy_within(skip.., 0);
            kept = self.bytes.len().saturating_sub(skip).min(len);
        }
        self.start = offset;
        self.bytes.resize(len, 0);
        let read = match self.bytes.get_mut(kept..) {
            Some(rest) if !rest.is_empty() => self
                .file
                .read_exact_at(offset.saturating_add(u64_of(kept)), rest),
            _ => Ok(()),
        };
        if read.is_err() {
            self.bytes.clear();
        }
        read
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_growing_window_first_reads_only_one_page() {
        let file = vec![7u8; 1 << 20];
        let mut window = ReadWindow::growing(&file);
        assert_eq!(window.bytes_at(1980, 20).unwrap().len(), PAGE - 1980);
        assert!(
            window.bytes_at(4080, 20).unwrap().len() > 3 * PAGE,
            "later reads are larger"
        );
        assert_eq!(window.bytes_at(0, 20).unwrap().len(), PAGE);
    }

    #[test]
    fn a_window_gives_every_byte_of_a_file_larger_than_its_block() {
        let file: Vec<u8> = (0..1000u32).map(|i| (i % 251) as u8).collect();
        let mut window = ReadWindow::with_block(&file, 64);
        let mut at = 0;
        while at < 1000 {
            let bytes = window.bytes_at(at as u64, 37).unwrap();
            assert!(bytes.len() >= 37.min(1000 - at));
            assert_eq!(bytes[0], file[at]);
            at += 31;
        }
        assert_eq!(window.bytes_at(990, 100).unwrap(), &file[990..]);
        assert_eq!(
            window.bytes_at(5, 700).unwrap()[..700],
            file[5..705],
            "a record larger than the block"
        );
        assert!(window.bytes_at(1000, 1).unwrap().is_empty());
    }
}
