//! Tells an incident to a reader who was not there: its cause, its worst harms and its remedy, in
//! one sentence each.

use super::cause::describe_cause;
use super::conditions::price_of_repair;
use super::headline::{earlier_loss, further_harms, unread_files};
use super::problems::ListedCause;
use super::steps::{describe_steps, leaves_only_consumed_losses};
use super::{
    Diagnosed, Invocation, Summary, SummaryContext, basis, further_costs, store_placeholders,
    summarise, uncounted,
};
use std::slice;
use storescope_advice::is_cause;
use storescope_advice::{
    AdvisedStep, Consequence, Headline, Objection, Problem, RepairEffect, StepKind, WaitReason,
};
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::effect::{ClaimSubject, Effect};
use storescope_model::facts;
use storescope_model::finding::{Finding, FindingRole};
use storescope_model::harm::Harm;
use storescope_model::ids;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Origin, Remedy, hidden_losses};

/// The opening of a report.
pub struct Incident {
    pub cause: Sentence,
    pub harm: Sentence,
    pub remedy: Sentence,
    /// The unsettled premises on which the remedy rests. It may be empty.
    pub assumptions: Sentence,
    /// The worst harms as a clause, for a title.
    pub worst_harm: Option<String>,
    /// The harms that no count of lost messages includes, each in a few words.
    pub uncounted_harms: Vec<String>,
    /// The same harms as a sentence that follows such a count. It may be empty.
    pub further_harms: Sentence,
    pub has_several_harms: bool,
    /// True if consumers receive more messages again than are counted.
    pub repeats_more: bool,
    /// True if a partition or a segment is missing, and no plan counts its records.
    pub lacks_uncounted_data: bool,
    /// All redeliveries, if the steps change their number or the files do not show them all.
    pub redeliveries: Option<Sentence>,
    /// The side effects of the repair, and what the next crash would lose without it.
    pub warnings: Vec<Sentence>,
    /// True if consumers get stuck as it is.
    pub blocks_consumers: bool,
    /// The destroyed messages that only the startup after the repair reaches.
    pub hidden_losses: u64,
    /// The messages that the steps save. A repair can restore a damaged one.
    pub saved_messages: u64,
    /// True if the main problem is what an earlier startup has lost.
    pub has_earlier_loss: bool,
    /// True if the broker may start, has no problem and does no harm.
    pub loses_nothing: bool,
}

