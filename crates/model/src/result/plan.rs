//! Plans: ways to start a broker on a repaired copy of its store, with their expected results.
//! `storescope_engine::planner::plans` finds them.

use super::advice::AdvisedAction;
use super::basis::Basis;
use super::claim::Claim;
use super::damage::NamedDamage;
use super::effects::StartupSideEffects;
use super::losses::{Loss, LossCount};
use super::missed::MissedMessages;
use super::problem::Problem;
use crate::edit::Edit;
use crate::finding::{Finding, FindingRole};
use crate::harm::Harm;
use crate::ids;
use crate::replay::trace::LogLine;
use crate::scope::Scope;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_bytes::decode::fields::is_zero;
use storescope_bytes::store::{Store, StorePath};

/// One repair of a copy of a store, which can be applied on its own or together with others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repair {
    /// The id. Its text key in `storescope-texts` is `remedy.<id>`.
    pub id: String,
    pub edits: Vec<Edit>,
    /// The number of damaged messages that the repair restores.
    pub restores: u64,
    /// What the repair affects besides the files that it edits. Only the search for plans has it.
    #[serde(skip)]
    pub further_scopes: Vec<Scope>,
}

impl Repair {
    /// Creates a repair that restores no damaged message.
    pub fn new(id: &str, edits: Vec<Edit>) -> Self {
        Self {
            id: id.to_owned(),
            edits,
            restores: 0,
            further_scopes: Vec::new(),
        }
    }

    /// States that the repair affects `scope` too. [`Scope::Store`] stands for how the startup
    /// treats all logs and queues.
    pub fn about(mut self, scope: Scope) -> Self {
        self.further_scopes.push(scope);
        self
    }

    /// Yields the parts of the store that the repair affects. A setting can affect any.
    pub fn scopes(&self) -> impl Iterator<Item = Scope> {
        let files = self.edits.iter().flat_map(changed_paths).map(Scope::file);
        let has_setting = self.edits.iter().any(|edit| edit.path().is_none());
        let further = self.further_scopes.iter().cloned();
        files
            .chain(has_setting.then_some(Scope::Store))
            .chain(further)
    }

    /// Joins the first of `repairs` with the others of its kind. One that changes the same file in
    /// another way is left out, because it was worked out for the unchanged file.
    pub fn join_first_kind(repairs: impl IntoIterator<Item = Self>) -> Option<Self> {
        let mut repairs = repairs.into_iter().peekable();
        let mut joined = Self::new(&repairs.peek()?.id, Vec::new());
        let mut changed: BTreeMap<StorePath, Edit> = BTreeMap::new();
        for mut repair in repairs {
            if repair.id != joined.id {
                continue;
            }
            repair
                .edits
                .retain(|edit| edit.path().and_then(|path| changed.get(path)) != Some(edit));
            let is_changed = |path: &StorePath| changed.contains_key(path);
            if repair.edits.iter().flat_map(changed_paths).any(is_changed) {
                continue;
            }
            for edit in &repair.edits {
                changed.extend(changed_paths(edit).map(|path| (path.clone(), edit.clone())));
            }
            joined.append(repair);
        }
        Some(joined)
    }

    /// Adds the edits of `later`, a repair of the same kind.
    pub fn append(&mut self, later: Self) {
        self.edits.extend(later.edits);
        self.further_scopes.extend(later.further_scopes);
        self.restores = self.restores.saturating_add(later.restores);
    }

    /// Returns the repair that moves the files of `folder` into `home`, and deletes the emptied
    /// folder. Returns `None` if it has no files, or if that would replace something.
    pub fn move_back(store: &Store, folder: &StorePath, home: &StorePath) -> Option<Self> {
        let mut edits = Edit::move_files(store, folder, home);
        let is_taken = |path| store.is_dir(path) || store.get(path).is_some();
        if edits.is_empty()
            || edits
                .iter()
                .any(|edit| matches!(edit, Edit::Rename { to, .. } if is_taken(to)))
        {
            return None;
        }
        edits.push(Edit::delete(folder.clone()));
        Some(Self::new(ids::REPAIR_FOLDER_BACK, edits))
    }
}

fn changed_paths(edit: &Edit) -> impl Iterator<Item = &StorePath> {
    let target = match edit {
        Edit::Rename { to, .. } => Some(to),
        _ => None,
    };
    edit.path().into_iter().chain(target)
}

