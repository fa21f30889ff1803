//! Summarizes the valid entries at the start of a queue file, so that the file is read only once.
//!
//! The cache keeps the summaries. Every recovery and every search for losses takes them in place of
//! the entries, and reads only those entries about which a summary says too little.
//!
//! Recovery reads up to three files per queue, and opening a file can take longer than reading it.
//! Workers therefore summarize the next few files in advance. The sequential scan still finds where
//! the entries end and makes all decisions.

use crate::format::consume_queue::{self, UNIT_U64, Unit};
use crate::format::layout::QueueKey;
use crate::format::queue_ext;
use crate::startup::record::entry_digest::QueueEntryDigest;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::ops::Range;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_div, long_of, u64_of, usize_of};
use storescope_bytes::store::find::end_of_data_before;
use storescope_bytes::store::overlay::{FileNo, Overlay};
use storescope_bytes::store::stripes::{
    ParallelScan, ParallelScanLookup, RecordScanner, ScanBuffer, ScanProgress,
};
use storescope_bytes::store::{PAGE, ReadAt, ReadError, ReadWindow};

/// The default size of a commit log file. Callers ask about entire log files, so a summary ends
/// where its entries move on to the next one.
const LOG_FILE_BYTES: i64 = 1 << 30;
/// A summary of fewer entries would save too little over the entries themselves.
const MIN_SUMMARIZED_ENTRIES: i32 = 64;

/// A summary of consecutive consume queue entries.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct QueueEntrySummary {
    pub units: i32,
    /// The lowest log offset that the entries point to, or `i64::MIN` if one is a padding entry.
    /// `furthest` is the highest.
    pub nearest: i64,
    pub furthest: i64,
    /// The highest log offset at which one of the messages ends.
    pub furthest_end: i64,
    /// The total size of the messages.
    pub message_bytes: i64,
    /// True if the log offsets ascend, and no entry has the size of a padding entry.
    pub is_ascending: bool,
    pub places: QueueEntryDigest,
    pub last: Option<Unit>,
    /// The offset in the queue's extension files (`ConsumeQueueExt`) from the last entry that has
    /// one.
    pub last_address: Option<i64>,
}

impl QueueEntrySummary {
    pub const EMPTY: Self = Self {
        units: 0,
        nearest: i64::MAX,
        furthest: -1,
        furthest_end: i64::MIN,
        message_bytes: 0,
        is_ascending: true,
        places: QueueEntryDigest::EMPTY,
        last: None,
        last_address: None,
    };

    /// Returns the total size of the summarized entries in bytes.
    pub fn bytes(&self) -> u64 {
        u64::from(self.units.unsigned_abs()).wrapping_mul(UNIT_U64)
    }

    /// Adds the next entry. `queue` is the queue's hash, and `first` is the queue offset of the
    /// first summarized entry.
    #[inline]
    pub fn add(&mut self, unit: Unit, queue: u64, first: i64) {
        if unit == Unit::BLANK {
            self.nearest = i64::MIN;
        } else {
            self.nearest = self.nearest.min(unit.offset);
            let number = first.wrapping_add(self.units.into());
            self.places.add(queue, number, unit.offset);
            self.message_bytes = self.message_bytes.wrapping_add(unit.size.into());
        }
        self.is_ascending &= self.furthest < unit.offset && unit.size != Unit::BLANK.size;
        self.furthest_end = self.furthest_end.max(unit.end());
        self.units = self.units.wrapping_add(1);
        self.furthest = self.furthest.max(unit.offset);
        self.last = Some(unit);
        self.last_address =
            queue_ext::extension_offset_from_tags_code(unit.tags_code).or(self.last_address);
    }

    /// Returns true if `next` should begin a new summary.
    #[inline]
    fn ends_before(&self, next: Unit) -> bool {
        self.units >= MIN_SUMMARIZED_ENTRIES
            && self.nearest.max(0) / LOG_FILE_BYTES != next.offset / LOG_FILE_BYTES
    }

