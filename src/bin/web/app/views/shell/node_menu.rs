//! The menu that chooses a node of a cluster, and the notice that says which one is shown.

use crate::app::cluster::Cluster;
use crate::app::state::PtrEqRc;
use crate::app::views::ViewProps;
use crate::app::views::widgets::form::{select_value, use_select_value};
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::cluster::advice::replica_advice;
use storescope_view::compare::nodes::explain_why_not_comparable;
use storescope_view::navigation::route::{Navigation, Route, View};
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct NodeMenuProps {
    pub cluster: PtrEqRc<Cluster>,
    pub route: Route,
    pub language: Language,
    pub on_navigate: Callback<Navigation>,
}

#[component]
pub fn NodeMenu(props: &NodeMenuProps) -> Html {
    /// No node has this name.
    const ALL: &str = "/";
    let (cluster, route, language) = (props.cluster.clone(), props.route.clone(), props.language);
    let shown = match route.view {
        View::Result => cluster.chosen_node(&route),
        _ => cluster.shown_node(&route),
    };
    let element = use_select_value(shown.map_or(ALL, |node| &node.name).to_owned());
    let label = language.plain(keys::HEADER_STORES, &facts! { n = cluster.nodes.len() });
    let onchange = props.on_navigate.reform(move |event| {
        let name = select_value(&event);
        Navigation::To(Box::new(
            match cluster.nodes.iter().find(|node| node.name == name) {
                Some(node) => cluster.route_to(node, &route),
                None => cluster.route_to_all(&route),
            },
        ))
    });
    html! {
        <select id="stores" ref={element} aria-label={label.clone()} title={label} {onchange}>
            <option value={ALL}>{ language.text(keys::RESULT_EVERY_NODE) }</option>
            { for props.cluster.nodes.iter().map(|node| html! { <option value={node.name.clone()}>{ &node.name }</option> }) }
        </select>
    }
}

/// Says whether the advice is for all nodes or for the shown one, where that could be mistaken.
pub fn render_node_notice(
    view: &ViewProps,
    is_alone: bool,
    toggle: Callback<MouseEvent>,
) -> Option<Html> {
    let cluster = view
        .cluster
        .as_ref()
        .filter(|_| view.loaded.options.has_no_store_edits())?;
    let (is_alone, toggle) = if view.differs_from_comparison() {
        (
            true,
            view.navigate_on_click(cluster.route_as_compared(&view.route)),
        )
    } else {
        (is_alone, toggle)
    };
    let language = view.language;
    let facts = facts! { name = &cluster.shown_node(&view.route)?.name };
    let text = |key| language.plain(key, &facts);
    let notice = match (cluster.comparison.as_ref()?, view.route.view.screen()) {
        _ if is_alone => text(keys::CLUSTER_NODE_ALONE),
        (Err(why), View::Result) => format!(
            "{} {}",
            explain_why_not_comparable(why, language),
            text(keys::RESULT_ONE_NODE)
        ),
        (Ok(_), View::Result) if view.comparison().is_none() => text(keys::RESULT_ONE_NODE),
        (Ok(_), View::Result) if !view.shows_all_nodes() => text(keys::CLUSTER_NODE_WITHIN),
        (Ok(_), View::Plans) => format!(
            "{} {}",
            text(keys::CLUSTER_NODE_OPTIONS),
            replica_advice(view.comparison()?, language).headline
        ),
        _ if view.route.is_node_implied => text(keys::CLUSTER_NODE_SHOWN),
        _ => return None,
    };
    let other_advice = if is_alone {
        keys::CLUSTER_ADVISE_TOGETHER
    } else {
        keys::CLUSTER_ADVISE_ALONE
    };
    Some(html! {
        <div class={classes!("notice", is_alone.then_some("edited"))} id="one-node" role="note">
            <p class="grow">{ notice }</p>
            if view.comparison().is_some() && !view.shows_all_nodes() {
                <button id="node-alone" class="small" onclick={toggle}>{ language.text(other_advice) }</button>
            }
            if matches!(cluster.comparison, Some(Ok(_))) {
                <button id="all-nodes" class="small" onclick={view.navigate_on_click(cluster.route_to_all(&view.route))}>
                    { language.text(keys::RESULT_ALL_NODES) }
                </button>
            }
        </div>
    })
}
