//! The result diagram of a broker with one commit log: the log, its topics and its index on one
//! offset axis.

use super::frame::{self, LOG_BAND};
use super::log_row::{
    CloseUp, MIN_READABLE_WIDTH, PaintedRange, RowGeometry, painted_log_ranges, row_name,
    size_and_state_label,
};
use super::paint::Paint;
use super::rows::{BAR_HEIGHT, DiagramRow, ROW_PITCH, names_width};
use super::svg::{
    Element, VerticalExtent, group, shorten_to_width, text, text_ending_at, text_width,
};
use super::{Diagram, DiagramInput, DiagramTable, ExpandedRowGroups};
use crate::contents::loss_map::LossClass;
use crate::decode::num::{long_len, long_of};
use crate::facts;
use crate::language::numbers;
use crate::recovery::replay::map::{LaneState, StoreStateAtStep};
use crate::view_model::common::scale::Scale;
use crate::view_model::layout::timeline::{
    self, ClockTick, MapSelection, Timeline, TimelineOptions,
};

const USER_ROWS: usize = 6;
/// The width of the column with the numbers of lost messages.
const COUNTS_WIDTH: f64 = 64.0;
const TICK_SPACING: f64 = 190.0;

/// Draws the commit log, the topics and the index after recovery.
pub(super) fn draw_commit_log_result(
    input: &DiagramInput<'_>,
    folds: ExpandedRowGroups,
    width: f64,
) -> Diagram {
    let DiagramInput {
        ground: layout,
        last,
        data,
        language,
        ..
    } = *input;
    let rows = DiagramRow::visible_rows(data, folds, USER_ROWS);
    let left = names_width(input, &rows, width);
    let has_counts = data.losses.log.user > 0;
    let counts_width = if has_counts { COUNTS_WIDTH } else { 0.0 };
    let scale = data.scale(layout, None, width - left - counts_width);
    let timeline = final_timeline(input, scale);
    let log = RowGeometry {
        left,
        scale,
        band: LOG_BAND,
    };
    let spans = painted_log_ranges(input, &scale);

    let mut elements = log_with_axes(input, &timeline, &log, &spans);

    let heading = VerticalExtent {
        y: LOG_BAND.bottom() + 8.0,
        height: 14.0,
    };
    elements.push(row_name(timeline.words.queues, left, heading));
    if rows.is_empty() {
        let no_queues = timeline.words.no_queues;
        elements.push(text("count", left, heading.baseline(), no_queues));
    }
    if has_counts {
        let lost = language.text("diagram.lost");
        elements.push(text_ending_at("count", width, heading.baseline(), lost));
    }
    let mut y = heading.bottom() + 4.0;
    for row in &rows {
        let track = log.with_vertical_position(y, BAR_HEIGHT);
        elements.push(topic_row(input, row, folds, &track, width));
        y += ROW_PITCH;
    }
    let index_track = log.with_vertical_position(y + 4.0, BAR_HEIGHT);
    if let Some(index) = index_row(&timeline, &index_track) {
        elements.push(index);
        y += ROW_PITCH + 4.0;
    }
    elements.extend(frame::process_offset_line(input, &timeline, &log, y));
    elements.extend(entry_counts(input, last, &timeline, heading, &index_track));
    if let Some(checkpoint) = frame::checkpoint_lines(&timeline, &log, y, language) {
        elements.push(checkpoint);
        y += 16.0;
    }
    if let Some(close_up) = choose_loss_to_magnify(input, &log, &spans) {
        let spans = painted_log_ranges(input, &close_up.scale(scale.width));
        elements.push(close_up.draw(&log, y, &spans, &|span| size_and_state_label(input, span)));
        y += CloseUp::HEIGHT;
    }
    let facts = facts! { files = layout.log.files.len(), queues = layout.queues.len() };
    Diagram {
        width,
        height: y,
        label: language.plain("diagram.label", &facts),
        elements,
    }
}

/// Lays out the store as it is after the last step, without rows for single queues.
fn final_timeline(input: &DiagramInput<'_>, scale: Scale) -> Timeline {
    let options = TimelineOptions {
        outcome: input.outcome,
        ground: input.ground,
        before: input.last,
        now: input.last,
        chosen: MapSelection::default(),
        width: scale.width,
        window: None,
        queues: &[],
        queue_rows: 0,
        language: input.language,
    };
    timeline::lay_out_store_map(&options, scale, input.data.losses.last_time)
}

/// Draws the row of the commit log with its offset and time axes.
fn log_with_axes(
    input: &DiagramInput<'_>,
    timeline: &Timeline,
    log: &RowGeometry,
    spans: &[PaintedRange],
) -> Vec<Element> {
    let mut elements = vec![frame::offset_axis(timeline, log, TICK_SPACING)];
    let ticks = first_and_last_time(input, log);
    elements.extend(frame::time_axis(timeline, &ticks, log));
    let name = row_name(timeline.words.log, log.left, LOG_BAND);
    let bars = log.labelled_bars(spans, &|span| size_and_state_label(input, span));
    elements.push(group("log", [name]).with_children(bars));
    elements.extend(frame::draw_breaks(input, log));
    elements
}

/// Draws the name, the bars and the number of lost messages of a topic or a group of topics.
fn topic_row(
    input: &DiagramInput<'_>,
    row: &DiagramRow<'_>,
    folds: ExpandedRowGroups,
    track: &RowGeometry,
    width: f64,
) -> Element {
    let label = row.draw_label(input, folds, false, track.left, track.band);
    group("queue", [label])
        .with_attribute("data-row", row.name(input))
        .with_children(row.topic_bars(input, input.last, track, true))
        .with_children(row.lost_count_label(width, track.band))
}

