//! The `check` command finds damage and inconsistencies, including those that recovery ignores.

use super::{quick, screen};
use crate::args::Args;
use crate::exit::usage_error;
use crate::input::note_ignored_input;
use crate::progress::with_read_progress;
use std::process::ExitCode;
use storescope_advice::Status;
use storescope_engine::Analysis;
use storescope_view::summary::edited_notice;
use storescope_view::text;

/// Checks the store and prints the findings together with the advice.
pub fn run(args: &Args, analysis: Analysis) -> ExitCode {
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
