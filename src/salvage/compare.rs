//! Compares the logs of several nodes entry by entry, and works out which node should lead and
//! whether the others can catch up.

use super::identity::{are_connected, ensure_same_group, group_of, unread};
use super::merge::{LockstepLogReader, ReplicaLogCursor};
use super::salvager_for;
use crate::broker::RecoveryOptions;
use crate::broker::salvage::{LogCopies, LogCopy, LogEntry, LogReplicationInfo};
use crate::brokers;
use crate::contents::replicas::{
    ComparedLog, ComparedNode, ReplicaComparison, ReplicaFix, ReplicaLogStatus,
};
use crate::contents::rows::Explanation;
use crate::facts;
use crate::recovery::result::outcome::EndKind;
use crate::recovery::{Fact, Outcome, Progress};
use crate::store::{ReadError, Store};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// One node to compare.
pub struct Node {
    /// What the user calls the node.
    pub name: String,
    pub store: Store,
    /// The version and the settings of this node's broker.
    pub request: RecoveryOptions,
}

/// Compares the nodes whose folders are all in one input. The text key of an error is `nodes.<id>`.
pub(crate) fn compare_nodes_in_input(
    input: Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<ReplicaComparison, Explanation> {
    let nodes = brokers::SUPPORTED
        .open_nodes(input, options, progress)
        .into_iter();
    let nodes = nodes.map(|(name, opened)| Node {
        name,
        request: options.with_config(opened.conf.as_ref()),
        store: opened.store,
    });
    compare(&nodes.collect::<Vec<_>>(), progress)
}

/// Compares the nodes of one RocketMQ broker group or one Kafka cluster. The text key of an error
/// is `nodes.<id>`.
pub fn compare(
    nodes: &[Node],
    progress: &mut dyn FnMut(Progress),
) -> Result<ReplicaComparison, Explanation> {
    let mut comparison = ReplicaComparison::default();
    let logs = start_nodes(nodes, &mut comparison, progress)?;
    let names: BTreeSet<&String> = logs.iter().flat_map(|(copies, _)| copies.keys()).collect();
    let mut read = Progress {
        bytes: 0,
        of: nodes.iter().map(|node| node.store.bytes()).sum(),
    };
    let mut on_entry = |entry: &LogEntry| {
        let before = read.bytes;
        read.bytes = before.saturating_add(entry.place.length);
        if before >> 23 != read.bytes >> 23 {
            progress(read);
        }
    };
    let mut has_shared_log = false;
    let mut tallies = Vec::new();
    for name in names {
        let replicas = copies_of_log(name, &logs, &comparison.nodes);
        has_shared_log |= replicas.len() > 1;
        // A topic that was deleted and created again while a node was down has the same name there,
        // but it is another log.
        let ids: BTreeSet<&str> = replicas.iter().filter_map(|(_, copy)| copy.id()).collect();
        if ids.len() > 1 {
            comparison.recreated.push(name.clone());
        }
        let mut by_id: BTreeMap<_, (Vec<ReplicaStats>, Vec<&dyn LogCopy>)> = BTreeMap::new();
        for (replica, copy) in replicas {
            let id = copy.id().filter(|_| ids.len() > 1);
            by_id.entry(id).or_default().extend([(replica, copy)]);
        }
        for (replicas, copies) in by_id.into_values() {
            let tally = CopiesComparison::compare_copies(replicas, &copies, &mut on_entry);
            tallies.push((name, tally.map_err(unread)?));
        }
    }
    let compared = || tallies.iter().map(|(_, tally)| tally);
    comparison.is_unconfirmed = !are_known_replicas(nodes, compared()).map_err(unread)?;
    // Break ties between equally good copies of a log by preferring the node that has a worse copy
    // in the fewest other logs. One node then leads all logs where possible.
    let worse_copies = |node| {
        tallies
            .iter()
            .filter(|(_, tally)| tally.is_outranked(node))
            .count()
    };
    let worse_copies: Vec<usize> = (0..nodes.len()).map(worse_copies).collect();
    comparison.logs = tallies
        .iter()
        .filter_map(|(name, tally)| tally.to_compared_log(name, &worse_copies))
        .collect();
    if !has_shared_log {
        return Err(Explanation::new("nothing-shared", facts! {}));
    }
    Ok(comparison)
}

/// The logs of one node, and the end offset of each after startup.
type NodeLogs = (LogCopies, BTreeMap<String, i64>);

/// Simulates the startup of each node, adds the node to `comparison` and returns its logs. It fails
/// if the nodes cannot be replicas.
fn start_nodes(
    nodes: &[Node],
    comparison: &mut ReplicaComparison,
    progress: &mut dyn FnMut(Progress),
) -> Result<Vec<NodeLogs>, Explanation> {
    let mut logs = Vec::new();
    let mut first_family = None;
    for node in nodes {
        let path = Fact::path(&node.name);
        let started = match brokers::recover(&node.store, &node.request, false, progress) {
            Ok(started) => started,
            Err(error) => {
                let facts = facts! { path = path, why = error.to_string() };
                return Err(Explanation::new("unread", facts));
            }
        };
        let Outcome { broker, end, .. } = &started.outcome;
        if end.kind == EndKind::Unreadable {
            return Err(Explanation::new("no-store", facts! { path = path }));
        }
        let family = first_family.get_or_insert_with(|| broker.family.clone());
        if *family != broker.family {
            let facts = facts! { left = Fact::word(family.clone()), right = Fact::word(broker.family.clone()) };
            return Err(Explanation::new("other-broker", facts));
        }
        for earlier in nodes.iter().take(logs.len()) {
            ensure_same_group([(&earlier.name, &earlier.store), (&node.name, &node.store)])?;
        }
        let salvager = salvager_for(&node.store, &node.request).map_err(unread)?;
        let ends = end.gets_ready().then(|| salvager.log_ends(&started));
        comparison.has_partitions = broker.has_records();
        comparison.nodes.push(ComparedNode {
            name: node.name.clone(),
            starts: ends.is_some(),
        });
        let copies = salvager.log_copies(&node.store, &node.request);
        logs.push((copies.map_err(unread)?, ends.unwrap_or_default()));
    }
    Ok(logs)
}

/// Returns every node's copy of the log `name`, with empty statistics.
fn copies_of_log<'l>(
    name: &str,
    logs: &'l [NodeLogs],
    nodes: &[ComparedNode],
) -> Vec<(ReplicaStats, &'l dyn LogCopy)> {
    let mut replicas = Vec::new();
    for (index, ((copies, ends), node)) in logs.iter().zip(nodes).enumerate() {
        if let Some(copy) = copies.get(name) {
            let kept_end = node.starts.then(|| ends.get(name).copied().unwrap_or(0));
            replicas.push((ReplicaStats::new(index, copy.info(), kept_end), &**copy));
        }
    }
    replicas
}

