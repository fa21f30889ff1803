//! The crosshair and the selected range on the tracks.
//!
//! This component lies over the diagram and listens to the diagram's pointer events, so that moving
//! the pointer does not draw the diagram again.

use super::phase_strip::{NAME_COLUMN_WIDTH, closest_target_ancestor};
use super::range_bar::{RangeCounts, render_range_bar};
use crate::app::query;
use crate::app::views::ViewProps;
use gloo::events::EventListener;
use storescope::capsule::describe_read_error;
use storescope::contents::rows::MessageRow;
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

/// The crosshair with its readout, the selected range, and the bar with that range's counts.
#[derive(Default)]
pub struct Probe {
    /// The crosshair's distance in pixels from the left end of the tracks, and that of its readout
    /// from their top.
    at: Option<(f64, f64)>,
    /// The position at which a selection began, while the user is extending it.
    anchor: Option<f64>,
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
            Msg::Hide => (self.at, self.anchor) = (None, None),
            Msg::Row(offset, row) => (self.row, self.is_waiting) = (Some((offset, row)), false),
            Msg::Counted(range, progress) => {
                self.is_waiting = false;
                if let Some(counts) = self.counts.as_mut().filter(|counts| counts.range == range) {
                    counts.add(progress);
                }
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let ProbeProps { view, scale, .. } = ctx.props();
        let offset = self.at.map(|(x, _)| scale.offset(x));
        let lines = offset.map(|offset| self.readout_lines(view, offset));
        let range = self.dragged_range(scale).or(view.route.range);
        let shade = range.filter(|(from, to)| scale.overlaps(*from, *to));
        let shade = shade.map(|(from, to)| scale.pixel_extent(from, to, 2.0));
        let counts = (self.counts.as_ref()).filter(|counts| Some(counts.range) == view.route.range);
        html! {
            <>
            <div id="probe" class="probe" role="slider" tabindex="0" data-own-keys="true"
                aria-label={view.language.text("readout.label")} aria-valuemin={scale.from.to_string()} aria-valuemax={scale.to.to_string()}
                aria-valuenow={offset.unwrap_or(scale.from).to_string()} aria-valuetext={lines.as_ref().map(|lines| lines.join(". "))}
                onkeydown={ctx.link().callback(Msg::Key)} onblur={ctx.link().callback(|_| Msg::Hide)}>
                // The page's security policy forbids inline styles, so the parts are positioned by
                // SVG attributes.
                <svg aria-hidden="true">
                    if let Some((x, width)) = shade { <rect class="shade" x={pixels(x)} y={pixels(AXIS_HEIGHT)} width={pixels(width)} /> }
                    if let (Some((x, y)), Some(lines)) = (self.at, lines) {
                        <rect class="crosshair" x={pixels(x)} y={pixels(AXIS_HEIGHT)} width="1" />
                        <foreignObject x={pixels(readout_left(x, scale.width))} y={pixels(y + 14.0)} width={pixels(READOUT_WIDTH)} height="1">
                            <div xmlns="http://www.w3.org/1999/xhtml" id="readout" data-offset={offset.map(|offset| offset.to_string())}
                                data-known={offset.and_then(|offset| self.reply_for(offset)).is_some().to_string()}>
                                { for lines.into_iter().map(|line| html! { <p xmlns="http://www.w3.org/1999/xhtml">{ line }</p> }) }
                            </div>
                        </foreignObject>
                    }
                </svg>
            </div>
            if let Some(range) = view.route.range { { render_range_bar(view, range, counts) } }
            </>
        }
    }
}

fn pixels(length: f64) -> String {
    format!("{length:.1}")
}

/// Places the readout to the right of the crosshair if it fits there, and otherwise to its left.
fn readout_left(x: f64, width: f64) -> f64 {
    const GAP: f64 = 12.0;
    match x + GAP + READOUT_WIDTH <= width {
        true => x + GAP,
        false => (x - GAP - READOUT_WIDTH).max(-NAME_COLUMN_WIDTH),
    }
}

