//! The released interface to the diagram of one step. It draws the tracks.

use crate::model::replay::map::StoreStateAtStep;
use crate::view_model::common::scale::Scale;
use crate::view_model::diagram::pin::Pins;
use crate::view_model::diagram::tracks::{self, TrackOptions};
use crate::view_model::diagram::{Diagram, DiagramInput, ExpandedRowGroups};
use crate::view_model::layout::lane_filter::QueueRowFilter;
use crate::view_model::layout::timeline::MapSelection;
use crate::view_model::results::consumer_offsets::ResumePoints;

/// The width of the column of names.
pub const NAMES_WIDTH: f64 = tracks::NAMES_WIDTH;
/// The y coordinate and the height of the commit log's row.
pub const LOG_ROW: (f64, f64) = (36.0, 24.0);

/// The step to draw, and what the user has chosen to see.
pub struct StepDiagramOptions<'v> {
    pub before: &'v StoreStateAtStep,
    pub now: &'v StoreStateAtStep,
    pub step: u32,
    pub chosen: MapSelection,
    pub window: Option<(i64, i64)>,
    pub queues: &'v [(usize, String)],
    pub choice: Option<&'v QueueRowFilter>,
    pub folds: ExpandedRowGroups,
    pub readers: Option<&'v ResumePoints>,
    pub previews_process_offset: bool,
}

/// Returns the scale that [`draw`] uses.
pub fn step_diagram_scale(
    input: &DiagramInput<'_>,
    window: Option<(i64, i64)>,
    width: f64,
) -> Scale {
    tracks::draw(input, &options(input, input.last, window, width)).scale
}

/// Draws the log, the queues and the index at one step.
pub fn draw(input: &DiagramInput<'_>, view: &StepDiagramOptions<'_>, width: f64) -> Diagram {
    let options = TrackOptions {
        filter: view.choice,
        expanded: view.folds,
        ..options(input, view.now, view.window, width)
    };
    tracks::draw(input, &options).diagram
}

/// Draws the store after recovery.
pub fn draw_result(input: &DiagramInput<'_>, expanded: ExpandedRowGroups, width: f64) -> Diagram {
    let options = TrackOptions {
        expanded,
        is_final: true,
        ..TrackOptions::compact(input, input.last, width)
    };
    tracks::draw_summary(input, &options, Pins::default()).diagram
}

/// Draws the partitions after recovery, or after `step`.
pub fn draw_partitions(
    input: &DiagramInput<'_>,
    expanded: ExpandedRowGroups,
    step: Option<u32>,
    width: f64,
) -> Diagram {
    let Some(step) = step else {
        return draw_result(input, expanded, width);
    };
    let state = input.outcome.map.at(&input.outcome.trace, step);
    let options = TrackOptions {
        expanded,
        height: Some(0.0),
        ..options(input, &state, None, width)
    };
    tracks::draw(input, &options).diagram
}

/// `window` counts the bytes of all log files.
fn options<'o>(
    input: &DiagramInput<'o>,
    state: &'o StoreStateAtStep,
    window: Option<(i64, i64)>,
    width: f64,
) -> TrackOptions<'o> {
    let log = tracks::axis::log_of_bytes(input, window);
    TrackOptions {
        log,
        window: window.and_then(|bytes| tracks::axis::offsets_of_bytes(input, log, bytes)),
        ..TrackOptions::compact(input, state, width)
    }
}
