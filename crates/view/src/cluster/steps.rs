//! Puts the steps for a cluster in order, each with its command.

use super::commands::unclean_election_of_all;
use super::words::{ClusterWords, repair_command};
use crate::browse::message_export::ExportRequest;
use crate::summary::{
    DescribedStep, OpenQuestion, OtherAnswer, OtherPremise, ShellCommand, step, steps_for_findings,
};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_advice::replicas::{ClusterCause, ClusterProblem, Need};
use storescope_language::{Sentence, keys};
use storescope_model::Fact;
use storescope_model::contents::replicas::{IdentityKind, Refusal};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::advice::AdvisedAction;

impl ClusterWords<'_> {
    /// Returns what to do. Each step assumes that those before it were done.
    pub fn steps(&self) -> Vec<DescribedStep> {
        let by_hand = self
            .with_need(Need::Obstacle)
            .chain(self.with_need(Need::Decision));
        let mut steps: Vec<_> = by_hand
            .flat_map(|(index, problem)| self.steps_by_hand(index, problem))
            .collect();
        let is_blocked = self.diagnosis.needs(Need::Obstacle);
        if is_blocked {
            let before_start = steps.iter().take_while(|it| !it.starts_broker).count();
            steps.splice(
                before_start..before_start,
                self.own_steps_despite_obstacles(),
            );
        }
        let own = (!is_blocked).then(|| self.steps_on_single_nodes());
        // A repair must not rest on a node that was analysed only in part.
        let (first, later): (Vec<_>, _) =
            (own.into_iter().flatten()).partition(|it| self.completes_input(it));
        steps.extend(first);
        if !self.diagnosis.is_refused() {
            steps.extend(self.steps_of_repair());
        }
        if is_blocked {
            steps.extend(self.steps_to_new_comparison());
            return steps;
        }
        steps.extend(later);
        steps.extend(
            self.step_to_save_losses()
                .filter(|_| !self.advises_repair() && !self.is_repaired),
        );
        steps.extend(self.startup_steps());
        // The offsets in a node's own steps are those of its copy as it is.
        if !self.advises_repair() {
            steps.extend(self.election_step());
            steps.extend(self.step_to_accept_writes());
            steps.extend(self.steps_for_running_nodes());
        }
        steps.extend(self.steps_for_producers());
        steps.extend(self.steps_for_stale_logs());
        steps
    }

    /// Returns what the steps assume, the most important first.
    pub(super) fn questions(&self) -> Vec<OpenQuestion> {
        let (diagnosis, comparison) = (self.diagnosis, self.diagnosis.comparison);
        let absent = self.indexes_where(|problem| problem.cause == ClusterCause::Absent);
        let is_blocked = diagnosis.needs(Need::Obstacle);
        let may_lack_nodes = comparison.is_membership_unknown && absent.is_empty() && !is_blocked;
        // A slave can lack the last messages of a master that is gone, however it stopped.
        let may_lag = !comparison.has_partitions && !comparison.gone.possibly_stale.is_empty();
        let resends = comparison.resend_from_ms.is_some() && !is_blocked && !may_lag;
        let question = |text: &str, ask, problems, other_answer| OpenQuestion {
            id: text.to_owned(),
            other_premise: None,
            text: step(self.sentence(text, facts! {}), problems, []),
            ask: self.sentence(ask, facts! {}),
            assumes_yes: true,
            other_answer,
        };
        let questions = [
            self.question_about_older_files(),
            (!absent.is_empty()).then(|| {
                let (text, ask) = (keys::QUESTION_NODES_RETURN, keys::ASK_NODES_RETURN);
                OpenQuestion {
                    // With several absent nodes, the reply does not say which is gone.
                    other_premise: match (
                        &*comparison.absent_nodes,
                        comparison.unnamed_absent_nodes,
                    ) {
                        ([only], ..=1) => Some(OtherPremise::Gone(only.clone())),
                        _ => None,
                    },
                    ..question(text, ask, absent, OtherAnswer::Amends)
                }
            }),
            may_lack_nodes.then(|| {
                let (text, ask) = (keys::QUESTION_ALL_NODES, keys::ASK_ALL_NODES);
                question(text, ask, Vec::new(), OtherAnswer::Replaces)
            }),
            resends.then(|| {
                let (text, ask) = (keys::QUESTION_HOSTS_DOWN, keys::ASK_HOSTS_DOWN);
                OpenQuestion {
                    other_premise: Some(OtherPremise::HostsStayedUp),
                    ..question(text, ask, Vec::new(), OtherAnswer::Amends)
                }
            }),
        ];
        questions.into_iter().flatten().collect()
    }

    fn completes_input(&self, step: &DescribedStep) -> bool {
        let indexes = step.problems.iter();
        let mut problems = indexes.filter_map(|index| self.diagnosis.problems.get(*index));
        problems.any(limits_result)
    }

    pub(super) fn indexes_where(&self, test: impl Fn(&ClusterProblem<'_>) -> bool) -> Vec<usize> {
        let problems = self.diagnosis.problems.iter().enumerate();
        let matching = problems.filter(|(_, problem)| test(problem));
        matching.map(|(index, _)| index).collect()
    }

    fn steps_of_repair(&self) -> Vec<DescribedStep> {
        let (diagnosis, mut steps) = (self.diagnosis, Vec::new());
        if diagnosis.has(ClusterCause::Interrupted) {
            steps.push(self.plain_step(keys::CLUSTER_STEP_FINISH, facts! {}));
        }
        let absent_voters = &diagnosis.comparison.absent_voters;
        if !absent_voters.is_empty() {
            let facts = facts! { ids = absent_voters.join(", ") };
            steps.push(self.plain_step(keys::CLUSTER_STEP_CHECK_VOTERS, facts));
        }
        if !diagnosis.comparison.wiped_voters.is_empty() {
            steps.push(self.plain_step(keys::CLUSTER_STEP_MOUNT, facts! {}));
        }
        steps.extend(self.advises_repair().then(|| self.repair_step()));
        steps
    }

    fn steps_to_new_comparison(&self) -> Vec<DescribedStep> {
        let obstacles = || self.indexes_where(|problem| problem.need() == Need::Obstacle);
        let mut steps = Vec::new();
        let mut logs = self.diagnosis.comparison.logs.iter();
        if logs.any(|log| log.truncated_by_newest_epoch().is_some()) {
            let resend = self.sentence(keys::CLUSTER_STEP_RESEND_FORK, facts! {});
            steps.push(step(resend, obstacles(), []));
        }
        let again = self.sentence(keys::CLUSTER_STEP_AGAIN, facts! {});
        let again = again.then(self.explain_placeholders());
        let command = self.invocation.command("replicas", &[]);
        steps.push(step(again, obstacles(), [command]));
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
        detail = detail.then(self.explain_placeholders());
        let problems = self
            .with_need(Need::Repair)
            .map(|(index, _)| index)
            .collect();
        let title = match self.diagnosis.needs(Need::Obstacle) {
            true => self.sentence(keys::CLUSTER_STEP_REPAIR_OTHERS, facts! {}),
            false => self.sentence(keys::CLUSTER_STEP_REPAIR, facts! {}),
        };
        let command = repair_command(self.invocation, "--in-place --undo");
        step(title.then(detail), problems, [command])
    }

    fn explain_placeholders(&self) -> Sentence {
        let text = || self.sentence(keys::CLUSTER_STEP_NAME_NODES, facts! {});
        self.invocation.is_archived.then(text).unwrap_or_default()
    }

    fn precaution_for<'p>(&self, problem: &ClusterProblem<'p>) -> Option<&'p str> {
        self.own_labels(problem)?.precaution.as_deref()
    }

    /// Returns one step for each precaution, with all nodes that need it.
    fn precautions(&self) -> Vec<DescribedStep> {
        let mut by_text: BTreeMap<&str, (Vec<usize>, BTreeSet<usize>)> = BTreeMap::new();
        let all = &self.diagnosis.problems;
        // The steps for a node that was analysed only in part include its precautions.
        let is_partial = |node: &usize| {
            (all.iter()).any(|problem| limits_result(problem) && problem.nodes.contains(node))
        };
        for (index, problem) in all.iter().enumerate() {
            let is_needed = limits_result(problem) || !problem.nodes.iter().all(is_partial);
            if let Some(text) = self.precaution_for(problem).filter(|_| is_needed) {
                let (problems, nodes) = by_text.entry(text).or_default();
                problems.push(index);
                nodes.extend(&problem.nodes);
            }
        }
        let steps = by_text.into_iter().map(|(text, (problems, nodes))| {
            let nodes: Vec<_> = nodes.into_iter().map(|node| self.name(node)).collect();
            let facts = facts! { nodes = nodes.join(", "), problem = text.to_owned() };
            step(self.sentence(keys::CLUSTER_OWN, facts), problems, [])
        });
        steps.collect()
    }

    fn steps_on_single_nodes(&self) -> Vec<DescribedStep> {
        let mut steps = Vec::new();
        let mut by_node: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (index, problem) in self.with_need(Need::OwnSteps) {
            if matches!(
                problem.cause,
                ClusterCause::NoMaster | ClusterCause::NoSlave
            ) {
                steps.extend(self.steps_by_hand(index, problem));
            } else if self.precaution_for(problem).is_none() {
                for node in &problem.nodes {
                    by_node.entry(*node).or_default().push(index);
                }
            }
        }
        let own = by_node.into_iter();
        steps.extend(own.map(|(node, problems)| self.step_on_node(node, problems)));
        steps.extend(self.precautions());
        steps
    }

    fn step_on_node(&self, node: usize, problems: Vec<usize>) -> DescribedStep {
        let facts = facts! { node = Fact::path(self.name(node)) };
        let command = self.command_on_node(node, "recover");
        step(
            self.sentence(keys::CLUSTER_STEP_OWN, facts),
            problems,
            [command],
        )
    }

    /// Returns the nodes' own steps that an obstacle between them does not postpone. Wrong settings
    /// can be its cause, and a node with the newest epoch starts without a repair of all nodes.
    fn own_steps_despite_obstacles(&self) -> Vec<DescribedStep> {
        let comparison = self.diagnosis.comparison;
        let starts = |node| {
            comparison.logs.iter().any(|log| {
                matches!(log.repair.refusal, Some(Refusal::OtherEpochs { other, .. }) if other == node)
            })
        };
        let steps = (0..comparison.nodes.len()).filter_map(|node| {
            let problems = self.indexes_where(|problem| match problem.cause {
                ClusterCause::Own(own) if problem.nodes.contains(&node) => {
                    own.action == AdvisedAction::Configure || starts(node)
                }
                _ => false,
            });
            (!problems.is_empty()).then(|| self.step_on_node(node, problems))
        });
        steps.collect()
    }

    /// A repair of all nodes saves the lost messages, even if it changes no file. Archives cannot
    /// be repaired, but their copies are equal by now, so one export has the messages of all.
    fn step_to_save_losses(&self) -> Option<DescribedStep> {
        let nodes = self.diagnosis.comparison.nodes.iter();
        let counts = nodes.map(|node| node.report.exportable).enumerate();
        let (node, count) = counts.rev().max_by_key(|(_, count)| *count)?;
        (count > 0).then(|| {
            if !self.invocation.is_archived {
                let text = self.sentence(keys::CLUSTER_STEP_SAVE_INTACT, facts! { n = count });
                return step(
                    text,
                    Vec::new(),
                    [repair_command(self.invocation, "--in-place --undo")],
                );
            }
            let facts = facts! { n = count, node = Fact::path(self.name(node)) };
            let command = self.export_on_node(node, ExportRequest::lost(), "lost.jsonl");
            DescribedStep {
                commands: vec![command],
                ..self.plain_step(keys::CLUSTER_STEP_EXPORT_INTACT, facts)
            }
        })
    }

    fn startup_steps(&self) -> Vec<DescribedStep> {
        let (comparison, mut steps) = (self.diagnosis.comparison, Vec::new());
        let reports = comparison.nodes.iter().map(|node| &node.report);
        let mut later = reports.flat_map(|report| &report.later_findings);
        if !self.advises_repair() && later.any(|it| it.is(FindingRole::SetsOffsets)) {
            steps.push(self.plain_step(keys::FIX_STOP_CONSUMERS, facts! {}));
        } else if self.diagnosis.stops_consumers() {
            steps.push(self.plain_step(keys::CLUSTER_STEP_STOP_CONSUMERS, facts! {}));
        }
        if !comparison.gone.ids.is_empty() {
            let facts = facts! { ids = self.gone_ids() };
            steps.push(self.plain_step(keys::CLUSTER_STEP_KEEP_AWAY, facts));
        }
        let mut problems = self.diagnosis.problems.iter();
        let empty = problems.find(|it| it.cause == ClusterCause::EmptyBroker);
        let facts = empty.map(|it| self.facts_of(it)).unwrap_or_default();
        let key = match empty {
            Some(_) => keys::CLUSTER_STEP_START_OTHERS,
            None if self.advises_repair() => keys::CLUSTER_STEP_START_REPAIRED,
            None => keys::CLUSTER_STEP_START,
        };
        steps.push(DescribedStep {
            starts_broker: true,
            ..self.plain_step(key, facts.clone())
        });
        if empty.is_some() {
            // The empty node may be the last one that was in sync.
            let elect = self.sentence(keys::CLUSTER_STEP_ELECT_OTHERS, facts.clone());
            steps.push(step(elect, Vec::new(), [unclean_election_of_all()]));
            steps.push(self.plain_step(keys::CLUSTER_STEP_START_LAST, facts));
        }
        if !comparison.gone.ids.is_empty() && self.has_controller() {
            steps.push(self.plain_step(keys::CLUSTER_STEP_UNCLEAN_MASTER, facts! {}));
        }
        steps
    }

    /// Returns true in RocketMQ's controller mode, where only the controller knows whether the node
    /// that must lead was in sync.
    pub(super) fn has_controller(&self) -> bool {
        self.diagnosis.comparison.identity == Some(IdentityKind::BrokerIdentity)
    }

    /// Merges what the nodes themselves advise for the time after the startup.
    fn steps_for_running_nodes(&self) -> Vec<DescribedStep> {
        let nodes = self.diagnosis.comparison.nodes.iter();
        let reports = nodes.map(|node| &node.report);
        let mut findings: Vec<_> = reports.clone().flat_map(|it| &it.later_findings).collect();
        // The step for the producers covers a commit log that lacks the messages from some time on.
        let comparison = self.diagnosis.comparison;
        if comparison.resend_from_ms.is_some() && !comparison.has_partitions {
            findings.retain(|it| !(it.is(FindingRole::LacksData) && it.has_cure(Cure::Resend)));
        }
        let mut steps = steps_for_findings(&findings, self.language);
        for stored in reports.filter_map(|report| report.after_startup.as_ref()) {
            let commands = stored.commands.iter().cloned().map(ShellCommand::of_tool);
            let sentence = Sentence::plain(self.translated(&stored.sentence));
            let own = step(sentence, Vec::new(), commands);
            if !steps.contains(&own) {
                steps.push(own);
            }
        }
        steps
    }

    /// Says what to send again: the messages that are known to be on no node, and those that can be
    /// gone without a trace.
    fn steps_for_producers(&self) -> Vec<DescribedStep> {
        let lost_by = |cause| {
            self.indexes_where(|problem| {
                problem.cause == cause
                    && (problem.lost.advised != Some(0) || problem.exported() > 0)
            })
        };
        let (mut known, mut tails) = (
            lost_by(ClusterCause::Holes),
            lost_by(ClusterCause::LostTail),
        );
        let since = self.diagnosis.comparison.resend_from_ms;
        if since.is_none() {
            known.append(&mut tails);
        }
        // A node that has given up an older history still has the high watermarks of that one.
        let key = if self.is_repaired {
            keys::CLUSTER_STEP_PRODUCERS_AFTER_REPAIR
        } else {
            keys::CLUSTER_STEP_PRODUCERS
        };
        let problems = (known.iter()).filter_map(|at| self.diagnosis.problems.get(*at));
        let logs = problems.clone().flat_map(|it| &it.logs);
        let names: BTreeSet<_> = logs.map(|log| &*log.name).collect();
        let mut facts = facts! { logs = self.list(names.iter().copied()) };
        if let Some(Range { start, end }) = times_of_holes(problems) {
            facts.extend(facts! { from = start, to = end });
        }
        let text = self.sentence(key, facts);
        let of_known = (!known.is_empty()).then(|| step(text, known, []));
        let of_tails = since.map(|time| {
            let text = self.sentence(keys::CLUSTER_STEP_RESEND_SINCE, facts! { time = time });
            step(text, tails, [])
        });
        // After the repair, its report names the file.
        let exported = self.indexes_where(|it| it.need() == Need::Repair && it.exported() > 0);
        let of_export = (!exported.is_empty() && self.advises_repair()).then(|| {
            step(
                self.sentence(keys::CLUSTER_STEP_RESEND_EXPORT, facts! {}),
                exported,
                [],
            )
        });
        of_export
            .into_iter()
            .chain(of_known)
            .chain(of_tails)
            .collect()
    }
}

/// Returns when the lost messages of `problems` were written, if all of them are in holes.
fn times_of_holes<'p>(
    problems: impl Iterator<Item = &'p ClusterProblem<'p>>,
) -> Option<Range<i64>> {
    let times = problems.flat_map(|problem| {
        let logs = problem.logs.iter();
        logs.map(|log| {
            (log.repair.hole_times_ms.clone()).filter(|_| problem.cause == ClusterCause::Holes)
        })
    });
    let times = times.collect::<Option<Vec<_>>>()?.into_iter();
    times.reduce(|all, one| all.start.min(one.start)..all.end.max(one.end))
}

pub(super) fn limits_result(problem: &ClusterProblem<'_>) -> bool {
    matches!(problem.cause, ClusterCause::Own(own) if own.limits_result)
}
