//! The lines that a broker writes to its server log during startup, so that a line in a real log
//! can be matched to a simulated step.
//!
//! The recovery code says which event to log and with which values. A table for each broker gives
//! the wording in each release. Lines are attached to the next step. A line that repeats, such as
//! one per message or per file, is kept a few times and then only counted, so that the outcome does
//! not grow with the store.
//!
//! | module | responsibility |
//! |---|---|
//! | `catalog` | Gives a broker's log lines a meaning and a cure. |
//! | `compare` | Compares a real log with the simulated startup, line by line. |
//! | [`explain`] | Explains a log without its store. |
//! | `interrupted` | Finds recoveries that were stopped before they finished. |
//! | `known_lines` | Reads the tables of a catalog, and has those of the host, the JVM and the network. |
//! | `layout` | Extracts the message from a line, without its time, level and prefixes. |
//! | `paste` | Reads a log in any form, and groups its lines into entries. |
//! | `search` | Finds a template anywhere in an entry. |
//! | `template` | Matches a message against a template. |
//!
//! In a template, `{name}` is a value, `$STORE` is the store's directory, `#` is a number that
//! depends on the machine or the time, and `*` is any sequence of words.

pub mod catalog;
mod compare;
pub mod explain;
mod interrupted;
pub mod known_lines;
mod layout;
mod paste;
mod search;
mod template;

pub use catalog::LogCatalog;
pub use compare::{
    LineMatch, MatchedLine, OtherEnding, PastEventLogPattern, ServerLogCheck, compare_server_log,
};

pub use interrupted::RecoveryLogMarkers;
pub use interrupted::find_interrupted_recoveries;

use crate::replay::fact::{Fact, Facts};
use crate::replay::trace::{LogLevel, LogLine, RedactableName};

/// The name of the file that holds the text that a user has pasted into the page.
pub const PASTED_FILE: &str = "pasted.txt";

/// The number of lines with the same template that are kept in one step.
const MAX_REPEATS: usize = 3;

/// An event that the broker logs, with one template for each range of releases. A release without a
/// template does not log the event.
pub struct LogEvent<R: 'static> {
    pub rows: &'static [LogTemplate<R>],
}

/// The template of a log line in a range of releases.
pub struct LogTemplate<R> {
    pub level: LogLevel,
    /// The log file, such as `store.log`.
    pub file: &'static str,
    pub since: R,
    pub until: Option<R>,
    pub text: &'static str,
}

impl<R> LogEvent<R> {
    /// Returns the event's templates in all releases.
    pub fn templates(&self) -> impl Iterator<Item = &'static str> {
        self.rows.iter().map(|row| row.text)
    }
}

impl<R: Copy + PartialOrd> LogEvent<R> {
    /// Returns the template for a release, or `None` if that release does not log the event.
    #[inline]
    pub fn row(&self, release: R) -> Option<&'static LogTemplate<R>> {
        self.rows.iter().find(|row| row.is_in(release))
    }
}

impl<R: Copy + PartialOrd> LogTemplate<R> {
    /// Returns true if the template applies to this release.
    #[inline]
    pub fn is_in(&self, release: R) -> bool {
        self.since <= release && self.until.is_none_or(|until| release <= until)
    }
}

/// The log lines that have been printed since the last step.
pub struct PendingLogLines<R: 'static> {
    lines: Vec<(&'static LogTemplate<R>, LogLine)>,
}

impl<R> Default for PendingLogLines<R> {
    fn default() -> Self {
        Self { lines: Vec::new() }
    }
}

impl<R> PendingLogLines<R> {
    /// Adds a line. `values` is called only if the line is kept, because a scan may log a line for
    /// every message.
    #[inline]
    pub fn add(&mut self, row: &'static LogTemplate<R>, values: impl FnOnce() -> Facts) {
        match self.repeat_counter(row) {
            Some(repeats) => *repeats = repeats.saturating_add(1),
            None => self.push_line(row, &values()),
        }
    }

    /// Returns the count of further lines with this template, if enough of them are already kept.
    pub fn repeat_counter(&mut self, row: &'static LogTemplate<R>) -> Option<&mut u64> {
        let lines = self.lines.iter_mut();
        let mut alike = lines.filter(|(known, _)| std::ptr::eq(*known, row));
        let (_, last) = alike.nth(MAX_REPEATS.saturating_sub(1))?;
        Some(&mut last.more)
    }

    fn push_line(&mut self, row: &'static LogTemplate<R>, values: &Facts) {
        let (text, names) = fill_template(row.text, values);
        let line = LogLine {
            level: row.level,
            file: row.file.into(),
            text,
            more: 0,
            names,
        };
        self.lines.push((row, line));
    }

    /// Removes and returns the pending lines.
    pub fn take(&mut self) -> Vec<LogLine> {
        self.lines.drain(..).map(|(_, line)| line).collect()
    }
}

/// Replaces each `{name}` in a template with its value, or with nothing if `values` has none.
/// Returns the text, and the positions of the values that are user data.
pub fn fill_template(template: &str, values: &Facts) -> (String, Vec<RedactableName>) {
    let mut redactable = Vec::new();
    let mut filled = String::with_capacity(template.len().saturating_mul(2));
    let mut rest = template;
    while let Some((literal, after_brace)) = rest.split_once('{') {
        filled.push_str(literal);
        let Some((name, after_placeholder)) = after_brace.split_once('}') else {
            // An unclosed brace is dropped, and the text after it is kept.
            rest = after_brace;
            break;
        };
        rest = after_placeholder;
        let Some(value) = values.get(name) else {
            continue;
        };
        if value.is_user_data() {
            redactable.push(RedactableName {
                at: filled.len(),
                name: value.clone(),
            });
        }
        match value.as_text() {
            Some(text) => filled.push_str(text),
            None => filled.push_str(&value.to_string()),
        }
    }
    filled.push_str(rest);
    (filled, redactable)
}

/// Yields the placeholder values of each line in `log` that matches one of the templates in
/// `wordings`, with the line's time under the key `time`.
///
/// Only the lines that contain `marker` are parsed, because a log can have millions.
pub fn values_from_matching_lines(
    log: &str,
    marker: &str,
    wordings: &[&str],
) -> impl Iterator<Item = Facts> {
    log.lines()
        .filter(move |line| line.contains(marker))
        .filter_map(|line| {
            let line = layout::parse_log_line(line);
            let mut facts = wordings
                .iter()
                .find_map(|wording| template::extract_values(wording, &line.message))?;
            facts.insert("time".into(), time_fact(line.time));
            Some(facts)
        })
}

/// Returns a line's time for a sentence. Redaction keeps it, unless the layout puts words there.
fn time_fact(time: impl Into<String>) -> Fact {
    let time = time.into();
    match time
        .chars()
        .all(|it| it.is_ascii_digit() || "-:.,/+ TZ".contains(it))
    {
        true => Fact::word(time),
        false => Fact::text(time),
    }
}
