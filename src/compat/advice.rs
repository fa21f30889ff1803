//! Keeps the released names in `advice` working; see `docs/development/library.md`.

use crate::advice::{Diagnosis, Problem, Status, action_for};
use crate::model::Outcome;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::plan::Plan;
use std::marker::PhantomData;

/// The released form of [`Diagnosis`].
pub struct Verdict<'a> {
    pub action: AdvisedAction,
    diagnosis: Diagnosis,
    input: PhantomData<&'a Outcome>,
}

impl<'a> Verdict<'a> {
    pub fn new(outcome: &'a Outcome, plans: Option<&'a [Plan]>) -> Self {
        let diagnosis = Diagnosis::new(outcome, plans);
        Self {
            action: diagnosis.action(),
            diagnosis,
            input: PhantomData,
        }
    }
    pub fn problems(&self) -> &[Problem] {
        self.diagnosis.problems()
    }
    pub fn status(&self) -> Status {
        self.diagnosis.status()
    }
    pub fn status_of_plans(&self) -> Status {
        self.diagnosis.status_of_plans()
    }
}

#[doc(hidden)]
impl AdvisedAction {
    pub fn of(outcome: &Outcome, plans: Option<&[Plan]>) -> Self {
        action_for(outcome, plans)
    }
}
