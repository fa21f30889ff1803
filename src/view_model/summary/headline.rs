//! Words the first line of a summary, and gives it a colour.

use super::SummaryContext;
use crate::advice::{AllClear, Headline, Objection, WaitReason};
use crate::facts;
use crate::language::{FindingText, Sentence, keys};
use crate::model::effect::Cure;
use crate::model::harm::Harm;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::losses::LossCount;
use crate::model::result::outcome::EndKind;
use crate::model::result::problem::{CauseKind, Problem};
use crate::view_model::Tone;

/// Returns the colour and the first line of a summary.
pub(super) fn headline(context: &SummaryContext<'_>) -> (Tone, Sentence) {
    let lost = context.lost_user_message_count();
    let text_of = |kind, finding, otherwise| {
        (context.finding_text(kind, finding)).unwrap_or_else(|| context.text(otherwise))
    };
    match context.verdict.headline() {
        Headline::NoResult => (Tone::Warn, context.text(keys::SUMMARY_NO_RESULT)),
        Headline::Precondition(finding) => (
            Tone::Lost,
            text_of(
                FindingText::WaitHeadline,
                finding,
                keys::SUMMARY_WAIT_VERSION,
            ),
        ),
        Headline::NoAdvice => {
            let key = match (context.outcome.end.kind, lost) {
                (EndKind::Refused | EndKind::Hangs, _) => keys::SUMMARY_UNKNOWN_FAILS,
                (_, 1..) => keys::SUMMARY_UNKNOWN_LOSES,
                _ => keys::SUMMARY_UNKNOWN,
            };
            // An absent file that decides has a headline of its own, which states the condition.
            let own = context
                .verdict
                .limits()
                .filter(|limit| limit.has_cure(Cure::ProvideFiles))
                .find_map(|limit| context.finding_text(FindingText::WaitHeadline, limit));
            (
                Tone::Warn,
                own.unwrap_or_else(|| context.count_sentence(key, lost)),
            )
        }
        // The messages that an earlier startup left after the end of a commit log are those that
        // the next one truncates again, so they get one figure.
        Headline::CopyNow(_)
            if !context.outcome.broker.has_partitions()
                && is_mostly_truncated(context.losses)
                && lost > 0 =>
        {
            (
                Tone::Lost,
                context.count_sentence(keys::SUMMARY_COPY_NOW, lost),
            )
        }
        Headline::CopyNow(intact) => {
            // The other views count the losses of the next startup.
            let next = Some(context.losses.lost_user_messages()).filter(|n| *n > 0 && *n != intact);
            let next = next.map(|n| context.count_sentence(keys::SUMMARY_COPY_NOW_NEXT, n));
            let headline = context.count_sentence(keys::SUMMARY_COPY_NOW, intact);
            (Tone::Lost, headline.then(next.unwrap_or_default()))
        }
        Headline::StartAfterTruncation => (
            Tone::Warn,
            context.text(keys::SUMMARY_START_TRUNCATED_EARLIER),
        ),
        Headline::CheckOtherNodes(role) => (
            Tone::Warn,
            context.sentence(keys::SUMMARY_START_BEHIND, &role.facts),
        ),
        Headline::StartInOrder(finding) => {
            let order = text_of(
                FindingText::StartHeadline,
                finding,
                keys::SUMMARY_START_CONTRADICTION,
            );
            let on_no_node = (lost > 0).then(|| context.text(keys::SUMMARY_ON_NO_NODE));
            (Tone::Warn, order.then(on_no_node.unwrap_or_default()))
        }
        // This count includes the messages that the user's edit of the store has destroyed.
        Headline::AllClear(_) | Headline::Start(_) if lost > 0 => {
            (Tone::Warn, with_losses(context, keys::SUMMARY_START_LOSES))
        }
        Headline::AllClear(proof) => all_clear_headline(context, proof),
        Headline::Start(objection @ Objection::Precaution) => {
            (Tone::Trusted, start_headline(context, &objection))
        }
        Headline::Start(objection) => (Tone::Warn, start_headline(context, &objection)),
        Headline::Wait { findings, reason } => {
            let mut findings = findings.into_iter();
            let own = findings.find_map(|it| context.finding_text(FindingText::WaitHeadline, it));
            let headline = own.unwrap_or_else(|| wait_headline(context, reason));
            (Tone::Lost, headline.then(describe_saving(context)))
        }
    }
}

fn all_clear_headline(context: &SummaryContext<'_>, _proof: AllClear) -> (Tone, Sentence) {
    (Tone::Verified, context.text(keys::SUMMARY_START))
}

fn start_headline(context: &SummaryContext<'_>, objection: &Objection<'_>) -> Sentence {
    match *objection {
        Objection::Harm(harm, amount) => match harm {
            Harm::LostMessages => with_losses(context, keys::SUMMARY_START_LOSES),
            Harm::AbortedDelivered => context.count_sentence(keys::SUMMARY_START_ABORTED, amount),
            Harm::Refetch => context.count_sentence(keys::SUMMARY_START_REFETCHES, amount),
            Harm::LostInternal => internal_loss_headline(context),
            _ => context.text(keys::SUMMARY_START_STUCK),
        },
        Objection::TornBytes(bytes) => {
            context.sentence(keys::SUMMARY_START_TORN, &facts! { bytes = bytes })
        }
        Objection::AbsentFiles(premise) => {
            context.sentence(&format!("summary.start.{}", premise.id), &premise.facts)
        }
        Objection::Precaution => context.text(keys::SUMMARY_START_PRECAUTION),
        Objection::Unsimulated => context.text(keys::SUMMARY_START_UNSIMULATED),
        Objection::Condition => context.text(keys::SUMMARY_START_CONDITION),
        Objection::BrokenClaim(finding) => context
            .finding_text(FindingText::StartHeadline, finding)
            .unwrap_or_else(|| context.text(keys::SUMMARY_START_CONTRADICTION)),
        Objection::Problem(problem) => attention_headline(context, problem),
    }
}

