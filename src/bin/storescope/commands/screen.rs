//! Lays out the summary of a result on one screen: the action, the causes, the steps with their
//! commands, and the numbers.

use crate::args::Args;
use crate::wrap;
use std::collections::BTreeSet;
use std::iter;
use storescope::Analysis;
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::{Language, keys, numbers};
use storescope::model::Outcome;
use storescope::model::result::advice::AdvisedAction;
use storescope::model::result::outcome::EndKind;
use storescope::view_model::summary::happened::what_happened;
use storescope::view_model::summary::{Invocation, ShellCommand, Summary, Warning, edited_notice};
use textwrap::core::display_width;

/// Further warnings are only counted.
const MAX_WARNINGS: usize = 3;
/// Longer lines are hard to read, even where the terminal has room for them.
const MAX_COLUMNS: usize = 100;
pub(super) const LABEL_COLUMNS: usize = 10;
/// The commands of a step that has more than this many are written to a file instead.
const MAX_COMMANDS: usize = 20;

/// Words the diagnosis of a store in the user's language. `outcome` is that of `analysis`.
pub fn summary_of(args: &Args, analysis: &Analysis, outcome: &Outcome) -> Summary {
    analysis.with_diagnosis(outcome, |diagnosed| {
        diagnosed.summary(&[], args.language, analysis.invocation())
    })
}

/// Returns the lines of the summary. With `--verbose`, tables of the plans and of the counts
/// replace the warnings, because every finding follows in full.
pub fn summary_lines(args: &Args, analysis: &Analysis, outcome: &Outcome) -> Vec<String> {
    let screen = SummaryScreen {
        language: args.language,
        width: screen_width(args),
        is_verbose: args.verbose,
        invocation: analysis.invocation().clone(),
        summary: summary_of(args, analysis, outcome),
    };
    let mut details = screen.cause_and_fix_lines(outcome);
    let mut tables = Vec::new();
    if args.verbose {
        tables = vec![screen.plan_comparison_table(), screen.summary_count_table()];
    } else {
        details.extend(screen.warning_lines());
    }
    details.extend(screen.next_command_lines(outcome, analysis.invocation()));
    let mut sections = vec![screen.headline_lines(outcome), details];
    sections.extend(tables);
    sections.push(screen.footer_lines(outcome));
    sections.retain(|lines| !lines.is_empty());
    sections.join(&String::new())
}

pub(super) fn screen_width(args: &Args) -> usize {
    match crate::terminal::terminal_width() {
        Some(columns) if args.output.is_none() => columns.min(MAX_COLUMNS),
        _ => MAX_COLUMNS,
    }
}

/// Formats rows of one name and two counts. Names are aligned left, and counts right.
fn align_columns(rows: &[[String; 3]]) -> Vec<String> {
    const COLUMN_GAP: usize = 3;
    let widths: [usize; 3] = std::array::from_fn(|column| {
        let cell_widths = rows.iter().map(|row| display_width(&row[column]));
        cell_widths.max().unwrap_or(0)
    });
    let [name_width, count_widths @ ..] = widths;
    let mut lines = Vec::new();
    for [name, counts @ ..] in rows {
        let mut line = wrap::pad_to_width(name, name_width);
        for (count, width) in counts.iter().zip(count_widths) {
            line.push_str(&" ".repeat(COLUMN_GAP + width - display_width(count)));
            line.push_str(count);
        }
        lines.push(line);
    }
    lines
}

/// Formats the sections of a summary for one language and width.
struct SummaryScreen {
    language: Language,
    width: usize,
    is_verbose: bool,
    invocation: Invocation,
    summary: Summary,
}

impl SummaryScreen {
    /// Returns `text` wrapped into lines, with the translated `label` in the left column of the
    /// first line.
    fn wrap_with_label(&self, label: Option<&'static str>, text: &str) -> Vec<String> {
        let label = label.map_or("", |key| self.language.text(key));
        wrap::wrap_after_label(&wrap::pad_to_width(label, LABEL_COLUMNS), text, self.width)
    }

