//! Draws each time of a commit log's checkpoint on the track that it is about, and where it makes
//! the scan begin. Only crash recovery uses these times.

use super::canvas::{Canvas, LINE};
use crate::diagram::log_row::RowGeometry;
use crate::diagram::svg::{Element, group, path, shorten_to_width, text, text_width};
use crate::layout::log_bars::process_offset;
use crate::layout::story::{ScanLimit, stored_checkpoint_time};
use crate::layout::timeline::offset_at_time;
use storescope_language::{keys, numbers};
use storescope_model::facts;
use storescope_model::ids::RuleRole;

/// The distance between a marker and its label.
const GAP: f64 = 9.0;

/// One time of the checkpoint: the broker's name for it, and the keys of its label and of a shorter
/// one.
#[derive(Clone, Copy)]
pub(super) struct FlushTime(&'static str, &'static str, &'static str);

pub(super) const LOG: FlushTime = FlushTime(
    "physicMsgTimestamp",
    keys::TRACKS_LOG_FLUSHED,
    keys::TRACKS_LOG_FLUSHED_SHORT,
);
pub(super) const QUEUES: FlushTime = FlushTime(
    "logicsMsgTimestamp",
    keys::TRACKS_QUEUES_FLUSHED,
    keys::TRACKS_QUEUES_FLUSHED_SHORT,
);
pub(super) const INDEX: FlushTime = FlushTime(
    "indexMsgTimestamp",
    keys::TRACKS_INDEX_FLUSHED,
    keys::TRACKS_INDEX_FLUSHED_SHORT,
);

impl FlushTime {
    /// Returns the time in the input, if recovery uses it.
    fn stored(self, canvas: &Canvas<'_>) -> Option<i64> {
        let outcome = canvas.input.outcome;
        let time = stored_checkpoint_time(outcome, self.0).filter(|_| canvas.has_checkpoint())?;
        let mut roles = outcome.rules.keys().map(|rule| RuleRole::of(rule));
        roles
            .any(|role| role == RuleRole::FindsCrash)
            .then_some(time)
    }

    /// Reserves the line for the label, above the track.
    pub(crate) fn reserve_line(self, canvas: &mut Canvas<'_>) -> Option<LabelLine> {
        let time = self.stored(canvas)?;
        let row = canvas.next_line(LINE);
        Some(LabelLine {
            of: self,
            time,
            row,
        })
    }
}

/// Returns the height of the three labels.
pub(super) fn height(canvas: &Canvas<'_>) -> f64 {
    let shown = [LOG, QUEUES, INDEX]
        .into_iter()
        .filter_map(|time| time.stored(canvas));
    shown.map(|_| LINE).sum()
}

/// The line above a track, which has the label of a time.
pub(super) struct LabelLine {
    of: FlushTime,
    time: i64,
    row: RowGeometry,
}

impl LabelLine {
    /// Returns the estimated offset of the time, or `None` if it precedes all known messages.
    fn offset(&self, canvas: &Canvas<'_>) -> Option<i64> {
        Self::offset_at(canvas, self.time)
    }

    fn offset_at(canvas: &Canvas<'_>, time: i64) -> Option<i64> {
        let mut clock = canvas.input.ground.monotonic_clock.clone();
        let last = clock.last().copied();
        let is_later = |(offset, time): &(i64, i64)| {
            last.is_none_or(|(last_offset, last_time)| last_offset < *offset && last_time <= *time)
        };
        clock.extend(canvas.input.data.losses.last_time.filter(is_later));
        let (_, first_time) = clock.first()?;
        offset_at_time(&clock, time).filter(|_| time >= *first_time)
    }

    fn label(&self, canvas: &Canvas<'_>, with_day: bool) -> String {
        let language = canvas.input.language;
        let clock = numbers::time_of_day_in_seconds(self.time);
        let time = match (self.time, with_day) {
            (..=0, _) => return language.plain(self.of.1, &facts! {}),
            (_, true) => format!("{} {clock}", language.day(self.time, false)),
            (_, false) => clock,
        };
        language.plain(self.of.1, &facts! { time = time })
    }

    /// Draws the time with a dashed line down to `bottom`, or names it at the edge that is nearest
    /// to it. Returns the x coordinates that the label takes.
    pub fn draw(&self, canvas: &mut Canvas<'_>, bottom: f64) -> (f64, f64) {
        let (row, width) = (&self.row, canvas.options.width);
        let offset = self.offset(canvas).filter(|_| self.time > 0);
        let mut parts = Vec::new();
        let (from, label) = match offset {
            Some(offset) if row.scale.contains(offset) => {
                let (x, mut label) = (row.x(offset), self.label(canvas, false));
                if text_width(&label) + GAP > (x - row.left).max(width - x) {
                    let time = numbers::time_of_day_in_seconds(self.time);
                    label = (canvas.input.language).plain(self.of.2, &facts! { time = time });
                }
                let top = row.band.bottom() - 10.0;
                parts.push(path(
                    "marker",
                    format_args!("M{x:.1} {:.1}l-5 -8h10z", top + 8.0),
                ));
                parts.push(path(
                    "dashes",
                    format_args!("M{x:.1} {:.1}V{bottom:.1}", top + 8.0),
                ));
                (self.beside(canvas, x, &label), label)
            }
            Some(offset) if offset > row.scale.to => {
                let label = format!("{} ▸", self.label(canvas, true));
                (row.right() - text_width(&label), label)
            }
            _ if self.time <= 0 => (row.left, self.label(canvas, false)),
            _ => (row.left, format!("◂ {}", self.label(canvas, true))),
        };
        // The column on the left has the names of the rows.
        let label = shorten_to_width(&label, width - row.left);
        let label_width = text_width(&label);
        let from = from.min(width - label_width).max(row.left);
        // A label on the left of its marker ends at it, however wide the font really is.
        let is_on_left = offset.is_some_and(|offset| from + label_width < row.x(offset));
        parts.push(match is_on_left {
            true => text("", from + label_width, row.band.baseline(), label)
                .with_attribute("text-anchor", "end"),
            false => text("", from, row.band.baseline(), label),
        });
        let tooltip = format!("{}: {}", self.of.0, canvas.input.language.time(self.time));
        canvas.add([group("times", parts)
            .with_attribute("data-mark", self.of.0)
            .with_tooltip(tooltip)]);
        (from - 2.0 * GAP, from + label_width + 2.0 * GAP)
    }

    /// Returns where a label begins that is beside the marker at `x`, on the side where it stays
    /// clear of the line at the end of the log.
    fn beside(&self, canvas: &Canvas<'_>, x: f64, label: &str) -> f64 {
        let width = text_width(label);
        let end = process_offset(canvas.options.state).map(|end| self.row.x(end));
        let is_clear = |from: &f64| {
            let to = from + width;
            *from >= self.row.left
                && to <= canvas.options.width
                && end.is_none_or(|end| !(*from..to).contains(&end))
        };
        let (left, right) = (x - GAP - width, x + GAP);
        let fallback = if left >= self.row.left { left } else { right };
        [left, right].into_iter().find(is_clear).unwrap_or(fallback)
    }
}

/// Where the scan begins or, before the scan, the time that chooses its first file.
pub(super) struct ScanStart {
    offset: i64,
    label_key: &'static str,
    /// The marker's own line, if it is too close to the log's time to share that one.
    own_row: Option<RowGeometry>,
}

impl ScanStart {
    /// Finds the marker. It must be called before the line of the log's time is reserved.
    pub fn find(canvas: &mut Canvas<'_>) -> Option<Self> {
        LOG.stored(canvas)?;
        let scanned = canvas.options.state.log.iter().map(|range| range.from);
        if let Some(offset) = scanned.min() {
            return Some(Self {
                offset,
                label_key: keys::TRACKS_SCAN_BEGINS,
                own_row: None,
            });
        }
        let ScanLimit::Margin { limit, .. } = ScanLimit::of(canvas.input.outcome)? else {
            return None;
        };
        Some(Self {
            offset: LabelLine::offset_at(canvas, limit)?,
            label_key: keys::TRACKS_MARGIN,
            own_row: Some(canvas.next_line(LINE)),
        })
    }

    /// Draws the marker, unless its label would overlap the range `taken` of the line `shared`.
    pub fn draw(
        &self,
        canvas: &Canvas<'_>,
        shared: &LabelLine,
        taken: (f64, f64),
    ) -> Option<Element> {
        let row = self.own_row.as_ref().unwrap_or(&shared.row);
        let x = row.x(Some(self.offset).filter(|offset| row.scale.contains(*offset))?);
        let label = canvas.input.language.text(self.label_key);
        let width = text_width(label) * 1.1 + GAP;
        let end = process_offset(canvas.options.state).map_or(row.right(), |end| row.x(end));
        let is_free =
            |from: f64| self.own_row.is_some() || from + width <= taken.0 || from >= taken.1;
        let baseline = row.band.baseline();
        let label = if is_free(x) && x + width <= end {
            text("", x + 5.0, baseline, label)
        } else if is_free(x - width) && x >= width {
            text("", x - 5.0, baseline, label).with_attribute("text-anchor", "end")
        } else {
            return None;
        };
        let (top, bottom) = (row.band.y + 2.0, shared.row.band.bottom() + 2.0);
        // The line passes under the label of the log's time.
        let gap = match self.own_row.is_some() && (taken.0..taken.1).contains(&x) {
            true => format!("V{:.1}M{x:.1} {:.1}", shared.row.band.y, bottom - 3.0),
            false => String::new(),
        };
        let line = path("", format_args!("M{x:.1} {top:.1}{gap}V{bottom:.1}"));
        Some(group("scan-start", [line, label]))
    }
}