    fn followed_by(mut self, next: Self) -> Self {
        self.is_ascending &= next.is_ascending && self.furthest < next.nearest;
        self.furthest_end = self.furthest_end.max(next.furthest_end);
        self.message_bytes = self.message_bytes.wrapping_add(next.message_bytes);
        self.units = self.units.wrapping_add(next.units);
        self.nearest = self.nearest.min(next.nearest);
        self.furthest = self.furthest.max(next.furthest);
        self.places.merge(next.places);
        self.last = next.last.or(self.last);
        self.last_address = next.last_address.or(self.last_address);
        self
    }
}

/// Summarizes consecutive valid entries of one consume queue file. Each worker thread applies the
/// scanner to its own part of the file.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct QueueFileScanner {
    /// The hash of the queue's topic and id.
    #[serde(rename = "queue")]
    pub queue_hash: u64,
    /// The queue offset of the file's first entry.
    #[serde(rename = "first")]
    pub first_queue_offset: i64,
    /// The mapped size of the file.
    #[serde(rename = "size")]
    pub file_size: u64,
}

impl RecordScanner for QueueFileScanner {
    fn find_first_record(&self, bytes: &[u8], at: u64) -> Option<usize> {
        let first = usize_of(at.next_multiple_of(UNIT_U64).wrapping_sub(at));
        (first <= bytes.len()).then_some(first)
    }

    fn scan_records(&self, buffer: ScanBuffer<'_>, output: &mut Vec<u8>) -> ScanProgress {
        let before = self.file_size.saturating_sub(buffer.left) / UNIT_U64;
        let mut first = self.first_queue_offset.wrapping_add(long_of(before));
        let units = buffer.bytes.as_chunks().0;
        let mut summaries = Vec::new();
        let mut summary = QueueEntrySummary::EMPTY;
        let ours = buffer.until.div_ceil(usize_of(UNIT_U64));
        let units = units.get(..ours).unwrap_or(units);
        for unit in units.iter().map_while(parse_valid_queue_entry) {
            if summary.ends_before(unit) {
                first = first.wrapping_add(summary.units.into());
                summaries.push(std::mem::replace(&mut summary, QueueEntrySummary::EMPTY));
            }
            summary.add(unit, self.queue_hash, first);
        }
        summaries.push(summary);
        // Writing to a `Vec` cannot fail.
        let _ = rmp_serde::encode::write(output, &summaries);
        let good = usize_of(summaries.iter().map(QueueEntrySummary::bytes).sum());
        let continues = good == units.as_flattened().len();
        let needs = continues.then_some(usize_of(UNIT_U64));
        ScanProgress { good, needs }
    }

    fn serialize_for_worker(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }
}

#[inline]
fn parse_valid_queue_entry(bytes: &[u8; 20]) -> Option<Unit> {
    let unit = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok();
    unit.filter(|unit| unit.is_valid())
}

impl QueueFileScanner {
    /// `start` is the byte offset in `queue` at which the file begins.
    pub fn new(queue: &QueueKey, start: i64, file_size: u64) -> Self {
        Self {
            queue_hash: QueueEntryDigest::queue_hash(queue.topic.as_bytes(), queue.id),
            first_queue_offset: java_div(start, long_of(UNIT_U64)),
            file_size,
        }
    }

    fn start_workers(self, file: &dyn ReadAt) -> Option<ParallelScan> {
        // Start workers only if an entry near the end of the first page is valid. Many queues end
        // before that entry, and are faster to read directly.
        if self.file_size < UNIT_U64 {
            return None;
        }
        let early = (self.file_size / 2).min(u64_of(PAGE));
        let mut unit = [0; 20];
        let number = (early / UNIT_U64).saturating_sub(1);
        file.read_exact_at(number.wrapping_mul(UNIT_U64), &mut unit)
            .ok()?;
        parse_valid_queue_entry(&unit)
            .and_then(|_| ParallelScan::start_in_range(file, 0..self.file_size, self))
    }
}