/// Returns true if the name of their group, or a message that they share, connects all nodes that
/// have messages.
fn are_known_replicas<'c>(
    nodes: &[Node],
    logs: impl Iterator<Item = &'c CopiesComparison> + Clone,
) -> Result<bool, ReadError> {
    let groups = nodes.iter().map(|node| group_of(&node.store));
    let groups = groups.collect::<Result<Vec<_>, _>>()?;
    let is_named = |node: usize| groups.get(node).is_some_and(|names| !names.is_empty());
    let copies = logs.clone().flat_map(|log| &log.replicas);
    let with_messages: BTreeSet<usize> = copies
        .filter_map(|copy| copy.last.is_some().then_some(copy.node))
        .collect();
    let sharing: BTreeSet<_> = logs.flat_map(|log| &log.sharing).collect();
    Ok(are_connected(&Vec::from_iter(with_messages), |a, b| {
        is_named(a) && is_named(b) || sharing.contains(&(a.min(b), a.max(b)))
    }))
}

/// The state of one node's copy of a log, accumulated while the copies are compared.
struct ReplicaStats {
    node: usize,
    info: LogReplicationInfo,
    /// The end of the log after startup, or `None` if the node does not start.
    kept_end: Option<i64>,
    last: Option<LogEntry>,
    has_several_files: bool,
    missing: u64,
    older: u64,
    damaged: u64,
    first_damage: Option<i64>,
    /// For each other node, by node index: the entries that its copy of the log has and this copy
    /// lacks.
    lacks: BTreeMap<usize, MissingEntries>,
}

/// The entries of another copy that one copy does not have.
struct MissingEntries {
    first: i64,
    fork: Option<LogDivergence>,
}

