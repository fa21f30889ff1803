//! The part of the toolbar that controls the zoom and selects the queues.

use crate::app::views::timeline::messages::{TimelineMsg, TimelineSender, ZoomCommand};
use crate::app::views::{StepRenderContext, icons};
use storescope::facts;
use storescope::language::numbers;
use storescope::view_model::common::broker_terms::{broker_specific_text_key, broker_text};
use storescope::view_model::layout::lane_filter::{QueueRowFilter, QueueSortOrder};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

/// Renders the toolbar. `window` is the zoomed range of the log. If it is `None`, the diagram shows
/// `partition`, or else the entire log.
pub fn render_log_diagram_toolbar(
    shown: &StepRenderContext<'_>,
    (window, partition): (Option<(i64, i64)>, Option<&str>),
    choice: &QueueRowFilter,
    table: bool,
    groups: bool,
    link: &TimelineSender,
) -> Html {
    let (language, outcome) = (shown.language, &shown.loaded.outcome);
    let text = |key| language.text(key);
    let button = |id: &'static str, key, icon: Html, zoom: ZoomCommand, off: bool| {
        let label = text(key);
        html! {
            <button {id} class="icon-button" title={label} aria-label={label} disabled={off}
                onclick={link.callback(move |_| TimelineMsg::Zoom(zoom))}>{ icon }</button>
        }
    };
    let range_label = match window {
        None => partition.unwrap_or(text("zoom.all")).to_owned(),
        Some((from, to)) => language.plain(
            "zoom.window",
            &facts! { from = from, to = to, bytes = to.saturating_sub(from) },
        ),
    };
    let choice_of = |words: Vec<String>| QueueRowFilter {
        words,
        ..choice.clone()
    };
    let shown_words = choice.words.join(" ");
    let filter = {
        let choice_of = choice_of(Vec::new());
        link.callback(move |event: InputEvent| {
            let input: HtmlInputElement = event.target_unchecked_into();
            let words = input.value();
            TimelineMsg::Lanes(QueueRowFilter {
                words: words.split_whitespace().map(str::to_owned).collect(),
                ..choice_of.clone()
            })
        })
    };
    let sort = {
        let choice = choice.clone();
        link.callback(move |event: Event| {
            let select: HtmlSelectElement = event.target_unchecked_into();
            TimelineMsg::Lanes(QueueRowFilter {
                sort: QueueSortOrder::from_id(&select.value()).unwrap_or_default(),
                ..choice.clone()
            })
        })
    };
    let queues =
        numbers::grouped(i64::try_from(shown.loaded.layout.queues.len()).unwrap_or(i64::MAX));
    html! {
        <div class="map-tools" role="group" aria-label={text("zoom.label")}>
            if !table {
            { button("zoom-in", "zoom.in", icons::zoom_in_icon(), ZoomCommand::In, false) }
            { button("zoom-out", "zoom.out", icons::zoom_out_icon(), ZoomCommand::Out, window.is_none()) }
            { button("zoom-step", "zoom.step", icons::deciding_step_icon(), ZoomCommand::Step, false) }
            { button("zoom-fit", "zoom.fit", icons::zoom_to_fit(), ZoomCommand::Fit, window.is_none()) }
            <span id="window" class="quiet" data-from={window.map(|window| window.0.to_string())} data-to={window.map(|window| window.1.to_string())}>
                { range_label }
            </span>
            }
            <div class="grow"></div>
            if !table && shown.loaded.layout.queues.len() > 1 {
            <input id="lane-filter" type="search" value={shown_words} placeholder={language.plain(&broker_specific_text_key(outcome, "lanes.filter", language), &facts! { n = queues })}
                aria-label={broker_text(outcome, "lanes.filter.label", language)} oninput={filter} />
            <select id="lane-sort" aria-label={broker_text(outcome, "lanes.sort", language)} onchange={sort}>
                { for QueueSortOrder::ALL.iter().map(|sort| html! {
                    <option value={sort.id()} selected={*sort == choice.sort}>
                        { language.find(&format!("sort.{}", sort.id())).unwrap_or("") }
                    </option>
                }) }
            </select>
            }
            if !table {
            // Offer the consumer groups' offsets only for RocketMQ, because only its queues can be
            // drawn on the log's offset axis.
            if outcome.broker.rebuilds_entries {
            <button id="map-groups" class="small" aria-pressed={groups.to_string()} title={text("map.groups.title")}
                onclick={link.callback(|_| TimelineMsg::ToggleConsumers)}>{ text("map.groups") }</button>
            }
            }
            <button id="table-toggle" class="small" aria-pressed={table.to_string()} aria-controls="map-table"
                onclick={link.callback(|_| TimelineMsg::Table)}>{ language.text(if table { "table.hide" } else { "table.show" }) }</button>
        </div>
    }
}
