//! Words the first line of a summary, and gives it a colour.

use super::cause::prevents_skips;
use super::{SummaryContext, uncounted};
use crate::Tone;
use crate::results::verdict::unchecked_parts;
use storescope_advice::is_cause;
use storescope_advice::{
    AdvisedStep, AllClear, Headline, Ledger, Objection, RepairEffect, WaitReason,
};
use storescope_language::{FindingText, Sentence, keys};
use storescope_model::Finding;
use storescope_model::facts;
use storescope_model::harm::Harm;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::losses::LossCount;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{CauseKind, Problem};

/// Returns the colour and the first line of a summary.
pub(super) fn headline(context: &SummaryContext<'_>) -> (Tone, Sentence) {
    let (tone, mut headline) = action_and_reason(context);
    let names_steps = context.diagnosis.exports_all_losses();
    if repairs_before_start(context) && !leads_with_repair(context) && !names_steps {
        headline = headline.then(context.text(keys::SUMMARY_REPAIR_FIRST));
    }
    let headline = headline.then(earlier_loss(context));
    (tone, headline.then(unread_files(context)))
}

/// Says how much of the log a quick analysis has not read, if anything.
pub(super) fn unread_files(context: &SummaryContext<'_>) -> Sentence {
    match Plan::unread_bytes(context.plans) {
        0 => Sentence::default(),
        bytes => context.sentence(keys::UNREAD_FILES, &facts! { bytes = bytes }),
    }
}

