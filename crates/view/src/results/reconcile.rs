//! Relates a view's own figures to those of the summary. Where two figures differ for a reason, the
//! view names both.

use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::facts;
use storescope_model::result::plan::{ExpectedPlanResult, LossTotals, Plan};

pub(crate) fn unrepaired(plans: &[Plan]) -> Option<&ExpectedPlanResult> {
    Some(&Plan::unrepaired(plans)?.expect)
}

/// Returns the number of messages that the summary counts as lost although no row of the losses
/// stands for them, if there are any.
pub(crate) fn unlisted_losses(plans: &[Plan]) -> Option<u64> {
    Some(LossTotals::of_plans(None, plans).unlisted).filter(|count| *count > 0)
}

/// Says that the summary counts more lost messages than the list of losses can show.
pub fn describe_unlisted_losses(plans: &[Plan], language: Language) -> Option<Sentence> {
    let facts = facts! { n = unlisted_losses(plans)?, total = unrepaired(plans)?.user_lost()? };
    Some(language.sentence(keys::RECONCILE_UNLISTED, &facts))
}

/// Names the lost and the redelivered messages that the summary counts, but that the committed
/// offsets of the groups do not show.
pub fn describe_consumer_totals(
    offsets: &ConsumerOffsets,
    plans: &[Plan],
    language: Language,
) -> Sentence {
    let Some(expect) = unrepaired(plans) else {
        return Sentence::default();
    };
    let mut parts = Vec::new();
    if let Some(lost) = expect.user_lost().filter(|lost| *lost > 0) {
        parts.push(language.sentence(keys::RECONCILE_LOST, &facts! { n = lost }));
        let unconsumed = expect.losses.and_then(|losses| losses.unconsumed());
        parts.extend(
            unconsumed.map(|n| language.sentence(keys::RECONCILE_UNCONSUMED, &facts! { n = n })),
        );
    }
    let total = expect.delivered_twice;
    let by_group = offsets.delivered_twice();
    if let Some(total) = total.filter(|total| *total > by_group) {
        let facts = facts! { total = total, n = total.saturating_sub(by_group) };
        parts.push(language.sentence(keys::RECONCILE_REDELIVERED, &facts));
    }
    parts.into_iter().fold(Sentence::default(), Sentence::then)
}
