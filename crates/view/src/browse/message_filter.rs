//! Parses the filter that the user types above a table of messages:
//! `topic:Order tag:A time:2026-03-02T14:00..15:00 is:cut`.
//!
//! A term is either `field:value` or a plain search word, and quotes keep `"two words"` together.
//! Terms that cannot be parsed are reported. The available fields depend on the broker: see
//! [`FilterFields`].

use super::time_range::parse_time_range;
use std::ops::RangeInclusive;
use storescope_model::Outcome;
use storescope_model::contents::filter::{Filter, RowCategory, TextPattern};

/// A parsed filter, with the terms that could not be parsed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ParsedMessageFilter {
    pub filter: Filter,
    pub unknown: Vec<String>,
    /// The search words that look like a term, but name no field.
    pub searched_as_text: Vec<String>,
}

/// The field names that a filter accepts, in the order in which the help lists them.
pub type FilterFields = &'static [&'static str];

/// The filter fields for RocketMQ messages.
pub(crate) const MESSAGE_FIELDS: FilterFields = &[
    "topic", "queue", "offset", "physical", "at", "key", "id", "uniq", "tag", "time", "prop", "is",
];

/// The filter fields for Kafka records.
pub(crate) const RECORD_FIELDS: FilterFields = &[
    "topic",
    "partition",
    "offset",
    "at",
    "key",
    "value",
    "header",
    "time",
    "codec",
    "producer",
    "is",
];

/// Returns the filter fields for the broker of an outcome.
pub fn fields_for_broker(outcome: &Outcome) -> FilterFields {
    if outcome.broker.has_partitions() {
        RECORD_FIELDS
    } else {
        MESSAGE_FIELDS
    }
}

/// Parses the text of a filter. A term whose field is not in `names` is a plain search word.
pub fn parse(text: &str, names: FilterFields) -> ParsedMessageFilter {
    let mut parsed = ParsedMessageFilter::default();
    for word in split_terms(text) {
        let term = word.split_once(':').map(|(name, value)| match name {
            "msgId" | "offsetMsgId" => ("id", value),
            _ => (name, value),
        });
        let is_valid = match term {
            Some((name, value)) if names.contains(&name) => {
                set_field(&mut parsed.filter, name, value).is_some()
            }
            _ => {
                parsed.filter.any.push(TextPattern::new(&word));
                if term.is_some_and(|(name, value)| looks_like_term(name, value)) {
                    parsed.searched_as_text.push(word.clone());
                }
                true
            }
        };
        if !is_valid {
            parsed.unknown.push(word);
        }
    }
    parsed
}

/// Returns false for a word such as a URL or a time.
fn looks_like_term(name: &str, value: &str) -> bool {
    let is_name = !name.is_empty() && name.bytes().all(|letter| letter.is_ascii_alphabetic());
    is_name && !value.is_empty() && !value.starts_with("//")
}

/// Applies the term `name:value` to a filter. Returns `None` if the name is unknown or the
/// value is empty or invalid. Properties and headers accumulate, and any other term replaces an
/// earlier one for the same field.
fn set_field(filter: &mut Filter, name: &str, value: &str) -> Option<()> {
    if value.is_empty() {
        return None;
    }
    let pattern = || Some(TextPattern::new(value));
    match name {
        "topic" => filter.topic = pattern(),
        "key" => filter.key = pattern(),
        "uniq" => filter.unique_key = pattern(),
        "id" => filter.any.extend(pattern()),
        "tag" => filter.tag = pattern(),
        "value" => filter.value = pattern(),
        "codec" => filter.codec = pattern(),
        "producer" => filter.producer = Some(parse_range(value)?),
        "queue" | "partition" => filter.queue = Some(parse_range(value)?),
        "offset" => filter.queue_offset = Some(parse_range(value)?),
        "physical" => filter.log_offset = Some(parse_range(value)?),
        "at" => filter.stands_at = Some(parse_range(value)?),
        "time" => filter.store_ms = Some(parse_time_range(value)?),
        "prop" | "header" => filter.properties.push(match value.split_once('=') {
            Some((property, wanted)) => (property.to_owned(), Some(TextPattern::new(wanted))),
            None => (value.to_owned(), None),
        }),
        "is" => filter.only = Some(parse_category(value)?),
        _ => return None,
    }
    Some(())
}

