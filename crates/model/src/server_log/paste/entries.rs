//! Groups the lines of one node into entries: a logged line with its stack trace, or a bare trace.

use super::prefix::{Level, level_of, skip_decoration, time_of};
use super::settings::without_settings;
use crate::server_log::layout::split_class_suffix;
use crate::server_log::search::normalize;
use std::ops::Range;

/// An entry takes no further lines once it has this size.
const MAX_ENTRY_BYTES: usize = 128 << 10;
/// Text without levels and frames is split, because each of its lines may be a message.
const MAX_PLAIN_LINES: usize = 8;
/// No terminal wraps lines at fewer columns.
const MIN_WRAP_WIDTH: usize = 60;

#[derive(Default)]
pub(in crate::server_log) struct Entry {
    pub level: Level,
    /// The normalised lines. A line that a terminal wrapped is joined again.
    pub text: String,
    /// The offset in `text` at which a stack trace begins.
    pub trace: Option<usize>,
    pub has_frames: bool,
    /// The offset in `text` and the number in the file of each line.
    lines: Vec<(usize, u64)>,
}

impl Entry {
    /// Returns the range of the line that contains the byte at `offset`, with its line break.
    pub(crate) fn line_range(&self, offset: usize) -> Range<usize> {
        let (before, after) = self.text.split_at_checked(offset).unwrap_or_default();
        let start = before.rfind('\n').map_or(0, |end| end.saturating_add(1));
        let rest = after.split_inclusive('\n').next().unwrap_or_default();
        start..offset.saturating_add(rest.len())
    }

    /// Returns the number in the file and the text of the line that contains the byte at `offset`.
    pub fn line(&self, offset: usize) -> (u64, &str) {
        let range = self.line_range(offset);
        let line = self.lines.iter().rfind(|(start, _)| *start <= range.start);
        let text = self.text.get(range).unwrap_or_default().trim_end();
        (line.map_or(0, |(_, number)| *number), text)
    }

    /// Returns the lines in `range` as an entry without a level, unless there are none.
    pub fn part(&self, range: Range<usize>) -> Option<Self> {
        let text = self.text.get(range.clone());
        let text = text.filter(|text| !text.is_empty())?;
        let inside = |offset: usize| {
            let shifted = offset.checked_sub(range.start);
            shifted.filter(|_| offset < range.end)
        };
        let lines = self.lines.iter();
        let lines = lines.filter_map(|(start, number)| Some((inside(*start)?, *number)));
        Some(Self {
            level: Level::None,
            text: text.to_owned(),
            trace: self.trace.and_then(inside),
            has_frames: self.has_frames,
            lines: lines.collect(),
        })
    }

    /// Returns a number that compares like the time of the entry.
    pub fn time(&self) -> Option<u64> {
        time_of(self.line(0).1)
    }

    /// Returns the deepest exception with its message, and its offset in the text.
    pub(crate) fn root_exception(&self) -> Option<(usize, &str)> {
        let chain = self.text.split("Suppressed: ").next().unwrap_or_default();
        let from = chain.rfind("Caused by:").or(self.trace).unwrap_or(0);
        let start = from.saturating_add(exception_start(self.text.get(from..)?)?);
        let line = self.text.get(start..)?.lines().next()?;
        // A paste that has lost its line breaks has the frames on the same line.
        let mut frames = line.match_indices(" at ").map(|(at, _)| at);
        let frame = frames.find(|at| line.get(*at..).is_some_and(is_frame));
        Some((start, line.get(..frame.unwrap_or(line.len()))?))
    }

    /// Returns the class that logged the entry, or its thread if the layout has only that.
    pub(crate) fn logger(&self) -> Option<&str> {
        let message = self.text.get(..self.trace.unwrap_or(self.text.len()))?;
        let mut suffixes = message
            .lines()
            .filter_map(|line| split_class_suffix(line).1);
        let suffix = suffixes.find(|name| is_class(name));
        suffix.or_else(|| name_after_level(message.lines().next()?))
    }

    /// Returns the first method in the frames of the deepest exception that is not the runtime's.
    pub(crate) fn throwing_method(&self) -> Option<&str> {
        const RUNTIME: [&str; 5] = ["java.", "javax.", "jdk.", "sun.", "scala."];
        let from = self.root_exception().map_or(0, |(start, _)| start);
        let lines = self.text.get(from..)?.lines();
        let frames = lines.flat_map(|line| line.split("at ").skip(1));
        frames
            .filter(|frame| is_method(frame))
            .filter_map(|frame| frame.split('(').next()?.rsplit('/').next())
            .find(|method| !RUNTIME.iter().any(|package| method.starts_with(package)))
    }
}

/// Returns the name in `LEVEL name - `, or the class in `LEVEL class`. A thread in brackets may
/// precede either.
fn name_after_level(line: &str) -> Option<&str> {
    let header = level_of(line)?.1.trim_start_matches([']', ' ']);
    let thread = header
        .strip_prefix('[')
        .and_then(|rest| rest.split_once("] "));
    let (word, rest) = thread.map_or(header, |(_, rest)| rest).split_once(' ')?;
    let name = word.trim_end_matches(':');
    (rest.starts_with("- ") || is_class(name)).then_some(name)
}

