//! Finds the entries of one queue by the log offsets that they point to.
//!
//! Entries are in log order unless the queue is damaged. The index therefore stores only ascending
//! runs, and uses a binary search within a run. A healthy queue is a single run, however long it
//! is.

use crate::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::startup::queues::unit_summary::{QueueEntrySummary, SummarizedQueueFile};
use crate::startup::record::entry_digest::EntryContentDigest;
use crate::startup::record::run_totals::QueueTotals;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of, usize_of};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, StorePath};
use storescope_model::Location;

#[expect(clippy::as_conversions, reason = "`TryFrom` is not const")]
const ENTRY_BYTES: usize = UNIT as usize;

/// The entries of one queue, searchable by number and by log offset. An entry's number is its byte
/// offset divided by 20.
#[derive(Default)]
pub struct QueueEntryLookup<'s> {
    files: Vec<QueueFile<'s>>,
    /// True if two files may hold the same entry number. Which of them a lookup reads then depends
    /// on the lookups before it.
    has_overlapping_files: bool,
    ascending_runs: Vec<AscendingEntryRange>,
    /// The numbers and log offsets of the entries at the ends of summaries. They shorten a search
    /// without a read.
    landmarks: Vec<(i64, i64)>,
    /// The file that was read last.
    window: Option<(usize, ReadWindow<'s>)>,
    /// The number of the entry after the one that was found last. A caller that reads the log in
    /// order usually wants this entry next.
    next_expected: i64,
    /// The entry that was read last, with its number. Callers often ask for it twice.
    last_read: Option<(i64, Unit)>,
    /// Log offsets to which no entry points, as the last failed search has shown. Each record that
    /// is in no queue is looked up in all of them.
    known_gap: Range<i64>,
    /// The highest commit log offset at which the message of any indexed queue entry ends.
    pub furthest: i64,
    queue_count: usize,
}

/// The digests of a queue file's entries that were compared with a run, by their position and by
/// the start and the end of their numbers.
#[derive(Default)]
struct KnownDigests(RefCell<BTreeMap<(u64, i64, i64), EntryContentDigest>>);

struct QueueFile<'s> {
    path: StorePath,
    /// The number of the file's first entry.
    first: i64,
    count: i64,
    data: &'s dyn ReadAt,
}

/// Consecutive entries whose log offsets ascend.
struct AscendingEntryRange {
    numbers: Range<i64>,
    /// The log offset in the first entry.
    first: i64,
    /// The log offset in the last entry.
    last: i64,
}

impl<'s> QueueEntryLookup<'s> {
    /// Creates an empty index. `queues` is the number of queues that are read at the same time,
    /// which limits the read buffer.
    pub fn with_queue_count(queues: usize) -> Self {
        Self {
            queue_count: queues,
            ..Self::default()
        }
    }

    /// Adds the next file of the queue, up to the position `written`. Entries that point past
    /// `log_end` are not indexed.
    pub fn add_file(
        &mut self,
        path: &StorePath,
        file: SummarizedQueueFile<'s>,
        written: u64,
        log_end: i64,
    ) -> Result<(), ReadError> {
        let (data, first) = (file.data, file.scanner.first_queue_offset);
        let count = long_of(written.min(data.size()) / UNIT_U64);
        let is_indexed =
            |entries: &QueueEntrySummary| entries.is_ascending && entries.furthest_end <= log_end;
        let read = file.for_each_summary(
            written,
            |_, entries| is_indexed(entries),
            |numbers, entries| {
                if is_indexed(entries) {
                    self.add_to_ascending_ranges(numbers, entries);
                }
            },
        );
        read.map_err(|error| error.in_file(path.as_str()))?;
        self.has_overlapping_files |= self
            .files
            .last()
            .is_some_and(|previous| first < previous.first.saturating_add(previous.count));
        self.known_gap = 0..0;
        self.files.push(QueueFile {
            path: path.clone(),
            first,
            count,
            data,
        });
        Ok(())
    }

    #[inline]
    fn add_to_ascending_ranges(&mut self, numbers: Range<i64>, entries: &QueueEntrySummary) {
        let (first, last) = (entries.nearest, entries.furthest);
        self.furthest = self.furthest.max(entries.furthest_end);
        if entries.units > 1 {
            let last_number = numbers.end.saturating_sub(1);
            self.landmarks
                .extend([(numbers.start, first), (last_number, last)]);
        }
        match self.ascending_runs.last_mut() {
            Some(run) if run.numbers.end == numbers.start && run.last < first => {
                run.numbers.end = numbers.end;
                run.last = last;
            }
            _ => self.ascending_runs.push(AscendingEntryRange {
                numbers,
                first,
                last,
            }),
        }
    }

