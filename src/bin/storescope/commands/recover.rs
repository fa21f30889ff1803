//! The `recover` command says whether to start the broker, what it would lose, and why.

use super::{quick, screen};
use crate::args::Args;
use crate::exit::usage_error;
use crate::input::note_ignored_input;
use crate::progress::with_read_progress;
use crate::terminal::{self, EXIT_FAILED, print_error};
use std::process::ExitCode;
use storescope_engine::Analysis;
use storescope_view::results::preview;
use storescope_view::text;

/// Simulates the next startup and prints its summary, or the full outcome with `--verbose` or
/// `--json`.
pub fn run(args: &Args, analysis: Analysis) -> ExitCode {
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
    if args.only_commands {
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
    args.print_wrapped_text(lines, status)
}
