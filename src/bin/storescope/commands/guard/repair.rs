//! Runs `--repair` in the child process, and deals with a repair that was interrupted.

use super::args::GuardedStore;
use super::checker::{send, text_of};
use super::{Hold, Report};
use crate::commands::repair::unattended::{self, Repairer, revert_command};
use crate::exit::await_parent;
use crate::marks::{Mark, RepairKind};
use std::path::Path;
use storescope_advice::{GuardVerdict, RepairRefusal};
use storescope_engine::Analysis;
use storescope_language::keys;
use storescope_model::facts;
use storescope_view::results::plans::instructions;

/// Applies the advised repair unless it needs an operator. Returns true if the store may have
/// changed, so that the decision must be made again.
pub fn apply_advised(
    args: &GuardedStore,
    analysis: &Analysis,
    verdict: &GuardVerdict,
    repairer: Repairer,
) -> Result<bool, String> {
    let language = args.common.language;
    let repair = match analysis.unattended_repair(verdict).map_err(text_of)? {
        None => return Ok(false),
        Some(Ok(repair)) => repair,
        Some(Err(refusal)) => {
            let facts = facts! { why = language.plain(key_of(refusal), &facts! {}) };
            send(&Report::Details(vec![
                language.plain(keys::GUARD_REFUSED, &facts),
            ]));
            return Ok(false);
        }
    };
    match repairer.apply(&args.common, analysis, &repair, &stop_the_clock) {
        Ok(undo) => {
            let steps = instructions(&repair.plan, language);
            let mut lines = vec![repaired_line(args, keys::GUARD_REPAIRED, &undo)];
            lines.extend(steps.iter().map(|step| format!("  - {step}")));
            send(&Report::Repaired(lines));
        }
        Err(error) => {
            report_failure(args, error.text(language));
            if !error.is_store_changed {
                send(&Report::RepairFailed);
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// Holds the startup, and then completes the repair if `--repair` began it and is given again.
/// Returns true if that has succeeded.
pub fn hold_or_complete(args: &GuardedStore, mark: &Mark) -> bool {
    let text = |(key, facts)| args.common.language.plain(key, &facts);
    let undo = mark
        .undo_file
        .as_deref()
        .filter(|_| mark.may_have_undo_file());
    let mut lines = vec![
        text((keys::ALL_NODES_HELD, facts! {})),
        text(mark.ways_out()),
    ];
    let alone = undo.filter(|_| mark.kind != RepairKind::AllNodes);
    lines.extend(alone.map(|undo| revert_command(&args.common, undo)));
    lines.push(text(mark.last_resort()));
    let accept = text((keys::ALL_NODES_ACCEPT, facts! { token = &mark.token }));
    send(&Report::Hold(Hold { lines, accept }));
    let may_complete = mark.kind == RepairKind::Unattended && args.guard.repair_folder.is_some();
    let Some(undo) = undo.filter(|_| may_complete) else {
        return false;
    };
    stop_the_clock();
    let completed = unattended::complete(&args.common, undo);
    match &completed {
        Ok(()) => send(&Report::Repaired(vec![repaired_line(
            args,
            keys::GUARD_REPAIR_COMPLETED,
            undo,
        )])),
        Err(error) => {
            report_failure(args, error.text(args.common.language));
            send(&Report::RepairFailed);
        }
    }
    completed.is_ok()
}

/// Returns once the parent has promised not to end this process at the timeout.
fn stop_the_clock() {
    send(&Report::Writing);
    await_parent();
}

fn repaired_line(args: &GuardedStore, key: &str, undo: &Path) -> String {
    args.common
        .language
        .plain(key, &facts! { path = undo.display().to_string() })
}

fn report_failure(args: &GuardedStore, why: String) {
    send(&Report::Doubt(
        args.common
            .language
            .plain(keys::GUARD_REPAIR_FAILED, &facts! { why = why }),
    ));
}

fn key_of(refusal: RepairRefusal) -> &'static str {
    match refusal {
        RepairRefusal::HasSlave => keys::GUARD_REFUSED_SLAVE,
        RepairRefusal::NeedsSetting => keys::GUARD_REFUSED_SETTING,
        RepairRefusal::ChangesData => keys::GUARD_REFUSED_DATA,
        RepairRefusal::LosesMessages => keys::GUARD_REFUSED_LOSS,
        RepairRefusal::LongScan => keys::GUARD_REFUSED_SCAN,
        RepairRefusal::UntestedVersion => keys::GUARD_REFUSED_VERSION,
        _ => keys::GUARD_REFUSED_UNSETTLED,
    }
}
