//! Draws the bars, labels and axes that the tracks of both brokers share, from top to bottom.

use super::retention::Expiry;
use super::{Subject, Track, TrackOptions, Tracks, axis, problems, readout};
use crate::common::scale::{self, Scale};
use crate::diagram::damage::{self, DESTROYED};
use crate::diagram::log_row::{LabelledRange, PaintedRange, RowGeometry, paint_over, row_name};
use crate::diagram::paint::Paint;
use crate::diagram::pin::{Pin, Pins, SiteKind};
use crate::diagram::rows::names_width;
use crate::diagram::svg::{
    Element, VerticalExtent, centred_text, group, path, rect, text, text_ending_at, text_width,
};
use crate::diagram::{Diagram, DiagramInput};
use storescope_bytes::decode::num::long_len;
use storescope_language::{keys, numbers};
use storescope_model::contents::log_records::{LogRecord, LogSlice, LogWindow, WindowRequest};
use storescope_model::facts;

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
    pub pins: Pins<'c>,
    /// See [`super::draw_summary`].
    pub is_summary: bool,
    /// See [`super::draw_log_and_queues`].
    pub is_basic: bool,
    /// True if the caller has chosen the visible offsets.
    is_zoomed: bool,
    /// The number and the drawing of each pin. They are drawn last, on top of everything.
    placed: Vec<(usize, Element)>,
}

