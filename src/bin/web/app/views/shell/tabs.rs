//! The tabs of a section that has several screens.

use crate::app::views::ViewProps;
use storescope_bytes::decode::num::long_len;
use storescope_language::{keys, numbers};
use storescope_view::navigation::route::View;
use storescope_view::navigation::sections::PageSection;
use yew::prelude::*;

/// Renders the tabs of the section that contains `shown`. Renders nothing if no section contains
/// it, or if the section has only one screen.
pub fn render_view_tabs(props: &ViewProps, shown: View) -> Html {
    let Some(section) = PageSection::containing(shown) else {
        return html! {};
    };
    let views = props.loaded.available_views_in_section(section);
    // A redacted capsule has only the lost messages, which then stand for their screen.
    let has_tab = |view: &View| view.screen() == *view || !props.loaded.has_view(view.screen());
    let views: Vec<View> = views.filter(has_tab).collect();
    let shown = shown.screen();
    // The Recovery screen has links to the others.
    if views.len() < 2 || shown == View::Result {
        return html! {};
    }
    let tab = |view: View| {
        let title = match view.screen() {
            View::Queues => keys::NAV_LISTS,
            screen => screen.title(),
        };
        html! {
            <button data-view={view.id()} aria-current={(view.screen() == shown).then_some("page")}
                    onclick={props.navigate_on_click(props.route.in_view(view))}>
                { props.broker_specific_text(title) }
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
        View::Plans => long_len(props.repair_plans()?.len()),
        View::Partitions => long_len(outcome.partitions.len()),
        View::Files => long_len(outcome.files.len()),
        _ => return None,
    })
}
