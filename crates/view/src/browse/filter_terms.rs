//! Splits the text of a filter into terms, and writes terms back.
//!
//! Whitespace separates terms, except inside quotes, inside JSON, and between a date and its time,
//! so that the cell of a table can be pasted. Inside quotes, `""` is one quote.

use serde::de::IgnoredAny;

/// Splits a filter into terms, and removes their quotes.
pub fn split_terms(text: &str) -> Vec<String> {
    let mut terms = Vec::new();
    // This is `None` between terms. A pair of quotes alone makes an empty term.
    let mut current: Option<String> = None;
    let mut in_quotes = false;
    let mut rest = text;
    while let Some(letter) = rest.chars().next() {
        let mut after = rest.get(letter.len_utf8()..).unwrap_or_default();
        if letter.is_whitespace() && !in_quotes {
            match &mut current {
                Some(term) if continues_time(term, after) => term.push(' '),
                _ => terms.extend(current.take()),
            }
        } else {
            let term = current.get_or_insert_default();
            let begins_value = term.is_empty() || term.ends_with([':', '=']);
            if begins_value && let Some((json, more)) = split_json(rest) {
                term.push_str(json);
                after = more;
            } else if letter != '"' || !in_quotes && !may_open_quotes(term) {
                term.push(letter);
            } else if in_quotes && let Some(more) = after.strip_prefix('"') {
                term.push(letter);
                after = more;
            } else {
                in_quotes = !in_quotes;
            }
        }
        rest = after;
    }
    terms.extend(current);
    terms
}

/// Returns true if a quote after `term` begins a value. Any other belongs to the pasted text.
fn may_open_quotes(term: &str) -> bool {
    term.is_empty() || term.ends_with([':', '=', '*']) && !term.contains('"')
}

/// Splits off a JSON object or array, or the start of one up to the `…` of a shortened cell.
fn split_json(text: &str) -> Option<(&str, &str)> {
    if !text.starts_with(['{', '[']) {
        return None;
    }
    let mut values = serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>();
    if values.next()?.is_ok() {
        return text.split_at_checked(values.byte_offset());
    }
    let (start, _) = text.split_once('…')?;
    let error = serde_json::from_str::<IgnoredAny>(start).err()?;
    let end = start.len().saturating_add('…'.len_utf8());
    text.split_at_checked(end).filter(|_| error.is_eof())
}

/// Returns true if `next` begins with the time of day, or the time zone, that completes `term`.
fn continues_time(term: &str, next: &str) -> bool {
    let has_shape = |text: Option<&str>, shape: &str| {
        let mask = |letter: char| if letter.is_ascii_digit() { '0' } else { letter };
        text.is_some_and(|text| text.chars().map(mask).eq(shape.chars()))
    };
    let ends_with =
        |shape: &str| has_shape(term.get(term.len().saturating_sub(shape.len())..), shape);
    ends_with("0000-00-00") && has_shape(next.get(..5), "00:00")
        || next.starts_with("UTC") && ["00:00", "00:00.000"].into_iter().any(ends_with)
}

/// Formats the term `name:value`, with quotes if the value needs them.
pub fn format_term(name: &str, value: &str) -> String {
    format!("{name}:{}", quoted(value))
}

/// Returns the text of a filter with the terms of `text` that `keeps` accepts.
pub fn retain_terms(text: &str, keeps: impl Fn(&str) -> bool) -> String {
    let terms = split_terms(text).into_iter().filter(|term| keeps(term));
    let written = terms.map(|term| match term.split_once(':') {
        Some((name, value)) if name.chars().all(char::is_alphabetic) => format_term(name, value),
        _ => quoted(&term),
    });
    written.collect::<Vec<_>>().join(" ")
}

fn quoted(value: &str) -> String {
    let is_json = split_json(value).is_some_and(|(_, rest)| rest.is_empty());
    if is_json || !value.contains(|letter: char| letter.is_whitespace() || letter == '"') {
        value.to_owned()
    } else {
        format!("\"{}\"", value.replace('"', "\"\""))
    }
}

/// Returns true if `term` is one of the terms of the filter `text`.
pub fn has_term(text: &str, term: &str) -> bool {
    split_terms(text).iter().any(|other| other == term)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_json_and_times_stay_in_one_term() {
        for (text, terms) in [
            (r#"a "b c" key:"d e"*"#, &["a", "b c", "key:d e*"][..]),
            (
                r#"key:{"id": 7} {"a": ""} b"#,
                &[r#"key:{"id": 7}"#, r#"{"a": ""}"#, "b"],
            ),
            (r#"key:"{"id": 7}" b"#, &[r#"key:{"id": 7}"#, "b"]),
            (
                r#"value:{"note": "a b… c"#,
                &[r#"value:{"note": "a b…"#, "c"],
            ),
            (r#"a"b" {"c":"d",}"#, &[r#"a"b""#, r#"{"c":"d",}"#]),
            ("[a b", &["[a", "b"]),
            (
                "2026-03-02 14:00:01.500 UTC a",
                &["2026-03-02 14:00:01.500 UTC", "a"],
            ),
        ] {
            assert_eq!(split_terms(text), terms, "{text}");
        }
    }

    #[test]
    fn a_written_term_is_read_as_it_was() {
        for value in [
            "a",
            "d e",
            r#"say "hi" now"#,
            r#""a""#,
            r#"{"id": 7}"#,
            r#"{"id"#,
        ] {
            let text = format_term("key", value);
            assert_eq!(split_terms(&text), [format!("key:{value}")]);
            assert_eq!(retain_terms(&text, |_| true), text);
        }
        assert_eq!(retain_terms(r#""b c" a"#, |term| term != "a"), r#""b c""#);
    }
}
