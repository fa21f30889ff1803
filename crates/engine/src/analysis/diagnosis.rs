//! Builds the diagnosis of a store once, and writes it into the outcome.

use super::Analysis;
use crate::input;
use crate::planner::assessment::record_assessment;
use std::rc::Rc;
use storescope_advice::{Diagnosis, action_for};
use storescope_model::broker::BadRequest;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::plan::Plan;
use storescope_model::{Outcome, Progress};
use storescope_view::summary::{Diagnosed, Invocation};
use storescope_view::text;

/// A diagnosis, which holds until another read fails.
#[derive(Clone)]
pub(super) struct KnownDiagnosis {
    diagnosis: Rc<Diagnosis>,
    failed_reads: usize,
}

impl Analysis {
    /// Returns what is wrong with the store, what that costs, and what to do. If a file could not
    /// be read for the plans, the action is "unknown" and a problem says why.
    pub fn diagnosis(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Rc<Diagnosis>, BadRequest> {
        match self.known_diagnosis() {
            Some(diagnosis) => Ok(diagnosis),
            None => Ok(self.diagnose(&self.assessed_outcome(progress)?)),
        }
    }

    /// Returns the startup with its counts of losses, the results under other versions, and the
    /// [`Self::diagnosis`] in words.
    pub fn outcome(&self, progress: &mut dyn FnMut(Progress)) -> Result<Outcome, BadRequest> {
        let mut outcome = self.assessed_outcome(progress)?;
        let diagnosis = self.diagnose(&outcome);
        record_advice(
            &mut outcome,
            &diagnosis,
            self.known_plans(),
            &self.invocation,
        );
        text::fill_sentences(&mut outcome);
        Ok(outcome)
    }

    /// Like [`Self::outcome`], without the forecast of retention and without the sentences.
    pub(crate) fn outcome_without_retention(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Outcome, BadRequest> {
        let mut outcome = self.startup(progress)?.outcome.clone();
        self.add_assessment(&mut outcome, progress)?;
        let diagnosis = Diagnosis::new(&outcome, self.known_plans());
        record_advice(
            &mut outcome,
            &diagnosis,
            self.known_plans(),
            &self.invocation,
        );
        Ok(outcome)
    }

    /// Passes the diagnosis to `view`, with the `outcome` of this analysis and its plans.
    pub fn with_diagnosis<T>(&self, outcome: &Outcome, view: impl FnOnce(Diagnosed<'_>) -> T) -> T {
        view(Diagnosed {
            diagnosis: &self.diagnose(outcome),
            outcome,
            plans: self.known_plans().unwrap_or_default(),
        })
    }

    /// Returns the plans if they have been searched without an error.
    fn known_plans(&self) -> Option<&[Plan]> {
        self.answers.assessment.get()?.plans.as_deref().ok()
    }

    fn failed_read_count(&self) -> usize {
        input::failed_read_findings(self.store()).len()
    }

    fn known_diagnosis(&self) -> Option<Rc<Diagnosis>> {
        let known = self.answers.diagnosis.borrow().clone()?;
        (known.failed_reads == self.failed_read_count()).then_some(known.diagnosis)
    }

    fn diagnose(&self, outcome: &Outcome) -> Rc<Diagnosis> {
        self.known_diagnosis().unwrap_or_else(|| {
            let outcome = self.options.input_for_advice(outcome);
            let diagnosis = Rc::new(Diagnosis::new(&outcome, self.known_plans()));
            self.answers.diagnosis.replace(Some(KnownDiagnosis {
                diagnosis: diagnosis.clone(),
                failed_reads: self.failed_read_count(),
            }));
            diagnosis
        })
    }

    /// Returns the startup with the findings of retention and of the assessment.
    fn assessed_outcome(&self, progress: &mut dyn FnMut(Progress)) -> Result<Outcome, BadRequest> {
        let mut outcome = self.startup(progress)?.outcome.clone();
        if let Some(at) = self.options.at
            && let Some(mut forecast) = self.retention(at)
        {
            // The forecast alone cannot tell whether an outage or damage has misled retention.
            let plans = self.assessment(progress)?.plans.as_deref().ok();
            let is_healthy = action_for(&outcome, plans) == AdvisedAction::Start;
            for finding in &mut forecast.findings {
                finding.history &= is_healthy;
            }
            outcome.add_retention(at, forecast);
        }
        self.add_assessment(&mut outcome, progress)?;
        Ok(outcome)
    }

    pub(super) fn add_assessment(
        &self,
        outcome: &mut Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), BadRequest> {
        let assessment = self.assessment(progress)?;
        outcome
            .candidates
            .clone_from(&assessment.other_version_results);
        input::add_failed_read_findings(self.store(), &mut outcome.findings);
        record_assessment(outcome, assessment.plans.as_deref());
        Ok(())
    }
}

/// Writes the advice and the problems into the outcome.
pub(crate) fn record_advice(
    outcome: &mut Outcome,
    diagnosis: &Diagnosis,
    plans: Option<&[Plan]>,
    invocation: &Invocation,
) {
    let diagnosed = Diagnosed {
        diagnosis,
        outcome,
        plans: plans.unwrap_or_default(),
    };
    let advice = diagnosed.stated_advice(invocation);
    outcome.problems = Some(diagnosed.stated_problems(&outcome.findings));
    outcome.advice = Some(advice);
}
