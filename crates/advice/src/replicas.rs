//! Everything that is decided about a cluster, without its words. As for one store, the action, the
//! costs and the steps follow from a list of problems.
//!
//! The nodes may start if no problem needs anything. Each problem breaks one of five conditions.
//!
//! | condition | added by |
//! |---|---|
//! | The nodes are distinct, complete and of one cluster. | `add_problems_of_input` |
//! | Every majority of the voters has the newest metadata. | `add_problems_of_metadata` |
//! | Every node that can be elected has all messages. | `add_refusals`, `add_problems_of_logs` |
//! | Some node can be elected. | `add_problems_of_election` |
//! | Each node is ready. | `add_problems_of_nodes` |

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use storescope_model::contents::node_report::NodeProblem;
use storescope_model::contents::replicas::{
    ComparedLog, ComparedNode, IdentityKind, LogRepair, QuorumObstacle, Refusal, ReplicaComparison,
    ReplicaFix, ReplicaLogStatus,
};
use storescope_model::effect::Cure;
use storescope_model::harm::Harm;
use storescope_model::ids;
use storescope_model::result::advice::{AdvisedAction, StatedLoss};

/// What is wrong with a cluster, what that costs, and what to do about it.
pub struct ClusterDiagnosis<'c> {
    pub comparison: &'c ReplicaComparison,
    /// The most serious comes first, and what only expires comes last.
    pub problems: Vec<ClusterProblem<'c>>,
}

pub struct ClusterProblem<'c> {
    pub cause: ClusterCause<'c>,
    pub logs: Vec<&'c ComparedLog>,
    pub nodes: BTreeSet<usize>,
    pub lost: StatedLoss,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ClusterCause<'c> {
    /// Two inputs are the same files, or different stores with this ID in common.
    SameNode(Option<IdentityKind>),
    /// Some directories of a node are not in the input.
    PartialNode,
    /// A node has lost a directory, and can get no copy until that is formatted.
    Unformatted,
    /// The configured master has no message, and so has lost its topics and offsets too.
    EmptyMaster,
    /// A node has an empty directory, and no metadata says which partitions it should have.
    EmptyBroker,
    /// Several nodes are like that, and one may have lost a partition that only another has.
    EmptyBrokers,
    MetadataFork(i64),
    /// Nothing shows that the nodes are replicas of each other.
    Unconfirmed,
    Refused(Refusal),
    Interrupted,
    /// A majority of the voters has lost the metadata, and a repair can give them a copy.
    WipedQuorum,
    /// The same, but no repair can do that yet.
    LostQuorum(QuorumObstacle),
    /// Fewer voters have lost it, but with their votes one can be elected whose copy is shorter.
    WipedVoter,
    Fork,
    /// The copies differ in old entries, and agree again afterwards.
    OldFork,
    /// A copy that can come to lead lacks entries, or its startup truncates some.
    Incomplete,
    /// Only copies that cannot come to lead differ.
    Lagging,
    /// The repair leaves copies different, because a replica is running or was not given.
    Unequal,
    Holes,
    LostTail,
    Altered,
    Recreated,
    Absent,
    /// The nodes that remain are no majority of the voters.
    NoMajority,
    /// The master is gone, and nothing promotes a slave.
    NoMaster,
    /// A synchronous master has no slave left.
    NoSlave,
    /// Every replica of some partitions is gone.
    NoReplica,
    /// Partitions may wait for a node that is gone.
    NoLeader,
    /// No remaining replica of some partitions was in sync.
    StaleSurvivors,
    /// Some partitions have fewer replicas left than a write needs.
    TooFewReplicas,
    /// `guard` would hold a node for entries that no other has either, until a repair records that.
    Held,
    FailedStartup,
    Own(&'c NodeProblem),
}

/// What a problem needs, in the order of the steps.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    /// No node may start until the operator has removed the cause.
    Obstacle,
    /// The operator must supply a node, or settle what the files do not show.
    Decision,
    Repair,
    /// The node needs more than a repair.
    OwnSteps,
    Nothing,
}

