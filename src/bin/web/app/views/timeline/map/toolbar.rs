//! The part of the toolbar that controls the zoom and selects the queues.

use crate::app::views::timeline::messages::{TimelineMsg, TimelineSender, ZoomCommand};
use crate::app::views::widgets::form::{input_value, select_value};
use crate::app::views::widgets::icon_button::render_icon_button;
use crate::app::views::{StepRenderContext, icons};
use storescope::decode::num::long_len;
use storescope::facts;
use storescope::language::{Language, keys, numbers};
use storescope::view_model::common::broker_terms::{broker_specific_text_key, broker_text};
use storescope::view_model::layout::lane_filter::{QueueRowFilter, QueueSortOrder};
use yew::prelude::*;

/// The state that the toolbar shows.
pub struct DiagramToolbar<'t> {
    /// The zoomed range of the log. If it is `None`, the diagram shows `partition`, or else the
    /// entire log.
    pub window: Option<(i64, i64)>,
    pub partition: Option<&'t str>,
    pub queue_filter: &'t QueueRowFilter,
    pub shows_table: bool,
    pub shows_consumers: bool,
}

impl DiagramToolbar<'_> {
    /// Renders the toolbar. While the table replaces the diagram, only its toggle remains.
    pub fn render(&self, context: &StepRenderContext<'_>, sender: &TimelineSender) -> Html {
        let language = context.language;
        let shows_diagram = !self.shows_table;
        let has_several_queues = context.loaded.layout.queues.len() > 1;
        // Only RocketMQ rebuilds its queues from the log, so only its consumer offsets can be drawn
        // on the log's offset axis.
        let can_draw_consumers = context.loaded.outcome.broker.rebuilds_entries;
        let toggle_key = if self.shows_table {
            keys::TABLE_HIDE
        } else {
            keys::TABLE_SHOW
        };
        html! {
            <div class="map-tools" role="group" aria-label={language.text(keys::ZOOM_LABEL)}>
                if shows_diagram { { self.render_zoom_controls(language, sender) } }
                <div class="grow"></div>
                if shows_diagram && has_several_queues {
                    { self.render_name_filter(context, sender) }
                    { self.render_sort_selector(context, sender) }
                }
                if shows_diagram && can_draw_consumers {
                    <button id="map-groups" class="small"
                            aria-pressed={self.shows_consumers.to_string()}
                            title={language.text(keys::MAP_GROUPS_TITLE)}
                            onclick={sender.callback(|_| TimelineMsg::ToggleConsumers)}>
                        { language.text(keys::MAP_GROUPS) }
                    </button>
                }
                <button id="table-toggle" class="small" aria-pressed={self.shows_table.to_string()}
                        aria-controls="map-table"
                        onclick={sender.callback(|_| TimelineMsg::ToggleTable)}>
                    { language.text(toggle_key) }
                </button>
            </div>
        }
    }

    /// Renders the zoom buttons and the visible range. The buttons that zoom out are disabled until
    /// the user has zoomed in.
    fn render_zoom_controls(&self, language: Language, sender: &TimelineSender) -> Html {
        let zoom = |command| sender.callback(move |_: MouseEvent| TimelineMsg::Zoom(command));
        let is_zoomed = self.window.is_some();
        let zoom_in = Some(zoom(ZoomCommand::In));
        let zoom_out = is_zoomed.then(|| zoom(ZoomCommand::Out));
        let zoom_to_step = Some(zoom(ZoomCommand::Step));
        let zoom_to_fit = is_zoomed.then(|| zoom(ZoomCommand::Fit));
        let button =
            |id, key, icon, onclick| render_icon_button(id, language.text(key), icon, onclick);
        html! {
            <>
                { button("zoom-in", keys::ZOOM_IN, icons::zoom_in_icon(), zoom_in) }
                { button("zoom-out", keys::ZOOM_OUT, icons::zoom_out_icon(), zoom_out) }
                { button("zoom-step", keys::ZOOM_STEP, icons::deciding_step_icon(), zoom_to_step) }
                { button("zoom-fit", keys::ZOOM_FIT, icons::zoom_to_fit(), zoom_to_fit) }
                { self.render_visible_range(language) }
            </>
        }
    }

    /// Says what the diagram shows: the zoomed range, a partition or the entire log.
    fn render_visible_range(&self, language: Language) -> Html {
        let Some((from, to)) = self.window else {
            let label = self.partition.unwrap_or(language.text(keys::ZOOM_ALL));
            return html! { <span id="window" class="quiet">{ label }</span> };
        };
        let facts = facts! { from = from, to = to, bytes = to.saturating_sub(from) };
        html! {
            <span id="window" class="quiet" data-from={from.to_string()} data-to={to.to_string()}>
                { language.plain(keys::ZOOM_WINDOW, &facts) }
            </span>
        }
    }

    /// Returns a handler that applies `edit` to a copy of the queue filter, and selects that copy.
    fn edit_filter<E: 'static>(
        &self,
        sender: &TimelineSender,
        edit: fn(&mut QueueRowFilter, E),
    ) -> Callback<E> {
        let filter = self.queue_filter.clone();
        sender.callback(move |event| {
            let mut edited = filter.clone();
            edit(&mut edited, event);
            TimelineMsg::FilterQueues(edited)
        })
    }

    /// Renders the field that filters the queues by name.
    fn render_name_filter(&self, context: &StepRenderContext<'_>, sender: &TimelineSender) -> Html {
        let language = context.language;
        let outcome = &context.loaded.outcome;
        let oninput = self.edit_filter(sender, |filter, event: InputEvent| {
            let text = input_value(&event);
            filter.words = text.split_whitespace().map(str::to_owned).collect();
        });
        let queue_count = long_len(context.loaded.layout.queues.len());
        let placeholder = language.plain(
            &broker_specific_text_key(outcome, keys::LANES_FILTER, language),
            &facts! { n = numbers::grouped(queue_count) },
        );
        let label = broker_text(outcome, keys::LANES_FILTER_LABEL, language);
        html! {
            <input id="lane-filter" type="search" value={self.queue_filter.words.join(" ")}
                   {placeholder} aria-label={label} {oninput} />
        }
    }

    /// Renders the selector for the order of the queues.
    fn render_sort_selector(
        &self,
        context: &StepRenderContext<'_>,
        sender: &TimelineSender,
    ) -> Html {
        let language = context.language;
        let onchange = self.edit_filter(sender, |filter, event: Event| {
            if let Some(sort) = QueueSortOrder::from_id(&select_value(&event)) {
                filter.sort = sort;
            }
        });
        let options = QueueSortOrder::ALL.map(|sort| {
            let name = language.find(&format!("sort.{}", sort.id()));
            let selected = sort == self.queue_filter.sort;
            html! { <option value={sort.id()} {selected}>{ name }</option> }
        });
        let label = broker_text(&context.loaded.outcome, keys::LANES_SORT, language);
        html! { <select id="lane-sort" aria-label={label} {onchange}>{ for options }</select> }
    }
}
