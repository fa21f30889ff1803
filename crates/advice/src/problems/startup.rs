//! Lists the problems of one simulated startup, and divides its costs among them.

use super::faults::{location_facts, log_faults, offset_for_text, place_of_loss};
use super::findings::{identity, origin_of, scope_of_file};
use super::join::{attach, hides_history_of, leaves_messages_unserved, position_of};
use super::tally::{LossTally, Share};
use std::collections::BTreeSet;
use storescope_model::Scope;
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::ids::{self, RuleRole, file_roles};
use storescope_model::replay::rule::StepKind;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::claim::{Claim, ClaimState};
use storescope_model::result::destruction::Deletion;
use storescope_model::result::finding_scope::{partition_of, stated_scopes};
use storescope_model::result::losses::LossFate;
use storescope_model::result::outcome::{EndKind, Fate};
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Cause, CauseKind, Origin, Problem, Remedy};
use storescope_model::{Fact, Finding, Location, Outcome, Severity, Step};

/// The problems of one startup. Their cost `as_it_is` is that of this startup.
pub struct StartupProblems<'s> {
    outcome: &'s Outcome,
    problems: Vec<Problem>,
}

impl<'s> StartupProblems<'s> {
    /// Lists the problems of the startup under `plan`. `open` are the findings that still do their
    /// harm, because no other node and no backup file resolves them. `deletions` are the destroyed
    /// records that `tally` lacks.
    pub fn list(
        outcome: &'s Outcome,
        plan: &Plan,
        claims: &[Claim],
        mut tally: LossTally,
        open: &[Finding],
        deletions: &[Deletion],
    ) -> Vec<Problem> {
        let mut problems = Vec::from_iter(failure(outcome));
        problems.extend(log_faults(outcome, &mut tally));
        problems.extend(queues_ahead(outcome).filter(|_| problems.is_empty()));
        let mut list = Self { outcome, problems };
        list.add_findings(plan, claims, open);
        // A cause names its first unserved log, which should be one that applications know.
        let mut unserved = Vec::from_iter(tally.unserved);
        unserved.sort_by_key(|(_, share)| !share.first.is_user_message());
        for ((fate, name), share) in unserved {
            list.add_unserved(fate, name, &share);
        }
        deletions.iter().for_each(|it| list.add_deletion(it));
        for problem in &mut list.problems {
            let log = problem.log(outcome);
            problem.role = log.and_then(|log| tally.rules.roles.get(&log).copied());
        }
        list.problems
    }

    fn add_deletion(&mut self, deletion: &Deletion) {
        let (outcome, cause) = (self.outcome, &deletion.cause);
        let index = position_of(outcome, &self.problems, cause)
            .unwrap_or_else(|| attach(outcome, &mut self.problems, cause));
        if let Some(problem) = self.problems.get_mut(index) {
            let cost = problem.as_it_is.get_or_insert_default();
            cost.destroyed.add(&deletion.destroyed);
        }
    }

    fn add_findings(&mut self, plan: &Plan, claims: &[Claim], open: &[Finding]) {
        let outcome = self.outcome;
        let is_cause = |note: &&Finding| {
            plan.is_unrepaired()
                && (note.has_cure(Cure::Repair) || note.is(FindingRole::OutdatedRepair))
        };
        let open: Vec<&Finding> = open.iter().filter(|it| it.is_serious()).collect();
        let known = BTreeSet::from_iter(open.iter().map(|it| identity(outcome, it)));
        let others = outcome
            .findings
            .iter()
            .chain(plan.notes.iter().filter(is_cause));
        let others = others
            .filter(|it| it.severity < Severity::Info && !known.contains(&identity(outcome, it)));
        let mut all = Vec::from_iter(open.into_iter().map(|finding| (finding, true)));
        all.extend(others.map(|finding| (finding, finding.blocks_startup())));
        // A finding can only follow from one that is already there.
        all.sort_by_key(|(finding, _)| {
            finding.is(FindingRole::UnknownToMetadata)
                || finding.is(FindingRole::FollowsLoss)
                || origin_of(finding) == Origin::Crash
        });
        for (finding, is_open) in all {
            let index = attach(outcome, &mut self.problems, finding);
            let subject = ids::subject(&finding.id);
            let breaks_claim = (claims.iter())
                .any(|claim| Some(claim.subject) == subject && claim.state == ClaimState::Broken);
            if let Some(problem) = self.problems.get_mut(index).filter(|_| is_open) {
                problem.breaks_claim |= breaks_claim;
                // The gap that a missing segment leaves has a remedy of its own.
                let names_gap = outcome.broker.has_partitions()
                    && finding.is(FindingRole::MissingLogFile)
                    && problem.cause.kind == CauseKind::MissingFile;
                let remedy = remedy_for(outcome, finding, breaks_claim);
                problem.remedies.extend(remedy.filter(|_| !names_gap));
            }
        }
    }

