//! The table of lost messages: filtering, paging, and totals by topic and hour.

mod buffer;

use super::filter::Filter;
use super::loss_map::LossMap;
use crate::result::losses::{Loss, LossFate};
use buffer::LossBuffer;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Range, RangeInclusive};
use storescope_bytes::store::ReadError;

/// Selects lost messages. A message must meet every condition that is set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LossFilter {
    /// The conditions on topic, queue, offset, keys, tag and time.
    pub message: Filter,
    /// Selects only the messages that are lost for this reason. `None` selects every reason except
    /// deletion by retention.
    pub fate: Option<LossFate>,
    /// Selects only messages that are intact in the input files.
    pub readable: bool,
    /// Selects only the user messages if it is true, and only the internal and aborted records if
    /// it is false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<bool>,
}

impl LossFilter {
    /// Returns the offsets at which a condition on the offset begins or ceases to hold, in order.
    fn offset_boundaries(&self) -> Vec<i128> {
        let filters = self.message.with_alternatives().into_iter();
        let ranges = filters.filter_map(|filter| filter.queue_offset.as_ref());
        let ends = |range: &RangeInclusive<i64>| {
            let after = i128::from(*range.end()).saturating_add(1);
            [i128::from(*range.start()), after]
        };
        let boundaries: BTreeSet<_> = ranges.flat_map(ends).collect();
        boundaries.into_iter().collect()
    }

    /// Visits the parts of a run of lost messages that match. Its messages differ only in their
    /// offsets, so all of them between two `boundaries` match alike.
    fn visit_matching_parts(&self, run: Loss, boundaries: &[i128], visit: &mut dyn FnMut(Loss)) {
        if run.more == 0 {
            if self.matches(&run) {
                visit(run);
            }
            return;
        }
        let first = i128::from(run.slot.offset());
        let nth = |at: &i128| u64::try_from(at.saturating_sub(first).max(0)).unwrap_or(u64::MAX);
        let mut start = 0;
        for end in boundaries.iter().map(nth).chain([u64::MAX]) {
            let part = run.clone().part(start..end);
            if let Some(part) = part.filter(|part| self.matches(part)) {
                visit(part);
            }
            start = end;
        }
    }

    /// Returns true if the loss matches the filter. If the loss covers several consecutive
    /// messages, only the first is tested.
    pub fn matches(&self, loss: &Loss) -> bool {
        let fate = self
            .fate
            .map_or(loss.fate.is_loss(), |fate| fate == loss.fate);
        let kind = self.user.is_none_or(|user| user == loss.is_user_message());
        fate && kind && (loss.readable || !self.readable) && self.message.matches_loss(loss)
    }
}

/// One page of the lost messages that match a filter.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LostRows {
    /// The number of matching messages on all pages.
    pub total: u64,
    pub rows: Vec<Loss>,
}

/// How many messages of a topic are lost, and when they were stored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostTopic {
    pub topic: String,
    pub lost: u64,
    /// The number of lost messages that are intact in the input files.
    pub readable: u64,
    /// The lost offsets of each queue or partition.
    #[serde(default)]
    pub queues: BTreeMap<i32, LostOffsets>,
    /// Counts by hour, keyed by the hour's start in Unix milliseconds. Messages whose hour is
    /// unknown are not included.
    pub hours: BTreeMap<i64, u64>,
    /// The time range of the messages whose hour is unknown, estimated from the store times of
    /// their neighbours in the log.
    #[serde(default)]
    pub between: Option<(i64, i64)>,
    /// The number of messages for which not even a time range is known.
    #[serde(default)]
    pub timeless: u64,
    /// The earliest and the latest store time of the topic's lost messages, as far as times are
    /// known.
    #[serde(default)]
    pub stored: Option<(i64, i64)>,
}

/// The first and last lost offsets of a queue, and the number of lost messages between them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostOffsets {
    pub first: i64,
    pub last: i64,
    pub lost: u64,
}

/// Returns the time range in which a lost message was stored. A message without a timestamp is
/// dated by the samples before and after it in `clock`, a list of log offsets with their store
/// times.
fn store_time_range(loss: &Loss, clock: &[(i64, i64)]) -> Option<(i64, i64)> {
    if let Some(time) = loss.store_timestamp.filter(|time| *time > 0) {
        return Some((time, time));
    }
    let offset = loss.physical_offset?;
    let next = clock.partition_point(|(known, _)| *known <= offset);
    let (_, from) = *clock.get(next.checked_sub(1)?)?;
    let (_, to) = *clock.get(next)?;
    (0 < from && from <= to).then_some((from, to))
}