/// Yields the summaries of a scan, from the start of the file to the first entry without one.
fn leading_summaries(mut scan: Option<ParallelScan>) -> impl Iterator<Item = QueueEntrySummary> {
    let mut position = 0;
    let next_range = move || {
        let ParallelScanLookup::Stretch(range) = scan.as_mut()?.offer_at(position) else {
            return None;
        };
        position = range.stop;
        rmp_serde::from_slice::<Vec<QueueEntrySummary>>(&range.notes).ok()
    };
    std::iter::from_fn(next_range).flatten()
}

/// A queue file that is read through its summaries.
#[derive(Clone, Copy)]
pub(crate) struct SummarizedQueueFile<'f> {
    pub data: &'f dyn ReadAt,
    pub scanner: QueueFileScanner,
}

impl<'f> SummarizedQueueFile<'f> {
    /// `start` is the byte offset in `queue` at which the file begins.
    pub fn new(queue: &QueueKey, start: i64, data: &'f dyn ReadAt) -> Self {
        let scanner = QueueFileScanner::new(queue, start, data.size());
        Self { data, scanner }
    }

    fn summaries(self) -> impl Iterator<Item = QueueEntrySummary> {
        leading_summaries(self.scanner.start_workers(self.data))
    }

    /// Summarizes leading entries that point before `log_offset`. More such entries may follow.
    pub fn prefix_before(self, log_offset: i64) -> QueueEntrySummary {
        self.summaries()
            .take_while(|summary| summary.furthest < log_offset)
            .fold(QueueEntrySummary::EMPTY, QueueEntrySummary::followed_by)
    }

    /// Visits the valid entries before the position `written`, except padding. `visit` gets them
    /// as summaries, each with its queue offsets. A summary that `suffices` rejects is replaced by
    /// one for each of its entries.
    pub fn for_each_summary(
        self,
        written: u64,
        suffices: impl Fn(Range<i64>, &QueueEntrySummary) -> bool,
        mut visit: impl FnMut(Range<i64>, &QueueEntrySummary),
    ) -> Result<(), ReadError> {
        let end = (written.min(self.data.size()) / UNIT_U64).saturating_mul(UNIT_U64);
        let mut window = ReadWindow::growing(self.data);
        let mut position = 0u64;
        for summary in self.summaries() {
            let next = position.saturating_add(summary.bytes());
            if next > end {
                break;
            }
            let offsets = self.queue_offset_at(position)..self.queue_offset_at(next);
            match summary.message_bytes {
                0 => {}
                _ if suffices(offsets.clone(), &summary) => visit(offsets, &summary),
                _ => self.visit_singly(&mut window, position..next, &mut visit)?,
            }
            position = next;
        }
        let data_end = end_of_data_before(self.data, position, end)?;
        self.visit_singly(&mut window, position..data_end, &mut visit)
    }

    fn visit_singly(
        self,
        window: &mut ReadWindow<'_>,
        positions: Range<u64>,
        visit: &mut impl FnMut(Range<i64>, &QueueEntrySummary),
    ) -> Result<(), ReadError> {
        for position in positions.step_by(usize_of(UNIT_U64)) {
            let bytes = window.bytes_at(position, usize_of(UNIT_U64))?;
            if let Some(unit) = bytes.first_chunk().and_then(parse_valid_queue_entry)
                && unit != Unit::BLANK
            {
                let offset = self.queue_offset_at(position);
                let mut summary = QueueEntrySummary::EMPTY;
                summary.add(unit, self.scanner.queue_hash, offset);
                visit(offset..offset.saturating_add(1), &summary);
            }
        }
        Ok(())
    }

    #[inline]
    fn queue_offset_at(self, position: u64) -> i64 {
        (self.scanner.first_queue_offset).saturating_add(long_of(position / UNIT_U64))
    }
}

/// Summarizes queue files on worker threads, in the order in which recovery may need them.
pub(crate) struct QueueSummaryPrefetcher {
    begun: VecDeque<(FileNo, Option<ParallelScan>)>,
    waiting: std::vec::IntoIter<(FileNo, QueueFileScanner)>,
}

