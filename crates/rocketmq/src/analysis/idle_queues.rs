//! Finds the consume queues whose messages retention has all deleted.
//!
//! Only the last file of such a queue records where it ends. If that file is deleted, the log
//! cannot rebuild it: the queue restarts at offset 0, and a consumer group skips new messages until
//! the queue reaches the group's committed offset.

use super::losses;
use crate::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::format::layout::QueueKey;
use crate::records;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_div, long_of};
use storescope_bytes::store::{ReadAt, ReadError, Store};

/// Returns the queues whose last entry points before the first log file, each with the queue offset
/// at which it ends. Only the queues that `is_wanted` accepts are read.
pub(crate) fn find_idle_queues(
    store: &Store,
    is_wanted: impl Fn(&QueueKey) -> bool,
) -> Result<BTreeMap<QueueKey, i64>, ReadError> {
    let mut end_offsets = BTreeMap::new();
    let log_start = records::log_start(store);
    if log_start <= 0 {
        // Retention has not deleted any log file yet.
        return Ok(end_offsets);
    }
    // The files are visited from the newest, so the first one with entries has its queue's end.
    let mut queues_with_known_end = BTreeSet::new();
    for (path, queue, file_start) in losses::queue_files(store).into_iter().rev() {
        if !is_wanted(&queue) || queues_with_known_end.contains(&queue) {
            continue;
        }
        let Some(file) = store.get(&path) else {
            continue;
        };
        let Some((entry_count, entry)) =
            last_entry(&**file).map_err(|error| error.in_file(path.as_str()))?
        else {
            continue;
        };
        if entry.offset < log_start {
            let first_queue_offset = java_div(file_start, UNIT.into());
            let end_offset = first_queue_offset.saturating_add(long_of(entry_count));
            end_offsets.insert(queue.clone(), end_offset);
        }
        queues_with_known_end.insert(queue);
    }
    Ok(end_offsets)
}

/// Returns the number of entries in a queue file and the last of them. A binary search avoids
/// reading the file's unused space.
fn last_entry(file: &dyn ReadAt) -> Result<Option<(u64, Unit)>, ReadError> {
    let (mut from, mut to) = (0u64, file.size() / UNIT_U64);
    let mut last = None;
    while from < to {
        let middle = from.midpoint(to);
        let mut bytes = [0; 20];
        file.read_exact_at(middle.saturating_mul(UNIT_U64), &mut bytes)?;
        match consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()) {
            Ok(entry) if entry.is_valid() => {
                from = middle.saturating_add(1);
                last = Some((from, entry));
            }
            _ => to = middle,
        }
    }
    Ok(last)
}
