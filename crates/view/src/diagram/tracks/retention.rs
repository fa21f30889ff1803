//! Marks the log files that retention deletes in the first hour after startup.

use super::canvas::Canvas;
use crate::diagram::log_row::RowGeometry;
use crate::diagram::partition_log::PartitionLog;
use crate::diagram::svg::{Element, VerticalExtent, rect};
use storescope_bytes::decode::num::long_of;
use storescope_language::keys;
use storescope_model::facts;

/// The offsets from the first to the last of a log's files that retention deletes.
pub(super) struct Expiry {
    pub from: i64,
    pub to: i64,
    files: usize,
}

impl Expiry {
    /// Returns `None` for routine retention, which no problem explains to the reader.
    pub fn of(canvas: &Canvas<'_>, log: &str) -> Option<Self> {
        let (input, expiring) = (&canvas.input, &canvas.input.data.expiring);
        (canvas.pins.all.iter()).find(|pin| pin.expires && canvas.options.is_final)?;
        let ranges = match PartitionLog::named(input, log) {
            Some(partition) => {
                let segments = partition.segments().into_iter();
                let segments = segments.filter(|it| expiring.contains(&it.file.path));
                Vec::from_iter(segments.map(|it| (it.from, it.to)))
            }
            None => {
                let files = input.outcome.map.files.iter();
                let files = files.filter(|it| expiring.contains(&it.path));
                Vec::from_iter(
                    files.map(|it| (it.start, it.start.saturating_add(long_of(it.size)))),
                )
            }
        };
        Some(Self {
            from: ranges.first()?.0,
            to: ranges.last()?.1,
            files: ranges.len(),
        })
    }

    /// Draws a frame around the files, if they are in view.
    pub fn draw(&self, row: &RowGeometry) -> Option<Element> {
        let frame = frame(row, row.scale.pixel_extent(self.from, self.to, 3.0));
        row.scale.overlaps(self.from, self.to).then_some(frame)
    }

    /// Says how many files are deleted, with an arrow if they precede the view.
    pub fn label(&self, canvas: &Canvas<'_>) -> String {
        let label = (canvas.input).phrase(keys::TRACKS_EXPIRES, &facts! { n = self.files });
        match self.to <= canvas.tracks.scale.from {
            true => format!("◂ {label}"),
            false => label,
        }
    }
}

/// Draws the frame that marks expiring files, from `x` within the row.
pub(super) fn frame(row: &RowGeometry, (x, width): (f64, f64)) -> Element {
    let band = VerticalExtent {
        y: row.band.y - 1.5,
        height: row.band.height + 3.0,
    };
    rect("expires", (row.left + x, width), band)
}
