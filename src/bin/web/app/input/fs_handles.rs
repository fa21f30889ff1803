//! Opens the files of a dropped folder through Chromium's `FileSystemHandle` API, which is twice as
//! fast as `FileSystemEntry`. The handle API silently omits names that are invalid on Windows, such
//! as the topic `a|b`, so it is used only to open files and never to list them.
//!
//! The work runs in a worker (`static/folder.js`), because garbage-collecting so many handles would
//! block the page for a second.

use crate::js;
use crate::landing::fetch;
use gloo::events::EventListener;
use js_sys::{Array, Map, Promise};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::Worker;
use yew::Callback;

/// Opens the files in the given folders, and returns a map from each file's full path to the file.
/// `on_progress` receives the number of files opened so far.
///
/// This is only a fast path. After a failure the map is incomplete or `None`, and the caller opens
/// the remaining files through their entries, which reports any error.
pub async fn open_files(handles: &JsValue, on_progress: Callback<usize>) -> Option<Map> {
    let folders = ready_folder_handles(handles).await?;
    if folders.length() == 0 {
        return None;
    }
    let worker = Worker::new(&fetch::asset_url("folder.js")).ok()?;
    worker.post_message(&folders).ok()?;
    let files = receive_files(&worker, on_progress).await?;
    worker.terminate();
    Some(files)
}

/// Collects the batches of files that the worker sends, until it finishes or fails.
async fn receive_files(worker: &Worker, on_progress: Callback<usize>) -> Option<Map> {
    let files = Map::new();
    // The listener is kept here so that it stays registered until the worker has finished.
    let mut listener = None;
    let finished = Promise::new(&mut |resolve, _| {
        worker.set_onerror(Some(&resolve));
        let files = files.clone();
        let on_progress = on_progress.clone();
        listener = Some(EventListener::new(worker, "message", move |event| {
            let Some(batch) = js::get_property(event, "data").filter(Array::is_array) else {
                // Any message other than a batch means that the worker has finished. Resolving a
                // promise never throws.
                let _ = resolve.call0(&JsValue::NULL);
                return;
            };
            insert_batch(&files, &batch);
            on_progress.emit(files.size() as usize);
        }));
    });
    JsFuture::from(finished).await.ok()?;
    Some(files)
}

/// Adds an array of `[path, file]` pairs to `files`.
fn insert_batch(files: &Map, batch: &JsValue) {
    for path_and_file in Array::from(batch) {
        let path_and_file: Array = path_and_file.unchecked_into();
        files.set(&path_and_file.get(0), &path_and_file.get(1));
    }
}

/// Returns the folder handles that the browser has already provided.
async fn ready_folder_handles(handles: &JsValue) -> Option<Array> {
    // Do not wait for the folder handles, because for a system folder the browser may first prompt
    // the user. `Promise::race` yields the handles if they are ready, and the empty array
    // otherwise.
    let handles = Promise::race(&Array::of2(handles, &Array::new()));
    let settled = Array::from(&JsFuture::from(handles).await.ok()?).into_iter();
    Some(
        settled
            .filter_map(|result| js::get_property(&result, "value"))
            .collect(),
    )
}
