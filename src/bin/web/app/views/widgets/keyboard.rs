//! Helpers for global keyboard shortcuts, which must not interfere with text fields, dialogs or the
//! browser's own shortcuts.

use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};
use yew::Callback;

/// Calls back for every key press in the document, until the returned listener is dropped.
pub fn listen_to_keys(on_key: Callback<KeyboardEvent>) -> Option<EventListener> {
    let document = web_sys::window()?.document()?;
    let options = EventListenerOptions::enable_prevent_default();
    Some(EventListener::new_with_options(
        &document,
        "keydown",
        options,
        move |event| {
            if let Some(event) = event.dyn_ref::<KeyboardEvent>() {
                on_key.emit(event.clone());
            }
        },
    ))
}

/// Returns true for an unhandled key that was pressed without Ctrl, Meta or Alt, and outside any
/// form field.
pub fn is_shortcut_key(event: &KeyboardEvent) -> bool {
    let command = event.ctrl_key() || event.meta_key() || event.alt_key();
    !command && !event.default_prevented() && !is_pressed_inside(event, "input, textarea, select")
}

/// Returns true if the key was pressed inside an element that matches the selector.
pub fn is_pressed_inside(event: &KeyboardEvent, selector: &str) -> bool {
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    target.is_some_and(|target| target.closest(selector).ok().flatten().is_some())
}

/// Returns true if a modal dialog is open.
pub fn is_dialog_open() -> bool {
    let document = web_sys::window().and_then(|window| window.document());
    let dialog = document.and_then(|document| document.query_selector("[aria-modal=true]").ok());
    dialog.flatten().is_some()
}

/// Returns a key handler that makes an element react to Enter and the space bar, as a button does.
pub fn activate_on_key(on_activate: Callback<()>) -> Callback<KeyboardEvent> {
    Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            on_activate.emit(());
        }
    })
}
