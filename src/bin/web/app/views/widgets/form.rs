//! Reads the values of form controls in event handlers.

use web_sys::{Event, HtmlInputElement, HtmlSelectElement};
use yew::TargetCast;

/// Returns the text of the `<input>` element that fired the event.
pub fn input_value(event: &Event) -> String {
    event.target_unchecked_into::<HtmlInputElement>().value()
}

/// Returns the chosen value of the `<select>` element that fired the event.
pub fn select_value(event: &Event) -> String {
    event.target_unchecked_into::<HtmlSelectElement>().value()
}
