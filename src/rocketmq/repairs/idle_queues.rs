//! Narrows a repair that deletes `consumequeue/` to the queues that the log can rebuild, so that the others keep their offsets.

use crate::decode::java;
use crate::decode::num::pos_of;
use crate::recovery::edit::Edit;
use crate::recovery::result::plan::Repair;
use crate::rocketmq::analysis::idle_queues::find_idle_queues;
use crate::rocketmq::analysis::losses::records::{self, RecordDetail, ScanItem};
use crate::rocketmq::format::consume_queue::UNIT;
use crate::rocketmq::format::layout::{self, QueueKey};
use crate::rocketmq::options::Options;
use crate::store::{ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};

/// Replaces the deletion of `consumequeue/` in `repair` with deletions that leave out the idle queues. `store` must have all log files,
/// because a queue whose messages are in an omitted file would look idle.
pub(crate) fn keep_idle_queues(
    store: &Store,
    options: &Options,
    repair: &mut Repair,
) -> Result<(), ReadError> {
    let root = layout::consume_queue_dir();
    let deletes_all = Edit::delete(root.clone());
    let Some(at) = repair.edits.iter().position(|edit| *edit == deletes_all) else {
        return Ok(());
    };
    let kept = folders_to_keep(store, options)?;
    if kept.is_empty() {
        return Ok(());
    }
    let topics: BTreeSet<StorePath> = kept.iter().map(StorePath::parent).collect();
    let paths =
        children(store, &root)
            .into_iter()
            .flat_map(|topic| match topics.contains(&topic) {
                true => children(store, &topic),
                false => vec![topic],
            });
    let deletions = paths.filter(|path| !kept.contains(path)).map(Edit::delete);
    repair.edits.splice(at..=at, deletions);
    if repair.id == "queues-anew" {
        "queues-except-idle".clone_into(&mut repair.id);
    }
    Ok(())
}

/// Returns the folders of the queues that have no message in the log and that the broker can load.
fn folders_to_keep(store: &Store, options: &Options) -> Result<BTreeSet<StorePath>, ReadError> {
    let size = options.mapped_file_size_consume_queue;
    let is_loadable = |path: &StorePath| {
        let file = store.get(path);
        java::parse_long(path.name()).is_some()
            && file.is_some_and(|file| file.size() == pos_of(size.into()))
    };
    let can_stay =
        |queue: &QueueKey| size > UNIT && children(store, &queue.folder()).iter().all(is_loadable);
    let mut idle: BTreeMap<Vec<u8>, BTreeMap<i32, StorePath>> = BTreeMap::new();
    for queue in find_idle_queues(store, can_stay)?.into_keys() {
        let folder = queue.folder();
        let of_topic = idle.entry(queue.topic.into_bytes()).or_default();
        of_topic.insert(queue.id, folder);
    }
    // A queue that has lost its newest entries also looks idle, but the log has its messages.
    if !idle.is_empty() {
        records::scan_log(store, RecordDetail::Fields, &mut |item| {
            if let ScanItem::Record(record) = item
                && record.belongs_in_queue()
                && let Some(of_topic) = record.topic.and_then(|topic| idle.get_mut(topic))
            {
                of_topic.remove(&record.stored.queue_id);
            }
            Ok(())
        })?;
    }
    Ok(idle.into_values().flat_map(BTreeMap::into_values).collect())
}

fn children(store: &Store, folder: &StorePath) -> Vec<StorePath> {
    let entries = store.list(folder).into_iter().flatten();
    entries.map(|entry| folder.join(&entry.name)).collect()
}
