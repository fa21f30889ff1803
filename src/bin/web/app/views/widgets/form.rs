//! Reads the values of form controls in event handlers, and reports invalid input.

use crate::landing::drag_drop::DroppedOrPickedFiles;
use storescope_language::{Language, keys};
use storescope_model::facts;
use web_sys::{Event, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

/// Returns the text of the `<input>` element that fired the event.
pub fn input_value(event: &Event) -> String {
    event.target_unchecked_into::<HtmlInputElement>().value()
}

/// Returns the chosen value of the `<select>` element that fired the event.
pub fn select_value(event: &Event) -> String {
    event.target_unchecked_into::<HtmlSelectElement>().value()
}

/// Renders an alert with the terms of a filter that were not understood, if there are any.
pub fn render_unknown_filter_terms(terms: &[String], language: Language) -> Html {
    html! {
        if !terms.is_empty() {
            <span class="problem-inline" role="alert">
                { language.plain(keys::MESSAGES_UNKNOWN, &facts! { words = terms.join(", ") }) }
            </span>
        }
    }
}

/// Renders the note that some words of a filter name no field.
pub fn render_terms_searched_as_text(terms: &[String], language: Language) -> Html {
    html! {
        if !terms.is_empty() {
            <span class="quiet" id="searched-as-text" role="status">
                { language.plain(keys::MESSAGES_NOT_A_FIELD, &facts! { words = terms.join(", ") }) }
            </span>
        }
    }
}

/// Returns a reference for a `<select>`, and sets its value after every render. Once the user has
/// changed it, the browser ignores the `selected` attribute, so that would not follow the back
/// button.
#[hook]
pub fn use_select_value(value: String) -> NodeRef {
    let node = use_node_ref();
    let select = node.clone();
    use_effect(move || {
        if let Some(select) = select.cast::<HtmlSelectElement>() {
            select.set_value(&value);
        }
    });
    node
}

/// Returns a handler that passes dropped files to `on_files`. It marks the drop as handled, so that
/// the window's listener does not open the files as the main store.
pub fn drop_handler(on_files: Callback<DroppedOrPickedFiles>) -> Callback<DragEvent> {
    Callback::from(move |event: DragEvent| {
        event.prevent_default();
        if let Some(transfer) = event.data_transfer() {
            on_files.emit(DroppedOrPickedFiles::from_drop(&transfer));
        }
    })
}
