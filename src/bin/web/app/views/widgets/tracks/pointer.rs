//! Moves the crosshair, selects and pans, by pointer, wheel and keyboard.

use super::{TrackEvent, TracksProps, TracksView};
use storescope_view::common::scale::{Scale, pan_window};
use web_sys::Element;
use yew::prelude::*;

/// A shorter drag is a click.
const MIN_DRAG_PIXELS: f64 = 4.0;
/// The number of key presses that move the crosshair across the tracks.
const KEY_STEPS: f64 = 100.0;

/// What a moving pointer does while its button is held.
#[derive(Clone, Copy)]
pub enum Drag {
    /// Selects from this x coordinate.
    Select(f64),
    /// Pans, and was last at this x coordinate.
    Pan(f64),
    /// Moves the visible range on the overview, which has this scale.
    Overview(Scale),
}

impl TracksView {
    pub(super) fn dragged_range(&self) -> Option<(i64, i64)> {
        let (Drag::Select(anchor), (x, _)) = self.drag.zip(self.crosshair)? else {
            return None;
        };
        let tracks = self.tracks.as_ref()?;
        let range = (
            tracks.offset_at(anchor.min(x)),
            tracks.offset_at(anchor.max(x)),
        );
        ((anchor - x).abs() >= MIN_DRAG_PIXELS && range.0 < range.1).then_some(range)
    }

    fn move_crosshair(&mut self, props: &TracksProps, to: Option<(f64, f64)>) {
        let Some(tracks) = &self.tracks else { return };
        self.crosshair =
            to.map(|(x, y)| (x.clamp(tracks.left, tracks.left + tracks.scale.width), y));
        props
            .on_event
            .emit(TrackEvent::Point(to.map(|(x, _)| tracks.offset_at(x))));
    }

    pub(super) fn leave(&mut self, props: &TracksProps) {
        self.drag = None;
        // A finger leaves as soon as it has tapped.
        if !self.is_choosing {
            self.move_crosshair(props, None);
        }
    }

    pub(super) fn on_pointer(&mut self, props: &TracksProps, event: &PointerEvent) {
        let (Some(area), Some(tracks)) = (self.area.cast::<Element>(), &self.tracks) else {
            return;
        };
        let bounds = area.get_bounding_client_rect();
        let x = f64::from(event.client_x()) - bounds.left();
        let y = f64::from(event.client_y() + area.scroll_top()) - bounds.top();
        match event.type_().as_str() {
            "pointerleave" | "pointercancel" => return self.leave(props),
            // Capturing the pointer would take the click away from a pin.
            "pointerdown" if is_on_button(event) => return,
            "pointerdown" if event.button() == 0 && x >= tracks.left => {
                if let Some(place) = tracks.box_at(x, y) {
                    return props.on_event.emit(TrackEvent::Choose(Some(place.clone())));
                }
                self.drag = match tracks.contains(x, y) {
                    true if event.shift_key() => Some(Drag::Pan(x)),
                    true => Some(Drag::Select(x)),
                    false => tracks.overview_at(y).map(Drag::Overview),
                };
                if self.drag.is_some() {
                    // If capturing fails, the drag merely ends when the pointer leaves.
                    let _ = area.set_pointer_capture(event.pointer_id());
                }
            }
            "pointerup" => {
                match self.dragged_range() {
                    Some(range) => props.on_event.emit(TrackEvent::Select(range)),
                    None => self.is_choosing = matches!(self.drag, Some(Drag::Select(_))),
                }
                self.drag = None;
            }
            _ => {}
        }
        match self.drag {
            Some(Drag::Pan(last)) => {
                self.drag = Some(Drag::Pan(x));
                props
                    .on_event
                    .emit(TrackEvent::Pan((last - x) / tracks.scale.width));
            }
            Some(Drag::Overview(overview)) => {
                props.on_event.emit(TrackEvent::Show(window_centred_at(
                    x - tracks.left,
                    props.window,
                    &overview,
                )));
            }
            drag => self.move_crosshair(
                props,
                (drag.is_some() || tracks.contains(x, y)).then_some((x, y)),
            ),
        }
    }

    /// Zooms with Ctrl, and pans with Shift or a horizontal wheel. Otherwise the page scrolls.
    pub(super) fn on_wheel(&self, props: &TracksProps, event: &WheelEvent) {
        let (Some(tracks), Some(_)) = (&self.tracks, &props.controls) else {
            return;
        };
        let (dx, dy) = (event.delta_x(), event.delta_y());
        props
            .on_event
            .emit(if event.ctrl_key() || event.meta_key() {
                TrackEvent::Zoom((dy / 240.0).clamp(-1.0, 1.0).exp2())
            } else if event.shift_key() || dx.abs() > dy.abs() {
                TrackEvent::Pan((dx + dy) / tracks.scale.width)
            } else {
                return;
            });
        event.prevent_default();
    }

    pub(super) fn on_key(&mut self, props: &TracksProps, event: &KeyboardEvent) {
        let Some(tracks) = &self.tracks else { return };
        let first_row = tracks.row_centres().next().unwrap_or(tracks.top);
        let (x, y) = self.crosshair.unwrap_or((tracks.left, first_row));
        let to = match event.key().as_str() {
            "ArrowRight" => (x + tracks.scale.width / KEY_STEPS, y),
            "ArrowLeft" => (x - tracks.scale.width / KEY_STEPS, y),
            "ArrowDown" => (x, tracks.row_centres().find(|row| *row > y).unwrap_or(y)),
            "ArrowUp" => (x, tracks.row_centres().rfind(|row| *row < y).unwrap_or(y)),
            "Home" => (0.0, y),
            "End" => (tracks.diagram.width, y),
            "Enter" => return self.is_choosing = true,
            "Escape" => return self.drag = None,
            _ => return,
        };
        event.prevent_default();
        self.move_crosshair(props, Some(to));
        self.drag = event
            .shift_key()
            .then(|| self.drag.unwrap_or(Drag::Select(x)));
        if let Some(range) = self.dragged_range() {
            props.on_event.emit(TrackEvent::Select(range));
        }
    }
}

/// Centres the visible range on the pixel `x` of the overview. The first click also zooms in.
fn window_centred_at(x: f64, window: Option<(i64, i64)>, overview: &Scale) -> (i64, i64) {
    let Some((from, to)) = window else {
        let half = overview.width / 10.0;
        return (overview.offset(x - half), overview.offset(x + half));
    };
    let distance = overview.offset(x).saturating_sub(from.midpoint(to));
    pan_window((overview.from, overview.to), (from, to), distance)
}

fn is_on_button(event: &PointerEvent) -> bool {
    let target = event.target_dyn_into::<Element>();
    target.is_some_and(|it| matches!(it.closest("[role=button]"), Ok(Some(_))))
}
