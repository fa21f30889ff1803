//! Words a node's own diagnosis in every language, because it is shown on another host.

use crate::Tone;
use crate::results::startup_time::last_known_write;
use crate::summary::{DescribedStep, Diagnosed, Invocation, ListedCause};
use storescope_advice::{Problem, concerns_log_entries};
use storescope_language::{Language, keys};
use storescope_model::contents::node_report::{NodeProblem, NodeReport, ProblemLabels};
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::problem::Remedy;

/// `only_log` names the log of a broker that has no partitions. `redact` removes the user's names.
pub fn describe(
    diagnosed: &Diagnosed<'_>,
    only_log: &str,
    redact: fn(&Problem) -> Problem,
) -> NodeReport {
    let (outcome, broker) = (diagnosed.outcome, &diagnosed.outcome.broker);
    let mut report = NodeReport {
        release: Some(format!("{} {}", broker.family, broker.release)),
        last_write_ms: last_known_write(outcome, diagnosed.diagnosis.basis()),
        ..NodeReport::default()
    };
    for language in Language::ALL {
        let summary = diagnosed.summary(&[], language, &Invocation::default());
        let tag = || language.tag().to_owned();
        for (index, cause) in summary.causes.iter().enumerate() {
            if report.problems.len() == index {
                report
                    .problems
                    .push(without_words(diagnosed, cause, only_log));
            }
            if let Some(problem) = report.problems.get_mut(index) {
                problem.sentence.insert(tag(), cause.sentence.to_string());
                let mut labels = labels(diagnosed, cause, language, redact);
                if matches!(
                    problem.action,
                    AdvisedAction::Start | AdvisedAction::Configure
                ) && problem.logs.is_empty()
                {
                    labels.precaution = precaution(
                        own_steps(&summary.steps, &summary.steps_without_copy),
                        cause,
                        language,
                    );
                }
                problem.labels.insert(tag(), labels);
            }
        }
    }
    let diagnosis = diagnosed.diagnosis;
    for step in own_steps(diagnosis.steps(), diagnosis.steps_without_copy()) {
        (report.later_findings).extend(step.findings_after_startup().cloned());
    }
    report.exportable = diagnosis.intact_messages_to_export();
    report
}

/// Returns the steps that need no other node, because the cluster's own steps copy from those.
fn own_steps<'s, T>(steps: &'s [T], without_copy: &'s [T]) -> &'s [T] {
    if without_copy.is_empty() {
        steps
    } else {
        without_copy
    }
}

fn labels(
    diagnosed: &Diagnosed<'_>,
    cause: &ListedCause,
    language: Language,
    redact: fn(&Problem) -> Problem,
) -> ProblemLabels {
    let problems: Vec<_> = problems_of(diagnosed, cause).collect();
    let redacted = problems
        .first()
        .map(|first| diagnosed.cause_of(&redact(first), language));
    ProblemLabels {
        cause: cause.brief.to_string(),
        redacted_cause: redacted.unwrap_or_default().to_string(),
        harm: diagnosed.worst_harm_of(&problems, language),
        as_it_is: cause.costs.as_it_is.clone(),
        after_steps: cause.costs.after_steps.clone(),
        precaution: None,
        is_downtime: cause.is_downtime,
    }
}

/// Returns the step for `cause`, if it is the only one before the startup.
fn precaution(steps: &[DescribedStep], cause: &ListedCause, language: Language) -> Option<String> {
    let before_startup = steps.iter().take_while(|step| !step.starts_broker);
    let mut own =
        before_startup.filter(|step| step.problems.iter().any(|it| cause.problems.contains(it)));
    let step = own.next().filter(|_| own.next().is_none())?;
    // The sentence alone is no substitute for a command of the broker's own tools.
    let is_complete = step
        .commands
        .iter()
        .all(|command| command.subcommand.is_some());
    let mut text = step.in_prose.clone();
    // The command has the paths of the host that runs it.
    if !step.commands.is_empty() {
        text = text.then(language.sentence(keys::CLUSTER_STEP_OWN_COMMAND, &facts! {}));
    }
    is_complete.then(|| text.then(step.otherwise.clone()).to_string())
}

fn problems_of<'d>(
    diagnosed: &Diagnosed<'d>,
    cause: &ListedCause,
) -> impl Iterator<Item = &'d Problem> {
    let all = diagnosed.diagnosis.problems();
    cause.problems.iter().filter_map(|index| all.get(*index))
}

/// Sums up the problems that are listed as one `cause`.
fn without_words(diagnosed: &Diagnosed<'_>, cause: &ListedCause, only_log: &str) -> NodeProblem {
    let problems = || problems_of(diagnosed, cause);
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
    let action_of = |remedy: &Remedy| match remedy {
        // No step of a cluster names another plan, so its repair applies this one.
        Remedy::Offer { plan, .. }
            if diagnosed.diagnosis.advised_plan() == Some(*plan)
                && problems().any(|problem| problem.lost_as_it_is() > Some(0)) =>
        {
            AdvisedAction::Repair
        }
        _ => remedy.action(),
    };
    // The comparison itself shows what can be restored from the other nodes.
    let is_needed = |remedy: &&Remedy| match action_of(remedy) {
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
            .map_or(AdvisedAction::Start, action_of),
        labels: Default::default(),
        limits_result: problems().flat_map(Problem::findings).any(|it| it.limits),
        is_serious: cause.costs.tone == Tone::Lost,
        rank: 0,
        logs,
        lost_as_it_is: problems().map(Problem::lost_as_it_is).sum(),
        lost_as_advised: problems().map(Problem::lost_as_advised).sum(),
    }
}