impl Probe {
    fn on_pointer(&mut self, ctx: &Context<Self>, event: &PointerEvent) {
        let ProbeProps { area, scale, .. } = ctx.props();
        let Some(area) = area.cast::<Element>() else {
            return;
        };
        let bounds = area.get_bounding_client_rect();
        let x = f64::from(event.client_x()) - bounds.left() - NAME_COLUMN_WIDTH;
        let y = f64::from(event.client_y()) - bounds.top();
        let is_on_tracks = x >= 0.0 || self.anchor.is_some();
        self.at = is_on_tracks.then(|| (x.clamp(0.0, scale.width), y.clamp(0.0, bounds.height())));
        match event.type_().as_str() {
            // With Shift, the timeline pans.
            "pointerdown" if x >= 0.0 && event.button() == 0 && !event.shift_key() => {
                let control = closest_target_ancestor(event, "[role=button], .record");
                self.anchor = control.is_none().then_some(x);
                if self.anchor.is_some() {
                    // If capturing fails, the drag merely ends when the pointer leaves the diagram.
                    let _ = area.set_pointer_capture(event.pointer_id());
                }
            }
            "pointerup" if self.anchor.is_some() => {
                select(&ctx.props().view, self.dragged_range(scale));
                self.anchor = None;
            }
            "pointerleave" | "pointercancel" => (self.at, self.anchor) = (None, None),
            _ => {}
        }
    }

    fn on_key(&mut self, ctx: &Context<Self>, event: &KeyboardEvent) {
        let ProbeProps { view, scale, .. } = ctx.props();
        let from = self.at.map_or(0.0, |(x, _)| x);
        let to = match event.key().as_str() {
            "ArrowRight" => from + scale.width / KEY_STEPS,
            "ArrowLeft" => from - scale.width / KEY_STEPS,
            "Home" => 0.0,
            "End" => scale.width,
            "Escape" => return select(view, None),
            _ => return,
        };
        event.prevent_default();
        self.at = Some((to.clamp(0.0, scale.width), KEYBOARD_Y));
        self.anchor = event.shift_key().then(|| self.anchor.unwrap_or(from));
        if self.anchor.is_some() {
            select(view, self.dragged_range(scale));
        }
    }

    fn dragged_range(&self, scale: &Scale) -> Option<(i64, i64)> {
        let (anchor, (x, _)) = self.anchor.zip(self.at)?;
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
        let (link, budget) = (ctx.link().clone(), SEARCH_BUDGET);
        let counting = self.counts.as_ref();
        let offset = self.at.map(|(x, _)| scale.offset(x));
        if let Some((range, only)) =
            counting.and_then(|counts| Some((counts.range, counts.next()?)))
        {
            let filter = Box::new(readout::filter_in(range, only));
            view.ask
                .send(query::SearchMessages { filter, budget }, move |progress| {
                    link.send_message(Msg::Counted(range, progress));
                });
        } else if let Some(offset) = offset.filter(|offset| self.reply_for(*offset).is_none()) {
            let (filter, ask) = (Box::new(readout::filter_at(offset)), view.ask.clone());
            let search = query::SearchMessages {
                filter: filter.clone(),
                budget: u64::MAX,
            };
            view.ask.send(search, move |found| {
                if let Err(error) = found {
                    return link.send_message(Msg::Row(offset, Err(error)));
                }
                let (link, filter) = (link.clone(), filter.clone());
                ask.send(
                    query::MessageRows {
                        filter,
                        from: 0,
                        count: 1,
                    },
                    move |rows| {
                        link.send_message(Msg::Row(
                            offset,
                            rows.map(|rows| rows.into_iter().next()),
                        ));
                    },
                );
            });
        } else {
            return;
        }
        self.is_waiting = true;
    }
}

fn select(view: &ViewProps, range: Option<(i64, i64)>) {
    view.go.emit(Navigation::To(Box::new(Route {
        range,
        ..view.route.clone()
    })));
}
