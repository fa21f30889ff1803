//! Words the steps for the problems that only an operator can resolve.

use super::words::{ClusterWords, texts_of};
use crate::advice::replicas::{ClusterCause, ClusterProblem};
use crate::collections::SortedMap;
use crate::contents::replicas::{
    ComparedLog, IdentityKind, QuorumObstacle, Refusal, ReplicaLogStatus,
};
use crate::facts;
use crate::language::escape::shell_word;
use crate::language::{Sentence, keys};
use crate::model::{Fact, Facts};
use crate::view_model::summary::{DescribedStep, ShellCommand, step};

impl ClusterWords<'_> {
    /// Returns the step with the text `key`, and with its exception if it has one.
    pub(super) fn plain_step(&self, key: &str, facts: Facts) -> DescribedStep {
        let name = key.strip_prefix("cluster.step.");
        let otherwise = name.map(|name| format!("cluster.otherwise.{name}"));
        let otherwise = otherwise.and_then(|key| self.language.find_sentence(&key, &facts));
        DescribedStep {
            otherwise: otherwise.unwrap_or_default(),
            ..step(self.sentence(key, facts), Vec::new(), [])
        }
    }

    /// Returns the steps for the problem at `index`.
    pub(super) fn steps_by_hand(
        &self,
        index: usize,
        problem: &ClusterProblem<'_>,
    ) -> Vec<DescribedStep> {
        let logs = problem.logs.iter();
        let exports = logs.clone().flat_map(|log| self.exports_of_fork(log));
        let mut steps: Vec<_> = exports
            .map(|(text, command)| step(text, vec![index], [command]))
            .collect();
        let may_be_unmounted = matches!(
            problem.cause,
            ClusterCause::Unformatted
                | ClusterCause::EmptyMaster
                | ClusterCause::EmptyBrokers
                | ClusterCause::LostQuorum(QuorumObstacle::Unformatted | QuorumObstacle::NoCopy)
        );
        let own = |key| self.plain_step(key, self.facts_of(problem));
        let mut orders =
            Vec::from_iter(may_be_unmounted.then(|| own(keys::CLUSTER_STEP_CHECK_VOLUMES)));
        match texts_of(problem.cause).2 {
            _ if matches!(problem.cause, ClusterCause::MetadataFork(_)) => {
                orders.push(step(self.way_past_metadata_fork(), Vec::new(), []));
            }
            Some(key) => orders.push(own(key)),
            None => orders.extend(logs.filter_map(|log| self.step_past_refusal(log))),
        }
        steps.extend(orders.into_iter().map(|order| DescribedStep {
            problems: vec![index],
            ..order
        }));
        if problem.cause == ClusterCause::LostQuorum(QuorumObstacle::NoCopy) {
            let exports = self.exports_of_all_records().into_iter();
            steps.extend(exports.map(|(node, commands)| {
                let facts = facts! { node = Fact::path(self.name(node)) };
                let text = self.sentence(keys::CLUSTER_STEP_EXPORT_NODE, facts);
                step(text, vec![index], commands)
            }));
        }
        steps
    }

    /// Returns the commands for each node that together export every record once. A partition comes
    /// from its best copy, and what that lacks from the others.
    fn exports_of_all_records(&self) -> SortedMap<usize, Vec<ShellCommand>> {
        let logs = self.diagnosis.comparison.logs.iter();
        let logs = logs.filter(|log| !log.metadata && !log.repair.is_internal);
        let mut filters: SortedMap<usize, Vec<String>> = SortedMap::new();
        for log in logs {
            let Some((topic, partition)) = log.name.rsplit_once('-') else {
                continue;
            };
            let all = format!("topic:{topic} partition:{partition}");
            for copied in log.repair.copies.iter().filter(|it| it.node == log.leader) {
                let (from, to) = (copied.offsets.start, copied.offsets.end.saturating_sub(1));
                let part = format!("{all} offset:{from}..{to}");
                filters.entry(copied.source).or_default().push(part);
            }
            filters.entry(log.leader).or_default().push(all);
        }
        let commands = filters.into_iter().map(|(node, filters)| {
            let commands = filters.iter().enumerate().map(|(index, filter)| {
                let redirection = if index == 0 { ">" } else { ">>" };
                let arguments = [
                    format!("--filter {}", shell_word(filter)),
                    format!("{redirection} records-{}.jsonl", node.saturating_add(1)),
                ];
                self.command_on_node(node, "export", &arguments)
            });
            (node, commands.collect())
        });
        commands.collect()
    }

    /// Names the node whose metadata has the topics. If several have some, it counts them.
    fn way_past_metadata_fork(&self) -> Sentence {
        if let Some(node) = self.diagnosis.only_node_with_topics() {
            return self.sentence(
                keys::CLUSTER_STEP_METADATA,
                facts! { node = Fact::path(self.name(node)) },
            );
        }
        let nodes = &self.diagnosis.comparison.nodes;
        let search = self.sentence(keys::NEXT_NODES_FORKED, facts! {});
        if nodes.iter().all(|node| node.topics <= Some(0)) {
            return search;
        }
        let counts: Vec<_> = nodes
            .iter()
            .filter_map(|node| Some(format!("{} ({})", node.name, node.topics?)))
            .collect();
        search.then(self.sentence(
            keys::CLUSTER_STEP_TOPICS,
            facts! { nodes = counts.join(", ") },
        ))
    }

    /// Returns the steps that save what the other nodes truncate when they follow the newest epoch.
    fn exports_of_fork(&self, log: &ComparedLog) -> Vec<(Sentence, ShellCommand)> {
        let (Some((_, from)), Some(Refusal::OtherEpochs { other, .. })) =
            (log.truncated_by_newest_epoch(), log.repair.refusal)
        else {
            return Vec::new();
        };
        let copies = log.nodes.iter().enumerate();
        let losers = copies.filter(|(node, copy)| {
            let is_like_newest = log.nodes.get(other).is_some_and(|newest| {
                (newest.end, newest.missing) == (copy.end, copy.missing) && copy.forks_at.is_none()
            });
            *node != other && copy.end > Some(from) && !is_like_newest
        });
        let exports = losers.filter_map(|(node, copy)| {
            let arguments = [
                format!("--filter at:{from}..{}", copy.end?.saturating_sub(1)),
                format!("-o fork-{}.jsonl", node.saturating_add(1)),
            ];
            let command = self.command_on_node(node, "export", &arguments);
            let facts = facts! { node = Fact::path(self.name(node)), offset = from };
            Some((
                self.sentence(keys::CLUSTER_STEP_EXPORT_FORK, facts),
                command,
            ))
        });
        exports.collect()
    }

    /// Says how to get past the refusal of a log, if it has one.
    pub fn way_past_refusal(&self, log: &ComparedLog) -> Option<Sentence> {
        let step = self.step_past_refusal(log)?;
        Some(step.sentence.then(step.otherwise))
    }

    fn step_past_refusal(&self, log: &ComparedLog) -> Option<DescribedStep> {
        let name = |node| Fact::path(self.name(node));
        let refusal = log.repair.refusal?;
        let (key, mut facts) = match refusal {
            Refusal::Unrelated { .. } => (keys::CLUSTER_STEP_CHOOSE, facts! {}),
            Refusal::NoWinner { offset, .. } => {
                (keys::CLUSTER_STEP_CHOOSE, facts! { offset = offset })
            }
            Refusal::Detached {
                end, other, start, ..
            } => (
                keys::CLUSTER_STEP_JOIN,
                facts! { offset = end.saturating_sub(1), other = name(other), file = format!("{start:020}") },
            ),
            Refusal::StaleFolder { .. } => (keys::CLUSTER_STEP_STALE, facts! {}),
            Refusal::UnreadEpochs { .. } => (keys::CLUSTER_STEP_FIND_EPOCHS, facts! {}),
            Refusal::OtherEpochs { other, .. } => {
                (keys::CLUSTER_STEP_EPOCHS, facts! { other = name(other) })
            }
        };
        facts.extend(facts! { log = Fact::path(&log.name), node = name(refusal.node()) });
        // Retention can empty a partition, but never a commit log.
        let has_entries = |node| {
            log.nodes
                .get(node)
                .is_some_and(|copy: &ReplicaLogStatus| copy.start < copy.end)
        };
        let otherwise = match refusal {
            Refusal::Detached { other, .. }
                if has_entries(other) || self.diagnosis.comparison.has_partitions =>
            {
                self.sentence(keys::CLUSTER_STEP_GIVE_UP, facts.clone())
            }
            Refusal::Detached { other, .. } => {
                let copies = log.nodes.iter().enumerate();
                let filled = copies.filter(|(node, _)| has_entries(*node));
                let longest = filled.max_by_key(|(_, copy)| copy.end);
                let longest = longest.map_or(refusal.node(), |(node, _)| node);
                let facts = facts! { other = name(other), longest = name(longest) };
                self.sentence(keys::CLUSTER_STEP_EMPTY, facts)
            }
            Refusal::OtherEpochs { .. } if self.has_controller() => {
                self.sentence(keys::CLUSTER_OTHERWISE_UNCLEAN_MASTER, facts! {})
            }
            _ => Sentence::default(),
        };
        let replaces_store = match refusal {
            Refusal::Detached { .. } | Refusal::Unrelated { .. } | Refusal::NoWinner { .. } => true,
            Refusal::StaleFolder { .. }
            | Refusal::OtherEpochs { .. }
            | Refusal::UnreadEpochs { .. } => false,
        };
        let identity = match self
            .diagnosis
            .comparison
            .identity
            .filter(|_| replaces_store)
        {
            Some(IdentityKind::BrokerIdentity) => Some(keys::CLUSTER_STEP_KEEP_BROKER_IDENTITY),
            Some(IdentityKind::DledgerId) => Some(keys::CLUSTER_STEP_KEEP_DLEDGER_ID),
            Some(IdentityKind::NodeId) | None => None,
        };
        let identity = identity.map_or_else(Sentence::default, |key| self.sentence(key, facts! {}));
        // The identity belongs to the text that replaces a store.
        let (reason, otherwise) = match refusal {
            Refusal::Detached { .. } => (Sentence::default(), otherwise.then(identity)),
            _ => (identity, otherwise),
        };
        let order = self.plain_step(key, facts);
        // Only RocketMQ's nodes have fixed roles or a controller that elects them.
        let own = Some(order.otherwise).filter(|_| !self.diagnosis.comparison.has_partitions);
        Some(DescribedStep {
            otherwise: own.unwrap_or_default().then(otherwise),
            starts_broker: matches!(refusal, Refusal::OtherEpochs { .. }),
            ..step(order.sentence.then(reason), Vec::new(), [])
        })
    }
}
