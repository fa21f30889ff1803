//! Decides what to do with a store. Every command, the page and the report print this [`Verdict`].
//!
//! What is decided is the list of [`Problem`]s. The action, the headline, the steps and the exit
//! statuses all follow from that list.
//!
//! The baseline is the broker that never stopped: what it would have left or deleted too is
//! [history](crate::model::Finding::history), and decides nothing.
//!
//! | module | responsibility |
//! |---|---|
//! | `problems` | Builds the problems, each with its costs and its remedies. |
//! | `all_clear` | Proves that a startup is harmless. |
//! | `headline` | Chooses what the first line says. |
//! | `steps` | Puts the remedies in the order in which to apply them. |
//! | `status` | Gives the exit status of each answer. |
//! | `grouping` | Groups the findings of a check by the damage that they point to. |
//! | `check` | Joins the findings of a check with the problems. |
//! | `replicas` | Decides the action for a group of nodes. |
//! | `guard` | Decides whether an unattended startup is held back. |

mod all_clear;
pub(crate) mod check;
mod grouping;
mod guard;
mod headline;
pub(crate) mod problems;
pub(crate) mod replicas;
mod status;
mod steps;

pub use crate::model::result::problem::Problem;
pub(crate) use all_clear::{AllClear, Objection};
pub use guard::{AcceptedLosses, GuardDecision, GuardVerdict, LostOnMaster, OtherCopy};
pub(crate) use headline::{Headline, WaitReason};
pub use status::Status;
pub(crate) use steps::{AdvisedStep, StepKind};

use crate::model::finding::FindingRole;
use crate::model::harm::Harm;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::basis::Basis;
use crate::model::result::claim::Claim;
use crate::model::result::plan::Plan;
use crate::model::result::premises::FILES_INCOMPLETE;
use crate::model::result::problem::{Cost, Remedy};
use crate::model::retention::RetentionForecast;
use crate::model::{Finding, Outcome};

/// The decision about one store, without its words.
pub struct Verdict<'a> {
    pub action: AdvisedAction,
    pub(crate) basis: Basis,
    /// The plan to start the store as it is.
    pub(crate) unrepaired: Option<&'a Plan>,
    problems: Vec<Problem>,
    doubt: Option<Doubt>,
    /// False if the problems were derived from what an earlier release saved, or without plans.
    is_recorded: bool,
    outcome: &'a Outcome,
    plans: &'a [Plan],
}

/// Why no plan can be advised, whatever the problems are.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Doubt {
    /// A part of the store is missing or is not simulated.
    Limited,
    /// The plans or their side effects were not computed.
    NotAssessed,
}

impl<'a> Verdict<'a> {
    /// Decides on a startup. `plans` are ordered best first, or `None` if none were assessed.
    pub fn new(outcome: &'a Outcome, plans: Option<&'a [Plan]>) -> Self {
        let basis = Basis::of(outcome, plans);
        let plans = plans.unwrap_or_default();
        let mut verdict = Self {
            action: AdvisedAction::Start,
            basis,
            unrepaired: plans.iter().find(|plan| plan.is_unrepaired()),
            problems: problems::of_store(outcome, plans),
            doubt: None,
            is_recorded: plans.iter().any(|plan| plan.problems.is_some()),
            outcome,
            plans,
        };
        let urgent = verdict.most_urgent_remedy();
        let precedes_plans = urgent.is_some_and(Remedy::precedes_plans);
        verdict.action = urgent.map_or(AdvisedAction::Start, Remedy::action);
        if !precedes_plans && let Some(doubt) = verdict.find_doubt() {
            (verdict.doubt, verdict.action) = (Some(doubt), AdvisedAction::Unknown);
            let problems = verdict.problems.iter_mut();
            let limits = problems.filter(|it| it.findings.iter().any(|it| it.limits));
            limits.for_each(|problem| problem.remedies.push(Remedy::CompleteInput));
        }
        verdict.problems.sort_by_cached_key(problems::seriousness);
        verdict
    }

    /// Returns every problem of the store, the most serious first.
    pub fn problems(&self) -> &[Problem] {
        &self.problems
    }

    fn remedies(&self) -> impl Iterator<Item = &Remedy> + Clone {
        self.problems.iter().flat_map(|problem| &problem.remedies)
    }

    fn most_urgent_remedy(&self) -> Option<&Remedy> {
        self.remedies().min_by_key(|remedy| remedy.urgency())
    }

    fn find_doubt(&self) -> Option<Doubt> {
        let is_limited = self.outcome.is_limited() && !self.is_harmless_within_limits();
        if is_limited || self.basis.files.id == FILES_INCOMPLETE {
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
        let is_minor = |objection| {
            matches!(
                objection,
                Objection::Precaution
                    | Objection::TornBytes(_)
                    | Objection::Problem(_)
                    | Objection::Unsimulated
            )
        };
        limits.all(|limit| limit.is(FindingRole::UnsimulatedFeature))
            && self.action == AdvisedAction::Start
            && self.claims().iter().any(|claim| claim.compared.is_some())
            && !self.problems.iter().any(|problem| problem.breaks_claim)
            && self.all_clear().err().is_none_or(is_minor)
    }

    /// Returns what the files claim about each other if the store is started as it is.
    pub(crate) fn claims(&self) -> &'a [Claim] {
        self.unrepaired.map_or(&[], |plan| &plan.claims)
    }

    /// Returns the plan that the steps follow. It may have no repairs.
    pub(crate) fn advised_plan(&self) -> Option<&'a Plan> {
        let is_blocked = |remedy: &Remedy| remedy.precedes_plans() || *remedy == Remedy::Unblock;
        let is_advised = self.doubt.is_none() && !self.remedies().any(is_blocked);
        self.plans.first().filter(|_| is_advised)
    }

    /// Returns true if a part of the store is missing or is not simulated, so that there is no
    /// advice.
    pub(crate) fn is_limited(&self) -> bool {
        self.doubt == Some(Doubt::Limited)
    }

    /// Yields the warnings about what the input lacks or what is not simulated.
    pub(crate) fn limits(&self) -> impl Iterator<Item = &Finding> {
        let findings = self.problems.iter().flat_map(|problem| &problem.findings);
        findings.filter(|finding| finding.limits)
    }

    /// Returns the costs of all problems if the store is started as it is.
    pub(crate) fn cost_as_it_is(&self) -> Cost {
        self.problems.iter().flat_map(|it| &it.as_it_is).sum()
    }

    /// Returns the costs of all problems after the advised plan, if they are known.
    pub(crate) fn cost_as_advised(&self) -> Option<Cost> {
        self.advised_plan()?.expect.user_lost()?;
        Some(self.problems.iter().flat_map(|it| &it.advised).sum())
    }

    /// Returns how much of `harm` the advised plan avoids.
    pub(crate) fn avoided(&self, harm: Harm) -> u64 {
        let before = self.cost_as_it_is().of(harm);
        (self.cost_as_advised()).map_or(0, |after| before.saturating_sub(after.of(harm)))
    }

    /// Returns the forecast with the findings that are history for this store. The forecast alone
    /// cannot tell whether an outage or damage has misled retention.
    pub(crate) fn judge_retention(&self, mut forecast: RetentionForecast) -> RetentionForecast {
        for finding in &mut forecast.findings {
            finding.history &= self.action == AdvisedAction::Start;
        }
        forecast
    }
}
