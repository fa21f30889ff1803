//! Draws the bars, labels and axes that the tracks of both brokers share, from top to bottom.

use super::{Subject, Track, TrackOptions, Tracks, axis, readout};
use crate::contents::log_records::{LogRecord, LogSlice, LogWindow, WindowRequest};
use crate::decode::num::long_len;
use crate::facts;
use crate::language::{keys, numbers};
use crate::view_model::common::scale::{self, Scale};
use crate::view_model::diagram::damage::{self, DESTROYED};
use crate::view_model::diagram::log_row::{
    LabelledRange, PaintedRange, RowGeometry, paint_over, row_name,
};
use crate::view_model::diagram::paint::Paint;
use crate::view_model::diagram::svg::{
    Element, VerticalExtent, centred_text, group, path, rect, text, text_width,
};
use crate::view_model::diagram::{Diagram, DiagramInput};

/// The height of a line of text.
pub(super) const LINE: f64 = 16.0;
/// The least distance between two ticks.
const TICK_SPACING: f64 = 130.0;
const LABEL_PADDING: f64 = 8.0;

/// The tracks while they are drawn.
pub(super) struct Canvas<'c> {
    pub input: DiagramInput<'c>,
    pub options: TrackOptions<'c>,
    pub tracks: Tracks,
    /// The y coordinate below everything that has been drawn.
    pub y: f64,
    /// The factor by which the rows are enlarged to fill the height.
    pub stretch: f64,
}

impl<'c> Canvas<'c> {
    pub fn new(input: &DiagramInput<'c>, options: &TrackOptions<'c>) -> Self {
        let TrackOptions { width, log, .. } = *options;
        let (left, counts_width) = if width < 600.0 {
            (120.0, 44.0)
        } else {
            (
                if width < 1300.0 {
                    super::NAMES_WIDTH
                } else {
                    200.0
                },
                64.0,
            )
        };
        let window = options
            .window
            .or_else(|| axis::partition_window(input, log));
        let (from, to) = window.unwrap_or_else(|| axis::default_window(input, log));
        let scale = Scale::new(from, to, width - left - counts_width);
        let facts = facts! { name = log.to_owned(), from = from, to = to };
        let tracks = Tracks {
            diagram: Diagram {
                width,
                height: 0.0,
                label: input.phrase(keys::TRACKS_LABEL, &facts),
                elements: Vec::new(),
            },
            left,
            scale,
            top: 0.0,
            bottom: 0.0,
            request: WindowRequest {
                slice: LogSlice {
                    log: log.to_owned(),
                    from,
                    to,
                },
                ticks: ticks(&scale),
                focus: None,
            },
            is_final: options.is_final,
            rows: Vec::new(),
            scanned: Vec::new(),
            overview: None,
            boxes: Vec::new(),
        };
        let records = (options.records).filter(|window| window.request.slice.log == log);
        Self {
            input: *input,
            options: TrackOptions {
                window,
                records,
                ..*options
            },
            tracks,
            y: 0.0,
            stretch: 1.0,
        }
    }

    pub fn finish(mut self) -> Tracks {
        self.tracks.diagram.height = self.y;
        self.tracks
    }

    pub fn add(&mut self, elements: impl IntoIterator<Item = Element>) {
        self.tracks.diagram.elements.extend(elements);
    }

    pub fn is_compact(&self) -> bool {
        self.options.height.is_none()
    }

    /// Chooses the size of the rows. Without any stretch they take `rows` pixels, and everything
    /// else takes `fixed` pixels.
    pub fn fit(&mut self, fixed: f64, rows: f64) {
        let stretch = |height: f64| ((height - fixed) / rows).clamp(0.65, 2.6);
        self.stretch = self.options.height.map_or(0.65, stretch);
    }

    /// Reserves a row that does not stretch.
    pub fn next_line(&mut self, height: f64) -> RowGeometry {
        let band = VerticalExtent { y: self.y, height };
        self.y += height;
        RowGeometry {
            left: self.tracks.left,
            scale: self.tracks.scale,
            band,
        }
    }

    /// Reserves a row after a gap. Both stretch.
    pub fn next_row(&mut self, gap: f64, height: f64) -> RowGeometry {
        self.y += (gap * self.stretch).floor();
        self.next_line((height * self.stretch).floor())
    }

