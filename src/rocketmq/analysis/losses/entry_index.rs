//! Finds the entries of one queue by the log offsets that they point to.
//!
//! Entries are in log order unless the queue is damaged. The index therefore stores only ascending
//! runs, and uses a binary search within a run. A healthy queue is a single run, however long it
//! is.

use crate::decode::Cursor;
use crate::decode::num::{java_div, long_of, pos_of, usize_of};
use crate::recovery::Location;
use crate::rocketmq::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::store::find::end_of_data_before;
use crate::store::{ReadAt, ReadError, ReadWindow, StorePath};
use std::ops::Range;

/// The entries of one queue, searchable by number and by log offset. An entry's number is its byte
/// offset divided by 20.
#[derive(Default)]
pub struct QueueEntryLookup<'s> {
    files: Vec<QueueFile<'s>>,
    ascending_runs: Vec<AscendingEntryRange>,
    /// The file that was read last.
    window: Option<(usize, ReadWindow<'s>)>,
    /// The number of the entry after the one that was found last. A caller that reads the log in
    /// order usually wants this entry next.
    next_expected: i64,
    /// The highest commit log offset at which the message of any indexed queue entry ends.
    pub furthest: i64,
    queue_count: usize,
}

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
        start: i64,
        data: &'s dyn ReadAt,
        written: u64,
        log_end: i64,
    ) -> Result<(), ReadError> {
        let count = long_of(written.min(data.size()) / UNIT_U64);
        let first = java_div(start, i64::from(UNIT));
        let read = self.index_entries(data, first..first.saturating_add(count), log_end);
        read.map_err(|error| error.in_file(path.as_str()))?;
        self.files.push(QueueFile {
            path: path.clone(),
            first,
            count,
            data,
        });
        Ok(())
    }

    /// Indexes the entries of one queue file that point to a message before `log_end`.
    /// `queue_offsets` are those of the file's entries.
    fn index_entries(
        &mut self,
        file: &dyn ReadAt,
        queue_offsets: Range<i64>,
        log_end: i64,
    ) -> Result<(), ReadError> {
        let mut window = ReadWindow::growing(file);
        let mut trailing_zeros_start = None;
        let end_position = entry_position(queue_offsets.end.saturating_sub(queue_offsets.start));
        for (queue_offset, position) in queue_offsets.zip((0..).map(entry_position)) {
            if trailing_zeros_start.is_some_and(|zeros_start| zeros_start <= position) {
                break;
            }
            let bytes = window.bytes_at(position, usize_of(UNIT_U64))?;
            match consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()) {
                Ok(entry) if points_to_message(entry) && entry.end() <= log_end => {
                    self.add_to_ascending_ranges(queue_offset, entry)
                }
                // Most of a queue's last file is unwritten, so skip its trailing zeros.
                Ok(Unit { size: 0, .. }) if trailing_zeros_start.is_none() => {
                    trailing_zeros_start = Some(end_of_data_before(file, position, end_position)?);
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn add_to_ascending_ranges(&mut self, number: i64, unit: Unit) {
        self.furthest = self.furthest.max(unit.end());
        let next = number.saturating_add(1);
        match self.ascending_runs.last_mut() {
            Some(run) if run.numbers.end == number && run.last < unit.offset => {
                run.numbers.end = next;
                run.last = unit.offset;
            }
            _ => self.ascending_runs.push(AscendingEntryRange {
                numbers: number..next,
                first: unit.offset,
                last: unit.offset,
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
        let near = |run: &AscendingEntryRange| run.first <= offset && offset <= run.last;
        for at in 0..self.ascending_runs.len() {
            let Some(run) = self.ascending_runs.get(at).filter(|run| near(run)) else {
                continue;
            };
            let numbers = run.numbers.clone();
            // Before searching, try the entry after the last hit, and then the last hit itself,
            // because a caller may repeat a lookup.
            for likely in [self.next_expected, self.next_expected.saturating_sub(1)] {
                if numbers.contains(&likely) && self.points_to(likely, offset)? {
                    return Ok(Some(self.remember_last_found_entry(likely)));
                }
            }
            let number = self.first_entry_at_log_offset(numbers.clone(), offset)?;
            if numbers.contains(&number) && self.points_to(number, offset)? {
                return Ok(Some(self.remember_last_found_entry(number)));
            }
        }
        Ok(None)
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
            let last = self
                .first_entry_at_log_offset(run.numbers.clone(), offset)?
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
    pub fn entry(&mut self, number: i64) -> Result<Option<Unit>, ReadError> {
        let Some((which, at)) = self.file_and_position_of(number) else {
            return Ok(None);
        };
        let Some(file) = self.files.get(which) else {
            return Ok(None);
        };
        let open = || {
            (
                which,
                ReadWindow::with_share_of_memory_budget(file.data, self.queue_count),
            )
        };
        let window = self.window.get_or_insert_with(open);
        if window.0 != which {
            *window = open();
        }
        let bytes = window.1.bytes_at(at, usize_of(UNIT_U64));
        let bytes = bytes.map_err(|error| error.in_file(file.path.as_str()))?;
        let unit = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok();
        Ok(unit.filter(|unit| points_to_message(*unit)))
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

fn points_to_message(unit: Unit) -> bool {
    unit.size > 0 && unit.offset >= 0 && unit != Unit::BLANK && unit.size != i32::MAX
}
