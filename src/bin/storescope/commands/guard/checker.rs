//! The child process of `guard`. It reports its decision before it does any slower work.

use super::{Report, message, saved};
use crate::args::Args;
use crate::terminal::EXIT_FAILED;
use crate::{failed_reads, input, paths};
use std::io::{self, Write};
use std::path::PathBuf;
use std::process;
use storescope::Analysis;
use storescope::advice::GuardDecision;
use storescope::facts;
use storescope::language::keys;
use storescope::recovery::Outcome;
use storescope::recovery::result::outcome::EndKind;
use storescope::view_model::summary::summary;

/// Checks the store. This ends the process, because the parent prints every note.
pub fn run(args: &Args) -> ! {
    if let Err(reason) = check(args.clone()) {
        send(&Report::Failure(reason));
    }
    process::exit(0)
}

/// Reports why the arguments could not be used, such as an unreadable settings file.
pub fn reject_arguments(reason: String) -> ! {
    send(&Report::Failure(reason));
    process::exit(0)
}

fn send(report: &Report) {
    let mut output = io::stdout().lock();
    let written = serde_json::to_writer(&mut output, report).map_err(io::Error::from);
    if written.and_then(|()| writeln!(output)).is_err() {
        process::exit(EXIT_FAILED.into());
    }
}

fn check(mut args: Args) -> Result<(), String> {
    let language = args.language;
    let Some(mut analysis) = open_unless_new(&mut args)? else {
        send(&Report::Start(language.plain(keys::GUARD_NEW, &facts! {})));
        return Ok(());
    };
    if args.guard.save_folder.is_none() {
        analysis.expect_single_recovery();
    }
    let quick = analysis.for_guard();
    let recovery = quick.startup(&mut drop).map_err(text_of)?;
    require_result(&args, &analysis, &recovery.outcome)?;
    let destruction = quick.destruction(&mut drop).map_err(text_of)?;
    let decision = GuardDecision::of(&destruction, &args.guard.accepted);
    let is_held = decision == GuardDecision::Hold;
    let advised = if is_held {
        send(&Report::Hold(message::hold(&destruction, language)));
        message::cause_and_cure(&args, &analysis, &destruction).map(|it| send(&Report::Details(it)))
    } else {
        // A file that could not be read may hide a truncation.
        failed_reads::require_none(analysis.store(), language)?;
        let line = message::start(decision, &destruction, &recovery.outcome, language);
        send(&Report::Start(line.clone()));
        match quick.deletes_expired_files().map_err(text_of)? {
            true => advise_on_retention(&args, &analysis, &line),
            false => Ok(()),
        }
    };
    if let Err(reason) = advised {
        send(&Report::Failure(reason));
    }
    match &args.guard.save_folder {
        Some(folder) if is_held || quick.has_crashed().map_err(text_of)? => {
            let capsule =
                saved::save_once(&args, &quick, &mut analysis, folder, is_held).map_err(|why| {
                    let path = folder.display().to_string();
                    language.plain(keys::GUARD_NOT_SAVED, &facts! { path = path, why = why })
                })?;
            if is_held {
                let facts = facts! { path = capsule.display().to_string() };
                send(&Report::Details(vec![
                    language.plain(keys::GUARD_SAVED, &facts),
                ]));
            }
            Ok(())
        }
        _ => Ok(()),
    }
}

/// Opens the store, or returns `None` if it has no files. A directory that does not exist yet is
/// left out, because the broker creates it.
fn open_unless_new(args: &mut Args) -> Result<Option<Analysis>, String> {
    let may_exist = |path: &PathBuf| path.try_exists().unwrap_or(true);
    args.paths.retain(may_exist);
    if args.paths.is_empty() {
        return Ok(None);
    }
    paths::require_one_broker(&args.paths)?;
    let analysis = input::open_for_command(args)?;
    if analysis.store().files().next().is_some() {
        return Ok(Some(analysis));
    }
    failed_reads::require_none(analysis.store(), args.language).map(|()| None)
}

/// Fails unless the simulated startup is that of the one broker whose files these are.
fn require_result(args: &Args, analysis: &Analysis, outcome: &Outcome) -> Result<(), String> {
    let (opened, language) = (analysis.opened(), args.language);
    if outcome.end.kind == EndKind::Unreadable {
        let summary = summary(outcome, None, &[], language);
        return Err(summary.cause.unwrap_or(summary.headline).to_string());
    }
    let is_ambiguous = opened.stores.len() > 1 && args.options.store.is_none();
    if is_ambiguous || opened.capsule.is_some() {
        return Err(language.plain(keys::GUARD_NOT_ONE_STORE, &facts! {}));
    }
    Ok(())
}

/// Retention by the settings never holds a startup, but the line names any advice against it.
fn advise_on_retention(args: &Args, analysis: &Analysis, line: &str) -> Result<(), String> {
    if let Some(advice) = message::advice_against_starting(analysis, args.language)? {
        send(&Report::Start(format!("{line} {advice}")));
    }
    Ok(())
}

pub(super) fn text_of(error: impl ToString) -> String {
    error.to_string()
}
