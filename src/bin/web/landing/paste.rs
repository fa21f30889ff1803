//! Turns a pasted log into a file, which then takes the same route as a dropped one.

use super::drag_drop::DroppedOrPickedFiles;
use crate::js;
use gloo::events::{EventListener, EventListenerOptions};
use js_sys::Array;
use storescope_language::{Language, keys};
use storescope_model::server_log::PASTED_FILE;
use wasm_bindgen::JsCast;
use web_sys::{DataTransfer, Element, Event, File};
use yew::prelude::*;

/// Renders the box for a log. [`listen_for_pastes`] takes a paste at once, and text that arrives in
/// another way is taken when the box loses the focus.
pub fn render_paste_box(language: Language, on_files: &Callback<DroppedOrPickedFiles>) -> Html {
    let on_files = on_files.clone();
    let onchange = move |event: Event| {
        let value = event
            .target()
            .and_then(|own| js::get_property(&own, "value"));
        if let Some(file) = value.and_then(|value| as_file(&value.as_string()?)) {
            on_files.emit(file);
        }
    };
    let hint = language.text(keys::DROP_PASTE);
    html! {
        <textarea id="paste-log" rows="1" spellcheck="false" placeholder={hint} aria-label={hint}
                  {onchange} />
    }
}

/// Accepts a paste anywhere in the window while `root` shows the box for a log.
pub fn listen_for_pastes(
    root: &Element,
    on_files: Callback<DroppedOrPickedFiles>,
) -> Option<EventListener> {
    let window = web_sys::window()?;
    let root = root.clone();
    let options = EventListenerOptions::enable_prevent_default();
    let listener = move |event: &Event| {
        let has_box = matches!(root.query_selector("#paste-log"), Ok(Some(_)));
        if root.is_connected()
            && has_box
            && let Some(file) = pasted_text(event).and_then(|text| as_file(&text))
        {
            event.prevent_default();
            event.stop_immediate_propagation();
            on_files.emit(file);
        }
    };
    Some(EventListener::new_with_options(
        &window, "paste", options, listener,
    ))
}

fn pasted_text(event: &Event) -> Option<String> {
    let clipboard: DataTransfer = js::get_property(event, "clipboardData")?.dyn_into().ok()?;
    clipboard.get_data("text/plain").ok()
}

fn as_file(text: &str) -> Option<DroppedOrPickedFiles> {
    if text.trim().is_empty() {
        return None;
    }
    let file = File::new_with_str_sequence(&Array::of1(&text.into()), PASTED_FILE).ok()?;
    Some(DroppedOrPickedFiles(Array::of2(
        &Array::new(),
        &Array::of1(&file),
    )))
}
