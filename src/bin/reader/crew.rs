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
    all: Vec<Rc<Member>>,
    /// Who gets the next lane.
    turn: Cell<usize>,
    pub shape: Shape,
    failed: Cell<bool>,
}

struct Member {
    worker: Worker,
    /// The rings of its lanes that have ended: a browser is slow to give shared memory, and to take it back. No other worker gets them: so
    /// a lane that has not yet heard of its end cannot write into what the next one has sent.
    spare: RefCell<Vec<Uint8Array>>,
}

impl Workers {
    /// Those that `static/worker.js` brought up, if it did.
    pub fn find() -> Option<Self> {
        let crew = wire::get(&js_sys::global(), NAME)?;
        let all: Array = wire::get(&crew, "all")?.dyn_into().ok()?;
        let member = |worker: JsValue| Member {
            worker: worker.unchecked_into(),
            spare: RefCell::default(),
        };
        Some(Self {
            shape: serde_wasm_bindgen::from_value(crew).ok()?,
            all: all.into_iter().map(member).map(Rc::new).collect(),
            turn: Cell::new(0),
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
        let mut lanes = Lanes {
            workers: self.clone(),
            pipes: Vec::new(),
            end: Some(task.size()),
        };
        for lane in (0..shape.lanes).take(task.size().div_ceil(stripe) as usize) {
            let member = self.all.get(self.turn.get())?;
            self.turn.update(|turn| (turn + 1) % self.all.len());
            let spare = member.spare.borrow_mut().pop();
            let ring = spare.or_else(|| new_ring(shape.pipe))?;
            let filled = Int32Array::new(&SharedArrayBuffer::new(4));
            let pipe = Pipe::new(ring.clone(), filled.clone());
            lanes.pipes.push((pipe, member.clone()));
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
            member.worker.post_message(&order).ok()?;
        }
        Some(Box::new(lanes))
    }
}

/// `None` where the browser has not so much memory.
fn new_ring(bytes: u32) -> Option<Uint8Array> {
    let shared: Function = wire::get(&js_sys::global(), "SharedArrayBuffer")?.into();
    let memory = Reflect::construct(&shared, &Array::of1(&bytes.into()));
    Some(Uint8Array::new(&memory.ok()?))
}

/// The lanes of one file, seen by the worker that scans.
struct Lanes {
    workers: Rc<Workers>,
    /// It is the turn of the first.
    pipes: Vec<(Pipe, Rc<Member>)>,
    /// Of the last stripe, until that has come.
    end: Option<u64>,
}

impl Iterator for Lanes {
    type Item = Stretch;

    fn next(&mut self) -> Option<Stretch> {
        if self.end.is_none() || !self.workers.are_up() {
            return None;
        }
        let stretch = self.pipes.first_mut()?.0.receive();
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
        for (pipe, member) in self.pipes.drain(..) {
            member.spare.borrow_mut().push(pipe.close());
        }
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
