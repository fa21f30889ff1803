//! Compares two versions of a file, reading only the ranges that a simulation has written in
//! either.

use super::{ReadAt, ReadError, read_range};
use std::ops::Range;
use std::rc::Rc;

/// The size of the ranges that are compared one at a time.
const BLOCK_BYTES: u64 = 256 << 10;

/// Returns true if both files get the bytes of `range` from the same underlying file. This reads
/// nothing.
pub fn share_bytes(left: &Rc<dyn ReadAt>, right: &Rc<dyn ReadAt>, range: &Range<u64>) -> bool {
    Rc::ptr_eq(origin_of(left, range), origin_of(right, range))
}

/// Returns true if both files are the same input file, or edited copies of it.
pub fn have_same_origin(left: &Rc<dyn ReadAt>, right: &Rc<dyn ReadAt>) -> bool {
    // No edit touches an empty range.
    share_bytes(left, right, &(0..0))
}

/// Returns the file from which `file` gets the bytes of `range`.
pub fn origin_of<'f>(mut file: &'f Rc<dyn ReadAt>, range: &Range<u64>) -> &'f Rc<dyn ReadAt> {
    while let Some(base) = file.base_file_if_unedited(range) {
        file = base;
    }
    file
}

/// Returns true if both files have at least `len` bytes, and those are the same.
pub fn have_same_prefix(
    left: &Rc<dyn ReadAt>,
    right: &Rc<dyn ReadAt>,
    len: u64,
) -> Result<bool, ReadError> {
    if left.size().min(right.size()) < len {
        return Ok(false);
    }
    if share_bytes(left, right, &(0..len)) {
        return Ok(true);
    }
    let mut start = 0;
    while start < len {
        let block = start..start.saturating_add(BLOCK_BYTES).min(len);
        start = block.end;
        if share_bytes(left, right, &block) {
            continue;
        }
        let next_data = |file: &Rc<dyn ReadAt>| file.data_from(block.start).unwrap_or(len);
        let data_start = next_data(left).min(next_data(right));
        if data_start >= block.end {
            // Both files have a hole up to there, so they are equal without being read.
            start = data_start;
        } else if read_range(left, block.clone())? != read_range(right, block)? {
            return Ok(false);
        }
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::overlay::Overlay;
    use crate::store::{Store, StorePath};

    #[test]
    fn only_a_write_that_changes_the_prefix_makes_a_difference() {
        let (path, mut store) = (StorePath::new("log"), Store::new("store"));
        let original: Rc<dyn ReadAt> = Rc::new(vec![7; 1 << 20]);
        store.insert(path.clone(), original.clone());
        let written = |byte| {
            let mut disk = Overlay::over(&store);
            let file = disk.find(&path).unwrap();
            disk.write(file, 600_000, &[byte]).unwrap();
            disk.shared(file)
        };
        assert!(share_bytes(&original, &written(8), &(0..500_000)));
        assert!(!share_bytes(&original, &written(7), &(0..600_001)));
        for (one, other, len, is_same) in [
            (original.clone(), written(8), 600_000, true),
            (original.clone(), written(8), 600_001, false),
            (original.clone(), written(7), 1 << 20, true),
            (written(8), written(8), 1 << 20, true),
            (written(8), written(9), 1 << 20, false),
            (original.clone(), original.clone(), 2 << 20, false),
        ] {
            assert_eq!(have_same_prefix(&one, &other, len), Ok(is_same), "{len}");
        }
    }
}
