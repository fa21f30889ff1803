//! What the broker has read of the log by some step. What it reads twice counts once.

use rpds::{RedBlackTreeMap, Vector};

/// A verified or filler range of log offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogRange {
    pub from: i64,
    pub to: i64,
    pub messages: u64,
    pub filler: bool,
}

impl LogRange {
    fn verified(&self) -> i64 {
        match self.filler {
            true => 0,
            false => self.to.saturating_sub(self.from),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogRead {
    /// Without overlap, by where they end.
    ranges: RedBlackTreeMap<i64, LogRange>,
    /// From where to where it read on without a leap, in the order in which it did.
    walks: Vector<(i64, i64)>,
    /// Bytes whose every check held.
    pub verified: i64,
    pub messages: u64,
}

impl LogRead {
    pub fn add(&mut self, mut range: LogRange) {
        match self.walks.get_mut(self.walks.len().saturating_sub(1)) {
            Some((_, to)) if *to == range.from => *to = range.to,
            _ => self.walks.push_back_mut((range.from, range.to)),
        }
        let known: Vec<LogRange> = self.within(range.from, range.to).copied().collect();
        for known in known {
            if known.from < range.from {
                range.from = known.to;
            } else if known.to > range.to {
                range.to = known.from;
            } else {
                self.ranges.remove_mut(&known.to);
                self.verified = self.verified.saturating_sub(known.verified());
                self.messages = self.messages.saturating_sub(known.messages);
            }
        }
        if range.from < range.to {
            self.ranges.insert_mut(range.to, range);
            self.verified = self.verified.saturating_add(range.verified());
            self.messages = self.messages.saturating_add(range.messages);
        }
    }

    /// By offset.
    pub fn iter(&self) -> impl Iterator<Item = &LogRange> {
        self.ranges.values()
    }

    /// Those of which something lies between two offsets.
    pub fn within(&self, from: i64, to: i64) -> impl Iterator<Item = &LogRange> {
        let behind = self.ranges.range(from.saturating_add(1)..);
        let behind = behind.map(|(_, range)| range);
        behind.take_while(move |range| range.from < to)
    }

    /// Whether a whole message was found between two offsets.
    pub fn has_verified(&self, from: i64, to: i64) -> bool {
        self.within(from, to).any(|range| !range.filler)
    }

    pub fn furthest(&self) -> Option<&LogRange> {
        self.ranges.last().map(|(_, range)| range)
    }

    /// From where to where it has read since an earlier step, be it for the second time.
    pub fn since(&self, before: &Self) -> impl Iterator<Item = (i64, i64)> {
        let walks = before.walks.len().saturating_sub(1)..self.walks.len();
        walks.filter_map(|walk| {
            let &(from, to) = self.walks.get(walk)?;
            let from = before.walks.get(walk).map_or(from, |(_, stood)| *stood);
            (from < to).then_some((from, to))
        })
    }
}

impl FromIterator<LogRange> for LogRead {
    fn from_iter<I: IntoIterator<Item = LogRange>>(ranges: I) -> Self {
        let mut read = Self::default();
        ranges.into_iter().for_each(|range| read.add(range));
        read
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A message is ten bytes long.
    fn read(ranges: &[(i64, i64)]) -> LogRead {
        let range = |&(from, to): &(i64, i64)| LogRange {
            from,
            to,
            messages: to.abs_diff(from) / 10,
            filler: false,
        };
        ranges.iter().map(range).collect()
    }

    #[test]
    fn a_segment_that_is_read_again_counts_once_whether_more_or_less_of_it_is() {
        for again in [(0, 50), (0, 30), (20, 40)] {
            for order in [[(0, 50), (70, 90), again], [again, (70, 90), (0, 50)]] {
                let read = read(&order);
                assert_eq!((read.verified, read.messages), (70, 7), "{order:?}");
                assert!(read.has_verified(49, 50) && !read.has_verified(50, 70));
            }
        }
    }

    #[test]
    fn what_was_read_since_begins_where_the_broker_stood() {
        let all = [(0, 10), (10, 20), (20, 30), (0, 10)];
        let since = |steps| read(&all).since(&read(&all[..steps])).collect::<Vec<_>>();
        assert_eq!(since(1), [(10, 30), (0, 10)]);
        assert_eq!(since(3), [(0, 10)]);
        assert_eq!(since(4), []);
    }
}
