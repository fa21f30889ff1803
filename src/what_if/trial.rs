//! Simulates one way to start a broker, and records its result as a [`Plan`].

use super::ranking::has_no_avoidable_harm;
use super::{SimulationError, options_with_setting_edits};
use crate::broker::advisor::{SimulatedStartup, StartupImpact};
use crate::broker::{BrokerModel, RecoveryOptions, RecoveryResult};
use crate::brokers;
use crate::recovery::Progress;
use crate::recovery::edit::{self, Edit};
use crate::recovery::replay::trace::{LogLevel, LogLine};
use crate::recovery::result::losses::{Loss, LossCount};
use crate::recovery::result::outcome::{EndKind, Outcome, StageName};
use crate::recovery::result::plan::{
    ExpectedPlanResult, NEEDS_CONTROLLERS, NEVER_READY, Plan, Repair,
};
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeSet;

/// Runs startups on repaired copies of one store, and counts their losses against the unrepaired
/// store.
pub(super) struct PlanSimulator<'s> {
    pub original: &'s Store,
    pub options: RecoveryOptions,
    pub broker: &'static dyn BrokerModel,
    /// Startup time in Unix milliseconds.
    pub time_ms: Option<i64>,
    /// Log files that are not searched for losses unless a repair affects them.
    pub skipped: BTreeSet<StorePath>,
    pub progress: &'s mut dyn FnMut(Progress),
    pub startups: u64,
}

/// A plan that was simulated.
#[derive(Clone)]
pub(super) struct SimulatedPlan {
    pub plan: Plan,
    /// The next repair that the broker still needs before it can serve clients, if any.
    pub needs: Option<Repair>,
    /// True if restoring files from another replica is the better advice; see
    /// [`StartupImpact::prefers_restore`].
    pub prefers_restore: bool,
    /// See [`StartupImpact::unlisted_damage`].
    pub unlisted_damage: Vec<Loss>,
}

impl SimulatedPlan {
    /// Returns true if no other plan can be better, given that `unavoidable` messages are lost
    /// under every plan.
    pub fn is_optimal(&self, unavoidable: u64) -> bool {
        has_no_avoidable_harm(&self.plan, unavoidable) && self.unlisted_damage.is_empty()
    }
}

/// What a crash directly after a startup would cost.
#[derive(Default)]
pub(super) struct CrashAfterStartupCost {
    /// The number of bytes that the second recovery truncates. Truncated zeros count too, because
    /// new messages would be stored after them and be lost.
    pub truncated: u64,
    /// The number of messages that the second recovery loses in addition to those that the first
    /// one lost.
    pub lost: u64,
}

