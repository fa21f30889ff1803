//! Turns the explanation of a log into sentences and JSON.

use serde_json::{Value, json};
use storescope_language::{Language, Sentence, TextStyle, keys};
use storescope_model::facts;
use storescope_model::result::outcome::SCHEMA;
use storescope_model::server_log::explain::{
    ExplainedLine, LogExplanation, LoggedNode, LoggedStartup, Relevance,
};
use storescope_model::{Facts, Severity};

/// Names the most important cause, or says why nothing needs attention.
pub fn headline(log: &LogExplanation, language: Language) -> Sentence {
    let events = by_importance(log);
    let is_completed = |node: &LoggedNode| node.last_startup == LoggedStartup::Completed;
    let with_cure = events.iter().find(|event| event.cure.is_some());
    let (key, lead) = match events.first() {
        Some(lead) if lead.needs_attention() => (keys::EXPLAIN_HEAD_CAUSE, Some(lead)),
        // No completed startup has followed this error of a client or another node.
        Some(lead)
            if lead.relevance == Relevance::Elsewhere && log.nodes.iter().any(is_completed) =>
        {
            (keys::EXPLAIN_HEAD_LATER, Some(lead))
        }
        _ if events.iter().any(|event| event.is_unknown()) => (keys::EXPLAIN_HEAD_OVERCOME, None),
        _ if log.nodes.iter().any(is_completed) => (keys::EXPLAIN_HEAD_STARTED, None),
        _ if with_cure.is_some_and(|event| event.relevance == Relevance::Note) => {
            (keys::EXPLAIN_HEAD_ROUTINE, with_cure)
        }
        _ if with_cure.is_some() => (keys::EXPLAIN_HEAD_CAUSE, with_cure),
        Some(_) => (keys::EXPLAIN_HEAD_HARMLESS, None),
        None => (keys::EXPLAIN_HEAD_QUIET, None),
    };
    let say = |key, event: Option<&&ExplainedLine>| {
        let broker = match event.filter(|event| !event.node.is_empty()) {
            Some(event) => format!("{} ({})", log.broker, event.node),
            None => log.broker.clone(),
        };
        let cause = event
            .map(|event| cause(event, language))
            .unwrap_or_default();
        language.sentence(key, &facts! { broker = broker, cause = cause.to_string() })
    };
    // An unknown line must not hide a known one that may explain it.
    let known = events.iter().find(|event| {
        !event.is_unknown() && ![Relevance::Wait, Relevance::Note].contains(&event.relevance)
    });
    match known.filter(|_| lead.is_some_and(|lead| lead.is_unknown())) {
        None => say(key, lead),
        Some(_) if lead.is_some_and(|lead| lead.relevance == Relevance::UnknownWarning) => {
            say(keys::EXPLAIN_HEAD_PARTLY, known)
        }
        Some(_) => say(key, lead).then(say(keys::EXPLAIN_HEAD_ALSO, known)),
    }
}

/// Names the cause in one sentence. If it is unknown, says what failed too.
fn cause(event: &ExplainedLine, language: Language) -> Sentence {
    let operation = operation(event, language).filter(|_| event.is_unknown());
    let spans = reason(event, language).0.into_iter();
    let cause = spans.take_while(|span| span.look == TextStyle::Strong);
    operation
        .unwrap_or_default()
        .then(Sentence(cause.collect()))
}

/// Says that the input shows no broker, and explains its error if it has one.
pub fn refusal(error: Option<&ExplainedLine>, language: Language) -> Sentence {
    let say = |key| language.sentence(key, &Facts::new());
    let Some(event) = error else {
        return say(keys::EXPLAIN_NOT_A_LOG_COMMAND);
    };
    say(keys::EXPLAIN_IF_BROKER)
        .then(reason(event, language))
        .then(cure(event, language).unwrap_or_default())
}

/// Returns the events in the order in which to read them: causes, unknown lines, harmless lines.
pub fn by_importance(log: &LogExplanation) -> Vec<&ExplainedLine> {
    let mut events = Vec::from_iter(&log.events);
    events.sort_by_cached_key(|event| event.rank());
    events
}

