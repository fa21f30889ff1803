//! Scrolls a selected row into view.

use web_sys::Element;

/// The selector of the containers that scroll independently of the page.
const SCROLL_CONTAINERS: &str = "#steps, #palette-list, .field-area, .hex";

/// Scrolls an element into view within its container, without scrolling the page. On a phone the
/// container is far down the page, so the page would jump away from what the user is looking at.
pub fn scroll_within_container(element: &Element) {
    let Ok(Some(list)) = element.closest(SCROLL_CONTAINERS) else {
        return;
    };
    let row = element.get_bounding_client_rect();
    let viewport = list.get_bounding_client_rect();
    // Leave a margin, so that the neighbouring rows are visible too.
    let margin = viewport.height() / 4.0;
    let above = row.top() - viewport.top() - margin;
    let below = row.bottom() - viewport.bottom() + margin;
    let by = if above < 0.0 {
        above
    } else {
        below.clamp(0.0, above)
    };
    list.set_scroll_top(list.scroll_top() + by as i32);
}
