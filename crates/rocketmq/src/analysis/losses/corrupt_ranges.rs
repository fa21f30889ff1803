//! Tracks the corrupt or missing ranges of the log. If a message is known to have existed but the
//! log has no record of it, it must have been in one of these ranges.

use std::ops::Range;

/// The ranges of the commit log that are corrupt or missing, and so hold no readable record.
#[derive(Default)]
pub struct CorruptRanges {
    /// The ranges in log order, each with the total length of the ranges before it.
    ranges: Vec<(Range<i64>, i64)>,
}

impl CorruptRanges {
    /// Appends a range. Ranges must be added in log order.
    pub fn add(&mut self, range: Range<i64>) {
        let before = self.bytes_before(range.start);
        self.ranges.push((range, before));
    }

    /// Returns true if a log offset is in one of the ranges.
    pub fn contains(&self, offset: i64) -> bool {
        self.last_range_from(offset)
            .is_some_and(|(range, _)| range.contains(&offset))
    }

    /// Returns where the first range begins that ends after a log offset.
    pub fn start_of_range_after(&self, offset: i64) -> Option<i64> {
        let next = self
            .ranges
            .partition_point(|(range, _)| range.end <= offset);
        self.ranges.get(next).map(|(range, _)| range.start)
    }

    /// Returns the number of corrupt or missing bytes between two log offsets.
    pub fn bytes_between(&self, from: i64, to: i64) -> i64 {
        self.bytes_before(to)
            .saturating_sub(self.bytes_before(from))
            .max(0)
    }

    fn bytes_before(&self, offset: i64) -> i64 {
        self.last_range_from(offset).map_or(0, |(range, before)| {
            let inside = offset.min(range.end).saturating_sub(range.start);
            before.saturating_add(inside)
        })
    }

    /// Returns the last range that begins at or before `offset`.
    fn last_range_from(&self, offset: i64) -> Option<&(Range<i64>, i64)> {
        let after = self
            .ranges
            .partition_point(|(range, _)| range.start <= offset);
        self.ranges.get(after.checked_sub(1)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_corrupt_bytes_between_any_two_offsets() {
        let mut corrupt = CorruptRanges::default();
        corrupt.add(100..200);
        corrupt.add(300..350);
        corrupt.add(400..i64::MAX);
        assert_eq!(corrupt.bytes_between(0, 100), 0);
        assert_eq!(corrupt.bytes_between(150, 320), 70);
        assert_eq!(corrupt.bytes_between(0, 400), 150);
        assert_eq!(corrupt.bytes_between(210, 290), 0);
        assert!(corrupt.contains(199) && !corrupt.contains(200) && corrupt.contains(1 << 40));
    }
}
