//! Joins the problems of several startups into those of the store, and gives each its remedies.

use super::earlier_truncation;
use super::faults::is_same_fault;
use super::findings::{expires_timers, identity, is_due_to_downtime};
use super::intended::is_intended;
use super::join::{attach, position_of};
use super::repaired::RepairedScopes;
use super::side_effects::add_side_effects;
use super::startup::remedy_for;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use storescope_bytes::store::StorePath;
use storescope_model::Scope;
use storescope_model::edit::Edit;
use storescope_model::effect::{ClaimSubject, Cure, When};
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::finding_scope::partition_of;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Cause, CauseKind, Cost, Origin, Problem, Remedy};
use storescope_model::{Facts, Finding, Location, Outcome, history, ids};

/// Returns the problems of the store, and takes those of the single startups out of `plans`.
/// `outcome` is the startup without repairs. `revealed` are the problems of the startups on the way
/// to the best plan, which a failed startup hides.
pub fn combine(outcome: &Outcome, plans: &mut [Plan], revealed: Vec<Problem>) -> Vec<Problem> {
    let mut lists = Vec::from_iter(plans.iter_mut().map(|plan| {
        let mut problems = plan.problems.take().unwrap_or_default();
        add_side_effects(&mut problems, plan);
        problems
    }));
    let unrepaired = plans.iter().position(Plan::is_unrepaired);
    let local = Plan::best_local_index(plans);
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
    if !outcome.broker.has_partitions() {
        earlier_truncation::unite(&mut list.problems);
    }
    list.problems
}

