//! The `report` command writes an incident report as HTML, Markdown, JSON or SVG.

use super::replicas::{compare, find_nodes, with_comparison};
use crate::answer::Layout;
use crate::args::{CommonArgs, DepthOptions};
use crate::clock::now_ms;
use crate::companion_files::picture_path;
use crate::exit::{EXIT_OK, fail};
use crate::incident::{Draft, Folder, IntendedStart};
use crate::incident_place::is_incident_folder;
use crate::input::{note_about_other_stores, note_ignored_input, open_store, report_unreadable};
use crate::node_address::ConnectionOptions;
use crate::output_file::{OutputFile, written_note};
use crate::output_options::KeptOutputOption;
use crate::paths::{Grouping, are_several_nodes, is_stream};
use crate::progress::with_read_progress;
use crate::store_options::{StoreArgs, paths_help};
use crate::terminal::{EXIT_FAILED, print_error, queue_note, withdraw_note};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope::types::SimulationError;
use storescope_advice::Status;
use storescope_engine::Analysis;
use storescope_language::{Language, keys};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::Plan;
use storescope_view::cluster::shared::{ClusterStartup, SharedCluster};
use storescope_view::incident;
use storescope_view::report::consequences::AuthorNotes;
use storescope_view::report::{self, Format, ReportOptions};

const DETAILS: &str = "\
Examples:
  storescope report /data/store -o report.html
  storescope report storescope-incident-20261226031500 --no-redact -o closing.md
  storescope report k1:/data k2:/data k3:/data -o report.html

The exit status is that of `recover`, or for several nodes that of `replicas`. For an incident
folder it is 0.";

/// Write an incident report as .html, .md, .json or .svg
#[derive(clap::Args)]
#[command(override_usage = "storescope report PATH... -o FILE [OPTIONS]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("paths", |paths| paths.help(paths_help(", or another node"))))]
pub struct ReportArgs {
    #[command(flatten)]
    output: KeptOutputOption,
    /// Keep the names of topics, groups and directories
    #[arg(long)]
    no_redact: bool,
    /// Instead of -o: save what the store loses without a repair in this incident folder
    #[arg(long, value_name = "DIR", conflicts_with_all = ["output", "no_redact", "words"])]
    incident: Option<PathBuf>,
    /// A TOML file with your own summary, impact, timeline and next
    #[arg(long, value_name = "FILE", hide_short_help = true)]
    words: Option<PathBuf>,
    #[command(flatten)]
    connection: ConnectionOptions,
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    store: StoreArgs,
}

impl ReportArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let has_nodes = are_several_nodes(&self.store.paths);
        let grouping = if has_nodes {
            Grouping::Nodes
        } else {
            Grouping::OneStore
        };
        let mut typed = self.store.clone().resolve(grouping, language)?;
        typed.depth = self.depth;
        typed.other_inputs.extend(self.words.clone());
        if let Some(folder) = &self.incident {
            if has_nodes {
                return Err("--incident is for the store of one node".to_owned());
            }
            return Ok(write_incident(typed, folder).unwrap_or_else(|error| fail(&error)));
        }
        if has_nodes {
            typed.connect_with(&self.connection)?;
        }
        // The report may be written into the incident folder.
        let folder = Folder::at(&typed.path);
        let is_closing = !has_nodes && is_incident_folder(&folder.path);
        if is_closing {
            typed.paths = vec![folder.path.join(incident::CAPSULE)];
        }
        let files = ReportFiles::admit(&self, &typed)?;
        if is_closing {
            return Ok(match folder.open(language) {
                Ok(incident) => files.write(incident, report::closing_report, EXIT_OK),
                Err(error) => fail(&error),
            });
        }
        if has_nodes {
            return Ok(with_comparison(&typed, |comparison| {
                let status = Status::of_replicas(comparison).code();
                files.write(comparison.clone(), report_of_nodes, status)
            }));
        }
        // Opening the store adds its settings, which the other nodes in a folder must not get.
        let mut args = typed.clone();
        let mut analysis = open_store(&mut args)?;
        report_unreadable(analysis.opened());
        let written = match nodes_in_folder(&typed, &analysis, files.options.format) {
            Some(nodes) => write_for_folder(&args, &analysis, nodes, &files),
            None => write_for_store(&args, &mut analysis, &files),
        };
        Ok(written.unwrap_or_else(|error| fail(&error.to_string())))
    }
}

