//! The `report` command writes an incident report as HTML, Markdown, JSON or SVG.

use super::replicas::{compare, find_nodes, with_comparison};
use crate::args::Args;
use crate::clock::now_ms;
use crate::companion_files::picture_path;
use crate::exit::{fail, usage_error};
use crate::input::{note_about_other_stores, note_ignored_input, report_unreadable};
use crate::output_file::{OutputFile, written_note};
use crate::paths::is_stream;
use crate::progress::with_read_progress;
use crate::terminal::{EXIT_FAILED, print_error, queue_note, withdraw_note};
use std::path::Path;
use std::process::ExitCode;
use storescope::types::SimulationError;
use storescope_advice::Status;
use storescope_engine::Analysis;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::result::outcome::EndKind;
use storescope_view::report::{self, Format, ReportOptions};

/// Writes the report of one store, or of the nodes in one folder. Unlike `args`, the `typed`
/// arguments lack the settings of the store that was opened.
pub fn run(args: &Args, mut analysis: Analysis, typed: &Args) -> ExitCode {
    with_files(args, |files| {
        report_unreadable(analysis.opened());
        let written = match nodes_in_folder(typed, &analysis, files.options.format) {
            Some(nodes) => write_for_folder(args, &analysis, nodes, &files),
            None => write_for_store(args, &mut analysis, &files),
        };
        written.unwrap_or_else(|error| fail(&error.to_string()))
    })
}

/// If the losses cannot be counted, the report is still written, but the status is a failure.
fn write_for_store(
    args: &Args,
    analysis: &mut Analysis,
    files: &ReportFiles,
) -> Result<ExitCode, SimulationError> {
    super::quick::show_for_store(args, analysis);
    let evidence =
        with_read_progress(|progress| analysis.evidence_for_output(args.unredacted, progress))?;
    let outcome = with_read_progress(|progress| analysis.outcome(progress))?;
    note_ignored_input(args, &outcome);
    let mut status = analysis.with_diagnosis(&outcome, |it| it.diagnosis.status().code());
    if evidence.losses.is_none() && evidence.outcome.end.is_loaded() {
        print_error("the losses could not be counted; the report says why");
        status = EXIT_FAILED;
    }
    let repaired = match files.options.format {
        Format::Json => None,
        _ => with_read_progress(|progress| analysis.repaired_startup(progress))?,
    };
    Ok(files.write((evidence, repaired), report::report_of_outcomes, status))
}

/// Scripts rely on the status that a folder had when only its `first` store was analysed: it needs
/// attention, or that store does not start.
fn write_for_folder(
    args: &Args,
    first: &Analysis,
    nodes: ReplicaComparison,
    files: &ReportFiles,
) -> Result<ExitCode, SimulationError> {
    if let Some(note) = note_about_other_stores(first.opened()) {
        withdraw_note(&note);
    }
    queue_note("the report covers all nodes, unless --store chooses one");
    let outcome = &with_read_progress(|progress| first.startup(progress))?.outcome;
    note_ignored_input(args, outcome);
    let status = match outcome.end.kind {
        EndKind::Started => Status::NeedsAttention,
        EndKind::Refused | EndKind::Hangs => Status::NoStartup,
        EndKind::Unreadable => Status::NoResult,
    };
    Ok(files.write(nodes, report::cluster_report, status.code()))
}

/// Compares the stores below the path, if they are replicas and none is chosen. JSON always
/// describes one store there, because programs rely on its members.
fn nodes_in_folder(args: &Args, analysis: &Analysis, format: Format) -> Option<ReplicaComparison> {
    let is_one_store = analysis.opened().stores.len() < 2 || args.options.store.is_some();
    if is_one_store || format == Format::Json || is_stream(&args.path) {
        return None;
    }
    let compared = find_nodes(args)
        .and_then(|nodes| (nodes.len() > 1).then(|| compare(args, nodes)).transpose());
    let comparison = compared.inspect_err(|why| queue_note(why)).ok()??;
    (!comparison.is_unconfirmed).then_some(comparison)
}

/// Writes one report for all nodes that the arguments name.
pub fn run_for_nodes(args: &Args) -> ExitCode {
    with_files(args, |files| {
        with_comparison(args, |comparison| {
            let status = Status::of_replicas(comparison).code();
            files.write(comparison.clone(), report::cluster_report, status)
        })
    })
}

/// Checks the `-o` file, whose extension names the format, before `analyse` begins.
fn with_files(args: &Args, analyse: impl FnOnce(ReportFiles) -> ExitCode) -> ExitCode {
    let Some(output) = &args.output else {
        return usage_error("report needs -o FILE.html, FILE.md, FILE.json or FILE.svg");
    };
    let Some(format) = Format::from_file_name(&output.to_string_lossy()) else {
        return usage_error(&format!(
            "{} must end in .html, .md, .json or .svg",
            output.display()
        ));
    };
    ReportFiles::new(args, output, format).map_or_else(|error| fail(&error), analyse)
}

struct ReportFiles {
    options: ReportOptions,
    report: OutputFile,
    /// The SVG file that a Markdown report links to.
    picture: Option<OutputFile>,
    /// Says which files were written.
    confirmation: String,
}

impl ReportFiles {
    fn new(args: &Args, output: &Path, format: Format) -> Result<Self, String> {
        let stores = match &args.nodes.addresses[..] {
            [] => args.paths.clone(),
            _ => args.nodes.local_paths(),
        };
        let open = |path: &Path| args.output_rules.admit(&stores, path);
        let svg_path = picture_path(output);
        let paths = [output].into_iter().chain(svg_path.as_deref());
        Ok(Self {
            confirmation: written_note(paths, args.language),
            report: open(output)?,
            picture: svg_path.as_deref().map(open).transpose()?,
            options: ReportOptions {
                format,
                language: args.language,
                made_ms: now_ms(),
                with_names: args.unredacted,
                words: args.author_notes.clone(),
                picture: svg_path.as_deref().map(markdown_link_target),
            },
        })
    }

    /// Writes the picture if there is a file for it, and then the report that links to it.
    fn write<T: Clone>(
        &self,
        subject: T,
        render: fn(T, &ReportOptions) -> String,
        status: u8,
    ) -> ExitCode {
        let as_picture = ReportOptions {
            format: Format::Svg,
            ..self.options.clone()
        };
        let picture = self.picture.iter();
        let mut files: Vec<_> = picture
            .map(|file| (file, render(subject.clone(), &as_picture)))
            .collect();
        files.push((&self.report, render(subject, &self.options)));
        let contents = files.iter().map(|(file, text)| (*file, text.as_bytes()));
        if let Err(error) = OutputFile::write_all(contents) {
            return fail(&error);
        }
        queue_note(&self.confirmation);
        ExitCode::from(status)
    }
}

/// Returns the Markdown link target of a report's picture. The angle brackets allow spaces in the
/// name.
fn markdown_link_target(picture: &Path) -> String {
    let name = picture.file_name().unwrap_or_default().to_string_lossy();
    format!("<{}>", name.replace(['<', '>'], ""))
}
