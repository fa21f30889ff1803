//! Buttons that open the browser's file dialog, for a folder and for files.

use super::drag_drop::DroppedOrPickedFiles;
use storescope_language::{Language, keys};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Renders the two buttons, which pass the chosen files to `on_files`.
pub fn render_file_pickers(language: Language, on_files: &Callback<DroppedOrPickedFiles>) -> Html {
    let on_files = on_files.clone();
    let onchange = Callback::from(move |event: Event| {
        let target = event
            .target()
            .and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        let Some(input) = target else { return };
        if let Some(files) = input.files().filter(|files| files.length() > 0) {
            // Copy the list at once, because the browser empties it when the field is cleared.
            on_files.emit(DroppedOrPickedFiles::from_picker(&files));
            // Clear the field, so that choosing the same folder again fires a change event.
            input.set_value("");
        }
    });
    html! {
        <div class="pickers">
            <label class="button">
                { language.text(keys::ACTION_CHOOSE_FOLDER) }
                <input id="pick-folder" class="visually-hidden" type="file" webkitdirectory=true
                       onchange={onchange.clone()} />
            </label>
            <label class="button">
                { language.text(keys::ACTION_CHOOSE_FILES) }
                <input id="pick-files" class="visually-hidden" type="file" multiple=true
                       {onchange} />
            </label>
        </div>
    }
}
