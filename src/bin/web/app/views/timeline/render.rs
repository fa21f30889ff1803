//! Lays out the Timeline section: the toolbar, the drawings, the step list and the side panels.

use super::TimelineView;
use super::byte_panel::render_byte_panel;
use super::counters::render_recovery_io_counters;
use super::map::close_up::render_zoomed_records_and_bytes;
use super::map::diagram::{InteractiveDiagramSettings, LogDiagramOptions, render_log_diagram};
use super::map::magnifier::render_nearby_records_strip;
use super::map::overview::Overview;
use super::map::phase_strip::{is_primary_button_held, render_startup_phase_slider};
use super::map::probe::Probe;
use super::map::table::render_log_diagram_as_table;
use super::map::toolbar::DiagramToolbar;
use super::message_slider::render_message_slider;
use super::messages::{SidePanel, TimelineMsg, TimelineSender};
use super::partition_summary::render_partition_summary;
use super::player::render_player_controls;
use super::rule_panel::render_rule_panel;
use super::step_list::render_step_list;
use super::story::render_sample_description_panel;
use super::verdict_details::render_verdict_details;
use crate::app::views::StepRenderContext;
use crate::app::views::result::banner;
use crate::app::views::widgets::legend::render_step_legend;
use crate::app::views::widgets::svg::{self, DiagramInteraction};
use storescope::capsule::describe_read_error;
use storescope::language::keys;
use storescope::view_model::common::scale::Scale;
use storescope::view_model::diagram;
use storescope::view_model::layout::lane_filter::QueueRowFilter;
use storescope::view_model::navigation::stories;
use yew::prelude::*;

impl TimelineView {
    /// Renders the entire section at the selected step.
    pub(super) fn render_section(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let sender = &TimelineSender(ctx.link().callback(|message| message));
        let context = self.step_context(ctx);
        let on_skipped_check = sender.callback(TimelineMsg::SkippedCheck);
        html! {
            <div class="recovery">
                { banner::render_compact_banner(props) }
                { self.render_toolbar(ctx, sender) }
                <div class="center">
                    <section class="timeline" aria-label={language.text(keys::TIMELINE_LABEL)}>
                        { self.render_drawings(ctx, sender) }
                        { render_log_diagram_as_table(&context, self.shows_table) }
                        <div class="transport">
                            if self.is_laid_out() {
                                { render_startup_phase_slider(&context, sender) }
                            }
                            { render_recovery_io_counters(&context) }
                            { render_message_slider(&context, &self.playback, sender) }
                        </div>
                        if let Some(error) = self.query_error(ctx) {
                            <p class="problem-inline" role="status">{ error }</p>
                        }
                    </section>
                    { self.skipped_check.render(props, &on_skipped_check) }
                    { render_verdict_details(&context, &self.verdict, props, sender) }
                    { render_partition_summary(props) }
                </div>
                <aside class="side" aria-label={language.text(keys::STEPS_HEAD)}>
                    { render_step_list(
                        &context,
                        &props.loaded,
                        &self.step_rows,
                        &self.rendered_rows,
                        sender,
                    ) }
                    { self.render_side_panel(ctx, sender) }
                </aside>
            </div>
        }
    }

    /// Renders the controls of the player and of the diagram.
    fn render_toolbar(&self, ctx: &Context<Self>, sender: &TimelineSender) -> Html {
        let props = ctx.props();
        let context = self.step_context(ctx);
        let diagram_toolbar = DiagramToolbar {
            window: props.route.zoom,
            partition: self.partition.as_ref().map(|(name, _)| name.as_str()),
            queue_filter: &self.queue_filter,
            shows_table: self.shows_table,
            shows_consumers: self.shows_consumers,
        };
        html! {
            <div id="timeline-tools" class="timeline-tools" role="toolbar"
                 aria-label={props.language.text(keys::TIMELINE_LABEL)}>
                { render_player_controls(&context, &self.playback, sender) }
                { diagram_toolbar.render(&context, sender) }
            </div>
        }
    }

    /// Returns why the zoomed-in records or bytes, or else the messages of a step, are not drawn.
    fn query_error(&self, ctx: &Context<Self>) -> Option<String> {
        // A capsule leaves bytes out on purpose, and its notice says so.
        if !ctx.props().loaded.has_file_contents() {
            return None;
        }
        let is_visible = self.close_up.window == self.zoom_range(ctx);
        match (&self.close_up.records, &self.close_up.bytes) {
            (Some(Err(error)), _) | (_, Some(Err(error))) if is_visible => {
                Some(describe_read_error(error, ctx.props().language))
            }
            _ => self.playback.sub_step_error().map(str::to_owned),
        }
    }

    /// Renders the drawings of the partitions, the log and the nearby records. They are hidden
    /// while the table replaces them.
    fn render_drawings(&self, ctx: &Context<Self>, sender: &TimelineSender) -> Html {
        let props = ctx.props();
        let language = props.language;
        let context = self.step_context(ctx);
        let window = self.zoom_range(ctx);
        let selected = props.route.place.as_ref();
        let on_record = sender.callback(TimelineMsg::SelectRecord);
        html! {
            <div ref={self.drawings_node.clone()}>
                if self.is_laid_out() && !self.shows_table {
                    { self.render_partition_diagram(&context, sender) }
                }
                <div hidden={self.shows_table}>
                    if self.is_laid_out() {
                        <Overview loaded={props.loaded.clone()} {window} width={self.width}
                                  {language} on_navigate={props.on_navigate.clone()} />
                    }
                    { self.render_tracks(ctx, sender) }
                    { for self.unmodified
                        .as_ref()
                        .map(|unmodified| unmodified.render(&context, window)) }
                    if props.loaded.has_any_bytes() {
                        { render_nearby_records_strip(
                            &context,
                            self.records_request.as_ref(),
                            selected,
                            &on_record,
                        ) }
                    }
                    { render_step_legend(language) }
                </div>
            </div>
        }
    }

