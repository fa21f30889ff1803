//! The advice in words. The command line, the page and the report all show this sentence.

use super::verdict::{limited, older_files, restore, without_plans};
use super::{Tone, plans};
use crate::facts;
use crate::language::{Language, Sentence};
use crate::recovery::advice::{Action, Advice, Reason};
use crate::recovery::plan::{Plan, Prerequisite};
use crate::recovery::{Outcome, Severity};

/// Returns the `advice` member of the JSON. `plans` are ordered best first, and are `None` if the assessment failed.
pub fn advice(outcome: &Outcome, plans: Option<&[Plan]>) -> Advice {
    Advice {
        action: Action::of(outcome, plans),
        sentence: sentence(outcome, plans, Language::English).to_string(),
    }
}

/// Says what to do, and what must be true for it.
pub fn sentence(outcome: &Outcome, plans: Option<&[Plan]>, language: Language) -> Sentence {
    let say = |key: &str| language.sentence(key, &facts! {});
    let advice = match Reason::of(outcome, plans) {
        Reason::NoResult | Reason::DoesNotStart | Reason::NotAssessed => {
            without_plans(outcome, language)
        }
        Reason::Limited => {
            let limits = outcome
                .limits()
                .filter(|finding| finding.severity < Severity::Info);
            let remedies = limits.filter_map(|finding| {
                let key = format!("restore.{}", finding.id);
                language
                    .find(&key)
                    .map(|_| language.sentence(&key, &finding.facts))
            });
            remedies.fold(
                say("advice.limited").then(limited(outcome, language)),
                Sentence::then,
            )
        }
        Reason::Follow(best) => follow(outcome, best, plans.unwrap_or_default(), language),
    };
    older_files(outcome, language).then(advice)
}

/// Returns the colour of an action, or `None` if the startup itself decides it.
pub fn tone(action: Action) -> Option<Tone> {
    match action {
        Action::Start => None,
        Action::Unknown => Some(Tone::Warn),
        Action::Repair | Action::Restore | Action::Configure => Some(Tone::Lost),
    }
}

fn follow(outcome: &Outcome, best: &Plan, all: &[Plan], language: Language) -> Sentence {
    let say = |key: &str| language.sentence(key, &facts! {});
    let first = best.prerequisite.as_ref();
    let is_urgent = first.is_some_and(|first| first.action != Action::Start);
    let mut parts = Vec::new();
    if best.needs_a_backup() {
        parts.push(say("advice.wait"));
        parts.extend(plans::to_do(best, language));
    } else if !best.is_as_it_is() {
        parts.extend(plans::next(all, language));
        if Action::of(outcome, Some(all)) == Action::Configure {
            parts.extend(plans::settings(best, language));
        }
        // A repair can hide that a file is missing, so the unrepaired startup is asked too.
        let urgent = first.filter(|_| is_urgent);
        let urgent = urgent.map(|first| prerequisite(first, language));
        parts.extend(urgent.or_else(|| restore(outcome, language)));
    } else if is_urgent {
        parts.push(say("advice.wait"));
        parts.extend(first.map(|first| prerequisite(first, language)));
    } else {
        parts.extend(start(outcome, best, all, language));
        parts.extend(first.map(|first| prerequisite(first, language)));
    }
    // Conditions that only apply to the other branch are shown with its plan.
    let notes = best
        .notes
        .iter()
        .filter(|note| note.id != "plan-if-slave" && note.id != "plan-if-follower");
    parts.extend(notes.map(|note| language.finding(note)));
    if best.expect.unexamined_bytes > 0 {
        parts.push(language.sentence(
            "advice.unexamined",
            &facts! { bytes = best.expect.unexamined_bytes },
        ));
    }
    parts.into_iter().fold(Sentence::default(), Sentence::then)
}

/// Words the advice to start the store as it is.
fn start(outcome: &Outcome, plan: &Plan, all: &[Plan], language: Language) -> Vec<Sentence> {
    let expect = &plan.expect;
    let losses = expect.losses.unwrap_or_default();
    let is_lossy = expect.permanently_lost() != Some(0)
        || losses.torn_bytes > 0 && losses.refetched == 0 && plan.notes.is_empty();
    let has_restore = all.iter().any(Plan::needs_a_backup);
    let parts = [
        ("advice.start", true),
        ("advice.start.beyond-repair", is_lossy),
        ("advice.start.or-restore", is_lossy && has_restore),
        ("advice.start.copy-first", is_lossy && losses.readable > 0),
        (
            "advice.start.index-lost",
            outcome.counts.index_entries_lost > 0,
        ),
    ];
    let keys = parts.into_iter().filter(|(_, applies)| *applies);
    let sentences = keys.map(|(key, _)| language.sentence(key, &facts! {}));
    sentences.chain(plans::obstacles(plan, language)).collect()
}

pub(super) fn prerequisite(first: &Prerequisite, language: Language) -> Sentence {
    let keys = ["restore", "next"].map(|prefix| format!("{prefix}.{}", first.finding.id));
    match keys.iter().find(|key| language.find(key).is_some()) {
        Some(key) => language.sentence(key, &first.finding.facts),
        None => language.finding(&first.finding),
    }
}
