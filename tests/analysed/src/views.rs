//! Draws and reports a result as the page does.

use storescope_language::Language;
use storescope_view::diagram::pin::Pins;
use storescope_view::diagram::tracks::{self, TrackOptions};
use storescope_view::diagram::{Diagram, DiagramInput};
use storescope_view::report::consequences::AuthorNotes;
use storescope_view::report::{Format, ReportOptions};

pub fn report_options(format: Format, language: Language) -> ReportOptions {
    ReportOptions {
        format,
        language,
        made_ms: Some(1_772_460_131_902),
        with_names: false,
        words: AuthorNotes::default(),
        picture: None,
    }
}

pub fn draw_result(input: &DiagramInput<'_>, width: f64) -> Diagram {
    let options = TrackOptions {
        is_final: true,
        ..TrackOptions::compact(input, input.last, width)
    };
    tracks::draw_summary(input, &options, Pins::default()).diagram
}