/// The number of files read concurrently. Browsers reach their best throughput with this many
/// streams.
const MAX_FILES_IN_FLIGHT: usize = 8;

impl QueueSummaryPrefetcher {
    /// Creates a prefetcher for the given files, which must be in recovery order.
    pub fn new(files: Vec<(FileNo, QueueFileScanner)>) -> Self {
        Self {
            begun: VecDeque::new(),
            waiting: files.into_iter(),
        }
    }

    /// Returns the summary that the worker threads have produced for the leading entries of queue
    /// file `wanted`. Prefetches of earlier files are discarded.
    pub fn take(&mut self, wanted: FileNo, disk: &Overlay) -> QueueEntrySummary {
        leading_summaries(self.advance_to_file_scan(wanted, disk))
            .fold(QueueEntrySummary::EMPTY, QueueEntrySummary::followed_by)
    }

    fn advance_to_file_scan(&mut self, wanted: FileNo, disk: &Overlay) -> Option<ParallelScan> {
        loop {
            let free_slots = MAX_FILES_IN_FLIGHT.saturating_sub(self.begun.len());
            let next = self.waiting.by_ref().take(free_slots);
            let begin = |(file, units): (FileNo, QueueFileScanner)| {
                (file, units.start_workers(disk.reader(file)))
            };
            self.begun.extend(next.map(begin));
            let (file, workers) = self.begun.pop_front()?;
            if file == wanted {
                return workers;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use recorded::host::VariedBlockFile;
    use std::rc::Rc;
    use storescope_bytes::store::{Store, StorePath};

    /// The queue file has an invalid entry in the middle, as after a lost page. The broker never
    /// reaches the valid entries after it.
    #[test]
    fn workers_and_sequential_scan_summarize_the_same_entries() {
        let unit = |number: i64| Unit {
            offset: number * 100,
            size: if number == 70 { 0 } else { 100 },
            tags_code: number,
        };
        let units = QueueFileScanner {
            queue_hash: 7,
            first_queue_offset: 300,
            file_size: 2000,
        };
        let mut by_hand = QueueEntrySummary::EMPTY;
        (0..70).for_each(|number| by_hand.add(unit(number), 7, 300));
        for block in (1..50).chain([333, 4000]) {
            let mut store = Store::new("store");
            for name in ["passed by", "read"] {
                let bytes = (0..100).map(unit).flat_map(Unit::to_bytes).collect();
                store.insert(
                    StorePath::new(name),
                    Rc::new(VariedBlockFile::with_three_threads(bytes, block)),
                );
            }
            let disk = Overlay::over(&store);
            let mut ahead =
                QueueSummaryPrefetcher::new(disk.numbers().map(|file| (file, units)).collect());
            let read = disk.find(&StorePath::new("read")).unwrap();
            assert_eq!(ahead.take(read, &disk), by_hand, "blocks of {block}");
        }
    }

    #[test]
    fn summaries_end_with_the_log_files_and_only_a_rejected_one_is_split() {
        let unit = |number: i64| Unit {
            offset: number * LOG_FILE_BYTES / 100,
            size: if number == 300 { 0 } else { 100 },
            tags_code: 0,
        };
        let bytes = (0..303).map(unit).flat_map(Unit::to_bytes).collect();
        let (data, topic) = (
            VariedBlockFile::with_three_threads(bytes, 9000),
            "orders".to_owned(),
        );
        let mut visited = Vec::new();
        SummarizedQueueFile::new(&QueueKey { topic, id: 0 }, 0, &data)
            .for_each_summary(
                302 * UNIT_U64,
                |offsets, _| offsets.start != 100,
                |offsets, summary| {
                    assert!(summary.is_ascending);
                    assert_eq!(summary.message_bytes, (offsets.end - offsets.start) * 100);
                    visited.push(offsets.start);
                },
            )
            .unwrap();
        let expected = [0].into_iter().chain(100..=200).chain([301]);
        assert_eq!(visited, Vec::from_iter(expected));
    }
}
