//! Decides from a store's problems whether `storescope guard` lets its broker start.
//!
//! The advice holds a startup back for anything that can still be improved. A guard runs
//! unattended, so it holds back only a startup that destroys intact data, or puts messages out of
//! consumers' reach.

use super::out_of_reach::{OutOfReach, is_fork, loses_data, out_of_reach};
use std::collections::BTreeSet;
use storescope_bytes::decode::num::long_of;
use storescope_model::Scope;
use storescope_model::effect::{ClaimSubject, Cure, Grade, When};
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::destruction::{Destruction, Fingerprint, Fingerprints};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::plan::Plan;
use storescope_model::result::premises::shows_incomplete_input;
use storescope_model::result::problem::{CauseKind, Cost, Origin, Problem};
use storescope_model::{Finding, Outcome, ids};

/// The losses that the operator has accepted in advance.
#[derive(Clone, Debug, Default)]
pub struct AcceptedLosses {
    /// The number of user messages that any startup may destroy or put out of reach.
    pub max_messages: u64,
    /// Each [token](GuardVerdict::token) accepts one loss.
    pub tokens: Vec<String>,
}

/// What a guard does with a startup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuardDecision {
    /// The broker starts, and destroys nothing that an application needs.
    Harmless,
    /// The broker starts, and destroys data whose loss the operator has accepted.
    Accepted,
    Hold,
}

impl GuardDecision {
    /// Decides on a startup that causes `destruction`. [`GuardVerdict::decide`] also considers the
    /// other nodes.
    pub fn of(destruction: &Destruction, accepted: &AcceptedLosses) -> Self {
        let verdict = GuardVerdict {
            destruction: destruction.clone(),
            ..GuardVerdict::default()
        };
        verdict.decide(accepted)
    }
}

/// Where the intact copy of what a startup loses may be.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum OtherCopy {
    /// There is no other node, or no log needs one.
    #[default]
    None,
    /// The files do not show whether other nodes exist.
    Possible,
    Exists,
}

/// What a master's log has lost before this startup. Its slave keeps those messages and stops
/// dispatching, because the master stores new ones at their offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LostOnMaster {
    /// The user messages that are known to be lost. There may be more.
    pub messages: u64,
    /// False if the node may be without a slave.
    pub has_slave: bool,
}

/// What the problems of a store mean for a startup without an operator.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct GuardVerdict {
    pub destruction: Destruction,
    pub lost_on_master: Option<LostOnMaster>,
    /// The logs that another node must lead. This one must fetch their end again, or would not
    /// serve all their messages. The commit log has an empty name.
    pub awaited_logs: BTreeSet<String>,
    pub other_copy: OtherCopy,
    /// The reasons why the startup may destroy data that was not counted.
    pub doubts: Vec<Finding>,
    /// The plan to start the store as it is, which has the problems.
    pub plan: Plan,
    /// True if internal records share a log with user messages, and are truncated with them.
    has_one_log: bool,
    fingerprints: Fingerprints,
    /// The [`Self::token_without_leader`], if any log is awaited.
    leaderless_token: Option<String>,
    unreadable: Option<LossPart>,
    /// Identifies the messages that expire or are unreadable only if this node leads.
    loss_as_leader: Option<String>,
}

/// One kind of loss for which a startup is held.
#[derive(Clone)]
struct LossPart {
    /// It is `None` if no number of user messages describes the loss.
    messages: Option<u64>,
    /// It is `None` if the loss follows from the destruction, whose token then accepts it.
    token: Option<String>,
}

