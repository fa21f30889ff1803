//! Orders plans by the harm that they do to applications. It drops unsafe plans, and those that
//! another plan matches or beats in every respect.

use storescope_model::harm::Harm;
use storescope_model::result::plan::{ExpectedPlanResult, Plan, STARTS_ONCE};
use storescope_model::{Finding, ids};

/// Returns the sort key of a plan: its amounts of harm, the most serious kind first. Less is better
/// in every position.
fn ranking_key(plan: &Plan) -> [u64; Harm::ALL.len()] {
    Harm::ALL.map(|harm| match harm.ranks_plans() {
        true => plan.amount_of(harm),
        false => 0,
    })
}

/// Returns true if no plan can be better: this one loses at most `unavoidable` messages, and has no
/// side effect that a repair could remove.
pub(super) fn has_no_avoidable_harm(plan: &Plan, unavoidable: u64) -> bool {
    let is_unavoidable = |harm| match harm {
        // The count of lost records covers the messages, and those of undecided transactions.
        Harm::LostMessages | Harm::ChangedTransactions => true,
        Harm::LostRecords => plan.elsewhere.is_empty() && plan.amount_of(harm) <= unavoidable,
        _ => !harm.ranks_plans() || plan.amount_of(harm) == 0,
    };
    Harm::ALL.into_iter().all(is_unavoidable)
}

/// Returns true if `plan` delivers more aborted records, or shifts more internal queue offsets,
/// than starting without repairs. No number of saved messages justifies either.
fn causes_unacceptable_harm(plan: &Plan, unrepaired: &Plan) -> bool {
    [Harm::AbortedDelivered, Harm::ShiftedInternalOffsets]
        .into_iter()
        .any(|harm| plan.amount_of(harm) > unrepaired.amount_of(harm))
}

/// Returns true if `plan` makes a follower fetch damaged records again, which it would keep without
/// a repair.
fn refetches_damage(plan: &Plan, unrepaired: &Plan) -> bool {
    let [after, before] = [plan, unrepaired].map(|plan| plan.expect);
    let diverged = |expect: ExpectedPlanResult| expect.effects.map(|it| it.replicas_diverge);
    let refetched = |expect: ExpectedPlanResult| expect.losses.map(|it| it.refetched);
    diverged(after) < diverged(before) && refetched(after) > refetched(before)
}

/// Returns true if `plan` is at least as good as `other` in every respect.
pub(super) fn dominates(plan: &Plan, other: &Plan) -> bool {
    ranking_key(plan)
        .into_iter()
        .zip(ranking_key(other))
        .all(|(own, others)| own <= others)
}

fn starts_every_time(plan: &Plan) -> bool {
    plan.expect.starts && plan.lacks.as_deref() != Some(STARTS_ONCE)
}

/// Returns true if the broker starts under `plan`, and the plan is a safe improvement on starting
/// without repairs.
pub(super) fn is_worth_offering(plan: &Plan, unrepaired: &Plan) -> bool {
    let does_less_harm = ranking_key(plan) < ranking_key(unrepaired);
    let restores_data = plan.copies_from_replica() || refetches_damage(plan, unrepaired);
    // The messages that an earlier startup has set aside are not among the losses of this one.
    let serves_strays = plan
        .remedies
        .iter()
        .any(|repair| repair.id == ids::REPAIR_STRAYS_BACK);
    let helps = does_less_harm || serves_strays || (restores_data && dominates(plan, unrepaired));
    starts_every_time(plan) && helps && !causes_unacceptable_harm(plan, unrepaired)
}

/// Returns the key by which plans are listed. If two plans do equal harm, the one that copies data
/// from a replica's files comes first, because the repaired node then has the data even if no other
/// node is running. After that, the smallest repair does.
fn preference(plan: &Plan) -> impl Ord + use<> {
    (
        ranking_key(plan),
        !plan.copies_from_replica(),
        plan.remedies.len(),
        plan.steps().count(),
    )
}

/// Returns true if [`rank_plans`] drops `plan` in favour of `earlier`, even if `plan` turns out to
/// do further harm.
pub(super) fn is_displaced_by(plan: &Plan, earlier: &Plan) -> bool {
    let refetched = |plan: &Plan| plan.expect.losses.map_or(0, |losses| losses.refetched);
    starts_every_time(earlier)
        && dominates(earlier, plan)
        && preference(earlier) <= preference(plan)
        && !causes_unacceptable_harm(earlier, plan)
        && refetched(plan) == 0
}

