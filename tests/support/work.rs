//! Counts the work of analysing a RocketMQ store.

use super::incidents::LOG;
use std::cell::Cell;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::store::stripes::{ScanTask, StripeResults};
use storescope_bytes::store::{FileMemo, ReadAt, ReadError, Store, StorePath};
use storescope_engine::{Analysis, AssessmentScope, input};
use storescope_model::broker::RecoveryOptions;

pub struct Work {
    pub analysis: Analysis,
    log: Rc<Meter>,
    checkpoint: Rc<Meter>,
}

impl Work {
    pub fn watch(store: Store) -> Self {
        let mut opened = input::open(store);
        let [log, checkpoint] =
            [LOG, "checkpoint"].map(|path| Meter::insert(&mut opened.store, path));
        let options = RecoveryOptions {
            disk_usage: Some(fixtures::disk::USAGE_PERCENT),
            ..RecoveryOptions::default()
        };
        Self {
            analysis: Analysis::new(opened, &options, AssessmentScope::default()),
            log,
            checkpoint,
        }
    }

    /// Each simulated startup loads `checkpoint`, so this limits their number.
    pub fn checkpoint_loads(&self) -> u64 {
        self.checkpoint.reads.get()
    }

    /// Returns the size of the records in the first log file that were visited one by one.
    pub fn visited_bytes(&self) -> u64 {
        self.log.visited_bytes.get()
    }
}

/// Counts the reads of a file, and the bytes of the records whose summaries are visited.
struct Meter {
    file: Rc<dyn ReadAt>,
    reads: Cell<u64>,
    visited_bytes: Rc<Cell<u64>>,
}

impl Meter {
    fn insert(store: &mut Store, path: &str) -> Rc<Self> {
        let path = StorePath::new(path);
        let meter = Rc::new(Self {
            file: store.get(&path).unwrap().clone(),
            reads: Cell::new(0),
            visited_bytes: Rc::default(),
        });
        store.insert(path, meter.clone());
        meter
    }
}

impl ReadAt for Meter {
    fn size(&self) -> u64 {
        self.file.size()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.reads.update(|reads| reads + u64::from(offset == 0));
        self.file.read_exact_at(offset, buf)
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let bytes = self.visited_bytes.clone();
        let results = self.file.start_parallel_scan(task)?;
        Some(Box::new(results.inspect(move |records| {
            bytes.update(|bytes| bytes + records.stop - records.start);
        })))
    }

    fn memo(&self, range: &Range<u64>) -> Option<&FileMemo> {
        self.file.memo(range)
    }
}
