//! Sorts the findings of a check, and links each to the recovery step that depends on it.

use crate::analysis::losses::contradictions::{self, Contradiction};
use crate::ids;
use crate::rules;
use storescope_model::facts;
use storescope_model::finding::StepReference;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::replay::rule::StepKind;
use storescope_model::replay::trace::{Change, LaneMove, Step};
use storescope_model::{Finding, Location, Outcome, Severity};

/// Returns the findings of the check and of the recovery together, the most severe first. Those
/// about harm that occurs only after startup are left out.
pub(super) fn merge_findings(
    collector: FindingCollector,
    contradictions: &[Contradiction],
    outcome: &Outcome,
) -> Vec<Finding> {
    let mut findings = collector.finish();
    findings.extend(contradictions::findings(contradictions));
    findings.extend(startup_blocking_file_finding(outcome));
    // The findings of the recovery are already linked, so they are appended after this call.
    link_to_recovery_steps(&mut findings, outcome);
    let is_listed = |finding: &Finding| {
        findings
            .iter()
            .any(|listed| listed.id == finding.id && listed.place == finding.place)
    };
    let recovery_findings: Vec<Finding> = outcome
        .findings
        .iter()
        .filter(|finding| !finding.is_later() && !is_listed(finding))
        .cloned()
        .collect();
    findings.extend(recovery_findings);
    findings.sort_by_cached_key(|finding| {
        let location = finding.place.as_ref();
        let file_and_offset = location.map(|location| (location.file.clone(), location.offset));
        (finding.severity, file_and_offset)
    });
    findings
}

/// Marks each finding that affects a recovery step as decisive, and records the first such step.
fn link_to_recovery_steps(findings: &mut [Finding], outcome: &Outcome) {
    for finding in findings {
        if let Some(step) = first_step_affected_by(finding, outcome) {
            finding.depends_on = Some(step);
            finding.decisive = true;
        }
    }
}

/// Reports a queue extension or RocksDB file that stopped the startup. The check does not read
/// these files itself.
fn startup_blocking_file_finding(outcome: &Outcome) -> Option<Finding> {
    let step = outcome.trace.steps.last()?;
    let blocking_rules = [
        &rules::EXTENSION_LENGTH,
        &rules::EXTENSION_OVERRUN,
        &rules::COPY_DAMAGED,
        &rules::ROCKSDB_DAMAGED,
    ];
    let is_blocking = blocking_rules.iter().any(|rule| step.rule == rule.id);
    if !is_blocking {
        return None;
    }
    let place = step.place.clone()?;
    let facts = facts! { path = &place.file };
    Some(Finding::new(
        ids::FILE_STOPS_START,
        Severity::Error,
        Some(place),
        facts,
    ))
}

/// Returns the first recovery step that the problem in `finding` affects. That step either decides
/// on the bytes that the finding points to, or truncates or rebuilds the finding's queue or index
/// file.
fn first_step_affected_by(finding: &Finding, outcome: &Outcome) -> Option<StepReference> {
    let place = finding.place.as_ref()?;
    let lane = outcome
        .map
        .files
        .iter()
        .find(|file| file.path == place.file)
        .map(|file| file.lane);
    let step = outcome.trace.steps.iter().find(|step| {
        step_depends_on_location(step, place)
            || (is_about_entire_queue_or_index(finding)
                && (modifies_queue_or_index(step, lane) || rebuilds_queue(step, finding)))
    })?;
    Some(StepReference {
        step: step.number,
        rule: step.rule.clone(),
    })
}

fn step_depends_on_location(step: &Step, place: &Location) -> bool {
    let Some(at) = step.place.as_ref().filter(|at| at.file == place.file) else {
        return false;
    };
    let decides = match step.kind {
        StepKind::Reject | StepKind::Cut | StepKind::Refuse | StepKind::Hang => true,
        StepKind::Choice => at.length <= 8,
        _ => false,
    };
    let end = |place: &Location| place.offset.saturating_add(place.length.max(1));
    decides && at.offset < end(place) && place.offset < end(at)
}

/// Returns true if the finding is about where a queue or an index file ends, or about a missing
/// queue.
fn is_about_entire_queue_or_index(finding: &Finding) -> bool {
    matches!(
        finding.id.as_str(),
        ids::QUEUE_BEHIND
            | ids::QUEUE_MISSING
            | ids::INDEX_BEHIND
            | ids::UNIT_AHEAD
            | ids::ENTRY_AHEAD
    )
}

/// Returns true if the step rebuilds the queue that the finding is about.
fn rebuilds_queue(step: &Step, finding: &Finding) -> bool {
    let queue = finding.facts.get("queue");
    queue.is_some() && step.facts.get("queue") == queue && step.kind == StepKind::Rebuild
}

fn modifies_queue_or_index(step: &Step, lane: Option<usize>) -> bool {
    step.changes.iter().any(|change| {
        matches!(change, Change::Lane { lane: of, how, .. }
            if Some(*of) == lane && *how != LaneMove::Read)
    })
}
