//! A copy-on-write layer that records a broker's writes, truncations and deletions without
//! modifying the store below it.
//!
//! An overlay can be turned back into a store ([`Overlay::to_store`]), so edits, a recovery and a
//! second recovery can be chained.
//!
//! Memory use depends on the pages that are written, not on file sizes. A new 400 MB index file
//! costs only the pages that receive entries, and pages that are filled sequentially are
//! compressed. A clone shares all pages with its original, so a snapshot of each stage costs only
//! what changes afterwards.

use super::compressed_page::CompressedPage;
use super::stripes::{ScanTask, StripeResults, VerifiedRecordRange};
use super::written_page::{Page, RecentlyDecompressedPages};
use super::{DiskUsage, ReadAt, ReadError, ReadWindow, Store, StorePath, read_range};
use crate::decode::num::{distance, u64_of, usize_of};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;

/// The handle of a file in a copy-on-write view of a store. Input files are numbered first, in path
/// order, then the files that the broker creates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FileNo(usize);

#[derive(Clone)]
struct OverlayFile {
    path: StorePath,
    /// The size of the input file, or `None` for a file that the simulation created.
    size_before: Option<u64>,
    /// The content of all pages that have not been written: the input file, or its replacement from
    /// [`Overlay::replace_file_content`].
    base: Option<Rc<dyn ReadAt>>,
    /// The length of the part of `base` that is still visible. If the file was truncated and
    /// extended again, the bytes after this offset are zeros.
    base_end: u64,
    is_base_written: bool,
    size: u64,
    deleted: bool,
    /// True for a scratch file, which is not part of the store; see [`Overlay::add_scratch_file`].
    is_scratch: bool,
    pages: Vec<Option<Rc<Page>>>,
    /// The offset at which the last write ended.
    written_to: u64,
    decompressed: Rc<RecentlyDecompressedPages>,
}

/// The size of a copy-on-write page. Larger pages would copy more of a file for each small
/// edit. Smaller pages would need more reads when an index file's scattered hash slots are
/// written.
const PAGE: usize = 16 << 10;
const PAGE_U64: u64 = 16 << 10;

impl OverlayFile {
    fn new(path: StorePath, base: Option<Rc<dyn ReadAt>>, size: u64) -> Self {
        let size_before = base.as_ref().map(|base| base.size());
        Self {
            path,
            size_before,
            base,
            base_end: size_before.unwrap_or(0),
            is_base_written: false,
            size,
            deleted: false,
            is_scratch: false,
            pages: Vec::new(),
            written_to: 0,
            decompressed: Rc::default(),
        }
    }

    fn is_untouched(&self) -> bool {
        let untouched = |base: &Rc<dyn ReadAt>| base.size() == self.size;
        self.pages.iter().all(Option::is_none)
            && self.base_end == self.size
            && self.base.as_ref().is_some_and(untouched)
    }

    fn is_written_in(&self, bytes: Range<u64>) -> bool {
        let end = usize_of(bytes.end.div_ceil(PAGE_U64)).min(self.pages.len());
        let pages = self.pages.get(usize_of(bytes.start / PAGE_U64)..end);
        pages.is_some_and(|pages| pages.iter().any(Option::is_some))
    }

    fn set_size(&mut self, size: u64) {
        self.size = size;
        self.base_end = self.base_end.min(size);
        let pages = usize_of(size.div_ceil(PAGE_U64));
        self.pages.truncate(pages);
        let last = pages.min(self.pages.len()).saturating_sub(1);
        let len = usize_of(distance(u64_of(last).saturating_mul(PAGE_U64), size)).min(PAGE);
        if let Some(Some(page)) = self.pages.get_mut(last)
            && len < PAGE
            && (page.packed.is_some() || page.bytes.len() > len)
        {
            let kept = Page::new(page.bytes().get(..len).unwrap_or_default());
            *page = Rc::new(kept);
        }
    }

    /// Reads the underlying file and ignores the written pages. Bytes after its end are zeros, as
    /// when a file is mapped beyond its length.
    fn read_base(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        debug_assert!(
            self.base_end <= self.size,
            "truncation hides the rest of the base"
        );
        let from_base = usize_of(self.base_end.saturating_sub(offset)).min(buf.len());
        let (front, rest) = buf.split_at_mut(from_base);
        rest.fill(0);
        match &self.base {
            Some(base) if !front.is_empty() => base
                .read_exact_at(offset, front)
                .map_err(|error| error.in_file(self.path.as_str())),
            _ => Ok(()),
        }
    }

