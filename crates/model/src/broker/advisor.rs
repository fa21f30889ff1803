//! The broker-specific analysis that storescope needs to recommend an action for a store.

use super::{RecoveryOptions, RecoveryResult};
use crate::ids::node_roles;
use crate::result::basis::{InputExtent, Premise, PremiseState};
use crate::result::claim::Claim;
use crate::result::destruction::{Deletion, DestructionRules};
use crate::result::effects::StartupSideEffects;
use crate::result::losses::Loss;
use crate::result::plan::{ManualPrerequisite, Repair};
use crate::{Finding, Progress};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};

/// Reads the log, and passes each message that a startup loses to the given function.
pub type LossSearch<'a> = &'a mut dyn FnMut(&mut dyn FnMut(Loss)) -> Result<(), ReadError>;

/// Predicts what applications will receive after a startup. For a broker without an advisor, the
/// recommended action is "unknown".
pub trait StartupImpactAnalyzer {
    /// Returns the log files that this startup leaves unchanged and still serves. The search for
    /// lost messages can skip them.
    fn unaffected_files(
        &self,
        original: &Store,
        started: &RecoveryResult,
    ) -> Result<BTreeSet<StorePath>, ReadError>;

    /// Returns true if two startups certainly serve the same messages, so that the losses of one
    /// need not be searched again for the other.
    fn serve_the_same_messages(
        &self,
        _one: &RecoveryResult,
        _other: &RecoveryResult,
    ) -> Result<bool, ReadError> {
        Ok(false)
    }

