//! The page's connection to one web worker. A crash is reported once, after which the link must be
//! dropped.

use super::crash_reason::CrashReason;
use super::input::InputFiles;
use super::outbox::WorkerSendQueue;
use super::pending::PendingReplies;
use super::query::Query;
use super::state::LoadedStore;
use crate::js;
use crate::landing::fetch;
use crate::wire::{self, WorkerMessageAttachments};
use gloo::timers::callback::Timeout;
use js_sys::Array;
use std::cell::RefCell;
use std::rc::Rc;
use storescope_model::broker::RecoveryOptions;
use storescope_view::protocol::{
    BUILD, CHUNK_ITEMS, OutcomeChunk, OutcomeDetail, Request, Response, TrailingZeroOffsets,
};
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Url, Worker, WorkerOptions};
use yew::Callback;

/// An event from a worker.
#[derive(Clone, Debug, PartialEq)]
pub enum WorkerEvent {
    Response(Box<Response>),
    /// A chunk of an outcome, with the JSON in which it arrived.
    Part(OutcomeChunk, JsValue),
    /// The worker has crashed.
    Crashed(CrashReason),
}

/// How long to wait before reporting a worker's error event. A more informative panic message may
/// still arrive in that time.
const PANIC_MESSAGE_WAIT_MS: u32 = 100;

/// Owns a web worker and tracks which data it has received. Dropping the link terminates the
/// worker.
pub struct WorkerConnection {
    worker: Worker,
    outbox: Rc<WorkerSendQueue>,
    pending: Rc<RefCell<PendingReplies>>,
    outcome_detail: OutcomeDetail,
    zero_tails: Option<Rc<TrailingZeroOffsets>>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(ErrorEvent)>,
}

impl WorkerConnection {
    /// Starts a worker with the given name, whose events go to the callback.
    pub fn start(name: &str, on_event: Callback<WorkerEvent>) -> Result<Self, String> {
        let options = WorkerOptions::new();
        options.set_name(name);
        let worker = Worker::new_with_options(&fetch::asset_url("worker.js"), &options)
            .map_err(|error| js::error_message(&error))?;
        let on_send_failure = on_event.reform(|why| WorkerEvent::Crashed(CrashReason::Error(why)));
        let pending: Rc<RefCell<PendingReplies>> = Rc::default();
        let on_message = {
            let pending = Rc::clone(&pending);
            let on_event = on_event.clone();
            Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
                let event = decode_event(&event.data());
                if let WorkerEvent::Response(response) = &event {
                    pending.borrow_mut().on_response(response);
                }
                on_event.emit(event);
            })
        };
        let on_error = delayed_error_handler(on_event);
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self {
            outbox: WorkerSendQueue::new(worker.clone(), on_send_failure),
            worker,
            pending,
            outcome_detail: OutcomeDetail::Nothing,
            zero_tails: None,
            _on_message: on_message,
            _on_error: on_error,
        })
    }

    /// Opens a store in the worker and sends it all the files.
    pub fn open_store(&self, files: &Rc<InputFiles>) {
        self.send(Request::Open {
            build: BUILD.to_owned(),
            name: files.names.name.clone(),
            dirs: files.names.dirs.clone(),
        });
        for from in (0..files.handles.len()).step_by(CHUNK_ITEMS) {
            let all = files.clone();
            self.outbox.send(move || {
                let some = from..all.handles.len().min(from + CHUNK_ITEMS);
                let add = Request::Add {
                    files: all.names.files[some.clone()].to_vec(),
                };
                let files = &all.handles[some];
                wire::encode_message(&add, WorkerMessageAttachments { text: None, files })
            });
        }
    }

    /// Forwards the outcome of another worker's recovery, unless this worker already has the
    /// `needed` parts.
    pub fn send_outcome(
        &mut self,
        loaded: &LoadedStore,
        options: &RecoveryOptions,
        needed: OutcomeDetail,
    ) {
        if self.outcome_detail >= needed {
            return;
        }
        let needed_chunks = loaded.chunks.iter().filter(|(detail, _)| *detail <= needed);
        for (_, json) in needed_chunks {
            let json = json.clone();
            self.outbox.send(move || {
                let text = Some(&json);
                wire::encode_message(
                    &Request::OutcomePart,
                    WorkerMessageAttachments { text, files: &[] },
                )
            });
        }
        self.outcome_detail = needed;
        self.send(Request::OutcomeComplete {
            asked: options.clone(),
            losses: loaded.outcome.losses,
        });
    }

    /// Sends the offset at which each file's zero-filled unused space starts, so that the worker
    /// need not read that space. Does nothing if the worker already has these offsets.
    pub fn send_unused_space_offsets(&mut self, tails: Rc<TrailingZeroOffsets>) {
        let previous = self.zero_tails.replace(tails.clone());
        if previous.is_none_or(|previous| !Rc::ptr_eq(&previous, &tails)) {
            self.send(Request::ZeroTails(Box::new(TrailingZeroOffsets::clone(
                &tails,
            ))));
        }
    }

    /// Records that the worker's copy of the outcome is valid only up to the detail level
    /// `still_true`, so that the rest is sent again when needed.
    pub fn invalidate_outcome_above_detail(&mut self, still_true: OutcomeDetail) {
        self.outcome_detail = self.outcome_detail.min(still_true);
    }

    /// Sends a query to a worker that has no other unanswered one. The reply therefore needs no
    /// unique id.
    pub fn send_single_query(&self, query: impl Query) {
        let question = query.into_question();
        self.send(Request::Ask { id: 0, question });
    }

    /// Queues a request for the worker.
    pub fn send(&self, request: Request) {
        self.pending.borrow_mut().on_request(&request);
        self.outbox
            .send(move || wire::encode_message(&request, WorkerMessageAttachments::default()));
    }
}

