//! The crosshair and the selected range on the tracks.
//!
//! This component lies over the diagram and listens to the diagram's pointer events, so that moving
//! the pointer does not draw the diagram again.

use super::phase_strip::{NAME_COLUMN_WIDTH, capture_pointer, is_on_diagram_control};
use super::range_bar::{RangeCounts, render_range_bar};
use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::widgets::svg::pixels;
use gloo::events::EventListener;
use storescope::capsule::describe_read_error;
use storescope::contents::filter::RowCategory;
use storescope::contents::rows::MessageRow;
use storescope::language::keys;
use storescope::protocol::SearchProgress;
use storescope::store::ReadError;
use storescope::view_model::common::scale::Scale;
use storescope::view_model::layout::readout;
use storescope::view_model::navigation::route::{Navigation, Route};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

/// The properties of the crosshair.
#[derive(PartialEq, Properties)]
pub struct ProbeProps {
    pub view: ViewProps,
    /// The element that contains the diagram.
    pub area: NodeRef,
    pub scale: Scale,
}

/// A user action or a worker reply.
pub enum Msg {
    Pointer(PointerEvent),
    Key(KeyboardEvent),
    Hide,
    Row(i64, Result<Option<MessageRow>, ReadError>),
    Counted((i64, i64), Result<SearchProgress, ReadError>),
}

/// The position of the crosshair, in pixels.
#[derive(Clone, Copy)]
struct Crosshair {
    /// The distance from the left end of the tracks.
    x: f64,
    /// The distance from the top of the tracks, below which the readout appears.
    y: f64,
}

/// The crosshair with its readout, the selected range, and the bar with that range's counts.
#[derive(Default)]
pub struct Probe {
    crosshair: Option<Crosshair>,
    /// The position at which a selection began, while the user is extending it.
    drag_start_x: Option<f64>,
    /// The latest reply, with the offset that it is for.
    row: Option<(i64, Result<Option<MessageRow>, ReadError>)>,
    counts: Option<RangeCounts>,
    /// True while a query is unanswered. The worker keeps only one search, so the queries are sent
    /// one at a time.
    is_waiting: bool,
    _listeners: Vec<EventListener>,
}

const READOUT_WIDTH: f64 = 250.0;
/// The height of the axes, below which the crosshair and the selection begin.
const AXIS_HEIGHT: f64 = 46.0;
/// A shorter drag is a click.
const MIN_DRAG_PIXELS: f64 = 4.0;
/// The number of key presses that move the crosshair across the tracks.
const KEY_STEPS: f64 = 50.0;
/// The height at which the readout appears when the keyboard moves the crosshair.
const KEYBOARD_Y: f64 = 70.0;

/// The distance in pixels between the pointer and the readout below it.
const READOUT_OFFSET: f64 = 14.0;
/// The minimum width of the selected range in pixels, so that it stays visible.
const MIN_SELECTION_WIDTH: f64 = 2.0;
/// The value of `PointerEvent::button` for the primary button.
const PRIMARY_BUTTON: i16 = 0;
/// The number of bytes that one query reads, so that the worker can answer other queries in
/// between.
const SEARCH_BUDGET: u64 = 32 << 20;

impl Component for Probe {
    type Message = Msg;
    type Properties = ProbeProps;

    fn create(_: &Context<Self>) -> Self {
        Self::default()
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if first && let Some(area) = ctx.props().area.cast::<Element>() {
            let events = [
                "pointerdown",
                "pointermove",
                "pointerup",
                "pointerleave",
                "pointercancel",
            ];
            let listen = |name| {
                let link = ctx.link().clone();
                EventListener::new(&area, name, move |event| {
                    link.send_message(Msg::Pointer(event.clone().unchecked_into()));
                })
            };
            self._listeners = events.map(listen).into();
        }
        self.send_next_query(ctx);
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Pointer(event) => self.on_pointer(ctx, &event),
            Msg::Key(event) => self.on_key(ctx, &event),
            Msg::Hide => self.hide(),
            Msg::Row(offset, row) => {
                self.row = Some((offset, row));
                self.is_waiting = false;
            }
            Msg::Counted(range, progress) => {
                self.is_waiting = false;
                if let Some(counts) = self.counts.as_mut().filter(|counts| counts.range == range) {
                    counts.add(progress);
                }
            }
        }
        true
    }

    /// Renders the selected range and the crosshair on top of the tracks, and the range's bar.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let ProbeProps { view, scale, .. } = ctx.props();
        let offset = self.crosshair_offset(scale);
        let lines = offset.map(|offset| self.readout_lines(view, offset));
        // The counts are reset only after a render, so they may still be for the previous range.
        let counts = self
            .counts
            .as_ref()
            .filter(|counts| Some(counts.range) == view.route.range);
        html! {
            <>
                <div id="probe" class="probe" role="slider" tabindex="0" data-own-keys="true"
                     aria-label={view.language.text(keys::READOUT_LABEL)}
                     aria-valuemin={scale.from.to_string()} aria-valuemax={scale.to.to_string()}
                     aria-valuenow={offset.unwrap_or(scale.from).to_string()}
                     aria-valuetext={lines.as_ref().map(|lines| lines.join(". "))}
                     onkeydown={ctx.link().callback(Msg::Key)}
                     onblur={ctx.link().callback(|_| Msg::Hide)}>
                    // The page's security policy forbids inline styles, so the parts are
                    // positioned by SVG attributes.
                    <svg aria-hidden="true">
                        { self.render_selection(view.route.range, scale) }
                        if let (Some(crosshair), Some(lines)) = (self.crosshair, lines) {
                            { self.render_crosshair(crosshair, lines, scale) }
                        }
                    </svg>
                </div>
                if let Some(range) = view.route.range { { render_range_bar(view, range, counts) } }
            </>
        }
    }
}

