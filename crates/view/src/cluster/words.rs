//! Puts the diagnosis of a cluster into words: a headline, the problems and some notes.

use crate::common::name_list::first_names;
use crate::summary::{Invocation, ShellCommand};
use std::collections::BTreeSet;
use storescope_advice::ClusterDiagnosis;
use storescope_advice::replicas::{ClusterCause, ClusterProblem, Need};
use storescope_bytes::store::StorePath;
use storescope_language::escape::shell_word;
use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::node_report::{ProblemLabels, Translations};
use storescope_model::contents::replicas::{
    ComparedLog, ComparedNode, IdentityKind, QuorumObstacle, Refusal, ReplicaComparison,
};
use storescope_model::facts;
use storescope_model::result::advice::{AdvisedAction, StatedProblem};
use storescope_model::{Fact, Facts, Location};

/// Stands for a node in a command, where only a copy or a summary of that node was given.
pub const NODE_PLACEHOLDER: &str = "HOST:PATH";
/// A sentence names this many logs or nodes, and counts the rest.
const MAX_NAMES: usize = 4;

pub struct ClusterWords<'w> {
    pub diagnosis: &'w ClusterDiagnosis<'w>,
    pub language: Language,
    /// How a command names the nodes. Its undo file is a folder.
    pub invocation: &'w Invocation,
    /// True if the nodes have just been repaired.
    pub is_repaired: bool,
}

/// Returns the invocation that names the nodes as the comparison does.
pub(crate) fn invocation_for(comparison: &ReplicaComparison) -> Invocation {
    Invocation {
        paths: comparison
            .nodes
            .iter()
            .map(|node| node.name.clone())
            .collect(),
        undo_file: "undo".to_owned(),
        ..Invocation::default()
    }
}

/// Returns the invocation that has a placeholder for each node.
pub fn invocation_for_copies(comparison: &ReplicaComparison) -> Invocation {
    Invocation {
        paths: vec![NODE_PLACEHOLDER.to_owned(); comparison.nodes.len()],
        options: Vec::from_iter(
            comparison
                .gone
                .ids
                .iter()
                .map(|id| ("--gone".to_owned(), id.clone())),
        ),
        is_archived: true,
        undo_file: "undo-dir".to_owned(),
        ..invocation_for(comparison)
    }
}

/// Splits `HOST:PATH`. Returns `None` for a plain path, which may begin with a Windows drive. An
/// IPv6 address keeps its brackets only after a user's name.
pub fn split_host(text: &str) -> Option<(&str, &str)> {
    let bracketed = match text.split_once("]:") {
        Some((host, path)) if host.starts_with('[') => Some((host.get(1..)?, path)),
        Some((host, path))
            if host
                .split_once("@[")
                .is_some_and(|(user, _)| !user.contains(':')) =>
        {
            Some((text.get(..=host.len())?, path))
        }
        _ => None,
    };
    let (host, path) = bracketed.or_else(|| text.split_once(':'))?;
    let is_drive = host.len() == 1 && (cfg!(windows) || path.starts_with('\\'));
    let is_path = host.is_empty() || host.starts_with(['/', '.', '\\']);
    (!is_drive && !is_path).then_some((host, path))
}

/// Returns `storescope repair --all-nodes` with `option`, whose value is the undo folder.
pub fn repair_command(invocation: &Invocation, option: &str) -> ShellCommand {
    let folder = shell_word(&invocation.undo_file);
    let mut command = invocation.command("repair", &[&format!("{option} {folder}")]);
    command.words.insert(1, "--all-nodes".to_owned());
    command
}

