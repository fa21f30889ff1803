//! Findings for a log whose older files are absent, either because of retention or because only the
//! last files were copied.
//!
//! Each broker's analysis decides whether its startup would read the absent files.

use crate::facts;
use crate::{Finding, Location, Outcome, Severity, ids};
use storescope_bytes::store::StorePath;

/// What the remaining files of a log show about why its older files are absent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MissingLogFilesCause {
    /// Retention cannot be the cause, because it would have deleted other files too.
    NotCleanedUp,
    Unexplained,
}

impl MissingLogFilesCause {
    /// Returns the finding that the predicted result depends on older files that are absent from
    /// `folder`. It is a warning if the store is certainly a partial copy, and only informational
    /// otherwise.
    pub fn limit(self, folder: &StorePath) -> Finding {
        let (id, severity) = match self {
            Self::NotCleanedUp => (ids::PARTIAL_COPY, Severity::Warning),
            Self::Unexplained => (ids::PARTIAL_PERHAPS, Severity::Info),
        };
        let place = Location::missing(folder);
        Finding::new(id, severity, Some(place), facts! { path = folder }).limiting()
    }
}

/// Returns the outcome's finding that older log files are absent (see
/// [`MissingLogFilesCause::limit`]), if it has one.
pub fn partial_log_finding(outcome: &Outcome) -> Option<&Finding> {
    outcome
        .limits()
        .find(|finding| [ids::PARTIAL_COPY, ids::PARTIAL_PERHAPS].contains(&finding.id.as_str()))
}
