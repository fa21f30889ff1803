//! Derives the premises that an outcome shows by itself, and finds the basis of a list of plans.

use super::basis::{Basis, InputExtent, Premise, PremiseState};
use super::outcome::{EndKind, Outcome};
use super::plan::Plan;
use crate::effect::Cure;
use crate::facts;
use crate::finding::Finding;
use crate::ids::node_roles;
use crate::replay::fact::Fact;
use crate::versions::release::VersionSource;

/// The id of the premise that files are missing from the input or cannot be read, so that no advice
/// is possible.
pub(crate) const FILES_INCOMPLETE: &str = "files.incomplete";

/// The id of the premise that no log file is missing. It needs the claims to confirm it.
pub const FILES_COMPLETE: &str = "files.complete";
pub const FILES_CONTRADICTORY: &str = "files.contradictory";

pub fn shows_incomplete_input(finding: &Finding) -> bool {
    finding.limits && finding.is_serious() && finding.has_cure(Cure::ProvideFiles)
}

/// Returns the premise that the input is incomplete, if one of the findings says so.
pub fn incomplete_input<'f>(findings: impl IntoIterator<Item = &'f Finding>) -> Option<Premise> {
    let is_incomplete = findings.into_iter().any(shows_incomplete_input);
    is_incomplete.then(incomplete_files)
}

fn incomplete_files() -> Premise {
    Premise::decisive(FILES_INCOMPLETE, facts! {})
}

/// Returns how the simulated version is known.
pub fn version(outcome: &Outcome) -> Premise {
    let broker = &outcome.broker;
    let release = Fact::word(format!("{} {}", broker.family, broker.release));
    if let Some(jar) = outcome.installed_jar() {
        let facts = facts! { release = release, jar = Fact::path(jar) };
        return Premise::with_facts(PremiseState::Read, "version.installed", facts);
    }
    let (state, id) = match broker.version_source() {
        VersionSource::Given => (PremiseState::Given, "version.given"),
        VersionSource::Inferred => (PremiseState::Inferred, "version.inferred"),
        VersionSource::Assumed => (PremiseState::Unknown, "version.assumed"),
    };
    Premise::with_facts(state, id, facts! { release = release })
}

impl Basis {
    /// Returns true if there is no advice until more files are provided.
    pub fn lacks_input(&self) -> bool {
        self.files.id == FILES_INCOMPLETE
    }

    /// Returns the basis of the advice for a startup and its plans.
    ///
    /// The assessment records the basis in the plan without repairs. If the assessment failed, or
    /// an earlier version of storescope saved the plans, only the version is known.
    pub fn of(outcome: &Outcome, plans: Option<&[Plan]>) -> Self {
        let mut plans = plans.unwrap_or_default().iter();
        let recorded = plans.find_map(|plan| plan.basis.clone());
        let unknown = |id| Premise::new(PremiseState::Unknown, id);
        let mut basis = recorded.unwrap_or_else(|| Self {
            version: version(outcome),
            settings: unknown("settings.not-assessed"),
            files: unknown("files.not-assessed"),
            role: unknown(node_roles::UNKNOWN),
            space: unknown("space.unknown"),
            owners: unknown("owners.unknown"),
            unflushed_after: None,
            extent: InputExtent::Whole,
        });
        // A read can also fail after the assessment.
        if outcome.end.kind == EndKind::Unreadable || incomplete_input(&outcome.findings).is_some()
        {
            basis.files = incomplete_files();
        }
        basis
    }
}
