//! The Result of several nodes, from their stores or their summary files.

use super::super::widgets::svg::{DiagramInteraction, render_diagram};
use super::super::widgets::width_observer::use_width;
use super::super::{ViewProps, sentence};
use super::problems::Problems;
use super::{assumptions, steps};
use crate::app::state::PtrEqRc;
use storescope::broker::RecoveryOptions;
use storescope::contents::replicas::ReplicaComparison;
use storescope::facts;
use storescope::language::{Language, keys};
use storescope::model::result::advice::AdvisedAction;
use storescope::view_model::cluster::summary::ClusterSummary;
use storescope::view_model::compare::{nodes, replicas};
use storescope::view_model::diagram;
use yew::prelude::*;

/// The maximum number of rows in the table. The `storescope replicas` command prints them all.
const MAX_ROWS: usize = 60;

/// Shows the comparison of the replicas, or the first node if they cannot be compared.
pub(super) fn render_stores(view: &ViewProps) -> Html {
    match &view.cluster {
        Some(Ok(comparison)) => html! {
            <ClusterResult comparison={comparison.clone()} language={view.language} view={Some(view.clone())} />
        },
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

/// Shows the comparison of summary files, which have no other screen.
pub fn render_summaries(comparison: &ReplicaComparison, language: Language) -> Html {
    let comparison = PtrEqRc::new(comparison.clone());
    html! { <main class="summaries"><ClusterResult {comparison} {language} /></main> }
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

#[derive(PartialEq, Properties)]
struct ClusterProps {
    comparison: PtrEqRc<ReplicaComparison>,
    language: Language,
    /// The open store, unless the nodes are summary files.
    #[prop_or_default]
    view: Option<ViewProps>,
}

#[component]
fn ClusterResult(props: &ClusterProps) -> Html {
    let (comparison, language) = (&props.comparison, props.language);
    let selection = use_state(|| None);
    let selected = *selection;
    let on_select = move |number| selection.set(Some(number).filter(|_| selected != Some(number)));
    let area = use_node_ref();
    let width = use_width(area.clone());
    let drawing = (width > 0.0).then(|| diagram::replicas::draw(comparison, language, width));
    let summary = ClusterSummary::new(comparison, language);
    let advice = &summary.advice;
    let leader = advice
        .leader
        .and_then(|leader| Some(comparison.nodes.get(leader)?.name.clone()));
    let action = advice.action.as_str();
    let links = props
        .view
        .as_ref()
        .map(render_store_buttons)
        .unwrap_or_else(|| {
            let hint = language.sentence(keys::CLUSTER_SUMMARIES, &facts! {});
            html! { <div class="result-links"><p>{ sentence::render_sentence(&hint) }</p></div> }
        });
    html! {
        <div class="result" id="replicas" data-action={action} data-leader={leader}>
            <div class="result-main">
                <header id="advice" class={format!("headline verdict-{}", advice.tone.id())} data-action={action}>
                    <h1 id="verdict">{ sentence::render_sentence(&advice.headline) }</h1>
                </header>
                <div class="assumptions">
                    <span class="quiet">{ language.text(keys::ASSUMES_LABEL) }</span>
                    { props.view.as_ref().map(|view| assumptions::render_version(view, false)) }
                    <span class="quiet">{ language.text(keys::ASSUMES_NODES) }</span>
                </div>
                <Problems causes={summary.causes.clone()} {language} {selected} {on_select} />
                <section class="result-picture">
                    <div ref={area} class="tracks">
                        if let Some(drawing) = &drawing {
                            { render_diagram("replica-map", drawing, DiagramInteraction::default(), html! {}) }
                        }
                    </div>
                </section>
                { render_replica_table(comparison, language) }
                { links }
            </div>
            { steps::render_panel(language, keys::TO_DO_HEAD, render_steps(&summary, props)) }
        </div>
    }
}

fn render_steps(summary: &ClusterSummary, props: &ClusterProps) -> Html {
    let (language, view) = (props.language, props.view.as_ref());
    let items = summary.steps.iter().map(|step| {
        let causes = summary.causes.iter().enumerate();
        let own = causes.filter(|(index, _)| summary.causes.len() > 1 && step.problems.contains(index));
        let commands: Vec<_> = step.commands.iter().collect();
        html! {
            <li>
                { steps::render_title(step, own.map(|(index, cause)| (index + 1, cause.costs.tone))) }
                { steps::render_commands(language, &commands) }
                { view.and_then(|view| steps::render_copy_button(view, &commands)) }
            </li>
        }
    });
    html! {
        <>
            <ol id="fix">
                if summary.advice.action != AdvisedAction::Start {
                    <li>
                        <h3>{ language.text(keys::CLUSTER_KEEP_STOPPED) }</h3>
                        <p>{ language.text(keys::TO_DO_NO_RESTARTS) }</p>
                    </li>
                }
                { for items }
            </ol>
            { steps::render_conditions(&summary.notes) }
            { view.map(steps::render_way_to_report) }
        </>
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
        <details id="copies">
            <summary>{ language.text(keys::CLUSTER_TABLE) }</summary>
            <div class="problems" tabindex="0" role="group" aria-labelledby="verdict">
                <table id="replica-table">
                    <thead><tr>{ for heading_cells }</tr></thead>
                    <tbody>{ for table_rows }</tbody>
                </table>
                if hidden_count > 0 {
                    <p>{ language.plain(keys::REPLICAS_MORE_ROWS, &facts! { n = hidden_count }) }</p>
                }
            </div>
        </details>
    }
}
