//! Records the results of parallel scans of a file, and replays them to later scans of the same
//! kind.
//!
//! A recording is a map from file positions to the next result. A scan that starts anywhere replays
//! what is recorded there, and reads only the ranges that no earlier scan has reached.

use crate::decode::num::usize_of;
use crate::store::ReadAt;
use crate::store::scan_memory::{RecordedNotes, ScanMemory};
use crate::store::stripes::{ScanTask, StripeResults, StripeScanState, VerifiedRecordRange};
use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};
use std::ops::{Bound, Range};
use std::rc::Rc;

/// One result of a scan. Its offsets are file offsets.
struct RecordedResult {
    /// The position that the scan had reached before this result. Nothing valid was found between
    /// it and `records`.
    from: u64,
    records: Range<u64>,
    notes: RecordedNotes,
}

/// The recorded results of one scanner.
#[derive(Default)]
struct ScanRecording {
    by_end: BTreeMap<u64, RecordedResult>,
    /// The end of the furthest result, whether it was kept or not.
    scanned_to: u64,
    is_rarely_replayed: bool,
}

impl ScanRecording {
    /// Returns the result that a scan gets next when it has reached `offset`.
    fn next_from(&self, offset: u64) -> Option<&RecordedResult> {
        let later = (Bound::Excluded(offset), Bound::Unbounded);
        let (_, result) = self.by_end.range(later).next()?;
        (result.from <= offset).then_some(result)
    }

    /// Records the result of a scan that had reached `from`, if `memory` has room for it.
    fn insert(&mut self, from: u64, result: &VerifiedRecordRange, memory: &ScanMemory) {
        // A range that is scanned a second time may well be scanned a third time.
        let is_repeated = from < self.scanned_to;
        if is_repeated {
            memory.set_keeps_overflow(true);
        }
        self.scanned_to = self.scanned_to.max(result.stop);
        let notes = if self.is_rarely_replayed && !is_repeated {
            memory.keep_if_spare(&result.notes)
        } else {
            memory.keep(&result.notes)
        };
        if let Some(notes) = notes {
            let records = result.start..result.stop;
            let recorded = RecordedResult {
                from,
                records,
                notes,
            };
            self.by_end.insert(result.stop, recorded);
        }
    }
}

/// A serialized scanner, and the range that it scanned if its results depend on that.
type ScanKey = (String, Option<Range<u64>>);

/// The recordings of one file.
#[derive(Default)]
pub(super) struct ScanRecordings(RefCell<HashMap<ScanKey, Rc<RefCell<ScanRecording>>>>);

/// Caches the bytes at a file offset.
type KeepExcerpt = Box<dyn Fn(u64, &[u8])>;

/// The file from which a scan reads whatever is not recorded.
pub(super) enum ScanSource {
    /// The host's file, which its workers may read, and the receiver of the scanner's excerpts.
    Host(Rc<dyn ReadAt>, KeepExcerpt),
    /// A file that is cached in memory. It is scanned on this thread, because workers would bypass
    /// the cache.
    Memory(Rc<dyn ReadAt>),
}

impl ScanRecordings {
    /// Returns the results of a scan, from the recording where there is one and otherwise from the
    /// file.
    pub(crate) fn replay_or_scan(
        &self,
        source: ScanSource,
        task: ScanTask,
        memory: &Rc<ScanMemory>,
    ) -> StripeResults {
        let range = (!task.look.has_independent_records()).then(|| task.part.clone());
        let key = (task.look.serialize_for_worker(), range);
        let recording = self.0.borrow_mut().entry(key).or_default().clone();
        recording.borrow_mut().is_rarely_replayed = task.look.is_rarely_replayed();
        let mut replay = ScanReplay {
            source,
            at: task.part.start,
            task,
            memory: memory.clone(),
            recording,
            live: None,
        };
        // Callers start scans early so that they run in the background, so do not wait for the
        // first result to be requested.
        if replay.recording.borrow().next_from(replay.at).is_none() {
            replay.live = Some(replay.start_scan());
        }
        Box::new(replay)
    }
}

struct ScanReplay {
    source: ScanSource,
    task: ScanTask,
    memory: Rc<ScanMemory>,
    recording: Rc<RefCell<ScanRecording>>,
    /// The highest file offset that any result has reached.
    at: u64,
    /// The scan of the file, which runs while nothing is recorded at `at`.
    live: Option<StripeResults>,
}

impl Iterator for ScanReplay {
    type Item = VerifiedRecordRange;