    /// Returns a page for writing. It is copied from the base on first use, and from a snapshot
    /// that shares it. It has at least `len` bytes, unless the page or the file ends first.
    fn page_mut(&mut self, index: usize, len: usize) -> Result<&mut Vec<u8>, ReadError> {
        if self.pages.len() <= index {
            self.pages.resize(index.saturating_add(1), None);
        }
        let start = u64_of(index).saturating_mul(PAGE_U64);
        if matches!(self.pages.get(index), Some(None)) {
            let mut bytes = vec![0; usize_of(self.base_end.saturating_sub(start)).min(PAGE)];
            self.read_base(start, &mut bytes)?;
            if let Some(slot) = self.pages.get_mut(index) {
                *slot = Some(Rc::new(Page::new(&bytes)));
            }
        }
        match self.pages.get_mut(index) {
            Some(Some(page)) => {
                let bytes = Rc::make_mut(page).bytes_mut();
                if bytes.len() < len {
                    let full_len = usize_of(self.size.saturating_sub(start)).min(PAGE);
                    let new_len = len.next_power_of_two().min(full_len);
                    bytes.reserve_exact(new_len.saturating_sub(bytes.len()));
                    bytes.resize(new_len, 0);
                }
                Ok(bytes)
            }
            _ => Err(past_end_error(&self.path, self.size, start, 1)),
        }
    }

    /// Writes bytes. The fast path is for a short write in the middle of a page that is already
    /// writable.
    #[inline(always)]
    fn write(&mut self, offset: u64, bytes: &[u8]) -> Result<(), ReadError> {
        if let skip @ 1.. = usize_of(offset % PAGE_U64)
            && let Some(Some(page)) = self.pages.get_mut(usize_of(offset / PAGE_U64))
            && let Some(page) = Rc::get_mut(page)
            && let Some(into) = page.bytes.get_mut(skip..skip.saturating_add(bytes.len()))
        {
            into.copy_from_slice(bytes);
            self.written_to = offset.saturating_add(u64_of(bytes.len()));
            return Ok(());
        }
        self.write_pages(offset, bytes)
    }

    fn write_pages(&mut self, offset: u64, bytes: &[u8]) -> Result<(), ReadError> {
        let mut at = offset;
        let mut rest = bytes;
        while !rest.is_empty() {
            let skip = usize_of(at % PAGE_U64);
            let len = rest.len().min(PAGE.saturating_sub(skip));
            let (now, later) = rest.split_at(len);
            let page_index = usize_of(at / PAGE_U64);
            if skip == 0 && at == self.written_to {
                self.compress_page(page_index.saturating_sub(1));
            }
            let page = self.page_mut(page_index, skip.saturating_add(len))?;
            debug_assert!(page.len() <= PAGE);
            match page.get_mut(skip..skip.saturating_add(len)) {
                Some(into) => into.copy_from_slice(now),
                None => return Err(past_end_error(&self.path, self.size, at, u64_of(len))),
            }
            at = at.saturating_add(u64_of(len));
            self.written_to = at;
            rest = later;
        }
        Ok(())
    }

    /// Compresses a page that sequential writes have filled, because it is unlikely to be written
    /// again.
    fn compress_page(&mut self, page_index: usize) {
        if let Some(Some(page)) = self.pages.get_mut(page_index)
            && page.bytes.len() == PAGE
            && let Some(packed) = CompressedPage::compress(&page.bytes)
        {
            *page = Rc::new(Page {
                bytes: Vec::new(),
                packed: Some(Box::new(packed)),
            });
        }
    }
}

#[cold]
fn past_end_error(path: &StorePath, size: u64, offset: u64, len: u64) -> ReadError {
    ReadError {
        file: path.as_str().to_owned(),
        offset,
        len,
        why: format!("the file ends at {size}"),
    }
}