    /// Adds intact messages that are not served to the first problem that keeps them from
    /// consumers. `name` is that of their queue or partition.
    fn add_unserved(&mut self, fate: LossFate, name: String, share: &Share) {
        let place = place_of_loss(self.outcome, &share.first);
        let first_unserved = place.as_ref().map(|place| {
            facts! { log = &place.file, offset = offset_for_text(self.outcome, place) }
        });
        let restart = self.take_restart_of(&name);
        let index = self
            .cause_of_unserved(fate, &name, share, restart.is_some())
            .unwrap_or_else(|| {
                let mut facts = facts! { queue = Fact::queue(&name) };
                facts.extend(
                    place
                        .iter()
                        .flat_map(|place| location_facts(self.outcome, place)),
                );
                let (kind, scope) = match fate {
                    LossFate::Undelivered => (CauseKind::Undelivered, Scope::Store),
                    _ => (CauseKind::Unreachable, Scope::Queue { name }),
                };
                self.problems
                    .push(Problem::new(Cause::new(kind, facts), scope, place));
                self.problems.len().saturating_sub(1)
            });
        let Some(problem) = self.problems.get_mut(index) else {
            return;
        };
        problem.as_it_is.get_or_insert_default().add(&share.cost);
        if let Some(mut restart) = restart {
            problem.remedies.append(&mut restart.remedies);
            problem.absorb(restart);
        }
        if problem.cause.first_unserved.is_empty() {
            problem.cause.first_unserved = first_unserved.unwrap_or_default();
        }
    }

    /// Removes the problem that says only that a queue restarts at offset 0. If the queue also has
    /// unserved messages, both follow from its lost files.
    fn take_restart_of(&mut self, queue: &str) -> Option<Problem> {
        let is_restart = |problem: &Problem| {
            let first = problem.findings.first();
            problem.cause.kind == CauseKind::Finding && first.is_some_and(|it| restarts(it, queue))
        };
        let index = self.problems.iter().position(is_restart)?;
        Some(self.problems.remove(index))
    }

    /// A queue that `lacks_files` needs no cause that another queue has.
    fn cause_of_unserved(
        &self,
        fate: LossFate,
        name: &str,
        share: &Share,
        lacks_files: bool,
    ) -> Option<usize> {
        let problems = || self.problems.iter().enumerate();
        if fate == LossFate::Undelivered {
            let skips = |it: &Problem| it.finding_with_role(FindingRole::SkipsTimers).is_some();
            let skips_queue = |finding: &Finding| {
                finding.harm() == Some(Harm::Unserved)
                    && finding.scopes.contains(&Scope::queue(name))
            };
            let position =
                |matches: &dyn Fn(&Problem) -> bool| self.problems.iter().position(matches);
            return position(&|it| {
                it.findings
                    .iter()
                    .any(|it| skips_queue(it) && !leaves_messages_unserved(it))
            })
            .or_else(|| position(&|it| skips(it) || it.cause.kind == CauseKind::Undelivered));
        }
        let by_finding = |applies: &dyn Fn(&Finding) -> bool| {
            let findings = problems()
                .flat_map(|(index, problem)| problem.findings.iter().map(move |it| (index, it)));
            let causes = findings.filter(|(_, it)| leaves_messages_unserved(it) && applies(it));
            causes
                .min_by_key(|(_, it)| it.rank())
                .map(|(index, _)| index)
        };
        let names_queue = |finding: &Finding| {
            stated_scopes(finding).contains(&Scope::queue(name))
                || partition_of(self.outcome, finding).is_some_and(|log| log.as_str() == name)
        };
        // A consumer cannot read past a damaged batch of its partition.
        let damage_up_to = |last: i64| {
            let faults = problems().filter_map(|(index, problem)| match &problem.scope {
                Scope::LogRange { log, from, .. } if *log == share.first.log() && *from <= last => {
                    Some((from.abs_diff(share.offsets.start), index))
                }
                _ => None,
            });
            let nearest = faults
                .filter(|_| self.outcome.broker.has_partitions())
                .min();
            nearest.map(|(_, index)| index)
        };
        let queue = Scope::queue(name);
        by_finding(&names_queue)
            .or_else(|| problems().position(|(_, problem)| hides_history_of(problem, &queue)))
            .or_else(|| damage_up_to(share.offsets.start))
            .or_else(|| by_finding(&|it| it.is(FindingRole::UnknownToMetadata)))
            .or_else(|| damage_up_to(i64::MAX))
            .or_else(|| {
                problems().position(|(_, it)| it.findings.iter().any(|it| restarts(it, name)))
            })
            .or_else(|| by_finding(&|_| !lacks_files))
    }
}

