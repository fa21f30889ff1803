//! The first line of a summary, which gives the advised action and its consequence, and the colour
//! of that line.

use super::SummaryContext;
use crate::advice::AdviceReason;
use crate::advice::{AllClear, Objection};
use crate::facts;
use crate::language::{FindingText, Sentence, keys};
use crate::recovery::harm::Harm;
use crate::recovery::ids::node_roles;
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::claim::ClaimSubject;
use crate::recovery::result::outcome::EndKind;
use crate::recovery::result::plan::Plan;
use crate::view_model::Tone;
use crate::view_model::results::plans;

/// Returns the colour and the first line of a summary.
pub(super) fn headline(context: &SummaryContext<'_>) -> (Tone, Sentence) {
    let end = &context.outcome.end;
    match context.verdict.reason {
        AdviceReason::NoResult => (Tone::Warn, context.text(keys::SUMMARY_NO_RESULT)),
        AdviceReason::Precondition(finding) => {
            let own = context.finding_text(FindingText::WaitHeadline, finding);
            (
                Tone::Lost,
                own.unwrap_or_else(|| context.text(keys::SUMMARY_WAIT_VERSION)),
            )
        }
        AdviceReason::Limited | AdviceReason::NotAssessed => {
            let key = match (end.kind, context.lost_user_message_count()) {
                (EndKind::Refused | EndKind::Hangs, _) => keys::SUMMARY_UNKNOWN_FAILS,
                (_, 1..) => keys::SUMMARY_UNKNOWN_LOSES,
                _ => keys::SUMMARY_UNKNOWN,
            };
            (
                Tone::Warn,
                context.count_sentence(key, context.lost_user_message_count()),
            )
        }
        AdviceReason::Follow(plan) if context.verdict.action == AdvisedAction::Start => {
            can_start_headline(context, plan)
        }
        AdviceReason::DoesNotStart | AdviceReason::Follow(_) => {
            (Tone::Lost, do_not_start_headline(context))
        }
    }
}

/// Returns the headline for a broker that may be started: the all-clear, or the objection to it.
fn can_start_headline(context: &SummaryContext<'_>, plan: &Plan) -> (Tone, Sentence) {
    if let Some(headline) = other_nodes_headline(context, plan) {
        return (Tone::Warn, headline);
    }
    // The plan of an edited store does not count the messages that the edit has destroyed.
    let lost = context.lost_user_message_count();
    let proof = match lost {
        0 => context.verdict.all_clear(plan),
        _ => Err(Objection::Harm(Harm::LostMessages, lost)),
    };
    let headline = match proof {
        Ok(proof) => return all_clear_headline(context, proof),
        Err(Objection::Precaution) => {
            return (Tone::Trusted, context.text(keys::SUMMARY_START_PRECAUTION));
        }
        Err(Objection::Harm(harm, amount)) => match harm {
            Harm::LostMessages => lost_messages_headline(context, keys::SUMMARY_START_LOSES),
            Harm::AbortedDelivered => context.count_sentence(keys::SUMMARY_START_ABORTED, amount),
            Harm::Refetch => context.count_sentence(keys::SUMMARY_START_REFETCHES, amount),
            Harm::LostInternal => context.count_sentence(keys::SUMMARY_START_INTERNAL, amount),
            _ => context.text(keys::SUMMARY_START_STUCK),
        },
        Err(Objection::TornBytes(bytes)) => {
            context.sentence(keys::SUMMARY_START_TORN, &facts! { bytes = bytes })
        }
        Err(Objection::AbsentFiles(premise)) => {
            context.sentence(&format!("summary.start.{}", premise.id), &premise.facts)
        }
        Err(Objection::Unsimulated) => context.text(keys::SUMMARY_START_UNSIMULATED),
        Err(Objection::Condition) => context.text(keys::SUMMARY_START_CONDITION),
        Err(Objection::BrokenClaim(finding)) => context
            .finding_text(FindingText::StartHeadline, finding)
            .unwrap_or_else(|| context.text(keys::SUMMARY_START_CONTRADICTION)),
    };
    (Tone::Warn, headline)
}

fn all_clear_headline(context: &SummaryContext<'_>, _proof: AllClear) -> (Tone, Sentence) {
    (Tone::Verified, context.text(keys::SUMMARY_START))
}

/// Returns the headline if the order in which the nodes start decides what is lost.
fn other_nodes_headline(context: &SummaryContext<'_>, plan: &Plan) -> Option<Sentence> {
    let role = &context.verdict.basis.role;
    if role.is_decisive && role.id == node_roles::BEHIND {
        return Some(context.sentence(keys::SUMMARY_START_BEHIND, &role.facts));
    }
    let mut claims = plan.claims.iter();
    let claim = claims.find(|claim| claim.subject == ClaimSubject::OtherNodes)?;
    let headline = context.finding_text(FindingText::StartHeadline, claim.finding.as_ref()?)?;
    Some(match context.lost_user_message_count() {
        0 => headline,
        _ => headline.then(context.text(keys::SUMMARY_ON_NO_NODE)),
    })
}

