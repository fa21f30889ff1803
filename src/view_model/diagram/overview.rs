//! The overview strip: the entire log after recovery in one thin row, on which the page marks the
//! zoomed range.

use super::log_row::{PaintedRange, RowGeometry, painted_log_ranges};
use super::steps::{NAMES_WIDTH, step_diagram_scale};
use super::svg::{VerticalExtent, group, text};
use super::{Diagram, DiagramInput};
use crate::language::keys;
use crate::sort::StableSort;
use crate::view_model::common::broker_terms::broker_text;

/// The height of the strip in pixels.
pub const HEIGHT: f64 = 16.0;
const BAND: VerticalExtent = VerticalExtent {
    y: 3.0,
    height: 10.0,
};

/// Draws the strip on the scale that the step diagram has when it is not zoomed.
pub fn draw(input: &DiagramInput<'_>, width: f64) -> Diagram {
    let row = RowGeometry {
        left: NAMES_WIDTH,
        scale: step_diagram_scale(input, None, width),
        band: BAND,
    };
    let mut spans = merge_narrow_spans(painted_log_ranges(input, &row.scale), &row);
    // Losses are drawn last, so that they are on top.
    spans.stable_sort_by_key(|span| span.paint.is_loss());
    let label = broker_text(input.outcome, keys::OVERVIEW_NAME, input.language);
    Diagram {
        width,
        height: HEIGHT,
        label: label.to_owned(),
        elements: vec![
            text("count", 0.0, BAND.baseline(), label),
            group("", spans.iter().map(|span| row.draw_bar(span))),
        ],
    }
}

/// Merges each span into the previous one if it has the same fill or adds less than a pixel,
/// because a store can have thousands of files. Losses are never merged.
fn merge_narrow_spans(spans: Vec<PaintedRange>, row: &RowGeometry) -> Vec<PaintedRange> {
    let can_merge = |last: &PaintedRange, next: &PaintedRange| {
        let is_narrow = row.x(next.to) - row.x(last.to) < 1.0;
        !last.paint.is_loss() && !next.paint.is_loss() && (is_narrow || next.paint == last.paint)
    };
    let mut merged: Vec<PaintedRange> = Vec::new();
    for span in spans {
        match merged.last_mut() {
            Some(last) if can_merge(last, &span) => last.to = span.to,
            _ => merged.push(span),
        }
    }
    merged
}