/// Returns the words with which `headline` gives the action, unless a finding words it differently.
pub(super) fn lead(context: &SummaryContext<'_>, headline: &Sentence) -> &'static str {
    let key = match context.diagnosis.headline() {
        Headline::NoResult | Headline::NoAdvice => keys::SUMMARY_LEAD_UNKNOWN,
        Headline::Precondition(_) | Headline::Wait { .. } => keys::SUMMARY_LEAD_WAIT,
        Headline::CopyNow(_) => keys::SUMMARY_LEAD_COPY,
        _ if leads_with_repair(context) => keys::SUMMARY_LEAD_REPAIR,
        _ => keys::SUMMARY_LEAD_START,
    };
    let first = headline.0.first().map_or("", |first| &first.text);
    // A condition belongs to the action, which would otherwise read as a permission.
    let leads = [
        keys::SUMMARY_LEAD_START_AFTER,
        keys::SUMMARY_LEAD_START_AFTER_STEPS,
        keys::SUMMARY_LEAD_START_IF,
        key,
    ];
    let mut leads = leads.into_iter().map(|key| context.language.text(key));
    leads.find(|lead| first.starts_with(lead)).unwrap_or("")
}

/// Returns true if the broker may be started, but a step corrects its offsets first.
fn repairs_before_start(context: &SummaryContext<'_>) -> bool {
    context.diagnosis.action() == AdvisedAction::Start && context.applied_plan().is_some()
}

/// Returns true if no step precedes the startup.
fn starts_first(context: &SummaryContext<'_>) -> bool {
    let first = context.diagnosis.steps().first();
    first.is_none_or(AdvisedStep::starts_broker)
}

fn leads_with_repair(context: &SummaryContext<'_>) -> bool {
    let is_only_altered = context.altered_message_count() > 0
        && context.altered_message_count() == context.lost_user_message_count();
    let has_no_other_headline = match context.diagnosis.headline() {
        Headline::Start(Objection::Precaution | Objection::Expiry(_)) => true,
        Headline::Start(_) => context.lost_user_message_count() > 0,
        _ => false,
    };
    let is_exported = context.diagnosis.exports_all_losses();
    repairs_before_start(context) && !is_only_altered && !is_exported && has_no_other_headline
}

fn action_and_reason(context: &SummaryContext<'_>) -> (Tone, Sentence) {
    let lost = context.lost_user_message_count();
    let text_of = |kind, finding: &Finding, otherwise| {
        (context.finding_text(kind, finding)).unwrap_or_else(|| context.text(otherwise))
    };
    match context.diagnosis.headline() {
        Headline::NoResult => (Tone::Warn, context.text(keys::SUMMARY_NO_RESULT)),
        Headline::Precondition(finding) => (
            Tone::Lost,
            text_of(
                FindingText::WaitHeadline,
                finding,
                keys::SUMMARY_WAIT_VERSION,
            ),
        ),
        Headline::NoAdvice => (Tone::Warn, no_advice_headline(context)),
        &Headline::CopyNow(intact) => {
            // The other views count the losses of the next startup.
            let next = Some(context.losses.lost_user_messages()).filter(|n| *n > 0 && *n != intact);
            let next = next.map(|n| context.count_sentence(keys::SUMMARY_COPY_NOW_NEXT, n));
            let headline = context.count_sentence(keys::SUMMARY_COPY_NOW, intact);
            let saved = Some(context.diagnosis.saved_messages()).filter(|n| *n > 0);
            let saved = saved.map(|n| context.count_sentence(keys::SUMMARY_SAVES, n));
            (
                Tone::Lost,
                next.into_iter().chain(saved).fold(headline, Sentence::then),
            )
        }
        Headline::StartAfterTruncation => (
            Tone::Warn,
            context.text(keys::SUMMARY_START_TRUNCATED_EARLIER),
        ),
        Headline::CheckOtherNodes => (
            Tone::Warn,
            context.sentence(
                keys::SUMMARY_START_BEHIND,
                &context.diagnosis.basis().role.facts,
            ),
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
        Headline::Start(_) if lost > 0 && context.diagnosis.exports_all_losses() => (
            Tone::Warn,
            context.count_sentence(keys::SUMMARY_STEPS_THEN_START_EXPORTED, lost),
        ),
        Headline::Start(_) if leads_with_repair(context) && lost > 0 => (
            Tone::Warn,
            with_losses(
                context,
                keys::SUMMARY_REPAIR_THEN_START_LOSES,
                keys::SUMMARY_START_ALTERED,
            ),
        ),
        Headline::Start(_) if leads_with_repair(context) => {
            let headline = context.text(match Plan::unread_bytes(context.plans) {
                0 => keys::SUMMARY_REPAIR_THEN_START,
                _ => keys::UNREAD_REPAIR_THEN_START,
            });
            (Tone::Trusted, headline.then(harm_without_steps(context)))
        }
        Headline::Start(_)
            if lost > 0 && context.applied_plan().is_none() && !starts_first(context) =>
        {
            (
                Tone::Warn,
                with_losses(
                    context,
                    keys::SUMMARY_STEPS_THEN_START_LOSES,
                    keys::SUMMARY_STEPS_THEN_START_ALTERED,
                )
                .then(further_harms(
                    context,
                    keys::SUMMARY_FURTHER_HARMS_WITHOUT_STEPS,
                )),
            )
        }
        // This count includes the messages that the user's edit of the store has destroyed.
        Headline::AllClear(_) | Headline::Start(_) if lost > 0 => (
            Tone::Warn,
            with_losses(
                context,
                keys::SUMMARY_START_LOSES,
                keys::SUMMARY_START_ALTERED,
            ),
        ),
        Headline::AllClear(proof) => all_clear_headline(context, proof),
        Headline::Start(Objection::Precaution) => (Tone::Trusted, precaution_headline(context)),
        Headline::Start(objection @ (Objection::Expiry(_) | Objection::Unread)) => (
            Tone::Trusted,
            start_headline(context, objection).then(harm_without_steps(context)),
        ),
        Headline::Start(objection) => (Tone::Warn, start_headline(context, objection)),
        Headline::Wait {
            findings,
            reason,
            repair,
        } => {
            let mut findings = findings.iter();
            let own = findings.find_map(|it| context.finding_text(FindingText::WaitHeadline, it));
            let headline = own.unwrap_or_else(|| wait_headline(context, *reason));
            let rest = match *repair {
                Some(effect) => describe_repair(context, effect, *reason),
                None => unavoidable_losses(context, *reason),
            };
            let further = matches!(reason, WaitReason::Harm(..))
                .then(|| further_harms(context, keys::SUMMARY_FURTHER_HARMS));
            let headline = headline.then(rest).then(further.unwrap_or_default());
            (Tone::Lost, headline.then(beside_downtime(context, *reason)))
        }
    }
}

/// If only retention is a reason to wait, says so after another harm, or says that there is none.
fn beside_downtime(context: &SummaryContext<'_>, reason: WaitReason) -> Sentence {
    let has_fault = context.diagnosis.has_fault();
    match reason {
        _ if context.diagnosis.action() != AdvisedAction::Configure => Sentence::default(),
        _ if !waits_only_for_retention(context) => Sentence::default(),
        WaitReason::Harm(Harm::Retention, _) if has_fault => Sentence::default(),
        WaitReason::Harm(Harm::Retention, _) => context.text(keys::SUMMARY_ONLY_DOWNTIME),
        _ if has_fault => context.text(keys::SUMMARY_EXPIRED_TOO),
        _ => Sentence::default(),
    }
}

fn no_advice_headline(context: &SummaryContext<'_>) -> Sentence {
    // An absent file that decides has a headline of its own, which states the condition.
    let mut absent = context.limits_of_input();
    if let Some(own) = absent.find_map(|it| context.finding_text(FindingText::WaitHeadline, it)) {
        return own;
    }
    let lost = context.lost_user_message_count();
    let unsimulated =
        is_only_unsimulated(context).then(|| unchecked_parts(context.outcome, context.language));
    match (context.outcome.end.kind, unsimulated.flatten()) {
        (EndKind::Refused | EndKind::Hangs, _) => context.text(keys::SUMMARY_UNKNOWN_FAILS),
        (_, Some(what)) => context.sentence(keys::SUMMARY_UNSIMULATED, &facts! { what = what }),
        _ if lost > 0 => context.count_sentence(keys::SUMMARY_UNKNOWN_LOSES, lost),
        _ if context.lacks_files() => context.text(keys::SUMMARY_UNKNOWN_FILES),
        _ => context.text(keys::SUMMARY_UNKNOWN),
    }
}

/// Returns true if a feature that is not simulated is the only reason to give no advice, and the
/// only cause. The headline then names it.
pub(super) fn is_only_unsimulated(context: &SummaryContext<'_>) -> bool {
    let diagnosis = context.diagnosis;
    let mut causes = diagnosis.problems().iter().filter(|it| is_cause(it));
    diagnosis.is_limited()
        && context.outcome.end.kind == EndKind::Started
        && context.lost_user_message_count() == 0
        && !context.lacks_files()
        && causes.all(|cause| cause.findings.iter().any(|finding| finding.limits))
}

/// Says what an earlier startup has lost, beside a headline that is about something else.
pub(super) fn earlier_loss(context: &SummaryContext<'_>) -> Sentence {
    let diagnosis = context.diagnosis;
    if let Headline::StartAfterTruncation | Headline::CopyNow(_) = diagnosis.headline() {
        return Sentence::default();
    }
    let causes = diagnosis.problems().iter().filter(|it| is_cause(it));
    causes
        .flat_map(|problem| &problem.findings)
        .find_map(|finding| context.finding_text(FindingText::AlsoHeadline, finding))
        .unwrap_or_default()
}

/// Returns the text `key` with the harms that no count of lost messages includes.
pub(super) fn further_harms(context: &SummaryContext<'_>, key: &str) -> Sentence {
    let clauses = uncounted::of_causes(context, FindingText::HarmClause).into_iter();
    let harms = context.join_clauses(clauses.map(|(_, clause)| clause).collect());
    context.sentence(key, &facts! { harms = harms })
}

fn all_clear_headline(context: &SummaryContext<'_>, _proof: &AllClear) -> (Tone, Sentence) {
    let is_empty = context.outcome.ledger.total.bytes == 0;
    let remark = is_empty.then(|| context.text(keys::SUMMARY_NO_MESSAGES));
    let headline = context.text(keys::SUMMARY_START);
    (Tone::Verified, headline.then(remark.unwrap_or_default()))
}

/// Says when the precautions are due, and what a fault repeats in spite of them.
fn precaution_headline(context: &SummaryContext<'_>) -> Sentence {
    let diagnosis = context.diagnosis;
    let key = match repeats_in_headline(context) {
        0 if starts_first(context) => keys::SUMMARY_START_AFTER_STEPS,
        0 => keys::SUMMARY_START_PRECAUTION,
        n => {
            let facts = context.amount(n, diagnosis.has_uncounted_redeliveries());
            let repeats = context.sentence(keys::SUMMARY_START_REPEATS, &facts);
            return repeats.then(harm_without_steps(context));
        }
    };
    match diagnosis.harm_without_steps() {
        Some(harm) => with_harm(context, key, harm),
        None => context.text(key),
    }
}

/// Counts the redeliveries, if a fault causes some and the headline has nothing worse to say.
pub(super) fn repeats_in_headline(context: &SummaryContext<'_>) -> u64 {
    let diagnosis = context.diagnosis;
    let causes = diagnosis.problems().iter().filter(|it| is_cause(it));
    let mut costs = causes.flat_map(|problem| &problem.as_it_is);
    let is_named = matches!(diagnosis.headline(), Headline::Start(Objection::Precaution))
        && context.applied_plan().is_none()
        && context.lost_user_message_count() == 0
        && !starts_first(context)
        && costs.any(|cost| cost.of(Harm::Redelivery) > 0);
    let ledger = diagnosis.as_it_is().filter(|_| is_named);
    ledger.map_or(0, Ledger::redelivered)
}

fn start_headline(context: &SummaryContext<'_>, objection: &Objection) -> Sentence {
    match *objection {
        Objection::Harm(harm, amount) => match harm {
            Harm::LostMessages | Harm::Altered => with_losses(
                context,
                keys::SUMMARY_START_LOSES,
                keys::SUMMARY_START_ALTERED,
            ),
            Harm::AbortedDelivered => context.count_sentence(keys::SUMMARY_START_ABORTED, amount),
            Harm::Refetch => {
                let refetches = context.count_sentence(keys::SUMMARY_START_REFETCHES, amount);
                refetches.then(further_harms(context, keys::SUMMARY_FURTHER_HARMS))
            }
            Harm::LostInternal => internal_loss_headline(context),
            _ => context.text(keys::SUMMARY_START_STUCK),
        },
        Objection::TornBytes(bytes) => {
            context.sentence(keys::SUMMARY_START_TORN, &facts! { bytes = bytes })
        }
        Objection::AbsentFiles => {
            let premise = &context.diagnosis.basis().files;
            context.sentence(&format!("summary.start.{}", premise.id), &premise.facts)
        }
        Objection::Precaution => precaution_headline(context),
        Objection::Expiry(files) => context.count_sentence(keys::SUMMARY_START_EXPIRY, files),
        Objection::Unread => context.text(keys::UNREAD_START),
        Objection::NoLog => context.text(keys::SUMMARY_START_NO_LOG),
        Objection::Unsimulated => context.text(keys::SUMMARY_START_UNSIMULATED),
        Objection::Condition => context.text(keys::SUMMARY_START_CONDITION),
        Objection::BrokenClaim(ref finding) => context
            .finding_text(FindingText::StartHeadline, finding)
            .unwrap_or_else(|| context.text(keys::SUMMARY_START_CONTRADICTION)),
        Objection::Problem(index) => {
            let problem = context.diagnosis.problems().get(index);
            problem
                .map(|problem| attention_headline(context, problem))
                .unwrap_or_default()
        }
    }
}

/// Says which of its own records the broker loses, if a finding knows their purpose.
fn internal_loss_headline(context: &SummaryContext<'_>) -> Sentence {
    let findings = context
        .diagnosis
        .problems()
        .iter()
        .flat_map(|it| &it.findings);
    findings
        .filter(|finding| {
            matches!(
                finding.harm(),
                Some(Harm::LostInternal | Harm::BlockedConsumers)
            )
        })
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
        let order = match starts_first(context) {
            true => keys::SUMMARY_START_NOTE,
            false => keys::SUMMARY_STEPS_THEN_START_NOTE,
        };
        context.text(order).then(reason)
    })
}

