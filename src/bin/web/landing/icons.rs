//! The inline SVG icons of the header. They are hidden from screen readers, because each one
//! accompanies a label.

use yew::prelude::*;

/// Draws the product's logo.
pub fn logo() -> Html {
    html! {
        <svg class="logo-mark" width="22" height="22" viewBox="0 0 22 22" aria-hidden="true">
            <rect class="fill-verified" x="2" y="4" width="11" height="14" rx="2" />
            <rect class="fill-lost" x="13" y="4" width="4" height="14" />
            <path class="stroke-ink" d="M13 1v20" stroke-width="1.8" />
        </svg>
    }
}

/// Draws a 16-pixel icon from its SVG path data.
pub fn icon(path: &'static str) -> Html {
    html! {
        <svg class="icon" width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
            <path d={path} />
        </svg>
    }
}

/// Draws the icon of the light and dark switch.
pub fn theme_toggle_icon() -> Html {
    icon("M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1zm0 1.5v11a5.5 5.5 0 0 1 0-11z")
}
