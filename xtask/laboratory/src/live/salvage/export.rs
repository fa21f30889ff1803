//! Prepares exported lines for sending, as an operator does.

use crate::{
    Result,
    live::events::{State, Traffic},
};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// The producer skips a line that has one of these members.
const SKIPPED: [&str; 3] = ["transaction", "received", "skip"];

#[derive(Default)]
pub struct Export {
    /// The input of the example producer, which still includes the lines that it must skip.
    pub text: String,
    /// The ids of the messages that the producer will send.
    pub sent: BTreeSet<String>,
    /// The steps say that this many of them can arrive twice: the retries and the timed ones.
    pub repeatable: usize,
}

impl Export {
    /// Adds the lines of `resend.jsonl`. The application is asked about each undecided
    /// transaction, and a line loses its `transaction` member if the application has committed.
    pub fn add(&mut self, output: &str, traffic: &Traffic) -> Result<()> {
        for text in output.lines() {
            let mut line: Map<String, Value> = serde_json::from_str(text)?;
            let id = id_of(&line).unwrap_or_default();
            let state = traffic.messages.get(&id).map(|message| message.state);
            if matches!(state, Some(State::Committed | State::Deferred)) {
                line.remove("transaction");
            }
            if !SKIPPED.iter().any(|&member| line.contains_key(member)) {
                self.sent.insert(id);
                let marks = ["%RETRY%", "RETRY_TOPIC", "rmq_sys_wheel_timer"];
                self.repeatable += usize::from(marks.iter().any(|mark| text.contains(mark)));
            }
            self.text += &format!("{}\n", Value::Object(line));
        }
        Ok(())
    }
}

/// The clients use a message's id as its key.
pub fn id_of(line: &Map<String, Value>) -> Option<String> {
    match line.get("key") {
        Some(key) => String::from_utf8(BASE64_STANDARD.decode(key.as_str()?).ok()?).ok(),
        None => Some(line.get("keys")?.as_str()?.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::live::events::from_shorthand;

    #[test]
    fn an_undecided_line_is_sent_only_if_the_application_has_committed() -> Result<()> {
        let events = "send a Tx committed 0; send b Tx aborted 0; send c Tx aborted 0";
        let traffic = Traffic::parse(&from_shorthand(events))?;
        let lines = [
            r#"{"keys":"a","transaction":"open"}"#,
            r#"{"keys":"b","transaction":"open"}"#,
            r#"{"key":"Yw=="}"#,
            r#"{"keys":"d","received":true}"#,
        ];
        let mut export = Export::default();
        export.add(&lines.join("\n"), &traffic)?;
        assert_eq!(Vec::from_iter(export.sent), ["a", "c"]);
        assert_eq!(export.text.matches("transaction").count(), 1);
        Ok(())
    }
}
