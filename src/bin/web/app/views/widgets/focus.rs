//! Reads and moves the keyboard focus.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// Returns the element that has the focus.
pub fn focused_element() -> Option<HtmlElement> {
    let document = web_sys::window()?.document()?;
    document.active_element()?.dyn_into().ok()
}

/// Returns the HTML element with this id.
pub fn element_by_id(id: &str) -> Option<HtmlElement> {
    let document = web_sys::window()?.document()?;
    document.get_element_by_id(id)?.dyn_into().ok()
}

/// Moves the focus to the element with this id, if it exists.
pub fn focus_by_id(id: &str) {
    if let Some(element) = element_by_id(id) {
        // A failure only leaves the focus where it was.
        let _ = element.focus();
    }
}

/// Selects the elements that Tab can reach, if they are visible.
const TAB_STOPS: &str = ":is(button, input, select, textarea, summary, a[href], [tabindex]):not(:disabled, [tabindex='-1'], details:not([open]) > :not(summary) *)";

/// Returns the elements inside `container`, a selector, that Tab can reach.
fn tab_stops(container: &str) -> Vec<Element> {
    let all = gloo::utils::document().query_selector_all(&format!("{container} {TAB_STOPS}"));
    let all = all
        .into_iter()
        .flat_map(|all| (0..all.length()).filter_map(move |at| all.get(at)));
    let all = all.map(JsCast::unchecked_into::<Element>);
    all.filter(|element| element.get_bounding_client_rect().width() > 0.0)
        .collect()
}

/// Moves the focus to an HTML or an SVG element, which both have this method.
fn focus(element: &Element) {
    // A failure only leaves the focus where it was.
    let _ = element.unchecked_ref::<HtmlElement>().focus();
}

/// Moves the focus past the header: to the tracks if the view has them, or else to its first
/// control.
pub fn focus_content() {
    let stops = tab_stops("main");
    let tracks = stops
        .iter()
        .find(|stop| stop.matches(".probe").unwrap_or(false));
    tracks.or(stops.first()).into_iter().for_each(focus);
}

/// Makes Tab go round within the open dialog.
pub fn keep_tab_in_dialog(event: &web_sys::KeyboardEvent) {
    let mut stops = tab_stops("[aria-modal=true]");
    if event.shift_key() {
        stops.reverse();
    }
    let focused = gloo::utils::document().active_element();
    let is_inside =
        (focused.as_ref()).is_some_and(|it| matches!(it.closest("[aria-modal=true]"), Ok(Some(_))));
    if let Some(first) = stops.first()
        && (!is_inside || focused.as_ref() == stops.last())
    {
        event.prevent_default();
        focus(first);
    }
}

/// Closes the menu in which an event happened, and moves the focus from its items to its button.
pub fn close_menu(event: &web_sys::Event) {
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    if let Some(Ok(Some(menu))) = target.map(|target| target.closest("details[open]")) {
        // This cannot fail for a valid attribute name.
        let _ = menu.remove_attribute("open");
        focus_by_id(
            &menu
                .first_element_child()
                .map(|button| button.id())
                .unwrap_or_default(),
        );
    }
}

/// The key handler of a menu.
pub fn close_menu_on_escape(event: web_sys::KeyboardEvent) {
    if event.key() == "Escape" {
        close_menu(&event);
    }
}
