//! Searches for the repairs that serve applications best.
//!
//! The search starts with the unrepaired store and tries few repairs before many. Each combination
//! is applied to a copy in memory and recovered by the same code as the store itself. The search
//! ends at the first plan that cannot be improved, or after 32 combinations.

use super::damage::name_damage;
use super::ranking::{dominates, has_no_avoidable_harm, rank_plans};
use super::trial::{PlanSimulator, SimulatedPlan, without_files};
use super::{SimulationError, StartupsByVersion};
use crate::broker::{BrokerModel, RecoveryOptions, RecoveryResult};
use crate::brokers;
use crate::facts;
use crate::recovery::edit::Edit;
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::losses::Loss;
use crate::recovery::result::plan::{ExpectedPlanResult, FROM_BACKUP, MUST_LEAD, Plan, Repair};
use crate::recovery::{Finding, Severity, ids};
use crate::salvage;
use crate::store::find::end_of_data;
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeSet;
use std::mem::take;
use std::rc::Rc;

/// The maximum number of required repairs in one plan. Files that stop a startup are found and
/// repaired one at a time.
const MAX_REQUIRED_REPAIRS: usize = 64;
/// The maximum number of repair combinations to simulate. Six repairs have 63 combinations, but
/// small ones are tried first, and two or three repairs suffice wherever any repair helps.
const MAX_COMBINATIONS: usize = 32;

/// Returns the single repairs that a user can combine by hand.
pub fn available_repairs(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<Vec<Repair>, SimulationError> {
    let mut damaged = Vec::new();
    brokers::losses(
        store,
        started,
        options,
        &mut |loss| collect_if_damaged(&mut damaged, &loss),
        &mut |_| {},
    )?;
    propose_repairs(
        brokers::model_for(store, options),
        store,
        store,
        options,
        &damaged,
    )
}

/// Returns the broker's optional repairs for `store`. `examined` is that store without the log
/// files that need not be searched.
fn propose_repairs(
    broker: &dyn BrokerModel,
    store: &Store,
    examined: &Store,
    options: &RecoveryOptions,
    damaged: &[Loss],
) -> Result<Vec<Repair>, SimulationError> {
    let mut repairs = broker.repairs_that_save_messages(examined, options, damaged)?;
    if let Some(advisor) = broker.impact_analyzer() {
        for repair in &mut repairs {
            advisor.narrow_repair(store, options, repair)?;
        }
    }
    Ok(repairs)
}

/// The data directory that the shell script for a repair plan copies and edits.
pub struct RepairScriptDirectory<'s> {
    /// The directory's folder in the input, if the store was joined from several directories.
    pub folder: Option<&'s StorePath>,
    pub files: &'s Store,
    /// The plan, with the settings that point into a copy of this directory.
    pub plan: Plan,
}

/// Returns the directory that a plan changes. It is an error if the plan changes several;
/// [`salvage::copy_layout`] covers that too.
pub fn repair_script_directory<'s>(
    store: &'s Store,
    options: &RecoveryOptions,
    plan: &Plan,
) -> Result<RepairScriptDirectory<'s>, String> {
    let mut target = RepairScriptDirectory {
        folder: None,
        files: store,
        plan: plan.clone(),
    };
    let top_folders = || {
        plan.steps()
            .filter_map(|step| step.path()?.as_str().split('/').next().map(StorePath::new))
    };
    let changed: Vec<_> = store
        .directories
        .iter()
        .filter(|(_, files)| top_folders().any(|top| files.is_dir(&top)))
        .collect();
    let changed = if changed.is_empty() {
        store.directories.iter().collect()
    } else {
        changed
    };
    match changed.as_slice() {
        [] => {}
        [(folder, files)] => {
            (target.folder, target.files) = (Some(folder), files);
            let advisor = brokers::model_for(store, options).impact_analyzer();
            target.plan.paths =
                advisor.map_or_else(Vec::new, |advisor| advisor.path_settings(files, options));
        }
        several => {
            let folders: Vec<&str> = several.iter().map(|(folder, _)| folder.as_str()).collect();
            return Err(format!(
                "this plan changes several log directories: {}",
                folders.join(", ")
            ));
        }
    }
    Ok(target)
}

