//! The child process of `guard`. It reports its decision before it does any slower work.

use super::message::{Wording, paths_of};
use super::{Hold, Report, saved, target};
use crate::args::Args;
use crate::nodes::marks;
use crate::terminal::EXIT_FAILED;
use crate::{failed_reads, input, paths};
use std::io::{self, Write};
use std::path::PathBuf;
use std::process;
use storescope::advice::{GuardDecision, GuardVerdict};
use storescope::facts;
use storescope::language::keys;
use storescope::model::Outcome;
use storescope::model::result::outcome::EndKind;
use storescope::view_model::summary::summary;
use storescope::{Analysis, GuardAnalysis};

/// Names the log of a broker whose settings lack its name.
const UNNAMED_COMMIT_LOG: &str = "commitlog";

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
    let doubts = target::complete(&mut args)?;
    let has_doubts = !doubts.is_empty();
    doubts.into_iter().for_each(|it| send(&Report::Doubt(it)));
    let paths = paths_of(&args).join(", ");
    // This comes first, because a half-repaired store may fail its analysis.
    if holds_interrupted_repair(&args, &args.paths) {
        return Ok(());
    }
    let Some(mut analysis) = open_unless_new(&mut args)? else {
        let key = match has_doubts {
            true => keys::GUARD_NOTHING_READ,
            false => keys::GUARD_NEW,
        };
        send(&Report::Start(
            language.plain(key, &facts! { paths = paths }),
        ));
        return Ok(());
    };
    if holds_interrupted_repair(
        &args,
        marks::interrupted_folder(analysis.store()).as_slice(),
    ) {
        return Ok(());
    }
    if args.guard.save_folder.is_none() {
        analysis.expect_single_recovery();
    }
    let quick = analysis.guard();
    let outcome = quick.startup(&mut drop).map_err(text_of)?;
    require_result(&args, &analysis, outcome)?;
    let mut verdict = quick.verdict(&mut drop).map_err(text_of)?;
    // A mark that cannot be read releases no hold. The store records that error.
    if marks::is_equal_to_other_nodes(analysis.store()) == Ok(true) {
        verdict.lost_on_master = None;
        verdict.awaited_logs.clear();
    }
    let wording = Wording {
        args: &args,
        outcome,
        verdict: &verdict,
        awaited_logs: awaited_logs(&args, &analysis, outcome, &verdict),
    };
    let decision = verdict.decide(&args.guard.accepted);
    let is_held = decision == GuardDecision::Hold;
    let advised = if is_held {
        send(&Report::Hold(wording.hold()));
        (wording.causes_and_commands(&analysis)).map(|lines| send(&Report::Details(lines)))
    } else {
        report_condition(&wording, &analysis);
        // A file that could not be read may hide a truncation.
        failed_reads::require_none(analysis.store(), language)?;
        report_start(&wording, decision, has_doubts, &quick, &analysis)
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

/// Holds the startup if a repair of all nodes has begun in one of `directories` and has not
/// finished.
fn holds_interrupted_repair(args: &Args, directories: &[PathBuf]) -> bool {
    let Some(mark) = marks::interrupted_repair(directories) else {
        return false;
    };
    let is_held = !args.guard.accepted.tokens.contains(&mark.token);
    if is_held {
        let facts = facts! { path = mark.undo_file, token = mark.token };
        let text = |key| args.language.plain(key, &facts);
        send(&Report::Hold(Hold {
            lines: vec![text(keys::ALL_NODES_HELD), text(keys::ALL_NODES_UNFINISHED)],
            accept: text(keys::ALL_NODES_ACCEPT),
        }));
    }
    is_held
}

/// Opens the store, or returns `None` if it has no files. A directory that does not exist yet is
/// left out, because the broker creates it.
fn open_unless_new(args: &mut Args) -> Result<Option<Analysis>, String> {
    let may_exist = |path: &PathBuf| path.try_exists().unwrap_or(true);
    args.paths.retain(may_exist);
    let Some(first) = args.paths.first() else {
        return Ok(None);
    };
    args.path = first.clone();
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

/// Returns the logs that another node must lead, unless a token accepts starting without one.
fn awaited_logs(
    args: &Args,
    analysis: &Analysis,
    outcome: &Outcome,
    verdict: &GuardVerdict,
) -> Vec<String> {
    let tokens = &args.guard.accepted.tokens;
    let is_accepted = tokens.contains(&verdict.token_without_leader(outcome));
    let name = |log: &String| match log.as_str() {
        "" => (analysis.node_names().group).unwrap_or_else(|| UNNAMED_COMMIT_LOG.to_owned()),
        _ => log.clone(),
    };
    let logs = verdict.awaited_logs.iter();
    logs.filter(|_| !is_accepted).map(name).collect()
}

/// Reports that the startup is safe only if another node leads, if that is so.
fn report_condition(wording: &Wording<'_>, analysis: &Analysis) {
    let Wording { args, verdict, .. } = wording;
    match args.guard.replica_check {
        _ if wording.awaited_logs.is_empty() => {}
        None => send(&Report::Condition(wording.condition())),
        Some(_) => {
            let node = analysis.node_names().id.unwrap_or_default();
            let token = verdict.token_without_leader(wording.outcome);
            send(&Report::AwaitLeader(wording.awaited_leader(node, &token)));
        }
    }
}

/// Reports that the broker may start. Retention by the settings never holds a startup, but the line
/// names any advice against it.
fn report_start(
    wording: &Wording<'_>,
    decision: GuardDecision,
    has_other_doubts: bool,
    quick: &GuardAnalysis,
    analysis: &Analysis,
) -> Result<(), String> {
    let doubts = wording.doubts();
    let has_doubts = has_other_doubts || !doubts.is_empty();
    doubts.into_iter().for_each(|it| send(&Report::Doubt(it)));
    let is_plain = decision == GuardDecision::Harmless
        && !has_doubts
        && wording.verdict.awaited_logs.is_empty();
    if is_plain && quick.deletes_expired_files().map_err(text_of)? {
        send(&Report::Start(wording.start_with_retention_unassessed()));
        send(&Report::Start(wording.start_with_retention(analysis)?));
    } else {
        send(&Report::Start(wording.start(decision, has_doubts)));
    }
    Ok(())
}

pub(super) fn text_of(error: impl ToString) -> String {
    error.to_string()
}
