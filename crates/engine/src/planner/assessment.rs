//! The single assessment on which every command, view and report is based.
//!
//! An assessment is the list of plans for a store, best first. The plan without repairs holds the
//! losses and side effects of starting the store as it is, and
//! the [`storescope_advice::Diagnosis`] derives the advice from the list.

use super::basis::Assessed;
use super::damage::name_damage;
use super::plans::PlanSearch;
use super::trial::{PlanSimulator, list_truncation, without_files};
use crate::input;
use crate::lab::{OtherVersions, SimulationError, StartupsByVersion};
use crate::operations;
use std::collections::BTreeSet;
use storescope_advice::problems;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::effect::Cure;
use storescope_model::evidence::Evidence;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::effects::StartupSideEffects;
use storescope_model::result::losses::{Loss, LossCount};
use storescope_model::result::outcome::Outcome;
use storescope_model::result::plan::{ExpectedPlanResult, ManualPrerequisite, Plan};
use storescope_model::{Fact, Finding, Progress, Severity, history, ids};

/// Options that select how thoroughly a store is assessed. By default, all of the log is read.
#[derive(Clone, Copy, Debug)]
pub struct AssessmentScope {
    /// Like `all_losses`. For a large store, also include the check and the files' checksums in
    /// reports and capsules.
    pub whole_log: bool,
    /// Search all of the log for losses, and not only the files that startup affects.
    pub all_losses: bool,
    /// Also look for repair plans that only shorten the startup. Such plans never change the
    /// recommended action.
    pub faster_plans: bool,
    /// The current time in Unix milliseconds. The plans assume a startup at this time, unless the
    /// options give another.
    pub now_ms: Option<i64>,
}

impl Default for AssessmentScope {
    fn default() -> Self {
        Self {
            whole_log: false,
            all_losses: true,
            faster_plans: false,
            now_ms: None,
        }
    }
}

impl AssessmentScope {
    /// Returns the default scope for a store that is about to be started.
    pub fn at(now_ms: i64) -> Self {
        Self {
            now_ms: Some(now_ms),
            ..Self::default()
        }
    }

    /// Returns this scope without the log files that startup does not affect.
    #[must_use]
    pub fn quick(self) -> Self {
        Self {
            whole_log: false,
            all_losses: false,
            ..self
        }
    }

