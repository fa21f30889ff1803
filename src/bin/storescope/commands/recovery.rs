//! The first step of `losses`, `plan` and `offsets`, which all build on a simulated recovery.

use crate::args::{Args, Command};
use crate::exit::usage_error;
use crate::input::note_ignored_input;
use crate::progress::with_read_progress;
use crate::terminal::{EXIT_FAILED, print_error, queue_note};
use std::process::ExitCode;
use storescope::Analysis;
use storescope::language::Language;
use storescope::recovery::Severity;
use storescope::recovery::result::outcome::{EndKind, Outcome};
use storescope::view_model::summary::summary;
use storescope::view_model::text;

/// Simulates recovery, queues a note for anything that makes the result incomplete, and then runs
/// `command` on the result.
pub fn run_after_startup(
    args: &Args,
    analysis: &Analysis,
    command: impl FnOnce(&Args, &Analysis, &Outcome) -> ExitCode,
) -> ExitCode {
    let outcome = match with_read_progress(|progress| analysis.startup(progress)) {
        Ok(started) => &started.outcome,
        Err(bad) => return usage_error(&bad.to_string()),
    };
    let language = args.language;
    if outcome.end.kind == EndKind::Unreadable {
        let result = summary(outcome, None, &[], language);
        for sentence in [result.headline]
            .into_iter()
            .chain(result.cause)
            .chain(result.fix)
        {
            print_error(&sentence.to_string());
        }
        return ExitCode::from(EXIT_FAILED);
    }
    note_ignored_input(args, outcome);
    // Skip these notes for the text output of `plan`, because its summary already reports a failed
    // startup or an incomplete result.
    if args.command != Command::Plan || args.json || args.sh {
        if outcome.end.fails() {
            text::verdict_lines(outcome, language)
                .iter()
                .take(1)
                .for_each(|line| queue_note(line));
        }
        for limit in outcome
            .limits()
            .filter(|limit| limit.severity < Severity::Info)
        {
            queue_note(&language.finding(limit).to_string());
        }
    }
    command(args, analysis, outcome)
}

/// Returns one line for each error-level risk of starting the broker. `losses` and `plan` print
/// these lines separately, because the loss counts and the repair plans do not cover those risks.
pub fn severe_hazard_lines(outcome: &Outcome, language: Language) -> impl Iterator<Item = String> {
    let gravest = outcome.hazards();
    let gravest = gravest.filter(|finding| finding.severity == Severity::Error);
    gravest.map(move |finding| language.finding(finding).to_string())
}
