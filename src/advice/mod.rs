//! Decides what to do with a store. Every command, the page and the report print this [`Verdict`].
//!
//! The baseline is the broker that never stopped: what it would have left or deleted too is
//! [history](Finding::history), and decides nothing.
//!
//! | module | responsibility |
//! |---|---|
//! | `all_clear` | Proves that a startup is harmless. |
//! | `reason` | Derives the action from a startup and its plans. |
//! | `problems` | Groups findings under their cause. |
//! | `check` | Adds the reasons for the advice to the findings of a check. |
//! | `replicas` | Decides the action for a group of nodes. |
//! | `guard` | Decides whether an unattended startup is held back. |
//! | `status` | Gives the exit status of each answer. |

mod all_clear;
pub(crate) mod check;
mod compat;
mod guard;
pub(crate) mod problems;
mod reason;
pub(crate) mod replicas;
mod status;

pub(crate) use all_clear::{AllClear, Objection};
pub use guard::{AcceptedLosses, GuardDecision};
pub(crate) use reason::AdviceReason;
pub use status::Status;

use crate::recovery::effect::Cure;
use crate::recovery::finding::FindingRole;
use crate::recovery::harm::Harm;
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::basis::Basis;
use crate::recovery::result::claim::Claim;
use crate::recovery::result::losses::LossEvidence;
use crate::recovery::result::plan::Plan;
use crate::recovery::retention::RetentionForecast;
use crate::recovery::{Finding, Outcome};

/// The decision about one store, without its words.
pub struct Verdict<'a> {
    pub action: AdvisedAction,
    pub(crate) reason: AdviceReason<'a>,
    pub(crate) basis: Basis,
    /// The plan to start the store as it is.
    pub(crate) unrepaired: Option<&'a Plan>,
    outcome: &'a Outcome,
}

impl<'a> Verdict<'a> {
    /// Decides on a startup. `plans` are ordered best first, or `None` if none were assessed.
    pub fn new(outcome: &'a Outcome, plans: Option<&'a [Plan]>) -> Self {
        let basis = Basis::of(outcome, plans);
        let reason = AdviceReason::of(outcome, plans, &basis);
        Self {
            action: reason.action(outcome),
            reason,
            basis,
            outcome,
            unrepaired: plans
                .into_iter()
                .flatten()
                .find(|plan| plan.is_unrepaired()),
        }
    }

    /// Returns what the files claim about each other if the store is started as it is.
    pub(crate) fn claims(&self) -> &'a [Claim] {
        self.unrepaired.map_or(&[], |plan| &plan.claims)
    }

    pub(crate) fn advised_plan(&self) -> Option<&'a Plan> {
        match self.reason {
            AdviceReason::Follow(plan) => Some(plan),
            _ => None,
        }
    }

    /// Proves that `plan` is harmless, or returns the most serious objection.
    pub(crate) fn all_clear<'s>(&'s self, plan: &'s Plan) -> Result<AllClear, Objection<'s>> {
        AllClear::prove(plan, &self.basis, self.outcome.is_limited())
    }

    /// Returns the forecast with the findings that are history for this store. The forecast alone
    /// cannot tell whether an outage or damage has misled retention.
    pub(crate) fn judge_retention(&self, mut forecast: RetentionForecast) -> RetentionForecast {
        for finding in &mut forecast.findings {
            finding.history &= self.action == AdvisedAction::Start;
        }
        forecast
    }

    /// Returns true if the advised plan does less of `harm` than starting the store as it is.
    pub(crate) fn avoids(&self, harm: Harm) -> bool {
        let plans = self.advised_plan().zip(self.unrepaired);
        plans.is_some_and(|(advised, as_it_is)| advised.amount_of(harm) < as_it_is.amount_of(harm))
    }

    /// Returns the finding behind the action. It gives the headline, the cause and the fix, unless
    /// a failed startup or a loss does.
    pub(crate) fn leading_finding(&self) -> Option<&'a Finding> {
        let outcome = self.outcome;
        let prerequisite = [self.advised_plan(), self.unrepaired]
            .into_iter()
            .find_map(|plan| plan?.prerequisite.as_ref());
        let required = prerequisite.map(|first| &first.finding);
        match (self.reason, self.action) {
            (AdviceReason::Precondition(finding), _) => Some(finding),
            (AdviceReason::Limited, _) => outcome.limits().find(|limit| limit.is_serious()),
            (_, AdvisedAction::Start) => self.contradictions().next().or(required),
            (_, AdvisedAction::Unknown) => required,
            (_, AdvisedAction::Repair) => self.reason_for_repair(required),
            _ => required.or_else(|| most_harmful(outcome.hazards())),
        }
    }

    /// Returns the finding that outranks the startup's losses: a part of the broker hangs, or
    /// nothing else keeps the store from being started as it is. A finding about messages that are
    /// not served explains the losses instead.
    pub(crate) fn overriding_finding(&self) -> Option<&'a Finding> {
        let finding = &self.unrepaired?.prerequisite.as_ref()?.finding;
        let is_only_obstacle = self.action == AdvisedAction::Configure
            && self.advised_plan().is_some_and(Plan::is_unrepaired)
            && finding.harm() != Some(Harm::Unserved);
        (is_only_obstacle || finding.predicts_hang()).then_some(finding)
    }

    /// Returns the finding that the advised repair cures. The price of any crash, such as
    /// redeliveries, explains only a repair that lowers it.
    fn reason_for_repair(&self, required: Option<&'a Finding>) -> Option<&'a Finding> {
        let can_explain = |finding: &&Finding| {
            (finding.harm()).is_some_and(|harm| harm.ranks_plans() || self.avoids(harm))
        };
        let is_repairable = |finding: &&Finding| finding.has_cure(Cure::Repair);
        let notes = || self.unrepaired.into_iter().flat_map(|plan| &plan.notes);
        let harms = self.outcome.hazards().chain(notes().filter(is_repairable));
        let mut serious = self.outcome.findings.iter().filter(|it| it.is_serious());
        (self.contradictions().find(is_repairable))
            .or_else(|| most_harmful(harms.filter(can_explain)))
            .or(required.filter(can_explain))
            .or_else(|| notes().find(|note| note.is(FindingRole::OutdatedRepair)))
            .or_else(|| serious.find(can_explain))
    }

    fn contradictions(&self) -> impl Iterator<Item = &'a Finding> + use<'a> {
        self.unrepaired.into_iter().flat_map(Plan::contradictions)
    }

    /// Returns true if the only sign of a loss is that groups have read past the end of a log.
    /// After an earlier truncation, those are the records that it removed.
    pub(crate) fn has_only_consumed_losses(&self) -> bool {
        self.unrepaired.is_some_and(|plan| {
            let losses = plan.expect.losses.unwrap_or_default();
            losses.lost() > 0
                && losses.lost() == losses.consumed
                && losses.torn_bytes == 0
                && plan
                    .first_losses
                    .iter()
                    .all(|loss| loss.evidence == LossEvidence::Offset)
        })
    }
}

fn most_harmful<'f>(findings: impl Iterator<Item = &'f Finding>) -> Option<&'f Finding> {
    findings.min_by_key(|finding| finding.harm())
}
