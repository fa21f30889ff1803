//! The notes that say why a list is incomplete.

use storescope_bytes::store::ReadError;
use storescope_language::Language;
use storescope_model::facts;
use storescope_view::capsule::describe_read_error;
use yew::prelude::*;

/// Renders the number of items that a list leaves out, if any. The text `key` receives it as `n`.
pub fn render_hidden_count(key: &'static str, count: usize, language: Language) -> Html {
    html! {
        if count > 0 {
            <p class="quiet say">{ language.plain(key, &facts! { n = count }) }</p>
        }
    }
}

/// Renders a failed read as an inline alert.
pub fn render_read_error(error: &ReadError, language: Language) -> Html {
    html! {
        <span class="problem-inline" role="alert">{ describe_read_error(error, language) }</span>
    }
}
