//! Decides in which forms the page can hand out a repair of the given files.

use crate::browse::inventory::Inventory;
use storescope_model::Outcome;
use storescope_model::ids::file_roles;
use storescope_model::result::basis::Basis;
use storescope_model::result::partial_log::partial_log_finding;
use storescope_model::result::plan::Plan;

/// Returns true if a plan may be wrong for the broker's store, because the input lacks queues,
/// committed offsets or log files that its startup reads.
pub fn lacks_files_for_script(outcome: &Outcome) -> bool {
    let has = |role| (outcome.files.iter()).any(|it| it.role == role && it.before.is_some());
    // A RocketMQ store with its lock file is the broker's whole directory.
    let is_whole = outcome.broker.has_partitions() || has(file_roles::LOCK);
    !is_whole && !has(file_roles::CONFIG)
        || outcome.queue_coverage().is_some()
        || partial_log_finding(outcome).is_some_and(|it| it.is_serious())
}

/// Returns true if nothing suggests that files were left out, so that a broker may be started on a
/// repaired copy of the input.
pub fn is_whole_store(outcome: &Outcome, plans: Option<&[Plan]>) -> bool {
    !Inventory::is_partial(outcome)
        && !lacks_files_for_script(outcome)
        && partial_log_finding(outcome).is_none()
        && !Basis::of(outcome, plans).files.is_decisive
}
