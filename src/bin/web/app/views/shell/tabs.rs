//! The tabs of a section that has several views.

use crate::app::views::ViewProps;
use storescope::decode::num::{long_len, long_of};
use storescope::language::{keys, numbers};
use storescope::view_model::navigation::route::View;
use storescope::view_model::navigation::sections::PageSection;
use yew::prelude::*;

/// Renders the tabs of the section that contains `shown`. Renders nothing if no section contains
/// it, or if the section has only one view.
pub fn render_view_tabs(props: &ViewProps, shown: View) -> Html {
    let Some(section) = PageSection::containing(shown) else {
        return html! {};
    };
    let views: Vec<View> = props.loaded.available_views_in_section(section).collect();
    // The Result view has links to the others.
    if views.len() < 2 || shown == View::Result {
        return html! {};
    }
    let tab = |view: View| {
        html! {
            <button data-view={view.id()} aria-current={(view == shown).then_some("page")}
                    onclick={props.navigate_on_click(props.route.in_view(view))}>
                { props.broker_specific_text(view.title()) }
                if let Some(count) = item_count(view, props) {
                    <span>{ numbers::grouped(count) }</span>
                }
            </button>
        }
    };
    html! {
        <nav class="view-tabs" aria-label={props.language.text(keys::NAV_LABEL)}>
            { for views.into_iter().map(tab) }
        </nav>
    }
}

/// Returns the number of items in a view, if it is known.
fn item_count(view: View, props: &ViewProps) -> Option<i64> {
    let outcome = &props.loaded.outcome;
    Some(match view {
        View::Losses => long_of(outcome.losses?.lost_user_messages()),
        View::Plans => long_len(props.repair_plans()?.len()),
        View::Partitions => long_len(outcome.partitions.len()),
        View::Files => long_len(outcome.files.len()),
        View::Queues => long_len(props.loaded.layout.queues.len()),
        _ => return None,
    })
}
