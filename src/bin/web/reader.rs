//! The program that runs in the page's web workers. The library answers the requests; this crate
//! adapts browser files and messages.
//!
//! Every worker can answer every request. The page decides which worker simulates the recovery and
//! which one answers queries about the input files.

mod file_io;
mod js;
mod wire;

use file_io::blob_file::{self, BlobFile, StoreReader};
use file_io::blob_writer::BlobWriter;
use file_io::read_ahead::ReadAhead;
use file_io::worker_pool::{self, WorkerPool};
use gloo::timers::callback::Timeout;
use js_sys::Array;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use storescope_bytes::store::{MemoryFileWithMtime, ReadAt, Store, StorePath};
use storescope_engine::worker::{RequestHandler, WorkerHost};
use storescope_language::{Language, fetched};
use storescope_view::protocol::{BUILD, Request, Response};
use wasm_bindgen::prelude::*;
use web_sys::{Blob, DedicatedWorkerGlobalScope, FileReaderSync, MessageEvent};
use wire::WorkerMessageAttachments;

/// The time that the page gets to ask for the advice, before the unused space is verified.
const VERIFICATION_DELAY_MS: u32 = 1000;

fn main() {
    console_error_panic_hook::set_once();
    storescope_model::tool::set_commit(storescope_model::commit_of_program!());
    if let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>()
        && scope.name() != worker_pool::POOL_WORKER_NAME
    {
        match load_texts(&scope) {
            Ok(()) => serve_requests(scope),
            Err(why) => post_response(
                &scope,
                &Response::Died { why },
                WorkerMessageAttachments::default(),
            ),
        }
    }
}

/// Loads the texts that `static/worker.js` has fetched.
fn load_texts(scope: &DedicatedWorkerGlobalScope) -> Result<(), String> {
    let texts = js::get_property(scope, "texts").unwrap_or_default();
    Language::ALL.into_iter().try_for_each(|language| {
        let tag = language.tag();
        wire::string_property(&texts, tag)
            .and_then(|json| fetched::load_json(language, &json))
            .map_err(|why| format!("cannot load the texts for {tag}: {why}"))
    })
}

