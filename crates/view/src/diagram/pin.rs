//! Where each problem is, so that a picture can point it out with its number.

use super::svg::{Element, group, text};
use super::tracks::axis;
use super::{DiagramClickAction, DiagramInput};
use crate::Tone;
use storescope_language::keys;
use storescope_model::facts;

pub(super) const RADIUS: f64 = 9.0;

/// One entry in the list of problems.
#[derive(Clone, Debug, PartialEq)]
pub struct Pin {
    /// The number by which every view refers to it, from 1.
    pub number: usize,
    pub tone: Tone,
    /// It has at least one site.
    pub sites: Vec<Site>,
    /// True if retention deletes files, which the picture then marks.
    pub(crate) expires: bool,
    /// True if a segment is missing from each site's offset to the next segment.
    pub(crate) lacks_segments: bool,
    /// True if the advised repair deals with it.
    pub(crate) is_repaired: bool,
    pub(crate) least_losses: Vec<LeastLoss>,
    /// Its worst harm in a few words, for a picture that cannot draw it.
    pub(crate) harm: Option<String>,
    /// The same for the repaired store, with the step that ends the harm.
    pub(crate) harm_after_repair: Option<String>,
}

/// The least number of records that a problem loses in a partition, if they cannot all be listed.
/// The log may be compacted, or a failure may end the startup before it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LeastLoss {
    pub log: String,
    pub lost: u64,
    /// It is 0 if the losses after the repair can be listed.
    pub after_repair: u64,
    /// The offsets of a fault that the startup does not reach.
    pub offsets: Option<(i64, i64)>,
}

/// One place of a problem.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Site {
    /// The partition's folder, or the empty string for the commit log.
    pub log: Option<String>,
    pub kind: SiteKind,
    /// The name of the file or the subject, for a picture that has no row for it.
    pub label: String,
}

/// The part of a picture that has a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SiteKind {
    /// An offset of the log.
    Offset(i64),
    /// An earlier startup truncated the log at this offset.
    EarlierTruncation(i64),
    /// The row of this topic or partition.
    Row(String),
    KeyIndex,
    Other,
}

impl Site {
    /// Returns the site's offset, if it is in `log`.
    pub(crate) fn offset_in(&self, log: &str) -> Option<i64> {
        let (SiteKind::Offset(offset) | SiteKind::EarlierTruncation(offset)) = self.kind else {
            return None;
        };
        (self.log.as_deref() == Some(log)).then_some(offset)
    }
}

impl Pin {
    /// Returns the pins for a picture of the repaired store. They show where in the logs the
    /// repaired problems were, and the others as they are.
    pub fn after_repair(pins: &[Self]) -> Vec<Self> {
        let is_in_log = |site: &Site| matches!(site.kind, SiteKind::Offset(_));
        let shown = pins
            .iter()
            .filter(|pin| !pin.is_repaired || pin.sites.iter().any(is_in_log));
        let repaired = |pin: &Self| Self {
            tone: if pin.is_repaired {
                Tone::Trusted
            } else {
                pin.tone
            },
            least_losses: Vec::from_iter(pin.least_losses.iter().map(|it| LeastLoss {
                lost: it.after_repair,
                offsets: None,
                ..it.clone()
            })),
            harm: pin.harm_after_repair.clone(),
            ..pin.clone()
        };
        shown.map(repaired).collect()
    }

    /// Returns the least number of records that it loses in `log`, or 0 if the files list all.
    pub(super) fn least_loss_in(&self, log: &str) -> u64 {
        let own = self.least_losses.iter().filter(|it| it.log == log);
        own.map(|it| it.lost).fold(0, u64::saturating_add)
    }

    /// Returns the first log that the problem is in, if the tracks can show it.
    pub fn log(&self, input: &DiagramInput<'_>) -> Option<&str> {
        let mut logs = self.sites.iter().filter_map(|site| site.log.as_deref());
        logs.find(|log| log.is_empty() || axis::has_partition(input, log))
    }

