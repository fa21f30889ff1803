//! Keeps the offsets of the queues that the log cannot rebuild. A repair that deletes
//! `consumequeue/` leaves them out, and another repair recreates them if their files are already
//! gone.

use super::create_padded_file;
use crate::decode::java;
use crate::decode::num::{java_rem, long_of, pos_of, usize_of};
use crate::recovery::edit::Edit;
use crate::recovery::result::plan::Repair;
use crate::rocketmq::analysis::idle_queues::find_idle_queues;
use crate::rocketmq::analysis::losses::records::{self, RecordDetail, ScanItem};
use crate::rocketmq::format::consume_queue::{UNIT, UNIT_U64, Unit};
use crate::rocketmq::format::layout::{self, QueueKey};
use crate::rocketmq::ids;
use crate::rocketmq::offset_resets::find_queues_without_files;
use crate::rocketmq::options::Settings;
use crate::rocketmq::release::Release;
use crate::sort::CollectBTree;
use crate::store::{ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum total size of the recreated entries in a plan. It allows one full queue file of the
/// default size.
const MAX_RECREATED_BYTES: i64 = 8 << 20;

/// An entry that points before the first log file, as do those of messages that retention has
/// deleted. For the offset 0, `CommitLog#getMessage` would return the first bytes of the oldest
/// file.
const EXPIRED_ENTRY: Unit = Unit {
    offset: 1,
    size: 1,
    tags_code: 0,
};

/// Returns the repair that gives each idle queue without files a last file, which ends at the
/// queue's highest committed offset. It leaves out a queue whose entries would bring the total
/// above [`MAX_RECREATED_BYTES`].
pub(super) fn recreate_idle_queues(
    store: &Store,
    release: &Release,
    settings: &Settings,
) -> Result<Option<Repair>, ReadError> {
    let end_offsets = find_queues_without_files(store, release)?;
    let idle = queues_absent_from_log(store, end_offsets.keys().cloned())?;
    // The broker rounds the file size up to a multiple of the entry size.
    let configured_size = pos_of(settings.mapped_file_size_consume_queue.into());
    let entries_per_file = long_of(configured_size.div_ceil(UNIT_U64));
    if entries_per_file == 0 {
        return Ok(None);
    }
    let bytes_of = |entries: i64| entries.saturating_mul(UNIT.into());
    let file_size = pos_of(bytes_of(entries_per_file));
    let mut edits = Vec::new();
    let mut budget = MAX_RECREATED_BYTES;
    for (queue, end_offset) in end_offsets.iter().filter(|(queue, _)| idle.contains(queue)) {
        // The last file is the one with the queue's last entry.
        let last_index = java_rem(end_offset.saturating_sub(1), entries_per_file);
        let entry_count = last_index.saturating_add(1);
        let entry_bytes = bytes_of(entry_count);
        // A queue that is left out stays in the plan's note about queues that restart.
        if entry_bytes > budget {
            continue;
        }
        budget = budget.saturating_sub(entry_bytes);
        let file_start = bytes_of(end_offset.saturating_sub(entry_count));
        let path = queue.folder().join(&layout::file_name(file_start));
        let entries = EXPIRED_ENTRY
            .to_bytes()
            .repeat(usize_of(pos_of(entry_count)));
        edits.extend(create_padded_file(path, entries, file_size));
    }
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_IDLE_QUEUES_RECREATED, edits)))
}

/// Replaces the deletion of `consumequeue/` in `repair` with deletions that leave out the idle
/// queues. `store` must have all log files, because a queue whose messages are in an omitted file
/// would look idle.
pub(crate) fn keep_idle_queues(
    store: &Store,
    settings: &Settings,
    repair: &mut Repair,
) -> Result<(), ReadError> {
    let delete_root = Edit::delete(layout::consume_queue_dir());
    let Some(index) = repair.edits.iter().position(|edit| *edit == delete_root) else {
        return Ok(());
    };
    let idle_folders = folders_to_keep(store, settings)?;
    if idle_folders.is_empty() {
        return Ok(());
    }

    let deletions = queue_paths_except(store, &idle_folders)
        .into_iter()
        .map(Edit::delete);
    repair.edits.splice(index..=index, deletions);
    if repair.id == ids::REPAIR_REBUILD_QUEUES {
        ids::REPAIR_QUEUES_EXCEPT_IDLE.clone_into(&mut repair.id);
    }
    Ok(())
}

/// Returns the paths that cover everything in `consumequeue/` but the `kept` queue folders. A topic
/// with a kept queue is listed queue by queue, and any other topic by its own folder.
fn queue_paths_except(store: &Store, kept: &BTreeSet<StorePath>) -> Vec<StorePath> {
    let kept_topics: BTreeSet<_> = kept.iter().map(StorePath::parent).collect_btree();
    let mut paths = Vec::new();
    for topic_folder in children(store, &layout::consume_queue_dir()) {
        if kept_topics.contains(&topic_folder) {
            paths.extend(children(store, &topic_folder));
        } else {
            paths.push(topic_folder);
        }
    }
    paths.retain(|path| !kept.contains(path));
    paths
}

/// Returns the folders of the queues that have no message in the log and that the broker can load.
fn folders_to_keep(store: &Store, settings: &Settings) -> Result<BTreeSet<StorePath>, ReadError> {
    let size = settings.mapped_file_size_consume_queue;
    let is_loadable = |path: &StorePath| {
        let file = store.get(path);
        java::parse_long(path.name()).is_some()
            && file.is_some_and(|file| file.size() == pos_of(size.into()))
    };
    let can_stay =
        |queue: &QueueKey| size > UNIT && children(store, &queue.folder()).iter().all(is_loadable);
    // A queue that has lost its newest entries also looks idle, but the log has its messages.
    let idle = queues_absent_from_log(store, find_idle_queues(store, can_stay)?.into_keys())?;
    Ok(idle.iter().map(QueueKey::folder).collect_btree())
}

/// Returns those of `queues` that have no message in the log.
fn queues_absent_from_log(
    store: &Store,
    queues: impl Iterator<Item = QueueKey>,
) -> Result<BTreeSet<QueueKey>, ReadError> {
    let mut idle: BTreeMap<Vec<u8>, BTreeMap<i32, QueueKey>> = BTreeMap::new();
    for queue in queues {
        let of_topic = idle.entry(queue.topic.clone().into_bytes()).or_default();
        of_topic.insert(queue.id, queue);
    }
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
    Ok(idle
        .into_values()
        .flat_map(BTreeMap::into_values)
        .collect_btree())
}

fn children(store: &Store, folder: &StorePath) -> Vec<StorePath> {
    let entries = store.list(folder).into_iter().flatten();
    entries.map(|entry| folder.join(&entry.name)).collect()
}
