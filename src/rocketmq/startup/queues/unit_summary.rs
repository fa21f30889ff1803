//! Summarizes the valid entries at the start of a queue file, so that later passes need not read
//! them again.
//!
//! Recovery reads up to three files per queue, and opening a file can take longer than reading it.
//! Workers therefore summarize the next few files in advance. The sequential scan still finds where
//! the entries end and makes all decisions.

use crate::decode::Cursor;
use crate::decode::num::{long_of, u64_of, usize_of};
use crate::rocketmq::format::consume_queue::{self, UNIT_U64, Unit};
use crate::rocketmq::format::queue_ext;
use crate::rocketmq::startup::record::entry_digest::QueueEntryDigest;
use crate::store::overlay::{FileNo, Overlay};
use crate::store::stripes::{
    ParallelScan, ParallelScanLookup, RecordScanner, ScanBuffer, ScanProgress,
};
use crate::store::{PAGE, ReadAt};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// A summary of consecutive consume queue entries.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct QueueEntrySummary {
    pub units: i32,
    /// The lowest log offset that the entries point to, or `i64::MIN` if one is a padding entry.
    /// `furthest` is the highest.
    pub nearest: i64,
    pub furthest: i64,
    pub places: QueueEntryDigest,
    pub last: Option<Unit>,
    /// The offset in the queue's extension files (`ConsumeQueueExt`) from the last entry that has
    /// one.
    pub last_address: Option<i64>,
}

impl QueueEntrySummary {
    const EMPTY: Self = Self {
        units: 0,
        nearest: i64::MAX,
        furthest: -1,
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
        }
        self.units = self.units.wrapping_add(1);
        self.furthest = self.furthest.max(unit.offset);
        self.last = Some(unit);
        self.last_address =
            queue_ext::extension_offset_from_tags_code(unit.tags_code).or(self.last_address);
    }

    fn append(&mut self, next: Self) {
        self.units = self.units.wrapping_add(next.units);
        self.nearest = self.nearest.min(next.nearest);
        self.furthest = self.furthest.max(next.furthest);
        self.places.merge(next.places);
        self.last = next.last.or(self.last);
        self.last_address = next.last_address.or(self.last_address);
    }
}

/// Summarizes consecutive valid entries of one consume queue file. Each worker thread applies the
/// scanner to its own part of the file.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct QueueFileScanner {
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
        let first = self.first_queue_offset.wrapping_add(long_of(before));
        let units = buffer.bytes.as_chunks().0;
        let mut summary = QueueEntrySummary::EMPTY;
        let ours = buffer.until.div_ceil(usize_of(UNIT_U64));
        let units = units.get(..ours).unwrap_or(units);
        for unit in units.iter().map_while(parse_valid_queue_entry) {
            summary.add(unit, self.queue_hash, first);
        }
        // Writing to a `Vec` cannot fail.
        let _ = rmp_serde::encode::write(output, &summary);
        let good = usize_of(summary.bytes());
        let continues = good == units.as_flattened().len();
        let needs = continues.then_some(usize_of(UNIT_U64));
        ScanProgress { good, needs }
    }

    fn serialize_for_worker(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }
}

fn parse_valid_queue_entry(bytes: &[u8; 20]) -> Option<Unit> {
    let unit = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok();
    unit.filter(|unit| unit.is_valid())
}

impl QueueFileScanner {
    fn start_workers(self, file: &dyn ReadAt) -> Option<ParallelScan> {
        // Start workers only if an entry near the end of the first page is valid. Many queues end
        // before that entry, and are faster to read directly.
        let early = (self.file_size / 2).min(u64_of(PAGE));
        let mut unit = [0; 20];
        let number = (early / UNIT_U64).saturating_sub(1);
        file.read_exact_at(number.wrapping_mul(UNIT_U64), &mut unit)
            .ok()?;
        parse_valid_queue_entry(&unit)
            .and_then(|_| ParallelScan::start_in_range(file, 0..self.file_size, self))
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
        let mut summary = QueueEntrySummary::EMPTY;
        if let Some(mut stripes) = self.advance_to_file_scan(wanted, disk) {
            while let ParallelScanLookup::Stretch(run) = stripes.offer_at(summary.bytes())
                && let Ok(more) = rmp_serde::from_slice(&run.notes)
            {
                summary.append(more);
            }
        }
        summary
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
    use crate::store::stripes::tests::ThreadedFile;
    use crate::store::{Store, StorePath};
    use std::rc::Rc;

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
                store.insert(StorePath::new(name), Rc::new(ThreadedFile { bytes, block }));
            }
            let disk = Overlay::over(&store);
            let mut ahead =
                QueueSummaryPrefetcher::new(disk.numbers().map(|file| (file, units)).collect());
            let read = disk.find(&StorePath::new("read")).unwrap();
            assert_eq!(ahead.take(read, &disk), by_hand, "blocks of {block}");
        }
    }
}
