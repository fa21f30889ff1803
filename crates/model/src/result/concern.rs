//! Tells to which question about a store a problem matters.

use super::advice::AdvisedAction;
use super::problem::{CauseKind, Origin, Problem, Remedy};
use crate::finding::FindingRole;
use crate::{Finding, Severity};

/// What a command asks about a store. A problem that matters to one concern also matters to those
/// that follow it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Concern {
    /// Will messages be lost?
    Losses,
    /// Is there anything to do before the startup?
    Plans,
    /// Will the startup cost more than any crash does?
    Startup,
}

impl Problem {
    /// Returns the first concern to which the problem matters.
    pub fn matters_to(&self) -> Option<Concern> {
        let loses = self.as_it_is.as_ref().is_some_and(|it| it.loses_data());
        let mut remedies = self.remedies.iter();
        let is_open =
            remedies.any(|it| it.action() != AdvisedAction::Start || *it == Remedy::DoWithout);
        let own = if loses {
            Some(Concern::Losses)
        } else if self.breaks_claim || is_open {
            Some(Concern::Plans)
        } else {
            (self.cause.kind != CauseKind::Finding).then_some(Concern::Startup)
        };
        let findings = self
            .findings
            .iter()
            .filter(|finding| self.origin != Origin::Crash && !self.is_counted_by_fault(finding));
        findings.filter_map(finding_matters_to).chain(own).min()
    }

    /// Returns true if the advice answers the problem. The others are only warnings.
    pub fn is_cause(&self) -> bool {
        !self.remedies.is_empty() || self.origin != Origin::Input && self.matters_to().is_some()
    }
}

fn finding_matters_to(finding: &Finding) -> Option<Concern> {
    let is_hazard = finding.hazard.is_some();
    if finding.limits || is_hazard && finding.severity == Severity::Error {
        return Some(Concern::Losses);
    }
    // A risk of the first hour after startup is no fault of the store.
    let has_cost = is_hazard && !finding.is_later() || finding.is(FindingRole::EarlierTruncation);
    has_cost.then_some(Concern::Startup)
}
