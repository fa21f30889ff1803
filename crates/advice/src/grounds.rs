//! Derives the action from the problems of a store. The other decisions build on that.

use super::{Ledger, Objection, Problem, problems};
use storescope_model::Outcome;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::Basis;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Cost, Remedy};

/// Returns only the action of the [`Diagnosis`](super::Diagnosis), for a caller that is still
/// completing the outcome or the plans.
pub fn action_for(outcome: &Outcome, plans: Option<&[Plan]>) -> AdvisedAction {
    Grounds::new(outcome, plans).action
}

/// What a diagnosis is derived from.
pub(super) struct Grounds<'a> {
    pub outcome: &'a Outcome,
    /// The plans, best first.
    pub plans: &'a [Plan],
    /// The plan to start the store as it is.
    pub unrepaired: Option<&'a Plan>,
    pub basis: Basis,
    pub problems: Vec<Problem>,
    pub action: AdvisedAction,
    pub doubt: Option<Doubt>,
    /// False if the problems were derived from what an earlier release saved, or without plans.
    pub is_recorded: bool,
}

/// Why no plan can be advised, whatever the problems are.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Doubt {
    /// A part of the store is missing or is not simulated.
    Limited,
    /// The plans or their side effects were not computed.
    NotAssessed,
}

impl<'a> Grounds<'a> {
    pub fn new(outcome: &'a Outcome, plans: Option<&'a [Plan]>) -> Self {
        let basis = Basis::of(outcome, plans);
        let plans = plans.unwrap_or_default();
        let mut grounds = Self {
            outcome,
            plans,
            unrepaired: Plan::unrepaired(plans),
            basis,
            problems: problems::of_store(outcome, plans),
            action: AdvisedAction::Start,
            doubt: None,
            is_recorded: plans.iter().any(|plan| plan.problems.is_some()),
        };
        let urgent = grounds.most_urgent_remedy();
        let precedes_plans = urgent.is_some_and(Remedy::precedes_plans);
        grounds.action = urgent.map_or(AdvisedAction::Start, Remedy::action);
        if !precedes_plans && let Some(doubt) = grounds.find_doubt() {
            (grounds.doubt, grounds.action) = (Some(doubt), AdvisedAction::Unknown);
            for problem in &mut grounds.problems {
                if problem.findings.iter().any(|finding| finding.limits) {
                    problem.remedies.push(Remedy::CompleteInput);
                }
            }
        }
        grounds.problems.sort_by_cached_key(problems::seriousness);
        grounds
    }

    pub fn remedies(&self) -> impl Iterator<Item = &Remedy> + Clone {
        self.problems.iter().flat_map(|problem| &problem.remedies)
    }

    pub(crate) fn most_urgent_remedy(&self) -> Option<&Remedy> {
        self.remedies().min_by_key(|remedy| remedy.urgency())
    }

    fn find_doubt(&self) -> Option<Doubt> {
        let is_limited = self.outcome.is_limited() && !self.is_harmless_within_limits();
        if is_limited || self.basis.lacks_input() {
            return Some(Doubt::Limited);
        }
        let effects = self.unrepaired.and_then(|plan| plan.expect.effects);
        effects.is_none().then_some(Doubt::NotAssessed)
    }

    /// Returns true if only features limit the result, and everything that is simulated is in order
    /// apart from the price of a crash. A capsule from before comparisons were counted keeps the
    /// advice that it was saved with.
    fn is_harmless_within_limits(&self) -> bool {
        let mut limits = self.outcome.limits().filter(|limit| limit.is_serious());
        let mut claims = self.unrepaired.iter().flat_map(|plan| &plan.claims);
        let is_minor = |objection| {
            matches!(
                objection,
                Objection::Precaution
                    | Objection::TornBytes(_)
                    | Objection::Problem(_)
                    | Objection::Unsimulated
                    | Objection::Unread
            )
        };
        limits.all(|limit| limit.is(FindingRole::UnsimulatedFeature))
            && self.action == AdvisedAction::Start
            && claims.any(|claim| claim.compared.is_some())
            && !self.problems.iter().any(|problem| problem.breaks_claim)
            && self.all_clear().err().is_none_or(is_minor)
    }

    /// Returns the index of the plan that the advice is to follow: the best one, unless the steps
    /// correct offsets with another.
    pub(crate) fn advised_plan_index(&self) -> Option<usize> {
        let is_blocked = |remedy: &Remedy| remedy.precedes_plans() || *remedy == Remedy::Unblock;
        if self.doubt.is_some() || self.remedies().any(is_blocked) {
            return None;
        }
        let offered = self.remedies().find_map(|remedy| match remedy {
            Remedy::Offer { plan, .. } => Some(*plan),
            _ => None,
        });
        Some(
            offered
                .filter(|_| self.plans.first().is_some_and(Plan::is_unrepaired))
                .unwrap_or(0),
        )
        .filter(|index| *index < self.plans.len())
    }

    pub fn advised_plan(&self) -> Option<&'a Plan> {
        self.plans.get(self.advised_plan_index()?)
    }

    /// Returns the known costs of all problems if the store is started as it is.
    pub(crate) fn cost_as_it_is(&self) -> Cost {
        self.as_it_is().unwrap_or_default().total
    }

    pub fn as_it_is(&self) -> Option<Ledger> {
        self.unrepaired?.expect.user_lost()?;
        Some(Ledger::of(
            self.problems.iter().flat_map(|problem| &problem.as_it_is),
        ))
    }

    pub fn advised(&self) -> Option<Ledger> {
        self.advised_plan()?.expect.user_lost()?;
        Some(Ledger::of(
            self.problems.iter().flat_map(|problem| &problem.advised),
        ))
    }

    /// Returns how much of `harm` the advised plan avoids.
    pub(crate) fn avoided(&self, harm: Harm) -> u64 {
        Ledger::avoided(self.as_it_is().as_ref(), self.advised().as_ref(), harm)
    }
}