impl GuardVerdict {
    /// Judges the problems of `plan`. `fingerprints` identify the data that they lose.
    pub fn new(outcome: &Outcome, plan: Plan, mut fingerprints: Fingerprints) -> Self {
        // A broker that exits runs neither retention nor the transaction check.
        if outcome.end.fails() {
            (fingerprints.expired, fingerprints.expired_as_leader) = Default::default();
        }
        let problems = plan.problems.as_deref().unwrap_or_default();
        let total: Cost = problems.iter().flat_map(|it| &it.as_it_is).sum();
        let destruction = Destruction {
            token: Some(fingerprints.destroyed.token()),
            ..total.destroyed
        };
        let has_one_log = !outcome.broker.has_partitions();
        let of_master = Vec::from_iter(problems.iter().filter(|problem| {
            has_one_log
                && other_copy(problem) != OtherCopy::None
                && proves_loss(outcome, problem, &destruction)
        }));
        let lost_on_master = of_master.first().map(|first| LostOnMaster {
            messages: of_master.iter().filter_map(|it| it.lost_as_it_is()).sum(),
            has_slave: first.role == Some(ReplicationRole::Source),
        });
        if lost_on_master.is_some_and(|lost| lost.has_slave) {
            identify(&mut fingerprints.destroyed, outcome, &of_master);
        }
        let destroying = problems.iter().filter(|problem| {
            let cost = problem.as_it_is.as_ref();
            problem.is_log_fault() && cost.is_some_and(|it| !it.destroyed.is_empty())
        });
        let logs = awaiting(problems).filter_map(|problem| problem.log(outcome));
        let expiring = fingerprints.expired_as_leader.logs.iter().cloned();
        let findings = problems.iter().flat_map(|problem| &problem.findings);
        let lost_by_master = of_master
            .iter()
            .filter(|_| lost_on_master.is_some_and(|it| it.has_slave));
        let losing = problems.iter().filter(|problem| loses_data(problem));
        let losing = Vec::from_iter(losing.chain(lost_by_master.copied()));
        let (as_leader, unreachable): (Vec<_>, Vec<_>) = out_of_reach(outcome, problems)
            .into_iter()
            .partition(OutOfReach::harms_only_leader);
        // The operator who accepts a destruction has accepted its consequences on any node.
        let as_leader = as_leader.iter().filter(|_| losing.is_empty());
        let as_leader = Vec::from_iter(as_leader.map(|part| part.problem));
        let mut if_leading = fingerprints.expired_as_leader.fingerprint.clone();
        identify(&mut if_leading, outcome, &as_leader);
        let unserved = as_leader.iter().filter_map(|problem| problem.log(outcome));
        let awaited_logs = logs
            .chain(unserved)
            .map(|log| log.to_string())
            .chain(expiring)
            .collect();
        let has_fork = problems.iter().any(is_fork);
        let other_copy = (destroying.chain(of_master).map(other_copy))
            .chain(has_fork.then_some(OtherCopy::Exists))
            .max();
        let mut verdict = Self {
            destruction,
            lost_on_master,
            awaited_logs,
            loss_as_leader: (!as_leader.is_empty() || fingerprints.expired_as_leader.messages > 0)
                .then(|| if_leading.token()),
            unreadable: unreadable_part(outcome, unreachable, &losing, &fingerprints.unreadable),
            other_copy: other_copy.unwrap_or_default(),
            doubts: findings.filter(|it| raises_doubt(it)).cloned().collect(),
            has_one_log,
            fingerprints,
            leaderless_token: None,
            plan,
        };
        if !verdict.awaited_logs.is_empty() {
            verdict.leaderless_token = Some(verdict.token_without_leader(outcome));
        }
        verdict
    }

    /// Decides on the startup, provided that another node leads the [`Self::awaited_logs`].
    pub fn decide(&self, accepted: &AcceptedLosses) -> GuardDecision {
        let (destruction, further) = (self.destruction_part(), self.further_parts());
        if destruction.is_none() && further.is_empty() {
            return GuardDecision::Harmless;
        }
        let is_given = |token: &String| accepted.tokens.contains(token);
        let is_destruction_named = self.is_destruction_named(accepted);
        let unnamed = further
            .iter()
            .filter(|part| !part.token.as_ref().map_or(is_destruction_named, is_given));
        let mut unnamed = unnamed.chain(destruction.iter().filter(|_| !is_destruction_named));
        let messages = unnamed.try_fold(0u64, |sum, part| Some(sum.saturating_add(part.messages?)));
        if is_given(&self.token()) || messages.is_some_and(|sum| sum <= accepted.max_messages) {
            GuardDecision::Accepted
        } else {
            GuardDecision::Hold
        }
    }

