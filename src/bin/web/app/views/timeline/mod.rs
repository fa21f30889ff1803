//! The Timeline section replays the recovery of one store. The log diagram (the map), the step list
//! and the panels all show the selected step.

mod byte_panel;
mod counters;
mod inspect;
mod keys;
pub mod map;
mod message_slider;
pub mod messages;
pub mod partition_summary;
mod playback;
mod player;
mod rule_panel;
mod skipped_check;
mod step_list;
mod story;
mod unmodified;
mod verdict_details;
mod zoom;

use super::result::banner;
use super::widgets::keyboard::listen_to_keys;
use super::widgets::legend::render_step_legend;
use super::widgets::svg::{self, DiagramInteraction};
use super::widgets::view_links::render_show_in_view_buttons;
use super::widgets::width_observer::WidthObserver;
use super::{StepRenderContext, ViewProps, send_query};
use crate::app::query;
use byte_panel::render_byte_panel;
use counters::render_recovery_io_counters;
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use map::close_up::render_zoomed_records_and_bytes;
use map::diagram::{InteractiveDiagramSettings, LogDiagramOptions, render_log_diagram};
use map::magnifier::render_nearby_records_strip;
use map::overview::Overview;
use map::phase_strip::{self, render_startup_phase_slider};
use map::probe::Probe;
use map::table::render_log_diagram_as_table;
use map::toolbar::render_log_diagram_toolbar;
use message_slider::render_message_slider;
use messages::{
    BytesRequest, RecordsRequest, SidePanel, TimelineMsg, TimelineSender, ZoomedRecordsAndBytes,
};
use partition_summary::render_partition_summary;
use playback::{Playback, SPEEDS, SubStepRequester};
use player::render_player_controls;
use rule_panel::render_rule_panel;
use skipped_check::SkippedValidationCard;
use std::collections::BTreeSet;
use std::ops::Range;
use step_list::render_step_list;
use storescope::language::Language;
use storescope::recovery::replay::sub_steps::SubStepRange;
use storescope::view_model::browse::partitions;
use storescope::view_model::common::scale::Scale;
use storescope::view_model::common::steps::{self, StepGroup, StepRow};
use storescope::view_model::diagram::{self, DiagramClickAction, ExpandedRowGroups};
use storescope::view_model::layout::lane_filter::QueueRowFilter;
use storescope::view_model::layout::selection::{self, StepMove};
use storescope::view_model::navigation::route::{Navigation, Route, View};
use storescope::view_model::navigation::stories;
use storescope::view_model::results::consumer_offsets::{self, ResumePoints};
use storescope::view_model::results::verdict::Verdict;
use story::render_sample_description_panel;
use unmodified::UnmodifiedRecovery;
use verdict_details::render_verdict_details;
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

