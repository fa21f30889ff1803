//! Builds the problems of a store.
//!
//! Each simulated startup has problems of its own. [`combine`] joins those of the store as it is
//! with those that appear once the broker starts, and with what is left after the best plan.
//!
//! | module | responsibility |
//! |---|---|
//! | `tally` | Sorts the lost messages by what loses them. |
//! | `faults` | Finds the faults of each log. |
//! | `findings` | Turns a finding into a problem, in its stated scope. |
//! | `damaged_bytes` | Finds the damage that a finding overlaps. |
//! | `join` | Puts each finding under its cause. |
//! | `startup` | Lists the problems of one startup, with their costs. |
//! | `side_effects` | Divides the harms that a plan counts as a whole among them. |
//! | `combination` | Joins the startups' problems, and gives each its remedies. |
//! | `earlier_truncation` | Unites the traces of an earlier truncation of a commit log. |
//! | `repaired` | Finds the problems that a plan's scopes overlap. |
//! | `intended` | Recognises what a repair has done on purpose. |
//! | `unrecorded` | Derives the problems of an analysis that has not recorded any. |

mod combination;
pub(super) mod damaged_bytes;
mod earlier_truncation;
mod faults;
pub(super) mod findings;
mod intended;
mod join;
mod repaired;
mod side_effects;
mod startup;
mod tally;
mod unrecorded;

pub use combination::{add_finding, combine};
pub use intended::omit_intended_effects;
pub use startup::StartupProblems;
pub use tally::LossTally;

use crate::concern::is_cause;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use storescope_bytes::store::StorePath;
use storescope_model::Scope;
use storescope_model::effect::Cure;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Cause, CauseKind, Problem, Remedy};
use storescope_model::{Fact, Finding, Location, Outcome, Severity, ids};

/// Returns the problems that the assessment has recorded in `plans`. They include
/// the findings that `outcome` has gained since, such as a read that failed.
pub(super) fn of_store(outcome: &Outcome, plans: &[Plan]) -> Vec<Problem> {
    let recorded = plans.iter().find_map(|plan| plan.problems.clone());
    let mut problems = recorded.unwrap_or_else(|| unrecorded::problems(outcome, plans));
    let known = problems.iter().flat_map(|problem| &problem.findings);
    let mut known = BTreeSet::from_iter(known.map(|it| findings::identity(outcome, it)));
    for finding in outcome
        .findings
        .iter()
        .filter(|it| it.severity < Severity::Info)
    {
        if known.insert(findings::identity(outcome, finding)) {
            problems.push(findings::problem_of(outcome, finding));
        }
    }
    if outcome.end.kind == EndKind::Unreadable {
        ask_for_other_input(outcome, &mut problems);
    }
    (problems.iter_mut()).for_each(|problem| settle_costs(problem, outcome, plans));
    problems
}

/// Returns the findings that call for a step in the `unrepaired` plan that `outcome` lacks, because
/// only the assessment makes them. A hazard would count as one of the startup itself.
pub fn findings_beyond(outcome: &Outcome, unrepaired: &Plan) -> Vec<Finding> {
    let known = outcome.findings.iter();
    let mut known = BTreeSet::from_iter(known.map(|it| findings::identity(outcome, it)));
    let remedies = unrepaired
        .problems
        .iter()
        .flatten()
        .flat_map(|it| &it.remedies);
    let of_problems = remedies
        .filter_map(Remedy::finding)
        .filter(|it| it.hazard.is_none() && !it.limits && !it.is_item() && !it.is_after_repair());
    let problems = unrepaired.problems.iter().flatten();
    let of_input = problems
        .flat_map(|problem| &problem.findings)
        .filter(|finding| finding.has_cure(Cure::ProvideFiles));
    let all = unrepaired
        .contradictions()
        .chain(of_problems)
        .chain(of_input);
    Vec::from_iter(
        all.filter(|it| known.insert(findings::identity(outcome, it)))
            .cloned(),
    )
}

/// Returns true if the broker can serve although no file is restored.
pub(super) fn serves_without_copy(plans: &[Plan], problems: &[Problem]) -> bool {
    let remedies = problems.iter().flat_map(|problem| &problem.remedies);
    let restores = remedies.filter(|remedy| remedy.needs_copy());
    let mut findings = restores.filter_map(Remedy::finding);
    Plan::best_local(plans).is_some_and(Plan::is_served)
        && !findings.any(|finding| finding.harm() == Some(Harm::FailedStartup))
}

