//! Searches the store for damage, and adds the findings on which the advice rests.

use super::Analysis;
use crate::advice::Verdict;
use crate::broker::BadRequest;
use crate::brokers;
use crate::facts;
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::basis::Basis;
use crate::recovery::result::check_report::CheckReport;
use crate::recovery::result::plan::Plan;
use crate::recovery::{Finding, Outcome, Progress, Severity, history, ids};
use crate::view_model::{advice, text};

impl Analysis {
    /// Reads the entire store and reports all damage, including damage that startup does not look
    /// for.
    pub fn damage(&self, progress: &mut dyn FnMut(Progress)) -> Result<&CheckReport, BadRequest> {
        let outcome = &self.startup(progress)?.outcome;
        let search =
            || brokers::check_store_with_outcome(self.store(), &self.options, outcome, progress);
        self.answers
            .damage
            .get_or_init(search)
            .as_ref()
            .map_err(Clone::clone)
    }

    /// Returns the [`Self::damage`] with the advice, the findings on which it rests, and those from
    /// opening the store. If the advice is to repair, configure or restore, there is at least one
    /// warning or error.
    pub fn check(&self, progress: &mut dyn FnMut(Progress)) -> Result<CheckReport, BadRequest> {
        let mut report = self.damage(progress)?.clone();
        let outcome = self.outcome(progress)?;
        // The damage is reported even without plans. If a read failed for them, the outcome has a
        // finding that says so.
        let plans = self.assessment(progress)?.plans.as_deref().unwrap_or(&[]);
        report
            .findings
            .splice(0..0, self.opened.findings.iter().cloned());
        for reason in reasons_for_advice(&outcome, plans) {
            // A higher severity sorts first, so this finds one that is at least as severe.
            let covers_reason =
                |known: &Finding| known.id == reason.id && known.severity <= reason.severity;
            if !report.findings.iter().any(covers_reason) {
                report.findings.push(reason);
            }
        }
        if report.problem_count() == 0 {
            report
                .findings
                .extend(consequence_of_startup(&outcome, plans));
        }
        for plan in plans {
            history::append_new_findings(&mut report.findings, &plan.history);
        }
        report.findings.sort_by_key(|finding| finding.severity);
        text::fill_finding_sentences(&mut report.findings);
        Ok(CheckReport {
            losses: outcome.losses,
            advice: outcome.advice,
            problems: Some(advice::problems(&report.findings, &report.broker)),
            ..report
        })
    }
}

/// Returns the findings that limit the advice, break a claim, stop the startup or call for a step
/// before it, and a warning for each premise that could change the advice.
fn reasons_for_advice(outcome: &Outcome, plans: &[Plan]) -> Vec<Finding> {
    let affects_advice = |finding: &&Finding| {
        let limits_advice = finding.limits && finding.severity != Severity::Info;
        limits_advice || finding.blocks_startup()
    };
    let mut reasons: Vec<Finding> = outcome
        .findings
        .iter()
        .filter(affects_advice)
        .cloned()
        .collect();
    let unrepaired = plans.iter().filter(|plan| plan.is_unrepaired());
    reasons.extend(unrepaired.clone().flat_map(Plan::contradictions).cloned());
    let best_and_unrepaired = plans.first().into_iter().chain(unrepaired);
    for plan in best_and_unrepaired {
        let Some(prerequisite) = &plan.prerequisite else {
            continue;
        };
        let mut finding = prerequisite.finding.clone();
        if !plan.is_unrepaired() {
            finding.mark_count_as_after_repair();
        }
        // A precaution, such as one against retention, is no fault of the store.
        if prerequisite.action == AdvisedAction::Start {
            finding.severity = Severity::Info;
        }
        reasons.push(finding);
    }
    let Basis {
        role,
        version,
        files,
        ..
    } = Basis::of(outcome, Some(plans));
    if files.is_decisive && reasons.iter().all(|reason| !reason.is_serious()) {
        reasons.push(Finding::new(
            ids::DEPENDS_ON_FILES,
            Severity::Warning,
            None,
            facts! {},
        ));
    }
    let version_id = match version.facts.contains_key("other") {
        true => ids::DEPENDS_ON_VERSION,
        false => ids::VERSIONS_UNTRIED,
    };
    for (id, premise) in [(ids::DEPENDS_ON_ROLE, role), (version_id, version)] {
        if premise.is_decisive {
            reasons.push(Finding::new(id, Severity::Warning, None, premise.facts));
        }
    }
    reasons
}

/// Says why the store should not be started as it is, for a store in which no file fails a check.
/// The finding is an error at the first loss or at the last step of a failed startup, or a general
/// warning if that location is unknown.
fn consequence_of_startup(outcome: &Outcome, plans: &[Plan]) -> Option<Finding> {
    // `Unknown` needs no finding here. Either a finding already says what limits the advice, or an
    // earlier version of storescope saved the plans.
    if let AdvisedAction::Start | AdvisedAction::Unknown = Verdict::new(outcome, Some(plans)).action
    {
        return None;
    }
    let (id, location) = if outcome.end.gets_ready() {
        let mut losses = plans.iter().flat_map(|plan| &plan.first_losses);
        let first_loss = losses.find_map(|loss| loss.place.as_ref());
        (ids::STARTUP_LOSES, first_loss)
    } else {
        let steps = &outcome.trace.steps;
        let last_step = steps.iter().rev().find_map(|step| step.place.as_ref());
        (ids::STARTUP_STOPS, last_step)
    };
    let Some(location) = location else {
        return Some(Finding::new(
            ids::STARTUP_HARMS,
            Severity::Warning,
            None,
            facts! {},
        ));
    };
    let facts = facts! { path = &location.file };
    Some(Finding::new(id, Severity::Error, Some(location.clone()), facts).decisive())
}
