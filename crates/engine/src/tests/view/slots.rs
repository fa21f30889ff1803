//! No text about any RocketMQ case has an empty slot, in either language.

use analysed::advice;
use analysed::case::Case;
use analysed::{cases_of_all_layouts, parallel_map, recover, recovery_options, store_of};
use std::collections::BTreeSet;
use storescope_language::{Language, Sentence, numbers, sentence};
use storescope_model::Facts;
use storescope_model::result::outcome::Outcome;
use storescope_view::common::steps;
use storescope_view::text;

/// Returns true if a sentence has an empty slot, which is rendered as its name in braces.
fn has_empty_slot(sentence: &Sentence) -> bool {
    let text = sentence.to_string();
    let mut rest = text.as_str();
    while let Some((_, after)) = rest.split_once('{') {
        let name = after.split('}').next().unwrap_or("");
        if after.contains('}') && !name.is_empty() && name.chars().all(char::is_alphanumeric) {
            return true;
        }
        rest = after;
    }
    false
}

fn empty_slots(outcome: &Outcome, language: Language) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let mut look = |what: String, sentence: &Sentence| {
        if has_empty_slot(sentence) {
            found.insert(format!("{what}: {sentence}"));
        }
    };
    for step in &outcome.trace.steps {
        look(step.rule.to_string(), &steps::sentence(step, language));
        for part in ["when", "then"] {
            let key = format!("rule.{}.{part}", step.rule);
            if language.find(&key).is_some() {
                look(key.clone(), &language.sentence(&key, &step.facts));
            }
        }
        for (rule, _) in &step.tally {
            look(
                format!("inside: {rule}"),
                &steps::tally_sentence(rule, language),
            );
        }
    }
    for finding in &outcome.findings {
        let key = format!("finding.{}", finding.id);
        look(key.clone(), &language.sentence(&key, &finding.facts));
    }
    for line in text::verdict_lines(outcome, language) {
        look("verdict".to_owned(), &Sentence::plain(&line));
    }
    look(
        "next".to_owned(),
        &advice::sentence(outcome, None, language),
    );
    found
}

#[test]
fn no_sentence_about_any_case_has_an_empty_slot() {
    let cases: Vec<Case> = cases_of_all_layouts();
    let found = parallel_map(&cases, |case| {
        let outcome = recover(&store_of(case.store()), &recovery_options(case)).outcome;
        let languages = Language::ALL.into_iter();
        languages
            .flat_map(|language| empty_slots(&outcome, language))
            .collect::<Vec<_>>()
    });
    let found: BTreeSet<String> = found.into_iter().flatten().collect();
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn an_empty_slot_is_detected() {
    let gap = sentence::fill("{queue} ends", &Facts::new(), Language::English);
    assert!(has_empty_slot(&gap));
    assert!(!has_empty_slot(&Sentence::plain("a { b } and {}")));
}

#[test]
fn durations_and_sets_are_written_as_prose() {
    let facts =
        storescope_model::facts! { span = numbers::format_duration(15_240), stored = "{1}" };
    let text = |language: Language, key| language.plain(key, &facts).replace('\u{a0}', " ");
    assert_eq!(
        text(Language::English, "assumes.startup-now"),
        "Startup now (down for 4 h 14 min)"
    );
    assert!(text(Language::Chinese, "assumes.startup-now").contains("4 小时 14 分钟"));
    assert!(text(Language::English, "next.k-voters-changed").contains("the node list 1."));
}

#[test]
fn the_reason_for_an_exception_is_translated_if_it_is_known() {
    for (why, shown) in [("an invalid topic id", "topic ID 无效"), ("other", "other")] {
        let facts = storescope_model::facts! { why = why };
        let text = sentence::fill("{why:exception}", &facts, Language::Chinese);
        assert_eq!(text.to_string(), shown);
    }
}