/// A list of repairs, and the simulated result of starting the broker after them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Plan {
    /// The repairs in order. The list is empty for starting the store unchanged.
    pub remedies: Vec<Repair>,
    pub expect: ExpectedPlanResult,
    /// What is still wrong after the broker has loaded the store: the id of a repair that is still
    /// needed, or [`NEVER_READY`]. The text `lacks.<id>` describes the consequence.
    pub lacks: Option<String>,
    /// The other possible broker versions under which the plan loses more messages. Each comes with
    /// its number of lost messages, or `None` if that version does not start.
    pub elsewhere: Vec<(String, Option<u64>)>,
    /// The first warnings and errors that the broker will log.
    pub log: Vec<LogLine>,
    /// Conditions and side effects that a count cannot express, such as what must be true of the
    /// other replicas.
    #[serde(default)]
    pub notes: Vec<Finding>,
    #[serde(default)]
    pub prerequisite: Option<ManualPrerequisite>,
    /// Settings that keep retention from deleting files soon after startup.
    #[serde(default)]
    pub retention: Vec<(String, String)>,
    /// Every path setting that must be changed to point into the repaired copy, with its path
    /// relative to the copy's root.
    #[serde(default)]
    pub paths: Vec<(String, StorePath)>,
    /// One example of each way in which messages are lost, to show where the cause is. Only the
    /// plan without repairs has these rows.
    #[serde(default)]
    pub first_losses: Vec<Loss>,
    /// The findings about the past: truncations by earlier startups, and one of each kind of
    /// [history](Finding::history). Only the plan without repairs has them.
    #[serde(default)]
    pub history: Vec<Finding>,
    /// The kind of damage at the first rejected records and lost messages, in a plan that an
    /// earlier release saved. The [`Self::problems`] have it now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub damage: Vec<NamedDamage>,
    /// The premises of the assessment. Only the plan without repairs has them; see [`Basis::of`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub basis: Option<Basis>,
    /// What the files claim about each other after this startup. Only the plan without repairs has
    /// claims, and only if this version of storescope made it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub claims: Vec<Claim>,
    /// True if a service of the running broker, such as its timer, will hang under this plan.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stalls: bool,
    /// True if the plan helps, although it is not advised.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_optional: bool,
    /// The problems of the store. Only the plan without repairs has them, and only if this version
    /// of storescope made it. `storescope_advice::Diagnosis::problems` lists them for any plans.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problems: Option<Vec<Problem>>,
    /// The lost messages that each group has not consumed yet. It is `None` if the losses are not
    /// known, or if an earlier release made the plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missed: Option<Vec<MissedMessages>>,
}

/// A manual action that the operator should take, for a problem that no edit to a copy of the store
/// can solve.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ManualPrerequisite {
    /// The advice for the store, given this prerequisite. It is [`AdvisedAction::Start`] if the
    /// broker may be started before the operator has dealt with the prerequisite.
    pub action: AdvisedAction,
    pub finding: Finding,
}

impl ManualPrerequisite {
    /// Returns what the most harmful of `findings` asks of the operator. A finding that ends the
    /// simulated startup is its cause instead.
    pub fn most_urgent<'f>(findings: impl IntoIterator<Item = &'f Finding>) -> Option<Self> {
        let findings = findings.into_iter();
        let remaining =
            findings.filter(|finding| finding.is_serious() && !finding.blocks_startup());
        let candidates = remaining.filter_map(|finding| {
            Some(Self {
                action: AdvisedAction::for_finding(finding)?,
                finding: finding.clone(),
            })
        });
        candidates.min_by_key(Self::urgency)
    }

    /// Returns a key that sorts the most urgent first. A prerequisite that holds the startup back
    /// outranks every precaution. The harm decides next, and then the table of findings.
    pub fn urgency(&self) -> impl Ord + use<> {
        (!self.holds_startup_back(), self.finding.rank())
    }

    /// Returns the finding, marked with the action unless the table of findings gives the same.
    pub fn marked_finding(&self) -> Finding {
        match AdvisedAction::for_finding(&self.finding) == Some(self.action) {
            true => self.finding.clone(),
            false => self.action.demand_for(self.finding.clone()),
        }
    }

    fn holds_startup_back(&self) -> bool {
        self.action != AdvisedAction::Start
    }
}

/// The value of [`Plan::lacks`] for a broker that hangs after `load()` has returned.
pub const NEVER_READY: &str = "ready";

/// The value of [`Plan::lacks`] for a repair after which the broker starts only once. Such a plan
/// is never offered.
pub const STARTS_ONCE: &str = "second-startup";

/// The ID of the repair that copies damaged ranges from another node.
pub const FROM_REPLICA: &str = ids::REPAIR_FROM_REPLICA;

/// The id of the note that a plan writes fillers, although the node may have a replica with the
/// original messages.
pub const ONLY_WITHOUT_REPLICAS: &str = ids::PLAN_ONLY_WITHOUT_REPLICAS;