fn parse_category(name: &str) -> Option<RowCategory> {
    match name {
        "kept" => Some(RowCategory::Kept),
        "cut" => Some(RowCategory::Cut),
        "wrong" => Some(RowCategory::Wrong),
        "end" => Some(RowCategory::Ends),
        "transactional" => Some(RowCategory::Transactional),
        "control" => Some(RowCategory::Control),
        _ => None,
    }
}

/// Splits a filter into terms at whitespace outside quotes, and removes the quotes.
pub fn split_terms(text: &str) -> Vec<String> {
    let mut terms = Vec::new();
    // This is `None` between terms. A pair of quotes alone makes an empty term.
    let mut current: Option<String> = None;
    let mut in_quotes = false;
    for c in text.chars() {
        if c.is_whitespace() && !in_quotes {
            terms.extend(current.take());
            continue;
        }
        let term = current.get_or_insert_default();
        if c == '"' {
            in_quotes = !in_quotes;
        } else {
            term.push(c);
        }
    }
    terms.extend(current);
    terms
}

/// Formats the term `name:value`, with quotes if the value contains whitespace.
pub fn format_term(name: &str, value: &str) -> String {
    if value.contains(char::is_whitespace) {
        format!("{name}:\"{value}\"")
    } else {
        format!("{name}:{value}")
    }
}

/// Parses an inclusive range: `a..b`, `a..`, `..b` or `a`.
fn parse_range(text: &str) -> Option<RangeInclusive<i64>> {
    let Some((from, to)) = text.split_once("..") else {
        let only = parse_number(text)?;
        return Some(only..=only);
    };
    let end = |text: &str, open| {
        if text.is_empty() {
            Some(open)
        } else {
            parse_number(text)
        }
    };
    Some(end(from, i64::MIN)?..=end(to, i64::MAX)?)
}

/// Parses an integer, which may have separators between its digits.
fn parse_number(text: &str) -> Option<i64> {
    let digits: String = text
        .chars()
        .filter(|c| !matches!(c, ',' | '_' | '\u{202f}' | '\u{a0}'))
        .collect();
    digits.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn named_terms_set_fields_and_other_terms_are_search_words() {
        let parsed = parse(
            "topic:Order* queue:3 offset:10..20 prop:city=Paris prop:x is:cut key-9",
            MESSAGE_FIELDS,
        );
        let filter = parsed.filter;
        assert_eq!(parsed.unknown, Vec::<String>::new());
        assert_eq!(filter.topic, Some(TextPattern::new("Order*")));
        assert_eq!(filter.queue, Some(3..=3));
        assert_eq!(filter.queue_offset, Some(10..=20));
        assert_eq!(filter.properties.len(), 2);
        assert_eq!(filter.only, Some(RowCategory::Cut));
        assert_eq!(filter.any, [TextPattern::new("key-9")]);
    }

    #[test]
    fn kafka_records_have_their_own_fields() {
        let text = "partition:3 header:trace=a value:error codec:zstd producer:-1 is:control";
        let filter = parse(text, RECORD_FIELDS).filter;
        assert_eq!(
            (filter.queue, filter.producer),
            (Some(3..=3), Some(-1..=-1))
        );
        assert_eq!(filter.properties.len(), 1);
        assert_eq!(filter.codec, Some(TextPattern::new("zstd")));
        assert_eq!(filter.only, Some(RowCategory::Control));
        let as_text = parse("tag:A", RECORD_FIELDS).filter;
        assert_eq!(
            as_text.any,
            [TextPattern::new("tag:A")],
            "no part of a record"
        );
    }

    #[test]
    fn a_word_with_an_unknown_field_is_searched_as_text_and_noted() {
        let parsed = parse("body:x http://host 14:00 msgId:7F00", MESSAGE_FIELDS);
        assert_eq!(parsed.searched_as_text, ["body:x"]);
        let words = ["body:x", "http://host", "14:00", "7F00"];
        assert_eq!(parsed.filter.any, words.map(TextPattern::new));
    }

    #[test]
    fn quotes_keep_a_value_together_and_invalid_terms_are_reported() {
        assert_eq!(
            split_terms("a \"b c\" key:\"d e\""),
            ["a", "b c", "key:d e"]
        );
        assert_eq!(format_term("key", "d e"), "key:\"d e\"");
        let parsed = parse("queue:x is:gone time:yesterday", MESSAGE_FIELDS);
        assert_eq!(parsed.unknown, ["queue:x", "is:gone", "time:yesterday"]);
        assert_eq!(parsed.filter, Filter::default());
    }
}
