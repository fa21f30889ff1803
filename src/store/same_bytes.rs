//! Compares two versions of a file, reading only the ranges that a simulation has written in
//! either.

use super::{ReadAt, ReadError, read_range};
use std::ops::Range;
use std::rc::Rc;

/// The size of the ranges that are compared one at a time.
const BLOCK_BYTES: u64 = 256 << 10;

/// Returns true if both files get the bytes of `range` from the same underlying file. This reads
/// nothing.
pub(crate) fn share_bytes(
    one: &Rc<dyn ReadAt>,
    other: &Rc<dyn ReadAt>,
    range: &Range<u64>,
) -> bool {
    Rc::ptr_eq(origin_of(one, range), origin_of(other, range))
}

fn origin_of<'f>(mut file: &'f Rc<dyn ReadAt>, range: &Range<u64>) -> &'f Rc<dyn ReadAt> {
    while let Some(base) = file.unchanged_base(range) {
        file = base;
    }
    file
}

/// Returns true if both files have at least `len` bytes, and those are the same.
pub(crate) fn have_same_prefix(
    left: &Rc<dyn ReadAt>,
    right: &Rc<dyn ReadAt>,
    len: u64,
) -> Result<bool, ReadError> {
    if left.size().min(right.size()) < len {
        return Ok(false);
    }
    let mut compared_to = 0;
    while !share_bytes(left, right, &(compared_to..len)) {
        // A range that is a hole in both files is equal, so continue at the next data in either.
        let next_data = [left, right]
            .into_iter()
            .filter_map(|file| file.data_from(compared_to))
            .min();
        let Some(start) = next_data.filter(|start| *start < len) else {
            break;
        };
        let end = start.saturating_add(BLOCK_BYTES).min(len);
        let is_same = share_bytes(left, right, &(start..end))
            || read_range(left, start..end)? == read_range(right, start..end)?;
        if !is_same {
            return Ok(false);
        }
        compared_to = end;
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
