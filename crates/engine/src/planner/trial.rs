//! Simulates one way to start a broker, and records its result as a [`Plan`].

use super::assessment::{AssessmentScope, visit_losses};
use super::claims::judged_claims;
use super::destruction::destruction_rules;
use super::finishing::Finishing;
use super::ranking::has_no_avoidable_harm;
use super::safeguard::Safeguard;
use crate::lab::{SimulationError, options_with_setting_edits};
use crate::operations;
use std::borrow::Cow;
use std::collections::BTreeSet;
use storescope_advice::problems::{LossTally, StartupProblems};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::advisor::{SimulatedStartup, StartupImpact};
use storescope_model::broker::{BrokerModel, RecoveryOptions, RecoveryResult};
use storescope_model::edit::{self, Edit};
use storescope_model::replay::trace::{LogLevel, LogLine};
use storescope_model::result::destruction::{Deletion, DestructionRules};
use storescope_model::result::losses::{Loss, LossCount};
use storescope_model::result::missed::{CommittedOffsets, LostOffsets};
use storescope_model::result::outcome::{EndKind, Outcome, StageName};
use storescope_model::result::plan::{
    ExpectedPlanResult, ManualPrerequisite, NEEDS_CONTROLLERS, NEVER_READY, Plan, Repair,
    STARTS_ONCE,
};
use storescope_model::{Finding, Progress, history, ids};

/// The value of [`Plan::lacks`] if something outside the logs, such as a setting, stops every
/// startup.
const BESIDE: &str = "beside";

/// Runs startups on repaired copies of one store, and counts their losses against the unrepaired
/// store.
pub(super) struct PlanSimulator<'s> {
    pub original: &'s Store,
    pub options: RecoveryOptions,
    pub broker: &'static dyn BrokerModel,
    /// Startup time in Unix milliseconds.
    pub time_ms: Option<i64>,
    /// Log files that are not searched for losses unless a repair affects them.
    pub skipped_files: BTreeSet<StorePath>,
    pub progress: &'s mut dyn FnMut(Progress),
    /// The repairs that would finish the plans that were simulated.
    pub finishing: Vec<Finishing>,
    /// The highest offsets that any startup so far has loaded.
    pub committed_offsets: CommittedOffsets,
}

/// A plan that was simulated.
#[derive(Clone)]
pub(super) struct SimulatedPlan {
    pub plan: Plan,
    /// The next repair that the broker still needs before it can serve clients, if any.
    pub next_repair: Option<Repair>,
    /// What the operator must do by hand, because that repair would discard irreplaceable data.
    pub obstacle: Option<Finding>,
    /// True if restoring files from another replica is the better advice; see
    /// [`StartupImpact::prefers_restore`].
    pub prefers_restore: bool,
    /// See [`StartupImpact::unlisted_damage`].
    pub unlisted_damage: Vec<Loss>,
    /// See [`StartupImpact::ineffective_repairs`].
    pub ineffective_repairs: Vec<&'static str>,
    /// See [`StartupImpact::narrower_repair`].
    pub narrower_repair: Option<(&'static str, Repair)>,
    /// The destroyed records that have no row among the losses.
    pub deletions: Vec<Deletion>,
}

impl SimulatedPlan {
    /// Returns true if no other plan can be better, given that `unavoidable` messages are lost
    /// under every plan.
    pub(crate) fn is_optimal(&self, unavoidable: u64) -> bool {
        has_no_avoidable_harm(&self.plan, unavoidable) && self.unlisted_damage.is_empty()
    }
}

/// What a crash directly after a startup would cost.
#[derive(Default)]
pub(super) struct CrashAfterStartupCost {
    /// The number of bytes that the second recovery truncates. Truncated zeros count too, because
    /// new messages would be stored after them and be lost.
    pub truncated_bytes: u64,
    /// The number of messages that the second recovery loses in addition to those that the first
    /// one lost.
    pub lost_messages: u64,
    /// How the second startup ends, if it was simulated.
    pub end: Option<EndKind>,
}

impl CrashAfterStartupCost {
    /// Records the cost in a plan with repairs.
    pub(crate) fn charge_to(&self, plan: &mut Plan) {
        plan.expect.lost_by_crash = self.lost_messages;
        if matches!(self.end, Some(EndKind::Refused | EndKind::Hangs))
            && plan.lacks.as_deref() != Some(BESIDE)
        {
            plan.lacks = Some(STARTS_ONCE.to_owned());
        }
    }
}

/// The losses and side effects of one startup. All are empty if the broker does not start.
#[derive(Default)]
struct StartupCost {
    losses: Option<LossCount>,
    /// See [`Plan::first_losses`].
    first_losses: Vec<Loss>,
    tally: LossTally,
    lost_offsets: LostOffsets,
    impact: StartupImpact,
}

impl PlanSimulator<'_> {
    /// Returns the store with the repairs applied, and the options with their settings.
    pub(crate) fn apply_repairs(
        &self,
        remedies: &[Repair],
    ) -> Result<(Store, RecoveryOptions), ReadError> {
        let steps = remedies.iter().flat_map(|remedy| &remedy.edits);
        let steps: Vec<Edit> = steps.cloned().collect();
        let edited = edit::apply(self.original, &steps)?;
        Ok((edited, options_with_setting_edits(&self.options, &steps)))
    }

