//! Compares a scenario with the startup of the store as it is.

use crate::lab::{SimulationError, WhatIf, options_with_setting_edits};
use crate::model::result::outcome::LARGE_LOG_BYTES;
use crate::model::{Outcome, Progress};
use crate::operations;
use crate::planner::assessment;
use crate::store::Store;
use crate::view_model::compare::side_by_side::RecoveryComparison;
use crate::view_model::text;

impl WhatIf {
    /// Simulates the startup in this scenario, and compares it step by step with `outcome`.
    pub fn compare(
        &self,
        store: &Store,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<RecoveryComparison, SimulationError> {
        let mut other = self.recover(store, progress)?;
        let options = options_with_setting_edits(&self.asked, &self.edits);
        // Count the losses of this scenario too, so that they can be compared with the baseline's.
        // For a small log, a read error becomes a finding.
        match other.outcome.ledger.total.bytes {
            ..=LARGE_LOG_BYTES => drop(operations::count_losses(
                store, &mut other, &options, &mut drop,
            )),
            _ => {
                other.outcome.losses = assessment::count_losses(store, &other, &options, progress)?
            }
        }
        text::fill_sentences(&mut other.outcome);
        Ok(RecoveryComparison::new(outcome, other.outcome))
    }
}
