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

/// Opens all files in the given folders, and returns a map from each file's full path to the file.
/// `on_progress` receives the number of files opened so far.
pub async fn open_files(handles: &JsValue, on_progress: Callback<usize>) -> Option<Map> {
    // Do not wait for the folder handles, because for a system folder the browser may first prompt
    // the user. `Promise::race` yields the handles if they are ready, and the empty array
    // otherwise.
    let handles = Promise::race(&Array::of2(handles, &Array::new()));
    let settled = Array::from(&JsFuture::from(handles).await.ok()?).into_iter();
    let folders: Array = settled
        .filter_map(|one| js::get_property(&one, "value"))
        .collect();
    if folders.length() == 0 {
        return None;
    }
    let worker = Worker::new(&fetch::asset_url("folder.js")).ok()?;
    worker.post_message(&folders).ok()?;
    let files = Map::new();
    let mut listener = None;
    let ended = Promise::new(&mut |end, _| {
        worker.set_onerror(Some(&end));
        let (files, on_progress) = (files.clone(), on_progress.clone());
        listener = Some(EventListener::new(&worker, "message", move |event| {
            let Some(batch) = js::get_property(event, "data").filter(Array::is_array) else {
                return drop(end.call0(&JsValue::NULL));
            };
            for pair in Array::from(&batch) {
                let pair: Array = pair.unchecked_into();
                files.set(&pair.get(0), &pair.get(1));
            }
            on_progress.emit(files.size() as usize);
        }));
    });
    JsFuture::from(ended).await.ok()?;
    worker.terminate();
    Some(files)
}
