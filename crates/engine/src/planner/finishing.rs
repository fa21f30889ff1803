//! Adds the repairs that correct offsets and erase stale entries to the best plan. They depend on
//! where the log and the queues end, so they can only be worked out for a plan that is
//! otherwise complete.

use super::growing_plan::GrowingPlan;
use super::plans::PlanSearch;
use crate::lab::SimulationError;
use storescope_model::result::plan::{Plan, Repair};

/// The repairs that finish one simulated plan.
#[derive(Clone)]
pub(super) struct Finishing {
    /// The repairs of that plan.
    pub after: Vec<Repair>,
    pub repairs: Vec<Repair>,
    /// True if they are worth holding back a store that needs no other repair.
    pub is_advised: bool,
}

impl PlanSearch<'_> {
    /// Finishes the first of `plans`. If that is to start the store as it is, the finished plan is
    /// added beside it.
    pub(super) fn finish_best_plan(
        &mut self,
        plans: &mut Vec<Plan>,
    ) -> Result<(), SimulationError> {
        let Some(best) = plans.first_mut().filter(|plan| plan.is_served()) else {
            return Ok(());
        };
        let mut known = self.simulator.finishing.iter();
        let Some(finishing) = known.rfind(|it| it.after == best.remedies).cloned() else {
            return Ok(());
        };
        let (store, options) = self.simulator.apply_repairs(&best.remedies)?;
        let admitted = (self.simulator.safeguard(&store, &options)).admit(finishing.repairs)?;
        if admitted.is_empty() {
            return Ok(());
        }
        let mut plan = GrowingPlan::of([finishing.after, admitted].concat());
        let mut finished = self.start_with_repairs(&plan.repairs, &mut drop)?.0;
        // Some offsets can be compared with the log only once no queue points past its end.
        while best.lacks.is_none() && plan.add(finished.next_repair.take()) {
            finished = self.start_with_repairs(&plan.repairs, &mut drop)?.0;
        }
        let mut finished = finished.plan;
        if !finished.is_served() || finished.expect.user_lost() > best.expect.user_lost() {
            return Ok(());
        }
        // Offsets change neither what a second crash loses, nor what another version does.
        finished.expect.lost_by_crash = best.expect.lost_by_crash;
        finished.expect.destroyed = best.expect.destroyed;
        finished.elsewhere.clone_from(&best.elsewhere);
        if best.is_unrepaired() {
            finished.is_optional = !finishing.is_advised;
            plans.insert(usize::from(finished.is_optional), finished);
        } else {
            self.revealed
                .extend(best.problems.take().unwrap_or_default());
            *best = finished;
        }
        Ok(())
    }
}