pub(super) fn collect_if_damaged(damaged: &mut Vec<Loss>, loss: &Loss) {
    if loss.fate.is_loss() && !loss.readable {
        damaged.push(loss.clone());
    }
}

/// Returns true if the lost message was stored in one of these log files.
fn is_loss_in_files(loss: &Loss, store: &Store, files: &BTreeSet<StorePath>) -> bool {
    // A destroyed message has only a log offset. The name of a log file is the offset at which it
    // starts.
    let last_end = || {
        let last = files.last()?;
        let start: i64 = last.name().parse().ok()?;
        start.checked_add_unsigned(store.get(last)?.size())
    };
    let place = loss.place.as_ref();
    place.is_some_and(|place| files.contains(&place.file))
        || loss
            .physical_offset
            .is_some_and(|offset| last_end().is_some_and(|end| offset < end))
}

/// The search for the best plans for one store.
pub(super) struct PlanSearch<'s> {
    pub simulator: PlanSimulator<'s>,
    /// The other broker versions under which plans are tested. Versions that could have written the
    /// files are grouped by recovery behaviour, and each group contributes one.
    pub other_versions: Vec<String>,
    /// The startups on the unrepaired store that were already simulated under those versions.
    pub other_startups: StartupsByVersion,
    /// Whether a startup that loses nothing is also tested against a second crash. That costs
    /// another recovery.
    pub is_thorough: bool,
    pub faster_plans: bool,
    /// Whether to count the unrepaired store's losses in all files of a large log; see
    /// [`super::assessment::AssessmentScope::all_losses`].
    pub all_losses: bool,
    /// The repairs that were simulated last, with their startup. They are usually the best plan,
    /// whose verification needs that startup again.
    pub last_startup: Option<(Vec<Repair>, RecoveryResult)>,
}