/// Accumulates losses by topic.
#[derive(Default)]
pub struct LostTopics(BTreeMap<String, LostTopic>);

impl LostTopics {
    /// Counts a loss. `clock` is [`crate::replay::map::StoreMap::clock`], which dates
    /// messages that have no timestamp.
    pub fn add(&mut self, loss: &Loss, clock: &[(i64, i64)]) {
        match self.0.get_mut(&loss.topic) {
            _ if !loss.fate.is_loss() => {}
            Some(topic) => topic.add(loss, clock),
            None => self
                .0
                .entry(loss.topic.clone())
                .or_default()
                .add(loss, clock),
        }
    }

    /// Returns up to `limit` topics, those with the most losses first.
    pub fn top_by_losses(&self, limit: usize) -> Vec<LostTopic> {
        let mut topics: Vec<_> = self.0.iter().collect();
        topics.sort_by_key(|(_, topic)| Reverse(topic.lost));
        let named = topics.into_iter().map(|(name, counted)| LostTopic {
            topic: name.clone(),
            ..counted.clone()
        });
        named.take(limit).collect()
    }
}

impl LostTopic {
    /// Counts a loss by queue and by store time. `clock` dates messages that have no timestamp.
    fn add(&mut self, loss: &Loss, clock: &[(i64, i64)]) {
        let messages = loss.messages();
        self.lost = self.lost.saturating_add(messages);
        if loss.readable {
            self.readable = self.readable.saturating_add(messages);
        }
        let first = loss.slot.offset();
        let last = first.saturating_add_unsigned(loss.more);
        let offsets = self
            .queues
            .entry(loss.slot.queue_number())
            .or_insert(LostOffsets {
                first,
                last,
                lost: 0,
            });
        offsets.first = offsets.first.min(first);
        offsets.last = offsets.last.max(last);
        offsets.lost = offsets.lost.saturating_add(messages);
        match store_time_range(loss, clock) {
            Some((from, to)) => self.count_by_time(messages, from, to),
            None => self.timeless = self.timeless.saturating_add(messages),
        }
    }

    /// Counts messages that were stored between the times `from` and `to`.
    fn count_by_time(&mut self, messages: u64, from: i64, to: i64) {
        const HOUR_MS: i64 = 3_600_000;
        let hour_of = |time: i64| time.saturating_sub(time.rem_euclid(HOUR_MS));
        let widened = |range: Option<(i64, i64)>| {
            let (first, last) = range.unwrap_or((from, to));
            Some((first.min(from), last.max(to)))
        };
        self.stored = widened(self.stored);
        if hour_of(from) == hour_of(to) {
            let count = self.hours.entry(hour_of(from)).or_default();
            *count = count.saturating_add(messages);
        } else {
            self.between = widened(self.between);
        }
    }
}

/// A callback that reads the log again, and visits its losses in the same order as before.
pub type RereadLossesCallback<'a> =
    &'a mut dyn FnMut(&mut dyn FnMut(Loss)) -> Result<(), ReadError>;

/// The lost messages of a store, in bounded memory. The rows near the last requested page are
/// buffered, and the log is read again for any others.
pub struct LossTable {
    pub topics: LostTopics,
    pub map: LossMap,
    unfiltered: LossBuffer,
    /// The most recent filter, with the rows that match it.
    filtered: Option<(LossFilter, LossBuffer)>,
    /// The capacity of each buffer in bytes.
    capacity: usize,
}

impl Default for LossTable {
    /// Creates a table that buffers one to two million rows.
    fn default() -> Self {
        Self::with_capacity(48 << 20)
    }
}

impl LossTable {
    fn with_capacity(capacity: usize) -> Self {
        Self {
            topics: LostTopics::default(),
            map: LossMap::default(),
            unfiltered: LossBuffer::for_requested_rows(0..0, capacity),
            filtered: None,
            capacity,
        }
    }

    /// Adds a loss. `clock` is [`crate::replay::map::StoreMap::clock`], which dates
    /// messages that have no timestamp.
    pub fn add(&mut self, loss: &Loss, clock: &[(i64, i64)]) {
        self.topics.add(loss, clock);
        self.map.add(loss);
        if loss.fate.is_loss() {
            self.unfiltered.add(loss);
        }
    }

