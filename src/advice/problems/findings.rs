//! Turns a finding into a problem, and finds the problem that it follows from.

use crate::model::effect::{Grade, When};
use crate::model::finding::FindingRole;
use crate::model::harm::Harm;
use crate::model::result::problem::{Cause, CauseKind, Origin, Problem, Scope};
use crate::model::{Fact, Facts, Finding, Outcome, ids};
use crate::store::StorePath;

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
        Harm::Nothing => Origin::Input,
        _ => Origin::Fault,
    }
}

fn text<'f>(finding: &'f Finding, name: &str) -> Option<&'f str> {
    finding.facts.get(name).and_then(Fact::as_text)
}

/// Returns the most specific thing that a finding names.
fn scope_of(outcome: &Outcome, finding: &Finding) -> Scope {
    let name = |fact| text(finding, fact).map(str::to_owned);
    let is_users_text = |fact| finding.facts.get(fact).is_some_and(Fact::is_user_data);
    let file = |path: &str| Scope::File {
        path: StorePath::new(path.strip_suffix(".bak").unwrap_or(path)),
    };
    let partition = partition_of(outcome, finding);
    let is_in_commit_log =
        |path: &&StorePath| outcome.map.log_files().any(|file| file.path == **path);
    let place = finding.place.as_ref().map(|place| &place.file);
    if origin_of(finding) == Origin::Crash {
        Scope::Store
    } else if let Some(path) = text(finding, "path").filter(|_| partition.is_none()) {
        file(path)
    } else if let Some(name) = name("group") {
        Scope::Group { name }
    } else if let Some(log) = partition {
        Scope::Partition { log }
    } else if let Some(name) = name("queue") {
        Scope::Queue { name }
    } else if let Some(name) = name("topic") {
        Scope::Topic { name }
    } else if let Some(key) = name("key").filter(|_| !is_users_text("key")) {
        Scope::Setting { key }
    } else {
        // The first message that a finding points to can differ from plan to plan.
        let path = place.filter(|path| !is_in_commit_log(path));
        path.map_or(Scope::Store, |path| file(path.as_str()))
    }
}

/// Returns the folder of the partition that a finding is about.
pub(crate) fn partition_of(outcome: &Outcome, finding: &Finding) -> Option<StorePath> {
    let place = finding.place.as_ref().map(|place| place.file.as_str());
    let paths = [text(finding, "queue"), text(finding, "path"), place];
    let mut paths = paths.into_iter().flatten();
    paths.find_map(|path| partition_at(outcome, path))
}

/// Returns the folder of the partition that `path` is in, or is.
pub(super) fn partition_at(outcome: &Outcome, path: &str) -> Option<StorePath> {
    let folder = path.split('/').next()?;
    let (_, number) = folder.rsplit_once('-')?;
    (outcome.broker.has_partitions() && number.parse::<u32>().is_ok())
        .then(|| StorePath::new(folder))
}

/// Identifies what a finding says, whichever startup it comes from and whatever it counts.
pub(in crate::advice) fn identity(outcome: &Outcome, finding: &Finding) -> (String, Scope) {
    (finding.id.clone(), scope_of(outcome, finding))
}

/// Returns the index of the problem that has a finding like `finding`.
pub(super) fn position_of(
    outcome: &Outcome,
    problems: &[Problem],
    finding: &Finding,
) -> Option<usize> {
    let wanted = identity(outcome, finding);
    let is_alike = |known: &Finding| known.id == finding.id && identity(outcome, known) == wanted;
    problems
        .iter()
        .position(|problem| problem.findings.iter().any(is_alike))
}

/// Adds `finding` to the problem that it follows from, or else as a new problem. Returns that
/// problem's index.
pub(super) fn attach(outcome: &Outcome, problems: &mut Vec<Problem>, finding: &Finding) -> usize {
    let own = problem_of(outcome, finding);
    let known = find_cause(outcome, problems, &own, finding);
    let Some((index, problem)) = known.and_then(|at| Some((at, problems.get_mut(at)?))) else {
        problems.push(own);
        return problems.len().saturating_sub(1);
    };
    if finding.is(FindingRole::MissingLogFile) && problem.cause.kind.lacks_data() {
        problem.cause = Cause::new(CauseKind::MissingFile, finding.facts.clone());
        problem.places.clone_from(&own.places);
    }
    problem.absorb(own);
    index
}

