//! The one verdict for the stores of several nodes: which node should lead, and what to do with the
//! others.

use super::super::widgets::legend::render_fill_style_legend;
use super::super::widgets::svg::{DiagramInteraction, render_diagram};
use super::super::widgets::width_observer::use_width;
use super::super::{ViewProps, sentence};
use super::{assumptions, steps};
use crate::app::query;
use std::rc::Rc;
use storescope::broker::RecoveryOptions;
use storescope::contents::replicas::ReplicaComparison;
use storescope::contents::rows::Explanation;
use storescope::facts;
use storescope::language::{Language, Sentence, TextStyle, keys};
use storescope::view_model::cluster::advice::replica_advice;
use storescope::view_model::compare::{nodes, replicas};
use storescope::view_model::diagram;
use yew::prelude::*;

/// The maximum number of rows in the table. The `storescope replicas` command prints them all.
const MAX_ROWS: usize = 60;

/// Shows the comparison of the replicas, or the first node if they cannot be compared.
#[component]
pub fn ClusterResult(view: &ViewProps) -> Html {
    match &use_replica_comparison(view) {
        Some(Ok(comparison)) => render_comparison(comparison, view),
        Some(Err(error)) => {
            let why = nodes::explain_why_not_comparable(error, view.language);
            super::render_store(view, Some(html! { { why } }))
        }
        None => html! {
            <div class="result" id="result">
                <header class="headline">
                    <h1 id="verdict">{ view.language.text(keys::REPLICAS_WORKING) }</h1>
                    <progress aria-labelledby="verdict" />
                </header>
            </div>
        },
    }
}

/// Says that the result is that of one among several nodes, and leads back to their common verdict.
pub fn render_node_notice(view: &ViewProps, note: Option<Html>) -> Option<Html> {
    let name = (view.route.asked.store.as_ref()).or(view.loaded.summary.stores.first())?;
    view.loaded.summary.stores.get(1)?;
    let all = view.route.with_options(RecoveryOptions {
        store: None,
        ..view.route.asked.clone()
    });
    let is_comparable = note.is_none();
    Some(html! {
        <div class="notice" id="one-node" role="note">
            <p>{ note }{ " " }{ view.language.plain(keys::RESULT_ONE_NODE, &facts! { name = name }) }</p>
            if is_comparable {
                <button id="all-nodes" class="small" onclick={view.navigate_on_click(all)}>
                    { view.language.text(keys::RESULT_ALL_NODES) }
                </button>
            }
        </div>
    })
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
        html! {
            <button class="small" data-store={store.clone()}
                    onclick={view.navigate_on_click(view.route.with_options(options))}>
                { store }
            </button>
        }
    });
    html! { <p class="result-links">{ view.language.text(keys::REPLICAS_ANALYSE) }{ for buttons }</p> }
}

fn render_comparison(comparison: &Rc<ReplicaComparison>, view: &ViewProps) -> Html {
    let language = view.language;
    let advice = replica_advice(comparison, language);
    let leader = advice
        .leader
        .and_then(|leader| comparison.nodes.get(leader))
        .map(|node| node.name.clone());
    let steps = advice.steps.iter();
    let steps = steps.map(|step| render_step(view, step));
    let action = advice.action.as_str();
    html! {
        <div class="result" id="replicas" data-action={action} data-leader={leader}>
            <div class="result-main">
                <header id="advice" class={format!("headline verdict-{}", advice.tone.id())} data-action={action}>
                    <h1 id="verdict">{ sentence::render_sentence(&advice.headline) }</h1>
                </header>
                <div class="assumptions">
                    <span class="quiet">{ language.text(keys::ASSUMES_LABEL) }</span>
                    { assumptions::render_version(view, false) }
                    <span class="quiet">{ language.text(keys::ASSUMES_NODES) }</span>
                </div>
                { for advice.causes.iter().map(|cause| html! { <p>{ sentence::render_sentence(cause) }</p> }) }
                { render_replica_table(comparison, language) }
                <ClusterPicture comparison={comparison.clone()} {language} />
                { render_store_buttons(view) }
            </div>
            { steps::render_panel(view, keys::TO_DO_HEAD, html! { <ol id="fix">{ for steps }</ol> }) }
        </div>
    }
}

/// Renders a step, with a button that copies the commands in it.
fn render_step(view: &ViewProps, step: &Sentence) -> Html {
    let code = step.0.iter().filter(|span| span.look == TextStyle::Mono);
    let commands = code
        .map(|span| span.text.as_str())
        .filter(|it| it.starts_with("storescope "));
    html! {
        <li>
            <p>{ sentence::render_sentence(step) }</p>
            { steps::render_copy_button(view, &Vec::from_iter(commands)) }
        </li>
    }
}

#[derive(PartialEq, Properties)]
struct PictureProps {
    comparison: Rc<ReplicaComparison>,
    language: Language,
}

#[component]
fn ClusterPicture(
    PictureProps {
        comparison,
        language,
    }: &PictureProps,
) -> Html {
    let area = use_node_ref();
    let width = use_width(area.clone());
    let drawing = (width > 0.0).then(|| diagram::replicas::draw(comparison, *language, width));
    html! {
        <section class="result-picture">
            <div ref={area} class="tracks">
                if let Some(drawing) = &drawing {
                    { render_fill_style_legend(&drawing.fills_needing_legend(), *language) }
                    { render_diagram("replica-map", drawing, DiagramInteraction::default(), html! {}) }
                }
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
        <div class="problems" tabindex="0" role="group" aria-labelledby="verdict">
            <table id="replica-table">
                <thead><tr>{ for heading_cells }</tr></thead>
                <tbody>{ for table_rows }</tbody>
            </table>
            if hidden_count > 0 {
                <p>{ language.plain(keys::REPLICAS_MORE_ROWS, &facts! { n = hidden_count }) }</p>
            }
        </div>
    }
}
