//! Tells which repairs change only what the broker derives from its commit log.

use crate::ids;
use storescope_bytes::store::StorePath;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;

/// The derived files and folders. `abort` only chooses how they are rebuilt.
const DERIVED: [&str; 11] = [
    "abort",
    "batchconsumequeue",
    "checkpoint",
    "config/timercheck",
    "config/timermetrics",
    "config/timermetrics.bak",
    "consumequeue",
    "consumequeue_ext",
    "index",
    "timerlog",
    "timerwheel",
];

/// These change other files, and can lose nothing. DLedger's checkpoint only remembers which
/// entries were committed, and the group's next leader settles that again.
const HARMLESS: [&str; 3] = [
    ids::REPAIR_DELAY_OFFSETS_CORRECTED,
    ids::REPAIR_OFFSETS_LOWERED,
    ids::REPAIR_DLEDGER_CHECKPOINT_AWAY,
];

/// Returns the repairs of `plan` that need no operator, or `None` if it depends on any other.
///
/// A correction of `delayOffset.json` decides which messages count as delivered, and no other
/// repair needs it. It is left out, unless a lost tail explains why the log lacks those deliveries.
pub(crate) fn unattended_repairs(plan: &[Repair]) -> Option<Vec<Repair>> {
    let mut repairs = plan.to_vec();
    let has_lost_tail = plan.iter().any(|it| it.id == ids::REPAIR_ENTRIES_ERASED);
    repairs.retain(|repair| has_lost_tail || repair.id != ids::REPAIR_DELAY_OFFSETS_CORRECTED);
    let is_safe = |repair: &Repair| {
        HARMLESS.contains(&repair.id.as_str()) || repair.edits.iter().all(changes_derived_file)
    };
    (!repairs.is_empty() && repairs.iter().all(is_safe)).then_some(repairs)
}

fn changes_derived_file(edit: &Edit) -> bool {
    match edit {
        Edit::Set { .. } | Edit::Restore { .. } => false,
        Edit::Rename { path, to } => is_derived(path) && is_derived(to),
        _ => edit.path().is_some_and(is_derived),
    }
}

fn is_derived(path: &StorePath) -> bool {
    let mut derived = DERIVED.into_iter().map(StorePath::new);
    derived.any(|own| *path == own || path.below(&own).is_some())
}
