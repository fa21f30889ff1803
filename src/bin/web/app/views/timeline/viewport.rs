//! The log and the offsets that the tracks show, as the route gives them and the user changes them.

use super::{TimelineView, row_filter};
use crate::app::views::ViewProps;
use crate::app::views::recovery::verdict::summary_with_recommendation;
use crate::app::views::widgets::tracks::TrackEvent;
use storescope_view::common::scale::{pan_window, window_around, zoom_window};
use storescope_view::diagram::pin::Pin;
use storescope_view::diagram::tracks::axis;
use storescope_view::diagram::{DiagramClickAction, DiagramInput};
use storescope_view::layout::selection::{log_offset_of, step_location};
use storescope_view::navigation::route::{Navigation, Route, StoreState, View};
use storescope_view::report::Figure;

/// A log is named by its partition's folder, and a commit log by the empty string.
#[derive(Default)]
pub struct Viewport {
    /// The log that is shown while the route names none.
    first_log: String,
    /// The log that the story tells in detail.
    pub story_log: String,
    /// The log on the tracks. It is another one while the selected step loads another partition.
    pub log: String,
    pub window: Option<(i64, i64)>,
    /// The first and the last selected offset.
    pub range: Option<(i64, i64)>,
}

/// Returns the recovery that decides which offsets of which log are shown. It is the same in every
/// state, so that the reader sees only what the repair changes.
fn axis_input(props: &ViewProps) -> DiagramInput<'_> {
    let unrepaired = props.unrepaired.as_ref().unwrap_or(&props.loaded);
    unrepaired.diagram_input(props.language)
}

impl Viewport {
    pub fn of(props: &ViewProps, pins: &[Pin]) -> Self {
        Self::with_first_log(props, axis::first_log(&axis_input(props), pins))
    }

    fn with_first_log(props: &ViewProps, first_log: &str) -> Self {
        let (route, input) = (&props.route, axis_input(props));
        let named = route
            .partition
            .as_deref()
            .filter(|name| axis::has_partition(&input, name));
        let story_log = named.unwrap_or_else(|| match route.zoom.or(route.range) {
            None if route.place.is_none() => first_log,
            None => axis::log_of(&input, route.place.as_ref()),
            bytes => axis::log_of_bytes(&input, bytes),
        });
        let loading = props
            .requested_step()
            .filter(|step| *step < props.loaded.step_count())
            .and_then(|step| {
                (props.loaded.outcome.partitions.iter()).find(|fate| {
                    fate.steps
                        .is_some_and(|(first, last)| (first..=last).contains(&step))
                })
            });
        let log = loading.map_or(story_log, |fate| &fate.name);
        let offsets = |range: Option<(i64, i64)>| match &route.partition {
            Some(name) => range.filter(|_| name == log),
            None => axis::offsets_of_bytes(&input, log, range?),
        };
        Self {
            first_log: first_log.to_owned(),
            story_log: story_log.to_owned(),
            log: log.to_owned(),
            window: offsets(route.zoom),
            range: offsets(route.range),
        }
    }

    /// Returns the window for the tracks. Without one, they choose that of their own recovery.
    pub fn drawn_window(&self, props: &ViewProps) -> Option<(i64, i64)> {
        let own = props.loaded.diagram_input(props.language);
        let shared = axis::default_window(&axis_input(props), &self.log);
        let differs = shared != axis::default_window(&own, &self.log);
        self.window.or(differs.then_some(shared))
    }

    /// Returns the current route with the shown partition and its offsets spelled out.
    pub fn route(&self, props: &ViewProps) -> Route {
        Route {
            partition: Some(self.log.clone()).filter(|log| !log.is_empty()),
            zoom: self.window,
            range: self.range,
            ..props.route.clone()
        }
    }

    /// Changes the visible range. That adds no entry to the history, once the route has the log.
    pub fn show(&self, props: &ViewProps, zoom: Option<(i64, i64)>) {
        let (route, zoom) = (self.route(props), zoom.filter(|(from, to)| from < to));
        if route.partition == props.route.partition {
            props.on_navigate.emit(Navigation::Zoom(zoom));
        } else {
            props.navigate_to(Route { zoom, ..route });
        }
    }

    /// Returns the offsets of the entire log, and the visible ones.
    fn extents(&self, props: &ViewProps) -> [(i64, i64); 2] {
        let input = axis_input(props);
        [
            axis::extent(&input, &self.log),
            self.window
                .unwrap_or_else(|| axis::default_window(&input, &self.log)),
        ]
    }

    /// Returns the offsets at which damage begins, or else the end of the log.
    fn landmarks(&self, props: &ViewProps) -> Vec<i64> {
        let input = axis_input(props);
        let mut offsets = axis::damage_offsets(&input, &self.log);
        if offsets.is_empty() {
            offsets.extend(axis::log_end(&input, &self.log));
        }
        offsets
    }