    /// Returns what the startup destroys or hides, together with what a master has lost.
    fn destruction_part(&self) -> Option<LossPart> {
        let destroyed = &self.destruction;
        let messages = match self.lost_on_master.filter(|lost| lost.has_slave) {
            Some(lost) if destroyed.is_empty() => lost.messages,
            _ => destroyed.user_messages,
        };
        let has_only_messages = destroyed.committed_offsets == 0
            && destroyed.metadata_records == 0
            && (self.has_one_log || destroyed.internal_records.is_empty());
        (!self.keeps_data()).then(|| LossPart {
            messages: has_only_messages
                .then(|| messages.saturating_add(destroyed.hidden_messages).max(1)),
            token: Some(self.destruction_token()),
        })
    }

    fn further_parts(&self) -> Vec<LossPart> {
        let expiry = &self.fingerprints.expired;
        let expired = (expiry.messages > 0).then(|| LossPart {
            messages: Some(expiry.messages),
            token: Some(expiry.fingerprint.token()),
        });
        expired.into_iter().chain(self.unreadable.clone()).collect()
    }

    fn destruction_token(&self) -> String {
        if self.only_hides() {
            return self.fingerprints.hidden.token();
        }
        self.fingerprints.destroyed.token()
    }

    /// An earlier release printed the token of the destruction alone, and held a node that only
    /// hides messages for the lack of a leader.
    fn is_destruction_named(&self, accepted: &AcceptedLosses) -> bool {
        let mut leaderless = self.leaderless_token.iter().filter(|_| self.only_hides());
        let destroyed = &self.destruction;
        !destroyed.is_empty() && accepted.tokens.contains(&destroyed.token())
            || leaderless.any(|token| accepted.tokens.contains(token))
            || accepted.tokens.contains(&self.destruction_token())
    }

    /// Returns a short name for exactly the loss for which the startup is held.
    pub fn token(&self) -> String {
        let parts = (self.destruction_part().into_iter()).chain(self.further_parts());
        let tokens = Vec::from_iter(parts.filter_map(|part| part.token));
        match tokens.as_slice() {
            [] => self.destruction_token(),
            [only] => only.clone(),
            _ => {
                let mut fingerprint = Fingerprint::default();
                tokens.iter().for_each(|token| fingerprint.add(token, &[]));
                fingerprint.token()
            }
        }
    }

    /// Returns true if the startup hides messages, and destroys none.
    pub fn only_hides(&self) -> bool {
        self.destruction.hidden_messages > 0
            && self.destruction.is_empty()
            && !self.lost_on_master.is_some_and(|lost| lost.has_slave)
    }

    /// Returns true if the startup destroys or hides nothing, and a master has lost nothing.
    /// Messages may still expire or be unreadable.
    pub fn keeps_data(&self) -> bool {
        self.destruction.is_empty()
            && self.destruction.hidden_messages == 0
            && !self.lost_on_master.is_some_and(|lost| lost.has_slave)
    }

    /// Returns the number of unread messages that are lost because of the outage, whichever nodes
    /// lead.
    pub fn expired_messages(&self) -> u64 {
        self.fingerprints.expired.messages
    }

    /// Returns the number of further such messages if this node leads the [`Self::awaited_logs`].
    pub fn expired_messages_as_leader(&self) -> u64 {
        self.fingerprints.expired_as_leader.messages
    }

    /// Returns the number of intact or new messages that will be unreadable, if any will. It is 0
    /// if they cannot be counted.
    pub fn unreadable_messages(&self) -> Option<u64> {
        let part = self.unreadable.as_ref()?;
        Some(part.messages.unwrap_or(0))
    }

    /// Returns true if another node may have data that this node's logs lack.
    pub fn lacks_log_data(&self) -> bool {
        let problems = self.plan.problems.as_deref().unwrap_or_default();
        self.lost_on_master.is_some() || awaiting(problems).next().is_some()
    }

    /// Takes into account that the logs equal those of the other nodes. That stops no expiry.
    pub fn assume_equal_logs(&mut self) {
        self.lost_on_master = None;
        (self.awaited_logs).clone_from(&self.fingerprints.expired_as_leader.logs);
    }

