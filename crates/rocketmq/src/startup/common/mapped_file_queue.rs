//! `MappedFileQueue`: a sequence of equally sized files named by their start offsets. It underlies
//! the commit log and each consume queue.
//!
//! Offsets are mapped to files by file name, as in the broker, so a missing or misnamed file has
//! the same effects here.

use storescope_bytes::decode::num::{java_div, java_int, java_rem};
use storescope_bytes::store::overlay::FileNo;

/// The value of [`MappedFile::diagram_index`] for a file that is not shown in the diagram of the
/// store.
pub const OFF_MAP: usize = usize::MAX;

/// One file of a sequence, with its write and flush positions (`MappedFile`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MappedFile {
    pub file: FileNo,
    /// The file's index among the files in the diagram of the store, or [`OFF_MAP`] if it is not
    /// shown.
    pub diagram_index: usize,
    pub name: String,
    /// `fileFromOffset`: the start offset, parsed from the file name.
    pub from: i64,
    pub wrote: i32,
    pub flushed: i32,
    /// True if this file was created as the first file of an empty queue. The broker pads the front
    /// of that file with blank entries, up to the first message's queue offset.
    pub first_in_queue: bool,
}

impl MappedFile {
    /// Describes a file to which nothing has been written yet.
    pub(crate) fn empty(file: FileNo, diagram_index: usize, name: String, from: i64) -> Self {
        Self {
            file,
            diagram_index,
            name,
            from,
            wrote: 0,
            flushed: 0,
            first_in_queue: false,
        }
    }

    fn end(&self, size: i32) -> i64 {
        self.from.wrapping_add(i64::from(size))
    }

    fn set_write_and_flush_position(&mut self, position: i32) {
        self.wrote = position;
        self.flushed = position;
    }
}

/// A change of a file's write position. `at` is the index of the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WritePositionChange {
    pub at: usize,
    pub from: i32,
    pub to: i32,
}

/// A sequence of equally sized files that together form one offset space.
#[derive(Clone, Debug, Default)]
pub struct MappedFileQueue {
    pub files: Vec<MappedFile>,
    pub file_size: i32,
    pub flushed_where: i64,
}

impl MappedFileQueue {
    /// Creates an empty sequence of files of the given size.
    pub fn new(file_size: i32) -> Self {
        Self {
            file_size,
            ..Self::default()
        }
    }

    /// Adds a file that exists on disk. As in the broker's `load`, its write position starts at the
    /// end of the file.
    pub fn add_loaded(&mut self, file: FileNo, diagram_index: usize, name: &str, from: i64) {
        self.files.push(MappedFile {
            file,
            diagram_index,
            name: name.to_owned(),
            from,
            wrote: self.file_size,
            flushed: self.file_size,
            first_in_queue: false,
        });
    }

    /// Returns the position of an offset within its file. The broker uses the remainder by the file
    /// size, regardless of the file's name.
    pub fn position_of(&self, offset: i64) -> i32 {
        java_int(java_rem(offset, i64::from(self.file_size)))
    }

    /// Truncates each file that contains `offset` by moving its write position back to that offset,
    /// and returns the changes (first half of `truncateDirtyFiles`).
    pub fn rewind_write_position_to(&mut self, offset: i64) -> Vec<WritePositionChange> {
        let size = self.file_size;
        let position = self.position_of(offset);
        let mut moved = Vec::new();
        for (at, file) in self.files.iter_mut().enumerate() {
            if file.end(size) > offset && offset >= file.from {
                moved.push(WritePositionChange {
                    at,
                    from: file.wrote,
                    to: position,
                });
                file.set_write_and_flush_position(position);
            }
        }
        moved
    }

    /// Removes and returns the files that start after `offset` (second half of
    /// `truncateDirtyFiles`).
    pub fn take_files_after(&mut self, offset: i64) -> Vec<MappedFile> {
        let size = self.file_size;
        let (kept, gone) = std::mem::take(&mut self.files)
            .into_iter()
            .partition(|file| file.end(size) <= offset || offset >= file.from);
        self.files = kept;
        gone
    }

    /// Returns the last file for modification.
    pub fn last_mut(&mut self) -> Option<&mut MappedFile> {
        self.files.last_mut()
    }

    /// Returns the start offset of the first file, or −1 if there are no files (`getMinOffset`).
    pub fn min_offset(&self) -> i64 {
        self.files.first().map_or(-1, |file| file.from)
    }

    /// Returns the end of the written data, or 0 if there are no files (`getMaxOffset`).
    pub fn max_offset(&self) -> i64 {
        self.files
            .last()
            .map_or(0, |file| file.from.wrapping_add(i64::from(file.wrote)))
    }

