//! Joins each finding with the problem whose scope it overlaps.

use super::damaged_bytes::DamagedBytes;
use super::findings::{expires_timers, identity, problem_of};
use storescope_bytes::store::StorePath;
use storescope_model::effect::{Cure, When};
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::history::main_earlier_truncation_finding;
use storescope_model::result::claim::ClaimSubject;
use storescope_model::result::finding_scope::{partition_of, stated_scopes};
use storescope_model::result::problem::{Cause, CauseKind, Origin, Problem};
use storescope_model::{Finding, Outcome, Scope, ids};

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
    let opens_problem = finding.is(FindingRole::EarlierTruncation)
        && problem.cause.kind == CauseKind::Finding
        && main_earlier_truncation_finding(problem.findings.iter().chain([finding]))
            == Some(finding);
    // The bytes at which a fork ends are no damage, so the fork is the cause.
    let is_fork = finding.has_cure(Cure::CopyFromMaster);
    if is_fork {
        problem.cause = own.cause.clone();
    }
    if opens_problem {
        (problem.scope, problem.places) = (own.scope.clone(), own.places.clone());
    }
    problem.absorb(own);
    if opens_problem || is_fork {
        problem.findings.rotate_right(1);
    }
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
    let scopes = stated_scopes(finding);
    let shares_queue = |it: &Problem| {
        let own = it
            .findings
            .first()
            .filter(|own| !own.is(FindingRole::FollowsLoss));
        let mut queues = own.iter().flat_map(|own| &own.scopes);
        queues.any(|scope| matches!(scope, Scope::Queue { .. }) && scopes.contains(scope))
    };
    let is_tail = |it: &Problem| it.as_it_is.as_ref().is_some_and(|cost| cost.is_lower_bound);
    let is_about_absent_partitions =
        |other: &Finding| ids::subject(&other.id) == Some(ClaimSubject::Partitions);
    let is_absent = || (outcome.partitions.iter()).all(|it| it.name != log.as_str());
    // Records that the logs keep are lost only with a partition that the broker does not serve.
    let is_not_served =
        outcome.broker.has_partitions() && finding.harm() == Some(Harm::LostInternal);
    let hides_partitions = |other: &Finding| {
        other.is(FindingRole::UnknownToMetadata) || leaves_messages_unserved(other)
    };
    // The evidence of a partition's earlier truncation, and the offsets that it has left too high.
    let is_of_past = |it: &Finding| it.is(FindingRole::EarlierTruncation);
    let is_trace = |it: &Finding| is_of_past(it) || it.is(FindingRole::FollowsLoss);
    let shares_truncation = |it: &Problem| {
        let first = it
            .findings
            .first()
            .filter(|_| it.cause.kind == CauseKind::Finding);
        first.is_some_and(|first| {
            is_trace(first)
                && (is_of_past(first) || is_of_past(finding) || first.id == finding.id)
                && partition_of(outcome, first).as_ref() == Some(&log)
        })
    };
    let by_role = if finding.is(FindingRole::MissingLogFile) {
        let previous = finding
            .place
            .as_ref()
            .and_then(|place| file_before(outcome, &place.file));
        fault(&|it| it.cause.kind.lacks_data() && it.places.first().map(|it| &it.file) == previous)
    } else if finding.is(FindingRole::LacksData) {
        fault(&|it| scopes.iter().any(|scope| scope.overlaps(&it.scope)))
            .or_else(|| fault(&|it| it.cause.kind.lacks_data()))
            .or_else(|| fault(&is_tail))
    } else if finding.has_cure(Cure::CopyFromMaster) {
        fault(&|it| it.cause.kind.truncates()).or_else(|| fault(&|_| true))
    } else if finding.is(FindingRole::TruncatedMetadata) {
        fault(&|it| it.cause.kind.truncates())
    } else if finding.is(FindingRole::FollowsEarlierTruncation) {
        // It may be an effect of the repair, so it waits for `earlier_truncation::unite`.
        None
    } else if finding.is(FindingRole::FollowsLoss) {
        fault(&|it| it.cause.kind.truncates())
            .or_else(|| fault(&is_tail))
            .or_else(|| fault(&|it| it.cause.kind.lacks_data() || outcome.broker.has_partitions()))
            .or_else(|| {
                let is_of_queues =
                    !outcome.broker.has_partitions() && ids::subject(&finding.id).is_none();
                find(&|it| is_of_queues && it.findings.iter().any(leaves_messages_unserved))
            })
            .or_else(|| find(&|it| it.origin == Origin::Fault && shares_queue(it)))
            .or_else(|| find(&|it| is_not_served && it.findings.iter().any(hides_partitions)))
            .or_else(|| {
                find(&|it| it.findings.iter().any(is_about_absent_partitions))
                    .filter(|_| is_absent())
            })
            .or_else(|| find(&|it| scopes.iter().any(|scope| hides_history_of(it, scope))))
    } else if finding.is(FindingRole::SkipsTimers) && ids::subject(&finding.id).is_none() {
        // The timer loses the messages that a truncation removes from the commit log.
        fault(&|it| it.cause.kind.truncates() && it.lost_as_it_is() > Some(0))
            .filter(|_| !expires_timers(finding))
    } else if finding.is(FindingRole::MissesDeliveredCopy) {
        fault(&|it| {
            let mut topics = it.as_it_is.iter().flat_map(|cost| cost.topics.keys());
            it.cause.kind.is_damage() && topics.any(|topic| scopes.contains(&Scope::topic(topic)))
        })
    } else if finding.is(FindingRole::UnknownToMetadata) {
        find(&|it| {
            let roles = [
                FindingRole::TornSnapshot,
                FindingRole::TruncatedMetadata,
                FindingRole::MissingMetadata,
            ];
            roles
                .into_iter()
                .any(|role| it.finding_with_role(role).is_some())
        })
    } else if finding.is_about_log_damage() {
        DamagedBytes::of(outcome, problems).explain(finding)
    } else if own.origin == Origin::Crash {
        // Any crash has this cost, but a damaged file makes it larger.
        find(&|it| {
            it.origin == Origin::Fault
                && matches!(it.scope, Scope::File { .. })
                && scopes.contains(&it.scope)
        })
    } else {
        None
    };
    let is_about_same_file = matches!(own.scope, Scope::File { .. }) && own.origin != Origin::Input;
    by_role
        .or_else(|| is_trace(finding).then(|| find(&shares_truncation))?)
        .or_else(|| find(&|it| it.cause.kind == CauseKind::Failure && repeats_failure(it, finding)))
        .or_else(|| {
            find(&|it| {
                it.scope == own.scope
                    && (it.id() == finding.id
                        || is_about_same_file && it.origin != Origin::Input
                        || lacks_segment(it) && lacks_segment(own))
            })
        })
}

