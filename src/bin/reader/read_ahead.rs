//! A large file read ahead by a worker of its own (`static/ahead.js`) while this one checks what is there already.
//!
//! The two share a ring of slots, which a page may only do that is isolated from other origins; where it is not, or when the other
//! worker does not answer, files are read here, one block after the other. One file at a time is read ahead: a scan goes from front to
//! back and never returns.

use js_sys::{Atomics, Int32Array, Object, Reflect, SharedArrayBuffer, Uint8Array};
use std::cell::{Cell, LazyCell, RefCell};
use std::ops::Range;
use wasm_bindgen::prelude::*;
use web_sys::{Blob, Worker};

/// How much a scan should ask for at once: what is still in the processor's cache when it is checked.
pub const BLOCK: usize = 1 << 20;
/// A shorter rest of a file is read before the other worker has heard of it.
pub const WORTH_IT: u64 = 16 << 20;
/// Who has read so much of a file, one piece behind the other, scans it.
const SCANNED: u64 = 2 << 20;
/// Each is a stream of the browser's, which takes some milliseconds to begin.
const SLOT: u64 = 24 << 20;
const SLOTS: u64 = 4;
/// Longer than any disk takes for its next bytes. Then this worker reads for itself.
const PATIENCE_MS: f64 = 10_000.0;

pub struct ReadAhead {
    worker: Worker,
    ring: LazyCell<Uint8Array>,
    stream: RefCell<Option<Stream>>,
    /// What was read last without it, one piece behind the other.
    run: Cell<Option<(Blob, Range<u64>)>>,
    failed: Cell<bool>,
}

/// What is read ahead of one file: from `start` on, one slice after the other, each into the next slot.
struct Stream {
    file: Blob,
    start: u64,
    /// Word 0: 1 when nobody wants more. Word 1 + n: the bytes in slot n by now; 0 frees it, −1 where reading failed.
    state: Int32Array,
    /// The first slice whose slot is not freed.
    held: u64,
}

impl ReadAhead {
    /// With the worker that `static/worker.js` brought up, if it did.
    pub fn find() -> Option<Self> {
        let worker = Reflect::get(&js_sys::global(), &"ahead".into()).ok()?;
        Some(Self {
            worker: worker.dyn_into().ok()?,
            ring: LazyCell::new(|| Uint8Array::new(&SharedArrayBuffer::new((SLOT * SLOTS) as u32))),
            stream: RefCell::new(None),
            run: Cell::new(None),
            failed: Cell::new(false),
        })
    }

    pub fn works(&self) -> bool {
        !self.failed.get()
    }

    /// Fills `buf` from what was read ahead; `false` where the caller must read it.
    pub fn read(&self, file: &Blob, offset: u64, buf: &mut [u8]) -> bool {
        let wanted = offset..offset + buf.len() as u64;
        if !self.works() || buf.len() as u64 > SLOT || wanted.end > file.size() as u64 {
            return false;
        }
        let mut stream = self.stream.borrow_mut();
        if !stream
            .as_ref()
            .is_some_and(|stream| stream.reaches(file, &wanted))
        {
            if !self.is_scan(file, wanted) {
                return false;
            }
            // It ends before the next one has the ring.
            *stream = None;
            *stream = self.begin(file, offset).ok();
        }
        self.run.set(None);
        let filled = stream
            .as_mut()
            .is_some_and(|stream| stream.fill(&self.ring, offset, buf));
        if !filled {
            *stream = None;
            self.failed.set(true);
        }
        filled
    }

    /// With this read too.
    fn is_scan(&self, file: &Blob, read: Range<u64>) -> bool {
        if file.size() as u64 - read.start < WORTH_IT {
            return false;
        }
        let start = match self.run.take() {
            Some((last, run)) if last == *file && (run.start..=run.end).contains(&read.start) => {
                run.start
            }
            _ => read.start,
        };
        self.run.set(Some((file.clone(), start..read.end)));
        read.start - start >= SCANNED
    }

    fn begin(&self, file: &Blob, start: u64) -> Result<Stream, JsValue> {
        let state = Int32Array::new(&SharedArrayBuffer::new(4 * (1 + SLOTS as u32)));
        let rest = file.slice_with_f64(start as f64)?;
        let message = Object::new();
        Reflect::set(&message, &"blob".into(), &rest)?;
        Reflect::set(&message, &"ring".into(), &self.ring)?;
        Reflect::set(&message, &"state".into(), &state)?;
        self.worker.post_message(&message)?;
        Ok(Stream {
            file: file.clone(),
            start,
            state,
            held: 0,
        })
    }
}

impl Stream {
    fn reaches(&self, file: &Blob, wanted: &Range<u64>) -> bool {
        let from = self.start + self.held * SLOT;
        self.file == *file && from <= wanted.start && wanted.end <= from + SLOT * SLOTS
    }

    fn fill(&mut self, ring: &Uint8Array, offset: u64, mut buf: &mut [u8]) -> bool {
        let mut at = offset - self.start;
        // Only what lies before this read: the next may begin anywhere in it, with a record that it cut in two.
        while self.held < at / SLOT {
            if !self.wait_for(self.held, SLOT) {
                return false;
            }
            self.free(self.held);
            self.held += 1;
        }
        while !buf.is_empty() {
            let len = (buf.len() as u64).min(SLOT - at % SLOT);
            if !self.wait_for(at / SLOT, at % SLOT + len) {
                return false;
            }
            let (now, later) = buf.split_at_mut(len as usize);
            copy_shared(ring, (at % (SLOT * SLOTS)) as u32, now);
            (at, buf) = (at + len, later);
        }
        true
    }

    /// Until so many bytes of a slice are there.
    fn wait_for(&self, slice: u64, bytes: u64) -> bool {
        while let Ok(there @ 0..) = Atomics::load(&self.state, word_of(slice)) {
            if there as u64 >= bytes {
                return true;
            }
            let woken = Atomics::wait_with_timeout(&self.state, word_of(slice), there, PATIENCE_MS);
            if !woken.is_ok_and(|why| why != "timed-out") {
                break;
            }
        }
        false
    }

    fn free(&self, slice: u64) {
        // Both only fail on an array that is not shared.
        let _ = Atomics::store(&self.state, word_of(slice), 0);
        let _ = Atomics::notify(&self.state, word_of(slice));
    }
}

/// Shared memory is copied word by word where both sides begin alike in a word, else byte by byte, which takes four times as long. So it goes
/// a few bytes too far, and is moved back from there.
fn copy_shared(ring: &Uint8Array, from: u32, to: &mut [u8]) {
    let copy = |from: u32, to: &mut [u8]| ring.subarray(from, from + to.len() as u32).copy_to(to);
    let further = ((from as usize).wrapping_sub(to.as_ptr().addr()) % 8).min(to.len());
    let most = to.len() - further;
    copy(from, &mut to[further..]);
    if further > 0 {
        to.copy_within(further.., 0);
        copy(from + most as u32, &mut to[most..]);
    }
}

fn word_of(slice: u64) -> u32 {
    1 + (slice % SLOTS) as u32
}

impl Drop for Stream {
    /// The other worker may wait for a slot: it is told that nobody wants more.
    fn drop(&mut self) {
        let _ = Atomics::store(&self.state, 0, 1);
        (0..SLOTS).for_each(|slice| self.free(slice));
    }
}
