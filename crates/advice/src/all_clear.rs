//! The proof that a broker can be started without a loss and without a condition.

use super::grounds::Grounds;
use crate::concern::is_cause;
use storescope_model::effect::When;
use storescope_model::finding::{Finding, FindingRole};
use storescope_model::harm::Harm;
use storescope_model::ids;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::problem::{Problem, Remedy};

/// The headline "no message will be lost" needs this value, which only `Grounds::all_clear`
/// creates.
pub struct AllClear(());

/// Why a store that may be started gets no all-clear.
pub enum Objection {
    /// The startup does this harm, in this amount.
    Harm(Harm, u64),
    /// The startup truncates this many bytes of incomplete data.
    TornBytes(u64),
    /// Files are absent that could change the advice.
    AbsentFiles,
    /// The plan has a condition.
    Condition,
    Precaution,
    /// The only precaution keeps this many expired files.
    Expiry(u64),
    BrokenClaim(Box<Finding>),
    /// Nothing can be lost, but only because the directory has no log.
    NoLog,
    /// A feature is in use that is not simulated.
    Unsimulated,
    /// The problem with this index loses nothing, but needs attention.
    Problem(usize),
    /// Log files were not read, and may be damaged.
    Unread,
}

impl Grounds<'_> {
    /// Proves that starting the store as it is does no harm. The error is the most serious
    /// objection.
    pub(super) fn all_clear(&self) -> Result<AllClear, Objection> {
        let cost = self.cost_as_it_is();
        let mut harms = cost.harms.iter().filter(|(harm, _)| ends_all_clear(**harm));
        let mut causes = self.problems.iter().filter(|problem| is_cause(problem));
        let mut history = self.unrepaired.iter().flat_map(|plan| &plan.history);
        if let Some((harm, amount)) = harms.next() {
            Err(Objection::Harm(*harm, *amount))
        } else if self.basis.files.is_decisive {
            Err(Objection::AbsentFiles)
        } else if cost.torn_bytes > 0 {
            Err(Objection::TornBytes(cost.torn_bytes))
        } else if self.unrepaired.is_some_and(|plan| !plan.notes.is_empty()) {
            Err(Objection::Condition)
        } else if let Some(finding) = causes.find_map(contradiction) {
            Err(Objection::BrokenClaim(Box::new(finding.clone())))
        } else if let Some(index) = self.problems.iter().position(stays_unserved) {
            Err(Objection::Problem(index))
        } else if self.remedies().any(Remedy::is_precaution) {
            let mut precautions = self.remedies().filter(|remedy| remedy.is_precaution());
            Err(match cost.of(Harm::Retention) {
                files @ 1.. if precautions.all(Remedy::keeps_expired_data) => {
                    Objection::Expiry(files)
                }
                _ => Objection::Precaution,
            })
        } else if self.outcome.is_limited() {
            Err(Objection::Unsimulated)
        } else if let Some(index) = self.problems.iter().position(is_cause)
            && self.is_recorded
        {
            Err(Objection::Problem(index))
        } else if history.any(|finding| finding.is(FindingRole::NoLog)) {
            Err(Objection::NoLog)
        } else if self
            .unrepaired
            .is_some_and(|plan| plan.expect.unexamined_bytes > 0)
        {
            Err(Objection::Unread)
        } else {
            Ok(AllClear(()))
        }
    }
}

/// Returns the finding of `problem` that breaks a claim, unless a precaution answers it.
fn contradiction(problem: &Problem) -> Option<&Finding> {
    let mut findings = problem.findings.iter().filter(|_| problem.breaks_claim);
    findings.find(|it| ids::subject(&it.id).is_some() && AdvisedAction::for_finding(it).is_none())
}

/// Returns true if an earlier startup has stopped serving messages, which no precaution changes.
fn stays_unserved(problem: &Problem) -> bool {
    let findings = problem
        .findings
        .iter()
        .filter(|finding| finding.is_serious());
    let mut effects = findings.filter_map(Finding::effect);
    problem.remedies.iter().any(Remedy::is_precaution)
        && effects.any(|effect| (effect.when, effect.harm) == (When::Past, Harm::Unserved))
}

/// Returns true if the harm keeps a message from an application, or gives it a wrong one.
fn ends_all_clear(harm: Harm) -> bool {
    match harm {
        Harm::FailedStartup
        | Harm::Hang
        | Harm::Unserved
        | Harm::LostMessages
        | Harm::Altered
        | Harm::FailedWrites
        | Harm::AbortedDelivered
        | Harm::BlockedConsumers
        | Harm::StuckTransactions
        | Harm::Refetch
        | Harm::LostInternal => true,
        // The version premise states a loss under another version. A repair is advised wherever it
        // avoids one of the other harms, and a warning states the rest.
        Harm::LostRecords
        | Harm::IncompleteRepair
        | Harm::LostMetadata
        | Harm::ShiftedInternalOffsets
        | Harm::ChangedTransactions
        | Harm::Skipped
        | Harm::EarlyDelivery
        | Harm::ShiftedOffsets
        | Harm::LostByCrash
        | Harm::RefetchInternal
        | Harm::Redelivery
        | Harm::LostIndex
        | Harm::Retention
        | Harm::Nothing => false,
    }
}
