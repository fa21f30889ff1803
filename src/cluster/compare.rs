//! Compares the logs of several nodes entry by entry, and works out which node should lead and
//! whether the others can catch up.

use super::identity::{are_connected, ensure_same_group, group_of, unread};
use super::merge::{ReplicaLogCursor, advance_together};
use crate::broker::salvage::{LogCopies, LogCopy, LogEntry, LogReplica as _, LogReplicationInfo};
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::contents::replicas::{
    ComparedLog, ComparedNode, ReplicaComparison, ReplicaFix, ReplicaLogStatus,
};
use crate::contents::rows::Explanation;
use crate::facts;
use crate::input;
use crate::model::result::outcome::EndKind;
use crate::model::{Fact, Outcome, Progress};
use crate::operations;
use crate::operations::salvager_for;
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
    let nodes = input::SUPPORTED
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
    let simulated = simulate_nodes(nodes, progress)?;
    let names: BTreeSet<&String> = simulated
        .iter()
        .flat_map(|node| node.copies.keys())
        .collect();
    let mut on_entry = progress_reporter(nodes, progress);
    let mut has_shared_log = false;
    let mut recreated = Vec::new();
    let mut results = Vec::new();
    for name in names {
        let copies = copies_of_log(name, &simulated);
        has_shared_log |= copies.len() > 1;
        let groups = group_by_log_id(copies);
        if groups.len() > 1 {
            recreated.push(name.clone());
        }
        for group in groups {
            let result = CopiesComparison::compare_copies(group, &mut on_entry).map_err(unread)?;
            results.push((name, result));
        }
    }
    let compared_logs = results.iter().map(|(_, result)| result);
    let is_unconfirmed = !are_known_replicas(nodes, compared_logs.clone()).map_err(unread)?;
    if !has_shared_log {
        return Err(Explanation::new("nothing-shared", facts! {}));
    }
    let worse_copies = count_worse_copies(nodes.len(), compared_logs);
    let mut logs: Vec<_> = results
        .iter()
        .filter_map(|(name, result)| result.to_compared_log(name, &worse_copies))
        .collect();
    if is_unconfirmed {
        let diverged = logs.iter_mut().filter(|log| log.diverges_at.is_some());
        for copy in diverged.flat_map(|log| &mut log.nodes) {
            if copy.fix == ReplicaFix::Replace {
                copy.fix = ReplicaFix::Unknown;
            }
        }
    }
    let metadata_forks_at = results.iter().find_map(|(_, log)| log.metadata_fork());
    Ok(ReplicaComparison {
        has_partitions: simulated.iter().any(|node| node.has_partitions),
        nodes: simulated.into_iter().map(|node| node.summary).collect(),
        logs,
        recreated,
        is_unconfirmed,
        metadata_forks_at,
    })
}

/// Counts for each node the logs of which another node has a better copy. Among equally good copies
/// of a log, the node with the lowest count leads, so that one node leads all logs where possible.
fn count_worse_copies<'c>(
    node_count: usize,
    logs: impl Iterator<Item = &'c CopiesComparison> + Clone,
) -> Vec<usize> {
    (0..node_count)
        .map(|node| logs.clone().filter(|log| log.is_outranked(node)).count())
        .collect()
}

/// Returns a callback that counts the bytes of each entry, and reports progress at intervals.
fn progress_reporter(nodes: &[Node], progress: &mut dyn FnMut(Progress)) -> impl FnMut(&LogEntry) {
    const STEP_BYTES: u64 = 8 << 20;
    let mut state = Progress {
        bytes: 0,
        of: nodes.iter().map(|node| node.store.bytes()).sum(),
    };
    move |entry| {
        let previous_step = state.bytes / STEP_BYTES;
        state.bytes = state.bytes.saturating_add(entry.place.length);
        if state.bytes / STEP_BYTES != previous_step {
            progress(state);
        }
    }
}

/// One node's copy of a log, with its statistics.
type ReplicaCopy<'l> = (ReplicaStats, &'l dyn LogCopy);

