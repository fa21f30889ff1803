//! Every text that users see, in English and Chinese, by key.
//!
//! A text is a template with `**bold**`,
//! `` `mono` `` and slots such as `{lost:bytes}`. Named values, called facts, fill the slots (see
//! [`sentence`]).
//! A test checks that both languages have the same keys and the same slots. The brokers' own terms
//! (processOffset, abort, checkpoint, commitlog) keep their spelling in every language.
//!
//! The texts are in `texts/`, whose folders mirror the source. One TOML file per subject holds both
//! languages.
//!
//! Callers name a text by a constant of [`keys`]. The key for a recovery step is built from the ID
//! of its rule, and the key for a finding from the finding's ID.

mod compat;
pub mod escape;
pub mod fetched;
pub mod numbers;
pub mod sentence;

pub use sentence::{Sentence, TextSpan, TextStyle};

use crate::decode::calendar;
use crate::recovery::{Facts, Finding};
use serde::{Deserialize, Serialize};

/// A constant for the key of each text, so that a misspelt key does not compile. `why.when` is
/// `WHY_WHEN`.
pub mod keys {
    include!(concat!(env!("OUT_DIR"), "/keys.rs"));

    #[doc(hidden)]
    pub use super::compat::keys::*;
}

/// A table of keys and templates, sorted by key.
type TextTable = &'static [(&'static str, &'static str)];

// The build script generates the tables FIRST_ENGLISH, MORE_ENGLISH and CHINESE.
include!(concat!(env!("OUT_DIR"), "/texts.rs"));

/// A language of the user interface. Its methods look up and fill the texts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Language {
    #[default]
    English,
    Chinese,
}

impl Language {
    pub const ALL: [Self; 2] = [Self::English, Self::Chinese];

    /// Returns the BCP 47 tag, for the `lang` attribute.
    pub fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::Chinese => "zh-CN",
        }
    }

    /// Returns the language for a tag from a browser or a user. Any tag that begins with `zh` is
    /// Chinese, and all others are English.
    pub fn from_tag(tag: &str) -> Self {
        if tag.to_ascii_lowercase().starts_with("zh") {
            Self::Chinese
        } else {
            Self::English
        }
    }

    /// Returns the other of the two languages, for the page's language button.
    pub fn other(self) -> Self {
        match self {
            Self::English => Self::Chinese,
            Self::Chinese => Self::English,
        }
    }

    fn text_tables(self) -> impl Iterator<Item = TextTable> {
        let first: &[TextTable] = match self {
            Self::English => &[FIRST_ENGLISH],
            Self::Chinese => &[],
        };
        first
            .iter()
            .copied()
            .chain(fetched::on_demand_text_tables(self))
    }

    /// Returns every available key with its template.
    pub fn texts(self) -> impl Iterator<Item = (&'static str, &'static str)> {
        self.text_tables().flatten().copied()
    }

    /// Returns the template for a key, and falls back to English if this language does not have it.
    pub fn find(self, key: &str) -> Option<&'static str> {
        find_in_tables(self.text_tables(), key)
            .or_else(|| find_in_tables(Self::English.text_tables(), key))
    }

    /// Returns the template for a constant key. It falls back to English, and then to the key
    /// itself.
    pub fn text(self, key: &'static str) -> &'static str {
        self.find(key).unwrap_or(key)
    }

    /// Formats a time in Unix milliseconds. Brokers write 0 or −1 for "no time", so these values
    /// are shown as "not set" instead of a date.
    pub fn time(self, ms: i64) -> String {
        match ms {
            0 | -1 => self.text(keys::TIME_NONE).to_owned(),
            _ => numbers::time(ms),
        }
    }

    /// Returns the text for a key, with its placeholders filled from `facts`. If there is no such
    /// text, returns the key itself.
    pub fn sentence(self, key: &str, facts: &Facts) -> Sentence {
        match self.find(key) {
            Some(template) => sentence::fill(template, facts, self),
            None => Sentence::plain(key),
        }
    }

    /// Returns the full text of a finding.
    pub fn finding(self, finding: &Finding) -> Sentence {
        self.text_of_finding(&finding.text_key(), finding)
    }

    /// Fills the text `key` with a finding's facts, and says so if they presume a repair.
    pub(crate) fn text_of_finding(self, key: &str, finding: &Finding) -> Sentence {
        let text = self.sentence(key, &finding.facts);
        if finding.is_after_repair() {
            return Sentence::plain(self.text(keys::SUMMARY_AFTER_REPAIR)).then(text);
        }
        text
    }

    /// Formats the day of a time in Unix milliseconds, in UTC: `26 Dec`, or `26 Dec 2026`.
    pub(crate) fn day(self, ms: i64, with_year: bool) -> String {
        let (year, month, day) = calendar::date_from_days(ms.div_euclid(calendar::DAY_MS));
        let mut months = (1..).zip(self.text(keys::CALENDAR_MONTHS).split(','));
        let month = months.find_map(|(number, name)| (number == month).then_some(name));
        let mut facts = crate::facts! { day = day, month = month.unwrap_or("") };
        if with_year {
            facts.insert("year".into(), year.into());
        }
        self.plain(keys::CALENDAR_DAY, &facts)
    }

    /// Returns the first sentence of a finding's full text.
    pub(crate) fn first_sentence(self, finding: &Finding) -> Sentence {
        let key = finding.text_key();
        let Some(template) = self.find(&key) else {
            return Sentence::plain(&key);
        };
        let ends = [template.find(". "), template.find('。')];
        let end = ends.into_iter().flatten().min();
        let first = end.and_then(|end| template.get(..end));
        sentence::fill(first.unwrap_or(template), &finding.facts, self)
            .ended(self.text(keys::VERDICT_FULL_STOP))
    }

    /// Returns the text for a key with its placeholders filled and without styles, for attributes,
    /// logs and JSON.
    pub fn plain(self, key: &str, facts: &Facts) -> String {
        self.sentence(key, facts).to_string()
    }
}

