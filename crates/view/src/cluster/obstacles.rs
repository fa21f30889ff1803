//! Words the steps for the problems that only an operator can resolve.

use super::steps::limits_result;
use super::words::{ClusterWords, NODE_PLACEHOLDER, texts_of};
use crate::browse::message_export::ExportRequest;
use crate::summary::{DescribedStep, OpenQuestion, OtherAnswer, ShellCommand, step};
use std::collections::BTreeMap;
use storescope_advice::replicas::{ClusterCause, ClusterProblem};
use storescope_language::{Sentence, keys};
use storescope_model::contents::replicas::{ComparedLog, IdentityKind, QuorumObstacle, Refusal};
use storescope_model::facts;
use storescope_model::{Fact, Facts};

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
            Some(key) => {
                let is_absent = problem.cause == ClusterCause::Absent;
                let commands = Vec::from_iter(is_absent.then(|| self.comparison_with_more_nodes()));
                orders.push(DescribedStep {
                    commands,
                    ..own(key)
                });
            }
            None => {
                for log in logs {
                    let is_left_out = self.lacks_older_files(log);
                    orders.extend(self.backup_step(log).filter(|_| !is_left_out));
                    orders.extend(self.step_past_refusal(log, is_left_out));
                }
            }
        }
        steps.extend(orders.into_iter().map(|order| DescribedStep {
            problems: vec![index],
            ..order
        }));
        if problem.cause == ClusterCause::LostQuorum(QuorumObstacle::NoCopy) {
            let exports = self.exports_of_all_records().into_iter();
            steps.extend(exports.map(|(node, command)| {
                let facts = facts! { node = Fact::path(self.name(node)) };
                let text = self.sentence(keys::CLUSTER_STEP_EXPORT_NODE, facts);
                step(text, vec![index], [command])
            }));
        }
        steps
    }

    fn comparison_with_more_nodes(&self) -> ShellCommand {
        let mut invocation = self.invocation.clone();
        let absent = self.diagnosis.comparison.absent_nodes.len().max(1);
        (invocation.paths).extend(vec![NODE_PLACEHOLDER.to_owned(); absent]);
        invocation.command("replicas", &[])
    }

    /// Returns a command for each node. Together they export every record once. A partition comes
    /// from its best copy, and what that lacks from the others.
    fn exports_of_all_records(&self) -> BTreeMap<usize, ShellCommand> {
        let logs = self.diagnosis.comparison.logs.iter();
        let logs = logs.filter(|log| !log.metadata && !log.repair.is_internal);
        let mut filters: BTreeMap<usize, Vec<String>> = BTreeMap::new();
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
            let file = format!("records-{}.jsonl", node.saturating_add(1));
            (
                node,
                self.export_on_node(node, ExportRequest::matching(filters), &file),
            )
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
        // Several nodes can have the same fork.
        let mut earlier_files = Vec::new();
        let exports = losers.filter_map(|(node, copy)| {
            let filter = format!("at:{from}..{}", copy.end?.saturating_sub(1));
            let file = format!("fork-{}.jsonl", node.saturating_add(1));
            let mut command = self.export_on_node(node, ExportRequest::matching([filter]), &file);
            let facts = facts! { node = Fact::path(self.name(node)), offset = from };
            let mut text = self.sentence(keys::CLUSTER_STEP_EXPORT_FORK, facts);
            if !earlier_files.is_empty() {
                let facts = facts! { files = earlier_files.join(", ") };
                text = text.then(self.sentence(keys::FIX_EXPORT_REST, facts));
                command.leave_out(&earlier_files);
            }
            earlier_files.extend(command.exported_file().map(str::to_owned));
            Some((text, command))
        });
        exports.collect()
    }

    /// Says how to get past the refusal of a log, if it has one. This is for the repair of one
    /// node, which is often given only some files of the others.
    pub fn way_past_refusal(&self, log: &ComparedLog) -> Option<Sentence> {
        let step = self.step_past_refusal(log, true)?;
        Some(step.sentence.then(step.otherwise))
    }

    /// Asks whether the files still exist that would join two copies.
    pub(super) fn question_about_older_files(&self) -> Option<OpenQuestion> {
        let mut logs = self.diagnosis.comparison.logs.iter();
        let (log, other) = logs.find_map(|log| match log.repair.refusal {
            Some(Refusal::Detached { other, .. }) => Some((log, other)),
            _ => None,
        })?;
        let is_left_out = self.lacks_older_files(log);
        let key = match is_left_out {
            true => keys::QUESTION_OLDER_FILES_LEFT_OUT,
            false => keys::QUESTION_OLDER_FILES_GONE,
        };
        let facts = facts! { other = Fact::path(self.name(other)) };
        let text = self.sentence(key, facts.clone());
        let problems = self.indexes_where(|problem| {
            matches!(
                problem.cause,
                ClusterCause::Refused(Refusal::Detached { .. })
            )
        });
        let otherwise = self.step_past_refusal(log, is_left_out)?.otherwise;
        Some(OpenQuestion {
            id: key.to_owned(),
            other_premise: None,
            text: step(text.then(otherwise), problems, []),
            ask: self.sentence(keys::ASK_OLDER_FILES, facts),
            assumes_yes: is_left_out,
            other_answer: OtherAnswer::Replaces,
        })
    }

    /// Returns true if the input seems to have only a part of the copy that begins after a gap.
    fn lacks_older_files(&self, log: &ComparedLog) -> bool {
        let Some(Refusal::Detached { other, .. }) = log.repair.refusal else {
            return false;
        };
        let mut problems = self.diagnosis.problems.iter();
        problems.any(|problem| limits_result(problem) && problem.nodes.contains(&other))
            || self.is_emptied(log, other)
    }

    /// Retention can empty a partition, but never a commit log.
    fn is_emptied(&self, log: &ComparedLog, node: usize) -> bool {
        !self.diagnosis.comparison.has_partitions && !has_entries(log, node)
    }

    fn step_past_refusal(&self, log: &ComparedLog, is_left_out: bool) -> Option<DescribedStep> {
        let name = |node| Fact::path(self.name(node));
        let refusal = log.repair.refusal?;
        let mut facts = facts! { log = Fact::path(&log.name), node = name(refusal.node()) };
        let key = match refusal {
            Refusal::Unrelated { .. } => keys::CLUSTER_STEP_CHOOSE,
            Refusal::NoWinner { offset, .. } => {
                facts.extend(facts! { offset = offset });
                keys::CLUSTER_STEP_CHOOSE
            }
            Refusal::Detached {
                end, other, start, ..
            } => {
                let (offset, file) = (end.saturating_sub(1), format!("{start:020}"));
                facts.extend(facts! { offset = offset, other = name(other), file = file });
                return Some(self.step_past_gap(log, other, is_left_out, facts));
            }
            Refusal::StaleFolder { .. } => keys::CLUSTER_STEP_STALE,
            Refusal::UnreadEpochs { .. } => keys::CLUSTER_STEP_FIND_EPOCHS,
            Refusal::OtherEpochs { other, .. } => {
                facts.extend(facts! { other = name(other) });
                keys::CLUSTER_STEP_EPOCHS
            }
        };
        let starts_broker = matches!(refusal, Refusal::OtherEpochs { .. });
        let election = (starts_broker && self.has_controller())
            .then(|| self.sentence(keys::CLUSTER_OTHERWISE_UNCLEAN_MASTER, facts! {}));
        let replaces_store = matches!(
            refusal,
            Refusal::Unrelated { .. } | Refusal::NoWinner { .. }
        );
        let identity = replaces_store.then(|| self.keep_identity());
        let order = self.plain_step(key, facts);
        // Only RocketMQ's nodes have fixed roles or a controller that elects them.
        let own = Some(order.otherwise).filter(|_| !self.diagnosis.comparison.has_partitions);
        let sentence = order.sentence.then(identity.unwrap_or_default());
        Some(DescribedStep {
            otherwise: own.unwrap_or_default().then(election.unwrap_or_default()),
            starts_broker,
            ..step(sentence, Vec::new(), [])
        })
    }

    /// Returns the step that saves a store which ends before another begins. A partition's folder
    /// is only moved.
    fn backup_step(&self, log: &ComparedLog) -> Option<DescribedStep> {
        let refusal = log.repair.refusal?;
        let is_detached = matches!(refusal, Refusal::Detached { .. });
        let facts = facts! { node = Fact::path(self.name(refusal.node())) };
        (is_detached && !self.diagnosis.comparison.has_partitions)
            .then(|| self.plain_step(keys::CLUSTER_STEP_BACK_UP, facts))
    }

    /// Returns the step for a copy that ends before the one on `other` begins.
    fn step_past_gap(
        &self,
        log: &ComparedLog,
        other: usize,
        is_left_out: bool,
        mut facts: Facts,
    ) -> DescribedStep {
        let is_emptied = self.is_emptied(log, other);
        if is_emptied {
            let copies = log.nodes.iter().enumerate();
            let filled = copies.filter(|(node, _)| has_entries(log, *node));
            let longest = filled.max_by_key(|(_, copy)| copy.end);
            let longest = longest.map_or(log.leader, |(node, _)| node);
            facts.extend(facts! { longest = Fact::path(self.name(longest)) });
        }
        let text = |key| self.sentence(key, facts.clone());
        let replacement = |key| text(key).then(self.keep_identity());
        let (order, otherwise) = if is_emptied {
            (
                text(keys::CLUSTER_STEP_JOIN),
                replacement(keys::CLUSTER_STEP_EMPTY),
            )
        } else if is_left_out {
            (
                text(keys::CLUSTER_STEP_JOIN),
                replacement(keys::CLUSTER_STEP_GIVE_UP),
            )
        } else {
            (
                replacement(keys::CLUSTER_STEP_REPLACE),
                text(keys::CLUSTER_OTHERWISE_REPLACE),
            )
        };
        DescribedStep {
            otherwise,
            ..step(order, Vec::new(), [])
        }
    }

    /// Says how a node keeps its own identity when its store is replaced.
    fn keep_identity(&self) -> Sentence {
        let key = match self.diagnosis.comparison.identity {
            Some(IdentityKind::BrokerIdentity) => keys::CLUSTER_STEP_KEEP_BROKER_IDENTITY,
            Some(IdentityKind::DledgerId) => keys::CLUSTER_STEP_KEEP_DLEDGER_ID,
            Some(IdentityKind::NodeId) | None => return Sentence::default(),
        };
        self.sentence(key, facts! {})
    }
}

fn has_entries(log: &ComparedLog, node: usize) -> bool {
    log.nodes
        .get(node)
        .is_some_and(|copy| copy.start < copy.end)
}
