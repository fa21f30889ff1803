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
        let toggle_key = if self.shows_table {
            keys::TABLE_HIDE
        } else {
            keys::TABLE_SHOW
        };
        html! {
            <div class="map-tools" role="group" aria-label={language.text(keys::ZOOM_LABEL)}>
                if shows_diagram { { self.render_zoom_controls(language, sender) } }
                <div class="grow"></div>
                if shows_diagram && context.loaded.layout.queues.len() > 1 {
                    { self.render_queue_controls(context, sender) }
                }
                // Offer the consumer groups' offsets only for RocketMQ, because only its queues can
                // be drawn on the log's offset axis.
                if shows_diagram && context.loaded.outcome.broker.rebuilds_entries {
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

    /// Renders the zoom buttons and the visible range.
    fn render_zoom_controls(&self, language: Language, sender: &TimelineSender) -> Html {
        let button = |id: &'static str, label_key, icon: Html, command: ZoomCommand| {
            let needs_zoomed_range = matches!(command, ZoomCommand::Out | ZoomCommand::Fit);
            let is_enabled = self.window.is_some() || !needs_zoomed_range;
            let onclick = is_enabled.then(|| sender.callback(move |_| TimelineMsg::Zoom(command)));
            render_icon_button(id, language.text(label_key), icon, onclick)
        };
        let range_label = match self.window {
            None => self
                .partition
                .unwrap_or(language.text(keys::ZOOM_ALL))
                .to_owned(),
            Some((from, to)) => language.plain(
                keys::ZOOM_WINDOW,
                &facts! { from = from, to = to, bytes = to.saturating_sub(from) },
            ),
        };
        html! {
            <>
                { button("zoom-in", keys::ZOOM_IN, icons::zoom_in_icon(), ZoomCommand::In) }
                { button("zoom-out", keys::ZOOM_OUT, icons::zoom_out_icon(), ZoomCommand::Out) }
                { button("zoom-step", keys::ZOOM_STEP, icons::deciding_step_icon(), ZoomCommand::Step) }
                { button("zoom-fit", keys::ZOOM_FIT, icons::zoom_to_fit(), ZoomCommand::Fit) }
                <span id="window" class="quiet"
                      data-from={self.window.map(|(from, _)| from.to_string())}
                      data-to={self.window.map(|(_, to)| to.to_string())}>
                    { range_label }
                </span>
            </>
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

    /// Renders the controls that filter and sort the queues.
    fn render_queue_controls(
        &self,
        context: &StepRenderContext<'_>,
        sender: &TimelineSender,
    ) -> Html {
        let language = context.language;
        let outcome = &context.loaded.outcome;
        let oninput = self.edit_filter(sender, |filter, event: InputEvent| {
            let text = input_value(&event);
            filter.words = text.split_whitespace().map(str::to_owned).collect();
        });
        let onchange = self.edit_filter(sender, |filter, event: Event| {
            filter.sort = QueueSortOrder::from_id(&select_value(&event)).unwrap_or_default();
        });
        let queue_count = long_len(context.loaded.layout.queues.len());
        let placeholder = language.plain(
            &broker_specific_text_key(outcome, keys::LANES_FILTER, language),
            &facts! { n = numbers::grouped(queue_count) },
        );
        let sort_options = QueueSortOrder::ALL.iter().map(|sort| {
            html! {
                <option value={sort.id()} selected={*sort == self.queue_filter.sort}>
                    { language.find(&format!("sort.{}", sort.id())).unwrap_or("") }
                </option>
            }
        });
        html! {
            <>
                <input id="lane-filter" type="search" value={self.queue_filter.words.join(" ")}
                       {placeholder}
                       aria-label={broker_text(outcome, keys::LANES_FILTER_LABEL, language)}
                       {oninput} />
                <select id="lane-sort" aria-label={broker_text(outcome, keys::LANES_SORT, language)}
                        {onchange}>
                    { for sort_options }
                </select>
            </>
        }
    }
}
