//! Adapts a [`ReadAt`] to the traits that the archive crates need: `Read` and `rawzip::ReaderAt`.

use crate::decode::num::{u64_of, usize_of};
use crate::store::{ReadAt, ReadError};
use std::cell::{Ref, RefCell};
use std::io::{self, Read};
use std::rc::Rc;

/// A reader that buffers one block, because a read in a browser costs about the same whatever its
/// length.
pub(super) struct BufferedReader {
    file: Rc<dyn ReadAt>,
    offset: u64,
    buffer: RefCell<(u64, Vec<u8>)>,
    /// The last read error. The decompression and zip crates do not preserve a `ReadError`, so
    /// callers retrieve it from this field.
    pub failed: Rc<RefCell<Option<ReadError>>>,
}

const BLOCK: usize = 256 << 10;

impl BufferedReader {
    /// Creates a reader at the start of `file`.
    pub fn new(file: Rc<dyn ReadAt>) -> Self {
        Self {
            file,
            offset: 0,
            buffer: RefCell::new((0, Vec::new())),
            failed: Rc::default(),
        }
    }

    /// Returns the offset of the buffered block, as a measure of progress.
    pub(crate) fn buffer_offset(&self) -> u64 {
        self.buffer.borrow().0
    }

    /// Returns the offset of the next sequential read.
    pub fn offset(&self) -> u64 {
        self.offset
    }

    /// Moves the next sequential read to `offset`, which may be past the end of the file.
    pub(crate) fn set_offset(&mut self, offset: u64) {
        self.offset = offset;
    }

    /// Returns the bytes at `offset`: at least `want` of them, unless the file ends first.
    pub(crate) fn bytes_from(&self, offset: u64, want: usize) -> Result<Ref<'_, [u8]>, ReadError> {
        let left = usize_of(self.file.size().saturating_sub(offset));
        let stop = offset.saturating_add(u64_of(want.min(left)));
        let is_buffered = {
            let (start, bytes) = &*self.buffer.borrow();
            offset >= *start && stop <= start.saturating_add(u64_of(bytes.len()))
        };
        if !is_buffered {
            let read = super::read_up_to(&*self.file, offset, BLOCK.max(want))?;
            *self.buffer.borrow_mut() = (offset, read);
        }
        Ok(Ref::map(self.buffer.borrow(), |(start, bytes)| {
            let skip = usize_of(offset.saturating_sub(*start));
            bytes.get(skip..).unwrap_or(&[])
        }))
    }

    fn read_from(&self, offset: u64, buf: &mut [u8]) -> io::Result<usize> {
        let found = self.bytes_from(offset, 1).map_err(|error| {
            let io_error = io::Error::other(error.to_string());
            *self.failed.borrow_mut() = Some(error);
            io_error
        })?;
        let len = found.len().min(buf.len());
        if let (Some(into), Some(found)) = (buf.get_mut(..len), found.get(..len)) {
            into.copy_from_slice(found);
        }
        Ok(len)
    }
}

impl Read for BufferedReader {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let read = self.read_from(self.offset, buf)?;
        self.offset = self.offset.saturating_add(u64_of(read));
        Ok(read)
    }
}

impl rawzip::ReaderAt for BufferedReader {
    fn read_at(&self, buf: &mut [u8], offset: u64) -> io::Result<usize> {
        self.read_from(offset, buf)
    }
}
