//! The diagram of a broker with one log per partition. Each partition has a row with its own offset
//! axis.

use super::damage::{self, DESTROYED};
use super::data::TopicOrPartition;
use super::log_row::{
    CloseUp, MIN_READABLE_WIDTH, PaintedRange, RowGeometry, first_contiguous_run, row_name,
};
use super::paint::Paint;
use super::partition_log::{PartitionLog, stored_or_recovered};
use super::rows::{BAR_HEIGHT, DiagramRow, lost_column_heading, names_width};
use super::svg::{Element, VerticalExtent, group, path, text, text_ending_at, text_width};
use super::{Diagram, DiagramInput, DiagramTable, ExpandedRowGroups};
use crate::contents::loss_map::LossClass;
use crate::decode::num::long_of;
use crate::facts;
use crate::language::{keys, numbers};
use crate::recovery::replay::map::StoreStateAtStep;
use crate::recovery::result::partition::PartitionFate;
use crate::view_model::common::broker_terms::broker_text;
use crate::view_model::common::scale::Scale;

const MAX_ROWS_IN_RESULT: usize = 9;
/// The vertical distance between partition rows. It is greater than for topic rows, to leave space
/// for the markers above and below.
const PARTITION_ROW_PITCH: f64 = 23.0;
const COUNTS_WIDTH: f64 = 60.0;
/// The horizontal space between a label and the bar or marker beside it.
const LABEL_GAP: f64 = 8.0;
const HEADING: VerticalExtent = VerticalExtent {
    y: 0.0,
    height: 16.0,
};

/// The two offsets that Kafka keeps in checkpoint files.
#[derive(Clone, Copy)]
enum CheckpointOffset {
    RecoveryPoint,
    HighWatermark,
}

impl CheckpointOffset {
    const ALL: [Self; 2] = [Self::RecoveryPoint, Self::HighWatermark];

    fn label_key(self) -> &'static str {
        match self {
            Self::RecoveryPoint => keys::DIAGRAM_COLUMN_RECOVERY_POINT,
            Self::HighWatermark => keys::DIAGRAM_COLUMN_HIGH_WATERMARK,
        }
    }

    fn offset(self, fate: &PartitionFate) -> Option<i64> {
        stored_or_recovered(match self {
            Self::RecoveryPoint => fate.recovery_point,
            Self::HighWatermark => fate.high_watermark,
        })
    }

    /// Draws a triangle that points at the partition's row: from below for the recovery point, and
    /// from above for the high watermark.
    fn draw_marker(self, x: f64, band: VerticalExtent) -> Element {
        match self {
            Self::RecoveryPoint => path(
                "recovery-point",
                format_args!("M{x:.1} {:.1}l4 6h-8z", band.bottom() - 1.0),
            ),
            Self::HighWatermark => path(
                "high-watermark",
                format_args!("M{x:.1} {:.1}l4 -6h-8z", band.y + 1.0),
            ),
        }
    }
}

/// Draws the partitions after recovery, with a close-up of the first partition's loss.
pub(super) fn draw_result(
    input: &DiagramInput<'_>,
    expanded: ExpandedRowGroups,
    width: f64,
) -> Diagram {
    const HEADING_GAP: f64 = 10.0;
    /// The part of the last row's pitch that stays empty.
    const TRAILING_SPACE: f64 = 4.0;
    let rows = DiagramRow::rows_of(input.data, None, expanded, MAX_ROWS_IN_RESULT);
    let partitions: Vec<PartitionLog<'_>> = rows
        .iter()
        .filter_map(DiagramRow::single_member)
        .map(|member| PartitionLog::new(input, member))
        .collect();
    let columns = Columns::new(input, &rows, &partitions, width);

    let mut elements = vec![column_headings(input, &columns)];
    let mut y = HEADING.bottom() + HEADING_GAP;
    for row in &rows {
        elements.push(draw_row(input, row, expanded, &columns.at(y)));
        y += PARTITION_ROW_PITCH;
    }
    y -= TRAILING_SPACE;
    // `DiagramData` ranks the partitions, so the first one is the most affected.
    if let Some(worst) = partitions.first()
        && let Some(close_up) = draw_close_up(input, worst, &columns.bars, y)
    {
        elements.push(close_up);
        y += CloseUp::HEIGHT;
    }
    let facts = facts! { partitions = input.outcome.partitions.len() };
    Diagram {
        width,
        height: y,
        label: input.language.plain(keys::DIAGRAM_LABEL_KAFKA, &facts),
        elements,
    }
}

