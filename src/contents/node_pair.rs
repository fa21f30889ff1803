//! Compares two nodes that have copies of the same queues, such as after a failover, to show what
//! is lost if only one continues.
//!
//! It compares only offsets. It does not check that the messages at an offset are the same on both
//! nodes.

use super::consumer_offsets::{ConsumerOffsets, GroupProgress, LogEnds, QueueEnds};
use crate::decode::num::{long_len, pos_of};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The comparison of two nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodePairComparison {
    /// The result if only the left node continues.
    pub left: FailoverResult,
    /// The result if only the right node continues.
    pub right: FailoverResult,
    /// The queues whose ends differ.
    pub queues: Vec<QueuePair>,
    /// The committed offsets that differ.
    pub groups: Vec<GroupPair>,
}

/// What happens if one node continues and the other node's data is discarded.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FailoverResult {
    /// The number of messages that only the other node has.
    pub lost: u64,
    /// The number of groups whose committed offset is higher on the other node. `again` counts the
    /// messages that they receive again.
    pub groups_back: u64,
    pub again: u64,
    /// The number of groups that have a committed offset only on the other node.
    pub groups_without: u64,
    /// The path of this node's consumer offset file, if it has one that could replace the other
    /// node's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub positions_file: Option<String>,
    /// What the other node does with its log as this node's slave, if both are in a controller's
    /// replica group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub follower: Option<SlaveTruncationAction>,
    /// True if only this node's consumer offset file was given, without its store, so that the node
    /// has no log to continue with.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_file: bool,
}

/// What a slave does with its own log before it replicates from a new master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SlaveTruncationAction {
    KeepsAll,
    /// The slave truncates at `offset` if a message starts there. Otherwise it fails and retries
    /// forever.
    Cuts {
        offset: i64,
        bytes: i64,
    },
    /// Like `Cuts`, but only if the slave connects before the master stores a new message.
    /// Otherwise the slave keeps its own messages up to `kept_to`. The master has different
    /// messages there, but no epoch reveals the difference.
    CutsAtOnce {
        offset: i64,
        bytes: i64,
        kept_to: i64,
    },
    /// No epoch starts at the same offset on both nodes, so the slave fails and retries forever.
    Never,
    /// The slave has no epochs, and resumes at the end of its own log without comparing.
    Unasked,
}

impl SlaveTruncationAction {
    /// Predicts how much of its log `slave` truncates when it connects to `master`, from their
    /// epochs. Returns `None` if either lacks the data for that.
    fn predict(slave: &ConsumerOffsets, master: &ConsumerOffsets) -> Option<Self> {
        let own = slave.replica.as_ref()?;
        let theirs = master.replica.as_ref()?;
        let end = own.end;
        let master_end = master.commit_log?.max_offset;
        if own.epochs.is_empty() {
            return Some(Self::Unasked);
        }
        // The controller only ever increases the epoch.
        let known = own.epochs.last().max(theirs.epochs.last());
        let next = known.map_or(1, |(epoch, _)| epoch.saturating_add(1));
        let epochs = theirs.as_master(master_end, next);
        let cut = |master_end| own.epochs.consistent_point(end, &epochs, master_end);
        let (Some(offset), Some(later)) = (cut(master_end), cut(i64::MAX)) else {
            return Some(Self::Never);
        };
        let bytes = end.saturating_sub(offset);
        Some(match later.min(end) {
            _ if bytes <= 0 => Self::KeepsAll,
            kept_to if kept_to > offset => Self::CutsAtOnce {
                offset,
                bytes,
                kept_to,
            },
            _ => Self::Cuts { offset, bytes },
        })
    }
}

/// A queue whose end differs between two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct QueuePair {
    pub topic: String,
    pub queue_id: i32,
    pub left: LogEnds,
    pub right: LogEnds,
    /// The queues end at the same offset but with different timestamps, so both nodes were written
    /// to.
    pub is_forked: bool,
}

/// A consumer group's committed offsets for one queue on two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GroupPair {
    pub group: String,
    pub topic: String,
    pub queue_id: i32,
    pub left: Option<i64>,
    pub right: Option<i64>,
}

