//! The diagram of a broker with one log per partition. Each partition has a row with its own offset
//! axis.

use super::data::TopicOrPartition;
use super::log_row::{
    CloseUp, MIN_READABLE_WIDTH, PaintedRange, RowGeometry, paint_over, row_name,
};
use super::paint::Paint;
use super::rows::{BAR_HEIGHT, DiagramRow, names_width};
use super::svg::{Element, VerticalExtent, group, path, text, text_ending_at, text_width};
use super::{Diagram, DiagramInput, DiagramTable, ExpandedRowGroups};
use crate::contents::loss_map::{DiagramRowLosses, LossClass};
use crate::decode::num::long_of;
use crate::facts;
use crate::language::numbers;
use crate::recovery::result::amount::BeforeAfter;
use crate::recovery::result::partition::{PartitionFate, PartitionVerdict};
use crate::view_model::browse::partitions::deciding_step;
use crate::view_model::common::broker_terms::broker_text;
use crate::view_model::common::scale::Scale;

const MAX_ROWS_IN_RESULT: usize = 9;
const MAX_ROWS_AT_STEP: usize = 5;
/// The vertical distance between partition rows. It is greater than for topic rows, to leave space
/// for the markers above and below.
const PARTITION_ROW_PITCH: f64 = 23.0;
const COUNTS_WIDTH: f64 = 60.0;
const HEADING: VerticalExtent = VerticalExtent {
    y: 0.0,
    height: 16.0,
};

/// A partition with its losses.
struct PartitionWithLosses<'p> {
    name: &'p str,
    fate: Option<&'p PartitionFate>,
    losses: Option<&'p DiagramRowLosses>,
}

/// Returns the offset that is stored on disk before recovery. If none is stored, returns the offset
/// that recovery computes.
fn stored_or_recovered(offset: BeforeAfter) -> Option<i64> {
    offset.before.or(offset.after)
}

/// Returns the offset after recovery. If recovery does not reach the partition, returns the offset
/// that is stored on disk.
fn recovered_or_stored(offset: BeforeAfter) -> Option<i64> {
    offset.after.or(offset.before)
}

impl<'p> PartitionWithLosses<'p> {
    fn new(input: &DiagramInput<'p>, member: &'p TopicOrPartition) -> Self {
        Self {
            name: &member.name,
            fate: member
                .partition
                .and_then(|index| input.outcome.partitions.get(index)),
            losses: input.data.losses.rows.get(&member.name),
        }
    }

    fn log_start_offset(&self) -> Option<i64> {
        recovered_or_stored(self.fate?.log_start)
    }

    fn log_end_offset(&self) -> Option<i64> {
        recovered_or_stored(self.fate?.log_end)
    }

    fn is_reached_by(&self, step: u32) -> bool {
        self.fate
            .and_then(|fate| fate.steps)
            .is_none_or(|(first, _)| first <= step)
    }

    fn is_loading_at(&self, step: u32) -> bool {
        let steps = self.fate.and_then(|fate| fate.steps);
        steps.is_some_and(|(first, last)| (first..=last).contains(&step))
    }

    /// Returns a range for the torn bytes at the end of the log, if those bytes hold no known
    /// record. The axis counts record offsets, so the range is one offset long.
    fn torn_tail(&self) -> Option<PaintedRange> {
        let fate = self.fate?;
        let end = self.log_end_offset()?;
        let is_torn = fate.cut_unreadable.bytes > 0
            && self.losses.is_none()
            && stored_or_recovered(fate.log_end) <= Some(end);
        is_torn.then(|| PaintedRange {
            from: end,
            to: end.saturating_add(1),
            paint: Paint::Loss(LossClass::Destroyed),
        })
    }