fn wait_headline(context: &SummaryContext<'_>, reason: WaitReason) -> Sentence {
    let intact = context.losses.intact_lost_user_messages();
    let (key, n) = match reason {
        WaitReason::Fails if context.outcome.end.runs_without_directory() => {
            let mut facts = context.outcome.end.facts.clone();
            facts.extend((intact > 0).then(|| ("intact".into(), intact.into())));
            return context.sentence(keys::SUMMARY_WAIT_DIRECTORY_OFFLINE, &facts);
        }
        WaitReason::Fails if intact > 0 && !context.outcome.end.beside => {
            (keys::SUMMARY_WAIT_FAILS_AFTER_TRUNCATING, intact)
        }
        WaitReason::Fails | WaitReason::Uncounted(Harm::FailedStartup) => {
            (keys::SUMMARY_WAIT_FAILS, 0)
        }
        WaitReason::Hangs => (keys::SUMMARY_WAIT_HANGS, 0),
        WaitReason::Uncounted(harm) => {
            return with_harm(context, keys::SUMMARY_WAIT_UNCOUNTED, harm);
        }
        WaitReason::NeedsRestore => (keys::SUMMARY_WAIT_RESTORE, 0),
        WaitReason::NeedsSetting => (keys::SUMMARY_WAIT_CONFIGURE, 0),
        WaitReason::NeedsReplicaData => (keys::SUMMARY_WAIT_FROM_REPLICA, 0),
        WaitReason::SideEffects => (keys::SUMMARY_WAIT_SIDE_EFFECTS, 0),
        WaitReason::Harm(harm, amount) => {
            let key = match harm {
                Harm::LostMessages | Harm::Altered => {
                    return with_losses(
                        context,
                        lost_messages_key(context),
                        keys::SUMMARY_WAIT_ALTERED,
                    );
                }
                Harm::AbortedDelivered => keys::SUMMARY_WAIT_ABORTED,
                Harm::BlockedConsumers | Harm::StuckTransactions => keys::SUMMARY_WAIT_STUCK,
                Harm::LostMetadata => keys::SUMMARY_WAIT_METADATA,
                Harm::EarlyDelivery => keys::SUMMARY_WAIT_EARLY,
                Harm::ShiftedOffsets => keys::SUMMARY_WAIT_SHIFTS,
                Harm::LostByCrash => keys::SUMMARY_WAIT_NEXT_CRASH,
                Harm::LostInternal => keys::SUMMARY_WAIT_INTERNAL,
                Harm::Retention => keys::SUMMARY_WAIT_RETENTION,
                Harm::Redelivery => {
                    let facts =
                        context.amount(amount, context.diagnosis.has_uncounted_redeliveries());
                    return context.sentence(keys::SUMMARY_WAIT_REDELIVERS, &facts);
                }
                Harm::LostIndex => keys::SUMMARY_WAIT_INDEX,
                _ => keys::SUMMARY_WAIT_SIDE_EFFECTS,
            };
            (key, amount)
        }
    };
    context.count_sentence(key, n)
}

