//! Turns a finding into a problem, in the scope that its check has stated.

use storescope_bytes::store::StorePath;
use storescope_model::Scope;
use storescope_model::effect::Grade;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::finding_scope::{partition_at, stated_scopes};
use storescope_model::result::problem::{Cause, CauseKind, Origin, Problem};
use storescope_model::{Facts, Finding, Outcome};

/// Returns the problem whose cause is `finding`.
pub(crate) fn problem_of(outcome: &Outcome, finding: &Finding) -> Problem {
    let cause = Cause::new(CauseKind::Finding, Facts::new());
    Problem {
        origin: origin_of(finding),
        findings: vec![finding.clone()],
        ..Problem::new(cause, scope_of(outcome, finding), finding.place.clone())
    }
}

pub(crate) fn origin_of(finding: &Finding) -> Origin {
    let Some(effect) = finding.effect() else {
        return Origin::Fault;
    };
    match effect.harm {
        _ if finding.history => Origin::History,
        _ if effect.is_price_of_crash() => Origin::Crash,
        _ if effect.grade == Grade::Guessed => Origin::Suspected,
        _ if finding.is(FindingRole::UnreadExpires) => Origin::Downtime,
        _ if finding.is(FindingRole::OutdatedRepair) => Origin::Fault,
        Harm::Retention => Origin::Downtime,
        _ if effect.is_note() => Origin::Input,
        _ => Origin::Fault,
    }
}

/// Returns true if timed messages are lost because the broker was down for too long. Neither damage
/// nor a repair is their cause.
pub(super) fn expires_timers(finding: &Finding) -> bool {
    finding.is(FindingRole::SkipsTimers) && finding.facts.contains_key("expired")
}

/// Returns true if only the time that the broker was down causes `problem`. A copy of the store is
/// as old, so a restore does not help.
pub(crate) fn is_due_to_downtime(problem: &Problem) -> bool {
    problem.origin == Origin::Downtime || problem.findings.first().is_some_and(expires_timers)
}

/// Returns the most specific part of the store that a finding is about.
fn scope_of(outcome: &Outcome, finding: &Finding) -> Scope {
    if origin_of(finding) == Origin::Crash {
        return Scope::Store;
    }
    let scopes = stated_scopes(finding);
    let stated = scopes.iter().find(|scope| match scope {
        Scope::Bytes { .. } => false,
        // In an old capsule, any folder with a name like `orders-0` is taken for a partition.
        Scope::Partition { .. } => outcome.broker.has_partitions(),
        _ => true,
    });
    // The first message that a finding points to can differ from plan to plan.
    let is_in_commit_log = |path: &StorePath| {
        !outcome.broker.has_partitions() && outcome.map.log_files().any(|file| file.path == *path)
    };
    match (stated, &finding.place) {
        (Some(Scope::File { path }), _) => scope_of_file(outcome, path),
        (Some(scope), _) => scope.clone(),
        (None, Some(place)) if !is_in_commit_log(&place.file) => {
            scope_of_file(outcome, &place.file)
        }
        (None, _) => Scope::Store,
    }
}

/// A partition is one scope with all its files, and so is a file with its backup.
pub(super) fn scope_of_file(outcome: &Outcome, path: &StorePath) -> Scope {
    match partition_at(outcome, path) {
        Some(log) => Scope::Partition { log },
        None => Scope::file(&StorePath::new(path.as_str().trim_end_matches(".bak"))),
    }
}

/// Identifies what a finding says, whichever startup it comes from and whatever it counts.
pub(crate) fn identity(outcome: &Outcome, finding: &Finding) -> (String, Scope) {
    (finding.id.clone(), scope_of(outcome, finding))
}
