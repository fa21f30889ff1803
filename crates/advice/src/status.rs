//! The exit status of each answer. It follows from the problem that is of most concern.

use super::grounds::Grounds;
use super::replicas::ClusterDiagnosis;
use crate::concern::{Concern, matters_to};
use storescope_model::Outcome;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::losses::LossCount;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::{LossTotals, Plan};
use storescope_model::result::problem::Problem;

/// What an answer means to a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    Ok,
    /// The broker starts, but the operator should read the result first.
    NeedsAttention,
    NoStartup,
    NoResult,
}

impl Status {
    /// Returns the exit status of a process.
    pub const fn code(self) -> u8 {
        match self {
            Self::Ok => 0,
            Self::NeedsAttention => 1,
            Self::NoStartup => 2,
            Self::NoResult => 3,
        }
    }

    fn attention_if(condition: bool) -> Self {
        if condition {
            Self::NeedsAttention
        } else {
            Self::Ok
        }
    }

    /// Returns the status of a list of losses, whose `count` is `None` if it is unknown.
    pub fn of_losses(outcome: &Outcome, count: Option<&LossCount>) -> Self {
        let mut plan = Plan::default();
        plan.expect.losses = count.copied();
        Grounds::new(outcome, Some(&[plan])).status_for(Concern::Losses)
    }

    /// Like [`Self::of_losses`], for a list that may lack some.
    pub fn of_totals(outcome: &Outcome, totals: &LossTotals) -> Self {
        Self::of_losses(outcome, totals.count.as_ref()).max(Self::attention_if(totals.unlisted > 0))
    }

    /// Returns the status of a search for damage.
    pub fn of_check(report: &CheckReport) -> Self {
        match report.unread {
            Some(_) => Self::NoResult,
            None => Self::attention_if(report.problem_count() > 0),
        }
    }

    /// Returns the status of a comparison of nodes.
    pub fn of_replicas(comparison: &ReplicaComparison) -> Self {
        Self::attention_if(ClusterDiagnosis::new(comparison).needs_attention())
    }
}

impl Grounds<'_> {
    pub(super) fn status_for(&self, concern: Concern) -> Status {
        let end = &self.outcome.end;
        let is_of_startup = concern == Concern::Startup;
        match end.kind {
            EndKind::Unreadable if is_of_startup => Status::NoResult,
            // The process is running, because it hangs only after `load()` has returned true.
            EndKind::Hangs if is_of_startup && end.after_load => Status::NeedsAttention,
            _ if end.runs_without_directory() => Status::NeedsAttention,
            _ if end.fails() => Status::NoStartup,
            _ => Status::attention_if(self.needs_attention(concern)),
        }
    }

    fn needs_attention(&self, concern: Concern) -> bool {
        let matters = |problem: &Problem| matters_to(problem).is_some_and(|it| it <= concern);
        let is_uncounted = self.unrepaired.is_none_or(|it| it.expect.losses.is_none());
        self.problems.iter().any(matters)
            || concern > Concern::Losses && !self.basis.depends_on().is_empty()
            || concern < Concern::Startup && is_uncounted
            || concern == Concern::Startup && !self.is_recorded && self.had_saved_cost()
    }

    /// Returns true if the release that saved the analysis counted a cost. Those releases counted
    /// the price of any crash too.
    fn had_saved_cost(&self) -> bool {
        let outcome = self.outcome;
        outcome.losses.is_some_and(|losses| losses.lost() > 0)
            || outcome.counts.index_entries_lost > 0
            || outcome.hazards().any(|hazard| !hazard.is_later())
    }
}
