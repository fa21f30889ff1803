//! The `check` command finds damage and inconsistencies, including those that recovery ignores.

use super::{quick, screen};
use crate::args::{CommonArgs, DepthOptions, Needs};
use crate::exit::usage_error;
use crate::input::{note_ignored_input, open_store};
use crate::output_options::OutputOption;
use crate::paths::Grouping;
use crate::progress::with_read_progress;
use crate::store_options::StoreArgs;
use std::process::ExitCode;
use storescope_advice::Status;
use storescope_engine::Analysis;
use storescope_language::Language;
use storescope_view::summary::edited_notice;
use storescope_view::text;

const DETAILS: &str = "\
Example:
  storescope check /data/store

Exit status: 0 no warning or error; 1 there are some; 3 the store could not be read, or the arguments
are wrong.";

/// Find damage and inconsistencies, including those that recovery ignores
#[derive(clap::Args)]
#[command(override_usage = "storescope check PATH... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
pub struct CheckArgs {
    /// Also print every finding
    #[arg(short, long)]
    verbose: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    output: OutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl CheckArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = CommonArgs {
            depth: self.depth,
            needs: Needs {
                every_file: true,
                ..Needs::of_recover(self.json)
            },
            verbose: self.verbose,
            json: self.json,
            ..self.store.resolve(Grouping::OneStore, language)?
        };
        args.output = self.output.admit(&args)?;
        let analysis = open_store(&mut args)?;
        Ok(print_findings(&args, analysis))
    }
}

/// Checks the store and prints the findings together with the advice.
fn print_findings(args: &CommonArgs, analysis: Analysis) -> ExitCode {
    analysis.expect_check();
    quick::show_for_store(args, &analysis);
    let result = with_read_progress(|progress| {
        let report = analysis.check(progress)?;
        analysis.outcome(progress).map(|outcome| (report, outcome))
    });
    let (mut report, outcome) = match result {
        Ok(both) => both,
        Err(error) => return usage_error(&error.to_string()),
    };
    note_ignored_input(args, &outcome);
    let status = Status::of_check(&report).code();
    if args.json {
        return args.print_result_lines([report.to_json()], status);
    }
    if let Some(advice) = &mut report.advice {
        // The report has the advice in English, so it is worded again in the user's language.
        advice.sentence = screen::summary_of(args, &analysis, &outcome)
            .paragraph()
            .to_string();
    }
    let notice = edited_notice(&outcome, args.language);
    let mut lines: Vec<String> = notice.iter().map(ToString::to_string).collect();
    lines.extend(match args.verbose {
        true => text::check_lines(&report, args.language),
        false => text::problem_lines(&report, args.language),
    });
    args.print_wrapped_text(lines, status)
}
