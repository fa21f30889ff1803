//! Draws rows of coloured ranges, such as the commit log with its losses, and the close-up of a
//! range that is too narrow to see.

use super::DiagramInput;
use super::damage::{self, DESTROYED};
use super::paint::Paint;
use super::svg::{
    Element, VerticalExtent, centred_text, group, path, rect, shorten_to_width, text,
    text_ending_at, text_width,
};
use crate::contents::loss_map::{DiagramRowLosses, LossClass, LossRange};
use crate::language::numbers;
use crate::recovery::replay::map::StoreStateAtStep;
use crate::view_model::common::scale::Scale;
use crate::view_model::layout::log_bars::LogRegion;

/// The minimum width in pixels of a lost range, so that even a small loss is visible.
pub(super) const MIN_LOSS_WIDTH: f64 = 5.0;
/// A lost range that is narrower than this many pixels also gets a magnified view.
pub(super) const MIN_READABLE_WIDTH: f64 = 100.0;

/// A half-open range of offsets that is drawn with one fill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PaintedRange {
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

/// Returns the range that the first span covers together with the spans that adjoin it.
pub(super) fn first_contiguous_run<'s>(
    mut spans: impl Iterator<Item = &'s PaintedRange>,
) -> Option<(i64, i64)> {
    let first = spans.next()?;
    let end = spans.fold(
        first.to,
        |end, span| if span.from == end { span.to } else { end },
    );
    Some((first.from, end))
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
        let mut paint = Paint::from_tone(tone);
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
/// losses. Undelivered messages are scattered among healthy ones, so only their topics show them.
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
            && class != LossClass::Undelivered
            && !(class == LossClass::Destroyed && is_measured())
        {
            paint_over(&mut spans, PaintedRange::new(from, to, Paint::Loss(class)));
        }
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

/// Returns a label with a span's size and state, such as `12 MiB truncated`. A span of scattered
/// losses also covers other messages, so it gets no size.
pub(super) fn size_and_state_label(input: &DiagramInput<'_>, span: &PaintedRange) -> String {
    let state = input.state_name(span.paint);
    match span.paint {
        DESTROYED => damage::at(input, "", span.from)
            .map_or_else(|| state.to_owned(), |range| damage::describe(input, range)),
        Paint::Loss(LossClass::Unreachable | LossClass::Undelivered) => state.to_owned(),
        _ => format!("{} {state}", numbers::bytes(span.length())),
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
    pub fn with_vertical_position(self, y: f64, height: f64) -> Self {
        Self {
            band: VerticalExtent { y, height },
            ..self
        }
    }

    /// Returns the x coordinate and width of a span. A loss outside the scale is drawn at the
    /// nearest end, so that every loss is visible.
    pub fn x_and_width(&self, span: &PaintedRange) -> (f64, f64) {
        let least = match span.paint {
            Paint::Loss(_) | Paint::Rebuilt => MIN_LOSS_WIDTH,
            _ => 0.0,
        };
        let (x, width) = self.scale.pixel_extent(span.from, span.to, least);
        (self.left + x, width)
    }

    /// Draws one range of offsets as a filled rectangle in this row.
    pub fn draw_bar(&self, span: &PaintedRange) -> Element {
        span.paint.draw_bar(self.x_and_width(span), self.band)
    }

    /// Draws ranges as bars, with the losses on top. Each bar gets `label` as its tooltip, and also
    /// as visible text if that fits.
    pub fn labelled_bars(
        &self,
        spans: &[PaintedRange],
        label: &dyn Fn(&PaintedRange) -> String,
    ) -> Vec<Element> {
        let mut spans = spans.to_vec();
        spans.sort_by_cached_key(|span| match span.paint {
            Paint::Loss(class) => Some(class),
            _ => None,
        });
        let bars = spans
            .iter()
            .map(|span| self.draw_bar(span).with_tooltip(label(span)));
        let labels = spans
            .iter()
            .filter_map(|span| self.draw_bar_label(span, label(span)));
        bars.chain(labels).collect()
    }

    /// Draws a label on a plate in the middle of a bar. Returns `None` if the bar is too narrow, or
    /// extends beyond the scale.
    fn draw_bar_label(&self, span: &PaintedRange, label: String) -> Option<Element> {
        const PADDING: f64 = 8.0;
        const PLATE_ASCENT: f64 = 12.0;
        const PLATE_HEIGHT: f64 = 16.0;
        let (x, width) = self.x_and_width(span);
        let is_inside = self.scale.contains(span.from) && self.scale.contains(span.to);
        let plate_width = text_width(&label) + PADDING;
        let fits = plate_width + PADDING <= width;
        if !is_inside || !fits {
            return None;
        }
        let band = VerticalExtent {
            y: self.band.baseline() - PLATE_ASCENT,
            height: PLATE_HEIGHT,
        };
        let centre = x + width / 2.0;
        let plate =
            rect("", (centre - plate_width / 2.0, plate_width), band).with_attribute("rx", 3);
        let label =
            text("", centre, self.band.baseline(), label).with_attribute("text-anchor", "middle");
        Some(group("bar-label", [plate, label]).with_attribute("data-names", span.paint.id()))
    }
}

/// A magnified view of one range of a row.
pub(super) struct CloseUp {
    pub name: String,
    /// A second line below the bar, such as the name of the file.
    pub caption: Option<String>,
    pub range: (i64, i64),
}

impl CloseUp {
    pub const HEIGHT: f64 = 54.0;

    /// Returns a scale on which the magnified range takes about three fifths of the width.
    pub fn scale(&self, width: f64) -> Scale {
        let (from, to) = self.range;
        let margin = (to.saturating_sub(from) / 3).max(1);
        Scale::new(
            from.saturating_sub(margin),
            to.saturating_add(margin),
            width,
        )
    }

    /// Draws the close-up of `spans`, with its upper edge at the y coordinate `top` and the same
    /// width as `row`.
    pub fn draw(
        &self,
        row: &RowGeometry,
        top: f64,
        spans: &[PaintedRange],
        label: &dyn Fn(&PaintedRange) -> String,
    ) -> Element {
        const TOP_MARGIN: f64 = 10.0;
        const BAR_HEIGHT: f64 = 26.0;
        let scale = self.scale(row.scale.width);
        let track = RowGeometry {
            scale,
            ..row.with_vertical_position(top + TOP_MARGIN, BAR_HEIGHT)
        };
        let visible: Vec<PaintedRange> = spans
            .iter()
            .filter(|span| span.to > scale.from && span.from < scale.to)
            .copied()
            .collect();
        group("close-up", [row_name(&self.name, row.left, track.band)])
            .with_children(track.labelled_bars(&visible, label))
            .with_children(self.draw_annotations(&track))
    }

    /// Draws a tick and the offset below each end of the range, and the caption if it fits between.
    fn draw_annotations(&self, track: &RowGeometry) -> Vec<Element> {
        const BASELINE_OFFSET: f64 = 13.0;
        const TICK_GAP: f64 = 3.0;
        const TICK_LENGTH: u32 = 5;
        let (from, to) = self.range;
        let left = track.x(from);
        let right = track.x(to);
        let bottom = track.band.bottom();
        let baseline = bottom + BASELINE_OFFSET;
        let tick = |x: f64| path("line", format_args!("M{x:.1} {bottom:.1}v{TICK_LENGTH}"));
        let mut elements = vec![
            tick(left),
            tick(right),
            text_ending_at("mono", left - TICK_GAP, baseline, from.to_string()),
            text("mono", right + TICK_GAP, baseline, to.to_string()),
        ];
        if let Some(caption) = &self.caption
            && text_width(caption) <= right - left
        {
            let centre = left.midpoint(right);
            elements.push(centred_text(
                "mono",
                centre,
                baseline,
                (left, right),
                caption.clone(),
            ));
        }
        elements
    }
}
