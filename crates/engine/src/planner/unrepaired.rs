//! Lists the problems of starting a store as it is, without trying any plan.

use super::assessment::{AssessmentScope, prepare_simulator};
use super::damage::name_damage;
use super::destruction::destruction_rules;
use super::trial::list_truncation;
use crate::lab::SimulationError;
use storescope_advice::problems;
use storescope_bytes::store::Store;
use storescope_model::Progress;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::evidence::Evidence;
use storescope_model::result::destruction::Fingerprints;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Plan;

/// Returns the plan to start the store as it is, which has the problems, and the fingerprints of
/// the data that it destroys or puts out of reach.
pub(crate) fn assess_unrepaired(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<(Plan, Fingerprints), SimulationError> {
    let outcome = &*options.input_for_advice(&recovery.outcome);
    let rules = destruction_rules(store, recovery, options)?;
    let mut fingerprints = Fingerprints::default();
    let visit = &mut |loss: Loss| fingerprints.add_loss(&rules, &loss);
    let scope = AssessmentScope::default().quick();
    let is_searched = outcome.end.is_loaded()
        && Evidence::from_capsule_if_options_match(store, options).is_none();
    let (plan, deletions) = if is_searched {
        let mut simulator = prepare_simulator(store, recovery, options, scope, progress)?;
        let pinned = simulator.options.clone();
        let simulated = simulator.evaluate_startup(store, recovery, &pinned, &[], visit)?;
        (simulated.plan, simulated.deletions)
    } else {
        let mut plan = Plan::default();
        list_truncation(store, recovery, options, scope, &mut plan, visit, progress)?;
        (plan, rules.deletions.clone())
    };
    for deletion in deletions {
        fingerprints.add_deletion(&rules, &deletion);
    }
    let mut plans = [plan];
    let mut all = problems::combine(outcome, &mut plans, Vec::new());
    name_damage(store, options, outcome, &mut all)?;
    let [mut plan] = plans;
    plan.problems = Some(all);
    Ok((plan, fingerprints))
}