    /// Returns the coloured ranges of the partition after recovery, in order of offset.
    fn painted_ranges(&self) -> Vec<PaintedRange> {
        let mut spans = Vec::new();
        let mut add = |from: i64, to: i64, paint: Paint| {
            if from < to {
                paint_over(&mut spans, PaintedRange { from, to, paint });
            }
        };
        if let (Some(fate), Some(end)) = (self.fate, self.log_end_offset()) {
            let start = self.log_start_offset().unwrap_or(0);
            let verified_from = match fate.walked_bytes {
                0 => end,
                bytes if bytes >= fate.bytes => start,
                _ => stored_or_recovered(fate.recovery_point)
                    .unwrap_or(start)
                    .max(start),
            };
            let unread = if fate.verdict == PartitionVerdict::NotLoaded {
                Paint::NotReached
            } else {
                Paint::Skipped
            };
            add(start, end, unread);
            add(verified_from, end, Paint::Verified);
            if fate.cut_bytes() > 0 {
                add(
                    end,
                    stored_or_recovered(fate.log_end).unwrap_or(end),
                    Paint::Loss(LossClass::Truncated),
                );
            }
        }
        for (class, lost) in self.losses.iter().flat_map(|losses| &losses.classes) {
            for range in lost.ranges() {
                add(
                    range.from,
                    range.to.max(range.from.saturating_add(1)),
                    Paint::Loss(*class),
                );
            }
        }
        if let Some(tail) = self.torn_tail() {
            add(tail.from, tail.to, tail.paint);
        }
        spans
    }

    /// Returns a scale that includes all spans and the high watermark, which may be after the end
    /// of the log.
    fn scale(&self, spans: &[PaintedRange], width: f64) -> Scale {
        let watermark = self
            .fate
            .and_then(|fate| stored_or_recovered(fate.high_watermark));
        let from = spans
            .first()
            .map(|span| span.from)
            .or(self.log_start_offset())
            .unwrap_or(0);
        let to = spans
            .last()
            .map(|span| span.to)
            .max(watermark)
            .unwrap_or(from);
        Scale::new(from, to, width)
    }

    fn range_label(&self, input: &DiagramInput<'_>, span: &PaintedRange) -> String {
        let state = input.language.text(span.paint.legend_text_key());
        match self.fate {
            Some(fate) if self.torn_tail() == Some(*span) => {
                let facts = facts! { bytes = fate.cut_unreadable.bytes };
                input.language.plain("diagram.torn-batch", &facts)
            }
            _ => input.language.plain(
                "diagram.offsets",
                &facts! { n = span.length(), state = state },
            ),
        }
    }

    /// Returns the segment that holds an offset, or should hold it.
    fn segment_at(&self, input: &DiagramInput<'_>, offset: i64) -> Option<String> {
        let paths = input.outcome.map.files.iter().map(|file| &file.path);
        let segments = paths.filter(|path| path.parent().as_str() == self.name);
        let bases = segments.filter_map(|path| {
            Some((path.name().strip_suffix(".log")?.parse::<i64>().ok()?, path))
        });
        let (base, path) = bases
            .filter(|(base, _)| *base <= offset)
            .max_by_key(|(base, _)| *base)?;
        // If a lost record has no bytes on disk, its own segment may be missing. Naming the
        // preceding segment would then be wrong.
        let has_bytes = self.losses.is_some_and(|losses| losses.file.is_some())
            || self.fate.is_some_and(|fate| fate.cut_bytes() > 0);
        (base == offset || has_bytes).then(|| path.name().to_owned())
    }
}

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
            Self::RecoveryPoint => "diagram.column.recovery-point",
            Self::HighWatermark => "diagram.column.high-watermark",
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

