//! The headline for a part of a RocketMQ store, which says first what recovery does with it. The
//! page gives it for the user's own store, and a finding takes it along into a report or a capsule.

use super::headline::unread_files;
use super::{Diagnosed, Invocation, Summary, SummaryContext};
use crate::Tone;
use crate::browse::inventory::{Inventory, KindState};
use storescope_advice::{Headline, Objection};
use storescope_language::{Language, Sentence, keys};
use storescope_model::effect::Cure;
use storescope_model::ids::{self, file_roles};
use storescope_model::replay::trace::Mark;
use storescope_model::result::basis::Basis;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::problem::Problem;
use storescope_model::{Finding, Outcome, Severity, facts};

/// Returns the finding with which a saved result keeps the headline of
/// [`Diagnosed::with_known_first`], if the input lacks `config/`.
pub fn config_wanted(outcome: &Outcome) -> Option<Finding> {
    let finding = || Finding::new(ids::CONFIG_WANTED, Severity::Info, None, facts! {});
    lacks_config(outcome).then(finding)
}

pub(crate) fn lacks_config(outcome: &Outcome) -> bool {
    !outcome.broker.has_partitions() && lacks(outcome, file_roles::CONFIG)
}

/// Returns true if absent files other than `config/` could change the action.
pub(crate) fn lacks_rest_of_store(outcome: &Outcome, basis: &Basis) -> bool {
    // The absence of `config/` alone can make the files decisive.
    basis.files.is_decisive && (!lacks_config(outcome) || lacks(outcome, file_roles::CONSUME_QUEUE))
}

fn lacks(outcome: &Outcome, role: &str) -> bool {
    let mut kinds = Inventory::of(outcome).kinds.into_iter();
    kinds.any(|kind| kind.id == role && kind.state != KindState::Provided)
}

impl Diagnosed<'_> {
    /// Replaces a headline that absent files make empty or too bold. The advice stays as it is.
    pub fn with_known_first(self, summary: Summary, language: Language) -> Summary {
        if !lacks_config(self.outcome) {
            return summary;
        }
        let invocation = Invocation::default();
        with_headline_of_part(&SummaryContext::new(self, language, &invocation), summary)
    }
}

/// Gives a saved result the headline that its author saw.
pub(super) fn as_saved(context: &SummaryContext<'_>, summary: Summary) -> Summary {
    let mut findings = context.outcome.findings.iter();
    if findings.any(|finding| finding.id == ids::CONFIG_WANTED) {
        with_headline_of_part(context, summary)
    } else {
        summary
    }
}

fn with_headline_of_part(context: &SummaryContext<'_>, summary: Summary) -> Summary {
    if !only_files_are_in_doubt(context) {
        return summary;
    }
    let lacks_more = lacks_rest_of_store(context.outcome, context.diagnosis.basis());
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
        headline: (describe_truncation(context).then(caveat)).then(unread_files(context)),
        lead: "",
        ..summary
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
