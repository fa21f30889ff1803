//! Compares the copies of one log, and works out which should lead and whether the others catch up
//! without a repair.

use super::history::{Authority, authority};
use super::identity::are_connected;
use super::merge::{ReplicaLogCursor, advance_together};
use super::summary::{NodeSummary, Run};
use super::survey::{Replica, SharedLog};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;
use storescope_bytes::decode::num::u64_of;
use storescope_model::broker::salvage::LogReplicationInfo;
use storescope_model::contents::replicas::{ComparedLog, ReplicaFix, ReplicaLogStatus};

/// Returns true if a message that they share connects all nodes that have messages. The name of
/// their group connects two nodes too, unless they have different messages at the same offsets.
pub(super) fn are_known_replicas<'c>(
    nodes: &[NodeSummary],
    logs: impl Iterator<Item = &'c CopiesComparison> + Clone,
) -> bool {
    let is_named = |node: usize| nodes.get(node).is_some_and(|node| !node.group.is_empty());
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
    are_connected(&Vec::from_iter(with_messages), |a, b| {
        is_named(a) && is_named(b) && !diverge(a, b) || sharing.contains(&(a.min(b), a.max(b)))
    })
}

/// The state of one node's copy of a log, accumulated while the copies are compared.
struct ReplicaStats {
    node: usize,
    info: LogReplicationInfo,
    authority: Authority,
    /// Retention has deleted the entries before this offset.
    retained_from: i64,
    /// The end of the log after startup, or `None` if the node does not start.
    kept_end: Option<i64>,
    last: Option<Run>,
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
    fn new(copy: &Replica, lost_start: Option<i64>) -> Self {
        let Replica { node, log, .. } = copy;
        let ends = once(i64::MIN).chain(log.runs.iter().map(|run| run.end));
        let damage = log
            .runs
            .iter()
            .map(|run| run.follows_damage)
            .chain(once(log.ends_in_damage));
        let mut damage = ends
            .zip(damage)
            .filter_map(|(end, is_damaged)| is_damaged.then_some(end));
        Self {
            node: *node,
            info: log.info,
            authority: authority(copy),
            retained_from: lost_start.unwrap_or(log.info.start),
            kept_end: log.kept_end,
            last: log.runs.last().copied(),
            has_several_files: log.has_several_files,
            missing: 0,
            older: 0,
            damaged: u64_of(damage.clone().count()),
            first_damage: damage.next(),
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
    fn record_missing_entry(&mut self, node: usize, entry: &Run, cursor: &ReplicaLogCursor<'_>) {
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
pub(super) struct CopiesComparison {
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
    /// Walks all copies of a log in lockstep, and records where they differ.
    pub fn of(log: &SharedLog) -> Self {
        let compared_from = log.compacted_to().max(log.compared_from().unwrap_or(0));
        let mut comparison = Self {
            replicas: log
                .copies
                .iter()
                .map(|copy| ReplicaStats::new(copy, log.lost_start_of(copy)))
                .collect(),
            diverges_at: None,
            sharing: BTreeSet::new(),
            altered: EntryCount::default(),
            in_other_epoch: BTreeMap::new(),
        };
        let mut cursors: Vec<_> = log
            .copies
            .iter()
            .map(|copy| ReplicaLogCursor::new(&copy.log.runs))
            .collect();
        while let Some(offset) = advance_together(&mut cursors) {
            for (index, cursor) in cursors.iter().enumerate() {
                if let Some(entry) = cursor.entry_at(offset) {
                    comparison.add_entry(index, entry, &cursors, compared_from);
                }
            }
        }
        comparison.record_compacted_damage(log.compacted_to());
        comparison
    }

    /// Compares an `entry` of the copy at `index` with the other copies, whose `cursors` have
    /// advanced to the same offset.
    fn add_entry(
        &mut self,
        index: usize,
        entry: &Run,
        cursors: &[ReplicaLogCursor<'_>],
        compared_from: i64,
    ) {
        let Some(replica) = self.replicas.get(index) else {
            return;
        };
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
        if entry.offset >= compared_from {
            self.record_copies_lacking(node, entry, is_counted, cursors);
        }
    }

    fn record_compacted_damage(&mut self, compacted_to: i64) {
        let undamaged = self.replicas.iter().filter(|replica| replica.damaged == 0);
        let undamaged: Vec<usize> = undamaged.map(|replica| replica.node).collect();
        for replica in &mut self.replicas {
            // Entries in the compacted range cannot be compared, because each node compacts
            // independently. If this copy is damaged in that range, assume that it lacks entries
            // that the undamaged copies have.
            if let Some(first) = replica.first_damage
                && first.max(replica.info.start) < compacted_to
            {
                let lacks = |node: &usize| (*node, MissingEntries { first, fork: None });
                replica.lacks.extend(undamaged.iter().map(lacks));
            }
        }
    }

    /// Compares the copies that two nodes have of one entry.
    fn compare_bytes(&mut self, pair: (usize, usize), ours: &Run, theirs: &Run) {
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
        entry: &Run,
        is_counted: bool,
        cursors: &[ReplicaLogCursor<'_>],
    ) {
        let messages = if is_counted { 0 } else { entry.messages };
        for (replica, cursor) in self.replicas.iter_mut().zip(cursors) {
            if cursor.has_entry(entry) {
                continue;
            }
            if entry.offset < replica.retained_from {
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
    pub(crate) fn metadata_fork(&self) -> Option<i64> {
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
    /// it is the one whose history a repair keeps. Otherwise the most complete copy wins.
    fn leader_rank(&self, replica: &ReplicaStats) -> impl Ord + use<> {
        let mut shortfalls = self
            .replicas
            .iter()
            .flat_map(|replica| replica.lacks.values());
        let has_fork = shortfalls.any(|lacks| lacks.fork.is_some());
        let history = has_fork.then_some(replica.authority);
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
    pub(crate) fn is_outranked(&self, node: usize) -> bool {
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
    pub(crate) fn to_compared_log(
        &self,
        name: &str,
        worse_copies: &[usize],
    ) -> Option<ComparedLog> {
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
            ..ComparedLog::default()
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