/// Separates copies that have different ids. A topic that was deleted and created again while a
/// node was down has the same name there, but it is another log.
fn group_by_log_id(copies: Vec<ReplicaCopy<'_>>) -> Vec<Vec<ReplicaCopy<'_>>> {
    let ids: BTreeSet<&str> = copies
        .iter()
        .filter_map(|(_, copy)| copy.unique_log_id())
        .collect();
    if ids.len() <= 1 {
        return vec![copies];
    }
    let mut by_id: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (stats, copy) in copies {
        by_id
            .entry(copy.unique_log_id())
            .or_default()
            .push((stats, copy));
    }
    by_id.into_values().collect()
}

/// One node after its simulated startup.
struct SimulatedNode {
    summary: ComparedNode,
    has_partitions: bool,
    copies: LogCopies,
    /// The end offset of each log after startup, or `None` if the node does not start.
    log_ends: Option<BTreeMap<String, i64>>,
}

/// Simulates the startup of each node. It fails if the nodes cannot be replicas.
fn simulate_nodes(
    nodes: &[Node],
    progress: &mut dyn FnMut(Progress),
) -> Result<Vec<SimulatedNode>, Explanation> {
    let mut simulated = Vec::new();
    let mut first_family = None;
    for (index, node) in nodes.iter().enumerate() {
        let recovery = recover_node(node, progress)?;
        let Outcome { broker, end, .. } = &recovery.outcome;
        let family = first_family.get_or_insert_with(|| broker.family.clone());
        if *family != broker.family {
            let facts = facts! {
                left = Fact::word(family.clone()),
                right = Fact::word(broker.family.clone()),
            };
            return Err(Explanation::new("other-broker", facts));
        }
        for earlier in nodes.iter().take(index) {
            ensure_same_group([(&earlier.name, &earlier.store), (&node.name, &node.store)])?;
        }
        let salvager = salvager_for(&node.store, &node.request).map_err(unread)?;
        let starts = end.gets_ready();
        simulated.push(SimulatedNode {
            summary: ComparedNode {
                name: node.name.clone(),
                starts,
            },
            has_partitions: broker.has_partitions(),
            log_ends: starts.then(|| salvager.log_ends(&recovery)),
            copies: salvager
                .log_copies(&with_other_nodes(nodes, index, node), &node.request)
                .map_err(unread)?,
        });
    }
    Ok(simulated)
}

/// Returns the store of `node`, which is at `index`, with the others as its replicas. They can know
/// of a log that this node should have.
fn with_other_nodes(nodes: &[Node], index: usize, node: &Node) -> Store {
    let others = nodes.iter().enumerate().filter(|(at, _)| *at != index);
    let mut store = node.store.clone();
    store.set_replicas(others.map(|(_, other)| other.store.clone()).collect());
    store
}

/// Simulates the startup of a node. It fails if the node's options are invalid or its store cannot
/// be read.
fn recover_node(
    node: &Node,
    progress: &mut dyn FnMut(Progress),
) -> Result<RecoveryResult, Explanation> {
    let path = || Fact::path(&node.name);
    let with_state = false;
    let recovery =
        operations::recover(&node.store, &node.request, with_state, progress).map_err(|error| {
            Explanation::new("unread", facts! { path = path(), why = error.to_string() })
        })?;
    // A running broker can delete or shorten a file after it was listed.
    if let Some(error) = &recovery.outcome.end.unread {
        return Err(unread(error.clone()));
    }
    if recovery.outcome.end.kind == EndKind::Unreadable {
        return Err(Explanation::new("no-store", facts! { path = path() }));
    }
    Ok(recovery)
}

/// Returns every node's copy of the log `name`, with empty statistics.
fn copies_of_log<'l>(name: &str, nodes: &'l [SimulatedNode]) -> Vec<ReplicaCopy<'l>> {
    let mut replicas = Vec::new();
    for (index, node) in nodes.iter().enumerate() {
        if let Some(copy) = node.copies.get(name) {
            let kept_end = node
                .log_ends
                .as_ref()
                .map(|ends| ends.get(name).copied().unwrap_or(0));
            replicas.push((
                ReplicaStats::new(index, copy.replication_info(), kept_end),
                &**copy,
            ));
        }
    }
    replicas
}

