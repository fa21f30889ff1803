//! Reduces the damage in a test case to the changes that are needed for storescope and the real
//! broker to differ.

use crate::Result;
use std::collections::BTreeSet;

/// Returns the changes, numbered from 0, that can be left out while `differs` stays true. It tries
/// each in turn until no more can be removed.
pub fn shrink(
    changes: usize,
    mut differs: impl FnMut(&BTreeSet<usize>) -> Result<bool>,
) -> Result<BTreeSet<usize>> {
    let mut left_out = BTreeSet::new();
    loop {
        let before = left_out.len();
        for change in 0..changes {
            if left_out.insert(change) && !differs(&left_out)? {
                left_out.remove(&change);
            }
        }
        if left_out.len() == before {
            return Ok(left_out);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unneeded_changes_are_left_out() -> Result<()> {
        let needs_2_and_5 = |out: &BTreeSet<usize>| Ok(!out.contains(&2) && !out.contains(&5));
        let left_out = shrink(7, needs_2_and_5)?;
        assert_eq!(left_out, BTreeSet::from([0, 1, 3, 4, 6]));
        Ok(())
    }

    /// Change 0 can be removed only after change 1.
    #[test]
    fn a_change_is_tried_again_after_others_are_removed() -> Result<()> {
        let left_out = shrink(3, |out| Ok(!out.contains(&0) || out.contains(&1)))?;
        assert_eq!(left_out, BTreeSet::from([0, 1, 2]));
        Ok(())
    }

    #[test]
    fn an_error_stops_the_search() {
        assert!(shrink(3, |_| Err("no broker".into())).is_err());
    }
}
