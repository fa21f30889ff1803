//! Zooms and pans the log diagram by keyboard, wheel and pointer, and fetches the records and bytes
//! that a high zoom level shows.

use super::TimelineView;
use super::map::phase_strip::{
    NAME_COLUMN_WIDTH, capture_pointer, closest_target_ancestor, is_on_diagram_control,
};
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

/// The factor by which one zoom command shrinks or widens the visible range.
const ZOOM_FACTOR: f64 = 2.0;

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

    /// Returns the visible range after a zoom command, or `None` for the default range. The default
    /// also applies if the entire log would fit, or if the step to zoom to has no log offset.
    pub(super) fn range_after_zoom(
        &self,
        ctx: &Context<Self>,
        command: ZoomCommand,
    ) -> Option<(i64, i64)> {
        let (full_range, window) = self.full_and_visible_range(ctx);
        let zoom = |factor, anchor| scale::zoom_window(full_range, window, factor, anchor);
        match command {
            ZoomCommand::In => zoom(1.0 / ZOOM_FACTOR, self.zoom_anchor(ctx, window)),
            ZoomCommand::Out => zoom(ZOOM_FACTOR, self.zoom_anchor(ctx, window)),
            ZoomCommand::At { x, factor } => zoom(factor, self.log_offset_at(ctx, x)),
            ZoomCommand::Fit => None,
            ZoomCommand::Step => scale::window_around(full_range, self.selected_log_range(ctx)?),
            // The diagram can be panned only after the user has zoomed.
            ZoomCommand::Pan(_) if ctx.props().route.zoom.is_none() => None,
            ZoomCommand::Pan(share) => {
                let (from, to) = window;
                let distance = (to - from) as f64 * share;
                Some(scale::pan_window(full_range, window, distance as i64))
            }
        }
    }

    /// Returns the offset that stays in place while zooming: the selected step's if it is visible,
    /// and otherwise the middle of the visible range.
    fn zoom_anchor(&self, ctx: &Context<Self>, (from, to): (i64, i64)) -> i64 {
        self.focused_log_offset(ctx)
            .filter(|offset| (from..=to).contains(offset))
            .unwrap_or(from.midpoint(to))
    }

    /// Returns the log offset that the diagram shows at the pixel `x`.
    fn log_offset_at(&self, ctx: &Context<Self>, x: f64) -> i64 {
        let loaded = &ctx.props().loaded;
        let width = self.log_diagram_width();
        let axis = loaded
            .diagram
            .scale(&loaded.layout, self.zoom_range(ctx), width);
        axis.offset(x)
    }

    /// Returns the range of log offsets to show for the selected location. If that location has no
    /// log offset, the range starts at the focused offset.
    fn selected_log_range(&self, ctx: &Context<Self>) -> Option<(i64, i64)> {
        let location = self.selected_location(ctx);
        let start = selection::log_offset_of(&ctx.props().loaded.replay, location)
            .or_else(|| self.focused_log_offset(ctx))?;
        let length = location.map_or(0, |location| i64::try_from(location.length).unwrap_or(0));
        Some((start, start.saturating_add(length)))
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
        let is_secondary_button = event.button() > 0;
        if ctx.props().route.zoom.is_none() || is_secondary_button {
            return false;
        }
        if event.type_() == "pointerdown" {
            return self.start_drag(ctx, event);
        }
        if let Some((start_x, (from, to))) = self.drag_start {
            let (full_range, _) = self.full_and_visible_range(ctx);
            let x = f64::from(event.client_x());
            let distance = (start_x - x) / self.log_diagram_width() * (to - from) as f64;
            let panned = scale::pan_window(full_range, (from, to), distance as i64);
            ctx.props().on_navigate.emit(Navigation::Zoom(Some(panned)));
        }
        false
    }

    /// Starts a drag if Shift is held and the pointer is not on a control. Returns true if it did.
    fn start_drag(&mut self, ctx: &Context<Self>, event: &PointerEvent) -> bool {
        if !event.shift_key()
            || event.target_dyn_into::<Element>().is_none()
            || is_on_diagram_control(event)
        {
            return false;
        }
        if let Some(area) = closest_target_ancestor(event, ".map-area") {
            capture_pointer(&area, event);
        }
        let (_, window) = self.full_and_visible_range(ctx);
        self.drag_start = Some((f64::from(event.client_x()), window));
        true
    }

    /// Fetches the records of the visible range if the range is small enough, and also its bytes if
    /// it is smaller still.
    pub(super) fn request_zoomed_records_and_bytes(&mut self, ctx: &Context<Self>) {
        let previous = std::mem::take(&mut self.close_up);
        self.close_up.window = ctx.props().route.zoom;
        let Some((from, to)) = self.close_up.window else {
            return;
        };
        if to - from > close_up::MAX_RECORD_WINDOW {
            return;
        }
        // Keep showing the previous records until the reply arrives.
        self.close_up.records = previous.records;
        let query = query::Records {
            around: from.midpoint(to),
            // This is the distance on each side. The extra byte makes up for rounding down.
            bytes: u64::try_from((to - from) / 2 + 1).unwrap_or(0),
        };
        send_query(ctx, query, move |records| {
            TimelineMsg::CloseUpRecords((from, to), records)
        });
        if to - from <= close_up::MAX_BYTE_WINDOW {
            self.request_zoomed_bytes(ctx, (from, to));
        }
    }

    /// Fetches the bytes of a range of the log, from the file in which that range starts.
    fn request_zoomed_bytes(&mut self, ctx: &Context<Self>, window: (i64, i64)) {
        let (from, to) = window;
        let Some(location) = timeline::location_at(&ctx.props().loaded.outcome, from) else {
            return;
        };
        let offset_in_file = i64::try_from(location.offset).unwrap_or(0);
        self.close_up.file_start = from - offset_in_file;
        let query = query::Inspect {
            from: Some(location.offset),
            location,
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