fn restarts(finding: &Finding, queue: &str) -> bool {
    finding.is(FindingRole::RestartsQueues) && finding.scopes.contains(&Scope::queue(queue))
}

/// Returns what the operator must do by hand about a finding that remains.
pub(super) fn remedy_for(
    outcome: &Outcome,
    finding: &Finding,
    breaks_claim: bool,
) -> Option<Remedy> {
    let finding = finding.clone();
    let is_exit = outcome.end.rule.as_deref() == Some(&finding.id);
    let asks_for_step = AdvisedAction::for_finding(&finding).is_some()
        || breaks_claim
        || finding.blocks_startup()
        || finding.is(FindingRole::EarlierTruncation);
    if is_exit || origin_of(&finding) == Origin::History {
        None
    } else if finding.effect().is_some_and(|it| it.precedes_startup()) {
        Some(Remedy::First { finding })
    } else {
        asks_for_step.then_some(Remedy::ByHand { finding })
    }
}

/// Returns the problem that keeps the broker from becoming ready.
fn failure(outcome: &Outcome) -> Option<Problem> {
    let end = &outcome.end;
    let rule = end.rule.as_ref().filter(|_| end.kind != EndKind::Started)?;
    let mut steps = outcome.trace.steps.iter();
    // Kafka can fail in an intact partition, because a damaged file took its directory offline.
    let earlier = (RuleRole::of(rule) == RuleRole::FailsAfterEarlierError)
        .then(|| steps.clone().find(|step| step.kind == StepKind::Refuse))
        .flatten();
    // Several partitions can fail alike, and the startup reports only one of them.
    let is_reported =
        |step: &&Step| step.rule == *rule && step.facts.get("path") == end.facts.get("path");
    let reported = steps.clone().rfind(is_reported);
    let step = (earlier.or(reported)).or_else(|| steps.rfind(|step| step.rule == *rule));
    let (rule, facts) = earlier.map_or((rule, &end.facts), |step| (&step.rule, &step.facts));
    let mut cause = Cause::new(CauseKind::Failure, facts.clone());
    cause.rule = Some(rule.to_string());
    if let Some(later) = end.facts.get("path").filter(|_| earlier.is_some()) {
        cause.facts.insert("later".into(), later.clone());
    }
    for (name, fact) in step.iter().flat_map(|step| step.facts.iter()) {
        cause.facts.try_insert(name.clone(), fact.clone());
    }
    let place = step.and_then(|step| step.place.clone());
    let scope = place
        .as_ref()
        .map_or(Scope::Store, |place| scope_of_file(outcome, &place.file));
    Some(Problem::new(cause, scope, place))
}

/// Returns the problem that recovery truncates queues because they point past the end of the log.
/// From RocketMQ 5.2, DLedger also truncates entries of messages that the log has.
fn queues_ahead(outcome: &Outcome) -> Option<Problem> {
    let n = Some(outcome.counts.queue_entries_cut).filter(|n| *n > 0)?;
    if outcome.has_queues_within_log() {
        return None;
    }
    let mut files = outcome.files.iter();
    let file = files.find(|it| it.role == file_roles::CONSUME_QUEUE && it.fate == Fate::Cut);
    let place = file.map(|file| Location::whole(&file.path, 0));
    let cause = Cause::new(CauseKind::QueuesAhead, facts! { n = n });
    Some(Problem::new(cause, Scope::Store, place))
}