/// Places the readout to the right of the crosshair if it fits there, and otherwise to its left.
fn readout_left(x: f64, width: f64) -> f64 {
    const GAP: f64 = 12.0;
    if x + GAP + READOUT_WIDTH <= width {
        x + GAP
    } else {
        (x - GAP - READOUT_WIDTH).max(-NAME_COLUMN_WIDTH)
    }
}

impl Probe {
    /// Returns the log offset under the crosshair, if it is shown.
    fn crosshair_offset(&self, scale: &Scale) -> Option<i64> {
        self.crosshair.map(|crosshair| scale.offset(crosshair.x))
    }

    /// Draws the crosshair, and next to it a readout with these lines.
    fn render_crosshair(&self, crosshair: Crosshair, lines: Vec<String>, scale: &Scale) -> Html {
        let Crosshair { x, y } = crosshair;
        let offset = scale.offset(x);
        let paragraphs = lines
            .into_iter()
            .map(|line| html! { <p xmlns="http://www.w3.org/1999/xhtml">{ line }</p> });
        html! {
            <>
                <rect class="crosshair" x={pixels(x)} y={pixels(AXIS_HEIGHT)} width="1" />
                <foreignObject x={pixels(readout_left(x, scale.width))}
                    y={pixels(y + READOUT_OFFSET)} width={pixels(READOUT_WIDTH)} height="1">
                    <div xmlns="http://www.w3.org/1999/xhtml" id="readout"
                         data-offset={offset.to_string()}
                         data-known={self.reply_for(offset).is_some().to_string()}>
                        { for paragraphs }
                    </div>
                </foreignObject>
            </>
        }
    }

    /// Shades the range that is being dragged, or else the selected one, if it is visible.
    fn render_selection(&self, selected: Option<(i64, i64)>, scale: &Scale) -> Option<Html> {
        let (from, to) = self.dragged_range(scale).or(selected)?;
        if !scale.overlaps(from, to) {
            return None;
        }
        let (x, width) = scale.pixel_extent(from, to, MIN_SELECTION_WIDTH);
        Some(html! {
            <rect class="shade" x={pixels(x)} y={pixels(AXIS_HEIGHT)} width={pixels(width)} />
        })
    }

    /// Hides the crosshair, and abandons any drag.
    fn hide(&mut self) {
        self.crosshair = None;
        self.drag_start_x = None;
    }

    /// Moves the crosshair with the pointer, and selects a range when the user drags. A click
    /// without a drag clears the selected range.
    fn on_pointer(&mut self, ctx: &Context<Self>, event: &PointerEvent) {
        let ProbeProps { area, scale, .. } = ctx.props();
        let Some(area) = area.cast::<Element>() else {
            return;
        };
        let bounds = area.get_bounding_client_rect();
        let x = f64::from(event.client_x()) - bounds.left() - NAME_COLUMN_WIDTH;
        let y = f64::from(event.client_y()) - bounds.top();
        let is_on_tracks = x >= 0.0;
        let is_dragging = self.drag_start_x.is_some();
        self.crosshair = (is_on_tracks || is_dragging).then(|| Crosshair {
            x: x.clamp(0.0, scale.width),
            y: y.clamp(0.0, bounds.height()),
        });
        // A drag with Shift pans the timeline instead.
        let can_select = is_on_tracks && event.button() == PRIMARY_BUTTON && !event.shift_key();
        match event.type_().as_str() {
            // A press on a control of the diagram is left to that control.
            "pointerdown" if can_select && is_on_diagram_control(event) => self.drag_start_x = None,
            "pointerdown" if can_select => {
                self.drag_start_x = Some(x);
                capture_pointer(&area, event);
            }
            "pointerup" if is_dragging => {
                select_range(&ctx.props().view, self.dragged_range(scale));
                self.drag_start_x = None;
            }
            "pointerleave" | "pointercancel" => self.hide(),
            _ => {}
        }
    }

