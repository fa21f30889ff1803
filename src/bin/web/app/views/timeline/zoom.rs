//! Zooms and pans the log diagram by keyboard, wheel and pointer, and fetches the records and bytes
//! that a high zoom level shows.

use super::TimelineView;
use super::map::phase_strip::{NAME_COLUMN_WIDTH, closest_target_ancestor};
use super::messages::{TimelineMsg, ZoomCommand};
use crate::app::query;
use crate::app::views::send_query;
use gloo::events::{EventListener, EventListenerOptions};
use storescope::view_model::common::scale;
use storescope::view_model::layout::close_up;
use storescope::view_model::layout::{selection, timeline};
use storescope::view_model::navigation::route::Navigation;
use wasm_bindgen::JsCast;
use web_sys::{Element, PointerEvent, WheelEvent};
use yew::prelude::*;

impl TimelineView {
    /// Returns the range of log offsets that the diagram shows, or `None` for the entire log.
    pub(super) fn zoom_range(&self, ctx: &Context<Self>) -> Option<(i64, i64)> {
        let partition = self.partition.as_ref().map(|(_, range)| *range);
        ctx.props()
            .route
            .zoom
            .or(partition.filter(|(from, to)| from < to))
    }

    /// Returns the range of the whole log, and the visible range.
    pub(super) fn full_and_visible_range(&self, ctx: &Context<Self>) -> ((i64, i64), (i64, i64)) {
        let loaded = &ctx.props().loaded;
        let full_range = (loaded.layout.from, loaded.layout.to);
        let window = self
            .zoom_range(ctx)
            .or(loaded.diagram.range_affected_by_recovery());
        (full_range, window.unwrap_or(full_range))
    }

    /// Returns the visible range after a zoom command, or `None` for the default range.
    pub(super) fn range_after_zoom(
        &self,
        ctx: &Context<Self>,
        zoom: ZoomCommand,
    ) -> Option<(i64, i64)> {
        let loaded = &ctx.props().loaded;
        let (full_range, window) = self.full_and_visible_range(ctx);
        let interest = self.playback.inside.or_else(|| {
            selection::log_offset_to_magnify(
                &loaded.outcome,
                &loaded.replay,
                self.playback.selected,
                loaded.basis.deciding,
            )
        });
        let middle = window.0.midpoint(window.1);
        let close_up = interest.filter(|offset| (window.0..=window.1).contains(offset));
        let close_up = close_up.unwrap_or(middle);
        match zoom {
            ZoomCommand::In => scale::zoom_window(full_range, window, 0.5, close_up),
            ZoomCommand::Out => scale::zoom_window(full_range, window, 2.0, close_up),
            ZoomCommand::Fit => None,
            ZoomCommand::Step => {
                let place = self.selected_location(ctx);
                let from = selection::log_offset_of(&loaded.replay, place).or(interest)?;
                let length = place.map_or(0, |place| i64::try_from(place.length).unwrap_or(0));
                scale::window_around(full_range, (from, from.saturating_add(length)))
            }
            ZoomCommand::Pan(share) => {
                let by = (window.1 - window.0) as f64 * share;
                ctx.props()
                    .route
                    .zoom
                    .map(|_| scale::pan_window(full_range, window, by as i64))
            }
            ZoomCommand::At { x, factor } => {
                let at = loaded
                    .diagram
                    .scale(
                        &loaded.layout,
                        self.zoom_range(ctx),
                        self.log_diagram_width(),
                    )
                    .offset(x);
                scale::zoom_window(full_range, window, factor, at)
            }
        }
    }

    /// Returns the width of the log diagram in pixels, without the column of row names at its left.
    pub(super) fn log_diagram_width(&self) -> f64 {
        (self.width - NAME_COLUMN_WIDTH).max(1.0)
    }