/// The offset at which two copies diverge: from there on, they have different entries at the same
/// offsets.
struct LogDivergence {
    offset: i64,
    /// True if the two entries at `offset` belong to different leader epochs, which lets a follower
    /// detect the divergence.
    is_between_epochs: bool,
    /// The number of messages from `offset` on that the other copy has and this one lacks.
    messages: u64,
}

impl ReplicaStats {
    fn new(node: usize, info: LogReplicationInfo, kept_end: Option<i64>) -> Self {
        Self {
            node,
            info,
            kept_end,
            last: None,
            has_several_files: false,
            missing: 0,
            older: 0,
            damaged: 0,
            first_damage: None,
            lacks: BTreeMap::new(),
        }
    }

    fn log_end_before_startup(&self) -> i64 {
        self.last.as_ref().map_or(self.info.start, |last| last.end)
    }

    /// Returns the end offset of the log after startup. If the node cannot start yet, the log is
    /// assumed to be truncated at its first damage.
    fn end_once_started(&self) -> i64 {
        self.kept_end
            .or(self.first_damage)
            .unwrap_or(self.log_end_before_startup())
    }

    fn startup_keeps_all_entries(&self) -> bool {
        self.end_once_started() >= self.log_end_before_startup()
    }

    /// Records that this copy lacks an entry of the copy on `node`.
    fn record_missing_entry(
        &mut self,
        node: usize,
        entry: &LogEntry,
        cursor: &ReplicaLogCursor<'_>,
    ) {
        let shortfall = self.lacks.entry(node).or_insert(MissingEntries {
            first: entry.offset,
            fork: None,
        });
        if let Some(own) = cursor.overlapping_entry(entry).filter(|own| !own.is_filler) {
            shortfall.fork.get_or_insert(LogDivergence {
                offset: entry.offset,
                is_between_epochs: own.epoch != entry.epoch,
                messages: 0,
            });
        }
        if let Some(fork) = &mut shortfall.fork {
            fork.messages = fork.messages.saturating_add(entry.messages);
        }
    }

    /// Returns true if this node, started without repairs, ends up with the log of `leader`. A
    /// follower fetches only the entries after the end of its own log.
    fn catches_up_with(&self, leader: &Self) -> bool {
        let mut end = self.end_once_started();
        if let Some(fork) = leader
            .lacks
            .get(&self.node)
            .and_then(|lacks| lacks.fork.as_ref())
            .filter(|fork| fork.offset < end)
        {
            if !(self.info.is_elected && fork.is_between_epochs) {
                return false;
            }
            end = fork.offset;
        }
        // An empty RocketMQ slave fetches only the master's last file (`DefaultHAConnection`).
        let can_fetch = !self.info.needs_overlap
            || end >= leader.info.start && (end > 0 || !leader.has_several_files);
        can_fetch
            && self
                .lacks
                .get(&leader.node)
                .is_none_or(|lacks| lacks.first >= end)
    }
}

/// The comparison of all copies of one log.
struct CopiesComparison {
    replicas: Vec<ReplicaStats>,
    diverges_at: Option<i64>,
    /// The pairs of nodes that have an entry in common, the lower index first.
    sharing: BTreeSet<(usize, usize)>,
    /// The entries whose copies differ only in bytes without a checksum.
    altered: EntryCount,
    /// For each pair of nodes, the latest entries whose copies differ in their epoch. A producer
    /// may have sent them again to a new leader, so they count as altered only once the pair agrees
    /// again.
    in_other_epoch: BTreeMap<(usize, usize), EntryCount>,
}

#[derive(Clone, Copy, Default)]
struct EntryCount {
    count: u64,
    first_offset: Option<i64>,
}

impl EntryCount {
    fn add(&mut self, other: Self) {
        self.count = self.count.saturating_add(other.count);
        self.first_offset = self
            .first_offset
            .into_iter()
            .chain(other.first_offset)
            .min();
    }
}

