//! Condenses the [`summary()`] into one paragraph of advice, for the JSON output and the `check`
//! command.

use super::summary::{leading_cause, stated_premises, summary};
use crate::advice::Verdict;
use crate::advice::problems::group_by_cause;
use crate::language::{Language, Sentence};
use crate::recovery::result::advice::{Advice, Problem};
use crate::recovery::result::claim::StatedClaim;
use crate::recovery::result::outcome::BrokerUsed;
use crate::recovery::result::plan::Plan;
use crate::recovery::{Finding, Outcome};

/// Returns the `advice` member of the JSON output. `plans` are the repair plans, best first, or
/// `None` if they could not be assessed.
pub fn advice_for_json(outcome: &Outcome, plans: Option<&[Plan]>) -> Advice {
    let verdict = Verdict::new(outcome, plans);
    Advice {
        basis: stated_premises(&verdict.basis, Language::English),
        depends_on: verdict.basis.depends_on(),
        claims: verdict.claims().iter().map(StatedClaim::from).collect(),
        action: verdict.action,
        sentence: sentence(outcome, plans, Language::English).to_string(),
    }
}

/// Returns the advice to the operator as one paragraph: the headline, the fix, and the conditions
/// under which the advice holds.
pub fn sentence(outcome: &Outcome, plans: Option<&[Plan]>, language: Language) -> Sentence {
    let summary = summary(outcome, plans, &[], language);
    let rest = summary
        .branches
        .into_iter()
        .chain(summary.fix)
        .chain(summary.conditions);
    rest.fold(summary.headline, Sentence::then)
}

/// Writes the advice and the problems into the outcome.
pub(crate) fn record_advice(outcome: &mut Outcome, plans: Option<&[Plan]>) {
    outcome.advice = Some(advice_for_json(outcome, plans));
    record_problems(outcome, plans);
}

/// Groups the outcome's findings. The first problem is the summary's cause, if it has one.
fn record_problems(outcome: &mut Outcome, plans: Option<&[Plan]>) {
    let mut all = problems(&outcome.findings, &outcome.broker);
    if let Some((sentence, ids)) = leading_cause(outcome, plans) {
        let is_explained = |problem: &mut Problem| {
            let cause = problem
                .findings
                .first()
                .and_then(|index| outcome.findings.get(*index));
            cause.is_some_and(|cause| ids.contains(&cause.id))
        };
        let findings = all
            .extract_if(.., is_explained)
            .flat_map(|problem| problem.findings)
            .collect();
        all.insert(
            0,
            Problem {
                sentence: sentence.to_string(),
                findings,
            },
        );
    }
    outcome.problems = Some(all);
}

/// Returns the `problems` member of the JSON output for a list of findings.
pub(crate) fn problems(findings: &[Finding], broker: &BrokerUsed) -> Vec<Problem> {
    let describe = |indexes: Vec<usize>| {
        let cause = findings.get(*indexes.first()?)?;
        Some(Problem {
            sentence: Language::English.finding(cause).to_string(),
            findings: indexes,
        })
    };
    group_by_cause(findings, broker.has_partitions())
        .into_iter()
        .filter_map(describe)
        .collect()
}
