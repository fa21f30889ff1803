//! The Recovery screen of several nodes, from their stores or their summary files.

use super::super::timeline::steps_title;
use super::super::widgets::state_switch::StateSwitch;
use super::super::widgets::svg::{DiagramInteraction, render_diagram};
use super::super::widgets::width_observer::use_width;
use super::super::{ViewProps, sentence};
use super::export_button::ExportButton;
use super::problems::Problems;
use super::question::Question;
use super::replica_table::ReplicaTable;
use super::{assumptions, steps, verdict};
use crate::app::cluster::Cluster;
use crate::app::query_sender::QuerySender;
use crate::app::state::PtrEqRc;
use storescope_language::{Language, keys};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::result::advice::AdvisedAction;
use storescope_view::browse::message_filter::fields_for_logs;
use storescope_view::diagram;
use storescope_view::navigation::route::{Navigation, Route};
use storescope_view::summary::{DescribedStep, StepExport, Summary, step_exports};
use yew::prelude::*;

/// Shows all nodes. Returns `None` if one is chosen, or if they cannot be compared.
pub(super) fn render_all_nodes(view: &ViewProps) -> Option<Html> {
    if view.awaits_comparison() {
        return Some(render_progress(view.language));
    }
    let props = ClusterProps::of(view).filter(|_| view.shows_all_nodes())?;
    Some(html! { <ClusterRecovery ..props /> })
}

pub fn render_progress(language: Language) -> Html {
    html! {
        <div class="recovery" id="result">
            <header class="headline">
                <h1 id="verdict">{ language.text(keys::REPLICAS_WORKING) }</h1>
                <progress aria-labelledby="verdict" />
            </header>
        </div>
    }
}

/// Returns the cluster's advice, which replaces that of one node.
pub(super) fn advice_for_node(view: &ViewProps) -> Option<Summary> {
    let cluster = view.cluster.as_ref()?;
    let mut summary = cluster.describe(view.comparison()?, view.language);
    // The steps' pins would be taken for the numbers of the node's problems.
    summary.causes.clear();
    Some(summary)
}

/// Renders the headline and the steps of [`advice_for_node`].
pub(super) fn render_advice(view: &ViewProps, advice: &Summary) -> (Html, Html) {
    let steps = ClusterProps::of(view).map(|props| render_steps(advice, &props));
    let is_provisional = view.cluster.as_ref().is_some_and(|it| it.is_provisional);
    (
        render_headline(advice, is_provisional, view.language),
        steps.unwrap_or_default(),
    )
}

fn render_headline(advice: &Summary, is_provisional: bool, language: Language) -> Html {
    html! {
        <header id="advice" class={format!("headline of-cluster bold-action verdict-{}", advice.tone.id())} data-action={advice.action.as_str()}>
            <h1 id="verdict">
                { is_provisional.then(|| verdict::render_provisional_mark(language)) }
                { sentence::render_sentence(&advice.headline) }
            </h1>
        </header>
    }
}

/// Renders a button for each node, which opens it.
fn render_node_buttons(props: &ClusterProps) -> Html {
    let buttons = props.cluster.nodes.iter().map(|node| {
        let route = props.cluster.route_to(node, &props.route);
        let onclick = props.on_navigate.reform(move |_| Navigation::To(Box::new(route.clone())));
        html! { <button class="plain link" data-store={node.name.clone()} {onclick}>{ &node.name }</button> }
    });
    html! { <p class="result-links">{ props.language.text(keys::REPLICAS_ANALYSE) }{ for buttons }</p> }
}

#[derive(PartialEq, Properties)]
pub struct ClusterProps {
    pub cluster: PtrEqRc<Cluster>,
    pub comparison: PtrEqRc<ReplicaComparison>,
    pub route: Route,
    pub language: Language,
    pub on_navigate: Callback<Navigation>,
    pub copy: Callback<String>,
    pub queries: QuerySender,
    /// The last section of the steps, which leads to the report.
    pub write_up: Html,
    /// The menu of versions, if the page can compare the nodes again.
    #[prop_or_default]
    pub version: Option<Html>,
    #[prop_or_default]
    pub startup_time: Option<Html>,
    /// The way back to the present, if the startup is in the past.
    #[prop_or_default]
    pub way_back: Option<Html>,
}

impl ClusterProps {
    fn of(view: &ViewProps) -> Option<Self> {
        let cluster = view.cluster.clone()?;
        Some(Self {
            comparison: view.comparison()?.clone(),
            route: view.route.clone(),
            language: view.language,
            on_navigate: view.on_navigate.clone(),
            copy: view.copy.clone(),
            queries: view.queries.clone(),
            write_up: steps::render_way_to_report(view),
            version: cluster
                .can_compare_again()
                .then(|| assumptions::render_version(view, false)),
            startup_time: assumptions::render_chosen_time(view),
            way_back: view
                .loaded
                .starts_in_the_past()
                .then(|| steps::render_way_back(view)),
            cluster,
        })
    }
}

