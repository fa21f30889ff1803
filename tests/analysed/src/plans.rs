//! Helpers to compute and inspect repair plans.

use super::advice::analysis_of;
use storescope_bytes::store::Store;
use storescope_engine::AssessmentScope;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Plan;

/// Returns the plans for a store, best first.
pub fn plans_of(store: &Store, asked: &RecoveryOptions) -> Vec<Plan> {
    let scope = AssessmentScope {
        whole_log: true,
        faster_plans: true,
        ..AssessmentScope::default()
    };
    let analysis = analysis_of(store, asked).with_scope(scope);
    analysis.plans(&mut drop).unwrap().to_vec()
}

/// Returns the best plan that needs no outside files, and the plan that starts the store unchanged.
pub fn best_and_plain(store: &Store, asked: &RecoveryOptions) -> (Plan, Plan) {
    let plans = plans_of(store, asked);
    let best = plans.iter().find(|plan| !plan.needs_a_backup());
    let plain = plans.iter().find(|plan| plan.is_unrepaired());
    (best.unwrap().clone(), plain.unwrap().clone())
}

/// Returns the ids of a plan's repairs.
pub fn remedies(plan: &Plan) -> Vec<&str> {
    plan.remedies
        .iter()
        .map(|remedy| remedy.id.as_str())
        .collect()
}

/// Returns the file edits of a plan.
pub fn steps(plan: &Plan) -> Vec<Edit> {
    plan.steps().cloned().collect()
}