/// The id of the note that startup truncates the cluster's metadata, and fetches it again from
/// other nodes.
pub const NEEDS_CONTROLLERS: &str = ids::PLAN_NEEDS_CONTROLLERS;

/// The id of the note that the node is the only in-sync replica of a log that loses records.
pub const MUST_LEAD: &str = ids::PLAN_MUST_LEAD;

/// The id of the repair that restores files which the other replicas are known to lack.
pub const FROM_BACKUP: &str = ids::REPAIR_RESTORE_BACKUP;

impl Plan {
    /// Returns the best of `plans` that needs no files from elsewhere. The steps for someone
    /// without a backup or a replica apply it.
    pub fn best_local(plans: &[Self]) -> Option<&Self> {
        plans.get(Self::best_local_index(plans)?)
    }

    pub fn best_local_index(plans: &[Self]) -> Option<usize> {
        plans.iter().position(|plan| !plan.needs_a_backup())
    }

    /// Yields the edits of all repairs in order.
    pub fn steps(&self) -> impl Iterator<Item = &Edit> {
        self.remedies.iter().flat_map(|remedy| &remedy.edits)
    }

    /// Returns the one of `plans` that is to start the store unchanged.
    pub fn unrepaired(plans: &[Self]) -> Option<&Self> {
        plans.iter().find(|plan| plan.is_unrepaired())
    }

    /// Returns the size of the log files that the search for `plans` has not read.
    pub fn unread_bytes(plans: &[Self]) -> u64 {
        Self::unrepaired(plans).map_or(0, |plan| plan.expect.unexamined_bytes)
    }

    pub fn unrepaired_mut(plans: &mut [Self]) -> Option<&mut Self> {
        plans.iter_mut().find(|plan| plan.is_unrepaired())
    }

    /// Returns true if the plan is to start the store unchanged.
    pub fn is_unrepaired(&self) -> bool {
        self.remedies.is_empty()
    }

    /// Returns true if the broker becomes ready and serves consumers under this plan.
    pub fn is_served(&self) -> bool {
        self.expect.starts && self.lacks.as_deref() != Some(NEVER_READY)
    }

    /// Returns the lost user messages, without those that the broker had passed before. Damage
    /// hides some of those, so a repaired store can show more than its plan did.
    pub fn user_lost_apart_from_passed(&self) -> Option<u64> {
        let problems = self.problems.iter().flatten();
        let passed =
            problems.filter(|it| it.finding_with_role(FindingRole::PassedMessages).is_some());
        let passed = passed.filter_map(Problem::lost_as_it_is).sum();
        Some(self.expect.user_lost()?.saturating_sub(passed))
    }

    /// Returns true if a reader stops under this plan: a consumer, the timer, a delay level or the
    /// check of transactions.
    pub fn stops_reader(&self) -> bool {
        self.stalls
            || [Harm::BlockedConsumers, Harm::StuckTransactions]
                .into_iter()
                .any(|harm| self.amount_of(harm) > 0)
    }

    /// Returns how much of a harm the plan does. An amount that is not known counts as the worst.
    pub fn amount_of(&self, harm: Harm) -> u64 {
        let expect = &self.expect;
        let effects = expect.effects.unwrap_or_default();
        let losses = expect.losses.unwrap_or_default();
        let or_all = |lost: Option<u64>| lost.unwrap_or(u64::MAX);
        match harm {
            Harm::FailedStartup => u64::from(!expect.starts),
            Harm::Hang if !self.is_served() => u64::MAX,
            Harm::Hang => u64::from(self.stalls),
            Harm::LostMessages => or_all(expect.user_lost()),
            Harm::AbortedDelivered => effects.aborted_delivered,
            Harm::LostRecords => {
                let elsewhere = self.elsewhere.iter().map(|(_, lost)| or_all(*lost));
                elsewhere.fold(or_all(expect.permanently_lost()), u64::max)
            }
            Harm::IncompleteRepair => u64::from(self.lacks.is_some()),
            Harm::BlockedConsumers => expect.decoder_failures(),
            Harm::StuckTransactions => effects.transactions_stuck,
            Harm::LostMetadata => effects.metadata_lost,
            Harm::ShiftedInternalOffsets => effects.internal_offsets_shifted,
            Harm::ChangedTransactions => effects.transactions_changed,
            Harm::EarlyDelivery => effects.delivered_early,
            Harm::ShiftedOffsets => effects.offsets_shifted,
            Harm::LostByCrash => expect.lost_by_crash,
            Harm::Refetch => losses.refetched_user_messages(),
            Harm::LostInternal => (expect.permanently_lost().unwrap_or(0))
                .saturating_sub(losses.permanently_lost_user_messages()),
            Harm::RefetchInternal => losses.refetched_other,
            Harm::Redelivery => effects.redelivered,
            Harm::LostIndex => expect.index_lost,
            Harm::Retention => effects.deleted_by_retention,
            // Unserved and altered messages are among the lost ones. The others have no count.
            Harm::Unserved | Harm::Altered | Harm::FailedWrites | Harm::Skipped | Harm::Nothing => {
                0
            }
        }
    }

