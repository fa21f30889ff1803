//! The fills of the diagrams. Each has a pattern or a label, so that colour is never the only cue.

use super::svg::{Element, VerticalExtent, path, rect};
use crate::Tone;
use storescope_language::keys;
use storescope_model::Outcome;
use storescope_model::contents::loss_map::LossClass;
use storescope_model::replay::map::StoreStateAtStep;

/// The fill of a range in a diagram, which shows what recovery does with the range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Paint {
    Verified,
    /// Recovery keeps the range without reading it.
    Skipped,
    /// Recovery has not reached the range at the step that is shown.
    NotReached,
    /// The entries of a queue or an index that were already on disk, or a log before its recovery.
    Entries,
    Rebuilt,
    Loss(LossClass),
    /// A repair has written fillers over destroyed messages.
    Filler,
    Unused,
    /// The file was not provided.
    Unknown,
}

impl Paint {
    pub const ALL: [Self; 12] = [
        Self::Verified,
        Self::Skipped,
        Self::NotReached,
        Self::Entries,
        Self::Rebuilt,
        Self::Loss(LossClass::Truncated),
        Self::Loss(LossClass::Destroyed),
        Self::Loss(LossClass::Unreachable),
        Self::Loss(LossClass::Undelivered),
        Self::Filler,
        Self::Unused,
        Self::Unknown,
    ];

    /// Returns the fill for a range of the log.
    pub fn from_tone(tone: Tone) -> Self {
        match tone {
            Tone::Verified => Self::Verified,
            Tone::Trusted => Self::Skipped,
            Tone::Unread => Self::NotReached,
            Tone::Lost => Self::Loss(LossClass::Truncated),
            Tone::Rebuilt => Self::Rebuilt,
            Tone::Blank | Tone::Plain | Tone::Warn => Self::Unused,
        }
    }

    /// Returns the name of the pattern and of its CSS classes.
    pub fn id(self) -> &'static str {
        match self {
            Self::Verified => "verified",
            Self::Skipped => "trusted",
            Self::NotReached => "unread",
            Self::Entries => "entries",
            Self::Rebuilt => "rebuilt",
            Self::Loss(LossClass::Truncated) => "lost",
            Self::Loss(LossClass::Destroyed) => "destroyed",
            Self::Loss(LossClass::Unreachable) => "unreachable",
            Self::Loss(LossClass::Undelivered) => "undelivered",
            Self::Filler => "filler",
            Self::Unused => "blank",
            Self::Unknown => "unknown",
        }
    }

    /// Returns the key of the text in the legend.
    pub fn legend_text_key(self) -> &'static str {
        match self {
            Self::Verified => keys::LEGEND_VERIFIED,
            Self::Skipped => keys::LEGEND_TRUSTED,
            Self::NotReached => keys::LEGEND_UNREAD,
            Self::Entries => keys::LEGEND_ENTRIES,
            Self::Rebuilt => keys::LEGEND_REBUILT,
            Self::Loss(LossClass::Truncated) => keys::LEGEND_DROPPED,
            Self::Loss(LossClass::Destroyed) => keys::LEGEND_DESTROYED,
            Self::Loss(LossClass::Unreachable) => keys::LOSS_UNREACHABLE,
            Self::Loss(LossClass::Undelivered) => keys::LOSS_UNDELIVERED,
            Self::Filler => keys::LEGEND_FILLER,
            Self::Unused => keys::LEGEND_BLANK,
            Self::Unknown => keys::LEGEND_UNKNOWN,
        }
    }

    /// Returns the value of the `fill` attribute. The document must contain
    /// [`fill_pattern_definitions`].
    pub fn fill(self) -> String {
        format!("url(#fill-{})", self.id())
    }

    /// Returns true if this fill marks lost messages.
    pub(crate) fn is_loss(self) -> bool {
        matches!(self, Self::Loss(_))
    }

    /// Returns true if this fill marks destroyed messages, which are drawn however narrow they are.
    pub(super) fn marks_damage(self) -> bool {
        matches!(self, Self::Loss(LossClass::Destroyed) | Self::Filler)
    }

    /// Returns the fill for a part of the log that recovery has not read. Until its scan begins,
    /// it is simply on disk.
    pub(super) fn of_unread(outcome: &Outcome, state: &StoreStateAtStep) -> Self {
        let awaits_scan = outcome.end.is_loaded()
            && !state.is_over
            && state.log.within(0, i64::MAX).next().is_none();
        if state.is_as_found || awaits_scan {
            Self::Entries
        } else {
            Self::NotReached
        }
    }

    /// Returns true if text would be hard to read on this fill.
    pub(super) fn is_pale_and_striped(self) -> bool {
        self != Self::Rebuilt && self.hatching().is_some()
    }

    /// Draws a rectangle with this fill. `extent` is its x coordinate and width.
    pub(super) fn draw_bar(self, extent: (f64, f64), band: VerticalExtent) -> Element {
        let class = if self.is_loss() { "bar loss" } else { "bar" };
        let bar = rect(class, extent, band).with_attribute("fill", self.fill());
        bar.with_attribute("data-paint", self.id())
    }

    /// Returns the SVG fill pattern of this paint. Hatching keeps the paints distinguishable
    /// without colour.
    fn pattern(self) -> Element {
        // The paths in `hatching` are drawn for a tile of this size.
        const TILE_SIZE: f64 = 6.0;
        let (lines, angle) = self.hatching().unzip();
        let angle = angle.unwrap_or(0);
        let id = self.id();
        let tile = VerticalExtent {
            y: 0.0,
            height: TILE_SIZE,
        };
        let background = rect(&format!("ground-{id}"), (0.0, TILE_SIZE), tile);
        let hatching = lines.map(|lines| path(&format!("hatch-{id}"), lines));
        Element::new("pattern", "")
            .with_attribute("id", format_args!("fill-{id}"))
            .with_attribute("width", TILE_SIZE)
            .with_attribute("height", TILE_SIZE)
            .with_attribute("patternUnits", "userSpaceOnUse")
            .with_attribute("patternTransform", format_args!("rotate({angle})"))
            .with_children([background])
            .with_children(hatching)
    }

    /// Returns the SVG path of the hatching within one tile, and the tile's rotation in degrees.
    /// A solid paint has none.
    fn hatching(self) -> Option<(&'static str, i32)> {
        const VERTICAL: &str = "M3 0V6";
        const HORIZONTAL: &str = "M0 3H6";
        const CROSS: &str = "M3 0V6M0 3H6";
        const DASH: &str = "M2 3h2";
        match self {
            Self::Verified
            | Self::Entries
            | Self::Filler
            | Self::Unused
            | Self::Loss(LossClass::Destroyed) => None,
            Self::Skipped => Some((VERTICAL, -45)),
            Self::NotReached => Some((DASH, 0)),
            Self::Rebuilt | Self::Loss(LossClass::Undelivered) => Some((HORIZONTAL, 0)),
            Self::Loss(LossClass::Truncated) => Some((VERTICAL, 45)),
            Self::Unknown => Some((CROSS, 45)),
            Self::Loss(LossClass::Unreachable) => Some((VERTICAL, 0)),
        }
    }
}

/// Returns the `defs` element with all patterns.
pub fn fill_pattern_definitions() -> Element {
    Element::new("defs", "").with_children(Paint::ALL.map(Paint::pattern))
}
