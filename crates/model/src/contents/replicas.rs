//! The result of comparing the nodes of one RocketMQ broker group or one Kafka cluster by content.

use super::node_report::NodeReport;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::store::StorePath;

/// How the name of a summary file usually ends.
pub const SUMMARY_ENDING: &str = ".summary";

/// The result of comparing several nodes' copies of the same logs by content.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReplicaComparison {
    /// The nodes in the order in which they were given. All indexes refer to this list.
    pub nodes: Vec<ComparedNode>,
    /// The logs that hold data on at least one node, in the order of their names.
    pub logs: Vec<ComparedLog>,
    /// True for Kafka, whose logs are partitions.
    pub has_partitions: bool,
    /// True if neither a name nor a shared message shows that all nodes are replicas of each other.
    #[serde(default)]
    pub is_unconfirmed: bool,
    /// The partitions whose copies have different topic ids. Only copies with the same id were
    /// compared.
    #[serde(default)]
    pub recreated: Vec<String>,
    /// The offset from which the metadata logs have different histories, which the controllers
    /// cannot reconcile.
    #[serde(default)]
    pub metadata_forks_at: Option<i64>,
    /// The voters without the metadata, if a majority may lack the newest copy.
    #[serde(default)]
    pub wiped_voters: BTreeSet<usize>,
    /// Why a repair cannot give them another node's copy yet.
    #[serde(default)]
    pub quorum_obstacle: Option<QuorumObstacle>,
    /// The ids of the voters that were not given, if they are a majority.
    #[serde(default)]
    pub absent_voters: Vec<String>,
    /// The ids of the replicas that the metadata lists, and that were not given.
    #[serde(default)]
    pub absent_nodes: Vec<String>,
    /// The number of further nodes that the settings imply.
    #[serde(default)]
    pub unnamed_absent_nodes: usize,
    /// True if no file says how many nodes there are, so that one may have been forgotten.
    #[serde(default)]
    pub is_membership_unknown: bool,
    /// The inputs that are one node, or claim to be.
    #[serde(default)]
    pub same_nodes: Vec<SameNode>,
    /// What tells the nodes of this cluster apart, if the input shows that.
    #[serde(default)]
    pub identity: Option<IdentityKind>,
    /// True if the `wiped_voters` are too few to begin a new history by themselves.
    #[serde(default)]
    pub is_wiped_minority: bool,
    #[serde(default)]
    pub gone: GoneNodes,
    /// If every node has crashed, the time from which acknowledged messages may be on no disk.
    #[serde(default)]
    pub resend_from_ms: Option<i64>,
}

/// The nodes that will never return with their data, and what that means for the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GoneNodes {
    pub ids: Vec<String>,
    /// The partitions that may have no leader until an unclean election.
    pub waiting: Vec<String>,
    /// The partitions that have no other replica.
    pub lost: Vec<String>,
    /// True if the remaining voters are too few to elect a leader.
    pub lacks_majority: bool,
    /// True if only slaves remain, and nothing promotes one.
    pub lacks_master: bool,
    /// True if only a master remains, and it acknowledges nothing without a slave.
    pub lacks_slave: bool,
    /// The logs of which no remaining replica was in sync, so that they may lack the newest
    /// acknowledged messages.
    pub stale: Vec<String>,
    /// The logs for which the files do not show whether a remaining replica was in sync.
    pub possibly_stale: Vec<String>,
    /// The time from which the logs of both kinds may lack messages, unless one of them is empty.
    pub stale_from_ms: Option<i64>,
    /// The partitions whose remaining replicas are fewer than `min.insync.replicas`, each with
    /// their number.
    pub unwritable: Vec<(String, usize)>,
}

/// What a node's own files show about its reliance on the other nodes.
#[derive(Clone, Debug, Default)]
pub struct ReplicaState {
    pub has_replicas: bool,
    /// The logs that another node is known to be able to lead. The commit log has an empty name.
    pub led_elsewhere: BTreeSet<String>,
    /// The end of each log that has messages, if the node has lost the metadata that assigns them.
    pub without_metadata: BTreeMap<String, i64>,
    /// A file that every run of the broker writes, even if no message arrives.
    pub sign_of_life: Option<StorePath>,
    /// True if the node acknowledges a message only once it is on disk.
    pub flushes_each_message: bool,
    /// True if it does so only once a slave has the message, however few nodes run.
    pub waits_for_slave: bool,
}

