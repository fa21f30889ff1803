//! Finds consume queue entries that an earlier truncation left behind, and that now point into new
//! messages.
//!
//! Such entries remain because the broker does not erase the entries that it truncates, or does not
//! truncate every queue.

use super::MIN_RESTART_MS;
use super::survivors::{EarlierLogTruncation, for_each_intact_record};
use crate::analysis::losses::queue_files;
use crate::format::consume_queue::{self, UNIT_U64, Unit};
use crate::format::layout::QueueKey;
use crate::ids;
use crate::records::{self, Record};
use crate::startup::queues::unit_summary::SummarizedQueueFile;
use std::collections::{BTreeMap, VecDeque};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_div, long_of, u64_of, usize_of};
use storescope_bytes::store::{ReadError, ReadWindow, ResultsByFiles, Store, StorePath};
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Scope, Severity};

/// Limits the queue entries that are examined, because a badly damaged queue can have any number of
/// entries out of order.
const MAX_SUSPECTS: usize = 1000;
/// The number of wrong entries that show a truncation. A single one is more likely to be corrupt.
const MIN_STALE_ENTRIES: usize = 2;

/// A consume queue entry with its location.
#[derive(Clone)]
struct QueueEntry<'s> {
    queue: &'s QueueKey,
    queue_offset: i64,
    log_offset: i64,
    path: &'s StorePath,
    position: u64,
}

/// The path of a consume queue file, its queue, and the byte offset in the queue where it starts.
type QueueFile = (StorePath, QueueKey, i64);

/// Reports the queue entries that survived an earlier log truncation and now point into new
/// messages.
pub(super) fn stale_entries_after_truncation(
    store: &Store,
    truncation: &EarlierLogTruncation,
) -> Result<Option<Finding>, ReadError> {
    let files = queue_files(store);
    let mut first = None;
    let mut count = 0u64;
    for file in &files {
        for_each_entry(store, file, 0, &mut |entry| {
            if (truncation.offset..truncation.new_end).contains(&entry.log_offset)
                && !truncation.is_written_after_restart(
                    &entry.queue.topic,
                    entry.queue.id,
                    entry.queue_offset,
                )
            {
                count = count.saturating_add(1);
                first.get_or_insert(entry);
            }
        })?;
    }
    Ok(first.map(|first| stale_entries_finding(&first, count)))
}

/// Infers an earlier log truncation from leftover queue entries, for a log in which new messages
/// have overwritten all truncated records.
pub(super) fn infer_truncation(store: &Store) -> Result<Vec<Finding>, ReadError> {
    let known = store.memo.get::<ResultsByFiles<(), Inferred>>();
    let files = store.files().map(|(_, file)| file);
    let search = || search_queues(store).map(Inferred);
    Ok(known
        .get_or_compute(&StorePath::new(""), (), files, search)?
        .0
        .clone())
}

struct Inferred(Vec<Finding>);

fn search_queues(store: &Store) -> Result<Vec<Finding>, ReadError> {
    let files = queue_files(store);
    let mut suspects = find_suspect_entries(store, &files)?;
    suspects.sort_by_key(|entry| entry.log_offset);
    suspects.dedup_by_key(|entry| entry.log_offset);
    if suspects.len() < MIN_STALE_ENTRIES {
        return Ok(Vec::new());
    }
    let first_offset = suspects.first().map_or(0, |entry| entry.log_offset);
    let scan_start = records::commit_log_files(store)
        .into_iter()
        .rfind(|(start, _)| *start <= first_offset)
        .map_or(0, |(start, _)| start);
    let mut scan = StaleEntryScan {
        suspects: suspects.into(),
        stale: Vec::new(),
        previous_ms: None,
        restart: None,
    };
    for_each_intact_record(store, scan_start, &mut |record, time_ms, _| {
        scan.add_record(record, time_ms)
    })?;
    Ok(scan.into_findings())
}

/// The first message after a presumed restart.
struct Restart {
    pause_ms: i64,
    log_offset: i64,
    time_ms: i64,
    location: Location,
}

/// The state of a log scan that confirms suspect queue entries, and looks for the restart.
struct StaleEntryScan<'s> {
    /// The suspects that the scan has not reached, by ascending log offset.
    suspects: VecDeque<QueueEntry<'s>>,
    /// The suspects that point into an intact record.
    stale: Vec<QueueEntry<'s>>,
    previous_ms: Option<i64>,
    restart: Option<Restart>,
}

