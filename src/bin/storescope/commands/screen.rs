//! Lays out the answer for one store on one screen, with its startup and its basis.

use crate::answer::{LABEL_COLUMNS, Layout};
use crate::args::CommonArgs;
use crate::table::TableStyle;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::long_of;
use storescope_engine::Analysis;
use storescope_language::{keys, numbers};
use storescope_model::Outcome;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::outcome::EndKind;
use storescope_view::summary::happened::shutdown_and_recovery;
use storescope_view::summary::{DescribedStep, Invocation, Summary, Warning, edited_notice, step};

/// Further warnings are only counted.
const MAX_WARNINGS: usize = 3;
/// The commands of a step that has more than this many are written to a file instead.
const MAX_COMMANDS: usize = 20;

/// Words the diagnosis of a store in the user's language. `outcome` is that of `analysis`.
pub fn summary_of(args: &CommonArgs, analysis: &Analysis, outcome: &Outcome) -> Summary {
    analysis.with_diagnosis(outcome, |diagnosed| {
        diagnosed.summary(&[], args.language, analysis.invocation())
    })
}

/// Returns the lines of the summary. With `--verbose`, tables of the plans and of the counts
/// replace the warnings, because every finding follows in full.
pub fn summary_lines(args: &CommonArgs, analysis: &Analysis, outcome: &Outcome) -> Vec<String> {
    let screen = SummaryScreen {
        layout: Layout::new(args),
        invocation: analysis.invocation(),
        summary: summary_of(args, analysis, outcome),
        outcome,
    };
    let mut details = screen.answer_lines();
    let mut tables = Vec::new();
    if args.verbose {
        tables = vec![screen.plan_comparison_table(), screen.summary_count_table()];
    } else {
        let warnings = screen.shown_warnings().map(|warning| &warning.short);
        details.extend(screen.layout.paragraphs(keys::SCREEN_WARNINGS, warnings));
    }
    details.extend(screen.next_command_lines());
    details.extend(screen.footer_lines());
    let mut sections = vec![screen.headline_lines(), details];
    sections.extend(tables);
    sections.retain(|lines| !lines.is_empty());
    sections.join(&String::new())
}

struct SummaryScreen<'s> {
    layout: Layout,
    invocation: &'s Invocation,
    outcome: &'s Outcome,
    summary: Summary,
}