    fn headline_lines(&self, outcome: &Outcome) -> Vec<String> {
        let notice = edited_notice(outcome, self.language);
        let sentences = notice
            .iter()
            .chain([&self.summary.headline])
            .chain(&self.summary.branches);
        sentences
            .flat_map(|sentence| wrap::wrap_line(&sentence.to_string(), self.width))
            .collect()
    }

    fn cause_and_fix_lines(&self, outcome: &Outcome) -> Vec<String> {
        let mut lines = self.label_first_row(keys::SCREEN_CAUSE, self.cause_rows());
        lines.extend(self.label_first_row(keys::SCREEN_FIX, self.step_rows()));
        if let Some(costs) = &self.summary.further_costs {
            lines.extend(self.wrap_with_label(Some(keys::SCREEN_COST), &costs.to_string()));
        }
        for condition in self.summary.conditions_beside_steps() {
            lines.extend(self.wrap_with_label(Some(keys::SCREEN_NOTE), &condition.to_string()));
        }
        lines.extend(self.label_first_row(keys::SCREEN_NOTE, self.comparison_rows()));
        if let Some(happened) = what_happened(outcome, self.language) {
            lines.extend(self.wrap_with_label(Some(keys::SCREEN_HAPPENED), &happened.to_string()));
        }
        lines
    }

    /// Returns the width beside the labels.
    fn text_width(&self) -> usize {
        self.width.saturating_sub(LABEL_COLUMNS)
    }

    /// Lists the causes, with numbers if there are several.
    fn cause_rows(&self) -> Vec<String> {
        let causes = &self.summary.causes;
        let rows = (1..).zip(causes).flat_map(|(number, cause)| {
            let number = if causes.len() > 1 {
                format!("{number}. ")
            } else {
                String::new()
            };
            wrap::wrap_after_label(&number, &cause.sentence.to_string(), self.text_width())
        });
        rows.collect()
    }

    /// Returns the step that compares the nodes, if there is no fix that includes it.
    fn comparison_rows(&self) -> Vec<String> {
        let width = self.text_width();
        let mut rows = Vec::new();
        let steps = self.summary.steps.iter();
        for step in steps.filter(|step| step.compares_nodes() && self.summary.fix.is_none()) {
            rows.extend(wrap::wrap_line(&step.sentence.to_string(), width));
            for command in &step.commands {
                rows.extend(wrap_shell_command(command, width));
            }
        }
        rows
    }

    /// Lists the steps with their commands, unless the broker can simply be started.
    fn step_rows(&self) -> Vec<String> {
        const FILE: &str = "commands.sh";
        let width = self.text_width();
        let steps = self.summary.steps.iter();
        let mut rows = Vec::new();
        let mut needs_file = false;
        for step in steps.filter(|_| self.summary.fix.is_some()) {
            rows.extend(wrap::wrap_line(&step.sentence.to_string(), width));
            let commands = step.commands.iter();
            let n = commands
                .clone()
                .filter(|command| command.subcommand.is_none())
                .count();
            let is_in_file = n > MAX_COMMANDS && !self.is_verbose;
            for command in commands.filter(|command| !is_in_file || command.subcommand.is_some()) {
                rows.extend(wrap_shell_command(command, width));
            }
            if is_in_file {
                let facts = facts! { n = n, file = FILE };
                let text = self.language.plain(keys::SCREEN_MORE_COMMANDS, &facts);
                rows.extend(wrap::wrap_line(&format!("  {text}"), width));
                needs_file = true;
            }
        }
        if needs_file {
            // This comes first, because a repair or a startup changes what `recover` finds.
            let text = self.language.text(keys::SCREEN_SAVE_COMMANDS);
            let arguments = ["--commands", &format!("> {FILE}")];
            let save = wrap_shell_command(&self.invocation.command("recover", &arguments), width);
            rows.splice(..0, [wrap::wrap_line(text, width), save].concat());
        }
        rows
    }

