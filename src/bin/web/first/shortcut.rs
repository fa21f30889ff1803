//! Chromium's second way to the files of a dropped folder, by `FileSystemHandle`s. It takes half the time, but leaves out without a word every
//! name that Windows would not take, such as that of the topic `a|b`: so it may give files, and never says which there are.
//!
//! A worker goes it, `static/folder.js`: to collect so many handles as garbage would stop the page for a second.

use super::fetch;
use crate::wire;
use gloo::events::EventListener;
use js_sys::{Array, Function, Map, Promise};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransferItem, Worker};
use yew::Callback;

/// The beginning of the way, which must be asked for while the drop is handled.
pub fn to(folders: impl Iterator<Item = DataTransferItem>) -> Promise {
    let handle = |folder: DataTransferItem| {
        let ask: Function = wire::get(&folder, "getAsFileSystemHandle")?
            .dyn_into()
            .ok()?;
        ask.call0(&folder).ok()
    };
    Promise::all_settled(&folders.filter_map(handle).collect::<Array>())
}

/// Those that it leads to, by the full paths of their entries. `counted` hears how many they are so far.
pub async fn files(way: &JsValue, counted: Callback<usize>) -> Option<Map> {
    // If it is open by now: about a folder of the system the browser may want to speak to the person first.
    let way = Promise::race(&Array::of2(way, &Array::new()));
    let settled = Array::from(&JsFuture::from(way).await.ok()?).into_iter();
    let folders: Array = settled.filter_map(|one| wire::get(&one, "value")).collect();
    if folders.length() == 0 {
        return None;
    }
    let worker = Worker::new(&fetch::address("folder.js")).ok()?;
    worker.post_message(&folders).ok()?;
    let files = Map::new();
    let mut listener = None;
    let ended = Promise::new(&mut |end, _| {
        worker.set_onerror(Some(&end));
        let (files, counted) = (files.clone(), counted.clone());
        listener = Some(EventListener::new(&worker, "message", move |event| {
            let Some(some) = wire::get(event, "data").filter(Array::is_array) else {
                return drop(end.call0(&JsValue::NULL));
            };
            for pair in Array::from(&some) {
                let pair: Array = pair.unchecked_into();
                files.set(&pair.get(0), &pair.get(1));
            }
            counted.emit(files.size() as usize);
        }));
    });
    JsFuture::from(ended).await.ok()?;
    worker.terminate();
    Some(files)
}