/// Returns true if a message that they share connects all nodes that have messages. The name of
/// their group connects two nodes too, unless they have different messages at the same offsets.
fn are_known_replicas<'c>(
    nodes: &[Node],
    logs: impl Iterator<Item = &'c CopiesComparison> + Clone,
) -> Result<bool, ReadError> {
    let groups = nodes.iter().map(|node| group_of(&node.store));
    let groups = groups.collect::<Result<Vec<_>, _>>()?;
    let is_named = |node: usize| groups.get(node).is_some_and(|names| !names.is_empty());
    let copies = logs.clone().flat_map(|log| &log.replicas);
    let diverge = |a: usize, b: usize| {
        let logs = logs.clone().flat_map(|log| &log.replicas);
        logs.filter(|copy| copy.node == a && !copy.info.is_metadata)
            .any(|copy| copy.lacks.get(&b).is_some_and(|it| it.fork.is_some()))
    };
    let with_messages: BTreeSet<usize> = copies
        .filter_map(|copy| copy.last.is_some().then_some(copy.node))
        .collect();
    let sharing: BTreeSet<(usize, usize)> =
        logs.clone().flat_map(|log| &log.sharing).copied().collect();
    Ok(are_connected(&Vec::from_iter(with_messages), |a, b| {
        is_named(a) && is_named(b) && !diverge(a, b) || sharing.contains(&(a.min(b), a.max(b)))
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

impl MissingEntries {
    /// Returns true if some of the entries belong to the history that both copies share.
    fn begin_before_fork(&self) -> bool {
        self.fork
            .as_ref()
            .is_none_or(|fork| self.first < fork.offset)
    }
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

    /// Notes whether `entry` is in a later file than the first. That matters only for a log whose
    /// offsets are byte positions.
    fn record_file_of(&mut self, entry: &LogEntry) {
        if self.info.needs_overlap {
            self.has_several_files |= entry.offset.abs_diff(self.info.start) != entry.place.offset;
        }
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
        if let Some(fork) = leader.fork_with(self).filter(|fork| fork.offset < end) {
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

    /// Returns where the copy `other` diverges from this one.
    fn fork_with(&self, other: &Self) -> Option<&LogDivergence> {
        self.lacks.get(&other.node)?.fork.as_ref()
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
    /// Reads all copies of a log in lockstep, and records where they differ.
    fn compare_copies(
        copies: Vec<ReplicaCopy<'_>>,
        on_entry: &mut dyn FnMut(&LogEntry),
    ) -> Result<Self, ReadError> {
        let (replicas, copies): (Vec<_>, Vec<_>) = copies.into_iter().unzip();
        // Each node compacts on its own, so an entry below this offset may rightly be missing.
        let compacted_to = replicas
            .iter()
            .map(|replica| replica.info.compacted_to)
            .max()
            .unwrap_or(0);
        let mut comparison = Self {
            replicas,
            diverges_at: None,
            sharing: BTreeSet::new(),
            altered: EntryCount::default(),
            in_other_epoch: BTreeMap::new(),
        };
        let items: Result<Vec<_>, _> = copies.iter().map(|copy| copy.read_entries()).collect();
        let mut cursors = items?
            .into_iter()
            .map(ReplicaLogCursor::new)
            .collect::<Result<Vec<_>, _>>()?;
        while let Some(offset) = advance_together(&mut cursors)? {
            for (index, cursor) in cursors.iter().enumerate() {
                if let Some(entry) = cursor.entry_at(offset) {
                    on_entry(entry);
                    comparison.add_entry(index, entry, &cursors, compacted_to);
                }
            }
        }
        comparison.record_damage(cursors, compacted_to);
        Ok(comparison)
    }

    /// Compares an `entry` of the copy at `index` with the other copies, whose `cursors` have
    /// advanced to the same offset.
    fn add_entry(
        &mut self,
        index: usize,
        entry: &LogEntry,
        cursors: &[ReplicaLogCursor<'_>],
        compacted_to: i64,
    ) {
        let Some(replica) = self.replicas.get_mut(index) else {
            return;
        };
        replica.record_file_of(entry);
        let node = replica.node;
        // The bytes are compared with those of the nearest earlier copy that has the entry.
        let mut earlier_copies = self.replicas.iter().zip(cursors).take(index);
        let earlier_copy = earlier_copies.rfind(|(_, cursor)| cursor.has_entry(entry));
        let is_counted = earlier_copy.is_some();
        if let Some((earlier, cursor)) = earlier_copy
            && let Some(same_entry) = cursor.entry_at(entry.offset)
        {
            self.compare_bytes((earlier.node, node), same_entry, entry);
        }
        if entry.offset >= compacted_to {
            self.record_copies_lacking(node, entry, is_counted, cursors);
        }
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
    fn record_copies_lacking(
        &mut self,
        node: usize,
        entry: &LogEntry,
        is_counted: bool,
        cursors: &[ReplicaLogCursor<'_>],
    ) {
        let messages = if is_counted { 0 } else { entry.messages };
        for (replica, cursor) in self.replicas.iter_mut().zip(cursors) {
            if cursor.has_entry(entry) {
                continue;
            }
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

    /// Returns where two copies of the metadata log begin to have different histories. An old
    /// leader's uncommitted records are no such fork, because a later epoch replaces them.
    fn metadata_fork(&self) -> Option<i64> {
        let copies = self.replicas.iter().filter(|copy| copy.info.is_metadata);
        let forks = copies.flat_map(|copy| {
            copy.lacks.values().filter_map(|missing| {
                let fork = missing.fork.as_ref()?;
                (!fork.is_between_epochs || fork.offset == 0).then_some(fork.offset)
            })
        });
        forks.min()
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

    /// Returns the state of this log on `node`, relative to the leader's copy.
    fn status_of(&self, node: usize, leader: &ReplicaStats) -> ReplicaLogStatus {
        match self.replicas.iter().find(|replica| replica.node == node) {
            Some(replica) => compare_replica_with_leader(replica, leader),
            // A node without a copy of this log has nothing to catch up on.
            None => ReplicaLogStatus {
                catches_up: true,
                ..ReplicaLogStatus::default()
            },
        }
    }

    /// Chooses the leader and summarizes the comparison, or returns `None` if all copies are empty.
    /// `worse_copies` counts, for each node, the logs of which another node has a better copy.
    fn to_compared_log(&self, name: &str, worse_copies: &[usize]) -> Option<ComparedLog> {
        let is_empty = |replica: &ReplicaStats| replica.last.is_none() && replica.damaged == 0;
        if self.replicas.iter().all(is_empty) {
            return None;
        }
        let leader = self.replicas.iter().max_by_key(|replica| {
            let tie_break = (worse_copies.get(replica.node), replica.node);
            (self.leader_rank(replica), Reverse(tie_break))
        })?;
        let node_count = worse_copies.len();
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
            nodes: (0..node_count)
                .map(|node| self.status_of(node, leader))
                .collect(),
            elected: leader.info.is_elected,
            metadata: leader.info.is_metadata,
            altered: self.altered.count,
            altered_at: self.altered.first_offset,
        })
    }
}

/// Returns the state of one copy relative to the leader's, and what must be done about it.
fn compare_replica_with_leader(replica: &ReplicaStats, leader: &ReplicaStats) -> ReplicaLogStatus {
    let fork = leader.fork_with(replica);
    let (catches_up, fix) = if replica.node == leader.node {
        (replica.startup_keeps_all_entries(), leader_fix(leader))
    } else {
        (
            replica.catches_up_with(leader),
            follower_fix(replica, leader),
        )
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

/// A leader fetches from no other node, so it needs a repair if startup truncates its log or if it
/// lacks entries of the shared history.
fn leader_fix(leader: &ReplicaStats) -> ReplicaFix {
    let lacks_shared_history = leader.lacks.values().any(MissingEntries::begin_before_fork);
    if leader.startup_keeps_all_entries() && !lacks_shared_history {
        ReplicaFix::None
    } else {
        ReplicaFix::Repair
    }
}

/// Returns what `follower` needs in order to end up with the leader's log.
fn follower_fix(follower: &ReplicaStats, leader: &ReplicaStats) -> ReplicaFix {
    let equals_leader = follower.startup_keeps_all_entries()
        && leader.fork_with(follower).is_none()
        && !follower.lacks.contains_key(&leader.node);
    if equals_leader {
        ReplicaFix::None
    } else if follower.catches_up_with(leader) {
        ReplicaFix::Fetch
    } else {
        ReplicaFix::Replace
    }
}
