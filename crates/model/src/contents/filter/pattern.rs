//! Matches one text of a filter against names, keys and bytes.

use crate::edit::HexBytes;
use serde::{Deserialize, Serialize};

/// How a table shows a key or a value that is absent.
const NULL: &str = "null";

/// A text pattern. It matches exactly, except that a leading or trailing `*` matches any text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextPattern(String);

impl TextPattern {
    /// Creates a pattern from the user's text.
    pub fn new(text: &str) -> Self {
        Self(text.to_owned())
    }

    /// Returns true if the pattern matches all of `text`.
    pub fn matches(&self, text: &str) -> bool {
        let word = self.0.as_str();
        match (word.strip_prefix('*'), word.strip_suffix('*')) {
            (Some(""), _) => true,
            (Some(inner), Some(_)) => text.contains(inner.strip_suffix('*').unwrap_or(inner)),
            (Some(end), None) => text.ends_with(end),
            (None, Some(start)) => text.starts_with(start),
            (None, None) => text == word,
        }
    }

    /// Returns true if the pattern and `list`, both split at commas, have an item in common.
    pub(super) fn shares_item_with(&self, list: &str) -> bool {
        let mut wanted = self.0.split(',');
        wanted.any(|wanted| list.split(',').any(|item| item == wanted))
    }

    /// Returns true if the pattern's text, or the bytes that it gives in hex, occur in `bytes`.
    pub fn is_in(&self, bytes: &[u8]) -> bool {
        let text = self.0.trim_matches('*');
        let occurs = |part: &[u8]| memchr::memmem::find(bytes, part).is_some();
        occurs(text.as_bytes()) || binary_of(text).is_some_and(|part| occurs(&part))
    }

    /// Like [`Self::is_in`], for a key or a value that may be null.
    pub(super) fn is_in_nullable(&self, bytes: Option<&[u8]>) -> bool {
        bytes.map_or(self.0 == NULL, |bytes| self.is_in(bytes))
    }

    /// Returns true if the pattern matches all of a key or a header's value, as text or in hex.
    pub(super) fn matches_bytes(&self, bytes: Option<&[u8]>) -> bool {
        let Some(bytes) = bytes else {
            return self.0 == NULL;
        };
        let text = String::from_utf8_lossy(bytes);
        // The quotes of a JSON string are gone once it has been pasted into a filter.
        let unquoted = text
            .strip_prefix('"')
            .and_then(|rest| rest.strip_suffix('"'));
        let matches_binary = || match self.0.strip_suffix('*') {
            Some(start) => binary_of(start).is_some_and(|start| bytes.starts_with(&start)),
            None => binary_of(&self.0).is_some_and(|all| all == bytes),
        };
        self.matches(&text) || unquoted.is_some_and(|text| self.matches(text)) || matches_binary()
    }

    /// Returns true if the pattern is `name=value` for this header.
    pub(super) fn matches_header(&self, name: &[u8], value: Option<&[u8]>) -> bool {
        self.0.split_once('=').is_some_and(|(left, right)| {
            left.as_bytes() == name && Self::new(right).matches_bytes(value)
        })
    }

    /// Returns true if the pattern is exactly `text`, so that no wildcard stands for it.
    pub(super) fn is_exactly(&self, text: &str) -> bool {
        self.0 == text
    }

    /// Returns true if the pattern is a RocketMQ `offsetMsgId` that ends in `log_offset`. Such an
    /// id begins with the broker's IPv4 or IPv6 address and its port, which are not compared.
    pub(super) fn is_id_of(&self, log_offset: i64) -> bool {
        const OFFSET_DIGITS: usize = 16;
        let id = self.0.as_str();
        matches!(id.len(), 32 | 56)
            && id.bytes().all(|digit| digit.is_ascii_hexdigit())
            && (id.get(id.len().saturating_sub(OFFSET_DIGITS)..))
                .is_some_and(|digits| i64::from_str_radix(digits, 16) == Ok(log_offset))
    }
}

/// Returns the bytes of a text such as `0x00ff`, which is how a table shows binary data.
pub(super) fn binary_of(text: &str) -> Option<Vec<u8>> {
    let digits = text.strip_prefix("0x").filter(|it| !it.is_empty())?;
    Some(HexBytes::read(digits)?.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_exactly_unless_it_has_a_wildcard() {
        let hits = |word: &str, text: &str| TextPattern::new(word).matches(text);
        assert!(hits("Order", "Order") && !hits("Order", "Orders"));
        assert!(hits("Order*", "Orders") && hits("*ders", "Orders") && hits("*rde*", "Orders"));
        assert!(hits("*", "anything"));
        assert!(!hits("*x", "Orders"));
        let within = |word: &str| TextPattern::new(word).is_in(b"an error: x");
        assert!(within("error") && within("*error*") && within("*"));
        assert!(!within("Error"));
    }

    #[test]
    fn bytes_match_in_the_form_in_which_a_table_shows_them() {
        let hits = |word: &str, bytes| TextPattern::new(word).matches_bytes(bytes);
        let binary = Some(&[0, 0xff, 42][..]);
        assert!(hits("0x00ff2a", binary) && hits("0x00FF*", binary) && !hits("0x00ff", binary));
        assert!(hits("null", None) && !hits("*", None));
        assert!(hits("k1", Some(b"\"k1\"")) && hits("0x12", Some(b"0x12")));
        assert!(TextPattern::new("0xff2a").is_in(&[0, 0xff, 42]));
    }
}
