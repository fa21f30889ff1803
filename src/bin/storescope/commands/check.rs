//! The `check` command finds damage and inconsistencies, including those that recovery ignores.

use crate::args::Args;
use crate::exit::usage_error;
use crate::input::note_ignored_input;
use crate::progress::with_read_progress;
use crate::terminal::EXIT_FAILED;
use std::process::ExitCode;
use storescope::Analysis;
use storescope::view_model::summary::edited_notice;
use storescope::view_model::{advice, text};

/// Checks the store and prints the findings together with the advice.
pub fn run(args: &Args, analysis: Analysis) -> ExitCode {
    let answers = with_read_progress(|progress| {
        let checked = analysis.check(progress)?;
        analysis.outcome(progress).map(|outcome| (checked, outcome))
    });
    let (mut checked, outcome) = match answers {
        Ok(both) => both,
        Err(bad) => return usage_error(&bad.to_string()),
    };
    note_ignored_input(args, &outcome);
    if let Some(advice) = checked.advice.as_mut()
        && !args.json
    {
        // If the plans failed, one of the findings says why.
        let plans = analysis.plans(&mut drop).ok();
        advice.sentence = advice::sentence(&outcome, plans, args.language).to_string();
    }
    let lines = if args.json {
        vec![checked.to_json()]
    } else {
        let notice = edited_notice(&outcome, args.language);
        let notice = notice.iter().map(ToString::to_string);
        notice
            .chain(text::check_lines(&checked, args.language))
            .collect()
    };
    let status = match checked.unread {
        Some(_) => EXIT_FAILED,
        None => u8::from(checked.problem_count() > 0),
    };
    args.print_wrapped_text(lines, status)
}