impl<'c> Canvas<'c> {
    pub fn new(
        input: &DiagramInput<'c>,
        options: &TrackOptions<'c>,
        pins: Pins<'c>,
        is_summary: bool,
    ) -> Self {
        const NAMED_ROWS: usize = 6;
        let TrackOptions { width, log, .. } = *options;
        let (left, counts_width) = match width {
            ..600.0 => (120.0, 44.0),
            ..1300.0 if is_summary => {
                let needed = names_width(input.data, NAMED_ROWS, log);
                (needed.min(width / 4.0).max(super::NAMES_WIDTH), 64.0)
            }
            ..1300.0 => (super::NAMES_WIDTH, 64.0),
            _ => (200.0, 64.0),
        };
        let mut window = options
            .window
            .or_else(|| axis::partition_window(input, log));
        let (mut from, mut to) = window.unwrap_or_else(|| axis::default_window(input, log));
        if is_summary && options.window.is_none() {
            let pinned = pins.sites().filter_map(|(_, site)| site.offset_in(log));
            for offset in pinned.chain(axis::loss_bounds(input, log)) {
                (from, to) = (from.min(offset), to.max(offset));
            }
            window = window.map(|_| (from, to));
        }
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
            filled: input.data.losses.filled.clone(),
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
            pins,
            is_summary,
            is_basic: false,
            is_zoomed: options.window.is_some(),
            placed: Vec::new(),
        }
    }

    /// Returns true if the picture shows how the checkpoint chooses the first file to scan.
    pub(crate) fn has_checkpoint(&self) -> bool {
        !self.is_summary && !self.is_basic
    }

    pub fn finish(mut self) -> Tracks {
        let pins = self.placed.into_iter().map(|(_, element)| element);
        self.tracks.diagram.elements.extend(pins);
        self.tracks.diagram.height = self.y;
        self.tracks
    }

    pub fn add(&mut self, elements: impl IntoIterator<Item = Element>) {
        self.tracks.diagram.elements.extend(elements);
    }

    pub(crate) fn place_pin(&mut self, pin: &Pin, centre: (f64, f64)) {
        let element = self.pins.draw(&self.input, pin, centre);
        self.placed.push((pin.number, element));
    }

    pub(crate) fn has_placed(&self, pin: &Pin) -> bool {
        self.placed.iter().any(|(number, _)| *number == pin.number)
    }

    pub(crate) fn is_compact(&self) -> bool {
        self.options.height.is_none() && !self.is_summary
    }

    /// Chooses the size of the rows. Without any stretch they take `rows` pixels, and everything
    /// else takes `fixed` pixels.
    pub(crate) fn fit(&mut self, fixed: f64, rows: f64) {
        let (usual, most) = if self.is_summary {
            (0.8, 1.2)
        } else {
            (0.65, 2.6)
        };
        let fixed = fixed + problems::height(self);
        let stretch = |height: f64| ((height - fixed) / rows).clamp(0.65, most);
        self.stretch = self.options.height.map_or(usual, stretch);
    }

    /// Reserves a row that does not stretch.
    pub(crate) fn next_line(&mut self, height: f64) -> RowGeometry {
        let band = VerticalExtent { y: self.y, height };
        self.y += height;
        RowGeometry {
            left: self.tracks.left,
            scale: self.tracks.scale,
            band,
        }
    }

    /// Reserves a row after a gap. Both stretch.
    pub(crate) fn next_row(&mut self, gap: f64, height: f64) -> RowGeometry {
        self.y += (gap * self.stretch).floor();
        self.next_line((height * self.stretch).floor())
    }

    /// Returns the answer with all records in view, if they are few enough to be drawn singly.
    pub fn resolved(&self) -> Option<&'c LogWindow> {
        const MIN_PIXELS: f64 = 1.2;
        let room = self.tracks.scale.width / MIN_PIXELS;
        // A summary shows them only from close up, because bars have labels.
        let wants_messages = !self.is_summary || self.is_zoomed;
        (self.options.records).filter(|window| {
            wants_messages
                && window.is_complete
                && scale::to_float(long_len(window.records.len())) <= room
        })
    }

    /// Draws the offsets and their times. `marker` is an offset with a label that takes precedence.
    pub(crate) fn draw_axis(&mut self, marker: Option<&(i64, String)>) {
        let (offsets, times) = (self.next_line(LINE), self.next_line(LINE));
        let taken = marker.map(|(offset, label)| label_extent(&offsets, *offset, label));
        let samples = self.sampled_times();
        let (ticks, known) = match self.options.records {
            None if !samples.is_empty() => (self.ticks_around(&samples), &samples[..]),
            records => {
                let times = records.map_or(&[][..], |window| &window.times);
                (self.tracks.request.ticks.clone(), times)
            }
        };
        let ends = known.first().zip(known.last());
        let is_brief = ends.is_some_and(|((_, first), (_, last))| first.abs_diff(*last) < 10_000);
        let mut elements = Vec::new();
        let (mut free_from, mut shown_day) = (0.0, None);
        for tick in ticks {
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
        let has_times = elements
            .iter()
            .any(|it| it.attribute("class") == Some("time"));
        elements.extend(has_times.then(|| name(keys::TRACKS_TIME, times)));
        self.add([group("axis", elements)]);
        self.tracks.top = self.y;
        self.y += 4.0;
    }

    /// Returns the offsets of `samples`, and the regular ticks where recovery has noted no time.
    fn ticks_around(&self, samples: &[(i64, i64)]) -> Vec<i64> {
        let scale = &self.tracks.scale;
        let sampled = samples.iter().map(|(offset, _)| *offset);
        let is_free = |tick: &i64| {
            let mut distances = sampled.clone().map(|it| scale.x(it) - scale.x(*tick));
            distances.all(|distance| distance.abs() >= TICK_SPACING)
        };
        let regular = self.tracks.request.ticks.iter().copied().filter(is_free);
        let mut ticks: Vec<_> = regular.chain(sampled.clone()).collect();
        ticks.sort();
        ticks
    }

    /// Returns some of the times that recovery has noted, for an axis whose records will not be
    /// read.
    fn sampled_times(&self) -> Vec<(i64, i64)> {
        let (outcome, scale) = (self.input.outcome, &self.tracks.scale);
        if !(self.is_summary || self.options.lacks_files) {
            return Vec::new();
        }
        let losses = &self.input.data.losses;
        let all: Vec<_> = if outcome.broker.has_partitions() {
            let logs = losses.times.iter();
            let shown = logs.filter(|times| times.log.as_str() == self.tracks.request.slice.log);
            shown.flat_map(|times| &times.samples).collect()
        } else {
            outcome.map.clock.iter().chain(&losses.last_time).collect()
        };
        let all = all.into_iter();
        let mut samples =
            Vec::from_iter(all.filter(|it| it.1 > 0 && scale.contains(it.0)).copied());
        samples.sort_unstable();
        samples.dedup_by(|next, last| scale.x(next.0) - scale.x(last.0) < TICK_SPACING);
        samples
    }

    /// Returns a vertical line from `top` to the current position, with a gap at each text.
    fn line_around_texts(&self, x: f64, top: f64) -> String {
        let elements = self.tracks.diagram.elements.iter();
        let texts = (elements.flat_map(Element::descendants)).filter_map(Element::text_box);
        let crossed = texts.filter(|(xs, y)| xs.contains(&x) && *y > top);
        let mut baselines = Vec::from_iter(crossed.map(|(_, y)| y));
        baselines.sort_by(f64::total_cmp);
        let gap = |y: &f64| format!("V{:.1}M{x:.1} {:.1}", y - 11.0, y + 3.0);
        let gaps: String = baselines.iter().map(gap).collect();
        format!("M{x:.1} {top}{gaps}V{}", self.y)
    }

    /// Ends the rows that share the scale, and draws the line of the log's new end across them.
    pub(crate) fn draw_log_end(&mut self, marker: Option<(i64, String)>, truncates: bool) {
        self.y += 4.0;
        self.tracks.bottom = self.y;
        let Some((offset, label)) = marker else {
            return;
        };
        let row = self.next_line(0.0);
        let (from, to) = label_extent(&row, offset, &label);
        let top = self.tracks.top - LINE;
        let parts = [
            path("", self.line_around_texts(row.x(offset), top)),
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
    pub(crate) fn draw_log(&mut self, ranges: Vec<LabelledRange>, file_starts: &[i64]) {
        const MAX_FILE_EDGES: usize = 100;
        problems::draw_above_log(self);
        let row = self.next_row(0.0, 38.0);
        let name = self.input.phrase(keys::MAP_LOG, &facts! {});
        let destroyed = ranges
            .iter()
            .filter(|(range, _)| range.paint.marks_damage());
        let destroyed = Vec::from_iter(destroyed.cloned());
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
            log.children
                .sort_by_key(|child| matches!(child.tag, "text" | "g"));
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
        self.draw_annotations(&row, destroyed);
    }

    /// Marks what retention deletes and where an earlier startup truncated the log. Names these and
    /// the damage in the line below the log's `row`. A `destroyed` range that has no damaged bytes,
    /// such as an empty file, is named by its label.
    fn draw_annotations(&mut self, row: &RowGeometry, destroyed: Vec<LabelledRange>) {
        let (input, log) = (self.input, self.options.log);
        let damage = input.data.losses.damage_in(log);
        let damage = damage.filter(|range| row.scale.overlaps(range.from, range.to));
        let name = |it| damage::name_with_fillers(&input, it);
        let mut names = Vec::from_iter(damage.map(|it| (it.from, "damage-name", name(it))));
        for (range, label) in destroyed {
            let mut damage = input.data.losses.damage_in(log);
            if row.scale.overlaps(range.from, range.to)
                && !damage.any(|it| it.from <= range.to && range.from <= it.to)
            {
                names.push((range.from, "damage-name", label));
            }
        }
        if let Some(expiry) = Expiry::of(self, log) {
            self.add(expiry.draw(row));
            let label = (expiry.from, "expiry-name", expiry.label(self));
            names.extend((expiry.from < row.scale.to).then_some(label));
        }
        for (_, site) in self.pins.sites() {
            if let SiteKind::EarlierTruncation(offset) = site.kind
                && site.offset_in(log).is_some_and(|it| row.scale.contains(it))
            {
                let line = format!(
                    "M{:.1} {}v{}",
                    row.x(offset),
                    row.band.y,
                    row.band.height + 4.0
                );
                self.add([path("earlier-truncation", line)]);
                names.push((
                    offset,
                    "damage-name",
                    input.phrase(keys::TRACKS_EARLIER, &facts! {}),
                ));
            }
        }
        names.sort();
        self.draw_names(names);
    }

    /// Draws a line with a name of the given class at each offset that has room for it.
    fn draw_names(&mut self, names: Vec<(i64, &str, String)>) {
        let row = self.next_line(LINE);
        let mut free_from = 0.0;
        for (offset, class, name) in names {
            let (at, width) = (row.x(offset), text_width(&name));
            // The line of the log's new end usually runs along the left edge of the damage.
            let fits_right = at + 4.0 + width <= self.options.width;
            let x = if fits_right { at + 4.0 } else { at - width };
            if x >= free_from {
                free_from = x + width + LABEL_PADDING;
                self.add([match fits_right {
                    true => text(class, x, row.band.baseline(), name),
                    false => text_ending_at(class, at, row.band.baseline(), name),
                }]);
            }
        }
    }

    /// Draws a row as bars, or as single messages where those are known.
    pub(crate) fn draw_track(
        &mut self,
        name: String,
        row: &RowGeometry,
        subject: Subject,
        mut ranges: Vec<LabelledRange>,
    ) -> Vec<Element> {
        // A loss beyond the end of the axis is drawn at that end.
        let shows_all = self.options.window.is_none();
        let is_kept = |paint: Paint| paint == DESTROYED || self.is_summary && paint.is_loss();
        ranges.retain(|(range, _)| {
            (range.to >= row.scale.from && range.from < row.scale.to)
                || (shows_all && is_kept(range.paint))
        });
        // The legend would name a colour that no pixel has.
        let rebuilt = ranges
            .iter()
            .filter(|(range, _)| self.is_summary && range.paint == Paint::Rebuilt);
        let rebuilt: Vec<_> = rebuilt
            .map(|(range, _)| row.x(range.from) - 1.0..=row.x(range.to) + 1.0)
            .collect();
        let is_index = matches!(subject, Subject::KeyIndex);
        ranges.retain(|(range, _)| {
            let ends = [range.from, range.to].map(|offset| row.x(offset));
            let is_covered = rebuilt.iter().any(|xs| ends.iter().all(|x| xs.contains(x)));
            !(is_index && range.paint.is_loss() && is_covered)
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
    pub(crate) fn draw_window_frame(&mut self, row: RowGeometry) -> (f64, f64) {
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
    let (damaged, mut all): (Vec<_>, Vec<_>) = ranges.partition(|range| range.paint.marks_damage());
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

/// Writes a label on a bar that begins at `x`. On stripes, it gets a plate.
pub(super) fn label_on(paint: Paint, x: f64, band: VerticalExtent, label: &str) -> Element {
    const PLATE_HEIGHT: f64 = 15.0;
    let class = format!("on-bar on-{}", paint.id());
    let written = text(&class, x + LABEL_PADDING, band.baseline(), label);
    if !paint.is_pale_and_striped() {
        return written;
    }
    let height = PLATE_HEIGHT.min(band.height - 2.0);
    let y = band.y + (band.height - height) / 2.0;
    let extent = (
        x + LABEL_PADDING / 2.0,
        text_width(label) + LABEL_PADDING / 2.0,
    );
    let plate = rect("", extent, VerticalExtent { y, height }).with_attribute("rx", 2);
    group("bar-label", [plate, written])
}
