//! The overview strip above the tracks. It shows the entire log and the zoomed range, which a click
//! or a drag moves.

use super::phase_strip::{
    NAME_COLUMN_WIDTH, capture_pointer, closest_target_ancestor, is_primary_button_held,
};
use crate::app::state::{LoadedStore, PtrEqRc};
use crate::app::views::widgets::svg;
use storescope::language::{Language, keys};
use storescope::view_model::common::scale::{self, Scale};
use storescope::view_model::diagram::{overview, steps};
use storescope::view_model::navigation::route::Navigation;
use yew::prelude::*;

/// The properties of the overview strip.
#[derive(PartialEq, Properties)]
pub struct OverviewProps {
    pub loaded: PtrEqRc<LoadedStore>,
    /// The range of log offsets that the tracks show, or `None` for the entire log.
    pub window: Option<(i64, i64)>,
    pub width: f64,
    pub language: Language,
    pub on_navigate: Callback<Navigation>,
}

/// The share of the strip that a click zooms to if the tracks show the entire log.
const FIRST_ZOOM_SHARE: f64 = 0.2;
/// The minimum width of the zoomed range in pixels, so that it stays visible.
const MIN_WINDOW_WIDTH: f64 = 4.0;
/// The space in pixels above and below the frame of the zoomed range.
const FRAME_MARGIN: f64 = 1.0;

/// Draws the entire log with a frame around the zoomed range. A click or a drag moves that range.
#[component]
pub fn Overview(props: &OverviewProps) -> Html {
    let loaded = &props.loaded;
    let window = props.window;
    let language = props.language;
    let bars = use_memo(
        (loaded.clone(), props.width, language),
        |(loaded, width, language)| {
            let drawing = overview::draw(&loaded.diagram_input(*language), *width);
            let elements = drawing.elements.iter();
            elements.map(svg::render_static_element).collect::<Html>()
        },
    );
    let scale = steps::step_diagram_scale(&loaded.diagram_input(language), None, props.width);
    let move_window = move_window_on_drag(window, scale, props.on_navigate.clone());
    let frame = window.map(|(from, to)| scale.pixel_extent(from, to, MIN_WINDOW_WIDTH));
    html! {
        <div id="overview" class="map overview" title={language.text(keys::OVERVIEW_TITLE)}
             onpointerdown={move_window.clone()} onpointermove={move_window}>
            <svg width={props.width.to_string()} height={overview::HEIGHT.to_string()}
                 aria-hidden="true">
                { (*bars).clone() }
                if let Some((x, width)) = frame {
                    <rect id="overview-window" x={svg::pixels(NAME_COLUMN_WIDTH + x)}
                          y={FRAME_MARGIN.to_string()} width={svg::pixels(width)}
                          height={(overview::HEIGHT - 2.0 * FRAME_MARGIN).to_string()} rx="2" />
                }
            </svg>
        </div>
    }
}

/// Returns a handler that centres the zoomed range on the pointer while its button is held.
fn move_window_on_drag(
    window: Option<(i64, i64)>,
    scale: Scale,
    on_navigate: Callback<Navigation>,
) -> Callback<PointerEvent> {
    Callback::from(move |event: PointerEvent| {
        if !is_primary_button_held(&event) {
            return;
        }
        let Some(strip) = closest_target_ancestor(&event, "#overview") else {
            return;
        };
        capture_pointer(&strip, &event);
        let left = strip.get_bounding_client_rect().left() + NAME_COLUMN_WIDTH;
        let x = f64::from(event.client_x()) - left;
        let (from, to) = window_centred_at(x, window, &scale);
        if from < to {
            on_navigate.emit(Navigation::Zoom(Some((from, to))));
        }
    })
}

/// Moves the zoomed range so that it is centred on the pixel `x`, or creates one there.
fn window_centred_at(x: f64, window: Option<(i64, i64)>, scale: &Scale) -> (i64, i64) {
    let Some((from, to)) = window else {
        let half_width = scale.width * FIRST_ZOOM_SHARE / 2.0;
        return (scale.offset(x - half_width), scale.offset(x + half_width));
    };
    let distance = scale.offset(x) - from.midpoint(to);
    scale::pan_window((scale.from, scale.to), (from, to), distance)
}