/// Installs the handler that answers the page's requests, and tells the page that this worker is
/// ready.
fn serve_requests(scope: DedicatedWorkerGlobalScope) {
    forward_panics_to_page(scope.clone());
    let host = Rc::new(BrowserHost {
        scope: scope.clone(),
        input: RefCell::default(),
    });
    let handler = Rc::new(RefCell::new(RequestHandler::new(host.clone())));
    let is_verifying = Rc::new(Cell::new(false));
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        if let Err(why) = answer_request(&event.data(), &host, &handler) {
            host.send_response(&Response::Failed { why }, None);
        }
        // Verification reschedules itself until the result is final, so it is started only once.
        if handler.borrow().is_provisional() && !is_verifying.get() {
            is_verifying.set(true);
            schedule_zeros_verification(
                VERIFICATION_DELAY_MS,
                handler.clone(),
                host.clone(),
                is_verifying.clone(),
            );
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    // The callback must live as long as the worker.
    on_message.forget();
    let build = BUILD.to_owned();
    post_response(
        &scope,
        &Response::Ready { build },
        WorkerMessageAttachments::default(),
    );
}

/// Decodes a message from the page, takes over its attached files, and answers it.
fn answer_request(
    message: &JsValue,
    host: &BrowserHost,
    handler: &RefCell<RequestHandler<BrowserHost>>,
) -> Result<(), String> {
    let request = wire::decode_message(message)?;
    host.receive_files(&request, message)?;
    let text = js::get_property(message, wire::TEXT).and_then(|text| text.as_string());
    handler
        .borrow_mut()
        .answer(request, &text.unwrap_or_default())
}

/// Verifies that the unused space of the files holds only zeros, as the provisional result assumes.
/// Each chunk is a separate browser task, so that the worker can answer the page's queries in
/// between.
fn schedule_zeros_verification(
    delay_ms: u32,
    handler: Rc<RefCell<RequestHandler<BrowserHost>>>,
    host: Rc<BrowserHost>,
    is_verifying: Rc<Cell<bool>>,
) {
    let verify_chunk = move || {
        if let Err(why) = handler.borrow_mut().verify_next_trailing_zeros_chunk() {
            host.send_response(&Response::Failed { why }, None);
        }
        is_verifying.set(handler.borrow().is_provisional());
        if is_verifying.get() {
            schedule_zeros_verification(0, handler, host, is_verifying);
        }
    };
    Timeout::new(delay_ms, verify_chunk).forget();
}

/// Installs a panic hook that sends the panic message to the page, which can then continue with a
/// new worker.
fn forward_panics_to_page(scope: DedicatedWorkerGlobalScope) {
    std::panic::set_hook(Box::new(move |info| {
        console_error_panic_hook::hook(info);
        let why = info.to_string();
        post_response(
            &scope,
            &Response::Died { why },
            WorkerMessageAttachments::default(),
        );
    }));
}

fn post_response(
    scope: &DedicatedWorkerGlobalScope,
    response: &Response,
    attachments: WorkerMessageAttachments<'_>,
) {
    let posted =
        wire::encode_message(response, attachments).map(|message| scope.post_message(&message));
    if let Err(error) = posted {
        web_sys::console::error_1(&error.into());
    }
}

/// Gives the request handler access to the browser's files and to the page.
struct BrowserHost {
    scope: DedicatedWorkerGlobalScope,
    input: RefCell<InputFiles>,
}

/// The files of the open store that the page has sent so far.
#[derive(Default)]
struct InputFiles {
    name: String,
    dirs: Vec<String>,
    files: Vec<(String, Rc<BlobFile>)>,
    in_memory: Vec<(String, Rc<dyn ReadAt>)>,
    /// `None` until a store is opened.
    reader: Option<Rc<StoreReader>>,
}

impl InputFiles {
    /// Adds files to the open store. `names` and `handles` are in the same order.
    fn add_files(&mut self, names: &[String], handles: Vec<JsValue>) -> Result<(), String> {
        let reader = self.reader.clone().ok_or("no store is open")?;
        for (name, handle) in names.iter().zip(handles) {
            if let Some(in_memory) = file_from_preloaded_handle(&handle) {
                self.in_memory.push((name.clone(), in_memory));
                continue;
            }
            let blob: Blob = handle
                .dyn_into()
                .map_err(|_| format!("{name} has no file handle"))?;
            let file = BlobFile::new(name.clone(), blob, reader.clone());
            self.files.push((name.clone(), Rc::new(file)));
        }
        Ok(())
    }
}

impl BrowserHost {
    /// Handles the requests that open a store or add files to it, and ignores all others.
    fn receive_files(&self, request: &Request, data: &JsValue) -> Result<(), String> {
        let mut input = self.input.borrow_mut();
        match request {
            Request::Open { name, dirs, .. } => {
                let reader = FileReaderSync::new().map_err(|error| js::error_message(&error))?;
                let ahead = WorkerPool::from_global_scope().map(ReadAhead::new);
                *input = InputFiles {
                    name: name.clone(),
                    dirs: dirs.clone(),
                    files: Vec::new(),
                    in_memory: Vec::new(),
                    reader: Some(Rc::new(StoreReader::new(reader, ahead))),
                };
            }
            Request::Add { files } => input.add_files(files, attached_file_handles(data))?,
            _ => {}
        }
        Ok(())
    }
}

impl WorkerHost for BrowserHost {
    type File = BlobWriter;

    fn input_files(&self) -> Result<Store, String> {
        let input = self.input.borrow();
        let mut store = Store::new(&input.name);
        for dir in &input.dirs {
            store.insert_dir(StorePath::new(dir));
        }
        for (name, file) in &input.files {
            store.insert(StorePath::new(name), file.clone());
        }
        for (name, file) in &input.in_memory {
            store.insert(StorePath::new(name), file.clone());
        }
        Ok(store)
    }

    /// Preloads the small files in a few browser calls.
    fn prefetch_input_files(&self) {
        let input = self.input.borrow();
        let files: Vec<Rc<BlobFile>> = input.files.iter().map(|(_, file)| file.clone()).collect();
        blob_file::preload_small_files(&files);
    }

    fn send_response(&self, response: &Response, file: Option<BlobWriter>) {
        if let Response::Progress { .. } = response {
            wire::grow_heap(8 << 20);
        }
        match file.map(BlobWriter::into_blob).transpose() {
            Ok(file) => {
                let files: Vec<JsValue> = file.into_iter().map(Into::into).collect();
                let attachments = WorkerMessageAttachments {
                    text: None,
                    files: &files,
                };
                post_response(&self.scope, response, attachments);
            }
            Err(why) => post_response(
                &self.scope,
                &Response::Failed { why },
                WorkerMessageAttachments::default(),
            ),
        }
    }

    fn now_ms(&self) -> i64 {
        js_sys::Date::now() as i64
    }

    fn verifies_zeros_when_idle(&self) -> bool {
        true
    }

    /// Returns the size of the WebAssembly memory. It never shrinks, so this is also the peak.
    fn used_memory_bytes(&self) -> f64 {
        let memory: js_sys::WebAssembly::Memory = wasm_bindgen::memory().unchecked_into();
        let buffer: js_sys::ArrayBuffer = memory.buffer().unchecked_into();
        f64::from(buffer.byte_length())
    }
}

/// Returns the file handles attached to a message, in order.
fn attached_file_handles(data: &JsValue) -> Vec<JsValue> {
    match js::get_property(data, wire::FILES) {
        Some(files) if Array::is_array(&files) => Array::from(&files).iter().collect(),
        _ => Vec::new(),
    }
}

/// Wraps the bytes of a file that `static/folder.js` or `crates/site/src/assembly/alone.js` has
/// already read. A null handle stands for a file that was listed but not opened, and becomes an
/// empty file. Returns `None` for a `Blob`.
fn file_from_preloaded_handle(handle: &JsValue) -> Option<Rc<dyn ReadAt>> {
    if handle.is_null() {
        return Some(Rc::new(Vec::new()));
    }
    let bytes: js_sys::Uint8Array = js::get_property(handle, "bytes")?.dyn_into().ok()?;
    let bytes = bytes.to_vec();
    let modified = js::get_property(handle, "lastModified").and_then(|time| time.as_f64());
    Some(match modified.map(|time| time as i64) {
        Some(modified) => Rc::new(MemoryFileWithMtime { bytes, modified }),
        None => Rc::new(bytes),
    })
}