impl PlanSearch<'_> {
    /// Returns the plans, best first. `visit` receives the losses of `started`, the startup on the
    /// unrepaired store.
    pub fn find_best_plans(
        mut self,
        started: &RecoveryResult,
        visit: &mut dyn FnMut(Loss),
    ) -> Result<Vec<Plan>, SimulationError> {
        let (original, request) = (self.simulator.original, self.simulator.options.clone());
        let mut damaged = Vec::new();
        let postponed = self.all_losses.then(|| take(&mut self.simulator.skipped));
        let mut postponed = postponed.unwrap_or_default();
        let mut base =
            self.simulator
                .evaluate_startup(original, started, &request, &[], &mut |loss| {
                    collect_if_damaged(&mut damaged, &loss);
                    // If a loss is in a file that the repair simulations would skip, make them
                    // search all files. Otherwise they would miss that loss, and every repair would
                    // seem to save the message.
                    if loss.fate.is_loss() && is_loss_in_files(&loss, original, &postponed) {
                        postponed.clear();
                    }
                    visit(loss);
                })?;
        self.simulator.skipped.append(&mut postponed);
        if self.is_thorough || base.plan.expect.lost() != Some(0) {
            base.plan.expect.lost_by_crash = self
                .simulator
                .simulate_second_crash(&base.plan, started)?
                .lost;
        }
        self.try_other_versions(&mut base.plan, started, 0)?;
        let mut unrepaired = base.plan.clone();
        if let Some(salvager) = self.simulator.broker.salvager() {
            unrepaired.history = salvager.earlier_truncations(original, &request)?;
            let losses = &unrepaired.first_losses;
            unrepaired.damage = name_damage(salvager, original, &started.outcome, losses)?;
        }
        let mut repairs = Vec::new();
        let (mut unavoidable, prefers_restore) =
            self.search_repairs(base, &mut damaged, &mut repairs)?;
        if let Some(copy) = salvage::plan_repair_from_replicas(original, &request)? {
            let mut remaining = Vec::new();
            let copied = self.simulate_plan(&[copy], 0, &mut |loss| {
                collect_if_damaged(&mut remaining, &loss)
            })?;
            unavoidable =
                unavoidable.min(self.search_repairs(copied, &mut remaining, &mut repairs)?.0);
        }
        for plan in repairs.iter_mut().chain([&mut unrepaired]) {
            plan.expect.destroyed = unavoidable.min(plan.expect.permanently_lost().unwrap_or(0));
        }
        let mut plans = rank_plans(unrepaired, repairs);
        self.verify_best_plan(&mut plans, unavoidable)?;
        if let Some(best) = plans.first().filter(|_| self.faster_plans)
            && let Some(faster) = self.find_faster_plan(best)?
        {
            plans.insert(1, faster);
        }
        damaged.retain(|loss| !loss.refetched);
        let files = self
            .simulator
            .broker
            .files_to_restore(original, &request, &damaged);
        let mut notes = plans.iter().flat_map(|plan| &plan.notes);
        let replicas_help =
            !notes.any(|note| note.id == MUST_LEAD) && replicas_may_have_files(original, &files)?;
        add_restore_from_backup_plan(&mut plans, files, replicas_help, prefers_restore);
        Ok(plans)
    }

    /// Extends `base` with the repairs that the broker needs in order to serve clients, and then
    /// tries optional repairs. Each plan with repairs is added to `tried`. `damaged` is updated to
    /// the losses that remain after the last required repair.
    ///
    /// Returns the number of lost messages that no repair can save, and whether a replica probably
    /// has them.
    pub(super) fn search_repairs(
        &mut self,
        mut base: SimulatedPlan,
        damaged: &mut Vec<Loss>,
        tried: &mut Vec<Plan>,
    ) -> Result<(u64, bool), SimulationError> {
        let mut needed = base.plan.remedies.clone();
        // Stop if the broker asks for the same repair a second time, because that repair has not
        // helped.
        while let Some(remedy) = base
            .needs
            .take()
            .filter(|remedy| needed.len() < MAX_REQUIRED_REPAIRS && !needed.contains(remedy))
        {
            needed.push(remedy);
            damaged.clear();
            base =
                self.simulate_plan(&needed, 0, &mut |loss| collect_if_damaged(damaged, &loss))?;
        }
        let mut unavoidable = 0;
        if !base.is_optimal(0) {
            unavoidable = self.try_combinations(&base, damaged, tried)?;
        }
        if !needed.is_empty() {
            tried.push(base.plan);
        }
        Ok((unavoidable, base.prefers_restore))
    }

    /// Tries combinations of optional repairs on top of `base`. Returns the number of lost messages
    /// that no repair can save.
    fn try_combinations(
        &mut self,
        simulated: &SimulatedPlan,
        damaged: &[Loss],
        tried: &mut Vec<Plan>,
    ) -> Result<u64, SimulationError> {
        let base = &simulated.plan;
        let (edited, request) = self.simulator.apply_repairs(&base.remedies)?;
        let examined = without_files(&edited, &self.simulator.skipped);
        let all_damage = [damaged, &simulated.unlisted_damage].concat();
        let remedies = propose_repairs(
            self.simulator.broker,
            &edited,
            &examined,
            &request,
            &all_damage,
        )?;
        let losses = base.expect.losses.unwrap_or_default();
        let destroyed = damaged
            .iter()
            .filter(|loss| !loss.refetched)
            .map(Loss::messages)
            .sum::<u64>();
        let restored = remedies.iter().map(|remedy| remedy.restores).sum();
        let unavoidable = destroyed.min(losses.lost()).saturating_sub(restored);
        if simulated.is_optimal(unavoidable) {
            return Ok(unavoidable);
        }
        for some in subsets(&remedies).take(MAX_COMBINATIONS) {
            let all: Vec<Repair> = base.remedies.iter().chain(some).cloned().collect();
            let attempt = self.simulate_plan(&all, unavoidable, &mut drop)?;
            let is_done = attempt.is_optimal(unavoidable);
            tried.push(attempt.plan);
            if is_done {
                break;
            }
        }
        Ok(unavoidable)
    }

    /// Simulates a startup after these repairs, and a second crash after that. If the plan loses
    /// only the `unavoidable` number of messages, it is also tried under the other possible
    /// versions.
    pub(super) fn simulate_plan(
        &mut self,
        remedies: &[Repair],
        unavoidable: u64,
        visit: &mut dyn FnMut(Loss),
    ) -> Result<SimulatedPlan, SimulationError> {
        // Dropping the previous startup first keeps only one in memory.
        self.last_startup = None;
        let (mut attempt, started) = self.simulator.simulate_repairs(remedies, visit)?;
        let plan = &mut attempt.plan;
        plan.expect.lost_by_crash = self.simulator.simulate_second_crash(plan, &started)?.lost;
        self.try_other_versions(plan, &started, unavoidable)?;
        self.last_startup = Some((remedies.to_vec(), started));
        Ok(attempt)
    }

    /// Simulates the plan under the other possible broker versions, and records those under which
    /// it loses more messages. This is done only for a plan that cannot otherwise be improved.
    /// `started` is the plan's startup under the chosen version.
    fn try_other_versions(
        &mut self,
        plan: &mut Plan,
        started: &RecoveryResult,
        unavoidable: u64,
    ) -> Result<(), SimulationError> {
        if self.other_versions.is_empty() || !has_no_avoidable_harm(plan, unavoidable) {
            return Ok(());
        }
        let (edited, mut request) = self.simulator.apply_repairs(&plan.remedies)?;
        for version in &self.other_versions {
            request.release = Some(version.clone());
            let known = self
                .other_startups
                .get(version)
                .filter(|_| plan.is_unrepaired());
            let other = match known {
                Some(other) => other.clone(),
                None => Rc::new(self.simulator.recover(&edited, &request)?),
            };
            let lost = self.simulator.count_permanently_lost_messages(
                &other,
                &request,
                (plan, started),
            )?;
            if lost.is_none_or(|lost| lost > unavoidable) {
                let broker = &other.outcome.broker;
                plan.elsewhere
                    .push((format!("{} {}", broker.family, broker.release), lost));
            }
        }
        Ok(())
    }

    /// Looks for a variant of `best` whose startup reads less of the log and is no worse in any
    /// other respect. Returns the variant that reads the least.
    fn find_faster_plan(&mut self, best: &Plan) -> Result<Option<Plan>, SimulationError> {
        let (edited, request) = self.simulator.apply_repairs(&best.remedies)?;
        let unavoidable = best.expect.permanently_lost().unwrap_or(0);
        let mut fastest: Option<Plan> = None;
        for shortcut in self
            .simulator
            .broker
            .repairs_that_shorten_startup(&edited, &request)?
        {
            if best.steps().any(|step| edits_same_file(step, &shortcut)) {
                continue;
            }
            let remedies = [best.remedies.as_slice(), &[shortcut]].concat();
            let (SimulatedPlan { mut plan, .. }, started) =
                self.simulator.simulate_repairs(&remedies, &mut drop)?;
            if plan.expect.bytes_read >= fastest.as_ref().unwrap_or(best).expect.bytes_read {
                continue;
            }
            let crash = self.simulator.simulate_second_crash(&plan, &started)?;
            plan.expect.lost_by_crash = crash.lost;
            plan.expect.destroyed = best.expect.destroyed;
            self.try_other_versions(&mut plan, &started, unavoidable)?;
            if has_no_avoidable_harm(&plan, unavoidable) && dominates(&plan, best) {
                let started = self.simulator.recover(&edited, &request)?;
                if crash.truncated
                    <= self
                        .simulator
                        .simulate_second_crash(best, &started)?
                        .truncated
                {
                    fastest = Some(plan);
                }
            }
        }
        Ok(fastest)
    }
}

