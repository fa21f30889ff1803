//! Takes over from the small program that shows the landing page while this application loads. It
//! receives the files that the user has already chosen, and removes that program's screen.

use crate::landing::drag_drop::DroppedOrPickedFiles;
use crate::landing::handoff::{HANDOFF_KEY, queued_files_for_main_app};
use gloo::events::EventListener;
use js_sys::Array;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::Callback;

/// Calls `on_files` for the files that the landing program has already queued, and for all that it
/// queues later.
pub fn listen_for_landing_page_files(
    on_files: Callback<DroppedOrPickedFiles>,
) -> Option<EventListener> {
    let window = web_sys::window()?;
    let take = {
        let window = window.clone();
        move || {
            let queue = queued_files_for_main_app(&window);
            for _ in 0..queue.length() {
                on_files.emit(DroppedOrPickedFiles(Array::from(&queue.shift())));
            }
        }
    };
    take();
    Some(EventListener::new(&window, HANDOFF_KEY, move |_| take()))
}

/// Removes the landing program's screen, unless one of its buttons is being pressed. The focus
/// moves to the same control in the application.
pub fn remove_landing_screen() {
    let document = web_sys::window().and_then(|window| window.document());
    let Some(document) = document else { return };
    let Ok(Some(landing)) = document.query_selector("#first:not(:active)") else {
        return;
    };
    // Also keep the landing screen while files are dragged over it. The browser sends the drop to
    // the last element under the pointer, and the event is lost if that element has been removed.
    if let Ok(Some(_)) = landing.query_selector(".drop-veil") {
        return;
    }
    let at = document.active_element();
    let at = at.filter(|at| landing.contains(Some(at))).map(|at| at.id());
    landing.remove();
    let same = at.and_then(|id| document.get_element_by_id(&id));
    if let Some(same) = same.and_then(|same| same.dyn_into::<HtmlElement>().ok()) {
        // If the element cannot take the focus, the focus stays on the document.
        let _ = same.focus();
    }
}
