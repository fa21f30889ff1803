//! Lays out the summary of a result on one screen: the action, the cause, the fix, the numbers, and
//! the command to type next.

use crate::args::Args;
use crate::wrap;
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::{Language, numbers};
use storescope::recovery::Outcome;
use storescope::recovery::result::advice::AdvisedAction;
use storescope::recovery::result::outcome::EndKind;
use storescope::recovery::result::plan::Plan;
use storescope::view_model::summary::happened::what_happened;
use storescope::view_model::summary::{Summary, edited_notice, summary};
use textwrap::core::display_width;

/// Warnings that do not fit into this many lines are only counted.
const MAX_LINES: usize = 30;
/// Longer lines are hard to read, even where the terminal has room for them.
const MAX_COLUMNS: usize = 100;
const LABEL_COLUMNS: usize = 10;

/// Returns the lines of the summary. `is_capsule` is true if the input is a saved analysis instead
/// of a store, so that no repair script can be offered.
pub fn summary_lines(
    args: &Args,
    outcome: &Outcome,
    plans: Option<&[Plan]>,
    is_capsule: bool,
) -> Vec<String> {
    let language = args.language;
    let columns = crate::terminal::terminal_width().filter(|_| args.output.is_none());
    let screen = SummaryScreen {
        language,
        width: columns.map_or(MAX_COLUMNS, |columns| columns.min(MAX_COLUMNS)),
        summary: summary(outcome, plans, &[], language),
    };
    let mut top = Vec::new();
    let notice = edited_notice(outcome, language);
    let headline = [&screen.summary.headline]
        .into_iter()
        .chain(&screen.summary.branches);
    for sentence in notice.iter().chain(headline) {
        top.extend(wrap::wrap_line(&sentence.to_string(), screen.width));
    }
    let mut before = [
        top,
        screen.cause_and_fix_lines(outcome),
        screen.plan_comparison_table(),
        screen.summary_count_table(),
    ];
    let after = [
        screen.next_command_lines(args, outcome, is_capsule),
        screen.footer_lines(args, outcome),
    ];
    let sections = before
        .iter()
        .chain(&after)
        .filter(|lines| !lines.is_empty());
    let used: usize = sections.map(|lines| lines.len() + 1).sum();
    // `--verbose` prints every finding in full after this screen.
    let warnings = if args.verbose {
        Vec::new()
    } else {
        screen.warning_lines(MAX_LINES.saturating_sub(used))
    };
    // The table of counts gives way if the screen is still too long. Its last rows matter least.
    let all = before.iter().chain(&after).chain([&warnings]);
    let excess = all.map(Vec::len).sum::<usize>().saturating_sub(MAX_LINES);
    if let ([.., counts], false) = (&mut before, args.verbose) {
        counts.truncate(counts.len().saturating_sub(excess));
    }
    let sections = before.into_iter().chain([warnings]).chain(after);
    let sections: Vec<_> = sections.filter(|lines| !lines.is_empty()).collect();
    let spaced = sections.join(&String::new());
    if spaced.len() > MAX_LINES {
        sections.concat()
    } else {
        spaced
    }
}

/// Formats the sections of a summary for one language and width.
struct SummaryScreen {
    language: Language,
    width: usize,
    summary: Summary,
}

impl SummaryScreen {
    /// Returns `text` wrapped into lines, with the translated `label` in the left column of the
    /// first line.
    fn wrap_with_label(&self, label: Option<&'static str>, text: &str) -> Vec<String> {
        let label = label.map_or("", |key| self.language.text(key));
        wrap::wrap_after_label(&wrap::pad_to_width(label, LABEL_COLUMNS), text, self.width)
    }

    fn cause_and_fix_lines(&self, outcome: &Outcome) -> Vec<String> {
        let summary = &self.summary;
        let cause = summary.cause.iter().map(|cause| ("screen.cause", cause));
        let fix = summary.fix.iter().map(|fix| ("screen.fix", fix));
        let conditions = summary.conditions.iter().map(|one| ("screen.note", one));
        let happened = what_happened(outcome, self.language);
        let happened = happened.iter().map(|line| ("screen.happened", line));
        let parts = cause.chain(fix).chain(conditions).chain(happened);
        parts
            .flat_map(|(label, text)| self.wrap_with_label(Some(label), &text.to_string()))
            .collect()
    }

    fn plan_comparison_table(&self) -> Vec<String> {
        const MAX_OPTIONS: usize = 4;
        let text = |key| self.language.text(key).to_owned();
        let count = |count: Option<u64>| count.map_or("–".to_owned(), format_count);
        let options = self.summary.options.iter().take(MAX_OPTIONS);
        let rows = options.map(|option| {
            let label = option.explained_label(self.language);
            [
                label.to_string(),
                count(option.lost),
                count(option.redelivered),
            ]
        });
        let head = [
            String::new(),
            text("screen.lost"),
            text("screen.redelivered"),
        ];
        let rows: Vec<[String; 3]> = [head].into_iter().chain(rows).collect();
        if rows.len() == 1 {
            return Vec::new();
        }
        let widths = [0, 1, 2].map(|column| {
            let cells = rows.iter().map(|row| display_width(&row[column]));
            cells.max().unwrap_or(0)
        });
        let right = |cell: &str, width: usize| " ".repeat(width + 3 - display_width(cell)) + cell;
        let mut label = text("screen.options");
        let line = |[name, lost, redelivered]: &[String; 3]| {
            let name = wrap::pad_to_width(&std::mem::take(&mut label), LABEL_COLUMNS)
                + &wrap::pad_to_width(name, widths[0]);
            name + &right(lost, widths[1]) + &right(redelivered, widths[2])
        };
        rows.iter().map(line).collect()
    }

