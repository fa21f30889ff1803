//! Applies the user's actions and the workers' replies to the timeline.

use super::map::phase_strip;
use super::messages::{SidePanel, TimelineMsg, ZoomCommand};
use super::playback::SPEEDS;
use super::skipped_check::SkippedValidationMsg;
use super::{ScrollTarget, TimelineView, keys, partition_summary};
use storescope::recovery::Location;
use storescope::recovery::replay::sub_steps::{SubStepRange, SubSteps};
use storescope::view_model::common::steps;
use storescope::view_model::diagram::DiagramClickAction;
use storescope::view_model::layout::selection::{self, StepMove};
use storescope::view_model::navigation::route::{Navigation, View};
use yew::prelude::*;

impl TimelineView {
    /// Applies a message, and returns true if the view must be rendered again. An arm that does not
    /// return early has changed the view's state.
    pub(super) fn apply_message(&mut self, ctx: &Context<Self>, msg: TimelineMsg) -> bool {
        let loaded = &ctx.props().loaded;
        if msg.is_manual_selection() {
            self.stop_for_manual_selection(ctx);
        }
        match msg {
            // Selecting a step or a message.
            TimelineMsg::Select(step) => return select_step(ctx, step),
            TimelineMsg::SelectFromStory(step) => return self.select_from_story(ctx, step),
            TimelineMsg::Move(step_move) => return self.move_selection(ctx, step_move),
            TimelineMsg::SelectDeciding => return select_step(ctx, loaded.verdict_data.deciding),
            TimelineMsg::Scrub(event) => return self.select_step_at_pointer(ctx, &event),
            TimelineMsg::SelectMessage(number) => return self.select_message(ctx, number),
            TimelineMsg::NextMessage => return self.select_next_message(ctx),
            TimelineMsg::PreviousMessage => return self.select_previous_message(ctx),

            // The step list.
            TimelineMsg::ToggleGroup { first } => self.toggle_group(ctx, first),
            TimelineMsg::ToggleSelectedGroup => return self.toggle_selected_group(ctx),
            TimelineMsg::ShiftSteps(rows) => self.extend_step_list(rows),
            TimelineMsg::RevealSelectedStep => self.reveal_selected_step(),

            // Playback.
            TimelineMsg::TogglePlayback => self.toggle_playback(ctx),
            TimelineMsg::Tick => return self.play_next_frame(ctx),
            TimelineMsg::SetSpeed(index) => self.set_speed(index),
            TimelineMsg::Faster => self.set_speed(self.playback.speed_index + 1),
            TimelineMsg::Slower => self.set_speed(self.playback.speed_index.saturating_sub(1)),
            TimelineMsg::SubSteps(range, reply) => self.on_sub_steps(ctx, range, reply),

            // The diagrams.
            TimelineMsg::Zoom(command) => return self.zoom(ctx, command),
            TimelineMsg::Wheel(event) => return self.on_wheel(ctx, &event),
            TimelineMsg::Drag(event) => return self.on_drag(ctx, &event),
            TimelineMsg::EndDrag => self.drag_start = None,
            TimelineMsg::FilterQueues(filter) => return filter_queues(ctx, filter.to_string()),
            TimelineMsg::LogClicked(action) => return self.on_log_click(ctx, action),
            TimelineMsg::PartitionClicked(action) => return self.on_partition_click(ctx, action),
            TimelineMsg::CloseUpRecords(window, _) if self.is_stale(window) => return false,
            TimelineMsg::CloseUpRecords(_, records) => self.close_up.records = Some(records),
            TimelineMsg::CloseUpBytes(window, _) if self.is_stale(window) => return false,
            TimelineMsg::CloseUpBytes(_, bytes) => self.close_up.bytes = Some(bytes),
            TimelineMsg::RecordsLoaded(reply) => return self.on_records_loaded(reply),
            TimelineMsg::ToggleTable => self.shows_table = !self.shows_table,
            TimelineMsg::ToggleConsumers => self.toggle_consumers(ctx),
            TimelineMsg::Width(width) => self.width = width,

            // The panels and the keyboard.
            TimelineMsg::SkippedCheck(msg) => self.update_skipped_check(ctx, msg),
            TimelineMsg::ShowPanel(SidePanel::Bytes) if !loaded.has_any_bytes() => return false,
            TimelineMsg::ShowPanel(panel) => self.show_panel(ctx, panel),
            TimelineMsg::SelectRecord(location) => self.select_record(ctx, location),
            TimelineMsg::ShowBytes { from } => self.turn_byte_page(ctx, from),
            TimelineMsg::BytesLoaded(reply) => return self.on_bytes_loaded(reply),
            TimelineMsg::Copy(text) => return copy_to_clipboard(ctx, text),
            TimelineMsg::SelectField(field) => self.select_field(field),
            TimelineMsg::Key(event) => return on_key(ctx, &event),
        }
        true
    }

