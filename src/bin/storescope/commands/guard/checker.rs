//! The child process of `guard`. It reports its decision before it does any slower work.

use super::args::GuardedStore;
use super::message::{Wording, paths_of};
use super::replica_check::AwaitedLog;
use super::target::Gaps;
use super::undecided::FoundStore;
use super::{Report, open_files, patience, repair, saved, target};
use crate::commands::repair::unattended::Repairer;
use crate::exit::await_parent;
use crate::marks::{self, Mark};
use crate::terminal::EXIT_FAILED;
use crate::{clock, failed_reads, host, input, paths};
use std::collections::BTreeMap;
use std::io::{self, Write};
use std::process;
use storescope::types::Store;
use storescope_advice::{AcceptedLosses, GuardDecision, GuardVerdict, UnseenCause, UnseenLoss};
use storescope_engine::{Analysis, GuardAnalysis};
use storescope_language::keys;
use storescope_model::Outcome;
use storescope_model::broker::{BadRequest, RecoveryOptions};
use storescope_model::facts;
use storescope_model::result::outcome::EndKind;
use storescope_view::summary::summary;

/// Names the log of a broker whose settings lack its name.
const UNNAMED_COMMIT_LOG: &str = "commitlog";

/// How one check of the store has ended.
#[derive(PartialEq, Eq)]
enum Round {
    Decided,
    /// The store may have changed, so it must be checked again.
    Repaired,
}

/// Why a check has ended early.
#[derive(PartialEq, Eq)]
pub enum Failure {
    WrongArgument(String),
    Other(String),
}

impl Failure {
    /// An invalid line in the broker's own file is not a wrong argument.
    pub fn of_request(error: &BadRequest, options: &RecoveryOptions) -> Self {
        let is_from_file = |key| options.file_settings.iter().any(|keys| keys.contains(key));
        match error {
            BadRequest::Setting { key, .. } if is_from_file(key) => Self::Other(error.to_string()),
            _ => Self::WrongArgument(error.to_string()),
        }
    }
}

impl From<String> for Failure {
    fn from(reason: String) -> Self {
        Self::Other(reason)
    }
}

/// Checks the store. This ends the process, because the parent prints every note.
pub fn run(args: &GuardedStore) -> ! {
    patience::report_progress();
    if let Some(store) = FoundStore::of_parent() {
        if let Some(token) = store.token() {
            send(&Report::Token(token));
        }
        process::exit(0);
    }
    let mut result = check(args.clone());
    if result == Ok(Round::Repaired) {
        let mut read_only = args.clone();
        read_only.guard.repair_folder = None;
        read_only.guard.save_folder = None;
        result = check(read_only);
    }
    match result {
        Err(Failure::WrongArgument(reason)) => send(&Report::WrongArgument(reason)),
        Err(Failure::Other(reason)) => send(&Report::Failure(reason)),
        Ok(_) => {}
    }
    process::exit(0)
}

pub(super) fn send(report: &Report) {
    let mut output = io::stdout().lock();
    let written = serde_json::to_writer(&mut output, report).map_err(io::Error::from);
    if written.and_then(|()| writeln!(output)).is_err() {
        process::exit(EXIT_FAILED.into());
    }
}

fn check(mut args: GuardedStore) -> Result<Round, Failure> {
    // Reading the settings may hang or crash too.
    send(&Report::Found(FoundStore::given(&args.common.paths)));
    let completed = target::complete(&mut args);
    if completed.is_err() {
        // The hold needs no analysis, but completing the repair would.
        args.guard.repair_folder = None;
    }
    // This comes first, because a half-repaired store may fail its analysis.
    if let Some(round) = settle_interrupted_repair(&args, Mark::in_directories(&args.common.paths))
    {
        return completed.map(|_| round);
    }
    let unread = completed.iter().flat_map(|gaps| &gaps.unread_directories);
    let directories = args.common.paths.iter().chain(unread);
    send(&Report::Found(FoundStore::without_mark(directories)));
    let gaps = completed?;
    for doubt in &gaps.doubts {
        send(&Report::Doubt(doubt.clone()));
    }
    send(&Report::Ready);
    await_parent();
    analyse(args, &gaps)
}

