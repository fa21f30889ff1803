//! Lists the problems that the advice answers, each with its cost. Problems of one kind share an
//! entry.

use super::cause::{describe_cause, describe_consequences, own_finding};
use super::cost_labels::{CostLabels, cost_labels, uncertain_costs};
use super::names::{list_names, mentions, same_applies_to, subject_of};
use super::sites::{is_retention, site_of};
use super::{SummaryContext, join_sentences};
use crate::common::name_list::join_names;
use crate::diagram::pin::{LeastLoss, Pin};
use crate::results::losses::topic_label;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use storescope_advice::Consequence;
use storescope_advice::is_cause;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::replay::lane::is_internal_topic;
use storescope_model::result::problem::{CauseKind, Cost, Problem, Remedy, total_costs};
use storescope_model::{Facts, Scope};

/// This many faults of the logs have an entry of their own. The others share one.
const MAX_FAULTS: usize = 4;
/// A cost names this many of the topics or queues that lose the most.
const MAX_NAMES: usize = 3;

/// One entry in the list of causes.
#[derive(Clone, Debug, PartialEq)]
pub struct ListedCause {
    /// What is wrong and where, what that costs, and what follows from it.
    pub sentence: Sentence,
    /// Only what is wrong, and where.
    pub brief: Sentence,
    /// The indexes of its problems among those of the [`storescope_advice::Diagnosis`].
    pub problems: Vec<usize>,
    pub costs: CostLabels,
    /// True if it is what expires only because time has passed.
    pub is_downtime: bool,
}

impl ListedCause {
    /// Returns the first sentence, and how many more problems the entry has if it lists them.
    pub fn short(&self, language: Language) -> Sentence {
        let (first, rest) = self.brief.clone().split_first_sentence();
        match self.problems.len().saturating_sub(1) {
            n @ 1.. if !rest.is_empty() && !self.is_downtime => {
                first.then(language.sentence(keys::CAUSE_MORE_ALIKE, &facts! { n = n }))
            }
            _ => first,
        }
    }
}

/// Some problems with their indexes.
type Entry<'p> = Vec<(usize, &'p Problem)>;

/// Returns the entries, the most serious first, and then one for the downtime.
pub(super) fn listed_causes(context: &SummaryContext<'_>) -> Vec<ListedCause> {
    let problems = context.diagnosis.problems().iter().enumerate();
    let causes = problems.filter(|(_, problem)| is_cause(problem));
    let (downtime, faults): (Entry<'_>, _) = causes.partition(|(_, it)| it.is_downtime());
    let uncertain = context.uncertain_message_count();
    // The absent files are the one cause of the messages that are in no queue.
    let (explained, faults): (Entry<'_>, _) = faults.into_iter().partition(|(_, problem)| {
        uncertain.is_some() && problem.cause.kind == CauseKind::Unreachable
    });
    let mut costs = BTreeSet::new();
    let describe = |(number, entry): (usize, Entry<'_>)| {
        let (indexes, problems): (_, Vec<_>) = entry.into_iter().unzip();
        let brief = describe_causes(context, &problems);
        let mut cost = describe_cost(context, &brief, &problems, None);
        // An equal cost of another cause is no repetition, so it gets that cause's number.
        if !costs.insert(cost.to_string()) {
            cost = describe_cost(context, &brief, &problems, Some(number));
        }
        ListedCause {
            sentence: with_effects(context, brief.clone().then(cost), &problems),
            brief,
            problems: indexes,
            costs: cost_labels(context, &problems),
            is_downtime: false,
        }
    };
    let mut listed: Vec<_> = (1..).zip(entries(faults)).map(describe).collect();
    if let Some(count) = uncertain
        && let Some(limit) = listed.iter_mut().find(|it| lacks_files(context, it))
    {
        (limit.problems).extend(explained.iter().map(|(index, _)| index));
        limit.costs = uncertain_costs(context, count);
    }
    listed.extend(describe_downtime(context, downtime));
    listed
}

fn lacks_files(context: &SummaryContext<'_>, cause: &ListedCause) -> bool {
    let indexes = cause.problems.iter();
    let problems = indexes.filter_map(|index| context.diagnosis.problems().get(*index));
    let mut findings = problems.flat_map(|problem| &problem.findings);
    findings.any(|finding| finding.has_cure(Cure::ProvideFiles))
}

/// Returns the numbers of the `causes` that have one of the `problems`.
pub(super) fn numbers_of(causes: &[ListedCause], problems: &[usize]) -> Vec<usize> {
    let is_own = |cause: &ListedCause| cause.problems.iter().any(|it| problems.contains(it));
    let own = (1..).zip(causes).filter(|(_, cause)| is_own(cause));
    own.map(|(number, _)| number).collect()
}

