//! Derives the problems of a startup without plans, and of plans that an earlier release saved.
//!
//! Such plans have only their totals, one example of each kind of loss, and their most urgent
//! finding. One problem therefore has all lost messages.

use super::combination::{add_finding, combine};
use super::startup::StartupProblems;
use super::tally::LossTally;
use storescope_model::Scope;
use storescope_model::harm::Harm;
use storescope_model::result::damage::NamedDamage;
use storescope_model::result::plan::{ManualPrerequisite, Plan};
use storescope_model::result::problem::{Cause, CauseKind, Cost, Problem};
use storescope_model::{Facts, Finding, Outcome};

pub(super) fn problems(outcome: &Outcome, plans: &[Plan]) -> Vec<Problem> {
    let mut plans = plans.to_vec();
    if !plans.iter().any(Plan::is_unrepaired) {
        plans.push(Plan::default());
    }
    let as_it_is = Plan::unrepaired(&plans);
    let as_it_is = as_it_is
        .map(|plan| of_plan(outcome, plan))
        .unwrap_or_default();
    let mut late = Vec::new();
    for plan in &mut plans {
        late.extend(plan.contradictions().cloned());
        plan.problems = Some(match plan.is_unrepaired() {
            true => as_it_is.clone(),
            false => remaining_after(outcome, plan, &as_it_is),
        });
    }
    let problems = combine(outcome, &mut plans, Vec::new());
    if let Some(plan) = plans.first_mut() {
        plan.problems = Some(problems);
    }
    (late.iter()).for_each(|finding| add_finding(outcome, &mut plans, finding));
    plans
        .into_iter()
        .find_map(|plan| plan.problems)
        .unwrap_or_default()
}

fn required(plan: &Plan) -> Vec<Finding> {
    Vec::from_iter(
        plan.prerequisite
            .iter()
            .map(ManualPrerequisite::marked_finding),
    )
}

fn of_plan(outcome: &Outcome, plan: &Plan) -> Vec<Problem> {
    let count = plan.expect.losses.unwrap_or_default();
    let examples = plan.first_losses.iter();
    let worst =
        examples.max_by_key(|loss| (loss.is_user_message(), count.count_for_fate(loss.fate)));
    let mut tally = LossTally::default();
    worst.into_iter().for_each(|loss| tally.add(loss));
    let mut problems =
        StartupProblems::list(outcome, plan, &plan.claims, tally, &required(plan), &[]);
    for problem in &mut problems {
        let is_at = |named: &&NamedDamage| {
            problem
                .places
                .iter()
                .any(|place| place.file == named.place.file)
        };
        let named = plan
            .damage
            .iter()
            .find(is_at)
            .filter(|_| problem.is_log_fault());
        problem.cause.damage = named.map(|named| named.kind);
    }
    let total = total_losses(plan);
    let has_example = |it: &Problem| it.as_it_is.as_ref().is_some_and(|it| !it.harms.is_empty());
    // The oldest plans have no example, and a truncation is what loses messages then.
    let truncation = || problems.iter().position(|it| it.cause.kind.truncates());
    let index = problems.iter().position(has_example).or_else(truncation);
    let index = index.unwrap_or(problems.len());
    if !total.harms.is_empty() && index == problems.len() {
        let cause = Cause::new(CauseKind::SideEffect, Facts::new());
        problems.push(Problem::new(cause, Scope::Store, None));
    }
    if let Some(problem) = problems.get_mut(index).filter(|_| !total.harms.is_empty()) {
        let torn_bytes = problem.as_it_is.as_ref().map_or(0, |it| it.torn_bytes);
        problem.as_it_is = Some(Cost {
            torn_bytes,
            ..total
        });
    }
    problems
}

/// Returns what is left after `plan`: its losses, under the problem that has them `as_it_is`, and
/// its most urgent finding.
fn remaining_after(outcome: &Outcome, plan: &Plan, as_it_is: &[Problem]) -> Vec<Problem> {
    let open = required(plan);
    let mut problems = StartupProblems::list(
        &Outcome::of(outcome.broker.clone()),
        plan,
        &[],
        LossTally::default(),
        &open,
        &[],
    );
    let total = total_losses(plan);
    if total.lost() > 0 {
        let losing = as_it_is.iter().find(|it| it.lost_as_it_is() > Some(0));
        let mut problem = losing.cloned().unwrap_or_else(|| {
            let cause = Cause::new(CauseKind::SideEffect, Facts::new());
            Problem::new(cause, Scope::Store, None)
        });
        problem.remedies.clear();
        problem.as_it_is = Some(total);
        problems.push(problem);
    }
    problems
}

fn total_losses(plan: &Plan) -> Cost {
    let effects = plan.expect.effects.unwrap_or_default();
    let mut cost = Cost {
        is_lower_bound: effects.uncounted_losses > 0,
        ..Cost::default()
    };
    for harm in Harm::OF_LOSSES
        .into_iter()
        .filter(|_| plan.expect.losses.is_some())
    {
        cost.add_harm(harm, plan.amount_of(harm));
    }
    cost
}