impl ReadAt for OverlayFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn preferred_read_size(&self) -> usize {
        self.base
            .as_ref()
            .map_or(PAGE, |base| base.preferred_read_size())
    }

    /// Starts a parallel scan of the underlying file, and discards the results for ranges that the
    /// simulation has overwritten.
    fn start_parallel_scan(&self, mut task: ScanTask) -> Option<StripeResults> {
        if task.look.has_independent_records() {
            task.part.end = task.part.end.min(self.base_end);
        }
        let is_in_base = !task.part.is_empty() && task.part.end <= self.base_end;
        let base = self.base.as_ref().filter(|_| is_in_base)?;
        let file = self.clone();
        let from = task.part.start;
        let counts = move |run: &VerifiedRecordRange| {
            let [start, stop] = [run.start, run.stop].map(|at| at.saturating_add(from));
            run.is_empty() || !file.is_written_in(start..stop)
        };
        Some(Box::new(base.start_parallel_scan(task)?.filter(counts)))
    }

    fn base_file_if_unedited(&self, range: &Range<u64>) -> Option<&Rc<dyn ReadAt>> {
        let is_unchanged = range.end <= self.base_end && !self.is_written_in(range.clone());
        self.base.as_ref().filter(|_| is_unchanged)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let page = usize_of(offset / PAGE_U64);
        let written = self.pages.iter().skip(page).position(Option::is_some);
        let written = written.map(|more| {
            let start = u64_of(page.saturating_add(more)).saturating_mul(PAGE_U64);
            start.max(offset)
        });
        let base = self.base.as_ref().and_then(|base| base.data_from(offset));
        let base = base.filter(|at| *at < self.base_end);
        [written, base].into_iter().flatten().min()
    }

    /// Reads from the written pages where there are any, and from the underlying file elsewhere.
    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let end = offset.saturating_add(u64_of(buf.len()));
        if end > self.size {
            return Err(past_end_error(
                &self.path,
                self.size,
                offset,
                u64_of(buf.len()),
            ));
        }
        if !self.is_written_in(offset..end) {
            return self.read_base(offset, buf);
        }
        let mut position = offset;
        let mut unfilled = buf;
        while !unfilled.is_empty() {
            let offset_in_page = usize_of(position % PAGE_U64);
            let len = unfilled.len().min(PAGE.saturating_sub(offset_in_page));
            let (chunk, rest) = unfilled.split_at_mut(len);
            match self.pages.get(usize_of(position / PAGE_U64)) {
                Some(Some(page)) => self.decompressed.copy_from(page, offset_in_page, chunk),
                Some(None) | None => self.read_base(position, chunk)?,
            }
            position = position.saturating_add(u64_of(len));
            unfilled = rest;
        }
        Ok(())
    }
}

/// The bytes that were written at the start of a file. Other files can share its full pages.
pub struct WrittenPrefix {
    pub len: u64,
    full_pages: Vec<Option<Rc<Page>>>,
    rest: Vec<u8>,
}

/// A store together with the changes that were made to it.
#[derive(Clone)]
pub struct Overlay {
    name: String,
    files: Vec<OverlayFile>,
    /// Files that exist now, by path.
    present: BTreeMap<StorePath, FileNo>,
    dirs: BTreeSet<StorePath>,
    disk: Option<DiskUsage>,
    failed_reads: super::failed_reads::FailedReads,
    memo: super::memo::Memo,
    opening_settings: Rc<BTreeMap<String, String>>,
}

impl Overlay {
    /// Creates an overlay with no changes.
    pub fn over(store: &Store) -> Self {
        let unchanged_file = |(path, file): (&StorePath, &Rc<dyn ReadAt>)| {
            OverlayFile::new(path.clone(), Some(file.clone()), file.size())
        };
        let paths = store.files().map(|(path, _)| path.clone());
        Self {
            name: store.name().to_owned(),
            files: store.files().map(unchanged_file).collect(),
            present: paths.zip((0..).map(FileNo)).collect(),
            dirs: store.dirs.clone(),
            disk: store.disk(),
            failed_reads: store.failed_reads.clone(),
            memo: store.memo.clone(),
            opening_settings: store.opening_settings.clone(),
        }
    }

    fn add_file(&mut self, file: OverlayFile) -> FileNo {
        let no = FileNo(self.files.len());
        self.present.insert(file.path.clone(), no);
        self.files.push(file);
        no
    }

    /// Returns the handle of the file that currently has this path.
    pub fn find(&self, path: &StorePath) -> Option<FileNo> {
        self.present.get(path).copied()
    }

    /// Returns the current path of a file.
    pub fn path(&self, file: FileNo) -> StorePath {
        match self.files.get(file.0) {
            Some(file) => file.path.clone(),
            None => StorePath::new(""),
        }
    }

