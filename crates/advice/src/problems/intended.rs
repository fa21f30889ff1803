//! Recognises the findings that only describe what a repair has done on purpose.

use storescope_bytes::store::StorePath;
use storescope_model::edit::Edit;
use storescope_model::effect::Cure;
use storescope_model::finding::FindingRole;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::CauseKind;
use storescope_model::{Finding, Outcome};

/// Returns true if `finding` only asks the operator to look into a file that `edits` have changed,
/// or into queue entries that they make the startup add.
pub(super) fn is_intended<'e>(finding: &Finding, edits: impl Iterator<Item = &'e Edit>) -> bool {
    let Some(place) = (finding.place.as_ref()).filter(|it| !it.file.as_str().is_empty()) else {
        return false;
    };
    let mut edited = edits.filter_map(Edit::path);
    let explains = |path: &StorePath| {
        finding.is(FindingRole::AddsOldEntries)
            || place.file == *path
            || place.file.below(path).is_some()
            || path.below(&place.file).is_some()
    };
    // Retention can delete the very records that the repair has saved.
    finding.has_cure(Cure::Precaution) && !finding.is_about_expiry() && edited.any(explains)
}

/// Removes from the analysis of a repaired store the problems that only describe its `edits`.
pub fn omit_intended_effects(edits: &[Edit], outcome: &mut Outcome, plans: &mut [Plan]) {
    let is_fault = |finding: &Finding| !is_intended(finding, edits.iter());
    outcome.findings.retain(is_fault);
    for problems in plans.iter_mut().filter_map(|plan| plan.problems.as_mut()) {
        problems
            .retain(|it| it.cause.kind != CauseKind::Finding || it.findings.iter().any(is_fault));
    }
}
