//! Erases the consume queue entries that a startup leaves in the files, past the end of the log.
//!
//! The broker truncates a queue by moving its write position (`truncateDirtyLogicFiles`). The next
//! startup finds the queue's end in the file again, and keeps every old entry that points below the
//! end that the log has by then. Such an entry leads into the middle of a new message, and spoils
//! each pull that includes it.

use crate::contents::running::RunningBroker;
use crate::format::consume_queue::{UNIT_U64, Unit};
use crate::format::layout::{FileRole, Layout, QueueKey};
use crate::ids;
use crate::records::MIN_RECORD_SIZE;
use crate::startup::queues::consume_queues::QueueEntryReader;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Finding, Location, Scope, Severity};

/// A power failure can lose some pages of a queue and keep later ones. The search for entries ends
/// after this many bytes without one, because a browser would have to read all the file's zeros.
const MAX_GAP_BYTES: u64 = 64 << 10;
/// An entry that points further past the log's end is garbage, which the log will never reach.
const MAX_LOST_BYTES: i64 = 1 << 40;

/// The entries past the log's end, in all queues.
pub(crate) struct EntriesPastEnd {
    pub finding: Finding,
    pub repair: Repair,
}

/// The entries past the log's end in the last file of one queue.
struct QueueTail<'r> {
    queue: &'r QueueKey,
    path: StorePath,
    /// The position of the first such entry in the file.
    position: u64,
    entries: u64,
}

impl EntriesPastEnd {
    /// Returns `None` if the broker that has started on `store` leaves no such entry.
    pub fn find(store: &Store, running: &RunningBroker<'_>) -> Result<Option<Self>, ReadError> {
        let log_end = running.memory.log.max_offset();
        let mut tails = Vec::new();
        // RocksDB really deletes the entries that it truncates.
        let queues = running.memory.queues.iter();
        for queue in queues.filter(|queue| queue.next_in_rocksdb.is_none()) {
            let Some(file) = queue.files.files.last() else {
                continue;
            };
            let path = running.disk.path(file.file);
            let written = pos_of(file.wrote.into());
            let found = search(running.disk.reader(file.file), written, log_end);
            let found = found.map_err(|error| error.in_file(path.as_str()))?;
            tails.extend(found.map(|(position, entries)| QueueTail {
                queue: &queue.key,
                path,
                position,
                entries,
            }));
        }
        let Some(first) = tails.first() else {
            return Ok(None);
        };

        let entries = tails.iter().map(|tail| tail.entries);
        let entries = entries.fold(0, u64::saturating_add);
        let facts = facts! {
            entries = entries,
            queues = tails.len(),
            queue = Fact::queue(first.queue.label()),
        };
        let place = Some(Location::before(&first.path, first.position, UNIT_U64));
        let finding = Finding::new(ids::ENTRIES_PAST_END, Severity::Warning, place, facts);

        let mut edits = delete_dropped_files(store, running, log_end)?;
        edits.extend(tails.iter().flat_map(|tail| tail.erase(store)));
        Ok(Some(Self {
            // The first queue can differ from plan to plan.
            finding: finding.about(Scope::Store).affecting(entries),
            repair: Repair::new(ids::REPAIR_ENTRIES_ERASED, edits),
        }))
    }
}

impl QueueTail<'_> {
    /// The broker requires files of the full length, so this truncates the file and then extends it
    /// again with zeros.
    fn erase(&self, store: &Store) -> impl Iterator<Item = Edit> {
        let size = store.get(&self.path).map(|file| file.size());
        let lengths = size.into_iter().flat_map(|size| [self.position, size]);
        lengths.map(|length| Edit::Truncate {
            path: self.path.clone(),
            length,
        })
    }
}

/// Returns the position of the first entry from `from` that points past `log_end`, and the number
/// of such entries.
fn search(file: &dyn ReadAt, from: u64, log_end: i64) -> Result<Option<(u64, u64)>, ReadError> {
    let mut reader = QueueEntryReader::new(file);
    reader.at = from;
    let (mut first, mut last, mut count) = (None, from, 0u64);
    while reader.at.saturating_sub(last) < MAX_GAP_BYTES {
        let position = reader.at;
        let Some(entry) = reader.next()? else {
            break;
        };
        if is_past_end(entry, log_end) {
            first.get_or_insert(position);
            last = position;
            count = count.saturating_add(1);
        }
    }
    Ok(first.map(|first| (first, count)))
}

fn is_past_end(entry: Unit, log_end: i64) -> bool {
    entry != Unit::BLANK
        && i64::from(entry.size) >= MIN_RECORD_SIZE
        && (0..MAX_LOST_BYTES).contains(&entry.offset.saturating_sub(log_end))
}

/// Deletes the queue files that begin past `log_end`, as the startup would. Zeros are no way to
/// erase these, because the broker keeps the first entry of a file even if that is empty.
fn delete_dropped_files(
    store: &Store,
    running: &RunningBroker<'_>,
    log_end: i64,
) -> Result<Vec<Edit>, ReadError> {
    let mut edits = Vec::new();
    for (path, role) in Layout::of(store).files() {
        let is_dropped =
            matches!(role, FileRole::Queue { .. }) && running.disk.find(path).is_none();
        let Some(file) = store.get(path).filter(|_| is_dropped) else {
            continue;
        };
        let first = QueueEntryReader::new(&**file).next();
        let first = first.map_err(|error| error.in_file(path.as_str()))?;
        if first.is_some_and(|entry| is_past_end(entry, log_end)) {
            edits.push(Edit::delete(path.clone()));
        }
    }
    Ok(edits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_after_a_lost_page_count_and_garbage_does_not() {
        let entry = |offset| Unit {
            offset,
            size: 200,
            tags_code: 0,
        };
        let mut file = [entry(800), entry(i64::MAX / 2)]
            .map(Unit::to_bytes)
            .concat();
        file.resize(4100, 0);
        file.extend([entry(1000), entry(1200)].map(Unit::to_bytes).concat());
        assert_eq!(search(&file, 0, 1000).unwrap(), Some((4100, 2)));
        assert_eq!(search(&file, 0, 1400).unwrap(), None);
    }
}
