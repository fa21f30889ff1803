//! The warnings and errors that the advice does not answer, each in one short sentence.

use super::{SummaryContext, Warning};
use std::collections::BTreeSet;
use storescope_advice::is_cause;
use storescope_language::{FindingText, keys};
use storescope_model::Finding;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::problem::{Problem, Remedy};

/// Returns the warnings without duplicate texts. The first warning of each kind comes before all
/// repetitions, and each of the two parts is sorted by severity.
pub(super) fn warnings(context: &SummaryContext<'_>, hazards: &[Finding]) -> Vec<Warning> {
    let problems = context.diagnosis.problems().iter();
    let (causes, others): (Vec<&Problem>, Vec<_>) = problems.partition(|it| is_cause(it));
    let of_causes = causes.iter().flat_map(|problem| &problem.findings);
    let of_causes = of_causes.filter(|it| !it.is_item());
    let explained = BTreeSet::from_iter(of_causes.clone().map(|it| &it.id));
    // The headline already names a file that is absent.
    let files = &context.diagnosis.basis().files;
    let named_path = files.facts.get("path").filter(|_| files.is_decisive);
    let findings = (others.into_iter().flat_map(|problem| &problem.findings))
        .chain(hazards.iter().filter(|it| !explained.contains(&it.id)))
        .filter(|it| it.is_serious() && !it.is_item())
        .filter(|it| named_path.is_none() || it.facts.get("path") != named_path);
    let mut seen_texts =
        BTreeSet::from_iter(of_causes.map(|it| warning_for(context, it).short.to_string()));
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
    // A step can have another count of the same harm, which presumes the repair.
    let remedies = causes.iter().flat_map(|problem| &problem.remedies);
    let repaired = remedies
        .filter_map(Remedy::finding)
        .filter(|it| it.is_after_repair());
    let mut recounted = BTreeSet::from_iter(repaired.map(Finding::harm));
    let ledgers = context
        .diagnosis
        .as_it_is()
        .zip(context.diagnosis.advised());
    if ledgers.is_some_and(|(now, after)| now.redelivered() != after.redelivered()) {
        recounted.insert(Some(Harm::Redelivery));
    }
    for Warning { short, finding, .. } in &mut first_of_kind {
        if finding.affected_messages().is_some()
            && !finding.is_after_repair()
            && recounted.contains(&finding.harm())
        {
            *short = context
                .text(keys::SUMMARY_IF_STARTED)
                .then(std::mem::take(short));
        }
    }
    first_of_kind
}

/// Pairs a finding with its one-sentence form.
pub(super) fn warning_for(context: &SummaryContext<'_>, finding: &Finding) -> Warning {
    let (language, kinds) = (
        context.language,
        [FindingText::Warning, FindingText::Headline],
    );
    let is_counted = context
        .diagnosis
        .as_it_is()
        .is_some_and(|ledger| ledger.redelivered() > 0);
    Warning {
        short: language.noting_repair(finding, language.brief_finding(&kinds, finding)),
        finding: finding.clone(),
        is_detail: finding.is(FindingRole::Workload)
            || finding.harm() == Some(Harm::LostIndex)
            || is_counted
                && finding.harm() == Some(Harm::Redelivery)
                && finding.affected_messages().is_some(),
    }
}
