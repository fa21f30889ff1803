//! Finds the consume queues whose messages retention has all deleted.
//!
//! Only the last file of such a queue records where it ends. If that file is deleted, the log
//! cannot rebuild it: the queue restarts at offset 0, and a consumer group skips new messages until
//! the queue reaches the group's committed offset.

use super::losses::{self, records};
use crate::decode::Cursor;
use crate::decode::num::long_of;
use crate::rocketmq::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::rocketmq::format::layout::QueueKey;
use crate::store::{ReadAt, ReadError, Store};
use std::collections::{BTreeMap, BTreeSet};

/// Returns the queues whose last entry points before the first log file, each with the queue offset
/// at which it ends. Only the queues that `is_wanted` accepts are read.
pub(crate) fn find_idle_queues(
    store: &Store,
    is_wanted: impl Fn(&QueueKey) -> bool,
) -> Result<BTreeMap<QueueKey, i64>, ReadError> {
    let mut idle = BTreeMap::new();
    let log = records::commit_log_files(store);
    let Some((log_start, _)) = log.first().filter(|(start, _)| *start > 0) else {
        return Ok(idle);
    };
    let mut examined = BTreeSet::new();
    for (path, queue, start) in losses::queue_files(store).into_iter().rev() {
        let is_open = is_wanted(&queue) && !examined.contains(&queue);
        if !is_open {
            continue;
        }
        let Some(file) = store.get(&path) else {
            continue;
        };
        let last = last_entry(&**file).map_err(|error| error.in_file(path.as_str()))?;
        let Some((entries, last)) = last else {
            continue;
        };
        if last.offset < *log_start {
            let first = start.checked_div(UNIT.into()).unwrap_or(0);
            idle.insert(queue.clone(), first.saturating_add(long_of(entries)));
        }
        examined.insert(queue);
    }
    Ok(idle)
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
