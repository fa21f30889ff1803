//! The `recover` command says whether to start the broker, what it would lose, and why.

use super::screen;
use crate::args::Args;
use crate::exit::{exit_status, usage_error};
use crate::input::note_ignored_input;
use crate::progress::with_read_progress;
use crate::terminal::{self, EXIT_FAILED, print_error};
use std::process::ExitCode;
use storescope::Analysis;
use storescope::view_model::results::preview;
use storescope::view_model::text;

/// Simulates the next startup and prints its summary, or the full outcome with `--verbose` or
/// `--json`.
pub fn run(args: &Args, analysis: Analysis) -> ExitCode {
    // Scanning a large log is slow, so first print the preview, which needs no scan.
    let preview = args.verbose.then(|| analysis.preview());
    for sentence in preview
        .flatten()
        .iter()
        .flat_map(|early| preview::sentences(early, args.language))
    {
        terminal::print_stderr_line(&format!("note: {sentence}"));
    }
    let outcome = match with_read_progress(|progress| analysis.outcome(progress)) {
        Ok(outcome) => outcome,
        Err(bad) => return usage_error(&bad.to_string()),
    };
    let plans = analysis.plans(&mut drop);
    let plans = plans
        .inspect_err(|error| print_error(&error.to_string()))
        .ok();
    let status = plans.map_or(EXIT_FAILED, |_| exit_status(&outcome));
    if args.json {
        return args.print_result_lines([text::outcome_json(&outcome)], status);
    }
    let mut lines =
        screen::summary_lines(args, &outcome, plans, analysis.opened().capsule.is_some());
    if args.verbose {
        lines.push(String::new());
        lines.extend(text::detail_lines(&outcome, args.language));
    } else {
        note_ignored_input(args, &outcome);
    }
    args.print_wrapped_text(lines, status)
}
