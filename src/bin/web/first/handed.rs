//! From the small program to the page: what a person dropped or picked before the page was there, and the place on the screen. From `storescope
//! open`: the stores that lie on its host.

use super::dropped::{self, Entries, Files};
use gloo::events::EventListener;
use js_sys::{Array, Reflect};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, Window};
use yew::Callback;

/// Where on the window it waits, and the event that tells of it.
pub const HANDED: &str = "storescope-handed";

/// Hears of what waits by now, and of all that comes.
pub fn listen(hear: Callback<Entries>) -> Option<EventListener> {
    let window = web_sys::window()?;
    let take = {
        let window = window.clone();
        move || {
            let waiting = waiting(&window);
            for _ in 0..waiting.length() {
                hear.emit(Entries(Array::from(&waiting.shift())));
            }
        }
    };
    take();
    Some(EventListener::new(&window, HANDED, move |_| take()))
}

pub fn waiting(window: &Window) -> Array {
    let there = Reflect::get(window, &HANDED.into()).ok();
    there
        .and_then(|there| there.dyn_into().ok())
        .unwrap_or_else(|| {
            let waiting = Array::new();
            // A window that takes no property is none that a browser has.
            let _ = Reflect::set(window, &HANDED.into(), &waiting);
            waiting
        })
}

/// Of several nodes of a broker the one to begin with comes first. A worker knows by such a file's name where the store lies; here it is empty.
pub fn nodes() -> impl Iterator<Item = Files> {
    let window = web_sys::window();
    let nodes = window.and_then(|window| Reflect::get(&window, &"storescope-nodes".into()).ok());
    let nodes = nodes.and_then(|nodes| nodes.dyn_into::<Array>().ok());
    let files = nodes.unwrap_or_default().into_iter();
    files.map(|file| dropped::picked(&[file.unchecked_into()]))
}

/// The page has something to show: the small program's screen goes, but not under a finger. Whoever was at one of its buttons is at the same
/// one of the page.
pub fn take_place() {
    let document = web_sys::window().and_then(|window| window.document());
    let Some(document) = document else { return };
    let Ok(Some(first)) = document.query_selector("#first:not(:active)") else {
        return;
    };
    // Nor under files: a browser drops them on what they were last dragged over, and nobody would hear of it.
    if let Ok(Some(_)) = first.query_selector(".drop-veil") {
        return;
    }
    let at = document.active_element();
    let at = at.filter(|at| first.contains(Some(at))).map(|at| at.id());
    first.remove();
    let same = at.and_then(|id| document.get_element_by_id(&id));
    if let Some(same) = same.and_then(|same| same.dyn_into::<HtmlElement>().ok()) {
        // What cannot have the focus leaves it where a fresh page has it.
        let _ = same.focus();
    }
}