impl ClusterProblem<'_> {
    /// Returns true if starting as it is loses messages or stops a service, or is ruled out.
    pub fn is_serious(&self) -> bool {
        match self.cause {
            ClusterCause::Own(problem) if problem.is_serious => true,
            ClusterCause::FailedStartup
            | ClusterCause::WipedQuorum
            | ClusterCause::EmptyBroker
            | ClusterCause::NoMaster
            | ClusterCause::NoSlave
            | ClusterCause::StaleSurvivors
            | ClusterCause::TooFewReplicas
            | ClusterCause::NoReplica => true,
            _ => self.lost.as_it_is > Some(0) || self.need() == Need::Obstacle,
        }
    }

    pub fn is_downtime(&self) -> bool {
        matches!(self.cause, ClusterCause::Own(problem) if problem.is_downtime())
    }

    /// Returns the number of messages that the steps export, because no log can keep them.
    pub fn exported(&self) -> u64 {
        match self.cause {
            ClusterCause::Fork | ClusterCause::Refused(_) => self.lost.as_it_is.unwrap_or(0),
            ClusterCause::Holes => sum_of(&self.logs, |repair| repair.after_hole),
            _ => 0,
        }
    }

    pub fn need(&self) -> Need {
        use ClusterCause as Cause;
        let mut copies = self.logs.iter().flat_map(|log| &log.nodes);
        match self.cause {
            Cause::SameNode(_)
            | Cause::PartialNode
            | Cause::Unformatted
            | Cause::EmptyMaster
            | Cause::EmptyBrokers
            | Cause::NoMajority
            | Cause::MetadataFork(_)
            | Cause::LostQuorum(_)
            | Cause::Unconfirmed
            | Cause::Refused(_) => Need::Obstacle,
            Cause::Unequal
            | Cause::Altered
            | Cause::Recreated
            | Cause::Absent
            | Cause::NoReplica => Need::Decision,
            Cause::Interrupted
            | Cause::WipedQuorum
            | Cause::WipedVoter
            | Cause::Fork
            | Cause::Incomplete
            | Cause::Held => Need::Repair,
            Cause::Lagging if copies.any(|copy| copy.fix > ReplicaFix::Fetch) => Need::Repair,
            Cause::Lagging if self.logs.iter().any(|log| log.altered > 0) => Need::Repair,
            Cause::Holes if self.exported() > 0 => Need::Repair,
            Cause::Lagging
            | Cause::Holes
            | Cause::LostTail
            | Cause::OldFork
            | Cause::NoLeader
            | Cause::StaleSurvivors
            | Cause::TooFewReplicas
            | Cause::EmptyBroker => Need::Nothing,
            Cause::FailedStartup | Cause::NoMaster | Cause::NoSlave => Need::OwnSteps,
            Cause::Own(problem) => match problem.action {
                AdvisedAction::Start => Need::Nothing,
                AdvisedAction::Repair => Need::Repair,
                _ => Need::OwnSteps,
            },
        }
    }
}

impl<'c> ClusterDiagnosis<'c> {
    pub fn new(comparison: &'c ReplicaComparison) -> Self {
        let mut diagnosis = Self {
            comparison,
            problems: Vec::new(),
        };
        diagnosis.add_problems_of_input();
        diagnosis.add_problems_of_metadata();
        // A partition in a directory that was left out would count as empty.
        let is_partial = diagnosis.has(ClusterCause::PartialNode);
        if !is_partial {
            diagnosis.add_refusals();
        }
        diagnosis.add_for_nodes(ClusterCause::Interrupted, |node| node.interrupted);
        if !comparison.is_unconfirmed && !is_partial {
            diagnosis.add_problems_of_logs();
        }
        diagnosis.add_if(ClusterCause::Recreated, !comparison.recreated.is_empty());
        diagnosis.add_problems_of_election();
        diagnosis.add_problems_of_nodes();
        let is_down = comparison.nodes.iter().all(|node| !node.running);
        if is_down
            && diagnosis
                .problems
                .iter()
                .all(|problem| problem.need() > Need::Repair)
        {
            diagnosis.add_for_nodes(ClusterCause::Held, |node| node.held);
        }
        diagnosis.problems.sort_by_key(ClusterProblem::is_downtime);
        diagnosis
    }

