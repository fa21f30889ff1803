//! Collects the findings of a check, with a limit on how many of each kind are listed.

use super::{Facts, Finding, Location, Scope, Severity};
use crate::facts;
use crate::ids;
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
    pub fn unlimited() -> Self {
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
    pub fn add_with_origin(
        &mut self,
        id: &'static str,
        severity: Severity,
        place: Location,
        facts: Facts,
        history: bool,
    ) {
        self.next_finding()
            .add_with_origin(id, severity, place, facts, history);
    }

    /// Begins a finding with this scope; see [`Finding::about`].
    pub fn about(&mut self, scope: Scope) -> NextFinding<'_> {
        self.next_finding().about(scope)
    }

    /// Begins a finding that affects this many messages.
    pub fn affecting(&mut self, messages: u64) -> NextFinding<'_> {
        self.next_finding().affecting(messages)
    }

    fn next_finding(&mut self) -> NextFinding<'_> {
        NextFinding {
            collector: self,
            scopes: Vec::new(),
            messages: None,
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
            let mut rest = Finding::new(ids::NOT_LISTED, severity, None, facts);
            rest.history = history;
            rest.marks.rest_of = Some(id.to_owned());
            findings.push(rest);
        }
        findings
    }
}

/// What is stated about the finding that a collector gets next.
#[must_use]
pub struct NextFinding<'c> {
    collector: &'c mut FindingCollector,
    scopes: Vec<Scope>,
    messages: Option<u64>,
}

impl NextFinding<'_> {
    pub fn about(mut self, scope: Scope) -> Self {
        self.scopes.push(scope);
        self
    }

    pub fn affecting(mut self, messages: u64) -> Self {
        self.messages = Some(messages);
        self
    }

    pub fn add(self, id: &'static str, severity: Severity, place: Location, facts: Facts) {
        self.add_with_origin(id, severity, place, facts, false);
    }

    pub fn add_with_origin(
        self,
        id: &'static str,
        severity: Severity,
        place: Location,
        facts: Facts,
        history: bool,
    ) {
        let count = self.collector.counts.entry((id, history)).or_default();
        if !self.collector.keeps_all {
            *count = count.saturating_add(1);
        }
        if *count <= MAX_LISTED {
            let mut finding = Finding::new(id, severity, Some(place), facts);
            finding.history = history;
            finding.scopes = self.scopes;
            finding.marks.messages = self.messages;
            self.collector.findings.push(finding);
        }
    }
}