    /// Passes every lost message to `visit`, and returns the startup's other effects on
    /// applications, such as redeliveries.
    fn impact(
        &self,
        trial: &SimulatedStartup<'_>,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<StartupImpact, ReadError>;

    /// Returns what decides which losses of this startup are gone for good. By default, all intact
    /// messages that it truncates are.
    fn destruction_rules(
        &self,
        _store: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> Result<DestructionRules, ReadError> {
        Ok(DestructionRules::default())
    }

    /// Returns true if `repair` gives up what another repair may save. It is then left out of each
    /// combination, and joins it only if the result still needs it.
    fn comes_last(&self, _repair: &Repair) -> bool {
        false
    }

    /// Returns the part of a plan that may be applied without an operator, or `None` if the plan
    /// needs one.
    fn unattended_repairs(&self, _plan: &[Repair]) -> Option<Vec<Repair>> {
        None
    }

    /// Returns a deletion that lets the broker start, if its disk is too full for that.
    fn release_space(
        &self,
        _store: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> Result<Option<SpaceRelease>, ReadError> {
        Ok(None)
    }

    /// Returns what the broker's own files and settings show about the premises of the advice.
    fn assess_premises(
        &self,
        _store: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> BrokerPremises {
        BrokerPremises::unknown()
    }

    /// Makes a proposed repair smaller where it would delete something that the broker cannot
    /// rebuild. Repairs of a large log are proposed without its old files, but `store` has all of
    /// them.
    fn keep_irreplaceable_files(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _repair: &mut Repair,
    ) -> Result<(), ReadError> {
        Ok(())
    }

    /// Returns the number of log bytes that a startup reads.
    fn bytes_read(&self, started: &RecoveryResult) -> u64 {
        started.outcome.ledger.read_bytes()
    }

    /// Returns the broker's path settings, such as `log.dirs`, that must be changed to start it on
    /// a copy of the store. Each setting comes with its path relative to the copy's root.
    fn path_settings(&self, store: &Store, options: &RecoveryOptions) -> Vec<(String, StorePath)>;
}

/// A deletion of intact messages that frees a full disk. It is offered, and never advised.
pub struct SpaceRelease {
    pub repair: Repair,
    pub bytes: u64,
    /// Says what is deleted.
    pub note: Finding,
}

/// The part of a [`Basis`](crate::result::basis::Basis) that differs from broker to
/// broker.
pub struct BrokerPremises {
    pub role: Premise,
    /// Whether files are absent that the advice can do without.
    pub files: Premise,
    /// The time of the last message that startup keeps, if later ones may have been acknowledged
    /// without reaching the disk.
    pub unflushed_after: Option<i64>,
    pub extent: InputExtent,
}

impl BrokerPremises {
    /// Returns the premises of a broker that does not examine them.
    pub fn unknown() -> Self {
        Self {
            role: Premise::new(PremiseState::Unknown, node_roles::UNKNOWN),
            files: Premise::new(PremiseState::Unknown, "files.not-assessed"),
            unflushed_after: None,
            extent: InputExtent::Whole,
        }
    }
}

/// One simulated startup, on the input files or on a repaired copy of them.
pub struct SimulatedStartup<'t> {
    /// The input files.
    pub found: &'t Store,
    /// The input files that are searched for losses. For a large log, the files that startup does
    /// not affect are left out.
    pub examined: &'t Store,
    /// The files that the broker starts on.
    pub edited: &'t Store,
    /// The repairs that turn `found` into `edited`.
    pub remedies: &'t [Repair],
    pub started: &'t RecoveryResult,
    pub asked: &'t RecoveryOptions,
    /// Startup time in Unix milliseconds. Retention is not simulated without it.
    pub time_ms: Option<i64>,
}

/// The effects of a [`SimulatedStartup`] on applications and operators, apart from lost messages.
#[derive(Default)]
pub struct StartupImpact {
    /// The number of locations at which a consumer cannot decode what it receives.
    pub blocking: u64,
    pub effects: StartupSideEffects,
    pub notes: Vec<Finding>,
    /// The findings that still do their harm after this startup. Each becomes a problem, or a part
    /// of one.
    pub findings: Vec<Finding>,
    /// The findings that do no harm on this node, because another one resolves them.
    pub resolved: Vec<Finding>,
    /// A step for a finding that storescope's table does not know.
    pub prerequisite: Option<ManualPrerequisite>,
    /// The lost messages that [`Self::effects`] counts, and that have no row among the losses.
    pub unlisted_losses: Vec<Loss>,
    /// The intact records that the running broker deletes because damage misleads it.
    pub deletions: Vec<Deletion>,
    /// Repairs that correct offsets, once the plan is otherwise complete.
    pub finishing_repairs: Vec<Repair>,
    /// True if those repairs are advised even for a store that needs no other.
    pub needs_finishing: bool,
    /// Settings that keep retention from deleting files soon after startup.
    pub retention: Vec<(String, String)>,
    /// True if restoring files from another replica is the better advice. That replica probably has
    /// the lost messages, but will not send them to this node automatically.
    pub prefers_restore: bool,
    /// Damage that a repair can remove, and that has no row among the losses because the files do
    /// not show which messages it held.
    pub unlisted_damage: Vec<Loss>,
    /// What the broker's files claim about each other and the settings. The [`Self::findings`] can
    /// break a claim, which ends the all-clear.
    pub claims: Vec<Claim>,
    /// The findings that are [history](Finding::history), and so had no effect on the rest.
    pub history: Vec<Finding>,
    /// A repair without which the running broker will destroy data.
    pub required_repair: Option<Repair>,
    /// True if a service of the running broker, such as its timer, will hang.
    pub stalls: bool,
    /// The committed offset of each group, topic and queue.
    pub committed_offsets: BTreeMap<(String, String, i32), i64>,
    /// The ids of the optional repairs that would not change what this startup serves. The search
    /// for plans does not add them.
    pub ineffective_repairs: Vec<&'static str>,
    /// The id of an optional repair, and a variant of it that changes less and is tried first.
    pub narrower_repair: Option<(&'static str, Repair)>,
}

impl StartupImpact {
    pub fn findings_mut(&mut self) -> impl Iterator<Item = &mut Finding> {
        let lists = [
            &mut self.notes,
            &mut self.findings,
            &mut self.resolved,
            &mut self.history,
        ];
        lists
            .into_iter()
            .flatten()
            .chain(self.prerequisite.iter_mut().map(|first| &mut first.finding))
            .chain(
                self.deletions
                    .iter_mut()
                    .map(|deletion| &mut deletion.cause),
            )
            .chain(self.claims.iter_mut().flat_map(|claim| &mut claim.finding))
    }
}
