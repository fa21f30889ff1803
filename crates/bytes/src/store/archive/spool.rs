//! Turns a forward-only stream into a file with random access.
//!
//! The stream is kept in pages. A page of zeros takes no space, and the others are compressed with
//! lz4, which decodes about as fast as a disk reads. Pages beyond the memory limit go to a
//! temporary file, where the host has one.

use super::{ArchiveError, Limits, past_end_error, read_by_blocks};
use crate::decode::num::{u64_of, usize_of};
use crate::store::find::is_zeros;
use crate::store::{ReadAt, ReadError, ScratchFile, TempFileFactory};
use std::borrow::Cow;
use std::cell::{Cell, RefCell, RefMut};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::rc::Rc;

const PAGE: usize = 64 << 10;
/// The maximum memory for buffered decompressed data. Further data goes to a temporary file, if the
/// platform has one.
const MEMORY_BEFORE_SPILL: u64 = 128 << 20;

/// Holds the decompressed data of all streams of one archive, in 64 KiB pages in memory or in a
/// temporary file.
pub(super) struct PageStorage {
    limits: Limits,
    temp_file: Option<TempFileFactory>,
    spill: RefCell<Option<Box<dyn ScratchFile>>>,
    in_memory: Cell<u64>,
    unpacked: Cell<u64>,
}

enum Page {
    Zeros,
    InMemory(Box<[u8]>),
    Spilled { offset: u64, len: usize },
}

impl PageStorage {
    /// Creates empty storage. `limits.unpacked` limits the decompressed size of all streams
    /// together.
    pub fn new(limits: Limits, temp_file: Option<TempFileFactory>) -> Rc<Self> {
        Rc::new(Self {
            limits,
            temp_file,
            spill: RefCell::default(),
            in_memory: Cell::new(0),
            unpacked: Cell::new(0),
        })
    }

    /// Returns true if pages can be moved to a temporary file.
    pub(crate) fn can_spill(&self) -> bool {
        self.temp_file.is_some()
    }

    /// Fails if `bytes` more decompressed bytes would exceed the limit. Data with a declared size
    /// can thus be refused before decompression.
    pub(crate) fn check_decompressed_size_limit(&self, bytes: u64) -> Result<(), ArchiveError> {
        let limit = self.limits.unpacked;
        if self.unpacked.get().saturating_add(bytes) > limit {
            Err(ArchiveError::TooLarge { limit })
        } else {
            Ok(())
        }
    }

    fn store_page(&self, page: &[u8]) -> Result<Page, ArchiveError> {
        let len = u64_of(page.len());
        self.check_decompressed_size_limit(len)?;
        self.unpacked.update(|sum| sum.saturating_add(len));
        if is_zeros(page) {
            return Ok(Page::Zeros);
        }
        let packed = lz4_flex::block::compress(page);
        let in_memory = self.in_memory.get().saturating_add(u64_of(packed.len()));
        let limit = self.limits.held;
        match self.temp_file {
            Some(create) if in_memory > limit.min(MEMORY_BEFORE_SPILL) => {
                let spilled = self.spill(create, &packed);
                Ok(spilled.map_err(|error| temp_file_error(&error))?)
            }
            None if in_memory > limit => Err(ArchiveError::TooMuchToHold { limit }),
            _ => {
                self.in_memory.set(in_memory);
                Ok(Page::InMemory(packed.into()))
            }
        }
    }

    fn spill(&self, create: TempFileFactory, packed: &[u8]) -> io::Result<Page> {
        let mut spill = self.spill.borrow_mut();
        let file = match &mut *spill {
            Some(file) => file,
            none => none.insert(create()?),
        };
        let offset = file.seek(SeekFrom::End(0))?;
        let len = packed.len();
        file.write_all(packed)?;
        Ok(Page::Spilled { offset, len })
    }

    fn load_page(&self, page: &Page) -> io::Result<Vec<u8>> {
        let packed: Cow<'_, [u8]> = match page {
            Page::Zeros => return Ok(vec![0; PAGE]),
            Page::InMemory(packed) => (&**packed).into(),
            Page::Spilled { offset, len } => {
                let mut spill = self.spill.borrow_mut();
                let file = spill.as_mut().ok_or(io::ErrorKind::NotFound)?;
                let mut packed = vec![0; *len];
                file.seek(SeekFrom::Start(*offset))?;
                file.read_exact(&mut packed)?;
                packed.into()
            }
        };
        lz4_flex::block::decompress(&packed, PAGE).map_err(io::Error::other)
    }
}

fn temp_file_error(error: &io::Error) -> ReadError {
    ReadError::at(
        0,
        0,
        format!(
            "its temporary file failed ({error}); set TMPDIR to a directory with more free space"
        ),
    )
}

