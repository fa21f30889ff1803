//! Parses the filter that the user types above a table of messages:
//! `topic:Order tag:A time:2026-03-02T14:00..15:00 is:cut`.
//!
//! A term is either `field:value` or a plain search word. A row must match every field, and one of
//! the terms for a field. Terms that cannot be parsed are reported. The available fields depend on
//! the broker: see [`FilterFields`].

use super::filter_terms::split_terms;
use super::time_range::parse_time_range;
use std::collections::BTreeMap;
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
    fields_for_logs(outcome.broker.has_partitions())
}

/// Like [`fields_for_broker`], for a comparison of nodes, which has no outcome.
pub fn fields_for_logs(has_partitions: bool) -> FilterFields {
    if has_partitions {
        RECORD_FIELDS
    } else {
        MESSAGE_FIELDS
    }
}

/// Parses the text of a filter. A term whose field is not in `names` is a plain search word.
pub fn parse(text: &str, names: FilterFields) -> ParsedMessageFilter {
    parse_terms(split_terms(text), names)
}

/// Like [`parse`], for the terms that are left once a list has taken its own.
pub(super) fn parse_terms(terms: Vec<String>, names: FilterFields) -> ParsedMessageFilter {
    let terms = with_slots_as_fields(terms);
    let mut parsed = ParsedMessageFilter::default();
    let mut values: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for word in &terms {
        let term = (word.split_once(':')).map(|(name, value)| (field_named(name), value));
        match term {
            Some((field, value)) if names.iter().any(|name| field_named(name) == field) => {
                match condition(field, value) {
                    Some(_) => values.entry(field).or_default().push(value),
                    None => parsed.unknown.push(word.clone()),
                }
            }
            _ => {
                add_search_word(&mut parsed.filter, word);
                if term.is_some_and(|(name, value)| looks_like_term(name, value)) {
                    parsed.searched_as_text.push(word.clone());
                }
            }
        }
    }
    for (field, values) in values {
        add_field(&mut parsed.filter, field, &values);
    }
    parsed
}

/// Returns the field that `name` stands for. Each broker also takes the other's name for a field.
pub(super) fn field_named(name: &str) -> &str {
    match name {
        "msgId" | "offsetMsgId" => "id",
        "partition" => "queue",
        "header" => "prop",
        _ => name,
    }
}

/// Rewrites the cell `1 # 17`, a queue with an offset, as the terms for those two fields.
fn with_slots_as_fields(terms: Vec<String>) -> Vec<String> {
    let mut rewritten: Vec<String> = Vec::new();
    for term in terms {
        if let [.., queue, sign] = rewritten.as_mut_slice()
            && sign == "#"
            && let Some(number) = queue.rsplit(':').next().and_then(parse_number)
            && parse_number(&term).is_some()
        {
            (*queue, *sign) = (format!("queue:{number}"), format!("offset:{term}"));
        } else {
            rewritten.push(term);
        }
    }
    rewritten
}

/// Adds a word that may occur in any text. If it reads as a time, the name of a queue or an offset
/// such as `#17`, it also selects that.
fn add_search_word(filter: &mut Filter, word: &str) {
    let as_field = match word.strip_prefix('#') {
        Some(offset) => condition("offset", offset),
        None if word.contains(':') && word.contains('-') => condition("time", word),
        None => named_queue(word),
    };
    match as_field.zip(condition("id", word)) {
        Some(readings) => filter.either.push(<[_; 2]>::from(readings).into()),
        None => filter.any.push(pattern_of(word)),
    }
}

/// Adds all terms for one field, whose `values` are valid.
fn add_field(filter: &mut Filter, field: &str, values: &[&str]) {
    let conditions = values.iter().filter_map(|value| condition(field, value));
    match (field, values) {
        // These describe different things about a message, so all of them must hold.
        ("prop", _) => (filter.properties).extend(conditions.flat_map(|it| it.properties)),
        ("is", [_, _, ..]) => filter.either.extend(conditions.map(|it| vec![it])),
        (_, [value]) if set_field(filter, field, value).is_some() => {}
        _ => filter.either.push(conditions.collect()),
    }
}

/// Returns the filter of the single term `field:value`, if that is valid.
fn condition(field: &str, value: &str) -> Option<Filter> {
    let mut filter = Filter::default();
    match set_field(&mut filter, field, value) {
        Some(()) => Some(filter),
        None => named_queue(value).filter(|_| field == "queue"),
    }
}

/// Returns the filter for a queue such as `Orders/1`, or a partition such as `orders-1`.
fn named_queue(name: &str) -> Option<Filter> {
    // A folder that Kafka has set aside has a suffix after the partition's number.
    let is_set_aside = ["-delete", "-future", "-stray"]
        .iter()
        .any(|it| name.ends_with(it));
    let name = if is_set_aside {
        name.rsplit_once('.')?.0
    } else {
        name
    };
    let (topic, number) = name.rsplit_once(['/', '-'])?;
    let number = number.parse().ok().filter(|_| !topic.is_empty())?;
    Some(Filter {
        topic: Some(TextPattern::new(topic)),
        queue: Some(number..=number),
        ..Filter::default()
    })
}

