//! The panel below the tracks. It has the selected range or message, or else says what to try.

use super::TimelineView;
use super::commands::{Command, on_click};
use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use crate::app::views::shell::export_messages::{self, ExportScope, MessageExportStatus};
use crate::app::views::widgets::diagram_table::render_diagram_table;
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use storescope_language::keys;
use storescope_model::contents::log_records::LogSlice;
use storescope_model::facts;
use storescope_view::capsule::describe_read_error;
use storescope_view::common::broker_terms::broker_specific_text_key;
use storescope_view::diagram::tracks::readout::{filter_text, selection_table};
use storescope_view::navigation::route::View;
use storescope_view::navigation::stories;
use yew::prelude::*;

impl TimelineView {
    pub(super) fn render_details(&self, ctx: &Context<Self>) -> Html {
        let props = &ctx.props().view;
        let ViewProps {
            route, language, ..
        } = props;
        let content = if let Some((from, last)) = self.viewport.range {
            let slice = LogSlice {
                log: self.viewport.log.clone(),
                from,
                to: last.saturating_add(1),
            };
            // The key gives each range its own state, so that a late reply has no effect.
            let key = filter_text(&slice);
            let on_zoom = on_click(ctx, Command::ZoomToSelection);
            html! { <SelectedRange {key} view={props.clone()} {slice} {on_zoom} /> }
        } else if let Some(place) = &route.place {
            let facts = facts! { path = &place.file, at = place.offset, bytes = place.length };
            html! {
                <div class="row" id="chosen">
                    <p>{ render_sentence(&language.sentence(keys::TRACKS_CHOSEN, &facts)) }</p>
                    { render_show_in_view_buttons(place, props) }
                </div>
            }
        } else {
            let unfiltered = route.in_filtered(View::Recovery, String::new());
            html! {
                <>
                    { render_sample_description(props) }
                    <div class="row">
                        <p class="quiet">{ language.text(keys::TRACKS_HINT) }</p>
                        if unfiltered.filters != route.filters {
                            <button id="all-rows" onclick={props.navigate_on_click(unfiltered)}>
                                { language.text(keys::TRACKS_ALL_ROWS) }
                            </button>
                        }
                    </div>
                </>
            }
        };
        html! { <div class="details">{ content }</div> }
    }
}

/// Says what happened to a sample store, what to watch, and why the broker reacts as it does.
fn render_sample_description(props: &ViewProps) -> Option<Html> {
    let ViewProps {
        loaded, language, ..
    } = props;
    let parts = [
        ("happened", keys::STORY_HAPPENED),
        ("watch", keys::STORY_WATCH),
        ("why", keys::STORY_WHY),
    ];
    let paragraphs = parts.into_iter().map(|(part, heading)| {
        let text = language.sentence(
            &format!("story.{}.{part}", loaded.source.name()),
            &facts! {},
        );
        let text = render_with_glossary_tooltips(&text, &props.broker_glossary());
        html! { <p><b>{ language.text(heading) }</b>{ " " }{ text }</p> }
    });
    let applies = stories::is_sample_with_explanation(&loaded.source)
        && loaded.options.has_no_store_edits()
        && props.unrepaired.is_none();
    applies.then(|| html! { <div id="story">{ for paragraphs }</div> })
}

#[derive(PartialEq, Properties)]
struct RangeProps {
    view: ViewProps,
    slice: LogSlice,
    on_zoom: Callback<MouseEvent>,
}

/// The messages of the selected range by topic, with buttons to list and to export them.
#[component]
fn SelectedRange(
    RangeProps {
        view,
        slice,
        on_zoom,
    }: &RangeProps,
) -> Html {
    /// The keyboard extends a range in many small steps, and each count reads the entire range.
    const COUNT_DELAY_MS: u32 = 150;
    let (loaded, language) = (&view.loaded, view.language);
    let totals = use_state(|| None);
    let export = use_state(|| MessageExportStatus::Idle);
    let (queries, set_totals, query) = (
        view.queries.clone(),
        totals.setter(),
        query::CountSlice {
            slice: slice.clone(),
        },
    );
    use_effect_with(loaded.clone(), move |loaded| {
        let count = move || queries.send(query, move |reply| set_totals.set(Some(reply)));
        let timer = loaded
            .has_file_contents()
            .then(|| crate::app::pending::timeout(COUNT_DELAY_MS, count));
        move || drop(timer)
    });
    let table = match &*totals {
        None => language.text(keys::RANGE_COUNTING).into(),
        Some(Err(error)) => describe_read_error(error, language).into(),
        Some(Ok(topics)) if topics.is_empty() => language.text(keys::RANGE_EMPTY).into(),
        Some(Ok(topics)) => render_diagram_table(
            "range-table",
            "range-head",
            &selection_table(&loaded.diagram_input(language), topics),
            language,
        ),
    };
    let key = broker_specific_text_key(&loaded.outcome, keys::RANGE_OFFSETS, language);
    let heading = language.sentence(&key, &facts! { from = slice.from, to = slice.to - 1 });
    let unplaced = Some(loaded.diagram.unplaced_user_losses()).filter(|count| *count > 0);
    let unplaced = unplaced.map(|n| language.plain(keys::RANGE_UNPLACED, &facts! { n = n }));
    let filter = filter_text(slice);
    let on_list = view.navigate_on_click(view.route.in_filtered(View::Messages, filter.clone()));
    let on_export = {
        let (export, view) = (export.clone(), view.clone());
        move |_| export_messages::export_messages(ExportScope::All, &filter, &export, &view)
    };
    html! {
        <>
            <div class="row" id="range" data-from={slice.from.to_string()}
                data-to={(slice.to - 1).to_string()}>
                <p id="range-head">{ render_sentence(&heading) }</p>
                if loaded.has_file_contents() {
                    <button id="range-messages" onclick={on_list}>
                        { view.broker_specific_text(keys::RANGE_MESSAGES) }
                    </button>
                    <button id="range-export" onclick={on_export}
                        disabled={*export == MessageExportStatus::Exporting}>
                        { language.text(keys::RANGE_EXPORT) }
                    </button>
                }
                <button id="range-zoom" onclick={on_zoom}>{ language.text(keys::RANGE_ZOOM) }</button>
            </div>
            if loaded.has_file_contents() {
                <div class="totals">
                    { table }
                    <p aria-live="polite">
                        { unplaced }{ " " }{ export_messages::render_status(&export, language) }
                    </p>
                </div>
            }
        </>
    }
}
