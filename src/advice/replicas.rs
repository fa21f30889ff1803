//! Decides the action for a group of nodes.

use crate::contents::replicas::{ComparedLog, ReplicaComparison, ReplicaFix};
use crate::model::result::advice::AdvisedAction;

/// Returns the action that the worst copy of any log calls for.
pub(crate) fn action_for_replicas(comparison: &ReplicaComparison) -> AdvisedAction {
    let copies = comparison.differing_logs().flat_map(|log| &log.nodes);
    match copies.map(|copy| copy.fix).max() {
        _ if comparison.metadata_forks_at.is_some() || are_unrelated(comparison) => {
            AdvisedAction::Unknown
        }
        Some(ReplicaFix::Repair) => AdvisedAction::Repair,
        Some(ReplicaFix::Replace) => AdvisedAction::Restore,
        _ if comparison.nodes.iter().any(|node| !node.starts) => AdvisedAction::Unknown,
        _ if comparison.has_unexplained_difference() => AdvisedAction::Unknown,
        _ if comparison.differing_logs().any(needs_appointed_leader) => AdvisedAction::Configure,
        _ => AdvisedAction::Start,
    }
}

/// Returns true if logs diverge, and nothing shows that the nodes are replicas of each other.
pub(crate) fn are_unrelated(comparison: &ReplicaComparison) -> bool {
    comparison.is_unconfirmed
        && comparison
            .differing_logs()
            .any(|log| log.diverges_at.is_some())
}

/// Returns true if the best leader of a log is not the master, and no election will change that.
pub(crate) fn needs_appointed_leader(log: &ComparedLog) -> bool {
    !log.elected
        && log
            .nodes
            .get(log.leader)
            .is_some_and(|leader| !leader.master)
}