    /// Returns the range of numbers from the first indexed entry to the last.
    pub fn numbers(&self) -> Range<i64> {
        let first = self
            .ascending_runs
            .first()
            .map_or(0, |run| run.numbers.start);
        let end = self.ascending_runs.last().map_or(0, |run| run.numbers.end);
        first..end
    }

    /// Returns the numbers of the indexed queue entries, split into ranges within which the
    /// entries' log offsets ascend.
    pub fn ascending_entry_ranges(&self) -> impl Iterator<Item = Range<i64>> {
        self.ascending_runs.iter().map(|run| run.numbers.clone())
    }

    /// Returns the number of the entry that points to a log offset.
    pub fn number_of(&mut self, offset: i64) -> Result<Option<i64>, ReadError> {
        if self.known_gap.contains(&offset) && !self.has_overlapping_files {
            return Ok(None);
        }
        let mut gap_end = i64::MAX;
        for at in 0..self.ascending_runs.len() {
            let Some(run) = self.ascending_runs.get(at).filter(|run| offset <= run.last) else {
                continue;
            };
            if offset < run.first {
                gap_end = gap_end.min(run.first);
                continue;
            }
            let numbers = run.numbers.clone();
            // Before searching, try the entry after the last hit, and then the last hit itself,
            // because a caller may repeat a lookup.
            for likely in [self.next_expected, self.next_expected.saturating_sub(1)] {
                if numbers.contains(&likely) && self.points_to(likely, offset)? {
                    return Ok(Some(self.remember_last_found_entry(likely)));
                }
            }
            let near = self.narrow_by_landmarks(numbers.clone(), offset);
            let near = self.narrow_from_last_hit(near, offset)?;
            let number = self.first_entry_at_log_offset(near, offset)?;
            if numbers.contains(&number)
                && let Some(entry) = self.entry(number)?
            {
                if entry.offset == offset {
                    return Ok(Some(self.remember_last_found_entry(number)));
                }
                gap_end = gap_end.min(entry.offset);
            }
        }
        self.known_gap = offset..gap_end;
        Ok(None)
    }

    /// Returns true if [`Self::number_of`] would find each of `messages` at its queue offset, in an
    /// entry of the right size. The messages lie within `log_offsets`. It returns false if files
    /// overlap.
    pub fn has_entries_of(
        &mut self,
        messages: &QueueTotals,
        log_offsets: &Range<i64>,
    ) -> Result<bool, ReadError> {
        let numbers = &messages.queue_offsets;
        // `number_of` returns the first match, so no earlier range may cover these log offsets.
        let is_searched_first = self
            .ascending_runs
            .iter()
            .find(|run| run.first < log_offsets.end && log_offsets.start <= run.last)
            .is_some_and(|run| {
                run.numbers.start <= numbers.start && numbers.end <= run.numbers.end
            });
        if !is_searched_first || self.has_overlapping_files {
            return Ok(false);
        }
        self.next_expected = numbers.end;
        Ok(self
            .digest_of(numbers)?
            .is_some_and(|it| it.places == messages.entries.places))
    }

    /// Returns the digest of the entries with these `numbers`, unless one points to no message.
    pub fn digest_of(
        &mut self,
        numbers: &Range<i64>,
    ) -> Result<Option<EntryContentDigest>, ReadError> {
        let mut digest = EntryContentDigest::default();
        let mut next = numbers.start;
        while next < numbers.end {
            let Some((part, end)) = self.digest_in_one_file(next..numbers.end)? else {
                return Ok(None);
            };
            digest.merge(part);
            next = end;
        }
        Ok(Some(digest))
    }

