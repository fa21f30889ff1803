//! Sends messages to a worker in order. A large store or outcome takes hundreds of messages, so
//! they are sent in time slices, between which the page can render and handle input.

use crate::js;
use gloo::timers::callback::Timeout;
use js_sys::Date;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use web_sys::Worker;
use yew::Callback;

/// Encodes a message just before it is sent.
type LazyMessage = Box<dyn FnOnce() -> Result<JsValue, String>>;

/// How long messages are sent without a break before the page may render and handle input.
const TIME_SLICE_MS: f64 = 15.0;

/// The queue of messages for one worker.
pub struct WorkerSendQueue {
    worker: Worker,
    failed: Callback<String>,
    waiting: RefCell<VecDeque<LazyMessage>>,
    /// The time spent sending in the current slice.
    worked_ms: Cell<f64>,
}

impl WorkerSendQueue {
    /// Creates the queue. `failed` receives the error if a message cannot be encoded or posted.
    pub fn new(worker: Worker, failed: Callback<String>) -> Rc<Self> {
        Rc::new(Self {
            worker,
            failed,
            waiting: RefCell::default(),
            worked_ms: Cell::default(),
        })
    }

    /// Queues a message, and sends it at once if the current time slice is not used up.
    pub fn send(self: &Rc<Self>, encode: impl FnOnce() -> Result<JsValue, String> + 'static) {
        self.waiting.borrow_mut().push_back(Box::new(encode));
        let is_slice_used_up = self.worked_ms.get() >= TIME_SLICE_MS;
        if !is_slice_used_up {
            self.send_queued();
        }
    }

    fn send_queued(self: &Rc<Self>) {
        while self.worked_ms.get() < TIME_SLICE_MS {
            let Some(encode) = self.waiting.borrow_mut().pop_front() else {
                return;
            };
            let began = Date::now();
            if let Err(error) = encode().and_then(|message| self.post(&message)) {
                self.waiting.borrow_mut().clear();
                return self.failed.emit(error);
            }
            self.worked_ms.update(|ms| ms + Date::now() - began);
        }
        let outbox = Rc::downgrade(self);
        let next_slice = move || {
            if let Some(outbox) = outbox.upgrade() {
                outbox.worked_ms.set(0.0);
                outbox.send_queued();
            }
        };
        Timeout::new(0, next_slice).forget();
    }

    fn post(&self, message: &JsValue) -> Result<(), String> {
        let posted = self.worker.post_message(message);
        posted.map_err(|error| js::error_message(&error))
    }
}