    fn next(&mut self) -> Option<VerifiedRecordRange> {
        let Range { start, end } = self.task.part;
        if self.at >= end {
            return None;
        }
        let mut result = match self.next_recorded() {
            Some(result) => {
                self.live = None;
                result
            }
            None => self.scan_and_record_next()?,
        };
        self.at = self.at.max(result.stop);
        // A scan of another range may have recorded records that lie partly outside this one. The
        // caller reads those itself.
        if result.start < start || result.stop > end {
            result = VerifiedRecordRange::empty_at(result.stop.min(end));
        }
        Some(VerifiedRecordRange {
            start: result.start.saturating_sub(start),
            stop: result.stop.saturating_sub(start),
            notes: result.notes,
        })
    }
}

impl ScanReplay {
    fn next_recorded(&self) -> Option<VerifiedRecordRange> {
        let recording = self.recording.borrow();
        let result = recording.next_from(self.at)?;
        Some(VerifiedRecordRange {
            start: result.records.start,
            stop: result.records.end,
            notes: result.notes.to_vec()?,
        })
    }

    fn scan_and_record_next(&mut self) -> Option<VerifiedRecordRange> {
        let from = self.at;
        let mut live = self.live.take().unwrap_or_else(|| self.start_scan());
        let result = live.find(|result| result.stop > from)?;
        self.live = Some(live);
        if let ScanSource::Host(_, keep) = &self.source {
            self.task
                .look
                .for_each_excerpt(&result.notes, &mut |at, bytes| {
                    keep(result.start.saturating_add(at), bytes);
                });
        }
        self.recording
            .borrow_mut()
            .insert(from, &result, &self.memory);
        Some(result)
    }

    /// Starts scanning the rest of the task's range. Without workers the calling thread scans, so
    /// that there are still results to record.
    fn start_scan(&self) -> StripeResults {
        let from = self.at;
        let rest = ScanTask {
            part: from..self.task.part.end,
            look: self.task.look.clone(),
        };
        let results = match &self.source {
            ScanSource::Host(file, _) => file
                .start_parallel_scan(rest.clone())
                .unwrap_or_else(|| scan_on_this_thread(file.clone(), rest)),
            ScanSource::Memory(file) => scan_on_this_thread(file.clone(), rest),
        };
        Box::new(results.map(move |result| VerifiedRecordRange {
            start: result.start.saturating_add(from),
            stop: result.stop.saturating_add(from),
            notes: result.notes,
        }))
    }
}

/// Scans the task's range sequentially. Reads start small, because most queue files hold little
/// data.
fn scan_on_this_thread(file: Rc<dyn ReadAt>, task: ScanTask) -> StripeResults {
    const FIRST_READ_BYTES: usize = 64 << 10;
    /// How far the scan jumps after it has lost track of the records.
    const RESUME_DISTANCE_BYTES: u64 = 4 << 20;

    let size = task.size();
    let mut scan = StripeScanState::new(task.clone());
    scan.begin(0..size);
    let mut read_size = FIRST_READ_BYTES;
    let mut scanned_to = 0;
    let next_results = move || {
        if scanned_to >= size {
            return None;
        }
        while let Some(read_start) = scan.wants() {
            let len = read_size.min(usize_of(size.saturating_sub(read_start)));
            // Reads double in size until they reach the size that the file prefers.
            let preferred_size = file.preferred_read_size();
            if read_size < preferred_size {
                read_size = read_size.saturating_mul(2).min(preferred_size);
            }
            // A read error only interrupts this scan. The caller's own sequential scan then reads
            // the same range, and reports the error.
            let offset = task.part.start.saturating_add(read_start);
            if file.read_exact_at(offset, scan.input_buffer(len)).is_err() {
                break;
            }
            let results = scan.scan_buffered_bytes();
            if let Some(last) = results.last() {
                scanned_to = last.stop;
                return Some(results);
            }
        }
        // The scan has stopped. It can resume further on only if records are independent.
        scanned_to = if task.look.has_independent_records() {
            scanned_to.saturating_add(RESUME_DISTANCE_BYTES).min(size)
        } else {
            size
        };
        scan.begin(scanned_to..size);
        // An empty range tells the caller that no further records were verified up to there.
        Some(vec![VerifiedRecordRange::empty_at(scanned_to)])
    };
    Box::new(std::iter::from_fn(next_results).flatten())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn discarded_results_are_kept_when_they_are_scanned_again() {
        let memory = ScanMemory::new(25_000, crate::store::TEMP_FILE);
        memory.set_keeps_overflow(false);
        let mut recording = ScanRecording::default();
        for (scanned, kept) in [(0..10, 2), (2..10, 10)] {
            for start in scanned {
                let result = VerifiedRecordRange {
                    start,
                    stop: start + 1,
                    notes: vec![7; 10_000],
                };
                recording.insert(start, &result, &memory);
            }
            assert_eq!(recording.by_end.len(), kept);
        }
    }
}
