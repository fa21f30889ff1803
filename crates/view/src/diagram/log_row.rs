//! Draws rows of coloured ranges, such as the commit log with its losses.

use super::DiagramInput;
use super::damage;
use super::paint::Paint;
use super::svg::{Element, VerticalExtent, shorten_to_width, text};
use crate::common::scale::Scale;
use crate::layout::log_bars::LogRegion;
use storescope_model::contents::loss_map::{DiagramRowLosses, LossClass, LossRange};
use storescope_model::replay::map::StoreStateAtStep;

/// The minimum width in pixels of a lost range, so that even a small loss is visible.
pub(super) const MIN_LOSS_WIDTH: f64 = 5.0;

/// A half-open range of offsets that is drawn with one fill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PaintedRange {
    pub from: i64,
    pub to: i64,
    pub paint: Paint,
}

/// A range with the words that describe it.
pub(super) type LabelledRange = (PaintedRange, String);

impl PaintedRange {
    pub fn new(from: i64, to: i64, paint: Paint) -> Self {
        Self { from, to, paint }
    }

    /// Returns the part of this range that is in `from..to`.
    pub fn within(&self, from: i64, to: i64) -> Option<Self> {
        Some(Self::new(self.from.max(from), self.to.min(to), self.paint))
            .filter(|part| part.from < part.to)
    }

    /// Returns the number of offsets in the range.
    pub fn length(&self) -> i64 {
        self.to.saturating_sub(self.from)
    }
}

/// Inserts `top` into `spans`, and trims or removes the ranges that it overlaps.
pub(super) fn paint_over(spans: &mut Vec<PaintedRange>, top: PaintedRange) {
    if top.from >= top.to {
        return;
    }
    let before = spans.iter().map(|span| PaintedRange {
        to: span.to.min(top.from),
        ..*span
    });
    let after = spans.iter().map(|span| PaintedRange {
        from: span.from.max(top.to),
        ..*span
    });
    let all = before.chain([top]).chain(after);
    *spans = all.filter(|span| span.from < span.to).collect();
}

/// Returns the commit log ranges of the lost messages in one diagram row, in drawing order.
///
/// A message that is only known from a gap in its queue has no log offset. Such a message is drawn
/// only if the log has one likely place for it.
pub(super) fn loss_ranges(
    input: &DiagramInput<'_>,
    losses: &DiagramRowLosses,
) -> Vec<(LossClass, LossRange)> {
    let mut ranges = Vec::new();
    for (class, lost) in &losses.classes {
        ranges.extend(lost.ranges().into_iter().map(|range| (*class, range)));
        if lost.unplaced > 0
            && let Some((from, to)) = estimated_loss_range(input, *class)
        {
            ranges.push((
                *class,
                LossRange {
                    from,
                    to,
                    messages: lost.unplaced,
                    user: 0,
                },
            ));
        }
    }
    ranges
}

/// Returns the most likely log range of losses whose offsets are unknown. Without any hint, it
/// is one byte at the end of the log.
fn estimated_loss_range(input: &DiagramInput<'_>, class: LossClass) -> Option<(i64, i64)> {
    let layout = input.ground;
    let same_class = input.data.losses.log.classes.get(&class);
    let known_ranges = same_class.into_iter().flat_map(|losses| losses.ranges());
    let known: Vec<_> = known_ranges.map(|range| (range.from, range.to)).collect();
    let truncated = enclosing_range(input.outcome.map.dirty.iter().copied());
    let files = &layout.log.files;
    let missing_file = files
        .iter()
        .zip(files.iter().skip(1))
        .map(|(file, next)| (file.to, next.from))
        .find(|(from, to)| from < to);
    let damaged = input
        .data
        .losses
        .damage_in("")
        .map(|range| (range.from, range.to));
    let candidates: Vec<_> = match class {
        LossClass::Truncated => truncated
            .or(enclosing_range(known.into_iter()))
            .into_iter()
            .collect(),
        LossClass::Destroyed if missing_file.is_some() => missing_file.into_iter().collect(),
        LossClass::Destroyed if damaged.clone().next().is_some() => damaged.collect(),
        LossClass::Destroyed => known,
        LossClass::Unreachable | LossClass::Undelivered => {
            enclosing_range(known.into_iter()).into_iter().collect()
        }
    };
    let end = layout.cut.map_or(layout.to, |(offset, _)| offset);
    match candidates[..] {
        [] => Some((end, end.saturating_add(1))),
        [only] => Some(only),
        _ => None,
    }
}

/// Returns the smallest range that contains all of `ranges`.
fn enclosing_range(ranges: impl Iterator<Item = (i64, i64)>) -> Option<(i64, i64)> {
    ranges.reduce(|(from, to), (next_from, next_to)| (from.min(next_from), to.max(next_to)))
}