/// Puts problems of one kind into one entry.
fn entries(problems: Entry<'_>) -> Vec<Entry<'_>> {
    let mut entries: Vec<Entry<'_>> = Vec::new();
    for (index, problem) in problems {
        let is_alike = |entry: &&mut Entry<'_>| {
            entry.first().is_some_and(|(_, first)| {
                first.is_log_fault() == problem.is_log_fault()
                    && (problem.is_log_fault() || kinds_in(first) == kinds_in(problem))
                    || is_symptom_of(problem, first)
            })
        };
        let separate = if problem.is_log_fault() {
            MAX_FAULTS
        } else {
            0
        };
        match entries.iter_mut().filter(is_alike).nth(separate) {
            Some(entry) => entry.push((index, problem)),
            None => entries.push(vec![(index, problem)]),
        }
    }
    entries
}

/// Returns true if the startup fails at the file that `obstacle` explains.
fn is_symptom_of(failure: &Problem, obstacle: &Problem) -> bool {
    let file = |problem: &Problem| problem.places.first().map(|place| place.file.clone());
    failure.cause.kind == CauseKind::Failure
        && obstacle.remedies.iter().any(Remedy::precedes_plans)
        && file(failure).is_some_and(|own| Some(own) == file(obstacle))
}

/// Says what expires. The loss of unread messages says more than that of the files that hold them.
fn describe_downtime(context: &SummaryContext<'_>, problems: Entry<'_>) -> Option<ListedCause> {
    let (indexes, all): (Vec<_>, Vec<_>) = problems.iter().copied().unzip();
    let is_unread = |it: &Problem| it.finding_with_role(FindingRole::UnreadExpires).is_some();
    let has_unread = all.iter().any(|problem| is_unread(problem));
    let named = problems
        .into_iter()
        .filter(|(_, it)| !has_unread || is_unread(it));
    let kinds = entries(named.collect()).into_iter().map(|entry| {
        let problems: Vec<_> = entry.into_iter().map(|(_, problem)| problem).collect();
        describe_causes(context, &problems)
    });
    let sentence = join_sentences(kinds)?;
    Some(ListedCause {
        brief: sentence.clone(),
        sentence,
        problems: indexes,
        costs: cost_labels(context, &all),
        is_downtime: true,
    })
}

/// Returns the pin of each entry.
pub(super) fn pins(context: &SummaryContext<'_>, causes: &[ListedCause]) -> Vec<Pin> {
    /// Finding a site takes a pass over the files.
    const MAX_SITES: usize = 24;
    let pin = |(number, cause): (usize, &ListedCause)| {
        let indexes = cause.problems.iter().take(MAX_SITES);
        let problems = indexes.filter_map(|index| context.diagnosis.problems().get(*index));
        let own: Vec<_> = problems.clone().collect();
        let [_, after] = context.diagnosis.consequences(&own);
        let other_step = match after {
            Consequence::AvoidedByHand => Some(keys::HARM_UNTIL_STEP),
            Consequence::DependsOnRestore => Some(keys::HARM_UNTIL_RESTORED),
            _ => None,
        };
        let mut remedies = problems.clone().flat_map(|it| &it.remedies);
        let is_repaired = other_step.is_none() && remedies.any(Remedy::applies_plan);
        let harm = cause.costs.as_it_is.first().cloned();
        let lasting = |harm: String| match other_step {
            Some(key) => context.language.plain(key, &facts! { harm = harm }),
            None => harm,
        };
        Pin {
            number,
            tone: cause.costs.tone,
            harm_after_repair: harm.clone().filter(|_| !is_repaired).map(lasting),
            harm,
            expires: problems.clone().any(is_retention),
            lacks_segments: problems.clone().all(|problem| {
                !problem.is_log_fault()
                    && (problem.finding_with_role(FindingRole::MissingLogFile)).is_some()
            }),
            is_repaired,
            least_losses: (problems.clone().filter_map(|it| least_loss(context, it))).collect(),
            sites: problems.map(|it| site_of(context, it)).collect(),
        }
    };
    (1..).zip(causes).map(pin).collect()
}

fn least_loss(context: &SummaryContext<'_>, problem: &Problem) -> Option<LeastLoss> {
    let log = problem
        .log(context.outcome)
        .filter(|_| context.outcome.broker.has_partitions())?;
    let [lost, after_repair] = [&problem.as_it_is, &problem.advised].map(|cost| {
        let cost = cost.as_ref().filter(|cost| cost.is_lower_bound);
        cost.map_or(0, |cost| cost.of(Harm::LostMessages))
    });
    let hidden = problem.hidden_losses;
    let offsets = match problem.scope {
        Scope::LogRange { from, to, .. } if hidden > 0 => Some((from, to)),
        _ => None,
    };
    let lost = lost.max(hidden);
    (lost > 0 || after_repair > 0).then(|| LeastLoss {
        log: log.as_str().to_owned(),
        lost,
        after_repair,
        offsets,
    })
}

