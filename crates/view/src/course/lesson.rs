//! The format of a lesson: a TOML file in a store's folder, with a story and a multiple-choice
//! question about that store.
//!
//! The file does not contain the correct answer. Instead it points to a value that the simulated
//! recovery computes for the store's files and the broker release. A lesson therefore cannot teach
//! something that the broker does not do.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use storescope_language::Language;
use storescope_model::edit::Edit;

/// The name of a lesson file. The file is in the store's folder or in a folder above it.
pub const FILE: &str = "lesson.toml";

/// The contents of a lesson file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    pub title: LocalizedText,
    /// For a built-in lesson, the test case that supplies its store.
    pub case: Option<String>,
    /// The startup time in Unix milliseconds, for lessons in which the age of the store matters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
    /// What happened to the store, with everything that is needed to predict the answer.
    pub happened: LocalizedText,
    pub ask: LocalizedText,
    /// A JSON pointer to the answer in the output of `storescope recover --json`, such as
    /// `/losses/cut`. A pointer that starts with `CONSUMER_OFFSETS_PREFIX` refers to the output
    /// of `storescope offsets --json`. Pointers that are joined by ` + ` give the sum of their
    /// numbers.
    pub answer: String,
    pub choices: Vec<AnswerChoice>,
    /// The explanation of the answer.
    pub why: LocalizedText,
    /// The ID of the recovery rule (one decision in the broker's code) that decides the answer.
    pub rule: Option<String>,
    /// A common misconception, and what is wrong with it.
    pub claim: Option<LocalizedText>,
    /// Experiments to run next on a copy of the store.
    #[serde(default, rename = "try")]
    pub tries: Vec<SuggestedStoreEdits>,
}

/// One choice of the multiple-choice question. The choice is correct if the computed answer equals
/// `is`, and `says` is its label.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AnswerChoice {
    pub is: Value,
    pub says: LocalizedText,
}

/// An experiment: its label, and the edits to apply to a copy of the store.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SuggestedStoreEdits {
    pub says: LocalizedText,
    pub edits: Vec<Edit>,
}

/// A text in one language, `"…"`, or in both, `{ en = "…", zh = "…" }`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum LocalizedText {
    One(String),
    Both { en: String, zh: String },
}

impl LocalizedText {
    /// Returns the text in `language`, or the only text that there is.
    pub fn in_language(&self, language: Language) -> &str {
        match (self, language) {
            (Self::One(text), _) => text,
            (Self::Both { en, .. }, Language::English) => en,
            (Self::Both { zh, .. }, Language::Chinese) => zh,
        }
    }
}

/// A lesson's `answer` is a JSON pointer. With this prefix, it points into the consumer offsets
/// report instead of the recovery result.
pub(crate) const CONSUMER_OFFSETS_PREFIX: &str = "/positions";

impl Lesson {
    /// Parses a lesson file. The error says what is wrong and in which line.
    pub fn read(text: &str) -> Result<Self, String> {
        toml::from_str(text).map_err(|error| format!("{FILE}: {error}"))
    }

    /// Returns true if the answer depends on the consumer offsets.
    pub fn needs_consumer_offsets(&self) -> bool {
        (self.answer.split(" + ")).any(|part| part.starts_with(CONSUMER_OFFSETS_PREFIX))
    }

    /// Returns the index of the row of the consumer offsets that the lesson asks about.
    pub fn group_in_question(&self) -> Option<usize> {
        let below = self
            .answer
            .strip_prefix(CONSUMER_OFFSETS_PREFIX)?
            .strip_prefix("/groups/")?;
        below.split('/').next()?.parse().ok()
    }

    /// Looks up an answer that is a single pointer, in the JSON of the outcome or of the consumer
    /// offsets.
    pub fn answer<'v>(&self, outcome: &'v Value, positions: &'v Value) -> Option<&'v Value> {
        look_up(&self.answer, outcome, positions)
    }

    /// Returns the correct answer, which may be a sum.
    pub fn correct_answer(&self, outcome: &Value, positions: &Value) -> Option<Value> {
        let sum = || {
            let mut parts = self.answer.split(" + ");
            parts.try_fold(0i64, |sum, part| {
                sum.checked_add(look_up(part, outcome, positions)?.as_i64()?)
            })
        };
        let single = self.answer(outcome, positions).cloned();
        single.or_else(|| sum().map(Value::from))
    }
}

fn look_up<'v>(pointer: &str, outcome: &'v Value, positions: &'v Value) -> Option<&'v Value> {
    match pointer.strip_prefix(CONSUMER_OFFSETS_PREFIX) {
        Some(below) => positions.pointer(below),
        None => outcome.pointer(pointer),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLE_LESSON: &str = r#"
title = "Half a message"
happened = "The power failed."
ask = "How many messages are lost?"
answer = "/losses/cut"
choices = [{ is = 0, says = "None" }, { is = 1, says = "One" }]
why = { en = "It is torn.", zh = "它只写了一半。" }
[[try]]
says = "Delete abort"
edits = [{ do = "delete", path = "abort" }]
"#;

    #[test]
    fn a_lesson_has_one_or_two_languages_and_takes_its_answer_from_the_outcome() {
        let lesson = Lesson::read(EXAMPLE_LESSON).unwrap();
        assert_eq!(
            lesson.title.in_language(Language::Chinese),
            "Half a message"
        );
        assert_eq!(lesson.why.in_language(Language::Chinese), "它只写了一半。");
        let outcome = serde_json::json!({"losses": {"cut": 1}});
        let answer = lesson.answer(&outcome, &Value::Null).unwrap();
        let right = lesson
            .choices
            .iter()
            .position(|choice| choice.is == *answer);
        assert_eq!(right, Some(1));
        assert_eq!(lesson.tries[0].edits.len(), 1);
    }

    #[test]
    fn a_parse_error_names_the_file_and_line() {
        let error = Lesson::read("title = \"A\"\nasks = \"?\"").unwrap_err();
        assert!(
            error.contains("lesson.toml") && error.contains("line 2"),
            "{error}"
        );
    }
}
