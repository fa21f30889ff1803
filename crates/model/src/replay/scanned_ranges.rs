//! Tracks which ranges of the log the broker has scanned up to some step.

use rpds::{RedBlackTreeMap, Vector};

/// A range of log offsets that the broker has scanned. It holds either valid messages or
/// end-of-file padding (`filler`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogRange {
    pub from: i64,
    pub to: i64,
    pub messages: u64,
    pub filler: bool,
}

impl LogRange {
    fn verified_bytes(&self) -> i64 {
        if self.filler {
            0
        } else {
            self.to.saturating_sub(self.from)
        }
    }
}

/// The scanned ranges of the log. A range that is scanned twice counts once.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScannedRanges {
    /// Non-overlapping ranges, keyed by their end offset.
    ranges: RedBlackTreeMap<i64, LogRange>,
    /// The start and end offset of each uninterrupted scan, in the order in which the scans
    /// happened.
    scans: Vector<(i64, i64)>,
    /// The number of bytes that passed every check.
    pub verified: i64,
    pub messages: u64,
}

impl ScannedRanges {
    /// Records a scanned range.
    pub fn add(&mut self, mut range: LogRange) {
        match self.scans.get_mut(self.scans.len().saturating_sub(1)) {
            Some((_, to)) if *to == range.from => *to = range.to,
            _ => self.scans.push_back_mut((range.from, range.to)),
        }
        let existing: Vec<LogRange> = self.within(range.from, range.to).copied().collect();
        for existing in existing {
            if existing.from < range.from {
                range.from = existing.to;
            } else if existing.to > range.to {
                range.to = existing.from;
            } else {
                self.ranges.remove_mut(&existing.to);
                self.verified = self.verified.saturating_sub(existing.verified_bytes());
                self.messages = self.messages.saturating_sub(existing.messages);
            }
        }
        if range.from < range.to {
            self.ranges.insert_mut(range.to, range);
            self.verified = self.verified.saturating_add(range.verified_bytes());
            self.messages = self.messages.saturating_add(range.messages);
        }
    }

    /// Yields the scanned ranges in offset order.
    pub fn iter(&self) -> impl Iterator<Item = &LogRange> {
        self.ranges.values()
    }

    /// Yields the scanned ranges that overlap `from..to`.
    pub fn within(&self, from: i64, to: i64) -> impl Iterator<Item = &LogRange> {
        let later = self.ranges.range(from.saturating_add(1)..);
        let later = later.map(|(_, range)| range);
        later.take_while(move |range| range.from < to)
    }

    /// Returns true if a valid message was found in `from..to`.
    pub fn has_verified(&self, from: i64, to: i64) -> bool {
        self.within(from, to).any(|range| !range.filler)
    }

    /// Returns the scanned range with the highest offsets.
    pub fn furthest(&self) -> Option<&LogRange> {
        self.ranges.last().map(|(_, range)| range)
    }

    /// Yields the ranges that were scanned after the earlier state `before`, including those
    /// scanned for a second time.
    pub fn since(&self, before: &Self) -> impl Iterator<Item = (i64, i64)> {
        let walks = before.scans.len().saturating_sub(1)..self.scans.len();
        walks.filter_map(|walk| {
            let &(from, to) = self.scans.get(walk)?;
            let from = before
                .scans
                .get(walk)
                .map_or(from, |(_, previous_end)| *previous_end);
            (from < to).then_some((from, to))
        })
    }
}

impl FromIterator<LogRange> for ScannedRanges {
    fn from_iter<I: IntoIterator<Item = LogRange>>(ranges: I) -> Self {
        let mut read = Self::default();
        ranges.into_iter().for_each(|range| read.add(range));
        read
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Records ranges of ten-byte messages.
    fn read(ranges: &[(i64, i64)]) -> ScannedRanges {
        let range = |&(from, to): &(i64, i64)| LogRange {
            from,
            to,
            messages: to.abs_diff(from) / 10,
            filler: false,
        };
        ranges.iter().map(range).collect()
    }

    #[test]
    fn a_range_that_is_scanned_twice_counts_once() {
        for again in [(0, 50), (0, 30), (20, 40)] {
            for order in [[(0, 50), (70, 90), again], [again, (70, 90), (0, 50)]] {
                let read = read(&order);
                assert_eq!((read.verified, read.messages), (70, 7), "{order:?}");
                assert!(read.has_verified(49, 50) && !read.has_verified(50, 70));
            }
        }
    }

    #[test]
    fn newly_scanned_ranges_start_at_the_previous_position() {
        let all = [(0, 10), (10, 20), (20, 30), (0, 10)];
        let since = |steps| read(&all).since(&read(&all[..steps])).collect::<Vec<_>>();
        assert_eq!(since(1), [(10, 30), (0, 10)]);
        assert_eq!(since(3), [(0, 10)]);
        assert_eq!(since(4), []);
    }
}
