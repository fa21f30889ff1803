//! What a broker itself writes into its own log while it starts, in its own words, so that a line there finds its step here.
//!
//! The procedures say what is told and with which values; a table of the broker's says how each release words it. The lines since the last
//! step go with the next one. A line that comes again and again on the way to a step (one a message, one a file) is kept a few times, then
//! counted: an outcome does not grow with the store.
//!
//! | file | tells |
//! |---|---|
//! | [`hold`] | a log that somebody has, held to a start line by line |
//! | [`layout`] | the message of a line, without its time, level and prefixes |
//! | [`words`] | whether a line is worded so |
//!
//! In a wording `{name}` is a value, `$STORE` the folder of the store, `#` a number that hangs on the machine or the hour, and `*` any words.

mod hold;
mod layout;
mod words;

pub use hold::{Held, HeldLog, Memory, Says, hold};

use super::fact::Facts;
use super::trace::{Level, LogLine, Named};

/// How often a line of one wording stands in a step.
const KEPT: usize = 3;

/// A thing that the broker tells, and how each release words it. One that no row is for does not tell it.
pub struct Line<R: 'static> {
    pub rows: &'static [Row<R>],
}

/// One wording.
pub struct Row<R> {
    pub level: Level,
    /// `store.log`
    pub file: &'static str,
    pub since: R,
    pub until: Option<R>,
    pub text: &'static str,
}

impl<R: Copy + PartialOrd> Line<R> {
    #[inline]
    pub fn row(&self, release: R) -> Option<&'static Row<R>> {
        self.rows.iter().find(|row| row.is_in(release))
    }
}

impl<R: Copy + PartialOrd> Row<R> {
    #[inline]
    pub fn is_in(&self, release: R) -> bool {
        self.since <= release && self.until.is_none_or(|until| release <= until)
    }
}

/// Lines that wait for their step.
pub struct Waiting<R: 'static> {
    lines: Vec<(&'static Row<R>, LogLine)>,
}

impl<R> Default for Waiting<R> {
    fn default() -> Self {
        Self { lines: Vec::new() }
    }
}

impl<R> Waiting<R> {
    /// The values are asked for only where the line is kept: a scan may come here for every message.
    #[inline]
    pub fn add(&mut self, row: &'static Row<R>, values: impl FnOnce() -> Facts) {
        if !self.is_counted(row) {
            self.keep(row, &values());
        }
    }

    /// One of which enough are kept.
    fn is_counted(&mut self, row: &'static Row<R>) -> bool {
        let of_wording = |(known, _): &&mut (&'static Row<R>, LogLine)| std::ptr::eq(*known, row);
        let mut alike = self.lines.iter_mut().filter(of_wording);
        let last = alike.nth(KEPT.saturating_sub(1));
        if let Some((_, last)) = last {
            last.more = last.more.saturating_add(1);
            return true;
        }
        false
    }

    fn keep(&mut self, row: &'static Row<R>, values: &Facts) {
        let (text, names) = fill(row.text, values);
        let line = LogLine {
            level: row.level,
            file: row.file.into(),
            text,
            more: 0,
            names,
        };
        self.lines.push((row, line));
    }

    pub fn take(&mut self) -> Vec<LogLine> {
        self.lines.drain(..).map(|(_, line)| line).collect()
    }
}

/// A wording with its values, and those of them that are somebody's.
pub fn fill(text: &str, values: &Facts) -> (String, Vec<Named>) {
    let mut names = Vec::new();
    let mut filled = String::with_capacity(text.len().saturating_mul(2));
    let mut rest = text;
    while let Some((before, behind)) = rest.split_once('{') {
        filled.push_str(before);
        let Some((name, after)) = behind.split_once('}') else {
            rest = behind;
            break;
        };
        if let Some(value) = values.get(name) {
            if value.is_somebodys() {
                names.push(Named {
                    at: filled.len(),
                    name: value.clone(),
                });
            }
            match value.as_text() {
                Some(text) => filled.push_str(text),
                None => filled.push_str(&value.to_string()),
            }
        }
        rest = after;
    }
    filled.push_str(rest);
    (filled, names)
}