/// Puts the plans first that rid the queues of the entries that an earlier truncation has left. One
/// stale entry spoils every pull that includes it, and no list has the intact messages of those
/// pulls. What these plans leave truncated can be exported.
fn prefer_plans_without_stale_entries(unrepaired: &Plan, repairs: &mut [Plan]) {
    let mut effects = unrepaired.history.iter().filter_map(Finding::effect);
    if effects.any(|effect| effect.harm == Harm::BlockedConsumers) {
        repairs.sort_by_key(|plan| !plan.is_served() || plan.amount_of(Harm::BlockedConsumers) > 0);
    }
}

/// Returns the plans worth offering, best first. `unrepaired` is always included, as the last one.
pub(super) fn rank_plans(unrepaired: Plan, mut repairs: Vec<Plan>) -> Vec<Plan> {
    repairs.retain(|plan| is_worth_offering(plan, &unrepaired));
    repairs.sort_by_cached_key(preference);
    prefer_plans_without_stale_entries(&unrepaired, &mut repairs);
    let mut offered: Vec<Plan> = Vec::new();
    for plan in repairs {
        if !offered.iter().any(|better| dominates(better, &plan)) {
            offered.push(plan);
        }
    }
    offered.push(unrepaired);
    offered
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::planner::trial::CrashAfterStartupCost;
    use storescope_model::result::effects::StartupSideEffects;
    use storescope_model::result::losses::LossCount;
    use storescope_model::result::outcome::EndKind;
    use storescope_model::result::plan::Repair;

    fn plan(id: &str, cut: u64, effects: StartupSideEffects) -> Plan {
        Plan {
            remedies: id
                .split_whitespace()
                .map(|id| Repair::new(id, Vec::new()))
                .collect(),
            expect: ExpectedPlanResult {
                starts: true,
                losses: Some(LossCount {
                    cut,
                    ..LossCount::default()
                }),
                effects: Some(effects),
                ..ExpectedPlanResult::default()
            },
            ..Plan::default()
        }
    }

    #[test]
    fn a_plan_is_displaced_only_by_one_that_is_listed_before_it() {
        let none = StartupSideEffects::default();
        let earlier = plan("one two", 5, none);
        assert!(is_displaced_by(&plan("one two three", 5, none), &earlier));
        assert!(is_displaced_by(&plan("worse", 6, none), &earlier));
        assert!(!is_displaced_by(&plan("shorter", 5, none), &earlier));
        assert!(!is_displaced_by(&plan("one two better", 4, none), &earlier));
    }

    #[test]
    fn a_plan_whose_second_startup_fails_is_dropped_and_displaces_nothing() {
        let none = StartupSideEffects::default();
        for end in [EndKind::Refused, EndKind::Hangs] {
            let mut once = plan("once", 0, none);
            let crash = CrashAfterStartupCost {
                end: Some(end),
                ..Default::default()
            };
            crash.charge_to(&mut once);
            let offered = [plan("lossy", 5, none), plan("", 100, none)];
            let [lossy, unrepaired] = offered.clone();
            assert!(!has_no_avoidable_harm(&once, 0) && !is_displaced_by(&lossy, &once));
            assert_eq!(rank_plans(unrepaired, vec![once, lossy]), offered);
        }
    }

    #[test]
    fn dominated_and_unsafe_plans_are_dropped_and_a_trade_off_stays() {
        let none = StartupSideEffects::default();
        let early = plan(
            "early",
            1,
            StartupSideEffects {
                delivered_early: 3,
                ..none
            },
        );
        let gentle = plan("gentle", 5, none);
        let repairs = vec![
            plan("gentle longer", 5, none),
            plan("dominated", 6, none),
            plan("useless", 100, none),
            plan(
                "shows-aborted",
                0,
                StartupSideEffects {
                    aborted_delivered: 1,
                    ..none
                },
            ),
            plan(
                "shifts",
                0,
                StartupSideEffects {
                    internal_offsets_shifted: 1,
                    ..none
                },
            ),
            gentle.clone(),
            early.clone(),
        ];
        let unrepaired = plan("", 100, none);
        assert_eq!(
            rank_plans(unrepaired.clone(), repairs),
            [early, gentle, unrepaired]
        );
    }
}
