//! The headline for a part of a RocketMQ store, which says first what recovery does with it.

use super::headline::unread_files;
use super::{Diagnosed, Invocation, Summary, SummaryContext};
use crate::Tone;
use storescope_advice::{Headline, Objection};
use storescope_language::{Language, Sentence, keys};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::replay::trace::Mark;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::problem::Problem;

impl Diagnosed<'_> {
    /// Words the headline for an input without `config/`, which perhaps `lacks_more`.
    pub(crate) fn with_headline_of_part(
        self,
        summary: Summary,
        lacks_more: bool,
        language: Language,
    ) -> Summary {
        let invocation = Invocation::default();
        let context = SummaryContext::new(self, language, &invocation);
        if !only_files_are_in_doubt(&context) {
            return summary;
        }
        let (tone, caveat) = match (context.uncertain_message_count(), lacks_more) {
            (Some(n), true) => (Tone::Warn, context.count_sentence(keys::KNOWN_ADD_REST, n)),
            (Some(n), false) => (
                Tone::Warn,
                context.count_sentence(keys::KNOWN_ADD_CONFIG, n),
            ),
            (None, _) if summary.lost > 0 => (Tone::Lost, context.text(keys::KNOWN_WAIT)),
            (None, true) => (Tone::Plain, context.text(keys::KNOWN_PARTIAL)),
            (None, false) => (Tone::Plain, context.text(keys::KNOWN_NO_CONFIG)),
        };
        Summary {
            tone,
            headline: (describe_truncation(&context).then(caveat)).then(unread_files(&context)),
            lead: "",
            ..summary
        }
    }
}

fn only_files_are_in_doubt(context: &SummaryContext<'_>) -> bool {
    let diagnosis = context.diagnosis;
    let applies = match diagnosis.headline() {
        Headline::NoAdvice => diagnosis.limits().all(|it| it.has_cure(Cure::ProvideFiles)),
        Headline::AllClear(_)
        | Headline::Start(Objection::AbsentFiles | Objection::Expiry(_) | Objection::Unread) => {
            context.lost_user_message_count() == 0 && context.applied_plan().is_none()
        }
        _ => false,
    };
    applies && context.outcome.end.kind == EndKind::Started
}

fn describe_truncation(context: &SummaryContext<'_>) -> Sentence {
    let outcome = context.outcome;
    let ledger = &outcome.ledger;
    let truncates = ledger.cut_readable.bytes > 0 || ledger.cut_unreadable.bytes > 0;
    let end = outcome.marks.get(&Mark::PROCESS_OFFSET);
    match end.and_then(|mark| mark.after).filter(|_| truncates) {
        Some(offset) => {
            // The losses of the problems, without the broker's own records.
            let problems = context.diagnosis.problems().iter();
            let truncations = problems.filter(|problem| problem.cause.kind.truncates());
            let lost = truncations.filter_map(Problem::lost_as_it_is);
            let mut facts = facts! { offset = offset };
            let n = lost.fold(0, u64::saturating_add);
            facts.extend((n > 0).then(|| ("n".into(), n.into())));
            context.sentence(keys::KNOWN_TRUNCATES, &facts)
        }
        None if outcome.counts.queue_entries_cut > 0 => context.text(keys::KNOWN_KEEPS_LOG),
        None => context.text(keys::KNOWN_NOTHING),
    }
}
