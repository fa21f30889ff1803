//! Draws the backward search for the first file to scan, under a commit log.

use super::canvas::{Canvas, LINE};
use crate::diagram::rows::label_text;
use crate::diagram::svg::{group, path, text, text_width};
use storescope_language::{keys, numbers};
use storescope_model::Fact;
use storescope_model::facts;
use storescope_model::replay::rule::Phase;

/// The height of the arrows above the labels.
const ARROW_HEIGHT: f64 = 10.0;

/// A file whose first message the search has compared with the checkpoint.
struct Visit {
    /// The x coordinate of the middle of its visible part.
    centre: f64,
    label: String,
}

/// Returns the visible files of the search, newest first. There are none before the scan, if only
/// one file was tried, or if a file is too narrow for its label.
fn visits(canvas: &Canvas<'_>) -> Vec<Visit> {
    let (input, tracks) = (&canvas.input, &canvas.tracks);
    if !canvas.has_checkpoint()
        || canvas.is_compact()
        || canvas.options.state.log.iter().next().is_none()
    {
        return Vec::new();
    }
    let steps = input.outcome.trace.steps.iter();
    let compared = steps
        .filter(|step| step.phase == Phase::StartFile)
        .filter_map(|step| {
            let number = |name| step.facts.get(name).and_then(Fact::as_number);
            let (time, place) = (number("storeTimestamp")?, step.place.as_ref()?);
            let file = (input.outcome.map.log_files()).find(|file| file.path == place.file)?;
            let ends = [file.start, file.start.saturating_add_unsigned(file.size)];
            let scale = tracks.scale;
            let [from, to] = ends.map(|it| tracks.left + scale.x(it.min(scale.to).max(scale.from)));
            let key = match time > number("limit")? {
                true => keys::TRACKS_SEARCH_TOO_NEW,
                false => keys::TRACKS_SEARCH_OLD_ENOUGH,
            };
            // Within the second of the limit, only the milliseconds explain the verdict.
            let time = if time / 1000 == number("limit")? / 1000 {
                numbers::time_of_day(time)
            } else {
                numbers::time_of_day_in_seconds(time)
            };
            let label = input.phrase(key, &facts! { time = time });
            let (fits, centre) = (text_width(&label) < to - from, from.midpoint(to));
            (from < to).then(|| fits.then_some(Visit { centre, label }))
        });
    let visits: Option<Vec<Visit>> = compared.collect();
    let is_search = |visits: &Vec<Visit>| visits.len() > 1;
    visits.filter(is_search).unwrap_or_default()
}

pub(super) fn height(canvas: &Canvas<'_>) -> f64 {
    match visits(canvas).is_empty() {
        true => 0.0,
        false => ARROW_HEIGHT + LINE,
    }
}

/// Labels each file with its first time, and draws an arrow to the file that was tried next.
pub(super) fn draw(canvas: &mut Canvas<'_>) {
    let visits = visits(canvas);
    if visits.is_empty() {
        return;
    }
    let y = canvas.next_line(ARROW_HEIGHT).band.y;
    let line = canvas.next_line(LINE);
    let baseline = line.band.baseline();
    let question = canvas.input.language.text(keys::TRACKS_SEARCH);
    canvas.add([label_text("count", question, line.left, line.band)]);
    let arrows = visits.iter().zip(visits.iter().skip(1)).map(|(from, to)| {
        let (from, to) = (from.centre - 6.0, to.centre + 6.0);
        let (middle, bottom) = (from.midpoint(to), y + 1.6 * ARROW_HEIGHT);
        let curve = format!("M{from:.1} {y:.1}Q{middle:.1} {bottom:.1} {to:.1} {y:.1}");
        path("", format_args!("{curve}m8 -3l-8 3l6 5"))
    });
    let labels = visits.iter().map(|visit| {
        text("", visit.centre, baseline, visit.label.clone())
            .with_attribute("text-anchor", "middle")
    });
    canvas.add([group("times search", Vec::from_iter(arrows.chain(labels)))]);
}