    fn summary_count_table(&self) -> Vec<String> {
        let numbers = self.summary.numbers.iter();
        let rows: Vec<[String; 2]> = numbers
            .map(|(name, count)| [name.to_string(), format_count(*count)])
            .collect();
        let widths = rows
            .iter()
            .map(|[name, count]| display_width(name) + display_width(count));
        let width = widths.max().unwrap_or(0) + 3;
        let mut label = self.language.text("screen.as-it-is");
        let line = |[name, count]: &[String; 2]| {
            let label = wrap::pad_to_width(std::mem::take(&mut label), LABEL_COLUMNS);
            label + &wrap::pad_to_width(name, width - display_width(count)) + count
        };
        rows.iter().map(line).collect()
    }

    /// Lists as many warnings as fit into the given number of lines, and at least one.
    fn warning_lines(&self, max_lines: usize) -> Vec<String> {
        let warnings = &self.summary.warnings;
        let mut lines = Vec::new();
        for (index, warning) in warnings.iter().enumerate() {
            let label = (index == 0).then_some("screen.warnings");
            let wrapped = self.wrap_with_label(label, &warning.short.to_string());
            let left = warnings.len() - index;
            if index > 0 && lines.len() + wrapped.len() + usize::from(left > 1) > max_lines {
                let more = self
                    .language
                    .plain("screen.more-warnings", &facts! { n = left });
                lines.extend(self.wrap_with_label(None, &more));
                break;
            }
            lines.extend(wrapped);
        }
        lines
    }

    fn next_command_lines(&self, args: &Args, outcome: &Outcome, is_capsule: bool) -> Vec<String> {
        let has_losses = outcome
            .losses
            .is_some_and(|losses| losses.lost() > losses.refetched);
        let has_options = !self.summary.options.is_empty();
        let (key, command, rest): (_, _, &[&str]) = match self.summary.action {
            _ if outcome.end.kind == EndKind::Unreadable => return Vec::new(),
            _ if outcome.has_exportable_truncated_messages() && !is_capsule => {
                ("screen.next.export", "export", &["--lost", "-o lost.jsonl"])
            }
            AdvisedAction::Repair if !is_capsule => ("screen.next.repair", "repair", &[]),
            AdvisedAction::Start if has_losses => (
                "screen.next.losses",
                "losses",
                &["--user-messages", "--csv", "> lost.csv"],
            ),
            AdvisedAction::Start => ("screen.next.offsets", "offsets", &[]),
            AdvisedAction::Unknown => ("screen.next.check", "check", &[]),
            _ if has_options => ("screen.next.plan", "plan", &[]),
            _ => ("screen.next.again", "recover", &[]),
        };
        // The suggested command shows a placeholder instead of a pipe's path, because a pipe cannot
        // be read a second time.
        let paths = args.paths.iter().map(|path| {
            if crate::stream::is_stream(path) {
                "STORE".to_owned()
            } else {
                shell_quote(&path.to_string_lossy())
            }
        });
        let full = (args.full && ["plan", "repair", "check", "recover"].contains(&command))
            .then_some("--full");
        let options = args.store_options.chunks(2);
        let words = [format!("storescope {command}")].into_iter().chain(paths);
        let words = words
            .chain(options.map(|pair| format!("{} {}", pair[0], shell_quote(&pair[1]))))
            .chain(full.iter().chain(rest).map(|word| (*word).to_owned()));
        let mut lines = self.wrap_with_label(Some("screen.next"), self.language.text(key));
        lines.extend(self.wrap_shell_command(words));
        lines
    }

    /// Joins the words of a shell command into lines that fit the width. Continued lines end in a
    /// backslash, so the command can be pasted.
    fn wrap_shell_command(&self, words: impl Iterator<Item = String>) -> Vec<String> {
        let mut lines = Vec::new();
        let mut line = " ".to_owned();
        for word in words {
            if !line.trim().is_empty()
                && display_width(&line) + display_width(&word) + 3 > self.width
            {
                lines.push(std::mem::replace(&mut line, "   ".to_owned()) + " \\");
            }
            line = format!("{line} {word}");
        }
        lines.push(line);
        lines
    }

    fn footer_lines(&self, args: &Args, outcome: &Outcome) -> Vec<String> {
        if outcome.end.kind == EndKind::Unreadable {
            return Vec::new();
        }
        let mut lines = self.wrap_with_label(Some("screen.basis"), &self.summary.basis.to_string());
        if !args.verbose {
            lines.push(self.language.plain("screen.verbose", &facts! {}));
        }
        lines
    }
}

fn format_count(count: u64) -> String {
    numbers::grouped(long_of(count))
}

/// Quotes a word for a POSIX shell, unless it needs no quotes.
fn shell_quote(word: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "/._-+:=,@%".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', "'\\''"))
    }
}
