//! Lays out the parts that every answer has: the headline, the causes, the question, the numbered
//! steps and the notes.

use crate::args::CommonArgs;
use crate::wrap;
use std::iter;
use storescope_language::{Language, Sentence, keys};
use storescope_model::facts;
use storescope_view::summary::{DescribedStep, ShellCommand, Summary};
use textwrap::core::display_width;

/// Longer lines are hard to read, even where the terminal has room for them.
const MAX_COLUMNS: usize = 100;
pub const LABEL_COLUMNS: usize = 10;
/// Further causes are only counted, unless `--verbose` is given.
const MAX_CAUSES: usize = 5;

/// Formats the sections of an answer for one language and width.
pub struct Layout {
    pub language: Language,
    pub is_verbose: bool,
    pub width: usize,
}

impl Layout {
    pub fn new(args: &CommonArgs) -> Self {
        let terminal = crate::terminal::terminal_width().filter(|_| args.output.is_none());
        Self {
            language: args.language,
            is_verbose: args.verbose,
            width: terminal.map_or(MAX_COLUMNS, |columns| columns.min(MAX_COLUMNS)),
        }
    }

    pub fn headline(&self, sentence: &Sentence) -> Vec<String> {
        wrap::wrap_line(&sentence.to_string(), self.width)
    }

    /// Indents `rows`, with the text of `label` in the left column of the first one.
    pub fn section(&self, label: &'static str, rows: Vec<String>) -> Vec<String> {
        let labels = iter::once(self.language.text(label)).chain(iter::repeat(""));
        let lines = labels.zip(rows);
        lines
            .map(|(label, row)| wrap::pad_to_width(label, LABEL_COLUMNS) + &row)
            .collect()
    }

    /// Returns a section in which each of `sentences` begins a row.
    pub fn paragraphs<'s>(
        &self,
        label: &'static str,
        sentences: impl IntoIterator<Item = &'s Sentence>,
    ) -> Vec<String> {
        let rows = sentences.into_iter().flat_map(|it| self.rows("", it, &[]));
        self.section(label, rows.collect())
    }

    /// Lists the causes, and then the downtime.
    pub fn causes(&self, summary: &Summary) -> Vec<String> {
        let causes = summary.causes.iter();
        let (downtime, faults): (Vec<_>, Vec<_>) = causes.partition(|cause| cause.is_downtime);
        let shown = if self.is_verbose {
            faults.len()
        } else {
            MAX_CAUSES
        };
        let mut rows = Vec::new();
        for (index, cause) in faults.iter().enumerate().take(shown) {
            rows.extend(self.rows(&number(index, faults.len()), &cause.sentence, &[]));
        }
        if let n @ 1.. = faults.len().saturating_sub(shown) {
            rows.push((self.language).plain(keys::ALL_NODES_MORE_PROBLEMS, &facts! { n = n }));
        }
        if let Some(cured) = summary
            .cured_causes(self.language)
            .filter(|_| faults.len() <= shown)
        {
            rows.extend(self.rows("", &cured, &[]));
        }
        let downtime = downtime.iter().map(|cause| &cause.sentence);
        let mut lines = self.section(keys::SCREEN_CAUSE, rows);
        lines.extend(self.paragraphs(keys::SCREEN_DOWNTIME, downtime));
        lines
    }

    /// Returns the question, and then the numbered `steps`, under `label`.
    pub fn steps(
        &self,
        label: &'static str,
        question: Option<&DescribedStep>,
        steps: &[DescribedStep],
    ) -> Vec<String> {
        let mut rows = self.question(question);
        for (index, step) in steps.iter().enumerate() {
            rows.extend(self.rows(&format!("{}. ", index + 1), &step.sentence, &step.commands));
        }
        self.section(label, rows)
    }

    /// Returns the rows of a question. A command above the first step invites pasting, so one that
    /// only repeats the analysis is named instead.
    pub fn question(&self, question: Option<&DescribedStep>) -> Vec<String> {
        let repeats = |command: &ShellCommand| command.subcommand == Some("recover");
        match question {
            Some(own) if own.commands.iter().any(repeats) => self.rows("", &own.in_prose, &[]),
            _ => self.unnumbered(question),
        }
    }

    /// Returns the rows of statements that can have commands.
    pub fn unnumbered<'s>(
        &self,
        items: impl IntoIterator<Item = &'s DescribedStep>,
    ) -> Vec<String> {
        let items = items.into_iter();
        items
            .flat_map(|it| self.rows("", &it.sentence, &it.commands))
            .collect()
    }

    /// Wraps `text` after its `number`, and puts the `commands` below it.
    pub fn rows(&self, number: &str, text: &Sentence, commands: &[ShellCommand]) -> Vec<String> {
        let width = self.width.saturating_sub(LABEL_COLUMNS);
        let mut rows = wrap::wrap_after_label(number, &text.to_string(), width);
        for command in commands {
            let lines = wrap_shell_command(command, width.saturating_sub(number.len()));
            rows.extend(
                lines
                    .into_iter()
                    .map(|line| " ".repeat(number.len()) + &line),
            );
        }
        rows
    }
}

/// Returns the number of an item, unless it is the only one.
fn number(index: usize, count: usize) -> String {
    if count > 1 {
        format!("{}. ", index + 1)
    } else {
        String::new()
    }
}

/// Joins the words of a command into indented lines that fit `width`. Continued lines end in a
/// backslash, so the command can be pasted.
fn wrap_shell_command(command: &ShellCommand, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = " ".to_owned();
    for word in &command.words {
        if !line.trim().is_empty() && display_width(&line) + display_width(word) + 3 > width {
            lines.push(std::mem::replace(&mut line, "   ".to_owned()) + " \\");
        }
        line = format!("{line} {word}");
    }
    lines.push(line);
    lines
}