    fn add(&mut self, cause: ClusterCause<'c>, logs: Vec<&'c ComparedLog>, nodes: BTreeSet<usize>) {
        let lost = lost_by(cause, &logs, self.comparison.has_partitions);
        self.problems.push(ClusterProblem {
            cause,
            logs,
            nodes,
            lost,
        });
    }

    fn add_if(&mut self, cause: ClusterCause<'c>, applies: bool) {
        if applies {
            self.add(cause, Vec::new(), BTreeSet::new());
        }
    }

    /// Adds one problem for all logs for which `affected` returns nodes, even if it returns none.
    fn add_for_logs(
        &mut self,
        cause: ClusterCause<'c>,
        affected: impl Fn(&LogRepair) -> Option<BTreeSet<usize>>,
    ) {
        let logs = self.comparison.logs.iter();
        let (mut logs, nodes): (Vec<_>, Vec<_>) = logs
            .filter_map(|log| Some((log, affected(&log.repair)?)))
            .unzip();
        logs.sort_by_key(|log| log.repair.is_internal);
        if !logs.is_empty() {
            self.add(cause, logs, nodes.into_iter().flatten().collect());
        }
    }

    fn add_for_nodes(
        &mut self,
        cause: ClusterCause<'c>,
        is_affected: impl Fn(&ComparedNode) -> bool,
    ) {
        let nodes = self.comparison.nodes.iter().enumerate();
        let nodes: BTreeSet<_> = nodes
            .filter_map(|(index, node)| is_affected(node).then_some(index))
            .collect();
        if !nodes.is_empty() {
            self.add(cause, Vec::new(), nodes);
        }
    }

    fn add_problems_of_input(&mut self) {
        let comparison = self.comparison;
        for same in &comparison.same_nodes {
            let cause = ClusterCause::SameNode(same.identity);
            self.add(cause, Vec::new(), same.nodes.into());
        }
        // The step for a lost quorum asks for every directory too.
        if comparison.quorum_obstacle != Some(QuorumObstacle::UnknownDirectory) {
            self.add_for_nodes(ClusterCause::PartialNode, |node| node.lacks_directories);
        }
        // The steps for a lost quorum say how to format its voters.
        let voters = &comparison.wiped_voters;
        let nodes = comparison.nodes.iter().enumerate();
        let empty = nodes.filter(|(index, node)| node.unformatted && !voters.contains(index));
        let empty: BTreeSet<_> = empty.map(|(index, _)| index).collect();
        if !empty.is_empty() {
            self.add(ClusterCause::Unformatted, Vec::new(), empty);
        }
        self.add_empty_nodes();
    }

    /// Adds the nodes with an empty directory that no repair can make ready.
    fn add_empty_nodes(&mut self) {
        let comparison = self.comparison;
        let logs = &comparison.logs;
        let copies_on = |node| logs.iter().filter_map(move |log| log.nodes.get(node));
        let nodes = 0..comparison.nodes.len();
        let (cause, empty): (_, BTreeSet<usize>) = if comparison.has_partitions {
            let is_absent = |copy: &ReplicaLogStatus| copy.start.is_none();
            let may_lack = |node: &usize| match comparison.nodes.get(*node) {
                Some(known) if known.has_empty_directory => copies_on(*node).any(is_absent),
                _ => copies_on(*node).all(is_absent),
            };
            let is_unassigned = !logs.iter().any(|log| log.metadata) && self.problems.is_empty();
            let empty: BTreeSet<_> = nodes.filter(|it| is_unassigned && may_lack(it)).collect();
            // No order of the startups protects a log that only some of these nodes have.
            let is_exposed = |log: &ComparedLog| {
                let copies = log.nodes.iter().enumerate();
                let holders = copies.filter(|(_, copy)| !is_absent(copy));
                let holders: BTreeSet<_> = holders.map(|(node, _)| node).collect();
                !holders.is_empty() && holders.is_subset(&empty) && holders != empty
            };
            match logs.iter().any(is_exposed) {
                true => (ClusterCause::EmptyBrokers, empty),
                false => (ClusterCause::EmptyBroker, empty),
            }
        } else {
            let is_empty_master = |copy: &ReplicaLogStatus| copy.master && copy.start >= copy.end;
            let is_repairable = logs.iter().all(|log| log.repair.refusal.is_none());
            let empty = nodes.filter(|node| is_repairable && copies_on(*node).any(is_empty_master));
            (ClusterCause::EmptyMaster, empty.collect())
        };
        let mut copies = logs.iter().flat_map(|log| &log.nodes);
        if !empty.is_empty() && copies.any(|copy| copy.start < copy.end) {
            self.add(cause, Vec::new(), empty);
        }
    }