    /// Returns true if a problem may call for a step before the startup. Only the
    /// [`Diagnosis`](super::Diagnosis) can tell, and it costs too much to make it every time.
    pub fn needs_diagnosis(&self) -> bool {
        self.plan.problems.iter().flatten().any(may_need_step)
    }

    /// Returns true if a reader will stop, or if a client will find no route to stored messages.
    pub fn stops_reader(&self) -> bool {
        let problems = self.plan.problems.iter().flatten();
        let remedies = problems.flat_map(|problem| &problem.remedies);
        let mut effects = remedies.filter_map(|remedy| remedy.finding()?.effect());
        self.plan.stops_reader()
            || effects.any(|effect| {
                (effect.when, effect.grade) == (When::AsMaster, Grade::Measured)
                    && matches!(effect.harm, Harm::Unserved | Harm::BlockedConsumers)
            })
    }

    /// Yields those of the [`Self::doubts`] that leave the startup unchecked.
    pub fn unfinished_checks(&self) -> impl Iterator<Item = &Finding> {
        (self.doubts.iter()).filter(|finding| finding.is(FindingRole::GaveUp))
    }

    /// Yields the findings that the broker will hang or cannot write. No accepted loss covers them.
    pub fn outages(&self) -> impl Iterator<Item = &Finding> {
        let findings = self
            .plan
            .problems
            .iter()
            .flatten()
            .flat_map(Problem::findings);
        findings.filter(|finding| finding.predicts_hang() || finding.is(FindingRole::FullDisk))
    }

    /// Returns a short name for starting on exactly these [`Self::awaited_logs`] without a leader.
    pub fn token_without_leader(&self, outcome: &Outcome) -> String {
        let problems = self.plan.problems.as_deref().unwrap_or_default();
        let mut fingerprint = Fingerprint::default();
        fingerprint.add("without a leader", &[]);
        identify(
            &mut fingerprint,
            outcome,
            &Vec::from_iter(awaiting(problems)),
        );
        if let Some(loss) = &self.loss_as_leader {
            fingerprint.add(loss, &[]);
        }
        fingerprint.token()
    }
}

/// Returns the loss of the problems that make messages unreadable. `listed` identifies the messages
/// among the losses. It equals the fingerprint that they had while they were hidden, so that the
/// token of an accepted gap stays valid after that startup.
fn unreadable_part(
    outcome: &Outcome,
    mut all: Vec<OutOfReach<'_>>,
    losing: &[&Problem],
    listed: &Fingerprint,
) -> Option<LossPart> {
    // One of the `losing` problems explains the harm in its own log, and any that has no count.
    let is_consequence = |part: &&OutOfReach<'_>| {
        let log = part.problem.log(outcome);
        loses_data(part.problem)
            || losing
                .iter()
                .any(|other| !part.is_listed || log.is_some() && other.log(outcome) == log)
    };
    // No count of destroyed messages covers a fork, which keeps every later one from the slave.
    all.retain(|part| part.is_listed || is_fork(part.problem) || !is_consequence(&part));
    let separate = Vec::from_iter(all.iter().filter(|part| !is_consequence(part)));
    // New messages move the end of a log, so that only identifies a loss without listed messages.
    let unlisted = separate.iter().filter(|part| !part.is_listed);
    let mut fingerprint = listed.clone();
    identify(
        &mut fingerprint,
        outcome,
        &Vec::from_iter(unlisted.map(|part| part.problem)),
    );
    let add = |sum: u64, part: &OutOfReach<'_>| Some(sum.saturating_add(part.messages?));
    (!all.is_empty()).then(|| LossPart {
        messages: all.iter().try_fold(0, add),
        token: (!separate.is_empty()).then(|| fingerprint.token()),
    })
}

/// A torn last write and the price of any crash need no step.
fn may_need_step(problem: &Problem) -> bool {
    let is_harmful = |finding: &Finding| {
        let action = AdvisedAction::for_finding(finding).unwrap_or(AdvisedAction::Start);
        finding.is_serious()
            && (action != AdvisedAction::Start || finding.harm().is_some_and(Harm::ranks_plans))
    };
    let mut harms = problem.as_it_is.iter().flat_map(|cost| cost.harms.keys());
    problem.origin <= Origin::Suspected
        && (problem.cause.kind == CauseKind::Failure
            || harms.any(|harm| harm.ranks_plans() || *harm == Harm::LostInternal)
            || problem.findings.iter().any(is_harmful))
}