/// The component of the Timeline section.
pub struct TimelineView {
    playback: Playback,
    verdict: Verdict,
    /// The expanded groups of steps, each identified by its first step.
    open: BTreeSet<u32>,
    rows: Vec<StepRow>,
    window: Range<usize>,
    /// The timer that moves the step list to the selected step after a jump.
    scroll_timer: Option<Timeout>,
    bytes_request: Option<BytesRequest>,
    records: Option<RecordsRequest>,
    close_up: ZoomedRecordsAndBytes,
    choice: QueueRowFilter,
    /// The queues that pass the user's filter and may be drawn in the diagram.
    queues: Vec<(usize, String)>,
    /// The pointer's x position and the visible log range at the start of a drag.
    drag: Option<(f64, (i64, i64))>,
    field: Option<usize>,
    folds: ExpandedRowGroups,
    partition_folds: ExpandedRowGroups,
    /// The name of the partition that the selected step concerns, and the range of its segments.
    /// The log diagram shows this range until the user zooms.
    partition: Option<(String, (i64, i64))>,
    /// True if the diagram shows where the consumer groups resume.
    shows_consumers: bool,
    consumers: Option<ResumePoints>,
    table: bool,
    skipped_check: SkippedValidationCard,
    /// The recovery of the unmodified store, if an edited copy is open. It is drawn below the
    /// copy's recovery for comparison.
    unmodified: Option<UnmodifiedRecovery>,
    panel: SidePanel,
    /// The element to scroll to after the next render.
    reveal: Option<ScrollTarget>,
    drawings: NodeRef,
    map_area: NodeRef,
    width: f64,
    _width_observer: Option<WidthObserver>,
    _keys: Option<EventListener>,
    _wheel: Option<EventListener>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ScrollTarget {
    Step,
    Field,
}

const FRAME_MS: u32 = 17;

impl Component for TimelineView {
    type Message = TimelineMsg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        let open = BTreeSet::new();
        let mut view = Self {
            playback: Playback::new(),
            verdict: loaded.basis.verdict(&loaded.outcome, *language),
            rows: steps::rows(&loaded.outcome.trace, &loaded.runs, &open),
            open,
            window: 0..0,
            scroll_timer: None,
            bytes_request: None,
            records: None,
            close_up: ZoomedRecordsAndBytes::default(),
            choice: QueueRowFilter::default(),
            queues: Vec::new(),
            drag: None,
            field: None,
            folds: ExpandedRowGroups::default(),
            partition_folds: ExpandedRowGroups::default(),
            partition: None,
            shows_consumers: false,
            consumers: None,
            table: false,
            skipped_check: SkippedValidationCard::new(
                ctx.props(),
                &ctx.link().callback(TimelineMsg::SkippedCheck),
            ),
            unmodified: UnmodifiedRecovery::from_props(ctx.props()),
            panel: if stories::is_sample_with_explanation(&loaded.source) {
                SidePanel::Story
            } else {
                SidePanel::Rule
            },
            reveal: None,
            drawings: NodeRef::default(),
            map_area: NodeRef::default(),
            width: 0.0,
            _width_observer: None,
            _keys: listen_to_keys(ctx.link().callback(TimelineMsg::Key)),
            _wheel: None,
        };
        view.update_queue_rows(ctx);
        view.sync_with_route(ctx);
        view.request_zoomed_records_and_bytes(ctx);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        // Rebuild the verdict when the language changes, and when the worker sends the count of
        // lost messages after the first render.
        if old.language != *language || old.loaded.outcome.losses != loaded.outcome.losses {
            self.verdict = loaded.basis.verdict(&loaded.outcome, *language);
        }
        if old.consumer_offsets != ctx.props().consumer_offsets {
            self.update_consumer_resume_offsets(ctx);
        }
        let Route { inside, zoom, .. } = ctx.props().route;
        if old.route.filter(View::Recovery) != ctx.props().route.filter(View::Recovery) {
            self.update_queue_rows(ctx);
        }
        if old.route.zoom != zoom {
            self.request_zoomed_records_and_bytes(ctx);
        }
        if ctx.props().selected_step() != self.playback.selected || old.route.inside != inside {
            self.sync_with_route(ctx);
        } else if old.route.place != ctx.props().route.place {
            self.request_selected_location_bytes(ctx);
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if first && let Some(element) = self.drawings.cast::<Element>() {
            self._wheel = zoom::listen_to_wheel(&element, ctx.link().callback(TimelineMsg::Wheel));
            self._width_observer =
                WidthObserver::observe(element, ctx.link().callback(TimelineMsg::Width));
        }
        if !self.is_laid_out() {
            return;
        }
        match self.reveal.take() {
            Some(ScrollTarget::Step) => step_list::scroll_to_current_step(),
            Some(ScrollTarget::Field) => byte_panel::scroll_to_selected_field(),
            None => {}
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: TimelineMsg) -> bool {
        let loaded = &ctx.props().loaded;
        if matches!(
            msg,
            TimelineMsg::Select(_)
                | TimelineMsg::Move(_)
                | TimelineMsg::Scrub(_)
                | TimelineMsg::SelectDeciding
                | TimelineMsg::Message(_)
                | TimelineMsg::ByMessage { .. }
        ) {
            self.playback.stop(loaded);
            // When the user selects a step, switch the side panel from the sample's description to
            // the explanation of that step.
            if self.panel == SidePanel::Story {
                self.panel = SidePanel::Rule;
            }
        }
        match msg {
            TimelineMsg::Select(step) => return self.select_step(ctx, step),
            TimelineMsg::Watch(step) => {
                self.playback.stop(loaded);
                return self.select_step(ctx, step);
            }
            TimelineMsg::Move(to) => return self.move_selection(ctx, to),
            TimelineMsg::SelectDeciding => return self.select_step(ctx, loaded.basis.deciding),
            TimelineMsg::Scrub(event) => {
                let step = phase_strip::step_at_pointer(&self.step_context(ctx), &event);
                return step.is_some_and(|step| self.select_step(ctx, step));
            }
            TimelineMsg::Fold { first } => {
                if !self.open.remove(&first) {
                    self.open.insert(first);
                }
                self.rebuild_step_rows(ctx);
            }
            TimelineMsg::FoldHere => {
                let selected = self.playback.selected;
                let Some(&StepGroup { first, .. }) =
                    steps::group_containing(&loaded.runs, selected)
                else {
                    return false;
                };
                ctx.link().send_message(TimelineMsg::Fold { first });
                return false;
            }
            TimelineMsg::ShiftSteps(by) => {
                self.window = steps::extend_rendered_rows(&self.window, by, self.rows.len());
            }
            TimelineMsg::CatchUp => self.reveal_selected_step(),
            TimelineMsg::Play if self.playback.is_playing() => self.playback.stop(loaded),
            TimelineMsg::Play => {
                if self.playback.is_at_end(loaded) {
                    self.move_selection(ctx, StepMove::First);
                }
                self.schedule_tick(ctx);
            }
            TimelineMsg::Tick => match self.playback.advance(loaded, &self.rows) {
                // The frames of one step all have the same route.
                Some(Navigation::Step(step))
                    if step == self.playback.selected && self.playback.inside.is_none() =>
                {
                    self.sync_with_route(ctx);
                    self.schedule_tick(ctx);
                }
                Some(go) => {
                    ctx.props().go.emit(go);
                    self.schedule_tick(ctx);
                    return false;
                }
                None => self.playback.stop(loaded),
            },
            TimelineMsg::Speed(speed) => self.playback.speed = speed.min(SPEEDS.len() - 1),
            TimelineMsg::Faster(faster) => {
                let speed = self.playback.speed;
                self.playback.speed = if faster {
                    (speed + 1).min(SPEEDS.len() - 1)
                } else {
                    speed.saturating_sub(1)
                };
            }
            TimelineMsg::Message(number) => {
                if let Some(run) = self.playback.messages_in_selected_step(loaded) {
                    ctx.props()
                        .go
                        .emit(self.playback.navigation_to_message(&run, number));
                }
                return false;
            }
            TimelineMsg::ByMessage { forward } => {
                let run = self.playback.messages_in_selected_step(loaded);
                if let Some(go) =
                    run.and_then(|run| self.playback.navigation_to_adjacent_message(&run, forward))
                {
                    ctx.props().go.emit(go);
                }
                return false;
            }
            TimelineMsg::SubSteps(range, moments) => {
                if self.playback.on_sub_steps(range, moments) {
                    self.sync_with_route(ctx);
                }
            }
            TimelineMsg::Zoom(zoom) => {
                ctx.props()
                    .go
                    .emit(Navigation::Zoom(self.range_after_zoom(ctx, zoom)));
                return false;
            }
            TimelineMsg::Wheel(event) => {
                let Some(zoom) = self.zoom_for_wheel(&event) else {
                    return false;
                };
                event.prevent_default();
                ctx.link().send_message(TimelineMsg::Zoom(zoom));
                return false;
            }
            TimelineMsg::Drag(event) => return self.on_drag(ctx, &event),
            TimelineMsg::Drop => self.drag = None,
            TimelineMsg::Lanes(choice) => {
                let line = choice.to_string();
                ctx.props()
                    .go
                    .emit(Navigation::Filter(View::Recovery, line));
                return false;
            }
            TimelineMsg::Map(DiagramClickAction::Toggle(fold)) => {
                self.folds = self.folds.toggled(fold)
            }
            TimelineMsg::Map(DiagramClickAction::Pin(name)) => {
                let mut choice = self.choice.clone();
                choice.toggle_pin(&name);
                ctx.link().send_message(TimelineMsg::Lanes(choice));
                return false;
            }
            TimelineMsg::Map(DiagramClickAction::Open(topic)) => {
                ctx.props()
                    .go
                    .emit(Navigation::Filter(View::Recovery, format!("{topic}/")));
                return false;
            }
            TimelineMsg::Partitions(DiagramClickAction::Toggle(fold)) => {
                self.partition_folds = self.partition_folds.toggled(fold)
            }
            TimelineMsg::Partitions(
                DiagramClickAction::Open(name) | DiagramClickAction::Pin(name),
            ) => {
                let mut all = loaded.outcome.partitions.iter();
                if let Some(partition) = all.find(|partition| partition.name == name) {
                    ctx.props().go.emit(Navigation::To(Box::new(
                        partition_summary::partition_route(ctx.props(), partition),
                    )));
                }
                return false;
            }
            TimelineMsg::CloseUpRecords(window, _) | TimelineMsg::CloseUpBytes(window, _)
                if self.close_up.window != Some(window) =>
            {
                return false;
            }
            TimelineMsg::CloseUpRecords(_, records) => self.close_up.records = Some(records),
            TimelineMsg::CloseUpBytes(_, bytes) => self.close_up.bytes = Some(bytes),
            TimelineMsg::SkippedCheck(msg) => {
                let link = ctx.link().callback(TimelineMsg::SkippedCheck);
                self.skipped_check.update(msg, ctx.props(), &link);
            }
            TimelineMsg::Table => self.table = !self.table,
            TimelineMsg::ToggleConsumers => {
                self.shows_consumers = !self.shows_consumers;
                ctx.props().request_offsets.emit(());
                self.update_consumer_resume_offsets(ctx);
            }
            TimelineMsg::Show(SidePanel::Bytes) if !loaded.has_any_bytes() => return false,
            TimelineMsg::Show(panel) => self.show_panel(ctx, panel),
            TimelineMsg::Record(place) => {
                self.field = None;
                self.show_panel(ctx, SidePanel::Bytes);
                ctx.props().go.emit(Navigation::Choose(Some(place)));
            }
            TimelineMsg::Bytes { from } => {
                if let Some(place) = self.selected_location(ctx).cloned() {
                    self.request_bytes(ctx, place, Some(from));
                }
            }
            TimelineMsg::BytesLoaded(reply) => match &mut self.bytes_request {
                Some(pending) if pending.place == reply.place && pending.from == reply.from => {
                    *pending = reply;
                }
                _ => return false,
            },
            TimelineMsg::RecordsLoaded(records) => match &mut self.records {
                Some(pending) if pending.around == records.around => *pending = records,
                _ => return false,
            },
            TimelineMsg::Copy(text) => {
                ctx.props().copy.emit(text);
                return false;
            }
            TimelineMsg::Field(field) => {
                self.field = field;
                self.reveal = Some(ScrollTarget::Field);
            }
            TimelineMsg::Key(event) => {
                let Some(msg) = keys::action_for_key(&event) else {
                    return false;
                };
                event.prevent_default();
                ctx.link().send_message(msg);
                return false;
            }
            TimelineMsg::Width(width) => self.width = width,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let link = &TimelineSender(ctx.link().callback(|message| message));
        let picked = ctx.props().route.place.as_ref();
        let shown = self.step_context(ctx);
        let place = self.selected_location(ctx);
        let zoom = ctx.props().route.zoom;
        let window = self.zoom_range(ctx);
        let over = |scale: &Scale, row| {
            if self.close_up.window == window {
                render_zoomed_records_and_bytes(&shown, &self.close_up, scale, row, link)
            } else {
                html! {}
            }
        };
        let of_partition = self
            .partition
            .as_ref()
            .filter(|_| zoom.is_none() && self.choice == QueueRowFilter::default());
        let own_lane =
            of_partition.and_then(|(name, _)| self.queues.iter().find(|(_, lane)| lane == name));
        let map_options = LogDiagramOptions {
            window,
            controls: Some(InteractiveDiagramSettings {
                queues: own_lane.map_or(&self.queues, std::slice::from_ref),
                choice: &self.choice,
                folds: self.folds,
                readers: self.consumers.as_ref(),
                on_command: link.callback(TimelineMsg::Map),
            }),
            overlay: &over,
            ..LogDiagramOptions::compact("map")
        };
        let partition = self.partition.as_ref().map(|(name, _)| name.as_str());
        let scale = diagram::steps::step_diagram_scale(
            &shown.loaded.diagram_input(language),
            window,
            self.width,
        );
        let has_bytes = shown.loaded.has_any_bytes();
        let dragging = self.drag.is_some().then_some("dragging");
        let links = || {
            place.map_or_else(Html::default, |place| {
                render_show_in_view_buttons(place, ctx.props())
            })
        };
        html! {
            <div class="recovery">
                { banner::render_compact_banner(ctx.props()) }
                <div id="timeline-tools" class="timeline-tools" role="toolbar" aria-label={language.text("timeline.label")}>
                    { render_player_controls(&shown, &self.playback, link) }
                    { render_log_diagram_toolbar(&shown, (zoom, partition), &self.choice, self.table, self.shows_consumers, link) }
                </div>
                <div class="center">
                    <section class="timeline" aria-label={language.text("timeline.label")}>
                        <div ref={self.drawings.clone()}>
                            if self.is_laid_out() && !self.table { { self.render_partition_diagram(&shown, link) } }
                            <div hidden={self.table}>
                                if self.is_laid_out() {
                                    <Overview loaded={ctx.props().loaded.clone()} {window} width={self.width} {language} go={ctx.props().go.clone()} />
                                }
                                <div class="tracks">
                                    <div ref={self.map_area.clone()} class={classes!("map-area", dragging)} onpointerdown={link.callback(TimelineMsg::Drag)}
                                        onpointermove={link.batch_callback(|event: PointerEvent| (event.buttons() == 1).then_some(TimelineMsg::Drag(event)))}
                                        onpointerup={link.callback(|_| TimelineMsg::Drop)} onpointercancel={link.callback(|_| TimelineMsg::Drop)}>
                                        if self.is_laid_out() { { render_log_diagram(&shown, place, &map_options) } }
                                    </div>
                                    if self.is_laid_out() { <Probe view={ctx.props().clone()} area={self.map_area.clone()} {scale} /> }
                                </div>
                                { for self.unmodified.as_ref().map(|plain| plain.render(&shown, window)) }
                                if has_bytes { { render_nearby_records_strip(&shown, self.records.as_ref(), picked, &link.callback(TimelineMsg::Record)) } }
                                { render_step_legend(language) }
                            </div>
                        </div>
                        { render_log_diagram_as_table(&shown, self.table) }
                        <div class="transport">
                            if self.is_laid_out() { { render_startup_phase_slider(&shown, link) } }
                            { render_recovery_io_counters(&shown) }
                            { render_message_slider(&shown, &self.playback, link) }
                        </div>
                    </section>
                    { self.skipped_check.render(ctx.props(), &link.callback(TimelineMsg::SkippedCheck)) }
                    { render_verdict_details(&shown, &self.verdict, ctx.props(), link) }
                    { render_partition_summary(ctx.props()) }
                </div>
                <aside class="side" aria-label={language.text("steps.head")}>
                    { render_step_list(&shown, &ctx.props().loaded, &self.rows, &self.window, link) }
                    <section class="below">
                        <div role="tablist" class="tabs">
                            if stories::is_sample_with_explanation(&ctx.props().loaded.source) {
                                { self.render_tab(SidePanel::Story, "story.label", "tab-story", language, link) }
                            }
                            { self.render_tab(SidePanel::Rule, "why.head", "tab-why", language, link) }
                            if has_bytes { { self.render_tab(SidePanel::Bytes, "bytes.bytes", "tab-bytes", language, link) } }
                        </div>
                        <div role="tabpanel" id="side-panel">
                            { match self.panel {
                                SidePanel::Story => render_sample_description_panel(&shown, link),
                                SidePanel::Rule => render_rule_panel(&shown),
                                SidePanel::Bytes => render_byte_panel(place, self.bytes_request.as_ref(), self.field, language, link, links()),
                            } }
                        </div>
                    </section>
                </aside>
            </div>
        }
    }
}

impl TimelineView {
    /// Returns true once the browser has measured the width of the drawings. They are not rendered
    /// earlier, which also splits the first render into two short tasks.
    fn is_laid_out(&self) -> bool {
        self.width > 0.0
    }

    fn step_context<'s>(&'s self, ctx: &'s Context<Self>) -> StepRenderContext<'s> {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        StepRenderContext {
            loaded,
            before: &self.playback.before,
            now: &self.playback.now,
            selected: self.playback.selected,
            width: self.width,
            language: *language,
        }
    }

    /// Draws one row per partition, if the store has several.
    fn render_partition_diagram(
        &self,
        shown: &StepRenderContext<'_>,
        link: &TimelineSender,
    ) -> Html {
        if shown.loaded.outcome.partitions.len() < 2 {
            return html! {};
        }
        let subject = shown.loaded.diagram_input(shown.language);
        let drawn = diagram::partitions::draw(
            &subject,
            self.partition_folds,
            Some(shown.selected),
            shown.width,
        );
        let interaction = DiagramInteraction {
            on_command: Some(&link.callback(TimelineMsg::Partitions)),
            terms: None,
        };
        svg::render_diagram("partition-map", &drawn, interaction, html! {})
    }

    /// Chooses the partition for the log diagram: the one that the broker is loading at the
    /// selected step, or else the most affected one.
    fn update_shown_partition(&mut self, ctx: &Context<Self>) {
        let outcome = &ctx.props().loaded.outcome;
        let step = self.playback.selected;
        let mut all = outcome.partitions.iter();
        let loading = all.find(|partition| {
            partition
                .steps
                .is_some_and(|(first, last)| (first..=last).contains(&step))
        });
        let partition = loading
            .or(outcome.partitions.first())
            .filter(|_| outcome.partitions.len() > 1);
        self.partition = partition.and_then(|partition| {
            Some((
                partition.name.clone(),
                partitions::partition_range_on_byte_axis(outcome, partition)?,
            ))
        });
    }

    /// Navigates to a step. The view updates when the new route arrives in its properties.
    fn select_step(&mut self, ctx: &Context<Self>, step: u32) -> bool {
        ctx.props().go.emit(Navigation::Step(step));
        false
    }

    /// Updates the diagram and the panels to the position in the route: the end of a step, or a
    /// message inside a step.
    fn sync_with_route(&mut self, ctx: &Context<Self>) {
        let ViewProps { loaded, route, .. } = ctx.props();
        let step = ctx.props().selected_step();
        let moved = step != self.playback.selected;
        let requester = |range: SubStepRange| {
            send_query(ctx, query::SubStepsOf { range }, move |sub_steps| {
                TimelineMsg::SubSteps(range, sub_steps)
            });
        };
        let requester = SubStepRequester(&requester);
        self.playback
            .seek(loaded, &self.rows, step, route.inside, &requester);
        if let Some(plain) = &mut self.unmodified {
            plain.seek(step);
        }
        if moved {
            self.scroll_list_to_selected_step(ctx);
            self.update_shown_partition(ctx);
            self.request_selected_location_bytes(ctx);
        }
        let interest = self.playback.inside.or_else(|| {
            selection::log_offset_to_magnify(
                &loaded.outcome,
                &loaded.replay,
                step,
                loaded.basis.deciding,
            )
        });
        if let Some(around) = interest {
            self.request_records(ctx, around);
        }
    }

    fn update_consumer_resume_offsets(&mut self, ctx: &Context<Self>) {
        let offsets = ctx.props().loaded_consumer_offsets();
        let offsets = offsets.filter(|_| self.shows_consumers);
        self.consumers = offsets.map(consumer_offsets::resume_points);
        self.update_queue_rows(ctx);
    }

    fn update_queue_rows(&mut self, ctx: &Context<Self>) {
        let ViewProps { loaded, route, .. } = ctx.props();
        self.choice = QueueRowFilter::parse(route.filter(View::Recovery));
        self.queues = self
            .choice
            .apply(&loaded.layout.queues, &loaded.replay.last);
        // The diagram has rows for only the first few queues, so move the queues that have a
        // consumer group to the front.
        if let Some(readers) = &self.consumers {
            self.queues
                .sort_by_key(|(_, name)| !readers.contains_key(name));
        }
    }

    fn move_selection(&mut self, ctx: &Context<Self>, to: StepMove) -> bool {
        let trace = &ctx.props().loaded.outcome.trace;
        let step = selection::step_after_move(trace, &self.rows, self.playback.selected, to);
        if let Some(step) = step {
            self.select_step(ctx, step);
        }
        step.is_some()
    }

    fn rebuild_step_rows(&mut self, ctx: &Context<Self>) {
        let loaded = &ctx.props().loaded;
        self.rows = steps::rows(&loaded.outcome.trace, &loaded.runs, &self.open);
        self.reveal_selected_step();
    }

    /// Scrolls the step list to the selected step. After a long jump, scrolling is delayed by one
    /// frame, because it replaces every row and would double the render time.
    fn scroll_list_to_selected_step(&mut self, ctx: &Context<Self>) {
        let at = steps::row_index_of(&self.rows, self.playback.selected).unwrap_or(0);
        if self.window.is_empty() || self.window.contains(&at) {
            return self.reveal_selected_step();
        }
        let link = ctx.link().clone();
        self.scroll_timer.get_or_insert_with(|| {
            Timeout::new(FRAME_MS, move || link.send_message(TimelineMsg::CatchUp))
        });
    }

    fn reveal_selected_step(&mut self) {
        self.scroll_timer = None;
        let at = steps::row_index_of(&self.rows, self.playback.selected).unwrap_or(0);
        self.window = steps::window_around(&self.window, at, self.rows.len());
        self.reveal = Some(ScrollTarget::Step);
    }

    fn schedule_tick(&mut self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        self.playback
            .schedule_frame(move || link.send_message(TimelineMsg::Tick));
    }

    fn render_tab(
        &self,
        panel: SidePanel,
        key: &'static str,
        id: &'static str,
        language: Language,
        link: &TimelineSender,
    ) -> Html {
        let chosen = self.panel == panel;
        html! {
            <button role="tab" {id} aria-selected={chosen.to_string()} aria-controls="side-panel"
                onclick={link.callback(move |_| TimelineMsg::Show(panel))}>{ language.text(key) }</button>
        }
    }
}
