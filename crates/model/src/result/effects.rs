//! What a startup does to applications in its first hour, apart from the messages that it loses.

use serde::{Deserialize, Serialize};

/// The side effects of starting the broker on a store. Every member is a count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StartupSideEffects {
    /// Messages that consumers receive a second time.
    pub redelivered: u64,
    /// Delayed messages that are delivered before they are due.
    pub delivered_early: u64,
    /// Records of aborted transactions that `read_committed` consumers receive.
    pub aborted_delivered: u64,
    /// Records that `read_committed` consumers no longer receive although their transaction was, or
    /// may have been, committed. They are among the listed losses.
    pub committed_hidden: u64,
    /// Transactions that the broker will never complete, or that block the completion of others.
    pub transactions_stuck: u64,
    /// Transactions that are lost while undecided, or whose outcome changes.
    pub transactions_changed: u64,
    /// User messages that get another queue offset, so that groups skip or repeat messages.
    pub offsets_shifted: u64,
    /// Messages in the broker's internal queues that get another offset. Other records and files
    /// refer to them by offset.
    pub internal_offsets_shifted: u64,
    /// Filler messages that consumers can receive. A repair wrote them over destroyed messages.
    pub fillers: u64,
    /// Log files that retention deletes unless its settings are changed.
    pub deleted_by_retention: u64,
    /// Logs that will differ from their other replicas.
    pub replicas_diverge: u64,
    /// Records of the cluster's metadata that no other node can supply.
    pub metadata_lost: u64,
    /// Destroyed ranges of compacted logs. Each held at least one user message, and the files
    /// cannot show how many.
    pub uncounted_losses: u64,
}

impl StartupSideEffects {
    /// Returns the number of transactions that are stuck or changed.
    pub fn transactions_affected(&self) -> u64 {
        self.transactions_stuck
            .saturating_add(self.transactions_changed)
    }
}

/// Whether other nodes hold a copy of a log, and in which direction they copy it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicationRole {
    /// The log has no other replica.
    OnlyCopy,
    /// Another replica is in sync. After startup, this node fetches the truncated data from that
    /// replica again.
    Follower,
    /// Other replicas exist, but they copy from this node and send nothing back.
    Source,
    /// Other replicas exist, and the files do not show whether this node was their leader. It may
    /// have the only copy of some messages.
    Elected,
    /// Neither the files nor the settings show whether the log has other replicas.
    Unknown,
}