    fn add_problems_of_metadata(&mut self) {
        let comparison = self.comparison;
        if let Some(offset) = comparison.metadata_forks_at {
            self.add_if(ClusterCause::MetadataFork(offset), true);
        }
        let cause = match comparison.quorum_obstacle {
            _ if comparison.wiped_voters.is_empty() => return,
            Some(obstacle) => ClusterCause::LostQuorum(obstacle),
            None if comparison.is_wiped_minority => ClusterCause::WipedVoter,
            None => ClusterCause::WipedQuorum,
        };
        self.add(cause, Vec::new(), comparison.wiped_voters.clone());
    }

    fn add_problems_of_election(&mut self) {
        let (comparison, gone) = (self.comparison, &self.comparison.gone);
        let lacks_nodes =
            !comparison.absent_nodes.is_empty() || comparison.unnamed_absent_nodes > 0;
        self.add_if(ClusterCause::Absent, lacks_nodes);
        self.add_if(ClusterCause::NoMajority, gone.lacks_majority);
        self.add_if(ClusterCause::NoMaster, gone.lacks_master);
        self.add_if(ClusterCause::NoSlave, gone.lacks_slave);
        self.add_if(ClusterCause::NoReplica, !gone.lost.is_empty());
        self.add_if(ClusterCause::StaleSurvivors, !gone.stale.is_empty());
        self.add_if(ClusterCause::NoLeader, !gone.waiting.is_empty());
        self.add_if(ClusterCause::TooFewReplicas, !gone.unwritable.is_empty());
    }

    fn add_refusals(&mut self) {
        let comparison = self.comparison;
        self.add_if(ClusterCause::Unconfirmed, comparison.is_unconfirmed);
        let mut kinds = Vec::new();
        for refusal in comparison.logs.iter().filter_map(|log| log.repair.refusal) {
            let kind = discriminant(&refusal);
            let is_explained =
                comparison.is_unconfirmed && matches!(refusal, Refusal::Unrelated { .. });
            if !kinds.contains(&kind) && !is_explained {
                kinds.push(kind);
                self.add_for_logs(ClusterCause::Refused(refusal), |repair| {
                    Some(
                        [repair
                            .refusal
                            .filter(|other| discriminant(other) == kind)?
                            .node()]
                        .into(),
                    )
                });
            }
        }
    }

    fn add_problems_of_logs(&mut self) {
        use ClusterCause as Cause;
        let any = |nodes: BTreeSet<usize>| Some(nodes).filter(|nodes| !nodes.is_empty());
        let all_if = |applies: bool| applies.then(BTreeSet::new);
        let mut add = |cause, affected: &dyn Fn(&LogRepair) -> _| {
            self.add_for_logs(cause, |repair| {
                Some(repair)
                    .filter(|repair| repair.refusal.is_none())
                    .and_then(affected)
            });
        };
        add(Cause::Fork, &|repair| any(repair.loses_fork.clone()));
        add(Cause::Incomplete, &|repair| {
            repair.at_risk.map(|_| repair.receives.clone())
        });
        add(Cause::Unequal, &|repair| any(repair.unequal.clone()));
        add(Cause::Holes, &|repair| all_if(!repair.holes.is_empty()));
        add(Cause::LostTail, &|repair| all_if(repair.lost_tail > 0));
        add(Cause::Altered, &|repair| all_if(repair.is_ambiguous));
        add(Cause::OldFork, &|repair| all_if(repair.old_fork.is_some()));
        add(Cause::Lagging, &|repair| {
            let nodes = repair
                .receives
                .difference(&repair.loses_fork)
                .chain(&repair.fetching);
            any(nodes.copied().collect()).filter(|_| repair.at_risk.is_none())
        });
    }

