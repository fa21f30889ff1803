//! Tells to which question about a store a problem matters.

use storescope_model::finding::FindingRole;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::problem::{CauseKind, Origin, Problem, Remedy};
use storescope_model::{Finding, Severity};

/// What a command asks about a store. A problem that matters to one concern also matters to those
/// that follow it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Concern {
    /// Will messages be lost?
    Losses,
    /// Is there anything to do before the startup?
    Plans,
    /// Will the startup cost more than any crash does?
    Startup,
}

/// Returns the first concern to which the problem matters.
pub(crate) fn matters_to(problem: &Problem) -> Option<Concern> {
    let loses = problem.as_it_is.as_ref().is_some_and(|it| it.loses_data());
    let mut remedies = problem.remedies.iter();
    let is_open =
        remedies.any(|it| it.action() != AdvisedAction::Start || *it == Remedy::DoWithout);
    let own = if loses {
        Some(Concern::Losses)
    } else if problem.breaks_claim || is_open {
        Some(Concern::Plans)
    } else {
        (problem.cause.kind != CauseKind::Finding).then_some(Concern::Startup)
    };
    let findings = problem
        .findings
        .iter()
        .filter(|finding| problem.origin != Origin::Crash && !problem.is_counted_by_fault(finding));
    findings.filter_map(finding_matters_to).chain(own).min()
}

/// Returns true if the advice answers the problem. The others are only warnings.
pub fn is_cause(problem: &Problem) -> bool {
    !problem.remedies.is_empty() || problem.origin != Origin::Input && matters_to(problem).is_some()
}

fn finding_matters_to(finding: &Finding) -> Option<Concern> {
    let is_hazard = finding.hazard.is_some();
    if finding.limits || is_hazard && finding.severity == Severity::Error {
        return Some(Concern::Losses);
    }
    // A risk of the first hour after startup is no fault of the store.
    let has_cost = is_hazard && !finding.is_later() || finding.is(FindingRole::EarlierTruncation);
    has_cost.then_some(Concern::Startup)
}
