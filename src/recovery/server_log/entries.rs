//! Groups the lines of a log into entries: a logged line with its stack trace, or a bare trace.

use super::layout::{split_at_level, strip_ansi_colours};
use super::search::normalize;
use serde_json::Value;

/// Longer entries are split, so that text without log levels does not become a single entry.
const MAX_LINES: usize = 300;

/// How an entry was logged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Level {
    /// The process printed the text itself, or the excerpt begins after the line with the level.
    None,
    Info,
    Warning,
    Error,
}

pub(super) struct Entry {
    pub level: Level,
    /// The normalised lines.
    pub text: String,
    /// The number of each line in the file.
    pub line_numbers: Vec<u64>,
    /// The index of the line at which a stack trace begins.
    pub trace: Option<usize>,
    /// True if the trace names its exception, which an excerpt may have omitted.
    pub has_exception: bool,
}

impl Entry {
    /// Creates an empty entry for a first line of this kind.
    fn new(first_line: &LineKind) -> Self {
        let level = match first_line {
            LineKind::Logged(level) => *level,
            _ => Level::None,
        };
        Self {
            level,
            text: String::new(),
            line_numbers: Vec::new(),
            trace: None,
            has_exception: false,
        }
    }

    fn push_line(&mut self, line: &str, kind: &LineKind, number: u64) {
        if matches!(kind, LineKind::Exception | LineKind::Trace) {
            self.trace.get_or_insert(self.line_numbers.len());
            self.has_exception |= exception_start(line).is_some();
        }
        self.text.push_str(line);
        self.text.push('\n');
        self.line_numbers.push(number);
    }

    /// Returns the number in the file and the text of the line at `index`, which must exist. Every
    /// visited entry has a line at 0, and one at `trace` if that is set.
    pub fn line(&self, index: usize) -> (u64, &str) {
        let numbers = self.line_numbers.iter().copied();
        let line = numbers.zip(self.text.lines()).nth(index);
        debug_assert!(line.is_some(), "the entry has no line {index}");
        line.unwrap_or_default()
    }

    /// Returns the stack trace alone.
    pub fn trace_alone(&self) -> Option<Self> {
        let start = self.trace?;
        Some(Self {
            level: Level::None,
            text: Vec::from_iter(self.text.lines().skip(start)).join("\n"),
            line_numbers: self.line_numbers.get(start..)?.to_vec(),
            trace: Some(0),
            has_exception: self.has_exception,
        })
    }
}

enum LineKind {
    Logged(Level),
    Exception,
    /// A frame or a `Caused by` line.
    Trace,
    Text,
}

/// Passes each entry of `log` to `visit`. `first_line` is the number of the log's first line.
pub(super) fn for_each_entry(log: &str, first_line: u64, visit: &mut dyn FnMut(&Entry)) {
    let mut current: Option<Entry> = None;
    for (number, raw_line) in (first_line..).zip(log.lines()) {
        let uncoloured = strip_ansi_colours(raw_line);
        // One line of JSON can hold a message with its entire stack trace.
        let text = unwrap_json(&uncoloured).unwrap_or(uncoloured);
        for line in text.lines().map(normalize).filter(|line| !line.is_empty()) {
            let kind = classify(&line);
            if let Some(finished) = current.take_if(|entry| !continues(entry, &kind)) {
                visit(&finished);
            }
            let entry = current.get_or_insert_with(|| Entry::new(&kind));
            entry.push_line(&line, &kind, number);
        }
    }
    if let Some(last) = current {
        visit(&last);
    }
}

fn continues(entry: &Entry, kind: &LineKind) -> bool {
    let is_logged = entry.level != Level::None;
    entry.line_numbers.len() < MAX_LINES
        && match kind {
            LineKind::Logged(_) => false,
            LineKind::Exception => is_logged && entry.trace.is_none(),
            LineKind::Trace => true,
            LineKind::Text => entry.trace.is_some(),
        }
}

fn classify(line: &str) -> LineKind {
    let exception = exception_start(line);
    if let Some((before, after)) = split_at_level(line)
        && exception.is_none_or(|start| before.len() < start)
    {
        let word = line.get(before.len()..line.len().saturating_sub(after.len()));
        let has = |level| word.is_some_and(|word| word.contains(level));
        return LineKind::Logged(match (has("ERROR") || has("FATAL"), has("WARN")) {
            (true, _) => Level::Error,
            (_, true) => Level::Warning,
            _ => Level::Info,
        });
    }
    let is_frame = |(word, next): (&str, &str)| {
        let method = next.split_once('(');
        word.ends_with("at") && method.is_some_and(|(method, _)| method.contains('.'))
    };
    let is_nested = line.contains("Caused by: ") || line.contains("Suppressed: ");
    if is_nested || line.split(' ').zip(line.split(' ').skip(1)).any(is_frame) {
        return LineKind::Trace;
    }
    exception.map_or(LineKind::Text, |_| LineKind::Exception)
}

/// Returns where the line names an exception class, such as `java.io.IOException:`.
fn exception_start(line: &str) -> Option<usize> {
    let is_name = |letter: char| letter.is_ascii_alphanumeric() || "._$".contains(letter);
    let mut words = line.split(' ').map(|word| word.trim_end_matches(':'));
    let class = words.find(|word| {
        (word.ends_with("Exception") || word.ends_with("Error"))
            && word.contains('.')
            && word.chars().all(is_name)
    })?;
    line.find(class)
}

/// Converts a line of a JSON layout or of Docker's log file to plain text.
fn unwrap_json(line: &str) -> Option<String> {
    let (prefix, json) = line.split_at_checked(line.find("{\"")?)?;
    if split_at_level(prefix).is_some() {
        return None;
    }
    let object: Value = serde_json::from_str(json).ok()?;
    let member = |names: &[&str]| names.iter().find_map(|name| object.pointer(name)?.as_str());
    let message = member(&["/message", "/msg", "/log", "/MESSAGE"])?;
    let level = member(&["/level", "/log.level", "/severity"]).unwrap_or_default();
    let logger = member(&["/logger_name", "/loggerName", "/logger", "/log.logger"]);
    let trace = member(&[
        "/stack_trace",
        "/error.stack_trace",
        "/exception/stacktrace",
        "/exception",
    ]);
    let (logger, trace) = (logger.unwrap_or_default(), trace.unwrap_or_default());
    let text = format!("{} {logger} {message}\n{trace}", level.to_uppercase());
    Some(strip_ansi_colours(&text))
}
