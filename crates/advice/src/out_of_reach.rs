//! Finds the problems that put messages out of consumers' reach, although startup destroys none.

use storescope_model::effect::{Cure, Grade, When};
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::problem::{CauseKind, Origin, Problem};
use storescope_model::{Finding, Outcome};

/// A problem that makes intact or new messages unreadable.
pub(super) struct OutOfReach<'p> {
    pub problem: &'p Problem,
    /// The number of user messages, or `None` if other records or an unknown number are affected.
    pub messages: Option<u64>,
    /// False if only a finding shows the harm, as it does for messages that are not sent yet.
    pub is_listed: bool,
}

impl OutOfReach<'_> {
    /// Returns true if the node may join as a slave. It then fetches the log's end again, and its
    /// master serves the consumers.
    pub(crate) fn harms_only_leader(&self) -> bool {
        self.problem.role == Some(ReplicationRole::Elected)
    }
}

/// Returns those of the `problems` that are certain, and whose harm is still to come. A broker that
/// fails serves nothing, and so takes no new messages either.
pub(super) fn out_of_reach<'p>(outcome: &Outcome, problems: &'p [Problem]) -> Vec<OutOfReach<'p>> {
    let serves = outcome.end.gets_ready() && !outcome.end.fails();
    let is_harmful = |problem: &&Problem| {
        is_fork(problem) || serves && problem.origin <= Origin::Downtime && !is_past(problem)
    };
    let harmful = problems.iter().filter(is_harmful);
    harmful
        .filter_map(|problem| of_problem(outcome, problem))
        .collect()
}

fn of_problem<'p>(outcome: &Outcome, problem: &'p Problem) -> Option<OutOfReach<'p>> {
    let cost = problem.as_it_is.as_ref();
    let cost = cost.map(|cost| cost.destroyed.clone()).unwrap_or_default();
    // Where one log has all topics, the internal records are only the messages' bookkeeping.
    let has_internal = outcome.broker.has_partitions() && cost.unreadable_internal > 0;
    let is_listed = cost.unreadable_messages > 0 || has_internal;
    // The losses show what a follower does not fetch again, and what has only expired.
    let needs_list = problem.role == Some(ReplicationRole::Follower) || cost.expired_messages > 0;
    let messages = if is_fork(problem) || has_internal {
        None
    } else if is_listed {
        Some(cost.unreadable_messages)
    } else if needs_list {
        return None;
    } else {
        let findings = problem.findings.iter();
        let counts = findings.filter(|finding| withholds_messages(finding));
        counts.map(Finding::affected_messages).max()?
    };
    Some(OutOfReach {
        problem,
        is_listed,
        messages: messages.filter(|count| *count > 0),
    })
}

/// Returns true if the problem destroys intact data, or hides it for good.
pub(super) fn loses_data(problem: &Problem) -> bool {
    let cost = problem.as_it_is.as_ref();
    cost.is_some_and(|cost| !cost.destroyed.is_empty() || cost.destroyed.hidden_messages > 0)
}

/// Returns true if a slave's log has diverged from its master's, so that it serves nothing new.
pub(super) fn is_fork(problem: &Problem) -> bool {
    (problem.findings.iter()).any(|finding| finding.has_cure(Cure::CopyFromMaster))
}

fn withholds_messages(finding: &Finding) -> bool {
    let Some(effect) = finding.effect() else {
        return false;
    };
    let withholds = match effect.harm {
        // The messages of a missing log file are gone, whether or not the broker starts.
        Harm::Unserved => effect.when != When::Past && effect.cure != Cure::RestoreLog,
        // Only the messages that the running broker stores make consumers stop.
        Harm::BlockedConsumers => effect.when == When::Running,
        _ => false,
    };
    // Expiry has a count of its own, and missing metadata depends on the other controllers.
    let has_own_rule = finding.is_about_expiry() || finding.is(FindingRole::MissingMetadata);
    withholds && effect.grade == Grade::Measured && finding.is_serious() && !has_own_rule
}

/// Holding a startup prevents nothing that an earlier one has done.
fn is_past(problem: &Problem) -> bool {
    let is_past = |finding: &Finding| finding.effect().is_some_and(|it| it.when == When::Past);
    let is_about_findings = problem.cause.kind == CauseKind::Finding;
    is_about_findings && problem.findings.iter().all(is_past)
}