/// Counts the messages that no step saves, if the reason to wait is another harm.
fn unavoidable_losses(context: &SummaryContext<'_>, reason: WaitReason) -> Sentence {
    match reason {
        _ if context.diagnosis.action() == AdvisedAction::Restore => Sentence::default(),
        WaitReason::Harm(Harm::LostMessages, _)
            if waits_only_for_retention(context) && context.diagnosis.exports_all_losses() =>
        {
            context.text(keys::SUMMARY_CAN_EXPORT)
        }
        WaitReason::Harm(harm, _) | WaitReason::Uncounted(harm) if harm > Harm::Altered => {
            losses_after_steps(context)
        }
        _ => Sentence::default(),
    }
}

fn waits_only_for_retention(context: &SummaryContext<'_>) -> bool {
    let problems = context.diagnosis.problems().iter();
    let mut remedies = problems.flat_map(|problem| &problem.remedies);
    remedies.all(|it| it.action() == AdvisedAction::Start || it.is_for_downtime())
}

fn losses_after_steps(context: &SummaryContext<'_>) -> Sentence {
    let advised = context.diagnosis.advised();
    match advised.map_or(0, |ledger| ledger.total.of(Harm::LostMessages)) {
        0 => Sentence::default(),
        lost if context.diagnosis.exports_all_losses() => {
            context.count_sentence(keys::SUMMARY_EXPORTS_ANYWAY, lost)
        }
        lost => context.sentence(
            keys::SUMMARY_LOSES_ANYWAY,
            &context.amount(lost, context.is_lower_bound()),
        ),
    }
}