    /// Returns the digest of those entries with these `numbers` that are in the file of the first,
    /// and the number after them. Returns `None` if one of them points to no message.
    fn digest_in_one_file(
        &mut self,
        mut numbers: Range<i64>,
    ) -> Result<Option<(EntryContentDigest, i64)>, ReadError> {
        /// The digests of fewer entries take too much memory, unless the store has few queues.
        const MIN_REMEMBERED_ENTRIES: u64 = 100;
        const FEW_QUEUES: usize = 256;
        let Some((index, position)) = self.file_and_position_of(numbers.start) else {
            return Ok(None);
        };
        let Some(file) = self.files.get(index) else {
            return Ok(None);
        };
        numbers.end = numbers.end.min(file.first.saturating_add(file.count));
        let count = numbers.end.abs_diff(numbers.start);
        let bytes = position..position.saturating_add(count.saturating_mul(UNIT_U64));
        let is_remembered = count >= MIN_REMEMBERED_ENTRIES || self.queue_count <= FEW_QUEUES;
        let memo = is_remembered.then(|| file.data.memo(&bytes));
        let known = memo.flatten().map(|memo| memo.values.get::<KnownDigests>());
        let key = (position, numbers.start, numbers.end);
        if let Some(digest) = known
            .as_ref()
            .and_then(|it| it.0.borrow().get(&key).copied())
        {
            return Ok(Some((digest, numbers.end)));
        }
        let mut digest = EntryContentDigest::default();
        for (number, bytes) in numbers.clone().zip(self.read_entries(numbers.clone())?) {
            match parse_message_entry(bytes) {
                Some(entry) => digest.add(number, entry),
                None => return Ok(None),
            }
        }
        if let Some(known) = known {
            known.0.borrow_mut().insert(key, digest);
        }
        Ok(Some((digest, numbers.end)))
    }

    /// Narrows a search for `offset` in growing steps from the last hit. Look-ups come in log
    /// order, so this usually stays within the read buffer.
    fn narrow_from_last_hit(
        &mut self,
        mut numbers: Range<i64>,
        offset: i64,
    ) -> Result<Range<i64>, ReadError> {
        let mut probe = self.next_expected.saturating_sub(1);
        let mut step = 1i64;
        while numbers.contains(&probe) {
            match self.entry(probe)? {
                Some(unit) if unit.offset < offset => numbers.start = probe.saturating_add(1),
                _ => numbers.end = probe,
            }
            probe = probe.saturating_add(step);
            step = step.saturating_mul(2);
        }
        Ok(numbers)
    }

    /// Narrows a search for `offset` among ascending entries to those between two landmarks.
    fn narrow_by_landmarks(&self, mut numbers: Range<i64>, offset: i64) -> Range<i64> {
        if self.has_overlapping_files {
            return numbers;
        }
        let (earlier, later) =
            self.landmarks
                .split_at(self.landmarks.partition_point(|(number, log_offset)| {
                    *number < numbers.start || (*number < numbers.end && *log_offset < offset)
                }));
        if let Some((number, _)) = earlier.last() {
            numbers.start = numbers.start.max(number.saturating_add(1));
        }
        if let Some((number, _)) = later.first() {
            numbers.end = numbers.end.min(*number);
        }
        numbers
    }

    /// Finds by binary search the first entry in `numbers` that points to the log offset `offset`
    /// or later. Returns the end of `numbers` if there is none. The entries' log offsets must
    /// ascend.
    fn first_entry_at_log_offset(
        &mut self,
        mut numbers: Range<i64>,
        offset: i64,
    ) -> Result<i64, ReadError> {
        while numbers.start < numbers.end {
            // A damaged file name can make the entry numbers negative. `midpoint` would then round
            // up, and the loop would never end.
            let half = numbers.end.abs_diff(numbers.start) / 2;
            let middle = numbers.start.saturating_add_unsigned(half);
            match self.entry(middle)? {
                Some(unit) if unit.offset < offset => numbers.start = middle.saturating_add(1),
                _ => numbers.end = middle,
            }
        }
        Ok(numbers.start)
    }

    /// Drops the entries that point before the log offset `offset`. The last of them in each
    /// ascending range is kept, because that entry shows which queue offset comes next.
    pub fn forget_before(&mut self, offset: i64) -> Result<(), ReadError> {
        let mut runs = std::mem::take(&mut self.ascending_runs);
        for run in runs.iter_mut().filter(|run| run.first < offset) {
            let near = self.narrow_by_landmarks(run.numbers.clone(), offset);
            let last = self
                .first_entry_at_log_offset(near, offset)?
                .saturating_sub(1);
            if let Some(unit) = self.entry(last)? {
                (run.numbers.start, run.first) = (last, unit.offset);
            }
        }
        self.ascending_runs = runs;
        Ok(())
    }

    fn remember_last_found_entry(&mut self, number: i64) -> i64 {
        self.next_expected = number.saturating_add(1);
        number
    }

    /// Returns true if the entry `number` points to the log offset `offset`.
    pub fn points_to(&mut self, number: i64, offset: i64) -> Result<bool, ReadError> {
        Ok(self
            .entry(number)?
            .is_some_and(|unit| unit.offset == offset))
    }

