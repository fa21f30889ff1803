//! Decides in which forms the page can hand out a repair of the given files.

use crate::browse::inventory::Inventory;
use storescope_model::Outcome;
use storescope_model::broker::omissions::rests_on_older_files;
use storescope_model::ids::file_roles;
use storescope_model::result::basis::Basis;
use storescope_model::result::partial_log::partial_log_finding;
use storescope_model::result::plan::Plan;

/// Returns true if `plan` may be wrong for the broker's store, because the input lacks queues,
/// committed offsets or log files on which it rests.
pub fn lacks_files_for_script(outcome: &Outcome, plan: &Plan) -> bool {
    outcome.queue_coverage().is_some()
        || partial_log_finding(outcome).is_some_and(|it| it.is_serious())
        || is_selection(outcome) && !has_file(outcome, file_roles::CONFIG)
        || may_lack_older_files(outcome) && rests_on_older_files(plan.steps(), outcome)
}

/// Returns true if nothing suggests that files were left out, so that a broker may be started on a
/// repaired copy of the input.
pub fn is_whole_store(outcome: &Outcome, plans: Option<&[Plan]>) -> bool {
    !is_selection(outcome)
        && !Inventory::is_partial(outcome)
        && partial_log_finding(outcome).is_none()
        && !Basis::of(outcome, plans).files.is_decisive
}

/// Every RocketMQ broker creates the lock file, so an input without it is a selection of files.
fn is_selection(outcome: &Outcome) -> bool {
    !outcome.broker.has_partitions() && !has_file(outcome, file_roles::LOCK)
}

fn may_lack_older_files(outcome: &Outcome) -> bool {
    let mut logs = outcome.files.iter().filter(|it| it.is_log_file());
    let is_first = |name: &str| name.bytes().all(|digit| digit == b'0');
    is_selection(outcome) && !logs.any(|it| it.before.is_some() && is_first(it.path.name()))
}

fn has_file(outcome: &Outcome, role: &str) -> bool {
    (outcome.files.iter()).any(|it| it.role == role && it.before.is_some())
}
