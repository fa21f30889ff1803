//! Sorts slices with one shared copy of the sorting algorithm.
//!
//! The standard library compiles its sort again for every element type and comparison, at several
//! kilobytes each. These methods sort indices instead, and then move the elements.

use std::cmp::Ordering;

/// Stable sorts that behave like `sort`, `sort_by` and `sort_by_cached_key` of a slice.
pub(crate) trait StableSort<T> {
    fn stable_sort(&mut self)
    where
        T: Ord,
    {
        self.stable_sort_by(T::cmp);
    }

    fn stable_sort_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    fn stable_sort_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> StableSort<T> for [T] {
    fn stable_sort_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        let order = sorted_indices(self.len(), &|left, right| {
            let pair = self.get(left).zip(self.get(right));
            pair.map_or(Ordering::Equal, |(left, right)| compare(left, right))
        });
        permute(order, &mut |left, right| self.swap(left, right));
    }

    fn stable_sort_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        let keys: Vec<K> = self.iter().map(key).collect();
        let order = sorted_indices(keys.len(), &|left, right| {
            keys.get(left).cmp(&keys.get(right))
        });
        permute(order, &mut |left, right| self.swap(left, right));
    }
}

/// Builds a `BTreeMap` or a `BTreeSet` by insertion. `collect` sorts the items first, with yet
/// another copy of the algorithm for every iterator type.
pub(crate) trait CollectBTree: Iterator + Sized {
    fn collect_btree<B: Default + Extend<Self::Item>>(self) -> B {
        let mut tree = B::default();
        tree.extend(self);
        tree
    }
}

impl<I: Iterator> CollectBTree for I {}

fn sorted_indices(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..len).collect();
    indices.sort_by(|left, right| compare(*left, *right));
    indices
}

/// Moves the element at `sources[i]` to `i`, by following each cycle of the permutation once.
fn permute(mut sources: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for cycle_start in 0..sources.len() {
        let mut target = cycle_start;
        while let Some(slot) = sources.get_mut(target) {
            // An index that is its own source is finished.
            let source = std::mem::replace(slot, target);
            if source == cycle_start {
                break;
            }
            swap(target, source);
            target = source;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_is_that_of_the_standard_stable_sort() {
        let mut random = fastrand::Rng::with_seed(1);
        for len in 0..200 {
            let items: Vec<_> = (0..len).map(|index| (random.u8(..20), index)).collect();
            let [mut expected, mut whole, mut by, mut by_key] = [(); 4].map(|()| items.clone());
            expected.sort_by_key(|item| item.0);
            whole.stable_sort();
            by.stable_sort_by(|left, right| left.0.cmp(&right.0));
            by_key.stable_sort_by_key(|item| item.0);
            assert_eq!([&whole, &by, &by_key], [&expected; 3]);
        }
    }
}