/// What keeps a repair from restoring the metadata of wiped voters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum QuorumObstacle {
    /// A node is running, or was not given.
    VoterUnavailable,
    /// No node has an intact copy.
    NoCopy,
    Unformatted,
    /// A voter's directory for the metadata was not given, or nothing shows which it is.
    UnknownDirectory,
}

/// Where a node keeps the ID that no other node of its cluster may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum IdentityKind {
    /// Kafka's `meta.properties`.
    NodeId,
    /// The file `brokerIdentity` of RocketMQ's controller mode.
    BrokerIdentity,
    /// The setting `dLegerSelfId`, after which the folder of the log is named.
    DledgerId,
}

/// Two inputs that cannot be two nodes of one cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SameNode {
    pub nodes: [usize; 2],
    /// The ID that two different stores share. It is `None` if the inputs are the same files.
    pub identity: Option<IdentityKind>,
}

/// One node of a comparison.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComparedNode {
    pub name: String,
    /// Whether the broker starts on this node's files as they are.
    pub starts: bool,
    /// True if a broker holds the node's lock.
    #[serde(default)]
    pub running: bool,
    /// True if a repair of all nodes has begun here, and has not finished.
    #[serde(default)]
    pub interrupted: bool,
    /// True if `guard` would hold the node, because the others may have what it has lost.
    #[serde(default)]
    pub held: bool,
    /// True if `guard` would wait for another leader, because the node's host has gone down.
    #[serde(default, rename = "hostWentDown")]
    pub host_went_down: bool,
    /// True if some of the node's directories are not in the input.
    #[serde(default, rename = "lacksDirectories")]
    pub lacks_directories: bool,
    /// True if a directory of the node is empty, and has not been formatted.
    #[serde(default)]
    pub unformatted: bool,
    /// True if a directory of the node is empty, and the broker would take it for a new one.
    #[serde(default, rename = "hasEmptyDirectory")]
    pub has_empty_directory: bool,
    /// The number of user topics in the node's copy of the metadata, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topics: Option<usize>,
    /// The node's own problems, if it was asked for them.
    #[serde(default, skip_serializing_if = "NodeReport::is_empty")]
    pub report: NodeReport,
}

/// One log across all nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ComparedLog {
    /// `commitlog`, or a partition such as `orders-2`.
    pub name: String,
    /// The indexes of the nodes whose copy is complete: it has every entry that any other node has.
    pub best: Vec<usize>,
    /// The node whose copy the others should follow.
    pub leader: usize,
    /// The first offset at which two nodes have different intact content.
    pub diverges_at: Option<i64>,
    pub nodes: Vec<ReplicaLogStatus>,
    /// The nodes elect the leader of this log, so an operator cannot simply appoint one.
    pub elected: bool,
    /// The log is the cluster's metadata, which the controllers reconcile by themselves.
    pub metadata: bool,
    /// The number of entries that several nodes have, but with different bytes where no checksum
    /// shows which copy is damaged.
    #[serde(default)]
    pub altered: u64,
    /// The offset of the first of those entries.
    #[serde(default)]
    pub altered_at: Option<i64>,
    /// The offset before which a large log was not compared.
    #[serde(default)]
    pub compared_from: Option<i64>,
    /// The size of the files that were not read, on all nodes together.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unread_bytes: Option<u64>,
    /// True if the counts are estimates, because a copy comes from a summary file.
    #[serde(default)]
    pub estimated: bool,
    #[serde(default)]
    pub repair: LogRepair,
}

