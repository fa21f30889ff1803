//! Chooses the plan to apply, and refuses if the analysis does not support one.

use super::Result;
use crate::args::Args;
use crate::commands::plan::{plan_by_number, unrepaired_result};
use crate::progress::with_read_progress;
use storescope::Analysis;
use storescope::language::{Language, keys};
use storescope::recovery::result::advice::AdvisedAction;
use storescope::recovery::result::basis::{Basis, Subject};
use storescope::recovery::result::plan::{ExpectedPlanResult, Plan};
use storescope::recovery::{Outcome, ids};
use storescope::view_model::advice;

/// The findings about a held lock. The files of a running broker show nothing about its next
/// startup.
const LOCK_FINDINGS: [&str; 2] = [ids::LOCK_HELD, ids::K_LOCK_HELD];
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
    /// The premises that could change the advice. There are none if the user chose the plan.
    pub unsettled_premises: Vec<Subject>,
}

impl<'a> Choice<'a> {
    /// Assesses the store and selects the plan. It fails if the store is locked, if the plan cannot
    /// be applied, or if no repair is advised and the user named no plan.
    pub fn select(args: &Args, analysis: &'a Analysis) -> Result<Self> {
        let outcome = with_read_progress(|progress| analysis.outcome(progress))
            .map_err(|error| error.to_string())?;
        ensure_not_locked(&outcome)?;
        let plans = analysis
            .plans(&mut drop)
            .map_err(|error| error.to_string())?;
        let unrepaired = *unrepaired_result(plans)?;
        let number = args.plan_number.unwrap_or(BEST_PLAN_NUMBER);
        let plan = plan_by_number(plans, number)?;
        let action = AdvisedAction::of(&outcome, Some(plans));
        let advice_in = |language| advice::sentence(&outcome, Some(plans), language).to_string();
        if args.plan_number.is_none() && !is_advised(plan, action, &outcome) {
            // The advice is in English here, like the error message around it.
            return Err(format!(
                "no repair is advised. {} To apply a plan anyway, list them with `storescope plan`, and choose one with --plan N",
                advice_in(Language::English)
            )
            .into());
        }
        ensure_applicable(plan, number)?;
        let basis = Basis::of(&outcome, Some(plans));
        Ok(Self {
            plan,
            number,
            unrepaired,
            action,
            advice: advice_in(args.language),
            unsettled_premises: match args.plan_number {
                Some(_) => Vec::new(),
                None => basis.depends_on(),
            },
            basis,
        })
    }

    /// Fails if the advice depends on something that the user has not settled.
    pub fn ensure_settled(&self) -> Result<()> {
        match self.unsettled_text(Language::English) {
            Some(text) => Err(text.trim_end_matches('.').to_owned().into()),
            None => Ok(()),
        }
    }

    /// Says what the advice depends on, and which options settle that.
    pub fn unsettled_text(&self, language: Language) -> Option<String> {
        let sentences = self.unsettled_premises.iter().map(|subject| match subject {
            Subject::Role => keys::REPAIR_UNSETTLED_ROLE,
            Subject::Version => keys::REPAIR_UNSETTLED_VERSION,
            Subject::Settings | Subject::Files | Subject::Space | Subject::Owners => {
                keys::REPAIR_UNSETTLED_OTHER
            }
        });
        let keys = sentences.chain([keys::REPAIR_UNSETTLED_CHOOSE]);
        let text: Vec<_> = keys
            .map(|key| language.plain(key, &storescope::facts! {}))
            .collect();
        (!self.unsettled_premises.is_empty()).then(|| text.join(" "))
    }
}

fn ensure_not_locked(outcome: &Outcome) -> Result<()> {
    let cause = outcome.end.rule.as_ref().map(ToString::to_string);
    if cause.is_some_and(|id| LOCK_FINDINGS.contains(&id.as_str())) {
        let why = "a broker or another repair holds the lock of this store; stop it, and run the command again";
        return Err(why.to_owned().into());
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
    let why = if plan.needs_a_backup() {
        "needs files from a backup or a replica, so it cannot be applied"
    } else if plan.is_unrepaired() && !plan.is_served() {
        "changes nothing, and the broker does not start"
    } else {
        return Ok(());
    };
    Err(format!("plan {number} {why}").into())
}