/// Counts the redeliveries after the repair, if the headline is about those and it reduces them.
fn remaining_repeats(context: &SummaryContext<'_>, reason: WaitReason) -> Option<u64> {
    let WaitReason::Harm(Harm::Redelivery, before) = reason else {
        return None;
    };
    let after = context.diagnosis.advised()?.redelivered();
    (after < before).then_some(after)
}

/// A repair that saves few messages can still be urgent, because consumers cannot pass the damage.
fn unblocks_consumers(context: &SummaryContext<'_>) -> bool {
    let blocks = |ledger: &Ledger| ledger.total.of(Harm::BlockedConsumers) > 0;
    let diagnosis = context.diagnosis;
    diagnosis.as_it_is().is_some_and(blocks) && diagnosis.advised().is_some_and(|it| !blocks(it))
}

fn describe_repair(
    context: &SummaryContext<'_>,
    effect: RepairEffect,
    reason: WaitReason,
) -> Sentence {
    match effect {
        RepairEffect::Saves(saved) if saved == context.lost_user_message_count() => {
            context.count_sentence(keys::SUMMARY_SAVES_ALL, saved)
        }
        // The headline of a failure has counted only the intact messages.
        RepairEffect::Saves(saved) if matches!(reason, WaitReason::Fails) => {
            let saves = context.count_sentence(keys::SUMMARY_SAVES, saved);
            saves.then(losses_after_steps(context))
        }
        RepairEffect::Saves(saved) if unblocks_consumers(context) => {
            context.count_sentence(keys::SUMMARY_SAVES_AND_UNBLOCKS, saved)
        }
        RepairEffect::Saves(saved) => context.count_sentence(keys::SUMMARY_SAVES, saved),
        RepairEffect::PreventsAndSaves(saved) => {
            context.count_sentence(keys::SUMMARY_REPAIR_PREVENTS_AND_SAVES, saved)
        }
        RepairEffect::Prevents => {
            (context.text(keys::SUMMARY_REPAIR_PREVENTS)).then(losses_after_steps(context))
        }
        RepairEffect::LimitsHarm => match remaining_repeats(context, reason) {
            // The rest would read as a total, although the files cannot show every redelivery.
            Some(n) if context.diagnosis.has_uncounted_redeliveries() => {
                let before = context.diagnosis.as_it_is().map_or(0, Ledger::redelivered);
                context.count_sentence(keys::SUMMARY_REPAIR_PREVENTS_SOME, before.saturating_sub(n))
            }
            Some(0) => context.text(keys::SUMMARY_REPAIR_PREVENTS),
            Some(n) => context.count_sentence(keys::SUMMARY_REPAIR_REDUCES, n),
            None => further_harm_of_repair(context, reason),
        },
    }
}

