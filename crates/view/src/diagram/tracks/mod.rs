//! The tracks: one log and what depends on it, on one axis of offsets, at any step and any zoom.
//!
//! | module | job |
//! |---|---|
//! | [`axis`] | which offsets of which log are shown |
//! | `canvas` | the bars, labels and axes that both brokers share |
//! | `checkpoint` | the three times of a commit log's checkpoint |
//! | `search` | the backward search for the first file to scan |
//! | `queues` | a commit log with its topics and its index |
//! | `partition_list` | the list of partitions |
//! | `partition` | the chosen partition |
//! | `problems` | the numbered pins, and the row of other files |
//! | `retention` | the files that retention deletes |
//! | `close_up` | the messages next to the damage |
//! | [`readout`] | the words for a point and for a selection |

pub mod axis;
mod canvas;
mod checkpoint;
mod close_up;
mod partition;
mod partition_list;
mod problems;
mod queues;
pub mod readout;
mod retention;
mod search;

use super::log_row::{LabelledRange, PaintedRange, RowGeometry};
use super::pin::Pins;
use super::svg::VerticalExtent;
use super::{Diagram, DiagramInput, ExpandedRowGroups};
use crate::common::scale::Scale;
use crate::layout::lane_filter::QueueRowFilter;
use canvas::Canvas;
use storescope_model::Location;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::log_records::{LogWindow, WindowRequest};
use storescope_model::replay::map::StoreStateAtStep;

/// The width of the column of names, except on a phone or a very wide screen.
pub const NAMES_WIDTH: f64 = 132.0;

/// What to draw.
#[derive(Clone, Copy)]
pub struct TrackOptions<'o> {
    pub state: &'o StoreStateAtStep,
    /// True if `state` is the last one. Only then are the lost messages shown.
    pub is_final: bool,
    /// The partition's folder, or the empty string for a commit log.
    pub log: &'o str,
    /// The visible offsets. `None` shows the part that recovery works on.
    pub window: Option<(i64, i64)>,
    /// The latest answer to [`Tracks::request`], which may be for an earlier picture.
    pub records: Option<&'o LogWindow>,
    /// True if the files are absent, so that no `records` will follow.
    pub lacks_files: bool,
    /// The bytes that the user has chosen.
    pub chosen: Option<&'o Location>,
    pub filter: Option<&'o QueueRowFilter>,
    pub expanded: ExpandedRowGroups,
    pub groups: Option<&'o ConsumerOffsets>,
    pub width: f64,
    /// The height to fill. `None` draws a compact picture, without an overview or buttons.
    pub height: Option<f64>,
}

impl<'o> TrackOptions<'o> {
    /// Returns the options for a compact picture of the most affected log.
    pub fn compact(input: &DiagramInput<'o>, state: &'o StoreStateAtStep, width: f64) -> Self {
        Self {
            state,
            is_final: state.is_over,
            log: axis::most_affected_log(input),
            window: None,
            records: None,
            lacks_files: false,
            chosen: None,
            filter: None,
            expanded: ExpandedRowGroups::default(),
            groups: None,
            width,
            height: None,
        }
    }
}

/// The drawn tracks, with what is needed to find the subject under a pointer.
pub struct Tracks {
    pub diagram: Diagram,
    /// The x coordinate of the scale's origin.
    pub left: f64,
    pub scale: Scale,
    /// The y coordinates between which the tracks share the scale.
    pub top: f64,
    pub bottom: f64,
    /// What must be read from the store to complete the picture.
    pub request: WindowRequest,
    is_final: bool,
    rows: Vec<Track>,
    /// What recovery has done to the log, without the losses.
    scanned: Vec<PaintedRange>,
    /// The offsets that have fillers.
    filled: Vec<(i64, i64)>,
    overview: Option<RowGeometry>,
    /// The boxes of the close-up, each with its x coordinates and its bytes.
    boxes: Vec<(VerticalExtent, std::ops::Range<f64>, Location)>,
}

/// One row on the shared scale.
struct Track {
    name: String,
    band: VerticalExtent,
    subject: Subject,
    /// In drawing order, so that a later one covers an earlier one.
    ranges: Vec<LabelledRange>,
}

/// The messages that a row shows.
enum Subject {
    Log,
    /// The messages of the topics or queues with these names, each with its lanes.
    Queues(Vec<super::data::TopicOrPartition>),
    KeyIndex,
    /// The row has no entry for each message.
    Ranges,
    /// The row has single offsets, as empty ranges.
    Markers,
}

/// Draws the tracks.
pub fn draw(input: &DiagramInput<'_>, options: &TrackOptions<'_>) -> Tracks {
    draw_with_pins(input, options, Pins::default())
}

/// Draws the tracks with the problems.
pub fn draw_with_pins(
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    pins: Pins<'_>,
) -> Tracks {
    draw_on(Canvas::new(input, options, pins, false))
}

/// Draws the tracks for a reader who wants the result. The overview, the checkpoint's times and the
/// close-up are left out, and unless a window is given, the axis reaches every problem and loss of
/// the log.
pub fn draw_summary(
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    pins: Pins<'_>,
) -> Tracks {
    draw_on(Canvas::new(input, options, pins, true))
}

/// Draws the tracks without the checkpoint and the index, for a reader who does not know them yet.
pub fn draw_log_and_queues(
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    pins: Pins<'_>,
) -> Tracks {
    let mut canvas = Canvas::new(input, options, pins, false);
    canvas.is_basic = true;
    draw_on(canvas)
}

fn draw_on(mut canvas: Canvas<'_>) -> Tracks {
    let log_end = if canvas.input.outcome.broker.has_partitions() {
        partition::draw(&mut canvas)
    } else {
        queues::draw(&mut canvas)
    };
    if !canvas.is_summary {
        close_up::draw(&mut canvas, log_end);
    }
    problems::draw_other_files(&mut canvas);
    canvas.finish()
}

impl Tracks {
    /// Returns the offset at an x coordinate.
    pub fn offset_at(&self, x: f64) -> i64 {
        self.scale.offset(x - self.left)
    }

    /// Returns true if a point is on the rows that share the scale.
    pub fn contains(&self, x: f64, y: f64) -> bool {
        (0.0..=self.scale.width).contains(&(x - self.left)) && (self.top..=self.bottom).contains(&y)
    }

    /// Returns the scale of the overview, if that is at the y coordinate.
    pub fn overview_at(&self, y: f64) -> Option<Scale> {
        let overview = self.overview.filter(|row| row.band.distance(y) <= 4.0);
        overview.map(|row| row.scale)
    }

    /// Returns the y coordinate of the middle of each row.
    pub fn row_centres(&self) -> impl DoubleEndedIterator<Item = f64> {
        (self.rows.iter()).map(|row| row.band.y.midpoint(row.band.bottom()))
    }

    /// Returns the bytes of the close-up's box at a point.
    pub fn box_at(&self, x: f64, y: f64) -> Option<&Location> {
        let mut boxes = self.boxes.iter();
        let (.., place) = boxes.find(|(band, xs, _)| band.distance(y) == 0.0 && xs.contains(&x))?;
        Some(place)
    }
}