impl NodePairComparison {
    /// Compares the queues and committed offsets of two nodes.
    pub fn of(left: &ConsumerOffsets, right: &ConsumerOffsets) -> Self {
        let mut pair = Self {
            left: FailoverResult::new(left),
            right: FailoverResult::new(right),
            ..Self::default()
        };
        pair.left.follower = SlaveTruncationAction::predict(right, left);
        pair.right.follower = SlaveTruncationAction::predict(left, right);
        // A replica of a commit log should have all of its queues. Kafka spreads partitions over
        // nodes, so a partition that one node lacks is not lost.
        let is_of_one = |of: &ConsumerOffsets| of.commit_log.is_some() || !of.knows_queues();
        let is_one_log = is_of_one(left) && is_of_one(right);
        let both_know = left.knows_queues() && right.knows_queues();
        let ends = |of: &ConsumerOffsets| -> BTreeMap<(String, i32), QueueEnds> {
            let key = |ends: &QueueEnds| (ends.topic.clone(), ends.queue_id);
            let topics = of.topics.iter();
            topics.map(|ends| (key(ends), ends.clone())).collect()
        };
        let left_ends = ends(left);
        let right_ends = ends(right);
        let queues: BTreeSet<_> = left_ends.keys().chain(right_ends.keys()).collect();
        for queue in queues {
            let ours = left_ends.get(queue);
            let theirs = right_ends.get(queue);
            if both_know && (is_one_log || ours.is_some() && theirs.is_some()) {
                pair.compare_queue_ends(queue, ours, theirs);
            }
        }
        let positions = |of: &ConsumerOffsets| -> BTreeMap<(String, String, i32), i64> {
            let key = |row: &GroupProgress| (row.group.clone(), row.topic.clone(), row.queue_id);
            let rows = of.groups.iter().filter(|row| !row.is_clients_own);
            rows.filter_map(|row| Some((key(row), row.consumer_offset?)))
                .collect()
        };
        let left_at = positions(left);
        let right_at = positions(right);
        let rows: BTreeSet<_> = left_at.keys().chain(right_at.keys()).collect();
        let mut groups = [
            GroupOffsetRollback::default(),
            GroupOffsetRollback::default(),
        ];
        for row in rows {
            let ours = left_at.get(row).copied();
            let theirs = right_at.get(row).copied();
            if ours == theirs || !is_one_log && (ours.is_none() || theirs.is_none()) {
                continue;
            }
            let (group, topic, queue_id) = row.clone();
            let queue = (topic.clone(), queue_id);
            let end = |of: &ConsumerOffsets, ends: &BTreeMap<_, QueueEnds>| {
                let known = ends.get(&queue).map_or(0, |at| at.max_offset);
                of.knows_queues().then_some(known)
            };
            let left_end = end(left, &left_ends);
            let right_end = end(right, &right_ends);
            // If a node was given only as a consumer offset file, its queue ends are unknown. Use
            // the other node's queue end instead.
            let or_other = |own: Option<i64>, other| own.or(other).unwrap_or(i64::MAX);
            let [of_left, of_right] = &mut groups;
            of_left.add_queue_offsets(&group, ours, theirs, or_other(left_end, right_end));
            of_right.add_queue_offsets(&group, theirs, ours, or_other(right_end, left_end));
            pair.groups.push(GroupPair {
                group,
                topic,
                queue_id,
                left: ours,
                right: theirs,
            });
        }
        let [of_left, of_right] = groups;
        of_left.write_totals(&mut pair.left);
        of_right.write_totals(&mut pair.right);
        pair
    }

    /// Records a queue that differs between the two nodes, and counts the messages that each lacks.
    /// Queues of equal length have forked if their last store times differ.
    fn compare_queue_ends(
        &mut self,
        (topic, queue_id): &(String, i32),
        left: Option<&QueueEnds>,
        right: Option<&QueueEnds>,
    ) {
        let ends = |of: Option<&QueueEnds>| {
            of.map_or_else(LogEnds::default, |ends| LogEnds {
                min_offset: ends.min_offset,
                max_offset: ends.max_offset,
            })
        };
        let ours = ends(left);
        let theirs = ends(right);
        let last = |of: Option<&QueueEnds>| of.and_then(|ends| ends.last_update);
        let times = last(left).zip(last(right));
        let is_forked = ours.max_offset == theirs.max_offset
            && times.is_some_and(|(ours, theirs)| ours != theirs);
        if ours.max_offset == theirs.max_offset && !is_forked {
            return;
        }
        // Count only the extra messages that the node with the longer queue still has. Messages
        // that its retention has already deleted cannot be saved by choosing that node.
        let only = |of: LogEnds, other: LogEnds| {
            let from = other.max_offset.max(of.min_offset);
            pos_of(of.max_offset.saturating_sub(from))
        };
        self.left.lost = self.left.lost.saturating_add(only(theirs, ours));
        self.right.lost = self.right.lost.saturating_add(only(ours, theirs));
        self.queues.push(QueuePair {
            topic: topic.clone(),
            queue_id: *queue_id,
            left: ours,
            right: theirs,
            is_forked,
        });
    }

    /// Serializes the comparison as `storescope offsets --json` prints it.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Returns true if the nodes have the same queue ends and committed offsets.
    pub fn is_same(&self) -> bool {
        self.queues.is_empty() && self.groups.is_empty()
    }

    /// Returns the number of queues that have diverged, because messages were written to both
    /// nodes.
    pub fn forked(&self) -> usize {
        self.queues.iter().filter(|queue| queue.is_forked).count()
    }
}

impl FailoverResult {
    fn new(positions: &ConsumerOffsets) -> Self {
        let taken = positions.sources.iter().find(|file| file.taken);
        Self {
            positions_file: taken.map(|file| file.path.to_string()),
            is_file: !positions.knows_queues(),
            ..Self::default()
        }
    }

    /// Returns true if no message and no committed offset of the other node is lost.
    pub fn has_all(&self) -> bool {
        self.lost == 0 && !self.loses_offsets()
    }

    /// Returns true if a consumer group has a lower committed offset on this node than on the
    /// other, or none.
    pub fn loses_offsets(&self) -> bool {
        self.groups_back > 0 || self.groups_without > 0
    }
}

/// Accumulates how far one node's consumer groups lag behind the other's.
#[derive(Default)]
struct GroupOffsetRollback {
    back: BTreeSet<String>,
    without: BTreeSet<String>,
    again: i64,
}

impl GroupOffsetRollback {
    fn add_queue_offsets(&mut self, group: &str, here: Option<i64>, there: Option<i64>, end: i64) {
        match (here, there) {
            // Limit the count to the end of this node's queue, because this node has no later
            // messages to redeliver.
            (Some(here), Some(there)) if here < there.min(end) => {
                self.back.insert(group.to_owned());
                let again = there.min(end).saturating_sub(here);
                self.again = self.again.saturating_add(again);
            }
            (None, Some(_)) => {
                self.without.insert(group.to_owned());
            }
            _ => {}
        }
    }

    fn write_totals(self, of: &mut FailoverResult) {
        of.groups_back = pos_of(long_len(self.back.len()));
        of.groups_without = pos_of(long_len(self.without.len()));
        of.again = pos_of(self.again);
    }
}

#[doc(hidden)]
pub use crate::contents::compat::node_pair::*;
