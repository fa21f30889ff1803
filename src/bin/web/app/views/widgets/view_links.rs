//! The "Show in" buttons, which lead from a location in a file to the other views that can display
//! it.

use crate::app::views::ViewProps;
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::{Location, Outcome};
use storescope_view::browse::file_rows;
use storescope_view::navigation::route::View;
use yew::prelude::*;

/// Renders a button for every other view that can show the location.
pub fn render_show_in_view_buttons(location: &Location, props: &ViewProps) -> Html {
    let other_views = views_that_show(location, &props.loaded.outcome)
        .into_iter()
        .filter(|view| *view != props.route.view && props.loaded.has_view(*view));
    let buttons = other_views.map(|view| {
        let onclick = props.navigate_on_click(props.route.at(view, location.clone()));
        html! {
            <button class="small" data-door={view.id()} {onclick}>
                { props.broker_specific_text(view.title()) }
            </button>
        }
    });
    html! {
        <div class="doors">
            <span class="quiet">{ props.language.text(keys::DOORS_SHOW_IN) }</span>
            { for buttons }
        </div>
    }
}

/// Returns the views that can show a location. Only the Files view shows a missing file.
fn views_that_show(location: &Location, outcome: &Outcome) -> Vec<View> {
    if location.image == StoreSnapshotPoint::Missing {
        return vec![View::Files];
    }
    let content_views: &[View] = match file_rows::lane_kind(outcome, &location.file) {
        Some(LaneKind::Log) => &[View::Messages],
        Some(LaneKind::Queue) => &[View::Queues],
        // For Kafka, both the Queues view and the Index view show the contents of a segment's index
        // files.
        Some(LaneKind::Index) if outcome.broker.has_partitions() => &[View::Queues, View::Index],
        Some(LaneKind::Index) => &[View::Index],
        None => &[],
    };
    [content_views, &[View::Files, View::Bytes]].concat()
}

/// Renders a button that opens the timeline at a step.
pub fn render_step_button(step: u32, props: &ViewProps) -> Html {
    let onclick = props.navigate_on_click(props.route.at_step(step));
    html! {
        <button class="small" data-step={step.to_string()} {onclick}>
            { props.language.plain(keys::CHECK_STEP, &facts! { step = step }) }
        </button>
    }
}
