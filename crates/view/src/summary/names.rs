//! Lists the names of groups, queues and files in a sentence.

use crate::common::name_list::first_names;
use std::collections::BTreeSet;
use storescope_language::{Language, Sentence, keys};
use storescope_model::facts;
use storescope_model::{Fact, Finding};

/// A list of up to this many names is complete.
const MAX_NAMES: usize = 8;
/// A longer one has this many examples, and counts the others.
const EXAMPLES: usize = 3;

/// Lists the first few different `names`.
pub(super) fn list_names<'n>(names: impl Iterator<Item = &'n str>, language: Language) -> String {
    let mut seen = BTreeSet::new();
    let names = Vec::from_iter(names.filter(|name| seen.insert(*name)));
    let shown = if names.len() > MAX_NAMES {
        EXAMPLES
    } else {
        MAX_NAMES
    };
    first_names(names, shown, language)
}

/// Says that `sentence` also holds for those of `names` that it does not mention.
pub(super) fn same_applies_to<'n>(
    sentence: &Sentence,
    names: impl Iterator<Item = &'n str>,
    language: Language,
) -> Sentence {
    name_the_others(keys::CAUSE_SAME, sentence, names, language)
}

/// Returns the text `key` with those of `names` that `sentence` does not mention.
pub(super) fn name_the_others<'n>(
    key: &str,
    sentence: &Sentence,
    names: impl Iterator<Item = &'n str>,
    language: Language,
) -> Sentence {
    let names = list_names(names.filter(|name| !mentions(sentence, name)), language);
    language.sentence(key, &facts! { names = names })
}

/// Returns the name of what a finding is about.
pub(super) fn subject_of(finding: &Finding) -> Option<&str> {
    first_fact(finding, &["group", "queue", "topic", "path", "key"])
}

/// Returns the first of the facts with these `names`, or else the finding's file.
pub(super) fn first_fact<'f>(finding: &'f Finding, names: &[&str]) -> Option<&'f str> {
    let names = names.iter();
    let mut names = names.filter_map(|name| finding.facts.get(*name).and_then(Fact::as_text));
    names
        .next()
        .or_else(|| Some(finding.place.as_ref()?.file.as_str()))
}

/// Returns true if `name` is in `sentence`, and not only as a part of a longer name.
pub(super) fn mentions(sentence: &Sentence, name: &str) -> bool {
    let text = sentence.to_string();
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let mut parts = text.split(name).peekable();
    while let Some((before, after)) = parts.next().zip(parts.peek()) {
        if !before.ends_with(is_in_name) && !after.starts_with(is_in_name) {
            return true;
        }
    }
    name.is_empty()
}
