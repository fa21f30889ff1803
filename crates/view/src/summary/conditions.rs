//! The conditions under which the advice holds, and what it does not cover.

use super::headline::is_only_unsimulated;
use super::{SummaryContext, basis, join_sentences};
use crate::results::plans;
use crate::results::verdict::{advice_to_copy_older_files, describe_unchecked_parts};
use storescope_advice::{AdvisedStep, Headline};
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::plan::Plan;
use storescope_model::{Fact, Finding};

/// Returns the conditions and caveats of the advice, with the `price` of the repair among them.
pub(super) fn advice_conditions(
    context: &SummaryContext<'_>,
    price: Option<Sentence>,
) -> Vec<Sentence> {
    let outcome = context.outcome;
    let language = context.language;
    let mut conditions = Vec::new();
    let mut problems = context.diagnosis.problems().iter();
    if problems.all(|it| it.finding_with_role(FindingRole::LacksOlderFiles).is_none()) {
        conditions.push(advice_to_copy_older_files(outcome, language));
    }
    if context.diagnosis.is_limited() && !is_only_unsimulated(context)
        || outcome.is_limited() && context.diagnosis.action() == AdvisedAction::Start
    {
        conditions.push(describe_unchecked_parts(outcome, language));
    }
    if let Some(plan) = context.advised_plan() {
        let steps = context.diagnosis.steps();
        let is_said = |note: &Finding| {
            let mut roles = [FindingRole::NeedsLeader, FindingRole::UnlistedLoss].into_iter();
            roles.any(|role| note.is(role) && steps.iter().any(|step| step.is_for(role)))
        };
        conditions.extend(conditions_except(plan, language, is_said));
        conditions.extend(price);
    }
    conditions.extend(other_repairs(context));
    conditions.extend(basis::disk_caveat(context));
    conditions.extend(basis::doubts(context));
    conditions.extend(empty_store_caveat(context));
    conditions.extend(untested_version_caveat(context));
    conditions.extend(basis::version_caveat(context));
    conditions.extend(basis::unflushed_caveat(context));
    conditions.retain(|condition| !condition.is_empty());
    conditions
}

/// An unmounted volume looks like a new RocketMQ store. Kafka has a finding for that.
fn empty_store_caveat(context: &SummaryContext<'_>) -> Option<Sentence> {
    let outcome = context.outcome;
    let is_clear = matches!(context.diagnosis.headline(), Headline::AllClear(_));
    (is_clear && outcome.ledger.total.bytes == 0 && !outcome.broker.has_partitions())
        .then(|| context.text(keys::SUMMARY_MAYBE_UNMOUNTED))
}

/// Names a repair that could not be verified, and says why lost metadata cannot be rebuilt.
fn other_repairs(context: &SummaryContext<'_>) -> Vec<Sentence> {
    let lists_losses = context
        .diagnosis
        .steps()
        .iter()
        .any(AdvisedStep::lists_losses);
    let saved = Some(context.saved_by_unverified_repair()).filter(|n| *n > 0 && lists_losses);
    let unverified = saved.map(|n| context.count_sentence(keys::FIX_UNVERIFIED_REPAIR, n));
    let notes = Plan::best_local(context.plans)
        .into_iter()
        .flat_map(|plan| &plan.notes);
    let no_rebuild = notes.filter(|note| note.is(FindingRole::RulesOutRebuild));
    let no_rebuild = no_rebuild.map(|note| context.language.finding(note));
    unverified.into_iter().chain(no_rebuild).collect()
}

/// Names the side effects that are worse after the repair than if the store is started as it is.
/// `fillers_key` is the text for the fillers.
pub(super) fn price_of_repair(context: &SummaryContext<'_>, fillers_key: &str) -> Option<Sentence> {
    let advised = context.advised_plan()?;
    let plan = context.applied_plan().unwrap_or(advised);
    let effects = [
        (Harm::EarlyDelivery, keys::EFFECT_DELIVERED_EARLY),
        (Harm::ShiftedOffsets, keys::EFFECT_OFFSETS_SHIFTED),
        (Harm::LostMetadata, keys::EFFECT_METADATA_LOST),
    ];
    let describe = |(harm, key)| {
        let amount = plan.amount_of(harm);
        (amount > context.unrepaired?.amount_of(harm)).then(|| context.count_sentence(key, amount))
    };
    let fillers = |plan: &Plan| plan.expect.effects.map_or(0, |effects| effects.fillers);
    let new_fillers = fillers(plan).saturating_sub(context.unrepaired.map_or(0, fillers));
    let of_fillers = (new_fillers > 0).then(|| context.count_sentence(fillers_key, new_fillers));
    let effects = join_sentences(effects.into_iter().filter_map(describe).chain(of_fillers))?;
    Some(context.text(keys::SUMMARY_AFTER_REPAIR).then(effects))
}

/// Returns the short forms of the conditions that come from the advised plan itself. The plan's own
/// description has their full texts.
pub fn plan_conditions(plan: &Plan, language: Language) -> Vec<Sentence> {
    conditions_except(plan, language, |_| false)
}

fn conditions_except(
    plan: &Plan,
    language: Language,
    is_said: impl Fn(&Finding) -> bool,
) -> Vec<Sentence> {
    // The headline already says what blocks consumers if the store is started as it is.
    let mut conditions = if plan.is_unrepaired() {
        Vec::new()
    } else {
        plans::describe_consumer_problems(plan, language)
    };
    let steps = [
        FindingRole::OffersRebuild,
        FindingRole::RulesOutRebuild,
        FindingRole::PrecedesRebuild,
        FindingRole::FollowsRebuild,
    ];
    let is_step = |note: &Finding| steps.iter().any(|role| note.is(*role));
    let notes = plan.notes.iter();
    let mut notes: Vec<&Finding> = notes
        .filter(|note| !note.has_cure(Cure::ChoosePlan) && !is_step(note) && !is_said(note))
        .collect();
    notes.dedup_by_key(|note| note.id.clone());
    conditions.extend(notes.into_iter().map(|note| {
        let short = language.finding_text(&[FindingText::Condition], note);
        short.unwrap_or_else(|| language.finding(note))
    }));
    conditions
}

/// Names the tested version that was simulated in place of an untested one.
fn untested_version_caveat(context: &SummaryContext<'_>) -> Option<Sentence> {
    let broker = &context.outcome.broker;
    let facts = facts! {
        release = Fact::word(format!("{} {}", broker.family, broker.release)),
        rules = Fact::word(broker.stand_in()?.clone()),
    };
    Some(context.sentence(keys::RELEASE_RULES_OF, &facts))
}
