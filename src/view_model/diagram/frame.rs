//! Draws what surrounds the commit log in a diagram: the axes, the axis breaks, and the lines for
//! processOffset and the checkpoint.

use super::DiagramInput;
use super::log_row::RowGeometry;
use super::paint::Paint;
use super::svg::{Element, VerticalExtent, centred_text, group, path, rect, text, text_width};
use crate::facts;
use crate::language::{Language, keys, numbers};
use crate::view_model::Tone;
use crate::view_model::common::scale::ScaleSegment;
use crate::view_model::layout::timeline::{ClockTick, Timeline};

const OFFSETS_BASELINE: f64 = 11.0;
const CLOCK_BASELINE: f64 = 25.0;
/// The vertical position and height of the commit log's row. The label of processOffset is directly
/// above the row.
pub(super) const LOG_BAND: VerticalExtent = VerticalExtent {
    y: 50.0,
    height: 32.0,
};

/// Draws the offset axis. Ticks that are closer than `spacing` pixels to the previous one are left
/// out.
pub(super) fn offset_axis(timeline: &Timeline, track: &RowGeometry, spacing: f64) -> Element {
    let mut previous = f64::NEG_INFINITY;
    let ticks = timeline.ticks.iter().filter(|tick| {
        let is_free = tick.x - previous >= spacing;
        previous = if is_free { tick.x } else { previous };
        is_free
    });
    let limits = (track.left, track.right());
    let ticks = ticks.flat_map(|tick| {
        let x = track.left + tick.x;
        [
            centred_text("mono", x, OFFSETS_BASELINE, limits, tick.offset.to_string()),
            path("line", format_args!("M{x:.1} {}v-4", LOG_BAND.y)),
        ]
    });
    group(
        "axis",
        [text("count", 0.0, OFFSETS_BASELINE, timeline.words.axis)],
    )
    .with_children(ticks)
}

/// Draws the store times below the offsets.
pub(super) fn time_axis(
    timeline: &Timeline,
    ticks: &[ClockTick],
    track: &RowGeometry,
) -> Option<Element> {
    let name = timeline.words.clock.filter(|_| !ticks.is_empty())?;
    let ticks = ticks.iter().map(|tick| {
        let time = numbers::time_of_day(tick.time_ms);
        let time = time.strip_suffix(".000").unwrap_or(&time).to_owned();
        let limits = (track.left, track.right());
        centred_text("mono", track.left + tick.x, CLOCK_BASELINE, limits, time)
            .with_tooltip(numbers::time(tick.time_ms))
    });
    Some(group("axis clock", [text("count", 0.0, CLOCK_BASELINE, name)]).with_children(ticks))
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
        edges.push(slanted_edge(x + EDGE_INSET));
    }
    if to < track.scale.to {
        edges.push(slanted_edge(x + width - EDGE_INSET));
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

/// Draws a slanted stripe across the log at `x`, which extends a little above and below the log.
fn slanted_edge(x: f64) -> Element {
    const OVERHANG: f64 = 3.0;
    let left = x - 4.0;
    let bottom = LOG_BAND.bottom() + OVERHANG;
    let height = LOG_BAND.height + 2.0 * OVERHANG;
    path(
        "break-cut",
        format_args!("M{left:.1} {bottom}l4 -{height}h4l-4 {height}z"),
    )
}

/// Draws a vertical line at processOffset down to `bottom`, labelled with its value. If recovery
/// has not set processOffset yet, the line is dotted and its label names the step that will set the
/// offset. Returns `None` if the timeline has neither line.
pub(super) fn process_offset_line(
    input: &DiagramInput<'_>,
    timeline: &Timeline,
    track: &RowGeometry,
    bottom: f64,
) -> Option<Element> {
    const LINE_TOP: f64 = LOG_BAND.y - 6.0;
    const LABEL_BASELINE: f64 = LOG_BAND.y - 10.0;
    /// The label is bold, and so wider by this fraction than the estimate that centres it.
    const BOLD_MARGIN: f64 = 0.08;
    let (line, pending_step) = match (&timeline.process_offset, &timeline.coming) {
        (Some(line), _) => (line, None),
        (None, Some((line, step))) => (line, Some(*step)),
        (None, None) => return None,
    };
    let mut label = format!("{} {}", line.name, line.value);
    let mut class = String::from("process-offset");
    if let Some(step) = pending_step {
        let facts = facts! { name = label, step = step };
        label = input.language.plain(keys::MAP_COMING, &facts);
        class.push_str(" coming");
    }
    let truncates_data = !input.outcome.map.dirty.is_empty();
    if truncates_data {
        class.push_str(" truncates");
    }
    let x = track.left + line.x;
    let margin = text_width(&label) * BOLD_MARGIN;
    let limits = (margin, track.right() - margin);
    let parts = [
        path("", format_args!("M{x:.1} {LINE_TOP}V{bottom:.1}")),
        centred_text("", x, LABEL_BASELINE, limits, label),
    ];
    Some(group(&class, parts).with_attribute("data-value", line.value))
}

/// Draws the checkpoint's times as dashed lines down to `bottom`, with one label below them.
pub(super) fn checkpoint_lines(
    timeline: &Timeline,
    track: &RowGeometry,
    bottom: f64,
    language: Language,
) -> Option<Element> {
    const LABEL_OFFSET: f64 = 12.0;
    let label_x = track.left + timeline.times.last()?.x;
    let top = LOG_BAND.bottom();
    let lines = timeline.times.iter().map(|line| {
        let x = track.left + line.x;
        path("", format_args!("M{x:.1} {top}V{bottom:.1}")).with_tooltip(&line.title)
    });
    let caption = language.text(keys::DIAGRAM_CHECKPOINT).to_owned();
    let limits = (0.0, track.right());
    let label = centred_text("", label_x, bottom + LABEL_OFFSET, limits, caption);
    Some(group("times", lines).with_children([label]))
}