    fn on_key(&mut self, ctx: &Context<Self>, event: &KeyboardEvent) {
        let ProbeProps { view, scale, .. } = ctx.props();
        let from = self.crosshair.map_or(0.0, |crosshair| crosshair.x);
        let to = match event.key().as_str() {
            "ArrowRight" => from + scale.width / KEY_STEPS,
            "ArrowLeft" => from - scale.width / KEY_STEPS,
            "Home" => 0.0,
            "End" => scale.width,
            "Escape" => return select_range(view, None),
            _ => return,
        };
        event.prevent_default();
        self.crosshair = Some(Crosshair {
            x: to.clamp(0.0, scale.width),
            y: KEYBOARD_Y,
        });
        self.drag_start_x = event.shift_key().then(|| self.drag_start_x.unwrap_or(from));
        if self.drag_start_x.is_some() {
            select_range(view, self.dragged_range(scale));
        }
    }

    fn dragged_range(&self, scale: &Scale) -> Option<(i64, i64)> {
        let anchor = self.drag_start_x?;
        let x = self.crosshair?.x;
        let range = (scale.offset(anchor.min(x)), scale.offset(anchor.max(x)));
        ((anchor - x).abs() >= MIN_DRAG_PIXELS && range.0 < range.1).then_some(range)
    }

    fn reply_for(&self, offset: i64) -> Option<&Result<Option<MessageRow>, ReadError>> {
        let (answered, row) = self.row.as_ref()?;
        (*answered == offset).then_some(row)
    }

    fn readout_lines(&self, view: &ViewProps, offset: i64) -> Vec<String> {
        let language = view.language;
        let mut lines = vec![readout::describe_offset(
            &view.loaded.outcome,
            offset,
            language,
        )];
        lines.extend(match self.reply_for(offset) {
            Some(Ok(row)) => readout::describe_row(row.as_ref(), language),
            Some(Err(error)) => vec![describe_read_error(error, language)],
            None => Vec::new(),
        });
        lines
    }

    /// Continues counting the selected range, or else asks for the message under the crosshair.
    fn send_next_query(&mut self, ctx: &Context<Self>) {
        let ProbeProps { view, scale, .. } = ctx.props();
        if self.counts.as_ref().map(|counts| counts.range) != view.route.range {
            self.counts = view.route.range.map(RangeCounts::new);
        }
        if self.is_waiting || !view.loaded.has_any_bytes() {
            return;
        }
        if let Some(counts) = &self.counts
            && let Some(category) = counts.next()
        {
            request_count(ctx, counts.range, category);
            self.is_waiting = true;
        } else if let Some(offset) = self.crosshair_offset(scale)
            && self.reply_for(offset).is_none()
        {
            request_row_at(ctx, offset);
            self.is_waiting = true;
        }
    }
}

/// Continues counting the rows of one category in a range.
fn request_count(ctx: &Context<Probe>, range: (i64, i64), category: RowCategory) {
    let link = ctx.link().clone();
    let search = query::SearchMessages {
        filter: Box::new(readout::filter_in(range, category)),
        budget: SEARCH_BUDGET,
    };
    ctx.props().view.queries.send(search, move |progress| {
        link.send_message(Msg::Counted(range, progress));
    });
}

/// Searches for the message at a log offset, and then fetches its row.
fn request_row_at(ctx: &Context<Probe>, offset: i64) {
    let on_row = ctx.link().callback(move |row| Msg::Row(offset, row));
    let queries = ctx.props().view.queries.clone();
    let filter = Box::new(readout::filter_at(offset));
    let search = query::SearchMessages {
        filter: filter.clone(),
        budget: u64::MAX,
    };
    ctx.props().view.queries.send(search, move |progress| {
        if let Err(error) = progress {
            return on_row.emit(Err(error));
        }
        let on_row = on_row.clone();
        let first_row = query::MessageRows {
            filter: filter.clone(),
            from: 0,
            count: 1,
        };
        queries.send(first_row, move |rows| {
            on_row.emit(rows.map(|rows| rows.into_iter().next()))
        });
    });
}

fn select_range(view: &ViewProps, range: Option<(i64, i64)>) {
    view.on_navigate.emit(Navigation::To(Box::new(Route {
        range,
        ..view.route.clone()
    })));
}
