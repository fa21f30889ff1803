//! Finds the problems that put messages out of consumers' reach, although startup destroys none.

use crate::model::effect::{Grade, When};
use crate::model::harm::Harm;
use crate::model::result::effects::ReplicationRole;
use crate::model::result::problem::{Origin, Problem};
use crate::model::{Finding, Outcome};

/// A problem that makes intact or new messages unreadable.
pub(super) struct OutOfReach<'p> {
    pub problem: &'p Problem,
    /// The number of user messages, or `None` if other records or an unknown number are affected.
    pub messages: Option<u64>,
}

/// Returns those of the `problems` that are certain, and whose harm is still to come. A broker that
/// fails serves nothing, and so takes no new messages either.
pub(super) fn out_of_reach<'p>(outcome: &Outcome, problems: &'p [Problem]) -> Vec<OutOfReach<'p>> {
    let faults = problems
        .iter()
        .filter(|problem| problem.origin <= Origin::Downtime && !is_past(problem));
    let faults = faults.filter(|_| outcome.end.gets_ready());
    faults
        .filter_map(|problem| of_problem(outcome, problem))
        .collect()
}

fn of_problem<'p>(outcome: &Outcome, problem: &'p Problem) -> Option<OutOfReach<'p>> {
    let cost = problem.as_it_is.clone().unwrap_or_default();
    // Where one log has all topics, the internal records are only the messages' bookkeeping.
    let has_internal = outcome.broker.has_partitions() && cost.destroyed.unreadable_internal > 0;
    let messages = if cost.destroyed.unreadable_messages > 0 || has_internal {
        (!has_internal).then_some(cost.destroyed.unreadable_messages)
    } else {
        // The losses show what a follower does not fetch again, and what has only expired.
        let is_counted = problem.role == Some(ReplicationRole::Follower)
            || cost.destroyed.expired_messages > 0
            || loses_data(problem);
        let findings = problem.findings.iter();
        let counts = findings.filter(|finding| !is_counted && withholds_messages(finding));
        counts.map(Finding::affected_messages).max()?
    };
    Some(OutOfReach {
        problem,
        messages: messages.filter(|count| *count > 0),
    })
}

/// Returns true if the problem destroys intact data, or hides it for good.
pub(super) fn loses_data(problem: &Problem) -> bool {
    let cost = problem.as_it_is.as_ref();
    cost.is_some_and(|cost| !cost.destroyed.is_empty() || cost.destroyed.hidden_messages > 0)
}

fn withholds_messages(finding: &Finding) -> bool {
    finding.is_serious()
        && !finding.is_about_expiry()
        && finding.effect().is_some_and(|effect| {
            (effect.harm, effect.grade) == (Harm::Unserved, Grade::Measured)
                && effect.when != When::Past
        })
}

/// Holding a startup prevents nothing that an earlier one has done.
fn is_past(problem: &Problem) -> bool {
    let is_past = |finding: &Finding| finding.effect().is_some_and(|it| it.when == When::Past);
    !problem.findings.is_empty() && problem.findings.iter().all(is_past)
}
