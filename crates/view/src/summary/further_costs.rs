//! Words the costs that neither the headline nor the causes state.

use super::headline::repeats_in_headline;
use super::{SummaryContext, join_sentences};
use storescope_advice::{Headline, Ledger, WaitReason};
use storescope_language::{Sentence, keys};
use storescope_model::facts;
use storescope_model::harm::Harm;

pub(super) fn describe(context: &SummaryContext<'_>) -> Option<Sentence> {
    let diagnosis = context.diagnosis;
    let unconsumed = context.losses.unconsumed();
    let unconsumed = unconsumed
        .filter(|n| {
            *n > 0 && context.lost_user_message_count() > 0 && diagnosis.saved_messages() == 0
        })
        .map(|n| context.count_sentence(keys::RECONCILE_UNCONSUMED, n));
    let redelivered = redeliveries(
        context,
        is_reason_to_wait(context, Harm::Redelivery) || repeats_in_headline(context) > 0,
    );
    join_sentences(
        [unconsumed, next_crash(context), redelivered]
            .into_iter()
            .flatten(),
    )
}

fn is_reason_to_wait(context: &SummaryContext<'_>, harm: Harm) -> bool {
    let Headline::Wait { reason, .. } = context.diagnosis.headline() else {
        return false;
    };
    matches!(reason, WaitReason::Harm(named, _) if *named == harm)
}

pub(super) fn next_crash(context: &SummaryContext<'_>) -> Option<Sentence> {
    let lost = context.diagnosis.as_it_is()?.total.of(Harm::LostByCrash);
    if lost == 0 || is_reason_to_wait(context, Harm::LostByCrash) {
        return None;
    }
    let is_at_damage = context.diagnosis.problems().iter().any(|problem| {
        let mut cost = problem.as_it_is.iter();
        problem.cause.kind.is_damage() && cost.any(|it| it.of(Harm::LostByCrash) > 0)
    });
    let why = is_at_damage.then(|| context.text(keys::COST_NEXT_CRASH_WHY));
    Some((context.count_sentence(keys::COST_NEXT_CRASH, lost)).then(why.unwrap_or_default()))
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
    let Some(rest) = after.filter(|n| *n != now) else {
        return Some(context.sentence(keys::COST_REDELIVERED, &facts));
    };
    facts.extend((rest > 0).then(|| ("rest".into(), rest.into())));
    facts.extend(context.amount(now, rest > 0 && diagnosis.has_uncounted_redeliveries()));
    Some(context.sentence(keys::COST_REDELIVERED_CHANGED, &facts))
}