/// Says which of its own records the broker loses, if a finding knows their purpose.
fn internal_loss_headline(context: &SummaryContext<'_>) -> Sentence {
    let findings = context
        .verdict
        .problems()
        .iter()
        .flat_map(|it| &it.findings);
    findings
        .filter(|finding| finding.harm() == Some(Harm::LostInternal))
        .find_map(|finding| context.finding_text(FindingText::StartHeadline, finding))
        .unwrap_or_else(|| context.text(keys::SUMMARY_START_INTERNAL))
}

/// Returns the headline for a problem that loses no message.
fn attention_headline(context: &SummaryContext<'_>, problem: &Problem) -> Sentence {
    let finding = problem
        .findings
        .first()
        .filter(|_| problem.cause.kind == CauseKind::Finding);
    let own = finding.and_then(|it| context.finding_text(FindingText::StartHeadline, it));
    own.unwrap_or_else(|| {
        let kinds = [FindingText::Warning, FindingText::Headline];
        let reason = match finding {
            Some(finding) => context.language.brief_finding(&kinds, finding),
            None => super::cause::describe_cause(context, problem),
        };
        context.text(keys::SUMMARY_START_NOTE).then(reason)
    })
}

fn wait_headline(context: &SummaryContext<'_>, reason: WaitReason) -> Sentence {
    let intact = context.losses.intact_lost_user_messages();
    let (key, n) = match reason {
        WaitReason::Fails if intact > 0 && !context.outcome.end.beside => {
            (keys::SUMMARY_WAIT_FAILS_AFTER_TRUNCATING, intact)
        }
        WaitReason::Fails => (keys::SUMMARY_WAIT_FAILS, 0),
        WaitReason::Hangs => (keys::SUMMARY_WAIT_HANGS, 0),
        WaitReason::NeedsRestore => (keys::SUMMARY_WAIT_RESTORE, 0),
        WaitReason::NeedsSetting => (keys::SUMMARY_WAIT_CONFIGURE, 0),
        WaitReason::NeedsReplicaData => (keys::SUMMARY_WAIT_FROM_REPLICA, 0),
        WaitReason::SideEffects => (keys::SUMMARY_WAIT_SIDE_EFFECTS, 0),
        WaitReason::Harm(harm, amount) => {
            let key = match harm {
                Harm::LostMessages => return with_losses(context, lost_messages_key(context)),
                Harm::AbortedDelivered => keys::SUMMARY_WAIT_ABORTED,
                Harm::BlockedConsumers | Harm::StuckTransactions => keys::SUMMARY_WAIT_STUCK,
                Harm::LostMetadata => keys::SUMMARY_WAIT_METADATA,
                Harm::EarlyDelivery => keys::SUMMARY_WAIT_EARLY,
                Harm::ShiftedOffsets => keys::SUMMARY_WAIT_SHIFTS,
                Harm::LostByCrash => keys::SUMMARY_WAIT_NEXT_CRASH,
                Harm::LostInternal => keys::SUMMARY_WAIT_INTERNAL,
                Harm::Retention => keys::SUMMARY_WAIT_RETENTION,
                Harm::Redelivery => keys::SUMMARY_WAIT_REDELIVERS,
                Harm::LostIndex => keys::SUMMARY_WAIT_INDEX,
                _ => keys::SUMMARY_WAIT_SIDE_EFFECTS,
            };
            (key, amount)
        }
    };
    context.count_sentence(key, n)
}

/// Says how many messages the advised repair saves, if any.
fn describe_saving(context: &SummaryContext<'_>) -> Sentence {
    let saved = context.verdict.avoided(Harm::LostMessages);
    let key = match context.verdict.action {
        _ if saved == 0 => return Sentence::default(),
        AdvisedAction::Repair if saved == context.lost_user_message_count() => {
            keys::SUMMARY_SAVES_ALL
        }
        AdvisedAction::Repair => keys::SUMMARY_SAVES,
        _ => return Sentence::default(),
    };
    context.count_sentence(key, saved)
}

/// Returns the text `key` with the number of lost messages, which can be a lower bound.
fn with_losses(context: &SummaryContext<'_>, key: &str) -> Sentence {
    let is_lower_bound = context.verdict.cost_as_it_is().is_lower_bound;
    context.sentence(
        key,
        &context.amount(context.lost_user_message_count(), is_lower_bound),
    )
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
    } else if is_mostly_truncated(losses) {
        keys::SUMMARY_WAIT_DISCARDS
    } else {
        keys::SUMMARY_WAIT_LOSES
    }
}

fn is_mostly_truncated(losses: LossCount) -> bool {
    losses.cut > losses.lost() / 2
}
