//! Draws what surrounds the commit log in a diagram: the axes, the axis breaks, and the line for
//! processOffset.

use super::DiagramInput;
use super::log_row::RowGeometry;
use super::paint::Paint;
use super::svg::{Element, VerticalExtent, centred_text, group, path, rect, text, text_width};
use crate::facts;
use crate::language::{keys, numbers};
use crate::view_model::Tone;
use crate::view_model::common::scale::{self, ScaleSegment};
use crate::view_model::layout::log_bars::{PROCESS_OFFSET, process_offset};

const OFFSETS_BASELINE: f64 = 11.0;
const CLOCK_BASELINE: f64 = 25.0;
/// The vertical position and height of the commit log's row. The label of processOffset is directly
/// above the row.
pub(super) const LOG_BAND: VerticalExtent = VerticalExtent {
    y: 50.0,
    height: 32.0,
};

const TICK_SPACING: f64 = 190.0;

/// Draws the offset axis.
pub(super) fn offset_axis(input: &DiagramInput<'_>, track: &RowGeometry) -> Element {
    let mut ticks = scale::ticks(&track.scale, &[]);
    ticks.dedup_by(|next, last| next.x - last.x < TICK_SPACING);
    let limits = (track.left, track.right());
    let ticks = ticks.iter().flat_map(|tick| {
        let x = track.left + tick.x;
        [
            centred_text("mono", x, OFFSETS_BASELINE, limits, tick.offset.to_string()),
            path("line", format_args!("M{x:.1} {}v-4", LOG_BAND.y)),
        ]
    });
    group(
        "axis",
        [text(
            "count",
            0.0,
            OFFSETS_BASELINE,
            input.language.text(keys::MAP_AXIS),
        )],
    )
    .with_children(ticks)
}

/// Draws the store times of the first and the last known message below the offsets.
pub(super) fn time_axis(input: &DiagramInput<'_>, track: &RowGeometry) -> Option<Element> {
    let clock = &input.outcome.map.clock;
    let last = clock.last().max(input.data.losses.last_time.as_ref());
    let mut ends: Vec<_> = clock
        .first()
        .into_iter()
        .chain(last)
        .filter(|(_, time)| *time > 0)
        .collect();
    ends.dedup_by(|next, last| track.x(next.0) - track.x(last.0) < TICK_SPACING);
    let ticks = ends.iter().map(|(offset, time_ms)| {
        let day = input.language.day(*time_ms, false);
        let seconds = format!("{day} {}", numbers::time_of_day_in_seconds(*time_ms));
        centred_text(
            "mono",
            track.x(*offset),
            CLOCK_BASELINE,
            (track.left, track.right()),
            seconds,
        )
        .with_tooltip(input.language.time(*time_ms))
    });
    let name = text(
        "count",
        0.0,
        CLOCK_BASELINE,
        input.language.text(keys::MAP_CLOCK),
    );
    (!ends.is_empty()).then(|| group("axis clock", [name]).with_children(ticks))
}

/// Draws each axis break (a compressed range) as a labelled box on the log, with slanted edges
/// where it meets the rest of the axis.
pub(super) fn draw_breaks(input: &DiagramInput<'_>, track: &RowGeometry) -> Vec<Element> {
    let segments = track.scale.segments().filter(|segment| segment.is_break);
    segments
        .map(|segment| draw_break(input, track, &segment))
        .collect()
}

/// Draws one axis break as a box that is labelled with the size and the state of its range.
fn draw_break(input: &DiagramInput<'_>, track: &RowGeometry, segment: &ScaleSegment) -> Element {
    const SIZE_BASELINE: f64 = 14.0;
    const STATE_BASELINE: f64 = 27.0;
    const EDGE_INSET: f64 = 5.0;
    let ScaleSegment {
        from, to, width, ..
    } = *segment;
    let x = track.left + segment.x;
    let paint = break_paint(input, from.midpoint(to));
    // A range that no file covers has no paint, and is labelled as missing.
    let state_key = paint.map_or(keys::LOSS_GONE, Paint::legend_text_key);
    let label = |baseline: f64, content: String| {
        text("", x + width / 2.0, LOG_BAND.y + baseline, content)
            .with_attribute("text-anchor", "middle")
    };
    // A side has a slanted edge only if the axis continues there.
    let mut edges = Vec::new();
    if from > track.scale.from {
        edges.push(slanted_edge(x + EDGE_INSET, LOG_BAND));
    }
    if to < track.scale.to {
        edges.push(slanted_edge(x + width - EDGE_INSET, LOG_BAND));
    }
    let layout = input.ground;
    let file_count = layout.log.between(from, to).len();
    let facts = facts! { from = from, to = to, files = file_count };
    group("break", [rect("break-box", (x, width), LOG_BAND)])
        .with_attribute("data-names", paint.map_or("", Paint::id))
        .with_tooltip(input.language.plain(keys::DIAGRAM_BREAK, &facts))
        .with_children(edges)
        .with_children([
            label(SIZE_BASELINE, numbers::bytes(to.saturating_sub(from))),
            label(STATE_BASELINE, input.language.text(state_key).to_owned()),
        ])
}

/// Returns the fill of the break around `offset`, or `None` if no file covers that offset.
fn break_paint(input: &DiagramInput<'_>, offset: i64) -> Option<Paint> {
    let regions = input
        .ground
        .log
        .regions_between(input.last, offset, offset.saturating_add(1));
    let region = regions.iter().find(|region| region.to > offset)?;
    Some(match region.tone {
        Tone::Blank => Paint::Unused,
        _ => Paint::Skipped,
    })
}

/// Draws a slanted stripe across a row at `x`, which extends a little above and below the row.
pub(super) fn slanted_edge(x: f64, band: VerticalExtent) -> Element {
    const OVERHANG: f64 = 3.0;
    let left = x - 4.0;
    let bottom = band.bottom() + OVERHANG;
    let height = band.height + 2.0 * OVERHANG;
    path(
        "break-cut",
        format_args!("M{left:.1} {bottom}l4 -{height}h4l-4 {height}z"),
    )
}

/// Draws a vertical line at processOffset down to `bottom`, labelled with its value.
pub(super) fn process_offset_line(
    input: &DiagramInput<'_>,
    track: &RowGeometry,
    bottom: f64,
) -> Option<Element> {
    const LINE_TOP: f64 = LOG_BAND.y - 6.0;
    const LABEL_BASELINE: f64 = LOG_BAND.y - 10.0;
    /// The label is bold, and so wider by this fraction than the estimate that centres it.
    const BOLD_MARGIN: f64 = 0.08;
    let offset = process_offset(input.last).filter(|offset| track.scale.contains(*offset))?;
    let label = format!("{PROCESS_OFFSET} {offset}");
    let class = if input.outcome.map.dirty.is_empty() {
        "process-offset"
    } else {
        "process-offset truncates"
    };
    let x = track.x(offset);
    let margin = text_width(&label) * BOLD_MARGIN;
    let parts = [
        path("", format_args!("M{x:.1} {LINE_TOP}V{bottom:.1}")),
        centred_text(
            "",
            x,
            LABEL_BASELINE,
            (margin, track.right() - margin),
            label,
        ),
    ];
    Some(group(class, parts).with_attribute("data-value", offset))
}