/// What a repair of all nodes does with one log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogRepair {
    /// True if the log holds the broker's own records.
    #[serde(rename = "internal")]
    pub is_internal: bool,
    /// True if a node has compacted the log. A copy may then rightly lack entries of that part.
    #[serde(default, rename = "compacted")]
    pub is_compacted: bool,
    /// The most messages that the repair saves, if a copy that lacks entries can come to lead.
    pub at_risk: Option<u64>,
    /// The nodes that receive entries, and the size of those.
    pub receives: BTreeSet<usize>,
    pub bytes: u64,
    #[serde(default)]
    pub copies: Vec<CopiedRange>,
    /// The nodes that give up an older history, and the number of messages that only they have.
    pub loses_fork: BTreeSet<usize>,
    pub forked: u64,
    /// The offsets from the first to the last of those messages, on any node.
    #[serde(default)]
    pub fork: Option<Range<i64>>,
    /// The offsets inside the log whose entries no node has.
    pub holes: Vec<Range<i64>>,
    /// Two times, in Unix milliseconds, between which all of those entries were written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hole_times_ms: Option<Range<i64>>,
    /// The number of acknowledged offsets after the end of every copy.
    pub lost_tail: u64,
    /// The nodes that cannot lead, and are left to fetch what they lack.
    pub fetching: Vec<usize>,
    /// The nodes that stay different, because a replica is running or was not given.
    pub unequal: BTreeSet<usize>,
    /// True if copies differ in bytes without a checksum, and nothing shows which are right.
    #[serde(rename = "ambiguous")]
    pub is_ambiguous: bool,
    pub refusal: Option<Refusal>,
    /// The first offsets at which the copies differ, although they agree again afterwards. They
    /// stay as they are.
    #[serde(default)]
    pub old_fork: Option<Range<i64>>,
    /// The messages after a hole that no filler can close. They are exported and truncated.
    #[serde(default)]
    pub after_hole: u64,
}

/// Offsets whose entries `node` gets from the node `source`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopiedRange {
    pub node: usize,
    pub source: usize,
    pub offsets: Range<i64>,
}

impl LogRepair {
    pub fn add_copy(&mut self, node: usize, source: usize, offsets: Range<i64>) {
        self.receives.insert(node);
        match self.copies.last_mut() {
            Some(last)
                if (last.node, last.source, last.offsets.end) == (node, source, offsets.start) =>
            {
                last.offsets.end = offsets.end
            }
            _ => self.copies.push(CopiedRange {
                node,
                source,
                offsets,
            }),
        }
    }
}

/// Why the copies of a log cannot be made equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Refusal {
    /// The copy conflicts with the others, and has no entry in common with them.
    Unrelated { node: usize },
    /// The copy forks from one with the same epoch or the same role.
    NoWinner { node: usize, offset: i64 },
    /// The copy ends before that of `other` starts.
    Detached {
        node: usize,
        end: i64,
        other: usize,
        start: i64,
    },
    /// The node's folder belongs to a deleted topic of the same name.
    StaleFolder { node: usize },
    /// The epoch file of RocketMQ's controller mode is older than that of `other`.
    OtherEpochs { node: usize, other: usize },
    /// No store has that epoch file, so the settings keep it elsewhere.
    UnreadEpochs { node: usize },
}

impl Refusal {
    pub fn node(self) -> usize {
        match self {
            Self::Unrelated { node }
            | Self::NoWinner { node, .. }
            | Self::Detached { node, .. }
            | Self::StaleFolder { node }
            | Self::UnreadEpochs { node }
            | Self::OtherEpochs { node, .. } => node,
        }
    }
}

/// One node's copy of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReplicaLogStatus {
    /// The offsets that the copy spans. They are `None` if the node is not a replica of this log.
    pub start: Option<i64>,
    pub end: Option<i64>,
    /// The offset at which the copy ends once the node has started, or `None` if it does not start.
    pub end_after_startup: Option<i64>,
    /// The number of messages that another node has and this node lacks. Only messages at or after
    /// this copy's start offset count.
    pub missing: u64,
    /// Messages before this copy's start that another node still has.
    pub older: u64,
    /// The number of damaged ranges.
    pub damaged: u64,
    /// True if the node, started without repairs, ends up with the same log as the leader.
    pub catches_up: bool,
    /// The offset at which this copy diverges from the leader's. `forked` counts this copy's
    /// messages from there on that the leader lacks.
    pub forks_at: Option<i64>,
    pub forked: u64,
    /// True if this node is configured as the master.
    pub master: bool,
    pub fix: ReplicaFix,
}

