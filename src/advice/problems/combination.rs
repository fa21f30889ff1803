//! Joins the problems of several startups into those of the store, and gives each its remedies.

use super::faults::{is_same_fault, location_facts};
use super::findings::{attach, identity, position_of};
use super::startup::{StartupProblems, remedy_for};
use crate::model::edit::Edit;
use crate::model::effect::{ClaimSubject, Cure, When};
use crate::model::finding::FindingRole;
use crate::model::harm::Harm;
use crate::model::result::plan::Plan;
use crate::model::result::problem::{Cause, CauseKind, Cost, Origin, Problem, Remedy, Scope};
use crate::model::{Finding, Location, Outcome, history, ids};
use crate::store::StorePath;
use std::collections::BTreeSet;

/// Returns the problems of the store, and takes those of the single startups out of `plans`.
/// `outcome` is the startup without repairs. `revealed` are the problems of the startups on the way
/// to the best plan, which a failed startup hides.
pub(crate) fn combine(
    outcome: &Outcome,
    plans: &mut [Plan],
    revealed: Vec<Problem>,
) -> Vec<Problem> {
    let mut lists = Vec::from_iter(plans.iter_mut().map(|plan| {
        let mut problems = plan.problems.take().unwrap_or_default();
        StartupProblems::add_side_effects(&mut problems, plan);
        problems
    }));
    let unrepaired = plans.iter().position(Plan::is_unrepaired);
    // The best plan that needs no files from elsewhere.
    let local = plans.iter().position(|plan| !plan.needs_a_backup());
    let mut take =
        |index: Option<usize>| index.and_then(|at| lists.get_mut(at)).map(std::mem::take);
    let mut list = Combination {
        outcome,
        plans,
        problems: take(unrepaired).unwrap_or_default(),
    };
    list.add_past(unrepaired);
    list.add_revealed(revealed);
    match local.filter(|_| local != unrepaired) {
        Some(index) => list.follow_plan(index, take(local).unwrap_or_default()),
        None => (list.problems.iter_mut()).for_each(|it| it.advised.clone_from(&it.as_it_is)),
    }
    for (index, remaining) in lists.iter().enumerate() {
        list.offer_plan(index, remaining);
    }
    list.add_last_resorts(local);
    list.problems
}

/// Adds a finding that no simulated startup has made, such as one about the other nodes.
pub(crate) fn add_finding(outcome: &Outcome, plans: &mut [Plan], finding: &Finding) {
    let local = plans.iter().position(|plan| !plan.needs_a_backup());
    let is_cured = |plan: &Plan| match ids::subject(&finding.id) {
        Some(ClaimSubject::SecondStartup) => !plan.is_unrepaired(),
        Some(ClaimSubject::OtherNodes) => plan.copies_from_replica(),
        _ => false,
    };
    let remedy = match local.filter(|at| plans.get(*at).is_some_and(is_cured)) {
        Some(plan) => Some(Remedy::Repair { plan }),
        None => remedy_for(outcome, finding, true),
    };
    let Some(problems) = plans.iter_mut().find_map(|plan| plan.problems.as_mut()) else {
        return;
    };
    let index = position_of(outcome, problems, finding)
        .unwrap_or_else(|| attach(outcome, problems, finding));
    if let Some(problem) = problems.get_mut(index) {
        problem.breaks_claim |= ids::subject(&finding.id).is_some();
        remedy.into_iter().for_each(|remedy| give(problem, remedy));
    }
}

/// The problems of a store while they are being joined.
struct Combination<'a> {
    outcome: &'a Outcome,
    plans: &'a [Plan],
    problems: Vec<Problem>,
}

