//! Draws what surrounds the commit log in a diagram: the axes, the axis breaks, and the lines for
//! processOffset and the checkpoint.

use super::DiagramInput;
use super::log_row::RowGeometry;
use super::paint::Paint;
use super::svg::{Element, VerticalExtent, centred_text, group, path, rect, text, text_width};
use crate::facts;
use crate::language::{Language, numbers};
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

fn draw_break(input: &DiagramInput<'_>, track: &RowGeometry, segment: &ScaleSegment) -> Element {
    let ScaleSegment { from, to, .. } = *segment;
    let language = input.language;
    let middle = from.midpoint(to);
    let pieces = input
        .ground
        .log
        .regions_between(input.last, middle, middle.saturating_add(1));
    let piece = pieces.iter().find(|piece| piece.to > middle);
    let paint = piece.map(|piece| match piece.tone {
        Tone::Blank => Paint::Unused,
        _ => Paint::Skipped,
    });
    let state = paint.map_or("loss.gone", Paint::legend_text_key);
    let x = track.left + segment.x;
    let width = segment.width;
    let label = |line: f64, content: String| {
        text("", x + width / 2.0, LOG_BAND.y + line, content)
            .with_attribute("text-anchor", "middle")
    };
    let inner_edges = [
        (from > track.scale.from).then_some(x + 5.0),
        (to < track.scale.to).then_some(x + width - 5.0),
    ];
    let cuts = inner_edges.into_iter().flatten().map(|x| {
        path(
            "break-cut",
            format_args!(
                "M{:.1} {}l4 -{h}h4l-4 {h}z",
                x - 4.0,
                LOG_BAND.bottom() + 3.0,
                h = LOG_BAND.height + 6.0
            ),
        )
    });
    let files = input.ground.log.between(from, to).len();
    group("break", [rect("break-box", (x, width), LOG_BAND)])
        .with_attribute("data-names", paint.map_or("", Paint::id))
        .with_tooltip(language.plain(
            "diagram.break",
            &facts! { from = from, to = to, files = files },
        ))
        .with_children(cuts)
        .with_children([
            label(14.0, numbers::bytes(to.saturating_sub(from))),
            label(27.0, language.text(state).to_owned()),
        ])
}

/// Draws a vertical line at processOffset down to `bottom`, labelled with its value. If recovery
/// has not set processOffset yet, the line is dotted and its label names the step that will set the
/// offset.
pub(super) fn process_offset_line(
    input: &DiagramInput<'_>,
    timeline: &Timeline,
    track: &RowGeometry,
    bottom: f64,
) -> Option<Element> {
    let (line, step) = match (&timeline.process_offset, &timeline.coming) {
        (Some(line), _) => (line, None),
        (None, Some((line, step))) => (line, Some(*step)),
        (None, None) => return None,
    };
    let name = format!("{} {}", line.name, line.value);
    let label = match step {
        Some(step) => input
            .language
            .plain("map.coming", &facts! { name = name, step = step }),
        None => name,
    };
    let classes = [
        Some("process-offset"),
        step.map(|_| "coming"),
        (!input.outcome.map.dirty.is_empty()).then_some("truncates"),
    ];
    let class = classes.into_iter().flatten().collect::<Vec<_>>().join(" ");
    let x = track.left + line.x;
    // The label is bold, and so wider than the estimate that centres it.
    let margin = text_width(&label) * 0.08;
    let parts = [
        path("", format_args!("M{x:.1} {}V{bottom:.1}", LOG_BAND.y - 6.0)),
        centred_text(
            "",
            x,
            LOG_BAND.y - 10.0,
            (margin, track.right() - margin),
            label,
        ),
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
    let last = timeline.times.last()?;
    let lines = timeline.times.iter().map(|line| {
        path(
            "",
            format_args!(
                "M{:.1} {}V{bottom:.1}",
                track.left + line.x,
                LOG_BAND.bottom()
            ),
        )
        .with_tooltip(&line.title)
    });
    let label = language.text("diagram.checkpoint").to_owned();
    let label = centred_text(
        "",
        track.left + last.x,
        bottom + 12.0,
        (0.0, track.right()),
        label,
    );
    Some(group("times", lines).with_children([label]))
}
