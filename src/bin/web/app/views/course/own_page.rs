//! Takes over from an essay's own page, and keeps the address and the title those of that page.

use crate::app::views::widgets::focus::element_by_id;
use crate::js;
use crate::landing::preferences::PRERENDERED_ID;
use gloo::utils::{document, history, window};
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::course::essay::Essay;
use wasm_bindgen::JsValue;

/// Returns true while the built essay hides the application.
pub fn is_shown() -> bool {
    element_by_id(PRERENDERED_ID).is_some()
}

/// Uncovers the application, at the place to which the reader has scrolled.
pub fn remove() {
    if let Some(page) = element_by_id(PRERENDERED_ID) {
        let top = window().scroll_y().unwrap_or(0.0);
        page.remove();
        window().scroll_to_with_x_and_y(0.0, top);
    }
}

/// Names the page of `essay` in the address, so that a copied link has its preview.
pub fn set_address(essay: Option<Essay>, language: Language) {
    let title = essay.map(|essay| essay.sentence(keys::ESSAY_TITLE, &facts! {}, language));
    document().set_title(&title.map_or("storescope".to_owned(), |title| title.to_string()));

    let location = window().location();
    let [path, query, hash] =
        [location.pathname(), location.search(), location.hash()].map(Result::unwrap_or_default);
    let current = path.rsplit('/').next().unwrap_or_default();
    let file = match essay {
        Some(essay) => essay.page(language),
        None if Essay::ALL
            .iter()
            .any(|essay| current.starts_with(essay.id())) =>
        {
            "index.html".to_owned()
        }
        None => return,
    };
    let is_single_file =
        js::get_property(&js_sys::global(), "parts").is_some_and(|parts| parts.is_object());
    if file != current && !is_single_file {
        // If the browser refuses, the old address still opens the same route.
        let _ = history().replace_state_with_url(
            &JsValue::NULL,
            "",
            Some(&format!("{file}{query}{hash}")),
        );
    }
}
