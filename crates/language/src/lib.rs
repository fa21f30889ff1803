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
//! of its rule, and the key for a finding from a `FindingText` and the finding's ID.
//!
//! In the TOML files, a text may have a `lead` before it and `details` after it. Its key gives all
//! three parts, and its short form is the text alone.

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

pub mod escape;
pub mod fetched;
mod finding_text;
pub mod numbers;
pub mod sentence;
mod tables;

pub use finding_text::FindingText;
pub use sentence::{Sentence, TextSpan, TextStyle};

use serde::{Deserialize, Serialize};
use storescope_bytes::decode::calendar;
use storescope_model::{Facts, Finding};
use tables::TextTable;

/// A constant for the key of each text, so that a misspelt key does not compile. `why.when` is
/// `WHY_WHEN`.
pub mod keys {
    include!(concat!(env!("OUT_DIR"), "/keys.rs"));
}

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
        let first = (self == Self::English).then_some(tables::FIRST_ENGLISH);
        first
            .into_iter()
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
        self.find_sentence(key, facts)
            .unwrap_or_else(|| Sentence::plain(key))
    }

    /// Like [`Self::sentence`], but returns `None` if there is no such text.
    pub fn find_sentence(self, key: &str, facts: &Facts) -> Option<Sentence> {
        Some(sentence::fill(self.find(key)?, facts, self))
    }

    /// Like [`Self::find_sentence`], but without the text's lead and details.
    pub fn find_short_form(self, key: &str, facts: &Facts) -> Option<Sentence> {
        self.find_sentence(&format!("{}{key}", tables::SHORT_PREFIX), facts)
            .or_else(|| self.find_sentence(key, facts))
    }

    /// Returns the full text of a finding.
    pub fn finding(self, finding: &Finding) -> Sentence {
        let text = self.sentence(&full_text_key(finding), &finding.facts);
        self.noting_repair(finding, text)
    }

    /// Returns the first of these kinds of text that a finding has.
    pub fn finding_text(self, kinds: &[FindingText], finding: &Finding) -> Option<Sentence> {
        let mut keys = kinds.iter().map(|kind| kind.key(&finding.id));
        keys.find_map(|key| self.find_sentence(&key, &finding.facts))
    }

    /// Describes a finding in one sentence: the first of these kinds of text that it has, or else
    /// the short form of its full text.
    pub fn brief_finding(self, kinds: &[FindingText], finding: &Finding) -> Sentence {
        self.finding_text(kinds, finding).unwrap_or_else(|| {
            let key = full_text_key(finding);
            match self.find_short_form(&key, &finding.facts) {
                Some(text) => text.ended(self.text(keys::VERDICT_FULL_STOP)),
                None => Sentence::plain(&key),
            }
        })
    }

    /// Returns a text about a finding, and says so first if its facts presume a repair.
    pub fn noting_repair(self, finding: &Finding, text: Sentence) -> Sentence {
        if finding.is_after_repair() {
            return Sentence::plain(self.text(keys::SUMMARY_AFTER_REPAIR)).then(text);
        }
        text
    }

    /// Formats Unix milliseconds for a heading: `2 March 2026 14:02:11 UTC`.
    pub fn time_in_seconds(self, ms: i64) -> String {
        format!(
            "{} {} UTC",
            self.day(ms, true),
            numbers::time_of_day_in_seconds(ms)
        )
    }

    /// Formats the day of a time in Unix milliseconds, in UTC: `26 Dec`, or `26 Dec 2026`.
    pub fn day(self, ms: i64, with_year: bool) -> String {
        let (year, month, day) = calendar::date_from_days(ms.div_euclid(calendar::DAY_MS));
        let mut months = (1..).zip(self.text(keys::CALENDAR_MONTHS).split(','));
        let month = months.find_map(|(number, name)| (number == month).then_some(name));
        let mut facts = storescope_model::facts! { day = day, month = month.unwrap_or("") };
        if with_year {
            facts.insert("year".into(), year.into());
        }
        self.plain(keys::CALENDAR_DAY, &facts)
    }

    /// Returns the text for a key with its placeholders filled and without styles, for attributes,
    /// logs and JSON.
    pub fn plain(self, key: &str, facts: &Facts) -> String {
        self.sentence(key, facts).to_string()
    }
}

fn full_text_key(finding: &Finding) -> String {
    let key = FindingText::Full.key(&finding.id);
    match finding.is_about_preallocated_log() {
        true => format!("{key}.preallocated"),
        false => key,
    }
}

fn find_in_tables(mut parts: impl Iterator<Item = TextTable>, key: &str) -> Option<&'static str> {
    parts.find_map(|texts| {
        let at = texts.binary_search_by(|(name, _)| (*name).cmp(key)).ok()?;
        texts.get(at).map(|(_, text)| *text)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::{BTreeMap, BTreeSet};

    #[test]
    fn the_two_texts_of_a_key_have_the_same_slots() {
        let chinese: BTreeMap<_, _> = Language::Chinese.texts().collect();
        // A short form is a part of another text, and the languages may divide that differently.
        let texts = Language::English.texts();
        for (key, english) in texts.filter(|(key, _)| !key.starts_with(tables::SHORT_PREFIX)) {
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
