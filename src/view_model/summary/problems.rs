//! Lists the problems that the advice answers, each with its cost. Problems of one kind share an
//! entry.

use super::SummaryContext;
use super::cause::{describe_cause, describe_consequences, mentions, subject_of};
use super::cost_labels::{CostLabels, cost_labels};
use super::sites::site_of;
use crate::decode::num::long_of;
use crate::facts;
use crate::language::{Sentence, keys, numbers};
use crate::model::Facts;
use crate::model::harm::Harm;
use crate::model::result::problem::{CauseKind, Cost, Problem, total_costs};
use crate::view_model::diagram::pin::Pin;
use crate::view_model::results::losses::topic_label;
use std::cmp::Reverse;
use std::collections::BTreeSet;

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
    /// The indexes of its problems among those of the [`crate::Diagnosis`].
    pub problems: Vec<usize>,
    pub costs: CostLabels,
}

/// Returns the entries, the most serious first.
pub(super) fn listed_causes(context: &SummaryContext<'_>) -> Vec<ListedCause> {
    let causes = context.diagnosis.problems().iter().enumerate();
    let mut entries: Vec<Vec<(usize, &Problem)>> = Vec::new();
    for (index, problem) in causes.filter(|(_, problem)| problem.is_cause()) {
        let is_alike = |entry: &&mut Vec<(usize, &Problem)>| {
            entry
                .first()
                .is_some_and(|(_, first)| match problem.is_log_fault() {
                    true => first.is_log_fault(),
                    false => !first.is_log_fault() && kinds_in(first) == kinds_in(problem),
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
    let describe = |entry: Vec<_>| {
        let (indexes, problems): (_, Vec<_>) = entry.into_iter().unzip();
        let brief = describe_causes(context, &problems);
        ListedCause {
            sentence: with_effects(context, brief.clone(), &problems),
            brief,
            problems: indexes,
            costs: cost_labels(context, &problems),
        }
    };
    entries.into_iter().map(describe).collect()
}

/// Returns the pin of each entry.
pub(super) fn pins(context: &SummaryContext<'_>, causes: &[ListedCause]) -> Vec<Pin> {
    /// Finding a site takes a pass over the files.
    const MAX_SITES: usize = 24;
    let pin = |(number, cause): (usize, &ListedCause)| {
        let indexes = cause.problems.iter().take(MAX_SITES);
        let problems = indexes.filter_map(|index| context.diagnosis.problems().get(*index));
        Pin {
            number,
            tone: cause.costs.tone,
            sites: problems.map(|it| site_of(context, it)).collect(),
        }
    };
    (1..).zip(causes).map(pin).collect()
}

/// Returns the kind of the cause, and those of the findings.
fn kinds_in(problem: &Problem) -> BTreeSet<&str> {
    let of_findings = problem.findings.iter().map(|finding| finding.id.as_str());
    of_findings.chain([problem.id()]).collect()
}

/// Says what is wrong, what that costs, and what follows from the first of `problems`.
pub(super) fn describe_problems(context: &SummaryContext<'_>, problems: &[&Problem]) -> Sentence {
    with_effects(context, describe_causes(context, problems), problems)
}

fn with_effects(context: &SummaryContext<'_>, cause: Sentence, problems: &[&Problem]) -> Sentence {
    let consequences = problems
        .first()
        .map(|first| describe_consequences(context, first));
    with_cost(context, cause, problems)
        .then(cost_without_leader(context, problems))
        .then(consequences.unwrap_or_default())
}

/// Counts the messages that are safe only if this node fetches them again. A repair that truncates
/// the log adds to them.
fn cost_without_leader(context: &SummaryContext<'_>, problems: &[&Problem]) -> Sentence {
    let costs = total_costs(problems).into_iter().flatten();
    match costs.map(|cost| cost.of(Harm::Refetch)).max() {
        Some(n @ 1..) => context.count_sentence(keys::COST_WITHOUT_LEADER, n),
        _ => Sentence::default(),
    }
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
        let facts = facts! { n = problems.len(), names = context.list_names(names) };
        return context.sentence(keys::CAUSE_MORE_FAULTS, &facts);
    }
    let cause = describe_cause(context, first);
    let others = context.same_applies_to(&cause, names.skip(1));
    cause.then(others)
}

/// Appends how many messages `problems` lose as it is, and after the advised repair.
fn with_cost(context: &SummaryContext<'_>, cause: Sentence, problems: &[&Problem]) -> Sentence {
    let [as_it_is, repaired] = total_costs(problems);
    let is_repaired = context
        .advised_plan()
        .is_some_and(|plan| !plan.is_unrepaired() && !plan.is_optional);
    let repaired = repaired.filter(|_| is_repaired);
    let cause = cause.then(describe_altered(
        context,
        as_it_is.as_ref(),
        repaired.as_ref(),
    ));
    let lost = |cost: &Cost| cost.of(Harm::LostMessages);
    let rest = repaired.as_ref().map(lost);
    let (key, cost) = match (as_it_is.filter(|cost| lost(cost) > 0), repaired) {
        (Some(cost), None) => (keys::COST_LOST, cost),
        (Some(cost), _) if rest == Some(lost(&cost)) => (keys::COST_EITHER_WAY, cost),
        (Some(cost), _) if rest == Some(0) => (keys::COST_ALL_SAVED, cost),
        (Some(cost), _) => (keys::COST_SOME_SAVED, cost),
        (None, Some(cost)) if lost(&cost) > 0 => (keys::COST_AFTER_REPAIR, cost),
        (None, _) => return cause,
    };
    let mut facts = context.amount(lost(&cost), cost.is_lower_bound);
    facts.extend(losing_names(context, &cost, &cause));
    facts.extend(facts! { rest = rest.unwrap_or(0) });
    let amount = context.sentence(keys::COST_AMOUNT, &facts).to_string();
    facts.extend(facts! { amount = amount });
    cause.then(context.sentence(key, &facts))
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
/// if the cause names the only one.
fn losing_names(context: &SummaryContext<'_>, cost: &Cost, cause: &Sentence) -> Facts {
    let language = context.language;
    let mut losing = Vec::from_iter(cost.topics.iter().chain(&cost.queues));
    losing.sort_by_key(|(_, lost)| Reverse(**lost));
    let names = match losing.as_slice() {
        [(only, _)] if mentions(cause, only) => return Facts::new(),
        [(only, _)] => topic_label(only, language).to_string(),
        _ => {
            let named = losing.iter().take(MAX_NAMES).map(|(name, lost)| {
                format!(
                    "{} ({})",
                    topic_label(name, language),
                    numbers::grouped(long_of(**lost))
                )
            });
            context.join_names(named.collect(), losing.len().saturating_sub(MAX_NAMES))
        }
    };
    facts! { names = names }
}
