//! Keeps the released names in `analysis` working; see `docs/development/library.md`.

pub use crate::course::simulation::simulate_figure;
pub use collected::{collect_evidence, collect_evidence_in_scope};
pub use recorded::{assess_and_record_advice, try_other_releases};

mod capsule {
    use crate::analysis::Analysis;
    use crate::capsule::checksums::Checksums;
    use crate::evidence::Evidence;
    use crate::lab::SimulationError;
    use crate::model::Progress;

    #[doc(hidden)]
    impl Analysis {
        pub fn evidence_for_capsule(
            &mut self,
            with_names: bool,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<Evidence, SimulationError> {
            let hashes = with_names && self.capsule_checksums(progress)? == Checksums::EntireFiles;
            self.evidence_for_output(hashes, progress)
        }
    }
}

mod guard {
    use crate::advice::GuardVerdict;
    use crate::analysis::Analysis;
    use crate::broker::BadRequest;
    use crate::lab::SimulationError;
    use crate::model::Progress;
    use crate::model::result::destruction::Destruction;

    #[doc(hidden)]
    impl Analysis {
        pub fn for_guard(&self) -> Self {
            self.guard().partial
        }
        pub fn guard_verdict(
            &self,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<GuardVerdict, SimulationError> {
            self.guard().verdict(progress)
        }
        pub fn destruction(
            &self,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<Destruction, SimulationError> {
            Ok(self.guard().verdict(progress)?.destruction)
        }
        pub fn has_crashed(&self) -> Result<bool, BadRequest> {
            self.guard().has_crashed()
        }
        pub fn deletes_expired_files(&self) -> Result<bool, BadRequest> {
            self.guard().deletes_expired_files()
        }
    }
}

mod recorded {
    use crate::advice::Diagnosis;
    use crate::analysis::diagnosis::record_advice;
    use crate::broker::{RecoveryOptions, RecoveryResult};
    use crate::lab::SimulationError;
    use crate::model::result::losses::Loss;
    use crate::model::result::outcome::{AlternativeReleases, EndKind};
    use crate::model::result::plan::Plan;
    use crate::model::{Outcome, Progress};
    use crate::planner::assessment;
    use crate::planner::assessment::AssessmentScope;
    use crate::store::Store;
    use crate::view_model::summary::Invocation;
    use crate::view_model::text;
    use crate::{input, lab};

    /// Assesses the store, and writes the count of losses and the advice into the outcome.
    ///
    /// If the assessment fails, the outcome gets the advice "unknown" and a finding that says why.
    /// If the startup could not be simulated, no plans are returned.
    pub fn assess_and_record_advice(
        store: &Store,
        started: &mut RecoveryResult,
        options: &RecoveryOptions,
        scope: AssessmentScope,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<Plan>, SimulationError> {
        let plans = match started.outcome.end.kind {
            EndKind::Unreadable => Ok(Vec::new()),
            _ => assessment::evaluate_repair_plans(store, started, options, scope, visit, progress),
        };
        let outcome = &mut started.outcome;
        input::add_failed_read_findings(store, &mut outcome.findings);
        assessment::record_assessment(outcome, plans.as_deref());
        let known = plans.as_deref().ok();
        record_advice(
            outcome,
            &Diagnosis::new(outcome, known),
            known,
            &Invocation::default(),
        );
        plans
    }

    /// Simulates the startup under every other broker version that could have written the files.
    ///
    /// The result is empty if the options name a version, if the store has no verdict, or if one of
    /// the startups would read too much.
    pub fn try_other_releases(
        store: &Store,
        options: &RecoveryOptions,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<AlternativeReleases>, SimulationError> {
        let describe = text::fill_sentences;
        Ok(lab::simulate_other_versions(store, options, outcome, describe, progress)?.candidates)
    }
}

mod compare {
    use crate::analysis::Analysis;
    use crate::broker::RecoveryOptions;
    use crate::input;
    use crate::model::Progress;
    use crate::store::Store;

    #[doc(hidden)]
    impl Analysis {
        /// Opens the store of each node among `files`, and returns it with the name of its folder.
        /// The result is empty if there is only one node.
        pub fn nodes_from_files(
            files: Store,
            options: &RecoveryOptions,
            progress: &mut dyn FnMut(Progress),
        ) -> Vec<(String, Self)> {
            Self::of_nodes(
                input::SUPPORTED.open_nodes(files, options, progress),
                options,
            )
        }
    }
}

mod collected {
    use crate::analysis::Analysis;
    use crate::broker::RecoveryOptions;
    use crate::evidence::Evidence;
    use crate::input::OpenedStore;
    use crate::lab::SimulationError;
    use crate::model::{Finding, Progress};
    use crate::planner::assessment::AssessmentScope;
    use crate::store::Store;

    /// Like [`collect_evidence_in_scope`] with the default scope, which does not use the current
    /// time and does not read all of a large log.
    pub fn collect_evidence(
        store: &Store,
        found: &[Finding],
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Evidence, SimulationError> {
        collect_evidence_in_scope(store, found, options, AssessmentScope::default(), progress)
    }

    /// Returns the [`Analysis::evidence`] of a store. `found` are the findings from opening it.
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
}