/// Withdraws the advice to restore files, unless the broker cannot serve without them.
pub fn do_without_copy(plans: &[Plan], problems: &mut [Problem]) {
    if serves_without_copy(plans, problems) {
        let remedies = problems
            .iter_mut()
            .flat_map(|problem| &mut problem.remedies);
        for remedy in remedies.filter(|remedy| remedy.needs_copy()) {
            *remedy = Remedy::DoWithout;
        }
    }
}

/// Makes each cost of a problem known exactly if the losses of its plan are.
pub(super) fn settle_costs(problem: &mut Problem, outcome: &Outcome, plans: &[Plan]) {
    let unrepaired = Plan::unrepaired(plans);
    for (cost, plan) in [
        (&mut problem.as_it_is, unrepaired),
        (&mut problem.advised, plans.first()),
    ] {
        let is_known = plan.is_some_and(|plan| plan.expect.user_lost().is_some());
        *cost = is_known.then(|| cost.take().unwrap_or_default());
    }
    let fails = matches!(outcome.end.kind, EndKind::Refused | EndKind::Hangs);
    if fails && problem.as_it_is.is_none() && problem.is_log_fault() {
        let advised = problem.advised.as_ref();
        problem.hidden_losses = advised.map_or(0, |cost| cost.of(Harm::LostMessages));
    }
}

/// Returns a key that sorts the most serious problem first. Faults that cost the same stay in the
/// order of their offsets.
pub(super) fn seriousness(problem: &Problem) -> impl Ord + use<> {
    let has = |matches: fn(&Remedy) -> bool| problem.remedies.iter().any(matches);
    let comes_first = has(|it| {
        matches!(
            it,
            Remedy::OtherInput | Remedy::First { .. } | Remedy::CompleteInput
        )
    });
    let stops = problem.cause.kind == CauseKind::Failure
        || problem.findings.iter().any(Finding::predicts_hang)
        || has(|it| it.finding().and_then(Finding::harm) == Some(Harm::FailedStartup));
    let lost = problem.lost_as_it_is().or(problem.lost_as_advised());
    let urgency = problem.remedies.iter().map(Remedy::urgency).min();
    let harm = problem.findings.iter().filter_map(Finding::harm).min();
    let was_truncated = problem
        .finding_with_role(FindingRole::EarlierTruncation)
        .is_some();
    (
        (!is_cause(problem), !comes_first, !stops),
        !has(|it| matches!(it, Remedy::Export)),
        Reverse(lost.unwrap_or(0)),
        (
            !problem.is_log_fault(),
            !was_truncated,
            urgency.is_none(),
            urgency,
        ),
        harm.filter(|_| !problem.is_log_fault())
            .unwrap_or(Harm::Nothing),
    )
}

/// Marks the problem that keeps the startup from being simulated.
fn ask_for_other_input(outcome: &Outcome, problems: &mut Vec<Problem>) {
    let mut findings = outcome.findings.iter();
    if let Some(cause) = findings.find(|it| explains_lack_of_store(it)) {
        problems.retain(|it| it.cause.kind != CauseKind::Failure && !it.findings.contains(cause));
        problems.insert(0, findings::problem_of(outcome, cause));
    }
    let has =
        |problem: &Problem, matches: fn(&Finding) -> bool| problem.findings.iter().any(matches);
    let index = (problems
        .iter()
        .position(|it| has(it, explains_lack_of_store)))
    .or_else(|| {
        problems
            .iter()
            .position(|it| it.cause.kind == CauseKind::Failure)
    })
    .or_else(|| (problems.iter()).position(|it| has(it, |it| it.severity == Severity::Error)));
    if index.is_none() {
        problems.insert(0, read_error(outcome));
    }
    if let Some(problem) = problems.get_mut(index.unwrap_or(0)) {
        problem.remedies.push(Remedy::OtherInput);
    }
}

fn explains_lack_of_store(finding: &Finding) -> bool {
    finding.is_about_preallocated_log() || finding.id == ids::ONLY_A_LOG
}

fn read_error(outcome: &Outcome) -> Problem {
    let error = outcome.end.unread.as_ref();
    let facts = error.map(|error| {
        storescope_model::facts! {
            file = Fact::path(error.file.as_str()),
            offset = error.offset,
            length = error.len,
            why = error.why.clone(),
        }
    });
    let place = error.map(|it| Location::before(&StorePath::new(&it.file), it.offset, 0));
    let cause = Cause::new(CauseKind::ReadError, facts.unwrap_or_default());
    Problem::new(cause, Scope::Store, place)
}
