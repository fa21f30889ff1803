//! Finds the repair for an operator who is advised to restore files, but has no backup and no
//! replica. That node has the only copy, whatever its settings say.

use super::plans::PlanSearch;
use crate::lab::SimulationError;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::result::plan::{ONLY_WITHOUT_REPLICAS, Plan};
use storescope_model::{Finding, Severity};

impl PlanSearch<'_> {
    /// Puts the best plan of the only copy after the advised restore, if it saves more messages
    /// than the best one for the node's own role.
    pub(super) fn add_plan_of_only_copy(
        &mut self,
        plans: &mut Vec<Plan>,
    ) -> Result<(), SimulationError> {
        let store = self.simulator.original;
        let is_restore_advised = plans.first().is_some_and(Plan::needs_a_backup);
        if !is_restore_advised
            || self.simulator.options.replicas == Some(1)
            || !store.replicas.is_empty()
        {
            return Ok(());
        }
        let options = RecoveryOptions {
            replicas: Some(1),
            may_have_other_nodes: true,
            ..self.simulator.options.clone()
        };
        let mut search = self.follow_up_search(store, options.clone());
        let recovery = search.simulator.recover(store, &options)?;
        let (own_plans, _) = search.find_best_plans(&recovery, &mut drop)?;
        let lost = |plan: &Plan| {
            plan.expect
                .user_lost()
                .filter(|_| plan.is_served())
                .unwrap_or(u64::MAX)
        };
        let to_beat = Plan::best_local(plans).map_or(u64::MAX, lost);
        let best = Plan::best_local(&own_plans)
            .filter(|plan| !plan.is_unrepaired() && lost(plan) < to_beat);
        if let Some(mut plan) = best.cloned() {
            plan.notes.push(Finding::new(
                ONLY_WITHOUT_REPLICAS,
                Severity::Warning,
                None,
                facts! {},
            ));
            plans.insert(1, plan);
        }
        Ok(())
    }
}
