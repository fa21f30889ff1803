//! The heading row of a plain table.

use storescope_language::Language;
use yew::prelude::*;

/// Renders one column heading for each text key.
pub fn render_table_head(keys: &[&'static str], language: Language) -> Html {
    let headings = keys
        .iter()
        .map(|key| html! { <th scope="col">{ language.text(key) }</th> });
    html! { <thead><tr>{ for headings }</tr></thead> }
}