/// Returns the headline that advises against starting the broker. It names the worst consequence of
/// starting the store unchanged.
fn do_not_start_headline(context: &SummaryContext<'_>) -> Sentence {
    match context.outcome.end.kind {
        EndKind::Refused
            if context.losses.intact_lost_user_messages() > 0 && !context.outcome.end.beside =>
        {
            return context.count_sentence(
                keys::SUMMARY_WAIT_FAILS_AFTER_TRUNCATING,
                context.losses.intact_lost_user_messages(),
            );
        }
        EndKind::Refused => return context.text(keys::SUMMARY_WAIT_FAILS),
        EndKind::Hangs => return context.text(keys::SUMMARY_WAIT_HANGS),
        EndKind::Started | EndKind::Unreadable => {}
    }
    let prerequisite = context
        .verdict
        .unrepaired
        .and_then(|plan| plan.prerequisite.as_ref());
    prerequisite
        .filter(|first| first.action == context.verdict.action || first.finding.predicts_hang())
        .and_then(|first| context.finding_text(FindingText::WaitHeadline, &first.finding))
        .or_else(|| {
            let finding = context
                .verdict
                .leading_finding()
                .filter(|_| context.lost_user_message_count() == 0)?;
            context.finding_text(FindingText::WaitHeadline, finding)
        })
        .or_else(|| worst_harm_headline(context))
        .unwrap_or_else(|| headline_without_count(context))
}

/// Names the worst harm that the advice avoids, or else the worst harm of the startup.
fn worst_harm_headline(context: &SummaryContext<'_>) -> Option<Sentence> {
    let unrepaired = context.verdict.unrepaired?;
    let amount_of = |harm| match harm {
        Harm::LostMessages => context.lost_user_message_count(),
        // Retention is a reason to wait only if the advice is to change a setting.
        Harm::Retention if context.verdict.action != AdvisedAction::Configure => 0,
        _ => unrepaired.amount_of(harm),
    };
    let is_avoided = |harm: Harm| match harm {
        Harm::LostMessages => {
            context.verdict.action == AdvisedAction::Restore
                || plans::messages_saved(context.plans).is_some()
        }
        Harm::Retention => true,
        _ => context.verdict.avoids(harm),
    };
    let headline_for = |harm| {
        let key = match harm {
            Harm::LostMessages => {
                return Some(lost_messages_headline(context, lost_messages_key(context)));
            }
            Harm::AbortedDelivered => keys::SUMMARY_WAIT_ABORTED,
            Harm::BlockedConsumers | Harm::StuckTransactions => keys::SUMMARY_WAIT_STUCK,
            Harm::LostMetadata => keys::SUMMARY_WAIT_METADATA,
            Harm::EarlyDelivery => keys::SUMMARY_WAIT_EARLY,
            Harm::ShiftedOffsets => keys::SUMMARY_WAIT_SHIFTS,
            Harm::LostByCrash => keys::SUMMARY_WAIT_NEXT_CRASH,
            Harm::LostInternal => keys::SUMMARY_WAIT_INTERNAL,
            Harm::Retention => keys::SUMMARY_WAIT_RETENTION,
            _ => return None,
        };
        Some(context.count_sentence(key, amount_of(harm)))
    };
    let harms = Harm::ALL.into_iter().filter(|harm| amount_of(*harm) > 0);
    let avoided = harms.clone().filter(|harm| is_avoided(*harm));
    avoided.chain(harms).find_map(headline_for)
}

fn headline_without_count(context: &SummaryContext<'_>) -> Sentence {
    let copies_from_replica = context
        .verdict
        .advised_plan()
        .is_some_and(Plan::copies_from_replica);
    let avoided = |harm| {
        let amount = context.verdict.unrepaired?.amount_of(harm);
        context.verdict.avoids(harm).then_some(amount)
    };
    match context.verdict.action {
        AdvisedAction::Restore => context.text(keys::SUMMARY_WAIT_RESTORE),
        AdvisedAction::Configure => context.text(keys::SUMMARY_WAIT_CONFIGURE),
        _ if copies_from_replica => context.text(keys::SUMMARY_WAIT_FROM_REPLICA),
        _ if let Some(n) = avoided(Harm::Redelivery) => {
            context.count_sentence(keys::SUMMARY_WAIT_REDELIVERS, n)
        }
        _ if let Some(n) = avoided(Harm::LostIndex) => {
            context.count_sentence(keys::SUMMARY_WAIT_INDEX, n)
        }
        _ => context.text(keys::SUMMARY_WAIT_SIDE_EFFECTS),
    }
}

/// Returns the text `key` with the number of lost messages, which can be a lower bound.
fn lost_messages_headline(context: &SummaryContext<'_>, key: &str) -> Sentence {
    let effects = context
        .verdict
        .unrepaired
        .and_then(|plan| plan.expect.effects);
    let is_lower_bound = effects.is_some_and(|effects| effects.uncounted_losses > 0);
    let key = format!("{key}{}", if is_lower_bound { ".at-least" } else { "" });
    context.count_sentence(&key, context.lost_user_message_count())
}

/// Returns the key of the headline that says whether the lost messages are already missing, mostly
/// truncated by recovery, or lost in another way.
fn lost_messages_key(context: &SummaryContext<'_>) -> &'static str {
    let losses = context.losses;
    let effects = context
        .verdict
        .unrepaired
        .and_then(|plan| plan.expect.effects);
    if losses.readable == 0 && effects.is_none_or(|effects| effects.committed_hidden == 0) {
        keys::SUMMARY_WAIT_MISSING
    } else if losses.cut > losses.lost() / 2 {
        keys::SUMMARY_WAIT_DISCARDS
    } else {
        keys::SUMMARY_WAIT_LOSES
    }
}
