//! Words the findings of a check under their problems, for the page's table.

use super::diagram::{DiagramInput, damage};
use crate::advice::Diagnosis;
pub use crate::advice::check::ProblemClass;
use crate::decode::num::pos_of;
use crate::facts;
use crate::language::{FindingText, Language, Sentence, keys};
use crate::model::finding::FindingRole;
use crate::model::result::check_report::CheckReport;
use crate::model::result::plan::Plan;
use crate::model::{Fact, Finding, Outcome, Severity, ids};

impl ProblemClass {
    /// Returns the text key of the heading.
    pub fn heading_key(self) -> &'static str {
        match self {
            Self::AffectsStartup => keys::PROBLEMS_AFFECTS_STARTUP,
            Self::Other => keys::PROBLEMS_OTHER,
            Self::Corrected => keys::PROBLEMS_CORRECTED,
            Self::History => keys::PROBLEMS_HISTORY,
            Self::Note => keys::PROBLEMS_NOTES,
        }
    }
}

/// The findings of one kind that belong to one problem.
#[derive(Clone, Debug, PartialEq)]
pub struct SimilarFindings {
    pub title: Sentence,
    /// The first of these describes them all.
    pub listed: Vec<Finding>,
    /// Their number, including those that the check only counted.
    pub count: u64,
}

/// One cause with the findings that follow from it.
#[derive(Clone, Debug, PartialEq)]
pub struct ListedProblem {
    pub class: ProblemClass,
    /// The cause, and the other findings of its kind.
    pub cause: SimilarFindings,
    /// What it costs or, where that was not counted, the text of the finding.
    pub effect: Sentence,
    pub consequences: Vec<SimilarFindings>,
}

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

/// Says how much the check has read.
pub fn describe_extent(report: &CheckReport, input: &DiagramInput<'_>) -> String {
    let seen = &report.seen;
    let facts = facts! { messages = seen.messages, queued = seen.units, entries = seen.entries };
    input.phrase(keys::PROBLEMS_CHECKED, &facts)
}

/// Returns the step that a finding affects. For a decisive finding that names none, this is the
/// last step in the same file.
pub fn related_step(finding: &Finding, outcome: &Outcome) -> Option<u32> {
    if let Some(dependency) = &finding.depends_on {
        return Some(dependency.step);
    }
    let file = &finding.place.as_ref().filter(|_| finding.decisive)?.file;
    let mut steps = outcome.trace.steps.iter();
    let step = steps.rfind(|step| step.place.as_ref().is_some_and(|it| it.file == *file))?;
    Some(step.number)
}

/// Groups findings by id, in the order of their first appearance.
fn by_kind<'f>(
    findings: impl Iterator<Item = &'f Finding>,
    language: Language,
) -> Vec<SimilarFindings> {
    let mut kinds: Vec<SimilarFindings> = Vec::new();
    let find = |kinds: &[SimilarFindings], id: &str, history: Option<bool>| {
        let is_alike = |it: &Finding| it.id == id && history.is_none_or(|is| is == it.history);
        (kinds.iter()).position(|kind| kind.listed.first().is_some_and(is_alike))
    };
    let (unlisted, listed): (Vec<_>, Vec<_>) = findings.partition(|it| it.id == ids::NOT_LISTED);
    for finding in listed {
        match find(&kinds, &finding.id, Some(finding.history)).and_then(|at| kinds.get_mut(at)) {
            Some(kind) => {
                kind.listed.push(finding.clone());
                kind.count = kind.count.saturating_add(1);
            }
            None => kinds.push(SimilarFindings {
                title: language.brief_finding(
                    &[
                        FindingText::Problem,
                        FindingText::Statement,
                        FindingText::Title,
                    ],
                    finding,
                ),
                listed: vec![finding.clone()],
                count: 1,
            }),
        }
    }
    for rest in unlisted {
        let id = rest.marks.rest_of.as_deref().unwrap_or("");
        let more = rest.facts.get("more").and_then(Fact::as_number);
        if let Some(kind) = find(&kinds, id, None).and_then(|at| kinds.get_mut(at)) {
            kind.count = kind.count.saturating_add(pos_of(more.unwrap_or(0)));
        }
    }
    kinds
}

fn problem(
    mut cause: SimilarFindings,
    consequences: Vec<SimilarFindings>,
    input: &DiagramInput<'_>,
) -> Option<ListedProblem> {
    let finding = cause.listed.first()?;
    let class = ProblemClass::of(&cause.listed, input.outcome);
    let mut effect = input.language.finding(finding);
    let place = (finding.place.as_ref()).filter(|_| finding.is(FindingRole::LogDamage));
    if let Some(range) = place.and_then(|place| damage::in_bytes(input, place)) {
        cause.title = Sentence::plain(&damage::name(input, range));
        if range.destroyed > 0 {
            let key = match range.is_lower_bound {
                true => keys::PROBLEMS_DESTROYED_AT_LEAST,
                false => keys::PROBLEMS_DESTROYED,
            };
            let destroyed = input.phrase(key, &facts! { n = range.destroyed });
            effect = Sentence::plain(&destroyed).then(effect);
        }
    }
    Some(ListedProblem {
        class,
        cause,
        effect,
        consequences,
    })
}
