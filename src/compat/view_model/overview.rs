//! The released interface to the overview of the entire log.

use crate::view_model::diagram::tracks::{self, TrackOptions};
use crate::view_model::diagram::{Diagram, DiagramInput};

/// The height of the strip in pixels.
pub const HEIGHT: f64 = 21.0;

/// Draws the overview of the tracks by itself. A store with partitions has none.
pub fn draw(input: &DiagramInput<'_>, width: f64) -> Diagram {
    let options = TrackOptions {
        height: Some(0.0),
        ..TrackOptions::compact(input, input.last, width)
    };
    let mut diagram = tracks::draw(input, &options).diagram;
    diagram
        .elements
        .retain(|element| element.attribute("class") == Some("overview"));
    Diagram {
        height: HEIGHT,
        ..diagram
    }
}
