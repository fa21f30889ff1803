//! Matches log messages against templates word by word, and extracts their values.

use crate::replay::fact::{Fact, Facts};

/// What may differ between an expected line and an actual one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LineMatchTolerance {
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
pub(crate) fn line_matches(expected: &str, actual: &str, tolerance: LineMatchTolerance) -> bool {
    match_words(expected, actual, |expected, actual| {
        word_matches(expected, actual, tolerance, NumberRole::Value)
    })
}

/// What a number would be at some position in a word.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NumberRole {
    /// It would be a standalone value, as at the start of a word or in `offset=12`.
    Value,
    PartOfName,
}

/// The characters after which a number is a standalone value.
const VALUE_PREFIXES: [char; 5] = ['=', '(', '[', ',', ':'];

impl LineMatchTolerance {
    fn allows_other_number(self, role: NumberRole) -> bool {
        match self {
            Self::Exact => false,
            Self::Values => role == NumberRole::Value,
            Self::Subject => true,
        }
    }
}

/// Matches the rest of one word. In `expected`, `$STORE` matches any text and `#` any number.
/// `role` applies to a number at the start of `expected`.
fn word_matches(
    mut expected: &str,
    mut actual: &str,
    tolerance: LineMatchTolerance,
    mut role: NumberRole,
) -> bool {
    while let Some(first) = expected.chars().next() {
        if let Some(after_store) = expected.strip_prefix("$STORE") {
            let mut suffixes = (0..=actual.len()).filter_map(|start| actual.get(start..));
            return suffixes
                .any(|rest| word_matches(after_store, rest, tolerance, NumberRole::PartOfName));
        }
        let remainders = match first {
            '#' => expected.strip_prefix('#').zip(strip_number(actual)),
            '0'..='9' if tolerance.allows_other_number(role) => {
                strip_number(expected).zip(strip_number(actual))
            }
            _ => expected.strip_prefix(first).zip(actual.strip_prefix(first)),
        };
        let Some(remainders) = remainders else {
            return false;
        };
        (expected, actual) = remainders;
        role = if VALUE_PREFIXES.contains(&first) {
            NumberRole::Value
        } else {
            NumberRole::PartOfName
        };
    }
    actual.is_empty()
}

/// Returns `text` without its leading digits, or `None` if it has none.
fn strip_number(text: &str) -> Option<&str> {
    let rest = text.trim_start_matches(|c: char| c.is_ascii_digit());
    (rest.len() < text.len()).then_some(rest)
}

/// Returns the values of a template's `{name}` placeholders in a log message, or `None` if the
/// message does not match the template.
pub(crate) fn extract_values(template: &str, message: &str) -> Option<Facts> {
    let mut values = Facts::new();
    let is_match = match_words(template, message, |expected, actual| {
        let Some(placeholder) = Placeholder::parse(expected) else {
            return word_matches(
                expected,
                actual,
                LineMatchTolerance::Exact,
                NumberRole::Value,
            );
        };
        let Some(value) = placeholder.value_in(actual) else {
            return false;
        };
        values.insert(placeholder.name.to_owned().into(), value);
        true
    });
    is_match.then_some(values)
}

/// A word of a template that has the form `prefix{name}suffix`.
struct Placeholder<'t> {
    prefix: &'t str,
    name: &'t str,
    suffix: &'t str,
}

impl<'t> Placeholder<'t> {
    fn parse(word: &'t str) -> Option<Self> {
        let (prefix, rest) = word.split_once('{')?;
        let (name, suffix) = rest.split_once('}')?;
        Some(Self {
            prefix,
            name,
            suffix,
        })
    }

    /// Returns the number or the non-empty text that `word` has in place of this placeholder.
    fn value_in(&self, word: &str) -> Option<Fact> {
        let value = word.strip_prefix(self.prefix)?.strip_suffix(self.suffix)?;
        if value.is_empty() {
            return None;
        }
        Some(
            value
                .parse::<i64>()
                .map_or_else(|_| Fact::text(value), Fact::from),
        )
    }
}

/// Returns a key that all lines with the same template share, so that a line need not be compared
/// with every template.
pub(crate) fn template_key(text: &str) -> String {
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