    /// Shows the final state at the first damage, or at the next one if it already shows one.
    pub fn go_to_damage(&self, props: &ViewProps) {
        let route = Route {
            step: None,
            inside: None,
            place: None,
            ..props.route.clone()
        };
        let props = &ViewProps {
            route,
            ..props.clone()
        };
        let (target, input) = (
            Self::with_first_log(props, &self.first_log),
            axis_input(props),
        );
        let around = |offset| axis::window_of_messages(&input, &target.log, offset);
        let windows: Vec<_> = target.landmarks(props).into_iter().map(around).collect();
        let current = windows
            .iter()
            .rposition(|window| Some(*window) == self.window);
        let next = current.and_then(|index| windows.get(index + 1));
        props.navigate_to(Route {
            zoom: next.or(windows.first()).copied(),
            ..target.route(props)
        });
    }

    /// Zooms to the selected range, or else to the chosen message or the bytes of `step`.
    pub fn zoom_to_selection(&self, props: &ViewProps, step: u32) {
        let (loaded, input) = (&props.loaded, props.loaded.diagram_input(props.language));
        let place = props
            .route
            .place
            .as_ref()
            .or(step_location(&loaded.outcome, step));
        if let Some(range) = self.range {
            let all = axis::extent(&input, &self.log);
            self.show(props, window_around(all, range).or(Some(all)));
        } else if let Some(byte) = log_offset_of(&loaded.replay, place) {
            let offset = axis::offset_of_byte(&input, &self.log, byte);
            self.show(
                props,
                Some(axis::window_of_messages(&input, &self.log, offset)),
            );
        }
    }
}

/// Returns what the tracks show for the current route, for a report.
pub fn shown_figure(props: &ViewProps) -> Figure {
    let pins = summary_with_recommendation(props).map_or_else(Vec::new, |summary| summary.pins);
    Viewport::of(props, &pins).figure(props)
}

impl Viewport {
    /// Returns this view for a report, which draws only the end of the repaired startup.
    pub fn figure(&self, props: &ViewProps) -> Figure {
        let store = props.unrepaired.as_ref().unwrap_or(&props.loaded);
        let mut partitions = store.outcome.partitions.iter();
        let is_repaired = props.state() == StoreState::Repaired;
        let is_own = |step: &u32| !is_repaired && *step < store.step_count();
        Figure {
            partition: partitions.position(|fate| fate.name == self.log),
            window: self.window,
            step: props.requested_step().filter(is_own),
            is_repaired,
            caption: String::new(),
        }
    }
}

/// Returns the route that selects a problem and shows it from close up, or that deselects any.
pub fn route_to_problem(props: &ViewProps, pin: Option<&Pin>) -> Route {
    let input = props.loaded.diagram_input(props.language);
    let number = pin.map(|pin| pin.number.to_string());
    // A link to a finding selects its problem too.
    let route = (props.route)
        .navigate(Navigation::Filter(View::Check, String::new()))
        .navigate(Navigation::Filter(View::Result, number.unwrap_or_default()));
    let log = pin.and_then(|pin| pin.log(&input));
    Route {
        partition: log.filter(|log| !log.is_empty()).map(str::to_owned),
        zoom: pin.and_then(|pin| pin.window(&input)),
        step: None,
        inside: None,
        place: None,
        range: None,
        ..route
    }
}

impl TimelineView {
    pub(super) fn on_track_event(&mut self, props: &ViewProps, event: TrackEvent) {
        let viewport = &self.viewport;
        let filter_rows = |text| {
            props
                .on_navigate
                .emit(Navigation::Filter(View::Recovery, text))
        };
        match event {
            TrackEvent::Point(offset) => self.pointed = offset,
            TrackEvent::Zoom(factor) => {
                let [all, (from, to)] = viewport.extents(props);
                let mut anchors = self.pointed.into_iter().chain(viewport.landmarks(props));
                let anchor = anchors.find(|offset| (from..=to).contains(offset));
                let zoomed =
                    zoom_window(all, (from, to), factor, anchor.unwrap_or(from.midpoint(to)));
                viewport.show(props, zoomed.or(Some(all)));
            }
            TrackEvent::Pan(share) => {
                let [all, (from, to)] = viewport.extents(props);
                let distance = (to.saturating_sub(from) as f64 * share).round() as i64;
                let panned = pan_window(all, (from, to), distance);
                self.pointed = self
                    .pointed
                    .map(|offset| offset.saturating_add(panned.0.saturating_sub(from)));
                viewport.show(props, Some(panned));
            }
            TrackEvent::Show(window) => viewport.show(props, Some(window)),
            TrackEvent::Select(range) => props.navigate_to(Route {
                range: Some(range),
                place: None,
                ..viewport.route(props)
            }),
            TrackEvent::Choose(None) if props.route.place.is_none() && viewport.range.is_none() => {
            }
            TrackEvent::Choose(place) => props.navigate_to(Route {
                range: None,
                place,
                ..viewport.route(props)
            }),
            TrackEvent::Row(DiagramClickAction::Open(name)) if !viewport.log.is_empty() => props
                .navigate_to(Route {
                    view: props.route.view,
                    ..props.route.at_partition(name)
                }),
            TrackEvent::Row(DiagramClickAction::Open(topic)) => filter_rows(format!("{topic}/")),
            TrackEvent::Row(DiagramClickAction::Pin(queue)) => {
                let mut filter = row_filter(props);
                filter.toggle_pin(&queue);
                filter_rows(filter.to_string());
            }
            // The tracks fold their own rows.
            TrackEvent::Row(DiagramClickAction::Toggle(_)) => {}
        }
    }
}
