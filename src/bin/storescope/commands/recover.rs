//! The `recover` command says whether to start the broker, what it would lose, and why.

use super::screen;
use crate::args::Args;
use crate::exit::{exit_status, usage_error};
use crate::input::note_ignored_input;
use crate::progress::with_read_progress;
use crate::terminal::{self, EXIT_FAILED, print_error};
use std::process::ExitCode;
use storescope::broker::{RecoveryOptions, RecoveryResult};
use storescope::brokers::{self, OpenedStore};
use storescope::recovery::result::plan::Plan;
use storescope::view_model::results::preview;
use storescope::view_model::text;
use storescope::what_if::{self, assessment::assess_and_record_advice};

/// Simulates the next startup and prints its summary, or the full outcome with `--verbose` or `--json`.
pub fn run(args: &Args, opened: OpenedStore) -> ExitCode {
    // Scanning a large log is slow, so first print the preview, which needs no scan.
    let preview = args
        .verbose
        .then(|| brokers::preview_startup(&opened.store, &args.request));
    for sentence in preview
        .flatten()
        .iter()
        .flat_map(|early| preview::sentences(early, args.language))
    {
        terminal::print_stderr_line(&format!("note: {sentence}"));
    }
    let request = args.startup_options();
    let recovered =
        with_read_progress(|tell| brokers::recover(&opened.store, &request, args.state, tell));
    let mut recovered = match recovered {
        Ok(recovered) => recovered,
        Err(bad) => return usage_error(&bad.to_string()),
    };
    recovered
        .outcome
        .findings
        .splice(0..0, opened.findings.clone());
    let plans = assess_plans(args, &opened, &mut recovered, &request);
    let outcome = &mut recovered.outcome;
    match what_if::try_other_releases(&opened.store, &request, outcome, &mut |_| {}) {
        Ok(candidates) => outcome.candidates = candidates,
        Err(bad) => return usage_error(&bad.to_string()),
    }
    brokers::add_retention_forecast(&opened.store, &mut recovered, &request);
    let mut outcome = recovered.outcome;
    text::fill_sentences(&mut outcome);
    let status = plans
        .as_ref()
        .map_or(EXIT_FAILED, |_| exit_status(&outcome));
    if args.json {
        return args.print_result_lines([text::outcome_json(&outcome)], status);
    }
    let mut lines =
        screen::summary_lines(args, &outcome, plans.as_deref(), opened.capsule.is_some());
    if args.verbose {
        lines.push(String::new());
        lines.extend(text::detail_lines(&outcome, args.language));
    } else {
        note_ignored_input(args, &outcome);
    }
    args.print_wrapped_text(lines, status)
}

/// Simulates the repair plans, and stores the count of lost messages and the advice in `recovered`.
/// Returns the plans, or `None` after a read error.
fn assess_plans(
    args: &Args,
    opened: &OpenedStore,
    recovered: &mut RecoveryResult,
    request: &RecoveryOptions,
) -> Option<Vec<Plan>> {
    let plans = with_read_progress(|tell| {
        assess_and_record_advice(
            &opened.store,
            recovered,
            request,
            args.assessment_scope(),
            &mut drop,
            tell,
        )
    });
    plans
        .inspect_err(|error| print_error(&error.to_string()))
        .ok()
}
