//! Chooses the plan to apply, and refuses if the analysis does not support one.

use super::Result;
use crate::args::CommonArgs;
use crate::commands::plan::{plan_by_number, unrepaired_result};
use crate::commands::{quick, screen};
use crate::progress::with_read_progress;
use crate::store_writer::Error;
use storescope_engine::Analysis;
use storescope_language::keys;
use storescope_model::Outcome;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::{Basis, Subject};
use storescope_model::result::plan::{ExpectedPlanResult, Plan};
use storescope_view::summary::DescribedStep;

/// Plans are numbered from 1, best first.
pub const BEST_PLAN_NUMBER: usize = 1;

/// The plan that `--plan` names, or else the advised one.
pub struct Choice<'a> {
    pub plan: &'a Plan,
    /// The number of the plan in the output of `plan`.
    pub number: usize,
    /// The result of starting the store unchanged.
    pub unrepaired: ExpectedPlanResult,
    pub basis: Basis,
    pub action: AdvisedAction,
    /// The advice for the store, in the user's language.
    pub advice: String,
    /// The steps that a command still has to carry out, each with that command.
    pub open_steps: Vec<DescribedStep>,
    /// The premises that could change the advice. There are none if the user chose the plan.
    pub unsettled_premises: Vec<Subject>,
}

impl<'a> Choice<'a> {
    /// Assesses the store and selects the plan. It fails if the store is locked, if the plan cannot
    /// be applied, or if no repair is advised and the user named no plan.
    pub fn select(
        args: &CommonArgs,
        analysis: &'a Analysis,
        plan_number: Option<usize>,
    ) -> Result<Self> {
        quick::show_for_store(args, analysis);
        let outcome =
            with_read_progress(|progress| analysis.outcome(progress)).map_err(Error::other)?;
        ensure_not_locked(&outcome)?;
        let plans = analysis.plans(&mut drop).map_err(Error::other)?;
        let unrepaired = *unrepaired_result(plans).map_err(Error::other)?;
        let number = plan_number.unwrap_or(BEST_PLAN_NUMBER);
        let plan = plan_by_number(plans, number).map_err(Error::other)?;
        let summary = screen::summary_of(args, analysis, &outcome);
        let (action, advice) = (summary.action, summary.paragraph().to_string());
        if plan_number.is_none() && !is_advised(plan, action, &outcome) {
            let facts = facts! { advice = advice };
            return Err(Error::new(keys::REPAIR_ERROR_NOT_ADVISED, facts));
        }
        ensure_applicable(plan, number)?;
        let basis = Basis::of(&outcome, Some(plans));
        let mut open_steps = summary.steps;
        open_steps.retain(|step| {
            let mut commands = step.commands.iter();
            commands.any(|command| matches!(command.subcommand, None | Some("repair")))
        });
        Ok(Self {
            plan,
            number,
            unrepaired,
            action,
            advice,
            open_steps,
            unsettled_premises: match plan_number {
                Some(_) => Vec::new(),
                None => basis.depends_on(),
            },
            basis,
        })
    }

    /// Takes the plan with the `index` that a repair of all nodes has chosen, or else `no_repair`.
    /// The role needs no option, because the other nodes are given.
    pub fn among_nodes(
        analysis: &'a Analysis,
        index: Option<usize>,
        no_repair: &'a Plan,
    ) -> Result<Self> {
        let diagnosis = analysis.diagnosis(&mut drop).map_err(Error::other)?;
        let plans = analysis.plans(&mut drop).map_err(Error::other)?;
        let mut unsettled_premises = diagnosis.basis().depends_on();
        unsettled_premises.retain(|subject| *subject != Subject::Role);
        Ok(Self {
            plan: index.map_or(no_repair, |index| &plans[index]),
            number: BEST_PLAN_NUMBER + index.unwrap_or(0),
            unrepaired: *unrepaired_result(plans).map_err(Error::other)?,
            basis: diagnosis.basis().clone(),
            action: diagnosis.action(),
            advice: String::new(),
            open_steps: Vec::new(),
            unsettled_premises,
        })
    }

    /// Fails if the advice depends on something that the user has not settled. The error says
    /// which options settle it.
    pub fn ensure_settled(&self) -> Result<()> {
        self.ensure_premises()
            .map_err(|reasons| reasons.then_text(keys::REPAIR_UNSETTLED_CHOOSE))
    }

    /// Like [`Self::ensure_settled`], where the user cannot choose a plan instead.
    pub fn ensure_premises(&self) -> Result<()> {
        let reasons = self.unsettled_premises.iter().filter_map(|subject| {
            let key = match subject {
                Subject::Role => keys::REPAIR_UNSETTLED_ROLE,
                Subject::Version => keys::REPAIR_UNSETTLED_VERSION,
                Subject::Settings | Subject::Space | Subject::Owners => {
                    keys::REPAIR_UNSETTLED_OTHER
                }
                // An absent partition does not change what the present ones need. If absent files
                // do decide the action, no repair is advised.
                Subject::Files => return None,
            };
            Some(Error::new(key, facts! {}))
        });
        reasons.reduce(Error::then).map_or(Ok(()), Err)
    }
}

fn ensure_not_locked(outcome: &Outcome) -> Result<()> {
    if outcome.end.is_locked_out() {
        return Err(Error::new(keys::REPAIR_ERROR_STORE_LOCKED, facts! {}));
    }
    Ok(())
}

/// Returns true if the advised action supports applying the best plan.
fn is_advised(best_plan: &Plan, action: AdvisedAction, outcome: &Outcome) -> bool {
    match action {
        AdvisedAction::Start | AdvisedAction::Repair => true,
        AdvisedAction::Configure => !outcome.end.beside && !best_plan.is_unrepaired(),
        AdvisedAction::Restore | AdvisedAction::Unknown => false,
    }
}

fn ensure_applicable(plan: &Plan, number: usize) -> Result<()> {
    let key = if plan.needs_a_backup() {
        keys::REPAIR_ERROR_NEEDS_BACKUP
    } else if plan.is_unrepaired() && !plan.is_served() {
        keys::REPAIR_ERROR_CHANGES_NOTHING
    } else {
        return Ok(());
    };
    Err(Error::new(key, facts! { n = number }))
}
