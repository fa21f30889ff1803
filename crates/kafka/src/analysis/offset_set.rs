//! A set of partition offsets, stored as ranges so that millions of consecutive offsets take as
//! little memory as one.

use std::collections::BTreeMap;

/// A set of offsets. It maps the first offset of each range to the last; ranges neither touch nor
/// overlap.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct OffsetSet(BTreeMap<i64, i64>);

impl OffsetSet {
    /// Adds the offsets `first..=last`.
    pub fn add(&mut self, mut first: i64, mut last: i64) {
        if last < first {
            return;
        }
        // This is the fast path: most ranges directly follow the previous one.
        if let Some(end) = self.0.values_mut().next_back()
            && end.checked_add(1) == Some(first)
        {
            *end = last;
            return;
        }
        let reach = last.saturating_add(1);
        while let Some((&from, &to)) = self.0.range(..=reach).next_back() {
            if to.saturating_add(1) < first {
                break;
            }
            self.0.remove(&from);
            first = first.min(from);
            last = last.max(to);
        }
        self.0.insert(first, last);
    }

    /// Returns true if the set has no offsets.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the number of offsets.
    pub fn len(&self) -> u64 {
        Self::count(&Vec::from_iter(self.ranges()))
    }

    /// Yields the first and the last offset of each range, in ascending order.
    pub fn ranges(&self) -> impl Iterator<Item = (i64, i64)> {
        self.0.iter().map(|(first, last)| (*first, *last))
    }

    /// Returns true if the set contains `offset`.
    pub fn contains(&self, offset: i64) -> bool {
        let before = self.0.range(..=offset).next_back();
        before.is_some_and(|(_, last)| *last >= offset)
    }

    /// Returns the lowest offset in the set that is at or above `offset`.
    pub fn first_at_or_after(&self, offset: i64) -> Option<i64> {
        if self.contains(offset) {
            return Some(offset);
        }
        self.0.range(offset..).next().map(|(first, _)| *first)
    }

    /// Returns the lowest offset at or above `offset` that is not in the set.
    pub fn first_missing_from(&self, offset: i64) -> i64 {
        let before = self.0.range(..=offset).next_back();
        before.map_or(offset, |(_, last)| offset.max(last.saturating_add(1)))
    }

    /// Returns the inclusive ranges within `first..=last` that are not in the set.
    pub fn missing_ranges(&self, first: i64, last: i64) -> Vec<(i64, i64)> {
        let mut missing = Vec::new();
        let mut from = first;
        let earlier = self.0.range(..first).next_back();
        for (&start, &end) in earlier
            .into_iter()
            .chain(self.0.range(first..=last.max(first)))
        {
            if start > from {
                missing.push((from, start.saturating_sub(1)));
            }
            from = from.max(end.saturating_add(1));
        }
        if from <= last {
            missing.push((from, last));
        }
        missing
    }

    /// Counts the offsets in inclusive `ranges`.
    pub fn count(ranges: &[(i64, i64)]) -> u64 {
        let lengths = (ranges.iter()).map(|(first, last)| last.abs_diff(*first).saturating_add(1));
        lengths.fold(0, u64::saturating_add)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adjacent_ranges_merge_and_gaps_are_reported_as_missing() {
        let mut offsets = OffsetSet::default();
        for (first, last) in [(10, 19), (30, 39), (20, 24), (5, 3), (24, 25)] {
            offsets.add(first, last);
        }
        assert_eq!(offsets.0, BTreeMap::from([(10, 25), (30, 39)]));
        assert!(offsets.contains(25) && !offsets.contains(26));
        assert_eq!(
            [11, 26, 40].map(|from| offsets.first_at_or_after(from)),
            [Some(11), Some(30), None]
        );
        assert_eq!(offsets.missing_ranges(0, 50), [(0, 9), (26, 29), (40, 50)]);
        assert_eq!(offsets.missing_ranges(12, 20), []);
        assert_eq!(offsets.missing_ranges(22, 31), [(26, 29)]);
        assert_eq!(offsets.missing_ranges(26, 28), [(26, 28)]);
    }
}
