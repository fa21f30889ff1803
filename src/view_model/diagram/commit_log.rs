//! The result diagram of a broker with one commit log: the log, its topics and its index on one
//! offset axis.

use super::frame::{self, LOG_BAND};
use super::log_row::{
    CloseUp, LabelledRange, MIN_READABLE_WIDTH, PaintedRange, RowGeometry, first_contiguous_run,
    log_ranges_at, row_name, size_and_state_label,
};
use super::paint::Paint;
use super::rows::{
    BAR_HEIGHT, DiagramRow, ROW_PITCH, centre_line, lost_column_heading, names_width,
    queues_caption,
};
use super::svg::{Element, VerticalExtent, group, shorten_to_width, text, text_width};
use super::{Diagram, DiagramInput, DiagramTable, ExpandedRowGroups};
use crate::contents::loss_map::LossClass;
use crate::decode::num::{long_len, long_of};
use crate::facts;
use crate::language::{keys, numbers};
use crate::view_model::layout::timeline;

const USER_ROWS: usize = 6;
/// The width of the column with the numbers of lost messages.
const COUNTS_WIDTH: f64 = 64.0;
/// The width that the bold heading of the queues needs, even on a phone.
const MIN_NAMES_WIDTH: f64 = 120.0;
/// The vertical space below the heading of the queues, and above the index row.
const SECTION_GAP: f64 = 4.0;
/// The position of the heading above the topics.
const QUEUES_HEADING: VerticalExtent = VerticalExtent {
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
    let rows = DiagramRow::rows_of(input.data, None, expanded, USER_ROWS);
    let left = names_width(input, &rows, width).max(MIN_NAMES_WIDTH);
    let has_lost_messages = input.data.losses.log.user > 0;
    let counts_width = if has_lost_messages { COUNTS_WIDTH } else { 0.0 };
    let scale = input.data.scale(layout, None, width - left - counts_width);

    let log_track = RowGeometry {
        left,
        scale,
        band: LOG_BAND,
    };
    let log_ranges = log_ranges_at(input, input.last, true, &scale);

    let mut elements = log_with_axes(input, &log_track, &log_ranges);
    let caption = shorten_to_width(&queues_caption(input, input.last), scale.width);
    elements.push(row_name(
        input.language.text(keys::MAP_QUEUES),
        left,
        QUEUES_HEADING,
    ));
    if has_lost_messages {
        elements.push(lost_column_heading(input, width, QUEUES_HEADING));
    }

    let mut y = QUEUES_HEADING.bottom() + SECTION_GAP;
    for row in &rows {
        let track = log_track.with_vertical_position(y, BAR_HEIGHT);
        elements.push(topic_row(input, row, expanded, &track, width));
        y += ROW_PITCH;
    }
    let index_track = log_track.with_vertical_position(y + SECTION_GAP, BAR_HEIGHT);
    let index = DiagramRow::of_index(input.data).entry_ranges(input, input.last);
    let name = row_name(input.language.text(keys::MAP_INDEX), left, index_track.band);
    elements.push(group("index", [name]).with_children(titled_bars(&index_track, &index)));
    y += ROW_PITCH + SECTION_GAP;
    elements.extend(frame::process_offset_line(input, &log_track, y));
    if !caption.is_empty() {
        elements.push(
            text("entry-count", left, QUEUES_HEADING.baseline(), caption)
                .with_attribute("data-entries", "queues"),
        );
    }
    elements.extend(rebuilt_index_label(&index_track, &index));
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
    let magnified = log_ranges_at(input, input.last, true, &close_up.scale(log.scale.width));
    let label = |span: &PaintedRange| size_and_state_label(input, span);
    Some(close_up.draw(log, top, &magnified, &label))
}

/// Draws the row of the commit log with its offset and time axes.
fn log_with_axes(
    input: &DiagramInput<'_>,
    log: &RowGeometry,
    spans: &[PaintedRange],
) -> Vec<Element> {
    let mut elements = vec![frame::offset_axis(input, log)];
    elements.extend(frame::time_axis(input, log));
    let name = row_name(input.language.text(keys::MAP_LOG), log.left, LOG_BAND);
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
    group("queue", [label, centre_line(track)])
        .with_attribute("data-row", row.name(input))
        .with_children(titled_bars(track, &row.entry_ranges(input, input.last)))
        .with_children(titled_bars(track, &row.lost_ranges(input, track)))
        .with_children(row.lost_count_label(width, track.band))
}

fn titled_bars(track: &RowGeometry, ranges: &[LabelledRange]) -> Vec<Element> {
    ranges
        .iter()
        .map(|(range, title)| track.draw_bar(range).with_tooltip(title))
        .collect()
}

/// Writes the number of rebuilt index entries after the bars of the index row.
fn rebuilt_index_label(track: &RowGeometry, ranges: &[LabelledRange]) -> Option<Element> {
    const GAP: f64 = 8.0;
    let (_, label) = ranges
        .iter()
        .find(|(range, _)| range.paint == Paint::Rebuilt)?;
    let end = ranges.iter().map(|(range, _)| range.to).max()?;
    let x = (track.x(end) + GAP)
        .min(track.right() - text_width(label))
        .max(track.left);
    let label = shorten_to_width(label, track.right() - x + 1.0);
    Some(
        text("entry-count", x, track.band.baseline(), label)
            .with_attribute("data-entries", "index"),
    )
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
            input.topic_name(&topic.name),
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