/// Draws the partitions after recovery. With `step`, it marks the partition that is loaded at that
/// step and greys out the later ones.
pub fn draw(
    input: &DiagramInput<'_>,
    folds: ExpandedRowGroups,
    step: Option<u32>,
    width: f64,
) -> Diagram {
    let DiagramInput {
        outcome,
        data,
        language,
        ..
    } = *input;
    let rows = shown_rows(input, folds, step);
    let partitions: Vec<PartitionWithLosses<'_>> = rows
        .iter()
        .filter_map(DiagramRow::single_member)
        .map(|member| PartitionWithLosses::new(input, member))
        .collect();
    let names = names_width(input, &rows, width);
    let has_counts = data.user.iter().any(|member| member.lost > 0);
    let counts_width = if has_counts { COUNTS_WIDTH } else { 0.0 };
    let start_width = widest_offset(
        partitions
            .iter()
            .filter_map(PartitionWithLosses::log_start_offset),
    );
    let end_width = widest_offset(
        partitions
            .iter()
            .filter_map(PartitionWithLosses::log_end_offset),
    )
    .max(text_width(language.text("diagram.column.log-end")));
    let left = names + start_width + 8.0;
    let right = width - end_width - 10.0 - counts_width;
    let area = RowGeometry {
        left,
        scale: Scale::new(0, 1, right - left),
        band: HEADING,
    };

    let mut elements = vec![column_headings(input, &area, has_counts.then_some(width))];
    let mut y = HEADING.bottom() + 10.0;
    for row in &rows {
        let track = area.with_vertical_position(y, BAR_HEIGHT);
        let label = row.draw_label(input, folds, step.is_some(), names, track.band);
        let element = row_with_bars(input, row, label, step, &track);
        elements.push(element.with_children(row.lost_count_label(width, track.band)));
        y += PARTITION_ROW_PITCH;
    }
    if step.is_none()
        && let Some(first) = partitions.first()
        && let Some(close_up) = draw_close_up(input, first, &area, y - 4.0)
    {
        elements.push(close_up);
        y += CloseUp::HEIGHT;
    }
    Diagram {
        width,
        height: y - 4.0,
        label: language.plain(
            "diagram.label.kafka",
            &facts! { partitions = outcome.partitions.len() },
        ),
        elements,
    }
}

/// Returns the rows to draw. The partition that is loaded at `step` always gets a row of its own.
fn shown_rows<'d>(
    input: &DiagramInput<'d>,
    folds: ExpandedRowGroups,
    step: Option<u32>,
) -> Vec<DiagramRow<'d>> {
    let Some(step) = step else {
        return DiagramRow::visible_rows(input.data, folds, MAX_ROWS_IN_RESULT);
    };
    let mut rows = DiagramRow::visible_rows(input.data, folds, MAX_ROWS_AT_STEP);
    let is_loading =
        |member: &TopicOrPartition| PartitionWithLosses::new(input, member).is_loading_at(step);
    let is_shown = rows
        .iter()
        .filter_map(DiagramRow::single_member)
        .any(is_loading);
    let mut members = input.data.user.iter().chain(&input.data.internal);
    if !is_shown && let Some(member) = members.find(|member| is_loading(member)) {
        rows.push(DiagramRow {
            members: std::slice::from_ref(member),
            fold: None,
        });
    }
    rows
}

fn widest_offset(offsets: impl Iterator<Item = i64>) -> f64 {
    offsets
        .map(|offset| text_width(&offset.to_string()))
        .fold(0.0, f64::max)
}

/// Draws a row for one partition or for several collapsed ones. The partition that is loaded at
/// `step` is highlighted.
fn row_with_bars(
    input: &DiagramInput<'_>,
    row: &DiagramRow<'_>,
    label: Element,
    step: Option<u32>,
    track: &RowGeometry,
) -> Element {
    let (class, bars) = match row.single_member() {
        Some(member) => {
            let partition = PartitionWithLosses::new(input, member);
            let is_loading = step.is_some_and(|step| partition.is_loading_at(step));
            let class = if is_loading { "queue chosen" } else { "queue" };
            (class, partition_row(input, &partition, step, track))
        }
        None => ("queue", draw_collapsed_partitions(input, row, step, track)),
    };
    group(class, [label])
        .with_attribute("data-row", row.name(input))
        .with_children(bars)
}