    /// Returns the offsets of [`Self::log`] that show the problem from close up.
    pub fn window(&self, input: &DiagramInput<'_>) -> Option<(i64, i64)> {
        let log = self.log(input)?;
        let offset = self.sites.iter().find_map(|site| site.offset_in(log))?;
        Some(axis::window_of_messages(input, log, offset))
    }
}

/// The problems that a picture points out.
#[derive(Clone, Copy, Default)]
pub struct Pins<'p> {
    pub all: &'p [Pin],
    /// The number of the selected one.
    pub selected: Option<usize>,
}

impl<'p> Pins<'p> {
    /// Returns the selected problem.
    pub fn selection(self) -> Option<&'p Pin> {
        (self.all.iter()).find(|pin| Some(pin.number) == self.selected)
    }

    /// Returns the log to show: that of the selected problem, or else of the first that is in a
    /// log's bytes, or else of the first that has a log.
    pub fn log(self, input: &DiagramInput<'_>) -> Option<&'p str> {
        let in_bytes = self.all.iter().filter(|pin| pin.window(input).is_some());
        let mut pins = self.selection().into_iter().chain(in_bytes).chain(self.all);
        pins.find_map(|pin| pin.log(input))
    }

    /// Returns true if absent files may explain the messages that count as lost.
    pub(super) fn has_uncertain_losses(self) -> bool {
        self.all.iter().any(|pin| pin.tone == Tone::Unread)
    }

    /// Like [`Pin::least_loss_in`], for all problems.
    pub(super) fn least_loss_in(self, log: &str) -> u64 {
        let losses = self.all.iter().map(|pin| pin.least_loss_in(log));
        losses.fold(0, u64::saturating_add)
    }

    /// Yields the offsets of the faults in `log` that a failing startup does not reach.
    pub(super) fn hidden_faults_in(self, log: &str) -> impl Iterator<Item = (i64, i64)> {
        let losses = self.all.iter().flat_map(|pin| &pin.least_losses);
        losses
            .filter(move |it| it.log == log)
            .filter_map(|it| it.offsets)
    }

    /// Yields every site with its pin.
    pub(super) fn sites(self) -> impl Iterator<Item = (&'p Pin, &'p Site)> {
        (self.all.iter()).flat_map(|pin| pin.sites.iter().map(move |site| (pin, site)))
    }

    /// Draws a numbered disc around a point.
    pub(super) fn draw(self, input: &DiagramInput<'_>, pin: &Pin, (x, y): (f64, f64)) -> Element {
        let name = input.phrase(keys::TRACKS_PROBLEM, &facts! { n = pin.number });
        numbered_disc(pin.number, pin.tone, (x, y))
            .with_attribute("aria-label", name)
            .with_attribute("aria-pressed", self.selected == Some(pin.number))
            .on(DiagramClickAction::open_problem(pin.number))
    }
}

/// Returns the colour of a cause among `all`. Each has its own colour, and says whether it is only
/// downtime. What the crash loses must stand out from what the calendar does.
pub(crate) fn tone_among(
    (tone, is_downtime): (Tone, bool),
    mut all: impl Iterator<Item = (Tone, bool)>,
) -> Tone {
    if is_downtime && all.any(|other| other == (Tone::Lost, false)) {
        Tone::Warn
    } else {
        tone
    }
}

pub(super) fn numbered_disc(number: usize, tone: Tone, (x, y): (f64, f64)) -> Element {
    let disc = Element::new("circle", "")
        .with_pixels("cx", x)
        .with_pixels("cy", y)
        .with_pixels("r", RADIUS);
    let label = text("", x, y + 4.0, number.to_string()).with_attribute("text-anchor", "middle");
    group(&format!("problem-pin pin-{}", tone.id()), [disc, label])
        .with_attribute("data-problem", number)
}
