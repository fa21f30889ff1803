//! Says what a startup would do, for a recovery that gets no advice: that of an edited copy, or of
//! another version in a comparison.

use super::{SummaryContext, cause, warnings};
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::recovery::Outcome;
use crate::recovery::result::outcome::EndKind;
use crate::view_model::results::{losses, verdict};

const MAX_SIDE_EFFECTS: usize = 2;

/// Returns why startup would fail or how many messages it would lose, and then its worst side
/// effects. The count is that of the summary.
pub fn consequence(outcome: &Outcome, language: Language) -> Sentence {
    let context = SummaryContext::new(outcome, None, language);
    let failure = match outcome.end.kind {
        EndKind::Refused => keys::CONSEQUENCE_FAILS,
        EndKind::Hangs => keys::CONSEQUENCE_HANGS,
        EndKind::Unreadable => keys::SUMMARY_NO_RESULT,
        EndKind::Started => {
            let warnings = warnings::warnings(&context, &[], &[]).into_iter();
            let side_effects = warnings.filter(|warning| warning.finding.hazard.is_some());
            return (side_effects.take(MAX_SIDE_EFFECTS))
                .fold(describe_losses(&context), |all, warning| {
                    all.then(warning.short)
                })
                .then(verdict::describe_unchecked_parts(outcome, language));
        }
    };
    let cause = cause::find_cause(&context).map(|cause| cause.sentence);
    context.text(failure).then(cause.unwrap_or_default())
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
