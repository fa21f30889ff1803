//! The `check` command finds damage and inconsistencies, including those that recovery ignores.

use crate::args::Args;
use crate::exit::usage_error;
use crate::input::note_ignored_input;
use crate::progress::with_read_progress;
use crate::terminal::EXIT_FAILED;
use std::process::ExitCode;
use storescope::broker::BadRequest;
use storescope::brokers::{self, OpenedStore};
use storescope::view_model::summary::edited_notice;
use storescope::view_model::{advice, text};
use storescope::what_if::assessment::assess_and_record_advice;

/// Checks the store and prints the findings together with the advice.
pub fn run(args: &Args, opened: OpenedStore) -> ExitCode {
    let (store, request) = (&opened.store, &args.startup_options());
    let checked = with_read_progress(|progress| {
        let recovered = brokers::recover(store, request, false, progress)?;
        Ok::<_, BadRequest>((
            brokers::check_store_with_outcome(store, request, &recovered.outcome, progress)?,
            recovered,
        ))
    });
    let (mut checked, mut recovered) = match checked {
        Ok(both) => both,
        Err(bad) => return usage_error(&bad.to_string()),
    };
    recovered
        .outcome
        .findings
        .splice(0..0, opened.findings.clone());
    let mut scope = args.assessment_scope();
    scope.all_losses = true;
    // An error from `advise` is not printed, because the integrity check already reports unreadable files.
    let plans = with_read_progress(|progress| {
        assess_and_record_advice(store, &mut recovered, request, scope, &mut drop, progress)
    });
    checked.losses = recovered.outcome.losses;
    note_ignored_input(args, &recovered.outcome);
    checked.advice = recovered.outcome.advice.take();
    if let Some(advice) = checked.advice.as_mut().filter(|_| !args.json) {
        let plans = plans.as_deref().ok();
        advice.sentence = advice::sentence(&recovered.outcome, plans, args.language).to_string();
    }
    checked.findings.splice(0..0, opened.findings);
    text::fill_finding_sentences(&mut checked.findings);
    let lines = if args.json {
        vec![checked.to_json()]
    } else {
        let notice = edited_notice(&recovered.outcome, args.language);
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
