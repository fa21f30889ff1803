//! Turns the explanation of a log into sentences and JSON.

use crate::facts;
use crate::language::{Language, Sentence, keys, sentence};
use crate::recovery::result::outcome::SCHEMA;
use crate::recovery::server_log::explain::{ExplainedLine, LogExplanation};
use crate::recovery::{Fact, Severity};
use crate::sort::StableSort;
use serde_json::{Value, json};

/// Says what the log shows. It never advises an action, because that depends on the store.
pub fn headline(log: &LogExplanation, language: Language) -> Sentence {
    let has_known = |severity| {
        let mut events = log.events.iter();
        events.any(|event| event.severity == severity && !event.is_unknown())
    };
    let key = if has_known(Severity::Error) {
        keys::EXPLAIN_HEAD_FAILS
    } else if has_known(Severity::Warning) {
        keys::EXPLAIN_HEAD_HARMS
    } else if log.needs_attention() {
        keys::EXPLAIN_HEAD_UNKNOWN
    } else {
        keys::EXPLAIN_HEAD_QUIET
    };
    language.sentence(key, &facts! { broker = Fact::word(log.broker.clone()) })
}

/// Returns the events in the order in which to read them: causes, unknown errors, harmless lines.
pub fn by_importance(log: &LogExplanation) -> Vec<&ExplainedLine> {
    let mut events = Vec::from_iter(&log.events);
    events
        .stable_sort_by_key(|event| (!event.needs_attention(), event.is_unknown(), event.severity));
    events
}

/// Says where the line is and how serious it is, such as "Error · server.log, line 12".
pub fn label(event: &ExplainedLine, language: Language) -> String {
    let kind = language.text(match event.severity {
        Severity::Error => keys::EXPLAIN_KIND_ERROR,
        Severity::Warning => keys::EXPLAIN_KIND_WARNING,
        Severity::Info => keys::EXPLAIN_KIND_INFO,
    });
    let key = match event.count {
        1 => keys::EXPLAIN_PLACE,
        _ => keys::EXPLAIN_PLACE_REPEATED,
    };
    let facts = facts! { file = &event.file, line = event.line, count = event.count };
    format!("{kind} · {}", language.plain(key, &facts))
}

/// Explains one line. A text is left out if the line lacks one of its values.
pub fn meaning(event: &ExplainedLine, language: Language) -> Sentence {
    let has_values = |template: &&str| {
        let slots = sentence::slots(template);
        slots.iter().all(|slot| event.facts.get(*slot).is_some())
    };
    let templates = event.texts.iter().filter_map(|key| language.find(key));
    templates
        .filter(has_values)
        .map(|template| sentence::fill(template, &event.facts, language))
        .fold(Sentence::default(), Sentence::then)
}

/// Says what the explanation does not cover.
pub fn limits(log: &LogExplanation, language: Language) -> Vec<Sentence> {
    let partial = log.partly_read.iter().map(|(file, line)| {
        language.sentence(
            keys::EXPLAIN_PARTLY_READ,
            &facts! { file = file, line = *line },
        )
    });
    let warnings = (log.unknown_warnings > 0)
        .then(|| language.sentence(keys::EXPLAIN_WARNINGS, &facts! { n = log.unknown_warnings }));
    partial.chain(warnings).collect()
}

/// Returns the JSON that `storescope explain --json` prints.
pub fn to_json(log: &LogExplanation) -> String {
    let event = |event: &ExplainedLine| {
        json!({
            "file": event.file,
            "line": event.line,
            "count": event.count,
            "text": event.quote,
            "id": event.id,
            "severity": event.severity,
            "sentence": meaning(event, Language::English).to_string(),
        })
    };
    let events: Vec<Value> = log.events.iter().map(event).collect();
    let broker = log.broker.to_lowercase();
    json!({ "schema": SCHEMA, "broker": broker, "events": events, "needs": log.needs }).to_string()
}