    /// Adds each node's own problems, except those that a problem of the same logs explains.
    /// Replicas often have the same one, which is listed once.
    fn add_problems_of_nodes(&mut self) {
        self.add_for_nodes(ClusterCause::FailedStartup, |node| {
            let mut problems = node.report.problems.iter();
            !node.starts
                && !node.running
                && problems.all(|problem| problem.action == AdvisedAction::Start)
        });
        let logs = self.problems.iter().flat_map(|problem| &problem.logs);
        let explained: BTreeSet<_> = logs.map(|log| &log.name).collect();
        let (is_repaired, stops_consumers) = (self.needs(Need::Repair), self.stops_consumers());
        let mut own: BTreeMap<_, (&NodeProblem, BTreeSet<usize>)> = BTreeMap::new();
        for (index, node) in self.comparison.nodes.iter().enumerate() {
            // What else a node lacks shows only once it has its metadata and all its directories.
            let is_complete = !self.comparison.wiped_voters.contains(&index)
                && !node.lacks_directories
                && !node.unformatted;
            for problem in node.report.problems.iter().filter(|_| is_complete) {
                let is_harmless = problem.action == AdvisedAction::Start;
                let is_explained = !problem.logs.is_empty()
                    && problem.logs.iter().all(|log| explained.contains(log))
                    && (is_harmless || is_repaired);
                // What else follows from unequal logs shows only once they are equal.
                let is_premature = is_harmless && is_repaired && problem.lost_as_it_is == Some(0);
                let is_said = stops_consumers && warns_of_running_consumers(problem);
                if !is_explained && !is_premature && !is_said && !self.is_shared_damage(problem) {
                    let key = (is_harmless, problem.rank, &problem.sentence);
                    own.entry(key)
                        .or_insert((problem, BTreeSet::new()))
                        .1
                        .insert(index);
                }
            }
        }
        for (problem, nodes) in own.into_values() {
            self.add(ClusterCause::Own(problem), Vec::new(), nodes);
        }
    }

    /// Returns true if a follower would repair `problem` by fetching entries again, although an
    /// equal copy has the same damage and needs no repair for it.
    fn is_shared_damage(&self, problem: &NodeProblem) -> bool {
        let nodes = self.comparison.nodes.iter();
        let mut others = nodes.flat_map(|node| &node.report.problems);
        let mut differing = self.comparison.differing_logs();
        problem.action == AdvisedAction::Repair
            && !problem.logs.is_empty()
            && differing.all(|log| !problem.logs.contains(&log.name))
            && others.any(|other| {
                other.action == AdvisedAction::Start
                    && (&other.id, &other.logs) == (&problem.id, &problem.logs)
            })
    }

    /// Returns true if consumers may have read messages that no disk has. Kafka's consumers detect
    /// that by the leader epoch.
    pub fn stops_consumers(&self) -> bool {
        !self.comparison.has_partitions && self.comparison.resend_from_ms.is_some()
    }

    pub fn needs(&self, need: Need) -> bool {
        self.problems.iter().any(|problem| problem.need() == need)
    }

    pub fn has(&self, cause: ClusterCause<'_>) -> bool {
        self.problems.iter().any(|problem| problem.cause == cause)
    }

    /// Returns what must happen before the nodes are started.
    pub fn action(&self) -> AdvisedAction {
        let copies = self.comparison.differing_logs().flat_map(|log| &log.nodes);
        let worst = copies.map(|copy| copy.fix).max();
        let is_unexplained = self.has(ClusterCause::Altered) || self.has(ClusterCause::Recreated);
        match worst {
            _ if !self.comparison.same_nodes.is_empty() => AdvisedAction::Unknown,
            _ if self.comparison.metadata_forks_at.is_some() => AdvisedAction::Unknown,
            _ if self.has(ClusterCause::PartialNode) => AdvisedAction::Unknown,
            Some(ReplicaFix::Replace) => AdvisedAction::Restore,
            _ if self.needs(Need::Obstacle) => AdvisedAction::Unknown,
            _ if self.needs(Need::Repair) => AdvisedAction::Repair,
            _ if is_unexplained || self.needs(Need::OwnSteps) => AdvisedAction::Unknown,
            _ => AdvisedAction::Start,
        }
    }