    /// Returns the answer with all records in view, if they are few enough to be drawn singly.
    pub fn resolved(&self) -> Option<&'c LogWindow> {
        const MIN_PIXELS: f64 = 1.2;
        let room = self.tracks.scale.width / MIN_PIXELS;
        (self.options.records).filter(|window| {
            window.is_complete && scale::to_float(long_len(window.records.len())) <= room
        })
    }

    /// Draws the offsets and their times. `marker` is an offset with a label that takes precedence.
    pub fn draw_axis(&mut self, marker: Option<&(i64, String)>) {
        let (offsets, times) = (self.next_line(LINE), self.next_line(LINE));
        let taken = marker.map(|(offset, label)| label_extent(&offsets, *offset, label));
        let known = self.options.records.map_or(&[][..], |window| &window.times);
        let ends = known.first().zip(known.last());
        let is_brief = ends.is_some_and(|((_, first), (_, last))| first.abs_diff(*last) < 10_000);
        let mut elements = Vec::new();
        let (mut free_from, mut shown_day) = (0.0, None);
        for &tick in &self.tracks.request.ticks {
            let time_ms = known
                .iter()
                .find(|(offset, _)| *offset == tick)
                .map(|(_, ms)| *ms);
            let day = time_ms.map(|ms| self.input.language.day(ms, false));
            let time = time_ms.zip(day.as_ref()).map(|(ms, day)| {
                let time = match is_brief {
                    true => numbers::time_of_day(ms),
                    false => numbers::time_of_day_in_seconds(ms),
                };
                if shown_day.as_ref() == Some(day) {
                    time
                } else {
                    format!("{day} {time}")
                }
            });
            let x = offsets.x(tick);
            let number_width = text_width(&tick.to_string());
            let end = x + number_width.max(time.as_deref().map_or(0.0, text_width));
            let is_taken = taken.is_some_and(|(from, to)| {
                x < to + LABEL_PADDING && x + number_width + LABEL_PADDING > from
            });
            if is_taken || x < free_from || end > self.options.width {
                continue;
            }
            (free_from, shown_day) = (end + LINE, day.or(shown_day));
            elements.push(text("tick", x, offsets.band.baseline(), tick.to_string()));
            elements.extend(time.map(|time| text("time", x, times.band.baseline(), time)));
            elements.push(path("line", format_args!("M{x:.1} {:.1}v4", self.y)));
        }
        let name = |key, row: RowGeometry| {
            text(
                "count",
                0.0,
                row.band.baseline(),
                self.input.phrase(key, &facts! {}),
            )
        };
        elements.push(name(keys::TRACKS_OFFSET, offsets));
        elements.extend(ends.map(|_| name(keys::TRACKS_TIME, times)));
        self.add([group("axis", elements)]);
        self.tracks.top = self.y;
        self.y += 4.0;
    }

    /// Ends the rows that share the scale, and draws the line of the log's new end across them.
    pub fn draw_log_end(&mut self, marker: Option<(i64, String)>, truncates: bool) {
        self.y += 4.0;
        self.tracks.bottom = self.y;
        let Some((offset, label)) = marker else {
            return;
        };
        let row = self.next_line(0.0);
        let (from, to) = label_extent(&row, offset, &label);
        let top = self.tracks.top - LINE;
        let parts = [
            path("", format_args!("M{:.1} {top}V{}", row.x(offset), self.y)),
            centred_text("", from.midpoint(to), top - 4.0, (from, to), label),
        ];
        let class = if truncates {
            "process-offset truncates"
        } else {
            "process-offset"
        };
        self.add([group(class, parts).with_attribute("data-value", offset)]);
    }

    /// Draws the log's own row with a gap at each of `file_starts`, and names its damage below it.
    pub fn draw_log(&mut self, ranges: Vec<LabelledRange>, file_starts: &[i64]) {
        const MAX_FILE_EDGES: usize = 100;
        let row = self.next_row(0.0, 38.0);
        let name = self.input.phrase(keys::MAP_LOG, &facts! {});
        let mut log = group("log", [row_name(&name, row.left, row.band)])
            .with_children(self.draw_track(name, &row, Subject::Log, ranges));
        if file_starts.len() <= MAX_FILE_EDGES {
            let inner = file_starts
                .iter()
                .filter(|start| (row.scale.from.saturating_add(1)..row.scale.to).contains(start));
            let edge =
                |start: &i64| format!("M{:.1} {}v{}", row.x(*start), row.band.y, row.band.height);
            log.children
                .push(path("file-edge", inner.map(edge).collect::<String>()));
            // The labels are drawn over the edges.
            log.children.sort_by_key(|child| child.tag == "text");
        }
        let mut records = self
            .resolved()
            .into_iter()
            .flat_map(|window| &window.records);
        if let Some(chosen) = self.options.chosen
            && let Some(record) = records.find(|record| record.contains(chosen))
        {
            let batch = PaintedRange::new(record.batch.0, record.batch.1, DESTROYED);
            log.children
                .push(rect("spot", row.x_and_width(&batch), row.band));
        }
        self.add([log]);
        self.draw_damage_names();
    }

    fn draw_damage_names(&mut self) {
        let (input, row) = (self.input, self.next_line(LINE));
        let mut free_from = 0.0;
        for range in input.data.losses.damage_in(self.options.log) {
            let name = damage::name(&input, range);
            // Digits are wider than the average letter.
            let (at, width) = (row.x(range.from), text_width(&name) * 1.1);
            // The line of the log's new end usually runs along the left edge of the damage.
            let x = if at + 4.0 + width <= self.options.width {
                at + 4.0
            } else {
                at - width
            };
            if row.scale.overlaps(range.from, range.to) && x >= free_from {
                free_from = x + width + LABEL_PADDING;
                self.add([text("damage-name", x, row.band.baseline(), name)]);
            }
        }
    }

    /// Draws a row as bars, or as single messages where those are known.
    pub fn draw_track(
        &mut self,
        name: String,
        row: &RowGeometry,
        subject: Subject,
        mut ranges: Vec<LabelledRange>,
    ) -> Vec<Element> {
        // A loss beyond the end of the axis is drawn at that end.
        let shows_all = self.options.window.is_none();
        ranges.retain(|(range, _)| {
            (range.to >= row.scale.from && range.from < row.scale.to)
                || (shows_all && range.paint == DESTROYED)
        });
        let track = Track {
            name,
            band: row.band,
            subject,
            ranges,
        };
        let elements = match (self.resolved(), &track.subject) {
            (None, Subject::Queues(_)) => bars(row, track.ranges.iter().map(|(range, _)| *range)),
            (None, _) | (_, Subject::Ranges) => labelled_bars(row, &track.ranges),
            (Some(window), _) => self.draw_messages(row, &track, window),
        };
        self.tracks.rows.push(track);
        elements
    }

    fn draw_messages(&self, row: &RowGeometry, track: &Track, window: &LogWindow) -> Vec<Element> {
        let LogSlice { from, to, .. } = window.request.slice;
        let is_log = matches!(track.subject, Subject::Log);
        let mut rest = Vec::new();
        for (range, _) in &track.ranges {
            if is_log && matches!(range.paint, Paint::Unused | DESTROYED) {
                rest.push(*range);
                continue;
            }
            // While the user pans, the answer covers only a part of the view.
            rest.extend(
                [(row.scale.from, from), (to, row.scale.to)]
                    .iter()
                    .filter_map(|(from, to)| range.within(*from, *to)),
            );
        }
        let paint_of = |record: &LogRecord| {
            readout::paint_in_row(&self.input, self.options.state, &self.tracks, track, record)
        };
        let visible = (window.records.iter())
            .filter(|record| record.to > row.scale.from && record.from < row.scale.to);
        let painted: Vec<_> = visible
            .filter_map(|record| Some((paint_of(record)?, record)))
            .collect();
        let mut elements = bars(row, rest.into_iter());
        // One path for each fill keeps a thousand messages cheap to draw.
        for paint in Paint::ALL {
            let outline = |(_, record): &(Paint, &LogRecord)| {
                let (x, width) = row.scale.pixel_extent(record.from, record.to, 1.0);
                let width = width - (width / 4.0).min(2.0);
                format!(
                    "M{:.1} {}h{width:.1}v{}h-{width:.1}z",
                    row.left + x,
                    row.band.y,
                    row.band.height
                )
            };
            let outlines: Vec<String> = painted
                .iter()
                .filter(|(own, _)| *own == paint)
                .map(outline)
                .collect();
            if !outlines.is_empty() {
                let messages = path(
                    &format!("messages ground-{}", paint.id()),
                    outlines.concat(),
                );
                elements.push(
                    messages
                        .with_attribute("data-paint", paint.id())
                        .with_attribute("data-messages", outlines.len()),
                );
            }
        }
        elements
    }

    /// Draws a frame around the visible offsets on `row`, where a drag moves them.
    pub fn draw_window_frame(&mut self, row: RowGeometry) -> (f64, f64) {
        let Scale { from, to, .. } = self.tracks.scale;
        let (x, width) = row.scale.pixel_extent(from, to, 4.0);
        let band = VerticalExtent {
            y: row.band.y - 3.0,
            height: row.band.height + 6.0,
        };
        self.add([rect("window-frame", (row.left + x, width), band).with_attribute("rx", 3)]);
        self.tracks.overview = Some(row);
        (row.left + x, row.left + x + width)
    }
}

