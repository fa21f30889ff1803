//! The lost messages that each consumer group has not consumed yet, and so will never receive.

use super::losses::Loss;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;

/// What one group misses in one queue or partition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MissedMessages {
    pub group: String,
    pub topic: String,
    pub queue_id: i32,
    pub messages: u64,
}

/// The committed offsets by group, topic and queue.
pub type CommittedOffsets = BTreeMap<(String, String, i32), i64>;

/// The queue offsets of the lost user messages, by topic and queue.
#[derive(Default)]
pub struct LostOffsets(BTreeMap<String, BTreeMap<i32, Vec<Range<i64>>>>);

impl LostOffsets {
    pub fn add(&mut self, loss: &Loss) {
        if !loss.fate.is_loss() || !loss.is_user_message() || loss.refetched {
            return;
        }
        let queues = match self.0.get_mut(&loss.topic) {
            Some(queues) => queues,
            None => self.0.entry(loss.topic.clone()).or_default(),
        };
        let runs = queues.entry(loss.slot.queue_number()).or_default();
        let from = loss.slot.offset();
        let to = from.saturating_add_unsigned(loss.messages());
        match runs.last_mut() {
            Some(last) if last.end == from => last.end = to,
            _ => runs.push(from..to),
        }
    }

    /// Counts the lost messages from each committed offset on.
    pub fn missed_from(&self, committed: &CommittedOffsets) -> Vec<MissedMessages> {
        let rows = committed
            .iter()
            .filter_map(|((group, topic, queue_id), offset)| {
                let runs = self.0.get(topic)?.get(queue_id)?.iter();
                let unread = runs.filter(|run| run.end > *offset);
                let messages = unread
                    .map(|run| run.end.abs_diff(run.start.max(*offset)))
                    .sum();
                (messages > 0).then(|| MissedMessages {
                    group: group.clone(),
                    topic: topic.clone(),
                    queue_id: *queue_id,
                    messages,
                })
            });
        rows.collect()
    }
}
