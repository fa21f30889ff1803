//! The diagrams of a report, and any diagram as SVG text.

use super::markup::{STYLE, escape_html};
use super::outcomes::draw_outcomes;
use super::saved_picture::heading_lines;
use super::{PictureOptions, ReportContext};
use crate::contents::log_records::LogWindow;
use crate::contents::loss_map::LossMap;
use crate::view_model::diagram::data::DiagramData;
use crate::view_model::diagram::pin::Pins;
use crate::view_model::diagram::svg::{Element, text_width};
use crate::view_model::diagram::tracks::{self, TrackOptions, Tracks};
use crate::view_model::diagram::{Diagram, DiagramInput, paint};
use crate::view_model::layout::timeline::TimelineLayout;
use serde::{Deserialize, Serialize};

/// The width of the diagram in pixels, chosen to print well on A4 and Letter paper.
pub(super) const WIDTH: f64 = 900.0;
/// The margin around a picture that is a file of its own.
const MARGIN: f64 = 16.0;
const HEADING_LINE: f64 = 20.0;

/// A view of the tracks. It has no names, so the report draws it from its own redacted evidence.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figure {
    /// The index of the partition in the outcome.
    pub partition: Option<usize>,
    /// The visible offsets. `None` shows the part that recovery works on.
    pub window: Option<(i64, i64)>,
    /// `None` is the state after recovery.
    pub step: Option<u32>,
    pub caption: String,
}

/// Returns the result diagram as a complete SVG file, which sites such as GitHub can show inside a
/// Markdown report.
pub(super) fn standalone_svg(report: &ReportContext<'_>) -> String {
    let options = PictureOptions {
        plans: report.evidence.plans.as_deref(),
        made_ms: report.options.made_ms,
        ..PictureOptions::default()
    };
    let heading = heading_lines(report.outcome, &report.summary, &options, report.language);
    svg_file(&result_diagram(report), &heading)
}

/// Returns a diagram for an HTML document, which has the style sheet.
pub(super) fn inline_svg(diagram: &Diagram) -> String {
    let (height, label) = (diagram.height, escape_html(&diagram.label));
    let content = write_elements(diagram);
    format!(
        "<svg viewBox=\"0 0 {WIDTH} {height}\" role=\"img\" aria-label=\"{label}\">\n{content}</svg>\n"
    )
}

/// Draws the startup, and below it the startup after the repair if the steps have one.
pub(super) fn result_diagram(report: &ReportContext<'_>) -> Diagram {
    draw(report, |input, pins| {
        let mut options = TrackOptions::compact(input, input.last, WIDTH);
        options.is_final = true;
        options.log = pins.log(input).unwrap_or(options.log);
        draw_outcomes(tracks::draw_summary, input, &options, pins, report.repaired)
    })
}

pub(super) fn figure_tracks(
    report: &ReportContext<'_>,
    figure: &Figure,
    records: Option<&LogWindow>,
) -> Tracks {
    let outcome = report.outcome;
    let state = figure.step.map(|step| outcome.map.at(&outcome.trace, step));
    let partition = figure
        .partition
        .and_then(|index| outcome.partitions.get(index));
    draw(report, |input, pins| {
        let mut options = TrackOptions::compact(input, state.as_ref().unwrap_or(input.last), WIDTH);
        options.is_final = state.is_none();
        options.log = partition.map_or(options.log, |fate| &fate.name);
        options.window = figure.window.filter(|(from, to)| from < to);
        options.records = records;
        tracks::draw_with_pins(input, &options, pins)
    })
}

fn draw<T>(report: &ReportContext<'_>, tracks: impl FnOnce(&DiagramInput<'_>, Pins<'_>) -> T) -> T {
    let timeline_layout = TimelineLayout::new(report.outcome, &report.last);
    let losses = LossMap {
        damage: report.evidence.damage.clone(),
        ..report.evidence.losses.iter().flatten().collect()
    };
    let input = DiagramInput {
        outcome: report.outcome,
        ground: &timeline_layout,
        last: &report.last,
        data: &DiagramData::new(report.outcome, &timeline_layout, &report.last, losses),
        language: report.language,
    };
    let pins = Pins {
        all: &report.summary.pins,
        selected: None,
    };
    tracks(&input, pins)
}

/// Returns an SVG file with a background. Each of the `heading` has a class and a text, which is
/// written above the diagram.
pub(super) fn svg_file(diagram: &Diagram, heading: &[(&str, String)]) -> String {
    let mut top = MARGIN;
    let mut lines = String::new();
    for (class, text) in heading {
        // Bold text is wider than the estimate.
        let is_bold = ["title", "name"].contains(class);
        for line in wrap(text, diagram.width / if is_bold { 1.15 } else { 1.0 }) {
            let (y, line) = (top + 12.0, escape_html(&line));
            lines += &format!("<text x=\"{MARGIN}\" y=\"{y}\" class=\"{class}\">{line}</text>\n");
            top += HEADING_LINE;
        }
    }
    top += if heading.is_empty() { 0.0 } else { 8.0 };
    let width = diagram.width + 2.0 * MARGIN;
    let height = (top + diagram.height + MARGIN).ceil();
    let label = escape_html(heading.first().map_or(&diagram.label, |(_, text)| text));
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"{label}\" \
        viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\">\n\
        <style>{STYLE}</style>\n\
        <rect class=\"paper\" width=\"100%\" height=\"100%\"></rect>\n{lines}\
        <g transform=\"translate({MARGIN} {top})\">\n{}</g>\n</svg>\n",
        write_elements(diagram),
    )
}

/// Breaks a text after spaces and Chinese characters into lines of about `width` pixels.
fn wrap(text: &str, width: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_inclusive(|letter| letter == ' ' || letter >= '\u{2e80}') {
        match lines.last_mut() {
            Some(line) if text_width(line) + text_width(word) <= width => line.push_str(word),
            _ => lines.push(word.to_owned()),
        }
    }
    lines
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