    /// Turns a wheel event into a zoom with Ctrl, or a pan with Shift or a horizontal wheel. `None`
    /// lets the page scroll.
    pub(super) fn zoom_for_wheel(&self, event: &WheelEvent) -> Option<ZoomCommand> {
        let on_map = event
            .target()
            .and_then(|target| target.dyn_into::<Element>().ok())?;
        let map = on_map.closest("#map").ok().flatten()?;
        if event.ctrl_key() || event.meta_key() {
            let x = f64::from(event.client_x())
                - map.get_bounding_client_rect().left()
                - NAME_COLUMN_WIDTH;
            let factor = (event.delta_y() / 240.0).clamp(-1.0, 1.0).exp2();
            return Some(ZoomCommand::At { x, factor });
        }
        let sidewards = if event.shift_key() && event.delta_x() == 0.0 {
            event.delta_y()
        } else {
            event.delta_x()
        };
        (sidewards != 0.0).then(|| ZoomCommand::Pan(sidewards / self.log_diagram_width()))
    }

    /// Starts or continues panning the log diagram by a drag with Shift. Returns true if the view
    /// must be rendered again.
    pub(super) fn on_drag(&mut self, ctx: &Context<Self>, event: &PointerEvent) -> bool {
        let (full_range, window) = self.full_and_visible_range(ctx);
        if ctx.props().route.zoom.is_none() || event.button() > 0 {
            return false;
        }
        let x = f64::from(event.client_x());
        if event.type_() == "pointerdown" {
            let target = event.target().and_then(|to| to.dyn_into::<Element>().ok());
            if !event.shift_key()
                || target.is_none_or(|target| {
                    target
                        .closest("[role=button], .record")
                        .ok()
                        .flatten()
                        .is_some()
                })
            {
                return false;
            }
            if let Some(area) = closest_target_ancestor(event, ".map-area") {
                // If capturing the pointer fails, the drag merely ends when the pointer leaves the
                // diagram.
                let _ = area.set_pointer_capture(event.pointer_id());
            }
            self.drag = Some((x, window));
            return true;
        }
        let Some((start, start_range)) = self.drag else {
            return false;
        };
        let by = (start - x) / self.log_diagram_width() * (start_range.1 - start_range.0) as f64;
        let next = scale::pan_window(full_range, start_range, by as i64);
        ctx.props().go.emit(Navigation::Zoom(Some(next)));
        false
    }

    /// Fetches the records of the visible range if the range is small enough, and also its bytes if
    /// it is smaller still.
    pub(super) fn request_zoomed_records_and_bytes(&mut self, ctx: &Context<Self>) {
        let loaded = &ctx.props().loaded;
        let window = ctx.props().route.zoom;
        let old = std::mem::take(&mut self.close_up);
        self.close_up.window = window;
        let Some((from, to)) = window.filter(|(from, to)| to - from <= close_up::MAX_RECORD_WINDOW)
        else {
            return;
        };
        let window = (from, to);
        // Keep showing the previous records until the reply arrives.
        self.close_up.records = old.records;
        let query = query::Records {
            around: from.midpoint(to),
            bytes: u64::try_from((to - from) / 2 + 1).unwrap_or(0),
        };
        send_query(ctx, query, move |records| {
            TimelineMsg::CloseUpRecords(window, records)
        });
        if to - from > close_up::MAX_BYTE_WINDOW {
            return;
        }
        let Some(place) = timeline::location_at(&loaded.outcome, from) else {
            return;
        };
        let position = i64::try_from(place.offset).unwrap_or(0);
        self.close_up.file_start = from - position;
        let query = query::Inspect {
            from: Some(place.offset),
            place,
            length: u64::try_from(to - from).unwrap_or(0),
        };
        send_query(ctx, query, move |bytes| {
            TimelineMsg::CloseUpBytes(window, bytes)
        });
    }
}

/// Adds a non-passive wheel listener, because Yew's listeners are passive and cannot prevent
/// scrolling.
pub(super) fn listen_to_wheel(
    element: &Element,
    on_wheel: Callback<WheelEvent>,
) -> Option<EventListener> {
    let options = EventListenerOptions::enable_prevent_default();
    Some(EventListener::new_with_options(
        element,
        "wheel",
        options,
        move |event| {
            if let Some(event) = event.dyn_ref::<WheelEvent>() {
                on_wheel.emit(event.clone());
            }
        },
    ))
}
