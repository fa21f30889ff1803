//! Compares two nodes that have copies of the same queues, such as after a failover, to show what
//! is lost if only one continues.
//!
//! It compares only offsets. It does not check that the messages at an offset are the same on both
//! nodes.

use super::consumer_offsets::{ConsumerOffsets, GroupProgress, LogEnds, QueueEnds};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::{long_len, pos_of};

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
        let slave_replica = slave.replica.as_ref()?;
        let master_replica = master.replica.as_ref()?;
        let slave_end = slave_replica.end;
        let master_end = master.commit_log?.max_offset;
        let slave_epochs = &slave_replica.epochs;
        if slave_epochs.is_empty() {
            // With no epochs to compare, the slave resumes at the end of its own log.
            return Some(Self::Unasked);
        }
        // The new master gets an epoch above all known ones, because epochs only increase.
        let latest_epoch = slave_epochs.last().max(master_replica.epochs.last());
        let next_epoch = latest_epoch.map_or(1, |(epoch, _)| epoch.saturating_add(1));
        let master_epochs = master_replica.as_master(master_end, next_epoch);
        let consistent_point = |end| slave_epochs.consistent_point(slave_end, &master_epochs, end);
        // The slave truncates to the last offset on which the epochs agree. That is `offset` if it
        // connects at once, and `later_offset` once the master's log has grown.
        let (Some(offset), Some(later_offset)) =
            (consistent_point(master_end), consistent_point(i64::MAX))
        else {
            // The nodes share no epoch, so the slave can never follow this master.
            return Some(Self::Never);
        };
        let bytes = slave_end.saturating_sub(offset);
        let kept_to = later_offset.min(slave_end);
        Some(if bytes <= 0 {
            Self::KeepsAll
        } else if kept_to > offset {
            Self::CutsAtOnce {
                offset,
                bytes,
                kept_to,
            }
        } else {
            Self::Cuts { offset, bytes }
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

/// One node's queue ends and committed offsets, indexed for the comparison.
struct NodeOffsets<'a> {
    /// The ends by topic and queue id, or `None` if only a consumer offset file was given.
    queues: Option<BTreeMap<(&'a str, i32), &'a QueueEnds>>,
    /// The committed offsets by group, topic and queue id.
    committed: BTreeMap<(&'a str, &'a str, i32), i64>,
}

impl<'a> NodeOffsets<'a> {
    fn new(node: &'a ConsumerOffsets) -> Self {
        let queues = node
            .topics
            .iter()
            .map(|ends| ((ends.topic.as_str(), ends.queue_id), ends));
        let key = |row: &'a GroupProgress| (row.group.as_str(), row.topic.as_str(), row.queue_id);
        let committed = node
            .groups
            .iter()
            .filter(|row| !row.is_clients_own)
            .filter_map(|row| Some((key(row), row.consumer_offset?)));
        Self {
            queues: node.knows_queues().then(|| queues.collect()),
            committed: committed.collect(),
        }
    }

    /// Returns the end of a queue, which is 0 if the node lacks it, or `None` if it is unknown.
    fn queue_end(&self, topic: &'a str, queue_id: i32) -> Option<i64> {
        let ends = self.queues.as_ref()?.get(&(topic, queue_id));
        Some(ends.map_or(0, |ends| ends.max_offset))
    }

    /// Returns the offset up to which this node can redeliver the messages of a queue. If the node
    /// was given only as a consumer offset file, the `other` node's queue end applies, and there is
    /// no limit if that is unknown too.
    fn redelivery_limit(&self, other: &Self, topic: &'a str, queue_id: i32) -> i64 {
        self.queue_end(topic, queue_id)
            .or_else(|| other.queue_end(topic, queue_id))
            .unwrap_or(i64::MAX)
    }
}

impl NodePairComparison {
    /// Compares the queues and committed offsets of two nodes.
    pub fn of(left: &ConsumerOffsets, right: &ConsumerOffsets) -> Self {
        let mut comparison = Self {
            left: FailoverResult::new(left),
            right: FailoverResult::new(right),
            ..Self::default()
        };
        comparison.left.follower = SlaveTruncationAction::predict(right, left);
        comparison.right.follower = SlaveTruncationAction::predict(left, right);
        // A replica of a commit log should have all of its queues. Kafka spreads partitions over
        // nodes, so a partition that one node lacks is not lost.
        let may_have_commit_log =
            |node: &ConsumerOffsets| node.commit_log.is_some() || !node.knows_queues();
        let share_all_queues = may_have_commit_log(left) && may_have_commit_log(right);
        let left = NodeOffsets::new(left);
        let right = NodeOffsets::new(right);
        comparison.compare_queues(&left, &right, share_all_queues);
        comparison.compare_committed_offsets(&left, &right, share_all_queues);
        comparison
    }

    /// Compares the queues that both nodes have or, if they `share_all_queues`, that either has.
    fn compare_queues<'a>(
        &mut self,
        left: &NodeOffsets<'a>,
        right: &NodeOffsets<'a>,
        share_all_queues: bool,
    ) {
        let (Some(left), Some(right)) = (&left.queues, &right.queues) else {
            return;
        };
        let queues: BTreeSet<_> = left.keys().chain(right.keys()).collect();
        for queue in queues {
            let left_ends = left.get(queue).copied();
            let right_ends = right.get(queue).copied();
            if share_all_queues || (left_ends.is_some() && right_ends.is_some()) {
                self.compare_queue_ends(*queue, left_ends, right_ends);
            }
        }
    }

    /// Records the committed offsets that differ, and how far the groups are set back on each node.
    /// An offset that only one node has counts only if the nodes `share_all_queues`.
    fn compare_committed_offsets<'a>(
        &mut self,
        left: &NodeOffsets<'a>,
        right: &NodeOffsets<'a>,
        share_all_queues: bool,
    ) {
        let keys: BTreeSet<_> = left
            .committed
            .keys()
            .chain(right.committed.keys())
            .collect();
        let mut left_rollback = GroupOffsetRollback::default();
        let mut right_rollback = GroupOffsetRollback::default();
        for key in keys {
            let left_offset = left.committed.get(key).copied();
            let right_offset = right.committed.get(key).copied();
            let is_comparable =
                share_all_queues || (left_offset.is_some() && right_offset.is_some());
            if left_offset == right_offset || !is_comparable {
                continue;
            }
            let &(group, topic, queue_id) = key;
            let left_end = left.redelivery_limit(right, topic, queue_id);
            let right_end = right.redelivery_limit(left, topic, queue_id);
            left_rollback.add_queue_offsets(group, left_offset, right_offset, left_end);
            right_rollback.add_queue_offsets(group, right_offset, left_offset, right_end);
            self.groups.push(GroupPair {
                group: group.to_owned(),
                topic: topic.to_owned(),
                queue_id,
                left: left_offset,
                right: right_offset,
            });
        }
        left_rollback.write_totals(&mut self.left);
        right_rollback.write_totals(&mut self.right);
    }

    /// Records a queue that differs between the two nodes, and counts the messages that each lacks.
    /// Queues with the same end have forked if their last store times differ.
    fn compare_queue_ends(
        &mut self,
        (topic, queue_id): (&str, i32),
        left_queue: Option<&QueueEnds>,
        right_queue: Option<&QueueEnds>,
    ) {
        let log_ends = |queue: &QueueEnds| LogEnds {
            min_offset: queue.min_offset,
            max_offset: queue.max_offset,
        };
        // A queue that a node lacks counts as empty.
        let left = left_queue.map(log_ends).unwrap_or_default();
        let right = right_queue.map(log_ends).unwrap_or_default();
        let left_time = left_queue.and_then(|queue| queue.last_update);
        let right_time = right_queue.and_then(|queue| queue.last_update);
        let times_differ = left_time.is_some() && right_time.is_some() && left_time != right_time;
        let has_same_end = left.max_offset == right.max_offset;
        if has_same_end && !times_differ {
            return;
        }
        // Count only the extra messages that the node with the longer queue still has. Messages
        // that its retention has already deleted cannot be saved by choosing that node.
        let extra_messages = |queue: LogEnds, other: LogEnds| {
            let first_extra = other.max_offset.max(queue.min_offset);
            pos_of(queue.max_offset.saturating_sub(first_extra))
        };
        self.left.lost = self.left.lost.saturating_add(extra_messages(right, left));
        self.right.lost = self.right.lost.saturating_add(extra_messages(left, right));
        self.queues.push(QueuePair {
            topic: topic.to_owned(),
            queue_id,
            left,
            right,
            is_forked: has_same_end && times_differ,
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
    lagging_groups: BTreeSet<String>,
    groups_without_offset: BTreeSet<String>,
    redelivered_messages: i64,
}

impl GroupOffsetRollback {
    fn add_queue_offsets(&mut self, group: &str, here: Option<i64>, there: Option<i64>, end: i64) {
        match (here, there) {
            // Limit the count to the end of this node's queue, because this node has no later
            // messages to redeliver.
            (Some(here), Some(there)) if here < there.min(end) => {
                self.lagging_groups.insert(group.to_owned());
                let lag = there.min(end).saturating_sub(here);
                self.redelivered_messages = self.redelivered_messages.saturating_add(lag);
            }
            (None, Some(_)) => {
                self.groups_without_offset.insert(group.to_owned());
            }
            _ => {}
        }
    }

    fn write_totals(self, result: &mut FailoverResult) {
        result.groups_back = pos_of(long_len(self.lagging_groups.len()));
        result.groups_without = pos_of(long_len(self.groups_without_offset.len()));
        result.again = pos_of(self.redelivered_messages);
    }
}