    pub(crate) fn safeguard<'a>(
        &self,
        store: &'a Store,
        options: &'a RecoveryOptions,
    ) -> Safeguard<'a> {
        Safeguard {
            broker: self.broker,
            store,
            options,
        }
    }

    /// Simulates one startup. Its progress has no bytes, because the first startup read them.
    pub fn recover(
        &mut self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<RecoveryResult, SimulationError> {
        let progress = &mut |pass| (self.progress)(Progress { bytes: 0, ..pass });
        Ok(operations::recover(
            store,
            &options.for_trial(),
            false,
            progress,
        )?)
    }

    /// Returns true if the log is not read in full, and a startup would scan more of it after
    /// `repairs` than after `others`. This scans nothing.
    pub(crate) fn scans_more_of_large_log(
        &self,
        repairs: &[Repair],
        others: &[Repair],
    ) -> Result<bool, SimulationError> {
        if self.skipped_files.is_empty() {
            return Ok(false);
        }
        let scanned_bytes = |repairs: &[Repair]| -> Result<Option<u64>, SimulationError> {
            let (edited, options) = self.apply_repairs(repairs)?;
            Ok(self.broker.steps_before_log_scan(&edited, &options)?.reads)
        };
        let both = scanned_bytes(repairs)?.zip(scanned_bytes(others)?);
        Ok(both.is_some_and(|(bytes, other_bytes)| bytes > other_bytes))
    }

    /// Starts the broker on a copy with these repairs.
    pub(crate) fn simulate_repairs(
        &mut self,
        remedies: &[Repair],
        visit: &mut dyn FnMut(Loss),
    ) -> Result<(SimulatedPlan, RecoveryResult), SimulationError> {
        let (edited, options) = self.apply_repairs(remedies)?;
        let recovery = self.recover(&edited, &options)?;
        let attempt = self.evaluate_startup(&edited, &recovery, &options, remedies, visit)?;
        Ok((attempt, recovery))
    }

    /// Builds the plan, with its losses and side effects, from a startup that was simulated on the
    /// repaired store `edited`. `visit` receives each loss.
    pub(crate) fn evaluate_startup(
        &mut self,
        edited: &Store,
        recovery: &RecoveryResult,
        options: &RecoveryOptions,
        repairs: &[Repair],
        visit: &mut dyn FnMut(Loss),
    ) -> Result<SimulatedPlan, SimulationError> {
        let outcome = &recovery.outcome;
        let found = with_folders_moved_back(self.original, repairs);
        let examined = self.files_to_examine(&found, recovery)?;
        let startup = SimulatedStartup {
            found: &found,
            examined: &examined,
            edited,
            remedies: repairs,
            started: recovery,
            asked: options,
            time_ms: self.time_ms,
        };
        let mut cost = self.measure_cost(&startup, visit)?;
        let empty = (outcome.findings.iter()).filter(|it| it.id == ids::DIRECTORY_EMPTY);
        history::append_new_findings(&mut cost.impact.findings, &Vec::from_iter(empty.cloned()));
        let next_repair = self.broker.required_repair(edited, options, outcome);
        options.withhold_facts(cost.impact.findings_mut());
        let outcome = &*options.input_for_advice(outcome);
        let next_repair = next_repair.or_else(|| cost.impact.required_repair.clone());
        let expect = self.expected_result(&startup, &cost);
        let paths = match self.broker.impact_analyzer() {
            Some(analyzer) => analyzer.path_settings(edited, options),
            None => Vec::new(),
        };
        let claims = judged_claims(outcome, &cost.impact);
        let mut findings = cost.impact.findings;
        let most_urgent = ManualPrerequisite::most_urgent(&findings);
        findings.extend(
            cost.impact
                .prerequisite
                .iter()
                .map(ManualPrerequisite::marked_finding),
        );
        let mut plan = Plan {
            remedies: repairs.to_vec(),
            expect,
            lacks: remaining_problem(outcome, next_repair.as_ref()),
            log: first_distinct_log_warnings(outcome),
            notes: cost.impact.notes,
            prerequisite: cost.impact.prerequisite.or(most_urgent),
            first_losses: cost.first_losses,
            retention: cost.impact.retention,
            paths,
            stalls: cost.impact.stalls,
            missed: (cost.losses).map(|_| cost.lost_offsets.missed_from(&self.committed_offsets)),
            history: match repairs {
                [] => cost.impact.history,
                _ => Vec::new(),
            },
            claims: match repairs {
                [] => claims.clone(),
                _ => Vec::new(),
            },
            ..Plan::default()
        };
        let deletions = cost.impact.deletions;
        let problems =
            StartupProblems::list(outcome, &plan, &claims, cost.tally, &findings, &deletions);
        plan.problems = Some(problems);
        if !cost.impact.finishing_repairs.is_empty() {
            self.finishing.push(Finishing {
                after: repairs.to_vec(),
                repairs: cost.impact.finishing_repairs,
                is_advised: cost.impact.needs_finishing,
            });
        }
        let obstacle = match &next_repair {
            Some(repair) => self.safeguard(edited, options).objection_to(repair)?,
            None => None,
        };
        Ok(SimulatedPlan {
            plan,
            next_repair: next_repair.filter(|_| obstacle.is_none()),
            obstacle,
            prefers_restore: cost.impact.prefers_restore,
            unlisted_damage: cost.impact.unlisted_damage,
            ineffective_repairs: cost.impact.ineffective_repairs,
            narrower_repair: cost.impact.narrower_repair,
            deletions,
        })
    }

    /// Finds the losses and side effects of a startup, and passes each loss to `visit`.
    fn measure_cost(
        &mut self,
        startup: &SimulatedStartup<'_>,
        visit: &mut dyn FnMut(Loss),
    ) -> Result<StartupCost, SimulationError> {
        let outcome = &startup.started.outcome;
        if !outcome.end.is_loaded() {
            return Ok(StartupCost::default());
        }
        let mut count = LossCount::from_torn_bytes(outcome);
        let mut first_losses = Vec::new();
        let rules = match startup.remedies {
            [] => destruction_rules(startup.edited, startup.started, startup.asked)?,
            _ => DestructionRules::default(),
        };
        let deletions = rules.deletions.clone();
        let mut tally = LossTally::new(rules);
        let mut lost_offsets = LostOffsets::default();
        let mut record_loss = |loss: Loss| {
            // If any file was skipped, do not count deletions by retention. Skipped files would
            // wrongly look as if retention had deleted them.
            if !loss.fate.is_loss() && !self.skipped_files.is_empty() {
                return;
            }
            count.add(&loss);
            tally.add(&loss);
            lost_offsets.add(&loss);
            // Only the plan without repairs keeps examples of its losses.
            if startup.remedies.is_empty() {
                loss.keep_if_best_example(&mut first_losses);
            }
            visit(loss);
        };
        let mut impact = match self.broker.impact_analyzer() {
            Some(analyzer) => analyzer.impact(startup, &mut record_loss, self.progress)?,
            None => StartupImpact {
                blocking: self.broker.for_each_lost_message(
                    startup.examined,
                    startup.started,
                    startup.asked,
                    &mut record_loss,
                    self.progress,
                )?,
                ..StartupImpact::default()
            },
        };
        count.blocking = impact.blocking;
        impact.deletions.splice(0..0, deletions);
        (impact.unlisted_losses.iter()).for_each(|loss| tally.add_unlisted(loss));
        // A repair may lower an offset, but the group has still consumed what it had.
        for (key, offset) in std::mem::take(&mut impact.committed_offsets) {
            let highest = self.committed_offsets.entry(key).or_insert(offset);
            *highest = offset.max(*highest);
        }
        Ok(StartupCost {
            losses: Some(count),
            first_losses,
            tally,
            lost_offsets,
            impact,
        })
    }

    /// Collects the figures of a startup. Side effects are known only if the broker has an
    /// impact analyzer.
    fn expected_result(
        &self,
        startup: &SimulatedStartup<'_>,
        cost: &StartupCost,
    ) -> ExpectedPlanResult {
        let outcome = &startup.started.outcome;
        let mut expected = ExpectedPlanResult {
            starts: outcome.end.is_loaded(),
            losses: cost.losses,
            rebuilt: outcome.counts.rebuilt(),
            index_lost: outcome.counts.index_entries_lost,
            bytes_read: outcome.ledger.read_bytes(),
            // Recovery's own scan has checked the files that it reads.
            unexamined_bytes: total_log_bytes(outcome, self.original)
                .saturating_sub(total_log_bytes(outcome, startup.examined))
                .min(outcome.ledger.unread.bytes),
            ..ExpectedPlanResult::default()
        };
        if let Some(analyzer) = self.broker.impact_analyzer() {
            let effects = cost.impact.effects;
            expected.bytes_read = analyzer.bytes_read(startup.started);
            expected.delivered_twice = expected.starts.then_some(effects.redelivered);
            expected.effects = Some(effects);
        }
        expected
    }

    /// Returns the input files to search for losses. A file is left out only if it is in
    /// `skipped_files` and this startup does not affect it.
    pub(super) fn files_to_examine(
        &self,
        found: &Store,
        recovery: &RecoveryResult,
    ) -> Result<Store, ReadError> {
        match self.broker.impact_analyzer() {
            Some(analyzer) if !self.skipped_files.is_empty() => {
                let unaffected = analyzer.unaffected_files(found, recovery)?;
                Ok(without_files(
                    found,
                    self.skipped_files.intersection(&unaffected),
                ))
            }
            _ => Ok(found.clone()),
        }
    }

    /// Counts the messages that a startup loses. The count is `None` if the broker does not start.
    ///
    /// If `recovery` serves the same messages as one of the `known` startups, that count is
    /// returned without searching the log again.
    pub(crate) fn count_losses<'k>(
        &self,
        repairs: &[Repair],
        recovery: &RecoveryResult,
        options: &RecoveryOptions,
        known: impl IntoIterator<Item = (&'k RecoveryResult, Option<LossCount>)>,
    ) -> Result<Option<LossCount>, ReadError> {
        if !recovery.outcome.end.is_loaded() {
            return Ok(None);
        }
        for (known_recovery, losses) in known {
            // Whether a replica sends a message again can depend on the version.
            let refetches_nothing = losses.is_some_and(|count| count.refetched == 0);
            let is_same_version =
                known_recovery.outcome.broker.release == recovery.outcome.broker.release;
            if (refetches_nothing || is_same_version)
                && let Some(analyzer) = self.broker.impact_analyzer()
                && analyzer.serve_the_same_messages(known_recovery, recovery)?
            {
                return Ok(losses);
            }
        }
        let found = with_folders_moved_back(self.original, repairs);
        let examined = self.files_to_examine(&found, recovery)?;
        operations::losses(
            &examined,
            recovery,
            &options.for_trial(),
            &mut drop,
            &mut drop,
        )
    }

    /// Simulates a crash directly after `recovery`, the startup under `plan`, and returns what the
    /// second recovery truncates and loses. The cost is zero if the broker does not serve clients
    /// under `plan`, or must first fetch its metadata.
    pub(crate) fn simulate_second_crash(
        &mut self,
        plan: &Plan,
        recovery: &RecoveryResult,
    ) -> Result<CrashAfterStartupCost, SimulationError> {
        // The simulated files lack the metadata that the node fetches before it serves, so a second
        // startup on them would show nothing.
        let refetches_metadata = plan.notes.iter().any(|note| note.id == NEEDS_CONTROLLERS);
        if !plan.is_served() || refetches_metadata {
            return Ok(CrashAfterStartupCost::default());
        }
        let mut stages = recovery.stages.iter();
        let Some(last_running_stage) = stages.rfind(|stage| stage.name != StageName::Shutdown)
        else {
            return Ok(CrashAfterStartupCost::default());
        };

        let edits: Vec<Edit> = plan.steps().cloned().collect();
        let options = options_with_setting_edits(&self.options, &edits);
        let second_recovery = self.recover(&last_running_stage.after.to_store(), &options)?;
        let losses = self.count_losses(
            &plan.remedies,
            &second_recovery,
            &options,
            [(recovery, plan.expect.losses)],
        )?;
        // If the second startup fails, its losses are unknown and none are counted.
        let lost_in_total = permanently_lost(losses).unwrap_or(0);
        let lost_before = plan.expect.permanently_lost().unwrap_or(0);
        let ledger = second_recovery.outcome.ledger;
        let truncated = [ledger.cut_readable, ledger.cut_unreadable, ledger.unwritten];
        Ok(CrashAfterStartupCost {
            truncated_bytes: truncated.iter().map(|part| part.bytes).sum(),
            lost_messages: lost_in_total.saturating_sub(lost_before),
            end: Some(second_recovery.outcome.end.kind),
        })
    }
}

