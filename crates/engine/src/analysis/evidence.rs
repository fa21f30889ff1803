//! Collects the answers of an [`Analysis`] as [`Evidence`], for a report or a capsule.

use super::Analysis;
use super::assessment::LossRunCollector;
use crate::lab::SimulationError;
use storescope_model::broker::RecoveryOptions;
use storescope_model::evidence::{Evidence, inputs};
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::outcome::EndKind;
use storescope_model::{Outcome, Progress};
use storescope_view::capsule::checksums::Checksums;
use storescope_view::capsule::pack::PackedCapsule;

impl Analysis {
    /// Collects all answers for a report or a capsule, and sets the scope that those need. For a
    /// large log, the check and the file checksums are left out unless the scope has `whole_log`. A
    /// capsule that was made with the same options returns its saved answers.
    pub fn evidence(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Evidence, SimulationError> {
        let shows_checksums = true;
        self.evidence_for_output(shows_checksums, progress)
    }

    /// Packs all answers into a capsule. `created_ms` is the current time in Unix milliseconds.
    pub fn capsule(
        &mut self,
        with_names: bool,
        created_ms: i64,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<PackedCapsule, SimulationError> {
        if !with_names {
            let evidence = self.evidence_for_output(false, progress)?;
            return Ok(PackedCapsule::redacted(self.store(), evidence, created_ms));
        }
        let checksums = self.capsule_checksums(progress)?;
        let evidence = self.evidence_for_output(checksums == Checksums::EntireFiles, progress)?;
        Ok(PackedCapsule::named(
            self.store(),
            evidence,
            created_ms,
            checksums,
        )?)
    }

    pub(crate) fn capsule_checksums(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Checksums, SimulationError> {
        let outcome = &self.startup(progress)?.outcome;
        Ok(Checksums::choose(
            self.store(),
            outcome,
            self.scope.whole_log,
        ))
    }

    /// Like [`Self::evidence`], but computes the files' checksums only for an output that shows
    /// them. They take most of the time, because they cover preallocated space too.
    pub fn evidence_for_output(
        &mut self,
        shows_checksums: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Evidence, SimulationError> {
        if let Some(evidence) = Evidence::from_capsule_if_options_match(self.store(), &self.options)
        {
            return Ok(evidence.clone());
        }
        let recovery = self.startup(progress)?.clone();
        self.set_scope(self.scope.for_report_or_capsule(&recovery.outcome));
        let is_full = self.scope.whole_log || !recovery.outcome.has_large_log();
        self.collect_evidence(is_full, shows_checksums, progress)
    }

    /// Packs the answers on which the advice rests into a redacted capsule. Unlike
    /// [`Self::capsule`], this neither checks the store nor searches for further plans.
    pub fn capsule_of_advice(
        &self,
        created_ms: i64,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<PackedCapsule, SimulationError> {
        let evidence = self.evidence_of_advice(progress)?;
        Ok(PackedCapsule::redacted(self.store(), evidence, created_ms))
    }

    pub(crate) fn evidence_of_advice(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Evidence, SimulationError> {
        self.collect_evidence(false, false, progress)
    }

    /// The check and the checksums are included only if `is_full`.
    fn collect_evidence(
        &self,
        is_full: bool,
        shows_checksums: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Evidence, SimulationError> {
        let recovery = self.startup(progress)?.clone();
        let assessment = self.assessment(progress)?;
        // An answer that a failed read prevents is left out. The outcome is completed last, so that
        // its findings name every such read.
        let is_assessed = assessment.plans.is_ok();
        let is_readable = recovery.outcome.end.kind != EndKind::Unreadable;
        let damage = if is_assessed && is_full {
            Some(self.damage(progress)?.clone())
        } else {
            None
        };
        let checksums = if is_assessed && is_full && shows_checksums {
            inputs::checksum_files(self.store(), progress).ok()
        } else {
            None
        };
        let (consumer_offsets, plans) = if is_readable {
            let offsets = self.consumer_offsets(progress).ok().cloned();
            (offsets, assessment.plans.clone().ok())
        } else {
            (None, None)
        };
        let loss_map = assessment.losses.iter().collect();
        let damaged_ranges = self.damaged_ranges(&loss_map).unwrap_or_default();
        let times = self.partition_times(&recovery.outcome, &loss_map);
        let startup_time = self.options_with_startup_time().at;
        let forecast =
            (startup_time.and_then(|time_ms| self.retention(time_ms))).unwrap_or_default();
        let mut retention_hazards = forecast.findings;
        retention_hazards.retain(|finding| finding.hazard.is_some());
        let mut outcome = self.outcome_to_store(&recovery.outcome, progress)?;
        outcome.mark_expiring_files(&forecast.files);
        let mut evidence = Evidence {
            asked: self.options_to_store(),
            findings: self.opened.findings.clone(),
            plans,
            checked: damage.map(|damage| CheckReport {
                losses: outcome.losses,
                ..damage
            }),
            positions: consumer_offsets,
            inputs: checksums,
            first_hour: retention_hazards,
            damage: damaged_ranges,
            times: times.unwrap_or_default(),
            lost_topics: is_assessed.then(|| assessment.lost_topics.clone()),
            losses: is_assessed.then(|| assessment.losses.clone()),
            outcome,
        };
        if self.unedited.is_some() {
            self.recount_losses_against_unedited_store(&mut evidence, &recovery.outcome, progress)?;
        }
        Ok(evidence)
    }

    /// Replaces the losses in `evidence` with those relative to the files before the user's edits.
    fn recount_losses_against_unedited_store(
        &self,
        evidence: &mut Evidence,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), SimulationError> {
        let mut collector = LossRunCollector::new(outcome);
        evidence.outcome.losses = self.losses(&mut |loss| collector.add(loss), progress)?;
        evidence.lost_topics = Some(collector.topics());
        evidence.losses = Some(collector.into_rows());
        Ok(())
    }

    /// Returns the assessed outcome without the findings from opening, which are stored apart, and
    /// without the advice, which is derived again from them and the plans.
    fn outcome_to_store(
        &self,
        startup: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Outcome, SimulationError> {
        let mut outcome = startup.clone();
        outcome.findings.drain(..self.opened.findings.len());
        self.add_assessment(&mut outcome, progress)?;
        outcome.advice = None;
        outcome.problems = None;
        Ok(outcome)
    }

    /// Returns the options without edits and lab actions, which are already applied to the files.
    fn options_to_store(&self) -> RecoveryOptions {
        RecoveryOptions {
            store: None,
            edits: Vec::new(),
            actions: Vec::new(),
            ..self.options.clone()
        }
    }
}
