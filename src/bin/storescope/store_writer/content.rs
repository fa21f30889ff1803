//! Reads the bytes of files, and finds their holes and their pages of zeros.

use super::error::{IoResultExt, Result};
use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::ops::Range;
use std::path::{Path, PathBuf};
use storescope_bytes::store::find::is_zeros;

/// The size in which changes are recorded. File systems allocate blocks of this size, so a page is
/// a hole or data.
pub const PAGE: u64 = 4096;
/// The most bytes in one read or write. A few of these fit into the processor's cache.
const CHUNK: u64 = 256 << 10;

/// A file that is open for reading.
pub struct Input {
    path: PathBuf,
    file: File,
}

impl Input {
    pub fn open(path: &Path) -> Result<Self> {
        Ok(Self {
            path: path.to_owned(),
            file: File::open(path).with_path(path)?,
        })
    }

    pub fn length(&self) -> Result<u64> {
        Ok(self.file.metadata().with_path(&self.path)?.len())
    }

    pub fn read(&self, range: Range<u64>) -> Result<Vec<u8>> {
        let mut bytes = zeros(&range);
        self.read_at(range.start, &mut bytes)?;
        Ok(bytes)
    }

    pub fn read_at(&self, offset: u64, bytes: &mut [u8]) -> Result<()> {
        let mut file = &self.file;
        file.seek(SeekFrom::Start(offset)).with_path(&self.path)?;
        file.read_exact(bytes).with_path(&self.path)
    }

    /// Returns the parts of `range` that are not holes.
    #[cfg(target_os = "linux")]
    pub fn data_ranges(&self, range: Range<u64>) -> Result<Vec<Range<u64>>> {
        use rustix::fs::{SeekFrom, seek};
        use rustix::io::Errno;
        let mut ranges = Vec::new();
        let mut at = range.start;
        while at < range.end {
            let start = match seek(&self.file, SeekFrom::Data(at)) {
                Err(Errno::NXIO) => break,
                Err(Errno::INVAL | Errno::OPNOTSUPP) => return Ok(vec![range]),
                start => start.with_path(&self.path)?,
            };
            at = seek(&self.file, SeekFrom::Hole(start)).with_path(&self.path)?;
            ranges.extend(overlap(&(start..at), &range));
        }
        Ok(ranges)
    }

    /// Returns all of `range`, because this host does not report holes reliably. From an offset
    /// inside data, macOS seeks to the next data region.
    #[cfg(not(target_os = "linux"))]
    pub fn data_ranges(&self, range: Range<u64>) -> Result<Vec<Range<u64>>> {
        Ok(Vec::from_iter(overlap(&range, &(0..self.length()?))))
    }

    /// Returns the CRC-32 of the bytes in `ranges`. Pages of zeros are left out, so that holes need
    /// not be read.
    pub fn checksum(&self, ranges: &[Range<u64>]) -> Result<u32> {
        let mut hasher = crc32fast::Hasher::new();
        let mut bytes = Vec::new();
        for range in ranges {
            // A file system with smaller blocks can have a hole that ends inside a page.
            let data = self.data_ranges(range.clone())?.into_iter();
            let data = merged(data.filter_map(|data| overlap(&complete_pages(&data), range)));
            for chunk in data.into_iter().flat_map(chunks) {
                bytes.resize((chunk.end - chunk.start) as usize, 0);
                self.read_at(chunk.start, &mut bytes)?;
                for (page, bytes) in pages(chunk.start, &bytes) {
                    if !is_zeros(bytes) {
                        hasher.update(&page.start.to_le_bytes());
                        hasher.update(bytes);
                    }
                }
            }
        }
        Ok(hasher.finalize())
    }
}

/// Returns as many zeros as `range` is long.
pub fn zeros(range: &Range<u64>) -> Vec<u8> {
    vec![0; (range.end - range.start) as usize]
}

/// Splits a range into parts that fit into memory.
pub fn chunks(range: Range<u64>) -> impl Iterator<Item = Range<u64>> {
    split_at_multiples(range, CHUNK)
}

/// Splits the bytes at `offset` at the page boundaries of their file.
pub fn pages(offset: u64, bytes: &[u8]) -> impl Iterator<Item = (Range<u64>, &[u8])> {
    let pages = split_at_multiples(offset..offset + bytes.len() as u64, PAGE);
    pages.map(move |page| (page.clone(), &bytes[relative_to(offset, &page)]))
}

fn split_at_multiples(range: Range<u64>, size: u64) -> impl Iterator<Item = Range<u64>> {
    let numbers = range.start / size..range.end.div_ceil(size);
    numbers.filter_map(move |number| overlap(&(number * size..(number + 1) * size), &range))
}

/// Extends a range to page boundaries.
pub fn complete_pages(range: &Range<u64>) -> Range<u64> {
    range.start / PAGE * PAGE..range.end.next_multiple_of(PAGE)
}

/// Returns the indexes of `range` in a buffer that was read at `offset`.
pub fn relative_to(offset: u64, range: &Range<u64>) -> Range<usize> {
    (range.start - offset) as usize..(range.end - offset) as usize
}

/// Returns the part that two ranges share, unless it is empty.
pub fn overlap(one: &Range<u64>, other: &Range<u64>) -> Option<Range<u64>> {
    let shared = one.start.max(other.start)..one.end.min(other.end);
    (!shared.is_empty()).then_some(shared)
}

/// Sorts ranges, and joins those that touch.
pub fn merged(ranges: impl IntoIterator<Item = Range<u64>>) -> Vec<Range<u64>> {
    let mut sorted: Vec<_> = ranges.into_iter().filter(|one| !one.is_empty()).collect();
    sorted.sort_by_key(|range| range.start);
    let mut joined: Vec<Range<u64>> = Vec::new();
    for range in sorted {
        match joined.last_mut() {
            Some(last) if range.start <= last.end => last.end = last.end.max(range.end),
            _ => joined.push(range),
        }
    }
    joined
}

/// Returns the parts of `range` outside `others`, which must be sorted.
pub fn without(range: &Range<u64>, others: &[Range<u64>]) -> Vec<Range<u64>> {
    let mut rest = Vec::new();
    let mut at = range.start;
    for other in others.iter().filter_map(|other| overlap(other, range)) {
        rest.push(at..other.start);
        at = other.end;
    }
    rest.push(at..range.end);
    rest.retain(|part| !part.is_empty());
    rest
}