fn analyse(mut args: GuardedStore, gaps: &Gaps) -> Result<Round, Failure> {
    let paths = paths_of(&args).join(", ");
    let undo_folder = args.guard.repair_folder.as_ref();
    let repairer = undo_folder.map(|folder| Repairer::before_analysis(&args.common, folder));
    let Some(analysis) = open_unless_new(&mut args)? else {
        require_no_blind_spot(gaps)?;
        report_empty_voter(&args, &Store::default())?;
        let key = match gaps.doubts.is_empty() {
            true => keys::GUARD_NEW,
            false => keys::GUARD_NOTHING_READ,
        };
        let line = args.common.language.plain(key, &facts! { paths = paths });
        send(&Report::Start(line));
        return Ok(Round::Decided);
    };
    match settle_interrupted_repair(&args, Mark::of_store(analysis.store())) {
        Some(round) => Ok(round),
        None => decide(&args, analysis, gaps, repairer),
    }
}

fn require_no_blind_spot(gaps: &Gaps) -> Result<(), String> {
    match gaps.blind_spots.as_slice() {
        [] => Ok(()),
        reasons => Err(reasons.join(" ")),
    }
}

/// Reports the decision, and then does the slower work: the advice, the capsule and the repair.
fn decide(
    args: &GuardedStore,
    mut analysis: Analysis,
    gaps: &Gaps,
    repairer: Option<Repairer>,
) -> Result<Round, Failure> {
    if args.guard.save_folder.is_none() {
        analysis.expect_single_recovery();
    }
    let quick = analysis.guard();
    let outcome = quick.startup(&mut drop);
    let outcome = outcome.map_err(|error| Failure::of_request(&error, &args.common.options))?;
    require_result(args, &analysis, outcome)?;
    let mut verdict = quick.verdict(&mut drop).map_err(text_of)?;
    let boot = clock::last_boot();
    let mut unseen = quick.unseen_loss(boot.as_ref()).map_err(text_of)?;
    if let Some(unseen) = &unseen {
        unseen.excuse_torn_writes(&mut verdict, outcome);
    }
    // A mark that cannot be read releases no hold. The store records that error.
    if marks::is_equal_to_other_nodes(analysis.store()) == Ok(true) {
        verdict.assume_equal_logs();
        unseen = None;
    }
    unseen.take_if(|unseen| is_accepted(args, outcome, &verdict, unseen));
    let wording = Wording {
        args,
        outcome,
        verdict: &verdict,
        awaited_logs: awaited_logs(args, &analysis, outcome, &verdict, unseen.as_ref()),
        unseen,
    };
    let decision = verdict.decide(&args.guard.accepted);
    let is_held = decision == GuardDecision::Hold;
    if !is_held && !wording.awaited_logs.is_empty() && args.guard.replica_check.is_none() {
        send(&Report::Hold(wording.hold_without_leader()));
        save_capsule(args, &quick, &mut analysis, true)?;
        return Ok(Round::Decided);
    }
    let advised = if is_held {
        send(&Report::Hold(wording.hold()));
        for reason in &gaps.blind_spots {
            send(&Report::Doubt(reason.clone()));
        }
        (wording.causes_and_commands(&analysis)).map(|lines| send(&Report::Details(lines)))
    } else {
        report_condition(&wording, &analysis);
        if outcome.ledger.total.bytes == 0 {
            report_empty_voter(args, analysis.store())?;
        }
        // A file that was not read may hide a truncation.
        failed_reads::require_none(analysis.store(), args.common.language)?;
        require_no_blind_spot(gaps)?;
        wording.require_all_checks()?;
        if quick.has_crashed().map_err(text_of)? {
            open_files::require_enough(&analysis, outcome, args.common.language)?;
        }
        let has_doubts = !gaps.doubts.is_empty();
        report_start(&wording, decision, has_doubts, &quick, &analysis)
    };
    let saved = save_capsule(args, &quick, &mut analysis, is_held);
    for reason in [advised, saved].into_iter().filter_map(Result::err) {
        send(&Report::Failure(reason));
    }
    let Some(repairer) = repairer.filter(|_| is_held || verdict.needs_diagnosis()) else {
        return Ok(Round::Decided);
    };
    if !repair::apply_advised(args, &analysis, &verdict, repairer)? {
        return Ok(Round::Decided);
    }
    // The repaired files may no longer show that the log has lost its end.
    report_condition(&wording, &analysis);
    report_doubts(&wording);
    Ok(Round::Repaired)
}

