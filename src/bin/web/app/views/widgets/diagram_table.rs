//! A table with one row for each topic or partition.

use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::diagram::DiagramTable;
use yew::prelude::*;

/// The maximum number of queues or partitions in the diagram's table. The Browse section lists them
/// all.
const MAX_TABLE_ROWS: usize = 500;

/// Renders up to `MAX_TABLE_ROWS` rows. `heading` is the id of the element that names the table.
pub fn render_diagram_table(
    id: &'static str,
    heading: &'static str,
    table: &DiagramTable,
    language: Language,
) -> Html {
    let headings = table
        .headings
        .iter()
        .map(|heading| html! { <th scope="col">{ *heading }</th> });
    let rows = table
        .rows
        .iter()
        .take(MAX_TABLE_ROWS)
        .map(|row| render_table_row(row));
    let hidden_count = table.rows.len().saturating_sub(MAX_TABLE_ROWS);
    html! {
        <div class="table-area" tabindex="0" role="region" aria-labelledby={heading}>
            <table {id}>
                <thead><tr>{ for headings }</tr></thead>
                <tbody>{ for rows }</tbody>
            </table>
            if hidden_count > 0 {
                <p class="quiet">
                    { language.plain(keys::MAP_MORE_QUEUES, &facts! { n = hidden_count }) }
                </p>
            }
        </div>
    }
}

/// Renders a row whose first cell, the name of the queue or partition, is its heading.
fn render_table_row(row: &[String]) -> Html {
    let cells = row.iter().enumerate().map(|(column, text)| match column {
        0 => html! { <th scope="row">{ text }</th> },
        _ => html! { <td>{ text }</td> },
    });
    html! { <tr>{ for cells }</tr> }
}