impl Diagnosed<'_> {
    /// Words the diagnosis for a report. The summary leaves the price of the repair to
    /// [`Incident::warnings`].
    pub(crate) fn incident(self, hazards: &[Finding], language: Language) -> (Summary, Incident) {
        let invocation = Invocation {
            paths: store_placeholders(&self.outcome.findings),
            ..Invocation::default()
        };
        let context = &SummaryContext::new(self, language, &invocation);
        let summary = summarise(context, hazards, None);
        let harms = harm_clauses(context);
        let incident = Incident {
            cause: cause(context, &summary.causes),
            harm: harm(context, &harms)
                .then(earlier_loss_beside_cause(context))
                .then(unread_files(context)),
            remedy: match summary.is_hypothetical {
                true => Sentence::default(),
                false => remedy(context),
            },
            assumptions: basis::assumptions(context),
            uncounted_harms: uncounted::of_causes(context, FindingText::HarmLabel)
                .into_iter()
                .map(|(_, label)| label)
                .collect(),
            further_harms: further_harms(context, keys::SUMMARY_FURTHER_HARMS),
            has_several_harms: harms.len() > 1,
            repeats_more: self.diagnosis.has_uncounted_redeliveries(),
            lacks_uncounted_data: self.diagnosis.problems().iter().any(|problem| {
                problem.lost_as_advised() == Some(0)
                    && problem.findings.iter().any(is_about_absent_records)
                    && depends_on_restore(context, problem)
            }),
            redeliveries: redeliveries(context),
            warnings: (price_of_repair(context, keys::EFFECT_FILLERS).into_iter())
                .chain(further_costs::next_crash(context))
                .collect(),
            blocks_consumers: harms
                .iter()
                .any(|(harm, _)| *harm == Harm::BlockedConsumers),
            hidden_losses: hidden_losses(self.diagnosis.problems()),
            saved_messages: self.diagnosis.saved_messages(),
            has_earlier_loss: opens_with_earlier_loss(context),
            loses_nothing: harms.is_empty()
                && Plan::unread_bytes(self.plans) == 0
                && self.diagnosis.action() == AdvisedAction::Start
                && !self.diagnosis.problems().iter().any(is_cause),
            worst_harm: Some(
                context.join_clauses(harms.into_iter().map(|(_, clause)| clause).collect()),
            )
            .filter(|clause| !clause.is_empty()),
        };
        (summary, incident)
    }

    /// Says what is wrong, with only the values that `problem` itself has.
    pub(crate) fn cause_of(self, problem: &Problem, language: Language) -> Sentence {
        describe_cause(
            &SummaryContext::new(self, language, &Invocation::default()),
            problem,
        )
    }

    /// Words the worst harm that `problems` do as it is, as a clause.
    pub(crate) fn worst_harm_of(self, problems: &[&Problem], language: Language) -> Option<String> {
        let [Consequence::Harms { harms, .. }, _] = self.diagnosis.consequences(problems) else {
            return None;
        };
        let (harm, amount) = harms.into_iter().next()?;
        harm_clause(
            &SummaryContext::new(self, language, &Invocation::default()),
            harm,
            amount,
        )
    }
}

/// Counts the redeliveries without and with the steps, if the two differ or are incomplete. Says
/// why a repair that saves messages also repeats more.
fn redeliveries(context: &SummaryContext<'_>) -> Option<Sentence> {
    let diagnosis = context.diagnosis;
    let counts = further_costs::redeliveries(context, false)?;
    if diagnosis.has_uncounted_redeliveries() {
        // The result of a restore is not simulated.
        let is_open = diagnosis.steps().iter().any(AdvisedStep::analyses_again);
        let lead = is_open.then(|| context.text(keys::SUMMARY_IF_STARTED));
        return Some(lead.unwrap_or_default().then(counts));
    }
    let both = diagnosis.as_it_is().zip(diagnosis.advised());
    let (now, after) = both.filter(|(now, after)| now.redelivered() != after.redelivered())?;
    let findings = diagnosis.problems().iter().flat_map(Problem::findings);
    let effects = findings.filter_map(Finding::effect);
    let mut repeating = effects.filter(|it| it.harm == Harm::Redelivery).peekable();
    let is_of_crash = repeating.peek().is_some() && repeating.all(Effect::is_price_of_crash);
    let keeps_more = after.redelivered() > now.redelivered() && diagnosis.saved_messages() > 0;
    Some(match is_of_crash && keeps_more {
        true => counts.then(context.text(keys::INCIDENT_REPEATS_KEPT)),
        false => counts,
    })
}

