//! What the buttons and keys of the tracks do.

use super::playback::SPEEDS;
use super::side::Tab;
use super::{Msg, TimelineView};
use crate::app::views::ViewProps;
use crate::app::views::widgets::keyboard::{is_dialog_open, is_pressed_inside, is_shortcut_key};
use crate::app::views::widgets::tracks::TrackEvent;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_view::layout::selection::{StepMove, step_after_move, step_location};
use storescope_view::layout::story::stops;
use storescope_view::navigation::route::{Navigation, Route, View};
use yew::prelude::*;

#[derive(Clone, Copy)]
pub enum Command {
    Step(u32),
    Move(StepMove),
    NextMessage,
    PreviousMessage,
    Play,
    Speed(usize),
    ChangeSpeed(isize),
    /// Folds or unfolds the chapter of a step, or else that of the selected step.
    Fold(Option<u32>),
    GoToDamage,
    Zoom(f64),
    Pan(f64),
    ResetZoom,
    ZoomToSelection,
    ClearSelection,
    ShowBytes,
    ToggleTable,
    ToggleConsumers,
}

/// The share of the visible range by which one key press pans.
const PAN_SHARE: f64 = 0.25;

/// Returns the command of a key. An element with `data-own-keys` keeps the navigation keys.
pub fn for_key(event: &KeyboardEvent) -> Option<Command> {
    if !is_shortcut_key(event) || is_dialog_open() {
        return None;
    }
    Some(match event.key().as_str() {
        "w" | "+" | "=" => Command::Zoom(0.5),
        "s" | "-" => Command::Zoom(2.0),
        "a" => Command::Pan(-PAN_SHARE),
        "d" => Command::Pan(PAN_SHARE),
        "0" => Command::ResetZoom,
        "z" => Command::ZoomToSelection,
        "g" => Command::GoToDamage,
        "Escape" => Command::ClearSelection,
        "j" => Command::Move(StepMove::Next),
        "k" => Command::Move(StepMove::Previous),
        "n" => Command::Move(StepMove::NextDecision),
        "N" => Command::Move(StepMove::PreviousDecision),
        "." => Command::NextMessage,
        "," => Command::PreviousMessage,
        "p" => Command::Play,
        "<" => Command::ChangeSpeed(-1),
        ">" => Command::ChangeSpeed(1),
        "o" => Command::Fold(None),
        "t" => Command::ToggleTable,
        "b" => Command::ShowBytes,
        _ if is_pressed_inside(event, "[data-own-keys]") => return None,
        "ArrowRight" if event.shift_key() => Command::Pan(PAN_SHARE),
        "ArrowLeft" if event.shift_key() => Command::Pan(-PAN_SHARE),
        "ArrowDown" | "ArrowRight" => Command::Move(StepMove::Next),
        "ArrowUp" | "ArrowLeft" => Command::Move(StepMove::Previous),
        "PageDown" => Command::Move(StepMove::NextDecision),
        "PageUp" => Command::Move(StepMove::PreviousDecision),
        "Home" => Command::Move(StepMove::First),
        "End" => Command::Move(StepMove::Last),
        _ => return None,
    })
}

/// Returns a click handler that runs a command.
pub fn on_click(ctx: &Context<TimelineView>, command: Command) -> Callback<MouseEvent> {
    ctx.link().callback(move |event: MouseEvent| {
        event.prevent_default();
        Msg::Run(command)
    })
}