/// Draws the column headings, and between them the legend for the markers of the recovery point and
/// the high watermark.
fn column_headings(
    input: &DiagramInput<'_>,
    area: &RowGeometry,
    counts_end: Option<f64>,
) -> Element {
    let language = input.language;
    let y = HEADING.baseline();
    let name = row_name(
        broker_text(input.outcome, "map.queues", language),
        area.left,
        HEADING,
    );
    let start = language.text("diagram.column.log-start");
    let mut elements = vec![
        name,
        text("count", area.left - 12.0, y, start),
        text(
            "count",
            area.right() + 8.0,
            y,
            language.text("diagram.column.log-end"),
        ),
    ];
    elements
        .extend(counts_end.map(|x| text_ending_at("count", x, y, language.text("diagram.lost"))));
    let mut x = area.left + text_width(start) + 40.0;
    for (checkpoint, top) in CheckpointOffset::ALL.into_iter().zip([6.0, 11.0]) {
        let name = language.text(checkpoint.label_key());
        if x + text_width(name) < area.right() {
            elements.push(checkpoint.draw_marker(
                x,
                VerticalExtent {
                    y: top,
                    height: 0.0,
                },
            ));
            elements.push(text("count", x + 8.0, y, name));
        }
        x += text_width(name) + 24.0;
    }
    group("heading", elements)
}

fn partition_row(
    input: &DiagramInput<'_>,
    partition: &PartitionWithLosses<'_>,
    step: Option<u32>,
    area: &RowGeometry,
) -> Vec<Element> {
    let mut spans = partition.painted_ranges();
    let track = RowGeometry {
        scale: partition.scale(&spans, area.scale.width),
        ..*area
    };
    if let Some(step) = step {
        let deciding = (partition.fate).and_then(|fate| deciding_step(input.outcome, fate));
        let is_undecided = deciding.is_some_and(|deciding| step < deciding);
        for span in &mut spans {
            if !partition.is_reached_by(step) || is_undecided && span.paint.is_loss() {
                span.paint = Paint::NotReached;
            }
        }
    }
    spans.sort_by_key(|span| span.paint.is_loss());
    let band = track.band;
    let y = track.band.baseline();
    let line = path(
        "lane-line",
        format_args!(
            "M{:.1} {:.1}H{:.1}",
            track.left,
            band.y + band.height / 2.0,
            track.right()
        ),
    );
    let mut elements = vec![line];
    elements.extend(spans.iter().map(|span| {
        let title = format!(
            "{} ({}–{})",
            partition.range_label(input, span),
            span.from,
            span.to.saturating_sub(1)
        );
        track.draw_bar(span).with_tooltip(title)
    }));
    for checkpoint in CheckpointOffset::ALL {
        if let Some(offset) = partition.fate.and_then(|fate| checkpoint.offset(fate)) {
            let title = format!("{} {offset}", input.language.text(checkpoint.label_key()));
            elements.push(
                checkpoint
                    .draw_marker(track.x(offset), band)
                    .with_tooltip(title),
            );
        }
    }
    elements.extend(
        partition
            .log_start_offset()
            .map(|start| text_ending_at("mono", track.left - 6.0, y, start.to_string())),
    );
    elements.extend(
        partition
            .log_end_offset()
            .map(|end| text("mono log-end", track.right() + 8.0, y, end.to_string())),
    );
    elements
}

