//! Renders a localized sentence as HTML.

use storescope_language::{Sentence, TextStyle};
use yew::prelude::*;

/// Renders each span as plain, bold or monospace text. A rounded value gets its exact value as a
/// tooltip.
pub fn render_sentence(sentence: &Sentence) -> Html {
    sentence
        .0
        .iter()
        .map(|span| {
            let title = span.title.clone();
            let text = span.text.clone();
            match span.look {
                TextStyle::Plain if title.is_none() => html! { { text } },
                TextStyle::Plain => html! { <span {title}>{ text }</span> },
                TextStyle::Strong => html! { <b {title}>{ text }</b> },
                TextStyle::Mono => html! { <code {title}>{ text }</code> },
            }
        })
        .collect()
}