impl Combination<'_> {
    /// Adds the truncations by earlier startups.
    fn add_past(&mut self, unrepaired: Option<usize>) {
        let outcome = self.outcome;
        let past = unrepaired.and_then(|at| self.plans.get(at));
        let past = past.into_iter().flat_map(|plan| &plan.history);
        let past = past.filter(|finding| finding.is_serious());
        for finding in past.clone() {
            if position_of(outcome, &self.problems, finding).is_none() {
                attach(outcome, &mut self.problems, finding);
            }
        }
        let Some(main) =
            history::main_earlier_truncation_finding(outcome.findings.iter().chain(past))
        else {
            return;
        };
        for problem in &mut self.problems {
            let is_other = |it: &Finding| it.is(FindingRole::EarlierTruncation);
            problem
                .remedies
                .retain(|remedy| !remedy.finding().is_some_and(is_other));
        }
        let index = position_of(outcome, &self.problems, main);
        if let Some(problem) = index.and_then(|at| self.problems.get_mut(at)) {
            problem
                .remedies
                .push(match history::intact_truncated_message_count(main) {
                    0 => Remedy::ByHand {
                        finding: main.clone(),
                    },
                    _ => Remedy::Export,
                });
        }
    }

    /// Adds what a failed startup hides. It has no cost as it is.
    fn add_revealed(&mut self, revealed: Vec<Problem>) {
        let is_hidden = !self.outcome.end.is_loaded();
        for problem in revealed {
            if is_hidden && problem.origin == Origin::Fault && self.find(&problem).is_none() {
                self.problems.push(Problem {
                    as_it_is: None,
                    remedies: Vec::new(),
                    ..problem
                });
            }
        }
    }

    /// Returns the index of the problem that another startup has as `other`.
    fn find(&self, other: &Problem) -> Option<usize> {
        if other.cause.kind == CauseKind::Finding {
            let mut findings = other.findings.iter();
            return findings.find_map(|it| position_of(self.outcome, &self.problems, it));
        }
        self.problems
            .iter()
            .position(|problem| match other.is_log_fault() {
                true => is_same_fault(problem, other) || fails_at(problem, other),
                false => problem.scope == other.scope && problem.id() == other.id(),
            })
    }

    /// Records what is `remaining` after the plan at `index`, and makes that plan the remedy of the
    /// problems that it helps with.
    fn follow_plan(&mut self, index: usize, remaining: Vec<Problem>) {
        let Some(plan) = self.plans.get(index) else {
            return;
        };
        let outcome = self.outcome;
        let findings = remaining.iter().flat_map(|problem| &problem.findings);
        let left = BTreeSet::from_iter(findings.map(|it| identity(outcome, it)));
        let failures = remaining
            .iter()
            .filter(|it| it.cause.kind == CauseKind::Failure);
        let failures = BTreeSet::from_iter(failures.filter_map(|it| self.find(it)));
        let lasts = |finding: &Finding| outlasts_repairs(finding) && !plan.copies_from_replica();
        for problem in &mut self.problems {
            let remedies = &mut problem.remedies;
            remedies.retain(|remedy| match remedy {
                Remedy::ByHand { finding } => {
                    lasts(finding) && !left.contains(&identity(outcome, finding))
                }
                _ => true,
            });
        }
        remaining.into_iter().for_each(|it| self.add_remaining(it));

        let is_cured = |finding: &Finding| {
            !outlasts_repairs(finding) && !left.contains(&identity(outcome, finding))
        };
        let edited = BTreeSet::from_iter(plan.steps().filter_map(Edit::path));
        let is_helped = |at: usize, problem: &Problem| {
            let nothing = Cost::default();
            let after = problem.advised.as_ref().unwrap_or(&nothing);
            let vanishes = problem.cause.kind != CauseKind::Finding && problem.advised.is_none();
            problem.origin <= Origin::Suspected
                && !failures.contains(&at)
                && (vanishes
                    || problem
                        .as_it_is
                        .as_ref()
                        .is_some_and(|it| after.improves_on(it))
                    || problem.findings.iter().any(is_cured)
                    || problem.is_log_fault() && is_in(problem, &edited))
        };
        let mut helped = self.indexes_where(is_helped);
        if helped.is_empty() {
            helped = self.indexes_where(|_, it| it.findings.iter().any(is_cured));
        }
        if helped.is_empty() {
            helped.push(self.problems.len());
            self.problems.push(problem_that_plan_shows(outcome, plan));
        }
        let is_setting = |step: &Edit| matches!(step, Edit::Set { .. });
        if !plan.steps().all(is_setting) {
            self.give(&helped, &Remedy::Repair { plan: index });
        }
        if plan.steps().any(is_setting) {
            self.give(&helped, &Remedy::Settings { plan: index });
        }
    }

    /// Adds the cost and the remedies of a problem that remains after the repair.
    fn add_remaining(&mut self, mut remaining: Problem) {
        let cost = remaining.as_it_is.take().unwrap_or_default();
        let mut remedies = std::mem::take(&mut remaining.remedies);
        let index = match self.find(&remaining) {
            Some(index) => index,
            None if cost.lost() == 0 && remedies.is_empty() => return,
            None => {
                if self.outcome.end.is_loaded() {
                    (remaining.findings.iter_mut()).for_each(Finding::mark_as_after_repair);
                }
                remaining.breaks_claim = false;
                self.problems.push(remaining);
                self.problems.len().saturating_sub(1)
            }
        };
        let Some(problem) = self.problems.get_mut(index) else {
            return;
        };
        for remedy in &mut remedies {
            // A count of messages differs from plan to plan.
            if let Remedy::ByHand { finding } = remedy
                && finding.counts_messages()
                && problem.findings.iter().all(|it| it.facts != finding.facts)
            {
                finding.mark_as_after_repair();
            }
        }
        remedies
            .into_iter()
            .for_each(|remedy| give(problem, remedy));
        let is_lower_bound = problem
            .as_it_is
            .as_ref()
            .is_some_and(|it| it.is_lower_bound);
        let advised = problem.advised.get_or_insert_default();
        advised.add(&cost);
        advised.is_lower_bound |= is_lower_bound;
    }

    /// Offers the plan at `index`, if it is one that only corrects offsets. It replaces the steps
    /// by hand that are not `remaining` after it.
    fn offer_plan(&mut self, index: usize, remaining: &[Problem]) {
        let Some(plan) = self.plans.get(index).filter(|plan| plan.is_optional) else {
            return;
        };
        let outcome = self.outcome;
        let edited = BTreeSet::from_iter(plan.steps().filter_map(Edit::path));
        let is_cured = |finding: &Finding| {
            let file = finding.place.as_ref().map(|place| &place.file);
            file.is_some_and(|file| edited.contains(file))
                && position_of(outcome, remaining, finding).is_none()
        };
        for problem in &mut self.problems {
            let is_replaced = |remedy: &mut Remedy| remedy.finding().is_some_and(is_cured);
            let replaced = Vec::from_iter(problem.remedies.extract_if(.., is_replaced));
            if !replaced.is_empty() {
                let is_precaution = replaced.iter().any(Remedy::is_precaution);
                problem.remedies.push(Remedy::Offer {
                    plan: index,
                    is_precaution,
                });
            }
        }
    }

    /// Adds the remedies for what the best plan without other files, at `local`, leaves.
    fn add_last_resorts(&mut self, local: Option<usize>) {
        let failures = self.indexes_where(|_, it| it.cause.kind == CauseKind::Failure);
        let best = self.plans.first();
        if self.outcome.end.beside {
            self.give(failures.get(..1).unwrap_or(&[]), &Remedy::RemoveObstacle);
        } else if best.is_some_and(|plan| !plan.is_served()) {
            self.give(&failures, &Remedy::Unblock);
        }
        let loses = |it: &Problem| it.lost_as_advised() > Some(0);
        if local
            .and_then(|at| self.plans.get(at))
            .is_some_and(Plan::is_served)
        {
            self.give(&self.indexes_where(|_, it| loses(it)), &Remedy::ListLosses);
        }
        if local != Some(0) && !self.plans.is_empty() {
            let is_destroyed =
                |it: &Problem| it.is_log_fault() || it.cause.kind == CauseKind::Failure;
            let mut damaged = self.indexes_where(|_, it| is_destroyed(it));
            damaged.extend(damaged.is_empty().then_some(0));
            self.give(&damaged, &Remedy::Restore);
        }
    }

    fn indexes_where(&self, matches: impl Fn(usize, &Problem) -> bool) -> Vec<usize> {
        let problems = self.problems.iter().enumerate();
        Vec::from_iter(
            problems
                .filter(|(at, it)| matches(*at, it))
                .map(|(at, _)| at),
        )
    }

    fn give(&mut self, indexes: &[usize], remedy: &Remedy) {
        for index in indexes {
            if let Some(problem) = self.problems.get_mut(*index) {
                give(problem, remedy.clone());
            }
        }
    }
}

