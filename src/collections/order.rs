//! Stable sorts that share one copy of the algorithm.

use std::cmp::Ordering;
use std::mem::replace;

/// Sorts as the slice methods of the same suffix do. Each comparison is an indirect call, so a list
/// with an item for each message is better served by those.
pub(crate) trait Order<T> {
    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    fn order_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);

    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.order_by(|left, right| key(left).cmp(&key(right)));
    }

    fn order(&mut self)
    where
        T: Ord,
    {
        self.order_by(T::cmp);
    }
}

impl<T> Order<T> for [T] {
    fn order_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let sources = sorted_indexes(self.len(), &mut |left, right| {
            let items = self.get(left).zip(self.get(right));
            items.map_or(Ordering::Equal, |(left, right)| compare(left, right))
        });
        rearrange(sources, &mut |one, other| self.swap(one, other));
    }

    fn order_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        if self.len() < 2 {
            return;
        }
        let keys = Vec::from_iter(self.iter().map(key));
        let sources = sorted_indexes(keys.len(), &mut |left, right| {
            keys.get(left).cmp(&keys.get(right))
        });
        rearrange(sources, &mut |one, other| self.swap(one, other));
    }
}

#[inline(never)]
fn sorted_indexes(len: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indexes = Vec::from_iter(0..len);
    indexes.sort_by(|left, right| compare(*left, *right));
    indexes
}

/// Moves the item at `sources[n]` to `n`, by following each cycle of the permutation.
#[inline(never)]
fn rearrange(mut sources: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..sources.len() {
        let mut place = start;
        // A place that has its item is marked as its own source.
        while let Some(source) = sources.get_mut(place).map(|source| replace(source, place))
            && source != start
            && source != place
        {
            swap(place, source);
            place = source;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_sort_agrees_with_the_standard_stable_one() {
        let mut random = fastrand::Rng::with_seed(1);
        for len in 0..200 {
            let items = Vec::from_iter((0..len).map(|index| (random.u8(..20), index)));
            let [mut expected, mut by, mut by_key, mut cached, mut whole] =
                [(); 5].map(|()| items.clone());
            expected.sort_by_key(|item| item.0);
            by.order_by(|left, right| left.0.cmp(&right.0));
            by_key.order_by_key(|item| item.0);
            cached.order_by_cached_key(|item| item.0);
            whole.order();
            assert_eq!([&by, &by_key, &cached, &whole], [&expected; 4]);
        }
    }
}
