//! The tables of a summary: the plans side by side, and the numbers for starting the store as it
//! is.

use super::drawback::drawback;
use super::{PlanComparisonRow, SummaryContext};
use crate::results::losses::permanently_lost_other_records;
use crate::results::plans::describe_faster_startup;
use storescope_language::{Sentence, keys};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::plan::Plan;

/// Returns one row for each plan, or none if there is only one plan.
pub(super) fn plan_comparison_rows(context: &SummaryContext<'_>) -> Vec<PlanComparisonRow> {
    if context.plans.len() < 2 {
        return Vec::new();
    }
    let labels = plan_labels(context);
    // Exporting the messages that an earlier startup truncated is more urgent than any plan.
    let advised = context
        .diagnosis
        .advised_plan()
        .filter(|_| context.diagnosis.exportable_messages().is_none());
    let mut rows = Vec::new();
    for (index, (plan, label)) in context.plans.iter().zip(labels).enumerate() {
        // Even if the best plan is to start the store unchanged, the advice may be to restore a
        // file or change a setting first.
        let matches_action =
            !plan.is_unrepaired() || context.diagnosis.action() == AdvisedAction::Start;
        let (lost, redelivered) = if plan.is_served() {
            (plan.expect.user_lost(), plan.expect.delivered_twice)
        } else {
            (None, None)
        };
        rows.push(PlanComparisonRow {
            plan: index,
            label,
            lost,
            redelivered,
            is_advised: advised == Some(index) && matches_action,
            is_unrepaired: plan.is_unrepaired(),
            drawback: drawback(context, plan),
        });
    }
    rows
}

/// Returns the label of each plan. Plans of the same kind are numbered from the second one on.
fn plan_labels(context: &SummaryContext<'_>) -> Vec<Sentence> {
    let mut used_keys = Vec::new();
    let mut labels = Vec::new();
    for plan in context.plans {
        let key = label_key(context, plan);
        used_keys.push(key);
        let ordinal = used_keys.iter().filter(|used| **used == key).count();
        let mut label = context.text(key);
        if ordinal > 1 {
            label = label.then(context.sentence(keys::OPTION_NUMBER, &facts! { n = ordinal }));
        }
        labels.push(label);
    }
    labels
}

/// Returns the text key of the short label that says what kind of plan this is. A plan may be of
/// several kinds, and the first match wins.
fn label_key(context: &SummaryContext<'_>, plan: &Plan) -> &'static str {
    // This matches RocketMQ's remedy `refetch` and Kafka's `refetch-partitions`.
    const REFETCH_ID_PREFIX: &str = "refetch";
    let refetches = plan
        .remedies
        .iter()
        .any(|remedy| remedy.id.starts_with(REFETCH_ID_PREFIX));
    let is_only_faster = || {
        context.plans.first().is_some_and(Plan::is_unrepaired)
            && !plan.is_optional
            && describe_faster_startup(plan, context.plans, context.language).is_some()
    };
    if plan.is_unrepaired() {
        keys::OPTION_AS_IT_IS
    } else if plan.space_release().is_some() {
        keys::OPTION_FREE_SPACE
    } else if plan.needs_a_backup() {
        keys::OPTION_RESTORE
    } else if plan.steps().all(|step| matches!(step, Edit::Set { .. })) {
        keys::OPTION_CONFIGURE
    } else if plan.copies_from_replica() {
        keys::OPTION_FROM_REPLICA
    } else if refetches {
        keys::OPTION_REFETCH
    } else if is_only_faster() {
        keys::OPTION_FASTER
    } else {
        keys::OPTION_REPAIR
    }
}

/// Returns the labelled counts for starting the store as it is, without those that are zero or
/// that the headline or the `options` already give.
pub(super) fn impact_counts(
    context: &SummaryContext<'_>,
    options: &[PlanComparisonRow],
) -> Vec<(Sentence, u64)> {
    let losses = context.losses;
    let effects = context.unrepaired.and_then(|plan| plan.expect.effects);
    let effects = effects.unwrap_or_default();
    let mut counts = Vec::new();
    // The listed losses need a row only if the headline's total also includes unlisted ones.
    if effects.uncounted_losses > 0 {
        counts.push((keys::NUMBER_LISTED, losses.permanently_lost_user_messages()));
    }
    counts.extend([
        (keys::NUMBER_HIDDEN, effects.committed_hidden),
        (keys::NUMBER_UNCOUNTED, effects.uncounted_losses),
    ]);
    // The breakdown of the losses is left out if all lost user messages are fetched again.
    if losses.lost_user_messages() > losses.refetched_user_messages() {
        if let Some(unconsumed) = losses.unconsumed() {
            counts.push((keys::NUMBER_UNCONSUMED, unconsumed));
        }
        counts.push((keys::NUMBER_CONSUMED, losses.consumed));
        if context.diagnosis.saved_messages() == 0 {
            counts.push((keys::NUMBER_INTACT, losses.intact_lost_user_messages()));
        }
    }
    let internal = permanently_lost_other_records(losses);
    counts.extend([
        (keys::NUMBER_REFETCHED, losses.refetched_user_messages()),
        (keys::NUMBER_INTERNAL, internal),
        (
            keys::NUMBER_REDELIVERED,
            if options.is_empty() {
                effects.redelivered
            } else {
                0
            },
        ),
        (keys::NUMBER_TRANSACTIONS, effects.transactions_affected()),
    ]);
    counts
        .into_iter()
        .filter(|(_, count)| *count > 0)
        .map(|(key, count)| (context.text(key), count))
        .collect()
}
