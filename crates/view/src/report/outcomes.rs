//! Puts the picture of the startup after the repair below that of the startup without it.

use super::ReportContext;
use crate::common::store_state::StoreState;
use crate::diagram::data::DiagramData;
use crate::diagram::pin::{Pin, Pins};
use crate::diagram::tracks::{TrackOptions, Tracks};
use crate::diagram::{Diagram, DiagramInput};
use crate::layout::timeline::TimelineLayout;
use crate::summary::is_saved_past;
use storescope_model::contents::repaired::RepairedStartup;

/// A way to draw the tracks.
pub(super) type Draw = fn(&DiagramInput<'_>, &TrackOptions<'_>, Pins<'_>) -> Tracks;

/// Draws the tracks with a legend. Both outcomes show the same offsets of the same log.
pub(super) fn draw_outcomes(
    draw: Draw,
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    pins: Pins<'_>,
    report: &ReportContext<'_>,
) -> Diagram {
    let language = input.language;
    let mut unrepaired = draw(input, options, pins);
    let end = &input.outcome.end;
    if !end.gets_ready() && !end.runs_without_directory() {
        unrepaired.diagram.mark_as_failed(language);
    }
    let Some(repaired) = report.repaired else {
        return unrepaired.diagram.with_legend(language);
    };
    let window = (unrepaired.scale.from, unrepaired.scale.to);
    let repaired = draw_repaired(draw, input, (options, window), pins, repaired);
    let states = [
        (StoreState::Started, unrepaired.diagram),
        (StoreState::Repaired, repaired.diagram),
    ];
    let is_past = report.is_closing || is_saved_past(input.outcome);
    let parts = states.map(|(state, diagram)| (language.text(state.title_at(is_past)), diagram));
    Diagram::stacked(parts).with_legend(language)
}

/// Draws the startup after the repair, with the rows of `input` and the log of `options`.
pub(super) fn draw_repaired(
    draw: Draw,
    input: &DiagramInput<'_>,
    (options, window): (&TrackOptions<'_>, (i64, i64)),
    pins: Pins<'_>,
    RepairedStartup { outcome, losses }: &RepairedStartup,
) -> Tracks {
    let last = outcome.map.at(&outcome.trace, u32::MAX);
    let layout = TimelineLayout::new(outcome, &last);
    let data = DiagramData::new(
        outcome,
        &layout,
        &last,
        losses.clone().without_uncounted_marks(),
    );
    let input = DiagramInput {
        outcome,
        ground: &layout,
        last: &last,
        data: &data.ordered_like(input.data),
        language: input.language,
    };
    let options = TrackOptions {
        log: options.log,
        window: Some(window),
        is_final: true,
        ..TrackOptions::compact(&input, &last, options.width)
    };
    let pins = Pins {
        all: &Pin::after_repair(pins.all),
        selected: None,
    };
    draw(&input, &options, pins)
}