/// Returns the first offset of a scale, and round ones after it.
fn ticks(scale: &Scale) -> Vec<i64> {
    let step = scale::round_step(
        scale.to.saturating_sub(scale.from),
        scale.width / TICK_SPACING,
    );
    let next = |tick: &i64| tick.div_euclid(step).checked_add(1)?.checked_mul(step);
    let ticks = std::iter::successors(Some(scale.from), next);
    ticks.take_while(|tick| *tick <= scale.to).collect()
}

/// Returns the x coordinates of a bold label that is centred on an offset, as far as it fits.
fn label_extent(row: &RowGeometry, offset: i64, label: &str) -> (f64, f64) {
    const OVERHANG: f64 = 40.0;
    let width = text_width(label) * 1.1;
    let from = (row.x(offset) - width / 2.0).min(row.right() + OVERHANG - width);
    let from = from.max(row.left - OVERHANG);
    (from, from + width)
}

/// Draws ranges in their order, but damage last because it is widened. A bar that adds less than a
/// pixel to the previous one of its fill is left out.
pub(super) fn bars(row: &RowGeometry, ranges: impl Iterator<Item = PaintedRange>) -> Vec<Element> {
    let (damaged, mut all): (Vec<_>, Vec<_>) = ranges.partition(|range| range.paint == DESTROYED);
    all.extend(damaged);
    all.dedup_by(|next, last| {
        let joins = next.paint == last.paint
            && next.from >= last.from
            && row.x(next.from) - row.x(last.to) < 1.0;
        if joins {
            last.to = last.to.max(next.to);
        }
        joins
    });
    all.iter().map(|range| row.draw_bar(range)).collect()
}

