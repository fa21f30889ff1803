//! The warnings and errors that the rest of a summary does not cover, each in one short sentence.

use super::{SummaryContext, Warning};
use crate::recovery::{Finding, Severity};
use crate::sort::StableSort;
use std::collections::BTreeSet;

/// Returns the warnings without duplicates, most severe first. `explained` holds the IDs of the
/// findings that the cause already covers.
pub(super) fn warnings(
    context: &SummaryContext<'_>,
    hazards: &[Finding],
    explained: &[String],
) -> Vec<Warning> {
    // Include the finding that the plan lists as its prerequisite, which can warn about retention.
    // The outcome itself has no retention finding unless a startup time was given.
    let plan = context.advised_plan().or(context.unrepaired);
    let prerequisite = plan.and_then(|plan| plan.prerequisite.as_ref());
    let findings = context
        .outcome
        .findings
        .iter()
        .chain(context.earlier_truncations())
        .chain(hazards)
        .chain(prerequisite.map(|prerequisite| &prerequisite.finding))
        .filter(|finding| finding.severity < Severity::Info && !explained.contains(&finding.id));
    let mut seen_texts = BTreeSet::new();
    let mut seen_ids = BTreeSet::new();
    let mut ranked = Vec::new();
    for finding in findings {
        let short = context
            .finding_text("warning", finding)
            .or_else(|| context.finding_text("headline", finding))
            .unwrap_or_else(|| context.first_sentence(finding));
        if seen_texts.insert(short.to_string()) {
            let is_repeated = !seen_ids.insert(&finding.id);
            let finding = finding.clone();
            ranked.push(((is_repeated, finding.severity), Warning { short, finding }));
        }
    }
    // The first warning of each kind comes before all repetitions.
    ranked.stable_sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, warning)| warning).collect()
}