/// Returns true if the cause is a file that shows that a partition had more segments.
fn lacks_segment(problem: &Problem) -> bool {
    let subject = (problem.findings.first()).and_then(|finding| ids::subject(&finding.id));
    matches!(problem.scope, Scope::Partition { .. })
        && problem.origin == Origin::Fault
        && problem.cause.kind == CauseKind::Finding
        && matches!(
            subject,
            Some(ClaimSubject::LogEnds | ClaimSubject::LogFiles)
        )
        && problem
            .findings
            .iter()
            .all(|it| it.harm() == Some(Harm::LostMessages))
}

/// Returns true if `finding` only says again what ends the startup.
fn repeats_failure(failure: &Problem, finding: &Finding) -> bool {
    let rule = failure.cause.rule.as_deref();
    let step = finding.depends_on.as_ref();
    rule == Some(&finding.id)
        || finding.is(FindingRole::RepeatsFailure)
        || step.is_some_and(|step| Some(&*step.rule) == rule)
}

/// Returns true if `problem` is the loss of the file that could show that `queue` was deleted.
pub(super) fn hides_history_of(problem: &Problem, queue: &Scope) -> bool {
    let mut findings = problem.findings.iter();
    findings.any(|finding| finding.scopes.contains(queue) && finding.is(FindingRole::HidesHistory))
}

pub(super) fn leaves_messages_unserved(finding: &Finding) -> bool {
    let effect = finding.effect();
    effect.is_some_and(|it| it.harm == Harm::Unserved && it.when == When::NextStartup)
}

/// Returns the input's log file that precedes the missing one at `path`.
fn file_before<'o>(outcome: &'o Outcome, missing: &StorePath) -> Option<&'o StorePath> {
    let logs = outcome.files.iter();
    let logs = logs.filter(|file| file.is_log_file() && file.before.is_some());
    logs.map(|file| &file.path)
        .filter(|path| path.parent() == missing.parent() && *path < missing)
        .max()
}