fn find_in_tables(mut parts: impl Iterator<Item = TextTable>, key: &str) -> Option<&'static str> {
    parts.find_map(|texts| {
        let at = texts.binary_search_by(|(name, _)| (*name).cmp(key)).ok()?;
        texts.get(at).map(|(_, text)| *text)
    })
}

#[doc(hidden)]
pub use compat::root::*;

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::{BTreeMap, BTreeSet};

    #[test]
    fn the_two_texts_of_a_key_have_the_same_slots() {
        let chinese: BTreeMap<_, _> = Language::Chinese.texts().collect();
        for (key, english) in Language::English.texts() {
            let slots = |text| sentence::slots(text).into_iter().collect::<BTreeSet<_>>();
            assert_eq!(slots(english), slots(chinese[key]), "slots of {key}");
        }
    }

    #[test]
    fn every_template_has_balanced_markup_and_known_formats() {
        for language in Language::ALL {
            for (key, text) in language.texts() {
                assert!(!text.trim().is_empty(), "{language:?}: {key} is empty");
                assert_eq!(text.matches("**").count() % 2, 0, "{language:?} {key}: **");
                assert_eq!(text.matches('`').count() % 2, 0, "{language:?} {key}: `");
                assert_eq!(
                    text.matches('{').count(),
                    text.matches('}').count(),
                    "{language:?} {key}: {{}}"
                );
                let unknown: Vec<_> = sentence::unknown_formats(text).into_iter().collect();
                assert!(
                    unknown.is_empty(),
                    "{language:?} {key}: no such formats: {unknown:?}"
                );
            }
        }
    }

    #[test]
    fn an_unknown_key_is_shown_as_it_is() {
        assert_eq!(
            Language::Chinese.plain("rule.not-there", &Facts::new()),
            "rule.not-there"
        );
        assert_eq!(Language::from_tag("zh-TW"), Language::Chinese);
        assert_eq!(Language::from_tag("de"), Language::English);
    }
}
