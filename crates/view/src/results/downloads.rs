//! Decides in which forms the page can hand out a repair of the given files.

use crate::browse::inventory::Inventory;
use storescope_model::Outcome;
use storescope_model::broker::omissions::rests_on_older_files;
use storescope_model::ids::file_roles;
use storescope_model::result::basis::{Basis, InputExtent};
use storescope_model::result::partial_log::partial_log_finding;
use storescope_model::result::plan::Plan;

/// Returns true if `plan` may be wrong for the broker's store, because the input lacks queues,
/// committed offsets or log files on which it rests.
pub fn lacks_files_for_script(outcome: &Outcome, plans: Option<&[Plan]>, plan: &Plan) -> bool {
    let extent = Basis::of(outcome, plans).extent;
    outcome.queue_coverage().is_some()
        || partial_log_finding(outcome).is_some_and(|it| it.is_serious())
        || !extent.is_whole() && !has_file(outcome, file_roles::CONFIG)
        || extent == InputExtent::NewestFiles && rests_on_older_files(plan.steps(), outcome)
}

/// Returns true if nothing suggests that files were left out, so that a broker may be started on a
/// repaired copy of the input.
pub fn is_whole_store(outcome: &Outcome, plans: Option<&[Plan]>) -> bool {
    let basis = Basis::of(outcome, plans);
    basis.extent.is_whole()
        && !Inventory::is_partial(outcome)
        && partial_log_finding(outcome).is_none()
        && !basis.files.is_decisive
}

fn has_file(outcome: &Outcome, role: &str) -> bool {
    (outcome.files.iter()).any(|it| it.role == role && it.before.is_some())
}