impl PlanSimulator<'_> {
    /// Returns the store with the repairs applied, and the options with their settings.
    pub fn apply_repairs(
        &self,
        remedies: &[Repair],
    ) -> Result<(Store, RecoveryOptions), ReadError> {
        let steps = remedies.iter().flat_map(|remedy| &remedy.edits);
        let steps: Vec<Edit> = steps.cloned().collect();
        let mut edited = edit::apply(self.original, &steps)?;
        // A further repair may have to know which directory a file came from.
        edited.directories = self.original.directories.clone();
        Ok((edited, options_with_setting_edits(&self.options, &steps)))
    }

    /// Simulates one startup. Its progress is reported as a part of the overall search for repair
    /// plans.
    pub fn recover(
        &mut self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<RecoveryResult, SimulationError> {
        let before = self.startups;
        self.startups = before.saturating_add(1);
        let progress = &mut *self.progress;
        Ok(brokers::recover(
            store,
            &options.for_trial(),
            false,
            &mut |one| {
                // The number of startups in the search is not known in advance, so the total
                // assumes that one more follows this one.
                let of = one.of.saturating_mul(before.saturating_add(2));
                let bytes = one.of.saturating_mul(before).saturating_add(one.bytes);
                progress(Progress { bytes, of });
            },
        )?)
    }

    /// Starts the broker on a copy with these repairs.
    pub fn simulate_repairs(
        &mut self,
        remedies: &[Repair],
        visit: &mut dyn FnMut(Loss),
    ) -> Result<(SimulatedPlan, RecoveryResult), SimulationError> {
        let (edited, request) = self.apply_repairs(remedies)?;
        let started = self.recover(&edited, &request)?;
        let attempt = self.evaluate_startup(&edited, &started, &request, remedies, visit)?;
        Ok((attempt, started))
    }

    /// Builds the plan, with its losses and side effects, from a startup that was simulated on the
    /// repaired store `edited`.
    pub fn evaluate_startup(
        &mut self,
        edited: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        remedies: &[Repair],
        visit: &mut dyn FnMut(Loss),
    ) -> Result<SimulatedPlan, SimulationError> {
        let outcome = &started.outcome;
        let advisor = self.broker.impact_analyzer();
        let examined = self.files_to_examine(started)?;
        let (mut impact, mut losses) = (StartupImpact::default(), None);
        let mut first_losses = Vec::new();
        if outcome.end.is_loaded() {
            let mut count = LossCount::from_torn_bytes(outcome);
            let visit = &mut |loss: Loss| {
                // If any file was skipped, do not count deletions by retention. Skipped files would
                // wrongly look as if retention had deleted them.
                if loss.fate.is_loss() || self.skipped.is_empty() {
                    count.add(&loss);
                    if remedies.is_empty() {
                        loss.keep_if_best_example(&mut first_losses);
                    }
                    visit(loss);
                }
            };
            let trial = SimulatedStartup {
                found: self.original,
                examined: &examined,
                edited,
                remedies,
                started,
                asked: options,
                time_ms: self.time_ms,
            };
            match advisor {
                Some(advisor) => impact = advisor.impact(&trial, visit, self.progress)?,
                None => {
                    impact.blocking = self.broker.for_each_lost_message(
                        &examined,
                        started,
                        options,
                        visit,
                        self.progress,
                    )?
                }
            }
            losses = Some(LossCount {
                blocking: impact.blocking,
                ..count
            });
        }
        let needs = self.broker.required_repair(edited, options, outcome);
        let never_ready = (outcome.end.kind == EndKind::Hangs).then(|| NEVER_READY.to_owned());
        let beside = outcome.end.beside.then(|| "beside".to_owned());
        let plan = Plan {
            remedies: remedies.to_vec(),
            expect: ExpectedPlanResult {
                starts: outcome.end.is_loaded(),
                losses,
                rebuilt: outcome.counts.rebuilt(),
                index_lost: outcome.counts.index_entries_lost,
                bytes_read: advisor.map_or(outcome.ledger.read_bytes(), |advisor| {
                    advisor.bytes_read(started)
                }),
                delivered_twice: losses.and(advisor).map(|_| impact.effects.redelivered),
                effects: advisor.map(|_| impact.effects),
                unexamined_bytes: total_log_bytes(outcome, self.original)
                    .saturating_sub(total_log_bytes(outcome, &examined)),
                ..ExpectedPlanResult::default()
            },
            lacks: never_ready
                .or(beside)
                .or(needs.as_ref().map(|remedy| remedy.id.clone())),
            elsewhere: Vec::new(),
            log: first_distinct_log_warnings(outcome),
            notes: impact.notes,
            prerequisite: impact.prerequisite,
            first_losses,
            history: Vec::new(),
            damage: Vec::new(),
            basis: None,
            retention: impact.retention,
            paths: advisor.map_or_else(Vec::new, |advisor| advisor.path_settings(edited, options)),
        };
        Ok(SimulatedPlan {
            plan,
            needs,
            prefers_restore: impact.prefers_restore,
            unlisted_damage: impact.unlisted_damage,
        })
    }

    /// Returns the input files to search for losses. A file is left out only if it is in `skipped`
    /// and this startup does not affect it.
    fn files_to_examine(&self, started: &RecoveryResult) -> Result<Store, ReadError> {
        match self
            .broker
            .impact_analyzer()
            .filter(|_| !self.skipped.is_empty())
        {
            Some(advisor) => {
                let unaffected = advisor.unaffected_files(self.original, started)?;
                Ok(without_files(
                    self.original,
                    self.skipped.intersection(&unaffected),
                ))
            }
            None => Ok(self.original.clone()),
        }
    }

    /// Counts the messages that a startup loses and that no replica sends again. Returns `None` if
    /// the broker does not start. `known` is a plan with its own startup, whose count applies if
    /// both serve the same messages.
    pub fn count_permanently_lost_messages(
        &self,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        (known, known_startup): (&Plan, &RecoveryResult),
    ) -> Result<Option<u64>, ReadError> {
        // Whether a replica sends a message again can depend on the version.
        let is_comparable = known
            .expect
            .losses
            .is_some_and(|count| count.refetched == 0)
            || known_startup.outcome.broker.release == started.outcome.broker.release;
        if let Some(advisor) = self.broker.impact_analyzer().filter(|_| is_comparable)
            && advisor.serve_the_same(known_startup, started)?
        {
            return Ok(known.expect.permanently_lost());
        }
        let losses = brokers::losses(
            &self.files_to_examine(started)?,
            started,
            options,
            &mut drop,
            &mut |_| {},
        )?;
        Ok(ExpectedPlanResult {
            losses,
            ..ExpectedPlanResult::default()
        }
        .permanently_lost())
    }

    /// Simulates a crash directly after `started`, the startup under `plan`, and returns what the
    /// second recovery truncates and loses.
    pub fn simulate_second_crash(
        &mut self,
        plan: &Plan,
        started: &RecoveryResult,
    ) -> Result<CrashAfterStartupCost, SimulationError> {
        let running = started
            .stages
            .iter()
            .rfind(|stage| stage.name != StageName::Shutdown);
        // The simulated files lack the metadata that the node fetches before it serves, so a second
        // startup on them would show nothing.
        let refetches_metadata = plan.notes.iter().any(|note| note.id == NEEDS_CONTROLLERS);
        let Some(running) = running.filter(|_| plan.is_served() && !refetches_metadata) else {
            return Ok(CrashAfterStartupCost::default());
        };
        let steps: Vec<Edit> = plan.steps().cloned().collect();
        let options = options_with_setting_edits(&self.options, &steps);
        let again = self.recover(&running.after.to_store(), &options)?;
        let lost = self
            .count_permanently_lost_messages(&again, &options, (plan, started))?
            .unwrap_or(0);
        let ledger = again.outcome.ledger;
        let truncated = [ledger.cut_readable, ledger.cut_unreadable, ledger.unwritten];
        Ok(CrashAfterStartupCost {
            truncated: truncated.iter().map(|part| part.bytes).sum(),
            lost: lost.saturating_sub(plan.expect.permanently_lost().unwrap_or(0)),
        })
    }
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
    let logs = outcome
        .files
        .iter()
        .filter(|file| ["commitLog", "segment"].contains(&file.role.as_str()));
    logs.filter_map(|file| Some(store.get(&file.path)?.size()))
        .sum()
}

/// Returns the first warnings and errors in the broker's log, one of each kind.
fn first_distinct_log_warnings(outcome: &Outcome) -> Vec<LogLine> {
    const MAX_WARNINGS: usize = 8;
    let lines = outcome.trace.steps.iter().flat_map(|step| &step.log);
    let mut warnings: Vec<LogLine> = Vec::new();
    for line in lines.filter(|line| line.level != LogLevel::Info) {
        // Lines of one kind differ only in their numbers.
        let kind = |line: &LogLine| line.text.replace(|c: char| c.is_ascii_digit(), "");
        if warnings.len() < MAX_WARNINGS && !warnings.iter().any(|known| kind(known) == kind(line))
        {
            warnings.push(line.clone());
        }
    }
    warnings
}
