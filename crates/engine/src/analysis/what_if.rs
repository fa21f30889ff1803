//! Compares a scenario with the startup of the store as it is.

use crate::lab::{SimulationError, WhatIf, options_with_setting_edits};
use crate::model::{Outcome, Progress};
use crate::operations;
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
        // A read error becomes a finding.
        drop(operations::count_losses(
            store, &mut other, &options, &mut drop,
        ));
        text::fill_sentences(&mut other.outcome);
        Ok(RecoveryComparison::new(outcome, other.outcome))
    }
}