    /// Renders the log diagram in an area that can be dragged, with the crosshair on top.
    fn render_tracks(&self, ctx: &Context<Self>, sender: &TimelineSender) -> Html {
        let props = ctx.props();
        let input = props.loaded.diagram_input(props.language);
        let scale = diagram::steps::step_diagram_scale(&input, self.zoom_range(ctx), self.width);
        let class = classes!("map-area", self.drag_start.is_some().then_some("dragging"));
        let onpointermove = sender.batch_callback(|event: PointerEvent| {
            is_primary_button_held(&event).then_some(TimelineMsg::Drag(event))
        });
        html! {
            <div class="tracks">
                <div ref={self.map_area.clone()} {class}
                     onpointerdown={sender.callback(TimelineMsg::Drag)} {onpointermove}
                     onpointerup={sender.callback(|_| TimelineMsg::EndDrag)}
                     onpointercancel={sender.callback(|_| TimelineMsg::EndDrag)}>
                    if self.is_laid_out() { { self.render_interactive_diagram(ctx, sender) } }
                </div>
                if self.is_laid_out() {
                    <Probe view={props.clone()} area={self.map_area.clone()} {scale} />
                }
            </div>
        }
    }

    /// Draws the log and its queues, with the single records on top once they have been fetched
    /// for the visible range.
    fn render_interactive_diagram(&self, ctx: &Context<Self>, sender: &TimelineSender) -> Html {
        let context = self.step_context(ctx);
        let window = self.zoom_range(ctx);
        let overlay = |scale: &Scale, log_row| {
            if self.close_up.window == window {
                render_zoomed_records_and_bytes(&context, &self.close_up, scale, log_row, sender)
            } else {
                html! {}
            }
        };
        let options = LogDiagramOptions {
            window,
            controls: Some(InteractiveDiagramSettings {
                queues: self.queues_to_draw(ctx),
                queue_filter: &self.queue_filter,
                expanded_groups: self.expanded_log_rows,
                resume_points: self.resume_points.as_ref(),
                on_command: sender.callback(TimelineMsg::LogClicked),
            }),
            overlay: &overlay,
            ..LogDiagramOptions::compact("map")
        };
        render_log_diagram(&context, self.selected_location(ctx), &options)
    }

    /// Returns the queues that may get a row. Until the user zooms or filters, a diagram of one
    /// partition has only that partition's row.
    fn queues_to_draw(&self, ctx: &Context<Self>) -> &[(usize, String)] {
        let is_default_view =
            ctx.props().route.zoom.is_none() && self.queue_filter == QueueRowFilter::default();
        if is_default_view
            && let Some((partition, _)) = &self.partition
            && let Some(queue) = self.queues.iter().find(|(_, name)| name == partition)
        {
            return std::slice::from_ref(queue);
        }
        &self.queues
    }

    /// Draws one row per partition, if the store has several.
    fn render_partition_diagram(
        &self,
        context: &StepRenderContext<'_>,
        sender: &TimelineSender,
    ) -> Html {
        if context.loaded.outcome.partitions.len() < 2 {
            return html! {};
        }
        let input = context.loaded.diagram_input(context.language);
        let step = Some(context.step);
        let drawing =
            diagram::partitions::draw(&input, self.expanded_partition_rows, step, context.width);
        let interaction = DiagramInteraction {
            on_command: Some(&sender.callback(TimelineMsg::PartitionClicked)),
            terms: None,
        };
        svg::render_diagram("partition-map", &drawing, interaction, html! {})
    }

    /// Renders the tabs below the step list, and the panel of the selected tab.
    fn render_side_panel(&self, ctx: &Context<Self>, sender: &TimelineSender) -> Html {
        let props = ctx.props();
        let context = self.step_context(ctx);
        let tab = |panel: SidePanel, label_key, id: &'static str| {
            let is_selected = self.panel == panel;
            html! {
                <button role="tab" {id} aria-selected={is_selected.to_string()}
                        aria-controls="side-panel"
                        onclick={sender.callback(move |_| TimelineMsg::ShowPanel(panel))}>
                    { props.language.text(label_key) }
                </button>
            }
        };
        let content = match self.panel {
            SidePanel::Story => render_sample_description_panel(&context, sender),
            SidePanel::Rule => render_rule_panel(&context),
            SidePanel::Bytes => {
                let location = self.selected_location(ctx);
                render_byte_panel(
                    location,
                    self.bytes_request.as_ref(),
                    self.selected_field,
                    props,
                    sender,
                )
            }
        };
        html! {
            <section class="below">
                <div role="tablist" class="tabs">
                    if stories::is_sample_with_explanation(&props.loaded.source) {
                        { tab(SidePanel::Story, keys::STORY_LABEL, "tab-story") }
                    }
                    { tab(SidePanel::Rule, keys::WHY_HEAD, "tab-why") }
                    if props.loaded.has_any_bytes() {
                        { tab(SidePanel::Bytes, keys::BYTES_BYTES, "tab-bytes") }
                    }
                </div>
                <div role="tabpanel" id="side-panel">{ content }</div>
            </section>
        }
    }
}
