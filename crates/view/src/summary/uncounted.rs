//! Words the harms that no count of lost messages includes, such as a missing partition.

use super::SummaryContext;
use std::collections::{BTreeMap, BTreeSet};
use storescope_advice::Problem;
use storescope_advice::is_cause;
use storescope_language::FindingText;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;

/// Returns the text `kind` for each such harm that `problems` do as it is.
pub(super) fn of_problems<'p>(
    context: &SummaryContext<'_>,
    kind: FindingText,
    problems: impl IntoIterator<Item = &'p Problem>,
) -> Vec<(Harm, String)> {
    let mut ids = BTreeSet::new();
    // The records of a missing segment are counted, unless its log is compacted.
    let findings = problems.into_iter().flat_map(|problem| {
        let findings = problem.findings.iter();
        findings.filter(|it| !(problem.is_log_fault() && it.is(FindingRole::MissingLogFile)))
    });
    findings
        .filter(|finding| !finding.is_after_repair() && ids.insert(&finding.id))
        .filter_map(|it| Some((it.harm()?, context.finding_text(kind, it)?.to_string())))
        .collect()
}

/// Like [`of_problems`], for all causes.
pub(super) fn of_causes(context: &SummaryContext<'_>, kind: FindingText) -> Vec<(Harm, String)> {
    let problems = context.diagnosis.problems().iter();
    of_problems(context, kind, problems.filter(|it| is_cause(it)))
}

/// Removes those `harms` that have no count, and for which the findings have their `own` words.
pub(super) fn remove_worded(harms: &mut BTreeMap<Harm, Option<u64>>, own: &[(Harm, String)]) {
    harms.retain(|harm, amount| amount.is_some() || own.iter().all(|(other, _)| other != harm));
}
