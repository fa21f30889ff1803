//! The `recover` command says whether to start the broker, what it would lose, and why.

use super::{quick, screen};
use crate::args::{CommonArgs, DepthOptions, Needs};
use crate::exit::usage_error;
use crate::input::{note_ignored_input, open_store};
use crate::output_options::OutputOption;
use crate::paths::Grouping;
use crate::progress::with_read_progress;
use crate::store_options::StoreArgs;
use crate::terminal::{self, EXIT_FAILED, note_if_unused, print_error, queue_note};
use std::process::ExitCode;
use storescope_engine::Analysis;
use storescope_language::Language;
use storescope_view::results::preview;
use storescope_view::text;

const DETAILS: &str = "\
Examples:
  storescope recover /data/store
  storescope recover --conf conf/broker.conf
  storescope recover kafka-logs.tar.gz --broker kafka-3.9.1 --verbose

Exit status: 0 the broker starts and loses nothing; 1 it starts, but something is truncated, lost or
needs attention; 2 it does not start; 3 the store could not be read, or the arguments are wrong.";

/// Say whether to start the broker, what it would lose, and why
#[derive(clap::Args)]
#[command(override_usage = "storescope recover PATH... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
pub struct RecoverArgs {
    /// Also print every finding and every recovery step
    #[arg(short, long)]
    verbose: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    /// Print only the steps' commands for the broker's own tools
    #[arg(long, hide_short_help = true)]
    commands: bool,
    /// With --json: add the broker's state after each stage
    #[arg(long, hide_short_help = true)]
    state: bool,
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    output: OutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl RecoverArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = CommonArgs {
            depth: self.depth,
            needs: Needs::of_recover(self.json),
            verbose: self.verbose,
            json: self.json,
            ..self.store.resolve(Grouping::OneStore, language)?
        };
        if self.commands && self.json {
            queue_note("--commands has no effect with --json, whose steps have every command");
        }
        note_if_unused(self.state && !self.json, "--state", "--json");
        args.output = self.output.admit(&args)?;
        let analysis = open_store(&mut args)?.with_state(self.state);
        Ok(print_answer(&args, analysis, self.commands))
    }
}

/// Simulates the next startup and prints its summary, or the full outcome with `--verbose` or
/// `--json`.
fn print_answer(args: &CommonArgs, analysis: Analysis, only_commands: bool) -> ExitCode {
    // Scanning a large log is slow, so first print the preview, which needs no scan.
    if args.verbose
        && let Some(preview) = analysis.preview()
    {
        for sentence in preview::sentences(&preview, args.language) {
            terminal::print_stderr_line(&format!("note: {sentence}"));
        }
    }
    quick::show_for_store(args, &analysis);
    let outcome = match with_read_progress(|progress| analysis.outcome(progress)) {
        Ok(outcome) => outcome,
        Err(error) => return usage_error(&error.to_string()),
    };
    // The summary is still printed if the plans cannot be computed, but the command fails.
    let status = match analysis.plans(&mut drop) {
        Ok(_) => analysis.with_diagnosis(&outcome, |diagnosed| diagnosed.diagnosis.status().code()),
        Err(error) => {
            print_error(&error.to_string());
            EXIT_FAILED
        }
    };
    if args.json {
        return args.print_result_lines([text::outcome_json(&outcome)], status);
    }
    if only_commands {
        let summary = screen::summary_of(args, &analysis, &outcome);
        return args.print_result_lines(summary.broker_commands(), status);
    }
    let mut lines = screen::summary_lines(args, &analysis, &outcome);
    if args.verbose {
        lines.push(String::new());
        lines.extend(text::detail_lines(&outcome, args.language));
    } else {
        // Only `--verbose` lists every finding, including those about ignored input.
        note_ignored_input(args, &outcome);
    }
    crate::styled::print_answer(args, args.wrapped(lines), status)
}
