//! A button that shows only an icon.

use yew::prelude::*;

/// Renders a button with `label` as its tooltip and accessible name. It is disabled if `onclick` is
/// `None`.
pub fn render_icon_button(
    id: &'static str,
    label: &'static str,
    icon: Html,
    onclick: Option<Callback<MouseEvent>>,
) -> Html {
    let disabled = onclick.is_none();
    html! {
        <button {id} class="icon-button" title={label} aria-label={label} {disabled} {onclick}>
            { icon }
        </button>
    }
}
