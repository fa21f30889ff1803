//! Answers for a large log without the old files that its startup does not affect. The broker is
//! down while all of the log is read, so this answer is shown in the meantime.

use super::{Analysis, Answers};
use crate::planner::assessment::{AssessmentScope, visit_losses};
use storescope_bytes::store::ReadError;
use storescope_model::Progress;
use storescope_model::broker::RecoveryResult;
use storescope_model::result::losses::{Loss, LossCount};
use storescope_model::result::plan::Plan;

impl Analysis {
    /// Returns the assessed analysis under [`AssessmentScope::quick`], if that leaves files unread.
    /// An error also gives `None`, because the complete analysis will report it.
    pub fn quick_answer(&self, progress: &mut dyn FnMut(Progress)) -> Option<Self> {
        if self.scope.is_quick() || !self.can_skip_files(progress) {
            return None;
        }
        let quick = self.with_quick(true);
        let has_unread_files =
            (quick.plans(progress)).is_ok_and(|plans| Plan::unread_bytes(plans) > 0);
        has_unread_files.then_some(quick)
    }

    /// Returns true if the log has files that neither the startup nor a quick analysis reads, and
    /// is so large that a provisional answer is worth showing.
    pub(crate) fn can_skip_files(&self, progress: &mut dyn FnMut(Progress)) -> bool {
        let (store, quick) = (self.baseline(), self.scope.quick());
        self.opened.has_all_bytes()
            && self.startup(progress).is_ok_and(|started| {
                started.outcome.has_large_log()
                    && started.outcome.ledger.unread.bytes > 0
                    && (quick.skipped_files(store, started, &self.options))
                        .is_ok_and(|files| !files.is_empty())
            })
    }

    pub(crate) fn is_quick(&self) -> bool {
        self.scope.is_quick()
    }

    /// Returns the analysis that leaves out those files if `is_quick`, and otherwise reads them.
    pub(crate) fn with_quick(&self, is_quick: bool) -> Self {
        Self {
            opened: self.opened.clone(),
            unedited: self.unedited.clone(),
            options: self.options.clone(),
            scope: AssessmentScope {
                all_losses: !is_quick,
                ..self.scope.quick()
            },
            with_state: self.with_state,
            invocation: self.invocation.clone(),
            answers: Answers {
                startup: self.answers.startup.clone(),
                ..Answers::default()
            },
        }
    }

    /// Counts the losses in the files that the scope includes, and passes each to `visit`.
    pub(crate) fn visit_losses(
        &self,
        started: &RecoveryResult,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<LossCount>, ReadError> {
        let (store, options) = (self.baseline(), &self.options);
        visit_losses(store, started, options, self.scope, visit, progress)
    }
}
