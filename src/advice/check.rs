//! Completes the findings of a check with those on which the advice rests.

use super::Verdict;
use crate::facts;
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::basis::Basis;
use crate::recovery::result::plan::Plan;
use crate::recovery::{Finding, Outcome, Severity, history, ids};

/// Adds the reasons for the advice and the broker's history to `findings`, and sorts them by
/// severity. If the advice is to repair, configure or restore, there is then a warning or an error.
pub(crate) fn add_reasons_for_advice(
    findings: &mut Vec<Finding>,
    outcome: &Outcome,
    plans: &[Plan],
) {
    for reason in reasons_for_advice(outcome, plans) {
        // A higher severity sorts first, so this finds one that is at least as severe.
        let covers_reason =
            |known: &Finding| known.id == reason.id && known.severity <= reason.severity;
        if !findings.iter().any(covers_reason) {
            findings.push(reason);
        }
    }
    if findings.iter().all(|it| it.severity == Severity::Info) {
        findings.extend(consequence_of_startup(outcome, plans));
    }
    for plan in plans {
        history::append_new_findings(findings, &plan.history);
    }
    findings.sort_by_key(|finding| finding.severity);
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
    let unrepaired = plans.iter().find(|plan| plan.is_unrepaired());
    reasons.extend(
        unrepaired
            .into_iter()
            .flat_map(Plan::contradictions)
            .cloned(),
    );
    for plan in plans.first().into_iter().chain(unrepaired) {
        let required = plan
            .prerequisite
            .as_ref()
            .zip(plan.required_finding(unrepaired));
        let Some((prerequisite, mut finding)) = required else {
            continue;
        };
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
