//! The trait for positioned reads, which hides whether a file is in memory, on disk or a `Blob` in
//! a browser.

use super::memo::FileMemo;
use super::stripes::{ScanTask, StripeResults};
use crate::decode::num::{u64_of, usize_of};
use serde::{Deserialize, Serialize};
use std::ffi::OsStr;
use std::fmt;
use std::ops::Range;
use std::rc::Rc;

/// Positioned reads of a file whose size is known. Synchronous on every host: in a browser the
/// library runs in a worker.
pub trait ReadAt {
    /// Returns the size of the file in bytes.
    fn size(&self) -> u64;

    /// Returns the preferred size of a sequential read. The default fits the CPU cache, and hosts
    /// with expensive calls return more.
    fn preferred_read_size(&self) -> usize {
        256 << 10
    }

    /// Starts a parallel scan of a range, and returns its results. Returns `None` if the host has
    /// no workers that are worth starting.
    fn start_parallel_scan(&self, _task: ScanTask) -> Option<StripeResults> {
        None
    }

    /// Returns what the cache remembers about the unedited file, unless an edit touches `range`.
    fn memo(&self, range: &Range<u64>) -> Option<&FileMemo> {
        self.base_file_if_unedited(range)?.memo(range)
    }

    /// Returns the first offset at or after `offset` that may contain data, so that holes need not
    /// be read. Returns `None` if only zeros remain.
    fn data_from(&self, offset: u64) -> Option<u64> {
        (offset < self.size()).then_some(offset)
    }

    /// Returns how many contiguous bytes are available at an offset. The default is unlimited; a
    /// partially saved file returns less.
    fn at_hand(&self, _offset: u64) -> u64 {
        u64::MAX
    }

    /// Returns the modification time in Unix milliseconds, if the host reports it.
    fn modified(&self) -> Option<i64> {
        None
    }

    /// Returns true if another process currently holds a lock on the file. Only a file on a local
    /// disk can report that.
    fn is_locked(&self) -> bool {
        false
    }

    /// Returns the file's path on this host, or `None` if it is not a file on a local disk.
    fn host_path(&self) -> Option<&OsStr> {
        None
    }

    /// For an edited copy of a file, returns the file below it if no edit touches `range`.
    fn base_file_if_unedited(&self, _range: &Range<u64>) -> Option<&Rc<dyn ReadAt>> {
        None
    }

    /// Announces that saving memory matters more than fast repeated reads. A cache then keeps
    /// little data for all files of the same store.
    fn conserve_memory(&self) {}

    /// Announces that only one recovery will read the store. A cache then discards the scan results
    /// that exceed its memory, until a range is scanned for the second time.
    fn expect_single_recovery(&self) {}

    /// Fills `buf` with the bytes at `offset`.
    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError>;
}

/// A failure to read input bytes. Corrupt content is not a `ReadError`; it is reported in the
/// analysis results.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadError {
    /// The path of the file, or an empty string if the reader does not know it.
    pub file: String,
    pub offset: u64,
    pub len: u64,
    /// The error message, usually from the operating system or the browser.
    pub why: String,
}

/// The text in `why` that identifies an unsupported operation. [`ReadError`] has only public
/// fields, so adding a field for the kind of error would break the API.
const UNSUPPORTED: &str = " is not supported for ";

impl ReadError {
    /// Returns the error of a read from a file whose name the reader does not know.
    pub(crate) fn at(offset: u64, len: usize, why: impl Into<String>) -> Self {
        Self {
            file: String::new(),
            offset,
            len: u64_of(len),
            why: why.into(),
        }
    }

    /// Returns an error that concerns an entire file.
    pub fn of_file(file: impl fmt::Display, why: impl Into<String>) -> Self {
        Self::at(0, 0, why).in_file(&file.to_string())
    }

    /// Returns the error for an operation that storescope does not implement for this broker.
    /// Callers use it instead of an empty result, which would wrongly suggest that nothing was
    /// found.
    pub fn unsupported(broker: &str, operation: &str) -> Self {
        Self::of_file(".", format!("{operation}{UNSUPPORTED}{broker}"))
    }

    /// Returns true if the broker does not support the operation, and false if a file could not be
    /// read.
    pub fn is_unsupported(&self) -> bool {
        self.file == "." && self.why.contains(UNSUPPORTED)
    }

    /// Sets the file name, unless the error already has one.
    pub fn in_file(mut self, file: &str) -> Self {
        if self.file.is_empty() {
            file.clone_into(&mut self.file);
        }
        self
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_unsupported() {
            return f.write_str(&self.why);
        }
        if self.len == 0 {
            return write!(f, "{} could not be read: {}", self.file, self.why);
        }
        write!(
            f,
            "{}: {} bytes at offset {} could not be read: {}",
            self.file, self.len, self.offset, self.why
        )
    }
}

impl std::error::Error for ReadError {}

/// A file in memory with a modification time.
pub struct MemoryFileWithMtime {
    pub bytes: Vec<u8>,
    pub modified: i64,
}

impl ReadAt for MemoryFileWithMtime {
    fn size(&self) -> u64 {
        self.bytes.size()
    }

    fn modified(&self) -> Option<i64> {
        Some(self.modified)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.bytes.read_exact_at(offset, buf)
    }
}

impl ReadAt for Rc<dyn ReadAt> {
    fn size(&self) -> u64 {
        (**self).size()
    }

    fn preferred_read_size(&self) -> usize {
        (**self).preferred_read_size()
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        (**self).start_parallel_scan(task)
    }

    fn memo(&self, range: &Range<u64>) -> Option<&FileMemo> {
        (**self).memo(range)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        (**self).data_from(offset)
    }

    fn at_hand(&self, offset: u64) -> u64 {
        (**self).at_hand(offset)
    }

    fn modified(&self) -> Option<i64> {
        (**self).modified()
    }

    fn is_locked(&self) -> bool {
        (**self).is_locked()
    }

    fn host_path(&self) -> Option<&OsStr> {
        (**self).host_path()
    }

    fn base_file_if_unedited(&self, range: &Range<u64>) -> Option<&Rc<dyn ReadAt>> {
        (**self).base_file_if_unedited(range)
    }

    fn conserve_memory(&self) {
        (**self).conserve_memory();
    }

    fn expect_single_recovery(&self) {
        (**self).expect_single_recovery();
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        (**self).read_exact_at(offset, buf)
    }
}

impl ReadAt for Vec<u8> {
    fn size(&self) -> u64 {
        u64_of(self.len())
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let start = usize_of(offset);
        let found = start
            .checked_add(buf.len())
            .and_then(|end| self.get(start..end));
        match found {
            Some(bytes) => {
                buf.copy_from_slice(bytes);
                Ok(())
            }
            None => Err(ReadError::at(
                offset,
                buf.len(),
                format!("the file ends at {}", self.len()),
            )),
        }
    }
}

/// Reads `len` bytes at `offset`, or fewer if the file ends first.
pub fn read_at_most(file: &dyn ReadAt, offset: u64, len: u64) -> Result<Vec<u8>, ReadError> {
    read_range(file, offset..file.size().min(offset.saturating_add(len)))
}

/// Reads a range of a file into a new buffer.
pub fn read_range(file: &dyn ReadAt, range: Range<u64>) -> Result<Vec<u8>, ReadError> {
    let mut bytes = vec![0; crate::decode::num::usize_of(range.end.saturating_sub(range.start))];
    file.read_exact_at(range.start, &mut bytes).map(|()| bytes)
}
