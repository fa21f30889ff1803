//! Searches for the repairs that serve applications best.
//!
//! The search starts with the unrepaired store and tries few repairs before many. Each combination
//! is applied to a copy in memory and recovered by the same code as the store itself. The search
//! ends at the first plan that cannot be improved, or after 32 combinations.

use super::claims::second_startup_claim;
use super::combinations::Combinations;
use super::growing_plan::GrowingPlan;
use super::ranking::{dominates, has_no_avoidable_harm, is_displaced_by, is_worth_offering};
use super::safeguard::Safeguard;
use super::trial::{PlanSimulator, SimulatedPlan, permanently_lost, without_files};
use crate::cluster;
use crate::input;
use crate::lab::{SimulationError, StartupsByVersion};
use crate::operations;
use std::collections::BTreeSet;
use std::iter::once;
use std::rc::Rc;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{BrokerModel, RecoveryOptions, RecoveryResult};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::losses::{Loss, LossCount};
use storescope_model::result::plan::{ExpectedPlanResult, FROM_BACKUP, MUST_LEAD, Plan, Repair};
use storescope_model::result::problem::Problem;
use storescope_model::{Finding, Severity, ids};

/// Returns the single repairs that a user can combine by hand.
pub(crate) fn available_repairs(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<Vec<Repair>, SimulationError> {
    if started.outcome.version_conflict().is_some() {
        return Ok(Vec::new());
    }
    let mut damaged = Vec::new();
    operations::losses(
        store,
        started,
        options,
        &mut |loss| collect_if_damaged(&mut damaged, &loss),
        &mut |_| {},
    )?;
    propose_repairs(
        input::model_for(store, options),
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
    if let Some(analyzer) = broker.impact_analyzer() {
        for repair in &mut repairs {
            analyzer.keep_irreplaceable_files(store, options, repair)?;
        }
    }
    let safeguard = Safeguard {
        broker,
        store,
        options,
    };
    Ok(safeguard.admit(repairs)?)
}

pub(super) fn collect_if_damaged(damaged: &mut Vec<Loss>, loss: &Loss) {
    if loss.fate.is_loss() && !loss.readable {
        damaged.push(loss.clone());
    }
}

/// Counts the `damaged` messages that `plan` loses, and that neither a replica nor the `optional`
/// repairs bring back.
fn count_unavoidable_losses(plan: &Plan, damaged: &[Loss], optional: &[Repair]) -> u64 {
    let lost = plan.expect.lost().unwrap_or(0);
    let destroyed: u64 = damaged
        .iter()
        .filter(|loss| !loss.refetched)
        .map(Loss::messages)
        .sum();
    let restorable = optional.iter().map(|repair| repair.restores).sum();
    destroyed.min(lost).saturating_sub(restorable)
}

/// Until the optional repairs are known, every lost message counts as one that a repair could save.
const NO_UNAVOIDABLE_LOSSES: u64 = 0;

/// The search for the best plans for one store.
pub(super) struct PlanSearch<'s> {
    pub simulator: PlanSimulator<'s>,
    /// The other broker versions under which plans are tested. Versions that could have written the
    /// files are grouped by recovery behaviour, and each group contributes one.
    pub other_versions: Vec<String>,
    /// The startups on the unrepaired store that were already simulated under those versions.
    pub other_startups: StartupsByVersion,
    pub seeks_faster_plan: bool,
    /// The repairs that were simulated last, with their startup. They are usually the best plan,
    /// whose verification needs that startup again.
    pub last_startup: Option<(Vec<Repair>, RecoveryResult)>,
    /// The finding that the version cannot read the files. Damage can hide such data from the
    /// startup without repairs.
    pub version_conflict: Option<Finding>,
    /// The problems of the startups on the way to a complete plan.
    pub revealed: Vec<Problem>,
}

/// What a search for repairs has learned, besides its plans.
pub(super) struct SearchSummary {
    /// The number of lost messages that no repair can save.
    unavoidable_losses: u64,
    /// True if a replica probably has those messages.
    prefers_restore: bool,
    /// See [`SimulatedPlan::obstacle`].
    obstacle: Option<Finding>,
}

impl PlanSearch<'_> {
    /// Returns the plans, best first. `visit` receives the losses of `recovery`, the startup on the
    /// unrepaired store. The finding says why there is no repair, if one would destroy intact data.
    pub(crate) fn find_best_plans(
        &mut self,
        recovery: &RecoveryResult,
        visit: &mut dyn FnMut(Loss),
    ) -> Result<(Vec<Plan>, Option<Finding>), SimulationError> {
        let mut damaged = Vec::new();
        let base = self.evaluate_unrepaired(recovery, &mut |loss| {
            collect_if_damaged(&mut damaged, &loss);
            visit(loss);
        })?;
        let mut unrepaired = base.plan.clone();
        if let Some(salvager) = self.simulator.broker.salvager() {
            let (store, options) = (self.simulator.original, &self.simulator.options);
            unrepaired
                .history
                .extend(salvager.earlier_truncations(store, options)?);
        }
        if let Some(conflict) = recovery.outcome.version_conflict() {
            return Ok((vec![unrepaired], Some(conflict.clone())));
        }

        let mut candidates = Vec::new();
        let local_search = self.search_repairs(base, &mut damaged, &mut candidates)?;
        if let Some(conflict) = self.version_conflict.take() {
            return Ok((vec![unrepaired], Some(conflict)));
        }
        let mut unavoidable_losses = local_search.unavoidable_losses;
        if let Some(with_replicas) = self.search_replica_repairs(&mut candidates)? {
            unavoidable_losses = unavoidable_losses.min(with_replicas.unavoidable_losses);
        }
        for plan in candidates.iter_mut().chain([&mut unrepaired]) {
            plan.expect.destroyed =
                unavoidable_losses.min(plan.expect.permanently_lost().unwrap_or(0));
        }

        let mut plans = self.rank_and_verify(&unrepaired, candidates, unavoidable_losses)?;
        let is_complete = |plan: &Plan| plan.is_served() && plan.lacks.is_none();
        if let Some(obstacle) = &local_search.obstacle
            && !plans.first().is_some_and(is_complete)
        {
            return Ok((vec![unrepaired], Some(obstacle.clone())));
        }
        self.finish_best_plan(&mut plans)?;
        if self.seeks_faster_plan
            && let Some(best) = plans.first()
            && let Some(faster) = self.find_faster_plan(best)?
        {
            // The faster plan is an alternative, so it follows the best one and any that is
            // offered.
            let offered = plans.iter().filter(|plan| plan.is_optional).count();
            plans.insert(offered.saturating_add(1), faster);
        }

        if let Some(best) = plans.first_mut() {
            self.count_rescued(best, !recovery.outcome.broker.has_partitions())?;
        }
        self.offer_restore(&mut plans, damaged, &local_search)?;
        self.add_plan_of_only_copy(&mut plans)?;
        Ok((plans, None))
    }

    /// Counts the destroyed messages of `plan` that can be exported from their originals. The
    /// repair of a cluster exports those by itself.
    fn count_rescued(
        &mut self,
        plan: &mut Plan,
        has_commit_log: bool,
    ) -> Result<(), SimulationError> {
        let simulator = &mut self.simulator;
        let has_destroyed = (plan.expect.losses)
            .is_some_and(|it| it.permanently_lost_user_messages() > it.intact_lost_user_messages());
        // Only a commit log holds several forms of one message.
        let salvager = simulator.broker.salvager().filter(|_| has_commit_log);
        if let Some(salvager) =
            salvager.filter(|_| has_destroyed && !simulator.options.may_have_other_nodes)
        {
            let (edited, options) = simulator.apply_repairs(&plan.remedies)?;
            let recovery = simulator.recover(&edited, &options)?;
            let examined = simulator.files_to_examine(simulator.original, &recovery)?;
            plan.expect.rescued = salvager.count_rescued(&examined, &recovery, &options)?;
        }
        Ok(())
    }

    /// Adds the plan to restore the files of the `damaged` messages from a replica or a backup,
    /// unless the best plan loses nothing or there is no file to restore. Messages that the broker
    /// refetches are ignored. The plan comes first if it is recommended, and otherwise second, as
    /// an alternative for operators who have such a copy.
    fn offer_restore(
        &self,
        plans: &mut Vec<Plan>,
        mut damaged: Vec<Loss>,
        local_search: &SearchSummary,
    ) -> Result<(), SimulationError> {
        let store = self.simulator.original;
        let broker = self.simulator.broker;
        damaged.retain(|loss| !loss.refetched);
        let files = broker.files_to_restore(store, &self.simulator.options, &damaged);
        let Some(best) = plans.first() else {
            return Ok(());
        };
        let loses_nothing = best.is_served() && best.expect.permanently_lost() == Some(0);
        if loses_nothing || files.is_empty() {
            return Ok(());
        }

        let replicas_help =
            !is_only_in_sync_replica(plans) && replicas_may_have_files(store, &files)?;
        // A plan that has copied a replica's data was simulated, and gets everything that restoring
        // the replica's files would.
        let replica_has_more =
            local_search.prefers_restore && replicas_help && !best.copies_from_replica();
        let already_advises_restore = best
            .prerequisite
            .as_ref()
            .is_some_and(|prerequisite| prerequisite.action == AdvisedAction::Restore);
        let is_recommended = !best.is_served() || (replica_has_more && !already_advises_restore);

        let restore = if replicas_help {
            restore_plan(files, ids::REPAIR_RESTORE, ids::PLAN_REPLICA_MAY_LAG)
        } else {
            restore_plan(files, FROM_BACKUP, ids::PLAN_BACKUP_MAY_LAG)
        };
        plans.insert(usize::from(!is_recommended), restore);
        Ok(())
    }

    /// Builds the plan without repairs from its startup, `recovery`, and tests it against a second
    /// crash and the other broker versions. `visit` receives its losses.
    fn evaluate_unrepaired(
        &mut self,
        recovery: &RecoveryResult,
        visit: &mut dyn FnMut(Loss),
    ) -> Result<SimulatedPlan, SimulationError> {
        let simulator = &mut self.simulator;
        let store = simulator.original;
        let options = simulator.options.clone();
        let mut unrepaired = simulator.evaluate_startup(store, recovery, &options, &[], visit)?;

        let plan = &mut unrepaired.plan;
        let crash = simulator.simulate_second_crash(plan, recovery)?;
        plan.expect.lost_by_crash = crash.lost_messages;
        // A setting that stops this startup also stops the next, and is reported already.
        let second_startup = crash.end.filter(|_| !recovery.outcome.end.beside);
        plan.claims.push(second_startup_claim(second_startup));
        self.try_other_versions(plan, recovery, NO_UNAVOIDABLE_LOSSES)?;
        Ok(unrepaired)
    }

    /// Like [`Self::search_repairs`], but first copies the damaged ranges from other nodes. Returns
    /// `None` if there is nothing to copy.
    fn search_replica_repairs(
        &mut self,
        candidates: &mut Vec<Plan>,
    ) -> Result<Option<SearchSummary>, SimulationError> {
        let simulator = &self.simulator;
        let (store, options) = (simulator.original, &simulator.options);
        let proposed = cluster::plan_repair_from_replicas(store, options)?;
        let Some(repair) = simulator.safeguard(store, options).admit(proposed)?.pop() else {
            return Ok(None);
        };
        let mut damaged = Vec::new();
        let base = self.simulate_plan(&[repair], NO_UNAVOIDABLE_LOSSES, &mut |loss| {
            collect_if_damaged(&mut damaged, &loss)
        })?;
        self.search_repairs(base, &mut damaged, candidates)
            .map(Some)
    }

    /// Extends `base` with the repairs that the broker needs in order to serve clients, and then
    /// tries optional repairs. The extended plan, if it has any repair, and each combination are
    /// added to `candidates`. `damaged` is updated to the unreadable messages that are still lost
    /// after the last required repair.
    pub(super) fn search_repairs(
        &mut self,
        base: SimulatedPlan,
        damaged: &mut Vec<Loss>,
        candidates: &mut Vec<Plan>,
    ) -> Result<SearchSummary, SimulationError> {
        let base = self.add_required_repairs(base, damaged)?;
        let unavoidable_losses = if base.is_optimal(NO_UNAVOIDABLE_LOSSES) {
            0
        } else {
            self.try_combinations(&base, damaged, candidates)?
        };
        if !base.plan.is_unrepaired() {
            candidates.push(base.plan);
        }
        Ok(SearchSummary {
            unavoidable_losses,
            prefers_restore: base.prefers_restore,
            obstacle: base.obstacle,
        })
    }

    /// Adds repairs to `base` until the broker needs no more in order to serve clients. Each covers
    /// all the files of its kind that one startup shows, and the next startup may show more.
    pub(super) fn add_required_repairs(
        &mut self,
        mut base: SimulatedPlan,
        damaged: &mut Vec<Loss>,
    ) -> Result<SimulatedPlan, SimulationError> {
        let mut required = GrowingPlan::of(base.plan.remedies.clone());
        while required.add(base.next_repair.take()) {
            damaged.clear();
            base = self.simulate_plan(&required.repairs, NO_UNAVOIDABLE_LOSSES, &mut |loss| {
                collect_if_damaged(damaged, &loss)
            })?;
            self.revealed
                .extend(base.plan.problems.iter().flatten().cloned());
        }
        Ok(base)
    }

    /// Tries combinations of optional repairs on top of `base` until one is optimal, and adds the
    /// plans to `candidates`. Returns the number of lost messages that no repair can save.
    fn try_combinations(
        &mut self,
        base: &SimulatedPlan,
        damaged: &[Loss],
        candidates: &mut Vec<Plan>,
    ) -> Result<u64, SimulationError> {
        let broker = self.simulator.broker;
        let mut required = base.plan.remedies.clone();
        let analyzer = broker.impact_analyzer();
        required.retain(|repair| !analyzer.is_some_and(|it| it.comes_last(repair)));
        let (edited, options) = self.simulator.apply_repairs(&required)?;
        let examined = without_files(&edited, &self.simulator.skipped_files);
        let all_damage = [damaged, &base.unlisted_damage].concat();
        let optional = propose_repairs(broker, &edited, &examined, &options, &all_damage)?;

        let unavoidable_losses = count_unavoidable_losses(&base.plan, damaged, &optional);
        if base.is_optimal(unavoidable_losses) {
            return Ok(unavoidable_losses);
        }

        let mut combinations = Combinations::of(&optional);
        if let Some((id, narrower)) = &base.narrower_repair
            && self
                .simulator
                .safeguard(&edited, &options)
                .objection_to(narrower)?
                .is_none()
        {
            combinations.prefer(narrower, id);
        }
        combinations.skip_additions(&base.ineffective_repairs);
        while let Some(combination) = combinations.next() {
            let mut plan = GrowingPlan::of(required.iter().chain(combination).cloned().collect());
            let (mut attempt, mut started) = self.start_with_repairs(&plan.repairs, &mut drop)?;
            // An optional repair can make another necessary, as a filler does under the timer.
            while base.plan.lacks.is_none() && plan.add(attempt.next_repair.take()) {
                drop(started);
                (attempt, started) = self.start_with_repairs(&plan.repairs, &mut drop)?;
            }
            combinations.skip_additions(&attempt.ineffective_repairs);
            // A second crash can only add harm, so a plan that will not be offered needs none.
            let plan = &attempt.plan;
            let is_useless = base.plan.is_unrepaired() && !is_worth_offering(plan, &base.plan);
            let is_displaced = candidates.iter().any(|other| is_displaced_by(plan, other));
            if (is_useless || is_displaced) && !has_no_avoidable_harm(plan, unavoidable_losses) {
                continue;
            }
            self.test_further(&mut attempt.plan, started, unavoidable_losses)?;
            let is_optimal = attempt.is_optimal(unavoidable_losses);
            candidates.push(attempt.plan);
            if is_optimal {
                break;
            }
        }
        Ok(unavoidable_losses)
    }

    /// Simulates a startup after these repairs, and a second crash after that. If the plan has
    /// only the `unavoidable_losses`, it is also tried under the other possible versions.
    pub(super) fn simulate_plan(
        &mut self,
        remedies: &[Repair],
        unavoidable_losses: u64,
        visit: &mut dyn FnMut(Loss),
    ) -> Result<SimulatedPlan, SimulationError> {
        let (mut attempt, started) = self.start_with_repairs(remedies, visit)?;
        self.test_further(&mut attempt.plan, started, unavoidable_losses)?;
        Ok(attempt)
    }

    pub(super) fn start_with_repairs(
        &mut self,
        remedies: &[Repair],
        visit: &mut dyn FnMut(Loss),
    ) -> Result<(SimulatedPlan, RecoveryResult), SimulationError> {
        // Dropping the previous startup first keeps only one in memory.
        self.last_startup = None;
        let (attempt, started) = self.simulator.simulate_repairs(remedies, visit)?;
        if let Some(conflict) = started.outcome.version_conflict() {
            self.version_conflict = Some(conflict.clone());
        }
        Ok((attempt, started))
    }

    /// Tests a plan whose startup is `started` against a second crash and the other versions.
    fn test_further(
        &mut self,
        plan: &mut Plan,
        started: RecoveryResult,
        unavoidable_losses: u64,
    ) -> Result<(), SimulationError> {
        let crash = self.simulator.simulate_second_crash(plan, &started)?;
        crash.charge_to(plan);
        self.try_other_versions(plan, &started, unavoidable_losses)?;
        self.last_startup = Some((plan.remedies.clone(), started));
        Ok(())
    }

    /// Simulates the plan under the other possible broker versions, and records those under which
    /// it loses more than the `unavoidable_losses` or does not start. This is done only for a plan
    /// that cannot otherwise be improved. `recovery` is its startup under the chosen version.
    fn try_other_versions(
        &mut self,
        plan: &mut Plan,
        recovery: &RecoveryResult,
        unavoidable_losses: u64,
    ) -> Result<(), SimulationError> {
        if self.other_versions.is_empty() || !has_no_avoidable_harm(plan, unavoidable_losses) {
            return Ok(());
        }
        let simulator = &mut self.simulator;
        let (edited, mut options) = simulator.apply_repairs(&plan.remedies)?;
        // Neighbouring versions often serve the same messages.
        let mut previous: Option<(Rc<RecoveryResult>, Option<LossCount>)> = None;
        for version in &self.other_versions {
            options.release = Some(version.clone());
            let other_recovery = match self.other_startups.get(version) {
                Some(cached) if plan.is_unrepaired() => Rc::clone(cached),
                _ => Rc::new(simulator.recover(&edited, &options)?),
            };
            let previous_startup = previous
                .as_ref()
                .map(|(recovery, losses)| (&**recovery, *losses));
            let known = once((recovery, plan.expect.losses)).chain(previous_startup);
            let losses =
                simulator.count_losses(&plan.remedies, &other_recovery, &options, known)?;
            let lost = permanently_lost(losses);
            if lost.is_none_or(|lost| lost > unavoidable_losses) {
                let broker = &other_recovery.outcome.broker;
                let name = format!("{} {}", broker.family, broker.release);
                plan.elsewhere.push((name, lost));
            }
            previous = Some((other_recovery, losses));
        }
        Ok(())
    }

    /// Looks for a variant of `best` whose startup reads less of the log, does no avoidable harm,
    /// and is no worse in any other respect. Returns the variant that reads the least.
    fn find_faster_plan(&mut self, best: &Plan) -> Result<Option<Plan>, SimulationError> {
        let broker = self.simulator.broker;
        let (edited, options) = self.simulator.apply_repairs(&best.remedies)?;
        let unavoidable_losses = best.expect.permanently_lost().unwrap_or(0);
        let mut fastest: Option<Plan> = None;
        let mut truncated_under_best = None;
        let shortcuts = broker.repairs_that_shorten_startup(&edited, &options)?;
        let safeguard = self.simulator.safeguard(&edited, &options);
        for shortcut in safeguard.admit(shortcuts)? {
            if best.steps().any(|step| edits_same_file(step, &shortcut)) {
                continue;
            }
            let repairs = [best.remedies.as_slice(), &[shortcut]].concat();
            if self
                .simulator
                .scans_more_of_large_log(&repairs, &best.remedies)?
            {
                continue;
            }
            let (SimulatedPlan { mut plan, .. }, recovery) =
                self.simulator.simulate_repairs(&repairs, &mut drop)?;
            let fewest_bytes_read = fastest.as_ref().unwrap_or(best).expect.bytes_read;
            if plan.expect.bytes_read >= fewest_bytes_read {
                continue;
            }

            let crash = self.simulator.simulate_second_crash(&plan, &recovery)?;
            crash.charge_to(&mut plan);
            plan.expect.destroyed = best.expect.destroyed;
            self.try_other_versions(&mut plan, &recovery, unavoidable_losses)?;
            if !has_no_avoidable_harm(&plan, unavoidable_losses) || !dominates(&plan, best) {
                continue;
            }

            // A plan does not record how much a second crash truncates, so simulate `best` again,
            // but only for the first variant that gets this far.
            if truncated_under_best.is_none() {
                let best_recovery = self.simulator.recover(&edited, &options)?;
                let best_crash = self.simulator.simulate_second_crash(best, &best_recovery)?;
                truncated_under_best = Some(best_crash.truncated_bytes);
            }
            if truncated_under_best.is_some_and(|limit| crash.truncated_bytes <= limit) {
                fastest = Some(plan);
            }
        }
        Ok(fastest)
    }
}

/// Returns true if a plan notes that this node is the only in-sync replica of a log that loses
/// records.
fn is_only_in_sync_replica(plans: &[Plan]) -> bool {
    plans
        .iter()
        .flat_map(|plan| &plan.notes)
        .any(|note| note.id == MUST_LEAD)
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

/// Returns a plan that restores `files`, with the warning `note_id`. The plan is not simulated.
fn restore_plan(files: BTreeSet<StorePath>, repair_id: &str, note_id: &str) -> Plan {
    let edits = files.into_iter().map(|path| Edit::Restore { path });
    Plan {
        remedies: vec![Repair::new(repair_id, edits.collect())],
        expect: ExpectedPlanResult {
            starts: true,
            ..ExpectedPlanResult::default()
        },
        notes: vec![Finding::new(note_id, Severity::Warning, None, facts! {})],
        ..Plan::default()
    }
}

/// Returns true if `shortcut`, a repair that only speeds up the startup, edits the same file as
/// `step`.
fn edits_same_file(step: &Edit, shortcut: &Repair) -> bool {
    step.path().is_some() && shortcut.edits.iter().any(|edit| edit.path() == step.path())
}
