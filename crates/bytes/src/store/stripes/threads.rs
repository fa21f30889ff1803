//! Scans stripes on native threads. Each stripe goes to the next free thread, which both reads and
//! validates it, so that its bytes stay in one core's cache.

use super::{ScanTask, StripeResults, StripeScanState, VerifiedRecordRange};
use crate::decode::num::{u64_of, usize_of};
use crate::store::ReadAt;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::sync::{Arc, Mutex, Weak};

/// A pool of threads that scan one file in parallel, one stripe (a fixed-size byte range) at a
/// time.
pub struct ScanThreadPool {
    /// The scan state of the calling thread, which also scans parts of the file while it waits for
    /// results.
    own_worker: ScanWorker,
    jobs: Arc<Mutex<Receiver<StripeJob>>>,
    job_sender: Sender<StripeJob>,
    /// One result channel for each queued part of the file, in file order. The last queued part
    /// ends at `queued_to`.
    pending_results: VecDeque<Receiver<Vec<VerifiedRecordRange>>>,
    queued_to: u64,
}

type StripeJob = (Range<u64>, SyncSender<Vec<VerifiedRecordRange>>);

/// The size of a thread's part of the file, in read blocks. With this many, searching for the
/// part's first record is a small overhead.
const READS_PER_STRIPE: u64 = 16;
/// The number of file parts queued per thread, so that no thread sleeps. Waking a thread costs as
/// much as scanning a hundred messages.
const STRIPES_PER_THREAD: usize = 4;
/// How far a thread first reads past the end of its part of the file, to complete the last record.
/// Most records are shorter than this.
const OVERRUN_BYTES: u64 = 4 << 10;

impl ScanThreadPool {
    /// Starts a scan with `threads` threads in addition to the calling one. Returns `None` if
    /// `threads` is zero.
    pub fn start_scan<F>(file: &F, task: ScanTask, threads: usize) -> Option<StripeResults>
    where
        F: ReadAt + Clone + Send + 'static,
    {
        if threads == 0 {
            return None;
        }
        let new_worker = || ScanWorker {
            file: Box::new(file.clone()),
            task: task.clone(),
            scan: StripeScanState::new(task.clone()),
        };
        let (job_sender, jobs) = channel();
        let mut pool = Self {
            own_worker: new_worker(),
            jobs: Arc::new(Mutex::new(jobs)),
            job_sender,
            pending_results: VecDeque::new(),
            queued_to: 0,
        };
        for _ in 0..threads {
            for _ in 0..STRIPES_PER_THREAD {
                pool.queue_stripe();
            }
            let worker = new_worker();
            // The reference is weak, so that dropping the pool ends the thread.
            let jobs = Arc::downgrade(&pool.jobs);
            // If a thread cannot be spawned, the others do its work.
            let _ = std::thread::Builder::new().spawn(move || worker.run_jobs(&jobs));
        }
        let stripes = std::iter::from_fn(move || pool.next_stripe());
        Some(Box::new(stripes.flatten()))
    }

    fn queue_stripe(&mut self) {
        let len =
            u64_of(self.own_worker.file.preferred_read_size()).saturating_mul(READS_PER_STRIPE);
        let start = self.queued_to;
        self.queued_to = start.saturating_add(len).min(self.own_worker.task.size());
        let (sender, receiver) = sync_channel(1);
        if start < self.queued_to
            && self
                .job_sender
                .send((start..self.queued_to, sender))
                .is_ok()
        {
            self.pending_results.push_back(receiver);
        }
    }

    /// Returns the scan results for the next part of the file. The calling thread scans queued
    /// parts instead of waiting, so one thread per core is enough.
    fn next_stripe(&mut self) -> Option<Vec<VerifiedRecordRange>> {
        self.queue_stripe();
        let receiver = self.pending_results.pop_front()?;
        loop {
            if let Ok(runs) = receiver.try_recv() {
                return Some(runs);
            }
            let jobs = self.jobs.try_lock().ok();
            match jobs.and_then(|jobs| jobs.try_recv().ok()) {
                Some(job) => self.own_worker.scan_stripe(job),
                None => return receiver.recv().ok(),
            }
        }
    }
}

/// The state of one scanning thread.
struct ScanWorker {
    file: Box<dyn ReadAt + Send>,
    task: ScanTask,
    scan: StripeScanState,
}

impl ScanWorker {
    /// Scans queued parts of the file until the pool is dropped.
    fn run_jobs(mut self, jobs: &Weak<Mutex<Receiver<StripeJob>>>) {
        let next = || jobs.upgrade()?.lock().ok()?.recv().ok();
        while let Some(job) = next() {
            self.scan_stripe(job);
        }
    }

    fn scan_stripe(&mut self, (stripe, sender): StripeJob) {
        let mut runs = Vec::new();
        self.scan.begin(stripe.clone());
        while let Some(from) = self.scan.wants() {
            let len = match from.checked_sub(stripe.end) {
                None => u64_of(self.file.preferred_read_size()),
                Some(beyond) => beyond.max(OVERRUN_BYTES),
            };
            let left = self.task.size().saturating_sub(from);
            let buffer = self.scan.input_buffer(usize_of(len.min(left)));
            // A read error only ends this part of the parallel scan. The caller's sequential scan
            // then reads the same range, and reports the error.
            let from = self.task.part.start.saturating_add(from);
            if self.file.read_exact_at(from, buffer).is_err() {
                break;
            }
            runs.extend(self.scan.scan_buffered_bytes());
        }
        runs.push(self.scan.end());
        // Ignore a send error, which only means that the caller no longer needs the results.
        let _ = sender.send(runs);
    }
}
