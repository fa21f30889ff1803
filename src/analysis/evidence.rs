//! Collects the answers of an [`Analysis`] as [`Evidence`], for a report or a capsule.

use super::Analysis;
use super::assessment::LossRunCollector;
use crate::broker::RecoveryOptions;
use crate::brokers::OpenedStore;
use crate::evidence::{Evidence, inputs};
use crate::recovery::result::check_report::CheckReport;
use crate::recovery::result::outcome::{EndKind, LARGE_LOG_BYTES};
use crate::recovery::{Finding, Progress};
use crate::store::Store;
use crate::what_if::SimulationError;
use crate::what_if::assessment::AssessmentScope;

impl Analysis {
    /// Returns all answers. For a large log, the search for damage and the checksums of the files
    /// are left out.
    pub fn evidence(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Evidence, SimulationError> {
        if let Some(evidence) = Evidence::from_capsule_if_options_match(self.store(), &self.options)
        {
            return Ok(evidence.clone());
        }
        let started = self.startup(progress)?.clone();
        self.set_scope(self.scope.for_report_or_capsule(&started.outcome));
        let assessment = self.assessment(progress)?;
        // An answer that a failed read prevents is left out. The outcome is completed last, so that
        // its findings name every such read.
        let is_read = assessment.plans.is_ok();
        let has_verdict = started.outcome.end.kind != EndKind::Unreadable;
        let is_small =
            self.scope.whole_log || started.outcome.ledger.total.bytes <= LARGE_LOG_BYTES;
        let (mut damage, mut inputs, mut positions) = (None, None, None);
        if is_read && is_small {
            damage = Some(self.damage(progress)?.clone());
            inputs = inputs::checksum_files(self.store(), progress).ok();
        }
        if has_verdict {
            positions = self.consumer_offsets(progress).ok().cloned();
        }
        let retention = self
            .options_with_startup_time()
            .at
            .and_then(|at| self.retention(at));
        let mut first_hour = retention.unwrap_or_default().findings;
        first_hour.retain(|finding| finding.hazard.is_some());

        // The findings from opening are stored apart, and the advice is derived again from them and
        // the plans.
        let mut outcome = started.outcome.clone();
        outcome.findings.drain(..self.opened.findings.len());
        self.record_assessment(&mut outcome, progress)?;
        outcome.advice = None;
        let mut evidence = Evidence {
            // Edits and lab actions are already applied to the files, so the stored options must
            // not repeat them.
            asked: RecoveryOptions {
                store: None,
                edits: Vec::new(),
                actions: Vec::new(),
                ..self.options.clone()
            },
            findings: self.opened.findings.clone(),
            plans: assessment.plans.clone().ok().filter(|_| has_verdict),
            checked: damage.map(|damage| CheckReport {
                losses: outcome.losses,
                ..damage
            }),
            positions,
            inputs,
            first_hour,
            lost_topics: is_read.then(|| assessment.lost_topics.clone()),
            losses: is_read.then(|| assessment.losses.clone()),
            outcome,
        };
        if self.unedited.is_some() {
            let mut lost = LossRunCollector::new(&started.outcome);
            evidence.outcome.losses = self.losses(&mut |loss| lost.add(loss), progress)?;
            evidence.lost_topics = Some(lost.topics());
            evidence.losses = Some(lost.into_rows());
        }
        Ok(evidence)
    }
}

/// Like [`collect_evidence_in_scope`] with the default scope, which does not use the current time
/// and does not read all of a large log.
#[doc(hidden)]
pub fn collect_evidence(
    store: &Store,
    found: &[Finding],
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<Evidence, SimulationError> {
    collect_evidence_in_scope(store, found, options, AssessmentScope::default(), progress)
}

/// Returns the [`Analysis::evidence`] of a store. `found` are the findings from opening it.
#[doc(hidden)]
pub fn collect_evidence_in_scope(
    store: &Store,
    found: &[Finding],
    options: &RecoveryOptions,
    scope: AssessmentScope,
    progress: &mut dyn FnMut(Progress),
) -> Result<Evidence, SimulationError> {
    let opened = OpenedStore::new(store.clone(), found.to_vec());
    Analysis::new(opened, options, scope).evidence(progress)
}
