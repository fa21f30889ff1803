//! The browser's crew: workers (`static/ahead.js`) that stream the stripes of a file and look through them, each with this same program.
//!
//! Stripes go round a few [`Lane`]s, for a browser gives several streams nearly twice as fast as one. Each lane has a [`Pipe`] to the worker
//! that scans, which only a page may have that is isolated from other origins. On any other page, and once a lane has failed, that worker reads
//! for itself.

use super::pipe::{self, Pipe};
use super::read_ahead::Verbatim;
use crate::wire;
use js_sys::{Array, Function, Int32Array, Object, Reflect, SharedArrayBuffer, Uint8Array};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;
use storescope::brokers;
use storescope::store::stripes::{Crew, Look, Stretch, Task, Walk};
use wasm_bindgen::prelude::*;
use web_sys::{Blob, Worker};

/// What `static/worker.js` calls these workers.
pub const NAME: &str = "ahead";

/// How the work is dealt out: `static/worker.js` says it, and why.
#[derive(Clone, Copy, serde::Deserialize)]
pub struct Shape {
    lanes: u32,
    pub least: u64,
    pub stripe: u64,
    pub pipe: u32,
}

pub struct Workers {
    all: Vec<Worker>,
    pub shape: Shape,
    /// The rings of crews that have ended: a browser is slow to give shared memory, and to take it back.
    spare: RefCell<Vec<Uint8Array>>,
    failed: Cell<bool>,
}

impl Workers {
    /// Those that `static/worker.js` brought up, if it did.
    pub fn find() -> Option<Self> {
        let crew = wire::get(&js_sys::global(), NAME)?;
        let all: Array = wire::get(&crew, "all")?.dyn_into().ok()?;
        Some(Self {
            shape: serde_wasm_bindgen::from_value(crew).ok()?,
            all: all.iter().map(JsCast::unchecked_into).collect(),
            spare: RefCell::default(),
            failed: Cell::new(false),
        })
    }

    pub fn are_up(&self) -> bool {
        !self.failed.get()
    }

    /// With stripes that are no longer than `longest`.
    pub fn crew(self: &Rc<Self>, file: &Blob, task: &Task, longest: u64) -> Option<Crew> {
        let shape = self.shape;
        if !self.are_up() || task.size() < shape.least {
            return None;
        }
        let stripe = task.size().div_ceil(shape.lanes.into());
        let stripe = stripe.max(2 * shape.least).min(longest);
        let (start, end) = (task.part.start as f64, task.part.end as f64);
        let blob = file.slice_with_f64_and_f64(start, end).ok()?;
        let rings = self.spare.borrow_mut().pop();
        let mut lanes = Lanes {
            workers: self.clone(),
            rings: rings.or_else(|| new_rings(shape))?,
            pipes: Vec::new(),
            end: Some(task.size()),
        };
        // A ring is always the same worker's: so a lane that has not yet heard of its end cannot write into what the next one has sent.
        let all = (0..shape.lanes).zip(self.all.iter().cycle());
        for (lane, worker) in all.take(task.size().div_ceil(stripe) as usize) {
            let ring = lanes
                .rings
                .subarray(lane * shape.pipe, (lane + 1) * shape.pipe);
            let filled = Int32Array::new(&SharedArrayBuffer::new(4));
            lanes.pipes.push(Pipe::new(ring.clone(), filled.clone()));
            let order = Object::new();
            for (name, value) in [
                ("module", wasm_bindgen::module()),
                ("look", task.look.in_words().into()),
                ("blob", blob.clone().into()),
                ("stripe", (stripe as f64).into()),
                ("first", lane.into()),
                ("every", shape.lanes.into()),
                ("closed", pipe::CLOSED.into()),
                ("ring", ring.into()),
                ("filled", filled.into()),
            ] {
                Reflect::set(&order, &name.into(), &value).ok()?;
            }
            worker.post_message(&order).ok()?;
        }
        Some(Box::new(lanes))
    }
}

/// `None` where the browser has not so much memory.
fn new_rings(shape: Shape) -> Option<Uint8Array> {
    let shared: Function = wire::get(&js_sys::global(), "SharedArrayBuffer")?.into();
    let memory = Reflect::construct(&shared, &Array::of1(&(shape.lanes * shape.pipe).into()));
    Some(Uint8Array::new(&memory.ok()?))
}

/// The lanes of one file, seen by the worker that scans.
struct Lanes {
    workers: Rc<Workers>,
    rings: Uint8Array,
    /// It is the turn of the first.
    pipes: Vec<Pipe>,
    /// Of the last stripe, until that has come.
    end: Option<u64>,
}

impl Iterator for Lanes {
    type Item = Stretch;

    fn next(&mut self) -> Option<Stretch> {
        if self.end.is_none() || !self.workers.are_up() {
            return None;
        }
        let stretch = self.pipes.first_mut()?.receive();
        match &stretch {
            None => self.workers.failed.set(true),
            Some(end) if end.is_empty() => {
                self.end.take_if(|last| *last == end.stop);
                self.pipes.rotate_left(1);
            }
            Some(_) => {}
        }
        stretch
    }
}

impl Drop for Lanes {
    fn drop(&mut self) {
        self.pipes.iter().for_each(Pipe::close);
        self.workers.spare.borrow_mut().push(self.rings.clone());
    }
}

/// One lane, in the worker that streams for it.
#[wasm_bindgen]
pub struct Lane {
    walk: Walk,
    pipe: Pipe,
    unsent: Vec<u8>,
}

#[wasm_bindgen]
impl Lane {
    pub fn open(look: &str, size: f64, ring: Uint8Array, filled: Int32Array) -> Option<Self> {
        let look = match look == Verbatim.in_words() {
            true => Arc::new(Verbatim),
            false => brokers::look_from(look)?,
        };
        let part = 0..size as u64;
        Some(Self {
            walk: Walk::new(Task { part, look }),
            pipe: Pipe::new(ring, filled),
            unsent: Vec::new(),
        })
    }

    pub fn begin(&mut self, start: f64, end: f64) {
        self.walk.begin(start as u64..end as u64);
    }

    pub fn wants_more(&self) -> bool {
        self.walk.wants().is_some()
    }

    pub fn take(&mut self, bytes: &Uint8Array) {
        bytes.copy_to(self.walk.room_for(bytes.length() as usize));
        if let Some(stretch) = self.walk.go_on() {
            pipe::frame(stretch, &mut self.unsent);
        }
    }

    pub fn end(&mut self) {
        pipe::frame(&self.walk.end(), &mut self.unsent);
    }

    /// Returns whether all is sent; throws when nobody wants more.
    pub fn send(&mut self) -> Result<bool, String> {
        self.pipe.send(&mut self.unsent).ok_or("closed")?;
        Ok(self.unsent.is_empty())
    }
}