/// Returns what recovery has done to the log files that overlap `scale`, without the damage and the
/// lost messages. The ranges are not clipped to `scale`.
pub(super) fn scanned_log_ranges(
    input: &DiagramInput<'_>,
    state: &StoreStateAtStep,
    scale: &Scale,
) -> Vec<PaintedRange> {
    let regions = input.ground.log.regions_on(state, scale);
    let mut spans: Vec<PaintedRange> = Vec::new();
    for LogRegion { from, to, tone } in regions {
        let mut paint = match Paint::from_tone(tone) {
            Paint::NotReached => Paint::of_unread(input.outcome, state),
            paint => paint,
        };
        // Padding at the end of a file takes the previous fill if it is narrower than a pixel, so
        // that it does not split a labelled bar.
        let is_invisible = paint == Paint::Unused && scale.x(to) - scale.x(from) < 1.0;
        if is_invisible
            && let Some(previous) = spans.last()
            && previous.to == from
        {
            paint = previous.paint;
        }
        push_or_extend(&mut spans, PaintedRange { from, to, paint });
    }
    spans
}

/// Returns the coloured ranges of the commit log with its damage, and in the final state with its
/// losses. Undelivered and unreachable messages are scattered among healthy ones, and recovery
/// leaves their bytes alone, so only their topics show them.
pub(super) fn log_ranges_at(
    input: &DiagramInput<'_>,
    state: &StoreStateAtStep,
    is_final: bool,
    scale: &Scale,
) -> Vec<PaintedRange> {
    let mut spans = scanned_log_ranges(input, state, scale);
    let damaged = damage::painted(input, "");
    for (class, LossRange { from, to, .. }) in loss_ranges(input, &input.data.losses.log) {
        let is_measured = || damaged.iter().any(|range| range.within(from, to).is_some());
        if is_final
            && class > LossClass::Unreachable
            && !(class == LossClass::Destroyed && is_measured())
        {
            paint_over(&mut spans, PaintedRange::new(from, to, Paint::Loss(class)));
        }
    }
    for (from, to) in input.data.losses.filled.iter().filter(|_| is_final) {
        paint_over(&mut spans, PaintedRange::new(*from, *to, Paint::Filler));
    }
    for range in damaged {
        paint_over(&mut spans, range);
    }
    // A loss may have the same fill as its neighbours.
    let mut joined = Vec::new();
    for span in spans {
        push_or_extend(&mut joined, span);
    }
    joined
}

/// Appends `next`, or extends the last span if `next` continues it with the same fill.
pub(super) fn push_or_extend(spans: &mut Vec<PaintedRange>, next: PaintedRange) {
    match spans.last_mut() {
        Some(last) if last.to == next.from && last.paint == next.paint => last.to = next.to,
        _ => spans.push(next),
    }
}

/// Draws the bold name of a row in a column that is `column_width` pixels wide.
pub(super) fn row_name(name: &str, column_width: f64, band: VerticalExtent) -> Element {
    text(
        "name",
        0.0,
        band.baseline(),
        shorten_to_width(name, column_width - 8.0),
    )
}

/// The position and the scale of one row of a diagram.
#[derive(Clone, Copy)]
pub(super) struct RowGeometry {
    /// The x coordinate of the scale's origin.
    pub left: f64,
    pub scale: Scale,
    pub band: VerticalExtent,
}

impl RowGeometry {
    /// Returns the x coordinate of an offset.
    pub fn x(&self, offset: i64) -> f64 {
        self.left + self.scale.x(offset)
    }

    /// Returns the x coordinate of the row's right end.
    pub fn right(&self) -> f64 {
        self.left + self.scale.width
    }

    /// Returns a row with the same horizontal scale at another vertical position.
    pub(crate) fn with_vertical_position(self, y: f64, height: f64) -> Self {
        Self {
            band: VerticalExtent { y, height },
            ..self
        }
    }

    /// Returns the x coordinate and width of a span. A loss outside the scale is drawn at the
    /// nearest end, so that every loss is visible.
    pub(crate) fn x_and_width(&self, span: &PaintedRange) -> (f64, f64) {
        let least = match span.paint {
            Paint::Loss(_) | Paint::Filler | Paint::Rebuilt => MIN_LOSS_WIDTH,
            _ => 0.0,
        };
        let (x, width) = self.scale.pixel_extent(span.from, span.to, least);
        (self.left + x, width)
    }

    /// Draws one range of offsets as a filled rectangle in this row.
    pub(crate) fn draw_bar(&self, span: &PaintedRange) -> Element {
        span.paint.draw_bar(self.x_and_width(span), self.band)
    }
}
