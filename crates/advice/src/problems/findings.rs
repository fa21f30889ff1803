//! Turns a finding into a problem, in the scope that its check has stated.

use crate::model::Scope;
use crate::model::effect::Grade;
use crate::model::finding::FindingRole;
use crate::model::harm::Harm;
use crate::model::result::problem::{Cause, CauseKind, Origin, Problem};
use crate::model::scope::partition_folder;
use crate::model::{Facts, Finding, Outcome, unstated};
use crate::store::StorePath;
use std::borrow::Cow;

/// Returns the problem whose cause is `finding`.
pub(in crate::advice) fn problem_of(outcome: &Outcome, finding: &Finding) -> Problem {
    let cause = Cause::new(CauseKind::Finding, Facts::new());
    Problem {
        origin: origin_of(finding),
        findings: vec![finding.clone()],
        ..Problem::new(cause, scope_of(outcome, finding), finding.place.clone())
    }
}

pub(in crate::advice) fn origin_of(finding: &Finding) -> Origin {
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

/// Returns the scopes of a finding. The broker of another package may state none.
pub(super) fn stated_scopes(finding: &Finding) -> Cow<'_, [Scope]> {
    if finding.scopes.is_empty() && finding.effect().is_none() {
        return unstated::scopes_of(finding).into();
    }
    finding.scopes.as_slice().into()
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

/// Returns the folder of the partition that a finding is about.
pub(crate) fn partition_of(outcome: &Outcome, finding: &Finding) -> Option<StorePath> {
    let scopes = stated_scopes(finding);
    let stated = scopes.iter().filter_map(|scope| match scope {
        Scope::Partition { log: path } | Scope::File { path } => Some(path),
        _ => None,
    });
    let mut paths = stated.chain(finding.place.as_ref().map(|place| &place.file));
    paths.find_map(|path| partition_at(outcome, path))
}

/// Returns the folder of the partition that `path` is in, or is.
fn partition_at(outcome: &Outcome, path: &StorePath) -> Option<StorePath> {
    partition_folder(path.as_str()).filter(|_| outcome.broker.has_partitions())
}

/// Identifies what a finding says, whichever startup it comes from and whatever it counts.
pub(in crate::advice) fn identity(outcome: &Outcome, finding: &Finding) -> (String, Scope) {
    (finding.id.clone(), scope_of(outcome, finding))
}
