//! Repairs for a node of a DLedger group. They delete only files that startup recreates.
//!
//! Log entries are never edited, because they must be byte-identical on every node.

use crate::model::edit::Edit;
use crate::model::result::outcome::StartupEnd;
use crate::model::result::plan::Repair;
use crate::rocketmq::format::{dledger, layout};
use crate::rocketmq::ids;
use crate::rocketmq::rules;
use crate::store::{Store, StorePath};

/// Returns the repair for a startup that DLedger itself stops, if one is known.
pub fn required_repair(folder: &StorePath, end: &StartupEnd) -> Option<Repair> {
    let path = StorePath::new(end.facts.get("path")?.as_text()?);
    let rule = end.rule.as_deref()?;
    let index = folder.join(dledger::INDEX);
    if [rules::DLEDGER_NAME.id, rules::DLEDGER_CHECKPOINT.id].contains(&rule) {
        return Some(Repair::new(ids::REPAIR_FILE_AWAY, vec![Edit::delete(path)]));
    }
    let is_of_index = path == index || path.parent() == index;
    is_of_index.then(|| Repair::new(ids::REPAIR_REBUILD_DLEDGER_INDEX, vec![Edit::delete(index)]))
}

/// Returns the optional repairs: deleting the DLedger checkpoint, the `abort` file or the consume
/// queues. Without the checkpoint no entry is known to be committed, so 5.x dispatches the entire
/// log.
pub fn optional_repairs(store: &Store, folder: &StorePath) -> Vec<Repair> {
    let all = [
        (
            ids::REPAIR_DLEDGER_CHECKPOINT_AWAY,
            folder.join(dledger::CHECKPOINT),
        ),
        (ids::REPAIR_ABORT_AWAY, layout::abort_file()),
        (ids::REPAIR_REBUILD_QUEUES, layout::consume_queue_dir()),
    ];
    all.into_iter()
        .filter(|(_, path)| store.get(path).is_some() || store.is_dir(path))
        .map(|(id, path)| Repair::new(id, vec![Edit::delete(path)]))
        .collect()
}
