//! Archive entries that are stored uncompressed, as one range of the archive or as several ranges
//! with holes between them.

use super::past_end_error;
use crate::decode::num::{u64_of, usize_of};
use crate::store::stripes::{ScanTask, StripeResults};
use crate::store::{ReadAt, ReadError, ReadWindow};
use std::rc::Rc;

/// A byte range of another file.
pub(super) struct FileSlice {
    pub source: Rc<dyn ReadAt>,
    pub start: u64,
    pub size: u64,
}

impl FileSlice {
    /// Computes the CRC-32 of the range.
    pub fn crc(&self) -> Result<u32, ReadError> {
        let mut crc = crc32fast::Hasher::new();
        let mut window = ReadWindow::scan(self);
        let mut at = 0;
        while at < self.size {
            let bytes = window.bytes_at(at, 1)?;
            crc.update(bytes);
            at = at.saturating_add(u64_of(bytes.len()));
        }
        Ok(crc.finalize())
    }
}

impl ReadAt for FileSlice {
    fn size(&self) -> u64 {
        self.size
    }

    fn preferred_read_size(&self) -> usize {
        self.source.preferred_read_size()
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let in_whole = |at| self.start.saturating_add(at);
        let part = in_whole(task.part.start)..in_whole(task.part.end);
        self.source.start_parallel_scan(ScanTask { part, ..task })
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let next = self.source.data_from(self.start.saturating_add(offset))?;
        let next = next.saturating_sub(self.start);
        (next < self.size).then_some(next)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let end = offset.saturating_add(u64_of(buf.len()));
        if end > self.size {
            return Err(past_end_error(offset, buf.len(), self.size));
        }
        self.source
            .read_exact_at(self.start.saturating_add(offset), buf)
    }
}

/// An archive entry with its modification time, which the broker's retention uses to decide whether
/// to delete the file.
struct TimestampedFile {
    body: Rc<dyn ReadAt>,
    modified_ms: i64,
}

/// Adds a modification time in Unix seconds. Times up to 1980 are ignored, because reproducible
/// archives use them as placeholders.
pub(super) fn with_modified_time(body: Rc<dyn ReadAt>, seconds: Option<i64>) -> Rc<dyn ReadAt> {
    const YEAR_1981: i64 = 347_155_200;
    match seconds.filter(|seconds| *seconds >= YEAR_1981) {
        Some(seconds) => Rc::new(TimestampedFile {
            body,
            modified_ms: seconds.saturating_mul(1000),
        }),
        None => body,
    }
}

impl ReadAt for TimestampedFile {
    fn size(&self) -> u64 {
        self.body.size()
    }

    fn preferred_read_size(&self) -> usize {
        self.body.preferred_read_size()
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        self.body.start_parallel_scan(task)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        self.body.data_from(offset)
    }

    fn modified(&self) -> Option<i64> {
        Some(self.modified_ms)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.body.read_exact_at(offset, buf)
    }
}

/// A file that exists, but for which every read fails.
pub(super) struct UnreadableFile {
    pub size: u64,
    pub why: String,
}

impl ReadAt for UnreadableFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        if buf.is_empty() {
            return Ok(());
        }
        Err(ReadError::at(offset, buf.len(), self.why.clone()))
    }
}

/// A sparse file, whose holes are not stored in the archive.
pub(super) struct SparseFile {
    pub source: Rc<dyn ReadAt>,
    /// The stored extents, in order and without overlap.
    pub extents: Vec<SparseExtent>,
    pub size: u64,
}

/// A range of a sparse file whose bytes are stored in the archive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SparseExtent {
    pub file_offset: u64,
    pub archive_offset: u64,
    pub len: u64,
}

impl SparseFile {
    /// Returns the index of the first extent that ends after `offset`.
    fn extent_index_at(&self, offset: u64) -> usize {
        self.extents
            .partition_point(|extent| extent.file_offset.saturating_add(extent.len) <= offset)
    }
}

impl ReadAt for SparseFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn preferred_read_size(&self) -> usize {
        self.source.preferred_read_size()
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let next = self.extents.get(self.extent_index_at(offset))?;
        Some(next.file_offset.max(offset))
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let end = offset.saturating_add(u64_of(buf.len()));
        if end > self.size {
            return Err(past_end_error(offset, buf.len(), self.size));
        }
        buf.fill(0);
        for extent in self.extents.iter().skip(self.extent_index_at(offset)) {
            if extent.file_offset >= end {
                break;
            }
            let start = extent.file_offset.max(offset);
            let stop = extent.file_offset.saturating_add(extent.len).min(end);
            let range =
                usize_of(start.saturating_sub(offset))..usize_of(stop.saturating_sub(offset));
            if let Some(into) = buf.get_mut(range) {
                let from = extent
                    .archive_offset
                    .saturating_add(start.saturating_sub(extent.file_offset));
                self.source.read_exact_at(from, into)?;
            }
        }
        Ok(())
    }
}