/// What one copy needs before it agrees with the leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ReplicaFix {
    #[default]
    None,
    /// The node fetches what it lacks after startup.
    Fetch,
    /// The node never catches up, so its copy must be replaced with the leader's.
    Replace,
    /// This copy is the leader's and needs a repair itself. Entries that it lacks are copied from
    /// the other nodes' files.
    Repair,
    /// The copy diverges from the leader's, and nothing shows that the nodes are replicas of each
    /// other. Neither copy may replace the other.
    Unknown,
}

impl ComparedLog {
    /// Returns true if any node's copy must catch up, be replaced or be repaired.
    pub fn has_replica_needing_fix(&self) -> bool {
        self.nodes.iter().any(|copy| copy.fix != ReplicaFix::None)
    }

    /// Returns how many messages the node with the newest epoch lacks, and an offset before which
    /// it lacks none. It is `None` unless the epoch files keep a repair from saving any of them.
    pub fn truncated_by_newest_epoch(&self) -> Option<(u64, i64)> {
        let Some(Refusal::OtherEpochs { other, .. }) = self.repair.refusal else {
            return None;
        };
        let newest = self.nodes.get(other).filter(|copy| copy.missing > 0)?;
        let received = self.repair.copies.iter().filter(|copy| copy.node == other);
        let starts = received
            .map(|copy| copy.offsets.start)
            .chain(self.repair.fork.as_ref().map(|fork| fork.start))
            .chain(self.diverges_at)
            .chain(newest.end);
        Some((newest.missing, starts.min()?))
    }
}

impl ReplicaComparison {
    /// Returns the logs whose copies differ. Metadata logs are left out, because they always differ
    /// between running nodes.
    pub fn differing_logs(&self) -> impl Iterator<Item = &ComparedLog> + Clone {
        self.logs
            .iter()
            .filter(|log| log.has_replica_needing_fix() && !log.metadata)
    }

    /// Yields each log of which `node` lacks messages that another node has, with their number. It
    /// leaves out what the node is certain to fetch: metadata, and the end of a fixed master's log.
    /// Any other node can be elected before it has fetched anything.
    pub fn shortfalls_of(&self, node: usize) -> impl Iterator<Item = (&str, u64)> {
        self.logs.iter().filter_map(move |log| {
            let copy = log.nodes.get(node)?;
            let has_master = log
                .nodes
                .get(log.leader)
                .is_some_and(|leader| leader.master && leader.missing == 0);
            let follows = has_master && !log.elected && !copy.master && copy.catches_up;
            (copy.missing > 0 && !log.metadata && !follows).then_some((&*log.name, copy.missing))
        })
    }

    /// Yields the names of the logs that only one of the nodes has.
    pub fn uncompared_logs(&self) -> impl Iterator<Item = &str> {
        let copies = |log: &ComparedLog| log.nodes.iter().filter_map(|copy| copy.start).count();
        self.logs
            .iter()
            .filter(move |log| {
                !log.metadata && copies(log) == 1 && !self.recreated.contains(&log.name)
            })
            .map(|log| log.name.as_str())
    }

    /// Returns true if the nodes differ in a way that their end offsets alone do not show.
    pub fn differs_in_content(&self) -> bool {
        let is_hidden = |copy: &ReplicaLogStatus| copy.damaged > 0 || copy.fix > ReplicaFix::Fetch;
        self.has_unexplained_difference()
            || self
                .differing_logs()
                .any(|log| log.diverges_at.is_some() || log.nodes.iter().any(is_hidden))
    }

    /// Returns true if copies differ in a way that does not show which of them is right.
    pub fn has_unexplained_difference(&self) -> bool {
        !self.recreated.is_empty()
            || self.metadata_forks_at.is_some()
            || self.logs.iter().any(|log| log.altered > 0)
    }
}