fn other_copy(problem: &Problem) -> OtherCopy {
    match problem.role {
        Some(ReplicationRole::Source | ReplicationRole::Elected) => OtherCopy::Exists,
        Some(ReplicationRole::Unknown) => OtherCopy::Possible,
        Some(ReplicationRole::OnlyCopy | ReplicationRole::Follower) | None => OtherCopy::None,
    }
}

/// Returns true if the log lacks messages that were stored completely. A torn write never was,
/// unless a queue entry or a committed offset points past it.
fn proves_loss(outcome: &Outcome, problem: &Problem, destruction: &Destruction) -> bool {
    let truncates_entries = outcome.counts.queue_entries_cut > 0 && destruction.remains == 0;
    let kind = problem.cause.kind;
    let is_missing_file = |finding: &Finding| finding.is(FindingRole::MissingLogFile);
    let is_consumed = |finding: &Finding| {
        ids::subject(&finding.id) == Some(ClaimSubject::CommittedOffsets)
            && finding.is(FindingRole::FollowsLoss)
            && !finding.history
    };
    kind.truncates() && truncates_entries
        || problem.is_log_fault() && problem.findings.iter().any(is_consumed)
        || kind.lacks_data() && destruction.remains == 0
        || (problem.findings.iter()).any(|it| shows_short_log(it) || is_missing_file(it))
}

/// Returns true if the problem is that entries of a log are damaged or missing.
pub fn concerns_log_entries(problem: &Problem) -> bool {
    problem.is_log_fault() || problem.findings.iter().any(shows_short_log)
}

/// Returns true if a file shows that a log was longer than it is.
fn shows_short_log(finding: &Finding) -> bool {
    let is_about_end = matches!(
        ids::subject(&finding.id),
        Some(ClaimSubject::LogEnds | ClaimSubject::Partitions)
    );
    let is_certain = finding
        .effect()
        .is_some_and(|it| it.grade == Grade::Measured);
    (is_about_end || finding.is(FindingRole::LacksData)) && is_certain && !finding.history
}

/// Yields the problems that leave a follower's log shorter than its leader's may be.
fn awaiting(problems: &[Problem]) -> impl Iterator<Item = &Problem> {
    problems.iter().filter(|problem| {
        let kind = problem.cause.kind;
        let cost = problem.as_it_is.as_ref();
        let is_refetched = |harm| cost.is_some_and(|cost| cost.of(harm) > 0);
        problem.role == Some(ReplicationRole::Follower)
            && (kind.truncates()
                || kind == CauseKind::QueuesAhead
                || is_refetched(Harm::Refetch)
                || is_refetched(Harm::RefetchInternal)
                || problem.findings.iter().any(shows_short_log))
    })
}

/// Returns true if a check for destroyed data could not be made, or if a full disk makes the broker
/// delete files whatever their age.
fn raises_doubt(finding: &Finding) -> bool {
    let forces_deletion = finding.effect().is_some_and(|effect| {
        (effect.when, effect.harm, effect.cure)
            == (When::Running, Harm::LostMessages, Cure::FreeSpace)
    });
    shows_incomplete_input(finding) || finding.is(FindingRole::GaveUp) || forces_deletion
}

/// Adds where `problems` are and where their logs end, which no startup time changes.
fn identify(fingerprint: &mut Fingerprint, outcome: &Outcome, problems: &[&Problem]) {
    for problem in problems {
        if let Scope::LogRange { log, from, to } = &problem.scope {
            fingerprint.add(log.as_str(), &[*from, *to]);
        }
        for place in &problem.places {
            fingerprint.add(place.file.as_str(), &[long_of(place.offset)]);
        }
        let end = problem.log(outcome).and_then(|log| outcome.log_end(&log));
        fingerprint.add(problem.id(), end.as_slice());
    }
}
