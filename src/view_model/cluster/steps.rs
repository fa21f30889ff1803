//! Words the steps for a cluster, each with its command.

use super::words::{ClusterWords, NODE_PLACEHOLDER, repair_command, split_host, texts_of};
use crate::advice::replicas::{ClusterCause, ClusterProblem, Need};
use crate::contents::replicas::{ComparedLog, IdentityKind, Refusal, ReplicaLogStatus};
use crate::facts;
use crate::language::{Sentence, keys};
use crate::model::Fact;
use crate::view_model::summary::{DescribedStep, Invocation, ShellCommand};
use std::collections::{BTreeMap, BTreeSet};

const CONNECTION_OPTIONS: [&str; 3] = ["--rsh", "--remote-program", "--timeout"];

impl ClusterWords<'_> {
    /// Returns what to do. Each step assumes that those before it were done.
    pub fn steps(&self) -> Vec<DescribedStep> {
        let mut steps = Vec::new();
        for (index, problem) in self
            .with_need(Need::Obstacle)
            .chain(self.with_need(Need::Decision))
        {
            let exports = problem
                .logs
                .iter()
                .flat_map(|log| self.exports_of_fork(log));
            steps.extend(exports.map(|(text, command)| step(text, vec![index], Some(command))));
            let sentences = match texts_of(problem.cause).2 {
                _ if matches!(problem.cause, ClusterCause::MetadataFork(_)) => {
                    vec![self.way_past_metadata_fork()]
                }
                Some(key) => vec![self.sentence(key, self.facts_of(problem))],
                None => problem
                    .logs
                    .iter()
                    .filter_map(|log| self.way_past_refusal(log))
                    .collect(),
            };
            steps.extend(
                sentences
                    .into_iter()
                    .map(|sentence| step(sentence, vec![index], None)),
            );
        }
        let indexes = |need| self.with_need(need).map(|(index, _)| index).collect();
        if self.diagnosis.is_refused() {
            let logs = &self.diagnosis.comparison.logs;
            if logs
                .iter()
                .any(|log| log.truncated_by_newest_epoch().is_some())
            {
                let resend = self.sentence(keys::CLUSTER_STEP_RESEND_FORK, facts! {});
                steps.push(step(resend, indexes(Need::Obstacle), None));
            }
            let command = self.invocation.command("replicas", &[]);
            steps.push(step(
                self.sentence(keys::CLUSTER_STEP_AGAIN, facts! {}),
                indexes(Need::Obstacle),
                Some(command),
            ));
            return steps;
        }
        if self.diagnosis.has(ClusterCause::Interrupted) {
            let finish = self.sentence(keys::CLUSTER_STEP_FINISH, facts! {});
            steps.push(step(finish, Vec::new(), None));
        }
        let absent_voters = &self.diagnosis.comparison.absent_voters;
        if !absent_voters.is_empty() {
            let facts = facts! { ids = absent_voters.join(", ") };
            let check = self.sentence(keys::CLUSTER_STEP_CHECK_VOTERS, facts);
            steps.push(step(check, Vec::new(), None));
        }
        if self.diagnosis.has(ClusterCause::WipedQuorum) {
            steps.push(step(
                self.sentence(keys::CLUSTER_STEP_MOUNT, facts! {}),
                Vec::new(),
                None,
            ));
        }
        if self.advises_repair() {
            steps.push(self.repair_step());
        }
        let nodes = self
            .with_need(Need::OwnSteps)
            .filter(|(_, problem)| self.precaution_for(problem).is_none())
            .flat_map(|(_, problem)| &problem.nodes);
        let names: BTreeSet<_> = nodes.map(|node| self.name(*node)).collect();
        if !names.is_empty() {
            let facts = facts! { nodes = names.into_iter().collect::<Vec<_>>().join(", ") };
            steps.push(step(
                self.sentence(keys::CLUSTER_STEP_OWN, facts),
                indexes(Need::OwnSteps),
                None,
            ));
        }
        steps.extend(self.precautions());
        steps.extend(self.startup_steps());
        let gone = self.with_need(Need::Nothing).filter(|(_, problem)| {
            matches!(problem.cause, ClusterCause::LostTail | ClusterCause::Holes)
                && problem.lost.advised != Some(0)
        });
        let gone: Vec<_> = gone.map(|(index, _)| index).collect();
        if !gone.is_empty() {
            // A node that has given up an older history still has the high watermarks of that one.
            let key = if self.is_repaired {
                keys::CLUSTER_STEP_PRODUCERS_AFTER_REPAIR
            } else {
                keys::CLUSTER_STEP_PRODUCERS
            };
            steps.push(step(self.sentence(key, facts! {}), gone, None));
        }
        steps
    }

    /// Returns the step that repairs all nodes.
    pub fn repair_step(&self) -> DescribedStep {
        let logs = self.diagnosis.comparison.logs.iter();
        let mut detail = Sentence::default();
        if let bytes @ 1.. = logs
            .map(|log| log.repair.bytes)
            .fold(0, u64::saturating_add)
        {
            detail = self.sentence(keys::CLUSTER_STEP_MOVES, facts! { bytes = bytes });
        }
        if self.diagnosis.has(ClusterCause::Fork) {
            detail = detail.then(self.sentence(keys::CLUSTER_STEP_EXPORTS, facts! {}));
        }
        if self.invocation.is_archived {
            detail = detail.then(self.sentence(keys::CLUSTER_STEP_NAME_NODES, facts! {}));
        }
        let problems = self
            .with_need(Need::Repair)
            .map(|(index, _)| index)
            .collect();
        let title = self.sentence(keys::CLUSTER_STEP_REPAIR, facts! {});
        let command = repair_command(self.invocation, "--in-place --undo");
        step(title.then(detail), problems, Some(command))
    }

    fn precaution_for<'p>(&self, problem: &ClusterProblem<'p>) -> Option<&'p str> {
        self.own_labels(problem)?.precaution.as_deref()
    }

    /// Returns one step for each precaution, with all nodes that need it.
    fn precautions(&self) -> Vec<DescribedStep> {
        let mut by_text: BTreeMap<&str, (Vec<usize>, BTreeSet<usize>)> = BTreeMap::new();
        for (index, problem) in self.diagnosis.problems.iter().enumerate() {
            if let Some(text) = self.precaution_for(problem) {
                let (problems, nodes) = by_text.entry(text).or_default();
                problems.push(index);
                nodes.extend(&problem.nodes);
            }
        }
        let steps = by_text.into_iter().map(|(text, (problems, nodes))| {
            let nodes: Vec<_> = nodes.into_iter().map(|node| self.name(node)).collect();
            let facts = facts! { nodes = nodes.join(", "), problem = text.to_owned() };
            step(self.sentence(keys::CLUSTER_OWN, facts), problems, None)
        });
        steps.collect()
    }

    fn startup_steps(&self) -> Vec<DescribedStep> {
        let key = if self.advises_repair() {
            keys::CLUSTER_STEP_START_REPAIRED
        } else {
            keys::CLUSTER_STEP_START
        };
        let mut steps = vec![DescribedStep {
            starts_broker: true,
            ..step(self.sentence(key, facts! {}), Vec::new(), None)
        }];
        // The offsets in a node's own steps are those of its copy as it is.
        let nodes = self
            .diagnosis
            .comparison
            .nodes
            .iter()
            .filter(|_| !self.advises_repair());
        for own in nodes.filter_map(|node| node.report.after_startup.as_ref()) {
            let known = || steps.iter().flat_map(|step| &step.commands);
            let new = own
                .commands
                .iter()
                .filter(|words| known().all(|command| command.words != **words));
            let commands: Vec<_> = new
                .map(|words| ShellCommand {
                    subcommand: None,
                    words: words.clone(),
                })
                .collect();
            let sentence = Sentence::plain(self.translated(&own.sentence));
            let is_new =
                own.commands.is_empty() && steps.iter().all(|step| step.sentence != sentence);
            if is_new || !commands.is_empty() {
                steps.push(DescribedStep {
                    commands,
                    ..step(sentence, Vec::new(), None)
                });
            }
        }
        steps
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

    /// Returns a command for the host of one node, which takes neither a host name nor `--rsh`.
    fn command_on_node(
        &self,
        node: usize,
        name: &'static str,
        arguments: &[String],
    ) -> ShellCommand {
        let mut own = self.invocation.clone();
        own.paths = vec![match self.invocation.paths.get(node) {
            Some(address) if address != NODE_PLACEHOLDER => split_host(address)
                .map_or(address.as_str(), |(_, path)| path)
                .to_owned(),
            _ => Invocation::PLACEHOLDER.to_owned(),
        }];
        own.options
            .retain(|(option, _)| !CONNECTION_OPTIONS.contains(&option.as_str()));
        if let [path] = own.paths.as_slice()
            && is_settings_name(path)
        {
            own.options.insert(0, ("--conf".to_owned(), path.clone()));
            own.paths.clear();
        }
        own.command(
            name,
            &arguments.iter().map(String::as_str).collect::<Vec<_>>(),
        )
    }

    /// Says how to get past the refusal of a log, if it has one.
    pub fn way_past_refusal(&self, log: &ComparedLog) -> Option<Sentence> {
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
            Refusal::Detached { .. } => self.sentence(keys::CLUSTER_STEP_EMPTY, facts.clone()),
            _ => Sentence::default(),
        };
        let replaces_store = match refusal {
            Refusal::Detached { other, .. } => has_entries(other),
            Refusal::Unrelated { .. } | Refusal::NoWinner { .. } => true,
            Refusal::StaleFolder { .. } | Refusal::OtherEpochs { .. } => false,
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
        Some(self.sentence(key, facts).then(otherwise).then(identity))
    }
}

fn is_settings_name(path: &str) -> bool {
    path.ends_with(".conf") || path.ends_with(".properties")
}

fn step(sentence: Sentence, problems: Vec<usize>, command: Option<ShellCommand>) -> DescribedStep {
    let (title, detail) = sentence.clone().split_first_sentence();
    DescribedStep {
        title,
        detail,
        sentence,
        problems,
        commands: command.into_iter().collect(),
        ..DescribedStep::default()
    }
}