/// Returns the kind of the cause, and those of the findings.
fn kinds_in(problem: &Problem) -> BTreeSet<&str> {
    let of_findings = problem.findings.iter().map(|finding| finding.id.as_str());
    of_findings.chain([problem.id()]).collect()
}

/// Says what is wrong, what that costs, and what follows from the first of `problems`.
pub(super) fn describe_problems(context: &SummaryContext<'_>, problems: &[&Problem]) -> Sentence {
    let cause = describe_causes(context, problems);
    let cost = describe_cost(context, &cause, problems, None);
    with_effects(context, cause.then(cost), problems)
}

fn with_effects(context: &SummaryContext<'_>, text: Sentence, problems: &[&Problem]) -> Sentence {
    let consequences = problems
        .first()
        .map(|first| describe_consequences(context, first));
    text.then(cost_without_leader(context, problems))
        .then(difference_of_counts(context, problems).unwrap_or_default())
        .then(consequences.unwrap_or_default())
}

/// Counts the messages that are safe only if this node fetches them again. A repair that truncates
/// the log adds to them.
fn cost_without_leader(context: &SummaryContext<'_>, problems: &[&Problem]) -> Sentence {
    let costs = total_costs(problems).into_iter().flatten();
    // A forked slave gets no later message, whichever node leads.
    let mut findings = problems.iter().flat_map(|problem| &problem.findings);
    let is_forked = findings.any(|finding| finding.has_cure(Cure::CopyFromMaster));
    match costs.map(|cost| cost.of(Harm::Refetch)).max() {
        Some(n @ 1..) if !is_forked => context.count_sentence(keys::COST_WITHOUT_LEADER, n),
        _ => Sentence::default(),
    }
}

/// Explains the difference if the finding that words the cause has another count than the cost.
fn difference_of_counts(context: &SummaryContext<'_>, problems: &[&Problem]) -> Option<Sentence> {
    let finding = own_finding(context, problems.first()?)?;
    let [as_it_is, _] = total_costs(problems);
    let (named, cost) = finding.affected_messages().zip(as_it_is)?;
    let (lost, shifted) = (cost.lost(), cost.of(Harm::ShiftedOffsets));
    if finding.is(FindingRole::SkipsTimers) && (1..named).contains(&lost) {
        return Some(context.count_sentence(keys::COST_ELSEWHERE, named.saturating_sub(lost)));
    }
    (finding.harm() == Some(Harm::ShiftedOffsets) && named < shifted)
        .then(|| context.count_sentence(keys::COST_SHIFTED_IN_ALL, shifted))
}

/// Describes the cause of the first of `problems`, and names the others.
fn describe_causes(context: &SummaryContext<'_>, problems: &[&Problem]) -> Sentence {
    let Some((first, others)) = problems.split_first() else {
        return Sentence::default();
    };
    let names = problems
        .iter()
        .filter_map(|problem| match problem.cause.kind {
            CauseKind::Finding => subject_of(problem.findings.first()?),
            _ => (problem.cause.facts.get("queue").and_then(|it| it.as_text()))
                .or_else(|| Some(problem.places.first()?.file.as_str())),
        });
    if first.is_log_fault() && !others.is_empty() {
        let facts = facts! { n = problems.len(), names = list_names(names, context.language) };
        return context.sentence(keys::CAUSE_MORE_FAULTS, &facts);
    }
    let cause = describe_cause(context, first);
    let others = same_applies_to(&cause, names.skip(1), context.language);
    if !others.is_empty() {
        return cause.then(others);
    }
    // These findings share a name, so the text lists their other files, or else counts them.
    let findings = problems.iter().flat_map(|problem| &problem.findings);
    let id = own_finding(context, first).map_or(first.id(), |own| &own.id);
    let alike = findings.filter(|it| it.id == id && it.is_serious() && !it.is_item());
    let mut alike = alike.filter(|it| !it.is_after_repair());
    let described = alike.next().map(|it| (&it.facts, &it.place));
    let alike = alike.filter(|it| Some((&it.facts, &it.place)) != described);
    let own_file = first.places.first().map(|place| &place.file);
    let files = alike
        .clone()
        .filter_map(|it| Some(&it.place.as_ref()?.file));
    let files = files
        .filter(|file| Some(*file) != own_file)
        .map(StorePath::as_str);
    let others = same_applies_to(&cause, files, context.language);
    match alike.count() {
        n @ 1.. if others.is_empty() => {
            cause.then(context.sentence(keys::CAUSE_MORE_ALIKE, &facts! { n = n }))
        }
        _ => cause.then(others),
    }
}

