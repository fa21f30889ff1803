//! The queue through which the small program of the landing page passes the user's files to the
//! full application, which loads later.

use js_sys::{Array, Reflect};
use wasm_bindgen::JsCast;
use web_sys::Window;

/// The name of the `window` property that queues the files, and of the event that announces them.
pub const HANDOFF_KEY: &str = "storescope-handed";

/// Returns the queue of chosen files, creating it if necessary.
pub fn queued_files_for_main_app(window: &Window) -> Array {
    let existing = Reflect::get(window, &HANDOFF_KEY.into()).ok();
    existing
        .and_then(|existing| existing.dyn_into().ok())
        .unwrap_or_else(|| {
            let queue = Array::new();
            // Setting a property on `window` does not fail in any browser.
            let _ = Reflect::set(window, &HANDOFF_KEY.into(), &queue);
            queue
        })
}
