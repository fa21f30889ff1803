//! A file of which only some byte ranges are available, as in a capsule (a saved analysis that
//! keeps only parts of the store).

use super::{ReadAt, ReadError};
use crate::decode::num::u64_of;
use std::rc::Rc;

/// An available range: `length` bytes at `offset` in the file, which are stored at `at` in
/// [`PartialFile::bytes`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AvailableRange {
    pub offset: u64,
    pub length: u64,
    pub at: u64,
}

/// A file that can be read only within its available ranges.
pub struct PartialFile {
    pub size: u64,
    /// The available ranges in order, with gaps between them.
    pub pieces: Vec<AvailableRange>,
    pub bytes: Rc<dyn ReadAt>,
    /// The error message for a read outside the available ranges.
    pub why: &'static str,
}

impl PartialFile {
    fn range_at(&self, offset: u64) -> Option<&AvailableRange> {
        let next = self.pieces.partition_point(|piece| piece.offset <= offset);
        self.pieces.get(next.checked_sub(1)?)
    }
}

impl ReadAt for PartialFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn at_hand(&self, offset: u64) -> u64 {
        let piece = self.range_at(offset);
        piece.map_or(0, |piece| {
            piece
                .offset
                .saturating_add(piece.length)
                .saturating_sub(offset)
        })
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        if buf.is_empty() {
            return Ok(());
        }
        let unread = || ReadError::at(offset, buf.len(), self.why);
        if self.at_hand(offset) < u64_of(buf.len()) {
            return Err(unread());
        }
        let piece = self.range_at(offset).ok_or_else(unread)?;
        let into = offset.saturating_sub(piece.offset);
        self.bytes.read_exact_at(piece.at.saturating_add(into), buf)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::ReadWindow;

    #[test]
    fn only_available_ranges_can_be_read() {
        let piece = |offset, length, at| AvailableRange { offset, length, at };
        let file = PartialFile {
            size: 1 << 40,
            pieces: vec![piece(100, 3, 0), piece(1 << 39, 2, 3)],
            bytes: Rc::new(Vec::from(*b"abcde")),
            why: "not in the capsule",
        };
        // A `ReadWindow` normally reads more than requested. Here it must stop at the end of the
        // available range.
        let mut window = ReadWindow::for_point_reads(&file);
        assert_eq!(window.bytes_at(101, 2).unwrap(), b"bc");
        assert_eq!(window.bytes_at(1 << 39, 1).unwrap(), b"de");
        for (offset, want) in [(99, 1), (102, 2), (103, 1), ((1 << 39) + 1, 2)] {
            let error = window.bytes_at(offset, want).unwrap_err();
            assert_eq!(error.why, "not in the capsule");
        }
    }
}