impl ClusterWords<'_> {
    pub fn headline(&self) -> Sentence {
        let (diagnosis, comparison) = (self.diagnosis, self.diagnosis.comparison);
        let (lost, _) = diagnosis.lost();
        let (saved, exported) = diagnosis.saved_and_exported();
        let is_blocked = diagnosis.needs(Need::Obstacle);
        let differs = diagnosis.has(ClusterCause::Lagging) || diagnosis.has(ClusterCause::OldFork);
        let key = match diagnosis.action() {
            _ if !comparison.same_nodes.is_empty() => keys::CLUSTER_HEAD_SAME_NODE,
            _ if comparison.metadata_forks_at.is_some() => keys::CLUSTER_HEAD_METADATA_FORK,
            _ if diagnosis.risks_topics() && comparison.quorum_obstacle.is_some() => {
                keys::CLUSTER_HEAD_LOST_QUORUM
            }
            _ if diagnosis.has(ClusterCause::PartialNode) => keys::CLUSTER_HEAD_PARTIAL_NODE,
            _ if diagnosis.has(ClusterCause::NoMajority) => keys::CLUSTER_HEAD_NO_MAJORITY,
            _ if diagnosis.has(ClusterCause::WipedQuorum) => keys::CLUSTER_HEAD_WIPED_QUORUM,
            _ if diagnosis.has(ClusterCause::EmptyMaster) => keys::CLUSTER_HEAD_EMPTY_MASTER,
            _ if comparison.is_unconfirmed => keys::CLUSTER_HEAD_UNCONFIRMED,
            _ if is_blocked && lost > 0 => keys::CLUSTER_HEAD_REFUSED_LOSES,
            _ if is_blocked => keys::CLUSTER_HEAD_REFUSED,
            _ if self.advises_repair() && saved > 0 && saved == lost => {
                keys::CLUSTER_HEAD_SAVES_ALL
            }
            _ if self.advises_repair() && saved > 0 => keys::CLUSTER_HEAD_SAVES,
            _ if self.advises_repair() && exported > 0 => keys::CLUSTER_HEAD_EXPORTS,
            _ if self.advises_repair() => keys::CLUSTER_HEAD_REPAIR,
            _ if diagnosis.has(ClusterCause::Altered) || diagnosis.has(ClusterCause::Recreated) => {
                keys::REPLICAS_NOT_EQUAL
            }
            _ if diagnosis.has(ClusterCause::Unequal) => keys::CLUSTER_HEAD_UNEQUAL,
            _ if diagnosis.has(ClusterCause::NoMaster) => keys::CLUSTER_HEAD_NO_MASTER,
            _ if diagnosis.has(ClusterCause::NoSlave) => keys::CLUSTER_HEAD_NO_SLAVE,
            action if action != AdvisedAction::Start => keys::CLUSTER_HEAD_NOT_READY,
            _ if diagnosis.has(ClusterCause::EmptyBroker) => keys::CLUSTER_HEAD_EMPTY_BROKER,
            _ if diagnosis.has(ClusterCause::NoReplica) => keys::CLUSTER_HEAD_NO_REPLICA,
            _ if diagnosis.has(ClusterCause::Absent) && differs => {
                keys::CLUSTER_HEAD_ABSENT_UNEQUAL
            }
            _ if diagnosis.has(ClusterCause::Absent) => keys::CLUSTER_HEAD_ABSENT,
            _ if diagnosis.has(ClusterCause::StaleSurvivors) => keys::CLUSTER_HEAD_STALE_SURVIVORS,
            _ if lost > 0 => keys::CLUSTER_HEAD_LOSES,
            _ if diagnosis.has(ClusterCause::NoLeader) => keys::CLUSTER_HEAD_NO_LEADER,
            _ if diagnosis.has(ClusterCause::TooFewReplicas) => keys::CLUSTER_HEAD_TOO_FEW_REPLICAS,
            _ if !comparison.gone.possibly_stale.is_empty() => keys::CLUSTER_HEAD_POSSIBLY_STALE,
            _ if !comparison.gone.ids.is_empty() => keys::CLUSTER_HEAD_REMAINING,
            _ if diagnosis.has(ClusterCause::OldFork) => keys::CLUSTER_HEAD_OLD_FORK,
            _ if diagnosis.has(ClusterCause::Lagging) => keys::CLUSTER_HEAD_LAGGING,
            _ if comparison.uncompared_logs().next().is_some() => keys::REPLICAS_SAME_WHERE_SHARED,
            _ => keys::REPLICAS_SAME,
        };
        let mut facts =
            facts! { lost = self.messages(lost), saved = saved, nodes = self.broker_count() };
        facts
            .extend(facts! { n = comparison.gone.lost.len(), stale = comparison.gone.stale.len() });
        if exported > 0 {
            facts.extend(facts! { exported = exported });
        }
        facts.extend(self.own_harm().into_iter().flatten());
        let Some(unread) = self.unread() else {
            return self.sentence(key, facts);
        };
        // These headlines vouch for entire copies.
        let key = match key {
            keys::CLUSTER_HEAD_ABSENT => keys::UNREAD_NODES_ABSENT,
            keys::CLUSTER_HEAD_LAGGING | keys::CLUSTER_HEAD_OLD_FORK => keys::UNREAD_NODES_START,
            keys::CLUSTER_HEAD_REMAINING => keys::UNREAD_NODES_REMAINING,
            keys::REPLICAS_SAME | keys::REPLICAS_SAME_WHERE_SHARED => keys::UNREAD_NODES_AGREE,
            key => key,
        };
        self.sentence(key, facts).then(unread)
    }

    /// Says how much a quick comparison has left out, if anything.
    pub fn unread(&self) -> Option<Sentence> {
        let logs = &self.diagnosis.comparison.logs;
        logs.iter().find_map(|log| log.compared_from)?;
        let sizes = logs.iter().filter_map(|log| log.unread_bytes);
        let facts = match sizes.reduce(u64::saturating_add) {
            Some(bytes) => facts! { bytes = bytes },
            None => facts! {},
        };
        Some(self.language.sentence(keys::UNREAD_NODES, &facts))
    }

    /// Returns the values `harm` and `harmed` of the worst problem that nodes have by themselves.
    pub(super) fn own_harm(&self) -> Option<Facts> {
        let problems = self.diagnosis.problems.iter();
        let harms = problems.filter_map(|problem| {
            let harm = match problem.cause {
                ClusterCause::FailedStartup => self.language.text(keys::WOULD_FAIL),
                _ => self.own_labels(problem)?.harm.as_deref()?,
            };
            Some((problem, harm))
        });
        let (problem, harm) = harms
            .min_by_key(|(problem, _)| (problem.need() == Need::Nothing, !problem.is_serious()))?;
        Some(facts! { harm = harm.to_owned(), harmed = self.nodes_of(problem) })
    }

    /// Returns the words in which a node has described a problem of its own.
    pub(super) fn own_labels<'p>(&self, problem: &ClusterProblem<'p>) -> Option<&'p ProblemLabels> {
        match problem.cause {
            ClusterCause::Own(own) => own.labels.get(self.language.tag()),
            _ => None,
        }
    }

    fn nodes_of(&self, problem: &ClusterProblem<'_>) -> String {
        self.list(problem.nodes.iter().map(|node| self.name(*node)))
    }

    /// Counts the nodes without the dedicated controllers, unless there are only those.
    fn broker_count(&self) -> usize {
        let comparison = self.diagnosis.comparison;
        let logs = comparison.logs.iter().filter(|log| !log.metadata);
        let copies = logs.flat_map(|log| log.nodes.iter().enumerate());
        let brokers: BTreeSet<_> = copies
            .filter_map(|(node, copy)| copy.start.and(Some(node)))
            .collect();
        match brokers.len() {
            0 | 1 => comparison.nodes.len(),
            count => count,
        }
    }

    /// A node's own problem that has outlasted one repair would outlast another.
    fn need_of(&self, problem: &ClusterProblem<'_>) -> Need {
        match (problem.need(), problem.cause) {
            (Need::Repair, ClusterCause::Own(_)) if self.is_repaired => Need::OwnSteps,
            (need, _) => need,
        }
    }

    pub(super) fn with_need(
        &self,
        need: Need,
    ) -> impl Iterator<Item = (usize, &ClusterProblem<'_>)> {
        let problems = self.diagnosis.problems.iter().enumerate();
        problems.filter(move |(_, problem)| self.need_of(problem) == need)
    }

    pub(super) fn advises_repair(&self) -> bool {
        self.with_need(Need::Repair).next().is_some()
    }

    pub fn causes(&self) -> Vec<Sentence> {
        let problems = self.diagnosis.problems.iter();
        problems
            .map(|problem| self.sentence(texts_of(problem.cause).1, self.facts_with_cost(problem)))
            .collect()
    }

    /// Says what is wrong, without what that costs.
    pub(super) fn brief_cause(&self, problem: &ClusterProblem<'_>) -> Sentence {
        let facts = match self.own_labels(problem) {
            Some(labels) => {
                facts! { nodes = self.nodes_of(problem), problem = labels.cause.clone() }
            }
            None => self.facts_of(problem),
        };
        self.sentence(texts_of(problem.cause).1, facts)
    }

    /// Returns the problems as the JSON output has them. Their places are the logs.
    pub(super) fn stated_problems(&self) -> Vec<StatedProblem> {
        let problems = self.diagnosis.problems.iter().zip(self.causes());
        let stated = problems.map(|(problem, sentence)| StatedProblem {
            id: texts_of(problem.cause).0.to_owned(),
            sentence: sentence.to_string(),
            findings: Vec::new(),
            places: problem
                .logs
                .iter()
                .map(|log| Location::whole(&StorePath::new(&log.name), 0))
                .collect(),
            lost: problem.lost,
        });
        stated.collect()
    }

    fn facts_with_cost(&self, problem: &ClusterProblem<'_>) -> Facts {
        let mut facts = self.facts_of(problem);
        match (problem.cause, problem.lost.as_it_is) {
            (ClusterCause::Holes, _) if let exported @ 1.. = problem.exported() => {
                facts.extend(facts! { exported = self.messages(exported) });
            }
            (_, Some(lost @ 1..)) => facts.extend(facts! { lost = self.messages(lost) }),
            _ => {}
        }
        facts
    }

    pub(super) fn facts_of(&self, problem: &ClusterProblem<'_>) -> Facts {
        let comparison = self.diagnosis.comparison;
        let mut facts = facts! {
            logs = self.list(problem.logs.iter().map(|log| &*log.name)),
            nodes = self.nodes_of(problem),
            state = self.language.text(state_of_copies(problem)),
            count = problem.nodes.len(),
        };
        let first = problem.logs.first();
        facts.extend(match (problem.cause, first) {
            (ClusterCause::MetadataFork(offset), _) => facts! { offset = offset },
            (ClusterCause::EmptyMaster, _) => facts! { other = self.list(comparison.logs.iter().map(|log| self.name(log.best.first().copied().unwrap_or(log.leader)))) },
            (ClusterCause::Altered, Some(log)) => facts! { log = Fact::path(&log.name), n = log.altered, offset = log.altered_at.unwrap_or(0) },
            (ClusterCause::Holes, Some(log)) => facts! { offset = log.repair.holes.first().map_or(0, |hole| hole.start) },
            (ClusterCause::OldFork, Some(log)) => facts! { offset = log.repair.old_fork.as_ref().map_or(0, |fork| fork.start) },
            (ClusterCause::NoMajority | ClusterCause::NoMaster, _) => facts! { ids = self.gone_ids() },
            (ClusterCause::NoReplica, _) => facts! { ids = self.gone_ids(), logs = self.list(comparison.gone.lost.iter().map(String::as_str)) },
            (ClusterCause::NoLeader, _) => facts! { ids = self.gone_ids(), logs = self.list(comparison.gone.waiting.iter().map(String::as_str)) },
            (ClusterCause::StaleSurvivors, _) => facts! { ids = self.gone_ids(), logs = self.list(comparison.gone.stale.iter().map(String::as_str)) },
            (ClusterCause::TooFewReplicas, _) => facts! { ids = self.gone_ids(), logs = self.list(comparison.gone.unwritable.iter().map(|(name, _)| name.as_str())) },
            (ClusterCause::Recreated, _) => facts! { logs = self.list(comparison.recreated.iter().map(String::as_str)) },
            (ClusterCause::Absent, _) => facts! {
                ids = self.list(comparison.absent_nodes.iter().map(String::as_str)),
                n = comparison.absent_nodes.len().max(comparison.unnamed_absent_nodes),
            },
            (ClusterCause::Refused(Refusal::Detached { other, .. } | Refusal::OtherEpochs { other, .. }), _) => facts! { other = self.name(other).to_owned() },
            (ClusterCause::Incomplete, _) if truncates_intact_entries(problem) => facts! { startup = self.language.text(keys::CLUSTER_TRUNCATES) },
            (ClusterCause::Own(own), _) => facts! { problem = self.translated(&own.sentence).to_owned() },
            _ => facts! {},
        });
        facts
    }

    pub(super) fn gone_ids(&self) -> String {
        self.diagnosis.comparison.gone.ids.join(", ")
    }

    /// Says what the comparison has left out.
    pub fn notes(&self) -> Vec<Sentence> {
        let comparison = self.diagnosis.comparison;
        let logs = |test: fn(&&ComparedLog) -> bool| {
            self.list(comparison.logs.iter().filter(test).map(|log| &*log.name))
        };
        // If only one of several hosts went down, its node soon finds another leader.
        let rebooted = comparison.nodes.iter().filter(|node| node.host_went_down);
        let finds_leader = rebooted.count() == 1 && comparison.nodes.len() > 1;
        let is_stuck = !finds_leader && self.diagnosis.action() == AdvisedAction::Start;
        // A controller that has restarted too can give the master its old epoch again.
        let may_repeat_epoch = self.has_controller()
            && comparison.resend_from_ms.is_some()
            && comparison.nodes.len() > 1
            && self.diagnosis.action() == AdvisedAction::Start;
        let notes = [
            (
                keys::CLUSTER_NOTE_OLDER,
                logs(|log| {
                    !log.metadata
                        && log.repair.refusal.is_none()
                        && log.nodes.iter().any(|copy| copy.older > 0)
                }),
            ),
            (
                keys::CLUSTER_NOTE_RUNNING,
                self.nodes_where(|node| node.running),
            ),
            (
                keys::REPLICAS_UNCOMPARED,
                self.list(comparison.uncompared_logs()),
            ),
            (
                keys::CLUSTER_NOTE_COMPACTED,
                logs(|log| {
                    log.repair.is_compacted && !log.repair.is_internal && log.nodes.len() > 1
                }),
            ),
            (
                keys::CLUSTER_NOTE_ESTIMATED,
                logs(|log| log.estimated && !log.metadata),
            ),
            (
                keys::CLUSTER_NOTE_FETCHING,
                logs(|log| !log.repair.fetching.is_empty()),
            ),
            (
                keys::CLUSTER_NOTE_STUCK_SLAVE,
                self.nodes_where(|_| may_repeat_epoch),
            ),
            (
                keys::CLUSTER_NOTE_GUARD,
                self.nodes_where(|node| node.host_went_down && is_stuck),
            ),
        ];
        let notes = notes.into_iter().filter(|(_, names)| !names.is_empty());
        notes
            .map(|(key, names)| self.sentence(key, facts! { logs = names.clone(), nodes = names }))
            .collect()
    }

    /// Returns the name of a node, which is only its host unless another node shares that.
    pub fn name(&self, node: usize) -> &str {
        fn host_of(node: &ComparedNode) -> Option<&str> {
            Some(split_host(&node.name)?.0)
        }
        let nodes = &self.diagnosis.comparison.nodes;
        let is_unique =
            |host: &&str| nodes.iter().filter(|it| host_of(it) == Some(host)).count() == 1;
        let own = nodes.get(node);
        own.map_or("", |node| {
            host_of(node).filter(is_unique).unwrap_or(&node.name)
        })
    }

    fn nodes_where(&self, test: impl Fn(&ComparedNode) -> bool) -> String {
        let nodes = self.diagnosis.comparison.nodes.iter().enumerate();
        self.list(
            nodes
                .filter(|(_, node)| test(node))
                .map(|(index, _)| self.name(index)),
        )
    }

    pub(super) fn list<'n>(&self, names: impl Iterator<Item = &'n str>) -> String {
        first_names(names, MAX_NAMES, self.language)
    }

    pub(super) fn messages(&self, count: u64) -> String {
        self.sentence(keys::CLUSTER_MESSAGES, facts! { n = count })
            .to_string()
    }

    pub(super) fn translated<'t>(&self, text: &'t Translations) -> &'t str {
        text.get(self.language.tag())
            .or(text.values().next())
            .map_or("", String::as_str)
    }

    /// For Kafka, the text `<key>.partitions` or `<key>.kafka` is used if it exists.
    pub(super) fn sentence(&self, key: &str, facts: Facts) -> Sentence {
        let endings = ["partitions", "kafka"].into_iter();
        let mut endings = endings.filter(|_| self.diagnosis.comparison.has_partitions);
        let variant =
            endings.find_map(|it| self.language.find_sentence(&format!("{key}.{it}"), &facts));
        variant.unwrap_or_else(|| self.language.sentence(key, &facts))
    }
}