    /// Returns the current size of a file.
    pub fn size(&self, file: FileNo) -> u64 {
        self.files.get(file.0).map_or(0, |file| file.size)
    }

    /// Yields all files, including deleted ones, with the input files first.
    pub fn numbers(&self) -> impl Iterator<Item = FileNo> {
        let in_store = |(no, file): (usize, &OverlayFile)| (!file.is_scratch).then_some(FileNo(no));
        self.files.iter().enumerate().filter_map(in_store)
    }

    /// Returns the size of a file in the input, or `None` if the simulation created the file.
    pub fn size_before(&self, file: FileNo) -> Option<u64> {
        self.files.get(file.0)?.size_before
    }

    /// Yields the input files without the writes of the simulation, including deleted files.
    pub fn input_files(&self) -> impl Iterator<Item = (&StorePath, &Rc<dyn ReadAt>)> {
        let inputs = self.files.iter().filter(|file| file.size_before.is_some());
        inputs.filter_map(|file| Some((&file.path, file.base.as_ref()?)))
    }

    /// Returns true if anything was written to the file.
    pub fn is_written(&self, file: FileNo) -> bool {
        self.files
            .get(file.0)
            .is_some_and(|file| file.is_base_written || file.pages.iter().any(Option::is_some))
    }

    /// Returns true unless the file has been deleted.
    pub fn is_present(&self, file: FileNo) -> bool {
        self.files.get(file.0).is_some_and(|file| !file.deleted)
    }

    /// Returns a reader for the current content of a file.
    pub fn reader(&self, file: FileNo) -> &dyn ReadAt {
        match self.files.get(file.0) {
            Some(file) => file,
            None => &NO_FILE,
        }
    }

    /// Overwrites bytes of a file. It fails if they extend past the end of the file.
    #[inline]
    pub fn write(&mut self, file: FileNo, offset: u64, bytes: &[u8]) -> Result<(), ReadError> {
        match self.files.get_mut(file.0) {
            Some(file) => file.write(offset, bytes),
            None => Ok(()),
        }
    }

    /// Returns the first `len` bytes of a file, all of which must have been written.
    pub fn written_prefix(&self, file: FileNo, len: u64) -> Result<WrittenPrefix, ReadError> {
        let pages = self
            .files
            .get(file.0)
            .into_iter()
            .flat_map(|file| &file.pages);
        let full_pages = Vec::from_iter(pages.take(usize_of(len / PAGE_U64)).cloned());
        debug_assert!(full_pages.iter().all(Option::is_some));
        let rest_start = u64_of(full_pages.len()).saturating_mul(PAGE_U64);
        let rest = read_range(self.reader(file), rest_start..len)?;
        Ok(WrittenPrefix {
            len,
            full_pages,
            rest,
        })
    }

    /// Overwrites the start of a file, which must be at least as long as `prefix`.
    pub fn write_prefix(&mut self, file: FileNo, prefix: &WrittenPrefix) -> Result<(), ReadError> {
        let Some(file) = self.files.get_mut(file.0) else {
            return Ok(());
        };
        debug_assert!(prefix.len <= file.size);
        let replaced = prefix.full_pages.len().min(file.pages.len());
        file.pages
            .splice(..replaced, prefix.full_pages.iter().cloned());
        file.write(
            prefix.len.saturating_sub(u64_of(prefix.rest.len())),
            &prefix.rest,
        )
    }

    /// Returns true if the written pages alone show that the file at `path` is the same in both
    /// overlays. This reads and decompresses nothing.
    pub fn has_same_written_file(&self, other: &Self, path: &StorePath) -> bool {
        let files = [self, other].map(|disk| disk.files.get(disk.find(path)?.0));
        let [Some(left), Some(right)] = files else {
            return false;
        };
        let written_bytes = u64_of(left.pages.len()).saturating_mul(PAGE_U64);
        left.size == right.size
            && left.pages.len() == right.pages.len()
            && left.base_end.max(right.base_end) <= written_bytes
            && left
                .pages
                .iter()
                .zip(&right.pages)
                .all(|pages| match pages {
                    (Some(left), Some(right)) => left.is_known_to_equal(right),
                    _ => false,
                })
    }