/// Gives `plan` the problems that the startup on the unrepaired store shows by itself, with the
/// intact messages that it truncates. That is all there is to know about a startup that fails.
pub(super) fn list_truncation(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    scope: AssessmentScope,
    plan: &mut Plan,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<(), ReadError> {
    let outcome = &recovery.outcome;
    let rules = destruction_rules(store, recovery, options)?;
    let mut deletions = rules.deletions.clone();
    options.withhold_facts(deletions.iter_mut().map(|deletion| &mut deletion.cause));
    let outcome = &*options.input_for_advice(outcome);
    let mut tally = LossTally::new(rules);
    if outcome.ledger.cut_readable.bytes > 0 {
        let visit = &mut |loss| {
            tally.add(&loss);
            visit(loss);
        };
        plan.expect.losses = visit_losses(store, recovery, options, scope, visit, progress)?;
    }
    let problems = StartupProblems::list(outcome, plan, &[], tally, &[], &deletions);
    plan.problems = Some(problems);
    Ok(())
}

/// Returns the value of [`Plan::lacks`] for a startup after which the broker needs `next_repair`.
fn remaining_problem(outcome: &Outcome, next_repair: Option<&Repair>) -> Option<String> {
    if outcome.end.kind == EndKind::Hangs {
        Some(NEVER_READY.to_owned())
    } else if outcome.end.beside {
        Some(BESIDE.to_owned())
    } else {
        next_repair.map(|repair| repair.id.clone())
    }
}

/// Returns the number of lost messages that no replica sends again.
pub(super) fn permanently_lost(losses: Option<LossCount>) -> Option<u64> {
    let result = ExpectedPlanResult {
        losses,
        ..ExpectedPlanResult::default()
    };
    result.permanently_lost()
}

/// Returns the input with its misplaced files where `repairs` put them, so that their losses count.
pub(crate) fn with_folders_moved_back<'s>(input: &'s Store, repairs: &[Repair]) -> Cow<'s, Store> {
    let mut store = Cow::Borrowed(input);
    let ids = [ids::REPAIR_FOLDER_BACK, ids::REPAIR_STRAYS_BACK];
    let moves = repairs
        .iter()
        .filter(|repair| ids.contains(&repair.id.as_str()));
    for edit in moves.flat_map(|repair| &repair.edits) {
        match edit {
            Edit::Rename { path, to } if let Some(file) = store.get(path).cloned() => {
                store.to_mut().remove(path);
                store.to_mut().insert(to.clone(), file);
            }
            // An empty log has made way for the moved one.
            Edit::Delete { path } => {
                let folder = store.only_folder(path);
                folder
                    .files()
                    .for_each(|(file, _)| store.to_mut().remove(file));
            }
            // The checkpoints must describe the moved logs.
            Edit::Create { path, bytes } if path.name().ends_with("checkpoint") => {
                store
                    .to_mut()
                    .insert(path.clone(), std::rc::Rc::new(bytes.0.clone()));
            }
            _ => {}
        }
    }
    store
}

/// Returns a view of `store` that lacks some files.
pub(super) fn without_files<'p>(
    store: &Store,
    files: impl IntoIterator<Item = &'p StorePath>,
) -> Store {
    let mut rest = store.clone();
    files.into_iter().for_each(|path| rest.remove(path));
    rest
}

/// Sums the sizes of the log files that are present in `store`.
fn total_log_bytes(outcome: &Outcome, store: &Store) -> u64 {
    let logs = outcome.files.iter().filter(|file| file.is_log_file());
    logs.filter_map(|file| Some(store.get(&file.path)?.size()))
        .sum()
}

/// Returns the first warnings and errors in the broker's log, one of each kind.
fn first_distinct_log_warnings(outcome: &Outcome) -> Vec<LogLine> {
    const MAX_WARNINGS: usize = 8;
    let lines = outcome.trace.steps.iter().flat_map(|step| &step.log);
    // Lines of one kind differ only in their numbers.
    let kind = |line: &LogLine| line.text.replace(|c: char| c.is_ascii_digit(), "");
    let mut seen_kinds = BTreeSet::new();
    lines
        .filter(|line| line.level != LogLevel::Info && seen_kinds.insert(kind(line)))
        .take(MAX_WARNINGS)
        .cloned()
        .collect()
}
