//! The question that lets a user predict the result of a sample that has no lesson of its own.

use super::common::steps;
use super::layout::selection;
use super::summary::consequence;
use crate::course::lesson::{AnswerChoice, Lesson, LocalizedText};
use serde_json::Value;
use storescope_language::{Language, keys};
use storescope_model::Outcome;

/// The text keys of the choices, which are also their values.
const CHOICES: [&str; 4] = [
    keys::PREDICT_NO_LOSS,
    keys::PREDICT_DAMAGED_LOST,
    keys::PREDICT_INTACT_LOST,
    keys::PREDICT_NO_STARTUP,
];

/// Returns the question about a sample. Its correct choice comes from [`answer`].
pub fn lesson(sample: &str, outcome: &Outcome, language: Language) -> Lesson {
    let find = |subject: &str, part: &str| language.find(&format!("{subject}.{sample}.{part}"));
    let text = |text: &str| LocalizedText::One(text.to_owned());
    let choice = |key| AnswerChoice {
        is: Value::from(key),
        says: text(language.text(key)),
    };
    let happened = find("story", "happened").or_else(|| find("sample", "what"));
    let why = find("story", "why")
        .map_or_else(|| consequence(outcome, language).to_string(), str::to_owned);
    let step = steps::step(&outcome.trace, selection::deciding_step(outcome));
    Lesson {
        title: text(find("sample", "title").unwrap_or(sample)),
        case: None,
        at: None,
        happened: text(happened.unwrap_or_default()),
        ask: text(language.text(keys::PREDICT_ASK)),
        answer: String::new(),
        choices: CHOICES.map(choice).into(),
        why: LocalizedText::One(why),
        rule: step.map(|step| step.rule.to_string()),
        claim: None,
        tries: Vec::new(),
    }
}

/// Returns the value of the correct choice, or `None` until the losses have been counted.
pub fn answer(outcome: &Outcome) -> Option<Value> {
    if !outcome.end.gets_ready() {
        return Some(keys::PREDICT_NO_STARTUP.into());
    }
    let losses = outcome.losses?;
    let choice = if losses.intact_lost_user_messages() > 0 {
        keys::PREDICT_INTACT_LOST
    } else if losses.lost() > 0 || losses.torn_bytes > 0 {
        keys::PREDICT_DAMAGED_LOST
    } else {
        keys::PREDICT_NO_LOSS
    };
    Some(choice.into())
}