/// Returns the store times of the first and last known message. Times between them could only be
/// estimated.
fn first_and_last_time(input: &DiagramInput<'_>, log: &RowGeometry) -> Vec<ClockTick> {
    let clock = &input.outcome.map.clock;
    let last = clock.last().max(input.data.losses.last_time.as_ref());
    let ends = clock.first().into_iter().chain(last);
    let ticks = ends.map(|&(offset, time_ms)| ClockTick {
        x: log.scale.x(offset),
        time_ms: time_ms.saturating_sub(time_ms.rem_euclid(1000)),
    });
    let mut ticks: Vec<ClockTick> = ticks.collect();
    ticks.dedup_by(|next, last| next.x - last.x < TICK_SPACING / 2.0);
    ticks
}

/// Draws the row of the key index, if the broker has one.
pub(super) fn index_row(timeline: &Timeline, track: &RowGeometry) -> Option<Element> {
    let name = row_name(timeline.words.index?, track.left, track.band);
    let bars = timeline.index.iter().map(|bar| {
        let extent = (track.left + bar.x, bar.width);
        Paint::from_entry_tone(bar.tone)
            .draw_bar(extent, track.band)
            .with_tooltip(&bar.title)
    });
    Some(group("index", [name]).with_children(bars))
}

/// Writes how many entries recovery has rebuilt and truncated in the state `now`: beside the
/// heading of the queues, and on the index row.
pub(super) fn entry_counts(
    input: &DiagramInput<'_>,
    now: &StoreStateAtStep,
    timeline: &Timeline,
    heading: VerticalExtent,
    index: &RowGeometry,
) -> Vec<Element> {
    let label = |row: &str, counts: &[(&str, i64)], x: f64, band: VerticalExtent| {
        let counts = counts.iter().filter(|(_, n)| *n > 0);
        let parts = counts.map(|(key, n)| input.language.plain(key, &facts! { n = *n }));
        let label = parts.collect::<Vec<_>>().join(" · ");
        let x = x.min(index.right() - text_width(&label)).max(index.left);
        let label = shorten_to_width(&label, index.right() - x + 1.0);
        (!label.is_empty()).then(|| {
            text("entry-count", x, band.baseline(), label).with_attribute("data-entries", row)
        })
    };
    if !input.outcome.broker.rebuilds_entries || input.ground.queues.is_empty() {
        return Vec::new();
    }
    let of_queues = [
        ("diagram.rebuilt", now.of_queues.rebuilt),
        ("diagram.truncated", now.of_queues.cut),
    ];
    let of_index = [("diagram.rebuilt", now.of_index.rebuilt)];
    let bars_end = timeline.index.iter().map(|bar| bar.x + bar.width);
    let after_bars = index.left + bars_end.fold(0.0, f64::max) + 8.0;
    let labels = [
        label("queues", &of_queues, index.left, heading),
        label("index", &of_index, after_bars, index.band),
    ];
    labels.into_iter().flatten().collect()
}

/// Chooses a lost range to magnify because it is too narrow to read. The first candidate is the
/// first sequence of adjacent losses, and the second is the first range of destroyed data. Returns
/// `None` if neither is too narrow.
fn choose_loss_to_magnify(
    input: &DiagramInput<'_>,
    log: &RowGeometry,
    spans: &[PaintedRange],
) -> Option<CloseUp> {
    let is_narrow = |(from, to): &(i64, i64)| log.x(*to) - log.x(*from) < MIN_READABLE_WIDTH;
    let mut losses = spans.iter().filter(|span| span.paint.is_loss());
    let first = losses.clone().next()?;
    let run = losses
        .clone()
        .fold((first.from, first.to), |(from, to), span| {
            (from, if span.from == to { span.to } else { to })
        });
    let damage = losses.find(|span| span.paint == Paint::Loss(LossClass::Destroyed));
    let candidates = [Some(run), damage.map(|span| (span.from, span.to))];
    let range = candidates.into_iter().flatten().find(is_narrow)?;
    let file = timeline::location_at(input.outcome, range.0);
    Some(CloseUp {
        name: input.language.text("diagram.close-up").to_owned(),
        caption: file.map(|place| place.file.as_str().to_owned()),
        range,
    })
}

/// Returns a table with the rebuilt, truncated and lost counts of each topic.
pub(super) fn topic_counts_table(input: &DiagramInput<'_>) -> DiagramTable {
    let headings = [
        "diagram.column.topic",
        "diagram.column.queues",
        "diagram.column.rebuilt",
        "diagram.column.truncated",
        "diagram.column.lost",
    ];
    let members = input.data.user.iter().chain(&input.data.internal);
    let rows = members.map(|member| {
        let lanes = member
            .lanes
            .iter()
            .filter_map(|lane| input.last.lanes.get(*lane));
        let sum =
            |count: fn(&LaneState) -> i64| lanes.clone().map(count).fold(0, i64::saturating_add);
        let counts = [
            long_len(member.lanes.len()),
            sum(|lane| lane.rebuilt),
            sum(|lane| lane.cut),
            long_of(member.lost),
        ];
        [member.name.clone()]
            .into_iter()
            .chain(counts.map(numbers::grouped))
            .collect()
    });
    DiagramTable {
        headings: headings.map(|key| input.language.text(key)).into(),
        rows: rows.collect(),
    }
}
