//! Lists the problems of starting a store as it is, without trying any plan.

use super::assessment::{AssessmentScope, prepare_simulator};
use super::damage::name_damage;
use super::destruction::destruction_rules;
use super::trial::list_truncation;
use crate::input;
use crate::lab::SimulationError;
use crate::operations;
use storescope_advice::problems;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::evidence::Evidence;
use storescope_model::harm::Harm;
use storescope_model::result::destruction::Fingerprints;
use storescope_model::result::losses::Loss;
use storescope_model::result::partition::PartitionFate;
use storescope_model::result::plan::Plan;
use storescope_model::{Finding, Progress};

/// Returns the plan to start the store as it is, which has the problems, and the fingerprints of
/// the data that it destroys or puts out of reach.
///
/// The log and the committed offsets are searched only if something shows that data may be gone. A
/// healthy store therefore costs little more than its simulated startup.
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
        && Evidence::from_capsule_if_options_match(store, options).is_none()
        && may_lose_data(store, recovery, options)?;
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

/// Returns true if recovery or retention removes more than a torn write, if any file shows that
/// a log or a queue lacks data, if the disk is full, or if a reader may stop.
fn may_lose_data(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<bool, ReadError> {
    let outcome = &recovery.outcome;
    let is_about_data = |finding: &Finding| {
        finding.is_serious()
            && matches!(
                finding.harm(),
                Some(Harm::LostMessages | Harm::Unserved | Harm::Skipped | Harm::FailedWrites)
            )
    };
    let ends_below_watermark = |log: &PartitionFate| log.high_watermark.before > log.log_end.after;
    let forecast = |at| operations::first_hour_retention(store, recovery, options, at);
    let analyzer = input::model_for(store, options).impact_analyzer();
    Ok(outcome.ledger.cut_readable.bytes > 0
        || outcome.counts.queue_entries_cut > 0
        || outcome.findings.iter().any(is_about_data)
        || outcome.partitions.iter().any(ends_below_watermark)
        || (options.at.and_then(forecast)).is_some_and(|it| it.log_files_deleted() > 0)
        || analyzer.map_or(Ok(false), |it| {
            Ok(it.may_lack_log_end(store, recovery, options)?
                || it.may_fail_silently(store, recovery)?
                || it.may_stop_reader(store, recovery, options)?)
        })?)
}