impl StaleEntryScan<'_> {
    /// Reports the truncation and its stale entries, if the scan found enough evidence of both.
    fn into_findings(self) -> Vec<Finding> {
        if self.stale.len() < MIN_STALE_ENTRIES {
            return Vec::new();
        }
        let (Some(first_stale), Some(restart)) = (self.stale.first(), self.restart) else {
            return Vec::new();
        };
        let mut facts = facts! { offset = restart.log_offset, restarted = restart.time_ms };
        facts.extend(facts! { since = restart.time_ms.saturating_sub(restart.pause_ms) });
        let location = Some(restart.location);
        vec![
            Finding::new(
                ids::TRUNCATED_OVERWRITTEN,
                Severity::Warning,
                location,
                facts,
            ),
            stale_entries_finding(first_stale, u64_of(self.stale.len())),
        ]
    }

    /// Examines the next intact record, which was stored at `time_ms`.
    fn add_record(&mut self, record: &Record<'_>, time_ms: i64) {
        self.update_restart(record, time_ms);
        self.confirm_suspects_in(record);
    }

    /// Takes the longest pause between two messages before the first stale entry as the restart.
    fn update_restart(&mut self, record: &Record<'_>, time_ms: i64) {
        let pause_ms = time_ms.saturating_sub(self.previous_ms.unwrap_or(time_ms));
        self.previous_ms = Some(time_ms);

        let longest_ms = self
            .restart
            .as_ref()
            .map_or(MIN_RESTART_MS, |restart| restart.pause_ms);
        if self.stale.is_empty() && pause_ms >= longest_ms {
            self.restart = Some(Restart {
                pause_ms,
                log_offset: record.offset,
                time_ms,
                location: record.place.clone(),
            });
        }
    }

    /// Marks the suspects that point into `record` as stale. One that points between intact
    /// records is discarded, because damage can explain it.
    fn confirm_suspects_in(&mut self, record: &Record<'_>) {
        while let Some(suspect) = self
            .suspects
            .pop_front_if(|suspect| suspect.log_offset < record.end())
        {
            if suspect.log_offset >= record.offset {
                self.stale.push(suspect);
            }
        }
    }
}

/// Returns queue entries that do not point to their own message. To save reads, it tests only the
/// last file of each queue: its entries that are out of order, and the first two of the wrong
/// entries at its end. It returns at most [`MAX_SUSPECTS`] entries, and may repeat one.
fn find_suspect_entries<'s>(
    store: &Store,
    files: &'s [QueueFile],
) -> Result<Vec<QueueEntry<'s>>, ReadError> {
    // A later file of a queue replaces the earlier ones in this map.
    let last_files: BTreeMap<&QueueKey, &QueueFile> = files
        .iter()
        .map(|file @ (_, queue, _)| (queue, file))
        .collect();
    let log_files = records::commit_log_files(store);
    let mut suspects = Vec::new();
    // All queues share this buffer, because a new one for each queue causes many page faults.
    let mut entries = Vec::new();
    for file in last_files.into_values() {
        if is_in_order_and_ends_right(store, &log_files, file)? {
            continue;
        }
        entries.clear();
        for_each_entry(store, file, 0, &mut |entry| entries.push(entry))?;
        let out_of_order = out_of_order_entries(&entries).take(MAX_SUSPECTS);
        let tail_start = first_trailing_wrong_entry(store, &log_files, &entries)?;
        let tail = entries.iter().skip(tail_start).take(MIN_STALE_ENTRIES);
        for entry in out_of_order.chain(tail) {
            if suspects.len() < MAX_SUSPECTS && points_to_wrong_message(store, &log_files, entry)? {
                suspects.push(entry.clone());
            }
        }
    }
    Ok(suspects)
}

/// Returns true if the summaries of a queue file and its last entry show that it has no suspect.
fn is_in_order_and_ends_right(
    store: &Store,
    log_files: &[(i64, StorePath)],
    file @ (path, queue, start): &QueueFile,
) -> Result<bool, ReadError> {
    let Some(data) = store.get(path) else {
        return Ok(true);
    };
    let summary = SummarizedQueueFile::new(queue, *start, &**data).prefix_before(i64::MAX);
    let mut rest = Vec::new();
    if let Some(last_position) = summary.bytes().checked_sub(UNIT_U64)
        && summary.is_ascending
    {
        for_each_entry(store, file, last_position, &mut |entry| rest.push(entry))?;
    }
    match rest.as_slice() {
        [last] => Ok(!points_to_wrong_message(store, log_files, last)?),
        _ => Ok(false),
    }
}