/// Says how the broker stopped, and what its most serious problem is.
fn cause(context: &SummaryContext<'_>, listed: &[ListedCause]) -> Sentence {
    let outcome = context.outcome;
    let stop = if outcome.shows_crash() {
        keys::INCIDENT_CRASH
    } else {
        keys::INCIDENT_STOP
    };
    let stop = context.sentence(stop, &facts! { family = &outcome.broker.family });
    let facts = facts! { stop = stop.to_string() };
    // The failure of such a startup is only a symptom.
    if let Headline::Precondition(finding) = context.diagnosis.headline() {
        let cause = context
            .language
            .brief_finding(&[FindingText::Statement], finding);
        return context
            .sentence(keys::INCIDENT_CAUSE_OTHER, &facts)
            .then(cause.first_sentence());
    }
    let causes = context
        .diagnosis
        .problems()
        .iter()
        .filter(|it| is_cause(it));
    let (downtime, faults): (Vec<_>, Vec<_>) = causes.partition(|it| it.is_downtime());
    match faults.into_iter().chain(downtime).next() {
        Some(problem) => context
            .sentence(kind_of_cause(problem), &facts)
            .then(describe_cause(context, problem).first_sentence())
            .then(second_cause(context, listed)),
        None if context.diagnosis.action() == AdvisedAction::Unknown => {
            context.sentence(keys::INCIDENT_CAUSE_UNKNOWN, &facts)
        }
        None if matches!(
            context.diagnosis.headline(),
            Headline::Start(Objection::NoLog)
        ) =>
        {
            context.sentence(keys::INCIDENT_CAUSE_NO_LOG, &facts)
        }
        None if Plan::unread_bytes(context.plans) > 0 => {
            context.sentence(keys::INCIDENT_CAUSE_UNKNOWN, &facts)
        }
        None => context.sentence(keys::INCIDENT_CAUSE_NONE, &facts),
    }
}

/// Names the next fault, whose harm would otherwise seem to come from the first.
fn second_cause(context: &SummaryContext<'_>, causes: &[ListedCause]) -> Sentence {
    let mut faults = causes.iter().filter(|it| !it.is_downtime);
    let second = faults
        .nth(1)
        .filter(|_| earlier_loss_beside_cause(context).is_empty());
    second
        .map(|it| it.brief.clone().first_sentence())
        .unwrap_or_default()
}

/// Says what an earlier startup has lost, unless that is the cause with which the report opens.
fn earlier_loss_beside_cause(context: &SummaryContext<'_>) -> Sentence {
    if opens_with_earlier_loss(context) {
        return Sentence::default();
    }
    earlier_loss(context)
}

fn opens_with_earlier_loss(context: &SummaryContext<'_>) -> bool {
    let first = context.diagnosis.problems().first();
    first.is_some_and(|it| {
        it.finding_with_role(FindingRole::EarlierTruncation)
            .is_some()
    })
}

fn kind_of_cause(problem: &Problem) -> &'static str {
    let kind = problem.cause.kind;
    let expires = problem.findings.first().is_some_and(|finding| {
        finding.harm() == Some(Harm::Retention) || finding.is(FindingRole::UnreadExpires)
    });
    let needs_input =
        |remedy: &Remedy| matches!(remedy, Remedy::OtherInput | Remedy::CompleteInput);
    if problem.remedies.iter().any(needs_input) {
        keys::INCIDENT_CAUSE_INPUT
    } else if kind.is_damage() {
        keys::INCIDENT_CAUSE_DAMAGE
    } else if kind.lacks_data() {
        keys::INCIDENT_CAUSE_MISSING
    } else if problem.origin == Origin::Downtime || expires && problem.origin != Origin::Fault {
        keys::INCIDENT_CAUSE_EXPIRY
    } else {
        keys::INCIDENT_CAUSE_OTHER
    }
}

/// Words the worst harms of starting the store as it is.
fn harm_clauses(context: &SummaryContext<'_>) -> Vec<(Harm, String)> {
    let outcome = context.outcome;
    let mut harms = context.diagnosis.worst_harms();
    // This count includes the messages that the user's edit of the store has destroyed.
    let lost = (context.lost_user_message_count()).saturating_sub(context.altered_message_count());
    if lost > 0 && (outcome.end.kind == EndKind::Started || outcome.truncates_before_failing()) {
        harms.insert(Harm::LostMessages, Some(lost));
    }
    let mut own = uncounted::of_causes(context, FindingText::HarmClause);
    own.retain(|_| outcome.end.kind == EndKind::Started);
    uncounted::remove_worded(&mut harms, &own);
    let describe = |(harm, amount)| Some((harm, harm_clause(context, harm, amount)?));
    let mut clauses: Vec<_> = harms.into_iter().filter_map(describe).chain(own).collect();
    clauses.sort_by_key(|(harm, _)| *harm);
    clauses.dedup_by(|(_, next), (_, last)| next == last);
    clauses
}

