//! The tables of a summary: the plans side by side, and the numbers for starting the store as it
//! is.

use super::drawback::drawback;
use super::{PlanComparisonRow, SummaryContext};
use crate::facts;
use crate::language::{Sentence, keys};
use crate::recovery::edit::Edit;
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::plan::Plan;
use crate::view_model::results::plans::describe_faster_startup;

/// Returns one row for each plan, or none if there is only one plan.
pub(super) fn plan_comparison_rows(context: &SummaryContext<'_>) -> Vec<PlanComparisonRow> {
    if context.plans.len() < 2 {
        return Vec::new();
    }
    let mut label_keys = Vec::new();
    let mut rows = Vec::new();
    for (index, plan) in context.plans.iter().enumerate() {
        let key = label_key(context, plan);
        label_keys.push(key);
        // Plans of the same kind are numbered from the second one on.
        let ordinal = label_keys.iter().filter(|other| **other == key).count();
        let mut label = context.text(key);
        if ordinal > 1 {
            label = label.then(context.sentence(keys::OPTION_NUMBER, &facts! { n = ordinal }));
        }
        // The first plan is the best one. If it is to start the store unchanged, mark it as advised
        // only if the advice really is to start. The advice may instead be to restore a file or
        // change a setting first.
        let matches_action = !plan.is_unrepaired() || context.action == AdvisedAction::Start;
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
            is_advised: index == 0 && context.advised_plan().is_some() && matches_action,
            drawback: drawback(context, plan),
        });
    }
    rows
}

/// Returns the text key of the short label that says what kind of plan this is.
fn label_key(context: &SummaryContext<'_>, plan: &Plan) -> &'static str {
    let refetches = plan
        .remedies
        .iter()
        .any(|remedy| remedy.id.starts_with("refetch"));
    let is_only_faster = || {
        context.plans.first().is_some_and(Plan::is_unrepaired)
            && describe_faster_startup(plan, context.plans, context.language).is_some()
    };
    if plan.is_unrepaired() {
        keys::OPTION_AS_IT_IS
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

/// Returns the labelled counts for starting the store as it is, without those that are zero.
pub(super) fn impact_counts(context: &SummaryContext<'_>) -> Vec<(Sentence, u64)> {
    let losses = context.losses;
    let effects = context.unrepaired.and_then(|plan| plan.expect.effects);
    let effects = effects.unwrap_or_default();
    let loses_user_messages = losses.lost_user_messages() > losses.refetched_user_messages();
    // The breakdown of the losses is left out if all lost user messages are fetched again.
    let (unconsumed, consumed, intact) = if loses_user_messages {
        (
            losses.unconsumed().unwrap_or(0),
            losses.consumed,
            losses.intact_lost_user_messages(),
        )
    } else {
        (0, 0, 0)
    };
    // The listed losses need a row only if the headline's total also includes unlisted ones.
    let listed = match effects.unlisted_losses() {
        0 => 0,
        _ => losses.permanently_lost_user_messages(),
    };
    let internal = losses
        .lost()
        .saturating_sub(losses.lost_user_messages())
        .saturating_sub(losses.refetched_other);
    let counts = [
        (keys::NUMBER_LISTED, listed),
        (keys::NUMBER_HIDDEN, effects.committed_hidden),
        (keys::NUMBER_UNCOUNTED, effects.uncounted_losses),
        (keys::NUMBER_UNCONSUMED, unconsumed),
        (keys::NUMBER_CONSUMED, consumed),
        (keys::NUMBER_INTACT, intact),
        (keys::NUMBER_REFETCHED, losses.refetched_user_messages()),
        (keys::NUMBER_INTERNAL, internal),
        (keys::NUMBER_REDELIVERED, effects.redelivered),
        (keys::NUMBER_TRANSACTIONS, effects.transactions_affected()),
    ];
    let positive = counts.into_iter().filter(|(_, count)| *count > 0);
    positive
        .map(|(key, count)| (context.text(key), count))
        .collect()
}