    /// Replaces the entire content of a file. `bytes` can generate its data on demand, so content
    /// that is rarely read costs no memory.
    pub fn replace_file_content(&mut self, file: FileNo, bytes: Rc<dyn ReadAt>) {
        if let Some(file) = self.files.get_mut(file.0) {
            file.size = bytes.size();
            file.base_end = file.size;
            file.base = Some(bytes);
            file.is_base_written = true;
            file.pages.clear();
        }
    }

    /// Writes a few bytes, and returns the bytes that they replace. For an unknown handle it writes
    /// nothing and returns zeros.
    pub fn exchange<const N: usize>(
        &mut self,
        file: FileNo,
        offset: u64,
        bytes: [u8; N],
    ) -> Result<[u8; N], ReadError> {
        let mut previous = [0; N];
        let Some(file) = self.files.get_mut(file.0) else {
            return Ok(previous);
        };
        // A write that starts at `written_to` counts as sequential and may compress the previous
        // page. Move `written_to` first, because compressing would slow down scattered writes such
        // as index updates.
        file.written_to = offset.saturating_add(u64_of(N));
        let offset_in_page = usize_of(offset % PAGE_U64);
        let page = file.page_mut(usize_of(offset / PAGE_U64), PAGE)?;
        match page.get_mut(offset_in_page..offset_in_page.saturating_add(N)) {
            Some(current) => {
                previous.copy_from_slice(current);
                current.copy_from_slice(&bytes);
            }
            // The bytes cross a page boundary.
            None => {
                file.read_exact_at(offset, &mut previous)?;
                file.write(offset, &bytes)?;
            }
        }
        Ok(previous)
    }

    /// Creates a file filled with zeros. It gets a new handle even if a deleted file had the same
    /// path.
    pub fn create(&mut self, path: StorePath, size: u64) -> FileNo {
        self.add_file(OverlayFile::new(path, None, size))
    }

    /// Adds a scratch file that can be read and written, but is not part of the store:
    /// [`Overlay::to_store`] omits it.
    pub fn add_scratch_file(&mut self, path: StorePath, bytes: Rc<dyn ReadAt>) -> FileNo {
        let no = FileNo(self.files.len());
        let size = bytes.size();
        let mut file = OverlayFile::new(path, Some(bytes), size);
        file.is_scratch = true;
        self.files.push(file);
        no
    }

    /// Deletes a file. Its handle stays valid.
    pub fn delete(&mut self, file: FileNo) {
        if let Some(entry) = self.files.get_mut(file.0) {
            entry.deleted = true;
            if self.present.get(&entry.path) == Some(&file) {
                self.present.remove(&entry.path);
            }
        }
    }

    /// Deletes a file, or a folder with its contents.
    pub fn delete_all(&mut self, path: &StorePath) {
        let is_below = |other: &StorePath| other.below(path).is_some();
        // The paths below a folder are adjacent in sort order, and begin at "folder/".
        let below = self.present.range(path.join("")..);
        let below = below.map_while(|(other, file)| is_below(other).then_some(*file));
        for file in Vec::from_iter(below.chain(self.find(path))) {
            self.delete(file);
        }
        let dirs = self
            .dirs
            .range(path.join("")..)
            .take_while(|dir| is_below(dir));
        for dir in Vec::from_iter(dirs.chain([path]).cloned()) {
            self.dirs.remove(&dir);
        }
    }

    /// Extends a file with zeros to at least `size` bytes, as mapping it with that size does.
    pub fn extend(&mut self, file: FileNo, size: u64) {
        if size > self.size(file) {
            self.set_size(file, size);
        }
    }

    /// Truncates a file, or extends it with zeros.
    pub fn set_size(&mut self, file: FileNo, size: u64) {
        if let Some(file) = self.files.get_mut(file.0) {
            file.set_size(size);
        }
    }

    /// Renames a file, and deletes any file that already has the new path.
    pub fn rename(&mut self, file: FileNo, to: StorePath) {
        if let Some(there) = self.find(&to).filter(|there| *there != file) {
            self.delete(there);
        }
        if let Some(entry) = self.files.get_mut(file.0) {
            self.present.remove(&entry.path);
            entry.path = to.clone();
            self.present.insert(to, file);
        }
    }