/// Writes the incident folder of a store whose files stay as they are, and prints what remains.
fn write_incident(mut args: CommonArgs, path: &Path) -> Result<ExitCode, String> {
    let (folder, _) = Folder::choose(&args, Some(path), None)?;
    args.needs.local_commands = true;
    let analysis = open_store(&mut args)?;
    let outcome = with_read_progress(|progress| analysis.outcome(progress));
    let outcome = outcome.map_err(|error| error.to_string())?;
    let plans = analysis
        .plans(&mut drop)
        .map_err(|error| error.to_string())?;
    let keeps_files = |plan: &&Plan| plan.steps().all(|edit| edit.path().is_none());
    let plan = Plan::best_local(plans)
        .filter(keeps_files)
        .or(Plan::unrepaired(plans));
    let plan = plan.filter(|plan| plan.expect.starts);
    let plan = plan.ok_or(args.language.text(keys::REPAIR_ERROR_INCIDENT_NO_STARTUP))?;
    let index = plans.iter().position(|it| it == plan).unwrap_or(0);
    let start = IntendedStart {
        plan,
        index,
        undo: None,
    };
    Draft::new(&folder, &args, &analysis, &start)?.publish()?;
    let status = analysis.with_diagnosis(&outcome, |it| it.diagnosis.status().code());
    let closing = folder.close(&args, |_| {})?;
    let lines = [
        vec![closing.location(args.language)],
        closing.step_lines(&Layout::new(&args)),
    ]
    .concat();
    Ok(args.print_result_lines(lines, status))
}

fn report_of_nodes(comparison: ReplicaComparison, options: &ReportOptions) -> String {
    let cluster = SharedCluster {
        warnings: Vec::new(),
        startup: ClusterStartup::default(),
        comparison,
    };
    report::cluster_report(cluster, options)
}

/// If the losses cannot be counted, the report is still written, but the status is a failure.
fn write_for_store(
    args: &CommonArgs,
    analysis: &mut Analysis,
    files: &ReportFiles,
) -> Result<ExitCode, SimulationError> {
    super::quick::show_for_store(args, analysis);
    let evidence = with_read_progress(|progress| {
        analysis.evidence_for_output(files.options.with_names, progress)
    })?;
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
    args: &CommonArgs,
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
    Ok(files.write(nodes, report_of_nodes, status.code()))
}

/// Compares the stores below the path, if they are replicas and none is chosen. JSON always
/// describes one store there, because programs rely on its members.
fn nodes_in_folder(
    args: &CommonArgs,
    analysis: &Analysis,
    format: Format,
) -> Option<ReplicaComparison> {
    let is_one_store = analysis.opened().stores.len() < 2 || args.options.store.is_some();
    if is_one_store || format == Format::Json || is_stream(&args.path) {
        return None;
    }
    let compared = find_nodes(args)
        .and_then(|nodes| (nodes.len() > 1).then(|| compare(args, nodes)).transpose());
    let comparison = compared.inspect_err(|why| queue_note(why)).ok()??;
    (!comparison.is_unconfirmed).then_some(comparison)
}

/// Reads the TOML file that `--words` names.
fn read_author_notes(path: &Path) -> Result<AuthorNotes, String> {
    let name = path.display();
    let text = std::fs::read_to_string(path).map_err(|error| format!("{name}: {error}"))?;
    toml::from_str(&text).map_err(|error| format!("{name}: {error}"))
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
    /// Checks the `-o` file, whose extension names the format, before the analysis begins.
    fn admit(own: &ReportArgs, args: &CommonArgs) -> Result<Self, String> {
        let output = own.output.file.path.as_deref();
        let output = output.ok_or("report needs -o FILE.html, FILE.md, FILE.json or FILE.svg")?;
        let format = Format::from_file_name(&output.to_string_lossy())
            .ok_or_else(|| format!("{} must end in .html, .md, .json or .svg", output.display()))?;
        let words = own.words.as_deref().map(read_author_notes).transpose()?;
        let rules = own.output.rules(args, own.no_redact);
        let open = |path: &Path| rules.admit(&args.local_paths(), path);
        let svg_path = picture_path(output, &rules);
        let paths = [output].into_iter().chain(svg_path.as_deref());
        Ok(Self {
            confirmation: written_note(paths, args.language),
            report: open(output)?,
            picture: svg_path.as_deref().map(open).transpose()?,
            options: ReportOptions {
                format,
                language: args.language,
                made_ms: now_ms(),
                with_names: own.no_redact,
                words: words.unwrap_or_default(),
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
