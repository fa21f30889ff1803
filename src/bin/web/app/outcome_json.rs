//! Provides the outcome's JSON to the clipboard, the tests and the browser console.

use super::query;
use super::query_sender::QuerySender;
use std::cell::Cell;
use wasm_bindgen::prelude::*;
use yew::platform::pinned::oneshot;

/// Fetches the outcome's JSON as the command line prints it. It can be a gigabyte long, so it is
/// built on demand. Returns `None` if the worker ends or another outcome arrives first.
pub async fn fetch_outcome_json(queries: QuerySender) -> Option<String> {
    let (sender, receiver) = oneshot::channel();
    let sender = Cell::new(Some(sender));
    queries.send(query::ExportJson, move |json| {
        if let Some(sender) = sender.take() {
            // Sending fails only if the caller has stopped waiting.
            let _ = sender.send(json);
        }
    });
    receiver.await.ok()
}

/// Defines `window.storescope`, which gives tests and the browser console the outcome's JSON and
/// the worker's memory use.
pub fn expose_outcome_to_js(queries: QuerySender, memory: f64) {
    let get_json = Closure::<dyn Fn() -> js_sys::Promise>::new(move || {
        let json = fetch_outcome_json(queries.clone());
        wasm_bindgen_futures::future_to_promise(async { Ok(json.await.into()) })
    });
    let object = js_sys::Object::new();
    let set = js_sys::Reflect::set(&object, &"outcomeJson".into(), &get_json.into_js_value());
    let bytes = Closure::<dyn Fn() -> f64>::new(move || memory);
    let _ = js_sys::Reflect::set(&object, &"wasmBytes".into(), &bytes.into_js_value());
    if set.is_ok() {
        // The application does not depend on this property, so a failure is ignored.
        let _ = js_sys::Reflect::set(&js_sys::global(), &"storescope".into(), &object);
    }
}
