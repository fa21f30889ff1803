//! Everything that is decided about one store, without its words.

use super::grounds::{Doubt, Grounds};
use super::steps::Procedure;
use super::{AdvisedStep, Headline, Ledger, Problem, Question, Status, StepKind};
use crate::concern::Concern;
use crate::concern::is_cause;
use storescope_model::harm::Harm;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::Basis;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::Plan;
use storescope_model::{Finding, Outcome};

/// What is wrong with a store, what that costs, and what to do about it.
///
/// [`Analysis::diagnosis`](storescope_engine::Analysis::diagnosis) builds it. It refers to a plan
/// by its index in [`Analysis::plans`](storescope_engine::Analysis::plans).
pub struct Diagnosis {
    pub(super) action: AdvisedAction,
    pub(super) problems: Vec<Problem>,
    pub(super) as_it_is: Option<Ledger>,
    pub(super) advised: Option<Ledger>,
    pub(super) end: EndKind,
    procedure: Procedure,
    basis: Basis,
    headline: Headline,
    /// The worst harm that only the steps prevent, if the broker may be started.
    harm_without_steps: Option<Harm>,
    advised_plan: Option<usize>,
    exportable_messages: Option<u64>,
    is_limited: bool,
    status: Status,
    status_of_plans: Status,
}

impl Diagnosis {
    /// Decides on a saved or transmitted analysis. `plans` are ordered best first, or `None` if
    /// none were assessed.
    pub fn new(outcome: &Outcome, plans: Option<&[Plan]>) -> Self {
        let grounds = Grounds::new(outcome, plans);
        Self {
            action: grounds.action,
            end: outcome.end.kind,
            procedure: grounds.procedure(),
            headline: grounds.headline(),
            harm_without_steps: grounds.harm_without_steps(),
            advised_plan: grounds.advised_plan_index(),
            exportable_messages: grounds.exportable_messages(),
            is_limited: grounds.doubt == Some(Doubt::Limited),
            status: grounds.status_for(Concern::Startup),
            status_of_plans: grounds.status_for(Concern::Plans),
            advised: grounds.advised(),
            as_it_is: grounds.as_it_is(),
            basis: grounds.basis,
            problems: grounds.problems,
        }
    }

    /// Returns what must happen before the broker is started.
    pub fn action(&self) -> AdvisedAction {
        self.action
    }

    /// Returns every problem of the store, the most serious first.
    pub fn problems(&self) -> &[Problem] {
        &self.problems
    }

    /// Returns the costs of starting the store as it is. They are unknown if the broker does not
    /// start.
    pub fn as_it_is(&self) -> Option<&Ledger> {
        self.as_it_is.as_ref()
    }

    /// Returns the costs after the steps. They are unknown if a step needs files from elsewhere, or
    /// if there is no advice.
    pub fn advised(&self) -> Option<&Ledger> {
        self.advised.as_ref()
    }

    /// Returns what to do. Each step assumes that those before it were done. If the steps restore
    /// files, the analysis with `RecoveryOptions::has_no_backup` has those that need no copy.
    pub fn steps(&self) -> &[AdvisedStep] {
        &self.procedure.steps
    }

    /// Returns what the steps assume, the most important first.
    pub fn questions(&self) -> &[Question] {
        &self.procedure.questions
    }

    /// Returns the steps for an operator who lacks the copy on which [`Self::steps`] rely.
    pub fn steps_without_copy(&self) -> &[AdvisedStep] {
        &self.procedure.steps_without_copy
    }

    /// Returns true if the steps repair the store, for an operator who `lacks_copy` or has one.
    pub fn advises_repair(&self, lacks_copy: bool) -> bool {
        let steps = match self.steps_without_copy() {
            own @ [_, ..] if lacks_copy => own,
            _ => self.steps(),
        };
        steps.iter().any(|step| step.repair().is_some())
    }

    /// Returns how many messages stay lost without another copy, although they can be exported.
    pub fn intact_messages_to_export(&self) -> u64 {
        let mut steps = self.steps_without_copy().iter().chain(self.steps());
        let count = steps.find_map(|step| match step.kind {
            StepKind::ExportIntact(count) => Some(count),
            _ => None,
        });
        count.unwrap_or(0)
    }

    /// Returns what the advice assumes, and which absent input would change the action.
    pub fn basis(&self) -> &Basis {
        &self.basis
    }

    /// Returns the index of the plan that the advice is to follow. That plan may have no repairs.
    pub fn advised_plan(&self) -> Option<usize> {
        self.advised_plan
    }

    /// Returns the status of starting the store as it is.
    pub fn status(&self) -> Status {
        self.status
    }

    /// Like [`Self::status`], without the costs that no plan is meant to avoid.
    pub fn status_of_plans(&self) -> Status {
        self.status_of_plans
    }

    /// Returns true if the advice answers more than the time since the shutdown.
    pub fn has_fault(&self) -> bool {
        (self.problems.iter()).any(|problem| is_cause(problem) && !problem.is_downtime())
    }

    pub fn headline(&self) -> &Headline {
        &self.headline
    }

    pub fn harm_without_steps(&self) -> Option<Harm> {
        self.harm_without_steps
    }

    /// Returns how many messages an earlier startup truncated that can still be exported.
    pub fn exportable_messages(&self) -> Option<u64> {
        self.exportable_messages
    }

    /// Returns true if a part of the store is missing or is not simulated, so that there is no
    /// advice.
    pub fn is_limited(&self) -> bool {
        self.is_limited
    }

    /// Yields the warnings about what the input lacks or what is not simulated.
    pub fn limits(&self) -> impl Iterator<Item = &Finding> {
        let findings = self.problems.iter().flat_map(|problem| &problem.findings);
        findings.filter(|finding| finding.limits)
    }

    /// Returns how many lost or altered messages the steps save.
    pub fn saved_messages(&self) -> u64 {
        Ledger::avoided(self.as_it_is(), self.advised(), Harm::LostMessages)
    }
}
