//! Puts the picture of the startup after the repair below that of the startup without it.

use crate::contents::repaired::RepairedStartup;
use crate::facts;
use crate::language::keys;
use crate::view_model::common::store_state::StoreState;
use crate::view_model::diagram::data::DiagramData;
use crate::view_model::diagram::pin::{Pin, Pins};
use crate::view_model::diagram::tracks::{TrackOptions, Tracks};
use crate::view_model::diagram::{Diagram, DiagramInput};
use crate::view_model::layout::timeline::TimelineLayout;

/// A way to draw the tracks.
pub(super) type Draw = fn(&DiagramInput<'_>, &TrackOptions<'_>, Pins<'_>) -> Tracks;

/// Draws the tracks with a legend. Both outcomes show the same offsets of the same log.
pub(super) fn draw_outcomes(
    draw: Draw,
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    pins: Pins<'_>,
    repaired: Option<&RepairedStartup>,
) -> Diagram {
    let language = input.language;
    let unrepaired = draw(input, options, pins);
    let Some(RepairedStartup { outcome, losses }) = repaired else {
        return unrepaired.diagram.with_legend(language);
    };
    let last = outcome.map.at(&outcome.trace, u32::MAX);
    let layout = TimelineLayout::new(outcome, &last);
    let data = DiagramData::new(
        outcome,
        &layout,
        &last,
        losses.clone().without_uncounted_marks(),
    );
    // The tracks show only what recovery does until then.
    let failure = (pins.all.first()).and_then(|pin| pin.harm.clone());
    let mut heading = language.text(StoreState::Started.title()).to_owned();
    if let Some(harm) = failure.filter(|_| !input.outcome.end.gets_ready()) {
        heading = language.plain(
            keys::TRACKS_WITH_HARM,
            &facts! { name = heading, harm = harm },
        );
    }
    let input = DiagramInput {
        outcome,
        ground: &layout,
        last: &last,
        data: &data.ordered_like(input.data),
        language,
    };
    let options = TrackOptions {
        log: options.log,
        window: Some((unrepaired.scale.from, unrepaired.scale.to)),
        is_final: true,
        ..TrackOptions::compact(&input, &last, options.width)
    };
    let pins = Pins {
        all: &Pin::after_repair(pins.all),
        selected: None,
    };
    let parts = [
        (heading.as_str(), unrepaired.diagram),
        (
            language.text(StoreState::Repaired.title()),
            draw(&input, &options, pins).diagram,
        ),
    ];
    Diagram::stacked(parts).with_legend(language)
}
