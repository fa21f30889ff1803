//! Holds bytes that arrive as a stream: the first few in memory, and the rest in a temporary file.

use super::spliced::FileSlice;
use super::{ReadAt, ReadError, ScratchFile, TEMP_FILE};
use crate::decode::num::u64_of;
use std::cell::{Cell, RefCell};
use std::io::{self, Cursor, SeekFrom};
use std::rc::Rc;

/// A small repair then works in a container that has no writable temporary folder.
const MEMORY_BYTES: u64 = 16 << 20;

/// A file that only grows.
#[derive(Default)]
pub struct Spool(Rc<SpoolFile>);

struct SpoolFile {
    storage: RefCell<Box<dyn ScratchFile>>,
    size: Cell<u64>,
}

impl Default for SpoolFile {
    fn default() -> Self {
        Self {
            storage: RefCell::new(Box::new(Cursor::new(Vec::new()))),
            size: Cell::new(0),
        }
    }
}

impl Spool {
    pub fn append(&self, bytes: &[u8]) -> Result<FileSlice, ReadError> {
        let start = self.0.size();
        self.0.append(bytes).map_err(spool_error)?;
        Ok(self.since(start))
    }

    /// Returns the same bytes as a slice that depends on no other file.
    pub fn keep(&self, slice: &FileSlice) -> Result<FileSlice, ReadError> {
        let own: Rc<dyn ReadAt> = self.0.clone();
        if slice.is_of(&own) || slice.is_zeros() {
            return Ok(slice.clone());
        }
        let start = own.size();
        for chunk in slice.chunks() {
            self.append(&chunk.read()?)?;
        }
        Ok(self.since(start))
    }

    /// Returns everything after the first `start` bytes.
    pub fn since(&self, start: u64) -> FileSlice {
        FileSlice::new(self.0.clone(), start..self.0.size())
    }
}

impl SpoolFile {
    fn append(&self, bytes: &[u8]) -> io::Result<()> {
        let mut storage = self.storage.borrow_mut();
        let (start, end) = (self.size(), self.size().saturating_add(u64_of(bytes.len())));
        if let Some(create) = TEMP_FILE.filter(|_| (start..end).contains(&MEMORY_BYTES)) {
            let mut file = create()?;
            storage.rewind()?;
            io::copy(&mut *storage, &mut file)?;
            *storage = file;
        }
        storage.seek(SeekFrom::Start(start))?;
        storage.write_all(bytes)?;
        self.size.set(end);
        Ok(())
    }
}

impl ReadAt for SpoolFile {
    fn size(&self) -> u64 {
        self.size.get()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let mut storage = self.storage.borrow_mut();
        storage.seek(SeekFrom::Start(offset)).map_err(spool_error)?;
        storage.read_exact(buf).map_err(spool_error)
    }
}

fn spool_error(error: io::Error) -> ReadError {
    let why = format!("{error}; set TMPDIR to a writable folder with room for the missing data");
    ReadError::of_file("a temporary file", why)
}