#[component]
pub fn ClusterRecovery(props: &ClusterProps) -> Html {
    let (comparison, language) = (&props.comparison, props.language);
    let selection = use_state(|| None);
    let selected = *selection;
    let on_select = move |number| selection.set(Some(number).filter(|_| selected != Some(number)));
    let area = use_node_ref();
    let width = use_width(area.clone());
    let sources = (props.cluster.clone(), comparison.clone(), language);
    let summary = use_memo(sources, |_| props.cluster.describe(comparison, language));
    let has_repair = summary.action == AdvisedAction::Repair;
    let state = props.route.state.if_available(|| has_repair);
    let drawing =
        (width > 0.0).then(|| diagram::replicas::draw_state(comparison, state, language, width));
    let is_past = props.way_back.is_some();
    html! {
        <div class="recovery" id="replicas" data-action={summary.action.as_str()}>
            <div class="main-column">
                { render_headline(&summary, props.cluster.is_provisional, props.language) }
                <div class="assumptions">
                    <span class="quiet">{ language.text(keys::ASSUMES_LABEL) }</span>
                    { props.version.clone() }
                    { props.startup_time.clone() }
                    { assumptions::render_cluster_answers(&props.route, language, &props.on_navigate) }
                    if comparison.absent_nodes.is_empty() && comparison.unnamed_absent_nodes == 0 && comparison.gone.ids.is_empty() {
                        <span class="quiet">{ language.text(keys::ASSUMES_NODES) }</span>
                    }
                </div>
                <div class="timeline-tools">
                    <StateSwitch route={props.route.clone()} {state} {has_repair} {is_past} {language}
                        on_navigate={props.on_navigate.clone()} />
                </div>
                <section class="stage" aria-label={language.text(keys::DIAGRAM_REPLICAS)}>
                    <div ref={area} class="copies">
                        if let Some(drawing) = &drawing {
                            { render_diagram("replica-map", drawing, DiagramInteraction::default(), html! {}) }
                        }
                    </div>
                    <ReplicaTable comparison={comparison.clone()} {language} />
                    { render_node_buttons(props) }
                </section>
            </div>
            <aside class="side" aria-labelledby="steps-head">
                <h2 id="steps-head" class="side-tabs">{ language.text(steps_title(is_past)) }</h2>
                <div class="steps" tabindex="0" role="group" aria-labelledby="steps-head">
                    <Problems causes={summary.causes.clone()} {language} {is_past} {selected} {on_select} />
                    { render_steps(&summary, props) }
                </div>
            </aside>
        </div>
    }
}

fn render_steps(summary: &Summary, props: &ClusterProps) -> Html {
    let language = props.language;
    let is_past = props.way_back.is_some();
    let render_step = |step: &DescribedStep, exports: &[StepExport]| {
        let numbers = summary.numbers_of(step);
        let causes = (1..).zip(&summary.causes);
        let own = causes.filter(|(number, _)| summary.causes.len() > 1 && numbers.contains(number));
        let commands: Vec<_> = step.commands.iter().filter(|_| !is_past).collect();
        let is_own = |export: &&StepExport| {
            (commands.iter()).any(|command| command.exported_file() == Some(&export.file))
        };
        html! {
            <li>
                { steps::render_title(step, own.map(|(number, cause)| (number, cause.costs.tone))) }
                { steps::render_commands(language, &commands) }
                <div class="row">
                    { steps::render_copy_button(language, &props.copy, &commands) }
                    { for exports.iter().filter(is_own).map(|export| html! {
                        <ExportButton key={export.file.clone()} queries={props.queries.clone()} {language}
                            step={export.clone()} options_of_nodes={props.cluster.options.clone()} />
                    }) }
                </div>
            </li>
        }
    };
    let render = |steps: &[DescribedStep]| {
        let mut exports = step_exports(steps, fields_for_logs(props.comparison.has_partitions));
        exports.retain(|export| {
            let mut nodes = export
                .earlier
                .iter()
                .chain([export])
                .filter_map(|it| it.node);
            nodes.all(|node| props.cluster.has_store_of(&props.comparison, node))
        });
        steps
            .iter()
            .map(|step| render_step(step, &exports))
            .collect()
    };
    let question = Question {
        route: &props.route,
        language,
        on_navigate: &props.on_navigate,
        can_analyse_again: props.cluster.can_compare_again(),
    };
    html! {
        <>
            { props.way_back.clone().or_else(|| steps::render_restart_warning(summary, language)) }
            { question.render_with_steps(summary, render) }
            { steps::render_conditions(&summary.conditions) }
            { props.write_up.clone() }
        </>
    }
}