impl SummaryScreen<'_> {
    fn headline_lines(&self) -> Vec<String> {
        let notice = edited_notice(self.outcome, self.layout.language);
        let sentences = notice.iter().chain([&self.summary.headline]);
        sentences
            .flat_map(|sentence| self.layout.headline(sentence))
            .collect()
    }

    /// If the broker can simply be started, there are no steps, and the question is a note.
    fn answer_lines(&self) -> Vec<String> {
        let (layout, summary) = (&self.layout, &self.summary);
        let (mut lines, mut notes) = (layout.causes(summary), Vec::new());
        if summary.only_starts() {
            notes = layout.question(summary.question());
        } else {
            lines.extend(layout.steps(keys::SCREEN_FIX, summary.question(), &self.steps()));
        }
        lines.extend(layout.paragraphs(keys::SCREEN_COST, &summary.further_costs));
        notes.extend(
            summary
                .conditions
                .iter()
                .flat_map(|note| layout.rows("", note, &[])),
        );
        lines.extend(layout.section(keys::SCREEN_NOTE, notes));
        let repairs = summary.has_repair_command();
        let happened = shutdown_and_recovery(self.outcome, repairs, layout.language);
        lines.extend(layout.paragraphs(keys::SCREEN_HAPPENED, &happened));
        lines
    }

    /// Returns the steps, with a long list of the broker's commands moved to a file.
    fn steps(&self) -> Vec<DescribedStep> {
        const FILE: &str = "commands.sh";
        let language = self.layout.language;
        let mut steps = self.summary.steps.clone();
        let mut needs_file = false;
        for step in steps.iter_mut().filter(|_| !self.layout.is_verbose) {
            let of_tools = step.commands.iter().filter(|it| it.subcommand.is_none());
            let n = of_tools.count();
            if n > MAX_COMMANDS {
                let place =
                    language.sentence(keys::SCREEN_MORE_COMMANDS, &facts! { n = n, file = FILE });
                step.sentence = std::mem::take(&mut step.sentence).then(place);
                step.commands.retain(|command| command.subcommand.is_some());
                needs_file = true;
            }
        }
        if needs_file {
            // This comes first, because a repair or a startup changes what `recover` finds.
            let text = language.sentence(keys::SCREEN_SAVE_COMMANDS, &facts! {});
            let save = (self.invocation).command("recover", &["--commands", &format!("-o {FILE}")]);
            steps.insert(0, step(text, Vec::new(), [save]));
        }
        steps
    }

    /// Returns a table of how many messages each of the best few plans loses and redelivers. It is
    /// empty if there are no plans to compare.
    fn plan_comparison_table(&self) -> Vec<String> {
        const MAX_PLANS: usize = 4;
        let plans = &self.summary.options;
        if plans.is_empty() {
            return Vec::new();
        }
        let text = |key| self.layout.language.text(key).to_owned();
        let count_cell = |count: Option<u64>| count.map_or("–".to_owned(), format_count);
        let mut rows = vec![vec![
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
            rows.push(vec![
                plan.explained_label(self.layout.language).to_string(),
                count_cell(plan.lost),
                count_cell(plan.redelivered),
            ]);
        }
        self.table(keys::SCREEN_OPTIONS, &rows)
    }

    fn summary_count_table(&self) -> Vec<String> {
        let numbers = self.summary.numbers.iter();
        let rows: Vec<_> = numbers
            .map(|(name, count)| vec![name.to_string(), format_count(*count)])
            .collect();
        self.table(keys::SCREEN_AS_IT_IS, &rows)
    }

    /// Returns a section whose rows have a name, and then counts.
    fn table(&self, label: &'static str, rows: &[Vec<String>]) -> Vec<String> {
        let style = TableStyle {
            first_count: 1,
            gap: 3,
            width: self.layout.width.saturating_sub(LABEL_COLUMNS),
        };
        self.layout.section(label, style.lines(rows))
    }

    fn shown_warnings(&self) -> impl Iterator<Item = &Warning> {
        let mut kinds = BTreeSet::new();
        let warnings = self.summary.warnings.iter();
        warnings
            .filter(move |warning| !warning.is_detail && kinds.insert(&warning.finding.id))
            .take(MAX_WARNINGS)
    }

    /// Suggests where to look further, if the user has asked for more.
    fn next_command_lines(&self) -> Vec<String> {
        let mut commands = self.summary.steps.iter().flat_map(|step| &step.commands);
        let has_command = commands.any(|command| command.subcommand.is_some());
        let (introduction, name) = match self.summary.action {
            _ if has_command || self.outcome.end.kind == EndKind::Unreadable => return Vec::new(),
            _ if !self.layout.is_verbose => return Vec::new(),
            AdvisedAction::Unknown => (keys::SCREEN_NEXT_CHECK, "check"),
            AdvisedAction::Start => (keys::SCREEN_NEXT_OFFSETS, "offsets"),
            _ => (keys::SCREEN_NEXT_PLAN, "plan"),
        };
        let text = self.layout.language.sentence(introduction, &facts! {});
        let rows = self
            .layout
            .rows("", &text, &[self.invocation.command(name, &[])]);
        self.layout.section(keys::SCREEN_NEXT, rows)
    }

    fn footer_lines(&self) -> Vec<String> {
        if self.outcome.end.kind == EndKind::Unreadable {
            return Vec::new();
        }
        let mut text = self.summary.basis.clone();
        let n = self.summary.warnings.len() - self.shown_warnings().count();
        // Below a list of steps, "every step" would suggest that some are missing.
        if !self.layout.is_verbose && (n > 0 || self.summary.only_starts()) {
            let key = if n == 0 {
                keys::SCREEN_VERBOSE
            } else {
                keys::SCREEN_VERBOSE_WARNINGS
            };
            text = text.then(self.layout.language.sentence(key, &facts! { n = n }));
        }
        self.layout.paragraphs(keys::SCREEN_BASIS, [&text])
    }
}

fn format_count(count: u64) -> String {
    numbers::grouped(long_of(count))
}