/// The horizontal layout that the heading and all rows share.
struct Columns {
    label_width: f64,
    bars: RowGeometry,
    /// True if there is a column for the numbers of lost messages.
    has_lost_counts: bool,
    right_edge: f64,
}

impl Columns {
    fn new(
        input: &DiagramInput<'_>,
        rows: &[DiagramRow<'_>],
        partitions: &[PartitionLog<'_>],
        width: f64,
    ) -> Self {
        let label_width = names_width(input, rows, width);
        let has_lost_counts = input.data.user.iter().any(|member| member.lost > 0);
        let counts_width = if has_lost_counts { COUNTS_WIDTH } else { 0.0 };
        Self {
            label_width,
            bars: bar_area(input, partitions, label_width, counts_width, width),
            has_lost_counts,
            right_edge: width,
        }
    }

    /// Returns the columns of the row whose top is at `y`.
    fn at(&self, y: f64) -> Self {
        Self {
            bars: self.bars.with_vertical_position(y, BAR_HEIGHT),
            ..*self
        }
    }
}

/// Returns the space that the columns of labels, offsets and counts leave for the bars.
fn bar_area(
    input: &DiagramInput<'_>,
    partitions: &[PartitionLog<'_>],
    label_width: f64,
    counts_width: f64,
    width: f64,
) -> RowGeometry {
    const END_OFFSET_PADDING: f64 = 10.0;
    let start_offsets = partitions.iter().filter_map(PartitionLog::log_start_offset);
    let end_offsets = partitions.iter().filter_map(PartitionLog::log_end_offset);
    let end_heading = input.language.text(keys::DIAGRAM_COLUMN_LOG_END);
    let end_width = widest_offset(end_offsets).max(text_width(end_heading));
    let left = label_width + widest_offset(start_offsets) + LABEL_GAP;
    let right = width - end_width - END_OFFSET_PADDING - counts_width;
    RowGeometry {
        left,
        scale: Scale::new(0, 1, right - left),
        band: HEADING,
    }
}

fn widest_offset(offsets: impl Iterator<Item = i64>) -> f64 {
    offsets
        .map(|offset| text_width(&offset.to_string()))
        .fold(0.0, f64::max)
}

fn scale_of(partition: &PartitionLog<'_>, width: f64) -> Scale {
    let (from, to) = partition.extent();
    Scale::new(from, to, width)
}

fn range_label(
    input: &DiagramInput<'_>,
    partition: &PartitionLog<'_>,
    span: &PaintedRange,
) -> String {
    let state = input.state_name(span.paint);
    // A range of scattered losses also covers other records.
    let is_exact = match span.paint {
        Paint::Loss(LossClass::Truncated) => true,
        Paint::Loss(class) => partition
            .losses
            .and_then(|losses| losses.classes.get(&class))
            .is_some_and(|lost| !lost.is_merged),
        _ => true,
    };
    match damage::at(input, partition.name, span.from) {
        Some(range) if span.paint == DESTROYED => damage::describe(input, range),
        _ if is_exact => input.phrase(
            keys::DIAGRAM_OFFSETS,
            &facts! { n = span.length(), state = state },
        ),
        _ => state.to_owned(),
    }
}

/// Returns the segment that holds an offset, or should hold it.
fn segment_at(partition: &PartitionLog<'_>, offset: i64) -> Option<String> {
    let segment = partition
        .segments()
        .into_iter()
        .rfind(|segment| segment.from <= offset)?;
    // If a lost record has no bytes on disk, its own segment may be missing. Naming the preceding
    // segment would then be wrong.
    let has_bytes = partition.losses.is_some_and(|losses| losses.file.is_some())
        || partition.fate.is_some_and(|fate| fate.cut_bytes() > 0);
    (segment.from == offset || has_bytes).then(|| segment.file.path.name().to_owned())
}

/// Draws a row for one partition or for several collapsed ones.
fn draw_row(
    input: &DiagramInput<'_>,
    row: &DiagramRow<'_>,
    expanded: ExpandedRowGroups,
    columns: &Columns,
) -> Element {
    let track = &columns.bars;
    let bars = match row.single_member() {
        Some(member) => draw_single_partition(input, &PartitionLog::new(input, member), track),
        None => draw_collapsed_partitions(input, row, (input.last, true), track),
    };
    group(
        "queue",
        [row.draw_label(input, expanded, columns.label_width, track.band)],
    )
    .with_attribute("data-row", row.name(input))
    .with_children(bars)
    .with_children(row.lost_count_label(columns.right_edge, track.band))
}

/// Draws the column headings, and between them the legend for the markers of the recovery point and
/// the high watermark.
fn column_headings(input: &DiagramInput<'_>, columns: &Columns) -> Element {
    const START_OUTDENT: f64 = 12.0;
    const LEGEND_GAP: f64 = 40.0;
    let area = &columns.bars;
    let language = input.language;
    let y = HEADING.baseline();
    let title = broker_text(input.outcome, keys::MAP_QUEUES, language);
    let start = language.text(keys::DIAGRAM_COLUMN_LOG_START);
    let end = language.text(keys::DIAGRAM_COLUMN_LOG_END);
    let mut elements = vec![
        row_name(title, area.left, HEADING),
        text("count", area.left - START_OUTDENT, y, start),
        text("count", area.right() + LABEL_GAP, y, end),
    ];
    if columns.has_lost_counts {
        elements.push(lost_column_heading(input, columns.right_edge, HEADING));
    }
    let legend_x = area.left + text_width(start) + LEGEND_GAP;
    group("heading", elements).with_children(marker_legend(input, legend_x, area.right()))
}

/// Draws the marker and the name of each checkpoint offset that fits between `x` and `right`.
fn marker_legend(input: &DiagramInput<'_>, mut x: f64, right: f64) -> Vec<Element> {
    const ITEM_GAP: f64 = 24.0;
    /// The y coordinates that put each marker level with the text.
    const MARKER_YS: [f64; 2] = [6.0, 11.0];
    let mut elements = Vec::new();
    for (checkpoint, y) in CheckpointOffset::ALL.into_iter().zip(MARKER_YS) {
        let name = input.language.text(checkpoint.label_key());
        if x + text_width(name) < right {
            elements.push(checkpoint.draw_marker(x, VerticalExtent { y, height: 0.0 }));
            elements.push(text("count", x + LABEL_GAP, HEADING.baseline(), name));
        }
        x += text_width(name) + ITEM_GAP;
    }
    elements
}

/// Draws one partition on its own scale: its bars, checkpoint markers, and start and end offsets.
fn draw_single_partition(
    input: &DiagramInput<'_>,
    partition: &PartitionLog<'_>,

    area: &RowGeometry,
) -> Vec<Element> {
    let mut spans = partition.painted_ranges(input.last, true);
    let track = RowGeometry {
        scale: scale_of(partition, area.scale.width),
        ..*area
    };

    // Losses are drawn last, so that they are on top.
    spans.sort_by_key(|span| span.paint.is_loss());

    let middle = track.band.y + track.band.height / 2.0;
    let axis = format!("M{:.1} {middle:.1}H{:.1}", track.left, track.right());
    let mut elements = vec![path("lane-line", axis)];
    for span in &spans {
        let label = range_label(input, partition, span);
        let title = format!("{label} ({}–{})", span.from, span.to.saturating_sub(1));
        elements.push(track.draw_bar(span).with_tooltip(title));
    }
    elements.extend(checkpoint_markers(input, partition, &track));
    elements.extend(start_and_end_labels(partition, &track));
    elements
}

/// Draws the markers of a partition's recovery point and high watermark, if they are known.
fn checkpoint_markers(
    input: &DiagramInput<'_>,
    partition: &PartitionLog<'_>,
    track: &RowGeometry,
) -> Vec<Element> {
    let draw = |checkpoint: CheckpointOffset| {
        let offset = checkpoint.offset(partition.fate?)?;
        let title = format!("{} {offset}", input.language.text(checkpoint.label_key()));
        let marker = checkpoint.draw_marker(track.x(offset), track.band);
        Some(marker.with_tooltip(title))
    };
    CheckpointOffset::ALL.into_iter().filter_map(draw).collect()
}

/// Writes the log start offset to the left of a partition's row, and the log end offset to its
/// right.
fn start_and_end_labels(partition: &PartitionLog<'_>, track: &RowGeometry) -> Vec<Element> {
    const START_OFFSET_GAP: f64 = 6.0;
    let baseline = track.band.baseline();
    let mut labels = Vec::new();
    if let Some(start) = partition.log_start_offset() {
        let x = track.left - START_OFFSET_GAP;
        labels.push(text_ending_at("mono", x, baseline, start.to_string()));
    }
    if let Some(end) = partition.log_end_offset() {
        let x = track.right() + LABEL_GAP;
        labels.push(text("mono log-end", x, baseline, end.to_string()));
    }
    labels
}

/// Draws a collapsed group of partitions as one stacked bar. Each colour's width is proportional to
/// its number of offsets in all of them.
pub(super) fn draw_collapsed_partitions(
    input: &DiagramInput<'_>,
    row: &DiagramRow<'_>,
    (state, is_final): (&StoreStateAtStep, bool),
    area: &RowGeometry,
) -> Vec<Element> {
    const INSET: f64 = 2.0;
    let mut totals = Paint::ALL.map(|paint| (paint, 0i64));
    for member in row.members {
        for range in PartitionLog::new(input, member).painted_ranges(state, is_final) {
            if let Some((_, total)) = totals.iter_mut().find(|(paint, _)| *paint == range.paint) {
                *total = total.saturating_add(range.length());
            }
        }
    }
    let all = totals
        .iter()
        .map(|(_, total)| *total)
        .fold(0, i64::saturating_add);
    let track = RowGeometry {
        scale: Scale::new(0, all.max(1), area.scale.width),
        ..area.with_vertical_position(area.band.y + INSET, area.band.height - 2.0 * INSET)
    };
    let mut from = 0i64;
    let bars = totals
        .into_iter()
        .filter(|(_, total)| *total > 0)
        .map(|(paint, total)| {
            let range = PaintedRange::new(from, from.saturating_add(total), paint);
            from = range.to;
            let facts = facts! { n = total, state = input.state_name(paint) };
            track
                .draw_bar(&range)
                .with_tooltip(input.phrase(keys::DIAGRAM_OFFSETS, &facts))
        });
    bars.collect()
}

/// Draws a magnified view of a partition's first lost offsets, with the name of the segment file
/// that holds them.
fn draw_close_up(
    input: &DiagramInput<'_>,
    partition: &PartitionLog<'_>,
    area: &RowGeometry,
    top: f64,
) -> Option<Element> {
    let spans = partition.painted_ranges(input.last, true);
    let scale = scale_of(partition, area.scale.width);
    let losses = spans.iter().filter(|span| span.paint.is_loss());
    let first = losses.clone().next()?;
    let (from, run_end) = first_contiguous_run(losses)?;
    // Adjacent losses are magnified together only if they are too narrow to read as they are.
    let is_narrow = scale.x(run_end) - scale.x(from) < MIN_READABLE_WIDTH;
    let close_up = CloseUp {
        name: partition.name.to_owned(),
        caption: segment_at(partition, from),
        range: (from, if is_narrow { run_end } else { first.to }),
    };
    let label = |span: &PaintedRange| range_label(input, partition, span);
    Some(close_up.draw(area, top, &spans, &label))
}

/// Returns a table with the offsets and the losses of each partition.
pub(super) fn partition_offsets_table(input: &DiagramInput<'_>) -> DiagramTable {
    let headings = [
        keys::DIAGRAM_COLUMN_PARTITION,
        keys::DIAGRAM_COLUMN_LOG_START,
        CheckpointOffset::RecoveryPoint.label_key(),
        CheckpointOffset::HighWatermark.label_key(),
        keys::DIAGRAM_COLUMN_LOG_END,
        keys::DIAGRAM_COLUMN_LOST_OFFSETS,
        keys::DIAGRAM_COLUMN_LOST_KAFKA,
    ];
    let members = input.data.user.iter().chain(&input.data.internal);
    let rows = members.map(|member| offsets_table_row(input, member));
    DiagramTable {
        headings: headings.map(|key| input.language.text(key)).into(),
        rows: rows.collect(),
    }
}

fn offsets_table_row(input: &DiagramInput<'_>, member: &TopicOrPartition) -> Vec<String> {
    let partition = PartitionLog::new(input, member);
    let cell = |offset: Option<i64>| offset.map(|offset| offset.to_string()).unwrap_or_default();
    let checkpoint_cell = |checkpoint: CheckpointOffset| {
        cell(partition.fate.and_then(|fate| checkpoint.offset(fate)))
    };
    let mut losses = partition.painted_ranges(input.last, true);
    losses.retain(|span| span.paint.is_loss());
    let lost_offsets = match (losses.first(), losses.last()) {
        (Some(first), Some(last)) => format!("{}–{}", first.from, last.to.saturating_sub(1)),
        _ => String::new(),
    };
    vec![
        member.name.clone(),
        cell(partition.log_start_offset()),
        checkpoint_cell(CheckpointOffset::RecoveryPoint),
        checkpoint_cell(CheckpointOffset::HighWatermark),
        cell(partition.log_end_offset()),
        lost_offsets,
        numbers::grouped(long_of(member.lost)),
    ]
}

#[doc(hidden)]
pub use crate::view_model::compat::steps::draw_partitions as draw;