impl TimelineView {
    /// Runs a command. Returns true if the view changes in a way that the route does not cover.
    pub(super) fn run(&mut self, ctx: &Context<Self>, command: Command) -> bool {
        let props = &ctx.props().view;
        let (loaded, selected) = (&props.loaded, self.playback.selected);
        let was_playing = self.playback.is_playing();
        let messages = self.playback.messages_in_selected_step(loaded);
        match command {
            Command::Step(step) => self.go(props, Some(Navigation::Step(step))),
            Command::Move(movement) => {
                // A link can select a step between two stops.
                let mut stops = self.stops.iter().map(|row| row.selected_step());
                let step = match movement {
                    StepMove::Next => stops.find(|stop| *stop > selected),
                    _ => step_after_move(&loaded.outcome.trace, &self.stops, selected, movement),
                };
                self.go(props, step.map(Navigation::Step));
            }
            Command::NextMessage => self.go(
                props,
                messages.and_then(|run| self.playback.navigation_to_next_message(&run)),
            ),
            Command::PreviousMessage => self.go(
                props,
                messages.and_then(|run| self.playback.navigation_to_previous_message(&run)),
            ),
            Command::Play if was_playing => self.playback.stop(loaded),
            Command::Play => {
                let starts_over = self.is_final(props) || selected == 0;
                self.go(props, starts_over.then_some(Navigation::Step(1)));
                self.schedule_tick(ctx);
            }
            Command::GoToDamage => {
                self.playback.stop(loaded);
                self.viewport.go_to_damage(props);
            }
            Command::Zoom(factor) => self.on_track_event(props, TrackEvent::Zoom(factor)),
            Command::Pan(share) => self.on_track_event(props, TrackEvent::Pan(share)),
            Command::ClearSelection => self.on_track_event(props, TrackEvent::Choose(None)),
            Command::ResetZoom => self.viewport.show(props, None),
            Command::ZoomToSelection => self.viewport.zoom_to_selection(props, selected),
            Command::ShowBytes => {
                let chosen = props
                    .route
                    .place
                    .as_ref()
                    .map(|_| props.route.in_view(View::Bytes));
                if let Some(route) = chosen.or(self.route_to_step_bytes(props)) {
                    props.navigate_to(route);
                }
            }
            setting => {
                self.change_setting(props, setting);
                return true;
            }
        }
        was_playing != self.playback.is_playing()
    }

    fn change_setting(&mut self, props: &ViewProps, command: Command) {
        let speed = &mut self.playback.speed_index;
        match command {
            Command::Speed(index) => *speed = index,
            Command::ChangeSpeed(by) => {
                *speed = speed.saturating_add_signed(by).min(SPEEDS.len() - 1)
            }
            Command::ToggleTable => self.shows_table = !self.shows_table,
            Command::ToggleConsumers => {
                self.shows_consumers = !self.shows_consumers;
                props.request_offsets.emit(());
            }
            Command::Fold(step) => {
                let step = step.unwrap_or(self.playback.selected);
                if let Some(chapter) = self.chapters.iter().find(|chapter| chapter.contains(step))
                    && !self.unfolded.remove(&chapter.first)
                {
                    self.unfolded.insert(chapter.first);
                }
                self.stops = stops(&self.chapters, &self.unfolded);
            }
            _ => {}
        }
    }

    /// Returns the route to the bytes that the selected step reads or changes, if there are any.
    pub(super) fn route_to_step_bytes(&self, props: &ViewProps) -> Option<Route> {
        let place = step_location(&props.loaded.outcome, self.playback.selected)?;
        let exists = place.image != StoreSnapshotPoint::Missing && place.length > 0;
        (exists && props.loaded.has_any_bytes()).then(|| props.route.at(View::Bytes, place.clone()))
    }

    /// Stops playback, and goes to a step or to a message inside one.
    fn go(&mut self, props: &ViewProps, navigation: Option<Navigation>) {
        self.playback.stop(&props.loaded);
        if let Some(navigation) = navigation {
            self.tab = Some(Tab::Story);
            props.on_navigate.emit(navigation);
        }
    }

    fn schedule_tick(&mut self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        self.playback
            .schedule_frame(move || link.send_message(Msg::Tick));
    }

    /// Shows the next frame and schedules the one after it, or stops at the end. Returns true if
    /// the view must be rendered again.
    pub(super) fn play_next_frame(&mut self, ctx: &Context<Self>) -> bool {
        let props = &ctx.props().view;
        let Some(navigation) = self.playback.advance(&props.loaded, &self.stops) else {
            self.playback.stop(&props.loaded);
            return true;
        };
        // The frames of one step all have the same route, so navigating would not render them.
        let keeps_route = props.route.navigate(navigation.clone()) == props.route;
        if keeps_route {
            self.follow_route(ctx);
        } else {
            props.on_navigate.emit(navigation);
        }
        self.schedule_tick(ctx);
        keeps_route
    }
}
