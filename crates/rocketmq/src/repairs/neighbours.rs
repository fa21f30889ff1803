//! Uses the intact records around a damaged range to work out which lost messages and transaction
//! decisions its filler records must replace.

use crate::analysis::losses::identity::MessageForm;
use crate::format::message::{self, Transaction};
use crate::format::topics;
use crate::records::Record;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_model::result::losses::Loss;

/// Destroyed messages that are known only from a gap in their queue, with the part of the log in
/// which each must have been.
pub(super) struct LostMessagesWithoutLogOffset<'l> {
    /// The lost messages of each queue, by topic and queue id.
    queues: BTreeMap<&'l [u8], BTreeMap<i32, QueueGaps<'l>>>,
}

#[derive(Default)]
struct QueueGaps<'l> {
    /// The lost messages of this queue, by queue offset, until the log scan finds a later message
    /// of the same queue.
    open: BTreeMap<i64, &'l Loss>,
    /// The commit log offset of the last record that was seen.
    last: i64,
    closed: Vec<(Range<i64>, &'l Loss)>,
}

impl<'l> LostMessagesWithoutLogOffset<'l> {
    /// Collects the lost messages whose commit log offset is unknown.
    pub fn new(lost: &'l [Loss]) -> Self {
        let mut queues: BTreeMap<_, BTreeMap<_, QueueGaps<'l>>> = BTreeMap::new();
        for loss in lost.iter().filter(|loss| loss.physical_offset.is_none()) {
            let gaps = queues
                .entry(loss.topic.as_bytes())
                .or_default()
                .entry(loss.slot.queue_number())
                .or_default();
            gaps.open.insert(loss.slot.offset(), loss);
        }
        Self { queues }
    }

    /// Uses a message with a known log offset to narrow the log range in which the earlier lost
    /// messages of its queue were stored. Must be called in log order for every such message.
    pub fn narrow_by_known_message(
        &mut self,
        topic: &[u8],
        queue_id: i32,
        queue_offset: i64,
        offset: i64,
    ) {
        let Some(gaps) = self
            .queues
            .get_mut(topic)
            .and_then(|queues| queues.get_mut(&queue_id))
        else {
            return;
        };
        while let Some(first) = gaps
            .open
            .first_entry()
            .filter(|first| *first.key() < queue_offset)
        {
            gaps.closed.push((gaps.last..offset, first.remove()));
        }
        gaps.last = offset;
    }

    /// Returns true if there is no such message.
    pub fn is_empty(&self) -> bool {
        self.queues.is_empty()
    }

    /// Returns each lost message with the log range in which it must have been, sorted by the end
    /// of the range. Each queue's messages stay in order.
    pub fn into_ranges(self) -> Vec<(Range<i64>, &'l Loss)> {
        let queues = self.queues.into_values().flat_map(BTreeMap::into_values);
        let mut all: Vec<_> = queues.flat_map(|gaps| gaps.closed).collect();
        all.sort_by_key(|(range, _)| range.end);
        all
    }
}

/// Finds transactions that were committed and whose op record is destroyed. The broker would commit
/// them a second time.
#[derive(Default)]
pub(super) struct CommittedTransactions {
    /// The queue offset of each undecided half message, by [`MessageForm::id`]. A retried send or a
    /// transaction check stores an equal half message, and the newest one is then committed.
    halves: BTreeMap<u64, i64>,
    /// The keys of `halves`, by queue offset.
    keys: BTreeMap<i64, u64>,
    /// The commit log offset of the committed message, by the queue offset of its half message.
    committed: BTreeMap<i64, i64>,
}

impl CommittedTransactions {
    /// Tracks half messages, commits and op records. Must be called in log order for every intact
    /// record.
    pub fn observe(&mut self, record: &Record<'_>) {
        let key = || MessageForm::of(record).map(|form| form.id());
        if record.is_in_topic(topics::OP) {
            for offset in topics::parse_resolved_half_offsets(record.body()) {
                self.committed.remove(&offset);
                self.keys
                    .remove(&offset)
                    .and_then(|key| self.halves.remove(&key));
            }
        } else if record.is_in_topic(topics::HALF) {
            if let Some(key) = key() {
                self.halves.insert(key, record.stored.queue_offset);
                self.keys.insert(record.stored.queue_offset, key);
            }
        } else if message::transaction(record.stored.sys_flag) == Transaction::Commit
            && let Some(half) = key().and_then(|key| self.halves.remove(&key))
        {
            self.committed.insert(half, record.offset);
        }
    }

    /// Removes up to `limit` transactions that were committed before a commit log offset, and
    /// returns the queue offsets of their half messages, the latest first.
    pub fn take_before(&mut self, offset: i64, limit: usize) -> Vec<i64> {
        let earlier = self.committed.iter().filter(|(_, at)| **at < offset);
        let mut earlier: Vec<(i64, i64)> = earlier.map(|(half, at)| (*at, *half)).collect();
        earlier.sort();
        let halves: Vec<i64> = earlier
            .into_iter()
            .rev()
            .take(limit)
            .map(|(_, half)| half)
            .collect();
        self.committed.retain(|half, _| !halves.contains(half));
        halves
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::StoredHeaderFields;
    use storescope_bytes::store::StorePath;
    use storescope_model::Location;

    #[test]
    fn a_commit_decides_the_newest_half_message_with_its_id_and_content() {
        const COMMIT: i32 = 8;
        let records = [
            (topics::HALF, 0, 111),
            (topics::HALF, 0, 111),
            (topics::HALF, 0, 222),
            ("Orders", COMMIT, 111),
        ];
        let mut transactions = CommittedTransactions::default();
        for (offset, (topic, sys_flag, body_crc)) in (0..).zip(records) {
            transactions.observe(&Record {
                place: Location::whole(&StorePath::new("log"), 0),
                offset,
                size: 1,
                bytes: &[],
                stored: StoredHeaderFields {
                    body_crc,
                    queue_id: 0,
                    queue_offset: offset,
                    physical_offset: offset,
                    sys_flag,
                },
                store_timestamp: None,
                topic: Some(topic.as_bytes()),
                properties: b"UNIQ_KEY\x01A\x02REAL_TOPIC\x01Orders\x02",
                has_valid_lengths: true,
                has_intact_body: true,
                has_valid_ports: true,
                body_crc,
            });
        }
        assert_eq!(transactions.take_before(4, 4), [1]);
    }
}