/// Draws ranges, each with its label if that fits into a part that no later range covers.
fn labelled_bars(row: &RowGeometry, ranges: &[LabelledRange]) -> Vec<Element> {
    let mut elements = bars(row, ranges.iter().map(|(range, _)| *range));
    for (index, (range, label)) in ranges.iter().enumerate() {
        let has_room = |part: &PaintedRange| fits(label, row.x_and_width(part).1);
        if range.paint == DESTROYED || row.band.height < 13.0 || !has_room(range) {
            continue;
        }
        let mut parts = vec![*range];
        for (later, _) in ranges.iter().skip(index.saturating_add(1)) {
            paint_over(
                &mut parts,
                PaintedRange {
                    paint: DESTROYED,
                    ..*later
                },
            );
            parts.retain(|part| part.paint != DESTROYED);
        }
        let part = parts.into_iter().find(has_room);
        elements.extend(part.map(|part| label_on(range.paint, row.x(part.from), row.band, label)));
    }
    elements
}

/// Returns true if a label fits into a bar of this width.
pub(super) fn fits(label: &str, width: f64) -> bool {
    text_width(label) + LABEL_PADDING <= width
}

/// Writes a label on a bar that begins at `x`.
pub(super) fn label_on(paint: Paint, x: f64, band: VerticalExtent, label: &str) -> Element {
    let class = format!("on-bar on-{}", paint.id());
    text(&class, x + LABEL_PADDING, band.baseline(), label)
}