/// Returns false if other nodes were provided, and none of them has as much data in one of `files`
/// as this node. Restoring that file would lose messages.
fn replicas_may_have_files(store: &Store, files: &BTreeSet<StorePath>) -> Result<bool, ReadError> {
    let data_end = |node: &Store, path| {
        node.get(path)
            .map(|file| end_of_data(&**file, 0))
            .transpose()
    };
    for path in files.iter().filter(|_| !store.replicas.is_empty()) {
        let mut longest = None;
        for replica in store.replicas.iter() {
            longest = longest.max(data_end(replica, path)?);
        }
        if longest.is_none() || longest < data_end(store, path)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Adds the plan to get `files` from a replica or a backup, unless the best local plan loses
/// nothing.
///
/// The restore plan comes first if it is the recommended one. Otherwise it comes second, as an
/// alternative for operators who have such a copy. Unless `replicas_help`, it names only a backup.
fn add_restore_from_backup_plan(
    plans: &mut Vec<Plan>,
    mut files: BTreeSet<StorePath>,
    replicas_help: bool,
    prefers_restore: bool,
) {
    let Some(best) = plans.first() else {
        return;
    };
    if best.is_served() && best.expect.permanently_lost() == Some(0) {
        files.clear();
    }
    let missing = best
        .prerequisite
        .as_ref()
        .filter(|first| first.action == AdvisedAction::Restore);
    if files.is_empty() {
        return;
    }
    // A plan that has copied a replica's data was simulated, and gets everything that restoring the
    // replica's files would.
    let prefers_restore = prefers_restore && replicas_help && !best.copies_from_replica();
    let is_advised = prefers_restore && missing.is_none() || !best.is_served();
    let edits = files.into_iter().map(|path| Edit::Restore { path });
    let (id, note) = match replicas_help {
        true => ("restore", ids::PLAN_REPLICA_MAY_LAG),
        false => (FROM_BACKUP, ids::PLAN_BACKUP_MAY_LAG),
    };
    let restore = Plan {
        remedies: vec![Repair::new(id, edits.collect())],
        expect: ExpectedPlanResult {
            starts: true,
            ..ExpectedPlanResult::default()
        },
        notes: vec![Finding::new(note, Severity::Warning, None, facts! {})],
        ..Plan::default()
    };
    plans.insert(usize::from(!is_advised), restore);
}

/// Returns true if `shortcut`, a repair that only speeds up the startup, edits the same file as
/// `step`.
fn edits_same_file(step: &Edit, shortcut: &Repair) -> bool {
    step.path().is_some() && shortcut.edits.iter().any(|edit| edit.path() == step.path())
}

/// Yields every non-empty subset of `remedies`, small ones first.
fn subsets(remedies: &[Repair]) -> impl Iterator<Item = Vec<&Repair>> {
    let all = 1u32.checked_shl(u32::try_from(remedies.len()).unwrap_or(31));
    let mut choices: Vec<u32> = (1..all.unwrap_or(1)).collect();
    choices.sort_by_key(|choice| choice.count_ones());
    choices.into_iter().map(|choice| {
        let numbered = remedies.iter().enumerate();
        let taken = numbered.filter(move |(no, _)| {
            choice & 1u32.wrapping_shl(u32::try_from(*no).unwrap_or(31)) != 0
        });
        taken.map(|(_, remedy)| remedy).collect()
    })
}

#[doc(hidden)]
pub use crate::what_if::compat::plans::*;
