//! Runs every analysis of a store and collects the results as [`Evidence`], for a report or a capsule.

use super::assessment::{AssessmentScope, evaluate_repair_plans, record_assessment};
use super::{SimulationError, try_other_releases};
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::brokers;
use crate::contents::loss_table::{LostTopic, LostTopics};
use crate::evidence::Evidence;
use crate::evidence::inputs;
use crate::recovery::result::check_report::CheckReport;
use crate::recovery::result::losses::Loss;
use crate::recovery::result::outcome::{EndKind, LARGE_LOG_BYTES};
use crate::recovery::result::plan::Plan;
use crate::recovery::{Finding, Outcome, Progress};
use crate::store::{ReadError, Store};
use crate::view_model::text;
use std::collections::BTreeMap;

/// The number of lost messages that are kept individually. Further ones are merged into ranges of consecutive offsets per queue.
const MAX_INDIVIDUAL_LOSSES: usize = 10_000;
/// The number of further destroyed messages that are kept individually beyond [`MAX_INDIVIDUAL_LOSSES`], so that a report shows where the
/// damage is.
const MAX_EXTRA_DESTROYED: usize = 1000;

/// Like [`collect_evidence_in_scope`] with the default scope, which does not use the current time and does not read all of a large log.
pub fn collect_evidence(
    store: &Store,
    found: &[Finding],
    request: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<Evidence, SimulationError> {
    collect_evidence_in_scope(store, found, request, AssessmentScope::default(), progress)
}

/// Runs every analysis of a store, for a report or a saved analysis. `found` are the findings from opening the store. For a large log, the
/// damage check and the file checksums are skipped.
pub fn collect_evidence_in_scope(
    store: &Store,
    found: &[Finding],
    request: &RecoveryOptions,
    scope: AssessmentScope,
    progress: &mut dyn FnMut(Progress),
) -> Result<Evidence, SimulationError> {
    if let Some(evidence) = Evidence::from_capsule_if_options_match(store, request) {
        return Ok(evidence.clone());
    }
    let started = brokers::recover(store, request, false, progress)?;
    let scope = scope.for_report_or_capsule(&started.outcome);
    let assessment = Assessment::new(store, &started, request, scope, progress);
    evidence_from_assessment(store, found, request, started, &assessment, progress)
}

/// The result of [`evaluate_repair_plans`] with the losses that it found, in a bounded size that is suitable for caching.
pub(crate) struct Assessment {
    pub plans: Result<Vec<Plan>, SimulationError>,
    /// The losses of the unrepaired store. After the first [`MAX_INDIVIDUAL_LOSSES`], consecutive ones are merged.
    pub losses: Vec<Loss>,
    lost_topics: Vec<LostTopic>,
    whole_log: bool,
    /// The startup time for which retention was simulated, in Unix milliseconds.
    time_ms: Option<i64>,
}

impl Assessment {
    /// Assesses a store, and keeps the losses in a bounded amount of memory.
    pub fn new(
        store: &Store,
        started: &RecoveryResult,
        request: &RecoveryOptions,
        scope: AssessmentScope,
        progress: &mut dyn FnMut(Progress),
    ) -> Self {
        let mut lost = LossRunCollector::new(&started.outcome);
        let visit = &mut |loss| lost.add(loss);
        let plans = match started.outcome.end.kind {
            EndKind::Unreadable => Ok(Vec::new()),
            _ => evaluate_repair_plans(store, started, request, scope, visit, progress),
        };
        Self {
            plans,
            lost_topics: lost.topics.top_by_losses(usize::MAX),
            time_ms: request.at.or(scope.now_ms),
            losses: lost.into_rows(),
            whole_log: scope.whole_log,
        }
    }
}

/// Like [`collect_evidence_in_scope`], for a startup that has already been assessed.
pub(crate) fn evidence_from_assessment(
    store: &Store,
    found: &[Finding],
    request: &RecoveryOptions,
    mut started: RecoveryResult,
    assessment: &Assessment,
    progress: &mut dyn FnMut(Progress),
) -> Result<Evidence, SimulationError> {
    let is_small = assessment.whole_log || started.outcome.ledger.total.bytes <= LARGE_LOG_BYTES;
    record_assessment(&mut started.outcome, assessment.plans.as_deref());
    let plans = assessment.plans.clone().ok();
    // Do not store the advice, because it also depends on the findings in `found`. Users of the evidence derive it from the plans and all
    // findings.
    started.outcome.advice = None;
    // If the assessment failed to read a file, a finding already reports that. The results that need the file are left out.
    let is_read = plans.is_some();
    let has_verdict = started.outcome.end.kind != EndKind::Unreadable;
    let plans = plans.filter(|_| has_verdict);
    let known = (is_read && is_small).then_some(());
    let checked = known.and_then(|()| {
        let checked =
            brokers::check_store_with_outcome(store, request, &started.outcome, progress).ok()?;
        Some(CheckReport {
            losses: started.outcome.losses,
            ..checked
        })
    });
    let inputs = known.and_then(|()| inputs::checksum_files(store, progress).ok());
    let mut outcome = started.outcome.clone();
    outcome.findings.splice(0..0, found.iter().cloned());
    text::fill_sentences(&mut outcome);
    started.outcome.candidates = try_other_releases(store, request, &outcome, progress)?;
    let at = assessment.time_ms;
    let first_hour = at.and_then(|at| brokers::first_hour_retention(store, &started, request, at));
    let mut first_hour = first_hour.unwrap_or_default().findings;
    first_hour.retain(|finding| finding.hazard.is_some());
    Ok(Evidence {
        // Edits and lab actions are already applied to the files, so the stored options must not repeat them.
        asked: RecoveryOptions {
            store: None,
            edits: Vec::new(),
            actions: Vec::new(),
            ..request.clone()
        },
        findings: found.to_vec(),
        plans,
        checked,
        positions: has_verdict
            .then(|| brokers::consumer_offsets(store, &started, request).ok())
            .flatten(),
        inputs,
        first_hour,
        lost_topics: is_read.then(|| assessment.lost_topics.clone()),
        losses: is_read.then(|| assessment.losses.clone()),
        outcome: started.outcome,
    })
}

/// Recounts the losses of an edited store against `original`, the files before the edits. The counts then include the messages that the
/// edits destroyed.
pub(crate) fn recount_losses_against_original(
    evidence: &mut Evidence,
    original: &Store,
    started: &RecoveryResult,
    request: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<(), ReadError> {
    let mut lost = LossRunCollector::new(&started.outcome);
    let visit = &mut |loss| lost.add(loss);
    evidence.outcome.losses = brokers::losses(original, started, request, visit, progress)?;
    evidence.lost_topics = Some(lost.topics.top_by_losses(usize::MAX));
    evidence.losses = Some(lost.into_rows());
    Ok(())
}

/// Collects lost messages in bounded memory: the first ones individually, and the rest as ranges of consecutive offsets per queue.
#[derive(Default)]
struct LossRunCollector {
    /// The totals of lost user messages per topic. They are counted before losses are merged into offset ranges, because merging drops the
    /// timestamps.
    topics: LostTopics,
    clock: Vec<(i64, i64)>,
    first: Vec<Loss>,
    /// The most recent loss. It is kept separately, so that its position and time show where the losses end.
    last: Option<Loss>,
    /// The losses that were merged into ranges of consecutive offsets, by topic and queue.
    others: BTreeMap<(String, i32), Vec<Loss>>,
}

impl LossRunCollector {
    fn new(outcome: &Outcome) -> Self {
        Self {
            clock: outcome.map.clock.clone(),
            ..Self::default()
        }
    }

    fn add(&mut self, loss: Loss) {
        if loss.is_user_message() {
            self.topics.add(&loss, &self.clock);
        }
        let extra = if loss.readable {
            0
        } else {
            MAX_EXTRA_DESTROYED
        };
        if self.first.len() < MAX_INDIVIDUAL_LOSSES.saturating_add(extra) {
            self.first.push(loss);
        } else if let Some(previous) = self.last.replace(loss) {
            self.add_to_run(previous);
        }
    }

    fn add_to_run(&mut self, loss: Loss) {
        let runs = self
            .others
            .entry((loss.topic.clone(), loss.slot.queue_number()));
        let runs = runs.or_default();
        match runs.last_mut() {
            Some(run) if extends_loss_range(run, &loss) => {
                run.more = run.more.saturating_add(loss.more).saturating_add(1);
            }
            // Start a new range of losses, with only the fields that all messages in a range share.
            _ => runs.push(Loss {
                fate: loss.fate,
                evidence: loss.evidence,
                readable: loss.readable,
                internal: loss.internal,
                kind: loss.kind,
                consumed: loss.consumed,
                refetched: loss.refetched,
                more: loss.more,
                ..Loss::bare(loss.topic, loss.slot)
            }),
        }
    }

    fn into_rows(self) -> Vec<Loss> {
        let others = self.others.into_values().flatten();
        self.first
            .into_iter()
            .chain(others)
            .chain(self.last)
            .collect()
    }
}

/// Returns true if `next` directly follows the lost messages of `run` in their queue, and is lost in the same way.
fn extends_loss_range(run: &Loss, next: &Loss) -> bool {
    let run_length = run.more.saturating_add(1);
    let alike = |loss: &Loss| {
        (
            loss.fate,
            loss.evidence,
            loss.readable,
            loss.kind,
            loss.consumed,
            loss.refetched,
        )
    };
    alike(run) == alike(next)
        && run.slot.offset().checked_add_unsigned(run_length) == Some(next.slot.offset())
}

// Aliases for the former paths of moved items; see docs/upgrading.md.
#[doc(hidden)]
pub use self::collect_evidence as evidence;