/// Adds a finding that no simulated startup has made, such as one about the other nodes.
pub fn add_finding(outcome: &Outcome, plans: &mut [Plan], finding: &Finding) {
    let local = Plan::best_local_index(plans);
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
    /// Adds the truncations by earlier startups, with one remedy for each log.
    fn add_past(&mut self, unrepaired: Option<usize>) {
        let outcome = self.outcome;
        let past = unrepaired.and_then(|at| self.plans.get(at));
        let past = past.into_iter().flat_map(|plan| &plan.history);
        let past = past.filter(|finding| finding.is_serious());
        for finding in past.clone() {
            let known = position_of(outcome, &self.problems, finding);
            let index = known.unwrap_or_else(|| attach(outcome, &mut self.problems, finding));
            if let Some(problem) = self.problems.get_mut(index)
                && finding.is(FindingRole::FollowsEarlierTruncation)
            {
                let finding = finding.clone();
                give(problem, Remedy::ByHand { finding });
            }
        }
        let mut by_log = BTreeMap::<_, Vec<_>>::new();
        for finding in outcome.findings.iter().chain(past) {
            if finding.is(FindingRole::EarlierTruncation) {
                by_log
                    .entry(partition_of(outcome, finding))
                    .or_default()
                    .push(finding);
            }
        }
        if by_log.is_empty() {
            return;
        }
        for problem in &mut self.problems {
            let is_other = |it: &Finding| it.is(FindingRole::EarlierTruncation);
            problem
                .remedies
                .retain(|remedy| !remedy.finding().is_some_and(is_other));
        }
        let traces = by_log.into_values().map(Vec::into_iter);
        for main in traces.filter_map(history::main_earlier_truncation_finding) {
            let remedy = match history::intact_truncated_message_count(main) {
                0 => Remedy::ByHand {
                    finding: main.clone(),
                },
                _ => Remedy::Export,
            };
            let index = position_of(outcome, &self.problems, main);
            if let Some(problem) = index.and_then(|at| self.problems.get_mut(at)) {
                give(problem, remedy);
            }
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
        let side_effects = self.add_remaining(remaining);

        let is_cured = |finding: &Finding| {
            !outlasts_repairs(finding) && !left.contains(&identity(outcome, finding))
        };
        let scopes = RepairedScopes::of(outcome, plan);
        let is_helped = |at: usize, problem: &Problem| {
            let is_gone = match problem.cause.kind {
                CauseKind::Finding => problem.findings.first().is_some_and(is_cured),
                CauseKind::Failure => true,
                // A filler removes the damage, although its message stays lost.
                _ => {
                    problem.advised.is_none()
                        || problem.is_log_fault() && scopes.contains_cause_of(problem)
                }
            };
            let is_lessened =
                problem.costs_less_as_advised() || problem.findings.iter().any(is_cured);
            problem.origin <= Origin::Suspected
                && !failures.contains(&at)
                && (is_gone || is_lessened && scopes.overlaps(problem))
        };
        let mut helped = self.indexes_where(is_helped);
        if helped.is_empty() {
            // Only the costs of the two startups show that the repair is better.
            helped.push(self.problems.len());
            let cause = Cause::new(CauseKind::SideEffect, Facts::new());
            self.problems.push(Problem::new(cause, Scope::Store, None));
        }
        let is_setting = |step: &Edit| matches!(step, Edit::Set { .. });
        if !plan.steps().all(is_setting) {
            self.give(&helped, &Remedy::Repair { plan: index });
        }
        if plan.steps().any(is_setting) {
            self.give(&helped, &Remedy::Settings { plan: index });
        }
        for effect in side_effects {
            self.add_side_effect(plan, &helped, effect);
        }
        self.add_files_like_rejected(plan);
        self.add_unexplained_redeliveries(plan);
    }

    /// Gives the redeliveries that `plan` leaves without a finding to a problem that has some as it
    /// is. The repair would otherwise seem to prevent them all.
    fn add_unexplained_redeliveries(&mut self, plan: &Plan) {
        let repeats = |cost: &Option<Cost>| cost.as_ref().map_or(0, |it| it.of(Harm::Redelivery));
        let explained = self.problems.iter().map(|it| repeats(&it.advised));
        let rest = explained.fold(plan.amount_of(Harm::Redelivery), u64::saturating_sub);
        let mut problems = self.problems.iter_mut();
        if let Some(problem) = problems.find(|it| rest > 0 && repeats(&it.as_it_is) > 0) {
            (problem.advised.get_or_insert_default()).add_harm(Harm::Redelivery, rest);
        }
    }

    /// Adds to each failure the other files that `plan` repairs like the rejected one. The broker
    /// names only the first.
    fn add_files_like_rejected(&mut self, plan: &Plan) {
        let places = self.problems.iter().flat_map(|problem| &problem.places);
        let mut named = BTreeSet::from_iter(places.map(|place| place.file.clone()));
        let failures = self.problems.iter_mut();
        for failure in failures.filter(|it| it.cause.kind == CauseKind::Failure) {
            let rejected = failure.places.first().map(|place| place.file.clone());
            let alike = plan.remedies.iter().find_map(|repair| {
                let edits = repair.edits.iter();
                let own = edits
                    .clone()
                    .find(|edit| edit.path() == rejected.as_ref())?;
                Some(edits.filter(move |edit| discriminant(*edit) == discriminant(own)))
            });
            let files = alike.into_iter().flatten().filter_map(Edit::path);
            let extension = |path: &StorePath| Some(path.name().rsplit_once('.')?.1.to_owned());
            let rejected_extension = rejected.as_ref().and_then(extension);
            let files = files.filter(|file| extension(file) == rejected_extension);
            let files = files.filter(|file| named.insert((*file).clone()));
            failure
                .places
                .extend(files.map(|file| Location::whole(file, 0)));
        }
    }

    /// Adds the costs and the remedies that are `remaining` after a repair. Returns those that the
    /// store did not have before, and that the repair therefore causes.
    fn add_remaining(&mut self, remaining: Vec<Problem>) -> Vec<Problem> {
        let mut side_effects = Vec::new();
        for mut problem in remaining {
            // A failed startup hides any problem, and a truncation hides later damage and timers.
            let was_hidden = !self.outcome.end.is_loaded()
                || problem.findings.first().is_some_and(expires_timers)
                || problem.is_log_fault()
                || problem.cause.kind == CauseKind::Failure;
            let is_price_of_hidden_crash = was_hidden && problem.origin == Origin::Crash;
            match self.find(&problem) {
                Some(index) => self.add_outcome_of_repair(index, problem),
                None if !is_price_of_hidden_crash
                    && problem.lost_as_it_is().unwrap_or(0) == 0
                    && problem.remedies.is_empty() =>
                {
                    side_effects.push(Problem {
                        findings: Vec::new(),
                        ..problem
                    });
                }
                None if was_hidden => {
                    self.problems.push(Problem {
                        as_it_is: None,
                        remedies: Vec::new(),
                        breaks_claim: false,
                        ..problem.clone()
                    });
                    self.add_outcome_of_repair(self.problems.len().saturating_sub(1), problem);
                }
                None => {
                    problem
                        .findings
                        .iter_mut()
                        .for_each(Finding::mark_as_after_repair);
                    side_effects.push(problem);
                }
            }
        }
        side_effects
    }

    /// Charges what `plan` causes to one of the problems that it helps with, preferably in the
    /// same log.
    fn add_side_effect(&mut self, plan: &Plan, helped: &[usize], mut effect: Problem) {
        let log = effect.log(self.outcome);
        let is_in_same_log = |index: &&usize| {
            self.problems
                .get(**index)
                .is_some_and(|problem| problem.log(self.outcome) == log)
        };
        let Some(&index) = helped.iter().find(is_in_same_log).or(helped.first()) else {
            return;
        };
        let is_intended = |finding: &Finding| is_intended(finding, plan.steps());
        effect.findings.retain(|finding| !is_intended(finding));
        effect
            .remedies
            .retain(|remedy| !remedy.finding().is_some_and(is_intended));
        if let Some(problem) = self.problems.get_mut(index) {
            problem.findings.append(&mut effect.findings);
        }
        self.add_outcome_of_repair(index, effect);
    }

    /// Gives the problem at `index` the cost and the remedies of what is `remaining` of it.
    fn add_outcome_of_repair(&mut self, index: usize, remaining: Problem) {
        let Some(problem) = self.problems.get_mut(index) else {
            return;
        };
        for mut remedy in remaining.remedies {
            // The repair can cause a finding, or change its count of messages.
            if let Remedy::ByHand { finding } = &mut remedy {
                let is_unchanged = |known: &Finding| {
                    known.id == finding.id
                        && !known.is_after_repair()
                        && (known.affected_messages() == finding.affected_messages()
                            || AdvisedAction::for_finding(known) == Some(AdvisedAction::Restore))
                };
                if !problem.findings.iter().any(is_unchanged) {
                    finding.mark_as_after_repair();
                }
            }
            give(problem, remedy);
        }
        let is_lower_bound = problem
            .as_it_is
            .as_ref()
            .is_some_and(|cost| cost.is_lower_bound);
        let advised = problem.advised.get_or_insert_default();
        advised.add(&remaining.as_it_is.unwrap_or_default());
        advised.is_lower_bound |= is_lower_bound;
    }

    /// Offers the plan at `index`, if it is one that only corrects offsets. It replaces the steps
    /// by hand that are not `remaining` after it.
    fn offer_plan(&mut self, index: usize, remaining: &[Problem]) {
        let Some(plan) = self.plans.get(index).filter(|plan| plan.is_optional) else {
            return;
        };
        let outcome = self.outcome;
        let scopes = RepairedScopes::of(outcome, plan);
        let is_cured = |finding: &Finding| {
            let file = finding.place.as_ref().map(|place| &place.file);
            file.is_some_and(|file| scopes.contains_file(file))
                && position_of(outcome, remaining, finding).is_none()
        };
        let mut helped = Vec::new();
        for (at, problem) in self.problems.iter_mut().enumerate() {
            let is_replaced = |remedy: &mut Remedy| remedy.finding().is_some_and(is_cured);
            let replaced = Vec::from_iter(problem.remedies.extract_if(.., is_replaced));
            if !replaced.is_empty() {
                let is_precaution = replaced.iter().any(Remedy::is_precaution);
                problem.remedies.push(Remedy::Offer {
                    plan: index,
                    is_precaution,
                });
                helped.push(at);
            }
        }
        if helped.is_empty() {
            return;
        }
        self.problems
            .iter_mut()
            .for_each(|problem| problem.advised = None);
        let costs = remaining.iter().map(|problem| Problem {
            remedies: Vec::new(),
            ..problem.clone()
        });
        for effect in self.add_remaining(costs.collect()) {
            self.add_side_effect(plan, &helped, effect);
        }
    }

    /// Adds the remedies for what the best plan without other files, at `local`, leaves.
    fn add_last_resorts(&mut self, local: Option<usize>) {
        let failures = self.indexes_where(|_, it| it.cause.kind == CauseKind::Failure);
        let best = self.plans.first();
        if self.outcome.end.beside {
            let is_repair = |remedy: &Remedy| matches!(remedy, Remedy::Repair { .. });
            let unrepaired = self.indexes_where(|at, it| {
                failures.first() == Some(&at) && !it.remedies.iter().any(is_repair)
            });
            self.give(&unrepaired, &Remedy::RemoveObstacle);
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
            let damaged = self.indexes_where(|_, it| {
                it.is_log_fault()
                    || it.cause.kind == CauseKind::Failure
                    || loses(it) && !is_due_to_downtime(it)
            });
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

pub(super) fn give(problem: &mut Problem, remedy: Remedy) {
    if !problem.remedies.contains(&remedy) {
        problem.remedies.push(remedy);
    }
}

/// Returns true if no edit of the store cures `finding`, even if the repaired store hides it.
fn outlasts_repairs(finding: &Finding) -> bool {
    // The trial of a repair does not see every trace of an earlier truncation.
    let replays = [
        FindingRole::FollowsEarlierTruncation,
        FindingRole::SetsOffsets,
    ];
    ids::subject(&finding.id) == Some(ClaimSubject::BrokerLog)
        || replays.into_iter().all(|role| finding.is(role))
        || finding.effect().is_some_and(|effect| {
            let is_input_note = effect.is_note() && effect.cure != Cure::Repair;
            effect.when == When::Past || effect.cure == Cure::RestoreLog || is_input_note
        })
}

/// Returns true if `problem` ends the startup in the bytes of `fault`.
fn fails_at(problem: &Problem, fault: &Problem) -> bool {
    let places = problem.places.first().zip(fault.places.first());
    problem.cause.kind == CauseKind::Failure
        && places.is_some_and(|(at, bytes)| {
            // What a segment lacks at its end has no length.
            let end = match fault.cause.kind.lacks_data() {
                true => u64::MAX,
                false => bytes.offset.saturating_add(bytes.length.max(1)),
            };
            at.file == bytes.file && (bytes.offset..end).contains(&at.offset)
        })
}
