//! Keeps the current [`Route`] in the browser's address bar and history.

use gloo::events::EventListener;
use storescope_view::navigation::route::Route;
use wasm_bindgen::JsValue;
use web_sys::{History, Window};
use yew::Callback;

/// Parses the route in the address bar.
pub fn current_route() -> Route {
    let hash = web_sys::window()
        .and_then(|window| window.location().hash().ok())
        .unwrap_or_default();
    Route::parse(hash.trim_start_matches('#'))
}

/// Returns true if the address bar holds a `file:` URL.
pub fn is_page_opened_from_disk() -> bool {
    let protocol = gloo::utils::window().location().protocol();
    protocol.is_ok_and(|protocol| protocol == "file:")
}

/// Calls back when the user navigates with the back or forward button, or edits the address.
pub fn on_history_change(on_route: Callback<Route>) -> Option<EventListener> {
    let window = web_sys::window()?;
    Some(EventListener::new(&window, "popstate", move |_| {
        on_route.emit(current_route())
    }))
}

/// Adds a history entry for `route`.
pub fn push_history_entry(route: &Route) {
    write_history(route, |history, address| {
        history.push_state_with_url(&JsValue::NULL, "", Some(address))
    });
}

/// Replaces the current history entry with `route`.
pub fn replace_history_entry(route: &Route) {
    write_history(route, |history, address| {
        history.replace_state_with_url(&JsValue::NULL, "", Some(address))
    });
}

fn write_history(route: &Route, write: impl Fn(&History, &str) -> Result<(), JsValue>) {
    let Some(window) = web_sys::window() else {
        return;
    };
    if let Ok(history) = window.history() {
        // Browsers rate-limit history changes. A rejected update is corrected by the next one.
        let _ = write(&history, &route_url(&window, route));
    }
}

fn route_url(window: &Window, route: &Route) -> String {
    let fragment = route.fragment();
    if fragment.is_empty() {
        // A URL that ends in a bare "#" would scroll the page to the top, so use the path without a
        // fragment.
        let path = window.location().pathname();
        return path.unwrap_or_else(|_| "./".to_owned());
    }
    format!("#{fragment}")
}
