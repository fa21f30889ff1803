//! The `report` command writes an incident report as HTML, Markdown, JSON or SVG.

use crate::args::Args;
use crate::clock::now_ms;
use crate::exit::{fail, usage_error};
use crate::input::{note_ignored_input, report_unreadable};
use crate::output_file::OutputFile;
use crate::progress::with_read_progress;
use crate::terminal::{EXIT_FAILED, print_error};
use std::path::Path;
use std::process::ExitCode;
use storescope::Analysis;
use storescope::evidence::Evidence;
use storescope::model::Outcome;
use storescope::report::{self, Format, ReportOptions};
use storescope::types::SimulationError;

/// Writes the report to the `-o` file, in the format that its extension names.
pub fn run(args: &Args, mut analysis: Analysis) -> ExitCode {
    let Some(output) = &args.output else {
        return usage_error("report needs -o FILE.html, FILE.md, FILE.json or FILE.svg");
    };
    let Some(format) = Format::from_file_name(&output.to_string_lossy()) else {
        return usage_error(&format!(
            "{} must end in .html, .md, .json or .svg",
            output.display()
        ));
    };
    report_unreadable(analysis.opened());
    match analyse_and_write(args, &mut analysis, output, format) {
        Ok(status) => ExitCode::from(status),
        Err(error) => fail(&error),
    }
}

/// Analyses the store, writes its report to `output`, and returns the exit status. If the losses
/// cannot be counted, the report is still written, but the status is a failure.
fn analyse_and_write(
    args: &Args,
    analysis: &mut Analysis,
    output: &Path,
    format: Format,
) -> Result<u8, String> {
    let report_file = OutputFile::new_outside_stores(&args.paths, output)?;
    // A Markdown report links to an SVG file next to it. The extension is appended so that no other
    // report's file is overwritten.
    let svg_path = (format == Format::Markdown).then(|| output.with_added_extension("svg"));
    let svg_file = svg_path
        .as_deref()
        .map(|path| OutputFile::new_outside_stores(&args.paths, path))
        .transpose()?;
    let (evidence, outcome) =
        evidence_and_outcome(args, analysis).map_err(|error| error.to_string())?;
    note_ignored_input(args, &outcome);
    let status = if evidence.losses.is_none() && outcome.end.is_loaded() {
        print_error("the losses could not be counted; the report says why");
        EXIT_FAILED
    } else {
        analysis.with_diagnosis(&outcome, |diagnosed| diagnosed.diagnosis.status().code())
    };
    let options = ReportOptions {
        format,
        language: args.language,
        made_ms: now_ms(),
        with_names: args.unredacted,
        words: args.author_notes.clone(),
        picture: svg_path.as_deref().map(markdown_link_target),
    };
    write_report(evidence, &options, &report_file, svg_file.as_ref())?;
    Ok(status)
}

/// Writes the picture if there is a file for it, and then the report that links to it.
fn write_report(
    evidence: Evidence,
    options: &ReportOptions,
    report_file: &OutputFile,
    svg_file: Option<&OutputFile>,
) -> Result<(), String> {
    if let Some(svg_file) = svg_file {
        let svg_options = ReportOptions {
            format: Format::Svg,
            ..options.clone()
        };
        svg_file.write(report::report(evidence.clone(), &svg_options).as_bytes())?;
    }
    report_file.write(report::report(evidence, options).as_bytes())
}

/// Returns the evidence for a report or a capsule, and the outcome that decides the exit status.
pub fn evidence_and_outcome(
    args: &Args,
    analysis: &mut Analysis,
) -> Result<(Evidence, Outcome), SimulationError> {
    with_read_progress(|progress| {
        let evidence = analysis.evidence_for_output(args.unredacted, progress)?;
        Ok((evidence, analysis.outcome(progress)?))
    })
}

/// Returns the Markdown link target of a report's picture. The angle brackets allow spaces in the
/// name.
fn markdown_link_target(picture: &Path) -> String {
    let name = picture.file_name().unwrap_or_default().to_string_lossy();
    format!("<{}>", name.replace(['<', '>'], ""))
}
