//! Released names that the project no longer uses.

use crate::advice::Verdict;
use crate::model::Outcome;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::plan::Plan;

impl AdvisedAction {
    /// The released form of [`Verdict::action`].
    #[doc(hidden)]
    pub fn of(outcome: &Outcome, plans: Option<&[Plan]>) -> Self {
        Verdict::new(outcome, plans).action
    }
}
