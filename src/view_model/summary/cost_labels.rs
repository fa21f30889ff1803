//! Says in a few words what problems cost as it is, and after the steps.

use super::SummaryContext;
use crate::facts;
use crate::language::keys;
use crate::model::effect::{Effect, When};
use crate::model::harm::Harm;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::outcome::EndKind;
use crate::model::result::problem::{CauseKind, Cost, Origin, Problem, Remedy, total_costs};
use crate::model::{Finding, history};
use crate::view_model::Tone;
use std::collections::{BTreeMap, BTreeSet};

/// A cell names this many harms, the most serious first.
const MAX_HARMS: usize = 2;

/// The two costs of some problems, as the cells of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CostLabels {
    /// One line for each harm.
    pub as_it_is: Vec<String>,
    pub after_steps: Vec<String>,
    /// `Lost` if starting as it is loses messages or stops a service, and otherwise `Warn`.
    pub tone: Tone,
}

/// Each harm, with its amount if that is known.
type Harms = BTreeMap<Harm, Option<u64>>;

pub(super) fn cost_labels(context: &SummaryContext<'_>, problems: &[&Problem]) -> CostLabels {
    let [now, after] = total_costs(problems);
    let remedies = || problems.iter().flat_map(|problem| &problem.remedies);
    let text = |key| vec![context.text(key).to_string()];
    if remedies().any(|it| *it == Remedy::Export) {
        return CostLabels {
            as_it_is: text(keys::HARM_OVERWRITTEN),
            after_steps: text(keys::HARM_EXPORTED),
            tone: Tone::Lost,
        };
    }
    if is_past_loss(problems, now.as_ref()) {
        return CostLabels {
            as_it_is: text(keys::HARM_PAST),
            after_steps: text(keys::HARM_PAST),
            tone: Tone::Lost,
        };
    }
    let harms_now = harms_as_it_is(context, problems, now.as_ref());
    let as_it_is = match &now {
        _ if !harms_now.is_empty() => describe(context, &harms_now, now.as_ref()),
        Some(cost) if cost.torn_bytes > 0 => {
            vec![(context.language).plain(keys::HARM_TORN, &facts! { bytes = cost.torn_bytes })]
        }
        Some(_) if problems.iter().all(|it| it.origin != Origin::Input) => text(keys::HARM_NONE),
        _ => text(keys::HARM_UNKNOWN),
    };
    // The simulation leaves out the steps that are done by hand.
    let by_hand = remedies()
        .filter_map(Remedy::finding)
        .filter_map(Finding::harm);
    let by_hand = BTreeSet::from_iter(by_hand);
    let mut harms_after = counted(after.as_ref());
    let is_final = |harm: &Harm| matches!(harm, Harm::LostMessages | Harm::Redelivery);
    harms_after.retain(|harm, _| is_final(harm) || !by_hand.contains(harm));
    let after_steps = match &after {
        _ if context.verdict.action == AdvisedAction::Unknown => text(keys::HARM_UNKNOWN),
        None if context.verdict.action == AdvisedAction::Restore => text(keys::HARM_RESTORED),
        None => text(keys::HARM_UNKNOWN),
        _ if !harms_after.is_empty() => describe(context, &harms_after, after.as_ref()),
        _ if harms_now.is_empty() || remedies().next().is_none() => match now {
            Some(_) => as_it_is.clone(),
            None => text(keys::HARM_NONE),
        },
        _ if remedies().any(|it| matches!(it, Remedy::Repair { .. } | Remedy::Settings { .. })) => {
            text(keys::HARM_AVOIDED)
        }
        _ => text(keys::HARM_BY_HAND),
    };
    let worst = harms_now.keys().chain(harms_after.keys()).min();
    CostLabels {
        as_it_is,
        after_steps,
        tone: match worst {
            Some(harm) if *harm <= Harm::LostMetadata => Tone::Lost,
            _ => Tone::Warn,
        },
    }
}

/// Returns true if all of the harm was done by an earlier startup, and no step undoes it.
fn is_past_loss(problems: &[&Problem], cost: Option<&Cost>) -> bool {
    let is_truncation = |problem: &&Problem| {
        let findings = problem.findings.iter();
        history::main_earlier_truncation_finding(findings).is_some()
            && !(problem.remedies.iter()).any(|it| matches!(it, Remedy::Repair { .. }))
    };
    counted(cost).is_empty() && problems.iter().all(is_truncation)
}