    /// Yields the finding of each broken claim.
    pub fn contradictions(&self) -> impl Iterator<Item = &Finding> {
        let claims = self.claims.iter();
        claims.filter_map(|claim| claim.finding.as_ref())
    }

    /// Returns true if the plan's result was assessed, and does not keep the plan's promise.
    pub fn has_failed_verification(&self) -> bool {
        self.notes
            .iter()
            .any(|note| note.id == ids::PLAN_UNVERIFIED)
    }

    /// Returns the note that the plan deletes consumed messages to free a disk, if it does.
    pub fn space_release(&self) -> Option<&Finding> {
        self.notes
            .iter()
            .find(|note| note.is(FindingRole::ReleasesSpace))
    }

    /// Returns true if the plan copies data from another node's files.
    pub fn copies_from_replica(&self) -> bool {
        self.remedies.iter().any(|repair| repair.id == FROM_REPLICA)
    }

    /// Returns true if the plan needs files from a backup or a replica, and so cannot be simulated.
    pub fn needs_a_backup(&self) -> bool {
        let restores = |step: &Edit| matches!(step, Edit::Restore { .. });
        self.steps().any(restores)
    }
}

/// The simulated result of a plan.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExpectedPlanResult {
    pub starts: bool,
    /// `None` if the broker does not start, or if the result depends on a backup.
    pub losses: Option<LossCount>,
    /// The number of queue and index entries that startup rebuilds.
    pub rebuilt: u64,
    /// The number of index entries that are not rebuilt. A query by key misses their messages.
    pub index_lost: u64,
    /// The number of log bytes that startup reads.
    pub bytes_read: u64,
    /// The number of redelivered messages. It is `None` if the broker does not start, or if the
    /// result depends on a backup.
    pub delivered_twice: Option<u64>,
    /// The number of further messages that are lost if the broker crashes directly after this
    /// startup and recovers again.
    pub lost_by_crash: u64,
    /// The number of lost messages that are too damaged for any plan to save.
    pub destroyed: u64,
    /// The number of destroyed messages that an export takes from their intact delayed or
    /// transactional original. It is counted only for the advised plan.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub rescued: u64,
    /// The side effects on applications. They are `None` if the plan needs a backup, or if an older
    /// storescope version saved the plan.
    #[serde(default)]
    pub effects: Option<StartupSideEffects>,
    /// Bytes of older log files that were not searched for damage, because startup leaves them as
    /// they are.
    #[serde(default)]
    pub unexamined_bytes: u64,
}

impl ExpectedPlanResult {
    /// Returns the number of user messages that applications will not receive, excluding those that
    /// another replica sends again. It is a lower bound if there are
    /// [`StartupSideEffects::uncounted_losses`].
    pub fn user_lost(&self) -> Option<u64> {
        let unlisted = self.effects.map_or(0, |effects| effects.uncounted_losses);
        Some(
            self.losses?
                .permanently_lost_user_messages()
                .saturating_add(unlisted),
        )
    }

    /// Returns the number of lost messages, including internal and aborted ones, that no other
    /// replica sends again.
    pub fn permanently_lost(&self) -> Option<u64> {
        self.losses
            .map(|losses| losses.lost().saturating_sub(losses.refetched))
    }

    /// Returns the number of messages that consumers will not receive as they were stored.
    pub fn lost(&self) -> Option<u64> {
        self.losses.map(LossCount::lost)
    }

    /// Returns the number of locations at which a consumer's decoder fails, and so discards the
    /// rest of what it pulled.
    pub fn decoder_failures(&self) -> u64 {
        self.losses.map_or(0, |losses| losses.blocking)
    }
}

/// What a list of losses has, and what it lacks.
#[derive(Clone, Copy, Debug, Default)]
pub struct LossTotals {
    /// It is `None` if the broker does not start.
    pub count: Option<LossCount>,
    /// The least number of further lost user messages, whose offsets the files do not show.
    pub unlisted: u64,
}

impl LossTotals {
    /// Completes the `count` of the store as it is with what its `plans` know.
    pub fn of_plans(count: Option<LossCount>, plans: &[Plan]) -> Self {
        let effects = Plan::unrepaired(plans).and_then(|plan| plan.expect.effects);
        let unlisted = effects.map_or(0, |effects| effects.uncounted_losses);
        Self { count, unlisted }
    }
}