    /// Visits every loss that matches `filter`. Unless all losses are buffered, it calls `reread`
    /// to read them from the log.
    pub fn each(
        &self,
        filter: &LossFilter,
        reread: RereadLossesCallback<'_>,
        visit: &mut dyn FnMut(Loss),
    ) -> Result<(), ReadError> {
        let boundaries = filter.offset_boundaries();
        let mut visit = |run| filter.visit_matching_parts(run, &boundaries, visit);
        let selects_only_losses = filter.fate.is_none_or(LossFate::is_loss);
        match self
            .unfiltered
            .runs(0..u64::MAX)
            .filter(|_| selects_only_losses)
        {
            Some(runs) => runs.for_each(visit),
            None => reread(&mut visit)?,
        }
        Ok(())
    }

    /// Returns a range of the rows that match `filter`. Unless these rows are buffered, it calls
    /// `reread` to read them from the log.
    pub fn rows(
        &mut self,
        filter: &LossFilter,
        range: Range<u64>,
        reread: RereadLossesCallback<'_>,
    ) -> Result<LostRows, ReadError> {
        let is_unfiltered = *filter == LossFilter::default();
        let matching_buffer = match &self.filtered {
            Some((last_filter, buffer)) if last_filter == filter => Some(buffer),
            _ if is_unfiltered => Some(&self.unfiltered),
            _ => None,
        };
        if let Some(rows) = matching_buffer.and_then(|buffer| buffer.rows(range.clone())) {
            return Ok(rows);
        }
        // Free the filtered buffer first, so that at most two buffers exist at a time.
        self.filtered = None;
        let mut buffer = LossBuffer::for_requested_rows(range, self.capacity);
        self.each(filter, reread, &mut |loss| buffer.add(&loss))?;
        let rows = buffer.requested_rows();
        if is_unfiltered {
            self.unfiltered = buffer;
        } else {
            self.filtered = Some((filter.clone(), buffer));
        }
        Ok(rows)
    }
}

#[cfg(test)]
mod tests {
    use super::super::filter::TextPattern;
    use super::*;
    use crate::result::losses::{LossEvidence, Slot};

    fn loss(topic: &str, queue_offset: i64, fate: LossFate) -> Loss {
        Loss {
            altered: false,
            topic: topic.to_owned(),
            slot: Slot::Queue {
                queue_id: 0,
                queue_offset,
            },
            fate,
            evidence: LossEvidence::Record,
            readable: fate == LossFate::Cut,
            internal: false,
            kind: None,
            consumed: None,
            refetched: false,
            physical_offset: None,
            damage_start: None,
            size: None,
            store_timestamp: Some(1000),
            keys: Some("k1 k2".to_owned()),
            tag: None,
            uniq_key: None,
            place: None,
            more: 0,
        }
    }

    struct Table {
        lost: LossTable,
        log: Vec<Loss>,
        read_again: u32,
    }

    impl Table {
        fn of(mut lost: LossTable, log: Vec<Loss>) -> Self {
            log.iter().for_each(|loss| lost.add(loss, &[]));
            Self {
                lost,
                log,
                read_again: 0,
            }
        }

        fn rows(&mut self, filter: &LossFilter, rows: Range<u64>) -> LostRows {
            let rows = self.lost.rows(filter, rows, &mut |visit| {
                self.read_again += 1;
                self.log.iter().cloned().for_each(visit);
                Ok(())
            });
            rows.unwrap()
        }
    }

    #[test]
    fn every_row_is_reachable_when_the_losses_exceed_the_buffer() {
        let one = |n: i64| Loss {
            uniq_key: Some(format!("{:x}", n.wrapping_mul(0x1e37_79b9_7f4a_7c15))),
            place: Some(crate::Location::before(
                &storescope_bytes::store::StorePath::new("log"),
                n as u64,
                91,
            )),
            ..loss("Orders", n, LossFate::Cut)
        };
        let mut table = Table::of(
            LossTable::with_capacity(200_000),
            (0..50_000).map(one).collect(),
        );
        // A jump reads the log again. Scrolling up or down from there is served from the buffer.
        for (first, read_again) in [
            (0, 0),
            (30_000, 1),
            (29_000, 1),
            (31_000, 1),
            (49_990, 2),
            (7, 3),
        ] {
            let found = table.rows(&LossFilter::default(), first as u64..first as u64 + 30);
            assert_eq!(found.rows, table.log[first..50_000.min(first + 30)]);
            assert_eq!((found.total, table.read_again), (50_000, read_again));
        }
        assert_eq!(table.lost.topics.top_by_losses(1)[0].lost, 50_000);
    }