    /// Creates a small file with the given content, and deletes any file that already has the path.
    pub fn replace(&mut self, path: &StorePath, bytes: &[u8]) -> Result<FileNo, ReadError> {
        if let Some(there) = self.find(path) {
            self.delete(there);
        }
        let file = self.create(path.clone(), u64_of(bytes.len()));
        self.write(file, 0, bytes)?;
        Ok(file)
    }

    /// Returns a snapshot of a file's current content, which later writes do not affect.
    pub fn shared(&self, file: FileNo) -> Rc<dyn ReadAt> {
        match self.files.get(file.0) {
            Some(file) => match &file.base {
                Some(base) if file.is_untouched() => base.clone(),
                _ => Rc::new(file.clone()),
            },
            None => Rc::new(Vec::new()),
        }
    }

    /// Yields the paths of the files that currently exist, in order.
    pub fn paths(&self) -> impl Iterator<Item = &StorePath> {
        self.present.keys()
    }

    /// Returns the names of the files that are currently directly in `dir`, in order.
    pub fn names_in(&self, dir: &StorePath) -> Vec<String> {
        let first = dir.join("");
        self.present
            .range(&first..)
            .map(|(path, _)| path.below(dir))
            .take_while(Option::is_some)
            .flatten()
            .filter(|rest| !rest.contains('/'))
            .map(str::to_owned)
            .collect()
    }

    /// Returns the store with all changes applied. Unchanged files are shared with the input.
    pub fn to_store(&self) -> Store {
        debug_assert!(
            self.present
                .iter()
                .all(|(path, no)| self.path(*no) == *path),
            "every file is listed under its current path"
        );
        let mut store = Store::new(&self.name);
        store.set_disk_usage(self.disk);
        store.failed_reads = self.failed_reads.clone();
        store.memo = self.memo.clone();
        store.opening_settings = self.opening_settings.clone();
        store.dirs = self.dirs.clone();
        let files = self.present.iter();
        store.extend(files.map(|(path, no)| (path.clone(), self.shared(*no))));
        store
    }
}

/// Keeps a read buffer for the most recently used file, for random reads that tend to stay in one
/// file.
#[derive(Default)]
pub struct LastUsedFileReadBuffer<'o>(Option<(FileNo, ReadWindow<'o>)>);