/// Returns the index of the problem that explains `finding`, whose problem would otherwise be
/// `own`.
fn find_cause(
    outcome: &Outcome,
    problems: &[Problem],
    own: &Problem,
    finding: &Finding,
) -> Option<usize> {
    let find = |matches: &dyn Fn(&Problem) -> bool| problems.iter().position(matches);
    let log = partition_of(outcome, finding).unwrap_or_else(|| StorePath::new(""));
    let fault = |matches: &dyn Fn(&Problem) -> bool| {
        find(&|it| {
            matches!(&it.scope, Scope::LogRange { log: own, .. } if *own == log) && matches(it)
        })
    };
    let is_tail = |it: &Problem| it.as_it_is.as_ref().is_some_and(|cost| cost.is_lower_bound);
    let by_role = match ids::role(&finding.id) {
        Some(FindingRole::MissingLogFile) => {
            let previous = file_before(outcome, text(finding, "path").unwrap_or(""));
            fault(&|it| {
                it.cause.kind.lacks_data() && it.places.first().map(|it| &it.file) == previous
            })
        }
        Some(FindingRole::LacksData) => {
            fault(&|it| it.cause.kind.lacks_data()).or_else(|| fault(&is_tail))
        }
        Some(FindingRole::TruncatedMetadata) => fault(&|it| it.cause.kind.truncates()),
        Some(FindingRole::FollowsLoss) => fault(&|it| it.cause.kind.truncates())
            .or_else(|| fault(&is_tail))
            .or_else(|| fault(&|it| it.cause.kind.lacks_data() || outcome.broker.has_partitions()))
            .or_else(|| {
                let is_of_queues =
                    !outcome.broker.has_partitions() && ids::subject(&finding.id).is_none();
                find(&|it| is_of_queues && it.findings.iter().any(leaves_messages_unserved))
            }),
        Some(FindingRole::UnknownToMetadata) => find(&|it| {
            let roles = [
                FindingRole::TornSnapshot,
                FindingRole::TruncatedMetadata,
                FindingRole::MissingMetadata,
            ];
            roles
                .into_iter()
                .any(|role| it.finding_with_role(role).is_some())
        }),
        _ => None,
    };
    let is_about_same_file = matches!(own.scope, Scope::File { .. }) && own.origin != Origin::Input;
    by_role
        .or_else(|| find(&|it| it.cause.kind == CauseKind::Failure && repeats_failure(it, finding)))
        .or_else(|| {
            find(&|it| {
                it.scope == own.scope
                    && (it.id() == finding.id || is_about_same_file && it.origin != Origin::Input)
            })
        })
}

/// Returns true if `finding` only says again what ends the startup.
fn repeats_failure(failure: &Problem, finding: &Finding) -> bool {
    let rule = failure.cause.rule.as_deref();
    let step = finding.depends_on.as_ref();
    rule == Some(&finding.id)
        || finding.is(FindingRole::RepeatsFailure)
        || step.is_some_and(|step| Some(&*step.rule) == rule)
}

pub(super) fn leaves_messages_unserved(finding: &Finding) -> bool {
    let effect = finding.effect();
    effect.is_some_and(|it| it.harm == Harm::Unserved && it.when == When::NextStartup)
}

/// Returns the input's log file that precedes the missing one at `path`.
fn file_before<'o>(outcome: &'o Outcome, path: &str) -> Option<&'o StorePath> {
    let missing = StorePath::new(path);
    let logs = outcome.files.iter();
    let logs = logs.filter(|file| file.is_log_file() && file.before.is_some());
    logs.map(|file| &file.path)
        .filter(|path| path.parent() == missing.parent() && **path < missing)
        .max()
}