/// Says why to repair a store although the harm that the headline names remains.
fn further_harm_of_repair(context: &SummaryContext<'_>, reason: WaitReason) -> Sentence {
    let mut problems = context.diagnosis.problems().iter();
    let prevents_skips = problems.any(|problem| prevents_skips(context, problem));
    let is_loss = matches!(reason, WaitReason::Harm(Harm::LostMessages, _));
    let avoided = context.diagnosis.harm_beside_headline();
    if let Some((Harm::Redelivery, n)) = avoided.filter(|_| !is_loss && !prevents_skips) {
        return context.count_sentence(keys::SUMMARY_REPAIR_ONLY_REPEATS, n);
    }
    context.text(match (is_loss, prevents_skips) {
        (true, true) => keys::SUMMARY_REPAIR_LIMITS_LOSS_SKIPS,
        (true, false) => keys::SUMMARY_REPAIR_LIMITS_LOSS,
        (false, true) => keys::SUMMARY_REPAIR_LIMITS_SKIPS,
        (false, false) => keys::SUMMARY_REPAIR_LIMITS,
    })
}

/// Says what happens if the broker is started without the steps.
fn harm_without_steps(context: &SummaryContext<'_>) -> Sentence {
    let harm = context.diagnosis.harm_without_steps();
    harm.map(|harm| with_harm(context, keys::SUMMARY_OTHERWISE, harm))
        .unwrap_or_default()
}

/// Returns the text `key` with a clause about a harm that has no count.
fn with_harm(context: &SummaryContext<'_>, key: &str, harm: Harm) -> Sentence {
    let clause = match harm {
        Harm::FailedStartup | Harm::Hang => keys::WOULD_HANG,
        Harm::Unserved => keys::WOULD_NOT_SERVE,
        Harm::FailedWrites => keys::WOULD_FAIL_WRITES,
        Harm::BlockedConsumers | Harm::StuckTransactions => keys::WOULD_GET_STUCK,
        Harm::Skipped => keys::WOULD_SKIP,
        Harm::EarlyDelivery | Harm::ShiftedOffsets => keys::WOULD_MISTIME,
        _ => keys::WOULD_MISS,
    };
    context.sentence(key, &facts! { harm = context.text(clause).to_string() })
}

/// Returns the text `key` with the number of lost messages, which can be a lower bound, and adds
/// the altered ones. If there are no others, those get the text `only_altered`.
fn with_losses(context: &SummaryContext<'_>, key: &str, only_altered: &str) -> Sentence {
    let altered = context.altered_message_count();
    let lost = context.lost_user_message_count().saturating_sub(altered);
    let losses = context.sentence(key, &context.amount(lost, context.is_lower_bound()));
    match (lost, altered) {
        (_, 0) => losses,
        (0, _) => context.count_sentence(only_altered, altered),
        _ => losses.then(context.count_sentence(keys::SUMMARY_ALSO_ALTERED, altered)),
    }
}

/// Returns the key of the headline that says whether the lost messages are already missing, mostly
/// truncated by recovery, or lost in another way.
fn lost_messages_key(context: &SummaryContext<'_>) -> &'static str {
    let losses = context.losses;
    if losses.readable == 0 {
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
