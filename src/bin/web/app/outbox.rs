//! Messages on their way to a worker, in order. A few leave at once; of the hundreds that hold a large store's files or its outcome some
//! leave at a time, and between them the page draws and answers.

use crate::wire;
use gloo::timers::callback::Timeout;
use js_sys::Date;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use web_sys::Worker;
use yew::Callback;

/// A message is packed when it is its turn.
type Pack = Box<dyn FnOnce() -> Result<JsValue, String>>;

/// So long is posted, then the page rests.
const WORK_MS: f64 = 15.0;

pub struct Outbox {
    worker: Worker,
    failed: Callback<String>,
    waiting: RefCell<VecDeque<Pack>>,
    /// Since the last rest.
    worked_ms: Cell<f64>,
}

impl Outbox {
    pub fn to(worker: Worker, failed: Callback<String>) -> Rc<Self> {
        Rc::new(Self {
            worker,
            failed,
            waiting: RefCell::default(),
            worked_ms: Cell::default(),
        })
    }

    pub fn send(self: &Rc<Self>, pack: impl FnOnce() -> Result<JsValue, String> + 'static) {
        self.waiting.borrow_mut().push_back(Box::new(pack));
        let is_resting = self.worked_ms.get() >= WORK_MS;
        if !is_resting {
            self.work();
        }
    }

    fn work(self: &Rc<Self>) {
        while self.worked_ms.get() < WORK_MS {
            let Some(pack) = self.waiting.borrow_mut().pop_front() else {
                return;
            };
            let began = Date::now();
            if let Err(why) = pack().and_then(|message| self.post(&message)) {
                self.waiting.borrow_mut().clear();
                return self.failed.emit(why);
            }
            self.worked_ms.update(|ms| ms + Date::now() - began);
        }
        let outbox = Rc::downgrade(self);
        let rested = move || {
            if let Some(outbox) = outbox.upgrade() {
                outbox.worked_ms.set(0.0);
                outbox.work();
            }
        };
        Timeout::new(0, rested).forget();
    }

    fn post(&self, message: &JsValue) -> Result<(), String> {
        let posted = self.worker.post_message(message);
        posted.map_err(|error| wire::describe(&error))
    }
}
