//! Verifies the advised repair by assessing its result as a store of its own, as an operator would
//! after applying it.
//!
//! A plan's losses are counted against the unrepaired files, so a plan can look complete although
//! its result has new damage, or damage that only shows once the first is repaired.

use super::plans::{PlanSearch, collect_if_damaged};
use super::ranking::rank_plans;
use super::trial::PlanSimulator;
use super::{SimulationError, StartupsByVersion};
use crate::facts;
use crate::recovery::result::plan::Plan;
use crate::recovery::{Finding, Severity, ids};

/// How often a plan is extended by the repairs that its result still needs.
const MAX_EXTENSIONS: usize = 3;

impl PlanSearch<'_> {
    /// Extends the first of `plans` until its result needs no further repair. If that fails, or if
    /// the result loses more messages than the plan promises, the plan gets a note that says so. No
    /// plan can save `unavoidable` of the lost messages.
    pub(super) fn verify_best_plan(
        &mut self,
        plans: &mut [Plan],
        unavoidable: u64,
    ) -> Result<(), SimulationError> {
        let Some(best) = plans
            .first_mut()
            .filter(|best| !best.is_unrepaired() && best.is_served())
        else {
            return Ok(());
        };
        for _ in 0..=MAX_EXTENSIONS {
            let next = self.best_plan_after(best)?;
            if next.is_unrepaired() {
                if next.is_served() && next.expect.user_lost() <= best.expect.user_lost() {
                    return Ok(());
                }
                break;
            }
            let repairs = [best.remedies.as_slice(), &next.remedies].concat();
            let mut extended = self.simulate_plan(&repairs, unavoidable, &mut drop)?.plan;
            if !extended.is_served() || extended.expect.user_lost() > best.expect.user_lost() {
                break;
            }
            extended.expect.destroyed = best.expect.destroyed;
            *best = extended;
        }
        let note = Finding::new(ids::PLAN_UNVERIFIED, Severity::Warning, None, facts! {});
        best.notes.push(note);
        Ok(())
    }

    /// Returns the best plan for the store that `plan` produces.
    fn best_plan_after(&mut self, plan: &Plan) -> Result<Plan, SimulationError> {
        let (repaired, options) = self.simulator.apply_repairs(&plan.remedies)?;
        let started = match self.last_startup.take() {
            Some((repairs, started)) if repairs == plan.remedies => started,
            _ => self.simulator.recover(&repaired, &options)?,
        };
        let mut search = PlanSearch {
            simulator: PlanSimulator {
                original: &repaired,
                options: options.clone(),
                broker: self.simulator.broker,
                time_ms: self.simulator.time_ms,
                skipped: self.simulator.skipped.clone(),
                progress: self.simulator.progress,
                startups: self.simulator.startups,
            },
            other_versions: Vec::new(),
            other_startups: StartupsByVersion::new(),
            is_thorough: self.is_thorough,
            faster_plans: false,
            all_losses: false,
            last_startup: None,
        };
        let mut damaged = Vec::new();
        let mut repairs = Vec::new();
        let visit = &mut |loss| collect_if_damaged(&mut damaged, &loss);
        let base = search
            .simulator
            .evaluate_startup(&repaired, &started, &options, &[], visit)?;
        let unrepaired = base.plan.clone();
        search.search_repairs(base, &mut damaged, &mut repairs)?;
        let ranked = rank_plans(unrepaired, repairs);
        Ok(ranked.into_iter().next().unwrap_or_default())
    }
}
