//! A pool of web workers (`static/ahead.js`) that scan a file in parallel. The file is divided into
//! byte ranges called stripes. Each worker runs this same program.
//!
//! Stripes are assigned round-robin to a few parallel streams, called [`Lane`]s, because a browser
//! delivers several streams nearly twice as fast as one. Each lane sends its results to the
//! recovery worker through a [`SharedMemoryPipe`], which needs a cross-origin isolated page. On any
//! other page, or after a lane has failed, the recovery worker reads the file itself.

use super::pass_through_scanner::PassThroughScanner;
use super::pipe::{self, SharedMemoryPipe};
use crate::js;
use js_sys::{Array, Function, Int32Array, Object, Reflect, SharedArrayBuffer, Uint8Array};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;
use storescope_bytes::store::stripes::{
    RecordScanner, ScanTask, StripeResults, StripeScanState, VerifiedRecordRange,
};
use storescope_engine::input;
use wasm_bindgen::prelude::*;
use web_sys::{Blob, Worker};

/// The name that `static/worker.js` gives to the workers of the pool.
pub const POOL_WORKER_NAME: &str = "ahead";

/// The settings for parallel scans, from `static/worker.js`: the number of streams, the minimum
/// file size, and the sizes of a worker's part of the file and of its ring buffer.
#[derive(Clone, Copy, serde::Deserialize)]
pub struct ScanPoolConfig {
    lanes: u32,
    #[serde(rename = "least")]
    pub min_scan_bytes: u64,
    #[serde(rename = "stripe")]
    pub max_stripe_bytes: u64,
    #[serde(rename = "pipe")]
    pub ring_bytes: u32,
}

impl ScanPoolConfig {
    /// Returns the stripe size that gives each lane an equal share of a scan. A short scan uses
    /// fewer lanes instead, because handing a stripe to a worker has a fixed cost.
    fn even_stripe_bytes(self, scan_bytes: u64) -> u64 {
        let min_stripe_bytes = 4 * self.min_scan_bytes;
        scan_bytes.div_ceil(self.lanes.into()).max(min_stripe_bytes)
    }
}

/// The workers that are available for parallel scans.
pub struct WorkerPool {
    all: Vec<Rc<PoolWorker>>,
    /// The index of the worker that gets the next stream. Streams are assigned round-robin.
    next_worker: Cell<usize>,
    pub config: ScanPoolConfig,
    failed: Cell<bool>,
}

struct PoolWorker {
    worker: Worker,
    /// The program, until the worker has it.
    unsent_module: Cell<Option<JsValue>>,
    /// The ring buffers of this worker's finished streams, kept for reuse because browsers allocate
    /// and free shared memory slowly. Only the same worker reuses a buffer, so a cancelled stream
    /// that is still running cannot overwrite the data of the next one.
    spare_rings: RefCell<Vec<Uint8Array>>,
}

impl PoolWorker {
    /// Returns a spare ring buffer, or allocates one of this size.
    fn take_ring_buffer(&self, bytes: u32) -> Option<Uint8Array> {
        let spare = self.spare_rings.borrow_mut().pop();
        spare.or_else(|| new_ring_buffer(bytes))
    }
}

/// The inputs that all lanes of one scan share.
struct StripedScan {
    /// The range of the file to scan.
    blob: Blob,
    /// The serialized scanner, which each worker rebuilds.
    scanner: String,
    stripe_bytes: u64,
}

impl WorkerPool {
    /// Returns the pool that `static/worker.js` started, if there is one.
    pub fn from_global_scope() -> Option<Self> {
        let pool = js::get_property(&js_sys::global(), POOL_WORKER_NAME)?;
        let all: Array = js::get_property(&pool, "all")?.dyn_into().ok()?;
        let pool_worker = |worker: JsValue| PoolWorker {
            worker: worker.unchecked_into(),
            unsent_module: Cell::new(Some(wasm_bindgen::module())),
            spare_rings: RefCell::default(),
        };
        Some(Self {
            config: serde_wasm_bindgen::from_value(pool).ok()?,
            all: all.into_iter().map(pool_worker).map(Rc::new).collect(),
            next_worker: Cell::new(0),
            failed: Cell::new(false),
        })
    }

    /// Returns true unless one of the pool's streams has failed.
    pub fn is_healthy(&self) -> bool {
        !self.failed.get()
    }

    /// Starts a parallel scan that splits the file into stripes of at most `max_stripe_bytes`, one
    /// stripe per worker at a time. Returns `None` if the range is too short, the pool has failed
    /// or the browser refuses a call. The caller then reads the file itself.
    pub fn start_scan(
        self: &Rc<Self>,
        file: &Blob,
        task: &ScanTask,
        max_stripe_bytes: u64,
    ) -> Option<StripeResults> {
        let config = self.config;
        if !self.is_healthy() || task.size() < config.min_scan_bytes {
            return None;
        }
        let stripe_bytes = config.even_stripe_bytes(task.size()).min(max_stripe_bytes);
        let stripe_count = task.size().div_ceil(stripe_bytes) as usize;
        let blob = file
            .slice_with_f64_and_f64(task.part.start as f64, task.part.end as f64)
            .ok()?;
        let scan = StripedScan {
            blob,
            scanner: task.look.serialize_for_worker(),
            stripe_bytes,
        };
        // Dropping the results closes their pipes, so an early return stops the started lanes.
        let mut results = ParallelScanResults {
            workers: self.clone(),
            pipes: Vec::new(),
            scan_end: Some(task.size()),
        };
        for lane in (0..config.lanes).take(stripe_count) {
            self.start_lane(lane, &scan, &mut results)?;
        }
        Some(Box::new(results))
    }