    /// Returns the files of `store` that this scope leaves unread.
    pub(crate) fn skipped_files(
        self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> Result<BTreeSet<StorePath>, ReadError> {
        match input::model_for(store, options).impact_analyzer() {
            Some(advisor) if self.is_quick() => advisor.unaffected_files(store, started),
            _ => Ok(BTreeSet::new()),
        }
    }

    pub(crate) fn is_quick(self) -> bool {
        !self.whole_log && !self.all_losses
    }

    /// Returns true if an assessment in this scope has everything that `other` asks for, whatever
    /// their times.
    pub(crate) fn includes(self, other: Self) -> bool {
        self.whole_log >= other.whole_log
            && self.is_quick() <= other.is_quick()
            && self.faster_plans >= other.faster_plans
    }

    /// Adjusts the scope for a report or a saved analysis. These also list plans that only shorten
    /// the startup, unless the log is large and `whole_log` is not set.
    pub(crate) fn for_report_or_capsule(self, outcome: &Outcome) -> Self {
        Self {
            faster_plans: self.whole_log || !outcome.has_large_log(),
            ..self
        }
    }
}

/// Counts the losses of a startup as `assess` does, without trying any plan, and passes each to
/// `visit`. `original` is the store before any edit.
pub(crate) fn visit_losses(
    original: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    scope: AssessmentScope,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<Option<LossCount>, ReadError> {
    let skipped_files = scope.skipped_files(original, recovery, options)?;
    let examined = without_files(original, &skipped_files);
    let mut count = operations::losses(&examined, recovery, options, visit, progress)?;
    // Files that were left out of the search look as if retention had deleted them, so the
    // retention count would be wrong.
    if !skipped_files.is_empty()
        && let Some(count) = &mut count
    {
        count.cleaned = 0;
    }
    Ok(count)
}

/// Counts the losses as `assess` does, and writes the counts into the outcome. A
/// file that cannot be read adds a finding.
pub(crate) fn record_losses(
    original: &Store,
    started: &mut RecoveryResult,
    options: &RecoveryOptions,
) -> Result<(), ReadError> {
    let scope = AssessmentScope::default();
    let counted = visit_losses(original, started, options, scope, &mut drop, &mut drop);
    started.outcome.losses =
        counted.inspect_err(|error| record_read_error(&mut started.outcome, error))?;
    Ok(())
}

/// Returns the plans for a store, best first. `visit` receives the losses of `started`, the startup
/// on the unrepaired store. `other_versions` are the results under the other versions that could
/// have written the files.
pub(crate) fn assess(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    scope: AssessmentScope,
    other_versions: OtherVersions,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<Vec<Plan>, SimulationError> {
    // A capsule (a saved analysis) without all bytes of the store cannot be assessed again, so
    // return the plans that were saved in it.
    if let Some(evidence) = Evidence::from_capsule_if_options_match(store, options) {
        evidence.losses.iter().flatten().cloned().for_each(visit);
        return Ok(evidence.plans.clone().unwrap_or_default());
    }

    let OtherVersions {
        candidates,
        startups,
    } = other_versions;
    let mut search = prepare_search(store, recovery, options, scope, startups, progress)?;
    let space_release = match search.simulator.broker.impact_analyzer() {
        Some(analyzer) => analyzer.release_space(store, recovery, &search.simulator.options)?,
        None => None,
    };
    let last_resort = match space_release {
        Some(release) => search.plan_to_release_space(release)?,
        None => None,
    };
    // It is listed last, and must have the same number in every command.
    search.seeks_faster_plan &= last_resort.is_none();
    let mut newest_loss_ms = None;
    let visit = &mut |loss: Loss| {
        if loss.readable {
            newest_loss_ms = newest_loss_ms.max(loss.store_timestamp);
        }
        visit(loss);
    };
    let (mut plans, mut obstacle) = search.find_best_plans(recovery, visit)?;
    let revealed = search.revealed;
    let past = plans.iter_mut().flat_map(|plan| &mut plan.history);
    options.withhold_facts(past.chain(&mut obstacle));
    let outcome = &*options.input_for_advice(&recovery.outcome);
    let unrepaired = Plan::unrepaired_mut(&mut plans);
    if let Some(plan) = unrepaired.filter(|_| outcome.truncates_before_failing()) {
        list_truncation(store, recovery, options, scope, plan, visit, progress)?;
    }
    if options.has_no_backup && Plan::best_local(&plans).is_some_and(Plan::is_served) {
        plans.retain(|plan| !plan.needs_a_backup());
    }
    if let Some(up_to_chosen) = options.chosen_plan.and_then(|at| plans.get_mut(..=at)) {
        up_to_chosen.rotate_right(1);
    }
    let mut all = problems::combine(outcome, &mut plans, revealed);
    if options.has_no_backup {
        problems::do_without_copy(&plans, &mut all);
    }
    name_damage(store, options, outcome, &mut all)?;
    if let Some(unrepaired) = Plan::unrepaired_mut(&mut plans) {
        unrepaired.problems = Some(all);
    }
    (obstacle.iter()).for_each(|finding| add_finding(outcome, &mut plans, finding));

    let assessed = Assessed {
        store,
        options,
        recovery,
        other_versions: &candidates,
        plans: &plans,
        newest_loss_ms,
    };
    let basis = assessed.basis();
    let mut claims = assessed.shared_claims(&basis, progress);
    options.withhold_facts(claims.iter_mut().flat_map(|claim| &mut claim.finding));
    if let Some(unrepaired) = Plan::unrepaired_mut(&mut plans) {
        unrepaired.basis = Some(basis);
        unrepaired.claims.extend(claims);
    }
    let contradictions = plans.iter().flat_map(|plan| &plan.claims);
    let shared = contradictions.filter(|claim| claim.subject.is_beyond_startup());
    for finding in Vec::from_iter(shared.filter_map(|claim| claim.finding.clone())) {
        add_finding(outcome, &mut plans, &finding);
    }
    plans.iter_mut().for_each(forget_counts_on_full_disk);
    plans.extend(last_resort);
    Ok(plans)
}

/// Adds a finding that no simulated startup has made to the problems. It becomes the prerequisite
/// of starting the store as it is, if it is the most urgent.
fn add_finding(outcome: &Outcome, plans: &mut [Plan], finding: &Finding) {
    problems::add_finding(outcome, plans, finding);
    if let Some(plan) = Plan::unrepaired_mut(plans) {
        let own = AdvisedAction::for_finding(finding).map(|action| ManualPrerequisite {
            action,
            finding: finding.clone(),
        });
        let candidates = own.into_iter().chain(plan.prerequisite.take());
        plan.prerequisite = candidates.min_by_key(ManualPrerequisite::urgency);
    }
}

/// A startup on a full disk fails at an unknown point, and can lose anything before it does.
fn forget_counts_on_full_disk(plan: &mut Plan) {
    let prerequisite = plan.prerequisite.as_ref();
    let effect = prerequisite.and_then(|prerequisite| prerequisite.finding.effect());
    let is_full = effect.is_some_and(|it| it.precedes_startup() && it.cure == Cure::FreeSpace);
    if is_full && plan.is_unrepaired() {
        plan.expect = ExpectedPlanResult {
            effects: Some(StartupSideEffects::default()),
            ..ExpectedPlanResult::default()
        };
    }
}

fn prepare_search<'s>(
    store: &'s Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    scope: AssessmentScope,
    other_startups: StartupsByVersion,
    progress: &'s mut dyn FnMut(Progress),
) -> Result<PlanSearch<'s>, ReadError> {
    let simulator = prepare_simulator(store, recovery, options, scope, progress)?;
    let broker_used = &recovery.outcome.broker;
    let other_versions = crate::lab::other_release_groups(store, options, broker_used)
        .iter()
        .filter_map(|group| group.first())
        .map(|release| broker_used.release_option(release))
        .collect();

    Ok(PlanSearch {
        simulator,
        other_versions,
        other_startups,
        seeks_faster_plan: scope.faster_plans,
        last_startup: None,
        version_conflict: None,
        revealed: Vec::new(),
    })
}

pub(super) fn prepare_simulator<'s>(
    store: &'s Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    scope: AssessmentScope,
    progress: &'s mut dyn FnMut(Progress),
) -> Result<PlanSimulator<'s>, ReadError> {
    Ok(PlanSimulator {
        original: store,
        options: options.pinned_to_version_of(&recovery.outcome),
        broker: input::model_for(store, options),
        time_ms: options.at.or(scope.now_ms),
        skipped_files: scope.skipped_files(store, recovery, options)?,
        progress,
        finishing: Vec::new(),
        committed_offsets: Default::default(),
    })
}

/// Writes the result of `assess` into an outcome.
pub(crate) fn record_assessment(outcome: &mut Outcome, plans: Result<&[Plan], &SimulationError>) {
    match plans {
        Ok(plans) => {
            if let Some(unrepaired) = Plan::unrepaired(plans) {
                outcome.losses = unrepaired.expect.losses;
                history::append_new_findings(&mut outcome.findings, &unrepaired.history);
                let causes = problems::findings_beyond(outcome, unrepaired);
                outcome.findings.extend(causes);
            }
        }
        Err(SimulationError::Unread(error)) => record_read_error(outcome, error),
        Err(SimulationError::Asked(_)) => {}
    }
}

fn record_read_error(outcome: &mut Outcome, error: &ReadError) {
    let facts = facts! { path = Fact::path(error.file.as_str()), at = error.offset, why = error.why.clone() };
    let finding = Finding::new(ids::LOSSES_UNREAD, Severity::Warning, None, facts);
    outcome.findings.insert(0, finding.limiting());
}
