//! Records the results of parallel scans of a file, and replays them to later scans of the same kind.

use super::SharedCacheState;
use crate::decode::num::{u64_of, usize_of};
use crate::store::ReadAt;
use crate::store::stripes::{ScanTask, StripeResults, StripeScanState, VerifiedRecordRange};
use std::cell::RefCell;
use std::collections::HashMap;
use std::ops::Range;
use std::rc::Rc;

/// The approximate memory overhead of one cached scan result, excluding the scanner's output bytes.
const RUN_OVERHEAD_BYTES: u64 = 64;

/// The cached results of a parallel scan, in file order. They end where the caller stopped reading or the memory budget ran out.
type ScanRecording = Rc<RefCell<Vec<VerifiedRecordRange>>>;

/// The cached results of earlier scans of one file, keyed by scanner and byte range.
#[derive(Default)]
pub(super) struct ScanRecordings(RefCell<HashMap<(String, Range<u64>), ScanRecording>>);

impl ScanRecordings {
    /// Returns the results of a scan. Results cached from an earlier scan come first, and the rest are read from the file.
    pub fn replay_or_scan(
        &self,
        file: &Rc<dyn ReadAt>,
        task: ScanTask,
        shared: &Rc<SharedCacheState>,
    ) -> StripeResults {
        let key = (task.look.in_words(), task.part.clone());
        let recording = self.0.borrow_mut().entry(key).or_default().clone();
        // If no results are cached, start scanning now instead of lazily. Callers start scans early so that they run in the background.
        let is_new = recording.borrow().is_empty();
        Box::new(ScanReplay {
            live: is_new.then(|| start_scan(file, &task, 0)),
            file: file.clone(),
            task,
            shared: shared.clone(),
            recording,
            next: 0,
            reached: 0,
        })
    }
}

struct ScanReplay {
    file: Rc<dyn ReadAt>,
    task: ScanTask,
    shared: Rc<SharedCacheState>,
    recording: ScanRecording,
    /// The index of the next result.
    next: usize,
    /// The highest end offset of any result so far, relative to the start of the scanned range.
    reached: u64,
    /// The real scan of the file, which takes over when the cached results run out.
    live: Option<StripeResults>,
}

impl Iterator for ScanReplay {
    type Item = VerifiedRecordRange;

    fn next(&mut self) -> Option<VerifiedRecordRange> {
        let recorded = match self.live {
            Some(_) => None,
            None => self
                .recording
                .borrow()
                .get(self.next)
                .and_then(decompress_recorded_scan_result),
        };
        let run = recorded.or_else(|| self.scan_and_record_next())?;
        self.next = self.next.saturating_add(1);
        self.reached = self.reached.max(run.stop);
        Some(run)
    }
}

impl ScanReplay {
    fn scan_and_record_next(&mut self) -> Option<VerifiedRecordRange> {
        let resume = || start_scan(&self.file, &self.task, self.reached);
        let run = self.live.get_or_insert_with(resume).next()?;
        let mut recording = self.recording.borrow_mut();
        if recording.len() == self.next && self.shared.scans.0.get() > RUN_OVERHEAD_BYTES {
            let mut notes = lz4_flex::compress_prepend_size(&run.notes);
            notes.shrink_to_fit();
            if self
                .shared
                .scans
                .try_reserve_bytes(u64_of(notes.len()).saturating_add(RUN_OVERHEAD_BYTES))
            {
                recording.push(VerifiedRecordRange { notes, ..run });
            }
        }
        Some(run)
    }
}

/// Decompresses a cached scan result. Results are cached compressed, because topics and properties repeat from record to record.
fn decompress_recorded_scan_result(recorded: &VerifiedRecordRange) -> Option<VerifiedRecordRange> {
    let notes = lz4_flex::decompress_size_prepended(&recorded.notes).ok()?;
    Some(VerifiedRecordRange { notes, ..*recorded })
}

/// Starts scanning the task's range, `skip` bytes after its start. Without worker threads, the calling thread scans, so that there are
/// still results to cache.
fn start_scan(file: &Rc<dyn ReadAt>, task: &ScanTask, skip: u64) -> StripeResults {
    let rest = ScanTask {
        part: task.part.start.saturating_add(skip)..task.part.end,
        look: task.look.clone(),
    };
    if rest.part.is_empty() {
        return Box::new(std::iter::empty());
    }
    let results = file.crew(rest.clone());
    let results = results.unwrap_or_else(|| scan_on_this_thread(file.clone(), rest));
    Box::new(results.map(move |run| VerifiedRecordRange {
        start: run.start.saturating_add(skip),
        stop: run.stop.saturating_add(skip),
        ..run
    }))
}

/// Scans the task's whole range sequentially, up to the first invalid record. Reads start small, because most queue files hold little data.
fn scan_on_this_thread(file: Rc<dyn ReadAt>, task: ScanTask) -> StripeResults {
    let mut walk = StripeScanState::new(task.clone());
    walk.begin(0..task.size());
    let end = walk.end();
    let mut block: usize = 64 << 10;
    let runs = std::iter::from_fn(move || {
        loop {
            let from = walk.wants()?;
            let len = block.min(usize_of(task.size().saturating_sub(from)));
            block = block.saturating_mul(2).min(file.block().max(block));
            // A read error only ends this scan. The recovery's own sequential scan then reads the same range, and reports the error.
            let offset = task.part.start.saturating_add(from);
            file.read_exact_at(offset, walk.input_buffer(len)).ok()?;
            if let Some(run) = walk.scan_buffered_bytes() {
                return Some(run.clone());
            }
        }
    });
    Box::new(runs.chain([end]))
}