fn harm_clause(context: &SummaryContext<'_>, harm: Harm, amount: Option<u64>) -> Option<String> {
    let facts = amount.map(|n| context.amount(n, context.is_lower_bound()));
    let key = harm_key(context, harm, amount.is_some())?;
    Some(
        context
            .sentence(key, &facts.unwrap_or_default())
            .to_string(),
    )
}

fn harm_key(context: &SummaryContext<'_>, harm: Harm, is_counted: bool) -> Option<&'static str> {
    let end = &context.outcome.end;
    let expires_unread = || {
        let mut problems = context.diagnosis.problems().iter();
        problems.any(|it| it.finding_with_role(FindingRole::UnreadExpires).is_some())
    };
    Some(match harm {
        Harm::FailedStartup if end.runs_without_directory() => keys::WOULD_GO_OFFLINE,
        Harm::FailedStartup if end.kind == EndKind::Refused => keys::WOULD_FAIL,
        Harm::FailedStartup => keys::WOULD_RISK_FAILURE,
        Harm::Hang if end.kind == EndKind::Hangs => keys::WOULD_NEVER_START,
        Harm::Hang => keys::WOULD_STALL,
        Harm::Unserved => keys::WOULD_NOT_SERVE,
        Harm::LostMessages if is_counted && context.losses.readable == 0 => keys::WOULD_STAY_LOST,
        Harm::LostMessages if is_counted => keys::WOULD_LOSE,
        Harm::LostMessages if expires_unread() => keys::WOULD_EXPIRE_UNREAD,
        Harm::LostMessages | Harm::LostRecords => keys::WOULD_RISK_LOSS,
        Harm::Altered => keys::WOULD_ALTER,
        Harm::FailedWrites => keys::WOULD_REJECT_SENDS,
        Harm::AbortedDelivered => keys::WOULD_DELIVER_ABORTED,
        Harm::BlockedConsumers | Harm::StuckTransactions => keys::WOULD_GET_STUCK,
        Harm::LostMetadata => keys::WOULD_LOSE_METADATA,
        Harm::ChangedTransactions => keys::WOULD_CHANGE_TRANSACTIONS,
        Harm::Skipped => keys::WOULD_SKIP,
        Harm::EarlyDelivery => keys::WOULD_DELIVER_EARLY,
        Harm::ShiftedInternalOffsets | Harm::ShiftedOffsets => keys::WOULD_SHIFT,
        Harm::LostByCrash => keys::WOULD_LOSE_AT_CRASH,
        Harm::Refetch | Harm::RefetchInternal => keys::WOULD_REFETCH,
        Harm::LostInternal => keys::WOULD_LOSE_INTERNAL,
        Harm::Retention => keys::WOULD_EXPIRE,
        Harm::Redelivery => keys::WOULD_REDELIVER,
        Harm::LostIndex => keys::WOULD_LOSE_INDEX,
        Harm::IncompleteRepair | Harm::Nothing => return None,
    })
}

fn harm(context: &SummaryContext<'_>, harms: &[(Harm, String)]) -> Sentence {
    let diagnosis = context.diagnosis;
    if let Some(n) = context.uncertain_message_count() {
        return context.count_sentence(keys::INCIDENT_MAY_BE_DELETED, n);
    }
    let is_uncertain = diagnosis.action() == AdvisedAction::Unknown;
    let torn_bytes = diagnosis
        .as_it_is()
        .map_or(0, |ledger| ledger.total.torn_bytes);
    let key = match (diagnosis.headline(), harms.first()) {
        (Headline::CopyNow(n), _) => return context.count_sentence(keys::INCIDENT_OVERWRITES, *n),
        (Headline::StartAfterTruncation, _) => keys::INCIDENT_LOST_EARLIER,
        (Headline::NoResult, _) => keys::INCIDENT_UNKNOWN,
        (_, Some(_)) if is_uncertain => keys::INCIDENT_HARMS_UNCERTAIN,
        (_, Some((worst, _))) if *worst >= Harm::Redelivery && torn_bytes == 0 => {
            keys::INCIDENT_HARMS_MINOR
        }
        (_, Some(_)) => keys::INCIDENT_HARMS,
        _ if is_uncertain || diagnosis.as_it_is().is_none() => keys::INCIDENT_UNKNOWN,
        _ if torn_bytes > 0 => keys::INCIDENT_TORN,
        _ if diagnosis.action() != AdvisedAction::Start => keys::INCIDENT_UNKNOWN,
        _ if Plan::unread_bytes(context.plans) > 0 => keys::UNREAD_INCIDENT,
        _ => keys::INCIDENT_LOSES_NONE,
    };
    let clauses = harms.iter().map(|(_, clause)| clause.clone());
    let harms = context.join_clauses(clauses.collect());
    context.sentence(key, &facts! { harms = harms, bytes = torn_bytes })
}

fn remedy(context: &SummaryContext<'_>) -> Sentence {
    let diagnosis = context.diagnosis;
    let action = diagnosis.action();
    // The opening names the fault, so the step against expiry would read as its cure.
    let has_fault = diagnosis.has_fault();
    let is_minor = |step: &AdvisedStep| has_fault && matches!(step.kind, StepKind::KeepExpired(_));
    let with_step = |key, is_wanted: &dyn Fn(&AdvisedStep) -> bool| {
        let steps = (diagnosis.steps().iter()).filter(|step| is_wanted(step) && !is_minor(step));
        let steps = steps.flat_map(|step| describe_steps(context, slice::from_ref(step)));
        let mut sentences = steps.map(|step| step.in_prose);
        let first = sentences.find(|sentence| !sentence.is_empty())?;
        Some(context.text(key).then(first.first_sentence()))
    };
    let decides = |step: &AdvisedStep| applies(step, |remedy| remedy.action() == action);
    let is_by_hand = |step: &AdvisedStep| applies(step, |remedy| remedy.finding().is_some());
    // Steps that assume no copy repair the store, although the action is to restore it.
    let repairs_instead =
        context.applied_plan().is_some() && !diagnosis.steps().iter().any(decides);
    match (action, diagnosis.headline()) {
        (AdvisedAction::Unknown, _) => with_step(keys::INCIDENT_COMPLETE, &|_| true)
            .unwrap_or_else(|| context.text(keys::INCIDENT_NO_ADVICE)),
        (_, Headline::CopyNow(_)) => context.text(keys::INCIDENT_EXPORT),
        (AdvisedAction::Restore | AdvisedAction::Configure, _) if !repairs_instead => {
            with_step(keys::INCIDENT_WAIT, &decides)
                .unwrap_or_else(|| context.text(keys::INCIDENT_WAIT_FOR_STEPS))
        }
        (_, Headline::CheckOtherNodes | Headline::StartInOrder(_)) => {
            context.text(keys::INCIDENT_COMPARE)
        }
        _ if diagnosis.steps().iter().any(compares_nodes) => context.text(keys::INCIDENT_COMPARE),
        _ if action == AdvisedAction::Repair || context.applied_plan().is_some() => repair(context),
        (_, Headline::Start(Objection::Harm(Harm::Refetch, _))) => {
            context.text(keys::INCIDENT_REFETCH)
        }
        (_, Headline::Start(Objection::NoLog)) => context.text(keys::INCIDENT_CHECK_VOLUME),
        (_, Headline::StartAfterTruncation) => context.text(keys::INCIDENT_RESEND),
        _ if diagnosis.exports_all_losses() => context.text(keys::INCIDENT_EXPORT_INTACT),
        _ if leaves_only_consumed_losses(context) && !diagnosis.steps().iter().any(is_by_hand) => {
            context.text(keys::INCIDENT_START_WITH_CARE)
        }
        _ if context.lost_user_message_count() > 0 => {
            let mut before = diagnosis
                .steps()
                .iter()
                .take_while(|it| !it.starts_broker());
            let mut facts = facts! {};
            if before.any(is_by_hand) {
                facts.extend(facts! { first = context.language.text(keys::INCIDENT_STEPS_FIRST) });
            }
            context.sentence(keys::INCIDENT_RESEND, &facts)
        }
        (_, Headline::AllClear(_)) if diagnosis.steps().iter().all(AdvisedStep::starts_broker) => {
            context.text(keys::INCIDENT_NO_STEP)
        }
        _ => with_step(keys::INCIDENT_PRECAUTION, &is_by_hand)
            .unwrap_or_else(|| context.text(keys::INCIDENT_START_WITH_CARE)),
    }
}

fn applies(step: &AdvisedStep, matches: impl Fn(&Remedy) -> bool) -> bool {
    matches!(&step.kind, StepKind::Apply(remedies) | StepKind::KeepExpired(remedies) if remedies.iter().any(&matches))
}

fn compares_nodes(step: &AdvisedStep) -> bool {
    matches!(step.kind, StepKind::CompareNodes)
}

fn is_about_absent_records(finding: &Finding) -> bool {
    finding.is(FindingRole::MissingLogFile)
        || ids::subject(&finding.id) == Some(ClaimSubject::Partitions) && finding.is_serious()
}

fn depends_on_restore(context: &SummaryContext<'_>, problem: &Problem) -> bool {
    is_cause(problem)
        && matches!(
            context.diagnosis.consequences(&[problem]),
            [_, Consequence::DependsOnRestore]
        )
}

/// Recommends the repair, with what it saves and what stays lost.
fn repair(context: &SummaryContext<'_>) -> Sentence {
    let diagnosis = context.diagnosis;
    let saved = diagnosis.saved_messages();
    let mut facts = facts! {};
    facts.extend((saved > 0).then(|| ("saved".into(), saved.into())));
    let is_manual =
        |remedy: &Remedy| remedy.finding().is_some() || matches!(remedy, Remedy::Settings { .. });
    let is_by_hand = |step: &AdvisedStep| {
        applies(step, is_manual)
            || matches!(
                step.kind,
                StepKind::AfterStartup(_) | StepKind::ChooseFirstOffsets
            )
    };
    let has_other_steps = diagnosis.steps().iter().any(is_by_hand);
    if has_other_steps {
        facts.extend(facts! { more = context.language.text(keys::INCIDENT_OTHER_STEPS) });
    }
    let after = diagnosis.advised().map(|ledger| {
        // The plans of an edited store do not count the messages that the edit has destroyed.
        let unsaved = context.lost_user_message_count().saturating_sub(saved);
        (ledger.total.lost().max(unsaved), ledger.is_lower_bound())
    });
    let restores = || (diagnosis.problems().iter()).any(|it| depends_on_restore(context, it));
    let key = match after {
        None => keys::INCIDENT_AFTER_UNKNOWN,
        Some((0, _)) if restores() => keys::INCIDENT_AFTER_RESTORE,
        Some((0, _)) => keys::INCIDENT_AFTER_NONE,
        Some((lost, is_lower_bound)) => {
            facts.extend(context.amount(lost, is_lower_bound));
            keys::INCIDENT_AFTER
        }
    };
    let result = context.sentence(key, &facts).to_string();
    facts.extend(facts! { result = result });
    let key = match diagnosis.headline() {
        // The repair is not the cure for the worst harm.
        Headline::Wait {
            reason: WaitReason::Uncounted(_),
            repair: Some(RepairEffect::LimitsHarm),
            ..
        } if has_other_steps => keys::INCIDENT_STEPS_WITH_REPAIR,
        _ => keys::INCIDENT_REPAIR,
    };
    context.sentence(key, &facts)
}
