//! Where the lost messages are, as a bounded number of ranges that a diagram can draw.

use crate::decode::num::long_of;
use crate::recovery::result::losses::{Loss, LossFate, Slot};
use crate::sort::StableSort;
use crate::store::StorePath;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The categories of lost messages that a diagram distinguishes. Later variants are drawn on top of
/// earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum LossClass {
    Undelivered,
    Unreachable,
    /// The message is intact, and recovery truncates it.
    Truncated,
    /// The bytes of the message are damaged or missing.
    Destroyed,
}

impl LossClass {
    fn from_loss(loss: &Loss) -> Option<Self> {
        match loss.fate {
            LossFate::Cleaned => None,
            LossFate::Cut if loss.readable => Some(Self::Truncated),
            LossFate::Cut | LossFate::Damaged | LossFate::Gone => Some(Self::Destroyed),
            LossFate::Unreachable => Some(Self::Unreachable),
            LossFate::Undelivered => Some(Self::Undelivered),
        }
    }
}

/// A half-open range of offsets with the number of lost messages in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct LossRange {
    pub from: i64,
    pub to: i64,
    pub messages: u64,
}

/// The offset ranges of the lost messages of one [`LossClass`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LossRanges {
    ranges: Vec<LossRange>,
    /// The number of messages whose offset is not known.
    pub unplaced: u64,
}

const KEPT_RANGES: usize = 24;
const BUFFERED_RANGES: usize = 96;

impl LossRanges {
    fn add(&mut self, range: Option<(i64, i64)>, messages: u64) {
        let Some((from, to)) = range else {
            self.unplaced = self.unplaced.saturating_add(messages);
            return;
        };
        self.ranges.push(LossRange { from, to, messages });
        if self.ranges.len() > BUFFERED_RANGES {
            self.ranges = self.ranges();
        }
    }

    /// Returns the ranges in order. Where there are too many, those with the smallest gaps between
    /// them are merged.
    pub(crate) fn ranges(&self) -> Vec<LossRange> {
        let mut ranges = self.ranges.clone();
        ranges.stable_sort();
        merge_ranges(&mut ranges, 0);
        let pairs = ranges.iter().zip(ranges.iter().skip(1));
        let mut gaps: Vec<i64> = pairs.map(|(a, b)| b.from.saturating_sub(a.to)).collect();
        gaps.stable_sort_by_key(|gap| Reverse(*gap));
        if let Some(&gap) = gaps.get(KEPT_RANGES) {
            merge_ranges(&mut ranges, gap);
        }
        ranges
    }
}

fn merge_ranges(sorted: &mut Vec<LossRange>, largest_gap: i64) {
    sorted.dedup_by(|next, last| {
        let is_near = next.from.saturating_sub(last.to) <= largest_gap;
        if is_near {
            last.to = last.to.max(next.to);
            last.messages = last.messages.saturating_add(next.messages);
        }
        is_near
    });
}

/// The losses of a topic, a partition or an entire log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiagramRowLosses {
    pub classes: BTreeMap<LossClass, LossRanges>,
    /// The number of lost user messages.
    pub user: u64,
    /// The file that contains the first lost message whose location is known.
    pub file: Option<StorePath>,
}

impl DiagramRowLosses {
    fn add(&mut self, loss: &Loss, class: LossClass, range: Option<(i64, i64)>) {
        let ranges = self.classes.entry(class).or_default();
        ranges.add(range, loss.messages());
        if loss.is_user_message() {
            self.user = self.user.saturating_add(loss.messages());
        }
        if self.file.is_none() {
            self.file = loss.place.as_ref().map(|place| place.file.clone());
        }
    }
}

/// The positions of all losses: commit log offsets for queues, and record offsets for partitions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LossMap {
    /// The key is a topic for queues (`Orders`), and a directory name for partitions (`orders-3`).
    pub rows: BTreeMap<String, DiagramRowLosses>,
    /// The losses of all queues together, by commit log offset. Kafka partitions have no common
    /// offsets, so they are not counted here.
    pub log: DiagramRowLosses,
    /// The log offset and store time of the last lost message. The diagram's time axis needs this
    /// sample, because recovery reads no timestamps after the truncation point.
    pub last_time: Option<(i64, i64)>,
}

impl LossMap {
    /// Adds a lost message to the diagram row of its topic or partition. Messages that retention
    /// deleted are ignored.
    pub fn add(&mut self, loss: &Loss) {
        let Some(class) = LossClass::from_loss(loss) else {
            return;
        };
        let (name, range) = match loss.slot {
            Slot::Queue { .. } => {
                let size = long_of(loss.size.unwrap_or(1));
                let from = loss.physical_offset.filter(|offset| *offset >= 0);
                let range = from.map(|from| (from, from.saturating_add(size)));
                self.log.add(loss, class, range);
                self.last_time = self.last_time.max(from.zip(loss.store_timestamp));
                (loss.topic.clone(), range)
            }
            Slot::Partition { partition, offset } => {
                let end = offset.saturating_add_unsigned(loss.messages());
                (format!("{}-{partition}", loss.topic), Some((offset, end)))
            }
        };
        self.rows.entry(name).or_default().add(loss, class, range);
    }
}

impl<'l> FromIterator<&'l Loss> for LossMap {
    fn from_iter<I: IntoIterator<Item = &'l Loss>>(losses: I) -> Self {
        let mut map = Self::default();
        losses.into_iter().for_each(|loss| map.add(loss));
        map
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_million_scattered_losses_keep_their_count_and_their_widest_gap() {
        let mut losses = LossRanges::default();
        for n in 0..1_000_000 {
            let from = n * 100 + if n < 400_000 { 0 } else { 1 << 40 };
            losses.add(Some((from, from + 50)), 1);
        }
        let ranges = losses.ranges();
        assert!(ranges.len() <= KEPT_RANGES + 1);
        assert_eq!(ranges.iter().map(|r| r.messages).sum::<u64>(), 1_000_000);
        assert!(ranges.iter().all(|r| r.to < 1 << 30 || r.from >= 1 << 40));
    }

    #[test]
    fn a_run_of_records_covers_its_offsets_in_its_partition() {
        let slot = Slot::Partition {
            partition: 3,
            offset: 100,
        };
        let run = Loss {
            more: 150,
            ..Loss::bare("orders".to_owned(), slot)
        };
        let map: LossMap = [&run].into_iter().collect();
        let row = &map.rows["orders-3"];
        let range = row.classes[&LossClass::Destroyed].ranges()[0];
        assert_eq!((range.from, range.to, row.user), (100, 251, 151));
    }
}