    /// Hands one lane of `scan` to the next worker, and adds its pipe to `results`. Returns `None`
    /// if there is no worker or the browser refuses a call.
    fn start_lane(
        &self,
        lane: u32,
        scan: &StripedScan,
        results: &mut ParallelScanResults,
    ) -> Option<()> {
        let pool_worker = self.next_pool_worker()?;
        let ring = pool_worker.take_ring_buffer(self.config.ring_bytes)?;
        let filled = Int32Array::new(&SharedArrayBuffer::new(size_of::<i32>() as u32));
        let pipe = SharedMemoryPipe::new(ring.clone(), filled.clone());
        results.pipes.push((pipe, pool_worker.clone()));
        // `static/ahead.js` reads these properties. It runs the scanner `look` on the stripes
        // `first`, `first + every`, and so on.
        let job = js_object([
            ("module", pool_worker.unsent_module.take().into()),
            ("look", scan.scanner.as_str().into()),
            ("blob", scan.blob.clone().into()),
            ("stripe", (scan.stripe_bytes as f64).into()),
            ("first", lane.into()),
            ("every", self.config.lanes.into()),
            ("closed", pipe::CLOSED.into()),
            ("ring", ring.into()),
            ("filled", filled.into()),
        ])?;
        pool_worker.worker.post_message(&job).ok()
    }

    /// Returns the next worker in round-robin order.
    fn next_pool_worker(&self) -> Option<&Rc<PoolWorker>> {
        let worker = self.all.get(self.next_worker.get())?;
        self.next_worker
            .update(|index| (index + 1) % self.all.len());
        Some(worker)
    }
}

/// Builds a JavaScript object with these properties.
fn js_object(properties: impl IntoIterator<Item = (&'static str, JsValue)>) -> Option<Object> {
    let object = Object::new();
    for (name, value) in properties {
        Reflect::set(&object, &name.into(), &value).ok()?;
    }
    Some(object)
}

/// Allocates a ring buffer in shared memory. Returns `None` if the browser refuses the allocation.
fn new_ring_buffer(bytes: u32) -> Option<Uint8Array> {
    let shared: Function = js::get_property(&js_sys::global(), "SharedArrayBuffer")?.into();
    let memory = Reflect::construct(&shared, &Array::of1(&bytes.into()));
    Some(Uint8Array::new(&memory.ok()?))
}

/// Merges the scan results of one file's parallel streams, and yields them in file order.
struct ParallelScanResults {
    workers: Rc<WorkerPool>,
    /// One pipe per stream, with its worker. The streams scan consecutive parts of the file in
    /// turn, so the list is rotated after each part to keep the next pipe to read at the front.
    pipes: Vec<(SharedMemoryPipe, Rc<PoolWorker>)>,
    /// The end offset of the last part of the file to scan, or `None` once the results for that
    /// part have arrived.
    scan_end: Option<u64>,
}

impl Iterator for ParallelScanResults {
    type Item = VerifiedRecordRange;

    fn next(&mut self) -> Option<VerifiedRecordRange> {
        if self.scan_end.is_none() || !self.workers.is_healthy() {
            return None;
        }
        let scanned = self.pipes.first_mut()?.0.receive();
        match &scanned {
            None => self.workers.failed.set(true),
            Some(end) if end.is_empty() => {
                self.scan_end.take_if(|last| *last == end.stop);
                self.pipes.rotate_left(1);
            }
            Some(_) => {}
        }
        scanned
    }
}

impl Drop for ParallelScanResults {
    fn drop(&mut self) {
        for (pipe, pool_worker) in self.pipes.drain(..) {
            pool_worker.spare_rings.borrow_mut().push(pipe.close());
        }
    }
}

/// One of the parallel streams of a scan. It runs in a pool worker and scans every n-th part of the
/// file. `static/ahead.js` calls its methods.
#[wasm_bindgen]
pub struct Lane {
    scan: StripeScanState,
    pipe: SharedMemoryPipe,
    unsent: Vec<u8>,
}

#[wasm_bindgen]
impl Lane {
    /// Creates a stream that uses the scanner whose serialized form is `look`. Returns `None` if
    /// that scanner is unknown.
    pub fn open(look: &str, size: f64, ring: Uint8Array, filled: Int32Array) -> Option<Self> {
        let look = if look == PassThroughScanner.serialize_for_worker() {
            Arc::new(PassThroughScanner)
        } else {
            input::deserialize_scanner(look)?
        };
        let part = 0..size as u64;
        Some(Self {
            scan: StripeScanState::new(ScanTask { part, look }),
            pipe: SharedMemoryPipe::new(ring, filled),
            unsent: Vec::new(),
        })
    }

    /// Starts scanning the byte range `start..end`, which is this stream's next part of the file.
    pub fn begin(&mut self, start: f64, end: f64) {
        self.scan.begin(start as u64..end as u64);
    }

    /// Returns true if the scanner needs more bytes to finish its current part of the file.
    pub fn wants_more(&self) -> bool {
        self.scan.wants().is_some()
    }

    /// Scans the next bytes of the stream and queues the results.
    pub fn take(&mut self, bytes: &Uint8Array) {
        bytes.copy_to(self.scan.input_buffer(bytes.length() as usize));
        for scanned in self.scan.scan_buffered_bytes() {
            pipe::encode_frame(&scanned, &mut self.unsent);
        }
    }

    /// Queues an empty result, which tells the receiver that the current part of the file is
    /// finished.
    pub fn end(&mut self) {
        pipe::encode_frame(&self.scan.end(), &mut self.unsent);
    }

    /// Sends queued results and returns true if none are left. Throws in JavaScript if the receiver
    /// has closed the pipe.
    pub fn send(&mut self) -> Result<bool, String> {
        self.pipe.send(&mut self.unsent).ok_or("closed")?;
        Ok(self.unsent.is_empty())
    }
}
