//! Simulates the plan that frees a full disk by deleting intact messages. It takes no part in the
//! ranking, and is the remedy of no problem, so that it is never advised.

use super::plans::PlanSearch;
use crate::lab::SimulationError;
use storescope_model::broker::advisor::SpaceRelease;
use storescope_model::result::plan::Plan;

impl PlanSearch<'_> {
    /// Returns the plan for `release`. Its losses are those among the remaining messages.
    pub(super) fn plan_to_release_space(
        &mut self,
        release: SpaceRelease,
    ) -> Result<Option<Plan>, SimulationError> {
        let (store, options) = (self.simulator.original, &self.simulator.options);
        let remedies = self
            .simulator
            .safeguard(store, options)
            .admit([release.repair])?;
        if remedies.is_empty() {
            return Ok(None);
        }
        let (mut smaller, options) = self.simulator.apply_repairs(&remedies)?;
        smaller.set_disk_usage(store.disk().map(|disk| disk.without(release.bytes)));
        let mut simulator = self.follow_up_search(&smaller, options).simulator;
        let (simulated, _) = simulator.simulate_repairs(&[], &mut drop)?;
        let mut plan = Plan {
            remedies,
            problems: None,
            claims: Vec::new(),
            history: Vec::new(),
            first_losses: Vec::new(),
            ..simulated.plan
        };
        plan.notes.insert(0, release.note);
        Ok(Some(plan))
    }
}
