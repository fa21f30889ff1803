//! Words the costs that neither the headline nor the causes state.

use super::headline::repeats_in_headline;
use super::{SummaryContext, join_sentences};
use crate::advice::{Headline, Ledger, WaitReason};
use crate::facts;
use crate::language::{Sentence, keys};
use crate::model::harm::Harm;

pub(super) fn describe(context: &SummaryContext<'_>) -> Option<Sentence> {
    let diagnosis = context.diagnosis;
    let is_in_headline = |harm| matches!(diagnosis.headline(), Headline::Wait { reason: WaitReason::Harm(named, _), .. } if *named == harm);
    let next_crash = diagnosis
        .as_it_is()
        .map(|ledger| ledger.total.of(Harm::LostByCrash))
        .filter(|n| *n > 0 && !is_in_headline(Harm::LostByCrash))
        .map(|n| context.count_sentence(keys::COST_NEXT_CRASH, n));
    let unconsumed = context.losses.unconsumed();
    let unconsumed = unconsumed
        .filter(|n| {
            *n > 0 && context.lost_user_message_count() > 0 && diagnosis.saved_messages() == 0
        })
        .map(|n| context.count_sentence(keys::RECONCILE_UNCONSUMED, n));
    let redelivered = redeliveries(
        context,
        is_in_headline(Harm::Redelivery) || repeats_in_headline(context) > 0,
    );
    join_sentences([unconsumed, next_crash, redelivered].into_iter().flatten())
}

pub(super) fn redeliveries(context: &SummaryContext<'_>, is_in_headline: bool) -> Option<Sentence> {
    let diagnosis = context.diagnosis;
    let now = diagnosis.as_it_is().map_or(0, Ledger::redelivered);
    let after = (diagnosis.advised().map(Ledger::redelivered))
        .or_else(|| Some(context.applied_plan()?.amount_of(Harm::Redelivery)));
    if now == 0 || is_in_headline {
        let after = after.filter(|n| *n > 0 && *n != now)?;
        return Some(context.count_sentence(keys::COST_REDELIVERED_AFTER_STEPS, after));
    }
    let mut facts = facts! { n = now };
    if diagnosis.has_uncounted_redeliveries() {
        facts.extend(facts! { least = now });
    }
    if let Some(rest) = after.filter(|n| *n != now) {
        facts.extend(facts! { rest = rest });
    }
    Some(context.sentence(keys::COST_REDELIVERED, &facts))
}