/// Yields each pair of neighbours whose log offsets do not ascend, preceded by the entry before the
/// pair if there is one. Any of these can be the wrong one.
fn out_of_order_entries<'e, 's>(
    entries: &'e [QueueEntry<'s>],
) -> impl Iterator<Item = &'e QueueEntry<'s>> {
    let first_pair = entries.get(..2);
    first_pair
        .into_iter()
        .chain(entries.windows(3))
        .filter(|run| matches!(run, [.., entry, next] if entry.log_offset >= next.log_offset))
        .flatten()
}

/// Returns the index of the first of the trailing entries that point to a wrong message, or
/// `entries.len()` if the last entry is right.
fn first_trailing_wrong_entry(
    store: &Store,
    log_files: &[(i64, StorePath)],
    entries: &[QueueEntry<'_>],
) -> Result<usize, ReadError> {
    let (mut low, mut high) = (0, entries.len());
    let mut probe = high.saturating_sub(1);
    while low < high
        && let Some(entry) = entries.get(probe)
    {
        if points_to_wrong_message(store, log_files, entry)? {
            high = probe
        } else {
            low = probe.saturating_add(1)
        }
        probe = low.midpoint(high);
    }
    Ok(low)
}

/// Returns true if an entry points into a log file, but not to a message of its queue.
fn points_to_wrong_message(
    store: &Store,
    log_files: &[(i64, StorePath)],
    entry: &QueueEntry<'_>,
) -> Result<bool, ReadError> {
    let file = log_files
        .iter()
        .rfind(|(start, _)| *start <= entry.log_offset);
    let Some(((start, path), data)) = file.and_then(|file| Some((file, store.get(&file.1)?)))
    else {
        return Ok(false);
    };
    if entry.log_offset.saturating_sub(*start) >= long_of(data.size()) {
        return Ok(false);
    }
    let mut window = ReadWindow::growing(&**data);
    let record = records::read_record_at(&mut window, path, *start, entry.log_offset)
        .map_err(|error| error.in_file(path.as_str()))?;
    // The queue offset is not compared, because rebuilding a queue can shift it.
    Ok(record.is_none_or(|record| {
        !record.is_in_topic(&entry.queue.topic) || record.stored.queue_id != entry.queue.id
    }))
}

/// Visits the entries of a queue file from the position `from` to the first invalid or unwritten
/// one, except blanks.
fn for_each_entry<'s>(
    store: &Store,
    (path, queue, start_in_queue): &'s QueueFile,
    from: u64,
    visit: &mut dyn FnMut(QueueEntry<'s>),
) -> Result<(), ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(());
    };
    let mut window = ReadWindow::growing(&**file);
    for position in (from..file.size()).step_by(usize_of(UNIT_U64)) {
        let bytes = window
            .bytes_at(position, usize_of(UNIT_U64))
            .map_err(|error| error.in_file(path.as_str()))?;
        match consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()) {
            Ok(Unit::BLANK) => {}
            Ok(entry) if entry.is_valid() => {
                let position_in_queue = start_in_queue.saturating_add(long_of(position));
                let queue_offset = java_div(position_in_queue, long_of(UNIT_U64));
                visit(QueueEntry {
                    queue,
                    queue_offset,
                    log_offset: entry.offset,
                    path,
                    position,
                });
            }
            _ => break,
        }
    }
    Ok(())
}

fn stale_entries_finding(first: &QueueEntry<'_>, count: u64) -> Finding {
    let facts = facts! { entries = count, queue = Fact::queue(first.queue.label()), number = first.queue_offset };
    Finding::new(
        ids::STALE_ENTRIES,
        Severity::Warning,
        Some(Location::before(first.path, first.position, UNIT_U64)),
        facts,
    )
    .about(Scope::queue(first.queue.label()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_two_entries_can_be_out_of_order() {
        let queue = QueueKey {
            topic: "orders".to_owned(),
            id: 0,
        };
        let path = StorePath::new("queue");
        let entries = [500, 100, 200, 300, 900, 400].map(|log_offset| QueueEntry {
            queue: &queue,
            queue_offset: 0,
            log_offset,
            path: &path,
            position: 0,
        });
        let found: Vec<i64> = out_of_order_entries(&entries)
            .map(|entry| entry.log_offset)
            .collect();
        assert_eq!(found, [500, 100, 300, 900, 400]);
    }
}