/// Says where the line is and how serious it is, such as "Error · server.log, line 12".
pub fn label(event: &ExplainedLine, language: Language) -> String {
    let kind = language.text(match event.severity {
        Severity::Error => keys::EXPLAIN_KIND_ERROR,
        Severity::Warning => keys::EXPLAIN_KIND_WARNING,
        Severity::Info if event.cure.is_some() => keys::EXPLAIN_KIND_UNRELATED,
        Severity::Info => keys::EXPLAIN_KIND_INFO,
    });
    let key = match event.count {
        1 => keys::EXPLAIN_PLACE,
        _ => keys::EXPLAIN_PLACE_REPEATED,
    };
    let facts = facts! { file = &event.file, line = event.line, count = event.count };
    let place = language.plain(key, &facts);
    match event.node.as_str() {
        "" => format!("{kind} · {place}"),
        node => format!("{kind} · {node} · {place}"),
    }
}

/// Returns the line, and its deepest exception if that is on another line.
pub fn quotes(event: &ExplainedLine) -> impl Iterator<Item = &str> {
    let exception = event.exception.as_deref();
    let exception = exception.filter(|text| !event.quote.contains(text.trim_end_matches('…')));
    std::iter::once(event.quote.as_str()).chain(exception)
}

/// Explains one line: what failed, and why.
pub fn meaning(event: &ExplainedLine, language: Language) -> Sentence {
    let operation = operation(event, language).unwrap_or_default();
    operation.then(reason(event, language))
}

/// Says what to do about a line, after the label "Fix".
pub fn labelled_cure(event: &ExplainedLine, language: Language) -> Option<Sentence> {
    let label = language.sentence(keys::EXPLAIN_FIX, &Facts::new());
    Some(label.then(cure(event, language)?))
}

fn cure(event: &ExplainedLine, language: Language) -> Option<Sentence> {
    language.find_sentence(event.cure.as_ref()?, &event.facts)
}

fn operation(event: &ExplainedLine, language: Language) -> Option<Sentence> {
    language.find_sentence(event.operation.as_ref()?, &event.facts)
}

fn reason(event: &ExplainedLine, language: Language) -> Sentence {
    let texts = event.texts.iter();
    let texts = texts.filter_map(|key| language.find_sentence(key, &event.facts));
    texts.fold(Sentence::default(), Sentence::then)
}

/// Says how the last startup of each node ended, if the log has several nodes.
pub fn startups(log: &LogExplanation, language: Language) -> Vec<Sentence> {
    let describe = |node: &LoggedNode| {
        let key = match node.last_startup {
            LoggedStartup::NotShown => return None,
            LoggedStartup::Completed => keys::EXPLAIN_STARTUP_COMPLETED,
            LoggedStartup::Failed => keys::EXPLAIN_STARTUP_FAILED,
            LoggedStartup::Interrupted | LoggedStartup::Unfinished => keys::EXPLAIN_STARTUP_OPEN,
        };
        let name = if node.name.is_empty() {
            &node.file
        } else {
            &node.name
        };
        Some(language.sentence(key, &facts! { node = name }))
    };
    let nodes = log.nodes.iter().filter(|_| log.nodes.len() > 1);
    nodes.filter_map(describe).collect()
}

/// Returns the JSON that `storescope explain --json` prints.
pub fn to_json(log: &LogExplanation) -> String {
    let english = |sentence: Option<Sentence>| sentence.map(|sentence| sentence.to_string());
    let event = |event: &ExplainedLine| {
        json!({
            "file": event.file,
            "line": event.line,
            "count": event.count,
            "text": event.quote,
            "id": event.id,
            "severity": event.severity,
            "sentence": meaning(event, Language::English).to_string(),
            "cure": english(cure(event, Language::English)),
            "operation": english(operation(event, Language::English)),
            "exception": event.exception,
            "component": event.component(),
            "node": event.node,
            "known": event.is_recognised,
        })
    };
    let node = |node: &LoggedNode| {
        json!({
            "file": node.file,
            "name": node.name,
            "lastStartup": node.last_startup,
            "cause": node.cause,
        })
    };
    json!({
        "schema": SCHEMA,
        "broker": log.broker.to_lowercase(),
        "events": Value::from_iter(log.events.iter().map(event)),
        "needs": log.needs,
        "headline": headline(log, Language::English).to_string(),
        "nodes": Value::from_iter(log.nodes.iter().map(node)),
    })
    .to_string()
}
