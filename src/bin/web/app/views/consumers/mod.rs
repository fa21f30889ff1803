//! The Consumers section shows where each consumer group resumes, and compares two nodes.

mod other_node;
mod panel;
mod rows;

use super::ViewProps;
use super::sentence::render_sentence;
use super::widgets::form::input_value;
use super::widgets::grouped_table::{GroupedTable, use_folding};
use super::widgets::table_screen::{TableScreen, render_folded};
use crate::app::state::PtrEqRc;
use crate::app::{input, query};
use other_node::NodeComparison;
use rows::Listing;
use storescope_language::keys;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_view::navigation::route::View;
use storescope_view::results::groups;
use storescope_view::results::reconcile::describe_consumer_totals;
use yew::prelude::*;

/// The component of the Consumers view.
#[component]
pub fn ConsumerOffsetsView(props: &ViewProps) -> Html {
    let request_offsets = props.request_offsets.clone();
    use_effect_with((), move |()| request_offsets.emit(()));
    let repaired = use_state(|| None);
    let is_empty = (props.loaded_consumer_offsets()).is_some_and(|it| it.groups.is_empty());
    let lacks_startup = is_empty && !props.loaded.outcome.end.is_loaded();
    let shows_repaired = lacks_startup && props.has_repair() && props.loaded.knows_repaired_state();
    let (queries, set_repaired) = (props.queries.after_repair(), repaired.setter());
    use_effect_with(shows_repaired, move |&is_wanted| {
        if is_wanted {
            queries.send(query::Offsets, move |reply| {
                set_repaired.set(Some(reply.map(|offsets| PtrEqRc(offsets.into()))));
            });
        }
    });
    let offsets = match shows_repaired {
        true => &*repaired,
        false => &props.consumer_offsets,
    };
    let running = props.language.text(keys::POSITIONS_RUNNING);
    html! {
        <div class="view table-screen" id="positions-view">
            { match offsets {
                None => html! { <p class="waiting" role="status">{ running }</p> },
                Some(Err(error)) => html! { <p class="waiting problem-inline" role="alert">{ error }</p> },
                Some(Ok(_)) if lacks_startup && !shows_repaired => html! {
                    <div class="waiting">
                        <h1>{ props.language.text(keys::GROUPS_NO_STARTUP) }</h1>
                        { panel::render_way_to_steps(props) }
                    </div>
                },
                Some(Ok(offsets)) => html! { <Groups offsets={offsets.clone()} is_repaired={shows_repaired} view={props.clone()} /> },
            } }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct GroupsProps {
    offsets: PtrEqRc<ConsumerOffsets>,
    /// True if the offsets are those after the repair, because no broker starts without it.
    is_repaired: bool,
    view: ViewProps,
}

#[component]
fn Groups(props: &GroupsProps) -> Html {
    let (offsets, view) = (&props.offsets, &props.view);
    let language = view.language;
    let search = use_state(String::new);
    let plans = view.repair_plans().unwrap_or_default();
    let listing = Listing::new(offsets, view);
    let (selected, subject) = listing
        .selection(view.route.filter(View::Positions))
        .unzip();
    let table = GroupedTable {
        id: "positions-groups",
        columns: listing.columns(),
        language,
        folding: use_folding(),
        selected: selected.unwrap_or_default(),
        on_select: view.select_row(),
    };
    let rows = table.render(|rows| listing.add_rows(rows, &search));
    let setter = search.setter();
    let oninput = move |event: InputEvent| setter.set(input_value(&event));
    let totals = describe_consumer_totals(offsets, plans, language);
    let totals = (!totals.is_empty()).then(|| {
        let text = html! { <p>{ render_sentence(&totals) }</p> };
        render_folded(
            "positions-totals",
            language.text(keys::GROUPS_TOTALS),
            false,
            text,
        )
    });
    let lead = match props.is_repaired {
        true => keys::GROUPS_LEAD_REPAIRED,
        false => keys::GROUPS_LEAD,
    };
    let lead = html! {
        <>
            <p>{ language.text(lead) }</p>
            <input id="positions-filter" type="search" value={(*search).clone()} {oninput}
                   spellcheck="false" placeholder={language.text(keys::POSITIONS_FILTER)}
                   aria-label={language.text(keys::POSITIONS_FILTER)} />
        </>
    };
    // A user who opened several nodes wants to compare them, so the comparison comes first.
    let has_several_nodes = input::stores_served_by_cli().nth(1).is_some();
    let comparison = html! {
        <NodeComparison ours={offsets.clone()} options={view.loaded.options.clone()}
            shown={view.loaded.source.clone()} {language} />
    };
    let title = language.text(keys::GROUPS_OTHER_NODE);
    // The nodes of one input are compared already.
    let comparison = html! {
        if has_several_nodes || view.cluster.is_none() {
            { render_folded("compare-nodes", title, has_several_nodes, comparison) }
        }
    };
    let [above, below] = if has_several_nodes {
        [comparison, rows]
    } else {
        [rows, comparison]
    };
    html! {
        <TableScreen {language} headline={groups::headline(&listing.groups, language)} {lead}
                     panel={panel::render_panel(subject, offsets, view)}>
            { above }
            { below }
            { totals }
        </TableScreen>
    }
}