    #[test]
    fn a_run_of_billions_of_losses_can_be_paged_and_filtered() {
        let gone = Loss {
            more: 4_999_999_999,
            ..loss("Orders", 100, LossFate::Gone)
        };
        let mut table = Table::of(
            LossTable::default(),
            vec![gone, loss("Orders", 7, LossFate::Cut)],
        );
        let offsets =
            |found: LostRows| Vec::from_iter(found.rows.iter().map(|row| row.slot.offset()));
        let mut filter = LossFilter::default();
        assert_eq!(
            offsets(table.rows(&filter, 4_999_999_999..u64::MAX)),
            [5_000_000_099, 7]
        );
        filter.message.queue_offset = Some(i64::MIN..=101);
        assert_eq!(offsets(table.rows(&filter, 0..9)), [100, 101, 7]);
        filter.message.queue_offset = Some(5_000_000_099..=i64::MAX);
        assert_eq!(offsets(table.rows(&filter, 0..9)), [5_000_000_099]);
        let at = |offset| Filter {
            queue_offset: Some(offset..=offset),
            ..Filter::default()
        };
        filter.message = Filter {
            either: vec![vec![at(300), at(200), at(300)]],
            ..Filter::default()
        };
        assert_eq!(offsets(table.rows(&filter, 0..9)), [200, 300]);
        assert_eq!(table.lost.topics.top_by_losses(1)[0].lost, 5_000_000_001);
        assert_eq!(table.read_again, 0);
    }

    #[test]
    fn losses_are_filtered_by_fate_and_fields_and_counted_by_topic_and_hour() {
        let mut table = Table::of(
            LossTable::default(),
            vec![
                loss("Orders", 1, LossFate::Cut),
                loss("Orders", 2, LossFate::Gone),
                loss("Bills", 3, LossFate::Cut),
                loss("Bills", 4, LossFate::Cleaned),
            ],
        );
        let mut count = |filter: LossFilter| table.rows(&filter, 0..10).total;
        assert_eq!(count(LossFilter::default()), 3, "retention is not a loss");
        let cleaned = Some(LossFate::Cleaned);
        assert_eq!(
            count(LossFilter {
                fate: cleaned,
                ..LossFilter::default()
            }),
            1
        );
        assert_eq!(
            count(LossFilter {
                readable: true,
                ..LossFilter::default()
            }),
            2
        );
        let message = |message| LossFilter {
            message,
            ..LossFilter::default()
        };
        let (topic, key) = (Some(TextPattern::new("Ord*")), Some(TextPattern::new("k2")));
        assert_eq!(
            count(message(Filter {
                topic,
                key,
                ..Filter::default()
            })),
            2
        );
        let store_ms = Some(0..=999);
        assert_eq!(
            count(message(Filter {
                store_ms,
                ..Filter::default()
            })),
            0
        );
        let topics = table.lost.topics.top_by_losses(1);
        let hours = BTreeMap::from([(0, 2)]);
        assert_eq!((topics[0].topic.as_str(), topics[0].lost), ("Orders", 2));
        assert_eq!((topics[0].readable, &topics[0].hours), (1, &hours));
        let second = table.rows(&LossFilter::default(), 1..2).rows;
        assert_eq!(second[0].slot.offset(), 2);
    }

    /// Only the log offset of a missing message is known, so its store time is estimated from its
    /// neighbours in the log.
    #[test]
    fn a_missing_message_is_dated_by_its_neighbours() {
        const HOUR: i64 = 3_600_000;
        let clock = [(100, HOUR + 1), (200, HOUR + 2), (300, 3 * HOUR)];
        let mut lost = LostTopics::default();
        for offset in [150, 250, 900] {
            let gone = Loss {
                physical_offset: Some(offset),
                store_timestamp: None,
                ..loss("Orders", offset, LossFate::Gone)
            };
            lost.add(&gone, &clock);
        }
        let topic = lost.top_by_losses(1).remove(0);
        assert_eq!(topic.hours, BTreeMap::from([(HOUR, 1)]));
        assert_eq!(topic.between, Some((HOUR + 2, 3 * HOUR)));
        assert_eq!(topic.timeless, 1, "no later time is known");
    }
}
