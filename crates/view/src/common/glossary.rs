//! Finds technical terms in sentences, so that the page can explain them in place. Each term is
//! defined by a localized text with the key `term.<broker>.<id>`. The text
//! `spellings.<broker>.<id>` lists its spellings, separated by `|`.

use storescope_language::{Language, Sentence, TextStyle};
use storescope_model::Facts;
use storescope_model::result::outcome::BrokerUsed;

/// The glossary of one broker: every spelling in lower case, longest first, with the key of the
/// text that defines it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Glossary(Vec<(String, &'static str)>);

/// A fragment of a sentence: either a glossary term, or the text between terms.
#[derive(Clone, Debug, PartialEq)]
pub struct SentenceFragment<'s> {
    pub look: TextStyle,
    pub text: &'s str,
    /// The exact value for a tooltip, if the text is rounded or shortened.
    pub title: Option<&'s str>,
    pub term: Option<&'static str>,
}

impl Glossary {
    /// Collects the terms of a broker from the texts of a language.
    pub fn new(broker: &BrokerUsed, language: Language) -> Self {
        let prefix = format!("term.{}.", broker.family.to_lowercase());
        let texts = language.texts().filter(|(key, _)| key.starts_with(&prefix));
        let mut spellings: Vec<_> = texts
            .filter_map(|(key, _)| Some((key, spellings_of(key, language)?)))
            .flat_map(|(key, all)| {
                let small = all.split('|').map(str::to_ascii_lowercase);
                small.map(move |one| (one, key))
            })
            .collect();
        spellings.sort_by_key(|(spelling, _)| std::cmp::Reverse(spelling.len()));
        Self(spellings)
    }

    /// Splits a sentence at its glossary terms. Only the first occurrence of each term is marked.
    pub fn mark<'s>(&self, sentence: &'s Sentence) -> Vec<SentenceFragment<'s>> {
        let mut fragments = Vec::new();
        let mut marked_keys = Vec::new();
        for span in &sentence.0 {
            let fragment = |text, term| SentenceFragment {
                look: span.look,
                text,
                title: span.title.as_deref(),
                term,
            };
            let mut rest = span.text.as_str();
            while let Some(found) = self.find_first_term(rest, &marked_keys) {
                if !found.before.is_empty() {
                    fragments.push(fragment(found.before, None));
                }
                fragments.push(fragment(found.term, Some(found.key)));
                marked_keys.push(found.key);
                rest = found.after;
            }
            if !rest.is_empty() {
                fragments.push(fragment(rest, None));
            }
        }
        fragments
    }

    /// Returns the text key of the first glossary term in `text`. Use it for short labels, such as
    /// column headings, that consist of one term.
    pub fn in_label(&self, text: &str) -> Option<&'static str> {
        self.find_first_term(text, &[]).map(|found| found.key)
    }

    /// Finds the first term whose key is not in `seen`.
    fn find_first_term<'t>(&self, text: &'t str, seen: &[&str]) -> Option<TermMatch<'t>> {
        let lowercase = text.to_ascii_lowercase();
        let unseen = self.0.iter().filter(|(_, key)| !seen.contains(key));
        let matches = unseen.filter_map(|(spelling, key)| {
            let start = find_at_word_boundary(&lowercase, spelling)?;
            let end = start.saturating_add(spelling.len());
            Some(TermMatch {
                before: text.get(..start)?,
                term: text.get(start..end)?,
                after: text.get(end..)?,
                key,
            })
        });
        // If two terms begin at the same position, the longer one wins, because it comes first in
        // the list.
        matches.min_by_key(|found| found.before.len())
    }
}

fn spellings_of(term_key: &str, language: Language) -> Option<&'static str> {
    language.find(&format!("spellings.{}", term_key.strip_prefix("term.")?))
}

/// A text, split around a glossary term.
struct TermMatch<'t> {
    before: &'t str,
    term: &'t str,
    after: &'t str,
    key: &'static str,
}

/// Finds `word` at word boundaries: `unit` does not match in `community`, nor `commitlog` in the
/// path `commitlog/0`. Chinese has no spaces between words, so Chinese terms match anywhere.
fn find_at_word_boundary(text: &str, word: &str) -> Option<usize> {
    let is_word_char = |c: char| c.is_ascii_alphanumeric();
    let places = text.match_indices(word).map(|(at, _)| at);
    let mut complete = places.filter(|at| {
        let before = text.get(..*at).unwrap_or("");
        let after = text.get(at.saturating_add(word.len())..).unwrap_or("");
        let is_folder = after
            .strip_prefix('/')
            .is_some_and(|path| path.starts_with(is_word_char));
        // The term `.index` matches by itself, but not at the end of a file name.
        let is_word = word.starts_with(is_word_char) || word.starts_with('.');
        let continues_before = is_word && before.ends_with(is_word_char);
        let continues_after = word.ends_with(is_word_char) && after.starts_with(is_word_char);
        !continues_before && !continues_after && !is_folder
    });
    complete.next()
}

/// Returns the definition of the term with this key.
pub fn definition(key: &str, language: Language) -> Option<Sentence> {
    language.find_sentence(key, &Facts::new())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;
    use storescope_language::sentence;

    fn marked(text: &str, language: Language) -> Vec<(String, &'static str)> {
        let terms = Glossary::new(&fixture::crashed_outcome().broker, language);
        let sentence = sentence::fill(text, &Facts::new(), language);
        let fragments = terms.mark(&sentence);
        let complete: String = fragments.iter().map(|fragment| fragment.text).collect();
        assert_eq!(
            complete,
            sentence.to_string(),
            "nothing is lost of a sentence"
        );
        let terms = fragments
            .iter()
            .filter_map(|fragment| Some((fragment.text.to_owned(), fragment.term?)));
        terms.collect()
    }

    #[test]
    fn each_term_is_marked_once_and_only_at_word_boundaries() {
        let found = marked(
            "**abort** is there: cut at `processOffset`; a subqueue entry, a Queue entry in commitlog/0, and abort",
            Language::English,
        );
        let expected = [
            ("abort", "term.rocketmq.abort"),
            ("processOffset", "term.rocketmq.process-offset"),
            ("Queue entry", "term.rocketmq.unit"),
        ];
        let expected = expected.map(|(word, key)| (word.to_owned(), key));
        assert_eq!(found, expected);
    }

    #[test]
    fn the_longer_of_two_overlapping_terms_wins() {
        let found = marked("补分发从这里开始，分发到末尾", Language::Chinese);
        let words: Vec<&str> = found.iter().map(|(word, _)| word.as_str()).collect();
        assert_eq!(words, ["补分发", "分发"]);
    }

    #[test]
    fn every_term_has_a_definition_and_spellings_in_both_languages() {
        for language in Language::ALL {
            let terms = language.texts().filter(|(key, _)| key.starts_with("term."));
            for (key, text) in terms {
                assert!(spellings_of(key, language).is_some(), "{key}");
                let text_of_term =
                    definition(key, language).unwrap_or_else(|| panic!("{key}: {text}"));
                assert!(
                    text_of_term.to_string().chars().count() > 10,
                    "{key}: {text_of_term}"
                );
            }
        }
    }
}
