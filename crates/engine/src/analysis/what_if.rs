//! Compares a scenario with the startup of the store as it is.

use crate::lab::{self, SimulationError, options_with_setting_edits};
use crate::operations;
use storescope_bytes::store::Store;
use storescope_model::what_if::WhatIf;
use storescope_model::{Outcome, Progress};
use storescope_view::compare::side_by_side::RecoveryComparison;
use storescope_view::text;

/// Simulates the startup in a scenario, and compares it step by step with `outcome`.
pub fn compare_scenario(
    scenario: &WhatIf,
    store: &Store,
    outcome: &Outcome,
    progress: &mut dyn FnMut(Progress),
) -> Result<RecoveryComparison, SimulationError> {
    let mut other = lab::recover(scenario, store, progress)?;
    let options = options_with_setting_edits(&scenario.asked, &scenario.edits);
    // Count the losses of this scenario too, so that they can be compared with the baseline's.
    // A read error becomes a finding.
    drop(operations::count_losses(
        store, &mut other, &options, &mut drop, progress,
    ));
    text::fill_sentences(&mut other.outcome);
    Ok(RecoveryComparison::new(outcome, other.outcome))
}
