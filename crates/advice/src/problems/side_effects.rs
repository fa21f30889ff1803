//! Divides the harms that a plan counts as a whole among the problems of its startup.

use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Cause, CauseKind, Origin, Problem};
use storescope_model::{Facts, Finding, Scope};

/// The harms that a plan counts as a whole, and not message by message.
const SIDE_EFFECTS: [Harm; 12] = [
    Harm::AbortedDelivered,
    Harm::BlockedConsumers,
    Harm::StuckTransactions,
    Harm::LostMetadata,
    Harm::ShiftedInternalOffsets,
    Harm::ChangedTransactions,
    Harm::EarlyDelivery,
    Harm::ShiftedOffsets,
    Harm::LostByCrash,
    Harm::Redelivery,
    Harm::LostIndex,
    Harm::Retention,
];

/// Gives the `problems` of `plan` the side effects that it counts.
pub(super) fn add_side_effects(problems: &mut Vec<Problem>, plan: &Plan) {
    for harm in SIDE_EFFECTS {
        let mut rest = plan.amount_of(harm);
        if rest == 0 {
            continue;
        }
        let (shares, owner) = shares_and_owner(problems, harm);
        for (index, share) in shares {
            charge(problems.get_mut(index), harm, share.min(rest));
            rest = rest.saturating_sub(share);
        }
        let problem = match owner {
            _ if rest == 0 => continue,
            Some(index) => problems.get_mut(index),
            // Any broker has these, so they need no cause.
            None if !harm.ranks_plans() => continue,
            None => {
                let cause = Cause::new(CauseKind::SideEffect, Facts::new());
                problems.push(Problem::new(cause, Scope::Store, None));
                problems.last_mut()
            }
        };
        charge(problem, harm, rest);
    }
}

fn charge(problem: Option<&mut Problem>, harm: Harm, amount: u64) {
    if let Some(problem) = problem {
        (problem.as_it_is.get_or_insert_default()).add_harm(harm, amount);
    }
}

/// Returns the known shares of `harm` by the index of their problem, and the problem that gets the
/// rest. That is one with a finding about the harm, or else the likeliest fault.
fn shares_and_owner(problems: &[Problem], harm: Harm) -> (Vec<(usize, u64)>, Option<usize>) {
    let is_of_harm = |finding: &&Finding| match finding.is(FindingRole::OutdatedRepair) {
        true => harm == Harm::BlockedConsumers,
        false => finding.harm() == Some(harm),
    };
    let counts = Vec::from_iter(problems.iter().enumerate().filter_map(|(index, problem)| {
        let findings = problem.findings.iter().filter(is_of_harm);
        Some((index, findings.map(Finding::affected_messages).max()?))
    }));
    let uncounted = counts.iter().find(|(_, count)| count.is_none());
    if let Some(&(owner, _)) = uncounted.or(counts.first()) {
        let share = |count: Option<u64>| count.filter(|_| harm == Harm::Redelivery).unwrap_or(0);
        let shares = counts.iter().map(|&(index, count)| (index, share(count)));
        return (shares.collect(), Some(owner));
    }
    let indexes = |matches: fn(&Problem) -> bool, applies: bool| {
        let all = problems.iter().enumerate();
        all.filter_map(move |(index, it)| (applies && matches(it)).then_some(index))
    };
    // Consumers get stuck at the damage that recovery keeps, and the next crash truncates there.
    let kept = indexes(
        |it| it.cause.kind == CauseKind::UndetectedDamage,
        matches!(harm, Harm::BlockedConsumers | Harm::LostByCrash),
    );
    let shares = kept.clone().filter(|_| harm == Harm::BlockedConsumers);
    let has_cause = harm.ranks_plans() || harm == Harm::Redelivery;
    let mut owners = kept
        .chain(indexes(Problem::is_log_fault, has_cause))
        .chain(indexes(|it| it.origin == Origin::Fault, harm.ranks_plans()));
    (shares.map(|index| (index, 1)).collect(), owners.next())
}