    /// Returns the node whose metadata log has the topics, if that of every other node has none.
    pub fn only_node_with_topics(&self) -> Option<usize> {
        let nodes = self.comparison.nodes.iter().enumerate();
        let mut holders = nodes.filter(|(_, node)| node.topics != Some(0));
        let (index, node) = holders.next()?;
        (node.topics.is_some() && holders.next().is_none()).then_some(index)
    }

    /// Returns true if the cluster could lose its topics, whose messages no count includes.
    pub fn risks_topics(&self) -> bool {
        let comparison = self.comparison;
        comparison.metadata_forks_at.is_some()
            || !comparison.wiped_voters.is_empty() && !comparison.is_wiped_minority
    }

    /// Returns true if no repair can begin. A log that cannot be made equal blocks no other.
    pub fn is_refused(&self) -> bool {
        let has_other_work = self.comparison.has_partitions && self.needs(Need::Repair);
        self.problems.iter().any(|problem| match problem.cause {
            ClusterCause::Refused(_) => !has_other_work,
            ClusterCause::NoMajority => false,
            _ => problem.need() == Need::Obstacle,
        })
    }

    /// Returns true if a repair would copy no entry, and every replica has been compared.
    pub fn has_equal_logs(&self) -> bool {
        use ClusterCause::{FailedStartup, NoMajority, NoMaster, NoReplica, NoSlave, Own};
        let mut logs = self.comparison.logs.iter();
        logs.all(|log| log.repair.receives.is_empty())
            && self.problems.iter().all(|problem| {
                problem.need() == Need::Nothing
                    || matches!(
                        problem.cause,
                        Own(_) | FailedStartup | NoMajority | NoMaster | NoSlave | NoReplica
                    )
            })
    }

    /// Returns a log and a node whose copy a repair would change. A running node may have got more
    /// entries since the last repair, so those do not count.
    pub fn first_unrepaired_copy(&self) -> Option<(&'c str, &'c str)> {
        let nodes = &self.comparison.nodes;
        let is_stopped = |node: usize| nodes.get(node).is_some_and(|node| !node.running);
        let logs = self.comparison.logs.iter();
        logs.filter(|log| log.repair.refusal.is_none())
            .find_map(|log| {
                let copies = log.repair.copies.iter();
                let wiped = self.comparison.wiped_voters.iter().filter(|_| log.metadata);
                let node = copies
                    .filter(|copy| is_stopped(copy.source))
                    .map(|copy| copy.node)
                    .chain(log.repair.loses_fork.iter().chain(wiped).copied())
                    .next()?;
                Some((log.name.as_str(), nodes.get(node)?.name.as_str()))
            })
    }

    /// Returns true if the logs are equal, and every node may be started.
    pub fn is_ready(&self) -> bool {
        self.has_equal_logs()
            && self
                .problems
                .iter()
                .all(|problem| problem.need() == Need::Nothing)
    }

    /// Returns the nodes whose copies must be repaired or examined before they start.
    pub fn nodes_with_unready_logs(&self) -> BTreeSet<usize> {
        use ClusterCause::{Altered, Holes, MetadataFork, Recreated, SameNode};
        let mut nodes = BTreeSet::new();
        for problem in self.problems.iter().filter(|it| it.need() != Need::Nothing) {
            match problem.cause {
                // A second copy of one node's store is a backup, which nobody starts.
                SameNode(_) => {}
                Altered | Holes | MetadataFork(_) | Recreated => {
                    nodes.extend(0..self.comparison.nodes.len());
                }
                _ => nodes.extend(&problem.nodes),
            }
        }
        nodes
    }

