//! Limits the deletion of `consumequeue/` to what the broker rebuilds from the commit log.

use super::idle_queues::queues_absent_from_log;
use crate::analysis::idle_queues::find_idle_queues;
use crate::format::auxiliary::AuxiliaryStore;
use crate::format::consume_queue::UNIT;
use crate::format::layout::{self, FileRole, Layout, QueueKey};
use crate::ids;
use crate::open::multi_dispatch;
use crate::options::Settings;
use std::collections::BTreeSet;
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;

/// Replaces the deletion of `consumequeue/` in `repair` with deletions that leave out whatever the
/// log cannot rebuild. `store` must have all log files, because a queue whose messages are in an
/// omitted file would seem to have none.
pub(crate) fn keep_irreplaceable_queues(
    store: &Store,
    settings: &Settings,
    repair: &mut Repair,
) -> Result<(), ReadError> {
    let root = layout::consume_queue_dir();
    let delete_root = Edit::delete(root.clone());
    let Some(index) = repair.edits.iter().position(|edit| *edit == delete_root) else {
        return Ok(());
    };
    let kept = irreplaceable_paths(store, settings)?;
    if kept.is_empty() {
        return Ok(());
    }

    let deletions = paths_except(store, &root, &kept);
    let deletions = deletions.into_iter().map(Edit::delete);
    repair.edits.splice(index..=index, deletions);
    if repair.id == ids::REPAIR_REBUILD_QUEUES {
        ids::REPAIR_QUEUES_EXCEPT_IDLE.clone_into(&mut repair.id);
    }
    Ok(())
}

/// Returns true if the queues are only in RocksDB, and `repair` deletes that database.
pub(super) fn deletes_rocksdb_queues(store: &Store, repair: &Repair) -> bool {
    let root = layout::consume_queue_dir();
    let current = root.join("CURRENT");
    let deletes_it =
        |edit: &Edit| matches!(edit, Edit::Delete { path } if *path == root || *path == current);
    store.get(&current).is_some()
        && repair.edits.iter().any(deletes_it)
        && layout::queues_are_in_rocksdb(&Layout::of(store))
}

/// Returns what must stay in `consumequeue/`:
///
/// - files that the broker did not write;
/// - queues whose messages retention has all deleted, which would restart at offset 0;
/// - with multi-dispatch, every queue that has no message of its own topic, and queues in RocksDB.
fn irreplaceable_paths(
    store: &Store,
    settings: &Settings,
) -> Result<BTreeSet<StorePath>, ReadError> {
    let root = layout::consume_queue_dir();
    let has_multi_dispatch = multi_dispatch::find_evidence(store)?.is_some();
    let can_stay = |queue: &QueueKey| is_loadable(store, queue, settings);
    let mut queues: BTreeSet<QueueKey> = find_idle_queues(store, can_stay)?.into_keys().collect();
    let mut kept = BTreeSet::new();
    for (path, role) in Layout::of(store).files() {
        match role {
            _ if path.below(&root).is_none() => {}
            FileRole::Queue { queue, .. } if has_multi_dispatch => {
                queues.insert(queue.clone());
            }
            FileRole::Beside(AuxiliaryStore::RocksDbQueues) if has_multi_dispatch => {
                kept.insert(path.clone());
            }
            FileRole::Other => {
                kept.insert(path.clone());
            }
            _ => {}
        }
    }
    // A queue that has lost its newest entries also looks idle, but the log has its messages.
    let absent = queues_absent_from_log(store, queues.into_iter())?;
    kept.extend(absent.iter().map(QueueKey::folder));
    Ok(kept)
}

/// Returns true if every file of the queue has a name and a size that the broker accepts.
fn is_loadable(store: &Store, queue: &QueueKey, settings: &Settings) -> bool {
    let size = settings.mapped_file_size_consume_queue;
    let is_valid = |path: &StorePath| {
        let file = store.get(path);
        java::parse_long(path.name()).is_some()
            && file.is_some_and(|file| file.size() == pos_of(size.into()))
    };
    size > UNIT && children(store, &queue.folder()).iter().all(is_valid)
}

/// Returns the fewest paths that cover everything in `folder` but the `kept` files and folders.
fn paths_except(store: &Store, folder: &StorePath, kept: &BTreeSet<StorePath>) -> Vec<StorePath> {
    let mut holders = BTreeSet::new();
    for path in kept {
        let mut parent = path.parent();
        while parent != *folder && holders.insert(parent.clone()) {
            parent = parent.parent();
        }
    }
    let opened = holders.iter().chain([folder]);
    let mut paths: Vec<_> = opened.flat_map(|open| children(store, open)).collect();
    paths.retain(|path| !kept.contains(path) && !holders.contains(path));
    paths.sort();
    paths
}

fn children(store: &Store, folder: &StorePath) -> Vec<StorePath> {
    let entries = store.list(folder).into_iter().flatten();
    entries.map(|entry| folder.join(&entry.name)).collect()
}
