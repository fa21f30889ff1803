//! Words a node's own diagnosis in every language, because it is shown on another host.

use crate::advice::{Problem, concerns_log_entries};
use crate::contents::node_report::{NodeProblem, NodeReport, NodeStep};
use crate::language::Language;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::problem::Remedy;
use crate::view_model::summary::{Diagnosed, Invocation};

/// `only_log` names the log of a broker that has no partitions.
pub(crate) fn describe(diagnosed: &Diagnosed<'_>, only_log: &str) -> NodeReport {
    let mut report = NodeReport::default();
    for language in Language::ALL {
        let summary = diagnosed.summary(&[], language, &Invocation::default());
        let tag = || language.tag().to_owned();
        for (index, cause) in summary.causes.iter().enumerate() {
            if report.problems.len() == index {
                report
                    .problems
                    .push(without_words(diagnosed, &cause.problems, only_log));
            }
            if let Some(problem) = report.problems.get_mut(index) {
                problem.sentence.insert(tag(), cause.sentence.to_string());
            }
        }
        let start = summary.steps.iter().find(|step| step.starts_broker);
        if let Some(start) = start.filter(|step| !step.detail.is_empty()) {
            let commands = start.commands.iter().map(|command| command.words.clone());
            let step = report.after_startup.get_or_insert_with(|| NodeStep {
                sentence: Default::default(),
                commands: commands.collect(),
            });
            step.sentence.insert(tag(), start.detail.to_string());
        }
    }
    report
}

/// Sums up the problems with these `indexes`, which are listed as one cause.
fn without_words(diagnosed: &Diagnosed<'_>, indexes: &[usize], only_log: &str) -> NodeProblem {
    let all = diagnosed.diagnosis.problems();
    let problems = || indexes.iter().filter_map(|index| all.get(*index));
    let logs = problems().map(|problem| {
        let log = problem
            .log(diagnosed.outcome)
            .filter(|_| concerns_log_entries(problem))?;
        Some(if log.as_str().is_empty() {
            only_log.to_owned()
        } else {
            log.to_string()
        })
    });
    let logs: Vec<_> = logs.collect::<Option<_>>().unwrap_or_default();
    // The comparison itself shows what can be restored from the other nodes.
    let is_needed = |remedy: &&Remedy| match remedy.action() {
        AdvisedAction::Start => false,
        AdvisedAction::Restore => logs.is_empty(),
        _ => true,
    };
    let remedies = problems()
        .flat_map(|problem| &problem.remedies)
        .filter(is_needed);
    NodeProblem {
        id: problems()
            .map(Problem::id)
            .next()
            .unwrap_or_default()
            .to_owned(),
        sentence: Default::default(),
        action: remedies
            .min_by_key(|remedy| remedy.urgency())
            .map_or(AdvisedAction::Start, Remedy::action),
        logs,
        lost_as_it_is: problems().map(Problem::lost_as_it_is).sum(),
        lost_as_advised: problems().map(Problem::lost_as_advised).sum(),
    }
}
