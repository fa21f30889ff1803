//! Recognises a result that does not describe the next startup of the real store: that of an edited
//! copy, or of a startup in the past. A finding says so, and travels with a report or a capsule.

use super::{Summary, join_sentences};
use storescope_language::{Language, Sentence, keys};
use storescope_model::result::plan::Plan;
use storescope_model::{Finding, Outcome, Severity, facts, ids};

/// Returns the notice that heads every view and export of an edited store, or `None` if the files
/// were recovered as they are.
pub fn edited_notice(outcome: &Outcome, language: Language) -> Option<Sentence> {
    edited_notice_from_findings(&outcome.findings, language)
}

/// Returns the notice for an edited store if `findings`, the findings from opening it, say that it
/// was edited.
pub fn edited_notice_from_findings(findings: &[Finding], language: Language) -> Option<Sentence> {
    let is_edited = findings.iter().any(reports_edited_store);
    is_edited.then(|| language.sentence(keys::SUMMARY_EDITED, &facts! {}))
}

/// Returns true if the store was edited before the recovery.
pub fn is_edited(outcome: &Outcome) -> bool {
    outcome.findings.iter().any(reports_edited_store)
}

fn reports_edited_store(finding: &Finding) -> bool {
    [ids::CHANGED_COPY, ids::LAB_COPY].contains(&finding.id.as_str())
}

/// Returns the finding that marks a startup at `at_ms` as past, if it is.
pub fn past_startup(at_ms: i64, now_ms: i64) -> Option<Finding> {
    /// A time that was typed in as the present stays that for a while.
    const GRACE_MS: i64 = 10 * 60_000;
    (at_ms < now_ms.saturating_sub(GRACE_MS)).then(|| past_startup_finding(at_ms))
}

pub(crate) fn past_startup_finding(at_ms: i64) -> Finding {
    let facts = facts! { time = at_ms };
    Finding::new(ids::PAST_STARTUP, Severity::Info, None, facts)
}

/// Returns true for a result that was saved with a [`past_startup`].
pub fn is_saved_past(outcome: &Outcome) -> bool {
    saved_past_startup(outcome).is_some()
}

/// Returns the notice for a result that was saved with a [`past_startup`].
pub fn past_notice(outcome: &Outcome, language: Language) -> Option<Sentence> {
    Some(language.finding(saved_past_startup(outcome)?))
}

pub(super) fn saved_past_time(outcome: &Outcome) -> Option<i64> {
    saved_past_startup(outcome)?.facts.get("time")?.as_number()
}

fn saved_past_startup(outcome: &Outcome) -> Option<&Finding> {
    let mut findings = outcome.findings.iter();
    findings.find(|finding| finding.id == ids::PAST_STARTUP)
}

impl Summary {
    /// Removes what nobody should run on the real store: all steps for an edited copy, and the
    /// commands for a startup in the past.
    pub(super) fn without_hypothetical_advice(
        mut self,
        outcome: &Outcome,
        plans: &[Plan],
        language: Language,
    ) -> Self {
        if is_edited(outcome) {
            self.steps.clear();
        } else if is_saved_past(outcome) {
            self = self.in_the_past(outcome, Some(plans), language);
        } else {
            return self;
        }
        self.steps.iter_mut().for_each(|step| step.commands.clear());
        Self {
            fix: join_sentences(self.steps.iter().map(|step| step.sentence.clone())),
            steps_without_copy: Vec::new(),
            questions: Vec::new(),
            branches: None,
            choice: None,
            is_hypothetical: true,
            ..self
        }
    }
}