fn give(problem: &mut Problem, remedy: Remedy) {
    if !problem.remedies.contains(&remedy) {
        problem.remedies.push(remedy);
    }
}

/// Returns true if no edit of the store cures `finding`, even if the repaired store hides it.
fn outlasts_repairs(finding: &Finding) -> bool {
    ids::subject(&finding.id) == Some(ClaimSubject::BrokerLog)
        || finding.effect().is_some_and(|effect| {
            let is_input_note = effect.harm == Harm::Nothing && effect.cure != Cure::Repair;
            effect.when == When::Past || effect.cure == Cure::RestoreLog || is_input_note
        })
}

/// Returns true if `problem` ends the startup in the bytes of `fault`.
fn fails_at(problem: &Problem, fault: &Problem) -> bool {
    let places = problem.places.first().zip(fault.places.first());
    problem.cause.kind == CauseKind::Failure
        && places.is_some_and(|(at, bytes)| {
            let end = bytes.offset.saturating_add(bytes.length.max(1));
            at.file == bytes.file && (bytes.offset..end).contains(&at.offset)
        })
}

fn is_in(problem: &Problem, files: &BTreeSet<&StorePath>) -> bool {
    problem
        .places
        .iter()
        .any(|place| files.contains(&place.file))
}

/// Returns the problem of a store in which only the first edit of its repair shows what is wrong.
fn problem_that_plan_shows(outcome: &Outcome, plan: &Plan) -> Problem {
    let (kind, place) = match plan.steps().next() {
        Some(Edit::Write { path, offset, .. }) => (
            CauseKind::WrongBytes,
            Some(Location::before(path, *offset, 0)),
        ),
        step => match step.and_then(Edit::path) {
            Some(path) => (CauseKind::WrongFile, Some(Location::whole(path, 0))),
            None => (CauseKind::SideEffect, None),
        },
    };
    let facts = place.as_ref().map(|place| location_facts(outcome, place));
    Problem::new(
        Cause::new(kind, facts.unwrap_or_default()),
        Scope::Store,
        place,
    )
}
