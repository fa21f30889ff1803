//! The separate list of problems that released pages show for a full check.

use crate::advice::Diagnosis;
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::model::result::check_report::CheckReport;
use crate::model::result::plan::Plan;
use crate::model::{Finding, Severity};
use crate::view_model::diagram::DiagramInput;
use crate::view_model::problems::{
    FindingsByProblem, ListedProblem, ProblemClass, by_kind, problem,
};
use crate::view_model::summary::{Summary, with_diagnosis};

/// Lists the same findings as `storescope check`. `plans` are empty until they have been assessed.
pub fn list_problems(
    report: &CheckReport,
    plans: &[Plan],
    input: &DiagramInput<'_>,
) -> Vec<ListedProblem> {
    let mut findings = report.findings.clone();
    let diagnosis = Diagnosis::new(input.outcome, Some(plans));
    if !plans.is_empty() {
        diagnosis.add_reasons_to(input.outcome, plans, &mut findings);
    }
    let mut problems = Vec::new();
    for (_, indexes) in diagnosis.problems_with(input.outcome, plans, &findings) {
        let members = indexes.iter().filter_map(|index| findings.get(*index));
        let mut kinds = by_kind(members, input.language).into_iter();
        let cause = kinds.next();
        problems.extend(cause.and_then(|cause| problem(cause, kinds.collect(), input)));
    }
    let notes = findings.iter().filter(|it| it.severity == Severity::Info);
    let notes = by_kind(notes, input.language).into_iter();
    problems.extend(notes.filter_map(|kind| problem(kind, Vec::new(), input)));
    problems.sort_by_key(|problem| problem.class);
    problems
}

/// Says how many problems there are, and how many of them affect the startup.
pub fn headline<'p>(
    problems: impl Iterator<Item = &'p ListedProblem> + Clone,
    language: Language,
) -> Sentence {
    let serious = problems.filter(|problem| problem.class.is_serious());
    let at_startup = (serious.clone()).filter(|it| it.class == ProblemClass::AffectsStartup);
    let (n, startup) = (serious.count(), at_startup.count());
    let key = match (n, startup) {
        (0, _) => keys::PROBLEMS_NONE,
        (_, 0) => keys::PROBLEMS_COUNT,
        _ if n == startup => keys::PROBLEMS_COUNT_ALL_AT_STARTUP,
        _ => keys::PROBLEMS_COUNT_AT_STARTUP,
    };
    language.sentence(key, &facts! { n = n, startup = startup })
}

#[doc(hidden)]
impl FindingsByProblem {
    pub fn new(
        summary: Option<&Summary>,
        plans: Option<&[Plan]>,
        checked: &[Finding],
        input: &DiagramInput<'_>,
    ) -> Self {
        with_diagnosis(input.outcome, plans, |diagnosed| {
            Self::of(diagnosed, summary, checked, input)
        })
    }
}
