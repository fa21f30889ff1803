//! Shows the library's tracks, and fetches the messages that they need. The Recovery screen, the
//! lessons, the lab and the start page all use this component.

pub mod picture;
mod pointer;

use super::legend::render_diagram_legend;
use super::svg::{self, DiagramInteraction, pixels};
use super::width_observer::WidthObserver;
use crate::app::query;
use crate::app::query_sender::QuerySender;
use crate::app::state::{LoadedStore, PtrEqRc};
use gloo::events::{EventListener, EventListenerOptions};
use pointer::Drag;
use std::rc::Rc;
use storescope_bytes::store::ReadError;
use storescope_language::{Language, keys};
use storescope_model::Location;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::log_records::{LogWindow, WindowRequest};
use storescope_model::replay::map::StoreStateAtStep;
use storescope_view::capsule::describe_read_error;
use storescope_view::diagram::pin::{Pin, Pins};
use storescope_view::diagram::tracks::readout::Readout;
use storescope_view::diagram::tracks::{self, TrackOptions, Tracks, axis};
use storescope_view::diagram::{DiagramClickAction, DiagramInput, ExpandedRowGroups};
use storescope_view::layout::lane_filter::QueueRowFilter;
use storescope_view::layout::selection::log_offset_of;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct TracksProps {
    pub id: &'static str,
    pub loaded: PtrEqRc<LoadedStore>,
    pub language: Language,
    /// Without it, the tracks show no single messages.
    #[prop_or_default]
    pub queries: Option<QuerySender>,
    /// `None` is the final state.
    #[prop_or_default]
    pub state: Option<PtrEqRc<StoreStateAtStep>>,
    /// `None` is the log of `chosen`, or else the most affected one.
    #[prop_or_default]
    pub log: Option<String>,
    #[prop_or_default]
    pub window: Option<(i64, i64)>,
    #[prop_or_default]
    pub chosen: Option<Location>,
    #[prop_or_default]
    pub groups: Option<PtrEqRc<ConsumerOffsets>>,
    /// False for a compact picture, which is only as high as it needs to be.
    #[prop_or_default]
    pub fills_height: bool,
    #[prop_or_default]
    pub pins: Vec<Pin>,
    /// The number of the selected problem.
    #[prop_or_default]
    pub selected: Option<usize>,
    /// True to leave out the checkpoint and the index.
    #[prop_or_default]
    pub is_basic: bool,
    /// Without these, only messages can be chosen.
    #[prop_or_default]
    pub controls: Option<Controls>,
    #[prop_or_default]
    pub on_event: Callback<TrackEvent>,
}

/// The state of tracks that can be zoomed.
#[derive(PartialEq)]
pub struct Controls {
    /// The first and the last selected offset.
    pub range: Option<(i64, i64)>,
    pub filter: QueueRowFilter,
}

/// What the user does on the tracks.
pub enum TrackEvent {
    /// The crosshair has moved to an offset, or has left.
    Point(Option<i64>),
    Zoom(f64),
    /// Pans by a share of the visible range.
    Pan(f64),
    Show((i64, i64)),
    Select((i64, i64)),
    Choose(Option<Location>),
    Row(DiagramClickAction),
}

pub enum Msg {
    Resize,
    Row(DiagramClickAction),
    Pointer(PointerEvent),
    Wheel(WheelEvent),
    Key(KeyboardEvent),
    Blur,
    Read(Purpose, Result<Box<LogWindow>, ReadError>),
    Times(Result<Box<LogWindow>, ReadError>),
}

/// What some records are read for.
#[derive(Clone, Copy)]
pub enum Purpose {
    Picture,
    Crosshair,
}

#[derive(Default)]
pub struct TracksView {
    area: NodeRef,
    size: (f64, f64),
    expanded: ExpandedRowGroups,
    tracks: Option<Tracks>,
    picture_records: Option<Box<LogWindow>>,
    crosshair_records: Option<Box<LogWindow>>,
    /// The latest request for the picture, and for the crosshair.
    requested: [Option<WindowRequest>; 2],
    /// One query is sent at a time, so that a moving pointer builds up no backlog.
    is_waiting: bool,
    /// True while another worker reads the times of the axis.
    awaits_times: bool,
    error: Option<ReadError>,
    crosshair: Option<(f64, f64)>,
    drag: Option<Drag>,
    /// True after a click, until the message under the crosshair is known.
    is_choosing: bool,
    _listeners: Option<(Option<WidthObserver>, EventListener)>,
}