    /// Returns a table of how many messages each of the best few plans loses and redelivers. It is
    /// empty if there are no plans to compare.
    fn plan_comparison_table(&self) -> Vec<String> {
        const MAX_PLANS: usize = 4;
        let plans = &self.summary.options;
        if plans.is_empty() {
            return Vec::new();
        }
        let text = |key| self.language.text(key).to_owned();
        let count_cell = |count: Option<u64>| count.map_or("–".to_owned(), format_count);
        let mut rows = vec![[
            String::new(),
            text(keys::SCREEN_LOST),
            text(keys::SCREEN_REDELIVERED),
        ]];
        // Starting the store as it is has a row, however bad that is.
        let mut repairs = 0..MAX_PLANS - 1;
        for plan in plans
            .iter()
            .filter(|it| it.is_unrepaired || repairs.next().is_some())
        {
            rows.push([
                plan.explained_label(self.language).to_string(),
                count_cell(plan.lost),
                count_cell(plan.redelivered),
            ]);
        }
        self.label_first_row(keys::SCREEN_OPTIONS, align_columns(&rows))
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
        let lines = rows
            .iter()
            .map(|[name, count]| wrap::pad_to_width(name, width - display_width(count)) + count);
        self.label_first_row(keys::SCREEN_AS_IT_IS, lines.collect())
    }

    /// Indents the rows of a table, with the translated label in the left column of the first one.
    fn label_first_row(&self, label_key: &'static str, rows: Vec<String>) -> Vec<String> {
        label_first_row(self.language.text(label_key), rows)
    }

    fn shown_warnings(&self) -> impl Iterator<Item = &Warning> {
        let mut kinds = BTreeSet::new();
        let warnings = self.summary.warnings.iter();
        warnings
            .filter(move |warning| !warning.is_detail && kinds.insert(&warning.finding.id))
            .take(MAX_WARNINGS)
    }

    fn warning_lines(&self) -> Vec<String> {
        let rows = self
            .shown_warnings()
            .flat_map(|warning| wrap::wrap_line(&warning.short.to_string(), self.text_width()));
        self.label_first_row(keys::SCREEN_WARNINGS, rows.collect())
    }

    /// Suggests where to look further, unless the steps already have a command of storescope.
    fn next_command_lines(&self, outcome: &Outcome, invocation: &Invocation) -> Vec<String> {
        let mut commands = self.summary.steps.iter().flat_map(|step| &step.commands);
        if outcome.end.kind == EndKind::Unreadable || commands.any(|it| it.subcommand.is_some()) {
            return Vec::new();
        }
        let (introduction, name) = match self.summary.action {
            AdvisedAction::Unknown => (keys::SCREEN_NEXT_CHECK, "check"),
            AdvisedAction::Start if !self.is_verbose => return Vec::new(),
            AdvisedAction::Start => (keys::SCREEN_NEXT_OFFSETS, "offsets"),
            _ => (keys::SCREEN_NEXT_PLAN, "plan"),
        };
        let mut lines =
            self.wrap_with_label(Some(keys::SCREEN_NEXT), self.language.text(introduction));
        lines.extend(wrap_shell_command(
            &invocation.command(name, &[]),
            self.width,
        ));
        lines
    }

    fn footer_lines(&self, outcome: &Outcome) -> Vec<String> {
        if outcome.end.kind == EndKind::Unreadable {
            return Vec::new();
        }
        let mut text = self.summary.basis.clone();
        if !self.is_verbose {
            let n = self.summary.warnings.len() - self.shown_warnings().count();
            let key = if n == 0 {
                keys::SCREEN_VERBOSE
            } else {
                keys::SCREEN_VERBOSE_WARNINGS
            };
            text = text.then(self.language.sentence(key, &facts! { n = n }));
        }
        self.wrap_with_label(Some(keys::SCREEN_BASIS), &text.to_string())
    }
}

pub(super) fn label_first_row(label: &str, rows: Vec<String>) -> Vec<String> {
    let labels = iter::once(label).chain(iter::repeat(""));
    labels
        .zip(rows)
        .map(|(label, row)| wrap::pad_to_width(label, LABEL_COLUMNS) + &row)
        .collect()
}

fn format_count(count: u64) -> String {
    numbers::grouped(long_of(count))
}

/// Joins the words of a command into indented lines that fit `width`. Continued lines end in a
/// backslash, so the command can be pasted.
pub(super) fn wrap_shell_command(command: &ShellCommand, width: usize) -> Vec<String> {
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
