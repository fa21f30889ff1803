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

/// Returns true if the broker serves clients under `plan`, and loses no more user messages than
/// under `other`.
fn serves_no_fewer_messages(plan: &Plan, other: &Plan) -> bool {
    plan.is_served() && plan.expect.user_lost() <= other.expect.user_lost()
}

impl PlanSearch<'_> {
    /// Extends the first of `plans` until its result needs no further repair. If that fails, or if
    /// the result loses more messages than the plan promises, the plan gets a note that says so. No
    /// plan can save `unavoidable` of the lost messages.
    pub(super) fn verify_best_plan(
        &mut self,
        plans: &mut [Plan],
        unavoidable: u64,
    ) -> Result<(), SimulationError> {
        let Some(best) = plans.first_mut() else {
            return Ok(());
        };
        if best.is_unrepaired() || !best.is_served() {
            return Ok(());
        }
        for _ in 0..=MAX_EXTENSIONS {
            let follow_up = self.best_plan_after(best)?;
            if follow_up.is_unrepaired() {
                if serves_no_fewer_messages(&follow_up, best) {
                    return Ok(());
                }
                break;
            }
            let repairs = [best.remedies.as_slice(), &follow_up.remedies].concat();
            let mut extended = self.simulate_plan(&repairs, unavoidable, &mut drop)?.plan;
            if !serves_no_fewer_messages(&extended, best) {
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
        let recovery = match self.last_startup.take() {
            Some((repairs, recovery)) if repairs == plan.remedies => recovery,
            _ => self.simulator.recover(&repaired, &options)?,
        };
        // This search treats the repaired store as its input, and only looks for further repairs.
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
        let mut candidates = Vec::new();
        let visit = &mut |loss| collect_if_damaged(&mut damaged, &loss);
        let base = search
            .simulator
            .evaluate_startup(&repaired, &recovery, &options, &[], visit)?;
        let unrepaired = base.plan.clone();
        search.search_repairs(base, &mut damaged, &mut candidates)?;
        let ranked = rank_plans(unrepaired, candidates);
        Ok(ranked.into_iter().next().unwrap_or_default())
    }
}
