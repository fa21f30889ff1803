//! The answers that a check before each startup needs. They come from the same search for losses
//! as the advice, but no plan is tried.

use super::Analysis;
use crate::input;
use crate::lab::SimulationError;
use crate::planner::unrepaired::assess_unrepaired;
use storescope_advice::{Boot, GuardVerdict, RepairRefusal, UnattendedRepair, UnseenLoss};
use storescope_model::broker::{BadRequest, RecoveryOptions};
use storescope_model::{Outcome, Progress};

/// One store before an unattended startup. It is faster than an [`Analysis`], because it leaves out
/// the side effects of the startup.
pub struct GuardAnalysis {
    /// It has no side effects, and so must not be asked for plans or advice.
    pub(crate) partial: Analysis,
}

impl Analysis {
    /// Prepares the check of an unattended startup on this store.
    pub fn guard(&self) -> GuardAnalysis {
        let options = RecoveryOptions {
            omits_side_effects: true,
            ..self.options().for_trial()
        };
        GuardAnalysis {
            partial: self.with_options(&options),
        }
    }

    /// Returns the repair that may be applied without an operator, or why the advised one may not.
    /// It is `None` if no repair is advised. Unlike `verdict`, this searches the plans.
    pub fn unattended_repair(
        &self,
        verdict: &GuardVerdict,
    ) -> Result<Option<Result<UnattendedRepair, RepairRefusal>>, SimulationError> {
        let (diagnosis, plans) = (self.diagnosis(&mut drop)?, self.plans(&mut drop)?);
        let analyzer = input::model_for(self.store(), self.options()).impact_analyzer();
        Ok(UnattendedRepair::choose(
            &diagnosis,
            &self.startup(&mut drop)?.outcome.broker,
            plans,
            verdict,
            |plan| analyzer?.unattended_repairs(plan),
        ))
    }

    /// Returns what only another node can rule out. `boot` is that of the store's host.
    pub fn unseen_loss(&self, boot: Option<&Boot>) -> Result<Option<UnseenLoss>, BadRequest> {
        let (store, started) = (self.store(), self.startup(&mut drop)?);
        let salvager = input::model_for(store, self.options()).salvager();
        let state = salvager.map(|it| it.replica_state(store, started, self.options()));
        Ok(state.and_then(|state| UnseenLoss::find(store, &started.outcome, state, boot)))
    }

    /// Returns this node's id and the name of its commit log among the other nodes, as far as the
    /// files and the settings show them.
    pub fn node_names(&self) -> storescope_model::broker::identity::NodeNames {
        input::model_for(self.store(), self.options()).node_names(self.store(), self.options())
    }
}

impl GuardAnalysis {
    /// Simulates the startup. Its findings lack the redeliveries and other hazards.
    pub fn startup(&self, progress: &mut dyn FnMut(Progress)) -> Result<&Outcome, BadRequest> {
        Ok(&self.partial.startup(progress)?.outcome)
    }

    /// Returns what the problems of the store mean for a startup without an operator. Retention
    /// counts only where damage or the outage is to blame, and needs a startup time.
    pub fn verdict(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<GuardVerdict, SimulationError> {
        let recovery = self.partial.startup(progress)?;
        let options = self.partial.options_with_startup_time();
        let (plan, fingerprints) =
            assess_unrepaired(self.partial.store(), recovery, &options, progress)?;
        Ok(GuardVerdict::new(
            &options.input_for_advice(&recovery.outcome),
            plan,
            fingerprints,
        ))
    }

    /// See [`Analysis::unseen_loss`].
    pub fn unseen_loss(&self, boot: Option<&Boot>) -> Result<Option<UnseenLoss>, BadRequest> {
        self.partial.unseen_loss(boot)
    }

    /// Returns true if the broker treats its last shutdown as a crash.
    pub fn has_crashed(&self) -> Result<bool, BadRequest> {
        Ok(self.startup(&mut drop)?.follows_crash())
    }

    /// Returns true if retention will delete log files within an hour of the startup.
    pub fn deletes_expired_files(&self) -> Result<bool, BadRequest> {
        self.startup(&mut drop)?;
        let at = self.partial.options_with_startup_time().at;
        let forecast = at.and_then(|at| self.partial.retention(at));
        Ok(forecast.is_some_and(|forecast| forecast.log_files_deleted() > 0))
    }
}