const READOUT_WIDTH: f64 = 330.0;
const READOUT_HEIGHT: f64 = 90.0;

impl Component for TracksView {
    type Message = Msg;
    type Properties = TracksProps;

    fn create(_: &Context<Self>) -> Self {
        Self::default()
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &TracksProps) -> bool {
        // The losses and a corrected result arrive after the first picture.
        if old.loaded != ctx.props().loaded {
            self.requested = Default::default();
        }
        if !Rc::ptr_eq(&old.loaded.replay, &ctx.props().loaded.replay) {
            (self.picture_records, self.crosshair_records) = (None, None);
        }
        self.draw(ctx.props());
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if first && let Some(area) = self.area.cast::<Element>() {
            // Yew's listeners are passive, and so cannot prevent scrolling.
            let (link, options) = (
                ctx.link().clone(),
                EventListenerOptions::enable_prevent_default(),
            );
            let wheel = EventListener::new_with_options(&area, "wheel", options, move |event| {
                link.send_message(Msg::Wheel(event.clone().unchecked_into()));
            });
            self._listeners = Some((
                WidthObserver::observe(area, ctx.link().callback(|_| Msg::Resize)),
                wheel,
            ));
        }
        self.send_next_query(ctx);
        self.request_times(ctx);
        if self.is_choosing && !self.is_waiting {
            self.is_choosing = false;
            let place = self.readout(ctx.props()).and_then(|readout| readout.place);
            ctx.props().on_event.emit(TrackEvent::Choose(place));
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let props = ctx.props();
        match msg {
            Msg::Resize => {
                if let Some(area) = self.area.cast::<Element>() {
                    self.size = (area.client_width().into(), area.client_height().into());
                }
                self.draw(props);
            }
            Msg::Row(DiagramClickAction::Toggle(group)) => {
                self.expanded = self.expanded.toggled(group);
                self.draw(props);
            }
            Msg::Row(action) => props.on_event.emit(TrackEvent::Row(action)),
            Msg::Pointer(event) => self.on_pointer(props, &event),
            Msg::Wheel(event) => self.on_wheel(props, &event),
            Msg::Key(event) => self.on_key(props, &event),
            Msg::Blur => self.leave(props),
            Msg::Times(reply) => {
                self.awaits_times = false;
                match reply {
                    Err(error) => self.error = Some(error),
                    Ok(times) if self.unanswered_request().is_some() => {
                        // The close-up stays while the user zooms or pans.
                        let shown = self.picture_records.take().filter(|shown| {
                            shown.request.focus == times.request.focus
                                && shown.request.slice.log == times.request.slice.log
                        });
                        let neighbours = shown.map(|shown| shown.neighbours).unwrap_or_default();
                        self.picture_records = Some(Box::new(LogWindow {
                            neighbours,
                            ..*times
                        }));
                        self.draw(props);
                    }
                    Ok(_) => {}
                }
            }
            Msg::Read(purpose, reply) => {
                self.is_waiting = false;
                self.error = None;
                match (purpose, reply) {
                    (_, Err(error)) => self.error = Some(error),
                    (Purpose::Crosshair, Ok(window)) => self.crosshair_records = Some(window),
                    (Purpose::Picture, Ok(window)) => {
                        self.picture_records = Some(window);
                        self.draw(props);
                    }
                }
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let on_pointer = ctx.link().callback(Msg::Pointer);
        let diagram = self.tracks.as_ref().map(|tracks| &tracks.diagram);
        html! {
            <div class="tracks">
                <div class="map-area" ref={self.area.clone()} onpointerdown={on_pointer.clone()}
                    onpointermove={on_pointer.clone()} onpointerup={on_pointer.clone()}
                    onpointerleave={on_pointer.clone()} onpointercancel={on_pointer}>
                    { self.tracks.as_ref().map(|tracks| self.render_tracks(ctx, tracks)) }
                </div>
                { render_diagram_legend(diagram, props.language) }
                if let Some(error) = &self.error {
                    <p class="problem-inline" role="status">
                        { describe_read_error(error, props.language) }
                    </p>
                }
            </div>
        }
    }
}

impl TracksProps {
    fn shown_state(&self) -> &StoreStateAtStep {
        self.state.as_deref().unwrap_or(&self.loaded.replay.last)
    }
}

impl TracksView {
    fn draw(&mut self, props: &TracksProps) {
        let input = props.loaded.diagram_input(props.language);
        let options = self.options(props, &input);
        let pins = Pins {
            all: &props.pins,
            selected: props.selected,
        };
        let draw = if props.is_basic {
            tracks::draw_log_and_queues
        } else {
            tracks::draw_with_pins
        };
        self.tracks = (options.width > 0.0).then(|| draw(&input, &options, pins));
    }

    fn options<'o>(&'o self, props: &'o TracksProps, input: &DiagramInput<'o>) -> TrackOptions<'o> {
        /// The room for the outline of the last column.
        const MARGIN: f64 = 6.0;
        let (width, height) = self.size;
        let controls = props.controls.as_ref();
        let chosen = props.chosen.as_ref();
        let log = props
            .log
            .as_deref()
            .unwrap_or_else(|| axis::log_of(input, chosen));
        let is_in_log = log_offset_of(&props.loaded.replay, chosen).is_some()
            && axis::log_of(input, chosen) == log;
        TrackOptions {
            state: props.shown_state(),
            is_final: props.state.is_none(),
            log,
            window: props.window,
            records: self.picture_records.as_deref(),
            lacks_files: !props.loaded.has_file_contents(),
            chosen: chosen.filter(|_| is_in_log),
            filter: controls.map(|controls| &controls.filter),
            expanded: self.expanded,
            groups: props.groups.as_deref(),
            width: width - MARGIN,
            height: props.fills_height.then_some(height),
        }
    }

    /// Returns the records under the crosshair, if they have been read.
    fn records_at_crosshair(&self) -> Option<&LogWindow> {
        let (tracks, (x, _)) = self.tracks.as_ref().zip(self.crosshair)?;
        let all = self.picture_records.as_deref();
        all.filter(|window| window.is_complete && window.request.slice == tracks.request.slice)
            .or((self.crosshair_records.as_deref())
                .filter(|window| window.request.slice == tracks.slice_at(x)))
    }

    fn readout(&self, props: &TracksProps) -> Option<Readout> {
        let input = props.loaded.diagram_input(props.language);
        Some(self.tracks.as_ref()?.describe(
            &input,
            props.shown_state(),
            self.records_at_crosshair(),
            self.crosshair?,
        ))
    }

    /// Returns the picture's request while it waits for the worker, unless its times are known or
    /// it still shows the single messages of an earlier answer.
    fn unanswered_request(&self) -> Option<&WindowRequest> {
        let request = &self.tracks.as_ref()?.request;
        let shown = self.picture_records.as_deref();
        let is_answered = shown.is_some_and(|shown| shown.request == *request || shown.is_complete);
        (self.is_waiting && !is_answered && self.error.is_none()).then_some(request)
    }

    /// On a long log, the worker that reads the records is busy with the losses and the plans
    /// for a while. Another worker reads the times meanwhile.
    fn request_times(&mut self, ctx: &Context<Self>) {
        const LONG_LOG_BYTES: u64 = 64 << 20;
        let props = ctx.props();
        let ledger = &props.loaded.outcome.ledger;
        if ledger.total.bytes.saturating_sub(ledger.unwritten.bytes) >= LONG_LOG_BYTES
            && !self.awaits_times
            && let (Some(queries), Some(request)) = (&props.queries, self.unanswered_request())
        {
            let (link, request) = (ctx.link().clone(), request.clone());
            self.awaits_times = true;
            queries.send(query::ReadTimes { request }, move |reply| {
                link.send_message(Msg::Times(reply))
            });
        }
    }

    /// Asks for the records of the picture, or else for those under the crosshair.
    fn send_next_query(&mut self, ctx: &Context<Self>) {
        let props = ctx.props();
        let queries = props
            .queries
            .as_ref()
            .filter(|_| props.loaded.has_file_contents());
        let (Some(queries), Some(tracks), false) = (queries, &self.tracks, self.is_waiting) else {
            return;
        };
        let unread = self
            .crosshair
            .filter(|_| self.records_at_crosshair().is_none());
        let at_crosshair = unread.map(|(x, _)| WindowRequest {
            slice: tracks.slice_at(x),
            ..WindowRequest::default()
        });
        for (purpose, wanted) in [
            (Purpose::Picture, Some(tracks.request.clone())),
            (Purpose::Crosshair, at_crosshair),
        ] {
            let requested = &mut self.requested[purpose as usize];
            if let Some(request) = wanted.filter(|wanted| Some(wanted) != requested.as_ref()) {
                *requested = Some(request.clone());
                self.is_waiting = true;
                let link = ctx.link().clone();
                return queries.send(query::ReadWindow { request }, move |reply| {
                    link.send_message(Msg::Read(purpose, reply))
                });
            }
        }
    }

    /// Renders the diagram, with the selection and the crosshair on top of it.
    fn render_tracks(&self, ctx: &Context<Self>, tracks: &Tracks) -> Html {
        let props = ctx.props();
        let scale = &tracks.scale;
        let band = |class: &'static str, (x, width): (f64, f64)| {
            html! {
                <rect {class} x={pixels(tracks.left + x)} y={pixels(tracks.top)} width={pixels(width)}
                    height={pixels(tracks.bottom - tracks.top)} />
            }
        };
        let selected = props
            .controls
            .as_ref()
            .and_then(|controls| self.dragged_range().or(controls.range));
        let shade = selected
            .filter(|(from, to)| scale.overlaps(*from, *to))
            .map(|(from, to)| band("shade", scale.pixel_extent(from, to.saturating_add(1), 2.0)));
        let lines = self.readout(props).map(|readout| readout.lines);
        let offset = self
            .crosshair
            .map_or(scale.from, |(x, _)| tracks.offset_at(x));
        let overlay = html! {
            <>
                <g class="probe" role="slider" tabindex="0" data-own-keys="true"
                    aria-label={props.language.text(keys::READOUT_LABEL)}
                    aria-valuemin={scale.from.to_string()} aria-valuemax={scale.to.to_string()}
                    aria-valuenow={offset.to_string()}
                    aria-valuetext={lines.as_ref().map(|lines| lines.join(". "))}
                    onkeydown={ctx.link().callback(Msg::Key)}
                    onblur={ctx.link().callback(|_| Msg::Blur)}>
                    { band("", (0.0, scale.width)) }
                </g>
                // Without this group, Yew would replace the focused probe when these appear.
                <g>
                    { shade }
                    { self.crosshair.map(|(x, _)| band("crosshair", (x - tracks.left, 1.0))) }
                    { self.crosshair.zip(lines).map(|(at, lines)| self.render_readout(tracks, at, lines)) }
                </g>
            </>
        };
        let interaction = DiagramInteraction {
            on_command: Some(&ctx.link().callback(Msg::Row)),
            terms: Some(&props.loaded.broker_glossary(props.language)),
        };
        svg::render_diagram(props.id, &tracks.diagram, interaction, overlay)
    }

    /// Renders the tooltip next to the crosshair. The page's security policy forbids inline styles,
    /// so SVG attributes position it.
    fn render_readout(&self, tracks: &Tracks, (x, y): (f64, f64), lines: Vec<String>) -> Html {
        const GAP: f64 = 12.0;
        let fits_right = x + GAP + READOUT_WIDTH <= tracks.diagram.width;
        let left = if fits_right {
            x + GAP
        } else {
            (x - GAP - READOUT_WIDTH).max(0.0)
        };
        let top = (y + GAP)
            .min(tracks.diagram.height - READOUT_HEIGHT)
            .max(0.0);
        html! {
            <foreignObject x={pixels(left)} y={pixels(top)} width={pixels(READOUT_WIDTH)} height="1">
                <div xmlns="http://www.w3.org/1999/xhtml" id="readout" aria-hidden="true"
                    data-offset={tracks.offset_at(x).to_string()}
                    data-known={self.records_at_crosshair().is_some().to_string()}>
                    { lines.join("\n") }
                </div>
            </foreignObject>
        }
    }
}