    /// Stops playback, and switches the side panel from the sample's description to the explanation
    /// of the step that the user selects.
    fn stop_for_manual_selection(&mut self, ctx: &Context<Self>) {
        self.playback.stop(&ctx.props().loaded);
        if self.panel == SidePanel::Story {
            self.panel = SidePanel::Rule;
        }
    }

    /// Stops playback and selects a step, but keeps the sample's description open.
    fn select_from_story(&mut self, ctx: &Context<Self>, step: u32) -> bool {
        self.playback.stop(&ctx.props().loaded);
        select_step(ctx, step)
    }

    /// Selects another step. Returns false if there is none in that direction.
    fn move_selection(&self, ctx: &Context<Self>, step_move: StepMove) -> bool {
        let trace = &ctx.props().loaded.outcome.trace;
        let step =
            selection::step_after_move(trace, &self.step_rows, self.playback.selected, step_move);
        if let Some(step) = step {
            select_step(ctx, step);
        }
        step.is_some()
    }

    fn select_step_at_pointer(&self, ctx: &Context<Self>, event: &PointerEvent) -> bool {
        phase_strip::step_at_pointer(&self.step_context(ctx), event)
            .is_some_and(|step| select_step(ctx, step))
    }

    fn select_message(&self, ctx: &Context<Self>, number: i64) -> bool {
        self.playback
            .messages_in_selected_step(&ctx.props().loaded)
            .is_some_and(|run| navigate(ctx, self.playback.navigation_to_message(&run, number)))
    }

    fn select_next_message(&self, ctx: &Context<Self>) -> bool {
        self.playback
            .messages_in_selected_step(&ctx.props().loaded)
            .and_then(|run| self.playback.navigation_to_next_message(&run))
            .is_some_and(|navigation| navigate(ctx, navigation))
    }

    fn select_previous_message(&self, ctx: &Context<Self>) -> bool {
        self.playback
            .messages_in_selected_step(&ctx.props().loaded)
            .and_then(|run| self.playback.navigation_to_previous_message(&run))
            .is_some_and(|navigation| navigate(ctx, navigation))
    }

    /// Expands or collapses the group that starts at the step `first`.
    fn toggle_group(&mut self, ctx: &Context<Self>, first: u32) {
        if !self.expanded_groups.remove(&first) {
            self.expanded_groups.insert(first);
        }
        self.rebuild_step_rows(ctx);
    }

    fn toggle_selected_group(&self, ctx: &Context<Self>) -> bool {
        if let Some(group) =
            steps::group_containing(&ctx.props().loaded.step_groups, self.playback.selected)
        {
            ctx.link()
                .send_message(TimelineMsg::ToggleGroup { first: group.first });
        }
        false
    }

    /// Shows `rows` more rows of the step list. A negative number shows earlier rows.
    fn extend_step_list(&mut self, rows: isize) {
        self.rendered_rows =
            steps::extend_rendered_rows(&self.rendered_rows, rows, self.step_rows.len());
    }

    /// Stops or starts playback. At the end of the recovery, it starts again from the first step.
    fn toggle_playback(&mut self, ctx: &Context<Self>) {
        let loaded = &ctx.props().loaded;
        if self.playback.is_playing() {
            return self.playback.stop(loaded);
        }
        if self.playback.is_at_end(loaded) {
            self.move_selection(ctx, StepMove::First);
        }
        self.schedule_tick(ctx);
    }

    /// Shows the next frame and schedules the one after it, or stops at the end. Returns true if
    /// the view must be rendered again.
    fn play_next_frame(&mut self, ctx: &Context<Self>) -> bool {
        let loaded = &ctx.props().loaded;
        let Some(navigation) = self.playback.advance(loaded, &self.step_rows) else {
            self.playback.stop(loaded);
            return true;
        };
        // The frames of one step all have the same route, so navigating would not render them.
        let keeps_route = self.playback.offset_in_step.is_none()
            && matches!(navigation, Navigation::Step(step) if step == self.playback.selected);
        if keeps_route {
            self.sync_with_route(ctx);
        } else {
            navigate(ctx, navigation);
        }
        self.schedule_tick(ctx);
        keeps_route
    }

    fn schedule_tick(&mut self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        self.playback
            .schedule_frame(move || link.send_message(TimelineMsg::Tick));
    }

