//! Writes the results of an assessment into an outcome, with their English sentences.

use super::diagnosis::record_advice;
use crate::advice::Diagnosis;
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::input;
use crate::lab::{self, SimulationError, WhatIf, options_with_setting_edits};
use crate::model::result::losses::Loss;
use crate::model::result::outcome::{AlternativeReleases, EndKind, LARGE_LOG_BYTES};
use crate::model::result::plan::Plan;
use crate::model::{Outcome, Progress};
use crate::operations;
use crate::planner::assessment::{self, AssessmentScope};
use crate::store::Store;
use crate::view_model::compare::side_by_side::RecoveryComparison;
use crate::view_model::summary::Invocation;
use crate::view_model::text;

/// Assesses the store, and writes the count of losses and the advice into the outcome.
///
/// If the assessment fails, the outcome gets the advice "unknown" and a finding that says why. If
/// the startup could not be simulated, no plans are returned.
#[doc(hidden)]
pub fn assess_and_record_advice(
    store: &Store,
    started: &mut RecoveryResult,
    options: &RecoveryOptions,
    scope: AssessmentScope,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<Vec<Plan>, SimulationError> {
    let plans = match started.outcome.end.kind {
        EndKind::Unreadable => Ok(Vec::new()),
        _ => assessment::evaluate_repair_plans(store, started, options, scope, visit, progress),
    };
    let outcome = &mut started.outcome;
    input::add_failed_read_findings(store, &mut outcome.findings);
    assessment::record_assessment(outcome, plans.as_deref());
    let known = plans.as_deref().ok();
    record_advice(
        outcome,
        &Diagnosis::new(outcome, known),
        known,
        &Invocation::default(),
    );
    plans
}

/// Simulates the startup under every other broker version that could have written the files.
///
/// The result is empty if the options name a version, if the store has no verdict, or if one of the
/// startups would read too much.
#[doc(hidden)]
pub fn try_other_releases(
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
    progress: &mut dyn FnMut(Progress),
) -> Result<Vec<AlternativeReleases>, SimulationError> {
    let describe = text::fill_sentences;
    Ok(lab::simulate_other_versions(store, options, outcome, describe, progress)?.candidates)
}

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
