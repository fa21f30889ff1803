//! The result diagram of a broker with one commit log: the log, its topics and its index on one
//! offset axis.

use super::frame::{self, LOG_BAND};
use super::log_row::{
    CloseUp, MIN_READABLE_WIDTH, PaintedRange, RowGeometry, first_contiguous_run,
    painted_log_ranges, row_name, size_and_state_label,
};
use super::paint::Paint;
use super::rows::{BAR_HEIGHT, DiagramRow, ROW_PITCH, lost_column_heading, names_width};
use super::svg::{Element, VerticalExtent, group, shorten_to_width, text, text_width};
use super::{Diagram, DiagramInput, DiagramTable, ExpandedRowGroups};
use crate::contents::loss_map::LossClass;
use crate::decode::num::{long_len, long_of};
use crate::facts;
use crate::language::{keys, numbers};
use crate::recovery::replay::map::StoreStateAtStep;
use crate::view_model::common::scale::Scale;
use crate::view_model::layout::timeline::{
    self, ClockTick, MapSelection, Timeline, TimelineOptions,
};

const USER_ROWS: usize = 6;
/// The width of the column with the numbers of lost messages.
const COUNTS_WIDTH: f64 = 64.0;
/// The width that the bold heading of the queues needs, even on a phone.
const MIN_NAMES_WIDTH: f64 = 120.0;
const TICK_SPACING: f64 = 190.0;
/// The vertical space below the heading of the queues, and above the index row.
const SECTION_GAP: f64 = 4.0;
pub(super) const CHECKPOINT_LABEL_HEIGHT: f64 = 16.0;
/// The position of the heading above the topics.
pub(super) const QUEUES_HEADING: VerticalExtent = VerticalExtent {
    y: LOG_BAND.y + LOG_BAND.height + 8.0,
    height: 14.0,
};

/// Draws the commit log, the topics and the index after recovery.
pub(super) fn draw_commit_log_result(
    input: &DiagramInput<'_>,
    expanded: ExpandedRowGroups,
    width: f64,
) -> Diagram {
    let layout = input.ground;
    let rows = DiagramRow::visible_rows(input.data, expanded, USER_ROWS);
    let left = names_width(input, &rows, width).max(MIN_NAMES_WIDTH);
    let has_lost_messages = input.data.losses.log.user > 0;
    let counts_width = if has_lost_messages { COUNTS_WIDTH } else { 0.0 };
    let scale = input.data.scale(layout, None, width - left - counts_width);
    let timeline = final_timeline(input, scale);
    let log_track = RowGeometry {
        left,
        scale,
        band: LOG_BAND,
    };
    let log_ranges = painted_log_ranges(input, &scale);

    let mut elements = log_with_axes(input, &timeline, &log_track, &log_ranges);
    elements.extend(queues_heading(&timeline, left, &rows));
    if has_lost_messages {
        elements.push(lost_column_heading(input, width, QUEUES_HEADING));
    }

    let mut y = QUEUES_HEADING.bottom() + SECTION_GAP;
    for row in &rows {
        let track = log_track.with_vertical_position(y, BAR_HEIGHT);
        elements.push(topic_row(input, row, expanded, &track, width));
        y += ROW_PITCH;
    }
    y = push_index_and_markers(&mut elements, input, &timeline, &log_track, y);
    if let Some(close_up) = draw_close_up(input, &log_track, &log_ranges, y) {
        elements.push(close_up);
        y += CloseUp::HEIGHT;
    }

    let facts = facts! { files = layout.log.files.len(), queues = layout.queues.len() };
    Diagram {
        width,
        height: y,
        label: input.language.plain(keys::DIAGRAM_LABEL, &facts),
        elements,
    }
}

/// Draws a magnified view at the y coordinate `top`, if a loss is too narrow to read.
fn draw_close_up(
    input: &DiagramInput<'_>,
    log: &RowGeometry,
    spans: &[PaintedRange],
    top: f64,
) -> Option<Element> {
    let close_up = choose_loss_to_magnify(input, log, spans)?;
    let magnified = painted_log_ranges(input, &close_up.scale(log.scale.width));
    let label = |span: &PaintedRange| size_and_state_label(input, span);
    Some(close_up.draw(log, top, &magnified, &label))
}

/// Draws the heading above the rows of queues or topics, with a notice if there are no rows.
pub(super) fn queues_heading<Row>(
    timeline: &Timeline,
    names_width: f64,
    rows: &[Row],
) -> Vec<Element> {
    let words = &timeline.words;
    let mut elements = vec![row_name(words.queues, names_width, QUEUES_HEADING)];
    if rows.is_empty() {
        let baseline = QUEUES_HEADING.baseline();
        elements.push(text("count", names_width, baseline, words.no_queues));
    }
    elements
}

/// Adds the index row at `y`, the entry counts, and the lines for processOffset and the checkpoint.
/// Returns the y coordinate below them.
fn push_index_and_markers(
    elements: &mut Vec<Element>,
    input: &DiagramInput<'_>,
    timeline: &Timeline,
    log: &RowGeometry,
    mut y: f64,
) -> f64 {
    let index_track = push_index_row(elements, timeline, log, &mut y);
    elements.extend(frame::process_offset_line(input, timeline, log, y));
    let final_state = input.last;
    elements.extend(entry_count_labels(
        input,
        final_state,
        timeline,
        &index_track,
    ));
    if let Some(checkpoint) = frame::checkpoint_lines(timeline, log, y, input.language) {
        elements.push(checkpoint);
        y += CHECKPOINT_LABEL_HEIGHT;
    }
    y
}