impl<'o> LastUsedFileReadBuffer<'o> {
    /// Returns the read buffer for `file`. A buffer for any other file is discarded.
    pub fn of(&mut self, disk: &'o Overlay, file: FileNo) -> &mut ReadWindow<'o> {
        self.0.take_if(|(last, _)| *last != file);
        let open = || (file, ReadWindow::for_point_reads(disk.reader(file)));
        &mut self.0.get_or_insert_with(open).1
    }
}

struct MissingFileReader;
static NO_FILE: MissingFileReader = MissingFileReader;

impl ReadAt for MissingFileReader {
    fn size(&self) -> u64 {
        0
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        if buf.is_empty() {
            return Ok(());
        }
        Err(ReadError {
            file: String::new(),
            offset,
            len: u64_of(buf.len()),
            why: "there is no such file".to_owned(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bytes(overlay: &Overlay, path: &str) -> Vec<u8> {
        let store = overlay.to_store();
        let file = store.get(&StorePath::new(path)).unwrap();
        let mut buf = vec![0; file.size() as usize];
        file.read_exact_at(0, &mut buf).unwrap();
        buf
    }

    #[test]
    fn writes_are_visible_in_the_overlay_but_not_in_the_store() {
        let mut store = Store::new("s");
        let before: Vec<u8> = (0..40_000u32).map(|i| i as u8).collect();
        store.insert(StorePath::new("q"), Rc::new(before.clone()));
        let mut overlay = Overlay::over(&store);
        let file = overlay.find(&StorePath::new("q")).unwrap();
        overlay.write(file, 16_380, b"across two pages").unwrap();
        let mut want = before.clone();
        want[16_380..16_396].copy_from_slice(b"across two pages");
        assert_eq!(bytes(&overlay, "q"), want);
        assert_eq!(bytes(&Overlay::over(&store), "q"), before);
        assert!(overlay.write(file, 39_999, b"too long").is_err());
    }

    #[test]
    fn parallel_scan_results_are_ignored_for_overwritten_ranges() {
        use crate::store::find::end_of_data;
        use crate::store::stripes::tests::ThreadedFile;
        let (bytes, block) = (vec![0; 26 << 20], 4000);
        let mut file = OverlayFile::new(
            StorePath::new("log"),
            Some(Rc::new(ThreadedFile { bytes, block })),
            26 << 20,
        );
        assert_eq!(end_of_data(&file, 0), Ok(0));
        file.write(5_000_000, b"new").unwrap();
        assert_eq!(end_of_data(&file, 0), Ok(5_000_003));
    }

    #[test]
    fn compressed_pages_can_be_read_and_overwritten() {
        let mut overlay = Overlay::over(&Store::new("s"));
        let file = overlay.create(StorePath::new("queue"), 100_000);
        let mut want = vec![0; 100_000];
        for (at, unit) in (0..).zip(want[..80_000].as_chunks_mut::<20>().0) {
            unit[7] = at as u8;
            unit[15] = 3;
            overlay.write(file, at * 20, unit).unwrap();
        }
        assert!(overlay.files[0].pages[0].as_ref().unwrap().packed.is_some());
        assert_eq!(bytes(&overlay, "queue"), want);
        let before = overlay.clone();
        overlay.write(file, 16_380, b"across two").unwrap();
        overlay.set_size(file, 40_000);
        assert_eq!(bytes(&before, "queue"), want);
        want[16_380..16_390].copy_from_slice(b"across two");
        assert_eq!(bytes(&overlay, "queue"), want[..40_000]);
    }

    #[test]
    fn a_page_stores_no_trailing_zeros_and_reads_like_a_full_one() {
        let mut random = fastrand::Rng::with_seed(1);
        let mut overlay = Overlay::over(&Store::new("s"));
        let file = overlay.create(StorePath::new("index"), 50_000);
        overlay.write(file, 0, &[7; 8]).unwrap();
        assert_eq!(overlay.files[0].pages[0].as_ref().unwrap().bytes.len(), 8);
        let mut want = vec![7; 8];
        for _ in 0..500 {
            want.resize(random.usize(100..50_000), 0);
            overlay.set_size(file, want.len() as u64);
            let start = random.usize(..want.len());
            let end = random.usize(start..=want.len());
            want[start..end].fill(random.u8(..3));
            overlay
                .write(file, start as u64, &want[start..end])
                .unwrap();
            assert!(bytes(&overlay, "index") == want);
        }
    }

    #[test]
    fn a_snapshot_is_not_affected_by_later_writes() {
        let mut overlay = Overlay::over(&Store::new("s"));
        let file = overlay.create(StorePath::new("new"), 10);
        overlay.write(file, 0, b"load").unwrap();
        let after_load = overlay.clone();
        overlay.write(file, 0, b"rept").unwrap();
        assert_eq!(bytes(&after_load, "new"), b"load\0\0\0\0\0\0");
        overlay.delete(file);
        assert!(overlay.find(&StorePath::new("new")).is_none());
        assert!(after_load.find(&StorePath::new("new")).is_some());
    }

    #[test]
    fn truncated_bytes_are_zeros_after_the_file_is_extended() {
        let mut store = Store::new("s");
        store.insert(StorePath::new("d/a"), Rc::new(vec![7u8; 40_000]));
        let mut overlay = Overlay::over(&store);
        let file = overlay.find(&StorePath::new("d/a")).unwrap();
        overlay.write(file, 16_000, &[8; 1000]).unwrap();
        overlay.set_size(file, 16_100);
        overlay.set_size(file, 40_000);
        let mut want = vec![7u8; 16_000];
        want.extend_from_slice(&[8; 100]);
        want.resize(40_000, 0);
        assert_eq!(bytes(&overlay, "d/a"), want);
        overlay.rename(file, StorePath::new("d/a.deleted"));
        assert_eq!(overlay.names_in(&StorePath::new("d")), ["a.deleted"]);
        assert_eq!(bytes(&overlay, "d/a.deleted"), want);
    }

    #[test]
    fn a_file_mapped_longer_than_it_is_ends_in_zeros() {
        let mut store = Store::new("s");
        store.insert(StorePath::new("checkpoint"), Rc::new(vec![1u8; 8]));
        let mut overlay = Overlay::over(&store);
        let file = overlay.find(&StorePath::new("checkpoint")).unwrap();
        overlay.extend(file, 16);
        assert_eq!(
            bytes(&overlay, "checkpoint"),
            [1, 1, 1, 1, 1, 1, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0]
        );
    }
}