/// A shortened cell ends with `…`, which stands for any text.
fn pattern_of(text: &str) -> TextPattern {
    match text.strip_suffix('…') {
        Some(start) => TextPattern::new(&format!("{start}*")),
        None => TextPattern::new(text),
    }
}

/// Returns false for a word such as a URL or a time.
fn looks_like_term(name: &str, value: &str) -> bool {
    let is_name = !name.is_empty() && name.bytes().all(|letter| letter.is_ascii_alphabetic());
    is_name && !value.is_empty() && !value.starts_with("//")
}

/// Applies the term `name:value` to a filter. Returns `None`, and changes nothing, if the name is
/// unknown or the value is empty or invalid.
fn set_field(filter: &mut Filter, name: &str, value: &str) -> Option<()> {
    if value.is_empty() {
        return None;
    }
    let pattern = || Some(pattern_of(value));
    match name {
        "topic" => filter.topic = pattern(),
        "key" => filter.key = pattern(),
        "uniq" => filter.unique_key = pattern(),
        "id" => filter.any.extend(pattern()),
        "tag" => filter.tag = pattern(),
        "value" => filter.value = pattern(),
        "codec" => filter.codec = pattern(),
        // The table shows a producer with its epoch, as in `7/0`.
        "producer" => filter.producer = Some(parse_range(value.split('/').next()?)?),
        "queue" => filter.queue = Some(parse_range(value)?),
        "offset" => filter.queue_offset = Some(parse_range(value)?),
        "physical" => filter.log_offset = Some(parse_range(value)?),
        "at" => filter.stands_at = Some(parse_range(value)?),
        "time" => filter.store_ms = Some(parse_time_range(value)?),
        "prop" => filter.properties.push(match value.split_once('=') {
            Some((property, wanted)) => (property.to_owned(), Some(pattern_of(wanted))),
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
    use storescope_model::result::losses::{Loss, Slot};

    #[test]
    fn named_terms_set_fields_and_other_terms_are_search_words() {
        let parsed = parse(
            "topic:Order* queue:3 offset:10..20 prop:city=Paris prop:x is:cut key9",
            MESSAGE_FIELDS,
        );
        let filter = parsed.filter;
        assert_eq!(parsed.unknown, Vec::<String>::new());
        assert_eq!(filter.topic, Some(TextPattern::new("Order*")));
        assert_eq!(filter.queue, Some(3..=3));
        assert_eq!(filter.queue_offset, Some(10..=20));
        assert_eq!(filter.properties.len(), 2);
        assert_eq!(filter.only, Some(RowCategory::Cut));
        assert_eq!(filter.any, [TextPattern::new("key9")]);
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
    fn a_lost_record_is_found_by_what_its_cells_show() {
        let finds = |text: &str, key: &str| {
            let slot = Slot::Partition {
                partition: 1,
                offset: 243,
            };
            let loss = Loss {
                keys: Some(key.to_owned()),
                store_timestamp: Some(1_700_000_000_123),
                ..Loss::bare("orders".to_owned(), slot)
            };
            let parsed = parse(text, RECORD_FIELDS);
            assert_eq!(parsed.unknown, [""; 0]);
            parsed.filter.matches_loss(&loss)
        };
        for (text, key) in [
            (r#"key:"ACME Corp""#, "ACME Corp"),
            ("ACME Corp", "ACME Corp"),
            (r#"key:{"id": 7}"#, r#"{"id": 7}"#),
            (r#"{"id": 7}"#, r#"{"id": 7}"#),
            ("key:0x00ff2a", "0x00ff2a"),
            ("key:0x00FF…", "0x00ff2a"),
            ("key:a key:b", "a"),
            ("key:a key:b", "b"),
            ("orders-1 #243", "a"),
            ("partition:orders-1", "a"),
            ("1 # 243", "a"),
            ("2023-11-14 22:13:20.123", "a"),
            ("time:2023-11-14 22:13:20.123 UTC", "a"),
        ] {
            assert!(finds(text, key), "{text}");
        }
        for text in [
            "key:ACME",
            "key:a key:b",
            "orders-2",
            "1 # 244",
            "2023-11-14 22:14",
        ] {
            assert!(!finds(text, "ACME Corp"), "{text}");
        }
    }

    #[test]
    fn invalid_terms_are_reported() {
        let parsed = parse("queue:x is:gone time:yesterday", MESSAGE_FIELDS);
        assert_eq!(parsed.unknown, ["queue:x", "is:gone", "time:yesterday"]);
        assert_eq!(parsed.filter, Filter::default());
    }
}