/// Says how many messages `problems` lose as it is, and after the advised repair. It refers to the
/// `cause` by its `number`, if it has one.
fn describe_cost(
    context: &SummaryContext<'_>,
    cause: &Sentence,
    problems: &[&Problem],
    number: Option<usize>,
) -> Sentence {
    let [as_it_is, repaired] = total_costs(problems);
    let is_repaired = context
        .advised_plan()
        .is_some_and(|plan| !plan.is_unrepaired() && !plan.is_optional);
    let repaired = repaired.filter(|_| is_repaired);
    let altered = describe_altered(context, as_it_is.as_ref(), repaired.as_ref());
    let lost = |cost: &Cost| cost.of(Harm::LostMessages);
    let rest = repaired.as_ref().map(lost);
    let (key, cost) = match (as_it_is.filter(|cost| lost(cost) > 0), repaired) {
        (Some(cost), None) => (keys::COST_LOST, cost),
        (Some(cost), _) if rest == Some(lost(&cost)) => match context.applied_plan() {
            Some(_) => (keys::COST_EITHER_WAY, cost),
            None => (keys::COST_LOST, cost),
        },
        (Some(cost), _) if rest == Some(0) => (keys::COST_ALL_SAVED, cost),
        (Some(cost), _) => (keys::COST_SOME_SAVED, cost),
        (None, Some(mut cost)) if problems.iter().any(|it| it.hidden_losses > 0) => {
            cost.is_lower_bound = true;
            (keys::COST_EITHER_WAY, cost)
        }
        (None, Some(cost)) if lost(&cost) > 0 => (keys::COST_AFTER_REPAIR, cost),
        (None, _) => return altered,
    };
    let mut facts = context.amount(lost(&cost), cost.is_lower_bound);
    facts.extend(losing_names(context, &cost, cause));
    facts.extend(number.map(|number| ("number".into(), number.into())));
    facts.extend(facts! { rest = rest.unwrap_or(0) });
    let amount = context.sentence(keys::COST_AMOUNT, &facts).to_string();
    facts.extend(facts! { amount = amount });
    altered.then(context.sentence(key, &facts))
}

/// Says how many messages consumers receive altered, and what the repair does about them.
fn describe_altered(
    context: &SummaryContext<'_>,
    as_it_is: Option<&Cost>,
    repaired: Option<&Cost>,
) -> Sentence {
    let [now, after] =
        [as_it_is, repaired].map(|cost| cost.map_or(0, |cost| cost.of(Harm::Altered)));
    let sentence = |key| context.count_sentence(key, now.max(after));
    match repaired {
        _ if now == 0 && after == 0 => Sentence::default(),
        _ if now == 0 => context
            .text(keys::SUMMARY_AFTER_REPAIR)
            .then(sentence(keys::COST_ALTERED)),
        Some(cost) if cost.lost() == 0 => {
            sentence(keys::COST_ALTERED).then(sentence(keys::COST_ALTERED_CORRECTED))
        }
        Some(_) if after == 0 => {
            sentence(keys::COST_ALTERED).then(sentence(keys::COST_ALTERED_DROPPED))
        }
        _ => sentence(keys::COST_ALTERED),
    }
}

/// Returns the value `names`: the topics, queues or partitions that lose the most. It is left out
/// if the cause names the only one, or if that is a topic of the broker.
fn losing_names(context: &SummaryContext<'_>, cost: &Cost, cause: &Sentence) -> Facts {
    let language = context.language;
    let mut losing = Vec::from_iter(cost.topics.iter().chain(&cost.queues));
    losing.sort_by_key(|(_, lost)| Reverse(**lost));
    let names = match losing.as_slice() {
        [(only, _)] if mentions(cause, only) || is_internal_topic(only) => return Facts::new(),
        [(only, _)] => topic_label(only, language).to_string(),
        _ => {
            let named = losing.iter().take(MAX_NAMES).map(|(name, lost)| {
                format!(
                    "{} ({})",
                    topic_label(name, language),
                    numbers::grouped(long_of(**lost))
                )
            });
            let names = join_names(&named.collect::<Vec<_>>(), 0, language);
            // A count of the other names would stand beside a count of messages.
            if losing.len() > MAX_NAMES {
                language.plain(keys::COST_OTHER_NAMES, &facts! { names = names })
            } else {
                names
            }
        }
    };
    facts! { names = names }
}
