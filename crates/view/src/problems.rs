//! Sorts every finding under its problem, and says what has been checked.

use super::diagram::{DiagramInput, damage};
use super::summary::{Diagnosed, Summary, Warning};
use std::collections::BTreeSet;
pub use storescope_advice::check::ProblemClass;
use storescope_bytes::decode::num::pos_of;
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::claim::{ClaimState, ClaimSubject};
use storescope_model::result::plan::Plan;
use storescope_model::{Fact, Finding, Outcome, Severity, ids};

/// Returns the text key of the heading for a class of problems.
pub fn heading_key(class: ProblemClass) -> &'static str {
    match class {
        ProblemClass::AffectsStartup => keys::PROBLEMS_AFFECTS_STARTUP,
        ProblemClass::Other => keys::PROBLEMS_OTHER,
        ProblemClass::Corrected => keys::PROBLEMS_CORRECTED,
        ProblemClass::History => keys::PROBLEMS_HISTORY,
        ProblemClass::Note => keys::PROBLEMS_NOTES,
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

/// Everything that is known to be wrong with a store. Each finding appears once.
#[derive(Clone, Debug, PartialEq)]
pub struct FindingsByProblem {
    /// The findings of each of [`Summary::causes`].
    pub of_causes: Vec<Vec<SimilarFindings>>,
    /// What calls for no step, the most serious first.
    pub others: Vec<ListedProblem>,
}

impl FindingsByProblem {
    /// Sorts the findings of the startup, and the `checked` ones of a full check, under the causes
    /// of the `summary` that words `diagnosed`.
    pub fn of(
        diagnosed: Diagnosed<'_>,
        summary: Option<&Summary>,
        checked: &[Finding],
        input: &DiagramInput<'_>,
    ) -> Self {
        let Diagnosed {
            diagnosis,
            outcome,
            plans,
        } = diagnosed;
        let language = input.language;
        let causes = summary.map_or(&[][..], |summary| &summary.causes);
        let warnings = summary.map_or(&[][..], |summary| &summary.warnings);
        let findings = checked
            .iter()
            .chain(&outcome.findings)
            .chain(warnings.iter().map(|warning| &warning.finding));
        let history = plans.iter().flat_map(|plan| &plan.history);
        let findings: Vec<_> = findings.chain(history).cloned().collect();
        let problems = diagnosis.problems_with(outcome, plans, &findings);

        let mut seen = BTreeSet::new();
        let mut is_new = |finding: &&Finding| {
            let place = finding
                .place
                .as_ref()
                .map(|place| (place.file.clone(), place.offset));
            seen.insert((language.finding(finding).to_string(), place))
        };
        let members = |index: usize| {
            problems
                .get(index)
                .into_iter()
                .flat_map(|(problem, indexes)| {
                    let own = problem.findings.iter().filter(|finding| !finding.is_item());
                    own.chain(indexes.iter().filter_map(|index| findings.get(*index)))
                })
        };
        let mut of_causes = Vec::new();
        let mut unexplained: BTreeSet<usize> = (0..problems.len()).collect();
        for cause in causes {
            let own = cause
                .problems
                .iter()
                .filter(|index| unexplained.remove(index));
            of_causes.push(by_kind(
                own.copied().flat_map(members).filter(&mut is_new),
                language,
            ));
        }
        let mut others = Vec::new();
        for index in unexplained {
            let kinds = by_kind(members(index).filter(&mut is_new), language);
            let mut kinds = kinds
                .into_iter()
                .map(|kind| titled_as_warning(kind, warnings));
            let cause = kinds.next();
            others.extend(cause.and_then(|cause| problem(cause, kinds.collect(), input)));
        }
        let notes = findings
            .iter()
            .filter(|finding| finding.severity == Severity::Info);
        let notes = by_kind(notes.filter(is_new), language).into_iter();
        others.extend(notes.filter_map(|kind| problem(kind, Vec::new(), input)));
        others.sort_by_key(|problem| problem.class);
        Self { of_causes, others }
    }
}

/// Uses the words of the terminal and the report for a finding that they warn of.
fn titled_as_warning(mut kind: SimilarFindings, warnings: &[Warning]) -> SimilarFindings {
    if let Some(warning) = warnings
        .iter()
        .find(|warning| kind.listed.first() == Some(&warning.finding))
    {
        kind.title = warning.short.clone();
    }
    kind
}

/// Returns the state of each claim that the unrepaired startup has assessed, with its text.
pub fn describe_claims(plans: &[Plan], language: Language) -> Vec<(ClaimState, &'static str)> {
    let unrepaired = Plan::unrepaired(plans);
    let claims = unrepaired.into_iter().flat_map(|plan| &plan.claims);
    claims
        .map(|claim| (claim.state, language.text(claim_key(claim.subject))))
        .collect()
}

fn claim_key(subject: ClaimSubject) -> &'static str {
    match subject {
        ClaimSubject::Partitions => keys::CLAIM_PARTITIONS,
        ClaimSubject::LogFiles => keys::CLAIM_LOG_FILES,
        ClaimSubject::LogEnds => keys::CLAIM_LOG_ENDS,
        ClaimSubject::MetadataLog => keys::CLAIM_METADATA_LOG,
        ClaimSubject::Timer => keys::CLAIM_TIMER,
        ClaimSubject::Topics => keys::CLAIM_TOPICS,
        ClaimSubject::CommittedOffsets => keys::CLAIM_COMMITTED_OFFSETS,
        ClaimSubject::Identity => keys::CLAIM_IDENTITY,
        ClaimSubject::Version => keys::CLAIM_VERSION,
        ClaimSubject::Features => keys::CLAIM_FEATURES,
        ClaimSubject::SecondStartup => keys::CLAIM_SECOND_STARTUP,
        ClaimSubject::BrokerLog => keys::CLAIM_BROKER_LOG,
        ClaimSubject::OtherNodes => keys::CLAIM_OTHER_NODES,
    }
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
pub(crate) fn by_kind<'f>(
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

pub(crate) fn problem(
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
