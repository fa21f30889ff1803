//! The warnings and errors that the rest of a summary does not cover, each in one short sentence.

use super::{SummaryContext, Warning};
use crate::language::{FindingText, keys};
use crate::recovery::Finding;
use crate::recovery::result::plan::Plan;
use std::collections::BTreeSet;

/// Returns the warnings without duplicate texts. The first warning of each kind comes before all
/// repetitions, and each of the two parts is sorted by severity. `explained` holds the IDs of the
/// findings that the cause already covers.
pub(super) fn warnings(
    context: &SummaryContext<'_>,
    hazards: &[Finding],
    explained: &[String],
) -> Vec<Warning> {
    // Include the finding that the plan lists as its prerequisite, which can warn about retention.
    // The outcome itself has no retention finding unless a startup time was given.
    let plan = context
        .verdict
        .advised_plan()
        .or(context.verdict.unrepaired);
    let prerequisite = plan.and_then(|plan| plan.required_finding(context.verdict.unrepaired));
    let findings = context
        .outcome
        .findings
        .iter()
        .chain(context.past())
        .chain(
            context
                .verdict
                .unrepaired
                .into_iter()
                .flat_map(Plan::contradictions),
        )
        .chain(hazards)
        .chain(&prerequisite)
        .filter(|finding| finding.is_serious() && !explained.contains(&finding.id));
    // The headline already names a file that is absent.
    let files = &context.verdict.basis.files;
    let named_path = files.facts.get("path").filter(|_| files.is_decisive);
    let findings =
        findings.filter(|finding| named_path.is_none() || finding.facts.get("path") != named_path);
    let mut seen_texts = BTreeSet::new();
    let warnings = findings
        .map(|finding| warning_for(context, finding))
        .filter(|warning| seen_texts.insert(warning.short.to_string()));
    let mut seen_ids = BTreeSet::new();
    let (mut first_of_kind, mut repetitions): (Vec<_>, Vec<_>) =
        warnings.partition(|warning| seen_ids.insert(warning.finding.id.clone()));
    let severity = |warning: &Warning| warning.finding.severity;
    first_of_kind.sort_by_cached_key(severity);
    repetitions.sort_by_cached_key(severity);
    first_of_kind.extend(repetitions);
    name_plans(&mut first_of_kind, context);
    first_of_kind
}

/// If a warning is about the repaired store, says which plan it and the other counts of the same
/// harm belong to.
fn name_plans(warnings: &mut [Warning], context: &SummaryContext<'_>) {
    let repaired = warnings
        .iter()
        .find(|warning| warning.finding.is_after_repair());
    let Some(harm) = repaired.map(|warning| warning.finding.harm()) else {
        return;
    };
    let is_compared = |finding: &Finding| {
        finding.harm() == harm && (finding.is_after_repair() || finding.counts_messages())
    };
    for warning in warnings.iter_mut().filter(|it| is_compared(&it.finding)) {
        let plan = match warning.finding.is_after_repair() {
            true => keys::SUMMARY_AFTER_REPAIR,
            false => keys::SUMMARY_WITHOUT_REPAIR,
        };
        warning.short = context.text(plan).then(std::mem::take(&mut warning.short));
    }
}

/// Pairs a finding with its one-sentence form.
fn warning_for(context: &SummaryContext<'_>, finding: &Finding) -> Warning {
    let kinds = [FindingText::Warning, FindingText::Headline];
    Warning {
        short: context.language.brief_finding(&kinds, finding),
        finding: finding.clone(),
    }
}