/// Returns true for the qualified name of a class other than an exception.
fn is_class(name: &str) -> bool {
    let is_name = |letter: char| letter.is_ascii_alphanumeric() || "._$".contains(letter);
    let class = name.rsplit_once('.').map_or("", |(_, class)| class);
    class.starts_with(char::is_uppercase)
        && name.chars().all(is_name)
        && exception_start(name).is_none()
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LineKind {
    /// The line begins a message. It has a level, or a time, or is an error of the JVM or a script.
    Message(Level),
    Exception,
    Frame,
    /// A `Caused by` line, or the count of omitted frames.
    Nested,
    Text,
}

/// The unfinished entry of one node.
#[derive(Default)]
pub(super) struct EntryBuilder {
    entry: Entry,
    widest: usize,
    /// The separator between the last line and its continuation, if a terminal wrapped it.
    wrap_separator: Option<&'static str>,
}

impl EntryBuilder {
    pub fn push(&mut self, raw_line: &str, number: u64, visit: &mut dyn FnMut(&Entry)) {
        let line = normalize(without_settings(raw_line).as_deref().unwrap_or(raw_line));
        if line.is_empty() {
            return;
        }
        let kind = classify(&line);
        if !self.continues(kind) {
            let finished = std::mem::take(&mut self.entry);
            if !finished.lines.is_empty() {
                visit(&finished);
            }
            if let LineKind::Message(level) = kind {
                self.entry.level = level;
            }
        }
        let separator = match self.wrap_separator.filter(|_| kind == LineKind::Text) {
            _ if self.entry.text.is_empty() => "",
            Some(_) if raw_line.starts_with(' ') => " ",
            Some(separator) => separator,
            None => "\n",
        };
        let entry = &mut self.entry;
        entry.text.push_str(separator);
        if !matches!(kind, LineKind::Message(_) | LineKind::Text) {
            entry.trace.get_or_insert(entry.text.len());
        }
        entry.has_frames |= kind == LineKind::Frame;
        entry.lines.push((entry.text.len(), number));
        entry.text.push_str(&line);

        let width = raw_line.chars().count();
        // A width is a terminal's if no line exceeds it, and it repeats or is a round number.
        let is_limit = width == self.widest || width > self.widest && width.is_multiple_of(10);
        let fills_width = is_limit && width >= MIN_WRAP_WIDTH && !line.ends_with(')');
        self.widest = self.widest.max(width);
        self.wrap_separator = fills_width.then(|| if raw_line.ends_with(' ') { " " } else { "" });
    }

    pub fn finish(self, visit: &mut dyn FnMut(&Entry)) {
        if !self.entry.lines.is_empty() {
            visit(&self.entry);
        }
    }

    fn continues(&self, kind: LineKind) -> bool {
        let entry = &self.entry;
        let is_logged = entry.level != Level::None;
        entry.text.len() < MAX_ENTRY_BYTES
            && match kind {
                LineKind::Message(_) => false,
                LineKind::Exception => !entry.has_frames || entry.text.ends_with(':'),
                LineKind::Frame | LineKind::Nested => true,
                LineKind::Text => {
                    is_logged || entry.has_frames || entry.lines.len() < MAX_PLAIN_LINES
                }
            }
    }
}

fn classify(line: &str) -> LineKind {
    let text = skip_decoration(line);
    if let Some(kind) = trace_kind(text) {
        return kind;
    }
    match level_of(line) {
        // A collector can put its own level before each line of a stack trace.
        Some((Level::Info, message)) => {
            trace_kind(message).unwrap_or(LineKind::Message(Level::Info))
        }
        Some((level, _)) => LineKind::Message(level),
        None if line.contains("Caused by: ") => LineKind::Nested,
        None if line
            .split_once(" at ")
            .is_some_and(|(_, rest)| is_method(rest)) =>
        {
            LineKind::Frame
        }
        None if is_error_without_level(text) => LineKind::Message(Level::Error),
        None if text.len() < line.len() && text.contains(" - ") && time_of(line).is_some() => {
            LineKind::Message(Level::None)
        }
        None => LineKind::Text,
    }
}

/// Returns true for the errors of scripts, of the JVM and of clients in other languages than Java.
fn is_error_without_level(text: &str) -> bool {
    const STARTS: [&str; 6] = [
        "Error: ",
        "error: ",
        "panic: ",
        "ERRO[",
        "错误: ",
        "Error occurred during init",
    ];
    STARTS.iter().any(|start| text.starts_with(start))
        || ["|FAIL|", "](error):"]
            .iter()
            .any(|level| text.contains(level))
}

/// Returns the kind of a line that begins like a line of a stack trace.
fn trace_kind(text: &str) -> Option<LineKind> {
    let text = text.trim_start();
    let starts = |prefix: &&str| text.starts_with(prefix);
    let first_word = text.split(' ').next().unwrap_or_default();
    if is_frame(text) {
        Some(LineKind::Frame)
    } else if ["Caused by:", "Suppressed:", "... "].iter().any(starts) {
        Some(LineKind::Nested)
    } else {
        let is_exception = starts(&"Exception in thread") || exception_start(first_word) == Some(0);
        is_exception.then_some(LineKind::Exception)
    }
}

fn is_frame(text: &str) -> bool {
    text.trim_start().strip_prefix("at ").is_some_and(is_method)
}

fn is_method(text: &str) -> bool {
    let word = text.split(' ').next().unwrap_or_default();
    word.split_once('(')
        .is_some_and(|(method, _)| method.contains('.'))
}

/// Returns where the text names an exception class, such as `java.io.IOException:`.
fn exception_start(text: &str) -> Option<usize> {
    let is_name = |letter: char| letter.is_ascii_alphanumeric() || "._$".contains(letter);
    let mut words = text
        .split([' ', '\n'])
        .map(|word| word.trim_matches([':', '`', '*']));
    let class = words.find(|word| {
        (word.ends_with("Exception") || word.ends_with("Error"))
            && word.contains('.')
            && word.chars().all(is_name)
    })?;
    text.find(class)
}