/// Adds the index row, if the broker has one, and moves `y` below it. Returns the row's geometry.
pub(super) fn push_index_row(
    elements: &mut Vec<Element>,
    timeline: &Timeline,
    log: &RowGeometry,
    y: &mut f64,
) -> RowGeometry {
    let index_track = log.with_vertical_position(*y + SECTION_GAP, BAR_HEIGHT);
    if let Some(index) = index_row(timeline, &index_track) {
        elements.push(index);
        *y += ROW_PITCH + SECTION_GAP;
    }
    index_track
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
    expanded: ExpandedRowGroups,
    track: &RowGeometry,
    width: f64,
) -> Element {
    let label = row.draw_label(input, expanded, track.left, track.band);
    group("queue", [label])
        .with_attribute("data-row", row.name(input))
        .with_children(row.entry_bars(input, input.last, track))
        .with_children(row.loss_bars(input, track))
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
fn index_row(timeline: &Timeline, track: &RowGeometry) -> Option<Element> {
    let name = row_name(timeline.words.index?, track.left, track.band);
    let bars = timeline.index.iter().map(|bar| {
        let extent = (track.left + bar.x, bar.width);
        Paint::from_entry_tone(bar.tone)
            .draw_bar(extent, track.band)
            .with_tooltip(&bar.title)
    });
    Some(group("index", [name]).with_children(bars))
}

/// Writes how many entries recovery has rebuilt and truncated in `state`: beside the heading of the
/// queues, and on the index row, which gets only the rebuilt count. There are no labels if the
/// store has no queues, or its broker does not rebuild entries.
pub(super) fn entry_count_labels(
    input: &DiagramInput<'_>,
    state: &StoreStateAtStep,
    timeline: &Timeline,
    index_track: &RowGeometry,
) -> Vec<Element> {
    let layout = input.ground;
    if !input.outcome.broker.rebuilds_entries || layout.queues.is_empty() {
        return Vec::new();
    }
    let queue_counts = [
        (keys::DIAGRAM_REBUILT, state.of_queues.rebuilt),
        (keys::DIAGRAM_TRUNCATED, state.of_queues.cut),
    ];
    // The heading of the queues has the same horizontal extent as the index row.
    let queue_track = RowGeometry {
        band: QUEUES_HEADING,
        ..*index_track
    };
    let queue_label = entry_count_label(
        input,
        "queues",
        &queue_counts,
        &queue_track,
        queue_track.left,
    );
    let index_label = index_count_label(input, state, timeline, index_track);
    queue_label.into_iter().chain(index_label).collect()
}

/// Writes the number of rebuilt index entries after the bars of the index row.
fn index_count_label(
    input: &DiagramInput<'_>,
    state: &StoreStateAtStep,
    timeline: &Timeline,
    track: &RowGeometry,
) -> Option<Element> {
    const GAP_AFTER_BARS: f64 = 8.0;
    let counts = [(keys::DIAGRAM_REBUILT, state.of_index.rebuilt)];
    let bar_ends = timeline.index.iter().map(|bar| bar.x + bar.width);
    let after_bars = track.left + bar_ends.fold(0.0, f64::max) + GAP_AFTER_BARS;
    entry_count_label(input, "index", &counts, track, after_bars)
}

/// Writes the positive `counts`, each with its text key, as close to `preferred_x` as fits.
fn entry_count_label(
    input: &DiagramInput<'_>,
    row_id: &str,
    counts: &[(&str, i64)],
    track: &RowGeometry,
    preferred_x: f64,
) -> Option<Element> {
    let parts: Vec<String> = counts
        .iter()
        .filter(|(_, count)| *count > 0)
        .map(|(key, count)| input.language.plain(key, &facts! { n = *count }))
        .collect();
    let label = parts.join(" · ");
    let x = preferred_x
        .min(track.right() - text_width(&label))
        .max(track.left);
    let label = shorten_to_width(&label, track.right() - x + 1.0);
    (!label.is_empty()).then(|| {
        text("entry-count", x, track.band.baseline(), label).with_attribute("data-entries", row_id)
    })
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
    let run = first_contiguous_run(losses.clone())?;
    let damage = losses.find(|span| span.paint == Paint::Loss(LossClass::Destroyed));
    let candidates = [Some(run), damage.map(|span| (span.from, span.to))];
    let range = candidates.into_iter().flatten().find(is_narrow)?;
    let file = timeline::location_at(input.outcome, range.0);
    Some(CloseUp {
        name: input.language.text(keys::DIAGRAM_CLOSE_UP).to_owned(),
        caption: file.map(|place| place.file.as_str().to_owned()),
        range,
    })
}

/// Returns a table with the rebuilt, truncated and lost counts of each topic.
pub(super) fn topic_counts_table(input: &DiagramInput<'_>) -> DiagramTable {
    let headings = [
        keys::DIAGRAM_COLUMN_TOPIC,
        keys::DIAGRAM_COLUMN_QUEUES,
        keys::DIAGRAM_COLUMN_REBUILT,
        keys::DIAGRAM_COLUMN_TRUNCATED,
        keys::DIAGRAM_COLUMN_LOST,
    ];
    let topics = input.data.user.iter().chain(&input.data.internal);
    let rows = topics.map(|topic| {
        vec![
            topic.name.clone(),
            numbers::grouped(long_len(topic.lanes.len())),
            numbers::grouped(topic.sum_over_queues(input.last, |queue| queue.rebuilt)),
            numbers::grouped(topic.sum_over_queues(input.last, |queue| queue.cut)),
            numbers::grouped(long_of(topic.lost)),
        ]
    });
    DiagramTable {
        headings: headings.map(|key| input.language.text(key)).into(),
        rows: rows.collect(),
    }
}