fn save_capsule(
    args: &GuardedStore,
    quick: &GuardAnalysis,
    analysis: &mut Analysis,
    is_held: bool,
) -> Result<(), String> {
    let language = args.common.language;
    let folder = match &args.guard.save_folder {
        Some(folder) if is_held || quick.has_crashed().map_err(text_of)? => folder,
        _ => return Ok(()),
    };
    let capsule =
        saved::save_once(&args.common, quick, analysis, folder, is_held).map_err(|why| {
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

/// Returns `None` if there is no mark of an unfinished repair, or if a token accepts it.
fn settle_interrupted_repair(args: &GuardedStore, mark: Option<Mark>) -> Option<Round> {
    let mark = mark.filter(|mark| !args.guard.accepted.tokens.contains(&mark.token))?;
    let mark = match &args.guard.repair_folder {
        Some(folder) => mark.with_undo_file_from(folder),
        None => mark,
    };
    Some(if repair::hold_or_complete(args, &mark) {
        Round::Repaired
    } else {
        Round::Decided
    })
}

/// Opens the store, or returns `None` if it has no files. A directory that does not exist yet is
/// left out, because the broker creates it.
fn open_unless_new(args: &mut GuardedStore) -> Result<Option<Analysis>, Failure> {
    if args.common.host.is_none() {
        args.common
            .paths
            .retain(|path| path.try_exists().unwrap_or(true));
        // A new disk does not show yet to which broker it belongs.
        let mut used = args.common.paths.clone();
        used.retain(|path| host::has_files(path));
        paths::require_one_broker(&used)?;
    }
    let Some(first) = args.common.paths.first() else {
        return Ok(None);
    };
    args.common.path = first.clone();
    let analysis =
        input::open_for_command(&mut args.common).map_err(|why| blame_store_option(args, why))?;
    let store = analysis.store();
    if store.files().next().is_some() || input::has_misplaced_log(analysis.opened()) {
        return Ok(Some(analysis));
    }
    // A store does not count as empty because its files cannot be opened.
    let mut unlisted = store.unlisted();
    if let Some((_, error)) = unlisted.find(|(path, _)| path.name() != "lost+found") {
        return Err(error.to_string().into());
    }
    failed_reads::require_none(store, args.common.language)?;
    Ok(None)
}

/// If the files can be listed, only `--store` can have kept them from being opened.
fn blame_store_option(args: &GuardedStore, why: String) -> Failure {
    if args.common.options.store.is_some() && input::list_files(&args.common.paths).is_ok() {
        return Failure::WrongArgument(why);
    }
    Failure::Other(why)
}

/// Fails unless the simulated startup is that of the one broker whose files these are.
fn require_result(
    args: &GuardedStore,
    analysis: &Analysis,
    outcome: &Outcome,
) -> Result<(), String> {
    let (opened, language) = (analysis.opened(), args.common.language);
    if outcome.end.kind == EndKind::Unreadable {
        let summary = summary(outcome, None, &[], language);
        let mut cause = summary.cause.unwrap_or(summary.headline);
        if opened.stores.is_empty() {
            cause = cause.then(language.sentence(keys::GUARD_NAME_THE_STORE, &facts! {}));
        }
        return Err(cause.to_string());
    }
    let is_ambiguous = opened.stores.len() > 1 && args.common.options.store.is_none();
    if is_ambiguous || opened.capsule.is_some() {
        return Err(language.plain(keys::GUARD_NOT_ONE_STORE, &facts! {}));
    }
    Ok(())
}

/// A token for the store's own loss accepts starting without another leader too.
fn is_accepted(
    args: &GuardedStore,
    outcome: &Outcome,
    verdict: &GuardVerdict,
    unseen: &UnseenLoss,
) -> bool {
    let tokens = &args.guard.accepted.tokens;
    let has_own_loss = verdict.decide(&AcceptedLosses::default()) == GuardDecision::Hold;
    tokens.contains(&unseen.token)
        || has_own_loss && tokens.contains(&verdict.token())
        || !verdict.awaited_logs.is_empty()
            && tokens.contains(&verdict.token_without_leader(outcome))
}

/// Returns the logs that another node must lead, unless a token accepts starting without one.
fn awaited_logs(
    args: &GuardedStore,
    analysis: &Analysis,
    outcome: &Outcome,
    verdict: &GuardVerdict,
    unseen: Option<&UnseenLoss>,
) -> Vec<AwaitedLog> {
    let tokens = &args.guard.accepted.tokens;
    let mut logs = BTreeMap::new();
    if let Some(unseen) = unseen {
        let is_intact = unseen.cause == UnseenCause::HostWentDown;
        logs.extend(unseen.logs.iter().map(|log| (log, is_intact)));
    }
    if !tokens.contains(&verdict.token_without_leader(outcome)) {
        logs.extend(verdict.awaited_logs.iter().map(|log| (log, false)));
    }
    let awaited = |(log, is_intact): (&String, bool)| AwaitedLog {
        name: match log.as_str() {
            "" => (analysis.node_names().group).unwrap_or_else(|| UNNAMED_COMMIT_LOG.to_owned()),
            _ => log.clone(),
        },
        is_intact,
    };
    logs.into_iter().map(awaited).collect()
}

/// Reports that the startup is safe only if another node leads, or else what it assumes.
fn report_condition(wording: &Wording<'_>, analysis: &Analysis) {
    if !wording.awaited_logs.is_empty() {
        let node = analysis.node_names().id.unwrap_or_default();
        send(&Report::AwaitLeader(wording.awaited_leader(node)));
    } else if let Some(condition) = wording.condition() {
        send(&Report::Condition(condition));
    }
}

/// A first startup looks the same, so this neither holds the node nor is a warning.
fn report_empty_voter(args: &GuardedStore, store: &Store) -> Result<(), String> {
    if Analysis::is_empty_voter(store, &args.common.options).map_err(text_of)? {
        let sentence = args
            .common
            .language
            .plain(keys::GUARD_EMPTY_VOTER, &facts! {});
        send(&Report::Condition(sentence));
    }
    Ok(())
}

/// Returns true if there was any doubt to report.
fn report_doubts(wording: &Wording<'_>) -> bool {
    let doubts = wording.doubts();
    let has_doubts = !doubts.is_empty();
    doubts
        .into_iter()
        .for_each(|doubt| send(&Report::Doubt(doubt)));
    has_doubts
}

/// Reports that the broker may start, and warns if `recover` would advise against that.
fn report_start(
    wording: &Wording<'_>,
    decision: GuardDecision,
    has_other_doubts: bool,
    quick: &GuardAnalysis,
    analysis: &Analysis,
) -> Result<(), String> {
    let has_doubts = report_doubts(wording) || has_other_doubts;
    let expires = quick.deletes_expired_files().map_err(text_of)?;
    let mut warnings = wording.outages();
    // An accepted loss is itself a reason for `recover` to object.
    let may_object = wording.verdict.needs_diagnosis() || wording.verdict.stops_reader();
    if decision == GuardDecision::Harmless && (expires || may_object) {
        // These apply if the time runs out during the diagnosis.
        send(&Report::Start(wording.start(decision, true, expires)));
        send(&Report::Objections(warnings));
        warnings = wording.objection(analysis)?.into_iter().collect();
    }
    let has_warnings = has_doubts || !warnings.is_empty();
    send(&Report::Start(wording.start(
        decision,
        has_warnings,
        expires,
    )));
    send(&Report::Objections(warnings));
    Ok(())
}

pub(super) fn text_of(error: impl ToString) -> String {
    error.to_string()
}
