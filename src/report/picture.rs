//! The diagrams as SVG text, for a report or as files of their own.

use super::ReportContext;
use super::markup::{STYLE, escape_html};
use crate::contents::loss_map::LossMap;
use crate::evidence::PictureEvidence;
use crate::view_model::diagram::data::DiagramData;
use crate::view_model::diagram::svg::Element;
use crate::view_model::diagram::tracks::{self, TrackOptions};
use crate::view_model::diagram::{self, Diagram, DiagramInput, ExpandedRowGroups, paint};
use crate::view_model::layout::lane_filter::QueueRowFilter;
use crate::view_model::layout::timeline::TimelineLayout;
use crate::view_model::summary::edited_notice;

/// The width of the diagram in pixels, chosen to print well on A4 and Letter paper.
const WIDTH: f64 = 900.0;
/// The margin around a picture that is a file of its own.
const MARGIN: f64 = 16.0;
const CAPTION_HEIGHT: f64 = 28.0;

/// Returns the result diagram as a complete SVG file, which sites such as GitHub can show inside a
/// Markdown report.
pub(super) fn standalone_svg(report: &ReportContext<'_>) -> String {
    let notice = edited_notice(report.outcome, report.language);
    svg_file(&result_diagram(report), notice.map(|it| it.to_string()))
}

/// Returns the result diagram for an HTML document, which has the style sheet.
pub(super) fn inline_svg(report: &ReportContext<'_>) -> String {
    let diagram = result_diagram(report);
    let (height, label) = (diagram.height, escape_html(&diagram.label));
    let content = write_elements(&diagram);
    format!(
        "<svg viewBox=\"0 0 {WIDTH} {height}\" role=\"img\" aria-label=\"{label}\">\n{content}</svg>\n"
    )
}

/// Returns the Timeline's tracks with their legend as a complete SVG file. Unless `with_names` is
/// true, they are drawn from redacted evidence, and are not filtered by name.
pub fn timeline_svg(
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    with_names: bool,
) -> String {
    let draw = |input: &DiagramInput<'_>, options: &TrackOptions<'_>| {
        let diagram = tracks::draw(input, options)
            .diagram
            .with_legend(input.language);
        let notice = edited_notice(input.outcome, input.language);
        svg_file(&diagram, notice.map(|it| it.to_string()))
    };
    if with_names {
        return draw(input, options);
    }
    let evidence = PictureEvidence {
        outcome: input.outcome.clone(),
        losses: input.data.losses().clone(),
        log: options.log.to_owned(),
        records: options.records.cloned(),
        chosen: options.chosen.cloned(),
        groups: options.groups.cloned(),
    }
    .redacted();
    let outcome = &evidence.outcome;
    let last = outcome.map.at(&outcome.trace, u32::MAX);
    let layout = TimelineLayout::new(outcome, &last);
    let filter = options.filter.map(|filter| QueueRowFilter {
        sort: filter.sort,
        ..QueueRowFilter::default()
    });
    draw(
        &DiagramInput {
            outcome,
            ground: &layout,
            last: &last,
            data: &DiagramData::new(outcome, &layout, &last, evidence.losses),
            language: input.language,
        },
        // The tracks take only numbers from the state at a step, and all names from the input.
        &TrackOptions {
            log: &evidence.log,
            records: evidence.records.as_ref(),
            chosen: evidence.chosen.as_ref(),
            groups: evidence.groups.as_ref(),
            filter: filter.as_ref(),
            ..*options
        },
    )
}

fn result_diagram(report: &ReportContext<'_>) -> Diagram {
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
    diagram::draw_result(&input, ExpandedRowGroups::default(), WIDTH).with_legend(report.language)
}

/// Returns an SVG file with a background, and with `caption` above the diagram.
fn svg_file(diagram: &Diagram, caption: Option<String>) -> String {
    let top = MARGIN + caption.as_ref().map_or(0.0, |_| CAPTION_HEIGHT);
    let (width, height) = (
        diagram.width + 2.0 * MARGIN,
        (top + diagram.height + MARGIN).ceil(),
    );
    let label = escape_html(caption.as_ref().unwrap_or(&diagram.label));
    let caption = caption.as_ref().map(|caption| {
        let y = MARGIN + CAPTION_HEIGHT / 2.0;
        format!(
            "<text x=\"{MARGIN}\" y=\"{y}\" class=\"name\">{}</text>\n",
            escape_html(caption)
        )
    });
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"{label}\" \
        viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\">\n\
        <style>{STYLE}</style>\n\
        <rect class=\"paper\" width=\"100%\" height=\"100%\"></rect>\n{}\
        <g transform=\"translate({MARGIN} {top})\">\n{}</g>\n</svg>\n",
        caption.unwrap_or_default(),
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
