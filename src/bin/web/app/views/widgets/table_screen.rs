//! The layout that Consumers and Compare share: one sentence, one table, and a panel for the
//! selected row.

use super::super::sentence::render_sentence;
use storescope_language::{Language, Sentence, keys};
use yew::prelude::*;

/// The parts of a screen.
#[derive(PartialEq, Properties)]
pub struct TableScreenProps {
    pub language: Language,
    pub headline: Sentence,
    /// The line below the headline, which may have controls.
    pub lead: Html,
    /// The table, and anything that is folded below it.
    pub children: Html,
    pub panel: Html,
}

/// Lays out a screen inside an element of the class `table-screen`.
#[component]
pub fn TableScreen(props: &TableScreenProps) -> Html {
    html! {
        <>
            <div class="table-column">
                <header>
                    <h1>{ render_sentence(&props.headline) }</h1>
                    <div class="lead">{ props.lead.clone() }</div>
                </header>
                { props.children.clone() }
            </div>
            <aside id="row-panel" class="row-panel" tabindex="0"
                   aria-label={props.language.text(keys::TABLE_DETAILS)}>
                { props.panel.clone() }
            </aside>
        </>
    }
}

/// Renders a part of a screen that is folded below its table.
pub fn render_folded(id: &'static str, title: &str, open: bool, content: Html) -> Html {
    html! {
        <details {id} class="folded" {open}>
            <summary>{ title }</summary>
            { content }
        </details>
    }
}
