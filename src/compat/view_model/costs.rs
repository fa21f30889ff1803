//! The last chapters of a released page's story: what the startup costs, and why.
//!
//! A step shows only what the broker does. Many losses have no step at all, such as those of a
//! missing queue, so these chapters are made from the verdict and from the map of the losses.

use crate::contents::loss_map::LossClass;
use crate::decode::num::long_of;
use crate::facts;
use crate::language::{Sentence, keys, numbers};
use crate::model::result::advice::AdvisedAction;
use crate::view_model::Tone;
use crate::view_model::diagram::DiagramInput;
use crate::view_model::layout::story::Chapter;
use crate::view_model::results::losses::topic_label;
use crate::view_model::summary::Summary;
use std::cmp::Reverse;

/// A chapter names this many of the topics or partitions that lose the most.
const MAX_NAMES: usize = 3;

/// A chapter without steps.
#[derive(Clone, Debug, PartialEq)]
pub struct CostChapter {
    pub title: String,
    pub detail: Sentence,
    /// The number of lost user messages that the chapter accounts for.
    pub lost: u64,
    /// True if the story opens on this chapter, and not on a step.
    pub opens_story: bool,
}

/// Returns the cause, one chapter for each way in which user messages are lost, and any condition
/// of the advice to start. `summary` is `None` until there is advice.
pub fn cost_chapters(
    input: &DiagramInput<'_>,
    chapters: &[Chapter],
    summary: Option<&Summary>,
) -> Vec<CostChapter> {
    let chapter = |key, detail: Sentence, opens_story| CostChapter {
        title: input.phrase(key, &facts! {}),
        detail,
        lost: 0,
        opens_story,
    };
    // The chapter in which the scan stops explains a truncation better than the summary does.
    let is_told = input.outcome.end.gets_ready() && chapters.iter().any(Chapter::stops_early);
    let cause = summary
        .and_then(|summary| summary.cause.clone())
        .filter(|_| !is_told);
    let classes = [
        (LossClass::Truncated, keys::COSTS_TRUNCATED),
        (LossClass::Destroyed, keys::COSTS_DESTROYED),
        (LossClass::Unreachable, keys::COSTS_UNREACHABLE),
        (LossClass::Undelivered, keys::COSTS_UNDELIVERED),
    ];
    let losses = (classes.into_iter()).filter_map(|(class, key)| loss_chapter(input, class, key));
    let conditional =
        summary.filter(|it| it.action == AdvisedAction::Start && it.tone != Tone::Verified);
    let conditions = conditional.map(|summary| {
        let sentences = summary.fix.iter().chain(&summary.conditions).cloned();
        sentences.fold(Sentence::default(), Sentence::then)
    });
    let conditions = conditions.filter(|conditions| !conditions.is_empty());
    (cause
        .map(|cause| chapter(keys::SCREEN_CAUSE, cause, true))
        .into_iter())
    .chain(losses)
    .chain(conditions.map(|conditions| chapter(keys::COSTS_CONDITIONS, conditions, false)))
    .collect()
}

fn loss_chapter(input: &DiagramInput<'_>, class: LossClass, key: &str) -> Option<CostChapter> {
    let language = input.language;
    let rows = input.data.losses().rows.iter();
    let rows =
        rows.filter_map(|(name, row)| Some((name, row.classes.get(&class)?.user_messages())));
    let mut rows: Vec<_> = rows.filter(|(_, lost)| *lost > 0).collect();
    rows.sort_by_key(|(_, lost)| Reverse(*lost));
    let lost = rows
        .iter()
        .map(|(_, lost)| *lost)
        .reduce(u64::saturating_add)?;
    let names = rows.iter().take(MAX_NAMES).map(|(name, lost)| {
        format!(
            "{} ({})",
            topic_label(name, language),
            numbers::grouped(long_of(*lost))
        )
    });
    let names = Vec::from_iter(names).join(language.text(keys::LOSSES_AND));
    let text = if rows.len() > MAX_NAMES {
        keys::COSTS_MOSTLY_IN
    } else {
        keys::COSTS_IN
    };
    Some(CostChapter {
        title: input.phrase(key, &facts! { n = lost }),
        detail: language.sentence(text, &facts! { names = names }),
        lost,
        opens_story: false,
    })
}