    /// Returns true if each file starts where the previous one ends.
    pub fn is_contiguous(&self) -> bool {
        let follows = |pair: &[MappedFile]| match pair {
            [before, after] => before.end(self.file_size) == after.from,
            _ => true,
        };
        self.files.windows(2).all(follows)
    }

    /// Returns the file that contains an offset, if any.
    pub(crate) fn file_containing(&self, offset: i64) -> Option<&MappedFile> {
        self.find(offset, false)
    }

    /// Returns the file from which the broker reads an offset: the one that contains it or, for
    /// offset 0 only, the first file.
    pub(crate) fn file_for_read(&self, offset: i64) -> Option<&MappedFile> {
        self.find(offset, offset == 0)
    }

    /// Returns the file that contains an offset (`findMappedFileByOffset`). If no file does,
    /// `first_if_none` selects the first file. Like the broker, this tries the index computed from
    /// the offset before it searches all files.
    pub fn find(&self, offset: i64, first_if_none: bool) -> Option<&MappedFile> {
        let (first, last) = (self.files.first()?, self.files.last()?);
        let size = i64::from(self.file_size);
        let contains =
            |file: &&MappedFile| offset >= file.from && offset < file.from.wrapping_add(size);
        if offset >= first.from && offset < last.from.wrapping_add(size) {
            let at = java_int(java_div(offset, size).wrapping_sub(java_div(first.from, size)));
            let expected = usize::try_from(at).ok().and_then(|at| self.files.get(at));
            let found = expected
                .filter(contains)
                .or_else(|| self.files.iter().find(contains));
            if found.is_some() {
                return found;
            }
        }
        first_if_none.then_some(first)
    }

    /// Returns true if the offset is before the write position of the file that contains it.
    /// Returns false if that file is missing.
    pub fn is_written_at(&self, offset: i64) -> bool {
        let file = self.find(offset, false);
        file.is_some_and(|file| offset.wrapping_sub(file.from) < i64::from(file.wrote))
    }

    /// Returns the start offset of the file that must be created before the next append, if any
    /// (`getLastMappedFile(startOffset, true)`).
    pub fn new_file_for(&self, start_offset: i64) -> Option<i64> {
        let size = i64::from(self.file_size);
        match self.files.last() {
            None => Some(start_offset.wrapping_sub(java_rem(start_offset, size))),
            Some(last) if last.wrote == self.file_size => Some(last.from.wrapping_add(size)),
            Some(_) => None,
        }
    }

    /// Returns the start offset of the file after the one that contains `offset`
    /// (`CommitLog#rollNextFile`).
    pub fn next_file_offset(&self, offset: i64) -> i64 {
        let size = i64::from(self.file_size);
        offset
            .wrapping_add(size)
            .wrapping_sub(java_rem(offset, size))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_bytes::store::Store;
    use storescope_bytes::store::StorePath;
    use storescope_bytes::store::overlay::Overlay;

    fn queue_with_files(starts: &[i64]) -> MappedFileQueue {
        let mut overlay = Overlay::over(&Store::new("s"));
        let mut queue = MappedFileQueue::new(100);
        for (at, start) in starts.iter().enumerate() {
            let file = overlay.create(StorePath::new(&at.to_string()), 100);
            queue.add_loaded(file, at, "x", *start);
        }
        queue
    }

    #[test]
    fn truncation_rewinds_the_containing_file_and_removes_later_files() {
        let mut log = queue_with_files(&[0, 100, 200, 300]);
        let moved = log.rewind_write_position_to(142);
        assert_eq!(
            moved,
            [WritePositionChange {
                at: 1,
                from: 100,
                to: 42
            }]
        );
        assert_eq!(log.take_files_after(142).len(), 2);
        assert_eq!(log.max_offset(), 142);
    }

    #[test]
    fn an_offset_in_a_hole_is_in_no_file() {
        let log = queue_with_files(&[0, 200]);
        assert!(!log.is_contiguous() && queue_with_files(&[100, 200]).is_contiguous());
        assert!(log.find(150, false).is_none());
        assert_eq!(log.find(250, false).map(|file| file.from), Some(200));
        assert_eq!(log.find(900, true).map(|file| file.from), Some(0));
    }

    #[test]
    fn a_new_file_follows_a_full_one() {
        let mut log = queue_with_files(&[]);
        assert_eq!(log.new_file_for(250), Some(200));
        log = queue_with_files(&[0]);
        assert_eq!(log.new_file_for(250), Some(100));
        log.rewind_write_position_to(40);
        assert_eq!(log.new_file_for(250), None);
    }
}
