//! Recreates the queues that have lost their files, and whose messages retention has all deleted.
//! They would otherwise restart at offset 0.

use super::create_padded_file;
use crate::format::consume_queue::{UNIT, UNIT_U64, Unit};
use crate::format::layout::{self, QueueKey};
use crate::ids;
use crate::offset_resets::find_queues_without_files;
use crate::options::Settings;
use crate::records::{self, RecordDetail, ScanItem};
use crate::release::Release;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::{java_rem, long_of, pos_of, usize_of};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::result::plan::Repair;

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

/// Returns those of `queues` that have no message in the log.
pub(super) fn queues_absent_from_log(
    store: &Store,
    queues: impl Iterator<Item = QueueKey>,
) -> Result<BTreeSet<QueueKey>, ReadError> {
    let mut idle: BTreeMap<Vec<u8>, BTreeMap<i32, QueueKey>> = BTreeMap::new();
    for queue in queues {
        let of_topic = idle.entry(queue.topic.clone().into_bytes()).or_default();
        of_topic.insert(queue.id, queue);
    }
    if !idle.is_empty() {
        let mut remove = |topic: &[u8], id| idle.get_mut(topic)?.remove(&id);
        records::scan_log(store, RecordDetail::Runs, &mut |item| {
            match item {
                ScanItem::Record(record) if record.belongs_in_queue() => {
                    remove(record.topic.unwrap_or_default(), record.stored.queue_id);
                }
                ScanItem::Run { run, skip } => {
                    *skip = true;
                    for queue in &run.totals.queues {
                        remove(&queue.topic, queue.id);
                    }
                }
                ScanItem::Record(_) | ScanItem::Corrupt(_) => {}
            }
            Ok(())
        })?;
    }
    Ok(idle.into_values().flat_map(BTreeMap::into_values).collect())
}
