//! The map of each log: where it is damaged, and where its lost messages are. Every picture reads
//! it. Lost messages may be merged into fewer ranges for drawing, but damage is exact.

use crate::result::damage::DamageKind;
use crate::result::losses::{Loss, LossFate, Slot};
use crate::retention::ScheduledDeletion;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use storescope_bytes::store::StorePath;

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
    /// Returns `None` for a message that retention has deleted.
    pub fn from_loss(loss: &Loss) -> Option<Self> {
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
pub struct LossRange {
    pub from: i64,
    pub to: i64,
    pub messages: u64,
    /// The number of user messages among them.
    pub user: u64,
}

/// The offset ranges of the lost messages of one [`LossClass`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LossRanges {
    ranges: Vec<LossRange>,
    /// The number of messages whose offset is not known.
    pub unplaced: u64,
    /// The number of user messages among `unplaced`.
    #[serde(default)]
    pub unplaced_user: u64,
    /// True if some range also covers other offsets.
    pub is_merged: bool,
}

const KEPT_RANGES: usize = 24;
/// More ranges of destroyed messages are kept, because they show where to look for damage.
const KEPT_DESTROYED_RANGES: usize = 128;

impl LossRanges {
    pub fn has_internal_records(&self) -> bool {
        self.ranges.iter().any(|range| range.user < range.messages)
    }

    /// Adds a range. Beyond twice `kept` ranges, those with the smallest gaps are merged.
    fn add(&mut self, range: LossRange, kept: usize) {
        self.ranges.push(range);
        if self.ranges.len() <= kept.saturating_mul(2) {
            return;
        }
        self.ranges = self.ranges();
        let pairs = self.ranges.iter().zip(self.ranges.iter().skip(1));
        let mut gaps: Vec<i64> = pairs.map(|(a, b)| b.from.saturating_sub(a.to)).collect();
        gaps.sort_by_key(|gap| Reverse(*gap));
        if let Some(&gap) = gaps.get(kept) {
            merge_ranges(&mut self.ranges, gap);
            self.is_merged = true;
        }
    }

    /// Returns the ranges in order.
    pub fn ranges(&self) -> Vec<LossRange> {
        let mut ranges = self.ranges.clone();
        ranges.sort();
        merge_ranges(&mut ranges, 0);
        ranges
    }

    /// Returns the number of messages in the ranges.
    pub fn messages(&self) -> u64 {
        self.ranges.iter().map(|range| range.messages).sum()
    }

    /// Returns true if a lost message may be in `from..to`.
    pub fn overlaps(&self, (from, to): (i64, i64)) -> bool {
        (self.ranges.iter()).any(|range| range.from < to && range.to > from)
    }
}

