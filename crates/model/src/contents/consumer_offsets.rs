//! Where consumers resume after startup: the offset range of every queue, each group's committed
//! offset, and what it receives next.
//!
//! Three offsets are easily confused: a message's byte offset in the log, its sequence number in
//! its queue (the queue offset), and a group's committed offset. The committed offset is stored
//! separately, and is compared here with the queue offsets.
//!
//! Each broker fills in these types by reading its offset files as its next startup would.

use super::epochs::Epochs;
use super::rows::Explanation;
use crate::Finding;
use crate::result::missed::CommittedOffsets;
use crate::result::outcome::BrokerUsed;
use serde::{Deserialize, Serialize};
use storescope_bytes::store::StorePath;

/// The queues and consumer groups once the broker is ready. Unknown values are omitted, because a
/// missing offset is not 0.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ConsumerOffsets {
    /// Identifies the format to other programs; see [`crate::result::outcome::SCHEMA`].
    #[serde(default)]
    pub schema: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub broker: Option<BrokerUsed>,
    /// The startup time in Unix milliseconds. Without it, nothing is treated as expired.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
    pub topics: Vec<QueueEnds>,
    pub groups: Vec<GroupProgress>,
    /// The offset range of the commit log, for a broker that keeps one log for all topics.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit_log: Option<LogEnds>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dispatch: Option<DispatchLag>,
    /// The replication state, for a node in a controller's replica group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replica: Option<ReplicaEpochState>,
    /// Every file that contains consumer offsets, and whether this startup reads it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sources: Vec<ConsumerOffsetFile>,
    pub findings: Vec<Finding>,
}

impl ConsumerOffsets {
    /// Returns the committed offset of each group, topic and queue.
    pub fn committed_offsets(&self) -> CommittedOffsets {
        let entry = |row: &GroupProgress| {
            let key = (row.group.clone(), row.topic.clone(), row.queue_id);
            Some((key, row.consumer_offset?))
        };
        self.groups.iter().filter_map(entry).collect()
    }

    /// Serializes the offsets as `storescope offsets --json` prints them.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Returns true if the offset ranges of the queues are known. They are unknown if only a
    /// consumer offset file was read, without a store.
    pub fn knows_queues(&self) -> bool {
        self.commit_log.is_some() || !self.topics.is_empty()
    }

    /// Counts the committed offsets that were compared with the end of their queue.
    pub fn count_compared(&self) -> usize {
        self.groups.iter().filter(|row| row.diff.is_some()).count()
    }

    /// Returns the number of redeliveries. A message counts once for each group that receives it
    /// again.
    pub fn delivered_twice(&self) -> u64 {
        let again = self.groups.iter().filter_map(|row| row.next.again);
        again.fold(0, |sum, span| sum.saturating_add(span.messages))
    }
}

/// The offset range of a queue or a partition, as `mqadmin topicStatus` prints it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct QueueEnds {
    pub topic: String,
    pub queue_id: i32,
    /// The first offset that is served.
    pub min_offset: i64,
    /// The offset that the next message gets.
    pub max_offset: i64,
    /// The store time of the last message, in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_update: Option<i64>,
    /// The high watermark, if it is below the end. Consumers get the later records once enough
    /// replicas have them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub high_watermark: Option<i64>,
    /// The offset at which an open transaction blocks `read_committed` consumers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_stable_offset: Option<i64>,
    /// The offset range in the input files, if startup changes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<LogEnds>,
}

/// The start and end offsets of a log or a queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogEnds {
    pub min_offset: i64,
    pub max_offset: i64,
}

/// The state that a node uses to compare its log with its master's.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReplicaEpochState {
    /// The epochs as startup loads them.
    pub epochs: Epochs,
    /// The offset up to which the node knew the log to be replicated, limited to the end of the
    /// log.
    pub confirmed: i64,
    /// The end of the log at startup. It may be lower once the node becomes master.
    pub end: i64,
}

