//! Says what a startup would do, for a recovery that gets no advice: that of an edited copy, or of
//! another version in a comparison.

use super::{Invocation, SummaryContext, cause, warnings, with_diagnosis};
use crate::results::{losses, verdict};
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::facts;
use storescope_model::harm::Harm;
use storescope_model::result::outcome::EndKind;
use storescope_model::{Finding, Outcome};

const MAX_SIDE_EFFECTS: usize = 2;

/// Returns why startup would fail or how many messages it would lose, and then its worst side
/// effects. The count is that of the summary.
pub fn consequence(outcome: &Outcome, language: Language) -> Sentence {
    without_plans(outcome, language, describe_consequence)
}

fn without_plans(
    outcome: &Outcome,
    language: Language,
    describe: fn(&SummaryContext<'_>) -> Sentence,
) -> Sentence {
    with_diagnosis(outcome, None, |diagnosed| {
        describe(&SummaryContext::new(
            diagnosed,
            language,
            &Invocation::default(),
        ))
    })
}

/// Says why the simulated version cannot read the files. Its losses then mean nothing.
fn describe_version_conflict(context: &SummaryContext<'_>) -> Option<Sentence> {
    let conflict = context.outcome.version_conflict()?;
    let headline = context.text(keys::CONSEQUENCE_CANNOT_READ);
    Some(headline.then(context.language.finding(conflict)))
}

fn describe_consequence(context: &SummaryContext<'_>) -> Sentence {
    let failure = match context.outcome.end.kind {
        EndKind::Refused => keys::CONSEQUENCE_FAILS,
        EndKind::Hangs => keys::CONSEQUENCE_HANGS,
        EndKind::Unreadable => keys::SUMMARY_NO_RESULT,
        EndKind::Started => {
            return describe_version_conflict(context).unwrap_or_else(|| describe_costs(context));
        }
    };
    context.text(failure).then(describe_first_cause(context))
}

/// Says whether the broker starts, and then why not or at what cost.
pub(crate) fn startup_result(outcome: &Outcome, language: Language) -> Sentence {
    let end = &outcome.end;
    let of_rule = end.rule.as_ref().map(|rule| FindingText::End.key(rule));
    if let Some(own) = of_rule.and_then(|key| language.find_sentence(&key, &end.facts)) {
        return own;
    }
    without_plans(outcome, language, describe_startup)
}

fn describe_startup(context: &SummaryContext<'_>) -> Sentence {
    let failure = match context.outcome.end.kind {
        EndKind::Started if let Some(conflict) = describe_version_conflict(context) => {
            return conflict;
        }
        EndKind::Started => {
            return context
                .text(keys::VERDICT_STARTS)
                .then(describe_costs(context));
        }
        EndKind::Unreadable => return context.text(keys::VERDICT_UNREADABLE),
        EndKind::Refused => keys::VERDICT_REFUSED,
        EndKind::Hangs => keys::VERDICT_HANGS,
    };
    context.text(failure).then(describe_first_cause(context))
}

fn describe_first_cause(context: &SummaryContext<'_>) -> Sentence {
    let first = context.diagnosis.problems().first();
    first
        .map(|it| cause::describe_cause(context, it))
        .unwrap_or_default()
}

fn describe_costs(context: &SummaryContext<'_>) -> Sentence {
    let mut hazards = Vec::from_iter(context.outcome.hazards().filter(|it| it.is_serious()));
    // The count of the lost messages includes these.
    let is_counted = |it: &Finding| it.harm() == Some(Harm::LostMessages);
    hazards.retain(|hazard| context.lost_user_message_count() == 0 || !is_counted(hazard));
    hazards.sort_by_key(|hazard| hazard.severity);
    let mut side_effects = Vec::from_iter(
        hazards
            .iter()
            .map(|it| warnings::warning_for(context, it).short),
    );
    side_effects.dedup();
    (side_effects.into_iter().take(MAX_SIDE_EFFECTS))
        .fold(describe_losses(context), Sentence::then)
        .then(verdict::describe_unchecked_parts(
            context.outcome,
            context.language,
        ))
}

fn describe_losses(context: &SummaryContext<'_>) -> Sentence {
    let outcome = context.outcome;
    let language = context.language;
    let ledger = &outcome.ledger;
    let bytes = (ledger.cut_readable.bytes).saturating_add(ledger.cut_unreadable.bytes);
    // The contents of a missing file are unknown, so its absence must not read as "no message will
    // be lost".
    let is_complete =
        ledger.total.bytes > 0 && verdict::restore_advice(outcome, language).is_none();
    match (context.lost_user_message_count(), &outcome.losses) {
        (n @ 1.., _) => context.count_sentence(keys::CONSEQUENCE_LOSES, n),
        (_, Some(count)) if is_complete || count.lost() > 0 => {
            losses::describe_totals(Some(count), &outcome.broker, language)
        }
        _ if bytes > 0 => context.sentence(keys::CONSEQUENCE_TRUNCATES, &facts! { bytes = bytes }),
        _ => context.text(keys::CONSEQUENCE_TRUNCATES_NOTHING),
    }
}
