//! The advice and the problems of the [`summary()`], for the JSON output and the `check` command.

use super::summary::{
    DescribedStep, Invocation, Summary, describe_each_problem, stated_premises, summary,
    summary_with_commands,
};
use crate::advice::{Problem, Verdict};
use crate::language::{Language, Sentence};
use crate::model::result::advice::{Advice, StatedLoss, StatedProblem, StatedStep};
use crate::model::result::basis::Basis;
use crate::model::result::claim::StatedClaim;
use crate::model::result::plan::Plan;
use crate::model::result::problem::Scope;
use crate::model::{Finding, Location, Outcome};
use crate::store::StorePath;

/// Returns the `advice` member of the JSON output. `plans` are the repair plans, best first, or
/// `None` if they could not be assessed.
pub fn advice_for_json(outcome: &Outcome, plans: Option<&[Plan]>) -> Advice {
    advice_with_commands(outcome, plans, &Invocation::default())
}

/// Like [`advice_for_json`]. The commands of its steps name the store as `invocation` does.
pub fn advice_with_commands(
    outcome: &Outcome,
    plans: Option<&[Plan]>,
    invocation: &Invocation,
) -> Advice {
    let verdict = Verdict::new(outcome, plans);
    let summary = summary_with_commands(outcome, plans, &[], Language::English, invocation);
    Advice {
        basis: stated_premises(&verdict.basis, Language::English),
        depends_on: verdict.basis.depends_on(),
        claims: verdict.claims().iter().map(StatedClaim::from).collect(),
        action: verdict.action,
        steps: summary.steps.iter().map(stated_step).collect(),
        sentence: paragraph(summary).to_string(),
    }
}

fn stated_step(step: &DescribedStep) -> StatedStep {
    let commands = Vec::from_iter(step.commands.iter().map(ToString::to_string));
    StatedStep {
        sentence: step.sentence.to_string(),
        command: Some(commands.join("\n")).filter(|lines| !lines.is_empty()),
        problems: step.problems.clone(),
    }
}

/// Returns the advice to the operator as one paragraph: the headline, the fix, and the conditions
/// under which the advice holds.
pub fn sentence(outcome: &Outcome, plans: Option<&[Plan]>, language: Language) -> Sentence {
    paragraph(summary(outcome, plans, &[], language))
}

fn paragraph(summary: Summary) -> Sentence {
    let rest = summary
        .branches
        .into_iter()
        .chain(summary.fix)
        .chain(summary.conditions);
    rest.fold(summary.headline, Sentence::then)
}

/// Writes the advice and the problems into the outcome.
pub(crate) fn record_advice(
    outcome: &mut Outcome,
    plans: Option<&[Plan]>,
    invocation: &Invocation,
) {
    outcome.advice = Some(advice_with_commands(outcome, plans, invocation));
    outcome.problems = Some(stated_problems(outcome, plans, &outcome.findings));
}

/// Returns the `problems` member of a JSON output that lists `findings`.
pub fn stated_problems(
    outcome: &Outcome,
    plans: Option<&[Plan]>,
    findings: &[Finding],
) -> Vec<StatedProblem> {
    let settings = Basis::of(outcome, plans).settings;
    let settings_file = settings.facts.get("name").and_then(|it| it.as_text());
    let state = |(problem, findings, sentence): (Problem, Vec<usize>, Sentence)| {
        let file = settings_file.filter(|_| matches!(problem.scope, Scope::Setting { .. }));
        StatedProblem {
            id: problem.id().to_owned(),
            sentence: sentence.to_string(),
            findings,
            lost: StatedLoss {
                as_it_is: problem.lost_as_it_is(),
                advised: problem.lost_as_advised(),
            },
            places: match problem.places.is_empty() {
                true => vec![Location::whole(&StorePath::new(file.unwrap_or("")), 0)],
                false => problem.places,
            },
        }
    };
    let described = describe_each_problem(outcome, plans, findings);
    described.into_iter().map(state).collect()
}
