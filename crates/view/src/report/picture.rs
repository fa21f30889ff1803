//! The diagrams of a report, and any diagram as SVG text.

use super::markup::{STYLE, escape_html};
use super::outcomes::{draw_outcomes, draw_repaired};
use super::{FigureRecords, ReportContext};
use crate::diagram::data::DiagramData;
use crate::diagram::pin::Pins;
use crate::diagram::svg::Element;
use crate::diagram::tracks::{self, TrackOptions, Tracks, axis};
use crate::diagram::{Diagram, DiagramInput, paint};
use crate::layout::timeline::TimelineLayout;
use serde::{Deserialize, Serialize};
use storescope_language::keys;
use storescope_model::contents::log_records::LogWindow;
use storescope_model::contents::loss_map::LossMap;
use storescope_model::result::outcome::EndKind;

/// The width of the diagram in pixels, chosen to print well on A4 and Letter paper.
pub(super) const WIDTH: f64 = 900.0;
/// The margin around a picture that is a file of its own.
const MARGIN: f64 = 16.0;

/// A view of the tracks. It has no names, so the report draws it from its own redacted evidence.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figure {
    /// The index of the partition in the outcome.
    pub partition: Option<usize>,
    /// The visible offsets. `None` shows the part that recovery works on.
    pub window: Option<(i64, i64)>,
    /// `None` is the state after recovery.
    pub step: Option<u32>,
    /// True for the startup after the advised repair.
    pub is_repaired: bool,
    pub caption: String,
}

/// Returns a diagram for an HTML document, which has the style sheet.
pub(super) fn inline_svg(diagram: &Diagram) -> String {
    let (height, label) = (diagram.height, escape_html(&diagram.label));
    let content = write_elements(diagram);
    format!(
        "<svg viewBox=\"0 0 {WIDTH} {height}\" role=\"img\" aria-label=\"{label}\">\n{content}</svg>\n"
    )
}

/// Draws the startup, and below it the startup after the repair if the steps have one. A store
/// without a log has no picture.
pub(super) fn result_diagram(
    report: &ReportContext<'_>,
    view: Option<&FigureRecords>,
) -> Option<Diagram> {
    let default = (Figure::default(), None);
    let (figure, records) = view.unwrap_or(&default);
    let is_whole = figure.window.is_none() && figure.step.is_none();
    let style = if is_whole {
        tracks::draw_summary
    } else {
        tracks::draw_with_pins
    };
    draw(
        report,
        figure,
        records.as_ref().filter(|_| !is_whole),
        |input, options, pins| {
            let has_tracks = axis::has_log(input) && report.outcome.end.kind != EndKind::Unreadable;
            has_tracks.then(|| draw_outcomes(style, input, options, pins, report))
        },
    )
}

pub(super) fn figure_tracks(
    report: &ReportContext<'_>,
    figure: &Figure,
    records: Option<&LogWindow>,
) -> Tracks {
    draw(report, figure, records, |input, options, pins| {
        let style = tracks::draw_with_pins;
        let unrepaired = style(input, options, pins);
        let Some(repaired) = report.repaired.filter(|_| figure.is_repaired) else {
            return unrepaired;
        };
        let window = (unrepaired.scale.from, unrepaired.scale.to);
        let mut tracks = draw_repaired(style, input, (options, window), pins, repaired);
        let title = report.translate(keys::STATE_REPAIRED);
        tracks.diagram = Diagram::stacked([(title, tracks.diagram)]);
        tracks
    })
}

fn draw<T>(
    report: &ReportContext<'_>,
    figure: &Figure,
    records: Option<&LogWindow>,
    tracks: impl FnOnce(&DiagramInput<'_>, &TrackOptions<'_>, Pins<'_>) -> T,
) -> T {
    let outcome = report.outcome;
    let timeline_layout = TimelineLayout::new(report.outcome, &report.last);
    let losses = LossMap {
        damage: report.evidence.damage.clone(),
        ..report.evidence.losses.iter().flatten().collect()
    };
    let pins = Pins {
        all: &report.summary.pins,
        selected: None,
    };
    let losses = losses.without_uncounted_marks();
    let data = DiagramData::new(outcome, &timeline_layout, &report.last, losses);
    let input = DiagramInput {
        outcome: report.outcome,
        ground: &timeline_layout,
        last: &report.last,
        data: &data.with_pinned_rows(pins),
        language: report.language,
    };
    let state = figure.step.map(|step| outcome.map.at(&outcome.trace, step));
    let partition = (figure.partition).and_then(|index| outcome.partitions.get(index));
    // If no problem is in a partition that the store has, the details of one would only distract.
    let is_elsewhere = !pins.all.is_empty() && figure.window.is_none() && state.is_none();
    let log = (partition.map(|fate| &*fate.name))
        .or(pins.log(&input))
        .or(is_elsewhere.then_some(""));
    let mut options = TrackOptions::compact(&input, state.as_ref().unwrap_or(input.last), WIDTH);
    options.is_final = state.is_none();
    options.log = log.unwrap_or(options.log);
    options.window = figure.window.filter(|(from, to)| from < to);
    options.records = records;
    tracks(&input, &options, pins)
}

/// Returns an SVG file with a background, which sites such as GitHub can show inside a Markdown
/// report.
pub(crate) fn svg_file(diagram: &Diagram) -> String {
    let width = diagram.width + 2.0 * MARGIN;
    let height = (diagram.height + 2.0 * MARGIN).ceil();
    let label = escape_html(&diagram.label);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"{label}\" \
        viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\">\n\
        <style>{STYLE}</style>\n\
        <rect class=\"paper\" width=\"100%\" height=\"100%\"></rect>\n\
        <g transform=\"translate({MARGIN} {MARGIN})\">\n{}</g>\n</svg>\n",
        write_elements(diagram),
    )
}

fn write_elements(diagram: &Diagram) -> String {
    let mut out = String::new();
    for element in [&paint::fill_pattern_definitions()]
        .into_iter()
        .chain(&diagram.elements)
    {
        write_element(element, &mut out);
        out.push('\n');
    }
    out
}

fn write_element(element: &Element, out: &mut String) {
    out.extend(["<", element.tag]);
    // A report has no interactive controls, so their `aria-*` attributes are left out.
    for (name, value) in element
        .attributes
        .iter()
        .filter(|(name, _)| !name.starts_with("aria-"))
    {
        out.extend([" ", name, "=\"", &escape_html(value), "\""]);
    }
    out.extend([">", &escape_html(&element.text)]);
    for child in &element.children {
        write_element(child, out);
    }
    out.extend(["</", element.tag, ">"]);
}
