//! Compares the replicas if the input holds the stores of several nodes. It says which node should
//! lead, and what to do with the others.

use super::super::{ViewProps, sentence};
use crate::app::query;
use std::rc::Rc;
use storescope::broker::RecoveryOptions;
use storescope::contents::replicas::ReplicaComparison;
use storescope::contents::rows::Explanation;
use storescope::facts;
use storescope::language::{Language, keys};
use storescope::view_model::compare::{nodes, replicas};
use yew::prelude::*;

/// The maximum number of rows in the table. The `storescope replicas` command prints them all.
const MAX_ROWS: usize = 60;

/// Shows the comparison of the replicas, and a button for each store that opens its own analysis.
#[component]
pub fn ReplicaComparisonCard(view: &ViewProps) -> Html {
    let language = view.language;
    let comparison = use_replica_comparison(view);
    let store_buttons = render_store_buttons(view);
    match &comparison {
        Some(Ok(comparison)) => render_comparison_card(comparison, store_buttons, view),
        Some(Err(error)) => html! {
            <section class="card replicas">
                <p>{ nodes::explain_why_not_comparable(error, language) }</p>
                { store_buttons }
            </section>
        },
        None => html! {
            <section class="card replicas">
                <p role="status">{ language.text(keys::REPLICAS_WORKING) }</p>
                { store_buttons }
            </section>
        },
    }
}

/// Requests the comparison of the replicas. Returns `None` until the worker has replied.
#[hook]
fn use_replica_comparison(view: &ViewProps) -> Option<Result<Rc<ReplicaComparison>, Explanation>> {
    let comparison = use_state(|| None);
    let queries = view.queries.clone();
    let setter = comparison.setter();
    // The comparison is repeated only for another input, not for another store of the same one.
    let input = (
        view.route.source.clone(),
        view.loaded.summary.stores.clone(),
    );
    use_effect_with(input, move |_| {
        setter.set(None);
        queries.send(query::CompareReplicas, move |reply| {
            setter.set(Some(reply.map(Rc::from)));
        });
    });
    (*comparison).clone()
}

/// Renders a button for each store of the input, which opens that store.
fn render_store_buttons(view: &ViewProps) -> Html {
    let buttons = view.loaded.summary.stores.iter().map(|store| {
        let options = RecoveryOptions {
            store: Some(store.clone()),
            ..view.route.asked.clone()
        };
        let is_shown = view.route.asked.store.as_ref() == Some(store);
        html! {
            <button class="small" data-store={store.clone()} aria-pressed={is_shown.to_string()}
                    onclick={view.navigate_on_click(view.route.with_options(options))}>
                { store }
            </button>
        }
    });
    html! { <p class="row">{ view.language.text(keys::REPLICAS_ANALYSE) }{ for buttons }</p> }
}

/// Renders the advice on which replica should lead, the table of the replicas, and the buttons that
/// open their stores.
fn render_comparison_card(
    comparison: &ReplicaComparison,
    store_buttons: Html,
    view: &ViewProps,
) -> Html {
    let language = view.language;
    let advice = replicas::replica_advice(comparison, language);
    let leader = advice
        .leader
        .and_then(|leader| comparison.nodes.get(leader))
        .map(|node| node.name.clone());
    let steps = advice
        .steps
        .iter()
        .map(|step| html! { <li>{ sentence::render_sentence(step) }</li> });
    let tone_class = format!("verdict-{}", advice.tone.id());
    html! {
        <section id="replicas" class={classes!("card", "banner", "replicas", tone_class)}
                 data-action={advice.action.as_str()} data-leader={leader}
                 aria-labelledby="replicas-head">
            <div class="words">
                <h2 id="replicas-head">{ sentence::render_sentence(&advice.headline) }</h2>
                if !advice.steps.is_empty() { <ol>{ for steps }</ol> }
                { render_replica_table(comparison, language) }
                { store_buttons }
            </div>
        </section>
    }
}

/// Renders the first `MAX_ROWS` rows of the comparison, if it has any, and the number of the rest.
fn render_replica_table(comparison: &ReplicaComparison, language: Language) -> Html {
    let (headings, rows) = replicas::table(comparison, language);
    if rows.is_empty() {
        return html! {};
    }
    let hidden_count = rows.len().saturating_sub(MAX_ROWS);
    let heading_cells = headings
        .iter()
        .map(|heading| html! { <th scope="col">{ *heading }</th> });
    let table_rows = rows.iter().take(MAX_ROWS).map(|row| {
        let cells = row.iter().map(|cell| html! { <td>{ cell }</td> });
        html! { <tr>{ for cells }</tr> }
    });
    html! {
        <>
            <table id="replica-table">
                <thead><tr>{ for heading_cells }</tr></thead>
                <tbody>{ for table_rows }</tbody>
            </table>
            if hidden_count > 0 {
                <p>{ language.plain(keys::REPLICAS_MORE_ROWS, &facts! { n = hidden_count }) }</p>
            }
        </>
    }
}
