//! Parses and edits the filter that the user types above the lost messages:
//! `topic:Order* fate:cut is:readable time:2026-03-02`.

use super::filter_terms::{has_term, retain_terms, split_terms};
use super::message_filter::{self, FilterFields, MESSAGE_FIELDS, RECORD_FIELDS};
use storescope_language::numbers;
use storescope_model::contents::loss_table::LossFilter;
use storescope_model::result::losses::{LossCount, LossFate};

/// The field names that the filter accepts, in the order in which the help lists them.
pub(crate) const LOSS_FIELDS: FilterFields = &[
    "topic", "queue", "offset", "key", "id", "uniq", "tag", "time", "fate", "is",
];

/// The term that makes the list of messages show the lost ones.
pub const LOST: &str = "is:lost";
/// The term that selects what stays lost after the advised steps.
pub const AFTER_STEPS: &str = "after:steps";

/// A parsed filter, with the terms that could not be parsed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ParsedLossFilter {
    pub filter: LossFilter,
    pub unknown: Vec<String>,
}

/// Parses the text of a filter.
pub(crate) fn parse(text: &str) -> ParsedLossFilter {
    let mut parsed = ParsedLossFilter::default();
    let mut of_messages = Vec::new();
    for word in split_terms(text) {
        match word.split_once(':') {
            // These choose the list, and no rows in it.
            _ if [LOST, AFTER_STEPS].contains(&word.as_str()) => {}
            Some(("is", "readable")) => parsed.filter.readable = true,
            Some(("is", "user")) => parsed.filter.user = Some(true),
            Some(("is", "internal")) => parsed.filter.user = Some(false),
            Some(("fate", name)) if parse_fate(name).is_some() => {
                parsed.filter.fate = parse_fate(name)
            }
            Some(("fate" | "is" | "after", _)) => parsed.unknown.push(word),
            // These need the bytes of a message, which a lost one may not have.
            Some((name, _)) if is_of_stored_only(name) => parsed.unknown.push(word),
            _ => of_messages.push(word),
        }
    }
    let message = message_filter::parse_terms(of_messages, LOSS_FIELDS);
    parsed.filter.message = message.filter;
    parsed.unknown.extend(message.unknown);
    parsed
}

/// Parses the filter of the page's list. If user messages and other records are both lost, the page
/// lists the user messages until the filter asks for the others.
pub fn parse_for_view(text: &str, count: &LossCount) -> ParsedLossFilter {
    let mut parsed = parse(text);
    let is_mixed = (1..count.lost()).contains(&count.lost_user_messages());
    parsed.filter.user = parsed.filter.user.or(is_mixed.then_some(true));
    parsed
}

fn is_of_stored_only(field: &str) -> bool {
    !LOSS_FIELDS.contains(&message_filter::field_named(field))
        && (MESSAGE_FIELDS.contains(&field) || RECORD_FIELDS.contains(&field))
}

fn parse_fate(word: &str) -> Option<LossFate> {
    LossFate::ALL.into_iter().find(|fate| fate.as_str() == word)
}

/// Returns the filter term for the hour that starts at `ms`.
pub fn hour_term(ms: i64) -> String {
    let time = numbers::time(ms);
    let (day, clock) = time.split_once(' ').unwrap_or((&time, ""));
    let hour = clock.get(..2).unwrap_or("");
    format!("time:{day}T{hour}:00..{hour}:59")
}

/// Returns true if the filter `text` contains all the given terms.
pub fn has_terms(text: &str, terms: &[String]) -> bool {
    let mut wanted = terms.iter().flat_map(|term| split_terms(term));
    wanted.all(|term| has_term(text, &term))
}

/// Adds terms to the filter `text`, or removes them if `text` already contains them all. An added
/// term replaces any other term for the same field, except that `is:` terms combine.
pub fn toggle_terms(text: &str, terms: &[String]) -> String {
    let name = |word: &str| match word.split_once(':')? {
        ("is", _) => Some(word.to_owned()),
        (name, _) => Some(name.to_owned()),
    };
    let others = retain_terms(text, |there| {
        terms.iter().all(|term| name(term) != name(there))
    });
    let others = Some(others).filter(|others| !others.is_empty()).into_iter();
    let added = terms.iter().filter(|_| !has_terms(text, terms)).cloned();
    others.chain(added).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loss_terms_combine_with_message_terms() {
        let parsed = parse("topic:Order* fate:cut is:readable k17 fate:lost");
        assert_eq!(parsed.filter.fate, Some(LossFate::Cut));
        assert!(parsed.filter.readable && parsed.filter.message.topic.is_some());
        assert_eq!(parsed.filter.message.any.len(), 1);
        assert_eq!(parsed.unknown, ["fate:lost"]);
    }

    #[test]
    fn the_view_opens_on_the_user_messages_if_there_are_any() {
        let user = |text, cut, internal| {
            let count = LossCount {
                cut,
                internal,
                ..LossCount::default()
            };
            parse_for_view(text, &count).filter.user
        };
        assert_eq!(user("", 5, 2), Some(true));
        assert_eq!(user("is:internal", 5, 2), Some(false));
        assert_eq!([user("", 5, 0), user("", 2, 2)], [None, None]);
        let readable = ["is:readable".to_owned()];
        assert_eq!(
            toggle_terms("is:internal", &readable),
            "is:internal is:readable"
        );
    }

    #[test]
    fn toggling_adds_replaces_and_removes_terms() {
        let [cut, gone] = ["fate:cut", "fate:gone"].map(|word| [word.to_owned()]);
        let with_cut = toggle_terms("topic:\"a b\" k1", &cut);
        assert_eq!(with_cut, "topic:\"a b\" k1 fate:cut");
        let with_gone = toggle_terms(&with_cut, &gone);
        assert_eq!(with_gone, "topic:\"a b\" k1 fate:gone");
        assert_eq!(toggle_terms(&with_cut, &cut), "topic:\"a b\" k1");
    }

    #[test]
    fn a_topic_and_an_hour_are_toggled_together() {
        let terms = [
            super::super::filter_terms::format_term("topic", "Orders"),
            hour_term(1_772_460_000_000),
        ];
        let text = toggle_terms("is:readable topic:Bills", &terms);
        assert_eq!(
            text,
            "is:readable topic:Orders time:2026-03-02T14:00..14:59"
        );
        let hour = 1_772_460_000_000..=1_772_463_599_999;
        assert_eq!(parse(&text).filter.message.store_ms, Some(hour));
        assert!(has_terms(&text, &terms));
        assert_eq!(toggle_terms(&text, &terms), "is:readable");
    }
}
