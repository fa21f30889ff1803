//! Derives the advice from a startup and the plans that were tried for it.

use super::all_clear::{AllClear, Objection};
use crate::recovery::edit::Edit;
use crate::recovery::finding::{Finding, FindingRole};
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::basis::Basis;
use crate::recovery::result::outcome::{EndKind, Outcome};
use crate::recovery::result::plan::Plan;
use crate::recovery::result::premises::FILES_INCOMPLETE;

/// The reason for the recommended action. It determines which text explains the advice.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum AdviceReason<'p> {
    /// The files could not be read, or are not a store.
    NoResult,
    /// Nothing else matters until this finding is cured, as with a full disk or the wrong version.
    Precondition(&'p Finding),
    /// A part of the store is missing or is not simulated.
    Limited,
    /// The repair plans or their side effects were not computed, as in an analysis that an older
    /// storescope version saved.
    NotAssessed,
    /// The broker does not become ready, even with any of the repair plans.
    DoesNotStart,
    /// This plan is the best one. It may have no repairs, which means starting the store unchanged.
    Follow(&'p Plan),
}

impl<'p> AdviceReason<'p> {
    /// Derives the reason from a startup and the plans that were tried for it, best first.
    pub(super) fn of(outcome: &Outcome, plans: Option<&'p [Plan]>, basis: &Basis) -> Self {
        if outcome.end.kind == EndKind::Unreadable {
            return Self::NoResult;
        }
        // A broker that exits because of the finding already has that as its cause.
        let is_exit = |finding: &Finding| outcome.end.rule.as_deref() == Some(&finding.id);
        if let Some(finding) = precondition(plans).filter(|finding| !is_exit(finding)) {
            return Self::Precondition(finding);
        }
        if outcome.end.beside {
            return Self::DoesNotStart;
        }
        let best = plans.and_then(<[Plan]>::first);
        let may_start = || best.is_some_and(|best| is_harmless_within_limits(outcome, best, basis));
        if outcome.is_limited() && !may_start() || basis.files.id == FILES_INCOMPLETE {
            return Self::Limited;
        }
        let plans = plans.unwrap_or_default();
        let is_assessed = |plan: &Plan| plan.is_unrepaired() && plan.expect.effects.is_some();
        match plans.first().filter(|_| plans.iter().any(is_assessed)) {
            None => Self::NotAssessed,
            Some(best) if !best.is_served() => Self::DoesNotStart,
            Some(best) => Self::Follow(best),
        }
    }
}

/// Returns the finding that comes before the startup. A capsule from before claims were recorded
/// keeps the advice that it was saved with.
fn precondition(plans: Option<&[Plan]>) -> Option<&Finding> {
    let unrepaired = plans?.iter().find(|plan| !plan.claims.is_empty())?;
    let finding = &unrepaired.prerequisite.as_ref()?.finding;
    finding.effect()?.precedes_startup().then_some(finding)
}

impl AdviceReason<'_> {
    pub(super) fn action(self, outcome: &Outcome) -> AdvisedAction {
        let is_setting = |step: &Edit| matches!(step, Edit::Set { .. });
        match self {
            Self::NoResult | Self::Limited | Self::NotAssessed => AdvisedAction::Unknown,
            Self::Precondition(_) => AdvisedAction::Configure,
            Self::DoesNotStart if outcome.end.beside => AdvisedAction::Configure,
            Self::DoesNotStart => AdvisedAction::Restore,
            Self::Follow(plan) if plan.needs_a_backup() => AdvisedAction::Restore,
            Self::Follow(plan) if plan.is_unrepaired() => plan
                .prerequisite
                .as_ref()
                .map_or(AdvisedAction::Start, |first| first.action),
            Self::Follow(plan) if plan.steps().all(is_setting) => AdvisedAction::Configure,
            Self::Follow(_) => AdvisedAction::Repair,
        }
    }
}

/// Returns true if only features limit the result, and everything that is simulated is in order
/// apart from the price of a crash. A capsule from before comparisons were counted keeps the advice
/// that it was saved with.
fn is_harmless_within_limits(outcome: &Outcome, best: &Plan, basis: &Basis) -> bool {
    let is_harmless = match AllClear::prove(best, basis, false) {
        Ok(_) => true,
        Err(Objection::Precaution | Objection::TornBytes(_)) => {
            best.contradictions().next().is_none()
                && AdviceReason::Follow(best).action(outcome) == AdvisedAction::Start
        }
        Err(_) => false,
    };
    let mut limits = outcome.limits().filter(|limit| limit.is_serious());
    limits.all(|limit| limit.is(FindingRole::UnsimulatedFeature))
        && best.claims.iter().any(|claim| claim.compared.is_some())
        && is_harmless
}
