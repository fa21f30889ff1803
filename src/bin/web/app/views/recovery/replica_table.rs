//! The table of the copies of each log that differs between the nodes.

use crate::app::state::PtrEqRc;
use storescope_language::{Language, keys};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::facts;
use storescope_view::compare::replicas;
use yew::prelude::*;

/// The number of rows that are shown at first.
const FIRST_ROWS: usize = 60;
/// The number of rows that one click adds. All rows of a large cluster would freeze the page.
const MORE_ROWS: usize = 1000;

#[derive(PartialEq, Properties)]
pub struct ReplicaTableProps {
    pub comparison: PtrEqRc<ReplicaComparison>,
    pub language: Language,
}

/// Renders the table with a button for further rows, or nothing if no log differs.
#[component]
pub fn ReplicaTable(props: &ReplicaTableProps) -> Html {
    let language = props.language;
    let shown = use_state(|| FIRST_ROWS);
    let (headings, rows) = replicas::table(&props.comparison, language);
    if rows.is_empty() {
        return html! {};
    }
    let hidden_count = rows.len().saturating_sub(*shown);
    let heading_cells = headings
        .iter()
        .map(|heading| html! { <th scope="col">{ *heading }</th> });
    let table_rows = rows.iter().take(*shown).map(|row| {
        let cells = row.iter().map(|cell| html! { <td>{ cell }</td> });
        html! { <tr>{ for cells }</tr> }
    });
    let onclick = move |_| shown.set(shown.saturating_add(MORE_ROWS));
    html! {
        <details id="copies">
            <summary>{ language.text(keys::CLUSTER_TABLE) }</summary>
            <div class="copy-table" tabindex="0" role="group" aria-labelledby="verdict">
                <table id="replica-table">
                    <thead><tr>{ for heading_cells }</tr></thead>
                    <tbody>{ for table_rows }</tbody>
                </table>
                if hidden_count > 0 {
                    <button id="more-copies" class="plain link" {onclick}>
                        { language.plain(keys::TABLE_MORE_ROWS, &facts! { n = hidden_count }) }
                    </button>
                }
            </div>
        </details>
    }
}