    /// Returns true if the nodes differ, or if they may not start as they are.
    pub(super) fn needs_attention(&self) -> bool {
        let comparison = self.comparison;
        comparison.differing_logs().next().is_some()
            || comparison.has_unexplained_difference()
            || comparison.nodes.iter().any(|node| !node.starts)
            || self.has(ClusterCause::NoReplica)
            || self.has(ClusterCause::StaleSurvivors)
            || self.has(ClusterCause::TooFewReplicas)
            || self.has(ClusterCause::EmptyBroker)
            || self.action() != AdvisedAction::Start
    }

    /// Returns the user messages that the steps keep in the logs, and those that they only export.
    pub fn saved_and_exported(&self) -> (u64, u64) {
        let (lost, remaining) = self.lost();
        let exported = self.problems.iter().map(ClusterProblem::exported);
        let exported = exported.fold(0, u64::saturating_add);
        let saved = lost.saturating_sub(remaining).saturating_sub(exported);
        (saved, exported)
    }

    /// Returns the user messages that are lost as it is, and after the steps.
    pub fn lost(&self) -> (u64, u64) {
        // The nodes of one commit log have the same messages, so their own losses overlap.
        let overlaps = |problem: &ClusterProblem<'_>| {
            matches!(problem.cause, ClusterCause::Own(_)) && !self.comparison.has_partitions
        };
        let sum = |share: fn(StatedLoss) -> Option<u64>| {
            let with_node = |node| {
                let problems = self.problems.iter();
                problems
                    .filter(|problem| !overlaps(problem) || problem.nodes.contains(&node))
                    .filter_map(|problem| share(problem.lost))
                    .fold(0, u64::saturating_add)
            };
            let nodes = 0..self.comparison.nodes.len();
            nodes.map(with_node).max().unwrap_or(0)
        };
        (
            sum(|lost| lost.as_it_is),
            sum(|lost| lost.advised.or(lost.as_it_is)),
        )
    }
}

fn warns_of_running_consumers(problem: &NodeProblem) -> bool {
    ids::find(&problem.id)
        .is_some_and(|(_, effect)| (effect.harm, effect.cure) == (Harm::Skipped, Cure::Precaution))
}

/// Adds up a count of the logs that hold user messages.
fn sum_of(logs: &[&ComparedLog], count: fn(&LogRepair) -> u64) -> u64 {
    let repairs = logs.iter().map(|log| &log.repair);
    let of_users = repairs.filter(|repair| !repair.is_internal);
    of_users.map(count).fold(0, u64::saturating_add)
}

fn lost_by(cause: ClusterCause<'_>, logs: &[&ComparedLog], has_partitions: bool) -> StatedLoss {
    let sum = |count| Some(sum_of(logs, count));
    let both = |lost| (lost, lost);
    let (as_it_is, advised) = match cause {
        ClusterCause::Fork => (sum(|repair| repair.forked), Some(0)),
        ClusterCause::Incomplete => (sum(|repair| repair.at_risk.unwrap_or(0)), Some(0)),
        ClusterCause::LostTail => both(sum(|repair| repair.lost_tail)),
        // The offsets of a commit log count bytes.
        ClusterCause::Holes if has_partitions => both(sum(|repair| {
            repair
                .holes
                .iter()
                .map(|hole| hole.end.abs_diff(hole.start))
                .fold(0, u64::saturating_add)
        })),
        ClusterCause::Holes if sum(|repair| repair.after_hole) > Some(0) => {
            (sum(|repair| repair.after_hole), Some(0))
        }
        ClusterCause::Lagging
        | ClusterCause::OldFork
        | ClusterCause::NoLeader
        | ClusterCause::TooFewReplicas => both(Some(0)),
        ClusterCause::Refused(Refusal::OtherEpochs { .. }) => {
            let lost = logs
                .iter()
                .filter_map(|log| log.truncated_by_newest_epoch());
            let lost = lost.map(|(messages, _)| messages);
            (Some(lost.fold(0, u64::saturating_add)), Some(0))
        }
        ClusterCause::Own(problem) => (problem.lost_as_it_is, problem.lost_as_advised),
        _ => (None, None),
    };
    StatedLoss { as_it_is, advised }
}