fn truncates_intact_entries(problem: &ClusterProblem<'_>) -> bool {
    let mut copies = problem.logs.iter().flat_map(|log| &log.nodes);
    copies.any(|copy| {
        copy.damaged > 0
            && copy
                .end_after_startup
                .is_some_and(|end| Some(end) < copy.end)
    })
}

/// Returns the key of the word for the copies that the repair of `problem` completes.
fn state_of_copies(problem: &ClusterProblem<'_>) -> &'static str {
    let mut copies = problem.logs.iter().flat_map(|log| {
        let nodes = log.repair.receives.iter().chain(&log.repair.fetching);
        nodes.filter_map(|node| log.nodes.get(*node))
    });
    match (
        copies.clone().any(|copy| copy.damaged > 0),
        copies.any(|copy| copy.damaged == 0),
    ) {
        (true, false) => keys::CLUSTER_STATE_DAMAGED,
        (false, true) => keys::CLUSTER_STATE_INCOMPLETE,
        _ => keys::CLUSTER_STATE_EITHER,
    }
}

/// Returns the id of a cause, its text, and the text of its own step.
pub(super) fn texts_of(cause: ClusterCause<'_>) -> (&str, &'static str, Option<&'static str>) {
    use ClusterCause as Cause;
    match cause {
        Cause::SameNode(identity) => {
            let (text, step) = match identity {
                None => (keys::CLUSTER_SAME_FILES, keys::CLUSTER_STEP_ONCE),
                Some(IdentityKind::NodeId) => {
                    (keys::CLUSTER_SAME_NODE_ID, keys::CLUSTER_STEP_NODE_ID)
                }
                Some(IdentityKind::BrokerIdentity) => (
                    keys::CLUSTER_SAME_BROKER_IDENTITY,
                    keys::CLUSTER_STEP_BROKER_IDENTITY,
                ),
                Some(IdentityKind::DledgerId) => {
                    (keys::CLUSTER_SAME_DLEDGER_ID, keys::CLUSTER_STEP_DLEDGER_ID)
                }
            };
            ("same-node", text, Some(step))
        }
        Cause::PartialNode => (
            "partial-node",
            keys::CLUSTER_PARTIAL_NODE,
            Some(keys::CLUSTER_STEP_ALL_DIRECTORIES),
        ),
        Cause::Unformatted => (
            "not-formatted",
            keys::CLUSTER_UNFORMATTED,
            Some(keys::CLUSTER_STEP_FORMAT_NODE),
        ),
        Cause::EmptyMaster => (
            "empty-master",
            keys::CLUSTER_EMPTY_MASTER,
            Some(keys::CLUSTER_STEP_COPY_STORE),
        ),
        Cause::EmptyBroker => ("empty-broker", keys::CLUSTER_EMPTY_BROKER, None),
        Cause::EmptyBrokers => (
            "empty-brokers",
            keys::CLUSTER_EMPTY_BROKER,
            Some(keys::CLUSTER_STEP_COPY_PARTITIONS),
        ),
        Cause::MetadataFork(_) => ("metadata-fork", keys::REPLICAS_FORKED, None),
        Cause::Unconfirmed => (
            "unconfirmed",
            keys::REPLICAS_UNRELATED,
            Some(keys::REPLICAS_CONFIRM),
        ),
        Cause::Refused(Refusal::Unrelated { .. }) => {
            ("no-common-entry", keys::CLUSTER_UNRELATED, None)
        }
        Cause::Refused(Refusal::NoWinner { .. }) => ("no-winner", keys::CLUSTER_NO_WINNER, None),
        Cause::Refused(Refusal::Detached { .. }) => ("detached", keys::CLUSTER_DETACHED, None),
        Cause::Refused(Refusal::StaleFolder { .. }) => ("stale-folder", keys::CLUSTER_STALE, None),
        Cause::Refused(Refusal::OtherEpochs { .. }) => ("other-epochs", keys::CLUSTER_EPOCHS, None),
        Cause::Refused(Refusal::UnreadEpochs { .. }) => {
            ("unread-epochs", keys::CLUSTER_UNREAD_EPOCHS, None)
        }
        Cause::Interrupted => ("interrupted-repair", keys::CLUSTER_INTERRUPTED, None),
        Cause::OldFork => ("old-fork", keys::CLUSTER_OLD_FORK, None),
        Cause::Fork => ("fork", keys::CLUSTER_FORK, None),
        Cause::Incomplete => ("incomplete-copies", keys::CLUSTER_INCOMPLETE, None),
        Cause::Lagging => ("lagging-copies", keys::CLUSTER_LAGGING, None),
        Cause::Unequal => (
            "unequal-copies",
            keys::CLUSTER_UNEQUAL,
            Some(keys::CLUSTER_STEP_STOP),
        ),
        Cause::Holes => ("damaged-everywhere", keys::CLUSTER_HOLES, None),
        Cause::LostTail => ("missing-tail", keys::CLUSTER_LOST_TAIL, None),
        Cause::Altered => (
            "altered",
            keys::CLUSTER_ALTERED,
            Some(keys::REPLICAS_ALTERED),
        ),
        Cause::Recreated => ("recreated", keys::REPLICAS_RECREATED, None),
        Cause::Absent => (
            "absent-nodes",
            keys::CLUSTER_ABSENT,
            Some(keys::CLUSTER_STEP_ADD),
        ),
        Cause::NoMajority => (
            "no-majority",
            keys::CLUSTER_NO_MAJORITY,
            Some(keys::CLUSTER_STEP_REPLACE_VOTER),
        ),
        Cause::NoMaster => (
            "no-master",
            keys::CLUSTER_NO_MASTER,
            Some(keys::CLUSTER_STEP_PROMOTE),
        ),
        Cause::NoSlave => (
            "no-slave",
            keys::CLUSTER_NO_SLAVE,
            Some(keys::CLUSTER_STEP_ASYNC_MASTER),
        ),
        Cause::NoReplica => (
            "no-replica",
            keys::CLUSTER_NO_REPLICA,
            Some(keys::CLUSTER_STEP_NO_REPLICA),
        ),
        Cause::NoLeader => ("no-leader", keys::CLUSTER_NO_LEADER, None),
        Cause::StaleSurvivors => ("stale-survivors", keys::CLUSTER_STALE_SURVIVORS, None),
        Cause::TooFewReplicas => ("too-few-replicas", keys::CLUSTER_TOO_FEW_REPLICAS, None),
        Cause::WipedVoter => ("wiped-voter", keys::CLUSTER_WIPED_VOTER, None),
        Cause::WipedQuorum => ("wiped-quorum", keys::CLUSTER_WIPED_QUORUM, None),
        Cause::LostQuorum(obstacle) => {
            let step = match obstacle {
                QuorumObstacle::VoterUnavailable => keys::CLUSTER_STEP_ALL_VOTERS,
                QuorumObstacle::NoCopy => keys::CLUSTER_STEP_NO_METADATA,
                QuorumObstacle::Unformatted => keys::CLUSTER_STEP_FORMAT,
                QuorumObstacle::UnknownDirectory => keys::CLUSTER_STEP_METADATA_DIRECTORY,
            };
            ("lost-quorum", keys::CLUSTER_LOST_QUORUM, Some(step))
        }
        Cause::Held => ("held", keys::CLUSTER_HELD, None),
        Cause::FailedStartup => ("failed-startup", keys::CLUSTER_FAILS, None),
        Cause::Own(problem) => (&problem.id, keys::CLUSTER_OWN, None),
    }
}
