//! A set of a partition's offsets, kept as stretches: millions of records in a row take no more room than one.

use std::collections::BTreeMap;

/// First offset of each stretch → its last. Stretches neither touch nor overlap.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Offsets(BTreeMap<i64, i64>);

impl Offsets {
    /// From one offset to another, both included.
    pub fn add(&mut self, mut first: i64, mut last: i64) {
        if last < first {
            return;
        }
        // Most come one behind the other.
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

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn has(&self, offset: i64) -> bool {
        let before = self.0.range(..=offset).next_back();
        before.is_some_and(|(_, last)| *last >= offset)
    }

    /// The first one from an offset on.
    pub fn next(&self, offset: i64) -> Option<i64> {
        if self.has(offset) {
            return Some(offset);
        }
        self.0.range(offset..).next().map(|(first, _)| *first)
    }

    /// What of a stretch is not in the set.
    pub fn missing(&self, first: i64, last: i64) -> Vec<(i64, i64)> {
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
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stretches_that_touch_become_one_and_the_rest_is_missing() {
        let mut offsets = Offsets::default();
        for (first, last) in [(10, 19), (30, 39), (20, 24), (5, 3), (24, 25)] {
            offsets.add(first, last);
        }
        assert_eq!(offsets.0, BTreeMap::from([(10, 25), (30, 39)]));
        assert!(offsets.has(25) && !offsets.has(26));
        assert_eq!(
            [11, 26, 40].map(|from| offsets.next(from)),
            [Some(11), Some(30), None]
        );
        assert_eq!(offsets.missing(0, 50), [(0, 9), (26, 29), (40, 50)]);
        assert_eq!(offsets.missing(12, 20), []);
        assert_eq!(offsets.missing(22, 31), [(26, 29)]);
        assert_eq!(offsets.missing(26, 28), [(26, 28)]);
    }
}
