//! Chooses the plan to apply, and refuses if the analysis does not support one.

use super::Result;
use crate::args::Args;
use crate::progress::with_read_progress;
use storescope::Analysis;
use storescope::language::Language;
use storescope::recovery::ids;
use storescope::recovery::result::advice::AdvisedAction;
use storescope::recovery::result::basis::{Basis, Subject};
use storescope::recovery::result::plan::{ExpectedPlanResult, Plan};
use storescope::view_model::advice;

/// The findings about a held lock. The files of a running broker show nothing about its next
/// startup.
const LOCK_FINDINGS: [&str; 2] = [ids::LOCK_HELD, ids::K_LOCK_HELD];

/// The plan that `--plan` names, or else the advised one.
pub struct Choice<'a> {
    pub plan: &'a Plan,
    /// The number of the plan in the output of `plan`.
    pub number: usize,
    /// The result of starting the store unchanged.
    pub as_it_is: ExpectedPlanResult,
    pub basis: Basis,
    pub action: AdvisedAction,
    /// The advice for the store, in the user's language.
    pub advice: String,
    /// The premises that could change the advice. There are none if the user chose the plan.
    pub unsettled: Vec<Subject>,
}

impl<'a> Choice<'a> {
    pub fn make(args: &Args, analysis: &'a Analysis) -> Result<Self> {
        let outcome = with_read_progress(|progress| analysis.outcome(progress));
        let outcome = outcome.map_err(|error| error.to_string())?;
        let cause = outcome.end.rule.as_ref().map(ToString::to_string);
        if cause.is_some_and(|id| LOCK_FINDINGS.contains(&id.as_str())) {
            let why = "a broker or another repair holds the lock of this store; stop it, and run the command again";
            return Err(why.to_owned().into());
        }
        let plans = analysis
            .plans(&mut drop)
            .map_err(|error| error.to_string())?;
        let as_it_is = plans.iter().find(|plan| plan.is_unrepaired());
        let as_it_is =
            as_it_is.ok_or("recovery of the unmodified store could not be simulated".to_owned())?;
        let number = args.plan.unwrap_or(1);
        let plan = plans.get(number - 1);
        let plan =
            plan.ok_or_else(|| format!("--plan takes a number from 1 to {}", plans.len()))?;
        let action = AdvisedAction::of(&outcome, Some(plans));
        let advice = |language| advice::sentence(&outcome, Some(plans), language).to_string();
        let is_advised = match action {
            AdvisedAction::Start | AdvisedAction::Repair => true,
            AdvisedAction::Configure => !outcome.end.beside && !plan.is_unrepaired(),
            AdvisedAction::Restore | AdvisedAction::Unknown => false,
        };
        if args.plan.is_none() && !is_advised {
            return Err(format!(
                "no repair is advised. {} To apply a plan anyway, list them with `storescope plan`, and choose one with --plan N",
                advice(Language::English)
            )
            .into());
        }
        if plan.needs_a_backup() {
            return Err(format!(
                "plan {number} needs files from a backup or a replica, so it cannot be applied"
            )
            .into());
        }
        if plan.is_unrepaired() && !plan.is_served() {
            return Err(
                format!("plan {number} changes nothing, and the broker does not start").into(),
            );
        }
        let basis = Basis::of(&outcome, Some(plans));
        Ok(Self {
            plan,
            number,
            as_it_is: as_it_is.expect,
            action,
            advice: advice(args.language),
            unsettled: match args.plan {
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
        let sentences = self.unsettled.iter().map(|subject| match subject {
            Subject::Role => "repair.unsettled.role",
            Subject::Version => "repair.unsettled.version",
            Subject::Settings | Subject::Files | Subject::Space | Subject::Owners => {
                "repair.unsettled.other"
            }
        });
        let keys = sentences.chain(["repair.unsettled.choose"]);
        let text: Vec<_> = keys
            .map(|key| language.plain(key, &storescope::facts! {}))
            .collect();
        (!self.unsettled.is_empty()).then(|| text.join(" "))
    }
}
