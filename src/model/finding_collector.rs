//! Collects the findings of a check, with a limit on how many of each kind are listed.

use super::{Facts, Finding, Location, Severity};
use crate::facts;
use crate::model::ids;
use std::collections::BTreeMap;

/// The number of findings of one kind that are listed. Any others are only counted, in one extra
/// finding.
const MAX_LISTED: u64 = 100;

/// A list of findings that keeps the first hundred of each kind, and counts the rest.
#[derive(Default)]
pub struct FindingCollector {
    findings: Vec<Finding>,
    /// History is counted apart, so that it cannot crowd out a fault with the same id.
    counts: BTreeMap<(&'static str, bool), u64>,
    keeps_all: bool,
}

impl FindingCollector {
    /// Creates a collector without the limit, for findings from which a decision follows.
    pub(crate) fn unlimited() -> Self {
        Self {
            keeps_all: true,
            ..Self::default()
        }
    }

    /// Counts a finding, and keeps it unless its kind has reached the limit.
    pub fn add(&mut self, id: &'static str, severity: Severity, place: Location, facts: Facts) {
        self.add_with_origin(id, severity, place, facts, false);
    }

    /// Like [`Self::add`], for a finding that may be [history](Finding::history).
    pub(crate) fn add_with_origin(
        &mut self,
        id: &'static str,
        severity: Severity,
        place: Location,
        facts: Facts,
        history: bool,
    ) {
        let count = self.counts.entry((id, history)).or_default();
        if !self.keeps_all {
            *count = count.saturating_add(1);
        }
        if *count <= MAX_LISTED {
            let finding = Finding::new(id, severity, Some(place), facts);
            self.findings.push(Finding { history, ..finding });
        }
    }

    /// Returns the listed findings, plus one for each kind that says how many were left out.
    pub fn finish(self) -> Vec<Finding> {
        let mut findings = self.findings;
        for (&(id, history), count) in self.counts.iter().filter(|(_, count)| **count > MAX_LISTED)
        {
            let severity = findings
                .iter()
                .filter(|finding| finding.id == id && finding.history == history)
                .map(|finding| finding.severity)
                .min()
                .unwrap_or(Severity::Info);
            let more = count.saturating_sub(MAX_LISTED);
            let facts = facts! { kind = id, more = more, listed = MAX_LISTED };
            findings.push(Finding {
                history,
                ..Finding::new(ids::NOT_LISTED, severity, None, facts)
            });
        }
        findings
    }
}