    /// Selects a speed by its index in [`SPEEDS`], or the fastest one if there is no such index.
    fn set_speed(&mut self, index: usize) {
        self.playback.speed_index = index.min(SPEEDS.len() - 1);
    }

    fn on_sub_steps(
        &mut self,
        ctx: &Context<Self>,
        range: SubStepRange,
        reply: Result<SubSteps, String>,
    ) {
        if self.playback.on_sub_steps(range, reply) {
            self.sync_with_route(ctx);
        }
    }

    fn zoom(&self, ctx: &Context<Self>, command: ZoomCommand) -> bool {
        navigate(ctx, Navigation::Zoom(self.range_after_zoom(ctx, command)))
    }

    fn on_wheel(&self, ctx: &Context<Self>, event: &WheelEvent) -> bool {
        let zoom = self.zoom_for_wheel(event).map(TimelineMsg::Zoom);
        handle_event(ctx, event, zoom)
    }

    /// Returns true if the user has zoomed or panned since the contents of `window` were requested.
    fn is_stale(&self, window: (i64, i64)) -> bool {
        self.close_up.window != Some(window)
    }

    fn on_log_click(&mut self, ctx: &Context<Self>, action: DiagramClickAction) -> bool {
        match action {
            DiagramClickAction::Toggle(group) => {
                self.expanded_log_rows = self.expanded_log_rows.toggled(group);
                true
            }
            DiagramClickAction::Pin(name) => {
                let mut filter = self.queue_filter.clone();
                filter.toggle_pin(&name);
                ctx.link().send_message(TimelineMsg::FilterQueues(filter));
                false
            }
            DiagramClickAction::Open(topic) => filter_queues(ctx, format!("{topic}/")),
        }
    }

    fn on_partition_click(&mut self, ctx: &Context<Self>, action: DiagramClickAction) -> bool {
        match action {
            DiagramClickAction::Toggle(group) => {
                self.expanded_partition_rows = self.expanded_partition_rows.toggled(group);
                true
            }
            DiagramClickAction::Open(name) | DiagramClickAction::Pin(name) => {
                let mut partitions = ctx.props().loaded.outcome.partitions.iter();
                let Some(partition) = partitions.find(|partition| partition.name == name) else {
                    return false;
                };
                let route = partition_summary::partition_route(ctx.props(), partition);
                navigate(ctx, Navigation::To(Box::new(route)))
            }
        }
    }

    fn toggle_consumers(&mut self, ctx: &Context<Self>) {
        self.shows_consumers = !self.shows_consumers;
        ctx.props().request_offsets.emit(());
        self.update_consumer_resume_offsets(ctx);
    }

    fn update_skipped_check(&mut self, ctx: &Context<Self>, msg: SkippedValidationMsg) {
        let on_message = ctx.link().callback(TimelineMsg::SkippedCheck);
        self.skipped_check.update(msg, ctx.props(), &on_message);
    }

    fn select_field(&mut self, field: Option<usize>) {
        self.selected_field = field;
        self.scroll_target = Some(ScrollTarget::Field);
    }

    /// Selects a record and shows its bytes.
    fn select_record(&mut self, ctx: &Context<Self>, location: Location) {
        self.selected_field = None;
        self.show_panel(ctx, SidePanel::Bytes);
        navigate(ctx, Navigation::Choose(Some(location)));
    }
}

/// Navigates and returns false, because the view is rendered when the new route arrives in its
/// properties.
fn navigate(ctx: &Context<TimelineView>, navigation: Navigation) -> bool {
    ctx.props().on_navigate.emit(navigation);
    false
}

fn select_step(ctx: &Context<TimelineView>, step: u32) -> bool {
    navigate(ctx, Navigation::Step(step))
}

fn filter_queues(ctx: &Context<TimelineView>, filter: String) -> bool {
    navigate(ctx, Navigation::Filter(View::Recovery, filter))
}

/// Copies `text` and returns false, because the timeline does not change.
fn copy_to_clipboard(ctx: &Context<TimelineView>, text: String) -> bool {
    ctx.props().copy.emit(text);
    false
}

fn on_key(ctx: &Context<TimelineView>, event: &KeyboardEvent) -> bool {
    handle_event(ctx, event, keys::action_for_key(event))
}

/// Replaces the browser's default action for an event with `action`, if there is one. Returns
/// false, because that message decides whether the view is rendered.
fn handle_event(ctx: &Context<TimelineView>, event: &Event, action: Option<TimelineMsg>) -> bool {
    if let Some(action) = action {
        event.prevent_default();
        ctx.link().send_message(action);
    }
    false
}