/// Returns the costs of the problems that call for no step, such as the redeliveries of any crash.
pub(super) fn other_costs(context: &SummaryContext<'_>) -> Option<CostLabels> {
    let others = Vec::from_iter(
        context
            .verdict
            .problems()
            .iter()
            .filter(|it| !it.is_cause()),
    );
    let costs = total_costs(&others).map(|total| {
        let harms = counted(total.as_ref());
        (!harms.is_empty())
            .then(|| describe(context, &harms, total.as_ref()))
            .ok_or(total.map_or(keys::HARM_UNKNOWN, |_| keys::HARM_NONE))
    });
    costs.iter().find(|it| it.is_ok())?;
    let [as_it_is, after_steps] =
        costs.map(|it| it.unwrap_or_else(|key| vec![context.text(key).to_string()]));
    Some(CostLabels {
        as_it_is,
        after_steps,
        tone: Tone::Plain,
    })
}

fn counted(cost: Option<&Cost>) -> Harms {
    let harms = cost.iter().flat_map(|cost| &cost.harms);
    let mut harms = Harms::from_iter(harms.map(|(harm, amount)| (*harm, Some(*amount))));
    // The broker's own records are worth a line only if no message of the user is affected.
    if harms.contains_key(&Harm::LostMessages) || harms.contains_key(&Harm::Refetch) {
        harms.retain(|harm, _| !matches!(harm, Harm::LostInternal | Harm::RefetchInternal));
    }
    harms
}

fn harms_as_it_is(
    context: &SummaryContext<'_>,
    problems: &[&Problem],
    cost: Option<&Cost>,
) -> Harms {
    if problems
        .iter()
        .any(|it| it.cause.kind == CauseKind::Failure)
    {
        return match context.outcome.end.kind {
            EndKind::Hangs => [(Harm::Hang, None)].into(),
            EndKind::Unreadable => Harms::new(),
            _ => [(Harm::FailedStartup, None)].into(),
        };
    }
    let mut harms = counted(cost);
    let findings = problems.iter().flat_map(|problem| &problem.findings);
    let stated = findings.filter(|it| it.is_serious() && !it.is_after_repair());
    // The simulation has counted what the startup itself loses.
    let is_counted = |it: &Effect| {
        cost.is_some() && (it.when, it.harm) == (When::NextStartup, Harm::LostMessages)
    };
    let effects = stated.filter_map(Finding::effect);
    let worst = effects.filter(|it| !is_counted(it)).map(|it| it.harm).min();
    let are_counts_minor = harms.keys().all(|harm| *harm >= Harm::LostInternal);
    let adds_to_counts = |harm: &Harm| are_counts_minor || *harm <= Harm::Hang;
    if let Some(harm) = worst
        .filter(|harm| *harm != Harm::Nothing)
        .filter(adds_to_counts)
    {
        harms.entry(harm).or_insert(None);
    }
    harms
}

fn describe(context: &SummaryContext<'_>, harms: &Harms, cost: Option<&Cost>) -> Vec<String> {
    let describe_one = |(harm, amount): (&Harm, &Option<u64>)| {
        let is_lower_bound =
            *harm == Harm::LostMessages && cost.is_some_and(|it| it.is_lower_bound);
        let facts = amount.map(|n| context.amount(n, is_lower_bound));
        let key = match (harm, amount) {
            (Harm::LostMessages | Harm::LostRecords, None) => keys::HARM_MAY_LOSE,
            _ => text_key(*harm),
        };
        context
            .sentence(key, &facts.unwrap_or_default())
            .to_string()
    };
    harms.iter().take(MAX_HARMS).map(describe_one).collect()
}

fn text_key(harm: Harm) -> &'static str {
    match harm {
        Harm::FailedStartup => keys::HARM_FAILS,
        Harm::Hang => keys::HARM_HANGS,
        Harm::Unserved => keys::HARM_UNSERVED,
        Harm::LostMessages | Harm::LostRecords => keys::HARM_LOST,
        Harm::FailedWrites => keys::HARM_FAILED_WRITES,
        Harm::AbortedDelivered => keys::HARM_ABORTED,
        Harm::IncompleteRepair => keys::HARM_INCOMPLETE,
        Harm::BlockedConsumers | Harm::StuckTransactions => keys::HARM_STUCK,
        Harm::LostMetadata => keys::HARM_METADATA,
        Harm::ShiftedInternalOffsets | Harm::ShiftedOffsets => keys::HARM_SHIFTED,
        Harm::ChangedTransactions => keys::HARM_TRANSACTIONS,
        Harm::EarlyDelivery => keys::HARM_EARLY,
        Harm::LostByCrash => keys::HARM_NEXT_CRASH,
        Harm::Refetch | Harm::RefetchInternal => keys::HARM_REFETCHED,
        Harm::LostInternal => keys::HARM_INTERNAL,
        Harm::Redelivery => keys::HARM_REDELIVERED,
        Harm::LostIndex => keys::HARM_INDEX,
        Harm::Retention => keys::HARM_RETENTION,
        Harm::Nothing => keys::HARM_NONE,
    }
}