impl CopiesComparison {
    /// Reads all copies of a log in lockstep, and records where they differ. `replicas` and
    /// `copies` are in the same order.
    fn compare_copies(
        replicas: Vec<ReplicaStats>,
        copies: &[&dyn LogCopy],
        on_entry: &mut dyn FnMut(&LogEntry),
    ) -> Result<Self, ReadError> {
        let compacted_to = replicas
            .iter()
            .map(|replica| replica.info.compacted_to)
            .max()
            .unwrap_or(0);
        let nodes: Vec<usize> = replicas.iter().map(|replica| replica.node).collect();
        let mut tally = Self {
            replicas,
            diverges_at: None,
            sharing: BTreeSet::new(),
            altered: EntryCount::default(),
            in_other_epoch: BTreeMap::new(),
        };
        let mut merge = LockstepLogReader::new(
            copies
                .iter()
                .map(|copy| copy.items())
                .collect::<Result<Vec<_>, _>>()?,
        )?;
        while let Some(offset) = merge.advance()? {
            for (index, (source, node)) in merge.copies.iter().zip(&nodes).enumerate() {
                let Some(entry) = source.entry_at(offset) else {
                    continue;
                };
                on_entry(entry);
                if let Some(replica) = tally
                    .replicas
                    .get_mut(index)
                    .filter(|replica| replica.info.needs_overlap)
                {
                    replica.has_several_files |=
                        entry.offset.abs_diff(replica.info.start) != entry.place.offset;
                }
                let mut earlier = merge.copies.iter().zip(&nodes).take(index).rev();
                let twin = earlier.find(|(copy, _)| copy.has_entry(entry));
                let twin = twin.and_then(|(copy, other)| Some((copy.entry_at(offset)?, *other)));
                if let Some((twin, other)) = twin {
                    tally.compare_bytes((other, *node), twin, entry);
                }
                if offset >= compacted_to {
                    tally.compare_entry(*node, entry, twin.is_some(), &merge);
                }
            }
        }
        tally.record_damage(merge.copies, compacted_to);
        Ok(tally)
    }

    /// Takes each copy's damage and last entry from the cursor that has read it.
    fn record_damage(&mut self, cursors: Vec<ReplicaLogCursor<'_>>, compacted_to: i64) {
        let copies = self.replicas.iter().zip(&cursors);
        let undamaged: Vec<usize> = copies
            .filter(|(_, cursor)| cursor.damaged == 0)
            .map(|(replica, _)| replica.node)
            .collect();
        for (replica, cursor) in self.replicas.iter_mut().zip(cursors) {
            // Entries in the compacted range cannot be compared, because each node compacts
            // independently. If this copy is damaged in that range, assume that it lacks entries
            // that the undamaged copies have.
            if let Some(first) = cursor.first_damage
                && first.max(replica.info.start) < compacted_to
            {
                let lacks = |node: &usize| (*node, MissingEntries { first, fork: None });
                replica.lacks.extend(undamaged.iter().map(lacks));
            }
            replica.damaged = cursor.damaged;
            replica.first_damage = cursor.first_damage;
            replica.last = cursor.latest;
        }
    }

    /// Compares the copies that two nodes have of one entry.
    fn compare_bytes(&mut self, pair: (usize, usize), ours: &LogEntry, theirs: &LogEntry) {
        self.sharing.insert(pair);
        let entry = EntryCount {
            count: 1,
            first_offset: Some(ours.offset),
        };
        if ours.unprotected_hash == theirs.unprotected_hash {
            self.altered
                .add(self.in_other_epoch.remove(&pair).unwrap_or_default());
        } else if ours.epoch == theirs.epoch {
            self.altered.add(entry);
        } else {
            self.in_other_epoch.entry(pair).or_default().add(entry);
        }
    }

    /// Records which other copies of the log lack `entry` of the copy on `node`. `is_counted` is
    /// true if the same entry was already counted for an earlier node.
    fn compare_entry(
        &mut self,
        node: usize,
        entry: &LogEntry,
        is_counted: bool,
        merge: &LockstepLogReader<'_>,
    ) {
        let messages = if is_counted { 0 } else { entry.messages };
        for (replica, cursor) in self
            .replicas
            .iter_mut()
            .zip(&merge.copies)
            .filter(|(_, cursor)| !cursor.has_entry(entry))
        {
            if entry.offset < replica.info.start {
                replica.older = replica.older.saturating_add(messages);
                continue;
            }
            replica.missing = replica.missing.saturating_add(messages);
            replica.record_missing_entry(node, entry, cursor);
            if cursor.overlapping_entry(entry).is_some() {
                self.diverges_at.get_or_insert(entry.offset);
            }
        }
    }