    /// Returns the entry with this number, unless it is missing, blank or invalid.
    #[inline]
    pub fn entry(&mut self, number: i64) -> Result<Option<Unit>, ReadError> {
        if self
            .last_read
            .is_none_or(|(last_number, _)| last_number != number)
        {
            let bytes = self.read_entries(number..number.saturating_add(1))?.first();
            self.last_read = bytes
                .and_then(parse_message_entry)
                .map(|entry| (number, entry));
        }
        Ok(self.last_read.map(|(_, entry)| entry))
    }

    /// Returns the entries with these numbers, as far as the file of the first one has them.
    #[inline]
    fn read_entries(&mut self, numbers: Range<i64>) -> Result<&[[u8; ENTRY_BYTES]], ReadError> {
        let Some((file_index, position)) = self.file_and_position_of(numbers.start) else {
            return Ok(&[]);
        };
        let Some(file) = self.files.get(file_index) else {
            return Ok(&[]);
        };
        let end = numbers.end.min(file.first.saturating_add(file.count));
        let len = usize_of(entry_position(end.saturating_sub(numbers.start)));
        self.window
            .take_if(|(open_index, _)| *open_index != file_index);
        let (_, window) = self.window.get_or_insert_with(|| {
            let window = ReadWindow::with_share_of_memory_budget(file.data, self.queue_count);
            (file_index, window)
        });
        let bytes = window
            .bytes_at(position, len)
            .map_err(|error| error.in_file(file.path.as_str()))?;
        Ok(bytes.get(..len).unwrap_or(bytes).as_chunks().0)
    }

    /// Returns the file location of an entry.
    pub fn location(&self, number: i64) -> Option<Location> {
        let (which, at) = self.file_and_position_of(number)?;
        let file = self.files.get(which)?;
        Some(Location::before(&file.path, at, UNIT_U64))
    }

    fn file_and_position_of(&self, number: i64) -> Option<(usize, u64)> {
        let holds = |file: &QueueFile<'_>| {
            let inside = number.checked_sub(file.first);
            inside.is_some_and(|inside| (0..file.count).contains(&inside))
        };
        let near = self.window.as_ref().map(|(which, _)| *which);
        let near = near.filter(|which| self.files.get(*which).is_some_and(holds));
        let which = near.or_else(|| self.files.iter().rposition(holds))?;
        let first = self.files.get(which)?.first;
        Some((which, entry_position(number.saturating_sub(first))))
    }
}

fn entry_position(unit: i64) -> u64 {
    pos_of(unit).saturating_mul(UNIT_U64)
}

/// Returns the entry, unless it is blank or invalid.
#[inline]
fn parse_message_entry(bytes: &[u8; ENTRY_BYTES]) -> Option<Unit> {
    let entry = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ());
    entry.ok().filter(|entry| points_to_message(*entry))
}

#[inline]
fn points_to_message(unit: Unit) -> bool {
    unit.size > 0 && unit.offset >= 0 && unit != Unit::BLANK && unit.size != i32::MAX
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry_at(offset: i64) -> Unit {
        Unit {
            offset,
            size: 100,
            tags_code: 0,
        }
    }

    #[test]
    fn totals_agree_with_single_lookups_if_files_overlap() {
        let file = [0, 100, 200, 300]
            .map(|offset| entry_at(offset).to_bytes())
            .concat();
        let misnamed = entry_at(0).to_bytes().to_vec();
        let mut entries = EntryContentDigest::default();
        entries.add(1, entry_at(100));
        let message = crate::startup::record::run_totals::QueuedMessage {
            entry: entry_at(100),
            store_ms: 1,
        };
        let messages = QueueTotals {
            topic: Box::default(),
            id: 0,
            queue_offsets: 1..2,
            first: message,
            last: message,
            entries,
        };
        let path = StorePath::new("queue");
        let mut queue = QueueEntryLookup::with_queue_count(1);
        let key = crate::format::layout::QueueKey {
            topic: String::new(),
            id: 0,
        };
        let file = SummarizedQueueFile::new(&key, 0, &file);
        let misnamed = SummarizedQueueFile::new(&key, 40, &misnamed);
        queue.add_file(&path, file, 80, i64::MAX).unwrap();
        assert!(queue.has_entries_of(&messages, &(100..200)).unwrap());

        // With no file open, the search reads entry 2 from the misnamed file and misses entry 1.
        queue.add_file(&path, misnamed, 20, i64::MAX).unwrap();
        (queue.window, queue.next_expected) = (None, 10);
        assert_eq!(queue.number_of(100).unwrap(), None);
        assert!(!queue.has_entries_of(&messages, &(100..200)).unwrap());
    }
}
