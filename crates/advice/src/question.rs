//! Finds the unsettled premises that would change the steps. The first is the question of the
//! answer.

use super::grounds::Grounds;
use crate::concern::is_cause;
use storescope_model::ids::node_roles;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::ROLE_OUTDATED;
use storescope_model::result::claim::{ClaimState, ClaimSubject};
use storescope_model::result::problem::{Problem, Remedy};

/// A premise of the steps that only the operator can settle.
pub struct Question {
    pub assumption: Assumption,
    /// The indexes of the problems whose steps depend on it.
    pub problems: Vec<usize>,
    /// What the other answer would restore, if the steps do without that.
    pub restores: Vec<Remedy>,
}

/// The answer that the steps assume. Other copies are asked about first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Assumption {
    /// This node has crashed, but its replicas have not.
    OtherNodesRun,
    /// This node will lead whatever its replicas have, and its host has kept every write.
    HostStayedUp,
    /// The files show replicas, and one of them still exists.
    HasReplica,
    /// The node has the role that the basis states.
    Role,
    /// The cluster's metadata survives, or else this node's topics could be rebuilt.
    NotOnlyNode,
    /// There is a copy to restore from, although the broker can serve without it.
    HasCopy,
    /// There is a copy to restore from, and the broker cannot serve without it.
    HasNeededCopy,
    NoCopy,
    /// The broker can stay stopped until the repair has brought the exported messages back.
    StaysStopped,
    /// The cluster's metadata survives, or else only the records can be saved.
    MetadataSurvives,
    /// The absent files are what the basis takes them for.
    Files,
    Version,
}

impl Grounds<'_> {
    pub(super) fn question(&self, assumption: Assumption) -> Question {
        Question {
            assumption,
            problems: self.indexes_where(is_cause),
            restores: Vec::new(),
        }
    }

    /// Adds the premises of the basis to the `questions` that the steps have raised, and sorts all.
    pub(super) fn add_premises(&self, questions: &mut Vec<Question>) {
        if self.action == AdvisedAction::Unknown {
            return;
        }
        let (role, basis) = (&self.basis.role, &self.basis);
        let is_asked = |assumption| questions.iter().any(|it| it.assumption == assumption);
        // A question about backups includes the replicas that no file shows.
        let is_about_copies = is_asked(Assumption::HasReplica)
            || !basis.has_replicas() && questions.iter().any(Question::is_about_backup);
        let compares = role.is_decisive && role.id != node_roles::REPLICATED;
        let of_crash = match role.id.as_str() {
            node_roles::COPIES
            | node_roles::SYNC_MASTER
            | node_roles::SYNC_MASTER_ALONE
            | node_roles::PARTLY_IN_SYNC => Assumption::HostStayedUp,
            _ => Assumption::OtherNodesRun,
        };
        let premises = [
            (
                of_crash,
                self.advised_plan().is_some() && self.needs_comparison() && !compares,
            ),
            (
                Assumption::Role,
                (role.is_decisive || self.replica_may_have_losses()) && !is_about_copies,
            ),
            (
                Assumption::Files,
                basis.files.is_decisive && !basis.lacks_input(),
            ),
            (Assumption::Version, basis.version.is_decisive),
        ];
        let unsettled = premises.into_iter().filter(|(_, is_open)| *is_open);
        questions.extend(unsettled.map(|(assumption, _)| self.question(assumption)));
        questions.sort_by_key(|question| question.assumption);
    }

    /// Returns true if the steps give up a part of a log that a replica may have, although no file
    /// shows one. The action is the same either way.
    fn replica_may_have_losses(&self) -> bool {
        let gives_up =
            |it: &Problem| it.is_log_fault() && it.remedies.contains(&Remedy::ListLosses);
        self.action == AdvisedAction::Start
            && self.basis.role.id == node_roles::UNKNOWN
            && self.problems.iter().any(gives_up)
    }

    /// Returns true if the node is known to have replicas, but the plans take it for the only copy
    /// because its files cannot show whether those have the data.
    pub(super) fn presumes_only_copy(&self) -> bool {
        let role = &self.basis.role;
        role.is_decisive
            && [node_roles::ELECTED, ROLE_OUTDATED].contains(&role.id.as_str())
            && self.action != AdvisedAction::Start
    }

    /// Returns true if replicas that were not given may have lost another tail than this node. Its
    /// own files need not show that.
    fn needs_comparison(&self) -> bool {
        let mut claims = self.unrepaired.iter().flat_map(|plan| &plan.claims);
        let is_compared = claims.any(|claim| {
            claim.subject == ClaimSubject::OtherNodes && claim.state != ClaimState::Unchecked
        });
        self.outcome.follows_crash() && self.basis.has_replicas() && !is_compared
    }
}

impl Question {
    fn is_about_backup(&self) -> bool {
        matches!(
            self.assumption,
            Assumption::HasCopy | Assumption::HasNeededCopy | Assumption::NoCopy
        )
    }
}