fn merge_ranges(sorted: &mut Vec<LossRange>, largest_gap: i64) {
    sorted.dedup_by(|next, last| {
        let is_near = next.from.saturating_sub(last.to) <= largest_gap;
        if is_near {
            last.to = last.to.max(next.to);
            last.messages = last.messages.saturating_add(next.messages);
            last.user = last.user.saturating_add(next.user);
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
    /// The same number for each queue.
    pub user_by_queue: BTreeMap<i32, u64>,
    /// The file that contains the first lost message whose location is known.
    pub file: Option<StorePath>,
}

impl DiagramRowLosses {
    fn add(&mut self, loss: &Loss, class: LossClass, range: Option<(i64, i64)>) {
        let ranges = self.classes.entry(class).or_default();
        let messages = loss.messages();
        let user = if loss.is_user_message() { messages } else { 0 };
        let kept = match class {
            LossClass::Destroyed => KEPT_DESTROYED_RANGES,
            _ => KEPT_RANGES,
        };
        match range {
            Some((from, to)) => ranges.add(
                LossRange {
                    from,
                    to,
                    messages,
                    user,
                },
                kept,
            ),
            None => {
                ranges.unplaced = ranges.unplaced.saturating_add(messages);
                ranges.unplaced_user = ranges.unplaced_user.saturating_add(user);
            }
        }
        let of_queue = self
            .user_by_queue
            .entry(loss.slot.queue_number())
            .or_default();
        *of_queue = of_queue.saturating_add(user);
        self.user = self.user.saturating_add(user);
        if self.file.is_none() {
            self.file = loss.place.as_ref().map(|place| place.file.clone());
        }
    }
}

/// The offsets `from..to` of a log, which should hold messages but have no intact one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DamagedRange {
    /// The folder of the partition, which is empty for a commit log.
    pub log: StorePath,
    pub from: i64,
    pub to: i64,
    /// The number of damaged bytes. It is 0 if the files have no data for these offsets.
    pub bytes: u64,
    pub kind: Option<DamageKind>,
    /// The number of destroyed user messages that are known to have been here.
    pub destroyed: u64,
    /// True if others may have been here too.
    pub is_lower_bound: bool,
}

impl DamagedRange {
    pub fn new(log: &str, from: i64, to: i64, bytes: u64) -> Self {
        Self {
            log: StorePath::new(log),
            from,
            to,
            bytes,
            kind: None,
            destroyed: 0,
            is_lower_bound: false,
        }
    }

    /// Sets the number of destroyed messages from the losses of this range's log.
    pub fn count_destroyed(&mut self, losses: Option<&DiagramRowLosses>) {
        let Some(lost) = losses.and_then(|row| row.classes.get(&LossClass::Destroyed)) else {
            return;
        };
        self.is_lower_bound = lost.unplaced > 0;
        for range in lost.ranges() {
            if self.from <= range.from && range.to <= self.to {
                self.destroyed = self.destroyed.saturating_add(range.user);
            } else if range.from < self.to && self.from < range.to {
                self.is_lower_bound = true;
            }
        }
    }
}

/// Returns the offsets of a loss in its log, if they are known.
pub fn offsets_in_log(loss: &Loss) -> Option<(i64, i64)> {
    let (from, length) = match loss.slot {
        Slot::Queue { .. } => (
            loss.physical_offset.filter(|offset| *offset >= 0)?,
            loss.size.unwrap_or(1),
        ),
        Slot::Partition { offset, .. } => (offset, loss.messages()),
    };
    Some((from, from.saturating_add_unsigned(length)))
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
    /// The damage of each log in offset order, from `storescope_engine::Analysis::damaged_ranges`.
    pub damage: Vec<DamagedRange>,
    /// The offsets of the commit log at which fillers have replaced destroyed messages.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub filled: Vec<(i64, i64)>,
    /// The files that retention deletes in the first hour. Only a worker's response has them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub expiring: Vec<(StorePath, ScheduledDeletion)>,
    /// The times that a capsule has kept in place of its records.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub times: Vec<PartitionTimes>,
}

/// Some offsets of a partition, each with the time of its record in Unix milliseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartitionTimes {
    pub log: StorePath,
    pub samples: Vec<(i64, i64)>,
}

impl LossMap {
    /// Returns the losses of a partition, or of the commit log if `log` is empty.
    pub fn of_log(&self, log: &str) -> Option<&DiagramRowLosses> {
        if log.is_empty() {
            Some(&self.log)
        } else {
            self.rows.get(log)
        }
    }

    /// Returns the damage of a partition, or of the commit log if `log` is empty.
    pub fn damage_in(&self, log: &str) -> impl Iterator<Item = &DamagedRange> + Clone {
        self.damage
            .iter()
            .filter(move |range| range.log.as_str() == log)
    }

    /// Removes the broker's own intact records from each log that loses user messages. A picture
    /// without a readout would otherwise have more marks than its count.
    pub fn without_uncounted_marks(mut self) -> Self {
        let of_commit_log = self.log.user;
        for row in (self.rows.values_mut()).filter(|row| row.user.max(of_commit_log) > 0) {
            for (_, lost) in row.classes.range_mut(..=LossClass::Unreachable) {
                lost.ranges.retain(|range| range.user > 0);
            }
        }
        self
    }

    /// Adds a lost message to the diagram row of its topic or partition. Messages that retention
    /// deleted are ignored.
    pub fn add(&mut self, loss: &Loss) {
        let Some(class) = LossClass::from_loss(loss) else {
            return;
        };
        let range = offsets_in_log(loss);
        let name = match loss.slot {
            Slot::Queue { .. } => {
                self.log.add(loss, class, range);
                // The time in a damaged record may be anything.
                let time = loss.store_timestamp.filter(|_| loss.readable);
                self.last_time = self.last_time.max(range.map(|(from, _)| from).zip(time));
                loss.topic.clone()
            }
            Slot::Partition { partition, .. } => format!("{}-{partition}", loss.topic),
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
            losses.add(
                LossRange {
                    from,
                    to: from + 50,
                    messages: 1,
                    user: 1,
                },
                KEPT_RANGES,
            );
        }
        let ranges = losses.ranges();
        assert!(ranges.len() <= 2 * KEPT_RANGES);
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