impl Drop for WorkerConnection {
    /// Terminates the worker, which is the only way to interrupt its computation.
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

/// Returns a handler that reports a worker's error event as a crash after a delay, in which a more
/// informative panic message may still arrive.
fn delayed_error_handler(on_event: Callback<WorkerEvent>) -> Closure<dyn FnMut(ErrorEvent)> {
    // The closure owns the timer, so that a later error or the end of the link cancels it.
    let mut error_timer = None;
    Closure::new(move |event: ErrorEvent| {
        let on_event = on_event.clone();
        let reason = CrashReason::from_browser_error(&event.message());
        let _ = error_timer.insert(Timeout::new(PANIC_MESSAGE_WAIT_MS, move || {
            on_event.emit(WorkerEvent::Crashed(reason));
        }));
    })
}

fn decode_event(data: &JsValue) -> WorkerEvent {
    match wire::decode_message::<Response>(data) {
        Ok(Response::Ready { build }) if build != BUILD => {
            WorkerEvent::Crashed(CrashReason::OtherBuild)
        }
        Ok(Response::Died { why }) => WorkerEvent::Crashed(CrashReason::Error(why)),
        Ok(Response::Part(part)) => WorkerEvent::Part(
            part,
            js::get_property(data, wire::MESSAGE).unwrap_or_default(),
        ),
        Ok(Response::Answered { id, mut answer }) => {
            if let Some(file) = attached_file_url(data) {
                answer.set_download_url(file);
            }
            WorkerEvent::Response(Box::new(Response::Answered { id, answer }))
        }
        Ok(response) => WorkerEvent::Response(Box::new(response)),
        Err(why) => WorkerEvent::Crashed(CrashReason::Error(why)),
    }
}

/// Returns an object URL for the file attached to a message.
fn attached_file_url(data: &JsValue) -> Option<String> {
    let files: Array = js::get_property(data, wire::FILES)?.dyn_into().ok()?;
    Url::create_object_url_with_blob(&files.get(0).dyn_into().ok()?).ok()
}
