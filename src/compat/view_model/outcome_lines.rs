//! The complete outcome as plain lines.

use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::model::Outcome;
use crate::model::result::advice::AdvisedAction;
use crate::model::versions::release::VersionSource;
use crate::view_model::results::verdict;
use crate::view_model::text::{detail_lines, plain_text, verdict_lines};

/// Renders the complete outcome: the verdict, amounts, partitions, findings and every step.
pub fn outcome_lines(outcome: &Outcome, language: Language) -> Vec<String> {
    let fallback = verdict::advice_to_copy_older_files(outcome, language)
        .then(verdict::advice_without_plans(outcome, language));
    let mut lines = verdict_lines(outcome, language);
    let mut line = |words: String| lines.push(words);
    if outcome.broker.version_source() != VersionSource::Given {
        let release = format!("{} {}", outcome.broker.family, outcome.broker.release);
        line(language.plain(keys::CANDIDATES_ASSUMED, &facts! { release = release }));
    }
    let advice = outcome.advice.as_ref();
    let next = advice.map_or(fallback, |advice| Sentence::plain(&advice.sentence));
    let mut next = Sentence::plain(language.text(keys::NEXT_LABEL)).then(next);
    if advice.is_some_and(|advice| advice.action == AdvisedAction::Repair) {
        next = next.then(language.sentence(keys::NEXT_PLAN, &facts! {}));
    }
    line(plain_text(&next));
    lines.extend(detail_lines(outcome, language));
    lines
}
