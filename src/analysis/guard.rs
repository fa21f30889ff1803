//! The answers that a check before each startup needs. They cost little more than the simulated
//! startup, because no plan is searched.

use super::Analysis;
use crate::advice::GuardVerdict;
use crate::broker::{BadRequest, RecoveryOptions};
use crate::input;
use crate::lab::SimulationError;
use crate::model::Progress;
use crate::model::result::destruction::Destruction;
use crate::planner::unrepaired::assess_unrepaired;
use crate::view_model::summary::happened::is_crash;

impl Analysis {
    /// Returns an analysis of the same store that is faster, because it leaves out the side effects
    /// of the startup. It answers only [`Self::guard_verdict`], [`Self::has_crashed`],
    /// [`Self::deletes_expired_files`] and how the startup ends.
    pub fn for_guard(&self) -> Self {
        self.with_options(&RecoveryOptions {
            omits_side_effects: true,
            ..self.options().for_trial()
        })
    }

    /// Returns what the problems of the store mean for a startup without an operator. Retention
    /// counts only where damage misleads it, and needs a startup time.
    pub fn guard_verdict(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<GuardVerdict, SimulationError> {
        let recovery = self.startup(progress)?;
        let options = self.options_with_startup_time();
        let (plan, fingerprint) = assess_unrepaired(self.store(), recovery, &options, progress)?;
        Ok(GuardVerdict::new(&recovery.outcome, plan, fingerprint))
    }

    /// Returns the intact data that the startup truncates or deletes, and that no replica will
    /// resend.
    pub fn destruction(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Destruction, SimulationError> {
        Ok(self.guard_verdict(progress)?.destruction)
    }

    /// Returns this node's id and the name of its commit log among the other nodes, as far as the
    /// files and the settings show them.
    #[doc(hidden)]
    pub fn node_names(&self) -> crate::broker::identity::NodeNames {
        input::model_for(self.store(), self.options()).node_names(self.store(), self.options())
    }

    /// Returns true if the broker treats its last shutdown as a crash.
    pub fn has_crashed(&self) -> Result<bool, BadRequest> {
        Ok(is_crash(&self.startup(&mut drop)?.outcome))
    }

    /// Returns true if retention will delete log files within an hour of the startup.
    pub fn deletes_expired_files(&self) -> Result<bool, BadRequest> {
        self.startup(&mut drop)?;
        let forecast = (self.options_with_startup_time().at).and_then(|at| self.retention(at));
        Ok(forecast.is_some_and(|forecast| forecast.log_files_deleted() > 0))
    }
}