impl ReplicaEpochState {
    /// Returns the epochs that this node sends to its slaves once it is master. The new `epoch` is
    /// appended, unless its number or its start (`log_end`) is not higher than the previous
    /// epoch's.
    pub fn as_master(&self, log_end: i64, epoch: i32) -> Epochs {
        let mut epochs = self.epochs.clone();
        // A new master first dispatches its unconfirmed messages, and in doing so removes the
        // epochs that start at the end of the log.
        if self.confirmed < self.end {
            epochs.truncate_suffix(log_end);
        }
        epochs.begin(epoch, log_end);
        epochs
    }
}

/// How far the consume queues and the index lagged behind the commit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DispatchLag {
    pub reput_from_offset: i64,
    pub behind_bytes: i64,
    /// The log offset that the consume queues reached in the input files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queues_to: Option<i64>,
    /// The log offset that the index reached in the input files. Messages without a key are not
    /// indexed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub index_to: Option<i64>,
}

/// A group's progress on one queue, as `mqadmin consumerProgress` or
/// `kafka-consumer-groups --describe` prints it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GroupProgress {
    pub group: String,
    pub topic: String,
    pub queue_id: i32,
    /// The end offset of the queue, or `None` if the queue is not in this store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub broker_offset: Option<i64>,
    /// The committed offset, or `None` if none is stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consumer_offset: Option<i64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub diff: Option<i64>,
    /// The store time of the last consumed message in Unix milliseconds, as the broker's own tool
    /// reports it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_time: Option<i64>,
    /// The offset belongs to a broadcasting client, which stores it locally. No broker reads it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_clients_own: bool,
    /// The log offset of the next message that the group receives.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_offset: Option<i64>,
    /// How long retention keeps the group's unread messages. It is `None` if the group has no
    /// unread messages, if they are in the log file that is still being written, or if no startup
    /// time was given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept: Option<RetentionDeadline>,
    pub next: NextDelivery,
}

/// How long retention keeps a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RetentionDeadline {
    /// The earliest time at which the message expires, in Unix milliseconds.
    pub until: i64,
    /// The milliseconds from startup to `until`. It is zero or negative if the message has already
    /// expired.
    pub left: i64,
    /// The number of log files that are deleted before the message's file if the disk fills up.
    pub files_before: u64,
}

/// What a consumer group receives first after startup.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NextDelivery {
    /// The queue offset of the first message that the group receives. If the files do not determine
    /// the offset, it is `None` and `why` says what it depends on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offset: Option<i64>,
    /// Why the group resumes at that offset. Its text key is `next.<id>`.
    pub why: Explanation,
    /// The messages that the group has or may have consumed, and receives again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub again: Option<MessageSpan>,
    /// The messages that the group had not consumed and will never receive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub skipped: Option<MessageSpan>,
}

impl NextDelivery {
    /// Returns true if the group receives nothing from this queue until an operator acts.
    pub fn is_blocked(&self) -> bool {
        blocked::ALL.contains(&self.why.id.as_str())
    }
}

/// Consecutive messages of a queue, with the times of the first and the last if they are known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MessageSpan {
    pub from_offset: i64,
    pub messages: u64,
    /// Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_time: Option<i64>,
    /// Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_time: Option<i64>,
}

/// A file that contains consumer offsets.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ConsumerOffsetFile {
    pub path: StorePath,
    /// True if startup loads the offsets from this file.
    pub taken: bool,
    /// Why startup does or does not load this file. Its text key is `positions-file.<id>`.
    pub why: Explanation,
}

/// The reason for a group's next offset if the broker moves it back to the end of its queue.
pub const MOVED_TO_QUEUE_END: &str = "beyond-to-end";
/// The reason why a group's next offset is unknown if startup truncates its only commit.
pub const COMMIT_TRUNCATED: &str = "k-no-position";

/// The reasons for which a group receives nothing.
pub mod blocked {
    pub const CIRCLE: &str = "circle";
    pub const NOT_SERVED: &str = "not-served";
    pub const K_NOT_SERVED: &str = "k-not-served";
    pub const K_SET_ASIDE: &str = "k-set-aside";
    pub const K_SHARE_NO_STATE: &str = "k-share-receives-nothing";
    pub const K_STOPS: &str = "k-stops";

    pub(super) const ALL: [&str; 6] = [
        CIRCLE,
        NOT_SERVED,
        K_NOT_SERVED,
        K_SET_ASIDE,
        K_SHARE_NO_STATE,
        K_STOPS,
    ];
}
