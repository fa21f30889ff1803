//! A row that names the problems for which a picture has no other place.

use super::log_row::row_name;
use super::pin::RADIUS;
use super::svg::{Element, VerticalExtent, group, rect, shorten_to_width, text, text_width};
use crate::Tone;
use storescope_language::{Language, keys};

const CHIP_HEIGHT: f64 = 24.0;
const GAP: f64 = 6.0;
const PIN_WIDTH: f64 = 2.0 * RADIUS + 8.0;
/// The height of one line of chips.
pub(super) const LINE_HEIGHT: f64 = GAP + CHIP_HEIGHT;

/// The chips without their pins, which only some pictures let the user click.
pub(super) struct Chips {
    pub elements: Vec<Element>,
    /// The centre of each chip's pin.
    pub centres: Vec<(f64, f64)>,
    pub bottom: f64,
}

impl Chips {
    /// Lays out `labels` in lines below `top`, between the two x coordinates.
    pub fn new<'l>(
        labels: impl IntoIterator<Item = (Tone, &'l str)>,
        (left, right): (f64, f64),
        top: f64,
        language: Language,
    ) -> Self {
        let mut band = VerticalExtent {
            y: top + GAP,
            height: CHIP_HEIGHT,
        };
        let mut elements = vec![row_name(
            language.text(keys::TRACKS_OTHER_FILES),
            left,
            band,
        )];
        let (mut centres, mut x) = (Vec::new(), left);
        for (tone, label) in labels {
            let label = shorten_to_width(label, right - left - PIN_WIDTH - 8.0);
            let width = PIN_WIDTH + text_width(&label) + GAP;
            if x + width > right {
                (x, band.y) = (left, band.y + LINE_HEIGHT);
            }
            let frame = rect("", (x, width), band).with_attribute("rx", 4);
            elements.extend([
                group(&format!("file-chip chip-{}", tone.id()), [frame]),
                text("", x + PIN_WIDTH, band.baseline(), label),
            ]);
            centres.push((x + RADIUS + 3.0, band.y.midpoint(band.bottom())));
            x += width + GAP;
        }
        Self {
            elements,
            centres,
            bottom: band.bottom() + 2.0,
        }
    }
}