    /// Returns the sort key for choosing the leader; the highest wins. If the copies have diverged,
    /// the one with the newest last entry wins, because clients have been using it. Otherwise the
    /// most complete copy wins.
    fn leader_rank(&self, replica: &ReplicaStats) -> impl Ord + use<> {
        let mut shortfalls = self
            .replicas
            .iter()
            .flat_map(|replica| replica.lacks.values());
        let has_fork = shortfalls.any(|lacks| lacks.fork.is_some());
        let history = replica.last.as_ref().filter(|_| has_fork).map(|last| {
            let time = (!replica.info.is_elected).then_some(last.time_ms);
            (last.epoch, time)
        });
        let completeness = (
            replica.lacks.is_empty(),
            replica.log_end_before_startup(),
            Reverse(replica.missing),
        );
        (
            history,
            completeness,
            replica.startup_keeps_all_entries(),
            replica.info.is_master,
            Reverse(replica.older),
        )
    }

    /// Returns true if another node has a better copy of this log than `node`. The metadata log is
    /// ignored, because it always differs between nodes.
    fn is_outranked(&self, node: usize) -> bool {
        let mut copies = self.replicas.iter();
        let own = copies.find(|replica| replica.node == node && !replica.info.is_metadata);
        own.is_some_and(|own| {
            self.replicas
                .iter()
                .any(|other| self.leader_rank(other) > self.leader_rank(own))
        })
    }

    /// Chooses the leader and summarizes the comparison, or returns `None` if all copies are empty.
    /// `worse_copies` counts, for each node, the logs of which another node has a better copy.
    fn to_compared_log(&self, name: &str, worse_copies: &[usize]) -> Option<ComparedLog> {
        self.replicas
            .iter()
            .find(|replica| replica.last.is_some() || replica.damaged > 0)?;
        let leader = self.replicas.iter().max_by_key(|replica| {
            let tie_break = (worse_copies.get(replica.node), replica.node);
            (self.leader_rank(replica), Reverse(tie_break))
        })?;
        let copy = |node: usize| match self.replicas.iter().find(|replica| replica.node == node) {
            Some(replica) => compare_replica_with_leader(replica, leader),
            None => ReplicaLogStatus {
                catches_up: true,
                ..ReplicaLogStatus::default()
            },
        };
        Some(ComparedLog {
            name: name.to_owned(),
            best: self
                .replicas
                .iter()
                .filter(|replica| replica.lacks.is_empty())
                .map(|replica| replica.node)
                .collect(),
            leader: leader.node,
            diverges_at: self.diverges_at,
            nodes: (0..worse_copies.len()).map(copy).collect(),
            elected: leader.info.is_elected,
            metadata: leader.info.is_metadata,
            altered: self.altered.count,
            altered_at: self.altered.first_offset,
        })
    }
}

fn compare_replica_with_leader(replica: &ReplicaStats, leader: &ReplicaStats) -> ReplicaLogStatus {
    let fork = leader
        .lacks
        .get(&replica.node)
        .and_then(|lacks| lacks.fork.as_ref());
    let is_leader = replica.node == leader.node;
    let is_complete = replica.startup_keeps_all_entries();
    let catches_up = if is_leader {
        replica.startup_keeps_all_entries()
    } else {
        replica.catches_up_with(leader)
    };
    let lacks_shared_history = |lacks: &MissingEntries| {
        lacks
            .fork
            .as_ref()
            .is_none_or(|fork| lacks.first < fork.offset)
    };
    let fix = match is_leader {
        true if !is_complete || replica.lacks.values().any(lacks_shared_history) => {
            ReplicaFix::Repair
        }
        true => ReplicaFix::None,
        false if is_complete && fork.is_none() && !replica.lacks.contains_key(&leader.node) => {
            ReplicaFix::None
        }
        false if catches_up => ReplicaFix::Fetch,
        false => ReplicaFix::Replace,
    };
    ReplicaLogStatus {
        start: Some(replica.info.start),
        end: Some(replica.log_end_before_startup()),
        end_after_startup: replica.kept_end,
        missing: replica.missing,
        older: replica.older,
        damaged: replica.damaged,
        catches_up,
        forks_at: fork.map(|fork| fork.offset),
        forked: fork.map_or(0, |fork| fork.messages),
        master: replica.info.is_master,
        fix,
    }
}
