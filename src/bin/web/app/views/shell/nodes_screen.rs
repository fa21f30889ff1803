//! The screens of a cluster while no store is open, because only summaries or a capsule are here.

use super::export::ClusterExport;
use crate::app::cluster::{Cluster, ShownCluster};
use crate::app::query_sender::QuerySender;
use crate::app::state::PtrEqRc;
use crate::app::views::recovery::cluster::{self, ClusterRecovery};
use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::clipboard;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::compare::nodes::explain_why_not_comparable;
use storescope_view::navigation::route::{Navigation, Route, View};
use yew::prelude::*;

#[derive(Clone, PartialEq, Properties)]
pub struct NodesScreenProps {
    pub cluster: PtrEqRc<Cluster>,
    pub route: Route,
    pub language: Language,
    pub queries: QuerySender,
    pub on_navigate: Callback<Navigation>,
}

#[component]
pub fn NodesScreen(props: &NodesScreenProps) -> Html {
    let NodesScreenProps {
        cluster,
        route,
        language,
        on_navigate,
        ..
    } = props.clone();
    let status = use_state(String::new);
    if route.view != View::Result || cluster.chosen_node(&route).is_some() {
        return render_way_to_node(props).unwrap_or_default();
    }
    let comparison = match &cluster.comparison {
        None => {
            return html! { <main class="summaries">{ cluster::render_progress(language) }</main> };
        }
        Some(Err(why)) => {
            return html! {
                <main class="alone">
                    <section id="problem" class="card work" role="alert">
                        <p class="problem">{ explain_why_not_comparable(why, language) }</p>
                    </section>
                </main>
            };
        }
        Some(Ok(comparison)) => comparison.clone(),
    };
    let shown = ShownCluster {
        comparison: comparison.clone(),
        startup: cluster.startup(false),
    };
    let way_back = (shown.startup.past_notice(language))
        .map(|it| html! { <section id="in-the-past"><p>{ render_sentence(&it) }</p></section> });
    let version = cluster.saved_startup.as_ref().map(|_| {
        let warnings = cluster.saved_warnings.iter().map(|warning| {
            html! { <span class="problem-inline">{ render_sentence(&language.finding(warning)) }</span> }
        });
        html! { <><span id="capsule" class="quiet">{ language.text(keys::CLUSTER_SAVED) }</span>{ for warnings }</> }
    });
    let write_up = html! {
        <ClusterExport cluster={shown} queries={props.queries.clone()} {language}>
            <p class="quiet" role="status">{ status.as_str() }</p>
        </ClusterExport>
    };
    let copy = Callback::from(move |text: String| {
        let status = status.clone();
        wasm_bindgen_futures::spawn_local(async move {
            let key = if clipboard::copy_to_clipboard(&text).await {
                keys::CLUSTER_COPIED
            } else {
                keys::COPIED_REFUSED
            };
            status.set(language.text(key).to_owned());
        });
    });
    html! {
        <main class="summaries">
            <ClusterRecovery {cluster} {comparison} {route} {language} {on_navigate} {copy} {write_up}
                {way_back} {version} queries={props.queries.clone()} />
        </main>
    }
}

fn render_way_to_node(props: &NodesScreenProps) -> Option<Html> {
    let language = props.language;
    let facts = facts! { name = &props.cluster.shown_node(&props.route)?.name };
    let all = props.cluster.route_to_all(&props.route);
    let onclick = props
        .on_navigate
        .reform(move |_| Navigation::To(Box::new(all.clone())));
    Some(html! {
        <main class="alone">
            <section id="node-elsewhere" class="card work">
                <h1>{ language.plain(keys::CLUSTER_ELSEWHERE, &facts) }</h1>
                <p>{ render_sentence(&language.sentence(keys::CLUSTER_ELSEWHERE_HOW, &facts)) }</p>
                <p><button id="all-nodes" {onclick}>{ language.text(keys::RESULT_ALL_NODES) }</button></p>
            </section>
        </main>
    })
}