/// Draws a collapsed group of partitions as one stacked bar. Each colour's width is proportional to
/// its number of partitions.
fn draw_collapsed_partitions(
    input: &DiagramInput<'_>,
    row: &DiagramRow<'_>,
    step: Option<u32>,
    area: &RowGeometry,
) -> Vec<Element> {
    let paints = row.members.iter().map(|member| {
        let partition = PartitionWithLosses::new(input, member);
        let worst = partition
            .losses
            .and_then(|losses| losses.classes.keys().next_back());
        match (worst, partition.fate) {
            _ if step.is_some_and(|step| !partition.is_reached_by(step)) => Paint::NotReached,
            (Some(class), _) => Paint::Loss(*class),
            (_, Some(fate)) if fate.cut_bytes() > 0 => Paint::Loss(LossClass::Truncated),
            (_, Some(fate)) if fate.verdict == PartitionVerdict::NotLoaded => Paint::NotReached,
            (_, Some(fate)) if fate.walked_bytes > 0 => Paint::Verified,
            (_, Some(fate)) if fate.bytes == 0 => Paint::Unused,
            _ => Paint::Skipped,
        }
    });
    let paints: Vec<Paint> = paints.collect();
    let mut spans: Vec<PaintedRange> = Vec::new();
    for paint in Paint::ALL {
        let from = spans.last().map_or(0, |span| span.to);
        let count = paints
            .iter()
            .filter(|other| **other == paint)
            .fold(0, |count, _| i64::saturating_add(count, 1));
        spans.extend((count > 0).then(|| PaintedRange {
            from,
            to: from.saturating_add(count),
            paint,
        }));
    }
    let track = RowGeometry {
        scale: Scale::new(0, spans.last().map_or(1, |span| span.to), area.scale.width),
        ..area.with_vertical_position(area.band.y + 2.0, BAR_HEIGHT - 4.0)
    };
    let bar = |span: &PaintedRange| {
        let facts =
            facts! { n = span.length(), state = input.language.text(span.paint.legend_text_key()) };
        track
            .draw_bar(span)
            .with_tooltip(input.language.plain("diagram.partitions", &facts))
    };
    spans.iter().map(bar).collect()
}

/// Draws a magnified view of a partition's first lost offsets, with the name of the segment file
/// that holds them.
fn draw_close_up(
    input: &DiagramInput<'_>,
    partition: &PartitionWithLosses<'_>,
    area: &RowGeometry,
    top: f64,
) -> Option<Element> {
    let spans = partition.painted_ranges();
    let scale = partition.scale(&spans, area.scale.width);
    let mut losses = spans.iter().filter(|span| span.paint.is_loss());
    let first = losses.next()?;
    let run = losses.fold((first.from, first.to), |(from, to), span| {
        (from, if span.from == to { span.to } else { to })
    });
    let is_narrow = scale.x(run.1) - scale.x(run.0) < MIN_READABLE_WIDTH;
    let close_up = CloseUp {
        name: partition.name.to_owned(),
        caption: partition.segment_at(input, first.from),
        range: if is_narrow {
            run
        } else {
            (first.from, first.to)
        },
    };
    Some(close_up.draw(area, top, &spans, &|span| {
        partition.range_label(input, span)
    }))
}

/// Returns a table with the offsets and the losses of each partition.
pub(super) fn partition_offsets_table(input: &DiagramInput<'_>) -> DiagramTable {
    let headings = [
        "diagram.column.partition",
        "diagram.column.log-start",
        CheckpointOffset::RecoveryPoint.label_key(),
        CheckpointOffset::HighWatermark.label_key(),
        "diagram.column.log-end",
        "diagram.column.lost-offsets",
        "diagram.column.lost.kafka",
    ];
    let members = input.data.user.iter().chain(&input.data.internal);
    let rows = members.map(|member| {
        let partition = PartitionWithLosses::new(input, member);
        let [recovery_point, watermark] =
            CheckpointOffset::ALL.map(|checkpoint| checkpoint.offset(partition.fate?));
        let offsets = [
            partition.log_start_offset(),
            recovery_point,
            watermark,
            partition.log_end_offset(),
        ];
        let offsets =
            offsets.map(|offset| offset.map(|offset| offset.to_string()).unwrap_or_default());
        let lost = partition
            .painted_ranges()
            .into_iter()
            .filter(|span| span.paint.is_loss());
        let lost = lost
            .map(|span| (span.from, span.to))
            .reduce(|first, last| (first.0, last.1));
        let lost = lost.map(|(from, to)| format!("{from}–{}", to.saturating_sub(1)));
        let totals = [
            lost.unwrap_or_default(),
            numbers::grouped(long_of(member.lost)),
        ];
        [member.name.clone()]
            .into_iter()
            .chain(offsets)
            .chain(totals)
            .collect()
    });
    DiagramTable {
        headings: headings.map(|key| input.language.text(key)).into(),
        rows: rows.collect(),
    }
}
