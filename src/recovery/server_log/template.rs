//! Matches log messages against templates word by word, and extracts their values.

use crate::recovery::replay::fact::{Fact, Facts};

/// What may differ between an expected line and an actual one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LineMatchTolerance {
    /// Only the store's directory and machine-dependent numbers may differ.
    Exact,
    /// Standalone numbers, such as offsets, lengths and counts, may differ too.
    Values,
    /// Numbers inside names may differ too, so the line may concern another file or queue.
    Subject,
}

/// Returns true if `fits` accepts each pair of corresponding words. One `*` in `expected` matches
/// any number of words.
fn match_words<'w>(
    expected: &'w str,
    actual: &'w str,
    mut fits: impl FnMut(&'w str, &'w str) -> bool,
) -> bool {
    let expected: Vec<&str> = expected.split_whitespace().collect();
    let actual: Vec<&str> = actual.split_whitespace().collect();
    let Some(any) = expected.iter().position(|word| *word == "*") else {
        let mut both = expected.iter().zip(&actual);
        return expected.len() == actual.len()
            && both.all(|(expected, actual)| fits(expected, actual));
    };
    let after_wildcard = expected.len().saturating_sub(any).saturating_sub(1);
    let mut front = expected.iter().take(any).zip(&actual);
    let mut back = expected
        .iter()
        .rev()
        .take(after_wildcard)
        .zip(actual.iter().rev());
    actual.len() >= any.saturating_add(after_wildcard)
        && front.all(|(expected, actual)| fits(expected, actual))
        && back.all(|(expected, actual)| fits(expected, actual))
}

/// Returns true if an actual message matches the expected one within the given tolerance.
pub fn line_matches(expected: &str, actual: &str, tolerance: LineMatchTolerance) -> bool {
    match_words(expected, actual, |expected, actual| {
        word_matches(expected, actual, tolerance, true)
    })
}

/// Matches one word. `is_value` is true if a number at this position is standalone and not part of
/// a name.
fn word_matches(
    expected: &str,
    actual: &str,
    tolerance: LineMatchTolerance,
    is_value: bool,
) -> bool {
    if let Some(below) = expected.strip_prefix("$STORE") {
        let mut rests = actual
            .char_indices()
            .map(|(at, _)| at)
            .chain([actual.len()]);
        return rests.any(|at| {
            actual
                .get(at..)
                .is_some_and(|rest| word_matches(below, rest, tolerance, false))
        });
    }
    let Some(first) = expected.chars().next() else {
        return actual.is_empty();
    };
    let may_differ = match tolerance {
        LineMatchTolerance::Exact => false,
        LineMatchTolerance::Values => is_value,
        LineMatchTolerance::Subject => true,
    };
    let number = |text: &str| text.len().saturating_sub(skip_digits(text).len());
    if first == '#' || first.is_ascii_digit() && may_differ {
        let expected = expected.strip_prefix('#').unwrap_or(skip_digits(expected));
        return number(actual) > 0 && word_matches(expected, skip_digits(actual), tolerance, false);
    }
    let (Some(expected), Some(actual)) = (expected.strip_prefix(first), actual.strip_prefix(first))
    else {
        return false;
    };
    word_matches(expected, actual, tolerance, "=([,:".contains(first))
}

fn skip_digits(text: &str) -> &str {
    text.trim_start_matches(|c: char| c.is_ascii_digit())
}

/// Returns the values of a template's `{name}` placeholders in a log message, or `None` if the
/// message does not match the template.
pub fn extract_values(template: &str, actual: &str) -> Option<Facts> {
    let mut values = Facts::new();
    let is_worded = match_words(template, actual, |template, actual| {
        let slot = template
            .split_once('{')
            .and_then(|(before, after_wildcard)| {
                let (name, after) = after_wildcard.split_once('}')?;
                Some((before, name, after))
            });
        let Some((before, name, after)) = slot else {
            return word_matches(template, actual, LineMatchTolerance::Exact, true);
        };
        let value = actual
            .strip_prefix(before)
            .and_then(|actual| actual.strip_suffix(after));
        let Some(value) = value.filter(|value| !value.is_empty()) else {
            return false;
        };
        let fact = value
            .parse::<i64>()
            .map_or_else(|_| Fact::text(value), Fact::from);
        values.insert(name.to_owned().into(), fact);
        true
    });
    is_worded.then_some(values)
}

/// Returns a key that all lines with the same template share, so that a line need not be compared
/// with every template.
pub fn template_key(text: &str) -> String {
    let mut words = text.split_whitespace().take(2);
    let letters = |word: &str| {
        if word.contains(['/', '$']) {
            String::new()
        } else {
            word.replace(|c: char| c.is_ascii_digit() || c == '#', "")
        }
    };
    let first = words.next().map(letters).unwrap_or_default();
    let second = words.next().map(letters).unwrap_or_default();
    format!("{first} {second}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_matches_with_any_store_directory() {
        let expected = "load $STORE/commitlog/00000000000000000000 OK";
        let actual = "load /data/store/commitlog/00000000000000000000 OK";
        let other = "load /data/store/commitlog/00000000000000016384 OK";
        assert!(line_matches(expected, actual, LineMatchTolerance::Exact));
        assert!(
            !line_matches(expected, other, LineMatchTolerance::Values)
                && line_matches(expected, other, LineMatchTolerance::Subject)
        );
        assert!(!line_matches(
            expected,
            "load /data/store/commitlog/0 ERROR",
            LineMatchTolerance::Subject
        ));
    }

    #[test]
    fn a_standalone_number_may_differ_but_one_in_a_name_may_not() {
        let expected = "[LogLoader partition=orders-0, dir=$STORE] truncating to offset 12";
        let at = |partition: &str, offset: &str| {
            format!("[LogLoader partition={partition}, dir=/data] truncating to offset {offset}")
        };
        assert!(line_matches(
            expected,
            &at("orders-0", "12"),
            LineMatchTolerance::Exact
        ));
        assert!(!line_matches(
            expected,
            &at("orders-0", "13"),
            LineMatchTolerance::Exact
        ));
        assert!(line_matches(
            expected,
            &at("orders-0", "13"),
            LineMatchTolerance::Values
        ));
        assert!(!line_matches(
            expected,
            &at("orders-1", "12"),
            LineMatchTolerance::Values
        ));
    }

    #[test]
    fn slot_values_are_extracted_from_a_line() {
        let template = "* partition={partition}, dir=$STORE] Truncating to offset {offset}";
        let actual = "[UnifiedLog partition=orders-0, dir=/data] Truncating to offset 42";
        let values = extract_values(template, actual).unwrap();
        let value = |name| values.get(name).unwrap().to_string();
        assert_eq!(
            (value("partition"), value("offset")),
            ("orders-0".into(), "42".into())
        );
    }
}
