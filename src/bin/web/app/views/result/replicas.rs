//! Compares the replicas if the input holds the stores of several nodes. It says which node should
//! lead, and what to do with the others.

use super::super::{ViewProps, sentence};
use crate::app::query;
use std::rc::Rc;
use storescope::broker::RecoveryOptions;
use storescope::contents::replicas::ReplicaComparison;
use storescope::contents::rows::Explanation;
use storescope::facts;
use storescope::view_model::compare::{nodes, replicas};
use yew::prelude::*;

/// The maximum number of rows in the table. The `storescope replicas` command prints them all.
const MAX_ROWS: usize = 60;

/// Shows the comparison of the replicas, and a button for each store that opens its own analysis.
#[component]
pub fn ReplicaComparisonCard(view: &ViewProps) -> Html {
    let language = view.language;
    let comparison = use_state(|| None::<Result<Rc<ReplicaComparison>, Explanation>>);
    let (ask, setter) = (view.ask.clone(), comparison.setter());
    use_effect_with(
        (view.route.source.clone(), view.loaded.opened.stores.clone()),
        move |_| {
            setter.set(None);
            ask.send(query::CompareReplicas, move |compared| {
                setter.set(Some(compared.map(Rc::from)));
            });
        },
    );
    let store_button = |store: &String| {
        let options = RecoveryOptions {
            store: Some(store.clone()),
            ..view.route.asked.clone()
        };
        let is_shown = view.route.asked.store.as_ref() == Some(store);
        html! {
            <button class="small" data-store={store.clone()} aria-pressed={is_shown.to_string()} onclick={view.navigate_on_click(view.route.with_options(options))}>{ store }</button>
        }
    };
    let stores = html! {
        <p class="row">{ language.text("replicas.analyse") }{ for view.loaded.opened.stores.iter().map(store_button) }</p>
    };
    match &*comparison {
        Some(Ok(comparison)) => render_comparison_card(comparison, stores, view),
        Some(Err(why)) => {
            html! { <section class="card replicas"><p>{ nodes::explain_why_not_comparable(why, language) }</p>{ stores }</section> }
        }
        None => {
            html! { <section class="card replicas"><p role="status">{ language.text("replicas.working") }</p>{ stores }</section> }
        }
    }
}

fn render_comparison_card(comparison: &ReplicaComparison, stores: Html, view: &ViewProps) -> Html {
    let language = view.language;
    let advice = replicas::replica_advice(comparison, language);
    let (headings, rows) = replicas::table(comparison, language);
    let more = rows.len().saturating_sub(MAX_ROWS);
    let leader = advice
        .leader
        .and_then(|leader| comparison.nodes.get(leader))
        .map(|node| node.name.clone());
    html! {
        <section id="replicas" class={classes!("card", "banner", "replicas", format!("verdict-{}", advice.tone.id()))}
            data-action={advice.action.as_str()} data-leader={leader} aria-labelledby="replicas-head">
            <div class="words">
                <h2 id="replicas-head">{ sentence::render_sentence(&advice.headline) }</h2>
                if !advice.steps.is_empty() { <ol>{ for advice.steps.iter().map(|step| html! { <li>{ sentence::render_sentence(step) }</li> }) }</ol> }
                if !rows.is_empty() {
                    <table id="replica-table">
                        <thead><tr>{ for headings.iter().map(|heading| html! { <th scope="col">{ *heading }</th> }) }</tr></thead>
                        <tbody>{ for rows.iter().take(MAX_ROWS).map(|row| html! { <tr>{ for row.iter().map(|cell| html! { <td>{ cell }</td> }) }</tr> }) }</tbody>
                    </table>
                }
                if more > 0 { <p>{ language.plain("replicas.more-rows", &facts! { n = more }) }</p> }
                { stores }
            </div>
        </section>
    }
}
