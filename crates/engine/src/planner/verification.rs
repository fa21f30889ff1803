//! Verifies the advised repair by assessing its result as a store of its own, as an operator would
//! after applying it.
//!
//! A plan's losses are counted against the unrepaired files, so a plan can look complete although
//! its result has new damage, or damage that only shows once the first is repaired.

use super::plans::{PlanSearch, collect_if_damaged};
use super::ranking::{dominates, is_worth_offering, rank_plans};
use super::trial::PlanSimulator;
use crate::lab::{SimulationError, StartupsByVersion};
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::result::plan::Plan;
use storescope_model::{Finding, Severity, ids};

/// How often a plan is extended by the repairs that its result still needs.
const MAX_EXTENSIONS: usize = 4;

/// Returns true if the broker serves clients under `plan`, and loses no more user messages than
/// under `other`.
fn serves_no_fewer_messages(plan: &Plan, other: &Plan) -> bool {
    plan.is_served() && plan.expect.user_lost() <= other.expect.user_lost()
}

/// Ranks the candidates again until `verify`, which may extend a plan, accepts the first. If it
/// accepts none, the best of them is listed last with a warning, for an operator to choose.
fn rank_verified(
    unrepaired: &Plan,
    mut candidates: Vec<Plan>,
    mut verify: impl FnMut(&mut Plan) -> Result<bool, SimulationError>,
) -> Result<Vec<Plan>, SimulationError> {
    let mut best_rejected = None;
    loop {
        let mut plans = rank_plans(unrepaired.clone(), candidates.clone());
        let first = plans.first_mut();
        let Some(best) = first.filter(|plan| !plan.is_unrepaired() && plan.is_served()) else {
            plans.extend(best_rejected);
            return Ok(plans);
        };
        let mut candidate = best.clone();
        if verify(best)? {
            return Ok(plans);
        }
        candidates.retain(|plan| plan.remedies != candidate.remedies);
        let note = Finding::new(ids::PLAN_UNVERIFIED, Severity::Warning, None, facts! {});
        candidate.notes.push(note);
        best_rejected.get_or_insert(candidate);
    }
}

impl PlanSearch<'_> {
    /// Ranks the plans so that the first is a verified repair, or has no repairs. No plan can save
    /// `unavoidable` of the lost messages.
    pub(super) fn rank_and_verify(
        &mut self,
        unrepaired: &Plan,
        candidates: Vec<Plan>,
        unavoidable: u64,
    ) -> Result<Vec<Plan>, SimulationError> {
        rank_verified(unrepaired, candidates, |plan| {
            Ok(self.extend_until_verified(plan, unavoidable)?
                && is_worth_offering(plan, unrepaired))
        })
    }

    /// Adds to `plan` the repairs that its result still needs. Returns true if the final result
    /// needs no repair, and serves as many messages as the plan promises.
    fn extend_until_verified(
        &mut self,
        plan: &mut Plan,
        unavoidable: u64,
    ) -> Result<bool, SimulationError> {
        for _ in 0..=MAX_EXTENSIONS {
            let follow_up = self.follow_up_of(plan)?;
            if follow_up.is_unrepaired() {
                let lost = follow_up.user_lost_apart_from_passed();
                return Ok(follow_up.is_served() && lost <= plan.expect.user_lost());
            }
            let repairs = [plan.remedies.as_slice(), &follow_up.remedies].concat();
            let mut extended = self.simulate_plan(&repairs, unavoidable, &mut drop)?.plan;
            if !serves_no_fewer_messages(&extended, plan) {
                return Ok(false);
            }
            extended.expect.destroyed = plan.expect.destroyed;
            *plan = extended;
        }
        Ok(false)
    }

    /// Returns the next repairs for the store that `plan` produces, or the plan without any.
    fn follow_up_of(&mut self, plan: &Plan) -> Result<Plan, SimulationError> {
        let (repaired, options) = self.simulator.apply_repairs(&plan.remedies)?;
        let recovery = match self.last_startup.take() {
            Some((repairs, recovery)) if repairs == plan.remedies => recovery,
            _ => self.simulator.recover(&repaired, &options)?,
        };
        let mut search = self.follow_up_search(&repaired, options.clone());
        let mut damaged = Vec::new();
        let mut candidates = Vec::new();
        let visit = &mut |loss| collect_if_damaged(&mut damaged, &loss);
        let base = search
            .simulator
            .evaluate_startup(&repaired, &recovery, &options, &[], visit)?;
        let unrepaired = base.plan.clone();
        let base = search.add_required_repairs(base, &mut damaged)?;
        // Optional repairs can wait, because the extended plan is verified in turn.
        if is_worth_offering(&base.plan, &unrepaired)
            && dominates(&base.plan, &unrepaired)
            && serves_no_fewer_messages(&base.plan, plan)
        {
            return Ok(base.plan);
        }
        search.search_repairs(base, &mut damaged, &mut candidates)?;
        let ranked = rank_plans(unrepaired, candidates);
        // The ranking always includes the unrepaired plan, so it is never empty.
        Ok(ranked.into_iter().next().unwrap_or_default())
    }

    /// Returns a search that treats the `repaired` store as its input, and tries no other version.
    pub(super) fn follow_up_search<'r>(
        &'r mut self,
        repaired: &'r Store,
        options: RecoveryOptions,
    ) -> PlanSearch<'r> {
        PlanSearch {
            simulator: PlanSimulator {
                original: repaired,
                options,
                broker: self.simulator.broker,
                time_ms: self.simulator.time_ms,
                skipped_files: self.simulator.skipped_files.clone(),
                progress: self.simulator.progress,
                finishing: Vec::new(),
                committed_offsets: Default::default(),
            },
            other_versions: Vec::new(),
            other_startups: StartupsByVersion::new(),
            seeks_faster_plan: false,
            last_startup: None,
            version_conflict: None,
            revealed: Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::result::losses::LossCount;
    use storescope_model::result::plan::Repair;

    /// Returns the losses of each listed plan, and whether it has the warning.
    fn ranked(verified: &str) -> Vec<(u64, bool)> {
        let plan = |id: Option<&str>, cut| {
            let mut plan = Plan::default();
            plan.remedies
                .extend(id.map(|id| Repair::new(id, Vec::new())));
            plan.expect.starts = true;
            plan.expect.losses = Some(LossCount {
                cut,
                ..LossCount::default()
            });
            plan
        };
        let candidates = vec![plan(Some("best"), 1), plan(Some("next"), 5)];
        let verify = |plan: &mut Plan| Ok(plan.remedies[0].id == verified);
        let plans = rank_verified(&plan(None, 9), candidates, verify).unwrap();
        let row = |plan: &Plan| (plan.expect.lost().unwrap(), plan.has_failed_verification());
        plans.iter().map(row).collect()
    }

    #[test]
    fn a_plan_that_fails_its_verification_is_never_the_first() {
        assert_eq!(ranked("best"), [(1, false), (9, false)]);
        assert_eq!(ranked("next"), [(5, false), (9, false)]);
        assert_eq!(ranked("neither"), [(9, false), (1, true)]);
    }
}
