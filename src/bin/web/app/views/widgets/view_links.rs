//! The "Show in" buttons, which lead from a location in a file to the other views that can display
//! it.

use crate::app::views::ViewProps;
use storescope::recovery::Location;
use storescope::recovery::replay::map::LaneKind;
use storescope::recovery::replay::trace::StoreSnapshotPoint;
use storescope::view_model::browse::file_rows;
use storescope::view_model::navigation::route::{Navigation, View};
use yew::prelude::*;

/// Renders a button for every other view that can show the location.
pub fn render_show_in_view_buttons(place: &Location, props: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        ..
    } = props;
    let has_records = loaded.outcome.broker.has_records();
    let content_views: &[View] = match file_rows::lane_kind(&loaded.outcome, &place.file) {
        Some(LaneKind::Log) => &[View::Messages],
        Some(LaneKind::Queue) => &[View::Queues],
        // For Kafka, both the Queues view and the Index view show the contents of a segment's index
        // files.
        Some(LaneKind::Index) if has_records => &[View::Queues, View::Index],
        Some(LaneKind::Index) => &[View::Index],
        None => &[],
    };
    let file_exists = place.image != StoreSnapshotPoint::Missing;
    let always = [Some(View::Files), file_exists.then_some(View::Bytes)];
    let views = content_views.iter().copied().filter(|_| file_exists);
    let views = views.chain(always.into_iter().flatten());
    let other = views.filter(|view| *view != route.view && loaded.has_view(*view));
    html! {
        <div class="doors">
            <span class="quiet">{ language.text("doors.show-in") }</span>
            { for other.map(|view| {
                let to = route.at(view, place.clone());
                let go = go.clone();
                html! {
                    <button class="small" data-door={view.id()} onclick={move |_| go.emit(Navigation::To(Box::new(to.clone())))}>
                        { props.broker_specific_text(view.title()) }
                    </button>
                }
            }) }
        </div>
    }
}