/// The buffered content of a forward-only stream, which can then be read at any offset.
pub(super) struct RandomAccessStreamBuffer {
    storage: Rc<PageStorage>,
    pages: Vec<Page>,
    /// The bytes after the last full page.
    rest: Vec<u8>,
    /// The page that was read last, with its number.
    last_page: RefCell<Option<(usize, Vec<u8>)>>,
}

impl RandomAccessStreamBuffer {
    /// Creates an empty stream buffer that keeps its pages in `storage`.
    pub fn new(storage: Rc<PageStorage>) -> Self {
        Self {
            storage,
            pages: Vec::new(),
            rest: Vec::new(),
            last_page: RefCell::default(),
        }
    }

    /// Appends a stream up to its end, and calls `on_page` after each page. The inner `Result`
    /// holds a read error of the stream; the bytes read before that error are kept.
    pub fn append<R: Read>(
        &mut self,
        stream: &mut R,
        on_page: &mut dyn FnMut(&mut R, &[u8]),
    ) -> Result<io::Result<()>, ArchiveError> {
        loop {
            let before = self.rest.len();
            let remaining = u64_of(PAGE.saturating_sub(before));
            let read = stream.by_ref().take(remaining).read_to_end(&mut self.rest);
            on_page(stream, self.rest.get(before..).unwrap_or_default());
            let is_full = self.rest.len() == PAGE;
            if is_full {
                self.pages.push(self.storage.store_page(&self.rest)?);
                self.rest.clear();
            }
            if read.is_err() || !is_full {
                return Ok(read.map(drop));
            }
        }
    }

    /// Returns the bytes of `page`, which is at `index`. They are kept for the next read.
    fn decompressed_page(&self, index: usize, page: &Page) -> Result<RefMut<'_, [u8]>, ReadError> {
        let mut last_page = self.last_page.borrow_mut();
        if last_page.as_ref().is_none_or(|(last, _)| *last != index) {
            let bytes = self
                .storage
                .load_page(page)
                .map_err(|error| temp_file_error(&error))?;
            *last_page = Some((index, bytes));
        }
        Ok(RefMut::map(last_page, |last_page| {
            let (_, bytes) = last_page.get_or_insert_default();
            bytes.as_mut_slice()
        }))
    }
}

impl ReadAt for RandomAccessStreamBuffer {
    fn size(&self) -> u64 {
        let full = u64_of(self.pages.len()).saturating_mul(u64_of(PAGE));
        full.saturating_add(u64_of(self.rest.len()))
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let here = usize_of(offset.checked_div(u64_of(PAGE)).unwrap_or(0));
        let later = self.pages.get(here..).unwrap_or_default().iter();
        let next =
            here.saturating_add(later.take_while(|page| matches!(page, Page::Zeros)).count());
        let start = u64_of(next).saturating_mul(u64_of(PAGE)).max(offset);
        (start < self.size()).then_some(start)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let len = buf.len();
        let past_end = || past_end_error(offset, len, self.size());
        if offset.saturating_add(u64_of(len)) > self.size() {
            return Err(past_end());
        }
        read_by_blocks(offset, buf, u64_of(PAGE), |index, start, output| {
            let range = start..start.saturating_add(output.len());
            match self.pages.get(index) {
                Some(Page::Zeros) => output.fill(0),
                Some(page) => {
                    let bytes = self.decompressed_page(index, page)?;
                    output.copy_from_slice(bytes.get(range).ok_or_else(past_end)?);
                }
                None => output.copy_from_slice(self.rest.get(range).ok_or_else(past_end)?),
            }
            Ok(())
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_beyond_the_memory_limit_go_to_a_temporary_file() {
        let byte = |at: usize| {
            if at / 200_000 == 1 {
                0
            } else {
                (at * at / 7) as u8
            }
        };
        let bytes: Vec<u8> = (0..1_000_000).map(byte).collect();
        let limits = Limits {
            held: 1000,
            ..Limits::default()
        };
        let spool = |temp_file| {
            let mut spool = RandomAccessStreamBuffer::new(PageStorage::new(limits, temp_file));
            let appended = spool.append(&mut bytes.as_slice(), &mut |_, _| {});
            appended.map(|read| read.map(|()| spool).unwrap())
        };
        assert_eq!(
            spool(None).err(),
            Some(ArchiveError::TooMuchToHold { limit: 1000 })
        );
        let spool = spool(Some(crate::store::disk::temp_file)).unwrap();
        assert!(spool.storage.in_memory.get() <= 1000);
        assert_eq!(spool.data_from(262_144), Some(393_216));
        for from in [999_000, 0, 65_000, 390_000] {
            let mut read = vec![1; (bytes.len() - from).min(300_000)];
            spool.read_exact_at(from as u64, &mut read).unwrap();
            assert!(read == bytes[from..from + read.len()], "at {from}");
        }
    }
}
